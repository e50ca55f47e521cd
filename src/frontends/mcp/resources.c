/* resources.c - resources: their lists, reading, and notifying subscribers of changes. */
#include "frontends/mcp/server_internal.h"

#include "actions/output/json.h"

#include <stdlib.h>
#include <string.h>

#define META_SUBSCRIPTION "io.modelcontextprotocol/subscriptionId"

/* --- lists and reading ------------------------------------------------------------------------ */

static void reply_list(struct mcp_server *v, const struct request *r,
                       const struct mcp_resource *list, const char *list_key, const char *uri_key)
{
    json_t *out = json_array();
    for (const struct mcp_resource *x = list; x->uri != NULL; x++)
        out =
            out_json_append(out, json_pack("{s:s, s:s, s:s, s:s}", uri_key, x->uri, "name", x->name,
                                           "description", x->about, "mimeType", x->mime));
    mcp_reply_cached(v, r, json_pack("{s:o}", list_key, out), MCP_STATIC_TTL_MS, true);
}

void mcp_resources_list(struct mcp_server *v, const struct request *r)
{
    reply_list(v, r, v->service->resources, "resources", "uri");
}

void mcp_resources_templates(struct mcp_server *v, const struct request *r)
{
    reply_list(v, r, v->service->templates, "resourceTemplates", "uriTemplate");
}

void mcp_resources_read(struct mcp_server *v, const struct request *r)
{
    char message[MCP_FAULT_SIZE] = "there is no such resource";
    const char *mime = "text/plain", *uri = mcp_param(v, r, "uri");
    if (uri == NULL)
        return;
    bool known = v->service->known(v->service->context, uri);
    char *text = known ? v->service->read(v->service->context, uri, &mime, message) : NULL;
    if (text == NULL) {
        mcp_reply_error(v, r->id, r->stateless ? MCP_INVALID_PARAMS : MCP_RESOURCE_NOT_FOUND,
                        json_pack("{s:s}", "uri", uri), "%s: %s", uri, message);
        return;
    }
    mcp_reply_cached(
        v, r,
        json_pack("{s:[{s:s, s:s, s:s}]}", "contents", "uri", uri, "mimeType", mime, "text", text),
        0, false);
    free(text);
}

/* --- watching --------------------------------------------------------------------------------- */

/* Copies the URI. */
static bool watch_add(struct mcp_server *v, json_t *id, const char *uri)
{
    char *copy = uri != NULL ? strdup(uri) : NULL;
    if (v->watch_count == MCP_WATCHED_MAX || (uri != NULL && copy == NULL)) {
        free(copy);
        return false;
    }
    /* What happened before is not news. */
    if (v->watch_count == 0)
        v->service->look(v->service->context);
    v->watches[v->watch_count++] = (struct watch){.id = json_incref(id), .uri = copy};
    return true;
}

static void watch_drop(struct mcp_server *v, size_t i)
{
    json_decref(v->watches[i].id);
    free(v->watches[i].uri);
    v->watches[i] = v->watches[--v->watch_count];
}

bool mcp_watch_known(const struct mcp_server *v, const json_t *id)
{
    for (size_t i = 0; i < v->watch_count; i++)
        if (json_equal(v->watches[i].id, id))
            return true;
    return false;
}

void mcp_watch_cancel(struct mcp_server *v, const json_t *id)
{
    for (size_t i = v->watch_count; i-- > 0;)
        if (json_equal(v->watches[i].id, id))
            watch_drop(v, i);
}

void mcp_resources_subscribe(struct mcp_server *v, const struct request *r)
{
    const char *uri = mcp_param(v, r, "uri");
    if (uri == NULL)
        return;
    bool there = false;
    for (size_t i = 0; i < v->watch_count; i++)
        there = there || (v->watches[i].id == NULL && strcmp(v->watches[i].uri, uri) == 0);
    if (!v->service->known(v->service->context, uri))
        mcp_reply_error(v, r->id, MCP_RESOURCE_NOT_FOUND, NULL, "%s: there is no such resource",
                        uri);
    else if (!there && !watch_add(v, NULL, uri))
        mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL,
                        "%d resources are watched already; unsubscribe from one", MCP_WATCHED_MAX);
    else
        mcp_reply(v, r->id, false, json_object());
}

void mcp_resources_unsubscribe(struct mcp_server *v, const struct request *r)
{
    const char *uri = mcp_param(v, r, "uri");
    if (uri == NULL)
        return;
    for (size_t i = v->watch_count; i-- > 0;)
        if (v->watches[i].id == NULL && strcmp(v->watches[i].uri, uri) == 0)
            watch_drop(v, i);
    mcp_reply(v, r->id, false, json_object());
}

static json_t *subscription_meta(json_t *id)
{
    return json_pack("{s:O}", META_SUBSCRIPTION, id);
}

void mcp_listen(struct mcp_server *v, const struct request *r)
{
    const json_t *filter = json_object_get(r->params, "notifications");
    const json_t *uris = json_object_get(filter, "resourceSubscriptions");
    if (!json_is_object(filter) || (uris != NULL && !json_is_array(uris))) {
        mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL,
                        "params.notifications has to be an object, and its resourceSubscriptions "
                        "an array");
        return;
    }
    json_auto_t *honored = json_array();
    bool fits = honored != NULL;
    for (size_t i = 0; fits && i < json_array_size(uris); i++) {
        const char *uri = json_string_value(json_array_get(uris, i));
        if (uri == NULL || !v->service->known(v->service->context, uri))
            continue;
        fits = watch_add(v, r->id, uri);
        (void)json_array_append_new(honored, json_string(uri));
    }
    if (!fits || (json_array_size(honored) == 0 && !watch_add(v, r->id, NULL))) {
        mcp_watch_cancel(v, r->id);
        mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL, "at most %d resources can be watched",
                        MCP_WATCHED_MAX);
        return;
    }
    json_t *agreed = json_pack("{s:O*}", "resourceSubscriptions", uris != NULL ? honored : NULL);
    mcp_notify(v, "notifications/subscriptions/acknowledged",
               json_pack("{s:o, s:o}", "_meta", subscription_meta(r->id), "notifications", agreed));
}

void mcp_watch_tick(struct mcp_server *v, uint64_t now_ms)
{
    if (v->watch_count == 0 || now_ms - v->looked_ms < MCP_POLL_MS)
        return;
    v->looked_ms = now_ms;
    v->service->look(v->service->context);
    for (size_t i = 0; i < v->watch_count; i++) {
        const struct watch *w = &v->watches[i];
        if (w->uri == NULL || !v->service->changed(v->service->context, w->uri))
            continue;
        json_t *params = json_pack("{s:s}", "uri", w->uri);
        if (w->id != NULL)
            (void)json_object_set_new(params, "_meta", subscription_meta(w->id));
        mcp_notify(v, "notifications/resources/updated", params);
    }
}

void mcp_watch_end(struct mcp_server *v)
{
    while (v->watch_count > 0) {
        json_t *id = v->watches[0].id;
        if (id == NULL || v->send == NULL) {
            watch_drop(v, 0);
            continue;
        }
        (void)json_incref(id);
        mcp_watch_cancel(v, id);
        mcp_reply(v, id, true, json_pack("{s:o}", "_meta", subscription_meta(id)));
        json_decref(id);
    }
}
