/* occurrence.c - see occurrence.h. */
#include "engine/causal/occurrence.h"

#include "base/pure/date.h"
#include "base/pure/time_zone.h"

#define TAIL_SIZE_MAX (ST_SUFFIX_SIZE_MAX - ST_OCCURRENCE_TIME_SIZE - 1)

/* --- times ------------------------------------------------------------------------------------ */

static void put_digits(char *out, size_t count, int64_t number)
{
    for (size_t i = count; i > 0; i--, number /= 10)
        out[i - 1] = (char)('0' + number % 10);
}

static void put_time(char out[ST_OCCURRENCE_TIME_SIZE], int64_t time_s)
{
    struct st_date date = st_date_of(time_s / ST_DAY_S);
    int64_t clock_s = time_s % ST_DAY_S;
    put_digits(out, 8, (date.year * 100 + date.month) * 100 + date.day);
    out[8] = 'T';
    put_digits(out + 9, 6, (clock_s / 3600 * 100 + clock_s / 60 % 60) * 100 + clock_s % 60);
    out[15] = 'Z';
}

static bool take_time(struct st_str *s, int64_t *time_s)
{
    if (s->n < ST_OCCURRENCE_TIME_SIZE)
        return false;

    struct st_str text = st_take_front(s, ST_OCCURRENCE_TIME_SIZE), rest = text;
    uint64_t day, clock;
    if (!st_take_digits(&rest, 99991231, &day) || day < 19700101 || !st_take_text(&rest, "T") ||
        !st_take_digits(&rest, 235959, &clock))
        return false;

    struct st_date date = {(int64_t)(day / 10000), (int64_t)(day / 100 % 100),
                           (int64_t)(day % 100)};
    *time_s = st_date_days(date) * ST_DAY_S;
    *time_s += (int64_t)(clock / 10000 * 3600 + clock / 100 % 100 * 60 + clock % 100);

    /* This refuses every other spelling, and a day such as February 30. */
    char again[ST_OCCURRENCE_TIME_SIZE];
    put_time(again, *time_s);
    return st_str_equal(text, (struct st_str){again, sizeof again});
}

/* --- names ------------------------------------------------------------------------------------ */

/* The end of a suffix tells the copies apart. So a long one loses its beginning. */
struct st_series st_series_of(struct st_task_id id)
{
    if (id.suffix.n > TAIL_SIZE_MAX)
        st_take_front(&id.suffix, id.suffix.n - TAIL_SIZE_MAX);
    return (struct st_series){id.number, id.suffix};
}

bool st_occurrence_parse(struct st_task_id id, struct st_series *series, int64_t *time_s)
{
    if (!take_time(&id.suffix, time_s))
        return false;

    bool has_tail = st_take_text(&id.suffix, ".");
    *series = (struct st_series){id.number, id.suffix};
    return has_tail == (id.suffix.n > 0);
}

struct st_task_id st_occurrence_id(struct st_series series, int64_t time_s,
                                   char room[ST_SUFFIX_SIZE_MAX])
{
    ST_ASSERT(series.tail.n <= TAIL_SIZE_MAX);
    size_t size = ST_OCCURRENCE_TIME_SIZE;
    put_time(room, time_s);
    if (series.tail.n > 0) {
        room[size++] = '.';
        memcpy(room + size, series.tail.p, series.tail.n);
    }
    return (struct st_task_id){series.number, {room, size + series.tail.n}};
}

/* --- skips ------------------------------------------------------------------------------------ */

static void add_time(struct st_buf *out, int64_t time_s)
{
    char text[ST_OCCURRENCE_TIME_SIZE];
    put_time(text, time_s);
    st_buf_add(out, text, sizeof text);
    st_buf_add_char(out, ' ');
}

static void add_count(struct st_buf *out, uint64_t count)
{
    st_buf_add_u64(out, count);
    st_buf_add_char(out, ' ');
}

void st_skips_encode(struct st_buf *out, const struct st_skips *skips)
{
    add_time(out, skips->last_s);
    add_time(out, skips->first_s);
    add_count(out, skips->count);
    add_count(out, skips->in_a_row);
    add_time(out, skips->row_began_s);
    st_buf_add_str(out, skips->reason);
}

bool st_skips_decode(struct st_str text, struct st_skips *out)
{
    bool valid = take_time(&text, &out->last_s) && st_take_text(&text, " ") &&
                 take_time(&text, &out->first_s) && st_take_text(&text, " ") &&
                 st_take_digits(&text, ST_NUMBER_MAX, &out->count) && st_take_text(&text, " ") &&
                 st_take_digits(&text, ST_NUMBER_MAX, &out->in_a_row) && st_take_text(&text, " ") &&
                 take_time(&text, &out->row_began_s) && st_take_text(&text, " ");
    out->reason = text;
    return valid;
}
