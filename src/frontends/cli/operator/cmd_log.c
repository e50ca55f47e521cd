/*
 * cmd_log.c - log: events, one line each; but what one command wrote of one task is one
 * line (task_events.h). --limit counts what is shown: lines, with --json events.
 *
 * The log reads forward from a cursor only. Its last N lines are found by reading from ever
 * further before the end until N are there. A last pass prints them.
 */
#include "actions/output/event_text.h"
#include "actions/output/task_events.h"
#include "actions/output/timeline_bookkeeping.h"
#include "api/internal/file_history.h"
#include "api/internal/front_sharing.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/cli/operator/cli_operator.h"

#include <inttypes.h>
#include <string.h>

static const struct cli_option opt_ops = {
    "--ops", 0, NULL, "show the ledger: each request with its agent, time, evidence and result", 0};

/* --- one event for people --------------------------------------------------------------------- */

/* "120 2026-11-23T22:51:32Z ann on laptop: " */
static void put_origin(const strata_event *e, const char *agent, const char *replica)
{
    cli_put("%" PRIu64 " %.19sZ %s: ", e->cursor, say_stamp(e->time_ms).text,
            out_author_on(agent[0] != '\0' ? agent : "unnamed", replica).text);
}

/* --- log -------------------------------------------------------------------------------------- */

struct log {
    struct cli *c;
    size_t events, count;  /* visited so far; the entries that they make */
    size_t skip, limit;    /* entries to pass over, and to show (0: all) */
    uint64_t shown_cursor; /* the cursor behind the last entry */
    bool more;
    struct task_events task;
};

/* Counts an entry. Returns whether it is shown. */
static bool next_entry(struct log *l, uint64_t cursor)
{
    l->shown_cursor = cursor;
    return l->count++ >= l->skip;
}

/* Shows what was gathered of one task. */
static void end_task(struct log *l)
{
    if (l->task.text.n > 0 && next_entry(l, l->task.last.cursor)) {
        put_origin(&l->task.last, l->task.agent, l->task.replica);
        (void)printf("%s %.*s\n", l->task.entity, (int)l->task.text.n, l->task.text.p);
    }
    task_events_end(&l->task);
}

static int visit_json(struct log *l, const strata_event *e)
{
    if (!next_entry(l, e->cursor))
        return 0;
    if (!cli_given(l->c, &opt_follow))
        return cli_append(l->c->list, out_json_event(e));
    return cli_json_line(l->c, out_json_event(e)) == 0 ? 0 : STRATA_NO_MEMORY;
}

static bool is_bookkeeping(const strata_event *e)
{
    return e->kind == STRATA_SEEN || st_entity_is_file_data(e->entity) ||
           out_entity_is_own_data(e->entity);
}

static int visit_log(void *arg, const strata_event *e)
{
    struct log *l = arg;
    l->events++;
    if (l->c->json)
        return visit_json(l, e);
    if (!task_events_same(&l->task, e))
        end_task(l);
    if (l->limit != 0 && l->count == l->limit) {
        l->more = true;
        return 1;
    }
    if (task_events_is(e)) {
        if (!task_events_add(&l->task, e))
            return STRATA_NO_MEMORY;
    } else if (!is_bookkeeping(e) && next_entry(l, e->cursor)) {
        put_origin(e, e->agent, e->replica);
        out_put_event(stdout, e);
        (void)putchar('\n');
    }
    return ferror(stdout) ? 1 : 0;
}

/* Visits at most `events` (0: all) after a cursor. */
static int read_log(struct log *l, uint64_t after, size_t events, uint64_t *next)
{
    int code = strata_events(l->c->s, after, events, next, visit_log, l);
    end_task(l);
    return code;
}

/* Shows the last `limit` entries, and sets *next to the cursor after them. */
static int log_last(struct log *l, size_t limit, uint64_t *next)
{
    struct log counted = {0};
    uint64_t end = 0;
    int code = strata_events_end(l->c->s, &end);
    uint64_t after = *next = end;

    for (uint64_t window = limit + 1; code == STRATA_OK && after > 0 && !l->more; window *= 8) {
        after = end > window ? end - window : 0;
        counted = (struct log){.c = l->c, .skip = SIZE_MAX};
        code = read_log(&counted, after, 0, next);
        /* The first one may have begun before the window: it is not among those that are shown. */
        l->more = counted.count > limit;
    }
    l->skip = l->more ? counted.count - limit : 0;
    /* Events that arrive between the two passes belong after *next. */
    if (code == STRATA_OK && counted.events > 0)
        code = st_events_between(l->c->s, after, *next, visit_log, l);
    end_task(l);
    return code;
}

/* The first `limit` ones after a point. */
static int log_first(struct log *l, size_t limit, uint64_t after, uint64_t *next)
{
    uint64_t end = 0;
    l->limit = limit;
    int code = read_log(l, after, l->c->json ? limit : 0, next);
    while (code == STRATA_OK && l->events == 0 && *next > after) { /* it has passed a gap */
        after = *next;
        code = read_log(l, after, l->c->json ? limit : 0, next);
    }
    if (l->more)
        *next = l->shown_cursor;
    else if (code == STRATA_OK && strata_events_end(l->c->s, &end) == STRATA_OK)
        l->more = l->limit != 0 && *next < end;
    return code;
}

static int follow(struct log *l, uint64_t cursor)
{
    for (;;) {
        if (fflush(stdout) != 0 || ferror(stdout))
            return STRATA_OK; /* main() reports it */
        int code = strata_events_wait(l->c->s, cursor, 1000);
        if (code != STRATA_OK && code != STRATA_TIMEOUT)
            return code;
        code = read_log(l, cursor, 0, &cursor);
        if (code != STRATA_OK)
            return code;
        cli_notices(l->c);
    }
}

#define LAST_MAX 100000 /* the last entries are read several times */

static int finish(struct log *l, int code, uint64_t next, bool since)
{
    struct cli *c = l->c;
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return cli_fail(c, code);
    if (c->json && !cli_given(c, &opt_follow))
        return cli_pack(c, "{s:O,s:b,s:I}", "events", c->list, "more", l->more, "next",
                        (json_int_t)next);
    if (l->more && since)
        cli_note(c, "there is more; continue with: strata log --since %llu",
                 (unsigned long long)next);
    else if (l->more)
        cli_note(c, "there is more before; --limit N prints more, --limit 0 all");
    else if (l->count == 0)
        cli_note(c, since ? "nothing since then" : "nothing was written yet");
    if (l->count > 0 && !since && cli_stdout_is_terminal())
        cli_note(c, "these are the stored records; for a timeline: strata log --hide-internal");
    return 0;
}

static int cmd_log(struct cli *c)
{
    if (cli_given(c, &opt_log_patch))
        return cli_given(c, &opt_ops) ? cli_usage(c, "give either --ops or --patch")
                                      : cli_log_patches(c);
    if (cli_wants_timeline(c))
        return cli_given(c, &opt_ops) ? cli_usage(c, "--ops has no filters; try --kind operation")
                                      : cli_timeline(c);
    struct log l = {.c = c};
    bool since = cli_given(c, &opt_since_cursor), follows = cli_given(c, &opt_follow);
    uint64_t after = cli_number(c, "--since", cli_value(c, &opt_since_cursor), INT64_MAX);

    if (!since && c->limit > LAST_MAX)
        cli_refuse(c, STRATA_LIMIT,
                   "use --limit 0 to print all, or --since to continue from a point",
                   "--limit is over %d", LAST_MAX);
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_ops))
        return follows ? cli_usage(c, "--ops has no --follow")
                       : cli_log_ops(c, c->limit, since, after);
    uint64_t next = after;
    int code = since || c->limit == 0 ? log_first(&l, follows ? 0 : c->limit, after, &next)
                                      : log_last(&l, c->limit, &next);
    if (follows && code == STRATA_OK)
        code = follow(&l, next);
    return finish(&l, code, next, since);
}

/* clang-format off */
const struct cli_command cli_log_commands[] = {
    {"log", "[FILE]", 0, 1,
     {&opt_limit, &opt_follow, &opt_timeline, &opt_log_by, &opt_log_task, &opt_log_file, &opt_log_patch,
      &opt_log_key, &opt_log_kind, &opt_log_hide_internal, &opt_since_cursor, &opt_log_until, &opt_log_before, &opt_ops},
     "list what happened; with --all, everything in one timeline",
     "--all prints tasks, messages, facts, files, claims, locks, reservations and operations in "
     "one list, in local time. Each filter selects from that list, and FILE is short for --file FILE. "
     "Strata's own bookkeeping appears only with --all, --kind or --json.\n\n"
     "Otherwise, it prints the last events in the order of their arrival on this replica. With "
     "--since NUMBER, it prints the first events after that point, so that a program can "
     "continue where it stopped. One command's changes to a task form one line, which counts "
     "once for --limit. With --json, each change counts. --follow --json prints one JSON object "
     "per line.\n\n"
     "--ops prints the ledger: the agents' requests, in the order that decides between them. `op "
     "show`, `lock list` and `show` print the current state.",
     {{"strata log --all", "the last 50 things that happened"},
      {"strata log --by bob --since 1h", "what bob did in the last hour"},
      {"strata log -p plan.md", "the versions of a shared file, as diffs"},
      {"strata log --follow --json", "a stream for programs"},
      {"strata log --ops", "requests for operations, locks and claims"}},
     cmd_log, CLI_READS | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
