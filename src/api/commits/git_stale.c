/* git_stale.c - see git_stale.h. */
#include "api/commits/git_stale.h"

#include "api/commits/git_apply.h"
#include "base/git/git_reflog.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Each costs several calls of Git, and a tree that lives long has seen many. */
#define MOVES_SEARCHED     8
#define WITHDRAWN_SEARCHED 20

/* A reset, or a merge or rebase with a conflict. */
struct tree_step {
    char before[ST_OBJECT_ID_SIZE], after[ST_OBJECT_ID_SIZE];
    char next[ST_OBJECT_ID_SIZE]; /* the first commit that was made since */
};

static void copy_id(char out[ST_OBJECT_ID_SIZE], struct st_str id)
{
    (void)snprintf(out, ST_OBJECT_ID_SIZE, "%.*s", (int)id.n, id.p);
}

/* --- judging a step --------------------------------------------------------------------------- */

static bool find_start(struct st_git *g, const struct st_git_work_query *query, const char *commit,
                       char start[ST_OBJECT_ID_SIZE])
{
    struct st_git_work_query of_commit = *query;
    of_commit.commit = commit;

    struct st_git_work work;
    bool is_found = st_git_work_find(g, &of_commit, &work) == ST_OK;
    memcpy(start, work.start, sizeof work.start);
    return is_found && start[0] != '\0';
}

static bool has_change(struct st_git *g, const struct st_git_work_query *query, const char *commit,
                       struct st_delta change, enum st_git_extent extent)
{
    char start[ST_OBJECT_ID_SIZE];
    return find_start(g, query, commit, start) &&
           st_git_makes_change(g, (struct st_delta){start, commit}, change, extent);
}

static bool was_made_here(struct st_git *g, const char *commit)
{
    ST_AUTO(st_buf_release) struct st_buf made = st_buf_new();
    return st_git_commits_made_here(g, &made) == ST_OK && made.n > 0 &&
           strstr(made.p, commit) != NULL;
}

struct stale_search {
    struct st_git *git;
    const struct st_git_work_query *query;
    bool may_redo;
    struct tree_step step;
    char from[ST_OBJECT_ID_SIZE], to[ST_OBJECT_ID_SIZE]; /* on which the work stood, and then */
    struct st_git_stale *found;
};

static bool has_changed_start(struct stale_search *s)
{
    return find_start(s->git, s->query, s->step.before, s->from) &&
           find_start(s->git, s->query, s->step.after, s->to) && strcmp(s->from, s->to) != 0 &&
           !(s->may_redo && was_made_here(s->git, s->from));
}

/* Whether the work has the change between the two commits. Notes if only an earlier commit of it has. */
static bool work_has(struct stale_search *s, const char *from, const char *to,
                     enum st_git_extent extent)
{
    struct st_delta change = {from, to};
    if (has_change(s->git, s->query, s->query->commit, change, extent))
        return true;

    if (strcmp(s->step.next, s->query->commit) != 0)
        s->found->is_mended |= has_change(s->git, s->query, s->step.next, change, extent);
    return false;
}

static void judge_reset(struct stale_search *s)
{
    if (has_changed_start(s) && work_has(s, s->to, s->from, ST_IN_ALL_FILES)) {
        memcpy(s->found->from, s->from, sizeof s->from);
        memcpy(s->found->to, s->to, sizeof s->to);
    }
}

/* Judges the commits of `tip` that `below` lacks. One that is on the target may have withdrawn lines from the
 * work's `files`. Any other was withdrawn as a whole. */
static void judge_withdrawn(struct stale_search *s, const char *tip, const char *below,
                            const struct st_buf *files, bool are_on_target)
{
    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new();
    if (!st_git_read(s->git, &log, "log", "--no-show-signature", "--no-merges", "--no-renames",
                     "--format=/%H %P", "--numstat", "-z", tip, "--not", below, "--"))
        st_git_no_answer(s->git, NULL);

    /* After "/COMMIT PARENT", each file has an entry "ADDED\tREMOVED\tNAME". */
    char commit[ST_OBJECT_ID_SIZE] = "";
    char parent[ST_OBJECT_ID_SIZE] = "";
    size_t count = 0;
    for (struct st_str rest = st_buf_str(&log); rest.n > 0 && count < WITHDRAWN_SEARCHED;) {
        struct st_str line = st_take_until(&rest, '\0');
        if (st_take_text(&line, "/")) {
            copy_id(commit, st_take_until(&line, ' '));
            copy_id(parent, line);
            continue;
        }

        (void)st_take_until(&line, '\t');
        bool removes = !st_str_equal(st_take_until(&line, '\t'), ST_STR("0"));
        bool is_shared = line.n > 0 && memmem(st_buf_text(files), files->n, line.p, line.n) != NULL;
        if (commit[0] == '\0' || (are_on_target && !(removes && is_shared)))
            continue;

        bool is_back = are_on_target ? work_has(s, commit, parent, ST_RESTORING_ONE_FILE)
                                     : work_has(s, parent, commit, ST_IN_ONE_FILE);
        if (is_back)
            memcpy(s->found->withdrawn, commit, sizeof commit);
        commit[0] = '\0';
        count++;
    }
}

static void judge_resolution(struct stale_search *s)
{
    if (!has_changed_start(s))
        return;

    /* The target may have moved a file, so the names before the step count, and those after it. */
    ST_AUTO(st_buf_release) struct st_buf files = st_buf_new();
    if (!st_git_read(s->git, &files, "log", "--no-show-signature", "--format=", "--name-only", "-z",
                     "-c", "--no-renames", s->step.before, s->step.next, s->query->commit, "--not",
                     s->to, "--"))
        st_git_no_answer(s->git, NULL);

    judge_withdrawn(s, s->to, s->from, &files, true);
    judge_withdrawn(s, s->from, s->query->tip, &files, false);
}

void st_git_stale_find(struct st_git *g, const struct st_git_work_query *query, bool may_redo,
                       struct st_git_stale *out)
{
    *out = (struct st_git_stale){0};
    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new();
    if (st_git_reflog_read(g, &log) != ST_OK)
        return;

    struct stale_search s = {.git = g, .query = query, .may_redo = may_redo, .found = out};
    struct tree_step *step = &s.step;
    enum st_git_move later = ST_GIT_MOVE_OTHER;
    bool ends_merge = false;
    bool rebase_has_stopped = false;
    size_t count = 0;

    /* An entry tells where the next newer one began. */
    for (struct st_str rest = st_buf_str(&log); rest.n > 0 && count < MOVES_SEARCHED;) {
        struct st_str message = st_take_until(&rest, '\0');
        copy_id(step->before, st_take_until(&message, ' '));

        bool counts = strcmp(step->before, step->after) != 0 && step->next[0] != '\0';
        bool resolves = ends_merge || (later == ST_GIT_MOVE_REBASES && rebase_has_stopped);
        if (counts && later == ST_GIT_MOVE_RESETS) {
            judge_reset(&s);
            count++;
        } else if (counts && resolves) {
            judge_resolution(&s);
            count++;
        }

        const char *text = message.n > 0 ? message.p : "";
        if (later == ST_GIT_MOVE_REBASES)
            rebase_has_stopped = false;
        rebase_has_stopped |= strstr(text, "(continue): ") != NULL;
        ends_merge = st_text_starts(message, "commit (merge)");
        later = st_git_move_of(text);

        memcpy(step->after, step->before, sizeof step->after);
        if (st_git_move_makes_commit(later))
            memcpy(step->next, step->before, sizeof step->next);
    }
}
