/* redact.h - removing a leaked secret. Include it through strata.h. */
#ifndef STRATA_REDACT_H
#define STRATA_REDACT_H

/* A place that has, or may have, a redacted value. Strings are lent. */
typedef struct strata_leftover {
    /* "copy", "remote", "repository", "commit", "backup", "cluster", "file" or "state" */
    const char *kind;
    const char *name;
    const char *advice; /* one line: why, and what a person can do */
} strata_leftover;

typedef struct strata_redacted {
    char order[16]; /* the id of the new order; "": none was needed */
    /* How often a value was found: in records, in the ledger, and in other files. */
    uint64_t records, ledger, files;
} strata_redacted;

/* A place that a redaction would change. Strings are lent, and have markers instead of the value. */
typedef struct strata_redaction_place {
    const char *kind; /* "fact", "task", "tracked", "archive", "ledger" or "file" */
    const char *name;
    uint64_t count; /* how often the value is there */
} strata_redaction_place;

typedef struct strata_redaction {
    size_t size;
    const char *value; /* a secret on each line; NULL: only carry out the earlier orders */
    size_t value_size;
    bool dry_run;
    /* Both may be NULL. Unless `ask` returns 1, no order is recorded: STRATA_DENIED. */
    int (*ask)(void *arg, const strata_redacted *found);
    void (*leftover)(void *arg, const strata_leftover *place);
    void *arg;
    /* Called in a dry run, once for each version of a place. May be NULL. */
    void (*place)(void *arg, const strata_redaction_place *place);
    /* Unless NULL, it counts instead of `value`: erases all versions of this file or folder, which
     * then stays local on every replica. `place` is also called before `ask`. The counts are of
     * operations. STRATA_CONFLICT: a replica is older than 0.9.0. */
    const char *file;
} strata_redaction;

/*
 * Puts a marker in the place of a value, in all that this copy stores. Records an order, which each
 * other copy carries out when it receives it. This cannot be undone.
 * STRATA_NOT_FOUND: this copy has neither the value nor an order for it. STRATA_CONFLICT: the value is
 * part of a name that Strata needs, or the order is in force and this copy keeps a value in a file or
 * a key; then `out` is filled, and `leftover` has named the places.
 * STRATA_OUTCOME_UNKNOWN: the order is recorded; call again.
 */
int strata_redact(strata *s, const strata_redaction *how, strata_redacted *out);

#endif
