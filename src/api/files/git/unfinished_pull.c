/* unfinished_pull.c - see unfinished_pull.h. */
#include "api/files/git/unfinished_pull.h"

#include "api/files/versions/presence.h"
#include "api/internal/front_git.h"
#include "api/internal/run_sharing.h"
#include "base/git/git_layout.h"

#include <stdio.h>

#define YOUNG_REBASE_MS (UINT64_C(60) * 1000)

/* A file in the directory of the unfinished rebase. Each of Git's two backends has its own. */
static struct st_pathname rebase_file(const strata *s, const char *name)
{
    struct st_pathname dir = st_git_own_file(s->files->root, "rebase-merge");
    if (!st_exists(dir.text))
        dir = st_git_own_file(s->files->root, "rebase-apply");
    return st_path_in(dir.text, "%s", name);
}

static uint64_t written_ms(struct st_pathname path)
{
    return (uint64_t)st_file_mtime_ns(path.text) / ST_NS_PER_MS;
}

/* 0: there is no rebase. Each step changes the directory, whereas Git writes head-name once, but not at once. */
static uint64_t rebase_start_ms(const strata *s)
{
    uint64_t changed_ms = written_ms(rebase_file(s, "."));
    bool is_git_am = changed_ms != 0 && st_exists(rebase_file(s, "applying").text);
    if (changed_ms == 0 || is_git_am)
        return 0;

    uint64_t named_ms = written_ms(rebase_file(s, "head-name"));
    return named_ms != 0 && named_ms < changed_ms ? named_ms : changed_ms;
}

bool st_git_is_in_young_rebase(const strata *s)
{
    /* A job or a task's worktree may be gone in a minute, and its edits with it. */
    bool is_lasting = st_files_is_main_worktree(s) && !st_log_is_ephemeral(&s->log);
    if (!is_lasting || st_git_waits_for_hook(s))
        return false;

    uint64_t start_ms = rebase_start_ms(s), now_ms = st_clock_ms(ST_CLOCK_WALL);
    return start_ms != 0 && start_ms <= now_ms && now_ms < start_ms + YOUNG_REBASE_MS;
}

bool st_git_rebase_has_stopped(const strata *s)
{
    return st_exists(rebase_file(s, "stopped-sha").text);
}

/* --- stashes ---------------------------------------------------------------------------------- */

/* 0: Git has no such object. Unlike a question for the object's id, this needs no process of its own. */
static uint64_t object_checksum(struct st_git_activity *a, const char *commit, const char *suffix,
                                const char *path)
{
    char name[ST_OBJECT_ID_SIZE + ST_PATH_SIZE + 16];
    snprintf(name, sizeof name, "%s%s%s", commit, suffix, path);

    struct st_str content;
    if (st_git_object_read(&a->git, name, ST_GIT_OUTPUT_MAX, &content) == ST_OK)
        return st_checksum(content.p, content.n) | 1;
    (void)st_git_no_answer(&a->git, NULL);
    return 0;
}

static bool is_deleted(strata *s, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    return st_tracked_read(&t) == STRATA_OK && st_tracked_is_deleted(&t);
}

static bool stash_has_change(struct st_git_activity *a, const char *stash, const char *path)
{
    if (stash[0] == '\0' || !st_git_has_ref(a, stash))
        return false;

    /* The third parent has the untracked files. */
    if (object_checksum(a, stash, "^3:", path) != 0)
        return true;

    uint64_t stashed = object_checksum(a, stash, ":", path);
    uint64_t before = object_checksum(a, stash, "^:", path);
    if (stashed == before)
        return false;

    /* A stashed deletion conflicts with a pulled edit, unless the update removes that file first. */
    bool meets_edit = stashed == 0 && object_checksum(a, "HEAD", ":", path) != before;
    return !meets_edit || !is_deleted(a->s, path);
}

bool st_git_awaits_autostash(struct st_git_activity *a)
{
    if (!st_git_waits_for_hook(a->s))
        return false;
    return st_exists(rebase_file(a->s, "autostash").text) || st_git_has_ref(a, "MERGE_AUTOSTASH");
}

bool st_git_will_unstash(strata *s, const struct st_file_entry *e)
{
    struct st_git_activity *a;
    if (!st_git_waits_for_hook(s))
        return false;
    if (st_git_activity(s, &a) != STRATA_OK)
        return true;

    char of_rebase[ST_OBJECT_ID_SIZE] = "";
    (void)st_file_head(rebase_file(s, "autostash").text, of_rebase, sizeof of_rebase);
    of_rebase[strcspn(of_rebase, "\n")] = '\0';
    if (stash_has_change(a, of_rebase, e->path) || stash_has_change(a, "MERGE_AUTOSTASH", e->path))
        return true;

    /* A forgotten stash must not keep the file from getting the shared text. */
    if (!stash_has_change(a, "refs/stash", e->path))
        return false;
    bool is_on_hold = e->problem != ST_PROBLEM_NONE || e->file.held;
    return is_on_hold ||
           object_checksum(a, "refs/stash", "^", "") == object_checksum(a, "ORIG_HEAD", "", "");
}

/* --- for the front ends ----------------------------------------------------------------------- */

struct st_pathname st_git_common_file(strata *s, const char *name)
{
    char own[ST_PATH_SIZE], common[ST_PATH_SIZE];
    if (!st_files_find(s) || !st_git_own_dir(s->files->root, own) ||
        !st_git_common_dir(own, common))
        return (struct st_pathname){""};
    return st_path_in(common, "%s", name);
}

bool st_git_carries_shared_files(strata *s)
{
    return st_exists(st_path_in(s->log.dir, "git-records").text) && st_files_are_tracked(s) &&
           st_files_find(s) && st_files_is_main_worktree(s);
}

struct st_git_operation st_git_unfinished_operation(strata *s)
{
    if (!st_git_carries_shared_files(s))
        return (struct st_git_operation){0};

    uint64_t rebase_ms = rebase_start_ms(s);
    if (rebase_ms != 0)
        return (struct st_git_operation){"rebase", rebase_ms};

    uint64_t merge_ms = written_ms(st_git_own_file(s->files->root, "MERGE_HEAD"));
    return (struct st_git_operation){merge_ms != 0 ? "merge" : NULL, merge_ms};
}
