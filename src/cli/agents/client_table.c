/*
 * client_table.c - what each client needs: the commands and the settings. The hooks stand here as
 * bare calls; client_hooks.c puts each into a guard before it is written.
 */
#include "cli/agents/client_setup.h"

#include "cli/agents/client_openclaw.h"

#include <stdlib.h>

#define SERVER  "{\"command\":\"strata\",\"args\":[\"mcp\"]}"
#define SERVERS "\"mcpServers\":{\"strata\":" SERVER "}"

#define TEXT(number) #number
#define HOOK(words, timeout, more)                                                                 \
    "{\"type\":\"command\",\"command\":\"strata hook " words "\",\"timeout\":" TEXT(timeout) more  \
        "}"
#define ON(event, hooks) "\"" event "\":[{\"hooks\":[" hooks "]}]"
#define COPILOT(event, hook)                                                                       \
    "\"" event "\":[{\"type\":\"command\",\"bash\":\"strata hook " hook " --client copilot\"}]"
#define MAY(command) ",\"Bash(strata " command ":*)\""

/* clang-format off */
#define HOOKS(client, idle_options, end_timeout, more) "{\"hooks\":{" more                         \
    ON("SessionStart", HOOK("session-start" client, 10, "")) ","                                   \
    ON("SubagentStart", HOOK("session-start" client, 10, "")) ","                                  \
    ON("PreToolUse", HOOK("pre-tool" client, 10, "")) ","                                          \
    ON("PostToolUse", HOOK("post-tool" client, 10, "")) ","                                        \
    ON("Stop", HOOK("stop" client, 10, "") "," HOOK("idle" client, CLIENT_IDLE_S, idle_options)) "," \
    ON("SubagentStop", HOOK("stop" client, 10, "")) ","                                            \
    ON("SessionEnd", HOOK("session-end" client, end_timeout, "")) "}}\n"

const char claude_hooks[] = HOOKS("", ",\"async\":true,\"asyncRewake\":true", 10,
    ON("PostToolUseFailure", HOOK("post-tool", 10, "")) ",");
static const char codex_hooks[] = HOOKS(" --client codex", ",\"async\":true", 3, "");

static const char gemini_settings[] = "{" SERVERS ",\"hooks\":{"
    ON("SessionStart", HOOK("session-start --client gemini", 10000, "")) ","
    ON("BeforeTool", HOOK("pre-tool --client gemini", 10000, "")) ","
    ON("AfterTool", HOOK("post-tool --client gemini", 10000, "")) ","
    ON("AfterAgent", HOOK("stop --client gemini", 10000, "")) ","
    ON("SessionEnd", HOOK("session-end --client gemini", 10000, "")) "}}";

static const char copilot_hooks[] = "{\"version\":1,\"hooks\":{"
    COPILOT("sessionStart", "session-start") ","
    COPILOT("subagentStart", "session-start") ","
    COPILOT("preToolUse", "pre-tool") ","
    COPILOT("postToolUse", "post-tool") ","
    COPILOT("postToolUseFailure", "post-tool") ","
    COPILOT("agentStop", "stop") ","
    COPILOT("sessionEnd", "session-end") "}}\n";

/* Not `strata:*`: through lock, once and work, that rule would allow every program. */
static const char claude_rules[] = "{\"permissions\":{\"allow\":[\"mcp__plugin_strata_strata\""
    MAY("prime") MAY("whoami") MAY("help") MAY("status") MAY("list") MAY("ready") MAY("show")
    MAY("add") MAY("next") MAY("claim") MAY("checkpoint") MAY("done") MAY("fail") MAY("release")
    MAY("comment") MAY("wait") MAY("inbox") MAY("send") MAY("reply") MAY("fact") MAY("search")
    MAY("reserve") MAY("agent") MAY("blocked") MAY("accept") MAY("reject") "]}}";

const struct client_part client_parts[] = {
    {"claude", "claude", .local = true,
     .add = {"claude plugin marketplace add --scope local <plugin>",
             "claude plugin install --scope local strata@<market>"},
     .remove = {"claude plugin uninstall --scope local strata@<market>",
                "claude plugin marketplace remove --scope local <market>"},
     .probe = "claude mcp list", .live = "Connected", .check = claude_check_trust},
    {"claude-rules", "claude", .local = true,
     .purpose = "let Claude Code use Strata's tools and everyday commands without asking",
     .files = {{"<tree>/.claude/settings.local.json", claude_rules, .merged = true}}},
    {"codex", "codex",
     .add = {"codex mcp add strata -- strata mcp"}, .remove = {"codex mcp remove strata"},
     .probe = "codex mcp list", .live = " enabled",
     .finish = codex_pass_variables, .check = codex_check_variables},
    {"codex-hooks", "codex", .purpose = "let Codex run and trust Strata's hooks",
     .files = {{"<codex>/hooks.json", codex_hooks, .merged = true}},
     .finish = codex_trust_hooks, .check = codex_check_hooks},
    {"openclaw", "openclaw",
     .add = {"openclaw mcp set strata " SERVER}, .remove = {"openclaw mcp unset strata"},
     .probe = "openclaw mcp probe strata", .live = " tools"},
    {"openclaw-plugin", "openclaw", .purpose = "let OpenClaw run Strata's plugin",
     .files = {{"<config>/strata/openclaw/strata.js", openclaw_script, false},
               {"<config>/strata/openclaw/package.json",
                "{\"name\":\"strata\",\"type\":\"module\",\"openclaw\":{\"extensions\":[\"./strata.js\"]}}\n", false},
               {"<config>/strata/openclaw/openclaw.plugin.json", openclaw_manifest, false}},
     .add = {"openclaw plugins install --link <config>/strata/openclaw --force --accept-capabilities",
             "openclaw config set plugins.entries.strata.hooks.allowConversationAccess true"},
     .remove = {"openclaw plugins uninstall strata --force"},
     .probe = "openclaw plugins inspect strata --runtime", .live = "before_tool_call"},
    {"copilot", "copilot", .purpose = "let Copilot run Strata's hooks",
     .files = {{"<copilot>/hooks/strata.json", copilot_hooks, false}},
     .add = {"copilot mcp add strata -- strata mcp"}, .remove = {"copilot mcp remove strata"},
     .probe = "copilot mcp list", .live = "local"},
    {"gemini", "gemini", .purpose = "let Gemini run Strata's server and hooks",
     .files = {{"<gemini>/.gemini/settings.json", gemini_settings, .merged = true}},
     .probe = "gemini mcp list", .live = "Connected", .asks_trust = true},
    {"opencode", "opencode", .purpose = "let opencode run Strata's plugin",
     .files = {{"<config>/opencode/plugin/strata.js", client_script, false}},
     .probe = "opencode mcp list", .live = "connected"},
    {"cursor", "cursor-agent", .purpose = "let Cursor run Strata's server",
     .files = {{"<home>/.cursor/mcp.json", "{" SERVERS "}", .merged = true}},
     .probe = "cursor-agent mcp list", .live = "ready", .asks_trust = true},
    {0},
};
/* clang-format on */

/* The directory that a variable names, or else one in the home directory. */
static const char *directory(struct cli *c, const char *variable, const char *in_home)
{
    const char *set = getenv(variable), *home = getenv("HOME");
    return set != NULL && set[0] == '/'
               ? set
               : cli_format(c, "%s%s", home != NULL ? home : "/dev/null", in_home);
}

const char *client_expand(const struct client_place *at, const char *text)
{
    struct cli *c = at->c;
    const char *open = strchr(text, '<');
    if (open == NULL)
        return text;
    const char *const names[][2] = {
        {"<plugin>", cli_format(c, "%s/plugin", at->state_dir)},
        {"<market>", at->market},
        {"<tree>", at->tree},
        {"<home>", directory(c, "HOME", "")},
        {"<config>", directory(c, "XDG_CONFIG_HOME", "/.config")},
        {"<claude>", directory(c, "CLAUDE_CONFIG_DIR", "")},
        {"<codex>", directory(c, "CODEX_HOME", "/.codex")},
        {"<copilot>", directory(c, "COPILOT_HOME", "/.copilot")},
        {"<openclaw>", directory(c, "OPENCLAW_STATE_DIR", "/.openclaw")},
        {"<gemini>", directory(c, "GEMINI_CLI_HOME", "")},
    };
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strstr(open, names[i][0]) == open)
            return cli_format(c, "%.*s%s%s", (int)(open - text), text, names[i][1],
                              open + strlen(names[i][0]));
    return text;
}
