/* hand_fix.c - see hand_fix.h. */
#include "actions/tasks/hand_fix.h"

#include "actions/output/print_lines.h"
#include "api/commits/git_target.h"
#include "api/commits/git_tree.h"
#include "api/commits/git_work.h"
#include "base/util/text_scan.h"

/* They fit a screen. The count tells of the rest. */
#define NAMED_MAX 20

/* Appends a line for each commit of the work that `earlier` lacks, which may be "". */
static bool list_commits(struct st_git_tree *t, const char *ref, const struct st_git_work *work,
                         const char *earlier, struct st_buf *lines)
{
    ST_AUTO(st_buf_release) struct st_buf revisions = st_buf_new();
    st_buf_printf(&revisions, "%s\n^%s\n", t->head, ref);
    for (size_t i = 0; i < work->left_out_count; i++)
        st_buf_printf(&revisions, "^%s\n", work->left_out[i]);
    if (st_object_id_valid(earlier))
        st_buf_printf(&revisions, "^%s\n", earlier);
    out_need_memory(!revisions.failed);

    struct st_git_call log = {.args = ST_GIT_ARGS("log", "--no-show-signature", "--ignore-missing",
                                                  "--format=%h %s", "--stdin", "--"),
                              .input = st_buf_str(&revisions),
                              .out = lines};
    return st_git_must(&t->git, &log) == ST_OK;
}

static bool read_commits(struct action_call *call, struct st_git_tree *t, const char *earlier,
                         struct hand_fix *fix)
{
    struct st_git_target target;
    if (st_git_target_find(&t->git, fix->target, &target) != ST_OK)
        return false;
    if (!st_git_has_commit(&t->git, target.ref))
        return st_git_answered(&t->git) == ST_OK;

    struct st_git_work work;
    struct st_git_work_query query = {
        .common_dir = t->common, .commit = t->head, .tip = target.ref, .ref = target.ref};
    ST_AUTO(st_buf_release) struct st_buf all = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf new_ones = st_buf_new();
    if (st_git_work_find(&t->git, &query, &work) != ST_OK ||
        !list_commits(t, target.ref, &work, "", &all) ||
        !list_commits(t, target.ref, &work, earlier, &new_ones))
        return false;

    fix->new_count = st_line_count(st_buf_str(&new_ones));
    for (struct st_str rest = st_buf_str(&all), line; st_line_next(&rest, &line); fix->count++)
        if (fix->count < NAMED_MAX)
            fix->commits = action_format(call, "%s  %s\n", fix->commits,
                                         say_cut(line.p, line.n, SAY_VALUE_SHOWN).text);
    return true;
}

int hand_fix_read(struct action_call *call, const strata_task_end *end, struct hand_fix *fix)
{
    *fix = (struct hand_fix){.target = "", .commits = ""};
    strata_landing_rule rule;
    bool lands = strata_landing_rule_get(call->s, end->id, &rule) == STRATA_OK && rule.lands;
    if (!lands || rule.target[0] == '\0' || end->no_code || call->caller.dir == NULL)
        return STRATA_OK;
    fix->target = action_format(call, "%s", rule.target);

    strata_task t;
    int code = strata_task_get(call->s, end->id, &t);
    if (code != STRATA_OK)
        return code;
    enum strata_stage stage = strata_task_stage(&t);
    fix->is_claimed = stage == STRATA_STAGE_CLAIMED;

    strata_task_details task = {.size = sizeof task};
    code = strata_task_describe(call->s, end->id, 0, &task);
    if (code != STRATA_OK)
        return code;

    /* A fix builds on the attempt that has failed. But an operator may have withdrawn a commit as unrelated. */
    const char *earlier = stage == STRATA_STAGE_FAILED ? task.commit : "";

    char dir[ST_PATH_SIZE];
    struct st_git_tree tree;
    bool has_commit = st_real_path(call->caller.dir, dir) && st_git_tree_open(dir, &tree) &&
                      st_git_tree_resolve(&tree, end->commit != NULL ? end->commit : "HEAD");
    if (!has_commit || read_commits(call, &tree, earlier, fix))
        return STRATA_OK;
    return action_refuse(call, STRATA_IO, "nothing was recorded; try again when Git works",
                         "cannot list the commits to submit: %s", tree.fault.message);
}

int hand_fix_confirm(struct action_call *call, const struct hand_fix *fix)
{
    if (fix->new_count < 2 || fix->is_claimed || call->confirm == NULL)
        return STRATA_OK;

    const char *target = action_format(call, "%s", say_shown(fix->target).text);
    const char *more = fix->count > NAMED_MAX ? "  and more\n" : "";
    if (call->confirm(action_format(call,
                                    "This would land %zu commits on %s:\n%s%sSubmit them all?",
                                    fix->count, target, fix->commits, more)))
        return STRATA_OK;

    const char *hint = action_format(call,
                                     "to submit only your fix, run `git switch -c fix %s` and "
                                     "`git cherry-pick COMMIT`, and try again",
                                     target);
    return action_refuse(call, STRATA_DENIED, hint, "nothing was submitted");
}

void hand_fix_name(struct action_call *call, const struct hand_fix *fix)
{
    if (fix->count == 0)
        return;

    action_note(call, "submitted %s for %s:", say_count(fix->count, "commit", "commits").text,
                say_shown(fix->target).text);
    for (struct st_str rest = st_str_of(fix->commits), line; st_line_next(&rest, &line);)
        action_note(call, "%.*s", (int)line.n, line.p);
    if (fix->count > NAMED_MAX)
        action_note(call, "  and %zu more", fix->count - NAMED_MAX);
}
