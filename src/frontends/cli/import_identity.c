/* import_identity.c - see import_identity.h. */
#include "frontends/cli/import_identity.h"

#include "actions/output/plan_files.h"
#include "engine/markdown/task_planned.h"
#include "runner/planner/plan_version.h"

const struct cli_option opt_new_plan = {
    "--new-plan", 0, NULL, "add all tasks anew, and leave those of any earlier plan as they are",
    0};
const struct cli_option opt_same_plan = {
    "--same-plan", 0, NULL, "update the tasks of the plan that the file had, or that it resembles",
    0};

enum plan_verdict cli_plan_choice(struct cli *c)
{
    if (cli_given(c, &opt_new_plan) && cli_given(c, &opt_same_plan))
        cli_usage(c, "pass either --new-plan or --same-plan");
    if (cli_given(c, &opt_new_plan))
        return PLAN_IS_NEW;
    return cli_given(c, &opt_same_plan) ? PLAN_IS_SAME : PLAN_IS_UNCLEAR;
}

/* --- the decision ----------------------------------------------------------------------------- */

static const char *plan_words(struct cli *c, const struct plan *p, const char *name)
{
    struct st_str rest = st_str_of(name);
    if (strcmp(name, p->name) == 0)
        return "the plan that it had before";
    if (!st_take_text(&rest, ST_EARLIER_PLAN))
        return cli_format(c, "the plan %s", name);

    (void)st_take_until(&rest, ':');
    return cli_format(c, "an earlier plan in %s", rest.p);
}

static const char *doubt_words(struct cli *c, const struct plan *p)
{
    return cli_format(c, "%s has %zu of the %s of %s", p->name, p->doubt.kept_count,
                      say_count(p->doubt.task_count, "task", "tasks").text,
                      plan_words(c, p, p->doubt.name));
}

static bool is_about_own_name(const struct plan *p)
{
    return strcmp(p->doubt.name, p->name) == 0;
}

/* A "no" gives what happens without a terminal. */
static enum plan_verdict ask(struct cli *c, const struct plan *p)
{
    (void)cli_flush(c);
    say_put(stderr, "%s. %s", doubt_words(c, p),
            is_about_own_name(p) ? "Is it a new plan, whose tasks all have to be done?"
                                 : "Is it a version of that plan, whose tasks it should update?");
    return cli_confirm() == is_about_own_name(p) ? PLAN_IS_NEW : PLAN_IS_SAME;
}

static void tell_result(struct cli *c, const struct plan *p)
{
    const struct plan_likeness *old = &p->old_plan;
    if (p->doubt.name != NULL && is_about_own_name(p))
        cli_warn(c, "%s, and counts as a new version of it; for a new plan, pass --new-plan",
                 doubt_words(c, p));
    else if (p->doubt.name != NULL)
        cli_warn(c,
                 "%s; pass --same-plan to update that plan's tasks, or --new-plan to add all anew",
                 doubt_words(c, p));

    if (p->is_new && old->task_count > 0 && old->cancelled_count == old->task_count)
        cli_note(c, "all earlier tasks of %s are cancelled, so it gets new ones", p->name);
    else if (p->is_new && old->unfinished_count > 0)
        cli_warn(
            c, "%s counts as a new plan, so the old one keeps its %s; `strata list` shows them",
            p->name, say_count(old->unfinished_count, "unfinished task", "unfinished tasks").text);
    else if (p->is_new && old->task_count > 0)
        cli_note(c, "%s counts as a new plan, and its earlier tasks stay as they are", p->name);

    if (p->former_name != NULL)
        cli_note(c, "%s is a copy or a new version of %s, and takes over its tasks", p->name,
                 plan_words(c, p, p->former_name));
}

/* An import cuts a file in other places than a model does, and so would add ready twins of its tasks. */
static int check_unplanned(struct cli *c, const struct plan *p)
{
    for (const struct plan_earlier *e = p->earlier; e < p->earlier + p->earlier_count; e++)
        if (e->is_planned && e->is_in_text && e->stage != STRATA_STAGE_CANCELLED)
            return cli_error(c, STRATA_CONFLICT,
                             "nothing was written; update them with `strata plan CLIENT FILE`, or "
                             "add all tasks a second time with --new-plan",
                             "%s has its tasks from `strata plan` already, such as #%s", p->name,
                             e->id);
    return 0;
}

int cli_identify_plan(struct cli *c, struct plan *p, struct plan_question question, bool may_ask)
{
    int status = plan_find_earlier(cli_host(c), p, question);
    if (status == 0 && p->doubt.name != NULL && may_ask) {
        question.choice = ask(c, p);
        status = plan_find_earlier(cli_host(c), p, question);
    }
    if (status == 0 && !question.is_split)
        status = check_unplanned(c, p);
    if (status == 0)
        tell_result(c, p);
    return status;
}

static bool cancels_task(const struct plan *p)
{
    for (const struct plan_earlier *e = p->earlier; e < p->earlier + p->earlier_count; e++)
        if (e->is_planned && !e->is_in_text && !e->has_begun && e->stage != STRATA_STAGE_CANCELLED)
            return true;
    return false;
}

static bool is_refused(const struct plan *p, const struct plan_version_verdict *version,
                       enum cli_text_kind kind)
{
    if (kind != CLI_TEXT_TO_SPLIT && !version->is_of_other_replica)
        return false;
    if (kind == CLI_TEXT_EXPORT && !version->is_in_git)
        return false;
    return version->is == PLAN_VERSION_BEHIND || cancels_task(p);
}

int cli_check_version(struct cli *c, const struct plan *p, const char *digest,
                      enum cli_text_kind kind)
{
    if (digest == NULL || digest[0] == '\0')
        return 0;

    struct plan_version_verdict version =
        plan_version_judge(cli_host(c), p->name, p->former_name, digest);
    if (version.is == PLAN_VERSION_CURRENT)
        return 0;

    bool is_meant = cli_given(c, &opt_same_plan) || cli_given(c, &opt_new_plan);
    if (is_meant || !is_refused(p, &version, kind)) {
        cli_warn(c, "%s; to get that version, %s", version.text, version.remedy);
        return 0;
    }

    const char *or_new = p->former_name != NULL ? "; if it is another plan, --new-plan" : "";
    const char *hint = cli_format(
        c, "nothing was changed; %s. To replace that version with this one, pass --same-plan%s",
        version.remedy, or_new);
    return cli_error(c, STRATA_CONFLICT, hint, "%s", version.text);
}

/* --- requests --------------------------------------------------------------------------------- */

void cli_request_for_plan(struct cli *c, const struct plan *p, struct cli_task_import *request)
{
    request->is_new_plan = p->is_new;
    request->is_guessed = !p->is_chosen;
    request->is_distinct = p->doubt.has_other_heading;
    if (p->former_name != NULL)
        request->former_name = cli_format(c, "%s", p->former_name);
}

struct cli_task_import cli_request_for_proposal(struct cli *c, const struct import *im,
                                                struct cli_task_import request)
{
    char root[STRATA_PATH_SIZE] = ".";
    (void)strata_work_tree(c->dir, root);
    request.path = cli_format(c, "%s", plan_file_path(root, im->plan).text);
    request.name = request.name != NULL ? request.name : im->plan;
    request.source = im->plan;
    return request;
}

/* The new tasks have the lines of those that they replace, so that work would be done twice. */
int cli_check_replaced(struct cli *c, const struct cli_task_import *request,
                       const struct import *im)
{
    if (im->replaces.n == 0)
        return 0;

    ST_AUTO(plan_release)
    struct plan now = {.name = request->former_name != NULL ? request->former_name : request->name};
    int status = plan_find_earlier(
        cli_host(c), &now, (struct plan_question){.choice = PLAN_IS_SAME, .has_own_name = true});

    struct st_map replaced = {0};
    for (struct st_str keys = im->replaces, key; st_line_next(&keys, &key);)
        *st_map_at(&replaced, 0, key) = 1;

    for (size_t i = 0; i < now.earlier_count && status == 0; i++)
        if (now.earlier[i].has_begun &&
            st_map_get(&replaced, 0, st_str_of(now.earlier[i].key)) != 0)
            status = cli_error(
                c, STRATA_CONFLICT, "nothing was added; plan again, perhaps after `strata pause`",
                "#%s has begun meanwhile, and the proposal would replace it", now.earlier[i].id);
    out_need_memory(st_map_release(&replaced));
    return status;
}
