/* http_replies.c - reading a request's fields, and the headers and errors of every reply. */
#include "frontends/serve/serve.h"

#include "actions/output/json.h"

static const char *const safety_headers[][2] = {
    {"Content-Security-Policy",
     "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; "
     "form-action 'none'; base-uri 'none'; frame-ancestors 'none'; "
     "require-trusted-types-for 'script'"},
    {"X-Content-Type-Options", "nosniff"},
    {"Referrer-Policy", "same-origin"},
    {"Cross-Origin-Resource-Policy", "same-origin"},
    {"Cross-Origin-Opener-Policy", "same-origin"},
    {"Cache-Control", "no-store"},
};

const char *serve_header(const struct serve_request *r, const char *name)
{
    return MHD_lookup_connection_value(r->connection, MHD_HEADER_KIND, name);
}

const char *serve_parameter(const struct serve_request *r, const char *name)
{
    return MHD_lookup_connection_value(r->connection, MHD_GET_ARGUMENT_KIND, name);
}

enum MHD_Result serve_send(const struct serve_request *r, unsigned status, const char *type,
                           struct MHD_Response *response)
{
    if (response == NULL)
        return MHD_NO;
    enum MHD_Result sent = MHD_add_response_header(response, "Content-Type", type);
    if (sent == MHD_YES)
        sent = MHD_add_response_header(response, "Strata-Key-Name", r->server->key_name);
    for (size_t i = 0; sent == MHD_YES && i < sizeof safety_headers / sizeof safety_headers[0]; i++)
        sent = MHD_add_response_header(response, safety_headers[i][0], safety_headers[i][1]);
    if (sent == MHD_YES)
        sent = MHD_queue_response(r->connection, status, response);
    MHD_destroy_response(response);
    return sent;
}

enum MHD_Result serve_reply(const struct serve_request *r, unsigned status, const char *type,
                            struct st_str body)
{
    return serve_send(
        r, status, type,
        MHD_create_response_from_buffer(body.n, (void *)body.p, MHD_RESPMEM_MUST_COPY));
}

enum MHD_Result serve_reply_json(const struct serve_request *r, unsigned status,
                                 const struct st_buf *body)
{
    return body->failed ? MHD_NO : serve_reply(r, status, "application/json", st_buf_str(body));
}

void serve_add_json(struct st_buf *out, const json_t *value)
{
    if (json_dump_callback(value, out_json_dump_piece, out, JSON_COMPACT) != 0)
        out->failed = true;
}

void serve_add_error(struct st_buf *out, int code, const char *message)
{
    json_auto_t *error = json_pack("{s:i,s:{s:s,s:s,s:s}}", "schema_version", 1, "error", "code",
                                   strata_code_name(code), "message", message, "hint", "");
    serve_add_json(out, error);
}

enum MHD_Result serve_refuse(const struct serve_request *r, unsigned status, int code,
                             const char *message)
{
    ST_AUTO(st_buf_release) struct st_buf body = st_buf_new();
    serve_add_error(&body, code, message);
    return serve_reply_json(r, status, &body);
}
