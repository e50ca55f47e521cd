/*
 * share_clients.c - the steps that `--clients` adds to `strata share`, their check, and their undoing.
 *
 * The shared folder is Claude Code's home. The other clients' folders are linked before it is tracked, so a file
 * that differs there joins as CLAUDE.md does. The projects are linked afterwards, so that their memory is combined.
 */
#include "frontends/cli/share/share.h"

#include "api/internal/folder_owners.h"
#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/home_repository.h"
#include "api/internal/project_memory.h"
#include "base/os/file_replace.h"
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/agents/projects.h"
#include "frontends/cli/agents/projects_hook.h"
#include "runner/host/child.h"

/* --- the hook --------------------------------------------------------------------------------- */

static int change_hook(struct cli *c, const char *root, bool add)
{
    struct client_file hook = projects_hook_file(c, root);
    if (client_entries_merge(c, hook.path, hook.text, add))
        return 0;
    return cli_error(c, STRATA_IO,
                     "make that file writable or edit it yourself, and run this again",
                     "cannot %s this hook in %s: %.*s", add ? "add" : "remove", hook.path,
                     (int)strcspn(hook.text, "\n"), hook.text);
}

bool share_has_hook(struct share *sh)
{
    return !sh->has_clients || projects_hook_state(sh->c, sh->root) == CLIENT_ENTRIES_PRESENT;
}

const char *share_describe_hook(struct share *sh)
{
    return cli_format(sh->c, "add a hook to %s, so that the memory of later projects is shared too",
                      share_path_shown(sh, "settings.json"));
}

int share_add_hook(struct share *sh)
{
    if (child_check(cli_host(sh->c), "strata") != 0)
        cli_warn(sh->c, "add `strata` to PATH, or the hook will find no later project");
    return change_hook(sh->c, sh->root, true);
}

/* --- the links -------------------------------------------------------------------------------- */

#define HOME_COUNT 2

static void list_homes(struct cli *c, struct st_followed_link out[HOME_COUNT])
{
    const struct client_place at = {.texts = &c->texts};
    out[0] = (struct st_followed_link){ST_LINKED "codex",
                                       share_real_path(c, client_expand(&at, "<codex>"))};
    out[1] = (struct st_followed_link){ST_LINKED "agents", share_real_path(c, "~/.agents")};
}

static void note_link(void *links, const struct st_followed_link *link)
{
    (void)json_object_set_new(links, link->name, json_string_nocheck(link->target));
}

/* Returns the path of a link that something else has replaced, or NULL. Each update restores a missing link. */
static const char *find_blocked_link(struct cli *c, const char *root, json_t *links)
{
    const char *name;
    json_t *target;
    json_object_foreach(links, name, target)
    {
        const char *path = cli_format(c, "%s/%s", root, name);
        if (st_exists(path) && !st_is_same_file(path, json_string_value(target)))
            return path;
    }
    return NULL;
}

/* The user would believe that the files stay. An older release needed the option in each profile, so it is no error. */
static void warn_of_foreign_exceptions(struct share *sh, const char *target, const char *owner)
{
    struct cli *c = sh->c;
    for (size_t i = 0; i < c->repeat_count; i++) {
        const char *path = share_real_path(c, c->repeated[i]);
        if (c->repeated_options[i] != &opt_except ||
            !st_path_is_within(path, st_path_in(target, "%s", "").text))
            continue;

        const char *const command[] = {"strata", "-C", owner, "share", "--except", path, NULL};
        cli_warn(c,
                 "--except %s has no effect in this profile; to keep it on this machine, run: %s",
                 share_with_tilde(c, path), cli_shell_line(c, command));
    }
}

/* Fills in sh->links, and returns those that are new. With another target, the files would count as replaced. So a
 * listed link keeps its own. */
static json_t *plan_homes(struct share *sh)
{
    json_t *new_links = json_object();
    struct st_followed_link homes[HOME_COUNT];
    list_homes(sh->c, homes);
    st_followed_links_each(sh->root, note_link, sh->links);
    for (const struct st_followed_link *home = homes; home < homes + HOME_COUNT; home++) {
        const char *listed = json_string_value(json_object_get(sh->links, home->name));
        const char *target = listed != NULL ? listed : home->target;
        struct st_pathname owner;
        if (st_folder_has_other_owner(sh->root, target, &owner)) {
            cli_note(sh->c, ST_OTHER_OWNER, share_with_tilde(sh->c, target),
                     share_with_tilde(sh->c, owner.text));
            warn_of_foreign_exceptions(sh, target, owner.text);
            (void)json_object_del(sh->links, home->name);
        } else if (listed == NULL) {
            note_link(sh->links, home);
            note_link(new_links, home);
        }
    }
    return new_links;
}

/* The planned links to clients' folders that are not listed yet. Returns their count. */
static size_t list_new_homes(struct share *sh, struct st_followed_link out[HOME_COUNT])
{
    json_auto_t *listed = json_object();
    struct st_followed_link homes[HOME_COUNT];
    list_homes(sh->c, homes);
    st_followed_links_each(sh->root, note_link, listed);

    size_t count = 0;
    for (const struct st_followed_link *home = homes; home < homes + HOME_COUNT; home++)
        if (json_object_get(sh->links, home->name) != NULL &&
            json_object_get(listed, home->name) == NULL)
            out[count++] = *home;
    return count;
}

bool share_gains_link(struct share *sh, const char *name)
{
    struct st_followed_link homes[HOME_COUNT];
    for (size_t count = list_new_homes(sh, homes); count > 0; count--)
        if (strcmp(homes[count - 1].name, name) == 0)
            return true;
    return false;
}

int share_clients_look(struct share *sh)
{
    struct cli *c = sh->c;
    if (projects_hook_state(c, sh->root) == CLIENT_ENTRIES_UNFIT)
        return cli_error(
            c, STRATA_INVALID, "nothing was changed; fix that file, and run this again",
            "cannot add a hook to %s, which must be valid settings in JSON without comments",
            projects_hook_file(c, sh->root).path);

    json_auto_t *new_links = plan_homes(sh);
    const char *blocked = find_blocked_link(c, sh->root, new_links);
    if (blocked != NULL)
        return cli_error(c, STRATA_CONFLICT, "nothing was changed; rename it, and run this again",
                         "%s is in the way of a link", blocked);

    share_projects_find(sh);
    st_project_rules_read(sh->root, &sh->rules);
    sh->stored_rules_size = sh->rules.n;
    struct st_fault ignored; /* only a restore leaves this file */
    if (sh->s != NULL && sh->rules.n == 0)
        (void)st_file_get(st_path_in(strata_state_dir(sh->s), ST_BACKUP_PROJECT_RULES).text,
                          ST_FILE_SIZE_MAX, &sh->rules, NULL, &ignored);
    if (st_project_verdict(st_buf_str(&sh->rules), ST_STR("")) == ST_PROJECT_RULES_INVALID)
        return cli_error(c, STRATA_INVALID, "each line must be `except PLACE` or `only PLACE`",
                         "cannot read the rules in %s, so no memory is shared",
                         st_project_rules_file(sh->root).text);
    return 0;
}

bool share_has_links(struct share *sh)
{
    struct st_followed_link homes[HOME_COUNT];
    if (!sh->has_clients)
        return true;
    return st_root_has_links(sh->root) && st_repository_excepts(sh->root, SHARE_PROJECTS) &&
           list_new_homes(sh, homes) == 0;
}

const char *share_describe_links(struct share *sh)
{
    struct st_followed_link homes[HOME_COUNT];
    size_t count = list_new_homes(sh, homes);
    if (count == 0)
        return "share the memory of each project under the name of its Git remote";

    const char *folders = share_path_shown(sh, homes[0].name);
    if (count > 1)
        folders = cli_format(sh->c, "%s and %s", folders, share_path_shown(sh, homes[1].name));
    return cli_format(sh->c, "share the instructions and skills in %s too", folders);
}

int share_add_links(struct share *sh)
{
    struct st_followed_link homes[HOME_COUNT];
    struct st_fault fault;
    size_t count = list_new_homes(sh, homes);
    if (st_home_repository_settle(sh->root))
        cli_note(sh->c, ST_HOME_GUARD_NOTICE, sh->root);
    st_shared_folder_register(sh->root);
    if (st_followed_links_begin(sh->root, homes, count, &fault) != ST_OK)
        return cli_error(sh->c, fault.code, NULL, "%s", fault.message);

    /* No file may have two shared names, so memory no longer travels under its local path. */
    if (!st_repository_add_exception(sh->root, SHARE_PROJECTS))
        return cli_cannot_write(sh->c, sh->root);

    /* A plain share has staged the memory, and `git stash` would remove what is staged. */
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, sh->root, &fault);
    if (!st_git_do(&git, "reset", "--quiet", "--", SHARE_PROJECTS))
        cli_warn(sh->c, "Git's index may still have memory; run `git reset projects` in %s",
                 sh->root);
    share_look_again(sh, st_track_adopt_linked);
    return 0;
}

/* --- for doctor and uninit -------------------------------------------------------------------- */

struct unlinked_projects {
    strata *s;
    struct st_str rules;
    size_t count;
};

static void count_unlinked(void *arg, const struct project *p)
{
    struct unlinked_projects *unlinked = arg;
    if (p->name == NULL || !p->has_memory || p->is_linked)
        return;

    unlinked->count +=
        st_project_verdict(unlinked->rules, st_str_of(p->name)) == ST_PROJECT_SHARED &&
        !st_memory_folder_is_ignored(unlinked->s, p->memory, p->name);
}

void share_clients_check(struct cli *c, void (*visit)(void *arg, const char *what), void *arg)
{
    char root[STRATA_PATH_SIZE];
    if (!strata_work_tree(c->dir, root) || !st_root_has_links(root))
        return;

    bool has_hook = projects_hook_state(c, root) == CLIENT_ENTRIES_PRESENT;
    if (has_hook && child_check(cli_host(c), "strata") != 0)
        visit(arg, "add `strata` to PATH, or the hook will find no later project");

    json_auto_t *links = json_object();
    st_followed_links_each(root, note_link, links);
    const char *blocked = find_blocked_link(c, root, links);
    if (blocked != NULL)
        visit(arg, cli_format(c,
                              "%s has replaced a link of Strata; move it elsewhere, and run "
                              "`strata share --clients`",
                              blocked));

    const char *name;
    json_t *target;
    json_object_foreach(links, name, target)
    {
        if (st_memory_link_is_left_behind(
                root, &(struct st_followed_link){name, json_string_value(target)}))
            visit(arg,
                  cli_format(
                      c,
                      "another machine still writes to %s, but that project has another name here; "
                      "give its clones the same remote, or the same strata.project",
                      name));
    }

    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    st_project_rules_read(root, &rules);
    if (st_project_verdict(st_buf_str(&rules), ST_STR("")) == ST_PROJECT_RULES_INVALID)
        visit(arg, "no memory is shared, because a rule is invalid; run `strata share --clients`");

    struct unlinked_projects unlinked = {c->s, st_buf_str(&rules), 0};
    projects_survey(c, root, count_unlinked, &unlinked);
    if (unlinked.count > 0)
        visit(arg, cli_format(c, "the memory of %s is not shared yet; run `strata share --clients`",
                              say_count(unlinked.count, "project", "projects").text));
}

/* The links go last, because they tell a repeated `uninit` that there is work. */
int share_clients_undo(struct cli *c, json_t *removed)
{
    char root[STRATA_PATH_SIZE];
    if (!strata_work_tree(c->dir, root) || !st_root_has_links(root))
        return 0;

    int status =
        projects_hook_state(c, root) == CLIENT_ENTRIES_MISSING ? 0 : change_hook(c, root, false);
    if (status != 0)
        return status;

    st_memory_folders_leave(root);
    if (!st_followed_links_remove(root))
        return cli_error(c, STRATA_IO, NULL, "cannot remove Strata's links in %s", root);
    return cli_append(removed, json_string("clients-hook-and-links"));
}
