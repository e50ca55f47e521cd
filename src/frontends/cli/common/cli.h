/*
 * cli.h - what the files of the program `strata` share.
 *
 * The program reaches the workspace only through include/strata.h. Most commands are actions
 * (actions/dispatch/action.h), and action_commands.c makes a command of each. Those that need the
 * terminal, the files or the processes of this machine are plain commands. Each cmd_*.c file begins
 * with their options and ends with their table. Parsing, help, completion, suggestions and man pages
 * derive from the tables.
 *
 * The handler of a plain command is `int cmd_noun_verb(struct cli *c)` and returns the exit status. Data goes to
 * standard output, everything else to standard error, both through output.c: functions here that
 * return `int` have already said what is wrong when they return anything but 0, and what they
 * return is the exit status to leave with.
 *
 * A handler reads all of its arguments, and then checks once. The first wrong argument sets
 * c->status, later ones are not reported, and cli_open() fails:
 *
 *     uint64_t token = cli_number(c, "TOKEN", c->args[1], STRATA_NUMBER_MAX);
 *     if (cli_open(c) != 0)
 *         return c->status;
 *
 * main() closes c->s, passes on notices and flushes standard output after the handler.
 */
#ifndef ST_CLI_H
#define ST_CLI_H

#include <jansson.h>
#include <stdio.h>

#include "actions/dispatch/action.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "api/internal/front_files.h"
#include "base/os/this_process.h"
#include "base/util/arena.h"
#include "frontends/cli/common/stdout_lines.h"
#include "frontends/cli/common/streams.h"
#include "runner/host/host.h"
#include "strata.h"

/* Lines of a listing unless --limit says otherwise: about as many as an agent can use. */
#define CLI_LIMIT_DEFAULT 50

/* The most options that one command takes, beside the global ones. */
#define CLI_OPTIONS_MAX 48

/* How often all options that can be repeated may be given in one call. */
#define CLI_REPEATS_MAX 256

enum cli_option_trait {
    CLI_OPTION_HIDDEN = 1,  /* not in help, man pages and suggestions */
    CLI_OPTION_REPEATS = 2, /* may be given several times */
    CLI_OPTION_EXACT = 4,   /* with CLI_PASSES_ON: a similar word is passed on, and is no typo */
};

struct cli_option {
    const char *name; /* "--limit" */
    char letter;      /* 'n' for -n; 0: none */
    const char *arg;  /* "N", "a|b" (choices), NULL: takes none */
    const char *help;
    unsigned traits; /* enum cli_option_trait */
};

struct cli_given_option {
    const struct cli_option *option;
    const char *value; /* "" if it takes none */
    uint64_t ms;       /* if it takes a DURATION */
};

struct cli;

enum cli_trait {
    CLI_OPENS = 1,    /* main() opens the workspace; other handlers check their arguments first */
    CLI_AGENT = 2,    /* cli_open() fails if the agent has no name */
    CLI_READS = 4,    /* records nothing that its caller asked for: a repeat is harmless */
    CLI_WRAPS = 8,    /* passes a command's status on; its own statuses are 110 higher */
    CLI_ENDLESS = 16, /* runs for as long as its output has a reader */
    CLI_HIDDEN = 32,  /* not in help, man pages and suggestions */
    CLI_PAGE_READS = 64,    /* the page may run it without a person's key */
    CLI_PAGE_LISTS = 128,   /* the same, but only without arguments */
    CLI_PAGE_ACTS = 256,    /* the page may run it for a person */
    CLI_PASSES_ON = 512,    /* behind its first argument, an option that it lacks is an argument */
    CLI_SYNCS = 1024,       /* it sends what cli_open() records, and calls st_background_resume() */
    CLI_PASSES_ALL = 4096,  /* each option that it lacks is an argument, wherever it stands */
    CLI_AWAITS_WORK = 8192, /* its --wait is for a task, a message, a lock or a key */
    CLI_COLLECTS = 16384,   /* it records what other programs print, so secrets are masked */
};

struct cli_command {
    const char *name;      /* "fact set" */
    const char *arguments; /* "ENTITY ATTRIBUTE VALUE"; "" when none */
    unsigned args_min, args_max;
    const struct cli_option *options[CLI_OPTIONS_MAX + 1]; /* beside the global ones; then NULL */
    const char *summary;
    const char *details; /* paragraphs, separated by an empty line; NULL: none */
    struct action_example examples[5];
    int (*run)(struct cli *c);
    unsigned traits; /* enum cli_trait */
};

static inline bool cli_has(const struct cli_command *command, enum cli_trait trait)
{
    return command != NULL && (command->traits & trait) != 0;
}

enum cli_named_by {
    CLI_NAMED_BY_DIRECTORY,
    CLI_NAMED_BY_SESSION,
    CLI_NAMED_BY_VARIABLE,
    CLI_NAMED_BY_OPTION,
};

struct cli {
    const struct cli_command *command; /* NULL until it is known */
    const char **args; /* positional arguments of the command, then NULL; borrowed */
    size_t arg_count;
    size_t args_before_dashes;                          /* of those, how many came before `--` */
    struct cli_given_option given[2 * CLI_OPTIONS_MAX]; /* global ones too; then an empty one */
    const char *repeated[CLI_REPEATS_MAX]; /* all values of the options that can be repeated */
    const struct cli_option *repeated_options[CLI_REPEATS_MAX]; /* the option of each */
    const char *after_repeated[CLI_REPEATS_MAX]; /* the word that follows each; or NULL */
    size_t repeat_count;
    size_t limit; /* --limit or its default; 0: all, also if the command has no such option */

    /* from the global options and the environment */
    bool json, quiet, no_flush;
    uint32_t wait_ms;      /* 0: the library's default */
    const char *dir;       /* NULL: the current directory */
    const char *state_dir; /* NULL: found from dir */
    const char *agent;     /* set by cli_open(); NULL: none */
    enum cli_named_by named_by;
    strata_session session;
    enum st_git_caller git_caller;
    uint64_t files_scanned_ms; /* when cli_open() had recorded the edits of files; 0: it has not */

    /* set for a request of the page; see cmd_page_request.c */
    const char *person; /* has shown the page's key, and needs no terminal */
    bool literal;       /* `-` and @FILE are plain texts */

    /* the command's listing; see cli_list_next() */
    json_t *list; /* for --json */
    size_t listed;
    bool more; /* than --limit */

    int status;            /* of the first wrong argument, or of cli_open() */
    struct st_arena texts; /* see cli_format() */
    json_t *arrays;        /* see cli_array() */
    strata *s;             /* set by cli_open() */
    bool stdin_used;       /* some argument was `-` */
    int output_error;      /* see cli_flush() */
    struct host host;      /* see cli_host() */
};

/* --- shared_options.c ------------------------------------------------------------------------- */

/* Valid with every command, before and after it; then NULL. */
extern const struct cli_option *const cli_global_options[];
extern const struct cli_option opt_agent, opt_sub_agent, opt_dir, opt_state_dir, opt_json,
    opt_quiet, opt_no_flush, opt_allow_secret, opt_wait, opt_help_short, opt_help, opt_version;

extern const struct cli_option opt_dry_run, opt_as_of, opt_limit, opt_fix, opt_key, opt_class,
    opt_valid_for, opt_needs_approval, opt_reason, opt_by, opt_ttl, opt_force, opt_agents_md,
    opt_yes, opt_watch, opt_channel, opt_retry_in, opt_term, opt_git_records, opt_except,
    opt_replica_name;

/* --- option_values.c -------------------------------------------------------------------------- */

bool cli_is(const struct cli *c, const char *command);
bool cli_given(const struct cli *c, const struct cli_option *option);
/* NULL if the option was not given; "" if it takes no value. */
const char *cli_value(const struct cli *c, const struct cli_option *option);
uint64_t cli_ms(const struct cli *c, const struct cli_option *option, uint64_t default_ms);
/* The index of the value among the option's choices ("a|b|c"); -1: it is none of them. */
int cli_choice(const struct cli *c, const struct cli_option *option, int default_index);
/* The value of a required option. `what` names it in the error. */
const char *cli_need_option(struct cli *c, const struct cli_option *option, const char *what);

/* The following readers return zero if the argument is NULL or the option is missing. */

/* A whole number from 0 to max, digits only. */
uint64_t cli_number(struct cli *c, const char *what, const char *text, uint64_t max);
/* "500ms", "10s", "5m", "2h", "7d", "1w"; a bare number means seconds. Milliseconds. */
uint64_t cli_duration(struct cli *c, const char *what, const char *text);
/* RFC 3339, a day (its first millisecond, UTC; its last with end_of_day) or an age ("2h"). */
uint64_t cli_time(struct cli *c, const struct cli_option *option, bool end_of_day);
/* The argument itself, or the content of `@FILE` or `-` (standard input) less one final newline.
 * `@@x` is a literal `@x`. The text has a NUL behind it, and lives until the program ends. */
struct st_str cli_text(struct cli *c, const char *what, const char *arg, size_t max);
/* The same, but unchecked: any bytes, and of more than max a few more than that. With `drain`,
 * the rest of standard input is read too, so that SIGPIPE does not kill its writer. */
struct st_str cli_bytes(struct cli *c, const char *what, const char *arg, size_t max, bool drain);
/* cli_text() for an option, with the limit of a value. */
struct st_str cli_text_option(struct cli *c, const struct cli_option *option);
/* Refuses a name (never read from a file) that is empty or too long. */
void cli_name_check(struct cli *c, const char *what, const char *name);

/* --- workspace.c ------------------------------------------------------------------------------ */

/* Opens the workspace into c->s, with the agent that --agent, STRATA_AGENT, the session or the
 * work tree's name gives, and records the edits in the files of the work tree. Keeps an open c->s. */
int cli_open(struct cli *c);
/* If the ledger is on a Git remote, fetches it. A failure is only a warning. */
void cli_refresh_ledger(struct cli *c);
/* Sets c->named_by. Sets c->agent too, unless the session gives the name. */
int cli_find_agent(struct cli *c);
/* strata_open() after cli_find_agent(). Joins the session. Returns a code, and reports no error. */
int cli_open_as_agent(struct cli *c, const strata_options *options, strata **s,
                      strata_error *error);
const char *cli_dir(const struct cli *c); /* c->dir, or "." */

/* After the command: rewrites the outdated files of the work tree. */
void cli_update_files(struct cli *c);
/* The options of cli_open(), for commands that open the workspace themselves. */
strata_options cli_open_options(const struct cli *c);
/* Why the caller is no person, as the end of "this is for a person". NULL: it is one. */
const char *cli_why_no_person(struct cli *c);
/* The variable of the environment that shows that an agent is calling, or NULL. */
const char *cli_agent_variable(void);
/* Fails (usage) when no agent is known. After cli_open(). */
int cli_need_agent(struct cli *c);
bool cli_is_in_ci(void);

/* --- cli_host.c ------------------------------------------------------------------------------- */

/* Has c->s and c->agent as they are at this call. */
struct host *cli_host(struct cli *c);
/* cli_open(), but waits while a full disk allows only reads. */
int cli_open_with_room(struct cli *c);
/* Refuses the call (see cli_refuse()) if `error`, an errno value, is not 0. Returns c->status. */
int cli_refuse_program(struct cli *c, const char *program, int error);

/* --- output.c --------------------------------------------------------------------------------- */

/* These results live until the program ends, so do not make them in an endless loop. */
char *cli_format(struct cli *c, const char *format, ...) CLI_PRINTF(2); /* never NULL */
/* A command as a person would type it in a shell; see cli_format(). `argv` ends with NULL. */
const char *cli_shell_line(struct cli *c, const char *const *argv);
json_t *cli_array(struct cli *c);

/* The exit status for a code of strata.h; see CLI_WRAPS. */
int cli_exit(const struct cli *c, int code);
/* Writes out what was printed. 0, or the errno value of the first error ever: then some of it is
 * lost. */
[[nodiscard]] int cli_flush(struct cli *c);
/* The error of the last call on c->s to standard error (JSON with --json); its exit status. */
int cli_fail(struct cli *c, int code);
/* As cli_fail(), for a call without a handle. */
int cli_fail_with(struct cli *c, int code, const strata_error *error);
/* As cli_fail(), for the error of an action. */
int cli_fail_action(struct cli *c, const struct action_error *error);
/* As cli_fail(), for a command of several records that can be repeated. `recorded`: how much it
 * wrote. */
int cli_fail_midway(struct cli *c, int code, size_t recorded);
/* An error of the program's own. hint may be NULL. Returns the exit status of the code. */
int cli_error(struct cli *c, int code, const char *hint, const char *format, ...) CLI_PRINTF(4);
/* "cannot write PATH", with the reason in errno. */
int cli_cannot_write(struct cli *c, const char *path);
/* As cli_error(), for a wrong argument: reports only the first, and sets c->status. */
int cli_refuse(struct cli *c, int code, const char *hint, const char *format, ...) CLI_PRINTF(4);
/* The same for a wrong call (exit 2), with the hint `strata help COMMAND`. */
int cli_usage(struct cli *c, const char *format, ...) CLI_PRINTF(2);
/* `strata: note: ...` to standard error; not with --quiet. With --json as a JSON line. */
void cli_note(struct cli *c, const char *format, ...) CLI_PRINTF(2);
/* The same as `strata: warning: ...`, and --quiet does not silence it. */
void cli_warn(struct cli *c, const char *format, ...) CLI_PRINTF(2);
/* Prints the library's notices, each once. */
void cli_notices(struct cli *c);

/* Prints {"schema_version":1,"data":DATA} and a newline. Takes data (always; NULL means that
 * memory ran out). Returns an exit status. */
int cli_json(struct cli *c, json_t *data);
/* The same, with the arguments of json_pack(). */
int cli_pack(struct cli *c, const char *format, ...);
json_t *cli_string(const char *text); /* lossy if it is not UTF-8 */
/* Ends a command with a line for people; with --quiet, prints only `id`, if any. Returns 0. */
int cli_done(struct cli *c, const char *id, const char *format, ...) CLI_PRINTF(3);
/* Counts one more entry of the listing. False: --limit is reached, or the output fails. */
bool cli_list_next(struct cli *c);
/* Takes the entry. Returns what a visitor returns: 0 or STRATA_NO_MEMORY. */
int cli_append(json_t *list, json_t *entry);
/* Ends a listing that returned `code`. With --json prints c->list, as the member `key` unless that
 * is NULL. Otherwise notes `none` if the listing was empty. */
int cli_listed(struct cli *c, int code, const char *key, const char *none);
/* One JSON value on a line of its own. Takes it. */
int cli_json_line(struct cli *c, json_t *value);

/* Ends a question on standard error with " [y/N] ", and reads the answer. */
bool cli_confirm(void);

/* --- timed_question.c ------------------------------------------------------------------------- */

enum cli_answer { CLI_ANSWER_YES, CLI_ANSWER_NO, CLI_ANSWER_NONE };

/* Whether a person would see a question, and could answer it. */
bool cli_can_ask(void);
/* As cli_confirm(), but the person may have left. NONE: a minute has passed, or the input has ended. */
enum cli_answer cli_confirm_in_time(void);
/* The same, but an empty line means yes. */
enum cli_answer cli_recommend_in_time(void);
/* Both first print the text, which must have no control characters but newlines and tabs. */
bool cli_confirm_text(const char *text);
bool cli_confirm_text_in_time(const char *text);

#endif
