/* notify_send.c - one event for one target: its format, and running a command. */
#include "actions/output/escapes_and_times.h"
#include "base/os/process.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/text_scan.h"
#include "engine/privacy/secret_formats.h"
#include "frontends/notify/notify.h"

#include <errno.h>
#include <stdlib.h>

/* Discord takes 2,000 characters, and the others more. A long title must leave room for the command. Bytes. */
#define LINE_SIZE  1900
#define TITLE_SIZE 1000

json_t *notify_event(const char *kind, const char *subject, json_t *title)
{
    uint64_t now_ms = out_now_ms();
    return json_pack("{s:o,s:s,s:s,s:o,s:o}", "id",
                     json_sprintf("%s:%llx", kind, (unsigned long long)now_ms), "kind", kind,
                     "subject", subject, "title", title, "since", out_json_time(now_ms));
}

/* The answers that `pending` prints name no workspace. So the command changes the directory. */
json_t *notify_command(const struct notifier *n, const char *id)
{
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    st_buf_add_text(&line, "cd ");
    out_add_shell_word(&line, n->tree);
    if (!st_is_same_file(n->state_dir, st_path_in(n->tree, ".git/strata").text) &&
        !st_is_same_file(n->state_dir, st_path_in(n->tree, ".strata").text)) {
        st_buf_add_text(&line, " && export STRATA_STATE_DIR=");
        out_add_shell_word(&line, n->state_dir);
    }
    st_buf_add_text(&line, " && strata pending");

    if (id != NULL && !st_has_secret(st_str_of(id))) {
        st_buf_add_char(&line, ' ');
        out_add_shell_word(&line, id);
    }
    return line.failed ? NULL : out_json_text(line.p, line.n);
}

/* A title may quote a task, a key or a file's name, and any of these may have a secret. */
static void mask_secrets(json_t *value) // NOLINT(misc-no-recursion): events have a fixed depth
{
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at))
        mask_secrets(json_object_iter_value(at));
    for (size_t i = 0; i < json_array_size(value); i++)
        mask_secrets(json_array_get(value, i));

    char *text = (char *)json_string_value(value);
    if (text != NULL)
        st_secrets_mask(text, strlen(text));
}

/* --- commands --------------------------------------------------------------------------------- */

void notify_output_add(struct notify_output *output, struct st_str bytes)
{
    size_t n = strlen(output->text);
    (void)snprintf(output->text + n, sizeof output->text - n, "%.*s", (int)bytes.n, bytes.p);
}

struct streams {
    struct notify_output *output, *complaint;
};

static void keep_streams(void *arg, int stream, struct st_str bytes)
{
    const struct streams *streams = arg;
    struct notify_output *kept = stream == 2 ? streams->complaint : streams->output;
    if (kept != NULL)
        notify_output_add(kept, bytes);
}

/* Not in the work tree: many programs load code from their directory, and agents can write there. */
bool notify_run(const char *const *argv, struct st_str input, struct notify_output *output,
                struct notify_error *error)
{
    struct notify_output said = {""};
    struct streams streams = {output, &said};
    const char *home = getenv("HOME");
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = argv,
                           .dir = home != NULL && st_is_directory(home) ? home : "/",
                           .input = input,
                           .take = keep_streams,
                           .arg = &streams};
    if (!st_process_start(&p)) {
        st_format_whole(error->text, sizeof error->text, "cannot start it: %s", strerror(errno));
        return false;
    }
    struct st_process_deadline deadline = {.clock = ST_CLOCK_AWAKE,
                                           .limit_ms = NOTIFY_SECONDS_MAX * 1000ULL};
    bool late = st_process_finish_by(&p, &deadline) == ST_PROCESS_LATE;
    said.text[strcspn(said.text, "\n")] = '\0';
    if (late)
        st_format_whole(error->text, sizeof error->text, "killed after %d s", NOTIFY_SECONDS_MAX);
    else
        st_format_whole(error->text, sizeof error->text, "exit code %d%s%.200s", p.status,
                        said.text[0] != '\0' ? ": " : "", said.text);
    return p.status == 0;
}

static bool run_command(const json_t *command, const char *event, struct notify_error *error)
{
    json_auto_t *line = json_sprintf("%s\n", event);
    const char **argv = calloc(json_array_size(command) + 1, sizeof *argv);
    for (size_t i = 0; argv != NULL && i < json_array_size(command); i++)
        argv[i] = json_string_value(json_array_get(command, i));
    bool sent = line != NULL && argv != NULL && argv[0] != NULL &&
                notify_run(argv, st_str_of(json_string_value(line)), NULL, error);
    free(argv);
    return sent;
}

/* --- formats: an agent's text must not become a mention or a hidden link ------------------------ */

static json_t *slack_message(const char *line)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    for (const char *p = line; *p != '\0'; p++)
        st_buf_add_text(&text, *p == '&'   ? "&amp;"
                               : *p == '<' ? "&lt;"
                               : *p == '>' ? "&gt;"
                                           : (char[]){*p, '\0'});
    return json_pack("{s:s%,s:b,s:b}", "text", text.p, text.n, "mrkdwn", false, "unfurl_links",
                     false);
}

static json_t *discord_message(char *line)
{
    for (char *p = line; (p = strchr(p, '`')) != NULL;)
        *p = '\'';
    return json_pack("{s:s++,s:{s:[]}}", "content", "`", line, "`", "allowed_mentions", "parse");
}

static json_t *json_message(const struct notifier *n, json_t *event, const char *line)
{
    json_t *message = json_pack(
        "{s:i,s:o,s:s,s:s,s:o}", "schema_version", 1, "workspace",
        out_json_text(n->tree, strlen(n->tree)), "machine", n->machine, "text", line, "page",
        n->link.port != 0 ? json_sprintf("http://127.0.0.1:%u/", n->link.port) : json_null());
    (void)json_object_update(message, event);
    return message;
}

static void make_line(const struct notifier *n, const json_t *event, char line[LINE_SIZE])
{
    const char *slash = strrchr(n->tree, '/'), *command = out_json_get(event, "command");
    const char *folder = slash != NULL ? slash + 1 : n->tree;
    struct st_str title = st_text_cut(st_str_of(out_json_get(event, "title")), TITLE_SIZE);
    char whole[2 * LINE_SIZE];
    (void)snprintf(whole, sizeof whole, "%s on %s: %.*s%s%s", folder, n->machine, (int)title.n,
                   title.p, command[0] != '\0' ? " - to answer, run: " : "", command);
    out_clean(whole, line, LINE_SIZE);
}

bool notify_send(const struct notifier *n, const json_t *target, json_t *event,
                 struct notify_error *error)
{
    const char *format = out_json_get(target, "format"), *url = out_json_get(target, "url");
    char line[LINE_SIZE];
    mask_secrets(event);
    make_line(n, event, line);
    *error = (struct notify_error){.text = "cannot prepare the event"};
    if (strcmp(format, "ntfy") == 0)
        return notify_post(url, "Content-Type: text/plain; charset=utf-8", line, error);
    json_auto_t *message = strcmp(format, "slack") == 0     ? slack_message(line)
                           : strcmp(format, "discord") == 0 ? discord_message(line)
                                                            : json_message(n, event, line);
    char *body = json_dumps(message, JSON_COMPACT);
    bool sent = body != NULL &&
                (url[0] != '\0' ? notify_post(url, "Content-Type: application/json", body, error)
                                : run_command(json_object_get(target, "command"), body, error));
    free(body);
    return sent;
}
