/*
 * reverting.c - brings one file, or those of a directory, back to an earlier time.
 *
 * It never deletes: a file that did not exist at that time stays as it is.
 */
#include "api/facts/facts.h"
#include "api/files/commands/tracking.h"
#include "api/files/list/followed_links.h"
#include "api/files/recording/content.h"
#include "api/files/recording/going_back.h"
#include "api/files/recording/presence_write.h"
#include "api/files/removals/removal_review.h"
#include "api/files/rules/candidates.h"
#include "api/files/saves/drafts.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/versions/past_texts.h"
#include "api/files/versions/presence.h"
#include "api/files/views/views.h"

/* --- one file --------------------------------------------------------------------------------- */

static int record_revert(strata *s, struct st_file_entry *e, uint64_t as_of_ms, bool *changed)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    ST_AUTO(st_past_text_release) struct st_past_text then = {0};
    int code = st_tracked_read_as_of(&t, as_of_ms, &then);
    if (code != STRATA_OK)
        return code;

    st_tracked_collect_past(&t, st_buf_str(&then.text), as_of_ms);
    *changed = t.ops.count > 0;
    return st_tracked_apply_past(&t);
}

int strata_file_revert(strata *s, const char *path, uint64_t as_of_ms, bool *changed)
{
    ST_ENTER(s);
    struct st_file_entry *e;
    *changed = false;
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;
    st_removals_are_ordered(s);
    code = st_tracked_entry(s, path, &e);
    if (code == STRATA_OK) /* an edit that is not recorded yet belongs in the history */
        code = st_document_update(s, e, ST_VIEW_DIRTY);
    if (code == STRATA_OK)
        code = record_revert(s, e, as_of_ms, changed);

    bool is_restored = false;
    if (code == STRATA_OK) {
        e->is_dropped = false;
        code = st_document_keep(s, e, &is_restored);
    }
    *changed = *changed || is_restored;
    if (code == STRATA_OK)
        code = st_document_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
    return st_files_end(s, code);
}

/* --- a directory ------------------------------------------------------------------------------ */

struct reverting {
    strata *s;
    const struct st_revert_request *request;
    size_t file_count; /* that this worktree tracks there */
};

/* What a file was at the time. */
struct past_file {
    bool existed;
    struct st_buf text;
};

static void past_file_release(struct past_file *past)
{
    st_buf_release(&past->text);
}

static enum st_code read_past_presence(struct st_tracked *t, uint64_t as_of_ms,
                                       struct st_file_presence *out)
{
    strata_attribute presence;
    enum st_code code =
        st_history_as_of(t->s, t->entity, ST_DOCUMENT_PRESENCE, as_of_ms, &presence);
    *out = (struct st_file_presence){.is_written = code == ST_OK && presence.count > 0};
    for (size_t i = 0; code == ST_OK && i < presence.count; i++) {
        struct st_str member = {presence.items[i].value, presence.items[i].value_size};
        st_file_presence_add(out, member, presence.items[i].time_ms);
    }
    return code;
}

static int read_past(struct st_tracked *t, uint64_t as_of_ms, struct past_file *out)
{
    struct st_file_presence presence = {0};
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;
    code = st_lib_end_with(t->s, read_past_presence(t, as_of_ms, &presence));

    /* No text is needed of a file that was deleted by then. */
    if (t->merge.is_dropped && t->presence.deleted_ms <= as_of_ms)
        return code;

    ST_AUTO(st_past_text_release) struct st_past_text then = {0};
    if (code == STRATA_OK)
        code = st_tracked_read_past(t, as_of_ms, &then);
    if (code != STRATA_OK)
        return code;

    bool was_created = then.has_edits || presence.is_written;
    out->existed = was_created && !st_document_is_deleted(&then.lines, &presence);
    st_buf_add_str(&out->text, st_buf_str(&then.text));
    return out->text.failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

/* Counts the lines that come back, and those that go. Lists the authors of the latter in `authors`. */
static bool compare_lines(const struct st_document *now, struct st_str then,
                          struct st_reverted_file *file, struct st_buf *authors)
{
    enum { LINES, AUTHORS };
    struct st_map seen = {0};
    for (struct st_str rest = then; rest.n > 0; file->lines_restored++)
        ++*st_map_at(&seen, LINES, st_take_until(&rest, '\n'));

    for (const struct st_span *span = now->spans; span < now->spans + now->span_count; span++) {
        const struct st_run *run = &now->runs[span->run];
        for (uint32_t k = 0; k < span->count; k++) {
            size_t *left = st_map_at(&seen, LINES, st_run_line(run, span->first + k));
            if (*left > 0) {
                --*left;
                file->lines_restored--;
                continue;
            }
            file->lines_replaced++;
            bool is_new_author = run->agent.n > 0 && ++*st_map_at(&seen, AUTHORS, run->agent) == 1;
            if (is_new_author)
                st_buf_printf(authors, "%.*s\n", (int)run->agent.n, run->agent.p);
        }
    }
    file->authors = st_buf_text(authors);
    return st_map_release(&seen) && !authors->failed;
}

/* Such a file is missing only here, so no record brings it back. */
static bool is_missing_here(const struct st_file_entry *e)
{
    return e != NULL && e->content == 0 && e->file.unfinished_ms == 0 && !st_entry_is_unshared(e);
}

/* The update after the revert writes all files but the missing ones. `e` may be NULL. */
static int put_back(struct st_tracked *t, struct st_file_entry *e)
{
    (void)st_files_draft_begin(t->s);
    int code = st_tracked_apply_past(t);
    uint64_t last_draft = st_files_draft_end(t->s);
    if (code != STRATA_OK || !is_missing_here(e))
        return code;

    code = st_files_push_drafts(t->s, last_draft);
    return code == STRATA_OK ? st_document_update(t->s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE) : code;
}

static int revert_file(struct reverting *r, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(r->s, path);
    ST_AUTO(past_file_release) struct past_file past = {.text = st_buf_new()};
    ST_AUTO(st_buf_release) struct st_buf authors = st_buf_new();
    int code = st_tracked_read(&t);
    if (code != STRATA_OK || t.presence.is_view || !st_tracked_was_created(&t))
        return code;

    r->file_count++;
    uint64_t as_of_ms = r->request->as_of_ms;
    if (r->request->only_deleted) {
        if (!st_tracked_is_deleted(&t) || t.presence.deleted_ms <= as_of_ms)
            return STRATA_OK;
        as_of_ms = 0; /* a deletion removes no line, and keeps the line endings */
        past.existed = true;
        st_document_text(&t.text, &past.text);
        code = t.merge.is_dropped ? st_tracked_refuse_dropped(&t) : STRATA_OK;
    } else {
        code = read_past(&t, as_of_ms, &past);
    }
    if (code == STRATA_NOT_FOUND)
        return r->request->visit(
            r->request->arg, &(struct st_reverted_file){path, ST_REVERT_DROPPED, .authors = ""});
    if (code != STRATA_OK)
        return code;

    struct st_file_entry *e = st_files_entry(r->s, path);
    bool is_absent = st_tracked_is_deleted(&t) || is_missing_here(e);
    struct st_reverted_file file = {.path = path, .change = ST_REVERT_KEPT, .authors = ""};
    if (!past.existed)
        return is_absent ? STRATA_OK : r->request->visit(r->request->arg, &file);

    const struct st_document none = {0};
    const struct st_document *replaced = st_tracked_is_deleted(&t) ? &none : &t.text;
    if (past.text.failed || !compare_lines(replaced, st_buf_str(&past.text), &file, &authors))
        return st_lib_no_memory(r->s);

    st_tracked_collect_past(&t, st_buf_str(&past.text), as_of_ms);
    if (!is_absent && t.ops.count == 0 && !t.failed)
        return STRATA_OK;

    if (!r->request->is_dry_run)
        code = put_back(&t, e);

    file.change = is_absent ? ST_REVERT_RESTORED : ST_REVERT_REPLACED;
    return code == STRATA_OK ? r->request->visit(r->request->arg, &file) : code;
}

static int find_files(strata *s, const char *where, struct st_path_candidates *out)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_tracked_paths_below(s, where, &paths));

    for (size_t at = 0; code == STRATA_OK && at < paths.n; at += strlen(paths.p + at) + 1)
        if (st_path_is_within(paths.p + at, where))
            st_path_candidates_add(out,
                                   (struct st_path_candidate){paths.p + at, .is_received = true});
    return code == STRATA_OK ? st_path_candidates_judge(s, out) : code;
}

static int revert_files(strata *s, const struct st_revert_request *request)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates files = {0};
    struct reverting r = {.s = s, .request = request};
    char where[ST_PATH_SIZE], linked[ST_PATH_SIZE];
    int code = st_files_relative_any(s, request->path, where);
    bool is_above_targets = code == STRATA_OK && !st_path_is_linked(s, where) &&
                            st_given_path_is_linked(s, request->path, linked);
    if (code == STRATA_OK)
        code = find_files(s, is_above_targets ? linked : where, &files);

    for (size_t i = 0; code == STRATA_OK && i < files.count; i++) {
        if (is_above_targets && st_followed_target(s, files.list[i].path) == NULL)
            continue; /* its project is not on this machine */

        if (st_path_candidate_is_tracked(s, &files.list[i]))
            code = revert_file(&r, files.list[i].path);
    }
    if (code != STRATA_OK || r.file_count > 0)
        return code;

    st_lib_fail(s, ST_NOT_FOUND, "no tracked file is or was at %s", where);
    return st_lib_hint(s, "`strata track` lists what is tracked; end a directory with a slash");
}

int st_files_revert(strata *s, const struct st_revert_request *request)
{
    ST_ENTER(s);
    int code = strata_files_update(s, 0, NULL); /* an unrecorded save belongs in the history */
    if (code == STRATA_OK)
        code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    st_removals_are_ordered(s);
    code = st_files_end(s, revert_files(s, request));
    return code == STRATA_OK ? strata_files_update(s, 0, NULL) : code;
}
