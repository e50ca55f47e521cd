/* job_resets.c - see job_resets.h. */
#include "api/files/git/job_resets.h"

#include "api/files/git/directory_questions.h"
#include "api/files/git/head_files.h"
#include "base/git/git.h"

/* The list of conflicts for `git rerere`. To Git, an empty one means the same as none. */
#define SEAL_FILE "MERGE_RR"

static bool lacks_seal(const strata *s, char path[ST_PATH_SIZE])
{
    return st_log_is_ephemeral(&s->log) && st_find_git_file(s->files->root, SEAL_FILE, path) &&
           !st_exists(path);
}

void st_job_renew_seal(strata *s)
{
    char seal[ST_PATH_SIZE];
    if (!lacks_seal(s, seal))
        return;

    struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        r->list[i].file.may_be_unstaged = true;
    st_file_create(seal);
}

/* Git refuses to rebase over staged files. If this fails, its error names the remedy. */
void st_job_begin_staging(strata *s)
{
    if (!st_log_is_ephemeral(&s->log))
        return;

    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, s->files->root, &ignored);
    if (!st_git_ask(&git, NULL, "config", "rebase.autoStash"))
        (void)st_git_do(&git, "config", "rebase.autoStash", "true");
    st_job_renew_seal(s);
}

/* `git restore --staged --worktree .` leaves the seal. It looks like `git rm` of all uncommitted files. */
static bool may_be_restored(strata *s)
{
    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, s->files->root, &ignored);
    bool has_committed = st_git_head_mark(s) != s->files->registry.git_mark;
    return !has_committed &&
           st_git_ask(&git, NULL, "diff-index", "--cached", "--quiet", "HEAD", "--");
}

static bool has_lost_uncommitted(strata *s, const struct st_file_facts *files, size_t count)
{
    for (const struct st_file_facts *f = files; f < files + count; f++) {
        struct st_str committed;
        bool is_lost = f->disk == ST_DISK_VANISHED && f->shared == ST_SHARED_PRESENT;
        if (is_lost && st_git_head_file(s, f->path, &committed) == STRATA_NOT_FOUND)
            return true;
    }
    return false;
}

/* A file that Git has never committed leaves the index in a reset, but not with `rm`. */
int st_job_observe_vanished(strata *s, struct st_file_facts *files, size_t count)
{
    char seal[ST_PATH_SIZE];
    if (!st_log_is_ephemeral(&s->log) || !has_lost_uncommitted(s, files, count))
        return STRATA_OK;

    bool was_reset = lacks_seal(s, seal);
    if (!was_reset && !may_be_restored(s))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    if (!st_git_index_paths(s, &paths))
        return s->error.code;
    st_git_list_deleted(s, &paths);

    struct st_map known = {0};
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;)
        *st_map_at(&known, 0, st_take_until(&rest, '\0')) = 1;

    bool any_reset = false;
    for (struct st_file_facts *f = files; f < files + count; f++) {
        if (f->disk != ST_DISK_VANISHED || st_map_get(&known, 0, st_str_of(f->path)) != 0)
            continue;
        f->git.is_unstaged = was_reset;
        f->git.may_be_restored = !was_reset;
        any_reset = was_reset;
    }
    if (any_reset)
        st_lib_notice(s,
                      "shared files have vanished after a reset or checkout, so Strata writes them "
                      "again; to delete one on all machines, remove it once more");
    return st_map_release(&known) && !paths.failed ? STRATA_OK : st_lib_no_memory(s);
}

/* Of an entry that `git ls-files --debug` has printed; 0: unknown. */
static int64_t indexed_mtime_ns(struct st_str entry)
{
    uint64_t seconds, rest_ns;
    for (struct st_str line; st_line_next(&entry, &line);) {
        if (st_take_text(&line, "  mtime: ") && st_take_decimal(&line, UINT32_MAX, &seconds) &&
            st_take_text(&line, ":") && st_take_decimal(&line, UINT32_MAX, &rest_ns))
            return (int64_t)(seconds * 1000 * ST_NS_PER_MS + rest_ns);
    }
    return 0;
}

/* The index has the time at which Git last wrote a file. */
void st_job_observe_save(const struct st_tracked *t, struct st_file_facts *f)
{
    char seal[ST_PATH_SIZE];
    bool is_edit = f->has_shown && !f->git.has_written && f->hold == ST_PROBLEM_NONE;
    if (!is_edit || f->scope == ST_SCOPE_LOCAL || !lacks_seal(t->s, seal))
        return;

    ST_AUTO(st_buf_release) struct st_buf entry = st_buf_new();
    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, t->s->files->root, &ignored);
    if (!st_git_read(&git, &entry, "--literal-pathspecs", "ls-files", "--debug", "--", f->path))
        return;

    f->git.is_unstaged = entry.n == 0;
    f->git.was_reset = indexed_mtime_ns(st_buf_str(&entry)) > t->e->stamp.mtime_ns &&
                       st_git_ask(&git, NULL, "--literal-pathspecs", "diff-index", "--cached",
                                  "--quiet", "HEAD", "--", f->path);
}
