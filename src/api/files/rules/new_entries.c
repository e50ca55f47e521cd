/* new_entries.c - adds entries to the list, unless an operator has erased their path. */
#include "api/files/rules/new_entries.h"

#include "api/files/rules/erased_paths.h"
#include "base/os/path_names.h"

struct st_file_entry *st_files_add(strata *s, const struct st_file_entry *entry)
{
    if (s->files->registry.count >= ST_FILES_MAX) {
        st_lib_fail(s, ST_LIMIT, "there are %d views and tracked files here; that is the limit",
                    ST_FILES_MAX);
        return NULL;
    }
    struct st_pathname path = st_path_composed(s->files->root, entry->path);
    if (entry->kind == ST_ENTRY_FILE && st_erased_path_refuse(s, path.text) != STRATA_OK)
        return NULL;

    struct st_file_entry composed = *entry;
    composed.path = path.text;
    struct st_file_entry *e = st_file_list_add(&s->files->registry, &composed);
    if (e == NULL)
        st_lib_no_memory(s);
    s->files->changed_set = true;
    return e;
}
