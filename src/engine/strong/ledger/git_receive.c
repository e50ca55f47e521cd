/*
 * git_receive.c - from the ledger's ref into this replica's copy.
 *
 * An entry goes into the copy only if the copy ends right before it, with the same hash. So a batch may
 * be read any number of times, and the cursor is stored last.
 */
#include "engine/strong/ledger/git_engine.h"

#include "base/os/file_replace.h"
#include "base/os/trace.h"
#include "engine/store/log/parcel.h"
#include "engine/strong/ledger/file_engine_replace.h"
#include "engine/strong/ledger/receipts.h"
#include "engine/strong/ledger/rewrite.h"

#include <inttypes.h>
#include <sys/param.h>

/* The commits that are being read. */
struct git_arrival {
    struct st_git_engine *g;
    char tip[ST_OBJECT_ID_SIZE];
    struct st_buf commits;
    struct st_chain start;  /* before the first one */
    uint64_t start_wall_ms; /* of the first one */
    bool lists_jobs;        /* the first one does */
    bool is_behind;         /* the ref has lost the cursor's tip */
    bool is_passed_on;      /* to st_file_replace() */
    bool is_for_quarantine;
};

enum st_code st_git_copy_read(struct st_git_engine *g)
{
    struct st_ledger *ledger = st_git_ledger(g);
    enum st_code code = st_file_engine.tail(&g->file->order, &g->tail);
    if (code == ST_OK)
        code = st_ledger_peek(ledger);
    if (code != ST_OK)
        return code;

    code = st_chain_read(ledger, &g->end);
    if (code == ST_OK)
        code = st_head_read(st_ledger_rules(ledger), &g->head);
    return st_ledger_end_with(ledger, code);
}

/* --- appending -------------------------------------------------------------------------------- */

static enum st_code append_locked(struct st_git_engine *g, const struct st_git_batch *batch)
{
    struct st_chain chain = batch->header.before;
    struct st_str lines = batch->entries;
    struct st_entry_line line;
    enum st_code code = st_file_check_tail(g->file, g->tail);
    while (code == ST_OK && st_entry_line_take(&lines, &line)) {
        bool is_next = st_chain_equal(&chain, &g->end) && !st_entry_is_rows(&line.entry);
        st_git_batch_step(&chain, &line.entry);
        if (!is_next)
            continue;

        code = st_file_write_entry(g->file, &line.entry, &g->tail);
        g->end = chain;
    }
    return code;
}

static enum st_code append_entries(struct st_git_engine *g, const struct st_git_batch *batch)
{
    if (batch->header.after.position <= g->end.position)
        return ST_OK;
    if (st_log_lock(&g->file->log) != ST_OK)
        return st_file_log_fault(g->file);

    enum st_code code = append_locked(g, batch);
    st_log_unlock(&g->file->log);
    return code;
}

/* This directory appends what it has pushed without a fetch, unless the reply is lost. So a grant that
 * arrives under its number may be a clone's. */
static enum st_code beware_of_clones(struct st_git_engine *g, const struct st_git_batch *batch)
{
    struct st_chain chain = batch->header.before;
    struct st_entry_line line;
    for (struct st_str lines = batch->entries; st_entry_line_take(&lines, &line);) {
        st_git_batch_step(&chain, &line.entry);
        bool is_new = chain.position > g->end.position && !st_entry_is_rows(&line.entry);
        if (is_new && st_receipt_is_needed(st_git_ledger(g), &line.entry))
            return st_receipts_require(st_git_ledger(g), &g->head);
    }
    return ST_OK;
}

/* A batch with this machine's number is a sign of life of a clone, if there is one. But its clock may be
 * this one, and so is no witness. */
static void note_sender(struct st_git_engine *g, const struct st_git_batch *batch)
{
    const struct st_git_header *h = &batch->header;
    bool is_another = h->machine != g->numbers.current;
    if (is_another)
        g->file->host->met(g->file->host_arg, h->replica, batch->name);

    struct st_git_peer peer = {.machine = h->machine,
                               .wall_ms = h->wall_ms,
                               .absent_ms = g->cursor.contact.heard_ns / ST_NS_PER_MS,
                               .seen_ms = st_git_now_ns(g) / ST_NS_PER_MS};
    st_git_jobs_adopt(&g->cursor.jobs, batch->jobs, peer.seen_ms);
    if (st_machine_is_ephemeral(h->machine))
        st_git_jobs_note(&g->cursor.jobs, peer, h->after.position);
    if (!is_another)
        peer.wall_ms = 0;
    st_git_peers_note(&g->cursor.peers, peer);
}

/* The records come first, so that no reader sees a claim of a task that it does not know. */
static enum st_code take_batches(struct git_arrival *in)
{
    struct st_git_engine *g = in->g;
    enum st_code code = st_git_records_unpack_all(g, st_buf_str(&in->commits));
    for (struct st_str rest = st_buf_str(&in->commits); code == ST_OK && rest.n > 0;) {
        struct st_git_batch batch;
        code = st_ledger_ref_read(g, st_take_until(&rest, '\n'), &batch);
        if (code == ST_OK)
            code = beware_of_clones(g, &batch);
        if (code == ST_OK)
            code = append_entries(g, &batch);
        if (code == ST_OK)
            note_sender(g, &batch);
        g->cursor.history.batch_count++;
    }
    return code;
}

/* --- replacing -------------------------------------------------------------------------------- */

static enum st_code pass_on_entries(void *arg, st_entry_visit *add, void *add_arg)
{
    struct git_arrival *in = arg;
    if (in->is_passed_on)
        return in->is_for_quarantine ? ST_OK : st_file_check_tail(in->g->file, in->g->tail);

    in->is_passed_on = true;
    enum st_code code = ST_OK;
    for (struct st_str rest = st_buf_str(&in->commits); code == ST_OK && rest.n > 0;) {
        struct st_git_batch batch;
        struct st_entry_line line;
        code = st_ledger_ref_read(in->g, st_take_until(&rest, '\n'), &batch);
        while (code == ST_OK && st_entry_line_take(&batch.entries, &line))
            code = add(add_arg, &line.entry);
    }
    return code;
}

/* The list has all commits. They may begin with rows, which do not show who has asked for a grant. */
static enum st_code replace_copy(struct git_arrival *in)
{
    struct st_order *o = &in->g->file->order;
    bool is_first_copy = in->g->end.position == 0;
    enum st_code code =
        is_first_copy ? ST_OK : st_receipts_require(st_git_ledger(in->g), &in->g->head);
    if (code == ST_OK)
        code = o->engine->hold(o);
    if (code != ST_OK)
        return code;

    in->is_passed_on = false;
    code = st_file_replace(o, pass_on_entries, in);
    o->engine->release(o);
    return code == ST_OK ? st_git_copy_read(in->g) : code;
}

/* Keeps the ledger of these commits, or else the copy. The name depends on its hash, so a repeat after a
 * crash uses the same directory. */
static enum st_code keep_in_quarantine(struct st_git_engine *g, struct git_arrival *commits,
                                       struct st_chain end)
{
    const char *prefix = commits != NULL ? ST_GIT_REPLACED_LEDGER : "strong-";
    const struct st_log *log = &g->file->log;
    struct st_pathname dir =
        st_path_in(g->file->state_dir, "quarantine/%s%08" PRIx32, prefix, (uint32_t)end.head[0]);
    struct st_order *order = NULL;
    struct st_ledger *aside = NULL;
    (void)st_directory_make(dir.text, 0777);
    enum st_code code = st_file_found(log->env, log->alloc, dir.text, log->identity.workspace,
                                      log->identity.name, false, g->fault);
    if (code == ST_OK)
        code = st_file_open(&order, log->env, log->alloc, dir.text, false, log->what, 0, g->fault);
    if (code == ST_OK)
        code = st_ledger_stand(&aside, order, log->env, log->alloc, NULL, g->fault);
    if (code != ST_OK)
        return code;

    code = order->engine->hold(order);
    if (code == ST_OK && commits != NULL)
        code = st_file_replace(order, pass_on_entries, commits);
    else if (code == ST_OK)
        code = st_ledger_replace(aside, st_git_ledger(g));
    if (code != ST_OK && order->fault.code != ST_OK)
        *g->fault = order->fault;
    st_ledger_close(aside);
    return code;
}

/* --- the whole -------------------------------------------------------------------------------- */

static enum st_code list_after(struct git_arrival *in, const char *known)
{
    enum st_code code = st_ledger_ref_list(in->g, known, in->tip, &in->commits);
    struct st_str commits = st_buf_str(&in->commits);
    if (code != ST_OK || commits.n == 0)
        return code;

    struct st_git_batch first;
    code = st_ledger_ref_read(in->g, st_take_until(&commits, '\n'), &first);
    if (code != ST_OK)
        return code;

    in->start = first.header.before;
    in->start_wall_ms = first.header.wall_ms;
    in->lists_jobs = first.jobs.n > 0;
    return ST_OK;
}

static enum st_code list_needed(struct git_arrival *in)
{
    struct st_git_engine *g = in->g;
    enum st_code code = list_after(in, g->cursor.tip);
    in->is_behind = in->commits.n == 0 && strcmp(in->tip, g->cursor.tip) != 0;

    /* If the lost batches had only records, the hashes of the entries show no fork. */
    if (code == ST_OK && in->commits.n > 0 &&
        st_ledger_ref_branches_off(g, st_buf_str(&in->commits))) {
        in->is_behind = true;
        g->cursor.generation_min = MAX(g->cursor.generation_min, g->cursor.header.generation + 1);
    }

    bool continues_copy = in->commits.n > 0 && in->start.position <= g->end.position &&
                          st_chain_equal(&in->start, &g->cursor.header.after);
    if (code != ST_OK || continues_copy)
        return code;

    /* A snapshot drops heartbeats, and batches that are read again are not new. So neither the silence
     * of a machine nor the age of a batch is known. */
    g->cursor.peers.complete_ms = st_git_now_ns(g) / ST_NS_PER_MS;
    g->cursor.contact.heard_ns = 0;
    if (g->fetched != NULL && g->cursor.tip[0] != '\0')
        st_ledger_ref_keep_only(g, in->tip);
    code = list_after(in, "");
    if (!in->lists_jobs)
        g->cursor.jobs = (struct st_git_jobs){.complete_s = in->start_wall_ms / 1000};
    g->cursor.history = (struct st_git_history){.began_ms = in->start_wall_ms};
    return code;
}

/* The hashes that would show a fork are archived. So the snapshot must name the last commit that was read. */
static enum st_code skip_archived(struct git_arrival *in, bool was_recovered)
{
    const struct st_git_cursor *c = &in->g->cursor;
    bool can_tell = c->tip[0] != '\0' && c->header.after.position < in->start.position;
    bool may_have_forked = c->has_forked || (was_recovered && can_tell);
    bool continues = !may_have_forked || st_git_is_moving(in->g);
    enum st_code code = ST_OK;
    if (continues && can_tell)
        code = st_ledger_ref_has_replaced(in->g, in->tip, c->tip, &continues);
    return code == ST_OK && continues ? replace_copy(in) : code;
}

static enum st_code take_commits(struct git_arrival *in, const struct st_git_header *tip)
{
    struct st_git_engine *g = in->g;
    bool was_recovered = tip->recovery > st_git_last_recovery(g) && tip->state != ST_BATCH_STOPPED;
    enum st_code code = list_needed(in);
    if (code == ST_OK && in->start.position > g->end.position)
        code = skip_archived(in, was_recovered);
    if (code == ST_OK)
        code = take_batches(in);

    if (code != ST_OK || st_chain_equal(&g->end, &tip->after) || !was_recovered)
        return code;
    code = keep_in_quarantine(g, NULL, g->end);
    if (code == ST_OK)
        code = list_after(in, "");
    if (code == ST_OK)
        code = replace_copy(in);
    if (code != ST_OK)
        return code;

    /* The caller may be about to repeat one of those operations. */
    st_fail(g->fault, ST_UNAVAILABLE,
            "the ledger on %s was recovered without some of this replica's entries, so their "
            "operations could run again",
            g->settings.remote);
    return st_hint(g->fault, "they are in quarantine; see `strata pending` before you try again");
}

/* Only a durable copy can show later that the ref was rewound. Reading it applies the new entries, and
 * their leases count from then. */
static enum st_code move_cursor(struct st_git_engine *g, const char tip[ST_OBJECT_ID_SIZE],
                                const struct st_git_batch *batch, bool is_rewound)
{
    enum st_code code = st_file_flush(g->file);
    if (code == ST_OK)
        code = st_git_copy_read(g);
    if (code != ST_OK)
        return code;

    st_point(&g->file->log, "git.received");
    struct st_git_cursor *c = &g->cursor;
    memcpy(c->tip, tip, sizeof c->tip);
    c->header = batch->header;
    if (c->header.state == ST_BATCH_SEALED)
        (void)st_file_write(st_git_path(g, ST_GIT_SEALED_FILE).text, ST_FILE_IN_PLACE,
                            st_str_of(tip));
    c->has_forked = is_rewound || !st_chain_equal(&g->end, &c->header.after);
    if (c->header.state == ST_BATCH_STOPPED && c->generation_min <= c->header.generation)
        c->generation_min = c->header.generation + 1;
    c->contact.is_stopped = c->has_forked || c->header.generation < c->generation_min;
    st_buf_reset(&g->ends);
    st_buf_add_str(&g->ends, batch->ends);
    ST_TRACE("ledger: %s has %" PRIu64 " entries, and this replica %" PRIu64, g->settings.remote,
             c->header.after.position, g->end.position);
    return ST_OK;
}

static enum st_code take_news(struct git_arrival *in)
{
    struct st_git_engine *g = in->g;
    struct st_git_batch last = {0};
    if (in->tip[0] == '\0')
        return move_cursor(g, in->tip, &last, true);

    enum st_code code = st_ledger_ref_read(g, st_str_of(in->tip), &last);
    if (code == ST_OK)
        code = take_commits(in, &last.header);
    if (code == ST_OK) /* its texts were only lent */
        code = st_ledger_ref_read(g, st_str_of(in->tip), &last);
    if (code != ST_OK)
        return code;

    struct st_git_cursor *c = &g->cursor;
    if (!c->owes_sync) {
        c->owes_sync =
            g->has_unusable_parcel || st_git_records_lack(g, last.ends, st_buf_str(&g->ends));
        memcpy(c->unpacked, c->tip, sizeof c->unpacked);
    }
    return move_cursor(g, in->tip, &last, in->is_behind);
}

/* What a sync has not brought, another would not bring either. So a lasting replica goes on without
 * it. Nobody watches a job, so that fails instead. */
static enum st_code unpack_after_sync(struct git_arrival *in)
{
    struct st_git_engine *g = in->g;
    enum st_code code = in->tip[0] != '\0' ? list_after(in, g->cursor.unpacked) : ST_OK;
    if (code == ST_OK)
        code = st_git_records_unpack_all(g, st_buf_str(&in->commits));

    bool has_news = st_git_records_lack(g, st_buf_str(&g->ends), st_buf_str(&g->synced_ends));
    if (code == ST_OK && !has_news && st_git_is_ephemeral(g))
        code = st_git_records_check_job(g);
    g->cursor.owes_sync = has_news || code != ST_OK;
    return code;
}

enum st_code st_git_receive(struct st_git_engine *g)
{
    struct git_arrival in = {.g = g, .commits = st_buf_new()};
    struct st_git_cursor *c = &g->cursor;
    uint64_t asked_ns = st_git_now_ns(g);
    enum st_code code = st_ledger_ref_fetch(g, in.tip);
    if (g->fetched != NULL) /* a later request may have shown the same tip */
        asked_ns = MAX(g->fetched->asked_ns, c->contact.heard_ns);
    if (code == ST_OK)
        code = st_git_copy_read(g);

    bool is_current = in.tip[0] != '\0' && strcmp(in.tip, c->tip) == 0 &&
                      st_chain_equal(&g->end, &c->header.after);
    if (code == ST_OK && !is_current)
        code = take_news(&in);
    if (code == ST_OK && c->owes_sync && g->sync_count > 0)
        code = unpack_after_sync(&in);
    st_buf_release(&in.commits);
    if (code != ST_OK)
        return code;

    /* A repository that is not the home may lack anything, so it shows no rewind. */
    bool seems_rewound = c->has_forked && !st_git_is_moving(g) && !g->is_visiting;
    if (seems_rewound && st_git_home_check(g) != ST_OK) {
        st_git_cursor_load(g);
        return g->fault->code;
    }

    if (c->owes_sync)
        g->needs = ST_GIT_NEEDS_TO_RECEIVE;
    c->contact.heard_ns = asked_ns;
    return st_git_cursor_store(g);
}

enum st_code st_git_receive_own(struct st_git_engine *g, const struct st_git_push *push,
                                const struct st_git_batch *batch, uint64_t asked_ns)
{
    enum st_code code = append_entries(g, batch);
    if (code == ST_OK)
        code = move_cursor(g, push->commit, batch, false);
    if (code != ST_OK)
        return code;

    g->cursor.contact.heard_ns = asked_ns;
    g->cursor.contact.pushed_ns = asked_ns;
    return st_git_cursor_store(g);
}

/* --- a ref that is given up ------------------------------------------------------------------- */

/* After a rewind, jobs continue a lane under dots that this replica has already. No log can take those records. */
static enum st_code keep_missing_records(struct git_arrival *in)
{
    struct st_git_engine *g = in->g;
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    enum st_code code = ST_OK;
    for (struct st_str rest = st_buf_str(&in->commits); code == ST_OK && rest.n > 0;) {
        struct st_git_batch batch;
        code = st_ledger_ref_read(g, st_take_until(&rest, '\n'), &batch);
        if (code == ST_OK)
            code = st_git_records_fault(
                g, st_parcel_list_missing(g->file->records, batch.parcel, &lines));
    }
    if (code != ST_OK || lines.n == 0)
        return code;

    struct st_pathname path =
        st_path_in(g->file->state_dir, "quarantine/" ST_GIT_REPLACED_RECORDS "%.8s", in->tip);
    return st_file_put(g->file->log.env, path.text, st_buf_str(&lines), true, g->fault);
}

enum st_code st_git_quarantine_ref(struct st_git_engine *g)
{
    struct st_pathname note = st_git_path(g, "quarantined");
    if (g->cursor.header.after.position == 0 || st_file_has_line(note.text, g->cursor.tip))
        return ST_OK;

    struct git_arrival in = {.g = g, .commits = st_buf_new(), .is_for_quarantine = true};
    memcpy(in.tip, g->cursor.tip, sizeof in.tip);
    enum st_code code = list_after(&in, "");
    if (code == ST_OK)
        code = keep_in_quarantine(g, &in, g->cursor.header.after);
    if (code == ST_OK)
        code = keep_missing_records(&in);
    if (code == ST_OK)
        (void)st_file_print(note.text, ST_FILE_APPEND, "%s\n", in.tip);
    st_buf_release(&in.commits);
    return code;
}
