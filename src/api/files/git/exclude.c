/*
 * exclude.c - keeps files out of `git add -A`, with lines in the clone's info/exclude.
 *
 * The lines stand between two comments, so that they can be removed. One block is for the files of views, and for the
 * prepared texts of arriving files:
 *   # strata: files of views
 *   /FACTS.md
 *   # strata: end
 *
 * Another is for what stays local (rules/kept_from_git.c). It comes first, so that the user's own lines win.
 *
 * All worktrees share that file. So the live files of a task's worktree are in a list of its own.
 */
#include "api/files/git/exclude.h"

#include "api/files/list/linked_worktree.h"
#include "api/internal/run_sharing.h"
#include "engine/privacy/ignore_lines.h"

static const char begin_line[] = "# strata: files of views";
static const char end_line[] = "# strata: end";
static const char staying_begin_line[] =
    "# strata: what stays on this machine; edits here are overwritten";
static const char staying_end_line[] = "# strata: end of what stays";

/* People write info/exclude by hand, so it stays far below this size. Bytes. */
#define EXCLUDE_SIZE_MAX (1024u * 1024)

/* Writes the text to `out`, with the pattern only if `ignored`. False: nothing to change. */
static bool rewrite(struct st_str text, struct st_str pattern, bool ignored, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf ours = st_buf_new();
    struct st_str line;
    bool inside = false, there = false;
    while (st_line_next(&text, &line)) {
        bool mark = st_str_equal(line, st_str_of(inside ? end_line : begin_line));
        if (mark) {
            inside = !inside;
            continue;
        }
        bool same = st_str_equal(line, pattern);
        there = there || same;
        if (inside && same)
            continue;
        st_buf_add_line(inside ? &ours : out, line);
    }
    if (ignored)
        st_buf_printf(&ours, "%.*s\n", (int)pattern.n, pattern.p);
    if (ours.n > 0)
        st_buf_printf(out, "%s\n%.*s%s\n", begin_line, (int)ours.n, ours.p, end_line);
    return !ours.failed && !out->failed && there != ignored;
}

static void add_without_staying(struct st_str text, struct st_buf *out)
{
    /* If an edit has removed the last comment, the lines cannot be told from the user's. */
    bool has_end = st_text_find(text, staying_end_line) != NULL;
    bool is_inside = false;
    for (struct st_str line; st_line_next(&text, &line);) {
        is_inside |= has_end && st_str_equal(line, st_str_of(staying_begin_line));
        if (!is_inside && !st_str_equal(line, st_str_of(staying_begin_line)))
            st_buf_add_line(out, line);
        is_inside &= !st_str_equal(line, st_str_of(staying_end_line));
    }
}

bool st_exclude_read_without_staying(const char *file, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored; /* Git cannot read such a file either */
    char real[ST_PATH_SIZE];
    if (st_real_path(file, real))
        (void)st_file_get(real, ST_FILE_SIZE_MAX, &text, NULL, &ignored);
    add_without_staying(st_buf_str(&text), out);
    return st_text_find(st_buf_str(&text), staying_begin_line) != NULL;
}

/* Either `staying` replaces the lines of its block, or one pattern of the other block changes. */
struct exclude_change {
    const struct st_str *staying;
    struct st_str pattern;
    bool is_ignored;
};

/* False: nothing to change. */
static bool apply(struct st_str text, struct exclude_change change, struct st_buf *out)
{
    if (change.staying == NULL)
        return rewrite(text, change.pattern, change.is_ignored, out);

    if (change.staying->n > 0)
        st_buf_printf(out, "%s\n%.*s%s\n", staying_begin_line, (int)change.staying->n,
                      change.staying->p, staying_end_line);
    add_without_staying(text, out);
    return !out->failed && !st_str_equal(text, st_buf_str(out));
}

/* Needs the lock, because all work trees of the clone share the file. */
static int change_file(strata *s, const char *file, struct exclude_change change)
{
    struct st_fault fault;
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    enum st_code code = st_file_get(file, EXCLUDE_SIZE_MAX, &text, NULL, &fault);
    if ((code == ST_OK || code == ST_NOT_FOUND) && apply(st_buf_str(&text), change, &out))
        code = st_file_put(s->log.env, file, st_buf_str(&out), true, &fault);
    return code == ST_OK || code == ST_NOT_FOUND ? STRATA_OK : st_lib_fault(s, &fault);
}

static int change_locked(strata *s, struct exclude_change change)
{
    char file[ST_PATH_SIZE];
    if (!st_find_exclude(s->files->root, file))
        return STRATA_OK;

    int fd = -1;
    struct st_pathname lock = st_path_in(s->log.dir, "views/exclude.lock");
    int code = st_files_lock(s, lock.text, &fd, s->log.wait_ms);
    if (code == STRATA_OK)
        code = change_file(s, file, change);
    st_fd_close(&fd);
    return code;
}

static int set_pattern(strata *s, struct st_str pattern, bool ignored)
{
    return change_locked(s, (struct exclude_change){.pattern = pattern, .is_ignored = ignored});
}

int st_git_ignore_staying(strata *s, struct st_str lines)
{
    return change_locked(s, (struct exclude_change){.staying = &lines});
}

void st_git_ignore(strata *s, const char *path, bool ignored)
{
    ST_AUTO(st_buf_release) struct st_buf pattern = st_buf_new();
    st_ignore_pattern_add(st_str_of(path), &pattern);
    if (!pattern.failed && set_pattern(s, st_buf_str(&pattern), ignored) != STRATA_OK)
        st_lib_notice(s, "Git does not ignore %s: %s", path, s->error.message);
}

bool st_git_ignore_prepared_texts(strata *s)
{
    return set_pattern(s, ST_STR(".*.strata-new"), true) == STRATA_OK;
}

void st_git_ignore_live_files(strata *s)
{
    if (s->files == NULL)
        return;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), paths = st_buf_new();
    struct st_fault fault;
    struct st_pathname of_user = st_path_in(s->files->home, ST_IGNORED_BY_USER);
    if (st_file_get(of_user.text, EXCLUDE_SIZE_MAX, &text, NULL, &fault) != ST_OK)
        return;

    st_buf_add_text(&text, "\n/" ST_CLEAN_SENTINEL "\n");
    st_files_list_live(s, &paths);
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        st_ignore_pattern_add(st_take_until(&rest, '\0'), &text);
        st_buf_add_char(&text, '\n');
    }

    struct st_pathname file = st_path_in(s->files->home, ST_IGNORED_BY_AGENT);
    if (st_file_put_shared(s->log.env, file.text, st_buf_str(&text), false, &fault) != ST_OK)
        st_lib_notice(s, "Git does not ignore the shared files: %s", fault.message);
}
