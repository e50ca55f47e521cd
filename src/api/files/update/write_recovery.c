/* write_recovery.c - recovers from a process that died while it replaced a file. See replacing.c. */
#include "api/files/update/write_recovery.h"

#include "api/files/disk/displaced.h"
#include "api/files/disk/replacing.h"
#include "api/files/saves/file_update.h"
#include "api/files/views/views.h"

#include <inttypes.h>
#include <stdio.h>

struct journal {
    char path[ST_PATH_SIZE];
    uint64_t inode, text, made_from;
};

static bool journal_read(strata *s, struct journal *j)
{
    char line[sizeof j->path];
    struct st_pathname path = st_path_in(s->files->home, "writing");
    if (st_file_head(path.text, line, sizeof line) < 0)
        return false;
    if (sscanf(line, "%4095[^\t]\t%" SCNu64 "\t%" SCNx64 "\t%" SCNx64, j->path, &j->inode, &j->text,
               &j->made_from) == 4)
        return true;
    s->log.env->unlink(s->log.env->ctx, path.text);
    return false;
}

/* Treats a displaced, unread text as if it had just been found in the file. */
static int absorb(strata *s, const struct journal *j, const char *path, struct st_str unseen)
{
    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new();
    struct st_file_entry *e = st_files_entry(s, j->path);
    int result = st_files_read(s, path, &now, NULL);
    uint64_t sum = st_checksum(now.p, now.n);
    const char *why = "a process died while it wrote the file, and the file has changed since";
    if (result == STRATA_OK && e != NULL && (sum == j->text || sum == j->made_from))
        result = e->kind == ST_ENTRY_VIEW ? st_view_absorb(s, e, unseen, st_buf_str(&now))
                                          : st_document_absorb(s, e, unseen, st_buf_str(&now));
    else if (e != NULL && e->kind == ST_ENTRY_FILE)
        result = st_document_put_aside(s, e, unseen, why);
    else
        result = st_files_put_aside(s, path, unseen, why);
    return result;
}

/* Recovers the displaced text in `name`. If that fails, the text and the journal stay. */
static int recover_one(strata *s, const struct journal *j, const char *path, const char *name)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int result = st_displaced_read(s, j->path, name, true, NULL, &text);
    if (result == STRATA_NOT_FOUND)
        result = STRATA_OK;
    else if (result == STRATA_OK && st_checksum(text.p, text.n) != j->made_from)
        result = absorb(s, j, path, st_buf_str(&text));
    if (result != STRATA_OK)
        st_lib_hint(s, "a file whose name ends in .strata-old or .strata-new has unrecorded "
                       "changes; an operator must check it");
    return result;
}

/*
 * A remaining journal means that a process died. If .strata-new has the journal's inode, it is our
 * new text, not yet in place: delete it. Otherwise it is the displaced text, and so is .strata-old.
 * If that differs from what the new text was made from, it has an unrecorded edit.
 */
int st_files_recover(strata *s)
{
    struct journal j;
    struct st_fault fault;
    struct st_file_stamp stamp;
    char path[ST_PATH_SIZE], beside[ST_PATH_SIZE], old[ST_PATH_SIZE];
    if (!journal_read(s, &j) || st_files_path(s, j.path, path) != STRATA_OK ||
        !st_replace_beside(path, beside))
        return STRATA_OK;
    st_replaced_old_path(beside, old);
    int result = recover_one(s, &j, path, old);
    bool ours = st_file_stamp_get(beside, &stamp, &fault) == ST_OK && stamp.inode == j.inode;
    if (result == STRATA_OK && !ours)
        result = recover_one(s, &j, path, beside);
    if (result == STRATA_OK)
        st_replace_journal_end(s, beside);
    return result;
}
