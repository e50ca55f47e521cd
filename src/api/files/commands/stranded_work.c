/*
 * stranded_work.c - which of an agent's work will not reach the next agent. See front_sharing.h.
 *
 * In a worktree that tracks no directory, Git carries the work, so that is whatever is not committed. In
 * one that does, the records carry most of it. Files that stay there for good must not be named after
 * each task, so only those count that have changed since the task was added, and since the agent was last told.
 * The time of <state>/told-files/<agent> says when that was.
 */
#include "api/commits/git_tree.h"
#include "api/coordination/agent_heartbeats.h"
#include "api/files/commands/uncommitted.h"
#include "api/files/git/file_questions.h"
#include "api/files/views/adopted_layout.h"
#include "api/internal/front_files.h"
#include "api/internal/front_sharing.h"
#include "api/internal/uncommitted_work.h"
#include "engine/core/agent_address.h"

#define TOLD_FOLDER "told-files"
/* The time of a file lags behind the clock by up to one tick of the kernel. */
#define TICK_NS (10 * (int64_t)ST_NS_PER_MS)

struct stranded_search {
    strata *s;
    bool tracks_directory;
    int64_t since_ns;
    struct st_buf skipped, uncommitted; /* paths, each with a NUL */
    struct st_map named;
    st_stranded_work_visit *visit;
    void *arg;
};

static void stranded_search_release(struct stranded_search *w)
{
    st_buf_release(&w->skipped);
    st_buf_release(&w->uncommitted);
    st_map_release(&w->named);
}

static struct st_address teller_of(const strata *s)
{
    return st_agent_address(s->agent[0] != '\0' ? s->agent : "anyone");
}

static int64_t start_of_work(strata *s, const char *task)
{
    strata_task t;
    int64_t added_ns = 0;
    if (strata_task_get(s, task, &t) == STRATA_OK)
        added_ns = (int64_t)t.created_ms * (int64_t)ST_NS_PER_MS - TICK_NS;

    struct st_pathname told = st_path_in(s->log.dir, TOLD_FOLDER "/%s", teller_of(s).text);
    int64_t told_ns = st_file_mtime_ns(told.text);
    return told_ns > added_ns ? told_ns : added_ns;
}

void st_stranded_work_told(strata *s)
{
    int fd = st_agent_file_open(s, TOLD_FOLDER, teller_of(s).text, 0);
    if (fd < 0)
        return;
    (void)st_write_all(s->log.env, fd, "\n", 1, 0); /* at worst, the agent is told again */
    st_fd_close(&fd);
}

/* --- candidates ------------------------------------------------------------------------------- */

static int note_tracked(void *arg, const strata_tracked *file)
{
    struct stranded_search *w = arg;
    w->tracks_directory = w->tracks_directory || file->directory;
    if (!file->pattern)
        st_buf_add(&w->skipped, file->path, strlen(file->path) + 1); /* it may be on hold */
    return 0;
}

static void note_skipped(void *arg, const struct st_remark *remark)
{
    struct stranded_search *w = arg;
    if (remark->kind == ST_REMARK_SKIPPED)
        st_buf_add(&w->skipped, remark->path, strlen(remark->path) + 1);
}

static int note_uncommitted(void *arg, const struct st_uncommitted *file)
{
    struct stranded_search *w = arg;
    if (!file->is_recorded)
        st_buf_add(&w->uncommitted, file->path, strlen(file->path) + 1);
    return 0;
}

/* --- judging ---------------------------------------------------------------------------------- */

static bool is_recent(const struct stranded_search *w, const char *path)
{
    struct st_pathname file = st_path_in(w->s->files->root, "%s", path);
    return !w->tracks_directory || st_file_has_changed_since(file.text, w->since_ns);
}

/* Whether the branch's upstream has the file as it is. */
static bool is_pushed(strata *s, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf changed = st_buf_new();
    struct st_git_tree tree;
    struct st_pathname file = st_path_in(s->files->root, "%s", path);
    return st_git_has(s, path) && st_git_tree_open(s->files->root, &tree) &&
           st_git_read(&tree.git, &changed, "diff", "--name-only", "@{upstream}", "--",
                       file.text) &&
           changed.n == 0;
}

static int name_if_left_out(struct stranded_search *w, struct st_str path)
{
    struct st_path_reach reach;
    if (!is_recent(w, path.p) || st_machine_local_reason(w->s->files->root, path.p) != NULL)
        return STRATA_OK;
    int code = st_path_reach(w->s, path.p, &reach);
    if (code != STRATA_OK || reach.reach != ST_REACH_LEFT_OUT)
        return code;

    /* With one replica, a commit is enough. */
    bool is_alone = !st_lib_knows_replica(w->s, NULL);
    bool has_arrived = is_alone ? st_git_has_unchanged(w->s, path.p) : is_pushed(w->s, path.p);
    size_t *is_named = st_map_at(&w->named, 0, path);
    if (!has_arrived && !*is_named)
        w->visit(w->arg, path.p, reach.reason);
    *is_named = true;
    return STRATA_OK;
}

/* Of other views, the records have only the block. So if Git reports such a file, its prose has changed. */
static bool is_shared_whole(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_entry(s, path);
    if (e == NULL || e->kind != ST_ENTRY_VIEW)
        return true;
    return st_view_find(e->view.name) == &st_view_adopted_queue && st_adopted_shares_layout(s, e);
}

/* The records have all of it, and judging a long queue takes longer than the rest of `done`. */
static bool is_shared_queue(strata *s, const char *path)
{
    struct st_path_reach reach;
    return st_files_entry(s, path)->kind == ST_ENTRY_VIEW && is_shared_whole(s, path) &&
           st_path_reach(s, path, &reach) == STRATA_OK && reach.reach == ST_REACH_SHARED;
}

static int name_if_work(struct stranded_search *w, const char *git_root, const char *git_path)
{
    const char *path = st_path_for_strata(w->s, git_root, git_path);
    if (path == NULL) {
        w->visit(w->arg, git_path, NULL);
        return STRATA_OK;
    }

    struct st_path_reach reach;
    if (st_map_get(&w->named, 0, st_str_of(path)) || !is_recent(w, path))
        return STRATA_OK;
    int code = st_path_reach(w->s, path, &reach);
    bool is_shared = reach.reach == ST_REACH_SHARED && is_shared_whole(w->s, path);
    bool is_meant_to_stay = reach.reach == ST_REACH_PRIVATE && !st_git_has(w->s, path);
    is_meant_to_stay |= st_machine_local_reason(w->s->files->root, path) != NULL;
    if (code == STRATA_OK && !is_shared && !is_meant_to_stay)
        w->visit(w->arg, git_path, NULL);
    return code;
}

static int name_uncommitted_work(struct stranded_search *w)
{
    struct st_git_tree tree;
    int code = STRATA_OK;
    if (w->uncommitted.n == 0 || !st_git_tree_open(w->s->dir, &tree))
        return code;
    for (struct st_str rest = st_buf_str(&w->uncommitted); rest.n > 0 && code == STRATA_OK;)
        code = name_if_work(w, tree.root, st_take_until(&rest, '\0').p);
    return code;
}

int st_stranded_work_each(strata *s, const char *task, st_stranded_work_visit *visit, void *arg)
{
    ST_AUTO(stranded_search_release)
    struct stranded_search w = {.s = s, .visit = visit, .arg = arg};
    w.skipped = w.uncommitted = st_buf_new();
    int code = st_uncommitted_each_but(s, is_shared_queue, note_uncommitted, &w);
    if (code == STRATA_OK)
        code = strata_file_each(s, note_tracked, &w);
    if (code == STRATA_OK && w.tracks_directory) {
        w.since_ns = start_of_work(s, task);
        code = st_track_remark_each(s, note_skipped, &w);
    }
    if (w.skipped.failed || w.uncommitted.failed)
        return st_lib_no_memory(s);

    struct st_str skipped = w.tracks_directory ? st_buf_str(&w.skipped) : ST_STR("");
    while (skipped.n > 0 && code == STRATA_OK)
        code = name_if_left_out(&w, st_take_until(&skipped, '\0'));
    return code == STRATA_OK ? name_uncommitted_work(&w) : code;
}
