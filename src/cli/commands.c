/*
 * commands.c - the one table of commands and options. Parsing, help, completion scripts, man pages
 * and suggestions derive from it; nothing about a command's call is written anywhere else.
 */
#include "cli/cli.h"

#include <string.h>

/* clang-format off */
const struct cli_option cli_options[OPT_COUNT] = {
    [OPT_AGENT] = {"--agent", 0, "NAME",
        "the agent that reads and writes; default: $STRATA_AGENT, then the work tree's name",
        false, false},
    [OPT_DIR] = {"--dir", 'C', "DIR",
        "use the workspace of DIR; default: $STRATA_DIR, then the current directory",
        false, false},
    [OPT_STATE_DIR] = {"--state-dir", 0, "DIR",
        "the state directory, if it is not in its usual place; default: $STRATA_STATE_DIR",
        false, false},
    [OPT_JSON] = {"--json", 0, NULL,
        "answer with one JSON object; errors as JSON too", false, false},
    [OPT_QUIET] = {"--quiet", 'q', NULL,
        "print only the id of a write, and no notes", false, false},
    [OPT_NO_FLUSH] = {"--no-flush", 0, NULL,
        "do not wait for the disk; faster, but a power cut may lose the last seconds",
        false, false},
    [OPT_WAIT] = {"--wait", 0, "DURATION",
        "longest wait for another process (500ms, 10s, 2m); default: 10s", false, false},
    [OPT_HELP_SHORT] = {"-h", 'h', NULL, "short help", false, false},
    [OPT_HELP] = {"--help", 0, NULL, "full help, examples first", false, false},
    [OPT_VERSION] = {"--version", 'V', NULL, "print the version", false, false},

    [OPT_NAME] = {"--name", 0, "NAME",
        "the name of this copy; default: the host's name", false, false},
    [OPT_DRY_RUN] = {"--dry-run", 'n', NULL,
        "say what would be done, and do nothing", false, false},
    [OPT_LINK] = {"--link", 'l', NULL, "VALUE is the name of an entity", false, false},
    [OPT_EXPECT] = {"--expect", 0, "OLD",
        "write only if the current value is OLD; otherwise exit with 3", false, false},
    [OPT_EXPECT_ABSENT] = {"--expect-absent", 0, NULL,
        "write only if there is no value; otherwise exit with 3", false, false},
    [OPT_ATTRIBUTE] = {"--attribute", 'a', "A", "only this attribute", false, false},
    [OPT_AUTHOR] = {"--author", 0, "AGENT", "only what AGENT wrote", false, false},
    [OPT_SINCE] = {"--since", 0, "T",
        "only writes at or after T: 2026-11-23, 2026-11-23T10:00:00Z, or an age such as 2h",
        false, false},
    [OPT_UNTIL] = {"--until", 0, "T", "only writes at or before T", false, false},
    [OPT_AS_OF] = {"--as-of", 0, "T", "read the state as it was at time T", false, false},
    [OPT_LIMIT] = {"--limit", 'n', "N",
        "print at most N entries (0: all); default: 50", false, false},
    [OPT_AFTER] = {"--after", 0, "E/A",
        "continue after this entity and attribute; for `op list`, after this key", false, false},
    [OPT_ALL_ABSENT] = {"--all", 0, NULL, "include attributes that were unset", false, false},
    [OPT_UNSEEN] = {"--unseen", 0, NULL,
        "list values that an agent overwrote without reading them", false, false},
    [OPT_TAKE] = {"--take", 0, "N|latest",
        "keep the value with this number, or the latest", false, false},
    [OPT_VALUE] = {"--value", 0, "V",
        "write this value instead; accepts `-` and @FILE", false, false},
    [OPT_SEEN] = {"--seen", 0, NULL, "mark an overwritten value as seen", false, false},
    [OPT_ALL_PENDING] = {"--all", 0, NULL,
        "settle all conflicts; needs --take latest", false, false},
    [OPT_UNDER] = {"--under", 0, "ENTITY",
        "with --all: only the conflicts of this entity", false, false},
    [OPT_FOLLOW] = {"--follow", 'f', NULL, "keep printing events as they arrive", false, false},
    [OPT_SINCE_CURSOR] = {"--since", 0, "CURSOR",
        "only events after this number, from the first column of `strata log`", false, false},
    [OPT_FIX] = {"--fix", 0, NULL, "repair what can be repaired without loss; deletes nothing",
        false, false},
    [OPT_ADOPT] = {"--adopt", 0, NULL,
        "receive the records even if they belong to another workspace", false, false},
    [OPT_FORMAT_IN] = {"--format", 0, "jsonl|csv|memory|beads|queue",
        "format of FILE; default: guessed from its name and content", false, false},
    [OPT_FORMAT_OUT] = {"--format", 0, "jsonl|csv|memory|dot|beads",
        "format of the output; default: from the extension of --output, then jsonl", false, false},
    [OPT_ENTITY] = {"--entity", 0, "ENTITY", "only this entity, without counters", false, false},
    [OPT_OUTPUT] = {"--output", 'o', "FILE",
        "write to FILE; it is replaced only when the export is complete", false, false},
    [OPT_MAN] = {"--man", 0, NULL, "print the man page (mdoc)", true, false},
    [OPT_ALL_HELP] = {"--all", 0, NULL,
        "all commands, common options and exit statuses", false, false},
    [OPT_KEY] = {"--key", 'k', "KEY",
        "the name of the action that must not happen twice", false, false},
    [OPT_CLASS] = {"--class", 0, "naked|keyed|queryable|idempotent",
        "naked (default): a repeat is a second effect; keyed: the service drops repeats; "
        "queryable: the outcome can be looked up; idempotent: a repeat is harmless", false, false},
    [OPT_VALID_FOR] = {"--valid-for", 0, "DURATION",
        "with --class keyed: how long the service remembers the key", false, false},
    [OPT_TIMEOUT] = {"--timeout", 0, "DURATION",
        "stop the command after this time; its outcome is then unknown", false, false},
    [OPT_NEEDS_APPROVAL] = {"--needs-approval", 0, NULL,
        "a person has to approve it first", false, false},
    [OPT_NOTHING_ON] = {"--nothing-happened-on", 0, "STATUS[,STATUS]",
        "exit statuses that mean that nothing happened", false, false},
    [OPT_STATE] = {"--state", 0,
        "proposed|granted|executing|committed|failed|expired|in_doubt",
        "only operations in this state", false, false},
    [OPT_OUTCOME] = {"--outcome", 0, "committed|failed|retry",
        "committed: it happened; failed: it did not; retry: it did not, and should run again",
        false, false},
    [OPT_EVIDENCE] = {"--evidence", 0, "TEXT", "how you know", false, false},
    [OPT_RESULT] = {"--result", 0, "TEXT", "the result; accepts `-` and @FILE", false, false},
    [OPT_REASON] = {"--reason", 0, "TEXT", "the reason, for the record", false, false},
    [OPT_BY] = {"--by", 0, "NAME",
        "the person that decides; default: your user name", false, false},
    [OPT_TTL] = {"--ttl", 0, "DURATION",
        "how long it lasts unless it is renewed: 100ms to 30d", false,
        false},
    [OPT_FORCE] = {"--force", 0, NULL,
        "take over without the consent of the current holder", false, false},
    [OPT_TOKEN] = {"--token", 0, "N", "the token that the acquiring command printed", false, false},
    [OPT_PARAMS] = {"--params", 0, "TEXT",
        "the parameters of the action; the same key with other parameters is refused; accepts `-` "
        "and @FILE", false, false},
    [OPT_OLDER_THAN] = {"--older-than", 0, "DURATION",
        "only operations that ended more than this long ago", false, false},
    [OPT_CHECK] = {"--check", 0, "COMMAND",
        "with --class queryable: a shell command that exits with 0 if the action happened",
        false, false},
    [OPT_SHARED] = {"--shared", 0, NULL,
        "allow other shared reservations of the same paths", false, false},
    [OPT_TO] = {"--to", 0, "DIR|PLACE", "the copy that will decide", false, false},
    [OPT_ACCEPT] = {"--accept", 0, NULL,
        "take over the ledger that was sealed for this copy", false, false},
    [OPT_OPS] = {"--ops", 0, NULL,
        "show the ledger: each request with its agent, time, evidence and result", false, false},
    [OPT_MEMORY] = {"--memory", 0, NULL,
        "replace the MCP memory server: serve its nine tools", false, false},
    [OPT_AGENTS] = {"--agents", 0, NULL,
        "also set up Claude Code, Codex and OpenClaw: tools, skill, hooks", false, false},
    [OPT_AGENTS_MD] = {"--agents-md", 0, NULL,
        "with --agents: also add a block to AGENTS.md", false, false},
    [OPT_YES] = {"--yes", 'y', NULL, "agree without being asked", false, false},
    [OPT_JOIN] = {"--join", 0, "REMOTE", "join the workspace on this remote", false, false},
    [OPT_NEW] = {"--new", 0, NULL,
        "create a new workspace; do not look for one on the remotes", false, false},
    [OPT_WATCH] = {"--watch", 0, "INTERVAL",
        "repeat, with this pause between syncs (10s, 5m)", false, false},
    [OPT_LEDGER] = {"--ledger", 0, NULL,
        "also send the ledger, which includes the results of operations", false, false},
    [OPT_DEPENDS] = {"--after", 0, "N",
        "wait until task N is done; for several, write 141,142 or repeat the option",
        false, true},
    [OPT_CHANNEL] = {"--channel", 'c', "NAME",
        "the channel, a separate queue of tasks", false, false},
    [OPT_FOR_AGENT] = {"--agent", 0, "AGENT",
        "for this agent, or for AGENT@COPY on one copy; default: any agent", false, false},
    [OPT_PRIORITY] = {"--priority", 'p', "0|1|2|3|4",
        "0 is the most urgent; default: 2", false, false},
    [OPT_NOT_BEFORE] = {"--not-before", 0, "T",
        "not ready before T: 2026-11-23T10:00:00Z, or a delay such as 2h", false, false},
    [OPT_PARENT] = {"--parent", 0, "N",
        "part of task N; this does not affect when a task is ready", false, false},
    [OPT_DATA] = {"--data", 0, "TEXT", "attached data; accepts `-` and @FILE", false, false},
    [OPT_TASK_KEY] = {"--key", 'k', "KEY",
        "your own name for the task; a second add with this key prints the first task's number",
        false, false},
    [OPT_AFTER_TASK] = {"--after", 0, "N", "continue after this task", false, false},
    [OPT_BLOCKED] = {"--blocked", 0, NULL,
        "list waiting tasks, and what each waits for", false, false},
    [OPT_TREE] = {"--tree", 0, NULL, "show each task below its parent", false, false},
    [OPT_DOT] = {"--dot", 0, NULL, "print the dependencies as a graph for Graphviz", false, false},
    [OPT_ALL_TASKS] = {"--all", 0, NULL, "include finished tasks", false, false},
    [OPT_TASK_STATE] = {"--state", 0, "STATE",
        "open, done, failed or cancelled; another word, such as blocked, holds the task, so that "
        "no agent gets it", false, false},
    [OPT_TITLE] = {"--title", 0, "TEXT", "the new title", false, false},
    [OPT_REOPEN] = {"--reopen", 0, NULL, "reopen a finished task", false, false},
    [OPT_NEXT] = {"--next", 0, NULL, "also take the next task, in the same step", false, false},
    [OPT_RETRY_IN] = {"--retry-in", 0, "DURATION",
        "allow another attempt after this time; after five attempts the task has failed",
        false, false},
    [OPT_TASK_TOKEN] = {"--token", 0, "N",
        "the token of the claim; default: your current claim on the task", false, false},
    [OPT_CHECKPOINT_DATA] = {"--data", 0, "TEXT",
        "the progress so far, for the agent that continues; accepts `-` and @FILE", false, false},
    [OPT_TERM] = {"--term", 0, "DURATION",
        "how long it lasts without a sign of life; default: 1h, for `work` 30s", false, false},
    [OPT_TASKS_MAX] = {"--limit", 'n', "N", "stop after N tasks", false, false},
    [OPT_CREATE] = {"--create", 0, NULL, "send even if the agent is unknown", false, false},
    [OPT_ACK] = {"--ack", 0, NULL,
        "mark the messages as read, so that they are not shown again", false, false},
    [OPT_DEP_KIND] = {"--kind", 0, "blocks|parent",
        "blocks (default): N waits for M; parent: N is a part of M", false, false},
    [OPT_FILE] = {"--file", 'f', "FILE", "the file that contains the view", false, false},
    [OPT_ENTITY_VIEW] = {"--entity", 0, "ENTITY",
        "for a view of facts: only this entity", false, false},
    [OPT_GIT_MERGE] = {"--git-merge", 0, "PATTERN",
        "have Git merge files like '*.jsonl' with strata; may be repeated", false, true},
    [OPT_GIT_RECORDS] = {"--git-records", 0, NULL,
        "make `git fetch` receive records and `git push` send them; also turns on Git's autostash",
        false, false},
    [OPT_BEFORE_PUSH] = {"--before-push", 0, NULL,
        "for Git's pre-push hook: send new records within 20 s, and never fail", false, false},
    [OPT_COMMITTED] = {"--committed", 0, NULL,
        "the file is committed to Git: rewrite it only after edits and on `view render`",
        false, false},
    [OPT_SEEN_FILE] = {"--seen", 0, NULL,
        "the agent has read FILE: merge its next edit against the current text", false, false},
    [OPT_TAKE_FILE] = {"--take", 0, NULL,
        "record the text of FILE as the next version, without a merge; missing lines are removed",
        false, false},
};

#define ON(id) CLI_SET(id)

const struct cli_command cli_commands[] = {
    {"init", "[DIR]", 0, 1,
     ON(OPT_NAME) | ON(OPT_DRY_RUN) | ON(OPT_JOIN) | ON(OPT_NEW) | ON(OPT_AGENTS) |
         ON(OPT_AGENTS_MD) | ON(OPT_YES) | ON(OPT_GIT_MERGE) | ON(OPT_GIT_RECORDS),
     "set up a workspace, or say where it is",
     "Creates the state directory. In a Git repository it is inside .git, so all work trees share "
     "it and Git never tracks it. Elsewhere it is DIR/.strata. Your files stay unchanged. It is "
     "safe to run init again.\n\n"
     "If a remote of the clone already has a workspace (see `strata sync`), init joins it as "
     "another copy and receives its records. If a remote cannot be reached, init creates "
     "nothing.\n\n"
     "--git-merge sets up `merge-driver` in the clone's configuration and in "
     ".git/info/attributes. `strata uninit` undoes that.\n\n"
     "--git-records sends the records to the joined remote, or to origin. All readers of that "
     "remote can read them. From then on, records travel with commits, and Git's autostash is on "
     "(see `strata help sync`). At a terminal, a new copy offers this.\n\n"
     "--agents writes a plugin into the state directory, and registers Strata with `claude`, "
     "`codex` and `openclaw`. It asks before it runs them. Without a terminal, or with --dry-run, "
     "it prints the commands instead.",
     {{"strata init", "in this directory"},
      {"strata init --git-merge '*.jsonl'", "and merge trackers without loss"},
      {"strata init --dry-run", "only say what would be made"},
      {"strata init --name laptop ~/project", "in ~/project, with a name for this copy"},
      {"strata init --agents", "also set up the agents' clients"}},
     cmd_init, 0},
    {"uninit", "", 0, 0, ON(OPT_YES),
     "undo the set-up of clients and Git; keep the data",
     "Undoes what init changed outside the state directory. Facts, history and all other data "
     "stay, and `strata init` continues with them. Views and tracked files stay too; to end them, "
     "use `strata view remove` and `strata untrack`.\n\n"
     "It asks before it runs a client's program. Without your consent, it prints the commands "
     "instead. If several of your workspaces share a client's entry, the entry stays until you "
     "run uninit in the last one.",
     {{"strata uninit", "undo the set-up"},
      {"strata uninit --yes", "do not ask about each client"}},
     cmd_uninit, 0},
    {"status", "", 0, 0, 0,
     "show an overview of the workspace", NULL,
     {{"strata status", "for people"},
      {"strata status --json", "for programs: .data.pending, .data.replica, ..."}},
     cmd_status, CLI_READS | CLI_OPENS},
    {"doctor", "", 0, 0, ON(OPT_FIX),
     "check the workspace, and repair it with --fix",
     "Reads all logs and compares them with the index. If something needs repair, the exit status "
     "is 1. --fix moves damaged parts aside, and never deletes them.",
     {{"strata doctor", "check"}, {"strata doctor --fix", "check and repair"}},
     cmd_doctor, 0},
    {"beat", "[STATUS]", 0, 1, 0,
     "report that this agent is alive, and what it does",
     "Strata keeps only an agent's last heartbeat. If the status changes, the log records that "
     "too.",
     {{"strata beat \"reviewing #12\" --agent ann", "alive, and busy with this"},
      {"strata beat --agent ann", "still alive, status unchanged"}},
     cmd_beat, CLI_AGENT},
    {"agent list", "", 0, 0, 0,
     "list the agents, with their status and last sign of life",
     "An agent is alive for 2 minutes after its last sign of life. Then it is silent. After an "
     "hour it is gone.",
     {{"strata agent list", "all agents"}},
     cmd_agent_list, CLI_READS | CLI_OPENS},
    {"agent register", "", 0, 0, ON(OPT_FORCE), "register this agent; prints its incarnation",
     "Reserves the name until an hour after the agent's last command. The incarnation is a number "
     "that identifies this start of the agent. Put it in STRATA_INCARNATION. If another process "
     "then takes over the name with --force, Strata refuses the requests of the old one.",
     {{"export STRATA_INCARNATION=$(strata agent register --agent ann)", "at the start"}},
     cmd_agent_register, CLI_AGENT | CLI_OPENS},
    {"agent retire", "", 0, 0, 0, "end this agent's registration", NULL,
     {{"strata agent retire --agent ann", "at the end"}}, cmd_agent_retire, CLI_AGENT | CLI_OPENS},
    {"fact set", "ENTITY ATTRIBUTE VALUE", 3, 3,
     ON(OPT_LINK) | ON(OPT_EXPECT) | ON(OPT_EXPECT_ABSENT),
     "set an attribute to one value",
     "Replaces the value that this copy shows. The answer names the old value, its author and its "
     "age. Once the command has answered, the new value is stored.\n\n"
     "VALUE is literal text. @FILE reads it from a file, and `-` from standard input; both drop "
     "one final newline. @@x means the text @x.",
     {{"strata fact set api port 9090", "one value"},
      {"strata fact set api port 9090 --expect 8080", "only if it is 8080 now; else exit 3"},
      {"strata fact set build lock ann --expect-absent", "only if it has no value"},
      {"strata fact set api owner ann --link", "a value that points at the entity ann"},
      {"git log -1 | strata fact set repo head -", "a longer text"}},
     cmd_fact_set, 0},
    {"fact add", "ENTITY ATTRIBUTE VALUE", 3, 3, ON(OPT_LINK),
     "add a member to an attribute with several values",
     "Replaces nothing: the additions of all agents stay.",
     {{"strata fact add api tag public", "one more tag"},
      {"strata fact add api uses db --link", "one more link to an entity"}},
     cmd_fact_add, 0},
    {"fact remove", "ENTITY ATTRIBUTE VALUE", 3, 3, ON(OPT_LINK),
     "remove one member from an attribute", NULL,
     {{"strata fact remove api tag public", "the other tags stay"}},
     cmd_fact_remove, 0},
    {"fact unset", "ENTITY [ATTRIBUTE]", 1, 2, ON(OPT_EXPECT),
     "remove the value of an attribute, or all values of an entity",
     "The history keeps the old values. Without ATTRIBUTE, it removes all values and members of "
     "the entity in one step.",
     {{"strata fact unset api port", "one attribute"},
      {"strata fact unset api", "the whole entity"},
      {"strata fact unset build lock --expect ann", "only if it is ann now; else exit 3"}},
     cmd_fact_unset, 0},
    {"fact get", "ENTITY ATTRIBUTE", 2, 2, ON(OPT_AS_OF),
     "print a value, and nothing else",
     "Prints only the value, or the members one per line. If another value was written at the "
     "same time, a note on standard error names it. If there is no value, the exit status is 1.",
     {{"strata fact get api port", "9090"},
      {"strata fact get api port --as-of 2h", "what it was two hours ago"}},
     cmd_fact_get, CLI_READS},
    {"fact list", "[ENTITY]", 0, 1,
     ON(OPT_ATTRIBUTE) | ON(OPT_AUTHOR) | ON(OPT_SINCE) | ON(OPT_UNTIL) | ON(OPT_AS_OF) |
         ON(OPT_LIMIT) | ON(OPT_AFTER) | ON(OPT_ALL_ABSENT),
     "list facts",
     "Tasks, messages and tracked files are stored as entities too. To list one, name it: `strata "
     "fact list file:MEMORY.md`.",
     {{"strata fact list", "all facts, the first 50"},
      {"strata fact list api", "one entity"},
      {"strata fact list --author ann --since 1d", "what ann wrote since yesterday"},
      {"strata fact list --after api/port", "the next page"}},
     cmd_fact_list, CLI_READS},
    {"history", "ENTITY [ATTRIBUTE]", 1, 2, ON(OPT_LIMIT),
     "list the writes to an entity or an attribute, newest first", NULL,
     {{"strata history api port", "one attribute"}, {"strata history api", "one entity"}},
     cmd_history, CLI_READS},
    {"search", "WORDS", 1, 64, ON(OPT_LIMIT),
     "search the facts for words",
     "Each word must occur in the entity's name, the attribute's name or the value. Matches of "
     "whole words come first, then matches of prefixes.",
     {{"strata search api port", "facts with both words"}},
     cmd_search, CLI_READS},
    {"count", "[NAME [+N|-N]]", 0, 2, 0,
     "read or change a counter",
     "Prints only the counter's value. The counts of all agents and copies add up, and a merge "
     "loses none. A power cut may lose the last seconds. Without NAME, it lists all counters.",
     {{"strata count builds +1", "count one more"},
      {"strata count builds", "how many"},
      {"strata count", "all counters"}},
     cmd_count, 0},
    {"pending", "", 0, 0, ON(OPT_UNSEEN) | ON(OPT_LIMIT),
     "list what waits for a decision",
     "If two copies write an attribute at the same time, Strata keeps both values and shows one "
     "of them. Each such conflict has an ID, and its values are numbered from 1. `strata resolve` "
     "settles it.\n\n"
     "The list also has operations that are in doubt or need approval, and tasks that have no "
     "retries left. Notes name the commands that settle them.",
     {{"strata pending", "values in conflict"},
      {"strata pending --unseen", "values that were overwritten unread"}},
     cmd_pending, CLI_READS | CLI_OPENS},
    {"resolve", "[ID]", 0, 1,
     ON(OPT_TAKE) | ON(OPT_VALUE) | ON(OPT_LINK) | ON(OPT_SEEN) | ON(OPT_ALL_PENDING) |
         ON(OPT_UNDER),
     "settle a pending conflict",
     "ID comes from `strata pending`. The values that were not taken stay in the history.",
     {{"strata resolve ID --take 2", "the second value"},
      {"strata resolve ID --take latest", "the latest"},
      {"strata resolve ID --value 9091", "another one"},
      {"strata resolve ID --seen", "mark an overwritten value as seen"},
      {"strata resolve --all --take latest --under api", "all conflicts of one entity"}},
     cmd_resolve, 0},
    {"add", "TITLE", 1, 1,
     ON(OPT_DEPENDS) | ON(OPT_FOR_AGENT) | ON(OPT_PRIORITY) | ON(OPT_NOT_BEFORE) |
         ON(OPT_PARENT) | ON(OPT_CHANNEL) | ON(OPT_TASK_KEY) | ON(OPT_DATA),
     "add a task; prints its number",
     "A task's number never changes. On every copy except the first, the number ends with the "
     "copy's name: 143@pi-3f9a2c. If only one task matches, 143@pi is enough.",
     {{"strata add \"build frontend\"", "143"},
      {"strata add \"deploy\" --after 143 --priority 0", "ready when 143 is done"},
      {"strata add \"review\" --agent ann --channel docs", "for ann, in a channel of its own"},
      {"strata add \"nightly\" --key nightly-2026-11-23", "a repeat adds no second task"}},
     cmd_add, 0},
    {"ready", "", 0, 0, ON(OPT_CHANNEL) | ON(OPT_FOR_AGENT) | ON(OPT_PARENT) | ON(OPT_LIMIT),
     "list the tasks that can start now, most urgent first",
     "Lists the open tasks that wait for nothing, by priority and then by number.",
     {{"strata ready", "the first 50"},
      {"strata ready --agent ann --limit 1", "the task that ann would get next"}},
     cmd_ready, CLI_READS | CLI_OPENS},
    {"list", "", 0, 0,
     ON(OPT_BLOCKED) | ON(OPT_TREE) | ON(OPT_DOT) | ON(OPT_ALL_TASKS) | ON(OPT_CHANNEL) |
         ON(OPT_FOR_AGENT) | ON(OPT_PARENT) | ON(OPT_AFTER_TASK) | ON(OPT_LIMIT),
     "list the unfinished tasks, by number",
     "--blocked shows what each waiting task waits for. It also shows cycles, which can arise "
     "when two copies add dependencies.",
     {{"strata list", "the first 50"},
      {"strata list --blocked", "which task waits for which"},
      {"strata list --tree --all", "all tasks with their parts"},
      {"strata list --dot | dot -Tsvg > tasks.svg", "a picture"}},
     cmd_list, CLI_READS},
    {"show", "N", 1, 1, 0, "show one task, with its history", NULL,
     {{"strata show 143", "for people"}, {"strata show 143 --json", "for programs"}},
     cmd_show, CLI_READS | CLI_OPENS},
    {"update", "N", 1, 1,
     ON(OPT_TITLE) | ON(OPT_FOR_AGENT) | ON(OPT_PRIORITY) | ON(OPT_NOT_BEFORE) | ON(OPT_PARENT) |
         ON(OPT_CHANNEL) | ON(OPT_DATA) | ON(OPT_TASK_STATE) | ON(OPT_REOPEN),
     "change a task",
     "An empty text removes a value: --agent \"\".",
     {{"strata update 143 --priority 0", "make it most urgent"},
      {"strata update 143 --state blocked", "hold it until --state open"},
      {"strata update 143 --reopen", "it was not done after all"}},
     cmd_update, 0},
    {"dep add", "N M", 2, 2, ON(OPT_DEP_KIND), "make task N wait for task M",
     "If M already waits for N, Strata refuses and prints the cycle. With --kind parent, N "
     "becomes a part of M.",
     {{"strata dep add 143 141", "143 is not ready before 141 is done"}},
     cmd_dep_add, 0},
    {"dep remove", "N M", 2, 2, ON(OPT_DEP_KIND), "stop task N from waiting for task M", NULL,
     {{"strata dep remove 143 141", "143 no longer waits for 141"}}, cmd_dep_remove, 0},
    {"next", "", 0, 0, ON(OPT_CHANNEL) | ON(OPT_TERM),
     "take the most urgent ready task",
     "Claims the task, so that no other agent gets it. The claim lasts an hour, and each of your "
     "commands extends it. If an agent worked on the task before, the answer includes its last "
     "checkpoint. If no task is ready within --wait, the exit status is 5, and the error says "
     "which agents hold tasks.",
     {{"strata next --agent ann", "take ann's next task"},
      {"strata next --wait 60s --json",
       "for scripts: data.seq, data.title, data.token, data.checkpoint"}},
     cmd_next, CLI_OPENS},
    {"claim", "N", 1, 1, ON(OPT_TERM), "take a specific task", NULL,
     {{"strata claim 143", "exit 5 if another agent holds it"}}, cmd_claim, CLI_AGENT},
    {"release", "N", 1, 1, ON(OPT_TASK_TOKEN), "give a task back, for others to take", NULL,
     {{"strata release 143", "end your claim"}}, cmd_release, 0},
    {"checkpoint", "N", 1, 1, ON(OPT_CHECKPOINT_DATA) | ON(OPT_TASK_TOKEN),
     "save the progress of a task",
     "The next agent that takes the task continues from this checkpoint. If the task is no longer "
     "yours, the exit status is 3.",
     {{"strata checkpoint 143 --data @progress.md", "from a file"}}, cmd_checkpoint, 0},
    {"done", "N", 1, 1, ON(OPT_RESULT) | ON(OPT_TASK_TOKEN) | ON(OPT_NEXT) | ON(OPT_CHANNEL),
     "finish a task",
     "Tasks that waited only for this one become ready. Strata accepts one result, and only from "
     "the agent that holds the task. It refuses a second, different result with exit status 3. If "
     "another copy decides, Strata keeps the report, and that copy accepts it if the claim still "
     "holds.",
     {{"strata done 143", "done"},
      {"strata done 143 --result @report.md", "with a result"},
      {"strata done 143 --next --json", "also take the next task"}},
     cmd_done, 0},
    {"fail", "N", 1, 1, ON(OPT_REASON) | ON(OPT_TASK_TOKEN) | ON(OPT_RETRY_IN),
     "report that a task failed",
     "Tasks that depend on it keep waiting. To unblock them, reopen and finish it, or cancel it.",
     {{"strata fail 143 --reason \"no credentials\"", "with the reason"},
      {"strata fail 143 --reason \"rate limit\" --retry-in 5m", "ready again in 5 minutes"}},
     cmd_fail, 0},
    {"work", "-- COMMAND [ARGUMENT ...]", 1, 4096,
     ON(OPT_CHANNEL) | ON(OPT_TERM) | ON(OPT_RETRY_IN) | ON(OPT_TASKS_MAX),
     "take tasks, and run a command for each",
     "The command gets the task as JSON on standard input. Its environment has STRATA_TASK, "
     "STRATA_TASK_TITLE and STRATA_FENCE (the claim's token). STRATA_CHECKPOINT names a file with "
     "the last checkpoint. What the command writes there becomes the new checkpoint.\n\n"
     "If the command exits with 0, the task is done, and the output is its result. Any other "
     "status fails the task or, with --retry-in, gives it back.\n\n"
     "The worker renews the claim while the command runs, and the claim ends with the worker. If "
     "a renewal comes too late, the command is stopped. On SIGTERM, the worker forwards the "
     "signal and gives the task back.\n\n"
     "With --wait, the worker exits when no task was ready for that long. Otherwise it keeps "
     "running.",
     {{"strata work --agent coder -- ./solve.sh", "keep running"},
      {"strata work --wait 0s -- ./solve.sh", "exit when no task is ready"}},
     cmd_work, CLI_WRAPS | CLI_AGENT},
    {"send", "AGENT TEXT", 2, 2, ON(OPT_CREATE) | ON(OPT_DATA), "send a message to an agent",
     "The message stays in the agent's inbox, on every copy, until the agent acknowledges it. An "
     "inbox holds at most 1,000 messages.",
     {{"strata send ann \"the API has changed, see 143\"", "prints its number"}}, cmd_send, 0},
    {"inbox", "[N ...]", 0, 100, ON(OPT_ACK) | ON(OPT_LIMIT), "read your messages",
     "--ack acknowledges the messages that are shown. If you give numbers, only those messages "
     "are shown.",
     {{"strata inbox --agent ann --ack", "read and acknowledge"},
      {"strata inbox --wait 60s", "wait for a message; exit 5 if none arrives"}},
     cmd_inbox, CLI_AGENT | CLI_OPENS},
    {"cancel", "N", 1, 1, ON(OPT_REASON), "cancel a task that is no longer needed",
     "Tasks that depend on it stop waiting for it.",
     {{"strata cancel 143 --reason \"done by hand\"", "with the reason"}},
     cmd_cancel, 0},
    {"once", "-- COMMAND [ARGUMENT ...]", 1, 4096,
     ON(OPT_KEY) | ON(OPT_CLASS) | ON(OPT_VALID_FOR) | ON(OPT_TIMEOUT) | ON(OPT_NEEDS_APPROVAL) |
         ON(OPT_NOTHING_ON) | ON(OPT_CHECK),
     "run a command at most once, across all agents and restarts",
     "The first caller of a key runs the command. While it runs, other callers wait; --wait "
     "limits that. As long as the result is kept, later callers get the same output and exit "
     "status, byte for byte. Strata keeps up to 64,512 bytes each of standard output and standard "
     "error. The command's environment has STRATA_OP_KEY and STRATA_FENCE.\n\n"
     "If the process dies while the command runs, the outcome is unknown, and the operation is in "
     "doubt. It does not run again until a person finds out what happened and runs `strata op "
     "settle`.\n\n"
     "With --class idempotent, or keyed within --valid-for, an operation in doubt runs again "
     "without a person. With --class queryable, Strata runs the --check command. If the check "
     "exits with 0, the action happened, and the check's output is the result. Only a person can "
     "declare that nothing happened, because the effect may still arrive.\n\n"
     "The exit status is the command's own. Strata's own statuses are 110 higher than usual: 113 "
     "the key stands for another action, 115 timed out, 116 unavailable, 117 in doubt.",
     {{"strata once --key deploy-42 -- ./deploy.sh staging", "deploys once"},
      {"strata once --key mail-7 --nothing-happened-on 75 -- ./send-mail 7",
       "exit 75 means that nothing was sent"},
      {"strata once --key pay-9 --needs-approval -- ./pay 9", "a person approves first"}},
     cmd_once, CLI_WRAPS},
    {"op list", "", 0, 0, ON(OPT_STATE) | ON(OPT_LIMIT) | ON(OPT_AFTER),
     "list the once-only operations", NULL,
     {{"strata op list --state in_doubt", "what waits for a person"}},
     cmd_op_list, CLI_READS},
    {"op show", "KEY", 1, 1, 0, "show one operation, with its result", NULL,
     {{"strata op show deploy-42 --json",
       "for scripts: data.state, data.token, data.attempts, data.result"}},
     cmd_op_show, CLI_READS},
    {"op settle", "KEY", 1, 1,
     ON(OPT_OUTCOME) | ON(OPT_EVIDENCE) | ON(OPT_RESULT) | ON(OPT_BY),
     "record the outcome of an operation in doubt (people only)",
     "Strata refuses while a process of the operation still runs. It also refuses without a "
     "terminal, or if the environment shows that an agent is calling. This prevents mistakes; it "
     "is not a security barrier.",
     {{"strata op settle mail-7 --outcome committed --evidence \"it is in the outbox\"",
       "it happened"},
      {"strata op settle mail-7 --outcome retry --evidence \"the outbox is empty\"",
       "it did not; the next caller runs it"}},
     cmd_op_settle, 0},
    {"op approve", "KEY", 1, 1, ON(OPT_BY) | ON(OPT_REASON),
     "approve an operation (people only)",
     NULL, {{"strata op approve pay-9", "the next caller runs it"}}, cmd_op_approve, 0},
    {"op reject", "KEY", 1, 1, ON(OPT_BY) | ON(OPT_REASON),
     "reject an operation (people only)",
     NULL, {{"strata op reject pay-9 --reason \"wrong account\"", "it is never run"}},
     cmd_op_reject, 0},
    {"op again", "KEY", 1, 1, ON(OPT_BY) | ON(OPT_REASON),
     "let an ended operation run once more (people only)", NULL,
     {{"strata op again deploy-42 --reason \"rolled back by hand\"", "the next caller runs it"}},
     cmd_op_again, 0},
    {"op begin", "", 0, 0,
     ON(OPT_KEY) | ON(OPT_PARAMS) | ON(OPT_CLASS) | ON(OPT_VALID_FOR) | ON(OPT_NEEDS_APPROVAL) |
         ON(OPT_TERM),
     "ask for the right to make a call that must not happen twice",
     "For programs that make the call themselves. `op begin` prints a token. Run `op start` just "
     "before the call. Then run `op report` with the result, or `op refuse` if you are certain "
     "that nothing happened.\n\n"
     "Report within the term; `op renew` restarts it. If the term ends first, a started operation "
     "is in doubt, and an unstarted one is free again.\n\n"
     "Exit status: 0 proceed, the token is printed; 3 the key stands for another action; 4 a "
     "person has to approve it; 5 another process is running it; 7 in doubt; 8 already done, the "
     "result is printed; 9 it ended without effect, or its result was pruned.",
     {{"token=$(strata op begin --key mail-7 --params @mail.txt)", "ask first"},
      {"strata op start mail-7 --token $token && ./send", "record the start, then call"},
      {"strata op report mail-7 --token $token --result @answer.txt", "it happened"}},
     cmd_op_begin, 0},
    {"op start", "KEY", 1, 1, ON(OPT_TOKEN), "record that the call starts now",
     "Once the command has answered, the start is on disk. Strata accepts it only once. Make the "
     "call only if the exit status is 0.",
     {{"strata op start mail-7 --token $token", "just before the call"}}, cmd_op_start, 0},
    {"op renew", "KEY", 1, 1, ON(OPT_TOKEN) | ON(OPT_TERM),
     "restart the term of an operation", NULL,
     {{"strata op renew mail-7 --token $token --term 10m", "ten more minutes"}}, cmd_op_renew, 0},
    {"op report", "KEY", 1, 1, ON(OPT_TOKEN) | ON(OPT_RESULT),
     "record that the call happened, with its result",
     "Every later caller of the key gets this result.",
     {{"strata op report mail-7 --token $token --result @answer.txt", "it happened"}},
     cmd_op_report, 0},
    {"op refuse", "KEY", 1, 1, ON(OPT_TOKEN) | ON(OPT_EVIDENCE),
     "record that nothing happened: the call was refused, or never made", NULL,
     {{"strata op refuse mail-7 --token $token --evidence \"550 no such user\"", "with the proof"}},
     cmd_op_refuse, 0},
    {"op prune", "", 0, 0, ON(OPT_OLDER_THAN),
     "forget the results of operations that ended long ago",
     "The keys stay known. A later caller learns that the result was pruned, and the operation "
     "does not run again. Operations in doubt are not pruned.",
     {{"strata op prune --older-than 90d", "results of the last 90 days stay"}}, cmd_op_prune, 0},
    {"lock", "NAME -- COMMAND [ARGUMENT ...]", 1, 4096, ON(OPT_TTL),
     "run a command while holding a lock",
     "Strata renews the lock while the command runs. The default term (--ttl) is 30s. If a "
     "renewal comes too late, or Strata is killed, the command and its process group are asked to "
     "stop. They are killed before the term ends.\n\n"
     "A descendant that left the group keeps running. It can check STRATA_FENCE in its "
     "environment, a token that only grows (see `strata help fence`).\n\n"
     "Without --wait, Strata does not wait for the lock. The exit status is the command's own, "
     "113 if the lock was lost, or 115 if waiting timed out.",
     {{"strata lock deploy --wait 10s -- ./deploy.sh", "one at a time"}},
     cmd_lock, CLI_WRAPS},
    {"lock acquire", "NAME", 1, 1, ON(OPT_TTL), "take a lock; prints its token",
     "The default term (--ttl) is an hour. If the lock is not free within --wait, the exit status "
     "is 5.",
     {{"token=$(strata lock acquire deploy --ttl 10m --wait 5s)", "for programs"}},
     cmd_lock_acquire, 0},
    {"lock renew", "NAME", 1, 1, ON(OPT_TTL) | ON(OPT_TOKEN), "restart the term of a lock",
     "If the token is not the current one, the lock is lost, and the exit status is 3.",
     {{"strata lock renew deploy --token $token --ttl 10m", "still needed"}},
     cmd_lock_renew, 0},
    {"lock release", "NAME", 1, 1, ON(OPT_TOKEN), "give a lock back", NULL,
     {{"strata lock release deploy --token $token", "done"}}, cmd_lock_release, 0},
    {"lock list", "", 0, 0, 0, "list the locks, with their holders and remaining terms", NULL,
     {{"strata lock list", "all locks"}}, cmd_lock_list, CLI_READS | CLI_OPENS},
    {"fence", "NAME TOKEN", 2, 2, 0, "check that a token is the current one of a lock",
     "If the token is not current, the exit status is 3. The lock can be lost before you act on "
     "the answer. For a guarantee, the service that you write to must check the token.",
     {{"strata fence deploy $STRATA_FENCE && ./step-2.sh",
       "continue only while the lock is held"}}, cmd_fence, CLI_READS},
    {"reserve", "PATTERN", 1, 1, ON(OPT_SHARED) | ON(OPT_REASON) | ON(OPT_TTL),
     "reserve paths of this work tree; prints a token",
     "PATTERN is relative to the work tree. * and ? match within a name, and ** matches any "
     "directories. If another agent has reserved some of the paths, the exit status is 5. Two "
     "--shared reservations may overlap. An overlap with another work tree only causes a warning, "
     "because its files are separate.\n\n"
     "The default term (--ttl) is an hour. Reserving again restarts it. A reservation is an "
     "agreement between agents: it does not stop an editor from writing.",
     {{"strata reserve 'src/**' --agent ann --reason \"renaming\"", "these files are ann's"},
      {"strata reserve 'docs/*.md' --shared", "other agents may share them"}},
     cmd_reserve, CLI_AGENT},
    {"reserve check", "PATH", 1, 1, 0, "show the reservations of a path",
     "If another agent has an exclusive reservation of the path in this work tree, the exit "
     "status is 3.",
     {{"strata reserve check src/main.c", "before you write"}}, cmd_reserve_check, CLI_READS},
    {"reserve list", "", 0, 0, 0, "list the reservations", NULL,
     {{"strata reserve list", "all work trees"}}, cmd_reserve_list, CLI_READS},
    {"reserve release", "PATTERN", 1, 1, ON(OPT_TOKEN), "give reserved paths back", NULL,
     {{"strata reserve release 'src/**' --token $token", "done"}}, cmd_reserve_release, 0},
    {"coordinator show", "", 0, 0, 0,
     "show which copy decides about claims, locks and once-only operations",
     NULL, {{"strata coordinator show", "here or elsewhere"}},
     cmd_coordinator_show, CLI_READS | CLI_OPENS},
    {"coordinator move", "", 0, 0,
     ON(OPT_TO) | ON(OPT_ACCEPT) | ON(OPT_FORCE) | ON(OPT_REASON) | ON(OPT_BY),
     "let another copy decide (people only)",
     "--to DIR hands over at once to the copy of this workspace in DIR.\n\n"
     "If this machine cannot reach the other copy, take three steps. First, seal the ledger here "
     "with --to PLACE; `strata coordinator show` on the other copy prints its place. Second, "
     "transfer the ledger with `strata merge-state`, or with `strata sync REMOTE --ledger` on "
     "both copies. Third, use --accept on the other copy. Until then, no copy decides.\n\n"
     "Use --force only if the deciding copy is lost for good. This copy cannot know what ran "
     "there last. So every unfinished operation and every unknown key is in doubt from then on, "
     "and does not run. Locks and claims that only the lost copy knew may still be held: wait "
     "until their terms end.",
     {{"strata coordinator move --to ~/box/project --reason \"the laptop travels\"", "hand over"},
      {"strata coordinator move --to box:5f3a9e10c2b84d67 --reason \"the laptop travels\"",
       "seal, for a copy that is not reachable"},
      {"strata coordinator move --accept", "on the other copy, once it has the ledger"},
      {"strata coordinator move --force --reason \"the laptop was stolen\"",
       "this copy decides from now on"}},
     cmd_coordinator_move, 0},
    {"coordinator clear", "", 0, 0, ON(OPT_EVIDENCE) | ON(OPT_BY),
     "let new keys run again after a forced move or a restore (people only)",
     "After a forced move or a restore, every unknown key starts in doubt: it may have run in the "
     "part of the ledger that is lost. This ends that. If an agent then asks for a key that only the "
     "lost part knew, its command runs a second time. So let the agents repeat their unfinished work "
     "first: its keys are then in doubt, and stay so until you settle them.",
     {{"strata coordinator clear --evidence \"the bank shows no payment since the backup\"",
       "after you have checked"}},
     cmd_coordinator_clear, CLI_OPENS},
    {"restored", "", 0, 0, ON(OPT_REASON) | ON(OPT_BY),
     "declare that this machine was rolled back",
     "Strata notices by itself when its files are restored with cp, rsync or tar. It cannot notice "
     "when a whole machine or disk returns to a snapshot. Run this after such a rollback, before "
     "any agent starts.\n\n"
     "Tasks get numbers that no forgotten task had. If this copy decides, every operation that had "
     "not ended, and every key that it does not know, is in doubt from then on, as after `strata "
     "coordinator move --force`. A person ends that with `strata coordinator clear`.",
     {{"strata restored --reason \"snapshot of Monday\"", "after a rollback"}},
     cmd_restored, CLI_OPENS},
    {"log", "", 0, 0, ON(OPT_FOLLOW) | ON(OPT_LIMIT) | ON(OPT_SINCE_CURSOR) | ON(OPT_OPS),
     "list events, in the order of their arrival on this copy",
     "Prints the last events. With --since, it prints the first events after that point, so that "
     "a program can continue where it stopped. One command's changes to a task form one line, "
     "which counts once for --limit. With --json, each change counts. --follow --json prints one "
     "JSON object per line.\n\n"
     "--ops prints the ledger: the agents' requests, in the order that decides between them. `op "
     "show`, `lock list` and `show` print the current state.",
     {{"strata log", "the last 50"},
      {"strata log --since 120", "what came after 120"},
      {"strata log --follow --json", "a stream for programs"},
      {"strata log --ops", "requests for operations, locks and claims"}},
     cmd_log, CLI_READS},
    {"log verify", "", 0, 0, 0, "check every link of the ledger, and print its head",
     "Two copies with the same head have the same once-only operations, locks and claims in the "
     "same order. If a link is broken, the message names it, and the exit status is 1.",
     {{"strata log verify", "the whole ledger"}}, cmd_log_verify, CLI_READS | CLI_OPENS},
    {"import", "FILE", 1, 1, ON(OPT_FORMAT_IN) | ON(OPT_DRY_RUN),
     "import facts or tasks from a file",
     "The whole file is checked before the first fact is written. Importing it again adds "
     "nothing. `-` reads standard input.",
     {{"strata import facts.jsonl", "facts that `strata export` wrote"},
      {"strata import memory.json --format memory", "the store of the MCP memory server"},
      {"strata import issues.jsonl --format beads", "tasks, with their dependencies"},
      {"strata import QUEUE.md", "tasks: a list with boxes, or headings with a status"},
      {"strata import facts.csv --dry-run", "only check"}},
     cmd_import, 0},
    {"export", "", 0, 0, ON(OPT_FORMAT_OUT) | ON(OPT_ENTITY) | ON(OPT_OUTPUT) | ON(OPT_AS_OF),
     "print all facts, or all tasks, in a format for other programs", NULL,
     {{"strata export > facts.jsonl", "all facts, one JSON object per line"},
      {"strata export --format beads > issues.jsonl", "all tasks"},
      {"strata export --format dot | dot -Tsvg > facts.svg", "a picture of the links"}},
     cmd_export, CLI_READS},
    {"merge-state", "DIR", 1, 1, ON(OPT_ADOPT),
     "receive the records of another copy of this workspace",
     "DIR is the other copy's state directory, or a directory that contains it. Strata only reads "
     "DIR. It is safe to run this again.",
     {{"strata merge-state /mnt/usb/project", "from a copy on a USB stick"}},
     cmd_merge_state, CLI_OPENS},
    {"prime", "", 0, 0, 0,
     "print what an agent needs to know when it starts",
     "Prints, in Markdown, the agent's unfinished task with its last checkpoint, its messages, "
     "the ready tasks, what is pending, and the rules of the workspace.",
     {{"strata prime --agent ann", "for ann"}},
     cmd_prime, CLI_READS},
    {"hook", "NAME", 1, 1, 0,
     "run a client's hook: session-start, pre-edit, post-read, post-edit, session-end",
     "An agent's client calls this, with JSON on standard input.\n\n"
     "session-start prints `strata prime` and sets the session's agent name. If another agent has "
     "reserved the file, pre-edit refuses the edit with exit status 2. post-read and post-edit "
     "let Strata merge an edit of a tracked file against the text that the agent has read. "
     "session-end releases the agent's reservations. A hook ignores its own errors.",
     {{"strata hook session-start",
       "in the client's settings; `strata init --agents` writes them"}},
     cmd_hook, CLI_READS},
    {"mcp", "", 0, 0, ON(OPT_MEMORY),
     "run the Model Context Protocol server on standard input and output",
     "A client starts one server for each agent. Any number of servers can share a workspace. The "
     "server supports the protocol revisions 2026-07-28, 2025-11-25 and 2025-06-18. It exits when "
     "the client closes the connection.\n\n"
     "With --memory, it replaces the reference memory server, with the same tools, arguments and "
     "results. If MEMORY_FILE_PATH names a file, the server imports it at the first start, and "
     "never writes it. It then uses the workspace of that file's directory, and creates one if "
     "necessary.",
     {{"claude mcp add strata -- strata mcp", "for Claude Code"},
      {"MEMORY_FILE_PATH=~/memory.jsonl strata mcp --memory", "a memory for several agents"}},
     cmd_mcp, CLI_ENDLESS},
    {"merge-driver", "BASE OURS THEIRS [MARKER_SIZE] [PATH]", 3, 5, 0,
     "merge three versions of a file into OURS, for Git",
     "Works outside a workspace too. The driver recognises JSON Lines by the extension of PATH or "
     "by the content, and merges them by record and by field. It loses no addition or change. A "
     "deleted record stays deleted, unless the other side changed it.\n\n"
     "If both sides changed the same lines of Markdown, the driver keeps both versions, ours "
     "first. Other text gets Git's conflict markers. If the state has seen both sides of a view, "
     "the driver renders the view from the state. Otherwise it merges the view by lines.\n\n"
     "Standard error lists what a person should review; with --json it lists everything that was "
     "merged. If Git calls the driver in a workspace, conflicts also appear in `strata pending`. "
     "The exit status is 0 if nothing is lost, and 1 if the merge failed.",
     {{"strata merge-driver %O %A %B %L %P", "as Git calls it"},
      {"strata merge-driver base.jsonl ours.jsonl theirs.jsonl",
       "by hand; the result is in ours.jsonl"}},
     cmd_merge_driver, 0},
    {"view add", "heartbeat|facts|queue", 1, 1,
     ON(OPT_FILE) | ON(OPT_ENTITY_VIEW) | ON(OPT_CHANNEL) | ON(OPT_COMMITTED),
     "show a part of the state as Markdown, to read and to edit",
     "heartbeat shows the agents' statuses in HEARTBEAT.md. facts shows a table in FACTS.md or, "
     "with --entity, one entity in ENTITY.md. queue shows the tasks in QUEUE.md; --channel "
     "selects one channel.\n\n"
     "A view is a block between two comments. The rest of the file stays yours. You can change "
     "the block with any editor. The next strata command in this work tree records the edit.",
     {{"strata view add heartbeat --file AGENTS-STATUS.md", "the agents' statuses"},
      {"strata view add facts", "all facts"},
      {"strata view add facts --entity api --file docs/api.md", "a page for one entity"},
      {"strata view add queue --channel docs", "tasks as a list with boxes"}},
     cmd_view_add, 0},
    {"view remove", "NAME", 1, 1, ON(OPT_FILE) | ON(OPT_ENTITY_VIEW) | ON(OPT_CHANNEL),
     "remove a view from its file",
     "Strata records any edits first. The data stays in the state. If the file contains nothing "
     "else, it is deleted.",
     {{"strata view remove heartbeat", "remove the block"}}, cmd_view_remove, 0},
    {"view list", "", 0, 0, 0, "list the views of this work tree", NULL,
     {{"strata view list", "names and files"}}, cmd_view_list, CLI_READS | CLI_OPENS},
    {"view render", "", 0, 0, 0, "record all edits and write all views",
     "Every command does this for the files that changed. This command reads every file, and also "
     "writes the views that were added with --committed.",
     {{"strata view render", "before a commit"}}, cmd_view_render, CLI_OPENS},
    {"track", "[FILE ...]", 0, 1024, ON(OPT_SEEN_FILE) | ON(OPT_TAKE_FILE),
     "share a text file, merged by lines; without FILE, list such files",
     "You can change a tracked file with any editor. The next strata command records the edit, "
     "and merges it by lines with other edits from this copy and from others. If two edits change "
     "the same lines, Strata keeps both versions; see `strata pending`.\n\n"
     "A pattern in quotes tracks the matching files of one directory, including future ones. A "
     "file can hold up to 240 KiB of UTF-8. If a file is missing, Strata writes it again.\n\n"
     "If Git restores an older text (checkout, stash, reset), Strata leaves the file alone until "
     "it is edited. `track FILE` brings it up to date. `track --take FILE` makes the older text "
     "current on all copies.",
     {{"strata track MEMORY.md", "one file"},
      {"strata track 'memory/*.md'", "all in a directory, later ones too"},
      {"strata track --seen MEMORY.md --agent ann", "for hooks: ann has read it now"}},
     cmd_track, 0},
    {"untrack", "FILE ...", 1, 1024, 0, "stop tracking a file",
     "The file stays as it is, and so does its history.",
     {{"strata untrack MEMORY.md", "make it an ordinary file again"}}, cmd_untrack, 0},
    {"append", "FILE TEXT", 2, 2, 0, "append a line to a file",
     "Appends the text in one write. Once the command has answered, the text is on disk. Many "
     "processes can append at once. The file need not be tracked.",
     {{"strata append memory/today.md \"- the port is 9090\"", "one line"},
      {"git log -1 | strata append log.md -", "a longer text"}},
     cmd_append, 0},
    {"watch", "", 0, 0, 0, "record edits at once, and keep the views up to date",
     "Runs until you stop it. It prints a line whenever it records an edit or writes a file; with "
     "--json, one JSON object per line. If a program truncates a tracked file and closes it, that "
     "counts as an edit too. To get the earlier text, run `strata fact get file:FILE text --as-of "
     "TIME`.",
     {{"strata watch", "in a terminal of its own"}}, cmd_watch, CLI_ENDLESS},
    {"sync", "[REMOTE]", 0, 1,
     ON(OPT_WATCH) | ON(OPT_DRY_RUN) | ON(OPT_YES) | ON(OPT_LEDGER) | ON(OPT_GIT_RECORDS) |
         ON(OPT_BEFORE_PUSH),
     "exchange records with other copies through a Git repository",
     "REMOTE is a remote of the clone, or the address or path of a repository. A plain bare "
     "repository is enough. Without REMOTE, Strata syncs with every remote that you agreed to "
     "before. You can interrupt a sync at any time and run it again.\n\n"
     "Each copy sends only its own records, on its own reference under refs/strata/. So all "
     "copies must share at least one remote. Strata never pushes by force, and Git's branches, "
     "index and work trees are not touched.\n\n"
     "All readers of the remote can read the records. So the first sync with a remote asks for "
     "your consent. Without a terminal, it needs --yes. The ledger holds claims and operations, "
     "including their output. It is sent only after --ledger, which also asks once. Other copies "
     "can then read the ledger, and continue it after `strata coordinator move`.\n\n"
     "--git-records makes records travel with commits. `git fetch` then receives them from "
     "REMOTE, and the clone's pre-push hook sends them before the commits. It also makes Git "
     "merge tracked files with Strata, and turns on merge.autoStash and rebase.autoStash unless "
     "you have set them. At a terminal, the first sync with a remote offers this. `strata uninit` "
     "undoes it.\n\n"
     "--wait limits the wait for each answer of the remote. The default is 10m.",
     {{"strata sync origin", "asks only the first time"},
      {"strata sync origin --git-records", "and from now on with each `git fetch` and `git push`"},
      {"strata sync", "with all remotes that were agreed to"},
      {"strata sync --watch 1m", "every minute, until it is interrupted"},
      {"strata sync origin --dry-run", "show what would be sent, and whether there is news"}},
     cmd_sync, 0},
    {"completion", "bash|zsh|fish", 1, 1, 0,
     "print a completion script for a shell", NULL,
     {{"source <(strata completion bash)", "in ~/.bashrc"},
      {"strata completion fish > ~/.config/fish/completions/strata.fish", "for fish"}},
     cmd_completion, CLI_READS},
    {"__complete", "-- WORD ...", 1, 4096, 0, "print the candidates for the last word", NULL,
     {{"strata __complete -- fact s", "as the completion scripts call it"}},
     cmd_complete, CLI_READS | CLI_HIDDEN},
    {"help", "[COMMAND]", 0, 2, ON(OPT_MAN) | ON(OPT_ALL_HELP),
     "explain a command", NULL,
     {{"strata help --all", "all commands"}, {"strata help fact set", "one command"}},
     cmd_help, CLI_READS},
};
/* clang-format on */

const size_t cli_command_count = sizeof(cli_commands) / sizeof(cli_commands[0]);

const struct cli_group cli_everyday[] = {
    {"Start", {"init", "prime"}},
    {"Tasks", {"add", "next", "done"}},
    {"Facts and messages", {"fact set", "fact get", "send", "inbox"}},
    {"Files", {"track"}},
    {"Once and locks", {"once", "lock"}},
    {"Operator", {"status", "pending", "sync"}},
    {NULL, {NULL}},
};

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

static const struct cli_command *find_exact(const char *name)
{
    for (size_t i = 0; i < cli_command_count; i++)
        if (strcmp(cli_commands[i].name, name) == 0)
            return &cli_commands[i];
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
    for (size_t i = 0; i < cli_command_count; i++)
        if (strncmp(cli_commands[i].name, word, n) == 0 && cli_commands[i].name[n] == ' ')
            return true;
    return false;
}

#define DISTANCE_SIZE_MAX 64

unsigned cli_edit_distance(const char *a, const char *b)
{
    size_t n = strnlen(a, DISTANCE_SIZE_MAX), m = strnlen(b, DISTANCE_SIZE_MAX);
    unsigned rows[3][DISTANCE_SIZE_MAX + 1];
    unsigned *before = rows[0], *above = rows[1], *row = rows[2];

    for (size_t j = 0; j <= m; j++)
        above[j] = (unsigned)j;
    for (size_t i = 1; i <= n; i++) {
        row[0] = (unsigned)i;
        for (size_t j = 1; j <= m; j++) {
            unsigned best = above[j - 1] + (a[i - 1] != b[j - 1]);
            if (above[j] + 1 < best)
                best = above[j] + 1;
            if (row[j - 1] + 1 < best)
                best = row[j - 1] + 1;
            bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
            if (swapped && before[j - 2] + 1 < best)
                best = before[j - 2] + 1;
            row[j] = best;
        }
        unsigned *free_row = before;
        before = above;
        above = row;
        row = free_row;
    }
    return above[m];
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
    for (size_t i = 0; i < cli_command_count; i++) {
        const struct cli_command *command = &cli_commands[i];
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
