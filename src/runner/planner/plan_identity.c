/*
 * plan_identity.c - whether a text is a new version of a plan in the workspace, or another plan. Pure.
 *
 * Either mistake costs something. If a new plan passes for the old one, its "Write tests" counts as done. If a
 * new version passes for a new plan, finished work is repeated, and holds are left behind. So the verdict is clear
 * only if the signs agree, or if nothing depends on it.
 */
#include "runner/planner/plan.h"

static bool has_other_heading(const struct plan_likeness *l)
{
    return l->had_heading && !l->keeps_heading;
}

static bool keeps_most(const struct plan_likeness *l)
{
    return 2 * l->kept_count > l->task_count;
}

static bool is_mostly_new(const struct plan_likeness *l)
{
    return 2 * l->kept_size < l->text_size;
}

enum plan_verdict plan_judge_own(const struct plan_likeness *l, bool is_split)
{
    if (l->task_count == 0)
        return PLAN_IS_SAME;

    /* Whoever cancels all tasks of a split, and asks for another, rejects the split and not the work. */
    if (is_split && l->cancelled_count == l->task_count)
        return PLAN_IS_NEW;

    /* "Release 1.3" may have the very steps of "Release 1.2". */
    bool may_be_next_round =
        has_other_heading(l) && l->unfinished_count == 0 && l->repeated_count > 0;
    if (keeps_most(l))
        return may_be_next_round ? PLAN_IS_UNCLEAR : PLAN_IS_SAME;

    /* A user may have deleted what is finished. */
    if (l->kept_unfinished_count > 0)
        return has_other_heading(l) ? PLAN_IS_UNCLEAR : PLAN_IS_SAME;
    if (has_other_heading(l))
        return PLAN_IS_NEW;
    if (l->repeated_count == 0)
        return PLAN_IS_SAME;

    bool loses_most = 2 * l->kept_count < l->task_count;
    return l->unfinished_count == 0 && loses_most && is_mostly_new(l) ? PLAN_IS_NEW
                                                                      : PLAN_IS_UNCLEAR;
}

enum plan_verdict plan_judge_other(const struct plan_likeness *l, bool has_file)
{
    if (!keeps_most(l) || l->cancelled_count == l->task_count)
        return PLAN_IS_NEW;
    if (!has_file)
        return plan_judge_own(l, false);

    /* Two plans from one template share most of their lines too. */
    bool keeps_all = l->kept_count == l->task_count && !has_other_heading(l);
    bool is_telling = l->task_count > 1 || (l->keeps_heading && !is_mostly_new(l));
    return keeps_all && is_telling ? PLAN_IS_SAME : PLAN_IS_UNCLEAR;
}
