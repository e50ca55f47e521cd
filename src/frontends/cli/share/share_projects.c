/* share_projects.c - what `strata share` says about the memory of Claude Code's projects, and its step for them. */
#include "frontends/cli/share/share.h"

#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/project_memory.h"
#include "base/git/git_layout.h"
#include "frontends/cli/agents/projects.h"
#include "frontends/cli/common/client_paths.h"

static void note_project(void *arg, const struct project *p)
{
    struct share *sh = arg;
    sh->has_new_doubts |= p->has_new_doubt;
    (void)cli_append(sh->projects, json_pack("{s:s*,s:o*,s:o,s:o*,s:b,s:b}", "name", p->name,
                                             "path", p->path != NULL ? cli_string(p->path) : NULL,
                                             "memory", cli_string(p->memory), "reason",
                                             p->name == NULL ? cli_string(p->why_local) : NULL,
                                             "has_memory", p->has_memory, "linked", p->is_linked));
}

void share_projects_find(struct share *sh)
{
    sh->has_new_doubts = false;
    projects_survey(sh->c, sh->root, note_project, sh);
}

static bool is_set(const json_t *project, const char *key)
{
    return json_is_true(json_object_get(project, key));
}

static const char *shown_place(const struct share *sh, const json_t *project)
{
    const char *key = json_object_get(project, "path") != NULL ? "path" : "memory";
    return share_with_tilde(sh->c, out_json_get(project, key));
}

/* Sets HOST/OWNER, or only the host if the name has no further parts. */
static void set_owner(json_t *project, const char *name)
{
    struct st_str rest = st_str_of(name);
    struct st_str host = st_take_until(&rest, '+'), owner = st_take_until(&rest, '+');
    if (host.n > 0 && rest.n > 0)
        (void)out_json_set(project, "owner",
                           out_json_line("%.*s/%.*s", (int)host.n, host.p, (int)owner.n, owner.p));
    else if (host.n > 0 && owner.n > 0)
        (void)out_json_set(project, "owner", json_stringn(host.p, host.n));
}

static void extend_rules(struct share *sh)
{
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        json_t *project = json_array_get(sh->projects, i);
        struct project p = {.path = out_json_get(project, "path"),
                            .memory = out_json_get(project, "memory"),
                            .name = out_json_get(project, "name")};
        if (p.name[0] != '\0')
            set_owner(project,
                      projects_extend_rules(sh->c, sh->root, &p, sh->exceptions, &sh->rules));
    }
}

void share_projects_plan(struct share *sh)
{
    /* A name that one clone adds may count for a clone that came before it. */
    size_t size;
    do {
        size = sh->rules.n;
        extend_rules(sh);
    } while (sh->rules.n > size);

    sh->projects_to_link = 0;
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        json_t *project = json_array_get(sh->projects, i);
        const char *link = cli_format(sh->c, ST_LINKED_MEMORY "%s", out_json_get(project, "name"));
        struct st_str name = st_str_of(out_json_get(project, "name"));
        const char *indirect = projects_indirect_reason(sh->c, sh->root, &sh->rules, name.p,
                                                        out_json_get(project, "path"));
        if (name.n > 0 && st_project_verdict(st_buf_str(&sh->rules), name) == ST_PROJECT_NOT_CHOSEN)
            (void)out_json_set(project, "reason", json_string("--only does not name it"));
        else if (indirect != NULL)
            (void)out_json_set(project, "reason", cli_string(indirect));
        else if (share_exceptions_cover(sh, link))
            (void)out_json_set(project, "reason", json_string("an exception keeps it here"));
        if (json_object_get(project, "reason") != NULL || is_set(project, "linked"))
            continue;

        /* The notes of a second clone leave too, so the preview reads them under a name of their own. */
        if (json_object_get(sh->links, link) != NULL)
            link = cli_format(sh->c, "%s" ST_CLONE_MARK "%zu", link, i);
        (void)json_object_set(sh->links, link, json_object_get(project, "memory"));
        sh->projects_to_link++;
    }
}

void share_projects_note_ignored(struct share *sh, const char *memory)
{
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        json_t *project = json_array_get(sh->projects, i);
        if (strcmp(out_json_get(project, "memory"), memory) != 0 ||
            json_object_get(project, "reason") != NULL)
            continue;

        (void)out_json_set(
            project, "reason",
            json_string("an ignore rule or an encrypting Git filter matches its memory"));
        sh->projects_to_link--;
    }
}

/* --- comparing with the shared files ---------------------------------------------------------- */

/* Returns a new object. Its keys are the folders directly below `parent` that have one of the paths. */
static json_t *folders_below(const char *parent, json_t *paths)
{
    json_t *folders = json_object();
    for (void *at = json_object_iter(paths); at != NULL; at = json_object_iter_next(paths, at)) {
        struct st_str rest = st_str_of(json_object_iter_key(at));
        if (st_take_text(&rest, parent))
            (void)json_object_setn_new(folders, rest.p, strcspn(rest.p, "/"), json_true());
    }
    return folders;
}

static void forget_local_slug(void *slugs, const struct project *p)
{
    if (p->path != NULL)
        (void)json_object_del(slugs, st_project_slug(p->path).text);
}

/* Claude Code does not list the project of a headless session, so a folder with sessions counts too. */
static void forget_local_slugs(struct share *sh, json_t *slugs)
{
    const char *slug;
    json_t *ignored;
    void *next;
    json_object_foreach_safe(slugs, next, slug, ignored)
    {
        struct st_pathname folder = st_path_in(sh->root, SHARE_PROJECTS "%s", slug);
        size_t memory_count = st_exists(st_path_in(folder.text, "memory").text) ? 1 : 0;
        if (st_tree_measure(folder.text, 0).count > memory_count)
            (void)json_object_del(slugs, slug);
    }
    projects_survey(sh->c, sh->root, forget_local_slug, slugs);
}

void share_warn_of_memory(struct share *sh, json_t *shared)
{
    struct cli *c = sh->c;
    json_auto_t *slugs = folders_below(SHARE_PROJECTS, shared),
                *links = folders_below(ST_LINKED, shared);
    if (!share_has_links(sh) && json_object_size(slugs) > 0)
        cli_warn(c, "machines without --clients stop exchanging memory with this one. Run "
                    "`strata share --clients` on each; its memory is then combined with yours");

    const char *home = cli_clients_root(c);
    if (sh->has_clients || home == NULL || strcmp(home, sh->root) != 0)
        return;

    if (json_object_size(links) > 0)
        cli_warn(c, "another machine uses --clients, so its projects' memory and Codex's files do "
                    "not arrive here; run `strata share --clients` instead");

    forget_local_slugs(sh, slugs);
    if (json_object_size(slugs) > 0)
        cli_warn(
            c,
            "memory arrives for %s where this machine has no project, such as %s, so Claude Code "
            "will not read it; "
            "to match projects by their Git remote, run `strata share --clients` on each machine",
            say_count(json_object_size(slugs), "path", "paths").text,
            json_object_iter_key(json_object_iter(slugs)));
}

static void warn_of_recorded_folder(struct share *sh, const char *project, const char *folder)
{
    const char *const erase[] = {"strata", "-C", sh->root, "redact", "--file", folder, NULL};
    (void)cli_append(
        sh->warnings,
        out_json_line(
            "only new memory of %s stays here: what is recorded already has been sent, or "
            "will be now; to erase it from the history of all machines, first run: %s",
            project, cli_shell_line(sh->c, erase)));
}

void share_warn_of_recorded(struct share *sh, json_t *tracked)
{
    json_auto_t *names = folders_below(ST_LINKED_MEMORY, tracked);
    for (void *at = json_object_iter(names); at != NULL; at = json_object_iter_next(names, at)) {
        const char *folder = cli_format(sh->c, ST_LINKED_MEMORY "%s/", json_object_iter_key(at));
        if (share_exceptions_cover(sh, folder))
            warn_of_recorded_folder(sh, json_object_iter_key(at), folder);
    }

    /* Without --clients, memory was recorded under its slug. */
    json_auto_t *slugs = folders_below(SHARE_PROJECTS, tracked);
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        const json_t *project = json_array_get(sh->projects, i);
        if (json_object_get(project, "reason") == NULL)
            continue;

        const char *folder = out_json_get(project, "memory") + strlen(sh->root) + 1;
        const char *slug = folder + strlen(SHARE_PROJECTS);
        if (json_object_getn(slugs, slug, strcspn(slug, "/")) != NULL)
            warn_of_recorded_folder(sh, shown_place(sh, project), cli_format(sh->c, "%s/", folder));
    }
}

void share_projects_compare(struct share *sh, json_t *shared)
{
    json_auto_t *names = folders_below(ST_LINKED_MEMORY, shared), *absent = json_copy(names);
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        json_t *project = json_array_get(sh->projects, i);
        const char *name = out_json_get(project, "name");
        (void)out_json_set(project, "has_shared_memory",
                           json_boolean(json_object_get(names, name) != NULL));
        (void)json_object_del(absent, name);
    }

    for (void *at = json_object_iter(absent); at != NULL; at = json_object_iter_next(absent, at)) {
        const char *name = json_object_iter_key(at);
        if (share_exceptions_cover(sh, cli_format(sh->c, ST_LINKED_MEMORY "%s", name)))
            continue;

        json_t *project = json_pack("{s:s,s:b}", "name", name, "has_shared_memory", true);
        set_owner(project, name);
        (void)cli_append(sh->projects, project);
    }
    (void)json_object_set(sh->files, "projects", sh->projects);
}

static const char *state_of(const json_t *project)
{
    bool is_only_here = is_set(project, "has_memory") && !is_set(project, "has_shared_memory");
    if (is_set(project, "linked"))
        return is_only_here ? "is set up, but no note has left so far" : "is shared already";
    if (is_set(project, "has_memory"))
        return is_set(project, "has_shared_memory") ? "is combined with the shared memory"
                                                    : "will be shared";
    return is_set(project, "has_shared_memory") ? "arrives" : "is empty, and will be shared";
}

static void put_projects_of(const struct share *sh, const char *owner, const char *indent)
{
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        const json_t *project = json_array_get(sh->projects, i);
        if (strcmp(out_json_get(project, "owner"), owner) != 0)
            continue;

        const char *path = shown_place(sh, project);
        const char *name = out_json_get(project, "name"), *reason = out_json_get(project, "reason");
        if (reason[0] != '\0')
            cli_line("%s%s: stays on this machine: %s", indent, path, reason);
        else if (path[0] == '\0')
            cli_line("%s%s: is used once you work in a clone here", indent, name);
        else
            cli_line("%s%s (%s): %s", indent, path, name, state_of(project));
    }
}

static void put_later_projects(const struct share *sh)
{
    if (share_exceptions_cover(sh, ST_LINKED_MEMORY)) {
        cli_line("  Later projects stay on this machine too.");
        return;
    }

    bool asks = !st_project_rules_choose(st_buf_str(&sh->rules)) &&
                !st_file_has_line(st_git_own_file(sh->root, ST_PROJECT_OWNERS).text, ST_ALL_OWNERS);
    const char *later = asks ? "of these owners are shared too, and each new owner is a question"
                             : "are shared without a question";
    const char *rules = share_rules_shown(sh);
    cli_line("  Later projects %s%s%s", later, rules[0] != '\0' ? ", under these rules:" : ".",
             rules);
}

void share_projects_put(const struct share *sh)
{
    json_auto_t *owners = json_object();
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        const json_t *project = json_array_get(sh->projects, i);
        const char *owner = out_json_get(project, "owner");
        bool is_shared = json_object_get(project, "reason") == NULL || is_set(owners, owner);
        if (owner[0] != '\0')
            (void)out_json_set(owners, owner, json_boolean(is_shared));
    }

    cli_line("Memory of projects:");
    bool has_groups = json_object_size(owners) > 1;
    const char *owner;
    json_t *is_shared;
    json_object_foreach(owners, owner, is_shared)
    {
        if (has_groups && json_is_true(is_shared))
            cli_line("  %s (to keep these local, add --except %s):", owner, owner);
        else if (has_groups)
            cli_line("  %s:", owner);
        put_projects_of(sh, owner, has_groups ? "    " : "  ");
    }
    put_projects_of(sh, "", "  ");

    put_later_projects(sh);
    if (has_groups && sh->rules.n == 0)
        cli_line("  To share only some, now and later, add --only HOST/OWNER.");
}

/* --- the step --------------------------------------------------------------------------------- */

bool share_has_projects(struct share *sh)
{
    return sh->projects_to_link == 0 && !sh->has_new_doubts;
}

const char *share_describe_projects(struct share *sh)
{
    if (sh->projects_to_link == 0)
        return "keep memory local that may be another project's";
    return cli_format(sh->c, "share the memory of %s",
                      say_count(sh->projects_to_link, "project", "projects").text);
}

/* The user has agreed to the preview, and so to the owners that it shows. */
int share_add_projects(struct share *sh)
{
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        const json_t *project = json_array_get(sh->projects, i);
        struct st_str owner = st_project_owner(st_str_of(out_json_get(project, "name")));
        if (json_object_get(project, "reason") == NULL && !st_project_owner_agree(sh->root, owner))
            return cli_cannot_write(sh->c, st_git_own_file(sh->root, ST_PROJECT_OWNERS).text);
    }

    int status = projects_link_all(sh->c, sh->root);
    return status == 0 ? share_sync(sh) : status;
}
