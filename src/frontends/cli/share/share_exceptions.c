/*
 * share_exceptions.c - the paths that `share --except` keeps on this machine.
 *
 * A later `share` without options continues a failed one. So the exceptions are stored as soon as there is a
 * workspace or a repository for them, and before any file is recorded.
 */
#include "frontends/cli/share/share.h"

#include "api/internal/front_files.h"
#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/project_memory.h"
#include "base/git/git_layout.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"
#include "engine/privacy/client_homes.h"
#include "frontends/cli/agents/projects.h"
#include "frontends/cli/common/user_file.h"

/* --- finding ---------------------------------------------------------------------------------- */

static int add_exception(struct share *sh, const char *given)
{
    struct cli *c = sh->c;
    struct st_str path = st_str_of(sh->has_clients ? share_name_of(sh, given) : given);
    (void)st_take_text(&path, cli_format(c, "%s/", sh->root));
    while (st_take_text(&path, "./"))
        continue;

    const char *framed = cli_format(c, "/%s%s", path.p, out_ends_with(path.p, "/") ? "" : "/");
    bool exists = st_exists(share_path_of(sh, path.p));
    bool is_plain = strstr(framed, "//") == NULL && strstr(framed, "/./") == NULL &&
                    strstr(framed, "/../") == NULL && (exists || strpbrk(framed, "*?[") == NULL);
    if (!is_plain)
        return cli_usage(c,
                         "--except takes a file or DIR/ within %s, not %s; put "
                         "patterns in .gitignore",
                         sh->has_clients ? "the clients' folders, or a folder or host of projects"
                                         : "this folder",
                         say_shown(given).text);

    bool is_directory = st_is_directory(share_path_of(sh, path.p));
    return cli_append(sh->exceptions, cli_string(is_directory ? framed + 1 : path.p));
}

/* `track ./` without --all has taken such files, and they would stay tracked. */
static int except_if_local(void *arg, const strata_tracked *file)
{
    struct share *sh = arg;
    bool is_local = file->in_directory && st_machine_local_reason(sh->root, file->path) != NULL;
    return is_local ? cli_append(sh->exceptions, cli_string(file->path)) : 0;
}

/* A relative path starts at Claude Code's home, but the user may have meant the same path in another client's. */
static void warn_of_other_home(struct share *sh, const char *link)
{
    for (size_t i = 0; i < json_array_size(sh->exceptions); i++) {
        const char *path = json_string_value(json_array_get(sh->exceptions, i));
        const char *other = cli_format(sh->c, "%s/%s", link, path);
        bool is_meant = !st_exists(share_path_of(sh, path)) && st_exists(share_path_of(sh, other));
        bool leaves = st_linked_home_part_of(st_str_of(other)) == ST_HOME_PART_SHARED &&
                      !share_exceptions_cover(sh, other);
        if (is_meant && leaves)
            (void)cli_append(
                sh->warnings,
                out_json_line(
                    "--except keeps %s local, which does not exist; you may mean: --except %s",
                    share_path_shown(sh, path), share_path_shown(sh, other)));
    }
}

int share_exceptions_find(struct share *sh)
{
    struct cli *c = sh->c;
    int status = 0;
    sh->exceptions = cli_array(c);
    for (size_t i = 0; status == 0 && i < c->repeat_count; i++) {
        bool is_path = true;
        status = share_rules_add(sh, c->repeated_options[i], c->repeated[i], &is_path);
        if (status == 0 && is_path)
            status = add_exception(sh, c->repeated[i]);
    }

    bool gains_links = sh->has_clients && !st_root_has_links(sh->root);
    if (status == 0 && share_gains_link(sh, ST_LINKED "codex"))
        status = share_overlap_take_over(sh, ST_LINKED "codex");
    if (status == 0 && share_gains_link(sh, ST_LINKED "agents"))
        status = share_overlap_take_over(sh, ST_LINKED "agents");

    if (sh->has_clients) {
        warn_of_other_home(sh, ST_LINKED "codex");
        warn_of_other_home(sh, ST_LINKED "agents");
    }

    bool is_tracked = sh->s != NULL && st_path_is_in_whole_directory(sh->s, "./");
    if (sh->s != NULL && !is_tracked)
        (void)strata_file_each(sh->s, except_if_local, sh);

    /* If the operator has kept all memory local, it must not leave under its new names either. */
    if (gains_links && is_tracked && !st_workspace_has_lost_links(sh->s) &&
        st_path_is_excepted(sh->s, SHARE_PROJECTS))
        (void)cli_append(sh->exceptions, json_string(ST_LINKED_MEMORY));
    return status;
}

bool share_exceptions_cover(const struct share *sh, const char *path)
{
    for (size_t i = 0; i < json_array_size(sh->exceptions); i++)
        if (st_path_covers(sh->root, json_string_value(json_array_get(sh->exceptions, i)), path))
            return true;

    if (st_repository_excepts(sh->root, path) || st_project_rules_keep(&sh->rules, path))
        return true;

    struct st_str link = st_link_name_within(path);
    bool lacks_link = sh->has_clients && st_name_is_one_of(link, ST_LINKED_HOMES) &&
                      json_object_getn(sh->links, link.p, link.n) == NULL;
    if (lacks_link)
        return true;
    return sh->s != NULL && st_path_is_excepted(sh->s, path);
}

/* --- Syncthing -------------------------------------------------------------------------------- */

static bool has_ignore_rule(const struct share *sh, const char *rule)
{
    const json_t *adopted = json_object_get(sh->files, "adopted_ignores");
    for (size_t i = 0; i < json_array_size(adopted); i++)
        if (strcmp(out_json_get(json_array_get(adopted, i), "file"), rule) == 0)
            return true;
    return st_file_has_line(st_path_in(sh->root, ".gitignore").text, rule);
}

/* Returns whether a line of Syncthing's .stignore keeps files local that Strata would share. */
static bool lacks_rule(struct share *sh, struct st_str line)
{
    (void)st_take_text(&line, "(?d)"); /* it only allows deletions */
    bool is_comment = st_text_starts(line, "//") ||
                      (st_text_starts(line, "#") && !st_text_starts(line, "#include"));
    if (line.n == 0 || is_comment || st_text_starts(line, "!"))
        return false;

    const char *rule = cli_format(sh->c, "%.*s", (int)line.n, line.p);
    bool git_understands = rule[0] != '#' && strpbrk(rule, "({") == NULL;
    if (git_understands && has_ignore_rule(sh, rule))
        return false;

    const char *path = rule + (rule[0] == '/');
    return !share_exceptions_cover(sh, path) &&
           !share_exceptions_cover(sh, cli_format(sh->c, "%s/", path));
}

/* Syncthing's patterns differ from Git's, so the user carries them over. They also cover files that come later. */
int share_check_syncthing_rules(struct share *sh)
{
    if (sh->s != NULL && st_path_is_in_whole_directory(sh->s, "./"))
        return 0;

    const char *missing = NULL;
    const char *text = user_file_read(sh->c, st_path_in(sh->root, ".stignore").text);
    struct st_str rest = st_str_of(text);
    for (struct st_str line; st_line_next(&rest, &line);) {
        line = st_line_trim(line);
        if (lacks_rule(sh, line))
            missing =
                cli_format(sh->c, "%s %.*s", missing != NULL ? missing : "", (int)line.n, line.p);
    }
    if (missing == NULL)
        return 0;

    return cli_error(sh->c, STRATA_DENIED,
                     "nothing was changed; add each rule to .gitignore, and run this again. If you "
                     "rewrite a rule for Git, or no longer need it, delete it from .stignore",
                     "Strata would share what these rules of Syncthing's .stignore keep local:%s",
                     missing);
}

/* --- storing ---------------------------------------------------------------------------------- */

static int store_in_workspace(struct share *sh, const char *path)
{
    int code = st_path_is_excepted(sh->s, path) ? STRATA_OK : st_track_except(sh->s, path);
    return code == STRATA_OK ? 0 : cli_fail(sh->c, code);
}

int share_exceptions_store(struct share *sh)
{
    if (!share_has_rules(sh) && share_has_repository(sh)) {
        if (!st_project_rules_store(sh->root, &sh->rules, sh->stored_rules_size))
            return cli_cannot_write(sh->c, st_project_rules_file(sh->root).text);
        sh->stored_rules_size = sh->rules.n;
        if (sh->s != NULL)
            (void)st_file_remove(st_path_in(strata_state_dir(sh->s), ST_BACKUP_PROJECT_RULES).text);
    }

    int status = 0;
    bool keeps_any = json_array_size(sh->exceptions) > 0 || sh->rules.n > 0;
    bool needs_notes = keeps_any && share_has_repository(sh);
    for (size_t i = 0; needs_notes && status == 0 && i < json_array_size(sh->projects); i++)
        status =
            projects_note(sh->c, sh->root, out_json_get(json_array_get(sh->projects, i), "path"));

    for (size_t i = 0; status == 0 && i < json_array_size(sh->exceptions); i++) {
        const char *path = json_string_value(json_array_get(sh->exceptions, i));

        /* The exception of all projects does not keep one from being linked, so that one needs its own. */
        bool is_of_project = st_root_has_links(sh->root) && st_path_is_within(path, SHARE_PROJECTS);
        if (sh->s != NULL && !is_of_project)
            status = store_in_workspace(sh, path);
        else if (share_has_repository(sh) && !st_repository_add_exception(sh->root, path))
            status = cli_cannot_write(sh->c, st_git_own_file(sh->root, "info").text);
    }
    return status;
}
