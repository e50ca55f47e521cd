/*
 * project_doubts.c - whether a folder of memory may have notes of another project. See project_clone.h.
 *
 * Claude Code names the folder after the project's path. So my-app and my_app have the same one, and so have two
 * projects that use one path in turn. Once a clone has its note, each session of another one shows itself to the hook.
 * For the time before that, Claude Code's own files are the evidence.
 */
#include "frontends/cli/agents/project_clone.h"

#include "base/os/file_replace.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdlib.h>

/* A transcript names its directory in the line of the first prompt. Bytes. */
#define TRANSCRIPT_START_SIZE (1024 * 1024)

#define MIXED   "Claude Code mixes its memory with that of %s; rename one of them"
#define EARLIER "an earlier project at its path may have written its memory"

const char *clone_project_list(struct cli *c, const char *root)
{
    bool is_moved = st_str_of(getenv("CLAUDE_CONFIG_DIR")).n > 0;
    return cli_format(c, "%s/.claude.json", is_moved ? root : getenv("HOME"));
}

const char *clone_session_dir(struct cli *c, const char *transcript)
{
    bool is_transcript =
        strstr(strrchr(transcript, '/'), ".jsonl") != NULL && st_is_file(transcript);
    char *text = is_transcript ? st_file_read(transcript, TRANSCRIPT_START_SIZE, NULL) : NULL;
    const char *dir = NULL;
    for (struct st_str rest = st_str_of(text), line; dir == NULL && st_line_next(&rest, &line);) {
        json_auto_t *event = json_loadb(line.p, line.n, 0, NULL);
        const char *value = json_string_value(json_object_get(event, "cwd"));
        dir = value != NULL ? cli_format(c, "%s", value) : NULL;
    }
    free(text);
    return dir;
}

static bool is_other_with_same_folder(struct cli *c, const struct clone *clone, const char *dir)
{
    struct clone other;
    return clone_locate(c, clone->root, dir, &other) && strcmp(other.slug, clone->slug) == 0 &&
           !st_is_same_file(other.project.path, clone->project.path);
}

/* A project that is gone has left its memory behind. */
static bool is_rival(struct cli *c, const struct clone *clone, const char *dir)
{
    bool has_slug = dir != NULL &&
                    strcmp(st_project_slug(st_path_composed("/", dir).text).text, clone->slug) == 0;
    return has_slug && (!st_exists(dir) || is_other_with_same_folder(c, clone, dir));
}

const char *clone_find_owner(struct cli *c, const struct clone *clone)
{
    const char *owner = clone->notes[OF_FOLDER].path;
    if (!is_other_with_same_folder(c, clone, owner))
        return "";
    return cli_format(c, "Claude Code mixes the memory of %s with that of %s; rename one of them",
                      owner, clone->project.path);
}

struct evidence_search {
    struct cli *c;
    const struct clone *clone;
    struct st_file_info project; /* of its folder, which may be older than its repository */
    struct st_file_info setup;   /* of the folder that `share --clients` has made */
    const char *rival;
    bool has_earlier_session;
};

static bool is_older_than_project(const struct evidence_search *search, const char *file)
{
    return (uint64_t)st_file_mtime_ns(file) < search->project.birth_ns;
}

static int read_session(void *arg, const char *name)
{
    struct evidence_search *search = arg;
    const struct clone *clone = search->clone;
    struct st_pathname file = st_path_in(clone->root, "projects/%s/%s", clone->slug, name);
    const char *dir = clone_session_dir(search->c, file.text);
    search->has_earlier_session |= dir != NULL && is_older_than_project(search, file.text);
    search->rival = is_rival(search->c, clone, dir) ? dir : NULL;
    return search->rival != NULL;
}

static int is_older_than_setup(void *arg, const char *name)
{
    const struct evidence_search *search = arg;
    struct st_pathname note = st_path_in(search->clone->project.memory, "%s", name);
    return (uint64_t)st_file_mtime_ns(note.text) < search->setup.birth_ns;
}

static const char *find_doubt_without_note(struct evidence_search *search)
{
    const struct clone *clone = search->clone;
    json_auto_t *list = clone_load_settings(clone_project_list(search->c, clone->root));
    json_t *dirs = json_object_get(list, "projects");
    for (void *at = json_object_iter(dirs); at != NULL; at = json_object_iter_next(dirs, at))
        if (is_rival(search->c, clone, json_object_iter_key(at)))
            return cli_format(search->c, MIXED, json_object_iter_key(at));

    struct st_pathname sessions = st_path_in(clone->root, "projects/%s", clone->slug);
    if (st_env_posix()->list(NULL, sessions.text, read_session, search) > 0)
        return cli_format(search->c, MIXED, search->rival);
    if (search->has_earlier_session)
        return EARLIER;

    /* Claude Code deletes old transcripts. But a note from before the setup is not that of a project from after it. */
    (void)st_env_posix()->stat(NULL, st_path_in(clone->root, ST_LINKED).text, &search->setup);
    bool has_earlier_note =
        search->setup.birth_ns < search->project.birth_ns &&
        st_env_posix()->list(NULL, clone->project.memory, is_older_than_setup, search) > 0;
    return has_earlier_note ? EARLIER : "";
}

const char *clone_find_doubt(struct cli *c, const struct clone *clone)
{
    const struct st_clone_note *note = &clone->notes[OF_FOLDER];
    const char *stored = st_memory_doubt_read(&c->texts, clone->root, clone->slug);
    out_need_memory(stored != NULL);
    if (stored[0] != '\0' || strcmp(note->id, clone->id) == 0)
        return stored;

    /* If that memory is shared under another name, the update moves it aside. */
    const char *known_name = note->id[0] != '\0' ? note->name : clone->name;
    bool is_shared = known_name[0] != '\0' &&
                     (st_memory_folder_is_linked(clone->root, clone->slug, known_name) ||
                      st_memory_folder_is_mirror(clone->root, clone->slug, known_name));
    if (is_shared || st_tree_measure(clone->project.memory, 0).count == 0)
        return "";

    struct evidence_search search = {.c = c, .clone = clone};
    (void)st_env_posix()->stat(NULL, clone->project.path, &search.project);
    if (note->id[0] == '\0')
        return find_doubt_without_note(&search);

    const char *folder_id =
        cli_format(c, "%" PRIu64 "-%" PRIu64, search.project.inode, search.project.birth_ns);
    bool has_same_name = note->name[0] != '\0' && strcmp(note->name, clone->name) == 0;
    return has_same_name || strcmp(note->id, folder_id) == 0 ? "" : EARLIER;
}
