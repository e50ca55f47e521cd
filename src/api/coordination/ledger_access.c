/* ledger_access.c - opening the ledger, reading it and submitting commands. */
#include "api/coordination/ledger_access.h"

#include "api/coordination/earlier_entries.h"
#include "api/coordination/releases.h"
#include "api/handle/background_wake.h"
#include "api/handle/secret_guard.h"
#include "engine/store/log/lanes.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/ledger/ledger_programs.h"

#include <stdlib.h>
#include <sys/param.h>

/* GitHub gives a rerun the id of the first run, but a log of its own. 0: unknown. */
static uint64_t run_attempt(void)
{
    const char *attempt = getenv("GITHUB_RUN_ATTEMPT");
    return attempt != NULL ? strtoull(attempt, NULL, 10) : 0;
}

int st_lib_ledger_code(strata *s, enum st_code code)
{
    if (code != ST_OK)
        st_lib_fault(s, st_ledger_fault(s->ledger));
    return code;
}

/* Whether the ledger belongs to this workspace. It may date from before this copy joined. If such a
 * ledger is empty, it joins too, and stops deciding. */
static bool opened_joined(strata *s)
{
    struct st_ledger_head head;
    uint64_t workspace = s->log.identity.workspace;
    return st_ledger_workspace(s->ledger) == workspace ||
           (!s->log.read_only && st_ledger_head(s->ledger, &head) == ST_OK && head.position == 0 &&
            st_ledger_resign(s->ledger, workspace) == ST_OK);
}

int st_lib_ledger_open(strata *s)
{
    st_arena_reset(&s->arena);
    if (s->ledger != NULL)
        return STRATA_OK;
    struct st_fault fault = {0};
    enum st_code code = st_ledger_open(&s->ledger, s->log.env, s->log.alloc, s->log.dir,
                                       s->log.read_only, s->log.what, s->log.wait_ms, &fault);
    if (code != ST_OK)
        return st_lib_fault(s, &fault);
    st_ledger_set_tag(s->ledger, s->request.tag);
    if (st_log_is_ephemeral(&s->log))
        st_ledger_set_job(s->ledger, s->log.identity.name, run_attempt());
    if (!st_format_is_current(s))
        st_ledger_announce_format(s->ledger);
    st_ledger_set_host(s->ledger, s->git_host, s, &s->log);
    st_ledger_set_request_ms(s->ledger, s->work_wait_ms);
    if (opened_joined(s))
        return STRATA_OK;
    st_ledger_close(s->ledger);
    s->ledger = NULL;
    st_lib_fail(s, ST_UNAVAILABLE,
                "this replica is not the coordinator: it joined a workspace that already has one");
    st_lib_hint(
        s, "nothing was recorded; run this on the coordinator, or see `strata coordinator show`");
    st_lib_recommend(s, "coordinator show");
    return ST_UNAVAILABLE;
}

void st_lib_wait_is_for_work(strata *s)
{
    if (!s->has_set_wait)
        return;

    s->work_wait_ms = s->log.wait_ms;
    s->log.wait_ms = MAX(s->log.wait_ms, ST_WAIT_MS_DEFAULT);
}

int st_lib_ledger_open_for(strata *s, const char *what, const char *name)
{
    int code = st_lib_name(s, what, name);
    return code == STRATA_OK ? st_lib_ledger_open(s) : code;
}

int st_lib_ledger_open_writable(strata *s)
{
    if (s->log.damaged || s->log.refusal != NULL)
        return strata_check(s);
    if (s->log.read_only)
        return st_lib_fail(s, ST_READ_ONLY,
                           "the state directory %s is read-only here; nothing was recorded",
                           s->log.dir);
    return st_lib_ledger_open(s);
}

int st_lib_ledger_read(strata *s)
{
    int code = st_lib_ledger_open(s);
    return code == STRATA_OK ? st_lib_ledger_begin(s) : code;
}

int st_lib_ledger_begin(strata *s)
{
    return st_lib_ledger_code(s, st_ledger_begin(s->ledger));
}

int st_lib_ledger_end(strata *s, enum st_code got)
{
    st_ledger_end(s->ledger);
    return got == ST_OK ? STRATA_OK
                        : st_lib_fail(s, got, "the ledger cannot be read; run `strata doctor`");
}

static int check_may_wait(strata *s)
{
    if (s->stays_local && st_ledger_traits(s->ledger).is_slow)
        return st_lib_fail(s, ST_UNAVAILABLE,
                           "this change needs the ledger on the Git remote, which an edit of a "
                           "file does not wait for; use a strata command instead");
    return STRATA_OK;
}

static bool has_granted(const struct st_command *commands, const struct st_ledger_result *results,
                        size_t count)
{
    for (size_t i = 0; i < count; i++) {
        enum st_command_kind kind = commands[i].kind;
        bool grants =
            kind == ST_CMD_GRANT || kind == ST_CMD_LEASE_ACQUIRE || kind == ST_CMD_RESERVE;
        if (grants && results[i].verdict == ST_VERDICT_DONE)
            return true;
    }
    return false;
}

int st_lib_submit(strata *s, struct st_command *commands, size_t count,
                  struct st_ledger_result *results)
{
    if (st_earlier_entry_recall(&s->request, commands, count, results))
        return STRATA_OK;
    int code = st_screen_entry(s, commands, count);
    if (code != STRATA_OK)
        return code;
    if (check_may_wait(s) != STRATA_OK)
        return STRATA_UNAVAILABLE;

    const struct st_command *release = st_release_among(commands, count);
    if (release != NULL)
        st_releasing_begin(s, release);
    code = s->grant_hooks != NULL ? s->grant_hooks->submit(s, commands, count, results)
                                  : st_lib_submit_plain(s, commands, count, results);
    st_releasing_end(s);
    return code;
}

int st_lib_submit_plain(strata *s, struct st_command *commands, size_t count,
                        struct st_ledger_result *results)
{
    enum st_code code =
        st_ledger_submit(s->ledger, st_str_of(s->agent), s->incarnation, commands, count, results);
    if (!st_ledger_traits(s->ledger).is_slow)
        return st_lib_ledger_code(s, code);

    /* In an ephemeral clone, the background process only renews what the clone holds. */
    if (!st_log_is_ephemeral(&s->log) || (code == ST_OK && has_granted(commands, results, count)))
        st_background_wake_for_ledger(s);
    return st_lib_ledger_code(s, code);
}

int st_lib_decides(strata *s)
{
    return st_lib_ledger_code(s, st_ledger_decides(s->ledger));
}

int st_lib_reaches(strata *s)
{
    int code = st_lib_decides(s);
    return code == STRATA_OK ? st_lib_ledger_code(s, st_ledger_reach(s->ledger)) : code;
}

int st_lib_confirm(strata *s)
{
    int code = st_lib_decides(s);
    if (code == STRATA_OK)
        code = check_may_wait(s);
    return code == STRATA_OK ? st_lib_ledger_code(s, st_ledger_confirm(s->ledger)) : code;
}

int strata_ledger_catch_up(strata *s, bool surely)
{
    ST_ENTER(s);
    int code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code;
    if (!surely && st_ledger_traits(s->ledger).is_slow) {
        code = st_remote_ledger_refresh(s);
        return code == STRATA_OK ? st_lib_decides(s) : code;
    }
    return surely ? st_lib_confirm(s) : st_lib_reaches(s);
}

bool strata_ledger_is_shared(const strata *s)
{
    ST_ENTER_OR(s, false);
    return s->ledger != NULL && st_ledger_is_shared(s->ledger);
}

bool st_lib_client_ended(strata *s, const struct st_lease *lease)
{
    if (!st_ledger_got_lease(s->ledger, lease))
        return false;
    return lease->run == 0 && strcmp(lease->holder.p, s->agent) != 0 &&
           strata_agent_presence(s, lease->holder.p).state == STRATA_PRESENCE_ENDED;
}

int st_lib_replaced(strata *s)
{
    st_lib_fail(s, ST_CONFLICT,
                "another process has registered as %s since, so this one's requests are refused",
                s->agent);
    st_lib_hint(s, "stop: another agent now works under this name");
    return ST_CONFLICT;
}

int st_lib_text_check(strata *s, const char *what, const char *text, bool needed)
{
    if (text == NULL || text[0] == '\0')
        return needed ? st_lib_fail(s, ST_USAGE, "the %s is missing", what) : STRATA_OK;
    if (strlen(text) > ST_EVIDENCE_SIZE_MAX)
        return st_lib_fail(s, ST_LIMIT, "the %s is %zu bytes long; the limit is %d", what,
                           strlen(text), ST_EVIDENCE_SIZE_MAX);
    return st_value_check(st_str_of(text)) == ST_OK
               ? STRATA_OK
               : st_lib_fail(s, ST_INVALID, "the %s has control characters or invalid UTF-8", what);
}

const char *st_agent_shown(const char *agent)
{
    return agent[0] != '\0' ? agent : "an unnamed agent";
}

/* --- tags ------------------------------------------------------------------------------------- */

void st_lib_set_tag(strata *s, uint64_t tag)
{
    s->request.tag = tag;
    if (s->ledger != NULL)
        st_ledger_set_tag(s->ledger, tag);
}

struct st_untagged st_untagged_begin(strata *s)
{
    struct st_untagged untagged = {s, s->request};
    s->request = (struct st_request_tag){0};
    st_lib_set_tag(s, 0);
    return untagged;
}

void st_untagged_end(struct st_untagged *untagged)
{
    untagged->s->request = untagged->request;
    st_lib_set_tag(untagged->s, untagged->request.tag);
}

/* --- leases ----------------------------------------------------------------------------------- */

bool st_lib_keep(strata *s, struct st_str *text)
{
    text->p = st_arena_text(&s->arena, *text);
    return text->p != NULL;
}

enum st_code st_lib_lease_get(strata *s, enum st_lease_kind kind, const char *name,
                              struct st_lease *out)
{
    enum st_code code = st_lease_read(st_ledger_rules(s->ledger), kind, st_str_of(name), out);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;
    return st_lib_keep(s, &out->holder) ? ST_OK : ST_NO_MEMORY;
}

int st_lib_lease_read(strata *s, enum st_lease_kind kind, const char *name, struct st_lease *out)
{
    int code = st_lib_ledger_begin(s);
    return code == STRATA_OK ? st_lib_ledger_end(s, st_lib_lease_get(s, kind, name, out)) : code;
}

struct lease_listing {
    strata *s;
    struct st_leases **end;
};

static enum st_code list_lease(void *arg, const struct st_lease *lease)
{
    struct lease_listing *l = arg;
    if (!lease->held)
        return ST_OK;
    struct st_lease kept = *lease;
    struct st_leases *one = st_arena_take(&l->s->arena, sizeof *one);
    if (one == NULL || !st_lib_keep(l->s, &kept.name) || !st_lib_keep(l->s, &kept.holder) ||
        !st_lib_keep(l->s, &kept.reason))
        return ST_NO_MEMORY;
    *one = (struct st_leases){kept, NULL};
    *l->end = one;
    l->end = &one->next;
    return ST_OK;
}

int st_lib_leases(strata *s, enum st_lease_kind kind, const char *holder, struct st_leases **out)
{
    struct lease_listing l = {s, out};
    *out = NULL;
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;
    struct st_rules *rules = st_ledger_rules(s->ledger);
    if (kind == ST_LEASE_CLAIM)
        return st_lib_ledger_end(s, st_claim_held_each(rules, st_str_of(holder), list_lease, &l));
    return st_lib_ledger_end(s, st_lease_each(rules, kind, list_lease, &l));
}

int st_lib_known_claims(strata *s, struct st_leases **out)
{
    *out = NULL;
    int code = s->ledger != NULL ? STRATA_OK : st_lib_ledger_open(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_ledger_peek(s->ledger));
    if (code != STRATA_OK)
        return code;

    struct lease_listing l = {s, out};
    struct st_rules *rules = st_ledger_rules(s->ledger);
    return st_lib_ledger_end(s, st_claim_held_each(rules, st_str_of(NULL), list_lease, &l));
}

/* --- requests --------------------------------------------------------------------------------- */

void st_request_add(struct st_request *r, struct st_command c)
{
    ST_ASSERT(r->count < ST_REQUEST_COMMANDS_MAX);
    r->commands[r->count++] = c;
}

void st_request_expire(strata *s, struct st_request *r, const struct st_lease *lease)
{
    struct st_command c;
    if (st_ledger_expire(s->ledger, lease, &c))
        st_request_add(r, c);
}

int st_request_submit(strata *s, struct st_request *r)
{
    int code = st_lib_submit(s, r->commands, r->count, r->results);
    r->last = r->results[r->count - 1];
    return code;
}

struct st_deadline st_lib_deadline(strata *s, uint64_t term_ms)
{
    return st_ledger_deadline(s->ledger, term_ms * ST_NS_PER_MS);
}
