/* cmd_await.c - agent await: the answer "keep waiting" for a silent agent. */
#include "cli/base/cli.h"
#include "output/waiting.h"

static const struct cli_option opt_await_term = {"--term", 0, "DURATION",
                                                 "how long to wait; default: 30m", 0};

#define AWAIT_MS (30ull * 60 * 1000)

static int extend_claims(strata *s, const json_t *tasks, uint64_t term_ms)
{
    int code = STRATA_OK;
    for (size_t i = 0; i < json_array_size(tasks) && code == STRATA_OK; i++) {
        const char *id = out_json_get(json_array_get(tasks, i), "id");
        strata_task t;
        code = strata_task_get(s, id, &t);
        if (code == STRATA_OK && t.token != 0 && t.left_ms < term_ms)
            code = strata_task_renew(s, id, t.token, term_ms);
    }
    return code;
}

static int cmd_agent_await(struct cli *c)
{
    const char *agent = c->args[0];
    uint64_t term_ms = cli_ms(c, &opt_await_term, AWAIT_MS);
    struct say_words until = say_stamp(out_now_ms() + term_ms);
    strata_op note = {STRATA_SET, OUT_AWAITED, agent, until.text, .value_size = STRATA_NUL};
    json_auto_t *holders = NULL;
    int code = out_holders(c->s, &holders);
    const json_t *held = json_object_get(holders, agent);
    if (code == STRATA_OK && held == NULL)
        return cli_error(c, STRATA_NOT_FOUND, "see: strata agent list", "%s holds nothing",
                         say_shown(agent).text);
    if (code == STRATA_OK)
        code = extend_claims(c->s, json_object_get(held, "tasks"), term_ms);
    if (code == STRATA_OK)
        code = strata_write(c->s, &note, 1, 0, NULL, NULL);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:s,s:s}", "agent", agent, "until", until.text);
    return cli_done(c, NULL, "%s keeps its tasks for at least %s", agent, say_span(term_ms).text);
}

/* clang-format off */
const struct cli_command cli_await_commands[] = {
    {"agent await", "AGENT", 1, 1, {&opt_await_term},
     "give a silent agent more time",
     "The agent keeps its tasks for that time, and `strata pending` does not list it. Its locks "
     "and reservations keep their own terms. `strata free AGENT` does the opposite.",
     {{"strata agent await bob --term 2h", "bob runs a long build"}},
     cmd_agent_await, CLI_OPENS | CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
