/* grant_marks.c - see grant_marks.h. */
#include "api/files/list/grant_marks.h"

#include "base/os/file_replace.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#define DIRECTORY "views/grants"
#define TURN      "-turn"
/* A holder that dies leaves its mark behind. Without a mark, a release only names more files. */
#define MARK_AGE_MS_MAX (UINT64_C(24) * 60 * 60 * 1000)
#define MEANT_MS        (UINT64_C(10) * 60 * 1000)
#define ANY_TOKEN       0

struct mark_search {
    strata *s;
    uint64_t token;
    bool removes;
    const char *path; /* NULL: no file is asked for */
    struct st_grant_times found;
};

static bool lists_file(const struct mark_search *search, const char *name)
{
    size_t size = 0;
    char *text = st_file_read(st_path_in(search->s->log.dir, DIRECTORY "/%s", name).text,
                              ST_FILE_SIZE_MAX, &size);
    bool is_listed = false;
    for (struct st_str rest = {text, text != NULL ? size : 0}; rest.n > 0 && !is_listed;)
        is_listed = st_str_equal(st_take_until(&rest, '\0'), st_str_of(search->path));
    free(text);
    return is_listed;
}

static int visit_mark(void *arg, const char *name)
{
    struct mark_search *search = arg;
    const struct st_env *env = search->s->log.env;
    struct st_str rest = st_str_of(name);
    uint64_t token, time_ms;
    if (!st_take_digits(&rest, UINT64_MAX / 16, &token) || !st_take_text(&rest, "-") ||
        !st_take_digits(&rest, UINT64_MAX / 16, &time_ms))
        return 0;

    uint64_t now_ms = env->wall_ms(env->ctx);
    bool is_wanted = search->token == ANY_TOKEN || search->token == token;
    if (time_ms + MARK_AGE_MS_MAX < now_ms || (is_wanted && search->removes)) {
        (void)st_file_remove(st_path_in(search->s->log.dir, DIRECTORY "/%s", name).text);
        return 0;
    }
    if (!is_wanted || time_ms > now_ms)
        return 0;

    search->found.latest_ms = MAX(search->found.latest_ms, time_ms);
    if (!st_take_text(&rest, TURN))
        return 0;

    search->found.turn_ms = MAX(search->found.turn_ms, time_ms);
    if (search->path != NULL && lists_file(search, name))
        search->found.read_ms = MAX(search->found.read_ms, time_ms);

    bool is_earliest = search->found.meant_ms == 0 || time_ms < search->found.meant_ms;
    if (is_earliest && now_ms <= time_ms + MEANT_MS)
        search->found.meant_ms = time_ms;
    return 0;
}

static struct st_grant_times search_marks(struct mark_search search)
{
    const struct st_env *env = search.s->log.env;
    (void)env->list(env->ctx, st_path_in(search.s->log.dir, DIRECTORY).text, visit_mark, &search);
    return search.found;
}

struct st_grant_times st_grant_marks_read(strata *s)
{
    return search_marks((struct mark_search){s, .token = ANY_TOKEN});
}

struct st_grant_times st_grant_marks_of_file(strata *s, const char *path)
{
    return search_marks((struct mark_search){s, .token = ANY_TOKEN, .path = path});
}

uint64_t st_grant_mark_ms(strata *s, uint64_t token)
{
    return search_marks((struct mark_search){s, .token = token}).latest_ms;
}

void st_grant_mark_remove(strata *s, uint64_t token)
{
    (void)search_marks((struct mark_search){s, token, .removes = true});
}

void st_grant_mark_add(strata *s, uint64_t token, bool is_turn, struct st_str files)
{
    const struct st_env *env = s->log.env;
    struct st_pathname mark = st_path_in(s->log.dir, DIRECTORY "/%" PRIu64 "-%" PRIu64 "%s", token,
                                         env->wall_ms(env->ctx), is_turn ? TURN : "");
    env->mkdir(env->ctx, st_path_in(s->log.dir, DIRECTORY).text);
    (void)st_file_write(mark.text, ST_FILE_OVERWRITE, files);
}
