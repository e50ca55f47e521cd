/*
 * task_import_identity.c - which task of the workspace an item of an import is.
 *
 * Keys such as "1", "US-001" and "Write tests" recur in many plans. The first plan that brings a
 * key keeps it, and later ones get "KEY~2", "KEY~3" and so on. The tasks with these keys are the
 * *candidates* of an item. The item is the candidate that belongs to the same plan.
 *
 * A task records the name of its plan. But a file may be moved or piped, and tasks stored before
 * 0.5.0 have no name. So a plan with another name, or with none, is compared by its titles.
 */
#include "api/imports/task_import.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/wording.h"
#include "engine/store/log/redaction.h"

#include <stdio.h>
#include <stdlib.h>

/* If of so many known keys three quarters come with other titles, they are no rewording. */
#define REPLACED_MIN 3

/* A plan in the workspace that has candidates. Counts are tasks. */
struct origin {
    const char *name; /* "": it has none */
    bool imported;    /* false: people gave these tasks their keys */
    size_t size;
    size_t candidates, same_titles, same_ids_and_titles;
    bool is_own, is_same, exists;
};

struct keyed_task {
    char entity[ST_NUMBERED_SIZE + 1];
    const char *key;
    size_t item, origin;
    bool former;
};

struct identity {
    struct task_import *m;
    struct origin *origins;
    size_t origin_count, origin_cap;
    struct keyed_task *candidates; /* in the order of the items */
    size_t candidate_count, candidate_cap;
    struct st_map by_name, by_task; /* an origin, from 1; the scope of a task is its number */
    struct st_map wordings;         /* in the scope of that of each title of a Markdown plan */
    enum st_code code;              /* of the first failure */
};

/* --- reading ---------------------------------------------------------------------------------- */

static bool went_well(struct identity *x, enum st_code code)
{
    if (x->code == ST_OK && code != ST_NOT_FOUND)
        x->code = code;
    return code == ST_OK;
}

static const char *keep(struct identity *x, struct st_str text)
{
    const char *kept = st_arena_text(&x->m->texts, text);
    (void)went_well(x, kept != NULL ? ST_OK : ST_NO_MEMORY);
    return kept != NULL ? kept : "";
}

/* Lent until the next read. */
static struct st_str shown(struct identity *x, struct st_task_id id, const char *attribute)
{
    char entity[ST_NUMBERED_SIZE + 1];
    struct st_attribute a;
    struct st_str value;

    st_task_id_text(id, entity);
    (void)went_well(x, st_task_shown(x->m->s, entity, attribute, &value, &a));
    return value;
}

/* st_task_keyed() reads the list of redactions for each key that it does not find. */
static enum st_code find_keyed(const struct task_import *m, const char *key,
                               char entity[ST_NUMBERED_SIZE + 1])
{
    entity[0] = '\0';
    if (m->redacted)
        return st_task_keyed(m->s, key, entity);

    enum st_code code = st_task_list_next(m->s, st_task_key_keyed, key, entity);
    return code == ST_OK ? st_task_keyed(m->s, key, entity) : code; /* it may have twins */
}

/* The key that the nth plan gets, from 1. It may lie in `room`. */
static const char *nth_key(const char *key, size_t n, char room[STRATA_NAME_SIZE_MAX + 1])
{
    if (n == 1)
        return key;

    struct st_str start = st_text_cut(st_str_of(key), STRATA_NAME_SIZE_MAX - 22);
    (void)snprintf(room, STRATA_NAME_SIZE_MAX + 1, "%.*s~%zu", (int)start.n, start.p, n);
    return room;
}

/* --- the plans of the workspace --------------------------------------------------------------- */

/* Origins are numbered from 1. Returns 0 if memory ran out. */
static size_t add_origin(struct identity *x, const char *name)
{
    if (!st_grow(&x->origins, &x->origin_cap, x->origin_count + 1, sizeof *x->origins)) {
        x->code = ST_NO_MEMORY;
        return 0;
    }
    x->origins[x->origin_count++] = (struct origin){.name = name, .imported = name[0] != '\0'};
    return x->origin_count;
}

/* Whether the task continues a run of tasks that have this value of `imported`. */
static bool continues(struct identity *x, struct st_task_id id, const char *from)
{
    bool seen = st_map_get(&x->by_task, id.number, id.suffix) != 0;
    return id.number > 0 && !seen && st_str_equal(shown(x, id, "imported"), st_str_of(from)) &&
           shown(x, id, "key").n > 0;
}

static void count_task(struct identity *x, struct st_task_id id, size_t origin)
{
    *st_map_at(&x->by_task, id.number, id.suffix) = origin;
    x->origins[origin - 1].size++;
}

/* The tasks of one import have consecutive numbers. Counts all that are beside this one. */
static void count_run(struct identity *x, struct st_task_id id, const char *from, size_t origin)
{
    struct st_task_id before = {id.number - 1, id.suffix}, after = {id.number + 1, id.suffix};
    bool is_first = from[0] == '\0' && shown(x, id, "imported").n > 0;

    count_task(x, id, origin);
    for (; continues(x, after, from); after.number++)
        count_task(x, after, origin);
    if (is_first) {
        x->origins[origin - 1].imported = true;
        return;
    }

    for (; continues(x, before, from); before.number--)
        count_task(x, before, origin);
    if (from[0] != '\0' || before.number == 0)
        return;

    struct st_str imported = shown(x, before, "imported");
    if (imported.n > 0 && !st_text_starts(imported, ST_IMPORTED_FROM)) {
        x->origins[origin - 1].imported = true;
        count_task(x, before, origin);
    }
}

static size_t origin_of(struct identity *x, struct st_task_id id)
{
    size_t origin = st_map_get(&x->by_task, id.number, id.suffix);
    if (origin != 0)
        return origin;

    struct st_str value = shown(x, id, "imported");
    const char *from = st_text_starts(value, ST_IMPORTED_FROM) ? keep(x, value) : "";
    if (from[0] == '\0') {
        origin = add_origin(x, "");
    } else {
        size_t *named = st_map_at(&x->by_name, 0, st_str_of(from));
        if (*named == 0)
            *named = add_origin(x, from + strlen(ST_IMPORTED_FROM));
        origin = *named;
    }

    id.suffix = st_str_of(keep(x, id.suffix));
    if (origin != 0)
        count_run(x, id, from, origin);
    return origin;
}

/* Two files that both exist are one plan only if one duplicates the other, or if their steps
 * agree in more than a title. */
static bool is_same_plan(const struct task_import *m, const struct origin *o)
{
    size_t smaller = o->size < m->count ? o->size : m->count;
    bool named = o->name[0] != '\0';

    if (o->is_own || !o->imported)
        return true;
    if (named && (m->plan.name_given || (o->exists && m->options.is_distinct)))
        return false;
    if (o->exists && m->from != NULL) {
        bool duplicate = m->count > 1 && o->same_titles == m->count && o->size == m->count;
        return duplicate || 4 * o->same_ids_and_titles >= 3 * smaller;
    }

    bool only_task = !named && m->count == 1 && o->size == 1;
    bool all_keys = o->candidates >= smaller;
    return only_task || 2 * o->same_titles + all_keys > smaller;
}

static int judge_origins(struct identity *x)
{
    const strata_import_plan *plan = &x->m->plan;

    for (struct origin *o = x->origins; o != NULL && o < x->origins + x->origin_count; o++) {
        bool named = o->name[0] != '\0';
        o->is_own = named && strcmp(o->name, plan->name) == 0;
        o->exists = named && (plan->exists == NULL || plan->exists(plan->arg, o->name));
        o->is_same = is_same_plan(x->m, o);

        bool replaced =
            o->is_own && o->candidates >= REPLACED_MIN && 4 * o->same_titles <= o->candidates;
        if (replaced && !plan->name_given && !x->m->options.is_same_plan) {
            st_lib_fail(x->m->s, ST_CONFLICT,
                        "%zu tasks that came from `%.200s` have the same keys, but other titles",
                        o->candidates - o->same_titles, o->name);
            st_lib_hint(x->m->s, "nothing was written; pass --new-plan if this is another plan, or "
                                 "--same-plan to update those tasks");
            return ST_CONFLICT;
        }
    }
    return STRATA_OK;
}

/* --- candidates ------------------------------------------------------------------------------- */

/* A user may have retitled the task since, and the file may have renumbered its step. */
static bool had_title(struct identity *x, struct st_task_id id, const struct origin *o,
                      const char *title)
{
    struct st_task_base base;
    if (!x->m->is_three_way)
        return false;
    if (!st_task_base_read(shown(x, id, ST_IMPORT_BASE_FIELD), &x->m->texts, &base))
        return went_well(x, ST_NO_MEMORY);

    uint64_t wording = base.wordings[ST_MERGE_TITLE];
    if (wording == 0)
        wording = st_title_wording(shown(x, id, "title"));
    bool is_own = strcmp(o->name, x->m->plan.name) == 0;
    return base.hashes[ST_MERGE_TITLE] == st_hash_but_ticks(st_str_of(title)) ||
           (is_own && st_map_get(&x->wordings, wording, ST_STR("title")) != 0);
}

/* Returns whether a task has the key. */
static bool add_candidate(struct identity *x, size_t item, const char *key, bool former)
{
    const strata_task_item *t = x->m->tasks[item].item;
    struct keyed_task c = {.item = item, .former = former};
    struct st_task_id id = {.number = 0};

    if (!went_well(x, find_keyed(x->m, key, c.entity)))
        return false;
    c.key = key == t->key || former ? t->key : keep(x, st_str_of(key));

    if (x->m->plan.name != NULL && st_task_id_parse(st_str_of(c.entity), &id))
        c.origin = origin_of(x, id);
    if (c.origin != 0) {
        ST_ASSERT(x->origins != NULL);
        struct origin *o = &x->origins[c.origin - 1];
        /* A former key is the title as an earlier release spelled it. */
        bool same_title = former || st_str_equal(shown(x, id, "title"), st_str_of(t->title)) ||
                          had_title(x, id, o, t->title);
        bool has_id = strchr(t->key, ' ') == NULL && strcmp(t->title, t->key) != 0;
        o->candidates++;
        o->same_titles += same_title;
        o->same_ids_and_titles += same_title && has_id;
    }

    if (!st_grow(&x->candidates, &x->candidate_cap, x->candidate_count + 1, sizeof c))
        return went_well(x, ST_NO_MEMORY);
    x->candidates[x->candidate_count++] = c;
    return true;
}

/* Each workspace has a task with this number. Only the time of its making tells that the item is this one. */
static bool take_exported(struct identity *x, struct imported *t)
{
    struct st_str mark = st_str_of(st_import_linked_key(t->item, ST_LINK_EXPORTED));
    uint64_t created_ms;
    if (!st_take_digits(&mark, UINT64_MAX, &created_ms) || !st_take_text(&mark, " "))
        return false;

    char entity[ST_NUMBERED_SIZE + 1];
    struct st_task_id id;
    (void)snprintf(entity, sizeof entity, "#%.*s", (int)mark.n, mark.p);
    if (!st_task_id_parse(st_str_of(entity), &id))
        return false;

    strata_task task = {.depends_count = 0};
    st_arena_reset(&x->m->s->arena);
    if (!went_well(x, st_task_fill(x->m->s, st_str_of(entity), &task)))
        return false;

    /* If the task has got a key since, another item may mean it. */
    bool is_claimed_by_key = task.key[0] != '\0' && *st_import_slot(x->m, task.key) != NULL;
    t->known = task.created_ms == created_ms && !is_claimed_by_key;
    if (t->known)
        memcpy(t->entity, entity, sizeof entity);
    return t->known;
}

/* Also leaves the first free key in the item. */
static void add_candidates(struct identity *x, size_t item)
{
    struct imported *t = &x->m->tasks[item];
    const char *former = st_import_linked_key(t->item, STRATA_LINK_FORMER_KEY);
    char room[STRATA_NAME_SIZE_MAX + 1];

    if (!x->m->options.is_new_plan && take_exported(x, t))
        return;
    if (former != NULL)
        (void)add_candidate(x, item, former, true);
    if (!add_candidate(x, item, t->item->key, false) || x->m->plan.name == NULL)
        return;

    for (size_t n = 2; x->code == ST_OK; n++) {
        const char *key = nth_key(t->item->key, n, room);
        bool of_other_item = *st_import_slot(x->m, key) != NULL;
        if (!of_other_item && !add_candidate(x, item, key, false)) {
            t->key = t->free_key = keep(x, st_str_of(key));
            return;
        }
    }
}

/* A former key counts unless another item needs it as its key. */
static bool is_free(const struct task_import *m, const struct keyed_task *c)
{
    if (!c->former)
        return true;

    const char *former = st_import_linked_key(m->tasks[c->item].item, STRATA_LINK_FORMER_KEY);
    const struct imported *other = *st_import_slot(m, former);
    return other == NULL || other->has_former_key;
}

/* An item takes its first candidate of the same plan. */
static void choose(struct identity *x, bool only_own)
{
    for (size_t i = 0; i < x->candidate_count; i++) {
        const struct keyed_task *c = &x->candidates[i];
        const struct origin *o = c->origin != 0 ? &x->origins[c->origin - 1] : NULL;
        struct imported *t = &x->m->tasks[c->item];
        bool fits = only_own ? o != NULL && o->is_own : o == NULL || o->is_same;
        if (t->known || !fits || !is_free(x->m, c))
            continue;

        memcpy(t->entity, c->entity, sizeof t->entity);
        t->key = c->key;
        t->known = true;
        t->has_former_key = c->former;
        t->takes_name = o != NULL && o->imported && !o->is_own && !o->exists;
    }
}

int st_import_identify(struct task_import *m)
{
    ST_AUTO(st_redactions_release) struct st_redactions set = st_redactions_load(&m->s->log);
    struct identity x = {.m = m};

    m->redacted = set.count > 0 || set.failed;
    for (size_t i = 0; m->is_three_way && m->plan.file != NULL && i < m->count; i++) {
        uint64_t wording = st_title_wording(st_str_of(m->tasks[i].item->title));
        *st_map_at(&x.wordings, wording, ST_STR("title")) = 1;
    }

    for (size_t i = 0; m->numbers == NULL && i < m->count && x.code == ST_OK; i++)
        add_candidates(&x, i);
    (void)went_well(&x, st_map_release(&x.wordings) ? ST_OK : ST_NO_MEMORY);
    (void)went_well(&x, st_map_release(&x.by_name) ? ST_OK : ST_NO_MEMORY);
    (void)went_well(&x, st_map_release(&x.by_task) ? ST_OK : ST_NO_MEMORY);

    bool is_new_plan = m->options.is_new_plan && m->options.former_name == NULL;
    int code = st_task_code(m->s, x.code);
    if (code == STRATA_OK && !is_new_plan)
        code = judge_origins(&x);
    if (code == STRATA_OK && !is_new_plan) {
        choose(&x, true);
        choose(&x, false);
    }

    free(x.origins);
    free(x.candidates);
    return code;
}

/* --- links out of the import ------------------------------------------------------------------ */

bool st_import_is_of_plan(const struct task_import *m, const char *entity)
{
    struct st_attribute a;
    struct st_str from;
    return st_task_shown(m->s, entity, "imported", &from, &a) == ST_OK &&
           st_str_equal(from, st_str_of(m->from));
}

enum st_code st_import_find_outside(struct task_import *m, const char *key,
                                    char entity[ST_NUMBERED_SIZE + 1])
{
    char room[STRATA_NAME_SIZE_MAX + 1], other[ST_NUMBERED_SIZE + 1];
    struct st_task t;
    enum st_code code = find_keyed(m, key, entity);

    if (code == ST_NOT_FOUND) { /* it may be the entity of a task */
        code = st_task_summary(m->s, key, &t);
        (void)snprintf(entity, ST_NUMBERED_SIZE + 1, "%s", key);
        return code == ST_OK && t.is_message ? ST_NOT_FOUND : code;
    }

    for (size_t n = 2; code == ST_OK && m->from != NULL; n++) {
        if (find_keyed(m, nth_key(key, n, room), other) != ST_OK)
            break;
        if (st_import_is_of_plan(m, other))
            memcpy(entity, other, sizeof other);
    }
    return code;
}
