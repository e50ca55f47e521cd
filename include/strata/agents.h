/* agents.h - which agents are there. Include it through strata.h. */
#ifndef STRATA_AGENTS_H
#define STRATA_AGENTS_H

typedef struct strata_agent {
    const char *agent;
    const char *replica;
    const char *status;   /* "" when none was given */
    uint64_t status_ms;   /* since when it has this status; 0: none */
    uint64_t beat_ms;     /* last sign of life */
    uint64_t age_ms;      /* how long ago that was by this machine's clock */
    int state;            /* STRATA_AGENT_...: of its process, by its last sign of life */
    uint64_t incarnation; /* of its registration; 0: not registered */
    uint64_t tasks;       /* how many it has claimed, as far as this copy knows */
} strata_agent;

enum {
    STRATA_AGENT_ALIVE = 0,  /* a sign of life within 2 minutes */
    STRATA_AGENT_SILENT = 1, /* within an hour */
    STRATA_AGENT_GONE = 2,
};

/* Leases the agent's name until an hour after its last command. *incarnation identifies this
 * start: pass it in the strata_options of later handles.
 * STRATA_CONFLICT: the name is registered. With takeover the call succeeds, and the ledger
 * refuses new requests of the earlier incarnation. */
int strata_agent_register(strata *s, bool takeover, uint64_t *incarnation);
int strata_agent_retire(strata *s);

int strata_agent_each(strata *s, int (*visit)(void *arg, const strata_agent *a), void *arg);

#endif
