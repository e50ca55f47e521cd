/* merge_state.c - receiving the records of another copy from its state directory. */
#include "api/files/conflicts/pending_conflicts.h"
#include "api/workspace.h"

#include "api/coordination/ledger_access.h"
#include "api/handle/ephemeral_writing.h"
#include "api/replicas/format_raising.h"
#include "api/storage/redact.h"
#include "engine/store/log/heartbeat_slots.h"

#include <inttypes.h>
#include <stdio.h>

static void take_slot(void *arg, const struct st_slot *slot)
{
    strata *s = arg;
    int fd = -1;
    /* If a heartbeat cannot be stored, the next one replaces it. */
    (void)st_heartbeat_beat(&s->log, slot, &fd);
    if (fd >= 0)
        s->log.env->close(s->log.env->ctx, fd);
}

int st_lib_received(strata *s, enum st_code code, const struct st_received *in)
{
    if (s->log.receive_op != NULL && in->records > 0)
        st_version_announced(s);
    s->log.receive_op = NULL;
    st_lib_log_notices(s);
    if (code != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    struct st_pathname path = st_path_in(s->log.dir, "waiting");
    (void)st_file_print(path.text, ST_FILE_OVERWRITE, "%" PRIu64 "\n", in->waiting);
    snprintf(s->workspace_id, sizeof s->workspace_id, "%016" PRIx64, s->log.identity.workspace);
    if (in->joined)
        st_lib_notice(s, "this replica was empty and has joined workspace %s", s->workspace_id);
    if (in->forks > 0)
        st_lib_notice(s,
                      "the two replicas have different records under the same numbers in %s; the "
                      "other replica's were not received",
                      in->fork);

    /* After an error, the next hook that reads the index does it. */
    if (in->records > 0 || in->joined)
        (void)strata_once_tools_refresh(s);
    return STRATA_OK;
}

int st_lib_pending(strata *s, uint64_t *count)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_conflicts_count(s, count);
    return st_lib_end_with(s, got == ST_OK ? st_index_tell_context(s->index) : got);
}

/* Each workspace has its own task 1. A merge would make one task of the two. */
static int check_numbers(strata *s, const char *other)
{
    struct st_log there;
    struct st_tail mine = {.number = 0}, theirs = {.number = 0};
    enum st_code code = st_log_open(&there, s->log.env, s->log.alloc, other, true, s->log.what);
    bool foreign = code == ST_OK && there.identity.workspace != s->log.identity.workspace;
    if (foreign)
        code = st_log_tail(&there, &theirs);
    if (foreign && code == ST_OK)
        code = st_log_tail(&s->log, &mine);
    int result = code == ST_OK ? STRATA_OK : st_lib_fault(s, &there.fault);
    st_log_close(&there);
    if (mine.number == 0 || theirs.number == 0)
        return result;
    st_lib_fail(s, ST_CONFLICT,
                "both workspaces have tasks or messages, and their numbers would clash: 1 here is "
                "not 1 in %s",
                other);
    return st_lib_hint(
        s, "nothing was received; to bring the tasks over under new numbers, run `strata "
           "export --format beads` there and `strata import --format beads` here");
}

int strata_merge_state(strata *s, const char *dir, bool adopt, strata_merge_result *out)
{
    ST_ENTER(s);
    if (st_lib_need_lasting(s, "merge another state") != STRATA_OK)
        return STRATA_DENIED;

    char other[ST_PATH_SIZE];
    struct st_fault fault;
    struct st_received in;
    memset(out, 0, sizeof *out);
    if (st_find_state(dir, false, other, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    if (st_is_same_file(st_path_in(s->log.dir, "log").text, st_path_in(other, "log").text))
        return st_lib_fail(s, ST_INVALID,
                           "%s is this workspace itself; give the directory of another replica",
                           other);
    int code = adopt ? check_numbers(s, other) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_lib_pending(s, &out->pending_before);
    if (code != STRATA_OK)
        return code;
    s->log.receive_op = st_version_due(s);
    code = st_lib_received(s, st_receive(&s->log, other, adopt, &in), &in);
    if (code != STRATA_OK)
        return code;
    if (in.own_found)
        st_lib_ledger_hold_to(s, 0, 0, "");
    st_lib_ledger_merge(s, other, in.joined);
    st_lib_redact_due(s);
    st_lib_take_names(s, other);
    st_heartbeat_each(s->log.env, other, take_slot, s, &fault);
    st_format_review(s);
    out->records = in.records;
    out->writers = in.writers;
    out->waiting = in.waiting;
    return st_lib_after_write(s, st_lib_pending(s, &out->pending_after), "the records are received",
                              "see: strata pending");
}
