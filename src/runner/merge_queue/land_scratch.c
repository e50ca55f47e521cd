/* land_scratch.c - see land_scratch.h. */
#include "runner/merge_queue/land_scratch.h"

#include "api/commits/git_work.h"
#include "base/os/trace.h"
#include "runner/merge_queue/land_notes.h"
#include "runner/worktrees/worktree_setup.h"

#include <errno.h>
#include <inttypes.h>

/* Of a target's name, in the name of its directory. Bytes. */
#define NAME_SHOWN_MAX 40
/* By this name in its path, the library knows a scratch tree, and writes no views into it. */
#define HOMES ST_GIT_LANDERS_DIR

/* A branch may have slashes, and may differ from another one only in case. So a hash follows. */
static const char *directory_name(struct land_git *g, const char *target)
{
    if (target[0] == '\0')
        return "check";

    char *name = land_format(g, "%.*s", NAME_SHOWN_MAX, target);
    for (char *p = name; *p != '\0'; p++)
        if (strchr("abcdefghijklmnopqrstuvwxyz0123456789", *p) == NULL)
            *p = '-';
    return land_format(g, "%s-%08" PRIx32, name, (uint32_t)st_checksum(target, strlen(target)));
}

/* Returns the descriptor that holds the guard, or a negative errno value. */
static int try_guard(const char *home, const char *name)
{
    const struct st_env *env = st_env_posix();
    struct st_pathname guard = st_path_in(home, "%s", name);
    (void)st_directory_make_above(guard.text, 0777);
    int fd = env->open(env->ctx, guard.text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    int error = fd < 0 ? fd : env->lock_try(env->ctx, fd);
    if (error == 0)
        return fd;

    if (fd >= 0)
        st_fd_close(&fd);
    return error;
}

/* `suffix` tells the trees of one target apart, and their guards. */
static enum land_guard enter(struct land_git *g, const char *trees_dir, const char *target,
                             const char *suffix, struct land_scratch *out)
{
    const char *guard = land_format(g, "guard%s", suffix);
    *out = (struct land_scratch){0};
    out->home = st_path_in(g->common, HOMES "/%s", directory_name(g, target));
    out->tree = st_path_in(trees_dir, HOMES "/%s%s", directory_name(g, target), suffix);
    int fd = try_guard(out->home.text, guard);
    if (fd >= 0) {
        g->guard_fd = fd;
        return LAND_GUARD_HELD;
    }

    if (fd == -EWOULDBLOCK)
        return LAND_GUARD_BUSY;
    land_trouble(g, "cannot lock %s/%s: %s", out->home.text, guard, strerror(-fd));
    return LAND_GUARD_FAILED;
}

enum land_guard land_scratch_enter(struct land_git *g, const char *trees_dir, const char *target,
                                   struct land_scratch *out)
{
    return enter(g, trees_dir, target, "", out);
}

enum land_guard land_scratch_enter_ahead(struct land_git *g, const char *trees_dir,
                                         const char *target, unsigned lane,
                                         struct land_scratch *out)
{
    return enter(g, trees_dir, target, land_format(g, "-ahead-%u", lane), out);
}

void land_scratch_leave(struct land_git *g)
{
    if (g->guard_fd > 0)
        st_fd_close(&g->guard_fd);
}

void land_scratch_forget(struct land_git *g, const char *trees_dir, const char *target,
                         unsigned lane_count)
{
    for (unsigned lane = 0; g->common != NULL && lane <= lane_count + 1; lane++) {
        struct land_scratch scratch;
        const char *suffix = lane <= lane_count ? land_format(g, "-ahead-%u", lane) : "";
        struct st_pathname tree =
            st_path_in(trees_dir, HOMES "/%s%s", directory_name(g, target), suffix);
        bool is_needed = suffix[0] == '\0' || st_exists(tree.text);
        if (!is_needed || enter(g, trees_dir, target, suffix, &scratch) != LAND_GUARD_HELD)
            continue;

        st_tree_remove(st_path_in(scratch.home.text, "passed").text);
        st_tree_remove(land_format(g, "%s-confined", tree.text));
        st_tree_remove(tree.text);
        (void)st_git_do(land_git_to_the_end(g), "worktree", "remove", "-ff", tree.text);
        land_scratch_leave(g);
    }
}

/* After a copy or a move of the repository, the tree still names the old place. It must not be used
 * then, because Git would work on the other repository. */
static const char *own_git_dir(struct land_git *g, const struct land_scratch *scratch)
{
    const char *git_dir = land_git_dir(g, scratch->tree.text);
    const char *ours = land_format(g, "%s/worktrees/", g->common);
    if (git_dir == NULL || strncmp(git_dir, ours, strlen(ours)) != 0)
        return NULL;
    return git_dir;
}

/* We hold the guard, so no Git is at work here, and all of these are left over. */
static void clear_leftovers(struct land_git *g, const char *git_dir)
{
    static const char *const names[] = {
        "index.lock",      "HEAD.lock",      "ORIG_HEAD.lock",   "REBASE_HEAD.lock",
        "AUTO_MERGE.lock", "MERGE_MSG.lock", "CHERRY_PICK_HEAD", "CHERRY_PICK_HEAD.lock",
        "rebase-merge",    "rebase-apply",   "sequencer"};

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        st_tree_remove(land_format(g, "%s/%s", git_dir, names[i]));
}

/* Git forgets a missing tree if it is told twice to force. The lock keeps `git worktree prune` away. */
static bool make_anew(struct land_git *g, const struct land_scratch *scratch, const char *commit)
{
    const char *tree = scratch->tree.text;
    ST_TRACE("land: makes the scratch worktree");
    st_tree_remove(tree);
    (void)st_directory_make_above(tree, 0700); /* if it fails, Git says why */

    if (!st_git_do(land_git_to_the_end(g), "worktree", "add", "--quiet", "--force", "--force",
                   "--detach", "--no-checkout", "--lock", "--reason",
                   "strata land merges and checks here", tree, commit))
        return false;

    if (own_git_dir(g, scratch) == NULL)
        return land_trouble(g, "Git has not made the worktree %s", tree);

    /* The check needs all files, also if the person has a sparse checkout. */
    tree_before_checkout(tree, true);
    return true;
}

bool land_scratch_show_fresh(struct land_git *g, const struct land_scratch *scratch,
                             const char *commit)
{
    return make_anew(g, scratch, commit) && land_check_out(g, scratch->tree.text, commit);
}

static bool show(struct land_git *g, const struct land_scratch *scratch, const char *commit)
{
    const char *git_dir = own_git_dir(g, scratch);
    if (git_dir != NULL) {
        clear_leftovers(g, git_dir);
        if (land_check_out(g, scratch->tree.text, commit))
            return true;
    }
    return land_git_answered(g) && land_scratch_show_fresh(g, scratch, commit);
}

bool land_scratch_show(struct land_git *g, const struct land_scratch *scratch, const char *commit)
{
    struct land_git *whole = scratch->whole.git;
    if (whole == NULL)
        return show(g, scratch, commit);
    return show(whole, scratch->whole.scratch, scratch->whole.commit) ||
           land_trouble(g, "%s", whole->trouble);
}

static const char *pass_key(struct land_git *g, const char *tree, uint64_t rules_mark)
{
    return land_format(g, "%s-%016" PRIx64, tree, rules_mark);
}

bool land_scratch_has_passed(struct land_git *g, const struct land_scratch *scratch,
                             const char *tree, uint64_t rules_mark)
{
    const char *notes = land_notes_read(g, st_path_in(scratch->home.text, "passed").text);
    return land_note_find(g, notes, pass_key(g, tree, rules_mark)) != NULL;
}

void land_scratch_note_pass(struct land_git *g, const struct land_scratch *scratch,
                            const char *tree, uint64_t rules_mark)
{
    land_note_add(st_path_in(scratch->home.text, "passed").text, pass_key(g, tree, rules_mark),
                  "ok");
}
