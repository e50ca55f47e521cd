/*
 * cmd_pending.c - pending prints the cases of output/waiting.h; resolve settles the conflicts.
 *
 * resolve looks its entry up first, so that the answer can name the fact and what was taken.
 */
#include "cli/operator/cli_operator.h"
#include "output/evidence.h"
#include "output/task_output.h"
#include "output/waiting.h"

#include <string.h>

static const struct cli_option opt_unseen = {
    "--unseen", 0, NULL, "list values that an agent overwrote without reading them", 0};
static const struct cli_option opt_take = {"--take", 0, "N|latest",
                                           "keep the value with this number, or the latest", 0};
static const struct cli_option opt_value = {"--value", 0, "V",
                                            "write this value instead; accepts `-` and @FILE", 0};
static const struct cli_option opt_seen = {"--seen", 0, NULL, "mark an overwritten value as seen",
                                           0};
static const struct cli_option opt_all_pending = {"--all", 0, NULL,
                                                  "settle all conflicts; needs --take latest", 0};
static const struct cli_option opt_under = {"--under", 0, "ENTITY",
                                            "with --all: only the conflicts of this entity", 0};

/* Lines of each text in the list; `pending ID` shows all. */
#define LINES_LISTED 8

/* The argument without the checksum of the values; see strata_pending_exact_id(). */
static const char *case_id(struct cli *c)
{
    const char *id = c->args[0];
    return id == NULL || strchr(id, ':') != NULL ? id
                                                 : cli_format(c, "%.*s", (int)strcspn(id, "."), id);
}

/* --- pending ---------------------------------------------------------------------------------- */

static int visit_pending(void *arg, const strata_pending *p)
{
    struct cli *c = arg;
    return cli_list_next(c) ? cli_append(c->list, out_json_pending(p)) : 1;
}

static int list_unseen(struct cli *c)
{
    int code =
        strata_pending_each(c->s, STRATA_PENDING_UNSEEN, cli_list_limit(c), visit_pending, c);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:O,s:b,s:[],s:[]}", "pending", c->list, "more", c->more, "operations",
                        "tasks");
    for (size_t i = 0; i < c->listed; i++) {
        const json_t *p = json_array_get(c->list, i);
        cli_line("%s: %s %s was overwritten by an agent that had not read it",
                 out_json_get(p, "id"), say_name(out_json_get(p, "entity")).text,
                 say_name(out_json_get(p, "attribute")).text);
        for (size_t k = 0; k < 2; k++) {
            cli_put(k == 0 ? "  was " : "  now ");
            out_put_candidate(stdout, json_array_get(json_object_get(p, "items"), k), false);
        }
    }
    if (c->listed == 0)
        (void)puts("nothing was overwritten unseen");
    else
        cli_note(c, "when you have looked at one, such as the first: strata resolve %s --seen",
                 out_json_get(json_array_get(c->list, 0), "id"));
    if (c->more)
        cli_note(c, "there is more; --limit N prints more, --limit 0 all");
    return 0;
}

static int visit_operation(void *list, const strata_operation *o)
{
    bool waits = o->state == STRATA_OP_IN_DOUBT || (o->needs_approval && !o->approved);
    return waits ? cli_append(list, out_json_operation(o)) : 0;
}

static int visit_task(void *list, const strata_task *t)
{
    return cli_append(list, out_json_task(t, true));
}

/* Scripts know three lists from before there were cases, each with its own order and limit. */
static int print_with_lists(struct cli *c, json_t *page)
{
    json_t *operations = cli_array(c), *tasks = cli_array(c);
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_GIVEN_UP, .limit = c->limit};
    int code = strata_op_each(c->s, STRATA_OP_IN_DOUBT, NULL, 0, visit_operation, operations);
    if (code == STRATA_OK)
        code = strata_op_each(c->s, STRATA_OP_PROPOSED, NULL, 0, visit_operation, operations);
    if (code == STRATA_OK || code == STRATA_UNAVAILABLE)
        code = strata_task_each(c->s, &q, visit_task, tasks);
    if (code == STRATA_OK)
        code =
            strata_pending_each(c->s, STRATA_PENDING_CONFLICT, cli_list_limit(c), visit_pending, c);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    json_t *data = json_pack("{s:O,s:b,s:O,s:O}", "pending", c->list, "more", c->more, "operations",
                             operations, "tasks", tasks);
    out_need_memory(json_object_update_missing(data, page) == 0);
    return cli_json(c, data);
}

static int show_case(struct cli *c, json_t *one)
{
    json_auto_t *settled = NULL;
    int code = one == NULL ? out_case_settled(c->s, case_id(c), &settled) : STRATA_OK;
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:O?,s:O?}", "case", one, "settled", settled);
    if (one != NULL)
        out_put_case(stdout, one, 0);
    else if (settled != NULL)
        cli_line("settled %s: %s", say_age(out_json_get_ms(settled, "time")).text,
                 out_json_get(settled, "text"));
    else
        return cli_error(c, STRATA_NOT_FOUND, "see: strata pending", "%s is not pending",
                         say_shown(c->args[0]).text);
    return 0;
}

static int cmd_pending(struct cli *c)
{
    json_auto_t *page = NULL;
    if (cli_given(c, &opt_unseen))
        return c->arg_count > 0 ? cli_usage(c, "--unseen takes no ID") : list_unseen(c);
    int code =
        out_waiting(c->s, &(struct out_waiting_query){.id = case_id(c), .limit = c->limit}, &page);
    const json_t *cases = json_object_get(page, "cases");
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->arg_count > 0)
        return show_case(c, json_array_get(cases, 0));
    if (c->json)
        return print_with_lists(c, page);
    for (size_t i = 0; i < json_array_size(cases); i++) {
        (void)fputs(i > 0 ? "\n" : "", stdout);
        out_put_case(stdout, json_array_get(cases, i), LINES_LISTED);
    }
    if (json_array_size(cases) == 0)
        (void)puts("nothing is pending");
    if (json_is_true(json_object_get(page, "more")))
        cli_note(c, "there is more; --limit N prints more, --limit 0 all");
    (void)strata_pending_each(c->s, STRATA_PENDING_UNSEEN, 1, visit_pending, c);
    if (c->listed > 0)
        cli_note(c, "some values were overwritten unseen: strata pending --unseen");
    return 0;
}

/* --- resolve ---------------------------------------------------------------------------------- */

/* The pending entry that is settled, copied out of the visitor. */
struct subject {
    const char *id;
    bool found;
    size_t number; /* the candidate to take, 0: the shown one */
    char entity[STRATA_NAME_SIZE_MAX + 1], attribute[STRATA_NAME_SIZE_MAX + 1];
    size_t count;
    char value[256]; /* what will be taken, for the answer */
};

static int visit_subject(void *arg, const strata_pending *p)
{
    struct subject *s = arg;
    if (strcmp(p->id, s->id) != 0)
        return 0;
    s->found = true;
    s->count = p->count;
    (void)snprintf(s->entity, sizeof(s->entity), "%s", p->entity);
    (void)snprintf(s->attribute, sizeof(s->attribute), "%s", p->attribute);
    for (size_t i = 0; i < p->count; i++) {
        bool taken = s->number != 0 ? i + 1 == s->number : p->items[i].shown;
        if (taken && p->items[i].kind == STRATA_ITEM_ABSENT)
            (void)snprintf(s->value, sizeof(s->value), "no value (unset)");
        else if (taken)
            out_clean(p->items[i].value, s->value, sizeof(s->value));
    }
    return 1;
}

/* Reports an unknown ID. If it names a failed task, the hint names the commands for that. */
static int not_pending(struct cli *c, const struct subject *s)
{
    strata_task t;
    bool is_task =
        s->id[0] >= '0' && s->id[0] <= '9' && strata_task_get(c->s, s->id, &t) == STRATA_OK;
    if (strchr(s->id, ':') != NULL)
        return cli_error(c, STRATA_NOT_FOUND, "`strata pending` shows the commands that answer it",
                         "%s is not a conflict", say_shown(s->id).text);
    if (!is_task)
        return cli_case_gone(c, s->id, STRATA_NOT_FOUND);
    if (strcmp(t.state, "failed") != 0)
        return cli_error(
            c, STRATA_INVALID, cli_format(c, "see: strata pending, and strata show %s", t.id),
            "%s is a task, and %s; its pending values have their own IDs", s->id, t.state);
    const char *hint =
        cli_format(c,
                   "strata update %s --reopen tries it again; strata cancel %s cancels it and "
                   "unblocks the tasks that wait for it",
                   t.id, t.id);
    return cli_error(c, STRATA_INVALID, hint, "%s is a task that has failed: nothing to resolve",
                     s->id);
}

static int find_subject(struct cli *c, struct subject *s, int kind)
{
    int code = strata_pending_each(c->s, kind, 0, visit_subject, s);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return cli_fail(c, code);
    if (!s->found)
        return not_pending(c, s);
    if (cli_value(c, &opt_take) == NULL && !cli_given(c, &opt_value) && !cli_given(c, &opt_seen))
        return cli_usage(c, "give one of --take N, --take latest, --value V, --seen");
    /* With a checksum, strata_resolve() first says whether the values have changed. */
    if (s->number > s->count && strcmp(s->id, c->args[0]) == 0)
        return cli_error(c, STRATA_INVALID, "see: strata pending", "%s has only %zu values", s->id,
                         s->count);
    return 0;
}

/* A merge has written the file, and settling writes nothing but the state. */
static void note_merged(struct cli *c, const struct subject *s)
{
    size_t n = strlen(s->attribute), mark = sizeof(STRATA_MERGE_MARK) - 1;
    if (strata_entity_kind(s->entity) == STRATA_ENTITY_DOCUMENT && n > mark &&
        strcmp(s->attribute + n - mark, STRATA_MERGE_MARK) == 0)
        cli_note(c, "the file is as the merge left it; to change its text, edit it");
}

static int refuse_with_values(struct cli *c, const char *id)
{
    json_auto_t *page = NULL;
    int status = cli_fail(c, STRATA_CONFLICT);
    if (!c->json)
        (void)out_waiting(c->s, &(struct out_waiting_query){.id = id}, &page);
    const json_t *one = json_array_get(json_object_get(page, "cases"), 0);
    if (one != NULL)
        out_put_case(stderr, one, LINES_LISTED);
    return status;
}

static int resolve_one(struct cli *c, const strata_resolution *resolution)
{
    struct subject s = {.id = case_id(c), .number = resolution->number};
    strata_written w = {0};
    bool seen = cli_given(c, &opt_seen);

    int status = find_subject(c, &s, seen ? STRATA_PENDING_UNSEEN : STRATA_PENDING_CONFLICT);
    if (status != 0)
        return status;
    int code = strata_resolve(c->s, c->args[0], seen ? NULL : resolution, &w);
    if (code == STRATA_NOT_FOUND)
        return cli_case_gone(c, s.id, code);
    if (code == STRATA_CONFLICT)
        return refuse_with_values(c, s.id);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (seen && c->json)
        return cli_pack(c, "{s:s,s:s,s:s,s:s}", "seen", s.id, "entity", s.entity, "attribute",
                        s.attribute, "id", w.id);
    if (seen)
        return cli_done(c, w.id, "noted: %s has been looked at", s.id);
    if (resolution->take == STRATA_TAKE_VALUE)
        out_clean(resolution->value, s.value, sizeof(s.value));
    if (c->json)
        status = cli_pack(c, "{s:s,s:s,s:s,s:s,s:s,s:o}", "settled", s.id, "entity", s.entity,
                          "attribute", s.attribute, "value", s.value, "id", w.id, "time",
                          out_json_time(w.time_ms));
    else if (strata_entity_kind(s.entity) == STRATA_ENTITY_DOCUMENT &&
             out_ends_with(s.attribute, STRATA_MISSING_MARK))
        status = cli_done(c, w.id, "the %.*s are %s", (int)strcspn(s.attribute, ","), s.attribute,
                          strncmp(s.value, "keep", 4) == 0 ? "kept" : "removed");
    else
        status = cli_done(c, w.id, "%s %s = %s (settled; the other values stay in the history)",
                          say_name(s.entity).text, say_name(s.attribute).text, s.value);
    note_merged(c, &s);
    return status;
}

static int resolve_all(struct cli *c)
{
    size_t count = 0;
    int code = strata_resolve_all(c->s, cli_value(c, &opt_under), &count);
    if (code != STRATA_OK)
        return cli_fail_midway(c, code, count);
    if (c->json)
        return cli_pack(c, "{s:I}", "count", (json_int_t)count);
    return cli_done(c, cli_format(c, "%zu", count),
                    "settled %zu by the latest value; the other values stay in the history", count);
}

/* What goes together; says what to give instead. */
static int check_resolve(struct cli *c)
{
    const char *take = cli_value(c, &opt_take);
    int ways = (take != NULL) + cli_given(c, &opt_value) + cli_given(c, &opt_seen);

    if (cli_given(c, &opt_all_pending)) {
        if (c->arg_count > 0)
            return cli_usage(c, "give either ID or --all");
        if (ways != 1 || take == NULL || strcmp(take, "latest") != 0)
            return cli_usage(c, "--all goes with --take latest only");
        return 0;
    }
    if (c->arg_count == 0)
        return cli_usage(c, "resolve needs an ID from `strata pending`, or --all --take latest");
    if (cli_given(c, &opt_under))
        return cli_usage(c, "--under goes with --all");
    /* An argument that is not an ID is reported first, see not_pending(). */
    if (ways != 1 && (ways > 1 || c->args[0][0] < '0' || c->args[0][0] > '9'))
        return cli_usage(c, "give one of --take N, --take latest, --value V, --seen");
    if (cli_given(c, &opt_link) && !cli_given(c, &opt_value))
        return cli_usage(c, "--link goes with --value");
    return 0;
}

static int cmd_resolve(struct cli *c)
{
    strata_resolution resolution = {.size = sizeof(resolution), .take = STRATA_TAKE_LATEST};
    const char *take = cli_value(c, &opt_take);

    check_resolve(c);
    cli_name_check(c, "--under", cli_value(c, &opt_under));
    if (take != NULL && strcmp(take, "latest") != 0) {
        resolution.take = STRATA_TAKE_NUMBER;
        resolution.number = (size_t)cli_number(c, "--take (a number or `latest`)", take, 1000000);
        if (resolution.number == 0)
            cli_usage(c, "--take counts from 1");
    } else if (cli_given(c, &opt_value)) {
        struct st_str value = cli_text_option(c, &opt_value);
        resolution.take = STRATA_TAKE_VALUE;
        resolution.value = value.p;
        resolution.value_size = value.n;
        resolution.link = cli_given(c, &opt_link);
    }
    if (cli_open(c) != 0)
        return c->status;
    return cli_given(c, &opt_all_pending) ? resolve_all(c) : resolve_one(c, &resolution);
}

/* clang-format off */
const struct cli_command cli_pending_commands[] = {
    {"pending", "[ID]", 0, 1, {&opt_limit, &opt_unseen},
     "list what waits for a person, with the answers",
     "Lists conflicts, overlaps in files, missing lines, operations in doubt, approvals, failed "
     "tasks and commands, reviews, budgets, and silent agents that hold work. What stops the whole "
     "copy, such as a restore or a cluster that is down, comes first; then the case that holds up "
     "the most tasks. With an ID, it prints all evidence of one case, or how it was settled.\n\n"
     "Each answer is a command to copy; replace TEXT and NAME in it. With --case ID, a command "
     "runs only while that case is open. If another answer was faster, the error names that "
     "answer, and the exit status is 3.",
     {{"strata pending", "all cases"},
      {"strata pending ID", "one case"},
      {"strata pending --unseen", "values that were overwritten unread"}},
     cmd_pending, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"resolve", "[ID]", 0, 1,
     {&opt_link, &opt_take, &opt_value, &opt_seen, &opt_all_pending, &opt_under},
     "settle a pending conflict",
     "ID comes from `strata pending`. The values that were not taken stay in the history.",
     {{"strata resolve ID --take 2", "the second value"},
      {"strata resolve ID --take latest", "the latest"},
      {"strata resolve ID --value 9091", "another one"},
      {"strata resolve ID --seen", "mark an overwritten value as seen"},
      {"strata resolve --all --take latest --under api", "all conflicts of one entity"}},
     cmd_resolve, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
