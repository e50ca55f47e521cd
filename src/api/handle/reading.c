/* reading.c - beginning and ending a read of the index. */
#include "api/handle/handle.h"

int st_lib_index_fault(strata *s, enum st_code code)
{
    const struct st_fault *fault = st_index_fault(s->index);
    if (fault->code == code && fault->message[0] != '\0')
        return st_lib_fault(s, fault);
    st_lib_fail(s, code, "cannot read the workspace's data in %s: %s", s->log.dir,
                st_code_text(code));
    return st_lib_hint(s, "run `strata doctor` to check the workspace's data");
}

int st_lib_open_index(strata *s)
{
    struct st_fault fault;
    if (s->index == NULL && st_index_open(&s->index, &s->log, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}

int st_lib_begin(strata *s)
{
    st_arena_reset(&s->arena);
    int opened = st_lib_open_index(s);
    if (opened != STRATA_OK)
        return opened;
    enum st_code code = st_index_begin(s->index);
    st_lib_log_notices(s);
    return code == ST_OK ? STRATA_OK : st_lib_index_fault(s, code);
}

void st_lib_end(strata *s)
{
    st_index_end(s->index);
}

int st_lib_end_with(strata *s, enum st_code code)
{
    int result = code == ST_OK ? STRATA_OK : st_lib_index_fault(s, code);
    st_lib_end(s);
    return result;
}

int st_lib_end_visit(strata *s, enum st_code code, int result)
{
    int ended = st_lib_end_with(s, code);
    return ended == STRATA_OK && result < 0 ? result : ended;
}

int st_lib_totals(strata *s, struct st_index_totals *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    st_index_totals(s->index, out);
    return st_lib_end_with(s, ST_OK);
}

int strata_idle(strata *s)
{
    ST_ENTER(s);
    if (s->log.read_only)
        return STRATA_OK;
    int code = st_lib_open_index(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = st_index_catch_up(s->index, 0);
    /* ST_UNAVAILABLE: another process holds the lock, and does the same work. */
    return got == ST_OK || got == ST_UNAVAILABLE ? STRATA_OK : st_lib_index_fault(s, got);
}
