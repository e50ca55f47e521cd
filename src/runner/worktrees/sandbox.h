/*
 * sandbox.h - work trees whose processes write only to them.
 *
 * A confined tree is a repository of its own, which borrows the objects of the person's. So Git works
 * there, and reaches no reference, hook or setting of the person's. A file beside the tree gives each
 * process that starts there its wrapper; see base/os/process_sandbox.h. That also holds for
 * Strata's own calls of Git, because the tree's hooks and settings are the agent's.
 *
 * A function that returns false leaves the reason in the caller's error.
 */
#ifndef ST_TREE_CONFINE_H
#define ST_TREE_CONFINE_H

#include "base/os/process_sandbox.h"
#include "runner/worktrees/worktree_setup.h"

struct client;

/* The agent's command. Any part may be NULL. */
struct confined_command {
    const char *program;
    const struct client *client;
    const char *const *arguments; /* the user's, for that client */
};

/* All is borrowed. */
struct confinement {
    struct tree_caller *caller;
    const char *root, *tree;
    const char *state_dir; /* NULL: the tree's processes need none */
    const struct tree_rules *rules;
    struct confined_command command;
};

/* --- sandbox.c --------------------------------------------------------------------------- */

#define TREE_CONFINE_HINT                                                                          \
    "install bubblewrap. Ubuntu also needs an AppArmor profile that allows it user namespaces; "   \
    "see docs/guides/confinement.md. Or name another wrapper with `strata rules --confine-with "   \
    "COMMAND`"

/* Decides whether this process, and those that it starts, use a sandbox where no rule decides. Only a
 * named client gets one, so `client` NULL means no. */
void sandbox_choose_default(const struct client *client);
/* Writes the file beside the tree. If the rules do not confine, its wrapper does nothing. */
bool tree_confine(const struct confinement *c);
/* Whether the rules' wrapper starts, lets a process write to its tree, and stops it beside that. */
bool tree_confine_try(struct tree_caller *caller, const struct task_trees *trees,
                      const struct tree_rules *rules);

/* --- sandbox_client.c -------------------------------------------------------------------- */

struct client_needs {
    struct st_buf reads;     /* one path on each line */
    struct st_buf others;    /* the same: files that its settings name, but that it does not get */
    struct st_buf variables; /* with spaces between them */
};

void sandbox_client_needs(const struct confinement *c, struct client_needs *needs);
/* Changes if one of the client's login files is replaced. `client` may be NULL. */
uint64_t sandbox_login_identity(const struct client *client);

/* --- sandbox_view.c ---------------------------------------------------------------------- */

enum view_access { VIEW_READS, VIEW_WRITES, VIEW_HIDES };

/* What a confined process sees. It may read all that no place is above. */
struct confined_view {
    struct view_place {
        const char *path;
        enum view_access access;
        bool is_link; /* its real path is another place */
        bool is_of_project;
        size_t order;
    } * places; /* a directory comes before what is in it */
    size_t count, capacity;
    struct st_arena texts;
    struct client_needs client;
};

[[nodiscard]] bool confined_view_make(const struct confinement *c, struct confined_view *view);
void confined_view_release(struct confined_view *view);
/* Whether a variable, given as NAME=VALUE, has a login, or leads to one. */
bool confined_view_hides_variable(const struct confinement *c, const struct confined_view *view,
                                  struct st_str setting);
bool confined_view_hides_path(const struct confined_view *view, const char *path);
/* The path for a word such as ~/.rustup or $CARGO_HOME/git. "" if it names none here. */
struct st_pathname sandbox_expand(struct st_str word);

/* --- sandbox_git.c ----------------------------------------------------------------------- */

/* Makes the tree anew, with copies of the person's references and no files. HEAD is at `start`, on
 * `branch` ("refs/heads/NAME") unless that is NULL. */
[[nodiscard]] bool tree_confined_make(const struct confinement *c, const char *branch,
                                      const char *start);
/* The same kind of repository for a member's folder in the worktree `outer`, whose objects it borrows too. It stands
 * at the member's tip, and has no index yet. */
[[nodiscard]] bool tree_member_repository_make(const struct confinement *c,
                                               const struct st_member *m, const char *outer);
/* Gives it the user's present tags and branches, in place of all that it has packed. */
bool tree_member_references_renew(const struct confinement *c);
/* A partial clone fetches files on demand, but a sandbox has no login for that. So this fetches those
 * of the commit beforehand. If that fails, the checkout in the sandbox names what is missing. */
void sandbox_prefetch(const struct confinement *c, const char *commit);
/* Copies the commit from the tree to the person's repository, and lets `ref` name it there unless that
 * is NULL. The repository has `known`, so its history need not be copied. */
bool tree_confined_fetch(struct tree_caller *caller, const char *root, const char *tree,
                         const char *commit, const char *known, const char *ref);

#endif
