/* sync_ephemeral.c - the sync of an ephemeral clone, which is the last chance to save a job's edits. */
#include "api/files/git/head_files.h"
#include "api/files/list/entry_state.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/rules/new_entries.h"
#include "api/files/rules/scan.h"
#include "api/files/update/files_update.h"
#include "api/files/update/inherited_files.h"
#include "api/files/update/locking.h"
#include "api/internal/ephemeral_clone.h"
#include "api/internal/file_history.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"
#include "engine/markdown/queue_file.h"
#include "engine/strong/ledger/git_ledger.h"

#include <stdlib.h>

#define QUEUE_FILE "QUEUE.md"

/* --- recording -------------------------------------------------------------------------------- */

struct untracked_edits {
    strata *s;
    struct st_buf paths; /* each with a NUL */
};

/* Only this sync can save such an edit. A file that the job has left alone keeps its committed text. */
static int note_if_edited(void *arg, const struct st_shared_file *file)
{
    struct untracked_edits *edits = arg;
    strata *s = edits->s;
    bool is_erased = st_erased_cover(&s->files->erased, st_str_of(file->path)) != NULL;
    if (file->is_tracked || is_erased || st_path_is_excepted(s, file->path) ||
        !st_is_file(st_path_in(s->files->root, "%s", file->path).text) ||
        st_git_is_as_in_head(s, file->path))
        return STRATA_OK;

    st_buf_add(&edits->paths, file->path, strlen(file->path) + 1);
    return edits->paths.failed ? st_lib_no_memory(s) : STRATA_OK;
}

static int add_entries(strata *s, struct st_str paths)
{
    while (paths.n > 0) {
        struct st_file_entry entry = {.kind = ST_ENTRY_FILE,
                                      .scope = ST_SCOPE_LOCAL,
                                      .path = st_take_until(&paths, '\0').p,
                                      .is_new = true,
                                      .file.is_job_edit = true};
        if (st_files_entry(s, entry.path) == NULL && st_files_add(s, &entry) == NULL)
            return s->error.code;
    }
    return STRATA_OK;
}

/* With an entry, a file that could not be recorded would no longer count as joining the shared text. */
static void drop_failed_entries(struct st_file_list *r)
{
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        e->is_dropped |= e->file.is_job_edit && e->content == 0 && e->file.unfinished_ms == 0;
        e->file.is_job_edit = false;
    }
}

/* The scan comes first, because a file that a rule takes is not tracked by its name. */
static int update_locked(strata *s, struct untracked_edits *edits)
{
    int code = st_folders_scan(s, 0);
    if (code == STRATA_OK)
        code = st_shared_file_each(s, NULL, note_if_edited, edits);
    if (code == STRATA_OK)
        code = add_entries(s, st_buf_str(&edits->paths));
    if (s->files->registry.count > 0)
        st_files_update_locked(s, 0);
    drop_failed_entries(&s->files->registry);

    const struct st_fault *failed_push = &s->files->drafts.failure;
    if (code == STRATA_OK && failed_push->code != ST_OK)
        code = st_lib_fault(s, failed_push);
    return code;
}

/* One update records the tracked files and the edits of other shared files, so all share a push. */
static int record_edits(strata *s)
{
    int code = s->files->loaded ? STRATA_OK : st_files_inherit(s);
    if (code == STRATA_OK)
        code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    struct untracked_edits edits = {s, st_buf_new()};
    code = st_files_end(s, update_locked(s, &edits));

    /* The update gives only a notice for a file that has failed. This gives the error. */
    for (struct st_str rest = st_buf_str(&edits.paths); code == STRATA_OK && rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        const struct st_file_entry *e = st_files_entry(s, path);
        if (e == NULL || e->kind != ST_ENTRY_FILE)
            code = strata_track(s, st_path_in(s->files->root, "%s", path).text);
    }
    st_buf_release(&edits.paths);
    return code;
}

/* --- what was not sent ------------------------------------------------------------------------ */

static int find_queue(void *is_adopted, const strata_view *view)
{
    *(bool *)is_adopted |= strcmp(view->path, QUEUE_FILE) == 0;
    return 0;
}

/* A hold waits for an answer in this clone, which nobody will give. */
static int check_held_edits(strata *s)
{
    int code = st_files_list(s);
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const char *path = r->list[i].path, *why = st_entry_why_held_back(&r->list[i]);
        if (why == NULL || st_git_is_as_in_head(s, path))
            continue;
        st_lib_fail(s, ST_CONFLICT, "the change of %s was not sent (%s), and ends with this clone",
                    path, why);
        code = st_lib_hint(s, "`strata pending` here lists all such files, with the remedy");
    }
    return code;
}

/* The committed file says that the next command takes edits in. But each clone has to adopt it first. */
static int check_queue(strata *s)
{
    bool is_adopted = false;
    char *text = st_file_read(st_path_in(s->files->root, QUEUE_FILE).text, SIZE_MAX, NULL);
    bool has_marker = text != NULL && st_queue_has_marker(st_str_of(text));
    free(text);
    int code = has_marker ? strata_view_each(s, find_queue, &is_adopted) : STRATA_OK;
    if (code != STRATA_OK || !has_marker || is_adopted || st_git_is_as_in_head(s, QUEUE_FILE))
        return code;

    st_lib_fail(s, ST_CONFLICT,
                "the edit of " QUEUE_FILE
                " has changed no task, because this clone has not adopted "
                "that file; all else was sent");
    return st_lib_hint(s, "run `strata share --yes`");
}

static int check_all_sent(strata *s)
{
    int code = check_held_edits(s);
    if (code == STRATA_OK)
        code = check_queue(s);
    st_git_head_close(s);
    return code;
}

int st_job_send_edits(strata *s)
{
    if (!st_clone_is_ephemeral(s))
        return STRATA_OK;

    int code = st_files_list(s);
    if (code != STRATA_OK || !st_files_is_main_worktree(s))
        return code;

    code = record_edits(s);
    return code == STRATA_OK ? check_all_sent(s) : code;
}

/* --- the sync --------------------------------------------------------------------------------- */

struct job_recording {
    struct st_sync_ends *ends; /* may be NULL */
    bool has_run;
    strata_error error;
};

/* An edit must not count as having seen what the sync has fetched. So this comes before that is received.
 * `y` is NULL if the sync had no need to fetch. */
static void record_job(strata *s, struct st_sync *y, void *arg)
{
    struct job_recording *recording = arg;
    recording->has_run = true;
    if (y != NULL && st_files_is_main_worktree(s)) {
        s->files->sync_git = &y->git;
        s->files->git_user = y->config.is_listed ? y->config.user_name : NULL;
    }
    s->files->is_sync_of_job = true;
    if (record_edits(s) != STRATA_OK)
        recording->error = s->error;
    s->files->is_sync_of_job = false;
    s->files->sync_git = NULL;
    s->files->git_user = NULL;

    /* The clone receives its own records from the remote, but they are no news. */
    if (recording->ends != NULL && st_lib_carries_records(s)) {
        struct st_dot last = st_git_ledger_last_written(s->ledger);
        if (last.counter != 0)
            (void)st_vector_raise(&recording->ends->ours_before, last.writer, last.counter);
    }
}

/* The ledger's ref carries all that an ephemeral clone writes, and only edits of files can be unsent. So a
 * failure with either fails the sync. */
int st_sync_ephemeral(strata *s, const strata_sync_options *options, strata_sync_result *out,
                      struct st_ledger_sync *ledger)
{
    *out = (strata_sync_result){.remote = "", .url = ""};
    ledger->is_for_agent = true; /* so a new URL does not move the ledger */
    struct job_recording recording = {.ends = ledger->ends};
    ledger->before_receiving = record_job;
    ledger->arg = &recording;
    int code = st_files_list(s);
    if (code == STRATA_OK)
        code = st_lib_sync(s, options, out, ledger);
    ledger->before_receiving = NULL;
    ledger->arg = NULL;
    if (code != STRATA_OK)
        return code;
    if (!recording.has_run)
        record_job(s, NULL, &recording);

    const strata_error *error =
        recording.error.code != STRATA_OK ? &recording.error : &ledger->error;
    if (error->code != STRATA_OK) {
        s->error = *error;
        return s->error.code;
    }

    /* The command may have recorded the edits before this call. */
    if (st_lib_carries_records(s))
        out->sent = st_git_ledger_take_written_count(s->ledger);
    if (ledger->ends != NULL)
        ledger->ends->report->sent.count = out->sent;
    return check_all_sent(s);
}
