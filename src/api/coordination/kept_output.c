/*
 * kept_output.c - the last output of the commands of tasks and operations.
 *
 * Each task or operation has one file in <state>/output, named by a hash. The file has the count of
 * all bytes so far (8 bytes), then a ring. The writer adds a piece, then raises the count, so a kill
 * leaves a valid file. A reader takes the count before and after the ring, and drops the bytes that
 * the writer may have replaced meanwhile. Nothing is flushed or synced.
 *
 * After a success, the file moves to output/done. Each directory keeps its newest files, so successes
 * never displace the output of a failure.
 */
#include "api/coordination/kept_output.h"

#include "api/coordination/operations.h"
#include "base/os/file_replace.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define COUNT_SIZE 8
#define PIECE_SIZE 8192
/* With room for the pieces that arrive during a read. */
#define RING_SIZE (STRATA_OUTPUT_SIZE_MAX + 4 * PIECE_SIZE)
/* A full directory shrinks to this many files, so that sorting it is rare. */
#define FILES_LEFT (STRATA_OUTPUTS_MAX * 3 / 4)

struct strata_output_writer {
    strata *s;
    uint64_t id, total;
    int fd;       /* negative: there is no file */
    bool refused; /* the disk refused the file or a write */
};

static uint64_t id_of(int kind, const char *name)
{
    return st_checksum(name, strlen(name)) ^ (uint64_t)kind;
}

static struct st_pathname directory_of(const strata *s, bool done)
{
    return st_path_in(s->log.dir, "output%s", done ? "/done" : "");
}

static struct st_pathname file_of(const strata *s, bool done, uint64_t id)
{
    return st_path_in(directory_of(s, done).text, "%016" PRIx64, id);
}

static uint64_t count_read(const struct st_env *env, int fd)
{
    char count[COUNT_SIZE];
    return env->pread(env->ctx, fd, count, sizeof count, 0) == COUNT_SIZE ? st_get_u64(count) : 0;
}

/* --- removing --------------------------------------------------------------------------------- */

struct output_file {
    uint64_t id;
    int64_t written_ns;
};

struct output_files {
    struct output_file *list;
    size_t count, cap;
};

static int add_file(void *arg, const char *name)
{
    struct output_files *f = arg;
    uint64_t id;
    if (strlen(name) == 16 && st_parse_hex64(name, &id) &&
        st_grow(&f->list, &f->cap, f->count + 1, sizeof *f->list))
        f->list[f->count++].id = id;
    return 0;
}

static int newest_first(const void *a, const void *b)
{
    const struct output_file *x = a, *y = b;
    return (x->written_ns < y->written_ns) - (x->written_ns > y->written_ns);
}

/* Prepares a directory for one more file. */
static void make_room(const strata *s, bool done)
{
    const struct st_env *env = s->log.env;
    struct output_files f = {0};
    if (env->list(env->ctx, directory_of(s, done).text, add_file, &f) < 0)
        (void)env->mkdir(env->ctx, directory_of(s, done).text);
    if (f.count >= STRATA_OUTPUTS_MAX) {
        for (size_t i = 0; i < f.count; i++)
            f.list[i].written_ns = st_file_mtime_ns(file_of(s, done, f.list[i].id).text);
        qsort(f.list, f.count, sizeof *f.list, newest_first);
        for (size_t i = FILES_LEFT; i < f.count; i++)
            (void)st_file_remove(file_of(s, done, f.list[i].id).text);
    }
    free(f.list);
}

void st_operation_output_remove(const strata *s, const char *key)
{
    for (int done = 0; done < 2; done++)
        (void)st_file_remove(file_of(s, done, id_of(STRATA_OUTPUT_OPERATION, key)).text);
}

/* A value may go on from the end of the ring at its start, so this puts the bytes in order first. */
size_t st_output_redact(struct st_redactions *set, char *file, size_t size)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (size != COUNT_SIZE + RING_SIZE)
        return st_redact_bytes(set, file, size);
    char *ring = file + COUNT_SIZE;
    size_t oldest = st_get_u64(file) % RING_SIZE;
    st_buf_add(&text, ring + oldest, RING_SIZE - oldest);
    st_buf_add(&text, ring, oldest);
    set->failed |= text.failed;
    size_t count = text.failed ? 0 : st_redact_bytes(set, text.p, text.n);
    if (count > 0) {
        memcpy(ring + oldest, text.p, RING_SIZE - oldest);
        memcpy(ring, text.p + RING_SIZE - oldest, oldest);
    }
    return count;
}

/* --- writing ---------------------------------------------------------------------------------- */

strata_output_writer *strata_output_begin(strata *s, int kind, const char *name)
{
    ST_ENTER_OR(s, NULL);
    static const char separator[] = "\n[strata: the next run begins here]\n";
    const struct st_env *env = s->log.env;
    strata_output_writer *w = malloc(sizeof *w);
    if (w == NULL)
        return NULL;
    *w = (strata_output_writer){.s = s, .id = id_of(kind, name)};
    (void)st_file_remove(file_of(s, true, w->id).text);
    w->fd = env->open(env->ctx, file_of(s, false, w->id).text, ST_OPEN_WRITE);
    if (w->fd >= 0) {
        w->total = count_read(env, w->fd);
        strata_output_add(w, separator, sizeof separator - 1);
    }
    return w;
}

/* Takes a piece off the bytes. Returns 0 or a negative errno value. */
static int add_piece(strata_output_writer *w, struct st_str *bytes)
{
    const struct st_env *env = w->s->log.env;
    char count[COUNT_SIZE];
    if (w->fd < 0) {
        make_room(w->s, false);
        w->fd =
            env->open(env->ctx, file_of(w->s, false, w->id).text, ST_OPEN_WRITE | ST_OPEN_CREATE);
        if (w->fd < 0)
            return w->fd;
    }
    size_t at = w->total % RING_SIZE, room = PIECE_SIZE - at % PIECE_SIZE;
    struct st_str piece = st_take_front(bytes, bytes->n < room ? bytes->n : room);
    w->total += piece.n;
    st_put_u64(count, w->total);
    int error = st_write_all(env, w->fd, piece.p, piece.n, COUNT_SIZE + at);
    return error < 0 ? error : st_write_all(env, w->fd, count, sizeof count, 0);
}

void strata_output_add(strata_output_writer *w, const void *bytes, size_t size)
{
    ST_ENTER_VOID(w != NULL ? w->s : NULL);
    for (struct st_str rest = {bytes, size}; w != NULL && !w->refused && rest.n > 0;) {
        int error = add_piece(w, &rest);
        w->refused = error < 0;
        if (w->refused)
            st_lib_notice(w->s, "cannot keep the command's last output: %s", strerror(-error));
    }
}

void strata_output_end(strata_output_writer *w, bool succeeded)
{
    ST_ENTER_VOID(w != NULL ? w->s : NULL);
    if (w != NULL && w->fd >= 0) {
        const struct st_env *env = w->s->log.env;
        (void)env->close(env->ctx, w->fd);
        if (succeeded) {
            make_room(w->s, true);
            (void)env->rename(env->ctx, file_of(w->s, false, w->id).text,
                              file_of(w->s, true, w->id).text);
        }
    }
    free(w);
}

/* --- reading ---------------------------------------------------------------------------------- */

static int ring_read(strata *s, int fd, strata_output *out)
{
    const struct st_env *env = s->log.env;
    char *ring = st_arena_take(&s->arena, RING_SIZE + STRATA_OUTPUT_SIZE_MAX + 1);
    if (ring == NULL)
        return st_lib_no_memory(s);
    char *text = ring + RING_SIZE;
    uint64_t total = count_read(env, fd);
    ssize_t got = env->pread(env->ctx, fd, ring, RING_SIZE, COUNT_SIZE);
    uint64_t later = count_read(env, fd);
    if (got < 0)
        return st_lib_fail_system(s, (int)got, "read a file in", directory_of(s, false).text);
    size_t size = 0;
    for (uint64_t i = total > STRATA_OUTPUT_SIZE_MAX ? total - STRATA_OUTPUT_SIZE_MAX : 0;
         i < total; i++)
        if (later - i <= RING_SIZE - PIECE_SIZE && i % RING_SIZE < (uint64_t)got)
            text[size++] = ring[i % RING_SIZE];
    text[size] = '\0';
    *out = (strata_output){text, size, total};
    return STRATA_OK;
}

int strata_output_read(strata *s, int kind, const char *name, strata_output *out)
{
    ST_ENTER(s);
    const struct st_env *env = s->log.env;
    uint64_t id = id_of(kind, name); /* the arena may have lent the name */
    int fd = -ENOENT;
    st_arena_reset(&s->arena);
    *out = (strata_output){.text = ""};
    for (int done = 0; done < 2 && fd == -ENOENT; done++)
        fd = env->open(env->ctx, file_of(s, done, id).text, ST_OPEN_READ);
    if (fd == -ENOENT)
        return STRATA_OK;
    if (fd < 0)
        return st_lib_fail_system(s, fd, "open a file in", directory_of(s, false).text);
    int code = ring_read(s, fd, out);
    (void)env->close(env->ctx, fd);
    return code;
}
