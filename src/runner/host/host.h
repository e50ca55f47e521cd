/*
 * host.h - what landing and the runner need from the program that they are a part of.
 *
 * They neither read options nor print. So the program gives them an open workspace, and functions that
 * take their warnings and errors to the person. An `int` that a function returns here is the exit
 * status to leave with.
 */
#ifndef ST_HOST_H
#define ST_HOST_H

#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "actions/output/print_lines.h"
#include "base/os/job_note.h"
#include "base/os/this_process.h"
#include "base/util/arena.h"
#include "strata.h"

/* An error, as a job passes it to its leader. */
struct host_failure {
    char text[400], hint[300];
    bool is_budget; /* the budget has no room for another task */
};

/* All is borrowed, and lives until the program ends. */
struct host {
    strata *s;       /* NULL: the workspace is on a server; see actions/remote/local_or_remote.h */
    const char *dir; /* where the workspace was looked for; NULL: the current directory */
    strata_options
        open_options;       /* of `s`; has the agent, and the state directory if one was named */
    struct st_arena *texts; /* see host_format() */
    int *output_error;      /* gets an errno value if standard output has lost something */

    struct host_failure last_failure;

    void *front_end;
    void (*tell)(struct host *h, bool is_warning, const char *text);
    /* `hint` may be NULL. */
    int (*fail)(struct host *h, int code, const char *hint, const char *text);
    /* Passes the library's notices on. */
    void (*show_notices)(struct host *h);
    /* Rewrites the outdated views and tracked files of the person's tree. */
    void (*update_files)(struct host *h);
};

/* h->dir, or ".". */
const char *host_dir(const struct host *h);
/* The text lives until the program ends, so do not make one in an endless loop. Never NULL. */
char *host_format(struct host *h, const char *format, ...) OUT_PRINTF(2);

void host_note(struct host *h, const char *format, ...) OUT_PRINTF(2);
void host_warn(struct host *h, const char *format, ...) OUT_PRINTF(2);
int host_error(struct host *h, int code, const char *hint, const char *format, ...) OUT_PRINTF(4);
/* The error of the last call on h->s. */
int host_fail(struct host *h, int code);
int host_fail_with(struct host *h, int code, const strata_error *error);

/* Whether several machines can claim tasks in this workspace. Opens the ledger. */
bool host_shares_ledger(struct host *h);
/* What tells the names of this replica's jobs and landers from those of another: "-3fa9c1". "" if the ledger
 * is not shared. */
struct host_name_tag {
    char text[sizeof "-" + ST_REPLICA_TAG_SIZE];
};
struct host_name_tag host_name_tag(struct host *h);

#endif
