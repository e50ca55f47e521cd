/* log_search.c - see log_search.h. */
#include "engine/store/log/log_search.h"

#include "engine/store/log/log_internal.h"

/* One read. To verify its lines takes about as long as another step of the bisection. Bytes. */
#define WINDOW_SIZE 4096

/* Where the next line after `from` begins; `end` or more if there is none before that. */
static uint64_t line_after(const struct st_log_reader *r, uint64_t from, uint64_t end)
{
    char bytes[WINDOW_SIZE];
    ssize_t n;
    while (from < end && (n = r->env->pread(r->env->ctx, r->fd, bytes, sizeof bytes, from)) > 0) {
        const char *newline = memchr(bytes, '\n', (size_t)n);
        if (newline != NULL)
            return from + (uint64_t)(newline + 1 - bytes);
        from += (uint64_t)n;
    }
    return end;
}

/* The offset of a record at or shortly before `counter`, in the open segment. */
static uint64_t bisect(struct st_log_reader *r, uint64_t counter)
{
    struct st_file_info info = {0};
    struct st_str line;
    (void)r->env->fstat(r->env->ctx, r->fd, &info);
    uint64_t low = 0, high = info.size;
    while (high - low > WINDOW_SIZE) {
        /* Most searches are for one of the last records. */
        uint64_t middle = low == 0 && high == info.size ? high - WINDOW_SIZE : (low + high) / 2;
        uint64_t at = line_after(r, middle, high);
        if (at < high && st_log_reader_at(r, r->segment, at, &line) == ST_OK &&
            r->counter <= counter)
            low = at;
        else
            high = middle;
    }
    return low;
}

enum st_code st_log_reader_behind(struct st_log_reader *r, uint64_t counter)
{
    struct st_str line;
    struct st_record head;
    uint64_t segment = 0;
    enum st_code code = st_segment_find(r->env, r->dir, counter, &segment, &r->fault);
    if (code == ST_OK)
        code = segment != 0 ? st_log_reader_at(r, segment, 0, &line) : ST_NOT_FOUND;
    if (code == ST_OK)
        code = st_log_reader_at(r, segment, bisect(r, counter), &line);
    while (code == ST_OK && r->counter < counter)
        code = st_log_reader_next(r, &line, &head);
    r->one_segment = false;
    return code;
}

enum st_code st_log_checksum_at(struct st_log *log, struct st_dot dot, uint64_t *checksum)
{
    struct st_walk walk;
    st_walk_open(&walk, log, log->dir, (struct st_dot){dot.writer, 1});
    if (walk.code == ST_OK)
        walk.code = st_log_reader_behind(&walk.reader, dot.counter);
    *checksum = walk.code == ST_OK ? walk.reader.checksum : 0;
    if (walk.code == ST_NOT_FOUND)
        walk.code = ST_OK;
    return st_walk_close(&walk, ST_OK);
}

enum st_code st_log_segment_of(struct st_log *log, struct st_dot dot, uint64_t *segment)
{
    return st_segment_find(log->env, st_writer_dir(log->dir, dot.writer).text, dot.counter, segment,
                           &log->fault);
}
