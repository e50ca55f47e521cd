/* headless_command.h - the command that runs an agent's client without a person. */
#ifndef ST_HEADLESS_COMMAND_H
#define ST_HEADLESS_COMMAND_H

#include "runner/clients/agent_costs.h"
#include "runner/clients/client_table.h"

struct client;

/* NULL: `run` starts no client with this name. HEADLESS_NAMES lists those that it starts. */
const struct client *headless_client_named(const char *name);
/* Whether the client prints its cost in this measure. Of NULL, nothing is known. */
bool headless_client_reports(const struct client *client, enum cost_measure measure);
/* The amount of dollars at which the user's arguments stop the client. STRATA_AMOUNT_NONE: they name none. */
uint64_t headless_own_limit(const struct client *client, const char *const *arguments);

/* All strings are borrowed. */
struct headless_request {
    const struct client *client;  /* NULL: any command of the person's */
    const char *check;            /* the check's command; NULL or "": none */
    const char *setup;            /* the same for the set-up */
    const char *target;           /* of the landing rule; NULL or "": none */
    const char *directory;        /* where the command will run */
    bool review;                  /* it judges work, and so needs no right to edit */
    bool is_confined;             /* it may run any command */
    bool in_default_sandbox;      /* it keeps its limits, but most of the home is hidden */
    bool only_reads;              /* it may change nothing; the client has add_reading_options */
    const char *state_dir;        /* Strata's, which a sandbox has to leave writable */
    const char *model;            /* replaces the one among the arguments; NULL: none */
    uint64_t dollars_max;         /* an amount; replaces the limit among the arguments; 0: none */
    const char *const *arguments; /* the person's, ended by NULL; or the whole command */
};

/* Both lists end with NULL. The command reads its brief from standard input, and works in its
 * current directory. */
struct headless_command {
    char **argv;
    char **environment; /* "NAME=VALUE", to add to the process's own */
};

/* Ends the process if there is no memory. */
struct headless_command headless_command_make(const struct headless_request *request);
void headless_command_release(struct headless_command *command);

/* --- for a client's row ----------------------------------------------------------------------- */

struct headless_words {
    char **words; /* ended by NULL */
    size_t count;
};

/* Copies the word. */
void headless_add(struct headless_words *list, const char *word);
/* Whether the person passes this option, as `--name` or `--name=value`. */
bool headless_passes(const struct headless_request *request, const char *option);
/* Adds the option unless the person passes it. `value` may be NULL. */
void headless_add_default(struct headless_words *argv, const struct headless_request *request,
                          const char *option, const char *value);

/* How a client's option allows one shell command. */
struct permission_form {
    const char *before;
    const char *after_prefix; /* any arguments may follow the command */
    const char *after_exact;
    bool takes_only_programs; /* but for Git, a rule cannot name arguments */
};

/* Whether a rule for this command can let further arguments follow: it is one command, and has nothing
 * that a client would read as syntax. */
bool headless_is_plain(struct st_str command);
/* Takes the first part of `a && b`, which clients judge by itself. Within quotes, && is no border. */
struct st_str headless_take_part(struct st_str *script);

/* Allows the commands of Git that an author or a reviewer needs, also as `git -C MEMBER`. */
void headless_allow_git(struct headless_words *argv, const struct headless_request *request,
                        struct permission_form form);
/* Allows the check with further arguments, and the set-up. */
void headless_allow_testing(struct headless_words *argv, const struct headless_request *request,
                            struct permission_form form);
/* Allows all those, and Strata's everyday commands. */
void headless_allow_commands(struct headless_words *argv, const struct headless_request *request,
                             struct permission_form form);

#endif
