/*
 * removal_undo.c - the text that a file would have without a removal, and the edit that restores it.
 *
 * A removed line keeps its place among the others (engine/eventual/tracked_text.h). So showing it
 * again needs no merge, and every later edit stays. Two kinds of later lines give way to the old order:
 * one that repeats a restored line goes, and one that would precede a restored passage follows it.
 */
#include "api/files/removals/removals.h"

#include "api/facts/facts.h"
#include "api/files/merges/tracked_merge.h"
#include "api/files/merges/tracked_saves.h"
#include "base/util/hash_map.h"
#include "engine/merge/json_scan.h"

#include <stdlib.h>

static enum st_code find_edit(struct st_tracked *t, struct st_run_id id, uint64_t edit_count,
                              uint64_t *number, uint64_t *time_ms)
{
    struct st_past_op past;
    enum st_code code =
        st_history_find(t->s, st_str_of(t->entity), ST_STR(ST_DOCUMENT_TEXT), id.dot, id.op, &past);
    if (code == ST_OK) {
        *number = edit_count - past.newer_count;
        *time_ms = past.record.time.ms;
    }
    return code;
}

static enum st_code find_edits_of_cut(struct st_tracked *t, const struct st_file_removal *removal,
                                      struct st_undone_edits *out)
{
    uint64_t edit_count = 0, time_ms = 0;
    enum st_code code = st_document_edits(st_index_kv(t->s->index), st_str_of(t->entity),
                                          &t->s->read, &edit_count, NULL);
    if (code == ST_OK)
        code = find_edit(t, removal->last, edit_count, &out->last, &time_ms);
    if (code == ST_OK)
        code = find_edit(t, removal->first, edit_count, &out->first, &time_ms);
    out->before_ms = time_ms - 1;
    return code;
}

/* A deletion removes no line, but a new file with the same name does. That file's lines stay. An older edit may
 * arrive after that file. Then it counts as part of it, so the lines that it removed return too. */
static enum st_code find_edits_after_deletion(struct st_tracked *t, uint64_t deleted_ms,
                                              struct st_undone_edits *out)
{
    uint64_t edits_before = 0;
    enum st_code code = st_history_edits_before(t->s, t->entity, deleted_ms, &edits_before);
    *out =
        (struct st_undone_edits){edits_before + 1, UINT64_MAX, true, .before_ms = deleted_ms - 1};
    return code;
}

static int find_edits(struct st_tracked *t, const struct st_file_removal *removal,
                      struct st_undone_edits *out)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = removal->deleted_ms != 0
                           ? find_edits_after_deletion(t, removal->deleted_ms, out)
                           : find_edits_of_cut(t, removal, out);
    if (got != ST_NOT_FOUND)
        return st_lib_end_with(t->s, got);

    st_lib_end(t->s);
    st_lib_fail(t->s, ST_NOT_FOUND, "this replica lacks the edit that removed the lines of %s",
                removal->path);
    return st_lib_hint(t->s, "run `strata sync`, or use `strata revert FILE --to TIME`");
}

/* --- the text --------------------------------------------------------------------------------- */

/* What a line is to the removal. Twins count as one line, with the highest of their roles. */
enum line_role {
    ROLE_NONE,
    ROLE_REMOVED_LATER, /* it stays out, but it marks the place of a line that has replaced it */
    ROLE_LATER,
    ROLE_RESTORED,
    ROLE_KEPT,
};

struct restoration {
    struct st_document d;
    unsigned char *roles;   /* of all lines, in the order of their states */
    struct st_map restored; /* how often each restored line occurs */
    struct st_map copies;   /* the same for the lines that repairs have written since */
    struct st_buf waiting;  /* later lines that are to follow the current passage */
    size_t written_size;    /* of those */
};

static unsigned char *roles_of(const struct restoration *r, const struct st_run *run)
{
    return r->roles + (r->d.runs[run->first_twin].states - r->d.runs[0].states);
}

static void give_role(unsigned char *role, enum line_role new_role)
{
    if (*role < new_role)
        *role = (unsigned char)new_role;
}

/* Shows the lines of the run that have a role. Returns whether any of them is restored. */
static bool assign_roles(struct restoration *r, struct st_run *run, struct st_undone_edits edits)
{
    bool is_old = run->edit < edits.first;
    if (!is_old && run->edit <= edits.last && !edits.follow_deletion)
        memset(run->states, ST_LINE_GONE, run->line_count);

    unsigned char *roles = roles_of(r, run);
    for (uint32_t line = 0; line < run->line_count; line++)
        if (run->states[line] != ST_LINE_GONE)
            give_role(&roles[line], is_old ? ROLE_KEPT : ROLE_LATER);

    bool has_restored = false;
    struct st_cuts cuts = run->cuts;
    for (struct st_cut cut; is_old && st_cut_take(&cuts, &cut);) {
        if (cut.edit < edits.first)
            continue;
        bool is_undone = cut.edit <= edits.last;
        has_restored |= is_undone;
        for (uint32_t line = cut.first; line < cut.first + cut.count; line++) {
            run->states[line] = ST_LINE_SHOWN;
            give_role(&roles[line], is_undone ? ROLE_RESTORED : ROLE_REMOVED_LATER);
        }
    }
    return has_restored;
}

static void leave_out_lines(struct restoration *r, struct st_str cuts)
{
    for (struct st_lines_id lines; st_lines_take(&cuts, &lines);) {
        const struct st_run *run = st_document_run(&r->d, lines.run);
        for (uint32_t i = lines.first; run != NULL && i <= lines.last && i < run->line_count; i++)
            if (roles_of(r, run)[i] == ROLE_RESTORED)
                roles_of(r, run)[i] = ROLE_REMOVED_LATER;
    }
}

static bool is_by_repair(const struct st_run *run)
{
    return st_str_equal(run->agent, ST_STR(ST_REPAIR_AGENT));
}

static void count_copies(struct restoration *r, const struct st_run *run)
{
    for (uint32_t i = 0; is_by_repair(run) && i < run->line_count; i++)
        if (roles_of(r, run)[i] == ROLE_LATER && st_line_words(st_run_line(run, i)).n > 0)
            ++*st_map_at(&r->copies, 0, st_run_line(run, i));
}

static void restore_originals(struct restoration *r, struct st_run *run, struct st_cut cut)
{
    for (uint32_t i = cut.first; i < cut.first + cut.count; i++) {
        struct st_str line = st_run_line(run, i);
        if (st_map_get(&r->copies, 0, line) == 0)
            continue;
        --*st_map_at(&r->copies, 0, line);
        run->states[i] = ST_LINE_SHOWN;
        give_role(&roles_of(r, run)[i], ROLE_RESTORED);
    }
}

/* A merge with the removal may have moved a concurrent line out of its passage, by writing it again. If that copy
 * is still there, the original counts as restored, and so the copy goes. */
static void restore_moved_lines(struct restoration *r, uint64_t first_edit)
{
    struct st_run *end = r->d.runs + r->d.run_count;
    for (const struct st_run *run = r->d.runs; run < end; run++)
        count_copies(r, run);

    for (struct st_run *run = r->d.runs; run < end; run++) {
        struct st_cuts cuts = run->cuts;
        for (struct st_cut cut; st_cut_take(&cuts, &cut);)
            if (cut.edit >= first_edit)
                restore_originals(r, run, cut);
    }
}

/* Returns the number of saves that have restored lines. The runs of one save are adjacent. */
static size_t assign_all_roles(struct restoration *r, struct st_undone_edits edits)
{
    size_t saves = 0;
    const struct st_run *counted = NULL;
    for (struct st_run *run = r->d.runs; run < r->d.runs + r->d.run_count; run++) {
        if (!assign_roles(r, run, edits))
            continue;
        saves += counted == NULL || st_dot_compare(counted->id.dot, run->id.dot) != 0;
        counted = run;
    }
    leave_out_lines(r, edits.others_cuts);
    restore_moved_lines(r, edits.first);
    st_document_order(&r->d);
    return saves;
}

static void count_restored_lines(struct restoration *r)
{
    for (const struct st_span *span = r->d.spans; span < r->d.spans + r->d.span_count; span++) {
        const struct st_run *run = &r->d.runs[span->run];
        for (uint32_t line = span->first; line < span->first + span->count; line++) {
            struct st_str text = st_run_line(run, line);
            if (roles_of(r, run)[line] == ROLE_RESTORED && text.n > 0)
                ++*st_map_at(&r->restored, 0, text);
        }
    }
}

static void add_line(struct st_buf *out, struct st_str text)
{
    st_buf_add_str(out, text);
    st_buf_add_char(out, '\n');
}

/* Writes that many of the waiting lines, at most. */
static void write_waiting(struct restoration *r, size_t count, struct st_buf *out)
{
    struct st_str rest = st_buf_str(&r->waiting);
    st_take_front(&rest, r->written_size);
    for (; count > 0 && rest.n > 0; count--)
        add_line(out, st_take_until(&rest, '\n'));
    r->written_size = r->waiting.n - rest.n;
}

/* An author's subheading or rule may appear twice, since the later lines below it need it. */
static bool repeats_restored_line(const struct restoration *r, const struct st_run *run,
                                  struct st_str text)
{
    bool is_structure = st_text_starts(text, "##") || st_line_words(text).n == 0;
    bool is_needed = is_structure && !is_by_repair(run);
    return !is_needed && st_map_get(&r->restored, 0, text) > 0;
}

/* A passage is what stands between two lines that the removal has left. A later line inside it was
 * written by someone who still had the passage, so it is at its place. */
static void write_lines(struct restoration *r, struct st_buf *out)
{
    bool is_in_passage = false;
    for (const struct st_span *span = r->d.spans; span < r->d.spans + r->d.span_count; span++) {
        const struct st_run *run = &r->d.runs[span->run];
        for (uint32_t line = span->first; line < span->first + span->count; line++) {
            struct st_str text = st_run_line(run, line);
            enum line_role role = roles_of(r, run)[line];
            if (role == ROLE_LATER && repeats_restored_line(r, run, text)) {
                --*st_map_at(&r->restored, 0, text);
            } else if (role == ROLE_LATER && !is_in_passage) {
                add_line(&r->waiting, text);
            } else if (role == ROLE_LATER) {
                /* A repair has spaced the lines that it kept, but the passage has its own blank lines. */
                if (!is_by_repair(run) || text.n > 0)
                    add_line(out, text);
            } else if (role == ROLE_REMOVED_LATER) {
                write_waiting(r, 1, out);
                is_in_passage = false;
            } else {
                write_waiting(r, role == ROLE_KEPT ? SIZE_MAX : 0, out);
                add_line(out, text);
                is_in_passage = role == ROLE_RESTORED;
            }
        }
    }
    write_waiting(r, SIZE_MAX, out);
}

static void restoration_release(struct restoration *r)
{
    st_document_release(&r->d);
    free(r->roles);
    (void)st_map_release(&r->restored);
    (void)st_map_release(&r->copies);
    st_buf_release(&r->waiting);
}

/* Sets *saves to the number of saves that had written the restored lines. */
static int write_undone(struct st_tracked *t, struct st_undone_edits edits, struct st_buf *out,
                        size_t *saves)
{
    ST_AUTO(restoration_release) struct restoration r = {.waiting = st_buf_new()};
    int code = st_tracked_read_at(t, t->now.edits, &r.d);
    if (code != STRATA_OK || r.d.run_count == 0)
        return code;

    r.roles = calloc(r.d.line_count, sizeof *r.roles);
    if (r.roles == NULL)
        return st_lib_no_memory(t->s);

    *saves = assign_all_roles(&r, edits);
    count_restored_lines(&r);
    write_lines(&r, out);
    bool failed = r.restored.failed || r.copies.failed || r.waiting.failed || out->failed;
    return failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_removal_texts_read(strata *s, const struct st_file_removal *removal,
                          struct st_removal_texts *out)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, removal->path);
    struct st_undone_edits edits = {0};
    *out = (struct st_removal_texts){.now = st_buf_new(), .undone = st_buf_new()};
    int code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = find_edits(&t, removal, &edits);
    if (code == STRATA_OK)
        code = write_undone(&t, edits, &out->undone, &out->lines.saves);
    if (code != STRATA_OK)
        return code;

    out->is_deleted = st_tracked_is_deleted(&t);
    if (!out->is_deleted)
        st_document_text(&t.text, &out->now);
    return !out->now.failed && st_removal_count_lines(out) ? STRATA_OK : st_lib_no_memory(s);
}

void st_removal_texts_release(struct st_removal_texts *texts)
{
    st_buf_release(&texts->now);
    st_buf_release(&texts->undone);
}

/* Old and new lines of a JSON file may not fit together. Then only the old text is of any use. */
static int keep_json_valid(struct st_tracked *t, struct st_undone_edits edits, struct st_buf *text)
{
    if (!st_tracked_is_json(t) || st_json_valid(st_buf_str(text)))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    int code = st_tracked_file_at(t, edits.first - 1, 0, &before);
    if (code != STRATA_OK || !st_json_valid(st_buf_str(&before)))
        return code;

    st_file_ops_release(&t->ops); /* they list conflicts of the other text */
    st_buf_reset(text);
    st_buf_add_str(text, st_buf_str(&before));
    return text->failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

static int write_restored(struct st_tracked *t, struct st_undone_edits edits, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf others_cuts = st_buf_new();
    bool is_merged;
    int code = st_removal_merge_saves(t, edits, &others_cuts, out, &is_merged);

    size_t saves;
    edits.others_cuts = st_buf_str(&others_cuts);
    if (code == STRATA_OK && !is_merged)
        code = write_undone(t, edits, out, &saves);
    return code == STRATA_OK ? keep_json_valid(t, edits, out) : code;
}

static int name_replaced_lines(struct st_tracked *t, const char *path, const struct st_buf *text)
{
    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new();
    st_document_text(&t->text, &now);
    struct st_removal_texts texts = {.now = now, .undone = *text};
    if (now.failed || !st_removal_count_lines(&texts))
        return st_lib_no_memory(t->s);

    size_t count = texts.lines.added;
    if (count > 0)
        st_lib_notice(t->s, "%s: restoring replaces %zu %s; see `strata history %s`", path, count,
                      count == 1 ? "line" : "lines", st_lib_shell_word(t->s, t->entity));
    return STRATA_OK;
}

int st_removal_undo(strata *s, const struct st_file_removal *removal)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, removal->path);
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_undone_edits edits = {0};
    int code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = find_edits(&t, removal, &edits);
    if (code == STRATA_OK)
        code = write_restored(&t, edits, &text);
    if (code == STRATA_OK)
        code = name_replaced_lines(&t, removal->path, &text);
    if (code == STRATA_OK)
        code = st_tracked_put_back(&t, st_buf_str(&text), edits.before_ms);
    return code == STRATA_OK ? st_tracked_close_removal_conflicts(&t, edits.before_ms) : code;
}
