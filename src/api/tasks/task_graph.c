/*
 * task_graph.c - what waits for what.
 *
 * The start of a task waits for the end of its dependencies, and for the start of its group. Its end
 * waits for its start. The end of a group also waits for the end of its parts.
 */
#include "api/tasks/task_duplicates.h"

#include "base/util/hash_map.h"
#include "engine/core/state_rows.h"

#include <stdio.h>

/* The most tasks that one search visits, in about a second. More would hold up every writer. */
#define SEEN_MAX 200000
/* A search for a path also goes back from its goal once it has seen so many tasks. Most end before. */
#define SEARCH_BACK_FROM 16

enum st_code st_task_groups(strata *s, const char *entity, struct st_groups *out)
{
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    for (out->count = 0; code == ST_OK && t.parent.n > 0 && out->count < ST_GROUP_DEPTH_MAX;
         out->count++) {
        char *parent = out->entities[out->count];
        snprintf(parent, sizeof *out->entities, "%.*s", (int)t.parent.n, t.parent.p);
        code = st_task_summary(s, parent, &t);
        if (!t.is_group)
            break;
    }
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* --- searching -------------------------------------------------------------------------------- */

struct node {
    const char *name;
    bool end;   /* the search came to the task's end, not to its start */
    bool again; /* it came to the other of the two before */
    size_t depth;
    const struct node *before;
    struct node *next, *in_bucket;
};

/* A search from one task, breadth first, so that the first path found is the shortest. */
struct task_search {
    strata *s;
    struct st_arena arena;
    struct st_buf prefix, entity; /* scratch of see_list() */
    struct node *first, *last, **buckets;
    size_t count, bucket_count;
    size_t count_max;         /* 0: SEEN_MAX */
    struct st_moment goal;    /* entity NULL: none */
    bool unsettled;           /* the search ends at settled tasks */
    const struct node *found; /* leads to the goal */
};

static void search_release(struct task_search *x)
{
    st_arena_reset(&x->arena);
    st_buf_release(&x->prefix);
    st_buf_release(&x->entity);
}

static struct node **bucket_of(const struct task_search *x, struct st_str name)
{
    return &x->buckets[st_checksum(name.p, name.n) % x->bucket_count];
}

static bool more_buckets(struct task_search *x)
{
    x->bucket_count = 4 * x->count + 16;
    x->buckets = st_arena_take(&x->arena, x->bucket_count * sizeof(struct node *));
    if (x->buckets == NULL)
        return false;
    memset(x->buckets, 0, x->bucket_count * sizeof(struct node *));
    for (struct node *n = x->first; n != NULL; n = n->next) {
        struct node **bucket = bucket_of(x, st_str_of(n->name));
        n->in_bucket = *bucket;
        *bucket = n;
    }
    return true;
}

/* Adds the start or end of a task to the queue unless it was seen. */
static enum st_code see(struct task_search *x, struct st_str name, bool end,
                        const struct node *before)
{
    bool again = false;
    if (x->found == NULL && st_str_equal(name, st_str_of(x->goal.entity)) && (end || !x->goal.end))
        x->found = before;
    if (x->count == x->bucket_count && !more_buckets(x))
        return ST_NO_MEMORY;
    struct node **bucket = bucket_of(x, name);
    for (const struct node *n = *bucket; n != NULL; n = n->in_bucket) {
        bool same = st_str_equal(st_str_of(n->name), name);
        if (same && n->end == end)
            return ST_OK;
        again = again || same;
    }
    if (x->count == (x->count_max != 0 ? x->count_max : SEEN_MAX))
        return ST_LIMIT;
    x->count++;
    struct node *n = st_arena_take(&x->arena, sizeof *n);
    const char *text = st_arena_text(&x->arena, name);
    if (n == NULL || text == NULL)
        return ST_NO_MEMORY;
    *n = (struct node){.name = text,
                       .end = end,
                       .again = again,
                       .depth = before != NULL ? before->depth + 1 : 0,
                       .before = before,
                       .in_bucket = *bucket};
    *(x->last != NULL ? &x->last->next : &x->first) = n;
    *bucket = x->last = n;
    return ST_OK;
}

struct listed_tasks {
    struct task_search *x;
    const struct node *of;
    bool end;
    size_t prefix_size;
};

static enum st_code see_listed(void *arg, struct st_str key, struct st_str value)
{
    const struct listed_tasks *l = arg;
    struct st_buf *entity = &l->x->entity;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, l->prefix_size, &id))
        return ST_DAMAGED;
    st_buf_reset(entity);
    st_task_id_add(entity, id);
    return entity->failed ? ST_NO_MEMORY : see(l->x, st_buf_str(entity), l->end, l->of);
}

/* Sees the parts or the dependents of a task. */
static enum st_code see_list(struct task_search *x, void (*list)(struct st_buf *, struct st_str),
                             bool end, const struct node *of)
{
    x->prefix.alloc = x->entity.alloc = st_alloc_libc();
    st_buf_reset(&x->prefix);
    list(&x->prefix, st_str_of(of->name));
    struct listed_tasks l = {x, of, end, x->prefix.n};
    return st_kv_each(st_index_kv(x->s->index), &x->prefix, see_listed, &l);
}

static enum st_code see_group(struct task_search *x, bool end, const struct node *of)
{
    struct st_groups groups;
    enum st_code code = st_task_groups(x->s, of->name, &groups);
    return code == ST_OK && groups.count > 0 ? see(x, st_str_of(groups.entities[0]), end, of)
                                             : code;
}

/* --- cycles ----------------------------------------------------------------------------------- */

/* A long path is shown as its beginning, its end, and the number of tasks between them. The user
 * needs to see where the cycle closes. */
#define FIRST_SHOWN 10
#define LAST_SHOWN  5

/* The names from the first task to the node, then the last one. */
static const char *path_text(strata *s, const struct node *end, struct st_str last)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    size_t length = end->depth + 1;
    for (size_t k = 0; k < length; k++) {
        if (k == FIRST_SHOWN && length > FIRST_SHOWN + LAST_SHOWN + 1) {
            st_buf_add_text(&text, "... ");
            st_buf_add_u64(&text, length - FIRST_SHOWN - LAST_SHOWN);
            st_buf_add_text(&text, " more ... -> ");
            k = length - LAST_SHOWN;
        }
        const struct node *n = end;
        while (n->depth > k)
            n = n->before;
        st_buf_add_text(&text, n->name + 1); /* without the # */
        st_buf_add_text(&text, " -> ");
    }
    ST_ASSERT(last.n > 0);
    st_buf_add(&text, last.p + 1, last.n - 1);
    return text.failed ? NULL : st_arena_text(&s->arena, st_buf_str(&text));
}

/* A task also waits for what its twins wait for. */
static enum st_code see_awaited_by_twins(struct task_search *x, const struct node *at)
{
    ST_AUTO(st_buf_release) struct st_buf awaited = st_buf_new();
    enum st_code code = st_twins_dependencies(x->s, at->name, &awaited);
    for (struct st_str rest = st_buf_str(&awaited); rest.n > 0 && code == ST_OK;)
        code = see(x, st_take_until(&rest, '\0'), true, at);
    return code;
}

static enum st_code see_awaited(struct task_search *x, const struct node *at)
{
    struct st_attribute a;
    struct st_str unused;
    struct st_task t;
    enum st_code code = st_task_summary(x->s, at->name, &t);
    if (code != ST_OK || (x->unsettled && st_task_settled(&t)))
        return code == ST_NOT_FOUND ? ST_OK : code;
    if (st_task_folded(&t))
        return see(x, t.twin.lead, at->end, at);
    if (t.twin.shares_key)
        code = see_awaited_by_twins(x, at);
    if (code != ST_OK)
        return code;

    code = st_task_shown(x->s, at->name, "depends", &unused, &a);
    for (size_t i = 0; code == ST_OK && i < a.count; i++)
        if (a.items[i].kind == ST_ITEM_MEMBER && a.items[i].value_kind == ST_VALUE_LINK)
            code = see(x, a.items[i].value, true, at);
    if (code == ST_OK && t.parent.n > 0)
        code = see_group(x, false, at);
    return code == ST_OK && t.is_group && at->end ? see_list(x, st_task_key_parts, true, at) : code;
}

/* Sees what waits for the node. Without `ends`, only what waits for its start. */
static enum st_code see_waiting(struct task_search *x, const struct node *at,
                                const struct st_task *t, bool ends)
{
    enum st_code code = ends ? see_list(x, st_task_key_dependents, false, at) : ST_OK;
    if (code == ST_OK && ends && t->parent.n > 0)
        code = see_group(x, true, at);
    return code == ST_OK && t->is_group && !at->end ? see_list(x, st_task_key_parts, false, at)
                                                    : code;
}

static enum st_code step_back(struct task_search *back, const struct node *at)
{
    struct st_task t;
    enum st_code code = st_task_summary(back->s, at->name, &t);
    return code == ST_OK ? see_waiting(back, at, &t, true) : code;
}

/* If `from` waits for `to`, *path gets the names on the way. ST_NOT_FOUND: it does not. ST_LIMIT: too
 * many to search. A second search goes back from `to`. If it ends without meeting `from`, there is no
 * path. So the smaller side sets the cost. */
static enum st_code find_path(strata *s, struct st_moment from, struct st_moment to, bool unsettled,
                              const char **path)
{
    ST_AUTO(search_release) struct task_search x = {.s = s, .goal = to, .unsettled = unsettled};
    ST_AUTO(search_release) struct task_search back = {.s = s, .goal.entity = from.entity};
    enum st_code code = see(&x, st_str_of(from.entity), from.end, NULL);
    enum st_code back_code = see(&back, st_str_of(to.entity), to.end, NULL);
    const struct node *behind = back.first;
    for (const struct node *at = x.first; code == ST_OK && at != NULL && x.found == NULL;
         at = at->next) {
        code = see_awaited(&x, at);
        if (back_code != ST_OK || back.found != NULL || x.count < SEARCH_BACK_FROM)
            continue;
        if (behind == NULL)
            break;
        back_code = step_back(&back, behind);
        behind = behind->next;
    }
    if (x.found == NULL)
        return code == ST_OK ? ST_NOT_FOUND : code;
    *path = path_text(s, x.found, st_str_of(to.entity));
    return *path != NULL ? ST_OK : ST_NO_MEMORY;
}

int st_task_may_precede(strata *s, struct st_moment first, struct st_moment then)
{
    const char *path = first.entity + 1;
    enum st_code code =
        strcmp(first.entity, then.entity) == 0 ? ST_OK : find_path(s, first, then, false, &path);
    if (code == ST_NOT_FOUND)
        return STRATA_OK;
    if (code == ST_LIMIT)
        return st_lib_fail(s, code, "too many dependencies to check for a cycle");
    if (code != ST_OK)
        return st_lib_index_fault(s, code);
    st_lib_fail(s, ST_CONFLICT, "that would create a dependency cycle: %s -> %.400s",
                then.entity + 1, path);
    st_lib_hint(s, then.end ? "nothing was recorded; a group waits for its subtasks"
                            : "nothing was recorded");
    return ST_CONFLICT;
}

int strata_task_cycle(strata *s, const char *id, const char **cycle)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    *cycle = "";
    int result = st_lib_begin(s);
    if (result != STRATA_OK)
        return result;
    result = st_task_find(s, id, entity);
    if (result == STRATA_OK) {
        enum st_code code = find_path(s, (struct st_moment){entity, false},
                                      (struct st_moment){entity, false}, true, cycle);
        if (code == ST_LIMIT)
            result = st_lib_fail(s, code, "too many dependencies to look for a cycle");
        else if (code != ST_OK && code != ST_NOT_FOUND)
            result = st_lib_index_fault(s, code);
    }
    st_lib_end(s);
    return result;
}

/* --- what waits for a task -------------------------------------------------------------------- */

struct dependents {
    int (*visit)(void *arg, const char *id, const char *title); /* NULL: only count them */
    size_t titled;
    void *arg;
    int stop;
    uint64_t count;
    size_t seen_max; /* 0: SEEN_MAX */
    bool cut;        /* the search reached that limit */
};

static enum st_code each_dependent(strata *s, const char *entity, struct dependents *d)
{
    ST_AUTO(search_release) struct task_search x = {.s = s, .count_max = d->seen_max};
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    if (code == ST_OK && !st_task_settled(&t))
        code = see(&x, st_str_of(entity), !st_task_holds_up_parts(&t), NULL);
    for (const struct node *at = x.first; code == ST_OK && at != NULL && d->stop == 0;
         at = at->next) {
        code = st_task_summary(s, at->name, &t);
        if (code != ST_OK || (at != x.first && st_task_finished(t.state)))
            continue;
        if (!d->cut && (code = see_waiting(&x, at, &t, true)) == ST_LIMIT) {
            d->cut = true;
            code = ST_OK;
        }
        if (code != ST_OK || at == x.first || at->again)
            continue;
        strata_task whole = {0};
        if (d->count++ < d->titled) {
            st_arena_reset(&s->arena);
            code = st_task_fill(s, st_str_of(at->name), &whole);
        }
        if (code == ST_OK && d->visit != NULL)
            d->stop = d->visit(d->arg, at->name + 1, whole.title);
    }
    return code;
}

int strata_task_dependents(strata *s, const char *id, size_t titled,
                           int (*visit)(void *arg, const char *id, const char *title), void *arg)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    struct dependents d = {.visit = visit, .titled = titled, .arg = arg};
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, each_dependent(s, entity, &d));
    st_lib_end(s);
    return code == STRATA_OK && d.stop < 0 ? d.stop : code;
}

struct bottleneck {
    char entity[ST_NUMBERED_SIZE + 1];
    uint64_t count, steps;
    size_t steps_max;
    bool cut;
};

static enum st_code weigh(strata *s, const char *entity, struct bottleneck *b)
{
    struct dependents d = {.seen_max = b->steps_max};
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    bool waits = st_task_dependency_waits(&t) > 0 || t.held_up || (t.is_group && t.open_parts > 0);
    if (code == ST_OK && (t.state != ST_TASK_OPEN || !waits))
        code = each_dependent(s, entity, &d);
    b->cut |= d.cut;
    b->steps += 1 + d.count;
    if (d.count > b->count) {
        b->count = d.count;
        snprintf(b->entity, sizeof b->entity, "%s", entity);
    }
    return code;
}

static enum st_code weigh_list(strata *s, const char *list, struct bottleneck *b)
{
    char entity[ST_NUMBERED_SIZE + 1] = "";
    enum st_code code = ST_OK;
    for (b->steps = 0; code == ST_OK && b->steps < b->steps_max &&
                       (code = st_task_list_next(s, st_buf_add_str, list, entity)) == ST_OK;)
        code = weigh(s, entity, b);
    b->cut |= code == ST_OK;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* If the lists were too long, a claimed task is the best guess. */
static enum st_code weigh_claimed(strata *s, struct bottleneck *b)
{
    b->steps = b->count;
    for (size_t i = 0; i < s->held.count && b->steps + 1 < b->steps_max; i++) {
        enum st_code code = weigh(s, s->held.list[i].entity, b);
        if (code != ST_OK && code != ST_NOT_FOUND)
            return code;
    }
    return ST_OK;
}

int strata_task_bottleneck(strata *s, strata_task *out, uint64_t *count)
{
    ST_ENTER(s);
    return strata_task_bottleneck_within(s, SEEN_MAX, out, count, &(bool){false});
}

int strata_task_bottleneck_within(strata *s, size_t tasks_max, strata_task *out, uint64_t *count,
                                  bool *exact)
{
    ST_ENTER(s);
    struct bottleneck b = {.steps_max = tasks_max};
    struct st_task_totals totals;
    *count = 0;
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_task_totals_read(st_index_kv(s->index), &totals);
    if (got == ST_OK && totals.waiting > 0)
        got = weigh_list(s, "qf", &b);
    if (got == ST_OK && totals.waiting > 0)
        got = weigh_list(s, "qo", &b);
    if (got == ST_OK && b.cut)
        got = weigh_claimed(s, &b);
    *exact = !b.cut;
    if (got == ST_OK && b.count > 0)
        got = st_task_fill(s, st_str_of(b.entity), out);
    *count = b.count;
    return st_lib_end_with(s, got);
}

enum st_code st_task_effects(strata *s, const char *entity, strata_task_details *d)
{
    ST_AUTO(search_release) struct task_search x = {.s = s};
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    strata_task *list = st_arena_take(&s->arena, STRATA_DETAILS_LISTED_MAX * sizeof *list);
    enum st_code code = list != NULL ? see(&x, st_str_of(entity), false, NULL) : ST_NO_MEMORY;
    d->effects = list;
    for (const struct node *at = x.first;
         code == ST_OK && at != NULL && d->effect_count < STRATA_DETAILS_LISTED_MAX;
         at = at->next) {
        struct st_task t;
        code = st_task_summary(s, at->name, &t);
        bool counts = at->end ? t.complete : st_task_ready(&t) && st_task_not_before(&t) <= now_ms;
        if (code == ST_OK)
            code = see_waiting(&x, at, &t, st_task_settled(&t) && (at == x.first || counts));
        if (code == ST_OK && counts && at != x.first)
            code = st_task_fill(s, st_str_of(at->name), &list[d->effect_count++]);
    }
    return code == ST_LIMIT ? ST_OK : code;
}

/* --- the chain of one task -------------------------------------------------------------------- */

struct task_chain {
    struct task_search before, after;
    struct st_map visited;
    int (*visit)(void *arg, int steps, const strata_task *t);
    void *arg;
    int result;
};

static enum st_code chain_visit(struct task_chain *c, const char *entity, int steps)
{
    strata *s = c->before.s;
    strata_task t;
    if ((*st_map_at(&c->visited, 0, st_str_of(entity)))++ > 0)
        return ST_OK;
    st_arena_reset(&s->arena);
    enum st_code code = st_task_fill(s, st_str_of(entity), &t);
    if (code == ST_OK)
        c->result = c->visit(c->arg, steps, &t);
    return code;
}

static enum st_code chain_step(struct task_chain *c, struct node *at, bool back)
{
    struct st_task t;
    enum st_code code = st_task_summary(c->before.s, at->name, &t);
    if (code != ST_OK || (at->before != NULL && (!t.is_task || st_task_settled(&t))))
        return code == ST_NOT_FOUND ? ST_OK : code;
    /* A group comes after its parts. Its start is no step: the parts wait for its dependencies. */
    bool passed = back && !at->end;
    at->depth -= passed;
    code = back ? see_awaited(&c->before, at) : see_waiting(&c->after, at, &t, true);
    if (code != ST_OK || passed)
        return code;
    return chain_visit(c, at->name, back ? -(int)at->depth : (int)at->depth);
}

static enum st_code chain_follow(struct task_chain *c, struct st_str entity)
{
    enum st_code code = see(&c->before, entity, true, NULL);
    if (code == ST_OK)
        code = see(&c->after, entity, true, NULL);
    struct node *before = c->before.first, *after = c->after.first;
    while (code == ST_OK && c->result == STRATA_OK && (before != NULL || after != NULL)) {
        bool back = after == NULL || (before != NULL && before->depth <= after->depth);
        struct node **at = back ? &before : &after;
        code = chain_step(c, *at, back);
        *at = (*at)->next;
    }
    return code;
}

int strata_task_chain(strata *s, const char *id,
                      int (*visit)(void *arg, int steps, const strata_task *t), void *arg)
{
    ST_ENTER(s);
    struct task_chain c = {.before.s = s, .after.s = s, .visit = visit, .arg = arg};
    char entity[ST_NUMBERED_SIZE + 1];
    c.result = st_task_begin(s);
    if (c.result != STRATA_OK)
        return c.result;
    c.result = st_task_find(s, id, entity);
    enum st_code code = c.result == STRATA_OK ? chain_follow(&c, st_str_of(entity)) : ST_OK;
    if (!st_map_release(&c.visited))
        code = ST_NO_MEMORY;
    search_release(&c.before);
    search_release(&c.after);
    return st_lib_end_visit(s, code, c.result);
}
