/*
 * share_overlap.c - keeps `share --clients` apart from another workspace that shares a client's folder.
 *
 * Two workspaces would each take the other's writes for edits, and ignore the other's exceptions.
 */
#include "frontends/cli/share/share.h"

#include "api/internal/folder_owners.h"
#include "api/internal/front_links.h"
#include "base/git/git_layout.h"
#include "base/os/path_names.h"
#include "frontends/cli/common/client_paths.h"
#include "frontends/cli/common/shared_folders.h"
#include "frontends/cli/common/user_file.h"

struct other_workspace {
    const char *home; /* of the client */
    char tree[STRATA_PATH_SIZE];
};

static int stop_in_home(void *arg, const strata_tracked *file)
{
    const struct other_workspace *other = arg;
    struct st_pathname path = st_path_in(other->tree, "%s", file->path);
    return st_path_covers(other->tree, other->home, path.text) ? STRATA_EXISTS : 0;
}

static bool tracks_home(struct other_workspace *other)
{
    strata *s = NULL;
    strata_error ignored;
    strata_options options = {.size = sizeof options, .read_only = true};
    int code = strata_open(other->tree, &options, &s, &ignored);
    if (code == STRATA_OK)
        code = strata_file_each(s, stop_in_home, other);
    strata_close(s);
    return code == STRATA_EXISTS;
}

int share_overlap_take_over(struct share *sh, const char *link)
{
    struct cli *c = sh->c;
    struct other_workspace other = {.home = share_path_of(sh, link)};
    char ignored[STRATA_PATH_SIZE];
    if (!strata_work_tree_of(cli_format(c, "%s/skills/any", other.home), other.tree, ignored))
        return 0;

    const char *const stop[] = {"strata", "-C", other.tree, "uninit", NULL};
    if (tracks_home(&other))
        return cli_error(c, STRATA_CONFLICT,
                         cli_format(c,
                                    "nothing was changed; to switch, run `%s`, and untrack what "
                                    "stays tracked there. Then "
                                    "repeat this with another repository than that workspace's; "
                                    "your exceptions carry over",
                                    cli_shell_line(c, stop)),
                         "the workspace in %s already shares files of %s", other.tree, other.home);

    char *rest = user_file_read(c, st_git_own_file(other.tree, "info/strata-exceptions").text);
    while (rest != NULL) {
        const char *name = strsep(&rest, "\n");
        struct st_str path = st_str_of(cli_format(c, "%s/%s", other.tree, name));
        bool is_whole_tree = name[0] == '\0' || strcmp(name, "./") == 0;
        if (!is_whole_tree && st_take_text(&path, cli_format(c, "%s/", other.home)) && path.n > 0)
            (void)cli_append(sh->exceptions, cli_string(cli_format(c, "%s/%s", link, path.p)));
    }
    return 0;
}

struct linked_search {
    const char *folder;
    bool is_found;
};

static void note_if_linked(void *arg, const struct st_followed_link *link)
{
    struct linked_search *search = arg;
    search->is_found |=
        strcmp(link->target, search->folder) == 0 ||
        st_path_covers(search->folder, st_path_in(link->target, "skills").text, search->folder);
}

static void search_links(void *search, const char *root)
{
    st_followed_links_each(root, note_if_linked, search);
}

int share_overlap_check_folder(struct share *sh)
{
    struct linked_search search = {.folder = sh->root};
    const char *clients = cli_clients_root(sh->c);
    if (clients != NULL)
        search_links(&search, clients);
    shared_folders_discover(sh->c);
    st_shared_folders_each(search_links, &search);
    if (!search.is_found)
        return 0;
    return cli_error(sh->c, STRATA_CONFLICT,
                     "nothing was changed; to repair that setup, run `strata share --clients`",
                     "`strata share --clients` already shares %s", sh->root);
}

int share_overlap_check_remote(struct share *sh, const json_t *shared)
{
    /* From Claude Code's home, these leave only if CLAUDE.md imports them. */
    static const char *const foreign[] = {"AGENTS.md", "GEMINI.md",           "MEMORY.md",
                                          "SOUL.md",   "workspace/AGENTS.md", NULL};
    if (!sh->has_clients || sh->s != NULL || json_object_get(shared, "CLAUDE.md") != NULL)
        return 0;

    for (const char *const *name = foreign; *name != NULL; name++)
        if (json_object_get(shared, *name) != NULL)
            return cli_error(
                sh->c, STRATA_CONFLICT,
                "nothing was changed; use a new, empty repository for --clients",
                "%s shares another folder than Claude Code's home: it has %s, but no CLAUDE.md",
                sh->remote.address, *name);
    return 0;
}
