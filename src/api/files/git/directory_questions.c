/* directory_questions.c - what tracked directories and patterns ask of Git. */
#include "api/files/git/directory_questions.h"

#include "api/files/disk/replacing.h"
#include "api/files/git/file_questions.h"

#include <stdio.h>

/* Git writes the files, then its index, then the reflog. The last step takes less than this. */
#define GIT_STEP_MS 100
/* A Git command that is still at work after so many steps counts as one that moves HEAD. */
#define GIT_STEPS_MAX 20

/* All 0 if it is missing. */
static struct st_file_stamp git_file_stamp(const strata *s, const char *name)
{
    char path[ST_PATH_SIZE];
    bool has_git = st_find_git_file(s->files->root, name, path);
    return has_git ? st_file_stamp_follow(path) : (struct st_file_stamp){0};
}

int st_files_run_git(strata *s, struct st_git_call *call)
{
    struct st_git git;
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, s->files->root, &fault);
    return st_git_must(&git, call) == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}

/* --- HEAD ------------------------------------------------------------------------------------- */

uint64_t st_git_head_mark(strata *s)
{
    const struct st_file_list *r = &s->files->registry;
    size_t i = 0;
    while (i < r->count && r->list[i].scope != ST_SCOPE_DIRECTORY)
        i++;
    if (i == r->count)
        return 0;

    struct st_file_stamp reflog = git_file_stamp(s, "logs/HEAD");
    if (reflog.inode != 0)
        return reflog.size;

    /* Without that file, a checkout, reset or merge still changes one of these. */
    return (uint64_t)git_file_stamp(s, "HEAD").mtime_ns +
           (uint64_t)git_file_stamp(s, "ORIG_HEAD").mtime_ns +
           (uint64_t)git_file_stamp(s, "reftable").mtime_ns;
}

static bool is_git_at_work(const strata *s)
{
    int64_t index_ns = git_file_stamp(s, "index").mtime_ns;
    int64_t age_ms = (st_clock_ns(ST_CLOCK_WALL) - index_ns) / (int64_t)ST_NS_PER_MS;
    return git_file_stamp(s, "index.lock").inode != 0 || (age_ms >= 0 && age_ms < GIT_STEP_MS);
}

bool st_git_is_merging(const strata *s)
{
    static const char *const signs[] = {"MERGE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD",
                                        "rebase-merge", "rebase-apply"};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (git_file_stamp(s, signs[i]).inode != 0)
            return true;
    return false;
}

/* A commit moves HEAD too, but touches no file. A landing only adds commits, so its deletions are meant too. */
static bool has_only_commits(struct st_str reflog)
{
    struct st_str line;
    while (st_line_next(&reflog, &line)) {
        /* `git gc` adds a tab to an entry without a message, so an old newline can follow the mark. */
        if (st_text_trim(line, "\n").n == 0)
            continue;

        (void)st_take_until(&line, '\t');
        bool is_commit = st_text_starts(line, "commit") && !st_text_starts(line, "commit (merge)");
        if (!is_commit && !st_text_starts(line, "strata land"))
            return false;
    }
    return true;
}

bool st_git_head_moved(strata *s)
{
    for (int i = 0; is_git_at_work(s); i++) {
        if (i == GIT_STEPS_MAX)
            return true;
        s->log.env->sleep_ns(s->log.env->ctx, GIT_STEP_MS * ST_NS_PER_MS);
    }

    /* An unfinished merge has changed files, and may still be aborted. */
    if (st_git_is_merging(s))
        return true;

    uint64_t mark = s->files->registry.git_mark;
    if (st_git_head_mark(s) == mark)
        return false;

    ST_AUTO(st_buf_release) struct st_buf reflog = st_buf_new();
    char path[ST_PATH_SIZE];
    if (!st_find_git_file(s->files->root, "logs/HEAD", path) ||
        st_files_read(s, path, &reflog, NULL) != STRATA_OK || reflog.n == 0)
        return true;

    /* If the mark is beyond the end, the reflog is new or was pruned. */
    size_t start = mark < reflog.n ? (size_t)mark : 0;
    return !has_only_commits(st_text_from(st_buf_str(&reflog), start));
}

static void take_commit_id(struct st_str *line, char id[ST_OBJECT_ID_SIZE])
{
    struct st_str word = st_take_until(line, ' ');
    snprintf(id, ST_OBJECT_ID_SIZE, "%.*s", (int)word.n, word.p);
}

bool st_git_only_pulled(strata *s, struct st_pulls *pulls)
{
    ST_AUTO(st_buf_release) struct st_buf reflog = st_buf_new();
    char path[ST_PATH_SIZE];
    *pulls = (struct st_pulls){0};
    if (!st_find_git_file(s->files->root, "logs/HEAD", path) ||
        st_files_read(s, path, &reflog, NULL) != STRATA_OK)
        return false;

    uint64_t mark = s->files->registry.git_mark;
    if (mark > reflog.n)
        return false;

    bool has_pulled = false;
    struct st_str rest = st_text_from(st_buf_str(&reflog), (size_t)mark);
    for (struct st_str line; st_line_next(&rest, &line);) {
        if (has_only_commits(line))
            continue;

        /* An entry is "OLD NEW AUTHOR TIME\tACTION". */
        struct st_str ids = st_take_until(&line, '\t');
        if (!st_text_starts(line, "pull"))
            return false;
        take_commit_id(&ids, has_pulled ? pulls->after : pulls->before);
        take_commit_id(&ids, pulls->after);
        has_pulled = true;
    }
    return true;
}

bool st_git_find_pulls(strata *s, struct st_pulls *pulls)
{
    return st_git_head_moved(s) && !st_git_is_merging(s) && st_git_only_pulled(s, pulls) &&
           pulls->after[0] != '\0';
}

/* --- files that were deleted before tracking began -------------------------------------------- */

static bool is_received(const struct st_file_facts *f)
{
    return f->scope == ST_SCOPE_DIRECTORY && f->disk == ST_DISK_MISSING && !f->has_shown &&
           f->shared == ST_SHARED_PRESENT && f->request == ST_REQUEST_NONE;
}

/* The limit keeps a long history from slowing down each new file. Without a commit, Git fails and lists none. */
void st_git_list_deleted(strata *s, struct st_buf *out)
{
    const char *const uncommitted[] = {
        "diff-index", "--diff-filter=D", "--name-only", "-z", "HEAD", "--", NULL};
    const char *const committed[] = {"log",
                                     "--since=90.days.ago",
                                     "--diff-filter=D",
                                     "--no-renames",
                                     "--format=",
                                     "--name-only",
                                     "-z",
                                     "HEAD",
                                     "--",
                                     NULL};
    ST_AUTO(st_buf_release) struct st_buf more = st_buf_new();
    struct st_git git;
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, s->files->root, &fault);
    if (st_git_must(&git, &(struct st_git_call){uncommitted, .out = out}) == ST_OK &&
        st_git_must(&git, &(struct st_git_call){committed, .out = &more}) == ST_OK)
        st_buf_add_str(out, st_buf_str(&more));
}

/* Whoever has edited or restored the file wants it. */
static int has_only_committed_text(strata *s, const char *path, bool *has)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, st_files_entry(s, path));
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int code = st_tracked_read(&t);
    bool is_untouched = code == STRATA_OK && !t.presence.is_written;
    for (size_t i = 0; is_untouched && i < t.text.run_count; i++)
        is_untouched = t.text.runs[i].found;
    if (!is_untouched)
        return code;

    st_document_text(&t.text, &text);
    return text.failed ? st_lib_no_memory(s)
                       : st_git_has_committed(&t, st_buf_str(&text), t.now.form, has);
}

int st_git_observe_deleted(strata *s, struct st_file_facts *files, size_t count)
{
    size_t first = 0;
    while (first < count && !is_received(&files[first]))
        first++;
    if (first == count || git_file_stamp(s, "index").inode == 0)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    struct st_map deleted = {0};
    st_git_list_deleted(s, &paths);
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;)
        *st_map_at(&deleted, 0, st_take_until(&rest, '\0')) = 1;

    int code = STRATA_OK;
    for (struct st_file_facts *f = files + first; code == STRATA_OK && f < files + count; f++)
        if (is_received(f) && st_map_get(&deleted, 0, st_str_of(f->path)) != 0)
            code = has_only_committed_text(s, f->path, &f->git.was_deleted);
    return st_map_release(&deleted) && !paths.failed ? code : st_lib_no_memory(s);
}

/* --- the index -------------------------------------------------------------------------------- */

void st_git_list_changed(strata *s, struct st_buf *out)
{
    struct st_git_call call = {
        ST_GIT_ARGS("ls-files", "-z", "--modified", "--others", "--exclude-standard"), .out = out};
    (void)st_files_run_git(s, &call);
}

bool st_git_index_paths(strata *s, struct st_buf *out)
{
    const char *const args[] = {"ls-files", "-z", NULL};
    struct st_git_call call = {args, .out = out};
    return st_files_run_git(s, &call) == STRATA_OK;
}

static struct st_str folder_of(struct st_str path)
{
    while (path.n > 0 && path.p[path.n - 1] != '/')
        path.n--;
    return path;
}

/* With the last committed file of a folder, Git also removes the ignored ones. */
int st_git_observe_sparse(strata *s, struct st_file_facts *files, size_t count)
{
    if (git_file_stamp(s, "info/sparse-checkout").inode == 0)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf index = st_buf_new();
    const char *const args[] = {"ls-files", "-t", "-z", NULL};
    int code = st_files_run_git(s, &(struct st_git_call){args, .out = &index});

    enum { SKIPPED = 1, CHECKED_OUT = 2 };
    struct st_map states = {0};
    for (struct st_str rest = st_buf_str(&index); code == STRATA_OK && rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        size_t state = st_str_equal(st_take_until(&path, ' '), ST_STR("S")) ? SKIPPED : CHECKED_OUT;
        *st_map_at(&states, 0, path) = state;
        *st_map_at(&states, 0, folder_of(path)) |= state;
    }

    for (struct st_file_facts *f = files; f < files + count; f++) {
        struct st_str path = st_str_of(f->path);
        f->git.is_sparse = st_map_get(&states, 0, path) == SKIPPED ||
                           st_map_get(&states, 0, folder_of(path)) == SKIPPED;
    }
    return st_map_release(&states) ? code : st_lib_no_memory(s);
}

void st_git_await_index(strata *s)
{
    for (int i = 0; i < GIT_STEPS_MAX && git_file_stamp(s, "index.lock").inode != 0; i++)
        s->log.env->sleep_ns(s->log.env->ctx, GIT_STEP_MS * ST_NS_PER_MS);
}
