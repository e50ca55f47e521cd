/*
 * clean_merge.c - see clean_merge.h.
 *
 * Git merges two changes if an unchanged line lies between them. But where lines repeat, two diff
 * programs may place a change differently. So only an *anchor* separates changes here: an unchanged
 * line that each text has exactly once.
 */
#include "engine/entries/clean_merge.h"

#include "base/util/hash_map.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

struct anchor_walk {
    struct st_str rest[ST_TEXT_COUNT];
    size_t taken[ST_TEXT_COUNT];  /* lines */
    size_t *match[ST_TEXT_COUNT]; /* of a side: where it has each line of the base */
    struct st_map counts;         /* of each line, in the scope of its text */
};

static bool is_anchor(const struct anchor_walk *walk, struct st_str line, size_t index)
{
    for (size_t text = 0; text < ST_TEXT_COUNT; text++)
        if (st_map_get(&walk->counts, text, line) != 1)
            return false;
    return walk->match[ST_A][index] != ST_NO_LINE && walk->match[ST_B][index] != ST_NO_LINE;
}

/* Takes the lines up to the one with this index, and that one. */
static struct st_str take_through(struct anchor_walk *walk, size_t text, size_t index)
{
    struct st_str before = walk->rest[text];
    for (; walk->taken[text] <= index; walk->taken[text]++)
        (void)st_take_until(&walk->rest[text], '\n');
    return (struct st_str){before.p, before.n - walk->rest[text].n};
}

static bool merge_part(const struct st_str part[ST_TEXT_COUNT], struct st_buf *out)
{
    bool a_is_unchanged = st_str_equal(part[ST_A], part[ST_BASE]);
    st_buf_add_str(out, a_is_unchanged ? part[ST_B] : part[ST_A]);
    return a_is_unchanged || st_str_equal(part[ST_B], part[ST_BASE]) ||
           st_str_equal(part[ST_A], part[ST_B]);
}

static bool merge_parts(struct anchor_walk *walk, struct st_buf *out)
{
    struct st_str base = walk->rest[ST_BASE];
    for (size_t index = 0; base.n > 0; index++) {
        if (!is_anchor(walk, st_take_until(&base, '\n'), index))
            continue;

        const struct st_str part[] = {take_through(walk, ST_BASE, index),
                                      take_through(walk, ST_A, walk->match[ST_A][index]),
                                      take_through(walk, ST_B, walk->match[ST_B][index])};
        if (!merge_part(part, out))
            return false;
    }
    return merge_part(walk->rest, out);
}

bool st_merge_cleanly(const struct st_str texts[ST_TEXT_COUNT], struct st_buf *out)
{
    struct anchor_walk walk = {0};
    for (size_t text = 0; text < ST_TEXT_COUNT; text++) {
        walk.rest[text] = texts[text];
        for (struct st_str rest = texts[text]; rest.n > 0;)
            ++*st_map_at(&walk.counts, text, st_take_until(&rest, '\n'));
    }

    bool has_memory = st_lines_match(texts[ST_BASE], texts[ST_A], &walk.match[ST_A]) == ST_OK &&
                      st_lines_match(texts[ST_BASE], texts[ST_B], &walk.match[ST_B]) == ST_OK;
    bool is_clean = has_memory && merge_parts(&walk, out);
    free(walk.match[ST_A]);
    free(walk.match[ST_B]);
    out->failed |= !st_map_release(&walk.counts) || !has_memory;
    return is_clean;
}
