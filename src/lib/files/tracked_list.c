/*
 * tracked_list.c - which files of a work tree are tracked: by name, by pattern; and what each agent
 * has read of them.
 *
 * <home>/seen-<agent>, the marks of one agent, the oldest first:
 *   <content>:<base> <path>
 * with a tab before the path. See file_list.h for the fields.
 */
#include "lib/files/tracked.h"

#include "core/ledger/glob.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- patterns --------------------------------------------------------------------------------- */

/* Finds the directory of a pattern, and returns its modification time; 0: it is missing. */
static int64_t directory_ns(strata *s, const char *pattern, char out[ST_PATH_SIZE])
{
    if (snprintf(out, ST_PATH_SIZE, "%s/%s", s->files->root, pattern) >= ST_PATH_SIZE)
        return 0;
    *strrchr(out, '/') = '\0';
    return st_file_mtime_ns(out);
}

struct matches {
    strata *s;
    const char *pattern;
    size_t prefix; /* of the pattern, up to its last slash */
    int code;
};

static int match_one(void *arg, const char *name)
{
    struct matches *m = arg;
    char relative[ST_PATH_SIZE], path[ST_PATH_SIZE];
    struct st_file_stamp stamp;
    struct st_fault fault;
    int n = snprintf(relative, sizeof relative, "%.*s%s", (int)m->prefix, m->pattern, name);
    if (name[0] == '.' || n > ST_FILE_PATH_MAX || st_files_entry(m->s, relative) != NULL ||
        !st_glob_match(st_str_of(m->pattern), st_str_of(relative)) ||
        st_files_path(m->s, relative, path) != STRATA_OK ||
        st_file_stamp_get(path, &stamp, &fault) != ST_OK)
        return 0;
    struct st_file_entry entry = {.kind = ST_ENTRY_FILE, .path = relative};
    m->code = st_files_add(m->s, &entry) != NULL ? STRATA_OK : m->s->error.code;
    return m->code;
}

int st_pattern_update(strata *s, struct st_file_entry *e)
{
    char dir[ST_PATH_SIZE];
    const char *pattern = e->path, *slash = strrchr(pattern, '/');
    struct matches m = {s, pattern, slash != NULL ? (size_t)(slash - pattern) + 1 : 0, STRATA_OK};
    int64_t ns = directory_ns(s, pattern, dir);
    /* The list may move while it grows: the entry is changed first. */
    e->looked_ns = ns + ST_STAMP_GRAIN_NS < st_clock_ns(ST_CLOCK_WALL) ? ns : 0;
    s->files->changed = true;
    s->log.env->list(s->log.env->ctx, dir, match_one, &m);
    return m.code;
}

bool st_pattern_moved(strata *s, const struct st_file_entry *e)
{
    char dir[ST_PATH_SIZE];
    return directory_ns(s, e->path, dir) != e->looked_ns;
}

/* --- what an agent has read ------------------------------------------------------------------- */

/* If the marks exceed the limit, drops the oldest. */
static struct st_str newest_marks(struct st_str marks)
{
    struct st_str line;
    while (marks.n > ST_SEEN_SIZE_MAX && st_line_next(&marks, &line))
        ;
    return marks;
}

/* Reads the agent's marks. Copies the mark of a path to `mark` ("": none), and appends all other
 * lines to `others` unless that is NULL. */
static void marks_read(strata *s, const char *path, char file[ST_PATH_SIZE + 80],
                       char mark[ST_ID_SIZE], struct st_buf *others)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault fault;
    snprintf(file, ST_PATH_SIZE + 80, "%s/seen-%s", s->files->home, s->agent);
    (void)st_file_get(file, ST_SEEN_SIZE_MAX, &text, NULL, &fault);
    st_buf_add_char(&text, '\0');
    mark[0] = '\0';
    for (char *rest = text.failed ? NULL : text.p; rest != NULL;) {
        char *of = strsep(&rest, "\n"), *has = strsep(&of, "\t");
        if (of != NULL && strcmp(of, path) == 0)
            strcpy(mark, strlen(has) < ST_ID_SIZE ? has : "");
        else if (of != NULL && others != NULL)
            st_buf_printf(others, "%s\t%s\n", has, of);
    }
}

bool st_files_seen_set(strata *s, const char *path, const char *mark)
{
    char file[ST_PATH_SIZE + 80], old[ST_ID_SIZE];
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    struct st_fault fault;
    marks_read(s, path, file, old, &out);
    if (mark[0] != '\0')
        st_buf_printf(&out, "%s\t%s\n", mark, path);
    bool written = !out.failed && st_file_put(s->log.env, file, newest_marks(st_buf_str(&out)),
                                              false, &fault) == ST_OK;
    return written || strcmp(old, mark) == 0;
}

bool st_files_seen_get(strata *s, const char *path, struct st_shown *out)
{
    char file[ST_PATH_SIZE + 80], mark[ST_ID_SIZE], *rest;
    if (s->agent[0] == '\0')
        return false;
    marks_read(s, path, file, mark, NULL);
    struct st_file_entry seen = {.path = path, .content = strtoull(mark, &rest, 16)};
    seen.base = rest + 1;
    if (*rest != ':' || !st_shown_parse(seen.base, out) || !st_fork_keeps(&s->log, out->at))
        return false;
    /* A mark can outlive a restore, and then name a text that the agent never read. */
    return out->at.writer.epoch == st_log_writer(&s->log).epoch ||
           !st_document_base_moved(s, &seen);
}

static int not_tracked(strata *s, const char *path)
{
    st_lib_fail(s, ST_NOT_FOUND, "%s is not tracked", path);
    st_lib_hint_format(s, "`strata track %s` tracks it; `strata track` lists what is tracked",
                       st_lib_shell_word(s, path));
    return ST_NOT_FOUND;
}

int st_tracked_entry(strata *s, const char *given, struct st_file_entry **e)
{
    char path[ST_PATH_SIZE];
    int code = st_files_relative(s, given, path);
    *e = code == STRATA_OK ? st_files_entry(s, path) : NULL;
    if (code == STRATA_OK && (*e == NULL || (*e)->kind != ST_ENTRY_FILE))
        code = not_tracked(s, path);
    return code;
}

int strata_file_take(strata *s, const char *given)
{
    struct st_file_entry *e;
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_tracked_entry(s, given, &e);
    if (code == STRATA_OK)
        code = st_document_take(s, e);
    return st_files_end(s, code);
}

int strata_file_seen(strata *s, const char *given)
{
    char mark[ST_ID_SIZE] = "";
    struct st_file_entry *e;
    if (s->agent[0] == '\0')
        return st_lib_fail(s, ST_USAGE, "a mark needs an agent's name");
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_tracked_entry(s, given, &e);
    if (code == STRATA_OK)
        code = st_document_update(s, e, ST_VIEW_DIRTY);
    if (code == STRATA_OK && e->base[0] != '\0')
        snprintf(mark, sizeof mark, "%" PRIx64 ":%s", e->content, e->base);
    if (code == STRATA_OK && !st_files_seen_set(s, e->path, mark) && mark[0] != '\0')
        code =
            st_lib_fail(s, ST_NO_SPACE, "cannot write the mark for %s; is the disk full?", e->path);
    return st_files_end(s, code);
}

static bool is_pattern(const char *path)
{
    return strpbrk(path, "*?[") != NULL;
}

static int track_pattern(strata *s, const char *pattern)
{
    const char *slash = strrchr(pattern, '/');
    if (st_glob_check(st_str_of(pattern)) != ST_OK || strstr(pattern, "**") != NULL ||
        (slash != NULL && strcspn(pattern, "*?[") < (size_t)(slash - pattern)))
        return st_lib_fail(
            s, ST_INVALID,
            "'%.80s': a pattern is a directory of the work tree, a slash, and a name "
            "with * ? or [..] in it",
            pattern);
    struct st_file_entry entry = {.kind = ST_ENTRY_GLOB, .path = pattern};
    for (size_t i = 0; i < s->files->registry.count; i++)
        if (s->files->registry.list[i].kind == ST_ENTRY_GLOB &&
            strcmp(s->files->registry.list[i].path, pattern) == 0)
            return STRATA_OK;
    struct st_file_entry *e = st_file_list_add(&s->files->registry, &entry);
    if (e == NULL)
        return st_lib_no_memory(s);
    s->files->changed_set = true;
    int code = st_pattern_update(s, e);
    for (size_t i = 0; code == STRATA_OK && i < s->files->registry.count; i++) {
        e = &s->files->registry.list[i];
        if (e->kind != ST_ENTRY_FILE || e->content != 0)
            continue;
        if (st_document_update(s, e, ST_VIEW_DIRTY) != STRATA_OK)
            st_lib_notice(s, "%s: %s", e->path, s->error.message);
    }
    return code;
}

/* A file that was always empty has no records. If it was tracked before, creates it again. */
static int track_empty(strata *s, const char *relative, bool added)
{
    char path[ST_PATH_SIZE];
    struct st_appending file;
    int code = st_files_path(s, relative, path);
    if (code != STRATA_OK || st_is_file(path))
        return code;
    if (added)
        return st_lib_fail(s, ST_NOT_FOUND, "there is no file %s", relative);
    if (!st_appending_open(&file, path, true))
        return st_lib_fail_system(s, -errno, "create", path);
    st_fd_close(&file.fd);
    return STRATA_OK;
}

static int track_file(strata *s, const char *given)
{
    char path[ST_PATH_SIZE];
    int code = st_files_relative(s, given, path);
    struct st_file_entry *e = code == STRATA_OK ? st_files_entry(s, path) : NULL;
    if (code != STRATA_OK)
        return code;
    if (e != NULL && e->kind != ST_ENTRY_FILE)
        return st_lib_fail(s, ST_EXISTS, "%s has a view in it; it cannot be tracked as well", path);
    bool added = e == NULL;
    if (added)
        e = st_files_add(s, &(struct st_file_entry){.kind = ST_ENTRY_FILE, .path = path});
    if (e == NULL)
        return s->error.code;
    code = st_document_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
    if (code == STRATA_OK && e->content == 0)
        code = track_empty(s, path, added);
    if (code != STRATA_OK && added)
        st_file_list_remove(&s->files->registry, e);
    return code;
}

int strata_track(strata *s, const char *given)
{
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;
    return st_files_end(s, is_pattern(given) ? track_pattern(s, given) : track_file(s, given));
}

int strata_untrack(strata *s, const char *given)
{
    char path[ST_PATH_SIZE];
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;
    if (is_pattern(given))
        snprintf(path, sizeof path, "%s", given);
    else
        code = st_files_relative(s, given, path);
    struct st_file_list *r = &s->files->registry;
    bool found = false;
    for (size_t i = r->count; code == STRATA_OK && i > 0; i--)
        if (r->list[i - 1].kind != ST_ENTRY_VIEW && strcmp(r->list[i - 1].path, path) == 0) {
            st_file_list_remove(r, &r->list[i - 1]);
            found = s->files->changed_set = true;
        }
    if (code == STRATA_OK && !found)
        code = not_tracked(s, path);
    return st_files_end(s, code);
}

int strata_file_each(strata *s, int (*visit)(void *arg, const strata_tracked *file), void *arg)
{
    if (!st_files_find(s))
        return STRATA_OK;
    int code = st_files_list(s), result = 0;
    for (size_t i = 0; code == STRATA_OK && result == 0 && i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        strata_tracked file = {e->path, e->kind == ST_ENTRY_GLOB, e->held};
        if (e->kind != ST_ENTRY_VIEW)
            result = visit(arg, &file);
    }
    return code == STRATA_OK && result < 0 ? result : code;
}
