/*
 * git_lanes.c - orders the write of an ephemeral clone (engine/store/log/lanes.h).
 *
 * As with an entry, a push can succeed only while the ref is at its expected tip. So a write is made anew
 * only after the ref has moved, and its lane shows that it has not arrived.
 */
#include "engine/strong/ledger/git_engine.h"

#include "engine/store/log/lanes.h"
#include "engine/strong/ledger/git_with_sync.h"

#include <stdio.h>

struct lane_push {
    const struct st_vector *view;
    struct st_str drafts;
    const struct st_record *asked;
    const struct st_git_sync_loan *loan; /* for the first turn; may be NULL */

    enum st_git_fate fate;
    char tip[ST_OBJECT_ID_SIZE]; /* that its last push has expected */
    struct st_record record;     /* as in that push */
    struct st_git_records records;
};

static void lane_push_release(struct lane_push *p)
{
    st_git_records_release(&p->records);
}

static enum st_code make_parcel(struct st_git_engine *g, struct lane_push *p)
{
    struct st_log *log = g->file->records;
    ST_AUTO(st_vector_release) struct st_vector here = {.alloc = log->alloc};
    ST_AUTO(st_vector_release) struct st_vector sent = st_git_records_sent(g);
    struct st_lane_choice choice = {
        .view = p->view, .here = &here, .sent = &sent, .generation = g->head.generation};
    int error = log->env->random(log->env->ctx, &choice.random, sizeof choice.random);
    if (error < 0)
        return st_fail_system(g->fault, error, "cannot get random numbers");

    enum st_code code = st_lane_view(log, &here);
    struct st_lane_write write = {st_lane_choose(&choice), p->view, p->drafts, g->numbers.current};
    p->record = *p->asked;
    if (code == ST_OK)
        code = st_lane_pack(log, &write, &p->record, &p->records.parcel);
    if (code != ST_OK)
        return st_git_records_fault(g, code);

    /* Receivers need the record's whole context, and some of that may have come by a sync. */
    if (!st_vector_raise(&here, write.lane, p->record.dot.counter))
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");
    memcpy(p->tip, g->cursor.tip, sizeof p->tip);
    return st_git_records_name(g, &here, &p->records.ends);
}

/* The ref has moved since the push, and the clone has the records up to the tip. */
static enum st_code look_up_fate(struct st_git_engine *g, struct lane_push *p)
{
    struct st_log *log = g->file->records;
    ST_AUTO(st_vector_release) struct st_vector here = {.alloc = log->alloc};
    uint64_t checksum = 0;
    enum st_code code = st_lane_view(log, &here);
    if (code == ST_OK)
        code = st_lane_checksum(log, p->record.dot, &checksum);
    if (code != ST_OK)
        return st_git_records_fault(g, code);

    bool is_archived = checksum == 0 && st_vector_has(&here, p->record.dot);
    if (checksum == p->record.checksum)
        p->fate = ST_GIT_ORDERED;
    else if (is_archived && p->fate == ST_GIT_SENT)
        p->fate = ST_GIT_UNTRACEABLE;
    else
        p->fate = ST_GIT_WAITING;
    return ST_OK;
}

static enum st_code push_parcel(struct st_git_engine *g, struct lane_push *p)
{
    struct st_git_batch batch = st_git_empty_batch(g, g->end);
    batch.ends = st_buf_str(&p->records.ends);
    batch.parcel = st_buf_str(&p->records.parcel);

    ST_AUTO(st_git_push_release)
    struct st_git_push push = {.script = st_buf_new(), .has_all_records = true};
    uint64_t began_ns = st_git_now_ns(g);
    st_git_push_add(g, &push, &batch);
    enum st_code code = st_ledger_ref_swap(g, &push);
    if (code != ST_OK) {
        bool is_unsure = push.may_have_arrived || p->fate == ST_GIT_SENT;
        p->fate = is_unsure ? ST_GIT_SENT : ST_GIT_BOUNCED;
        return code;
    }

    /* If the clone cannot store it, the cursor stays, and the next fetch brings it. */
    p->fate = ST_GIT_ORDERED;
    code = st_git_records_unpack(g, batch.parcel);
    return code == ST_OK ? st_git_receive_own(g, &push, &batch, began_ns) : code;
}

static bool has_final_fate(struct st_git_engine *g, void *push)
{
    const struct lane_push *p = push;
    (void)g;
    return p->fate >= ST_GIT_ORDERED;
}

static bool is_unsettled(struct st_git_engine *g, void *push)
{
    const struct lane_push *p = push;
    (void)g;
    return p->fate == ST_GIT_SENT;
}

static enum st_code begin_with_loan(struct st_git_engine *g, const struct st_git_sync_loan *loan)
{
    const char *name = g->settings.remote;
    g->remote = *loan->remote;
    if (st_git_remote_recheck(&g->git, name, &g->remote) == ST_OK)
        (void)snprintf(g->remote_name, sizeof g->remote_name, "%s", name);

    g->git.uses_no_ssh = loan->git->uses_no_ssh;
    st_git_pass_on(loan->git, &g->git);
    enum st_code code = st_git_turn_begin(g);
    st_git_pass_on(&g->git, loan->git);
    return code;
}

static enum st_code begin_turn(struct st_git_engine *g, struct lane_push *p)
{
    const struct st_git_sync_loan *loan = p->loan;
    p->loan = NULL;
    if (loan != NULL)
        return begin_with_loan(g, loan);
    return st_git_may_skip_fetch(g) ? ST_OK : st_git_turn_begin(g);
}

static enum st_code write_turn(struct st_git_engine *g, void *push)
{
    struct lane_push *p = push;
    enum st_code code = begin_turn(g, p);
    if (code != ST_OK)
        return code;
    if (g->cursor.owes_sync)
        return st_git_records_ask_for_sync(g, ST_GIT_NEEDS_TO_RECEIVE);

    if (p->fate != ST_GIT_WAITING && strcmp(p->tip, g->cursor.tip) != 0)
        code = look_up_fate(g, p);
    if (code != ST_OK || has_final_fate(g, p))
        return code;

    code = st_git_push_check(g);
    if (code == ST_OK && p->fate != ST_GIT_SENT)
        code = st_git_records_check_readers(g);
    if (code == ST_OK && p->fate == ST_GIT_WAITING)
        code = make_parcel(g, p);
    return code == ST_OK ? push_parcel(g, p) : code;
}

enum st_code st_git_ledger_write(struct st_ledger *s, const struct st_vector *view,
                                 struct st_str drafts, struct st_record *r)
{
    struct st_git_engine *g = st_file_of(s->order)->git;
    ST_AUTO(lane_push_release)
    struct lane_push p = {view, drafts, r, g->loan, .records = {st_buf_new(), st_buf_new()}};
    const struct st_git_fetched *fetched = g->loan != NULL ? g->loan->fetched : NULL;
    g->loan = NULL;
    enum st_code code = st_git_pursue(g, (struct st_git_goal){.is_reached = has_final_fate,
                                                              .is_unsettled = is_unsettled,
                                                              .turn = write_turn,
                                                              .arg = &p,
                                                              .yields = true,
                                                              .fetched = fetched});
    if (p.fate == ST_GIT_ORDERED) {
        *r = p.record;
        g->last_written = r->dot;
        g->written_count += drafts.n > 0 ? st_line_count(drafts) : 1;
        return ST_OK;
    }
    if (p.fate == ST_GIT_WAITING || p.fate == ST_GIT_BOUNCED)
        return code;

    st_fail(g->fault, ST_OUTCOME_UNKNOWN,
            "a write was pushed to %.100s, which has not confirmed it", g->settings.remote);
    return st_hint(g->fault, "it may have taken effect: when the remote is back, run `strata "
                             "sync`, and look at `strata log` before you retry it");
}

struct st_dot st_git_ledger_last_written(struct st_ledger *s)
{
    return st_file_of(s->order)->git->last_written;
}

uint64_t st_git_ledger_take_written_count(struct st_ledger *s)
{
    struct st_git_engine *g = st_file_of(s->order)->git;
    uint64_t count = g->written_count;
    g->written_count = 0;
    return count;
}
