/* followed_links.c - see followed_links.h. */
#include "api/files/list/followed_links.h"

#include "api/files/list/entry_state.h"
#include "base/git/git_layout.h"
#include "base/os/path_names.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* --- the list --------------------------------------------------------------------------------- */

/* The scopes of its map. Each value is the offset of the line's other field, plus one. */
enum { BY_NAME, BY_TARGET };

static struct st_pathname list_file(const char *root)
{
    return st_git_own_file(root, "strata-links");
}

bool st_root_has_links(const char *root)
{
    return st_exists(list_file(root).text);
}

/* Cuts the text in place. */
static bool take_link(char **text, struct st_followed_link *out)
{
    out->name = strsep(text, "\t");
    out->target = strsep(text, "\n");
    return *text != NULL;
}

void st_followed_links_each(const char *root,
                            void (*visit)(void *arg, const struct st_followed_link *link),
                            void *arg)
{
    char *text = st_file_read(list_file(root).text, ST_FILE_SIZE_MAX, NULL), *rest = text;
    for (struct st_followed_link link; take_link(&rest, &link);)
        visit(arg, &link);
    free(text);
}

void st_link_list_release(struct st_link_list *list)
{
    free(list->text);
    (void)st_map_release(&list->offsets);
    *list = (struct st_link_list){0};
}

static const struct st_link_list *current_list(strata *s)
{
    struct st_link_list *list = &s->files->links;
    if (list->is_checked)
        return list;

    struct st_pathname file = list_file(s->files->root);
    struct st_file_stamp stamp = st_file_stamp_follow(file.text);
    if (!st_file_stamp_equal(&stamp, &list->stamp))
        st_link_list_release(list);
    list->stamp = stamp;
    list->is_checked = true;
    if (stamp.inode == 0 || list->text != NULL)
        return list;

    list->text = st_file_read(file.text, ST_FILE_SIZE_MAX, NULL);
    char *rest = list->text;
    for (struct st_followed_link link; take_link(&rest, &link);) {
        *st_map_at(&list->offsets, BY_NAME, st_str_of(link.name)) =
            (size_t)(link.target - list->text) + 1;
        *st_map_at(&list->offsets, BY_TARGET, st_str_of(link.target)) =
            (size_t)(link.name - list->text) + 1;
    }
    return list;
}

static const char *look_up(strata *s, size_t scope, struct st_str key)
{
    const struct st_link_list *list = current_list(s);
    size_t offset = st_map_get(&list->offsets, scope, key);
    return offset != 0 ? list->text + offset - 1 : NULL;
}

/* --- paths ------------------------------------------------------------------------------------ */

bool st_files_have_links(strata *s)
{
    if (!st_files_find(s))
        return false;

    const struct st_preview_request *preview = s->files->preview;
    return (preview != NULL && preview->links != NULL) || current_list(s)->stamp.inode != 0;
}

bool st_path_is_linked(strata *s, const char *path)
{
    return strncmp(path, ST_LINKED, strlen(ST_LINKED)) == 0 && st_files_have_links(s);
}

struct st_str st_link_name_within(const char *path)
{
    struct st_str rest = st_str_of(path);
    bool has_start = st_take_text(&rest, ST_LINKED_MEMORY) || st_take_text(&rest, ST_LINKED);
    struct st_str last = st_take_until(&rest, '/');
    return has_start && last.n > 0 ? st_text_through(st_str_of(path), last) : ST_STR("");
}

struct st_str st_link_name_of(strata *s, const char *path)
{
    return st_path_is_linked(s, path) ? st_link_name_within(path) : ST_STR("");
}

bool st_path_is_link_name(strata *s, struct st_str path)
{
    struct st_str name = st_link_name_of(s, path.p);
    return name.n > 0 && name.n == st_text_trim(path, "/").n;
}

bool st_path_lacks_link(strata *s, const char *path)
{
    struct st_str name = st_link_name_of(s, path);
    if (!st_name_is_one_of(name, ST_LINKED_HOMES))
        return false;

    const struct st_preview_request *preview = s->files->preview;
    if (preview == NULL || preview->links == NULL)
        return look_up(s, BY_NAME, name) == NULL;

    for (size_t i = 0; i < preview->link_count; i++)
        if (st_str_equal(name, st_str_of(preview->links[i].name)))
            return false;
    return true;
}

static bool leads_to(const char *root, struct st_str name, const char *target)
{
    char found[ST_PATH_SIZE];
    return st_link_read(st_path_in(root, "%.*s", (int)name.n, name.p).text, found) &&
           strcmp(found, target) == 0;
}

const char *st_followed_target(strata *s, const char *path)
{
    struct st_str name = st_link_name_of(s, path);
    const char *target = name.n > 0 ? look_up(s, BY_NAME, name) : NULL;
    return target != NULL && leads_to(s->files->root, name, target) ? target : NULL;
}

struct st_pathname st_path_as_seen(strata *s, const char *path)
{
    struct st_pathname seen;
    const char *target = st_followed_target(s, path);
    if (target != NULL)
        snprintf(seen.text, sizeof seen.text, "%s%s", target, path + st_link_name_within(path).n);
    else
        snprintf(seen.text, sizeof seen.text, "%s", path);
    return seen;
}

struct st_pathname st_place_of(strata *s, const char *path)
{
    return st_followed_target(s, path) != NULL ? st_path_as_seen(s, path)
                                               : st_path_in(s->files->root, "%s", path);
}

struct st_pathname st_link_in_way_of(strata *s, const char *path)
{
    struct st_pathname folder;
    for (const char *end = strchr(path, '/'); end != NULL; end = strchr(end + 1, '/')) {
        snprintf(folder.text, sizeof folder.text, "%.*s", (int)(end - path), path);
        if (st_is_link(st_place_of(s, folder.text).text))
            return st_path_in(folder.text, "%s", "");
    }
    return (struct st_pathname){""};
}

const char *st_files_real_root(const strata *s)
{
    return s->files->preview != NULL ? s->files->preview->root : s->files->root;
}

/* A preview also knows the links that are only planned. */
static const char *name_of_target(strata *s, struct st_str target)
{
    const struct st_preview_request *preview = s->files->preview;
    for (size_t i = 0; preview != NULL && i < preview->link_count; i++)
        if (st_is_same_file(preview->links[i].target,
                            st_path_in("", "%.*s", (int)target.n, target.p).text))
            return preview->links[i].name;
    return look_up(s, BY_TARGET, target);
}

bool st_linked_path_of(strata *s, const char *path, struct st_pathname *out)
{
    if (!st_files_have_links(s))
        return false;

    struct st_pathname below_top = st_path_in(st_files_real_root(s), "%s", path);
    const char *real = path[0] == '/' ? path : below_top.text;
    for (size_t size = strlen(real); size > 0; size--) {
        bool ends_name = real[size] == '/' || real[size] == '\0';
        const char *name = ends_name ? name_of_target(s, (struct st_str){real, size}) : NULL;
        if (name != NULL)
            return snprintf(out->text, sizeof out->text, "%s%s", name, real + size) < ST_PATH_SIZE;
    }
    return false;
}

bool st_given_path_is_linked(strata *s, const char *given, char out[ST_PATH_SIZE])
{
    if (!st_files_have_links(s) || st_files_relative_any(s, given, out) != STRATA_OK)
        return false;

    if (strcmp(out, "projects/") == 0)
        strcpy(out, ST_LINKED_MEMORY);
    else if (st_name_is_one_of(st_str_of(out), "projects/*/"))
        (void)st_files_relative_any(s, st_path_in(s->files->root, "%smemory/", out).text, out);
    return st_path_is_linked(s, out);
}

struct st_pathname st_entry_item_folder(strata *s, const struct st_file_entry *e)
{
    struct st_pathname folder = {""};
    const char *directory = st_entry_directory(&s->files->registry, e);
    struct st_str name = st_link_name_of(s, e->path);
    if (directory != NULL && name.n > 0)
        snprintf(folder.text, sizeof folder.text, "%.*s", (int)name.n + 1, name.p);
    else if (directory != NULL)
        snprintf(folder.text, sizeof folder.text, "%s", directory);
    return folder;
}

struct path_in_targets {
    struct st_pathname path;
    const char *given; /* which a link of the user's may lead elsewhere */
    bool is_found;
};

static void note_if_in_target(void *arg, const struct st_followed_link *link)
{
    struct path_in_targets *search = arg;
    search->is_found |= st_path_covers("/", link->target, search->path.text) ||
                        st_path_covers("/", link->target, search->given);
}

bool st_path_is_only_of(const char *root, const char *dir, const char *path)
{
    char start[ST_PATH_SIZE], real[ST_PATH_SIZE];
    snprintf(start, sizeof start, "%s", path);
    while (!st_real_path(start, real))
        if (!st_path_cut_name(start))
            return false;

    const char *missing = path + strlen(start);
    struct path_in_targets search = {st_path_in(real, "%s", missing + (missing[0] == '/')), path,
                                     st_path_covers(root, root, real)};
    if (strstr(path, "/..") != NULL)
        search.given = search.path.text;
    search.is_found |= st_path_covers(root, root, search.given);
    st_followed_links_each(root, note_if_in_target, &search);
    if (!search.is_found)
        return false;

    char state[ST_PATH_SIZE], tree[ST_PATH_SIZE], home[ST_PATH_SIZE];
    struct st_fault ignored;
    bool has_workspace =
        st_find_state(dir, false, state, &ignored) == ST_OK && st_find_tree(dir, state, tree, home);
    return !has_workspace || !st_path_covers(tree, tree, real);
}

/* A real folder has an entry, so the files of an ordinary skill cost no system call. */
bool st_path_is_behind_skill_link(strata *s, const char *path)
{
    struct st_str rest = st_str_of(path);
    (void)st_take_text(&rest, "./");
    path = rest.p;
    (void)st_take_text(&rest, ST_LINKED "codex/");
    if (!st_take_text(&rest, "skills/") || !st_files_have_links(s))
        return false;

    struct st_str name = st_take_until(&rest, '/');
    char folder[ST_PATH_SIZE];
    snprintf(folder, sizeof folder, "%.*s/", (int)(name.p + name.n - path), path);
    const struct st_file_entry *e = st_files_entry(s, folder);
    if (rest.n == 0 || (e != NULL && !e->is_dropped))
        return false;

    (void)st_path_cut_name(folder);
    struct st_pathname link = st_place_of(s, folder);
    struct st_pathname skill =
        st_path_in(s->files->root, ST_LINKED "agents/skills/%.*s", (int)name.n, name.p);
    return st_is_link(link.text) && st_is_same_file(link.text, skill.text);
}

/* Each update with links leaves that base, and `uninit` removes it. */
bool st_workspace_has_lost_links(strata *s)
{
    return st_files_find(s) && !st_files_have_links(s) &&
           st_exists(st_path_in(s->files->home, ST_SKILL_LINKS_BASE "claude").text);
}

bool st_has_workspace(const char *dir)
{
    char state[ST_PATH_SIZE];
    struct st_fault ignored;
    return st_find_state(dir, false, state, &ignored) != ST_NO_WORKSPACE;
}

/* --- making and removing ---------------------------------------------------------------------- */

/* Removes the lines that have the field `key`, and appends `added`. */
static enum st_code replace_lines(const char *file, const char *key, const char *added, bool flush,
                                  struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new(), text = st_buf_new();
    enum st_code code = st_file_get(file, ST_FILE_SIZE_MAX, &before, NULL, fault);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;

    for (struct st_str rest = st_buf_str(&before), line; st_line_next(&rest, &line);)
        if (!st_text_lists(line, '\t', st_str_of(key)))
            st_buf_add_line(&text, line);
    st_buf_add_text(&text, added);
    if (text.failed)
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    return st_file_put(st_env_posix(), file, st_buf_str(&text), flush, fault);
}

static void hide_projects(const char *root, bool hides)
{
    char file[ST_PATH_SIZE];
    struct st_fault ignored;
    if (st_find_exclude(root, file) && st_file_has_line(file, ST_PROJECTS_PATTERN) != hides)
        (void)replace_lines(file, ST_PROJECTS_PATTERN, hides ? ST_PROJECTS_PATTERN "\n" : "", true,
                            &ignored);
}

static void restore_link(void *root, const struct st_followed_link *link)
{
    struct st_pathname path = st_path_in(root, "%s", link->name);
    if (!st_is_link(path.text) && st_directory_make_above(path.text, 0777))
        (void)st_link_make(path.text, link->target);
}

void st_followed_links_restore(strata *s)
{
    if (!st_files_have_links(s))
        return;

    struct st_pathname file = st_path_in(s->files->root, ST_LINKED_IGNORE_FILE);
    if (st_file_stamp_follow(file.text).size == 0 && st_directory_make_above(file.text, 0777))
        (void)st_file_write(file.text, ST_FILE_OVERWRITE, ST_STR("*\n"));
    hide_projects(s->files->root, true);
    st_followed_links_each(s->files->root, restore_link, s->files->root);
}

/* Without a target, it removes the name. */
static int set_in_list(strata *s, const char *name, const char *target)
{
    ST_AUTO(st_fd_close) int lock = -1;
    if (s->files->preview == NULL && st_files_lock_rules(s, &lock) != STRATA_OK)
        return s->error.code;

    s->files->links.is_checked = false;
    const char *other = look_up(s, BY_TARGET, st_str_of(target));
    if (other != NULL && strcmp(other, name) != 0)
        return st_lib_fail(s, ST_CONFLICT, "%s is already shared as %s", target, other);

    char line[2 * ST_PATH_SIZE] = "";
    struct st_fault fault;
    if (target != NULL)
        snprintf(line, sizeof line, "%s\t%s\n", name, target);
    enum st_code code =
        replace_lines(list_file(s->files->root).text, name, line, lock >= 0, &fault);
    st_link_list_release(&s->files->links);
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}

enum st_code st_followed_links_begin(const char *root, const struct st_followed_link *links,
                                     size_t count, struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    enum st_code code = st_file_get(list_file(root).text, ST_FILE_SIZE_MAX, &text, NULL, fault);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;

    for (const struct st_followed_link *link = links; link < links + count; link++) {
        (void)st_directory_make_above(st_path_in(link->target, ".").text, 0700);
        if (!st_is_directory(link->target) || strpbrk(link->target, "\t\n") != NULL)
            return st_fail(fault, ST_INVALID, "cannot use %s as a shared folder", link->target);
        st_buf_printf(&text, "%s\t%s\n", link->name, link->target);
    }
    if (text.failed)
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    return st_file_put(st_env_posix(), list_file(root).text, st_buf_str(&text), true, fault);
}

int st_followed_link_make(strata *s, const char *name, const char *target)
{
    char real[ST_PATH_SIZE];
    if (!st_files_find(s))
        return st_files_no_tree(s);
    if (!st_directory_make_above(st_path_in(target, ".").text, 0700) || !st_real_path(target, real))
        return st_lib_fail_system(s, -errno, "create", target);

    bool is_name = st_name_check(st_str_of(name)) == ST_OK &&
                   st_link_name_within(name).n == strlen(name) && strstr(name, "/.") == NULL;
    if (!is_name || strpbrk(real, "\t\n") != NULL || !st_is_directory(real))
        return st_lib_fail(s, ST_INVALID, "cannot share the folder %s as %s", real, name);

    int code = set_in_list(s, name, real);
    if (code != STRATA_OK)
        return code;

    /* A half-removed folder would look like deleted files, so it leaves in one step. */
    const char *root = s->files->root;
    struct st_pathname path = st_path_in(root, "%s", name);
    struct st_pathname replaced = st_path_in(root, ST_LINKED ".replaced");
    st_tree_remove(replaced.text);
    if (!leads_to(root, st_str_of(name), real))
        (void)st_file_rename(path.text, replaced.text);
    st_followed_links_restore(s);
    if (!leads_to(root, st_str_of(name), real))
        return st_lib_fail(s, ST_IO, "cannot make the symbolic link %s", path.text);
    st_tree_remove(replaced.text);
    return STRATA_OK;
}

int st_followed_link_remove(strata *s, const char *name)
{
    if (st_followed_target(s, name) != NULL)
        (void)st_file_remove(st_path_in(s->files->root, "%s", name).text);
    return set_in_list(s, name, NULL);
}

struct link_removal {
    const char *root;
    bool has_failed;
};

static void remove_link(void *arg, const struct st_followed_link *link)
{
    struct link_removal *r = arg;
    if (leads_to(r->root, st_str_of(link->name), link->target))
        r->has_failed |= !st_file_remove(st_path_in(r->root, "%s", link->name).text);
}

bool st_followed_links_remove(const char *root)
{
    struct link_removal removal = {.root = root};
    st_followed_links_each(root, remove_link, &removal);
    if (removal.has_failed)
        return false;

    (void)st_file_remove(st_path_in(root, ST_LINKED_IGNORE_FILE).text);
    st_directory_remove(st_path_in(root, ST_LINKED_MEMORY).text);
    st_directory_remove(st_path_in(root, ST_LINKED).text);
    hide_projects(root, false);
    (void)st_file_remove(st_git_own_file(root, "strata/views/" ST_SKILL_LINKS_BASE "claude").text);
    return st_file_remove(list_file(root).text);
}
