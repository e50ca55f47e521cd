/*
 * leader_fresh_check.c - checks the last commit of a run once more, in a fresh worktree.
 *
 * A reused worktree has what earlier checks and setups have built, and that can make a broken commit pass. Any task
 * of the run may have been the first to depend on it. So unless the commit passes, each gets a remark, and the
 * report begins with that.
 */
#include "runner/scheduler/leader_process.h"

#include "actions/output/remarks.h"
#include "actions/output/summaries/report.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/land_scratch.h"
#include "runner/worktrees/failing_target.h"

#define DRAW_MS 500

struct fresh_check {
    struct leader_process *p;
    bool (*goes_on)(void *arg);
    uint64_t drawn_ms;
    struct own_tree tree; /* only to name the task and its rules */
    json_t *tasks;        /* that have landed on its target branch */
    char commit[ST_OBJECT_ID_SIZE];
};

static bool keeps_going(void *arg)
{
    struct fresh_check *check = arg;
    const struct run_display *display = &check->p->settings->display;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (now_ms - check->drawn_ms >= DRAW_MS) {
        check->drawn_ms = now_ms;
        display->draw(display->screen);
    }
    return check->goes_on(NULL);
}

/* The target branch may have had a task's work already, so the last landing need not have the newest commit. */
static void find_last_commit(struct fresh_check *check)
{
    struct leader_process *p = check->p;
    struct st_git git;
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, p->trees.root, &fault);

    for (void *at = json_object_iter(p->landed); at != NULL;
         at = json_object_iter_next(p->landed, at)) {
        const char *task = json_object_iter_key(at);
        const char *commit = json_string_value(json_object_iter_value(at));
        strata_landing_rule rule;
        bool is_elsewhere = strata_landing_rule_get(p->h->s, task, &rule) == STRATA_OK &&
                            strcmp(rule.target, check->tree.target) != 0;
        if (is_elsewhere)
            continue;

        check->tasks = out_json_append(check->tasks, json_string(task));
        if (check->commit[0] == '\0' || !st_git_is_ancestor(&git, commit, check->commit))
            (void)snprintf(check->commit, sizeof check->commit, "%s", commit);
    }
}

/* What has passed in the reused worktrees proves nothing any more. So the next run starts cold, finds that the
 * target branch fails, and blames no new task. */
static void forget_warm_checks(struct fresh_check *check)
{
    struct leader_process *p = check->p;
    struct land_git git = {0};
    land_git_open(&git, p->h);
    land_scratch_forget(&git, p->trees.dir.text, check->tree.target, check->tree.rules->check_jobs);
    land_git_close(&git);
    st_tree_remove(st_path_in(p->trees.dir.text, "trial" TREE_PASSED).text);
}

static void tell(struct fresh_check *check, const char *kind, const char *text, const char *output)
{
    struct host *h = check->p->h;
    leader_show(check->p, RUN_NOTE, NULL, text);

    const char *task = NULL;
    for (size_t i = 0; i < json_array_size(check->tasks); i++) {
        task = json_string_value(json_array_get(check->tasks, i));
        remark_write(h->s, task, kind, text);
    }

    const char *all = host_format(h, "--- %s:\n%s\n", text, output);
    strata_output_writer *writer = strata_output_begin(h->s, STRATA_OUTPUT_TASK, task);
    strata_output_add(writer, all, strlen(all));
    strata_output_end(writer, false);
}

static bool passes(struct fresh_check *check)
{
    struct host *h = check->p->h;
    const struct tree_rules *rules = check->tree.rules;
    const char *subject =
        host_format(h, "%s (%.*s)", check->tree.target, REPORT_COMMIT_SHOWN, check->commit);
    leader_show(check->p, RUN_NOTE, NULL,
                host_format(h, "checking %s in a fresh worktree", subject));

    char output[TREE_ERROR_SIZE] = "the run was stopped";
    uint64_t began_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int result = STRATA_BYPASS_UNCHECKED;
    for (unsigned tries = 0; tries <= rules->check_retries && check->goes_on(NULL); tries++) {
        result = task_tree_check_commit(&check->tree, check->commit, output);
        if (result != STRATA_BYPASS_FAILS)
            break;
    }

    if (result == STRATA_BYPASS_PASSES) {
        struct say_words span = say_span(st_clock_ms(ST_CLOCK_AWAKE) - began_ms);
        leader_show(check->p, RUN_NOTE, NULL,
                    host_format(h, "%s passes in a fresh worktree, after %s", subject, span.text));
    } else if (result == STRATA_BYPASS_FAILS) {
        tell(check, REMARK_FRESH_FAILED,
             host_format(h, "%s fails its check in a fresh worktree", subject), output);
        failing_target_note(h, rules, check->commit, output);
        forget_warm_checks(check);
    } else {
        tell(check, REMARK_FRESH_UNKNOWN,
             host_format(h, "%s could not be checked in a fresh worktree", subject), output);
    }
    return result == STRATA_BYPASS_PASSES;
}

/* `seen` has a key for each target branch with each of its checks. */
static bool check_for(struct leader_process *p, const char *task, json_t *seen,
                      bool (*goes_on)(void *arg))
{
    ST_AUTO(tree_rules_release) struct tree_rules rules = {0};
    if (tree_rules_read(p->h->s, task, p->settings->setup, &rules) != STRATA_OK) {
        host_warn(p->h, "cannot tell whether task %s needs a check in a fresh worktree: %s", task,
                  strata_last_error(p->h->s)->message);
        return false;
    }

    const char *key = host_format(p->h, "%s %016llx", rules.rule.target,
                                  (unsigned long long)tree_rules_mark(&rules));
    if (!rules.reuses_trees || !rules.rule.checks || json_object_get(seen, key) != NULL)
        return true;
    tree_name_set_add(seen, key);

    struct fresh_check check = {.p = p, .goes_on = goes_on, .tasks = json_array()};
    check.tree = (struct own_tree){.h = p->h,
                                   .s = p->h->s,
                                   .trees = &p->trees,
                                   .task = task,
                                   .target = rules.rule.target,
                                   .rules = &rules,
                                   .caller = {.goes_on = keeps_going, .arg = &check}};
    find_last_commit(&check);
    bool has_passed = passes(&check);
    json_decref(check.tasks);
    tree_slot_release();
    return has_passed;
}

bool leader_check_afresh(struct leader_process *p, bool (*goes_on)(void *arg))
{
    json_auto_t *seen = json_object();
    bool have_passed = true;
    for (void *at = json_object_iter(p->landed); at != NULL;
         at = json_object_iter_next(p->landed, at))
        have_passed &= check_for(p, json_object_iter_key(at), seen, goes_on);
    return have_passed;
}
