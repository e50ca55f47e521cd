/*
 * audit.h - a copy's history as the events of docs/reference/audit.md. Include it through strata.h.
 */
#ifndef STRATA_AUDIT_H
#define STRATA_AUDIT_H

enum strata_audit_type {
    STRATA_AUDIT_OTHER,
    STRATA_AUDIT_NOTE,
    STRATA_AUDIT_GAP,
    STRATA_AUDIT_ACCEPT,
    STRATA_AUDIT_WRITE, /* this type and the later ones have a key */
    STRATA_AUDIT_READ,
    STRATA_AUDIT_ACQUIRE,
    STRATA_AUDIT_RENEW,
    STRATA_AUDIT_USE,
    STRATA_AUDIT_RELEASE,
    STRATA_AUDIT_EXPIRE,
    STRATA_AUDIT_FINISH,
    STRATA_AUDIT_EFFECT,
    STRATA_AUDIT_REOPEN,
};

/* Lent for the visit. What an event lacks is NULL or 0. */
typedef struct strata_audit_event {
    int type;
    uint64_t time_ms;
    const char *id; /* the events of one record or entry share it */
    const char *agent, *key, *value, *token;
    const char *read;            /* the id of the write that the agent knew */
    const char *const *replaces; /* ids of writes, then NULL */
    const char *const *after;    /* ids of causes, then NULL */
} strata_audit_event;

typedef int strata_audit_visit(void *arg, const strata_audit_event *e);

/* Visits the records, also the archived ones, in the order in which this copy applied them. */
int strata_audit_log(strata *s, strata_audit_visit *visit, void *arg);
/* Visits what the ledger has carried out for locks, claims and operations. */
int strata_audit_ledger(strata *s, strata_audit_visit *visit, void *arg);

#endif
