/*
 * hook_protocol.c - reads a hook's input and spells its answer: in the usual form, or as the
 * client's dialect says (runner/clients/hook_dialect.h). Where the clients' names for a member cannot be
 * confused, all of them are accepted.
 */
#include "actions/output/escapes_and_times.h"
#include "base/util/text_scan.h"
#include "frontends/cli/agents/hook.h"

#include <stdlib.h>
#include <sys/param.h>

/* What a client tells a hook: the text of an edit may be in it. Bytes. */
#define HOOK_INPUT_MAX (4 * 1024 * 1024)
/* A client may keep its end open. Milliseconds between two pieces of its input. */
#define HOOK_INPUT_MS 2000
/* Of \u and its four digits. */
#define ESCAPE_SIZE ((size_t)6)

/* Of a character in a JSON string, escaped or not. 0: Jansson refuses it. */
static size_t character_size(struct st_str text)
{
    if (text.p[0] != '\\')
        return out_utf8_size((const unsigned char *)text.p, text.n);
    if (text.n < ESCAPE_SIZE || text.p[1] != 'u')
        return MIN(text.n, 2);

    /* An emoji takes two escapes. */
    for (size_t size = ESCAPE_SIZE; size <= MIN(text.n, 2 * ESCAPE_SIZE); size += ESCAPE_SIZE) {
        char quoted[2 * ESCAPE_SIZE + 3];
        (void)snprintf(quoted, sizeof quoted, "\"%.*s\"", (int)size, text.p);
        json_auto_t *character = json_loads(quoted, JSON_DECODE_ANY, NULL);
        if (character != NULL)
            return size;
    }
    return 0;
}

/* Other languages write JSON that Jansson refuses: half of an emoji, a NUL, bytes that are no UTF-8, or a
 * huge integer. Such a character becomes U+FFFD, and the integers of such a text become floats. */
static json_t *load_leniently(struct st_str text)
{
    json_error_t error;
    json_t *value = json_loadb(text.p, text.n, 0, &error);
    if (value != NULL || text.n == 0)
        return value;

    ST_AUTO(st_buf_release) struct st_buf repaired = st_buf_new();
    while (text.n > 0) {
        size_t size = character_size(text);
        size_t refused_size = text.p[0] == '\\' ? ESCAPE_SIZE : 1;
        struct st_str character = st_take_front(&text, size > 0 ? size : refused_size);
        st_buf_add_str(&repaired, size > 0 ? character : ST_STR("\\ufffd"));
    }

    value = json_loadb(repaired.p, repaired.n, 0, &error);
    if (value == NULL && json_error_code(&error) == json_error_numeric_overflow)
        value = json_loadb(repaired.p, repaired.n, JSON_DECODE_INT_AS_REAL, NULL);
    return value;
}

/* A listed tool is refused even if its input cannot be parsed. Clients name the tool before its
 * arguments, so the first name counts. NULL: there is none. */
static const char *tool_name_in(struct hook *h, const char *text)
{
    const char *key = h->dialect->tool_key != NULL ? h->dialect->tool_key : "tool_name";
    const char *label = cli_format(h->c, "\"%s\"", key);
    const char *name = strstr(text, label);
    if (name == NULL)
        return NULL;

    name += strlen(label);
    name += strspn(name, " \t\r\n:");
    if (*name != '"')
        return NULL;
    return cli_format(h->c, "%.*s", (int)strcspn(name + 1, "\""), name + 1);
}

/* One object; its end is enough, as not every client closes its end. NULL: there is none. */
static json_t *read_input(struct hook *h)
{
    char *text = malloc(HOOK_INPUT_MAX + 1);
    json_t *o = NULL;
    size_t n = 0;
    ssize_t got = text != NULL && !st_is_terminal(stdin);
    while (o == NULL && got > 0 && n < HOOK_INPUT_MAX &&
           st_fd_wait(fileno(stdin), HOOK_INPUT_MS) > 0) {
        got = st_input_read(text + n, HOOK_INPUT_MAX - n);
        n += got > 0 ? (size_t)got : 0;
        size_t end = n;
        while (end > 0 && strchr(" \t\r\n", text[end - 1]) != NULL)
            end--;
        if (end > 0 && text[end - 1] == '}')
            o = load_leniently((struct st_str){text, end});
    }

    if (o == NULL && n > 0) {
        text[n] = '\0';
        h->tool_name = tool_name_in(h, text);
    }
    free(text);
    return o;
}

json_t *hook_member(const struct hook *h, const char *key, const char *usual)
{
    return json_object_get(h->input, key != NULL ? key : usual);
}

const char *hook_text(const json_t *object, const char *names)
{
    for (struct st_str rest = st_str_of(names); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, ' ');
        const json_t *value = json_object_getn(object, name.p, name.n);
        if (json_string_length(value) > 0)
            return json_string_value(value);
    }
    return NULL;
}

void hook_read(struct hook *h)
{
    h->dialect = hook_dialect_of(h->client);
    h->input = read_input(h);
    if (h->input != NULL)
        h->tool_name = hook_text(h->input, "tool_name toolName");
    if (h->tool_name == NULL && h->dialect->tool_key != NULL)
        h->tool_name = hook_text(h->input, h->dialect->tool_key);

    json_t *given = hook_member(h, h->dialect->arguments_key, "tool_input");
    h->arguments = load_leniently(st_str_of(json_string_value(given)));
    if (h->arguments == NULL)
        h->arguments = json_incref(given);
    /* A tool that has failed has neither read nor edited. */
    if (h->tool == TOOL_OTHER && hook_text(h->input, "error") == NULL)
        h->tool = hook_tool_kind(h->tool_name);
    h->call = hook_text(h->input, "tool_use_id tool_name toolName");
    h->c->session = (strata_session){
        .size = sizeof h->c->session,
        .client = h->client,
        .id = hook_text(h->input, "session_id parentAgentId sessionId"),
        .sub = hook_text(h->input, "agent_id agentId"),
        .current = true,
    };
}

static void visit_path(struct hook *h, struct st_str path,
                       void (*visit)(struct hook *h, const char *file))
{
    const char *cwd = hook_text(h->input, "cwd");
    bool relative = cwd != NULL && path.p[0] != '/';
    visit(h, cli_format(h->c, "%s%s%.*s", relative ? cwd : "", relative ? "/" : "", (int)path.n,
                        path.p));
}

/* Such a patch replaces a file that exists, whatever that has. So it is a write of the whole text. */
static void visit_added_file(struct hook *h, struct st_str path, struct st_str lines,
                             void (*visit)(struct hook *h, const char *file))
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    while (st_take_text(&lines, "+"))
        st_buf_add_line(&text, st_take_until(&lines, '\n'));

    h->added_text = st_str_of(st_buf_text(&text));
    visit_path(h, path, visit);
    h->added_text = (struct st_str){0};
}

void hook_each_file(struct hook *h, void (*visit)(struct hook *h, const char *file))
{
    const char *file = hook_text(h->arguments, "file_path notebook_path filePath path");
    const char *patch = json_is_string(h->arguments)
                            ? json_string_value(h->arguments)
                            : hook_text(h->arguments, "command patchText input");
    if (file != NULL)
        visit_path(h, st_str_of(file), visit);
    for (struct st_str rest = st_str_of(patch); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (st_take_text(&line, "*** Add File: "))
            visit_added_file(h, st_take_until(&line, '\r'), rest, visit);
        else if (st_take_text(&line, "*** Update File: ") ||
                 st_take_text(&line, "*** Delete File: ") || st_take_text(&line, "*** Move to: "))
            visit_path(h, st_take_until(&line, '\r'), visit);
    }
}

static json_t *answer_of(const struct hook *h, const char *event, const char *text)
{
    const char *context = text[0] != '\0' ? text : NULL,
               *named = hook_text(h->input, "hook_event_name");
    json_t *arguments = h->rewritten ? h->arguments : NULL;
    if (h->verdict == HOOK_CONTINUES)
        return json_pack("{s:s,s:s}", "decision", "block", "reason", text);
    if (h->verdict == HOOK_REFUSES)
        return json_pack("{s:s,s:s}", "permissionDecision", "deny", "permissionDecisionReason",
                         text);
    if (h->dialect->make_answer != NULL)
        return h->dialect->make_answer(context, arguments);
    /* No permissionDecision: "allow" would skip the person's approval. */
    return json_pack("{s:{s:s,s:s*,s:O*},s:O*}", "hookSpecificOutput", "hookEventName",
                     named != NULL ? named : event, "additionalContext", context, "updatedInput",
                     arguments, "memory", h->memory);
}

int hook_answer(struct hook *h, const char *event, const char *text)
{
    text += strspn(text, "\n");
    if (h->verdict == HOOK_WAKES ||
        (h->verdict == HOOK_REFUSES && !h->dialect->is_refused_by_answer)) {
        (void)fputs(text, stderr);
        return HOOK_INTERRUPTS;
    }
    if (h->verdict == HOOK_STARTS && h->dialect->starts_with_plain_text && h->parent == NULL)
        (void)fputs(text, stdout); /* scripts rely on plain text here */
    else if (text[0] != '\0' || h->rewritten)
        (void)cli_json_line(h->c, answer_of(h, event, text));
    return 0;
}
