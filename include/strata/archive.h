/* archive.h - logs that stay small: snapshots and archives. Include it through strata.h. */
#ifndef STRATA_ARCHIVE_H
#define STRATA_ARCHIVE_H

typedef struct strata_archive_options {
    size_t size;            /* of this struct */
    uint64_t older_than_ms; /* younger records stay in the logs */
    bool drop;    /* give up the history of that age, and the results of once-only operations */
    bool force;   /* has no effect */
    bool dry_run; /* only count the records */
} strata_archive_options;

typedef struct strata_archived {
    uint64_t records;                 /* that no snapshot covered before */
    uint64_t ledger_entries;          /* dropped */
    uint64_t segments, archives;      /* files that were removed */
    uint64_t size_before, size_after; /* of the state directory; bytes */
} strata_archived;

/* Replaces old records by a snapshot, while other processes go on. It runs the program gzip. */
int strata_archive(strata *s, const strata_archive_options *options, strata_archived *out);

/* A part of the history that the snapshot covers. */
typedef struct strata_archive_part {
    const char *path;           /* of its archive; NULL: it is a gap */
    uint64_t size;              /* bytes */
    uint64_t first, last;       /* cursors */
    uint64_t first_ms, last_ms; /* 0: not known */
} strata_archive_part;

/* Visits the parts from the oldest. */
int strata_archive_each(strata *s, int (*visit)(void *arg, const strata_archive_part *part),
                        void *arg);

/* The automatic rule of this copy. The caller makes sure that a person has agreed to it. */
typedef struct strata_archive_rule {
    bool on, drop;
    uint64_t older_than_ms;
    uint64_t last_ms; /* when it last became due */
} strata_archive_rule;

int strata_archive_rule_get(strata *s, strata_archive_rule *out);
int strata_archive_rule_set(strata *s, const strata_archive_rule *rule);
/* At most once a day, this gives the rule's options and returns true. The caller then archives. */
bool strata_archive_due(strata *s, strata_archive_options *out);

#endif
