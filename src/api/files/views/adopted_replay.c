/*
 * adopted_replay.c - records edits of an adopted queue that are not made on a version that Strata has kept.
 *
 * The edit is merged into a new version, and the result is recorded as an edit of that. So only the author's
 * own changes count, however old the rest of the text is. Nothing here writes the file.
 */
#include "api/files/views/adopted_replay.h"

#include "api/files/list/entry_state.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/saves/file_update.h"
#include "api/files/views/adopted_layout.h"
#include "api/files/views/adopted_merge.h"
#include "api/files/views/adopted_pairing.h"
#include "api/files/views/adopted_version.h"
#include "api/files/views/view_task_edits.h"
#include "api/files/views/views.h"
#include "api/internal/saved_outcomes.h"
#include "engine/markdown/view_renderings.h"
#include "engine/merge/line_merge.h"

#include <stdio.h>

/* Appends the next version to next->text, unless the latest stays. */
static int advance(strata *s, struct st_file_entry *e, struct st_str text,
                   struct st_adopted_next *next)
{
    ST_AUTO(st_rendering_release) struct st_rendering version = {0};
    next->version = &version;
    int code = st_adopted_update(s, e, text, false, next);
    next->version = NULL;
    if (code != STRATA_OK || next->text->n == 0)
        return code;

    char key[ST_BLOCK_KEY_SIZE];
    struct st_fault fault;
    st_view_key(&st_view_adopted_queue, e->view.subject, key);
    if (st_kept_save(s->log.env, s->files->kept, key, &version, &fault) != ST_OK)
        return st_lib_fault(s, &fault);

    memcpy(e->view.rendering, next->name, sizeof next->name);
    st_files_changed(s, e);
    return STRATA_OK;
}

int st_adopted_record(strata *s, struct st_file_entry *e, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf unused = st_buf_new();
    return advance(s, e, text, &(struct st_adopted_next){.text = &unused});
}

static bool load_kept(strata *s, const struct st_file_entry *e, const char *name,
                      struct st_queue_version *out)
{
    char key[ST_BLOCK_KEY_SIZE];
    st_view_key(&st_view_adopted_queue, e->view.subject, key);
    return st_kept_load(s->files->kept, key, name, &out->kept) == ST_OK;
}

int st_adopted_take_prose(strata *s, const struct st_file_entry *e, const char *name)
{
    ST_AUTO(st_queue_version_release) struct st_queue_version version = {0}, unused = {0};
    if (!load_kept(s, e, name, &version))
        return STRATA_OK;

    int code = memory_code(s, st_queue_version_read(&version));
    if (code == STRATA_OK)
        code = st_adopted_layout_compose(s, e, &version.file, &unused);
    return code == STRATA_LIMIT ? STRATA_OK : code;
}

/* --- what cannot be replayed ------------------------------------------------------------------ */

enum { OLD_LINE, OWNER_OF_NOTE };

static bool is_below_task(const struct st_file_line *line)
{
    return line->part == ST_PART_NOTE || line->part == ST_PART_TAKEN;
}

/* The merge goes by lines. So if a task has moved or gone meanwhile, its new note is left below another. */
static bool misplaces_note(const struct st_queue_file *base, const struct st_queue_file *edited,
                           const struct st_queue_file *merged)
{
    struct st_map seen = {0};
    for (size_t i = 0; i < base->line_count; i++)
        *st_map_at(&seen, OLD_LINE, base->lines[i].text) = true;
    for (size_t i = 0; i < merged->line_count; i++)
        if (is_below_task(&merged->lines[i]))
            *st_map_at(&seen, OWNER_OF_NOTE + merged->lines[i].task, merged->lines[i].text) = true;

    struct st_map tasks = {0};
    for (size_t i = 0; i < merged->task_count; i++)
        *st_map_at(&tasks, 0, merged->tasks[i].seq) = i + 1;

    bool is_misplaced = false;
    for (size_t i = 0; i < edited->line_count; i++) {
        const struct st_file_line *line = &edited->lines[i];
        if (!is_below_task(line) || st_map_get(&seen, OLD_LINE, line->text))
            continue;
        struct st_str seq = edited->tasks[line->task - 1].seq;
        size_t owner = st_map_get(&tasks, 0, seq);
        is_misplaced |= seq.n > 0 && !st_map_get(&seen, OWNER_OF_NOTE + owner, line->text);
    }
    st_map_release(&tasks);
    st_map_release(&seen);
    return is_misplaced;
}

static bool is_shown_as_finished(const struct st_file_task *task)
{
    return st_task_finished(st_task_state_of(st_str_of(task->planned->item.state)));
}

/* If a task has moved meanwhile, both sides have removed its old line. So the merge keeps it, and finds no overlap. */
static bool keeps_deleted_task(const struct st_queue_file *base, const struct st_queue_file *edited,
                               const struct st_queue_file *merged)
{
    struct st_map is_deleted = {0};
    for (size_t i = 0; i < base->task_count; i++)
        *st_map_at(&is_deleted, 0, base->tasks[i].seq) = base->tasks[i].seq.n > 0;
    for (size_t i = 0; i < edited->task_count; i++)
        *st_map_at(&is_deleted, 0, edited->tasks[i].seq) = false;

    bool is_kept = false;
    for (size_t i = 0; i < merged->task_count; i++) {
        const struct st_file_task *task = &merged->tasks[i];
        is_kept |= st_map_get(&is_deleted, 0, task->seq) && !is_shown_as_finished(task);
    }
    st_map_release(&is_deleted);
    return is_kept;
}

/* The order of the rows does not count. 0: no task is a row of a table. */
static uint64_t checksum_of_rows(const struct st_queue_file *f)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < f->task_count; i++) {
        const struct st_file_line *line = &f->lines[f->tasks[i].line];
        if (line->read->kind == ST_MD_ROW)
            sum += st_checksum(line->text.p, line->text.n);
    }
    return sum;
}

/* Sets *why if no part of the edit may be recorded. Counts a lost deletion in *overlaps. */
static enum st_code screen_merge(const struct st_buf texts[SIDES], struct st_str merged,
                                 const char **why, size_t *overlaps)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file base = {0}, edited = {0}, result = {0};
    if (st_queue_file_read(st_buf_str(&texts[BASE]), &base) != ST_OK ||
        st_queue_file_read(st_buf_str(&texts[THEIRS]), &edited) != ST_OK ||
        st_queue_file_read(merged, &result) != ST_OK)
        return ST_NO_MEMORY;

    *overlaps += keeps_deleted_task(&base, &edited, &result);
    if (result.conflict_line != 0)
        *why = "an edit was not recorded, because it has a Git conflict";
    else if (misplaces_note(&base, &edited, &result))
        *why = "an edit was not recorded, because it has a note for a task that has moved or gone";
    return ST_OK;
}

/* A task cannot be reopened while its outcome is on its way to the ledger. */
static int find_early_reopening(strata *s, const struct st_buf stages[ST_EDIT_STAGES], bool *out)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file base = {0}, edited = {0};
    if (st_queue_file_read(st_buf_str(&stages[ST_STAGE_BASE]), &base) != ST_OK ||
        st_queue_file_read(st_buf_str(&stages[ST_STAGE_EDITED]), &edited) != ST_OK)
        return st_lib_no_memory(s);

    struct st_map was_finished = {0};
    for (size_t i = 0; i < base.task_count; i++)
        *st_map_at(&was_finished, 0, base.tasks[i].seq) = is_shown_as_finished(&base.tasks[i]);

    for (size_t i = 0; i < edited.task_count; i++) {
        struct st_str seq = edited.tasks[i].seq;
        bool is_reopened =
            st_map_get(&was_finished, 0, seq) && !is_shown_as_finished(&edited.tasks[i]);
        if (seq.n == 0 || !is_reopened)
            continue;

        char id[ST_NUMBERED_SIZE + 1];
        snprintf(id, sizeof id, "%.*s", (int)seq.n, seq.p);
        *out |= st_task_waits_for_remote(s, id);
    }
    return st_map_release(&was_finished) ? STRATA_OK : st_lib_no_memory(s);
}

/* Rewording a line without a number removes its task, and adds one. If that task is finished, but the author still
 * saw it as open, the work would be done twice. */
static int find_reworded_finished(strata *s, const struct st_buf stages[ST_EDIT_STAGES],
                                  struct st_str latest_text, bool *out)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file base = {0}, rest = {0}, edited = {0};
    ST_AUTO(st_queue_file_release) struct st_queue_file latest = {0};
    if (st_queue_file_read(st_buf_str(&stages[ST_STAGE_BASE]), &base) != ST_OK ||
        st_queue_file_read(st_buf_str(&stages[ST_STAGE_REMOVALS]), &rest) != ST_OK ||
        st_queue_file_read(st_buf_str(&stages[ST_STAGE_EDITED]), &edited) != ST_OK ||
        st_queue_file_read(latest_text, &latest) != ST_OK)
        return st_lib_no_memory(s);

    struct st_map is_kept_or_open = {0};
    for (size_t i = 0; i < rest.task_count; i++)
        *st_map_at(&is_kept_or_open, 0, rest.tasks[i].seq) = true;
    for (size_t i = 0; i < latest.task_count; i++)
        if (!is_shown_as_finished(&latest.tasks[i]))
            *st_map_at(&is_kept_or_open, 0, latest.tasks[i].seq) = true;

    bool removes_finished = false, adds_task = false;
    for (size_t i = 0; i < base.task_count; i++)
        removes_finished |= !is_shown_as_finished(&base.tasks[i]) &&
                            !st_map_get(&is_kept_or_open, 0, base.tasks[i].seq);
    for (size_t i = 0; i < edited.task_count; i++)
        adds_task |= edited.tasks[i].seq.n == 0;

    *out = removes_finished && adds_task;
    return st_map_release(&is_kept_or_open) ? STRATA_OK : st_lib_no_memory(s);
}

/* --- replaying -------------------------------------------------------------------------------- */

struct edit_replay {
    strata *s;
    struct st_file_entry *e;
    bool is_from_other_clone;
    struct st_buf stages[ST_EDIT_STAGES];
    struct st_buf texts[SIDES];
    struct st_buf merged;
    size_t overlap_count;
    const char *why; /* a part of the edit was not recorded; else NULL */
};

static void replay_release(struct edit_replay *r)
{
    for (int i = 0; i < ST_EDIT_STAGES; i++)
        st_buf_release(&r->stages[i]);
    for (int side = 0; side < SIDES; side++)
        st_buf_release(&r->texts[side]);
    st_buf_release(&r->merged);
}

/* Our text is a new latest version. */
static int set_texts(struct edit_replay *r, struct st_str base, struct st_str edited)
{
    for (int side = 0; side < SIDES; side++)
        st_buf_reset(&r->texts[side]);
    st_buf_add_str(&r->texts[BASE], base);
    st_buf_add_str(&r->texts[THEIRS], edited);
    if (r->texts[BASE].failed || r->texts[THEIRS].failed)
        return st_lib_no_memory(r->s);
    return advance(r->s, r->e, ST_STR(""), &(struct st_adopted_next){.text = &r->texts[OURS]});
}

/* An author may have chosen a number that another task had already, and goes on using it. */
static int renumber_texts(struct edit_replay *r, const struct st_queue_file *base,
                          const struct st_queue_file *edited)
{
    ST_AUTO(st_queue_version_release) struct st_queue_version latest = {0};
    if (!load_kept(r->s, r->e, r->e->view.rendering, &latest))
        return STRATA_OK;
    int code = memory_code(r->s, st_queue_version_read(&latest));
    if (code == STRATA_OK)
        code = st_lib_begin(r->s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(r->s, r->e->view.subject);
    struct st_view_call call = st_view_call_begin(&source, NULL);
    struct st_buf renumbered = st_buf_new();
    st_queue_file_renumber(&call, base, base, &latest, &renumbered);
    if (renumbered.n > 0) {
        st_buf_release(&r->texts[BASE]);
        r->texts[BASE] = renumbered;
        st_buf_reset(&r->texts[THEIRS]);
        st_queue_file_renumber(&call, base, edited, &latest, &r->texts[THEIRS]);
    }
    return st_lib_end_with(r->s, st_view_call_end(&call));
}

/* Leaves the stages empty if the edit cannot be replayed. */
static int make_stages(struct edit_replay *r, struct st_queue_edit edit)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file base = {0}, edited = {0};
    if (st_queue_file_read(edit.base, &base) != ST_OK ||
        st_queue_file_read(edit.edited, &edited) != ST_OK)
        return st_lib_no_memory(r->s);

    uint64_t rows = checksum_of_rows(&base);
    if (rows != 0 && rows != checksum_of_rows(&edited)) {
        r->why = "an edit was not recorded, because it changes a table that is now a list; commit "
                 "the queue here";
        return STRATA_OK;
    }

    int code = set_texts(r, edit.base, edit.edited);
    if (code == STRATA_OK)
        code = renumber_texts(r, &base, &edited);
    if (code != STRATA_OK)
        return code;
    return memory_code(r->s, st_adopted_number_edit(r->s, r->texts, r->stages));
}

static bool is_indented(struct st_str text)
{
    return st_text_starts(text, " ") || st_text_starts(text, "\t");
}

/* Appends the lines that the edit has inserted. False: it has changed a line too, or extends one by indented lines. */
static bool find_insertions(struct st_str base, struct st_str edited, struct st_buf *out)
{
    bool follows_old_line = true;
    while (edited.n > 0) {
        struct st_str line = st_take_until(&edited, '\n');
        struct st_str base_rest = base;
        if (base.n > 0 && st_str_equal(line, st_take_until(&base_rest, '\n'))) {
            base = base_rest;
            follows_old_line = true;
        } else if (follows_old_line && is_indented(line)) {
            return false;
        } else {
            st_buf_add_line(out, line);
            follows_old_line &= st_line_trim(line).n == 0;
        }
    }
    return base.n == 0 && !out->failed;
}

/* Strata moves tasks, and removes the empty lines of an emptied section. A task that is inserted among such lines
 * does not depend on them, so it is kept. The merge appends our lines after this call. */
static void settle_overlap(void *replay, size_t line, struct st_str base, struct st_str ours,
                           struct st_str edited)
{
    (void)line;
    struct edit_replay *r = replay;
    ST_AUTO(st_buf_release) struct st_buf insertions = st_buf_new();
    if (find_insertions(base, edited, &insertions) && !is_indented(ours))
        st_buf_add_str(&r->merged, st_buf_str(&insertions));
    else
        r->overlap_count++;
}

static enum st_code merge_edit(struct edit_replay *r)
{
    st_buf_reset(&r->merged);
    r->overlap_count = 0;
    enum st_code code = st_adopted_align(r->s, r->texts);
    if (code == ST_OK)
        code = st_lines_merge_each(st_buf_str(&r->texts[BASE]), st_buf_str(&r->texts[OURS]),
                                   st_buf_str(&r->texts[THEIRS]), ST_PREFER_A, &r->merged,
                                   settle_overlap, r);
    return code == ST_OK ? st_adopted_keep_one_marker(&r->merged) : code;
}

static int replay_stage(struct edit_replay *r, struct st_str before, struct st_str after)
{
    if (st_str_equal(before, after))
        return STRATA_OK;

    const char *refusal = NULL;
    int code = set_texts(r, before, after);
    if (code == STRATA_OK)
        code = memory_code(r->s, merge_edit(r));
    if (code == STRATA_OK)
        code = memory_code(
            r->s, screen_merge(r->texts, st_buf_str(&r->merged), &refusal, &r->overlap_count));
    if (code != STRATA_OK)
        return code;

    struct st_found_secret secret;
    struct st_outgoing_text merged = {r->e->path, st_buf_str(&r->merged),
                                      .shared = st_buf_str(&r->texts[OURS])};
    if (st_new_secret_find(r->s, merged, &secret))
        refusal = "an edit was not recorded, because it has a secret";
    if (refusal != NULL) {
        r->why = refusal;
        return STRATA_OK;
    }

    if (r->overlap_count > 0)
        r->why = "a part of an edit was not recorded, because those lines have changed meanwhile";
    ST_AUTO(st_buf_release) struct st_buf unused = st_buf_new();
    struct st_adopted_next next = {.text = &unused, .is_from_other_clone = r->is_from_other_clone};
    next.is_replayed = true;
    code = advance(r->s, r->e, st_buf_str(&r->merged), &next);
    if (next.is_incomplete)
        r->why = "a part of a commit's edit could not be applied";
    return code;
}

/* A refusal of that text must not become one of the file, so this works on a copy of the entry. */
int st_adopted_hold(strata *s, struct st_file_entry *e, struct st_str text, const char *why)
{
    st_entry_note_guess(s, e);
    struct st_file_entry copy = *e;
    return st_document_put_aside(s, &copy, text, why);
}

int st_adopted_replay(strata *s, struct st_file_entry *e, struct st_queue_edit edit)
{
    ST_AUTO(replay_release)
    struct edit_replay r = {.s = s,
                            .e = e,
                            .is_from_other_clone = edit.is_from_other_clone,
                            .stages = {st_buf_new(), st_buf_new(), st_buf_new()},
                            .texts = {st_buf_new(), st_buf_new(), st_buf_new()},
                            .merged = st_buf_new()};
    int code = make_stages(&r, edit);
    if (code == STRATA_OK && edit.must_wait != NULL) {
        code = find_early_reopening(s, r.stages, edit.must_wait);
        if (*edit.must_wait)
            return code;
    }

    bool may_repeat_work = false;
    if (code == STRATA_OK)
        code = find_reworded_finished(s, r.stages, st_buf_str(&r.texts[OURS]), &may_repeat_work);
    if (may_repeat_work)
        r.why = "an edit may have reworded a finished task; if so, cancel the new one";

    for (int i = 1; code == STRATA_OK && i < ST_EDIT_STAGES; i++)
        code = replay_stage(&r, st_buf_str(&r.stages[i - 1]), st_buf_str(&r.stages[i]));

    if (st_files_is_refusal(code))
        r.why = "an edit could not be recorded";
    else if (code != STRATA_OK || r.why == NULL)
        return code;

    if (edit.has_failed != NULL)
        *edit.has_failed = true;
    return st_adopted_hold(s, e, edit.edited, r.why);
}
