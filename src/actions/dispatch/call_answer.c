/* call_answer.c - what an action answers: its result or its listing, its notes, and its error. */
#include "actions/dispatch/action.h"

#include "base/os/fault.h"
#include "base/os/utf8_snprintf.h"

#include <stdarg.h>

void *action_memory(struct action_call *call, size_t size)
{
    void *memory = st_arena_take(&call->memory, size);
    out_need_memory(memory != NULL);
    ST_ASSERT(memory != NULL);
    return memset(memory, 0, size);
}

static char *format_text(struct action_call *call, const char *format, va_list args)
{
    va_list measured;
    va_copy(measured, args);
    size_t size = (size_t)vsnprintf(NULL, 0, format, measured) + 1;
    va_end(measured);

    char *text = action_memory(call, size);
    st_vformat_whole(text, size, format, args);
    return text;
}

char *action_format(struct action_call *call, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = format_text(call, format, args);
    va_end(args);
    return text;
}

/* --- results ---------------------------------------------------------------------------------- */

int action_result(struct action_call *call, json_t *result)
{
    out_need_memory(result != NULL);
    json_decref(call->result);
    call->result = result;
    return STRATA_OK;
}

int action_pack(struct action_call *call, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    json_t *result = json_vpack_ex(NULL, 0, format, args);
    va_end(args);
    return action_result(call, result);
}

void action_say_done(struct action_call *call, const char *id, const char *format, ...)
{
    if (call->caller.quiet) {
        if (id != NULL)
            (void)fprintf(call->out, "%s\n", id);
        return;
    }

    va_list args;
    va_start(args, format);
    say_vput(call->out, format, args);
    va_end(args);
    (void)fputc('\n', call->out);
}

static void add_note(struct action_call *call, bool warning, const char *text)
{
    struct action_note **end = &call->notes;
    while (*end != NULL)
        end = &(*end)->next;

    *end = action_memory(call, sizeof **end);
    **end = (struct action_note){.warning = warning, .text = text};
}

void action_note(struct action_call *call, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    add_note(call, false, format_text(call, format, args));
    va_end(args);
}

void action_warn(struct action_call *call, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    add_note(call, true, format_text(call, format, args));
    va_end(args);
}

void action_show_notes(struct action_call *call)
{
    if (call->show_notes != NULL)
        call->show_notes(call);
}

/* --- listings --------------------------------------------------------------------------------- */

size_t action_limit(const struct action_call *call)
{
    for (size_t i = 0; i < call->param_count; i++)
        if (call->params[i] == &param_limit)
            return (size_t)action_number(call, &param_limit, call->limit_default);
    return 0;
}

bool action_list_next(struct action_call *call)
{
    size_t limit = action_limit(call);
    call->more = limit != 0 && call->listed == limit;
    if (call->more)
        return false;

    call->listed++;
    return call->out == NULL || !ferror(call->out);
}

size_t action_list_limit(const struct action_call *call)
{
    size_t limit = action_limit(call);
    return limit != 0 ? limit + 1 : 0;
}

int action_list_append(struct action_call *call, json_t *entry)
{
    if (call->result == NULL)
        call->result = json_array();
    return json_array_append_new(call->result, entry) == 0 ? 0 : STRATA_NO_MEMORY;
}

json_t *action_list_json(const struct action_call *call)
{
    return call->result != NULL ? json_incref(call->result) : json_array();
}

int action_listed(struct action_call *call, int code, const char *key, const char *none)
{
    if (code != STRATA_OK)
        return action_fail(call, code);

    if (call->out != NULL) {
        if (call->listed == 0 && none != NULL)
            action_note(call, "%s", none);
        return STRATA_OK;
    }

    json_t *list = action_list_json(call);
    if (key == NULL)
        return action_result(call, list);
    return action_pack(call, "{s:o}", key, list);
}

/* --- errors ----------------------------------------------------------------------------------- */

static int recorded_by(const struct action_call *call, int code)
{
    if (call->wrote)
        return STRATA_RECORDED_SOME;
    return code == STRATA_OUTCOME_UNKNOWN ? STRATA_RECORDED_UNKNOWN : STRATA_RECORDED_NOTHING;
}

static int set_error(struct action_call *call, int code, const char *hint, const char *format,
                     va_list args)
{
    struct action_error *error = &call->error;
    if (error->code != STRATA_OK)
        return error->code;

    error->code = code;
    error->recorded = recorded_by(call, code);
    st_vformat_whole(error->message, sizeof error->message, format, args);
    (void)snprintf(error->hint, sizeof error->hint, "%s", hint != NULL ? hint : "");
    return code;
}

int action_refuse(struct action_call *call, int code, const char *hint, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    code = set_error(call, code, hint, format, args);
    va_end(args);
    return code;
}

int action_usage(struct action_call *call, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    int code = set_error(call, STRATA_USAGE, NULL, format, args);
    va_end(args);
    return code;
}

int action_recommend(struct action_call *call, const char *action)
{
    if (call->error.action == NULL)
        call->error.action = action;
    return call->error.code;
}

int action_fail(struct action_call *call, int code)
{
    if (call->error.code != STRATA_OK)
        return call->error.code;

    /* A visitor may have ended the library's call with a code of its own. The handle then has no
     * words for it. */
    const strata_error *last = strata_last_error(call->s);
    if (last->code != code)
        return action_refuse(call, code, NULL, "%s", st_code_text((enum st_code)code));

    action_refuse(call, code, last->hint, "%s", last->message);
    if (!call->wrote)
        call->error.recorded = strata_last_error_recorded(call->s);
    return action_recommend(call, strata_last_error_action(call->s));
}

int action_fail_after_write(struct action_call *call)
{
    call->wrote = true;
    return action_refuse(
        call, STRATA_OUTCOME_UNKNOWN, "do not simply retry: `strata log` shows what was recorded",
        "the change is recorded, but cannot be shown: %s", strata_last_error(call->s)->message);
}

int action_fail_midway(struct action_call *call, int code, size_t recorded_count)
{
    if (recorded_count == 0)
        return action_fail(call, code);

    call->wrote = true;
    return action_refuse(call, STRATA_OUTCOME_UNKNOWN,
                         "run it again: it writes only what is missing",
                         "only some of the changes were recorded (%s)", strata_code_name(code));
}
