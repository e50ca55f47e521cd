/* commands.c - finds a command by its name or alias, and suggests one for a wrong name. */
#include "cli/commands.h"

#include <string.h>
#include <sys/param.h>

const struct cli_example cli_statuses[] = {
    {"0", "done"},
    {"1", "error; nothing found; the doctor found something to repair"},
    {"2", "wrong usage, or a name or value that is not allowed"},
    {"3", "conflict: --expect failed; another agent holds it; it has ended; or another workspace"},
    {"4", "not allowed"},
    {"5", "timed out"},
    {"6",
     "unavailable: another copy decides, read-only state, no space left; nothing was recorded"},
    {"7", "in doubt: the outcome is unknown; check it before you try again"},
    {"130", "interrupted"},
    {NULL, NULL},
};

const struct cli_example cli_environment[] = {
    {"STRATA_AGENT", "the agent that reads and writes, like --agent"},
    {"STRATA_INCARNATION", "the number that `strata agent register` printed"},
    {"STRATA_DIR", "use the workspace of this directory, like --dir"},
    {"STRATA_STATE_DIR", "the state directory, like --state-dir"},
    {"NO_COLOR", "has no effect: no colors are printed"},
    {NULL, NULL},
};

const char cli_description[] =
    "Facts, files, tasks, messages, locks and once-only operations for agents that share a "
    "workspace on one machine or a few. When a command has answered, your write is kept: it is the "
    "current value, or in `strata history` under what replaced it, or in `strata pending` because "
    "another copy wrote the same attribute at the same time. Strata keeps only an agent's last "
    "heartbeat, and `count` may lose its last seconds in a power cut.";

const struct cli_example cli_introduction[] = {
    {"strata init", "set up the workspace, once"},
    {"strata fact set api port 9090", "write; the answer says what was replaced"},
    {"strata fact get api port", "read"},
    {"strata add \"build frontend\" --after 141", "a task; `strata next` takes a ready one"},
    {"strata once --key deploy-42 -- ./deploy.sh", "what must not happen twice"},
    {"strata pending", "what waits for a decision"},
    {NULL, NULL},
};

/* Words people use for the same thing. The right side is a command of the table. */
static const struct {
    const char *alias, *name;
} aliases[] = {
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
};

/* Words from other programs and the MCP tools. They are only suggested, never run. */
static const struct {
    const char *word, *name;
} meant[] = {
    {"new", "add"},         {"task", "list"},         {"todo", "list"},
    {"blocked", "list"},    {"complete", "done"},     {"finish", "done"},
    {"start", "claim"},     {"take", "next"},         {"edit", "update"},
    {"reopen", "update"},   {"remember", "fact set"}, {"memory", "fact list"},
    {"read", "inbox"},      {"messages", "inbox"},    {"fact_search", "search"},
    {"once_begin", "once"}, {"once_report", "once"},  {"unlock", "lock release"},
    {"undo", "history"},    {"whoami", "status"},
};

bool cli_command_next(struct cli_command_cursor *at)
{
    for (; cli_command_tables[at->table] != NULL; at->table++, at->row = 0) {
        at->command = &cli_command_tables[at->table][at->row++];
        if (at->command->name != NULL)
            return true;
    }
    return false;
}

static const struct cli_command *find_exact(const char *name)
{
    for (struct cli_command_cursor at = {0}; cli_command_next(&at);)
        if (strcmp(at.command->name, name) == 0)
            return at.command;
    return NULL;
}

const struct cli_command *cli_command_find(const char *name)
{
    const struct cli_command *command = find_exact(name);
    for (size_t i = 0; command == NULL && i < sizeof(aliases) / sizeof(aliases[0]); i++)
        if (strcmp(aliases[i].alias, name) == 0)
            command = find_exact(aliases[i].name);
    return command;
}

bool cli_group_known(const char *word)
{
    size_t n = strlen(word);
    for (struct cli_command_cursor at = {0}; cli_command_next(&at);)
        if (strncmp(at.command->name, word, n) == 0 && at.command->name[n] == ' ')
            return true;
    return false;
}

#define DISTANCE_SIZE_MAX 64

unsigned cli_edit_distance(const char *a, const char *b)
{
    size_t n = strnlen(a, DISTANCE_SIZE_MAX), m = strnlen(b, DISTANCE_SIZE_MAX);
    unsigned d[DISTANCE_SIZE_MAX + 1][DISTANCE_SIZE_MAX + 1]; /* by the lengths of the prefixes */

    for (size_t j = 0; j <= m; j++)
        d[0][j] = (unsigned)j;
    for (size_t i = 1; i <= n; i++) {
        d[i][0] = (unsigned)i;
        for (size_t j = 1; j <= m; j++) {
            unsigned changed = d[i - 1][j - 1] + (a[i - 1] != b[j - 1]);
            d[i][j] = MIN(changed, MIN(d[i - 1][j], d[i][j - 1]) + 1);
            bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
            if (swapped)
                d[i][j] = MIN(d[i][j], d[i - 2][j - 2] + 1);
        }
    }
    return d[n][m];
}

/* Near enough to be meant: one letter in three may be wrong. */
static bool near(const char *a, const char *b, unsigned *best)
{
    unsigned distance = cli_edit_distance(a, b);
    if (distance >= *best || distance * 3 > strlen(b) + 1)
        return false;
    *best = distance;
    return true;
}

const struct cli_command *cli_command_suggest(const char *name)
{
    const struct cli_command *found = NULL;
    unsigned best = DISTANCE_SIZE_MAX;

    for (size_t i = 0; i < sizeof(meant) / sizeof(meant[0]); i++)
        if (strcmp(meant[i].word, name) == 0)
            return find_exact(meant[i].name);
    for (struct cli_command_cursor at = {0}; cli_command_next(&at);) {
        const struct cli_command *command = at.command;
        const char *verb = strchr(command->name, ' ');
        if (cli_has(command, CLI_HIDDEN))
            continue;
        if (near(name, command->name, &best) || (verb != NULL && near(name, verb + 1, &best)))
            found = command;
    }
    for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++) {
        const char *verb = strchr(aliases[i].alias, ' ');
        if (near(name, aliases[i].alias, &best) || (verb != NULL && near(name, verb + 1, &best)))
            found = find_exact(aliases[i].name);
    }
    return found;
}
