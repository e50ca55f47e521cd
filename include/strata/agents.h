/* agents.h - which agents are there. Include it through strata.h. */
#ifndef STRATA_AGENTS_H
#define STRATA_AGENTS_H

/* --- signs of life ---------------------------------------------------------------------------- */

enum {
    STRATA_PRESENCE_UNKNOWN = 0, /* it has done nothing on this copy */
    STRATA_PRESENCE_ACTIVE,      /* a sign of life within 2 minutes */
    STRATA_PRESENCE_WAITING,     /* one of its commands waits right now */
    STRATA_PRESENCE_SILENT,
    STRATA_PRESENCE_ENDED, /* its client has certainly ended */
};

typedef struct strata_presence {
    int state;
    uint64_t since_ms; /* the end of its client if that is known, else its last sign of life */
    char text[64];     /* "waiting in next", "its client ended 3 min ago", "no sign for 12 min" */
} strata_presence;

/* What this copy has measured. It reads one small file, and a visitor may call it. */
strata_presence strata_agent_presence(strata *s, const char *agent);

/* A sign of life of the handle's agent, which extends its claims. strata_open() gives one too.
 * waits_in: the command that waits, or NULL. While it waits, call this every few seconds.
 * The handle may be NULL. */
void strata_agent_sign(strata *s, const char *waits_in);
/* A tool call of the handle's agent begins or ends. While the call and the agent's client run, its
 * claims stay, for an hour at most. id NULL: all earlier calls have ended. */
void strata_agent_tool_call(strata *s, const char *id, bool runs);

/* Whether another named agent has worked on this copy within the last hour, and has not ended. */
bool strata_agent_has_company(strata *s);

enum {
    STRATA_WORKPLACE_PLAIN,  /* no rule lands work on a branch */
    STRATA_WORKPLACE_SHARED, /* one does, and other agents may use the handle's work tree */
    STRATA_WORKPLACE_OWN, /* one does, it is a further work tree, and no other agent has a task there */
};
/* Which way of working fits the handle's agent. */
int strata_agent_workplace(strata *s);

/* --- sessions --------------------------------------------------------------------------------- */

typedef struct strata_session {
    size_t size;
    const char *client; /* "claude"; the session's name begins with it */
    const char *id;     /* NULL: the process stands for the session */
    const char *sub;    /* the id of a sub-agent; NULL: none */
    uint32_t process;   /* the agent ends with this process; 0: unknown */
    bool current;       /* from now on, the process stands for this session */
} strata_session;

/* Fills in what the environment and the ancestors of this process say. A given client or id stays.
 * False: this process belongs to no session. */
bool strata_session_find(strata_session *session);
/* If the handle has no agent, it takes the session's name, such as claude-2. Without id and process,
 * it takes an unused name. If the handle has an agent, that agent now ends with the session. */
int strata_session_join(strata *s, const strata_session *session);
/* If the handle's agent has joined this session, the agent and its sub-agents have ended. */
void strata_session_end(strata *s, const strata_session *session);
/* Lent for the life of the handle; NULL: it has no agent. */
const char *strata_agent_name(const strata *s);

struct strata_message;
struct strata_task;
typedef struct strata_news {
    size_t size;
    size_t messages_max; /* further ones are left for the next call */
    void (*message)(void *arg, const struct strata_message *m);
    void (*task)(void *arg, const struct strata_task *t); /* the best new one; NULL: no tasks */
    void *arg;
} strata_news;

/* Visits the agent's messages, ready tasks and reviews that no earlier call on this copy covered. */
int strata_agent_news(strata *s, const char *agent, const strata_news *news);

/* --- the list of agents ----------------------------------------------------------------------- */

typedef struct strata_agent {
    const char *agent;
    const char *replica;
    const char *status;       /* "" when none was given */
    uint64_t status_ms;       /* since when it has this status; 0: none */
    uint64_t beat_ms;         /* last sign of life */
    uint64_t age_ms;          /* how long ago that was by this machine's clock */
    int state;                /* STRATA_AGENT_...: of its process, by its last sign of life */
    uint64_t incarnation;     /* of its registration; 0: not registered */
    uint64_t tasks;           /* how many it has claimed, as far as this copy knows */
    strata_presence presence; /* also by the signs from other copies */
    uint64_t claimed_ms;      /* when it claimed the latest of its tasks; 0: it has none */
} strata_agent;

enum {
    STRATA_AGENT_ALIVE = 0,  /* a sign of life within 2 minutes */
    STRATA_AGENT_SILENT = 1, /* within an hour */
    STRATA_AGENT_GONE = 2,   /* also if its client has ended */
};

/* Leases the agent's name until an hour after its last command. *incarnation identifies this
 * start: pass it in the strata_options of later handles.
 * STRATA_CONFLICT: the name is registered. With takeover the call succeeds, and the ledger
 * refuses new requests of the earlier incarnation. */
int strata_agent_register(strata *s, bool takeover, uint64_t *incarnation);
/* The same with another lease duration, from 100 ms to 30 days; 0: an hour. Since 0.7.0. */
int strata_agent_register_for(strata *s, uint64_t ttl_ms, bool takeover, uint64_t *incarnation);
int strata_agent_retire(strata *s);

int strata_agent_each(strata *s, int (*visit)(void *arg, const strata_agent *a), void *arg);

#endif
