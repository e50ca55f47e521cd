/* presence_write.c - records that a tracked file is created or deleted (engine/eventual/tracked_text_presence.h). */
#include "api/files/recording/presence_write.h"

#include "api/files/recording/emptied_folders.h"
#include "api/files/recording/gate.h"
#include "api/files/recording/presence_notes.h"
#include "api/files/recording/unseen.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/past_texts.h"
#include "api/files/versions/presence.h"

#include <inttypes.h>
#include <stdio.h>

/* --- writing ---------------------------------------------------------------------------------- */

/* Replaces the members. NULL: with none. */
static void set_presence(struct st_tracked *t, const char *member)
{
    const struct st_buf none = {0};
    struct st_op op = {.kind = ST_OP_UNSET, .attribute = ST_STR(ST_DOCUMENT_PRESENCE)};
    if (member == NULL || t->presence.is_written)
        st_tracked_add(t, op, &none);

    op.kind = ST_OP_ADD;
    op.value = st_str_of(member);
    if (member != NULL)
        st_tracked_add(t, op, &none);
}

void st_tracked_collect_request(struct st_tracked *t, enum st_op_kind kind, struct st_str what)
{
    ST_AUTO(st_buf_release) struct st_buf member = st_buf_new();
    st_buf_add_text(&member, ST_PRESENCE_WANTED);
    st_buf_add_str(&member, what);
    struct st_op op = {kind, .attribute = ST_STR(ST_DOCUMENT_PRESENCE),
                       .value = st_buf_str(&member)};
    st_tracked_add(t, op, &member);
}

void st_tracked_request_text(struct st_tracked *t)
{
    ST_AUTO(st_buf_release) struct st_buf dot = st_buf_new();
    st_dot_add(&dot, t->now.latest.id.dot);
    t->failed |= dot.failed;
    st_tracked_collect_request(t, ST_OP_ADD, st_buf_str(&dot));
}

/* A replica that has dropped the deleted text cannot read the next save, so its request has to stay. */
static void end_deletion(struct st_tracked *t, const char *member)
{
    set_presence(t, member);
    if (t->presence.is_wanted && t->is_deleted)
        st_tracked_request_text(t);
}

void st_tracked_create(struct st_tracked *t)
{
    if (st_tracked_is_deleted(t))
        t->save.flags = ST_SAVE_RESTORED;
    end_deletion(t, t->presence.deletion_count > 0 ? ST_PRESENCE_RESTORED : NULL);
}

void st_tracked_create_anew(struct st_tracked *t)
{
    t->save.flags = ST_SAVE_ANEW;
    end_deletion(t, NULL);
    st_tracked_note_edit(t, ST_PRESENCE_ANEW);
}

void st_tracked_undo_deletions(struct st_tracked *t)
{
    if (t->presence.deletion_count > 0)
        end_deletion(t, ST_PRESENCE_RETURNED);
}

int st_document_keep(strata *s, struct st_file_entry *e, bool *changed)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    int code = st_tracked_look(&t);
    *changed = code == STRATA_OK && st_tracked_presence_problem(&t) != ST_PROBLEM_NONE;
    if (*changed)
        code = st_tracked_read(&t);
    if (!*changed || code != STRATA_OK)
        return code;

    /* A new file of that name is no return of the old one. */
    if (t.merge.is_dropped) {
        *changed = false;
        bool is_missing = st_files_stamp(s, e->path, &t.stamp) == ST_TYPE_MISSING;
        return is_missing ? st_tracked_refuse_dropped(&t) : STRATA_OK;
    }

    st_tracked_create(&t);
    return st_tracked_write(&t);
}

int st_document_announce_view(strata *s, const char *path, bool is_view, bool repeats)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    int code = st_tracked_look(&t);
    if (code != STRATA_OK || (t.presence.is_view == is_view && !repeats))
        return code;

    struct st_op op = {.kind = is_view ? ST_OP_ADD : ST_OP_REMOVE,
                       .attribute = ST_STR(ST_DOCUMENT_PRESENCE),
                       .value = ST_STR(ST_PRESENCE_VIEW)};
    st_tracked_add(&t, op, &(struct st_buf){0});
    return st_tracked_write(&t);
}

/* A deletion, which may be half of a renaming, ends the pending item of a join. No file has those lines. */
static int list_offered_lines(struct st_tracked *t)
{
    struct st_join_lines join = {st_buf_new(), st_buf_new()};
    int code = st_join_lines(t->s, t->e->path, &join);
    if (code == STRATA_OK)
        code = st_tracked_list_saved(
            t, st_buf_str(&join.lines),
            "it was deleted or renamed while a joining replica offered lines");
    st_buf_release(&join.replicas);
    st_buf_release(&join.lines);
    return code;
}

void st_tracked_collect_deletion(struct st_tracked *t, const struct st_document *lines)
{
    uint64_t sum = st_document_line_sum(lines), live_sum = st_document_live_sum(lines);
    char member[sizeof ST_PRESENCE_DELETED + 16];
    snprintf(member, sizeof member, ST_PRESENCE_DELETED "%016" PRIx64, sum);
    set_presence(t, member);
    if (live_sum == sum)
        return;

    snprintf(member, sizeof member, ST_PRESENCE_LIVE "%016" PRIx64, live_sum);
    struct st_op op = {ST_OP_ADD, .attribute = ST_STR(ST_DOCUMENT_PRESENCE),
                       .value = st_str_of(member)};
    st_tracked_add(t, op, &(struct st_buf){0});
}

/* A stash takes the file back to a commit, and its pop may remove it again. The user has seen the text before the stash. */
int st_tracked_delete(struct st_tracked *t)
{
    struct st_shown shown;
    uint64_t edits = st_tracked_base(t, &shown) ? shown.edits : t->now.edits;
    uint64_t earlier = t->e->file.held ? t->e->file.edits_before_hold : 0;
    return st_tracked_delete_version(t,
                                     earlier > edits && earlier <= t->now.edits ? earlier : edits);
}

int st_tracked_delete_version(struct st_tracked *t, uint64_t edits)
{
    ST_AUTO(st_document_release) struct st_document seen = {0};
    int code = st_tracked_read_unmerged(t, edits, &seen);

    if (code == STRATA_OK && t->presence.has_offer)
        code = list_offered_lines(t);
    if (code == STRATA_OK && !st_tracked_is_deleted(t)) {
        /* If replicas have different lines, the deletion comes with a full save, and names the lines of that.
         * Only a save has a header, so an undo may need an empty one. */
        bool needs_save = (t->merge.is_full || t->save.reverted.n > 0) && edits == t->now.edits;
        if (needs_save)
            t->save.flags = t->merge.is_full ? ST_SAVE_FULL : ST_SAVE_VERIFY;
        st_tracked_collect_deletion(t, needs_save ? &t->text : &seen);
        st_tracked_note_gone_folders(t, 0);
        code = st_tracked_write(t);
    }
    return code;
}
