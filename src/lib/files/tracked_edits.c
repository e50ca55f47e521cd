/*
 * tracked_edits.c - records the changes in a tracked file as an edit of its lines.
 *
 * The edit is the difference from the text that its author had: the one that a hook named, or the
 * one that the file showed. An author may have had an older one, and not say so: see
 * written_from_older().
 */
#include "lib/files/tracked.h"

#include "lib/files/inherited_files.h"
#include "markdown/line_merge.h"
#include "markdown/text_edit.h"

#include <stdlib.h>

/* An author may not have read a line that another agent added within this time. */
#define RECENT_MS (10u * 60 * 1000)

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
                      t->e->path);
    }
    st_lib_end(t->s);
}

int st_tracked_write(struct st_tracked *t)
{
    st_files_note_own_edit(t->s);
    int code = t->failed ? st_lib_no_memory(t->s) : st_files_write(t->s, &t->ops);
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

/* If two lines share more than half of their bytes, one counts as a change of the other. */
static bool are_alike(struct st_str a, struct st_str b)
{
    size_t longer = a.n > b.n ? a.n : b.n, shorter = a.n > b.n ? b.n : a.n, same = 0, end = 0;
    while (same < shorter && a.p[same] == b.p[same])
        same++;
    while (end < shorter - same && a.p[a.n - 1 - end] == b.p[b.n - 1 - end])
        end++;
    return 2 * (same + end) > longer;
}

/* A line of the base, and whether the new text has it. */
struct old_line {
    const struct st_run *run;
    struct st_str text;
    bool kept;
};

static struct old_line *old_lines(const struct st_document *base, const size_t *match,
                                  size_t *count)
{
    struct old_line *list = calloc(base->line_count + 1, sizeof *list);
    size_t n = 0;
    for (size_t i = 0; list != NULL && i < base->span_count; i++)
        for (uint32_t k = 0; k < base->spans[i].count; k++, n++) {
            const struct st_run *r = &base->runs[base->spans[i].run];
            list[n] = (struct old_line){r, st_run_line(r, base->spans[i].first + k),
                                        match[n] != ST_NO_LINE};
        }
    *count = n;
    return list;
}

/* Recent lines of other agents that the new text lacks, and that are newer than all it keeps. */
struct loss {
    uint64_t first; /* the first of their edits */
    struct st_dot dot;
    size_t count;
    struct st_str line, agent;
};

static struct loss find_loss(struct st_tracked *t, const struct old_line *list, size_t count)
{
    uint64_t kept = 0, now = t->s->log.env->wall_ms(t->s->log.env->ctx);
    struct loss loss = {0};
    for (size_t i = 0; i < count; i++)
        if (list[i].kept && list[i].text.n > 0 && list[i].run->edit > kept)
            kept = list[i].run->edit;
    for (size_t i = 0; i < count; i++) {
        const struct st_run *r = list[i].run;
        if (list[i].kept || r->edit <= kept || r->time.ms + RECENT_MS < now ||
            st_str_equal(r->agent, st_str_of(t->author)))
            continue;
        if (loss.count++ == 0)
            loss = (struct loss){r->edit, r->id.dot, 1, list[i].text, r->agent};
        if (r->edit < loss.first) {
            loss.first = r->edit;
            loss.dot = r->id.dot;
        }
    }
    return loss;
}

/* Whether the new text has lines that the base lacks, and none of them is a change of one that is
 * gone. */
static bool only_adds(const struct old_line *list, size_t count, struct st_str text,
                      const size_t *match)
{
    struct st_str line;
    bool added = false;
    size_t lines = 0;
    for (struct st_str rest = text; st_line_next(&rest, &line);)
        lines++;
    bool *known = calloc(lines + 1, sizeof *known);
    for (size_t i = 0; known != NULL && i < count; i++)
        if (match[i] != ST_NO_LINE)
            known[match[i]] = true;
    for (size_t j = 0; known != NULL && st_line_next(&text, &line); j++) {
        added = added || !known[j];
        for (size_t i = 0; !known[j] && i < count; i++)
            if (!list[i].kept && are_alike(list[i].text, line)) {
                free(known);
                return false;
            }
    }
    free(known);
    return added;
}

/*
 * An author who rewrites the file may have read it before other agents added lines. If all those
 * lines are missing and something else is new, the base is the text before them. If nothing is new,
 * the author removed them. That is reported, because the author may not have seen them.
 */
static int written_from_older(struct st_tracked *t, struct st_document *base, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    size_t *match = NULL, count;
    st_document_text(base, &before);
    enum st_code got =
        before.failed ? ST_NO_MEMORY : st_lines_match(st_buf_str(&before), text, &match);
    struct old_line *list = got == ST_OK ? old_lines(base, match, &count) : NULL;
    int code = list != NULL ? STRATA_OK : st_lib_no_memory(t->s);
    struct loss loss = list != NULL ? find_loss(t, list, count) : (struct loss){0};
    if (loss.count > 0 && only_adds(list, count, text, match)) {
        uint64_t edits = loss.first - 1;
        st_document_release(base);
        code = st_tracked_read_at(t, edits, base);
    } else if (loss.count > 0) {
        t->unseen = loss.dot;
        st_lib_notice(t->s,
                      "%s: %zu %s that %.*s added lately %s removed: \"%.*s\"; see: "
                      "strata pending --unseen",
                      t->e->path, loss.count, loss.count == 1 ? "line" : "lines",
                      loss.agent.n > 0 ? (int)loss.agent.n : 13,
                      loss.agent.n > 0 ? loss.agent.p : "another agent",
                      loss.count == 1 ? "was" : "were", loss.line.n < 80 ? (int)loss.line.n : 80,
                      loss.line.p);
    }
    free(list);
    free(match);
    return code;
}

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

/* Reads the text that the author had: that of `shown`, plus the later lines that `text` has too. */
static int read_base(struct st_tracked *t, const struct st_shown *shown, bool known, bool marked,
                     struct st_str text, struct st_document *base)
{
    int code = st_tracked_read_at(t, known ? shown->edits : 0, base);
    if (code == STRATA_OK && known && !marked)
        code = written_from_older(t, base, text);
    if (code == STRATA_OK && !marked && may_be_restored(t))
        return complete_restored(t, base, text);
    if (code == STRATA_OK && st_edit_complete(base, &t->text, text, known) != ST_OK)
        code = st_lib_no_memory(t->s);
    return code;
}

/* --- recording -------------------------------------------------------------------------------- */

static int write_changes(struct st_tracked *t, const struct st_document *base, struct st_str text,
                         bool found, unsigned had, unsigned form)
{
    struct st_file_ops *ops = &t->ops;
    struct st_str entity = st_str_of(t->entity);
    enum st_code got =
        t->merged && t->now.edits > 0
            ? st_edit_find_standins(base, entity, text, st_log_writer(&t->s->log).replica, ops)
            : st_edit_find(base, entity, text, found, ops);
    t->failed = got != ST_OK;
    if (form != had)
        st_tracked_reform(t, form);
    for (size_t i = 0; i < ops->count; i++) {
        ops->list[i].agent = st_str_of(t->author);
        if (ops->list[i].op.cuts.n > 0)
            ops->list[i].op.dot = t->unseen;
    }
    return st_tracked_apply(t);
}

int st_tracked_record(struct st_tracked *t, struct st_str file)
{
    struct st_shown shown;
    ST_AUTO(st_document_release) struct st_document base = {0};
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int code = st_tracked_check(t, t->e->path, file);
    if (code != STRATA_OK)
        return code;
    bool marked = !t->marked && st_files_seen_get(t->s, t->e->path, &shown);
    t->marked = t->marked || marked;
    if (marked)
        t->author = t->s->agent;
    bool known = marked || st_tracked_base(t, &shown), held = t->e->held;
    unsigned form = st_form_take_off(file, &text);
    if (!marked)
        code = st_tracked_ask(t, st_buf_str(&text));
    if (code == STRATA_OK && !known) {
        shown = t->now;
        code = st_tracked_find(t, st_buf_str(&text), &shown.edits);
        known = shown.edits > 0;
    }
    unsigned had = known ? shown.form : t->now.edits > 0 ? form : 0;
    if (code == STRATA_OK)
        code = text.failed ? st_lib_no_memory(t->s)
                           : read_base(t, &shown, known, marked, st_buf_str(&text), &base);
    if (code == STRATA_OK && known && t->merged && st_edit_leave_out(&base, &text) != ST_OK)
        code = st_lib_no_memory(t->s);
    if (code == STRATA_OK)
        code = write_changes(t, &base, st_buf_str(&text), !known, had, form);
    if (code == STRATA_OK && held && !known)
        st_lib_notice(t->s,
                      "%s was made from a text of another commit: its extra lines are shared now, "
                      "and the lines that it lacked are back",
                      t->e->path);
    return code;
}
