/* unsent_records.c - see unsent_records.h. */
#include "frontends/cli/common/unsent_records.h"

static int add_json(void *list, const strata_sync_backlog *b)
{
    json_t *failure = b->failed_ms != 0 ? cli_string(b->failure) : NULL;
    return cli_append(list,
                      json_pack("{s:o,s:I,s:b,s:o,s:o?}", "remote", cli_string(b->remote),
                                "records", (json_int_t)b->records, "known", b->known, "failed_at",
                                out_json_time(b->failed_ms), "failure", failure));
}

json_t *unsent_records_json(struct cli *c)
{
    json_t *list = json_array();
    if (strata_sync_backlog_each(c->s, add_json, list) == STRATA_OK)
        return list;
    json_decref(list);
    return json_null();
}
