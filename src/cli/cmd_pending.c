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
        if (p->kind == STRATA_PENDING_CONFLICT && item != NULL)
            (void)json_object_set_new(item, "number", json_integer((json_int_t)i + 1));
        if (json_array_append_new(items, item) != 0) {
            json_decref(items);
            return NULL;
        }
    }
    return json_pack("{s:s,s:s,s:s,s:s,s:o}", "id", p->id, "kind",
                     p->kind == STRATA_PENDING_CONFLICT ? "conflict" : "unseen", "entity",
                     p->entity, "attribute", p->attribute, "items", items);
}

static void put_value(const strata_item *item)
{
    if (item->kind == STRATA_ITEM_ABSENT) {
        (void)fputs("no value (unset)", stdout);
        return;
    }
    if (item->link)
        (void)fputs("-> ", stdout);
    out_put_text(stdout, item->value, item->value_size, PENDING_VALUE_MAX);
}

static void put_entry(struct cli *c, const strata_pending *p)
{
    (void)printf("%s: ", p->id);
    out_put_name(stdout, p->entity);
    (void)putchar(' ');
    out_put_name(stdout, p->attribute);
    if (p->kind == STRATA_PENDING_CONFLICT)
        (void)printf(" was written in %zu places at once\n", p->count);
    else
        (void)fputs(" was overwritten by an agent that had not read it\n", stdout);
    for (size_t i = 0; i < p->count; i++) {
        const strata_item *item = &p->items[i];
        if (p->kind == STRATA_PENDING_CONFLICT)
            (void)printf("  %zu) ", i + 1);
        else
            (void)fputs(i == 0 ? "  was " : "  now ", stdout);
        put_value(item);
        (void)fputs(" (", stdout);
        cli_put_origin(c, stdout, item->agent, item->replica, item->time_ms, true);
        bool shown = p->kind == STRATA_PENDING_CONFLICT && item->shown;
        (void)fputs(shown ? ", shown meanwhile)\n" : ")\n", stdout);
    }
}

static int visit_pending(void *arg, const strata_pending *p)
{
    struct cli *c = ((struct pending_list *)arg)->c;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list, pending_json(p));
    put_entry(c, p);
    return ferror(stdout) ? 1 : 0;
}

static int visit_operation(void *arg, const strata_operation *o)
{
    struct pending_list *l = arg;
    l->in_doubt += o->state == STRATA_OP_IN_DOUBT;
    l->to_approve += o->state == STRATA_OP_PROPOSED;
    if (l->c->json)
        return cli_append(l->operations, cli_json_operation(o));
    cli_put_operation(l->c, o);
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
    (void)printf("%s: failed %d times%s", t->id, STRATA_TASK_RETRIES,
                 t->reason[0] != '\0' ? ": " : "");
    out_put_text(stdout, t->reason, strlen(t->reason), 200);
    (void)fputs("  (", stdout);
    out_put_text(stdout, t->title, strlen(t->title), 120);
    (void)fputs(")\n", stdout);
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
    struct pending_list l = {.c = c, .operations = json_array(), .tasks = json_array()};
    struct waiting_visitors v = {visit_pending, visit_operation, visit_operation, visit_given_up,
                                 &l};
    bool unseen = cli_given(c, &opt_unseen), any = false;
    size_t limit = cli_list_limit(c);
    int code = unseen ? strata_pending_each(c->s, STRATA_PENDING_UNSEEN, limit, visit_pending, &l)
                      : waiting_each(c->s, limit, &v);
    if (code == STRATA_OK && c->json)
        return cli_json(c, json_pack("{s:O,s:b,s:o,s:o}", "pending", c->list, "more", c->more,
                                     "operations", l.operations, "tasks", l.tasks));
    json_decref(l.operations);
    json_decref(l.tasks);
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
    char shown[96], hint[STRATA_TASK_SIZE * 2 + 120];
    const char *see =
        kind == STRATA_PENDING_UNSEEN ? "see: strata pending --unseen" : "see: strata pending";
    strata_task t;
    bool is_task =
        s->id[0] >= '0' && s->id[0] <= '9' && strata_task_get(c->s, s->id, &t) == STRATA_OK;
    out_clean(s->id, shown, sizeof(shown));
    if (!is_task)
        return cli_error(c, STRATA_NOT_FOUND, see,
                         "%s is not pending; perhaps it has been settled already", shown);
    if (strcmp(t.state, "failed") != 0)
        return cli_error(c, STRATA_INVALID, "see: strata pending, and strata show N",
                         "%s is a task, and %s; its pending values have their own IDs", shown,
                         t.state);
    (void)snprintf(hint, sizeof(hint),
                   "strata update %s --reopen tries it again; strata cancel %s cancels it and "
                   "unblocks the tasks that wait for it",
                   t.id, t.id);
    return cli_error(c, STRATA_INVALID, hint, "%s is a task that has failed: nothing to resolve",
                     shown);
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

static int put_settled(struct cli *c, const struct subject *s, const strata_written *w)
{
    if (c->json)
        return cli_json(c, json_pack("{s:s,s:s,s:s,s:o,s:s,s:o}", "settled", s->id, "entity",
                                     s->entity, "attribute", s->attribute, "value",
                                     out_json_text(s->value, strlen(s->value)), "id", w->id, "time",
                                     out_json_time(w->time_ms)));
    if (c->quiet) {
        (void)printf("%s\n", w->id);
        return 0;
    }
    out_put_name(stdout, s->entity);
    (void)putchar(' ');
    out_put_name(stdout, s->attribute);
    (void)printf(" = %s (settled; the other values stay in the history)\n", s->value);
    return 0;
}

static int resolve_seen(struct cli *c)
{
    struct subject s = {.id = c->args[0]};
    strata_written written = {0};
    int status = find_subject(c, &s, STRATA_PENDING_UNSEEN);
    if (status != 0)
        return status;
    int code = strata_resolve(c->s, s.id, NULL, &written);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, json_pack("{s:s,s:s,s:s,s:s}", "seen", s.id, "entity", s.entity,
                                     "attribute", s.attribute, "id", written.id));
    if (c->quiet)
        (void)printf("%s\n", written.id);
    else
        (void)printf("noted: %s has been looked at\n", s.id);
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

static int resolve_one(struct cli *c, strata_resolution *resolution)
{
    struct subject s = {.id = c->args[0]};
    strata_written written = {0};

    s.number = resolution->take == STRATA_TAKE_NUMBER ? resolution->number : 0;
    int status = find_subject(c, &s, STRATA_PENDING_CONFLICT);
    if (status != 0)
        return status;
    int code = strata_resolve(c->s, s.id, resolution, &written);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (resolution->take == STRATA_TAKE_VALUE)
        out_clean(resolution->value, s.value, sizeof(s.value));
    status = put_settled(c, &s, &written);
    note_merged(c, &s);
    return status;
}

static int resolve_all(struct cli *c)
{
    size_t count = 0;
    const char *under = cli_value(c, &opt_under);
    int status = under != NULL ? cli_name_check(c, "--under", under) : 0;
    if (status == 0)
        status = cli_open(c);
    if (status != 0)
        return status;
    int code = strata_resolve_all(c->s, under, &count);
    if (code != STRATA_OK)
        return cli_fail_midway(c, code, count);
    if (c->json)
        return cli_json(c, json_pack("{s:I}", "count", (json_int_t)count));
    if (c->quiet)
        (void)printf("%zu\n", count);
    else
        (void)printf("settled %zu by the latest value; the other values stay in the history\n",
                     count);
    return 0;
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
    struct cli_text value = {0};
    const char *take = cli_value(c, &opt_take);
    uint64_t number = 0;
    int status = check_resolve(c);

    if (status != 0)
        return status;
    if (cli_given(c, &opt_all_pending))
        return resolve_all(c);
    if (take != NULL && strcmp(take, "latest") != 0) {
        status = cli_number(c, "--take (a number or `latest`)", take, 1000000, &number);
        if (status == 0 && number == 0)
            status = cli_usage(c, "--take counts from 1");
        resolution.take = STRATA_TAKE_NUMBER;
        resolution.number = (size_t)number;
    } else if (cli_given(c, &opt_value)) {
        status =
            cli_text_read(c, "--value", cli_value(c, &opt_value), STRATA_VALUE_SIZE_MAX, &value);
        resolution.take = STRATA_TAKE_VALUE;
        resolution.value = value.p;
        resolution.value_size = value.n;
        resolution.link = cli_given(c, &opt_link);
    }
    if (status == 0)
        status = cli_open(c);
    if (status == 0)
        status = cli_given(c, &opt_seen) ? resolve_seen(c) : resolve_one(c, &resolution);
    return status;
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
