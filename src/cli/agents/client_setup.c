/* client_setup.c - sets up the agents' clients, and undoes that. */
#include "cli/agents/client_setup.h"

#include "cli/base/child.h"
#include "cli/base/user_file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* --- what was changed outside ----------------------------------------------------------------- */

static const char *changes_path(struct cli *c, const char *state_dir)
{
    return cli_format(c, "%s/wired", state_dir);
}

static bool is_set_up(struct cli *c, const char *state_dir, const char *what)
{
    return st_file_has_line(changes_path(c, state_dir), what);
}

static int note_change(struct cli *c, const char *state_dir, const char *what)
{
    const char *path = changes_path(c, state_dir);
    bool good = st_file_has_line(path, what) || st_file_print(path, ST_FILE_APPEND, "%s\n", what);
    return good ? 0 : cli_cannot_write(c, path);
}

/* --- the clients' own programs ---------------------------------------------------------------- */

#define SERVER     "{\"command\":\"strata\",\"args\":[\"mcp\"]}"
#define WORDS_MAX  10
#define PLUGIN_DIR "<plugin>" /* stands for the plugin's directory */
#define MARKET     "<market>" /* for the name under which Claude Code finds it */
#define PLUGIN_ID  "<id>"     /* for the plugin's full name */

/* The commands that set up a client, and those that undo it, in order. Claude Code has untracked
 * settings for each work tree, and takes tools, skill and hooks from the plugin. The other clients
 * have one list of servers for each user. */
static const struct client {
    const char *name;
    bool local; /* to a work tree */
    const char *add[2][WORDS_MAX], *remove[2][WORDS_MAX];
} clients[] = {
    {"claude",
     true,
     {{"claude", "plugin", "marketplace", "add", "--scope", "local", PLUGIN_DIR},
      {"claude", "plugin", "install", "--scope", "local", PLUGIN_ID}},
     {{"claude", "plugin", "uninstall", "--scope", "local", PLUGIN_ID},
      {"claude", "plugin", "marketplace", "remove", "--scope", "local", MARKET}}},
    {"codex",
     false,
     {{"codex", "mcp", "add", "strata", "--", "strata", "mcp"}},
     {{"codex", "mcp", "remove", "strata"}}},
    {"openclaw",
     false,
     {{"openclaw", "mcp", "set", "strata", SERVER}},
     {{"openclaw", "mcp", "unset", "strata"}}},
};

static const char *fill_in(struct cli *c, const char *word, const char *state_dir,
                           const char *market)
{
    if (strcmp(word, PLUGIN_DIR) == 0)
        return cli_format(c, "%s/plugin", state_dir);
    if (strcmp(word, PLUGIN_ID) == 0)
        return cli_format(c, "strata@%s", market);
    return strcmp(word, MARKET) == 0 ? market : word;
}

/* As it is typed in a shell. */
static const char *command_text(struct cli *c, const char *const *argv)
{
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
                                "%+,-./:=@_";
    const char *text = argv[0];
    for (size_t i = 1; argv[i] != NULL; i++) {
        char *rest = cli_format(c, "%s", argv[i]);
        const char *quote = rest[0] == '\0' || rest[strspn(rest, plain)] != '\0' ? "'" : "";
        const char *word = strsep(&rest, "'");
        while (rest != NULL)
            word = cli_format(c, "%s'\\''%s", word, strsep(&rest, "'"));
        text = cli_format(c, "%s %s%s%s", text, quote, word, quote);
    }
    return text;
}

/* Without a terminal, or with --json or --quiet, only --yes gives consent. */
static bool ask(struct cli *c, const char *const *commands, size_t count)
{
    if (cli_given(c, &opt_yes))
        return true;
    if (c->json || c->quiet || !st_is_terminal(stdin))
        return false;
    for (size_t i = 0; i < count; i++)
        (void)fprintf(stderr, "%s%s", i == 0 ? "run `" : "`, `", commands[i]);
    (void)fputs("`?", stderr);
    return cli_confirm();
}

/* Longest time for a client's own program. Milliseconds: one was seen to take 95 s on a machine
 * with much else to do. */
#define CLIENT_MS 300000

/* The last line that a program printed. */
static struct cli_words last_line(const struct st_buf *text)
{
    size_t end = text->n;
    while (end > 0 && (text->p[end - 1] == '\n' || text->p[end - 1] == ' '))
        end--;
    const char *begin = end > 0 ? memrchr(text->p, '\n', end) : NULL;
    begin = begin != NULL ? begin + 1 : text->p;
    return cli_cut(begin, end - (size_t)(begin - text->p), CLI_VALUE_SHOWN);
}

static bool run(struct cli *c, const char *const *argv, const char *dir)
{
    struct child child = {
        .process = {.argv = argv, .dir = dir},
        .timeout_ms = CLIENT_MS,
        .keep = CHILD_KEEP_ONCE,
        .silent = true, /* our standard output is data */
    };
    bool good = child_run(c, &child);
    if (child.timed_out)
        cli_warn(c, "%s did not end within %d s", argv[0], CLIENT_MS / 1000);
    else if (!good)
        cli_warn(c, "%s ended with status %d: %s", argv[0], child.process.status,
                 last_line(child.err.n > 0 ? &child.err : &child.out).text);
    child_release(&child);
    return good;
}

static void add_text(json_t *list, const char *text)
{
    (void)cli_append(list, cli_string(text));
}

/* Whether all of a client's commands were run: asks, and says what is left to do. */
static bool run_all(struct cli *c, const char *const from[2][WORDS_MAX], const char *state_dir,
                    const char *market, const char *dir, struct client_report *report)
{
    const char *argv[2][WORDS_MAX + 1] = {0}, *texts[2];
    size_t count = 0, done = 0;
    bool dry = cli_given(c, &opt_dry_run);
    for (; count < 2 && from[count][0] != NULL; count++) {
        for (size_t i = 0; i < WORDS_MAX && from[count][i] != NULL; i++)
            argv[count][i] = fill_in(c, from[count][i], state_dir, market);
        texts[count] = command_text(c, argv[count]);
    }
    if (!dry && ask(c, texts, count))
        while (done < count && run(c, argv[done], dir))
            done++;
    for (size_t i = done; i < count; i++) {
        add_text(report->left, texts[i]);
        if (!c->json && !c->quiet)
            (void)printf("%s: %s\n", dry ? "would ask to run" : "left to do", texts[i]);
    }
    return done == count;
}

/* If workspaces share the client's entry, registers this one before it runs the commands. */
static bool run_add_commands(struct cli *c, const strata_init_result *made,
                             const struct client *client, const char *market, const char *tree,
                             struct client_report *report)
{
    bool user = !client->local && !cli_given(c, &opt_dry_run);
    if (user && !client_shared_add(c, client->name, made))
        cli_warn(c, "cannot record that this workspace needs %s's entry: %s", client->name,
                 strerror(errno));
    bool good = run_all(c, client->add, made->state_dir, market, tree, report);
    if (user && !good)
        client_shared_remove(c, client->name, made->state_dir);
    return good;
}

static int add_client(struct cli *c, const strata_init_result *made, const struct client *client,
                      const char *market, const char *tree, struct client_report *report)
{
    const char *what =
        cli_format(c, client->local ? "client %s %s %s" : "client %s", client->name, market, tree);
    if (is_set_up(c, made->state_dir, what)) {
        add_text(report->changes, what);
        return 0;
    }
    if (child_check(c, client->name) != 0) {
        add_text(report->missing, client->name);
        return 0;
    }
    if (!run_add_commands(c, made, client, market, tree, report))
        return 0;
    cli_note(c, "%s is set up for Strata", client->name);
    add_text(report->changes, what);
    return note_change(c, made->state_dir, what);
}

/* --- AGENTS.md -------------------------------------------------------------------------------- */

/* How our block begins says what the file was like before. A view's block begins otherwise
 * (markdown/view_block.h). */
enum block_kind { BLOCK_PLAIN, BLOCK_UNENDED, BLOCK_IN_EMPTY, BLOCK_KINDS };
static const char *const block_begins[BLOCK_KINDS] = {
    [BLOCK_PLAIN] = "<!-- strata:begin -->\n",
    [BLOCK_UNENDED] = "<!-- strata:begin; no newline was at the end -->\n",
    [BLOCK_IN_EMPTY] = "<!-- strata:begin; the file was empty -->\n",
};
static const char block_end[] = "<!-- strata:end -->\n";
static const char block_text[] =
    "## Strata\n\nOther agents work here too. Run `strata prime` (or call the MCP tool `prime`) "
    "before you begin.\n";

static char *find_block(char *text, enum block_kind *kind)
{
    for (*kind = 0; *kind < BLOCK_KINDS; ++*kind) {
        char *at = strstr(text, block_begins[*kind]);
        if (at != NULL)
            return at;
    }
    return NULL;
}

/* Takes our block out of the text, with what was put before it. */
static bool cut_block(char *text, enum block_kind *kind)
{
    char *begin = find_block(text, kind), *end = begin != NULL ? strstr(begin, block_end) : NULL;
    if (end == NULL)
        return false;
    end += sizeof block_end - 1;
    if (begin > text + 1 && begin[-1] == '\n' && begin[-2] == '\n')
        begin -= *kind == BLOCK_UNENDED && *end == '\0' ? 2 : 1;
    memmove(begin, end, strlen(end) + 1);
    return true;
}

static int add_agents_md(struct cli *c, const char *state_dir, struct client_report *report)
{
    char dir[ST_PATH_SIZE];
    if (!st_real_path(cli_dir(c), dir))
        return cli_error(c, STRATA_IO, NULL, "%s: %s", cli_dir(c), strerror(errno));
    const char *path = cli_format(c, "%s/AGENTS.md", dir), *what = cli_format(c, "file %s", path);
    char *text = user_file_read(c, path);
    if (text == NULL)
        return cli_error(c, STRATA_IO, "it was not touched; a symbolic link is not followed",
                         "%s cannot be changed: %s", path, strerror(errno));
    enum block_kind kind;
    if (find_block(text, &kind) == NULL) {
        bool empty = text[0] == '\0', ended = empty || out_ends_with(text, "\n");
        kind = !ended ? BLOCK_UNENDED : empty && st_exists(path) ? BLOCK_IN_EMPTY : BLOCK_PLAIN;
        text = cli_format(c, "%s%s%s%s%s%s", text, ended ? "" : "\n", empty ? "" : "\n",
                          block_begins[kind], block_text, block_end);
        if (!user_file_replace(path, text))
            return cli_cannot_write(c, path);
    } else if (!is_set_up(c, state_dir, what)) {
        /* A block that this copy did not add may be committed, so uninit must not remove it. */
        return 0;
    }
    add_text(report->changes, what);
    return note_change(c, state_dir, what);
}

/* True when our block is not in it any more. */
static bool remove_block(struct cli *c, const char *path)
{
    char *text = user_file_read(c, path);
    bool good = text != NULL;
    enum block_kind kind;
    if (good && cut_block(text, &kind)) {
        bool made_by_us = text[0] == '\0' && kind != BLOCK_IN_EMPTY;
        good = made_by_us ? st_file_remove(path) : user_file_replace(path, text);
    }
    if (!good)
        cli_note(c, "%s was left as it is: it cannot be changed: %s", path, strerror(errno));
    return good;
}

/* --- both ways -------------------------------------------------------------------------------- */

static void report_init(struct cli *c, struct client_report *report)
{
    *report = (struct client_report){cli_array(c), cli_array(c), cli_array(c), cli_array(c)};
}

static void put_setup(struct cli *c, const char *state_dir, const struct client_report *report)
{
    const bool dry = cli_given(c, &opt_dry_run);
    for (size_t i = 0; i < json_array_size(report->missing); i++)
        (void)printf("not found: %s\n", json_string_value(json_array_get(report->missing, i)));
    cli_line("%splugin for Claude Code, Codex and OpenClaw (tools, skill, hooks): %s/plugin",
             dry ? "would write the " : "", state_dir);
    cli_line(
        "agents in a sandbox write through the MCP tools; for the command line, let it write to %s",
        state_dir);
}

int client_setup_add(struct cli *c, const strata_init_result *made, struct client_report *report)
{
    char tree[STRATA_PATH_SIZE];
    const bool dry = cli_given(c, &opt_dry_run);
    report_init(c, report);
    /* Claude Code needs a distinct name for each workspace. A dry run may have no id yet. */
    const char *market =
        cli_format(c, "strata-%.8s", made->replica[0] != '\0' ? made->replica : "XXXXXXXX");
    if (!strata_work_tree(cli_dir(c), tree))
        return cli_error(c, STRATA_IO, NULL, "%s: %s", cli_dir(c), strerror(errno));
    if (child_check(c, "strata") != 0)
        cli_warn(c, "`strata` is not in PATH: clients start it by that name");
    int status = dry ? 0 : client_plugin_write(c, made->state_dir, market);
    for (size_t i = 0; status == 0 && i < sizeof clients / sizeof clients[0]; i++)
        status = add_client(c, made, &clients[i], market, tree, report);
    if (status == 0 && cli_given(c, &opt_agents_md) && !dry)
        status = add_agents_md(c, made->state_dir, report);
    if (status == 0 && !c->json && !c->quiet)
        put_setup(c, made->state_dir, report);
    return status;
}

/* "NAME" or "NAME MARKET TREE", of the line `what`. */
static bool remove_client(struct cli *c, const char *state_dir, const char *line,
                          struct client_report *report)
{
    char name[32], market[24] = "";
    const char *what = line + strlen("client ");
    int end = 0, words = sscanf(what, "%31s %23s %n", name, market, &end);
    const char *tree = words == 2 ? what + end : NULL;
    const struct client *client = NULL;
    for (size_t i = 0; i < sizeof clients / sizeof clients[0]; i++)
        if (strcmp(clients[i].name, name) == 0 && clients[i].local == (tree != NULL))
            client = &clients[i];
    if (client == NULL)
        return false;
    const char *other = tree == NULL ? client_shared_remove(c, name, state_dir) : NULL;
    if (other != NULL) {
        cli_note(c, "%s keeps its entry: another workspace needs it (%s)", name, other);
        add_text(report->shared, line);
        return true;
    }
    /* A work tree that is gone took its settings with it. */
    bool gone = tree != NULL && !st_exists(tree);
    if (!gone && !run_all(c, client->remove, state_dir, market, tree, report))
        return false;
    add_text(report->changes, line);
    return true;
}

static bool undo_change(struct cli *c, const char *state_dir, const char *line,
                        struct client_report *report)
{
    if (strncmp(line, "client ", 7) == 0)
        return remove_client(c, state_dir, line, report);
    if (strncmp(line, "file ", 5) != 0 || (st_exists(line + 5) && !remove_block(c, line + 5)))
        return false;
    add_text(report->changes, line);
    return true;
}

int client_setup_remove(struct cli *c, const char *state_dir, struct client_report *report)
{
    const char *path = changes_path(c, state_dir), *kept = "";
    bool plugin_used = false;
    report_init(c, report);
    char *text = st_file_read(path, SIZE_MAX, NULL);
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (line[0] == '\0' || undo_change(c, state_dir, line, report))
            continue;
        bool client = strncmp(line, "client ", 7) == 0;
        plugin_used = plugin_used || (client && strchr(line + 7, ' ') != NULL);
        kept = cli_format(c, "%s%s\n", kept, line);
    }
    free(text);
    if (!plugin_used)
        client_plugin_remove(c, state_dir, report->changes);
    if (kept[0] == '\0')
        (void)st_file_remove(path);
    else if (!user_file_replace(path, kept))
        return cli_cannot_write(c, path);
    return 0;
}
