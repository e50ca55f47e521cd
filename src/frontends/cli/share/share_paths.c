/* share_paths.c - for `share --clients`: translates between shared names and the paths that the user sees. */
#include "frontends/cli/share/share.h"

#include "api/internal/front_links.h"

#include <stdlib.h>

/* What follows the folder in the path: nothing, or a slash and more. NULL: the path is elsewhere. */
static const char *below(const char *folder, const char *path)
{
    struct st_str rest = st_str_of(path);
    bool is_below = st_take_text(&rest, folder) && (rest.n == 0 || rest.p[0] == '/');
    return is_below ? rest.p : NULL;
}

const char *share_real_path(struct cli *c, const char *path)
{
    char real[ST_PATH_SIZE];
    if (below("~", path) != NULL && getenv("HOME") != NULL)
        path = cli_format(c, "%s%s", getenv("HOME"), path + 1);

    char *existing = cli_format(c, "%s", path);
    while (!st_real_path(existing, real))
        if (!st_path_cut_name(existing))
            return path;
    return cli_format(c, "%s%s", real, path + strlen(existing));
}

const char *share_with_tilde(struct cli *c, const char *path)
{
    const char *rest = below(share_real_path(c, "~"), path);
    return rest != NULL ? cli_format(c, "~%s", rest) : path;
}

const char *share_path_of(const struct share *sh, const char *name)
{
    size_t size = st_link_name_within(name).n;
    const char *target = json_string_value(json_object_getn(sh->links, name, size));
    if (target != NULL)
        return cli_format(sh->c, "%s%s", target, name + size);
    return cli_format(sh->c, "%s/%s", sh->root, name);
}

const char *share_path_shown(const struct share *sh, const char *name)
{
    return sh->has_clients ? share_with_tilde(sh->c, share_path_of(sh, name)) : name;
}

/* A project's own folder stands for its memory. NULL: the path has nothing to do with this project. */
static const char *name_in_project(const struct share *sh, const json_t *project, const char *path)
{
    const char *memory = out_json_get(project, "memory"), *name = out_json_get(project, "name");
    bool is_whole = strcmp(path, out_json_get(project, "path")) == 0 ||
                    strcmp(st_path_in(path, "memory").text, memory) == 0;
    const char *rest = is_whole ? "/" : below(memory, path);
    if (rest == NULL)
        return NULL;
    if (name[0] == '\0')
        return cli_format(sh->c, "%s%s", memory + strlen(sh->root) + 1, rest);
    return cli_format(sh->c, ST_LINKED_MEMORY "%s%s", name, rest);
}

const char *share_name_at(const struct share *sh, const char *given)
{
    const char *path = share_real_path(sh->c, given), *name;
    if (strcmp(path, st_path_in(sh->root, "projects").text) == 0)
        return ST_LINKED_MEMORY;

    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        name = name_in_project(sh, json_array_get(sh->projects, i), path);
        if (name != NULL)
            return name;
    }

    json_t *target;
    json_object_foreach(sh->links, name, target)
    {
        const char *rest = below(json_string_value(target), path);
        if (rest != NULL)
            return cli_format(sh->c, "%s%s", name, rest);
    }
    return below(sh->root, path) != NULL ? path : NULL;
}

const char *share_name_of(const struct share *sh, const char *given)
{
    struct cli *c = sh->c;
    char *path = cli_format(c, "%s", given);
    if (out_ends_with(path, "/"))
        (void)st_path_cut_name(path);

    bool is_relative = path[0] != '/' && below("~", path) == NULL;
    const char *name =
        share_name_at(sh, is_relative ? cli_format(c, "%s/%s", sh->start, path) : path);
    if (name == NULL && is_relative)
        name = share_name_at(sh, cli_format(c, "%s/%s", sh->root, path));
    if (name == NULL)
        return is_relative ? given : share_real_path(c, path);

    bool lacks_slash = out_ends_with(given, "/") && !out_ends_with(name, "/");
    return lacks_slash ? cli_format(c, "%s/", name) : name;
}
