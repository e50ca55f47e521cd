/* outline.c - see outline.h. */
#include "engine/markdown/outline.h"

#include "base/os/file_io.h"
#include "base/util/hash_map.h"
#include "engine/markdown/markdown.h"
#include "engine/merge/code_fences.h"

#include <stdlib.h>

/* --- reading ---------------------------------------------------------------------------------- */

static bool is_heading(const struct st_outline_piece *p)
{
    ST_ASSERT(p != NULL);
    return p->rank < ST_OUTLINE_PARAGRAPH;
}

/* `md` is what the piece's first line is in Markdown, or NULL. */
static size_t rank_of(struct st_str text, const struct st_md_line *md)
{
    size_t indentation = (size_t)(st_line_trim(text).p - text.p);
    if (md != NULL && md->kind == ST_MD_HEADING && md->depth == 0)
        return md->level;
    if (md != NULL && md->kind == ST_MD_TEXT && indentation == 0)
        return ST_OUTLINE_PARAGRAPH;
    return ST_OUTLINE_LINE + indentation;
}

static bool can_be_head(const struct st_outline_piece *head, const struct st_outline_piece *p)
{
    bool follows_empty_line = p->source.p != p->text.p;
    bool introduces = head->text.p[head->text.n - 1] == ':';
    if (head->rank == ST_OUTLINE_PARAGRAPH && follows_empty_line && !introduces)
        return false;
    return head->rank < p->rank;
}

const struct st_outline_piece *st_outline_head_after(const struct st_outline_piece *previous,
                                                     const struct st_outline_piece *p)
{
    const struct st_outline_piece *head = previous;
    while (head != NULL && !can_be_head(head, p))
        head = head->head;
    return head;
}

const struct st_outline_piece *st_outline_context(const struct st_outline_piece *p)
{
    bool is_below_title = p->head != NULL && p->head->rank == ST_OUTLINE_TITLE;
    return is_heading(p) && is_below_title ? NULL : p->head;
}

static uint64_t id_of(const struct st_outline_piece *p)
{
    return p != NULL ? p->id : 0;
}

static void add_piece(struct st_outline *o, struct st_outline_piece p)
{
    ST_ASSERT(o->list != NULL);
    p.head = st_outline_head_after(o->count > 0 ? &o->list[o->count - 1] : NULL, &p);
    if (p.head != NULL)
        p.heading = is_heading(p.head) ? p.head : p.head->heading;

    const uint64_t both[] = {id_of(st_outline_context(&p)), st_checksum(p.text.p, p.text.n)};
    p.id = st_checksum(both, sizeof both);
    o->list[o->count++] = p;
}

struct st_outline st_outline_of(struct st_str text, bool is_prose)
{
    ST_AUTO(st_md_release) struct st_md md = {0};
    struct st_outline o = {.end = text};
    if (is_prose && text.n > 0)
        st_md_read(&md, text, false);
    size_t cap = 0;
    if (md.failed || !st_grow(&o.list, &cap, st_line_count(text) + 1, sizeof *o.list))
        return (struct st_outline){0};

    struct st_outline_piece p = {0};
    size_t at = 0, count;
    for (; (count = st_piece_next(&text, &p.text)) > 0; p.line += count) {
        if (st_line_trim(p.text).n == 0)
            continue;
        while (at < md.count && md.lines[at].number <= p.line)
            at++;
        bool is_read = at < md.count && md.lines[at].number == p.line + 1;
        p.rank = rank_of(p.text, is_read ? &md.lines[at] : NULL);
        p.source = st_take_front(&o.end, o.end.n - text.n);
        add_piece(&o, p);
    }
    return o;
}

void st_outline_release(struct st_outline *o)
{
    free(o->list);
}

/* --- lines under another heading -------------------------------------------------------------- */

static size_t section_of(const struct st_outline_piece *p)
{
    return (size_t)id_of(p->heading);
}

static void add_headings(const struct st_outline_piece *heading, struct st_buf *out)
{
    if (heading == NULL)
        return;
    add_headings(st_outline_context(heading), out);
    st_buf_add_line(out, heading->text);

    bool is_underlined = !st_text_starts(st_line_trim(heading->text), "#");
    if (is_underlined)
        st_buf_add_line(out, heading->rank == ST_OUTLINE_TITLE ? ST_STR("===") : ST_STR("---"));
}

/* Rules and the underlines of headings mean the same everywhere. */
static bool is_content(const struct st_outline_piece *p)
{
    return !is_heading(p) && st_text_trim(p->text, "-=*_ ").n > 0;
}

/* Counts each line in its section. */
static void count_content(const struct st_outline *o, struct st_map *counts)
{
    counts->failed = counts->failed || o->list == NULL;
    for (size_t i = 0; i < o->count; i++)
        if (is_content(&o->list[i]))
            ++*st_map_at(counts, section_of(&o->list[i]), o->list[i].text);
}

/* The heading under which a line after this piece stands. */
static const struct st_outline_piece *heading_after(const struct st_outline_piece *p)
{
    return is_heading(p) ? p : p->heading;
}

void st_outline_move(struct st_str text, struct st_str from, struct st_str to, struct st_buf *out)
{
    ST_AUTO(st_outline_release) struct st_outline all = st_outline_of(text, true);
    ST_AUTO(st_outline_release) struct st_outline source = st_outline_of(from, true);
    ST_AUTO(st_outline_release) struct st_outline target = st_outline_of(to, true);
    ST_AUTO(st_buf_release) struct st_buf kept = st_buf_new(), moved = st_buf_new();
    const struct st_outline_piece *heading =
        target.count > 0 ? heading_after(&target.list[target.count - 1]) : NULL;
    struct st_map wanted = {0};
    count_content(&source, &wanted);

    size_t section_end = 0;
    for (size_t i = 0; i < all.count; i++) {
        const struct st_outline_piece *p = &all.list[i];
        bool is_there = id_of(p->heading) == id_of(heading);
        bool moves = !is_there && st_map_get(&wanted, section_of(p), p->text) > 0;
        st_buf_add_str(moves ? &moved : &kept, p->source);
        if (id_of(heading_after(p)) == id_of(heading))
            section_end = kept.n;
    }

    bool lacks_section = heading != NULL && section_end == 0 && moved.n > 0;
    if (lacks_section) {
        st_buf_add_char(&kept, '\n');
        add_headings(heading, &kept);
        section_end = kept.n;
    }
    struct st_str rest = st_buf_str(&kept);
    st_buf_add_str(out, st_take_front(&rest, section_end));
    st_buf_add_str(out, st_buf_str(&moved));
    st_buf_add_str(out, rest);
    st_buf_add_str(out, all.end);

    bool is_read = st_map_release(&wanted) && all.list != NULL && target.list != NULL;
    out->failed = out->failed || !is_read || kept.failed || moved.failed;
}
