/*
 * share.h - `strata share`: one list of steps, which the preview, the dry run and the repair all use.
 *
 * A run first looks, and changes nothing. Then it asks once, and carries out each step that is not done.
 * A step finds out from the folder and the workspace whether it is done, so no progress is stored.
 * An `int` is an exit code, and texts live until the program ends.
 */
#ifndef ST_CLI_SHARE_H
#define ST_CLI_SHARE_H

#include "base/git/git.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/sync_progress.h"
#include "frontends/cli/common/sync_unit.h"

struct share_remote {
    const char *name;    /* in the folder's repository, now or after its step */
    const char *url;     /* it may have a login */
    const char *address; /* where pushes go, without a login */
    const char *branch;  /* the one to follow; NULL: it has none */
    bool is_added;
    const char *public_address; /* at which it can be read without a login; NULL: none */
    bool is_unchecked;          /* Strata cannot tell whether there is such an address */
    bool has_public_answer;     /* its records say that an operator has allowed that */
    bool has_workspace, has_ledger;
    bool has_other_workspace; /* than this replica, which is empty and will take that one */
};

/* How the folder's branch stands to the remote's. */
enum share_history {
    SHARE_HISTORY_FITS,      /* they have a commit in common, or `git pull` uses another remote */
    SHARE_HISTORY_UNBORN,    /* it has no commit of its own */
    SHARE_HISTORY_UNPUSHED,  /* it has commits, and the remote has no branch */
    SHARE_HISTORY_UNRELATED, /* they have no commit in common */
};

struct share {
    struct cli *c;
    const char *root;        /* the real path of the folder */
    const char *start;       /* where a relative path of the command line begins */
    const char *name;        /* for a new replica; NULL: the host's */
    const char *new_name;    /* that `init` would give it */
    struct st_pathname temp; /* an empty repository for the preview; "": none */
    const char *hash;        /* of `temp` and the folder's repository: "sha1" or "sha256" */
    strata *s;               /* read-only before the consent, then c->s; NULL: no workspace yet */
    struct share_remote remote;
    enum share_history history;
    const char *person; /* the operator, if the ledger has to be created */
    bool is_first;      /* this run has created it, or completes the setup of the only replica */

    json_t *exceptions;       /* files and DIR/ below the root */
    json_t *queues;           /* the files to adopt */
    const char *shared_queue; /* one that is a queue already; NULL: none */
    json_t *files;            /* see share_preview_make(); NULL: this run shares no further file */
    struct sync_unit_report unit;  /* empty unless this run has added one */
    struct sync_progress progress; /* of looking, and then of the steps */
    bool sends_code;    /* this run would begin to share the sources of a code repository */
    bool has_lost_race; /* another machine has created the workspace meanwhile */

    bool has_clients; /* --clients is given, or an earlier run had it */
    bool is_nested;   /* the folder is still a part of another repository or workspace */
    size_t new_depth; /* how many folders of its path this run has created */
    json_t *links;    /* the target of each link that exists or will be made, by its name */
    json_t *projects; /* as in --json */
    json_t *warnings; /* texts that belong between the preview and the question */
    size_t projects_to_link;
    bool has_new_doubts; /* see struct project */
    struct st_buf rules; /* see project_rules.h: the stored ones, and then those of this run */
    size_t stored_rules_size;
};

/* Claude Code's folder with the sessions and the memory of each project. */
#define SHARE_PROJECTS "projects/"

/* --- share_clients.c -------------------------------------------------------------------------- */

/* Fills `links` and `projects`. */
int share_clients_look(struct share *sh);
/* Two steps. */
bool share_has_links(struct share *sh);
/* Whether this run adds that link to a client's folder. */
bool share_gains_link(struct share *sh, const char *name);
const char *share_describe_links(struct share *sh);
[[nodiscard]] int share_add_links(struct share *sh);
bool share_has_hook(struct share *sh);
const char *share_describe_hook(struct share *sh);
[[nodiscard]] int share_add_hook(struct share *sh);
/* For `doctor`: visits what is wrong with the hook and the links. */
void share_clients_check(struct cli *c, void (*visit)(void *arg, const char *what), void *arg);
/* For `uninit`, after share_undo(). Appends what it has removed. */
[[nodiscard]] int share_clients_undo(struct cli *c, json_t *removed);

/* --- share_overlap.c -------------------------------------------------------------------------- */

/* Fails while another workspace shares the link's target. Otherwise adds the exceptions that one has left. */
int share_overlap_take_over(struct share *sh, const char *link);
/* Fails if --clients reaches the folder through a link. */
int share_overlap_check_folder(struct share *sh);
/* Fails if --clients would join another kind of folder. The keys of `shared` are the remote's paths. */
int share_overlap_check_remote(struct share *sh, const json_t *shared);

/* --- share_projects.c ------------------------------------------------------------------------- */

void share_projects_find(struct share *sh);
/* Adds the projects to `links`. Needs `exceptions`. */
void share_projects_plan(struct share *sh);
/* Takes the project with this folder of memory out of the plan. */
void share_projects_note_ignored(struct share *sh, const char *memory);
/* For both, the keys of `shared` are the paths of the shared files. The second applies without --clients too. */
void share_projects_compare(struct share *sh, json_t *shared);
void share_warn_of_memory(struct share *sh, json_t *shared);
void share_projects_put(const struct share *sh);
/* Adds to `warnings`. The keys of `tracked` are the paths that this replica has tracked so far. */
void share_warn_of_recorded(struct share *sh, json_t *tracked);
/* A step. */
bool share_has_projects(struct share *sh);
const char *share_describe_projects(struct share *sh);
[[nodiscard]] int share_add_projects(struct share *sh);

/* --- share_rules.c ---------------------------------------------------------------------------- */

/* Adds what a word of --except or --only means for projects. Clears *is_path_too if it means nothing else. */
[[nodiscard]] int share_rules_add(struct share *sh, const struct cli_option *option,
                                  const char *word, bool *is_path_too);
/* Whether all are stored. */
bool share_has_rules(const struct share *sh);
/* As options, each after a space. */
const char *share_rules_shown(const struct share *sh);

/* --- share_paths.c: a `name` is a path below the root, which may lead through a link ---------- */

/* The path need not exist, and may begin with ~/. */
const char *share_real_path(struct cli *c, const char *path);
const char *share_with_tilde(struct cli *c, const char *path);
/* The first is absolute, and the second is for people. */
const char *share_path_of(const struct share *sh, const char *name);
const char *share_path_shown(const struct share *sh, const char *name);
/* The reverse, for a path as the user has typed it. Outside the links, the result may be absolute. */
const char *share_name_of(const struct share *sh, const char *given);
/* The same for an absolute path. NULL: it is in no shared folder, and is no known project. */
const char *share_name_at(const struct share *sh, const char *given);

/* --- share_exceptions.c ----------------------------------------------------------------------- */

int share_exceptions_find(struct share *sh);
/* Whether an exception of this run or of an earlier one covers this path below the top. */
bool share_exceptions_cover(const struct share *sh, const char *path);
/* Before the folder is tracked: fails unless an ignore rule or exception replaces each rule of .stignore. Needs `files`. */
int share_check_syncthing_rules(struct share *sh);
/* Does nothing while there is neither a workspace nor a repository. */
[[nodiscard]] int share_exceptions_store(struct share *sh);

/* --- share_remote.c --------------------------------------------------------------------------- */

bool share_has_repository(struct share *sh);
/* `given` is a name, a URL, or NULL. Does not use the network. */
int share_remote_choose(struct share *sh, const char *given);
/* Has `temp` read each file of Git's settings that the folder's repository reads, or will read. */
void share_remote_copy_login(struct share *sh, struct st_git *temp);
/* Finds out what the remote has, and fails unless it takes pushes. Needs `temp`.
 * If the folder has no repository yet, `temp` and `hash` follow the remote's hash. */
int share_remote_look(struct share *sh);
/* Sets `public_address` and `is_unchecked`. Needs `temp`. */
void share_remote_probe(struct share *sh);

/* --- share_branch.c --------------------------------------------------------------------------- */

/* NULL: there is no repository, or HEAD is detached. */
const char *share_local_branch(struct share *sh);
/* Sets `history`. Needs `temp`. */
void share_branch_look(struct share *sh);
/* Gives an unborn branch its first commit and its upstream, or warns why not. Overwrites no file. */
int share_branch_begin(struct share *sh);
/* Says what to run, if `git pull` would fail here or on further machines. */
void share_branch_warn(struct share *sh);
/* Prints how to commit ST_LEDGER_FILE. If two machines did that, their branches would diverge. */
void share_branch_advise(struct share *sh);

/* --- share_preview.c -------------------------------------------------------------------------- */

/* Makes `temp`. Unless `hash` is set, sets it to that of the folder's repository, or else to "sha1". */
int share_preview_begin(struct share *sh);
/* Copies what the preview has fetched into the folder's repository, so that a join need not download it again. */
void share_preview_hand_over(struct share *sh);
void share_preview_end(struct share *sh);
extern const struct cli_option opt_no_adopt;
const char *share_describe_queues(struct share *sh);
/* Sets `queues` and `files`, which has the arrays of --json: leaves, arrives, deleted, differs, held and stays. */
int share_preview_make(struct share *sh, bool asks_remote);
void share_preview_put(struct share *sh);
/* Names the first few of an array of objects with `file`, or all in a dry run. */
const char *share_names_of(struct cli *c, const json_t *files);

/* --- share_warnings.c ------------------------------------------------------------------------- */

void share_warn_of_owner(struct share *sh);
/* Sets `sends_code`. */
void share_warn_of_code(struct share *sh);
/* Needs `temp`. */
void share_warn_of_service(struct share *sh);

/* --- share_steps.c ---------------------------------------------------------------------------- */

/* The question has one line for all steps of a topic. */
enum share_topic {
    SHARE_FILES,
    SHARE_QUEUE,
    SHARE_WORKSPACE,
    SHARE_GIT,
    SHARE_SERVICE,
    SHARE_HOOK,
    SHARE_TOPIC_COUNT
};

struct share_step {
    const char *name; /* for --json */
    bool (*is_done)(struct share *sh);
    const char *(*describe)(struct share *sh); /* continues "This will" */
    int (*carry_out)(struct share *sh);
    enum share_topic topic;
};
/* In their order; then an empty one. */
extern const struct share_step share_steps[];

/* The path of ST_SHARE_FILE. */
const char *share_file(struct cli *c);
/* Whether the ledger would go to the remote by this run. That needs an operator. */
bool share_creates_ledger(struct share *sh);
/* Whether the remote is public, and no operator has allowed that yet. */
bool share_lacks_public_answer(struct share *sh);
/* Whether the folder is tracked, and its records may go to the remote. */
bool share_is_connected(struct share *sh);
/* Before the steps: opens the workspace to write, if there is one, and brings its records up to date. */
int share_begin(struct share *sh);
/* If the folder is tracked, takes the files that were skipped for a cause that is gone. */
void share_look_again(struct share *sh, int (*look)(strata *s));
/* Sends and receives. */
[[nodiscard]] int share_sync(struct share *sh);
/* Renews a service that was there before this run, if it is out of date. That is no step of the JSON. */
void share_renew_service(struct share *sh);
/* For `uninit`: ends the tracking, the queues and the archiving that `share` has begun in c->s. */
[[nodiscard]] int share_undo(struct cli *c, bool *removed);

#endif
