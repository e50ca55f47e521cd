/* git_with_sync.c - see git_with_sync.h. */
#include "engine/strong/ledger/git_with_sync.h"

#include "base/os/trace.h"
#include "engine/strong/ledger/git_engine.h"

#include <stdio.h>
#include <stdlib.h>

static struct st_git_engine *engine_of(struct st_ledger *s)
{
    return st_file_of(s->order)->git;
}

/* --- the fetch -------------------------------------------------------------------------------- */

void st_git_ledger_known_tip(struct st_ledger *s, char out[ST_OBJECT_ID_SIZE])
{
    struct st_git_engine *g = engine_of(s);
    st_git_cursor_load(g);
    memcpy(out, g->cursor.tip, ST_OBJECT_ID_SIZE);
}

/* The sync has brought all that the earlier batches have named. But the host lists its refs one by one, so
 * a new batch may name records that were pushed a moment after the listing. These are still owed. */
static enum st_code receive_fetched(struct st_git_engine *g)
{
    st_git_note_sync(g);
    return st_git_receive(g);
}

enum st_code st_git_ledger_receive(struct st_ledger *s, const struct st_git_fetched *fetched,
                                   struct st_git *git)
{
    struct st_git_engine *g = engine_of(s);
    struct st_git_turn turn;
    if (!st_git_turn_enter(g, git, &turn))
        return ST_CONFLICT;

    s->ask_ns = 0;
    g->fetched = fetched;
    st_git_pass_on(git, &g->git);
    enum st_code code = st_git_may_use_fetched(g) ? receive_fetched(g) : ST_CONFLICT;
    turn.has_fetched = code == ST_OK;
    g->reached_ns = code == ST_OK ? st_git_now_ns(g) : 0;

    st_git_rivals_note(g, &turn);
    st_git_pass_on(&g->git, git);
    st_git_turn_leave(g, &turn);
    return code;
}

void st_git_ledger_lend(struct st_ledger *s, const struct st_git_sync_loan *loan)
{
    engine_of(s)->loan = loan;
}

/* --- the push --------------------------------------------------------------------------------- */

struct st_git_joint_turn {
    struct st_git_turn turn;
    struct st_git *sync_git;
    uint64_t sync_until_ms; /* its own limit */
    uint64_t began_ns;
    struct st_git_records records;
    struct st_git_batch batch;
};

/* A host that has refused this replica may object to a record, and would then refuse both refs. */
static bool may_push(struct st_git_engine *g, const struct st_git_remote *remote)
{
    const char *name = g->settings.remote;
    if (!st_git_is_at_tip(g) || st_git_refusal_read(g->file->state_dir, name).since_ms != 0)
        return false;

    /* The sync has read the configuration before its fetch, which may have taken long. */
    g->remote = *remote;
    if (st_git_remote_recheck(&g->git, name, &g->remote) != ST_OK)
        return false;

    (void)snprintf(g->remote_name, sizeof g->remote_name, "%s", name);
    return st_git_push_check(g) == ST_OK;
}

/* If no parcel can carry the records, the batch only names them. */
static enum st_code pack_records(struct st_git_engine *g, struct st_git_joint_push *push)
{
    struct st_git_records *records = &push->turn->records;
    enum st_code code = st_git_records_pack_news(g, records);
    push->must_be_atomic = code == ST_CONFLICT && g->needs == ST_GIT_NEEDS_TO_SEND;
    if (!push->must_be_atomic)
        return code;

    ST_AUTO(st_buf_release) struct st_buf named = st_buf_new();
    st_git_records_release(records);
    code = st_git_records_name(g, push->published, &named);
    return code == ST_OK ? st_git_records_pack(g, st_buf_str(&named), records) : code;
}

static enum st_code make_batch(struct st_git_engine *g, struct st_git_joint_push *push)
{
    struct st_git_joint_turn *t = push->turn;
    enum st_code code = pack_records(g, push);
    if (code != ST_OK)
        return code;

    t->began_ns = st_git_now_ns(g);
    t->batch = st_git_empty_batch(g, g->end);
    t->batch.ends = st_buf_str(&t->records.ends);
    t->batch.parcel = st_buf_str(&t->records.parcel);

    struct st_git_push made = {.script = st_buf_new()};
    st_git_push_add(g, &made, &t->batch);
    st_git_push_finish(&made);
    push->script = made.script;
    st_git_lease_format(g, push->lease);
    push->pin = g->pin;
    return push->script.failed ? ST_NO_MEMORY : ST_OK;
}

void st_git_joint_push_begin(struct st_git_joint_push *push, struct st_git *git,
                             const struct st_git_remote *remote)
{
    struct st_git_engine *g = engine_of(push->ledger);
    if (!st_git_ledger_has_unsent(push->ledger))
        return;

    struct st_git_joint_turn *t = calloc(1, sizeof *t);
    if (t == NULL || !st_git_turn_enter(g, git, &t->turn)) {
        free(t);
        return;
    }

    t->sync_git = git;
    t->sync_until_ms = git->until_ms;
    git->until_ms = t->turn.limit_ms;

    push->turn = t;
    push->commit[0] = '\0';
    bool is_made = may_push(g, remote) && make_batch(g, push) == ST_OK;
    if (!is_made)
        st_git_joint_push_end(push, ST_GIT_UNREACHED);
}

void st_git_joint_push_end(struct st_git_joint_push *push, enum st_git_answer answer)
{
    struct st_git_joint_turn *t = push->turn;
    if (t == NULL)
        return;

    struct st_git_engine *g = engine_of(push->ledger);
    ST_TRACE("ledger: %zu bytes of records with the push of a sync: %s", t->batch.parcel.n,
             answer == ST_GIT_ACCEPTED ? "accepted" : "not accepted");

    /* If the cursor cannot be stored, the next fetch brings the batch. */
    struct st_git_push made = {0};
    memcpy(made.commit, push->commit, sizeof made.commit);
    if (answer == ST_GIT_ACCEPTED)
        (void)st_git_receive_own(g, &made, &t->batch, t->began_ns);
    t->turn.has_won = answer == ST_GIT_ACCEPTED;
    t->turn.has_lost = answer == ST_GIT_LOST_RACE && !st_git_has_lost_on_tip(g);

    t->sync_git->until_ms = t->sync_until_ms;
    push->was_late = st_clock_ms(ST_CLOCK_AWAKE) >= t->turn.limit_ms;
    st_git_rivals_note(g, &t->turn);
    st_git_turn_leave(g, &t->turn);
    st_buf_release(&push->script);
    st_git_records_release(&t->records);
    free(t);
    push->turn = NULL;
}
