/* land_whole.c - see land_whole.h. */
#include "runner/merge_queue/land_whole.h"

#include "base/util/text_scan.h"
#include "runner/merge_queue/land_later.h"
#include "runner/merge_queue/land_notes.h"

/* An amend keeps the author and the time. With a new message it keeps the parents, and after a rebase the
 * subject. */
#define AMEND_FORMAT "--format=%H%x09%at %ae%x09%P%x09%s"

/* The change from one commit to another. `from` NULL: the first parent. */
struct work_span {
    const char *from, *to;
};

static char *text_of(struct land_git *g, struct st_str text)
{
    return land_format(g, "%.*s", (int)text.n, text.n > 0 ? text.p : "");
}

/* LAND_MERGE_REMOVED if the first commit lacks the change, and the second has it. */
static enum land_merged compare(struct land_git *g, struct work_span change, const char *first,
                                const char *second)
{
    enum land_merged in_first = land_merge_confirm(g, first, change.from, change.to);
    enum land_merged in_second = LAND_MERGE_REMOVED;
    if (in_first == LAND_MERGE_REMOVED)
        in_second = land_merge_confirm(g, second, change.from, change.to);

    if (in_first == LAND_MERGE_TROUBLE || in_second == LAND_MERGE_TROUBLE)
        return LAND_MERGE_TROUBLE;
    return in_second == LAND_MERGE_NEEDLESS ? LAND_MERGE_REMOVED : LAND_MERGED;
}

/* --- all of the work -------------------------------------------------------------------------- */

/* If the task's commit lacks the part too, its agent has dropped or redone that. */
static enum land_merged require_part(struct land_git *g, const struct land_merge *m,
                                     struct work_span part, const char *result)
{
    bool is_known = st_object_id_valid(part.from) && st_object_id_valid(part.to) &&
                    st_git_has_commit(land_root(g), part.to);
    return is_known ? compare(g, part, result, m->commit) : LAND_MERGED;
}

bool land_parts_change_nothing(struct land_git *g, const struct land_merge *m)
{
    for (size_t i = 0; i < m->bases->part_count; i++) {
        strata_span part = m->bases->parts[i];
        if (!st_git_do(land_root(g), "diff-tree", "--name-only", part.from, part.to))
            return st_git_no_answer(land_root(g), part.from, part.to);
        if (g->out.n > 0)
            return false;
    }
    return m->bases->part_count > 0;
}

/* Only people can revert a part. What other tasks have changed since does not count. */
static enum land_merged require_part_beneath_tasks(struct land_git *g, struct land_merge *m,
                                                   struct work_span part, const char *result)
{
    enum land_merged merged = require_part(g, m, part, result);
    if (merged != LAND_MERGE_REMOVED || strcmp(result, m->base) != 0)
        return merged;

    merged = land_confirm_beneath_tasks(g, m, part.from, part.to);
    return merged == LAND_MERGE_NEEDLESS ? LAND_MERGED : merged;
}

/* Since the hand-in, a person may have merged the first commits of the work. The base has them in its
 * history even after a revert, so the merge leaves them out. If a lander has brought them, they are another
 * task's. */
static bool find_merged_part(struct land_git *g, const struct land_merge *m, struct work_span *part)
{
    const char *fork = m->bases->fork;
    const char *shared = m->work.fork;
    if (m->work.count == 0 || fork[0] == '\0')
        return false;

    struct land_merge merged = *m;
    merged.commit = shared;
    *part = (struct work_span){fork, shared};
    bool shares_more = strcmp(fork, shared) != 0 && st_git_is_ancestor(land_root(g), fork, shared);
    return shares_more && !land_merge_find(g, &merged);
}

enum land_merged land_require_whole_work(struct land_git *g, struct land_merge *m,
                                         const char *result)
{
    struct work_span earlier_landing = {m->earlier_base, m->earlier_result};
    enum land_merged merged = require_part(g, m, earlier_landing, result);

    struct work_span part;
    if (merged == LAND_MERGED && find_merged_part(g, m, &part))
        merged = require_part_beneath_tasks(g, m, part, result);

    for (size_t i = 0; i < m->bases->part_count && merged == LAND_MERGED; i++) {
        part = (struct work_span){m->bases->parts[i].from, m->bases->parts[i].to};
        merged = require_part_beneath_tasks(g, m, part, result);
    }
    return merged;
}

/* --- no reverted work ------------------------------------------------------------------------- */

struct described {
    struct st_str id, origin, parents, subject;
};

static struct described take_described(struct st_str *lines)
{
    struct described d = {.subject = st_take_until(lines, '\n')};
    d.id = st_take_until(&d.subject, '\t');
    d.origin = st_take_until(&d.subject, '\t');
    d.parents = st_take_until(&d.subject, '\t');
    return d;
}

static bool is_alike(const struct described *own, const struct described *other)
{
    return st_str_equal(own->origin, other->origin) &&
           (st_str_equal(own->parents, other->parents) ||
            st_str_equal(own->subject, other->subject));
}

static bool are_any_alike(struct st_str own_lines, struct st_str other_lines)
{
    while (other_lines.n > 0) {
        struct described other = take_described(&other_lines);
        for (struct st_str rest = own_lines; rest.n > 0;) {
            struct described own = take_described(&rest);
            if (is_alike(&own, &other))
                return true;
        }
    }
    return false;
}

/* A mere copy is no amend: to pick a reverted commit is the usual way to bring it back on purpose. */
static bool amends(struct land_git *g, const struct described *own, const struct described *other)
{
    if (!is_alike(own, other))
        return false;

    const char *id = text_of(g, own->id);
    const char *parent = land_format(g, "%s^", id);
    if (!st_git_do(land_root(g), "cherry", text_of(g, other->id), id, parent))
        return st_git_no_answer(land_root(g), parent);
    return g->out.n > 0 && g->out.p[0] == '+';
}

/* The task's own earlier work may come back: a person has reopened the task for that. */
static bool has_landed_for_other(struct land_git *g, const struct land_merge *m,
                                 const char *original)
{
    struct land_merge earlier = *m;
    earlier.commit = original;
    if (land_merge_find(g, &earlier))
        return strcmp(earlier.result.text, m->earlier_result) != 0;
    return st_git_is_ancestor(land_root(g), original, m->base);
}

/* The files of the task's commits, one on each line. "": Git has failed, or a name does not fit a line. */
static const char *own_files(struct land_git *g, const struct land_merge *m)
{
    ST_AUTO(st_buf_release) struct st_buf lines = {.alloc = st_alloc_libc()};
    bool is_listed = st_git_do(land_root(g), "log", "--no-merges", "--format=", "--name-only", "-z",
                               "--no-renames", m->commit, "--not", m->base, "--") &&
                     st_git_names_as_lines(st_buf_str(&g->out), &lines);
    return is_listed ? text_of(g, st_buf_str(&lines)) : "";
}

/* The commits of the target that the work lacks, and those from which this lander has made some. With
 * `files`, only those that change one of them. NULL: Git has failed. */
static const char *describe_others(struct land_git *g, const struct land_scratch *scratch,
                                   const struct land_merge *m, const char *files)
{
    ST_AUTO(st_buf_release) struct st_buf input = {.alloc = g->out.alloc};
    st_buf_printf(&input, "%s\n^%s\n", m->base, m->commit);

    const char *notes =
        land_notes_read(g, st_path_in(scratch->home.text, ST_GIT_LANDED_NOTES).text);
    for (struct st_str rest = st_str_of(notes); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        const char *commit = text_of(g, st_take_until(&line, ' '));
        if (st_object_id_valid(commit))
            st_buf_printf(&input, "%s\n", commit);
    }
    if (files[0] != '\0')
        st_buf_printf(&input, "--\n%s", files);
    out_need_memory(!input.failed);

    const char *const args[] = {"--literal-pathspecs",
                                "log",
                                "--no-merges",
                                "--full-history",
                                "--no-follow",
                                "--ignore-missing",
                                AMEND_FORMAT,
                                "--stdin",
                                "--",
                                NULL};
    struct st_git_call call = {.args = args, .input = st_buf_str(&input)};
    return st_git_do_call(land_root(g), call) ? text_of(g, st_buf_str(&g->out)) : NULL;
}

static bool is_amended(struct land_git *g, const struct described *other, struct st_str own_lines)
{
    while (own_lines.n > 0) {
        struct described own = take_described(&own_lines);
        if (amends(g, &own, other))
            return true;
    }
    return false;
}

enum land_merged land_refuse_reverted_work(struct land_git *g, const struct land_scratch *scratch,
                                           const struct land_merge *m)
{
    const char *others = describe_others(g, scratch, m, "");
    if (others == NULL || !st_git_do(land_root(g), "log", "--no-merges", AMEND_FORMAT, m->commit,
                                     "--not", m->base, "--"))
        return LAND_MERGE_TROUBLE;

    struct st_str own_lines = st_str_of(text_of(g, st_buf_str(&g->out)));
    if (!are_any_alike(own_lines, st_str_of(others)))
        return LAND_MERGED;

    /* Jobs often commit within one second, and each suspect costs a merge. But an amend that has the work
     * of its original also changes its files. */
    others = describe_others(g, scratch, m, own_files(g, m));
    if (others == NULL)
        return LAND_MERGE_TROUBLE;

    enum land_merged merged = LAND_MERGED;
    for (struct st_str rest = st_str_of(others); rest.n > 0 && merged == LAND_MERGED;) {
        struct described other = take_described(&rest);
        if (!is_amended(g, &other, own_lines))
            continue;

        struct work_span original = {NULL, text_of(g, other.id)};
        if (has_landed_for_other(g, m, original.to))
            merged = compare(g, original, m->base, m->result.text);
    }
    return merged;
}
