/*
 * cmd_log.c - log and history: events, one line each; but what one command wrote of one task is one
 * line (task_events.h). --limit counts what is shown: lines, with --json events.
 *
 * The log reads forward from a cursor only. Its last N lines are found by reading from ever
 * further before the end until N are there; N are kept in a ring.
 */
#include "cli/ledger/cli_ledger.h"
#include "cli/tasks/task_events.h"

#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_follow = {"--follow", 'f', NULL,
                                             "keep printing events as they arrive", 0};
static const struct cli_option opt_since_cursor = {
    "--since", 0, "CURSOR", "only events after this number, from the first column of `strata log`",
    0};
static const struct cli_option opt_ops = {
    "--ops", 0, NULL, "show the ledger: each request with its agent, time, evidence and result", 0};

#define EVENT_VALUE_MAX 200

/* --- one event for people --------------------------------------------------------------------- */

static void put_fact(FILE *out, const strata_event *e)
{
    out_put_name(out, e->entity);
    (void)fputc(' ', out);
    out_put_name(out, e->attribute);
    const char *verb = e->kind == STRATA_SET     ? " = "
                       : e->kind == STRATA_UNSET ? " unset"
                       : e->kind == STRATA_ADD   ? " has "
                                                 : " no longer has ";
    (void)fputs(verb, out);
    if (e->kind == STRATA_UNSET)
        return;
    if (e->link)
        (void)fputs("-> ", out);
    out_put_text(out, e->value, e->value_size, EVENT_VALUE_MAX);
}

/* "MEMORY.md: +- the port is 9090" */
static void put_edit(FILE *out, const strata_event *e)
{
    const char *colon = strchr(e->entity, ':');
    out_put_name(out, colon != NULL ? colon + 1 : e->entity);
    (void)fputs(": ", out);
    out_put_text(out, e->changes, e->changes_size, EVENT_VALUE_MAX);
}

static void put_event(FILE *out, const strata_event *e)
{
    if (e->changes != NULL) {
        put_edit(out, e);
        return;
    }
    switch (e->kind) {
    case STRATA_SET:
    case STRATA_UNSET:
    case STRATA_ADD:
    case STRATA_REMOVE:
        put_fact(out, e);
        break;
    case STRATA_COUNT:
        (void)fputs("count ", out);
        out_put_name(out, e->entity);
        (void)fprintf(out, " %+lld", (long long)e->delta);
        break;
    case STRATA_BEAT:
        (void)fputs("status: ", out);
        out_put_text(out, e->value, e->value_size, EVENT_VALUE_MAX);
        break;
    case STRATA_SEEN:
        (void)fputs("received records of another copy", out);
        break;
    case STRATA_ACK:
        (void)fputs("an overwritten value was marked as seen", out);
        break;
    default:
        (void)fputs("of a newer version: ", out);
        out_put_text(out, e->value, e->value_size, EVENT_VALUE_MAX);
    }
}

/* "120 2026-11-23T22:51:32Z ann on laptop: " */
static void put_origin(FILE *out, const strata_event *e, const char *agent, const char *replica)
{
    char stamp[OUT_STAMP_SIZE];
    out_stamp(e->time_ms, stamp);
    (void)fprintf(out, "%llu %.19sZ %s on ", (unsigned long long)e->cursor, stamp,
                  agent[0] != '\0' ? agent : "unnamed");
    out_put_text(out, replica, strlen(replica), 0);
    (void)fputs(": ", out);
}

/* --- history ---------------------------------------------------------------------------------- */

static int visit_history(void *arg, const strata_event *e)
{
    struct cli *c = arg;
    if (!cli_list_next(c))
        return 1;
    if (c->json) {
        json_t *o = out_json_event(e);
        if (o == NULL || json_object_set_new(o, "current", json_boolean(e->current)) != 0) {
            json_decref(o);
            return STRATA_NO_MEMORY;
        }
        return cli_append(c->list, o);
    }
    put_event(stdout, e);
    (void)fputs(" (", stdout);
    cli_put_origin(c, stdout, e->agent, e->replica, e->time_ms, true);
    (void)fputs(e->current ? ", current)\n" : ")\n", stdout);
    return ferror(stdout) ? 1 : 0;
}

static int cmd_history(struct cli *c)
{
    const char *attribute = c->arg_count > 1 ? c->args[1] : NULL;
    int status = cli_subject_check(c);
    if (status == 0)
        status = cli_open(c);
    if (status != 0)
        return status;
    int code = strata_history(c->s, c->args[0], attribute, cli_list_limit(c), visit_history, c);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, json_pack("{s:O,s:b}", "events", c->list, "more", c->more));
    if (c->more)
        cli_note(c, "there is more; --limit N prints more, --limit 0 all");
    else if (c->listed == 0)
        cli_note(c, "nothing was ever written there");
    return 0;
}

/* --- log -------------------------------------------------------------------------------------- */

/* What is to be shown, kept until it is known to be among the last: lines as strings, or events. */
struct ring {
    json_t *slots;
    size_t size, count; /* count: of all that went in */
};

/* Takes the entry. */
static int ring_add(struct ring *ring, json_t *entry)
{
    size_t slot = ring->count++ % ring->size;
    if (slot == json_array_size(ring->slots))
        return cli_append(ring->slots, entry);
    return json_array_set_new(ring->slots, slot, entry) == 0 ? 0 : STRATA_NO_MEMORY;
}

struct log {
    struct cli *c;
    json_t *list; /* NULL: one line for each event */
    size_t limit, count;
    uint64_t shown_cursor; /* the cursor behind what was shown last */
    bool more;
    struct ring *ring; /* NULL: shown at once */
    struct task_events task;
    char *line; /* in the making, for the ring */
    size_t line_size;
};

static FILE *line_begin(struct log *l)
{
    l->line = NULL;
    return l->ring != NULL ? open_memstream(&l->line, &l->line_size) : stdout;
}

static int line_end(struct log *l, FILE *out, uint64_t cursor)
{
    l->count++;
    l->shown_cursor = cursor;
    if (out == stdout)
        return ferror(stdout) ? 1 : 0;
    json_t *line = fclose(out) == 0 ? json_string_nocheck(l->line) : NULL;
    free(l->line);
    return ring_add(l->ring, line);
}

/* Shows what was gathered of one task. */
static int end_task(struct log *l)
{
    int code = 0;
    char *text = task_events_end(&l->task);
    if (text != NULL && text[0] != '\0') {
        FILE *out = line_begin(l);
        if (out == NULL) {
            code = STRATA_NO_MEMORY;
        } else {
            put_origin(out, &l->task.last, l->task.agent, l->task.replica);
            (void)fprintf(out, "%s %s\n", l->task.entity, text);
            code = line_end(l, out, l->task.last.cursor);
        }
    }
    free(text);
    return code;
}

static int show_json(struct log *l, json_t *o)
{
    if (l->list != NULL)
        return cli_append(l->list, o);
    return cli_json_line(l->c, o) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int visit_json(struct log *l, const strata_event *e)
{
    json_t *o = out_json_event(e);
    if (o == NULL)
        return STRATA_NO_MEMORY;
    l->count++;
    return l->ring != NULL ? ring_add(l->ring, o) : show_json(l, o);
}

static int visit_log(void *arg, const strata_event *e)
{
    struct log *l = arg;
    int code = 0;
    if (l->c->json)
        return visit_json(l, e);
    if (!task_events_same(&l->task, e))
        code = end_task(l);
    if (code == 0 && l->ring == NULL && l->limit != 0 && l->count == l->limit) {
        l->more = true;
        return 1;
    }
    if (code == 0 && task_events_is(e))
        return task_events_add(&l->task, e) ? 0 : STRATA_NO_MEMORY;
    FILE *out = code == 0 ? line_begin(l) : NULL;
    if (out == NULL)
        return code != 0 ? code : STRATA_NO_MEMORY;
    put_origin(out, e, e->agent, e->replica);
    put_event(out, e);
    (void)fputc('\n', out);
    return line_end(l, out, e->cursor);
}

/* Fills the ring with the last ones before the end, and sets *next to the cursor after them. */
static int read_last(struct log *l, uint64_t *next)
{
    uint64_t end = 0, window = l->limit;
    int code = strata_events_end(l->c->s, &end);

    *next = end;
    while (code == STRATA_OK) {
        uint64_t after = end > window ? end - window : 0;
        l->ring->count = 0;
        code = strata_events(l->c->s, after, 0, next, visit_log, l);
        if (code == STRATA_OK)
            code = end_task(l);
        /* The first one may have begun before the window: it is not among those that are shown. */
        l->more = l->ring->count > l->ring->size;
        if (code != STRATA_OK || l->more || after == 0)
            break;
        window *= 8;
    }
    return code;
}

/* The last `limit` ones. */
static int log_last(struct log *l, uint64_t *next)
{
    struct ring ring = {.slots = json_array(), .size = l->limit};
    l->ring = &ring;
    int code = read_last(l, next);
    l->ring = NULL;
    size_t have = ring.count < ring.size ? ring.count : ring.size;
    l->count = have;
    for (size_t i = 0; code == STRATA_OK && i < have; i++) {
        json_t *entry = json_array_get(ring.slots, (ring.count - have + i) % ring.size);
        if (json_is_string(entry))
            (void)fputs(json_string_value(entry), stdout);
        else
            code = show_json(l, json_incref(entry));
    }
    json_decref(ring.slots);
    return code;
}

/* The first `limit` ones after a point. */
static int log_first(struct log *l, uint64_t after, uint64_t *next)
{
    uint64_t end = 0;
    int code = strata_events(l->c->s, after, l->c->json ? l->limit : 0, next, visit_log, l);
    if (code == STRATA_OK && !l->more)
        code = end_task(l);
    if (l->more)
        *next = l->shown_cursor;
    else if (code == STRATA_OK && strata_events_end(l->c->s, &end) == STRATA_OK)
        l->more = l->limit != 0 && *next < end;
    return code;
}

static int follow(struct log *l, uint64_t cursor)
{
    for (;;) {
        (void)end_task(l);
        if (fflush(stdout) != 0 || ferror(stdout))
            return STRATA_OK; /* main() reports it */
        int code = strata_events_wait(l->c->s, cursor, 1000);
        if (code != STRATA_OK && code != STRATA_TIMEOUT)
            return code;
        code = strata_events(l->c->s, cursor, 0, &cursor, visit_log, l);
        if (code != STRATA_OK)
            return code;
        cli_notices(l->c);
    }
}

#define LAST_MAX 100000 /* lines kept in memory to find the last ones */

static int finish(struct log *l, int code, uint64_t next, bool since)
{
    struct cli *c = l->c;
    (void)end_task(l);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND) {
        json_decref(l->list);
        return cli_fail(c, code);
    }
    if (c->json && l->list != NULL)
        return cli_json(c, json_pack("{s:o,s:b,s:I}", "events", l->list, "more", l->more, "next",
                                     (json_int_t)next));
    if (l->more && since)
        cli_note(c, "there is more; continue with: strata log --since %llu",
                 (unsigned long long)next);
    else if (l->more)
        cli_note(c, "there is more before; --limit N prints more, --limit 0 all");
    else if (l->count == 0)
        cli_note(c, since ? "nothing since then" : "nothing was written yet");
    return 0;
}

static int cmd_log(struct cli *c)
{
    struct log l = {.c = c, .limit = c->limit};
    bool since = cli_given(c, &opt_since_cursor), follows = cli_given(c, &opt_follow);
    uint64_t after = 0, next = 0;
    int code, status = 0;

    if (since)
        status = cli_number(c, "--since", cli_value(c, &opt_since_cursor), INT64_MAX, &after);
    if (status == 0 && !since && l.limit > LAST_MAX)
        status = cli_error(c, STRATA_LIMIT, "--limit 0 prints all, --since goes on from a point",
                           "--limit is over %d", LAST_MAX);
    if (status == 0)
        status = cli_open(c);
    if (status == 0 && cli_given(c, &opt_ops))
        status =
            follows ? cli_usage(c, "--ops has no --follow") : cli_log_ops(c, l.limit, since, after);
    if (status != 0 || cli_given(c, &opt_ops))
        return status;
    if (c->json && !follows)
        l.list = json_array();
    next = after;
    if (follows && since)
        l.limit = 0;
    code = since || l.limit == 0 ? log_first(&l, after, &next) : log_last(&l, &next);
    l.limit = 0; /* what comes now is all shown */
    if (follows && code == STRATA_OK)
        code = follow(&l, next);
    return finish(&l, code, next, since);
}

/* clang-format off */
const struct cli_command cli_log_commands[] = {
    {"history", "ENTITY [ATTRIBUTE]", 1, 2, {&opt_limit},
     "list the writes to an entity or an attribute, newest first", NULL,
     {{"strata history api port", "one attribute"}, {"strata history api", "one entity"}},
     cmd_history, CLI_READS},
    {"log", "", 0, 0, {&opt_limit, &opt_follow, &opt_since_cursor, &opt_ops},
     "list events, in the order of their arrival on this copy",
     "Prints the last events. With --since, it prints the first events after that point, so that "
     "a program can continue where it stopped. One command's changes to a task form one line, "
     "which counts once for --limit. With --json, each change counts. --follow --json prints one "
     "JSON object per line.\n\n"
     "--ops prints the ledger: the agents' requests, in the order that decides between them. `op "
     "show`, `lock list` and `show` print the current state.",
     {{"strata log", "the last 50"},
      {"strata log --since 120", "what came after 120"},
      {"strata log --follow --json", "a stream for programs"},
      {"strata log --ops", "requests for operations, locks and claims"}},
     cmd_log, CLI_READS},
    {0},
};
/* clang-format on */
