/*
 * known_commits.c - the commits that have nothing new for this replica. These notes only save work.
 *
 *   <state>/sync/taken-<remote>   the fully received commits, one on each line
 *   <state>/sync/published        the last commit that this replica has made
 *
 * The first line of each names the epoch that it holds for: a restore or a repair may lose records.
 */
#include "engine/sync/sync_internal.h"

#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define EPOCH_LINE_SIZE 17

static struct st_pathname taken_path(const struct st_log *log, const char *space, const char *end)
{
    return st_path_in(log->dir, "sync/taken-%016" PRIx64 "%s", st_checksum(space, strlen(space)),
                      end);
}

static struct st_pathname published_path(const struct st_log *log)
{
    return st_path_in(log->dir, "sync/published");
}

static bool is_of_this_epoch(const struct st_log *log, const char *text)
{
    return text != NULL && strlen(text) >= EPOCH_LINE_SIZE &&
           strtoull(text, NULL, 16) == log->identity.epoch;
}

struct st_known_commits st_known_commits_read(const struct st_log *log, const char *space)
{
    struct st_known_commits known = {
        .taken = st_file_read(taken_path(log, space, "").text, SIZE_MAX, NULL)};
    if (!is_of_this_epoch(log, known.taken))
        st_known_commits_release(&known);

    char text[EPOCH_LINE_SIZE + ST_OBJECT_ID_SIZE] = "";
    (void)st_file_head(published_path(log).text, text, sizeof text);
    if (is_of_this_epoch(log, text))
        memcpy(known.own, text + EPOCH_LINE_SIZE, sizeof known.own);
    return known;
}

void st_known_commits_release(struct st_known_commits *known)
{
    free(known->taken);
    known->taken = NULL;
}

static bool was_taken(const struct st_known_commits *known, const char *id)
{
    return known->taken != NULL && strstr(known->taken, id) != NULL;
}

bool st_known_commits_have(const struct st_known_commits *known, const char *id)
{
    return st_object_id_valid(id) && (strcmp(id, known->own) == 0 || was_taken(known, id));
}

void st_sync_taken_read(struct st_sync *y)
{
    struct st_known_commits known = st_known_commits_read(y->log, y->space);
    for (size_t i = 0; i < y->ref_count; i++) {
        struct st_remote_ref *r = &y->refs[i];
        r->taken = r->own ? !y->remote_ahead : was_taken(&known, r->id);
    }
    st_known_commits_release(&known);
}

enum st_code st_sync_taken(struct st_sync *y)
{
    const struct st_env *env = y->log->env;
    ST_AUTO(st_buf_release) struct st_buf ids = {.alloc = y->log->alloc};
    st_buf_printf(&ids, "%016" PRIx64 "\n", y->log->identity.epoch);
    for (struct st_remote_ref *r = y->refs; r < y->refs + y->ref_count; r++) {
        bool is_ahead_of_ours = r->own && !r->taken;
        if (is_ahead_of_ours || r->refused)
            continue;
        if (!r->taken)
            memcpy(r->id, r->fetched, ST_OBJECT_ID_SIZE);
        r->taken = true;
        st_buf_printf(&ids, "%s\n", r->id);
    }

    struct st_pathname path = taken_path(y->log, y->space, "");
    struct st_pathname fresh = taken_path(y->log, y->space, y->here ? ".fetched" : ".new");
    bool written = !ids.failed && st_file_write(fresh.text, ST_FILE_OVERWRITE, st_buf_str(&ids));
    int r = written ? env->rename(env->ctx, fresh.text, path.text) : -errno;
    return r == 0 ? ST_OK : st_fail_system(&y->fault, r, "cannot write %s", path.text);
}

void st_sync_note_published(struct st_sync *y)
{
    (void)st_file_print(published_path(y->log).text, ST_FILE_OVERWRITE, "%016" PRIx64 "\n%s",
                        y->log->identity.epoch, y->commit);
}
