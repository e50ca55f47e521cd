/* long_indexes.c - see long_indexes.h. */
#include "api/files/clients/long_indexes.h"

#include "api/files/disk/replacing.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "base/git/git_layout.h"
#include "engine/merge/line_merge.h"

bool st_index_text_fits(struct st_str text)
{
    text = st_text_trim(text, " \t\r\n");
    return text.n <= ST_INDEX_SIZE_MAX && st_line_count(text) <= ST_INDEX_LINES_MAX;
}

/* False: the path is that of no index. */
static bool find_mark(strata *s, const char *path, struct st_pathname *mark)
{
    struct st_str rest = st_str_of(path);
    if (!st_take_text(&rest, ST_LINKED_MEMORY))
        return false;

    struct st_str project = st_take_until(&rest, '/');
    if (!st_str_equal(rest, ST_STR("MEMORY.md")))
        return false;

    *mark = st_path_in(st_git_own_file(s->files->root, ST_MEMORY_LONG).text, "%.*s", (int)project.n,
                       project.p);
    return true;
}

void st_long_index_note(strata *s, const char *path)
{
    struct st_pathname mark;
    if (find_mark(s, path, &mark) && st_directory_make_above(mark.text, 0777))
        st_file_create(mark.text);
}

void st_long_index_forget(strata *s, const char *path)
{
    struct st_pathname mark;
    if (find_mark(s, path, &mark))
        (void)st_file_remove(mark.text);
}

uint64_t st_long_index_since_ms(strata *s, const char *path)
{
    struct st_pathname mark;
    int64_t since_ns = find_mark(s, path, &mark) ? st_file_mtime_ns(mark.text) : 0;
    if (since_ns == 0)
        return 0;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored;
    (void)st_file_get(st_place_of(s, path).text, ST_FILE_SIZE_MAX, &text, NULL, &ignored);
    if (!st_index_text_fits(st_buf_str(&text)))
        return (uint64_t)since_ns / ST_NS_PER_MS;

    (void)st_file_remove(mark.text);
    return 0;
}
