/*
 * file_questions.c - asks Git what it has done to a tracked file: see struct st_git_facts.
 *
 * Git has written a file if its index has the file's current times, and HEAD has its text. If an author
 * types an earlier text again, the times differ.
 */
#include "api/files/git/file_questions.h"

#include "api/files/git/directory_questions.h"
#include "api/files/git/head_files.h"
#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/stored_bytes.h"
#include "base/git/git.h"

#include <inttypes.h>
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

static bool find_object(struct question *q, const char *name, char id[ST_OBJECT_ID_SIZE])
{
    const char *const args[] = {"rev-parse", "--verify", "--quiet", name, NULL};
    return prints_line(q, args, id, ST_OBJECT_ID_SIZE);
}

static bool is_as_committed(struct question *q)
{
    char name[ST_PATH_SIZE + 8], id[ST_OBJECT_ID_SIZE];
    snprintf(name, sizeof name, "HEAD:%s", q->path);
    const char *const same[] = {"diff-index", "--quiet", "HEAD", "--", q->spec, NULL};
    return find_object(q, name, id) && st_git_ask_args(&q->git, NULL, same);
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

/* The same for the history of `tip`, but without the last commit that changed the file. */
static bool was_committed_before(struct question *q, const char *tip, const char *id)
{
    char find[ST_OBJECT_ID_SIZE + 16], commit[ST_OBJECT_ID_SIZE];
    snprintf(find, sizeof find, "--find-object=%s", id);

    /* With --find-object, Git also counts a merge that only passes the change on.
     * So a plain log finds the commit to skip. */
    char last[ST_OBJECT_ID_SIZE];
    const char *const latest[] = {"log", "-1", "--format=%H", tip, "--", q->spec, NULL};
    const char *const earlier[] = {"log", "--skip=1", "-1", "--format=%H", "-s",
                                   find,  last,       "--", q->spec,       NULL};
    return prints_line(q, latest, last, sizeof last) &&
           prints_line(q, earlier, commit, sizeof commit);
}

/* Appends the lines that the commit has as the file, and sets their object. False: it has none. */
static bool read_committed(struct st_tracked *t, struct question *q, const char *commit,
                           char id[ST_OBJECT_ID_SIZE], struct st_buf *lines)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    char name[ST_OBJECT_ID_SIZE + ST_PATH_SIZE + 8];
    snprintf(name, sizeof name, "%s:%s", commit, q->path);
    const char *const blob[] = {"cat-file", "blob", id, NULL};
    bool is_read = find_object(q, name, id) &&
                   st_git_must(&q->git, &(struct st_git_call){blob, .out = &file}) == ST_OK;
    if (is_read)
        (void)st_tracked_lines_of(t, st_buf_str(&file), lines);
    lines->failed |= file.failed;
    return is_read && !lines->failed;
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

/* Whether Git has written this file of its own since the tracked file was looked at. */
static bool has_git_written(const struct st_tracked *t, const char *name)
{
    char path[ST_PATH_SIZE];
    return st_find_git_file(t->s->files->root, name, path) && st_exists(path) &&
           st_file_mtime_ns(path) + ST_STAMP_GRAIN_NS > t->e->looked_ns;
}

/* A fetch alone changes no file. Whatever does, writes the index. */
bool st_tracked_was_pulled(const struct st_tracked *t)
{
    return has_git_written(t, "FETCH_HEAD") &&
           (has_git_written(t, "index") || has_git_written(t, "index.lock") ||
            has_git_written(t, "ORIG_HEAD"));
}

/* The commit that has the worktree as it was before the merge or rebase that is running. False also if an
 * update has seen a later state of the file, because the shown text is then no base of that commit's text. */
static bool find_set_aside(const struct st_tracked *t, char id[ST_OBJECT_ID_SIZE])
{
    static const char *const names[] = {"MERGE_AUTOSTASH", "rebase-merge/autostash",
                                        "rebase-merge/orig-head"};
    char path[ST_PATH_SIZE];
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (!st_find_git_file(t->s->files->root, names[i], path) ||
            st_file_head(path, id, ST_OBJECT_ID_SIZE) <= 0)
            continue;

        id[strcspn(id, "\n")] = '\0';
        return t->e->stamp.ctime_ns < st_file_mtime_ns(path);
    }
    return false;
}

static bool names_object(struct question *q, const char *name, const char *id)
{
    char found[ST_OBJECT_ID_SIZE];
    return find_object(q, name, found) && strcmp(found, id) == 0;
}

bool st_git_has_set_aside(const struct st_tracked *t, struct st_str file)
{
    struct question q;
    struct st_pulls pulls;
    char commit[ST_OBJECT_ID_SIZE], id[ST_OBJECT_ID_SIZE];
    if (!find_set_aside(t, commit) || !st_git_only_pulled(t->s, &pulls) ||
        !begin(&q, t->s, t->e->path))
        return false;

    char name[ST_OBJECT_ID_SIZE + ST_PATH_SIZE];
    snprintf(name, sizeof name, "%s:%s", commit, q.path);
    bool is_first_pull = pulls.before[0] == '\0' || names_object(&q, "ORIG_HEAD", pulls.before);
    return is_first_pull && object_of(&q, file, id) && names_object(&q, name, id);
}

bool st_git_has_dropped_text(const struct st_tracked *t, struct st_str file)
{
    struct question q;
    char id[ST_OBJECT_ID_SIZE], find[ST_OBJECT_ID_SIZE + 16], before[40];
    uint64_t until_ms = st_tracked_dropped_until_ms(t);
    if (until_ms == 0 || !begin(&q, t->s, t->e->path) || !object_of(&q, file, id))
        return false;

    snprintf(find, sizeof find, "--find-object=%s", id);
    snprintf(before, sizeof before, "--min-age=%" PRIu64, until_ms / 1000);
    const char *const args[] = {"log",  "-1",   "--format=%H", "--full-history", "-m",   "-s",
                                find,   before, "--branches",  "--remotes",      "HEAD", "--",
                                q.spec, NULL};
    return prints_line(&q, args, id, sizeof id);
}

bool st_git_head_is_dropped(const struct st_tracked *t)
{
    struct question q;
    uint64_t until_ms = st_tracked_dropped_until_ms(t);
    return until_ms != 0 && begin(&q, t->s, t->e->path) && is_older(&q, until_ms + 1000);
}

/* --- the facts -------------------------------------------------------------------------------- */

/* A commit may have followed the pull, but a commit writes no file. */
static bool comes_from_pull(const struct st_tracked *t, struct question *q)
{
    struct st_pulls pulls;
    return !st_git_is_merging(t->s) &&
           (last_moved_by(q, "pull") || st_git_find_pulls(t->s, &pulls));
}

static void observe_namesake(const struct st_tracked *t, struct question *q,
                             struct st_git_facts *git)
{
    if (!index_is_newer(t) || !st_git_head_moved(t->s))
        return;

    git->is_unmerged = is_unmerged(q);
    git->has_written = !git->is_unmerged && is_as_committed(q);
    git->was_just_committed = git->has_written && was_just_committed(t, q);
    if (!git->is_unmerged && !git->has_written)
        return;

    git->is_older = is_older(q, t->presence.deleted_ms + 1000); /* Git counts whole seconds */
    git->was_pulled = comes_from_pull(t, q);
}

static uint64_t time_of_text(const struct st_document *d, uint64_t edits)
{
    uint64_t time_ms = 0;
    for (size_t i = 0; i < d->run_count; i++)
        if (d->runs[i].edit <= edits && d->runs[i].time.ms > time_ms)
            time_ms = d->runs[i].time.ms;
    return time_ms;
}

/* If the shared text went from the shown one to this one and back: after how many edits it was this
 * one. Otherwise 0. */
static int find_undone(struct st_tracked *t, const struct st_file_facts *f, struct st_str text,
                       uint64_t *edits)
{
    uint64_t done = 0, before = 0;
    int code = f->has_shown ? st_tracked_find_until(t, text, f->shown.edits, &done) : STRATA_OK;
    if (code == STRATA_OK && done > 0 && done < f->shown.edits)
        code = st_tracked_find_until(t, f->shown_text, done, &before);
    *edits = before != 0 ? done : 0;
    return code;
}

/* A commit on top of the shown text may stem from an edit that was undone. */
static int observe_repetition(struct st_tracked *t, struct question *q, struct st_str file,
                              struct st_file_facts *f)
{
    uint64_t undone;
    int code = find_undone(t, f, f->text, &undone);
    if (undone == 0 || !st_git_head_moved(t->s) || was_just_committed(t, q))
        return code;

    char id[ST_OBJECT_ID_SIZE];
    struct st_git_facts *git = &f->git;
    git->repeats_undone = true;
    git->is_revert = object_of(q, file, id) && was_committed_before(q, "HEAD", id);
    git->was_pulled = comes_from_pull(t, q);

    /* The undoing precedes both the latest edit and the writing of the shown text. */
    uint64_t undone_ms = (uint64_t)t->e->stamp.mtime_ns / ST_NS_PER_MS;
    if (undone_ms == 0 || t->now.latest.time_ms < undone_ms)
        undone_ms = t->now.latest.time_ms;

    /* Git counts whole seconds. Within the same one, a revert counts as later. */
    git->is_older = is_older(q, git->is_revert ? undone_ms : undone_ms + 1000);
    return code;
}

static int observe_commit(struct st_tracked *t, struct question *q, struct st_str file,
                          struct st_file_facts *f)
{
    ST_AUTO(st_buf_release) struct st_buf was = st_buf_new();
    struct st_shown shown = f->has_shown ? f->shown : t->now;
    char id[ST_OBJECT_ID_SIZE];
    int code = st_tracked_read_history(t);
    if (code == STRATA_OK)
        code = st_tracked_bytes_at(t, shown.edits, shown.form, &was);
    if (code != STRATA_OK)
        return code;

    struct st_git_facts *git = &f->git;
    git->is_older = !st_str_equal(st_buf_str(&was), file) && st_git_head_is_dropped(t) &&
                    !was_just_committed(t, q);
    if (git->is_older)
        return STRATA_OK;

    git->follows_shown = st_str_equal(st_buf_str(&was), file) ||
                         !object_of(q, st_buf_str(&was), id) || is_in_history(q, id);
    if (git->follows_shown)
        return observe_repetition(t, q, file, f);

    git->was_just_committed = was_just_committed(t, q);
    git->is_older = is_older(q, time_of_text(&t->text, shown.edits));
    git->knows_shown = is_known_to_git(q, id);
    return STRATA_OK;
}

/* If HEAD had the shown text before a pull, Git has replaced the file with the pulled text, whatever
 * has happened to it since. */
static int observe_pull(struct st_tracked *t, struct question *q, struct st_file_facts *f)
{
    if (!f->git.has_pulled || !f->has_shown || f->shown.edits == 0)
        return STRATA_OK;

    /* Few texts have been shared twice, so Git is rarely asked. */
    struct st_pulls pulls;
    uint64_t edits = 0;
    int code = st_tracked_find_until(t, f->shown_text, f->shown.edits - 1, &edits);
    if (code != STRATA_OK || edits == 0 || !st_git_find_pulls(t->s, &pulls))
        return code;

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new(), after = st_buf_new();
    char id[ST_OBJECT_ID_SIZE];
    bool replaced_shown = read_committed(t, q, pulls.before, id, &before) &&
                          st_str_equal(st_buf_str(&before), f->shown_text) &&
                          read_committed(t, q, pulls.after, id, &after);
    if (!replaced_shown)
        return before.failed || after.failed ? st_lib_no_memory(t->s) : STRATA_OK;

    code = find_undone(t, f, st_buf_str(&after), &edits);
    if (edits != 0 && !was_committed_before(q, pulls.after, id))
        f->git.pulled_edits = edits;
    return code;
}

int st_git_observe(struct st_tracked *t, const struct st_observation *seen, struct st_file_facts *f)
{
    struct question q;
    bool is_new_here = f->past == ST_PAST_UNLISTED;
    f->git.has_pulled = st_tracked_was_pulled(t);
    if (f->request == ST_REQUEST_RECORD || f->shared == ST_SHARED_NONE ||
        !begin(&q, t->s, t->e->path))
        return STRATA_OK;

    int code = STRATA_OK;
    if (st_facts_are_of_namesake(f)) {
        observe_namesake(t, &q, &f->git);
    } else if (!is_new_here && t->now.edits > 0) {
        f->git.is_unmerged = st_text_find(f->text, "<<<<<<< ") != NULL && is_unmerged(&q);
        f->git.has_written = !f->git.is_unmerged && index_is_newer(t) && is_as_committed(&q);
        if (f->git.has_written)
            code = observe_commit(t, &q, st_buf_str(&seen->file), f);
        if (code == STRATA_OK && !f->git.is_unmerged)
            code = observe_pull(t, &q, f);
    }
    return code == STRATA_OK ? check_answered(t, &q) : code;
}

/* Does not wait for a running pull, whose merge driver may be waiting for this update. */
static bool find_pulls_before(strata *s, int64_t time_ns, struct st_pulls *pulls)
{
    char reflog[ST_PATH_SIZE];
    bool has_pulled =
        !st_git_is_merging(s) && st_git_only_pulled(s, pulls) && pulls->after[0] != '\0';
    return has_pulled && st_find_git_file(s->files->root, "logs/HEAD", reflog) &&
           st_file_mtime_ns(reflog) <= time_ns;
}

static int read_pulled_texts(struct st_tracked *t, struct st_observation *seen,
                             struct st_file_facts *f)
{
    int code = st_tracked_file_at(t, f->now.edits, 0, &seen->shared_text);
    f->pull.shared_text = st_buf_str(&seen->shared_text);
    f->pull.text = st_buf_str(&seen->pulled_text);
    if (code != STRATA_OK || f->disk == ST_DISK_CHANGED)
        return code;

    st_buf_reset(&seen->text);
    (void)st_tracked_lines_of(t, st_buf_str(&seen->file), &seen->text);
    f->text = f->shown_text = st_buf_str(&seen->text);
    return seen->text.failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_git_observe_pulled_text(struct st_tracked *t, struct st_observation *seen,
                               struct st_file_facts *f)
{
    /* Undoing a pull restores the shown text, so only the stamp tells of that save. */
    bool was_written = !st_file_stamp_equal(&seen->stamp, &t->e->stamp);
    bool is_new = f->past == ST_PAST_UNLISTED && f->earlier_edits == 0;
    bool has_news = f->has_shown ? f->shown.edits < f->now.edits : is_new;
    bool is_in_use = f->shared == ST_SHARED_PRESENT && f->hold == ST_PROBLEM_NONE;
    if (!was_written || !has_news || !is_in_use || f->was_saved || !st_tracked_was_pulled(t))
        return STRATA_OK;

    struct question q;
    struct st_pulls pulls;
    char id[ST_OBJECT_ID_SIZE];
    bool is_read = find_pulls_before(t->s, seen->read_ns, &pulls) && begin(&q, t->s, t->e->path) &&
                   read_committed(t, &q, pulls.after, id, &seen->pulled_text);
    if (!is_read)
        return seen->pulled_text.failed ? st_lib_no_memory(t->s) : STRATA_OK;

    int code = read_pulled_texts(t, seen, f);
    if (code != STRATA_OK || !f->has_shown)
        return code;

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    bool replaced_shown = read_committed(t, &q, pulls.before, id, &before) &&
                          st_str_equal(st_buf_str(&before), f->shown_text);
    code = before.failed ? st_lib_no_memory(t->s) : st_tracked_read(t);
    if (code == STRATA_OK && replaced_shown)
        f->pull.is_next_text = st_tracked_was_saved(t, f->pull.text, f->shown.edits);
    return code;
}

static int has_in_head(struct st_tracked *t, struct st_str lines, bool *has)
{
    ST_AUTO(st_buf_release) struct st_buf head = st_buf_new();
    int code = st_git_read_head(t, &head);
    *has = head.n > 0 && st_str_equal(st_buf_str(&head), lines);
    return code;
}

int st_git_has_committed(struct st_tracked *t, struct st_str lines, unsigned form, bool *has)
{
    /* A job began at HEAD. So any other text is its edit, even that of an earlier commit. */
    if (t->e->file.is_job_edit)
        return has_in_head(t, lines, has);

    struct question q;
    char index[ST_PATH_SIZE], id[ST_OBJECT_ID_SIZE];
    *has = false;
    if (!st_find_git_file(t->s->files->root, "index", index) || !st_exists(index) ||
        !begin(&q, t->s, t->e->path))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    int code = st_tracked_bytes_of(t, lines, form, &file);
    if (code != STRATA_OK) /* a binary file that was never shared counts as uncommitted */
        return code == STRATA_NOT_FOUND ? STRATA_OK : code;
    *has = object_of(&q, st_buf_str(&file), id) && is_in_history(&q, id);
    return check_answered(t, &q);
}

bool st_git_was_committed_since_shared(const struct st_tracked *t)
{
    struct question q;
    uint64_t shared_ms = time_of_text(&t->text, 1) + 1000; /* Git counts whole seconds */
    return begin(&q, t->s, t->e->path) && !is_older(&q, shared_ms);
}

int st_git_read_head(struct st_tracked *t, struct st_buf *lines)
{
    char index[ST_PATH_SIZE];
    if (!st_find_git_file(t->s->files->root, "index", index) || !st_exists(index))
        return STRATA_OK;

    struct st_str file;
    int code = st_git_head_file(t->s, t->e->path, &file);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code;

    (void)st_tracked_lines_of(t, file, lines);
    return lines->failed ? st_lib_no_memory(t->s) : STRATA_OK;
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
    if (t->s->files->has_asked_remotes)
        return STRATA_OK;
    ssize_t size =
        st_file_head(st_path_in(t->s->log.dir, "git-records").text, remotes, sizeof remotes);
    if (size < 0 || size > ST_PATH_SIZE || st_tracked_knows(t, text) ||
        !begin(&q, t->s, t->e->path))
        return STRATA_OK;
    t->s->files->has_asked_remotes = true;
    st_git_limit(&q.git, ASK_MS);
    for (char *rest = remotes; rest != NULL && *rest != '\0';)
        fetch_records(&q, strsep(&rest, "\n"));
    (void)t->s->take_fetched(t->s, &received);
    return received ? st_tracked_read(t) : STRATA_OK;
}
