/* unmerged_files.c - see unmerged_files.h. */
#include "api/files/git/unmerged_files.h"

#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/presence.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Otherwise the job is the first to share its files, and its branch is the usual one. */
static bool has_files_of_others(strata *s)
{
    const struct st_file_list *r = &s->files->registry;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (e->kind != ST_ENTRY_FILE || e->scope != ST_SCOPE_DIRECTORY)
            continue;

        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
        bool is_shared = st_tracked_look(&t) == STRATA_OK && st_tracked_was_created(&t);
        if (is_shared && st_tracked_first_version(&t).replica != st_log_writer(&s->log).replica)
            return true;
    }
    return false;
}

static bool parse_default_branch(struct st_str rest, char name[ST_PATH_SIZE],
                                 char tip[ST_OBJECT_ID_SIZE])
{
    /* The listing is "ref: refs/heads/NAME\tHEAD\nCOMMIT\tHEAD\n". */
    if (!st_take_text(&rest, "ref: refs/heads/"))
        return false;
    struct st_str branch = st_take_until(&rest, '\t');
    (void)st_take_until(&rest, '\n');
    struct st_str commit = st_take_until(&rest, '\t');
    snprintf(name, ST_PATH_SIZE, "%.*s", (int)branch.n, branch.p);
    snprintf(tip, ST_OBJECT_ID_SIZE, "%.*s", (int)commit.n, commit.p);
    return true;
}

/* Sets a->merged. It becomes HEAD unless there is evidence of another branch. */
static void find_merged_commit(struct st_git_activity *a)
{
    char name[ST_PATH_SIZE], tip[ST_OBJECT_ID_SIZE], ref[ST_PATH_SIZE + 32];
    a->knows_merged = true;
    strcpy(a->merged, a->now.head);

    /* A job's checkout often has only one commit, so only the remote knows its default branch.
     * Without its answer, no commit is known to be merged. */
    ST_AUTO(st_buf_release) struct st_buf listing = st_buf_new();
    struct st_git_call call = {ST_GIT_ARGS("ls-remote", "--symref", "--", "origin", "HEAD"),
                               .out = &listing, .network = true};
    if (st_git_must(&a->git, &call) != ST_OK) {
        a->merged[0] = '\0';
        a->may_be_on_default_branch = true;
        return;
    }
    if (!parse_default_branch(st_buf_str(&listing), name, tip))
        return;

    snprintf(ref, sizeof ref, "refs/heads/%s", name);
    a->may_be_on_default_branch = strcmp(ref, a->now.branch) == 0;
    if (strcmp(tip, a->now.head) == 0)
        return;

    snprintf(ref, sizeof ref, "refs/remotes/origin/%s", name);
    if (!st_git_has_ref(a, ref) || !st_git_merge_base(&a->git, ref, a->now.head, a->merged))
        a->merged[0] = '\0';
}

static bool is_on_remote(struct st_git_activity *a, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf commit = st_buf_new();
    (void)st_git_read(&a->git, &commit, "--literal-pathspecs", "rev-list", "-1", "--remotes", "--",
                      path);
    return commit.n > 0;
}

bool st_git_is_of_unmerged_branch(struct st_git_activity *a, struct st_tracked *t,
                                  struct st_str bytes)
{
    bool is_found_by_job = st_log_is_ephemeral(&t->s->log) && st_tracked_is_adopted(t) &&
                           t->e->scope == ST_SCOPE_DIRECTORY;
    if (!is_found_by_job || st_tracked_look(t) != STRATA_OK || st_tracked_was_created(t))
        return false;

    ST_AUTO(st_git_texts_release) struct st_git_texts texts = {a, .t = t};
    struct st_git_text committed = st_git_text_in_commit(&texts, st_str_of(a->now.head));
    if (!st_git_texts_equal(committed, st_git_text_of_bytes(&texts, bytes)))
        return false;

    if (!a->knows_merged && !a->is_first_to_share)
        a->is_first_to_share = !has_files_of_others(a->s);
    if (a->is_first_to_share)
        return false;

    if (!a->knows_merged)
        find_merged_commit(a);
    if (st_git_commit_has(a, a->merged, t->e->path))
        return false;

    /* On the default branch, the job has either committed the file itself, or merged a branch for a test. */
    return !a->may_be_on_default_branch || is_on_remote(a, t->e->path);
}

static bool is_merged(struct st_git_activity *a, const char *commit)
{
    bool is_job = st_log_is_ephemeral(&a->s->log);
    const char *branch = is_job ? "" : a->now.branch;
    if (branch[0] != '\0' && st_git_is_ancestor(&a->git, commit, branch))
        return true;

    char upstream[ST_OBJECT_ID_SIZE];
    if (st_git_find_upstream(a, branch, upstream))
        return st_git_is_ancestor(&a->git, commit, upstream);

    if (is_job && !a->knows_merged)
        find_merged_commit(a);
    return a->merged[0] != '\0' && st_git_is_ancestor(&a->git, commit, a->merged);
}

int st_git_usual_branch_has(strata *s, struct st_str commit, bool *out)
{
    struct st_git_activity *a;
    int code = st_git_activity(s, &a);
    if (code != STRATA_OK)
        return code;

    char name[ST_OBJECT_ID_SIZE];
    snprintf(name, sizeof name, "%.*s", (int)commit.n, commit.p);
    *out = is_merged(a, name);
    return st_git_activity_check(a);
}
