/* run_offers.c - see run_offers.h. <state>/work/offered has a line for each rule that was offered. */
#include "frontends/cli/run/run_offers.h"

#include "api/internal/front_rules.h"
#include "runner/scheduler/preflight.h"

#include <sys/param.h>

/* From here on, tasks that finish together wait noticeably for each other's checks. */
#define SLOW_CHECK_MS 10000
/* Each parallel check needs a worktree and a build of its own. */
#define CHECK_JOBS_MAX 4u

bool run_may_ask(const struct cli *c)
{
    return !c->json && !c->quiet && cli_can_ask();
}

/* False: it was offered before. If the write fails, the question only comes again. */
static bool note_offer(struct cli *c, const char *rule)
{
    struct st_pathname path = st_path_in(strata_state_dir(c->s), "work/offered");
    if (st_file_has_line(path.text, rule))
        return false;

    if (st_directory_make_above(path.text, 0777))
        (void)st_file_print(path.text, ST_FILE_APPEND, "%s\n", rule);
    return true;
}

static int change_rule(struct cli *c, strata_landing_change change)
{
    change.size = sizeof change;
    int code = strata_landing_rule_set(c->s, &change);
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}

/* The sandbox hides SSH keys and other repositories on this machine. */
static bool has_private_submodule(struct tree_caller *caller, const char *root)
{
    return st_git_do(tree_git_in(caller, root), "config", "--get-regexp", "^submodule\\..*\\.url$",
                     "!^(https?|git)://");
}

bool run_wants_sandbox(struct cli *c)
{
    struct st_rule_exemptions exempt;
    if (st_rules_exempt(c->s, NULL, &exempt) != STRATA_OK || exempt.of_sandbox)
        return false;

    struct task_trees trees;
    struct tree_rules rules = {.confines = true, .confine = STRATA_BUBBLEWRAP};
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    (void)note_offer(c, "confine");
    if (!task_trees_find(cli_host(c), &trees) || !tree_confine_try(&caller, &trees, &rules)) {
        cli_note(c, "with bubblewrap, agents could run any command, and write only to their "
                    "worktree: strata rules --confine");
        return false;
    }

    say_line(
        stderr,
        "In a sandbox (`strata rules --confine`), agents may run any command, but write only to");
    say_line(
        stderr,
        "their worktree, and do not see your keys. Without it, they may run only a few commands.");

    bool breaks_setup = has_private_submodule(&caller, trees.root);
    if (breaks_setup)
        say_line(
            stderr,
            "But a submodule needs SSH or a local path, which only --confine-read would allow.");
    say_put(stderr, "Sandbox the agents?");
    enum cli_answer answer = breaks_setup ? cli_confirm_in_time() : cli_recommend_in_time();
    if (answer == CLI_ANSWER_NO)
        (void)change_rule(c, (strata_landing_change){.confine = "none"});
    return answer == CLI_ANSWER_YES;
}

bool run_wants_guarded_tests(void)
{
    say_line(
        stderr,
        "The report highlights changed or removed test lines. With --guard-existing, a task that");
    say_line(
        stderr,
        "edits a test file waits for you instead, even if it only adds a test. So do the tasks");
    say_line(stderr, "that depend on it, and an unattended run will often stop early.");
    say_put(stderr, "Guard the tests too?");
    return cli_confirm_in_time() == CLI_ANSWER_YES;
}

/* False: there is no rule to add to, or nobody to ask. */
static bool read_rule(struct cli *c, strata_landing_settings *now)
{
    *now = (strata_landing_settings){.size = sizeof *now};
    return run_may_ask(c) && strata_landing_settings_get(c->s, NULL, now) == STRATA_OK &&
           now->rule.lands && now->rule.known;
}

/* A team with a rules file decides about the sandbox there. */
int run_offer_sandbox(struct cli *c)
{
    strata_landing_settings now;
    bool is_undecided = read_rule(c, &now) && !now.confines && now.from_file[0] == '\0';
    if (!is_undecided || !note_offer(c, "confine") || !run_wants_sandbox(c))
        return 0;
    return change_rule(c, (strata_landing_change){.confine = STRATA_BUBBLEWRAP});
}

int run_offer_check_jobs(struct cli *c, const struct work_settings *settings, uint64_t check_ms)
{
    strata_landing_settings now;
    bool would_help = check_ms >= SLOW_CHECK_MS && read_rule(c, &now) && now.check_jobs == 0;
    if (!would_help || !note_offer(c, "check-jobs"))
        return 0;

    unsigned jobs = MAX(settings->jobs, 2u);
    jobs = MIN(jobs, CHECK_JOBS_MAX);
    say_line(stderr,
             "The check takes %s, and finished tasks queue for it. `strata rules --check-jobs %u`",
             say_span(check_ms).text, jobs);
    say_line(stderr,
             "runs checks in parallel. That is safe unless they share a fixed port or a database.");
    say_put(stderr, "Run checks in parallel?");
    if (cli_confirm_in_time() != CLI_ANSWER_YES)
        return 0;
    return change_rule(c, (strata_landing_change){.check_jobs = jobs});
}
