/* erased_paths.c - see erased_paths.h. */
#include "api/files/rules/erased_paths.h"

#include "api/files/disk/writer_marks.h"
#include "api/files/rules/left_out.h"
#include "api/files/rules/new_entries.h"
#include "base/os/path_names.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct st_erased_set_name st_erased_set_name(const strata *s)
{
    struct st_erased_set_name name;
    snprintf(name.text, sizeof name.text, ST_ERASED_SET_PREFIX "%016" PRIx64,
             s->log.identity.workspace);
    return name;
}

const char *st_erased_cover(const struct st_buf *paths, struct st_str path)
{
    for (struct st_str rest = st_buf_str(paths); rest.n > 0;) {
        const char *erased = st_take_until(&rest, '\0').p;
        struct st_str below = path;
        if (st_take_text(&below, erased) && (below.n == 0 || below.p[0] == '/'))
            return erased;
    }
    return NULL;
}

int st_erased_paths_load(strata *s)
{
    strata *records = st_files_records(s);
    st_buf_release(&s->files->erased);
    s->files->erased = st_buf_new();
    if (records == NULL)
        return STRATA_OK;

    /* A read empties the handle's arena, which may lend the caller's results. So this has its own. */
    struct st_arena lent = records->arena;
    records->arena = (struct st_arena){0};
    int code = st_set_load(records, ST_REDACTIONS_ENTITY, st_erased_set_name(records).text,
                           &s->files->erased);
    st_arena_reset(&records->arena);
    records->arena = lent;
    return code;
}

static struct st_pathname untold_file(const strata *s)
{
    return st_path_in(s->files->home, "erased-untold");
}

/* Nobody reads the notices of the background process, so it leaves the path to the next command. */
static void tell(strata *s, const char *erased)
{
    if (s->is_background)
        (void)st_file_print(untold_file(s).text, ST_FILE_APPEND, "%s\n", erased);
    else
        st_lib_notice(s,
                      "%s is no longer shared, because an operator has erased its history; your "
                      "copy in %s stays, and is local now",
                      erased, s->files->root);
}

void st_erased_paths_tell(strata *s)
{
    char *paths = s->is_background ? NULL : st_file_read(untold_file(s).text, SIZE_MAX, NULL);
    bool is_ours = paths != NULL && st_file_remove(untold_file(s).text);
    for (char *rest = paths; is_ours && rest != NULL && rest[0] != '\0';)
        tell(s, strsep(&rest, "\n"));
    free(paths);
}

/* Another machine can withdraw the erasure, but only `track` here may share this worktree's copy. So the copy
 * gets an exception. A rule within an exception would win over it, so such rules go. */
static int except_copy(strata *s, const char *erased)
{
    struct st_file_stamp stamp;
    if (st_files_stamp(s, erased, &stamp) == ST_TYPE_MISSING)
        return STRATA_OK;

    struct st_file_list *r = &s->files->registry;
    bool is_excepted = false;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (e->kind != ST_ENTRY_RULE || !st_path_covers(s->files->root, erased, e->path))
            continue;
        if (e->scope == ST_SCOPE_NONE)
            is_excepted |= st_path_covers(s->files->root, e->path, erased);
        else
            e->is_dropped = true;
    }
    if (is_excepted)
        return STRATA_OK;

    struct st_file_entry exception = {
        .kind = ST_ENTRY_RULE, .scope = ST_SCOPE_NONE, .path = erased};
    return st_files_add(s, &exception) != NULL ? STRATA_OK : s->error.code;
}

int st_erased_paths_untrack(strata *s)
{
    struct st_files *f = s->files;
    int code = st_erased_paths_load(s);
    if (code != STRATA_OK)
        return code;

    for (struct st_str rest = st_buf_str(&f->erased); rest.n > 0;) {
        const char *erased = st_take_until(&rest, '\0').p;
        bool was_tracked = false;
        for (size_t i = 0; i < f->registry.count; i++) {
            struct st_file_entry *e = &f->registry.list[i];
            bool is_shared = e->kind == ST_ENTRY_FILE || e->kind == ST_ENTRY_FOLDER;
            if (!is_shared || e->is_dropped || !st_path_covers(s->files->root, erased, e->path))
                continue;
            e->is_dropped = f->left_out_may_differ = was_tracked = true;
            st_file_marks_forget(s, e->path);
        }
        if (was_tracked)
            tell(s, erased);
        if (code == STRATA_OK)
            code = except_copy(s, erased);
    }
    f->changed_set |= st_file_list_compact(&f->registry);
    return code;
}

/* The command line takes -x for an option, and @x for the text of a file. */
static const char *escape_of(const char *value)
{
    if (value[0] == '-')
        return "-- ";
    return value[0] == '@' ? "@" : "";
}

int st_erased_path_refuse(strata *s, const char *path)
{
    const char *erased = st_erased_cover(&s->files->erased, st_str_of(path));
    if (erased == NULL)
        return STRATA_OK;

    st_lib_fail(s, ST_DENIED, "%s stays local, because an operator has erased its history", path);
    return st_lib_hint_format(s,
                              "once `strata redact` names no replica, an operator can allow it "
                              "again: strata fact remove " ST_REDACTIONS_ENTITY " %s %s%s",
                              st_erased_set_name(s).text, escape_of(erased),
                              st_lib_shell_word(s, erased));
}
