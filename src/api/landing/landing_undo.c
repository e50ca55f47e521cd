/*
 * landing_undo.c - a person takes the work of a task off its target.
 *
 * An undo is a new task whose commit is the revert. So the lander checks and lands it as any other, and
 * gives a conflict to an agent. There are two steps that last. The first pins the revert, which changes
 * nothing else. The second is one record: it adds that task as handed in, and takes "done" from the undone
 * ones. So a kill leaves all or nothing, and a second call finds the first one's task.
 *
 * An undone task has `undone`, a link to the new task, and waits for it. The new task has `undoes`, their
 * numbers. It is done only with work that takes their code off (undo_work.h). If it is cancelled, they are
 * done again (api/tasks/task_cancel_undo.h).
 */
#include "api/commits/composed.h"
#include "api/landing/undo_record.h"

#include "api/commits/git_run_branch.h"
#include "api/commits/git_span.h"
#include "api/internal/front_rules.h"
#include "api/tasks/task_cancel_undo.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"

#include <stdio.h>
#include <stdlib.h>

/* Each repeat needs a task to have changed just while Git made the revert. */
#define SURVEYS_MAX 5
/* Of the undone task's title. Bytes. */
#define TITLE_TAKEN_MAX 200

static void make_title(struct st_undoing *u, const char *title)
{
    struct st_str first_line = {title, strcspn(title, "\r\n")};
    size_t size = st_text_cut(first_line, TITLE_TAKEN_MAX).n;
    snprintf(u->title, sizeof u->title, "Undo task %s: %.*s", u->entity + 1, (int)size, title);
}

/* --- refusals --------------------------------------------------------------------------------- */

static int refuse_undo_of_undo(strata *s, const strata_task *t)
{
    if (st_task_is_called_off(t))
        return st_task_refuse_called_off(s, t);

    st_lib_fail(s, ST_CONFLICT, "%s is itself an undo: a task that reverts the code of another",
                t->id);
    if (strata_task_value(t, "landed")[0] == '\0')
        return st_lib_hint_format(s, "it has not landed; to call it off: strata cancel %s", t->id);

    const char *undone = strata_task_value(t, "undoes");
    return st_lib_hint_format(s, "to have the work done again: strata reopen %.*s",
                              (int)strcspn(undone, " "), undone);
}

/* Sets u->order->task if the task is undone already. */
static int read_task(struct st_undoing *u)
{
    strata *s = u->s;
    struct st_task_now now;
    int code = st_task_now(s, u->order->id, &now);
    if (code != STRATA_OK)
        return code;

    memcpy(u->entity, now.entity, sizeof u->entity);
    make_title(u, now.t.title);

    const char *id = u->entity + 1;
    if (strata_task_value(&now.t, "undoes")[0] != '\0')
        return refuse_undo_of_undo(s, &now.t);
    if (st_text_starts(st_str_of(now.t.key), ST_MERGE_KEY_PREFIX)) {
        st_lib_fail(s, ST_CONFLICT,
                    "%s has merged the work of others into the run's branch, and such a merge "
                    "cannot be undone",
                    id);
        return st_lib_hint(s, "to change how it has resolved a conflict, add a task");
    }
    if (now.t.group) {
        st_lib_fail(s, ST_CONFLICT, "%s is a group, so it has no code of its own", id);
        return st_lib_hint_format(s, "undo its subtasks; see: strata list --all --parent %s", id);
    }

    strata_range range = {.size = sizeof range};
    code = strata_task_range(s, u->entity, 0, &range);
    memcpy(u->order->task, range.undone_by, sizeof u->order->task);
    if (code != STRATA_OK || range.span_count > 0)
        return code;

    st_lib_fail(s, ST_CONFLICT, "no code of %s has landed, so there is nothing to undo", id);
    return st_lib_hint_format(s,
                              "`strata cancel %s` drops the task, and `strata reopen %s` has it "
                              "done again",
                              id, id);
}

/* A forge deletes a night's branch after its merge. A dry run does not make it again. */
static int fetch_target(struct st_undoing *u)
{
    struct hand_in *work = &u->work;
    struct st_git *git = &work->tree.git;
    strata_landing_settings rule = {.size = sizeof rule};
    int code = strata_landing_settings_get(u->s, u->entity, &rule);
    if (code != STRATA_OK)
        return code;

    struct st_git_night night = {.notice = ""};
    bool is_night =
        rule.from[0] != '\0' && st_git_night_find(git, work->target, rule.from, &night) == ST_OK;
    if (is_night && u->order->dry_run)
        return STRATA_OK;

    enum st_code fetched =
        is_night ? st_git_night_ensure(git, &night) : st_git_target_fetch(git, &work->place);
    if (night.notice[0] != '\0')
        st_lib_notice(u->s, "%s", night.notice);
    return fetched == ST_OK ? STRATA_OK : st_lib_fault(u->s, &work->tree.fault);
}

static int find_target(struct st_undoing *u)
{
    strata *s = u->s;
    struct hand_in *work = &u->work;
    *work = (struct hand_in){.entity = u->entity};
    int code = st_hand_in_read(s, work);
    if (code != STRATA_OK)
        return code;

    st_hand_in_open(s, work);
    if (work->target[0] == '\0' || !work->in_git) {
        st_lib_fail(s, ST_DENIED, "this machine has no target branch for %s", u->entity + 1);
        if (work->in_git && st_exists(st_path_in(work->tree.root, ST_RULES_FILE).text))
            return st_lib_hint(
                s, "nothing was recorded; approve " ST_RULES_FILE
                   " with `strata rules --approve`, or set one with `strata rules --land BRANCH`");
        return st_lib_hint(s, "nothing was recorded; in the repository, set one with `strata rules "
                              "--land BRANCH`");
    }

    if (work->place.remote[0] == '\0' && !st_git_has_commit(&work->tree.git, work->place.ref)) {
        st_lib_fail(s, ST_NOT_FOUND, "the target branch %s does not exist", work->target);
        code = st_lib_hint(
            s, "nothing was recorded; if it was renamed, run: strata rules --land BRANCH");
    }
    code = st_hand_in_if_answered(s, work, code);
    if (code != STRATA_OK)
        return code;

    /* The lander's manner, because a fetch may need the person's password. */
    st_git_init_at(&work->tree.git, ST_GIT_FOR_LANDING, work->tree.root, &work->tree.fault);
    return fetch_target(u);
}

/* The revert would find nothing to do, and the next pull would bring the code. */
static int refuse_missing_pull(struct st_undoing *u, const char *entity, const strata_range *range)
{
    struct hand_in *work = &u->work;
    if (work->place.remote[0] != '\0' || range->span_count == 0)
        return STRATA_OK;

    char pattern[ST_NAME_SIZE_MAX + 32];
    snprintf(pattern, sizeof pattern, "refs/remotes/*/%s", work->target);
    const char *commit = range->spans[range->span_count - 1].to;
    struct st_git *git = &work->tree.git;
    ST_AUTO(st_buf_release) struct st_buf remote = st_buf_new();
    if (st_git_has_commit(git, commit) && st_git_is_unmerged(git, commit, work->place.ref))
        (void)st_git_ask(git, &remote, "for-each-ref", "--count=1", "--format=%(refname:short)",
                         "--contains", commit, pattern);
    if (remote.n == 0 || st_range_fate(work, range) != ST_RANGE_GONE)
        return STRATA_OK;

    st_lib_fail(u->s, ST_CONFLICT, "the code of %s is on %.*s, but not on your %s", entity + 1,
                (int)strcspn(remote.p, "\n"), remote.p, work->target);
    return st_lib_hint(u->s, "nothing was recorded; run `git pull` first");
}

/* The branch on which it has landed may since have been renamed, pushed, or merged into the target. After a
 * rewrite, no merge may show the whole change there. But if the old branch is gone, a part is enough. */
static bool has_come_along(struct hand_in *work, const char *branch, const strata_range *range)
{
    struct st_git_target old;
    bool exists = st_git_target_find(&work->tree.git, branch, &old) == ST_OK &&
                  st_git_has_commit(&work->tree.git, old.ref);
    if (exists)
        return st_range_has_reached(work, range);
    return st_range_fate(work, range) != ST_RANGE_GONE;
}

static int check_repositories(struct st_undoing *u, const char *entity, const strata_range *range)
{
    struct st_git *git = &u->work.tree.git;
    for (size_t i = 0; i < range->span_count; i++) {
        if (st_composed_check_work(git, range->spans[i].to, u->work.target) != ST_OK)
            return st_lib_fail(u->s, git->fault->code, "%s cannot be undone: %.240s", entity + 1,
                               git->fault->message);
    }
    return STRATA_OK;
}

/* The new task takes its target from the place of the first. A rule of that task alone would not reach it. */
static int check_target(struct st_undoing *u, const char *entity)
{
    strata *s = u->s;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_landing_rule stored;
    struct st_attribute a;
    struct st_str landed = {0};
    strata_range range = {0};
    enum st_code got = st_landing_rule_read(s, entity, &stored);
    if (got == ST_OK)
        got = st_range_read(s, entity, &range);
    if (got == ST_OK)
        got = st_task_shown(s, entity, "landed", &landed, &a);
    char branch[ST_NAME_SIZE_MAX + 1] = "";
    if (st_take_text(&landed, "on "))
        snprintf(branch, sizeof branch, "%.*s", (int)landed.n, landed.p);
    code = st_lib_end_with(s, got);
    if (code == STRATA_OK && st_target_has_members(branch))
        code = check_repositories(u, entity, &range);
    if (code != STRATA_OK)
        return code;

    bool is_elsewhere = branch[0] != '\0' && strcmp(branch, u->work.target) != 0;
    bool has_own_rule = strcmp(stored.parts[ST_LAND_TARGET].scope, u->entity) == 0;
    bool would_reach = !has_own_rule && (!is_elsewhere || has_come_along(&u->work, branch, &range));
    code = st_hand_in_if_answered(s, &u->work, refuse_missing_pull(u, entity, &range));
    if (code != STRATA_OK || would_reach)
        return code;

    st_lib_fail(s, ST_CONFLICT,
                "an undo would go to another branch than the one on which %s landed", entity + 1);
    return st_lib_hint(s, "nothing was recorded; give its channel that target branch with `strata "
                          "rules`, or use `git revert`");
}

static int check_node(struct st_undoing *u, const struct st_undo_node *node)
{
    strata *s = u->s;
    const char *id = node->entity + 1;
    if (node->role == STRATA_UNDO_SHARES && !u->order->dry_run) {
        st_lib_fail(s, ST_CONFLICT, "the commits of %s also contain the work of %s", u->entity + 1,
                    id);
        return st_lib_hint(s, "nothing was recorded; --with-dependents undoes both");
    }
    if (node->role != STRATA_UNDO_TAKEN_OFF)
        return STRATA_OK;
    if (!node->is_busy)
        return check_target(u, node->entity);

    st_lib_fail(s, ST_CONFLICT, "%s has new work under way", id);
    return st_lib_hint_format(
        s, "nothing was recorded; wait for its end, or first run: strata cancel %s", id);
}

/* --- the revert ------------------------------------------------------------------------------- */

struct undone_spans {
    strata_span *list;
    size_t count, capacity;
};

static void spans_release(struct undone_spans *spans)
{
    free(spans->list);
}

static int collect_spans(struct st_undoing *u, struct undone_spans *spans)
{
    for (size_t i = 0; i < u->survey.count; i++) {
        if (u->survey.nodes[i].role != STRATA_UNDO_TAKEN_OFF)
            continue;

        strata_range range = {.size = sizeof range};
        int code = strata_task_range(u->s, u->survey.nodes[i].entity, 0, &range);
        if (code != STRATA_OK)
            return code;

        for (size_t k = 0; k < range.span_count; k++) {
            if (!st_grow(&spans->list, &spans->capacity, spans->count + 1, sizeof *spans->list))
                return st_lib_no_memory(u->s);
            spans->list[spans->count++] = range.spans[k];
        }
    }
    return STRATA_OK;
}

/* If later work is in the way, the revert is made where the work has landed. The lander then meets the
 * conflict, and an agent gets a tree in which the merge has begun. Without such a commit, it starts afresh. */
static enum st_code revert_somewhere(struct st_undoing *u, struct st_git_revert *revert)
{
    struct st_git *git = &u->work.tree.git;
    revert->base = u->work.place.ref;
    enum st_code code = st_git_revert(git, revert);
    u->order->outcome = code == ST_EXISTS ? STRATA_UNDO_NEEDLESS : STRATA_UNDO_LANDING;
    if (code != ST_CONFLICT)
        return code;

    u->order->outcome = STRATA_UNDO_CONFLICTS;
    revert->base = revert->spans[0].to;
    if (!revert->is_hidden && st_git_is_ancestor(git, revert->base, u->work.place.ref))
        return st_git_revert(git, revert);
    return st_git_answered(git) == ST_OK ? ST_CONFLICT : git->fault->code;
}

/* The operator's reason follows the first line, because a template may end with trailers. */
static void write_message(const struct st_undoing *u, struct st_buf *message)
{
    const char *text = u->order->subject != NULL ? u->order->subject : u->title;
    size_t subject_size = strcspn(text, "\n");
    st_buf_add(message, text, subject_size);
    if (u->order->comment != NULL)
        st_buf_printf(message, "\n\n%s", u->order->comment);
    st_buf_add_text(message, text + subject_size);
}

static int make_revert(struct st_undoing *u)
{
    ST_AUTO(spans_release) struct undone_spans spans = {0};
    int code = collect_spans(u, &spans);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf message = st_buf_new();
    write_message(u, &message);
    if (message.failed)
        return st_lib_no_memory(u->s);

    struct st_git_revert revert = {
        .spans = spans.list, .span_count = spans.count, .subject = message.p};
    enum st_code made = st_git_spans_sort(&u->work.tree.git, spans.list, spans.count);
    if (made == ST_OK)
        made = revert_somewhere(u, &revert);

    if (made == ST_EXISTS || made == ST_CONFLICT)
        return STRATA_OK;
    if (made != ST_OK)
        return st_lib_fault(u->s, &u->work.tree.fault);

    /* No agent has handed in this commit before. */
    u->work.was_handed_in = false;
    u->work.is_revert = true;
    return st_hand_in_take(u->s, &u->work, revert.commit);
}

/* --- the steps -------------------------------------------------------------------------------- */

/* A repeat must not report success if the operator has since brought the code back with Git. */
static int refuse_lost_revert(struct st_undoing *u)
{
    strata *s = u->s;
    const char *undo = u->order->task;
    struct hand_in *work = &u->work;
    *work = (struct hand_in){.entity = u->entity};
    strata_range revert = {.size = sizeof revert};
    int code = strata_task_range(s, undo, 0, &revert);
    if (code == STRATA_OK)
        code = st_hand_in_read(s, work);
    if (code != STRATA_OK || !revert.has_landed)
        return code;

    st_hand_in_open(s, work);
    bool has_target = work->in_git && work->target[0] != '\0' &&
                      st_git_has_commit(&work->tree.git, work->place.ref);
    revert.spans[0] = revert.spans[revert.span_count - 1]; /* an agent may have redone it */
    revert.span_count = 1;
    if (!has_target || st_range_fate(work, &revert) != ST_RANGE_GONE)
        return st_hand_in_if_answered(s, work, STRATA_OK);

    st_lib_fail(s, ST_CONFLICT, "task %s undid %s, but that revert is no longer on %s", undo,
                u->entity + 1, work->target);
    return st_lib_hint_format(
        s,
        "nothing was recorded; to restore it, run `strata diff %s | git apply --3way`, and commit",
        undo);
}

static int try_undo(struct st_undoing *u)
{
    int code = read_task(u);
    if (code == STRATA_OK && u->order->task[0] != '\0')
        code = refuse_lost_revert(u);
    if (code != STRATA_OK)
        return code;
    if (u->order->task[0] != '\0') {
        st_undo_survey_clear(&u->survey);
        u->order->outcome = STRATA_UNDO_REPEATED;
        return strata_flush(u->s); /* the first call may have died before its record was durable */
    }

    code = find_target(u);
    if (code == STRATA_OK)
        code = st_undo_survey_make(u->s, &u->work.tree.git, &u->survey);
    for (size_t i = 0; i < u->survey.count && code == STRATA_OK; i++)
        code = check_node(u, &u->survey.nodes[i]);
    if (code != STRATA_OK || u->order->dry_run)
        return code;

    /* Another undo may have come between the first look and the survey. */
    code = read_task(u);
    if (code != STRATA_OK || u->order->task[0] != '\0')
        return code == STRATA_OK ? STRATA_EXISTS : code;

    code = make_revert(u);
    if (code != STRATA_OK)
        return code;

    st_point(&u->s->log, "undo:pinned");
    return st_undo_record(u);
}

/* If these steps fail, a later command takes them. */
static void follow_undo(struct st_undoing *u)
{
    st_point(&u->s->log, "undo:recorded");
    for (size_t i = 0; i < u->survey.count; i++) {
        if (u->survey.nodes[i].role == STRATA_UNDO_TAKEN_OFF)
            st_task_offer_reopening(u->s, u->survey.nodes[i].entity);
    }
    (void)st_task_upkeep(u->s);
}

int strata_landing_undo(strata *s, strata_undo *undo,
                        void (*visit)(void *arg, const char *id, int role), void *arg)
{
    ST_ENTER(s);
    struct st_undoing u = {.s = s, .order = undo};
    u.survey = (struct st_undo_survey){
        .root = u.entity, .with_dependents = undo->with_dependents, .sharers = st_buf_new()};
    undo->outcome = STRATA_UNDO_PLANNED;

    int code = undo->comment != NULL ? st_comment_check(s, "comment", undo->comment) : STRATA_OK;
    if (code == STRATA_OK)
        code = STRATA_EXISTS;
    for (int i = 0; i < SURVEYS_MAX && code == STRATA_EXISTS; i++)
        code = try_undo(&u);

    if (code == STRATA_EXISTS) {
        st_lib_fail(s, ST_CONFLICT, "the tasks that depend on %s keep changing", u.entity + 1);
        code = st_lib_hint(s, "nothing was recorded; try again");
    }
    if (code == STRATA_OK && !undo->dry_run)
        follow_undo(&u);

    for (size_t i = 0; code == STRATA_OK && visit != NULL && i < u.survey.count; i++)
        if (u.survey.nodes[i].role != 0)
            visit(arg, u.survey.nodes[i].entity + 1, u.survey.nodes[i].role);

    st_undo_survey_clear(&u.survey);
    st_buf_release(&u.survey.sharers);
    return code;
}
