/*
 * doubted.c - lists the lines of other writers that a save removes, unless it proves that its writer has seen them.
 *
 * This does not depend on what the rule for outdated saves decides. If "- due on Monday" arrives, and the save has
 * "- due on Friday" instead, the rule takes that for a correction. The file gets the save, and "- due on Monday" is listed.
 */
#include "api/files/saves/doubted.h"

#include "api/files/decision/line_likeness.h"
#include "base/util/hash_map.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/checkboxes.h"

#include <sys/param.h>

/* Enough of a line to recognise it. Bytes. */
#define QUOTE_SIZE_MAX 80

static bool is_from_here(const struct st_tracked *t, const struct st_run *r)
{
    return r->replica == st_log_writer(&t->s->log).replica;
}

static bool is_doubted(const struct st_tracked *t, const struct st_run *r, uint64_t seen_edits)
{
    bool is_by_writer = st_str_equal(r->agent, st_str_of(t->author)) ||
                        st_str_equal(r->agent, st_str_of(t->save.presumed_writer));
    bool is_own = is_from_here(t, r) && is_by_writer;
    return r->edit > seen_edits && !is_own;
}

/* A line is the same with another indentation, or with a comma behind it. */
static struct st_str key_of(struct st_str line)
{
    return st_line_trim(st_line_without_comma(line));
}

/* The scopes of a map of lines. A tick loses nothing of a line, but an empty box loses the tick. */
enum { WHOLE, TICKED, LABELS, COUNTED };

static void add_keys(struct st_map *keys, struct st_str lines)
{
    while (lines.n > 0) {
        struct st_str key = key_of(st_take_until(&lines, '\n'));
        *st_map_at(keys, WHOLE, key) = 1;
        *st_map_at(keys, LABELS, st_line_label(key)) = 1;
        if (st_line_checkbox(key) == ST_CHECKBOX_TICKED)
            *st_map_at(keys, TICKED, st_line_without_checkbox(key)) = 1;
    }
}

/* A note's first text often has fields for its writers to set, as from "pi: idle" to "pi: working". If two writers may
 * each have begun the note, new_notes.c offers the line back. */
static bool sets_field(const struct st_tracked *t, const struct st_map *added,
                       const struct st_run *r, struct st_str key)
{
    struct st_str label = st_line_label(key);
    bool is_of_first_note = r->found && st_format_of(t->entity) == ST_FORMAT_MARKDOWN;
    return is_of_first_note && label.n > 0 && st_map_get(added, LABELS, label) != 0;
}

/* A line that the save adds again, in this file or another, is not lost. */
static bool loses_line(const struct st_tracked *t, const struct st_map *added,
                       const struct st_run *r, struct st_lines_id lines)
{
    for (uint32_t k = lines.first; k <= lines.last; k++) {
        struct st_str key = key_of(st_run_line(r, k));
        bool is_added = st_map_get(added, WHOLE, key) != 0;
        bool is_ticked = st_map_get(added, TICKED, st_line_without_checkbox(key)) != 0;
        if (key.n > 0 && !is_added && !is_ticked && !sets_field(t, added, r, key))
            return true;
    }
    return false;
}

/* `latest` is in ascending order, and drops its first edit. */
static void add_in_order(uint64_t latest[ST_ROUTINE_LINES_MAX + 1], uint64_t edit)
{
    size_t i = 0;
    for (; i < ST_ROUTINE_LINES_MAX && latest[i + 1] < edit; i++)
        latest[i] = latest[i + 1];
    latest[i] = edit;
}

/* Two writers come to a few equal lines, such as "- nothing to report", by chance. But a writer that has many different
 * lines from other machines has seen them, and all that arrived before. Returns how many edits that makes, or `known`
 * if that is more. */
static uint64_t count_proven_edits(const struct st_new_save *save, uint64_t known)
{
    uint64_t latest[ST_ROUTINE_LINES_MAX + 1] = {0};
    struct st_map saved = {0};
    add_keys(&saved, st_buf_str(&save->lines));
    for (size_t i = 0; i < save->base.run_count; i++) {
        const struct st_run *r = &save->base.runs[i];
        if (is_from_here(save->t, r))
            continue;

        for (uint32_t k = 0; k < r->line_count && r->edit > latest[0]; k++) {
            struct st_str key = key_of(st_run_line(r, k));
            bool is_kept = r->states[k] != ST_LINE_GONE && st_map_get(&saved, WHOLE, key) != 0;
            if (is_kept && key.n > 0 && ++*st_map_at(&saved, COUNTED, key) == 1)
                add_in_order(latest, r->edit);
        }
    }
    return st_map_release(&saved) ? MAX(known, latest[0]) : known;
}

static bool removes_lines(const struct st_tracked *t)
{
    for (size_t i = 0; i < t->ops.count; i++)
        if (t->ops.list[i].op.cuts.n > 0)
            return true;
    return false;
}

static void report(const struct st_new_save *save, const struct st_run *r)
{
    struct st_tracked *t = save->t;
    char writer[ST_AGENT_SIZE_MAX + 1];
    struct st_str agent = r != NULL && r->agent.n > 0 ? r->agent : ST_STR("another agent");
    if (r != NULL && st_file_presumed_writer(t->s, t->e->path, r->time.ms, writer))
        agent = st_str_of(writer);

    struct st_str gone = save->order->gone;
    size_t count = st_line_count(gone);
    struct st_str line = st_text_cut(st_take_until(&gone, '\n'), QUOTE_SIZE_MAX);
    st_lib_notice(t->s, "%s: %zu %s that %.*s added %s removed: \"%.*s\"; see: strata pending%s",
                  t->e->path, count, count == 1 ? "line" : "lines", (int)agent.n, agent.p,
                  count == 1 ? "was" : "were", (int)line.n, line.p,
                  st_order_has_offer(save->order) ? "" : " --unseen");
}

void st_new_save_list_doubted(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    const struct st_run *first = NULL;
    struct st_map added = {0};
    if (!save->order->lists_removals)
        return;

    uint64_t seen_edits = save->order->seen_edits;
    if (seen_edits < save->base.edits && removes_lines(t))
        seen_edits = count_proven_edits(save, seen_edits);

    add_keys(&added, st_buf_str(&save->order->moved));
    for (size_t i = 0; i < t->ops.count; i++)
        add_keys(&added, t->ops.list[i].op.value);

    for (size_t i = 0; i < t->ops.count; i++) {
        struct st_op *op = &t->ops.list[i].op;
        struct st_lines_id lines;
        for (struct st_str cuts = op->cuts; cuts.n > 0 && st_lines_take(&cuts, &lines);) {
            const struct st_run *r = st_document_run(&save->base, lines.run);
            if (r == NULL || !is_doubted(t, r, seen_edits) || !loses_line(t, &added, r, lines))
                continue;
            op->dot = r->id.dot;
            first = first != NULL ? first : r;
        }
    }
    t->failed |= !st_map_release(&added);

    /* A hook of Git speaks only of what needs an answer. */
    bool may_speak = st_order_has_offer(save->order) ||
                     (first != NULL && t->s->files->caller == ST_CALLED_BY_USER);
    if (save->order->gone.n > 0 && may_speak)
        report(save, first);
}
