/* cmd_land.c - `land`: checks the tasks that wait to land, and moves their target. */
#include "cli/landing/lander.h"

#include "host/retrying.h"

static const struct cli_option opt_follow = {"--follow", 'f', NULL,
                                             "keep running, and land each task as it comes", 0};

static const struct cli_option opt_of_run = {"--of-run", 0, NULL, "this lander serves a run",
                                             CLI_OPTION_HIDDEN};
static const struct cli_option opt_run_setup = {"--run-setup", 0, "COMMAND",
                                                "the value of `run --setup`", CLI_OPTION_HIDDEN};

static int cmd_land(struct cli *c)
{
    if (cli_open_with_room(c) != 0)
        return c->status;

    struct lander l = {.c = c,
                       .follows = cli_given(c, &opt_follow),
                       .serves_run = cli_given(c, &opt_of_run),
                       .run_setup = cli_value(c, &opt_run_setup),
                       .run_fd = -1,
                       .events = cli_array(c)};

    /* A user without a home directory has no rules either, so nothing needs a tree. */
    (void)task_trees_find(cli_host(c), &l.trees);
    int code = strata_run_begin(c->s, &l.run, &l.run_fd);
    if (code == STRATA_OK)
        code = strata_lander_begin(c->s);
    int status = code == STRATA_OK ? 0 : cli_fail(c, code);

    if (status == 0) {
        land_git_open(&l.git, c);
        l.git.tick = land_turn_keep;
        l.git.tick_arg = &l;

        host_watch_signals();
        status = land_queue_work(&l, cli_ms(c, &opt_wait, 0));
        strata_lander_end(c->s);
        land_git_close(&l.git);
        tree_rules_release(&l.rules);
    }

    if (l.run_fd >= 0)
        strata_run_end(c->s, l.run, l.run_fd);
    return status;
}

/* clang-format off */
const struct cli_command cli_land_commands[] = {
    {"land", "", 0, 0, {&opt_follow, &opt_of_run, &opt_run_setup},
     "check finished tasks, and put their commits on the target",
     "Under `strata rules --land BRANCH` or `--check COMMAND`, a finished task waits for this "
     "command. It takes such tasks by priority, then the oldest first, until none is left. For each, "
     "it merges the commit with the target in a scratch work tree, runs the set-up and the check there, and moves "
     "the target. Then the task is done. `strata output TASK` shows the check's output, also while "
     "it runs.\n\n"
     "After a conflict or a failed check, the task goes back to its agent, and the queue goes on. If "
     "the target itself fails the check, only a task that fixes it can land. If the check cannot run "
     "or Git fails, Strata tries three times. Both cases then appear in `strata pending`.\n\n"
     "If the target is checked out, Strata updates that work tree. It never discards a person's "
     "edits: the task waits until they are out of the way.\n\n"
     "Several landers may run at once, and any may be killed: the next one goes on.\n\n"
     "The exit status is 0 if the queue is empty, even if tasks went back. Otherwise it is 3 if the "
     "target fails the check, 4 if this machine lacks the rule's target or check, 5 if edits are in "
     "the way, and 6 if the check cannot run or Git fails. With --wait, the lander keeps trying for "
     "that long. With --follow and --json, it prints one event on each line.",
     {{"strata land", "work the queue until it is empty"},
      {"strata land --follow", "keep running"},
      {"strata land --wait 10m", "wait for a person's edits, or for a fix of the target"}},
     cmd_land, 0},
    {0},
};
/* clang-format on */
