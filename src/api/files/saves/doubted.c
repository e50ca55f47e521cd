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

/* Enough of a line to recognise it. Bytes. */
#define QUOTE_SIZE_MAX 80

static bool is_doubted(const struct st_new_save *save, const struct st_run *r)
{
    const struct st_tracked *t = save->t;
    bool is_own = r->replica == st_log_writer(&t->s->log).replica &&
                  st_str_equal(r->agent, st_str_of(t->author));
    return r->edit > save->order->seen_edits && !is_own;
}

/* A line is the same with another indentation, or with a comma behind it. */
static struct st_str key_of(struct st_str line)
{
    return st_line_trim(st_line_without_comma(line));
}

/* The scopes of the added lines. A tick loses nothing of a line, but an empty box loses the tick. */
enum { WHOLE, TICKED };

static void add_keys(struct st_map *keys, struct st_str lines)
{
    while (lines.n > 0) {
        struct st_str key = key_of(st_take_until(&lines, '\n'));
        *st_map_at(keys, WHOLE, key) = 1;
        if (st_line_checkbox(key) == ST_CHECKBOX_TICKED)
            *st_map_at(keys, TICKED, st_line_without_checkbox(key)) = 1;
    }
}

/* A line that the save adds again, in this file or another, is not lost. */
static bool loses_line(const struct st_map *added, const struct st_run *r, struct st_lines_id lines)
{
    for (uint32_t k = lines.first; k <= lines.last; k++) {
        struct st_str key = key_of(st_run_line(r, k));
        bool is_ticked = st_map_get(added, TICKED, st_line_without_checkbox(key)) != 0;
        if (key.n > 0 && st_map_get(added, WHOLE, key) == 0 && !is_ticked)
            return true;
    }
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

    add_keys(&added, st_buf_str(&save->order->moved));
    for (size_t i = 0; i < t->ops.count; i++)
        add_keys(&added, t->ops.list[i].op.value);

    for (size_t i = 0; i < t->ops.count; i++) {
        struct st_op *op = &t->ops.list[i].op;
        struct st_lines_id lines;
        for (struct st_str cuts = op->cuts; cuts.n > 0 && st_lines_take(&cuts, &lines);) {
            const struct st_run *r = st_document_run(&save->base, lines.run);
            if (r == NULL || !is_doubted(save, r) || !loses_line(&added, r, lines))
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
