/* suggestions.c - what a person probably meant by a wrong command. A suggestion is never run. */
#include "frontends/cli/commands.h"

#include "base/util/edit_distance.h"

#include <string.h>

/* Habits from other programs and the MCP tools: commands, or a command and its next word or option.
 * N stands for any number. */
/* clang-format off */
static const struct {
    const char *typed, *meant;
} habits[] = {
    {"new|q", "add"},
    {"add --title", "add TITLE"},
    {"add -t|add --type|add -l|add --label", "add TITLE --channel NAME"},
    {"add -d|add --description|add -b|add --body", "add TITLE --data TEXT"},
    {"add -a|add --assignee", "add TITLE --for NAME"},
    {"add --deps|add --depends-on", "add TITLE --after N"},
    {"epic create|epic add|add --epic|group", "add TITLE --group"},
    {"task|issue|todo|epic", "list"},
    {"all|list -a", "list --all"},
    {"list -s|list --status", "list --state STATE"},
    {"list --assignee|list --mine", "list --for NAME"},
    {"list -l|list --label", "list --channel NAME"},
    {"list -L", "list --limit N"},
    {"view|inspect|describe|fact get N", "show N"},
    {"dep tree|dep list|graph", "chain N"},
    {"dep N|depend|link", "dep add N M"},
    {"block|hold|pause", "update N --state blocked"},
    {"unblock|unpause|resume", "update N --state open"},
    {"unassign", "assign N \"\""},
    {"mv", "move N --before M"},
    {"config", "rules"},
    {"update -s|update --status", "update N --state WORD"},
    {"update -a|update --assignee", "update N --for NAME"},
    {"label|tag", "update N --channel NAME"},
    {"defer|snooze", "update N --not-before T"},
    {"comment -b|comment --body|comment -m|note|comments|update --notes", "comment N TEXT"},
    {"take", "next"},
    {"next --for", "next --agent NAME"},
    {"take N|checkout|switch|update --claim", "claim N"},
    {"stash|save", "checkpoint N --data TEXT"},
    {"unclaim", "release N"},
    {"complete|finish|commit", "done"},
    {"done -m|done -r|done --reason|done --comment", "done N --result TEXT"},
    {"rm|delete|remove|kill", "cancel N"},
    {"stop", "release N --force --hold"},
    {"stop sync|stop syncing|sync --stop|sync --pause", "sync --no-unit"},
    {"uninstall|deinit|unshare|unsync|unjoin|disconnect", "uninit"},
    {"stop sharing|share --stop|share --off|share --undo|share --remove|share --leave", "uninit"},
    {"retire|decommission|machine retire|machine remove|replica retire|replica remove", "sync --retire MACHINE"},
    {"cost|costs|usage", "report"},
    {"restart|rerun", "reopen N"},
    {"review|pr", "list --review"},
    {"approve N|pr review|pr merge", "accept N"},
    {"stale", "pending"},
    {"unreserve", "reserve release PATH"},
    {"msg|tell", "send AGENT TEXT"},
    {"agent list -a", "agent list"},
    {"ls-files|files", "track --shared"},
    {"ignore", "untrack FILE"},
    {"remember", "fact set"},
    {"memory", "fact list"},
    {"grep|find|fact_search", "search WORDS"},
    {"undo", "history ENTITY"},
    {"read|messages|mail", "inbox"},
    {"broadcast", "send --all TEXT"},
    {"exec|once_begin|once_report", "once"},
    {"diff|events|activity|timeline|log --oneline", "log --all"},
    {"log --author", "log --by NAME"},
    {"stats|info|status -s|status --short", "status"},
    {"auth", "whoami"},
    {"browse|web|ui|dashboard", "serve --open"},
    {"pull|push|fetch|remote", "sync"},
    {"clone|install|setup", "init"},
    {"onboard", "prime"},
    {"check|test|fsck", "doctor"},
    {"quickstart|man", "help"},
    {"docs|doc|manual", "help manual"},
    {"version|-v", "--version"},
};
/* clang-format on */

static const char *find_habit(const char *typed)
{
    for (size_t i = 0; i < sizeof habits / sizeof habits[0]; i++) {
        for (const char *p = habits[i].typed; *p != '\0'; p += *p == '|') {
            struct st_str one = {p, strcspn(p, "|")};
            if (st_str_equal(one, st_str_of(typed)))
                return habits[i].meant;
            p += one.n;
        }
    }
    return NULL;
}

const char *cli_habit(struct cli *c, const char *words, const char *next)
{
    if (next == NULL)
        return find_habit(words);
    return find_habit(cli_format(c, "%s %s", words, next[0] >= '0' && next[0] <= '9' ? "N" : next));
}

struct nearest {
    const char *typed, *found;
    unsigned cost;
};

/* One letter in three may be wrong, and three letters may begin a longer word. At the same
 * distance, the beginning of a command's name wins, then a typo of it, then other spellings. */
static void compare(struct nearest *n, const char *spelling, const char *command)
{
    size_t size = strlen(n->typed);
    bool begins = size >= 3 && size < strlen(spelling) && strncmp(n->typed, spelling, size) == 0;
    unsigned distance = begins ? 1 : st_edit_distance(n->typed, spelling);
    unsigned cost = 3 * distance + (spelling != command ? 2u : !begins);
    if (cost < n->cost && distance * 3 <= strlen(spelling) + 1)
        *n = (struct nearest){n->typed, command, cost};
}

static const char *suggest(const char *name)
{
    struct nearest n = {name, NULL, 9}; /* at most two wrong letters */
    char first[EDIT_DISTANCE_SIZE_MAX];
    if (find_habit(name) != NULL)
        return find_habit(name);
    for (struct cli_command_cursor at = {0}; cli_command_next(&at);) {
        const char *command = at.command->name, *verb = strchr(command, ' ');
        if (cli_has(at.command, CLI_HIDDEN))
            continue;
        compare(&n, command, command);
        if (verb != NULL)
            compare(&n, verb + 1, command);
    }
    (void)snprintf(first, sizeof first, "%.*s", (int)strcspn(name, " "), name);
    if (n.found == NULL && find_habit(first) != NULL)
        return find_habit(first);
    for (const struct cli_alias *a = cli_aliases; a->alias != NULL; a++)
        compare(&n, a->alias, a->name);
    return n.found;
}

int cli_refuse_command(struct cli *c, const char *name, const char *next)
{
    const char *hint = "all commands: strata help --all";
    const char *group = cli_format(c, "%.*s", (int)strcspn(name, " "), name);
    const char *second = strchr(name, ' ') != NULL ? strchr(name, ' ') + 1 : next;
    const char *meant = cli_habit(c, group, second);
    if (meant == NULL)
        meant = suggest(name);
    if (meant != NULL)
        hint = cli_format(c, "did you mean `strata %s`? See: strata help", meant);
    else if (cli_group_known(group))
        hint = cli_format(c, "see: strata help %s", group);
    return cli_refuse(c, STRATA_USAGE, hint, "there is no command `%s`", say_shown(name).text);
}
