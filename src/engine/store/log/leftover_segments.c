/*
 * leftover_segments.c - finds own segments that a restore has left over, and that cannot stay.
 *
 * `cp` and `tar` leave the files that are newer than their backup. If the backup's last segment was
 * closed without a further record, the next one continues the log. But it may have seen records of
 * other copies, whose segments the restore has cut short.
 */
#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_internal.h"

static enum st_code has_records(struct st_log *log, struct st_dot first, uint64_t last, bool *has)
{
    struct st_walk walk;
    st_walk_open(&walk, log, log->dir, first);
    while (st_walk_next(&walk, last, ST_DECODE_HEAD))
        ;
    *has = walk.tail.counter == last;
    return st_walk_close_at_break(&walk, ST_OK);
}

static enum st_code has_causes(struct st_log *log, const struct st_vector *covered,
                               const struct st_tail *before, const struct st_tail *end, bool *has)
{
    ST_AUTO(st_vector_release) struct st_vector had = {.alloc = log->alloc};
    ST_AUTO(st_vector_release) struct st_vector seen = {.alloc = log->alloc};
    if (!st_vector_join(&had, covered))
        return st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    enum st_code code = st_context_read(log, st_log_writer(log), NULL, before, &had);
    if (code == ST_OK)
        code = st_context_read(log, st_log_writer(log), NULL, end, &seen);
    st_folds_expand_readable(log, &had);
    st_folds_expand_readable(log, &seen);
    for (size_t i = 0; code == ST_OK && *has && i < seen.count; i++) {
        struct st_vector_entry last = seen.entries[i];
        struct st_dot first = {last.writer, st_vector_get(&had, last.writer) + 1};
        if (first.counter <= last.counter)
            code = has_records(log, first, last.counter, has);
    }
    return code;
}

enum st_code st_segment_may_stay(struct st_log *log, const struct st_vector *covered,
                                 const struct st_tail *before, const struct st_tail *end,
                                 bool *stays)
{
    uint64_t backup_end;
    enum st_code code = st_witness_of_backup(log, &backup_end);
    *stays = true;
    /* If the backup itself lacks records, that is damage, and a repair can bring them back. */
    if (code != ST_OK || end->segment <= backup_end)
        return code;
    return has_causes(log, covered, before, end, stays);
}
