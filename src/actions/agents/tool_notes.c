/* tool_notes.c - finds the open calls of listed tools, and ends their operations; see tool_notes.h. */
#include "actions/agents/tool_notes.h"

#include "actions/agents/tool_keys.h"
#include "base/os/file_io.h"

#include <inttypes.h>
#include <stdlib.h>

#define NOTE_SIZE_MAX 16384
#define HASH_DIGITS   16

const struct param param_hook_session = {
    .name = "session", .placeholder = "SESSION", .type = PARAM_WORD, .traits = PARAM_REQUIRED};
const struct param param_hook_note = {.name = "note", .placeholder = "NOTE", .type = PARAM_WORD};
const struct param param_hook_tool = {.name = "tool", .placeholder = "TOOL", .type = PARAM_WORD};

enum { OUTCOME_DONE, OUTCOME_DENIED, OUTCOME_FAILED };
static const struct param param_tool_outcome = {.name = "outcome",
                                                .placeholder = "done|denied|failed",
                                                .type = PARAM_CHOICE,
                                                .traits = PARAM_REQUIRED};
static const struct param param_tool_answer = {
    .name = "answer", .placeholder = "ANSWER", .type = PARAM_OUTPUT};

/* --- notes ------------------------------------------------------------------------------------ */

/* A caller with a secret chooses its session's text. So its agent counts too, which it cannot choose. */
static const char *notes_folder(struct action_call *call)
{
    const char *session = action_text(call, &param_hook_session);
    if (call->caller.secret != NULL)
        session = action_format(call, "%s/%s", call->caller.agent, session);
    return action_format(call, "%s/tool-calls/%016" PRIx64, strata_state_dir(call->s),
                         st_checksum(session, strlen(session)));
}

/* NULL: `name` is no hash, and might lead out of the folder. */
static const char *note_path(struct action_call *call, const char *name)
{
    uint64_t hash;
    if (name == NULL || strlen(name) != HASH_DIGITS || !st_parse_hex64(name, &hash))
        return NULL;
    return action_format(call, "%s/%s", notes_folder(call), name);
}

bool tool_note_write(struct action_call *call, const json_t *note)
{
    const char *path = note_path(call, action_text(call, &param_hook_note));
    char *text = json_dumps(note, JSON_COMPACT);
    bool written = path != NULL && text != NULL && strlen(text) <= NOTE_SIZE_MAX &&
                   st_directory_make_above(path, 0777) &&
                   st_file_write(path, ST_FILE_OVERWRITE, st_str_of(text));
    free(text);
    return written;
}

/* NULL: there is none. */
static json_t *note_read(const char *path)
{
    char *text = path != NULL ? st_file_read(path, NOTE_SIZE_MAX, NULL) : NULL;
    json_t *note = json_loads(text, 0, NULL);
    free(text);
    return note;
}

static void each_note(struct action_call *call, int (*visit)(void *call, const char *name))
{
    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, notes_folder(call), visit, call);
}

/* --- hook look -------------------------------------------------------------------------------- */

static int list_open_call(void *arg, const char *name)
{
    struct action_call *call = arg;
    json_auto_t *note = note_read(note_path(call, name));
    if (note == NULL)
        return 0;

    json_t *entry =
        json_pack("{s:s,s:O*,s:O*}", "note", name, "call", json_object_get(note, "call"),
                  "transcript", json_object_get(note, "transcript"));
    out_need_memory(action_list_append(call, entry) == 0);
    return 0;
}

static int hook_look(struct action_call *call)
{
    const char *tool = action_text(call, &param_hook_tool);
    strata_once_tool rule;
    int code = tool != NULL ? strata_once_tool_find(call->s, tool, &rule) : STRATA_NOT_FOUND;
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;

    /* A local hook asks only if the list has the tool. So the list is wrong, and slows each call. */
    if (tool != NULL && code == STRATA_NOT_FOUND && call->caller.secret == NULL)
        (void)strata_once_tools_refresh(call->s);

    each_note(call, list_open_call);
    return action_pack(call, "{s:b,s:o}", "listed", code == STRATA_OK, "open",
                       action_list_json(call));
}

/* --- ending operations ------------------------------------------------------------------------ */

static uint64_t token_of(const json_t *note)
{
    return (uint64_t)json_integer_value(json_object_get(note, "token"));
}

/* A service may have acted before it failed. The person who settles the doubt reads `why`. */
static void end_in_doubt(strata *s, const json_t *note, struct st_str why)
{
    const char *key = out_json_get(note, "key");
    if (strata_op_abandon(s, key, token_of(note), -1) != STRATA_OK)
        return;

    strata_output_writer *output = strata_output_begin(s, STRATA_OUTPUT_OPERATION, key);
    strata_output_add(output, why.p, why.n);
    strata_output_end(output, false);
}

/* Fails only if a result is not recorded. The other outcomes are in doubt after an error, which is safe. */
static int end_operation(struct action_call *call, const json_t *note)
{
    const char *key = out_json_get(note, "key");
    struct st_str answer = action_value(call, &param_tool_answer)->text;

    switch (action_number(call, &param_tool_outcome, OUTCOME_FAILED)) {
    case OUTCOME_DONE:
        return strata_op_report(call->s, key, token_of(note), answer.p, answer.n, -1);
    case OUTCOME_DENIED:
        /* If the operation is in doubt already, the ledger keeps it so. */
        (void)strata_op_refuse(call->s, key, token_of(note),
                               TOOL_CALL_NOT_MADE ": the client denied it", -1);
        break;
    default:
        end_in_doubt(call->s, note, answer);
    }
    return STRATA_OK;
}

static int hook_end(struct action_call *call)
{
    const char *path = note_path(call, action_text(call, &param_hook_note));
    json_auto_t *note = note_read(path);
    if (note == NULL)
        return action_pack(call, "{s:b}", "was_open", false);

    int code = end_operation(call, note);
    (void)st_file_remove(path);
    return code == STRATA_OK ? action_pack(call, "{s:b}", "was_open", true) : code;
}

static int close_call(void *arg, const char *name)
{
    struct action_call *call = arg;
    const char *path = note_path(call, name);
    json_auto_t *note = note_read(path);
    if (note != NULL)
        end_in_doubt(call->s, note, ST_STR("The client did not report the end of this call."));
    if (path != NULL)
        (void)st_file_remove(path);
    return 0;
}

static int hook_close(struct action_call *call)
{
    each_note(call, close_call);
    st_directory_remove(notes_folder(call));
    return action_result(call, json_object());
}

const struct action tool_note_actions[] = {
    {
        .name = "hook look",
        .params = {&param_hook_session, &param_hook_tool},
        .offered = TO_HTTP,
        .reads = true,
        .run = hook_look,
        .summary = "tell whether a tool is listed, and which calls of the session are open",
    },
    {
        .name = "hook end",
        .params = {&param_hook_session, &param_tool_outcome, &param_hook_note, &param_tool_answer},
        .offered = TO_HTTP,
        .collects = true,
        .run = hook_end,
        .summary = "end the operation of a call of a listed tool",
    },
    {
        .name = "hook close",
        .params = {&param_hook_session},
        .offered = TO_HTTP,
        .collects = true,
        .run = hook_close,
        .summary = "put the open calls of a session in doubt",
    },
    {0},
};
