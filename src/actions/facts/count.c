/* count.c - the action `count`. */
#include "actions/dispatch/action.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

static const struct param param_counter = {
    .name = "name",
    .placeholder = "NAME",
    .type = PARAM_NAME,
};
static const struct param param_change = {
    .name = "change",
    .placeholder = "+N|-N",
    .type = PARAM_WORD,
    .traits = PARAM_WRITES,
};

/* `count builds 5` could mean "set it to 5". So the sign has to be there. */
static int read_change(struct action_call *call, int64_t *change)
{
    const char *text = action_text(call, &param_change);
    if (text[0] != '+' && text[0] != '-')
        return action_usage(call, "write +N or -N, not `%s`: a counter is changed, never set",
                            say_shown(text).text);

    char *end;
    uint64_t size = strtoull(text + 1, &end, 10);
    if (!isdigit((unsigned char)text[1]) || *end != '\0')
        return action_usage(call, "N takes a whole number, not `%s`", say_shown(text + 1).text);
    if (size > STRATA_DELTA_MAX)
        return action_usage(call, "N must be at most %" PRIu64, (uint64_t)STRATA_DELTA_MAX);

    *change = text[0] == '+' ? (int64_t)size : -(int64_t)size;
    return STRATA_OK;
}

static int visit_counter(void *arg, const char *name, int64_t total)
{
    struct action_call *call = arg;
    if (call->out != NULL) {
        say_line(call->out, "%s = %" PRId64, say_name(name).text, total);
        return ferror(call->out) ? 1 : 0;
    }

    json_t *totals = json_object_get(call->result, "counters");
    return json_object_set_new(totals, name, json_integer(total)) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int list_counters(struct action_call *call)
{
    (void)action_pack(call, "{s:{}}", "counters");
    int code = strata_counter_each(call->s, NULL, visit_counter, call);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static int answer_total(struct action_call *call, int64_t total, const char *id)
{
    return action_pack(call, "{s:s,s:I,s:s?}", "name", action_text(call, &param_counter), "total",
                       (json_int_t)total, "id", id);
}

static int change_counter(struct action_call *call)
{
    strata_op op = {.kind = STRATA_COUNT, .entity = action_text(call, &param_counter)};
    int code = read_change(call, &op.delta);
    if (code != STRATA_OK)
        return code;

    strata_written written = {0};
    code = strata_write(call->s, &op, 1, STRATA_ANSWER | action_write_flags(call), NULL, &written);
    if (code != STRATA_OK)
        return code;
    return answer_total(call, written.total, written.id);
}

static int count(struct action_call *call)
{
    const char *name = action_text(call, &param_counter);
    if (name == NULL)
        return list_counters(call);
    if (action_given(call, &param_change))
        return change_counter(call);

    int64_t total = 0;
    int code = strata_counter_get(call->s, name, &total);
    if (code == STRATA_NOT_FOUND)
        action_note(call, "there is no counter %s", name);
    else if (code != STRATA_OK)
        return code;
    return answer_total(call, total, NULL);
}

static void count_text(struct action_call *call, FILE *f)
{
    const json_t *total = json_object_get(call->result, "total");
    if (total != NULL)
        (void)fprintf(f, "%lld\n", json_integer_value(total));
}

const struct action count_actions[] = {
    {
        .name = "count",
        .params = {&param_counter, &param_change},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = count,
        .text = count_text,
        .summary = "read or change a counter",
        .details = "Prints only the counter's value. The counts of all agents and replicas add "
                   "up, and a merge loses none. Without NAME, it lists all counters.",
        .examples = {{"strata count builds +1", "count one more"},
                     {"strata count builds", "how many"},
                     {"strata count", "all counters"}},
    },
    {0},
};
