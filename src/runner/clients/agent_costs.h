/* agent_costs.h - reads from a headless agent's standard output what its run has cost. */
#ifndef ST_AGENT_COSTS_H
#define ST_AGENT_COSTS_H

#include "runner/clients/json_events.h"

/* COST_STATED is in the budget's own unit: a line {"strata_cost": "1.25"}. */
enum cost_measure { COST_STATED, COST_DOLLARS, COST_TOKENS, COST_REQUESTS, COST_MEASURES };

/* Clients use UUIDs. The totals under a longer id count in full. Bytes, with the NUL. */
#define COST_ID_SIZE 80
/* A command may start several agents. The totals of further ones count in full. */
#define COST_CONVERSATIONS_MAX 64

/* Some clients report running totals, which include the conversation's earlier runs. */
struct cost_conversation {
    char id[COST_ID_SIZE];
    uint64_t total[COST_MEASURES];
    uint64_t booked[COST_MEASURES]; /* the total of an earlier run; the caller sets it */
    uint64_t new_tokens_min;        /* this run has used at least so many */
};

/* Amounts are rounded up. */
struct agent_costs {
    bool found[COST_MEASURES];
    struct cost_conversation conversations[COST_CONVERSATIONS_MAX];
    size_t conversation_count;
    bool is_estimate; /* some of the tokens are a guess; see agent_costs_estimate() */
    /* What the steps so far cost at a high price, for a client that may not reach its report. */
    struct {
        uint64_t dollars;
        uint64_t last_step; /* a checksum of its id */
    } streamed;
    /* private */
    uint64_t sums[COST_MEASURES]; /* of the events that report only their own cost */
    char current[COST_ID_SIZE];   /* see agent_costs_name_current() */
    struct {
        uint64_t bytes, tokens;
        bool has_open_step;
    } unpriced; /* see agent_costs_note_output() */
    struct json_events events;
};

void agent_costs_begin(struct agent_costs *a);
void agent_costs_add(struct agent_costs *a, struct st_str bytes);
/* Reads the last line, and frees the memory. */
void agent_costs_end(struct agent_costs *a);
/* What this run has cost, without what was booked before. */
uint64_t agent_costs_sum(const struct agent_costs *a, enum cost_measure measure);

/* --- for a client's row ----------------------------------------------------------------------- */

/* Where an event has an amount. The amounts of one row's sources are added. */
struct cost_source {
    const char *type; /* the event's member `type`; "": it has none */
    enum cost_measure measure;
    const char *path[6]; /* then NULL; "*": every member */
};

/* What one event reports. */
struct event_costs {
    bool found[COST_MEASURES];
    uint64_t amounts[COST_MEASURES];
};

/* Adds the amounts at a path, as that of a source, below `value`. */
void agent_costs_read(struct event_costs *e, enum cost_measure m, json_t *value,
                      const char *const *path);
/* Finds or adds it. NULL: the id is of no use, or there is no room. */
struct cost_conversation *agent_costs_conversation(struct agent_costs *a, const char *id);
/* Copies the id to a->current, for a client that names a conversation only at its start. */
void agent_costs_name_current(struct agent_costs *a, const char *id);

/* For a client that prints its steps at once, but their cost only if it reaches its end. The first notes
 * what it has printed; a tool's result ends a step. The second is for when their cost has come. */
void agent_costs_note_output(struct agent_costs *a, size_t size, bool ends_step);
void agent_costs_forget_output(struct agent_costs *a);
/* Adds to the event a guess of the tokens of those steps, if there are any. */
void agent_costs_estimate(struct agent_costs *a, struct event_costs *e);

#endif
