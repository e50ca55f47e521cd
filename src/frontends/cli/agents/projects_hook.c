/* projects_hook.c - see projects_hook.h. */
#include "frontends/cli/agents/projects_hook.h"

#include "api/internal/front_links.h"
#include "frontends/cli/agents/projects.h"
#include "frontends/cli/common/client_paths.h"
#include "runner/clients/hook_guard.h"

struct client_file projects_hook_file(struct cli *c, const char *root)
{
    const char *entries =
        "{\"hooks\":{" CLIENT_ON("SessionStart", CLIENT_HOOK(PROJECTS_HOOK, 10, "")) "}}";
    return (struct client_file){
        .path = cli_format(c, "%s/settings.json", root),
        .text = hook_guard_text(&(struct client_place){.texts = &c->texts}, entries)};
}

enum client_entries projects_hook_state(struct cli *c, const char *root)
{
    struct client_file hook = projects_hook_file(c, root);
    return client_entries_check(c, hook.path, hook.text);
}

/* The command that repairs the setup of this profile. */
static const char *repair_command(struct cli *c, const char *root)
{
    const char *usual = cli_clients_root(c);
    if (usual != NULL && st_is_same_file(usual, root))
        return "strata share --clients";
    return cli_format(c, "CLAUDE_CONFIG_DIR=%s strata share --clients",
                      cli_shell_line(c, (const char *[]){root, NULL}));
}

const char *projects_hook_trouble(struct cli *c)
{
    char root[STRATA_PATH_SIZE];
    if (!strata_work_tree(c->dir, root))
        return NULL;
    if (st_workspace_has_lost_links(c->s))
        return cli_format(c,
                          "this home was restored without its links, so the projects' memory and "
                          "the other clients' files are not shared; run `%s`",
                          repair_command(c, root));
    if (st_root_has_links(root) && projects_hook_state(c, root) != CLIENT_ENTRIES_PRESENT)
        return cli_format(
            c,
            "settings.json lacks the hook that finds later projects, so their memory "
            "is not shared; run `%s`. If a dotfiles manager writes that file, then add "
            "the hook there too",
            repair_command(c, root));
    return NULL;
}
