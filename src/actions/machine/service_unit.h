/* service_unit.h - the user units of systemd or launchd that keep a replica's services running. */
#ifndef ST_MACHINE_SERVICE_UNIT_H
#define ST_MACHINE_SERVICE_UNIT_H

#include "base/os/file_io.h"

#include <jansson.h>

/* A replica has at most one unit of each kind. */
enum unit_kind {
    UNIT_CLUSTER, /* `strata serve` */
    UNIT_SYNC,    /* `strata sync --watch` */
};

/* "": this user has no home directory. */
struct st_pathname service_unit_path(enum unit_kind kind, const char *state_dir);
/* The file that gets the service's output. "": its manager keeps that. */
struct st_pathname service_unit_log(enum unit_kind kind, const char *state_dir);
/* Without this file, the replica is gone, and its sync unit is not restarted. */
struct st_pathname service_unit_needed_file(const char *state_dir);
/* The environment variables that a unit written now would run with, as a new object. */
json_t *service_unit_environment(enum unit_kind kind);
/* Writes the unit for this command, then enables and starts it. A running service stays as it is.
 * ST_UNAVAILABLE: the unit is written, but its manager failed. */
[[nodiscard]] enum st_code service_unit_add(enum unit_kind kind, const char *state_dir,
                                            const char *const *argv, struct st_fault *fault);

/* Appends the program and the arguments of the unit in this file, each with a NUL. */
void service_unit_read_command(const char *path, struct st_buf *words);
/* Visits the file of each such unit of this user, for any replica. */
void service_unit_each(enum unit_kind kind, void (*visit)(void *arg, const char *path), void *arg);
/* The command with which the user stops the service of one of those files for good. */
struct st_pathname service_unit_end_command(const char *path);

/* These four return false if there is no unit, or if its manager fails. */
bool service_unit_start(enum unit_kind kind, const char *state_dir);
bool service_unit_stop(enum unit_kind kind, const char *state_dir);
bool service_unit_is_active(enum unit_kind kind, const char *state_dir);
bool service_unit_has_process(enum unit_kind kind, const char *state_dir);

/* WSL ends its services with its last terminal, despite lingering. */
bool service_unit_is_in_wsl(void);
/* A user's units start with a login, and nobody logs in on a machine without a desktop. So there,
 * this turns on systemd's lingering. Returns what the person has to know; static. */
const char *service_unit_prepare_boot(enum unit_kind kind, const char *state_dir);
/* Whether the unit runs on a machine without a desktop, and without lingering. That command is the remedy. */
#define UNIT_LINGER_COMMAND "sudo loginctl enable-linger $USER"
bool service_unit_stops_at_logout(enum unit_kind kind, const char *state_dir);
/* Does not stop the service. */
void service_unit_remove(enum unit_kind kind, const char *state_dir);

#endif
