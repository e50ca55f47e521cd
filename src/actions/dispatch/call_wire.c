/* call_wire.c - see call_wire.h. */
#include "actions/dispatch/call_wire.h"

#include "actions/output/evidence.h"
#include "base/os/utf8_snprintf.h"
#include "base/pure/base64.h"
#include "base/util/alloc.h"

#include <stdlib.h>

static void append(json_t *array, json_t *value)
{
    out_need_memory(json_array_append_new(array, value) == 0);
}

static void set(json_t *object, const char *name, json_t *value)
{
    out_need_memory(json_object_set_new(object, name, value) == 0);
}

static void set_text(json_t *object, const char *name, const char *text)
{
    if (text != NULL)
        set(object, name, out_json_text(text, strlen(text)));
}

static const char *text_at(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

static bool is_set(const json_t *object, const char *name)
{
    return json_is_true(json_object_get(object, name));
}

/* --- bytes ------------------------------------------------------------------------------------ */

json_t *call_wire_bytes(struct st_str bytes)
{
    if (bytes.n == 0)
        bytes = ST_STR("");

    bool has_nul = memchr(bytes.p, '\0', bytes.n) != NULL;
    json_t *value = has_nul ? NULL : json_stringn(bytes.p, bytes.n);
    if (value == NULL)
        value = json_pack("{s:o}", "base64", out_json_base64(bytes.p, bytes.n));
    out_need_memory(value != NULL);
    return value;
}

static struct st_str string_of(const json_t *value)
{
    return (struct st_str){json_string_value(value), json_string_length(value)};
}

static struct st_str copy_into(struct st_arena *memory, struct st_str bytes)
{
    const char *copy = st_arena_text(memory, bytes);
    out_need_memory(copy != NULL);
    return (struct st_str){copy, bytes.n};
}

bool call_wire_read_bytes(const json_t *value, struct st_arena *memory, struct st_str *out)
{
    if (json_is_string(value)) {
        *out = copy_into(memory, string_of(value));
        return true;
    }

    ST_AUTO(st_buf_release) struct st_buf bytes = {.alloc = st_alloc_libc()};
    struct st_str digits = string_of(json_object_get(value, "base64"));
    bool is_whole = digits.p != NULL && st_take_base64(&digits, &bytes) && digits.n == 0;
    out_need_memory(!bytes.failed);
    *out = copy_into(memory, st_buf_str(&bytes));
    return is_whole;
}

/* --- the caller ------------------------------------------------------------------------------- */

json_t *call_wire_request(const struct action_caller *caller, bool wants_text)
{
    json_t *request =
        json_pack("{s:[],s:b,s:b,s:b,s:b}", "words", "text", wants_text, "script",
                  caller->is_script, "quiet", caller->quiet, "terminal", caller->at_terminal);
    out_need_memory(request != NULL);
    set_text(request, "task", caller->task);
    return request;
}

void call_wire_add_word(json_t *request, const char *name, struct st_str word)
{
    append(json_object_get(request, "words"), json_pack("[s,o]", name, call_wire_bytes(word)));
}

bool call_wire_is_answer(const json_t *answer)
{
    return json_is_array(json_object_get(answer, "parts"));
}

int call_wire_code_named(const char *name, int otherwise)
{
    for (int code = STRATA_USAGE; code >= STRATA_INTERNAL; code--)
        if (strcmp(strata_code_name(code), name) == 0)
            return code;
    return otherwise;
}

int call_wire_read_error(const json_t *answer, struct action_error *out)
{
    const json_t *error = json_object_get(answer, "error");
    *out = (struct action_error){.recorded = STRATA_RECORDED_NOTHING};
    if (text_at(error, "code") == NULL)
        return STRATA_OK;

    /* A newer server may know more codes. Then nothing is known about the outcome. */
    out->code = call_wire_code_named(text_at(error, "code"), STRATA_OUTCOME_UNKNOWN);
    st_format_whole(out->message, sizeof out->message, "%s", out_json_get(error, "message"));
    st_format_whole(out->hint, sizeof out->hint, "%s", out_json_get(error, "hint"));
    out->action = text_at(error, "action");
    out->details = text_at(error, "details");

    const json_t *recorded = json_object_get(error, "recorded");
    if (json_is_true(recorded))
        out->recorded = STRATA_RECORDED_SOME;
    else if (json_is_null(recorded))
        out->recorded = STRATA_RECORDED_UNKNOWN;
    return out->code;
}

json_t *call_wire_result(const json_t *answer)
{
    const json_t *parts = json_object_get(answer, "parts");
    for (size_t i = 0; i < json_array_size(parts); i++) {
        json_t *result = json_object_get(json_array_get(parts, i), "result");
        if (result != NULL)
            return result;
    }
    return NULL;
}

/* --- the server ------------------------------------------------------------------------------- */

static void give_pair(struct action_call *call, const json_t *pair)
{
    const char *name = json_string_value(json_array_get(pair, 0));
    struct st_str word;
    if (name == NULL || !call_wire_read_bytes(json_array_get(pair, 1), &call->memory, &word)) {
        action_usage(call, "each of the request's words must be a pair of a name and a text");
        return;
    }

    for (size_t i = 0; i < call->param_count; i++) {
        if (strcmp(call->params[i]->name, name) == 0) {
            action_give_typed(call, call->params[i], word);
            return;
        }
    }
    action_refuse(call, STRATA_USAGE,
                  "the server runs Strata " STRATA_VERSION "; compare that with `strata --version`",
                  "the server's `%s` does not accept `%s`", call->action->name,
                  say_shown(name).text);
}

void call_wire_give(struct action_call *call, const json_t *request)
{
    call->caller.interface = OUT_COMMANDS;
    call->caller.is_script = is_set(request, "script");
    call->caller.quiet = is_set(request, "quiet");
    call->caller.at_terminal = is_set(request, "terminal");
    call->caller.task = text_at(request, "task");

    const json_t *words = json_object_get(request, "words");
    if (!json_is_array(words))
        action_usage(
            call, "the request has no words: `words` must be an array of the command's arguments");
    for (size_t i = 0; i < json_array_size(words) && call->error.code == STRATA_OK; i++)
        give_pair(call, json_array_get(words, i));
}

/* The `front_end` of a call while it runs. */
struct wire_answer {
    json_t *parts, *to_acknowledge;
    char *text; /* all that was printed to call->out */
    size_t text_size, kept_size;
};

static void keep_text(struct action_call *call, struct wire_answer *answer)
{
    if (call->out == NULL)
        return;

    out_need_memory(fflush(call->out) == 0);
    struct st_str news = {answer->text + answer->kept_size, answer->text_size - answer->kept_size};
    if (news.n > 0)
        append(answer->parts, json_pack("{s:o}", "text", call_wire_bytes(news)));
    answer->kept_size = answer->text_size;
}

static void keep_text_and_notes(struct action_call *call)
{
    struct wire_answer *answer = call->front_end;
    keep_text(call, answer);
    for (const struct action_note *note = call->notes; note != NULL; note = note->next) {
        json_t *text = out_json_text(note->text, strlen(note->text));
        append(answer->parts, json_pack("{s:o}", note->warning ? "warning" : "note", text));
    }
    call->notes = NULL;
}

int call_wire_acknowledge(struct action_call *call, const char *const *ids, size_t count)
{
    bool is_on_wire = call->show_notes == keep_text_and_notes;
    if (!is_on_wire)
        return strata_message_ack(call->s, ids, count);

    struct wire_answer *answer = call->front_end;
    for (size_t i = 0; i < count; i++)
        append(answer->to_acknowledge, json_string(ids[i]));
    return STRATA_OK;
}

static json_t *error_json(const struct action_error *error)
{
    json_t *o = json_pack("{s:s}", "code", strata_code_name(error->code));
    out_need_memory(o != NULL);
    set_text(o, "message", error->message);
    set_text(o, "hint", error->hint);
    set_text(o, "action", error->action);
    set_text(o, "details", error->details);

    bool is_known = error->recorded != STRATA_RECORDED_UNKNOWN;
    json_t *recorded = json_boolean(error->recorded == STRATA_RECORDED_SOME);
    set(o, "recorded", is_known ? recorded : json_null());
    return o;
}

static void run_steps(struct action_call *call, struct wire_answer *answer)
{
    int code = action_run(call);
    if (code == STRATA_OK && call->out == NULL)
        append(answer->parts, json_pack("{s:O}", "result", call->result));
    keep_text_and_notes(call);

    while (code == STRATA_OK && call->after_delivery != NULL)
        code = action_delivered(call);
    keep_text_and_notes(call);
}

json_t *call_wire_run(struct action_call *call, const json_t *request)
{
    struct wire_answer answer = {.parts = json_array(), .to_acknowledge = json_array()};
    call->front_end = &answer;
    call->show_notes = keep_text_and_notes;
    call->out = NULL;
    if (is_set(request, "text")) {
        call->out = open_memstream(&answer.text, &answer.text_size);
        out_need_memory(call->out != NULL);
    }

    run_steps(call, &answer);

    if (call->out != NULL)
        (void)fclose(call->out);
    free(answer.text);
    call->out = NULL;
    call->show_notes = NULL;
    call->front_end = NULL;

    json_t *o = json_pack("{s:o,s:i,s:o}", "parts", answer.parts, "status", call->status,
                          "acknowledge", answer.to_acknowledge);
    out_need_memory(o != NULL);
    set_text(o, "agent", call->caller.agent);
    if (call->error.code != STRATA_OK)
        set(o, "error", error_json(&call->error));
    return o;
}
