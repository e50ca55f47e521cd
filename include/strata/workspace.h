/* workspace.h - status, repairs, and the exchange between copies. Include it through strata.h. */
#ifndef STRATA_WORKSPACE_H
#define STRATA_WORKSPACE_H

/* --- the workspace ---------------------------------------------------------------------------- */

typedef struct strata_replica_info {
    const char *id;
    const char *name; /* "" when unknown */
    uint64_t records; /* applied here, from all its epochs */
    uint64_t last_ms; /* time of its last record */
    int64_t ahead_ms; /* suspect clock: how far ahead of ours its last record is; else 0 */
    bool self;
    const char *version; /* of Strata; "0.1.0" if the copy has recorded none */
} strata_replica_info;

typedef struct strata_status {
    const char *workspace, *replica, *name, *state_dir; /* lent */
    uint32_t epoch;                                     /* ordinal */
    char digest[33];                                    /* of the visible state, hex */
    uint64_t records;                                   /* applied here */
    uint64_t attributes;  /* known attributes of entities, absent ones included */
    uint64_t pending;     /* conflicts */
    uint64_t unseen;      /* overwritten unseen */
    uint64_t waiting;     /* records of others that wait for a predecessor */
    uint64_t quarantined; /* bytes in quarantine */
    uint64_t log_size;    /* bytes */
    const strata_replica_info *replicas;
    size_t replica_count;
    bool read_only;
    bool index_behind; /* the index was not writable: this answer came from the log */
} strata_status;

int strata_status_get(strata *s, strata_status *out);

typedef struct strata_finding {
    int severity;     /* 0 fine, 1 worth knowing, 2 needs repair */
    const char *what; /* one line */
    const char *path; /* "" when none */
    bool fixed;
} strata_finding;

/* Reads and checks all logs. With fix, repairs what it can without loss: it moves data aside,
 * and never deletes it. STRATA_DAMAGED: a finding of severity 2 remains. */
int strata_doctor(strata *s, bool fix, int (*visit)(void *arg, const strata_finding *f), void *arg);

/* Whether a write could be made now: takes the append lock, verifies the tail, writes nothing. */
int strata_check(strata *s);

/*
 * Repairs a log whose flushed part is damaged, so that strata_open() or every write returns
 * STRATA_DAMAGED. Keeps the records before the damage, and moves the rest to quarantine. If
 * another copy has those records, strata_merge_state() brings them back.
 */
int strata_repair(const char *dir, const strata_options *options, strata_error *error);

typedef struct strata_line_repair {
    size_t size;
    bool fix;                    /* false: only report */
    const char *replaced, *with; /* a search and replace that changed the logs; NULL: unknown */
    const char *from;            /* a backup or another copy; NULL: none */
    bool give_up_ledger;         /* if it cannot be restored, move it to quarantine */
    int (*visit)(void *arg, const strata_finding *f); /* may be NULL */
    void *arg;
} strata_line_repair;

/*
 * Finds log lines that another program changed or removed, even if the workspace does not open.
 * With fix, restores them from the index, from Git and from the given sources. If none has the
 * original, a line counts as it reads now, and its text goes to quarantine; but never a line of the
 * ledger. Open handles may have to be opened again. STRATA_DAMAGED: damage remains.
 * STRATA_CONFLICT: a file needs `replaced` or `from`; strata_repair() would cut all of its records.
 */
int strata_repair_lines(const char *dir, const strata_options *options,
                        const strata_line_repair *how, strata_error *error);

/* Bytes that were set aside from a log. Strings are lent. */
typedef struct strata_quarantined {
    const char *name, *path;
    const char *kind; /* "changed" lines, the "cut" end of a log, or a whole "ledger" */
    uint64_t size, time_ms;
} strata_quarantined;

typedef struct strata_quarantine_restored {
    uint64_t written, outdated; /* operations on facts; outdated: the attribute has a later write */
    uint64_t others;            /* other operations, and unreadable lines */
} strata_quarantine_restored;

int strata_quarantine_each(strata *s, int (*visit)(void *arg, const strata_quarantined *q),
                           void *arg);
/* Lends its bytes. */
int strata_quarantine_read(strata *s, const char *name, const char **text, size_t *size);
/* Writes its facts again, as new records. If it has nothing else, dismisses it. */
int strata_quarantine_restore(strata *s, const char *name, bool dry_run,
                              strata_quarantine_restored *out);
/* Takes it off the list, and keeps its bytes. */
int strata_quarantine_dismiss(strata *s, const char *name);

typedef struct strata_merge_result {
    uint64_t records; /* new here */
    uint64_t writers; /* epochs they came from */
    uint64_t waiting; /* found, but a predecessor is missing */
    uint64_t pending_before, pending_after;
} strata_merge_result;

/* Receives the logs of another copy. dir is its state directory, or a directory that has one.
 * STRATA_CONFLICT: it is another workspace. `adopt` accepts that, unless both have tasks or
 * messages, whose numbers would collide. */
int strata_merge_state(strata *s, const char *dir, bool adopt, strata_merge_result *out);

/* --- exchange through Git --------------------------------------------------------------------- */

/*
 * A sync receives what other copies have published in a Git repository, and publishes this
 * copy's records on refs/strata/<replica>. It leaves Git's index and branches alone. It sends
 * nothing until a person has agreed to the remote. It needs the git program and a workspace in a
 * Git repository. You may interrupt and repeat it at any time.
 */
typedef struct strata_sync_offer {
    const char *remote, *url;
    uint64_t records; /* that become readable there */
    uint64_t entries; /* of the ledger, with results of operations; 0: none, or not asked for */
} strata_sync_offer;

typedef struct strata_sync_options {
    size_t size;
    const char *dir;     /* finds the repository if the state is elsewhere; NULL: "." */
    const char *remote;  /* name of a remote of the clone, or an address or a path */
    bool dry_run;        /* only report what a sync would do now */
    bool take_only;      /* only receive; needs no agreement */
    bool agreed;         /* a person agrees to the remote now */
    uint32_t network_ms; /* longest time for one fetch or push; 0: 600,000 */
    /* Called if the remote is not yet agreed to. Returns 1 for yes, 0 for no. NULL: no. */
    int (*ask)(void *arg, const strata_sync_offer *offer);
    /* Called at each step, and every second while Git works; may be NULL. */
    void (*progress)(void *arg, const char *step);
    void *arg; /* of both */
    /* From now on, also send the ledger, for reading and for moves of the coordinator. This
     * needs its own agreement, once. */
    bool ledger;
    bool
        if_written; /* skip the sync if this copy has written nothing since its last one with the remote */
    uint32_t total_ms; /* longest wait for all answers of the remote together; 0: no limit */
    /* The name or id of a copy that is gone: old references no longer wait for it. NULL: none. */
    const char *retire;
    /* Called with `arg` if anyone can read the remote at `url`, and the workspace has no answer to that yet.
     * Returns 1 if a person allows it. Otherwise, or with NULL, nothing is sent: STRATA_DENIED. */
    int (*ask_public)(void *arg, const char *url);
} strata_sync_options;

typedef struct strata_sync_refusal {
    const char *ref, *why;
} strata_sync_refusal;

typedef struct strata_sync_result {
    const char *remote, *url; /* lent, as are the refusals */
    uint64_t sent;    /* records of this copy that were not there before (dry run: would be) */
    uint64_t taken;   /* records received */
    uint64_t changed; /* dry run: copies that have published something new */
    uint64_t waiting; /* found, but a predecessor is missing */
    uint64_t pending_before, pending_after;
    const strata_sync_refusal *refused; /* references that could not be used */
    size_t refused_count;
    uint64_t ledger_sent, ledger_taken; /* entries of the ledger */
} strata_sync_result;

/*
 * Updates the files of the work tree with what it receives, before it sends.
 * STRATA_DENIED: the remote is not agreed to, or it refuses the reference.
 * STRATA_UNAVAILABLE, STRATA_TIMEOUT: the remote is unreachable, or another sync runs here.
 * STRATA_CONFLICT: the remote has another workspace.
 * STRATA_DAMAGED: some references are unusable (`refused`); the rest was exchanged.
 */
int strata_sync(strata *s, const strata_sync_options *options, strata_sync_result *out);
/* Visits the remotes that a person has agreed to. */
int strata_sync_remotes(strata *s, int (*visit)(void *arg, const char *remote), void *arg);

/* What a remote lacks, as far as the last sync with it has shown. Strings are lent. */
typedef struct strata_sync_backlog {
    const char *remote;
    uint64_t records;    /* that this copy wrote */
    bool known;          /* false: no sync has told yet, so `records` counts all of them */
    uint64_t failed_ms;  /* when the last sync failed; 0: it did not */
    const char *failure; /* its message, or "" */
} strata_sync_backlog;

/* Visits each remote that a person has agreed to. It needs neither Git nor the network. */
int strata_sync_backlog_each(strata *s, int (*visit)(void *arg, const strata_sync_backlog *backlog),
                             void *arg);

#endif
