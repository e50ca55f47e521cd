/*
 * files.c - finds, locks and updates the views and tracked files of a work tree.
 */
#include "lib/files/tracked.h"

#include "lib/files/inherited_files.h"
#include "lib/ledger/claims.h"
#include "lib/tasks/task_duplicates.h"
#include "store/system/path_names.h"

#include <errno.h>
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
    f->lock_fd = -1;
    s->files = f;
    return true;
}

static int st_files_no_tree(strata *s)
{
    st_lib_fail(s, ST_NOT_FOUND, "there is no work tree here: views and tracked files need one");
    return st_lib_hint(s, "run it in a work tree, or name one with --dir");
}

void st_files_close(strata *s)
{
    if (s->files == NULL)
        return;
    st_file_list_release(&s->files->registry);
    st_file_watch_close(&s->files->watch.events);
    st_fd_close(&s->files->lock_fd);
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
static bool has_tracked(const struct st_files *f)
{
    for (size_t i = 0; i < f->registry.count; i++)
        if (f->registry.list[i].kind != ST_ENTRY_VIEW)
            return true;
    return f->stamps[1].inode != 0;
}

static int list_save(strata *s)
{
    struct st_files *f = s->files;
    struct st_fault fault;
    enum st_code code = ST_OK;
    if (!f->changed && !f->changed_set)
        return STRATA_OK;
    for (int i = 0; code == ST_OK && i <= has_tracked(f); i++)
        code = st_file_list_save(&f->registry, s->log.env, f->lists[i], i == 0, f->changed_set,
                                 &fault);
    if (code == ST_OK && f->changed_set)
        s->log.env->sync_directory(s->log.env->ctx, f->home);
    f->loaded = code == ST_OK && stamp_lists(f, f->stamps, &fault) == ST_OK;
    f->changed = f->changed_set = false;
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

static bool is_private(const char *root, const char *path)
{
    char first[ST_PATH_SIZE];
    snprintf(first, sizeof first, "%.*s", (int)strcspn(path, "/"), path);
    return st_path_same(root, first, ".git") || st_path_same(root, first, ".strata");
}

int st_files_relative(strata *s, const char *given, char out[ST_PATH_SIZE])
{
    struct st_files *f = s->files;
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
    size_t root = strlen(f->root);
    if (strncmp(real, f->root, root) != 0 || real[root] != '/')
        return st_lib_fail(s, ST_DENIED, "'%.200s' is outside of the work tree %s", given, f->root);
    const char *path = real + root + 1;
    if (is_private(f->root, path))
        return st_lib_fail(s, ST_DENIED, "'%.200s' belongs to Git or Strata", given);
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

struct st_file_entry *st_files_entry(strata *s, const char *path)
{
    for (size_t i = 0; i < s->files->registry.count; i++)
        if (st_path_same(s->files->root, s->files->registry.list[i].path, path) &&
            s->files->registry.list[i].kind != ST_ENTRY_GLOB)
            return &s->files->registry.list[i];
    return NULL;
}

struct st_file_entry *st_files_add(strata *s, const struct st_file_entry *entry)
{
    if (s->files->registry.count >= ST_FILES_MAX) {
        st_lib_fail(s, ST_LIMIT, "there are %d views and tracked files here; that is the limit",
                    ST_FILES_MAX);
        return NULL;
    }
    struct st_pathname path = st_path_composed(s->files->root, entry->path);
    struct st_file_entry composed = *entry;
    composed.path = path.text;
    struct st_file_entry *e = st_file_list_add(&s->files->registry, &composed);
    if (e == NULL)
        st_lib_no_memory(s);
    s->files->changed_set = true;
    return e;
}

/* --- writing records -------------------------------------------------------------------------- */

/* What is certain to fit one record: ST_LINE_SIZE_MAX less the head, each byte escaped once. */
#define RECORD_VALUES_MAX ((ST_LINE_SIZE_MAX - 4096) / 2)
#define OP_SIZE           256 /* of its names, punctuation and a few dots of a context */

static size_t op_weight(const struct st_op *op)
{
    return OP_SIZE + op->entity.n + op->attribute.n + op->value.n + op->at_count * 56;
}

int st_files_write_counting(strata *s, const struct st_file_ops *ops, size_t *written)
{
    *written = 0;
    struct st_record last = {0};
    struct st_op *batch = calloc(ST_RECORD_OPS_MAX, sizeof *batch);
    int code = STRATA_OK;
    if (batch == NULL)
        return st_lib_no_memory(s);
    for (size_t i = 0; code == STRATA_OK && i < ops->count;) {
        struct st_str agent = ops->list[i].agent;
        size_t n = 0, weight = 0;
        for (; i < ops->count && n < ST_RECORD_OPS_MAX; i++) {
            const struct st_file_op *o = &ops->list[i];
            weight += op_weight(&o->op);
            if (!st_str_equal(o->agent, agent) || (n > 0 && weight > RECORD_VALUES_MAX))
                break;
            batch[n++] = o->op;
        }
        last = (struct st_record){
            .agent = agent.n > 0 ? agent : st_str_of(s->files->agent), .ops = batch, .op_count = n};
        code = st_twins_before_record(s, batch, n);
        if (code == STRATA_OK)
            code =
                st_lib_append(s, &last, NULL, NULL, STRATA_NO_FLUSH | ST_APPEND_BY(ST_BY_DECREE));
        s->files->recorded = s->files->recorded || code == STRATA_OK;
        *written += code == STRATA_OK ? n : 0;
    }
    free(batch);
    return code == STRATA_OK && ops->count > 0 ? st_lib_wait(s, &last) : code;
}

int st_files_write(strata *s, const struct st_file_ops *ops)
{
    size_t written;
    return st_files_write_counting(s, ops, &written);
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
        st_lib_fail(s, ST_TIMEOUT, "another process works on the files of %s", s->files->root);
        return st_lib_hint(s,
                           "try again; if it keeps failing, check whether that process is stopped");
    }
    return r < 0 ? st_lib_fail_system(s, r, "lock", path) : STRATA_OK;
}

/* STRATA_TIMEOUT: another process holds the lock. */
static int files_lock(strata *s, uint64_t wait_ms)
{
    return st_files_lock(s, st_path_in(s->files->home, "lock").text, &s->files->lock_fd, wait_ms);
}

static void files_unlock(strata *s)
{
    st_fd_touch(s->files->lock_fd); /* for st_files_begin_in_turn() */
    s->log.env->unlock(s->log.env->ctx, s->files->lock_fd);
}

/* After a restore or a repair of our log (store/log/fork_repair.h), a base may name other records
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
            e->base = "";
            s->files->changed = true;
        }
    }
}

/* The first steps under the lock. */
static int load_and_recover(strata *s)
{
    int code = st_files_list(s);
    if (code != STRATA_OK)
        return code;
    forget_moved_bases(s);
    return st_files_recover(s);
}

static int begin(strata *s, bool in_turn)
{
    const struct st_env *env = s->log.env;
    int64_t released_ns;
    int code;
    if (s->log.read_only)
        return st_lib_fail(s, ST_READ_ONLY, "the state in %s is read-only here", s->log.dir);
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

/* Whether the same call may succeed later. */
static bool is_temporary(int code)
{
    return code == ST_NO_SPACE || code == ST_TIMEOUT || code == ST_UNAVAILABLE ||
           code == ST_READ_ONLY || code == ST_IO || code == ST_NO_MEMORY;
}

int st_files_end(strata *s, int code)
{
    int saved = list_save(s);
    files_unlock(s);
    bool recorded = s->files->recorded;
    s->files->recorded = false;
    if (code == STRATA_OK)
        code = saved;
    if (!recorded)
        return code;
    return st_lib_after_write(
        s, code, "an edit is recorded",
        "the next command that can write updates the file; read it before you repeat this");
}

/* --- updating --------------------------------------------------------------------------------- */

/* Whether the log has changed since the views were last rendered. */
static bool state_moved(strata *s, const struct st_file_list *r, struct st_tail *tail)
{
    memset(tail, 0, sizeof *tail);
    if (st_log_tail(&s->log, tail) != ST_OK)
        return false;
    return r->epoch != st_log_writer(&s->log).epoch || r->counter != tail->counter;
}

bool st_files_show(const struct st_file_list *r, bool claims)
{
    for (size_t i = 0; i < r->count; i++) {
        const struct st_view *v =
            r->list[i].kind == ST_ENTRY_VIEW ? st_view_find(r->list[i].name) : NULL;
        if (v != NULL && (claims ? v->shows_claims : v->shows_board))
            return true;
    }
    return false;
}

/* A number that changes with the heartbeats and claims that views show. 0: no view shows any. */
static uint64_t beside_of(strata *s, const struct st_file_list *r)
{
    char board[ST_PATH_SIZE + 8];
    snprintf(board, sizeof board, "%s/board", s->log.dir);
    return (st_files_show(r, false) ? (uint64_t)st_file_mtime_ns(board) : 0) +
           (st_files_show(r, true) ? st_claims_moves(s) : 0);
}

static bool entry_dirty(strata *s, const struct st_file_entry *e)
{
    char path[ST_PATH_SIZE];
    struct st_file_stamp stamp;
    struct st_fault fault;
    if (e->kind == ST_ENTRY_GLOB)
        return st_pattern_moved(s, e);
    if (snprintf(path, sizeof path, "%s/%s", s->files->root, e->path) >= (int)sizeof path)
        return false;
    if (st_file_stamp_get(path, &stamp, &fault) != ST_OK)
        return e->kind == ST_ENTRY_VIEW || e->content != 0;
    return !st_entry_unchanged(e, &stamp);
}

struct work {
    unsigned flags;
    bool moved;    /* what the files show may have changed */
    bool log_only; /* and only new records can be the cause */
    struct st_tail tail;
    uint64_t beside;
    uint64_t now_ms;
};

/* What there is to do. Without the lock this is a guess. */
static struct work look(strata *s, unsigned flags)
{
    const struct st_file_list *r = &s->files->registry;
    uint64_t now = s->log.env->wall_ms(s->log.env->ctx);
    struct work w = {.flags = flags, .beside = beside_of(s, r), .now_ms = now};
    bool aged = now < r->checked_ms || now - r->checked_ms > ST_FILES_BOARD_MS;
    bool beside_moved = w.beside != 0 && (w.beside != r->beside || aged);
    bool log_moved = state_moved(s, r, &w.tail);
    w.log_only = !beside_moved && (flags & STRATA_FILES_RENDER) == 0;
    w.moved = (log_moved || !w.log_only) && (flags & STRATA_FILES_EDITS) == 0;
    return w;
}

static unsigned why_of(strata *s, const struct work *w, const struct st_file_entry *e)
{
    unsigned why = 0;
    if ((w->flags & STRATA_FILES_ALL) != 0 || entry_dirty(s, e))
        why |= ST_VIEW_DIRTY;
    if (w->moved && !e->committed && (!w->log_only || st_files_moved(s, e, &w->tail)))
        why |= ST_VIEW_STALE;
    if ((w->flags & STRATA_FILES_RENDER) != 0)
        why |= ST_VIEW_STALE | ST_VIEW_FORCE;
    return why;
}

static int entry_update(strata *s, struct st_file_entry *e, unsigned why)
{
    if (e->kind == ST_ENTRY_GLOB)
        return st_pattern_update(s, e);
    return e->kind == ST_ENTRY_VIEW ? st_view_update(s, e, why) : st_document_update(s, e, why);
}

/* If one file fails, reports that and continues with the others. */
static void update_entries(strata *s, const struct work *w)
{
    struct st_file_list *r = &s->files->registry;
    bool later = false; /* the next command has to try again */
    for (size_t i = 0; i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        unsigned why = why_of(s, w, e);
        int code = why != 0 ? entry_update(s, e, why) : STRATA_OK;
        e = &r->list[i]; /* new files of a pattern may have moved the list */
        if (code != STRATA_OK)
            st_lib_notice(s, "%s: %s", e->path, s->error.message);
        later = later || is_temporary(code) || code == ST_OUTCOME_UNKNOWN;
    }
    if (w->moved && !later) {
        r->epoch = st_log_writer(&s->log).epoch;
        r->counter = w->tail.counter;
        r->beside = w->beside;
        r->checked_ms = w->now_ms;
        s->files->changed = true;
    }
}

static int update_once(strata *s, unsigned flags, bool *again)
{
    const struct st_file_list *r = &s->files->registry;
    bool received, dirty = (flags & STRATA_FILES_ALL) != 0;
    *again = false;
    int code = st_files_list(s);
    if (code == STRATA_OK && !s->files->loaded)
        code = st_files_inherit(s);
    if (code != STRATA_OK || !s->files->loaded)
        return code;
    for (size_t i = 0; !dirty && i < r->count; i++)
        dirty = entry_dirty(s, &r->list[i]);
    if (!dirty && !look(s, flags).moved && !st_late_writes_due(s))
        return STRATA_OK;
    /* Receive first, so that lines which Git has put into a tracked file are known. */
    if (dirty && has_tracked(s->files) && s->take_fetched(s, &received) != STRATA_OK)
        st_lib_notice(s, "cannot receive the records that `git fetch` brought: %s",
                      s->error.message);
    code = files_lock(s, ST_FILES_WAIT_MS);
    if (code != STRATA_OK)
        return code == ST_TIMEOUT ? STRATA_OK : code;
    code = load_and_recover(s);
    if (code == STRATA_OK && s->files->loaded) {
        struct work w = look(s, flags);
        update_entries(s, &w);
        st_late_writes_record(s);
    }
    code = st_files_end(s, code);
    struct st_tail tail;
    *again = code == STRATA_OK && (flags & STRATA_FILES_EDITS) == 0 && state_moved(s, r, &tail);
    return code;
}

int strata_files_update(strata *s, unsigned flags, strata_files_result *result)
{
    if (result != NULL)
        memset(result, 0, sizeof *result);
    if (s->log.read_only || !st_files_find(s))
        return STRATA_OK;
    s->files->result = (strata_files_result){0};
    int code = STRATA_OK;
    bool again = true;
    for (int i = 0; code == STRATA_OK && again && i < 4; i++) {
        code = update_once(s, flags, &again);
        flags &= ~(unsigned)(STRATA_FILES_ALL | STRATA_FILES_RENDER);
    }
    if (result != NULL)
        *result = s->files->result;
    return code;
}
