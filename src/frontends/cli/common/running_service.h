/*
 * running_service.h - what a running `strata sync --watch` tells other commands, and how it follows an upgrade.
 *
 * It holds a shared lock on <state>/sync-watch. That file has four lines: its version; a checksum of the stamp of
 * its program's file; a number of enum service_health; the error of its last round. Whatever follows is left over.
 */
#ifndef ST_CLI_RUNNING_SERVICE_H
#define ST_CLI_RUNNING_SERVICE_H

#include "frontends/cli/common/cli.h"

/* The file stores these numbers. */
enum service_health { SERVICE_STARTING, SERVICE_SYNCS, SERVICE_FAILS };

/* --- for the service -------------------------------------------------------------------------- */

struct running_service {
    struct cli *c;
    int lock;
    char program[ST_PATH_SIZE]; /* empty: unknown */
    uint64_t program_mark;      /* of the file that this process runs */
    uint64_t broken_mark;       /* of a later one that does not start */
    struct st_buf note;         /* as it was last written */
};

void running_service_begin(struct running_service *service, struct cli *c);
void running_service_end(struct running_service *service);
/* `error` is NULL if the last round with each remote has succeeded. */
void running_service_note_round(struct running_service *service, const char *error);
/* If another file has taken the place of the program, this executes it, and does not return. */
void running_service_follow_program(struct running_service *service);

/* --- for other commands ----------------------------------------------------------------------- */

struct service_report {
    bool is_running; /* on the present state; otherwise the rest is zero */
    bool is_older;   /* than this program */
    bool is_this_program;
    enum service_health health;
    const char *error; /* lives as long as the command */
};

struct service_report running_service_report(struct cli *c);

#endif
