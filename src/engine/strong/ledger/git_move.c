/*
 * git_move.c - moving the ledger to a remote, joining it there, stopping it, and replacing it.
 *
 * The generation that begins on the remote is only pushed, and reaches the copy like any other entry.
 * So a move that is interrupted leaves either a sealed copy, or a complete move.
 */
#include "engine/strong/ledger/git_leave.h"

#include "engine/strong/rules/command.h"

#include <stdio.h>
#include <sys/param.h>

/* These turns may transfer the whole ledger. */
static enum st_code pursue_with_fetched(struct st_git_engine *g,
                                        enum st_code (*turn)(struct st_git_engine *g, void *arg),
                                        void *arg, const struct st_git_fetched *fetched)
{
    struct st_git_goal goal = {.turn = turn,
                               .arg = arg,
                               .wait_ms = ST_GIT_NETWORK_WAIT_MS,
                               .is_large = true,
                               .fetched = fetched};
    return st_git_pursue(g, goal);
}

static enum st_code pursue_patiently(struct st_git_engine *g,
                                     enum st_code (*turn)(struct st_git_engine *g, void *arg),
                                     void *arg)
{
    return pursue_with_fetched(g, turn, arg, NULL);
}

/* --- attaching -------------------------------------------------------------------------------- */

/* Lets a replica that is not attached speak to the remote. */
static enum st_code open_for(struct st_file *f, const char *remote)
{
    struct st_shared_settings settings = {.cluster = f->log.identity.workspace,
                                          .replica = f->records->identity.replica,
                                          .phase = ST_PHASE_IN};
    if (strlen(remote) >= sizeof settings.remote)
        return st_fail(&f->order.fault, ST_LIMIT, "the name of the remote is too long");

    (void)f->log.env->random(f->log.env->ctx, &settings.salt, sizeof settings.salt);
    (void)snprintf(settings.remote, sizeof settings.remote, "%s", remote);
    return st_git_engine_open(f, &settings);
}

/* Sets the cursor's tip and header, but receives nothing. Without the ref, the header is all zeros. */
static enum st_code read_tip(struct st_git_engine *g, struct st_git_batch *last)
{
    char *tip = g->cursor.tip;
    enum st_code code = st_ledger_ref_fetch(g, tip);
    if (code == ST_OK && tip[0] != '\0')
        code = st_ledger_ref_read(g, st_str_of(tip), last);
    g->cursor.header = last->header;
    return code == ST_OK ? st_git_copy_read(g) : code;
}

/* Whether the batch seals the ledger for another repository, and not for a replica. */
static bool seals_for_remote(const struct st_git_batch *batch)
{
    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    struct st_str lines = batch->entries;
    struct st_entry_line line;
    struct st_command c;
    while (batch->header.state == ST_BATCH_SEALED && st_entry_line_take(&lines, &line))
        for (size_t i = 0; i < line.entry.count; i++)
            if (st_command_decode(line.commands[i], &scratch, &c) == ST_OK &&
                c.kind == ST_CMD_SEAL && st_text_starts(c.successor, ST_GIT_PLACE_PREFIX))
                return true;
    return false;
}

static enum st_code look_turn(struct st_git_engine *g, void *has_new_home)
{
    struct st_git_batch last = {0};
    enum st_code code = read_tip(g, &last);
    *(bool *)has_new_home = code == ST_OK && seals_for_remote(&last);
    return code == ST_OK ? st_git_cursor_store(g) : code;
}

/* The copy has gone on without the remote, so it receives nothing. */
static enum st_code stop_outdated_turn(struct st_git_engine *g, void *unused)
{
    (void)unused;
    struct st_git_batch last = {0};
    enum st_code code = read_tip(g, &last);
    bool is_outdated = code == ST_OK && g->cursor.header.generation < g->head.generation;
    if (!is_outdated)
        return code;

    code = st_git_quarantine_ref(g);
    return code == ST_OK ? st_git_send_stop(g) : code;
}

static enum st_code attach(struct st_git_engine *g)
{
    (void)st_file_remove(st_git_path(g, "cursor").text);
    (void)st_file_remove(st_git_path(g, ST_GIT_SYNCED_FILE).text);
    (void)st_file_remove(st_git_path(g, ST_GIT_SEALED_FILE).text);
    st_file_create(st_path_in(g->file->state_dir, ST_GIT_LEDGER_USED_FILE).text);
    enum st_code code = st_engine_fence(g->file, &g->settings);
    return code == ST_OK ? st_engine_follow(g->file) : code;
}

static enum st_code receive_turn(struct st_git_engine *g, void *unused)
{
    (void)unused;
    return st_git_receive(g);
}

enum st_code st_git_ledger_join(struct st_ledger *s, const char *remote,
                                const struct st_git_fetched *fetched)
{
    struct st_file *f = st_file_of(s->order);
    bool decides = st_ledger_here(s);
    if (st_ledger_is_shared(s))
        return ST_OK;
    enum st_code code = open_for(f, remote);
    if (code != ST_OK)
        return code;

    /* After a move out, the ref stays. Each later sync finds it, and need not read it. */
    struct st_git_engine *g = f->git;
    st_git_cursor_load(g);
    bool has_new_home = false;
    if (strcmp(fetched->tip, g->cursor.tip) != 0 || g->cursor.header.state != ST_BATCH_SEALED)
        code = pursue_with_fetched(g, look_turn, &has_new_home, fetched);

    /* At an old home, the replica attaches too, so that it learns the new address. */
    struct st_git_header there = g->cursor.header;
    bool has_moved_out = there.state == ST_BATCH_SEALED && !has_new_home;
    if (code != ST_OK || there.format == 0 || has_moved_out)
        return code;

    /* The server was restored to before a move out, or has come back after a forced move. */
    if (decides && there.state != ST_BATCH_SEALED && there.generation < g->head.generation)
        return pursue_with_fetched(g, stop_outdated_turn, NULL, fetched);

    /* A rival of the same generation attaches too. Its copy has forked, so both sides stop. */
    if (there.generation < g->head.generation)
        return ST_OK;
    code = attach(g);
    bool is_attached = code == ST_OK && st_ledger_remote(s) != NULL;
    return is_attached ? pursue_with_fetched(g, receive_turn, NULL, fetched) : code;
}

enum st_code st_git_ledger_rename(struct st_ledger *s, const char *remote)
{
    struct st_file *f = st_file_of(s->order);
    struct st_shared_settings settings = f->git->settings;
    (void)snprintf(settings.remote, sizeof settings.remote, "%s", remote);
    (void)st_file_remove(st_git_path(f->git, ST_GIT_SYNCED_FILE).text);
    enum st_code code = st_engine_fence(f, &settings);
    return code == ST_OK ? st_engine_follow(f) : code;
}

/* --- moving in -------------------------------------------------------------------------------- */

struct new_generation {
    struct st_command command;
    char place[ST_NAME_SIZE_MAX + 1];
    bool is_refused;
};

/* The turn after a lost reply finds the generation in the copy, and has nothing left to do. */
static enum st_code generation_turn(struct st_git_engine *g, void *arg)
{
    struct new_generation *next = arg;
    struct st_command *c = &next->command;
    enum st_code code = st_git_receive(g);
    if (code != ST_OK)
        return code;

    bool has_arrived = c->generation != 0 && g->head.generation >= c->generation;
    bool is_needed = c->forced ? !has_arrived : st_git_is_moving(g);
    if (!is_needed)
        return st_git_turn_begin(g);

    next->is_refused = !c->forced && g->cursor.header.generation > g->head.generation;
    if (next->is_refused)
        return ST_OK;

    if (c->forced && st_git_quarantine_ref(g) != ST_OK)
        return g->fault->code;

    if (!c->forced) /* the seal may spell the address in another way */
        memcpy(next->place, g->head.successor, sizeof next->place);
    c->successor = st_str_of(next->place);
    c->generation = MAX(g->head.generation, g->cursor.header.generation) + 1;
    c->position = g->end.position;
    return st_git_send_snapshot(g, c);
}

static enum st_code arrive(struct st_git_engine *g, const struct st_git_departure *d)
{
    const struct st_git_ledger_move *move = d->move;
    struct new_generation next = {.command = {.kind = ST_CMD_GENERATION,
                                              .forced = move->reason != NULL,
                                              .person = st_str_of(move->person),
                                              .evidence = st_str_of(move->reason)}};
    memcpy(next.place, d->to.place, sizeof next.place);
    g->is_forcing = next.command.forced;
    enum st_code code = pursue_patiently(g, generation_turn, &next);
    g->is_forcing = false;
    return next.is_refused ? st_git_refuse_other_ledger(g, move->remote) : code;
}

static enum st_code destination_turn(struct st_git_engine *g, void *destination)
{
    return st_git_destination_find(g, destination);
}

/* The remote is asked first, so that a remote that cannot take the ledger leaves it unsealed. */
static enum st_code leave_replica(struct st_git_engine *g, struct st_git_departure *d)
{
    struct st_ledger *ledger = st_git_ledger(g);
    enum st_code code = pursue_patiently(g, destination_turn, &d->to);
    if (code != ST_OK || d->move->reason != NULL || st_git_is_moving(g))
        return code;

    const struct st_git_header *there = &d->to.header;
    if (there->format != 0 && there->generation >= g->head.generation && st_ledger_here(ledger))
        return st_git_refuse_other_ledger(g, d->move->remote);
    return st_ledger_seal(ledger, d->to.place, d->move->person, "the ledger moves to a Git remote");
}

static enum st_code leave_home(struct st_git_engine *g, struct st_git_departure *d)
{
    enum st_code code = pursue_patiently(g, st_git_leave_turn, d);
    if (code == ST_OK && d->needs_sync) {
        struct st_fault ignored; /* the writers of those records send them to the new home too */
        (void)g->file->host->sync(g->file->host_arg, d->way, false, ST_GIT_NETWORK_WAIT_MS,
                                  &ignored);
        d->has_synced = true;
        code = pursue_patiently(g, st_git_leave_turn, d);
    }
    return d->is_refused ? st_git_refuse_other_ledger(g, d->move->remote) : code;
}

static enum st_code explain_unfinished_move(struct st_git_engine *g)
{
    const struct st_fault why = *g->fault;
    return st_hint(g->fault,
                   "the old host is sealed, so no clone can claim until this move is repeated and "
                   "succeeds%s%.300s",
                   why.hint[0] != '\0' ? "; " : "", why.hint);
}

enum st_code st_git_ledger_move_to(struct st_ledger *s, struct st_git_ledger_move *move)
{
    struct st_file *f = st_file_of(s->order);
    struct st_git_departure d = {.move = move, .to.candidate.remote = move->remote};
    enum st_code code = st_engine_follow(f);
    bool is_attached = st_ledger_remote(s) != NULL;
    if (code == ST_OK && !is_attached)
        code = st_ledger_is_shared(s) ? st_ledger_refuse_move(s) : open_for(f, move->remote);
    if (code != ST_OK)
        return code;

    struct st_git_engine *g = f->git;
    if (!is_attached) {
        code = leave_replica(g, &d);
        st_point(&f->log, "git.sealed");
        code = code == ST_OK ? attach(g) : code;
    }
    if (code == ST_OK && (is_attached || move->reason != NULL))
        code = leave_home(g, &d);
    st_point(&f->log, "git.left");

    bool stays = st_git_move_is_implied(move) && !move->has_sealed;
    if (code != ST_OK || stays)
        return code;
    if (strcmp(g->settings.remote, move->remote) != 0)
        code = st_git_ledger_rename(s, move->remote);
    if (code == ST_OK)
        code = arrive(g, &d);
    return code != ST_OK && move->has_sealed ? explain_unfinished_move(g) : code;
}

/* --- stopping and replacing ------------------------------------------------------------------- */

static enum st_code stop_turn(struct st_git_engine *g, void *unused)
{
    (void)unused;
    enum st_code code = st_git_receive(g);
    return code == ST_OK ? st_git_send_stop(g) : code;
}

enum st_code st_git_stop(struct st_git_engine *g)
{
    enum st_code code = st_git_pursue(g, (struct st_git_goal){.turn = stop_turn});
    return code == ST_OK ? st_git_stopped(g) : code;
}

static enum st_code snapshot_turn(struct st_git_engine *g, void *unused)
{
    (void)unused;
    enum st_code code = st_git_turn_begin(g);
    return code == ST_OK ? st_git_send_snapshot(g, NULL) : code;
}

enum st_code st_git_republish(struct st_git_engine *g)
{
    return pursue_patiently(g, snapshot_turn, NULL);
}
