/* kind_operation.c - the cases of once-only operations: one is in doubt, or needs approval. */
#include "actions/output/evidence.h"
#include "actions/pending/cases_internal.h"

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
static const struct case_answer approval_answers[] = {
    {"approve",
     "Approve",
     {{"op", "approve"}, .options = {0}},
     .undo = {{"op", "reject"}, .options = {"--reason", "approval withdrawn"}}},
    {"reject", "Reject", {{"op", "reject"}, .options = {"--reason", "TEXT"}}, .input = "Why?"},
    {0},
};

static int add_operation(void *all, const strata_operation *o)
{
    bool doubt = o->state == STRATA_OP_IN_DOUBT;
    if (!doubt && (!o->needs_approval || o->approved))
        return STRATA_OK;
    return case_add(all, doubt ? CASE_DOUBT : CASE_APPROVAL, NULL, o->key,
                    o->started_ms > o->proposed_ms ? o->started_ms : o->proposed_ms,
                    out_json_line("operation %s %s", o->key,
                                  doubt ? "is in doubt: did it happen?" : "waits for approval"),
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
    return case_blocks_task(s, c, out_json_get(operation, "task"));
}

int operation_case_describe(strata *s, struct found_case *c)
{
    const json_t *o = json_object_get(c->evidence, "operation");
    const char *command = out_json_get(o, "command");
    case_show(c, "command", command[0] != '\0' ? command : "(not recorded)");
    case_show(c, "directory", out_json_get(o, "directory"));
    case_show(c, "asked by", out_json_get(o, "asked_by"));
    if (json_is_true(json_object_get(o, "alive")))
        case_show(c, "note", "one of its processes still runs; end that first");
    case_offer(c, c->kind == CASE_DOUBT ? doubt_answers : approval_answers);
    case_say_meanwhile(c,
                       c->kind == CASE_DOUBT ? "Its callers get no result." : "It does not run.");
    return case_show_output(s, c, STRATA_OUTPUT_OPERATION);
}
