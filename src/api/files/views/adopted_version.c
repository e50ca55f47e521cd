/*
 * adopted_version.c - makes the next version of an adopted queue.
 *
 * That takes two steps. The first writes the author's own text with the tasks as they are now. If the
 * file shares its layout, the second records that text there, and writes what all replicas have made of it.
 */
#include "api/files/views/adopted_version.h"

#include "api/files/git/file_questions.h"
#include "api/files/views/adopted_layout.h"
#include "api/files/views/adopted_task_notes.h"
#include "api/files/views/views.h"
#include "api/tasks/task_unclear_dependencies.h"

/* The state that a restore has replaced has these tasks. If their lines stayed, the next edit would add them
 * a second time. */
static void drop_newer_tasks(const struct st_view_source *source, struct st_queue_file *f)
{
    ST_AUTO(st_view_call_end) struct st_view_call call = st_view_call_begin(source, NULL);
    for (size_t i = 0; i < f->task_count; i++) {
        struct st_file_task *task = &f->tasks[i];
        if (task->fate != ST_FATE_KNOWN)
            continue;

        struct st_queue_task found;
        bool exists = st_queue_task_read(&call, st_queue_entity(&call, task->number), NULL, &found);
        if (!exists && call.code == ST_OK)
            task->fate = ST_FATE_DOUBLE;
    }
}

static int write_version(struct st_queue_update *u, struct st_queue_file *f, bool all,
                         struct st_rendering *out, struct st_str *text)
{
    uint64_t version = u->latest.file.version;
    if (u->file.version > version)
        version = u->file.version;

    u->shown.version = version + 1;
    u->shown.has_state_sections = false;
    for (size_t i = 0; i < f->section_count; i++)
        u->shown.has_state_sections |= f->sections[i].names_state;

    int code = all ? st_unclear_follow_deleted(u->s) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_view_begin(u->s, &st_view_adopted_queue);
    if (code != STRATA_OK)
        return code;
    struct st_view_source source = st_view_source(u->s, u->e->view.subject);
    if (u->next->follows_restore)
        drop_newer_tasks(&source, f);
    return st_lib_end_with(u->s, st_queue_file_write(&source, f, version + 1, all, out, text));
}

static int write_own(struct st_queue_update *u, struct st_queue_file *f,
                     struct st_queue_version *own)
{
    struct st_str text;
    int code = write_version(u, f, false, &own->kept, &text);
    return code == STRATA_OK ? memory_code(u->s, st_queue_version_read_layout(own)) : code;
}

/* Makes `own` anew, with the lines that `newer` has gained since the base. *count: those that are no tasks. */
static int put_back(struct st_queue_update *u, const struct st_queue_version *newer,
                    struct st_queue_version *own, size_t *count)
{
    ST_AUTO(st_buf_release) struct st_buf whole = st_buf_new();
    ST_AUTO(st_queue_file_release) struct st_queue_file merged = {0};
    bool good =
        st_queue_file_restore(&own->file, &u->base->file, &newer->file, &whole, count) == ST_OK &&
        st_queue_file_read(st_buf_str(&whole), &merged) == ST_OK &&
        st_queue_file_recognise(&merged, &own->kept) &&
        st_queue_file_recognise(&merged, &newer->kept);
    if (!good)
        return st_lib_no_memory(u->s);

    st_queue_version_release(own);
    return write_own(u, &merged, own);
}

/* The author's text. Until an operator confirms their removal, missing tasks keep their places and notes. */
static int write_saved(struct st_queue_update *u, struct st_queue_version *own)
{
    int code = write_own(u, &u->file, own);
    return code == STRATA_OK && u->lacks_tasks ? put_back(u, u->base, own, &(size_t){0}) : code;
}

/* Makes the author's text with the lines that the latest version has gained, and reports those. The author's
 * tasks get their numbers first, so that none of them is put back a second time. */
static int write_with_unseen(struct st_queue_update *u, struct st_queue_version *own)
{
    size_t count = 0;
    int code = write_saved(u, own);
    if (code == STRATA_OK)
        code = put_back(u, &u->latest, own, &count);
    if (code == STRATA_OK && count > 0)
        st_lib_notice(u->s, "%s was saved from an older text; Strata put back %zu newer %s",
                      u->e->path, count, count == 1 ? "line" : "lines");
    return code;
}

/* An old text without an edit may come from a checkout, and then its prose is meant. Of a text with
 * an unknown base, nobody can tell what it left out on purpose. */
static int save_lost_prose(struct st_queue_update *u)
{
    ST_AUTO(st_buf_release) struct st_buf whole = st_buf_new();
    size_t count = 0;
    enum st_code code =
        st_queue_file_restore(&u->file, &u->base->file, &u->latest.file, &whole, &count);
    if (code != ST_OK || count == 0)
        return memory_code(u->s, code);
    return put_aside(u, u->latest.text,
                     "another text has replaced it, and lacks some of its prose");
}

static bool is_other_text(const struct st_queue_update *u)
{
    return u->base != &u->latest && is_known(&u->latest);
}

/* Whether an editor has saved an older version, and so has overwritten what it had not seen. */
static bool is_stale_save(const struct st_queue_update *u)
{
    bool is_older = is_known(u->base) && u->base->file.version < u->latest.file.version;
    return is_other_text(u) && is_older && (u->edited || !st_git_has(u->s, u->e->path));
}

static int write_local(struct st_queue_update *u, struct st_str *text)
{
    if (is_stale_save(u) || (u->lacks_tasks && !is_other_text(u))) {
        ST_AUTO(st_queue_version_release) struct st_queue_version own = {0};
        int code = write_with_unseen(u, &own);
        return code == STRATA_OK ? write_version(u, &own.file, true, u->next->version, text) : code;
    }

    int code = is_other_text(u) ? save_lost_prose(u) : STRATA_OK;
    return code == STRATA_OK ? write_version(u, &u->file, true, u->next->version, text) : code;
}

/* --- with a shared layout --------------------------------------------------------------------- */

/* If a line is too long for the layout, the file goes on with its own text. */
static int write_shared(struct st_queue_update *u, struct st_queue_file *own, struct st_str *text)
{
    ST_AUTO(st_queue_version_release) struct st_queue_version shared = {0};
    int code = st_adopted_layout_compose(u->s, u->e, own, &shared);
    if (code != STRATA_OK && code != STRATA_LIMIT)
        return code;

    code = write_version(u, code == STRATA_OK ? &shared.file : own, true, u->next->version, text);
    return code == STRATA_OK ? st_adopted_merge_task_notes(u, *text) : code;
}

/* A text that is no edit of a version comes from a checkout or an adoption, and may be meant to replace
 * the layout. One with the marker of another replica is not: that replica has recorded what it meant.
 * Nor is a checkout in a shared folder, since that must change nothing on other machines. */
static struct st_layout_edit edit_of(const struct st_queue_update *u, bool is_stale,
                                     const struct st_queue_file *saved)
{
    bool counts_from_base = u->base == &u->latest || is_stale || st_adopted_is_shared(u->s, u->e);
    if (is_known(u->base) && counts_from_base)
        return (struct st_layout_edit){
            .saved = saved, .base = &u->base->file, .is_typed = !u->next->is_replayed};

    bool is_from_elsewhere = !is_known(u->base) && u->file.marker_count > 0;
    bool is_empty = st_text_trim(st_buf_str(&u->saved), " \t\n").n == 0;
    return (struct st_layout_edit){.saved = saved, .replaces_all = !is_from_elsewhere && !is_empty};
}

static int record_layout(struct st_queue_update *u, struct st_layout_edit edit)
{
    struct st_layout_outcome outcome = {0};
    int code = st_adopted_layout_record(u->s, u->e, edit, &outcome);
    if (code == STRATA_LIMIT) {
        st_lib_notice(u->s,
                      "%s has a line of 64 KB or more; until you shorten it, other replicas get "
                      "only the file's tasks",
                      u->e->path);
        return STRATA_OK;
    }
    if (code != STRATA_OK)
        return code;

    if (outcome.has_replaced && is_other_text(u))
        return save_lost_prose(u);
    if (outcome.dropped > 0 && edit.base == NULL)
        return put_aside(u, st_buf_str(&u->saved), "it has lines that were deleted before");
    return STRATA_OK;
}

int st_adopted_write_edited(struct st_queue_update *u, struct st_str *text)
{
    if (!st_adopted_shares_layout(u->s, u->e))
        return write_local(u, text);

    ST_AUTO(st_queue_version_release) struct st_queue_version own = {0};
    bool is_stale = is_stale_save(u);
    int code = write_saved(u, &own);

    /* The layout has the unseen lines already, so only the notice is needed. */
    ST_AUTO(st_queue_version_release) struct st_queue_version unused = {0};
    if (code == STRATA_OK && is_stale)
        code = write_with_unseen(u, &unused);
    if (code == STRATA_OK)
        code = record_layout(u, edit_of(u, is_stale, &own.file));
    return code == STRATA_OK ? write_shared(u, &own.file, text) : code;
}

int st_adopted_write_unedited(struct st_queue_update *u, struct st_str *text)
{
    if (!st_adopted_shares_layout(u->s, u->e))
        return write_version(u, &u->latest.file, true, u->next->version, text);
    if (!u->next->follows_restore)
        return write_shared(u, &u->latest.file, text);

    /* The layout must not get the tasks that the restore has taken. */
    ST_AUTO(st_queue_version_release) struct st_queue_version own = {0};
    int code = write_own(u, &u->latest.file, &own);
    return code == STRATA_OK ? write_shared(u, &own.file, text) : code;
}
