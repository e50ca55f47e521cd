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

struct line_visit {
    struct cli *c;
    void (*visit)(void *arg, const char *line);
    void *arg;
};

static int visit_line(void *arg, const strata_sync_backlog *b)
{
    const struct line_visit *v = arg;
    if (b->records == 0 && b->failed_ms == 0)
        return 0;

    const char *line = cli_format(v->c, "%s %s %s of this replica (strata sync)", b->remote,
                                  b->known ? "lacks" : "may lack up to",
                                  say_count(b->records, "record", "records").text);
    if (b->failed_ms != 0)
        line = cli_format(v->c, "%s; the last sync failed %s: %s", line, say_age(b->failed_ms).text,
                          b->failure);
    v->visit(v->arg, line);
    return 0;
}

void unsent_records_each(struct cli *c, void (*visit)(void *arg, const char *line), void *arg)
{
    if (strata_sync_backlog_each(c->s, visit_line, &(struct line_visit){c, visit, arg}) !=
        STRATA_OK)
        visit(arg, cli_format(c, "cannot tell what the remotes lack: %s",
                              strata_last_error(c->s)->message));
}
