/*
 * home_leaks.c - files of a client's home that are shared, although the table (client_homes.h) keeps them local.
 *
 * 0.9.0 knew fewer homes, and 0.10.0 no downloads. A client appends new conversations to old files, so the parts that the table names stop
 * syncing. An unlisted file may be the user's own, so it stays shared. `status` reports both kinds.
 */
#include "api/files/rules/home_leaks.h"

#include "api/files/clients/folder_signs.h"
#include "api/files/list/entry_state.h"
#include "api/files/rules/candidates.h"
#include "api/files/versions/presence.h"
#include "api/internal/absent_files.h"

/* The innermost tracked directory decides, because tracking a part of a home shares that part. */
static unsigned signs_of_home(strata *s, const char *path, size_t home_size)
{
    const struct st_file_list *r = &s->files->registry;
    const struct st_file_entry *rule = NULL;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool covers = e->kind == ST_ENTRY_RULE && e->scope == ST_SCOPE_DIRECTORY &&
                      st_path_is_within(path, e->path);
        if (covers && (rule == NULL || st_path_is_within(e->path, rule->path)))
            rule = e;
    }
    if (rule == NULL || strlen(st_folder_of(rule).text) > home_size)
        return 0;

    struct st_pathname home = {0};
    memcpy(home.text, path, home_size);
    unsigned signs = st_client_signs_under(s, rule, home.text);
    return (signs & ST_IS_CLIENT_HOME) != 0 ? signs : 0;
}

static bool is_named_part(enum st_home_part part)
{
    return part != ST_HOME_PART_SHARED && part != ST_HOME_PART_UNLISTED;
}

/* This needs no look at the disk, and rules out most paths. */
static bool is_named_by_any_row(struct st_str below)
{
    for (enum st_client_home home = ST_HOME_FIRST; home < ST_HOME_KINDS; home++)
        if (is_named_part(st_home_part_of(home, below)))
            return true;
    return is_named_part(st_linked_home_part_of(below)) ||
           is_named_part(st_home_part_by_signs(ST_SKILLS_SIGNS, below));
}

enum st_home_part st_named_home_part(strata *s, const char *path)
{
    for (struct st_str below = st_str_of(path); below.n > 0; (void)st_take_until(&below, '/')) {
        if (!is_named_by_any_row(below))
            continue;

        unsigned signs = signs_of_home(s, path, (size_t)(below.p - path));
        enum st_home_part part = st_home_part_by_signs(signs, below);
        if (is_named_part(part))
            return part;
    }
    return ST_HOME_PART_SHARED;
}

static bool is_taken_by_directory(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_FILE && e->scope == ST_SCOPE_DIRECTORY && !e->file.is_named;
}

bool st_entry_is_of_client(strata *s, const struct st_file_entry *e)
{
    return is_taken_by_directory(e) && is_named_part(st_named_home_part(s, e->path));
}

/* --- the report ------------------------------------------------------------------------------- */

/* Another replica may have chosen a file that is not tracked here. But hardly a session or a download. And after `untrack`, the
 * history is still to be erased. */
static bool is_leak(strata *s, const char *path, size_t home_size, unsigned signs)
{
    enum st_home_part part = st_home_part_by_signs(signs, st_str_of(path + home_size));
    bool may_be_import = (signs & ST_HAS_LINKED_HOMES) != 0 && st_name_has_extension(path, "md");
    if (part == ST_HOME_PART_SHARED || (part == ST_HOME_PART_UNLISTED && may_be_import))
        return false;

    const struct st_file_entry *e = st_files_entry(s, path);
    bool is_unwanted = part == ST_HOME_PART_SESSIONS || part == ST_HOME_PART_DOWNLOADS ||
                       st_path_is_excepted(s, path);
    bool is_unchosen =
        e != NULL && !st_entry_is_exception(e) ? is_taken_by_directory(e) : is_unwanted;
    return is_unchosen && signs_of_home(s, path, home_size) != 0;
}

/* Cuts the path after its first folder of which nothing may travel. */
static void cut_to_local_folder(char *below_home, unsigned signs)
{
    for (char *slash = strchr(below_home, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        struct st_str folder = {below_home, (size_t)(slash + 1 - below_home)};
        if (st_home_part_by_signs(signs, folder) != ST_HOME_PART_SHARED)
            slash[1] = '\0';
    }
}

static void visit_home(strata *s, const char *home, st_home_leak_visit *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    size_t home_size = strlen(home);
    unsigned signs = signs_of_home(s, home, home_size);
    if (signs == 0 || st_lib_begin(s) != STRATA_OK)
        return;

    (void)st_lib_end_with(s, st_tracked_paths_below(s, home, &paths));
    const char *last = "";
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        char *path = (char *)st_take_until(&rest, '\0').p;
        if (st_path_is_within(path, last) || !is_leak(s, path, home_size, signs))
            continue;

        cut_to_local_folder(path + home_size, signs);
        visit(arg, path);
        last = path;
    }
}

void st_home_leaks_each(strata *s, st_home_leak_visit *visit, void *arg)
{
    if (!st_files_find(s) || st_files_list(s) != STRATA_OK)
        return;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_top = e->kind == ST_ENTRY_RULE && e->scope == ST_SCOPE_DIRECTORY;
        if (is_top || (e->directory.signs & ST_CLIENT_BITS) != 0)
            visit_home(s, st_folder_of(e).text, visit, arg);
    }
}
