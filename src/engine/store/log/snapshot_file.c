/* snapshot_file.c - finds and reads the snapshots of a state. */
#include "engine/store/log/snapshot_file.h"

#include "base/os/work_ticks.h"
#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_internal.h"
#include "engine/store/log/undo_replacements.h"

#include <errno.h>
#include <inttypes.h>

/* Most lines fit one read. Bytes. */
#define READ_SIZE 8192u

/* --- lines ------------------------------------------------------------------------------------ */

enum st_code st_snapshot_reader_open(struct st_snapshot_reader *r, const struct st_log *log,
                                     const char *path, struct st_fault *fault)
{
    *r = (struct st_snapshot_reader){.env = log->env, .buf.alloc = log->alloc, .fault = fault};
    memcpy(r->path.text, path, strnlen(path, ST_PATH_SIZE));
    st_snapshot_parser_init(&r->parser, log->alloc);
    r->fd = r->env->open(r->env->ctx, path, ST_OPEN_READ);
    if (r->fd == -ENOENT)
        return st_fail(fault, ST_UNAVAILABLE, "another process has replaced %s; try again", path);
    return r->fd < 0 ? st_fail_system(fault, r->fd, "cannot open %s", path) : ST_OK;
}

void st_snapshot_reader_close(struct st_snapshot_reader *r)
{
    if (r->env == NULL)
        return;
    if (r->fd >= 0)
        r->env->close(r->env->ctx, r->fd);
    st_snapshot_parser_release(&r->parser);
    st_buf_release(&r->buf);
    r->env = NULL;
}

/* Gives a code of the parser its message. */
static enum st_code judge(struct st_snapshot_reader *r, enum st_code code)
{
    if (code == ST_OK)
        return code;
    if (code == ST_VERSION)
        return st_made_by_newer(r->fault, "a snapshot", r->path.text);
    if (code == ST_NO_MEMORY)
        return st_fail(r->fault, code, "out of memory");
    st_fail(r->fault, ST_DAMAGED, "%s is damaged at byte %" PRIu64, r->path.text, r->line_offset);
    return st_hint(r->fault, "on the replica that has this snapshot, run `strata doctor --fix`");
}

static enum st_code line_at(struct st_snapshot_reader *r, uint64_t offset)
{
    r->line_offset = offset;
    for (size_t size = READ_SIZE; size <= 4 * (size_t)ST_LINE_SIZE_MAX; size *= 2) {
        uint64_t start = offset - r->buf_offset;
        const char *end =
            start < r->buf.n ? memchr(r->buf.p + start, '\n', r->buf.n - start) : NULL;
        if (end != NULL) {
            r->line = (struct st_str){r->buf.p + start, (size_t)(end + 1 - r->buf.p) - start};
            return judge(r, st_line_is_sealed(r->line) ? ST_OK : ST_DAMAGED);
        }
        st_buf_reset(&r->buf);
        if (!st_buf_reserve(&r->buf, size))
            return judge(r, ST_NO_MEMORY);
        ssize_t n = r->env->pread(r->env->ctx, r->fd, r->buf.p, size, offset);
        if (n < 0)
            return st_fail_system(r->fault, (int)n, "cannot read %s", r->path.text);
        st_buf_advance(&r->buf, (size_t)n);
        r->buf_offset = offset;
    }
    return judge(r, ST_DAMAGED);
}

enum st_code st_snapshot_reader_next(struct st_snapshot_reader *r)
{
    st_work_tick();
    enum st_code code = line_at(r, r->line_offset + r->line.n);
    if (code == ST_OK)
        code = judge(r, st_snapshot_parse(&r->parser, r->line));
    return code == ST_OK && r->parser.ended ? ST_NOT_FOUND : code;
}

enum st_code st_snapshot_reader_head(struct st_snapshot_reader *r)
{
    enum st_code code = ST_OK;
    while (code == ST_OK && !st_snapshot_has_head(&r->parser))
        code = st_snapshot_reader_next(r);
    return code;
}

enum st_code st_snapshot_reader_at(struct st_snapshot_reader *r, uint64_t offset)
{
    if (r->decoded && r->line_offset == offset)
        return ST_OK;
    enum st_code code = line_at(r, offset);
    if (code == ST_OK)
        code = judge(r, st_record_decode(r->line, &r->parser.scratch, &r->parser.record));
    r->decoded = code == ST_OK;
    return code;
}

enum st_code st_snapshot_each(struct st_log *log, const char *path, st_snapshot_visit *visit,
                              void *arg)
{
    ST_AUTO(st_snapshot_reader_close) struct st_snapshot_reader r = {0};
    enum st_code code = st_snapshot_reader_open(&r, log, path, &log->fault);
    while (code == ST_OK && (code = st_snapshot_reader_next(&r)) == ST_OK)
        if (r.parser.kind != ST_SNAPSHOT_FRAME && r.parser.kind != ST_SNAPSHOT_ERASED &&
            visit != NULL)
            code = visit(arg, r.parser.kind, &r.parser.record);
    return r.parser.ended ? ST_OK : code;
}

enum st_code st_snapshot_differs(struct st_log *log, const struct st_snapshot *s, struct st_dot dot,
                                 uint64_t checksum, bool *differs)
{
    ST_AUTO(st_snapshot_reader_close) struct st_snapshot_reader r = {0};
    struct st_snapshot_end end = st_snapshot_head_end(&s->head, dot.writer);
    *differs = dot.counter == end.dot.counter && checksum != end.checksum;
    if (dot.counter >= end.dot.counter)
        return ST_OK;
    enum st_code code = st_snapshot_reader_open(&r, log, s->path.text, &log->fault);
    if (code == ST_OK)
        code = st_snapshot_reader_head(&r);
    while (code == ST_OK && !*differs && (code = st_snapshot_reader_next(&r)) == ST_OK &&
           r.parser.kind == ST_SNAPSHOT_FINGERPRINTS)
        *differs = st_snapshot_contradicts(&r.parser.record, dot, checksum);
    return r.parser.ended ? ST_OK : code;
}

/* --- which snapshot --------------------------------------------------------------------------- */

struct st_pathname st_snapshot_path(const char *state_dir, uint64_t generation)
{
    return st_path_in(state_dir, ST_SNAPSHOT_DIR "/%016" PRIu64 ".jsonl", generation);
}

static bool exists(const struct st_env *env, const char *state_dir, uint64_t generation)
{
    struct st_file_info info;
    return env->look(env->ctx, st_snapshot_path(state_dir, generation).text, &info) != -ENOENT;
}

bool st_snapshot_find(const struct st_env *env, const char *state_dir, uint64_t limit,
                      uint64_t *generation)
{
    struct st_fault ignored;
    *generation = 0;
    (void)st_segment_find(env, st_path_in(state_dir, ST_SNAPSHOT_DIR).text, limit, generation,
                          &ignored);
    return *generation > 0 || exists(env, state_dir, 0);
}

bool st_snapshot_is_outdated(const struct st_log *log, uint64_t generation)
{
    if (!log->identity.allows_snapshots)
        return generation > 0;
    return !exists(log->env, log->dir, generation) &&
           st_snapshot_find(log->env, log->dir, UINT64_MAX, &generation);
}

enum st_code st_snapshot_open(struct st_log *log, const char *dir, uint64_t generation,
                              struct st_snapshot *out)
{
    ST_AUTO(st_snapshot_reader_close) struct st_snapshot_reader r = {0};
    *out = (struct st_snapshot){generation, st_snapshot_path(dir, generation), {0}};
    if (generation == 0)
        return ST_OK;
    enum st_code code = st_snapshot_reader_open(&r, log, out->path.text, &log->fault);
    if (code == ST_OK)
        code = st_snapshot_reader_head(&r);
    out->head = r.parser.head;
    r.parser.head = (struct st_snapshot_head){0};
    return code;
}

void st_snapshot_release(struct st_snapshot *s)
{
    st_snapshot_head_release(&s->head);
}

static bool has_older(const struct st_log *log, uint64_t generation, uint64_t *older)
{
    return log->identity.allows_snapshots && generation > 0 &&
           st_snapshot_find(log->env, log->dir, generation - 1, older);
}

enum st_code st_snapshot_oldest(struct st_log *log, struct st_snapshot *out)
{
    uint64_t oldest = 0;
    for (uint64_t at = UINT64_MAX; has_older(log, at, &at);)
        oldest = at;
    return st_snapshot_open(log, log->dir, oldest, out);
}

static enum st_code is_named(struct st_log *log, const struct st_vector *covers, bool *named)
{
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = log->alloc};
    struct st_tail tail;
    enum st_code code = st_tail_from_files(log, &tail);
    if (code == ST_OK)
        code = st_context_read(log, st_log_writer(log), NULL, &tail, &context);
    if (code == ST_OK)
        code = st_folds_expand(log, &context);
    if (tail.counter > 0 && !st_vector_raise(&context, st_log_writer(log), tail.counter))
        code = st_fail(&log->fault, ST_NO_MEMORY, "out of memory");
    *named = st_vector_within(covers, &context);
    return code;
}

enum st_code st_snapshot_current(struct st_log *log, struct st_snapshot *out)
{
    uint64_t generation = 0;
    (void)has_older(log, UINT64_MAX, &generation);
    for (;; st_snapshot_release(out)) {
        bool named = true; /* the oldest one always is */
        enum st_code code = st_snapshot_open(log, log->dir, generation, out);
        if (code == ST_OK && has_older(log, generation, &generation))
            code = is_named(log, &out->head.covers, &named);
        if (code != ST_OK || named)
            return code;
    }
}

enum st_code st_snapshot_end(struct st_log *log, struct st_writer w, struct st_snapshot_end *out)
{
    ST_AUTO(st_snapshot_release) struct st_snapshot s = {0};
    enum st_code code = st_snapshot_current(log, &s);
    *out = st_snapshot_head_end(&s.head, w);
    return code;
}

/* --- where a log begins ----------------------------------------------------------------------- */

/* Reads the last `size` bytes of a file into log->line. Returns their last line, or its end. */
static struct st_str last_line(struct st_log *log, int fd, uint64_t file_size, size_t size)
{
    st_buf_reset(&log->line);
    if (!st_buf_reserve(&log->line, size))
        return ST_STR("");
    char *text = log->line.p;
    ssize_t end =
        log->env->pread(log->env->ctx, fd, text, size, file_size > size ? file_size - size : 0);
    st_buf_advance(&log->line, end > 0 ? (size_t)end : 0);
    while (end > 1 && (text[end - 1] != '\n' || text[end - 2] != '}'))
        end--;
    ssize_t start = end - 1;
    while (start > 0 && text[start - 1] != '\n')
        start--;
    return end > 1 ? (struct st_str){text + start, (size_t)(end - start)} : ST_STR("");
}

bool st_segment_last(struct st_log *log, struct st_writer w, uint64_t segment,
                     struct st_record *out)
{
    const struct st_env *env = log->env;
    struct st_file_info info = {0};
    bool found = false;
    int fd = env->open(env->ctx, st_segment_file(log->dir, w, segment).text, ST_OPEN_READ);
    if (fd < 0)
        return false;
    (void)env->fstat(env->ctx, fd, &info);
    for (size_t size = READ_SIZE; !found && size <= 2 * (size_t)ST_LINE_SIZE_MAX; size *= 2) {
        struct st_str line = last_line(log, fd, info.size, size);
        found = st_line_is_sealed(line) && st_record_decode_head(line, out) == ST_OK;
    }
    env->close(env->ctx, fd);
    return found;
}

enum st_code st_log_start_after(struct st_log *log, const struct st_snapshot *s, struct st_writer w,
                                uint64_t *first)
{
    struct st_pathname dir = st_writer_dir(log->dir, w);
    struct st_record last;
    uint64_t segment = 0;
    for (*first = st_vector_get(&s->head.covers, w) + 1; *first > 1; *first = segment) {
        enum st_code code = st_segment_find(log->env, dir.text, *first - 1, &segment, &log->fault);
        if (code != ST_OK || segment == 0 ||
            (st_segment_last(log, w, segment, &last) && last.dot.counter < *first - 1))
            return code;
    }
    return ST_OK;
}

enum st_code st_log_start(struct st_log *log, struct st_writer w, uint64_t *first)
{
    ST_AUTO(st_snapshot_release) struct st_snapshot s = {0};
    enum st_code code = st_snapshot_current(log, &s);
    return code == ST_OK ? st_log_start_after(log, &s, w, first) : code;
}
