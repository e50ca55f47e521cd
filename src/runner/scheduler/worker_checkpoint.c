/*
 * worker_checkpoint.c - takes the file $STRATA_CHECKPOINT into the task, even if the worker is killed.
 *
 * A worker may die before it has stored the command's last write. So during an attempt, a note
 * beside the file tells the task's next worker what the file continues:
 *
 *     <checksum, 16 hex> <checksum, 16 hex> <task>\n
 *
 * These are the task's checkpoint before and after the worker's last store. If the task has neither,
 * someone else has stored a later one, and the file is dropped.
 */
#include "base/util/text_scan.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/worker.h"
#include "runner/scheduler/worker_directory.h"

#include <inttypes.h>
#include <stdlib.h>

/* Each store stays in the log. So a larger checkpoint waits for the next renewal of the lease. Bytes. */
#define SMALL_SIZE_MAX 4096

#define CHECKSUMS_SIZE 34

/* --- the note --------------------------------------------------------------------------------- */

struct attempt_note {
    uint64_t before, after;
    char task[STRATA_TASK_SIZE];
};

/* Its size is constant during an attempt. So one write replaces it, and a kill cannot leave it empty. */
static void write_note(const struct worker *w, uint64_t after, int open_flags)
{
    const struct st_env *env = st_env_posix();
    char line[CHECKSUMS_SIZE + STRATA_TASK_SIZE + 1];
    (void)snprintf(line, sizeof line, "%016" PRIx64 " %016" PRIx64 " %s\n", w->stored_checksum,
                   after, w->attempt.task.id);

    int fd = env->open(env->ctx, w->attempt_note, open_flags);
    if (fd < 0)
        return;
    (void)env->pwrite(env->ctx, fd, line, strlen(line), 0);
    st_fd_close(&fd);
}

static bool read_note(const char *dir, struct attempt_note *out)
{
    char line[CHECKSUMS_SIZE + STRATA_TASK_SIZE + 1];
    if (st_file_head(st_path_in(dir, WORK_ATTEMPT_NOTE).text, line, sizeof line) <= CHECKSUMS_SIZE)
        return false;

    const char *task = line + CHECKSUMS_SIZE;
    (void)snprintf(out->task, sizeof out->task, "%.*s", (int)strcspn(task, "\n"), task);
    return st_parse_hex64(line, &out->before) &&
           st_parse_hex64(line + CHECKSUMS_SIZE / 2, &out->after);
}

/* --- during an attempt ------------------------------------------------------------------------ */

void work_begin_checkpoint(struct worker *w, struct st_str text)
{
    w->stored_checksum = st_checksum(text.p, text.n);
    while (!st_file_write(w->checkpoint, ST_FILE_OVERWRITE, text) && host_wait_for_room(w->h))
        continue;

    w->stored = st_file_stamp_follow(w->checkpoint);
    if (!w->attempt.is_review)
        write_note(w, w->stored_checksum, ST_OPEN_WRITE | ST_OPEN_CREATE);
}

void work_end_checkpoint(struct worker *w)
{
    (void)st_file_remove(w->attempt_note);
}

bool work_store_checkpoint(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    struct st_file_stamp now = st_file_stamp_follow(w->checkpoint);
    bool is_same = now.size == w->stored.size && now.mtime_ns == w->stored.mtime_ns;
    if (now.inode == 0 || is_same || a->is_review)
        return true;

    size_t n;
    char *text = st_file_read(w->checkpoint, STRATA_VALUE_SIZE_MAX + 1, &n);
    if (text == NULL)
        return true;

    uint64_t checksum = st_checksum(text, n);
    write_note(w, checksum, ST_OPEN_WRITE);

    a->sign_ms = st_clock_ms(ST_CLOCK_AWAKE);
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = reach_task_checkpoint(w->h->s, a->task.id, a->task.token, (struct st_str){text, n},
                                     a->term.ms);
    free(text);
    if (code == STRATA_NO_SPACE)
        return false;

    if (code == STRATA_OK)
        w->stored_checksum = checksum;
    if (a->task.token != 0)
        child_term_renewed(&a->term, code, asked_ms);
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        host_warn(w->h, "the checkpoint of %s was not kept: %s", a->task.id,
                  reach_last_error(w->h->s)->message);

    /* If the server was away, the next look sends it again. */
    bool is_unanswered = code == STRATA_UNAVAILABLE || code == STRATA_OUTCOME_UNKNOWN;
    if (w->h->s != NULL || !is_unanswered)
        w->stored = now;
    return true;
}

/* A command that rewrites the file empties it first, so an empty file is no news yet. */
void work_store_small_checkpoint(struct worker *w)
{
    struct st_file_stamp now = st_file_stamp_follow(w->checkpoint);
    if (now.size > 0 && now.size <= SMALL_SIZE_MAX)
        (void)work_store_checkpoint(w);
}

/* --- after a kill ----------------------------------------------------------------------------- */

/* The file's text, which the caller frees. NULL: it has nothing for the task. */
static char *read_unstored(const char *dir, const struct attempt_note *note,
                           const strata_task *task, size_t *size)
{
    uint64_t current = st_checksum(task->checkpoint, task->checkpoint_size);
    if (current != note->before && current != note->after)
        return NULL;

    char *text =
        st_file_read(st_path_in(dir, WORK_CHECKPOINT).text, STRATA_VALUE_SIZE_MAX + 1, size);
    if (text != NULL && *size > 0 && st_checksum(text, *size) != current)
        return text;
    free(text);
    return NULL;
}

static int store_left_file(struct worker *w, const char *dir, const struct attempt_note *note)
{
    const struct work_attempt *a = &w->attempt;
    strata_task task;
    int code = strata_task_get(w->h->s, a->task.id, &task);
    if (code != STRATA_OK)
        return code;

    size_t size;
    char *text = read_unstored(dir, note, &task, &size);
    if (text != NULL)
        code = strata_task_checkpoint(w->h->s, a->task.id, a->task.token, text, size, a->term.ms);
    free(text);
    return code;
}

static void recover_from(void *worker, const char *dir)
{
    struct worker *w = worker;
    struct attempt_note note;
    bool is_of_task = read_note(dir, &note) && strcmp(note.task, w->attempt.task.id) == 0;
    if (!is_of_task || !work_directory_is_left(dir))
        return;

    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = store_left_file(w, dir, &note);
    while (host_try_again(w->h, code, since_ms, HOST_PATIENCE_MS));

    if (code == STRATA_OK)
        st_tree_remove(dir);
    else
        host_warn(w->h, "the checkpoint that a killed worker left for %s was not kept: %s",
                  note.task, strata_last_error(w->h->s)->message);
}

void work_recover_checkpoint(struct worker *w)
{
    if (w->h->s != NULL && !w->attempt.is_review)
        work_directory_each(strata_state_dir(w->h->s), recover_from, w);
}

static bool is_useless(strata *s, const char *dir, const struct attempt_note *note)
{
    strata_task task;
    int code = strata_task_get(s, note->task, &task);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND;

    /* A task that has failed may be reopened, and then goes on from its checkpoint. */
    if (task.finished && strata_task_stage(&task) != STRATA_STAGE_FAILED)
        return true;

    size_t size;
    char *text = read_unstored(dir, note, &task, &size);
    bool has_news = text != NULL;
    free(text);
    return !has_news;
}

static void drop_if_useless(void *handle, const char *dir)
{
    struct attempt_note note;
    if (read_note(dir, &note) && is_useless(handle, dir, &note) && work_directory_is_left(dir))
        st_tree_remove(dir);
}

void work_drop_useless_checkpoints(struct worker *w)
{
    if (w->h->s != NULL)
        work_directory_each(strata_state_dir(w->h->s), drop_if_useless, w->h->s);
}
