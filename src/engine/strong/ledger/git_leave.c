/*
 * git_leave.c - sealing the ledger at its home, so that it can go on at another.
 *
 * The seal does not pass through the queue, since the machine's other processes would send it to their usual
 * remote. It is one batch, pushed within the turn that has read the old home.
 */
#include "engine/strong/ledger/git_leave.h"

#include <stdio.h>

enum st_code st_git_destination_find(struct st_git_engine *g, struct st_git_destination *to)
{
    ST_AUTO(st_git_visit_end) struct st_git_visit visit;
    struct st_git_batch last = {0};
    char *tip = to->candidate.tip;
    st_git_visit_remote(g, to->candidate.remote, &visit);
    enum st_code code = st_git_candidate_locate(g, &to->candidate);
    if (code == ST_OK)
        code = st_ledger_ref_fetch(g, tip);
    if (code == ST_OK && tip[0] != '\0')
        code = st_ledger_ref_read(g, st_str_of(tip), &last);
    if (code != ST_OK)
        return code;

    char place[ST_PLACE_SIZE];
    g->engine.place(&g->file->order, place);
    to->header = last.header;
    int size = snprintf(to->place, sizeof to->place, "%s %s", place, to->candidate.address);
    if (size < (int)sizeof to->place && st_name_check(st_str_of(to->place)) == ST_OK)
        return st_git_copy_read(g);

    st_fail(g->fault, ST_LIMIT, "the URL of %s must be UTF-8 text of at most %zu bytes",
            to->candidate.remote, ST_NAME_SIZE_MAX - strlen(place) - 1);
    return st_hint(g->fault, "nothing was changed; use a shorter URL for that repository");
}

enum st_code st_git_refuse_other_ledger(struct st_git_engine *g, const char *remote)
{
    st_fail(g->fault, ST_CONFLICT, "%s has a ledger that is not an earlier version of this one",
            remote);
    return st_hint(g->fault, "nothing was changed; to replace it, add --force --reason TEXT");
}

/* --- sealing ---------------------------------------------------------------------------------- */

/* A mirror has a copy of the ref. If a replica of 0.7.0 has continued that, replacing it loses keys. */
static bool has_only_our_entries(struct st_git_engine *g, const struct st_git_destination *to)
{
    struct st_ledger *ledger = st_git_ledger(g);
    struct st_chain ours = {0};
    if (to->header.after.position == 0)
        return true;
    if (st_ledger_peek(ledger) != ST_OK)
        return false;

    enum st_code code = st_chain_at(ledger, to->header.after.position, &ours);
    (void)st_ledger_end_with(ledger, ST_OK);
    if (code == ST_OK)
        return st_chain_equal(&ours, &to->header.after);

    bool was_archived = false;
    return st_ledger_ref_has_replaced(g, g->cursor.tip, to->candidate.tip, &was_archived) ==
               ST_OK &&
           was_archived;
}

/* The sync that a turn asks for would go to the usual remote. So the move runs its own. */
static enum st_code receive_visited(struct st_git_engine *g, bool has_synced)
{
    if (has_synced) {
        g->sync_count = 1;
        st_buf_reset(&g->synced_ends);
        st_buf_add_str(&g->synced_ends, st_buf_str(&g->ends));
    }

    enum st_code code = st_git_receive(g);
    g->needs = ST_GIT_NEEDS_NO_SYNC;
    return code;
}

static enum st_code refuse_agent(struct st_git_engine *g, const struct st_git_departure *d)
{
    st_fail(g->fault, ST_DENIED, "moving the ledger to %s needs an operator, not an agent",
            d->to.candidate.address);
    return st_hint(g->fault,
                   "the ledger stays where it is; to use it, restore the URL with `git remote "
                   "set-url %.60s %.300s`, and run `strata sync %.60s --ledger`",
                   d->move->remote, d->home, d->move->remote);
}

/* Nothing undoes a seal. So the destination first shows that it takes this much, from this user. */
static enum st_code try_destination(struct st_git_engine *g, struct st_git_departure *d)
{
    if (d->has_passed_trial)
        return ST_OK;

    enum st_code code = st_git_send_trial(g, d->to.candidate.remote);
    d->has_passed_trial = code == ST_OK;
    d->has_failed_trial = code != ST_OK;
    if (code == ST_OK)
        return code;

    const struct st_fault why = *g->fault;
    return st_hint(g->fault, "the ledger has not moved; %s",
                   why.hint[0] != '\0' ? why.hint : "try again when `git push` works there");
}

/* During a visit. ST_CONFLICT: the ledger has moved on, or another push came first. */
static enum st_code seal_visited(struct st_git_engine *g, struct st_git_departure *d)
{
    char place[sizeof g->head.successor];
    memcpy(place, g->head.successor, sizeof place);
    enum st_code code = receive_visited(g, d->has_synced);
    if (code != ST_OK)
        return code;
    if (strcmp(place, g->head.successor) != 0)
        return st_fail(g->fault, ST_CONFLICT, "the ledger has just moved");

    if (g->head.sealed) {
        st_fail(g->fault, ST_UNAVAILABLE, "the ledger's move to %s is not finished", place);
        return st_hint(g->fault, "nothing was changed; finish that move first, or add --force "
                                 "--reason TEXT if it cannot be finished");
    }
    if (g->cursor.contact.is_stopped) {
        if (d->move->reason != NULL && st_git_quarantine_ref(g) != ST_OK)
            return g->fault->code;
        code = st_git_send_stop(g);
        return code == ST_OK && d->move->reason == NULL ? st_git_stopped(g) : code;
    }

    if (d->move->kind == ST_GIT_MOVE_FOLLOWS)
        return refuse_agent(g, d);
    if (d->move->reason == NULL && !has_only_our_entries(g, &d->to)) {
        d->is_refused = true;
        return ST_OK;
    }
    d->needs_sync = g->cursor.owes_sync && !d->has_synced;
    if (d->needs_sync)
        return ST_OK;

    code = try_destination(g, d);
    if (code != ST_OK)
        return code;

    struct st_command seal = {.kind = ST_CMD_SEAL,
                              .successor = st_str_of(d->to.place),
                              .position = g->end.position + 1,
                              .person = st_str_of(d->move->person),
                              .evidence = ST_STR("the ledger moves to another address")};
    d->move->has_sealed = true; /* the reply may get lost */
    code = st_git_send_seal(g, &seal);
    if (code == ST_OK || code == ST_CONFLICT)
        return code;
    if (g->git.answer == ST_GIT_NO_LOGIN)
        return st_hint(
            g->fault,
            "the seal needs a login at the old host: run `git remote add ledger-home URL` with one "
            "in the URL, and then `strata coordinator move --to-remote %.60s`",
            d->move->remote);
    return st_hint(g->fault,
                   "the old host must accept one more push, the seal; repeat the move when it "
                   "does, or add --force --reason TEXT if it stays read-only");
}

static enum st_code seal_at(struct st_git_engine *g, struct st_git_departure *d, const char *home)
{
    ST_AUTO(st_git_visit_end) struct st_git_visit visit;
    if (!st_git_visit_home(g, home, &visit))
        return st_git_home_refuse(g, &d->to.candidate, home, ST_GIT_HOME_IS_UNREACHED);

    g->is_visiting = true;
    enum st_code code = seal_visited(g, d);
    g->is_visiting = false;
    memcpy(d->way, visit.way, sizeof d->way);
    return code;
}

/* --- deciding --------------------------------------------------------------------------------- */

static bool names_home(const struct st_git_engine *g)
{
    const char *home = st_git_place_home(g->head.successor);
    return home != NULL && home[0] != '\0';
}

/* A ledger that names no home is where this replica has used it last. */
static void find_home(struct st_git_engine *g, const struct st_git_departure *d,
                      char out[ST_PATH_SIZE])
{
    const char *usual = g->settings.remote, *former = d->move->former_address;
    bool is_other_remote = strcmp(usual, d->to.candidate.remote) != 0;
    bool is_on_remote = st_git_home_find(g, out);
    if (out[0] != '\0')
        return;

    if (is_other_remote && st_git_remote_address(&g->git, usual, ST_GIT_FOR_PUSH, out) == ST_OK)
        return;
    if (is_on_remote && former[0] != '\0')
        (void)snprintf(out, ST_PATH_SIZE, "%s", former);
    else if (!is_on_remote || !st_git_home_recall(g, "", out))
        memcpy(out, d->to.candidate.address, ST_PATH_SIZE);
}

/* A clone that has only ever used a mirror must not take the ledger there just by consenting to it. */
static bool has_used(struct st_git_engine *g, const struct st_git_departure *d, const char *home)
{
    char address[ST_PATH_SIZE];
    const char *former = d->move->former_address;
    (void)st_git_home_find(g, address);
    bool is_named = address[0] != '\0';
    return !is_named || st_git_home_recall(g, home, address) ||
           st_git_address_equal(former, home) || st_git_address_alike(former, home);
}

/* Another replica may have moved the ledger there already. */
static enum st_code receive_later_generation(struct st_git_engine *g, struct st_git_departure *d)
{
    if (d->to.header.generation <= g->head.generation || d->move->reason != NULL)
        return ST_OK;

    ST_AUTO(st_git_visit_end) struct st_git_visit visit;
    st_git_visit_remote(g, d->to.candidate.remote, &visit);
    return receive_visited(g, false);
}

static enum st_code leave_by_force(struct st_git_engine *g, struct st_git_departure *d,
                                   const char *home, enum st_git_relation relation)
{
    if (relation == ST_GIT_IS_HOME)
        return ST_OK;

    enum st_code code = relation == ST_GIT_IS_ANOTHER ? seal_at(g, d, home) : ST_UNAVAILABLE;
    if (code == ST_CONFLICT || d->has_failed_trial)
        return code;
    if (code != ST_OK && strcmp(g->head.successor, d->to.place) != 0)
        (void)snprintf(d->move->left_open, sizeof d->move->left_open, "%.255s", home);
    g->request_failed = false;
    return ST_OK;
}

/* An operator's word counts only where no check is possible, and nothing speaks against it. */
static enum st_code confirm_unreached(struct st_git_engine *g, struct st_git_departure *d)
{
    const struct st_git_candidate *there = &d->to.candidate;
    bool has_had_login = there->home_wants_login && has_used(g, d, d->home);
    if (has_had_login)
        return st_git_home_refuse(g, there, d->home, ST_GIT_HOME_IS_UNREACHED);

    if (d->to.header.after.position < g->end.position) {
        st_fail(g->fault, ST_UNAVAILABLE,
                "%.60s lacks entries that this replica has seen at %s, so it is a copy",
                there->remote, d->home);
        return st_hint(g->fault, "nothing was changed; repeat the move without --same-repository");
    }
    st_git_home_remember(g, d->home, there->address);
    return ST_OK;
}

static enum st_code leave_as_planned(struct st_git_engine *g, struct st_git_departure *d,
                                     const char *home, enum st_git_relation relation)
{
    const struct st_git_candidate *there = &d->to.candidate;
    enum st_git_move_kind kind = d->move->kind;
    if (relation == ST_GIT_IS_ANOTHER && kind != ST_GIT_MOVE_CONFIRMS)
        return seal_at(g, d, home);
    if (relation == ST_GIT_IS_ANOTHER)
        return st_git_home_refuse(g, there, home, relation);

    if (kind == ST_GIT_MOVE_CONFIRMS && relation == ST_GIT_HOME_IS_UNREACHED)
        return confirm_unreached(g, d);
    if (kind != ST_GIT_MOVE_ASKED)
        return ST_OK;
    if (relation == ST_GIT_HOME_IS_UNREACHED)
        return st_git_home_refuse(g, there, home, relation);

    /* The ledger stays in its repository. It is sealed there only to give it this address. */
    bool has_address = names_home(g) && (st_git_address_equal(there->address, home) ||
                                         st_git_address_alike(there->address, home));
    return has_address || g->head.sealed ? ST_OK : seal_at(g, d, there->address);
}

enum st_code st_git_leave_turn(struct st_git_engine *g, void *departure)
{
    struct st_git_departure *d = departure;
    enum st_code code = st_git_destination_find(g, &d->to);
    if (code == ST_OK)
        code = receive_later_generation(g, d);
    if (code != ST_OK)
        return code;

    const char *home = d->home;
    find_home(g, d, d->home);
    if (st_git_move_is_implied(d->move) && !has_used(g, d, home))
        return ST_OK;

    enum st_git_relation relation;
    code = st_git_home_compare(g, &d->to.candidate, home, &relation);
    if (code != ST_OK)
        return code;
    return d->move->reason != NULL ? leave_by_force(g, d, home, relation)
                                   : leave_as_planned(g, d, home, relation);
}
