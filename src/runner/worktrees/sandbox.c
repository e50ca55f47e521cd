/* sandbox.c - the wrapper of a confined tree; see sandbox.h. */
#include "runner/worktrees/sandbox.h"

#include "base/os/file_replace.h"
#include "base/os/process.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"

#include <errno.h>
#include <inttypes.h>

/* Without --cap-drop, root could mount the system again, and write to it. */
#define BUBBLEWRAP_START                                                                           \
    ST_BUBBLEWRAP_PROGRAM                                                                          \
    " --unshare-pid --unshare-ipc --cap-drop ALL --ro-bind / / --dev /dev --proc /proc"

static void add_removals(const struct confinement *c, const struct confined_view *view,
                         struct st_buf *words)
{
    for (const char *const *setting = st_process_environment(); *setting != NULL; setting++) {
        if (!confined_view_hides_variable(c, view, st_str_of(*setting)))
            continue;

        st_buf_add(words, *setting, strcspn(*setting, "="));
        st_buf_add_char(words, '\0');
    }
}

/* One path on each line. */
static void add_path_variable(const struct confined_view *view, const char *name,
                              enum view_access access, struct st_buf *words)
{
    const char *before = "";
    st_buf_printf(words, "%s=", name);
    for (size_t i = 0; i < view->count; i++) {
        if (view->places[i].access != access)
            continue;

        st_buf_printf(words, "%s%s", before, view->places[i].path);
        before = "\n";
    }
    st_buf_add_char(words, '\0');
}

static void add_own_wrapper(const struct confinement *c, const struct confined_view *view,
                            struct st_buf *words)
{
    add_path_variable(view, "STRATA_WRITABLE", VIEW_WRITES, words);
    add_path_variable(view, "STRATA_READABLE", VIEW_READS, words);
    add_path_variable(view, "STRATA_HIDDEN", VIEW_HIDES, words);
    st_buf_add_item(words, ST_STR(""));

    st_buf_add_item(words, ST_STR("/bin/sh"));
    st_buf_add_item(words, ST_STR("-c"));
    st_buf_printf(words, "exec %s \"$@\"", c->rules->confine);
    st_buf_add_char(words, '\0');
    st_buf_add_item(words, ST_STR("sh"));
}

static void add_words(struct st_buf *words, const char *line)
{
    for (struct st_str rest = st_str_of(line); rest.n > 0;)
        st_buf_add_item(words, st_take_until(&rest, ' '));
}

static void add_bubblewrap(const struct confinement *c, const struct confined_view *view,
                           struct st_buf *words)
{
    static const char *const options[] = {
        [VIEW_READS] = "--ro-bind-try", [VIEW_WRITES] = "--bind-try", [VIEW_HIDES] = "--tmpfs"};

    st_buf_add_item(words, ST_STR(""));
    add_words(words, BUBBLEWRAP_START);
    const struct client *client = c->command.client;
    if (c->rules->wants_default_sandbox && client != NULL && client->confined.nests)
        add_words(words, st_bubblewrap_nesting_options());

    for (size_t i = 0; i < view->count; i++) {
        const struct view_place *place = &view->places[i];
        st_buf_add_item(words, st_str_of(options[place->access]));
        st_buf_add_item(words, st_str_of(place->path));
        if (place->access != VIEW_HIDES)
            st_buf_add_item(words, st_str_of(place->path));
    }
    st_buf_add_item(words, ST_STR("--"));
}

static bool add_wrapper(const struct confinement *c, struct st_buf *words)
{
    ST_AUTO(confined_view_release) struct confined_view view = {0};
    if (!confined_view_make(c, &view))
        return false;

    add_removals(c, &view, words);
    st_buf_printf(words, ST_CONFINED_VARIABLE "=%s", c->tree);
    st_buf_add_char(words, '\0');

    if (strcmp(c->rules->confine, STRATA_BUBBLEWRAP) == 0)
        add_bubblewrap(c, &view, words);
    else
        add_own_wrapper(c, &view, words);
    return true;
}

bool tree_confine(const struct confinement *c)
{
    if (c->rules->confines && c->rules->confine[0] == '\0')
        return tree_call_fail(
            c->caller,
            "the landing rule requires a sandbox, but is not configured on this machine");

    ST_AUTO(st_buf_release) struct st_buf words = st_buf_new();
    if (!c->rules->confines) {
        st_buf_add_item(&words, ST_STR(""));
        st_buf_add_item(&words, ST_STR("env"));
    } else if (!add_wrapper(c, &words)) {
        return false;
    }
    out_need_memory(!words.failed);

    struct st_pathname file;
    struct st_fault fault;
    (void)snprintf(file.text, sizeof file.text, "%s" ST_CONFINED, c->tree);
    return st_file_put(st_env_posix(), file.text, st_buf_str(&words), false, &fault) == ST_OK ||
           tree_call_fail(c->caller, "%s", fault.message);
}

/* --- trying it -------------------------------------------------------------------------------- */

static bool try_in(const struct confinement *c, const char *outside)
{
    static const char *const argv[] = {"/bin/sh", "-c",
                                       "echo >inside; (echo >../outside) 2>&-; :", NULL};
    struct st_pathname inside = st_path_in(c->tree, "inside");
    if (!st_directory_make_above(inside.text, 0700))
        return tree_call_fail(c->caller, "cannot make %s: %s", c->tree, strerror(errno));
    if (!tree_confine(c))
        return false;

    int status = tree_call(c->caller, c->tree, argv);
    if (status == 127 && strcmp(c->rules->confine, STRATA_BUBBLEWRAP) == 0)
        return tree_call_fail(c->caller, "the program " ST_BUBBLEWRAP_PROGRAM " is missing");
    if (status != 0)
        return false;

    if (!st_exists(inside.text))
        return tree_call_fail(c->caller, "a command in it cannot write to its own worktree");
    return !st_exists(outside) ||
           tree_call_fail(c->caller, "a command in it can write outside its worktree");
}

bool tree_confine_try(struct tree_caller *caller, const struct task_trees *trees,
                      const struct tree_rules *rules)
{
    /* Several processes may try at once. */
    const struct st_env *env = st_env_posix();
    uint64_t random = 0;
    (void)env->random(env->ctx, &random, sizeof random);

    struct st_pathname dir = st_path_in(trees->dir.text, "wrapper/%016" PRIx64, random);
    struct st_pathname tree = st_path_in(dir.text, "tree");
    struct confinement c = {
        .caller = caller, .root = trees->root, .tree = tree.text, .rules = rules};
    bool works = try_in(&c, st_path_in(dir.text, "outside").text);
    st_tree_remove(dir.text);
    return works;
}

/* This probe writes nothing. So a full disk cannot pass for a missing bubblewrap, and turn the sandbox off. */
static bool bubblewrap_fails(const struct client *client)
{
    char line[256] = BUBBLEWRAP_START " /bin/sh -c :";
    if (client->confined.nests)
        (void)snprintf(line, sizeof line,
                       BUBBLEWRAP_START " %s " ST_BUBBLEWRAP_PROGRAM
                                        " --unshare-user --ro-bind / / /bin/sh -c :",
                       st_bubblewrap_nesting_options());

    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    return tree_call(&caller, "/", (const char *const[]){"/bin/sh", "-c", line, NULL}) > 0;
}

void sandbox_choose_default(const struct client *client)
{
    const char *state = "";
    if (client != NULL)
        state = bubblewrap_fails(client) ? DEFAULT_SANDBOX_MISSING : DEFAULT_SANDBOX_WORKS;
    out_need_memory(st_environment_set(DEFAULT_SANDBOX_VARIABLE, state));
}
