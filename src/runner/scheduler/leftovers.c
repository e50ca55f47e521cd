/* leftovers.c - who is at work, and the directories that Strata has left; see leftovers.h. */
#include "runner/scheduler/leftovers.h"

#include "actions/machine/dashboard_link.h"
#include "actions/machine/machine_files.h"
#include "api/commits/git_tree.h"
#include "api/internal/composed_rule.h"
#include "api/internal/merge_queue.h"
#include "api/internal/old_local_state.h"
#include "base/util/text_scan.h"
#include "runner/scheduler/unused_worktrees.h"

#include <errno.h>

void leftover_tell(struct leftover_walk *w, const char *name, const char *what,
                   enum leftover_state state, const char *why)
{
    struct leftover thing = {host_format(w->h, "%s", name), what, state, why};
    w->visit(w->arg, &thing);
}

void leftover_tell_spare(struct leftover_walk *w, const char *name, const char *what, bool is_gone)
{
    if (!w->removes)
        leftover_tell(w, name, what, LEFTOVER_SPARE, "");
    else if (is_gone)
        leftover_tell(w, name, what, LEFTOVER_REMOVED, "");
    else
        leftover_tell(w, name, what, LEFTOVER_STAYS, "it could not be removed");
}

/* --- who is at work --------------------------------------------------------------------------- */

/* False: another process has the lock. With `keeps`, the walk holds it to its end. */
static bool try_lock(struct leftover_walk *w, const char *path, bool keeps)
{
    const struct st_env *env = st_env_posix();
    int fd = env->open(env->ctx, path, ST_OPEN_WRITE);
    if (fd < 0)
        return fd == -ENOENT || fd == -ENOTDIR;

    bool is_free = env->lock_try(env->ctx, fd) == 0;
    if (is_free && keeps)
        out_need_memory(json_array_append_new(w->locks, json_integer(fd)) == 0);
    else
        st_fd_close(&fd);
    return is_free;
}

/* Tries the entries whose names begin with `prefix`. `below` is appended to each. */
static bool try_locks(struct leftover_walk *w, const char *dir, const char *prefix,
                      const char *below, bool keeps)
{
    json_auto_t *names = tree_names_in(dir);
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        bool is_meant = st_text_starts(st_str_of(name), prefix);
        if (is_meant && !try_lock(w, st_path_in(dir, "%s%s", name, below).text, keeps))
            return false;
    }
    return true;
}

/* With the guards, no lander can begin in a tree that is being removed. */
bool leftover_take_guards(struct leftover_walk *w)
{
    struct st_pathname homes = st_path_in(w->common, ST_GIT_LANDERS_DIR);
    json_auto_t *names = tree_names_in(homes.text);
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        if (!try_locks(w, st_path_in(homes.text, "%s", name).text, "guard", "", w->removes))
            return false;
    }
    return true;
}

void leftover_unlock(const json_t *locks)
{
    for (size_t i = 0; i < json_array_size(locks); i++) {
        int fd = (int)json_integer_value(json_array_get(locks, i));
        st_fd_close(&fd);
    }
}

static bool is_anyone_at_work(struct leftover_walk *w)
{
    struct st_lander lander;
    if (st_lander_get(w->h->s, &lander) != STRATA_OK || lander.runs)
        return true;

    struct st_pathname work = st_path_in(strata_state_dir(w->h->s), "work");
    return !try_locks(w, work.text, "name-", "", false) ||
           !try_locks(w, work.text, "worker-", "/lock", false) ||
           (w->common[0] != '\0' && !leftover_take_guards(w));
}

/* --- directories ------------------------------------------------------------------------------ */

static void judge_directory(struct leftover_walk *w, const char *path, const char *what)
{
    if (!st_exists(path))
        return;

    if (w->is_busy) {
        leftover_tell(w, path, what, LEFTOVER_IN_USE, LEFTOVER_BUSY);
        return;
    }
    if (w->has_kept) {
        leftover_tell(w, path, what, LEFTOVER_STAYS, "needed while a worktree or a branch is kept");
        return;
    }

    if (w->removes)
        st_tree_remove(path);
    leftover_tell_spare(w, path, what, !st_exists(path));
}

/* Returns whether it is spare, or not there. */
static bool judge_page(struct leftover_walk *w, const char *path)
{
    const char *what = "the dashboard's key, and the targets of `strata notify`";
    if (!st_exists(path))
        return true;

    bool is_served = !try_lock(w, st_path_in(path, "lock").text, w->removes);
    if (is_served || w->is_busy) {
        leftover_tell(w, path, what, LEFTOVER_IN_USE,
                      is_served ? "`strata serve` is running" : LEFTOVER_BUSY);
        return false;
    }

    if (w->removes)
        st_tree_remove(path);
    leftover_tell_spare(w, path, what, !st_exists(path));
    return true;
}

/* The other machines count on this one's vote. */
static void name_cluster(struct leftover_walk *w)
{
    struct machine m;
    struct st_fault fault = {0};
    if (machine_open(strata_state_dir(w->h->s), &m, &fault) == ST_OK)
        leftover_tell(w, m.private_dir.text, "this machine's keys and data for a cluster",
                      LEFTOVER_IN_USE, "see `strata help cluster leave`");
    machine_release(&m);
}

/* --- the user's directory --------------------------------------------------------------------- */

/* This workspace's directories in it. */
struct project_places {
    struct st_pathname trees, rules, page, composed;
};

static bool is_own(const struct project_places *own, const char *path)
{
    return strcmp(path, own->trees.text) == 0 || strcmp(path, own->rules.text) == 0 ||
           strcmp(path, own->page.text) == 0 || strcmp(path, own->composed.text) == 0;
}

static bool has_only_own(const char *folder, const struct project_places *own)
{
    json_auto_t *names = tree_names_in(folder);
    for (size_t i = 0; i < json_array_size(names); i++)
        if (!is_own(own,
                    st_path_in(folder, "%s", json_string_value(json_array_get(names, i))).text))
            return false;
    return st_is_directory(folder);
}

static bool serves_others(struct leftover_walk *w, const char *home,
                          const struct project_places *own)
{
    json_auto_t *names = tree_names_in(home);
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        if (strcmp(name, ST_MIGRATED_FILE) == 0)
            continue;

        struct st_pathname folder = st_path_in(home, "%s", name);
        bool is_spare = strcmp(name, "slots") == 0 ? try_locks(w, folder.text, "", "", false)
                                                   : has_only_own(folder.text, own);
        if (!is_spare)
            return true;
    }
    return false;
}

/* Another workspace may put something there at any moment. So only empty folders go. */
static void remove_home(const char *home)
{
    st_tree_remove(st_path_in(home, "slots").text);
    (void)st_file_remove(st_path_in(home, ST_MIGRATED_FILE).text);

    json_auto_t *names = tree_names_in(home);
    for (size_t i = 0; i < json_array_size(names); i++)
        st_directory_remove(
            st_path_in(home, "%s", json_string_value(json_array_get(names, i))).text);
    st_directory_remove(home);
}

static void note_tree(void *walk, const char *name, bool has_directory)
{
    struct leftover_walk *w = walk;
    if (has_directory && strcmp(name, ST_GIT_LANDERS_DIR) != 0)
        w->has_kept = true;
}

static void remove_pins(const char *repository)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {};
    if (!st_exists(st_path_in(repository, ".git").text) ||
        !st_git_do(tree_git_in(&caller, repository), "for-each-ref", "--format=delete %(refname)",
                   ST_COMPOSED_PINS))
        return;

    caller.input = st_buf_str(&caller.out);
    (void)st_git_do(tree_git_in(&caller, repository), "update-ref", "--stdin");
}

static void judge_composed(struct leftover_walk *w, const char *root)
{
    struct st_composition composition;
    bool has_members = st_composed_read(root, &composition);
    judge_directory(w, root, "the combined history of this folder's repositories");
    if (!has_members || st_exists(root))
        return;

    remove_pins(composition.folder);
    ST_EACH_MEMBER (m, &composition.members)
        remove_pins(st_path_in(composition.folder, "%s", m->name).text);
}

static void judge_user_directory(struct leftover_walk *w)
{
    struct st_pathname home;
    struct page_link link;
    strata_status status;
    (void)page_link_read(strata_state_dir(w->h->s), &link);
    if (!st_user_state_dir(&home) || !st_exists(home.text) || link.dir.text[0] == '\0' ||
        strata_status_get(w->h->s, &status) != STRATA_OK)
        return;

    /* Both names begin with the checksum of the state's path; see st_landing_local_path(). */
    const char *checksum = strrchr(link.dir.text, '/') + 1;
    struct project_places own = {
        .trees = w->trees.dir,
        .rules = st_path_in(home.text, "landing/%s-%s", checksum, status.workspace),
        .page = link.dir};

    /* A run may have begun since the trees were judged. */
    if (w->removes)
        spare_trees_list(&w->trees, note_tree, w);

    judge_directory(w, own.trees.text, "the folder of this project's worktrees");
    judge_directory(w, own.rules.text,
                    "the target branch and the commands that you gave `strata rules`");
    if (st_composed_place(w->h->s, &own.composed))
        judge_composed(w, own.composed.text);

    bool is_page_spare = judge_page(w, own.page.text);
    name_cluster(w);

    const char *what = "Strata's directory for all your projects";
    if (w->is_busy || w->has_kept || !is_page_spare) {
        leftover_tell(w, home.text, what, LEFTOVER_STAYS, "something in it stays");
        return;
    }
    if (serves_others(w, home.text, &own)) {
        leftover_tell(w, home.text, what, LEFTOVER_STAYS, "it has more than this project's files");
        return;
    }

    if (w->removes)
        remove_home(home.text);
    leftover_tell_spare(w, home.text, what, !st_exists(home.text));
}

/* --- the whole -------------------------------------------------------------------------------- */

static void judge_repository(struct leftover_walk *w)
{
    leftover_task_trees(w);
    leftover_references(w);
    leftover_check_trees(w);
    leftover_former_places(w);

    if (w->removes && !w->is_busy && !w->has_kept)
        leftover_forget_trees(w);
    judge_directory(w, st_path_in(w->common, ST_GIT_LANDERS_DIR).text, "the merge queue's state");
}

void leftovers_each(struct host *h, bool removes, leftover_visit *visit, void *arg)
{
    json_auto_t *locks = json_array();
    struct leftover_walk w = {
        .h = h, .removes = removes, .visit = visit, .arg = arg, .locks = locks};
    if (!task_trees_find(h, &w.trees))
        return;

    struct st_git_tree repository;
    if (st_git_tree_open(w.trees.root, &repository))
        memcpy(w.common, repository.common, sizeof w.common);

    w.is_busy = is_anyone_at_work(&w);
    if (w.common[0] != '\0')
        judge_repository(&w);
    else
        w.has_kept = st_exists(w.trees.dir.text); /* without Git, no tree can be judged */
    judge_user_directory(&w);
    leftover_unlock(locks);
}
