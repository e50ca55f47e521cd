/* lock_steps.c - locks step by step: acquire, renew, release; and `lock list`, `unlock`, `fence`. */
#include "actions/coordination/ledger_actions.h"

#include "actions/dispatch/access_token_scope.h"
#include "actions/output/evidence.h"
#include "api/internal/front_files.h"
#include "api/internal/remote_ledger.h"

#include <inttypes.h>

static const struct param param_lock = {
    .name = "name",
    .placeholder = "NAME",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_lock_ttl = {
    .name = "ttl_ms",
    .option = "--ttl",
    .placeholder = "DURATION",
    .help = "how long it lasts unless it is renewed: 100ms to 30d; default: 1h",
    .type = PARAM_DURATION,
    .min = 100, /* a shorter term ends before its renewal */
};
static const struct param param_force_unlock = {
    .name = "force",
    .option = "--force",
    .help = "also if another agent or a running command holds it",
    .type = PARAM_FLAG,
};
static const struct param param_fence_token = {
    .name = "token",
    .placeholder = "TOKEN",
    .type = PARAM_NUMBER,
    .traits = PARAM_REQUIRED,
};

static json_t *lock_json(const strata_lock *lock)
{
    return json_pack("{s:s,s:s,s:I,s:b,s:o}", "name", lock->name, "holder", lock->holder, "token",
                     (json_int_t)lock->token, "held", lock->held, "until",
                     out_json_time(out_now_ms() + lock->left_ms));
}

/* The name under which the ledger has the lock, if that is held. */
static const char *held_name(struct action_call *call)
{
    char spelling[STRATA_NAME_SIZE_MAX + 1];
    const char *name = action_text(call, &param_lock);
    st_lock_held_spelling(call->s, name, spelling);
    return spelling[0] != '\0' ? action_format(call, "%s", spelling) : name;
}

/* --- acquire, renew, release ------------------------------------------------------------------ */

static int lock_acquire(struct action_call *call)
{
    uint64_t ttl_ms = ledger_term_ms(call, &param_lock_ttl, LEDGER_TERM_MS_DEFAULT);
    uint64_t wait_ms = action_number(call, &param_wait, 0);

    const char **names = action_memory(call, 2 * sizeof *names);
    names[0] = action_text(call, &param_lock);
    if (rights_check_lock(call, names[0]) != STRATA_OK)
        return call->error.code;

    uint64_t sleep_ms = action_sleep_ms(call, wait_ms, AWAITS_LOCK, names);

    strata_lock lock;
    int code = strata_lock_acquire(call->s, names[0], ttl_ms, sleep_ms, call->caller.run, &lock);
    if (code != STRATA_OK)
        return code;
    return action_result(call, ledger_with_term(call, lock_json(&lock), ttl_ms));
}

static void lock_acquire_text(struct action_call *call, FILE *f)
{
    say_line(f, "%lld", json_integer_value(json_object_get(call->result, "token")));
}

static int answer_if_renewed(void *arg, const strata_lock *lock)
{
    struct action_call *call = arg;
    if (lock->token != action_number(call, &param_grant_token, 0))
        return 0;

    (void)action_result(call, lock_json(lock));
    return 1;
}

struct lock_token_search {
    struct action_call *call;
    uint64_t token;
};

static int check_holder_of_token(void *arg, const strata_holding *lock)
{
    const struct lock_token_search *search = arg;
    return lock->token == search->token ? rights_check_holder(search->call, lock->holder) : 0;
}

/* Anyone can read a token in `lock list`. So a secret may use only those of its own agents. */
static int check_own_token(struct action_call *call, uint64_t token)
{
    if (call->caller.secret == NULL)
        return STRATA_OK;

    struct lock_token_search search = {call, token};
    return strata_holding_each(call->s, NULL, STRATA_HOLDS_LOCKS, check_holder_of_token, &search);
}

static int lock_renew(struct action_call *call)
{
    int code = ledger_need_token(call, "lock list");
    if (code != STRATA_OK)
        return code;

    const char *name = held_name(call);
    uint64_t token = action_number(call, &param_grant_token, 0);
    uint64_t ttl_ms = action_number(call, &param_lock_ttl, LEDGER_TERM_MS_DEFAULT);
    code = check_own_token(call, token);
    if (code == STRATA_OK)
        code = rights_check_lock(call, name);
    if (code == STRATA_OK)
        code = strata_lock_renew(call->s, name, token, ttl_ms);
    if (code != STRATA_OK)
        return code;

    /* People get no text, so the lock is read only for JSON. */
    if (call->out != NULL)
        return STRATA_OK;
    if (strata_lock_each(call->s, answer_if_renewed, call) != STRATA_OK)
        return action_fail_after_write(call);
    if (call->result != NULL)
        return STRATA_OK;

    const strata_lock ended_since = {.name = name, .holder = "", .token = token};
    return action_result(call, lock_json(&ended_since));
}

static int release_with(struct action_call *call, uint64_t token)
{
    const char *name = held_name(call);
    int code = check_own_token(call, token);
    if (code == STRATA_OK)
        code = strata_lock_release(call->s, name, token);
    if (code != STRATA_OK)
        return code;
    return ledger_answer_held(call, "name", name, token, false);
}

static int lock_release(struct action_call *call)
{
    int code = ledger_need_token(call, "lock list");
    if (code != STRATA_OK)
        return code;
    return release_with(call, action_number(call, &param_grant_token, 0));
}

/* --- unlock ----------------------------------------------------------------------------------- */

struct unlock_search {
    struct action_call *call;
    const char *name;
    strata_holding found; /* token 0: the lock is not held */
};

static int find_lock(void *arg, const strata_holding *holding)
{
    struct unlock_search *search = arg;
    if (strcmp(holding->name, search->name) != 0)
        return 0;

    search->found = *holding;
    search->found.holder = action_format(search->call, "%s", holding->holder);
    return 1;
}

static bool is_held_here(struct action_call *call, const strata_holding *lock)
{
    struct unlock_search here = {.call = call, .name = held_name(call)};
    (void)strata_holding_each(call->s, NULL, STRATA_HOLDS_LOCKS | ST_HOLDS_ONLY_HERE, find_lock,
                              &here);
    return here.found.token == lock->token;
}

/* Without --force, an agent releases only its own lock, or that of an agent that is known to have ended. */
static int check_may_unlock(struct action_call *call, const strata_holding *lock)
{
    const char *name = action_text(call, &param_lock);
    if (action_given(call, &param_force_unlock))
        return STRATA_OK;
    if (lock->running)
        return action_refuse(call, STRATA_CONFLICT, "the lock ends with that command",
                             "%s is held by a command of %s, which still runs", name,
                             out_holder(lock->holder));

    const char *agent = call->caller.agent != NULL ? call->caller.agent : "";
    bool is_here = is_held_here(call, lock);
    if (strcmp(lock->holder, agent) == 0 && (is_here || !st_names_are_local(call->s)))
        return STRATA_OK;

    strata_presence holder = strata_agent_presence(call->s, lock->holder);
    if (is_here && holder.state == STRATA_PRESENCE_ENDED)
        return STRATA_OK;

    return action_refuse(call, STRATA_CONFLICT,
                         "ask its holder; if that is gone, see `strata help unlock`",
                         "%s is held by %s (%s)", name, out_holder(lock->holder),
                         is_here ? holder.text : "on another machine");
}

static int unlock(struct action_call *call)
{
    if (action_given(call, &param_grant_token))
        return lock_release(call);

    int code = strata_ledger_catch_up(call->s, true);
    if (code != STRATA_OK)
        return code;

    struct unlock_search search = {.call = call, .name = held_name(call)};
    code = strata_holding_each(call->s, NULL, STRATA_HOLDS_LOCKS, find_lock, &search);
    if (code != STRATA_OK)
        return code;

    if (search.found.token == 0)
        return ledger_answer_held(call, "name", action_text(call, &param_lock), 0, false);

    code = check_may_unlock(call, &search.found);
    if (code != STRATA_OK)
        return code;
    return release_with(call, search.found.token);
}

static void unlock_text(struct action_call *call, FILE *f)
{
    (void)f;
    if (action_given(call, &param_grant_token))
        return;

    struct say_words name = say_name(action_text(call, &param_lock));
    bool was_held = json_integer_value(json_object_get(call->result, "token")) != 0;
    if (was_held)
        action_say_done(call, NULL, "%s is free", name.text);
    else
        action_say_done(call, NULL, "%s was not locked; for files, use `strata reserve release`",
                        name.text);
}

/* --- reading ---------------------------------------------------------------------------------- */

static int visit_lock(void *arg, const strata_lock *lock)
{
    struct action_call *call = arg;
    if (!action_list_next(call))
        return 1;

    struct st_job_evidence job = st_lock_job(call->s, lock->name);
    if (call->out == NULL)
        return action_list_append(call, out_with_job(lock_json(lock), job));

    const char *in = job.name[0] != '\0' ? ", in the CI job " : "";
    say_line(call->out, "%s: held by %s, token %" PRIu64 ", for another %s%s%s",
             say_name(lock->name).text, out_holder(lock->holder), lock->token,
             say_span(lock->left_ms).text, in, job.name);
    return 0;
}

static int lock_list(struct action_call *call)
{
    int code = ledger_accept_known(call);
    if (code == STRATA_OK)
        code = strata_lock_each(call->s, visit_lock, call);
    return action_listed(call, code, NULL, "nothing is locked");
}

static int fence(struct action_call *call)
{
    const char *name = held_name(call);
    uint64_t token = action_number(call, &param_fence_token, 0);
    int code = strata_fence(call->s, name, token);
    if (code != STRATA_OK)
        return code;
    return ledger_answer_held(call, "name", name, token, true);
}

const struct action lock_actions[] = {
    {
        .name = "lock acquire",
        .params = {&param_lock, &param_lock_ttl, &param_renewing, &param_wait},
        .offered = TO_CLI | TO_HTTP,
        .run = lock_acquire,
        .text = lock_acquire_text,
        .summary = "take a lock; prints its fencing token",
        .details = "If the lock is not free within --wait, the exit code is 5.",
        .examples = {{"token=$(strata lock acquire deploy --ttl 10m --wait 5s)", "for programs"}},
    },
    {
        .name = "lock renew",
        .params = {&param_lock, &param_lock_ttl, &param_grant_token},
        .offered = TO_CLI | TO_HTTP,
        .run = lock_renew,
        .summary = "renew the lease of a lock",
        .details = "Without --ttl, the new lease lasts an hour, whatever the old one did. If the "
                   "fencing token is stale, the lock is lost, and the exit code is 3.",
        .examples = {{"strata lock renew deploy --token $token --ttl 10m", "still needed"}},
    },
    {
        .name = "lock release",
        .params = {&param_lock, &param_grant_token},
        .offered = TO_CLI | TO_HTTP,
        .run = lock_release,
        .summary = "give a lock back",
        .examples = {{"strata lock release deploy --token $token", "done"}},
    },
    {
        .name = "lock list",
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = lock_list,
        .summary = "list the locks, with their holders and the time left on their leases",
        .examples = {{"strata lock list", "all locks"}},
    },
    {
        .name = "unlock",
        .params = {&param_lock, &param_force_unlock, &param_grant_token},
        .offered = TO_CLI | TO_PAGE | TO_HTTP,
        .run = unlock,
        .text = unlock_text,
        .summary = "give a lock back, without its fencing token",
        .details =
            "This releases your own lock, or that of an agent whose client has ended on this "
            "machine. For other locks, the exit code is 3. After --force, a command that runs "
            "under "
            "the lock goes on until its next renewal, and is then stopped.",
        .examples = {{"strata unlock deploy", "done"}},
    },
    {
        .name = "fence",
        .params = {&param_lock, &param_fence_token},
        .offered = TO_CLI | TO_HTTP,
        .reads = true,
        .run = fence,
        .summary = "check that a fencing token is the current one of a lock",
        .details = "If the fencing token is stale, the exit code is 3. The lock can be lost "
                   "before you act on the answer. For a guarantee, the service that you write to "
                   "must check the token.",
        .examples = {{"strata fence deploy $STRATA_FENCE && ./step-2.sh",
                      "continue only while the lock is held"}},
    },
    {0},
};
