/* kind_operation.c - the cases of once-only operations: one is in doubt, or needs approval. */
#include "actions/output/evidence.h"
#include "actions/pending/cases_internal.h"

#include <ctype.h>

/* The number of a run is random, and has about 13 hexadecimal digits. */
#define RUN_DIGITS_MIN 8

#define HOW_KNOWN "How do you know?"
static const struct case_answer doubt_answers[] = {
    {"committed",
     "It happened",
     {{"op", "settle"}, .options = {"--outcome", "committed", "--evidence", "TEXT"}},
     .input = HOW_KNOWN},
    {"failed",
     "It did not",
     {{"op", "settle"}, .options = {"--outcome", "failed", "--evidence", "TEXT"}},
     .input = HOW_KNOWN},
    {"retry",
     "It did not; run it again",
     {{"op", "settle"}, .options = {"--outcome", "retry", "--evidence", "TEXT"}},
     .input = HOW_KNOWN},
    {0},
};
static const struct case_answer job_answers[] = {
    {"machine-off",
     "First: the job is gone",
     {{"op", "machine-off"}, .options = {"--evidence", "TEXT"}},
     .terminal = true,
     .input = HOW_KNOWN},
    {0},
};
static const struct case_answer approval_answers[] = {
    {"approve", "Approve", .call.command = {"op", "approve"}},
    {"reject", "Reject", {{"op", "reject"}, .options = {"--reason", "TEXT"}}, .input = "Why?"},
    {0},
};

/* A worker sets money aside for each attempt, with the key "work-TASK-RUN". Empty: the key is another. */
static struct st_str task_of_attempt(const char *key)
{
    struct st_str task = st_str_of(key);
    if (!st_take_text(&task, "work-") || !isdigit((unsigned char)task.p[0]))
        return ST_STR("");

    const char *run = strrchr(task.p, '-');
    bool is_run = run != NULL && strspn(run + 1, "0123456789abcdef") >= RUN_DIGITS_MIN;
    return is_run ? (struct st_str){task.p, (size_t)(run - task.p)} : ST_STR("");
}

static json_t *title_of(const strata_operation *o)
{
    struct st_str task = task_of_attempt(o->key);
    if (o->state != STRATA_OP_IN_DOUBT)
        return out_json_line("operation %s waits for approval", o->key);
    if (task.n == 0)
        return out_json_line("operation %s is in doubt: did it happen?", o->key);
    return out_json_line(
        "operation %s is in doubt: an attempt at task %.*s was cut off, so did it cost anything?",
        o->key, (int)task.n, task.p);
}

static int add_operation(void *all, const strata_operation *o)
{
    bool doubt = o->state == STRATA_OP_IN_DOUBT;
    if (!doubt && (!o->needs_approval || o->approved))
        return STRATA_OK;
    return case_add(all, doubt ? CASE_DOUBT : CASE_APPROVAL, NULL, o->key,
                    o->started_ms > o->proposed_ms ? o->started_ms : o->proposed_ms, title_of(o),
                    json_pack("{s:o}", "operation", out_json_operation(o)));
}

static int find_operations(struct case_search *all, int state)
{
    int code = strata_op_each(all->s, state, NULL, 0, add_operation, all);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */
}

int operation_cases_find(struct case_search *all)
{
    int code = STRATA_OK;
    if (case_is_wanted(all, CASE_DOUBT))
        code = find_operations(all, STRATA_OP_IN_DOUBT);
    if (code == STRATA_OK && case_is_wanted(all, CASE_APPROVAL))
        code = find_operations(all, STRATA_OP_PROPOSED);
    return code;
}

int operation_case_weigh(strata *s, struct found_case *c)
{
    json_t *operation = json_object_get(c->evidence, "operation");
    int code = out_add_description(s, operation);
    if (code != STRATA_OK)
        return code;

    /* The next attempt has another key, so its task does not wait. */
    if (task_of_attempt(c->subject).n > 0)
        return STRATA_OK;
    return case_blocks_task(s, c, out_json_get(operation, "task"));
}

int operation_case_describe(strata *s, struct found_case *c)
{
    const json_t *o = json_object_get(c->evidence, "operation");
    const char *command = out_json_get(o, "command");
    case_show(c, "command", command[0] != '\0' ? command : "(not recorded)");
    case_show(c, "directory", out_json_get(o, "directory"));
    case_show(c, "asked by", out_json_get(o, "asked_by"));
    case_show(c, "CI job", out_job_words(o).text);

    bool awaits_job = c->kind == CASE_DOUBT && st_operation_awaits_job(s, c->subject);
    if (awaits_job)
        case_show(c, "note", "it may still run; see the job's log, which has the output");
    else if (json_is_true(json_object_get(o, "alive")))
        case_show(c, "note", "one of its processes still runs; end that first");
    case_offer(c, c->kind == CASE_DOUBT ? doubt_answers : approval_answers);
    if (awaits_job)
        case_offer(c, job_answers);
    case_say_meanwhile(c,
                       c->kind == CASE_DOUBT ? "Its callers get no result." : "It does not run.");
    return case_show_output(s, c, STRATA_OUTPUT_OPERATION);
}
