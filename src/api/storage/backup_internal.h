/*
 * backup_internal.h - shared by backing up and restoring.
 *
 * A backup is a tar file, compressed with gzip. It has the directory `strata`, which is a state
 * without caches and roles, and the file `strata-backup`:
 *
 *   strata-backup 1 <time, ms> <decided> <in a cluster> <checksum of this line so far and of all files>
 *
 * A *stage* is a private directory with these two.
 */
#ifndef ST_BACKUP_INTERNAL_H
#define ST_BACKUP_INTERNAL_H

#include "api/handle/handle.h"

#define ST_BACKUP_STATE "strata"
/* In a state: lines of <ms> <tab> <path>, so that a redaction can name them. */
#define ST_BACKUP_LIST "backups"
/* In the state of a backup: the path of its project. Backups of version 0.4.0 lack it. */
#define ST_BACKUP_PROJECT "project"

/* --- backup_tree.c ---------------------------------------------------------------------------- */

/* `name` is relative to the root of the walk. ST_SCAN_STOP skips what is in a directory. */
typedef enum st_code st_tree_visit(void *arg, const char *path, const char *name, bool directory);
/* Visits the directories and regular files below `root`, a directory before its entries. */
enum st_code st_tree_walk(const char *root, st_tree_visit *visit, void *arg,
                          struct st_fault *fault);
/* Copies at most `size` bytes. If `from` is gone, it does nothing. */
enum st_code st_copy_start(const char *from, const char *to, uint64_t size, struct st_fault *fault);
/* Adds a checksum of each file's name and bytes to *sum. ST_DAMAGED: there is a symbolic link. */
enum st_code st_tree_checksum(const char *root, uint64_t *sum, struct st_fault *fault);
[[nodiscard]] enum st_code st_path_flush(const char *path,
                                         struct st_fault *fault); /* a file or a directory */
[[nodiscard]] enum st_code st_tree_flush(const char *root, struct st_fault *fault);
[[nodiscard]] enum st_code st_rename_durably(const char *from, const char *to,
                                             struct st_fault *fault);
/* The same for a file, unless `to` exists or appears meanwhile: ST_EXISTS. */
[[nodiscard]] enum st_code st_rename_new(const char *from, const char *to, struct st_fault *fault);
/* The absolute path of the directory that holds `path`. False with errno. */
bool st_parent_path(const char *path, char out[ST_PATH_SIZE]);

/* --- backup_file.c ---------------------------------------------------------------------------- */

/* Makes an empty stage, in place of one that a killed process has left. */
[[nodiscard]] enum st_code st_stage_make(const char *stage, struct st_fault *fault);
/* `file` is an absolute path. */
[[nodiscard]] enum st_code st_backup_pack(const char *stage, const strata_backup_info *info,
                                          const char *file, struct st_fault *fault);
/* Unpacks into an empty stage, and applies all records and the ledger to verify them. */
enum st_code st_backup_unpack(const char *file, const char *stage, strata_backup_info *out,
                              struct st_fault *fault);
/* Verifies the ledger of any state. Sets the workspace, generation and position in *out. */
enum st_code st_backup_check_ledger(const char *state, strata_backup_info *out,
                                    struct st_fault *fault);
bool st_backup_list_add(const char *state, uint64_t time_ms, const char *path);

#endif
