/*
 * task_handover.c - a task passes from one agent to the next.
 *
 * The attribute `left` tells the next holder what the last one left. Its lines are the agent, the
 * reason, the agent's work tree, and then the paths that it had reserved.
 */
#include "api/tasks/task_attempts.h"

#include "api/commits/git_tree.h"
#include "api/internal/front_agents.h"
#include "api/tasks/task_hooks.h"
#include "base/git/git_branch_names.h"
#include "base/os/job_note.h"
#include "engine/core/agent_address.h"
#include "engine/core/stored_phrases.h"

#include <stdio.h>
#include <stdlib.h>

/* As long as `reserve` keeps a path by default. */
#define INHERITED_TTL_MS (60ull * 60 * 1000)

/* --- reservations ----------------------------------------------------------------------------- */

struct path_release {
    strata *s;
    struct st_str agent, task;
    uint64_t
        claimed; /* the token of the agent's oldest other claim: later reservations may serve it */
    struct st_request request;
    struct st_buf *paths;
};

static enum st_code find_oldest_claim(void *arg, const struct st_lease *lease)
{
    struct path_release *r = arg;
    struct st_lease own = *lease;
    own.holder = r->agent; /* with its NUL */
    if (lease->token < r->claimed && !st_str_equal(lease->name, r->task) &&
        st_claims_holds(r->s, &own))
        r->claimed = lease->token;
    return ST_OK;
}

static enum st_code add_path_release(void *arg, const struct st_lease *lease)
{
    struct path_release *r = arg;
    struct st_command c = {.kind = ST_CMD_LEASE_RELEASE,
                           .lease = ST_LEASE_PATH,
                           .key = lease->name,
                           .token = lease->token};
    struct st_str tree;
    if (!st_str_equal(lease->holder, r->agent) || lease->token > r->claimed ||
        st_lib_is_namesakes(r->s, lease))
        return ST_OK;
    if (!st_lib_keep(r->s, &c.key))
        return ST_NO_MEMORY;
    if (r->paths != NULL && !lease->shared && r->paths->n + c.key.n < ST_VALUE_SIZE_MAX)
        st_buf_printf(r->paths, "\n%s", st_reservation_pattern(c.key, &tree).p);
    st_request_add(&r->request, c);
    return r->request.count == ST_REQUEST_COMMANDS_MAX ? ST_SCAN_STOP : ST_OK;
}

int st_task_release_paths(strata *s, const char *entity, const char *agent, struct st_buf *paths)
{
    struct path_release r = {.s = s,
                             .agent = st_str_of(agent),
                             .task = st_str_of(entity),
                             .claimed = UINT64_MAX,
                             .paths = paths};
    size_t count = 0;
    int code = st_lib_ledger_open(s);
    for (bool more = r.agent.n > 0; more && code == STRATA_OK; r.request.count = 0) {
        code = st_lib_ledger_code(s, st_ledger_peek(s->ledger));
        if (code != STRATA_OK)
            return code;
        struct st_rules *rules = st_ledger_rules(s->ledger);
        enum st_code got = st_claim_held_each(rules, r.agent, find_oldest_claim, &r);
        code = st_lib_ledger_end(
            s, got == ST_OK ? st_lease_each(rules, ST_LEASE_PATH, add_path_release, &r) : got);
        if (code == STRATA_OK && r.request.count > 0)
            code = st_request_submit(s, &r.request);
        more = r.request.count == ST_REQUEST_COMMANDS_MAX;
        count += r.request.count;
    }
    if (code == STRATA_OK && count > 0 && strcmp(agent, s->agent) == 0)
        st_lib_notice(s, "released %zu reservation%s of yours", count, count == 1 ? "" : "s");
    return code;
}

/* --- what an agent left ----------------------------------------------------------------------- */

static bool has_target(strata *s, const char *entity)
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    strata_landing_rule rule;
    bool lands = s->task_hooks->read_target(s, entity, &rule) == ST_OK && rule.lands;
    st_lib_end(s);
    return lands;
}

/* Under a target, a job works in the task's own tree, but claims it from where a person has started the run.
 * So the commits and the edits of that directory are the person's, and no work of the task. */
static bool is_start_of_run(strata *s, const char *entity, const char *agent, const char *tree)
{
    struct st_git_tree t;
    if (!st_job_note_names_job(s->log.dir, agent) || !has_target(s, entity) ||
        !st_git_tree_open(tree, &t))
        return false;

    char branch[STRATA_TASK_SIZE + 16];
    st_git_task_branch(t.root, entity + 1, branch, sizeof branch);
    st_git_tree_read_head(&t);
    return strcmp(t.branch, branch) != 0;
}

int st_task_leave(strata *s, const char *entity, const char *agent, bool here, const char *why)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    char dir[ST_PATH_SIZE], tree[STRATA_PATH_SIZE];
    bool known = here && st_leases_directory(s, agent, dir) && strata_work_tree(dir, tree) &&
                 st_status_check(st_str_of(tree)) == ST_OK &&
                 !is_start_of_run(s, entity, agent, tree);
    st_buf_printf(&text, "%s\n%s\n%s", agent, why != NULL ? why : ST_PHRASE_GIVEN_BACK,
                  known ? tree : "");
    size_t before_paths = text.n;
    int code = st_task_release_paths(s, entity, agent, &text);
    if (code == STRATA_OK && known && st_task_tree_is_ours(s, tree))
        code = st_task_record_left(s, entity, tree);
    bool noted =
        why != NULL || text.n > before_paths || (known && st_task_uncommitted(s, tree)[0] != '\0');
    if (code != STRATA_OK || !noted)
        return code;
    if (text.failed)
        return st_lib_no_memory(s);

    struct st_op op = st_task_op(ST_OP_SET, entity, "left", st_buf_str(&text));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, NULL, NULL, ST_APPEND_ONCE);
}

enum st_code st_task_left(strata *s, const char *entity, strata_task_details *d)
{
    struct st_attribute a;
    struct st_str v;
    enum st_code code = st_task_shown(s, entity, "left", &v, &a);
    d->left_by = st_arena_text(&s->arena, st_take_until(&v, '\n'));
    d->left_why = st_arena_text(&s->arena, st_take_until(&v, '\n'));
    d->left_tree = st_arena_text(&s->arena, st_take_until(&v, '\n'));
    /* Here, the same path is another work tree. */
    if (d->left_tree != NULL && d->left_tree[0] != '\0' && strata_ledger_is_shared(s) &&
        a.items[a.shown].dot.writer.replica != s->log.identity.replica) {
        char place[ST_PATH_SIZE];
        snprintf(place, sizeof place, "%s:%s",
                 st_lib_replica_name(s, a.items[a.shown].dot.writer.replica), d->left_tree);
        d->left_tree = st_arena_text(&s->arena, st_str_of(place));
    }
    d->left_paths = st_arena_text(&s->arena, v);
    return d->left_by != NULL && d->left_why != NULL && d->left_tree != NULL &&
                   d->left_paths != NULL
               ? code
               : ST_NO_MEMORY;
}

static bool read_left(strata *s, const char *entity, strata_task_details *d)
{
    return st_lib_begin(s) == STRATA_OK &&
           st_lib_end_with(s, st_task_left(s, entity, d)) == STRATA_OK;
}

void st_task_inherit_paths(strata *s, const char *entity)
{
    char tree[STRATA_PATH_SIZE], reason[ST_NUMBERED_SIZE + 8];
    strata_reserve_request r = {
        .size = sizeof r, .tree = tree, .reason = reason, .ttl_ms = INHERITED_TTL_MS};
    strata_task_details d;
    uint64_t token;
    bool has_paths = read_left(s, entity, &d) && d.left_paths[0] != '\0';
    if (!has_paths || s->dir == NULL || !strata_work_tree(s->dir, tree))
        return;
    snprintf(reason, sizeof reason, "task %s", entity + 1);
    char *paths = strdup(d.left_paths), *rest = paths;
    while ((r.pattern = strsep(&rest, "\n")) != NULL)
        if (strata_reserve(s, &r, &token) != STRATA_OK)
            st_lib_notice(s, "not reserved for you: %s", s->error.message);
    free(paths);
}

const char *st_task_loss(strata *s, const char *entity)
{
    strata_error kept = s->error;
    strata_task_details d;
    struct st_claim c;
    bool lost = s->agent[0] != '\0' && st_claims_look(s, entity, &c) == STRATA_OK &&
                (!st_lib_is_caller(s, c.holder, c.here) || c.outcome == ST_CLAIM_RETRY) &&
                read_left(s, entity, &d) && strcmp(d.left_by, s->agent) == 0;
    s->error = kept;
    return lost ? d.left_why : NULL;
}

int st_task_explain_loss(strata *s, const char *entity, int code)
{
    const char *why = code == STRATA_CONFLICT ? st_task_loss(s, entity) : NULL;
    char hint[400];
    if (why == NULL)
        return code;
    strata_error refusal = s->error;
    st_lib_fail(s, ST_CONFLICT, "%.300s; it is no longer yours: %.180s", refusal.message, why);
    snprintf(hint, sizeof hint,
             "nothing was recorded. Stop working on it, and undo nothing. Say what you did and "
             "where it is: `strata comment %s \"...\"`. Then go on with `strata next`",
             entity + 1);
    st_lib_hint(s, hint);
    st_lib_recommend(s, "next");
    return code;
}

/* --- giving up claims ------------------------------------------------------------------------- */

enum release_cost { FREE_OF_ATTEMPTS, FREE_EVEN_IF_LAPSED, MAY_USE_ATTEMPT };

static int release_lapsed(strata *s, const char *entity, uint64_t token)
{
    struct st_task_now now;
    int code = st_task_now(s, entity, &now);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf checkpoint = st_buf_new();
    st_buf_add(&checkpoint, now.t.checkpoint, now.t.checkpoint_size);
    if (checkpoint.failed)
        return st_lib_no_memory(s);

    code = st_claims_release_lapsed(s, entity, token, st_buf_str(&checkpoint));
    return code == STRATA_OK ? st_task_accepted(s) : code;
}

/* The note comes first, because the next holder may be waiting. token 0: the current one. */
static int release(strata *s, const char *entity, uint64_t token, const char *why,
                   enum release_cost cost)
{
    char holder[ST_AGENT_SIZE_MAX + 1];
    struct st_claim c;
    int code = st_claims_look(s, entity, &c);
    if (code != STRATA_OK)
        return code;
    snprintf(holder, sizeof holder, "%s", c.holder);
    if (token == 0 && !c.held)
        return st_lib_fail(s, ST_CONFLICT, "%s is not claimed", entity + 1);
    token = token != 0 ? token : c.token;
    code = st_lib_confirm(s);
    if (code != STRATA_OK)
        return code;

    bool is_current = token == c.token && (c.held || c.lapsed);
    if (is_current)
        (void)st_task_leave(s, entity, holder, c.here, why); /* the release must work without it */
    if (is_current && cost == MAY_USE_ATTEMPT && st_release_uses_attempt(s, entity, token))
        return st_release_as_attempt(s, entity, token, holder);
    if (is_current && cost == FREE_EVEN_IF_LAPSED && c.lapsed)
        return release_lapsed(s, entity, token);
    return st_claims_release(s, entity, token);
}

static int release_own(strata *s, const char *id, uint64_t token, const char *why,
                       enum release_cost cost)
{
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t;
    int code = st_task_look(s, id, entity, &t);
    if (code != STRATA_OK || st_earlier_lease_ended(&s->request, entity))
        return code;
    if (t.in_review && token == 0 && strata_review_release(s, entity) == STRATA_OK)
        return STRATA_OK;

    code = st_task_own_token(s, entity, true, &token);
    if (code == STRATA_OK)
        code = release(s, entity, token, why, cost);
    return st_task_explain_loss(s, entity, code);
}

int strata_task_release(strata *s, const char *id, uint64_t token)
{
    ST_ENTER(s);
    return release_own(s, id, token, NULL, MAY_USE_ATTEMPT);
}

int strata_task_not_now(strata *s, const char *id, uint64_t token, const char *why)
{
    ST_ENTER(s);
    if (why != NULL && st_status_check(st_str_of(why)) != ST_OK)
        return st_lib_fail(s, ST_INVALID, "the reason must be one short line of text");
    return release_own(s, id, token, why, FREE_EVEN_IF_LAPSED);
}

int strata_task_free(strata *s, const char *id)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1], why[ST_AGENT_SIZE_MAX + 32];
    strata_task t;
    snprintf(why, sizeof why, "freed by %s", st_agent_shown(s->agent));
    int code = st_task_look(s, id, entity, &t);
    if (code != STRATA_OK || st_earlier_lease_ended(&s->request, entity))
        return code;
    return release(s, entity, 0, why, FREE_OF_ATTEMPTS);
}

static int count_holding(void *arg, const strata_holding *h)
{
    strata_freed *out = arg;
    out->reservations += h->kind == STRATA_HOLDS_PATHS;
    out->locks += h->kind == STRATA_HOLDS_LOCKS && !h->running;
    return 0;
}

int strata_agent_free(strata *s, const char *agent, const char *why, strata_freed *out)
{
    ST_ENTER(s);
    const unsigned kinds = STRATA_HOLDS_PATHS | STRATA_HOLDS_LOCKS;
    char entity[ST_NAME_SIZE_MAX + 1], freed_by[ST_AGENT_SIZE_MAX + 32];
    struct st_leases *claims;
    size_t count;
    *out = (strata_freed){0};
    if (st_agent_check(st_str_of(agent)) != ST_OK)
        return st_lib_fail(s, ST_INVALID, "'%.80s' is not an agent's name", agent);
    if (why != NULL && st_status_check(st_str_of(why)) != ST_OK)
        return st_lib_fail(s, ST_INVALID, "the reason must be one short line of text");
    snprintf(freed_by, sizeof freed_by, "freed by %s", st_agent_shown(s->agent));

    /* An agent frees itself when its session ends. Sessions that get nowhere must not go on for ever. */
    bool frees_itself = strcmp(agent, s->agent) == 0;
    enum release_cost cost = frees_itself ? MAY_USE_ATTEMPT : FREE_OF_ATTEMPTS;
    unsigned scope = frees_itself && st_names_are_local(s) ? ST_HOLDS_ONLY_HERE : 0;

    /* Another agent may have got its leases on another machine, since this one last fetched. */
    int code = frees_itself ? STRATA_OK : st_remote_ledger_refresh(s);
    if (code == STRATA_OK)
        code = strata_holding_each(s, agent, kinds | scope, count_holding, out);
    while (code == STRATA_OK || code == STRATA_CONFLICT) { /* a conflict: it ended meanwhile */
        code = st_lib_leases(s, ST_LEASE_CLAIM, agent, &claims);
        while (claims != NULL && st_lib_is_namesakes(s, &claims->lease))
            claims = claims->next;
        if (code != STRATA_OK || claims == NULL)
            break;
        snprintf(entity, sizeof entity, "%s", claims->lease.name.p);
        code = release(s, entity, claims->lease.token, why != NULL ? why : freed_by, cost);
        out->tasks += code == STRATA_OK;
    }
    return code == STRATA_OK ? strata_holdings_release(s, agent, kinds, &count) : code;
}

/* Away from the coordinator, an agent can take only a task for AGENT@REPLICA. So if the receiver works on
 * just one replica, and that is not the coordinator, the task gets its name. */
static int choose_replica(strata *s, struct st_assignee *to)
{
    struct st_agent_places places;
    int code = st_agent_places_find(s, to->agent, &places);
    bool is_coordinator = strata_coordinator_here(s) == STRATA_OK;
    if (is_coordinator && !places.is_here && places.other_count == 1)
        memcpy(to->replica, places.others[0], sizeof to->replica);
    if (!is_coordinator && places.is_here && places.other_count == 0)
        snprintf(to->replica, sizeof to->replica, "%s", s->log.identity.name);
    return code;
}

/* Only this agent could take the task, and no other replica notices if it never comes. */
static int check_receiver(strata *s, const struct st_assignee *to)
{
    bool is_known = false;
    int code = st_agent_check_replica(s, to->replica);
    if (code == STRATA_OK)
        code = st_agent_is_known(s, st_agent_address(to->agent).text, &is_known);
    if (code != STRATA_OK || is_known)
        return code;

    st_lib_fail(s, ST_NOT_FOUND, "unknown agent: %s@%s", to->agent, to->replica);
    return st_lib_hint(s,
                       "nothing was recorded; `strata agent list` has the names. If it has yet to "
                       "start, use `strata update N --for AGENT@REPLICA` and `strata release N`");
}

#define RECEIVER_SIZE (2 * ST_AGENT_SIZE_MAX + 2)

static int find_receiver(strata *s, const char *given, char out[RECEIVER_SIZE])
{
    struct st_assignee to;
    if (!st_assignee_parse(given, &to))
        return st_lib_fail(s, ST_INVALID, "'%.80s' is not an agent's name", given);

    int code = STRATA_OK;
    if (to.replica[0] != '\0')
        code = check_receiver(s, &to);
    else if (st_claims_are_on_one_replica(s))
        code = choose_replica(s, &to);

    if (to.replica[0] == '\0')
        snprintf(out, RECEIVER_SIZE, "%s", to.agent);
    else
        snprintf(out, RECEIVER_SIZE, "%s@%s", st_agent_address(to.agent).text, to.replica);
    return code;
}

/* Gives the token of the agent's claim, or 0 if the task is not claimed. */
static int check_handoff(strata *s, const char *id, struct st_task_now *now, uint64_t *token)
{
    int code = st_task_now(s, id, now);
    if (code != STRATA_OK)
        return code;
    if (st_task_has_ended(&now->t))
        return st_task_over(s, &now->t);

    code = st_task_own_token(s, now->entity, false, token);
    if (code == STRATA_OK && *token != 0)
        code = st_lib_confirm(s); /* the release will need the ledger */
    return st_task_explain_loss(s, now->entity, code);
}

/* The task has the assignment and the note already. So a full inbox, or a note that is too long for
 * a message, is no error. */
static int tell_receiver(strata *s, const char *entity, const char *to, const char *note)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (note != NULL)
        st_buf_printf(&text, ST_PHRASE_HANDOVER "%s over to you: %s", entity + 1, note);
    else
        st_buf_printf(&text, ST_PHRASE_HANDOVER "%s over to you.", entity + 1);
    if (text.failed)
        return st_lib_no_memory(s);

    char id[STRATA_TASK_SIZE];
    int code = strata_message_send(s, to, text.p, text.n, true, id);
    if (code != STRATA_LIMIT)
        return code;

    st_lib_notice(s, "%s was not notified: %s", to, s->error.message);
    return STRATA_OK;
}

/* The assignment comes before the release, so that no third agent gets the task in between. */
int strata_task_handoff(strata *s, const char *id, const char *to, const char *note)
{
    ST_ENTER(s);
    struct st_task_now now;
    uint64_t token = 0;
    char receiver[RECEIVER_SIZE];
    int code = find_receiver(s, to, receiver);
    if (code == STRATA_OK)
        code = check_handoff(s, id, &now, &token);
    if (code != STRATA_OK)
        return code;

    strata_task_change change = strata_task_no_change();
    change.agent = receiver;
    if (note != NULL && note[0] != '\0')
        change.comment = note;
    code = strata_task_update(s, now.entity, &change, 0);
    if (code != STRATA_OK)
        return code;

    char why[RECEIVER_SIZE + 32];
    snprintf(why, sizeof why, "handed over to %s", receiver);
    if (token != 0)
        code = release(s, now.entity, token, why, FREE_OF_ATTEMPTS);
    if (code == STRATA_OK)
        code = tell_receiver(s, now.entity, receiver, change.comment);

    char hint[sizeof s->error.hint];
    snprintf(hint, sizeof hint, "`strata show %s` shows whether it is still yours", now.entity + 1);
    return st_lib_after_write(s, code, "the task is assigned", hint);
}
