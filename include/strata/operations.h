/* operations.h - layer 3: once-only operations, and the coordinator. Include it through strata.h. */
#ifndef STRATA_OPERATIONS_H
#define STRATA_OPERATIONS_H

/* --- once-only operations --------------------------------------------------------------------- */

/*
 * An operation is an external effect that must not happen twice, such as a payment. All its
 * callers use the same key. See docs/concepts/ledger.md.
 * 1. Call strata_op_begin(). Only the caller that gets STRATA_OP_RUN may act.
 * 2. Call strata_op_report(). If it is certain that nothing happened, call strata_op_refuse().
 * If the caller dies in between, the operation is in doubt until a person settles it.
 */
enum strata_op_class {
    STRATA_NAKED = 0,  /* the effect cannot be looked up (the default) */
    STRATA_KEYED,      /* the service takes a key of ours and removes repeats, for a time */
    STRATA_QUERYABLE,  /* a check command tells whether it happened */
    STRATA_IDEMPOTENT, /* doing it twice is harmless */
};

enum strata_op_state {
    STRATA_OP_UNKNOWN = 0, /* no such key */
    STRATA_OP_PROPOSED,
    STRATA_OP_GRANTED,
    STRATA_OP_EXECUTING,
    STRATA_OP_COMMITTED,
    STRATA_OP_FAILED,
    STRATA_OP_EXPIRED,
    STRATA_OP_IN_DOUBT,
};
const char *strata_op_state_name(int state); /* "in_doubt"; static */

typedef struct strata_operation {
    const char *key; /* strings are lent */
    int state;
    int op_class;
    uint64_t token;
    uint32_t attempts, runs;
    const char *holder;
    bool needs_approval, approved;
    bool alive; /* granted or executing: its process still runs */
    uint64_t proposed_ms, started_ms, ended_ms;
    const void *result;
    size_t result_size; /* STRATA_RESULT_SIZE_MAX: a command may have cut a longer result */
    const char *evidence, *person;
} strata_operation;

typedef struct strata_op_request {
    size_t size;
    const char *key;
    const void *parameters; /* what is done: the same key with others is refused */
    size_t parameters_size;
    int op_class;
    uint64_t valid_for_ms; /* STRATA_KEYED: how long the service remembers the key; 0: for ever */
    bool needs_approval;
    uint64_t term_ms; /* 0: the caller holds `executor` until it reports. Else it may exit, and
                       * counts as alive for this long after each call */
    bool only_grant;  /* do not start it yet: strata_op_start() before the call is made */
    /* For strata_op_describe(); each may be NULL. Without a command, none of them is recorded. */
    const char *command; /* the action, for people; "": it is private */
    const char *directory;
    const char *task; /* NULL: the task that the agent claimed last and still holds */
    /* With a budget (budgets.h), the amount is set aside before the operation may run. If it does not
     * fit, strata_op_begin() returns STRATA_DENIED. The key is bound to these members too. */
    const char *budget;
    uint64_t amount;
    bool up_to; /* the amount stays set aside until strata_spend_settle() */
} strata_op_request;

/* What the ledger keeps of a command: more than a person reads before a decision. Bytes. */
#define STRATA_OP_COMMAND_SIZE_MAX 16384

enum {
    STRATA_OP_RUN = 1,  /* do it now, with the token */
    STRATA_OP_REPLAY,   /* done before: here is the result */
    STRATA_OP_BUSY,     /* another executor is running it */
    STRATA_OP_DOUBT,    /* in doubt: do not retry, do not use another key */
    STRATA_OP_MISMATCH, /* the key stands for something else */
    STRATA_OP_APPROVAL, /* a person has to approve it first */
    STRATA_OP_ENDED,    /* failed, rejected or expired: nothing happened */
    STRATA_OP_PRUNED,   /* known before, its result was removed */
};

typedef struct strata_op_answer {
    int answer;                 /* STRATA_OP_RUN ... */
    uint64_t token;             /* STRATA_OP_RUN */
    int executor;               /* STRATA_OP_RUN: a locked descriptor that children inherit;
                                 * while a process has it, the operation cannot be settled */
    strata_operation operation; /* its current state */
} strata_op_answer;

enum { STRATA_ONCE_PER_HOUR, STRATA_ONCE_PER_DAY, STRATA_ONCE_PER_WEEK, STRATA_ONCE_PER_MONTH };
/* A period of 1 to STRATA_ONCE_PERIOD_S_MAX seconds. Since 0.12.0. */
#define STRATA_ONCE_PER_SECONDS(count) (STRATA_ONCE_PER_MONTH + (count))
#define STRATA_ONCE_PERIOD_S_MAX       (366 * 24 * 3600)
/* The key for an operation that may run once in the current period, such as "brief@2026-12-26".
 * zone: such as "Europe/Berlin"; NULL: that of the key's first use, which this call records.
 * STRATA_UNAVAILABLE: the clocks of the other machines may show another period. */
int strata_op_period_key(strata *s, const char *key, int per, const char *zone,
                         char out[STRATA_NAME_SIZE_MAX + 1]);

/* Looks the key up. If the operation is to run, grants and starts it, and flushes that.
 * STRATA_UNAVAILABLE: this copy does not decide; nothing was recorded. */
int strata_op_begin(strata *s, const strata_op_request *request, strata_op_answer *answer);
/* After only_grant: records on disk that the effect may happen. A second call gets
 * STRATA_CONFLICT. If the caller did not get STRATA_OK, it must not act. */
int strata_op_start(strata *s, const char *key, uint64_t token);
/* Renews the term. STRATA_CONFLICT: the token is not current. */
int strata_op_renew(strata *s, const char *key, uint64_t token, uint64_t term_ms);
/* Commits the operation with a result of at most 131,072 bytes. On STRATA_OK or STRATA_CONFLICT,
 * it closes `executor`. After any other error, the caller keeps `executor` and can safely report
 * again. */
int strata_op_report(strata *s, const char *key, uint64_t token, const void *result,
                     size_t result_size, int executor);
/* The service said no, or the call was never made: nothing happened, and `proof` shows it. */
int strata_op_refuse(strata *s, const char *key, uint64_t token, const char *proof, int executor);
/* The outcome is not known and will not be: the operation is in doubt from now on. */
int strata_op_abandon(strata *s, const char *key, uint64_t token, int executor);

/* If the last run ended with strata_op_refuse(), lets strata_op_begin() start a new run. That run
 * needs its own approval. STRATA_CONFLICT: it ended in another way or before the coordinator moved,
 * or another caller was faster. */
int strata_op_retry(strata *s, const char *key);

/* STRATA_NOT_FOUND. An operation whose process has died shows as in doubt. */
int strata_op_get(strata *s, const char *key, strata_operation *out);
int strata_op_each(strata *s, int state, const char *after, size_t limit,
                   int (*visit)(void *arg, const strata_operation *o), void *arg);
/* Visits, by key, the operations whose command failed: those that `strata once` has committed with
 * an exit status other than 0, and those that ended with strata_op_refuse(). */
int strata_op_each_failure(strata *s, int (*visit)(void *arg, const strata_operation *o),
                           void *arg);

enum { STRATA_SETTLE_COMMITTED, STRATA_SETTLE_FAILED, STRATA_SETTLE_RETRY };
/* For a named person. STRATA_CONFLICT: the operation is not in doubt.
 * STRATA_UNAVAILABLE: one of its processes may still run. */
int strata_op_settle(strata *s, const char *key, int outcome, const char *person,
                     const char *evidence, const void *result, size_t result_size);
int strata_op_decide(strata *s, const char *key, bool approve, const char *person,
                     const char *reason);
int strata_op_again(strata *s, const char *key, const char *person, const char *reason);
/* A person states that the machine of an operation in doubt is off, so that it can be settled on
 * another one. STRATA_UNAVAILABLE: that machine still answers. */
int strata_op_machine_off(strata *s, const char *key, const char *person, const char *evidence);
/* Commits a queryable operation in doubt, because its check found the effect.
 * STRATA_UNAVAILABLE: one of its processes still runs. STRATA_DENIED: it is not queryable. */
int strata_op_checked(strata *s, const char *key, const char *evidence, const void *result,
                      size_t result_size);
/* Forgets the results of operations that ended more than older_than_ms ago. Their keys stay
 * known, so they do not run again. *count: how many. */
int strata_op_prune(strata *s, uint64_t older_than_ms, uint64_t *count);

/* --- evidence --------------------------------------------------------------------------------- */

/* From the request of the last run or, before any, the first request. Unknown texts are "". */
typedef struct strata_op_description {
    const char *command, *directory, *task, *agent;
} strata_op_description;

/* Lends *out. */
int strata_op_describe(strata *s, const char *key, const strata_op_description **out);
/* Here and below, a task's name is its strata_task.id. */
int strata_op_each_of_task(strata *s, const char *task,
                           int (*visit)(void *arg, const strata_operation *o), void *arg);

/* The kept end of a command's output: about a thousand lines. Bytes. */
#define STRATA_OUTPUT_SIZE_MAX 65536
/* A copy keeps at most so many outputs of successes, and as many others: 200 MB at worst. */
#define STRATA_OUTPUTS_MAX 1000

enum { STRATA_OUTPUT_OPERATION, STRATA_OUTPUT_TASK };

typedef struct strata_output {
    const char *text; /* any bytes; lent */
    size_t size;
    uint64_t total; /* bytes that were printed; 0: this copy has none */
} strata_output;

/* `name` is a key or a task. The command may still run. */
int strata_output_read(strata *s, int kind, const char *name, strata_output *out);

/* Keeps the output of one run, behind that of earlier runs that did not succeed. A full disk only
 * causes a notice. Without memory the writer is NULL, which the other calls ignore. */
typedef struct strata_output_writer strata_output_writer;
strata_output_writer *strata_output_begin(strata *s, int kind, const char *name);
void strata_output_add(strata_output_writer *w, const void *bytes, size_t size);
void strata_output_end(strata_output_writer *w, bool succeeded); /* frees it */

/* --- the coordinator -------------------------------------------------------------------------- */

typedef struct strata_coordinator {
    bool here;           /* this copy of the workspace decides */
    uint64_t generation; /* grows with every move */
    uint64_t position;   /* entries of the ledger that are known here */
    char head[33];       /* their checksum, hex; equal heads mean equal ledgers */
    bool doubt;          /* a forced move left unknown keys in doubt */
    bool sealed;         /* this ledger has ended: `successor` goes on */
    char successor[256]; /* the place that goes on, or that began this generation; may be "" */
    char place[96];      /* this place, as `strata coordinator move --to` wants it */
} strata_coordinator;

int strata_coordinator_get(strata *s, strata_coordinator *out);
/* STRATA_OK: this copy decides. STRATA_UNAVAILABLE: it does not, and the error says what to do.
 * Lists of operations, locks and reservations then show the ledger as last received. */
int strata_coordinator_here(strata *s);
/* The same, but also STRATA_UNAVAILABLE if this machine is cut off from its cluster. With `surely`, it
 * waits as a write does, and the next read has everything that was recorded before the call. */
int strata_ledger_catch_up(strata *s, bool surely);
/* Whether the handle has used the ledger, and a cluster keeps it. */
bool strata_ledger_is_shared(const strata *s);
/*
 * A planned move, for a named person. If the other copy's `dir` is reachable, call
 * strata_coordinator_hand_over() on the coordinator. Otherwise:
 * 1. Call strata_coordinator_seal() with the other copy's `place`. Now no copy decides.
 * 2. Bring the ledger there, with strata_merge_state() or a sync.
 * 3. Call strata_coordinator_accept() there.
 * STRATA_CONFLICT: the ledger is not sealed for that place.
 * STRATA_UNAVAILABLE: this copy does not decide.
 */
int strata_coordinator_hand_over(strata *s, const char *dir, const char *person,
                                 const char *reason);
int strata_coordinator_seal(strata *s, const char *place, const char *person, const char *reason);
int strata_coordinator_accept(strata *s, const char *person);
/*
 * For a named person: if the coordinator is gone for good, makes this copy decide. The end of
 * the old ledger may be missing. So every unfinished operation and every unknown key is in doubt
 * from now on.
 */
int strata_coordinator_force(strata *s, const char *person, const char *reason);
/*
 * Declares that this state was rolled back in a way that Strata cannot see, as with the snapshot of a whole
 * machine. The copy goes on in a new epoch. If it decides, this is a forced move to itself, which
 * records `by` and `reason`. It never makes a copy decide that did not.
 */
int strata_restored(strata *s, const char *by, const char *reason);
/*
 * Ends the doubt about unknown keys after a forced move or a restore. The person states that no agent
 * will ask again for a key that only the lost part knew. Operations that are in doubt stay so.
 * STRATA_CONFLICT: there is no such doubt.
 */
int strata_coordinator_clear(strata *s, const char *person, const char *evidence);

/* One command of the ledger, lent for the visit. Unused fields are "" or 0. */
typedef struct strata_command {
    uint64_t position; /* of its entry; several commands may be one entry */
    uint64_t time_ms;
    const char *agent, *command; /* command: "propose", "settle", "lease-acquire", ... */
    const char *key;             /* operation, lock, task, pattern */
    const char *kind;            /* of a lease: "lock", "claim", "agent", "path" */
    const char *op_class;        /* propose */
    uint64_t token;
    const char *outcome; /* settle, claim-finish: "committed", "failed", "retry" */
    const char *person, *evidence;
    const char *successor; /* seal, generation: a place */
    uint64_t generation;
    bool forced, by_check;
    uint64_t result_size; /* bytes of its result */
    bool alternative;     /* applies only if no earlier alternative of the entry was granted */
    const char *tree;     /* of a reservation: the id of its work tree */
    /* "done"; "same": nothing changed; "skipped": an earlier alternative was granted. Not
     * carried out: "refused", "mismatch", "stale", "held", "ended", "pruned", "person",
     * "sealed", "invalid". "": the command is from a newer version. */
    const char *verdict;
} strata_command;

/* Visits the commands of at most `limit` entries (0: all) after position `after`. A command is a
 * request; its verdict says whether it was carried out. */
int strata_commands(strata *s, uint64_t after, uint64_t limit,
                    int (*visit)(void *arg, const strata_command *c), void *arg);
/* The entries up to *position were dropped, so strata_commands() leaves them out. 0: none were. */
int strata_commands_dropped(strata *s, uint64_t *position);

/* Reads the whole ledger and checks its chain of checksums.
 * STRATA_DAMAGED: it is broken, or differs from the index; the error says where. */
int strata_log_verify(strata *s, strata_coordinator *out);

#endif
