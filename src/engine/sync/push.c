/*
 * push.c - pushes and deletes references, never by force.
 */
#include "engine/sync/sync_internal.h"

#include "base/git/git_refusal.h"

#include <inttypes.h>
#include <stdio.h>

/* Large pieces have little in common. The search for deltas among them would take most of the time
 * and memory of a first sync. */
#define NO_DELTAS "core.bigFileThreshold=1m"

static enum st_code push_failed(struct st_sync *y, const char *ref, const struct st_git_call *call)
{
    enum st_git_answer answer = y->push_answer;
    if (answer == ST_GIT_LOST_RACE)
        return st_fail(&y->fault, ST_CONFLICT, "%s changed meanwhile: %s", y->remote,
                       call->message);
    if (!st_git_is_refusal(answer)) {
        st_fail(&y->fault, ST_UNAVAILABLE, "git push failed: %s", call->message);
        return st_hint(&y->fault, "the records are kept here and are sent next time; check whether "
                                  "`git push` to that remote works");
    }

    bool is_ref_rejected = strstr(call->out->p, "!\t") != NULL;
    st_fail(&y->fault, is_ref_rejected ? ST_DENIED : ST_UNAVAILABLE, "%s does not accept %s: %s",
            y->remote, ref, call->message);
    return st_hint(&y->fault,
                   "%s; the records are only here: before this clone is deleted, sync with another "
                   "remote, or keep the file of `strata backup`",
                   st_git_refusal_advice(answer, y->remote));
}

enum st_code st_sync_push_spec(struct st_sync *y, const char *spec)
{
    char mirror[ST_REMOTE_SIZE + 32];
    /* A remote that is set up as a mirror would be sent everything. */
    snprintf(mirror, sizeof mirror, "remote.%s.mirror=false", y->named ? y->remote : "strata");
    const char *const args[] = {"-c", NO_DELTAS,  "-c", mirror, ST_GIT_PUSH,
                                "--", y->address, spec, NULL};
    struct st_buf report = {.alloc = y->log->alloc};
    struct st_git_call call = {.args = args, .out = &report, .network = true};
    st_sync_say(y, "sending");
    enum st_code code = st_git_run(&y->git, &call);
    y->push_answer = y->git.answer;
    st_point(y->log, "sync.pushed");
    if (code == ST_OK && call.status != 0)
        code = push_failed(y, strchr(spec, ':') + 1, &call);
    st_buf_release(&report);
    return code;
}

enum st_code st_sync_push(struct st_sync *y)
{
    char spec[160];
    snprintf(spec, sizeof spec, "%s:%s", y->own_ref, y->own_ref);
    enum st_code code = y->generation > 0 ? st_signposts_push(y) : ST_OK;
    if (code != ST_OK || y->commit[0] == '\0' || strcmp(y->commit, y->remote_own) == 0)
        return code;
    return st_sync_push_spec(y, spec);
}

/* --- what was sent ---------------------------------------------------------------------------- */

#define SENT_SIZE (ST_REMOTE_SIZE + 64)

/* The path and the content of the mark. */
static bool sent_line(struct st_sync *y, const char *url, const struct st_tail *tail,
                      char path[ST_PATH_SIZE], char line[SENT_SIZE])
{
    char name[64];
    snprintf(name, sizeof name, "sent-%016" PRIx64, st_checksum(y->space, strlen(y->space)));
    int n = snprintf(line, SENT_SIZE, "%016" PRIx64 " %" PRIu64 " %016" PRIx64 " %s\n",
                     y->log->identity.epoch, tail->counter, tail->checksum, url);
    return n < SENT_SIZE && st_sync_path(y, name, path) == ST_OK;
}

bool st_sync_is_sent(struct st_sync *y, const char *url)
{
    struct st_tail tail;
    char path[ST_PATH_SIZE], should[SENT_SIZE], is[SENT_SIZE] = "";
    if (st_log_tail(y->log, &tail) != ST_OK || !sent_line(y, url, &tail, path, should))
        return false;
    return st_file_head(path, is, sizeof is) > 0 && strcmp(is, should) == 0;
}

void st_sync_keep_sent(struct st_sync *y, const char *url, const struct st_tail *tail)
{
    char path[ST_PATH_SIZE], line[SENT_SIZE];
    if (sent_line(y, url, tail, path, line))
        (void)st_file_write(path, ST_FILE_OVERWRITE, st_str_of(line));
}
