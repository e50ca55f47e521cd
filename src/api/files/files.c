/*
 * files.c - finds and locks the views and tracked files of a work tree.
 */
#include "api/files/tracked/tracked.h"

#include "api/files/tracked/erased_paths.h"
#include "api/files/tracked/spare_rules.h"
#include "api/internal/run_sharing.h"
#include "base/os/path_names.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

/* --- finding ---------------------------------------------------------------------------------- */

bool st_files_find(strata *s)
{
    if (s->files != NULL)
        return true;
    struct st_files *f = s->dir != NULL ? calloc(1, sizeof *f) : NULL;
    bool fits = f != NULL && st_find_tree(s->dir, s->log.dir, f->root, f->home) &&
                snprintf(f->lists[0], ST_PATH_SIZE, "%s/files", f->home) < ST_PATH_SIZE &&
                snprintf(f->lists[1], ST_PATH_SIZE, "%s/tracked", f->home) < ST_PATH_SIZE &&
                snprintf(f->kept, ST_PATH_SIZE, "%s/views/kept", s->log.dir) < ST_PATH_SIZE;
    if (!fits) {
        free(f);
        return false;
    }
    const char *name = strrchr(f->root, '/') + 1;
    if (st_agent_check(st_str_of(name)) == ST_OK)
        strcpy(f->agent, name);
    f->lock_fd = f->root_fd = -1;
    f->skipped_names = st_buf_new();
    s->files = f;
    return true;
}

static int st_files_no_tree(strata *s)
{
    st_lib_fail(s, ST_NOT_FOUND, "views and tracked files need a worktree, and there is none here");
    return st_lib_hint(s, "run it in a worktree, or name one with --dir");
}

void st_files_close(strata *s)
{
    if (s->files == NULL)
        return;
    st_file_list_release(&s->files->registry);
    st_buf_release(&s->files->skipped_names);
    st_buf_release(&s->files->erased);
    (void)st_map_release(&s->files->known_secrets);
    st_file_watch_close(&s->files->watch.events);
    for (size_t i = 0; i < ST_SEALED_FILES_MAX; i++)
        if (s->files->watch.sealed[i] > 0)
            st_fd_close(&s->files->watch.sealed[i]);
    st_fd_close(&s->files->lock_fd);
    st_fd_close(&s->files->root_fd);
    free(s->files);
    s->files = NULL;
}

/* The stamps of both lists; 0 for a missing one. ST_NOT_FOUND: both are missing. */
static enum st_code stamp_lists(const struct st_files *f, struct st_file_stamp stamps[2],
                                struct st_fault *fault)
{
    bool found = false;
    memset(stamps, 0, 2 * sizeof *stamps);
    for (int i = 0; i < 2; i++) {
        enum st_code code = st_file_stamp_get(f->lists[i], &stamps[i], fault);
        if (code != ST_OK && code != ST_NOT_FOUND)
            return code;
        found = found || code == ST_OK;
    }
    return found ? ST_OK : ST_NOT_FOUND;
}

int st_files_list(strata *s)
{
    if (!st_files_find(s))
        return st_files_no_tree(s);
    struct st_files *f = s->files;
    struct st_file_stamp stamps[2];
    struct st_fault fault;
    enum st_code code = stamp_lists(f, stamps, &fault);
    if (code == ST_OK && f->loaded && st_file_stamp_equal(&stamps[0], &f->stamps[0]) &&
        st_file_stamp_equal(&stamps[1], &f->stamps[1]))
        return STRATA_OK;
    f->loaded = false;
    st_file_list_release(&f->registry);
    for (int i = 0; code == ST_OK && i < 2; i++)
        if (stamps[i].inode != 0)
            code = st_file_list_load(&f->registry, f->lists[i], &fault);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? STRATA_OK : st_lib_fault(s, &fault);
    memcpy(f->stamps, stamps, sizeof stamps);
    f->loaded = true;
    return STRATA_OK;
}

/* Most work trees track no file, and need no second list. */
bool st_files_has_tracked(const struct st_files *f)
{
    for (size_t i = 0; i < f->registry.count; i++)
        if (f->registry.list[i].kind != ST_ENTRY_VIEW)
            return true;
    return f->stamps[1].inode != 0;
}

bool st_files_is_main_worktree(const strata *s)
{
    return strcmp(s->files->home, st_path_in(s->log.dir, "views").text) == 0;
}

void st_files_changed(strata *s, const struct st_file_entry *e)
{
    if (e->kind == ST_ENTRY_VIEW)
        s->files->changed = true;
    else
        s->files->changed_tracked = true;
}

static int list_save(strata *s)
{
    struct st_files *f = s->files;
    struct st_fault fault;
    enum st_code code = ST_OK;
    f->changed_set |= st_file_list_compact(&f->registry);
    if (!f->changed && !f->changed_tracked && !f->changed_set)
        return STRATA_OK;

    if (f->changed_set)
        st_spare_exceptions_save(s);

    /* The state says that the tracked files are up to date, so it is saved after them. Format 1 has
     * it in both lists. */
    bool saves_tracked =
        f->changed_tracked || f->changed_set || !st_file_list_has_new_rules(&f->registry);
    bool has_two_lists = f->stamps[1].inode != 0;
    if (saves_tracked && has_two_lists)
        code =
            st_file_list_save(&f->registry, s->log.env, f->lists[1], false, f->changed_set, &fault);
    if (code == ST_OK)
        code =
            st_file_list_save(&f->registry, s->log.env, f->lists[0], true, f->changed_set, &fault);
    /* Entries of 0.1.0 must leave the first list before the second has them. */
    if (code == ST_OK && !has_two_lists && st_files_has_tracked(f))
        code =
            st_file_list_save(&f->registry, s->log.env, f->lists[1], false, f->changed_set, &fault);
    if (code == ST_OK && f->changed_set) {
        s->log.env->sync_directory(s->log.env->ctx, f->home);
        st_git_ignore_live_files(s);
    }
    f->loaded = code == ST_OK && stamp_lists(f, f->stamps, &fault) == ST_OK;
    f->changed = f->changed_tracked = f->changed_set = false;
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}

int st_files_path(strata *s, const char *relative, char out[ST_PATH_SIZE])
{
    struct st_files *f = s->files;
    char parent[ST_PATH_SIZE], real[PATH_MAX];
    if (snprintf(out, ST_PATH_SIZE, "%s/%s", f->root, relative) >= ST_PATH_SIZE)
        return st_lib_fail(s, ST_LIMIT, "the path of %s is too long", relative);
    snprintf(parent, sizeof parent, "%s", out);
    *strrchr(parent, '/') = '\0';
    if (st_real_path(parent, real) && !st_path_same(f->root, real, parent))
        return st_lib_fail(s, ST_INVALID,
                           "a symbolic link leads from %s to %s; the file was not touched", parent,
                           real);
    return STRATA_OK;
}

enum st_file_type st_files_stamp(strata *s, const char *relative, struct st_file_stamp *out)
{
    if (s->files->root_fd < 0)
        s->files->root_fd = st_directory_open(s->files->root);
    return st_file_stamp_at(s->files->root_fd, relative, out);
}

int st_files_make_parents(strata *s, const char *relative)
{
    for (const char *end = strchr(relative, '/'); end != NULL; end = strchr(end + 1, '/')) {
        int size = (int)(end - relative);
        struct st_pathname parent = st_path_in(s->files->root, "%.*s", size, relative);
        struct st_file_stamp stamp;
        enum st_file_type type = st_files_stamp(s, parent.text, &stamp);
        if (type == ST_TYPE_MISSING && !st_directory_make(parent.text, 0777))
            return st_lib_fail_system(s, -errno, "create", parent.text);
        if (type != ST_TYPE_MISSING && type != ST_TYPE_DIRECTORY)
            return st_lib_fail(s, ST_INVALID, "%.*s is %s here, so the file was not written", size,
                               relative,
                               type == ST_TYPE_LINK ? "a symbolic link" : "not a directory");
    }
    return STRATA_OK;
}

static bool is_private(const char *root, const char *path)
{
    char first[ST_PATH_SIZE];
    snprintf(first, sizeof first, "%.*s", (int)strcspn(path, "/"), path);
    return st_path_same(root, first, ".git") || st_path_same(root, first, ".strata");
}

static int below_root(strata *s, const char *given, const char *real, char out[ST_PATH_SIZE])
{
    struct st_files *f = s->files;
    size_t root = strlen(f->root);
    if (strncmp(real, f->root, root) != 0 || real[root] != '/')
        return st_lib_fail(s, ST_DENIED, "'%.200s' is outside the worktree %s", given, f->root);
    const char *path = real + root + 1;
    if (is_private(f->root, path))
        return st_lib_fail(
            s, ST_DENIED,
            "'%.200s' belongs to Git or Strata, so it cannot be tracked or hold a view", given);
    if (strlen(path) > ST_FILE_PATH_MAX)
        return st_lib_fail(s, ST_LIMIT, "the path '%.80s' is over %d bytes", path,
                           ST_FILE_PATH_MAX);
    if (st_name_check(st_str_of(path)) != ST_OK)
        return st_lib_fail(s, ST_INVALID,
                           "the path '%.200s' has control characters, invalid UTF-8, or a space at "
                           "an end",
                           path);
    const struct st_file_entry *known = st_files_entry(s, path); /* perhaps in another spelling */
    snprintf(out, ST_PATH_SIZE, "%s", known != NULL ? known->path : path);
    return STRATA_OK;
}

int st_files_relative(strata *s, const char *given, char out[ST_PATH_SIZE])
{
    char full[ST_PATH_SIZE], real[PATH_MAX];
    int n = given[0] == '/' ? snprintf(full, sizeof full, "%s", given)
                            : snprintf(full, sizeof full, "%s/%s", s->dir, given);
    if (n >= (int)sizeof full)
        return st_lib_fail(s, ST_LIMIT, "the path '%.80s' is too long", given);
    char *slash = strrchr(full, '/');
    char name[NAME_MAX + 1];
    snprintf(name, sizeof name, "%s", slash + 1);
    if (st_is_link(full) && !st_real_path(full, real))
        return st_lib_fail(s, ST_INVALID, "'%.200s' is a symbolic link that leads nowhere", given);
    if (!st_real_path(full, real)) {
        /* The file may be missing, but its directory must exist. */
        *slash = '\0';
        if (!st_real_path(slash == full ? "/" : full, real)) {
            st_lib_fail(s, ST_INVALID, "cannot find the directory of '%.200s'", given);
            return st_lib_hint(s,
                               "create the directory with `mkdir -p`, then run the command again");
        }
        size_t used = strlen(real);
        if (used + strlen(name) + 2 > sizeof real || name[0] == '\0')
            return st_lib_fail(s, ST_INVALID, "'%.200s' is not a file name", given);
        snprintf(real + used, sizeof real - used, "/%s", name);
    } else if (st_is_irregular(real)) {
        return st_lib_fail(s, ST_INVALID, "'%.200s' is not a regular file", given);
    }
    return below_root(s, given, real, out);
}

int st_files_relative_any(strata *s, const char *given, char out[ST_PATH_SIZE])
{
    struct st_pathname full =
        given[0] == '/' ? st_path_in("", "%s", given + 1) : st_path_in(s->dir, "%s", given);
    size_t size = strlen(full.text);
    bool is_directory = given[0] != '\0' && full.text[size - 1] == '/';

    /* Resolves the longest part that exists. */
    char real[PATH_MAX];
    struct st_pathname start = full;
    size_t missing_count = 0;
    for (; !st_real_path(start.text, real); missing_count++) {
        char *slash = strrchr(start.text, '/');
        if (slash == NULL)
            return st_files_relative(s, given, out);
        *slash = '\0';
    }
    const char *rest = full.text + strlen(start.text);
    bool is_plain =
        strstr(rest, "/.") == NULL && strstr(rest, "//") == NULL && st_is_directory(real);
    if (!is_plain || (!is_directory && missing_count <= 1))
        return st_files_relative(s, given, out);

    if (rest[0] == '\0' && strcmp(real, s->files->root) == 0) {
        strcpy(out, "./");
        return STRATA_OK;
    }
    return below_root(s, given, st_path_in(real, "%s", rest + (rest[0] == '/')).text, out);
}

struct st_file_entry *st_files_entry(strata *s, const char *path)
{
    return st_file_list_find(&s->files->registry, s->files->root, path);
}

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

/* --- the lock --------------------------------------------------------------------------------- */

int st_files_lock(strata *s, const char *path, int *fd, uint64_t wait_ms)
{
    const struct st_env *env = s->log.env;
    int opened = *fd >= 0 ? *fd : env->open(env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (opened < 0)
        return st_lib_fail_system(s, opened, "open", path);
    *fd = opened;
    uint64_t until = env->boot_ns(env->ctx) + wait_ms * ST_NS_PER_MS;
    int r;
    while ((r = env->lock_try(env->ctx, *fd)) == -EWOULDBLOCK && env->boot_ns(env->ctx) < until)
        env->sleep_ns(env->ctx, ST_NS_PER_MS);
    if (r == -EWOULDBLOCK) {
        st_lib_fail(s, ST_TIMEOUT, "another process is updating the files of %s", s->files->root);
        return st_lib_hint(s,
                           "try again; if it keeps failing, check whether that process is stopped");
    }
    return r < 0 ? st_lib_fail_system(s, r, "lock", path) : STRATA_OK;
}

/* STRATA_TIMEOUT: another process holds the lock. */
static int files_lock(strata *s, uint64_t wait_ms)
{
    /* The lock would let its own holder in again, whose end would then move the entries that are in use. */
    struct st_files *f = s->files;
    if (f->is_locked)
        return st_lib_fail(s, ST_TIMEOUT, "this process is already updating the files of %s",
                           f->root);

    int code = st_files_lock(s, st_path_in(f->home, "lock").text, &f->lock_fd, wait_ms);
    f->is_locked = code == STRATA_OK;
    return code;
}

static void files_unlock(strata *s)
{
    s->files->is_locked = false;
    st_fd_touch(s->files->lock_fd); /* for st_files_begin_in_turn() */
    s->log.env->unlock(s->log.env->ctx, s->files->lock_fd);
}

/* After a restore or a repair of our log (engine/store/log/fork_repair.h), a base may name other records
 * than before. Forgets such bases. */
static void forget_moved_bases(strata *s)
{
    struct st_file_list *r = &s->files->registry;
    struct st_tail tail; /* so that the handle sees an epoch that another process began */
    if (!s->files->loaded || st_log_tail(&s->log, &tail) != ST_OK ||
        r->epoch == st_log_writer(&s->log).epoch)
        return;
    for (size_t i = 0; i < r->count; i++) {
        struct st_shown base;
        struct st_file_entry *e = &r->list[i];
        if (e->kind == ST_ENTRY_FILE && st_shown_parse(e->base, &base) &&
            (!st_fork_keeps(&s->log, base.at) || st_document_base_moved(s, e))) {
            e->base = e->arrivals = "";
            e->arrival = (struct st_last_arrival){0};
            e->adopted_edits = 0;
            st_files_changed(s, e);
        }
    }
}

static struct st_pathname busy_mark(const strata *s)
{
    return st_path_in(s->files->home, "busy");
}

/* The mark has its time as text, because the clock of the file system may differ from that of records. */
void st_files_busy(strata *s)
{
    if (s->files->is_busy)
        return;

    char now_ms[24];
    struct st_fault fault;
    snprintf(now_ms, sizeof now_ms, "%" PRIu64, s->log.env->wall_ms(s->log.env->ctx));
    if (st_file_put(s->log.env, busy_mark(s).text, st_str_of(now_ms), false, &fault) != ST_OK)
        st_file_create(busy_mark(s).text);
    s->files->is_busy = true;
}

static uint64_t busy_since_ms(const strata *s)
{
    char *text = st_file_read(busy_mark(s).text, 24, NULL);
    uint64_t since_ms = text != NULL ? strtoull(text, NULL, 10) : 0;
    free(text);
    return since_ms != 0 ? since_ms : (uint64_t)st_file_mtime_ns(busy_mark(s).text) / ST_NS_PER_MS;
}

/* The first steps under the lock. */
static int load_and_recover(strata *s)
{
    int code = st_files_list(s);
    if (code == STRATA_OK)
        code = st_spare_exceptions_restore(s);
    if (code != STRATA_OK)
        return code;
    s->files->is_busy = s->files->was_interrupted = st_exists(busy_mark(s).text);
    st_removals_watch(s, s->files->was_interrupted ? busy_since_ms(s) : 0);
    (void)st_erased_paths_untrack(s); /* without the index, no file is recorded or written either */
    forget_moved_bases(s);
    return st_files_recover(s);
}

static int begin(strata *s, bool in_turn)
{
    const struct st_env *env = s->log.env;
    int64_t released_ns;
    int code;
    if (s->log.read_only)
        return st_lib_fail(s, ST_READ_ONLY, "the state directory %s is read-only here", s->log.dir);
    if (!st_files_find(s))
        return st_files_no_tree(s);
    env->mkdir(env->ctx, st_path_in(s->log.dir, "views").text);
    env->mkdir(env->ctx, s->files->home);
    struct st_pathname path = st_path_in(s->files->home, "lock");
    do {
        released_ns = st_file_mtime_ns(path.text);
        code = files_lock(s, s->log.wait_ms);
    } while (in_turn && code == ST_TIMEOUT && st_file_mtime_ns(path.text) != released_ns);
    if (code != STRATA_OK)
        return code;
    code = load_and_recover(s);
    if (code != STRATA_OK)
        files_unlock(s);
    s->files->recorded = false;
    return code;
}

int st_files_begin(strata *s)
{
    return begin(s, false);
}

int st_files_begin_in_turn(strata *s)
{
    return begin(s, true);
}

int st_files_begin_update(strata *s)
{
    int code = files_lock(s, ST_FILES_WAIT_MS);
    if (code != STRATA_OK)
        return code;

    code = load_and_recover(s);
    return code == STRATA_OK ? code : st_files_end(s, code);
}

bool st_files_is_temporary(int code)
{
    return code == ST_NO_SPACE || code == ST_TIMEOUT || code == ST_UNAVAILABLE ||
           code == ST_READ_ONLY || code == ST_IO || code == ST_NO_MEMORY;
}

/* A read empties the handle's arena, which may lend the caller's results by now. So this has its own. */
static bool review_update(strata *s)
{
    struct st_arena lent = s->arena;
    s->arena = (struct st_arena){0};
    bool is_done = st_removals_review(s);
    st_left_out_publish(s);
    st_arena_reset(&s->arena);
    s->arena = lent;
    return is_done;
}

int st_files_end(strata *s, int code)
{
    struct st_files *f = s->files;
    int pushed = f->drafts.lines.n > 0 ? st_files_push_drafts(s, f->drafts.count) : STRATA_OK;
    if (pushed != STRATA_OK)
        code = pushed;

    if (!review_update(s))
        f->was_interrupted = true;
    st_drafts_release(&f->drafts);
    st_git_head_close(s);
    st_git_stage_new_files(s);
    int saved = st_files_flush(s);
    f->unflushed.counter = 0;
    if (saved == STRATA_OK)
        saved = list_save(s);
    else
        f->loaded = false;
    if (saved == STRATA_OK && f->is_busy && !f->was_interrupted)
        (void)st_file_remove(busy_mark(s).text);
    f->is_busy = f->has_asked_remotes = f->is_adopting = f->has_recorded_secrets = false;
    (void)st_map_release(&f->known_secrets);
    f->known_secrets = (struct st_map){0};
    files_unlock(s);
    bool recorded = s->files->recorded;
    s->files->recorded = false;
    if (code == STRATA_OK)
        code = saved;
    if (!recorded)
        return code;
    return st_lib_after_write(
        s, code, "an edit is recorded",
        "the next command that can write updates the file; read it before you retry this");
}
