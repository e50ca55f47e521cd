/* ledger_access.c - opening the ledger, reading it and submitting commands. */
#include "lib/ledger/ledger_access.h"

int st_lib_ledger_fault(strata *s)
{
    return st_lib_fault(s, st_ledger_fault(s->ledger));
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
    if (opened_joined(s))
        return STRATA_OK;
    st_ledger_close(s->ledger);
    s->ledger = NULL;
    st_lib_fail(s, ST_UNAVAILABLE, "this copy joined a workspace in which another copy decides");
    st_lib_hint(s, "nothing was recorded; run this there, or see `strata coordinator show`");
    return ST_UNAVAILABLE;
}

int st_lib_ledger_open_for(strata *s, const char *what, const char *name)
{
    int code = st_lib_name(s, what, name);
    return code == STRATA_OK ? st_lib_ledger_open(s) : code;
}

int st_lib_ledger_open_writable(strata *s)
{
    if (s->log.read_only)
        return st_lib_fail(s, ST_READ_ONLY,
                           "the state in %s is read-only here; nothing was recorded", s->log.dir);
    return st_lib_ledger_open(s);
}

int st_lib_ledger_read(strata *s)
{
    int code = st_lib_ledger_open(s);
    return code == STRATA_OK ? st_lib_ledger_begin(s) : code;
}

int st_lib_ledger_begin(strata *s)
{
    return st_ledger_begin(s->ledger) == ST_OK ? STRATA_OK : st_lib_ledger_fault(s);
}

int st_lib_ledger_end(strata *s, enum st_code got)
{
    st_ledger_end(s->ledger);
    return got == ST_OK ? STRATA_OK : st_lib_fail(s, got, "the ledger cannot be read");
}

int st_lib_submit(strata *s, struct st_command *commands, size_t count,
                  struct st_ledger_result *results)
{
    enum st_code code =
        st_ledger_submit(s->ledger, st_str_of(s->agent), s->incarnation, commands, count, results);
    return code == ST_OK ? STRATA_OK : st_lib_ledger_fault(s);
}

int st_lib_decides(strata *s)
{
    return st_ledger_decides(s->ledger) == ST_OK ? STRATA_OK : st_lib_ledger_fault(s);
}

int st_lib_replaced(strata *s)
{
    st_lib_fail(s, ST_CONFLICT,
                "another %s has been registered since; requests of this one are refused", s->agent);
    st_lib_hint(s, "stop: another agent now works under this name");
    return ST_CONFLICT;
}

uint64_t st_lib_deadline_left(strata *s, const struct st_deadline *newest,
                              const struct st_deadline *earlier)
{
    const struct st_env *env = s->log.env;
    struct st_deadline d = st_ledger_deadline_here(s->ledger, newest, earlier);
    uint64_t now = env->boot_ns(env->ctx);
    switch (st_ledger_deadline_state(s->ledger, &d)) {
    case ST_DEADLINE_AHEAD: /* it may have passed since the check */
        return d.ns > now ? (d.ns - now) / ST_NS_PER_MS : 0;
    case ST_DEADLINE_OTHER_CLOCK:
        return d.term_ns / ST_NS_PER_MS;
    default:
        return 0;
    }
}

bool st_lib_alive(strata *s, uint64_t run, const struct st_deadline *newest,
                  const struct st_deadline *earlier)
{
    if (run != 0)
        return st_ledger_run_alive(s->ledger, run);
    struct st_deadline d = st_ledger_deadline_here(s->ledger, newest, earlier);
    enum st_deadline_state state = st_ledger_deadline_state(s->ledger, &d);
    return state == ST_DEADLINE_AHEAD || state == ST_DEADLINE_OTHER_CLOCK;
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
