/* engine_choice.c - which engine keeps the ledger of a state directory: the file engine, in
 * <state>/strong. */
#include "ledger/ledger.h"

#include "ledger/file_engine.h"

#include <errno.h>
#include <stdio.h>

static bool ledger_dir(const char *state_dir, const char *name, char out[ST_PATH_SIZE])
{
    return snprintf(out, ST_PATH_SIZE, "%s/strong%s", state_dir, name) < ST_PATH_SIZE;
}

static enum st_code make_directory(const struct st_env *env, const char *state_dir,
                                   const char *name, struct st_fault *fault)
{
    char path[ST_PATH_SIZE];
    if (!ledger_dir(state_dir, name, path))
        return st_fail(fault, ST_LIMIT, "the path is too long");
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

enum st_code st_ledger_open(struct st_ledger **out, const struct st_env *env,
                            const struct st_alloc *alloc, const char *state_dir, bool read_only,
                            const char *what, uint64_t wait_ms, struct st_fault *fault)
{
    char dir[ST_PATH_SIZE], run[ST_PATH_SIZE];
    struct st_order *order;
    if (!ledger_dir(state_dir, "", dir) || !ledger_dir(state_dir, "/run", run))
        return st_fail(fault, ST_LIMIT, "the path is too long");
    if (!st_file_exists(env, dir)) {
        st_fail(fault, ST_UNAVAILABLE, "this copy of the workspace does not decide: it has no %s",
                dir);
        return st_hint(fault, "nothing was recorded; if the copy that decides is lost for ever, a "
                              "person can run `strata coordinator move --force` here");
    }
    enum st_code code = st_file_open(&order, env, alloc, dir, read_only, what, wait_ms, fault);
    return code == ST_OK ? st_ledger_stand(out, order, env, alloc, run, fault) : code;
}
