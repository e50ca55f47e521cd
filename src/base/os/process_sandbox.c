/* process_sandbox.c - see process_sandbox.h. */
#include "base/os/process_sandbox.h"

#include "base/os/file_io.h"
#include "base/os/sandbox_relay.h"
#include "base/os/this_process.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* Far more than the system allows for the arguments of a program. Bytes. */
#define FILE_SIZE_MAX (4u * 1024 * 1024)

static struct st_pathname file_of(const char *tree)
{
    struct st_pathname file;
    (void)snprintf(file.text, sizeof file.text, "%.4000s" ST_CONFINED, tree);
    return file;
}

bool st_tree_is_confined(const char *tree)
{
    return st_exists(file_of(tree).text);
}

/* An agent can put such a file beside a folder of its tree, so the outermost one counts. */
static bool find_below(const char *trees, const char *dir, char tree[ST_PATH_SIZE])
{
    struct st_str rest = st_str_of(dir);
    if (!st_take_text(&rest, trees) || !st_take_text(&rest, "/"))
        return false;

    while (rest.n > 0) {
        struct st_str name = st_take_until(&rest, '/');
        (void)snprintf(tree, ST_PATH_SIZE, "%.*s", (int)(name.p + name.n - dir), dir);
        if (st_tree_is_confined(tree))
            return true;
    }
    return false;
}

/* A folder of the tree may be a link that leads out of it. So the path counts first as it is given. */
static bool find_tree(const char *dir, char tree[ST_PATH_SIZE])
{
    struct st_pathname home;
    if (!st_user_state_dir(&home))
        return false;

    struct st_pathname trees = st_path_in(home.text, "trees");
    if (find_below(trees.text, dir, tree))
        return true;

    char real_trees[ST_PATH_SIZE];
    char real_dir[ST_PATH_SIZE];
    return st_real_path(trees.text, real_trees) && st_real_path(dir, real_dir) &&
           find_below(real_trees, real_dir, tree);
}

static bool is_within_wrapper(const char *tree)
{
    const char *own = getenv(ST_CONFINED_VARIABLE);
    return own != NULL && st_is_same_file(own, tree);
}

static bool join_words(const struct st_process *p, struct st_str text, struct st_wrapped *out)
{
    size_t room = 3;
    for (size_t i = 0; i < text.n; i++)
        room += text.p[i] == '\0';
    for (const char *const *word = p->argv; *word != NULL; word++)
        room++;

    const char **next = calloc(room, sizeof *next);
    if (next == NULL)
        return false;

    out->words = next;
    out->environment = next;
    for (const char *word = st_take_until(&text, '\0').p; text.n > 0 && word[0] != '\0';
         word = st_take_until(&text, '\0').p)
        *next++ = word;
    if (text.n == 0) {
        errno = EINVAL;
        return false;
    }

    out->argv = ++next;
    *next++ = st_take_until(&text, '\0').p;

    /* Bubblewrap passes no signal on. A command gets them through its group, and so has time to end. */
    out->is_bubblewrap = strcmp(strrchr(st_path_in("", "%s", out->argv[0]).text, '/') + 1,
                                ST_BUBBLEWRAP_PROGRAM) == 0;
    if (out->is_bubblewrap && p->kind != ST_PROCESS_COMMAND)
        *next++ = "--die-with-parent";

    while (text.n > 0)
        *next++ = st_take_until(&text, '\0').p;
    for (const char *const *word = p->argv; *word != NULL; word++)
        *next++ = *word;
    return true;
}

bool st_process_wrap(const struct st_process *p, struct st_wrapped *out)
{
    *out = (struct st_wrapped){0};
    char tree[ST_PATH_SIZE];
    if (p->dir == NULL || !find_tree(p->dir, tree) || is_within_wrapper(tree))
        return true;

    size_t size = 0;
    out->file = st_file_read(file_of(tree).text, FILE_SIZE_MAX, &size);
    if (out->file == NULL || !join_words(p, (struct st_str){out->file, size}, out))
        return false;

    /* Another wrapper need not pass a socket on. */
    bool is_call_of_git = p->kind == ST_PROCESS_DETACHED && strcmp(p->argv[0], "git") == 0;
    if (out->is_bubblewrap && is_call_of_git && p->inherit_fd <= 0)
        out->relay_fd = st_relay_of(tree, file_of(tree).text);
    return true;
}

void st_wrapped_release(struct st_wrapped *wrapped)
{
    free(wrapped->file);
    free((void *)wrapped->words);
}

/* Root needs this capability to be root in a further user namespace; see user_namespaces(7). */
const char *st_bubblewrap_nesting_options(void)
{
    return geteuid() == 0 ? "--cap-add CAP_SETFCAP" : "";
}
