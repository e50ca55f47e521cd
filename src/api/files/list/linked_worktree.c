/* linked_worktree.c - what a linked worktree is for, and what the main one tracks. See inherited_files.c. */
#include "api/files/list/linked_worktree.h"

#include "api/commits/worktree_state.h"
#include "api/internal/run_sharing.h"

bool st_files_is_linked_worktree(const strata *s)
{
    const char *name = strrchr(s->files->home, '/');
    return strcmp(name, "/strata-views") == 0;
}

struct st_pathname st_files_own_edit_mark(const strata *s)
{
    return st_path_in(s->files->home, "edited");
}

bool st_files_only_mirror(const strata *s)
{
    return st_files_is_linked_worktree(s) && !st_exists(st_files_own_edit_mark(s).text);
}

bool st_files_is_tree_of_lander(const strata *s)
{
    return st_files_is_linked_worktree(s) && strstr(s->files->root, "/strata-landing/") != NULL;
}

bool st_files_is_tree_of_task(const strata *s)
{
    return st_files_is_linked_worktree(s) && st_tree_state_exists(s->files->root);
}

void st_files_load_main_list(strata *s, const char *name, struct st_file_list *out)
{
    struct st_fault ignored; /* the main tree reports a damaged list itself */
    struct st_pathname path = st_path_in(s->log.dir, "views/%s", name);
    if (st_exists(path.text))
        (void)st_file_list_load(out, path.text, &ignored);
}

/* ST_SCOPE_NONE: the main tree does not track the file. */
static enum st_scope scope_in_main_tree(strata *s, const char *path)
{
    ST_AUTO(st_file_list_release) struct st_file_list main_list = {0};
    st_files_load_main_list(s, "tracked", &main_list);

    const struct st_file_entry *e = st_file_list_find(&main_list, s->files->root, path);
    return e != NULL ? e->scope : ST_SCOPE_NONE;
}

bool st_files_is_whole_in_main_tree(strata *s, const char *path)
{
    ST_AUTO(st_file_list_release) struct st_file_list main_list = {0};
    if (st_files_is_linked_worktree(s))
        st_files_load_main_list(s, "tracked", &main_list);

    for (size_t i = 0; i < main_list.count; i++)
        if (main_list.list[i].is_whole && st_path_is_within(path, main_list.list[i].path))
            return true;
    return false;
}

bool st_files_tracked_for_lander(strata *s, const char *path)
{
    return st_files_is_tree_of_lander(s) && scope_in_main_tree(s, path) < ST_SCOPE_DIRECTORY;
}

struct st_pathname st_files_lent_list(const strata *s)
{
    return st_path_in(s->files->home, "lent");
}

bool st_files_is_lent_to_task(strata *s, struct st_file_list *main_list, const char *path)
{
    if (main_list->texts[0] == NULL && st_files_is_tree_of_task(s)) {
        struct st_fault ignored;
        (void)st_file_list_load(main_list, st_files_lent_list(s).text, &ignored);
        st_files_load_main_list(s, "tracked", main_list);
    }

    const struct st_file_entry *e = st_file_list_find(main_list, s->files->root, path);
    return e != NULL && e->scope != ST_SCOPE_NONE;
}

/* A lent file loses its entry with a later exception, but must not leave in the task's commit either. */
static void list_excepted(strata *s, struct st_buf *paths)
{
    ST_AUTO(st_file_list_release) struct st_file_list lent = {0}, main_list = {0};
    struct st_fault ignored;
    if (st_file_list_load(&lent, st_files_lent_list(s).text, &ignored) == ST_OK)
        st_files_load_main_list(s, "tracked", &main_list);
    for (size_t i = 0; i < lent.count; i++) {
        const char *path = lent.list[i].path;
        bool has_lost_entry = lent.list[i].kind == ST_ENTRY_FILE &&
                              st_files_entry(s, path) == NULL &&
                              st_file_list_find(&main_list, s->files->root, path) == NULL;
        if (has_lost_entry && st_path_is_excepted(s, path))
            st_buf_add_item(paths, st_str_of(path));
    }
}

void st_files_list_live(strata *s, struct st_buf *paths)
{
    ST_AUTO(st_file_list_release) struct st_file_list main_list = {0};
    for (size_t i = 0; s->files != NULL && i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        if (e->kind == ST_ENTRY_FILE && st_files_is_lent_to_task(s, &main_list, e->path))
            st_buf_add_item(paths, st_str_of(e->path));
    }
    if (s->files != NULL)
        list_excepted(s, paths);
}

bool st_files_were_cleaned(const strata *s)
{
    return st_files_is_linked_worktree(s) && st_exists(st_files_lent_list(s).text) &&
           !st_exists(st_path_in(s->files->root, ST_CLEAN_SENTINEL).text);
}

bool st_files_are_tracked(const strata *s)
{
    return st_exists(st_path_in(s->log.dir, "views/tracked").text);
}

bool st_file_is_shared(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_list(s) == STRATA_OK ? st_files_entry(s, path) : NULL;
    return e != NULL && e->kind == ST_ENTRY_FILE && e->content != 0;
}
