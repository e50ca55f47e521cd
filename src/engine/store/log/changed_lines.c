/* changed_lines.c - goes through the segments of a state, and stores their repairs. */
#include "engine/store/log/changed_lines.h"

#include "base/os/file_replace.h"
#include "engine/store/log/fork_repair.h"
#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_internal.h"
#include "engine/store/log/segment_draft.h"
#include "engine/store/log/snapshot_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

struct repair {
    struct st_log log;
    const struct st_line_repair *how;
    struct st_vector context; /* what the current epoch has seen: the other records that count */
    struct st_snapshot snapshot;
    struct st_buf file, source, result;
};

/* --- files ------------------------------------------------------------------------------------ */

static struct st_pathname quarantine_file(const struct repair *m,
                                          const struct st_changed_segment *s, bool settled)
{
    return st_path_in(m->log.dir, "quarantine/%s%016" PRIx64 "-%" PRIu64 ".changed",
                      settled ? ST_QUARANTINE_SETTLED "/" : "", s->writer.epoch, s->first);
}

/* Appends a file to `out`. A missing file counts as empty. */
static enum st_code add_file(struct repair *m, const char *path, struct st_buf *out)
{
    enum st_code code = st_file_get(path, ST_FILE_SIZE_MAX, out, NULL, &m->log.fault);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* Sets m->source to the changed lines that earlier repairs have kept. */
static enum st_code read_quarantine(struct repair *m, const struct st_changed_segment *s)
{
    st_buf_reset(&m->source);
    enum st_code code = add_file(m, quarantine_file(m, s, true).text, &m->source);
    return code == ST_OK ? add_file(m, quarantine_file(m, s, false).text, &m->source) : code;
}

static enum st_code put_durably(struct repair *m, struct st_pathname path,
                                const struct st_buf *text)
{
    if (text->failed)
        return st_fail(&m->log.fault, ST_NO_MEMORY, "out of memory");
    enum st_code code = st_file_put(m->log.env, path.text, st_buf_str(text), true, &m->log.fault);
    *strrchr(path.text, '/') = '\0';
    return code == ST_OK ? st_dir_flush(&m->log, path.text) : code;
}

/* If all originals are back, the changed lines need no attention. */
static enum st_code keep_changed(struct repair *m, const struct st_changed_segment *s)
{
    bool settled = s->changed + s->lost + s->stand_ins == 0;
    char note[128];
    enum st_code code = read_quarantine(m, s);
    st_buf_add_str(&m->source, s->lines);
    if (s->lost > 0) {
        snprintf(note, sizeof note, "# lost records: %zu; what the index knew of them follows\n",
                 s->lost);
        st_buf_add_text(&m->source, note);
        m->how->remains(m->how->arg, s, &m->source);
    }
    if (code == ST_OK)
        code = st_dir_create(&m->log, st_path_in(m->log.dir, "quarantine").text);
    if (code == ST_OK)
        code = st_dir_create(&m->log,
                             st_path_in(m->log.dir, "quarantine/" ST_QUARANTINE_SETTLED).text);
    if (code == ST_OK)
        code = put_durably(m, quarantine_file(m, s, settled), &m->source);
    if (code == ST_OK)
        m->log.env->unlink(m->log.env->ctx, quarantine_file(m, s, !settled).text);
    return code;
}

static enum st_code store(struct repair *m, const struct st_segment_draft *d)
{
    const struct st_changed_segment *s = &d->found;
    enum st_code code = keep_changed(m, s);
    st_point(&m->log, "lines.kept");
    if (code == ST_OK && d->moves && (code = st_log_disown(&m->log)) == ST_UNAVAILABLE)
        code = ST_OK;
    st_buf_add_str(&m->result, d->rest);
    if (code == ST_OK)
        code = st_writer_create(&m->log, s->writer);
    if (code == ST_OK)
        code = put_durably(m, st_segment_file(m->log.dir, s->writer, s->first), &m->result);
    st_point(&m->log, "lines.replaced");
    return code;
}

/* --- one segment ------------------------------------------------------------------------------ */

static enum st_code draft(struct repair *m, struct st_segment_draft *d)
{
    struct st_pathname path = st_segment_file(m->log.dir, d->found.writer, d->found.first);
    st_buf_reset(&m->file);
    st_buf_reset(&m->result);
    enum st_code code = add_file(m, path.text, &m->file);
    st_segment_draft_read(d, st_buf_str(&m->file));
    if (code == ST_OK && !st_segment_draft_is_whole(d)) {
        code = read_quarantine(m, &d->found);
        st_buf_add_str(&m->source, d->found.lines);
        st_segment_draft_offer(d, st_buf_str(&m->source));
    }
    for (st_line_source *const *s = m->how->sources; *s != NULL && !st_segment_draft_is_whole(d);
         s++) {
        st_buf_reset(&m->source);
        (*s)(m->how->arg, &d->found, &m->source);
        st_segment_draft_offer(d, st_buf_str(&m->source));
    }
    if (d->code == ST_OK)
        st_segment_draft_write(d, &m->result);
    if (d->code == ST_VERSION)
        return st_made_by_newer(&m->log.fault, "a record", path.text);
    return d->code == ST_OK ? code : st_fail(&m->log.fault, ST_NO_MEMORY, "out of memory");
}

static enum st_code join_context(struct repair *m, struct st_record_scratch *scratch)
{
    for (struct st_str rest = st_buf_str(&m->result); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        struct st_record r;
        line.n++;
        if (!st_record_may_see(line) || st_record_decode(line, scratch, &r) != ST_OK)
            continue;
        for (size_t i = 0; i < r.op_count; i++)
            if (r.ops[i].kind == ST_OP_SEEN && !st_vector_join(&m->context, &r.ops[i].vector))
                return st_fail(&m->log.fault, ST_NO_MEMORY, "out of memory");
    }
    return ST_OK;
}

static bool is_current(const struct repair *m, struct st_writer w)
{
    return st_writer_compare(w, st_log_writer(&m->log)) == 0;
}

static enum st_code repair_segment(struct repair *m, struct st_segment_draft *d)
{
    struct st_changed_segment *s = &d->found;
    enum st_code code = draft(m, d);
    if (code == ST_OK && is_current(m, s->writer))
        code = join_context(m, &d->scratch);
    /* Without a known end, an unreadable last line may be a record or not. */
    bool exact = s->changed + s->lost + s->stand_ins == 0 && !(d->end_unknown && d->unread_at_end);
    s->repairable &= exact || m->how->stand_ins;
    s->repaired = m->how->write && s->repairable && (s->damaged || s->restored > 0);
    if (code == ST_OK && s->repaired)
        code = store(m, d);
    if (code == ST_OK && (s->damaged || s->restored + s->stand_ins > 0))
        m->how->report(m->how->arg, s);
    return code;
}

/* --- all segments ----------------------------------------------------------------------------- */

/* If a segment follows before `last`, the draft ends there, and that one names its last checksum. */
static enum st_code end_at_next(struct repair *m, struct st_segment_draft *d)
{
    struct st_pathname dir = st_writer_dir(m->log.dir, d->found.writer);
    uint64_t next = 0, end = d->last;
    enum st_code code;
    while ((code = st_segment_find(m->log.env, dir.text, d->last, &next, &m->log.fault)) == ST_OK &&
           next > d->found.first)
        d->last = next - 1;
    if (code != ST_OK || d->last == end)
        return code;
    struct st_walk walk;
    st_walk_segment(&walk, &m->log, d->found.writer, st_tail_before(d->last + 1));
    d->after = st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD) ? walk.record.previous : 0;
    d->may_end_early = d->end_unknown = false;
    return st_walk_close_at_break(&walk, ST_OK);
}

/* A counter of UINT64_MAX is unknown. */
static enum st_code repair_writer(struct repair *m, struct st_writer w, struct st_tail end)
{
    uint64_t first;
    enum st_code code = st_log_start_after(&m->log, &m->snapshot, w, &first);
    struct st_segment_draft d = {.last = first - 1};
    while (code == ST_OK && d.last < end.counter && !d.ends_early) {
        d = (struct st_segment_draft){.replacements = m->how->replacements,
                                      .found = {.writer = w, .first = d.last + 1},
                                      .before = d.after,
                                      .last = end.counter,
                                      .after = end.checksum,
                                      .may_end_early = is_current(m, w),
                                      .end_unknown = end.counter == UINT64_MAX};
        code = end_at_next(m, &d);
        if (code == ST_OK)
            code = repair_segment(m, &d);
        st_segment_draft_release(&d);
    }
    return code;
}

/* After a restart or a failed flush, only the records up to the watermark have to be there. */
static struct st_tail current_end(const struct st_log *log)
{
    if (!st_page_of_epoch(log))
        return (struct st_tail){.counter = UINT64_MAX};
    if (st_page_valid(log) && !st_page_frozen(log->page))
        return st_page_tail(log->page);
    return (struct st_tail){.counter = st_page_durable(log->page)};
}

/* Repairs either the folds of the context, or its other writers. */
static enum st_code repair_context(struct repair *m, bool folds)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < m->context.count; i++) {
        struct st_vector_entry e = m->context.entries[i];
        if (!is_current(m, e.writer) && st_writer_is_fold(e.writer) == folds)
            code = repair_writer(m, e.writer, (struct st_tail){.counter = e.counter});
    }
    return code;
}

static enum st_code repair_all(struct repair *m)
{
    struct st_tail end = current_end(&m->log);
    enum st_code code = st_snapshot_current(&m->log, &m->snapshot);
    if (code == ST_OK)
        code = repair_writer(m, st_log_writer(&m->log), end);
    if (code == ST_OK)
        code = repair_context(m, true);
    if (code != ST_OK)
        return code;
    st_folds_expand_readable(&m->log, &m->context);
    return repair_context(m, false);
}

enum st_code st_lines_repair(const struct st_env *env, const struct st_alloc *alloc,
                             const char *dir, const struct st_line_repair *how,
                             struct st_fault *fault)
{
    struct repair m = {.how = how, .context.alloc = alloc};
    m.file = m.source = m.result = (struct st_buf){.alloc = alloc};
    enum st_code code = how->write ? st_log_open_locked(&m.log, env, alloc, dir, "strata doctor")
                                   : st_log_open(&m.log, env, alloc, dir, true, "strata doctor");
    if (code == ST_OK && !st_fork_under_way(env, dir))
        code = repair_all(&m);
    *fault = m.log.fault;
    st_log_close(&m.log);
    st_vector_release(&m.context);
    st_snapshot_release(&m.snapshot);
    st_buf_release(&m.file);
    st_buf_release(&m.source);
    st_buf_release(&m.result);
    return code;
}
