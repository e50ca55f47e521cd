/* project_places.c - finds out which places of `--except` and `--only` a clone belongs to; see projects.h. */
#include "frontends/cli/agents/project_clone.h"

#include "api/internal/front_files.h"
#include "api/internal/front_sharing.h"
#include "base/git/git_address.h"
#include "base/os/file_replace.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"

/* Local clones may name each other as their remote, so the search needs an end. */
#define SOURCES_MAX 16

struct place_search {
    struct cli *c;
    struct st_buf *rules;
    const char *name; /* under which the clone's memory would be shared */
};

/* A folder with a final slash covers only what is below it. */
static bool is_in_folder(const char *folder, const char *path)
{
    if (folder[0] != '/' || path[0] != '/')
        return false;
    if (out_ends_with(folder, "/") && st_is_same_file(folder, path))
        return false;
    return strcmp(folder, "/") == 0 || st_path_covers("/", folder, path);
}

/* Extends each rule of one kind to the project, if it covers `known_as`, which is a path or a name. */
static void extend_rules(const struct place_search *search, bool is_only, const char *known_as)
{
    struct st_str rest = st_str_of(cli_format(search->c, "%s", st_buf_text(search->rules)));
    for (struct st_project_rule rule; known_as[0] != '\0' && st_project_rule_next(&rest, &rule);) {
        const char *place = cli_format(search->c, "%.*s", (int)rule.place.n, rule.place.p);
        bool covers = is_in_folder(place, known_as) ||
                      st_project_place_covers(rule.place, st_str_of(known_as)) ||
                      st_str_equal(rule.name, st_str_of(known_as));
        rule.name = st_str_of(search->name);
        if (covers && rule.is_only == is_only && !st_project_place_covers(rule.place, rule.name))
            st_project_rule_add(search->rules, rule);
    }
}

bool projects_have_remote_at(struct cli *c, const char *dir, struct st_str place)
{
    struct st_git git;
    struct st_fault ignored;
    ST_AUTO(st_buf_release) struct st_buf configured = st_buf_new(), rewritten = st_buf_new();
    st_git_init_at(&git, ST_GIT_AS_PERSON, dir, &ignored);
    (void)st_git_ask(&git, &configured, "config", "--get-regexp", "^remote\\..*\\.(push)?url$");
    (void)st_git_ask(&git, &rewritten, "remote", "--verbose");

    /* In both listings, the URL is the second word of a line. */
    struct st_str rest =
        st_str_of(cli_format(c, "%s%s", st_buf_text(&configured), st_buf_text(&rewritten)));
    for (struct st_str line; st_line_next(&rest, &line);) {
        (void)st_take_front(&line, strcspn(line.p, " \t\n"));
        line = st_text_trim(line, " \t");
        struct st_str url = st_take_until(&line, ' ');
        char address[ST_PATH_SIZE];
        st_git_url_address(&git, cli_format(c, "%.*s", (int)url.n, url.p), address);
        if (st_project_place_covers(place, st_str_of(st_project_name_of_address(address).text)))
            return true;
    }
    return false;
}

/* The name stems from one address of one remote, but an excepted host may be that of any other. */
static void extend_by_remotes(const struct place_search *search, const struct clone *clone)
{
    struct st_str name = st_str_of(search->name);
    struct st_str rest = st_str_of(cli_format(search->c, "%s", st_buf_text(search->rules)));
    for (struct st_project_rule rule; st_project_rule_next(&rest, &rule);) {
        bool is_host = rule.name.n == 0 && rule.place.n > 0 && rule.place.p[0] != '/';
        if (rule.is_only || !is_host || st_project_place_covers(rule.place, name))
            continue;

        rule.name = name;
        if (projects_have_remote_at(search->c, clone->project.path, rule.place))
            st_project_rule_add(search->rules, rule);
    }
}

static void keep_local(const struct place_search *search)
{
    struct st_str name = st_str_of(search->name);
    st_project_rule_add(search->rules, (struct st_project_rule){.place = name, .name = name});
}

/* The memory may have been written under an earlier name, or for an earlier project at this path. */
static void follow_notes(const struct place_search *search, const struct clone *clone)
{
    struct st_clone_note earlier = clone_read_note(search->c, clone->root, clone->slug);
    extend_rules(search, false, earlier.name);
    extend_rules(search, false, clone_read_note(search->c, clone->root, clone->id).name);

    bool is_other_project = earlier.name[0] != '\0' && strcmp(earlier.id, clone->id) != 0 &&
                            strcmp(earlier.name, search->name) != 0;
    if (is_other_project && st_project_verdict(st_buf_str(search->rules),
                                               st_str_of(earlier.name)) == ST_PROJECT_NOT_CHOSEN)
        keep_local(search);
}

/* Memory stays shared when its clone is deleted, so a later rule must still find it. */
static void extend_by_last_path(const struct place_search *search, const char *root,
                                const char *memory)
{
    char *folder = cli_format(search->c, "%s", memory);
    (void)st_path_cut_name(folder);
    extend_rules(search, false, clone_read_note(search->c, root, strrchr(folder, '/') + 1).path);
}

static bool has_exception(const struct clone *source, const char *name, const json_t *planned)
{
    struct st_pathname link = st_path_in(ST_LINKED "memory", "%s", name);
    struct st_pathname folder = st_path_in("projects", "%s/memory", source->slug);
    for (size_t i = 0; i < json_array_size(planned); i++) {
        const char *exception = json_string_value(json_array_get(planned, i));
        if (st_path_covers(source->root, exception, name[0] != '\0' ? link.text : folder.text))
            return true;
    }
    return st_memory_folder_is_excepted(source->root, source->slug, name);
}

/* Such a source stays local for lack of a name, and so does a clone that is only named after it. Memory that is
 * shared already goes on syncing. */
static bool follows_nameless(const struct clone *source, const char *source_name, const char *name)
{
    bool stays = source_name != NULL && source_name[0] == '\0' && st_exists(source->project.memory);
    bool is_shared = st_exists(st_path_in(source->root, ST_LINKED_MEMORY "%s", name).text);
    return stays && name[0] == '+' && !is_shared;
}

/* A bare repository may lie within another one's worktree, such as a home with dotfiles, and is no part of that. */
static bool locate_source(struct cli *c, const char *root, const char *address, struct clone *out)
{
    if (!clone_locate(c, root, address, out))
        return false;

    bool is_within_other = out->git_dir != NULL && !st_is_same_file(address, out->top) &&
                           !st_is_same_file(address, out->git_dir);
    if (is_within_other)
        *out = (struct clone){.project.path = address, .root = root, .slug = "", .top = address};
    return true;
}

/* Each step from a local clone to its origin can keep the memory here. Only the last can satisfy `--only`. */
const char *projects_extend_rules(struct cli *c, const char *root, const struct project *project,
                                  const json_t *planned, struct st_buf *rules)
{
    const struct place_search search = {c, rules, project->name};
    const char *origin = "", *folder = "";
    struct clone clone;
    if (!clone_locate(c, root, project->path, &clone)) {
        extend_by_last_path(&search, root, project->memory);
        return project->name;
    }

    follow_notes(&search, &clone);
    bool has_own_exception = has_exception(&clone, project->name, planned);
    for (size_t depth = 0; depth < SOURCES_MAX; depth++) {
        const char *address = "", *name = clone_ask_git(c, &clone, &address);
        extend_rules(&search, false, clone.top);
        extend_rules(&search, false, clone.project.path);
        extend_by_remotes(&search, &clone);
        if (depth > 0 && !has_own_exception &&
            has_exception(&clone, name != NULL ? name : "", planned))
            keep_local(&search);

        bool is_bare = clone.git_dir == NULL;
        if (!is_bare && follows_nameless(&clone, name, project->name))
            keep_local(&search);
        if (!is_bare)
            folder = address[0] != '\0' ? clone.project.path : "";
        if (address[0] == '\0')
            break;

        origin = cli_format(c, "%s", st_project_name_of_address(address).text);
        extend_rules(&search, false, origin);
        if (address[0] != '/')
            break;

        /* The source may be gone by now. */
        extend_rules(&search, false, address);
        extend_rules(&search, false, clone_read_note(c, root, st_project_slug(address).text).name);
        if (!locate_source(c, root, address, &clone))
            break;
    }
    extend_rules(&search, true, origin);
    extend_rules(&search, true, folder);
    out_need_memory(!rules->failed);
    return origin;
}

/* --- rules that may surprise ------------------------------------------------------------------ */

/* For a rule that names the project, although its place covers neither that name nor this clone. */
static const char *indirect_cause(struct cli *c, const char *place)
{
    if (place[0] == '/')
        return cli_format(c, "a clone of it was used in %s, which is excepted", place);
    return "a clone of it has had the path, the name or a remote of a project that stays local";
}

const char *projects_indirect_reason(struct cli *c, const char *root, const struct st_buf *rules,
                                     const char *name, const char *path)
{
    const char *cause = NULL;
    struct st_str rest = st_buf_str(rules);
    /* A local clone is meant to follow its source. */
    bool may_surprise = path[0] != '\0' && name[0] != '\0' && name[0] != '+';
    for (struct st_project_rule rule; may_surprise && st_project_rule_next(&rest, &rule);) {
        if (rule.is_only)
            continue;
        const char *place = cli_format(c, "%.*s", (int)rule.place.n, rule.place.p);
        bool is_of_user = rule.name.n == 0;
        if (is_in_folder(place, path) ||
            (is_of_user && st_project_place_covers(rule.place, st_str_of(name))))
            return NULL;
        if (st_str_equal(rule.name, st_str_of(name)))
            cause = indirect_cause(c, place);
    }
    if (cause == NULL)
        return NULL;
    return cli_format(c,
                      "%s; to share it once that clone is gone, remove the lines with %s from %s, "
                      "and run `strata share --clients`",
                      cause, name, st_project_rules_file(root).text);
}

struct rule_check {
    struct cli *c;
    const char *root;
    const struct st_buf *rules;
    void (*say)(void *arg, const char *text);
    void *arg;
};

static int check_slug(void *arg, const char *slug)
{
    const struct rule_check *check = arg;
    struct cli *c = check->c;
    struct st_clone_note note = clone_read_note(c, check->root, slug);
    if (!st_is_directory(note.path))
        return 0;

    const char *command = cli_shell_line(
        c, (const char *[]){"strata", "share", "--clients", "--except", note.path, NULL});
    const char *reason =
        projects_indirect_reason(c, check->root, check->rules, note.name, note.path);
    bool was_syncing = st_memory_folder_is_linked(check->root, slug, note.name) ||
                       st_memory_folder_is_mirror(check->root, slug, note.name);
    bool is_excepted = st_memory_folder_is_excepted(check->root, slug, note.name);
    if (reason != NULL && was_syncing && !is_excepted)
        check->say(check->arg,
                   cli_format(c,
                              "the memory of %s has stopped syncing: %s; to leave it so, run: %s",
                              note.path, reason, command));

    /* 0.10.0 has stored `--except FOLDER` as an exception for the memory of that folder alone. */
    bool is_plain_folder = !st_exists(st_path_in(note.path, ".git").text);
    bool has_rule = st_text_lists(st_buf_str(check->rules), '\n',
                                  st_str_of(cli_format(c, "except %s/", note.path)));
    if (is_excepted && is_plain_folder && !has_rule && !st_path_is_excepted(c->s, ST_LINKED_MEMORY))
        check->say(check->arg, cli_format(c,
                                          "the exception for %s does not cover the projects below "
                                          "it; to keep their memory local, run: %s",
                                          note.path, command));
    return 0;
}

void projects_check_rules(struct cli *c, void (*say)(void *arg, const char *text), void *arg)
{
    char root[STRATA_PATH_SIZE];
    if (!strata_work_tree(c->dir, root) || !st_root_has_links(root))
        return;

    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    st_project_rules_read(root, &rules);
    (void)st_env_posix()->list(NULL, st_path_in(root, "projects").text, check_slug,
                               &(struct rule_check){c, root, &rules, say, arg});
}
