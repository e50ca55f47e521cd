/* service_unit.h - the user unit of systemd or launchd that keeps `strata serve` running. */
#ifndef ST_MACHINE_SERVICE_UNIT_H
#define ST_MACHINE_SERVICE_UNIT_H

#include "store/system/file_io.h"

/* "": this user has no home directory. */
struct st_pathname service_unit_path(const char *state_dir);
/* Writes the unit for this command, then enables and starts it. */
enum st_code service_unit_add(const char *state_dir, const char *const *argv,
                              struct st_fault *fault);
/* False: there is no unit, or its manager failed. */
bool service_unit_start(const char *state_dir);
/* A user's units start with a login, and nobody logs in on a machine without a desktop. So there,
 * this turns on systemd's lingering. Returns what the person has to know; static. */
const char *service_unit_prepare_boot(const char *state_dir);
/* Does not stop the service, which ends by itself. */
void service_unit_remove(const char *state_dir);

#endif
