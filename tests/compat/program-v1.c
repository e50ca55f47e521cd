/*
 * program-v1.c - a program of an earlier release: it uses every function and every type of strata.h, and knows what
 * each has to answer. Compiled and run by check-api.sh, in a directory of its own with the repositories
 * `desk` (a work tree whose remote `hub` is ../hub.git) and `hub.git`.
 *
 * It was written for version 0.1.0 and is never changed: whatever breaks it breaks programs of others.
 */
#include <stdio.h>
#include <stdlib.h>
#include <strata.h>
#include <string.h>
#include <unistd.h>

static strata *now; /* the handle whose error is reported */

#define NEED(what)                                                                                 \
    do {                                                                                           \
        if (!(what)) {                                                                             \
            const strata_error *e_ = now != NULL ? strata_last_error(now) : NULL;                  \
            printf("program-v1.c:%d: not so: %s (last error: %s)\n", __LINE__, #what,              \
                   e_ != NULL ? e_->message : "none");                                             \
            exit(1);                                                                               \
        }                                                                                          \
    } while (0)
#define OK(call)   NEED((call) == STRATA_OK)
#define SAME(a, b) NEED(strcmp((a), (b)) == 0)

/* --- visitors: each counts, and looks at what it is given ------------------------------------- */

struct seen {
    int count;
    char id[96];
    char text[4096];
};

static void keep(struct seen *seen, const char *id, const char *text)
{
    seen->count++;
    snprintf(seen->id, sizeof seen->id, "%s", id);
    snprintf(seen->text, sizeof seen->text, "%s", text != NULL ? text : "");
}

static int on_attribute(void *arg, const strata_attribute *a)
{
    NEED(a->entity[0] != '\0' && a->attribute[0] != '\0');
    keep(arg, a->attribute, a->shown != NULL ? a->shown->value : NULL);
    return 0;
}

static int on_counter(void *arg, const char *name, int64_t total)
{
    char text[32];
    snprintf(text, sizeof text, "%lld", (long long)total);
    keep(arg, name, text);
    return 0;
}

static int on_event(void *arg, const strata_event *e)
{
    enum strata_op_kind kind = (enum strata_op_kind)e->kind;
    NEED(e->cursor > 0 && e->time_ms > 0 && kind >= STRATA_OP_OTHER && kind <= STRATA_ACK);
    NEED(kind != STRATA_SEEN && kind != STRATA_BEAT && !(e->first && e->link));
    NEED(!e->current || kind == STRATA_SET);
    keep(arg, e->id, e->value);
    return 0;
}

static int on_agent(void *arg, const strata_agent *a)
{
    NEED(a->state == STRATA_AGENT_ALIVE && a->state != STRATA_AGENT_SILENT &&
         a->state != STRATA_AGENT_GONE);
    NEED(a->beat_ms > 0 && a->age_ms < 120000 && a->incarnation == 0 && a->tasks == 0);
    if (strcmp(a->agent, "ann") == 0)
        keep(arg, a->agent, a->status_ms > 0 ? a->status : NULL);
    return 0;
}

static int on_pending(void *arg, const strata_pending *p)
{
    NEED(p->count >= 1 && (p->kind == STRATA_PENDING_CONFLICT || p->kind == STRATA_PENDING_UNSEEN));
    keep(arg, p->id, p->items[0].value);
    return 0;
}

static int on_finding(void *arg, const strata_finding *f)
{
    NEED(f->severity == 0 && !f->fixed && f->path != NULL);
    keep(arg, "", f->what);
    return 0;
}

static int on_task(void *arg, const strata_task *t)
{
    keep(arg, t->id, t->title);
    return 0;
}

static int on_message(void *arg, const strata_message *m)
{
    NEED(m->time_ms > 0 && m->text_size == strlen(m->text));
    SAME(m->from, "ann");
    SAME(m->to, "bob");
    keep(arg, m->id, m->text);
    return 0;
}

static int on_view(void *arg, const strata_view *v)
{
    SAME(v->subject, "");
    NEED(!v->committed);
    keep(arg, v->name, v->path);
    return 0;
}

static int on_file(void *arg, const strata_tracked *f)
{
    NEED(!f->pattern && !f->held);
    keep(arg, f->path, f->path);
    return 0;
}

static int on_operation(void *arg, const strata_operation *o)
{
    keep(arg, o->key, o->result);
    return 0;
}

static int on_command(void *arg, const strata_command *c)
{
    NEED(c->position > 0 && c->time_ms > 0 && !c->forced && !c->by_check && !c->alternative);
    SAME(c->verdict, "done");
    SAME(c->outcome, "");
    keep(arg, c->key, c->command);
    return 0;
}

static int on_lock(void *arg, const strata_lock *l)
{
    SAME(l->holder, "ann");
    keep(arg, l->name, l->held ? "held" : "");
    return 0;
}

static int on_reservation(void *arg, const strata_reservation *r)
{
    SAME(r->holder, "ann");
    NEED(r->here && !r->shared && r->token > 0 && r->left_ms > 0 && r->since_ms > 0 &&
         r->tree != NULL);
    keep(arg, r->pattern, r->reason);
    return 0;
}

static int on_remote(void *arg, const char *remote)
{
    keep(arg, remote, remote);
    return 0;
}

static int stop(void *arg, const strata_event *e)
{
    (void)e;
    ++*(int *)arg;
    return STRATA_INTERRUPTED;
}

static strata_overlap_visit on_overlap;
static void on_overlap(void *arg, size_t line, const char *base, size_t base_size, const char *ours,
                       size_t ours_size, const char *theirs, size_t theirs_size)
{
    NEED(line == 2 && base_size > 0 && ours_size > 0 && theirs_size > 0);
    NEED(base[0] == 'b' && ours[0] == 'o' && theirs[0] == 't');
    ++*(int *)arg;
}

static int on_offer(void *arg, const strata_sync_offer *offer)
{
    NEED(offer->records > 0 && offer->remote != NULL && offer->url != NULL && offer->entries == 0);
    keep(arg, "", offer->remote);
    return 1;
}

static void on_step(void *arg, const char *step)
{
    (void)arg;
    NEED(step[0] != '\0');
}

/* --- tools ------------------------------------------------------------------------------------ */

static strata *open_as(const char *dir, const char *agent, uint64_t incarnation)
{
    strata_options options = {.size = sizeof options,
                              .agent = agent,
                              .program = "program",
                              .incarnation = incarnation,
                              .wait_ms = 20000};
    strata_error error;
    strata *s = NULL;
    int code = strata_open(dir, &options, &s, &error);
    if (code != STRATA_OK) {
        printf("program-v1.c: cannot open %s: %s (%s)\n", dir, error.message, error.hint);
        exit(1);
    }
    return s;
}

static strata_op set(const char *entity, const char *attribute, const char *value)
{
    return (strata_op){.kind = STRATA_SET,
                       .entity = entity,
                       .attribute = attribute,
                       .value = value,
                       .value_size = STRATA_NUL};
}

static void write_one(strata *s, const char *entity, const char *attribute, const char *value)
{
    strata_op op = set(entity, attribute, value);
    OK(strata_write(s, &op, 1, 0, NULL, NULL));
}

static void write_file(const char *path, const char *text)
{
    FILE *f = fopen(path, "w");
    NEED(f != NULL && fputs(text, f) >= 0 && fclose(f) == 0);
}

/* --- chapters, in the order of the header ------------------------------------------------------- */

static void codes(void)
{
    static const struct {
        int code;
        const char *name;
        int exit;
    } all[] = {
        {STRATA_OK, "ok", 0},
        {STRATA_USAGE, "usage", 2},
        {STRATA_INVALID, "invalid", 2},
        {STRATA_LIMIT, "limit", 2},
        {STRATA_NOT_FOUND, "not_found", 1},
        {STRATA_CONFLICT, "conflict", 3},
        {STRATA_DENIED, "denied", 4},
        {STRATA_NO_WORKSPACE, "no_workspace", 1},
        {STRATA_EXISTS, "exists", 1},
        {STRATA_TIMEOUT, "timeout", 5},
        {STRATA_UNAVAILABLE, "unavailable", 6},
        {STRATA_READ_ONLY, "read_only", 6},
        {STRATA_NO_SPACE, "no_space", 6},
        {STRATA_OUTCOME_UNKNOWN, "outcome_unknown", 7},
        {STRATA_IO, "io", 1},
        {STRATA_DAMAGED, "damaged", 1},
        {STRATA_VERSION_NEWER, "version", 1},
        {STRATA_NO_MEMORY, "no_memory", 1},
        {STRATA_INTERRUPTED, "interrupted", 130},
        {STRATA_INTERNAL, "internal", 1},
    };
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        NEED(all[i].code == -(int)i);
        SAME(strata_code_name(all[i].code), all[i].name);
        NEED(strata_code_exit(all[i].code) == all[i].exit);
    }
    SAME(strata_version(), STRATA_VERSION);
    NEED(strata_entity_kind("api") == STRATA_ENTITY_FACT);
    NEED(strata_entity_kind("#12") == STRATA_ENTITY_NUMBERED);
    NEED(strata_entity_kind("file:a.c") == STRATA_ENTITY_DOCUMENT);
}

static void set_up(void)
{
    strata_error error;
    strata *none = NULL;
    strata_options options = {.size = sizeof options};
    NEED(strata_open("desk", &options, &none, &error) == STRATA_NO_WORKSPACE);
    NEED(error.code == STRATA_NO_WORKSPACE && error.message[0] != '\0');

    strata_init_options init = {.size = sizeof init,
                                .name = "desk",
                                .found = true,
                                .join = NULL,
                                .network_ms = 20000,
                                .dry_run = true};
    strata_init_result result;
    NEED(strata_init("desk", &init, &result, &error) == STRATA_OK);
    init.dry_run = false;
    NEED(strata_init("desk", &init, &result, &error) == STRATA_OK);
    NEED(result.created && !result.joined && strlen(result.workspace) == 16);
    NEED(strlen(result.replica) == 16 && result.remote[0] == '\0');
    SAME(result.name, "desk");
    NEED(strata_init("desk", &init, &result, &error) == STRATA_OK && !result.created);

    now = open_as("desk", "ann", 0);
    SAME(strata_state_dir(now), result.state_dir);
    NEED(!strata_is_read_only(now));
    NEED(strata_last_error(now) != NULL);
    while (strata_next_notice(now) != NULL)
        ;
    strata_close(now);

    options = (strata_options){.size = sizeof options, .read_only = true, .index_gap = 50};
    NEED(strata_open("desk", &options, &now, &error) == STRATA_OK && strata_is_read_only(now));
    strata_op op = set("a", "b", "c");
    NEED(strata_write(now, &op, 1, 0, NULL, NULL) == STRATA_READ_ONLY);
    strata_close(now);
    now = NULL;
}

static void writing(strata *s)
{
    strata_written written[6];
    strata_op ops[] = {
        set("api", "port", "8080"),
        {.kind = STRATA_ADD, .entity = "api", .attribute = "tag", .value = "a", .value_size = 1},
        {.kind = STRATA_ADD,
         .entity = "api",
         .attribute = "uses",
         .value = "db",
         .value_size = 2,
         .link = true},
        {.kind = STRATA_REMOVE, .entity = "api", .attribute = "tag", .value = "b", .value_size = 1},
        {.kind = STRATA_COUNT, .entity = "builds", .delta = 3},
    };
    OK(strata_write(s, ops, 5, STRATA_ANSWER, NULL, written));
    NEED(written[0].id[0] != '\0' && written[0].time_ms > 0 && written[0].replaced_count == 0);
    NEED(written[1].changed && !written[3].changed && written[4].total == 3);

    strata_op op = set("api", "port", "9090");
    strata_expect expect = {.value = "8080", .value_size = STRATA_NUL};
    OK(strata_write(s, &op, 1, STRATA_ANSWER | STRATA_NO_FLUSH, &expect, written));
    NEED(written[0].replaced_count == 1 && !written[0].unseen);
    SAME(written[0].replaced.value, "8080");
    SAME(written[0].replaced.agent, "ann");
    SAME(written[0].replaced.replica, "desk");
    NEED(strata_write(s, &op, 1, 0, &expect, NULL) == STRATA_CONFLICT);
    expect = (strata_expect){.absent = true};
    NEED(strata_write(s, &op, 1, 0, &expect, NULL) == STRATA_CONFLICT);
    op = (strata_op){.kind = STRATA_COUNT, .entity = "builds", .delta = STRATA_DELTA_MAX};
    OK(strata_write(s, &op, 1, 0, NULL, NULL));
    op.delta = -STRATA_DELTA_MAX;
    OK(strata_write(s, &op, 1, 0, NULL, NULL));
    op = set("api", "gone", "x");
    OK(strata_write(s, &op, 1, 0, NULL, NULL));
    op.kind = STRATA_UNSET;
    OK(strata_write(s, &op, 1, 0, NULL, NULL));
    op = set("", "x", "x");
    NEED(strata_write(s, &op, 1, 0, NULL, NULL) == STRATA_INVALID);
    OK(strata_flush(s));
    OK(strata_idle(s));
    OK(strata_beat(s, "at work"));
}

static void reading(strata *s)
{
    strata_attribute a;
    OK(strata_fact_get(s, "api", "port", 0, &a));
    const strata_item *item = a.shown;
    NEED(item->time_ms > 0 && item->id[0] != '\0');
    NEED(a.present && !a.pending && a.count == 1 && a.shown == &a.items[0] && a.shown->shown);
    NEED(a.shown->kind == STRATA_ITEM_VALUE && !a.shown->link && a.shown->value_size == 4);
    SAME(a.shown->value, "9090");
    OK(strata_fact_get(s, "api", "tag", 0, &a));
    NEED(a.items[0].kind == STRATA_ITEM_MEMBER && a.shown == NULL);
    NEED(strata_fact_get(s, "api", "gone", 0, &a) == STRATA_NOT_FOUND);
    NEED(a.count == 1 && a.items[0].kind == STRATA_ITEM_ABSENT);
    NEED(strata_fact_get(s, "api", "port", 1, &a) == STRATA_NOT_FOUND);

    struct seen seen = {0};
    strata_fact_query query = {.size = sizeof query, .entity = "api", .facts_only = true};
    OK(strata_fact_each(s, &query, on_attribute, &seen));
    NEED(seen.count == 3);
    query = (strata_fact_query){.size = sizeof query,
                                .attribute = "port",
                                .agent = "ann",
                                .since_ms = 1,
                                .until_ms = UINT64_C(1) << 50,
                                .as_of_ms = UINT64_C(1) << 50,
                                .after_entity = "a",
                                .after_attribute = "a",
                                .limit = 1,
                                .with_absent = true};
    seen = (struct seen){0};
    OK(strata_fact_each(s, &query, on_attribute, &seen));
    NEED(seen.count == 1);

    int64_t total = 0;
    OK(strata_counter_get(s, "builds", &total));
    NEED(total == 3);
    NEED(strata_counter_get(s, "nothing", &total) == STRATA_NOT_FOUND && total == 0);
    seen = (struct seen){0};
    OK(strata_counter_each(s, "bu", on_counter, &seen));
    NEED(seen.count == 1);
    SAME(seen.text, "3");

    seen = (struct seen){0};
    OK(strata_history(s, "api", "port", 0, on_event, &seen));
    NEED(seen.count == 2);
    SAME(seen.text, "8080");
    uint64_t next = 0, end = 0;
    seen = (struct seen){0};
    OK(strata_events(s, 0, 2, &next, on_event, &seen));
    NEED(seen.count == 2 && next > 0);
    OK(strata_events_end(s, &end));
    NEED(end >= next);
    int count = 0;
    NEED(strata_events(s, 0, 0, &next, stop, &count) == STRATA_INTERRUPTED && count == 1);
    NEED(strata_events_wait(s, 0, 1000) == STRATA_OK);
    int waited = strata_events_wait(s, end, 10);
    NEED(waited == STRATA_OK || waited == STRATA_TIMEOUT);
    seen = (struct seen){0};
    OK(strata_search(s, "api 9090", 10, on_attribute, &seen));
    NEED(seen.count == 1);
    SAME(seen.id, "port");
}

static void agents(strata *s)
{
    uint64_t first = 0, second = 0;
    OK(strata_agent_register(s, false, &first));
    strata *other = open_as("desk", "ann", 0);
    NEED(strata_agent_register(other, false, &second) == STRATA_CONFLICT);
    OK(strata_agent_register(other, true, &second));
    NEED(first > 0 && second > first);
    OK(strata_agent_retire(other));
    strata_close(other);
    struct seen seen = {0};
    OK(strata_agent_each(s, on_agent, &seen));
    NEED(seen.count == 1);
    SAME(seen.text, "at work");
}

static void copies(strata *s)
{
    strata_error error;
    strata_init_options init = {
        .size = sizeof init, .state_dir = "box-state", .name = "box", .found = true};
    strata_init_result made;
    NEED(strata_init(".", &init, &made, &error) == STRATA_OK);
    strata_options options = {.size = sizeof options, .state_dir = "box-state", .agent = "cid"};
    strata *box;
    NEED(strata_open(".", &options, &box, &error) == STRATA_OK);

    strata_merge_result merged;
    strata *before = now;
    now = box;
    OK(strata_merge_state(box, strata_state_dir(s), false, &merged));
    NEED(merged.records > 0 && merged.writers == 1 && merged.waiting == 0);
    write_one(box, "api", "port", "box");
    write_one(box, "api", "note", "box");
    write_one(box, "api", "third", "box");
    now = before;
    write_one(s, "api", "port", "desk");
    write_one(s, "api", "note", "desk");
    write_one(s, "api", "third", "desk");
    OK(strata_merge_state(s, strata_state_dir(box), false, &merged));
    NEED(merged.pending_before == 0 && merged.pending_after == 3);

    strata_written written;
    struct seen seen = {0};
    OK(strata_pending_each(s, STRATA_PENDING_CONFLICT, 0, on_pending, &seen));
    NEED(seen.count == 3);
    strata_resolution resolution = {
        .size = sizeof resolution, .take = STRATA_TAKE_NUMBER, .number = 1};
    OK(strata_resolve(s, seen.id, &resolution, &written));
    NEED(written.id[0] != '\0');
    NEED(strata_resolve(s, seen.id, &resolution, &written) == STRATA_NOT_FOUND);
    OK(strata_pending_each(s, STRATA_PENDING_CONFLICT, 0, on_pending, &seen));
    resolution = (strata_resolution){.size = sizeof resolution,
                                     .take = STRATA_TAKE_VALUE,
                                     .value = "db",
                                     .value_size = STRATA_NUL,
                                     .link = true};
    OK(strata_resolve(s, seen.id, &resolution, &written));
    resolution.take = STRATA_TAKE_LATEST;
    size_t count = 0;
    OK(strata_resolve_all(s, "api", &count));
    NEED(count == 1);
    seen = (struct seen){0};
    OK(strata_pending_each(s, STRATA_PENDING_UNSEEN, 0, on_pending, &seen));

    strata_merge_value theirs = {.text = "theirs", .size = 6};
    strata_merge_conflict conflict = {.place = "1: title", .taken = {"ours", 4}, .other = theirs};
    OK(strata_merge_keep(s, "t.jsonl", &conflict, 1, &count));
    NEED(count == 1);
    strata_attribute a;
    OK(strata_fact_get(s, "file:t.jsonl", "1: title" STRATA_MERGE_MARK, 0, &a));
    NEED(a.pending && a.count == 2);
    OK(strata_resolve_all(s, NULL, &count));
    strata_close(box);

    strata_status status;
    OK(strata_status_get(s, &status));
    NEED(status.epoch == 1 && strlen(status.digest) == 32 && status.records > 0 &&
         status.attributes > 0);
    NEED(status.pending == 0 && status.waiting == 0 && status.quarantined == 0 &&
         status.log_size > 0);
    NEED(!status.read_only && !status.index_behind && status.replica_count == 2);
    SAME(status.name, "desk");
    SAME(status.state_dir, strata_state_dir(s));
    for (size_t i = 0; i < status.replica_count; i++) {
        const strata_replica_info *r = &status.replicas[i];
        NEED(strlen(r->id) == 16 && r->records > 0 && r->last_ms > 0 && r->ahead_ms == 0);
        SAME(r->name, r->self ? "desk" : "box");
    }
    seen = (struct seen){0};
    OK(strata_doctor(s, false, on_finding, &seen));
    NEED(seen.count > 0);
    OK(strata_check(s));
    options = (strata_options){.size = sizeof options, .state_dir = "box-state"};
    NEED(strata_repair(".", &options, &error) == STRATA_OK);
}

static void syncing(strata *s)
{
    strata_sync_result result;
    strata_sync_options options = {
        .size = sizeof options, .dir = "desk", .remote = "hub", .network_ms = 20000};
    NEED(strata_sync(s, &options, &result) == STRATA_DENIED);
    options.dry_run = true;
    OK(strata_sync(s, &options, &result));
    uint64_t would = result.sent;
    NEED(would > 0 && result.changed == 0);
    struct seen seen = {0};
    options.dry_run = false;
    options.ask = on_offer;
    options.progress = on_step;
    options.arg = &seen;
    OK(strata_sync(s, &options, &result));
    NEED(seen.count == 1 && result.sent > 0 && result.taken == 0 && result.waiting == 0);
    NEED(result.refused_count == 0 && result.pending_before == result.pending_after);
    NEED(result.ledger_sent == 0 && result.ledger_taken == 0);
    SAME(result.remote, "hub");
    SAME(result.url, "../hub.git");
    for (size_t i = 0; i < result.refused_count; i++) {
        const strata_sync_refusal *refused = &result.refused[i];
        printf("%s: %s\n", refused->ref, refused->why);
    }
    options = (strata_sync_options){
        .size = sizeof options, .dir = "desk", .remote = "hub", .take_only = true};
    OK(strata_sync(s, &options, &result));
    options = (strata_sync_options){
        .size = sizeof options, .dir = "desk", .remote = "hub", .agreed = true, .ledger = true};
    OK(strata_sync(s, &options, &result));
    NEED(result.ledger_sent > 0);
    seen = (struct seen){0};
    OK(strata_sync_remotes(s, on_remote, &seen));
    NEED(seen.count == 1);
    SAME(seen.text, "hub");
}

static void tasks(strata *s)
{
    char first[STRATA_TASK_SIZE], second[STRATA_TASK_SIZE], third[STRATA_TASK_SIZE];
    bool existed = true, changed = false;
    strata_task_new new = {.size = sizeof new,
                           .title = "first",
                           .channel = "c",
                           .key = "k",
                           .priority = 1,
                           .data = "data",
                           .data_size = STRATA_NUL};
    OK(strata_task_add(s, &new, 0, first, &existed));
    NEED(!existed);
    OK(strata_task_add(s, &new, 0, second, &existed));
    NEED(existed);
    SAME(first, second);
    const char *after[] = {first};
    new = (strata_task_new){.size = sizeof new,
                            .title = "second",
                            .channel = "c",
                            .agent = "ann",
                            .parent = first,
                            .priority = STRATA_PRIORITY_NONE,
                            .not_before_ms = 1,
                            .after = after,
                            .after_count = 1};
    OK(strata_task_add(s, &new, STRATA_NO_FLUSH, second, &existed));

    strata_task t;
    OK(strata_task_get(s, second, &t));
    SAME(t.title, "second");
    SAME(t.state, "waiting");
    SAME(t.channel, "c");
    SAME(t.agent, "ann");
    SAME(t.parent, first);
    SAME(t.author, "ann");
    SAME(t.depends[0], first);
    NEED(t.depends_count == 1 && t.waits == 1 && t.priority == 2 && !t.finished && !t.pending);
    NEED(t.created_ms > 0 && t.not_before_ms == 1 && t.token == 0 && t.left_ms == 0 &&
         t.retries == 0);
    NEED(strata_task_get(s, "999", &t) == STRATA_NOT_FOUND);

    struct seen seen = {0};
    static const enum strata_task_view views[] = {STRATA_TASKS_READY,   STRATA_TASKS_UNFINISHED,
                                                  STRATA_TASKS_BLOCKED, STRATA_TASKS_FINISHED,
                                                  STRATA_TASKS_ALL,     STRATA_TASKS_GIVEN_UP};
    static const int found[] = {1, 2, 1, 0, 2, 0};
    strata_task_query query = {.size = sizeof query, .channel = "c"};
    for (size_t i = 0; i < 6; i++) {
        seen = (struct seen){0};
        query.view = (int)views[i];
        OK(strata_task_each(s, &query, on_task, &seen));
        NEED(seen.count == found[i]);
    }
    query = (strata_task_query){.size = sizeof query,
                                .view = STRATA_TASKS_ALL,
                                .agent = "ann",
                                .parent = first,
                                .after = first,
                                .limit = 1};
    seen = (struct seen){0};
    OK(strata_task_each(s, &query, on_task, &seen));
    SAME(seen.id, second);
    seen = (struct seen){0};
    OK(strata_task_waits_for(s, second, 10, on_task, &seen));
    SAME(seen.id, first);

    strata_task_change change = {.size = sizeof change,
                                 .title = "the second",
                                 .priority = STRATA_PRIORITY_NONE,
                                 .not_before_ms = UINT64_MAX};
    OK(strata_task_update(s, second, &change, 0));
    NEED(strata_task_depend(s, first, second, false, &changed) == STRATA_CONFLICT);
    const char *cycle = NULL;
    OK(strata_task_cycle(s, first, &cycle));
    SAME(cycle, "");
    OK(strata_task_depend(s, second, first, true, &changed));
    NEED(changed);
    OK(strata_task_depend(s, second, first, false, &changed));
    NEED(changed);

    strata_task_taken taken;
    query = (strata_task_query){.size = sizeof query, .channel = "c"};
    OK(strata_task_next(s, &query, 0, 0, 0, NULL, &taken));
    SAME(taken.id, first);
    NEED(taken.token > 0 && taken.left_ms > 0 && !taken.ended);
    OK(strata_task_renew(s, first, taken.token, 60000));
    OK(strata_task_checkpoint(s, first, taken.token, "half", STRATA_NUL, 60000));
    NEED(strata_task_checkpoint(s, first, taken.token + 9, "x", 1, 0) == STRATA_CONFLICT);
    OK(strata_task_release(s, first, taken.token));
    uint64_t run = 0;
    int fd = -1;
    OK(strata_run_begin(s, &run, &fd));
    OK(strata_task_claim(s, first, 60000, run, &taken));
    OK(strata_task_get(s, first, &t));
    SAME(t.checkpoint, "half");
    SAME(t.holder, "ann");
    SAME(t.state, "claimed");
    SAME(t.data, "data");
    SAME(t.key, "k");
    NEED(t.checkpoint_size == 4 && t.data_size == 4 && t.token == taken.token && t.left_ms > 0);
    strata_task_end end = {.size = sizeof end,
                           .id = first,
                           .token = taken.token,
                           .state = "done",
                           .text = "result",
                           .text_size = STRATA_NUL};
    OK(strata_task_next(s, &query, 5000, 60000, 0, &end, &taken));
    NEED(taken.ended);
    SAME(taken.id, second);
    strata_run_end(s, run, fd);
    bool accepted = false;
    end = (strata_task_end){.size = sizeof end,
                            .id = second,
                            .state = "retry",
                            .text = "no",
                            .text_size = 2,
                            .retry_in_ms = 1};
    OK(strata_task_finish(s, &end, &accepted));
    NEED(accepted && STRATA_TASK_RETRIES == 5);
    OK(strata_task_get(s, first, &t));
    SAME(t.result, "result");
    NEED(t.result_size == 6 && t.finished);
    SAME(t.reason, "");
    OK(strata_task_reopen(s, first, "again"));
    OK(strata_task_get(s, first, &t));
    SAME(t.state, "ready");

    struct strata_task_link link = {"depends", "b-1"};
    strata_task_item items[] = {
        {.key = "b-1", .title = "imported", .priority = 0, .not_before = "2020-01-01T00:00:00Z"},
        {.key = "b-2",
         .title = "too",
         .priority = 2,
         .imported = "{\"x\":1}",
         .imported_size = 7,
         .links = &link,
         .link_count = 1}};
    strata_task_imported imported;
    OK(strata_task_import(s, items, 2, true, &imported));
    OK(strata_task_import(s, items, 2, false, &imported));
    NEED(imported.added == 2 && imported.changed == 0 && imported.unknown == 0 &&
         imported.records > 0);
    OK(strata_task_import(s, items, 2, false, &imported));
    NEED(imported.same == 2);
    NEED(strcmp(STRATA_KEY_OF_LINE, "line:") == 0);

    NEED(strata_message_send(s, "bob", "hello", STRATA_NUL, false, third) == STRATA_NOT_FOUND);
    OK(strata_message_send(s, "bob", "hello", STRATA_NUL, true, third));
    seen = (struct seen){0};
    OK(strata_message_each(s, "bob", 0, on_message, &seen));
    SAME(seen.text, "hello");
    const char *ids[] = {third};
    OK(strata_message_ack(s, ids, 1));
    NEED(STRATA_INBOX_MAX == 1000);

    strata_task_totals totals;
    OK(strata_task_totals_get(s, &totals));
    NEED(totals.tasks == 4 && totals.unfinished == 4 && totals.messages == 0 &&
         totals.claimed == 0);
    NEED(totals.waiting == 2 && totals.held == 0 && totals.done == 0 && totals.failed == 0);
    NEED(totals.cancelled == 0 && totals.ready == 2 && totals.to_be_had == 2 &&
         totals.deferred == 0);
}

static void files(strata *s)
{
    strata_view view;
    strata_view_options options = {.size = sizeof options, .name = "facts", .path = "FACTS.md"};
    OK(strata_view_add(s, &options, &view));
    SAME(view.path, "FACTS.md");
    NEED(strata_view_add(s, &options, &view) == STRATA_EXISTS);
    struct seen seen = {0};
    OK(strata_view_each(s, on_view, &seen));
    SAME(seen.id, "facts");

    write_file("doc.md", "one\n");
    OK(strata_track(s, "doc.md"));
    seen = (struct seen){0};
    OK(strata_file_each(s, on_file, &seen));
    SAME(seen.text, "doc.md");
    OK(strata_file_seen(s, "doc.md"));
    bool all = false;
    int waited = strata_files_wait(s, 10, &all);
    NEED(waited == STRATA_OK || waited == STRATA_TIMEOUT);
    write_file("doc.md", "one\ntwo\n");
    strata_files_result result;
    OK(strata_files_update(s, STRATA_FILES_ALL | STRATA_FILES_RENDER, &result));
    NEED(result.taken_in == 1 && result.written <= 2);
    OK(strata_files_update(s, STRATA_FILES_EDITS, NULL));
    OK(strata_append(s, "doc.md", "three", STRATA_NUL));
    OK(strata_file_take(s, "doc.md"));
    strata_attribute a;
    OK(strata_fact_get(s, "file:doc.md", "text", 0, &a));
    SAME(a.shown->value, "one\ntwo\nthree\n");
    OK(strata_untrack(s, "doc.md"));
    OK(strata_view_remove(s, "facts", NULL, NULL));
    NEED(strata_view_remove(s, "facts", NULL, NULL) == STRATA_NOT_FOUND);

    const char *texts[3] = {"a\nbase\n", "a\nours\n", "a\ntheirs\n"};
    const size_t sizes[3] = {7, 7, 9};
    char *merged = NULL;
    size_t size = 0;
    int overlaps = 0;
    NEED(!strata_has_view(texts[0], sizes[0]));
    NEED(strata_view_merge(NULL, texts, sizes, on_overlap, &overlaps, &merged, &size) == STRATA_OK);
    NEED(overlaps == 1 && size == strlen("a\nours\ntheirs\n"));
    NEED(memcmp(merged, "a\nours\ntheirs\n", size) == 0);
    free(merged);
}

static strata_op_answer begin(strata *s, const char *key, enum strata_op_class class)
{
    strata_op_request request = {.size = sizeof request,
                                 .key = key,
                                 .parameters = "p",
                                 .parameters_size = 1,
                                 .op_class = (int)class,
                                 .valid_for_ms = class == STRATA_KEYED ? 60000 : 0};
    strata_op_answer answer;
    OK(strata_op_begin(s, &request, &answer));
    return answer;
}

static void operations(strata *s)
{
    strata_op_answer a = begin(s, "k", STRATA_NAKED);
    NEED(a.answer == STRATA_OP_RUN && a.token > 0 && a.operation.state == STRATA_OP_EXECUTING);
    NEED(begin(s, "k", STRATA_NAKED).answer == STRATA_OP_BUSY);
    OK(strata_op_report(s, "k", a.token, "sent", 4, a.executor));
    a = begin(s, "k", STRATA_NAKED);
    NEED(a.answer == STRATA_OP_REPLAY && a.operation.result_size == 4);
    NEED(memcmp(a.operation.result, "sent", 4) == 0);

    strata_operation o;
    OK(strata_op_get(s, "k", &o));
    SAME(o.key, "k");
    SAME(o.holder, "ann");
    SAME(o.person, "");
    SAME(o.evidence, "");
    NEED(o.state == STRATA_OP_COMMITTED && o.op_class == STRATA_NAKED && o.attempts == 1 &&
         o.runs == 1);
    NEED(!o.needs_approval && !o.approved && !o.alive);
    NEED(o.proposed_ms > 0 && o.started_ms >= o.proposed_ms && o.ended_ms >= o.started_ms);
    NEED(strata_op_get(s, "nothing", &o) == STRATA_NOT_FOUND);

    strata_op_request request = {
        .size = sizeof request, .key = "k", .parameters = "q", .parameters_size = 1};
    OK(strata_op_begin(s, &request, &a));
    NEED(a.answer == STRATA_OP_MISMATCH);
    request = (strata_op_request){
        .size = sizeof request, .key = "steps", .term_ms = 60000, .only_grant = true};
    OK(strata_op_begin(s, &request, &a));
    NEED(a.answer == STRATA_OP_RUN && a.operation.state == STRATA_OP_GRANTED);
    OK(strata_op_start(s, "steps", a.token));
    NEED(strata_op_start(s, "steps", a.token) == STRATA_CONFLICT);
    OK(strata_op_renew(s, "steps", a.token, 60000));
    OK(strata_op_refuse(s, "steps", a.token, "550", -1));
    OK(strata_op_begin(s, &request, &a));
    NEED(a.answer == STRATA_OP_ENDED && a.operation.state == STRATA_OP_FAILED);
    OK(strata_op_again(s, "steps", "eve", "once more"));

    request = (strata_op_request){.size = sizeof request, .key = "pay", .needs_approval = true};
    OK(strata_op_begin(s, &request, &a));
    NEED(a.answer == STRATA_OP_APPROVAL && a.operation.state == STRATA_OP_PROPOSED);
    OK(strata_op_decide(s, "pay", true, "eve", "in the budget"));
    OK(strata_op_begin(s, &request, &a));
    NEED(a.answer == STRATA_OP_RUN);
    OK(strata_op_report(s, "pay", a.token, NULL, 0, a.executor));

    a = begin(s, "doubt", STRATA_NAKED);
    OK(strata_op_abandon(s, "doubt", a.token, a.executor));
    NEED(begin(s, "doubt", STRATA_NAKED).answer == STRATA_OP_DOUBT);
    OK(strata_op_settle(s, "doubt", STRATA_SETTLE_COMMITTED, "eve", "it was there", "r", 1));
    NEED(strata_op_settle(s, "doubt", STRATA_SETTLE_FAILED, "eve", "x", NULL, 0) ==
         STRATA_CONFLICT);
    a = begin(s, "asked", STRATA_QUERYABLE);
    OK(strata_op_abandon(s, "asked", a.token, a.executor));
    OK(strata_op_checked(s, "asked", "the check says so", "r", 1));
    a = begin(s, "keyed", STRATA_KEYED);
    OK(strata_op_abandon(s, "keyed", a.token, a.executor));
    NEED(begin(s, "keyed", STRATA_KEYED).answer == STRATA_OP_RUN);
    a = begin(s, "idempotent", STRATA_IDEMPOTENT);
    NEED(a.answer == STRATA_OP_RUN);
    OK(strata_op_abandon(s, "idempotent", a.token, a.executor));

    static const char *const names[] = {"none",      "proposed", "granted", "executing",
                                        "committed", "failed",   "expired", "in_doubt"};
    for (enum strata_op_state i = STRATA_OP_UNKNOWN; i <= STRATA_OP_IN_DOUBT; i++)
        SAME(strata_op_state_name((int)i), names[i]);
    NEED(STRATA_OP_EXPIRED == 6);
    struct seen seen = {0};
    OK(strata_op_each(s, STRATA_OP_COMMITTED, NULL, 0, on_operation, &seen));
    NEED(seen.count == 4);
    seen = (struct seen){0};
    OK(strata_op_each(s, STRATA_OP_UNKNOWN, "j", 1, on_operation, &seen));
    SAME(seen.id, "k");
    uint64_t count = 0;
    usleep(5000);
    OK(strata_op_prune(s, 1, &count));
    NEED(count == 4);
    NEED(begin(s, "k", STRATA_NAKED).answer == STRATA_OP_PRUNED);
    NEED(STRATA_SETTLE_RETRY == 2);
}

static void locks(strata *s)
{
    strata_lock lock;
    OK(strata_lock_acquire(s, "l", 60000, 0, 0, &lock));
    NEED(lock.held && lock.token > 0 && lock.left_ms > 0 && lock.since_ms > 0);
    uint64_t token = lock.token;
    OK(strata_fence(s, "l", token));
    NEED(strata_fence(s, "l", token + 9) == STRATA_CONFLICT);
    OK(strata_lock_renew(s, "l", token, 60000));
    NEED(strata_lock_renew(s, "l", token + 9, 60000) == STRATA_CONFLICT);
    struct seen seen = {0};
    OK(strata_lock_each(s, on_lock, &seen));
    SAME(seen.text, "held");
    strata *other = open_as(".", "bob", 0);
    NEED(strata_lock_acquire(other, "l", 60000, 10, 0, &lock) == STRATA_TIMEOUT);
    SAME(lock.holder, "ann");
    OK(strata_lock_release(s, "l", token));

    strata_reserve_request request = {.size = sizeof request,
                                      .tree = ".",
                                      .pattern = "src/**",
                                      .reason = "renaming",
                                      .ttl_ms = 60000};
    OK(strata_reserve(s, &request, &token));
    NEED(strata_reserve(other, &request, &token) == STRATA_TIMEOUT);
    strata_close(other);
    OK(strata_reserve(s, &request, &token));
    seen = (struct seen){0};
    OK(strata_reserve_each(s, ".", "src/a.c", NULL, on_reservation, &seen));
    SAME(seen.id, "src/**");
    OK(strata_reserve_each(s, ".", NULL, "src/*.c", on_reservation, &seen));
    OK(strata_reserve_each(s, ".", NULL, NULL, on_reservation, &seen));
    NEED(seen.count == 3);
    NEED(strata_reserve_release(s, ".", "src/**", token + 9) == STRATA_CONFLICT);
    OK(strata_reserve_release(s, ".", "src/**", token));
}

static void coordinator(strata *s)
{
    strata_coordinator c, verified;
    OK(strata_coordinator_here(s));
    OK(strata_coordinator_get(s, &c));
    NEED(c.here && c.generation == 0 && c.position > 0 && strlen(c.head) == 32 && !c.doubt &&
         !c.sealed);
    NEED(c.successor[0] == '\0' && strncmp(c.place, "desk:", 5) == 0);
    OK(strata_log_verify(s, &verified));
    SAME(verified.head, c.head);
    struct seen seen = {0};
    OK(strata_commands(s, 0, 1, on_command, &seen));
    NEED(seen.count >= 1);

    strata_error error;
    strata_options options = {.size = sizeof options, .state_dir = "../box-state", .agent = "cid"};
    strata *box;
    NEED(strata_open("..", &options, &box, &error) == STRATA_OK);
    strata_merge_result merged;
    OK(strata_merge_state(box, strata_state_dir(s), false, &merged));
    NEED(strata_coordinator_here(box) == STRATA_UNAVAILABLE);
    OK(strata_coordinator_hand_over(s, "../box-state", "eve", "the laptop travels"));
    NEED(strata_coordinator_here(s) == STRATA_UNAVAILABLE);
    strata *before = now;
    now = box;
    OK(strata_coordinator_here(box));
    OK(strata_coordinator_get(s, &c));
    OK(strata_coordinator_seal(box, c.place, "eve", "back"));
    now = before;
    OK(strata_merge_state(s, strata_state_dir(box), false, &merged));
    OK(strata_coordinator_accept(s, "eve"));
    OK(strata_coordinator_here(s));
    now = box;
    OK(strata_coordinator_force(box, "eve", "the other one is lost"));
    OK(strata_coordinator_get(box, &c));
    NEED(c.here && c.doubt && c.generation > 0);
    strata_close(box);
    now = before;
}

int main(void)
{
    codes();
    set_up();
    now = open_as("desk", "ann", 0);
    writing(now);
    reading(now);
    agents(now);
    copies(now);
    syncing(now);
    strata_close(now);
    NEED(chdir("desk") == 0); /* files are named from the current directory on */
    now = open_as(NULL, "ann", 0);
    tasks(now);
    files(now);
    operations(now);
    locks(now);
    coordinator(now);
    strata_close(now);
    return 0;
}
