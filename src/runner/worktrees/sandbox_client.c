/*
 * sandbox_client.c - what a client needs of the user's files and environment variables; see sandbox.h.
 *
 * A client goes on silently without a rule or a hook that it cannot see. So it reads all of its folder,
 * and the scripts that its settings name or that those load. It also creates files in that folder,
 * so the entries are shown one by one, in a directory that is gone when it ends.
 *
 * Settings come as JSON, JSON with comments, TOML and .env files, so they are searched as plain text.
 */
#include "runner/worktrees/sandbox.h"

#include "base/os/file_replace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

/* Far more than a user writes. Bytes. */
#define SETTINGS_SIZE_MAX ((size_t)256 * 1024)
/* Deep enough for a link such as hooks/lib/common.sh. */
#define DEPTH_MAX 3
/* Each attempt reads the scripts, and each file that is shown slows the sandbox. */
#define SCRIPTS_MAX 64

static const char scratch_of_all[] =
    "tmp .tmp *.tmp log logs *.log *cache *cache.json sessions state ide "
    "*.jsonl *.lock *locks *.sqlite* *.db *.db-* installation_id .git";
static const char settings_files[] =
    "settings*.json *config.toml *config.json hooks.json hooks/*.json opencode.json* .env";
static const char script_files[] = "*.sh *.bash *.zsh *.py *.js *.mjs *.cjs *.ts *.rb *.pl *.jq";
static const char loading_words[] =
    ". source exec import from require require_relative sh bash python3 node";

struct needs_search {
    const struct client *client;
    struct client_needs *needs;
    struct st_pathname folder;
    struct st_buf settings; /* all of them, without spaces and quotes */
    json_t *scripts;        /* its keys are those that were searched */
};

static bool matches(const char *patterns, const char *name)
{
    for (struct st_str rest = st_str_of(patterns); rest.n > 0;) {
        char pattern[64];
        struct st_str word = st_take_until(&rest, ' ');
        (void)snprintf(pattern, sizeof pattern, "%.*s", (int)word.n, word.p);
        if (fnmatch(pattern, name, 0) == 0)
            return true;
    }
    return false;
}

static void add_line(struct st_buf *list, const char *path)
{
    if (path[0] == '/' && strchr(path, '\n') == NULL)
        st_buf_printf(list, "%s\n", path);
}

static void add_without(struct st_buf *out, struct st_str text, const char *dropped)
{
    for (size_t i = 0; i < text.n; i++)
        if (strchr(dropped, text.p[i]) == NULL)
            st_buf_add_char(out, text.p[i]);
}

/* --- settings --------------------------------------------------------------------------------- */

static void add_script(struct needs_search *s, const char *path);

/* A deny rule names the very files that must stay hidden. So only programs and scripts are shown. */
static void add_named_file(struct needs_search *s, const char *text, const char *ends)
{
    ST_AUTO(st_buf_release) struct st_buf word = st_buf_new();
    add_without(&word, (struct st_str){text, strcspn(text, ends)}, "\\\"'{}");
    struct st_pathname path = sandbox_expand(st_str_of(st_buf_text(&word)));
    char real[ST_PATH_SIZE];
    if (!st_is_file(path.text) || !st_real_path(path.text, real))
        return;

    if (st_is_executable(real) || matches(script_files, real))
        add_script(s, path.text);
    else
        add_line(&s->needs->others, path.text);
}

static void add_named_files(struct needs_search *s, const char *text)
{
    for (const char *at = strpbrk(text, "/~$"); at != NULL; at = strpbrk(at + 1, "/~$")) {
        if (at == text || strchr(" \"'=", at[-1]) == NULL)
            continue;

        /* A path may have quotes, as "$HOME"/guard has. One within quotes may have spaces. */
        add_named_file(s, at, " \r\n,;|&])");
        if (at[strcspn(at, " \"'")] == ' ')
            add_named_file(s, at, "\"'");
    }
}

static void search_text(struct needs_search *s, const char *text)
{
    add_without(&s->settings, st_str_of(text), " \t\"'");
    st_buf_add_char(&s->settings, '\n');
    add_named_files(s, text);
}

static void search_file(struct needs_search *s, const char *path)
{
    char *text = st_is_file(path) ? st_file_read(path, SETTINGS_SIZE_MAX, NULL) : NULL;
    if (text != NULL)
        search_text(s, text);
    free(text);
}

/* As in `--settings FILE` and `--policy=DIR`. */
static void search_argument(struct needs_search *s, const char *word)
{
    search_text(s, word);
    if (word[0] == '-' && strchr(word, '=') != NULL)
        word = strchr(word, '=') + 1;
    add_line(&s->needs->reads, word);
    if (word[0] == '/')
        search_file(s, word);
}

/* --- what a script loads ---------------------------------------------------------------------- */

static bool has_word(struct st_str text, struct st_str word)
{
    for (size_t at = 0; word.n > 0 && at + word.n <= text.n; at++) {
        bool begins = at == 0 || !isalnum((unsigned char)text.p[at - 1]);
        bool ends = at + word.n == text.n || !isalnum((unsigned char)text.p[at + word.n]);
        if (begins && ends && memcmp(text.p + at, word.p, word.n) == 0)
            return true;
    }
    return false;
}

/* A hook also names the files that it protects, so its other lines do not count. */
static bool is_loading(struct st_str line)
{
    while (line.n > 0 && line.p[0] != '#') {
        char word[32];
        size_t size = strcspn(line.p, " \t(\n");
        (void)snprintf(word, sizeof word, "%.*s", (int)size, line.p);
        if (matches(loading_words, word))
            return true;
        if (size >= line.n)
            break;
        line = (struct st_str){line.p + size + 1, line.n - size - 1};
    }
    return false;
}

struct module_walk {
    struct needs_search *search;
    struct st_str lines;
    struct st_pathname dir;
    int depth;
};

/* Languages spell lib/rules.py in different ways, but each has the words `lib` and `rules`. */
static int add_module(void *arg, const char *name)
{
    const struct module_walk *walk = arg;
    bool is_implied = walk->depth > 1 && matches("__init__.py index.js", name);
    if (!is_implied && !has_word(walk->lines, (struct st_str){name, strcspn(name, ".")}))
        return 0;

    struct module_walk below = {walk->search, walk->lines, st_path_in(walk->dir.text, "%s", name),
                                walk->depth + 1};
    if (matches(script_files, name))
        add_named_file(walk->search, below.dir.text, "");
    else if (walk->depth < DEPTH_MAX)
        (void)st_env_posix()->list(NULL, below.dir.text, add_module, &below);
    return 0;
}

static void add_script(struct needs_search *s, const char *path)
{
    add_line(&s->needs->reads, path);
    struct module_walk walk = {.search = s, .depth = 1};
    if (!st_real_path(path, walk.dir.text) || json_object_size(s->scripts) >= SCRIPTS_MAX ||
        json_object_get(s->scripts, walk.dir.text) != NULL)
        return;
    tree_name_set_add(s->scripts, walk.dir.text);

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    char *text = st_file_read(path, SETTINGS_SIZE_MAX, NULL);
    for (struct st_str rest = st_str_of(text); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (is_loading(line))
            st_buf_printf(&lines, "%.*s\n", (int)line.n, line.p);
    }
    free(text);
    out_need_memory(!lines.failed);
    if (lines.n == 0)
        return;

    add_named_files(s, st_buf_text(&lines));
    walk.lines = st_buf_str(&lines);
    *strrchr(walk.dir.text, '/') = '\0';
    (void)st_env_posix()->list(NULL, walk.dir.text, add_module, &walk);
}

/* As in `@~/notes/style.md`. */
static void add_imported_notes(struct needs_search *s, const char *path)
{
    char *text = st_file_read(path, SETTINGS_SIZE_MAX, NULL);
    for (const char *at = text; at != NULL && (at = strchr(at, '@')) != NULL;) {
        at++;
        struct st_pathname notes = sandbox_expand((struct st_str){at, strcspn(at, " \r\n,)")});
        if (out_ends_with(notes.text, ".md"))
            add_line(&s->needs->reads, notes.text);
    }
    free(text);
}

/* --- the folder ------------------------------------------------------------------------------- */

struct needs_walk {
    struct needs_search *search;
    const char *dir;
    int depth;
};

static bool is_own_state(const struct client *client, const char *path, const char *name)
{
    for (struct st_str rest = st_str_of(client->confined.writes); rest.n > 0;)
        if (st_is_same_file(sandbox_expand(st_take_until(&rest, ' ')).text, path))
            return true;
    return matches(scratch_of_all, name) || matches(client->confined.scratch, name);
}

/* The user's links are followed, as into a repository of dotfiles. An agent could make one where it
 * writes, and a package could bring one, so those places are not searched. */
static int add_entry(void *arg, const char *name)
{
    const struct needs_walk *walk = arg;
    struct needs_search *s = walk->search;
    struct st_pathname path = st_path_in(walk->dir, "%s", name);
    bool is_at_top = walk->depth == 1;
    bool is_directory = st_is_directory(path.text);
    bool is_ordinary = is_directory || st_is_file(path.text);
    if (!is_ordinary || matches(". ..", name) ||
        (is_at_top && is_own_state(s->client, path.text, name)))
        return 0;

    if (is_at_top || st_is_link(path.text))
        add_line(&s->needs->reads, path.text);
    if (matches(settings_files, path.text + strlen(s->folder.text) + 1))
        search_file(s, path.text);
    if (is_at_top && matches("CLAUDE.md GEMINI.md", name))
        add_imported_notes(s, path.text);

    struct needs_walk below = {s, path.text, walk->depth + 1};
    if (is_directory && walk->depth < DEPTH_MAX && !matches("node_modules .git", name))
        (void)st_env_posix()->list(NULL, path.text, add_entry, &below);
    return 0;
}

/* --- the model's credentials ------------------------------------------------------------------ */

static bool is_on(const char *value)
{
    return value != NULL && value[0] != '\0' && !matches("0* [Ff]alse* [,}\n]*", value);
}

static bool is_chosen(const struct needs_search *s, const char *signs)
{
    for (struct st_str rest = st_str_of(signs); rest.n > 0;) {
        char sign[64];
        struct st_str word = st_take_until(&rest, ' ');
        (void)snprintf(sign, sizeof sign, "%.*s", (int)word.n, word.p);
        if (is_on(getenv(sign)))
            return true;

        const char *found = strstr(st_buf_text(&s->settings), sign);
        if (found == NULL)
            continue;

        bool has_value = found[word.n] == ':' || found[word.n] == '=';
        if (!has_value || is_on(found + word.n + 1))
            return true;
    }
    return false;
}

static void allow(struct needs_search *s, const char *variables, const char *paths)
{
    st_buf_printf(&s->needs->variables, "%s ", variables);
    for (struct st_str rest = st_str_of(paths); rest.n > 0;)
        add_line(&s->needs->reads, sandbox_expand(st_take_until(&rest, ' ')).text);
}

/* A cloud's login opens more than the model. So a client gets it only if its model is there. */
static void allow_clouds(struct needs_search *s)
{
    bool uses_aws = is_chosen(s, s->client->confined.aws);
    if (uses_aws && is_chosen(s, "AWS_BEARER_TOKEN_BEDROCK"))
        allow(s, "AWS_BEARER_TOKEN_BEDROCK AWS_REGION AWS_DEFAULT_REGION AWS_ENDPOINT_URL*", "");
    else if (uses_aws)
        allow(s, "AWS_*",
              "~/.aws $AWS_CONFIG_FILE $AWS_SHARED_CREDENTIALS_FILE $AWS_CA_BUNDLE "
              "$AWS_WEB_IDENTITY_TOKEN_FILE $AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");

    if (is_chosen(s, s->client->confined.google))
        allow(s, "GOOGLE_* CLOUDSDK_CONFIG",
              "$GOOGLE_APPLICATION_CREDENTIALS "
              "~/.config/gcloud/application_default_credentials.json "
              "$CLOUDSDK_CONFIG/application_default_credentials.json");
    if (is_chosen(s, s->client->confined.azure))
        allow(s, "AZURE_*", "$AZURE_FEDERATED_TOKEN_FILE $AZURE_CLIENT_CERTIFICATE_PATH");
}

/* Appends each value that follows the key in the settings, and the separator. */
static void add_values(const struct needs_search *s, const char *key, char separator,
                       struct st_buf *list)
{
    for (const char *at = strstr(st_buf_text(&s->settings), key); at != NULL;
         at = strstr(at, key)) {
        at += strlen(key);
        st_buf_printf(list, "%.*s%c", (int)strcspn(at, "\r\n,}#*"), at, separator);
    }
}

/* --- all of it -------------------------------------------------------------------------------- */

void sandbox_client_needs(const struct confinement *c, struct client_needs *needs)
{
    const struct client *client = c->command.client;
    *needs = (struct client_needs){st_buf_new(), st_buf_new(), st_buf_new()};
    if (client == NULL)
        return;

    struct needs_search s = {client, needs, sandbox_expand(st_str_of(client->confined.folder)),
                             st_buf_new(), tree_name_set(ST_STR(""))};
    allow(&s, client->confined.variables, client->confined.reads);
    bool is_home = st_is_same_file(s.folder.text, sandbox_expand(ST_STR("~/")).text);
    if (!is_home)
        (void)st_env_posix()->list(NULL, s.folder.text, add_entry,
                                   &(struct needs_walk){&s, s.folder.text, 1});
    for (const char *const *word = c->command.arguments; word != NULL && *word != NULL; word++)
        search_argument(&s, *word);

    allow_clouds(&s);
    add_values(&s, "env_key=", ' ', &needs->variables);
    add_values(&s, "apiKey:{env:", ' ', &needs->variables);
    if (is_chosen(&s, client->confined.google)) {
        add_values(&s, "GOOGLE_APPLICATION_CREDENTIALS=", '\n', &needs->reads);
        add_values(&s, "GOOGLE_APPLICATION_CREDENTIALS:", '\n', &needs->reads);
    }

    /* Agents change the project's settings. So these come last, and cannot ask for credentials. */
    for (struct st_str rest = st_str_of(client->confined.project_settings); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, ' ');
        search_file(&s, st_path_in(c->root, "%.*s", (int)name.n, name.p).text);
    }

    out_need_memory(!s.settings.failed && !needs->reads.failed && !needs->variables.failed);
    st_buf_release(&s.settings);
    json_decref(s.scripts);
}

uint64_t sandbox_login_identity(const struct client *client)
{
    uint64_t parts[2] = {0};
    for (struct st_str rest = st_str_of(client != NULL ? client->confined.writes : "");
         rest.n > 0;) {
        parts[1] = st_file_stamp_follow(sandbox_expand(st_take_until(&rest, ' ')).text).inode;
        parts[0] = st_checksum(parts, sizeof parts);
    }
    return parts[0];
}
