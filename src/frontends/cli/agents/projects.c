/*
 * projects.c - see projects.h.
 *
 * A *note* in ST_PROJECT_NOTES says which clone has a folder of memory, and under which name. So a clone takes its
 * memory to a new name, while a new clone at the same path does not inherit it. Each note is stored under the slug
 * and under the clone's ID, so that exceptions follow both the folder and a clone that has moved.
 */
#include "frontends/cli/agents/projects.h"

#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/project_memory.h"
#include "base/git/git_address.h"
#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/client_paths.h"

#include <inttypes.h>
#include <stdlib.h>

/* How long a starting session waits for a lock. After that, the next update does the work. */
#define SESSION_WAIT_MS 1000
/* A transcript names its directory in the line of the first prompt. Bytes. */
#define TRANSCRIPT_START_SIZE (1024 * 1024)

/* Its file has a line for each member. They are empty if there is none. */
struct note {
    const char *id, *config_time, *name, *slug, *path;
};

enum { OF_FOLDER, OF_CLONE, NOTE_COUNT };

struct clone {
    struct project project;
    const char *root, *slug;
    const char *top, *git_dir; /* outside a repository, the second is NULL */
    const char *id;            /* differs for a new clone at the same path */
    const char *config_time;
    struct note notes[NOTE_COUNT];
    const char *name; /* also if an exception keeps it local; "": none; NULL: change nothing */
    const char *earlier_name; /* of this clone; "": none */
    bool is_noted;            /* and its configuration has not changed since */
};

static json_t *load_json(const char *path)
{
    char *text = st_is_file(path) ? st_file_read(path, ST_FILE_SIZE_MAX, NULL) : NULL;
    struct st_str rest = st_str_of(text);
    (void)st_take_text(&rest, "\xef\xbb\xbf");
    json_t *value = json_loadb(rest.p, rest.n, JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL, NULL);
    free(text);
    return value;
}

/* --- one project ------------------------------------------------------------------------------ */

/* Claude Code gives the subfolders and linked worktrees of a repository the memory of its main worktree. */
static bool locate(struct cli *c, const char *root, const char *dir, struct clone *out)
{
    char top[ST_PATH_SIZE], own[ST_PATH_SIZE], common[ST_PATH_SIZE];
    if (st_str_of(dir).n == 0 || !st_real_path(dir, top))
        return false;

    *out = (struct clone){.root = root, .top = cli_format(c, "%s", top), .earlier_name = ""};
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

static const char *note_file(struct cli *c, const char *root, const char *slug)
{
    return cli_format(c, "%s/%s", st_git_own_file(root, ST_PROJECT_NOTES).text, slug);
}

static struct note read_note(struct cli *c, const char *root, const char *slug)
{
    char text[2 * ST_PATH_SIZE];
    (void)st_file_head(note_file(c, root, slug), text, sizeof text);
    char *rest = cli_format(c, "%s\n\n\n\n", text);
    struct note note;
    note.id = strsep(&rest, "\n");
    note.config_time = strsep(&rest, "\n");
    note.name = strsep(&rest, "\n");
    note.slug = strsep(&rest, "\n");
    note.path = strsep(&rest, "\n");
    return note;
}

/* "": it has no name. NULL: Git has failed. */
static const char *ask_git_for_name(struct cli *c, const struct clone *clone)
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
            chosen = value.p;
        bool is_url =
            st_take_text(&key, "remote.") && st_str_equal(st_take_last(&key, '.'), ST_STR("url"));
        if (is_url && value.n > 0 && json_object_getn(urls, key.p, key.n) == NULL)
            (void)json_object_setn_new(urls, key.p, key.n, json_string_nocheck(value.p));
    }
    if (chosen[0] != '\0')
        return cli_format(c, "%s", st_project_name_of_text(chosen).text);

    const char *remote =
        json_object_size(urls) == 1 ? json_object_iter_key(json_object_iter(urls)) : "origin";
    const char *url = json_string_value(json_object_get(urls, remote));
    if (url == NULL)
        return "";

    /* Git expands an abbreviation such as gh:ann/shop. But other machines would not know a local mirror. */
    char address[ST_PATH_SIZE];
    if (st_git_remote_address(&git, remote, ST_GIT_FOR_FETCH, address) != ST_OK)
        return NULL;
    if (address[0] == '/')
        st_git_url_address(&git, url, address);
    return cli_format(c, "%s", st_project_name_of_address(address).text);
}

/* Why the folder cannot be shared under any name; NULL. `owner` is the first project with this slug. */
static const char *find_obstacle(struct cli *c, const struct clone *clone, const char *owner)
{
    const struct project *p = &clone->project;
    if (strlen(clone->slug) > ST_PROJECT_SLUG_MAX)
        return "its path has more than 200 characters; move it to a shorter one";
    struct clone other;
    if (locate(c, clone->root, owner, &other) && strcmp(other.slug, clone->slug) == 0 &&
        !st_is_same_file(other.project.path, p->path))
        return cli_format(c, "Claude Code mixes its memory with that of %s; rename one of them",
                          owner);
    if (st_is_link(p->memory))
        return "its memory is a symbolic link; replace that with a real folder";
    if (st_exists(st_path_in(p->memory, ".git").text))
        return "its memory is a repository of its own";

    const char *const files[] = {cli_format(c, "%s/settings.json", clone->root),
                                 cli_format(c, "%s/.claude/settings.json", clone->top),
                                 cli_format(c, "%s/.claude/settings.local.json", clone->top)};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        json_auto_t *settings = load_json(files[i]);
        if (json_string_length(json_object_get(settings, "autoMemoryDirectory")) > 0)
            return cli_format(c, "autoMemoryDirectory in %s keeps its memory elsewhere", files[i]);
    }
    return NULL;
}

static bool is_excepted(const struct clone *clone)
{
    for (const struct note *note = clone->notes; note < clone->notes + NOTE_COUNT; note++)
        if (note->slug[0] != '\0' &&
            st_memory_folder_is_excepted(clone->root, note->slug, note->name))
            return true;
    return st_memory_folder_is_excepted(clone->root, clone->slug, clone->name);
}

/* Sets either the name or the reason. `rival` is an earlier project of the survey with this slug, or "". */
static void identify(struct cli *c, struct clone *clone, const char *rival)
{
    struct project *p = &clone->project;
    struct note note = read_note(c, clone->root, clone->slug);
    clone->notes[OF_FOLDER] = note;
    clone->notes[OF_CLONE] = read_note(c, clone->root, clone->id);
    p->why_local = find_obstacle(c, clone, st_exists(note.path) ? note.path : rival);
    if (p->why_local != NULL)
        return;

    if (strcmp(note.id, clone->id) == 0) {
        clone->earlier_name = note.name;
        clone->is_noted = strcmp(note.config_time, clone->config_time) == 0;
    }
    const char *name = clone->earlier_name;
    if (!clone->is_noted && clone->git_dir != NULL)
        name = ask_git_for_name(c, clone);

    clone->name = name;
    if (name == NULL)
        p->why_local = "Git cannot read its configuration; `git status` there says why";
    else if (clone->git_dir == NULL)
        p->why_local = "no repository; run `git init` and `git config strata.project NAME` there";
    else if (name[0] == '\0')
        p->why_local = "no remote `origin`; name it with `git config strata.project NAME`";
    else if (is_excepted(clone))
        p->why_local = "an exception keeps it here; `strata track` lists them";
    else
        p->name = name;

    /* An exception leaves an existing link as it is. */
    if (p->name == NULL && st_str_of(name).n > 0 && strcmp(name, note.name) == 0)
        clone->name = NULL;
}

/* The next three return false with errno. */
static bool inherit_exceptions(struct cli *c, const struct clone *clone)
{
    const char *folder = cli_format(c, "projects/%s", clone->slug);
    const char *memory = clone->name[0] != '\0' ? cli_format(c, ST_LINKED_MEMORY "%s", clone->name)
                                                : cli_format(c, "%s/memory", folder);
    bool is_stored = true;
    for (const struct note *note = clone->notes; note < clone->notes + NOTE_COUNT; note++) {
        if (note->slug[0] != '\0')
            is_stored &= st_memory_exceptions_copy(
                clone->root, cli_format(c, "projects/%s", note->slug), folder);
        if (note->name[0] != '\0')
            is_stored &= st_memory_exceptions_copy(
                clone->root, cli_format(c, ST_LINKED_MEMORY "%s", note->name), memory);
    }
    return is_stored;
}

static bool write_notes(struct cli *c, const struct clone *clone)
{
    /* A linked worktree may soon be gone, but a bare repository has no other. */
    const char *path = clone->project.path;
    const char *dir = st_exists(st_path_in(path, ".git").text) ? path : clone->top;
    struct st_str note = st_str_of(cli_format(c, "%s\n%s\n%s\n%s\n%s\n", clone->id,
                                              clone->config_time, clone->name, clone->slug, dir));

    struct st_fault fault;
    const char *by_id = note_file(c, clone->root, clone->id),
               *by_slug = note_file(c, clone->root, clone->slug);
    return st_directory_make_above(by_id, 0777) &&
           st_file_put_shared(st_env_posix(), by_id, note, false, &fault) == ST_OK &&
           st_file_put_shared(st_env_posix(), by_slug, note, true, &fault) == ST_OK;
}

/* The notes say that the rest is done, so they come last. */
static bool request_link(struct cli *c, const struct clone *clone)
{
    const char *name = clone->project.name != NULL ? clone->project.name : "";
    return inherit_exceptions(c, clone) &&
           st_memory_folder_request(clone->root, clone->slug, name, clone->earlier_name) &&
           write_notes(c, clone);
}

int projects_note(struct cli *c, const char *root, const char *dir)
{
    struct clone clone;
    if (!locate(c, root, dir, &clone) || st_exists(note_file(c, root, clone.slug)))
        return 0;

    identify(c, &clone, "");
    bool is_done = clone.name == NULL || (inherit_exceptions(c, &clone) && write_notes(c, &clone));
    return is_done ? 0 : cli_cannot_write(c, note_file(c, root, clone.slug));
}

void projects_link_session(struct cli *c, const char *dir)
{
    struct clone clone;
    const char *root = cli_clients_root(c);
    if (root == NULL || !st_root_has_links(root) || !locate(c, root, dir, &clone))
        return;

    identify(c, &clone, "");
    const char *name = clone.project.name;
    bool is_current =
        clone.is_noted && (name == NULL || st_memory_folder_is_linked(root, clone.slug, name));
    if (clone.name == NULL || is_current || !request_link(c, &clone))
        return;

    /* With c->s, the program would go on to update all files, and print its notices. */
    strata *s = NULL;
    strata_error error;
    strata_options options = {
        .size = sizeof options, .program = "strata hook", .wait_ms = SESSION_WAIT_MS};
    if (strata_open(root, &options, &s, &error) == STRATA_OK)
        (void)st_memory_folders_link(s);
    strata_close(s);
}

/* --- all projects ----------------------------------------------------------------------------- */

struct project_survey {
    struct cli *c;
    const char *root;
    json_t *paths; /* of the visited projects, by their slug and by themselves */
    void (*visit)(void *arg, const struct project *project); /* NULL: it requests the links */
    void *arg;
    const char *slug; /* whose transcripts are being read */
    int status;
};

static void show(struct project_survey *y, const char *slug, struct project p)
{
    p.has_memory = st_tree_measure(p.memory, 0).count > 0;
    p.is_linked = p.name != NULL && (st_memory_folder_is_linked(y->root, slug, p.name) ||
                                     st_memory_folder_is_mirror(y->root, slug, p.name));
    if (p.path == NULL && !p.is_linked) {
        p.name = NULL;
        p.why_local = "its project was not found; start Claude Code there once";
    }
    if (y->visit != NULL && (p.path != NULL || p.has_memory))
        y->visit(y->arg, &p);
}

static void survey_directory(struct project_survey *y, const char *dir)
{
    struct clone clone;
    if (!locate(y->c, y->root, dir, &clone) ||
        json_object_get(y->paths, clone.project.path) != NULL)
        return;

    const char *rival = json_string_value(json_object_get(y->paths, clone.slug));
    identify(y->c, &clone, rival != NULL ? rival : "");
    (void)json_object_set_new(y->paths, clone.slug, json_string_nocheck(clone.project.path));
    (void)json_object_set_new_nocheck(y->paths, clone.project.path, json_true());
    show(y, clone.slug, clone.project);
    if (y->visit == NULL && y->status == 0 && clone.name != NULL && !request_link(y->c, &clone))
        y->status = cli_cannot_write(y->c, strata_state_dir(y->c->s));
}

static int survey_transcript(void *arg, const char *name)
{
    struct project_survey *y = arg;
    struct st_pathname file = st_path_in(y->root, "projects/%s/%s", y->slug, name);
    bool is_transcript = strstr(name, ".jsonl") != NULL && st_is_file(file.text);
    char *text = is_transcript ? st_file_read(file.text, TRANSCRIPT_START_SIZE, NULL) : NULL;
    bool has_dir = false;
    for (struct st_str rest = st_str_of(text), line; !has_dir && st_line_next(&rest, &line);) {
        json_auto_t *event = json_loadb(line.p, line.n, 0, NULL);
        const char *dir = json_string_value(json_object_get(event, "cwd"));
        has_dir = dir != NULL;
        survey_directory(y, dir);
    }
    free(text);
    return has_dir;
}

/* Claude Code does not list the projects of headless sessions. But the hook's notes and the transcripts have them. */
static int find_project(void *arg, const char *slug)
{
    struct project_survey *y = arg;
    y->slug = slug;
    survey_directory(y, read_note(y->c, y->root, slug).path);
    if (json_object_get(y->paths, slug) == NULL)
        (void)st_env_posix()->list(NULL, st_path_in(y->root, "projects/%s", slug).text,
                                   survey_transcript, y);
    return 0;
}

static int show_if_lost(void *arg, const char *slug)
{
    struct project_survey *y = arg;
    struct note note = read_note(y->c, y->root, slug);
    const char *memory = cli_format(y->c, "%s/projects/%s/memory", y->root, slug);
    if (json_object_get(y->paths, slug) == NULL && !st_text_starts(st_str_of(slug), ST_SPARE_SLUG))
        show(y, slug, (struct project){.memory = memory, .name = note.name});
    return 0;
}

static int survey_all(struct project_survey y)
{
    bool is_moved = st_str_of(getenv("CLAUDE_CONFIG_DIR")).n > 0;
    const char *file = cli_format(y.c, "%s/.claude.json", is_moved ? y.root : getenv("HOME"));
    json_auto_t *settings = load_json(file), *paths = json_object();
    if (settings == NULL && st_exists(file) && y.visit != NULL)
        cli_warn(y.c, "%s is not readable JSON, so each project is found only at its next session",
                 file);

    const char *dir;
    json_t *ignored;
    y.paths = paths;
    json_object_foreach(json_object_get(settings, "projects"), dir, ignored)
    {
        survey_directory(&y, dir);
    }
    (void)st_env_posix()->list(NULL, st_path_in(y.root, "projects").text, find_project, &y);
    (void)st_env_posix()->list(NULL, st_path_in(y.root, "projects").text, show_if_lost, &y);
    return y.status;
}

void projects_survey(struct cli *c, const char *root,
                     void (*visit)(void *arg, const struct project *project), void *arg)
{
    (void)survey_all((struct project_survey){.c = c, .root = root, .visit = visit, .arg = arg});
}

int projects_link_all(struct cli *c, const char *root)
{
    int status = survey_all((struct project_survey){.c = c, .root = root});
    int code = st_memory_folders_link(c->s);
    if (code == STRATA_OK)
        code = st_track_look_again(c->s);
    return code == STRATA_OK ? status : cli_fail(c, code);
}
