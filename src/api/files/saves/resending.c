/*
 * resending.c - replicas send each other what one of them has dropped, and needs after all. See dropping.h.
 *
 * A request is a member of the file's presence: "wanted DOT" for a save, or "wanted POINTER" for binary bytes.
 * Any replica that has the answer records it, and removes the request.
 */
#include "api/files/saves/resending.h"

#include "api/files/recording/content.h"
#include "api/files/recording/gate.h"
#include "api/files/recording/presence_write.h"
#include "api/files/saves/file_update.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/stored_bytes.h"
#include "engine/markdown/text_edit.h"

#include <stdio.h>

/* --- recording a merge ------------------------------------------------------------------------ */

static enum st_code name_latest_author(struct st_tracked *t)
{
    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    struct st_save_list heads = st_saves_heads(&h, st_saves_readable(&h, ST_ALL_SAVES));
    if (heads.count == 0)
        return h.code;

    struct st_author latest = st_save_author(heads.list[heads.count - 1]);
    t->save.merged_ms = latest.time_ms;
    t->save.merged_replica = latest.replica;
    snprintf(t->save.presumed_writer, sizeof t->save.presumed_writer, "%.*s", (int)latest.agent.n,
             latest.agent.p);
    return h.code;
}

int st_tracked_record_merge(struct st_tracked *t)
{
    int code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(t->s, name_latest_author(t));
    if (code != STRATA_OK)
        return code;

    /* A deletion names the lines that the merge edits replace. */
    if (st_tracked_is_deleted(t) && t->merge.lines.count > 0)
        st_tracked_collect_deletion(t, &t->text);
    t->save.flags = ST_SAVE_VERIFY;
    code = st_tracked_write(t);
    return code == STRATA_OK ? st_tracked_read(t) : code;
}

static int record_full_save(struct st_tracked *t, bool covers_all)
{
    /* The new lines may be twins of deleted ones. Then an overruled deletion would hold again, but only on some replicas. */
    if (!t->is_deleted)
        st_tracked_undo_deletions(t);

    int code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(t->s, st_file_merge_make_full(t, covers_all));
    return code == STRATA_OK ? st_tracked_record_merge(t) : code;
}

int st_tracked_give_up_unreadable(struct st_tracked *t)
{
    int code = record_full_save(t, true);
    return code == STRATA_OK ? st_tracked_update(t, ST_REQUEST_NONE) : code;
}

/* --- a deletion beside a recorded merge ------------------------------------------------------- */

/* Whether the file was deleted after so many edits, with the text that it has now. */
static bool was_deleted_alike(struct st_saves *h, uint64_t edits)
{
    const struct st_tracked *t = h->t;
    ST_AUTO(st_file_merge_release) struct st_file_merge merge = {0};
    ST_AUTO(st_document_release) struct st_document then = {0};
    st_saves_check(h, st_file_merge_compute(t, edits, &merge));
    st_saves_check(h, st_document_read(st_index_kv(t->s->index), st_str_of(t->entity), edits,
                                       st_alloc_libc(), &then));
    bool has_all_lines = !merge.is_full || !merge.has_merged;
    if (h->code != ST_OK || !has_all_lines || !st_document_is_deleted(&then, &t->presence))
        return false;

    struct st_buf old = st_buf_new(), new = st_buf_new();
    if (st_saves_check(h, st_edit_apply_merge(&then, &merge.lines)))
        st_document_text(&then, &old);
    st_document_text(&t->text, &new);
    return st_str_equal(st_saves_keep(h, &old), st_saves_keep(h, &new));
}

int st_tracked_uphold_deletion(struct st_tracked *t)
{
    bool is_returning =
        t->presence.deletion_count > 0 && !t->is_deleted && t->e->problem == ST_PROBLEM_NONE;
    if (!is_returning || t->merge.lacks_saves || t->e->scope != ST_SCOPE_DIRECTORY)
        return STRATA_OK;

    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    bool holds = false;
    for (size_t age = 0; !holds && st_saves_get(&h, age)->header.merged_ms != 0; age++)
        holds = was_deleted_alike(&h, h.list[age]->edits_before);
    code = st_lib_end_with(t->s, h.code);
    if (code != STRATA_OK || !holds)
        return code;

    /* All its lines are shared already, and a repeated deletion is no new removal. */
    struct st_dot first_removal = t->s->files->removals.first_record;
    t->is_screened = true;
    code = st_tracked_delete_version(t, t->now.edits);
    t->is_screened = false;
    t->s->files->removals.first_record = first_removal;
    return code == STRATA_OK ? st_tracked_read(t) : code;
}

/* --- requests --------------------------------------------------------------------------------- */

/* Each list has a line for each save or pointer. */
struct resending {
    struct st_buf wanted;   /* by any replica */
    struct st_buf lacking;  /* on this one */
    struct st_buf answered; /* after the full save, if one is needed */
    bool needs_full_save;
};

static void resending_release(struct resending *r)
{
    st_buf_release(&r->wanted);
    st_buf_release(&r->lacking);
    st_buf_release(&r->answered);
}

static bool has_line(const struct st_buf *list, struct st_str line)
{
    return st_text_lists(st_buf_str(list), '\n', line);
}

static enum st_code read_requests(struct st_tracked *t, struct st_buf *out)
{
    struct st_attribute members;
    enum st_code code = st_attribute_read(st_index_kv(t->s->index), st_str_of(t->entity),
                                          ST_STR(ST_DOCUMENT_PRESENCE), &t->s->read, &members);
    for (size_t i = 0; code == ST_OK && i < members.count; i++) {
        struct st_str what = members.items[i].value;
        if (st_take_text(&what, ST_PRESENCE_WANTED) && !has_line(out, what))
            st_buf_add_line(out, what);
    }
    return code;
}

/* --- saves ------------------------------------------------------------------------------------ */

enum wanted_save { SAVE_UNREADABLE, SAVE_RESENT, SAVE_TO_RESEND };

static enum wanted_save judge_request(struct st_saves *h, struct st_save_set readable,
                                      struct st_dot wanted)
{
    struct st_save_set resent = ST_NO_SAVES;
    for (size_t age = 0; st_saves_reach(h, age); age++) {
        const struct st_save *save = st_saves_get(h, age);
        bool is_wanted = st_dot_compare(save->dot, wanted) == 0;
        if (is_wanted && !st_set_has(readable, age))
            return SAVE_UNREADABLE;
        if (is_wanted)
            return st_set_has(resent, age) ? SAVE_RESENT : SAVE_TO_RESEND;
        if (st_set_has(readable, age) && (save->header.flags & ST_SAVE_FULL) != 0)
            resent = st_saves_union(h, resent, st_saves_ancestors(h, age));
    }
    return SAVE_TO_RESEND; /* a checkpoint has replaced it */
}

static enum st_code survey_saves(struct st_tracked *t, struct resending *r)
{
    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    st_saves_check(&h, read_requests(t, &r->wanted));
    struct st_save_set readable = st_saves_readable(&h, ST_ALL_SAVES);
    struct st_save_list tips = st_saves_tips(&h, ST_ALL_SAVES);
    for (size_t i = 0; i < tips.count; i++) {
        if (st_set_has(readable, tips.list[i]->age))
            continue;
        st_dot_add(&r->lacking, tips.list[i]->dot);
        st_buf_add_char(&r->lacking, '\n');
    }

    /* A full save would bring a deleted file back. */
    for (struct st_str rest = st_buf_str(&r->wanted); rest.n > 0 && !t->is_deleted;) {
        struct st_str what = st_take_until(&rest, '\n');
        struct st_dot dot;
        if (!st_dot_parse(what, &dot))
            continue;

        enum wanted_save verdict = judge_request(&h, readable, dot);
        r->needs_full_save |= verdict == SAVE_TO_RESEND;
        if (verdict != SAVE_UNREADABLE)
            st_buf_add_line(&r->answered, what);
    }
    return h.code;
}

/* --- binary bytes ----------------------------------------------------------------------------- */

/* A save reuses the bytes that its replica has. Another replica, or this one a moment later, may have dropped them. */
static int survey_pointer(struct st_tracked *t, struct st_str line, struct st_str file,
                          struct resending *r)
{
    struct st_pointer pointer;
    if (!st_pointer_parse_line(line, &pointer))
        return STRATA_OK;

    /* Whoever needs a full save may lack its bytes too. */
    if (st_pointer_has_bytes(t->s, pointer))
        return r->needs_full_save ? st_tracked_store_bytes_again(t, pointer, &(bool){false})
                                  : STRATA_OK;
    if (file.n == pointer.size && st_checksum(file.p, file.n) == pointer.checksum)
        return st_tracked_store_bytes(t, file);

    st_buf_add_line(&r->lacking, line);
    return STRATA_OK;
}

static int survey_bytes(struct st_tracked *t, struct st_str file, struct resending *r)
{
    const struct st_span *span = t->text.spans;
    if (t->text.span_count != 1 || t->is_deleted)
        return STRATA_OK;

    int code = survey_pointer(t, st_run_line(&t->text.runs[span->run], span->first), file, r);
    for (size_t i = 0; i < t->conflicts.count; i++) {
        const struct st_conflict *c = t->conflicts.list[i];
        for (size_t k = 0; code == STRATA_OK && k < c->version_count; k++) {
            struct st_str answer = c->versions[k].answer;
            code = survey_pointer(t, st_take_until(&answer, '\n'), file, r);
        }
    }
    return code;
}

static int resend_bytes(struct st_tracked *t, struct resending *r)
{
    int code = STRATA_OK;
    for (struct st_str rest = st_buf_str(&r->wanted); code == STRATA_OK && rest.n > 0;) {
        struct st_str what = st_take_until(&rest, '\n');
        struct st_pointer pointer;
        bool is_resent = false;
        if (st_pointer_parse_line(what, &pointer))
            code = st_tracked_store_bytes_again(t, pointer, &is_resent);
        if (is_resent)
            st_buf_add_line(&r->answered, what);
    }
    return code;
}

/* --- one file --------------------------------------------------------------------------------- */

static int update_requests(struct st_tracked *t, const struct resending *r)
{
    for (struct st_str rest = st_buf_str(&r->answered); rest.n > 0;)
        st_tracked_collect_request(t, ST_OP_REMOVE, st_take_until(&rest, '\n'));
    for (struct st_str rest = st_buf_str(&r->lacking); rest.n > 0;) {
        struct st_str what = st_take_until(&rest, '\n');
        if (has_line(&r->wanted, what))
            continue;
        st_tracked_collect_request(t, ST_OP_ADD, what);
        st_lib_notice(t->s,
                      "%s: an edit needs a version that was dropped here, so its replica will send "
                      "the whole file at its next sync",
                      st_tracked_name(t));
    }
    t->failed |= r->wanted.failed || r->lacking.failed || r->answered.failed;
    return st_tracked_apply(t);
}

int st_tracked_resend(struct st_tracked *t, struct st_str file)
{
    ST_AUTO(resending_release)
    struct resending r = {st_buf_new(), st_buf_new(), .answered = st_buf_new()};
    int code = t->merge.is_due ? st_tracked_record_merge(t) : STRATA_OK;
    if (code == STRATA_OK && (t->merge.lacks_saves || t->presence.is_wanted)) {
        code = st_lib_begin(t->s);
        if (code == STRATA_OK)
            code = st_lib_end_with(t->s, survey_saves(t, &r));
    }

    if (code == STRATA_OK && r.needs_full_save)
        code = record_full_save(t, false);
    if (code == STRATA_OK)
        code = survey_bytes(t, file, &r);
    if (code == STRATA_OK)
        code = resend_bytes(t, &r);

    /* A deletion may still hold on a replica that has the dropped lines. So this one records that the file is back. */
    bool is_complete = !t->merge.lacks_saves && !t->is_deleted;
    if (code == STRATA_OK && is_complete && t->resets.count > 0 && t->e->problem == ST_PROBLEM_NONE)
        st_tracked_undo_deletions(t);
    return code == STRATA_OK ? update_requests(t, &r) : code;
}
