/* memory_state.c - see memory_state.h. */
#include "api/files/list/memory_state.h"

#include "api/files/list/followed_links.h"
#include "base/git/git_layout.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct st_pathname st_memory_state_file(const char *root, const char *kind, const char *key)
{
    return st_path_in(st_git_own_file(root, kind).text, "%s", key);
}

/* NULL: memory has run out. */
static char *load(struct st_arena *texts, const char *root, const char *kind, const char *key)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored;
    (void)st_file_get(st_memory_state_file(root, kind, key).text, ST_FILE_SIZE_MAX, &text, NULL,
                      &ignored);
    return text.failed ? NULL : (char *)st_arena_text(texts, st_str_of(st_buf_text(&text)));
}

static const char *take_line(char **rest)
{
    return *rest != NULL ? strsep(rest, "\n") : "";
}

static bool store(const char *path, const struct st_buf *text, bool flush)
{
    struct st_fault fault;
    return !text->failed && st_directory_make_above(path, 0777) &&
           st_file_put_shared(st_env_posix(), path, st_buf_str(text), flush, &fault) == ST_OK;
}

bool st_memory_request_read(struct st_arena *texts, const char *root, const char *slug,
                            struct st_memory_request *out)
{
    char *text = load(texts, root, ST_MEMORY_REQUESTS, slug), *rest = text;
    out->name = take_line(&rest);
    out->earlier_name = take_line(&rest);
    return text != NULL;
}

bool st_memory_folder_request(const char *root, const char *slug, const char *name,
                              const char *earlier_name)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "%s\n%s\n", name, earlier_name);
    return store(st_memory_state_file(root, ST_MEMORY_REQUESTS, slug).text, &text, true);
}

struct st_memory_base st_memory_base_read(struct st_arena *texts, const char *root,
                                          const char *kind, const char *key)
{
    char *rest = load(texts, root, kind, key);
    struct st_memory_base base;
    base.name = take_line(&rest);
    base.stamps = strtoull(take_line(&rest), NULL, 10);
    base.folder_ids = strtoull(take_line(&rest), NULL, 10);
    base.sums = st_str_of(rest);
    return base;
}

bool st_memory_base_write(const char *root, const char *kind, const char *key,
                          const struct st_memory_base *base)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "%s\n%" PRIu64 "\n%" PRIu64 "\n", base->name, base->stamps,
                  base->folder_ids);
    st_buf_add_str(&text, base->sums);
    return store(st_memory_state_file(root, kind, key).text, &text, true);
}

bool st_clone_note_read(struct st_arena *texts, const char *root, const char *key,
                        struct st_clone_note *out)
{
    char *text = load(texts, root, ST_MEMORY_CLONES, key), *rest = text;
    out->id = take_line(&rest);
    out->config_time = take_line(&rest);
    out->name = take_line(&rest);
    out->slug = take_line(&rest);
    out->path = take_line(&rest);
    return text != NULL;
}

bool st_clone_note_write(const char *root, const struct st_clone_note *note)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "%s\n%s\n%s\n%s\n%s\n", note->id, note->config_time, note->name,
                  note->slug, note->path);
    return store(st_memory_state_file(root, ST_MEMORY_CLONES, note->id).text, &text, false) &&
           store(st_memory_state_file(root, ST_MEMORY_CLONES, note->slug).text, &text, true);
}

bool st_memory_doubt_note(const char *root, const char *slug, const char *reason)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_pathname mark = st_memory_state_file(root, ST_MEMORY_DOUBTS, slug);
    st_buf_add_text(&text, reason);
    return st_exists(mark.text) || store(mark.text, &text, true);
}

const char *st_memory_doubt_read(struct st_arena *texts, const char *root, const char *slug)
{
    return load(texts, root, ST_MEMORY_DOUBTS, slug);
}

bool st_mirrored_path_of(strata *s, const char *real, struct st_pathname *out)
{
    struct st_str rest = st_str_of(real);
    if (!st_take_text(&rest, s->files->root) || !st_take_text(&rest, "/projects/") ||
        !st_files_have_links(s))
        return false;

    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    const char *slug = st_arena_text(&texts, st_take_until(&rest, '/'));
    bool is_memory = st_take_text(&rest, "memory") && (rest.n == 0 || rest.p[0] == '/');
    if (slug == NULL || !is_memory)
        return false;

    const char *name = st_memory_base_read(&texts, s->files->root, ST_MEMORY_MIRRORS, slug).name;
    *out = st_path_in(ST_LINKED "memory", "%s%s", name, rest.p);
    return name[0] != '\0';
}

/* --- the rules of --except and --only --------------------------------------------------------- */

struct st_pathname st_project_rules_file(const char *root)
{
    return st_git_own_file(root, ST_PROJECT_RULES);
}

void st_project_rules_read(const char *root, struct st_buf *out)
{
    struct st_fault fault;
    st_buf_reset(out);
    enum st_code code =
        st_file_get(st_project_rules_file(root).text, ST_FILE_SIZE_MAX, out, NULL, &fault);
    if (code != ST_OK && code != ST_NOT_FOUND)
        st_buf_add_text(out, "unreadable");
    if (out->n > 0)
        st_buf_add_char(out, '\n');
}

/* An editor may have left the last line without its end, so each addition begins with one. */
bool st_project_rules_store(const char *root, const struct st_buf *rules, size_t stored_size)
{
    struct st_pathname file = st_project_rules_file(root);
    if (rules->failed || rules->n == stored_size)
        return !rules->failed;
    return st_directory_make_above(file.text, 0777) &&
           st_file_print(file.text, ST_FILE_APPEND | ST_FILE_FLUSH, "\n%s", rules->p + stored_size);
}

bool st_project_rules_keep(const struct st_buf *rules, const char *path)
{
    struct st_str name = st_link_name_within(path);
    return st_take_text(&name, ST_LINKED_MEMORY) &&
           (rules->failed || st_project_verdict(st_buf_str(rules), name) != ST_PROJECT_SHARED);
}

struct st_pathname st_path_without_clone_mark(const char *path)
{
    struct st_pathname plain;
    const char *mark = strstr(path, ST_CLONE_MARK), *rest = path + st_link_name_within(path).n;
    const char *end = mark != NULL && mark < rest ? mark : rest;
    snprintf(plain.text, sizeof plain.text, "%.*s%s", (int)(end - path), path, rest);
    return plain;
}

bool st_path_is_of_local_project(strata *s, const char *path)
{
    const struct st_preview_request *preview = s->files->preview;
    if (!st_path_is_within(path, ST_LINKED_MEMORY) || !st_files_have_links(s))
        return false;
    if (preview != NULL && preview->project_rules != NULL)
        return st_project_rules_keep(preview->project_rules, st_path_without_clone_mark(path).text);

    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    st_project_rules_read(st_files_real_root(s), &rules);
    return st_project_rules_keep(&rules, path);
}
