/*
 * help_groups.c - the order in which the help shows the commands: by what a person wants.
 *
 * The usual command of a group comes first. Each command that is not hidden stands in exactly one
 * of cli_all_groups, which the man page lists in full; tests/frontends/cli/help.bats checks that.
 * `help --all` is shorter: a family has one line, where its first member stands.
 */
#include "frontends/cli/commands.h"

#include <string.h>

#define COMMANDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* clang-format off */
const struct cli_help_group cli_everyday_groups[] = {
    {"Share a workspace between machines", COMMANDS("share", "status", "pending", "serve")},
    {"Never do it twice", COMMANDS("init", "once", "lock", "add", "list", "next", "done")},
    {"Let agents work through a plan",
     COMMANDS("plan", "import", "rules", "run", "report", "diff", "undo")},
    {NULL, NULL},
};

const struct cli_help_group cli_all_groups[] = {
    {"Set up", COMMANDS("init", "completion", "help", "uninit")},
    {"Share a workspace between machines",
     COMMANDS("share", "sync", "track", "untrack", "append", "blame", "revert", "watch",
              "view add", "view list", "view render", "view remove")},
    {"Never do it twice",
     COMMANDS("once", "op list", "op show", "op output", "op settle", "op approve", "op reject",
              "op again", "op accept", "op machine-off", "op prune", "lock", "lock list", "unlock",
              "budget", "budget set", "budget show", "budget remove", "budget ack",
              "budget confirm", "spend", "spend settle")},
    {"Let agents work through a plan",
     COMMANDS("run", "plan", "import", "rules", "pause", "resume", "work")},
    {"Watch, and answer",
     COMMANDS("status", "serve", "top", "pending", "reply", "resolve", "keep", "log", "log verify",
              "notify add", "notify list", "notify test", "notify remove", "health")},
    {"Review the work",
     COMMANDS("report", "show", "diff", "output", "undo", "accept", "reject", "land",
              "landing list", "landing retry", "landing add", "landing waive", "audit", "clean")},
    {"Plan tasks",
     COMMANDS("add", "list", "ready", "blocked", "board", "chain", "update", "comment", "cancel",
              "reopen", "move", "assign", "dep add", "dep remove")},
    {"Work on a task",
     COMMANDS("next", "done", "fail", "claim", "checkpoint", "release", "handoff", "wait",
              "reserve", "reserve check", "reserve list", "reserve release")},
    {"Talk to agents",
     COMMANDS("send", "inbox", "agent list", "agent await", "whoami", "free")},
    {"Keep facts",
     COMMANDS("fact set", "fact get", "fact list", "fact add", "fact remove", "fact unset",
              "search", "history", "count")},
    {"Connect machines in other ways",
     COMMANDS("cluster start", "cluster invite", "cluster join", "cluster status", "cluster prefer",
              "cluster leave", "cluster pin-keys", "cluster recover", "cluster end",
              "access grant", "access list", "access revoke", "coordinator show",
              "coordinator move", "coordinator ack", "coordinator clear", "merge-state")},
    {"Look after the data",
     COMMANDS("doctor", "backup", "restore", "restored", "export", "archive", "archive auto",
              "archive list", "redact", "quarantine list", "quarantine show", "quarantine restore",
              "quarantine dismiss", "format raise")},
    {"Steps for programs",
     COMMANDS("mcp", "hook", "prime", "beat", "agent register", "agent retire", "renew",
              "op begin", "op start", "op renew", "op report", "op refuse", "op abandon",
              "lock acquire", "lock renew", "lock release", "fence", "merge-driver")},
    {NULL, NULL},
};

/* A family whose word is a command too, such as `lock`, has the summary of that command. */
static const struct {
    const char *word, *summary;
} families[] = {
    {"access",      "grant, list or revoke access tokens for agents without a replica"},
    {"agent",       "list the agents, or register one"},
    {"cluster",     "start or join a cluster, for many machines or fast claims"},
    {"coordinator", "show where the ledger is, or move it"},
    {"dep",         "add or remove a dependency between two tasks"},
    {"fact",        "set, get, list or remove facts"},
    {"format",      "finish an upgrade without waiting for the others"},
    {"landing",     "show the merge queue, and help work that does not land"},
    {"notify",      "send events to a command or an address"},
    {"op",          "inspect or settle once-only operations, or run one step by step"},
    {"quarantine",  "inspect or restore what was set aside from the logs"},
    {"view",        "show tasks, facts or statuses as Markdown, to read and to edit"},
};
/* clang-format on */

const char *cli_help_summary(const char *word)
{
    for (size_t i = 0; i < sizeof families / sizeof families[0]; i++)
        if (strcmp(word, families[i].word) == 0)
            return families[i].summary;
    return cli_help_group_command(word)->summary;
}

bool cli_help_is_in_family(const char *name, const char *word)
{
    size_t size = strlen(word);
    return strncmp(name, word, size) == 0 && (name[size] == ' ' || name[size] == '\0');
}

const char *cli_help_first_in_family(const char *word)
{
    for (const struct cli_help_group *group = cli_all_groups; group->title != NULL; group++)
        for (const char *const *name = group->commands; *name != NULL; name++)
            if (cli_help_is_in_family(*name, word))
                return *name;
    return "";
}

const struct cli_command *cli_help_group_command(const char *name)
{
    const struct cli_command *command = cli_command_find(name);
    ST_ASSERT(command != NULL);
    return command;
}
