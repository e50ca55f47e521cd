/*
 * own_changes.c - whether Strata has all that distinguishes a view or a tracked file from a commit.
 *
 * Of a tracked file, Strata keeps the whole text. Of a file with views, other worktrees get only the lines that
 * show the state. The rest is the authors' prose, and only Git can bring them that. An edit of a view that Strata
 * refuses becomes prose too, or is put aside with a notice (st_files_put_aside()).
 */
#include "api/files/commands/own_changes.h"

#include "api/files/disk/replacing.h"
#include "api/files/saves/file_update.h"
#include "api/files/views/views.h"
#include "base/os/path_names.h"
#include "base/util/text_encoding.h"
#include "engine/markdown/queue_file.h"
#include "engine/markdown/view_renderings.h"

/* --- the prose of a file with views ----------------------------------------------------------- */

static bool is_view_in(strata *s, const struct st_file_entry *e, const char *path)
{
    return e->kind == ST_ENTRY_VIEW && st_path_same(s->files->root, e->path, path);
}

static bool is_adopted(const struct st_file_entry *e)
{
    return st_view_find(e->view.name) == &st_view_adopted_queue;
}

/* Strata puts empty lines around what it writes. */
static void add_line(struct st_buf *lines, struct st_str line)
{
    if (st_text_trim(line, " \t\r").n == 0)
        return;

    st_buf_add_line(lines, line);
}

static void cut_block(const struct st_file_entry *e, struct st_buf *text)
{
    const struct st_view *view = st_view_find(e->view.name);
    char key[ST_BLOCK_KEY_SIZE];
    struct st_blocks blocks;
    st_view_key(view, e->view.subject, key);
    st_blocks_find(st_buf_str(text), key, view->classify, &blocks);

    ST_AUTO(st_buf_release) struct st_buf whole = *text;
    *text = st_buf_new();
    st_block_cut(st_buf_str(&whole), &blocks, ST_STR(""), text);
    text->failed = text->failed || whole.failed;
}

static void add_prose_of_queue(struct st_str text, struct st_buf *prose)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file file = {0};
    if (st_queue_file_read_layout(text, &file) != ST_OK) {
        prose->failed = true;
        return;
    }

    /* The reader empties the lines of other views, so the text itself has to tell them. */
    struct st_str line;
    for (size_t i = 0; i < file.line_count && st_line_next(&text, &line); i++)
        if (file.lines[i].part == ST_PART_PROSE || file.lines[i].part == ST_PART_FOREIGN)
            add_line(prose, line);
}

static void add_prose(strata *s, const char *path, struct st_str bytes, struct st_buf *prose)
{
    ST_AUTO(st_buf_release) struct st_buf decoded = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_text_form form;
    st_buf_add_str(&text, st_text_decode(bytes, &form, &decoded));

    bool is_queue = false;
    for (size_t i = 0; i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        if (is_view_in(s, e, path) && is_adopted(e))
            is_queue = true;
        else if (is_view_in(s, e, path))
            cut_block(e, &text);
    }

    prose->failed = prose->failed || decoded.failed || text.failed;
    if (is_queue) {
        add_prose_of_queue(st_buf_str(&text), prose);
        return;
    }
    for (struct st_str rest = st_buf_str(&text), line; st_line_next(&rest, &line);)
        add_line(prose, line);
}

static bool has_same_prose(strata *s, const char *path, struct st_str a, struct st_str b)
{
    ST_AUTO(st_buf_release) struct st_buf of_a = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf of_b = st_buf_new();
    add_prose(s, path, a, &of_a);
    add_prose(s, path, b, &of_b);
    return !of_a.failed && !of_b.failed && st_str_equal(st_buf_str(&of_a), st_buf_str(&of_b));
}

/* A line of an adopted queue that Strata refuses stays there, and looks like a task. */
static bool has_new_refused_line(strata *s, const struct st_file_entry *e, struct st_str committed)
{
    ST_AUTO(st_queue_version_release) struct st_queue_version version = {0};
    char key[ST_BLOCK_KEY_SIZE];
    st_view_key(&st_view_adopted_queue, e->view.subject, key);
    if (st_kept_load(s->files->kept, key, e->view.rendering, &version.kept) != ST_OK ||
        st_queue_version_read_layout(&version) != ST_OK)
        return true;

    struct st_map old = {0};
    for (struct st_str line; st_line_next(&committed, &line);)
        *st_map_at(&old, 0, st_text_trim(line, "\r")) = true;

    bool is_found = false;
    for (size_t i = 0; i < version.file.line_count && !is_found; i++) {
        const struct st_file_line *line = &version.file.lines[i];
        bool is_refused =
            line->task != 0 && version.file.tasks[line->task - 1].fate != ST_FATE_KNOWN;
        is_found = is_refused && line->text.n > 0 && !st_map_get(&old, 0, line->text);
    }
    return !st_map_release(&old) || is_found;
}

/* --- judging ---------------------------------------------------------------------------------- */

static bool read_file(strata *s, const char *path, struct st_buf *text)
{
    char full[ST_PATH_SIZE];
    return st_files_path(s, path, full) == STRATA_OK &&
           st_files_read(s, full, text, NULL) == STRATA_OK;
}

bool st_views_explain(strata *s, const char *path, struct st_str committed)
{
    for (size_t i = 0; i < s->files->registry.count; i++) {
        struct st_file_entry *e = &s->files->registry.list[i];
        if (!is_view_in(s, e, path))
            continue;

        if (st_view_update(s, e, ST_VIEW_DIRTY) != STRATA_OK)
            return false;
        if (is_adopted(e) && has_new_refused_line(s, e, committed))
            return false;
    }

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    return read_file(s, path, &text) && has_same_prose(s, path, st_buf_str(&text), committed);
}

/* The list notes a content only after its edit is recorded, or if the file is left as Git has put it. */
bool st_document_is_recorded(strata *s, struct st_file_entry *e)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (st_document_update(s, e, ST_VIEW_DIRTY) != STRATA_OK || e->file.held)
        return false;
    return read_file(s, e->path, &text) && st_checksum(text.p, text.n) == e->content;
}
