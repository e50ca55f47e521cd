/*
 * adopted_board.c - an adopted HEARTBEAT.md: a heartbeat view whose agents go on writing
 * `- NAME: STATUS` anywhere in the file.
 *
 * Each such line outside the block sets that status, and leaves the text. If the file has no block,
 * one goes where the first of them stood. All other text stays.
 */
#include "api/files/views/adopted_board.h"

#include "api/files/views/view_task_edits.h"
#include "api/files/views/views.h"
#include "engine/markdown/view_reading.h"

/* Text from a web page has a no-break space behind its bullet, and is no item to Markdown. */
#define PASTED_BULLET "-\xc2\xa0"

struct gathering {
    strata *s;
    const char *path;
    bool is_adopted_now;
    struct st_str unread; /* the part of the text that is not yet in `rest` */
    struct st_buf *rest;
    struct st_blocks *blocks; /* in `rest` followed by `unread` */
    struct st_md md;
    size_t other_items;     /* that are no statuses */
    struct st_map names;    /* those of the lines so far */
    struct st_buf statuses; /* of struct status_line */
    struct st_file_ops ops;
};

struct status_line {
    struct st_str agent, status;
};

static void gathering_release(struct gathering *g)
{
    st_md_release(&g->md);
    st_map_release(&g->names);
    st_buf_release(&g->statuses);
    st_file_ops_release(&g->ops);
}

/* --- finding ---------------------------------------------------------------------------------- */

/* To Markdown, a line without indentation continues the item above it. But it is a remark. */
static size_t item_end(const struct st_md *md, size_t first)
{
    size_t paragraph_end = st_md_paragraph_end(md, first);
    size_t end = first + 1;
    while (end < paragraph_end && md->lines[end].text.p != md->lines[end].source.p)
        end++;
    return end;
}

/* False if the item is no status. Its name may be bold or code. */
static bool parse_status(struct st_str item, struct status_line *out)
{
    st_take_text(&item, PASTED_BULLET);
    out->agent = st_text_trim(st_md_trim(st_take_until(&item, ':')), "*`");
    st_take_text(&item, "**");
    out->status = st_md_trim(item);

    bool is_set_off = out->status.p != item.p; /* unlike in "https://..." or "10:30" */
    return is_set_off && st_agent_check(out->agent) == ST_OK &&
           st_status_check(out->status) == ST_OK;
}

static bool is_in_block(const struct gathering *g, const char *line)
{
    size_t at = g->rest->n + (size_t)(line - g->unread.p);
    for (size_t i = 0; i < g->blocks->count; i++)
        if (at >= g->blocks->pieces[i].start && at < g->blocks->pieces[i].end)
            return true;
    return false;
}

static void cut_item(struct gathering *g, struct st_str item)
{
    size_t start = (size_t)(item.p - g->unread.p);
    size_t size_from_item = g->unread.n - start;
    st_buf_add(g->rest, g->unread.p, start);
    g->unread = st_text_from(g->unread, start + item.n);
    (void)st_take_until(&g->unread, '\n');

    size_t at = g->rest->n, size = size_from_item - g->unread.n;
    for (size_t i = 0; i < g->blocks->count; i++) {
        struct st_block_piece *piece = &g->blocks->pieces[i];
        if (piece->start >= at + size) {
            piece->start -= size;
            piece->end -= size;
        }
    }
    if (g->blocks->count == 0)
        g->blocks->pieces[g->blocks->count++] = (struct st_block_piece){.start = at, .end = at};
}

static void cut_statuses(struct gathering *g)
{
    for (size_t i = 0; i < g->md.count; i++) {
        const struct st_md_line *first = &g->md.lines[i];
        bool is_text = first->kind == ST_MD_TEXT || first->kind == ST_MD_MORE;
        bool is_pasted_item = is_text && st_text_starts(first->source, PASTED_BULLET);
        if ((first->kind != ST_MD_ITEM && !is_pasted_item) || first->depth > 1)
            continue;
        size_t end = item_end(&g->md, i);
        if (is_in_block(g, first->source.p) || is_in_block(g, g->md.lines[end - 1].source.p))
            continue;

        struct status_line line;
        if (parse_status(st_md_unwrapped(&g->md, i, end), &line)) {
            cut_item(g, st_md_source(&g->md, i, end));
            st_buf_add(&g->statuses, &line, sizeof line);
        } else if (g->is_adopted_now && g->other_items++ < ST_EDITS_NAMED_MAX) {
            st_lib_notice(g->s, "%s, line %u stays text: it is not `- NAME: STATUS`", g->path,
                          first->number);
        }
    }
    st_buf_add_str(g->rest, g->unread);
}

/* --- recording -------------------------------------------------------------------------------- */

/* Such a file has fields, as `- Status: idle` below a heading for each agent. */
static int refuse_repeated(const struct gathering *g, struct st_str name)
{
    st_lib_fail(g->s, ST_INVALID, "%s has several lines for `%.*s`", g->path, (int)name.n, name.p);
    return st_lib_hint(g->s, "nothing was changed; keep one `- NAME: STATUS` for each agent");
}

/* Within a read. Another replica may have adopted the same text long ago, so an adoption replaces no
 * status. An agent's further line differs from its first, not from the state, so it always counts. */
static int add_status(struct gathering *g, const struct status_line *line)
{
    bool is_repeated = ++*st_map_at(&g->names, 0, line->agent) > 1;
    if (is_repeated && g->is_adopted_now)
        return refuse_repeated(g, line->agent);
    if (is_repeated) {
        struct st_op op = {.kind = ST_OP_BEAT, .value = line->status};
        bool added = st_file_ops_add(&g->ops, line->agent, &op, NULL, 0);
        return added ? STRATA_OK : st_lib_no_memory(g->s);
    }

    struct st_view_source source = st_view_source(g->s, "");
    enum st_code code =
        st_board_set(&source, line->agent, line->status, g->is_adopted_now, &g->ops);
    return code == ST_OK ? STRATA_OK : st_lib_index_fault(g->s, code);
}

static int record_statuses(struct gathering *g, size_t count)
{
    const struct status_line *lines = (const void *)g->statuses.p;
    int code = st_lib_begin(g->s);
    if (code != STRATA_OK)
        return code;
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        code = add_status(g, &lines[i]);
    st_lib_end(g->s);

    size_t refused = 0;
    if (code == STRATA_OK)
        code = st_files_record(g->s, g->path, &g->ops, &refused);
    if (code == STRATA_OK)
        g->s->files->result.taken_in += g->ops.count - refused;
    return code;
}

int st_adopted_board_gather(strata *s, const char *path, struct st_str text,
                            struct st_blocks *blocks, struct st_buf *rest,
                            strata_adoption *adoption)
{
    ST_AUTO(gathering_release) struct gathering g = {.s = s, .path = path, .unread = text};
    g.is_adopted_now = adoption != NULL;
    g.rest = rest;
    g.blocks = blocks;
    g.statuses = st_buf_new();

    st_md_read(&g.md, text, true);
    cut_statuses(&g);
    if (g.md.failed || g.statuses.failed || rest->failed)
        return st_lib_no_memory(s);

    /* Among instructions, an item such as `- Email: check the inbox` is one of them. */
    size_t count = g.statuses.n / sizeof(struct status_line);
    bool is_instructions = count > 0 && g.other_items > count;
    if (g.is_adopted_now && (blocks->count == 0 || is_instructions)) {
        st_lib_fail(s, ST_INVALID, "%s is not a list of `- NAME: STATUS` lines", path);
        return st_lib_hint(
            s, "nothing was changed; use: strata view add heartbeat --file AGENTS-STATUS.md");
    }

    int code = count > 0 ? record_statuses(&g, count) : STRATA_OK;
    if (adoption != NULL) {
        adoption->added = g.ops.count;
        adoption->known = count - g.ops.count;
    }
    return code;
}
