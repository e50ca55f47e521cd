/*
 * tracked_git.c - recognises a text that a checkout, reset, stash or rebase has put into a tracked
 * file.
 *
 * Such a text is not an edit. It lacks lines because they came later or on another branch; no
 * author removed them. So the file is left alone ("held") until it is edited. A file is held if all
 * of this is true:
 *
 * - Git's index has the file's current times, and HEAD has its text. If an author types an earlier
 *   text again, the times differ.
 *
 * - The text that the file showed before is not in its history up to HEAD. A commit on top of that
 *   text is an edit, even a revert.
 *
 * - The new text is an earlier shared text, or was committed before the shown text was written, or
 *   the shown text was committed elsewhere. None of this holds for an edit that was committed
 *   before Strata saw it.
 *
 * - No commit has taken the text from the file since it was written. That would make it an edit.
 *
 * A file with an unresolved merge is held too. If Git cannot answer, the file waits, because
 * recording it could remove lines on every replica.
 */
#include "api/files/tracked/tracked_rules.h"

#include "api/files/merges/tracked_merge.h"
#include "base/git/git.h"

#include <stdio.h>
#include <stdlib.h>

struct question {
    struct st_git git;
    struct st_fault fault;
    const char *path;             /* of the file, below the top of the work tree */
    char spec[ST_PATH_SIZE + 16]; /* the same, as a literal pathspec */
};

static bool begin(struct question *q, strata *s, const char *path)
{
    q->path = path;
    snprintf(q->spec, sizeof q->spec, ":(literal,top)%s", path);
    struct st_pathname dir = st_path_in(s->files->root, ".git");
    return st_git_init(&q->git, st_alloc_libc(), dir.text, &q->fault) == ST_OK;
}

/* Before the first commit, a working Git fails at a question about HEAD. That counts as a no. */
static bool prints_line(struct question *q, const char *const *args, char *out, size_t size)
{
    return st_git_line(&q->git, args, out, size) == ST_OK || st_git_no_answer(&q->git, "HEAD");
}

/* Outside a repository, Git has written no file, so its failure does not matter. */
static int check_answered(const struct st_tracked *t, struct question *q)
{
    char index[ST_PATH_SIZE];
    if (st_git_answered(&q->git) == ST_OK)
        return STRATA_OK;
    if (!st_find_git_file(t->s->files->root, "index", index) || !st_exists(index))
        return STRATA_OK;

    st_lib_fault(t->s, &q->fault);
    return st_lib_hint(t->s, "fix Git, or save the file again if it is your edit");
}

bool st_git_has(strata *s, const char *path)
{
    struct question q;
    const char *const args[] = {"ls-files", "--error-unmatch", "--", q.spec, NULL};
    return begin(&q, s, path) && st_git_ask_args(&q.git, NULL, args);
}

bool st_git_ignores(strata *s, const char *path)
{
    struct question q;
    if (!begin(&q, s, path))
        return false;

    snprintf(q.git.cwd, sizeof q.git.cwd, "%s", s->files->root);
    const char *const args[] = {"check-ignore", "--quiet", "--no-index", "--", path, NULL};
    return st_git_ask_args(&q.git, NULL, args);
}

/* If the index is older than the file, Git has not seen the file, and need not be asked. */
static bool index_is_newer(const struct st_tracked *t)
{
    char index[ST_PATH_SIZE];
    return st_find_git_file(t->s->files->root, "index", index) &&
           st_file_mtime_ns(index) >= t->stamp.mtime_ns;
}

static bool is_as_committed(struct question *q)
{
    char name[ST_PATH_SIZE + 8], id[ST_OBJECT_ID_SIZE];
    snprintf(name, sizeof name, "HEAD:%s", q->path);
    const char *const same[] = {"diff-index", "--quiet", "HEAD", "--", q->spec, NULL};
    const char *const there[] = {"rev-parse", "--verify", "--quiet", name, NULL};
    return prints_line(q, there, id, sizeof id) && st_git_ask_args(&q->git, NULL, same);
}

bool st_git_has_unchanged(strata *s, const char *path)
{
    struct question q;
    const char *const same[] = {
        "--no-optional-locks", "diff", "--quiet", "HEAD", "--", q.spec, NULL};
    if (!st_git_has(s, path) || !begin(&q, s, path))
        return false;

    snprintf(q.git.cwd, sizeof q.git.cwd, "%s", s->files->root);
    return st_git_ask_args(&q.git, NULL, same);
}

static bool has_marker(struct st_str text)
{
    struct st_str line;
    while (st_line_next(&text, &line))
        if (line.n >= 8 && memcmp(line.p, "<<<<<<< ", 8) == 0)
            return true;
    return false;
}

static bool is_unmerged(struct question *q)
{
    char stages[4 * ST_PATH_SIZE]; /* up to three lines, each with the quoted path */
    const char *const args[] = {"ls-files", "--unmerged", "--", q->spec, NULL};
    return prints_line(q, args, stages, sizeof stages);
}

/* The object that a text of this file is, or would be, in Git. */
static bool object_of(struct question *q, struct st_str text, char id[ST_OBJECT_ID_SIZE])
{
    char path[ST_PATH_SIZE + 16];
    snprintf(path, sizeof path, "--path=%s", q->path);
    const char *const args[] = {"hash-object", "--stdin", path, NULL};
    struct st_git_call call = {.args = args, .input = text};
    return st_git_make(&q->git, call, id) == ST_OK || st_git_no_answer(&q->git, NULL);
}

static bool is_in_history(struct question *q, const char *id)
{
    char find[ST_OBJECT_ID_SIZE + 16], commit[ST_OBJECT_ID_SIZE];
    snprintf(find, sizeof find, "--find-object=%s", id);
    const char *const args[] = {"log", "-1",   "--format=%H", "--full-history", "-m", "-s",
                                find,  "HEAD", "--",          q->spec,          NULL};
    return prints_line(q, args, commit, sizeof commit);
}

static bool is_known_to_git(struct question *q, const char *id)
{
    const char *const args[] = {"cat-file", "-e", id, NULL};
    return st_git_ask_args(&q->git, NULL, args);
}

/* Whether the file was last committed before this moment. */
static bool is_older(struct question *q, uint64_t time_ms)
{
    char seconds[32];
    const char *const args[] = {"log", "-1", "--format=%ct", "HEAD", "--", q->spec, NULL};
    return prints_line(q, args, seconds, sizeof seconds) &&
           strtoull(seconds, NULL, 10) < time_ms / 1000;
}

/* `shown`: what the file had, since time_ms. */
static bool is_no_edit(struct question *q, struct st_str shown, uint64_t time_ms, bool known)
{
    char id[ST_OBJECT_ID_SIZE];
    return object_of(q, shown, id) && !is_in_history(q, id) &&
           (known || is_older(q, time_ms) || is_known_to_git(q, id));
}

static int hold(struct st_tracked *t, uint64_t known)
{
    struct st_shown shown = {.edits = known, .form = t->now.form, .at = t->now.at};
    t->e->held = true;
    t->e->base = "";
    st_files_changed(t->s, t->e);
    const char *path = t->e->path;
    if (st_tracked_caller_may_track(t))
        st_lib_notice(t->s,
                      "%s has %s, written by Git: the file stays unchanged, and no shared line is "
                      "removed; `strata track %s` writes the shared text, `strata track --take %s` "
                      "shares this one instead",
                      path, known != 0 ? "an older text" : "a text of another commit", path, path);
    return known != 0 ? st_tracked_shows(t, &shown, NULL) : STRATA_OK;
}

/* The text that the file showed before, and when it got it. */
static int read_shown(struct st_tracked *t, struct st_buf *out, uint64_t *time_ms)
{
    struct st_shown shown;
    if (!st_tracked_base(t, &shown))
        shown = t->now;
    *time_ms = 0;
    for (size_t i = 0; i < t->text.run_count; i++)
        if (t->text.runs[i].edit <= shown.edits && t->text.runs[i].time.ms > *time_ms)
            *time_ms = t->text.runs[i].time.ms;
    return st_tracked_file_at(t, shown.edits, shown.form, out);
}

/* Whether the newest entry of the reflog begins so. `command` has six letters at most. */
static bool last_moved_by(struct question *q, const char *command)
{
    char action[32];
    const char *const args[] = {
        "log", "--walk-reflogs", "-1", "--format=%<(8,trunc)%gs", "HEAD", "--", NULL};
    return prints_line(q, args, action, sizeof action) &&
           st_text_starts(st_str_of(action), command);
}

/* Whether HEAD is a commit made here, which took this very save from the file. */
static bool was_just_committed(const struct st_tracked *t, struct question *q)
{
    char reflog[ST_PATH_SIZE], name[4 * ST_PATH_SIZE];
    const char *const args[] = {
        "diff-tree", "--root", "-r", "--no-commit-id", "--name-only", "HEAD", "--", q->spec, NULL};
    return st_find_git_file(t->s->files->root, "logs/HEAD", reflog) &&
           st_file_mtime_ns(reflog) >= t->stamp.mtime_ns && st_tracked_committed_here(t) &&
           prints_line(q, args, name, sizeof name);
}

static bool has_git_brought(const struct st_tracked *t, struct question *q)
{
    if (!index_is_newer(t) || !st_git_head_moved(t->s))
        return false;
    return is_unmerged(q) || (is_as_committed(q) && !was_just_committed(t, q));
}

int st_tracked_find_leftover(struct st_tracked *t, bool *is_leftover)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    uint64_t known = 0;
    (void)st_form_take_off(st_buf_str(&t->file), &lines);
    int code =
        lines.failed ? st_lib_no_memory(t->s) : st_tracked_find(t, st_buf_str(&lines), &known);
    if (code != STRATA_OK)
        return code;

    bool is_recorded =
        known != 0 || t->file.n == 0 || st_tracked_was_saved(t, st_buf_str(&lines), 0);
    struct question q;
    *is_leftover = is_recorded && t->s->files->is_adopting;
    if (*is_leftover || !begin(&q, t->s, t->e->path))
        return STRATA_OK;
    if (!has_git_brought(t, &q))
        return check_answered(t, &q);

    /* Commits often lag behind the records. Git counts whole seconds. */
    bool precedes_deletion = is_older(&q, t->presence.deleted_ms + 1000);
    bool is_pulled = last_moved_by(&q, "pull") && !st_git_is_merging(t->s);
    code = check_answered(t, &q);
    if (code != STRATA_OK)
        return code;

    bool can_go = is_recorded && precedes_deletion && is_pulled;
    *is_leftover = is_recorded || precedes_deletion;
    return *is_leftover && !can_go ? hold(t, known) : STRATA_OK;
}

int st_tracked_hold(struct st_tracked *t, bool *held)
{
    struct st_str file = st_buf_str(&t->file);
    struct question q;
    ST_AUTO(st_buf_release) struct st_buf was = st_buf_new(), lines = st_buf_new();
    uint64_t known = 0, time_ms;
    *held = false;
    if (t->now.edits == 0 || !begin(&q, t->s, t->e->path))
        return STRATA_OK;
    if (has_marker(file) && is_unmerged(&q)) {
        *held = t->e->held = true;
        st_lib_notice(
            t->s, "%s has an unresolved merge conflict: resolve it, then Strata records the result",
            t->e->path);
        return STRATA_OK;
    }
    if (!index_is_newer(t) || !is_as_committed(&q))
        return check_answered(t, &q);
    t->found = true;
    (void)st_form_take_off(file, &lines);
    int code = read_shown(t, &was, &time_ms);
    if (code == STRATA_OK && !st_str_equal(st_buf_str(&was), file)) {
        code = st_tracked_find(t, st_buf_str(&lines), &known);
        *held = code == STRATA_OK && is_no_edit(&q, st_buf_str(&was), time_ms, known != 0) &&
                !was_just_committed(t, &q);
    }
    if (code == STRATA_OK)
        code = check_answered(t, &q);
    return code == STRATA_OK && *held ? hold(t, known) : code;
}

bool st_tracked_committed_here(const struct st_tracked *t)
{
    struct question q;
    const char *const stashed[] = {"rev-parse", "--verify", "--quiet", "MERGE_AUTOSTASH", NULL};
    return begin(&q, t->s, t->e->path) && !st_git_ask_args(&q.git, NULL, stashed) &&
           last_moved_by(&q, "commit");
}

/* --- records that did not come along ---------------------------------------------------------- */

/* The longest wait for a fetch that the user did not ask for. Milliseconds. */
#define ASK_MS 5000

/* Whether Git has written this file of its own since the tracked file was looked at. */
static bool has_git_written(const struct st_tracked *t, const char *name)
{
    char path[ST_PATH_SIZE];
    return st_find_git_file(t->s->files->root, name, path) && st_exists(path) &&
           st_file_mtime_ns(path) + ST_STAMP_GRAIN_NS > t->e->looked_ns;
}

/* A fetch alone changes no file. Whatever does, writes the index. */
static bool has_pulled(const struct st_tracked *t)
{
    return has_git_written(t, "FETCH_HEAD") &&
           (has_git_written(t, "index") || has_git_written(t, "index.lock") ||
            has_git_written(t, "ORIG_HEAD"));
}

static void fetch_records(struct question *q, const char *remote)
{
    char space[ST_PATH_SIZE];
    if (snprintf(space, sizeof space, "+refs/strata/*:refs/strata-remote/%s/*", remote) >=
        (int)sizeof space)
        return;
    const char *const args[] = {ST_GIT_FETCH, "--", remote, space, NULL};
    struct st_git_call call = {.args = args, .network = true};
    (void)st_git_run(&q->git, &call);
}

int st_tracked_ask(struct st_tracked *t, struct st_str text)
{
    char remotes[ST_PATH_SIZE + 2];
    struct question q;
    bool received = false;
    t->merged = t->found || has_pulled(t);
    if (!t->merged || t->s->files->has_asked_remotes || st_tracked_knows(t, text))
        return STRATA_OK;
    ssize_t size =
        st_file_head(st_path_in(t->s->log.dir, "git-records").text, remotes, sizeof remotes);
    if (size < 0 || size > ST_PATH_SIZE || !begin(&q, t->s, t->e->path))
        return STRATA_OK;
    t->s->files->has_asked_remotes = true;
    st_git_limit(&q.git, ASK_MS);
    for (char *rest = remotes; rest != NULL && *rest != '\0';)
        fetch_records(&q, strsep(&rest, "\n"));
    (void)t->s->take_fetched(t->s, &received);
    return received ? st_tracked_read(t) : STRATA_OK;
}
