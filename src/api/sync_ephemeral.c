/* sync_ephemeral.c - the sync of an ephemeral clone, which is the last chance to save a job's edits. */
#include "api/files/files.h"
#include "api/files/tracked/tracked_differences.h"
#include "api/internal/file_history.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"
#include "engine/markdown/queue_file.h"
#include "engine/strong/ledger/git_ledger.h"

#include <stdlib.h>

#define QUEUE_FILE "QUEUE.md"

/* Only this sync can save such an edit. A file that the job has left alone keeps its committed text. */
static int track_if_edited(void *handle, const struct st_shared_file *file)
{
    strata *s = handle;
    if (file->is_tracked)
        return STRATA_OK;

    struct st_pathname path = st_path_in(s->files->root, "%s", file->path);
    if (!st_is_file(path.text) || st_git_has_unchanged(s, file->path))
        return STRATA_OK;
    return strata_track(s, path.text);
}

static int find_queue(void *is_adopted, const strata_view *view)
{
    *(bool *)is_adopted |= strcmp(view->path, QUEUE_FILE) == 0;
    return 0;
}

/* A hold waits for an answer in this clone, which nobody will give. */
static int check_held_edits(strata *s)
{
    if (!st_files_find(s))
        return STRATA_OK;

    int code = st_files_list(s);
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const char *path = r->list[i].path, *why = st_entry_why_held_back(&r->list[i]);
        if (why == NULL || st_git_has_unchanged(s, path))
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
    if (code != STRATA_OK || !has_marker || is_adopted || st_git_has_unchanged(s, QUEUE_FILE))
        return code;

    st_lib_fail(s, ST_CONFLICT,
                "the edit of " QUEUE_FILE
                " has changed no task, because this clone has not adopted "
                "that file; all else was sent");
    return st_lib_hint(s, "run `strata share --yes`");
}

/* The ledger's ref carries all that an ephemeral clone writes, and only edits of files can be unsent. So a
 * failure with either fails the sync. */
int st_sync_ephemeral(strata *s, const strata_sync_options *options, strata_sync_result *out,
                      struct st_ledger_sync *ledger)
{
    *out = (strata_sync_result){.remote = "", .url = ""};
    ledger->is_for_agent = true; /* so a new URL does not move the ledger */
    int code = strata_files_update(s, 0, NULL);
    if (code == STRATA_OK)
        code = st_shared_file_each(s, NULL, track_if_edited, s);
    if (code == STRATA_OK)
        code = st_lib_sync(s, options, out, ledger);
    if (code != STRATA_OK)
        return code;
    if (ledger->error.code != STRATA_OK) {
        s->error = ledger->error;
        return s->error.code;
    }

    /* The command may have recorded the edits before this call. */
    if (st_lib_carries_records(s))
        out->sent = st_git_ledger_take_written_count(s->ledger);
    if (ledger->ends != NULL)
        ledger->ends->report->sent.count = out->sent;
    code = check_held_edits(s);
    return code == STRATA_OK ? check_queue(s) : code;
}
