/* etcd_program.h - finding etcd on this machine, and judging its version. */
#ifndef ST_CLI_ETCD_PROGRAM_H
#define ST_CLI_ETCD_PROGRAM_H

#include "store/system/file_replace.h"

/* docs/cluster.md gives the reasons. */
#define ETCD_VERSION_MIN "3.5.16"

struct etcd_program {
    struct st_pathname path;
    struct st_file_stamp stamp;
    char version[32];      /* "": missing */
    struct st_fault fault; /* why it cannot be used, with the command that installs it */
};

/* Looks at $STRATA_ETCD, or else along PATH. Start with zeros; later calls run the program only if
 * it has changed. Returns whether it can be used. */
bool etcd_program_find(struct etcd_program *p);
bool etcd_version_is_safe(const char *version);
/* Whether etcd lets a member of this version join a cluster of that one. */
bool etcd_version_may_join(const char *version, const char *cluster);

#endif
