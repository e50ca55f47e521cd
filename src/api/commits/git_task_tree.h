/*
 * git_task_tree.h - the files beside a task's tree, which `strata run` writes and `strata done` reads.
 *
 * Their names are the tree's path with these endings.
 */
#ifndef ST_GIT_TASK_TREE_H
#define ST_GIT_TASK_TREE_H

/* Exists once the set-up has ended, and lists the files that it left, each with a NUL behind it. An entry
 * that ends with "/" is a whole folder that Git ignored. One that begins with "!" is an included file, or a
 * folder that the setup has created; no commit may add those. */
#define ST_TREE_READY ".ready"
/* Begins an entry for an ignored file or folder of an earlier task. What the agent writes there is work. */
#define ST_TREE_INHERITED "/"
/* Begins an entry for a file that the check creates. It is work only if the agent stages it. */
#define ST_TREE_OF_CHECK ST_TREE_INHERITED "/"
/* The commits of the target on which the work has stood, one on each line. */
#define ST_TREE_BASES ".bases"
/* Exists once `run` has committed the work of an attempt. */
#define ST_TREE_COMMITTED ".committed"
/* Exists once a later attempt has begun. A check may have refused that commit, for a secret in it, so it
 * must not land beneath its fix: the work lands as one commit. */
#define ST_TREE_AS_ONE ".as-one"
/* A line "ID SUBJECT" for each stash of others, with "!" before it if the agent has popped it (git_stash.h). */
#define ST_TREE_STASHES ".stashes"

/* Far more than the retries of any task need. Bytes. */
#define ST_TREE_BASES_SIZE_MAX 65536

#endif
