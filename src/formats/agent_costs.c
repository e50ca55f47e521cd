/*
 * agent_costs.c - see agent_costs.h. Only a JSON value that begins a line counts. So the text of a
 * model, which clients put into strings, cannot pass for a cost.
 */
#include "formats/agent_costs.h"

#include "output/json.h"
#include "store/system/alloc.h"

#include <stdio.h>

/* Claude Code can print a whole session as one value. A longer one is not read. Bytes. */
#define VALUE_SIZE_MAX (32u << 20)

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

static void add_at(struct agent_costs *a, enum cost_measure m, json_t *value,
                   const char *const *path)
{
    uint64_t amount;
    for (; *path != NULL && strcmp(*path, "*") != 0; path++)
        value = json_object_get(value, *path);
    if (*path != NULL) {
        for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at))
            add_at(a, m, json_object_iter_value(at), path + 1);
    } else if (amount_of(value, &amount)) {
        a->found[m] = true;
        a->sums[m] =
            a->sums[m] + amount < STRATA_AMOUNT_MAX ? a->sums[m] + amount : STRATA_AMOUNT_MAX;
    }
}

static void add_event(struct agent_costs *a, json_t *event)
{
    for (const struct cost_source *s = sources; s < sources + sizeof sources / sizeof *sources; s++)
        if (strcmp(out_json_get(event, "type"), s->type) == 0)
            add_at(a, s->measure, event, s->path);
}

static void add_value(struct agent_costs *a, size_t start)
{
    json_auto_t *value = json_loadb(a->text.p + start, a->text.n - start, JSON_ALLOW_NUL, NULL);
    add_event(a, value);
    for (size_t i = 0; i < json_array_size(value); i++)
        add_event(a, json_array_get(value, i));
}

static void end_line(struct agent_costs *a)
{
    size_t size = a->text.n - a->line;
    const char *line = size > 0 ? a->text.p + a->line : " ";
    bool opens = line[0] == '{' || line[0] == '[';
    bool alone = size == 1 || (size == 2 && line[1] == '\r');
    if (opens && alone) {
        a->text.p[0] = line[0];
        a->text.n = 1;
    } else if (a->line == 0 || (line[0] != ' ' && line[0] != '\t') || a->text.n == VALUE_SIZE_MAX) {
        if (opens || a->line > 0)
            add_value(a, opens ? a->line : 0);
        st_buf_reset(&a->text);
    }
    a->line = a->text.n;
}

void agent_costs_begin(struct agent_costs *a)
{
    *a = (struct agent_costs){.text = {.alloc = st_alloc_libc()}};
}

void agent_costs_add(struct agent_costs *a, struct st_str bytes)
{
    while (bytes.n > 0) {
        size_t before = bytes.n, room = VALUE_SIZE_MAX - a->text.n;
        struct st_str part = st_take_until(&bytes, '\n');
        st_buf_add(&a->text, part.p, part.n < room ? part.n : room);
        if (part.n < before)
            end_line(a);
    }
}

void agent_costs_end(struct agent_costs *a)
{
    end_line(a);
    st_buf_release(&a->text);
}
