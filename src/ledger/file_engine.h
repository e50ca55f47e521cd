/*
 * file_engine.h - the file engine (engine.h): one log of its own, in a directory, ordered by the log kernel
 * (store/log/log.h); whoever has the directory may order, if it has the role. Shared by
 *   file_engine.c          the engine
 *   file_engine_role.c     who decides: the file `coordinator`
 *
 * An entry is a record whose operations are commands; records without any (a new epoch, a new
 * segment) are no entries. The rows are those of the index (store/index/index.h) of that log.
 *
 * A process appends its entry, waits for the shared flush, and brings the index up to date. The results
 * of each entry are a row too, so it does not matter which process applied it.
 */
#ifndef ST_FILE_ENGINE_H
#define ST_FILE_ENGINE_H

#include "ledger/engine.h"
#include "store/index/index.h"

struct st_file {
    struct st_order order; /* first: a handle is a pointer to it */
    struct st_log log;
    struct st_index *index;
};

static inline struct st_file *st_file_of(struct st_order *o)
{
    return (struct st_file *)o;
}

/* Makes the log in an existing directory; with `decides`, gives it the role unless there is a file
 * `coordinator`. Doing it again is harmless. */
enum st_code st_file_found(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                           uint64_t workspace, const char *name, bool decides,
                           struct st_fault *fault);
/* Whether there is a log of this engine. */
bool st_file_exists(const struct st_env *env, const char *dir);
/* Whose log it is, and whether it has no entry, without its rows. */
enum st_code st_file_glance(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                            uint64_t *workspace, bool *empty);
/* The handle is to be ended with its close(). */
enum st_code st_file_open(struct st_order **out, const struct st_env *env,
                          const struct st_alloc *alloc, const char *dir, bool read_only,
                          const char *what, uint64_t wait_ms, struct st_fault *fault);

/* --- file_engine_role.c ------------------------------------------------------------------------------ */

/* ST_OK: this directory has the role. */
enum st_code st_role_check(struct st_order *o);
enum st_code st_role_take(struct st_order *o, const char *by);
/* Nobody has it, and founding again does not give it back. */
enum st_code st_role_give_up(struct st_order *o);
void st_role_place(struct st_order *o, char out[ST_PLACE_SIZE]);

#endif
