/* task_edits.c - which edits a linked worktree may record, and its note of them. See inherited_files.c. */
#include "api/files/recording/task_edits.h"

#include "api/files/disk/replacing.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/stored_text.h"
#include "api/internal/run_sharing.h"
#include "base/os/file_mode.h"
#include "engine/privacy/work_names.h"

void st_files_note_own_edit(const struct st_tracked *t)
{
    const strata *s = t->s;
    bool has_new_text = st_tracked_count_edits(t) > t->save.merge_edit_count;
    if (has_new_text && st_files_is_tree_of_task(s))
        (void)st_file_print(st_files_own_edit_mark(s).text, ST_FILE_APPEND, "%s\n",
                            st_tracked_name(t));
    else if (st_files_only_mirror(s))
        st_file_create(st_files_own_edit_mark(s).text);
}

void st_files_own_edits(strata *s, struct st_buf *lines)
{
    if (st_files_find(s))
        (void)st_files_read(s, st_files_own_edit_mark(s).text, lines, NULL);
}

bool st_file_is_code(strata *s, const char *path)
{
    if (st_path_steers_build(path))
        return true;

    const struct st_file_entry *e = st_files_entry(s, path);
    struct st_pathname file = st_path_in(s->files->root, "%s", path);
    char start[sizeof "#!"] = "";
    if (st_is_file(file.text))
        (void)st_file_head(file.text, start, sizeof start);

    bool is_program = !st_name_is_prose(path) && st_file_has_executable_bit(file.text);
    return is_program || st_stored_is_code(path, e != NULL && e->is_whole, st_str_of(start));
}

/* A save may add or remove what makes a file a script. So both the shared text and the file count. */
bool st_tracked_has_to_land(const struct st_tracked *t)
{
    const char *path = st_tracked_name(t);
    if (t->s->files == NULL || !st_files_is_tree_of_task(t->s))
        return false;
    if (st_name_is_prose(path))
        return st_path_steers_build(path);
    return t->is_executable || st_tracked_is_code(t) || st_file_is_code(t->s, path);
}
