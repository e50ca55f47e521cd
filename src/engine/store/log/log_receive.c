#include "engine/store/log/log_receive.h"

#include "engine/store/log/lanes.h"
#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_search.h"
#include "engine/store/log/parcel_internal.h"
#include "engine/store/log/redaction.h"
#include "engine/store/log/snapshot_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* Bytes gathered before one write: with what the last line adds, they stay in the processor's cache. */
#define COPY_SIZE (64u * 1024)

/* One writer's records in this copy. */
struct record_run {
    struct st_writer writer;
    uint64_t named;    /* in our context before */
    uint64_t end;      /* on our disk after copying */
    uint64_t checksum; /* of our last record before copying; 0: not known */
    bool archived;     /* our last record is only in the snapshot */
    bool leftover;     /* an earlier process copied some of the new records */
    bool has_content;  /* the new records hold more than "seen" and "version" */
};

/* A record, and one dot that its "seen" operation names. */
struct need {
    size_t run;
    uint64_t counter;
    struct st_dot seen;
};

struct receiving {
    struct st_log *log;
    const char *other; /* NULL: the records come in a parcel */
    struct st_vector context;
    struct st_snapshot snapshot; /* ours */
    struct st_redactions redactions;
    struct record_run *runs;
    size_t run_count, run_cap;
    struct st_vector run_numbers; /* for each writer: the index of its run, plus 1 */
    struct need *needs;
    size_t need_count, need_cap;
    struct st_hlc latest;
    uint64_t number;        /* the highest number in the received records */
    uint32_t format;        /* the highest that one of them names */
    bool copying;           /* into the open segment */
    struct st_buf gathered; /* lines that are not written yet */
    uint64_t offset;        /* where they end in the segment */
    struct st_received *out;
};

static enum st_code no_memory(struct st_log *log)
{
    return st_fail(&log->fault, ST_NO_MEMORY, "out of memory; nothing was received");
}

/* --- copying ---------------------------------------------------------------------------------- */

static enum st_code copy_write(struct receiving *k)
{
    struct st_str lines = st_buf_str(&k->gathered);
    (void)st_redact_lines(&k->redactions, k->gathered.p, k->gathered.n);
    enum st_code code = st_segment_write(k->log, lines, k->offset - lines.n);
    st_buf_reset(&k->gathered);
    return code;
}

/* Writes the rest, flushes, closes. */
static enum st_code copy_end(struct receiving *k)
{
    if (!k->copying)
        return ST_OK;
    k->copying = false;
    enum st_code code = copy_write(k);
    if (code == ST_OK)
        code = st_segment_flush(k->log);
    st_segment_close(k->log);
    return code;
}

/* Opens the local segment for the walk's record. */
static enum st_code copy_begin(struct receiving *k, const struct st_walk *from)
{
    struct st_log *log = k->log;
    enum st_code code = copy_end(k);
    if (from->tail.counter == from->tail.segment)
        k->offset = 0;
    if (code == ST_OK && k->offset == 0)
        code = st_writer_create(log, from->reader.writer);
    if (code == ST_OK)
        code = st_segment_open(log, from->reader.writer, from->tail.segment, ST_OPEN_CREATE);
    if (code == ST_OK) /* what an interrupted copy left behind does not verify */
        code = st_segment_io(log, log->env->ftruncate(log->env->ctx, log->fd, k->offset), "cut");
    k->copying = code == ST_OK;
    return code;
}

static enum st_code copy_line(struct receiving *k, const struct st_walk *from)
{
    enum st_code code = ST_OK;
    if (!k->copying || k->log->fd_segment != from->tail.segment)
        code = copy_begin(k, from);
    else if (k->gathered.n >= COPY_SIZE)
        code = copy_write(k);
    if (code != ST_OK)
        return code;
    st_buf_add_str(&k->gathered, from->line);
    k->offset += from->line.n;
    return k->gathered.failed ? no_memory(k->log) : ST_OK;
}

/* --- what a record needs ---------------------------------------------------------------------- */

static uint64_t end_of(const struct receiving *k, struct st_writer w)
{
    uint64_t number = st_vector_get(&k->run_numbers, w);
    return number > 0 ? k->runs[number - 1].end : st_vector_get(&k->context, w);
}

/* Shortens the runs until each remaining record has its whole context here. */
static void close_causally(struct receiving *k)
{
    bool changed = true;
    while (changed) {
        changed = false;
        for (size_t i = 0; i < k->need_count; i++) {
            struct need *n = &k->needs[i];
            struct record_run *run = &k->runs[n->run];
            if (n->counter <= run->end && end_of(k, n->seen.writer) < n->seen.counter) {
                k->out->waiting += run->end - (n->counter - 1);
                run->end = n->counter - 1;
                changed = true;
            }
        }
    }
}

/* --- one writer ------------------------------------------------------------------------------- */

static enum st_code note(struct receiving *k, size_t run, const struct st_record *r)
{
    if (st_hlc_compare(r->time, k->latest) > 0)
        k->latest = r->time;
    if (r->number > k->number)
        k->number = r->number;
    k->runs[run].end = r->dot.counter;
    for (const struct st_op *op = r->ops; op < r->ops + r->op_count; op++) {
        k->format = MAX(k->format, op->format);
        k->runs[run].has_content |= op->kind != ST_OP_SEEN && op->kind != ST_OP_VERSION;
        for (size_t i = 0; op->kind == ST_OP_SEEN && i < op->vector.count; i++) {
            if (!st_grow(&k->needs, &k->need_cap, k->need_count + 1, sizeof *k->needs))
                return no_memory(k->log);
            struct st_dot seen = {op->vector.entries[i].writer, op->vector.entries[i].counter};
            k->needs[k->need_count++] = (struct need){run, r->dot.counter, seen};
        }
    }
    return ST_OK;
}

/* Scans this writer's local records that are not named yet. */
static enum st_code scan_ours(struct receiving *k, size_t run)
{
    struct record_run *ours = &k->runs[run];
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_open(&walk, k->log, k->log->dir, (struct st_dot){ours->writer, 1});
    if (walk.code == ST_OK && ours->named > 0)
        walk.code = st_log_reader_behind(&walk.reader, ours->named);
    ours->archived = walk.code != ST_OK && ours->named > 0 &&
                     ours->named == st_vector_get(&k->snapshot.head.covers, ours->writer);
    if (ours->archived) { /* the log may go on with a new segment */
        walk.code = ST_OK;
        st_log_reader_seek(&walk.reader, ours->named + 1, 0, ours->named,
                           st_snapshot_head_end(&k->snapshot.head, ours->writer).checksum);
    }
    if (walk.reader.counter < ours->named)
        return st_walk_close(&walk, ST_OK);
    while (code == ST_OK && st_walk_next(&walk, UINT64_MAX, ST_DECODE_WHOLE))
        code = note(k, run, &walk.record);
    ours->leftover = ours->end > ours->named;
    ours->archived &= !ours->leftover;
    ours->checksum = walk.reader.checksum;
    k->offset = walk.reader.offset;             /* a stand-in here or there shifts the offsets */
    return st_walk_close_at_break(&walk, code); /* an interrupted copy is written again */
}

/* Whether the last record read from the other copy differs from the local one with the same dot. */
static bool differs(struct receiving *k, const struct st_log_reader *theirs)
{
    struct st_walk ours;
    if (theirs->counter == 0 || !theirs->checksum_known)
        return false;
    st_walk_open(&ours, k->log, k->log->dir, (struct st_dot){theirs->writer, theirs->counter});
    bool found = st_walk_next(&ours, UINT64_MAX, ST_DECODE_HEAD);
    st_walk_close_at_break(&ours, ST_OK);
    return found && ours.tail.checksum != theirs->checksum;
}

/* A segment begins with its first record, even if our snapshot covers that. */
static enum st_code copy_covered(struct receiving *k, const struct st_walk *next)
{
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_open(&walk, k->log, k->other, (struct st_dot){next->reader.writer, next->tail.segment});
    while (code == ST_OK && st_walk_next(&walk, next->tail.counter - 1, ST_DECODE_WHOLE))
        code = copy_line(k, &walk);
    return st_walk_close(&walk, code);
}

static enum st_code copy_theirs(struct receiving *k, size_t run)
{
    struct st_dot first = {k->runs[run].writer, k->runs[run].end + 1};
    uint64_t checksum = k->runs[run].checksum;
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_open(&walk, k->log, k->other, first);
    bool forked = walk.code == ST_NOT_FOUND && differs(k, &walk.reader);
    if (walk.code == ST_OK && checksum != 0 && walk.reader.checksum_known)
        forked = walk.reader.checksum != checksum;
    while (code == ST_OK && !forked && st_walk_next(&walk, UINT64_MAX, ST_DECODE_WHOLE)) {
        forked =
            checksum != 0 && walk.tail.counter == first.counter && walk.record.previous != checksum;
        if (forked)
            break;
        if (k->runs[run].archived && walk.tail.counter == first.counter)
            code = copy_covered(k, &walk);
        if (code == ST_OK)
            code = copy_line(k, &walk);
        if (code == ST_OK)
            code = note(k, run, &walk.record);
    }
    if (forked) {
        k->out->forks++;
        snprintf(k->out->fork, sizeof k->out->fork, "%016" PRIx64 "-%016" PRIx64,
                 first.writer.replica, first.writer.epoch);
    }
    /* A break is an append in progress, or damage: the whole records before it are copied. */
    return st_walk_close_at_break(&walk, code == ST_OK ? copy_end(k) : code);
}

static enum st_code run_begin(struct receiving *k, struct st_writer w)
{
    if (!st_grow(&k->runs, &k->run_cap, k->run_count + 1, sizeof *k->runs))
        return no_memory(k->log);
    bool is_first = st_vector_get(&k->run_numbers, w) == 0;
    if (is_first && !st_vector_raise(&k->run_numbers, w, k->run_count + 1))
        return st_log_vector_fail(k->log, k->run_numbers.count + 1);
    uint64_t named = st_vector_get(&k->context, w);
    k->runs[k->run_count] = (struct record_run){.writer = w, .named = named, .end = named};
    return scan_ours(k, k->run_count++);
}

static enum st_code receive_writer(struct st_log *log, struct st_writer w, void *arg)
{
    struct receiving *k = arg;
    if (st_writer_compare(w, st_log_writer(log)) == 0)
        return ST_OK;
    enum st_code code = run_begin(k, w);
    return code == ST_OK ? copy_theirs(k, k->run_count - 1) : code;
}

/* An earlier call may have copied records that were not worth naming then. Sync does not bring them
 * again, so a record that has seen them finds them here. Each new run may add needs. */
static enum st_code find_needed_here(struct receiving *k)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < k->need_count; i++) {
        struct st_dot seen = k->needs[i].seen;
        bool is_own = st_writer_compare(seen.writer, st_log_writer(k->log)) == 0;
        bool has_run = st_vector_get(&k->run_numbers, seen.writer) > 0;
        if (!is_own && !has_run && !st_vector_has(&k->context, seen))
            code = run_begin(k, seen.writer);
    }
    return code;
}

/* --- the whole -------------------------------------------------------------------------------- */

/* Whether the other copy has records of our current epoch that are missing or different here. */
static enum st_code own_found(struct receiving *k, bool *found)
{
    struct st_tail tail;
    struct st_walk walk;
    enum st_code code = st_log_tail(k->log, &tail);
    if (code != ST_OK)
        return code;
    st_walk_open(&walk, k->log, k->other, (struct st_dot){st_log_writer(k->log), tail.counter + 1});
    bool longer = st_walk_next(&walk, UINT64_MAX, ST_DECODE_HEAD);
    st_walk_close_at_break(&walk, ST_OK);
    *found = differs(k, &walk.reader);
    if (longer) {
        /* The other copy may have received a record that was appended here just now. */
        code = st_log_tail(k->log, &tail);
        *found = *found || tail.counter < walk.tail.counter;
    }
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

static enum st_code name_them(struct receiving *k)
{
    ST_ASSERT(k->log->locked[ST_LOCK_RECEIVE]);
    struct st_op ops[2] = {{.kind = ST_OP_SEEN}}, *op = &ops[0];
    size_t count = 1;
    if (k->log->receive_op != NULL)
        ops[count++] = *k->log->receive_op;
    st_vector_init(&op->vector, k->log->alloc);
    enum st_code code = ST_OK;
    for (size_t i = 0; i < k->run_count && code == ST_OK; i++) {
        const struct record_run *run = &k->runs[i];
        if (run->leftover) /* the process that copied them may have died before its flush */
            code = st_writer_flush(k->log, run->writer);
        if (run->end <= run->named)
            continue;
        k->out->records += run->end - run->named;
        k->out->writers++;
        if (!st_vector_raise(&op->vector, run->writer, run->end))
            code = st_log_vector_fail(k->log, op->vector.count + 1);
    }
    if (code == ST_OK)
        code = st_folds_admit(k->log, &k->context, &op->vector);
    if (code == ST_OK)
        code = st_log_raise_format(k->log, k->format);
    if (code == ST_OK)
        code = st_log_lock(k->log);
    if (code == ST_OK) {
        struct st_record r = {.ops = ops, .op_count = count, .number = k->number};
        code = st_folds_shorten(k->log, &k->log->identity, &op->vector);
        if (code == ST_OK)
            code = st_log_append(k->log, &r, k->latest);
        st_log_unlock(k->log);
        if (code == ST_OK)
            code = st_log_wait_durable(k->log, r.dot.writer.epoch, r.dot.counter);
    }
    st_vector_release(&op->vector);
    return code;
}

/* Merges the other copy's snapshot if its logs begin too late. Then reads ours. */
static enum st_code snapshots_meet(struct receiving *k)
{
    enum st_code code = ST_OK;
    if (k->log->receive_snapshot != NULL)
        code = k->log->receive_snapshot(k->log, k->other, &k->out->records);
    k->out->writers = k->out->records > 0;
    return code == ST_OK ? st_snapshot_current(k->log, &k->snapshot) : code;
}

static enum st_code receive_all(struct receiving *k)
{
    enum st_code code = snapshots_meet(k);
    if (code == ST_OK)
        code = own_found(k, &k->out->own_found);
    if (code == ST_OK && k->out->own_found)
        code = st_log_renew(k->log, "doubt");
    /* The context includes our own records, which other copies may have seen. */
    if (code == ST_OK)
        code = st_log_context(k->log, &k->context);
    if (code == ST_OK)
        code = st_writers_each(k->log, k->other, receive_writer, k);
    if (code == ST_OK)
        code = find_needed_here(k);
    if (code != ST_OK)
        return code;
    close_causally(k);
    return worth_naming(k) ? name_them(k) : ST_OK;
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
        st_fail(&log->fault, ST_CONFLICT, "%s is a different workspace (%016" PRIx64 ")", other,
                workspace);
        return st_hint(&log->fault, "nothing was received; --adopt accepts its records anyway");
    }
    out->joined = tail.counter == 0;
    return out->joined ? st_log_set_workspace(log, workspace) : ST_OK;
}

static enum st_code receiving_begin(struct receiving *k)
{
    memset(k->out, 0, sizeof *k->out);
    k->log->fault.code = ST_OK;
    st_vector_init(&k->context, k->log->alloc);
    st_vector_init(&k->run_numbers, k->log->alloc);
    st_buf_init(&k->gathered, k->log->alloc);
    enum st_code code = st_log_take(k->log, ST_LOCK_RECEIVE, k->log->wait_ms);
    k->redactions = st_redactions_load(k->log);
    return code;
}

static void receiving_end(struct receiving *k)
{
    st_log_drop(k->log, ST_LOCK_RECEIVE);
    free(k->needs);
    free(k->runs);
    st_redactions_release(&k->redactions);
    st_snapshot_release(&k->snapshot);
    st_vector_release(&k->context);
    st_vector_release(&k->run_numbers);
    st_buf_release(&k->gathered);
}

static enum st_code receive_logs(struct st_log *log, const char *dir,
                                 const struct st_identity *there, bool adopt, bool published,
                                 struct st_received *out)
{
    ST_AUTO(receiving_end) struct receiving k = {.log = log, .other = dir, .out = out};
    enum st_code code = receiving_begin(&k);
    if (code == ST_OK)
        code = check_workspace(log, dir, there->workspace, adopt, out);
    if (code == ST_OK) /* the other replica may have no record that names its format */
        code = st_log_raise_format(log, there->format);
    if (code == ST_OK && published &&
        !st_log_is_ephemeral(log)) /* its own log is never published */
        code = st_fork_repair(log, dir, &out->mended);
    return code == ST_OK ? receive_all(&k) : code;
}

enum st_code st_receive_published(struct st_log *log, const char *dir, uint64_t workspace,
                                  struct st_received *out)
{
    return receive_logs(log, dir, &(struct st_identity){.workspace = workspace}, false, true, out);
}

enum st_code st_receive(struct st_log *log, const char *other_state_dir, bool adopt,
                        struct st_received *out)
{
    struct st_identity there = {0};
    memset(out, 0, sizeof *out);
    enum st_code code = st_state_path_check(&log->fault, other_state_dir);
    if (code == ST_OK)
        code = st_identity_read(log, other_state_dir, &there);
    if (code != ST_OK)
        return code;
    if (st_fork_under_way(log->env, other_state_dir)) {
        st_fail(&log->fault, ST_UNAVAILABLE, "a process died while it repaired the log of %s",
                other_state_dir);
        return st_hint(&log->fault,
                       "nothing was received; any strata command there finishes the repair");
    }
    return receive_logs(log, other_state_dir, &there, adopt, false, out);
}

/* --- parcels ---------------------------------------------------------------------------------- */

/* Stores the record if it continues the local log. If that is archived, a segment has to begin. */
static enum st_code parcel_line(struct receiving *k, const struct st_walk *from)
{
    const struct record_run *run = &k->runs[k->run_count - 1];
    uint64_t counter = from->tail.counter;
    bool fits = run->checksum != 0 && !run->archived
                    ? from->record.previous == run->checksum
                    : counter == from->tail.segment && counter <= run->end + 1;
    if (!k->copying && !fits)
        return ST_OK;
    enum st_code code = copy_line(k, from);
    return code == ST_OK && counter > run->end ? note(k, k->run_count - 1, &from->record) : code;
}

static enum st_code parcel_copy(struct receiving *k, struct st_str parcel)
{
    struct st_writer own = st_log_writer(k->log), writer = own;
    struct st_walk walk;
    enum st_code code = ST_OK;
    st_walk_open(&walk, k->log, k->log->dir, (struct st_dot){own, 1});
    while (code == ST_OK && st_parcel_next(&walk, &parcel, ST_DECODE_WHOLE)) {
        if (st_writer_compare(walk.reader.writer, own) == 0)
            continue;
        if (st_writer_compare(walk.reader.writer, writer) != 0 && (code = copy_end(k)) == ST_OK)
            code = run_begin(k, walk.reader.writer);
        writer = walk.reader.writer;
        if (code == ST_OK)
            code = parcel_line(k, &walk);
    }
    return st_walk_close(&walk, code == ST_OK ? copy_end(k) : code);
}

static enum st_code parcel_check(struct receiving *k, struct st_str parcel)
{
    k->context.count = 0;
    enum st_code code = st_log_context(k->log, &k->context);
    return code == ST_OK ? st_parcel_compare(k->log, parcel, &k->context, &k->out->own_found)
                         : code;
}

enum st_code st_receive_parcel(struct st_log *log, struct st_str parcel, struct st_received *out)
{
    ST_AUTO(receiving_end) struct receiving k = {.log = log, .out = out};
    enum st_code code = receiving_begin(&k);
    if (code == ST_OK)
        code = snapshots_meet(&k);
    if (code == ST_OK)
        code = parcel_check(&k, parcel);
    /* An agent may write between the check and the new epoch. */
    if (code == ST_OK && out->own_found && (code = st_log_renew(log, "doubt")) == ST_OK)
        code = parcel_check(&k, parcel);
    if (code == ST_OK)
        code = parcel_copy(&k, parcel);
    if (code == ST_OK)
        code = find_needed_here(&k);
    if (code != ST_OK)
        return code;
    close_causally(&k);
    for (size_t i = 0; i < k.run_count; i++)
        k.runs[i].has_content = true; /* the sender holds back what is not worth naming */
    return worth_naming(&k) ? name_them(&k) : ST_OK;
}
