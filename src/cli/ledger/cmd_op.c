/*
 * cmd_op.c - the ledger of once-only operations: list, show, and what only persons do: settle,
 * approve, reject, again.
 */
#include "cli/ledger/cli_ledger.h"
#include "output/once_advice.h"

#include <stdlib.h>

static const struct cli_option opt_after_key = {"--after", 0, "KEY", "continue after this key", 0};
static const struct cli_option opt_state = {
    "--state", 0, "proposed|granted|executing|committed|failed|expired|in_doubt",
    "only operations in this state", 0};
static const struct cli_option opt_of_task = {"--task", 0, "TASK",
                                              "only the operations of this task", 0};
static const struct cli_option opt_outcome = {
    "--outcome", 0, "committed|failed|retry",
    "committed: it happened; failed: it did not; retry: it did not, and should run again", 0};

/* Lines of output in `op show`: with the rest, they fit a screen. */
#define LINES_SHOWN 15

/* --- printing --------------------------------------------------------------------------------- */

int cli_json_or_fail(struct cli *c, int code, json_t *data)
{
    if (code == STRATA_OK)
        return cli_json(c, data);
    json_decref(data);
    return cli_fail(c, code);
}

void cli_put_operation(const strata_operation *o)
{
    uint64_t since = o->ended_ms != 0     ? o->ended_ms
                     : o->started_ms != 0 ? o->started_ms
                                          : o->proposed_ms;
    cli_put("%s: %s", say_name(o->key).text,
            o->state == STRATA_OP_IN_DOUBT ? "in doubt" : strata_op_state_name(o->state));
    if (o->state == STRATA_OP_PROPOSED && o->needs_approval && !o->approved)
        (void)fputs(", waits for approval", stdout);
    else if (o->state == STRATA_OP_PROPOSED && o->approved)
        (void)fputs(", approved", stdout);

    struct st_once_result ran;
    if (out_once_result(o, &ran) && ran.exit != 0)
        cli_put(", but its command failed with exit status %d", ran.exit);

    cli_put(" (%s%s%s)", o->holder, o->holder[0] != '\0' ? ", " : "", say_age(since).text);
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
            cli_note(c, "there are more: raise --limit, or give the last key to --after");
        return 1;
    }
    if (c->json)
        return cli_append(c->list, out_json_operation(o));
    cli_put_operation(o);
    return 0;
}

static int visit_of_task(void *arg, const strata_operation *o)
{
    const char *state = cli_value(arg, &opt_state), *after = cli_value(arg, &opt_after_key);
    bool wanted = (state == NULL || strcmp(state, strata_op_state_name(o->state)) == 0) &&
                  (after == NULL || strcmp(o->key, after) > 0);
    return wanted ? visit_operation(arg, o) : 0;
}

static int list_of_task(struct cli *c)
{
    strata_task t;
    int code = strata_task_get(c->s, cli_value(c, &opt_of_task), &t);
    return code == STRATA_OK
               ? strata_op_each_of_task(c->s, cli_format(c, "%s", t.id), visit_of_task, c)
               : code;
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
    int code =
        cli_given(c, &opt_of_task)
            ? list_of_task(c)
            : strata_op_each(c->s, state, cli_value(c, &opt_after_key), 0, visit_operation, c);
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(c->list); i++)
        code = out_add_description(c->s, json_array_get(c->list, i));
    return cli_listed(c, code, NULL, "no operations");
}

static void put_member(const json_t *object, const char *key, const char *label)
{
    const json_t *text = json_object_get(object, key);
    if (json_string_length(text) > 0)
        cli_line("%s: %s", label, json_string_value(text));
}

static void put_last_lines(const json_t *output)
{
    const char *text = json_string_value(output);
    size_t size = json_string_length(output), start = size;
    for (int lines = 0; start > 0 && (text[start - 1] != '\n' || lines++ < LINES_SHOWN);)
        start--;
    if (size > 0)
        cli_line("its last output%s:", start > 0 ? " (`strata op output` has more)" : "");
    cli_put_output((struct st_str){text + start, size - start});
}

static void put_in_full(const strata_operation *o, const json_t *evidence)
{
    cli_put_operation(o);
    put_member(evidence, "command", "command");
    put_member(evidence, "directory", "directory");
    put_member(evidence, "task", "task");
    put_member(evidence, "asked_by", "asked by");
    (void)printf("class %s, token %llu, attempts %u, runs %u\n", once_classes[o->op_class & 3],
                 (unsigned long long)o->token, o->attempts, o->runs);
    if (o->evidence[0] != '\0')
        cli_line("%s%s%s", o->person, o->person[0] != '\0' ? ": " : "", o->evidence);
    if (o->result_size > 0) {
        cli_put_output((struct st_str){o->result, o->result_size});
    } else {
        put_last_lines(json_object_get(evidence, "output"));
    }
}

static int cmd_op_show(struct cli *c)
{
    strata_operation o;
    int status = 0;
    json_auto_t *evidence = json_pack("{s:o}", "key", cli_string(c->args[0]));
    int code = out_add_description(c->s, evidence);
    if (code == STRATA_OK)
        code = out_add_output(c->s, STRATA_OUTPUT_OPERATION, c->args[0], evidence);
    if (code == STRATA_OK)
        code = strata_op_get(c->s, c->args[0], &o);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json) {
        json_t *data = out_json_operation(&o);
        status = cli_json_or_fail(
            c, json_object_update(data, evidence) == 0 ? STRATA_OK : STRATA_NO_MEMORY, data);
    } else {
        put_in_full(&o, evidence);
    }
    return status == 0 ? cli_known_here(c, false) : status;
}

/* --- persons ---------------------------------------------------------------------------------- */

bool cli_is_person(void)
{
    return cli_agent_variable() == NULL && (st_is_terminal(stdin) || st_is_terminal(stderr));
}

void cli_refuse_agents(struct cli *c)
{
    if (cli_agent_variable() != NULL)
        cli_refuse(c, STRATA_DENIED, "nothing was changed",
                   "this is for a person: %s says that an agent is calling", cli_agent_variable());
}

/* Where a person finds what an agent may not decide. */
static const char *listed_by(const struct cli *c)
{
    if (cli_is(c, "cluster recover") || cli_is(c, "cluster end"))
        return "strata cluster status";
    if (cli_is(c, "coordinator move"))
        return "strata coordinator show";
    return cli_is(c, "op again") ? "strata op list" : "strata pending";
}

const char *cli_need_person(struct cli *c)
{
    if (c->person != NULL)
        return c->person;
    const char *hint = cli_format(
        c, "nothing was changed; it is listed by `%s`, where a person finds it", listed_by(c));
    const char *why_not = cli_why_no_person(c);
    if (why_not != NULL)
        cli_refuse(c, STRATA_DENIED, hint, "this is for a person%s", why_not);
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
        return cli_json(c, out_json_operation(&o));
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
    {"op list", "", 0, 0, {&opt_limit, &opt_after_key, &opt_state, &opt_of_task},
     "list the once-only operations", NULL,
     {{"strata op list --state in_doubt", "what waits for a person"}},
     cmd_op_list, CLI_READS | CLI_PAGE_READS},
    {"op show", "KEY", 1, 1, {NULL}, "show one operation, with its command and result", NULL,
     {{"strata op show deploy-42 --json",
       "for scripts: data.state, data.token, data.attempts, data.result"}},
     cmd_op_show, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"op settle", "KEY", 1, 1, {&opt_outcome, &opt_evidence, &opt_result, &opt_by},
     "record the outcome of an operation in doubt (people only)",
     "Strata refuses while a process of the operation still runs. It also refuses without a "
     "terminal, or if the environment shows that an agent is calling. This prevents mistakes; it "
     "is not a security barrier.",
     {{"strata op settle mail-7 --outcome committed --evidence \"it is in the outbox\"",
       "it happened"},
      {"strata op settle mail-7 --outcome retry --evidence \"the outbox is empty\"",
       "it did not; the next caller runs it"}},
     cmd_op_settle, CLI_PAGE_ACTS},
    {"op approve", "KEY", 1, 1, {&opt_reason, &opt_by},
     "approve an operation (people only)",
     NULL, {{"strata op approve pay-9", "the next caller runs it"}}, cmd_op_decide, CLI_PAGE_ACTS},
    {"op reject", "KEY", 1, 1, {&opt_reason, &opt_by},
     "reject an operation (people only)",
     NULL, {{"strata op reject pay-9 --reason \"wrong account\"", "it is never run"}},
     cmd_op_decide, CLI_PAGE_ACTS},
    {"op again", "KEY", 1, 1, {&opt_reason, &opt_by},
     "let an ended operation run once more (people only)", NULL,
     {{"strata op again deploy-42 --reason \"rolled back by hand\"", "the next caller runs it"}},
     cmd_op_decide, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
