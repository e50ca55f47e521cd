/*
 * agents_mcp.c - POST /mcp: the transport "Streamable HTTP" of the Model Context Protocol.
 *
 * Each request gets one answer in JSON; the server opens no stream. A session of the revisions before
 * 2026-07-28 is only a random name, which its agent has unless it gives another. Later revisions
 * have no session. All callers without a name are then one agent. So a client that also speaks an
 * earlier revision is made to open a session, and the tools offer a name to each of the others.
 */
#include "frontends/serve/agents/agents_internal.h"

#include "base/pure/base64.h"
#include "frontends/mcp/jsonrpc.h"
#include "frontends/mcp/remote_session.h"
#include "frontends/mcp/server.h"

#include <inttypes.h>

#define SESSION_HEADER "Mcp-Session-Id"
#define VERSION_HEADER "MCP-Protocol-Version"
/* A client of this revision sends no header with its version. */
#define VERSION_WITHOUT_HEADER "2025-03-26"
#define META_CLIENT            "io.modelcontextprotocol/clientInfo"
#define RANDOM_NAME_SIZE       sizeof "mcp-3f9a2c0b41d7"

struct mcp_post {
    struct agents_request *request;
    struct mcp_message message;
    bool is_stateless;
    const char *version;
    char spare_name[RANDOM_NAME_SIZE]; /* "": the caller has a name */

    uint64_t waited_ms;
    uint64_t left_ms; /* of its wait; 0: `answer` is final */
    struct agents_answer answer;
};

/* Returns false. */
static bool refuse(struct mcp_post *post, int code, const char *message)
{
    json_auto_t *reply = json_pack("{s:s,s:O?,s:{s:i,s:s}}", "jsonrpc", "2.0", "id",
                                   post->message.id, "error", "code", code, "message", message);
    agents_answer_json(&post->answer, MHD_HTTP_BAD_REQUEST, reply);
    return false;
}

/* --- headers ---------------------------------------------------------------------------------- */

static bool is_method(const struct mcp_post *post, const char *method)
{
    return post->message.method != NULL && strcmp(post->message.method, method) == 0;
}

/* A value that does not fit a header travels as "=?base64?...?=". */
static bool header_says(const struct mcp_post *post, const char *name, const char *expected)
{
    struct st_str value = st_text_trim(st_str_of(agents_header(post->request, name)), " \t");
    if (st_str_equal(value, st_str_of(expected)))
        return true;

    ST_AUTO(st_buf_release) struct st_buf encoded = st_buf_new();
    st_buf_add_text(&encoded, "=?base64?");
    st_buf_add_base64(&encoded, st_str_of(expected));
    st_buf_add_text(&encoded, "?=");
    return st_str_equal(value, st_buf_str(&encoded));
}

/* Proxies decide by these headers. So since 2026-07-28, they must repeat what the body says. */
static bool check_stateless_headers(struct mcp_post *post, const char *version)
{
    const struct mcp_message *m = &post->message;
    const char *subject = NULL;
    if (is_method(post, "tools/call"))
        subject = json_string_value(json_object_get(m->params, "name"));
    if (is_method(post, "resources/read"))
        subject = json_string_value(json_object_get(m->params, "uri"));

    if (version != NULL && !header_says(post, VERSION_HEADER, version))
        return refuse(post, MCP_HEADER_MISMATCH, VERSION_HEADER " differs from the body");
    if (m->kind == MCP_REQUEST && !header_says(post, "Mcp-Method", m->method))
        return refuse(post, MCP_HEADER_MISMATCH, "Mcp-Method differs from the body");
    if (subject != NULL && !header_says(post, "Mcp-Name", subject))
        return refuse(post, MCP_HEADER_MISMATCH, "Mcp-Name differs from the body");
    return true;
}

static bool find_version(struct mcp_post *post)
{
    const json_t *meta = json_object_get(post->message.params, "_meta");
    const char *in_body = json_string_value(json_object_get(meta, MCP_META_VERSION));
    const char *in_header = agents_header(post->request, VERSION_HEADER);
    post->is_stateless =
        in_body != NULL || (in_header != NULL && strcmp(in_header, MCP_VERSION_STATELESS) == 0);
    if (post->is_stateless)
        return check_stateless_headers(post, in_body);
    if (is_method(post, "initialize"))
        return true;

    post->version = mcp_session_version(in_header != NULL ? in_header : VERSION_WITHOUT_HEADER);
    return post->version != NULL ||
           refuse(post, MCP_INVALID_REQUEST, VERSION_HEADER " names an unknown revision");
}

/* --- the agent -------------------------------------------------------------------------------- */

/* Without randomness, `name` stays as it is. */
static void make_name(char *name, size_t size)
{
    const struct st_env *env = st_env_posix();
    uint64_t random;
    if (env->random(env->ctx, &random, sizeof random) == 0)
        (void)snprintf(name, size, "mcp-%012" PRIx64, random >> 16);
}

/* The argument `agent` comes first, then the header Strata-Agent, then the session. */
static bool find_agent(struct mcp_post *post)
{
    struct agents_request *r = post->request;
    const json_t *arguments = json_object_get(post->message.params, "arguments");
    const json_t *argument = json_object_get(arguments, "agent");

    char number[32];
    const char *name = json_string_length(argument) > 0 ? json_string_value(argument) : NULL;
    if (json_is_integer(argument)) {
        (void)snprintf(number, sizeof number, "%" JSON_INTEGER_FORMAT,
                       json_integer_value(argument));
        name = number;
    }

    /* A client that fills the header from a variable sends it empty if that is not set. */
    bool has_header = st_str_of(agents_header(r, "Strata-Agent")).n > 0;
    if (name == NULL && !has_header)
        name = agents_header(r, SESSION_HEADER);
    if (name == NULL && !has_header)
        make_name(post->spare_name, sizeof post->spare_name);

    return name == NULL || agents_name_under(r->secret.name, name, r->agent) ||
           refuse(
               post, MCP_INVALID_PARAMS,
               "the agent's name is too long, or has more than letters, digits, `.`, `_` and `-`");
}

/* Nothing in Claude Code's stateless requests tells its sessions apart: it returns no cookie, and uses
 * several connections. But if its first probe fails, it sends `initialize`. Other clients may give up. */
static bool accept_probe(struct mcp_post *post)
{
    const json_t *meta = json_object_get(post->message.params, "_meta");
    const json_t *client = json_object_get(meta, META_CLIENT);
    const char *client_name = json_string_value(json_object_get(client, "name"));

    bool can_open_session = st_str_equal(st_str_of(client_name), ST_STR("claude-code"));
    bool is_nameless = post->spare_name[0] != '\0';
    if (!is_method(post, "server/discover") || !is_nameless || !can_open_session)
        return true;

    return refuse(post, MCP_METHOD_NOT_FOUND,
                  "without the header Strata-Agent, open a session with `initialize`");
}

/* --- the answer ------------------------------------------------------------------------------- */

/* Since 2026-07-28, the status of HTTP also shows an error of the protocol. */
static unsigned status_of(const struct mcp_post *post, struct st_str reply)
{
    if (reply.n == 0)
        return MHD_HTTP_ACCEPTED;
    if (!post->is_stateless)
        return MHD_HTTP_OK;

    json_auto_t *root = json_loadb(reply.p, reply.n, JSON_ALLOW_NUL, NULL);
    switch (json_integer_value(json_object_get(json_object_get(root, "error"), "code"))) {
    case 0:
        return MHD_HTTP_OK;
    case MCP_METHOD_NOT_FOUND:
        return MHD_HTTP_NOT_FOUND;
    case MCP_INTERNAL_ERROR:
        return MHD_HTTP_INTERNAL_SERVER_ERROR;
    default:
        return MHD_HTTP_BAD_REQUEST;
    }
}

/* Beyond the secret's limit of waiting calls, the tool answers at once that no task is ready. */
static bool begin_wait(void *arg, const struct action_awaited *awaited)
{
    struct mcp_post *post = arg;
    ST_AUTO(agents_answer_release) struct agents_answer unused = agents_answer_new();
    if (!agents_wait_begin(post->request, awaited, &unused))
        return false;

    post->left_ms = awaited->left_ms;
    return true;
}

static void try_message(void *arg, strata *s)
{
    struct mcp_post *post = arg;
    struct mcp_remote remote = {
        .caller = agents_caller(post->request),
        .s = s,
        .version = post->version,
        .spare_name = post->spare_name[0] != '\0' ? post->spare_name : NULL,
        .begin_wait = begin_wait,
        .arg = post,
    };
    remote.caller.waited_ms = post->waited_ms;

    post->left_ms = 0;
    mcp_remote_answer(&remote, st_buf_str(&post->request->body), &post->answer.body);
    post->answer.status = status_of(post, st_buf_str(&post->answer.body));
}

/* False: the caller is gone. */
static bool try_until_final(struct mcp_post *post)
{
    uint64_t start_ms = st_clock_ms(ST_CLOCK_BOOT);
    while (agents_work(post->request, try_message, post, &post->answer) && post->left_ms > 0) {
        enum agents_waking waking = agents_await(post->request, post->left_ms);
        if (waking == AGENTS_CALLER_GONE)
            return false;

        bool is_last = waking == AGENTS_TRY_LAST;
        post->waited_ms = is_last ? UINT64_MAX : st_clock_ms(ST_CLOCK_BOOT) - start_ms;
    }
    return true;
}

/* False: post->answer has the refusal. */
static bool read_message(struct mcp_post *post)
{
    const struct agents_request *r = post->request;
    if (strcmp(r->method, "POST") != 0)
        return agents_refuse(&post->answer, MHD_HTTP_METHOD_NOT_ALLOWED, STRATA_USAGE, NULL,
                             "/mcp takes the method POST; it has no stream and keeps no session");

    mcp_message_read(r->body.n > 0 ? r->body.p : "", r->body.n, &post->message);
    if (post->message.kind == MCP_BROKEN)
        return refuse(post, post->message.code, post->message.fault);
    return find_version(post) && find_agent(post) && accept_probe(post);
}

enum MHD_Result agents_call_mcp(struct agents_request *r)
{
    struct mcp_post post = {.request = r, .answer = agents_answer_new()};
    bool has_answer = !read_message(&post) || try_until_final(&post);
    agents_wait_end(r);
    if (is_method(&post, "initialize") && post.answer.status == MHD_HTTP_OK)
        make_name(post.answer.session, sizeof post.answer.session);

    enum MHD_Result sent = has_answer ? agents_send(r, &post.answer) : MHD_NO;
    json_decref(post.message.root);
    agents_answer_release(&post.answer);
    return sent;
}
