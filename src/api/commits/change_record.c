/* change_record.c - see change_record.h. */
#include "api/commits/change_record.h"

#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>

/* Of a count, which must be exact as a number of JSON. */
#define DIGITS_MAX 15

bool st_take_id(struct st_str *text, char separator, char out[ST_OBJECT_ID_SIZE])
{
    struct st_str word = st_take_until(text, separator);
    (void)snprintf(out, ST_OBJECT_ID_SIZE, "%.*s", (int)word.n, word.n > 0 ? word.p : "");
    if (word.n >= ST_OBJECT_ID_SIZE || !st_object_id_valid(out))
        out[0] = '\0';
    return out[0] != '\0';
}

void st_bases_read(struct st_str value, struct st_bases *out)
{
    *out = (struct st_bases){0};
    st_take_id(&value, ' ', out->fork);

    while (value.n > 0) {
        struct st_str word = st_take_until(&value, ' ');
        strata_span span = {0};
        if (!st_take_id(&word, '.', span.from))
            continue;

        bool is_part = st_take_text(&word, ".");
        if (!is_part && out->left_out_count < ST_GIT_LEFT_OUT_MAX)
            memcpy(out->left_out[out->left_out_count++], span.from, sizeof span.from);
        if (is_part && st_take_id(&word, ' ', span.to) && out->part_count < ST_CHANGE_PARTS_MAX)
            out->parts[out->part_count++] = span;
    }
}

void st_bases_write(const struct st_bases *bases, char out[ST_BASES_SIZE])
{
    size_t size = (size_t)snprintf(out, ST_BASES_SIZE, "%s", bases->fork);
    for (size_t i = 0; i < bases->left_out_count; i++)
        size += (size_t)snprintf(out + size, ST_BASES_SIZE - size, "%s%s", size > 0 ? " " : "",
                                 bases->left_out[i]);
    for (size_t i = 0; i < bases->part_count; i++)
        size += (size_t)snprintf(out + size, ST_BASES_SIZE - size, " %s..%s", bases->parts[i].from,
                                 bases->parts[i].to);
}

struct st_land_step st_land_step_read(struct st_str value)
{
    struct st_land_step step = {0};
    st_take_id(&value, ' ', step.move.from);
    st_take_id(&value, ' ', step.move.to);
    st_take_id(&value, ' ', step.commit);
    return step;
}

void st_land_step_write(const char *base, const char *result, const char *commit,
                        char out[ST_STEP_SIZE])
{
    (void)snprintf(out, ST_STEP_SIZE, "%s %s %s", base, result, commit);
}

static uint64_t take_count(struct st_str *line)
{
    struct st_str word = st_take_until(line, ' ');
    uint64_t count = 0;
    for (size_t i = 0; i < word.n && i < DIGITS_MAX && word.p[i] >= '0' && word.p[i] <= '9'; i++)
        count = count * 10 + (uint64_t)(word.p[i] - '0');
    return count;
}

strata_span st_spans_take(struct st_str *value)
{
    struct st_str line = st_take_until(value, '\n');
    strata_span span = {0};
    st_take_id(&line, ' ', span.from);
    st_take_id(&line, ' ', span.to);
    span.files = take_count(&line);
    span.added = take_count(&line);
    span.removed = take_count(&line);
    return span;
}

void st_spans_write(const strata_range *range, struct st_buf *out)
{
    for (size_t i = 0; i < range->span_count; i++) {
        const strata_span *span = &range->spans[i];
        st_buf_printf(out, "%s%s %s %" PRIu64 " %" PRIu64 " %" PRIu64, i > 0 ? "\n" : "",
                      span->from, span->to, span->files, span->added, span->removed);
    }
}
