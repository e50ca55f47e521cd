/* pending_cases.c - the action `pending`, which shows the cases of actions/pending/cases.h. */
#include "actions/operator/case_option.h"

#include "actions/output/evidence.h"
#include "actions/output/file_changes.h"
#include "actions/output/replica_output.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases.h"
#include "actions/tasks/landing_advice.h"
#include "api/internal/attention.h"
#include "base/util/text_scan.h"
#include "engine/eventual/tracked_text_presence.h"

static const struct param param_unseen = {
    .name = "unseen",
    .option = "--unseen",
    .help = "list values that an agent overwrote without reading them, guesses about saved files, "
            "and large removals that need no answer",
    .type = PARAM_FLAG,
};

static void note_more(struct action_call *call)
{
    action_note(call, "there is more; --limit N prints more, --limit 0 all");
}

static int list_entry(void *arg, const strata_pending *entry)
{
    struct action_call *call = arg;
    if (!action_list_next(call))
        return 1;
    return action_list_append(call, case_pending_json(entry));
}

/* --- values that were overwritten unseen ------------------------------------------------------ */

/* False: the entry is about something else. */
static bool put_unseen_in_file(FILE *f, const json_t *entry)
{
    struct st_str path = st_str_of(out_json_get(entry, "entity"));
    struct st_str attribute = st_str_of(out_json_get(entry, "attribute"));
    bool is_save = st_text_starts(attribute, ST_DOCUMENT_SAVED);
    bool is_removal = st_document_is_text(path, attribute);
    if (!st_take_text(&path, ST_DOCUMENT_PREFIX) || !(is_save || is_removal))
        return false;

    const char *id = out_json_get(entry, "id");
    const json_t *items = json_object_get(entry, "items"), *later = json_array_get(items, 1);
    const json_t *lost = json_array_get(items, 0);
    if (is_save) {
        say_line(f, "%s: %s: %s", id, path.p, out_json_get(later, "value"));
        (void)fputs("  saved ", f);
        case_put_candidate(f, lost, false);
        return true;
    }

    say_line(f, "%s: %s: %s removed lines of %s, perhaps unread (%s)", id, path.p,
             out_author_on(out_author(later), out_json_get(later, "replica")).text,
             out_holder(out_author(lost)), say_age(out_json_get_ms(later, "time")).text);
    struct st_str rest = st_text_trim(st_str_of(out_json_get(lost, "value")), "\n"), line;
    for (size_t i = 0; i < CASE_LINES_LISTED && st_line_next(&rest, &line); i++)
        say_line(f, "  %.*s", (int)line.n, line.p);
    if (rest.n > 0)
        say_line(f, "  ... and %zu more", st_line_count(rest));
    return true;
}

static void put_unseen(FILE *f, const json_t *entry)
{
    if (put_unseen_in_file(f, entry))
        return;

    say_line(f, "%s: %s %s was overwritten by an agent that had not read it",
             out_json_get(entry, "id"), say_name(out_json_get(entry, "entity")).text,
             say_name(out_json_get(entry, "attribute")).text);

    const json_t *items = json_object_get(entry, "items");
    (void)fputs("  was ", f);
    case_put_candidate(f, json_array_get(items, 0), false);
    (void)fputs("  now ", f);
    case_put_candidate(f, json_array_get(items, 1), false);
}

static int list_unseen(struct action_call *call)
{
    int code = strata_pending_each(call->s, STRATA_PENDING_UNSEEN, action_list_limit(call),
                                   list_entry, call);
    if (code != STRATA_OK)
        return code;

    json_auto_t *removals = NULL;
    code = cases_unseen_removals(call->s, &removals);
    if (code != STRATA_OK)
        return code;

    json_t *entries = action_list_json(call);
    json_auto_t *writers = json_object();
    for (size_t i = 0; i < json_array_size(entries); i++)
        out_json_name_writers(call->s, json_array_get(entries, i), writers);
    return action_pack(call, "{s:o,s:b,s:[],s:[],s:O*}", "pending", entries, "more", call->more,
                       "operations", "tasks", "removals",
                       json_array_size(removals) > 0 ? removals : NULL);
}

static void unseen_text(struct action_call *call, FILE *f)
{
    const json_t *entries = json_object_get(call->result, "pending");
    const json_t *removals = json_object_get(call->result, "removals");
    if (removals != NULL)
        cases_put(f, removals, CASE_LINES_LISTED);
    else if (json_array_size(entries) == 0)
        (void)fputs("no unseen changes are listed\n", f);
    if (json_array_size(entries) == 0)
        return;

    if (removals != NULL)
        (void)fputc('\n', f);
    for (size_t i = 0; i < json_array_size(entries); i++)
        put_unseen(f, json_array_get(entries, i));

    action_note(call,
                "when you have looked at one, such as the first: strata resolve %s --seen"
                " (or --all --seen); --json has the whole texts",
                out_json_get(json_array_get(entries, 0), "id"));
    if (call->more)
        note_more(call);
}

/* --- one case --------------------------------------------------------------------------------- */

/* `open_case` is NULL if the case is not open. */
static int show_case(struct action_call *call, json_t *open_case)
{
    json_auto_t *settled = NULL;
    if (open_case == NULL) {
        int code = case_settled(call->s, case_id(call), &settled);
        if (code != STRATA_OK)
            return code;
    }

    /* JSON tells of an unknown case with two nulls. A text has nothing to show, so it fails. */
    bool is_unknown = open_case == NULL && settled == NULL;
    if (is_unknown && call->out != NULL) {
        json_t *successor = case_successor(call->s, case_id(call));
        if (successor != NULL) {
            action_note(call, "that item has changed; this is what is pending now");
            return action_pack(call, "{s:o,s:n}", "case", successor, "settled");
        }

        json_auto_t *ending = case_ending(call->s, case_id(call));
        action_refuse(call, STRATA_NOT_FOUND, "see: strata pending", "%s is not pending%s%s",
                      say_shown(action_text(call, &param_case)).text, ending != NULL ? ": " : "",
                      ending != NULL ? json_string_value(ending) : "");
        return action_recommend(call, "pending");
    }
    return action_pack(call, "{s:O?,s:O?}", "case", open_case, "settled", settled);
}

static void case_text(struct action_call *call, FILE *f)
{
    const json_t *settled = json_object_get(call->result, "settled");
    if (json_is_null(settled))
        case_put(f, json_object_get(call->result, "case"), 0);
    else
        say_line(f, "settled %s: %s", say_age(out_json_get_ms(settled, "time")).text,
                 out_json_get(settled, "text"));
}

/* --- all cases -------------------------------------------------------------------------------- */

static int append_to(json_t *list, json_t *entry)
{
    return json_array_append_new(list, entry) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int add_operation(void *list, const strata_operation *operation)
{
    bool awaits_approval = operation->needs_approval && !operation->approved;
    if (operation->state != STRATA_OP_IN_DOUBT && !awaits_approval)
        return 0;
    return append_to(list, out_json_operation(operation));
}

static int add_task(void *list, const strata_task *task)
{
    return append_to(list, out_json_task(task, true));
}

/* A copy that has no ledger has no operations either. So that is no error. */
static int find_operations(strata *s, json_t *list)
{
    int code = strata_op_each(s, STRATA_OP_IN_DOUBT, NULL, 0, add_operation, list);
    if (code == STRATA_OK)
        code = strata_op_each(s, STRATA_OP_PROPOSED, NULL, 0, add_operation, list);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code;
}

/* Scripts know three lists from before there were cases, each with its own order and limit. So the
 * JSON has those too. */
static int answer_with_lists(struct action_call *call, json_t *waiting)
{
    json_auto_t *operations = json_array();
    int code = find_operations(call->s, operations);
    if (code != STRATA_OK)
        return code;

    json_auto_t *tasks = json_array();
    strata_task_query given_up = {
        .size = sizeof given_up,
        .view = STRATA_TASKS_GIVEN_UP,
        .limit = action_limit(call),
    };
    code = strata_task_each(call->s, &given_up, add_task, tasks);
    if (code != STRATA_OK)
        return code;

    code = strata_pending_each(call->s, STRATA_PENDING_CONFLICT, action_list_limit(call),
                               list_entry, call);
    if (code != STRATA_OK)
        return code;

    (void)action_pack(call, "{s:o,s:b,s:O,s:O}", "pending", action_list_json(call), "more",
                      call->more, "operations", operations, "tasks", tasks);
    out_need_memory(json_object_update_missing(call->result, waiting) == 0);
    return STRATA_OK;
}

/* `pending` does not fetch, and only the ledger knows of operations in doubt. */
static void note_ledger(struct action_call *call)
{
    struct say_words age = out_ledger_age(call->s);
    if (age.text[0] != '\0')
        action_note(call, "the ledger is %s", age.text);

    const char *elsewhere = out_doubts_elsewhere(call->s);
    if (elsewhere[0] != '\0')
        action_note(call, "this is what this replica knows%s", elsewhere);
}

static void cases_text(struct action_call *call, FILE *f)
{
    const json_t *cases = json_object_get(call->result, "cases");
    cases_put(f, cases, CASE_LINES_LISTED);

    const json_t *stalled = json_object_get(call->result, "stalled");
    if (json_array_size(cases) > 0 && stalled != NULL)
        (void)fputc('\n', f);
    diagnosis_put_stalled(f, stalled);
    if (json_array_size(cases) == 0 && stalled == NULL) {
        (void)fputs("nothing is pending\n", f);
        landing_note_queue(call);
    }

    size_t stalled_count = (size_t)json_integer_value(json_object_get(stalled, "count"));
    bool has_more_stalled = stalled_count > json_array_size(json_object_get(stalled, "tasks"));
    if (json_is_true(json_object_get(call->result, "more")) || has_more_stalled)
        note_more(call);

    uint64_t losses = 0;
    (void)st_unseen_count_losses(call->s, &losses);
    if (losses > 0)
        action_note(call, "some values were overwritten unseen: strata pending --unseen");
    note_ledger(call);
}

/* --- the action ------------------------------------------------------------------------------- */

static int pending(struct action_call *call)
{
    bool names_case = action_given(call, &param_case);
    bool wants_unseen = action_given(call, &param_unseen);
    if (wants_unseen && names_case)
        return action_usage(call, "--unseen takes no ID; give one or the other");
    if (wants_unseen)
        return list_unseen(call);

    json_auto_t *waiting = NULL;
    struct case_query query = {
        .id = case_id(call),
        .limit = action_limit(call),
        .for_people = call->out != NULL,
    };
    int code = cases_list(call->s, &query, &waiting);
    if (code != STRATA_OK)
        return code;

    if (names_case)
        return show_case(call, json_array_get(json_object_get(waiting, "cases"), 0));

    json_auto_t *stalled = diagnose_stalled(call->s, action_limit(call));
    if (stalled != NULL)
        out_need_memory(json_object_set(waiting, "stalled", stalled) == 0);
    if (call->out == NULL)
        return answer_with_lists(call, waiting);
    return action_result(call, json_incref(waiting));
}

static void pending_text(struct action_call *call, FILE *f)
{
    if (action_given(call, &param_unseen))
        unseen_text(call, f);
    else if (action_given(call, &param_case))
        case_text(call, f);
    else
        cases_text(call, f);
}

const struct action pending_actions[] = {
    {
        .name = "pending",
        .params = {&param_case, &param_limit, &param_unseen},
        .offered = TO_CLI | TO_PAGE,
        .reads = true,
        .run = pending,
        .text = pending_text,
        .summary = "list the decisions that wait for you, with possible answers",
        .details = "Lists conflicts, missing lines, operations in doubt, "
                   "approvals, failed tasks and commands, reviews, budgets, and silent agents "
                   "that have claims. It ends with the tasks that only you can move, such as those "
                   "on hold. "
                   "Problems that stop the whole replica, such as a restore or a "
                   "cluster outage, come first, then the item that blocks the most tasks. With "
                   "an ID, it prints all evidence for one item, or how it was settled. The "
                   "conflicts in a file are listed together, with answers for the whole file.\n\n"
                   "Each answer is a command to copy; replace TEXT and NAME in it. With --case "
                   "ID, a command runs only while that item is still pending. If another answer "
                   "was faster, the error names that answer, and the exit code is 3.",
        .examples = {{"strata pending", "all pending items"},
                     {"strata pending ID", "one item"},
                     {"strata pending --unseen", "values that were overwritten unread"}},
    },
    {0},
};
