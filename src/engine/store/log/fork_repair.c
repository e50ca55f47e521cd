/* fork_repair.c - the steps that repair a forked log, also after a crash. See fork_repair.h. */
#include "engine/store/log/fork_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum st_code st_fork_no_memory(struct st_fork *m)
{
    return st_fail(&m->log->fault, ST_NO_MEMORY, "out of memory; nothing was changed");
}

static void repair_init(struct st_fork *m, struct st_log *log)
{
    *m = (struct st_fork){.log = log, .next = log->identity};
    st_vector_init(&m->context, log->alloc);
    st_buf_init(&m->names, log->alloc);
}

static void repair_release(struct st_fork *m)
{
    for (size_t i = 0; i < m->count; i++)
        free(m->cuts[i].to);
    st_vector_release(&m->context);
    st_buf_release(&m->names);
    st_arena_reset(&m->lists);
}

/* --- the steps -------------------------------------------------------------------------------- */

static enum st_code file_remove(struct st_log *log, const char *path, const void *arg)
{
    (void)arg;
    int r = log->env->unlink(log->env->ctx, path);
    return r == -ENOENT ? ST_OK : st_io(log, r, "remove", path);
}

static enum st_code epoch_write(struct st_fork *m)
{
    struct st_pathname dir = st_writer_dir(m->log->dir, st_fork_writer(m));
    enum st_code code = st_dir_change(m->log, dir.text, file_remove, NULL);
    if (code == ST_OK)
        code = st_writer_create(m->log, st_fork_writer(m));
    return code == ST_OK ? st_fork_rewrite(m, false) : code;
}

/* Finds the end of the new epoch's log, which is already complete. */
static enum st_code epoch_end(struct st_fork *m)
{
    struct st_walk walk;
    st_walk_open(&walk, m->log, m->log->dir, (struct st_dot){st_fork_writer(m), 1});
    while (st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD))
        m->tail = walk.tail;
    if (walk.code == ST_NOT_FOUND)
        walk.code = ST_OK;
    return st_walk_close(&walk, ST_OK);
}

static enum st_code log_cut(struct st_log *log, const struct st_fork_cut *cut)
{
    enum st_code code = st_segments_aside(log, cut->writer, cut->keep);
    if (code != ST_OK || cut->keep == 0)
        return code;
    uint64_t segment = 0;
    bool broken;
    code = st_segment_find(log->env, st_writer_dir(log->dir, cut->writer).text, cut->keep, &segment,
                           &log->fault);
    struct st_tail tail = st_tail_before(segment);
    if (code == ST_OK)
        code = st_segment_open(log, cut->writer, segment, 0);
    if (code == ST_OK)
        code = st_tail_scan(log, &tail, cut->keep, &broken);
    if (code == ST_OK)
        code = st_tail_cut(log, &tail);
    return code == ST_OK ? st_segment_flush(log) : code;
}

/* Reads a small file of the state whole, with a NUL behind it. A missing file counts as empty. The
 * caller releases *out, also after a failure. */
static enum st_code file_read(const struct st_log *log, const char *name, struct st_buf *out,
                              struct st_fault *fault)
{
    st_buf_init(out, log->alloc);
    for (size_t size = 4096; st_buf_reserve(out, size); size *= 2) {
        int n = st_read_start(log->env, st_path_in(log->dir, "%s", name).text, out->p, size);
        if (n == -ENOENT || n == -ENOTDIR)
            n = 0;
        if (n < 0)
            return st_fail_system(fault, n, "cannot read %s/%s", log->dir, name);
        st_buf_advance(out, (size_t)n);
        if (out->n < size)
            return ST_OK;
        st_buf_reset(out);
    }
    return st_fail(fault, ST_NO_MEMORY, "out of memory");
}

static enum st_code cuts_store(struct st_fork *m)
{
    struct st_buf text;
    char line[80];
    enum st_code code = file_read(m->log, "mended", &text, &m->log->fault);
    for (size_t i = 0; code == ST_OK && i < m->count; i++) {
        snprintf(line, sizeof line, "%016" PRIx64 " %016" PRIx64 " %" PRIu64 "\n",
                 m->cuts[i].writer.replica, m->cuts[i].writer.epoch, m->cuts[i].keep);
        if (text.n == 0 || memmem(text.p, text.n, line, strlen(line)) == NULL)
            st_buf_add_text(&text, line);
    }
    if (code == ST_OK && text.failed)
        code = st_fork_no_memory(m);
    if (code == ST_OK)
        code = st_log_replace(m->log, "mended", text.p, text.n);
    st_buf_release(&text);
    return code;
}

/* Empties the caches that name records by their dots: read marks, and renderings of views. */
static enum st_code caches_empty(struct st_log *log)
{
    enum st_code code = st_dir_change(log, st_path_in(log->dir, "reads").text, file_remove, NULL);
    if (code == ST_OK)
        code = st_dir_change(log, st_path_in(log->dir, "views/kept").text, file_remove, NULL);
    return code;
}

static enum st_code plan_store(struct st_fork *m)
{
    char text[(ST_FORK_LOGS_MAX + 1) * 80]; /* no line is longer */
    int n =
        snprintf(text, sizeof text, "strata-mend 1 %016" PRIx64 " %" PRIu64 " %" PRIu64 " %zu\n",
                 m->next.epoch, m->low, m->high, m->count);
    for (const struct st_fork_cut *cut = m->cuts; cut < m->cuts + m->count; cut++)
        n += snprintf(text + n, sizeof text - (size_t)n,
                      "%016" PRIx64 " %016" PRIx64 " %" PRIu64 " %" PRIu64 "\n",
                      cut->writer.replica, cut->writer.epoch, cut->keep, cut->end);
    return st_log_replace(m->log, "mend", text, (size_t)n);
}

static bool plan_parse(struct st_fork *m, const char *text)
{
    int n = 0;
    size_t count = 0;
    if (sscanf(text, "strata-mend 1 %16" SCNx64 " %" SCNu64 " %" SCNu64 " %zu\n%n", &m->next.epoch,
               &m->low, &m->high, &count, &n) != 4 ||
        n == 0 || count == 0 || count > ST_FORK_LOGS_MAX)
        return false;
    while (m->count < count) {
        struct st_fork_cut *cut = &m->cuts[m->count];
        text += n;
        n = 0;
        if (sscanf(text, "%16" SCNx64 " %16" SCNx64 " %" SCNu64 " %" SCNu64 "\n%n",
                   &cut->writer.replica, &cut->writer.epoch, &cut->keep, &cut->end, &n) != 4 ||
            n == 0 || cut->end < cut->keep)
            return false;
        m->count++;
    }
    return true;
}

/* Runs all steps that follow the stored plan. The append lock is held. */
static enum st_code finish(struct st_fork *m)
{
    struct st_log *log = m->log;
    bool stored = log->identity.epoch == m->next.epoch;
    memcpy(m->next.boot_id, log->boot_id, 16);
    snprintf(m->next.reason, sizeof m->next.reason, "doubt");
    st_suffix_renew(&m->next);
    st_segment_close(log);
    enum st_code code = stored ? epoch_end(m) : epoch_write(m);
    st_point(log, "mend.written");
    if (code == ST_OK)
        code = st_fingerprint(log, &m->next);
    if (code == ST_OK && !stored)
        code = st_identity_store(log, &m->next);
    st_point(log, "mend.stored");
    for (size_t i = 0; code == ST_OK && i < m->count; i++)
        code = log_cut(log, &m->cuts[i]);
    st_point(log, "mend.cut");
    if (code == ST_OK)
        code = caches_empty(log);
    if (code == ST_OK)
        code = cuts_store(m);
    if (code == ST_OK)
        code = file_remove(log, st_path_in(log->dir, "mend").text, NULL);
    if (code == ST_OK)
        code = st_dir_flush(log, log->dir);
    st_point(log, "mend.done");
    if (code != ST_OK)
        return code;
    if (!stored)
        log->identity = m->next;
    st_page_begin(log, &m->tail);
    log->began_epoch = true;
    log->quarantined_size = 0; /* the repair has its own notice */
    return ST_OK;
}

enum st_code st_fork_resume(struct st_log *log, bool *resumed)
{
    struct st_fork m;
    struct st_buf text;
    repair_init(&m, log);
    enum st_code code = file_read(log, "mend", &text, &log->fault);
    *resumed = text.n > 0;
    if (*resumed && plan_parse(&m, text.p))
        code = finish(&m);
    else if (*resumed)
        code = st_fail(&log->fault, ST_DAMAGED,
                       "%s/mend is damaged, so an interrupted repair of the log cannot be resumed",
                       log->dir);
    repair_release(&m);
    st_buf_release(&text);
    return code;
}

/* Freezes the log first, so that no process appends to it, even if a later step fails. */
static enum st_code begin(struct st_fork *m)
{
    struct st_log *log = m->log;
    enum st_code code = st_flush_all(log);
    if (code != ST_OK)
        return code;
    st_page_freeze(log, log->identity.epoch);
    st_point(log, "mend.frozen");
    code = plan_store(m);
    st_point(log, "mend.planned");
    return code == ST_OK ? finish(m) : code;
}

static enum st_code try_it(struct st_fork *m, const char *published)
{
    enum st_code code = st_fork_find(m, published, st_page_tail(m->log->page).counter);
    if (code != ST_OK || m->count == 0)
        return code;
    code = st_epoch_advance(m->log, &m->next.epoch);
    st_suffix_renew(&m->next);
    return code == ST_OK ? st_fork_rewrite(m, true) : code;
}

enum st_code st_fork_repair(struct st_log *log, const char *published, struct st_fork_repaired *out)
{
    struct st_fork m;
    *out = (struct st_fork_repaired){0};
    enum st_code code = st_log_lock(log);
    if (code != ST_OK)
        return code;
    repair_init(&m, log);
    code = try_it(&m, published);
    if (code == ST_OK && m.count > 0) {
        *out = (struct st_fork_repaired){m.records, m.low, m.high, ""};
        code = begin(&m);
        snprintf(out->suffix, sizeof out->suffix, "%s", m.next.number_suffix);
    } else if (m.hidden) {
        code = st_fork_refuse(&log->fault);
    } else if (code == ST_CONFLICT || code == ST_LIMIT || code == ST_INVALID) {
        code = ST_OK; /* reported like any other fork */
    }
    repair_release(&m);
    st_log_unlock(log);
    return code;
}

bool st_fork_under_way(const struct st_env *env, const char *state_dir)
{
    struct st_file_info info;
    return env->look(env->ctx, st_path_in(state_dir, "mend").text, &info) >= 0;
}

bool st_fork_keeps(const struct st_log *log, struct st_dot dot)
{
    struct st_fault ignored;
    struct st_buf text;
    bool keeps = true;
    char *rest = file_read(log, "mended", &text, &ignored) == ST_OK ? text.p : NULL;
    for (const char *line; keeps && (line = strsep(&rest, "\n")) != NULL;) {
        struct st_writer w;
        uint64_t keep;
        if (sscanf(line, "%16" SCNx64 " %16" SCNx64 " %" SCNu64, &w.replica, &w.epoch, &keep) == 3)
            keeps = st_writer_compare(w, dot.writer) != 0 || dot.counter <= keep;
    }
    st_buf_release(&text);
    return keeps;
}
