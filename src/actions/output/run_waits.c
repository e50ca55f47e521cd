/* run_waits.c - see run_waits.h. */
#include "actions/output/run_waits.h"

#include "actions/output/escapes_and_times.h"
#include "base/os/utf8_snprintf.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>

static uint64_t take_number_line(struct st_str *rest)
{
    struct st_str line = st_take_until(rest, '\n');
    uint64_t number;
    return st_take_digits(&line, STRATA_NUMBER_MAX, &number) ? number : 0;
}

struct run_wait run_wait_of(const strata_attribute *fact)
{
    struct st_str rest = st_str_of(fact->shown != NULL ? fact->shown->value : "");
    struct run_wait wait = {.name = fact->attribute};
    wait.ends_ms = take_number_line(&rest);
    wait.since_ms = take_number_line(&rest);
    wait.reason = rest.n > 0 ? rest.p : "it is at its usage limit";
    return wait;
}

int run_wait_store(strata *s, const struct run_wait *wait)
{
    strata_op op = {.kind = STRATA_UNSET, .entity = ST_USAGE_LIMIT_ENTITY, .attribute = wait->name};
    if (wait->ends_ms == 0)
        return strata_write(s, &op, 1, 0, NULL, NULL);

    json_auto_t *reason = out_json_text(wait->reason, strlen(wait->reason));
    json_auto_t *value = json_sprintf("%" PRIu64 "\n%" PRIu64 "\n%s", wait->ends_ms, wait->since_ms,
                                      json_string_value(reason));
    out_need_memory(value != NULL);

    op.kind = STRATA_SET;
    op.value = json_string_value(value);
    op.value_size = STRATA_NUL;
    return strata_write(s, &op, 1, 0, NULL, NULL);
}

struct wait_search {
    int (*visit)(void *arg, const struct run_wait *wait);
    void *arg;
};

static int visit_fact(void *arg, const strata_attribute *fact)
{
    const struct wait_search *search = arg;
    struct run_wait wait = run_wait_of(fact);
    return wait.ends_ms != 0 ? search->visit(search->arg, &wait) : STRATA_OK;
}

int run_waits_each(strata *s, int (*visit)(void *arg, const struct run_wait *wait), void *arg)
{
    strata_fact_query query = {.size = sizeof query, .entity = ST_USAGE_LIMIT_ENTITY};
    int code = strata_fact_each(s, &query, visit_fact, &(struct wait_search){visit, arg});
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static int append_wait(void *list, const struct run_wait *wait)
{
    if (wait->ends_ms <= out_now_ms())
        return STRATA_OK;

    json_t *one = json_pack("{s:s,s:s,s:o}", "name", wait->name, "reason", wait->reason, "until",
                            out_json_time(wait->ends_ms));
    return json_array_append_new(list, one) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

int run_waits_json(strata *s, json_t **out)
{
    *out = json_array();
    return *out != NULL ? run_waits_each(s, append_wait, *out) : STRATA_NO_MEMORY;
}

int run_waits_end(strata *s, bool *has_ended)
{
    json_auto_t *waits = NULL;
    int code = run_waits_json(s, &waits);
    for (size_t i = 0; i < json_array_size(waits) && code == STRATA_OK; i++) {
        struct run_wait wait = {.name = out_json_get(json_array_get(waits, i), "name")};
        code = run_wait_store(s, &wait);
        *has_ended |= code == STRATA_OK;
    }
    return code;
}

/* A wait outlasts its run. So these words must not promise that one will go on. */
struct say_words run_wait_text(const json_t *wait)
{
    struct say_words plain;
    st_format_whole(plain.text, sizeof plain.text,
                    "no run of %.80s starts an agent before %.40s: %.240s",
                    out_json_get(wait, "name"), out_json_get(wait, "until"),
                    out_excerpt(out_json_get(wait, "reason")).text);

    struct say_words words;
    out_clean(plain.text, words.text, sizeof words.text);
    return words;
}
