/*
 * worktree_environment.c - the environment of all that runs in a work tree of Strata.
 *
 * A person's shell often points into their own tree: an active venv, or a PATH with node_modules/.bin.
 * A command in another tree would then load the person's code. So those parts are removed.
 */
#include "runner/worktrees/worktree_setup.h"

#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

/* An editable install is a few lines that name the source. Bytes. */
#define INSTALL_FILE_SIZE_MAX 65536

/* These tell tools where code is. Other variables may name a file of the person's on purpose. */
/* clang-format off */
static const char *const search_variables[] = {
    "PATH", "VIRTUAL_ENV", "CONDA_PREFIX", "PYTHONPATH", "PYTHONHOME", "PYTHONUSERBASE", "MYPYPATH",
    "UV_PROJECT_ENVIRONMENT", "UV_PROJECT", "PIPENV_PIPFILE", "PIXI_PROJECT_MANIFEST",
    "NODE_PATH", "INIT_CWD", "npm_config_local_prefix", "npm_package_json",
    "GOPATH", "GOWORK", "GOBIN", "CARGO_TARGET_DIR", "CLASSPATH", "PERL5LIB", "PERLLIB",
    "RUBYLIB", "GEM_HOME", "GEM_PATH", "BUNDLE_GEMFILE", "BUNDLE_PATH",
    "R_LIBS", "R_LIBS_USER", "R_LIBS_SITE", "LUA_PATH", "LUA_CPATH",
    "JULIA_PROJECT", "JULIA_LOAD_PATH", "JULIA_DEPOT_PATH", "ERL_LIBS", "MIX_BUILD_PATH", "MIX_DEPS_PATH",
    "OCAMLPATH", "CAML_LD_LIBRARY_PATH", "GHC_PACKAGE_PATH", "GUILE_LOAD_PATH", "COMPOSER_VENDOR_DIR",
    "LD_LIBRARY_PATH", "DYLD_LIBRARY_PATH", "DYLD_FALLBACK_LIBRARY_PATH", "DYLD_FRAMEWORK_PATH",
    "LIBRARY_PATH", "CPATH", "C_INCLUDE_PATH", "CPLUS_INCLUDE_PATH", "PKG_CONFIG_PATH",
    "CMAKE_PREFIX_PATH", "CMAKE_INCLUDE_PATH", "CMAKE_LIBRARY_PATH", "AMENT_PREFIX_PATH", NULL};
/* clang-format on */

/* The directories that have the person's code, without symbolic links. */
struct own_places {
    char root[ST_PATH_SIZE];
    char venv[ST_PATH_SIZE]; /* elsewhere, but with an editable install of the root; "": none */
};

static bool is_below(const char *path, const char *dir)
{
    struct st_str rest = st_str_of(path);
    return dir[0] != '\0' && st_take_text(&rest, dir) && (rest.n == 0 || rest.p[0] == '/');
}

/* --- a venv outside the project --------------------------------------------------------------- */

struct install_search {
    const char *root;
    struct st_pathname dir;
};

static int names_root(void *arg, const char *name)
{
    const struct install_search *search = arg;
    bool tells_source = out_ends_with(name, ".pth") || out_ends_with(name, ".egg-link") ||
                        strncmp(name, "__editable__", strlen("__editable__")) == 0;
    if (!tells_source)
        return 0;

    char *text =
        st_file_read(st_path_in(search->dir.text, "%s", name).text, INSTALL_FILE_SIZE_MAX, NULL);
    bool is_named = false;
    for (char *rest = text; rest != NULL && !is_named;) {
        char real[ST_PATH_SIZE];
        const char *path = strsep(&rest, "\r\n'\"");
        is_named = path[0] == '/' && is_below(st_real_path(path, real) ? real : path, search->root);
    }
    free(text);
    return is_named;
}

static int has_editable_install(void *arg, const char *name)
{
    const struct st_env *env = st_env_posix();
    const struct install_search *lib = arg;
    if (strncmp(name, "python", strlen("python")) != 0)
        return 0;

    struct install_search packages = {lib->root,
                                      st_path_in(lib->dir.text, "%s/site-packages", name)};
    return env->list(env->ctx, packages.dir.text, names_root, &packages) > 0;
}

static bool installs_root(const char *venv, const char *root)
{
    const struct st_env *env = st_env_posix();
    struct install_search lib = {root, st_path_in(venv, "lib")};
    return env->list(env->ctx, lib.dir.text, has_editable_install, &lib) > 0;
}

static void find_venv(struct own_places *places, const char *variable)
{
    const char *venv = getenv(variable);
    if (venv == NULL || venv[0] != '/' || places->venv[0] != '\0')
        return;

    if (installs_root(venv, places->root) && !st_real_path(venv, places->venv))
        places->venv[0] = '\0';
}

/* Python reads what `pip install --user` has installed without any variable. */
static bool user_site_installs(const char *root)
{
    const char *base = getenv("PYTHONUSERBASE");
    const char *home = getenv("HOME");
    if (base != NULL && base[0] != '\0')
        return installs_root(base, root);
    return home != NULL && installs_root(st_path_in(home, ".local").text, root);
}

/* No variable names a venv that is only on the PATH. So we look for the nearest one around `path`. */
static bool is_in_venv_of_root(const char *path, const char *root)
{
    char dir[ST_PATH_SIZE];
    (void)snprintf(dir, sizeof dir, "%s", path);
    for (char *end = dir + strlen(dir); end != NULL && end > dir; end = strrchr(dir, '/')) {
        *end = '\0';
        if (st_exists(st_path_in(dir, "pyvenv.cfg").text) ||
            st_exists(st_path_in(dir, "conda-meta").text))
            return installs_root(dir, root);
    }
    return false;
}

/* --- variables that point there --------------------------------------------------------------- */

/* If the project is the home directory, the trees and most of the person's tools are inside it. */
static bool trees_are_inside(const struct task_trees *trees, const char *root)
{
    struct st_pathname home;
    char real[ST_PATH_SIZE];
    bool is_real_inside =
        st_user_state_dir(&home) && st_real_path(home.text, real) && is_below(real, root);
    return is_real_inside || is_below(trees->dir.text, root);
}

static void find_places(const struct task_trees *trees, struct own_places *places)
{
    places->venv[0] = '\0';
    if (!st_real_path(trees->folder, places->root))
        (void)snprintf(places->root, sizeof places->root, "%s", trees->folder);

    find_venv(places, "VIRTUAL_ENV");
    find_venv(places, "CONDA_PREFIX");
}

/* A relative entry means a place in whichever tree the command runs. */
static bool is_own(const struct own_places *places, struct st_str entry)
{
    char path[ST_PATH_SIZE];
    char real[ST_PATH_SIZE];
    (void)snprintf(path, sizeof path, "%.*s", (int)entry.n, entry.p);
    if (path[0] != '/')
        return false;

    const char *resolved = st_real_path(path, real) ? real : path;
    return is_below(path, places->root) || is_below(resolved, places->root) ||
           is_below(resolved, places->venv) || is_in_venv_of_root(resolved, places->root);
}

/* Appends the other entries of the variable to `kept`. Returns whether it has any of the person's. */
static bool filter_variable(const struct own_places *places, const char *name, struct st_buf *kept)
{
    char separator = st_text_starts(st_str_of(name), "LUA_") ? ';' : ':';
    struct st_str value = st_str_of(getenv(name));
    bool has_own = false;
    for (struct st_str rest = value; rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, separator);
        if (is_own(places, entry)) {
            has_own = true;
            continue;
        }

        if (kept->n > 0)
            st_buf_add_char(kept, separator);
        st_buf_add_str(kept, entry);
    }

    /* An empty entry at the end often stands for the tool's own list. */
    if (kept->n > 0 && value.p[value.n - 1] == separator)
        st_buf_add_char(kept, separator);
    return has_own;
}

const char *tree_own_variables(struct host *h, const struct task_trees *trees)
{
    struct own_places places;
    find_places(trees, &places);
    if (trees_are_inside(trees, places.root))
        return NULL;

    const char *names = user_site_installs(places.root) ? "Python's user site" : NULL;
    for (const char *const *name = search_variables; *name != NULL; name++) {
        ST_AUTO(st_buf_release) struct st_buf kept = {.alloc = st_alloc_libc()};
        if (filter_variable(&places, *name, &kept))
            names = names != NULL ? host_format(h, "%s, %s", names, *name) : *name;
    }
    return names;
}

const char *tree_borrowing(struct host *h, const struct task_trees *trees)
{
    struct own_places places;
    find_places(trees, &places);
    if (!trees_are_inside(trees, places.root))
        return NULL;

    return host_format(h,
                       "Strata's worktrees are in %s, inside this project, so a check may load "
                       "your own files; set XDG_STATE_HOME to a directory outside it",
                       trees->dir.text);
}

void tree_warn_of_borrowing(struct host *h, const struct task_trees *trees)
{
    const char *warning = tree_borrowing(h, trees);
    if (warning != NULL)
        host_warn(h, "%s", warning);
}

/* --- the environment -------------------------------------------------------------------------- */

void tree_environment_add(struct tree_environment *environment, const char *setting)
{
    ST_ASSERT(environment->count < TREE_VARIABLES_MAX);
    environment->list[environment->count++] = setting;
    environment->list[environment->count] = NULL;
}

void tree_environment_add_identity(struct tree_environment *environment, const char *author)
{
    tree_environment_add(environment, author != NULL ? author : st_git_fallback_identity[0]);
    for (size_t i = 1; st_git_fallback_identity[i] != NULL; i++)
        tree_environment_add(environment, st_git_fallback_identity[i]);
}

/* An empty value removes the variable. */
static void set_variable(struct tree_environment *environment, const char *name,
                         struct st_str value)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    st_buf_add_text(&text, name);
    if (value.n > 0)
        st_buf_printf(&text, "=%.*s", (int)value.n, value.p);

    const char *setting = st_arena_text(&environment->texts, st_buf_str(&text));
    out_need_memory(setting != NULL && !text.failed);
    tree_environment_add(environment, setting);
}

/* The project may have installed Strata as one of its packages, and the agent needs that command. */
static void keep_strata_on_path(const struct own_places *places, struct st_buf *path)
{
    char program[ST_PATH_SIZE];
    if (!st_program_path(program) || !is_own(places, st_str_of(program)))
        return;

    const char *slash = strrchr(program, '/');
    st_buf_printf(path, "%s%.*s", path->n > 0 ? ":" : "", (int)(slash - program), program);
}

static void remove_own_places(const struct task_trees *trees, struct tree_environment *environment)
{
    struct own_places places;
    find_places(trees, &places);
    if (trees_are_inside(trees, places.root))
        return;

    if (user_site_installs(places.root))
        tree_environment_add(environment, "PYTHONNOUSERSITE=1");

    for (const char *const *name = search_variables; *name != NULL; name++) {
        ST_AUTO(st_buf_release) struct st_buf kept = {.alloc = st_alloc_libc()};
        if (!filter_variable(&places, *name, &kept))
            continue;

        if (strcmp(*name, "PATH") == 0)
            keep_strata_on_path(&places, &kept);
        out_need_memory(!kept.failed);
        set_variable(environment, *name, st_buf_str(&kept));
    }
}

/* mise trusts a project's settings by their path, so it would refuse their copy in each worktree. */
static void let_mise_trust(const struct task_trees *trees, struct tree_environment *environment)
{
    static const char name[] = "MISE_TRUSTED_CONFIG_PATHS";
    const char *others = getenv(name);
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    if (others != NULL && others[0] != '\0')
        st_buf_printf(&paths, "%s:", others);
    st_buf_add_text(&paths, trees->dir.text);
    set_variable(environment, name, st_buf_str(&paths));
}

/* The merge queue signs what lands. So a locked key fails no commit here, not even the agent's own. */
const char *tree_git_variable(struct tree_environment *environment, const char *setting)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const char *given = getenv("GIT_CONFIG_PARAMETERS");
    st_buf_add_text(&text, "GIT_CONFIG_PARAMETERS=");
    if (given != NULL && given[0] != '\0')
        st_buf_printf(&text, "%s ", given);

    st_buf_add_text(&text, "'commit.gpgSign=false'");
    if (setting != NULL) {
        st_buf_add_text(&text, " '");
        for (const char *p = setting; *p != '\0'; p++)
            st_buf_add_str(&text, *p == '\'' ? ST_STR("'\\''") : (struct st_str){p, 1});
        st_buf_add_char(&text, '\'');
    }

    const char *variable = st_arena_text(&environment->texts, st_buf_str(&text));
    out_need_memory(variable != NULL && !text.failed);
    return variable;
}

void tree_environment_make(struct host *h, const struct task_trees *trees,
                           struct tree_environment *environment)
{
    tree_environment_release(environment);
    tree_environment_add(environment, tree_slot_setting());
    tree_environment_add(environment, "STRATA_DIR");
    tree_environment_add(environment, DEFAULT_SANDBOX_VARIABLE);
    set_variable(environment, "STRATA_ROOT", st_str_of(trees->folder));
    let_mise_trust(trees, environment);
    tree_environment_add(environment, tree_git_variable(environment, NULL));

    /* From another work tree, only the state in Git's own directory is found. */
    char state_dir[ST_PATH_SIZE];
    bool is_known = st_real_path(strata_state_dir(h->s), state_dir);
    bool is_found =
        is_known && h->open_options.state_dir == NULL && out_ends_with(state_dir, ".git/strata");
    if (is_known && !is_found)
        set_variable(environment, "STRATA_STATE_DIR", st_str_of(state_dir));

    remove_own_places(trees, environment);
}

void tree_environment_release(struct tree_environment *environment)
{
    st_arena_reset(&environment->texts);
    environment->count = 0;
    environment->list[0] = NULL;
}
