/*
 * emptied_folders.c - removes the folders that another replica has removed.
 *
 * A folder has no records, and a program may need an empty one, such as an inbox. So a deleted file notes how
 * many of its folders are gone too (ST_PRESENCE_FOLDERS), and only those go elsewhere.
 */
#include "api/files/recording/emptied_folders.h"

#include "api/files/recording/gate.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/presence.h"

void st_tracked_note_gone_folders(struct st_tracked *t, uint64_t noted_count)
{
    struct st_pathname folder = st_path_in(".", "%s", t->entity + strlen(ST_DOCUMENT_PREFIX));
    struct st_file_stamp stamp;
    uint64_t count = 0;
    while (st_path_cut_name(folder.text) &&
           st_files_stamp(t->s, folder.text, &stamp) != ST_TYPE_DIRECTORY)
        count++;
    if (count <= noted_count)
        return;

    ST_AUTO(st_buf_release) struct st_buf member = st_buf_new();
    st_buf_add_text(&member, ST_PRESENCE_FOLDERS);
    st_buf_add_u64(&member, count);
    struct st_op op = {
        .kind = ST_OP_ADD, .attribute = ST_STR(ST_DOCUMENT_PRESENCE), .value = st_buf_str(&member)};
    st_tracked_add(t, op, &member);
}

int st_folder_record_gone(strata *s, const char *folder)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_tracked_paths_below(s, folder, &paths));
    if (code != STRATA_OK || paths.n == 0)
        return code;

    /* A file that is still listed gets the note with its deletion. Otherwise the first one stands for all. */
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;)
        if (st_files_entry(s, st_take_until(&rest, '\0').p) != NULL)
            return STRATA_OK;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, paths.p);
    code = st_tracked_read(&t);
    if (code != STRATA_OK || !st_tracked_is_deleted(&t))
        return code;

    st_tracked_note_gone_folders(&t, t.presence.gone_folder_count);
    return st_tracked_apply(&t);
}

static int remove_empty_child(void *parent, const char *name)
{
    st_empty_folders_remove(st_path_in(parent, "%s", name).text);
    return 0;
}

void st_empty_folders_remove(const char *path)
{
    if (st_is_link(path) || !st_is_directory(path))
        return;
    (void)st_env_posix()->list(st_env_posix()->ctx, path, remove_empty_child, (void *)path);
    st_directory_remove(path);
}

void st_tracked_remove_folders(struct st_tracked *t, uint64_t since_ms)
{
    bool is_own_note = t->presence.folders_gone_on == st_log_writer(&t->s->log).replica;
    if (t->presence.gone_folder_count == 0 || is_own_note)
        return;

    /* A tracked directory is listed as a rule, not as a folder, and so it stays. */
    struct st_pathname folder = st_path_in(t->s->files->root, "%s", t->e->path);
    const char *relative = folder.text + strlen(t->s->files->root) + 1;
    for (uint64_t i = 0; i < t->presence.gone_folder_count && strchr(relative, '/') != NULL; i++) {
        (void)st_path_cut_name(folder.text);
        struct st_file_entry *listed = st_files_entry(t->s, st_path_in(relative, "%s", "").text);
        if (listed == NULL)
            continue;
        if ((uint64_t)st_file_stamp_follow(folder.text).ctime_ns / ST_NS_PER_MS > since_ms)
            return;

        st_directory_remove(folder.text);
        listed->is_dropped = !st_exists(folder.text); /* or the next scan would record it as gone */
        since_ms = UINT64_MAX;                        /* that has changed the next folder */
    }
}
