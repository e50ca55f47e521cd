/* attempt_files.c - the places of attempts, and writing them; see attempt_files.h. */
#include "actions/output/attempt_files.h"

#include "actions/output/escapes_and_times.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

/* --- places ----------------------------------------------------------------------------------- */

struct attempt_place attempt_place_of(strata *s, const char *task, uint64_t number)
{
    struct attempt_place at = {.state_dir = strata_state_dir(s), .number = number};
    (void)snprintf(at.task, sizeof at.task, "%s", task);
    return at;
}

struct st_pathname attempt_path(const struct attempt_place *at, const char *name)
{
    return st_path_in(at->state_dir, "attempts/%s/%" PRIu64 "/%s", at->task, at->number, name);
}

struct st_pathname attempt_running_path(const struct attempt_place *at)
{
    return st_path_in(at->state_dir, "attempts/.running/%s-%" PRIu64, at->task, at->number);
}

static int note_number(void *arg, const char *name)
{
    struct attempt_numbers *numbers = arg;
    struct st_str rest = st_str_of(name);
    uint64_t number;
    bool is_number = st_take_digits(&rest, UINT32_MAX, &number) && rest.n == 0;
    if (is_number && number >= numbers->from && number < numbers->below) {
        numbers->first = MIN(numbers->first, number);
        numbers->last = MAX(numbers->last, number);
    }
    return 0;
}

bool attempt_numbers_find(const char *dir, struct attempt_numbers *numbers)
{
    const struct st_env *env = st_env_posix();
    numbers->first = UINT64_MAX;
    numbers->last = 0;
    (void)env->list(env->ctx, dir, note_number, numbers);
    return numbers->first != UINT64_MAX;
}

/* --- an attempt ------------------------------------------------------------------------------- */

static void add_without_marks(struct st_buf *out, struct st_str text)
{
    size_t start = out->n;
    st_buf_add_str(out, text);
    for (size_t i = start; i < out->n; i++)
        if ((unsigned char)out->p[i] >= ATTEMPT_MARK)
            out->p[i] = '?';
}

/* A job that has lost its claim may still begin one too, so the directory decides who gets a number. */
static uint64_t take_number(const char *task_dir)
{
    const struct st_env *env = st_env_posix();
    struct attempt_numbers taken = {.below = UINT32_MAX};
    (void)attempt_numbers_find(task_dir, &taken);

    for (uint64_t number = taken.last + 1;; number++) {
        struct st_pathname dir = st_path_in(task_dir, "%" PRIu64, number);
        if (!st_directory_make_above(dir.text, 0777))
            return 0;

        int made = env->mkdir(env->ctx, dir.text);
        if (made != -EEXIST)
            return made == 0 ? number : 0;
    }
}

struct attempt_place attempt_begin(strata *s, const char *task, int *running_fd)
{
    struct attempt_place at = attempt_place_of(s, task, 0);
    attempts_prune(at.state_dir, out_now_ms(), ATTEMPTS_SIZE_MAX);
    at.number = take_number(st_path_in(at.state_dir, "attempts/%s", task).text);

    *running_fd = -1;
    struct st_pathname running = attempt_running_path(&at);
    if (at.number != 0 && st_directory_make_above(running.text, 0777))
        *running_fd = st_file_lock(running.text);
    return at;
}

void attempt_set(const struct attempt_place *at, const char *name, struct st_str value)
{
    if (at->number == 0)
        return;

    ST_AUTO(st_buf_release) struct st_buf field = st_buf_new();
    st_buf_printf(&field, "%c%s ", ATTEMPT_MARK, name);
    add_without_marks(&field, value);
    if (!field.failed)
        (void)st_file_write(attempt_path(at, "about").text, ST_FILE_APPEND, st_buf_str(&field));
}

void attempt_set_landing(const struct attempt_place *at, const char *outcome, const char *reason,
                         bool counts)
{
    if (!counts)
        attempt_set(at, "free", ST_STR("yes"));
    attempt_set(at, "landing_reason", (struct st_str){reason, strcspn(reason, "\n")});
    attempt_set(at, "landing", st_str_of(outcome));
}

void attempt_set_doing(int running_fd, const char doing[ATTEMPT_DOING_SIZE])
{
    if (running_fd >= 0)
        (void)st_write_all(st_env_posix(), running_fd, doing, ATTEMPT_DOING_SIZE, 0);
}

void attempt_end(const struct attempt_place *at, int *running_fd)
{
    if (*running_fd >= 0)
        (void)st_file_remove(attempt_running_path(at).text);
    st_fd_close(running_fd);
}

/* --- streams ---------------------------------------------------------------------------------- */

static struct st_pathname part_path(const struct attempt_stream *stream, uint64_t part)
{
    return st_path_in(attempt_path(&stream->place, stream->name).text, "%" PRIu64, part);
}

struct attempt_stream attempt_stream_open(const struct attempt_place *at, const char *name,
                                          uint64_t first_part)
{
    struct attempt_stream stream = {.place = *at,
                                    .name = name,
                                    .first_part = first_part,
                                    .part = first_part,
                                    .kind = STEP_KINDS,
                                    .waiting = st_buf_new()};
    if (at->number == 0)
        return stream;

    struct st_pathname dir = attempt_path(at, name);
    struct attempt_numbers parts = {.from = first_part, .below = first_part + ATTEMPT_CHECK_PART};
    (void)st_directory_make(dir.text, 0777);
    if (attempt_numbers_find(dir.text, &parts)) {
        stream.part = parts.last;
        stream.part_size = st_file_stamp_follow(part_path(&stream, parts.last).text).size;
    }
    return stream;
}

void attempt_stream_write(struct attempt_stream *stream)
{
    struct st_str text = st_buf_str(&stream->waiting);
    bool is_wanted = stream->place.number != 0 && text.n > 0 && !stream->waiting.failed;
    if (is_wanted && !st_file_write(part_path(stream, stream->part).text, ST_FILE_APPEND, text))
        stream->kind = STEP_KINDS; /* its mark may be lost */

    stream->part_size += text.n;
    st_buf_reset(&stream->waiting);
}

void attempt_stream_begin_step(struct attempt_stream *stream, enum step_kind kind)
{
    st_buf_add_char(&stream->waiting, (char)(ATTEMPT_MARK + kind));
    stream->kind = kind;
}

static void begin_part(struct attempt_stream *stream)
{
    attempt_stream_write(stream);
    if (stream->place.number != 0 && stream->part > stream->first_part + 1)
        (void)st_file_remove(part_path(stream, stream->part - 1).text);

    stream->part++;
    stream->part_size = 0;
    stream->kind = STEP_KINDS;
}

/* A redaction cannot find a value that lies in two parts. So a part ends with a line if it can. */
static struct st_str take_piece(struct st_str *text, size_t room)
{
    if (text->n <= room)
        return st_take_front(text, text->n);

    size_t size = room;
    while (size > 0 && text->p[size - 1] != '\n')
        size--;
    if (size == 0 && room >= ATTEMPT_PART_SIZE / 2)
        size = MAX(st_text_cut(*text, room).n, room - 3);
    return st_take_front(text, size);
}

void attempt_stream_add(struct attempt_stream *stream, enum step_kind kind, struct st_str text)
{
    while (text.n > 0) {
        if (stream->kind != kind)
            attempt_stream_begin_step(stream, kind);

        uint64_t used = MIN(stream->part_size + stream->waiting.n, ATTEMPT_PART_SIZE);
        add_without_marks(&stream->waiting, take_piece(&text, ATTEMPT_PART_SIZE - used));
        if (text.n > 0)
            begin_part(stream);
    }
}

void attempt_stream_close(struct attempt_stream *stream)
{
    attempt_stream_write(stream);
    st_buf_release(&stream->waiting);
}
