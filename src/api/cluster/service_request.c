/* service_request.c - see service_request.h. */
#include "api/internal/service_request.h"

#include "api/coordination/earlier_entries.h"
#include "api/coordination/ledger_access.h"
#include "api/facts/facts.h"

uint64_t st_service_new_tag(void)
{
    const struct st_env *env = st_env_posix();

    /* Two requests must not share a tag, even if the system has no random numbers. */
    uint64_t random = env->boot_ns(env->ctx) << 1;
    (void)env->random(env->ctx, &random, sizeof random);

    /* 0 means no tag. */
    return (random & ~(uint64_t)ST_TAG_ONCE) | (uint64_t)1 << 63;
}

struct st_write_ends st_service_write_ends(strata *s)
{
    struct st_write_ends ends = {0};
    (void)strata_events_end(s, &ends.cursor);
    if (st_lib_ledger_open(s) == STRATA_OK)
        (void)st_ledger_position(s->ledger, &ends.position);

    s->error = (strata_error){0};
    return ends;
}

void st_service_request_begin(strata *s, uint64_t tag)
{
    ST_ASSERT(s->request.tag == 0 && s->incarnation == 0);
    st_lib_set_tag(s, tag);
}

void st_service_request_end(strata *s)
{
    st_request_tag_release(&s->request);
    st_lib_set_tag(s, 0);
}

/* --- resuming --------------------------------------------------------------------------------- */

bool st_service_settle_writes(strata *s)
{
    /* Locking the log takes in a record beyond its tail. A ledger that is not ours has none of ours. */
    bool is_settled = strata_check(s) == STRATA_OK;
    if (is_settled && st_lib_ledger_open(s) == STRATA_OK && st_ledger_here(s->ledger))
        is_settled = st_ledger_barrier(s->ledger) == ST_OK;

    s->error = (strata_error){0};
    return is_settled;
}

/* Within a read. */
static enum st_code collect_records(strata *s, uint64_t after, bool *has_written)
{
    struct st_index_base base = st_index_base(s->index);
    if (after < base.events)
        return ST_NOT_FOUND;

    uint64_t end = st_index_cursor(s->index);
    for (uint64_t cursor = after + 1; cursor <= end; cursor++) {
        struct st_past_op past;
        enum st_code code = st_history_read(s, st_entry_of_cursor(base, cursor), &past);
        if (code != ST_OK)
            return code;

        uint64_t tag = past.record.incarnation;
        *has_written |= tag == s->request.tag;
        bool begins_record = past.entry.op == 0 && tag == (s->request.tag | ST_TAG_ONCE);
        if (begins_record && !st_earlier_record_add(&s->request, &past.record))
            return ST_NO_MEMORY;
    }

    *has_written |= s->request.records != NULL;
    return ST_OK;
}

static int find_records(strata *s, uint64_t after, bool *has_written)
{
    int code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, collect_records(s, after, has_written)) : code;
}

static enum st_code add_entry(void *request, const struct st_command *commands,
                              const struct st_ledger_result *results, size_t count)
{
    return st_earlier_entry_add(request, commands, results, count) ? ST_OK : ST_NO_MEMORY;
}

static int find_entries(strata *s, uint64_t after)
{
    /* Without a ledger of this workspace, there are no entries. */
    int code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code == STRATA_UNAVAILABLE ? STRATA_OK : code;
    return st_lib_code(st_ledger_tagged_each(s->ledger, after, add_entry, &s->request));
}

enum st_earlier_writes st_service_request_resume(strata *s, struct st_write_ends since)
{
    bool has_records = false;
    int code = find_records(s, since.cursor, &has_records);
    if (code == STRATA_OK)
        code = find_entries(s, since.position);

    s->error = (strata_error){0};
    if (code == STRATA_NOT_FOUND)
        return ST_WRITES_FORGOTTEN;
    if (code != STRATA_OK)
        return ST_WRITES_UNREADABLE;
    return has_records || s->request.entries != NULL ? ST_WROTE_SOME : ST_WROTE_NOTHING;
}
