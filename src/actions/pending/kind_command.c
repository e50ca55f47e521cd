/* kind_command.c - the one case that lists the once-only operations whose command failed. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/evidence.h"
#include "actions/pending/cases_internal.h"
#include "base/util/text_scan.h"

#include <inttypes.h>

/* Operations that the case shows and offers to run again. With "accept", each has a digit in `top`. */
#define SHOWN_MAX 8
/* If nothing happened, `once --retry` may start a new run after a pause of about a minute. So a
 * person is asked only after this time. */
#define RETRY_MS (2ull * 60 * 1000)

/* --- finding ---------------------------------------------------------------------------------- */

static int note_failure(void *failures, const strata_operation *o)
{
    if (o->state == STRATA_OP_FAILED && out_now_ms() < o->ended_ms + RETRY_MS)
        return STRATA_OK;

    char token[24];
    (void)snprintf(token, sizeof token, "%" PRIu64, o->token);
    json_t *one = json_pack("{s:s,s:I}", "key", o->key, "ended_ms", (json_int_t)o->ended_ms);
    return json_object_set_new(failures, token, one) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static int drop_accepted(void *failures, const strata_attribute *accepted)
{
    (void)json_object_del(failures, accepted->attribute);
    return 0;
}

int cases_failed_commands(strata *s, json_t **out)
{
    *out = json_object();
    int code = strata_op_each_failure(s, note_failure, *out);
    if (code != STRATA_OK || json_object_size(*out) == 0)
        return code;

    strata_fact_query accepted = {.size = sizeof accepted, .entity = ST_ACCEPTED_FAILURES_ENTITY};
    code = strata_fact_each(s, &accepted, drop_accepted, *out);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static uint64_t ended_ms_of(const json_t *failure)
{
    return (uint64_t)json_integer_value(json_object_get(failure, "ended_ms"));
}

/* The latest SHOWN_MAX failures, the latest first. */
static json_t *latest_of(json_t *failures)
{
    json_t *latest = json_array();
    for (void *at = json_object_iter(failures); at != NULL;
         at = json_object_iter_next(failures, at)) {
        json_t *one = json_object_iter_value(at);
        size_t place = json_array_size(latest);
        while (place > 0 && ended_ms_of(json_array_get(latest, place - 1)) < ended_ms_of(one))
            place--;

        if (json_array_insert(latest, place, one) != 0) {
            json_decref(latest);
            return NULL;
        }
        (void)json_array_remove(latest, SHOWN_MAX);
    }
    return latest;
}

/* The latest failure names the case, so that each further one makes a new case. */
int command_cases_find(struct case_search *all)
{
    json_auto_t *failures = NULL;
    int code = cases_failed_commands(all->s, &failures);
    size_t count = json_object_size(failures);
    if (code != STRATA_OK || count == 0)
        return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */

    json_auto_t *latest = latest_of(failures);
    if (latest == NULL)
        return STRATA_NO_MEMORY;

    const json_t *last = json_array_get(latest, 0);
    const char *key = out_json_get(last, "key");
    json_t *title =
        count == 1 ? out_json_line("the command of operation %s failed", key)
                   : out_json_line("the commands of %zu operations failed, last %s", count, key);
    code = case_add(all, CASE_COMMAND, NULL, key, ended_ms_of(last), title,
                    json_pack("{s:I,s:O}", "count", (json_int_t)count, "operations", latest));

    /* The id of an earlier failure shows this case, but an answer must have seen the latest. */
    bool guards_answer = all->query->id != NULL && all->query->brief;
    if (code != STRATA_OK || guards_answer)
        return code;
    for (void *at = json_object_iter(failures); at != NULL;
         at = json_object_iter_next(failures, at)) {
        const json_t *one = json_object_iter_value(at);
        case_alias(case_last(all), out_json_get(one, "key"), ended_ms_of(one));
    }
    return STRATA_OK;
}

/* --- describing ------------------------------------------------------------------------------- */

/* A program says in its last line what went wrong. */
static struct st_str last_line(struct st_str text)
{
    while (text.n > 0 && (text.p[text.n - 1] == '\n' || text.p[text.n - 1] == '\r'))
        text.n--;
    return st_take_last(&text, '\n');
}

static json_t *outcome_of(const strata_operation *o)
{
    struct st_once_result result;
    if (!out_once_result(o, &result))
        return out_json_line("nothing happened: %s", o->evidence);
    if (result.cut != 0)
        return out_json_line("exit code %d; the end of its output is not in the ledger",
                             result.exit);

    struct st_str said = last_line(result.err.n > 0 ? result.err : result.out);
    json_auto_t *text = out_json_repaired(said);
    if (text == NULL)
        return NULL;
    return out_json_line("exit code %d%s%s", result.exit, said.n > 0 ? ": " : "",
                         out_excerpt(json_string_value(text)).text);
}

/* Replaces the entry at `index` of the evidence by the whole operation. */
static int describe_failure(strata *s, struct found_case *c, size_t index)
{
    json_t *operations = json_object_get(c->evidence, "operations");
    strata_operation o;
    int code = strata_op_get(s, out_json_get(json_array_get(operations, index), "key"), &o);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code; /* it was just pruned */

    json_auto_t *outcome = outcome_of(&o);
    json_t *operation = out_json_operation(&o);
    if (json_array_set_new(operations, index, operation) != 0 || outcome == NULL)
        return STRATA_NO_MEMORY;
    code = out_add_description(s, operation);

    const char *key = out_json_get(operation, "key");
    case_show(c, "operation", key);
    case_show(c, "command", out_json_get(operation, "command"));
    case_show(c, "CI job", out_json_get(operation, "job"));
    case_show(c, "outcome", json_string_value(outcome));

    char name[32] = "again", label[STRATA_NAME_SIZE_MAX + 32];
    if (index > 0)
        (void)snprintf(name, sizeof name, "again-%zu", index + 1);
    (void)snprintf(label, sizeof label, "Let %s run again", key);
    struct case_call again = {{"op", "again"}, {"--reason", "TEXT"}, .subject = key};
    case_offer(c,
               (struct case_answer[]){{name, label, again, .input = "Why is a retry safe?"}, {0}});
    return code;
}

int command_case_describe(strata *s, struct found_case *c)
{
    if (json_is_true(json_object_get(c->evidence, "missed")))
        return missed_period_case_describe(c);

    size_t count = (size_t)json_integer_value(json_object_get(c->evidence, "count"));
    int code = STRATA_OK;
    for (size_t i = 0; i < count && i < SHOWN_MAX && code == STRATA_OK; i++)
        code = describe_failure(s, c, i);
    if (count > SHOWN_MAX)
        case_show(c, "earlier ones", "`strata op list` shows the exit code of each");

    const char *label = count == 1 ? "Accept the failure" : "Accept all these failures";
    struct case_call accept = {{"op", "accept"}, {"--all"}, .subject = ""};
    case_offer(c, (struct case_answer[]){{"accept", label, .call = accept}, {0}});
    case_say_meanwhile(
        c,
        "Callers with the same idempotency key get the failure again; the command does not run.");
    return code;
}
