/* operator_notices.c - see operator_notices.h. own_entities.h has the stored form. */
#include "api/internal/operator_notices.h"

#include "api/coordination/ledger_access.h"
#include "api/facts/facts.h"

#include <inttypes.h>

/* Long enough for a weekend. ST_NOTICE_LAPSES names it. Milliseconds. */
#define LAPSE_MS (3ull * 24 * 60 * 60 * 1000)

bool st_notice_has_lapsed(strata *s, uint64_t since_ms)
{
    return since_ms + LAPSE_MS <= s->log.env->wall_ms(s->log.env->ctx);
}

/* An operator dismisses the item by unsetting the fact, and that write stays among the fact's items. */
static bool was_raised(strata *s, const char *attribute)
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    struct st_attribute fact;
    bool is_known = st_fact_read(s, ST_NOTICES_ENTITY, attribute, &fact) == ST_OK && fact.count > 0;
    st_lib_end(s);
    return is_known;
}

void st_operator_notice(strata *s, const char *kind, const char *title, const char *advice)
{
    ST_AUTO(st_buf_release) struct st_buf attribute = st_buf_new(), text = st_buf_new();
    st_buf_printf(&attribute, "%s-%016" PRIx64, kind, st_checksum(title, strlen(title)));
    st_buf_printf(&text, "%s\n%s", title, advice);
    st_buf_add_char(&attribute, '\0');
    if (attribute.failed || text.failed)
        return;

    strata_error kept = s->error;
    const strata_op op = {STRATA_SET, ST_NOTICES_ENTITY, attribute.p, text.p, .value_size = text.n};
    struct st_untagged untagged = st_untagged_begin(s);
    if (!was_raised(s, attribute.p))
        (void)strata_write(s, &op, 1, 0, NULL, NULL);
    st_untagged_end(&untagged);
    s->error = kept;
}
