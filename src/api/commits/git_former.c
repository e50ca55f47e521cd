/* git_former.c - the commits that were once on a target; see git_work.h. */
#include "api/commits/git_work.h"

#include "api/commits/change_record.h"
#include "base/git/git_layout.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* About a million moves of a branch. Bytes. */
#define REFLOG_SIZE_MAX (128u * 1024 * 1024)

static void add_commit(struct st_buf *commits, struct st_str id)
{
    char text[ST_OBJECT_ID_SIZE] = "";
    if (id.n < sizeof text)
        (void)snprintf(text, sizeof text, "%.*s", (int)id.n, id.p);

    bool is_none = text[strspn(text, "0")] == '\0';
    if (st_object_id_valid(text) && !is_none)
        st_buf_printf(commits, "%s\n", text);
}

/* Most moves of a branch are of these kinds, which take nothing off it. */
static bool only_adds(struct st_str message)
{
    return st_take_text(&message, "strata land") || st_take_text(&message, "commit:");
}

/* A line of a reflog is "OLD NEW AUTHOR TIME\tMESSAGE". Entries may have expired in between, so a NEW
 * counts too unless the next entry begins there. */
static void add_from_reflog(struct st_str reflog, struct st_buf *commits)
{
    struct st_str last = ST_STR("");
    while (reflog.n > 0) {
        struct st_str message = st_take_until(&reflog, '\n');
        struct st_str ids = st_take_until(&message, '\t');
        struct st_str old = st_take_until(&ids, ' ');
        if (!st_str_equal(old, last))
            add_commit(commits, last);
        if (!only_adds(message))
            add_commit(commits, old);
        last = st_take_until(&ids, ' ');
    }
    add_commit(commits, last);
}

/* With the reftable format, only Git can read a reflog. It does not list where the first entry began. */
static void add_from_git(struct st_git *g, const char *dir, const char *ref, struct st_buf *commits)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    if (!st_git_read(g, &out, "--git-dir", dir, "rev-list", "--walk-reflogs", ref, "--")) {
        st_git_no_answer(g, ref);
        return;
    }

    size_t count = 0;
    for (struct st_str rest = st_buf_str(&out); rest.n > 0; count++)
        add_commit(commits, st_take_until(&rest, '\n'));

    char oldest[ST_PATH_SIZE];
    (void)snprintf(oldest, sizeof oldest, "%s@{%zu}", ref, count);
    char id[ST_OBJECT_ID_SIZE];
    if (st_git_resolve(g, oldest, id))
        add_commit(commits, st_str_of(id));
}

const char *st_git_history_dir(const struct st_git_work_query *query)
{
    return query->project_dir != NULL ? query->project_dir : query->common_dir;
}

static void add_earlier_tips(struct st_git *g, const struct st_git_work_query *query,
                             struct st_buf *commits)
{
    const char *dir = st_git_history_dir(query);
    if (st_git_has_reftable(dir)) {
        add_from_git(g, dir, query->ref, commits);
        return;
    }

    size_t size = 0;
    struct st_pathname path = st_path_in(dir, "logs/%s", query->ref);
    char *reflog = st_file_read(path.text, REFLOG_SIZE_MAX, &size);
    if (reflog != NULL)
        add_from_reflog((struct st_str){reflog, size}, commits);
    else if (errno != ENOENT && errno != ENOTDIR)
        st_fail_system(&g->unanswered, -errno, "cannot read %s", path.text);
    free(reflog);
}

/* Usually the target has not moved since the work began, and no process is needed to tell. */
static bool are_all_the_tip(const struct st_git_work_query *query, struct st_str commits)
{
    char tip[ST_OBJECT_ID_SIZE];
    if (!st_git_ref_read(query->common_dir, query->tip, tip))
        return false;

    while (commits.n > 0)
        if (!st_str_equal(st_take_until(&commits, '\n'), st_str_of(tip)))
            return false;
    return true;
}

enum st_code st_git_former_commits(struct st_git *g, const struct st_git_work_query *query,
                                   struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    for (const char *at = query->bases; at != NULL && *at != '\0';) {
        size_t size = strcspn(at, " \n");
        add_commit(&commits, (struct st_str){at, size});
        at += size + (at[size] != '\0');
    }
    if (query->record != NULL) {
        add_commit(&commits, st_str_of(query->record->fork));
        for (size_t i = 0; i < query->record->left_out_count; i++)
            add_commit(&commits, st_str_of(query->record->left_out[i]));
    }
    if (query->ref[0] != '\0')
        add_earlier_tips(g, query, &commits);

    st_buf_reset(out);
    if (!commits.failed && are_all_the_tip(query, st_buf_str(&commits)))
        return st_git_answered(g);

    /* Git would list HEAD if it got no commit at all. */
    st_buf_printf(&commits, "%s\n^%s\n", query->tip, query->tip);
    if (commits.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    const char *const format = "--format=%H " ST_GIT_IDENTITY_FORMAT;
    const char *const args[] = {
        "log", "--no-show-signature", "--ignore-missing", format, "--stdin", "--", NULL};
    return st_git_must(
        g, &(struct st_git_call){.args = args, .input = st_buf_str(&commits), .out = out});
}
