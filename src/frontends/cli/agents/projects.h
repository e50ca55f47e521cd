/* projects.h - Claude Code's projects on this machine, and the names under which their memory is shared. */
#ifndef ST_CLI_PROJECTS_H
#define ST_CLI_PROJECTS_H

#include "frontends/cli/common/cli.h"

/* The name of the hook that Claude Code calls at the start of each session. */
#define PROJECTS_HOOK "link-memory"

/* The texts live until the program ends. */
struct project {
    const char *path;      /* of its main worktree; NULL: only its memory was found */
    const char *memory;    /* ROOT/projects/SLUG/memory, which need not exist */
    const char *name;      /* below linked/memory/; NULL: its memory stays on this machine */
    const char *why_local; /* if it has no name: the reason, and what to do */
    bool has_memory;       /* that folder has files */
    bool is_linked;        /* under this name already */
    bool has_new_doubt; /* its memory may be another project's, and no pending item says so yet */
};

/* Visits each project once, and then each folder of memory without a project. Several clones may have one
 * name. Needs no workspace, and changes nothing. */
void projects_survey(struct cli *c, const char *root,
                     void (*visit)(void *arg, const struct project *project), void *arg);

/* Adds the project's name to each of the rules (project_rules.h) that its clone belongs to. `planned` has the
 * exceptions that are not stored yet, or is NULL. Returns the name of the remote that it stems from, or "". */
const char *projects_extend_rules(struct cli *c, const char *root, const struct project *project,
                                  const json_t *planned, struct st_buf *rules);

/* Whether the place covers any URL of the repository in `dir`, as configured or after Git's `insteadOf`. */
bool projects_have_remote_at(struct cli *c, const char *dir, struct st_str place);

/* If a rule excepts the project only because of another clone: that cause, and the remedy. Otherwise NULL. */
const char *projects_indirect_reason(struct cli *c, const char *root, const struct st_buf *rules,
                                     const char *name, const char *path);
/* For `status`: says where a rule covers more or less than the user may think. Runs no Git. */
void projects_check_rules(struct cli *c, void (*say)(void *arg, const char *text), void *arg);

/* Notes the name of the project in `dir`, so that its exceptions follow it to another. Returns an exit code. */
[[nodiscard]] int projects_note(struct cli *c, const char *root, const char *dir);

/* Shares the memory of each project that has a name. c->s is the workspace of `root`. Returns an exit code. */
int projects_link_all(struct cli *c, const char *root);

/* The same for the project around `dir`, for the hook. It opens the workspace only if there is work. */
void projects_link_session(struct cli *c, const char *dir);

#endif
