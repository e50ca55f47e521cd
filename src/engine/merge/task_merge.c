/* task_merge.c - see task_merge.h. */
#include "engine/merge/task_merge.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/wording.h"

#include <inttypes.h>
#include <stdlib.h>

#define WORD_GROUP     "group"
#define WORD_ORDERED   "ordered"
#define WORD_LEFT      "left"
#define WORDING_SUFFIX "_wording"

const char *st_merge_attribute(enum st_merge_field field)
{
    static const char *const attributes[ST_MERGE_FIELDS] = {
        [ST_MERGE_TITLE] = "title",           [ST_MERGE_TEXT] = "data",
        [ST_MERGE_STATE] = "state",           [ST_MERGE_PRIORITY] = "priority",
        [ST_MERGE_AGENT] = "agent",           [ST_MERGE_CHANNEL] = "channel",
        [ST_MERGE_NOT_BEFORE] = "not_before", [ST_MERGE_PARENT] = "parent",
        [ST_MERGE_TRACKER] = "beads",         [ST_MERGE_DEPENDS] = "depends",
        [ST_MERGE_GROUP] = "group",
    };
    return attributes[field];
}

bool st_task_set_has(struct st_task_set set, const char *entity)
{
    for (size_t i = 0; i < set.count; i++)
        if (strcmp(set.entities[i], entity) == 0)
            return true;
    return false;
}

/* --- the base --------------------------------------------------------------------------------- */

static bool has_wording(enum st_merge_field field)
{
    return field <= ST_MERGE_TEXT;
}

void st_task_base_set(struct st_task_base *base, enum st_merge_field field, struct st_str value)
{
    base->hashes[field] = st_hash_but_ticks(value);
    if (has_wording(field))
        base->wordings[field] =
            field == ST_MERGE_TITLE ? st_title_wording(value) : st_text_wording(value);
}

struct st_task_base st_task_base_of(const struct st_task_version *version)
{
    struct st_task_base base = {.depends = version->depends};
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++)
        st_task_base_set(&base, f, version->values[f]);
    return base;
}

static void read_hash(const char *word, struct st_task_base *base)
{
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++) {
        struct st_str rest = st_str_of(word);
        if (!st_take_text(&rest, st_merge_attribute(f)))
            continue;

        if (st_take_text(&rest, "="))
            base->hashes[f] = strtoull(rest.p, NULL, 16);
        else if (has_wording(f) && st_take_text(&rest, WORDING_SUFFIX "="))
            base->wordings[f] = strtoull(rest.p, NULL, 16);
    }
}

bool st_task_base_read(struct st_str text, struct st_arena *memory, struct st_task_base *out)
{
    size_t count_max = 1;
    for (size_t i = 0; i < text.n; i++)
        count_max += text.p[i] == '#';

    *out = (struct st_task_base){.depends.entities =
                                     st_arena_take(memory, count_max * sizeof(char *))};
    if (out->depends.entities == NULL)
        return false;

    while (text.n > 0) {
        const char *word = st_arena_text(memory, st_take_until(&text, ' '));
        if (word == NULL)
            return false;

        if (word[0] == '#')
            out->depends.entities[out->depends.count++] = word;
        else if (strcmp(word, WORD_GROUP) == 0)
            out->is_group = true;
        else if (strcmp(word, WORD_ORDERED) == 0)
            out->has_added_order = true;
        else if (strcmp(word, WORD_LEFT) == 0)
            out->has_left = true;
        else
            read_hash(word, out);
    }
    return true;
}

void st_task_base_write(const struct st_task_base *base, size_t size_max, struct st_buf *out)
{
    size_t start = out->n;
    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++)
        if (base->hashes[f] != 0)
            st_buf_printf(out, "%s%s=%" PRIx64, out->n > start ? " " : "", st_merge_attribute(f),
                          base->hashes[f]);

    for (enum st_merge_field f = 0; has_wording(f); f++)
        if (base->wordings[f] != 0)
            st_buf_printf(out, " %s" WORDING_SUFFIX "=%" PRIx64, st_merge_attribute(f),
                          base->wordings[f]);

    if (base->is_group)
        st_buf_add_text(out, " " WORD_GROUP);
    if (base->has_left)
        st_buf_add_text(out, " " WORD_LEFT);
    if (base->has_added_order)
        st_buf_add_text(out, " " WORD_ORDERED);
    for (size_t i = 0; i < base->depends.count; i++) {
        const char *entity = base->depends.entities[i];
        if (out->n - start + strlen(entity) < size_max)
            st_buf_printf(out, " %s", entity);
    }
}

/* --- values ----------------------------------------------------------------------------------- */

bool st_task_is_edited(const struct st_task_merge *m, enum st_merge_field field)
{
    return st_hash_but_ticks(m->ours.values[field]) != m->base.hashes[field];
}

/* Whether the file has a change that the task lacks. */
static bool has_news(const struct st_task_merge *m, enum st_merge_field f)
{
    return st_hash_but_ticks(m->theirs.values[f]) != m->base.hashes[f] &&
           !st_same_but_ticks(m->theirs.values[f], m->ours.values[f]);
}

static bool keeps_wording(const struct st_task_merge *m, enum st_merge_field f)
{
    return has_wording(f) && m->base.wordings[f] != 0 &&
           m->base.wordings[f] == m->next_base.wordings[f];
}

/* In a text, even a space may be the fix that a failed task needs. */
static bool has_new_work(const struct st_task_merge *m, enum st_merge_field f)
{
    return has_news(m, f) && !(f == ST_MERGE_TITLE && (m->by_model || keeps_wording(m, f)));
}

static bool is_only_new_answer(const struct st_task_merge *m)
{
    return m->by_model && m->keeps_split && keeps_wording(m, ST_MERGE_TEXT);
}

/* Whether the model has answered otherwise for the same lines, and that must not count. */
static bool is_whim(const struct st_task_merge *m, enum st_merge_field f)
{
    bool was_never_set = m->base.hashes[f] == 0 && !st_task_is_edited(m, f);
    return is_only_new_answer(m) && f != ST_MERGE_TEXT && !was_never_set;
}

static void keep_base(struct st_task_merge *m, enum st_merge_field f)
{
    m->next_base.hashes[f] = m->base.hashes[f];
    if (has_wording(f))
        m->next_base.wordings[f] = m->base.wordings[f];
}

static void take_theirs(struct st_task_merge *m, enum st_merge_field f)
{
    m->result.values[f] = m->theirs.values[f];
    if (st_task_is_edited(m, f))
        m->overwritten |= ST_MERGE_BIT(f);
}

/* The base stays too, so the change is still news once the task can take it. */
static void withhold(struct st_task_merge *m, enum st_merge_field f)
{
    if (has_new_work(m, f) && !keeps_wording(m, f))
        m->withheld |= ST_MERGE_BIT(f);
    keep_base(m, f);
}

/* --- the state -------------------------------------------------------------------------------- */

enum st_task_state st_task_version_state(const struct st_task_version *version)
{
    return st_task_state_of(version->values[ST_MERGE_STATE]);
}

static bool file_decides_state(const struct st_task_merge *m)
{
    enum st_task_state ours = st_task_version_state(&m->ours);
    if (ours == ST_TASK_OPEN || st_task_finished(st_task_version_state(&m->theirs)))
        return true;
    return !m->by_model && !st_task_is_edited(m, ST_MERGE_STATE);
}

static bool new_work_resets_state(const struct st_task_merge *m)
{
    if (!has_new_work(m, ST_MERGE_TITLE) && !has_new_work(m, ST_MERGE_TEXT))
        return false;

    bool was_approved = m->by_model && st_task_version_state(&m->ours) == ST_TASK_OPEN &&
                        st_task_version_state(&m->theirs) == ST_TASK_HELD &&
                        !keeps_wording(m, ST_MERGE_TEXT);
    return was_approved || st_task_version_state(&m->ours) == ST_TASK_FAILED;
}

static void merge_state(struct st_task_merge *m)
{
    bool is_news = has_news(m, ST_MERGE_STATE);
    enum st_task_state ours = st_task_version_state(&m->ours);
    if (m->keeps_state || (m->by_model && m->is_running))
        m->next_base.hashes[ST_MERGE_STATE] = m->base.hashes[ST_MERGE_STATE];
    else if (new_work_resets_state(m))
        m->result.values[ST_MERGE_STATE] = m->theirs.values[ST_MERGE_STATE];
    else if (is_whim(m, ST_MERGE_STATE) && !st_task_finished(st_task_version_state(&m->theirs)))
        keep_base(m, ST_MERGE_STATE);
    else if (is_news && file_decides_state(m))
        take_theirs(m, ST_MERGE_STATE);
    else if (is_news && ours == ST_TASK_HELD && !m->is_running)
        m->kept |= ST_MERGE_BIT(ST_MERGE_STATE);

    /* To tick a task that has failed or is submitted overrules no user's choice. */
    if (ours == ST_TASK_FAILED || m->is_running)
        m->overwritten &= ~ST_MERGE_BIT(ST_MERGE_STATE);
}

/* --- dependencies ----------------------------------------------------------------------------- */

enum { IN_BASE = 1, IN_OURS = 2, IN_THEIRS = 4 };

static void mark_all(struct st_map *sides, struct st_task_set set, size_t side)
{
    for (size_t i = 0; i < set.count; i++)
        *st_map_at(sides, 0, st_str_of(set.entities[i])) |= side;
}

/* The base keeps a dependency that one answer omits. Otherwise the next answer would bring it back as a new one,
 * though a user has removed it. */
static bool remember_depends(struct st_task_merge *m, const struct st_map *sides,
                             struct st_arena *memory)
{
    struct st_task_set *base = &m->next_base.depends;
    *base = (struct st_task_set){st_arena_take(memory, (sides->count + 1) * sizeof(char *)), 0};
    if (base->entities == NULL)
        return false;

    for (size_t i = 0; i < m->base.depends.count && base->count < sides->count; i++)
        base->entities[base->count++] = m->base.depends.entities[i];
    for (size_t i = 0; i < sides->count && base->count < sides->count; i++)
        if ((sides->list[i].value & (IN_BASE | IN_THEIRS)) == IN_THEIRS)
            base->entities[base->count++] = sides->list[i].text.p;
    return true;
}

static bool merge_depends(struct st_task_merge *m, bool is_frozen, struct st_arena *memory)
{
    /* The map keeps the order of its additions, so the file's dependencies come first. */
    struct st_map sides = {0};
    mark_all(&sides, m->theirs.depends, IN_THEIRS);
    mark_all(&sides, m->ours.depends, IN_OURS);
    mark_all(&sides, m->base.depends, IN_BASE);

    bool may_remove = (m->adds_order || !m->base.has_added_order) && !is_only_new_answer(m);
    struct st_task_set *result = &m->result.depends;
    *result = (struct st_task_set){st_arena_take(memory, (sides.count + 1) * sizeof(char *)), 0};
    for (size_t i = 0; i < sides.count && result->entities != NULL; i++) {
        size_t in = sides.list[i].value;
        bool is_added = in == IN_THEIRS;
        bool is_removed = in == (IN_BASE | IN_OURS) && may_remove;
        bool stays = is_frozen ? (in & IN_OURS) != 0 : is_added || ((in & IN_OURS) && !is_removed);

        if (stays)
            result->entities[result->count++] = sides.list[i].text.p;
        m->file_depends_count += stays && (in & IN_THEIRS);
        if (is_frozen && is_added && m->is_running)
            m->withheld |= ST_MERGE_BIT(ST_MERGE_DEPENDS);
    }

    bool has_memory = result->entities != NULL;
    if (is_frozen)
        m->next_base.depends = m->base.depends;
    else if (is_only_new_answer(m))
        has_memory &= remember_depends(m, &sides, memory);
    return st_map_release(&sides) && has_memory;
}

/* --- the task --------------------------------------------------------------------------------- */

bool st_task_merge(struct st_task_merge *m, struct st_arena *memory)
{
    m->result = m->ours;
    m->next_base = st_task_base_of(&m->theirs);
    m->next_base.has_added_order = m->adds_order;
    m->file_depends_count = 0;
    m->overwritten = m->kept = m->withheld = 0;
    merge_state(m);

    /* If the file has the task as finished too, its text is a record of that work, and asks for none. */
    bool keeps_running = m->is_running && st_str_equal(m->result.values[ST_MERGE_STATE],
                                                       m->ours.values[ST_MERGE_STATE]);
    bool has_begun = keeps_running || st_task_version_state(&m->result) == ST_TASK_DONE;
    bool is_frozen =
        has_begun && !m->overwrites && !st_task_finished(st_task_version_state(&m->theirs));

    for (enum st_merge_field f = 0; f < ST_MERGE_VALUES; f++) {
        if (f == ST_MERGE_STATE || !has_news(m, f))
            continue;

        bool is_renumbered = f == ST_MERGE_TITLE && !m->by_model && keeps_wording(m, f);
        bool is_no_change = keeps_wording(m, f) || (f == ST_MERGE_TITLE && m->by_model);
        if (is_whim(m, f))
            keep_base(m, f);
        else if (is_frozen && has_wording(f) && !is_renumbered)
            withhold(m, f);
        else if (is_no_change && st_task_is_edited(m, f))
            m->kept |= ST_MERGE_BIT(f);
        else
            take_theirs(m, f);
    }

    /* A tick is no change of the file that could overwrite an edit. A text without edits still gets it. */
    bool is_unedited =
        st_same_but_ticks(m->ours.values[ST_MERGE_TEXT], m->theirs.values[ST_MERGE_TEXT]);
    if (is_unedited && !is_frozen)
        m->result.values[ST_MERGE_TEXT] = m->theirs.values[ST_MERGE_TEXT];
    return merge_depends(m, is_frozen, memory);
}
