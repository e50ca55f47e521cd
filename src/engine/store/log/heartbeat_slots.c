#include "engine/store/log/heartbeat_slots.h"

#include "engine/store/log/log_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#define SLOT_SEAL_SIZE 17 /* checksum and newline */

size_t st_slot_format(const struct st_slot *slot, char line[ST_SLOT_LINE_SIZE])
{
    int n = snprintf(line, ST_SLOT_LINE_SIZE, "%015" PRIu64 " %016" PRIx64 " %016" PRIx64 " ",
                     slot->time_ms, slot->replica, slot->incarnation);
    uint64_t sum = st_checksum(line, (size_t)n);
    n += snprintf(line + n, ST_SLOT_LINE_SIZE - (size_t)n, "%016" PRIx64 "\n", sum);
    return (size_t)n;
}

bool st_slot_parse(const char *line, size_t n, struct st_slot *slot)
{
    uint64_t sum;
    if (n <= SLOT_SEAL_SIZE || line[n - 1] != '\n' ||
        !st_parse_hex64(line + n - SLOT_SEAL_SIZE, &sum) ||
        sum != st_checksum(line, n - SLOT_SEAL_SIZE))
        return false;
    return sscanf(line, "%" SCNu64 " %" SCNx64 " %" SCNx64, &slot->time_ms, &slot->replica,
                  &slot->incarnation) == 3;
}

static enum st_code slot_open(struct st_log *log, const char *agent, int *fd)
{
    const struct st_env *env = log->env;
    struct st_pathname path = st_path_in(log->dir, "board/%s", agent);
    int r = env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (r == -ENOENT) {
        env->mkdir(env->ctx, st_path_in(log->dir, "board").text);
        r = env->open(env->ctx, path.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    }
    *fd = r >= 0 ? r : -1;
    return st_io(log, r, "open", path.text);
}

static bool later(const struct st_slot *a, const struct st_slot *b, uint64_t now_ms)
{
    if (a->time_ms != b->time_ms)
        return st_time_is_later(a->time_ms, b->time_ms, now_ms);
    return a->replica > b->replica;
}

enum st_code st_heartbeat_beat(struct st_log *log, const struct st_slot *slot, int *fd)
{
    const struct st_env *env = log->env;
    if (st_agent_check(st_str_of(slot->agent)) != ST_OK)
        return st_fail(&log->fault, ST_INVALID, "'%s' is not an agent's name", slot->agent);
    if (log->read_only)
        return st_log_refuse(log);
    if (*fd < 0 && slot_open(log, slot->agent, fd) != ST_OK)
        return log->fault.code;
    struct st_slot there;
    char line[ST_SLOT_LINE_SIZE + 1] = "";
    ssize_t n = env->pread(env->ctx, *fd, line, ST_SLOT_LINE_SIZE, 0);
    if (n > 0 && st_slot_parse(line, (size_t)n, &there) &&
        later(&there, slot, env->wall_ms(env->ctx)))
        return ST_OK;
    int r = st_write_all(env, *fd, line, st_slot_format(slot, line), 0);
    return st_io(log, r, "write the heartbeat of", slot->agent);
}

struct each {
    const struct st_env *env;
    const char *dir;
    void (*visit)(void *arg, const struct st_slot *slot);
    void *arg;
};

static int each_file(void *arg, const char *name)
{
    struct each *e = arg;
    struct st_slot slot;
    char line[ST_SLOT_LINE_SIZE + 1] = "";
    if (st_agent_check(st_str_of(name)) != ST_OK)
        return 0;
    snprintf(slot.agent, sizeof slot.agent, "%s", name);
    int n = st_read_start(e->env, st_path_in(e->dir, "%s", name).text, line, ST_SLOT_LINE_SIZE);
    if (n > 0 && st_slot_parse(line, (size_t)n, &slot))
        e->visit(e->arg, &slot);
    return 0;
}

enum st_code st_heartbeat_each(const struct st_env *env, const char *state_dir,
                               void (*visit)(void *arg, const struct st_slot *slot), void *arg,
                               struct st_fault *fault)
{
    struct st_pathname dir = st_path_in(state_dir, "board");
    int r = env->list(env->ctx, dir.text, each_file, &(struct each){env, dir.text, visit, arg});
    return r < 0 && r != -ENOENT ? st_fail_system(fault, r, "cannot list %s", dir.text) : ST_OK;
}
