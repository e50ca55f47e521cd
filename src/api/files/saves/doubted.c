/* doubted.c - lists the lines that a save removes, although its writer may not have seen them. */
#include "api/files/saves/doubted.h"

#include "base/util/hash_map.h"

/* Enough of a line to recognise it. Bytes. */
#define QUOTE_SIZE_MAX 80

static bool is_doubted(const struct st_new_save *save, const struct st_run *r)
{
    const struct st_tracked *t = save->t;
    bool is_own = r->replica == st_log_writer(&t->s->log).replica &&
                  st_str_equal(r->agent, st_str_of(t->author));
    return r->edit > save->order->seen_edits && !is_own;
}

/* A line that the save has moved to another file is not lost. */
static bool loses_line(const struct st_map *moved, const struct st_run *r, struct st_lines_id lines)
{
    for (uint32_t k = lines.first; k <= lines.last; k++)
        if (st_run_line(r, k).n > 0 && st_map_get(moved, 0, st_run_line(r, k)) == 0)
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
                  save->order->offers ? "" : " --unseen");
}

void st_new_save_list_doubted(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    const struct st_run *first = NULL;
    struct st_map moved = {0};
    for (struct st_str rest = st_buf_str(&save->order->moved); rest.n > 0;)
        *st_map_at(&moved, 0, st_take_until(&rest, '\n')) = 1;

    for (size_t i = 0; save->order->lists_removals && i < t->ops.count; i++) {
        struct st_op *op = &t->ops.list[i].op;
        struct st_lines_id lines;
        for (struct st_str cuts = op->cuts; cuts.n > 0 && st_lines_take(&cuts, &lines);) {
            const struct st_run *r = st_document_run(&save->base, lines.run);
            if (r == NULL || !is_doubted(save, r) || !loses_line(&moved, r, lines))
                continue;
            op->dot = r->id.dot;
            first = first != NULL ? first : r;
        }
    }
    t->failed |= !st_map_release(&moved);

    /* A hook of Git speaks only of what needs an answer. */
    bool may_speak =
        save->order->offers || (first != NULL && t->s->files->caller == ST_CALLED_BY_USER);
    if (save->order->gone.n > 0 && may_speak)
        report(save, first);
}
