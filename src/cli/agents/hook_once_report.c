/*
 * hook_once_report.c - after a call of a listed tool: ends its operation.
 *
 * Two processes begin and end it, and the agent's task may change in between. So a note
 * <state>/tool-calls/SESSION/CALL, named by hashes, has the key and the token. A lost note costs no
 * safety: the operation is in doubt when its term is over.
 */
#include "cli/agents/tool_keys.h"

#include "output/evidence.h"
#include "store/system/env.h"

#include <inttypes.h>
#include <stdlib.h>

#define NOTE_SIZE_MAX 16384
/* Of a tool's answer or error, as the ledger keeps it. Bytes. */
#define ANSWER_KEPT_MAX 16384
/* In a longer transcript, no denial is looked for. Bytes. */
#define TRANSCRIPT_SIZE_MAX (256 * 1024 * 1024)
/* From the start of the hook. Claude Code writes its transcript in batches. */
#define TRANSCRIPT_WAIT_MS 500

/* --- notes ------------------------------------------------------------------------------------ */

static const char *in_folder(struct cli *c, const char *folder, const char *subject)
{
    return cli_format(c, "%s/%016" PRIx64, folder, st_checksum(subject, strlen(subject)));
}

static const char *notes_folder(struct hook *h)
{
    struct cli *c = h->c;
    const char *id = c->session.id != NULL ? c->session.id : "";
    const char *sub = c->session.sub != NULL ? c->session.sub : "";
    return in_folder(c, cli_format(c, "%s/tool-calls", strata_state_dir(c->s)),
                     cli_format(c, "%s %s %s", h->client, id, sub));
}

/* Gemini and Copilot give a call no id. */
static const char *note_path(struct hook *h, const char *folder)
{
    const char *call = hook_text(h->input, "tool_use_id");
    if (call == NULL)
        call = cli_format(h->c, "%s %s", h->tool_name, tool_arguments_text(h));
    return in_folder(h->c, folder, call);
}

bool hook_once_remember(struct hook *h, const char *key, uint64_t token)
{
    const char *path = note_path(h, notes_folder(h));
    json_auto_t *note = json_pack("{s:s,s:I,s:s*,s:s*}", "key", key, "token", (json_int_t)token,
                                  "call", hook_text(h->input, "tool_use_id"), "transcript",
                                  hook_text(h->input, "transcript_path"));
    char *text = json_dumps(note, JSON_COMPACT);
    bool written = text != NULL && st_directory_make_above(path, 0777) &&
                   st_file_write(path, ST_FILE_OVERWRITE, st_str_of(text));
    free(text);
    return written;
}

/* NULL: there is none. */
static json_t *note_read(const char *path)
{
    char *text = st_file_read(path, NOTE_SIZE_MAX, NULL);
    json_t *note = json_loads(text, 0, NULL);
    free(text);
    return note;
}

static uint64_t token_of(const json_t *note)
{
    return (uint64_t)json_integer_value(json_object_get(note, "token"));
}

/* --- what the client says --------------------------------------------------------------------- */

enum transcript_says { SAYS_NOTHING, SAYS_DENIED, SAYS_ENDED };

static enum transcript_says line_says(const char *line, const char *call)
{
    json_auto_t *entry = json_loads(line, 0, NULL);
    const json_t *content = json_object_get(json_object_get(entry, "message"), "content");
    bool is_result = json_array_size(content) == 1 &&
                     strcmp(out_json_get(json_array_get(content, 0), "tool_use_id"), call) == 0;
    if (!is_result)
        return SAYS_NOTHING;

    /* The text of the result cannot tell a denial from an interruption of the running call. */
    const char *decision = out_json_get(json_object_get(entry, "permissionDecision"), "decision");
    return strcmp(decision, "reject") == 0 ? SAYS_DENIED : SAYS_ENDED;
}

static enum transcript_says transcript_says(const char *path, const char *call)
{
    char *text = st_file_read(path, TRANSCRIPT_SIZE_MAX, NULL);
    enum transcript_says says = SAYS_NOTHING;
    for (char *rest = text; says == SAYS_NOTHING && rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        if (strstr(line, call) != NULL)
            says = line_says(line, call);
    }
    free(text);
    return says;
}

/* Claude Code runs no hook after it has denied a call, but its transcript tells, a little later. */
static bool transcript_denies(const struct hook *h, const json_t *note)
{
    const char *call = hook_text(note, "call");
    const char *path = hook_text(note, "transcript");
    if (!hook_is(h, "claude") || call == NULL || path == NULL)
        return false;

    enum transcript_says says = transcript_says(path, call);
    while (says == SAYS_NOTHING && st_clock_ms(ST_CLOCK_AWAKE) - h->began_ms < TRANSCRIPT_WAIT_MS) {
        st_sleep_ms(TRANSCRIPT_WAIT_MS / 5);
        says = transcript_says(path, call);
    }
    return says == SAYS_DENIED;
}

static const json_t *response_of(const struct hook *h)
{
    return json_object_get(h->input, hook_is(h, "copilot") ? "toolResult" : "tool_response");
}

static bool was_denied(const struct hook *h)
{
    if (hook_is(h, "copilot"))
        return strcmp(out_json_get(response_of(h), "resultType"), "denied") == 0;
    return json_is_true(json_object_get(h->input, "denied"));
}

static bool is_set(const json_t *object, const char *name)
{
    const json_t *value = json_object_get(object, name);
    return value != NULL && !json_is_null(value) && !json_is_false(value);
}

static bool has_failed(const struct hook *h)
{
    const json_t *response = response_of(h);
    const char *type = hook_is(h, "copilot") ? hook_text(response, "resultType") : NULL;
    return is_set(h->input, "error") || is_set(response, "error") || is_set(response, "isError") ||
           is_set(response, "interrupted") || (type != NULL && strcmp(type, "success") != 0);
}

/* The clients wrap a tool's text in several ways. Anything else is kept as JSON. */
static const char *answer_text(struct cli *c, const json_t *answer)
{
    static const char *const wrappers[] = {"content", "llmContent", "textResultForLlm", "text"};
    if (answer == NULL)
        return "";
    if (json_is_string(answer))
        return json_string_value(answer);
    if (json_array_size(answer) == 1)
        return answer_text(c, json_array_get(answer, 0));

    for (size_t i = 0; i < sizeof wrappers / sizeof *wrappers; i++)
        if (is_set(answer, wrappers[i]))
            return answer_text(c, json_object_get(answer, wrappers[i]));

    char *dumped = json_dumps(answer, JSON_COMPACT | JSON_ENCODE_ANY);
    const char *text = cli_format(c, "%s", dumped != NULL ? dumped : "");
    free(dumped);
    return text;
}

/* Cuts between two characters. */
static struct st_str kept_part(const char *text)
{
    size_t size = strnlen(text, ANSWER_KEPT_MAX);
    while (size > 0 && (text[size] & 0xC0) == 0x80)
        size--;
    return (struct st_str){text, size};
}

/* --- ending operations ------------------------------------------------------------------------ */

/* If the operation is in doubt already, the ledger keeps it so. */
static void end_as_denied(struct hook *h, const json_t *note)
{
    (void)strata_op_refuse(h->c->s, out_json_get(note, "key"), token_of(note),
                           TOOL_CALL_NOT_MADE ": the client denied it", -1);
}

/* A service may have acted before it failed. The person who settles the doubt reads `why`. */
static void end_in_doubt(struct hook *h, const json_t *note, const char *why)
{
    const char *key = out_json_get(note, "key");
    if (strata_op_abandon(h->c->s, key, token_of(note), -1) != STRATA_OK)
        return;

    struct st_str kept = kept_part(why);
    strata_output_writer *output = strata_output_begin(h->c->s, STRATA_OUTPUT_OPERATION, key);
    strata_output_add(output, kept.p, kept.n);
    strata_output_end(output, false);
}

void hook_once_report(struct hook *h)
{
    struct cli *c = h->c;
    const char *folder = notes_folder(h);
    if (h->tool_name == NULL || !st_exists(folder))
        return;

    const char *path = note_path(h, folder);
    json_auto_t *note = note_read(path);
    if (note == NULL)
        return;

    const json_t *error = is_set(h->input, "error") ? json_object_get(h->input, "error") : NULL;
    const char *answer = answer_text(c, error != NULL ? error : response_of(h));
    if (was_denied(h)) {
        end_as_denied(h, note);
    } else if (has_failed(h)) {
        end_in_doubt(h, note, answer);
        (void)fputs("Strata: this tool must not run twice, and the call may have had its effect "
                    "despite the error. A person has been asked. Do not call it again, and do not "
                    "use another way. Go on with the rest of your work.\n",
                    h->say);
    } else {
        struct st_str kept = kept_part(answer);
        (void)strata_op_report(c->s, out_json_get(note, "key"), token_of(note), kept.p, kept.n, -1);
    }
    (void)st_file_remove(path);
}

struct open_calls {
    struct hook *h;
    const char *folder;
    bool are_over; /* no report can follow */
};

static int close_call(void *arg, const char *name)
{
    struct open_calls *calls = arg;
    struct hook *h = calls->h;
    const char *path = cli_format(h->c, "%s/%s", calls->folder, name);
    json_auto_t *note = note_read(path);

    if (transcript_denies(h, note))
        end_as_denied(h, note);
    else if (!calls->are_over)
        return 0;
    else if (note != NULL)
        end_in_doubt(h, note, "The client did not report the end of this call.");

    (void)st_file_remove(path);
    return 0;
}

static void close_calls(struct hook *h, bool are_over)
{
    const struct st_env *env = st_env_posix();
    struct open_calls calls = {.h = h, .folder = notes_folder(h), .are_over = are_over};
    (void)env->list(env->ctx, calls.folder, close_call, &calls);
    if (are_over)
        st_directory_remove(calls.folder);
}

void hook_once_close_denied(struct hook *h)
{
    close_calls(h, false);
}

void hook_once_close_all(struct hook *h)
{
    close_calls(h, true);
}

/* A wrong guess costs no safety: a late report still ends the doubt. */
bool hook_once_caller_is_gone(struct hook *h, const strata_operation *o)
{
    if (o->state != STRATA_OP_EXECUTING || o->holder[0] == '\0')
        return false;

    return strata_agent_presence(h->c->s, o->holder).state == STRATA_PRESENCE_ENDED;
}
