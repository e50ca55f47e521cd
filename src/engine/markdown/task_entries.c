/*
 * task_entries.c - finds numbered entries, which are tasks because a status stands below them. See task_finder.h.
 *
 *   1) GAR-02: Sow the seeds
 *   - Status: TODO
 *   - Depends on: GAR-01
 *
 * To Markdown, these bullets are a list of their own. They get the depth that their author means, so that
 * all later steps read them like indented ones.
 */
#include "engine/markdown/task_finder.h"

#include <ctype.h>

/* An item with a number, and the lines below it. */
struct numbered_entry {
    size_t end;
    size_t margin; /* the first line that Markdown puts outside of the item; or `end` */
    bool has_status, has_known_status;
    bool has_nested_status; /* it is an item within this one, so it cannot be a heading's */
};

static bool is_top_level(const struct st_md_line *l)
{
    return l->depth == (l->kind == ST_MD_ITEM);
}

static bool is_numbered(const struct st_md_line *l)
{
    return l->kind == ST_MD_ITEM && l->depth == 1 &&
           isdigit((unsigned char)st_md_trim(l->source).p[0]);
}

/* Whether line `i`, which Markdown puts into no item, goes on with the entry that begins in line `first`. */
static bool continues_entry(const struct st_md *md, size_t first, size_t i)
{
    ST_ASSERT(first < i && i < md->count);
    const struct st_md_line *l = &md->lines[i];
    if (l->kind > ST_MD_MORE || is_numbered(l) || st_form_box(l) == ST_KNOWN_BOX ||
        st_form_has_marks(l))
        return false;

    struct st_str value;
    bool is_adjacent = l->number == md->lines[i - 1].number + 1;
    return is_adjacent || i == first + 1 || st_field_first(l, &value) != ST_FIELD_NONE;
}

static struct numbered_entry read_entry(const struct st_md *md, size_t first)
{
    struct numbered_entry e = {.end = first + 1, .margin = first + 1};
    for (; e.end < md->count; e.end++) {
        const struct st_md_line *l = &md->lines[e.end];
        if (is_top_level(l) && !continues_entry(md, first, e.end))
            break;
        if (!is_top_level(l) && e.margin == e.end)
            e.margin++;

        struct st_str status;
        uint32_t direct_depth = e.end < e.margin ? 2 : 1;
        if (l->depth <= direct_depth && st_field_status(l, &status)) {
            e.has_status = true;
            e.has_known_status |= st_word_known_state(status) != NULL;
            e.has_nested_status |= l->depth == 2;
        }
    }
    ST_ASSERT(first < e.margin && e.margin <= e.end && e.end <= md->count);
    return e;
}

/* Steps have numbers too. A single status behind them is that of their heading, and "Status: 404" is none.
 * But items that Strata has given a `seq` are no steps. */
static bool lists_entries(const struct st_md *md, size_t first, size_t end)
{
    size_t numbered_count = 0, status_count = 0;
    bool names_state = false, has_task = false;
    for (size_t i = first; i < end; i++) {
        if (!is_numbered(&md->lines[i]))
            continue;

        struct numbered_entry e = read_entry(md, i);
        bool is_rendered = st_text_find(md->lines[i].text, "[seq:") != NULL;
        numbered_count++;
        has_task |= is_rendered || e.has_nested_status;
        status_count += e.has_status;
        names_state |= e.has_known_status;
    }

    bool is_below_task =
        md->lines[first].kind == ST_MD_HEADING && st_heading_is_named_like_a_task(md, first);
    bool are_steps = is_below_task || (numbered_count > 1 && !has_task);
    return names_state && (status_count > 1 || !are_steps);
}

static void mark_entry(struct st_md *md, size_t first)
{
    struct numbered_entry e = read_entry(md, first);
    if (!e.has_status)
        return;

    md->lines[first].is_entry = true;
    for (size_t i = e.margin; i < e.end; i++) {
        md->lines[i].depth++;
        md->lines[i].lacks_indentation = true;
    }
}

void st_entries_find(struct st_md *md)
{
    for (size_t first = 0, end; first < md->count; first = end) {
        end = first + 1;
        while (end < md->count && md->lines[end].kind != ST_MD_HEADING)
            end++;
        if (!lists_entries(md, first, end))
            continue;

        for (size_t i = first; i < end; i++)
            if (is_numbered(&md->lines[i]))
                mark_entry(md, i);
    }
}
