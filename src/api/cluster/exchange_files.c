/*
 * exchange_files.c - transfers whole files, where a parcel cannot help:
 *
 *   - the snapshot, if the reader lacks records that this copy has archived;
 *   - all segments of a log, if the reader wrote that log and now has another branch of it.
 *
 * The reader gathers the parts in <state>/arriving/<sender>, and receives them as it does in a sync.
 * A transfer goes on where a connection was cut, but begins anew if the reader's service restarts.
 */
#include "api/cluster/exchange_internal.h"

#include "engine/store/log/log_search.h"
#include "engine/store/log/snapshot_file.h"

#include <errno.h>
#include <inttypes.h>

/* Reads at the letter's mark, and moves that. At the end of the file, `next` is the next segment. */
static int part_read(struct st_office *o, const char *path, uint64_t next, struct st_letter *l,
                     struct st_buf *bytes)
{
    const struct st_env *env = o->s->log.env;
    struct st_transfer_mark *m = &l->mark.transfer;
    if (m->segment == 0)
        return STRATA_OK;
    st_buf_truncate(bytes, 0);
    if (!st_buf_reserve(bytes, o->parcel_size))
        return st_lib_no_memory(o->s);
    int fd = env->open(env->ctx, path, ST_OPEN_READ);
    ssize_t n = fd >= 0 ? env->pread(env->ctx, fd, bytes->p, o->parcel_size, m->offset) : fd;
    if (fd >= 0)
        env->close(env->ctx, fd);
    if (n < 0)
        return st_lib_fail_system(o->s, (int)n, "read", path);
    st_buf_advance(bytes, (size_t)n);
    l->file = st_buf_str(bytes);
    l->file_name.counter = m->segment;
    l->more = true;
    m->size += l->file.n;
    m->offset = n > 0 ? m->offset + l->file.n : 0;
    m->segment = n > 0 ? m->segment : next;
    return STRATA_OK;
}

static struct st_transfer_mark resume(struct st_transfer_mark got, const char *path,
                                      uint64_t segment)
{
    uint64_t id = st_checksum(path, strlen(path)) | 1;
    return got.id == id ? got : (struct st_transfer_mark){.id = id, .segment = segment};
}

/* The segments go from the last to the first. */
int st_transfer_branch(struct st_office *o, struct st_writer w, const struct st_letter *theirs,
                       struct st_letter *l, struct st_buf *bytes)
{
    struct st_log *log = &o->s->log;
    char path[ST_PATH_SIZE];
    uint64_t last = 0, next = 0;
    if (st_log_segment_of(log, (struct st_dot){w, UINT64_MAX}, &last) != ST_OK ||
        st_segment_path(&log->fault, path, log->dir, w, last) != ST_OK)
        return st_lib_fault(o->s, &log->fault);
    l->file_name.writer = w;
    l->mark.transfer = resume(theirs->got.transfer, path, last);
    uint64_t segment = l->mark.transfer.segment;
    if (st_log_segment_of(log, (struct st_dot){w, segment - 1}, &next) != ST_OK ||
        st_segment_path(&log->fault, path, log->dir, w, segment) != ST_OK)
        return st_lib_fault(o->s, &log->fault);
    return part_read(o, path, next, l, bytes);
}

int st_transfer_snapshot(struct st_office *o, const struct st_letter *theirs, struct st_letter *l,
                         struct st_buf *bytes)
{
    ST_AUTO(st_snapshot_release) struct st_snapshot snapshot = {0};
    struct st_fault missing = o->s->log.fault;
    bool helps = false;
    if (st_snapshot_current(&o->s->log, &snapshot) != ST_OK)
        return st_lib_fault(o->s, &o->s->log.fault);
    for (size_t i = 0; i < snapshot.head.covers.count; i++) {
        const struct st_vector_entry *covered = &snapshot.head.covers.entries[i];
        const struct st_log_end *end = st_log_ends_find(&theirs->ends, covered->writer);
        helps = helps || end == NULL || end->counter < covered->counter;
    }
    if (!helps)
        return st_lib_fault(o->s, &missing);
    l->mark.transfer = resume(theirs->got.transfer, snapshot.path.text, 1);
    return part_read(o, snapshot.path.text, 0, l, bytes);
}

static int part_write(strata *s, const char *stage, const struct st_letter *l)
{
    struct st_dot name = l->file_name;
    struct st_pathname path = st_snapshot_path(stage, 1);
    if (name.writer.replica != 0 &&
        st_segment_path(&s->log.fault, path.text, stage, name.writer, name.counter) != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    if (!st_directory_make_above(path.text, 0777) ||
        !st_directory_make(st_path_in(stage, "log").text, 0777) ||
        !st_file_write(path.text, ST_FILE_APPEND, l->file))
        return st_lib_fail_system(s, -errno, "write", path.text);
    return STRATA_OK;
}

int st_transfer_store(struct st_office *o, const struct st_letter *l, struct st_transfer_mark *got)
{
    const struct st_transfer_mark *m = &l->mark.transfer;
    struct st_pathname stage =
        st_path_in(o->state_dir, ST_ARRIVING_DIR "/%016" PRIx64, l->ends.replica);
    if (m->id != got->id ||
        (got->segment != 0 && st_tree_measure(stage.text, 2).size != got->size)) {
        st_tree_remove(stage.text);
        *got = (struct st_transfer_mark){0};
    }
    bool in_turn =
        m->size == got->size + l->file.n && (got->id == 0 || got->segment == l->file_name.counter);
    if (l->file_name.counter == 0 || !in_turn)
        return STRATA_OK;
    int code = part_write(o->s, stage.text, l);
    if (code == STRATA_OK && m->segment == 0)
        code = st_office_receive(o, stage.text, ST_STR(""));
    if (code != STRATA_OK || m->segment == 0)
        st_tree_remove(stage.text);
    *got = code == STRATA_OK ? *m : (struct st_transfer_mark){0};
    return code;
}
