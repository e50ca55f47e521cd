/* task_same_key.c - chooses the lead among tasks with one key; see task_same_key.h. */
#include "engine/causal/task_same_key.h"

#include "engine/core/state_internal.h"

/* One task of a key. Its strings belong to the work. */
struct key_member {
    struct st_task_id id;
    struct st_str entity, title, lead_at;
    struct st_task own; /* its summary before this step */
    bool worked, aside;
    const struct key_member *lead; /* may be itself */
};

struct key_members {
    struct key_member *list;
    size_t count;
};

/* --- reading ---------------------------------------------------------------------------------- */

/* Of several values, `greatest` takes the bytewise greatest, and otherwise the latest counts. */
static struct st_str value_of(struct st_work *w, const struct key_member *t, const char *attribute,
                              bool greatest)
{
    struct st_items items = st_register_load(w, t->entity, st_str_of(attribute)).items;
    const struct st_item *best = NULL;
    for (size_t i = 0; i < items.n; i++)
        if (best == NULL || st_item_compare_shown(&items.p[i], best, greatest) > 0)
            best = &items.p[i];

    return best != NULL && best->kind == ST_ITEM_VALUE ? best->value : ST_STR("");
}

static bool is_handed_in(const struct st_task *t)
{
    return st_task_in_review(t) || t->reported;
}

static void read_task(struct st_work *w, struct key_member *t)
{
    struct st_buf entity = {.alloc = &w->alloc};
    st_task_id_add(&entity, t->id);
    st_work_note(w, entity.failed ? ST_NO_MEMORY : ST_OK);
    t->entity = st_buf_str(&entity);
    t->own = st_summary_load(w, t->id);

    t->title = value_of(w, t, "added_as", false);
    if (t->title.n == 0)
        t->title = value_of(w, t, "title", false);
    t->lead_at = value_of(w, t, "lead_at", true);
    t->aside = value_of(w, t, "aside", false).n > 0;

    /* A group only reflects its parts, and those have their own cases. */
    bool ended = t->own.state == ST_TASK_DONE || t->own.state == ST_TASK_FAILED;
    bool began =
        value_of(w, t, "started", false).n > 0 || value_of(w, t, "checkpoint", false).n > 0;
    t->worked = !t->own.is_group && (ended || began || is_handed_in(&t->own));
}

/* Lists the IDs of the tasks with this key, lowest first. */
static struct key_members list_tasks(struct st_work *w, struct st_str key)
{
    st_task_key_keyed(st_work_key(w), key);
    size_t prefix = w->key.n;
    struct st_str rows = st_work_list(w), row, unused;

    size_t count = 0;
    for (struct st_str rest = rows; st_row_list_take(&rest, &row, &unused);)
        count++;

    struct key_members all = {.list = st_work_array(w, count + 1, sizeof *all.list)};
    while (all.list != NULL && st_row_list_take(&rows, &row, &unused)) {
        struct key_member t = {.lead = NULL};
        if (st_work_expect(w, st_task_id_take(row, prefix, &t.id)))
            all.list[all.count++] = t;
    }
    return all;
}

/* --- choosing --------------------------------------------------------------------------------- */

/* Whether a comes before b in the order of task_same_key.h, apart from their IDs. */
static bool outranks(const struct key_member *a, const struct key_member *b)
{
    const struct st_task *x = &a->own, *y = &b->own;
    const int advantages[] = {
        b->aside - a->aside,
        (x->state == ST_TASK_DONE) - (y->state == ST_TASK_DONE),
        is_handed_in(x) - is_handed_in(y),
        st_str_compare(a->lead_at, b->lead_at),
        (x->state == ST_TASK_FAILED) - (y->state == ST_TASK_FAILED),
        a->worked - b->worked,
        (x->state == ST_TASK_HELD) - (y->state == ST_TASK_HELD),
        (y->state == ST_TASK_CANCELLED) - (x->state == ST_TASK_CANCELLED),
    };
    for (size_t i = 0; i < sizeof advantages / sizeof *advantages; i++)
        if (advantages[i] != 0)
            return advantages[i] > 0;
    return false;
}

static const struct key_member *lead_of(const struct key_members *all, const struct key_member *t)
{
    const struct key_member *lead = NULL;
    for (size_t i = 0; i < all->count; i++) {
        const struct key_member *other = &all->list[i];
        if (st_str_equal(other->title, t->title) && (lead == NULL || outranks(other, lead)))
            lead = other;
    }
    return lead;
}

static bool is_disputed(const struct key_members *all)
{
    size_t leads = 0;
    for (size_t i = 0; i < all->count; i++) {
        const struct key_member *t = &all->list[i];
        if (t->aside || t->own.state == ST_TASK_CANCELLED)
            continue;
        if (t->lead != t && t->worked && t->lead->worked)
            return true;
        leads += t->lead == t;
    }
    return leads > 1;
}

/* --- storing ---------------------------------------------------------------------------------- */

/* A task cannot wait for itself. So this counts the dependencies of t that are not its twins. */
static uint64_t waits_for_others(struct st_work *w, const struct key_members *all,
                                 const struct key_member *t)
{
    uint64_t waits = t->own.waits;
    for (size_t i = 0; i < all->count && waits > 0; i++) {
        const struct key_member *other = &all->list[i];
        if (other->lead != t->lead || st_task_settled(&other->own))
            continue;
        st_task_key_dependent(st_work_key(w), other->entity, t->id);
        waits -= st_work_get(w, &w->row);
    }
    return waits;
}

/* What the summary of t has to say about the other tasks of its key. */
static struct st_twin_summary twin_summary(struct st_work *w, const struct key_members *all,
                                           const struct key_member *t)
{
    struct st_twin_summary twin = {
        .shares_key = true,
        .disputed = t == all->list && is_disputed(all),
        .worked = t->worked,
        .aside = t->aside,
    };
    for (size_t i = 0; i < all->count; i++) {
        const struct key_member *other = &all->list[i];
        if (other->lead != t->lead)
            continue;
        twin.waits += waits_for_others(w, all, other);
        twin.parts += other->own.parts;
        twin.open_parts += other->own.open_parts;
    }

    if (t->lead != t) {
        twin.lead = t->lead->entity;
        twin.lead_state = t->lead->own.state;
    }
    return twin;
}

static bool same_twin_summary(const struct st_twin_summary *a, const struct st_twin_summary *b)
{
    return a->shares_key == b->shares_key && a->disputed == b->disputed && a->worked == b->worked &&
           a->aside == b->aside && a->lead_state == b->lead_state && a->waits == b->waits &&
           a->parts == b->parts && a->open_parts == b->open_parts && st_str_equal(a->lead, b->lead);
}

/* A change notes the key again. So if it has changed the counts of a twin, another round follows. */
static void store(struct st_work *w, struct st_task_id id, struct st_twin_summary twin)
{
    struct st_task old = st_summary_load(w, id), new = old;
    new.twin = twin;
    if (!same_twin_summary(&old.twin, &twin))
        st_summary_replace(w, id, &old, &new);
}

static void follow_key(struct st_work *w, struct st_str key)
{
    struct key_members all = list_tasks(w, key);
    if (all.count == 1)
        store(w, all.list[0].id, (struct st_twin_summary){.shares_key = false});
    if (all.count <= 1)
        return;

    for (size_t i = 0; i < all.count; i++)
        read_task(w, &all.list[i]);
    for (size_t i = 0; i < all.count; i++)
        all.list[i].lead = lead_of(&all, &all.list[i]);
    for (size_t i = 0; i < all.count && w->code == ST_OK; i++)
        store(w, all.list[i].id, twin_summary(w, &all, &all.list[i]));
}

void st_twins_note(struct st_work *w, struct st_str key)
{
    if (key.n > 0)
        st_work_note(w, st_row_list_add(&w->later, key, ST_STR("")));
}

/* The rounds end: which tasks are settled is fixed after the first, and the counts follow from that. */
void st_twins_follow(struct st_work *w)
{
    while (w->later.n > 0 && w->code == ST_OK) {
        struct st_str keys = st_buf_str(&w->later), key, unused, last = ST_STR("");
        w->later = (struct st_buf){.alloc = &w->alloc};

        while (st_row_list_take(&keys, &key, &unused)) {
            if (!st_str_equal(key, last))
                follow_key(w, key);
            last = key;
        }
    }
}
