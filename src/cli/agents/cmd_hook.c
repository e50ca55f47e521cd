/*
 * cmd_hook.c - `strata hook NAME`: what an agent's client calls by itself. Each call is a sign of
 * life. A hook never blocks the client by accident: its status is 0 even after an error.
 */
#include "cli/agents/hook.h"

#include "cli/agents/client_setup.h"

#include <stdlib.h>

/* A session must not hang because another process holds a lock. Milliseconds. */
#define HOOK_WAIT_MS 2000

static const struct cli_option opt_client = {"--client", 0,
                                             "claude|codex|copilot|gemini|opencode|openclaw",
                                             "the client that calls; default: claude", 0};

static const struct hook_kind {
    const char *name, *event;
    void (*run)(struct hook *h);
    enum hook_tool tool; /* HOOK_OTHER: the input says it */
} kinds[] = {
    {"session-start", "SessionStart", hook_session_start, HOOK_OTHER},
    {"pre-tool", "PreToolUse", hook_pre_tool, HOOK_OTHER},
    {"post-tool", "PostToolUse", hook_post_tool, HOOK_OTHER},
    {"stop", "Stop", hook_stop, HOOK_OTHER},
    {"idle", "Stop", hook_idle, HOOK_OTHER},
    {"session-end", "SessionEnd", hook_session_end, HOOK_OTHER},
    {"pre-edit", "PreToolUse", hook_pre_tool, HOOK_EDITS},
    {"post-read", "PostToolUse", hook_post_tool, HOOK_READS},
    {"post-edit", "PostToolUse", hook_post_tool, HOOK_EDITS},
    {0},
};

static bool open_in(struct cli *c, const char *dir)
{
    strata_error error;
    c->dir = dir;
    if (cli_find_agent(c) != 0)
        return false;
    strata_options options = cli_open_options(c);
    options.program = "strata hook";
    options.wait_ms = c->wait_ms != 0 ? c->wait_ms : HOOK_WAIT_MS;
    return cli_open_as_agent(c, &options, &c->s, &error) == STRATA_OK;
}

static bool open_for_hook(struct hook *h)
{
    struct cli *c = h->c;
    /* An agent may have left the directory where the client's session began. */
    const char *project = c->dir == NULL ? getenv("CLAUDE_PROJECT_DIR") : NULL;
    if (!open_in(c, c->dir) && (project == NULL || !open_in(c, project)))
        return false;
    const char *dot = c->agent != NULL ? strrchr(c->agent, '.') : NULL;
    if (c->named_by == CLI_NAMED_BY_SESSION && dot != NULL)
        h->parent = cli_format(c, "%.*s", (int)(dot - c->agent), c->agent);
    return c->named_by != CLI_NAMED_BY_SESSION || c->agent != NULL;
}

static int run_hook(struct hook *h, const struct hook_kind *kind)
{
    char *text = NULL;
    size_t size;
    int status = 0;
    h->say = open_memstream(&text, &size);
    if (h->say == NULL)
        return 0;
    kind->run(h);
    bool said = fclose(h->say) == 0;
    if (said && h->verdict == HOOK_WAKES && hook_is(h, "codex"))
        codex_wake(h->c, h->c->session.id, text);
    else if (said)
        status = hook_answer(h, kind->event, text);
    free(text);
    return status;
}

static int cmd_hook(struct cli *c)
{
    const struct hook_kind *kind = kinds;
    while (kind->name != NULL && strcmp(kind->name, c->args[0]) != 0)
        kind++;

    const char *client = cli_value(c, &opt_client);
    if (kind->name == NULL) {
        int status =
            cli_error(c, STRATA_NOT_FOUND, "see: strata help hook",
                      "NAME is session-start, pre-tool, post-tool, stop, idle or session-end");
        /* It may be a newer version's hook. Claude Code ignores status 1, but Copilot does not. */
        return client == NULL ? status : 0;
    }

    struct hook h = {.c = c, .client = client != NULL ? client : "claude", .tool = kind->tool};
    hook_read(&h);
    /* Where there is no workspace there is nothing to say. */
    int status = open_for_hook(&h) ? run_hook(&h, kind) : 0;
    json_decref(h.arguments);
    json_decref(h.input);
    return status;
}

/* clang-format off */
const struct cli_command cli_hook_commands[] = {
    {"hook", "NAME", 1, 1, {&opt_client},
     "run a client's hook: session-start, pre-tool, post-tool, stop, idle, session-end",
     "An agent's client calls this, with JSON on standard input. A hook ignores its own errors.\n\n"
     "session-start prints `strata prime`. If another agent has reserved a file, pre-tool refuses "
     "the edit with exit status 2. post-tool records an edit of a tracked file, and passes on new "
     "messages. stop asks the agent about a task that it still holds. After `strata init --agents "
     "--wake`, idle waits for a task or a message, and wakes the agent. session-end frees the "
     "agent's tasks and reservations.\n\n"
     "pre-edit, post-read and post-edit are pre-tool and post-tool for one kind of tool.",
     {{"strata hook session-start",
       "in the client's settings; `strata init --agents` writes them"}},
     cmd_hook, CLI_READS},
    {0},
};
/* clang-format on */
