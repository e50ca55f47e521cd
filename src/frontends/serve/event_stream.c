/* event_stream.c - /events: server-sent events. docs/reference/page.md describes them. */
#include "base/os/this_process.h"
#include "frontends/serve/serve.h"

#include <stdlib.h>

struct event_stream {
    struct serve *server;
    uint32_t changes, writes; /* reported so far */
    json_t *cursor;           /* in the timeline; NULL: the reader wants no entries */
    struct st_buf text;
    size_t sent;
};

void serve_wake_streams(struct serve *server, bool written)
{
    const struct st_env *env = st_env_posix();
    server->writes += written;
    __atomic_add_fetch(&server->changes, 1, __ATOMIC_RELEASE);
    env->futex_wake_all(env->ctx, &server->changes);
}

static uint32_t changes_now(const struct serve *server)
{
    return __atomic_load_n(&server->changes, __ATOMIC_ACQUIRE);
}

static void add_event(struct event_stream *e, const char *name, const json_t *data)
{
    st_buf_printf(&e->text, "event: %s\ndata: ", name);
    serve_add_json(&e->text, data);
    st_buf_add_text(&e->text, "\n\n");
}

/* Adds the entries after a cursor, and moves on. `after` NULL: only finds the timeline's end. */
static bool add_entries(struct event_stream *e, const char *after)
{
    json_auto_t *page = serve_read(
        e->server,
        after != NULL ? json_pack("[s,s,s,s+]", "log", "--all", "--limit=0", "--since=", after)
                      : json_pack("[s,s,s]", "log", "--all", "--limit=1"),
        SERVE_READS);
    const json_t *entries = after != NULL ? json_object_get(page, "entries") : NULL;
    if (!json_is_string(json_object_get(page, "next")))
        return false;
    for (size_t i = 0; i < json_array_size(entries); i++)
        add_event(e, "entry", json_array_get(entries, i));
    json_decref(e->cursor);
    e->cursor = json_incref(json_object_get(page, "next"));
    st_buf_printf(&e->text, "id: %s\n", json_string_value(e->cursor));
    return true;
}

static void add_change(struct event_stream *e)
{
    uint32_t writes = e->server->writes;
    st_buf_printf(&e->text, "event: change\ndata: {\"written\":%s}\n\n",
                  writes != e->writes ? "true" : "false");
    e->writes = writes;
}

static void await_events(struct event_stream *e)
{
    const struct st_env *env = st_env_posix();
    while (changes_now(e->server) == e->changes)
        env->futex_wait(env->ctx, &e->server->changes, e->changes, SERVE_TICK_MS * ST_NS_PER_MS);
    e->changes = changes_now(e->server);
    st_buf_reset(&e->text);
    e->sent = 0;
    if (e->cursor != NULL) /* after a failure, the next change brings the same entries */
        (void)add_entries(e, json_string_value(e->cursor));
    add_change(e);
}

static ssize_t stream_read(void *arg, uint64_t position, char *out, size_t room)
{
    struct event_stream *e = arg;
    (void)position;
    if (e->sent == e->text.n)
        await_events(e);
    if (e->text.failed)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    size_t size = e->text.n - e->sent < room ? e->text.n - e->sent : room;
    memcpy(out, e->text.p + e->sent, size);
    e->sent += size;
    return (ssize_t)size;
}

static void stream_free(void *arg)
{
    struct event_stream *e = arg;
    e->server->streams--;
    json_decref(e->cursor);
    st_buf_release(&e->text);
    free(e);
}

/* Returns why the stream cannot begin, or NULL. */
static const char *stream_begin(struct event_stream *e, const struct serve_request *r)
{
    const char *entries = serve_parameter(r, "entries");
    if (++e->server->streams > SERVE_STREAMS_MAX)
        return "too many streams are open";
    json_auto_t *hello =
        json_pack("{s:s,s:s,s:s,s:o?,s:o*}", "version", strata_version(), "page",
                  serve_files_checksum, "person", e->server->person, "tree",
                  json_string(e->server->tree), "login", json_string(st_user_name()));
    add_event(e, "hello", hello);
    if ((entries == NULL || strcmp(entries, "no") != 0) &&
        !add_entries(e, serve_header(r, "Last-Event-ID")))
        return "cannot read the timeline, or Last-Event-ID is not a position in it";
    add_change(e);
    return NULL;
}

enum MHD_Result serve_events(const struct serve_request *r)
{
    struct event_stream *e = malloc(sizeof *e);
    if (e == NULL)
        return MHD_NO;
    *e = (struct event_stream){.server = r->server,
                               .changes = changes_now(r->server),
                               .writes = r->server->writes,
                               .text = st_buf_new()};
    const char *refusal = stream_begin(e, r);
    struct MHD_Response *response = NULL;
    if (refusal == NULL)
        response =
            MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, 4096, stream_read, e, stream_free);
    if (response == NULL)
        stream_free(e);
    if (refusal != NULL)
        return serve_refuse(r, MHD_HTTP_SERVICE_UNAVAILABLE, STRATA_UNAVAILABLE, refusal);
    return serve_send(r, MHD_HTTP_OK, "text/event-stream", response);
}
