/* own_copies.c - see own_copies.h. */
#include "api/grants/own_copies.h"

#include "api/files/disk/replacing.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/head_files.h"
#include "api/files/list/linked_worktree.h"
#include "api/grants/needed_files.h"
#include "api/internal/file_history.h"
#include "api/internal/front_sharing.h"
#include "api/internal/run_sharing.h"
#include "base/os/path_names.h"
#include "base/os/utf8_snprintf.h"

struct own_copy_search {
    strata *s;
    struct st_file_list main_list;
    st_own_copy_visit *visit;
    void *arg;
};

static bool is_in_main_directory(const struct st_file_list *main_list, const char *root,
                                 const char *path)
{
    bool is_covered = false;
    for (const struct st_file_entry *e = main_list->list; e < main_list->list + main_list->count;
         e++) {
        if (st_entry_is_exception(e) && st_path_covers(root, e->path, path))
            return false;
        if (e->kind == ST_ENTRY_RULE && e->scope == ST_SCOPE_DIRECTORY)
            is_covered = is_covered || st_path_is_within(path, e->path);
    }
    return is_covered;
}

static bool is_own_copy(struct own_copy_search *search, const char *path)
{
    strata *s = search->s;
    if (st_files_entry(s, path) != NULL || st_file_is_code(s, path))
        return false;

    const struct st_file_entry *e = st_file_list_find(&search->main_list, s->files->root, path);
    return e != NULL || is_in_main_directory(&search->main_list, s->files->root, path);
}

static bool search_begin(struct own_copy_search *search)
{
    strata *s = search->s;
    if (!st_files_is_linked_worktree(s) || st_files_is_tree_of_lander(s))
        return false;

    st_files_load_main_list(s, "tracked", &search->main_list);
    return true;
}

/* Appends the shared text. */
static bool differs(struct own_copy_search *search, const char *path, struct st_buf *shared)
{
    strata *s = search->s;
    if (strlen(path) > ST_FILE_PATH_MAX || !is_own_copy(search, path))
        return false;

    struct st_stored_file stored;
    char entity[ST_NAME_SIZE_MAX + 1];
    st_format_whole(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", path);
    bool is_shared = st_stored_file_read(s, entity, &stored, shared) == STRATA_OK &&
                     stored.was_created && !stored.is_deleted;
    if (!is_shared)
        return false;

    ST_AUTO(st_buf_release) struct st_buf own = st_buf_new();
    int code = st_files_read(s, st_path_in(s->files->root, "%s", path).text, &own, NULL);
    return code != STRATA_OK || !st_str_equal(st_buf_str(&own), st_buf_str(shared));
}

static int visit_if_differing(void *arg, const struct st_shared_file *file)
{
    struct own_copy_search *search = arg;
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    if (!file->is_deleted && differs(search, file->path, &shared))
        search->visit(search->arg, file->path, ST_OWN_COPY_REASON);
    return 0;
}

bool st_own_copy_is_behind(strata *s, const char *path)
{
    struct own_copy_search search = {.s = s};
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    bool is_different = search_begin(&search) && differs(&search, path, &shared);
    st_file_list_release(&search.main_list);
    if (!is_different)
        return false;

    struct st_str committed;
    bool began_with_it = st_git_head_file(s, path, &committed) == STRATA_OK &&
                         st_str_equal(committed, st_buf_str(&shared));
    st_git_head_close(s);
    return !began_with_it;
}

void st_own_copies_each_differing(strata *s, st_own_copy_visit *visit, void *arg)
{
    struct own_copy_search search = {s, .visit = visit, .arg = arg};
    if (search_begin(&search))
        (void)st_shared_file_each(s, NULL, visit_if_differing, &search);
    st_file_list_release(&search.main_list);
}

/* A dot file's name is meant to stay local. */
static bool is_hidden(const char *path)
{
    return path[0] == '.' || strstr(path, "/.") != NULL;
}

void st_own_copies_each_changed(strata *s, uint64_t since_ms, struct st_str needed,
                                st_own_copy_visit *visit, void *arg)
{
    struct own_copy_search search = {.s = s};
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    if (!search_begin(&search))
        return;

    st_git_list_changed(s, &paths);
    while (needed.n > 0) {
        struct st_str path = st_take_until(&needed, '\0');
        if (!st_text_lists(st_buf_str(&paths), '\0', path))
            st_buf_add_item(&paths, path);
    }

    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        struct st_file_stamp stamp;
        bool is_written = st_files_stamp(s, path, &stamp) == ST_TYPE_FILE &&
                          st_stamp_changed_since(&stamp, since_ms);
        if (is_written && !is_hidden(path) && is_own_copy(&search, path))
            visit(arg, path, ST_OWN_COPY_REASON);
    }
    st_file_list_release(&search.main_list);
}

bool st_own_copy_is_merged(strata *s, const struct st_stuck_file *file)
{
    char path[ST_PATH_SIZE];
    st_format_whole(path, sizeof path, "%.*s", (int)file->path.n, file->path.p);
    return st_str_equal(file->reason, ST_STR(ST_OWN_COPY_REASON)) &&
           st_file_latest_edit(s, path).time_ms > file->time_ms;
}
