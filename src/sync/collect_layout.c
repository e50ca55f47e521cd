/*
 * collect_layout.c - lays out pieces from Git as logs in <state>/sync/in, and verifies them.
 */
#include "sync/sync_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

/* --- laying out ------------------------------------------------------------------------------- */

/* What `git cat-file --batch` prints, as it comes: for each blob a line, its bytes, a newline. */
struct unpack {
    struct st_sync *y;
    const char *root;
    const struct st_catalog *catalog;
    size_t at;             /* the next piece */
    struct st_buf printed; /* what has come of it */
};

static enum st_code piece_append(struct unpack *u, const struct st_piece *p, const char *bytes)
{
    char path[ST_PATH_SIZE];
    enum st_code code = st_segment_path(&u->y->fault, path, u->root, p->writer, p->segment);
    if (code != ST_OK)
        return code;
    if (!st_directory_make_above(path, 0777) ||
        !st_file_write(path, ST_FILE_APPEND, (struct st_str){bytes, p->size}))
        return st_fail_system(&u->y->fault, -errno, "cannot write to %s", path);
    return ST_OK;
}

static enum st_code unpack(void *arg, const char *bytes, size_t n)
{
    struct unpack *u = arg;
    struct st_buf *printed = &u->printed;
    struct st_fault *fault = &u->y->fault;
    st_buf_add(printed, bytes, n);
    enum st_code code = printed->failed ? st_fail(fault, ST_NO_MEMORY, "out of memory") : ST_OK;
    for (; code == ST_OK && printed->n > 0; u->at++) {
        if (u->at == u->catalog->piece_count)
            return st_fail(fault, ST_IO, "git cat-file printed more than it was asked for");
        const struct st_piece *p = &u->catalog->pieces[u->at];
        char line[ST_OBJECT_ID_SIZE + 32];
        snprintf(line, sizeof line, "%s blob %" PRIu64 "\n", p->id, p->size);
        size_t line_size = strlen(line), size = line_size + p->size + 1;
        if (memcmp(printed->p, line, printed->n < line_size ? printed->n : line_size) != 0)
            return st_fail(fault, ST_DAMAGED, "a blob of the repository cannot be read: %s", p->id);
        if (printed->n < size)
            break;
        code = piece_append(u, p, printed->p + line_size);
        printed->n -= size;
        memmove(printed->p, printed->p + size, printed->n);
    }
    return code;
}

enum st_code st_layout_write(struct st_sync *y, const char *root, const struct st_catalog *c)
{
    const char *const args[] = {"cat-file", "--batch", NULL};
    struct st_buf ids = {.alloc = y->log->alloc};
    struct unpack u = {.y = y, .root = root, .catalog = c, .printed.alloc = y->log->alloc};
    for (size_t i = 0; i < c->piece_count; i++) {
        st_buf_add_text(&ids, c->pieces[i].id);
        st_buf_add_char(&ids, '\n');
    }
    struct st_git_call call = {.args = args, .sink = unpack, .arg = &u};
    enum st_code code = st_sync_feed(y, call, &ids);
    if (code == ST_OK && u.at != c->piece_count)
        code = st_fail(&y->fault, ST_IO, "git cat-file printed less than it was asked for");
    st_buf_release(&u.printed);
    return code;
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
    st_log_reader_seek(&r, first->segment, 0, first->segment - 1, 0);
    r.checksum_known = first->segment == 1;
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
    char path[ST_PATH_SIZE];
    enum st_code code = ST_OK;
    for (size_t from = 0, end; code == ST_OK && from < c->piece_count; from = end) {
        end = st_catalog_end(c, from);
        code = writer_verify(y, root, &c->pieces[from], &c->pieces[end - 1]);
    }
    for (size_t i = 0; code != ST_OK && i < c->piece_count; i = st_catalog_end(c, i))
        if (st_writer_path(&y->fault, path, root, c->pieces[i].writer) == ST_OK)
            st_tree_remove(path);
    return code;
}
