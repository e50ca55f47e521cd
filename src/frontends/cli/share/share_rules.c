/* share_rules.c - turns the words of `--except` and `--only` into rules for projects; see project_rules.h. */
#include "frontends/cli/share/share.h"

#include "api/internal/front_sharing.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"
#include "engine/privacy/client_homes.h"
#include "frontends/cli/agents/project_clone.h"
#include "frontends/cli/common/client_paths.h"

/* Takes HOST, HOST/OWNER, a project's name, or the start of any URL. */
static struct st_str place_of_host(struct cli *c, const char *word)
{
    const char *after_host = word + strcspn(word, ":/");
    bool has_port = after_host[0] == ':' && after_host[1] != '/' &&
                    strspn(after_host + 1, "0123456789") == strcspn(after_host + 1, "/");
    bool is_url = after_host[0] == ':' && !has_port;
    char *url = cli_format(c, "%s%s", is_url ? "" : "ssh://", word);
    for (char *plus = url; !is_url && (plus = strchr(plus, '+')) != NULL;)
        *plus = '/';
    url[strcspn(url, "=")] = '\0';

    char *place = cli_format(c, "%s", st_project_name_of_address(url).text);
    for (char *plus = place; (plus = strchr(plus + 1, '+')) != NULL;)
        *plus = '/';
    return st_text_trim((struct st_str){place, strcspn(place, "=")}, "/");
}

/* Whether a known project is in the folder, or has a name that begins with the place. */
static bool covers_a_project(const struct share *sh, const char *folder, struct st_str place)
{
    for (size_t i = 0; i < json_array_size(sh->projects); i++) {
        const json_t *project = json_array_get(sh->projects, i);
        if (st_path_covers("/", folder, out_json_get(project, "path")) ||
            st_project_place_covers(place, st_str_of(out_json_get(project, "name"))))
            return true;
    }
    return false;
}

static bool covers_a_remote(const struct share *sh, struct st_str host)
{
    for (size_t i = 0; host.n > 0 && i < json_array_size(sh->projects); i++) {
        const char *path = out_json_get(json_array_get(sh->projects, i), "path");
        if (path[0] != '\0' && projects_have_remote_at(sh->c, path, host))
            return true;
    }
    return false;
}

/* The project of which the folder is only a part, or NULL. A repository around the home is none. */
static const char *project_around(const struct share *sh, const char *folder)
{
    struct clone clone;
    bool is_part = clone_locate(sh->c, sh->root, folder, &clone) &&
                   strcmp(clone.project.path, folder) != 0 &&
                   !st_path_covers("/", clone.top, share_real_path(sh->c, "~"));
    return is_part ? clone.project.path : NULL;
}

static int refuse(struct share *sh, const struct cli_option *option, const char *word)
{
    return cli_usage(sh->c,
                     "%s takes %sa folder of projects such as ~/work, HOST or HOST/OWNER, not %s; "
                     "each covers later projects too, without a pattern",
                     option->name, option == &opt_except ? "a path in the clients' folders, " : "",
                     say_shown(word).text);
}

/* A word may have several meanings, and all of them count. */
struct word_meanings {
    const char *folder; /* the word as a real path */
    bool is_relative, is_folder, is_host;
    bool is_project; /* the folder of a known one */
    bool is_of_home; /* a relative path that fits Claude Code's home */
};

static struct word_meanings meanings_of(const struct share *sh, const char *word)
{
    struct cli *c = sh->c;
    struct word_meanings m;
    m.is_relative = word[0] != '/' && word[0] != '~';
    const char *start = share_real_path(c, sh->start);
    char *folder = cli_format(
        c, "%s", share_real_path(c, m.is_relative ? cli_format(c, "%s/%s", start, word) : word));
    while (strlen(folder) > 1 && out_ends_with(folder, "/"))
        (void)st_path_cut_name(folder);

    /* A known project stands for its memory, which gets an exception that `track` can end. */
    const char *name = share_name_at(sh, folder);
    m.is_project = name != NULL && covers_a_project(sh, folder, ST_STR(""));
    bool may_be_host = m.is_relative && word[0] != '.';
    m.is_of_home =
        m.is_relative && (st_exists(share_path_of(sh, word)) ||
                          st_linked_home_part_of(st_str_of(word)) == ST_HOME_PART_SHARED);
    bool has_domain = strcspn(word, ".:") < strcspn(word, "/");
    bool may_be_later_folder = !may_be_host || (!has_domain && !m.is_of_home);
    m.is_folder = m.is_project || (name == NULL && !st_is_file(folder) &&
                                   (st_exists(folder) || may_be_later_folder));
    m.is_host = may_be_host && !m.is_of_home && !m.is_project;
    m.folder = folder;
    return m;
}

/* Without --clients, each word is a path. In Claude Code's home, the user may have meant projects. */
static int check_plain_exception(struct share *sh, const char *word)
{
    struct cli *c = sh->c;
    const char *home = cli_clients_root(c);
    if (home == NULL || strcmp(home, sh->root) != 0)
        return 0;

    struct word_meanings m = meanings_of(sh, word);
    bool is_outside = m.is_folder && !m.is_relative && !st_path_covers("/", home, word);
    if (!is_outside && !m.is_host)
        return 0;

    share_projects_find(sh);
    bool is_known_host = m.is_host && strchr(word, '.') != NULL &&
                         covers_a_project(sh, m.folder, place_of_host(c, word));
    (void)json_array_clear(sh->projects);
    if (is_known_host || is_outside)
        return cli_usage(c, "%s is no path in this folder; to except projects, add --clients",
                         say_shown(word).text);
    cli_warn(c, "%s counts only as a path; a host of projects needs --clients",
             say_shown(word).text);
    return 0;
}

static void warn_of_wider_rule(struct share *sh, const char *word, const char *folder,
                               struct st_str host)
{
    const char *path = cli_format(sh->c, "%.*s", (int)host.n, host.p);
    struct st_str rest = st_buf_str(&sh->rules);
    for (struct st_project_rule rule; st_project_rule_next(&rest, &rule);) {
        const char *wider = cli_format(sh->c, "%.*s/", (int)rule.place.n, rule.place.p);
        if (rule.is_only && rule.name.n == 0 &&
            st_text_starts(st_str_of(wider[0] == '/' ? folder : path), wider))
            (void)cli_append(sh->warnings,
                             out_json_line("--only %s narrows nothing, because --only %s still "
                                           "counts; remove its lines from %s",
                                           word, wider, st_project_rules_file(sh->root).text));
    }
}

int share_rules_add(struct share *sh, const struct cli_option *option, const char *word,
                    bool *is_path_too)
{
    struct cli *c = sh->c;
    bool is_only = option != &opt_except;
    if (!sh->has_clients)
        return is_only ? cli_usage(c, "--only chooses projects, so it needs --clients")
                       : check_plain_exception(sh, word);

    struct word_meanings m = meanings_of(sh, word);
    if (!m.is_folder && !m.is_host)
        return is_only ? refuse(sh, option, word) : 0;

    struct st_str host = m.is_host ? place_of_host(c, word) : ST_STR("");
    bool is_pattern = strpbrk(word, "*?[,") != NULL && !st_exists(m.folder);
    bool fits_a_line = strpbrk(m.folder, "\t\r\n") == NULL && !out_ends_with(m.folder, " ");
    if (is_pattern || word[0] == '\0' || m.folder[0] != '/' || !fits_a_line)
        return refuse(sh, option, word);

    bool has_match = m.is_of_home || covers_a_project(sh, m.folder, host) ||
                     (!is_only && covers_a_remote(sh, host));
    if (!has_match) {
        const char *around = m.is_folder ? project_around(sh, m.folder) : NULL;
        if (around != NULL)
            return cli_usage(c, "Claude Code has one memory for all of %s, so use: %s", around,
                             cli_shell_line(c, (const char *[]){option->name, around, NULL}));
        cli_note(c, "%s %s matches no project that Claude Code has used here so far", option->name,
                 say_shown(word).text);
    }

    if (is_only)
        warn_of_wider_rule(sh, word, m.is_folder ? m.folder : "", host);

    const char *place = m.is_project && !is_only ? cli_format(c, "%s/", m.folder) : m.folder;
    if (m.is_folder)
        st_project_rule_add(&sh->rules,
                            (struct st_project_rule){is_only, .place = st_str_of(place)});
    if (host.n > 0)
        st_project_rule_add(&sh->rules, (struct st_project_rule){is_only, .place = host});

    bool may_be_in_home =
        m.is_relative && !st_name_is_one_of(st_str_of(word), ". ./ .. ../* *://*");
    *is_path_too = !is_only && (m.is_project || may_be_in_home);
    return 0;
}

bool share_has_rules(const struct share *sh)
{
    return sh->rules.n == sh->stored_rules_size;
}

const char *share_rules_shown(const struct share *sh)
{
    const char *words = "";
    struct st_str rest = st_buf_str(&sh->rules);
    for (struct st_project_rule rule; st_project_rule_next(&rest, &rule);) {
        const char *place = cli_format(sh->c, "%.*s", (int)rule.place.n, rule.place.p);
        if (rule.name.n == 0)
            words = cli_format(sh->c, "%s %s %s", words, rule.is_only ? "--only" : "--except",
                               share_with_tilde(sh->c, place));
    }
    return words;
}
