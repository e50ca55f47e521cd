/*
 * process_sandbox.h - puts a wrapper around every process that starts in a confined work tree.
 *
 * A tree is confined if the file with its path and ST_CONFINED exists. It lies outside the tree, so
 * the tree's processes cannot change it. Only the trees in the user's own directory count.
 * st_process_start() asks here, so no caller can forget the wrapper.
 *
 * The file has words, each with a NUL behind it: changes to the environment as in struct st_process,
 * an empty word, and the wrapper's command, to which the process's own is appended.
 */
#ifndef ST_PROCESS_CONFINED_H
#define ST_PROCESS_CONFINED_H

#include "base/os/process.h"

#define ST_CONFINED ".confined"
/* Within the wrapper, it names the tree. */
#define ST_CONFINED_VARIABLE  "STRATA_CONFINED"
#define ST_BUBBLEWRAP_PROGRAM "bwrap"

/* `tree` is the top of a work tree. */
bool st_tree_is_confined(const char *tree);

/* All is NULL for a process that needs no wrapper. */
struct st_wrapped {
    const char *const *argv, *const *environment;
    int relay_fd; /* if above 0, the process starts through it; see sandbox_relay.h */
    bool is_bubblewrap;
    char *file;
    const char **words;
};

/* False with errno: the process must not start. The caller releases *out in any case. */
bool st_process_wrap(const struct st_process *p, struct st_wrapped *out);
void st_wrapped_release(struct st_wrapped *wrapped);
/* Lets a sandboxed program start bubblewrap again. The words have spaces between them. */
const char *st_bubblewrap_nesting_options(void);

#endif
