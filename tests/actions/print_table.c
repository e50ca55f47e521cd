/*
 * print_table.c - prints each action as a line of JSON, and then each plain command, without
 * "params". The tests of this folder read that, so they know every new action and parameter.
 */
#include "frontends/cli/commands.h"

static const char *const type_names[] = {
    [PARAM_FLAG] = "flag",       [PARAM_WORD] = "word",     [PARAM_NAME] = "name",
    [PARAM_TASK] = "task",       [PARAM_CHOICE] = "choice", [PARAM_TEXT] = "text",
    [PARAM_OUTPUT] = "output",   [PARAM_NUMBER] = "number", [PARAM_DURATION] = "duration",
    [PARAM_PAST] = "time",       [PARAM_PAST_END] = "time", [PARAM_FUTURE] = "time",
    [PARAM_PRIORITY] = "number",
};

static json_t *param_json(const struct param *param)
{
    ST_ASSERT(param->type < sizeof type_names / sizeof type_names[0]);

    /* JSON's integers are signed, so the bounds are texts. */
    return json_pack("{s:s, s:s?, s:s?, s:s, s:o, s:o, s:b, s:b}", "name", param->name, "option",
                     param->option, "placeholder", param->placeholder, "type",
                     type_names[param->type], "min", json_sprintf("%ju", (uintmax_t)param->min),
                     "max", json_sprintf("%ju", (uintmax_t)param_max(param)), "required",
                     param_has(param, PARAM_REQUIRED), "list", param_has(param, PARAM_LIST));
}

static json_t *params_json(const struct action *action)
{
    const struct param *params[ACTION_PARAMS_MAX];
    size_t count = action_params(action, params);
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        int code = json_array_append_new(list, param_json(params[i]));
        ST_ASSERT(code == 0);
    }
    return list;
}

static json_t *action_json(const struct action *action)
{
    json_t *offered =
        json_pack("{s:b, s:b, s:b, s:b}", "cli", (action->offered & TO_CLI) != 0, "mcp",
                  (action->offered & TO_MCP) != 0, "page", (action->offered & TO_PAGE) != 0, "http",
                  (action->offered & TO_HTTP) != 0);
    json_t *needs = json_pack("{s:b, s:b}", "tasks", (action->needs & RIGHT_TASKS) != 0,
                              "all_channels", (action->needs & RIGHT_ALL_CHANNELS) != 0);
    return json_pack("{s:s, s:o, s:o, s:b, s:o, s:b}", "name", action->name, "offered", offered,
                     "needs", needs, "reads", action->reads, "params", params_json(action),
                     "for_people", action->who == WHO_PEOPLE);
}

static json_t *plain_command_json(const struct cli_command *command)
{
    bool page_reads = cli_has(command, CLI_PAGE_READS) || cli_has(command, CLI_PAGE_LISTS);
    bool on_page = page_reads || cli_has(command, CLI_PAGE_ACTS);
    return json_pack("{s:s, s:{s:b, s:b, s:b, s:b}, s:b}", "name", command->name, "offered", "cli",
                     true, "mcp", false, "page", on_page, "http", false, "reads", page_reads);
}

static void print_row(json_t *row)
{
    int code = json_dumpf(row, stdout, JSON_COMPACT);
    ST_ASSERT(code == 0);
    (void)putchar('\n');
    json_decref(row);
}

int main(void)
{
    for (struct action_cursor at = {0}; action_next(&at);)
        print_row(action_json(at.action));

    for (struct cli_command_cursor at = {0}; cli_command_next(&at);) {
        if (cli_action_of(at.command) == NULL)
            print_row(plain_command_json(at.command));
    }
    return 0;
}
