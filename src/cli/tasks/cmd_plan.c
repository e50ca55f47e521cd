/* cmd_plan.c - planning: rules, comment, accept, reject, move. */
#include "cli/ledger/cli_ledger.h"
#include "cli/tasks/cmd_task.h"

const struct cli_option opt_review = {
    "--review", 0, NULL, "finished work waits until another agent or a person accepts it", 0};
const struct cli_option opt_no_review = {"--no-review", 0, NULL, "finished work needs no review",
                                         0};
const struct cli_option opt_rule_term = {
    "--term", 0, "DURATION", "how long a claim lasts without a sign of life; default: 10m", 0};
const struct cli_option opt_rule_timeout = {"--timeout", 0, "DURATION",
                                            "an attempt fails after this time", 0};
const struct cli_option opt_attempts = {"--attempts", 0, "N",
                                        "try a task N times; timeouts and lost claims count", 0};
const struct cli_option opt_at_once = {
    "--at-once", 0, "N", "agents may hold N tasks of the group, channel or workspace at once", 0};
static const struct cli_option opt_before = {"--before", 0, "M", "right before task M", 0};
static const struct cli_option opt_behind = {"--behind", 0, "M", "right behind task M", 0};

/* --- rules ------------------------------------------------------------------------------------ */

static uint64_t read_rule(struct cli *c, const struct cli_option *option)
{
    bool time = strcmp(option->arg, "DURATION") == 0;
    uint64_t value = time ? cli_ms(c, option, 0)
                          : cli_number(c, option->name, cli_value(c, option), STRATA_NUMBER_MAX);
    if (time && value != 0 && value < TASK_TERM_MS_MIN)
        cli_usage(c, "%s is at least 1s", option->name);
    return value == 0 && cli_given(c, option) ? STRATA_RULE_REMOVE : value;
}

strata_rules task_rules(struct cli *c)
{
    bool yes = cli_given(c, &opt_review), no = cli_given(c, &opt_no_review);
    if (yes && no)
        cli_usage(c, "give either --review or --no-review");
    return (strata_rules){
        .review = yes  ? STRATA_YES
                  : no ? STRATA_NO
                       : 0,
        .term_ms = read_rule(c, &opt_rule_term),
        .timeout_ms = read_rule(c, &opt_rule_timeout),
        .attempts = read_rule(c, &opt_attempts),
        .at_once = read_rule(c, &opt_at_once),
    };
}

static int visit_rules(void *arg, const char *channel, const strata_rules *r)
{
    struct cli *c = arg;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list, out_json_set(out_json_rules(r), "channel", cli_string(channel)));
    if (!c->quiet)
        out_put_rules(stdout,
                      channel[0] != '\0' ? cli_format(c, "channel %s  ", say_name(channel).text)
                                         : "workspace  ",
                      r);
    return 0;
}

static int cmd_rules(struct cli *c)
{
    strata_rules change = task_rules(c);
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_rules_set(c->s, cli_value(c, &opt_channel), &change);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    code = strata_rules_each(c->s, visit_rules, c);
    if (code != STRATA_OK && memcmp(&change, &(strata_rules){0}, sizeof change) != 0)
        return cli_recorded(c);
    return cli_listed(c, code, NULL, "no rules are set; see `strata help rules`");
}

/* --- comments and reviews --------------------------------------------------------------------- */

static int list_comments(struct cli *c)
{
    strata_task_details d = {.size = sizeof d};
    int code = strata_task_describe(c->s, c->args[0], 0, &d);
    for (size_t i = 0; code == STRATA_OK && i < d.comment_count && cli_list_next(c); i++) {
        const strata_comment *one = &d.comments[i];
        if (c->json)
            code = cli_append(c->list, out_json_comment(one));
        else
            cli_line("%s: %s", say_origin(one->author, "", one->time_ms).text, one->text);
    }
    return cli_listed(c, code, NULL, "the task has no comments");
}

static int cmd_comment(struct cli *c)
{
    const char *text = cli_text(c, "TEXT", c->args[1], STRATA_VALUE_SIZE_MAX).p;
    if (cli_open(c) != 0)
        return c->status;
    if (text == NULL)
        return list_comments(c);
    return task_changed(c, strata_task_comment(c->s, c->args[0], text), "has your comment");
}

static int cmd_review(struct cli *c)
{
    bool accept = cli_is(c, "accept");
    const char *person =
        cli_given(c, &opt_by) || cli_is_person() ? cli_need_person(c, "pending") : NULL;
    const char *text =
        cli_text(c, "TEXT", c->arg_count > 1 ? c->args[1] : cli_value(c, &opt_reason),
                 STRATA_VALUE_SIZE_MAX)
            .p;
    if (!accept && text == NULL)
        cli_usage(c, "say what has to change: strata reject %s \"...\"",
                  say_shown(c->args[0]).text);
    if (cli_open(c) != 0)
        return c->status;
    return task_changed(c, strata_task_review(c->s, c->args[0], accept, person, text), NULL);
}

static int cmd_move(struct cli *c)
{
    bool behind = cli_given(c, &opt_behind);
    const char *other = cli_value(c, behind ? &opt_behind : &opt_before);
    if (behind == cli_given(c, &opt_before))
        cli_usage(c, "give either --before M or --behind M");
    if (cli_open(c) != 0)
        return c->status;
    return task_changed(c, strata_task_move(c->s, c->args[0], other, behind),
                        cli_format(c, "is %s %s", behind ? "behind" : "before", other));
}

/* clang-format off */
const struct cli_command cli_plan_commands[] = {
    {"rules", "", 0, 0, {&opt_channel, TASK_RULE_OPTIONS},
     "show or set reviews, terms and limits for all tasks, or for a channel",
     "A task follows its own rules, then those of its groups, its channel and the workspace. Every "
     "limit of --at-once applies. 0 removes a rule.",
     {{"strata rules", "show them"},
      {"strata rules --review --term 30m", "for the whole workspace"},
      {"strata rules --channel deploy --at-once 1", "one deployment at a time"}},
     cmd_rules, 0},
    {"comment", "N [TEXT]", 1, 2, {NULL}, "comment on a task, or read its comments",
     "`next` and `show` print the comments. If another agent holds the task, that agent also gets "
     "a message.",
     {{"strata comment 143 \"use the new API\"", "add one"}, {"strata comment 143", "read them"}},
     cmd_comment, CLI_PAGE_ACTS},
    {"accept", "N [TEXT]", 1, 2, {&opt_by}, "accept the work of a task in review",
     "The task is done, and the tasks that wait for it can start. An agent cannot accept its own "
     "work. `strata list --review` shows what waits.",
     {{"strata accept 143", "done"}, {"strata accept 143 \"tests pass\"", "with a comment"}},
     cmd_review, CLI_PAGE_ACTS},
    {"reject", "N [TEXT]", 1, 2, {&opt_reason, &opt_by}, "send the work of a task in review back",
     "The task is open again. The text becomes a comment, and a message to the agent that did the "
     "work.",
     {{"strata reject 143 \"the empty list has no test\"", "say what has to change"}},
     cmd_review, CLI_PAGE_ACTS},
    {"move", "N", 1, 1, {&opt_before, &opt_behind}, "change the order in which agents get tasks",
     "The task gets the priority of M, and the place next to it. It does not wait for M.",
     {{"strata move 143 --before 141", "`next` gives out 143 first"}}, cmd_move, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
