/* fresh_fix.c - see fresh_fix.h. */
#include "runner/scheduler/fresh_fix.h"

#include "actions/output/remarks.h"
#include "actions/output/summaries/report.h"
#include "api/internal/landing_exceptions.h"
#include "base/util/text_scan.h"
#include "engine/core/stored_phrases.h"

struct st_str fresh_fix_target(const strata_task *t)
{
    const char *phrase = strstr(t->data, ")" ST_PHRASE_FRESH_FAILED ST_PHRASE_FIX_DATA);
    struct st_str rest = st_str_of(t->data);
    struct st_str target = st_take_until(&rest, ' ');
    bool is_fix = phrase != NULL && phrase == rest.p + strlen("(") + REPORT_COMMIT_SHOWN;
    return is_fix ? target : ST_STR("");
}

int fresh_fix_cancel(struct host *h, const char *task, const char *target)
{
    strata_task_change change = strata_task_no_change();
    change.state = "cancelled";
    change.reason = host_format(h, "%s no longer needs a fix", target);
    return strata_task_update(h->s, task, &change, 0);
}

static bool has_failed(struct own_tree *t, const char *commit)
{
    json_auto_t *all = json_object();
    (void)remarks_find_fresh_failures(t->s, t->target, all);
    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at))
        if (st_text_starts(st_str_of(commit), remark_failure_of(json_object_iter_value(at)).commit))
            return true;
    return false;
}

bool fresh_fix_confirm(struct own_tree *t, bool *is_cancelled)
{
    strata_task task;
    if (strata_task_get(t->s, t->task, &task) != STRATA_OK)
        return tree_call_fail(&t->caller, "%s", strata_last_error(t->s)->message);
    if (fresh_fix_target(&task).n == 0)
        return true;

    char tip[ST_OBJECT_ID_SIZE];
    if (!st_git_resolve(tree_git_in(&t->caller, t->trees->root), t->start, tip))
        return tree_call_fail(&t->caller, "cannot read %s", t->target);
    if (has_failed(t, tip))
        return true;

    char output[TREE_ERROR_SIZE];
    int result = task_tree_check_commit(t, tip, output);
    if (result == ST_BYPASS_UNCHECKED)
        return tree_call_fail(&t->caller, "cannot tell whether %s still needs a fix: %s", t->target,
                              output);

    *is_cancelled = result == ST_BYPASS_PASSES;
    if (*is_cancelled && fresh_fix_cancel(t->h, t->task, t->target) != STRATA_OK)
        return tree_call_fail(&t->caller, "%s", strata_last_error(t->s)->message);
    return true;
}
