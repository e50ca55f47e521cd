/* land_warm.c - see land_warm.h. */
#include "runner/merge_queue/land_warm.h"

#include "api/commits/git_work.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/land_notes.h"

#include <errno.h>

#define NOTES   "warm"
#define OPEN    "open"
#define SETTLED "settled"

static bool add_note(struct land_git *g, const char *path, const char *task, const char *value)
{
    return land_note_add(path, task, value) ||
           land_trouble(g, "cannot write %s: %s", path, strerror(errno));
}

bool land_warm_note(struct land_git *g, const struct land_scratch *scratch, const char *task)
{
    return add_note(g, st_path_in(scratch->home.text, NOTES).text, task, OPEN);
}

bool land_warm_settle(struct land_git *g, const char *path, const char *task)
{
    return add_note(g, path, task, SETTLED);
}

struct warm_search {
    struct land_git *git;
    json_t *tasks;
};

static int read_target(void *arg, const char *name)
{
    struct warm_search *x = arg;
    struct land_git *g = x->git;
    const char *path = land_format(g, "%s/" ST_GIT_LANDERS_DIR "/%s/" NOTES, g->common, name);
    json_auto_t *open = json_object();
    for (struct st_str rest = st_str_of(land_notes_read(g, path)), line;
         st_line_next(&rest, &line);) {
        struct st_str key = st_take_until(&line, ' ');
        const char *task = land_format(g, "%.*s", (int)key.n, key.p);
        if (st_str_equal(line, ST_STR(OPEN)))
            (void)json_object_set_new(open, task, json_string_nocheck(path));
        else if (st_str_equal(line, ST_STR(SETTLED)))
            (void)json_object_del(open, task);
    }

    out_need_memory(json_object_update(x->tasks, open) == 0);
    return 0;
}

bool land_warm_read(struct land_git *g, json_t *tasks)
{
    if (g->common == NULL)
        return true;

    const struct st_env *env = st_env_posix();
    struct st_pathname homes = st_path_in(g->common, ST_GIT_LANDERS_DIR);
    int error = env->list(env->ctx, homes.text, read_target, &(struct warm_search){g, tasks});
    if (error < 0 && error != -ENOENT)
        return land_trouble(g, "cannot read %s: %s", homes.text, strerror(-error));
    return land_git_answered(g);
}
