/* project_clone.c - see project_clone.h. It also has the functions of projects.h that concern one project. */
#include "frontends/cli/agents/project_clone.h"

#include "api/internal/front_sharing.h"
#include "api/internal/home_repository.h"
#include "base/git/git_address.h"
#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/os/path_names.h"
#include "base/pure/utf8_mark.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/client_paths.h"

#include <inttypes.h>
#include <stdlib.h>

/* How long a starting session waits for a lock. After that, the next update does the work. */
#define SESSION_WAIT_MS 1000

json_t *clone_load_settings(const char *path)
{
    char *text = st_is_file(path) ? st_file_read(path, ST_FILE_SIZE_MAX, NULL) : NULL;
    struct st_str rest = st_str_of(text);
    (void)st_take_text(&rest, ST_UTF8_MARK);
    json_t *value = json_loadb(rest.p, rest.n, JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL, NULL);
    free(text);
    return value;
}

/* Claude Code gives the subfolders and linked worktrees of a repository the memory of its main worktree. */
bool clone_locate(struct cli *c, const char *root, const char *dir, struct clone *out)
{
    char top[ST_PATH_SIZE], own[ST_PATH_SIZE], common[ST_PATH_SIZE];
    if (st_str_of(dir).n == 0 || !st_real_path(dir, top))
        return false;

    *out = (struct clone){
        .root = root, .top = cli_format(c, "%s", top), .earlier_name = "", .doubt = ""};
    while (top[0] != '\0' && !st_git_own_dir(top, own))
        (void)st_path_cut_name(top);
    if (top[0] != '\0' && st_git_common_dir(own, common)) {
        out->top = cli_format(c, "%s", top);
        out->git_dir = cli_format(c, "%s", common);
    }

    bool is_linked_worktree = out->git_dir != NULL && strcmp(own, common) != 0;
    if (is_linked_worktree && strcmp(strrchr(common, '/'), "/.git") == 0)
        (void)st_path_cut_name(common);
    out->project.path = is_linked_worktree ? cli_format(c, "%s", common) : out->top;

    /* Claude Code on Linux keeps a decomposed accent. Where the disk takes both forms, the composed one counts. */
    struct st_pathname composed = st_path_composed("/", out->project.path);
    out->slug = cli_format(c, "%s", st_project_slug(composed.text).text);
    out->project.memory = cli_format(c, "%s/projects/%s/memory", root, out->slug);

    /* Inodes are reused. If the disk has no time of birth, a file that only `git init` writes stands in. */
    struct st_file_info info = {0};
    const char *folder = out->git_dir != NULL ? out->git_dir : out->top;
    (void)st_env_posix()->stat(NULL, folder, &info);
    if (info.birth_ns == 0)
        info.birth_ns = (uint64_t)st_file_mtime_ns(st_path_in(folder, "description").text);
    out->id = cli_format(c, "%" PRIu64 "-%" PRIu64, info.inode, info.birth_ns);
    out->config_time =
        cli_format(c, "%" PRId64, st_file_mtime_ns(st_path_in(folder, "config").text));
    return true;
}

struct st_clone_note clone_read_note(struct cli *c, const char *root, const char *key)
{
    struct st_clone_note note;
    out_need_memory(st_clone_note_read(&c->texts, root, key, &note));
    return note;
}

const char *clone_ask_git(struct cli *c, const struct clone *clone, const char **address)
{
    struct st_git git;
    struct st_fault fault;
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    st_git_init_at(&git, ST_GIT_AS_PERSON, clone->project.path, &fault);
    if (!st_git_read(&git, &said, "config", "--local", "--includes", "--list", "-z"))
        return NULL;

    json_auto_t *urls = json_object();
    const char *chosen = "";
    for (struct st_str rest = st_buf_str(&said); rest.n > 0;) {
        struct st_str value = st_take_until(&rest, '\0'), key = st_take_until(&value, '\n');
        if (st_str_equal(key, ST_STR("strata.project")))
            chosen = value.n > 0 ? value.p : "";
        bool is_url =
            st_take_text(&key, "remote.") && st_str_equal(st_take_last(&key, '.'), ST_STR("url"));
        if (is_url && value.n > 0 && json_object_getn(urls, key.p, key.n) == NULL)
            (void)json_object_setn_new(urls, key.p, key.n, json_string_nocheck(value.p));
    }
    if (chosen[0] != '\0')
        chosen = cli_format(c, "%s", st_project_name_of_text(chosen).text);

    const char *remote =
        json_object_size(urls) == 1 ? json_object_iter_key(json_object_iter(urls)) : "origin";
    const char *url = json_string_value(json_object_get(urls, remote));
    if (url == NULL)
        return chosen;

    /* Git expands an abbreviation such as gh:ann/shop. But other machines would not know a local mirror. */
    char found[ST_PATH_SIZE];
    if (st_git_remote_address(&git, remote, ST_GIT_FOR_FETCH, found) != ST_OK)
        return NULL;
    if (found[0] == '/')
        st_git_url_address(&git, url, found);
    *address = cli_format(c, "%s", found);
    return chosen[0] != '\0' ? chosen : cli_format(c, "%s", st_project_name_of_address(found).text);
}

/* Why the folder cannot be shared under any name; NULL. */
static const char *find_obstacle(struct cli *c, const struct clone *clone)
{
    const struct project *p = &clone->project;
    if (strlen(clone->slug) > ST_PROJECT_SLUG_MAX)
        return "its path has more than 200 characters; move it to a shorter one";
    if (st_is_link(p->memory))
        return "its memory is a symbolic link; replace that with a real folder";
    if (st_exists(st_path_in(p->memory, ".git").text))
        return "its memory is a repository of its own";

    const char *const files[] = {cli_format(c, "%s/settings.json", clone->root),
                                 cli_format(c, "%s/.claude/settings.json", clone->top),
                                 cli_format(c, "%s/.claude/settings.local.json", clone->top)};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        json_auto_t *settings = clone_load_settings(files[i]);
        if (json_string_length(json_object_get(settings, "autoMemoryDirectory")) > 0)
            return cli_format(c, "autoMemoryDirectory in %s keeps its memory elsewhere", files[i]);
    }
    return NULL;
}

static bool is_excepted(const struct clone *clone)
{
    for (const struct st_clone_note *note = clone->notes; note < clone->notes + NOTE_COUNT; note++)
        if (note->slug[0] != '\0' &&
            st_memory_folder_is_excepted(clone->root, note->slug, note->name))
            return true;
    return st_memory_folder_is_excepted(clone->root, clone->slug, clone->name);
}

void clone_identify(struct cli *c, struct clone *clone)
{
    struct project *p = &clone->project;
    struct st_clone_note note = clone_read_note(c, clone->root, clone->slug);
    clone->notes[OF_FOLDER] = note;
    clone->notes[OF_CLONE] = clone_read_note(c, clone->root, clone->id);
    clone->doubt = clone_find_owner(c, clone);
    p->why_local = clone->doubt[0] != '\0' ? clone->doubt : find_obstacle(c, clone);
    if (p->why_local != NULL)
        return;

    if (strcmp(note.id, clone->id) == 0) {
        clone->earlier_name = note.name;
        clone->is_noted = strcmp(note.config_time, clone->config_time) == 0;
    }
    const char *name = clone->earlier_name, *address;
    if (!clone->is_noted && clone->git_dir != NULL)
        name = clone_ask_git(c, clone, &address);

    clone->name = name;
    if (name != NULL)
        clone->doubt = clone_find_doubt(c, clone);

    if (name == NULL)
        p->why_local = "Git cannot read its configuration; `git status` there says why";
    else if (clone->git_dir == NULL)
        p->why_local = "no repository; run `git init` and `git config strata.project NAME` there";
    else if (name[0] == '\0')
        p->why_local = "no remote `origin`; name it with `git config strata.project NAME`";
    else if (is_excepted(clone))
        p->why_local = "an exception keeps it here; `strata track` lists them";
    else if (clone->doubt[0] != '\0')
        p->why_local = clone->doubt;
    else
        p->name = name;

    /* An exception leaves an existing link as it is. */
    bool keeps_name = st_str_of(name).n > 0 && strcmp(name, note.name) == 0;
    if (p->name == NULL && keeps_name && clone->doubt[0] == '\0')
        clone->name = NULL;
}

/* The next three return false with errno. */
static bool extend_stored_rules(struct cli *c, const struct clone *clone, bool *has_grown)
{
    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    st_project_rules_read(clone->root, &rules);
    size_t stored_size = rules.n;
    struct project project = clone->project;
    project.path = clone->top;
    if (project.why_local ==
        clone->doubt) /* the rules concern the clone, whatever its folder has */
        project.name = clone->name;

    bool is_local_clone = project.name != NULL && project.name[0] == '+';
    if (project.name != NULL && (stored_size > 0 || is_local_clone))
        (void)projects_extend_rules(c, clone->root, &project, NULL, &rules);
    *has_grown = rules.n > stored_size;
    return st_project_rules_store(clone->root, &rules, stored_size);
}

static bool inherit_exceptions(struct cli *c, const struct clone *clone)
{
    const char *folder = cli_format(c, "projects/%s", clone->slug);
    const char *memory = clone->name[0] != '\0' ? cli_format(c, ST_LINKED_MEMORY "%s", clone->name)
                                                : cli_format(c, "%s/memory", folder);
    bool is_stored = true;
    for (const struct st_clone_note *note = clone->notes; note < clone->notes + NOTE_COUNT;
         note++) {
        if (note->slug[0] != '\0')
            is_stored &= st_memory_exceptions_copy(
                clone->root, cli_format(c, "projects/%s", note->slug), folder);
        if (note->name[0] != '\0')
            is_stored &= st_memory_exceptions_copy(
                clone->root, cli_format(c, ST_LINKED_MEMORY "%s", note->name), memory);
    }
    return is_stored;
}

static bool note_doubt(const struct clone *clone)
{
    return clone->doubt[0] == '\0' || st_memory_doubt_note(clone->root, clone->slug, clone->doubt);
}

/* The folder stays with its project, but the link leaves it before this other one writes there. */
static bool request_unlinking(const struct clone *clone)
{
    return note_doubt(clone) &&
           st_memory_folder_request(clone->root, clone->slug, "", clone->notes[OF_FOLDER].name);
}

static bool write_notes(const struct clone *clone)
{
    /* A linked worktree may soon be gone, but a bare repository has no other. */
    const char *path = clone->project.path;
    const char *dir = st_exists(st_path_in(path, ".git").text) ? path : clone->top;
    struct st_clone_note note = {clone->id, clone->config_time, clone->name, clone->slug, dir};
    return note_doubt(clone) && st_clone_note_write(clone->root, &note);
}

/* The notes say that the rest is done, so they come last. */
static bool store_request(struct cli *c, const struct clone *clone)
{
    const char *name = clone->project.name != NULL ? clone->project.name : "";
    return inherit_exceptions(c, clone) &&
           st_memory_folder_request(clone->root, clone->slug, name, clone->earlier_name) &&
           write_notes(clone);
}

bool clone_request_link(struct cli *c, const struct clone *clone)
{
    if (clone->name == NULL)
        return clone->doubt[0] == '\0' || request_unlinking(clone);

    bool has_grown;
    return extend_stored_rules(c, clone, &has_grown) && store_request(c, clone);
}

int projects_note(struct cli *c, const char *root, const char *dir)
{
    struct clone clone;
    if (!clone_locate(c, root, dir, &clone) || clone_read_note(c, root, clone.slug).id[0] != '\0')
        return 0;

    clone_identify(c, &clone);
    bool is_done = clone.name == NULL || (inherit_exceptions(c, &clone) && write_notes(&clone));
    return is_done ? 0 : cli_cannot_write(c, st_git_own_file(root, "info").text);
}

/* With c->s, the program would go on to update all files, and print its notices. */
static void call_briefly(const char *root, int (*function)(strata *s))
{
    strata *s = NULL;
    strata_error error;
    strata_options options = {
        .size = sizeof options, .program = "strata hook", .wait_ms = SESSION_WAIT_MS};
    if (strata_open(root, &options, &s, &error) == STRATA_OK)
        (void)function(s);
    strata_close(s);
}

void projects_link_session(struct cli *c, const char *dir)
{
    const char *root = cli_clients_root(c);
    if (root == NULL || !st_root_has_links(root))
        return;

    /* After an upgrade, an old service may still run, so the hook may be the only new program here. */
    (void)st_home_repository_settle(root);

    struct clone clone;
    if (!clone_locate(c, root, dir, &clone))
        return;

    clone_identify(c, &clone);
    if (clone.name == NULL && clone.doubt[0] != '\0' && request_unlinking(&clone))
        call_briefly(root, st_memory_folders_link);

    const char *name = clone.project.name;
    bool is_current =
        clone.is_noted && (name == NULL || st_memory_folder_is_linked(root, clone.slug, name));
    bool has_grown;
    if (clone.name == NULL || is_current || !extend_stored_rules(c, &clone, &has_grown))
        return;

    /* If `--only` has just admitted the project, its memory has to arrive before it can be combined. */
    if (has_grown)
        call_briefly(root, st_track_look_again);
    if (store_request(c, &clone))
        call_briefly(root, st_memory_folders_link);
}
