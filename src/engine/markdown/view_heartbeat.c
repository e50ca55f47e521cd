/*
 * view_heartbeat.c - the board: one line per agent with its status and since when.
 *
 *   - [agent:ann] reviewing #12 (since 2026-11-24T00:21Z)
 *   - [agent:bob] building (since 2026-11-24T00:02Z, gone since 2026-11-24T00:40Z)
 *
 * Times are absolute, so that the file changes only when a status does, or when an agent that said
 * nothing for an hour counts as gone. The agent's name is the id. A new line may be written as
 * `- bob: building`. A changed text is a new status of that agent, a removed line an empty status;
 * agents with an empty status are not listed.
 */
#include "engine/markdown/view_reading.h"

#include "base/pure/date.h"
#include "engine/store/log/heartbeat_slots.h"

#include <stdio.h>
#include <stdlib.h>

struct board_row {
    char agent[ST_AGENT_SIZE_MAX + 1];
    char status[ST_STATUS_SIZE_MAX + 1];
    struct st_dot dot;
    uint64_t status_ms, beat_ms;
    bool has_status; /* the agent has had a status */
};

struct board {
    struct board_row *rows;
    size_t count, cap;
    uint64_t now_ms;
    bool failed;
};

static struct board_row *row_find(const struct board *b, struct st_str agent)
{
    for (size_t i = 0; i < b->count; i++)
        if (st_str_equal(agent, st_str_of(b->rows[i].agent)))
            return &b->rows[i];
    return NULL;
}

/* The row of the agent, made if need be. NULL: out of memory. */
static struct board_row *row_of(struct board *b, struct st_str agent)
{
    struct board_row *found = row_find(b, agent);
    if (found != NULL)
        return found;
    if (!st_grow(&b->rows, &b->cap, b->count + 1, sizeof *b->rows)) {
        b->failed = true;
        return NULL;
    }
    struct board_row *row = &b->rows[b->count++];
    memset(row, 0, sizeof *row);
    memcpy(row->agent, agent.p, agent.n);
    return row;
}

static enum st_code add_status(void *arg, struct st_str key, struct st_str value)
{
    struct st_status_row status;
    enum st_code code = st_status_decode(key, value, &status);
    if (code != ST_OK)
        return code;
    if (st_agent_check(status.agent) != ST_OK)
        return ST_OK; /* a status without an agent has no line */
    struct board_row *row = row_of(arg, status.agent);
    if (row == NULL)
        return ST_NO_MEMORY;
    memcpy(row->status, status.status.p, status.status.n);
    row->status[status.status.n] = '\0';
    row->dot = status.dot;
    row->status_ms = row->beat_ms = status.time.ms;
    row->has_status = true;
    return ST_OK;
}

static void add_slot(void *arg, const struct st_slot *slot)
{
    struct board *b = arg;
    struct board_row *row = row_of(b, st_str_of(slot->agent));
    if (row != NULL &&
        (row->beat_ms == 0 || st_time_is_later(slot->time_ms, row->beat_ms, b->now_ms)))
        row->beat_ms = slot->time_ms;
}

static int compare_rows(const void *a, const void *b)
{
    return strcmp(((const struct board_row *)a)->agent, ((const struct board_row *)b)->agent);
}

static enum st_code board_read(const struct st_view_source *src, struct board *b)
{
    struct st_fault fault;
    *b = (struct board){.now_ms = src->now_ms};
    enum st_code code = src->kv->scan(src->kv->ctx, ST_STR("b"), ST_STR(""), add_status, b);
    if (code == ST_OK)
        code = st_heartbeat_each(src->env, src->state_dir, add_slot, b, &fault);
    if (code == ST_OK && b->failed)
        code = ST_NO_MEMORY;
    if (b->count > 1)
        qsort(b->rows, b->count, sizeof *b->rows, compare_rows);
    return code;
}

/* --- rendering -------------------------------------------------------------------------------- */

#define MINUTE_SIZE 48

/* "2026-11-24T00:21Z": to the minute, UTC. */
static const char *minute_of(uint64_t ms, char text[MINUTE_SIZE])
{
    struct st_date d = st_date_of((int64_t)(ms / 86400000));
    unsigned minute = (unsigned)(ms / 60000 % 1440);
    snprintf(text, MINUTE_SIZE, "%04u-%02u-%02uT%02u:%02uZ", (unsigned)(d.year % 10000),
             (unsigned)d.month, (unsigned)d.day, minute / 60, minute % 60);
    return text;
}

static void render_row(const struct board_row *row, uint64_t now_ms, struct st_rendering *out)
{
    struct st_buf *t = &out->text;
    bool gone = row->beat_ms + ST_SILENT_MS < now_ms;
    char time[MINUTE_SIZE];
    st_buf_printf(t, "- [agent:%s]", row->agent);
    if (row->has_status) {
        st_buf_printf(t, " %s (since %s", row->status, minute_of(row->status_ms, time));
        st_rendering_add_dot(out, row->dot);
    }
    if (gone)
        st_buf_printf(t, "%sgone since %s", row->has_status ? ", " : " (",
                      minute_of(row->beat_ms, time));
    if (row->has_status || gone)
        st_buf_add_char(t, ')');
    st_rendering_end_line(out);
}

static enum st_code render(const struct st_view_source *src, struct st_rendering *out)
{
    struct board b;
    enum st_code code = board_read(src, &b);
    for (size_t i = 0; code == ST_OK && i < b.count; i++)
        if (!b.rows[i].has_status || b.rows[i].status[0] != '\0')
            render_row(&b.rows[i], src->now_ms, out);
    free(b.rows);
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

/* --- lines ------------------------------------------------------------------------------------ */

/* Strips a suffix such as " (since 2026-11-24T00:21Z)", which is not part of the status. */
static struct st_str without_times(struct st_str s)
{
    if (s.n == 0 || s.p[s.n - 1] != ')')
        return s;
    size_t open = s.n;
    while (open > 0 && s.p[open - 1] != '(')
        open--;
    struct st_str inside = {s.p + open, s.n - open};
    bool ours =
        open > 0 && (st_text_starts(inside, "since 2") || st_text_starts(inside, "gone since 2"));
    return ours ? st_line_trim((struct st_str){s.p, open - 1}) : s;
}

enum st_line_class st_board_line_parse(struct st_str line, struct st_str *agent,
                                       struct st_str *status)
{
    if (!st_md_take_marker(&line))
        return ST_LINE_OTHER;
    bool tagged = st_take_text(&line, "[agent:");
    struct st_str rest = line;
    *agent = st_take_until(&rest, tagged ? ']' : ':');
    *status = without_times(st_line_trim(rest));
    if (agent->n == line.n || st_agent_check(*agent) != ST_OK)
        return ST_LINE_OTHER;
    return tagged ? ST_LINE_ITEM : ST_LINE_NEW;
}

static bool identify(struct st_str line, struct st_str *id)
{
    struct st_str status;
    return st_board_line_parse(line, id, &status) == ST_LINE_ITEM;
}

static enum st_line_class classify(struct st_str line)
{
    struct st_str agent, status;
    enum st_line_class class = st_board_line_parse(line, &agent, &status);
    return class != ST_LINE_OTHER && st_status_check(status) == ST_OK ? class : ST_LINE_OTHER;
}

/* --- edits ------------------------------------------------------------------------------------ */

static bool add_beat(struct st_file_ops *out, struct st_str agent, struct st_str status)
{
    struct st_op op = {.kind = ST_OP_BEAT, .value = status};
    return st_file_ops_add(out, agent, &op, NULL, 0);
}

enum st_code st_board_set(const struct st_view_source *src, struct st_str agent,
                          struct st_str status, bool only_first, struct st_file_ops *out)
{
    struct board b;
    enum st_code code = board_read(src, &b);
    const struct board_row *now = row_find(&b, agent);
    bool has_status = now != NULL && now->has_status;
    bool stays = has_status && (only_first || st_str_equal(status, st_str_of(now->status)));
    if (code == ST_OK && !stays && !add_beat(out, agent, status))
        code = ST_NO_MEMORY;
    free(b.rows);
    return code;
}

/* If the agent set a status after the rendering, that status stays. The edit is recorded for the
 * history, and then the newer status is recorded again. */
static enum st_code apply_one(const struct board *b, const struct st_edit *e,
                              struct st_file_ops *out)
{
    struct st_str agent, was = {0}, status = ST_STR("");
    bool had = st_board_line_parse(e->before, &agent, &was) != ST_LINE_OTHER;
    bool has = st_board_line_parse(e->after, &agent, &status) != ST_LINE_OTHER;
    if (e->kind == ST_EDIT_KEPT || (!had && !has))
        return ST_OK;
    const struct board_row *now = row_find(b, agent);
    struct st_str current = st_str_of(now != NULL ? now->status : "");
    if (now != NULL && now->has_status && st_str_equal(current, status))
        return ST_OK;
    bool newer = false;
    newer = now != NULL && now->has_status &&
            (e->dot_count == 0 || st_dot_compare(now->dot, e->dots[0]) != 0);
    if (had && st_str_equal(was, current))
        newer = false; /* the same words again */
    if (!add_beat(out, agent, status) || (newer && !add_beat(out, agent, current)))
        return ST_NO_MEMORY;
    return ST_OK;
}

static enum st_code apply(const struct st_view_source *src, const struct st_edits *edits,
                          struct st_file_ops *out)
{
    struct board b;
    enum st_code code = board_read(src, &b);
    for (size_t i = 0; code == ST_OK && i < edits->count; i++)
        code = apply_one(&b, &edits->list[i], out);
    free(b.rows);
    return code;
}

/* The state keeps only an agent's last status. Any older status counts as known. */
static enum st_code knows(const struct st_view_source *src, struct st_str line,
                          struct st_str before, bool *known)
{
    (void)before;
    struct board b;
    struct st_str agent, status;
    *known = false;
    if (st_board_line_parse(line, &agent, &status) == ST_LINE_OTHER)
        return ST_OK;
    enum st_code code = board_read(src, &b);
    const struct board_row *row = code == ST_OK ? row_find(&b, agent) : NULL;
    const char *since = memmem(line.p, line.n, "(since ", 7);
    if (row != NULL && since == NULL) {
        *known = true; /* a sign of life */
    } else if (row != NULL && row->has_status) {
        char time[MINUTE_SIZE];
        struct st_str now = st_str_of(minute_of(row->status_ms, time));
        size_t left = (size_t)(line.p + line.n - since) - 7;
        int order = memcmp(now.p, since + 7, left < now.n ? left : now.n);
        *known = order > 0 || (order == 0 && st_str_equal(status, st_str_of(row->status)));
    }
    free(b.rows);
    return code;
}

static bool shows(const struct st_op *op)
{
    return op->kind == ST_OP_BEAT;
}

const struct st_view st_view_heartbeat = {
    .name = "heartbeat",
    .file = "HEARTBEAT.md",
    .names_are_ids = true,
    .shows_board = true,
    .things = {"status", "statuses"},
    .syntax = &st_board_syntax,
    .render = render,
    .shows = shows,
    .identify = identify,
    .classify = classify,
    .apply = apply,
    .knows = knows,
};
