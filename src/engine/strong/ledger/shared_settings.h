/*
 * shared_settings.h - the file <state>/cluster/ledger, which says that several machines share the ledger.
 * It is one line: the numbers of struct st_shared_settings, and the remote.
 */
#ifndef ST_SHARED_SETTINGS_H
#define ST_SHARED_SETTINGS_H

#include "engine/strong/ledger/file_engine.h"

enum { ST_PHASE_MOVING, ST_PHASE_JOINING, ST_PHASE_IN };
struct st_shared_settings {
    uint64_t cluster; /* 0: none; with a remote, the workspace */
    uint64_t replica, phase;
    uint64_t salt;        /* random; tells apart machines that were made from one disk image */
    uint64_t path, inode; /* of the directory; a copy differs in both */
    char remote[256];     /* the Git remote that has the ledger; "": etcd has it */
};

/* Without the file, out->cluster is 0. */
enum st_code st_shared_settings_read(const struct st_env *env, const char *state_dir,
                                     struct st_shared_settings *out, struct st_fault *fault);
/* Needs the append lock. Cluster 0 removes the file. */
[[nodiscard]] enum st_code st_shared_settings_write(struct st_file *f,
                                                    struct st_shared_settings settings);
/* Its high half is that of the replica id, so that messages can name the machine. */
uint64_t st_shared_machine_number(const struct st_file *f,
                                  const struct st_shared_settings *settings);
bool st_shared_settings_copied(const struct st_file *f, const struct st_shared_settings *settings);

#endif
