/* tracked_sides.c - see tracked_sides.h. */
#include "api/files/merges/tracked_sides.h"

#include "base/util/hash_map.h"
#include "engine/eventual/merge_items.h"
#include "engine/markdown/outline.h"
#include "engine/merge/json_merge.h"
#include "engine/merge/json_parts.h"
#include "engine/merge/json_scan.h"

#include <stdlib.h>

/* An operator can answer this many conflicts of one merge. More become one, about the whole file. */
#define CONFLICTS_MAX 8

static void replace(struct st_buf *text, struct st_buf next)
{
    st_buf_release(text);
    *text = next;
}

struct st_buf st_sides_merge_lines(struct st_merge_sides sides, bool is_prose, bool *overlap)
{
    struct st_buf text = st_buf_new();
    st_buf_add_str(&text, sides.list[0].saved.text);
    for (size_t i = 1; !text.failed && i < sides.count; i++) {
        struct st_str base = sides.list[i].base, other = sides.list[i].saved.text;
        struct st_buf next = st_buf_new();
        if (st_outline_merge(base, st_buf_str(&text), other, is_prose, &next))
            *overlap = true;
        replace(&text, next);
    }
    return text;
}

bool st_sides_are_json(struct st_merge_sides sides)
{
    for (size_t i = 0; i < sides.count; i++)
        if (sides.list[i].saved.text.n == 0 || !st_json_valid(sides.list[i].saved.text))
            return false;
    return true;
}

static struct st_buf merge_preferring(struct st_merge_sides sides, size_t winner,
                                      struct st_buf *conflicts)
{
    struct st_buf text = st_buf_new();
    st_buf_add_str(&text, sides.list[0].saved.text);
    for (size_t i = 1; !text.failed && i < sides.count; i++) {
        const struct st_merge_side *side = &sides.list[i];
        enum st_lines_prefer prefer = i <= winner ? ST_PREFER_B : ST_PREFER_A;
        struct st_buf next = st_buf_new();
        st_json_merge(side->base, st_buf_str(&text), side->saved.text, prefer, &next, conflicts);
        replace(&text, next);
    }
    return text;
}

/* Two one-line texts can merge into a line that no edit can hold. Breaks it at its commas. */
static struct st_buf break_long_lines(struct st_str text)
{
    struct st_buf out = st_buf_new();
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        bool in_string = false;
        bool is_long = line.n > (size_t)ST_EDIT_SIZE_MAX;
        while (is_long && line.n > 1) {
            struct st_str next = st_take_front(&line, line.p[0] == '\\' ? 2 : 1);
            st_buf_add_str(&out, next);
            if (next.p[0] == '"')
                in_string = !in_string;
            if (next.p[0] == ',' && !in_string)
                st_buf_add_char(&out, '\n');
        }
        st_buf_add_str(&out, line);
        st_buf_add_char(&out, '\n');
    }
    return out;
}

struct st_buf st_sides_merge_json(struct st_merge_sides sides)
{
    ST_AUTO(st_buf_release) struct st_buf conflicts = st_buf_new();
    struct st_buf text = merge_preferring(sides, sides.count - 1, &conflicts);
    if (!text.failed)
        replace(&text, break_long_lines(st_buf_str(&text)));
    return text;
}

/* --- conflicts -------------------------------------------------------------------------------- */

struct listing {
    struct st_tracked *t;
    struct st_merge_sides sides;
    struct st_buf *merges;           /* for each side: the merge in which it wins */
    struct st_candidate *candidates; /* room for one of each side */
    struct st_arena arena;
    bool failed;
};

static struct st_str value_at(struct listing *l, struct st_str text, struct st_str pointer)
{
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_json_get(text, pointer, &value);
    const char *copy = st_arena_text(&l->arena, st_buf_str(&value));
    l->failed = l->failed || value.failed || copy == NULL;
    return st_str_of(copy);
}

/* A candidate comes from a merge, so it has the other sides' changes that do not conflict. */
static enum st_code list_conflict(struct listing *l, struct st_str pointer)
{
    size_t count = 0;
    for (size_t i = 0; i < l->sides.count; i++) {
        struct st_candidate c = l->sides.list[i].saved;
        struct st_str own = value_at(l, c.text, pointer);
        bool wins = i + 1 == l->sides.count;
        c.text = value_at(l, st_buf_str(&l->merges[i]), pointer);
        /* A long value is not stored again, so it has to be one that a save has. */
        if (c.text.n > ST_CANDIDATE_SIZE_MAX && !wins)
            c.text = own;

        size_t at = 0;
        while (at < count && !st_json_same(l->candidates[at].text, c.text))
            at++;
        bool is_new = at == count;
        if (is_new || st_json_same(own, c.text))
            l->candidates[at] = c;
        l->candidates[at].is_kept = wins;
        count += is_new;
    }
    if (l->failed)
        return ST_NO_MEMORY;
    return count > 1 ? st_merge_item_open(l->t, ST_ITEM_JSON, pointer, l->candidates, count)
                     : ST_OK;
}

static enum st_code list_each(struct listing *l, struct st_str conflicts)
{
    struct st_map pointers = {0};
    for (struct st_str pointer; st_line_next(&conflicts, &pointer);)
        *st_map_at(&pointers, 0, pointer) = 1;

    bool are_too_many = pointers.count > CONFLICTS_MAX;
    enum st_code code = are_too_many ? list_conflict(l, ST_STR("")) : ST_OK;
    for (size_t i = 0; code == ST_OK && !are_too_many && i < pointers.count; i++)
        code = list_conflict(l, pointers.list[i].text);
    return st_map_release(&pointers) ? code : ST_NO_MEMORY;
}

enum st_code st_sides_list_conflicts(struct st_tracked *t, struct st_merge_sides sides)
{
    ST_AUTO(st_buf_release) struct st_buf conflicts = st_buf_new();
    struct listing l = {.t = t, .sides = sides};
    l.merges = st_arena_take(&l.arena, sides.count * sizeof *l.merges);
    l.candidates = st_arena_take(&l.arena, sides.count * sizeof *l.candidates);
    l.failed = l.merges == NULL || l.candidates == NULL;

    size_t made = 0;
    for (; !l.failed && made < sides.count; made++) {
        l.merges[made] = merge_preferring(sides, made, &conflicts);
        l.failed = l.merges[made].failed || conflicts.failed;
    }
    enum st_code code = l.failed ? ST_NO_MEMORY : list_each(&l, st_buf_str(&conflicts));
    while (made-- > 0)
        st_buf_release(&l.merges[made]);
    st_arena_reset(&l.arena);
    return code;
}
