/*
 * audit.h - judges a history of events, by the rules in docs/reference/audit.md.
 *
 * The checker knows nothing of Strata's records or rules. An event costs a few look-ups in hash maps,
 * and one more for each id that it names. Events are numbered from 1; 0 means none.
 */
#ifndef ST_AUDIT_H
#define ST_AUDIT_H

#include "actions/import_export/import.h"

enum audit_kind {
    AUDIT_LOST_UPDATE,
    AUDIT_STALE_DECISION,
    AUDIT_TWO_HOLDERS,
    AUDIT_REPEATED_EFFECT,
    AUDIT_CAUSE_AFTER_EFFECT,
    AUDIT_KINDS,
};

struct audit_record {
    strata_audit_event e;
    const char *time; /* as a file spelled it */
    size_t line;      /* in that file */
};

#define AUDIT_EVIDENCE_MAX 3

struct audit_finding {
    enum audit_kind kind;
    const char *why;
    size_t culprit;
    size_t evidence[AUDIT_EVIDENCE_MAX]; /* in order, with the culprit; any may be 0 */
};

/* Begin with all zero. */
struct audit {
    struct audit_record *records; /* without their lists; equal texts have equal addresses */
    size_t count, cap;
    struct audit_finding *findings;
    size_t finding_count, finding_cap;
    size_t checked[AUDIT_KINDS]; /* events that could be judged */
    size_t accepted;             /* findings that were dropped */
    struct st_map limits;        /* what the history cannot show: a sentence, and how often */
    bool failed;                 /* out of memory */

    struct st_arena arena;
    struct st_map texts, table;
    struct audit_subject *subjects;
    size_t subject_count, subject_cap;
    size_t gap;               /* the last one */
    struct audit_wait *waits; /* causes that had not come yet */
    size_t wait_count, wait_cap;
};

/* Copies the record, and judges it. */
void audit_add(struct audit *a, const struct audit_record *r);
void audit_limit(struct audit *a, const char *sentence);
/* Completes the findings. False: memory ran out at some point. */
bool audit_end(struct audit *a);
void audit_release(struct audit *a);

/* --- audit_json.c ----------------------------------------------------------------------------- */

const char *audit_type_name(int type);
json_t *audit_json(const struct audit_record *r); /* NULL: out of memory */

struct audit_file {
    struct import im; /* has the error; first, because the visitor gets only it */
    struct audit *audit;
    struct st_map met; /* lines and keys */
    json_t *time;      /* the last one */
    size_t forward_count, back_count, similar_count;
};

/* Adds the events of a file's bytes to f->audit. The caller begins and releases f->im. */
int audit_parse(struct audit_file *f, struct st_str bytes);

#endif
