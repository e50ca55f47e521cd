/* sync_remote.c - exchange through Git. A round that loses a race is repeated. */
#include "api/coordination/ledger_access.h"

#include "api/handle/ephemeral_writing.h"
#include "api/internal/clocks.h"
#include "api/internal/ledger_home.h"
#include "api/internal/public_remote.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"
#include "api/replicas/format_raising.h"
#include "api/replicas/replicas.h"
#include "api/storage/redact.h"
#include "api/storage/retired_replicas.h"
#include "api/tasks/tasks.h"
#include "api/workspace.h"
#include "base/git/git_maintenance.h"
#include "base/git/git_refusal.h"
#include "base/git/git_repair.h"
#include "base/os/trace.h"
#include "engine/sync/unsent.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

struct round {
    strata *s;
    const strata_sync_options *o;
    strata_sync_result *out;
    struct st_sync y;
    char url[ST_REMOTE_SIZE]; /* where records go */
    enum st_sync_consent consent;
    struct st_ledger_sync *for_ledger;
    struct st_log ledger; /* open while y.ledger points here */
    bool ledger_behind;   /* a published ledger is ahead of ours, and could not be received */
    bool ledger_own;      /* and this copy published it, before a restore */
    bool has_collected;
    bool has_old_format; /* no replica on the remote has left the formats 1 to 4 */
};

static int sync_fault(struct round *r)
{
    return st_lib_fault(r->s, &r->y.fault);
}

bool st_lib_repository(const strata *s, const char *dir, char out[ST_PATH_SIZE])
{
    snprintf(out, ST_PATH_SIZE, "%s", s->log.dir);
    char *slash = strrchr(out, '/');
    if (slash != NULL && strcmp(slash, "/strata") == 0) {
        *slash = '\0';
        if (st_exists(st_path_in(out, "HEAD").text))
            return true;
    }
    char tree[STRATA_PATH_SIZE]; /* never a nested repository, which has other remotes */
    return strata_work_tree(dir != NULL && dir[0] != '\0' ? dir : ".", tree) &&
           st_find_repository(tree, out);
}

/* --- the ledger ------------------------------------------------------------------------------- */

static bool ledger_wanted(const struct round *r)
{
    return ST_HAS(r->o, ledger) && r->o->ledger;
}

/* The head of the ledger, as this copy knows it. Position 0: it has no entry. */
static struct st_ledger_head ledger_head(strata *s)
{
    struct st_ledger_head head;
    strata_error error = s->error;
    bool known = st_ledger_exists(s->log.env, s->log.dir) && st_lib_ledger_open(s) == STRATA_OK &&
                 st_ledger_head(s->ledger, &head) == ST_OK;
    s->error = error;
    return known ? head : (struct st_ledger_head){0};
}

static void ledger_close(struct round *r)
{
    if (r->y.ledger != NULL)
        st_log_close(&r->ledger);
    r->y.ledger = NULL;
}

static enum st_code ledger_open(struct round *r)
{
    struct st_log *log = &r->s->log;
    char path[ST_PATH_SIZE];
    if (snprintf(path, sizeof path, "%s/strong", log->dir) >= (int)sizeof path)
        return st_fail(&r->y.fault, ST_LIMIT,
                       "the path of the state directory is too long: %.80s...", log->dir);
    enum st_code code = st_log_open(&r->ledger, log->env, log->alloc, path, false, log->what);
    r->ledger.wait_ms = log->wait_ms;
    r->y.ledger = &r->ledger;
    if (code != ST_OK)
        r->y.fault = r->ledger.fault;
    return code;
}

/* A copy publishes the head only if it has ordered entries: it decides, or its successor waits for
 * its seal. A copy that only reads has nothing to add. */
static bool publishes_head(strata *s, const struct st_sync *y, const struct st_ledger_head *head)
{
    if (st_ledger_traits(s->ledger).carries_records)
        return false;
    return st_catalog_has_ledger(&y->base) || head->sealed || st_ledger_here(s->ledger);
}

/* Chooses what to publish of the ledger: the head, and with `log` also the entries. */
static enum st_code ledger_offer(struct round *r, bool log)
{
    ledger_close(r);
    struct st_ledger_head head = ledger_head(r->s);
    r->y.ledger_head = (struct st_published_head){0};
    if (head.position == 0 || !publishes_head(r->s, &r->y, &head) || r->ledger_own)
        return ST_OK;
    r->y.ledger_head.generation = head.generation;
    r->y.ledger_head.position = head.position;
    memcpy(r->y.ledger_head.head, head.head, sizeof head.head);
    return log ? ledger_open(r) : ST_OK;
}

/* Receives the ledger of a reference, for reading. A failure is only a notice, because the records
 * have already been exchanged. */
static void ledger_take(struct round *r, const struct st_remote_ref *ref, bool joined)
{
    char state_dir[ST_PATH_SIZE];
    if (st_sync_stage_ledger(&r->y, ref, state_dir) != ST_OK) {
        st_lib_notice(r->s, "the ledger of %s was not received: %s", ref->manifest.name,
                      r->y.fault.message);
        return;
    }
    strata_error error = r->s->error;
    st_lib_ledger_take(r->s, state_dir, joined);
    r->s->error = error;
}

static bool ledger_after(const struct st_published_head *l, uint64_t generation, uint64_t position)
{
    return l->generation > generation || (l->generation == generation && l->position > position);
}

/* `ref` if its ledger is ahead of both `known` and `best`; else `best`. */
static struct st_remote_ref *ledger_further(struct st_remote_ref *ref, struct st_remote_ref *best,
                                            const struct st_ledger_head *known)
{
    const struct st_published_head *l = &ref->manifest.ledger;
    bool news = ref->ledger && !ref->refused &&
                (l->generation > known->generation || l->position > known->position);
    const struct st_published_head *b = best != NULL ? &best->manifest.ledger : NULL;
    return news && (b == NULL || ledger_after(l, b->generation, b->position)) ? ref : best;
}

/* Receives the most advanced ledger first. The others then have nothing new, or have diverged. */
static void ledgers_take(struct round *r, bool joined)
{
    for (;;) {
        struct st_ledger_head before = ledger_head(r->s);
        struct st_remote_ref *best = ledger_further(&r->y.mine, NULL, &before);
        for (size_t i = 0; i < r->y.ref_count; i++)
            best = ledger_further(&r->y.refs[i], best, &before);
        if (best == NULL)
            return;
        ledger_take(r, best, joined);
        best->ledger = joined = false; /* once is enough */
        struct st_ledger_head after = ledger_head(r->s);
        if (after.position > before.position)
            r->out->ledger_taken += after.position - before.position;
        bool behind = ledger_after(&best->manifest.ledger, after.generation, after.position);
        r->ledger_behind = r->ledger_behind || behind;
        r->ledger_own = r->ledger_own || (behind && best->own);
    }
}

/* This copy must still have all that it published of its ledger. Every publication names the
 * head. */
static void ledger_hold_to(struct round *r, bool put_back)
{
    if (put_back)
        st_lib_ledger_hold_to(r->s, 0, 0, "");
    const struct st_published_head *l = &r->y.mine.manifest.ledger;
    if (l->position > 0)
        st_lib_ledger_hold_to(r->s, l->generation, l->position, l->head);
    for (size_t i = 0; i < r->y.ref_count; i++) {
        l = &r->y.refs[i].manifest.ledger;
        if (r->y.refs[i].own && !r->y.refs[i].refused && l->position > 0)
            st_lib_ledger_hold_to(r->s, l->generation, l->position, l->head);
    }
}

/* --- agreement -------------------------------------------------------------------------------- */

/* A move takes the whole ledger along, and the records of all replicas. */
static void count_for_move(struct round *r, strata_sync_offer *offer)
{
    ST_AUTO(st_vector_release) struct st_vector records = {.alloc = r->s->log.alloc};
    offer->entries = ledger_head(r->s).position;
    if (st_log_context(&r->s->log, &records) != ST_OK)
        return;

    offer->records = 0;
    for (size_t i = 0; i < records.count; i++)
        offer->records += records.entries[i].counter;
}

static int no_consent(struct round *r, const strata_sync_offer *offer, const char *move_warning)
{
    char ledger[80] = "";
    if (offer->entries > 0)
        snprintf(ledger, sizeof ledger, " and %llu %s of the ledger, with results,",
                 (unsigned long long)offer->entries, offer->entries == 1 ? "entry" : "entries");
    st_lib_fail(r->s, ST_DENIED,
                "syncing with %.200s needs consent: %llu %s of this replica%s would become "
                "readable at %.200s",
                r->y.remote, (unsigned long long)offer->records,
                offer->records == 1 ? "record" : "records", ledger, r->url);
    if (move_warning[0] != '\0') {
        char hint[ST_FAULT_TEXT_SIZE];
        (void)snprintf(hint, sizeof hint, "nothing was sent; an operator's consent %.460s",
                       move_warning);
        return st_lib_hint(r->s, hint);
    }
    return st_lib_hint(r->s, "nothing was sent; an operator can agree by running `strata sync` "
                             "with this remote at a terminal, or with --yes");
}

static struct st_public_hold find_hold(struct round *r, enum st_public_probe probe)
{
    bool has_one_url = r->y.named ? r->y.config.has_one_url : r->y.config.is_local;
    return st_public_hold_find(
        r->s, (struct st_public_question){r->y.remote, r->url, !has_one_url, probe});
}

static int ask_about_hold(struct round *r, enum st_public_probe probe)
{
    struct st_public_hold hold = find_hold(r, probe);
    if (hold.since_ms == 0)
        return STRATA_OK;

    bool can_ask = ST_HAS(r->o, ask_public) && r->o->ask_public != NULL;
    if (can_ask && r->o->ask_public(r->o->arg, hold.address) == 1)
        return st_public_allow(r->s, hold.address);

    /* A service has to go on receiving, and a denial would end it. */
    st_lib_fail(r->s, r->for_ledger->service != NULL ? ST_UNAVAILABLE : ST_DENIED,
                "%.300s is public: anyone who can reach it can read it without a login",
                hold.address);
    return st_lib_hint(r->s, "nothing was sent; make it private at its host. If everyone may read "
                             "all records, an operator can repeat this with --public");
}

static int receive(struct round *r);

/* Another replica may have left the answer on that remote, so its records come before the question. */
static int check_readers_first(struct round *r)
{
    if (find_hold(r, ST_PROBE_NOW).since_ms == 0)
        return STRATA_OK;
    if (st_sync_look(&r->y) != ST_OK || st_sync_collect(&r->y) != ST_OK)
        return sync_fault(r);

    int code = receive(r);
    return code == STRATA_OK ? ask_about_hold(r, ST_PROBE_NEVER) : code;
}

/* The operator may have just made the repository private, so a hold is checked again. */
static int check_readers(struct round *r)
{
    bool has_hold = find_hold(r, ST_PROBE_IF_DUE).since_ms != 0;
    int code = has_hold ? ask_about_hold(r, ST_PROBE_NOW) : STRATA_OK;
    if (code != STRATA_OK || r->s->is_nested)
        return code;
    return st_public_answer_record(r->s, r->url);
}

static int agree(struct round *r)
{
    enum st_sync_consent wanted = ledger_wanted(r) ? ST_SYNC_LEDGER : ST_SYNC_RECORDS;
    if (st_sync_agreed(&r->y, r->url, &r->consent) != ST_OK)
        return sync_fault(r);
    if (r->consent >= wanted || r->o->dry_run || r->o->take_only)
        return STRATA_OK;
    int code = st_unsent_secrets_check(r->s, wanted == ST_SYNC_LEDGER);
    if (code != STRATA_OK)
        return code;

    strata_sync_offer offer = {r->y.remote, r->url, 0, 0};
    if (ledger_offer(r, wanted == ST_SYNC_LEDGER) != ST_OK ||
        st_holding_lacks(&r->y, &(struct st_holding){0}, &offer.records, &offer.entries) != ST_OK)
        return sync_fault(r);

    struct st_move_warning warning = {0};
    if (wanted == ST_SYNC_LEDGER)
        warning = st_move_warning_get(r->s, r->y.remote);
    bool is_asked_to_move = r->for_ledger->precedes_move && st_lib_carries_records(r->s);
    if (warning.text[0] != '\0' || is_asked_to_move)
        count_for_move(r, &offer);
    if (!r->o->agreed && (r->o->ask == NULL || r->o->ask(r->o->arg, &offer) != 1))
        return no_consent(r, &offer, warning.text);
    if (check_readers_first(r) != STRATA_OK)
        return r->s->error.code;
    r->consent = wanted;
    r->for_ledger->is_newly_approved = wanted == ST_SYNC_LEDGER;
    st_sync_agreed_address(&r->s->log, r->y.remote, r->for_ledger->former_address);
    return st_sync_agree(&r->y, r->url, wanted) == ST_OK ? STRATA_OK : sync_fault(r);
}

/* --- receiving -------------------------------------------------------------------------------- */

static void report_repair(strata *s, const struct st_fork_repaired *m)
{
    if (m->records == 0)
        return;
    st_lib_notice(s,
                  "this replica was rolled back, and written to afterwards: %" PRIu64
                  " records were written again in a new epoch, beside what was published (the "
                  "originals are in `quarantine`); see `strata pending`",
                  m->records);
    if (m->number_high > m->number_low)
        st_lib_notice(
            s,
            "other replicas already use #%" PRIu64 " to #%" PRIu64
            " for something else; what this replica made under these numbers is now called #N@%s",
            m->number_low + 1, m->number_high, m->suffix);
}

static int take_manifests(struct round *r)
{
    strata *s = r->s;
    bool has_manifest = false;
    uint32_t format = 0;
    for (const struct st_remote_ref *ref = r->y.refs; ref < r->y.refs + r->y.ref_count; ref++) {
        if (ref->manifest.name[0] == '\0' || ref->refused)
            continue;
        st_lib_add_name(s, ref->replica, ref->manifest.name);
        has_manifest = true;
        format = MAX(format, ref->manifest.workspace_format);
    }

    r->has_old_format = has_manifest && format == 0;
    if (r->has_old_format && st_log_is_ephemeral(&s->log))
        return st_format_refuse_job(s);
    if (!st_format_is_written(format)) /* a later one stops this release at its first record */
        return STRATA_OK;
    return st_lib_log_code(s, st_log_raise_format(&s->log, format));
}

static int receive(struct round *r)
{
    strata *s = r->s;
    r->ledger_behind = r->ledger_own = false;
    char stage[ST_PATH_SIZE];
    struct st_received in = {0};
    bool joins_ledger =
        r->y.workspace != s->log.identity.workspace && r->y.git_ledger.tip[0] != '\0';
    if (joins_ledger && st_ledger_check_join(s, r->y.workspace) != STRATA_OK) {
        r->has_collected = false; /* so the ledger there is left alone */
        return s->error.code;
    }

    if (r->y.staged) {
        if (st_sync_stage(&r->y, stage) != ST_OK)
            return sync_fault(r);
        st_sync_say(&r->y, "storing the records");
        s->log.receive_op = st_version_due(s);
        enum st_code code = st_receive_published(&s->log, stage, r->y.workspace, &in);
        st_sync_say(&r->y, "indexing");
        report_repair(s, &in.mended);
        if (st_lib_received(s, code, &in) != STRATA_OK)
            return s->error.code;
        st_lib_take_names(s, stage);
    }
    if (st_sync_check_lanes(&r->y) != ST_OK)
        return sync_fault(r);

    if (take_manifests(r) != STRATA_OK)
        return s->error.code;
    st_sync_take_board(&r->y);
    r->out->taken += in.records;
    r->out->waiting = in.waiting;
    if (!s->is_nested) {
        ledger_hold_to(r, in.own_found || in.mended.records > 0);
        ledgers_take(r, in.joined);
        st_lib_redact_due(s);
    }
    ST_TRACE("sync: received: records %" PRIu64 ", entries of the ledger %" PRIu64
             ", records that wait for others %" PRIu64,
             r->out->taken, r->out->ledger_taken, in.waiting);
    /* If something still waits, the next sync looks at it again. */
    if (in.waiting == 0 && !r->ledger_behind && st_sync_taken(&r->y) != ST_OK)
        return sync_fault(r);
    return STRATA_OK;
}

/* --- a ledger that the remote orders ---------------------------------------------------------- */

/* Whether the ledger can use this sync's fetch and push. If it may be about to move, it cannot. */
static bool shares_requests(const struct round *r)
{
    const struct st_ledger_sync *ledger = r->for_ledger;
    bool may_move = ledger->precedes_move || ledger->is_newly_approved;
    return !may_move && !r->s->is_nested && st_lib_ledger_is_on(r->s, r->y.remote);
}

static enum st_code add_records(void *arg, const struct st_replica_sum *sum)
{
    struct st_replica_sum *others = arg;
    if (sum->replica != others->replica || st_replica_is_ephemeral(sum->replica))
        others->records += sum->records;
    return ST_OK;
}

static int count_received(strata *s, uint64_t *count)
{
    struct st_replica_sum others = {.replica = s->log.identity.replica};
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_index_each_replica(s->index, add_records, &others));
    *count = others.records;
    return code;
}

static int take_fetched_entries(struct round *r)
{
    return st_lib_ledger_take_fetched(r->s, &r->y, r->out);
}

static int follow_ledger(struct round *r)
{
    return st_lib_ledger_follow_remote(r->s, r->o, r->for_ledger, r->out);
}

/* Returns whether the ledger's entries have brought records. A failure does not stop the sync. */
static bool run_ledger_step(struct round *r, int (*step)(struct round *r))
{
    strata *s = r->s;
    uint64_t before = 0, after = 0;
    bool counts = r->y.git_ledger.tip[0] != '\0' && count_received(s, &before) == STRATA_OK;
    if (step(r) != STRATA_OK)
        r->for_ledger->error = s->error;

    if (!counts || count_received(s, &after) != STRATA_OK || after <= before)
        return false;
    r->out->taken += after - before;
    if (!s->is_nested)
        st_lib_redact_due(s);
    return true;
}

/* --- the round -------------------------------------------------------------------------------- */

static int refused(struct round *r)
{
    const struct st_refusal *one = &r->y.refusals[0];
    st_lib_fail(r->s, ST_DAMAGED, "%.40s of %.100s cannot be used: %.300s", one->ref, r->y.remote,
                one->why);
    return st_lib_hint(r->s, r->y.own_refused ? "it differs from what this replica sent, and "
                                                "blocks further pushes; an operator must inspect it"
                                              : "this Git ref was skipped, and all others were "
                                                "received; an operator must inspect it");
}

static int dry_run(struct round *r)
{
    ST_AUTO(st_holding_release) struct st_holding there = {0};
    bool ledger = ledger_wanted(r) || r->consent == ST_SYNC_LEDGER;
    if (st_sync_look_without_fetch(&r->y) != ST_OK || st_sync_base(&r->y) != ST_OK ||
        ledger_offer(r, ledger) != ST_OK || st_holding_of_remote(&r->y, &there) != ST_OK ||
        st_holding_lacks(&r->y, &there, &r->out->sent, &r->out->ledger_sent) != ST_OK)
        return sync_fault(r);
    for (size_t i = 0; i < r->y.ref_count; i++)
        r->out->changed += !r->y.refs[i].taken;
    if (st_log_is_ephemeral(&r->s->log))
        r->out->sent = 0;
    return STRATA_OK;
}

/* Merges the received records into the files of the work tree now, so that this round also sends
 * the records that the merge makes. A failure with the files does not stop the sending. */
static void files_update(struct round *r)
{
    if (r->out->taken == 0 || r->s->is_nested || strata_files_update(r->s, 0, NULL) == STRATA_OK)
        return;
    st_lib_notice(r->s, "the files of the worktree were not updated: %s", r->s->error.message);
}

static void report_awaited(struct round *r, const struct st_retired *old)
{
    const char *name = st_lib_replica_name(r->s, old->awaited);
    uint64_t now_ms = r->s->log.env->wall_ms(r->s->log.env->ctx);
    uint64_t days =
        old->awaited_ms > 0 && now_ms > old->awaited_ms ? (now_ms - old->awaited_ms) / 86400000 : 0;
    st_lib_notice(r->s,
                  "this replica has a new Git ref; the old one stays on %.90s until %s%s synced",
                  r->y.remote, name, old->awaited_count > 1 ? " and the others have" : " has");
    char silence[64] = "";
    if (days > 1)
        snprintf(silence, sizeof silence, " (silent for %" PRIu64 " days)", days);
    st_lib_notice(
        r->s, "if %s%s is gone for good, an operator can run `strata sync --retire %016" PRIx64 "`",
        name, silence, old->awaited);
}

/* A failure is only a notice, because the records have already been exchanged. */
static void retire(struct round *r)
{
    struct st_retired old;
    if (st_sync_retire(&r->y, &old) != ST_OK)
        st_lib_notice(r->s, "an old Git ref stays for now: %s", r->y.fault.message);
    if (old.deleted > 0)
        st_lib_notice(
            r->s, "deleted %zu old ref%s of this replica from %s; `git gc` frees the space in time",
            old.deleted, old.deleted > 1 ? "s" : "", r->y.remote);
    if (old.awaited_count > 0)
        report_awaited(r, &old);
}

/* Only the first attempt sees what the remote had before this sync. False: out of memory. */
static bool watch_ends(struct round *r, struct st_sent *sent)
{
    struct st_sync_ends *ends = r->for_ledger->ends;
    if (ends == NULL)
        return true;

    sent->after = &ends->theirs_after;
    if (ends->has_sent)
        return true;

    ends->has_sent = true;
    sent->before = &ends->theirs_before;
    return st_ledger_add_carried(r->s, r->y.remote, sent->before);
}

/* Sets *again if a copy of this clone has pushed meanwhile. */
static int send_news(struct round *r, bool *again)
{
    struct st_tail tail = {0};
    struct st_sent sent = {0};
    bool knows_all = r->y.refusal_count == 0 && r->for_ledger->error.code == STRATA_OK;
    if (knows_all && !r->s->is_nested)
        st_format_review(r->s);
    files_update(r);
    (void)st_log_tail(&r->s->log, &tail);

    bool with_ledger = r->consent == ST_SYNC_LEDGER;
    if (ledger_offer(r, with_ledger) != ST_OK)
        return sync_fault(r);

    ST_AUTO(st_vector_release) struct st_vector records = {.alloc = r->s->log.alloc};
    bool has_ledger = st_lib_ledger_is_on(r->s, r->y.remote);
    if (has_ledger && st_log_context(&r->s->log, &records) != ST_OK)
        return st_lib_fault(r->s, &r->s->log.fault);

    if (!watch_ends(r, &sent))
        return st_lib_no_memory(r->s);

    bool pushes_ledger = shares_requests(r) && r->for_ledger->error.code == STRATA_OK;
    r->y.joint.ledger = pushes_ledger ? r->s->ledger : NULL;
    r->y.joint.published = &records;
    enum st_code code = st_sync_send(&r->y, with_ledger, &sent);
    r->y.joint = (struct st_git_joint_push){0};
    r->out->sent += sent.records;
    r->out->ledger_sent += sent.entries;
    *again = code == ST_CONFLICT;
    if (code != ST_OK)
        return sync_fault(r);

    st_sync_keep_sent(&r->y, r->url, &tail);
    if (has_ledger)
        st_git_ledger_note_synced(r->s->ledger, &records);
    retire(r);
    return STRATA_OK;
}

static int send_with_heartbeats(struct round *r, bool *again)
{
    int code = check_readers(r);
    if (code == STRATA_OK)
        code = send_news(r, again);
    if (code != STRATA_OK || r->s->is_nested)
        return code;

    return st_sync_exchange_heartbeats(r->s, r->for_ledger->service, &r->y);
}

/* A write to the ledger there can use this fetch. It may need a sync of its own, so the lock goes meanwhile. */
static bool run_before_receiving(struct round *r)
{
    strata *s = r->s;
    void (*step)(strata *, struct st_sync *, void *) = r->for_ledger->before_receiving;
    r->for_ledger->before_receiving = NULL;
    if (step == NULL)
        return true;

    const struct st_git_sync_loan loan = {&r->y.git_ledger, &r->y.config, &r->y.git};
    if (r->y.has_fetched && shares_requests(r))
        st_git_ledger_lend(s->ledger, &loan);
    st_sync_unlock(&r->y);
    s->is_syncing = false;
    step(s, &r->y, r->for_ledger->arg);
    s->is_syncing = true;
    if (st_lib_carries_records(s))
        st_git_ledger_lend(s->ledger, NULL);
    return st_sync_lock(&r->y) == ST_OK;
}

/* If the saved outcomes go first, the sync's own push has their records too. They may need a sync of their own,
 * so the lock goes meanwhile. A failure is left to the attempt that follows the sync. */
static int send_outcomes(struct round *r)
{
    strata *s = r->s;
    if (r->o->take_only || r->for_ledger->error.code != STRATA_OK || !st_task_reports_wait(s))
        return STRATA_OK;

    st_sync_unlock(&r->y);
    s->is_syncing = false;
    if (st_lib_reaches(s) == STRATA_OK || st_lib_confirm(s) == STRATA_OK)
        (void)st_task_reports_decide(s);
    s->is_syncing = true;
    return st_sync_lock(&r->y) == ST_OK ? STRATA_OK : sync_fault(r);
}

/* Sets *again if another process changed the remote meanwhile. */
static int exchange(struct round *r, bool *again)
{
    if (shares_requests(r))
        st_git_ledger_known_tip(r->s->ledger, r->y.git_ledger.known);

    bool collected =
        st_sync_look(&r->y) == ST_OK && run_before_receiving(r) && st_sync_collect(&r->y) == ST_OK;
    *again = false;
    r->has_collected = collected;
    if (!collected)
        return sync_fault(r);
    for (size_t i = 0; i < r->y.refusal_count; i++)
        ST_TRACE("sync: skips %s, which cannot be used", r->y.refusals[i].ref);

    int code = receive(r);
    if (code == STRATA_OK && r->y.has_fetched && shares_requests(r)) {
        (void)run_ledger_step(r, take_fetched_entries);
        code = send_outcomes(r);
    }
    if (code == STRATA_OK && r->has_old_format && !r->s->is_nested)
        code = st_format_check_old_remote(r->s);
    if (code == STRATA_OK && ST_HAS(r->o, retire) && r->o->retire != NULL)
        code = st_lib_copy_retire(r->s, &r->y, r->o->retire);

    /* An ephemeral clone publishes only when the ledger asks for that, before its snapshot. */
    bool publishes = !st_log_is_ephemeral(&r->s->log) || r->s->is_nested;
    if (code == STRATA_OK && publishes && !r->y.own_refused && !r->o->take_only)
        code = send_with_heartbeats(r, again);
    if (code != STRATA_OK)
        return code;
    return r->y.refusal_count > 0 ? refused(r) : STRATA_OK;
}

/* The push of the ledger that follows a sync decides about the ledger's remote. */
static void note_answer(struct round *r, int code)
{
    const struct st_sync *y = &r->y;
    const char *state_dir = r->s->log.dir;
    if (r->has_collected)
        st_git_refusal_end(state_dir, y->remote, ST_GIT_A_FETCH);
    if (code == STRATA_OK && !r->o->take_only && !st_lib_ledger_is_on(r->s, y->remote))
        st_git_refusal_end(state_dir, y->remote, ST_GIT_A_PUSH);

    bool has_failed = code == STRATA_DENIED || code == STRATA_UNAVAILABLE;
    if (has_failed && st_git_is_refusal(y->git.answer))
        st_git_refusal_note(state_dir, y->remote, r->has_collected ? ST_GIT_A_PUSH : ST_GIT_A_FETCH,
                            y->git.answer, r->s->error.message);
}

static int keep_working_login(struct round *r)
{
    if (r->consent == ST_SYNC_NOTHING || !st_sync_has_new_login(&r->y))
        return STRATA_OK;
    return st_sync_agree(&r->y, r->url, r->consent) == ST_OK ? STRATA_OK : sync_fault(r);
}

/* A job's writes depend on all that it has, so that must come from where the others can get it too. */
static int check_source(struct round *r)
{
    const char *home = st_log_is_ephemeral(&r->s->log) ? st_remote_ledger_name(r->s) : NULL;
    if (home == NULL || strcmp(home, r->y.remote) == 0)
        return STRATA_OK;
    return st_lib_need_lasting(r->s, "sync with a remote that does not have its ledger");
}

static int run(struct round *r)
{
    if (st_sync_remote(&r->y, r->o->remote, r->url) != ST_OK)
        return sync_fault(r);
    if (r->for_ledger->service != NULL)
        r->y.given_listing = st_sync_service_follow(r->for_ledger->service, &r->y);

    int code = check_source(r);
    if (code == STRATA_OK)
        code = agree(r);
    if (code != STRATA_OK)
        return code;
    if (r->o->dry_run)
        return dry_run(r);
    if (ST_HAS(r->o, if_written) && r->o->if_written && st_sync_is_sent(&r->y, r->url))
        return STRATA_OK;
    st_sync_clear_locks(&r->y, r->url);
    bool again = true, has_repaired = false;
    for (int i = 0; again && i < ST_SYNC_ATTEMPTS; i++) {
        code = exchange(r, &again);
        if (!again && !has_repaired) {
            has_repaired = true;
            again = st_git_repair_after(r->y.git.dir, (enum st_code)code, r->y.git.answer);
        }
    }
    note_answer(r, code);
    if (code == STRATA_OK && !again)
        code = keep_working_login(r);
    if (again) {
        st_lib_fail(r->s, ST_UNAVAILABLE, "a copy of this clone pushed first, %d times in a row",
                    ST_SYNC_ATTEMPTS);
        code = st_lib_hint(r->s, "nothing is lost; try again");
    }

    /* A wrong name for --retire says nothing about the remote. */
    bool retires = ST_HAS(r->o, retire) && r->o->retire != NULL;
    if (code != STRATA_OK && !retires)
        st_sync_note_outcome(&r->y, r->s->error.message);
    else if (code == STRATA_OK && !r->o->take_only)
        st_sync_note_outcome(&r->y, NULL);
    return code;
}

/* Copies what is lent to the caller. */
static int describe(struct round *r)
{
    strata *s = r->s;
    size_t count = r->y.refusal_count;
    strata_sync_refusal *list = st_arena_take(&s->arena, (count + 1) * sizeof *list);
    r->out->remote = st_arena_text(&s->arena, st_str_of(r->y.remote));
    r->out->url = st_arena_text(&s->arena, st_str_of(r->url));
    bool good = list != NULL && r->out->remote != NULL && r->out->url != NULL;
    for (size_t i = 0; good && i < count; i++) {
        list[i].ref = st_arena_text(&s->arena, st_str_of(r->y.refusals[i].ref));
        list[i].why = st_arena_text(&s->arena, st_str_of(r->y.refusals[i].why));
        good = list[i].ref != NULL && list[i].why != NULL;
    }
    r->out->refused = list;
    r->out->refused_count = good ? count : 0;
    return good ? STRATA_OK : st_lib_no_memory(s);
}

/* Otherwise the log would read its whole last segment to find what this replica has. */
static int begin_with_index(strata *s, uint64_t *pending)
{
    int code = st_lib_pending(s, pending);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, st_index_tell_context(s->index)) : code;
}

int st_lib_sync(strata *s, const strata_sync_options *options, strata_sync_result *out,
                struct st_ledger_sync *ledger)
{
    char repository[ST_PATH_SIZE];
    struct st_fault fault;
    struct round r = {.s = s, .o = options, .out = out, .for_ledger = ledger};
    memset(out, 0, sizeof *out);
    out->remote = out->url = "";
    if (!ST_HAS(options, arg) || options->remote == NULL)
        return st_lib_fail(s, ST_USAGE, "no remote is given: name one, as in `strata sync origin`");
    int code = begin_with_index(s, &out->pending_before);
    if (code != STRATA_OK)
        return code;
    if (!st_lib_repository(s, options->dir, repository)) {
        st_lib_fail(s, ST_UNAVAILABLE, "this workspace is not in a Git repository");
        return st_lib_hint(
            s, "`strata share URL` sets up Git and shares this folder; without Git, use "
               "`strata merge-state DIR`");
    }
    struct st_progress watcher = {.show = options->progress, .arg = options->arg};
    if (st_sync_begin_watched(&r.y, &s->log, repository, watcher, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    r.y.git.network_ms = options->network_ms;
    if (ST_HAS(options, total_ms) && options->total_ms != 0)
        st_git_limit(&r.y.git, options->total_ms);
    r.y.is_retired = st_lib_copy_is_retired;
    r.y.retired_arg = s;
    s->is_syncing = true;
    code = run(&r);
    s->is_syncing = false;
    strata_error error = s->error;

    /* The ledger may need a sync of its own, so the lock goes first. */
    ledger_close(&r);
    st_sync_unlock(&r.y);
    ledger->fetched = r.y.git_ledger;
    bool follows_ledger = r.has_collected && r.y.named && !s->is_nested;
    if (follows_ledger && ledger->error.code == STRATA_OK)
        ledger->has_brought_records = run_ledger_step(&r, follow_ledger);
    if (r.has_collected && !st_log_is_ephemeral(&s->log))
        st_git_maintain_if_due(repository, s->log.dir);

    bool is_whole = r.has_collected && !options->take_only && !s->is_nested;
    bool is_before_push = ST_HAS(options, if_written) && options->if_written;
    if (is_whole && !is_before_push && code == STRATA_OK && ledger->error.code == STRATA_OK)
        st_replicas_note_lagging(s);
    st_clock_note_disagreement(s);

    int after = st_lib_pending(s, &out->pending_after);
    if (after == STRATA_OK && ledger->ends != NULL)
        after = st_sync_ends_report(s, r.y.remote, ledger->ends);
    if (after == STRATA_OK)
        after = describe(&r);
    st_sync_end(&r.y);
    if (code == STRATA_OK)
        return after;
    s->error = error;
    return code;
}

/* --- what was fetched before ------------------------------------------------------------------ */

/* Receives what was fetched from one remote. The next sync reports what cannot be used. */
static int take_space(struct round *r, const char *space)
{
    if (st_sync_look_fetched(&r->y, space) != ST_OK)
        return sync_fault(r);
    /* After a restore, our own reference has records that the log lacks and that tracked files
     * still show. */
    bool news = r->y.local[0] != '\0';
    for (size_t i = 0; i < r->y.ref_count; i++)
        news = news || !r->y.refs[i].taken;
    enum st_code code = news ? st_sync_collect(&r->y) : ST_OK;
    if (code == ST_CONFLICT) /* of another workspace, or of a log that cannot be merged */
        return STRATA_OK;
    if (code != ST_OK)
        return sync_fault(r);
    return news ? receive(r) : STRATA_OK;
}

static int take_spaces(struct round *r)
{
    ST_AUTO(st_buf_release) struct st_buf spaces = st_buf_new();
    uint64_t pending;
    enum st_code code = st_sync_spaces(&r->y, &spaces);
    int result = code == ST_OK ? st_lib_pending(r->s, &pending) : sync_fault(r);
    char *rest = spaces.p, *space;
    while (result == STRATA_OK && (space = strsep(&rest, "\n")) != NULL)
        if (space[0] != '\0')
            result = take_space(r, space);
    return result;
}

int st_sync_take_fetched(strata *s, bool *took)
{
    char repository[ST_PATH_SIZE];
    struct st_fetched_mark mark;
    struct st_fault fault;
    strata_sync_result out = {0};
    struct round r = {.s = s, .out = &out};
    *took = false;
    if (s->log.read_only || st_log_is_ephemeral(&s->log) || /* see check_source() */
        !st_lib_repository(s, s->dir, repository))
        return STRATA_OK;
    st_fetched_mark(s->log.env, repository, &mark);
    if (st_fetched_is_known(&s->log, &mark))
        return STRATA_OK;
    if (st_fetched_is_received(&s->log, repository, &mark)) {
        st_fetched_keep(&s->log, &mark);
        return STRATA_OK;
    }
    if (st_sync_begin(&r.y, &s->log, repository, true, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    /* Another process may have done it while this one waited. */
    st_fetched_mark(s->log.env, repository, &mark);
    int code = st_fetched_is_known(&s->log, &mark) ? STRATA_OK : take_spaces(&r);
    if (code == STRATA_OK)
        st_fetched_keep(&s->log, &mark);
    ledger_close(&r);
    st_sync_end(&r.y);
    *took = out.taken > 0;
    return code;
}

int st_sync_take_fetched_from(strata *s, const char *remote, struct st_git_fetched *ledger)
{
    char repository[ST_PATH_SIZE] = "", space[ST_REMOTE_SIZE];
    struct st_fault fault;
    strata_sync_result out = {0};
    struct round r = {.s = s, .out = &out};
    (void)st_lib_repository(s, s->dir, repository);
    if (st_sync_begin(&r.y, &s->log, repository, true, &fault) != ST_OK)
        return st_lib_fault(s, &fault);

    int code = st_sync_remote(&r.y, remote, r.url) == ST_OK ? STRATA_OK : sync_fault(&r);
    memcpy(space, r.y.space, sizeof space);
    if (code == STRATA_OK)
        code = take_space(&r, space);
    *ledger = r.y.git_ledger;
    ledger_close(&r);
    st_sync_end(&r.y);
    return code;
}

int strata_sync_remotes(strata *s, int (*visit)(void *arg, const char *remote), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    struct st_fault fault;
    enum st_code code = st_sync_remotes(&s->log, &list, &fault);
    if (code == ST_OK && list.failed)
        code = st_fail(&fault, ST_NO_MEMORY, "out of memory");
    int result = 0;
    char *rest = list.p, *line;
    while (code == ST_OK && result == 0 && (line = strsep(&rest, "\n")) != NULL)
        if (line[0] != '\0')
            result = visit(arg, line);
    return code == ST_OK ? (result < 0 ? result : STRATA_OK) : st_lib_fault(s, &fault);
}
