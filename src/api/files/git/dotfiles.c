/* dotfiles.c - see dotfiles.h. */
#include "api/files/git/dotfiles.h"

#include "api/files/git/hook_marks.h"
#include "api/files/git/texts.h"
#include "api/files/list/followed_links.h"
#include "api/files/versions/presence.h"
#include "api/internal/home_repository.h"
#include "base/git/git_layout.h"
#include "engine/privacy/client_homes.h"

#include <stdio.h>
#include <stdlib.h>

/* A bare repository does not name its worktree. These are the usual places of one that has the home as its worktree. */
static const char *const git_directories[] = {".dotfiles", ".dotfiles.git", ".cfg",
                                              ".local/share/yadm/repo.git"};

/* Visits the repositories around a path, from the nearest one. */
struct repository_walk {
    struct st_pathname top;
    struct st_git git;
    struct st_fault fault;
};

static bool find_git_directory(const char *top, char out[ST_PATH_SIZE])
{
    if (st_git_own_dir(top, out))
        return true;

    for (size_t i = 0; i < sizeof git_directories / sizeof *git_directories; i++) {
        strcpy(out, st_path_in(top, "%s", git_directories[i]).text);
        if (st_exists(st_path_in(out, "index").text))
            return true;
    }
    return false;
}

static struct repository_walk walk_from(const char *path)
{
    struct repository_walk walk = {0};
    (void)snprintf(walk.top.text, sizeof walk.top.text, "%s", path);
    return walk;
}

static bool walk_up(struct repository_walk *walk)
{
    while (st_path_cut_name(walk->top.text) && walk->top.text[0] != '\0') {
        st_git_init_at(&walk->git, ST_GIT_FOR_RECORDS, walk->top.text, &walk->fault);
        if (find_git_directory(walk->top.text, walk->git.dir))
            return true;
    }
    return false;
}

#define ask(walk, out, ...)                                                                        \
    st_git_ask(&(walk)->git, out, "--literal-pathspecs", "--work-tree=.", __VA_ARGS__)

struct st_pathname st_dotfiles_top(strata *s)
{
    struct repository_walk walk = walk_from(s->files->root);
    return st_files_have_links(s) && walk_up(&walk) ? walk.top : (struct st_pathname){""};
}

static int64_t written_ns(const struct repository_walk *walk, const char *name)
{
    return st_file_mtime_ns(st_path_in(walk->git.dir, "%s", name).text);
}

static bool has_committed_since(const struct repository_walk *walk, int64_t time_ns)
{
    return written_ns(walk, "COMMIT_EDITMSG") >= time_ns;
}

/* Git can only write a text that it has had. A later commit of that text shows that a writer has saved it. */
static bool has_written(struct repository_walk *walk, const char *place, int64_t changed_ns)
{
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    if (!ask(walk, &said, "hash-object", "--", place))
        return false;

    struct st_str line = st_buf_str(&said);
    struct st_str blob = st_take_until(&line, '\n');
    char option[ST_OBJECT_ID_SIZE + 16];
    (void)snprintf(option, sizeof option, "--find-object=%.*s", (int)blob.n, blob.p);
    if (!ask(walk, &said, "log", "-1", "-m", "-s", "--format=%ct", option, "--ignore-missing",
             "--branches", "--remotes", "HEAD", "--", place))
        return false;

    int64_t changed_s = changed_ns / (1000 * (int64_t)ST_NS_PER_MS);
    return said.n > 0 &&
           (strtoll(said.p, NULL, 10) < changed_s || !has_committed_since(walk, changed_ns));
}

/* `rm` leaves the index alone, `git rm` leaves HEAD alone, and a commit of the removal comes after it. */
static bool has_removed(struct repository_walk *walk, const char *place, int64_t removed_ns)
{
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    if (has_committed_since(walk, removed_ns))
        return false;

    bool was_known =
        ask(walk, &said, "rev-list", "--max-count=1", "--all", "--full-history", "--", place) &&
        said.n > 0;
    return was_known && ask(walk, &said, "ls-files", "--with-tree=HEAD", "--", place) &&
           said.n == 0;
}

static bool is_new(struct st_tracked *t)
{
    return t->e->content == 0 && st_tracked_read(t) == STRATA_OK && !st_tracked_is_deleted(t);
}

enum st_dotfiles_act st_dotfiles_last_act(struct st_tracked *t, const struct st_file_facts *f)
{
    bool is_missing = f->disk == ST_DISK_VANISHED;
    bool is_replaced = f->disk == ST_DISK_CHANGED && !st_file_is_same_inode(t->path, &t->e->stamp);
    bool is_explained = f->git.step != ST_GIT_NONE && f->git.is_unedited;
    if (!(is_missing || is_replaced) || is_explained || !st_files_have_links(t->s))
        return ST_DOTFILES_NONE;
    if (is_replaced && is_new(t))
        return ST_DOTFILES_NONE;

    struct st_pathname place = st_place_of(t->s, t->e->path);
    int64_t changed_ns = is_missing ? st_path_removed_by_ns(t->s, t->e->path) : t->stamp.ctime_ns;
    for (struct repository_walk walk = walk_from(place.text); walk_up(&walk);) {
        bool is_replayed =
            strcmp(walk.top.text, t->s->files->root) == 0 && !st_path_is_linked(t->s, t->e->path);
        if (is_replayed)
            continue;
        if (st_git_has_fresh_lock(walk.git.dir))
            return ST_DOTFILES_AT_WORK;

        /* `git restore --source` only locks the index, which changes the directory. */
        if (written_ns(&walk, is_missing ? "index" : ".") < changed_ns)
            continue;

        if (is_missing && has_removed(&walk, place.text, changed_ns))
            return ST_DOTFILES_REMOVED;
        if (is_replaced && has_written(&walk, place.text, changed_ns))
            return ST_DOTFILES_WRITTEN;
    }
    return ST_DOTFILES_NONE;
}

static bool is_home_under_git(strata *s)
{
    if (st_home_repository_is_users(s->files->root))
        return true;

    ST_AUTO(st_buf_release) struct st_buf known = st_buf_new();
    for (struct repository_walk walk = walk_from(s->files->root); walk_up(&walk);)
        if (ask(&walk, &known, "ls-files", "--", s->files->root) && known.n > 0)
            return true;
    return false;
}

static bool may_be_cleaned(strata *s, const struct st_file_facts *f)
{
    return f->disk == ST_DISK_VANISHED && !st_path_is_linked(s, f->path) &&
           st_git_last_staged(s->files->git, f->path).blob.n == 0;
}

static bool has_lost_skill(strata *s, const struct st_file_facts *f)
{
    struct st_str skill = st_skill_name_of(f->path);
    return skill.n > 0 && may_be_cleaned(s, f) &&
           !st_exists(st_path_in(s->files->root, "skills/%.*s", (int)skill.n, skill.p).text);
}

void st_dotfiles_observe_cleaning(strata *s, struct st_file_facts *files, size_t count)
{
    bool has_lost_any_skill = false;
    for (size_t i = 0; st_files_have_links(s) && !has_lost_any_skill && i < count; i++)
        has_lost_any_skill = has_lost_skill(s, &files[i]);
    if (!has_lost_any_skill || !is_home_under_git(s))
        return;

    for (struct st_file_facts *f = files; f < files + count; f++)
        if (!f->git.may_have_removed && may_be_cleaned(s, f))
            f->git.may_have_removed = f->git.is_unexplained = true;
}
