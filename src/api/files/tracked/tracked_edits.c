/*
 * tracked_edits.c - records the changes in a tracked file as an edit of its lines.
 *
 * The edit is the difference from the text that its author had: see tracked_base.h.
 */
#include "api/files/tracked/tracked_base.h"

#include "api/files/inherited_files.h"
#include "api/files/merges/tracked_merge.h"
#include "engine/markdown/text_edit.h"

#include <stdlib.h>

int st_tracked_check(struct st_tracked *t, const char *path, struct st_str text)
{
    size_t line = 1, start = 0;
    for (size_t i = 0; i < text.n; i++) {
        unsigned char c = (unsigned char)text.p[i];
        if ((c < 0x20 && c != '\t' && c != '\n' && c != '\r') || c == 0x7f)
            return st_lib_fail(t->s, ST_INVALID,
                               "line %zu of %s has the control character \\x%02x: it is not text, "
                               "and was not recorded",
                               line, path, c);
        if (i - start > ST_EDIT_SIZE_MAX)
            return st_lib_fail(t->s, ST_LIMIT,
                               "line %zu of %s is over %d bytes long; it was not recorded", line,
                               path, ST_EDIT_SIZE_MAX);
        if (c != '\n')
            continue;
        line++;
        start = i + 1;
    }
    if (!st_utf8_valid(text))
        return st_lib_fail(t->s, ST_INVALID, "%s is not UTF-8, and was not recorded", path);
    return STRATA_OK;
}

/* The least time between two notices about old copies. */
#define QUIET_MS (60u * 60 * 1000)

/* --- writing ---------------------------------------------------------------------------------- */

void st_tracked_add(struct st_tracked *t, struct st_op op, const struct st_buf *text)
{
    op.entity = st_str_of(t->entity);
    if (text->failed || !st_file_ops_add(&t->ops, st_str_of(t->author), &op, NULL, 0))
        t->failed = true;
}

void st_tracked_reform(struct st_tracked *t, unsigned form)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_form_write(form, &text);
    struct st_op op = {.kind = form != 0 ? ST_OP_SET : ST_OP_UNSET,
                       .attribute = ST_STR(ST_DOCUMENT_FORM),
                       .value = st_buf_str(&text)};
    st_tracked_add(t, op, &text);
}

/* A copy that runs version 0.1.0 keeps edits, but does not show them, and cannot say so. */
static void name_old_copies(struct st_tracked *t)
{
    const char *names;
    size_t count = 0;
    struct st_fault fault;
    struct st_pathname mark = st_path_in(t->s->files->home, "old-copies-named");
    int64_t ago_ms = (st_clock_ns(ST_CLOCK_WALL) - st_file_mtime_ns(mark.text)) / 1000000;
    if ((t->now.edits > 0 && ago_ms >= 0 && ago_ms < QUIET_MS) || st_lib_begin(t->s) != STRATA_OK)
        return;
    int code = st_old_copies(t->s, "0.2.0", &names, &count);
    if (code == STRATA_OK && count > 0) {
        (void)st_file_put(t->s->log.env, mark.text, st_str_of(names), false, &fault);
        st_lib_notice(t->s, "%s %s %s an older Strata: update %s, until then %s see edits of %s",
                      count == 1 ? "copy" : "the copies", names, count == 1 ? "runs" : "run",
                      count == 1 ? "it" : "them", count == 1 ? "it does not" : "they do not",
                      t->entity + strlen(ST_DOCUMENT_PREFIX));
    }
    st_lib_end(t->s);
}

int st_tracked_write(struct st_tracked *t)
{
    st_files_note_own_edit(t->s);
    st_files_busy(t->s);
    size_t written;
    int code = t->failed ? st_lib_no_memory(t->s) : st_files_append(t->s, &t->ops, &written);
    st_file_ops_release(&t->ops);
    if (code == STRATA_OK) {
        t->s->files->result.taken_in++;
        name_old_copies(t);
    }
    return code;
}

int st_tracked_apply(struct st_tracked *t)
{
    if (t->ops.count == 0 && !t->failed)
        return STRATA_OK;
    int code = st_tracked_write(t);
    return code == STRATA_OK ? st_tracked_read(t) : code;
}

/* --- which text the author had ---------------------------------------------------------------- */

static bool has_removed_line(const struct st_run *r, struct st_str text)
{
    for (uint32_t k = 0; k < r->line_count; k++) {
        struct st_str line = st_run_line(r, k);
        if (r->states[k] != ST_LINE_SHOWN && line.n > 0 &&
            memmem(text.p, text.n, line.p, line.n) != NULL)
            return true;
    }
    return false;
}

/* After a restore the file may show any text between the base and now, with edits that are lost. So
 * each line that came since the base is known: also a part of a run, and one that is removed by
 * now. */
static int complete_restored(struct st_tracked *t, struct st_document *base, struct st_str text)
{
    int code =
        st_edit_complete(base, &t->text, text, false) == ST_OK ? STRATA_OK : st_lib_no_memory(t->s);
    for (size_t i = 0; code == STRATA_OK && i < t->text.run_count; i++) {
        const struct st_run *r = &t->text.runs[i];
        ST_AUTO(st_document_release) struct st_document then = {0};
        if (r->edit <= base->edits || !has_removed_line(r, text))
            continue;
        code = st_tracked_read_at(t, r->edit, &then);
        if (code == STRATA_OK && st_edit_complete(base, &then, text, false) != ST_OK)
            code = st_lib_no_memory(t->s);
    }
    return code;
}

/* Whether the file was last looked at in another epoch, and Git has not changed it. */
static bool may_be_restored(const struct st_tracked *t)
{
    struct st_shown base;
    return t->e->content != 0 && !t->e->held && !t->merged &&
           (!st_shown_parse(t->e->base, &base) ||
            base.at.writer.epoch != st_log_writer(&t->s->log).epoch);
}

int st_tracked_receive_restored(struct st_tracked *t)
{
    bool received = false;
    int code = may_be_restored(t) ? t->s->take_fetched(t->s, &received) : STRATA_OK;
    return code == STRATA_OK && received ? st_tracked_read(t) : code;
}

/* A merge in Git may put the later lines of others anywhere. That is no edit. */
static int leave_out_merged(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    size_t size = save->lines.n;
    if (st_edit_complete(&save->base, &t->text, st_buf_str(&save->lines), true) != ST_OK ||
        st_edit_leave_out(&save->base, &save->lines) != ST_OK)
        return st_lib_no_memory(t->s);

    /* If a commit has the text, Git keeps it. */
    if (save->lines.n != size && (!t->found || st_tracked_committed_here(t)))
        save->reason =
            "some lines seemed to come from a Git merge, and were not added a second time";
    return STRATA_OK;
}

/* Git may bring a text whose records came first, and a process may have died after writing one. */
static bool is_later_text(const struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    bool may_be = (t->merged || t->s->files->was_interrupted) && save->shown.edits < t->now.edits;
    return may_be && st_tracked_was_saved(t, st_buf_str(&save->lines), save->shown.edits);
}

static int change_no_line(struct st_new_save *save)
{
    st_buf_reset(&save->lines);
    st_document_text(&save->t->text, &save->lines);
    if (save->lines.failed)
        return st_lib_no_memory(save->t->s);
    return st_tracked_read_at(save->t, save->t->now.edits, &save->base);
}

/* Without a mark: the text that the file showed, plus the later lines that the save has too. */
static int read_unmarked_base(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    struct st_str text = st_buf_str(&save->lines);
    uint64_t edits = t->now.edits;
    int code = st_tracked_ask(t, text);
    if (code == STRATA_OK && t->now.edits != edits)
        code = st_tracked_reconcile(t);
    if (code == STRATA_OK && !save->is_shown_known) {
        save->shown = t->now;
        code = st_tracked_find(t, text, &save->shown.edits);
        save->is_shown_known = save->shown.edits > 0;
    }

    bool known = save->is_shown_known;
    save->base_form = known || t->now.edits == 0 ? save->shown.form : save->form;
    if (code == STRATA_OK && known && is_later_text(save))
        return change_no_line(save);
    if (code == STRATA_OK)
        code = st_tracked_read_at(t, known ? save->shown.edits : 0, &save->base);
    if (code == STRATA_OK)
        code = st_new_save_guess(save);
    if (code != STRATA_OK)
        return code;

    if (may_be_restored(t))
        return complete_restored(t, &save->base, text);
    if (!known)
        return STRATA_OK; /* st_tracked_rebase() merges the two texts */
    return t->merged && !st_tracked_is_json(t) ? leave_out_merged(save)
                                               : st_new_save_complete(save, &save->base);
}

/* --- recording -------------------------------------------------------------------------------- */

/* Makes each operation that removes doubted lines name their record, which lists them. */
static void list_doubted(struct st_new_save *save)
{
    struct st_tracked *t = save->t;
    struct st_str agent = {0}, line = {0};
    size_t count = 0;
    for (size_t i = 0; save->doubted != NULL && i < t->ops.count; i++) {
        struct st_op *op = &t->ops.list[i].op;
        struct st_lines_id lines;
        for (struct st_str cuts = op->cuts; cuts.n > 0 && st_lines_take(&cuts, &lines);) {
            const struct st_run *r = st_document_run(&save->base, lines.run);
            if (r == NULL || !save->doubted[r - save->base.runs])
                continue;
            op->dot = r->id.dot;
            count += lines.last - lines.first + 1;
            agent = r->agent.n > 0 ? r->agent : ST_STR("another agent");
            for (uint32_t k = lines.first; line.n == 0 && k <= lines.last; k++)
                line = st_text_cut(st_run_line(r, k), 80);
        }
    }
    if (count > 0)
        st_lib_notice(
            t->s, "%s: %zu %s that %.*s added %s removed: \"%.*s\"; see: strata pending --unseen",
            t->e->path, count, count == 1 ? "line" : "lines", (int)agent.n, agent.p,
            count == 1 ? "was" : "were", (int)line.n, line.p);
}

/* Collects the operations. `found`: other replicas may find the same text. */
static void find_changes(struct st_new_save *save, bool found)
{
    struct st_tracked *t = save->t;
    struct st_str entity = st_str_of(t->entity), text = st_buf_str(&save->lines);
    enum st_code got = t->merged && t->now.edits > 0
                           ? st_edit_find_standins(&save->base, entity, text,
                                                   st_log_writer(&t->s->log).replica, &t->ops)
                           : st_edit_find(&save->base, entity, text, found, &t->ops);
    t->failed = got != ST_OK;
    if (save->form != save->base_form)
        st_tracked_reform(t, save->form);
    for (size_t i = 0; i < t->ops.count; i++)
        t->ops.list[i].agent = st_str_of(t->author);
}

/* Writes the operations, and notes which edits they became, unless others arrived in between. */
static int apply_save(struct st_tracked *t, bool is_first)
{
    uint64_t before = t->now.edits, count = 0;
    for (size_t i = 0; i < t->ops.count; i++)
        count += t->ops.list[i].op.kind == ST_OP_EDIT;

    int code = st_tracked_apply(t);
    if (is_first) {
        t->writer.first_edit = before + 1;
        t->writer.last_edit = t->now.edits == before + count ? t->now.edits : before;
    }
    return code;
}

static void save_release(struct st_new_save *save)
{
    st_buf_release(&save->lines);
    st_document_release(&save->base);
    st_buf_release(&save->json_base);
    free(save->doubted);
}

/* A save may be recorded hours later, so its time is that of the file. */
static uint64_t time_of_save(const struct st_tracked *t)
{
    uint64_t now_ms = t->s->log.env->wall_ms(t->s->log.env->ctx);
    int64_t saved_ns =
        t->stamp.ctime_ns > t->stamp.mtime_ns ? t->stamp.ctime_ns : t->stamp.mtime_ns;
    int64_t age_ns = saved_ns != 0 ? st_clock_ns(ST_CLOCK_WALL) - saved_ns : 0;
    uint64_t age_ms = age_ns > 0 ? (uint64_t)age_ns / ST_NS_PER_MS : 0;
    return age_ms < now_ms ? now_ms - age_ms : now_ms;
}

/* Only the first save of an update can be the one that a mark is about. */
static int save_begin(struct st_new_save *save, struct st_tracked *t, struct st_str file)
{
    *save = (struct st_new_save){t, file, st_buf_new(), .json_base = st_buf_new(),
                                 .time_ms = time_of_save(t)};
    int code = st_tracked_check(t, t->e->path, file);
    t->is_refused = code != STRATA_OK;
    if (code == STRATA_OK)
        code = st_tracked_reconcile(t);
    if (code != STRATA_OK)
        return code;

    save->form = st_form_take_off(file, &save->lines);
    save->is_shown_known = st_tracked_base(t, &save->shown);
    if (save->lines.failed)
        return st_lib_no_memory(t->s);
    if (t->writer.content != 0)
        return STRATA_OK;

    t->writer.replaced = t->e->content;
    t->writer.content = st_checksum(file.p, file.n);
    return st_new_save_read_marks(save);
}

int st_tracked_record_exactly(struct st_tracked *t, struct st_str file)
{
    ST_AUTO(save_release) struct st_new_save save = {0};
    int code = save_begin(&save, t, file);
    if (code != STRATA_OK)
        return code;

    st_document_release(&save.base);
    save.base_form = t->now.form;
    code = st_tracked_read_at(t, t->now.edits, &save.base);
    if (code == STRATA_OK)
        code = st_tracked_follow_conflicts(t, &save.lines);
    if (code != STRATA_OK)
        return code;

    find_changes(&save, t->now.edits == 0);
    if (t->presence.deletion_count > 0)
        st_tracked_create(t);
    return apply_save(t, true);
}

/* `doubted` goes by the numbers of the runs, and those shift if a run has arrived meanwhile. */
static int rebase(struct st_new_save *save, bool known)
{
    size_t run_count = save->base.run_count;
    int code = st_tracked_rebase(save->t, known, &save->base, &save->json_base, &save->lines);
    if (code != STRATA_OK || save->doubted == NULL || save->base.run_count == run_count)
        return code;

    free(save->doubted);
    save->doubted = NULL;
    return st_tracked_list_saved(
        save->t, save->file, "the save may have overwritten lines that its author had not read");
}

int st_tracked_record(struct st_tracked *t, struct st_str file)
{
    ST_AUTO(save_release) struct st_new_save save = {0};
    bool is_first = t->writer.content == 0;
    int code = save_begin(&save, t, file);
    if (code == STRATA_OK && !save.has_marked_base)
        code = read_unmarked_base(&save);
    if (code == STRATA_OK && save.reason != NULL)
        code = st_tracked_list_saved(t, file, save.reason);

    bool known = save.has_marked_base || save.is_shown_known;
    if (code == STRATA_OK)
        code = rebase(&save, known || may_be_restored(t));
    if (code == STRATA_OK)
        code = st_tracked_follow_conflicts(t, &save.lines);
    if (code != STRATA_OK)
        return code;

    find_changes(&save, !known);
    list_doubted(&save);

    bool is_new_and_empty = save.lines.n == 0 && t->now.edits == 0 && !t->presence.is_written;
    if (is_new_and_empty && t->e->scope != ST_SCOPE_LOCAL)
        st_tracked_create(t);
    else if (t->ops.count > 0)
        st_tracked_undo_deletions(t);

    code = apply_save(t, is_first);
    if (code == STRATA_OK && t->e->held && !known)
        st_lib_notice(t->s,
                      "%s was edited from another commit's version: its new lines are now shared, "
                      "and the lines that it lacked are restored",
                      t->e->path);
    return code;
}
