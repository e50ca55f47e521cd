/*
 * log_read.c - reading a writer's segments: every line is verified (checksum, writer, counter,
 * predecessor) before it is given out. Readers never change anything.
 */
#include "engine/store/log/log_internal.h"

#include "base/os/work_ticks.h"
#include "engine/store/log/log_search.h"
#include "engine/store/log/undo_replacements.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Reads start small and grow: a command needs one record, a rebuild needs all. A larger buffer
 * costs more in page faults than it saves in system calls. */
#define READ_SIZE_MIN (8u * 1024)
#define READ_SIZE_MAX (64u * 1024)

enum st_code st_log_reader_open(struct st_log_reader *r, const struct st_env *env,
                                const struct st_alloc *alloc, const char *state_dir,
                                struct st_writer writer)
{
    *r = (struct st_log_reader){.env = env, .writer = writer, .fd = -1, .buf.alloc = alloc};
    st_log_reader_seek(r, 1, 0, 0, 0);
    return st_writer_path(&r->fault, r->dir, state_dir, writer);
}

static void reader_discard(struct st_log_reader *r)
{
    st_buf_truncate(&r->buf, 0);
    r->start = 0;
}

static void reader_file_close(struct st_log_reader *r)
{
    if (r->fd >= 0)
        r->env->close(r->env->ctx, r->fd);
    r->fd = -1;
    reader_discard(r);
}

void st_log_reader_close(struct st_log_reader *r)
{
    if (r->env == NULL)
        return;
    reader_file_close(r);
    st_buf_release(&r->buf);
}

void st_log_reader_seek(struct st_log_reader *r, uint64_t segment, uint64_t offset,
                        uint64_t counter, uint64_t checksum)
{
    if (segment != r->segment)
        reader_file_close(r);
    reader_discard(r);
    r->step = READ_SIZE_MIN;
    r->segment = segment;
    r->offset = offset;
    r->counter = counter;
    r->checksum = checksum;
    r->checksum_known = r->counter_known = true;
}

struct find {
    uint64_t limit, best;
};

static int find_segment(void *arg, const char *name)
{
    struct find *f = arg;
    char *end;
    uint64_t first = strtoull(name, &end, 10);
    if (end - name == 16 && strcmp(end, ".jsonl") == 0 && first <= f->limit && first > f->best)
        f->best = first;
    return 0;
}

enum st_code st_segment_find(const struct st_env *env, const char *dir, uint64_t counter,
                             uint64_t *segment, struct st_fault *fault)
{
    struct find f = {.limit = counter};
    int r = env->list(env->ctx, dir, find_segment, &f);
    if (r < 0 && r != -ENOENT)
        return st_fail_system(fault, r, "cannot list %s", dir);
    *segment = f.best;
    return ST_OK;
}

static enum st_code reader_damaged(struct st_log_reader *r, const char *why)
{
    st_fail(&r->fault, ST_DAMAGED,
            "%s/%016" PRIu64 ".jsonl is damaged at byte %" PRIu64 " (record %" PRIu64 "): %s",
            r->dir, r->segment, r->offset, r->counter + 1, why);
    return st_hint(&r->fault, ST_HINT_DAMAGE);
}

enum st_code st_log_reader_find(struct st_log_reader *r, uint64_t counter)
{
    uint64_t segment = 0;
    enum st_code code = st_segment_find(r->env, r->dir, counter, &segment, &r->fault);
    if (code != ST_OK)
        return code;
    if (segment == 0)
        return st_fail(&r->fault, ST_NOT_FOUND, "%s has no record %" PRIu64, r->dir, counter);
    st_log_reader_seek(r, segment, 0, segment - 1, 0);
    r->checksum_known = segment == 1;
    if (counter == UINT64_MAX || counter == segment)
        return ST_OK;

    code = st_log_reader_behind(r, counter - 1);
    if (code == ST_OK && r->counter >= counter)
        return reader_damaged(r, "the records before it are missing");
    return code;
}

/* Goes on in this segment. A failure changes nothing. */
static enum st_code reader_file_open(struct st_log_reader *r, uint64_t segment, uint64_t offset)
{
    struct st_pathname path = st_path_in(r->dir, "%016" PRIu64 ".jsonl", segment);
    int fd = r->env->open(r->env->ctx, path.text, ST_OPEN_READ);
    if (fd == -ENOENT)
        return ST_NOT_FOUND;
    if (fd < 0)
        return st_fail_system(&r->fault, fd, "cannot open %s", path.text);
    reader_file_close(r);
    r->fd = fd;
    r->segment = segment;
    r->offset = offset;
    return ST_OK;
}

/* Reads more of the segment behind what is in the buffer. ST_NOT_FOUND at its end. */
static enum st_code reader_fill(struct st_log_reader *r)
{
    st_buf_drop_front(&r->buf, r->start);
    r->start = 0;
    if (r->buf.n > ST_LINE_SIZE_MAX)
        return reader_damaged(r, "a line is longer than any record");
    size_t want = r->step;
    r->step = want * 4 < READ_SIZE_MAX ? want * 4 : READ_SIZE_MAX;
    r->buf.failed = false;
    if (!st_buf_reserve(&r->buf, want))
        return st_fail(&r->fault, ST_NO_MEMORY, "out of memory");
    ssize_t n = r->env->pread(r->env->ctx, r->fd, r->buf.p + r->buf.n, want, r->offset + r->buf.n);
    if (n < 0)
        return st_fail_system(&r->fault, (int)n, "cannot read %s", r->dir);
    st_buf_advance(&r->buf, (size_t)n);
    return n == 0 ? ST_NOT_FOUND : ST_OK;
}

/* At the end of a segment, moves to the next one, if there is one. */
static enum st_code reader_advance(struct st_log_reader *r)
{
    bool partial = r->buf.n > r->start;
    /* An incomplete line may be cut and replaced before the next read. */
    reader_discard(r);
    if (partial || r->one_segment || r->counter + 1 == r->segment)
        return ST_NOT_FOUND;
    return reader_file_open(r, r->counter + 1, 0);
}

enum st_code st_made_by_newer(struct st_fault *fault, const char *what, const char *path)
{
    st_fail(fault, ST_VERSION, "%s was made by a newer Strata; update Strata on this machine",
            what);
    return st_hint(fault, "nothing needs a repair; leave %s as it is", path);
}

enum st_code st_log_reader_decode(struct st_log_reader *r, struct st_str line,
                                  struct st_record_scratch *scratch, struct st_record *out)
{
    enum st_code code =
        scratch != NULL ? st_record_decode(line, scratch, out) : st_record_decode_head(line, out);
    if (code == ST_NO_MEMORY)
        return st_fail(&r->fault, code, "out of memory");
    if (code == ST_OK)
        return ST_OK;
    /* Damage does not produce a correct checksum. So if the line has one, a newer version wrote it. */
    if (!st_line_is_sealed(line))
        return reader_damaged(r, "not a record");
    return st_made_by_newer(&r->fault, "a record", r->dir);
}

static enum st_code reader_verify(struct st_log_reader *r, struct st_str line,
                                  struct st_record *head)
{
    enum st_code code = st_log_reader_decode(r, line, r->scratch, head);
    if (code != ST_OK)
        return code;
    if (head->checksum != st_checksum(line.p, line.n - ST_SEAL_SIZE))
        return reader_damaged(r, "the checksum does not match");
    if (r->checksum_known && head->previous != r->checksum)
        return reader_damaged(r, "it does not follow the record before it");
    if (st_writer_compare(head->dot.writer, r->writer) != 0)
        return reader_damaged(r, "a record of another writer");
    if (r->counter_known && head->dot.counter != r->counter + 1)
        return reader_damaged(r, "the counter does not follow");
    if (head->stands_for != 0)
        head->checksum = head->stands_for;
    return ST_OK;
}

struct st_room st_room_find(const struct st_env *env, int fd, uint64_t offset)
{
    struct st_room room = {offset, offset, 0};
    char buf[4096];
    ssize_t n;
    while ((n = env->pread(env->ctx, fd, buf, sizeof buf, room.end)) > 0)
        for (ssize_t i = 0; i < n; i++, room.end++)
            if (buf[i] != '\n' && buf[i] != '\0')
                room.begin = room.end + 1;
    /* A line's own newline is no room. */
    if (room.begin > offset && room.begin < room.end)
        room.begin++;
    room.error = (int)n;
    return room;
}

/* The next line was read twice, and is no record. It is room, which ends the segment;
 * or a record that a process is writing over room; or damage. */
static enum st_code reader_no_record(struct st_log_reader *r, size_t line_size)
{
    uint64_t at = line_size == 1 ? r->offset : r->offset + line_size;
    struct st_room room = st_room_find(r->env, r->fd, at);
    bool only_room = room.error == 0 && room.begin == at;
    if (line_size == 1)
        return only_room ? reader_advance(r) : reader_damaged(r, "an empty line");
    return only_room && room.end > at ? ST_NOT_FOUND : ST_DAMAGED;
}

enum st_code st_log_reader_next(struct st_log_reader *r, struct st_str *line,
                                struct st_record *head)
{
    st_work_tick();
    enum st_code code = r->fd < 0 ? reader_file_open(r, r->segment, r->offset) : ST_OK;
    size_t searched = 0;
    bool again = false;
    while (code == ST_OK) {
        size_t have = r->buf.n - r->start;
        char *newline =
            have > searched ? memchr(r->buf.p + r->start + searched, '\n', have - searched) : NULL;
        if (newline == NULL) {
            searched = have;
            code = reader_fill(r);
            if (code == ST_NOT_FOUND) {
                searched = 0;
                code = reader_advance(r);
            }
            continue;
        }
        *line = (struct st_str){r->buf.p + r->start, (size_t)(newline + 1 - r->buf.p) - r->start};
        code = line->n == 1 ? ST_DAMAGED : reader_verify(r, *line, head);
        if (code == ST_OK) {
            r->line_segment = r->segment;
            r->line_offset = r->offset;
            r->start += line->n;
            r->offset += line->n;
            r->counter = head->dot.counter;
            r->checksum = head->checksum;
            r->checksum_known = r->counter_known = true;
            return ST_OK;
        }
        if (code != ST_DAMAGED)
            return code;
        /* Read it a second time: what was room may be a record by now. */
        reader_discard(r);
        r->step = READ_SIZE_MIN;
        code = again ? reader_no_record(r, line->n) : ST_OK;
        again = !again;
        searched = 0;
    }
    return code;
}

enum st_code st_log_reader_at(struct st_log_reader *r, uint64_t segment, uint64_t offset,
                              struct st_str *line)
{
    struct st_record head;
    st_log_reader_seek(r, segment, offset, 0, 0);
    r->checksum_known = false;
    r->counter_known = false;
    r->one_segment = true;
    return st_log_reader_next(r, line, &head);
}

/* --- walks ------------------------------------------------------------------------------------ */

void st_walk_open(struct st_walk *walk, struct st_log *log, const char *state_dir,
                  struct st_dot first)
{
    *walk = (struct st_walk){.log = log};
    st_record_scratch_init(&walk->scratch, log->alloc);
    walk->code = st_log_reader_open(&walk->reader, log->env, log->alloc, state_dir, first.writer);
    if (walk->code == ST_OK && first.counter > 1)
        walk->code = st_log_reader_find(&walk->reader, first.counter);
}

void st_walk_segment(struct st_walk *walk, struct st_log *log, struct st_writer w,
                     struct st_tail from)
{
    st_walk_open(walk, log, log->dir, (struct st_dot){w, 1});
    st_log_reader_seek(&walk->reader, from.segment, from.offset, from.counter, from.checksum);
    walk->reader.checksum_known = from.checksum != 0;
    walk->reader.one_segment = true;
}

bool st_walk_next(struct st_walk *walk, uint64_t last, enum st_decode decode)
{
    if (walk->code != ST_OK || walk->reader.counter >= last)
        return false;
    walk->reader.scratch = decode == ST_DECODE_WHOLE ? &walk->scratch : NULL;
    walk->code = st_log_reader_next(&walk->reader, &walk->line, &walk->record);
    if (walk->code != ST_OK)
        return false;
    walk->tail.segment = walk->reader.segment;
    st_tail_after(&walk->tail, &walk->record, walk->reader.offset);
    return true;
}

enum st_code st_walk_close(struct st_walk *walk, enum st_code code)
{
    struct st_log_reader *r = &walk->reader;
    st_log_reader_close(r);
    st_record_scratch_release(&walk->scratch);
    if (code != ST_OK || walk->code == ST_OK)
        return code;
    if (walk->code == ST_NOT_FOUND)
        st_fail(&r->fault, ST_DAMAGED, "the log in %s is damaged: it ends before record %" PRIu64,
                r->dir, r->counter + 1);
    walk->log->fault = r->fault;
    return r->fault.code;
}

enum st_code st_walk_close_at_break(struct st_walk *walk, enum st_code code)
{
    if (walk->code == ST_NOT_FOUND || walk->code == ST_DAMAGED)
        walk->code = ST_OK;
    return st_walk_close(walk, code);
}

/* --- which writers there are ------------------------------------------------------------------ */

static int add_writer(void *arg, const char *name)
{
    struct st_buf *list = arg;
    struct st_writer w;
    if (strlen(name) == 33 && name[16] == '-' && st_parse_hex64(name, &w.replica) &&
        st_parse_hex64(name + 17, &w.epoch))
        st_buf_add(list, &w, sizeof w);
    return list->failed ? -ENOMEM : 0;
}

static int compare_writers(const void *a, const void *b)
{
    return st_writer_compare(*(const struct st_writer *)a, *(const struct st_writer *)b);
}

enum st_code st_log_writers(const struct st_env *env, const struct st_alloc *alloc,
                            const char *state_dir, struct st_writer **out, size_t *count)
{
    struct st_buf list = {.alloc = alloc};
    int r = env->list(env->ctx, st_path_in(state_dir, "log").text, add_writer, &list);
    if (r < 0) {
        st_buf_release(&list);
        return r == -ENOENT ? ST_NOT_FOUND : r == -ENOMEM ? ST_NO_MEMORY : ST_IO;
    }
    *out = (void *)list.p;
    *count = list.n / sizeof **out;
    if (*count > 1)
        qsort(*out, *count, sizeof **out, compare_writers);
    return ST_OK;
}

enum st_code st_writers_each(struct st_log *log, const char *state_dir, st_writer_action *act,
                             void *arg)
{
    struct st_writer *writers = NULL;
    size_t count = 0;
    enum st_code code = st_log_writers(log->env, log->alloc, state_dir, &writers, &count);
    if (code != ST_OK)
        return st_fail(&log->fault, code, "cannot list the logs in %s", state_dir);
    for (size_t i = 0; i < count && code == ST_OK; i++)
        code = act(log, writers[i], arg);
    if (writers != NULL)
        log->alloc->resize(log->alloc->ctx, writers, 0);
    return code;
}
