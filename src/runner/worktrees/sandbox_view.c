/*
 * sandbox_view.c - which files and variables a confined process gets; see sandbox.h.
 *
 * It reads the system. The homes, and the places of sockets and temporary files, are replaced by empty
 * directories. Only what is listed here, by the client or by the rules shows through those.
 *
 * A list has words such as ~/.rustup, $GOROOT or $CARGO_HOME/git. A path that is missing is left out.
 */
#include "runner/worktrees/sandbox.h"

#include "base/os/this_process.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"
#include "runner/worktrees/sandbox_settings.h"

#include <stdlib.h>
#include <strings.h>

/* As many as Linux follows. */
#define LINKS_MAX 40

/* What these variables mean if they are not set. Each directory may have logins, so it is hidden. */
static const struct {
    const char *variable, *in_home;
} bases[] = {
    {"XDG_CONFIG_HOME", ".config"},    {"XDG_CACHE_HOME", ".cache"},
    {"XDG_DATA_HOME", ".local/share"}, {"CARGO_HOME", ".cargo"},
    {"GRADLE_USER_HOME", ".gradle"},   {"GOPATH", "go"},
    {"CLAUDE_CONFIG_DIR", ".claude"},  {"CODEX_HOME", ".codex"},
    {"COPILOT_HOME", ".copilot"},      {"GEMINI_CLI_HOME", ""},
};

static const char hidden[] =
    "~/ /home /root /tmp /var/tmp /run $TMPDIR $XDG_RUNTIME_DIR $GNUPGHOME";

static const char tool_chains[] =
    "/etc/resolv.conf /run/current-system $SSL_CERT_FILE $NODE_EXTRA_CA_CERTS "
    "~/.gitconfig ~/.gitconfig.local ~/.gitignore ~/.gitignore_global $GIT_CONFIG_GLOBAL "
    "$XDG_CONFIG_HOME/git/config $XDG_CONFIG_HOME/git/ignore $XDG_CONFIG_HOME/git/attributes "
    "~/.rustup $RUSTUP_HOME $CARGO_HOME/config.toml $GOROOT $XDG_CONFIG_HOME/go/env $JAVA_HOME "
    "~/.nvm ~/.volta ~/.pyenv ~/.rbenv ~/.asdf ~/.sdkman ~/.tool-versions ~/.local/lib "
    "~/.local/pipx $PIPX_HOME $VIRTUAL_ENV "
    "$XDG_DATA_HOME/mise $XDG_CONFIG_HOME/mise $XDG_DATA_HOME/pipx $XDG_DATA_HOME/uv/tools "
    "$NVM_DIR $VOLTA_HOME $PYENV_ROOT $RBENV_ROOT $ASDF_DIR $ASDF_DATA_DIR $SDKMAN_DIR "
    "$MISE_DATA_DIR "
    "~/.fnm $FNM_DIR $XDG_DATA_HOME/fnm ~/.nodenv ~/.goenv ~/.jenv ~/.rvm ~/.proto ~/.ghcup "
    "~/.bun/install/global ~/.local/state/mise/trusted-configs "
    "$XDG_CACHE_HOME/ms-playwright";

/* The set-up fills these for the check. So they are made if their program is installed. */
static const struct {
    const char *program, *paths;
} caches[] = {
    {"node", "$XDG_CACHE_HOME/node/corepack"},
    {"npm", "~/.npm/_cacache $npm_config_cache"},
    {"pnpm", "$XDG_DATA_HOME/pnpm/store $XDG_CACHE_HOME/pnpm"},
    {"yarn", "$XDG_CACHE_HOME/yarn ~/.yarn/berry/cache $YARN_CACHE_FOLDER"},
    {"bun", "~/.bun/install/cache"},
    {"python3", "$XDG_CACHE_HOME/pip $PIP_CACHE_DIR"},
    {"uv", "$XDG_CACHE_HOME/uv $XDG_DATA_HOME/uv/python $UV_CACHE_DIR"},
    {"pre-commit", "$XDG_CACHE_HOME/pre-commit"},
    {"cargo", "$CARGO_HOME/registry $CARGO_HOME/git"},
    {"go", "$GOPATH/pkg $XDG_CACHE_HOME/go-build $GOMODCACHE $GOCACHE"},
    {"java", "~/.m2/repository $GRADLE_USER_HOME/caches $GRADLE_USER_HOME/wrapper"},
    {"ccache", "$XDG_CACHE_HOME/ccache $CCACHE_DIR"},
};

/* Those that run in a work tree; see githooks(5). */
static const char hook_names[] =
    "pre-commit prepare-commit-msg commit-msg post-commit pre-merge-commit post-merge "
    "post-checkout "
    "pre-rebase post-rewrite pre-push applypatch-msg pre-applypatch post-applypatch "
    "reference-transaction post-index-change";

static const char login_names[] =
    "SSH_* GPG_* GNUPGHOME KRB5* GIT_SSH* AWS_* AZURE_* ARM_* GOOGLE_* CLOUDSDK_* KUBECONFIG "
    "DOCKER_* VAULT_* OP_* PGPASSWORD DBUS_* VSCODE_* TMUX* DISPLAY WAYLAND_DISPLAY XAUTHORITY";
/* One of these between the underscores of a name is enough. */
static const char login_words[] =
    "TOKEN SECRET SECRETS PASSWORD PASSWD PASSPHRASE PASS PWD SSHPASS PAT KEY APIKEY CREDENTIAL "
    "CREDENTIALS AUTH AUTHTOKEN ASKPASS";
/* Git fails if one of its numbered settings is missing, and no client reaches its model without the proxy. */
static const char harmless_names[] =
    "GIT_CONFIG_KEY_* GIT_CONFIG_VALUE_* STRATA_TASK_KEY PWD HTTP_PROXY HTTPS_PROXY ALL_PROXY";

/* --- variables -------------------------------------------------------------------------------- */

static bool lists_name(const char *list, char separator, struct st_str name)
{
    for (struct st_str rest = st_str_of(list); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, separator);
        bool is_prefix = entry.n > 0 && entry.p[entry.n - 1] == '*';
        size_t size = entry.n - is_prefix;
        bool size_fits = is_prefix ? name.n >= size : name.n == size;
        if (size_fits && strncasecmp(entry.p, name.p, size) == 0)
            return true;
    }
    return false;
}

/* As in postgres://ann:PASSWORD@host/shop. */
static bool has_url_with_password(struct st_str value)
{
    while (value.n > 0) {
        (void)st_take_until(&value, ':');
        if (!st_take_text(&value, "//"))
            continue;

        struct st_str rest = value;
        struct st_str authority = st_take_until(&rest, '/');
        const char *at = memchr(authority.p, '@', authority.n);
        if (at != NULL && memchr(authority.p, ':', (size_t)(at - authority.p)) != NULL)
            return true;
    }
    return false;
}

bool confined_view_hides_variable(const struct confinement *c, const struct confined_view *view,
                                  struct st_str setting)
{
    struct st_str name = st_take_until(&setting, '=');
    if (lists_name(harmless_names, ' ', name) ||
        lists_name(st_buf_text(&view->client.variables), ' ', name) ||
        lists_name(c->rules->confine_env, '\n', name))
        return false;

    for (struct st_str rest = name; rest.n > 0;)
        if (lists_name(login_words, ' ', st_take_until(&rest, '_')))
            return true;
    return lists_name(login_names, ' ', name) || has_url_with_password(setting);
}

/* --- places ----------------------------------------------------------------------------------- */

static const char *absolute_variable(const char *name)
{
    const char *value = getenv(name);
    return value != NULL && value[0] == '/' ? value : NULL;
}

static struct st_pathname in_home(const char *path)
{
    char home[ST_PATH_SIZE];
    const char *named = absolute_variable("HOME");
    if (named == NULL || !st_real_path(named, home))
        return (struct st_pathname){""};
    return st_path_in(home, "%s", path);
}

static struct st_pathname value_of(const char *variable)
{
    struct st_pathname value = {""};
    if (absolute_variable(variable) != NULL) {
        (void)snprintf(value.text, sizeof value.text, "%s", absolute_variable(variable));
        return value;
    }

    for (size_t i = 0; i < sizeof bases / sizeof *bases; i++)
        if (strcmp(bases[i].variable, variable) == 0)
            return in_home(bases[i].in_home);
    return value;
}

struct st_pathname sandbox_expand(struct st_str word)
{
    struct st_pathname path;
    (void)snprintf(path.text, sizeof path.text, "%.*s", (int)word.n, word.p);
    if (st_take_text(&word, "~/"))
        return in_home(path.text + 2);
    if (!st_take_text(&word, "$"))
        return path;

    path.text[strcspn(path.text, "/")] = '\0';
    struct st_pathname base = value_of(path.text + 1);
    (void)st_take_until(&word, '/');
    if (base.text[0] == '\0' || word.n == 0)
        return base;
    if (out_ends_with(base.text, "/"))
        base.text[strlen(base.text) - 1] = '\0';
    return st_path_in(base.text, "%.*s", (int)word.n, word.p);
}

static void append(struct confined_view *view, struct st_str path, enum view_access access,
                   bool is_link)
{
    const char *kept = st_arena_text(&view->texts, path);
    out_need_memory(kept != NULL &&
                    st_grow(&view->places, &view->capacity, view->count + 1, sizeof *view->places));
    view->places[view->count] = (struct view_place){
        .path = kept, .access = access, .is_link = is_link, .order = view->count};
    view->count++;
}

static bool is_hidden(const struct confined_view *view, const char *real)
{
    for (size_t i = 0; i < view->count; i++)
        if (view->places[i].access == VIEW_HIDES && strcmp(view->places[i].path, real) == 0)
            return true;
    return false;
}

/* The project may be the home itself, or that may be on the PATH. It stays hidden all the same. */
static void add(struct confined_view *view, const char *path, enum view_access access)
{
    char real[ST_PATH_SIZE];
    if (path[0] != '/' || !st_real_path(path, real) || strcmp(real, "/") == 0 ||
        is_hidden(view, real))
        return;

    append(view, st_str_of(real), access, false);
    if (access != VIEW_HIDES && strcmp(real, path) != 0)
        append(view, st_str_of(path), access, true);
}

static void add_list(struct confined_view *view, const char *list, char separator,
                     enum view_access access)
{
    for (struct st_str rest = st_str_of(list); rest.n > 0;)
        add(view, sandbox_expand(st_take_until(&rest, separator)).text, access);
}

/* A link may lead to another link, which has to be there too. A program may need the folder of each. */
static void add_with_links(struct confined_view *view, const char *path, bool with_folders)
{
    if (path[0] != '/')
        return;

    struct st_pathname link = st_path_in("", "%s", path + 1);
    char target[ST_PATH_SIZE];
    add(view, link.text, VIEW_READS);
    for (int count = 0; count < LINKS_MAX && st_link_read(link.text, target); count++) {
        *strrchr(link.text, '/') = '\0';
        if (with_folders)
            add(view, link.text, VIEW_READS);

        link = target[0] == '/' ? st_path_in("", "%s", target + 1)
                                : st_path_in(link.text, "%s", target);
        if (!with_folders)
            add(view, link.text, VIEW_READS);
    }
}

/* A package of npm loads those beside it. */
static void add_program(struct confined_view *view, const char *program)
{
    char real[ST_PATH_SIZE];
    if (program == NULL || !st_real_path(program, real))
        return;

    char *packages = strstr(real, "/node_modules/");
    if (packages != NULL)
        packages[strlen("/node_modules")] = '\0';
    add(view, real, VIEW_READS);
    add_with_links(view, program, true);
}

/* A version manager may put LINK/bin on the PATH. The programs there then need LINK/lib. */
static void add_installation(struct confined_view *view, const char *real, struct st_pathname bin)
{
    if (bin.text[1] != '\0' && out_ends_with(bin.text, "/"))
        bin.text[strlen(bin.text) - 1] = '\0';
    *strrchr(bin.text, '/') = '\0';
    add(view, st_is_same_file(bin.text, real) ? bin.text : real, VIEW_READS);
}

struct program_folder {
    struct confined_view *view;
    const char *path;
};

/* A hook may skip a program that it does not find. One in a venv needs the packages of that. */
static int add_linked_program(void *arg, const char *name)
{
    const struct program_folder *folder = arg;
    struct st_pathname link = st_path_in(folder->path, "%s", name);
    char real[ST_PATH_SIZE];
    if (!st_is_link(link.text) || !st_real_path(link.text, real) ||
        !confined_view_hides_path(folder->view, real) || !st_is_file(real) ||
        !st_is_executable(real))
        return 0;

    add_program(folder->view, real);
    add_with_links(folder->view, link.text, false);
    (void)st_path_cut_name(real);
    if (st_path_cut_name(real) && st_exists(st_path_in(real, "pyvenv.cfg").text))
        add(folder->view, real, VIEW_READS);
    return 0;
}

/* The directory above one of programs may have logins, as ~/.docker has. But with a `lib` or a
 * `conda-meta`, it is an installation. ~/.local has a `lib` too, and the data of all programs. */
static void add_search_path(struct confined_view *view)
{
    for (struct st_str rest = st_str_of(getenv("PATH")); rest.n > 0;) {
        struct st_pathname dir = sandbox_expand(st_take_until(&rest, ':'));
        char above[ST_PATH_SIZE];
        if (dir.text[0] != '/' || !st_real_path(st_path_in(dir.text, "..").text, above))
            continue;

        bool has_packages = st_is_directory(st_path_in(above, "lib").text) ||
                            st_is_directory(st_path_in(above, "conda-meta").text);
        bool is_installation = has_packages && !st_is_same_file(above, in_home(".local").text);
        if (is_installation || out_ends_with(above, "/node_modules"))
            add_installation(view, above, dir);
        add(view, dir.text, VIEW_READS);
        (void)st_env_posix()->list(NULL, dir.text, add_linked_program,
                                   &(struct program_folder){view, dir.text});
    }
}

/* One on the PATH may be a link into the home. Returns whether it is installed. */
static bool add_tool(struct confined_view *view, const char *name)
{
    for (struct st_str rest = st_str_of(getenv("PATH")); rest.n > 0;) {
        struct st_pathname program =
            st_path_in(sandbox_expand(st_take_until(&rest, ':')).text, "%s", name);
        if (program.text[0] == '/' && st_is_executable(program.text)) {
            add_program(view, program.text);
            return true;
        }
    }
    return false;
}

/* A word that ends with a slash, or any if `all_are_folders`, is made if it is missing. */
static void add_writable(struct confined_view *view, const char *list, bool all_are_folders)
{
    for (struct st_str rest = st_str_of(list); rest.n > 0;) {
        struct st_pathname path = sandbox_expand(st_take_until(&rest, ' '));
        bool has_slash = out_ends_with(path.text, "/");
        if (has_slash)
            path.text[strlen(path.text) - 1] = '\0';

        if (path.text[0] == '/' && (has_slash || all_are_folders) && !st_exists(path.text))
            (void)st_directory_make_above(st_path_in(path.text, "file").text, 0700);
        add(view, path.text, VIEW_WRITES);
    }
}

static void add_client(const struct confinement *c, struct confined_view *view)
{
    sandbox_client_needs(c, &view->client);
    for (struct st_str rest = st_buf_str(&view->client.reads); rest.n > 0;)
        add_with_links(view, sandbox_expand(st_take_until(&rest, '\n')).text, false);
    if (c->command.client != NULL)
        add_writable(view, c->command.client->confined.writes, false);
}

static void add_hidden(struct confined_view *view)
{
    add_list(view, hidden, ' ', VIEW_HIDES);
    for (size_t i = 0; i < sizeof bases / sizeof *bases; i++)
        if (absolute_variable(bases[i].variable) != NULL)
            add(view, absolute_variable(bases[i].variable), VIEW_HIDES);

    /* A socket answers also on a file system that is read-only. */
    struct st_pathname agent = value_of("SSH_AUTH_SOCK");
    if (agent.text[0] != '\0') {
        *strrchr(agent.text, '/') = '\0';
        add(view, agent.text, VIEW_HIDES);
    }
}

/* Git skips a hook that it cannot see, and says nothing. */
static void add_hooks(struct confined_view *view, const char *folder)
{
    for (struct st_str rest = st_str_of(hook_names); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, ' ');
        struct st_pathname hook = st_path_in(folder, "%.*s", (int)name.n, name.p);
        if (st_is_file(hook.text) && st_is_executable(hook.text))
            add_with_links(view, hook.text, false);
    }
}

/* A relative folder of hooks is part of the project. An agent may have made it a link, so only its hooks
 * are shown. */
static void add_named_by_git(const struct confinement *c, struct st_str settings,
                             struct confined_view *view)
{
    static const char *const keys[] = {"core.hookspath", "core.excludesfile",
                                       "core.attributesfile"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        add_with_links(
            view, sandbox_expand(st_str_of(confined_settings_get(settings, keys[i]))).text, false);

    struct st_pathname hooks =
        sandbox_expand(st_str_of(confined_settings_get(settings, "core.hookspath")));
    if (hooks.text[0] == '/')
        add_hooks(view, hooks.text);
    else if (hooks.text[0] != '\0')
        add_hooks(view, st_path_in(c->root, "%s", hooks.text).text);
}

static void add_of_project(struct confined_view *view, const char *path)
{
    size_t first = view->count;
    add(view, path, VIEW_READS);
    for (size_t i = first; i < view->count; i++)
        view->places[i].is_of_project = true;
}

static void add_repository(const struct confinement *c, struct confined_view *view)
{
    char own[ST_PATH_SIZE];
    char common[ST_PATH_SIZE];
    add_of_project(view, c->root);
    if (st_git_own_dir(c->root, own) && st_git_common_dir(own, common)) {
        add_of_project(view, common);
        add(view, st_path_in(common, "lfs").text, VIEW_WRITES);
        add_with_links(view, st_path_in(common, "hooks").text, false);
        add_hooks(view, st_path_in(common, "hooks").text);
    }
}

static bool add_members(const struct confinement *c, struct confined_view *view)
{
    struct st_composition composition;
    if (!st_composed_read(c->root, &composition))
        return true;

    if (st_exists(st_path_in(composition.folder, ".git").text))
        add_of_project(view, st_path_in(composition.folder, ".git").text);
    ST_EACH_MEMBER (m, &composition.members) {
        ST_AUTO(st_buf_release) struct st_buf settings = st_buf_new();
        struct st_pathname root = st_path_in(composition.folder, "%s", m->name);
        struct confinement of_member = {.caller = c->caller, .root = root.text};
        if (!confined_settings_read(&of_member, &settings))
            return false;

        add_named_by_git(&of_member, st_buf_str(&settings), view);
        add_repository(&of_member, view);
    }
    return true;
}

/* Strata's commands read the rules, and the files beside the tree. A later client that is not confined
 * runs the hooks of the plugin. */
static void add_strata(const struct confinement *c, struct confined_view *view)
{
    char program[ST_PATH_SIZE];
    if (st_program_path(program))
        add(view, program, VIEW_READS);

    struct st_pathname home;
    if (st_user_state_dir(&home)) {
        add(view, home.text, VIEW_HIDES);
        add(view, st_path_in(home.text, "landing").text, VIEW_READS);
    }

    add(view, st_path_in(c->tree, "..").text, VIEW_READS);
    add(view, c->tree, VIEW_WRITES);
    if (c->state_dir != NULL) {
        add(view, c->state_dir, VIEW_WRITES);
        add(view, st_path_in(c->state_dir, "plugin").text, VIEW_READS);
    }
}

/* --- the view --------------------------------------------------------------------------------- */

static int compare_places(const void *first, const void *second)
{
    const struct view_place *a = first;
    const struct view_place *b = second;
    int by_path = strcmp(a->path, b->path);
    if (by_path != 0)
        return by_path;
    return a->order < b->order ? -1 : 1;
}

static enum view_access access_so_far(const struct confined_view *view, const char *path,
                                      enum view_access otherwise)
{
    for (size_t i = view->count; i-- > 0;) {
        struct st_str rest = st_str_of(path);
        if (st_take_text(&rest, view->places[i].path) && (rest.n == 0 || rest.p[0] == '/'))
            return view->places[i].access;
    }
    return otherwise;
}

bool confined_view_hides_path(const struct confined_view *view, const char *path)
{
    return access_so_far(view, path, VIEW_READS) == VIEW_HIDES;
}

/* Each place costs every process some time. A link needs one only where it is hidden itself.
 * Another wrapper may be a container. That has no project unless it is listed, and mounts no path twice. */
static void keep_needed(struct confined_view *view, bool is_for_bubblewrap)
{
    size_t count = view->count;
    qsort(view->places, count, sizeof *view->places, compare_places);

    view->count = 0;
    for (size_t i = 0; i < count; i++) {
        struct view_place place = view->places[i];
        bool is_overruled = i + 1 < count && strcmp(view->places[i + 1].path, place.path) == 0;
        if (is_overruled && !place.is_link) {
            view->places[i + 1].is_of_project |= place.is_of_project;
            continue;
        }

        bool may_be_missing = place.is_of_project && !is_for_bubblewrap;
        enum view_access around =
            access_so_far(view, place.path, may_be_missing ? VIEW_HIDES : VIEW_READS);
        bool is_plain = strstr(place.path, "/..") == NULL;
        bool changes = place.access != around || place.access == VIEW_HIDES;
        if (place.is_link ? around == VIEW_HIDES && is_plain : changes)
            view->places[view->count++] = place;
    }
}

bool confined_view_make(const struct confinement *c, struct confined_view *view)
{
    ST_AUTO(st_buf_release) struct st_buf settings = st_buf_new();
    if (!confined_settings_read(c, &settings))
        return false;

    add_hidden(view);
    add_named_by_git(c, st_buf_str(&settings), view);
    add_list(view, tool_chains, ' ', VIEW_READS);
    add_search_path(view);
    for (size_t i = 0; i < sizeof caches / sizeof *caches; i++)
        if (add_tool(view, caches[i].program))
            add_writable(view, caches[i].paths, true);

    add_program(view, c->command.program);
    add_client(c, view);
    add_list(view, c->rules->confine_read, '\n', VIEW_READS);
    add_list(view, c->rules->confine_write, '\n', VIEW_WRITES);

    add_repository(c, view);
    if (!add_members(c, view))
        return false;

    add_strata(c, view);
    keep_needed(view, strcmp(c->rules->confine, STRATA_BUBBLEWRAP) == 0);
    return true;
}

void confined_view_release(struct confined_view *view)
{
    free(view->places);
    st_arena_reset(&view->texts);
    if (view->client.reads.alloc == NULL)
        return;

    st_buf_release(&view->client.reads);
    st_buf_release(&view->client.others);
    st_buf_release(&view->client.variables);
}
