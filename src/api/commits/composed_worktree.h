/*
 * composed_worktree.h - keeps a worktree of the composed repository in step with the repositories inside it.
 *
 * Each member's folder there has a repository of its own, with the member's history. Agents, hooks and checks use
 * those. Strata merges, rebases and submits in the outer one. So two indexes describe the same files, and one
 * invariant ties them: after st_composed_align(), each member's HEAD has the files of that folder in the outer HEAD.
 *
 * ST_MEMBERS_FILE notes all HEADs of that moment. If a member's has moved since, the outer commits are made anew from
 * the members' commits. If only the outer one has, it is the other way round. Neither changes a file.
 *
 * During an outer merge, the members stand on the merged import, and the work is uncommitted there. Their indexes get
 * the conflicts.
 */
#ifndef ST_COMPOSED_WORKTREE_H
#define ST_COMPOSED_WORKTREE_H

#include "api/commits/composed.h"

enum st_leading {
    ST_MOVED_SIDE_LEADS,
    ST_MEMBERS_LEAD, /* also if none has moved, which ends an outer merge */
    ST_OUTER_LEADS,  /* whatever a setup or a check has committed */
};

struct st_alignment {
    enum st_leading leading;
    /* Makes a member's repository at its tip, without an index. NULL: a missing one is an error. */
    bool (*create)(void *arg, const struct st_member *m);
    void *arg;
};

/* `g` runs at the top of the worktree. Without `create`, this does nothing in a worktree that has no members.
 * ST_CONFLICT: an agent must put something right, and g->fault says what. */
enum st_code st_composed_align(struct st_git *g, struct st_alignment alignment);
/* ST_CONFLICT: a member has a stash, or commits that its HEAD lacks. */
enum st_code st_composed_refuse_left_work(struct st_git *g);

#endif
