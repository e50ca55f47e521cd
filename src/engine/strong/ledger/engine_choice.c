/*
 * engine_choice.c - which engine keeps the ledger in <state>/strong: the one that the file
 * cluster/ledger names, or else the file engine. Each move begins an epoch of the log, so an open handle
 * reads that file again only when the epoch changes.
 */
#include "engine/strong/ledger/ledger.h"

#include "engine/strong/ledger/etcd_engine.h"
#include "engine/strong/ledger/git_engine.h"

#include <errno.h>
#include <stdio.h>
#include <sys/param.h>

static bool ledger_dir(const char *state_dir, const char *name, char out[ST_PATH_SIZE])
{
    return snprintf(out, ST_PATH_SIZE, "%s/strong%s", state_dir, name) < ST_PATH_SIZE;
}

static enum st_code make_directory(const struct st_env *env, const char *state_dir,
                                   const char *name, struct st_fault *fault)
{
    char path[ST_PATH_SIZE];
    if (!ledger_dir(state_dir, name, path))
        return st_fail(fault, ST_LIMIT, "the path of the state directory is too long: %.80s...",
                       state_dir);
    int r = env->mkdir(env->ctx, path);
    return r < 0 && r != -EEXIST ? st_fail_system(fault, r, "cannot create %s", path) : ST_OK;
}

enum st_code st_ledger_found(const struct st_env *env, const struct st_alloc *alloc,
                             const char *state_dir, uint64_t workspace, const char *replica_name,
                             bool decides, struct st_fault *fault)
{
    char dir[ST_PATH_SIZE];
    enum st_code code = make_directory(env, state_dir, "", fault);
    if (code == ST_OK)
        code = make_directory(env, state_dir, "/run", fault);
    if (code != ST_OK)
        return code;
    ledger_dir(state_dir, "", dir);
    return st_file_found(env, alloc, dir, workspace, replica_name, decides, fault);
}

bool st_ledger_exists(const struct st_env *env, const char *state_dir)
{
    char dir[ST_PATH_SIZE];
    return ledger_dir(state_dir, "", dir) && st_file_exists(env, dir);
}

enum st_code st_ledger_glance(const struct st_env *env, const struct st_alloc *alloc,
                              const char *state_dir, uint64_t *workspace, bool *empty)
{
    char dir[ST_PATH_SIZE];
    return ledger_dir(state_dir, "", dir) ? st_file_glance(env, alloc, dir, workspace, empty)
                                          : ST_LIMIT;
}

uint64_t st_ledger_moves(const struct st_env *env, const char *state_dir)
{
    char dir[ST_PATH_SIZE];
    return ledger_dir(state_dir, "", dir) ? st_log_moves(env, dir) : 0;
}

/* A machine of a cluster that lost its copy begins an empty one, and receives the ledger again. */
static bool found_again(const struct st_env *env, const struct st_alloc *alloc,
                        const char *state_dir, struct st_fault *fault)
{
    struct st_shared_settings settings;
    struct st_log records;
    if (st_shared_settings_read(env, state_dir, &settings, fault) != ST_OK || settings.cluster == 0)
        return false;
    bool found = st_log_open(&records, env, alloc, state_dir, true, "ledger") == ST_OK &&
                 st_ledger_found(env, alloc, state_dir, records.identity.workspace,
                                 records.identity.name, false, fault) == ST_OK;
    st_log_close(&records);
    return found;
}

static enum st_code fence_locked(struct st_file *f)
{
    struct st_shared_settings settings;
    struct st_identity id = f->log.identity;
    enum st_code code =
        st_shared_settings_read(f->log.env, f->state_dir, &settings, &f->order.fault);
    id.is_shared_ledger = settings.cluster != 0;
    if (code == ST_OK && settings.cluster != 0)
        code = st_role_give_up(&f->order);
    if (code == ST_OK)
        code = st_log_describe(f->log.env, f->log.dir, &id, &f->order.fault);
    if (code == ST_OK)
        f->log.identity = id;
    return code;
}

enum st_code st_engine_fence(struct st_file *f, const struct st_shared_settings *settings)
{
    if (st_log_lock(&f->log) != ST_OK)
        return st_file_log_fault(f);
    enum st_code code = settings != NULL ? st_shared_settings_write(f, *settings) : ST_OK;
    if (code == ST_OK)
        code = fence_locked(f);
    st_log_unlock(&f->log);
    return code != ST_OK || st_log_renew(&f->log, "upgrade") == ST_OK ? code : st_file_log_fault(f);
}

static enum st_code choose_git(struct st_file *f, const struct st_shared_settings *settings)
{
    enum st_code code = st_git_engine_open(f, settings);
    if (code != ST_OK)
        return code;

    f->chosen_epoch = f->log.identity.epoch;
    f->order.engine = &f->git->engine;
    if (f->etcd != NULL)
        f->etcd->settings.cluster = 0;
    return ST_OK;
}

static enum st_code choose(struct st_file *f)
{
    struct st_shared_settings settings;
    struct st_tail tail;
    if (f->chosen_epoch != 0 && st_log_tail(&f->log, &tail) != ST_OK) /* learns the new epoch */
        return st_file_log_fault(f);
    enum st_code code =
        st_shared_settings_read(f->log.env, f->state_dir, &settings, &f->order.fault);
    bool cluster = settings.cluster != 0;
    if (code == ST_OK && cluster != f->log.identity.is_shared_ledger && !f->log.read_only) {
        code = st_engine_fence(f, NULL);
        return code == ST_OK ? choose(f) : code;
    }
    if (code == ST_OK && settings.remote[0] != '\0')
        return choose_git(f, &settings);
    if (code == ST_OK && cluster)
        code = st_etcd_open(f);
    if (code != ST_OK)
        return code;
    f->chosen_epoch = f->log.identity.epoch;
    f->order.engine = cluster ? &f->etcd->engine : &st_file_engine;
    if (f->etcd != NULL) {
        f->etcd->settings = settings;
        f->etcd->machine = st_shared_machine_number(f, &settings);
        f->etcd->copied = cluster && st_shared_settings_copied(f, &settings);
    }
    return ST_OK;
}

enum st_code st_engine_follow(struct st_file *f)
{
    struct st_etcd *e = f->etcd;
    if (e != NULL && e->queue != NULL && e->queue->retired) {
        if (!f->log.read_only)
            (void)found_again(f->log.env, f->log.alloc, f->state_dir, &f->order.fault);
        if (st_file_reopen(f) != ST_OK)
            return f->order.fault.code;
        st_etcd_queue_unmap(e);
    }
    const struct st_page *page = f->log.page;
    bool due = f->chosen_epoch == 0 ||
               (page != NULL && st_shared_load(&page->epoch) != f->chosen_epoch) ||
               (e != NULL && e->settings.cluster != 0 && e->settings.phase != ST_PHASE_IN);
    enum st_code code = due ? choose(f) : ST_OK;
    if (code == ST_OK && f->etcd != NULL && f->order.engine == &f->etcd->engine)
        st_etcd_queue_map(f->etcd);
    return code;
}

uint64_t st_engine_level_needed(struct st_file *f)
{
    if (f->records == NULL)
        return ST_FORMAT_OLDEST_WRITTEN - ST_FORMAT_ABOVE_LEVEL;

    /* Another process may have raised the format. That has begun an epoch, which this call notices. */
    struct st_tail ignored;
    (void)st_log_tail(f->records, &ignored);
    return MAX(f->records->identity.format, ST_FORMAT_OLDEST_WRITTEN) - ST_FORMAT_ABOVE_LEVEL;
}

uint32_t st_ledger_format(struct st_ledger *s)
{
    if (!st_ledger_is_shared(s))
        return 0;

    struct st_file *f = st_file_of(s->order);
    uint64_t level = 0;
    if (st_ledger_remote(s) == NULL) {
        level = st_etcd_cursor(f->etcd).guard.level;
    } else {
        st_git_cursor_load(f->git);
        level = f->git->cursor.header.level;
    }

    uint64_t number = level + ST_FORMAT_ABOVE_LEVEL;
    return st_format_is_written(number) ? (uint32_t)number : 0;
}

enum st_code st_ledger_open(struct st_ledger **out, const struct st_env *env,
                            const struct st_alloc *alloc, const char *state_dir, bool read_only,
                            const char *what, uint64_t wait_ms, struct st_fault *fault)
{
    char dir[ST_PATH_SIZE], run[ST_PATH_SIZE];
    struct st_order *order;
    if (!ledger_dir(state_dir, "", dir) || !ledger_dir(state_dir, "/run", run))
        return st_fail(fault, ST_LIMIT, "the path of the state directory is too long: %.80s...",
                       state_dir);
    if (!st_file_exists(env, dir) && (read_only || !found_again(env, alloc, state_dir, fault))) {
        st_fail(fault, ST_UNAVAILABLE, "this replica is not the coordinator: it has no %s", dir);
        return st_hint(fault, "nothing was recorded; if the coordinator is lost for good, an "
                              "operator can run `strata coordinator move --force` here");
    }
    enum st_code code = st_file_open(&order, env, alloc, dir, read_only, what, wait_ms, fault);
    if (code != ST_OK)
        return code;
    snprintf(st_file_of(order)->state_dir, ST_PATH_SIZE, "%s", state_dir);
    if (st_engine_follow(st_file_of(order)) == ST_OK)
        return st_ledger_stand(out, order, env, alloc, run, fault);
    *fault = order->fault;
    order->engine->close(order);
    return fault->code;
}

enum st_code st_ledger_open_aside(struct st_ledger **out, const struct st_env *env,
                                  const struct st_alloc *alloc, const char *dir, const char *what,
                                  struct st_fault *fault)
{
    struct st_order *order;
    enum st_code code = st_file_open(&order, env, alloc, dir, true, what, 0, fault);
    return code == ST_OK ? st_ledger_stand(out, order, env, alloc, NULL, fault) : code;
}
