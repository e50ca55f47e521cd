/*
 * client_setup.h - what agents' clients need to find Strata: `init --agents`, and undoing it.
 * The rows in clients/ say what that is. The code here asks the person, and applies them.
 *
 * <state>/wired has a line for each thing that a person has agreed to: "client PART", "client PART
 * MARKET TREE" (of one work tree), "file PATH", "wake". A part without a work tree serves all
 * workspaces of a user: a directory of the user lists those that need it (client_shared.c).
 */
#ifndef ST_CLI_CLIENT_SETUP_H
#define ST_CLI_CLIENT_SETUP_H

#include "frontends/cli/common/cli.h"
#include "runner/clients/client.h"

#define CLIENT_WIRED_FILE "wired"
/* The lines of <state>/wired for --wake, --skip-heartbeats, taking turns, and --no-take-turns. */
#define CLIENT_WAKE_LINE     "wake"
#define CLIENT_SKIP_LINE     "skip-heartbeats"
#define CLIENT_TURNS_LINE    "take-turns"
#define CLIENT_NO_TURNS_LINE "no-take-turns"
/* The Gateway had jobs before it took turns by default. So the first skip of each is a pending item. */
#define CLIENT_REPORT_SKIPS_LINE "report-skipped-jobs"

extern const struct cli_option opt_wake, opt_no_wake, opt_skip_heartbeats, opt_take_turns,
    opt_no_take_turns;

/* The result: arrays, from cli_array(). */
struct client_lists {
    json_t *changes; /* lines of <state>/wired; of `uninit`: what was undone */
    json_t *left;    /* commands that are left to do (--dry-run: that would be asked for) */
    json_t *shared;  /* lines that other workspaces have, too: the client keeps its entry */
    json_t *missing; /* clients that are not installed */
};
struct client_report {
    struct client_lists calls;    /* of the clients' own commands, and all else */
    struct client_lists settings; /* of parts that write into a client's files */
    json_t *checks;               /* {client, live, advice} */
};
#define CLIENT_COUNT(report, list)                                                                 \
    (json_array_size((report)->calls.list) + json_array_size((report)->settings.list))

/* Writes the plugin, asks before it calls a client's own program, says what is left to do. With
 * --dry-run only says so. */
[[nodiscard]] int client_setup_add(struct cli *c, const strata_init_result *made,
                                   struct client_report *report);
/* Undoes client_setup_add(). */
[[nodiscard]] int client_setup_remove(struct cli *c, const char *state_dir,
                                      struct client_report *report);
/* Asks each client that is set up for this work tree. `lack`: what a person has to do, or NULL. */
void client_setup_check(struct cli *c, const char *state_dir,
                        void (*visit)(void *arg, const char *part, const char *lack), void *arg);
/* Whether <state>/wired has this line. */
bool client_is_wired(const char *state_dir, const char *line);
/* What an operator has to do because a Gateway of this workspace has an outdated plugin, or NULL. */
const char *client_setup_outdated(struct cli *c);

/* client_calls.c */
/* What the program printed. NULL: it failed, and a warning says so. */
char *client_run(struct cli *c, const char *const *argv, const char *dir);
const char *client_check(struct cli *c, const struct client_place *at,
                         const struct client_part *part);

/* client_files.c. False: a warning says why. */
[[nodiscard]] bool client_files_change(struct cli *c, const struct client_place *at,
                                       const struct client_part *part, bool add);
/* Adds the entries, which are JSON, to the settings in a file, or removes them. */
bool client_entries_merge(struct cli *c, const char *path, const char *entries, bool add);
/* Unfit settings are no JSON, or have another shape. */
enum client_entries { CLIENT_ENTRIES_PRESENT, CLIENT_ENTRIES_MISSING, CLIENT_ENTRIES_UNFIT };
enum client_entries client_entries_check(struct cli *c, const char *path, const char *entries);
/* Brings the files that an earlier release wrote up to date. Adds none. */
void client_files_renew(struct cli *c, const struct client_place *at,
                        const struct client_part *part);
/* Whether that would replace one of Strata's own files. */
bool client_files_are_outdated(struct cli *c, const struct client_place *at,
                               const struct client_part *part);
/* A file of the part with a hook that lacks its guard, or NULL. */
const char *client_files_unguarded(const struct client_place *at, const struct client_part *part);
/* Whether the file has a hook without a guard. */
bool client_hooks_are_bare(const char *path);

/* client_home.c */
/* Whether the work tree is the home, or lies in it. */
bool client_home_has(struct cli *c, const struct client_home *home, const char *tree);
/* Adds or removes the entries in the settings, and the view of facts. False: a warning says why. */
[[nodiscard]] bool client_home_change(struct cli *c, const struct client_place *at,
                                      const struct client_home *home, bool add);
/* Tells the other machines whether this one's Gateway takes turns. */
void client_home_announce_turns(const struct client_place *at, bool takes_turns);
/* The agents' folders in the worktree, relative to it: "workspace/", or "" for itself. From cli_array(). */
json_t *client_home_folders_in(struct cli *c, const struct client_home *home, const char *tree);
/* Warns of the skills that agents have learned, if the worktree is in a client's home and leaves those out. */
void client_home_warn_of_skills(struct cli *c, const char *tree);
/* Visits the warnings about the agents' folders, if the work tree is in a client's home. */
void client_home_each_warning(struct cli *c, void (*visit)(void *arg, const char *what), void *arg);

/* client_offers.c */
/* Unless a client is set up, offers that for those which are installed. Returns whether one is set up then. */
bool client_offer_setup(struct cli *c);
/* Offers to adopt the queue, import the graph and track the notes of each agent's folder that is not
 * tracked yet. Prints the commands that `ask` does not agree to. */
void client_offer_files(struct cli *c, const struct client_place *at,
                        const struct client_home *home,
                        bool (*ask)(struct cli *c, const char *question));

/* agents_md.c */
[[nodiscard]] int agents_md_add(struct cli *c, const char *path, bool *added);
[[nodiscard]] bool agents_md_remove(struct cli *c, const char *path); /* true: the block is gone */

/* client_plugin.c */
[[nodiscard]] int client_plugin_write(struct cli *c, const struct client_place *at);
void client_plugin_remove(struct cli *c, const char *state_dir, json_t *list);

/* client_shared.c: which workspaces of this user need a client's shared entry. */
/* False with errno. */
[[nodiscard]] bool client_shared_add(struct cli *c, const char *client,
                                     const strata_init_result *made);
/* Takes this workspace off the list. Returns the state directory of another one, or NULL. */
const char *client_shared_remove(struct cli *c, const char *client, const char *state_dir);

#endif
