/* offer_answer.c - shows and merges the changes that a save has lacked, if a pending item offers them (arrivals.h). */
#include "api/files/commands/tracking.h"
#include "api/files/decision/line_likeness.h"
#include "api/files/removals/removal_review.h"
#include "api/files/saves/arrivals.h"
#include "api/files/saves/edits.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/versions/common_entries.h"
#include "api/files/versions/merge_sides.h"
#include "api/files/versions/stored_text.h"

/* An earlier guess may have merged a part of the changes, and that must not appear twice. */
static int merge_offer(struct st_tracked *t, struct st_offer offer, struct st_conflicts *conflicts,
                       struct st_buf *text, bool *lacks_version)
{
    ST_AUTO(st_buf_release) struct st_buf older = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf newer = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf base = st_buf_new();
    bool is_known;
    int code = st_tracked_read_recent_text(t, offer.older, &older, &is_known);
    if (code == STRATA_OK && is_known)
        code = st_tracked_read_recent_text(t, (struct st_recent_text){offer.newer_edits, 0}, &newer,
                                           &is_known);
    *lacks_version |= !is_known;
    if (code != STRATA_OK || !is_known)
        return code;

    struct st_merge_input input = {
        .format = st_format_of(t->entity),
        .texts = {st_buf_str(&older), st_buf_str(&newer), st_buf_str(text)}};
    input.unit = st_stored_merge_unit(t->e->path, t->e->is_whole, input.texts);
    st_base_with_common_entries(&input, &base);
    if (base.failed)
        return st_lib_no_memory(t->s);

    uint64_t replica = st_log_writer(&t->s->log).replica,
             now_ms = t->s->log.env->wall_ms(t->s->log.env->ctx);
    struct st_merge_side list[] = {
        {.author = {ST_STR("before the save"), replica, now_ms - 1}, .text = st_buf_str(&newer)},
        {.author = {st_str_of(t->author), replica, now_ms},
         .text = st_buf_str(text),
         .base = st_buf_str(&base)}};
    return st_tracked_merge_sides(t, list, conflicts, text);
}

/* Fills the empty `out` with the shared text as all offers would make it. Sets *lacks_version if it had to skip one. */
static int merge_offers(struct st_tracked *t, struct st_conflicts *conflicts, struct st_buf *out,
                        bool *lacks_version)
{
    struct st_arrivals all = st_arrivals_of(t->e);
    int code = st_tracked_read(t);
    if (code == STRATA_OK)
        st_document_text(&t->text, out);
    for (size_t i = 0; code == STRATA_OK && !out->failed && i < all.offer_count; i++)
        code = merge_offer(t, all.offers[i], conflicts, out, lacks_version);
    return out->failed ? st_lib_no_memory(t->s) : code;
}

int st_offer_lines(strata *s, const char *path, struct st_buf *out)
{
    struct st_file_entry *e = st_files_entry(s, path);
    if (e == NULL || e->kind != ST_ENTRY_FILE)
        return STRATA_OK;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new(), merged = st_buf_new();
    int code = merge_offers(&t, NULL, &merged, &(bool){false});
    if (code != STRATA_OK)
        return code;

    st_document_text(&t.text, &now);
    bool has_memory = st_lines_add_surplus(st_buf_str(&now), st_buf_str(&merged), "-", out) &&
                      st_lines_add_surplus(st_buf_str(&merged), st_buf_str(&now), "+", out);
    return has_memory && !now.failed ? STRATA_OK : st_lib_no_memory(s);
}

static int accept_offers(strata *s, struct st_file_entry *e)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    ST_AUTO(st_buf_release) struct st_buf merged = st_buf_new();
    int code = st_tracked_update(&t, ST_REQUEST_NONE);
    if (code != STRATA_OK)
        return code;
    if (e->file.guessed_ms == 0 || st_arrivals_of(e).offer_count == 0) {
        st_lib_fail(s, ST_NOT_FOUND, "no pending item offers changes for %s", e->path);
        return st_lib_hint(s, "`strata pending` lists such files");
    }

    if (e->file.held) {
        st_lib_fail(s, ST_CONFLICT, "%s is on hold, so it cannot get the offered changes", e->path);
        return st_lib_hint(s, "answer that item first; see: strata pending");
    }

    bool lacks_version = false;
    t.author = s->agent[0] != '\0' ? s->agent : s->files->agent;
    code = merge_offers(&t, &t.conflicts, &merged, &lacks_version);
    if (code == STRATA_OK)
        code =
            st_tracked_record_lines(&t, st_buf_str(&merged), ST_ACTION_RECORD, ST_BASE_CURRENT, 0);
    if (code != STRATA_OK)
        return code;

    if (!lacks_version) {
        e->file.has_new_guess = false;
        st_entry_answer_guess(s, e);
    }
    code = st_tracked_update(&t, ST_REQUEST_NONE);
    if (code != STRATA_OK || !lacks_version)
        return code;

    st_lib_fail(s, ST_NOT_FOUND,
                "%s lacks offered changes, because their versions were dropped or redacted",
                e->path);
    return st_lib_hint(s, "`strata pending --unseen` may still have the lines; `strata track` with "
                          "the file's name closes the item");
}

int st_offer_accept(strata *s, const char *given)
{
    ST_ENTER(s);
    struct st_file_entry *e;
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    st_removals_are_ordered(s);
    code = st_tracked_entry(s, given, &e);
    if (code == STRATA_OK)
        code = accept_offers(s, e);
    return st_files_end(s, code);
}
