/*
 * help_groups.c - the order in which the help shows the commands: by what a person wants.
 *
 * The usual command of a group comes first. Each command that is not hidden stands in exactly one
 * of cli_all_groups; tests/frontends/cli/help.bats checks that.
 */
#include "frontends/cli/commands.h"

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
    {"Let agents work through a plan",
     COMMANDS("run", "plan", "import", "rules", "pause", "resume", "work")},
    {"Watch, and answer",
     COMMANDS("status", "serve", "top", "pending", "reply", "resolve", "keep", "log",
              "notify add", "notify list", "notify test", "notify remove", "health")},
    {"Review the work",
     COMMANDS("report", "show", "diff", "output", "undo", "accept", "reject", "land",
              "landing list", "landing retry", "landing add", "landing waive", "audit", "clean")},
    {"Plan tasks",
     COMMANDS("add", "list", "ready", "blocked", "board", "chain", "update", "comment", "cancel",
              "reopen", "move", "assign", "dep add", "dep remove", "export")},
    {"Work on a task",
     COMMANDS("next", "done", "fail", "claim", "checkpoint", "release", "handoff", "wait",
              "reserve", "reserve check", "reserve list", "reserve release")},
    {"Limit the cost",
     COMMANDS("budget", "budget set", "budget show", "budget remove", "budget ack",
              "budget confirm", "spend", "spend settle")},
    {"Talk to agents",
     COMMANDS("send", "inbox", "agent list", "whoami", "agent await", "free")},
    {"Share facts",
     COMMANDS("fact set", "fact get", "fact list", "search", "history", "fact add", "fact remove",
              "fact unset", "count")},
    {"Share files",
     COMMANDS("track", "append", "blame", "revert", "untrack", "watch", "view add", "view list",
              "view render", "view remove")},
    {"Do nothing twice",
     COMMANDS("once", "lock", "lock list", "unlock", "op list", "op show", "op output",
              "op settle", "op approve", "op reject", "op again", "op accept", "op prune")},
    {"Use several machines",
     COMMANDS("share", "sync", "merge-state", "coordinator show", "coordinator move",
              "coordinator ack", "access grant", "access list", "access revoke", "cluster start",
              "cluster invite", "cluster join", "cluster status", "cluster prefer", "cluster leave",
              "cluster pin-keys", "cluster recover", "cluster end", "op machine-off")},
    {"Look after the data",
     COMMANDS("doctor", "backup", "restore", "restored", "coordinator clear", "archive",
              "archive auto", "archive list", "redact", "log verify", "quarantine list",
              "quarantine show", "quarantine restore", "quarantine dismiss")},
    {"Steps for programs",
     COMMANDS("mcp", "hook", "prime", "beat", "agent register", "agent retire", "renew",
              "op begin", "op start", "op renew", "op report", "op refuse", "op abandon",
              "lock acquire", "lock renew", "lock release", "fence", "merge-driver")},
    {NULL, NULL},
};
/* clang-format on */

const struct cli_command *cli_help_group_command(const char *name)
{
    const struct cli_command *command = cli_command_find(name);
    ST_ASSERT(command != NULL);
    return command;
}
