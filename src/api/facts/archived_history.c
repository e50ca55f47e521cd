/* archived_history.c - see archived_history.h. */
#include "api/facts/archived_history.h"

#include "base/pure/date.h"
#include "engine/store/archive/past_events.h"

#include <inttypes.h>
#include <stdio.h>

static enum st_code passed_on(strata *s, enum st_code code)
{
    if (code != ST_OK && code != ST_NOT_FOUND)
        st_index_set_fault(s->index, &s->log.fault);
    return code;
}

struct moment {
    char text[64];
};

static struct moment moment_of(uint64_t ms)
{
    struct moment m = {"its beginning"};
    struct st_date d = st_date_of((int64_t)(ms / 86400000));
    int second = (int)(ms / 1000 % 86400);
    if (ms > 0)
        snprintf(m.text, sizeof m.text, "%04d-%02d-%02dT%02d:%02d:%02dZ", (int)d.year, (int)d.month,
                 (int)d.day, second / 3600, second / 60 % 60, second % 60);
    return m;
}

static void tell_gap(strata *s, struct st_event_range gap)
{
    char text[sizeof s->notices[0]];
    snprintf(text, sizeof text,
             "the history has a gap from %.24s to %.24s (cursors %" PRIu64 " to %" PRIu64
             "): no archive here has those writes; see `strata archive list`",
             moment_of(gap.first_ms).text, moment_of(gap.last_ms).text, gap.first, gap.last);
    for (size_t i = s->notice_next; i < s->notice_count; i++)
        if (strcmp(s->notices[i], text) == 0)
            return;
    st_lib_notice(s, "%s", text);
}

static struct st_past_op op_of(const struct st_past_event *e)
{
    return (struct st_past_op){
        .cursor = e->cursor,
        .entry = {.previous = !e->first, .writer = e->record.dot.writer, .op = e->op},
        .record = e->record};
}

enum st_code st_archived_begin(strata *s)
{
    return passed_on(s, st_past_open(&s->past, &s->log, st_index_base(s->index)));
}

enum st_code st_archived_next(strata *s, uint64_t *cursor, struct st_past_op *out)
{
    struct st_event_range gap;
    struct st_past_event e = {0};
    if (st_past_gap(s->past, *cursor, &gap) && gap.first <= *cursor + 1) {
        tell_gap(s, gap);
        *cursor = gap.last;
        return ST_NOT_FOUND;
    }
    enum st_code code = st_past_event(s->past, *cursor + 1, &e);
    *out = op_of(&e);
    return passed_on(s, code);
}

enum st_code st_archived_before(strata *s, struct st_str entity, struct st_str attribute,
                                uint64_t as_of_ms, struct st_past_op *past)
{
    uint64_t from = past->cursor > 0 ? past->cursor : INT64_MAX;
    struct st_past_event e = {.cursor = from};
    enum st_code code = st_past_before(s->past, entity, attribute, &e);
    struct st_event_range gap = {.last = code == ST_OK ? e.cursor : 0};
    while (st_past_gap(s->past, gap.last, &gap) && gap.first < from)
        if (gap.first_ms < as_of_ms)
            tell_gap(s, gap);
    *past = op_of(&e);
    return passed_on(s, code);
}
