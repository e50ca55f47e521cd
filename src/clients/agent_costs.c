/* agent_costs.c - see agent_costs.h. */
#include "clients/agent_costs.h"

#include "output/json.h"

#include <stdio.h>

static const struct cost_source {
    const char *type; /* the event's member `type`; "": it has none */
    enum cost_measure measure;
    const char *path[6]; /* "*": every member */
} sources[] = {
    {"", COST_STATED, {"strata_cost"}},
    /* Claude Code */
    {"result", COST_DOLLARS, {"total_cost_usd"}},
    {"", COST_DOLLARS, {"total_cost_usd"}},
    {"result", COST_TOKENS, {"usage", "input_tokens"}},
    {"result", COST_TOKENS, {"usage", "output_tokens"}},
    {"result", COST_TOKENS, {"usage", "cache_creation_input_tokens"}},
    {"result", COST_TOKENS, {"usage", "cache_read_input_tokens"}},
    /* Codex; its input includes the cached tokens */
    {"turn.completed", COST_TOKENS, {"usage", "input_tokens"}},
    {"turn.completed", COST_TOKENS, {"usage", "output_tokens"}},
    /* Gemini CLI */
    {"", COST_TOKENS, {"stats", "models", "*", "tokens", "total"}},
    {"result", COST_TOKENS, {"stats", "total_tokens"}},
    /* OpenCode */
    {"step_finish", COST_DOLLARS, {"part", "cost"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "input"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "output"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "reasoning"}},
    {"step_finish", COST_TOKENS, {"part", "tokens", "cache", "*"}},
    /* Copilot CLI */
    {"result", COST_REQUESTS, {"usage", "premiumRequests"}},
};

/* Claude Code's `usage` covers one turn of the main agent. These include the sub-agents. */
static const char *const model_tokens[] = {"inputTokens", "outputTokens", "cacheReadInputTokens",
                                           "cacheCreationInputTokens"};

/* What one event reports. */
struct event_costs {
    bool found[COST_MEASURES];
    uint64_t amounts[COST_MEASURES];
};

static uint64_t capped_sum(uint64_t a, uint64_t b)
{
    return a + b < STRATA_AMOUNT_MAX ? a + b : STRATA_AMOUNT_MAX;
}

static uint64_t larger(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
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

static void add_at(struct event_costs *e, enum cost_measure m, json_t *value,
                   const char *const *path)
{
    uint64_t amount;
    for (; *path != NULL && strcmp(*path, "*") != 0; path++)
        value = json_object_get(value, *path);
    if (*path != NULL) {
        for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at))
            add_at(e, m, json_object_iter_value(at), path + 1);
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

/* NULL: the id is of no use, or there is no room. */
static struct cost_conversation *conversation_with(struct agent_costs *a, const char *id)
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

/* Takes the tokens of all models. Returns the conversation of the totals, or NULL. */
static struct cost_conversation *read_claude_totals(struct agent_costs *a, json_t *event,
                                                    struct event_costs *e)
{
    uint64_t turn_tokens = e->amounts[COST_TOKENS];
    struct event_costs models = {0};
    for (size_t i = 0; i < sizeof model_tokens / sizeof *model_tokens; i++) {
        const char *const path[] = {"modelUsage", "*", model_tokens[i], NULL};
        add_at(&models, COST_TOKENS, event, path);
    }
    e->found[COST_TOKENS] |= models.found[COST_TOKENS];
    e->amounts[COST_TOKENS] = larger(turn_tokens, models.amounts[COST_TOKENS]);

    struct cost_conversation *one = conversation_with(a, out_json_get(event, "session_id"));
    if (one != NULL)
        one->new_tokens_min = larger(one->new_tokens_min, turn_tokens);
    return one;
}

static struct cost_conversation *read_codex_totals(struct agent_costs *a)
{
    struct cost_conversation *one = conversation_with(a, a->thread);
    if (one != NULL)
        one->new_tokens_min = 1; /* a completed turn has called the model */
    return one;
}

static void add_event(void *arg, json_t *event)
{
    struct agent_costs *a = arg;
    const char *type = out_json_get(event, "type");
    if (strcmp(type, "thread.started") == 0) {
        const char *id = out_json_get(event, "thread_id");
        (void)snprintf(a->thread, sizeof a->thread, "%s", is_id(id) ? id : "");
    }

    struct event_costs e = {0};
    for (const struct cost_source *s = sources; s < sources + sizeof sources / sizeof *sources; s++)
        if (strcmp(type, s->type) == 0)
            add_at(&e, s->measure, event, s->path);

    struct cost_conversation *running = NULL;
    if (strcmp(type, "result") == 0 && e.found[COST_DOLLARS])
        running = read_claude_totals(a, event, &e);
    else if (strcmp(type, "turn.completed") == 0 && e.found[COST_TOKENS])
        running = read_codex_totals(a);

    for (int m = 0; m < COST_MEASURES; m++) {
        a->found[m] |= e.found[m];
        /* The largest and not the last, because the result of a crash may have zeros. */
        if (running != NULL)
            running->total[m] = larger(running->total[m], e.amounts[m]);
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
