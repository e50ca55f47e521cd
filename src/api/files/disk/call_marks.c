/* call_marks.c - see call_marks.h. Marks are hints, so those that cannot be written or read count as absent. */
#include "api/files/disk/call_marks.h"

#include "api/coordination/agent_heartbeats.h"
#include "api/internal/front_files.h"

/* A save is recorded within a minute, so only the latest calls matter. */
#define CALLS_MAX 64
/* The clock of file times advances in steps, so it is behind by up to this much. */
#define FILE_CLOCK_LAG_MS 20

struct call_mark {
    char agent[ST_AGENT_SIZE_MAX + 1];
    uint64_t id, path;           /* their checksums; path 0: any file */
    uint64_t began_ms, until_ms; /* the latter is its time limit, until a hook reports its end */
};

static uint64_t checksum_of(const char *text)
{
    return text != NULL ? st_checksum(text, strlen(text)) : 0;
}

static struct st_pathname marks_path(const strata *s)
{
    return st_path_in(s->files->home, "marks/calls");
}

/* False: this worktree shares no file, or the marks cannot be changed. The caller closes *fd. */
static bool load_locked(strata *s, int *fd, struct call_mark marks[CALLS_MAX])
{
    const struct st_env *env = s->log.env;
    if (s->log.read_only || st_files_list(s) != STRATA_OK || s->files->registry.count == 0)
        return false;

    (void)env->mkdir(env->ctx, st_path_in(s->files->home, "marks").text);
    return st_files_lock(s, marks_path(s).text, fd, ST_FILES_WAIT_MS) == STRATA_OK &&
           env->pread(env->ctx, *fd, marks, CALLS_MAX * sizeof *marks, 0) >= 0;
}

void st_hook_call_begins(strata *s, const char *id, const char *given)
{
    char path[ST_PATH_SIZE];
    struct call_mark marks[CALLS_MAX] = {}, *oldest = marks;
    ST_AUTO(st_fd_close) int fd = -1;
    if (!load_locked(s, &fd, marks))
        return;
    if (given != NULL && st_files_relative_any(s, given, path) != STRATA_OK)
        return;

    for (struct call_mark *mark = marks; mark < marks + CALLS_MAX; mark++)
        if (mark->until_ms < oldest->until_ms)
            oldest = mark;

    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    *oldest = (struct call_mark){.id = checksum_of(id),
                                 .path = given != NULL ? checksum_of(path) : 0,
                                 .began_ms = now_ms,
                                 .until_ms = now_ms + ST_TOOL_CALL_MS_MAX};
    strcpy(oldest->agent, s->agent);
    (void)s->log.env->pwrite(s->log.env->ctx, fd, marks, sizeof marks, 0);
}

void st_hook_call_ends(strata *s, const char *id)
{
    struct call_mark marks[CALLS_MAX] = {};
    ST_AUTO(st_fd_close) int fd = -1;
    if (!load_locked(s, &fd, marks))
        return;

    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    for (struct call_mark *mark = marks; mark < marks + CALLS_MAX; mark++) {
        bool is_own = strncmp(mark->agent, s->agent, sizeof mark->agent) == 0;
        if (is_own && now_ms < mark->until_ms && (id == NULL || mark->id == checksum_of(id)))
            mark->until_ms = now_ms;
    }
    (void)s->log.env->pwrite(s->log.env->ctx, fd, marks, sizeof marks, 0);
}

/* A client that is killed reports the end of no call. */
static bool ran_at(strata *s, const struct call_mark *mark, uint64_t time_ms)
{
    if (time_ms < mark->began_ms || time_ms >= mark->until_ms)
        return false;

    strata_presence presence = strata_agent_presence(s, mark->agent);
    return presence.state != STRATA_PRESENCE_ENDED || time_ms < presence.since_ms;
}

int st_call_marks_find(strata *s, const char *path, uint64_t saved_ms,
                       char agent[ST_AGENT_SIZE_MAX + 1])
{
    struct call_mark marks[CALLS_MAX] = {};
    (void)st_read_start(s->log.env, marks_path(s).text, marks, sizeof marks);

    int count = 0;
    for (struct call_mark *mark = marks; mark < marks + CALLS_MAX; mark++) {
        mark->agent[ST_AGENT_SIZE_MAX] = '\0';
        bool may_write = st_agent_check(st_str_of(mark->agent)) == ST_OK &&
                         (mark->path == 0 || mark->path == checksum_of(path));
        if (!may_write || !ran_at(s, mark, saved_ms + FILE_CLOCK_LAG_MS))
            continue;
        if (count == 1 && strcmp(agent, mark->agent) != 0)
            return 2;

        strcpy(agent, mark->agent);
        count = 1;
    }
    return count;
}
