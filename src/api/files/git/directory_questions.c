/* directory_questions.c - what tracked directories and patterns ask of Git. */
#include "api/files/git/directory_questions.h"

#include "api/files/git/file_questions.h"
#include "api/files/git/texts.h"

#include <stdio.h>

/* The wait for the lock of the index. */
#define GIT_STEP_MS   100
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

bool st_git_head_has_moved(const strata *s)
{
    return s->files->git != NULL && s->files->git->move_count > 0;
}

/* --- files that were deleted before tracking began -------------------------------------------- */

static bool is_received(const struct st_file_facts *f)
{
    return f->scope == ST_SCOPE_DIRECTORY && f->disk == ST_DISK_MISSING && !f->has_shown &&
           f->shared == ST_SHARED_PRESENT && f->request == ST_REQUEST_NONE;
}

/* Appends the paths that this worktree or its recent commits have deleted, each with a NUL.
 * The limit keeps a long history from slowing down each new file. Without a commit, Git fails and lists none. */
static void list_deleted(strata *s, struct st_buf *out)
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

    /* The files were observed with the activity. It keeps the list for the next group of a large update. */
    ST_ASSERT(s->files->git != NULL);
    struct st_git_listing *deleted = &s->files->git->deleted;
    if (!deleted->is_read) {
        list_deleted(s, &deleted->text);
        for (struct st_str rest = st_buf_str(&deleted->text); rest.n > 0;)
            *st_map_at(&deleted->offsets, 0, st_take_until(&rest, '\0')) = 1;
        deleted->is_read = true;
    }
    if (deleted->text.failed || deleted->offsets.failed)
        return st_lib_no_memory(s);

    int code = STRATA_OK;
    for (struct st_file_facts *f = files + first; code == STRATA_OK && f < files + count; f++)
        if (is_received(f) && st_map_get(&deleted->offsets, 0, st_str_of(f->path)) != 0)
            code = has_only_committed_text(s, f->path, &f->git.was_deleted);
    return code;
}

/* --- the index -------------------------------------------------------------------------------- */

void st_git_list_as_staged(strata *s, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    struct st_git_call call = {ST_GIT_ARGS("ls-files", "-z", "-t", "--cached", "--modified"),
                               .out = &said};
    (void)st_files_run_git(s, &call);

    /* Git lists a modified file twice: with the tag H, and then with C. */
    size_t size_before = out->n;
    for (struct st_str rest = st_buf_str(&said); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (st_take_text(&path, "H ")) {
            size_before = out->n;
            st_buf_add_item(out, path);
        } else if (st_take_text(&path, "C ")) {
            st_buf_truncate(out, size_before);
        }
    }
}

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

bool st_git_is_job_cleaned(strata *s, const struct st_update_facts *update)
{
    bool has_lost_any = false;
    for (const struct st_file_facts *f = update->files; f < update->files + update->file_count; f++)
        has_lost_any |= st_facts_may_be_of_git(update, f) && !f->git.was_committed;
    if (!has_lost_any || !st_log_is_ephemeral(&s->log))
        return false;

    struct st_git_activity *a = s->files->git;
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_still_staged =
            st_git_staged(a, e->path).blob.n > 0 && st_git_last_staged(a, e->path).blob.n > 0;
        if (is_still_staged && !st_git_commit_has(a, a->last.head, e->path))
            return false;
    }
    st_lib_notice(s, "shared files have vanished after a reset or checkout, so Strata writes them "
                     "again; to delete one on all machines, remove it once more with `rm`");
    return true;
}

void st_git_await_index(strata *s)
{
    for (int i = 0; i < GIT_STEPS_MAX && git_file_stamp(s, "index.lock").inode != 0; i++)
        s->log.env->sleep_ns(s->log.env->ctx, GIT_STEP_MS * ST_NS_PER_MS);
}

bool st_git_is_shallow(const strata *s)
{
    return git_file_stamp(s, "shallow").inode != 0;
}
