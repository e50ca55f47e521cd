/* log_open.c - opening, creating and repairing the log of this copy. */
#include "engine/store/log/log_internal.h"

#include "engine/core/ephemeral.h"
#include "engine/store/log/changed_lines.h"

#include <stdio.h>

static enum st_code log_begin(struct st_log *log, const struct st_env *env,
                              const struct st_alloc *alloc, const char *dir, const char *what)
{
    *log = (struct st_log){.env = env, .alloc = alloc, .fd = -1, .wait_ms = ST_WAIT_MS_DEFAULT};
    log->process_id = env->process_id(env->ctx);
    for (int i = 0; i < ST_LOCK_KINDS; i++)
        log->lock_fds[i] = -1;
    st_buf_init(&log->line, alloc);
    st_buf_init(&log->names, alloc);
    st_vector_init(&log->context.seen, alloc);
    snprintf(log->what, sizeof log->what, "%s", what);
    if (st_state_path_check(&log->fault, dir) != ST_OK)
        return ST_LIMIT;
    strcpy(log->dir, dir);
    int r = env->boot_id(env->ctx, log->boot_id);
    if (r < 0) /* another boot, unless st_boot_recognize() knows better */
        r = env->random(env->ctx, log->boot_id, sizeof log->boot_id);
    return r < 0 ? st_fail_system(&log->fault, r, "cannot get random numbers") : ST_OK;
}

/* Opens the locks and the page. Few commands need the receive lock, so st_log_take() opens that. */
static enum st_code files_open(struct st_log *log)
{
    enum st_code code = ST_OK;
    for (int i = 0; code == ST_OK && i < ST_LOCK_KINDS; i++)
        if (i != ST_LOCK_RECEIVE)
            code = st_lock_open(log, (enum st_lock_kind)i);
    return code == ST_OK ? st_page_map(log) : code;
}

/* Takes the append lock of a log that is not open yet. */
static enum st_code take_first(struct st_log *log)
{
    enum st_code code = files_open(log);
    return code == ST_OK ? st_log_take(log, ST_LOCK_APPEND, log->wait_ms) : code;
}

static enum st_code open_writable(struct st_log *log)
{
    const char *reason = NULL;
    enum st_code code = files_open(log);
    if (code != ST_OK || (st_epoch_due(log, &reason) == ST_OK && reason == NULL))
        return code;
    code = st_log_take(log, ST_LOCK_APPEND, log->wait_ms);
    if (code != ST_OK)
        return code;
    code = st_epoch_check(log);
    /* After a restore the page is replaced, by this process or by the one before it. */
    if (code == ST_UNAVAILABLE) {
        code = st_page_map(log);
        if (code == ST_OK)
            code = st_epoch_check(log);
    }
    st_log_drop(log, ST_LOCK_APPEND);
    return code;
}

enum st_code st_log_open(struct st_log *log, const struct st_env *env, const struct st_alloc *alloc,
                         const char *dir, bool read_only, const char *what)
{
    enum st_code code = log_begin(log, env, alloc, dir, what);
    if (code == ST_OK)
        code = st_identity_load(log);
    if (code != ST_OK)
        return code;
    code = read_only ? ST_READ_ONLY : open_writable(log);
    log->full = code == ST_NO_SPACE; /* for a new epoch, which reads do not need */
    /* With a valid page, readers know where the log ends, and never show only a part of it. */
    log->damaged = code == ST_DAMAGED && st_page_valid(log) && !st_page_frozen(log->page);
    if (code != ST_READ_ONLY && !log->full && !log->damaged)
        return code;
    log->read_only = true;
    code = st_page_map(log);
    st_boot_recognize(log);
    return code;
}

void st_log_close(struct st_log *log)
{
    if (log->env == NULL)
        return;
    const struct st_env *env = log->env;
    for (int i = 0; i < ST_LOCK_KINDS; i++) {
        st_log_drop(log, (enum st_lock_kind)i);
        if (log->lock_fds[i] >= 0)
            env->close(env->ctx, log->lock_fds[i]);
    }
    st_segment_close(log);
    if (log->page != NULL)
        env->unmap(env->ctx, log->page, sizeof *log->page);
    st_buf_release(&log->line);
    st_buf_release(&log->names);
    st_vector_release(&log->context.seen);
    memset(log, 0, sizeof *log);
}

/* Refuses records without an identity file: a new identity would hide them. */
static enum st_code check_empty(struct st_log *log, struct st_writer w, void *arg)
{
    (void)arg;
    uint64_t segment = 0;
    enum st_code code = st_segment_find(log->env, st_writer_dir(log->dir, w).text, UINT64_MAX,
                                        &segment, &log->fault);
    if (code != ST_OK || segment == 0)
        return code;
    st_fail(&log->fault, ST_DAMAGED, "%s has records, and no file `identity`", log->dir);
    return st_hint(&log->fault,
                   "put that file back from any earlier copy of this directory, or move "
                   "the directory away to begin without them");
}

static enum st_code create_locked(struct st_log *log, struct st_identity *identity)
{
    enum st_code code = st_identity_load(log);
    if (code == ST_OK)
        return st_fail(&log->fault, ST_EXISTS, "%s already contains a replica", log->dir);
    if (code != ST_NO_WORKSPACE)
        return code;
    log->fault = (struct st_fault){.code = ST_OK};
    code = st_writers_each(log, log->dir, check_empty, NULL);
    if (code == ST_OK)
        code = st_lock_open(log, ST_LOCK_RECEIVE);
    if (code != ST_OK)
        return code;
    log->identity =
        (struct st_identity){.workspace = identity->workspace, .format = identity->format};
    snprintf(log->identity.name, sizeof log->identity.name, "%s", identity->name);
    if (st_replica_is_ephemeral(identity->replica))
        log->identity.replica = identity->replica;
    else
        code = st_random_id(log, &log->identity.replica);
    if (code == ST_OK && log->identity.workspace == 0)
        code = st_random_id(log, &log->identity.workspace);
    if (code == ST_OK)
        code = st_epoch_begin(log, strcmp(identity->reason, "join") == 0 ? "join" : "init");
    struct st_tail tail;
    if (code == ST_OK)
        code = st_segment_ready(log, &tail);
    *identity = log->identity;
    return code;
}

enum st_code st_log_create(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                           struct st_identity *identity, struct st_fault *fault)
{
    struct st_log log;
    enum st_code code = log_begin(&log, env, alloc, dir, "init");
    if (code == ST_OK && st_agent_check(st_str_of(identity->name)) != ST_OK)
        code = st_fail(&log.fault, ST_INVALID, "'%s' cannot be a replica's name", identity->name);
    if (code == ST_OK)
        code = st_dir_create(&log, st_path_in(dir, "log").text);
    if (code == ST_OK)
        code = st_dir_create(&log, st_path_in(dir, "quarantine").text);
    if (code == ST_OK)
        code = take_first(&log);
    if (code == ST_OK)
        code = create_locked(&log, identity);
    if (code != ST_OK)
        *fault = log.fault;
    st_log_close(&log);
    return code;
}

enum st_code st_log_open_locked(struct st_log *log, const struct st_env *env,
                                const struct st_alloc *alloc, const char *dir, const char *what)
{
    enum st_code code = log_begin(log, env, alloc, dir, what);
    if (code == ST_OK)
        code = st_identity_load(log);
    if (code == ST_OK)
        code = files_open(log);
    if (code == ST_OK)
        code = st_log_take(log, ST_LOCK_RECEIVE, log->wait_ms);
    if (code == ST_OK)
        code = st_log_take(log, ST_LOCK_APPEND, log->wait_ms);
    if (code == ST_OK) /* another process may have repaired it meanwhile */
        code = st_log_present(log, 0);
    if (code == ST_OK)
        code = st_identity_load(log);
    st_boot_recognize(log);
    return code;
}

void st_identity_repair(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                        const struct st_replacements *replacements)
{
    struct st_log log;
    if (log_begin(&log, env, alloc, dir, "strata doctor") == ST_OK &&
        st_identity_load(&log) != ST_NO_WORKSPACE && log.fault.code != ST_VERSION &&
        take_first(&log) == ST_OK && st_identity_undo(&log, replacements) == ST_OK)
        (void)st_identity_load_checked(&log);
    st_log_close(&log);
}

enum st_code st_log_repair(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                           const char *what, struct st_fault *fault)
{
    struct st_log log;
    enum st_code code = st_log_open_locked(&log, env, alloc, dir, what);
    log.repairing = true;
    if (code == ST_OK)
        code = st_epoch_begin(&log, "repair");
    if (code != ST_OK)
        *fault = log.fault;
    st_log_close(&log);
    return code;
}
