/* land_stale.c - see land_stale.h. */
#include "runner/merge_queue/land_stale.h"

#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

/* In the worktree's Git directory. Each name ends with a NUL. */
#define INSTALLED "strata-installed"

/* Git neither lists nor cleans what is inside them. */
static bool has_submodules(const struct tree_preparation *p)
{
    return st_exists(st_path_in(p->tree, ".gitmodules").text);
}

static bool list_others(const struct tree_preparation *p)
{
    return p->rules->reuses_trees && p->rules->setup_when[0] != '\0' && !has_submodules(p) &&
           st_git_do(tree_git_in(p->caller, p->tree), "ls-files", "-z", "--others");
}

void land_stale_note_setup(const struct tree_preparation *p)
{
    /* Without the list, the setup only runs again. */
    if (list_others(p))
        (void)st_git_own_file_write(p->tree, INSTALLED, st_buf_str(&p->caller->out));
}

/* Python would still import an empty directory, so those go too. Unlike this process, a script is sandboxed. */
static bool remove_files(const struct tree_preparation *p, struct st_str names)
{
    static const char script[] =
        "rm -f -- \"$@\" || exit; for f; do [ \"${f%/*}\" = \"$last\" ] || "
        "rmdir -p -- \"${f%/*}\"; last=${f%/*}; done; :";
    const char *const argv[] = {"xargs", "-0", "/bin/sh", "-c", script, "sh", NULL};
    p->caller->input = names;
    return names.n == 0 || tree_call(p->caller, p->tree, argv) == 0;
}

bool land_stale_remove_builds(const struct tree_preparation *p)
{
    struct st_pathname list = st_git_own_file(p->tree, INSTALLED);
    int64_t listed_ns = st_file_mtime_ns(list.text);
    bool is_of_last_setup =
        st_is_file(list.text) &&
        !st_file_has_changed_since(st_git_own_file(p->tree, TREE_SETUP_FILE).text, listed_ns);
    if (!is_of_last_setup || tree_setup_is_due(p) || !list_others(p))
        return false;

    size_t size = 0;
    char *text = st_file_read(list.text, ST_FILE_SIZE_MAX, &size);
    if (text == NULL)
        return false;
    json_auto_t *installed = tree_name_set((struct st_str){text, size});
    free(text);

    ST_AUTO(st_buf_release) struct st_buf built = st_buf_new();
    for (struct st_str rest = st_buf_str(&p->caller->out); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '\0');
        bool is_repository = out_ends_with(name.p, "/");
        if (json_object_del(installed, name.p) != 0)
            st_buf_add(&built, name.p, name.n + 1);
        else if (is_repository ||
                 st_file_has_changed_since(st_path_in(p->tree, "%s", name.p).text, listed_ns))
            return false;
    }
    out_need_memory(!built.failed);
    return json_object_size(installed) == 0 && remove_files(p, st_buf_str(&built));
}

bool land_stale_remove_all(const struct tree_preparation *p, const char *commit)
{
    if (has_submodules(p))
        return false;

    /* If we are killed while cleaning, the setup has to be due. */
    if (!tree_setup_forget(p->tree) ||
        !st_git_do(tree_git_in(p->caller, p->tree), "checkout", "--quiet", "--force", "--detach",
                   commit) ||
        !st_git_do(tree_git_in(p->caller, p->tree), "clean", "--quiet", "-ffdx"))
        return false;

    (void)st_file_remove(st_git_own_file(p->tree, TREE_SETUP_FILE).text);
    (void)st_file_remove(st_git_own_file(p->tree, LAND_LAST_CHECKED).text);
    return true;
}
