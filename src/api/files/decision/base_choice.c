/*
 * base_choice.c - the part of the decision that finds the writer of a save, and its base.
 *
 *   Git has written the file            that text, unless the save ignores it (read_evidence.c)
 *   a hook has announced a whole text   the agent's last read, with its own edits since
 *   a hook has announced a patch        the text on disk
 *   `track --seen`                      the marked text that the save is closest to
 *   no mark, and an unread arrival      the text before that (read_evidence.c)
 *   no mark                             the text that the file showed, after a guess
 *   it showed none                      an equal earlier text, or else no base
 */
#include "api/files/decision/base_choice.h"

#include "api/files/decision/late_saves.h"
#include "api/files/decision/read_evidence.h"

/* An agent that has not saved this long after `track --seen` has probably only read. */
#define SEEN_MS (60u * 60 * 1000)
/* A tool writes within this time after its hook, unless the call is denied or awaits an approval. */
#define ANNOUNCED_MS (60u * 1000)

static void take_base(struct st_file_order *order, enum st_base_kind kind, struct st_shown text,
                      const char *reason)
{
    order->base = (struct st_save_base){kind, text.edits, text.form, .is_known = true};
    if (order->reason == NULL)
        order->reason = reason;
}

/* The mark of the agent's last read, if its text is still known; NULL. */
static const struct st_mark_facts *find_read(const struct st_file_facts *f, const char *agent)
{
    for (size_t i = 0; i < f->mark_count; i++) {
        const struct st_mark_facts *m = &f->marks[i];
        if (m->has_text && !st_file_mark_is_of_call(&m->mark) && strcmp(m->mark.agent, agent) == 0)
            return m;
    }
    return NULL;
}

/* --- hooks ------------------------------------------------------------------------------------ */

/* A call can be denied after its hook, so an announcement lapses, unless it has this very text. */
static const struct st_mark_facts *find_announcement(const struct st_file_facts *f,
                                                     bool *is_certain)
{
    const struct st_mark_facts *latest = NULL;
    size_t count = 0;
    *is_certain = true;
    for (size_t i = 0; i < f->mark_count; i++) {
        const struct st_file_mark *mark = &f->marks[i].mark;
        if (mark->kind != ST_MARK_WHOLE && mark->kind != ST_MARK_PATCH)
            continue;
        if (mark->coming == f->content)
            return &f->marks[i];
        if (mark->time_ms + ANNOUNCED_MS < f->time_ms)
            continue;

        count++;
        if (latest == NULL || mark->time_ms >= latest->mark.time_ms)
            latest = &f->marks[i];
    }
    *is_certain = count == 1 && latest->mark.coming == 0;
    return latest;
}

/* The tool reads the file after its hook. Strata may have replaced the file before that, or after. */
static void take_patch_base(const struct st_file_facts *f, const struct st_mark_facts *patch,
                            struct st_file_order *order)
{
    bool was_replaced = patch->has_text && patch->shown.edits < f->shown.edits;
    bool is_stale = was_replaced && patch->distance > 0 && patch->distance <= f->shown_distance;
    take_base(order, ST_BASE_MARKED, is_stale ? patch->shown : f->shown,
              "a hook announced a patch");
}

static void take_read_base(const struct st_file_facts *f, const struct st_mark_facts *read,
                           bool is_certain, struct st_file_order *order)
{
    take_base(order, ST_BASE_MARKED, read->shown, "a hook saw what its writer read");
    order->base.is_certain = is_certain && read->mark.kind != ST_MARK_RACED;
    order->base.own_edits = &read->mark;
    if (read->mark.own_count > 0)
        order->base.form = f->shown.form;
}

/* --- `track --seen` --------------------------------------------------------------------------- */

/* Any process may record the save, so the text has to tell whose it is. */
static void take_closest_base(const struct st_file_facts *f, struct st_file_order *order)
{
    const struct st_mark_facts *best = NULL;
    size_t best_distance = f->shown_distance, tied = 0;
    for (size_t i = 0; i < f->mark_count; i++) {
        const struct st_mark_facts *m = &f->marks[i];
        if (m->mark.kind != ST_MARK_SEEN || !m->has_text || m->mark.time_ms + SEEN_MS < f->time_ms)
            continue;

        /* No agent saves a text as it has read it: such a save sets a later change back. */
        if (m->distance == 0 || m->distance > best_distance)
            continue;

        tied = m->distance == best_distance ? tied + 1 : 1;
        if (tied == 1 || m->shown.edits < best->shown.edits) {
            best = m;
            best_distance = m->distance;
        }
    }
    if (best == NULL)
        return;

    order->writer = tied == 1 ? &best->mark : NULL;
    take_base(order, ST_BASE_MARKED, best->shown, "the save is closest to a marked read");
}

/* Returns whether the hooks know that the writer has never read the file. */
static bool follow_marks(const struct st_update_facts *update, const struct st_file_facts *f,
                         struct st_file_order *order)
{
    bool is_certain;
    const struct st_mark_facts *write = find_announcement(f, &is_certain);
    if (write != NULL) {
        const struct st_mark_facts *read = find_read(f, write->mark.agent);
        bool is_patch = write->mark.kind == ST_MARK_PATCH;
        order->writer = &write->mark;
        if (is_patch && f->has_shown)
            take_patch_base(f, write, order);
        if (!is_patch && read != NULL && read->mark.kind != ST_MARK_USED)
            take_read_base(f, read, is_certain, order);
        return !is_patch && order->base.kind != ST_BASE_MARKED;
    }

    const struct st_mark_facts *own = find_read(f, update->finder);
    if (own != NULL && (own->mark.kind == ST_MARK_SEEN || own->mark.kind == ST_MARK_SPENT)) {
        order->writer = &own->mark;
        take_base(order, ST_BASE_MARKED, own->shown, "its writer marked a read");
    } else if (f->has_shown) {
        take_closest_base(f, order);
    }
    return false;
}

/* --- without a mark --------------------------------------------------------------------------- */

static bool guess_unseen(const struct st_update_facts *update, const struct st_file_facts *f,
                         bool is_blind, struct st_file_order *order)
{
    const struct st_mark_facts *read = find_read(f, update->finder);
    struct st_guess_facts facts = {
        .path = f->path,
        .is_code = f->is_code,
        .shown = f->shown_lines,
        .text = f->text,
        .moved = st_buf_str(&order->moved),
        .contested = f->contested,
        .time_ms = f->time_ms,
        .arrivals = f->arrivals,
        .granted_ms = f->granted_ms,
        .received_edits = f->received_edits,
        .replica = update->replica,
        .author = order->writer != NULL ? order->writer->agent : update->author,
        .finder = order->writer != NULL ? "" : update->finder,
        .finder_has_read = read != NULL && order->writer == NULL ? read->shown.edits : 0,
        .is_blind = is_blind,
    };
    if (!st_guess_unseen(&facts, &order->guess))
        return false;

    /* A claim or an old lock says nothing about a single save, so only a new lock or key spares the question. */
    bool is_meant = update->meant_ms != 0;
    if (!is_meant && !st_decide_late_save(&facts, order))
        return false;
    return st_decide_by_reads(f, order);
}

static void take_unmarked_base(const struct st_file_facts *f, struct st_file_order *order)
{
    struct st_shown earlier = {.edits = f->earlier_edits, .form = f->now.form};
    if (f->has_shown) {
        take_base(order, ST_BASE_SHOWN, f->shown, "it was edited");
    } else if (f->earlier_edits != 0) {
        take_base(order, ST_BASE_EARLIER, earlier, "it is an earlier shared text");
    } else {
        order->base.form = f->now.edits == 0 ? f->now.form : f->form;
        order->reason = f->now.edits == 0 ? "it is new" : "it does not continue the shared text";
    }

    order->base.is_copy = f->has_set_mtime;
    if (f->is_of_other_epoch)
        order->base.kind = ST_BASE_RESTORED;
}

bool st_decide_base(const struct st_update_facts *update, const struct st_file_facts *f,
                    struct st_file_order *order)
{
    bool is_blind = follow_marks(update, f, order);
    if (order->action == ST_ACTION_CREATE || f->request == ST_REQUEST_TAKE) {
        take_base(order, ST_BASE_CURRENT, f->now, NULL);
        return true;
    }
    if (!st_decide_by_git(f, order))
        return false;
    if (order->base.kind == ST_BASE_MARKED || order->base.kind == ST_BASE_GIT)
        return true;

    take_unmarked_base(f, order);
    return !f->has_shown || f->shown_lines == NULL || guess_unseen(update, f, is_blind, order);
}
