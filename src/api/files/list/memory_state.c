/* memory_state.c - see memory_state.h. */
#include "api/files/list/memory_state.h"

#include "api/files/list/followed_links.h"
#include "base/git/git_layout.h"

#include <inttypes.h>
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
