/*
 * view_missing.c - asks a person before an edit of a view removes many things.
 *
 * The question is a conflict between two values, "remove them" and "keep them". So it is listed,
 * exchanged and settled like any other. Its attribute names a rendering in <state>/views/missing.
 * That has the view's name, its subject, and the missing lines with their dots. So a later removal
 * supersedes only what the author of the edit was shown.
 */
#include "api/files/files.h"

#include "engine/eventual/missing_lines.h"
#include "engine/markdown/view_renderings.h"

#include <stdio.h>

#define KEY "missing"
/* The lines of the rendering that name the view and the subject. */
#define HEAD_LINES 2
/* How much of the missing items the question quotes: a few pages. Bytes. */
#define QUOTE_SIZE_MAX 8192

static struct st_pathname directory(const strata *s)
{
    return st_path_in(s->log.dir, "views/missing");
}

static int record_question(strata *s, const char *path, const char *attribute, struct st_str quote)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    char entity[ST_NAME_SIZE_MAX + 1];
    snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", path);
    /* The first value supersedes an earlier question about the same lines. The second joins it. */
    struct st_op op = {.kind = ST_OP_SET,
                       .entity = st_str_of(entity),
                       .attribute = st_str_of(attribute),
                       .value = quote};
    bool added = st_file_ops_add(&ops, ST_STR(""), &op, NULL, 0);
    op.value = ST_STR(ST_MISSING_KEEP);
    op.has_at = true;
    added = added && st_file_ops_add(&ops, ST_STR(""), &op, NULL, 0);
    return added ? st_files_write(s, &ops) : st_lib_no_memory(s);
}

int st_view_missing_ask(strata *s, const struct st_file_entry *e, const struct st_edits *edits)
{
    ST_AUTO(st_rendering_release) struct st_rendering lines = {.text = st_buf_new()};
    ST_AUTO(st_buf_release) struct st_buf quote = st_buf_new();
    const char *things = st_view_find(e->name)->things[edits->held_count > 1];
    char hash[ST_BLOCK_HASH_SIZE], attribute[80];
    struct st_fault fault;
    st_rendering_add_line(&lines, st_str_of(e->name));
    st_rendering_add_line(&lines, st_str_of(e->subject));
    for (const struct st_edit *edit = edits->list; edit < edits->list + edits->count; edit++) {
        if (edit->held.n == 0)
            continue;
        for (size_t i = 0; i < edit->dot_count; i++)
            st_rendering_add_dot(&lines, edit->dots[i]);
        st_rendering_add_line(&lines, edit->before);
        st_buf_add_text(&quote, quote.n == 0 ? ST_MISSING_REMOVE ": " : "; ");
        st_buf_add_str(&quote, edit->held);
    }
    if (lines.failed || quote.failed)
        return st_lib_no_memory(s);
    if (st_kept_save(s->log.env, directory(s).text, KEY, &lines, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    st_rendering_hash(KEY, st_buf_str(&lines.text), hash);
    snprintf(attribute, sizeof attribute, "%zu %s, %s" STRATA_MISSING_MARK, edits->held_count,
             things, hash);
    int code =
        record_question(s, e->path, attribute, st_text_cut(st_buf_str(&quote), QUOTE_SIZE_MAX));
    if (code == STRATA_OK)
        st_lib_notice(s,
                      "%s: %zu %s went missing; Strata removed nothing, and an operator must "
                      "decide: `strata pending`",
                      e->path, edits->held_count, things);
    return code;
}

static int remove_lines(strata *s, const char *path, const struct st_rendering *lines)
{
    struct st_edits edits = {.base_known = true};
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    const char *name = st_arena_text(&ops.arena, st_rendering_line(lines, 0));
    const char *subject = st_arena_text(&ops.arena, st_rendering_line(lines, 1));
    size_t refused;
    edits.list = st_arena_take(&ops.arena, lines->line_count * sizeof *edits.list);
    if (name == NULL || subject == NULL || edits.list == NULL)
        return st_lib_no_memory(s);
    if (st_view_find(name) == NULL)
        return st_lib_fail(
            s, ST_VERSION,
            "the view %s needs a newer version of Strata; update Strata on this machine", name);
    for (size_t i = HEAD_LINES; i < lines->line_count; i++)
        edits.list[edits.count++] = (struct st_edit){
            .kind = ST_EDIT_REMOVED,
            .before = st_rendering_line(lines, i),
            .dots = lines->dots != NULL ? lines->dots + lines->lines[i].dot_first : NULL,
            .dot_count = lines->lines[i].dot_count,
        };
    int code = st_view_apply(s, st_view_find(name), subject, &edits, &ops);
    if (code == STRATA_OK)
        code = st_files_write(s, &ops);
    return code == STRATA_OK && ops.wish_count > 0 ? st_files_wishes(s, path, &ops, &refused)
                                                   : code;
}

int st_view_missing_settle(strata *s, const char *entity, const char *attribute,
                           struct st_str chosen)
{
    ST_AUTO(st_rendering_release) struct st_rendering lines = {0};
    char hash[ST_BLOCK_HASH_SIZE], path[ST_NAME_SIZE_MAX + 1];
    int end = 0;
    if (!st_text_starts(st_str_of(entity), ST_DOCUMENT_PREFIX) ||
        sscanf(attribute, "%*[^,], %16[0-9a-f]%n", hash, &end) != 1 ||
        strcmp(attribute + end, STRATA_MISSING_MARK) != 0 ||
        st_str_equal(chosen, ST_STR(ST_MISSING_KEEP)))
        return STRATA_OK;
    snprintf(path, sizeof path, "%s", entity + strlen(ST_DOCUMENT_PREFIX));
    if (!st_text_starts(chosen, ST_MISSING_REMOVE))
        return st_lib_fail(s, ST_INVALID,
                           "this pending item has two answers; choose one with --take");
    if (st_kept_load(directory(s).text, KEY, hash, &lines) != ST_OK ||
        lines.line_count < HEAD_LINES) {
        st_lib_fail(s, ST_INVALID, "this replica does not have the lines that were missing from %s",
                    path);
        return st_lib_hint(s, "resolve it on the replica where the file was edited");
    }
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, remove_lines(s, path, &lines)) : code;
}
