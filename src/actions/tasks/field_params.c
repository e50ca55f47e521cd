/* field_params.c - see field_params.h. */
#include "actions/tasks/field_params.h"

#include <inttypes.h>

/* With the hand-written parameters, these must fit into ACTION_PARAMS_MAX. */
#define FIELD_PARAMS_MAX 24
/* Room for "--no-" and the name of a field. */
#define NAME_SIZE 32

#define NEGATION "no_"

/* --- from fields to parameters ---------------------------------------------------------------- */

struct field_param {
    struct param param;
    char name[NAME_SIZE], option[NAME_SIZE];
    const strata_task_field *field;
};

static const struct {
    enum param_type type;
    const char *placeholder;
} forms[] = {
    [STRATA_FIELD_TEXT] = {PARAM_TEXT, "TEXT"},
    [STRATA_FIELD_NAME] = {PARAM_WORD, "NAME"},
    [STRATA_FIELD_AGENT] = {PARAM_WORD, "AGENT"},
    [STRATA_FIELD_TASK] = {PARAM_WORD, "N"},
    [STRATA_FIELD_NUMBER] = {PARAM_NUMBER, "N"},
    [STRATA_FIELD_DURATION] = {PARAM_DURATION, "DURATION"},
    [STRATA_FIELD_TIME] = {PARAM_FUTURE, "T"},
    [STRATA_FIELD_FLAG] = {PARAM_FLAG, NULL},
    [STRATA_FIELD_YES_NO] = {PARAM_FLAG, NULL},
};

/* A person types a duration with its unit. So "timeout_ms" becomes "--timeout". */
static void spell_option(struct field_param *made)
{
    char *end = stpcpy(stpcpy(made->option, "--"), made->name);
    if (made->field->type == STRATA_FIELD_DURATION)
        end[-(int)strlen("_ms")] = '\0';

    for (char *letter = made->option; *letter != '\0'; letter++)
        if (*letter == '_')
            *letter = '-';
}

/* The library checks the upper bound, and its error is released. So only `min` is set. */
static void make_param(struct field_param *made, const strata_task_field *field, const char *prefix)
{
    ST_ASSERT(sizeof "--" + strlen(prefix) + strlen(field->name) <= NAME_SIZE);
    made->field = field;
    (void)stpcpy(stpcpy(made->name, prefix), field->name);
    spell_option(made);

    made->param = (struct param){
        .name = made->name,
        .option = made->option,
        .placeholder = forms[field->type].placeholder,
        .help = field->help,
        .type = forms[field->type].type,
        .min = field->min,
        .traits = field->min > 0 ? PARAM_OR_ZERO : 0, /* 0 removes the value */
    };
}

static void make_negation(struct field_param *made, const strata_task_field *field)
{
    make_param(made, field, NEGATION);

    bool is_review = strcmp(field->name, "review") == 0;
    made->param.help = is_review ? "finished work needs no review" : "the opposite";
}

static const struct field_param *all_field_params(void)
{
    static struct field_param all[FIELD_PARAMS_MAX + 1];
    if (all[0].field != NULL)
        return all;

    size_t count = 0;
    for (size_t i = 0; strata_task_field_at(i) != NULL; i++) {
        const strata_task_field *field = strata_task_field_at(i);
        if ((field->flags & (STRATA_FIELD_RULE | STRATA_FIELD_PLAIN)) == 0)
            continue;

        ST_ASSERT(count + 2 <= FIELD_PARAMS_MAX);
        make_param(&all[count++], field, "");
        if (forms[field->type].type == PARAM_FLAG)
            make_negation(&all[count++], field);
    }
    return all;
}

static const struct param *const *select_params(const struct param **selected, unsigned use)
{
    size_t count = 0;
    for (const struct field_param *made = all_field_params(); made->field != NULL; made++)
        if ((made->field->flags & use) != 0)
            selected[count++] = &made->param;
    return selected;
}

const struct param *const *field_params_of_add(void)
{
    static const struct param *selected[FIELD_PARAMS_MAX + 1];
    return select_params(selected, STRATA_FIELD_ON_ADD);
}

const struct param *const *field_params_of_update(void)
{
    static const struct param *selected[FIELD_PARAMS_MAX + 1];
    return select_params(selected, STRATA_FIELD_ON_UPDATE);
}

const struct param *const *field_params_of_rules(void)
{
    static const struct param *selected[FIELD_PARAMS_MAX + 1];
    return select_params(selected, STRATA_FIELD_RULE);
}

/* --- from parameters to values ---------------------------------------------------------------- */

static const char *value_text(struct action_call *call, const struct param *param)
{
    const struct param_value *value = action_value(call, param);
    if (param->type == PARAM_FLAG)
        return "yes";
    if (value->text.p != NULL)
        return value->text.p;

    bool removes_time = param->type == PARAM_FUTURE && value->number == 0;
    return removes_time ? "" : action_format(call, "%" PRIu64, value->number);
}

static const struct param *find_given(const struct action_call *call, const char *name)
{
    for (size_t i = 0; i < call->param_count; i++)
        if (call->values[i].given && strcmp(call->params[i]->name, name) == 0)
            return call->params[i];
    return NULL;
}

static int read_param(struct action_call *call, const struct param *param, unsigned use,
                      struct field_values *values)
{
    bool negates = strncmp(param->name, NEGATION, strlen(NEGATION)) == 0;
    const char *name = negates ? param->name + strlen(NEGATION) : param->name;
    const strata_task_field *field = strata_task_field_named(name);
    if (field == NULL || (field->flags & use) == 0)
        return STRATA_OK;

    const struct param *opposite = negates ? find_given(call, name) : NULL;
    if (opposite != NULL && field->type == STRATA_FIELD_YES_NO)
        return action_usage(call, "give either %s or %s", action_label(call, opposite),
                            action_label(call, param));
    /* `--group --no-group` makes a group, because scripts may rely on that. */
    if (opposite != NULL)
        return STRATA_OK;

    const char *text = negates ? "no" : value_text(call, param);
    values->items[values->count++] = (strata_field_value){.name = name, .text = text};
    return STRATA_OK;
}

int field_values_read(struct action_call *call, unsigned use, struct field_values *values)
{
    int code = STRATA_OK;
    values->count = 0;
    for (size_t i = 0; i < call->param_count && code == STRATA_OK; i++)
        if (call->values[i].given)
            code = read_param(call, call->params[i], use, values);
    return code;
}
