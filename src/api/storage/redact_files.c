/* redact_files.c - a sweep over the work trees, and over the files that Strata keeps beside the logs. */
#include "api/coordination/kept_output.h"
#include "api/files/disk/replacing.h"
#include "api/files/recording/content.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/versions/stored_bytes.h"
#include "api/files/views/views.h"
#include "api/storage/local_state.h"
#include "api/storage/redact_internal.h"
#include "engine/sync/sync.h"

#include <errno.h>
#include <stdio.h>

/* --- walking and reading ---------------------------------------------------------------------- */

static int add_name(void *arg, const char *name)
{
    st_buf_add(arg, name, strlen(name) + 1);
    return 0;
}

/* Lists the directory first, because the action may change it. */
static int each_entry(struct st_sweep *w, const char *dir, st_sweep_action *act, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    const struct st_env *env = w->s->log.env;
    int r = env->list(env->ctx, dir, add_name, &names);
    if (r < 0 && r != -ENOENT)
        return st_lib_fail_system(w->s, r, "list", dir);
    int code = names.failed ? st_lib_no_memory(w->s) : STRATA_OK;
    for (struct st_str rest = st_buf_str(&names); code == STRATA_OK && rest.n > 0;)
        code = act(w, st_path_in(dir, "%s", st_take_until(&rest, '\0').p).text, arg);
    return code;
}

struct file_action {
    st_sweep_action *act;
    void *arg;
};

static int descend(struct st_sweep *w, const char *path, void *arg)
{
    const struct file_action *a = arg;
    if (st_is_link(path))
        return STRATA_OK;
    if (st_is_file(path))
        return a->act(w, path, a->arg);
    return st_is_directory(path) ? each_entry(w, path, descend, arg) : STRATA_OK;
}

int st_sweep_each_file(struct st_sweep *w, const char *dir, st_sweep_action *act, void *arg)
{
    return each_entry(w, dir, descend, &(struct file_action){act, arg});
}

static int read_open(struct st_sweep *w, int fd, uint64_t offset, struct st_buf *out)
{
    const struct st_env *env = w->s->log.env;
    ssize_t n = 0;
    while (st_buf_reserve(out, BUFSIZ) &&
           (n = env->pread(env->ctx, fd, out->p + out->n, out->cap - out->n, offset + out->n)) > 0)
        st_buf_advance(out, (size_t)n);
    return out->failed ? -ENOMEM : (int)n;
}

int st_sweep_read(struct st_sweep *w, const char *path, uint64_t offset, struct st_buf *out)
{
    const struct st_env *env = w->s->log.env;
    st_buf_reset(out);
    int fd = env->open(env->ctx, path, ST_OPEN_READ), r = fd;
    if (fd >= 0) {
        r = read_open(w, fd, offset, out);
        env->close(env->ctx, fd);
    }
    return r < 0 && r != -ENOENT ? st_lib_fail_system(w->s, r, "read", path) : STRATA_OK;
}

size_t st_sweep_count_shown(struct st_sweep *w, char *p, size_t n)
{
    size_t size = 0;
    size_t count = st_redact_bytes(&w->set, p, n);
    for (size_t i = 0; i < n; i++) {
        i += p[i] == '\\' && i + 1 < n;
        p[size++] = p[i];
    }
    return count + (size < n ? st_redact_bytes(&w->set, p, size) : 0);
}

static size_t count_shown(struct st_sweep *w, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    (void)st_sweep_read(w, path, 0, &text);
    return st_sweep_count_shown(w, text.p, text.n);
}

/* --- saved files ------------------------------------------------------------------------------ */

static size_t mark(struct st_sweep *w, const struct st_local_row *row, char *p, size_t n)
{
    switch (row->redaction) {
    case ST_SWEEP_RECORDS: {
        size_t count = st_sweep_lines(w, p, n);
        return count + st_sweep_torn_lines(w, p, n);
    }
    case ST_SWEEP_ENTRIES:
        return st_redact_lines(&w->set, p, n);
    case ST_SWEEP_OUTPUT:
        return st_output_redact(&w->set, p, n);
    default:
        return st_redact_bytes(&w->set, p, n);
    }
}

/* Writes only from the first marker to the last, because a running command may write the file too. */
static int write_changes(struct st_sweep *w, int fd, struct st_str old, const char *new)
{
    const struct st_env *env = w->s->log.env;
    size_t first = 0, end = old.n;
    while (first < end && old.p[first] == new[first])
        first++;
    while (end > first && old.p[end - 1] == new[end - 1])
        end--;
    int r = st_write_all(env, fd, new + first, end - first, first);
    st_point(&w->s->log, "redact.file-written");
    return r < 0 ? r : env->fdatasync(env->ctx, fd);
}

static int remove_file(struct st_sweep *w, const char *path)
{
    bool gone = !w->write || st_file_remove(path) || errno == ENOENT;
    return gone ? STRATA_OK : st_lib_fail_system(w->s, -errno, "remove", path);
}

/* The index of a ledger that was set aside, or the compressed copy of such a snapshot. */
static bool is_derived(const char *name)
{
    return strncmp(name, "index", strlen("index")) == 0 || strstr(name, ".jsonl.gz") != NULL;
}

static int sweep_in_place(struct st_sweep *w, const char *path, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf old = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf new = st_buf_new();
    const struct st_local_row *row = arg;
    const struct st_env *env = w->s->log.env;
    if (row->redaction == ST_SWEEP_RECORDS && is_derived(strrchr(path, '/') + 1))
        return remove_file(w, path);
    int fd = env->open(env->ctx, path, w->write ? ST_OPEN_WRITE : ST_OPEN_READ);
    if (fd < 0)
        return fd == -ENOENT ? STRATA_OK : st_lib_fail_system(w->s, fd, "open", path);
    int r = read_open(w, fd, 0, &old);
    st_buf_add_str(&new, st_buf_str(&old));
    w->set.failed |= new.failed;
    w->set.checksums_removed = 0;
    size_t count = mark(w, row, new.p, new.n);
    st_sweep_count(w, &w->found.files, "file", path, count);
    if (r == 0 && count + w->set.checksums_removed > 0 && w->write)
        r = write_changes(w, fd, st_buf_str(&old), new.p);
    env->close(env->ctx, fd);
    return r < 0 ? st_lib_fail_system(w->s, r, "redact", path) : STRATA_OK;
}

/* A rendering is named by its hash, so it cannot change. */
static int sweep_rendering(struct st_sweep *w, const char *path, void *arg)
{
    size_t count = count_shown(w, path);
    (void)arg;
    st_sweep_count(w, &w->found.files, "file", path, count);
    return count > 0 ? remove_file(w, path) : STRATA_OK;
}

/* The first line of <inode>.read ends with the path of the file <inode>; see api/files/update/late_writes.c. */
static int erase_displaced(struct st_sweep *w, const char *path, void *arg)
{
    char head[ST_PATH_SIZE], file[ST_PATH_SIZE];
    const char *ending = strstr(strrchr(path, '/'), ".read");
    (void)arg;
    (void)st_file_head(path, head, sizeof head);
    struct st_str rest = st_str_of(head);
    (void)st_take_until(&rest, '\t');
    if (ending == NULL || st_erased_cover(&w->erasures.paths, st_take_until(&rest, '\n')) == NULL)
        return STRATA_OK;

    snprintf(file, sizeof file, "%.*s", (int)(ending - path), path);
    int code = remove_file(w, file);
    return code == STRATA_OK ? remove_file(w, path) : code;
}

static int erase_aside(struct st_sweep *w, const char *path, void *arg)
{
    enum st_aside_owner owner = st_erasures_owner_of(w, path);
    (void)arg;
    if (owner == ST_OWNER_UNKNOWN)
        st_buf_add(&w->work_files, path, strlen(path) + 1);
    st_sweep_count(w, &w->found.files, "file", path, owner == ST_OWNER_ERASED);
    return owner == ST_OWNER_ERASED ? remove_file(w, path) : STRATA_OK;
}

int st_sweep_erased_aside(struct st_sweep *w)
{
    return st_sweep_each_file(w, st_path_in(w->s->log.dir, "views/aside").text, erase_aside, NULL);
}

static int remove_raw_part(struct st_sweep *w, const char *path, void *arg)
{
    (void)arg;
    return remove_file(w, path);
}

/* A client may print a model's words in pieces, and only the steps (actions/output/attempt_files.h) have them in
 * one. No marker can replace a value in such pieces. So the raw output goes, before the steps lose the sign. */
static int drop_raw_output(struct st_sweep *w, const char *path, void *arg)
{
    struct st_pathname raw;
    (void)snprintf(raw.text, sizeof raw.text, "%s", path);
    char *steps = strstr(raw.text + strlen(w->s->log.dir), "/steps/");
    if (steps == NULL || count_shown(w, path) == 0)
        return STRATA_OK;

    memcpy(steps, "/raw", sizeof "/raw");
    return st_sweep_each_file(w, raw.text, remove_raw_part, arg);
}

static int report_if_shown(struct st_sweep *w, const char *path, void *arg)
{
    (void)arg;
    if (count_shown(w, path) > 0)
        st_buf_add(&w->work_files, path, strlen(path) + 1);
    return STRATA_OK;
}

static int sweep_folder(struct st_sweep *w, const char *dir, struct st_local_row row)
{
    if (row.redaction == ST_DELETE_IF_FOUND)
        return st_sweep_each_file(w, dir, sweep_rendering, NULL);

    int code = STRATA_OK;
    if (w->write && row.redaction == ST_SWEEP_TRANSCRIPTS)
        code = st_sweep_each_file(w, dir, drop_raw_output, NULL);
    if (code == STRATA_OK)
        code = st_sweep_each_file(w, dir, sweep_in_place, &row);
    if (code != STRATA_OK || !w->write)
        return code;

    /* A marker cannot replace a value that Markdown has escaped. A displaced view has been read, so it can go.
     * A text that was put aside may be the only one, so a person removes the value. */
    if (row.redaction == ST_SWEEP_OR_DELETE)
        return st_sweep_each_file(w, dir, sweep_rendering, NULL);
    if (row.redaction == ST_SWEEP_OR_REPORT)
        return st_sweep_each_file(w, dir, report_if_shown, NULL);
    return STRATA_OK;
}

static int sweep_place(struct st_sweep *w, enum st_local_place place, const char *root)
{
    int code = STRATA_OK;
    for (const struct st_local_row *row = st_local_rows(place); row->names != NULL; row++) {
        if (row->redaction < ST_SWEEP_BYTES)
            continue;
        for (struct st_str rest = st_str_of(row->names); code == STRATA_OK && rest.n > 0;) {
            struct st_str name = st_take_until(&rest, ' ');
            int size_without_slash = (int)name.n - 1;
            code = sweep_folder(w, st_path_in(root, "%.*s", size_without_slash, name.p).text, *row);
        }
    }
    return code;
}

/* The end of a sync removes the records that a killed one has laid out. A running one does it itself. */
static void end_killed_syncs(struct st_log *log)
{
    uint64_t wait_ms = log->wait_ms;
    log->wait_ms = 0;
    for (int fetched = 0; fetched < 2 && st_exists(st_path_in(log->dir, "sync").text); fetched++) {
        struct st_sync sync;
        struct st_fault ignored;
        if (st_sync_begin(&sync, log, log->dir, fetched, &ignored) == ST_OK)
            st_sync_end(&sync);
    }
    log->wait_ms = wait_ms;
}

int st_sweep_saved_files(struct st_sweep *w)
{
    if (w->write)
        end_killed_syncs(&w->s->log);
    return sweep_place(w, ST_IN_STATE, w->s->log.dir);
}

/* --- work trees ------------------------------------------------------------------------------- */

/* A copy that the ordering replica did not know of has lost its parts with the erased file. */
static void store_lost_parts(strata *s, struct st_file_entry *e, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new(), own = st_buf_new();
    if (st_files_read(s, path, &t.file, NULL) != STRATA_OK ||
        !st_bytes_need_pointer(e->path, st_buf_str(&t.file)) || st_tracked_read(&t) != STRATA_OK)
        return;

    st_document_text(&t.text, &shared);
    (void)st_tracked_lines_of(&t, st_buf_str(&t.file), &own);
    t.is_screened = !own.failed && st_str_equal(st_buf_str(&own), st_buf_str(&shared));
    if (t.is_screened)
        (void)st_tracked_store_bytes(&t, st_buf_str(&t.file));
}

/* If that fails, the file keeps the value, and the report names it. */
static void sweep_entry(struct st_sweep *w, struct st_file_entry *e)
{
    char path[ST_PATH_SIZE];
    st_erasures_note_name(w, st_str_of(e->path));
    if (e->kind == ST_ENTRY_RULE || st_files_path(w->s, e->path, path) != STRATA_OK ||
        !st_is_file(path))
        return;
    if (w->write && e->is_whole && w->erasures.paths.n > 0)
        store_lost_parts(w->s, e, path);
    if (w->write && e->kind == ST_ENTRY_FILE && count_shown(w, path) > 0) {
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(w->s, e);
        (void)st_tracked_update(&t, ST_REQUEST_NONE);
    } else if (w->write && e->kind == ST_ENTRY_VIEW &&
               (!e->view.committed || count_shown(w, path) > 0)) {
        (void)st_view_update(w->s, e, ST_VIEW_DIRTY | ST_VIEW_STALE | ST_VIEW_FORCE);
    }
    (void)report_if_shown(w, path, NULL);

    char displaced[ST_PATH_SIZE]; /* the earlier text, if it could not be removed */
    if (st_replace_beside(path, displaced))
        (void)report_if_shown(w, displaced, NULL);
}

static int sweep_entries(struct st_sweep *w)
{
    strata *s = w->s;
    /* In a new epoch, a tree compares its files with the records once. That must precede the markers. */
    if (w->write)
        (void)strata_files_update(s, 0, NULL);
    int code = w->write ? st_files_begin_in_turn(s) : STRATA_OK;
    if (code != STRATA_OK)
        return code;
    for (size_t i = 0; i < s->files->registry.count; i++)
        sweep_entry(w, &s->files->registry.list[i]);
    struct st_pathname dir = st_path_in(s->files->home, "displaced");
    code = st_sweep_each_file(w, dir.text, erase_displaced, NULL);
    if (code == STRATA_OK)
        code = sweep_place(w, ST_IN_VIEWS, s->files->home);
    if (w->write)
        code = st_files_end(s, code);
    st_sweep_staged(w); /* last, because st_files_end() stages new files */
    return code;
}

/* A sweep may be a part of receiving. */
static int receive_nothing(strata *s, bool *took)
{
    (void)s;
    *took = false;
    return STRATA_OK;
}

/* Lends the handle to the work tree around `dir`. `seen` has the trees that are done. */
static int sweep_tree(struct st_sweep *w, const char *dir, struct st_buf *seen)
{
    strata *s = w->s;
    char real[ST_PATH_SIZE], *own_dir = s->dir;
    struct st_files *own_files = s->files;
    int (*take_fetched)(strata *, bool *) = s->take_fetched, code = STRATA_OK;
    if (dir == NULL || !st_real_path(dir, real))
        return STRATA_OK;
    s->dir = real;
    s->files = NULL;
    s->take_fetched = receive_nothing;
    if (st_files_find(s) && (code = st_files_list(s)) == STRATA_OK && s->files->loaded) {
        size_t size = strlen(s->files->home) + 1;
        if (seen->n == 0 || memmem(seen->p, seen->n, s->files->home, size) == NULL)
            code = sweep_entries(w);
        st_buf_add(seen, s->files->home, size);
    }
    st_files_close(s);
    s->dir = own_dir;
    s->files = own_files;
    s->take_fetched = take_fetched;
    if (code == STRATA_OK || code == STRATA_TIMEOUT)
        return code;
    /* One broken tree must not keep the value everywhere else. */
    st_buf_add(&w->work_files, real, strlen(real) + 1);
    return STRATA_OK;
}

/* Git's file `gitdir` has the path of the tree's `.git`. */
static int sweep_linked_tree(struct st_sweep *w, const char *git_dir, void *seen)
{
    char path[ST_PATH_SIZE];
    (void)st_file_head(st_path_in(git_dir, "gitdir").text, path, sizeof path);
    char *slash = strrchr(path, '/');
    if (slash == NULL)
        return STRATA_OK;
    *slash = '\0';
    return sweep_tree(w, path[0] == '/' ? path : st_path_in(git_dir, "%s", path).text, seen);
}

int st_sweep_work_trees(struct st_sweep *w)
{
    ST_AUTO(st_buf_release) struct st_buf seen = st_buf_new();
    const char *state = w->s->log.dir;
    int code = sweep_tree(w, w->s->dir, &seen);
    if (!st_exists(st_path_in(state, "../HEAD").text))
        return code;
    if (code == STRATA_OK &&
        st_is_same_file(st_path_in(state, "..").text, st_path_in(state, "../../.git").text))
        code = sweep_tree(w, st_path_in(state, "../..").text, &seen);
    if (code == STRATA_OK)
        code = each_entry(w, st_path_in(state, "../worktrees").text, sweep_linked_tree, &seen);
    return code;
}
