// The data that the page reads (docs/reference/json.md), and the libraries that it uses.

/** What a view returns. Texts always become text nodes. */
type View = Tag | string | number | false | null | undefined | View[];
interface Tag {
  name: string;
  props: Props;
  children: View[];
}
interface Props {
  [handler: `on${string}`]: ((event: any) => unknown) | undefined;
  [attribute: string]: unknown;
}

/** A word of a command. On the command line, `@FILE` and `-` have a meaning in a `text`. */
type Word = string | { text: string };
interface Failure {
  code: string;
  message: string;
  hint: string;
  /** The server's answer has not arrived. */
  isUnanswered?: boolean;
}
/** A read, and a part of the data that it gave. See seen.js. */
interface Seen {
  read: string[];
  data: object;
}
interface Reply<Data> {
  data?: Data;
  error?: Failure;
}

type TaskId = number | string;
interface Task {
  seq: TaskId;
  title: string;
  state: string;
  priority: number;
  depends: TaskId[];
  waits: number;
  agent: string;
  holder: string;
  not_before: string | null;
  parent: TaskId | null;
  group: boolean;
  every: string | null;
  tz: string | null;
  recurring: {
    rule: TaskId;
    time: string | null;
    next: string[];
    last: { seq: TaskId; state: string } | null;
    previous: { seq: TaskId; state: string; result?: string } | null;
  } | null;
  landing: boolean;
}
interface WholeTask extends Task {
  data: string | null;
  checkpoint: string | null;
  in_queue?: Landing | null;
  result: string | null;
  reason: string | null;
  retries: number;
  commit: string;
  branch: string;
  comments: { author: string; text: string; time: string }[];
  left: { by: string; reserved: string[]; uncommitted: string[] } | null;
  change?: TaskChange;
  undoes?: TaskId[];
  diagnosis?: Diagnosis;
}
/** Only a single command has `argv`. */
interface NextStep {
  label: string;
  command: string;
  argv?: string[];
}
interface Diagnosis {
  seq: TaskId;
  title: string;
  state: string;
  cause: string;
  why: string;
  steps: NextStep[];
  blocker?: TaskId;
  alike?: number;
}
interface ChangeSize {
  files?: number;
  added?: number;
  removed?: number;
}
interface TaskChange extends ChangeSize {
  landed: boolean;
  undone_by?: TaskId;
  undo_state?: string;
  ranges: { from: string; to: string }[];
  repositories?: { name: string; commit: string }[];
}
interface Attempt {
  task: string;
  attempt: number;
  job: string;
  review: boolean;
  began: string;
  ended: string | null;
  cost: Amount | null;
  ending: string;
  last_words: string;
  doing: string;
  resume: string;
  tree: string;
}
interface Step {
  kind: string;
  text: string;
  continues: boolean;
}
type UndoPlan = Record<
  'undone' | 'sharing' | 'dependents' | 'waiting' | 'under_way',
  { seq: TaskId; title: string; state: string }[]
>;
interface Landing {
  id: string;
  title: string;
  progress: string;
  output: string | null;
  request?: { address: string | null };
}

type Column = 'waiting' | 'ready' | 'claimed' | 'stopped' | 'closed';

interface Origin {
  agent: string;
  author?: string;
  replica: string;
}
interface Item extends Origin {
  kind?: string;
  link?: boolean;
  value: string | null;
  time: string;
  shown: boolean;
}
interface Fact {
  entity: string;
  attribute: string;
  pending: boolean;
  value: string;
  items: Item[];
}
interface Change extends Origin {
  id: string;
  kind: string;
  value?: string;
  link?: boolean;
  time: string;
  current: boolean;
}
interface Line extends Origin {
  text: string;
  time: string;
}
/** A file without a time was never shared. */
interface SharedFile {
  file: string;
  time?: string;
  deleted?: boolean;
  untracked?: boolean;
  conflicts?: string[];
  left_out?: string;
  replica?: string;
}
interface FileChange {
  file: string;
  change: string;
  time: string;
  authors?: Origin[];
  added: number;
  removed: number;
  diff: string;
  cut?: boolean;
  concurrent?: boolean;
}
interface AuthorSummary extends ChangeSize {
  by: string;
  author: string;
  replica: string;
  tasks: number;
  queue_lines: number;
  facts: number;
}
/** What `revert --since` does. */
interface TakenBack {
  changed: boolean;
  files: (FileChange & { overlaps: number; later_lines?: string[]; presumed: boolean })[];
  tasks: { task: string; title: string; change: string; why?: string }[];
  facts: { entity: string; attribute: string; change: string }[];
  queue_lines: number;
  irreversible: Record<string, number>;
  machines: { replica: string; heard: string | null }[];
  on_hold: string[];
  undo_command?: string;
}
interface Entry extends Origin {
  id: string;
  time: string;
  kind: string;
  action: string;
  text: string;
  task?: string;
  title?: string;
  message?: string;
  file?: string;
  entity?: string;
  attribute?: string;
  key?: string;
}
interface Agent {
  agent: string;
  replica: string;
  state: string;
  status: string;
  status_at: string | null;
  tasks: number;
  claimed_at: string | null;
  presence: string;
  presence_text: string;
}
interface Machine {
  name: string;
  address: string;
  self: boolean;
  role: string;
  reachable: boolean;
  lag: number | null;
}
interface Cluster {
  available: boolean;
  leader: string | null;
  preferred: string | null;
  ledger: { bytes: number | null; quota_bytes: number | null };
  machines: Machine[];
  advice: string[];
}
interface Operation {
  key: string;
  state: string;
  holder: string;
  asked_by: string;
  job?: string;
  job_pushed_at?: string;
  command: string;
  directory: string;
  task: TaskId | null;
  alive: boolean;
  output?: string;
  evidence: string;
  person: string;
  proposed_at: string;
  started_at: string | null;
}

interface Answer {
  name: string;
  label: string;
  argv: string[];
  input: { index: number; label: string; placeholder: string; reads_files: boolean } | null;
  undo: { argv: string[] } | null;
  command: string;
  terminal: boolean;
}
interface Case {
  id: string;
  kind: string;
  subject: string;
  title: string;
  since: string;
  blocking: boolean;
  can_wait?: boolean;
  meanwhile: string;
  holds_up: { count: number; tasks: { id: TaskId; title: string }[] };
  evidence: {
    exact_id?: string;
    attribute?: string;
    context?: string;
    original?: string;
    problem?: string;
    files?: string[];
    paths?: string[];
    task?: Task;
    items?: Item[];
    operation?: Operation;
    output?: string;
    shown: { label: string; text: string }[];
  };
  answers: Answer[];
  whole_file?: { count: number; answers: Answer[] };
}

/** Stalled tasks with the same state, cause and steps. */
interface StalledItem {
  id: string;
  tasks: Diagnosis[];
}
interface MachineItem {
  id: string;
  machine: string;
  title: string;
  why: string;
  /** Where to run which command. */
  where: string;
  words: string[];
}
type Need = Case | StalledItem | MachineItem;

interface Replica {
  id: string;
  name: string;
  self: boolean;
}

interface Changes {
  files: { count: number; named: string[] };
  deleted_files: { count: number; named: string[] };
  tasks: { count: number; named: { id: string; title: string }[] };
  messages: number;
  facts: number;
  archived: number;
}
interface ReplicaState extends Replica {
  state: string;
  text: string;
  version: string;
  agents: string[];
  service: boolean;
  service_stopped?: boolean;
  heartbeat_at?: string;
  may_be_off: boolean;
  why?: string;
  remote?: string;
  left?: boolean;
  lacks?: Changes;
  unsent?: Changes;
}

interface Budget {
  name: string;
  agents: string;
  tasks: string;
  limit: string;
  unit: string;
  per: string;
  text: string;
  low: boolean;
  frozen: boolean;
}

interface Pause {
  channel: string | null;
  by: string;
  reason: string;
  until: string | null;
}

interface Run {
  active: boolean;
  began: string;
  ended: string | null;
  text: string;
  hint?: string;
  idle: boolean;
}
interface ReportedTask {
  seq: TaskId;
  title: string;
  landed: string;
  reason: string;
  summary?: string;
  last_words?: string;
  after_run?: boolean;
  steps?: NextStep[];
  change?: TaskChange;
}
interface ReportedTasks {
  count: number;
  tasks: ReportedTask[];
  rest?: string;
}
interface CauseGroup {
  cause: string;
  heading: string;
  needs_you: boolean;
  count: number;
  tasks: Diagnosis[];
  rest?: string;
}
interface ReportedItems {
  count: number;
  cases: { id: string; title: string }[];
}
interface TaskNumbers {
  count: number;
  numbers: string;
}
interface Amount {
  amount: string;
  unit: string;
}
interface Turn {
  task: string;
  review: boolean;
  began: string;
  ended: string;
}
interface PeriodReport {
  since: string;
  until: string;
  summary: string;
  run?: Run;
  previous?: PeriodReport;
  done: ReportedTasks;
  failed: ReportedTasks;
  cancelled: ReportedTasks;
  causes?: CauseGroup[];
  waiting: ReportedItems;
  other_waiting: ReportedItems;
  unchecked?: TaskNumbers;
  no_code?: TaskNumbers;
  not_landed?: TaskNumbers;
  costs: (Amount & { budget: string })[];
  cost_totals?: Amount[];
  set_aside?: Amount[];
  remarks?: { count: number; tasks: { seq: TaskId; text: string }[] };
  attempts: number;
  time: Record<'work_ms' | 'check_ms' | 'pause_ms' | 'wait_ms' | 'job_ms', number>;
  chart: Record<'jobs' | 'checks' | 'pauses', number[]> & {
    lanes: { job: string; turns: Turn[] }[];
    lanes_cut: boolean;
  };
}

/** The data of each command that the page reads. */
interface Reads {
  'landing list': { queue: Landing[] };
  status: {
    replica: string;
    name: string;
    records: number;
    read_only: boolean;
    index_behind: boolean;
    cluster: Cluster | null;
    pauses: Pause[];
    tasks: Record<
      'total' | 'ready' | 'claimed' | 'waiting' | 'deferred' | 'held' | 'done' | 'failed' | 'cancelled',
      number
    >;
    needs_you: number;
    stalled?: { count: number };
    run?: Run;
    replicas: Replica[];
    replica_states?: ReplicaState[];
    people?: Required<Origin>[];
    warnings?: { kind: string }[];
  };
  'coordinator show': { here: boolean; remote?: string };
  budget: { budgets: Budget[] };
  pending: {
    cases: Case[];
    total: number;
    stalled?: { count: number; tasks: Diagnosis[] };
    case?: Case | null;
    settled?: Entry | null;
  };
  'agent list': { agents: Agent[] };
  'lock list': { name: string; holder: string; held: boolean }[];
  'reserve list': { pattern: string; holder: string }[];
  board: Record<Column, { count: number; tasks: Task[] }>;
  chain: { tasks: (Task & { steps: number })[]; more: boolean };
  report: PeriodReport;
  show: WholeTask;
  /** With `--attempt`, it has the members after the first. */
  output: { output?: string; steps: Step[]; next: number; more: boolean };
  'output --attempts': { attempts: Attempt[] };
  diff: ChangeSize & { text: string; cut: boolean };
  'op list': Operation[];
  'op show': Operation;
  'log --all': { entries: Entry[]; more: boolean; next: string };
  count: { counters: Record<string, number> };
  'fact get': Fact;
  'fact list': { facts: Fact[]; more: boolean };
  search: { matches: Fact[]; more: boolean };
  history: { events: Change[]; more: boolean };
  'track --shared': { files: SharedFile[] };
  'log --patch': { changes: FileChange[]; more: boolean };
  'diff --since': { changes: FileChange[]; authors?: AuthorSummary[] };
  blame: { lines: Line[]; more: boolean };
}

/** See markdown_tree.h. */
type MarkdownNode = string | MarkdownElement;
interface MarkdownElement {
  kind: string;
  children: MarkdownNode[];
  level?: number;
  start?: number;
  checked?: boolean;
  align?: string;
  address?: string;
}

declare const Diff: {
  diffArrays(from: string[], to: string[]): { value: string[]; added?: boolean; removed?: boolean }[];
  createPatch(
    name: string,
    from: string,
    to: string,
    fromHeading: '',
    toHeading: '',
    options: { context: number },
  ): string;
  diffWordsWithSpace(from: string, to: string): { value: string; added?: boolean; removed?: boolean }[];
};

interface Point {
  x: number;
  y: number;
}
interface Layout {
  setGraph(options: object): void;
  setNode(id: string, size: { width: number; height: number }): void;
  setEdge(from: string, to: string, label: object): void;
  graph(): { width: number; height: number };
  node(id: string): Point;
  edge(from: string, to: string): { points: Point[] };
}
declare const dagre: { graphlib: { Graph: new () => Layout }; layout(graph: Layout): void };
