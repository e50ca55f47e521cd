// Idempotency keys, tasks, locks and facts. The guide is docs/guides/programs.md in Strata's manual.

export class StrataError extends Error {
  constructor(code: string, message: string, options?: { cause: unknown });
  /** An error code of --json, such as "unavailable", or an answer of `op begin`, such as "mismatch". */
  readonly code: string;
}
/** The effect may have happened. It does not run again until an operator settles it. */
export class InDoubt extends StrataError {
  readonly name: 'InDoubt';
}
/** The effect has happened, but its result was too long to save, or is not JSON. */
export class ResultLost extends StrataError {
  readonly name: 'ResultLost';
}
/** Another agent may have the task or the lock now. */
export class LeaseLost extends StrataError {
  readonly name: 'LeaseLost';
}
/** Throw this inside once() if the effect certainly did not happen. The next call then runs it again. */
export class NothingHappened extends Error {
  readonly name: 'NothingHappened';
}

export interface Lease {
  /** The fencing token, or null for a task that needs no claim. */
  readonly token: number | null;
  /** Aborts with LeaseLost if a renewal was refused, or none succeeded in time. */
  readonly signal: AbortSignal;
}

export interface Task extends Lease {
  readonly id: string;
  readonly title: string;
  readonly data: string | null;
  readonly lastCheckpoint: string | null;
  /** Saves progress. If this process dies, the next holder finds it in `lastCheckpoint`. */
  checkpoint(text: string): Promise<void>;
}

export interface LeaseOptions {
  /** By default, once() waits for as long as another caller runs the effect, and the others do not wait. */
  waitMs?: number;
  /** How long the lease outlasts this process. By default, Strata chooses. */
  leaseMs?: number;
}

/**
 * Runs `effect` at most once for this key. Every caller gets its result, after a round trip through JSON.
 * An exception leaves the operation in doubt, unless it is NothingHappened.
 * The same key with other `params` is refused. `flags` go to `strata op begin`.
 */
export function once<T>(
  key: string,
  effect: () => T | PromiseLike<T>,
  options?: LeaseOptions & { params?: string; flags?: string[] },
): Promise<T>;

/**
 * Holds the most urgent ready task while `work` runs. Returns false if none is ready.
 * Afterwards the task is done, and a returned string is its result.
 * After an exception it has failed or, with `retryInMs`, is tried again later.
 */
export function nextTask(
  work: (task: Task) => unknown,
  options?: LeaseOptions & { channel?: string; retryInMs?: number },
): Promise<boolean>;

/** Returns the task's id. A second call with the same `key` adds nothing. `flags` go to `strata add`. */
export function addTask(
  title: string,
  options?: { data?: string; key?: string; channel?: string; after?: string[]; flags?: string[] },
): Promise<string>;

/** Holds a lock while `work` runs. If it is not free within `waitMs`, the error has the code "timeout". */
export function lock<T>(name: string, work: (lease: Lease) => T | PromiseLike<T>, options?: LeaseOptions): Promise<T>;

/** Replaces the value of an attribute. */
export function setFact(entity: string, attribute: string, value: string): Promise<void>;

/** Returns the value of an attribute, or null if it has none. For a set (`fact add`), use call(). */
export function getFact(entity: string, attribute: string): Promise<string | null>;

/** Runs a command, and returns the `data` of its JSON. The word "-" stands for the text `stdin`. */
export function call(words: string[], stdin?: string): Promise<any>;
