/* machine_local.h - recognizes the folders of agents' clients. See also front_sharing.h. */
#ifndef ST_MACHINE_LOCAL_H
#define ST_MACHINE_LOCAL_H

#include "api/files/file_list.h"
#include "base/util/hash_map.h"

/* Whose home the directory seems to be now. Never ST_HOME_UNDECIDED. */
enum st_client_home st_client_home_at(const char *directory);
/* One of the lowest four bits for each kind of folder whose signs the directory has. */
unsigned st_client_signs_at(const char *directory);
/* As st_machine_local_reason(), with an earlier decision about `root`. `homes` keeps the decisions about
 * the directories below that root for later calls, and borrows `path`. */
const char *st_machine_local_reason_in(const char *root, enum st_client_home home, const char *path,
                                       struct st_map *homes);
/* Whether that function gives this reason. */
bool st_skip_is_machine_local(const char *reason);

#endif
