/* spare_rules.c - see spare_rules.h. */
#include "api/files/rules/spare_rules.h"

#include "base/git/git_layout.h"
#include "engine/store/log/lanes.h"

#include <stdio.h>

/* --- the files -------------------------------------------------------------------------------- */

static bool find_folder(const strata *s, struct st_pathname *out)
{
    bool is_lasting = st_files_is_main_worktree(s) && !st_log_is_ephemeral(&s->log);
    bool is_preview = s->files->preview != NULL;
    char git_dir[ST_PATH_SIZE];
    if (!(is_lasting || is_preview) || !st_git_own_dir(s->files->root, git_dir))
        return false;

    *out = st_path_in(git_dir, "info");
    return true;
}

void st_spare_rules_read(const strata *s, const char *name, struct st_buf *out)
{
    struct st_pathname folder;
    struct st_fault ignored;
    if (!find_folder(s, &folder))
        return;

    struct st_pathname path = st_path_in(folder.text, "%s", name);
    if (st_file_get(path.text, ST_FILE_SIZE_MAX, out, NULL, &ignored) != ST_OK)
        st_buf_reset(out);
}

void st_spare_rules_write(strata *s, const char *name, struct st_str text)
{
    struct st_pathname folder;
    if (s->files->preview != NULL || !find_folder(s, &folder))
        return;

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    st_spare_rules_read(s, name, &before);
    if (st_str_equal(st_buf_str(&before), text))
        return;

    struct st_fault fault;
    struct st_pathname path = st_path_in(folder.text, "%s", name);
    (void)st_directory_make(folder.text, 0777);
    if (st_file_put(s->log.env, path.text, text, true, &fault) != ST_OK && before.n > 0)
        st_lib_notice(s, "%s; the rules in that file still keep files local", fault.message);
}

/* --- exceptions ------------------------------------------------------------------------------- */

/* As with `untrack DIR/`, the files and rules that the operator has named within a folder stay. */
static bool ends_with_exception(const struct st_file_entry *e, const char *name)
{
    if (e->kind == ST_ENTRY_VIEW || !st_exception_covers(name, e->path))
        return false;

    bool is_file_of_rule = e->kind == ST_ENTRY_FILE && e->scope != ST_SCOPE_LOCAL;
    bool has_same_name = st_exception_covers(e->path, name);
    return is_file_of_rule || has_same_name || e->kind == ST_ENTRY_FOLDER;
}

bool st_exception_restore(struct st_file_list *list, const char *name)
{
    for (size_t i = 0; i < list->count; i++)
        if (st_entry_is_exception(&list->list[i]) && strcmp(list->list[i].path, name) == 0)
            return true;

    for (size_t i = 0; i < list->count; i++)
        list->list[i].is_dropped |= ends_with_exception(&list->list[i], name);

    struct st_file_entry rule = {.kind = ST_ENTRY_RULE, .scope = ST_SCOPE_NONE, .path = name};
    return st_file_list_add(list, &rule) != NULL;
}

static void list_exceptions(const struct st_file_list *list, struct st_buf *out)
{
    for (size_t i = 0; i < list->count; i++)
        if (st_entry_is_exception(&list->list[i]))
            st_buf_printf(out, "%s\n", list->list[i].path);
}

int st_spare_exceptions_restore(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf spare = st_buf_new(), listed = st_buf_new();
    struct st_file_list *list = &s->files->registry;
    st_spare_rules_read(s, ST_SPARE_EXCEPTIONS, &spare);
    list_exceptions(list, &listed);
    if (st_str_equal(st_buf_str(&spare), st_buf_str(&listed)))
        return STRATA_OK;

    size_t count = list->count;
    for (struct st_str rest = st_buf_str(&spare), line; st_line_next(&rest, &line);) {
        struct st_pathname name;
        snprintf(name.text, sizeof name.text, "%.*s", (int)line.n, line.p);
        if (st_name_check(line) == ST_OK && !st_exception_restore(list, name.text))
            return st_lib_no_memory(s);
    }

    if (list->count > count)
        s->files->changed_set = s->files->left_out_may_differ = true;
    (void)st_file_list_compact(list);
    return STRATA_OK;
}

void st_spare_exceptions_save(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf listed = st_buf_new();
    list_exceptions(&s->files->registry, &listed);
    if (!listed.failed)
        st_spare_rules_write(s, ST_SPARE_EXCEPTIONS, st_buf_str(&listed));
}
