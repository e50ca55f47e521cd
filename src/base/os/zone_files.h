/* zone_files.h - the system's zone data, and the name of this machine's zone. */
#ifndef ST_ZONE_FILES_H
#define ST_ZONE_FILES_H

#include "base/pure/error.h"
#include "base/pure/time_zone.h"

/* With the NUL byte. The longest name of the zone database has 32 letters. */
#define ST_ZONE_NAME_SIZE 64

/* Begin with {0}, which is UTC. */
struct st_zone_file {
    char name[ST_ZONE_NAME_SIZE];
    struct st_zone zone;
    char *bytes;
};

/* Reads a zone such as "Europe/Berlin", unless *file has it already. "UTC" needs no data.
 * ST_INVALID: the data have no such zone. ST_NOT_FOUND: this machine has no zone data. */
enum st_code st_zone_load(struct st_zone_file *file, const char *name);
void st_zone_file_release(struct st_zone_file *file);

/* "Mon 2027-01-04 07:00" on the zone's clock; with seconds, unless they are 0. */
#define ST_ZONE_TIME_SIZE 32
void st_zone_time_text(const struct st_zone *zone, int64_t utc_s, char out[ST_ZONE_TIME_SIZE]);

/* From TZ, or else from the system's settings. False: the zone has no name that we can find. */
bool st_zone_of_machine(char name[ST_ZONE_NAME_SIZE]);

#endif
