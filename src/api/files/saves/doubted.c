/* doubted.c - lists the lines that a save removes, although its writer may not have seen them. */
#include "api/files/saves/doubted.h"

#include "api/files/decision/corrections.h"
#include "api/files/list/entry_state.h"

#include <stdlib.h>

/* Enough of a line to recognise it. Bytes. */
#define QUOTE_SIZE_MAX 80

struct lost_lines {
    size_t count;
    struct st_str first;
    const struct st_run *run; /* of the first */
};

static bool follows_late_base(const struct st_new_save *save, const struct st_run *r)
{
    return save->order->late_base != 0 && r->edit > save->order->late_base;
}

static void list_cuts(const struct st_new_save *save, struct st_op *op,
                      struct st_added_lines *added, struct lost_lines *lost)
{
    enum st_format format = st_format_of(save->t->entity);
    struct st_lines_id lines;
    for (struct st_str cuts = op->cuts; cuts.n > 0 && st_lines_take(&cuts, &lines);) {
        const struct st_run *r = st_document_run(&save->base, lines.run);
        const struct st_unseen_run *unseen = st_guess_find(&save->order->guess, lines.run);
        bool is_guessed = unseen != NULL && !unseen->is_kept;
        if (r == NULL || !(is_guessed || follows_late_base(save, r)))
            continue;

        /* Correcting an older line is routine. So only a recent one is listed without being lost. */
        if (is_guessed)
            op->dot = r->id.dot;
        for (uint32_t k = lines.first; k <= lines.last; k++) {
            if (!st_line_is_lost(format, st_run_line(r, k), added))
                continue;
            op->dot = r->id.dot;
            if (lost->count == 0)
                *lost = (struct lost_lines){.first = st_run_line(r, k), .run = r};
            lost->count++;
        }
    }
}

static void report(struct st_tracked *t, const struct lost_lines *lost)
{
    char writer[ST_AGENT_SIZE_MAX + 1];
    struct st_str agent = lost->run->agent.n > 0 ? lost->run->agent : ST_STR("another agent");
    if (st_file_presumed_writer(t->s, t->e->path, lost->run->time.ms, writer))
        agent = st_str_of(writer);

    struct st_str line = st_text_cut(lost->first, QUOTE_SIZE_MAX);
    st_lib_notice(t->s,
                  "%s: %zu %s that %.*s added %s removed: \"%.*s\"; see: strata pending --unseen",
                  t->e->path, lost->count, lost->count == 1 ? "line" : "lines", (int)agent.n,
                  agent.p, lost->count == 1 ? "was" : "were", (int)line.n, line.p);
}

void st_new_save_list_doubted(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    if (save->order->guess.count == 0 && save->order->late_base == 0)
        return;

    bool asks = save->order->asks == ST_ASKS_IF_ENTRY_IS_LOST;
    struct st_added_lines added = {.may_be_rivals = asks || save->order->late_base != 0};
    struct lost_lines lost = {0};
    added.has_recurring_keys = save->order->lacks_recurring_key;
    added.is_only_line = save->base.span_count == 1 && save->base.spans[0].count == 1;
    for (size_t i = 0; i < t->ops.count; i++)
        if (t->ops.list[i].op.kind == ST_OP_EDIT)
            t->failed |= !st_added_lines_extend(&added, t->ops.list[i].op.value);
    for (size_t i = 0; i < t->ops.count; i++)
        list_cuts(save, &t->ops.list[i].op, &added, &lost);
    free(added.list);

    /* A hook of Git speaks only of what needs an answer. */
    if (lost.count > 0 && (asks || t->s->files->caller == ST_CALLED_BY_USER))
        report(t, &lost);
    if (lost.count > 0 && asks)
        st_entry_note_guess(t->s, t->e);
}
