/*
 * view_missing.c - asks a person before an edit of a view removes many things.
 *
 * The question is a conflict between two values, "remove them" and "keep them". So it is listed,
 * exchanged and settled like any other. Its attribute names a rendering in <state>/views/missing.
 * That has the view's name, its subject, and the missing lines with their dots. So a later removal
 * supersedes only what the author of the edit was shown.
 */
#include "api/files/views/view_missing.h"

#include "api/files/recording/appending.h"
#include "api/files/recording/writers.h"
#include "engine/eventual/missing_lines.h"
#include "engine/markdown/view_renderings.h"

#include <stdio.h>

/* How much of the missing items the question quotes: a few pages. Bytes. */
#define QUOTE_SIZE_MAX 8192

struct st_pathname st_view_missing_directory(const strata *s)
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
    (void)st_view_presume_editor(s, path, &ops);
    return added ? st_files_write(s, &ops) : st_lib_no_memory(s);
}

int st_view_missing_ask(strata *s, const struct st_file_entry *e, const struct st_edits *edits)
{
    ST_AUTO(st_rendering_release) struct st_rendering lines = {.text = st_buf_new()};
    ST_AUTO(st_buf_release) struct st_buf quote = st_buf_new();
    const char *things = st_view_find(e->view.name)->things[edits->held_count > 1];
    char hash[ST_BLOCK_HASH_SIZE], attribute[80];
    struct st_fault fault;
    st_rendering_add_line(&lines, st_str_of(e->view.name));
    st_rendering_add_line(&lines, st_str_of(e->view.subject));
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
    if (st_kept_save(s->log.env, st_view_missing_directory(s).text, ST_MISSING_KEY, &lines,
                     &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    st_rendering_hash(ST_MISSING_KEY, st_buf_str(&lines.text), hash);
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
