/* share_warnings.c - places where `strata share` works, but probably not as its user expects. */
#include "api/internal/front_links.h"
#include "frontends/cli/share/share.h"

#include "actions/machine/service_unit.h"
#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "frontends/cli/common/git_call.h"

#include <stdlib.h>

#define SOURCE_EXTENSIONS                                                                          \
    "c h cc cpp hpp cs dart ex go hs java js jsx kt lua mjs php py rb rs scala swift ts tsx vue "  \
    "zig"

void share_warn_of_owner(struct share *sh)
{
    if (st_is_of_other_user(sh->root))
        cli_warn(sh->c, "this folder belongs to another user, who may be unable to edit the files "
                        "that arrive; run `strata share` as its owner");
}

static bool is_source(struct st_str path)
{
    return st_name_has_extension(path.p, SOURCE_EXTENSIONS) &&
           st_text_find(path, "skills/") == NULL;
}

/* An agent's folder has programs too. So they count only outside its skills, and need a build file or a majority. */
static bool is_code(struct st_str paths)
{
    static const char *const build_files[] = {
        "Makefile",     "CMakeLists.txt", "meson.build", "Cargo.toml", "go.mod",
        "package.json", "pyproject.toml", "setup.py",    "pom.xml",    "build.gradle",
        "Gemfile",      "composer.json",  NULL};
    size_t count = 0, source_count = 0;
    bool has_build_file = false;
    for (; paths.n > 0; count++) {
        struct st_str path = st_take_until(&paths, '\0');
        has_build_file |= st_text_is_one_of(path, build_files);
        source_count += is_source(path);
    }
    return has_build_file ? source_count > 0 : 2 * source_count > count;
}

/* If most of the sources are excepted or shared already, an operator has decided on them. */
static bool most_sources_leave(const struct share *sh, struct st_str paths)
{
    size_t count = 0, leaving_count = 0;
    while (paths.n > 0)
        count += is_source(st_take_until(&paths, '\0'));

    const json_t *leaves = json_object_get(sh->files, "leaves");
    for (size_t i = 0; i < json_array_size(leaves); i++)
        leaving_count += is_source(st_str_of(out_json_get(json_array_get(leaves, i), "file")));
    return 2 * leaving_count > count;
}

/* Behind a link, and for a repository around the worktree, Strata cannot tell Git's changes from edits. */
static void warn_if_committed(struct share *sh, const char *dir, const char *name)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    struct st_git git;
    struct st_fault ignored;
    const char *folder = cli_format(sh->c, "%s/%s", dir, name);
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, dir, &ignored);
    if (st_is_directory(folder) &&
        st_git_read(&git, &names, "ls-tree", "HEAD", cli_format(sh->c, "./%s", name)) &&
        names.n > 0)
        cli_warn(
            sh->c,
            "Git has committed files in %s. If `git stash`, `checkout` or `pull` changes them, "
            "that is "
            "shared like your own edit; to prevent it, take them out of Git with `git rm --cached`",
            folder);
}

void share_warn_of_code(struct share *sh)
{
    static const char *const homes[] = {ST_LINKED "codex", ST_LINKED "agents", NULL};
    if (sh->has_clients) {
        for (const char *const *name = homes; *name != NULL; name++)
            if (json_object_get(sh->links, *name) != NULL)
                warn_if_committed(sh, out_json_get(sh->links, *name), "");
        warn_if_committed(sh, sh->root, SHARE_PROJECTS);
        const char *slash = strrchr(sh->root, '/');
        warn_if_committed(sh, cli_format(sh->c, "%.*s", (int)(slash - sh->root), sh->root),
                          slash + 1);
        return; /* the scripts of skills and hooks do not make a home a code repository */
    }

    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    bool is_listed =
        share_has_repository(sh) && st_git_read(cli_git(sh->c), &paths, "ls-files", "-z");
    bool has_code =
        is_listed && is_code(st_buf_str(&paths)) && most_sources_leave(sh, st_buf_str(&paths));

    /* Agents often keep scripts and a manifest beside their memory, and such a folder is meant to be shared. */
    bool has_memory = st_exists(cli_format(sh->c, "%s/SOUL.md", sh->root)) ||
                      st_exists(cli_format(sh->c, "%s/MEMORY.md", sh->root));
    sh->sends_code = has_code && !has_memory;
    if (has_code)
        cli_warn(sh->c,
                 "this looks like a code repository, and each saved edit would reach all machines "
                 "without a commit. "
                 "To share only tasks and locks, run `strata init` and `strata coordinator move "
                 "--to-remote %s` instead",
                 sh->remote.is_added ? sh->remote.name : "REMOTE");
}

/* Only launchd gives each service an agent. A desktop tells systemd of its own after the unit has started. */
static bool will_lack_ssh_agent(struct share *sh)
{
    const char *agent = getenv("SSH_AUTH_SOCK");
    if (agent == NULL || strstr(agent, "/com.apple.launchd.") != NULL)
        return false;

    struct st_fault ignored;
    const char *const without_agent[] = {"SSH_AUTH_SOCK", NULL};
    const char *dir = share_has_repository(sh) ? sh->root : sh->temp.text;
    const char *target = sh->remote.is_added ? sh->remote.name : sh->remote.url;
    return !sync_can_push(dir, target, without_agent, &ignored);
}

void share_warn_of_service(struct share *sh)
{
    if (will_lack_ssh_agent(sh))
        cli_warn(sh->c,
                 "Git logs in through this session's SSH agent, which the service will lack, at "
                 "the latest after your next login; "
                 "use a deploy key without a passphrase, or set IdentityAgent in ~/.ssh/config");
    if (service_unit_is_in_wsl())
        cli_warn(sh->c, "WSL stops the service when its last terminal closes, so keep one open");
}
