/* author_filter.c - see author_filter.h. */
#include "actions/output/author_filter.h"

#include "actions/output/file_changes.h"
#include "actions/output/print_lines.h"
#include "actions/output/timeline_bookkeeping.h"
#include "api/internal/replica_states.h"
#include "api/internal/taking_back.h"
#include "base/util/text_scan.h"

/* The authors of so many recent entries are offered for an unknown name. */
#define RECENT_ENTRIES 500

/* An entry of this replica's own ledger names no machine. */
static const char *replica_of(strata *s, const json_t *entry)
{
    const char *replica = out_json_get(entry, "replica");
    return replica[0] != '\0' ? replica : st_replica_own_name(s);
}

bool out_entry_is_by(strata *s, const json_t *entry, const char *by)
{
    return st_author_fits(by, out_json_get(entry, "agent"), out_author(entry),
                          replica_of(s, entry));
}

/* Lends the row of the entry's author. `rows` has each under the name that selects it. */
static json_t *row_of(strata *s, json_t *rows, const json_t *entry)
{
    json_auto_t *by = json_sprintf("%s@%s", out_author(entry), replica_of(s, entry));
    const char *key = json_string_value(by);
    if (json_object_get(rows, key) == NULL) {
        json_t *row = json_pack("{s:O,s:s,s:s,s:{},s:i,s:i,s:{},s:i,s:i}", "by", by, "author",
                                out_author(entry), "replica", replica_of(s, entry), "files",
                                "added", 0, "removed", 0, "tasks", "queue_lines", 0, "facts", 0);
        out_need_memory(json_object_set_new(rows, key, row) == 0);
    }
    return json_object_get(rows, key);
}

static json_t *refusal(const char *by, const char *problem, json_t *rows)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    for (void *at = json_object_iter(rows); at != NULL; at = json_object_iter_next(rows, at))
        st_buf_printf(&names, "%s%s", names.n > 0 ? ", " : "; --by takes ",
                      json_object_iter_key(at));
    return out_json_line("`%s` %s%s", say_shown(by).text, problem, st_buf_text(&names));
}

json_t *out_author_refusal(strata *s, const char *by, const json_t *entries)
{
    if (by == NULL)
        return NULL;

    json_auto_t *rows = json_object(), *page = NULL;
    bool is_machine = st_is_machine_name(s, by + (by[0] == '@')), is_known = is_machine;
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        bool is_selected = out_entry_is_by(s, entry, by);
        is_known |= is_selected;
        if (is_selected && is_machine && by[0] != '@' && strcmp(replica_of(s, entry), by) != 0)
            row_of(s, rows, entry);
    }
    if (json_object_size(rows) > 0) {
        row_of(s, rows, page = json_pack("{s:s}", "replica", by));
        return refusal(by, "is a machine, and also an author on another one", rows);
    }

    bool is_read = is_known || out_timeline(s, &(struct out_timeline_query){by, .limit = 1},
                                            &page) == STRATA_OK;
    if (is_known || !is_read || json_array_size(json_object_get(page, "entries")) > 0)
        return NULL;

    json_auto_t *recent = NULL;
    (void)out_timeline(s, &(struct out_timeline_query){.limit = RECENT_ENTRIES}, &recent);
    entries = json_object_get(recent, "entries");
    for (size_t i = json_array_size(entries); i-- > 0;)
        row_of(s, rows, json_array_get(entries, i));
    return refusal(by, "is no machine, agent or person that has changed anything", rows);
}

void out_row_add(json_t *row, const char *key, uint64_t count)
{
    uint64_t sum = out_json_get_u64(row, key) + count;
    (void)json_integer_set(json_object_get(row, key), (json_int_t)sum);
}

static json_t *with_count(json_t *row, const char *key)
{
    return out_json_set(row, key,
                        json_integer((json_int_t)json_object_size(json_object_get(row, key))));
}

int out_author_summary(strata *s, uint64_t since_ms, json_t *rows)
{
    json_auto_t *named = json_object(), *changes = json_array(), *page = NULL;
    struct out_changes_query files = {.since_ms = since_ms, .diff_size_max = 1};
    int code = out_file_versions(s, &files, changes, &(bool){false});
    if (code == STRATA_OK)
        code = out_timeline(s, &(struct out_timeline_query){.since_ms = since_ms}, &page);

    for (size_t i = 0; i < json_array_size(changes); i++) {
        const json_t *change = json_array_get(changes, i);
        json_t *row = row_of(s, named, json_array_get(json_object_get(change, "authors"), 0));
        (void)json_object_set(json_object_get(row, "files"), out_json_get(change, "file"),
                              json_true());
        out_row_add(row, "added", out_json_get_u64(change, "added"));
        out_row_add(row, "removed", out_json_get_u64(change, "removed"));
    }

    const json_t *entries = json_object_get(page, "entries");
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        if (out_json_has(entry, "queue", "line"))
            out_row_add(row_of(s, named, entry), "queue_lines", 1);
        else if (out_json_has(entry, "kind", "fact") && !out_entry_is_internal(entry, false))
            out_row_add(row_of(s, named, entry), "facts", 1);
        else if (out_json_has(entry, "kind", "task") && out_author(entry)[0] != '\0')
            (void)json_object_set(json_object_get(row_of(s, named, entry), "tasks"),
                                  out_json_get(entry, "task"), json_true());
    }
    for (void *at = json_object_iter(named); at != NULL; at = json_object_iter_next(named, at))
        (void)json_array_append_new(
            rows,
            with_count(with_count(json_incref(json_object_iter_value(at)), "files"), "tasks"));
    return code;
}
