/* task_match.c - see task_match.h. */
#include "engine/merge/task_match.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/wording.h"

#include <stdlib.h>

/* In a map to tasks, from 1: more than one has this. */
#define SEVERAL SIZE_MAX

/* --- lines ------------------------------------------------------------------------------------ */

struct task_lines {
    struct st_str title, text;
};

static struct task_lines lines_of(const struct st_match_task *t)
{
    return (struct task_lines){t->title, t->text};
}

/* Skips the lines that have only markup. */
static bool next_line(struct task_lines *rest, struct st_str *line)
{
    while (st_line_next(&rest->text, line) || st_line_next(&rest->title, line)) {
        *line = st_line_essence(*line);
        if (line->n > 0)
            return true;
    }
    return false;
}

static size_t size_of(const struct st_match_task *t)
{
    size_t size = 0;
    struct task_lines rest = lines_of(t);
    for (struct st_str line; next_line(&rest, &line);)
        size += line.n;
    return size;
}

struct task_matching {
    struct st_match_lists lists;
    struct st_map owners;    /* from a line to the new task that has it */
    struct st_map old_lines; /* in the scope of each old task's index */
};

static void note_owner(struct st_map *map, size_t scope, struct st_str text, size_t index)
{
    size_t *owner = st_map_at(map, scope, text);
    *owner = *owner == 0 || *owner == index + 1 ? index + 1 : SEVERAL;
}

static struct task_matching begin_matching(struct st_match_lists lists)
{
    struct task_matching x = {.lists = lists};
    struct st_str line;
    for (size_t i = 0; i < lists.new_count; i++)
        for (struct task_lines rest = lines_of(&lists.new[i]); next_line(&rest, &line);)
            note_owner(&x.owners, 0, line, i);
    for (size_t i = 0; i < lists.old_count; i++)
        for (struct task_lines rest = lines_of(&lists.old[i]); next_line(&rest, &line);)
            *st_map_at(&x.old_lines, i, line) = 1;
    return x;
}

static bool end_matching(struct task_matching *x)
{
    bool has_owners = st_map_release(&x->owners);
    return st_map_release(&x->old_lines) && has_owners;
}

/* NULL: no new task has the line, or several have. */
static struct st_match_task *owner_of(const struct task_matching *x, struct st_str line)
{
    size_t number = st_map_get(&x->owners, 0, line);
    return number != 0 && number != SEVERAL ? &x->lists.new[number - 1] : NULL;
}

static bool had_line(const struct task_matching *x, const struct st_match_task *old,
                     struct st_str line)
{
    return st_map_get(&x->old_lines, (size_t)(old - x->lists.old), line) != 0;
}

/* --- titles ----------------------------------------------------------------------------------- */

static bool have_same_words(struct st_str a, struct st_str b)
{
    struct st_word_set first = st_word_set_of(a, ST_STR(""));
    struct st_word_set second = st_word_set_of(b, ST_STR(""));
    return first.count == second.count && st_word_set_shared(&first, &second) == first.count;
}

/* "Fix bug 12" and "Fix bug 13" resemble each other. So a title is the same task's only if it merely gains or
 * loses words. */
static bool is_reworded(struct st_str a, struct st_str b)
{
    struct st_word_set first = st_word_set_of(a, ST_STR(""));
    struct st_word_set second = st_word_set_of(b, ST_STR(""));
    size_t shorter = first.count < second.count ? first.count : second.count;
    return shorter > 1 && st_word_set_shared(&first, &second) == shorter;
}

/* --- partners --------------------------------------------------------------------------------- */

static bool is_single(const struct st_match_task *t)
{
    return t != NULL && t->partner == 0 && !t->stays_single;
}

static bool can_compare_titles(struct st_match_lists lists)
{
    size_t old_count = 0, new_count = 0;
    for (size_t i = 0; i < lists.old_count; i++)
        old_count += lists.old[i].partner == 0;
    for (size_t i = 0; i < lists.new_count; i++)
        new_count += lists.new[i].partner == 0;
    return old_count * new_count <= ST_MATCH_PAIRS_MAX;
}

/* The indexes of the new tasks without a partner. The caller frees the list. NULL: out of memory. */
static size_t *list_new_singles(struct st_match_lists lists, size_t *count)
{
    size_t *singles = calloc(lists.new_count + 1, sizeof *singles);
    bool is_wanted = singles != NULL && can_compare_titles(lists);
    *count = 0;
    for (size_t i = 0; i < lists.new_count && is_wanted; i++)
        if (lists.new[i].partner == 0)
            singles[(*count)++] = i;
    return singles;
}

static bool asks_for_more(const struct task_matching *x, const struct st_match_task *old,
                          const struct st_match_task *new)
{
    struct task_lines rest = lines_of(new);
    if (st_hash_but_ticks(new->text) == old->base_text ||
        st_text_wording(new->text) == st_text_wording(old->text))
        rest.text.n = 0;
    if (st_hash_but_ticks(new->title) == old->base_title ||
        have_same_words(old->title, new->title) || (x->lists.by_model && new->text.n > 0))
        rest.title.n = 0;

    for (struct st_str line; next_line(&rest, &line);)
        if (!had_line(x, old, line))
            return true;
    return false;
}

static void pair(struct st_match_lists lists, struct st_match_task *old, struct st_match_task *new)
{
    if (!is_single(old) || !is_single(new))
        return;

    old->partner = (size_t)(new - lists.new) + 1;
    new->partner = (size_t)(old - lists.old) + 1;
}

static void join(const struct task_matching *x, struct st_match_task *old,
                 struct st_match_task *new)
{
    if (!old->is_frozen || !asks_for_more(x, old, new))
        pair(x->lists, old, new);
}

/* --- equal tasks ------------------------------------------------------------------------------ */

enum equality { TITLE_AND_HOME, WORDING_AND_HOME, WORDING, NUMBER };

/* Equal for two tasks that agree in this way; 0: the task cannot. A model's task is its text. */
static uint64_t mark_of(struct st_match_lists lists, const struct st_match_task *t, bool is_old,
                        enum equality equality)
{
    if (equality == NUMBER)
        return st_text_wording(st_step_number(t->title));

    uint64_t mark;
    if (lists.by_model)
        mark = is_old ? t->base_text_wording : st_text_wording(t->text);
    else if (equality == TITLE_AND_HOME)
        mark = is_old ? t->base_title : st_hash_but_ticks(t->title);
    else
        mark = is_old ? t->base_title_wording : st_title_wording(t->title);
    return mark == 0 || equality == WORDING ? mark : 31 * mark + st_title_wording(t->home);
}

/* Any two of three signs are enough. A frozen task takes no new text, so a mistake would leave a step undone. */
static bool may_trust_number(const struct st_match_task *old, const struct st_match_task *new)
{
    int signs =
        new->is_keyed_by_number + !old->is_frozen + st_titles_resemble(old->title, new->title);
    return signs >= 2;
}

/* Several equal tasks are paired in their order. False: out of memory. */
static bool pair_equals(struct st_match_lists lists, enum equality equality, bool as_last_resort)
{
    struct st_map firsts = {0}; /* in the scope of a mark: the first new task with it, from 1 */
    size_t *next = calloc(lists.new_count + 1, sizeof *next);
    if (next == NULL)
        return false;

    for (size_t i = lists.new_count; i > 0; i--) {
        const struct st_match_task *new = &lists.new[i - 1];
        uint64_t mark = is_single(new) ? mark_of(lists, new, false, equality) : 0;
        if (mark != 0) {
            next[i] = st_map_get(&firsts, mark, ST_STR("mark"));
            *st_map_at(&firsts, mark, ST_STR("mark")) = i;
        }
    }

    for (struct st_match_task *old = lists.old; old < lists.old + lists.old_count; old++) {
        if (!is_single(old) || old->is_last_resort != as_last_resort)
            continue;

        uint64_t mark = mark_of(lists, old, true, equality);
        size_t number = st_map_get(&firsts, mark, ST_STR("mark"));
        if (number == 0)
            continue;

        struct st_match_task *new = &lists.new[number - 1];
        if (equality == NUMBER && !may_trust_number(old, new))
            continue;

        pair(lists, old, new);
        *st_map_at(&firsts, mark, ST_STR("mark")) = next[number];
    }

    free(next);
    return st_map_release(&firsts);
}

/* The tasks of a model's earlier splits are cancelled, and only lines can bring those back. */
static bool pair_by_wording(struct st_match_lists lists)
{
    bool has_memory = true;
    for (enum equality e = TITLE_AND_HOME; e <= WORDING; e++) {
        for (size_t i = 0; i < lists.old_count && e == WORDING; i++)
            if (lists.old[i].keyed != 0)
                pair(lists, &lists.old[i], &lists.new[lists.old[i].keyed - 1]);

        has_memory &= pair_equals(lists, e, false);
        has_memory &= lists.by_model || pair_equals(lists, e, true);
    }
    return has_memory;
}

/* --- similar tasks ---------------------------------------------------------------------------- */

/* A hash is the scope of one of these keys. */
#define KEY_OF_TITLE ST_STR("title")
#define KEY_OF_TEXT  ST_STR("text")

static struct st_map map_hashes(struct st_match_lists lists)
{
    struct st_map hashes = {0};
    for (size_t i = 0; i < lists.new_count; i++) {
        const struct st_match_task *new = &lists.new[i];
        if (is_single(new))
            note_owner(&hashes, st_hash_but_ticks(new->title), KEY_OF_TITLE, i);
        if (is_single(new) && new->text.n > 0 && lists.by_model)
            note_owner(&hashes, st_hash_but_ticks(new->text), KEY_OF_TEXT, i);
    }
    return hashes;
}

static void join_by_hash(const struct task_matching *x, const struct st_map *hashes,
                         struct st_match_task *old, struct st_str key, uint64_t hash)
{
    size_t number = st_map_get(hashes, hash, key);
    if (number != 0 && number != SEVERAL)
        join(x, old, &x->lists.new[number - 1]);
}

/* `shared` has a zero for each new task, and gets that back. */
static void join_by_lines(const struct task_matching *x, struct st_match_task *old, size_t *shared)
{
    struct st_match_task *best = NULL;
    size_t best_size = 0;
    struct st_str line;
    for (struct task_lines rest = lines_of(old); next_line(&rest, &line);) {
        struct st_match_task *new = owner_of(x, line);
        size_t size = is_single(new) ? (shared[new - x->lists.new] += line.n) : 0;
        if (size > best_size) {
            best = new;
            best_size = size;
        }
    }

    for (struct task_lines rest = lines_of(old); next_line(&rest, &line);)
        if (owner_of(x, line) != NULL)
            shared[owner_of(x, line) - x->lists.new] = 0;

    if (best == NULL)
        return;

    /* A model also splits and joins tasks, so it may leave one of the two with little of the other. */
    bool is_same = 2 * best_size > size_of(old) && 2 * best_size > size_of(best);
    bool is_regrouped = 3 * best_size > size_of(old) || 3 * best_size > size_of(best);
    if (x->lists.by_model ? is_regrouped : is_same)
        join(x, old, best);
}

static void join_by_words(const struct task_matching *x, struct st_match_task *old,
                          const size_t *singles, size_t single_count)
{
    struct st_match_task *found = NULL;
    size_t found_count = 0;
    for (size_t i = 0; i < single_count; i++) {
        struct st_match_task *new = &x->lists.new[singles[i]];
        if (is_single(new) && is_reworded(old->title, new->title)) {
            found = new;
            found_count++;
        }
    }

    if (found_count == 1)
        join(x, old, found);
}

/* From the surest sign to the weakest. */
enum sign { BY_TEXT, BY_TITLE, BY_LINES, BY_WORDS, SIGNS };

static bool match_all(const struct task_matching *x, bool as_last_resort)
{
    struct st_map hashes = map_hashes(x->lists);
    size_t *shared = calloc(x->lists.new_count + 1, sizeof *shared);
    size_t *singles = NULL;
    size_t single_count = 0;

    for (enum sign sign = 0; sign < SIGNS && shared != NULL; sign++) {
        if (sign == BY_WORDS)
            singles = list_new_singles(x->lists, &single_count);

        for (size_t i = 0; i < x->lists.old_count; i++) {
            struct st_match_task *old = &x->lists.old[i];
            if (!is_single(old) || old->is_last_resort != as_last_resort)
                continue;

            if (sign == BY_TEXT) {
                join_by_hash(x, &hashes, old, KEY_OF_TEXT, old->base_text);
            } else if (sign == BY_TITLE) {
                join_by_hash(x, &hashes, old, KEY_OF_TITLE, old->base_title);
                join_by_hash(x, &hashes, old, KEY_OF_TITLE, st_hash_but_ticks(old->title));
            } else if (sign == BY_LINES) {
                join_by_lines(x, old, shared);
            } else {
                join_by_words(x, old, singles, single_count);
            }
        }
    }

    bool has_memory = singles != NULL;
    free(singles);
    free(shared);
    return st_map_release(&hashes) && has_memory;
}

/* --- sections --------------------------------------------------------------------------------- */

/* Of a home: it has lost a task, it has gained one, the new plan has it, it had unfinished work. */
enum { HOME_LOSES = 1, HOME_GAINS = 2, HOME_STAYS = 4, HOME_UNFINISHED = 8 };

/* The next feature may take the place of a finished one, and end with the same "Write tests". If a heading has
 * merely changed, the tasks below it have not. */
static bool part_replaced_homes(struct st_match_lists lists)
{
    struct st_map homes = {0};
    for (const struct st_match_task *t = lists.new; t < lists.new + lists.new_count; t++)
        *st_map_at(&homes, 0, t->home) |= HOME_STAYS | (t->partner == 0 ? HOME_GAINS : 0);
    for (const struct st_match_task *t = lists.old; t < lists.old + lists.old_count; t++) {
        *st_map_at(&homes, 0, t->home) |= t->partner == 0 ? HOME_LOSES : 0;
        *st_map_at(&homes, 0, t->home) |= t->is_done || t->is_last_resort ? 0 : HOME_UNFINISHED;
    }

    for (struct st_match_task *old = lists.old; old < lists.old + lists.old_count; old++) {
        if (old->partner == 0 || !old->is_done)
            continue;

        struct st_match_task *new = &lists.new[old->partner - 1];
        bool is_gone = old->home.n > 0 && st_map_get(&homes, 0, old->home) == HOME_LOSES;
        bool is_other = new->home.n > 0 && (st_map_get(&homes, 0, new->home) & HOME_GAINS) != 0 &&
                        !st_titles_resemble(old->home, new->home);
        if (is_gone && is_other && !new->is_done && !new->stays_single)
            old->partner = new->partner = 0;
    }
    return st_map_release(&homes);
}

bool st_tasks_match(struct st_match_lists lists)
{
    struct task_matching x = begin_matching(lists);
    bool has_memory = pair_by_wording(lists) && match_all(&x, false) && match_all(&x, true);
    if (has_memory && !lists.by_model)
        has_memory = pair_equals(lists, NUMBER, false);
    return end_matching(&x) && has_memory && part_replaced_homes(lists);
}

/* --- heirs ------------------------------------------------------------------------------------ */

/* A last resort has lost its lines to others meanwhile, so it gets them anew. */
static bool had_before(const struct task_matching *x, const struct st_match_task *new,
                       struct st_str line)
{
    const struct st_match_task *old = new->partner != 0 ? &x->lists.old[new->partner - 1] : NULL;
    return old != NULL && !old->is_last_resort && had_line(x, old, line);
}

bool st_tasks_find_heirs(struct st_match_lists lists, st_match_visitor *visit, void *arg)
{
    struct task_matching x = begin_matching(lists);
    size_t single_count;
    size_t *singles = list_new_singles(lists, &single_count);
    size_t *last_visitor = calloc(lists.new_count + 1, sizeof *last_visitor); /* from 1 */
    bool has_memory = singles != NULL && last_visitor != NULL;

    for (size_t i = 0; i < lists.old_count && has_memory; i++) {
        const struct st_match_task *old = &lists.old[i];
        bool has_heir = false;
        struct st_str line;
        for (struct task_lines rest = lines_of(old); next_line(&rest, &line);) {
            const struct st_match_task *new = owner_of(&x, line);
            if (new == NULL || had_before(&x, new, line))
                continue;

            size_t index = (size_t)(new - lists.new);
            if (new->partner != i + 1 && last_visitor[index] != i + 1)
                visit(arg, i, index);
            last_visitor[index] = i + 1;
            has_heir = true;
        }

        for (size_t k = 0; k < single_count && old->partner == 0 && !has_heir; k++)
            if (st_titles_resemble(old->title, lists.new[singles[k]].title))
                visit(arg, i, singles[k]);
    }

    free(singles);
    free(last_visitor);
    return end_matching(&x) && has_memory;
}
