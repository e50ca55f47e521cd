/* client_setup.c - sets up the agents' clients, and undoes that. */
#include "cli/agents/client_setup.h"

#include "cli/base/child.h"
#include "cli/base/user_file.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

/* --- what was changed outside ----------------------------------------------------------------- */

static void changes_path(const char *state_dir, char out[PATH_MAX])
{
    if (snprintf(out, PATH_MAX, "%s/wired", state_dir) >= PATH_MAX)
        out[0] = '\0'; /* names no file */
}

static bool is_set_up(const char *state_dir, const char *what)
{
    char path[PATH_MAX];
    changes_path(state_dir, path);
    return st_file_has_line(path, what);
}

static int note_change(struct cli *c, const char *state_dir, const char *what)
{
    char path[PATH_MAX];
    changes_path(state_dir, path);
    if (is_set_up(state_dir, what))
        return 0;
    bool good = st_file_print(path, ST_FILE_APPEND, "%s\n", what);
    return good ? 0 : cli_error(c, STRATA_IO, NULL, "cannot write %s", path);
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

/* One command, filled in. */
struct words {
    char *argv[WORDS_MAX + 1];
    char plugin[PATH_MAX + sizeof "/plugin"], id[CLIENT_MARKET_SIZE + sizeof "strata@"];
    char market[CLIENT_MARKET_SIZE];
};

static void fill_in(struct words *w, const char *const *from, const char *state_dir,
                    const char *market)
{
    (void)snprintf(w->plugin, sizeof w->plugin, "%s/plugin", state_dir);
    (void)snprintf(w->market, sizeof w->market, "%s", market);
    (void)snprintf(w->id, sizeof w->id, "strata@%s", market);
    size_t i = 0;
    for (; i < WORDS_MAX && from[i] != NULL; i++)
        w->argv[i] = strcmp(from[i], PLUGIN_DIR) == 0  ? w->plugin
                     : strcmp(from[i], MARKET) == 0    ? w->market
                     : strcmp(from[i], PLUGIN_ID) == 0 ? w->id
                                                       : (char *)(uintptr_t)from[i];
    w->argv[i] = NULL;
}

/* As it is typed in a shell; to be freed. */
static char *command_text(const struct words *w)
{
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
                                "%+,-./:=@_";
    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    for (size_t i = 0; f != NULL && w->argv[i] != NULL; i++) {
        const char *p = w->argv[i];
        bool quoted = p[0] == '\0' || p[strspn(p, plain)] != '\0';
        (void)fputs(i > 0 ? quoted ? " '" : " " : "", f);
        for (; *p != '\0'; p++)
            (void)fputs(*p == '\'' ? "'\\''" : (char[]){*p, '\0'}, f);
        (void)fputs(quoted ? "'" : "", f);
    }
    if (f != NULL)
        (void)fclose(f);
    return text;
}

/* Without a terminal, or with --json or --quiet, only --yes gives consent. */
static bool ask(struct cli *c, char *const *commands, size_t count)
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

/* The last line that a program said. */
static void last_line(const char *text, size_t size, char out[200])
{
    while (size > 0 && (text[size - 1] == '\n' || text[size - 1] == ' '))
        size--;
    const char *begin = size > 0 ? memrchr(text, '\n', size) : NULL;
    begin = begin != NULL ? begin + 1 : text;
    (void)snprintf(out, 200, "%.*s", (int)(size - (size_t)(begin - text)), size > 0 ? begin : "");
}

static bool run(struct cli *c, struct words *w, const char *dir)
{
    static const char *const none[] = {NULL};
    char said[200], shown[600];
    struct child child = {
        .argv = w->argv,
        .environment = none,
        .dir = dir,
        .inherit_fd = -1,
        .timeout_ms = CLIENT_MS,
        .keep = CHILD_KEEP_ONCE,
        .silent = true, /* our standard output is data */
    };
    bool good = child_run(&child) && child.started && child.status == 0 && !child.timed_out;
    last_line(child.err_size > 0 ? child.err : child.out,
              child.err_size > 0 ? child.err_size : child.out_size, said);
    if (!good && child.timed_out)
        cli_warn(c, "%s did not end within %d s", w->argv[0], CLIENT_MS / 1000);
    else if (!good)
        cli_warn(c, "%s ended with status %d: %s", w->argv[0], child.status,
                 out_clean(said, shown, sizeof shown));
    child_release(&child);
    return good;
}

static void add_text(json_t *list, const char *text)
{
    (void)json_array_append_new(list, out_json_text(text, strlen(text)));
}

/* Whether all of a client's commands were run: asks, and says what is left to do. */
static bool run_all(struct cli *c, const char *const from[2][WORDS_MAX], const char *state_dir,
                    const char *market, const char *dir, struct client_report *report)
{
    struct words list[2];
    char *texts[2];
    size_t count = 0, done = 0;
    bool dry = cli_given(c, &opt_dry_run);
    for (; count < 2 && from[count][0] != NULL; count++) {
        fill_in(&list[count], from[count], state_dir, market);
        texts[count] = command_text(&list[count]);
        if (texts[count] == NULL) { /* out of memory */
            while (count > 0)
                free(texts[--count]);
            return false;
        }
    }
    if (!dry && ask(c, texts, count))
        while (done < count && run(c, &list[done], dir))
            done++;
    for (size_t i = 0; i < count; i++) {
        if (i >= done) {
            add_text(report->left, texts[i]);
            if (!c->json && !c->quiet)
                (void)printf("%s: %s\n", dry ? "would ask to run" : "left to do", texts[i]);
        }
        free(texts[i]);
    }
    return done == count;
}

/* If workspaces share the client's entry, registers this one before it runs the commands. */
static bool run_add_commands(struct cli *c, const strata_init_result *made,
                             const struct client *client, const char *market, const char *tree,
                             struct client_report *report)
{
    bool user = !client->local && !cli_given(c, &opt_dry_run);
    if (user && !client_shared_add(client->name, made->replica, made->state_dir))
        cli_warn(c, "cannot record that this workspace needs %s's entry: %s", client->name,
                 strerror(errno));
    bool good = run_all(c, client->add, made->state_dir, market, tree, report);
    if (user && !good)
        client_shared_remove(client->name, made->state_dir);
    return good;
}

static int add_client(struct cli *c, const strata_init_result *made, const struct client *client,
                      const char *market, const char *tree, struct client_report *report)
{
    char what[PATH_MAX + 128];
    (void)snprintf(what, sizeof what, client->local ? "client %s %s %s" : "client %s", client->name,
                   market, tree);
    if (is_set_up(made->state_dir, what)) {
        add_text(report->changes, what);
        return 0;
    }
    if (child_check(client->name) != 0) {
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

static int add_agents_md(struct cli *c, const char *state_dir, const char *dir,
                         struct client_report *report)
{
    char path[PATH_MAX], what[PATH_MAX + 8];
    if (!st_real_path(dir, path) || strlen(path) + sizeof "/AGENTS.md" > sizeof path)
        return cli_error(c, STRATA_IO, NULL, "%s: %s", dir, strerror(errno));
    strcat(path, "/AGENTS.md");
    char *text = user_file_read(path);
    size_t n = text != NULL ? strlen(text) : 0;
    char *all = text != NULL ? malloc(n + 512) : NULL;
    bool there = false;
    int status = 0;
    if (all == NULL) {
        status = cli_error(c, STRATA_IO, "it was not touched; a symbolic link is not followed",
                           "%s cannot be changed: %s", path, strerror(errno));
    } else {
        enum block_kind kind;
        there = find_block(text, &kind) != NULL;
        bool ended = n == 0 || text[n - 1] == '\n';
        kind = !ended ? BLOCK_UNENDED : n == 0 && st_exists(path) ? BLOCK_IN_EMPTY : BLOCK_PLAIN;
        int size = snprintf(all, n + 512, "%s%s%s%s%s%s", text, ended ? "" : "\n",
                            n > 0 ? "\n" : "", block_begins[kind], block_text, block_end);
        if (!there && !user_file_replace(path, all, (size_t)size))
            status = cli_error(c, STRATA_IO, NULL, "cannot write %s: %s", path, strerror(errno));
    }
    free(all);
    free(text);
    (void)snprintf(what, sizeof what, "file %s", path);
    /* A block that this copy did not add may be committed, so uninit must not remove it. */
    if (status != 0 || (there && !is_set_up(state_dir, what)))
        return status;
    add_text(report->changes, what);
    return note_change(c, state_dir, what);
}

/* True when our block is not in it any more. */
static bool remove_block(struct cli *c, const char *path)
{
    char *text = user_file_read(path);
    bool good = text != NULL;
    enum block_kind kind;
    if (good && cut_block(text, &kind)) {
        bool made_by_us = text[0] == '\0' && kind != BLOCK_IN_EMPTY;
        good = made_by_us ? st_file_remove(path) : user_file_replace(path, text, strlen(text));
    }
    if (!good)
        cli_note(c, "%s was left as it is: it cannot be changed: %s", path, strerror(errno));
    free(text);
    return good;
}

/* --- both ways -------------------------------------------------------------------------------- */

static void report_init(struct client_report *report)
{
    *report = (struct client_report){json_array(), json_array(), json_array(), json_array()};
}

void client_report_release(struct client_report *report)
{
    json_decref(report->changes);
    json_decref(report->left);
    json_decref(report->shared);
    json_decref(report->missing);
    *report = (struct client_report){0};
}

static void put_setup(struct cli *c, const char *state_dir, const struct client_report *report)
{
    const bool dry = cli_given(c, &opt_dry_run);
    for (size_t i = 0; i < json_array_size(report->missing); i++)
        (void)printf("not found: %s\n", json_string_value(json_array_get(report->missing, i)));
    (void)fputs(
        dry ? "would write the plugin for Claude Code, Codex and OpenClaw (tools, skill, hooks): "
            : "plugin for Claude Code, Codex and OpenClaw (tools, skill, hooks): ",
        stdout);
    out_put_text(stdout, state_dir, strlen(state_dir), 0);
    (void)fputs(
        "/plugin\nagents in a sandbox write through the MCP tools; for the command line, let "
        "it write to ",
        stdout);
    out_put_text(stdout, state_dir, strlen(state_dir), 0);
    (void)putchar('\n');
}

int client_setup_add(struct cli *c, const strata_init_result *made, const char *dir,
                     struct client_report *report)
{
    char market[CLIENT_MARKET_SIZE], tree[STRATA_PATH_SIZE];
    const bool dry = cli_given(c, &opt_dry_run);
    report_init(report);
    /* Claude Code needs a distinct name for each workspace. A dry run may have no id yet. */
    (void)snprintf(market, sizeof market, "strata-%.8s",
                   made->replica[0] != '\0' ? made->replica : "XXXXXXXX");
    if (!strata_work_tree(dir, tree))
        return cli_error(c, STRATA_IO, NULL, "%s: %s", dir, strerror(errno));
    if (child_check("strata") != 0)
        cli_warn(c, "`strata` is not in PATH: clients start it by that name");
    int status = dry ? 0 : client_plugin_write(c, made->state_dir, market);
    for (size_t i = 0; status == 0 && i < sizeof clients / sizeof clients[0]; i++)
        status = add_client(c, made, &clients[i], market, tree, report);
    if (status == 0 && cli_given(c, &opt_agents_md) && !dry)
        status = add_agents_md(c, made->state_dir, dir, report);
    if (status == 0 && !c->json && !c->quiet)
        put_setup(c, made->state_dir, report);
    return status;
}

/* Whether the client's entry can be removed. If another workspace needs it, a note says so. */
static bool is_last_user(struct cli *c, const struct client *client, const char *state_dir)
{
    char other[PATH_MAX], shown[600];
    client_shared_remove(client->name, state_dir);
    if (!client_shared_other(client->name, state_dir, other))
        return true;
    cli_note(c, "%s keeps its entry: another workspace needs it (%s)", client->name,
             out_clean(other, shown, sizeof shown));
    return false;
}

/* "NAME" or "NAME MARKET TREE", of the line `what`. */
static bool remove_client(struct cli *c, const char *state_dir, const char *line,
                          struct client_report *report)
{
    char name[32], market[CLIENT_MARKET_SIZE] = "";
    const char *what = line + strlen("client ");
    int end = 0, words = sscanf(what, "%31s %23s %n", name, market, &end);
    const char *tree = words == 2 ? what + end : NULL;
    const struct client *client = NULL;
    for (size_t i = 0; i < sizeof clients / sizeof clients[0]; i++)
        if (strcmp(clients[i].name, name) == 0 && clients[i].local == (tree != NULL))
            client = &clients[i];
    if (client == NULL)
        return false;
    if (tree == NULL && !is_last_user(c, client, state_dir)) {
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
_Static_assert(CLIENT_MARKET_SIZE == 24, "the format above names it");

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
    char path[PATH_MAX], kept[8 * PATH_MAX] = "";
    bool plugin_used = false;
    report_init(report);
    changes_path(state_dir, path);
    char *text = st_file_read(path, SIZE_MAX, NULL);
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (line[0] == '\0' || undo_change(c, state_dir, line, report))
            continue;
        bool client = strncmp(line, "client ", 7) == 0;
        plugin_used = plugin_used || (client && strchr(line + 7, ' ') != NULL);
        size_t n = strlen(kept);
        if (n + strlen(line) + 2 <= sizeof kept)
            strcat(strcpy(kept + n, line), "\n");
    }
    free(text);
    if (!plugin_used)
        client_plugin_remove(state_dir, report->changes);
    if (kept[0] == '\0')
        (void)st_file_remove(path);
    else if (!user_file_replace(path, kept, strlen(kept)))
        return cli_error(c, STRATA_IO, NULL, "cannot write %s: %s", path, strerror(errno));
    return 0;
}
