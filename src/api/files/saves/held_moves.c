/*
 * held_moves.c - a shared file that was moved to a name which stays on this replica, for a secret or
 * by a rule that the operator may not know.
 *
 * The other replicas would lose the old name, and not get the new one. So the deletion becomes a
 * pending item, whose reason names the new file. Once that file is shared, the deletion follows.
 *
 * A client cleans up by what its own machine uses. So a file is held too if it has moved into one of the client's
 * cleanup folders (client_homes.h).
 */
#include "api/files/saves/held_moves.h"

#include "api/files/disk/replacing.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/rules/scan.h"
#include "api/files/saves/file_update.h"

#include <errno.h>
#include <stdio.h>

#define REASON         "its text is now in a file that is not shared: "
#define REASON_CLEANUP "a client's archive now has the text"

/* An ignored folder may be huge, and an ignored log too. So only this many names are looked at, and a
 * larger file is read only if it has the name or the inode of a vanished one. */
#define NAMES_MAX     10000
#define READ_SIZE_MAX ((uint64_t)1024 * 1024)

/* The scopes of `vanished`. */
enum { BY_NAME, BY_INODE, BY_REASON };

/* The lines of the files that stay here. The value of a line is the offset of its reason, plus one. */
struct local_lines {
    strata *s;
    struct st_arena texts;
    struct st_buf reasons;
    struct st_map lines, vanished;
    struct st_map archived; /* the names of the files in cleanup folders; the scope is the inode */
    const char *folder;     /* the one that is being read */
    bool is_in_archive;
    size_t name_count;
};

static void local_lines_release(struct local_lines *local)
{
    st_arena_reset(&local->texts);
    st_buf_release(&local->reasons);
    (void)st_map_release(&local->lines);
    (void)st_map_release(&local->vanished);
    (void)st_map_release(&local->archived);
}

static void add_file(struct local_lines *local, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    char full[ST_PATH_SIZE];
    if (st_files_path(local->s, path, full) != STRATA_OK ||
        st_files_read(local->s, full, &file, NULL) != STRATA_OK)
        return;

    const char *copy = st_arena_text(&local->texts, st_buf_str(&file));
    for (struct st_str rest = {copy, file.n}, line; copy != NULL && st_line_next(&rest, &line);)
        *st_map_at(&local->lines, 0, line) = local->reasons.n + 1;
    st_buf_printf(&local->reasons, REASON "%s", path);
    st_buf_add_char(&local->reasons, '\0');
}

static struct st_str inode_key(const struct st_file_stamp *stamp)
{
    return (struct st_str){(const char *)&stamp->inode, sizeof stamp->inode};
}

/* Adds a skipped file or folder. Within a folder, it reads only the files that resemble a vanished one. */
static int add_name(void *arg, const char *name)
{
    struct local_lines *local = arg;
    const char *outer = local->folder;
    struct st_pathname path;
    struct st_file_stamp stamp;
    int size =
        snprintf(path.text, sizeof path.text, "%s%s%s", outer, outer[0] != '\0' ? "/" : "", name);
    if (size >= (int)sizeof path.text || (outer[0] != '\0' && ++local->name_count > NAMES_MAX))
        return -E2BIG;

    enum st_file_type type = st_files_stamp(local->s, path.text, &stamp);
    if (type == ST_TYPE_DIRECTORY) {
        const struct st_env *env = local->s->log.env;
        local->folder = path.text;
        (void)env->list(env->ctx, st_path_in(local->s->files->root, "%s", path.text).text, add_name,
                        local);
        local->folder = outer;
    } else if (type == ST_TYPE_FILE) {
        bool resembles = st_map_get(&local->vanished, BY_NAME, st_name_of_path(name)) != 0 ||
                         st_map_get(&local->vanished, BY_INODE, inode_key(&stamp)) != 0;
        if (resembles || (outer[0] == '\0' && stamp.size <= READ_SIZE_MAX))
            add_file(local, path.text);
        if (resembles && local->is_in_archive) {
            const char *copy = st_arena_text(&local->texts, st_str_of(name));
            *st_map_at(&local->archived, (size_t)stamp.inode, st_str_of(copy)) = 1;
        }
    }
    return 0;
}

static void add_if_surprising(void *arg, const struct st_remark *skipped)
{
    struct local_lines *local = arg;
    struct st_pathname path;
    int size = (int)strlen(skipped->path) - st_path_is_directory(skipped->path);
    snprintf(path.text, sizeof path.text, "%.*s", size, skipped->path);
    local->is_in_archive =
        st_is_in_cleanup_folder(st_str_of(st_path_in(local->s->files->root, "%s", path.text).text));
    bool is_unlisted = st_files_have_links(local->s) &&
                       strstr(skipped->detail, ST_OF_THIS_MACHINE) != NULL &&
                       st_linked_home_part_of(st_str_of(skipped->path)) == ST_HOME_PART_UNLISTED;
    if (st_reason_may_surprise(skipped->detail) || is_unlisted || local->is_in_archive ||
        st_map_get(&local->vanished, BY_REASON, st_str_of(skipped->detail)) != 0)
        (void)add_name(local, path.text);
}

/* A file has moved if most of its bytes are in such lines. The longest of them tells where. */
static const char *find_move(const struct local_lines *local, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(local->s, path);
    if (st_tracked_read(&t) != STRATA_OK || st_tracked_file_now(&t, &t.file) != STRATA_OK)
        return NULL;

    size_t size = 0, moved_size = 0, longest = 0, reason = 0;
    for (struct st_str rest = st_buf_str(&t.file), line; st_line_next(&rest, &line);) {
        size_t found = st_map_get(&local->lines, 0, line);
        size += line.n;
        moved_size += found != 0 ? line.n : 0;
        if (found != 0 && line.n > longest) {
            longest = line.n;
            reason = found - 1;
        }
    }
    if (2 * moved_size <= size)
        return NULL;
    return st_arena_text(&local->s->files->registry.arena, st_str_of(local->reasons.p + reason));
}

/* An empty or rewritten file has no known lines, so its inode tells whether it was archived. */
static bool was_archived(const struct local_lines *local, const char *path)
{
    const struct st_file_entry *e = st_files_entry(local->s, path);
    return e != NULL &&
           st_map_get(&local->archived, (size_t)e->stamp.inode, st_name_of_path(path)) != 0;
}

int st_held_moves_observe(strata *s, struct st_file_facts *files, size_t count)
{
    ST_AUTO(local_lines_release)
    struct local_lines local = {s, .reasons = st_buf_new(), .folder = ""};
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (r->list[i].problem == ST_PROBLEM_SECRET)
            add_file(&local, r->list[i].path);

    for (size_t i = 0; i < count; i++) {
        const struct st_file_entry *e = st_files_entry(s, files[i].path);
        if (files[i].disk != ST_DISK_VANISHED || e == NULL)
            continue;
        *st_map_at(&local.vanished, BY_NAME, st_name_of_path(e->path)) = 1;
        *st_map_at(&local.vanished, BY_INODE, inode_key(&e->stamp)) = 1;

        /* If the old name was shared in spite of a rule, nobody expects that rule to keep the new one. */
        struct st_file_question name = {ST_TAKEN_BY_WHOLE_DIRECTORY, .path = e->path};
        if (e->is_whole)
            *st_map_at(&local.vanished, BY_REASON, st_str_of(st_file_verdict(&name).reason)) = 1;
    }

    int code = st_folders_each_skipped(s, add_if_surprising, &local);
    if (local.lines.failed || local.vanished.failed || local.archived.failed ||
        local.reasons.failed)
        return st_lib_no_memory(s);

    for (struct st_file_facts *f = files; f < files + count; f++) {
        if (f->disk == ST_DISK_VANISHED && was_archived(&local, f->path))
            f->held_move = REASON_CLEANUP;
        else if (f->disk == ST_DISK_VANISHED && local.lines.count > 0)
            f->held_move = find_move(&local, f->path);
    }
    return code;
}

int st_held_moves_finish(strata *s)
{
    struct st_file_list *r = &s->files->registry;
    int code = STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        if (e->problem != ST_PROBLEM_VANISHED || e->is_dropped ||
            !st_text_starts(st_str_of(e->reason), REASON))
            continue;

        const struct st_file_entry *moved = st_files_entry(s, e->reason + strlen(REASON));
        bool is_shared = moved != NULL && moved->content != 0 && !moved->is_dropped &&
                         !moved->file.held && !st_entry_is_unshared(moved);
        if (is_shared)
            code = st_document_delete(s, e);
    }
    return code;
}
