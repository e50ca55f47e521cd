/*
 * coordinator.c - which copy decides, and moving that role. In a merge, the other copies receive
 * the ledger for reading.
 */
#include "api/coordination/ledger_access.h"

#include "api/handle/ephemeral_writing.h"
#include "api/handle/secret_guard.h"
#include "api/internal/attention.h"
#include "api/internal/ledger_home.h"
#include "base/os/file_replace.h"
#include "engine/strong/ledger/etcd_cluster.h"
#include "engine/strong/rules/cluster_state.h"
#include "engine/strong/rules/command.h"
#include "engine/strong/rules/once_result.h"

#include <inttypes.h>
#include <stdio.h>

static int coordinator_of(strata *s, bool verify, strata_coordinator *out)
{
    struct st_ledger_head head;
    memset(out, 0, sizeof *out);
    int code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, verify ? st_ledger_verify(s->ledger, &head)
                                            : st_ledger_head(s->ledger, &head));
    if (code != STRATA_OK)
        return code;
    out->here = st_ledger_here(s->ledger) && !head.sealed;
    out->doubt = head.doubt;
    out->generation = head.generation;
    out->position = head.position;
    out->sealed = head.sealed;
    memcpy(out->head, head.head, sizeof out->head);
    snprintf(out->successor, sizeof out->successor, "%s", head.successor);
    snprintf(out->place, sizeof out->place, "%s", head.place);
    return STRATA_OK;
}

int strata_coordinator_get(strata *s, strata_coordinator *out)
{
    ST_ENTER(s);
    return coordinator_of(s, false, out);
}

int strata_coordinator_here(strata *s)
{
    ST_ENTER(s);
    int code = st_lib_ledger_open(s);
    return code == STRATA_OK ? st_lib_decides(s) : code;
}

int strata_log_verify(strata *s, strata_coordinator *out)
{
    ST_ENTER(s);
    int code = coordinator_of(s, true, out);
    st_ledger_close(s->ledger);
    s->ledger = NULL;
    return code;
}

/* --- listing the ledger ----------------------------------------------------------------------- */

struct commands {
    strata *s;
    int (*visit)(void *arg, const strata_command *c);
    void *arg;
    int result;
};

/* The base of a shrunk ledger has the effect of later prunes, so these find no operation. */
static const char *verdict_of(const struct st_ledger_event *e)
{
    if (e->command == NULL || e->result == NULL)
        return "";
    bool pruned = e->command->kind == ST_CMD_PRUNE && e->result->verdict == ST_VERDICT_REFUSED &&
                  e->result->before == ST_OPERATION_NONE;
    return st_verdict_name(pruned ? ST_VERDICT_DONE : e->result->verdict);
}

static enum st_code visit_command(void *arg, const struct st_ledger_event *e)
{
    struct commands *v = arg;
    static const struct st_command unknown;
    const struct st_command *c = e->command != NULL ? e->command : &unknown;
    struct st_arena *a = &v->s->arena;
    struct st_str key = c->key, tree = {NULL, 0};
    if (st_command_lease(c) == ST_LEASE_PATH)
        key = st_reservation_pattern(key, &tree);
    st_arena_reset(a);
    strata_command out = {
        .position = e->position,
        .time_ms = c->time_ms,
        .agent = st_arena_text(a, e->agent),
        .command = e->command != NULL ? st_command_name(c->kind) : "",
        .key = st_arena_text(a, key),
        .tree = st_arena_text(a, tree),
        .token = c->token,
        .person = st_arena_text(a, c->person),
        .evidence = st_arena_text(a, c->evidence),
        .successor = st_arena_text(a, c->successor),
        .generation = c->generation,
        .forced = c->forced,
        .by_check = c->by_check,
        .result_size = c->result.n,
        .alternative = c->alternative,
        .verdict = verdict_of(e),
    };
    st_command_words(c, &out.op_class, &out.kind, &out.outcome);
    if (out.agent == NULL || out.key == NULL || out.person == NULL || out.evidence == NULL ||
        out.successor == NULL || out.tree == NULL)
        return ST_NO_MEMORY;

    struct st_command_details details = {.command = out, .machine = ""};
    if (e->machine != 0)
        details.machine = st_lib_replica_name(v->s, e->machine);
    struct st_once_result once;
    if (c->kind == ST_CMD_REPORT && st_once_result_parse(c->result, &once))
        details.exit_code = once.exit;
    v->result = v->visit(v->arg, &details.command);
    return v->result != 0 ? ST_SCAN_STOP : ST_OK;
}

int strata_commands(strata *s, uint64_t after, uint64_t limit,
                    int (*visit)(void *arg, const strata_command *c), void *arg)
{
    ST_ENTER(s);
    struct commands v = {s, visit, arg, 0};
    int code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_events(s->ledger, after, limit, visit_command, &v));
    return v.result < 0 ? v.result : code;
}

/* --- a forced move ---------------------------------------------------------------------------- */

static int check_person(strata *s, const char *person, const char *reason)
{
    int code = st_lib_text_check(s, "operator's name", person, true);
    if (code == STRATA_OK)
        code = st_lib_text_check(s, "reason", reason, true);
    return code == STRATA_OK ? st_screen_reason(s, person, reason) : code;
}

int st_lib_ledger_found(strata *s)
{
    struct st_fault fault = {0};
    if (st_ledger_found(s->log.env, s->log.alloc, s->log.dir, s->log.identity.workspace,
                        s->log.identity.name, false, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return st_lib_ledger_open(s);
}

int strata_coordinator_force(strata *s, const char *person, const char *reason)
{
    ST_ENTER(s);
    if (st_lib_need_lasting(s, "become the coordinator") != STRATA_OK)
        return STRATA_DENIED;

    int code = check_person(s, person, reason);
    if (code == STRATA_OK)
        code = s->log.read_only ? st_lib_ledger_open(s) : st_lib_ledger_found(s);
    /* The remote may be lost for good. If it is not, the other replicas must stop using it. */
    if (code == STRATA_OK && st_ledger_remote(s->ledger) != NULL) {
        (void)st_ledger_stop(s->ledger);
        code = st_lib_ledger_code(s, st_ledger_detach(s->ledger));
    }
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_force(s->ledger, person, reason));
    return code;
}

/* The data of this machine's etcd is old too. The service acts on the file (cluster_state.h). That
 * takes a moment, so this also removes the way to that etcd. */
static int distrust_member(strata *s)
{
    struct st_fault fault;
    struct st_pathname dir = st_path_in(s->log.dir, ST_CLUSTER_DIR);
    if (st_file_put_shared(s->log.env, st_path_in(dir.text, ST_CLUSTER_RESTORED_FILE).text,
                           ST_STR(""), true, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    (void)st_file_remove(st_path_in(dir.text, ST_CLUSTER_MEMBER_SOCKET).text);
    return STRATA_OK;
}

int strata_restored(strata *s, const char *by, const char *reason)
{
    ST_ENTER(s);
    int code = check_person(s, by, reason);
    if (code != STRATA_OK)
        return code;
    if (st_log_renew(&s->log, "doubt") != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    s->log.began_epoch = false; /* the caller needs no notice of it */
    if (!st_ledger_exists(s->log.env, s->log.dir))
        return STRATA_OK;
    code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_restored(s->ledger, by, reason));
    return code == STRATA_OK && st_lib_has_service(s) ? distrust_member(s) : code;
}

int strata_coordinator_clear(strata *s, const char *person, const char *evidence)
{
    ST_ENTER(s);
    struct st_ledger_result result;
    int code = check_person(s, person, evidence);
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code;
    struct st_command c = {.kind = ST_CMD_CLEAR,
                           .person = st_str_of(person),
                           .evidence = st_str_of(evidence),
                           .quiescent = true};
    code = st_lib_submit(s, &c, 1, &result);
    if (code == STRATA_OK && result.verdict != ST_VERDICT_DONE)
        code =
            st_lib_fail(s, ST_CONFLICT,
                        "unknown idempotency keys are not in doubt, so there is nothing to clear: "
                        "this is needed only after a restore or a forced move of the coordinator");
    return code;
}

/* --- another copy ----------------------------------------------------------------------------- */

/* Opens the ledger of another copy of this workspace. */
static enum st_code other_open(strata *s, const char *state_dir, bool read_only,
                               struct st_ledger **out, struct st_fault *fault)
{
    return st_ledger_open(out, s->log.env, s->log.alloc, state_dir, read_only, s->log.what,
                          s->log.wait_ms, fault);
}

static enum st_code other_workspace(strata *s, const char *state_dir, uint64_t *workspace,
                                    char name[65], struct st_fault *fault)
{
    struct st_log log;
    enum st_code code = st_log_open(&log, s->log.env, s->log.alloc, state_dir, true, s->log.what);
    if (code == ST_OK) {
        *workspace = log.identity.workspace;
        memcpy(name, log.identity.name, sizeof log.identity.name);
    } else {
        *fault = log.fault;
    }
    st_log_close(&log);
    return code;
}

/* Another ledger supersedes this one. Moves this one to quarantine, so that nothing is lost. */
static int set_aside(strata *s, const char *why)
{
    const struct st_env *env = s->log.env;
    char from[ST_PATH_SIZE + 16], to[ST_PATH_SIZE + 64];
    uint64_t unique = 0;
    st_ledger_close(s->ledger);
    s->ledger = NULL;
    snprintf(from, sizeof from, "%s/strong", s->log.dir);
    env->random(env->ctx, &unique, sizeof unique);
    snprintf(to, sizeof to, "%s/quarantine/strong-%08" PRIx32, s->log.dir, (uint32_t)unique);
    int r = env->rename(env->ctx, from, to);
    if (r >= 0)
        r = env->sync_directory(env->ctx, s->log.dir);
    if (r < 0)
        return st_lib_fail(s, ST_IO, "cannot move %s aside: %s", from, strerror(-r));
    st_lib_notice(s, "%s replaces this one, which is now in %s", why, to);
    return st_lib_ledger_found(s);
}

static int follow_forked(strata *s, struct st_ledger *other, bool joined)
{
    struct st_ledger_head mine, theirs;
    uint64_t count;
    if (st_ledger_head(s->ledger, &mine) != ST_OK)
        return st_lib_fault(s, st_ledger_fault(s->ledger));
    if (st_ledger_head(other, &theirs) != ST_OK)
        return st_lib_fault(s, st_ledger_fault(other));
    if (!joined && theirs.generation <= mine.generation) {
        st_lib_notice(s,
                      "the two replicas' ledgers have diverged (generations %" PRIu64
                      " and %" PRIu64 "); the other ledger was not received",
                      mine.generation, theirs.generation);
        return STRATA_OK;
    }
    int code = set_aside(
        s, "the two replicas' ledgers have diverged; the other one has a later generation and");
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_follow(s->ledger, other, &count));
    return code;
}

static int follow(strata *s, struct st_ledger *other, bool joined)
{
    uint64_t count;
    enum st_code code = st_ledger_follow(s->ledger, other, &count);
    if (code == ST_DENIED) {
        st_lib_notice(s, "%s", st_ledger_fault(s->ledger)->message);
        code = st_ledger_follow(s->ledger, other, &count);
    }
    if (code == ST_CONFLICT)
        return follow_forked(s, other, joined);
    return st_lib_ledger_code(s, code);
}

/* Opens the ledger. If it was made before this copy joined another workspace, it now becomes a
 * ledger of that workspace, and stops deciding. */
static int open_joined(strata *s, bool *joined)
{
    struct st_fault fault = {0};
    if (s->ledger == NULL && other_open(s, s->log.dir, false, &s->ledger, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    st_ledger_set_host(s->ledger, s->git_host, s, &s->log);
    if (st_ledger_workspace(s->ledger) == s->log.identity.workspace)
        return STRATA_OK;
    *joined = true;
    return st_lib_ledger_code(s, st_ledger_resign(s->ledger, s->log.identity.workspace));
}

void st_lib_ledger_merge(strata *s, const char *state_dir, bool joined)
{
    struct st_fault fault = {0};
    uint64_t workspace;
    char name[65];
    if (st_ledger_exists(s->log.env, state_dir) &&
        other_workspace(s, state_dir, &workspace, name, &fault) == ST_OK &&
        workspace == s->log.identity.workspace)
        st_lib_ledger_take(s, state_dir, joined);
}

/* Most copies decide nothing: opening two ledgers costs more than the rest of a small merge. */
static bool nothing_to_take(strata *s, const char *state_dir)
{
    const struct st_env *env = s->log.env;
    uint64_t mine = 0, theirs = 0;
    bool mine_empty, theirs_empty = false;
    return st_ledger_glance(env, s->log.alloc, s->log.dir, &mine, &mine_empty) == ST_OK &&
           mine == s->log.identity.workspace &&
           st_ledger_glance(env, s->log.alloc, state_dir, &theirs, &theirs_empty) == ST_OK &&
           theirs_empty;
}

/* If this fails, the rest of the merge still holds. */
void st_lib_ledger_take(strata *s, const char *state_dir, bool joined)
{
    struct st_fault fault = {0};
    struct st_ledger *other = NULL;
    int code = STRATA_OK;
    if (!joined && nothing_to_take(s, state_dir))
        return;
    if (!st_ledger_exists(s->log.env, s->log.dir))
        code = st_lib_ledger_found(s);
    if (code == STRATA_OK)
        code = open_joined(s, &joined);
    if (code == STRATA_OK && other_open(s, state_dir, true, &other, &fault) != ST_OK)
        code = st_lib_fault(s, &fault);
    if (code == STRATA_OK)
        code = follow(s, other, joined);
    st_ledger_close(other);
    if (code != STRATA_OK)
        st_lib_notice(s, "the ledger was not received: %s", strata_last_error(s)->message);
}

void st_lib_ledger_hold_to(strata *s, uint64_t generation, uint64_t position, const char *head)
{
    strata_error error = s->error;
    bool doubted = false;
    if (st_ledger_exists(s->log.env, s->log.dir) && st_lib_ledger_open(s) == STRATA_OK &&
        st_ledger_hold_to(s->ledger, generation, position, head, &doubted) == ST_OK && doubted)
        st_lib_notice(s, "this replica was rolled back, so it is no longer the coordinator for "
                         "claims and once-only operations. An operator who knows what has run "
                         "since can use `strata coordinator move --force`");
    s->error = error;
}

/* --- joining another workspace ---------------------------------------------------------------- */

static int refuse_for_key(void *s, const strata_operation *o)
{
    return st_lib_fail(
        s, ST_CONFLICT,
        "this machine's own ledger has once-only keys, such as %s, which joining would drop",
        o->key);
}

static int refuse_for_lock(void *s, const strata_lock *lock)
{
    return st_lib_fail(
        s, ST_CONFLICT,
        "this machine's own ledger has the lock %s, so it can join only after that has ended",
        lock->name);
}

static bool has_entries_of_other(strata *s, uint64_t workspace)
{
    uint64_t own = 0;
    bool is_empty = false;
    if (!st_ledger_exists(s->log.env, s->log.dir))
        return false;

    enum st_code code = st_ledger_glance(s->log.env, s->log.alloc, s->log.dir, &own, &is_empty);
    return code == ST_OK && own != workspace && !is_empty;
}

int st_ledger_check_join(strata *s, uint64_t workspace)
{
    if (!has_entries_of_other(s, workspace))
        return STRATA_OK;

    /* If the records have joined already, st_lib_ledger_open() refuses this ledger. */
    struct st_fault fault = {0};
    bool was_open = s->ledger != NULL;
    if (!was_open && other_open(s, s->log.dir, s->log.read_only, &s->ledger, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    st_ledger_set_host(s->ledger, s->git_host, s, &s->log);

    int code = strata_op_each(s, 0, NULL, 1, refuse_for_key, s);
    if (code == STRATA_OK)
        code = strata_lock_each(s, refuse_for_lock, s);
    if (!was_open) {
        st_ledger_close(s->ledger);
        s->ledger = NULL;
    }
    return code == STRATA_CONFLICT ? st_lib_hint(s, "`strata share --dry-run` says how to join")
                                   : code;
}

int st_lib_ledger_found_joined(strata *s)
{
    uint64_t workspace = s->log.identity.workspace;
    if (!has_entries_of_other(s, workspace))
        return st_lib_ledger_found(s);

    int code = st_ledger_check_join(s, workspace);
    return code == STRATA_OK ? set_aside(s, "the shared ledger") : code;
}

/* --- a planned move --------------------------------------------------------------------------- */

int strata_coordinator_seal(strata *s, const char *place, const char *person, const char *reason)
{
    ST_ENTER(s);
    const char *colon = strrchr(place, ':');
    int code = check_person(s, person, reason);
    if (code == STRATA_OK &&
        (st_lib_name(s, "place", place) != STRATA_OK || colon == NULL || strlen(colon) != 17)) {
        code = st_lib_fail(s, ST_INVALID,
                           "'%.100s' is neither a workspace directory nor the PLACE of a replica",
                           place);
        st_lib_hint(s, "`strata coordinator show` on the other replica prints its PLACE");
        st_lib_recommend(s, "coordinator show");
    }
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_seal(s->ledger, place, person, reason));
    return code;
}

int strata_coordinator_accept(strata *s, const char *person)
{
    ST_ENTER(s);
    if (st_lib_need_lasting(s, "become the coordinator") != STRATA_OK)
        return STRATA_DENIED;

    int code = st_lib_text_check(s, "operator's name", person, true);
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_accept(s->ledger, person));
    return code;
}

static int hand_over(strata *s, struct st_ledger *to, const char *person, const char *reason)
{
    struct st_ledger_head there;
    uint64_t count;
    /* Copy most entries before the seal, because no copy decides from the seal until the accept. */
    enum st_code code = st_ledger_follow(to, s->ledger, &count);
    if (code == ST_OK)
        code = st_ledger_head(to, &there);
    if (code != ST_OK)
        return st_lib_fault(s, st_ledger_fault(to));
    if (st_ledger_seal(s->ledger, there.place, person, reason) != ST_OK)
        return st_lib_fault(s, st_ledger_fault(s->ledger));
    code = st_ledger_follow(to, s->ledger, &count);
    if (code == ST_OK)
        code = st_ledger_accept(to, person);
    if (code == ST_OK) {
        /* Lets this copy know which copy decides. If that fails, the next merge does it. */
        (void)st_ledger_follow(s->ledger, to, &count);
        return STRATA_OK;
    }
    st_lib_fault(s, st_ledger_fault(to));
    st_lib_hint(
        s, "the ledger is sealed, so there is no coordinator; on the other replica, run `strata "
           "merge-state` with this directory, then `strata coordinator move --accept`");
    return code;
}

int strata_coordinator_hand_over(strata *s, const char *dir, const char *person, const char *reason)
{
    ST_ENTER(s);
    char state_dir[ST_PATH_SIZE], name[65];
    struct st_fault fault = {0};
    struct st_ledger *to = NULL;
    uint64_t workspace = 0;
    int code = check_person(s, person, reason);
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code;
    if (st_find_state(dir, false, state_dir, &fault) != ST_OK ||
        other_workspace(s, state_dir, &workspace, name, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    if (workspace != s->log.identity.workspace) {
        st_lib_fail(s, ST_CONFLICT, "%s is a different workspace; nothing was changed", state_dir);
        st_lib_hint(s, "if that workspace is empty, `strata merge-state` there makes it a replica "
                       "of this one");
        return ST_CONFLICT;
    }
    if (st_ledger_found(s->log.env, s->log.alloc, state_dir, workspace, name, false, &fault) !=
            ST_OK ||
        other_open(s, state_dir, false, &to, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    code = hand_over(s, to, person, reason);
    st_ledger_close(to);
    return code;
}
