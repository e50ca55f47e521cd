/*
 * task_worktree_outside.c - what an agent may have done outside its tree; see task_worktree.h.
 *
 * Git does not record who has added a work tree, or who has reset a branch. So this finds what has happened
 * since the watch began and cannot be traced to a person. Its words blame no one.
 */
#include "api/internal/landing_exceptions.h"
#include "runner/worktrees/task_worktree.h"

#include "base/git/git_changes.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

#define NS_PER_SECOND 1000000000

static const char *text_of(struct own_tree *t, struct st_str text)
{
    return host_format(t->h, "%.*s", (int)text.n, text.n > 0 ? text.p : "");
}

/* --- the other work trees --------------------------------------------------------------------- */

struct tree_search {
    struct own_tree *tree;
    bool wants_added; /* during the watch; else those that are older */
    json_t *paths;    /* by the name of the tree's HEAD */
    int64_t watch_began_ns;
};

/* Git writes the file `commondir` once, when it adds the tree. */
static int note_tree(void *arg, const char *name)
{
    const struct tree_search *search = arg;
    struct own_tree *t = search->tree;
    struct st_pathname entry = st_path_in(task_tree_common_dir(t).text, "worktrees/%s", name);
    bool is_added =
        st_file_mtime_ns(st_path_in(entry.text, "commondir").text) > search->watch_began_ns;

    char link[ST_PATH_SIZE] = "";
    (void)st_file_head(st_path_in(entry.text, "gitdir").text, link, sizeof link);
    char *last_slash = strrchr(link, '/');
    if (is_added != search->wants_added || last_slash == NULL)
        return 0;
    *last_slash = '\0';

    /* Git has the path without symbolic links. The last part of ours is a hash, and so tells enough. */
    const char *own_part = host_format(t->h, "%s/", strrchr(t->trees->dir.text, '/'));
    const char *path = link[0] == '/' ? link : host_format(t->h, "%s/%s", entry.text, link);
    if (strstr(path, own_part) == NULL)
        out_need_memory(json_object_set_new_nocheck(search->paths,
                                                    host_format(t->h, "worktrees/%s/HEAD", name),
                                                    json_string_nocheck(path)) == 0);
    return 0;
}

/* Strata's own trees are not among them. */
static json_t *list_trees(struct own_tree *t, bool wants_added)
{
    struct tree_search search = {t, wants_added, json_object(), task_tree_set_ns(t, ST_TREE_WATCH)};
    out_need_memory(search.paths != NULL);

    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, st_path_in(task_tree_common_dir(t).text, "worktrees").text, note_tree,
                    &search);
    return search.paths;
}

void task_tree_read_added_moves(struct own_tree *t, struct tree_moves *moves)
{
    json_auto_t *trees = list_trees(t, true);
    for (void *at = json_object_iter(trees); at != NULL; at = json_object_iter_next(trees, at))
        (void)tree_moves_add(t, json_object_iter_key(at), moves); /* it may have no commit yet */
}

static bool has_own_work(struct own_tree *t, const char *head, const char *path)
{
    if (st_git_is_unmerged(task_root_git(t), head, t->start))
        return true;

    struct st_git *git = tree_git_in(&t->caller, path);
    struct st_git_changes_query query = {.whole_folders = true};
    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    struct st_git_change first;
    return st_git_changes_read(git, &query, &changes) == ST_OK &&
           st_git_changes_next(&changes, &first);
}

void task_tree_name_added_trees(struct own_tree *t)
{
    json_auto_t *trees = list_trees(t, true);
    for (void *at = json_object_iter(trees); at != NULL; at = json_object_iter_next(trees, at)) {
        const char *path = json_string_value(json_object_iter_value(at));
        if (has_own_work(t, json_object_iter_key(at), path))
            (void)task_tree_name_place(
                t, host_format(
                       t->h,
                       "a worktree was added during task %s, and has work that has not landed: %s",
                       t->task, path));
    }
}

/* --- commits that the target has lost --------------------------------------------------------- */

struct target_move {
    const char *from, *to, *message;
};

static bool has_reset_to(struct own_tree *t, const char *head, const struct target_move *move)
{
    ST_AUTO(tree_moves_release) struct tree_moves moves = {0};
    (void)tree_moves_add(t, head, &moves);

    for (size_t i = 0; i + 1 < moves.count; i++) {
        if (strcmp(moves.list[i].commit, move->to) != 0)
            continue;

        /* A landing leaves no entry in this reflog, so the one before may not be where the reset began. */
        bool resets = moves.list[i].kind == ST_GIT_MOVE_RESETS;
        if (resets && strcmp(moves.list[i].message, move->message) == 0)
            return true;

        const char *from = moves.list[i + 1].commit;
        if (strcmp(from, move->to) == 0)
            continue;

        /* A local branch may have been behind the remote's. */
        if (strcmp(from, move->from) == 0 || (resets && t->place.remote[0] != '\0'))
            return true;
    }
    return false;
}

/* A person resets the branch in a work tree that has it, and so moves that tree's HEAD too. */
static bool is_reset_of_person(struct own_tree *t, const struct target_move *move)
{
    bool is_found = has_reset_to(t, "main-worktree/HEAD", move);
    json_auto_t *trees = list_trees(t, false);
    for (void *at = json_object_iter(trees); at != NULL; at = json_object_iter_next(trees, at))
        is_found = is_found || has_reset_to(t, json_object_iter_key(at), move);
    return is_found;
}

/* A fetch shows what another machine has done. A move that also brings commits is of their author. */
static bool may_be_agents_reset(struct own_tree *t, const struct target_move *move,
                                const json_t *own_commits)
{
    static const char *const harmless[] = {"strata land", "commit:", "fetch", "pull"};
    for (size_t i = 0; i < sizeof harmless / sizeof *harmless; i++)
        if (st_text_starts(st_str_of(move->message), harmless[i]))
            return false;

    if (st_git_is_ancestor(task_root_git(t), move->from, move->to))
        return false;
    for (size_t i = 0; i < json_array_size(own_commits); i++)
        if (strstr(json_string_value(json_array_get(own_commits, i)), move->to) != NULL)
            return true;
    return st_git_is_ancestor(task_root_git(t), move->to, move->from) &&
           !is_reset_of_person(t, move);
}

static bool add_lost(struct own_tree *t, const struct target_move *move, struct tree_bypass *b)
{
    if (!st_git_do(task_root_git(t), "log", "--no-show-signature",
                   ("--format=" ST_BYPASS_LOST "%H %s"), move->from, "--not", b->tip, "--"))
        return false;

    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        json_t *line = json_string_nocheck(text_of(t, st_take_until(&rest, '\n')));
        out_need_memory(json_array_append_new(b->commits, line) == 0);
    }
    return true;
}

/* A line is "COMMIT NAME@{SECONDS} MESSAGE", and the newest is the first. Times are whole seconds, so the
 * watch began at the oldest of these moves that comes from its tip. */
static size_t count_watched_moves(const struct own_tree *t, struct st_str log, const char *since)
{
    int64_t began_s = task_tree_set_ns(t, ST_TREE_WATCH) / NS_PER_SECOND;
    size_t count = 0;
    for (size_t i = 0; log.n > 0; i++) {
        struct st_str line = st_take_until(&log, '\n');
        if (st_text_starts(line, since))
            count = i;

        (void)st_take_until(&line, '{');
        if (line.n == 0 || strtoll(line.p, NULL, 10) < began_s)
            break;
    }
    return count;
}

bool task_tree_find_lost(struct own_tree *t, struct tree_bypass *b)
{
    /* Git's file answers in the usual case, without a process. */
    struct st_pathname reflog = st_path_in(task_tree_common_dir(t).text, "logs/%s", t->start);
    if (st_exists(reflog.text) &&
        st_file_mtime_ns(reflog.text) < task_tree_set_ns(t, ST_TREE_WATCH))
        return true;
    if (!st_git_do(task_root_git(t), "log", "--walk-reflogs", "--no-show-signature", "--date=unix",
                   "--max-count=1000", "--format=%H %gd %gs", t->start, "--"))
        return false;

    struct st_str rest = st_str_of(text_of(t, st_buf_str(&t->caller.out)));
    for (size_t count = count_watched_moves(t, rest, b->since); count > 0; count--) {
        struct st_str line = st_take_until(&rest, '\n');
        struct st_str older = rest;
        struct target_move move = {.to = text_of(t, st_take_until(&line, ' '))};
        move.from = text_of(t, st_take_until(&older, ' '));
        (void)st_take_until(&line, ' ');
        move.message = text_of(t, line);

        if (may_be_agents_reset(t, &move, b->commits) && !add_lost(t, &move, b))
            return false;
    }
    return true;
}
