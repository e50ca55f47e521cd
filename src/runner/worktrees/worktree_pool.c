/* worktree_pool.c - see worktree_pool.h. */
#include "runner/worktrees/worktree_pool.h"

#include "base/os/file_replace.h"
#include "base/os/trace.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define PREFIX "pool-"

/* What describes the files, in a worktree's Git directory. */
static const char *const kept_of_git[] = {"index", "modules", TREE_SETUP_FILE, NULL};

static void list(const char *dir, int (*visit)(void *arg, const char *name), void *arg)
{
    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, dir, visit, arg);
}

static struct st_pathname idle_entry(const struct own_tree *t)
{
    return st_path_in(t->trees->dir.text, POOL_IDLE "%s", strrchr(t->path.text, '/'));
}

static struct st_pathname in_warm(const struct own_tree *t, const char *name)
{
    return st_path_in(task_tree_file(t, POOL_WARM).text, "%s", name);
}

/* What a sandboxed agent has left must not run with more rights. So the sandbox counts, like the setup. */
static const char *mark_of(const struct own_tree *t)
{
    struct tree_rules rules = *t->rules;
    rules.rule.check = "";
    return host_format(t->h, "%016" PRIx64, tree_rules_mark(&rules));
}

/* --- choosing a path -------------------------------------------------------------------------- */

struct pool_search {
    const char *dir, *mark;
    json_t *owned; /* its keys are the targets of the tasks' links */
    char found[32];
};

static int note_link(void *arg, const char *name)
{
    const struct pool_search *search = arg;
    char target[ST_PATH_SIZE];
    if (st_link_read(st_path_in(search->dir, "%s", name).text, target))
        tree_name_set_add(search->owned, target);
    return 0;
}

static json_t *owned_names(const struct task_trees *trees)
{
    struct pool_search search = {.dir = trees->dir.text, .owned = tree_name_set(ST_STR(""))};
    list(search.dir, note_link, &search);
    return search.owned;
}

bool tree_pool_has_entry(const struct task_trees *trees, const char *name)
{
    if (!st_text_starts(st_str_of(name), PREFIX))
        return strcmp(name, POOL_IDLE) == 0;

    json_auto_t *owned = owned_names(trees);
    return out_ends_with(name, POOL_WARM) || json_object_get(owned, name) != NULL;
}

/* A worktree whose link an operator has deleted may still hold work, so its name stays taken. */
static bool is_free(const struct pool_search *search, const char *name)
{
    return json_object_get(search->owned, name) == NULL &&
           !st_exists(st_path_in(search->dir, "%s", name).text) &&
           !st_tree_state_exists(st_path_in(search->dir, "%s", name).text);
}

static int choose_idle(void *arg, const char *name)
{
    struct pool_search *search = arg;
    struct st_pathname mark = st_path_in(search->dir, POOL_IDLE "/%s/mark", name);
    bool suits =
        st_text_starts(st_str_of(name), PREFIX) && st_file_has_line(mark.text, search->mark);
    if (!suits || !is_free(search, name))
        return 0;

    (void)snprintf(search->found, sizeof search->found, "%s", name);
    return 1;
}

static void choose_new(struct pool_search *search)
{
    for (unsigned number = 1;; number++) {
        (void)snprintf(search->found, sizeof search->found, PREFIX "%u", number);
        bool is_idle = st_exists(st_path_in(search->dir, POOL_IDLE "/%s", search->found).text);
        if (!is_idle && is_free(search, search->found))
            return;
    }
}

void tree_pool_join(struct own_tree *t)
{
    const char *dir = t->trees->dir.text;
    struct st_pathname link = st_path_in(dir, "%s", t->task);
    bool has_begun =
        st_is_link(link.text) || st_exists(link.text) || task_tree_has(t, ST_TREE_BASES);
    if (!t->rules->reuses_trees || has_begun)
        return;

    ST_AUTO(st_fd_close) int lock = task_tree_lock_list(t);
    json_auto_t *owned = owned_names(t->trees);
    struct pool_search search = {.dir = dir, .mark = mark_of(t), .owned = owned};
    list(st_path_in(dir, POOL_IDLE).text, choose_idle, &search);
    if (search.found[0] == '\0')
        choose_new(&search);
    if (lock < 0 || !st_link_make(link.text, search.found))
        return;

    t->path = task_tree_file(t, "");
    if (!task_tree_set(t, ST_TREE_POOLED, st_str_of(search.mark)))
        ST_TRACE("run: %s will not be reused: %s", t->path.text, t->caller.error);
}

/* --- unpacking -------------------------------------------------------------------------------- */

static bool may_reuse(const struct own_tree *t)
{
    return t->rules != NULL && t->rules->reuses_trees &&
           t->rules->confines == task_tree_is_confined(t) &&
           task_tree_has_line(t, ST_TREE_POOLED, mark_of(t));
}

void tree_pool_unpack(struct own_tree *t)
{
    struct st_pathname warm = task_tree_file(t, POOL_WARM);
    st_tree_remove(warm.text);
    t->is_reused = may_reuse(t) && st_file_rename(idle_entry(t).text, warm.text) &&
                   st_file_rename(task_tree_file(t, "/.git").text, in_warm(t, "files/.git").text);
}

/* The former agent may have told Git to skip some files, and these would be missing. */
static bool has_all_files(struct own_tree *t)
{
    if (st_exists(st_git_own_file(t->path.text, "info/sparse-checkout").text))
        return true;
    if (!st_git_do(task_git(t), "ls-files", "-v", "-z"))
        return false;

    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;)
        if (st_take_until(&rest, '\0').p[0] != 'H')
            return false;
    return true;
}

static bool update_files(struct own_tree *t)
{
    if (st_git_do(task_git(t), "checkout", "--quiet", "--force") && has_all_files(t))
        return true;

    /* Without an index, Git writes each committed file again, but the ignored ones still stay. */
    (void)st_file_remove(st_git_own_file(t->path.text, "index").text);
    return st_git_do(task_git(t), "checkout", "--quiet", "--force");
}

/* The entries of the former task's ST_TREE_READY, as keys. */
static json_t *former_entries(const struct own_tree *t)
{
    size_t size = 0;
    char *text = st_file_read(in_warm(t, "ready").text, ST_FILE_SIZE_MAX, &size);
    json_t *entries = tree_name_set((struct st_str){text, text != NULL ? size : 0});
    free(text);
    return entries;
}

bool tree_pool_has_lost_included(const struct own_tree *t, struct st_str included)
{
    json_auto_t *names = tree_name_set(included);
    json_auto_t *former = former_entries(t);
    for (void *at = json_object_iter(former); at != NULL; at = json_object_iter_next(former, at)) {
        const char *entry = json_object_iter_key(at);
        bool is_included = entry[0] == '!' && !out_ends_with(entry, "/");
        if (is_included && json_object_get(names, entry + 1) == NULL)
            return true;
    }
    return false;
}

json_t *tree_pool_former_folders(const struct own_tree *t)
{
    json_t *folders = tree_name_set(ST_STR(""));
    json_auto_t *former = former_entries(t);
    for (void *at = json_object_iter(former); at != NULL; at = json_object_iter_next(former, at)) {
        const char *entry = json_object_iter_key(at);
        if (entry[0] == '!' && out_ends_with(entry, "/"))
            tree_name_set_add(folders, entry + 1);
    }
    return folders;
}

bool tree_pool_list_ignored(struct own_tree *t, struct st_buf *entries)
{
    if (!st_git_do(task_git(t), "ls-files", "-z", "--others", "--ignored", "--exclude-standard",
                   "--directory"))
        return false;

    json_auto_t *former = former_entries(t);
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (json_object_get(former, entry.p) == NULL)
            st_buf_add_text(entries, ST_TREE_INHERITED);
        st_buf_add(entries, entry.p, entry.n + 1);
    }
    out_need_memory(!entries->failed);
    return true;
}

/* The former agent may have deleted it, as with `make distclean`. */
static bool has_output_of_setup(const struct own_tree *t)
{
    json_auto_t *former = former_entries(t);
    for (void *at = json_object_iter(former); at != NULL; at = json_object_iter_next(former, at)) {
        const char *entry = json_object_iter_key(at);
        if (entry[0] != '!' && entry[0] != ST_TREE_INHERITED[0] &&
            !st_exists(st_path_in(t->path.text, "%s", entry).text))
            return false;
    }
    return true;
}

/* `report` is from `git clean`, which puts unusual names in quotes. */
static bool names_output_of_setup(const struct own_tree *t, const char *report)
{
    json_auto_t *former = former_entries(t);
    for (void *at = json_object_iter(former); at != NULL; at = json_object_iter_next(former, at)) {
        const char *entry = json_object_iter_key(at);
        if (strstr(report, entry + (entry[0] == '!')) != NULL)
            return true;
    }
    return strchr(report, '"') != NULL;
}

struct special_sweep {
    struct st_pathname dir;
    bool has_removed;
};

static int remove_special(void *arg, const char *name)
{
    struct special_sweep *sweep = arg;
    struct st_pathname path = st_path_in(sweep->dir.text, "%s", name);
    if (!st_is_file(path.text) && !st_is_directory(path.text) && !st_is_link(path.text))
        sweep->has_removed |= st_file_remove(path.text);
    return 0;
}

/* The second line of the mark. An entry of 0.7.0 lacks it, and gives 0. */
static int64_t former_task_began_ns(const struct own_tree *t)
{
    char mark[64];
    (void)st_file_head(in_warm(t, "mark").text, mark, sizeof mark);
    return strtoll(mark + strcspn(mark, "\n"), NULL, 10);
}

/* Git does not see a FIFO or a socket beside committed files. Creating one changes its directory, so
 * only those that have changed since the former task began are searched. */
static bool remove_special_files(struct own_tree *t, bool *has_removed)
{
    char top[ST_PATH_SIZE], real[ST_PATH_SIZE];
    if (!st_real_path(t->path.text, top) ||
        !st_git_do(task_git(t), "ls-tree", "-rdz", "--name-only", "HEAD"))
        return false;

    int64_t begun_ns = former_task_began_ns(t);
    struct special_sweep sweep = {.dir = t->path};
    list(top, remove_special, &sweep);
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        sweep.dir = st_path_in(top, "%s", st_take_until(&rest, '\0').p);
        bool has_changed = st_file_mtime_ns(sweep.dir.text) >= begun_ns;
        /* A link could lead out of the worktree. */
        if (has_changed && st_real_path(sweep.dir.text, real) && strcmp(real, sweep.dir.text) == 0)
            list(real, remove_special, &sweep);
    }
    *has_removed |= sweep.has_removed;
    return true;
}

bool tree_pool_check_out(struct own_tree *t)
{
    ST_TRACE("run: task %s reuses %s", t->task, t->path.text);

    /* Without the former task's list, a private file that is no longer included would stay. */
    char first[2];
    bool has_list = st_file_head(in_warm(t, "ready").text, first, sizeof first) >= 0;
    if (!has_list || !st_file_rename(in_warm(t, "files").text, t->path.text))
        return false;
    for (const char *const *name = kept_of_git; *name != NULL; name++)
        (void)st_file_rename(in_warm(t, *name).text, st_git_own_file(t->path.text, *name).text);

    if (!update_files(t) || !st_git_do(task_git(t), "clean", "-ffd"))
        return false;
    bool has_cleaned = names_output_of_setup(t, st_buf_text(&t->caller.out));
    if (!remove_special_files(t, &has_cleaned))
        return false;

    if (st_exists(task_tree_file(t, "/.gitmodules").text)) {
        task_tree_follow_submodules(t);
        if (!st_git_do(task_git(t), "submodule", "--quiet", "foreach", "--recursive",
                       "git clean -ffd"))
            return false;
        has_cleaned |= t->caller.out.n > 0;
    }

    /* No list says who made a special file, or a file in a submodule. So it may be the setup's. */
    bool is_setup_whole = !has_cleaned && has_output_of_setup(t);
    return is_setup_whole || tree_setup_forget(t->path.text);
}

/* --- packing ---------------------------------------------------------------------------------- */

static int note_tracked(void *paths, const strata_tracked *file)
{
    if (!file->pattern)
        st_buf_add_item(paths, st_str_of(file->path));
    return STRATA_OK;
}

static int note_view(void *paths, const strata_view *view)
{
    return note_tracked(paths, &(strata_tracked){.path = view->path});
}

/* Unlike an unlink, Git follows no symbolic link out of the worktree, and keeps a committed file. */
static bool remove_paths(struct own_tree *t, struct st_str paths)
{
    enum { OPTION_COUNT = 4, ARGUMENTS_MAX = 64 };
    while (paths.n > 0) {
        const char *args[ARGUMENTS_MAX + 1] = {"--literal-pathspecs", "clean", "-qfx", "--"};
        for (size_t i = OPTION_COUNT; i < ARGUMENTS_MAX && paths.n > 0; i++)
            args[i] = st_take_until(&paths, '\0').p;
        if (!st_git_do_call(task_git(t), (struct st_git_call){.args = args}))
            return false;
    }
    return true;
}

/* To the next task, an outdated tracked file or view would look like an edit of its own. */
static bool remove_shared_files(struct own_tree *t)
{
    if (!st_exists(st_git_own_file(t->path.text, "strata-views").text))
        return true;

    strata_options options = {.size = sizeof options, .state_dir = strata_state_dir(t->s)};
    strata_error error;
    strata *s;
    if (strata_open(t->path.text, &options, &s, &error) != STRATA_OK)
        return false;

    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    bool is_listed = strata_file_each(s, note_tracked, &paths) == STRATA_OK &&
                     strata_view_each(s, note_view, &paths) == STRATA_OK;
    strata_close(s);
    return is_listed && !paths.failed && remove_paths(t, st_buf_str(&paths));
}

/* In a sandbox, the setup installs hooks and settings into a Git directory that the next task does not get. */
static bool has_changed_repository(const struct own_tree *t)
{
    int64_t created_ns = st_file_mtime_ns(task_tree_file(t, "/.git/objects/info/alternates").text);
    return st_file_mtime_ns(task_tree_file(t, "/.git/config").text) > created_ns ||
           st_file_mtime_ns(task_tree_file(t, "/.git/hooks").text) > created_ns;
}

/* An agent that has changed the dependencies has probably installed them, so the setup's stamp is wrong. */
static bool is_setup_outdated(struct own_tree *t)
{
    struct tree_preparation p = {.caller = &t->caller, .tree = t->path.text, .rules = t->rules};
    return tree_setup_is_due(&p) || (task_tree_is_confined(t) && has_changed_repository(t));
}

/* What the next task needs of this one's state. */
static bool write_notes(const struct own_tree *t)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    return st_file_write(in_warm(t, "ready").text, ST_FILE_OVERWRITE | ST_FILE_FLUSH,
                         st_tree_state_text(&state, ST_TREE_READY)) &&
           st_file_print(in_warm(t, "mark").text, ST_FILE_OVERWRITE, "%s\n%" PRId64 "\n",
                         mark_of(t), state.parts[ST_TREE_POOLED].set_ns);
}

bool tree_pool_begin_packing(struct own_tree *t)
{
    char git_dir[ST_PATH_SIZE];
    if (!may_reuse(t) || !task_tree_find_git_dir(t, git_dir))
        return false;

    /* The worktree stops being ready before any of its files goes. */
    struct st_pathname warm = task_tree_file(t, POOL_WARM);
    st_tree_remove(warm.text);
    if (!st_directory_make(warm.text, 0700) || !write_notes(t) ||
        !task_tree_unset(t, ST_TREE_READY) || !remove_shared_files(t))
        return false;

    bool is_outdated = is_setup_outdated(t);
    for (const char *const *name = kept_of_git; *name != NULL; name++) {
        struct st_pathname kept = st_path_in(git_dir, "%s", *name);
        if (!st_is_link(kept.text))
            (void)st_file_rename(kept.text, in_warm(t, *name).text);
    }
    return !is_outdated || st_file_remove(in_warm(t, TREE_SETUP_FILE).text) || errno == ENOENT;
}

void tree_pool_pack(struct own_tree *t)
{
    st_tree_remove(task_tree_file(t, "/.git").text);
    struct st_pathname idle = idle_entry(t);
    if (st_file_rename(t->path.text, in_warm(t, "files").text) &&
        st_directory_make_above(idle.text, 0700))
        (void)st_file_rename(task_tree_file(t, POOL_WARM).text, idle.text);
}

/* --- the bound -------------------------------------------------------------------------------- */

struct idle_survey {
    const char *dir;
    size_t count;
    struct st_pathname oldest;
};

static int survey_idle(void *arg, const char *name)
{
    struct idle_survey *survey = arg;
    struct st_pathname path = st_path_in(survey->dir, "%s", name);
    if (st_text_starts(st_str_of(name), "gone-"))
        st_tree_remove(path.text);
    if (!st_text_starts(st_str_of(name), PREFIX))
        return 0;

    if (survey->count == 0 || st_file_mtime_ns(path.text) < st_file_mtime_ns(survey->oldest.text))
        survey->oldest = path;
    survey->count++;
    return 0;
}

static int note_reuse(void *is_wanted, const char *channel, const char *task,
                      const strata_landing_settings *settings)
{
    (void)channel;
    (void)task;
    *(bool *)is_wanted |= strcmp(settings->reuse_trees, "yes") == 0;
    return STRATA_OK;
}

void tree_pool_trim(strata *s, const struct task_trees *trees, size_t count_max)
{
    struct st_pathname dir = st_path_in(trees->dir.text, POOL_IDLE);
    bool is_wanted = false;
    if (!st_exists(dir.text) ||
        strata_landing_settings_each(s, note_reuse, &is_wanted) != STRATA_OK)
        return;

    for (;;) {
        struct idle_survey survey = {.dir = dir.text};
        list(dir.text, survey_idle, &survey);
        if (survey.count <= (is_wanted ? count_max : 0))
            break;

        /* No task may get a half-deleted entry. So it is renamed, and the next survey deletes it. */
        uint64_t now_ns = (uint64_t)st_clock_ns(ST_CLOCK_WALL);
        if (!st_file_rename(survey.oldest.text, st_path_in(dir.text, "gone-%" PRIx64, now_ns).text))
            break;
    }
    st_directory_remove(dir.text);
}
