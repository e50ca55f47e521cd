/* file_questions.c - single questions to Git about one file, mostly for joining the shared text. */
#include "api/files/git/file_questions.h"

#include "api/coordination/ledger_access.h"
#include "api/files/git/head_files.h"
#include "api/files/versions/stored_bytes.h"
#include "base/git/git_changes.h"
#include "engine/strong/ledger/git_ledger.h"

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

bool st_git_has_unchanged(strata *s, const char *path)
{
    struct question q;
    if (!st_git_has(s, path) || !begin(&q, s, path))
        return false;

    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    const struct st_git_changes_query query = {s->files->root, .paths = &path, .path_count = 1};
    return st_git_changes_read(&q.git, &query, &changes) == ST_OK && changes.rest.n == 0;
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

/* Whether the file was last committed before this moment. */
static bool is_older(struct question *q, uint64_t time_ms)
{
    char seconds[32];
    const char *const args[] = {"log", "-1", "--format=%ct", "HEAD", "--", q->spec, NULL};
    return prints_line(q, args, seconds, sizeof seconds) &&
           strtoull(seconds, NULL, 10) < time_ms / 1000;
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

static uint64_t time_of_text(const struct st_document *d, uint64_t edits)
{
    uint64_t time_ms = 0;
    for (size_t i = 0; i < d->run_count; i++)
        if (d->runs[i].edit <= edits && d->runs[i].time.ms > time_ms)
            time_ms = d->runs[i].time.ms;
    return time_ms;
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

/* --- records that did not come along ---------------------------------------------------------- */

/* The longest wait for a fetch that the user did not ask for. Milliseconds. */
#define ASK_MS 5000

static bool fetch_records(struct question *q, const char *remote)
{
    char space[ST_PATH_SIZE];
    if (snprintf(space, sizeof space, "+refs/strata/*:refs/strata-remote/%s/*", remote) >=
        (int)sizeof space)
        return false;
    const char *const args[] = {ST_GIT_FETCH, "--", remote, space, NULL};
    struct st_git_call call = {.args = args, .network = true};
    return st_git_must(&q->git, &call) == ST_OK;
}

/* The records of a job are only in the ledger's ref, until a machine has relayed them. */
static bool fetch_records_of_jobs(strata *s)
{
    if (s->is_nested || s->is_syncing || !st_lib_carries_records(s))
        return false;

    uint64_t deadline_ms = s->deadline_ms;
    if (deadline_ms == 0)
        s->deadline_ms = st_clock_ms(ST_CLOCK_AWAKE) + ASK_MS;
    int code = st_lib_refresh(s, 0);
    s->deadline_ms = deadline_ms;
    return code == STRATA_OK;
}

bool st_git_fetch_records(strata *s)
{
    char remotes[ST_PATH_SIZE + 2];
    struct question q;
    if (s->files->has_asked_remotes)
        return false;

    s->files->has_asked_remotes = true;
    if (st_log_is_ephemeral(&s->log))
        return s->ledger != NULL && !s->is_nested && st_git_ledger_refresh(s->ledger, 0) == ST_OK;

    ssize_t size =
        st_file_head(st_path_in(s->log.dir, "git-records").text, remotes, sizeof remotes);
    if (size < 0 || size > ST_PATH_SIZE || !begin(&q, s, ""))
        return false;

    bool is_online = false;
    st_git_limit(&q.git, ASK_MS);
    for (char *rest = remotes; rest != NULL && *rest != '\0';)
        is_online |= fetch_records(&q, strsep(&rest, "\n"));

    bool received = false;
    (void)s->take_fetched(s, &received);
    if (is_online)
        received |= fetch_records_of_jobs(s);
    return received;
}
