/*
 * git_move.c - moving the ledger to a remote, joining it there, stopping it, and replacing it.
 *
 * The generation that begins on the remote is only pushed, and reaches the copy like any other entry.
 * So a move that is interrupted leaves either a sealed copy, or a complete move.
 */
#include "engine/strong/ledger/git_engine.h"

#include <stdio.h>
#include <sys/param.h>

/* These turns may transfer the whole ledger. */
static enum st_code pursue_patiently(struct st_git_engine *g,
                                     enum st_code (*turn)(struct st_git_engine *g, void *arg),
                                     void *arg)
{
    return st_git_pursue(
        g, (struct st_git_goal){.turn = turn, .arg = arg, .wait_ms = ST_GIT_NETWORK_WAIT_MS});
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
static enum st_code read_tip(struct st_git_engine *g)
{
    char *tip = g->cursor.tip;
    struct st_git_batch last = {0};
    enum st_code code = st_ledger_ref_fetch(g, tip);
    if (code == ST_OK && tip[0] != '\0')
        code = st_ledger_ref_read(g, st_str_of(tip), &last);
    g->cursor.header = last.header;
    return code == ST_OK ? st_git_copy_read(g) : code;
}

static enum st_code look_turn(struct st_git_engine *g, void *header)
{
    enum st_code code = read_tip(g);
    *(struct st_git_header *)header = g->cursor.header;
    return code == ST_OK ? st_git_cursor_store(g) : code;
}

/* The copy has gone on without the remote, so it receives nothing. */
static enum st_code stop_outdated_turn(struct st_git_engine *g, void *unused)
{
    (void)unused;
    enum st_code code = read_tip(g);
    bool is_outdated = code == ST_OK && g->cursor.header.generation < g->head.generation;
    return is_outdated ? st_git_send_stop(g) : code;
}

static enum st_code attach(struct st_git_engine *g)
{
    (void)st_file_remove(st_git_path(g, "cursor").text);
    (void)st_file_remove(st_git_path(g, ST_GIT_SYNCED_FILE).text);
    st_file_create(st_path_in(g->file->state_dir, ST_GIT_LEDGER_USED_FILE).text);
    enum st_code code = st_engine_fence(g->file, &g->settings);
    return code == ST_OK ? st_engine_follow(g->file) : code;
}

enum st_code st_git_ledger_join(struct st_ledger *s, const char *remote, const char *tip)
{
    struct st_file *f = st_file_of(s->order);
    bool decides = st_ledger_here(s);
    if (st_ledger_is_shared(s))
        return ST_OK;
    enum st_code code = open_for(f, remote);
    if (code != ST_OK)
        return code;

    /* After a move out, the ref stays. Each later sync lists it, and need not fetch it. */
    struct st_git_engine *g = f->git;
    st_git_cursor_load(g);
    struct st_git_header there = g->cursor.header;
    if (strcmp(tip, g->cursor.tip) != 0 || there.state != ST_BATCH_SEALED)
        code = pursue_patiently(g, look_turn, &there);
    if (code != ST_OK || there.format == 0 || there.state == ST_BATCH_SEALED)
        return code;

    /* The server was restored to before a move out, or has come back after a forced move. */
    if (decides && there.state == ST_BATCH_OPEN && there.generation < g->head.generation)
        return pursue_patiently(g, stop_outdated_turn, NULL);

    /* A rival of the same generation attaches too. Its copy has forked, so both sides stop. */
    return there.generation >= g->head.generation ? attach(g) : ST_OK;
}

enum st_code st_git_ledger_rename(struct st_ledger *s, const char *remote)
{
    struct st_file *f = st_file_of(s->order);
    struct st_shared_settings settings = f->git->settings;
    (void)snprintf(settings.remote, sizeof settings.remote, "%s", remote);
    enum st_code code = st_engine_fence(f, &settings);
    return code == ST_OK ? st_engine_follow(f) : code;
}

/* --- moving in -------------------------------------------------------------------------------- */

static enum st_code refuse_other_ledger(struct st_git_engine *g)
{
    st_fail(g->fault, ST_CONFLICT, "%s has a ledger that is not an earlier version of this one",
            g->settings.remote);
    return st_hint(g->fault, "nothing was changed; to replace it, add --force --reason TEXT");
}

/* The turn after a lost reply finds the generation in the copy, and has nothing left to do. */
static enum st_code generation_turn(struct st_git_engine *g, void *arg)
{
    struct st_command *c = arg;
    enum st_code code = st_git_receive(g);
    if (code != ST_OK)
        return code;

    bool has_arrived = c->generation != 0 && g->head.generation >= c->generation;
    bool is_needed = c->forced ? !has_arrived : st_git_is_moving(g);
    if (!is_needed)
        return st_git_turn_begin(g);

    if (!c->forced && g->cursor.header.generation > g->head.generation)
        return refuse_other_ledger(g);

    c->generation = MAX(g->head.generation, g->cursor.header.generation) + 1;
    c->position = g->end.position;
    return st_git_send_snapshot(g, c);
}

/* The remote is asked first, so that a remote that cannot take the ledger leaves it unsealed. */
static enum st_code seal_for_remote(struct st_git_engine *g, const char *place, const char *person)
{
    struct st_git_header there;
    enum st_code code = pursue_patiently(g, look_turn, &there);
    if (code != ST_OK)
        return code;

    if (there.format != 0 && there.generation >= g->head.generation &&
        st_ledger_here(st_git_ledger(g)))
        return refuse_other_ledger(g);
    return st_ledger_seal(st_git_ledger(g), place, person, "the ledger moves to a Git remote");
}

enum st_code st_git_ledger_move_in(struct st_ledger *s, const char *remote, const char *person,
                                   const char *reason)
{
    struct st_file *f = st_file_of(s->order);
    enum st_code code = st_engine_follow(f);
    bool is_attached = st_str_equal(st_str_of(st_ledger_remote(s)), st_str_of(remote));
    if (code == ST_OK && !is_attached)
        code = st_ledger_is_shared(s) ? st_ledger_refuse_move(s) : open_for(f, remote);
    if (code != ST_OK)
        return code;

    struct st_git_engine *g = f->git;
    char place[ST_PLACE_SIZE];
    g->engine.place(s->order, place);
    struct st_command generation = {.kind = ST_CMD_GENERATION,
                                    .successor = st_str_of(place),
                                    .forced = reason != NULL,
                                    .person = st_str_of(person),
                                    .evidence = st_str_of(reason)};
    if (!is_attached && !generation.forced)
        code = seal_for_remote(g, place, person);
    st_point(&f->log, "git.sealed");
    if (code == ST_OK && !is_attached)
        code = attach(g);
    return code == ST_OK ? pursue_patiently(g, generation_turn, &generation) : code;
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
