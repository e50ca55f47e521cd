/* index_notes.c - see index_notes.h. */
#include "engine/store/index/index_notes.h"

#include "engine/store/index/index_internal.h"

/* Notes only save time. So a failure is no error, and nobody waits for the lock. */
static void try_to_store(struct st_index *x, enum st_code (*update)(void *arg), void *arg)
{
    if (st_index_write_begin(x, 0) == ST_OK)
        (void)st_index_write_end(x, update(arg));
}

enum st_code st_index_notes_update(struct st_index *x, enum st_code (*update)(void *arg), void *arg)
{
    enum st_code code = ST_OK;
    if (!x->behind && !x->log->read_only) {
        st_index_end(x);
        try_to_store(x, update, arg);
        code = st_index_begin(x);
    }
    if (code != ST_OK)
        return code;

    code = update(arg);
    if (x->rows.dirty_count > 0)
        x->behind = true; /* so the next read forgets these rows */
    return code;
}

enum st_code st_index_notes_spill(struct st_index *x)
{
    return st_index_spill(x);
}
