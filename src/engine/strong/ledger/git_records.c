/*
 * git_records.c - the records that travel with the entries.
 *
 * The ends of a batch never name more than its sender has. So if a replica could not store a parcel, its
 * next batch makes the others send those records again.
 */
#include "engine/strong/ledger/git_engine.h"

#include "base/os/file_replace.h"
#include "engine/core/ephemeral.h"
#include "engine/store/log/log_receive.h"
#include "engine/store/log/log_search.h"
#include "engine/store/log/parcel.h"
#include "engine/store/log/parcel_join.h"

#include <stdlib.h>
#include <sys/param.h>

struct record_ends {
    struct st_vector all, archived;
};

static struct record_ends ends_new(void)
{
    return (struct record_ends){{.alloc = st_alloc_libc()}, {.alloc = st_alloc_libc()}};
}

static void ends_release(struct record_ends *ends)
{
    st_vector_release(&ends->all);
    st_vector_release(&ends->archived);
}

/* An end that is lost here only makes records travel again. */
static void ends_join(struct record_ends *ends, struct st_str text)
{
    struct st_git_end end;
    while (st_hex_numbers_take(&text, &end, sizeof end) && end.counter > 0) {
        (void)st_vector_raise(&ends->all, end.writer, end.counter);
        if (end.is_archived)
            (void)st_vector_raise(&ends->archived, end.writer, end.counter);
    }
}

enum st_code st_git_records_fault(struct st_git_engine *g, enum st_code code)
{
    if (code != ST_OK)
        *g->fault = g->file->records->fault;
    return code;
}

enum st_code st_git_records_ask_for_sync(struct st_git_engine *g, enum st_git_sync_need need)
{
    g->needs = need;
    return st_fail(g->fault, ST_CONFLICT, "the records need a `strata sync` first");
}

static enum st_code ask_for_sync(struct st_git_engine *g, enum st_git_sync_need need,
                                 struct st_str ends, struct st_git_records *out)
{
    st_buf_reset(&out->parcel);
    st_buf_add_str(&out->ends, ends);
    return st_git_records_ask_for_sync(g, need);
}

/* --- packing ---------------------------------------------------------------------------------- */

void st_git_records_release(struct st_git_records *records)
{
    st_buf_release(&records->ends);
    st_buf_release(&records->parcel);
}

/* Every later batch and context lists each writer. So a replica that has only joined does not add one. */
static bool is_silent(struct st_log *log, const struct st_vector *context,
                      const struct st_vector *sent)
{
    if (st_log_is_ephemeral(log))
        return false;

    for (size_t i = 0; i < sent->count; i++)
        if (sent->entries[i].writer.replica == log->identity.replica)
            return false;
    return st_parcel_has_only_received(log, context);
}

/* ST_NOT_FOUND: a parcel cannot carry what follows `sent`, because that is archived or exceeds `size`. */
static enum st_code pack_after(struct st_log *log, const struct st_vector *context,
                               const struct record_ends *sent, size_t size, struct st_buf *parcel)
{
    size_t count = context->count;
    struct st_log_end *lists = calloc(2 * count + 1, sizeof *lists);
    if (lists == NULL)
        return st_fail(&log->fault, ST_NO_MEMORY, "out of memory");

    struct st_log_ends ours = {.list = lists,
                               .count = count,
                               .replica = log->identity.replica,
                               .is_silent = is_silent(log, context, &sent->all)};
    struct st_log_ends theirs = {.list = lists + count, .count = count};
    for (size_t i = 0; i < count; i++) {
        struct st_writer writer = context->entries[i].writer;
        uint64_t counter = st_vector_get(&sent->all, writer);
        bool is_in_their_logs = counter > st_vector_get(&sent->archived, writer);
        ours.list[i] =
            (struct st_log_end){.writer = writer, .counter = context->entries[i].counter};
        theirs.list[i] = (struct st_log_end){writer, counter, .checksum = is_in_their_logs};
    }

    struct st_packed packed;
    st_buf_reset(parcel);
    enum st_code code = st_parcel_pack(log, &ours, &theirs, size, parcel, &packed);
    free(lists);
    return code == ST_OK && packed.full ? ST_NOT_FOUND : code;
}

static bool is_archived_here(struct st_log *log, struct st_dot dot)
{
    uint64_t checksum = 0;
    return log->identity.allows_snapshots && st_log_checksum_at(log, dot, &checksum) == ST_OK &&
           checksum == 0;
}

static void format_ends(struct st_log *log, const struct st_vector *context,
                        const struct record_ends *sent, struct st_buf *out)
{
    for (size_t i = 0; i < context->count; i++) {
        struct st_dot last = {context->entries[i].writer, context->entries[i].counter};
        last.counter = MIN(last.counter, st_vector_get(&sent->all, last.writer));
        if (last.counter == 0)
            continue;

        bool is_archived = st_vector_has(&sent->archived, last) || is_archived_here(log, last);
        struct st_git_end end = {last.writer, last.counter, is_archived};
        st_hex_numbers_add(out, &end, sizeof end);
    }
}

/* Only durable records may travel. */
static enum st_code read_durable(struct st_log *log, struct st_vector *context)
{
    if (st_log_is_ephemeral(log))
        return st_lane_view(log, context);

    enum st_code code = st_log_context(log, context);
    struct st_writer own = st_log_writer(log);
    uint64_t last = st_vector_get(context, own);
    return code == ST_OK && last > 0 ? st_log_wait_durable(log, own.epoch, last) : code;
}

static bool exceeds_host_limit(struct st_git_engine *g)
{
    return st_git_refusal_read(g->file->state_dir, g->settings.remote).answer == ST_GIT_TOO_LARGE;
}

enum st_code st_git_records_pack(struct st_git_engine *g, struct st_str ends,
                                 struct st_git_records *out)
{
    struct st_log *log = g->file->records;
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = log->alloc};
    ST_AUTO(ends_release) struct record_ends sent = ends_new();
    *out = (struct st_git_records){st_buf_new(), st_buf_new()};
    ends_join(&sent, ends);
    if (g->cursor.owes_sync)
        return ask_for_sync(g, ST_GIT_NEEDS_TO_RECEIVE, ends, out);

    enum st_code code = read_durable(log, &context);
    if (code == ST_OK)
        code = pack_after(log, &context, &sent, ST_PARCEL_SIZE, &out->parcel);
    if (code == ST_NOT_FOUND || (code == ST_OK && exceeds_host_limit(g))) {
        char *synced = st_file_read(st_git_path(g, ST_GIT_SYNCED_FILE).text, SIZE_MAX, NULL);
        ends_join(&sent, st_str_of(synced));
        free(synced);
        code = pack_after(log, &context, &sent, ST_PARCEL_SIZE, &out->parcel);
    }
    if (code == ST_NOT_FOUND)
        return ask_for_sync(g, ST_GIT_NEEDS_TO_SEND, ends, out);

    if (code == ST_OK)
        code = st_parcel_reach(log, st_buf_str(&out->parcel), &sent.all);
    if (code == ST_OK)
        format_ends(log, &context, &sent, &out->ends);
    if (out->ends.failed || out->parcel.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");
    return st_git_records_fault(g, code);
}

static bool withholds_records(struct st_git_engine *g, const struct st_git_remote *remote)
{
    const struct st_git_host *host = g->file->host;
    return host != NULL && host->withholds_records(g->file->host_arg, g->settings.remote, remote);
}

enum st_code st_git_records_check_readers(struct st_git_engine *g)
{
    if (!withholds_records(g, &g->remote))
        return ST_OK;

    st_fail(g->fault, ST_DENIED, "anyone can read %.100s, so no records go there",
            g->settings.remote);
    return st_hint(g->fault, "an operator has to answer that in a lasting clone: strata pending");
}

/* All that an ephemeral clone has came from the remote. */
enum st_code st_git_records_pack_news(struct st_git_engine *g, struct st_git_records *out)
{
    bool sends_records = !st_git_is_ephemeral(g) && !withholds_records(g, &g->remote);
    if (sends_records || g->cursor.owes_sync)
        return st_git_records_pack(g, st_buf_str(&g->ends), out);

    *out = (struct st_git_records){st_buf_new(), st_buf_new()};
    st_buf_add_str(&out->ends, st_buf_str(&g->ends));
    return out->ends.failed ? st_fail(g->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

struct st_vector st_git_records_sent(struct st_git_engine *g)
{
    struct record_ends sent = ends_new();
    ends_join(&sent, st_buf_str(&g->ends));
    st_vector_release(&sent.archived);
    return sent.all;
}

enum st_code st_git_records_name(struct st_git_engine *g, const struct st_vector *records,
                                 struct st_buf *ends)
{
    ST_AUTO(ends_release) struct record_ends sent = ends_new();
    ends_join(&sent, st_buf_str(&g->ends));
    bool is_joined = st_vector_join(&sent.all, records);
    st_buf_reset(ends);
    format_ends(g->file->records, &sent.all, &sent, ends);
    return is_joined && !ends->failed ? ST_OK : st_fail(g->fault, ST_NO_MEMORY, "out of memory");
}

void st_git_ledger_note_synced(struct st_ledger *s, const struct st_vector *records)
{
    struct st_git_engine *g = st_file_of(s->order)->git;
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored;
    format_ends(g->file->records, records, &(struct record_ends){.all = *records}, &text);
    (void)st_file_put(s->env, st_git_path(g, ST_GIT_SYNCED_FILE).text, st_buf_str(&text), false,
                      &ignored);
}

bool st_git_ledger_has_unsent(struct st_ledger *s)
{
    struct st_git_engine *g = st_file_of(s->order)->git;
    struct st_log *log = g->file->records;
    if (st_git_is_ephemeral(g))
        return false;

    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = log->alloc};
    ST_AUTO(ends_release) struct record_ends sent = ends_new();
    ST_AUTO(st_buf_release) struct st_buf parcel = st_buf_new();
    st_git_cursor_load(g);
    ends_join(&sent, st_buf_str(&g->ends));
    return st_log_context(log, &context) == ST_OK &&
           pack_after(log, &context, &sent, 1, &parcel) == ST_NOT_FOUND &&
           !withholds_records(g, NULL);
}

bool st_git_ledger_add_carried(struct st_ledger *s, struct st_vector *out)
{
    struct st_git_engine *g = st_file_of(s->order)->git;
    ST_AUTO(ends_release) struct record_ends sent = ends_new();
    st_git_cursor_load(g);
    ends_join(&sent, st_buf_str(&g->ends));
    return st_vector_join(out, &sent.all);
}

/* --- unpacking -------------------------------------------------------------------------------- */

enum st_code st_git_records_unpack(struct st_git_engine *g, struct st_str parcel)
{
    struct st_log *log = g->file->records;
    struct st_received received;
    if (parcel.n == 0)
        return ST_OK;

    log->receive_op = g->file->host->version_due(g->file->host_arg);
    enum st_code code = st_receive_parcel(log, parcel, &received);
    log->receive_op = NULL;
    g->got_records |= received.records > 0;

    /* A sync repairs or reports a fork. */
    bool is_unusable = code == ST_CONFLICT || code == ST_DAMAGED;
    g->has_unusable_parcel |= is_unusable;
    return is_unusable ? ST_OK : st_git_records_fault(g, code);
}

static enum st_code unpack_joined(struct st_git_engine *g, struct st_parcel_join *join)
{
    ST_AUTO(st_buf_release) struct st_buf parcel = st_buf_new();
    st_parcel_join_take(join, &parcel);
    if (parcel.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");
    return st_git_records_unpack(g, st_buf_str(&parcel));
}

static enum st_code join_or_unpack(struct st_git_engine *g, struct st_parcel_join *join,
                                   struct st_str parcel)
{
    if (parcel.n == 0 || st_parcel_join_add(join, g->file->records, parcel))
        return ST_OK;

    enum st_code code = unpack_joined(g, join);
    if (code != ST_OK || st_parcel_join_add(join, g->file->records, parcel))
        return code;
    return st_git_records_unpack(g, parcel);
}

static enum st_code unpack_batches(struct st_git_engine *g, struct st_str commits, bool joins)
{
    ST_AUTO(st_parcel_join_release) struct st_parcel_join join = {0};
    enum st_code code = ST_OK;
    while (code == ST_OK && commits.n > 0) {
        struct st_git_batch batch;
        code = st_ledger_ref_read(g, st_take_until(&commits, '\n'), &batch);
        if (code == ST_OK && joins)
            code = join_or_unpack(g, &join, batch.parcel);
        else if (code == ST_OK)
            code = st_git_records_unpack(g, batch.parcel);
    }
    return code == ST_OK ? unpack_joined(g, &join) : code;
}

/* One unusable parcel spoils all that are joined with it. So then each goes alone. */
enum st_code st_git_records_unpack_all(struct st_git_engine *g, struct st_str commits)
{
    g->has_unusable_parcel = false;
    enum st_code code = unpack_batches(g, commits, true);
    return code == ST_OK && g->has_unusable_parcel ? unpack_batches(g, commits, false) : code;
}

bool st_git_records_lack(struct st_git_engine *g, struct st_str ends, struct st_str excused)
{
    ST_AUTO(ends_release) struct record_ends named = ends_new(), expected = ends_new();
    ends_join(&named, ends);
    ends_join(&expected, excused);
    (void)st_log_context(g->file->records, &expected.all); /* after a failure, the sync says why */
    return !st_vector_within(&named.all, &expected.all);
}

/* A sync leaves out a replica's last records if they only say "seen". So unless a parcel was lost, only a
 * lane shows that writes are missing. */
enum st_code st_git_records_check_job(struct st_git_engine *g)
{
    ST_AUTO(st_vector_release) struct st_vector named = st_git_records_sent(g);
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = st_alloc_libc()};
    enum st_code code = st_git_records_fault(g, st_log_context(g->file->records, &context));
    for (size_t i = 0; code == ST_OK && i < named.count; i++) {
        struct st_dot end = {named.entries[i].writer, named.entries[i].counter};
        bool is_needed = g->has_unusable_parcel || st_writer_is_lane(end.writer);
        if (!is_needed || st_vector_has(&context, end))
            continue;

        st_fail(g->fault, ST_UNAVAILABLE,
                "the ledger on %.100s names records that this job cannot get, so it could act on "
                "old facts",
                g->settings.remote);
        code = st_hint(g->fault, "run `strata sync` in the lasting clones, which sends those "
                                 "records or says why not; then rerun the job");
    }
    return code;
}
