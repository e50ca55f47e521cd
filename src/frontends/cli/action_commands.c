/*
 * action_commands.c - the command line as a front end of the actions. It makes a command of each
 * row, hands the typed words to the action, and prints the answer.
 */
#include "frontends/cli/commands.h"

#include "actions/remote/remote_call.h"
#include "runner/worktrees/worktree_pool.h"

#include <limits.h>
#include <stdlib.h>

/* More than there are actions, and than they have options together. */
#define ACTIONS_MAX 128
#define OPTIONS_MAX 512

struct action_command {
    struct cli_command command; /* comes first, so that a pointer to it leads here */
    const struct action *action;
    char arguments[64];
};

static int run_action(struct cli *c);

/* --- the command of an action ----------------------------------------------------------------- */

static const struct cli_option *option_of(const struct param *param)
{
    static struct cli_option options[OPTIONS_MAX];
    static size_t count;
    ST_ASSERT(count < OPTIONS_MAX);

    struct cli_option *option = &options[count++];
    *option = (struct cli_option){param->option, param->letter, param->placeholder, param->help, 0};
    if (param_has(param, PARAM_HIDDEN))
        option->traits |= CLI_OPTION_HIDDEN;
    if (param_has(param, PARAM_LIST))
        option->traits |= CLI_OPTION_REPEATS;
    return option;
}

/* An optional argument can only follow the one before it, so its brackets nest: "[A [B]]". */
static void add_argument(struct action_command *made, const struct param *param, size_t *open_count)
{
    struct cli_command *command = &made->command;
    char *end = made->arguments + strlen(made->arguments);
    ST_ASSERT(end + strlen(param->placeholder) + sizeof " [ ...]]]]" <
              made->arguments + sizeof made->arguments);

    if (command->args_max > 0)
        *end++ = ' ';
    if (param_has(param, PARAM_REQUIRED)) {
        command->args_min++;
    } else {
        *end++ = '[';
        ++*open_count;
    }
    end = stpcpy(end, param->placeholder);

    command->args_max++;
    if (param_has(param, PARAM_LIST)) {
        (void)stpcpy(end, " ...");
        command->args_max = UINT_MAX;
    }
}

const struct cli_command *cli_command_of(const struct action *action)
{
    static struct action_command commands[ACTIONS_MAX];
    static size_t count;
    ST_ASSERT(count < ACTIONS_MAX);

    struct action_command *made = &commands[count++];
    struct cli_command *command = &made->command;
    made->action = action;
    command->name = action->name;
    command->arguments = action->arguments != NULL ? action->arguments : made->arguments;
    command->summary = action->summary;
    command->details = action->details;
    command->run = run_action;
    command->traits = action->who == WHO_NAMED_AGENT ? CLI_AGENT : 0;
    memcpy(command->examples, action->examples, sizeof command->examples);

    const struct param *params[ACTION_PARAMS_MAX];
    size_t param_count = action_params(action, params);
    size_t option_count = 0, open_count = 0;
    for (size_t i = 0; i < param_count; i++) {
        if (params[i]->option == NULL)
            add_argument(made, params[i], &open_count);
        else if (!param_has(params[i], PARAM_GLOBAL))
            command->options[option_count++] = option_of(params[i]);
        if (params[i] == &param_wait)
            command->traits |= CLI_AWAITS_WORK;
    }
    memset(made->arguments + strlen(made->arguments), ']', open_count);
    return command;
}

const struct action *cli_action_of(const struct cli_command *command)
{
    return command->run == run_action ? ((const struct action_command *)command)->action : NULL;
}

/* --- from typed words to parameters ----------------------------------------------------------- */

/* A global option can have the name of the command's own, so the name alone does not decide. But most
 * options are not given, and the name rules those out without a search. */
static const char *option_value(const struct cli *c, const struct param *param)
{
    for (const struct cli_given_option *given = c->given; given->option != NULL; given++)
        if (strcmp(given->option->name, param->option) == 0)
            return cli_value(c, cli_option_find(c->command, param->option));
    return NULL;
}

bool cli_action_only_reads(const struct cli *c)
{
    const struct action *action = cli_action_of(c->command);
    if (!action->reads)
        return false;

    const struct param *params[ACTION_PARAMS_MAX];
    size_t count = action_params(action, params);
    size_t position = 0;

    for (size_t i = 0; i < count; i++) {
        const struct param *param = params[i];
        if (param->option == NULL)
            position++;
        if (!param_has(param, PARAM_WRITES))
            continue;

        if (param->option == NULL ? position <= c->arg_count : option_value(c, param) != NULL)
            return false;
    }
    return true;
}

struct typed_call {
    struct action_call *call;
    json_t *for_server; /* gets the words too; NULL: the workspace is here */
};

static void give_word(struct cli *c, const struct typed_call *typed, const struct param *param,
                      const char *word)
{
    struct action_call *call = typed->call;
    if (word == NULL || call->error.code != STRATA_OK)
        return;

    struct st_str text = st_str_of(word);
    bool is_output = param->type == PARAM_OUTPUT;
    if (param->type == PARAM_TEXT || is_output)
        text = cli_bytes(c, action_label(call, param), word, (size_t)param_max(param), is_output);
    if (c->status != 0)
        return;

    action_give_typed(call, param, text);
    if (typed->for_server != NULL)
        call_wire_add_word(typed->for_server, param->name, text);
}

/* A required argument may follow an optional one, as in "[AGENT] TEXT". It then gets its word first. */
static size_t required_arguments_after(const struct action_call *call, size_t index)
{
    size_t count = 0;
    for (size_t i = index + 1; i < call->param_count; i++)
        if (call->params[i]->option == NULL && param_has(call->params[i], PARAM_REQUIRED))
            count++;
    return count;
}

static void give_words(struct cli *c, const struct typed_call *typed)
{
    const struct action_call *call = typed->call;
    size_t position = 0;
    for (size_t i = 0; i < call->param_count; i++) {
        const struct param *param = call->params[i];
        bool is_list = param_has(param, PARAM_LIST);

        if (param->option == NULL && is_list) {
            while (position < c->arg_count)
                give_word(c, typed, param, c->args[position++]);
        } else if (param->option == NULL) {
            size_t words_left = c->arg_count - position;
            if (words_left > required_arguments_after(call, i))
                give_word(c, typed, param, c->args[position++]);
        } else if (is_list) {
            const struct cli_option *option = cli_option_find(c->command, param->option);
            for (size_t k = 0; k < c->repeat_count; k++)
                if (c->repeated_options[k] == option)
                    give_word(c, typed, param, c->repeated[k]);
        } else {
            give_word(c, typed, param, option_value(c, param));
        }
    }
}

/* --- running ---------------------------------------------------------------------------------- */

static void find_person(struct cli *c, struct action_caller *caller)
{
    if (c->person != NULL) {
        caller->person = c->person;
        return;
    }

    caller->is_known_agent = cli_agent_variable() != NULL;
    caller->why_no_person = cli_why_no_person(c);
    if (caller->why_no_person == NULL) {
        const char *user = st_user_name();
        caller->person = user != NULL ? user : "";
    }
}

static struct action_caller caller_of(struct cli *c, const struct action *action)
{
    struct action_caller caller = {
        .dir = cli_dir(c),
        .runs_in = ".",
        .task = getenv("STRATA_TASK"),
        .interface = OUT_COMMANDS,
        .is_script = c->json || c->quiet,
        .quiet = c->quiet,
        .at_terminal = !c->json && st_is_terminal(stdout),
        .no_flush = c->no_flush,
    };

    /* Finding a person costs system calls, so it is done only for an action that asks. */
    if (action->who == WHO_PEOPLE || action->who == WHO_DEPENDS)
        find_person(c, &caller);
    return caller;
}

static void put_notes(struct action_call *call)
{
    struct cli *c = call->front_end;
    for (const struct action_note *note = call->notes; note != NULL; note = note->next) {
        if (note->warning)
            cli_warn(c, "%s", note->text);
        else
            cli_note(c, "%s", note->text);
    }
    call->notes = NULL;
}

/* An action cannot reach the runner, so the command line deletes a pool whose rule has gone. */
static void drop_unwanted_pool(struct cli *c)
{
    struct task_trees trees;
    if (task_trees_find(cli_host(c), &trees))
        tree_pool_trim(c->s, &trees, SIZE_MAX);
}

static int answer(struct cli *c, struct action_call *call)
{
    int code = action_run(call);
    if (code == STRATA_OK && c->json)
        (void)cli_json(c, json_incref(call->result));
    put_notes(call);
    if (call->wrote && strcmp(call->action->name, "rules") == 0)
        drop_unwanted_pool(c);

    /* If the answer cannot be written, main() reports that. */
    while (code == STRATA_OK && call->after_delivery != NULL && cli_flush(c) == 0)
        code = action_delivered(call);
    return code == STRATA_OK ? call->status : cli_fail_action(c, &call->error);
}

int cli_run_action(struct cli *c, const struct action *action)
{
    struct action_caller caller = caller_of(c, action);
    ST_AUTO(action_release) struct action_call call;
    action_begin(&call, action, &caller);

    json_auto_t *for_server = remote_is_used() ? call_wire_request(&caller, !c->json) : NULL;
    give_words(c, &(struct typed_call){&call, for_server});
    if (c->status != 0)
        return c->status;
    if (action_check(&call) != STRATA_OK)
        return cli_fail_action(c, &call.error);
    if (cli_open(c) != 0)
        return c->status;
    if (for_server != NULL)
        return cli_answer_remotely(c, &call, for_server);

    call.s = c->s;
    call.caller.agent = c->agent;
    call.out = c->json ? NULL : stdout;
    call.show_notes = put_notes;
    call.front_end = c;
    if (caller.person != NULL && cli_can_ask())
        call.confirm = cli_confirm_text;
    return answer(c, &call);
}

/* As with `rm`, one failure does not stop the others. Returns the exit code of the first. */
static int run_for_each_task(struct cli *c, const struct action *action)
{
    if (cli_open(c) != 0)
        return c->status;

    int first_failure = 0;
    for (c->arg_count = 1; c->args[0] != NULL; c->args++) {
        c->status = 0;
        int status = cli_run_action(c, action);
        if (first_failure == 0)
            first_failure = status;
    }
    c->arg_count = 0;
    return first_failure;
}

static int run_action(struct cli *c)
{
    const struct action *action = cli_action_of(c->command);
    if (action->repeats_for_tasks && c->arg_count > 1)
        return run_for_each_task(c, action);
    return cli_run_action(c, action);
}
