/* metrics.c - /metrics in the text format of Prometheus. It needs no key, so it has only counts. */
#include "frontends/serve/serve.h"

static void add_head(struct st_buf *out, const char *name, const char *help)
{
    st_buf_printf(out, "# HELP strata_%s %s\n# TYPE strata_%s gauge\n", name, help, name);
}

static void add_gauge(struct st_buf *out, const char *name, const char *help, const json_t *value)
{
    add_head(out, name, help);
    st_buf_printf(out, "strata_%s %lld\n", name, json_integer_value(value));
}

/* One line for each member of `counts`. Strata chooses their names, so none needs escaping. */
static void add_gauges(struct st_buf *out, const char *name, const char *label, const char *help,
                       json_t *counts)
{
    add_head(out, name, help);
    for (void *at = json_object_iter(counts); at != NULL; at = json_object_iter_next(counts, at))
        if (strcmp(json_object_iter_key(at), "total") != 0)
            st_buf_printf(out, "strata_%s{%s=\"%s\"} %lld\n", name, label, json_object_iter_key(at),
                          json_integer_value(json_object_iter_value(at)));
}

static json_t *count_states(const json_t *agents)
{
    json_t *counts = json_pack("{s:i,s:i,s:i}", "alive", 0, "silent", 0, "gone", 0);
    for (size_t i = 0; i < json_array_size(agents); i++) {
        const json_t *state = json_object_get(json_array_get(agents, i), "state");
        json_t *count = json_object_get(counts, json_string_value(state));
        (void)json_integer_set(count, json_integer_value(count) + 1);
    }
    return counts;
}

enum MHD_Result serve_metrics(const struct serve_request *r)
{
    json_auto_t *status = serve_read(r->server, json_pack("[s]", "status"));
    json_auto_t *pending = serve_read(r->server, json_pack("[s,s]", "pending", "--limit=1"));
    json_auto_t *agents = serve_read(r->server, json_pack("[s,s]", "agent", "list"));
    if (status == NULL || pending == NULL || agents == NULL)
        return serve_refuse(r, MHD_HTTP_SERVICE_UNAVAILABLE, STRATA_UNAVAILABLE,
                            "cannot read the workspace; run `strata doctor` there");
    json_auto_t *states = count_states(json_object_get(agents, "agents"));
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    add_gauges(&out, "cases", "kind", "Cases that wait for a person.",
               json_object_get(pending, "counts"));
    add_gauges(&out, "tasks", "state", "Tasks by state.", json_object_get(status, "tasks"));
    add_gauges(&out, "agents", "state", "Agents by state.", states);
    add_gauge(&out, "records", "Records on this copy.", json_object_get(status, "records"));
    add_gauge(&out, "log_bytes", "Size of the logs.", json_object_get(status, "log_bytes"));
    add_gauge(&out, "quarantined_bytes", "Bytes that were cut from a log.",
              json_object_get(status, "quarantined_bytes"));
    return serve_reply(r, MHD_HTTP_OK, "text/plain; version=0.0.4; charset=utf-8",
                       st_buf_str(&out));
}
