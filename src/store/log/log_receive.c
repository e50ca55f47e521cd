#include "store/log/log_receive.h"

#include "store/log/log_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Bytes gathered before one write: with what the last line adds, they stay in the processor's cache. */
#define COPY_SIZE (64u * 1024)

/* One writer's records in this copy. */
struct record_run {
    struct st_writer writer;
    uint64_t named;   /* in our context before */
    uint64_t end;     /* on our disk after copying */
    bool leftover;    /* an earlier process copied some of the new records */
    bool has_content; /* the new records hold more than "seen" and "version" */
};

/* A record with a "seen" operation: what it needs. */
struct need {
    size_t run;
    uint64_t counter;
    struct st_vector vector;
};

struct copier {
    int fd;                   /* the local segment; -1: none */
    uint64_t segment, offset; /* where buf starts */
    struct st_buf buf;
};

struct receiving {
    struct st_log *log;
    const char *other;
    bool published; /* `other` has the published form of our own log */
    struct st_vector context;
    struct record_run *runs;
    size_t run_count, run_cap;
    struct need *needs;
    size_t need_count, need_cap;
    struct st_record_scratch scratch;
    struct st_hlc latest;
    uint64_t number; /* the highest number in the received records */
    struct copier copier;
    struct st_received *out;
};

static enum st_code no_memory(struct st_log *log)
{
    return st_fail(&log->fault, ST_NO_MEMORY, "out of memory; nothing was received");
}

/* --- copying -------------------------------------------------------------------------------------
 */

static enum st_code copier_write(struct receiving *k)
{
    struct copier *c = &k->copier;
    if (c->fd < 0 || c->buf.n == 0)
        return ST_OK;
    int r = st_write_all(k->log->env, c->fd, c->buf.p, c->buf.n, c->offset);
    if (r < 0)
        return st_fail_system(&k->log->fault, r, "cannot store another copy's records in %s",
                              k->log->dir);
    c->offset += c->buf.n;
    st_buf_reset(&c->buf);
    return ST_OK;
}

/* Writes the rest, flushes, closes. */
static enum st_code copier_end(struct receiving *k)
{
    struct copier *c = &k->copier;
    if (c->fd < 0)
        return ST_OK;
    enum st_code code = copier_write(k);
#ifdef ST_DEFECT_NAME_BEFORE_FLUSH
    int r = 0;
#else
    int r = code == ST_OK ? k->log->env->fdatasync(k->log->env->ctx, c->fd) : 0;
#endif
    k->log->env->close(k->log->env->ctx, c->fd);
    c->fd = -1;
    st_buf_reset(&c->buf);
    return r < 0 ? st_fail_system(&k->log->fault, r, "cannot flush another copy's records in %s",
                                  k->log->dir)
                 : code;
}

static enum st_code copier_begin(struct receiving *k, struct st_writer w, uint64_t segment,
                                 uint64_t offset)
{
    const struct st_env *env = k->log->env;
    char dir[ST_PATH_SIZE], parent[ST_PATH_SIZE], path[ST_PATH_SIZE];
    enum st_code code = st_writer_path(&k->log->fault, dir, k->log->dir, w);
    if (code == ST_OK)
        code = st_segment_path(&k->log->fault, path, k->log->dir, w, segment);
    if (code == ST_OK)
        code = st_path(&k->log->fault, parent, k->log->dir, "log", NULL);
    if (code != ST_OK)
        return code;
    int r = env->mkdir(env->ctx, dir);
    if (r >= 0 || r == -EEXIST)
        r = offset == 0 ? env->sync_directory(env->ctx, parent) : 0;
    int fd = r < 0 ? r : env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0)
        return st_fail_system(&k->log->fault, fd, "cannot create %s", path);
    k->copier.fd = fd;
    k->copier.segment = segment;
    k->copier.offset = offset;
    /* What an interrupted copy left behind does not verify. */
    r = env->ftruncate(env->ctx, fd, offset);
    if (r >= 0)
        r = env->sync_directory(env->ctx, dir);
    return r < 0 ? st_fail_system(&k->log->fault, r, "cannot create %s", path) : ST_OK;
}

static enum st_code copy_line(struct receiving *k, const struct st_log_reader *r,
                              struct st_str line)
{
    struct copier *c = &k->copier;
    enum st_code code = ST_OK;
    if (c->fd >= 0 && c->segment != r->line_segment)
        code = copier_end(k);
    if (code == ST_OK && c->fd < 0)
        code = copier_begin(k, r->writer, r->line_segment, r->line_offset);
    if (code == ST_OK && c->buf.n >= COPY_SIZE)
        code = copier_write(k);
    if (code != ST_OK)
        return code;
    st_buf_add_str(&c->buf, line);
    return c->buf.failed ? no_memory(k->log) : ST_OK;
}

/* --- what a record needs ---------------------------------------------------------------------- */

static enum st_code need_add(struct receiving *k, size_t run, const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++) {
        if (r->ops[i].kind != ST_OP_SEEN) {
#ifdef ST_DEFECT_VERSION_ANSWERED
            k->runs[run].has_content = true;
#endif
            k->runs[run].has_content = k->runs[run].has_content || r->ops[i].kind != ST_OP_VERSION;
            continue;
        }
        if (!st_grow(&k->needs, &k->need_cap, k->need_count + 1, sizeof *k->needs))
            return no_memory(k->log);
        struct need *n = &k->needs[k->need_count++];
        n->run = run;
        n->counter = r->dot.counter;
        st_vector_init(&n->vector, k->log->alloc);
        if (!st_vector_join(&n->vector, &r->ops[i].vector))
            return no_memory(k->log);
    }
    return ST_OK;
}

static uint64_t end_of(const struct receiving *k, struct st_writer w)
{
    for (size_t i = 0; i < k->run_count; i++)
        if (st_writer_compare(k->runs[i].writer, w) == 0)
            return k->runs[i].end;
    return st_vector_get(&k->context, w);
}

static bool need_met(const struct receiving *k, const struct need *n)
{
    for (size_t i = 0; i < n->vector.count; i++)
        if (end_of(k, n->vector.entries[i].writer) < n->vector.entries[i].counter)
            return false;
    return true;
}

/* Shortens the runs until each remaining record has its whole context here. */
static void close_causally(struct receiving *k)
{
    bool changed = true;
#ifdef ST_DEFECT_EARLY_SHOWN
    return;
#endif
    while (changed) {
        changed = false;
        for (size_t i = 0; i < k->need_count; i++) {
            struct need *n = &k->needs[i];
            struct record_run *run = &k->runs[n->run];
            if (n->counter <= run->end && !need_met(k, n)) {
                k->out->waiting += run->end - (n->counter - 1);
                run->end = n->counter - 1;
                changed = true;
            }
        }
    }
}

/* --- one writer ------------------------------------------------------------------------------- */

static enum st_code note(struct receiving *k, size_t run, const struct st_record *head)
{
    if (st_hlc_compare(head->time, k->latest) > 0)
        k->latest = head->time;
#ifndef ST_DEFECT_NUMBER_NOT_RAISED
    if (head->number > k->number)
        k->number = head->number;
#endif
    k->runs[run].end = head->dot.counter;
    return need_add(k, run, head);
}

/* Scans this writer's local records. If *known is set, *checksum is that of the last one. */
static enum st_code scan_ours(struct receiving *k, size_t run, uint64_t *checksum, bool *known)
{
    struct st_log_reader r;
    struct st_str line;
    struct st_record head;
    struct record_run *ours = &k->runs[run];
    enum st_code code =
        st_log_reader_open(&r, k->log->env, k->log->alloc, k->log->dir, ours->writer);
    if (code == ST_OK && ours->named > 0)
        code = st_log_reader_find(&r, ours->named + 1);
    r.scratch = &k->scratch;
    while (code == ST_OK && (code = st_log_reader_next(&r, &line, &head)) == ST_OK)
        code = note(k, run, &head);
    ours->leftover = ours->end > ours->named;
    *checksum = r.checksum;
    *known = r.checksum_known;
    if (r.counter < ours->named && code != ST_VERSION)
        code = st_fail(&r.fault, ST_DAMAGED, "%s ends before record %" PRIu64, r.dir, ours->named);
    else if (code == ST_NOT_FOUND || code == ST_DAMAGED)
        code = ST_OK; /* an interrupted copy: written again */
    if (code != ST_OK)
        k->log->fault = r.fault;
    st_log_reader_close(&r);
    return code;
}

static void forked(struct receiving *k, struct st_writer w)
{
    k->out->forks++;
    snprintf(k->out->fork, sizeof k->out->fork, "%016" PRIx64 "-%016" PRIx64, w.replica, w.epoch);
}

/* Whether the last record read from the other copy differs from the local one with the same dot. */
static bool differs(struct receiving *k, const struct st_log_reader *theirs)
{
    struct st_log_reader r;
    struct st_str line;
    struct st_record head;
    if (theirs->counter == 0 || !theirs->checksum_known)
        return false;
    bool other = false;
    enum st_code code =
        st_log_reader_open(&r, k->log->env, k->log->alloc, k->log->dir, theirs->writer);
    if (code == ST_OK)
        code = st_log_reader_find(&r, theirs->counter);
    if (code == ST_OK && st_log_reader_next(&r, &line, &head) == ST_OK)
        other = head.checksum != theirs->checksum;
    st_log_reader_close(&r);
    return other;
}

static enum st_code copy_theirs(struct receiving *k, size_t run, uint64_t checksum, bool known)
{
    struct st_log_reader r;
    struct st_str line;
    struct st_record head;
    struct record_run *ours = &k->runs[run];
    uint64_t here = ours->end;
    enum st_code code = st_log_reader_open(&r, k->log->env, k->log->alloc, k->other, ours->writer);
    if (code == ST_OK && here > 0)
        code = st_log_reader_find(&r, here + 1);
    if (code == ST_OK && known && here > 0 && r.counter == here && r.checksum_known &&
        r.checksum != checksum) {
        forked(k, ours->writer);
        code = ST_NOT_FOUND;
    } else if (code == ST_NOT_FOUND && differs(k, &r)) {
        forked(k, ours->writer);
    }
    r.scratch = &k->scratch;
    while (code == ST_OK && (code = st_log_reader_next(&r, &line, &head)) == ST_OK) {
        if (known && head.dot.counter == here + 1 && head.previous != checksum) {
            forked(k, ours->writer);
            break;
        }
        code = copy_line(k, &r, line);
        if (code == ST_OK)
            code = note(k, run, &head);
    }
    if (code == ST_NOT_FOUND || code == ST_DAMAGED)
        code = ST_OK; /* an append in progress, or damage: the whole records are copied */
    else if (code != ST_OK && k->log->fault.code == ST_OK)
        k->log->fault = r.fault;
    st_log_reader_close(&r);
    enum st_code end = copier_end(k);
    return code == ST_OK ? end : code;
}

static enum st_code receive_writer(struct receiving *k, struct st_writer w)
{
    if (!st_grow(&k->runs, &k->run_cap, k->run_count + 1, sizeof *k->runs))
        return no_memory(k->log);
    size_t run = k->run_count++;
    uint64_t named = st_vector_get(&k->context, w), checksum = 0;
    k->runs[run] = (struct record_run){.writer = w, .named = named, .end = named};
    bool known = true;
    enum st_code code = scan_ours(k, run, &checksum, &known);
    if (code == ST_OK)
        code = copy_theirs(k, run, checksum, known);
    return code;
}

/* --- the whole -------------------------------------------------------------------------------- */

/* Whether the other copy has records of our current epoch that are missing or different here. */
static enum st_code own_found(struct receiving *k, bool *found)
{
    struct st_tail tail;
    struct st_log_reader r;
    struct st_str line;
    struct st_record head;
    *found = false;
    enum st_code code = st_log_tail(k->log, &tail);
    if (code == ST_OK)
        code = st_log_reader_open(&r, k->log->env, k->log->alloc, k->other, st_log_writer(k->log));
    if (code != ST_OK)
        return code;
    code = st_log_reader_find(&r, tail.counter + 1);
    if (code == ST_OK)
        code = st_log_reader_next(&r, &line, &head);
#ifndef ST_DEFECT_OWN_FORK_UNSEEN
    *found = differs(k, &r);
#endif
    if (code == ST_OK) {
        /* The other copy may have received a record that was appended here just now. */
        code = st_log_tail(k->log, &tail);
        *found = *found || tail.counter < head.dot.counter;
    } else {
        code = ST_OK;
    }
    st_log_reader_close(&r);
    return code;
}

/* If each "seen" were answered with a "seen", two replicas would never stop. So such records are
 * named only together with records that have content. */
static bool worth_naming(const struct receiving *k)
{
    for (size_t i = 0; i < k->run_count; i++)
        if (k->runs[i].has_content && k->runs[i].end > k->runs[i].named)
            return true;
    return false;
}

/* The process that copied them may have died before its flush. */
static enum st_code flush_leftovers(struct receiving *k)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; i < k->run_count && code == ST_OK; i++)
        if (k->runs[i].leftover)
            code = st_writer_flush(k->log, k->runs[i].writer);
    return code;
}

static enum st_code name_them(struct receiving *k)
{
    if (!worth_naming(k))
        return ST_OK;
    struct st_op ops[2] = {{.kind = ST_OP_SEEN}}, *op = &ops[0];
    size_t count = 1;
    if (k->log->receive_op != NULL)
        ops[count++] = *k->log->receive_op;
    st_vector_init(&op->vector, k->log->alloc);
    bool ok = true;
    for (size_t i = 0; i < k->run_count && ok; i++) {
        const struct record_run *run = &k->runs[i];
        if (run->end <= run->named)
            continue;
        k->out->records += run->end - run->named;
        k->out->writers++;
        ok = st_vector_raise(&op->vector, run->writer, run->end);
    }
    enum st_code code = ok ? flush_leftovers(k)
                           : st_fail(&k->log->fault, ST_LIMIT,
                                     "more than %d writers in one workspace", ST_WRITERS_MAX);
    if (code == ST_OK && op->vector.count > 0)
        code = st_log_lock(k->log);
    if (code == ST_OK && op->vector.count > 0) {
        struct st_record r = {.ops = ops, .op_count = count, .number = k->number};
        code = st_log_append(k->log, &r, k->latest);
        st_log_unlock(k->log);
        if (code == ST_OK)
            code = st_log_wait_durable(k->log, r.dot.writer.epoch, r.dot.counter);
    }
    st_vector_release(&op->vector);
    return code;
}

static enum st_code receive_all(struct receiving *k)
{
    struct st_writer *writers = NULL;
    size_t count = 0;
    enum st_code code = st_log_writers(k->log->env, k->log->alloc, k->other, &writers, &count);
    if (code != ST_OK)
        return st_fail(&k->log->fault, code, "cannot list the logs in %s", k->other);
    bool found = false;
    if (k->published)
        code = st_fork_repair(k->log, k->other, &k->out->mended);
    if (code == ST_OK)
        code = own_found(k, &found);
    if (code == ST_OK && found) {
        k->out->own_found = true;
        code = st_log_renew(k->log, "doubt");
    }
    if (code == ST_OK)
        /* The context includes our own records, which other copies may have seen. */
        code = st_log_context(k->log, &k->context);
    struct st_writer own = st_log_writer(k->log);
    for (size_t i = 0; i < count && code == ST_OK; i++)
        if (st_writer_compare(writers[i], own) != 0)
            code = receive_writer(k, writers[i]);
    free(writers);
    if (code == ST_OK) {
#ifndef ST_DEFECT_TAKE_UNCLOSED
        close_causally(k);
#endif
        code = name_them(k);
    }
    return code;
}

/* An empty replica joins the other copy's workspace. */
static enum st_code check_workspace(struct st_log *log, const char *other, uint64_t workspace,
                                    bool adopt, struct st_received *out)
{
    if (workspace == log->identity.workspace)
        return ST_OK;
    struct st_tail tail;
    enum st_code code = st_log_tail(log, &tail);
    if (code != ST_OK)
        return code;
    if (tail.counter > 0 && !adopt) {
        st_fail(&log->fault, ST_CONFLICT, "%s is another workspace (%016" PRIx64 ")", other,
                workspace);
        return st_hint(&log->fault, "nothing was received; --adopt accepts its records anyway");
    }
    out->joined = tail.counter == 0;
    return out->joined ? st_log_set_workspace(log, workspace) : ST_OK;
}

static enum st_code receive_logs(struct st_log *log, const char *dir, uint64_t workspace,
                                 bool adopt, bool published, struct st_received *out)
{
    struct receiving k = {
        .log = log, .other = dir, .published = published, .copier.fd = -1, .out = out};
    memset(out, 0, sizeof *out);
    log->fault.code = ST_OK;
    enum st_code code = st_log_take(log, ST_LOCK_RECEIVE, log->wait_ms);
    if (code != ST_OK)
        return code;
    st_vector_init(&k.context, log->alloc);
    st_buf_init(&k.copier.buf, log->alloc);
    st_record_scratch_init(&k.scratch, log->alloc);
    code = check_workspace(log, dir, workspace, adopt, out);
    if (code == ST_OK)
        code = receive_all(&k);
    if (k.copier.fd >= 0)
        log->env->close(log->env->ctx, k.copier.fd);
    st_log_drop(log, ST_LOCK_RECEIVE);
    for (size_t i = 0; i < k.need_count; i++)
        st_vector_release(&k.needs[i].vector);
    free(k.needs);
    free(k.runs);
    st_vector_release(&k.context);
    st_buf_release(&k.copier.buf);
    st_record_scratch_release(&k.scratch);
    return code;
}

enum st_code st_receive_published(struct st_log *log, const char *dir, uint64_t workspace,
                                  struct st_received *out)
{
    return receive_logs(log, dir, workspace, false, true, out);
}

enum st_code st_receive(struct st_log *log, const char *other_state_dir, bool adopt,
                        struct st_received *out)
{
    struct st_log there = {.env = log->env};
    memset(out, 0, sizeof *out);
    if (strlen(other_state_dir) >= ST_PATH_SIZE)
        return st_fail(&log->fault, ST_LIMIT, "the path is over %d bytes", ST_PATH_SIZE - 1);
    strcpy(there.dir, other_state_dir);
    enum st_code code = st_identity_load(&there);
    if (code != ST_OK) {
        log->fault = there.fault;
        return code;
    }
    if (st_fork_under_way(log->env, other_state_dir)) {
        st_fail(&log->fault, ST_UNAVAILABLE, "a process died while it repaired the log of %s",
                other_state_dir);
        return st_hint(&log->fault,
                       "nothing was received; any strata command there finishes the repair");
    }
    return receive_logs(log, other_state_dir, there.identity.workspace, adopt, false, out);
}
