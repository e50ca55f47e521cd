/*
 * cmd_pending.c - what waits for a decision: pending and resolve. Operations and tasks that wait
 * for a person are listed with it, and settled by their own commands.
 *
 * resolve looks its entry up first, so that the answer can name the fact and what was taken.
 */
#include "cli/ledger/cli_ledger.h"
#include "cli/tasks/cmd_task.h"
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

#define PENDING_VALUE_MAX 500

/* --- pending ---------------------------------------------------------------------------------- */

struct pending_list {
    struct cli *c;
    json_t *operations, *tasks;
    size_t in_doubt, to_approve, given_up;
};

static json_t *pending_json(const strata_pending *p)
{
    json_t *items = json_array();
    for (size_t i = 0; i < p->count; i++) {
        json_t *item = out_json_item(&p->items[i]);
        if (p->kind == STRATA_PENDING_CONFLICT)
            item = out_json_set(item, "number", json_integer((json_int_t)i + 1));
        items = out_json_append(items, item);
    }
    return json_pack("{s:s,s:s,s:s,s:s,s:o}", "id", p->id, "kind",
                     p->kind == STRATA_PENDING_CONFLICT ? "conflict" : "unseen", "entity",
                     p->entity, "attribute", p->attribute, "items", items);
}

static void put_entry(const strata_pending *p)
{
    bool conflict = p->kind == STRATA_PENDING_CONFLICT;
    cli_put("%s: %s %s", p->id, cli_name(p->entity).text, cli_name(p->attribute).text);
    if (conflict)
        cli_line(" was written in %zu places at once", p->count);
    else
        cli_line(" was overwritten by an agent that had not read it");
    for (size_t i = 0; i < p->count; i++) {
        const strata_item *item = &p->items[i];
        if (conflict)
            cli_put("  %zu) ", i + 1);
        else
            cli_put(i == 0 ? "  was " : "  now ");
        if (item->kind == STRATA_ITEM_ABSENT)
            cli_put("no value (unset)");
        else
            cli_put("%s%s", item->link ? "-> " : "",
                    cli_cut(item->value, item->value_size, PENDING_VALUE_MAX).text);
        cli_line(" (%s%s)", cli_origin(item->agent, item->replica, item->time_ms).text,
                 conflict && item->shown ? ", shown meanwhile" : "");
    }
}

static int visit_pending(void *arg, const strata_pending *p)
{
    struct cli *c = ((struct pending_list *)arg)->c;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list, pending_json(p));
    put_entry(p);
    return 0;
}

static int visit_operation(void *arg, const strata_operation *o)
{
    struct pending_list *l = arg;
    l->in_doubt += o->state == STRATA_OP_IN_DOUBT;
    l->to_approve += o->state == STRATA_OP_PROPOSED;
    if (l->c->json)
        return cli_append(l->operations, cli_json_operation(o));
    cli_put_operation(o);
    return 0;
}

static int visit_given_up(void *arg, const strata_task *t)
{
    struct pending_list *l = arg;
    if (++l->given_up == cli_list_limit(l->c)) {
        cli_note(l->c, "more tasks have failed too often; --limit 0 shows all");
        return 1;
    }
    if (l->c->json)
        return cli_append(l->tasks, task_json(t, true));
    cli_line("%s: failed %d times%s%s  (%s)", t->id, STRATA_TASK_RETRIES,
             t->reason[0] != '\0' ? ": " : "",
             cli_cut(t->reason, strlen(t->reason), CLI_VALUE_SHOWN).text,
             cli_cut(t->title, strlen(t->title), 120).text);
    return ferror(stdout) ? 1 : 0;
}

static int visit_any(void *arg, const strata_pending *p)
{
    (void)p;
    *(bool *)arg = true;
    return 1;
}

static int cmd_pending(struct cli *c)
{
    struct pending_list l = {.c = c, .operations = cli_array(c), .tasks = cli_array(c)};
    struct waiting_visitors v = {visit_pending, visit_operation, visit_operation, visit_given_up,
                                 &l};
    bool unseen = cli_given(c, &opt_unseen), any = false;
    size_t limit = cli_list_limit(c);
    int code = unseen ? strata_pending_each(c->s, STRATA_PENDING_UNSEEN, limit, visit_pending, &l)
                      : waiting_each(c->s, limit, &v);
    if (code == STRATA_OK && c->json)
        return cli_pack(c, "{s:O,s:b,s:O,s:O}", "pending", c->list, "more", c->more, "operations",
                        l.operations, "tasks", l.tasks);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (l.in_doubt > 0)
        cli_note(c, "a person finds out what happened, and says so: strata op settle KEY --outcome "
                    "committed|failed|retry --evidence TEXT");
    if (l.to_approve > 0)
        cli_note(c,
                 "a person decides: strata op approve KEY, or strata op reject KEY --reason TEXT");
    if (l.given_up > 0)
        cli_note(c, "a person decides: strata update N --reopen tries again, strata cancel N "
                    "cancels it and unblocks the tasks that wait for it");
    if (c->listed == 0 && l.in_doubt + l.to_approve + l.given_up > 0)
        return 0;
    if (c->listed == 0)
        (void)puts(unseen ? "nothing was overwritten unseen" : "nothing is pending");
    else
        cli_note(c, unseen ? "when you have looked at one: strata resolve ID --seen"
                           : "to settle one: strata resolve ID --take N (or latest, or --value V)");
    if (c->more)
        cli_note(c, "there is more; --limit N prints more, --limit 0 all");
    if (!unseen && !c->quiet) {
        (void)strata_pending_each(c->s, STRATA_PENDING_UNSEEN, 1, visit_any, &any);
        if (any)
            cli_note(c, "some values were overwritten unseen: strata pending --unseen");
    }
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
static int not_pending(struct cli *c, const struct subject *s, int kind)
{
    const char *see =
        kind == STRATA_PENDING_UNSEEN ? "see: strata pending --unseen" : "see: strata pending";
    strata_task t;
    bool is_task =
        s->id[0] >= '0' && s->id[0] <= '9' && strata_task_get(c->s, s->id, &t) == STRATA_OK;
    if (!is_task)
        return cli_error(c, STRATA_NOT_FOUND, see,
                         "%s is not pending; perhaps it has been settled already",
                         cli_shown(s->id).text);
    if (strcmp(t.state, "failed") != 0)
        return cli_error(c, STRATA_INVALID, "see: strata pending, and strata show N",
                         "%s is a task, and %s; its pending values have their own IDs", s->id,
                         t.state);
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
        return not_pending(c, s, kind);
    if (cli_value(c, &opt_take) == NULL && !cli_given(c, &opt_value) && !cli_given(c, &opt_seen))
        return cli_usage(c, "give one of --take N, --take latest, --value V, --seen");
    if (s->number > s->count)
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

static int resolve_one(struct cli *c, const strata_resolution *resolution)
{
    struct subject s = {.id = c->args[0], .number = resolution->number};
    strata_written w = {0};
    bool seen = cli_given(c, &opt_seen);

    int status = find_subject(c, &s, seen ? STRATA_PENDING_UNSEEN : STRATA_PENDING_CONFLICT);
    if (status != 0)
        return status;
    int code = strata_resolve(c->s, s.id, seen ? NULL : resolution, &w);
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
    else
        status = cli_done(c, w.id, "%s %s = %s (settled; the other values stay in the history)",
                          cli_name(s.entity).text, cli_name(s.attribute).text, s.value);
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
    {"pending", "", 0, 0, {&opt_limit, &opt_unseen},
     "list what waits for a decision",
     "If two copies write an attribute at the same time, Strata keeps both values and shows one "
     "of them. Each such conflict has an ID, and its values are numbered from 1. `strata resolve` "
     "settles it.\n\n"
     "The list also has operations that are in doubt or need approval, and tasks that have no "
     "retries left. Notes name the commands that settle them.",
     {{"strata pending", "values in conflict"},
      {"strata pending --unseen", "values that were overwritten unread"}},
     cmd_pending, CLI_READS | CLI_OPENS},
    {"resolve", "[ID]", 0, 1,
     {&opt_link, &opt_take, &opt_value, &opt_seen, &opt_all_pending, &opt_under},
     "settle a pending conflict",
     "ID comes from `strata pending`. The values that were not taken stay in the history.",
     {{"strata resolve ID --take 2", "the second value"},
      {"strata resolve ID --take latest", "the latest"},
      {"strata resolve ID --value 9091", "another one"},
      {"strata resolve ID --seen", "mark an overwritten value as seen"},
      {"strata resolve --all --take latest --under api", "all conflicts of one entity"}},
     cmd_resolve, 0},
    {0},
};
/* clang-format on */
