/* cmd_claim.c - taking tasks and keeping them: next, claim, release, checkpoint. */
#include "cli/tasks/cmd_task.h"

#include <inttypes.h>

static uint64_t read_term(struct cli *c)
{
    if (cli_ms(c, &opt_term, 1000) < 1000)
        cli_usage(c, "--term is at least 1s");
    return cli_ms(c, &opt_term, 0);
}

static int print_taken(struct cli *c, const strata_task_taken *taken)
{
    strata_task t;
    if (strata_task_get(c->s, taken->id, &t) != STRATA_OK)
        return cli_recorded(c);
    if (c->json) {
        bool claimed = taken->token != 0;
        json_t *o = out_json_task(&t, true);
        o = out_json_set(o, "token",
                         claimed ? json_integer((json_int_t)taken->token) : json_null());
        o = out_json_set(o, "lease_until",
                         out_json_time(claimed ? out_now_ms() + taken->left_ms : 0));
        if (t.agent[0] == '\0' && c->agent != NULL)
            o = out_json_set(o, "agent", json_string(c->agent));
        return cli_json(c, o);
    }
    cli_done(c, t.id, "%s  P%d  %s", t.id, t.priority, t.title);
    if (c->quiet)
        return 0;
    if (taken->token != 0)
        cli_line("yours for %s (token %" PRIu64 "); any command of yours extends that",
                 cli_span(taken->left_ms).text, taken->token);
    task_put_field("data", t.data, t.data_size);
    task_put_field("checkpoint", t.checkpoint, t.checkpoint_size);
    return 0;
}

int task_take_next(struct cli *c, const strata_task_end *end)
{
    strata_task_query q = {
        .size = sizeof(q), .channel = cli_value(c, &opt_channel), .agent = c->agent};
    strata_task_taken taken;
    uint64_t wait_ms = cli_ms(c, &opt_wait, 0), term_ms = read_term(c);
    if (c->status != 0 || cli_need_agent(c) != 0)
        return c->status;
    int code = strata_task_next(c->s, &q, wait_ms, term_ms, 0, end, &taken);
    if (code == STRATA_TIMEOUT && wait_ms == 0) {
        const strata_error *e = strata_last_error(c->s);
        const char *hint =
            cli_format(c, "to wait: --wait 60s%s%s", e->hint[0] != '\0' ? "; " : "", e->hint);
        return cli_error(c, code, hint, "%s%s%s", end != NULL && taken.ended ? end->id : "",
                         taken.ended ? " has ended; " : "", e->message);
    }
    if (code != STRATA_OK && code != STRATA_TIMEOUT && taken.ended)
        return cli_recorded(c);
    return code == STRATA_OK ? print_taken(c, &taken) : cli_fail(c, code);
}

static int cmd_next(struct cli *c)
{
    return task_take_next(c, NULL);
}

static int cmd_claim(struct cli *c)
{
    strata_task_taken taken;
    uint64_t term_ms = read_term(c);
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_task_claim(c->s, c->args[0], term_ms, 0, &taken);
    return code == STRATA_OK ? print_taken(c, &taken) : cli_fail(c, code);
}

static int answer(struct cli *c, int code, const char *what)
{
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o}", "seq", out_json_task_name(c->args[0]));
    return cli_done(c, NULL, "%s: %s", c->args[0], what);
}

static int cmd_release(struct cli *c)
{
    uint64_t token = task_token(c);
    if (cli_open(c) != 0)
        return c->status;
    return answer(c, strata_task_release(c->s, c->args[0], token), "given back");
}

static int cmd_checkpoint(struct cli *c)
{
    uint64_t token = task_token(c);
    struct st_str text = cli_text_option(c, &opt_checkpoint_data);
    if (text.p == NULL)
        cli_usage(c, "checkpoint needs --data");
    if (cli_open(c) != 0)
        return c->status;
    return answer(c, strata_task_checkpoint(c->s, c->args[0], token, text.p, text.n, 0),
                  "checkpoint kept");
}

/* clang-format off */
const struct cli_command cli_claim_commands[] = {
    {"next", "", 0, 0, {&opt_channel, &opt_term},
     "take the most urgent ready task",
     "Claims the task, so that no other agent gets it. The claim lasts an hour, and each of your "
     "commands extends it. If an agent worked on the task before, the answer includes its last "
     "checkpoint. If no task is ready within --wait, the exit status is 5, and the error says "
     "which agents hold tasks.",
     {{"strata next --agent ann", "take ann's next task"},
      {"strata next --wait 60s --json",
       "for scripts: data.seq, data.title, data.token, data.checkpoint"}},
     cmd_next, CLI_OPENS},
    {"claim", "N", 1, 1, {&opt_term}, "take a specific task", NULL,
     {{"strata claim 143", "exit 5 if another agent holds it"}}, cmd_claim, CLI_AGENT},
    {"release", "N", 1, 1, {&opt_task_token}, "give a task back, for others to take", NULL,
     {{"strata release 143", "end your claim"}}, cmd_release, 0},
    {"checkpoint", "N", 1, 1, {&opt_task_token, &opt_checkpoint_data},
     "save the progress of a task",
     "The next agent that takes the task continues from this checkpoint. If the task is no longer "
     "yours, the exit status is 3.",
     {{"strata checkpoint 143 --data @progress.md", "from a file"}}, cmd_checkpoint, 0},
    {0},
};
/* clang-format on */
