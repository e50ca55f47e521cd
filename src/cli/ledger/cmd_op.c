/*
 * cmd_op.c - the ledger of once-only operations: list, show, and what only persons do: settle,
 * approve, reject, again.
 */
#include "cli/ledger/cli_ledger.h"
#include "output/once_advice.h"

#include <stdlib.h>

static const struct cli_option opt_state = {
    "--state", 0, "proposed|granted|executing|committed|failed|expired|in_doubt",
    "only operations in this state", 0};
static const struct cli_option opt_outcome = {
    "--outcome", 0, "committed|failed|retry",
    "committed: it happened; failed: it did not; retry: it did not, and should run again", 0};

/* --- printing --------------------------------------------------------------------------------- */

/* Bytes that are no text, exactly (RFC 4648). */
static json_t *json_base64(const unsigned char *p, size_t n)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    char *text = malloc((n + 2) / 3 * 4 + 1);
    size_t size = 0;
    for (size_t i = 0; text != NULL && i < n; i += 3) {
        size_t left = n - i;
        unsigned three = (unsigned)p[i] << 16 | (left > 1 ? (unsigned)p[i + 1] << 8 : 0) |
                         (left > 2 ? p[i + 2] : 0);
        text[size++] = digits[three >> 18];
        text[size++] = digits[three >> 12 & 63];
        text[size++] = left > 1 ? digits[three >> 6 & 63] : '=';
        text[size++] = left > 2 ? digits[three & 63] : '=';
    }
    json_t *value = text != NULL ? json_stringn(text, size) : NULL;
    free(text);
    return value;
}

json_t *cli_json_operation(const strata_operation *o)
{
    json_t *j =
        json_pack("{s:s,s:s,s:s,s:I,s:i,s:i,s:s,s:b,s:b,s:b,s:o,s:o,s:o,s:s,s:s}", "key", o->key,
                  "state", strata_op_state_name(o->state), "class", once_classes[o->op_class & 3],
                  "token", (json_int_t)o->token, "attempts", (int)o->attempts, "runs", (int)o->runs,
                  "holder", o->holder, "needs_approval", o->needs_approval, "approved", o->approved,
                  "alive", (int)o->alive, "proposed_at", out_json_time(o->proposed_ms),
                  "started_at", out_json_time(o->started_ms), "ended_at",
                  out_json_time(o->ended_ms), "evidence", o->evidence, "person", o->person);
    /* If the result is not UTF-8, the text is lossy, and Base64 has the bytes. */
    json_t *text =
        o->state == STRATA_OP_COMMITTED ? json_stringn(o->result, o->result_size) : json_null();
    j = out_json_set(j, "result_base64",
                     text == NULL ? json_base64(o->result, o->result_size) : json_null());
    return out_json_set(j, "result",
                        text != NULL ? text : out_json_text(o->result, o->result_size));
}

void cli_put_operation(const strata_operation *o)
{
    uint64_t since = o->ended_ms != 0     ? o->ended_ms
                     : o->started_ms != 0 ? o->started_ms
                                          : o->proposed_ms;
    cli_put("%s: %s", cli_name(o->key).text,
            o->state == STRATA_OP_IN_DOUBT ? "in doubt" : strata_op_state_name(o->state));
    if (o->state == STRATA_OP_PROPOSED && o->needs_approval && !o->approved)
        (void)fputs(", waits for approval", stdout);
    else if (o->state == STRATA_OP_PROPOSED && o->approved)
        (void)fputs(", approved", stdout);
    cli_put(" (%s%s%s)", o->holder, o->holder[0] != '\0' ? ", " : "", cli_age(since).text);
    if (o->state == STRATA_OP_IN_DOUBT && o->alive)
        (void)fputs("; one of its processes still runs", stdout);
    (void)putchar('\n');
}

/* --- list, show ------------------------------------------------------------------------------- */

static int visit_operation(void *arg, const strata_operation *o)
{
    struct cli *c = arg;
    if (!cli_list_next(c)) {
        if (c->more)
            cli_note(c, "there are more: --limit N, or --after KEY");
        return 1;
    }
    if (c->json)
        return cli_append(c->list, cli_json_operation(o));
    cli_put_operation(o);
    return 0;
}

static int cmd_op_list(struct cli *c)
{
    int choice = cli_choice(c, &opt_state, 0);
    if (choice < 0)
        cli_usage(c,
                  "--state is proposed, granted, executing, committed, failed, expired or "
                  "in_doubt, not `%s`",
                  cli_value(c, &opt_state));
    int state = cli_given(c, &opt_state) ? STRATA_OP_PROPOSED + choice : STRATA_OP_UNKNOWN;
    int status = cli_open(c);
    if (status == 0)
        status = cli_known_here(c, false);
    if (status != 0)
        return status;
    int code = strata_op_each(c->s, state, cli_value(c, &opt_after), 0, visit_operation, c);
    return cli_listed(c, code, NULL, "no operations");
}

static void put_in_full(const strata_operation *o)
{
    cli_put_operation(o);
    (void)printf("class %s, token %llu, attempts %u, runs %u\n", once_classes[o->op_class & 3],
                 (unsigned long long)o->token, o->attempts, o->runs);
    if (o->evidence[0] != '\0')
        cli_line("%s%s%s", o->person, o->person[0] != '\0' ? ": " : "", o->evidence);
    if (o->result_size > 0) {
        fwrite(o->result, 1, o->result_size, stdout);
        if (((const char *)o->result)[o->result_size - 1] != '\n')
            (void)putchar('\n');
    }
}

static int cmd_op_show(struct cli *c)
{
    strata_operation o;
    int status = 0;
    int code = strata_op_get(c->s, c->args[0], &o);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        status = cli_json(c, cli_json_operation(&o));
    else
        put_in_full(&o);
    return status == 0 ? cli_known_here(c, false) : status;
}

/* --- persons ---------------------------------------------------------------------------------- */

/* Variables that reveal an agent. They prevent mistakes, and are not a security barrier. */
static const char *const agent_marks[] = {"STRATA_AGENT",           "CLAUDECODE",
                                          "CLAUDE_CODE_ENTRYPOINT", "CODEX_SANDBOX",
                                          "OPENCLAW_AGENT",         "OPENCLAW_SESSION"};

/* Where a person finds what an agent may not decide. */
static const char *listed_by(const struct cli *c)
{
    if (cli_is(c, "coordinator move"))
        return "strata coordinator show";
    return cli_is(c, "op again") ? "strata op list" : "strata pending";
}

const char *cli_need_person(struct cli *c)
{
    const char *hint = cli_format(
        c, "nothing was changed; it is listed by `%s`, where a person finds it", listed_by(c));
    for (size_t i = 0; i < sizeof agent_marks / sizeof agent_marks[0]; i++)
        if (getenv(agent_marks[i]) != NULL)
            cli_refuse(c, STRATA_DENIED, hint,
                       "this is for a person: %s says that an agent is calling", agent_marks[i]);
    if (!st_is_terminal(stdin) && !st_is_terminal(stderr))
        cli_refuse(c, STRATA_DENIED, hint, "this is for a person at a terminal");
    const char *name = cli_value(c, &opt_by) != NULL ? cli_value(c, &opt_by) : st_user_name();
    if (name == NULL)
        cli_usage(c, "give your name with --by NAME");
    return name;
}

static int said(struct cli *c, int code)
{
    strata_operation o;
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (strata_op_get(c->s, c->args[0], &o) != STRATA_OK)
        return cli_recorded(c);
    if (c->json)
        return cli_json(c, cli_json_operation(&o));
    if (!c->quiet)
        cli_put_operation(&o);
    if (o.state == STRATA_OP_PROPOSED)
        cli_note(c, "it has not run yet: the next caller of the key runs it");
    return 0;
}

static int cmd_op_settle(struct cli *c)
{
    const char *person = cli_need_person(c);
    int outcome = cli_choice(c, &opt_outcome, -1);
    if (outcome < 0)
        cli_usage(c, "--outcome is committed (it happened), failed (it did not) or retry "
                     "(it did not, and should run again)");
    const char *evidence =
        cli_need_option(c, &opt_evidence, "--evidence TEXT (how do you know it?)");
    struct st_str result = cli_result(c);
    if (cli_open(c) != 0)
        return c->status;
    return said(c,
                strata_op_settle(c->s, c->args[0], outcome, person, evidence, result.p, result.n));
}

/* approve, reject and again */
static int cmd_op_decide(struct cli *c)
{
    bool approve = cli_is(c, "op approve");
    const char *person = cli_need_person(c), *reason = "";
    if (!approve || cli_given(c, &opt_reason))
        reason = cli_need_option(c, &opt_reason, "--reason TEXT");
    if (cli_open(c) != 0)
        return c->status;
    if (cli_is(c, "op again"))
        return said(c, strata_op_again(c->s, c->args[0], person, reason));
    return said(c, strata_op_decide(c->s, c->args[0], approve, person, reason));
}

/* clang-format off */
const struct cli_command cli_op_commands[] = {
    {"op list", "", 0, 0, {&opt_limit, &opt_after, &opt_state},
     "list the once-only operations", NULL,
     {{"strata op list --state in_doubt", "what waits for a person"}},
     cmd_op_list, CLI_READS},
    {"op show", "KEY", 1, 1, {NULL}, "show one operation, with its result", NULL,
     {{"strata op show deploy-42 --json",
       "for scripts: data.state, data.token, data.attempts, data.result"}},
     cmd_op_show, CLI_READS | CLI_OPENS},
    {"op settle", "KEY", 1, 1, {&opt_outcome, &opt_evidence, &opt_result, &opt_by},
     "record the outcome of an operation in doubt (people only)",
     "Strata refuses while a process of the operation still runs. It also refuses without a "
     "terminal, or if the environment shows that an agent is calling. This prevents mistakes; it "
     "is not a security barrier.",
     {{"strata op settle mail-7 --outcome committed --evidence \"it is in the outbox\"",
       "it happened"},
      {"strata op settle mail-7 --outcome retry --evidence \"the outbox is empty\"",
       "it did not; the next caller runs it"}},
     cmd_op_settle, 0},
    {"op approve", "KEY", 1, 1, {&opt_reason, &opt_by},
     "approve an operation (people only)",
     NULL, {{"strata op approve pay-9", "the next caller runs it"}}, cmd_op_decide, 0},
    {"op reject", "KEY", 1, 1, {&opt_reason, &opt_by},
     "reject an operation (people only)",
     NULL, {{"strata op reject pay-9 --reason \"wrong account\"", "it is never run"}},
     cmd_op_decide, 0},
    {"op again", "KEY", 1, 1, {&opt_reason, &opt_by},
     "let an ended operation run once more (people only)", NULL,
     {{"strata op again deploy-42 --reason \"rolled back by hand\"", "the next caller runs it"}},
     cmd_op_decide, 0},
    {0},
};
/* clang-format on */
