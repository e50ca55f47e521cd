/* etcd_program.h - finding etcd on this machine, and judging its version. */
#ifndef ST_MACHINE_ETCD_PROGRAM_H
#define ST_MACHINE_ETCD_PROGRAM_H

#include "base/os/file_replace.h"

/* docs/reference/cluster.md gives the reasons. */
#define ETCD_VERSION_MIN "3.5.16"

#define ETCD_VERSION_SIZE 32

struct etcd_program {
    struct st_pathname path;
    struct st_file_stamp stamp;
    struct st_file_stamp passed_over; /* of an unfit etcd on PATH */
    char version[ETCD_VERSION_SIZE];  /* "": missing */
    struct st_fault fault;            /* why it cannot be used, with the command that installs it */
};

/* Looks at $STRATA_ETCD, or else along PATH, and then at the etcd that `make install` may have
 * added. Start with zeros; later calls run the program only if it has changed. Returns whether it
 * can be used. */
bool etcd_program_find(struct etcd_program *p);
/* Whether the program may start where `machine` has last run `version`, which is "" if that is not
 * known. If not, the fault says what to install. */
bool etcd_program_may_follow(struct etcd_program *p, const char *version, const char *machine);

bool etcd_versions_share_minor(const char *a, const char *b);
bool etcd_version_is_safe(const char *version);
/* Whether etcd's upgrade path lets a member of this version into a cluster of that one. */
bool etcd_version_may_join(const char *version, const char *cluster);

#endif
