/*
 * adopted_kept_side.c - whether Git's merge of a shared queue keeps the local text, or merges lines.
 *
 * Usually the records or adopted_pull.c bring the edits of the other side, so the local text is enough. Lines
 * are merged if an unmerged branch is updated, or if a commit from before the sharing is pulled.
 */
#include "api/files/git/unmerged_files.h"
#include "api/files/views/adopted_layout.h"
#include "api/files/views/taken_commits.h"
#include "api/internal/front_sharing.h"
#include "base/git/git_running.h"
#include "engine/markdown/view_renderings.h"

/* Where an edit of the base's version comes from. */
struct edit_origin {
    bool is_on_remote;
    bool is_unmerged;      /* a squash or a rebase may replace its commits before they count */
    bool precedes_sharing; /* one of its commits does, and so never counts */
};

/* A merge has set ORIG_HEAD, and has not yet moved HEAD. In a rebase, or when a stash is applied, HEAD is the
 * pulled commit. */
static int local_side(const strata *s)
{
    struct st_git git;
    struct st_fault ignored;
    char head[ST_OBJECT_ID_SIZE], original[ST_OBJECT_ID_SIZE];
    st_git_init_at(&git, ST_GIT_FOR_LANDING, s->files->root, &ignored);
    if (!st_git_resolve(&git, "HEAD", head) || !st_git_resolve(&git, "ORIG_HEAD", original))
        return 0;
    return strcmp(head, original) == 0 ? 1 : 2;
}

static struct edit_origin find_origin(strata *s, struct st_queue_history *h, struct st_str base,
                                      struct st_str edited)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new(), text = st_buf_new();
    struct edit_origin origin = {0};
    struct st_queue_commit commit;
    struct st_commit_facts facts;
    st_queue_history_list_remote(h, &commits);
    for (struct st_str rest = st_buf_str(&commits); st_queue_commit_next(h, &rest, &commit);) {
        st_queue_history_text(h, commit.id, "", &text);
        if (!origin.is_on_remote && !st_str_equal(st_buf_str(&text), edited))
            continue;
        if (st_str_equal(st_buf_str(&text), base) ||
            st_commit_facts_read(s, &commit, &facts) != STRATA_OK)
            break;

        bool is_merged = true;
        if (!origin.is_on_remote && !facts.is_taken)
            (void)st_git_usual_branch_has(s, commit.id, &is_merged);
        origin.is_on_remote = true;
        origin.is_unmerged |= !is_merged;
        origin.precedes_sharing |= !facts.is_since_sharing;
    }

    /* Without the worktree's lock, Git's answers must not serve a later update. */
    if (!s->files->is_locked)
        st_git_activity_close(s);
    return origin;
}

int st_shared_queue_kept_side(strata *s, const char *path, const struct st_str texts[3],
                              bool *omits_branch)
{
    const struct st_file_entry *e = st_files_list(s) == STRATA_OK ? st_files_entry(s, path) : NULL;
    if (e == NULL || !st_adopted_is_shared(s, e))
        return 0;

    char markers[3][ST_BLOCK_HASH_SIZE];
    for (int side = 0; side < 3; side++)
        st_queue_marker_name(texts[side], markers[side]);
    if (strcmp(markers[1], markers[2]) == 0)
        return 0;

    int local = local_side(s);
    int edited = strcmp(markers[1], markers[0]) == 0 ? 1 : 2;
    if (local == 0 || strcmp(markers[edited], markers[0]) != 0)
        return local;

    ST_AUTO(st_queue_history_release) struct st_queue_history history;
    st_queue_history_open(&history, s->files->root, e->path);
    struct edit_origin origin = find_origin(s, &history, texts[0], texts[edited]);
    if (edited == local)
        return origin.is_unmerged ? 0 : local;

    bool is_from_before = origin.precedes_sharing || !origin.is_on_remote;
    if (is_from_before && markers[0][0] == '\0')
        return 0;

    *omits_branch = origin.is_unmerged && !st_git_is_making_merge_commit();
    return local;
}
