/* run_commands.c - runs `strata page-request`, and pairs each command with its data or error. */
#include "frontends/serve/serve.h"

#include "base/os/process.h"

struct printed_streams {
    struct st_buf data, messages;
    bool too_large;
};

static void take_printed(void *arg, int stream, struct st_str bytes)
{
    struct printed_streams *p = arg;
    p->too_large = p->too_large || p->data.n + p->messages.n > SERVE_ANSWER_SIZE_MAX;
    if (!p->too_large)
        st_buf_add_str(stream == 1 ? &p->data : &p->messages, bytes);
}

static bool has_room(void *streams)
{
    return !((const struct printed_streams *)streams)->too_large;
}

static void run_request(const struct serve *server, const json_t *request,
                        struct printed_streams *out)
{
    ST_AUTO(st_buf_release) struct st_buf input = st_buf_new();
    char state[sizeof "STRATA_STATE_DIR=" + ST_PATH_SIZE];
    (void)snprintf(state, sizeof state, "STRATA_STATE_DIR=%s", server->state_dir);
    serve_add_json(&input, request);
    struct st_process child = {
        .kind = ST_PROCESS_DETACHED,
        .argv = (const char *[]){server->program, "page-request", "--json", NULL},
        .environment = {(const char *[]){state, "STRATA_DIR", "STRATA_AGENT", "STRATA_INCARNATION",
                                         NULL}},
        .dir = server->tree,
        .input = st_buf_str(&input),
        .take = take_printed,
        .arg = out,
    };
    struct st_process_deadline deadline = {
        .clock = ST_CLOCK_AWAKE, .limit_ms = SERVE_COMMAND_MS_MAX, .goes_on = has_room, .arg = out};
    if (st_process_start(&child))
        (void)st_process_finish_by(&child, &deadline);
}

/* The first line that is an error and not a note, or NULL. */
static json_t *error_among(struct st_str messages)
{
    while (messages.n > 0) {
        struct st_str line = st_take_until(&messages, '\n');
        json_t *message = json_loadb(line.p, line.n, 0, NULL);
        if (json_object_get(message, "error") != NULL)
            return message;
        json_decref(message);
    }
    return NULL;
}

static unsigned status_of(json_t *error)
{
    static const struct {
        int code;
        unsigned status;
    } statuses[] = {{STRATA_USAGE, 400},     {STRATA_INVALID, 400},   {STRATA_LIMIT, 400},
                    {STRATA_DENIED, 403},    {STRATA_NOT_FOUND, 404}, {STRATA_CONFLICT, 409},
                    {STRATA_EXISTS, 409},    {STRATA_TIMEOUT, 503},   {STRATA_UNAVAILABLE, 503},
                    {STRATA_READ_ONLY, 503}, {STRATA_NO_SPACE, 507}};
    const char *name = "";
    (void)json_unpack(error, "{s:{s:s}}", "error", "code", &name);
    for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++)
        if (strcmp(name, strata_code_name(statuses[i].code)) == 0)
            return statuses[i].status;
    return MHD_HTTP_INTERNAL_SERVER_ERROR;
}

/* Takes one command's part off a stream. The part after the last end stays: it belongs to all the
 * commands that did not run. */
static struct st_str next_part(struct st_str *stream)
{
    bool ended = stream->n > 0 && memchr(stream->p, PAGE_ANSWER_END, stream->n) != NULL;
    return ended ? st_take_until(stream, PAGE_ANSWER_END) : *stream;
}

static unsigned add_answer(struct st_str data, struct st_str messages, bool too_large, bool acts,
                           struct st_buf *out)
{
    json_auto_t *error = error_among(messages);
    if (error != NULL) {
        serve_add_json(out, error);
        return status_of(error);
    }
    if (too_large) {
        serve_add_error(out, STRATA_LIMIT, "the answer is too large; ask for less, with a limit");
        return MHD_HTTP_BAD_REQUEST;
    }
    if (data.n > 0 && data.p[data.n - 1] == '\n') {
        st_buf_add_str(out, data);
        return MHD_HTTP_OK;
    }
    serve_add_error(out, acts ? STRATA_OUTCOME_UNKNOWN : STRATA_IO,
                    "the program `strata` gave no answer; run `strata doctor` in the workspace");
    return MHD_HTTP_INTERNAL_SERVER_ERROR;
}

unsigned serve_run(const struct serve *server, json_t *commands, enum serve_purpose purpose,
                   struct st_buf *out)
{
    bool acts = purpose == SERVE_ACTS;
    struct printed_streams printed = {st_buf_new(), st_buf_new(), false};
    size_t count = json_array_size(commands);
    json_auto_t *request = json_pack(
        "{s:o,s:s*,s:s*,s:b}", "commands", commands, "person", acts ? server->person : NULL, "key",
        acts ? server->link.key : NULL, "records_edits", purpose == SERVE_READS_FOR_ACTION);
    run_request(server, request, &printed);
    struct st_str data = st_buf_str(&printed.data), messages = st_buf_str(&printed.messages);
    unsigned status = MHD_HTTP_INTERNAL_SERVER_ERROR;
    for (size_t i = 0; i < count; i++) {
        st_buf_add_text(out, i > 0 ? "," : "");
        status = add_answer(next_part(&data), next_part(&messages), printed.too_large, acts, out);
    }
    st_buf_release(&printed.data);
    st_buf_release(&printed.messages);
    return status;
}

json_t *serve_read(const struct serve *server, json_t *words, enum serve_purpose purpose)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (serve_run(server, json_pack("[o]", words), purpose, &text) != MHD_HTTP_OK)
        return NULL;
    json_auto_t *answer = json_loadb(text.p, text.n, JSON_ALLOW_NUL, NULL);
    return json_incref(json_object_get(answer, "data"));
}
