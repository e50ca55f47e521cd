/* commands.c - finds a command by its name or alias. */
#include "frontends/cli/commands.h"

#include <string.h>

const struct action_example cli_statuses[] = {
    {"0", "done"},
    {"1", "error; nothing found; the doctor found something to repair"},
    {"2", "wrong usage, or a name or value that is not allowed"},
    {"3", "conflict: --expect failed; you do not hold it; it has ended; another workspace; or "
          "an audit has findings"},
    {"4", "not allowed"},
    {"5", "timed out"},
    {"6", "unavailable: the coordinator is elsewhere, read-only state, no space left; nothing was "
          "recorded"},
    {"7", "in doubt: the outcome is unknown; check it before you try again"},
    {"130", "interrupted"},
    {NULL, NULL},
};

const struct action_example cli_environment[] = {
    {"STRATA_AGENT", "the agent that reads and writes, like --agent"},
    {"STRATA_INCARNATION", "the number that `strata agent register` printed"},
    {"STRATA_DIR", "use the workspace of this directory, like --dir"},
    {"STRATA_STATE_DIR", "the state directory, like --state-dir"},
    {"STRATA_URL", "use the workspace of this server, and keep no state here"},
    {"STRATA_SECRET", "with STRATA_URL: what `strata access grant` printed"},
    {"STRATA_PIN", "with https://: trust only this key, as the server prints it"},
    {"STRATA_CERT", "with https://: trust the certificates in this file"},
    {"STRATA_RETRY_FOR", "how long a request to the server is retried; default: 60s"},
    {"STRATA_TRACE", "1: print each decision on standard error; a path: append them to that file"},
    {"NO_COLOR", "no colours at a terminal; a pipe never gets any"},
    {NULL, NULL},
};

const char cli_description[] =
    "Strata lets many agents work on one project: nothing is lost, nothing is done twice, and "
    "only checked work reaches your main branch. When a command has answered, your write is "
    "kept: it is the current value, or in `strata history` under what replaced it, or in `strata "
    "pending` because another replica wrote the same attribute at the same time. Strata keeps "
    "only an agent's last heartbeat.";

const struct action_example cli_introduction[] = {
    {"strata init --agents", "on one machine: a workspace, and your clients"},
    {"strata share git@example.com:me/agents.git", "on several: run this on each"},
    {"strata once --key deploy-42 -- ./deploy.sh", "deploys at most once"},
    {"strata plan claude PLAN.md", "your model splits the plan into tasks"},
    {"strata run claude --jobs 4", "four agents take the plan to its end"},
    {"strata pending", "what waits for you"},
    {NULL, NULL},
};

const struct cli_alias cli_aliases[] = {
    {"fact rm", "fact remove"},
    {"fact ls", "fact list"},
    {"fact show", "fact list"},
    {"fact history", "history"},
    {"fact search", "search"},
    {"fact del", "fact unset"},
    {"fact delete", "fact unset"},
    {"facts", "fact list"},
    {"agents", "agent list"},
    {"agent ls", "agent list"},
    {"views", "view list"},
    {"agent beat", "beat"},
    {"counter", "count"},
    {"heartbeat", "beat"},
    {"merge", "merge-state"},
    {"conflicts", "pending"},
    {"create", "add"},
    {"close", "done"},
    {"tasks", "list"},
    {"message", "send"},
    {"edit", "update"},
    {"start", "claim"},
    {"retry", "reopen"},
    {"ls", "list"},
    {"get", "fact get"},
    {"set", "fact set"},
    {"unset", "fact unset"},
    {"logs", "log"},
    {"ps", "agent list"},
    {"who", "agent list"},
    {"op ls", "op list"},
    {"quarantine", "quarantine list"},
    {"budgets", "budget"},
    {"budget list", "budget"},
    {"ops", "op list"},
    {"locks", "lock list"},
    {"view ls", "view list"},
    {"dep rm", "dep remove"},
    {"task view", "show"},
    {"task get", "show"},
    {"issue view", "show"},
    {NULL, NULL},
};

/* More than the actions and plain commands together; there are about 150. */
#define COMMANDS_MAX 256

static struct listed_command {
    const char *name;
    const struct action *action;       /* NULL: it is a plain command */
    const struct cli_command *command; /* of an action, NULL until command_of() has made it */
} listed[COMMANDS_MAX];
static size_t listed_count;

/* The next free entry. */
static struct listed_command *list_command(void)
{
    ST_ASSERT(listed_count < COMMANDS_MAX);
    return &listed[listed_count++];
}

static void list_commands(void)
{
    for (struct action_cursor at = {0}; action_next(&at);)
        if ((at.action->offered & TO_CLI) != 0)
            *list_command() = (struct listed_command){at.action->name, at.action, NULL};

    for (const struct cli_command *const *table = cli_command_tables; *table != NULL; table++)
        for (const struct cli_command *row = *table; row->name != NULL; row++)
            *list_command() = (struct listed_command){row->name, NULL, row};
}

static size_t command_count(void)
{
    if (listed_count == 0)
        list_commands();
    return listed_count;
}

/* Most calls need only one command. So the command of an action is made when it is first needed. */
static const struct cli_command *command_of(struct listed_command *entry)
{
    if (entry->command == NULL)
        entry->command = cli_command_of(entry->action);
    return entry->command;
}

bool cli_command_next(struct cli_command_cursor *at)
{
    if (at->index == command_count())
        return false;

    at->command = command_of(&listed[at->index]);
    at->index++;
    return true;
}

static const struct cli_command *find_exact(const char *name)
{
    size_t count = command_count();
    for (size_t i = 0; i < count; i++)
        if (listed[i].name[0] == name[0] && strcmp(listed[i].name, name) == 0)
            return command_of(&listed[i]);
    return NULL;
}

static const struct cli_command *find_with_aliases(const char *name)
{
    const struct cli_command *command = find_exact(name);
    for (const struct cli_alias *a = cli_aliases; command == NULL && a->alias != NULL; a++)
        if (strcmp(a->alias, name) == 0)
            command = find_exact(a->name);
    return command;
}

bool cli_begins_with_noun(const char *name)
{
    struct st_str word = {name, strcspn(name, " ")};
    return st_str_equal(word, ST_STR("task")) || st_str_equal(word, ST_STR("issue"));
}

const struct cli_command *cli_command_find(const char *name)
{
    const struct cli_command *command = find_with_aliases(name);
    const char *verb = strchr(name, ' ');
    if (command != NULL || verb == NULL || !cli_begins_with_noun(name))
        return command;
    command = find_with_aliases(verb + 1);
    /* `task set` is not `fact set`. */
    return command != NULL && strchr(command->name, ' ') == NULL ? command : NULL;
}

bool cli_group_known(const char *word)
{
    size_t n = strlen(word);
    size_t count = command_count();
    for (size_t i = 0; i < count; i++) {
        const char *name = listed[i].name;
        if (name[0] == word[0] && strncmp(name, word, n) == 0 && name[n] == ' ')
            return true;
    }
    return false;
}
