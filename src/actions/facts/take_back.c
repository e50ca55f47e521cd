/* take_back.c - see take_back.h. docs/reference/json.md describes the result. */
#include "actions/facts/take_back.h"

#include "actions/output/author_filter.h"
#include "actions/output/file_changes.h"
#include "actions/output/line_diff.h"
#include "actions/output/timeline_bookkeeping.h"
#include "api/internal/front_links.h"
#include "api/internal/replica_states.h"
#include "base/os/terminal.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"

/* The diff shows what the author has done, so it leads from the remaining text to the present one. */
static json_t *file_json(const struct st_taken_item *item)
{
    json_t *lines = json_array();
    for (struct st_str rest = item->overlaps, line; st_line_next(&rest, &line);)
        lines = out_json_append(lines, out_json_text(line.p, line.n));

    ST_AUTO(st_buf_release) struct st_buf hunks = st_buf_new();
    struct out_diff_size size;
    out_need_memory(out_line_diff(item->remaining, item->present, &hunks, &size));
    return json_pack("{s:s,s:I,s:I,s:o,s:I,s:o,s:b}", "file", item->name, "added",
                     (json_int_t)size.added, "removed", (json_int_t)size.removed, "diff",
                     out_json_text(st_buf_text(&hunks), hunks.n), "overlaps",
                     (json_int_t)json_array_size(lines), "later_lines", lines, "presumed",
                     item->is_presumed);
}

static int add_item(void *result, const struct st_taken_item *item)
{
    static const char *const lists[] = {
        [ST_TAKEN_FILE] = "files", [ST_TAKEN_TASK] = "tasks", [ST_TAKEN_FACT] = "facts"};
    if (item->kind == ST_TAKEN_QUEUE_LINE) {
        out_row_add(result, "queue_lines", 1);
        return STRATA_OK;
    }
    if (item->kind == ST_TAKEN_ON_HOLD) {
        json_t *name = json_string(item->name);
        out_need_memory(json_array_append_new(json_object_get(result, "on_hold"), name) == 0);
        return STRATA_OK;
    }

    json_t *entry = item->kind == ST_TAKEN_FILE ? file_json(item)
                    : item->kind == ST_TAKEN_TASK
                        ? json_pack("{s:s,s:s,s:b}", "task", item->name, "title", item->detail,
                                    "presumed", item->is_presumed)
                        : json_pack("{s:s,s:s}", "entity", item->name, "attribute", item->detail);
    entry =
        out_json_set(entry, "change", json_string(item->change != NULL ? item->change : "kept"));
    if (item->why != NULL)
        entry = out_json_set(entry, "why", json_string(item->why));
    if (out_json_has(entry, "why", "landed"))
        out_row_add(json_object_get(result, "irreversible"), "landed", 1);
    return json_array_append_new(json_object_get(result, lists[item->kind]), entry) == 0
               ? STRATA_OK
               : STRATA_NO_MEMORY;
}

static void count_irreversible(json_t *counts, const json_t *entry)
{
    if (out_json_has(entry, "kind", "message") && out_json_has(entry, "action", "sent"))
        out_row_add(counts, "messages", 1);
    else if (out_json_has(entry, "kind", "operation") && out_json_has(entry, "action", "started") &&
             !out_entry_books_attempt(entry))
        out_row_add(counts, "keys", 1);
    else if (out_json_has(entry, "action", "counted") &&
             st_own_entity(st_str_of(out_json_get(entry, "entity"))) == NULL)
        out_row_add(counts, "counters", 1);
    else if (out_json_has(entry, "entity", ST_RULES_ENTITY) ||
             out_json_has(entry, "entity", ST_LANDING_ENTITY))
        out_row_add(counts, "rules", 1);
}

/* Another machine may have changes that it has not sent, and saves of that agent which do not name it. */
static void add_machine(strata *s, json_t *result, const struct st_replica_state *machine,
                        const char *by, const json_t *entries)
{
    bool is_selected = by != NULL && st_author_fits(by, "", NULL, machine->name),
         has_other_saves = false;
    for (size_t i = 0; by != NULL && i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        if (!out_json_has(entry, "replica", machine->name))
            continue;
        bool is_by = out_entry_is_by(s, entry, by);
        is_selected |= is_by;
        has_other_saves |= !is_by && json_object_get(entry, "change") != NULL;
    }
    if (is_selected && !machine->is_self)
        (void)json_array_append_new(json_object_get(result, "machines"),
                                    json_pack("{s:s,s:o,s:b}", "replica", machine->name, "heard",
                                              out_json_time(machine->as_of_ms), "other_saves",
                                              has_other_saves));
}

/* Refuses a wrong name, and adds what the undo leaves out. */
static int look_at_timeline(struct action_call *call, const struct st_take_back *request)
{
    json_auto_t *page = NULL;
    struct out_timeline_query query = {.since_ms = request->since_ms,
                                       .until_ms = request->until_ms};
    int code = out_timeline(call->s, &query, &page);
    const json_t *entries = json_object_get(page, "entries");
    json_auto_t *refusal =
        code == STRATA_OK ? out_author_refusal(call->s, request->by, entries) : NULL;
    if (refusal != NULL)
        return action_usage(call, "%s", json_string_value(refusal));

    for (size_t i = 0; i < json_array_size(entries); i++)
        if (out_entry_is_by(call->s, json_array_get(entries, i), request->by))
            count_irreversible(json_object_get(call->result, "irreversible"),
                               json_array_get(entries, i));

    const struct st_replica_state *machines;
    size_t count = 0;
    if (code == STRATA_OK)
        code = st_replica_states(call->s, &machines, &count);
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        add_machine(call->s, call->result, &machines[i], request->by, entries);
    return code;
}

int take_back_run(struct action_call *call, struct st_take_back *request)
{
    if (request->until_ms != 0 && request->until_ms < request->since_ms)
        return action_usage(call, "--until is before --since");

    int code = action_pack(call, "{s:b,s:[],s:[],s:[],s:i,s:{s:i,s:i,s:i,s:i,s:i},s:[],s:[]}",
                           "dry_run", request->is_dry_run, "files", "tasks", "facts", "queue_lines",
                           0, "irreversible", "messages", 0, "keys", 0, "landed", 0, "counters", 0,
                           "rules", 0, "machines", "on_hold");
    ST_AUTO(st_buf_release) struct st_buf diff = st_buf_new();
    request->diff = &diff;
    request->visit = add_item;
    request->arg = call->result;
    if (code == STRATA_OK && !request->only_queues)
        code = look_at_timeline(call, request);
    if (code == STRATA_OK)
        code = st_take_back(call->s, request);
    if (code != STRATA_OK)
        return code;

    out_need_memory(!diff.failed);
    call->result = out_json_set(call->result, "diff", out_json_text(st_buf_text(&diff), diff.n));
    call->result = out_json_set(call->result, "changed", json_boolean(request->first_ms != 0));
    if (request->first_ms != 0 && !request->only_queues)
        call->result = out_json_set(call->result, "undo_command",
                                    json_sprintf("strata revert --by %s@%s --since %s --until %s",
                                                 request->agent, st_replica_own_name(call->s),
                                                 say_stamp(request->first_ms).text,
                                                 say_stamp(request->last_ms).text));
    return call->result != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

/* --- for people ------------------------------------------------------------------------------- */

static const char *why_words(const json_t *entry)
{
    static const char *const words[][2] = {
        {"changed", " (a later change stays)"},
        {"others", " (the new file stays, with only the lines of others)"},
        {"claimed", " (it is claimed)"},
        {"landed", " (it has submitted code; see `strata undo`)"},
        {"key", " (it has used a key)"},
        {"dependents", " (other tasks need it)"},
        {"dropped", " (its earlier version was dropped)"},
        {"untracked", " (it is not tracked here)"},
    };
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (out_json_has(entry, "why", words[i][0]))
            return words[i][1];
    return json_is_true(json_object_get(entry, "presumed")) ? " (the author may be presumed)" : "";
}

static bool is_on_hold(const json_t *result, const json_t *file)
{
    const json_t *names = json_object_get(result, "on_hold");
    for (size_t i = 0; i < json_array_size(names); i++)
        if (json_equal(json_array_get(names, i), json_object_get(file, "file")))
            return true;
    return false;
}

static void put_on_hold(strata *s, FILE *f, const json_t *names)
{
    for (size_t i = 0; i < json_array_size(names); i++)
        say_line(
            f, "%-9s  %s", "on hold",
            say_name(st_path_as_seen(s, json_string_value(json_array_get(names, i))).text).text);
    if (json_array_size(names) > 0)
        say_line(f, "what is on hold stays as it is on this machine; answer `strata pending`, then "
                    "run this again");
}

static void put_files(strata *s, FILE *f, const json_t *result, bool with_diffs)
{
    const json_t *files = json_object_get(result, "files");
    for (size_t i = 0; i < json_array_size(files); i++) {
        const json_t *file = json_array_get(files, i),
                     *lines = json_object_get(file, "later_lines");
        bool stays_here = !out_json_has(file, "change", "kept") && is_on_hold(result, file);
        say_line(f, "%-9s  %s%s%s", stays_here ? "not here" : out_json_get(file, "change"),
                 say_name(st_path_as_seen(s, out_json_get(file, "file")).text).text,
                 stays_here ? " (only the shared text goes back)" : "", why_words(file));
        for (size_t k = 0; k < json_array_size(lines); k++) {
            const char *line = json_string_value(json_array_get(lines, k));
            say_line(f, "%9s  stays for a later change: %s", "",
                     line[0] != '\0' ? say_shown(line).text : "the whole file");
        }
        if (with_diffs)
            out_put_hunks(f, out_json_get(file, "diff"));
    }
}

static void put_machine(FILE *f, const json_t *machine)
{
    const char *name = out_json_get(machine, "replica");
    say_line(
        f,
        "%s was last heard from at %s; if it has unsent changes, repeat this after its next sync",
        name, st_local_time(out_json_get_ms(machine, "heard")).text);
    if (json_is_true(json_object_get(machine, "other_saves")))
        say_line(f, "%s has made other saves too; to include them: --by @%s", name, name);
}

void take_back_put_queue(FILE *f, const json_t *result)
{
    size_t i;
    json_t *one;
    json_array_foreach(json_object_get(result, "tasks"), i, one)
        say_line(f, "%-9s  task %s: %s%s", out_json_get(one, "change"), out_json_get(one, "task"),
                 say_shown(out_json_get(one, "title")).text, why_words(one));
    if (out_json_get_u64(result, "queue_lines") > 0)
        say_line(f, "%-9s  %s of the queue", "reverted",
                 say_count(out_json_get_u64(result, "queue_lines"), "line", "lines").text);
}

void take_back_put(strata *s, FILE *f, const json_t *result, bool with_diffs)
{
    size_t i;
    const char *key;
    json_t *one;
    put_files(s, f, result, with_diffs);
    take_back_put_queue(f, result);
    json_array_foreach(json_object_get(result, "facts"), i, one)
        say_line(f, "%-9s  fact %s %s%s", out_json_get(one, "change"),
                 say_name(out_json_get(one, "entity")).text,
                 say_name(out_json_get(one, "attribute")).text, why_words(one));
    if (with_diffs)
        out_put_hunks(f, out_json_get(result, "diff"));
    put_on_hold(s, f, json_object_get(result, "on_hold"));
    json_object_foreach(json_object_get(result, "irreversible"), key,
                        one) if (json_integer_value(one) > 0)
        say_line(f, "cannot be taken back: %s (%lld)", key, json_integer_value(one));
    json_array_foreach(json_object_get(result, "machines"), i, one) put_machine(f, one);
}
