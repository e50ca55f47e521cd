/*
 * tracked_base.c - finds the writer of a save, and the text that it had, from the file's marks.
 *
 *   a hook has announced a whole text   the agent's last read, with its own edits since
 *   a hook has announced a patch        the text on disk
 *   `track --seen`                      the marked text that the save is closest to
 */
#include "api/files/tracked/tracked_base.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/merges/tracked_sides.h"
#include "base/util/hash_map.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/json_scan.h"
#include "engine/merge/line_merge.h"

#include <stdio.h>
#include <stdlib.h>

/* An agent that has not saved this long after `track --seen` has probably only read. */
#define SEEN_MS (60u * 60 * 1000)
/* A tool writes within this time after its hook, unless the call is denied or awaits an approval. */
#define ANNOUNCED_MS (60u * 1000)

/* --- later edits that the writer knew --------------------------------------------------------- */

static bool shows_any_line(const struct st_run *r)
{
    for (uint32_t k = 0; k < r->line_count; k++)
        if (r->states[k] != ST_LINE_GONE)
            return true;
    return false;
}

/* Takes out the lines that the `known` edits removed. Whoever knew such an edit knew the edit that
 * had added those lines, too. True: that has made another edit known. */
static bool apply_known_cuts(struct st_document *base, bool *known, uint64_t last)
{
    bool has_grown = false;
    for (size_t i = base->run_count; i-- > 0;) {
        struct st_run *r = &base->runs[i];
        struct st_cuts cuts = r->cuts;
        for (struct st_cut cut; st_cut_take(&cuts, &cut);) {
            if (cut.edit > last || r->edit > last || !known[cut.edit])
                continue;
            memset(r->states + cut.first, ST_LINE_GONE, cut.count);
            has_grown = has_grown || (!known[r->edit] && r->edit > base->edits);
            known[r->edit] = true;
        }
    }
    return has_grown;
}

/* `mark` has the writer's own edits, and may be NULL. */
static int complete(const struct st_new_save *save, struct st_document *base,
                    const struct st_file_mark *mark)
{
    struct st_tracked *t = save->t;
    uint64_t last = t->now.edits;
    if (base->edits >= last || base->run_count == 0)
        return STRATA_OK;
    if (st_edit_complete(base, &t->text, st_buf_str(&save->lines), true) != ST_OK)
        return st_lib_no_memory(t->s);

    bool *known = calloc(last + 1, sizeof *known);
    if (known == NULL)
        return st_lib_no_memory(t->s);
    for (size_t i = 0; mark != NULL && i < mark->own_count; i++)
        for (uint64_t edit = mark->own[i].first; edit <= mark->own[i].last && edit <= last; edit++)
            known[edit] = true;

    for (struct st_run *r = base->runs; r < base->runs + base->run_count; r++) {
        if (r->edit <= base->edits || r->edit > last)
            continue;
        if (known[r->edit])
            memset(r->states, ST_LINE_SHOWN, r->line_count);
        known[r->edit] = shows_any_line(r);
    }
    while (apply_known_cuts(base, known, last))
        ;
    free(known);
    st_document_order(base);
    return STRATA_OK;
}

int st_new_save_complete(const struct st_new_save *save, struct st_document *base)
{
    return complete(save, base, NULL);
}

/* --- a marked text as the base ---------------------------------------------------------------- */

/* How many lines only one of the save and the text after so many edits has. */
static int distance_to(const struct st_new_save *save, uint64_t edits, size_t *distance)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_str saved = st_buf_str(&save->lines);
    int code = st_tracked_file_at(save->t, edits, 0, &text);
    size_t *match = NULL, count = st_line_count(st_buf_str(&text));
    if (code == STRATA_OK && st_lines_match(st_buf_str(&text), saved, &match) != ST_OK)
        code = st_lib_no_memory(save->t->s);

    *distance = count + st_line_count(saved);
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        *distance -= match[i] != ST_NO_LINE ? 2 : 0;
    free(match);
    return code;
}

struct staleness {
    bool keeps_lines; /* the file showed lines that the base lacks */
    bool drops_lines; /* the save has lines of the base that the file did not show any more */
};

static int measure_staleness(const struct st_new_save *save, struct staleness *out)
{
    struct st_map saved = {0};
    for (struct st_str rest = st_buf_str(&save->lines); rest.n > 0;)
        *st_map_at(&saved, 0, st_take_until(&rest, '\n')) = 1;

    ST_AUTO(st_document_release) struct st_document shown = {0};
    int code = st_tracked_read_at(save->t, save->shown.edits, &shown);
    for (size_t i = 0; code == STRATA_OK && i < save->base.run_count; i++) {
        const struct st_run *r = &save->base.runs[i], *then = st_document_run(&shown, r->id);
        for (uint32_t k = 0; then != NULL && r->edit <= shown.edits && k < r->line_count; k++) {
            bool was_shown = then->states[k] != ST_LINE_GONE,
                 is_in_base = r->states[k] != ST_LINE_GONE;
            out->keeps_lines |= was_shown && !is_in_base;
            out->drops_lines |=
                !was_shown && is_in_base && st_map_get(&saved, 0, st_run_line(r, k)) != 0;
        }
    }
    return st_map_release(&saved) ? code : st_lib_no_memory(save->t->s);
}

/* The writer's earlier saves were merged by keys, so their lines may hold keys that it has never
 * seen. Its text is the one that it read, with only the keys that those saves changed. */
static int replay_own_json(struct st_new_save *save, uint64_t read, const struct st_file_mark *mark)
{
    int code = st_tracked_file_at(save->t, read, 0, &save->json_base);
    for (size_t i = 0; code == STRATA_OK && i < mark->own_count; i++) {
        ST_AUTO(st_buf_release) struct st_buf before = st_buf_new(), after = st_buf_new();
        code = st_tracked_file_at(save->t, mark->own[i].first - 1, 0, &before);
        if (code == STRATA_OK)
            code = st_tracked_file_at(save->t, mark->own[i].last, 0, &after);

        struct st_merge_side list[] = {{.text = st_buf_str(&save->json_base)},
                                       {.text = st_buf_str(&after), .base = st_buf_str(&before)}};
        if (code != STRATA_OK || !st_json_valid(list[0].text) || !st_json_valid(list[1].text))
            continue;

        struct st_merge_sides sides = {.list = list, .count = 2};
        struct st_buf replayed = st_sides_merge(save->t, sides, NULL);
        st_buf_release(&save->json_base);
        save->json_base = replayed;
        if (replayed.failed)
            code = st_lib_no_memory(save->t->s);
    }
    return code;
}

/* `is_certain`: the save is known to be that of the mark's agent. */
static int take_base(struct st_new_save *save, const struct st_shown *had,
                     const struct st_file_mark *mark, bool is_certain)
{
    save->has_marked_base = true;
    save->base_form = mark != NULL && mark->own_count > 0 ? save->shown.form : had->form;
    int code = st_tracked_read_at(save->t, had->edits, &save->base);
    if (code == STRATA_OK)
        code = complete(save, &save->base, mark);

    struct staleness stale = {0};
    if (code == STRATA_OK && had->edits < save->shown.edits)
        code = measure_staleness(save, &stale);

    bool replays = st_tracked_is_json(save->t) && mark != NULL && mark->own_count > 0;
    if (code == STRATA_OK && replays)
        code = replay_own_json(save, had->edits, mark);
    if (stale.drops_lines)
        save->reason = "the save had lines that another writer had changed or removed since they "
                       "were read; that change stays";
    else if (stale.keeps_lines && !is_certain)
        save->reason = "the save lacked lines that came after a marked read; they were kept";
    return code;
}

static void name_writer(struct st_tracked *t, const struct st_file_mark *mark)
{
    snprintf(t->writer.agent, sizeof t->writer.agent, "%s", mark->agent);
    t->writer.is_announced = st_file_mark_is_of_call(mark);
    t->author = t->writer.agent;
}

/* --- hooks ------------------------------------------------------------------------------------ */

/* A call can be denied after its hook, so an announcement lapses, unless it has this very text. */
static const struct st_file_mark *find_announcement(const struct st_new_save *save,
                                                    const struct st_file_marks *marks,
                                                    bool *is_certain)
{
    const struct st_file_mark *latest = NULL;
    size_t count = 0;
    *is_certain = true;
    for (const struct st_file_mark *m = marks->list; m < marks->list + marks->count; m++) {
        if (m->kind != ST_MARK_WHOLE && m->kind != ST_MARK_PATCH)
            continue;
        if (m->coming == save->t->writer.content)
            return m;
        if (m->time_ms + ANNOUNCED_MS < save->time_ms)
            continue;
        count++;
        if (latest == NULL || m->time_ms >= latest->time_ms)
            latest = m;
    }
    *is_certain = count == 1 && latest->coming == 0;
    return latest;
}

/* The tool reads the file after its hook. Strata may have replaced the file before that, or after. */
static int take_patch_base(struct st_new_save *save, const struct st_file_mark *patch)
{
    struct st_shown at_hook;
    size_t to_hook = 0, to_shown = 0;
    int code = STRATA_OK;
    if (st_file_mark_shown(save->t, patch, &at_hook) && at_hook.edits < save->shown.edits) {
        code = distance_to(save, at_hook.edits, &to_hook);
        if (code == STRATA_OK)
            code = distance_to(save, save->shown.edits, &to_shown);
    }
    bool is_stale = to_hook > 0 && to_hook <= to_shown;
    const struct st_shown *had = is_stale ? &at_hook : &save->shown;
    return code == STRATA_OK ? take_base(save, had, NULL, false) : code;
}

static int take_announced_base(struct st_new_save *save, struct st_file_marks *marks,
                               const struct st_file_mark *write, bool is_certain)
{
    if (write->kind == ST_MARK_PATCH)
        return save->is_shown_known ? take_patch_base(save, write) : STRATA_OK;

    struct st_shown had;
    const struct st_file_mark *read = st_file_marks_find(marks, write->agent, false);
    save->is_blind = read == NULL || !st_file_mark_shown(save->t, read, &had);
    if (save->is_blind)
        return STRATA_OK;
    return take_base(save, &had, read, is_certain && read->kind != ST_MARK_RACED);
}

/* --- `track --seen` --------------------------------------------------------------------------- */

/* Any process may record the save, so the text has to tell whose it is. */
static int take_closest_base(struct st_new_save *save, const struct st_file_marks *marks)
{
    const struct st_file_mark *best = NULL;
    struct st_shown best_shown = {0};
    size_t best_distance = 0, tied = 0;
    int code = distance_to(save, save->shown.edits, &best_distance);
    for (size_t i = 0; code == STRATA_OK && i < marks->count; i++) {
        const struct st_file_mark *mark = &marks->list[i];
        struct st_shown had;
        if (mark->kind != ST_MARK_SEEN || mark->time_ms + SEEN_MS < save->time_ms ||
            !st_file_mark_shown(save->t, mark, &had))
            continue;

        /* No agent saves a text as it has read it: such a save sets a later change back. */
        size_t distance;
        code = distance_to(save, had.edits, &distance);
        if (distance == 0 || distance > best_distance)
            continue;

        tied = distance == best_distance ? tied + 1 : 1;
        if (tied == 1 || had.edits < best_shown.edits) {
            best = mark;
            best_shown = had;
            best_distance = distance;
        }
    }
    if (code != STRATA_OK || best == NULL)
        return code;

    if (tied == 1)
        name_writer(save->t, best);
    return take_base(save, &best_shown, NULL, false);
}

int st_new_save_read_marks(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    struct st_file_marks marks;
    st_file_marks_load(t->s, t->e->path, &marks);
    if (marks.count == 0)
        return STRATA_OK;

    bool is_certain;
    const struct st_file_mark *write = find_announcement(save, &marks, &is_certain);
    if (write != NULL) {
        name_writer(t, write);
        return take_announced_base(save, &marks, write, is_certain);
    }

    /* An agent that has marked a read, and whose own command finds the save, is its writer. */
    struct st_shown had;
    const struct st_file_mark *own = st_file_marks_find(&marks, t->s->agent, false);
    bool has_marked = own != NULL && (own->kind == ST_MARK_SEEN || own->kind == ST_MARK_SPENT);
    if (has_marked && st_file_mark_shown(t, own, &had)) {
        name_writer(t, own);
        return take_base(save, &had, NULL, false);
    }
    return save->is_shown_known ? take_closest_base(save, &marks) : STRATA_OK;
}
