/*
 * client_settings.h - how a row describes what `init --agents` sets up for its client.
 *
 * A path, or a word of a command, may have one of these names:
 *
 *   <tree>     the work tree                 <plugin>   <state>/plugin
 *   <home>     the person's home directory   <market>   a name for that plugin's directory
 *   <config>   $XDG_CONFIG_HOME, ~/.config   <NAME>     the `directory` of the client NAME
 *
 * Hooks stand in the settings as bare calls. hook_guard.h puts each into a guard before it is written.
 */
#ifndef ST_CLIENTS_CLIENT_SETTINGS_H
#define ST_CLIENTS_CLIENT_SETTINGS_H

#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"
#include "base/util/arena.h"

#include <jansson.h>

/* Longest time for a client's own program. Milliseconds: one took 95 s on a busy machine. */
#define CLIENT_CALL_MS 300000
/* An agent that is idle for a day is no longer woken. Seconds. */
#define CLIENT_IDLE_S 86400

/* Seconds that a client gives the hooks around a tool call. The longer time is only for files that are
 * Strata's alone: in a merged file, an earlier release would add its entry beside a changed one. */
#define CLIENT_HOOK_S      10
#define CLIENT_LONG_HOOK_S 30
/* Tells a hook its timeout, in seconds. An earlier release would refuse an option. */
#define CLIENT_TIMEOUT_VARIABLE "STRATA_HOOK_TIMEOUT"

#define CLIENT_COMMANDS_MAX 2
#define CLIENT_WORDS_MAX    10

/* What is being set up. All is borrowed. */
struct client_place {
    struct st_arena *texts;
    const char *state_dir;
    const char *market, *tree;
};

/* The results of both live as long as at->texts. Never NULL. */
char *client_format(const struct client_place *at, const char *format, ...) OUT_PRINTF(2);
const char *client_expand(const struct client_place *at, const char *text);

struct client_command {
    const char *argv[CLIENT_WORDS_MAX + 1];
};
/* Splits at spaces, and expands each word. */
struct client_command client_command(const struct client_place *at, const char *words);

struct client_file {
    const char *path, *text;
    bool merged;  /* the file is the person's, and the text has entries for it */
    bool renewed; /* each `init --agents` replaces or completes what an earlier release wrote */
};

/* What a person agrees to with one answer. */
struct client_part {
    const char *name; /* the client's; a further part adds a dash and a word */
    const char *program;
    bool local;               /* to a work tree */
    bool asks_trust;          /* the client loads nothing in a folder that is not trusted */
    const char *plugin_hooks; /* the client loads <plugin>, with this file of hooks; may be NULL */
    const char *purpose;      /* of its files; NULL: it has none */
    struct client_file files[4]; /* then an empty one */
    const char *add[CLIENT_COMMANDS_MAX], *remove[CLIENT_COMMANDS_MAX];
    const char *probe, *live; /* a command, and what it says of Strata if the part works */

    /* Each function may be NULL. */
    bool (*loads_late)(void); /* a probe that fails is worth repeating */
    void (*finish)(const struct client_place *at, const struct client_part *part);
    /* What a person still has to do, or NULL. */
    const char *(*check)(const struct client_place *at, const struct client_part *part);
};

/* For a client that keeps lasting agents in one directory. A workspace there serves them all. */
struct client_home {
    const char *directory;
    const char *line;                     /* of <state>/wired; it goes on with the work tree */
    const char *needed_line;              /* of the part that has to be set up before */
    const char *question, *skip_question; /* the second is about --skip-heartbeats */
    const char *last_step;                /* which the person has to take */
    const char *settings_file;            /* JSON, in the directory */
    const char *without_settings;         /* what to do if that file is missing */
    const char *agents_folder,
        *learned_skills;    /* FOLDER/AGENT/SKILLS has what an agent has learned */
    const char *agent_file; /* marks an agent's folder, also outside the directory */

    /* Adds or removes the entries for a work tree and its view of facts. False: the settings have
     * another shape. */
    bool (*change_settings)(json_t *settings, const char *tree, const char *facts, bool add);
    bool (*is_agent_folder)(const char *name); /* of an entry of the directory */
    /* What a person has to know about an agent's folder, or NULL. */
    const char *(*warning_about)(const struct client_place *at, const char *folder);
};

/* --- pieces of JSON that several clients understand ------------------------------------------- */

#define CLIENT_SERVER  "{\"command\":\"strata\",\"args\":[\"mcp\"]}"
#define CLIENT_SERVERS "\"mcpServers\":{\"strata\":" CLIENT_SERVER "}"

#define CLIENT_TEXT(number) #number
#define CLIENT_HOOK(words, timeout, more)                                                          \
    "{\"type\":\"command\",\"command\":\"strata hook " words                                       \
    "\",\"timeout\":" CLIENT_TEXT(timeout) more "}"
#define CLIENT_ON(event, hooks) "\"" event "\":[{\"hooks\":[" hooks "]}]"

/* clang-format off */
/* `client` is " --client NAME". `more` has further events, and ends with a comma. */
#define CLIENT_USUAL_HOOKS(client, idle_options, tool_timeout, end_timeout, more) "{\"hooks\":{" more \
    CLIENT_ON("SessionStart", CLIENT_HOOK("session-start" client, 10, "")) "," \
    CLIENT_ON("SubagentStart", CLIENT_HOOK("session-start" client, 10, "")) "," \
    CLIENT_ON("PreToolUse", CLIENT_HOOK("pre-tool" client, tool_timeout, "")) "," \
    CLIENT_ON("PostToolUse", CLIENT_HOOK("post-tool" client, tool_timeout, "")) "," \
    CLIENT_ON("Stop", CLIENT_HOOK("stop" client, 10, "") "," \
                      CLIENT_HOOK("idle" client, CLIENT_IDLE_S, idle_options)) "," \
    CLIENT_ON("SubagentStop", CLIENT_HOOK("stop" client, 10, "")) "," \
    CLIENT_ON("SessionEnd", CLIENT_HOOK("session-end" client, end_timeout, "")) "}}\n"
/* clang-format on */

#endif
