/* git_send.c - the kinds of push: waiting entries, a stop, a seal, and a snapshot. */
#include "engine/strong/ledger/git_engine.h"

#include "base/os/trace.h"
#include "engine/strong/ledger/rewrite.h"

#include <inttypes.h>
#include <sys/param.h>

/* A push that fails after this long was hanging. One that a caller's deadline has ended sooner proves nothing. */
#define STALL_MS (ST_GIT_REQUEST_MS / 2)

struct st_git_batch st_git_empty_batch(struct st_git_engine *g, struct st_chain at)
{
    uint64_t needed = st_engine_level_needed(g->file);
    const struct st_identity *id = &g->file->records->identity;
    const char *name = st_git_is_ephemeral(g) ? ST_EPHEMERAL_NAME : id->name;
    return (struct st_git_batch){.header = {.format = ST_GIT_BATCH_FORMAT,
                                            .level = MAX(needed, g->cursor.header.level),
                                            .workspace = g->settings.cluster,
                                            .generation = g->head.generation,
                                            .recovery = st_git_last_recovery(g),
                                            .replica = id->replica,
                                            .machine = g->numbers.current,
                                            .wall_ms = g->engine.wall_ms(&g->file->order),
                                            .before = at,
                                            .after = at},
                                 .name = st_str_of(name)};
}

/* The remote's address may change at any time, so each push checks it. A visit only ends the ledger. */
enum st_code st_git_push_check(struct st_git_engine *g)
{
    if (g->is_visiting)
        return ST_OK;

    enum st_code code = st_git_consent_check(g);
    return code == ST_OK ? st_git_home_check(g) : code;
}

/* --- entries ---------------------------------------------------------------------------------- */

static enum st_code push_batch(struct st_git_engine *g, const struct st_git_batch *batch,
                               bool has_all_records, uint64_t began_ns)
{
    ST_AUTO(st_git_push_release)
    struct st_git_push push = {.script = st_buf_new(), .has_all_records = has_all_records};
    st_git_push_add(g, &push, batch);
    enum st_code code = st_ledger_ref_swap(g, &push);
    ST_TRACE("ledger: push of %" PRIu64 " entries and %zu bytes of records: %s",
             batch->header.after.position - batch->header.before.position, batch->parcel.n,
             st_code_name(code));
    if (code == ST_OK)
        return st_git_receive_own(g, &push, batch, began_ns);

    if (batch->entries.n > 0 && !push.may_have_arrived)
        st_git_queue_bounce(g);

    bool took_long = st_git_now_ns(g) - began_ns >= STALL_MS * ST_NS_PER_MS;
    bool has_stalled = g->git.answer == ST_GIT_CUT_OFF || (took_long && push.may_have_arrived);
    if (batch->parcel.n > 0 && has_stalled)
        st_git_queue_note_stall(g);
    return code;
}

/* One push. `records` NULL: the batch repeats the tip's ends, so the next one has the records again. */
static enum st_code send_entries(struct st_git_engine *g, unsigned kinds,
                                 const struct st_git_records *records, bool always,
                                 struct st_git_backlog *backlog)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new(), old_ends = st_buf_new();
    struct st_git_batch batch = st_git_empty_batch(g, g->end);
    uint64_t began_ns = st_git_now_ns(g);

    /* An earlier push on this tip may still arrive. So this one only moves the ref, which settles that. */
    enum st_code code =
        backlog->has_open_push ? ST_OK : st_git_queue_gather(g, &batch.header, kinds, &lines);
    if (code != ST_OK || !(always || lines.n > 0 || backlog->has_open_push))
        return code;

    st_buf_add_str(&old_ends, st_buf_str(&g->ends)); /* a push replaces them */
    batch.entries = st_buf_str(&lines);
    batch.ends = st_buf_str(records != NULL ? &records->ends : &old_ends);
    batch.parcel = records != NULL ? st_buf_str(&records->parcel) : ST_STR("");
    code = push_batch(g, &batch, records != NULL, began_ns);
    return code == ST_OK ? st_git_queue_settle(g, backlog) : code;
}

/* Pushes the entries of these kinds. With `always`, it moves the ref even if there are none. */
static enum st_code send_without_records(struct st_git_engine *g, unsigned kinds, bool always)
{
    struct st_git_backlog backlog;
    enum st_code code = st_git_queue_settle(g, &backlog);
    if (code != ST_OK || (!always && (backlog.kinds & kinds) == 0))
        return code;

    if (backlog.has_open_push) {
        code = send_entries(g, kinds, NULL, always, &backlog);
        always = false;
    }
    return code == ST_OK ? send_entries(g, kinds, NULL, always, &backlog) : code;
}

/* A sync may take longer than a lease lasts. So renewals and heartbeats go first, also after a lost race. */
static enum st_code send_before_sync(struct st_git_engine *g, bool always)
{
    enum st_code code =
        send_without_records(g, ST_GIT_RENEWALS | ST_GIT_CHECKPOINTS, always && g->sync_count == 0);
    if (code == ST_CONFLICT)
        g->needs = ST_GIT_NEEDS_NO_SYNC;
    return code;
}

static bool may_object_to_content(const struct st_git_engine *g, enum st_code code)
{
    return code == ST_UNAVAILABLE && g->git.answer >= ST_GIT_FORBIDDEN;
}

static bool has_pushed_in_this_round(const struct st_git_engine *g)
{
    const uint64_t round_ns = ST_GIT_ROUND_MS * ST_NS_PER_MS;
    uint64_t pushed_ns = g->cursor.contact.pushed_ns;
    return pushed_ns != 0 && pushed_ns / round_ns == st_git_now_ns(g) / round_ns;
}

/* The host may object only to a record, or to the text of one entry. Work that is under way must not be lost
 * because of that. So its entries go without records, one kind at a time, and a heartbeat does too. So does a
 * release that names its records. All other entries promise the next holder the records before them, so they get the refusal. */
static enum st_code send_despite_refusal(struct st_git_engine *g, bool always, bool has_unsure)
{
    const struct st_fault refusal = *g->fault;
    bool moves_ref = has_unsure || (always && !has_pushed_in_this_round(g));
    for (unsigned kind = ST_GIT_RENEWALS; kind < ST_GIT_OTHERS; kind *= 2) {
        enum st_code code = send_without_records(g, kind, moves_ref && kind == ST_GIT_RENEWALS);
        if (code != ST_OK && !may_object_to_content(g, code))
            return code;
    }

    *g->fault = refusal;
    return refusal.code;
}

static enum st_code send_releases_alone(struct st_git_engine *g)
{
    enum st_code code = st_git_push_check(g);
    return code == ST_OK ? send_without_records(g, ST_GIT_ALL_KINDS & ~ST_GIT_OTHERS, false) : code;
}

enum st_code st_git_send_waiting(struct st_git_engine *g, bool always)
{
    struct st_git_backlog backlog;
    enum st_code code = st_git_queue_settle(g, &backlog);
    if (code != ST_OK || !(always || backlog.has_waiting || backlog.has_open_push))
        return code;
    if (backlog.has_stalled_release)
        return send_releases_alone(g);

    ST_AUTO(st_git_records_release) struct st_git_records records = {0};
    code = st_git_push_check(g);
    if (code == ST_OK)
        code = st_git_records_pack_news(g, &records);
    if (code != ST_OK && code != ST_CONFLICT)
        return code;

    if (code == ST_CONFLICT)
        code = send_before_sync(g, always);
    else
        code = send_entries(g, ST_GIT_ALL_KINDS, &records, always, &backlog);

    /* A sync can split the records over several pushes. The next batch then only names them. */
    bool is_too_large = code == ST_UNAVAILABLE && g->git.answer == ST_GIT_TOO_LARGE;
    if (is_too_large && records.parcel.n > 0 && g->sync_count == 0)
        return st_git_records_ask_for_sync(g, ST_GIT_NEEDS_TO_SEND);
    return may_object_to_content(g, code) ? send_despite_refusal(g, always, backlog.has_unsure)
                                          : code;
}

enum st_code st_git_send_stop(struct st_git_engine *g)
{
    if (g->cursor.header.state != ST_BATCH_OPEN)
        return ST_OK;

    struct st_git_batch batch = st_git_empty_batch(g, g->cursor.header.after);
    batch.header.state = ST_BATCH_STOPPED;
    if (g->cursor.tip[0] != '\0')
        batch.header.generation = g->cursor.header.generation;

    ST_AUTO(st_git_push_release) struct st_git_push push = {.script = st_buf_new()};
    st_git_push_add(g, &push, &batch);
    enum st_code code = st_git_push_check(g);
    return code == ST_OK ? st_ledger_ref_swap(g, &push) : code;
}

enum st_code st_git_send_seal(struct st_git_engine *g, const struct st_command *seal)
{
    struct st_ledger *ledger = st_git_ledger(g);
    struct st_command commands[] = {st_machine_origin(ledger), *seal};
    struct st_str raw[ST_ENTRY_COMMANDS_MAX];
    struct st_entry entry = {.commands = raw, .count = sizeof commands / sizeof *commands};
    enum st_code code = st_ledger_encode(ledger, commands, entry.count, raw);
    if (code != ST_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new(), ends = st_buf_new();
    st_entry_line_add(&line, 0, &entry);
    st_buf_add_str(&ends, st_buf_str(&g->ends));
    if (line.failed || ends.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    struct st_git_batch batch = st_git_empty_batch(g, g->end);
    st_git_batch_step(&batch.header.after, &entry);
    batch.header.state = ST_BATCH_SEALED;
    batch.entries = st_buf_str(&line);
    batch.ends = st_buf_str(&ends);

    ST_AUTO(st_git_push_release) struct st_git_push push = {.script = st_buf_new()};
    uint64_t began_ns = st_git_now_ns(g);
    st_git_push_add(g, &push, &batch);
    code = st_ledger_ref_swap(g, &push);
    return code == ST_OK ? st_git_receive_own(g, &push, &batch, began_ns) : code;
}

/* --- snapshots -------------------------------------------------------------------------------- */

struct git_snapshot {
    struct st_git_engine *g;
    struct st_git_push push;
    struct st_git_batch batch;
    struct st_buf lines, jobs;
};

static void snapshot_release(struct git_snapshot *s)
{
    st_git_push_release(&s->push);
    st_buf_release(&s->lines);
    st_buf_release(&s->jobs);
}

static void end_batch(struct git_snapshot *s)
{
    s->batch.entries = st_buf_str(&s->lines);
    s->batch.jobs = st_buf_str(&s->jobs);
    st_git_push_add(s->g, &s->push, &s->batch);
    s->push.script.failed |= s->lines.failed || s->jobs.failed;
    s->batch.header.before = s->batch.header.after;
    st_buf_reset(&s->lines);
    st_buf_reset(&s->jobs);
}

static enum st_code add_entry(void *arg, const struct st_entry *entry)
{
    struct git_snapshot *s = arg;
    if (s->lines.n >= ST_GIT_BATCH_SIZE)
        end_batch(s);
    st_entry_line_add(&s->lines, 0, entry);
    st_git_batch_step(&s->batch.header.after, entry);
    return ST_OK;
}

static enum st_code add_positioned(void *arg, uint64_t position, const struct st_entry *entry)
{
    (void)position;
    return add_entry(arg, entry);
}

static enum st_code add_copy(struct git_snapshot *s)
{
    struct st_ledger *ledger = st_git_ledger(s->g);
    struct st_chain base;
    enum st_code code = st_ledger_peek(ledger);
    if (code != ST_OK)
        return code;

    code = st_chain_base(ledger, &base);
    s->batch = st_git_empty_batch(s->g, base);
    if (code == ST_OK && base.position > 0)
        code = st_base_each(ledger, add_entry, s);
    if (code == ST_OK)
        code = st_chain_each(ledger, base.position, add_positioned, s);
    if (code == ST_OK && !st_chain_equal(&s->batch.header.after, &s->g->end))
        code = ST_DAMAGED;
    return st_ledger_end_with(ledger, code);
}

static enum st_code add_generation(struct git_snapshot *s, const struct st_command *generation)
{
    struct st_ledger *ledger = st_git_ledger(s->g);
    struct st_command commands[] = {st_machine_origin(ledger), *generation};
    struct st_str raw[ST_ENTRY_COMMANDS_MAX];
    struct st_entry entry = {.commands = raw, .count = sizeof commands / sizeof *commands};
    s->batch.header.generation = generation->generation;
    if (generation->forced)
        s->batch.header.recovery = generation->generation;
    enum st_code code = st_ledger_encode(ledger, commands, entry.count, raw);
    return code == ST_OK ? add_entry(s, &entry) : code;
}

enum st_code st_git_send_snapshot(struct st_git_engine *g, const struct st_command *generation)
{
    ST_AUTO(st_git_records_release) struct st_git_records records = {0};
    ST_AUTO(snapshot_release)
    struct git_snapshot s = {
        .g = g,
        .push = {.is_snapshot = true, .has_all_records = true, .script = st_buf_new()},
        .lines = st_buf_new(),
        .jobs = st_buf_new()};

    /* Before a move or a recovery, jobs may have pushed where this replica did not see it. */
    if (generation == NULL && g->cursor.jobs.list[0].pushed_s != 0)
        st_git_jobs_format(&g->cursor.jobs, &s.jobs);

    enum st_code code = st_git_push_check(g);
    if (code == ST_OK)
        code = st_git_records_check_readers(g);
    if (code == ST_OK) /* the earlier parcels go with the earlier commits */
        code = st_git_records_pack(g, ST_STR(""), &records);
    if (code == ST_OK)
        code = add_copy(&s);
    if (code == ST_OK && generation != NULL)
        code = add_generation(&s, generation);
    if (code != ST_OK)
        return code;

    s.batch.ends = st_buf_str(&records.ends);
    s.batch.parcel = st_buf_str(&records.parcel);
    end_batch(&s);
    code = st_ledger_ref_swap(g, &s.push);
    return code == ST_OK ? st_git_receive(g) : code;
}

/* Records that no parcel can carry go by a sync, which a move has run before. */
enum st_code st_git_send_trial(struct st_git_engine *g, const char *remote)
{
    static const char marker[] = "refs/strata/marker-trial";
    ST_AUTO(st_git_records_release) struct st_git_records records = {0};
    ST_AUTO(snapshot_release)
    struct git_snapshot s = {
        .g = g, .push = {.is_signal = true, .script = st_buf_new()}, .lines = st_buf_new()};
    enum st_code code = st_git_records_pack(g, ST_STR(""), &records);
    g->needs = ST_GIT_NEEDS_NO_SYNC;
    if (code == ST_OK || code == ST_CONFLICT)
        code = add_copy(&s);
    if (code != ST_OK)
        return code;

    s.batch.ends = st_buf_str(&records.ends);
    s.batch.parcel = st_buf_str(&records.parcel);
    end_batch(&s);
    code = st_ledger_ref_make(g, &s.push);
    if (code == ST_OK)
        code = st_git_marker_push(g, remote, s.push.commit, marker);
    if (code == ST_OK)
        (void)st_git_marker_push(g, remote, "", marker);
    return code;
}
