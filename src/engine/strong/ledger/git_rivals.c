/*
 * git_rivals.c - what the turns of a machine have learnt about its rivals: the input of git_pace.h.
 *
 * The file `rivals` has struct st_git_rivals. Only a turn replaces it, and it may be lost at any time.
 * A signal is a commit without a parent on a ref of its own, so no race can keep it from the remote. Its
 * batch has no entries, and the duration of the sender's turns in the place of a parcel.
 */
#include "engine/strong/ledger/git_engine.h"

#include "base/os/file_replace.h"
#include "base/os/trace.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

void st_git_rivals_load(struct st_git_engine *g)
{
    const struct st_env *env = g->file->log.env;
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    struct st_git_rivals *r = &g->rivals;
    struct st_fault ignored;
    (void)st_file_get(st_git_path(g, "rivals").text, sizeof *r, &file, NULL, &ignored);
    memset(r, 0, sizeof *r);
    if (file.n == sizeof *r)
        memcpy(r, file.p, sizeof *r);

    /* The times of another boot mean nothing. */
    if (r->clock != env->clock_id(env->ctx)) {
        memset(r, 0, sizeof *r);
        r->clock = env->clock_id(env->ctx);
    }
}

static void store(struct st_git_engine *g)
{
    struct st_str text = {(const char *)&g->rivals, sizeof g->rivals};
    struct st_fault ignored;
    (void)st_file_put(g->file->log.env, st_git_path(g, "rivals").text, text, false, &ignored);
}

/* --- signals: they are only advice, so a failure is none of the turn ---------------------------- */

/* `was_listening`: the fetch before this one was recent, so a new signal is recent too. */
static void hear_signal(struct st_git_engine *g, bool was_listening)
{
    struct st_git_rivals *r = &g->rivals;
    char commit[ST_OBJECT_ID_SIZE];
    if (!st_ledger_ref_signal(g, commit) || strncmp(commit, r->signal, sizeof commit) == 0)
        return;
    (void)snprintf(r->signal, sizeof r->signal, "%s", commit);

    struct st_git_batch batch;
    uint64_t turn_ms = 0;
    if (!was_listening || st_ledger_ref_read(g, st_str_of(commit), &batch) != ST_OK)
        return;
    if (batch.header.machine == g->numbers.current ||
        !st_take_digits(&batch.parcel, UINT32_MAX, &turn_ms))
        return;

    ST_TRACE("ledger: another machine keeps losing races, with turns of %" PRIu64 " ms", turn_ms);
    st_git_pace_hear_signal(&r->pace, turn_ms, st_clock_ms(ST_CLOCK_AWAKE));
}

static void send_signal(struct st_git_engine *g, uint64_t needed_ms)
{
    char turn_ms[24];
    (void)snprintf(turn_ms, sizeof turn_ms, "%" PRIu64, needed_ms);
    struct st_git_batch batch = st_git_empty_batch(g, (struct st_chain){0});
    batch.parcel = st_str_of(turn_ms);

    g->rivals.pace.signalled_ms = st_clock_ms(ST_CLOCK_AWAKE);
    enum st_code code = st_ledger_ref_send_signal(g, &batch);
    if (code == ST_OK)
        g->rivals.worked_ms = st_clock_ms(ST_CLOCK_AWAKE);
    ST_TRACE("ledger: push of a signal to the other machines: %s", st_code_name(code));
}

static enum st_code signal_turn(struct st_git_engine *g, void *needed_ms)
{
    enum st_code code = st_git_turn_begin(g);
    if (code == ST_OK)
        code = st_git_push_check(g);
    if (code == ST_OK)
        send_signal(g, MAX(*(const uint64_t *)needed_ms, g->rivals.pace.turn_ms));
    return code;
}

void st_git_ledger_signal(struct st_ledger *s, uint64_t needed_ms)
{
    struct st_git_engine *g = st_file_of(s->order)->git;
    st_git_rivals_load(g);
    if (st_git_pace_may_signal(&g->rivals.pace, st_clock_ms(ST_CLOCK_AWAKE), needed_ms))
        (void)st_git_pursue(g, (struct st_git_goal){.turn = signal_turn, .arg = &needed_ms});
}

/* --- after a turn ------------------------------------------------------------------------------- */

static void note_race(struct st_git_engine *g, const struct st_git_turn *turn, bool is_won)
{
    const struct st_env *env = g->file->log.env;
    struct st_git_rivals *r = &g->rivals;
    uint64_t boot_ms = st_git_now_ns(g) / ST_NS_PER_MS;
    uint64_t lately_ms = boot_ms > ST_GIT_RIVALRY_MS ? boot_ms - ST_GIT_RIVALRY_MS : 0;
    struct st_git_race race = {.is_won = is_won,
                               .began_ms = turn->began_ms,
                               .ended_ms = st_clock_ms(ST_CLOCK_AWAKE),
                               .rivals = st_git_peers_count_since(&g->cursor.peers, lately_ms)};
    (void)env->random(env->ctx, &race.random, sizeof race.random);
    st_git_pace_note(&r->pace, race);

    r->worked_ms = race.ended_ms;
    if (!is_won)
        memcpy(r->lost_tip, g->cursor.tip, sizeof r->lost_tip);
    if (!st_git_pace_needs_signal(&r->pace, race.ended_ms, turn->limit_ms))
        return;

    /* It has a time of its own, so that it takes none from the next turn. */
    g->git.until_ms = MIN(race.ended_ms + turn->wait_ms, turn->limit_ms);
    send_signal(g, r->pace.turn_ms);
}

bool st_git_has_lost_on_tip(const struct st_git_engine *g)
{
    const struct st_git_rivals *r = &g->rivals;
    return r->pace.races > 0 && strncmp(r->lost_tip, g->cursor.tip, sizeof r->lost_tip) == 0;
}

void st_git_rivals_note(struct st_git_engine *g, const struct st_git_turn *turn)
{
    struct st_git_rivals *r = &g->rivals;
    struct st_fault kept = *g->fault;
    if (turn->has_fetched) {
        hear_signal(g, r->fetched_ms != 0 && turn->began_ms - r->fetched_ms < ST_GIT_RIVALRY_MS);
        r->fetched_ms = turn->began_ms;
    }

    /* The caller may be in a sandbox. Then the background process takes over, and must not pause. */
    if (g->request_failed)
        r->pace.next_ms = 0;
    else if (turn->has_won || turn->has_lost)
        note_race(g, turn, turn->has_won);

    store(g);
    *g->fault = kept;
}
