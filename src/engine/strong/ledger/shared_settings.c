/* shared_settings.c - see shared_settings.h. */
#include "engine/strong/ledger/shared_settings.h"

#include "base/os/file_replace.h"
#include "engine/strong/ledger/entry_lines.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/rules/cluster_state.h"

#include <errno.h>

#define NUMBERS_SIZE  offsetof(struct st_shared_settings, remote)
#define SETTINGS_FILE ST_CLUSTER_DIR "/" ST_CLUSTER_LEDGER_FILE

enum st_code st_shared_settings_read(const struct st_env *env, const char *state_dir,
                                     struct st_shared_settings *out, struct st_fault *fault)
{
    struct st_pathname path = st_path_in(state_dir, SETTINGS_FILE);
    char text[512];
    *out = (struct st_shared_settings){0};
    int n = st_read_start(env, path.text, text, sizeof text);
    if (n == -ENOENT || n == -ENOTDIR)
        return ST_OK;
    if (n < 0)
        return st_fail_system(fault, n, "cannot read %s", path.text);
    struct st_str line = st_take_until(&(struct st_str){text, (size_t)n}, '\n');
    if (st_hex_numbers_take(&line, out, NUMBERS_SIZE) && line.n < sizeof out->remote) {
        memcpy(out->remote, line.p, line.n);
        return ST_OK;
    }
    st_fail(fault, ST_DAMAGED, "%s is damaged", path.text);
    return st_hint(fault,
                   "an operator must remove that file, run `strata cluster leave`, and join again");
}

bool st_git_ledger_is_used(const char *state_dir)
{
    struct st_shared_settings settings;
    struct st_fault ignored;
    return st_exists(st_path_in(state_dir, SETTINGS_FILE).text) &&
           st_shared_settings_read(st_env_posix(), state_dir, &settings, &ignored) == ST_OK &&
           settings.remote[0] != '\0';
}

static uint64_t path_number(const struct st_file *f)
{
    char path[ST_PATH_SIZE];
    return st_real_path(f->state_dir, path) ? st_checksum(path, strlen(path)) : 0;
}

static uint64_t inode_number(const struct st_file *f)
{
    struct st_file_info info = {0};
    f->log.env->look(f->log.env->ctx, f->state_dir, &info);
    return info.inode ^ info.birth_ns;
}

/* A renamed directory keeps its inode, and a restored one its path. */
bool st_shared_settings_copied(const struct st_file *f, const struct st_shared_settings *settings)
{
    return settings->inode != inode_number(f) && settings->path != path_number(f);
}

/* Copies of a directory have one replica id, and other run files. With one number, each would take the
 * other's commands for dead. So would a machine that has lost its run files. */
uint64_t st_shared_machine_number(const struct st_file *f,
                                  const struct st_shared_settings *settings)
{
    struct st_file_info runs = {0};
    f->log.env->look(f->log.env->ctx, st_path_in(f->log.dir, "run").text, &runs);
    const uint64_t parts[] = {settings->salt, runs.inode, runs.birth_ns};
    return settings->replica >> 32 << 32 | (uint32_t)st_checksum(parts, sizeof parts) | 1;
}

enum st_code st_shared_settings_write(struct st_file *f, struct st_shared_settings settings)
{
    const struct st_env *env = f->log.env;
    struct st_fault *fault = &f->order.fault;
    struct st_pathname dir = st_path_in(f->state_dir, ST_CLUSTER_DIR);
    struct st_pathname path = st_path_in(f->state_dir, SETTINGS_FILE);
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = f->log.alloc};
    bool is_on_remote = settings.remote[0] != '\0';
    settings.path = path_number(f);
    settings.inode = inode_number(f);
    st_hex_numbers_add(&text, &settings, NUMBERS_SIZE);
    st_buf_add_text(&text, settings.remote);
    st_buf_add_char(&text, '\n');
    int r = text.failed ? -ENOMEM : 0;
    if (settings.cluster == 0)
        r = st_file_remove(path.text) || errno == ENOENT ? 0 : -errno;
    else if (!st_directory_make(dir.text, is_on_remote ? 0777 : 0700))
        r = -errno;
    else if (r == 0 && st_file_put(env, path.text, st_buf_str(&text), true, fault) != ST_OK)
        return fault->code;
    if (r == 0)
        r = env->sync_directory(env->ctx, dir.text);
    if (r == 0)
        r = env->sync_directory(env->ctx, f->state_dir);
    if (settings.cluster == 0 &&
        f->git != NULL) /* a cluster has to make it anew, for its own mode */
        st_directory_remove(dir.text);
    st_point(&f->log, "etcd.settings");
    return r < 0 ? st_fail_system(fault, r, "cannot write %s", path.text) : ST_OK;
}
