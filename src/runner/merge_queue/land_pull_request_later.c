/*
 * land_pull_request_later.c - merges work that was handed in after a pull request with earlier work of the task.
 *
 * The forge may merge that pull request while an agent makes the changes that were wanted. The new commit
 * often replaces the earlier one: an agent amends it, or `run` makes one commit of both. Git then sees two
 * unrelated changes. What the agent has edited conflicts, and what it has taken out stays on the target.
 * So a *stand-in* is merged. It has the files of the new commit, and the earlier one as a parent.
 */
#include "runner/merge_queue/lander.h"

#include "base/os/trace.h"
#include "runner/merge_queue/land_notes.h"

/* For each task, "WORK,LANDED": the earlier commit, and the commit of the target that has its change. */
static struct st_pathname parts_path(const struct land_request *r)
{
    return st_path_in(r->lander->turn.scratch.home.text, "parts");
}

void land_request_note_part(struct land_request *r, const char *landed)
{
    const char *value = land_format(&r->lander->git, "%s,%s", r->record.work, landed);
    land_note_add(parts_path(r).text, r->task->id, value);
}

/* NULL: there is none, or the history of the task's commit tells of it. */
static const char *replaced_work(struct land_request *r)
{
    struct land_git *g = &r->lander->git;
    const char *note = land_note_find(g, land_notes_read(g, parts_path(r).text), r->task->id);
    const char *comma = note != NULL ? strchr(note, ',') : NULL;
    if (comma == NULL)
        return NULL;

    const char *work = land_format(g, "%.*s", (int)(comma - note), note);
    const char *landed = comma + 1;
    bool is_replaced = st_git_is_ancestor(land_root(g), landed, r->merge->base) &&
                       !st_git_is_ancestor(land_root(g), work, r->task->commit) &&
                       !st_git_is_ancestor(land_root(g), landed, r->task->commit);
    return is_replaced ? work : NULL;
}

/* The new commit may stand on a newer target than the earlier one. That becomes a parent too. */
static bool make_stand_in(struct land_request *r, const char *work, struct land_hash *out)
{
    struct land_git *g = &r->lander->git;
    const struct land_scratch *scratch = &r->lander->turn.scratch;
    const char *commit = r->task->commit;
    if (!st_git_do(land_root(g), "merge-base", r->merge->base, commit))
        return false;

    struct land_hash fork = land_git_hash(g, 0);
    const char *second = st_git_is_ancestor(land_root(g), fork.text, work) ? NULL : "-p";
    if (!st_git_do(land_root(g), "commit-tree", "--no-gpg-sign", "-m", "draft",
                   land_format(g, "%s^{tree}", commit), "-p", work, second, fork.text))
        return false;

    struct land_hash draft = land_git_hash(g, 0);
    const char *tree = scratch->tree.text;
    if (!land_scratch_show(g, scratch, draft.text) ||
        !st_git_do(land_git_in(g, tree), "commit", "--quiet", "--amend", "--allow-empty",
                   "--reuse-message", commit))
        return false;
    return land_resolve(g, tree, "HEAD", out);
}

static enum land_merged merge_work(struct land_request *r)
{
    struct land_git *g = &r->lander->git;
    const struct land_scratch *scratch = &r->lander->turn.scratch;
    const char *work = replaced_work(r);
    if (work == NULL)
        return land_merge(g, scratch, r->merge);

    ST_TRACE("land: the commit of task %s replaces %.12s, which has landed", r->task->id, work);
    struct land_hash stand_in;
    if (!make_stand_in(r, work, &stand_in))
        return LAND_MERGE_TROUBLE;

    r->merge->commit = stand_in.text;
    enum land_merged merged = land_merge(g, scratch, r->merge);
    r->merge->commit = r->task->commit;

    /* If the two have the same change, the task is not empty: its work is there. */
    return merged == LAND_MERGE_EMPTY ? land_merge(g, scratch, r->merge) : merged;
}

enum land_merged land_request_merge(struct land_request *r)
{
    enum land_merged merged = merge_work(r);
    return merged == LAND_MERGED ? land_branch_join(r) : merged;
}
