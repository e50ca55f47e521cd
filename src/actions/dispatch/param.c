/* param.c - reads the value of a parameter from typed text or from JSON, and checks its bounds. */
#include "actions/dispatch/action.h"

#include "actions/dispatch/parse_times.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

/* More words than any list needs: the dependencies of a task, or the paths of one reservation. */
#define LIST_COUNT_MAX 4096

uint64_t param_max(const struct param *param)
{
    if (param->max != 0)
        return param->max;

    switch (param->type) {
    case PARAM_NAME:
        return STRATA_NAME_SIZE_MAX;
    case PARAM_TEXT:
    case PARAM_OUTPUT:
        return STRATA_VALUE_SIZE_MAX;
    case PARAM_DURATION:
        return TYPED_SPAN_MS_MAX;
    default:
        return STRATA_NUMBER_MAX;
    }
}

int param_choice_index(const char *choices, const char *word)
{
    for (int index = 0; *choices != '\0'; index++) {
        size_t size = strcspn(choices, "|");
        if (strlen(word) == size && strncmp(word, choices, size) == 0)
            return index;

        choices += size;
        if (*choices == '|')
            choices++;
    }
    return -1;
}

static struct param_value *place_of(struct action_call *call, const struct param *param)
{
    size_t i = 0;
    while (i < call->param_count && call->params[i] != param)
        i++;
    ST_ASSERT(i < call->param_count);
    return &call->values[i];
}

/* --- bounds ----------------------------------------------------------------------------------- */

/* A bound as the caller would write it: a person types "1s", and JSON counts milliseconds. */
static const char *bound_text(struct action_call *call, const struct param *param, uint64_t bound)
{
    if (param->type != PARAM_DURATION || call->caller.interface == OUT_TOOLS)
        return action_format(call, "%" PRIu64, bound);

    char typed[TYPED_SPAN_SIZE];
    typed_span_write(bound, typed);
    return action_format(call, "%s", typed);
}

static void keep_number(struct action_call *call, const struct param *param, uint64_t number)
{
    const char *label = action_label(call, param);
    bool removes = number == 0 && param_has(param, PARAM_OR_ZERO);
    if (number < param->min && !removes)
        action_usage(call, "%s must be at least %s", label, bound_text(call, param, param->min));
    if (number > param_max(param))
        action_usage(call, "%s must be at most %s", label,
                     bound_text(call, param, param_max(param)));

    struct param_value *value = place_of(call, param);
    value->given = true;
    value->number = number;
}

static void check_text(struct action_call *call, const struct param *param, struct st_str text)
{
    const char *label = action_label(call, param);
    size_t most = (size_t)param_max(param);
    size_t before_nul = strlen(text.p);

    if (param->type == PARAM_NAME && text.n == 0)
        action_refuse(call, STRATA_INVALID, NULL, "%s is empty", label);
    if (param->type == PARAM_NAME && text.n > most)
        action_refuse(call, STRATA_LIMIT, "use a short name, and put the long text in the value",
                      "%s is %zu bytes long; the limit is %zu", label, text.n, most);
    if (param->type == PARAM_TEXT && text.n > most)
        action_refuse(call, STRATA_LIMIT,
                      "keep the text in a file, and store the file's name as the value",
                      "%s is longer than the limit of %zu bytes", label, most);
    if (param->type != PARAM_OUTPUT && before_nul < text.n)
        action_refuse(call, STRATA_INVALID, "values must be text",
                      "%s has a NUL byte at offset %zu", label, before_nul);
}

static void add_to_list(struct action_call *call, const struct param *param, const char *word)
{
    struct param_value *value = place_of(call, param);
    if (value->count == LIST_COUNT_MAX) {
        action_usage(call, "%s is given more than %d times", action_label(call, param),
                     LIST_COUNT_MAX);
        return;
    }

    /* The list doubles whenever its count is a power of two, and keeps a place for the NULL. */
    bool is_full = (value->count & (value->count - 1)) == 0;
    if (is_full) {
        const char **larger = action_memory(call, (2 * value->count + 2) * sizeof *larger);
        for (size_t i = 0; i < value->count; i++)
            larger[i] = value->list[i];
        value->list = larger;
    }
    value->list[value->count++] = word;
    value->given = true;
}

static void keep_text(struct action_call *call, const struct param *param, struct st_str text)
{
    check_text(call, param, text);
    if (param_has(param, PARAM_LIST)) {
        add_to_list(call, param, text.p);
        return;
    }

    if (param->type == PARAM_OUTPUT && text.n > param_max(param))
        text.n = (size_t)param_max(param);

    struct param_value *value = place_of(call, param);
    value->given = true;
    value->text = text;
}

/* --- as a person typed it --------------------------------------------------------------------- */

/* "a|b|c" becomes "a, b or c". */
static const char *choices_text(struct action_call *call, const char *choices)
{
    const char *last = strrchr(choices, '|');
    char *text = action_memory(call, 2 * strlen(choices) + sizeof " or ");
    char *end = text;
    for (const char *p = choices; *p != '\0'; p++) {
        if (p == last)
            end = stpcpy(end, " or ");
        else if (*p == '|')
            end = stpcpy(end, ", ");
        else
            *end++ = *p;
    }
    return text;
}

static void give_choice(struct action_call *call, const struct param *param, struct st_str text)
{
    int index = param_choice_index(param->placeholder, text.p);
    if (index < 0) {
        action_usage(call, "%s is %s, not `%s`", action_label(call, param),
                     choices_text(call, param->placeholder), say_shown(text.p).text);
        return;
    }
    keep_text(call, param, text);
    place_of(call, param)->number = (uint64_t)index;
}

static void give_number(struct action_call *call, const struct param *param, const char *text)
{
    char *end;
    uint64_t number = strtoull(text, &end, 10);
    if (isdigit((unsigned char)text[0]) && *end == '\0')
        keep_number(call, param, number);
    else
        action_usage(call, TYPED_NUMBER_WRONG, action_label(call, param), say_shown(text).text);
}

static void give_priority(struct action_call *call, const struct param *param, const char *text)
{
    bool has_letter = text[0] == 'P' || text[0] == 'p';
    give_number(call, param, has_letter ? text + 1 : text);
}

static void give_duration(struct action_call *call, const struct param *param, const char *text)
{
    uint64_t ms;
    if (typed_span_read(text, &ms))
        keep_number(call, param, ms);
    else
        action_usage(call, TYPED_SPAN_WRONG, action_label(call, param), say_shown(text).text);
}

static void give_past(struct action_call *call, const struct param *param, const char *text)
{
    uint64_t ms;
    if (typed_past_read(text, param->type == PARAM_PAST_END, &ms))
        keep_number(call, param, ms);
    else
        action_usage(call, TYPED_PAST_WRONG, action_label(call, param), say_shown(text).text);
}

static void give_future(struct action_call *call, const struct param *param, const char *text)
{
    uint64_t ms = 0;
    if (text[0] == '\0' || typed_future_read(text, &ms))
        keep_number(call, param, ms);
    else
        action_usage(
            call, "%s takes a time such as 2027-01-31T09:00:00Z, or a delay such as 2h, not `%s`",
            action_label(call, param), say_shown(text).text);
}

void action_give_typed(struct action_call *call, const struct param *param, struct st_str text)
{
    if (call->error.code != STRATA_OK)
        return;

    switch (param->type) {
    case PARAM_FLAG:
        keep_number(call, param, 1);
        break;
    case PARAM_CHOICE:
        give_choice(call, param, text);
        break;
    case PARAM_NUMBER:
        give_number(call, param, text.p);
        break;
    case PARAM_PRIORITY:
        give_priority(call, param, text.p);
        break;
    case PARAM_DURATION:
        give_duration(call, param, text.p);
        break;
    case PARAM_PAST:
    case PARAM_PAST_END:
        give_past(call, param, text.p);
        break;
    case PARAM_FUTURE:
        give_future(call, param, text.p);
        break;
    default:
        keep_text(call, param, text);
    }
}

/* --- as JSON ---------------------------------------------------------------------------------- */

static bool is_counted(const struct param *param)
{
    return param->type == PARAM_NUMBER || param->type == PARAM_PRIORITY ||
           param->type == PARAM_DURATION || param->type == PARAM_PAST ||
           param->type == PARAM_PAST_END || param->type == PARAM_FUTURE;
}

static void give_integer(struct action_call *call, const struct param *param, json_int_t integer)
{
    /* Models write {"id": 15} and {"value": 8080}, so a number also counts as its digits. */
    if (!is_counted(param))
        action_give_typed(call, param, st_str_of(action_format(call, "%lld", integer)));
    else if (integer < 0)
        action_usage(call, "%s cannot be negative", action_label(call, param));
    else
        keep_number(call, param, (uint64_t)integer);
}

static void give_one(struct action_call *call, const struct param *param, const json_t *value)
{
    const char *label = action_label(call, param);
    if (param->type == PARAM_FLAG) {
        if (!json_is_boolean(value))
            action_usage(call, "%s has to be true or false", label);
        else if (json_is_true(value))
            keep_number(call, param, 1);
        return;
    }

    if (json_is_integer(value)) {
        give_integer(call, param, json_integer_value(value));
        return;
    }
    if (!json_is_string(value)) {
        action_usage(call, "%s has to be %s", label,
                     is_counted(param) ? "a whole number" : "a string");
        return;
    }

    struct st_str text = {json_string_value(value), json_string_length(value)};
    check_text(call, param, text);
    action_give_typed(call, param, text);
}

void action_give_json(struct action_call *call, const char *name, const json_t *value)
{
    if (call->error.code != STRATA_OK || value == NULL || json_is_null(value))
        return;

    const struct param *param = NULL;
    for (size_t i = 0; i < call->param_count && param == NULL; i++)
        if (strcmp(call->params[i]->name, name) == 0)
            param = call->params[i];

    if (param == NULL) {
        action_usage(call, "%s does not accept `%s`", call->action->name, say_shown(name).text);
        return;
    }
    if (!param_has(param, PARAM_LIST) || !json_is_array(value)) {
        give_one(call, param, value);
        return;
    }
    for (size_t i = 0; i < json_array_size(value); i++)
        give_one(call, param, json_array_get(value, i));
}

void action_give_object(struct action_call *call, const json_t *arguments)
{
    const char *name;
    json_t *value;
    json_object_foreach((json_t *)(uintptr_t)arguments, name, value)
        action_give_json(call, name, value);
}
