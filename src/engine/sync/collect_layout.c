/*
 * collect_layout.c - lays out pieces from Git as logs in <state>/sync/in, and verifies them.
 */
#include "engine/sync/sync_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

/* --- laying out ------------------------------------------------------------------------------- */

enum st_code st_layout_begin(struct st_sync *y, const char *name, char root[ST_PATH_SIZE])
{
    char path[ST_PATH_SIZE];
    enum st_code code = st_sync_directory(y, st_sync_stage_name(y), path);
    if (code == ST_OK)
        code = st_path(&y->fault, root, path, name, NULL);
    if (code == ST_OK)
        code = st_path(&y->fault, path, root, "log", NULL);
    if (code == ST_OK && (!st_directory_make(root, 0777) || !st_directory_make(path, 0777)))
        code = st_fail_system(&y->fault, -errno, "cannot create %s", path);
    return code;
}

static enum st_code piece_write(struct st_sync *y, const struct st_piece *p, const char *path,
                                bool begins_file)
{
    struct st_str bytes;
    enum st_code code = st_git_object_read(&y->git, p->id, p->size, &bytes);
    if (code == ST_NOT_FOUND)
        code = y->fault.code = ST_DAMAGED;
    /* Another reference may have had a shorter form of the segment. */
    int how = begins_file || p->first == p->segment ? ST_FILE_OVERWRITE : ST_FILE_APPEND;
    if (code == ST_OK && (!st_directory_make_above(path, 0777) || !st_file_write(path, how, bytes)))
        code = st_fail_system(&y->fault, -errno, "cannot write to %s", path);
    return code;
}

enum st_code st_layout_write(struct st_sync *y, const char *root, const struct st_catalog *c)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < c->piece_count; i++) {
        char path[ST_PATH_SIZE];
        code = st_segment_path(&y->fault, path, root, c->pieces[i].writer, c->pieces[i].segment);
        if (code == ST_OK)
            code = piece_write(y, &c->pieces[i], path, i == 0);
    }
    return code;
}

enum st_code st_layout_snapshot(struct st_sync *y, const char *path, const struct st_catalog *c)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < c->piece_count; i++)
        if (c->pieces[i].kind == ST_LOG_SNAPSHOT)
            code = piece_write(y, &c->pieces[i], path, false);
    if (code == ST_OK)
        code = st_sync_log_code(y, st_snapshot_each(y->log, path, NULL, NULL));
    return code == ST_DAMAGED ? st_fail(&y->fault, code, "its snapshot is damaged") : code;
}

/* --- verifying -------------------------------------------------------------------------------- */

static enum st_code writer_verify(struct st_sync *y, const char *root, const struct st_piece *first,
                                  const struct st_piece *last)
{
    struct st_log_reader r;
    struct st_str line;
    struct st_record head = {.checksum = 0};
    uint64_t size = 0; /* of the last segment */
    for (const struct st_piece *p = first; p <= last; p++)
        size += p->segment == last->segment ? p->size : 0;
    enum st_code code = st_log_reader_open(&r, y->log->env, y->log->alloc, root, last->writer);
    st_log_reader_seek(&r, first->segment, 0, first->first - 1, 0);
    r.checksum_known = first->first == 1;
    struct st_record_scratch scratch;
    st_record_scratch_init(&scratch, y->log->alloc);
    r.scratch = &scratch;
    while (code == ST_OK && r.counter < last->last)
        code = st_log_reader_next(&r, &line, &head);
    if (code == ST_OK && (head.checksum != last->checksum || r.offset != size))
        code = ST_DAMAGED;
    if (code == ST_NOT_FOUND || code == ST_DAMAGED)
        code = st_fail(&y->fault, ST_DAMAGED,
                       "records of %016" PRIx64 "-%016" PRIx64
                       " are missing or damaged behind %" PRIu64,
                       last->writer.replica, last->writer.epoch, r.counter);
    else if (code != ST_OK)
        y->fault = r.fault;
    st_log_reader_close(&r);
    st_record_scratch_release(&scratch);
    return code;
}

enum st_code st_layout_verify(struct st_sync *y, const char *root, const struct st_catalog *c)
{
    enum st_code code = ST_OK;
    for (size_t from = 0, end; code == ST_OK && from < c->piece_count; from = end) {
        end = st_catalog_end(c, from);
        code = writer_verify(y, root, &c->pieces[from], &c->pieces[end - 1]);
    }
    return code;
}
