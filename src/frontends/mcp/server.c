/* server.c - the protocol: which revision a request speaks, and what its methods are. */
#include "frontends/mcp/server_internal.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/alloc.h"
#include "strata.h"

#include <assert.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define META_CAPABILITIES "io.modelcontextprotocol/clientCapabilities"
#define META_SERVER       "io.modelcontextprotocol/serverInfo"

#define VERSION_WITH_BATCHES "2025-03-26"

/* --- sending ---------------------------------------------------------------------------------- */

/* Takes the message. False: it is too long, or memory ran out. */
static bool send_message(struct mcp_server *v, json_t *message)
{
    char *line = json_dumps(message, JSON_COMPACT);
    size_t n = line != NULL ? strlen(line) : 0;
    bool batched = v->batch != NULL && json_object_get(message, "id") != NULL;
    size_t before = batched && json_object_get(message, "result") != NULL ? v->batch->n : 0;
    bool fits = line != NULL && before + n < MCP_RESULT_SIZE_MAX;
    json_decref(message);
    if (fits && batched) {
        st_buf_add_char(v->batch, v->batch->n == 0 ? '[' : ',');
        st_buf_add(v->batch, line, n);
    } else if (fits) {
        line[n] = '\n'; /* in place of the NUL */
        v->send(v->arg, line, n + 1);
    }
    free(line);
    return fits;
}

static json_t *server_info(const struct mcp_server *v)
{
    return json_pack("{s:s, s:s}", "name", v->service->name, "version", strata_version());
}

void mcp_reply(struct mcp_server *v, json_t *id, bool stateless, json_t *result)
{
    if (stateless) {
        json_t *meta = json_incref(json_object_get(result, "_meta"));
        meta = out_json_set(meta != NULL ? meta : json_object(), META_SERVER, server_info(v));
        result = out_json_set(result, "resultType", json_string("complete"));
        result = out_json_set(result, "_meta", meta);
    }
    bool memory = result != NULL;
    json_t *reply = json_pack("{s:s, s:O, s:o}", "jsonrpc", "2.0", "id", id, "result", result);
    if (!send_message(v, reply))
        mcp_reply_error(v, id, MCP_INTERNAL_ERROR, NULL, "%s",
                        memory ? "the answer is over 32 MiB; ask for less" : "out of memory");
}
_Static_assert(MCP_RESULT_SIZE_MAX >> 20 == 32, "the message above names it");

void mcp_reply_cached(struct mcp_server *v, const struct request *r, json_t *result, int ttl_ms,
                      bool public)
{
    if (r->stateless) {
        result = out_json_set(result, "ttlMs", json_integer(ttl_ms));
        result = out_json_set(result, "cacheScope", json_string(public ? "public" : "private"));
    }
    mcp_reply(v, r->id, r->stateless, result);
}

void mcp_reply_error(struct mcp_server *v, json_t *id, int code, json_t *data, const char *format,
                     ...)
{
    char raw[512], message[512];
    va_list args;
    va_start(args, format);
    st_vformat_whole(raw, sizeof raw, format, args);
    va_end(args);
    out_clean(raw, message, sizeof message);
    (void)send_message(v, json_pack("{s:s, s:O?, s:{s:i, s:s, s:o*}}", "jsonrpc", "2.0", "id", id,
                                    "error", "code", code, "message", message, "data", data));
}

void mcp_notify(struct mcp_server *v, const char *method, json_t *params)
{
    (void)send_message(
        v, json_pack("{s:s, s:s, s:o}", "jsonrpc", "2.0", "method", method, "params", params));
}

const char *mcp_param(struct mcp_server *v, const struct request *r, const char *name)
{
    const json_t *value = json_object_get(r->params, name);
    const char *text = json_string_value(value);
    if (text != NULL && strlen(text) == json_string_length(value))
        return text;
    mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL, "params.%s %s", name,
                    value == NULL ? "is missing" : "has to be a string");
    return NULL;
}

/* --- methods ---------------------------------------------------------------------------------- */

static bool has_subscriptions(const struct mcp_server *v)
{
    return v->service->look != NULL;
}

static json_t *capabilities(const struct mcp_server *v)
{
    return json_pack("{s:{}, s:{s:b}}", "tools", "resources", "subscribe", has_subscriptions(v));
}

const char *mcp_session_version(const char *asked)
{
    static const char *const versions[] = {MCP_VERSION_2025_11, "2025-06-18", VERSION_WITH_BATCHES,
                                           "2024-11-05"};
    for (size_t i = 0; i < sizeof versions / sizeof *versions; i++)
        if (strcmp(asked, versions[i]) == 0)
            return versions[i];
    return NULL;
}

static void initialize(struct mcp_server *v, const struct request *r)
{
    const char *asked = mcp_param(v, r, "protocolVersion");
    if (asked == NULL)
        return;
    if (v->version != NULL) {
        mcp_reply_error(v, r->id, MCP_INVALID_REQUEST, NULL, "initialized already");
        return;
    }
    const char *known = mcp_session_version(asked);
    v->version = known != NULL ? known : MCP_VERSION_2025_11;
    mcp_reply(v, r->id, false,
              json_pack("{s:s, s:o, s:o, s:s}", "protocolVersion", v->version, "capabilities",
                        capabilities(v), "serverInfo", server_info(v), "instructions",
                        v->service->instructions));
}

static void ping(struct mcp_server *v, const struct request *r)
{
    mcp_reply(v, r->id, false, json_object());
}

static void discover(struct mcp_server *v, const struct request *r)
{
    mcp_reply_cached(v, r,
                     json_pack("{s:[s], s:o, s:s}", "supportedVersions", MCP_VERSION_STATELESS,
                               "capabilities", capabilities(v), "instructions",
                               v->service->instructions),
                     MCP_STATIC_TTL_MS, true);
}

enum { STATELESS = 1, SESSION = 2, BOTH = 3 };

static const struct method {
    const char *name;
    int eras;
    void (*run)(struct mcp_server *v, const struct request *r);
    bool subscribes;
} methods[] = {
    {"initialize", SESSION, .run = initialize},
    {"ping", SESSION, .run = ping},
    {"server/discover", STATELESS, .run = discover},
    {"tools/list", BOTH, .run = mcp_tools_list},
    {"tools/call", BOTH, .run = mcp_tools_call},
    {"resources/list", BOTH, .run = mcp_resources_list},
    {"resources/templates/list", BOTH, .run = mcp_resources_templates},
    {"resources/read", BOTH, .run = mcp_resources_read},
    {"resources/subscribe", SESSION, .run = mcp_resources_subscribe, .subscribes = true},
    {"resources/unsubscribe", SESSION, .run = mcp_resources_unsubscribe, .subscribes = true},
    {"subscriptions/listen", STATELESS, .run = mcp_listen, .subscribes = true},
};

static const struct method *method_find(const char *name, int era)
{
    for (size_t i = 0; i < sizeof methods / sizeof methods[0]; i++)
        if (strcmp(methods[i].name, name) == 0 && (methods[i].eras & era) != 0)
            return &methods[i];
    return NULL;
}

/* --- eras ------------------------------------------------------------------------------------- */

/* What a request that names its version in _meta has to have there. */
static bool check_meta(struct mcp_server *v, const struct request *r, const json_t *meta)
{
    const char *version = json_string_value(json_object_get(meta, MCP_META_VERSION));
    if (version == NULL)
        mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL,
                        "params._meta has no \"" MCP_META_VERSION
                        "\", and there was no `initialize`");
    else if (strcmp(version, MCP_VERSION_STATELESS) != 0)
        mcp_reply_error(
            v, r->id, MCP_UNSUPPORTED_VERSION,
            json_pack("{s:[s], s:s}", "supported", MCP_VERSION_STATELESS, "requested", version),
            "Unsupported protocol version");
    else if (!json_is_object(json_object_get(meta, META_CAPABILITIES)))
        mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL,
                        "params._meta has no \"" META_CAPABILITIES "\"");
    else
        return true;
    return false;
}

static void handle_request(struct mcp_server *v, const struct mcp_message *m, uint64_t now_ms)
{
    struct request r = {.id = m->id, .params = m->params, .now_ms = now_ms};
    const json_t *meta = json_object_get(m->params, "_meta");
    bool opens = strcmp(m->method, "initialize") == 0 || strcmp(m->method, "ping") == 0;
    r.stateless = json_object_get(meta, MCP_META_VERSION) != NULL || (v->version == NULL && !opens);
    if (r.stateless && !check_meta(v, &r, meta))
        return;
    const struct method *method = method_find(m->method, r.stateless ? STATELESS : SESSION);
    if (method == NULL || (method->subscribes && !has_subscriptions(v)))
        mcp_reply_error(v, r.id, MCP_METHOD_NOT_FOUND, NULL, "unknown method: %s", m->method);
    else if (mcp_calls_known(v, r.id) || mcp_watch_known(v, r.id))
        mcp_reply_error(v, r.id, MCP_INVALID_REQUEST, NULL,
                        "a request with this id is not answered yet");
    else
        method->run(v, &r);
}

static void handle_notification(struct mcp_server *v, const struct mcp_message *m)
{
    if (strcmp(m->method, "notifications/cancelled") != 0)
        return;
    const json_t *id = json_object_get(m->params, "requestId");
    if (id != NULL && !mcp_calls_cancel(v, id))
        mcp_watch_cancel(v, id);
}

static void handle_message(struct mcp_server *v, const struct mcp_message *m, uint64_t now_ms)
{
    if (m->kind == MCP_BROKEN)
        mcp_reply_error(v, m->id, m->code, NULL, "%s", m->fault);
    else if (m->kind == MCP_REQUEST)
        handle_request(v, m, now_ms);
    else if (m->kind == MCP_NOTIFICATION)
        handle_notification(v, m);
}

/* The replies leave together. So a call in a batch does not wait: it would hold back the others. */
static void handle_batch(struct mcp_server *v, const json_t *messages, uint64_t now_ms)
{
    ST_AUTO(st_buf_release) struct st_buf replies = {.alloc = st_alloc_libc()};
    if (json_array_size(messages) > MCP_BATCH_MAX) {
        mcp_reply_error(v, NULL, MCP_INVALID_REQUEST, NULL,
                        "a batch has %d messages at most; nothing was done", MCP_BATCH_MAX);
        return;
    }
    v->batch = &replies;
    for (size_t i = 0; i < json_array_size(messages); i++) {
        struct mcp_message m = {.root = json_array_get(messages, i)};
        mcp_message_of_root(&m);
        handle_message(v, &m, now_ms);
    }
    v->batch = NULL;
    if (replies.n > 0)
        st_buf_add_text(&replies, "]\n");
    if (replies.failed)
        mcp_reply_error(v, NULL, MCP_INTERNAL_ERROR, NULL, "out of memory");
    else if (replies.n > 0)
        v->send(v->arg, replies.p, replies.n);
}

void mcp_server_line(struct mcp_server *v, const char *line, size_t n, uint64_t now_ms)
{
    struct mcp_message m;
    if (line == NULL) {
        mcp_reply_error(v, NULL, MCP_INVALID_REQUEST, NULL,
                        "the message is longer than %zu bytes and was not read",
                        MCP_MESSAGE_SIZE_MAX);
        return;
    }
    while (n > 0 && (line[n - 1] == '\r' || line[n - 1] == ' ' || line[n - 1] == '\t'))
        n--;
    if (n == 0)
        return;
    mcp_message_read(line, n, &m);
    if (json_array_size(m.root) > 0 && v->version != NULL &&
        strcmp(v->version, VERSION_WITH_BATCHES) == 0)
        handle_batch(v, m.root, now_ms);
    else
        handle_message(v, &m, now_ms);
    json_decref(m.root);
}

/* --- life ------------------------------------------------------------------------------------- */

struct mcp_server *mcp_server_new(const struct mcp_service *service,
                                  void (*send)(void *arg, const char *line, size_t n), void *arg)
{
    struct mcp_server *v = calloc(1, sizeof *v);
    if (v == NULL)
        return NULL;
    v->service = service;
    v->send = send;
    v->arg = arg;
    return v;
}

void mcp_server_resume(struct mcp_server *v, const char *version)
{
    v->version = version;
}

void mcp_server_tick(struct mcp_server *v, uint64_t now_ms)
{
    mcp_calls_tick(v, now_ms, false);
    mcp_watch_tick(v, now_ms);
    if (v->service->tick != NULL)
        v->service->tick(v->service->context, now_ms);
}

int mcp_server_next_ms(const struct mcp_server *v)
{
    if (v->waiting_count > 0 || v->watch_count > 0)
        return MCP_POLL_MS;
    return v->service->tick != NULL ? MCP_TICK_MS : -1;
}

void mcp_server_end(struct mcp_server *v, uint64_t now_ms)
{
    mcp_calls_tick(v, now_ms, true);
    assert(v->waiting_count == 0);
    mcp_watch_end(v);
}

void mcp_server_free(struct mcp_server *v)
{
    if (v == NULL)
        return;
    while (v->waiting_count > 0)
        (void)mcp_calls_cancel(v, v->waiting[0].id);
    v->send = NULL;
    mcp_watch_end(v);
    free(v);
}
