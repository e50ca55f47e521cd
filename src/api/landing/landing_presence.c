/*
 * landing_presence.c - whether a lander runs on this machine, and what it does.
 *
 * Each lander locks a file of its own in <state>/landers, so its death ends its presence. The file has
 * one line of a fixed size: "SINCE_MS TASK STEP".
 */
#include "api/internal/merge_queue.h"
#include "api/landing/landing_state.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#define LANDERS   "landers"
#define LINE_SIZE 160

int st_lander_begin(strata *s)
{
    ST_ENTER(s);
    if (s->lander_fd >= 0)
        return STRATA_OK;

    const struct st_env *env = s->log.env;
    struct st_pathname dir = st_path_in(s->log.dir, LANDERS);
    (void)env->mkdir(env->ctx, dir.text); /* if it fails, the next call says why */
    (void)env->random(env->ctx, &s->lander_id, sizeof s->lander_id);

    /* A reader removes the files that are not locked, but skips hidden ones. */
    struct st_pathname hidden = st_path_in(dir.text, ".%016" PRIx64, s->lander_id);
    int fd = env->open(env->ctx, hidden.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0)
        return st_lib_fail_system(s, fd, "create", hidden.text);

    struct st_pathname path = st_path_in(dir.text, "%016" PRIx64, s->lander_id);
    int failure = env->lock_try(env->ctx, fd);
    if (failure == 0)
        failure = env->rename(env->ctx, hidden.text, path.text);
    if (failure != 0) {
        (void)env->close(env->ctx, fd);
        (void)env->unlink(env->ctx, hidden.text);
        return st_lib_fail_system(s, failure, "lock", path.text);
    }

    s->lander_fd = fd;
    return STRATA_OK;
}

void st_lander_step(strata *s, const char *id, const char *step)
{
    ST_ENTER_VOID(s);
    if (s->lander_fd < 0)
        return;

    const struct st_env *env = s->log.env;
    char line[LINE_SIZE] = "";
    if (id != NULL)
        snprintf(line, sizeof line, "%" PRIu64 " %s %s", env->wall_ms(env->ctx), id,
                 step != NULL ? step : "");
    (void)st_write_all(env, s->lander_fd, line, sizeof line, 0);
}

void st_lander_end(strata *s)
{
    ST_ENTER_VOID(s);
    if (s->lander_fd < 0)
        return;

    const struct st_env *env = s->log.env;
    (void)env->unlink(env->ctx, st_path_in(s->log.dir, LANDERS "/%016" PRIx64, s->lander_id).text);
    (void)env->close(env->ctx, s->lander_fd);
    s->lander_fd = -1;
}

struct lander_search {
    const strata *s;
    struct st_lander *out;
};

static void read_step(const struct st_env *env, int fd, struct st_lander *out)
{
    char line[LINE_SIZE + 1] = "";
    (void)env->pread(env->ctx, fd, line, LINE_SIZE, 0);

    struct st_str rest = st_str_of(line);
    out->since_ms = st_task_number_in(st_take_until(&rest, ' '));
    struct st_str task = st_take_until(&rest, ' ');
    snprintf(out->task, sizeof out->task, "%.*s", (int)task.n, task.p);
    snprintf(out->step, sizeof out->step, "%.*s", (int)rest.n, rest.p);
}

/* Stops at a lander that is busy. */
static int look_at_lander(void *arg, const char *name)
{
    struct lander_search *search = arg;
    const struct st_env *env = search->s->log.env;
    struct st_pathname path = st_path_in(search->s->log.dir, LANDERS "/%s", name);
    int fd = name[0] != '.' ? env->open(env->ctx, path.text, ST_OPEN_READ) : -1;
    if (fd < 0)
        return 0;

    int locked = env->lock_try(env->ctx, fd);
    if (locked == 0)
        (void)env->unlink(env->ctx, path.text);
    if (locked == -EWOULDBLOCK) {
        search->out->runs = true;
        read_step(env, fd, search->out);
    }

    (void)env->close(env->ctx, fd);
    return search->out->task[0] != '\0';
}

int st_lander_get(strata *s, struct st_lander *out)
{
    ST_ENTER(s);
    *out = (struct st_lander){0};

    /* If the directory is missing, no lander has ever run. */
    const struct st_env *env = s->log.env;
    struct lander_search search = {s, out};
    (void)env->list(env->ctx, st_path_in(s->log.dir, LANDERS).text, look_at_lander, &search);
    return STRATA_OK;
}
