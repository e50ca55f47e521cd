/*
 * action.h - what an agent or a person can ask of a workspace. Each action is defined once.
 *
 * An action is one row and one function. The command line, MCP and the page only translate
 * arguments, call action_run(), and print. The row also gives the command's help and man page.
 *
 *     static int reopen(struct action_call *call) { ... }
 *
 *     {.name = "reopen", .params = {&param_task, &param_for, &param_reason},
 *      .offered = TO_CLI | TO_MCP | TO_PAGE, .run = reopen, .text = reopen_text, .summary = "..."}
 *
 * Rules for `run`:
 * - Each parameter has passed its own check already. Check how they fit together, and then write
 *   with one call of the library. So a refused action changes nothing.
 * - The caller may be on another machine. So use no terminal, environment, current directory,
 *   stdout or stderr: all that is known about the caller is in `call`.
 * - Return STRATA_OK, or the code of an error. If a call of the library failed last, returning its
 *   code is enough.
 */
#ifndef ST_ACTIONS_ACTION_H
#define ST_ACTIONS_ACTION_H

#include "actions/dispatch/param.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "actions/output/print_lines.h"
#include "actions/output/summaries/prime.h"
#include "base/util/arena.h"

#include <stdio.h>

/* `rules` has the most, about forty. */
#define ACTION_PARAMS_MAX   84
#define ACTION_MESSAGE_SIZE 1024
/* Entries of a listing unless the caller says otherwise: about as many as an agent can use. */
#define ACTION_LIMIT_DEFAULT 50

/* --- the row ---------------------------------------------------------------------------------- */

/* TO_HTTP: a caller with a secret may run it, from any front end. Such an action must not read a file
 * of a work tree, start a program, or store a command. */
enum action_front_end { TO_CLI = 1, TO_MCP = 2, TO_PAGE = 4, TO_HTTP = 8 };

/* What a secret must have for an action. A read-only one allows only what `reads`. */
enum action_right {
    RIGHT_TASKS = 1,        /* the action adds or edits tasks */
    RIGHT_ALL_CHANNELS = 2, /* it shows tasks without regard to their channel */
};

enum action_who {
    WHO_ANYONE,      /* also a caller without a name */
    WHO_NAMED_AGENT, /* the caller must have a name */
    WHO_PEOPLE,      /* never an agent */
    WHO_DEPENDS,     /* `run` looks at caller.person, or calls action_need_person() */
};

struct action_example {
    const char *command;
    const char *what;
};

struct action_call;

struct action {
    const char *name; /* "fact set" */
    const struct param *params[ACTION_PARAMS_MAX / 2];
    /* Further parameters that another table defines; then NULL. May be NULL. */
    const struct param *const *(*more_params)(void);
    const char *arguments; /* as the help shows them; NULL: made of the placeholders */

    unsigned offered; /* enum action_front_end */
    unsigned needs;   /* enum action_right */
    enum action_who who;
    const char
        *listed_by; /* the command that shows a person what an agent was refused; NULL: pending */
    bool reads;     /* records nothing that its caller asked for, so a repeat is harmless */
    bool collects;  /* its texts are output that Strata has collected, so secrets are masked */
    bool repeats_for_tasks; /* the command line takes several tasks, and runs it for each */

    int (*run)(struct action_call *call);
    /* Prints the result for people. NULL: `run` has printed it, as listings do. */
    void (*text)(struct action_call *call, FILE *f);

    const char *summary;
    const char *details; /* paragraphs, separated by an empty line; NULL: none */
    struct action_example examples[5];
};

/* Puts all parameters of the action into `params`, and returns how many there are. */
size_t action_params(const struct action *action, const struct param *params[ACTION_PARAMS_MAX]);

/* --- one call --------------------------------------------------------------------------------- */

struct st_secret;

/* What the front end knows about who calls. Texts are borrowed. */
struct action_caller {
    const char *agent;         /* NULL: it has no name */
    const char *person;        /* the name of a person; NULL: an agent or a script calls, */
    const char *why_no_person; /* and this tells why; NULL: the front end serves no people */
    bool is_known_agent;       /* certainly an agent; a person's script is not */
    const char *dir;           /* relative paths begin here; NULL: where the workspace was opened */

    const char *runs_in; /* the directory of the caller's process, for the record; NULL: unknown */
    const char *task;    /* that the caller was started for; NULL: the one that it claimed last */

    enum out_interface interface; /* whether advice and errors name tools or commands */
    bool is_script;               /* a program reads the answer: --json or --quiet */
    bool quiet;                   /* of a write, the text has only the id */
    bool at_terminal;             /* a terminal shows the text */
    bool no_flush;
    uint64_t run; /* what it claims is free when this run has died; 0: claims last for their term */
    /* Where the front end keeps the descriptor of a once-only operation, from its begin to its end.
     * NULL: it can keep none, so the operation has a term. */
    int *executor;

    const struct st_secret *secret; /* of a caller on another machine; NULL: a local one */
    /* The front end does the waiting: it runs the action again while call->awaited has time left. */
    bool never_sleeps;
    uint64_t waited_ms; /* before this try */
};

/* What a call has timed out on; see action_sleep_ms(). */
struct action_awaited {
    enum action_event { AWAITS_TASK = 1, AWAITS_NEWS, AWAITS_MESSAGE, AWAITS_LOCK } event;
    uint64_t left_ms;         /* 0: the answer is final */
    const char *const *names; /* the channels, or the lock; then NULL. May be NULL */
};

struct action_error {
    int code;
    int recorded; /* STRATA_RECORDED_* */
    char message[ACTION_MESSAGE_SIZE];
    char hint[ACTION_MESSAGE_SIZE]; /* what to do next; may be empty */
    const char *action;             /* the action that the hint recommends; NULL: none */
    const char *details;            /* whole lines that follow the hint in a text; may be NULL */
};

struct action_note {
    struct action_note *next;
    bool warning; /* --quiet does not silence it */
    const char *text;
};

struct action_call {
    /* Set by the front end. */
    const struct action *action;
    struct action_caller caller;
    strata *s;
    FILE *out;            /* where the text for people goes; NULL: the front end takes `result` */
    size_t limit_default; /* of a listing; ACTION_LIMIT_DEFAULT unless it is changed */
    /* Shows the notes so far, and removes them. NULL: all notes wait for the end of the call. */
    void (*show_notes)(struct action_call *call);
    void *front_end; /* for show_notes */
    /* Shows a text that ends with a question, and is true after a yes. NULL: no operator can answer. */
    bool (*confirm)(const char *text);

    const struct param *params[ACTION_PARAMS_MAX];
    struct param_value values[ACTION_PARAMS_MAX];
    size_t param_count;

    /* Set by `run`. */
    json_t *result; /* the `data` of --json; with `out`, an action may spare the work */
    void *shown;    /* what `text` or MCP's wording needs beside it; see action_memory() */
    bool wrote;     /* something is recorded, even if an error follows */
    int status;     /* the exit status of an answer that is no error, but says "do not go on" */
    /* A step that must wait until the answer has reached the caller, such as marking a message as
     * read. It may print more, and set a further step. See action_delivered(). */
    int (*after_delivery)(struct action_call *call);

    struct action_awaited awaited;

    size_t listed; /* entries of the listing; see action_list_next() */
    bool more;     /* than the limit */
    struct action_note *notes;
    struct action_error error;
    struct st_arena memory;
};

/* --- for front ends (call.c, param.c) --------------------------------------------------------- */

void action_begin(struct action_call *call, const struct action *action,
                  const struct action_caller *caller);
void action_release(struct action_call *call);

/* These three check a value and keep it. They borrow it, need no workspace, and do nothing after
 * an error, so that a front end can give all values and then look once at call->error.code. */

/* As a person typed it. A list takes one word with each call. The text has a NUL behind it. */
void action_give_typed(struct action_call *call, const struct param *param, struct st_str text);
/* NULL and JSON's null mean that the parameter is not given. */
void action_give_json(struct action_call *call, const char *name, const json_t *value);
/* All members of an object. An unknown member is an error. */
void action_give_object(struct action_call *call, const json_t *arguments);

/* Checks what needs no workspace: required parameters, and who may call. Returns a code. */
int action_check(struct action_call *call);
/* Checks, runs the action on call->s, and prints its text to call->out. Returns a code; then
 * call->error says more. Notes may be there in both cases. */
int action_run(struct action_call *call);
/* Call this when the answer of a successful action is written out, for as long as there is a
 * step in call->after_delivery. Returns a code. */
int action_delivered(struct action_call *call);
/* Whether this call records nothing that its caller asked for. */
bool action_only_reads(const struct action_call *call);

/* --- for actions: parameters (call.c) --------------------------------------------------------- */

/* A parameter that the action lacks counts as not given, so actions can share functions. */
const struct param_value *action_value(const struct action_call *call, const struct param *param);
bool action_given(const struct action_call *call, const struct param *param);
const char *action_text(const struct action_call *call, const struct param *param); /* or NULL */
uint64_t action_number(const struct action_call *call, const struct param *param,
                       uint64_t otherwise);
/* The words of a list, then NULL; action_value() has their count. */
const char *const *action_list(const struct action_call *call, const struct param *param);
/* The parameter as this caller writes it: "--for", "TITLE", or for a tool "for". */
const char *action_label(const struct action_call *call, const struct param *param);
/* The number of a task as PARAM_TASK gives it: "57" for "#57" or "key:login". Reads call->s. */
const char *action_task_number(struct action_call *call, const char *name);
bool action_is(const struct action_call *call, const char *name);
/* STRATA_NO_FLUSH or 0. */
unsigned action_write_flags(const struct action_call *call);

/* How long an action that wants to wait for `wait_ms` may sleep in the library. If the front end does
 * the waiting, that is 0, and call->awaited tells it what for. Borrows the names. */
uint64_t action_sleep_ms(struct action_call *call, uint64_t wait_ms, enum action_event event,
                         const char *const *names);

/* The person's name: that of `param_by`, or else the caller's. NULL: the call is refused. */
const char *action_need_person(struct action_call *call);
/* Refuses a caller without a name. Returns a code. */
int action_need_agent(struct action_call *call);

/* Parameters that actions of several subjects have. */
extern const struct param param_by, param_limit, param_reason, param_wait;

/* --- for actions: answers (call_answer.c) ---------------------------------------------------------- */

/* Zeroed memory and texts that live as long as the call. Never NULL. */
void *action_memory(struct action_call *call, size_t size);
char *action_format(struct action_call *call, const char *format, ...) OUT_PRINTF(2);

/* Takes the JSON as the result; NULL means that memory ran out. Returns a code. */
int action_result(struct action_call *call, json_t *result);
/* The same, with the arguments of json_pack(). */
int action_pack(struct action_call *call, const char *format, ...);
/* For `text`: one line for people. A quiet caller gets only `id`, if that is not NULL. */
void action_say_done(struct action_call *call, const char *id, const char *format, ...)
    OUT_PRINTF(3);

/* Remarks beside the result. The command line prints them on standard error. */
void action_note(struct action_call *call, const char *format, ...) OUT_PRINTF(2);
void action_warn(struct action_call *call, const char *format, ...) OUT_PRINTF(2);
/* Notes usually follow the text. This shows those so far at once, if the front end can. */
void action_show_notes(struct action_call *call);

/* A listing may be long, so its text is printed while it is read. For each entry, the visitor calls
 * action_list_next(). Then it prints the entry to call->out or, without one, appends its JSON. */

/* `param_limit`, or its default. 0: all, also if the action has no such parameter. */
size_t action_limit(const struct action_call *call);
/* Counts one more entry. False: `param_limit` is reached, or the output fails. */
bool action_list_next(struct action_call *call);
/* How many entries to ask for: one more than the limit shows whether there are more. 0: all. */
size_t action_list_limit(const struct action_call *call);
/* Takes the entry. Returns what a visitor returns: 0 or STRATA_NO_MEMORY. */
int action_list_append(struct action_call *call, json_t *entry);
/* The entries that were appended, as a new reference to an array. */
json_t *action_list_json(const struct action_call *call);
/* Ends a listing that returned `code`. The result is the list, as the member `key` unless that is
 * NULL. For people, an empty listing gets the note `none`, unless that is NULL. */
int action_listed(struct action_call *call, int code, const char *key, const char *none);

/* --- for actions: errors (call_answer.c) ----------------------------------------------------------- */

/* All of these keep the first error of the call, and return its code. */

/* The last error of the library. Call it before a further read replaces that. */
int action_fail(struct action_call *call, int code);
/* An error of the action's own. The hint may be NULL. */
int action_refuse(struct action_call *call, int code, const char *hint, const char *format, ...)
    OUT_PRINTF(4);
/* A wrong call. The command line adds where the help is. */
int action_usage(struct action_call *call, const char *format, ...) OUT_PRINTF(2);
/* The write has succeeded, but its result cannot be read. The code does not invite a retry. */
int action_fail_after_write(struct action_call *call);
/* As action_fail(), for an action of several records that can be repeated. */
int action_fail_midway(struct action_call *call, int code, size_t recorded_count);

/* Names the action that the hint of the error recommends. A front end without commands then says
 * what its reader has in its place. */
int action_recommend(struct action_call *call, const char *action);

#endif
