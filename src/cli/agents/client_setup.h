/*
 * client_setup.h - what agents' clients need to find Strata: `init --agents`, and undoing it.
 *
 * <state>/wired has a line for each thing that a person has agreed to: "client PART", "client PART
 * MARKET TREE" (of one work tree), "file PATH", "wake". A part without a work tree serves all
 * workspaces of a user: a directory of the user lists those that need it (client_shared.c).
 */
#ifndef ST_CLI_CLIENT_SETUP_H
#define ST_CLI_CLIENT_SETUP_H

#include "cli/base/cli.h"

/* Longest time for a client's own program. Milliseconds: one took 95 s on a busy machine. */
#define CLIENT_CALL_MS 300000
/* An agent that is idle for a day is no longer woken. Seconds. */
#define CLIENT_IDLE_S 86400

extern const struct cli_option opt_wake, opt_no_wake;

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
int client_setup_add(struct cli *c, const strata_init_result *made, struct client_report *report);
/* Undoes client_setup_add(). */
int client_setup_remove(struct cli *c, const char *state_dir, struct client_report *report);
/* Asks each client that is set up for this work tree. `lack`: what a person has to do, or NULL. */
void client_setup_check(struct cli *c, const char *state_dir,
                        void (*visit)(void *arg, const char *part, const char *lack), void *arg);
bool client_may_wake(const char *state_dir);

/* client_table.c */

#define CLIENT_COMMANDS_MAX 2
#define CLIENT_WORDS_MAX    10

struct client_place {
    struct cli *c;
    const char *state_dir;
    const char *market, *tree; /* market: Claude Code's name for the plugin's directory */
};

/* What a person agrees to with one answer. Paths and words of commands may have a <name>. */
struct client_part {
    const char *name; /* the client's; a further part adds a dash and a word */
    const char *program;
    bool local;          /* to a work tree */
    bool asks_trust;     /* the client loads nothing in a folder that is not trusted */
    const char *purpose; /* of its files; NULL: it has none */
    struct client_file {
        const char *path, *text;
        bool merged; /* the file is the person's, and the text has entries for it */
    } files[4];      /* then an empty one */
    const char *add[CLIENT_COMMANDS_MAX], *remove[CLIENT_COMMANDS_MAX];
    const char *probe, *live; /* a command, and what it says of Strata if the part works */
    void (*finish)(const struct client_place *at, const struct client_part *part);
    /* What a person still has to do, or NULL. */
    const char *(*check)(const struct client_place *at, const struct client_part *part);
};
extern const struct client_part client_parts[]; /* then an empty one */
extern const char claude_hooks[], client_script[];
const char *client_expand(const struct client_place *at, const char *text);

/* client_calls.c */
struct client_command {
    const char *argv[CLIENT_WORDS_MAX + 1];
};
struct client_command client_command(const struct client_place *at, const char *words);
/* What the program printed. NULL: it failed, and a warning says so. */
char *client_run(struct cli *c, const char *const *argv, const char *dir);
const char *client_check(const struct client_place *at, const struct client_part *part);
const char *claude_check_trust(const struct client_place *at, const struct client_part *part);

/* client_codex.c */
void codex_trust_hooks(const struct client_place *at, const struct client_part *part);
const char *codex_check_hooks(const struct client_place *at, const struct client_part *part);
/* Codex gives a server only the variables that its settings name. */
void codex_pass_variables(const struct client_place *at, const struct client_part *part);
const char *codex_check_variables(const struct client_place *at, const struct client_part *part);
void codex_wake(struct cli *c, const char *thread, const char *text);

/* client_files.c. False: a warning says why. */
bool client_files_change(const struct client_place *at, const struct client_part *part, bool add);
/* Brings the files that an earlier release wrote up to date. Adds none. */
void client_files_renew(const struct client_place *at, const struct client_part *part);
/* A file of the part with a hook that lacks its guard, or NULL. */
const char *client_files_unguarded(const struct client_place *at, const struct client_part *part);

/* client_hooks.c: the guard around `strata hook`, for the time when the program is missing. */
/* Guards each bare call in the settings. Returns whether there was one. */
bool client_hooks_guard(json_t *settings);
/* The same for a text, which need not be JSON. The result lives as long as c and the text. */
const char *client_hooks_text(struct cli *c, const char *text);
/* Whether the file has a bare call. */
bool client_hooks_are_bare(const char *path);

/* agents_md.c */
int agents_md_add(struct cli *c, const char *path, bool *added);
bool agents_md_remove(struct cli *c, const char *path); /* true: the block is gone */

/* client_plugin.c */
int client_plugin_write(struct cli *c, const char *state_dir, const char *market);
void client_plugin_remove(struct cli *c, const char *state_dir, json_t *list);

/* client_shared.c: which workspaces of this user need a client's shared entry. */
/* False with errno. */
bool client_shared_add(struct cli *c, const char *client, const strata_init_result *made);
/* Takes this workspace off the list. Returns the state directory of another one, or NULL. */
const char *client_shared_remove(struct cli *c, const char *client, const char *state_dir);

#endif
