/*
 * recurring_due.c - finding the recurring tasks that are due, without reading the others; and starting
 * one now.
 *
 * The file `schedule` in the state directory is a cache, which any process may replace or lose:
 *
 *     STAMP WRITTEN EARLIEST       the first line
 *     WAKE ENTITY                  one line for each recurring task that may need a step
 *
 * It holds while the stamp is the same, and the clock is not before WRITTEN. Until EARLIEST, a
 * command reads only the first line. The stamp includes the epoch of the log. So the file does not
 * outlast a crash that took back the records of its steps.
 */
#include "api/recurring/recurring.h"

#include "base/os/file_replace.h"

#include <inttypes.h>
#include <stdio.h>

#define CACHE_NAME      "schedule"
#define CACHE_HEAD_SIZE 64
/* Room for a million recurring tasks. */
#define CACHE_SIZE_MAX ((size_t)128 << 20)

uint64_t st_recurring_stamp(strata *s)
{
    /* Every command that reads tasks comes here, so the key is spelled out: see engine/core/state.h. */
    static const char key[] = "f" ST_SCHEDULE_ENTITY "\0changed_at\0";
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_str row;
    if (kv->get(kv->ctx, (struct st_str){key, sizeof key}, &row) != ST_OK)
        return 0;

    uint64_t stamp = st_checksum(row.p, row.n) ^ st_log_writer(&s->log).epoch;
    return stamp % ST_NUMBER_MAX + 1;
}

/* --- the cache -------------------------------------------------------------------------------- */

struct due_pass {
    strata *s;
    uint64_t stamp;
    int64_t now_s, earliest_s;
    struct st_recurring recurring;
    struct st_buf lines;
};

static bool take_number(struct st_str *text, uint64_t *number, const char *separator)
{
    return st_take_digits(text, ST_NUMBER_MAX, number) && st_take_text(text, separator);
}

/* False: the cache does not hold. */
static bool take_head(const struct due_pass *pass, struct st_str *text, int64_t *earliest_s)
{
    uint64_t stamp = 0, written = 0, earliest = 0;
    bool valid = take_number(text, &stamp, " ") && take_number(text, &written, " ") &&
                 take_number(text, &earliest, "\n");
    *earliest_s = (int64_t)earliest;
    return valid && stamp == pass->stamp && (int64_t)written <= pass->now_s;
}

static bool nothing_is_due(const struct due_pass *pass, const char *path)
{
    char head[CACHE_HEAD_SIZE];
    int size = st_read_start(pass->s->log.env, path, head, sizeof head);
    struct st_str text = {head, size > 0 ? (size_t)size : 0};
    int64_t earliest_s;
    return take_head(pass, &text, &earliest_s) && pass->now_s < earliest_s;
}

/* If this fails, the next command only has more to do. */
static void write_cache(const struct due_pass *pass, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    char head[CACHE_HEAD_SIZE];
    snprintf(head, sizeof head, "%" PRIu64 " %" PRId64 " %" PRId64 "\n", pass->stamp, pass->now_s,
             pass->earliest_s);
    st_buf_add_text(&text, head);
    st_buf_add_str(&text, st_buf_str(&pass->lines));

    struct st_fault fault;
    if (!text.failed && !pass->lines.failed)
        (void)st_file_put_shared(pass->s->log.env, path, st_buf_str(&text), false, &fault);
}

/* --- a pass over the recurring tasks ---------------------------------------------------------- */

static int visit_recurring(struct due_pass *pass, struct st_str name, int64_t wake_s)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "%.*s", (int)name.n, name.p);

    int code = STRATA_OK;
    if (wake_s <= pass->now_s)
        code = st_recurring_advance(pass->s, entity, pass->now_s, &pass->recurring, &wake_s);
    if (wake_s == ST_NEVER_S)
        return code;

    if (wake_s < pass->earliest_s)
        pass->earliest_s = wake_s;
    st_buf_add_i64(&pass->lines, wake_s);
    st_buf_add_char(&pass->lines, ' ');
    st_buf_add_text(&pass->lines, entity);
    st_buf_add_char(&pass->lines, '\n');
    return code;
}

static int visit_all(struct due_pass *pass)
{
    ST_AUTO(st_buf_release) struct st_buf recurring_tasks = st_buf_new();
    int code = st_lib_begin(pass->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(pass->s, st_recurring_list(pass->s, &recurring_tasks));

    for (struct st_str rest = st_buf_str(&recurring_tasks); rest.n > 0 && code == STRATA_OK;)
        code = visit_recurring(pass, st_take_until(&rest, '\0'), 0);
    return code;
}

static int visit_due(struct due_pass *pass, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf cache = st_buf_new();
    struct st_file_stamp unused;
    struct st_fault fault;
    if (st_file_get(path, CACHE_SIZE_MAX, &cache, &unused, &fault) != ST_OK)
        return visit_all(pass);

    struct st_str rest = st_buf_str(&cache);
    int64_t earliest_s;
    if (!take_head(pass, &rest, &earliest_s))
        return visit_all(pass);

    int code = STRATA_OK;
    while (rest.n > 0 && code == STRATA_OK) {
        uint64_t wake_s = 0;
        (void)take_number(&rest, &wake_s, " ");
        code = visit_recurring(pass, st_take_until(&rest, '\n'), (int64_t)wake_s);
    }
    return code;
}

int st_recurring_settle(strata *s, uint64_t stamp)
{
    struct due_pass pass = {
        .s = s,
        .stamp = stamp,
        .now_s = st_recurring_now(s),
        .earliest_s = ST_NEVER_S,
        .lines = st_buf_new(),
    };
    char path[ST_PATH_SIZE];
    struct st_fault fault;
    if (st_path(&fault, path, s->log.dir, CACHE_NAME, NULL) != ST_OK)
        return st_lib_fault(s, &fault);
    if (nothing_is_due(&pass, path))
        return STRATA_OK;

    int code = st_recurring_keep_late_ends(s);
    if (code == STRATA_OK)
        code = visit_due(&pass, path);
    if (code == STRATA_OK)
        write_cache(&pass, path);

    st_recurring_release(&pass.recurring);
    st_buf_release(&pass.lines);
    return code;
}

/* --- starting now ----------------------------------------------------------------------------- */

/* Within a read. */
static int read_startable(strata *s, const char *name, int64_t now_s,
                          struct st_recurring *recurring)
{
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_task_find(s, name, entity);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_recurring_read(s, entity, now_s, recurring);
    if (got == ST_NOT_FOUND) {
        st_lib_fail(s, ST_CONFLICT, "%s is not a recurring task", entity + 1);
        return st_lib_hint(s, "`strata list --recurring` lists them");
    }
    if (got == ST_OK && st_task_finished(recurring->state)) {
        st_lib_fail(s, ST_CONFLICT, "the recurring task %s has ended", entity + 1);
        return st_lib_hint_format(s, "`strata reopen %s` lets it run again", entity + 1);
    }
    return st_task_code(s, got);
}

/* A name has whole seconds. If this one has had its occurrence, the next second serves. */
static enum st_code choose_time(strata *s, const struct st_recurring *recurring, int64_t *time_s)
{
    struct st_occurrence last;
    enum st_code code = st_occurrence_last(s, recurring->series, ST_ANY_STATE, *time_s, &last);
    while (code == ST_OK && (last.time_s == *time_s || recurring->skips.last_s == *time_s)) {
        ++*time_s;
        code = st_occurrence_last(s, recurring->series, ST_ANY_STATE, *time_s, &last);
    }
    return code;
}

int strata_recurring_start(strata *s, const char *name, char id[STRATA_TASK_SIZE], bool *existed)
{
    ST_ENTER(s);
    ST_AUTO(st_recurring_release) struct st_recurring recurring = {.runs = false};
    struct st_occurrence found = {.time_s = 0};
    int code = st_task_begin(s);
    if (code != STRATA_OK)
        return code;

    int64_t time_s = st_recurring_now(s);
    code = read_startable(s, name, time_s, &recurring);
    if (code == STRATA_OK)
        code = st_task_code(s, choose_time(s, &recurring, &time_s));
    if (code == STRATA_OK)
        code = st_task_code(s, st_occurrence_next_open(s, recurring.series, time_s, &found));
    st_lib_end(s);
    if (code != STRATA_OK)
        return code;

    *existed = found.time_s != 0;
    if (!*existed) {
        st_occurrence_name(recurring.series, time_s, found.entity);
        code = st_occurrence_make(s, &recurring, time_s, true);
    }

    snprintf(id, STRATA_TASK_SIZE, "%.*s", STRATA_TASK_SIZE - 1, found.entity + 1);
    return code == STRATA_OK ? strata_flush(s) : code;
}
