/* transcript.c - see transcript.h. */
#include "runner/clients/transcript.h"

#include "actions/output/escapes_and_times.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"

#include <stdlib.h>

#define STANDARD_OUTPUT 1

/* --- steps ------------------------------------------------------------------------------------ */

static struct st_str text_of(const json_t *string)
{
    return (struct st_str){json_string_value(string), json_string_length(string)};
}

/* Takes the first line that has something in it. Without one, `out` stays. */
static void summarize(struct st_str text, char out[ATTEMPT_DOING_SIZE])
{
    text = st_text_trim(text, " \t\r\n");
    if (text.n == 0)
        return;

    char line[2 * ATTEMPT_DOING_SIZE];
    struct st_str first = st_text_cut(st_take_until(&text, '\n'), sizeof line - 1);
    (void)snprintf(line, sizeof line, "%.*s", (int)first.n, first.p);
    memset(out, 0, ATTEMPT_DOING_SIZE);
    (void)out_clean(line, out, ATTEMPT_DOING_SIZE);
}

static void add_step(struct transcript *t, enum step_kind kind, struct st_str text)
{
    if (text.n == 0)
        return;

    attempt_stream_begin_step(t->steps, kind);
    attempt_stream_add(t->steps, kind, text);
    if (kind != STEP_RESULT)
        summarize(text, t->doing);
}

void transcript_tell(struct transcript *t, enum step_kind kind, const json_t *text)
{
    add_step(t, kind, text_of(text));
    for (size_t i = 0; i < json_array_size(text); i++)
        add_step(t, kind, text_of(json_object_get(json_array_get(text, i), "text")));
}

void transcript_tell_piece(struct transcript *t, const json_t *text)
{
    if (t->steps->kind == STEP_SAYS)
        attempt_stream_add(t->steps, STEP_SAYS, text_of(text));
    else
        add_step(t, STEP_SAYS, text_of(text));
}

/* Most tools have one argument that tells what they do. The others, such as a file's new text, are long. */
static const json_t *telling_argument(const json_t *arguments)
{
    static const char *const names[] = {"command", "pattern", "file_path", "filePath",
                                        "path",    "url",     "query",     "description"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (json_is_string(json_object_get(arguments, names[i])))
            return json_object_get(arguments, names[i]);
    return arguments;
}

static void add_arguments(struct st_buf *call, const json_t *arguments)
{
    const char *name;
    json_t *value;
    json_object_foreach((json_t *)arguments, name, value)
    {
        st_buf_printf(call, " %s=", name);
        if (json_is_string(value))
            st_buf_add_str(call, text_of(value));
        else if (json_is_number(value))
            st_buf_printf(call, "%.15g", json_number_value(value));
        else if (json_is_boolean(value))
            st_buf_add_text(call, json_is_true(value) ? "true" : "false");
        else
            st_buf_add_text(call, "...");
    }
}

void transcript_tell_call(struct transcript *t, const char *tool, const json_t *arguments)
{
    ST_AUTO(st_buf_release) struct st_buf call = st_buf_new();
    const json_t *argument = telling_argument(arguments);
    st_buf_printf(&call, "%s:", tool);
    if (json_is_string(argument)) {
        st_buf_add_char(&call, ' ');
        st_buf_add_str(&call, text_of(argument));
    } else {
        add_arguments(&call, argument);
    }
    add_step(t, STEP_RUNS, st_buf_str(&call));
}

/* The id becomes a word of a command that a person pastes into a shell. */
void transcript_name_conversation(struct transcript *t, const char *id)
{
    static const char harmless[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
    size_t size = strlen(id);
    bool is_word = size > 0 && id[0] != '-' && strspn(id, harmless) == size;
    if (is_word && size < sizeof t->conversation)
        memcpy(t->conversation, id, size + 1);
}

/* --- lines ------------------------------------------------------------------------------------ */

/* False: no client prints such an event. */
static bool tell_event(struct transcript *t, const json_t *event)
{
    if (t->client != NULL && t->client->tell(t, event))
        return true;

    for (size_t i = 0; clients[i] != NULL; i++) {
        if (clients[i] != t->client && clients[i]->tell != NULL && clients[i]->tell(t, event)) {
            t->client = clients[i];
            return true;
        }
    }
    return false;
}

static bool may_be_event(struct st_str line)
{
    return st_text_starts(line, "{\"") || st_text_starts(line, "[{\"");
}

static bool tell_line(struct transcript *t, struct st_str line)
{
    json_auto_t *value =
        may_be_event(line) ? json_loadb(line.p, line.n, JSON_ALLOW_NUL, NULL) : NULL;
    bool is_known = json_is_object(value) && tell_event(t, value);
    for (size_t i = 0; i < json_array_size(value); i++)
        is_known |= tell_event(t, json_array_get(value, i));
    return is_known;
}

static void add_output(struct transcript *t, struct st_str text)
{
    attempt_stream_add(t->steps, STEP_OUTPUT, text);
    summarize(text, t->last_line);

    /* A client's warnings say less than its last step. */
    if (t->client == NULL)
        memcpy(t->doing, t->last_line, sizeof t->doing);
}

static void end_line(struct transcript *t, struct transcript_line *line, bool may_have_event)
{
    struct st_str text = st_buf_str(&line->text);
    bool is_event = line->is_hidden || (may_have_event && !line->is_long && tell_line(t, text));
    if (!is_event)
        add_output(t, text);

    st_buf_reset(&line->text);
    line->is_long = line->is_hidden = false;
}

static void make_room(struct transcript *t, struct transcript_line *line)
{
    struct st_str text = st_buf_str(&line->text);
    if (!line->is_long && t->client != NULL && may_be_event(text)) {
        line->is_hidden = true;
        add_step(t, STEP_NOTE, ST_STR("a long event is left out; --raw has it"));
    }
    if (!line->is_hidden)
        add_output(t, text);

    st_buf_reset(&line->text);
    line->is_long = true;
}

void transcript_begin(struct transcript *t, struct attempt_stream *steps,
                      const struct client *client)
{
    *t = (struct transcript){.client = client,
                             .steps = steps,
                             .lines = {{.text = st_buf_new()}, {.text = st_buf_new()}}};
}

void transcript_add(struct transcript *t, int stream, struct st_str bytes)
{
    bool is_output = stream == STANDARD_OUTPUT;
    struct transcript_line *line = &t->lines[is_output ? 0 : 1];
    while (bytes.n > 0) {
        const char *end = memchr(bytes.p, '\n', bytes.n);
        size_t size = end != NULL ? (size_t)(end - bytes.p) + 1 : bytes.n;
        st_buf_add_str(&line->text, st_take_front(&bytes, size));

        if (end != NULL)
            end_line(t, line, is_output);
        else if (line->text.n >= TRANSCRIPT_LINE_SIZE_MAX)
            make_room(t, line);
    }
}

void transcript_end(struct transcript *t)
{
    for (size_t i = 0; i < sizeof t->lines / sizeof *t->lines; i++) {
        end_line(t, &t->lines[i], i == 0);
        st_buf_release(&t->lines[i].text);
    }
}
