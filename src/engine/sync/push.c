/*
 * push.c - pushes and deletes references, never by force.
 */
#include "engine/sync/sync_internal.h"

#include "base/git/git_refusal.h"

#include <inttypes.h>
#include <stdio.h>

/* Large pieces have little in common. The search for deltas among them would take most of the time
 * and memory of a first sync. */
#define NO_DELTAS "core.bigFileThreshold=256k"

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
    bool is_disk_full = answer == ST_GIT_NO_SPACE && strstr(call->out->p, "unpacker error") != NULL;
    st_fail(&y->fault, is_ref_rejected && !is_disk_full ? ST_DENIED : ST_UNAVAILABLE,
            "%s does not accept %s: %s", y->remote, ref, call->message);
    return st_hint(&y->fault,
                   "%s; the records are only here: before this clone is deleted, sync with another "
                   "remote, or keep the file of `strata backup`",
                   st_git_refusal_advice(answer, y->remote, call->message));
}

/* `spec` may be NULL if `joint` is not. */
static enum st_code run_push(struct st_sync *y, const char *spec,
                             const struct st_git_joint_push *joint, struct st_git_call *call)
{
    /* A remote that is set up as a mirror would be sent everything. */
    char mirror[ST_REMOTE_SIZE + 32], ledger_spec[ST_OBJECT_ID_SIZE + sizeof ST_GIT_LEDGER_REF];
    (void)snprintf(mirror, sizeof mirror, "remote.%s.mirror=false",
                   y->named ? y->remote : "strata");
    st_sync_say(y, y->push_step[0] != '\0' ? y->push_step : "sending");
    call->remote = &y->config;
    if (joint == NULL) {
        call->args = ST_GIT_ARGS("-c", NO_DELTAS, "-c", mirror, ST_GIT_PUSH, ST_GIT_METERED, "--",
                                 y->address, spec);
        return st_git_run(&y->git, call);
    }

    /* Without a pin, the other setting only appears twice. */
    const char *pin = joint->pin[0] != '\0' ? joint->pin : mirror;
    const char *atomic = joint->must_be_atomic ? "--atomic" : "--no-atomic";
    (void)snprintf(ledger_spec, sizeof ledger_spec, "%s:" ST_GIT_LEDGER_REF, joint->commit);
    const char *first = spec != NULL ? spec : ledger_spec;
    const char *second = spec != NULL ? ledger_spec : NULL;
    call->args = ST_GIT_ARGS("-c", NO_DELTAS, "-c", mirror, "-c", pin, ST_GIT_PUSH, ST_GIT_METERED,
                             atomic, joint->lease, "--", y->address, first, second);
    return st_git_run(&y->git, call);
}

enum st_code st_sync_push_spec(struct st_sync *y, const char *spec)
{
    ST_AUTO(st_buf_release) struct st_buf report = {.alloc = y->log->alloc};
    struct st_git_call call = {.out = &report, .network = true};
    enum st_code code = run_push(y, spec, NULL, &call);
    y->push_answer = y->git.answer;
    st_point(y->log, "sync.pushed");
    if (code == ST_OK && call.status != 0)
        code = push_failed(y, strchr(spec, ':') + 1, &call);
    return code;
}

/* Whether the records may have failed only because the ledger's ref came with them. */
static bool may_succeed_alone(const struct st_sync *y, const struct st_git_call *call)
{
    bool lacks_atomic = strstr(call->message, "not support --atomic") != NULL;
    return y->git.answer >= ST_GIT_LOST_RACE || lacks_atomic;
}

/* A host may take either ref without the other. This returns the outcome of the records, and the ledger
 * later sends by itself what it still lacks. `spec` is NULL if the remote has the records. */
static enum st_code push_with_ledger(struct st_sync *y, const char *spec)
{
    ST_AUTO(st_buf_release) struct st_buf report = {.alloc = y->log->alloc};
    struct st_git_call call = {.out = &report, .network = true};
    enum st_code code = run_push(y, spec, &y->joint, &call);
    st_point(y->log, "sync.pushed");

    bool has_ledger = code == ST_OK && st_git_has_accepted(report.p, ST_GIT_LEDGER_REF);
    bool has_records = code == ST_OK && st_git_has_accepted(report.p, y->own_ref);
    st_git_joint_push_end(&y->joint, has_ledger ? ST_GIT_ACCEPTED : y->git.answer);

    y->push_answer = has_records ? ST_GIT_ACCEPTED : y->git.answer;
    if (has_records || spec == NULL)
        return ST_OK;
    if (code != ST_OK)
        return code;
    if (!has_ledger && may_succeed_alone(y, &call))
        return st_sync_push_spec(y, spec);
    return push_failed(y, y->own_ref, &call);
}

static enum st_code push_once(struct st_sync *y)
{
    char spec[160];
    snprintf(spec, sizeof spec, "%s:%s", y->own_ref, y->own_ref);
    bool is_there = y->commit[0] == '\0' || strcmp(y->commit, y->remote_own) == 0;
    st_sync_commit_joint(y);
    if (y->joint.turn != NULL)
        return push_with_ledger(y, is_there ? NULL : spec);
    return is_there ? ST_OK : st_sync_push_spec(y, spec);
}

/* A turn of the ledger has less time than a sync. If that was too little, the records go alone. */
enum st_code st_sync_push(struct st_sync *y)
{
    bool has_turn = y->joint.turn != NULL;
    enum st_code code = push_once(y);
    st_git_joint_push_end(&y->joint, ST_GIT_UNREACHED);

    bool was_cut_short = code != ST_OK && has_turn && y->joint.was_late;
    return was_cut_short ? push_once(y) : code;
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
