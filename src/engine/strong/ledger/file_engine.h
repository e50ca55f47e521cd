/*
 * file_engine.h - the file engine (engine.h): one log of its own, in a directory, ordered by the
 * log kernel (engine/store/log/log.h); a process may append if the directory has the role of the
 * coordinator.
 *
 * An entry is a record whose operations are commands; records without any (a new epoch, a new
 * segment) are not entries. The rows are those of the index (engine/store/index/index.h) of that log.
 *
 * A process appends its entry, waits for the shared flush, and brings the index up to date. The
 * results of each entry are a row too, so it does not matter which process applied it.
 */
#ifndef ST_FILE_ENGINE_H
#define ST_FILE_ENGINE_H

#include "engine/store/index/index.h"
#include "engine/strong/ledger/engine.h"

struct st_file {
    struct st_order order; /* first: a handle is a pointer to it */
    struct st_log log;
    struct st_index *index;
    char state_dir[ST_PATH_SIZE];
    struct st_etcd *etcd;      /* NULL until the ledger is in a cluster (etcd_engine.h) */
    struct st_git_engine *git; /* NULL until it is on a Git remote (git_engine.h) */
    uint64_t chosen_epoch;     /* the epoch of the log in which order.engine was chosen */
    struct st_mark answered;   /* the last entry that answer() found on disk */
    /* From st_ledger_set_host(). */
    const struct st_git_host *host;
    void *host_arg;
    struct st_log *records;
    uint64_t request_ms; /* from st_ledger_set_request_ms() */
};

static inline uint64_t st_file_request_ms(const struct st_file *f)
{
    return f->request_ms != 0 ? f->request_ms : f->log.wait_ms;
}

extern const struct st_order_engine st_file_engine;

static inline struct st_file *st_file_of(struct st_order *o)
{
    return (struct st_file *)o;
}

/* Creates the log in an existing directory. With `decides`, gives the directory the role, unless
 * the file `coordinator` exists. A second call is harmless. */
enum st_code st_file_found(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                           uint64_t workspace, const char *name, bool decides,
                           struct st_fault *fault);
/* Whether there is a log of this engine. */
bool st_file_exists(const struct st_env *env, const char *dir);
/* Reads which workspace the log belongs to and whether it is empty, without opening the index. */
enum st_code st_file_glance(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                            uint64_t *workspace, bool *empty);
/* Close the handle with the engine's close(). */
enum st_code st_file_open(struct st_order **out, const struct st_env *env,
                          const struct st_alloc *alloc, const char *dir, bool read_only,
                          const char *what, uint64_t wait_ms, struct st_fault *fault);

/* The row 'R' epoch counter has the results of an entry. file_engine_replace.c uses counter 0. */
#define ST_RESULTS_KEY_SIZE 17
struct st_str st_file_results_key(struct st_mark mark, char key[ST_RESULTS_KEY_SIZE]);

/* Opens what is in the handle's directory now. */
enum st_code st_file_reopen(struct st_file *f);
/* Makes all records durable and visible, even one whose process died right after its write. */
[[nodiscard]] enum st_code st_file_flush(struct st_file *f);
/* ST_CONFLICT if the last record is another one. Only the append lock keeps the answer true. */
enum st_code st_file_check_tail(struct st_file *f, struct st_mark required);
/* Needs the append lock. */
[[nodiscard]] enum st_code st_file_write_entry(struct st_file *f, const struct st_entry *e,
                                               struct st_mark *mark);
/* Within a read. */
enum st_code st_file_results(struct st_order *o, struct st_mark mark,
                             struct st_ledger_result *results, size_t count);
/* Each sets the engine's fault, and returns its code. */
enum st_code st_file_log_fault(struct st_file *f);
enum st_code st_file_index_fault(struct st_file *f, enum st_code code);
enum st_code st_file_moved(struct st_file *f);

/* --- engine_choice.c -------------------------------------------------------------------------- */

/* Changes the handle's engine if the ledger has moved into a cluster or out of it. Not in a read. */
enum st_code st_engine_follow(struct st_file *f);
/* The level that the format of this replica needs. */
uint64_t st_engine_level_needed(struct st_file *f);
struct st_shared_settings;
/* Stores the settings, unless they are NULL, and makes all handles choose again. In a cluster, it also
 * shuts out the file engine of any release. */
enum st_code st_engine_fence(struct st_file *f, const struct st_shared_settings *settings);

/* --- file_engine_role.c ----------------------------------------------------------------------- */

/* ST_OK: this directory has the role. */
enum st_code st_role_check(struct st_order *o);
enum st_code st_role_take(struct st_order *o, const char *by);
/* Leaves the role vacant. st_file_found() does not give it back. */
enum st_code st_role_give_up(struct st_order *o);
void st_role_place(struct st_order *o, char out[ST_PLACE_SIZE]);

#endif
