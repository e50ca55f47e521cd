/* lanes.c - see lanes.h. */
#include "engine/store/log/lanes.h"

#include "base/util/text_scan.h"
#include "engine/store/log/log_epoch_folding.h"
#include "engine/store/log/log_internal.h"
#include "engine/store/log/log_search.h"
#include "engine/store/log/snapshot_file.h"

#include <inttypes.h>
#include <stdio.h>

bool st_state_is_ephemeral(const struct st_env *env, const struct st_alloc *alloc, const char *dir)
{
    struct st_log log = {.env = env, .alloc = alloc};
    struct st_identity identity;
    return st_identity_read(&log, dir, &identity) == ST_OK &&
           st_replica_is_ephemeral(identity.replica);
}

enum st_code st_lane_view(struct st_log *log, struct st_vector *out)
{
    enum st_code code = st_log_context(log, out);
    size_t count = 0;
    for (size_t i = 0; i < out->count; i++)
        if (!st_writer_stays_local(out->entries[i].writer))
            out->entries[count++] = out->entries[i];
    out->count = count;
    return code;
}

static uint64_t generation_of(struct st_writer lane)
{
    return lane.epoch >> 32 & UINT16_MAX;
}

struct st_writer st_lane_choose(const struct st_lane_choice *choice)
{
    for (size_t i = 0; i < choice->view->count; i++) {
        struct st_vector_entry last = choice->view->entries[i];
        if (!st_writer_is_lane(last.writer) || generation_of(last.writer) != choice->generation)
            continue;

        /* A batch may name less than its predecessors, so neither vector alone shows the lane's end. */
        if (st_vector_get(choice->here, last.writer) == last.counter &&
            st_vector_get(choice->sent, last.writer) == last.counter)
            return last.writer;
    }

    uint64_t epoch = ST_LANE_ORDINAL << 48 | choice->generation << 32 | choice->random;
    return (struct st_writer){ST_EPHEMERAL_REPLICA, epoch};
}

enum st_code st_lane_checksum(struct st_log *log, struct st_dot dot, uint64_t *out)
{
    enum st_code code = st_log_checksum_at(log, dot, out);
    if (code != ST_OK || *out != 0)
        return code;

    struct st_snapshot_end end;
    code = st_snapshot_end(log, dot.writer, &end);
    if (code == ST_OK && end.dot.counter == dot.counter)
        *out = end.checksum;
    return code;
}

/* The lane's last record, with the clone's latest time and highest number. */
static enum st_code find_tail(struct st_log *log, const struct st_lane_write *write,
                              struct st_tail *tail)
{
    enum st_code code = st_log_tail(log, tail);
    tail->counter = st_vector_get(write->view, write->lane);
    tail->checksum = 0;
    if (code != ST_OK || tail->counter == 0)
        return code;

    code = st_lane_checksum(log, (struct st_dot){write->lane, tail->counter}, &tail->checksum);
    if (code != ST_OK || tail->checksum != 0)
        return code;
    st_fail(&log->fault, ST_DAMAGED, "nothing was recorded: %s has lost a record", log->dir);
    return st_hint(&log->fault, "remove that directory, and run `strata init --ephemeral` again");
}

static enum st_code add_record(struct st_log *log, struct st_writer lane, struct st_tail *tail,
                               struct st_record *r, struct st_buf *parcel)
{
    char suffix[ST_SUFFIX_SIZE_MAX + 1];
    (void)snprintf(suffix, sizeof suffix, "job-%06" PRIx64, generation_of(lane));

    struct st_hlc last = {tail->time_ms, (uint32_t)tail->time_logical};
    r->time = st_hlc_tick(last, log->env->wall_ms(log->env->ctx));
    enum st_code code = st_numbers_take(log, r, tail->number, suffix);
    if (code == ST_OK)
        code = st_line_encode(log, lane, tail, r);
    if (code != ST_OK)
        return code;

    st_buf_add_str(parcel, st_buf_str(&log->line));
    st_tail_after(tail, r, 0);
    return parcel->failed ? st_fail(&log->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

/* A segment begins with its whole context. */
static enum st_code add_context(struct st_log *log, const struct st_lane_write *write,
                                struct st_tail *tail, struct st_buf *parcel)
{
    ST_AUTO(st_vector_release) struct st_vector listed = {.alloc = log->alloc};
    for (size_t i = 0; i < write->view->count; i++) {
        struct st_vector_entry seen = write->view->entries[i];
        bool is_implied = st_writer_compare(seen.writer, write->lane) == 0;
        if (!is_implied && !st_vector_raise(&listed, seen.writer, seen.counter))
            return st_log_vector_fail(log, listed.count + 1);
    }
    st_folds_drop_implied(log, write->lane, &listed);

    struct st_op op = {.kind = ST_OP_SEEN, .vector = listed};
    struct st_record r = {.incarnation = write->machine, .ops = &op, .op_count = 1};
    return add_record(log, write->lane, tail, &r, parcel);
}

enum st_code st_lane_draft(struct st_log *log, const struct st_record *r, struct st_buf *drafts)
{
    ST_ASSERT(r->new_count == 0);
    struct st_record draft = *r;
    enum st_code code = st_line_encode(log, st_log_writer(log), &(struct st_tail){0}, &draft);
    if (code != ST_OK)
        return code;

    st_buf_add_str(drafts, st_buf_str(&log->line));
    return drafts->failed ? st_fail(&log->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

static enum st_code add_drafts(struct st_log *log, const struct st_lane_write *write,
                               struct st_tail *tail, struct st_buf *parcel)
{
    ST_AUTO(st_record_scratch_release) struct st_record_scratch scratch;
    st_record_scratch_init(&scratch, log->alloc);
    enum st_code code = ST_OK;
    for (struct st_str rest = write->drafts; code == ST_OK && rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        line.n++; /* the decoder needs the newline */

        struct st_record r;
        code = st_record_decode(line, &scratch, &r);
        if (code != ST_OK)
            return st_fail(&log->fault, code, "nothing was recorded: %s", st_code_name(code));
        code = add_record(log, write->lane, tail, &r, parcel);
    }
    return code;
}

enum st_code st_lane_pack(struct st_log *log, const struct st_lane_write *write,
                          struct st_record *r, struct st_buf *parcel)
{
    struct st_tail tail;
    enum st_code code = find_tail(log, write, &tail);
    if (code != ST_OK)
        return code;

    st_buf_reset(parcel);
    st_buf_printf(parcel, "%" PRIu64 "\n", tail.counter + 1);
    code = add_context(log, write, &tail, parcel);
    if (code != ST_OK)
        return code;
    if (write->drafts.n == 0)
        return add_record(log, write->lane, &tail, r, parcel);

    code = add_drafts(log, write, &tail, parcel);
    *r = (struct st_record){.dot = {write->lane, tail.counter}, .checksum = tail.checksum};
    return code;
}

enum st_code st_lane_rename_clone(struct st_log *log, const char *name)
{
    enum st_code code = st_log_lock(log);
    if (code != ST_OK)
        return code;

    (void)snprintf(log->identity.name, sizeof log->identity.name, "%s", name);
    code = st_identity_store(log, &log->identity);
    st_log_unlock(log);
    return code;
}
