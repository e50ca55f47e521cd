/* trial.c - the order of a trial's points, and what follows from them; see trial.h. */
#include "runner/scheduler/trial.h"

#include "api/commits/git_tree.h"
#include "api/internal/front_rules.h"
#include "api/internal/lost_prerequisite.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>

/* Each rule costs a set-up and a check. A plan whose every task has its own would take a night. */
#define RULES_MAX 16
/* As a shell reports SIGINT. */
#define STATUS_INTERRUPTED 130

struct trial_rules {
    struct trial_rule list[RULES_MAX];
    size_t count;
    const char *lack; /* of the first rule that is incomplete here; NULL: none is */
    bool has_bare_check, has_more;
    bool has_unchecked_target;
    size_t sharing_count; /* of the tasks for which nobody has chosen a target branch, or none */
    bool has_choice;      /* for the workspace, or for a task */
};

void trial_tell(struct trial *t, struct trial_point point)
{
    /* A command that a signal has ended says nothing about the project. */
    if (t->status != 0 || trial_is_interrupted())
        return;

    if (point.result >= TRIAL_FAILED)
        t->failures++;
    if (point.result == TRIAL_WARNING)
        t->warnings++;

    bool is_passed_check = point.result == TRIAL_OK && strcmp(point.name, "check") == 0;
    if (is_passed_check && point.duration_ms > t->check_ms)
        t->check_ms = point.duration_ms;
    if (point.result < TRIAL_FAILED || !t->hides_failures)
        t->status = t->show(t, &point);
}

static int note_task(void *titles, const strata_task *task)
{
    enum strata_stage stage = strata_task_stage(task);
    bool may_start = stage == STRATA_STAGE_READY || stage == STRATA_STAGE_WAITING ||
                     stage == STRATA_STAGE_DEFERRED;
    if (task->group || !may_start)
        return STRATA_OK;
    return json_object_set_new(titles, task->id, out_json_text(task->title, strlen(task->title))) ==
                   0
               ? STRATA_OK
               : STRATA_NO_MEMORY;
}

static bool is_same_rule(const struct tree_rules *a, const struct tree_rules *b)
{
    return tree_rules_mark(a) == tree_rules_mark(b) && strcmp(a->message, b->message) == 0 &&
           strcmp(a->rule.target, b->rule.target) == 0 &&
           a->rule.check_timeout_ms == b->rule.check_timeout_ms;
}

/* Takes the rule if it returns true. */
static bool keep_if_new(struct trial_rules *rules, const struct trial_rule *rule)
{
    for (size_t i = 0; i < rules->count; i++) {
        struct trial_rule *known = &rules->list[i];
        if (!is_same_rule(&known->parts, &rule->parts))
            continue;

        if (known->task == NULL) {
            known->task = rule->task;
            known->title = rule->title;
        }
        return false;
    }

    if (rules->count == RULES_MAX) {
        rules->has_more = true;
        return false;
    }

    rules->list[rules->count++] = *rule;
    return true;
}

/* `task` NULL: the workspace's rule. Returns a code of strata.h. */
static int add_rule(struct trial *t, struct trial_rules *rules, const char *task, const char *title)
{
    struct trial_rule found = {.task = task, .title = title};
    struct st_rule_exemptions exempt;
    int code = st_rules_exempt(t->h->s, task, &exempt);
    if (code == STRATA_OK)
        code = tree_rules_read(t->h->s, task, t->settings->setup, &found.parts);
    if (code != STRATA_OK)
        return code;

    const strata_landing_rule *rule = &found.parts.rule;
    bool is_chosen = rule->lands || exempt.of_target;
    rules->has_choice |= is_chosen;
    rules->sharing_count += task != NULL && !is_chosen;

    if (!rule->known && rules->lack == NULL)
        rules->lack = tree_rules_lack(t->h, &found.parts);
    rules->has_bare_check |= rule->checks && !rule->lands;
    rules->has_unchecked_target |= rule->lands && !rule->checks;

    bool is_kept = rule->lands && rule->known && keep_if_new(rules, &found);
    if (!is_kept)
        tree_rules_release(&found.parts);
    return STRATA_OK;
}

/* The rules borrow from `titles`, which gets those of the tasks that may start, by their ids. */
static int find_rules(struct trial *t, json_t *titles, struct trial_rules *rules)
{
    strata_task_query query = work_query(t->settings, NULL);
    query.view = STRATA_TASKS_UNFINISHED;
    int code = strata_task_each(t->h->s, &query, note_task, titles);
    if (code == STRATA_OK)
        code = add_rule(t, rules, NULL, NULL);

    void *at = json_object_iter(titles);
    for (; at != NULL && code == STRATA_OK; at = json_object_iter_next(titles, at))
        code = add_rule(t, rules, json_object_iter_key(at),
                        json_string_value(json_object_iter_value(at)));
    return code;
}

static void tell_of_rules(struct trial *t, enum trial_result result, const char *text,
                          const char *remedy)
{
    struct trial_point point = {.name = "rules", .result = result, .text = text, .remedy = remedy};
    trial_tell(t, point);
}

/* A run says these things when it gets to them. */
static void name_untried(struct trial *t, const struct trial_rules *rules)
{
    if (t->of_rules_file.text != NULL)
        trial_tell(t, t->of_rules_file);
    if (t->of_rules_file.result == TRIAL_HOPELESS)
        return;

    const char *set_them =
        "an operator can set them on this machine: strata rules --land BRANCH --check COMMAND";
    if (rules->lack != NULL)
        tell_of_rules(t, TRIAL_FAILED, rules->lack, TREE_RULE_LACKING_HINT);
    else if (rules->has_bare_check)
        tell_of_rules(t, TRIAL_WARNING, "the check was not tried, because no target branch is set",
                      "to give each task a worktree: strata rules --land BRANCH");
    else if (rules->count == 0)
        tell_of_rules(t, TRIAL_WARNING,
                      "without landing rules, all jobs share this directory, and nothing is "
                      "checked or committed",
                      set_them);

    if (rules->has_unchecked_target)
        tell_of_rules(t, TRIAL_WARNING, "there is no check, so work lands untested",
                      "set one: strata rules --check COMMAND");
    if (rules->has_more)
        tell_of_rules(t, TRIAL_WARNING,
                      host_format(t->h, "only the first %d rules are tried", RULES_MAX),
                      "choose fewer tasks with --channel");
}

/* Runs from cron can overlap. So a run without a rule holds the lock of its checkout until its process ends. */
static bool meets_other_run(struct trial *t, const char *root)
{
    struct st_pathname lock =
        st_path_in(strata_state_dir(t->h->s), "work/checkout-%08" PRIx32, st_path_hash(root));
    if (st_file_is_locked(lock.text))
        return true;
    if (t->is_asked_for || !st_directory_make_above(lock.text, 0777))
        return false;
    return st_file_lock(lock.text) < 0 && errno == ETIMEDOUT;
}

/* Two agents in one checkout overwrite each other's edits, and both tasks still count as done. */
static bool refuse_sharing(struct trial *t, const struct trial_rules *rules)
{
    char root[STRATA_PATH_SIZE];
    struct st_git_tree checkout;
    bool lacks_choice = !rules->has_choice || rules->sharing_count > 1;
    if (!lacks_choice || !strata_work_tree(host_dir(t->h), root) ||
        !st_git_tree_open(root, &checkout))
        return false;

    bool has_jobs = t->settings->jobs > 1;
    if (!has_jobs && (rules->has_choice || !meets_other_run(t, root)))
        return false;

    ST_AUTO(st_buf_release) struct st_buf branch = st_buf_new();
    st_git_tree_read_head(&checkout);
    out_add_shell_word(&branch, checkout.branch[0] != '\0' ? checkout.branch : "BRANCH");
    tell_of_rules(
        t, TRIAL_HOPELESS,
        host_format(t->h,
                    "without a target branch, %s would share this checkout, and "
                    "overwrite each other's work",
                    has_jobs ? "parallel jobs" : "this run and one that is still working"),
        host_format(t->h,
                    "give each task a worktree with `strata rules --land %s`. If they "
                    "are meant to share it: `strata rules --land none`",
                    st_buf_text(&branch)));
    return true;
}

static bool goes_on(void *arg)
{
    (void)arg;
    return !trial_is_interrupted();
}

static struct own_tree tree_of(struct trial *t, const struct trial_rule *rule)
{
    return (struct own_tree){.s = t->h->s,
                             .trees = &t->trees,
                             .task = "trial",
                             .rules = &rule->parts,
                             .is_full = true,
                             .target = rule->parts.rule.target,
                             .caller = {.goes_on = goes_on}};
}

/* The index of the first rule with the same target. */
static size_t first_with_target(const struct trial_rules *rules, size_t index)
{
    const char *target = rules->list[index].parts.rule.target;
    size_t first = 0;
    while (strcmp(rules->list[first].parts.rule.target, target) != 0)
        first++;
    return first;
}

static void try_in_tree(struct trial *t)
{
    struct own_tree tree = tree_of(t, t->rule);
    trial_in_tree(t, &tree);
    task_tree_release(&tree);
}

static int show_nothing(struct trial *t, const struct trial_point *point)
{
    (void)t;
    (void)point;
    return 0;
}

/* A task may mend a check that fails anywhere, but not one that fails only in the sandbox. Under the rule
 * --confine, nothing may run outside it. So only the default sandbox gets this comparison. */
static void blame_default_sandbox(struct trial *t)
{
    struct trial_rule rule = *t->rule;
    if (!rule.parts.wants_default_sandbox || !rule.parts.confines || t->status != 0)
        return;

    rule.parts.confines = false;
    struct trial outside = *t;
    outside.rule = &rule;
    outside.failures = 0;
    outside.show = show_nothing;
    try_in_tree(&outside);
    if (outside.failures > 0)
        return;

    trial_tell(t, (struct trial_point){
                      .name = "confine",
                      .result = TRIAL_HOPELESS,
                      .text = "the setup, the check and the hooks pass only outside the sandbox, "
                              "which hides your home directory and your credentials",
                      .remedy = "allow what it needs with " SANDBOX_REMEDIES});
}

/* The targets come first, because they are quick, and may show that the run cannot start. */
static void try_rules(struct trial *t, const struct trial_rules *rules)
{
    bool is_usable[RULES_MAX] = {false};
    for (size_t i = 0; i < rules->count && t->status == 0; i++) {
        size_t first = first_with_target(rules, i);
        struct own_tree tree = tree_of(t, &rules->list[i]);
        t->rule = &rules->list[i];
        is_usable[i] = first < i ? is_usable[first] : trial_of_target(t, &tree);
        if (is_usable[i])
            trial_of_variables(t, &tree);
        task_tree_release(&tree);
    }

    for (size_t i = 0; i < rules->count && t->status == 0 && !trial_is_interrupted(); i++) {
        size_t earlier_failures = t->failures;
        t->rule = &rules->list[i];
        if (is_usable[i])
            try_in_tree(t);
        if (t->failures > earlier_failures && !trial_is_interrupted())
            blame_default_sandbox(t);
    }
    t->rule = NULL;
}

/* The task may start hours later, when the operator has left. If Git fails here, its worker asks again. */
static void try_prerequisites(struct trial *t, json_t *titles)
{
    struct st_map seen = {0};
    void *at = json_object_iter(titles);
    for (; at != NULL && !trial_is_interrupted(); at = json_object_iter_next(titles, at)) {
        const char *task = json_object_iter_key(at);
        struct st_lost_prerequisite lost;
        int code = st_find_lost_prerequisite(t->h->s, task, &seen, &lost);
        if (code != STRATA_OK || lost.task[0] == '\0')
            continue;

        struct trial_point point = {.name = "tasks", .result = TRIAL_WARNING};
        point.text = host_format(
            t->h, "task %s depends on task %s, whose change %s missing from the target branch",
            task, lost.task, lost.is_certain ? "is" : "may be");
        point.remedy = host_format(
            t->h, "`strata diff %s` shows it; to have it redone: strata undo %s --again", lost.task,
            lost.task);
        trial_tell(t, point);
    }
    out_need_memory(st_map_release(&seen));
}

static void try_repository(struct trial *t)
{
    json_t *titles = json_object();
    out_need_memory(titles != NULL);

    struct trial_rules rules = {0};
    int code = find_rules(t, titles, &rules);
    if (code != STRATA_OK)
        t->status = host_fail(t->h, code);

    bool is_refused =
        code == STRATA_OK && t->of_rules_file.result != TRIAL_HOPELESS && refuse_sharing(t, &rules);
    if (t->is_asked_for && !is_refused)
        name_untried(t, &rules);

    if (task_trees_find(t->h, &t->trees))
        try_rules(t, &rules);
    else if (t->is_asked_for)
        tell_of_rules(t, TRIAL_FAILED, "there is no directory for worktrees",
                      "set HOME or XDG_STATE_HOME");
    if (rules.count > 0 && t->status == 0)
        try_prerequisites(t, titles);

    for (size_t i = 0; i < rules.count; i++)
        tree_rules_release(&rules.list[i].parts);
    json_decref(titles);
}

/* In a run, the first job says this, and ends with the exit code that belongs to it. */
static void try_ledger(struct trial *t)
{
    if (strata_ledger_catch_up(t->h->s, true) == STRATA_OK)
        return;

    const strata_error *why = strata_last_error(t->h->s);
    struct trial_point point = {
        .name = "claims",
        .result = t->settings->awaits_assigned ? TRIAL_WARNING : TRIAL_FAILED,
        .text = host_format(t->h, "tasks cannot be claimed here: %s", why->message)};
    if (why->hint[0] != '\0')
        point.remedy = host_format(t->h, "%s", why->hint);
    trial_tell(t, point);
}

void trial_run(struct trial *t)
{
    trial_signals_catch();
    trial_of_client(t);
    if (t->is_asked_for)
        try_ledger(t);
    trial_of_budget(t);
    if (t->status == 0)
        try_repository(t);
    trial_signals_release();

    if (trial_is_interrupted())
        t->status = STATUS_INTERRUPTED;
}
