/* grant_marks.c - see grant_marks.h. */
#include "api/files/list/grant_marks.h"

#include "base/os/file_replace.h"

#include <inttypes.h>
#include <stdio.h>

/* A holder that dies leaves its mark behind. Without a mark, a release only names more files. */
#define MARK_AGE_MS_MAX (UINT64_C(24) * 60 * 60 * 1000)
#define ANY_TOKEN       0

static struct st_pathname mark_path(const strata *s, uint64_t token, uint64_t time_ms)
{
    return st_path_in(s->log.dir, "views/grants/%" PRIu64 "-%" PRIu64, token, time_ms);
}

struct mark_search {
    strata *s;
    uint64_t token, latest_ms;
};

static int visit_mark(void *arg, const char *name)
{
    struct mark_search *search = arg;
    const struct st_env *env = search->s->log.env;
    struct st_str rest = st_str_of(name);
    uint64_t token, time_ms;
    if (!st_take_digits(&rest, UINT64_MAX / 16, &token) || !st_take_text(&rest, "-") ||
        !st_take_digits(&rest, UINT64_MAX / 16, &time_ms))
        return 0;

    bool is_wanted = search->token == ANY_TOKEN || search->token == token;
    uint64_t now_ms = env->wall_ms(env->ctx);
    if (time_ms + MARK_AGE_MS_MAX < now_ms)
        (void)st_file_remove(mark_path(search->s, token, time_ms).text);
    else if (is_wanted && time_ms <= now_ms && time_ms > search->latest_ms)
        search->latest_ms = time_ms;
    return 0;
}

uint64_t st_grant_mark_ms(strata *s, uint64_t token)
{
    const struct st_env *env = s->log.env;
    struct mark_search search = {s, token, 0};
    (void)env->list(env->ctx, st_path_in(s->log.dir, "views/grants").text, visit_mark, &search);
    return search.latest_ms;
}

uint64_t st_grant_marks_latest_ms(strata *s)
{
    return st_grant_mark_ms(s, ANY_TOKEN);
}

void st_grant_mark_add(strata *s, uint64_t token)
{
    const struct st_env *env = s->log.env;
    env->mkdir(env->ctx, st_path_in(s->log.dir, "views/grants").text);
    st_file_create(mark_path(s, token, env->wall_ms(env->ctx)).text);
}

void st_grant_mark_remove(strata *s, uint64_t token)
{
    (void)st_file_remove(mark_path(s, token, st_grant_mark_ms(s, token)).text);
}
