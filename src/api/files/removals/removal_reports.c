/* removal_reports.c - reads and writes the set of reported removals. removal_reports.h has its format. */
#include "api/files/removals/removal_reports.h"

#include "base/util/alloc.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>
#include <stdlib.h>

#define OPEN    "open"
#define MEANT   "meant"
#define DECIDED "decided"

void st_removals_release(struct st_removals *all)
{
    free(all->list);
    st_arena_reset(&all->arena);
    *all = (struct st_removals){0};
}

bool st_removals_add(struct st_removals *all, struct st_file_removal removal)
{
    removal.path = st_arena_text(&all->arena, st_str_of(removal.path));
    removal.agent = st_arena_text(&all->arena, st_str_of(removal.agent));
    if (removal.path == NULL || removal.agent == NULL ||
        !st_grow(&all->list, &all->cap, all->count + 1, sizeof *all->list))
        return false;

    all->list[all->count++] = removal;
    return true;
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool take_number(struct st_str *rest, uint64_t *number)
{
    return st_take_digits(rest, INT64_MAX / 16, number) && st_take_text(rest, " ");
}

/* Takes all that stands between the key and the path. */
static bool take_fate(struct st_str *rest, struct st_file_removal *out)
{
    uint64_t line_count;
    if (!take_number(rest, &line_count))
        return false;

    out->line_count = (size_t)line_count;
    out->is_link = st_take_text(rest, "unlinked ");
    if (out->is_link)
        return true;
    if (st_take_text(rest, "deleted "))
        return take_number(rest, &out->deleted_ms) && out->deleted_ms > 1;
    return st_take_text(rest, "cut ") && st_run_id_parse(st_take_until(rest, ' '), &out->first) &&
           st_run_id_parse(st_take_until(rest, ' '), &out->last);
}

struct st_str st_removal_member_path(struct st_str member)
{
    (void)st_take_until(&member, ' ');
    return take_fate(&member, &(struct st_file_removal){0}) ? member : ST_STR("");
}

/* Skips a member that it does not understand, since anyone can write facts. */
static bool add_member(struct st_removals *all, const struct st_item *item, bool is_meant)
{
    struct st_file_removal removal = {
        .is_meant = is_meant, .replica = item->dot.writer.replica, .reported_ms = item->time.ms};
    struct st_str rest = item->value;
    struct st_str key = st_take_until(&rest, ' ');
    if (!take_fate(&rest, &removal) || rest.n > ST_FILE_PATH_MAX || st_name_check(rest) != ST_OK ||
        st_name_check(key) != ST_OK)
        return true;

    removal.key = st_arena_text(&all->arena, key);
    removal.member = st_arena_text(&all->arena, item->value);
    removal.agent = st_arena_text(&all->arena, item->agent);
    if (removal.key == NULL || removal.member == NULL || removal.agent == NULL)
        return false;

    removal.path = removal.member + (item->value.n - rest.n);
    return st_removals_add(all, removal);
}

static int compare_removals(const void *left, const void *right)
{
    const struct st_file_removal *a = left, *b = right;
    int order = strcmp(a->key, b->key);
    if (order == 0)
        order = (a->reported_ms < b->reported_ms) - (a->reported_ms > b->reported_ms);
    return order != 0 ? order : strcmp(a->path, b->path);
}

static enum st_code read_attribute(strata *s, const char *name, struct st_attribute *out)
{
    return st_attribute_read(st_index_kv(s->index), ST_STR(ST_DELETIONS_ENTITY), st_str_of(name),
                             &s->read, out);
}

static struct st_str set_name(bool is_meant)
{
    return st_str_of(is_meant ? MEANT : OPEN);
}

static int read_set(strata *s, bool is_meant, struct st_removals *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute open;
    enum st_code got = read_attribute(s, set_name(is_meant).p, &open);
    for (size_t i = 0; got == ST_OK && i < open.count; i++)
        if (open.items[i].kind == ST_ITEM_MEMBER && !add_member(out, &open.items[i], is_meant))
            got = ST_NO_MEMORY;

    if (out->count > 1)
        qsort(out->list, out->count, sizeof *out->list, compare_removals);
    return st_lib_end_with(s, got);
}

int st_removals_read(strata *s, struct st_removals *out)
{
    return read_set(s, false, out);
}

int st_removals_read_meant(strata *s, struct st_removals *out)
{
    return read_set(s, true, out);
}

size_t st_removals_item_end(const struct st_removals *all, size_t first)
{
    size_t end = first;
    while (end < all->count && strcmp(all->list[end].key, all->list[first].key) == 0)
        end++;
    return end;
}

enum st_code st_removals_decided_ms(strata *s, uint64_t *out)
{
    struct st_attribute decided;
    enum st_code code = read_attribute(s, DECIDED, &decided);
    *out = 0;
    for (size_t i = 0; code == ST_OK && i < decided.count; i++)
        if (decided.items[i].time.ms > *out)
            *out = decided.items[i].time.ms;
    return code;
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool collect(struct st_file_ops *ops, const char *agent, struct st_op op)
{
    op.entity = ST_STR(ST_DELETIONS_ENTITY);
    return st_file_ops_add(ops, st_str_of(agent), &op, NULL, 0);
}

bool st_removal_report(struct st_file_ops *ops, const struct st_file_removal *removal,
                       const char *key)
{
    ST_AUTO(st_buf_release) struct st_buf member = st_buf_new();
    st_buf_printf(&member, "%s %zu ", key, removal->line_count);
    if (removal->is_link) {
        st_buf_add_text(&member, "unlinked");
    } else if (removal->deleted_ms != 0) {
        st_buf_printf(&member, "deleted %" PRIu64, removal->deleted_ms);
    } else {
        st_buf_add_text(&member, "cut ");
        st_run_id_add(&member, removal->first);
        st_buf_add_char(&member, ' ');
        st_run_id_add(&member, removal->last);
    }
    st_buf_printf(&member, " %s", removal->path);

    struct st_op op = {
        .kind = ST_OP_ADD, .attribute = set_name(removal->is_meant), .value = st_buf_str(&member)};
    return !member.failed && collect(ops, removal->agent, op);
}

bool st_removal_close(struct st_file_ops *ops, const struct st_file_removal *removal,
                      const char *agent)
{
    struct st_op op = {.kind = ST_OP_REMOVE,
                       .attribute = set_name(removal->is_meant),
                       .value = st_str_of(removal->member)};
    return collect(ops, agent, op);
}

bool st_removals_note_decision(struct st_file_ops *ops, const char *agent)
{
    return collect(ops, agent, (struct st_op){.kind = ST_OP_UNSET, .attribute = ST_STR(DECIDED)});
}
