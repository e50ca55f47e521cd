/* agent_costs.c - see agent_costs.h. */
#include "runner/clients/agent_costs.h"

#include "runner/clients/client.h"

#include <stdio.h>
#include <sys/param.h>

/* For an estimate. In each step, a model reads its instructions, its tools and all earlier steps again.
 * A client shortens a conversation that outgrows the model's context. */
#define FIRST_STEP_TOKENS 10000
#define STEP_TOKENS_MAX   200000
#define BYTES_PER_TOKEN   4

/* Any command may state its cost. */
static const struct cost_source stated[] = {{"", COST_STATED, {"strata_cost"}}, {0}};

static uint64_t capped_sum(uint64_t a, uint64_t b)
{
    return a + b < STRATA_AMOUNT_MAX ? a + b : STRATA_AMOUNT_MAX;
}

/* Clients print binary fractions, such as 0.30000000000000004. Nine decimals drop that noise. */
static bool amount_of(const json_t *value, uint64_t *amount)
{
    char text[32];
    if (!json_is_number(value))
        return strata_amount_parse(json_string_value(value), amount);
    size_t n = (size_t)snprintf(text, sizeof text, "%.9f", json_number_value(value));
    if (n >= sizeof text)
        return false;
    bool rest = strcmp(text + n - 3, "000") != 0;
    text[n - 3] = '\0';
    if (!strata_amount_parse(text, amount))
        return false;
    *amount += rest;
    return true;
}

void agent_costs_read(struct event_costs *e, enum cost_measure m, json_t *value,
                      const char *const *path)
{
    uint64_t amount;
    for (; *path != NULL && strcmp(*path, "*") != 0; path++)
        value = json_object_get(value, *path);
    if (*path != NULL) {
        for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at))
            agent_costs_read(e, m, json_object_iter_value(at), path + 1);
    } else if (amount_of(value, &amount)) {
        e->found[m] = true;
        e->amounts[m] = capped_sum(e->amounts[m], amount);
    }
}

static bool is_id(const char *text)
{
    size_t size = 0;
    while (text[size] > ' ' && text[size] <= '~')
        size++;
    return size > 0 && size < COST_ID_SIZE && text[size] == '\0';
}

struct cost_conversation *agent_costs_conversation(struct agent_costs *a, const char *id)
{
    for (size_t i = 0; i < a->conversation_count; i++)
        if (strcmp(a->conversations[i].id, id) == 0)
            return &a->conversations[i];
    if (!is_id(id) || a->conversation_count == COST_CONVERSATIONS_MAX)
        return NULL;

    struct cost_conversation *added = &a->conversations[a->conversation_count++];
    (void)snprintf(added->id, sizeof added->id, "%s", id);
    return added;
}

void agent_costs_name_current(struct agent_costs *a, const char *id)
{
    (void)snprintf(a->current, sizeof a->current, "%s", is_id(id) ? id : "");
}

static void add_step(struct agent_costs *a)
{
    uint64_t tokens = MIN(FIRST_STEP_TOKENS + a->unpriced.bytes / BYTES_PER_TOKEN, STEP_TOKENS_MAX);
    a->unpriced.tokens = capped_sum(a->unpriced.tokens, tokens * STRATA_AMOUNT_ONE);
}

void agent_costs_note_output(struct agent_costs *a, size_t size, bool ends_step)
{
    if (ends_step)
        add_step(a);
    a->unpriced.bytes += size;
    a->unpriced.has_open_step = !ends_step;
}

void agent_costs_forget_output(struct agent_costs *a)
{
    memset(&a->unpriced, 0, sizeof a->unpriced);
}

void agent_costs_estimate(struct agent_costs *a, struct event_costs *e)
{
    if (a->unpriced.has_open_step)
        add_step(a);
    if (a->unpriced.tokens == 0)
        return;

    e->found[COST_TOKENS] = true;
    e->amounts[COST_TOKENS] = capped_sum(e->amounts[COST_TOKENS], a->unpriced.tokens);
    a->is_estimate = true;
    agent_costs_forget_output(a);
}

/* A client may print the costs in the form of another one. So of two rows, only the larger counts. */
static void read_sources(struct event_costs *e, json_t *event, const struct cost_source *sources)
{
    const char *type = out_json_get(event, "type");
    struct event_costs of_row = {0};
    for (const struct cost_source *s = sources; s != NULL && s->type != NULL; s++)
        if (strcmp(type, s->type) == 0)
            agent_costs_read(&of_row, s->measure, event, s->path);

    for (int m = 0; m < COST_MEASURES; m++) {
        e->found[m] |= of_row.found[m];
        e->amounts[m] = MAX(e->amounts[m], of_row.amounts[m]);
    }
}

static void add_event(void *arg, json_t *event)
{
    struct agent_costs *a = arg;
    struct event_costs e = {0};
    read_sources(&e, event, stated);
    for (size_t i = 0; clients[i] != NULL; i++)
        read_sources(&e, event, clients[i]->costs);

    struct cost_conversation *running = NULL;
    for (size_t i = 0; running == NULL && clients[i] != NULL; i++)
        if (clients[i]->read_totals != NULL)
            running = clients[i]->read_totals(a, event, &e);

    for (int m = 0; m < COST_MEASURES; m++) {
        a->found[m] |= e.found[m];
        /* The largest and not the last, because the result of a crash may have zeros. */
        if (running != NULL)
            running->total[m] = MAX(running->total[m], e.amounts[m]);
        else
            a->sums[m] = capped_sum(a->sums[m], e.amounts[m]);
    }
}

void agent_costs_begin(struct agent_costs *a)
{
    *a = (struct agent_costs){0};
    json_events_begin(&a->events);
}

void agent_costs_add(struct agent_costs *a, struct st_str bytes)
{
    json_events_add(&a->events, bytes, add_event, a);
}

void agent_costs_end(struct agent_costs *a)
{
    json_events_end(&a->events, add_event, a);
}

/* Some versions of a client count anew in each run. Then the totals have not grown enough. */
static bool includes_booked(const struct cost_conversation *one)
{
    for (int m = 0; m < COST_MEASURES; m++)
        if (one->total[m] < one->booked[m])
            return false;

    uint64_t new_tokens = one->total[COST_TOKENS] - one->booked[COST_TOKENS];
    return one->booked[COST_TOKENS] > 0 && new_tokens >= one->new_tokens_min;
}

uint64_t agent_costs_sum(const struct agent_costs *a, enum cost_measure measure)
{
    uint64_t sum = a->sums[measure];
    for (size_t i = 0; i < a->conversation_count; i++) {
        const struct cost_conversation *one = &a->conversations[i];
        uint64_t booked = includes_booked(one) ? one->booked[measure] : 0;
        sum = capped_sum(sum, one->total[measure] - booked);
    }
    return sum;
}
