/*
 * state_changes.c - waits until a log grows, or an agent gives a sign of life. It does not watch
 * the indexes: a read writes them, and would so cause the next read.
 */
#include "frontends/serve/serve.h"

#include <errno.h>

/* A command often writes to the ledger and to the log. One report is enough for both. */
#define SETTLE_MS 30

struct watched_logs {
    struct st_file_watch *watch;
    struct st_pathname dir;
    bool complete;
};

static void watch_dir(struct watched_logs *logs, const char *dir)
{
    if (!st_file_watch_add(logs->watch, dir, ST_EVENTS_GROWTH) && errno != ENOTDIR)
        logs->complete = false;
}

static int watch_writer(void *arg, const char *name)
{
    struct watched_logs *logs = arg;
    watch_dir(logs, st_path_in(logs->dir.text, "%s", name).text);
    return 0;
}

static bool watch_logs(struct st_file_watch *watch, const char *dir)
{
    const struct st_env *env = st_env_posix();
    struct watched_logs logs = {watch, st_path_in(dir, "log"), true};
    watch_dir(&logs, logs.dir.text);
    (void)env->list(env->ctx, logs.dir.text, watch_writer, &logs);
    return logs.complete;
}

/* Adding a directory twice is harmless. Doing it each time follows new epochs and restores. */
static bool watch_state(struct st_file_watch *watch, const char *state_dir)
{
    struct st_pathname ledger = st_path_in(state_dir, "strong");
    if (!watch->open && !st_file_watch_open(watch))
        return false;
    (void)st_file_watch_add(watch, st_path_in(state_dir, "agents").text, ST_EVENTS_EDITS);
    return watch_logs(watch, state_dir) &&
           (!st_is_directory(ledger.text) || watch_logs(watch, ledger.text));
}

bool serve_await_change(struct st_file_watch *watch, const char *state_dir)
{
    bool lost, moved;
    if (!watch_state(watch, state_dir))
        return false; /* without events, readers look again after each pause */
    bool written = st_file_watch_wait(watch, SERVE_TICK_MS - SERVE_PAUSE_MS) > 0;
    if (written)
        st_sleep_ms(SETTLE_MS);
    st_file_watch_drain(watch, &lost, &moved);
    (void)watch_state(watch, state_dir);
    return written;
}
