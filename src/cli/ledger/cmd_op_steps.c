/*
 * cmd_op_steps.c - once-only operations step by step, for programs that make the call themselves:
 * begin, start, renew, report, refuse; and prune.
 */
#include "cli/ledger/cli_ledger.h"
#include "output/once_advice.h"

#include <inttypes.h>
#include <stdlib.h>

const struct cli_option opt_private = {
    "--private", 0, NULL, "record only a hash of the action, for example if it contains a secret",
    0};
static const struct cli_option opt_op_term = {
    "--term", 0, "DURATION", "the time within which you report or renew; default: 1h", 0};
static const struct cli_option opt_params = {
    "--params", 0, "TEXT",
    "the parameters of the action; the same key with other parameters is refused; accepts `-` "
    "and @FILE",
    0};
static const struct cli_option opt_older_than = {
    "--older-than", 0, "DURATION", "only operations that ended more than this long ago", 0};

#define PARAMS_SIZE_MAX (1024 * 1024)
#define TERM_MS_DEFAULT (3600ull * 1000)

strata_op_request cli_op_request(struct cli *c, const char *command)
{
    char here[STRATA_PATH_SIZE];
    strata_op_request r = {
        .size = sizeof r,
        .key = cli_value(c, &opt_key),
        .op_class = cli_choice(c, &opt_class, STRATA_NAKED),
        .valid_for_ms = cli_ms(c, &opt_valid_for, 0),
        .needs_approval = cli_given(c, &opt_needs_approval),
        .command = cli_given(c, &opt_private) ? "" : command,
        .directory = st_real_path(".", here) ? cli_format(c, "%s", here) : NULL,
        .task = getenv("STRATA_TASK"),
    };
    if (r.op_class < 0)
        cli_usage(c, "--class is naked, keyed, queryable or idempotent, not `%s`",
                  cli_value(c, &opt_class));
    if (r.key == NULL)
        cli_usage(c, "--key names what must not happen twice");
    if (cli_given(c, &opt_valid_for) && r.op_class != STRATA_KEYED)
        cli_usage(c, "--valid-for is for --class keyed");
    return r;
}

uint64_t cli_token(struct cli *c, const char *list)
{
    if (!cli_given(c, &opt_token))
        cli_usage(c, "--token N is missing: the number that the acquiring command printed%s",
                  list != NULL ? cli_format(c, " (`%s` shows it)", list) : "");
    return cli_number(c, "--token", cli_value(c, &opt_token), STRATA_NUMBER_MAX);
}

struct st_str cli_result(struct cli *c)
{
    struct st_str result = cli_output_option(c, &opt_result, STRATA_RESULT_SIZE_MAX + 1);
    if (result.n > STRATA_RESULT_SIZE_MAX) {
        result.n = STRATA_RESULT_SIZE_MAX;
        cli_warn(c, "the result is too long: its first %d bytes are kept", STRATA_RESULT_SIZE_MAX);
    }
    return result;
}

static uint64_t read_term(struct cli *c)
{
    uint64_t ms = cli_ms(c, &opt_op_term, TERM_MS_DEFAULT);
    if (ms == 0)
        cli_usage(c, "--term must be greater than 0");
    return ms;
}

/* --- begin ------------------------------------------------------------------------------------ */

/* By answer: its name in JSON and the exit status. */
static const struct {
    const char *name;
    int exit;
} answers[] = {
    [STRATA_OP_RUN] = {"run", 0},           [STRATA_OP_REPLAY] = {"replay", 8},
    [STRATA_OP_BUSY] = {"in_progress", 5},  [STRATA_OP_DOUBT] = {"in_doubt", 7},
    [STRATA_OP_MISMATCH] = {"mismatch", 3}, [STRATA_OP_APPROVAL] = {"approval", 4},
    [STRATA_OP_ENDED] = {"ended", 9},       [STRATA_OP_PRUNED] = {"pruned", 9},
};

static int print_answer(struct cli *c, const char *key, const strata_op_answer *a)
{
    if (c->json) {
        json_t *operation = a->operation.state == STRATA_OP_UNKNOWN
                                ? json_null()
                                : out_json_operation(&a->operation);
        int status = cli_pack(c, "{s:s,s:I,s:o}", "answer", answers[a->answer].name, "token",
                              (json_int_t)a->token, "operation", operation);
        return status != 0 ? status : answers[a->answer].exit;
    }
    if (a->answer == STRATA_OP_RUN) {
        (void)printf("%" PRIu64 "\n", a->token);
        return 0;
    }
    struct once_advice advice = once_advice(key, a);
    cli_warn(c, "%s; %s", advice.state, advice.next);
    if (a->answer == STRATA_OP_REPLAY)
        fwrite(a->operation.result, 1, a->operation.result_size, stdout);
    return answers[a->answer].exit;
}

static int cmd_op_begin(struct cli *c)
{
    struct st_str params = cli_text(c, "parameters", cli_value(c, &opt_params), PARAMS_SIZE_MAX);
    strata_op_request r = cli_op_request(c, params.p != NULL ? params.p : "");
    r.term_ms = read_term(c);
    if (cli_open(c) != 0)
        return c->status;
    strata_op_answer a;
    r.only_grant = true;
    r.parameters = params.p != NULL ? params.p : "";
    r.parameters_size = params.n;
    int code = strata_op_begin(c->s, &r, &a);
    return code == STRATA_OK ? print_answer(c, r.key, &a) : cli_fail(c, code);
}

/* --- with the token --------------------------------------------------------------------------- */

static int said(struct cli *c, int code)
{
    strata_operation o;
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json && strata_op_get(c->s, c->args[0], &o) != STRATA_OK)
        return cli_recorded(c);
    return c->json ? cli_json(c, out_json_operation(&o)) : 0;
}

static int cmd_op_start(struct cli *c)
{
    uint64_t token = cli_token(c, NULL);
    if (cli_open(c) != 0)
        return c->status;
    return said(c, strata_op_start(c->s, c->args[0], token));
}

static int cmd_op_renew(struct cli *c)
{
    uint64_t term_ms = read_term(c), token = cli_token(c, NULL);
    if (cli_open(c) != 0)
        return c->status;
    return said(c, strata_op_renew(c->s, c->args[0], token, term_ms));
}

static int cmd_op_report(struct cli *c)
{
    struct st_str result = cli_result(c);
    uint64_t token = cli_token(c, NULL);
    if (cli_open(c) != 0)
        return c->status;
    return said(c, strata_op_report(c->s, c->args[0], token, result.p, result.n, -1));
}

static int cmd_op_refuse(struct cli *c)
{
    if (!cli_given(c, &opt_evidence))
        cli_usage(c, "--evidence TEXT: how do you know that nothing happened?");
    uint64_t token = cli_token(c, NULL);
    if (cli_open(c) != 0)
        return c->status;
    return said(c, strata_op_refuse(c->s, c->args[0], token, cli_value(c, &opt_evidence), -1));
}

/* --- prune ------------------------------------------------------------------------------------ */

static int cmd_op_prune(struct cli *c)
{
    uint64_t count;
    if (!cli_given(c, &opt_older_than))
        return cli_usage(c, "--older-than DURATION is missing; newer results stay");
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_op_prune(c->s, cli_ms(c, &opt_older_than, 0), &count);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:I}", "pruned", (json_int_t)count);
    return cli_done(c, NULL, "%" PRIu64 " results forgotten; their keys stay known", count);
}

/* clang-format off */
const struct cli_command cli_op_steps_commands[] = {
    {"op begin", "", 0, 0,
     {&opt_key, &opt_class, &opt_valid_for, &opt_needs_approval, &opt_params, &opt_op_term,
      &opt_private},
     "ask for the right to make a call that must not happen twice",
     "For programs that make the call themselves. `op begin` prints a token. Run `op start` just "
     "before the call. Then run `op report` with the result, or `op refuse` if you are certain "
     "that nothing happened.\n\n"
     "Report within the term; `op renew` restarts it. If the term ends first, a started operation "
     "is in doubt, and an unstarted one is free again.\n\n"
     "Exit status: 0 proceed, the token is printed; 3 the key stands for another action; 4 a "
     "person has to approve it; 5 another process is running it; 7 in doubt; 8 already done, the "
     "result is printed; 9 it ended without effect, or its result was pruned.",
     {{"token=$(strata op begin --key mail-7 --params @mail.txt)", "ask first"},
      {"strata op start mail-7 --token $token && ./send", "record the start, then call"},
      {"strata op report mail-7 --token $token --result @answer.txt", "it happened"}},
     cmd_op_begin, 0},
    {"op start", "KEY", 1, 1, {&opt_token}, "record that the call starts now",
     "Once the command has answered, the start is on disk. Strata accepts it only once. Make the "
     "call only if the exit status is 0.",
     {{"strata op start mail-7 --token $token", "just before the call"}}, cmd_op_start, 0},
    {"op renew", "KEY", 1, 1, {&opt_token, &opt_op_term},
     "restart the term of an operation", NULL,
     {{"strata op renew mail-7 --token $token --term 10m", "ten more minutes"}}, cmd_op_renew, 0},
    {"op report", "KEY", 1, 1, {&opt_result, &opt_token},
     "record that the call happened, with its result",
     "Every later caller of the key gets this result.",
     {{"strata op report mail-7 --token $token --result @answer.txt", "it happened"}},
     cmd_op_report, 0},
    {"op refuse", "KEY", 1, 1, {&opt_evidence, &opt_token},
     "record that nothing happened: the call was refused, or never made", NULL,
     {{"strata op refuse mail-7 --token $token --evidence \"550 no such user\"", "with the proof"}},
     cmd_op_refuse, 0},
    {"op prune", "", 0, 0, {&opt_older_than},
     "forget the results of operations that ended long ago",
     "The keys stay known. A later caller learns that the result was pruned, and the operation "
     "does not run again. Operations in doubt are not pruned.",
     {{"strata op prune --older-than 90d", "results of the last 90 days stay"}}, cmd_op_prune, 0},
    {0},
};
/* clang-format on */
