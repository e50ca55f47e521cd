/* cmd_op_machine.c - a person vouches for a machine that the cluster has lost. */
#include "cli/ledger/cli_ledger.h"

static int cmd_op_machine_off(struct cli *c)
{
    const char *person = cli_need_person(c);
    const char *evidence =
        cli_need_option(c, &opt_evidence, "--evidence TEXT (how do you know it?)");
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_op_machine_off(c->s, c->args[0], person, evidence);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    cli_note(c, "%s can now be settled: strata op settle", c->args[0]);
    return c->json ? cli_json(c, json_pack("{s:s}", "key", c->args[0])) : 0;
}

/* clang-format off */
const struct cli_command cli_op_machine_commands[] = {
    {"op machine-off", "KEY", 1, 1, {&opt_evidence, &opt_by},
     "state that an operation's machine is off (people only)",
     "If a cluster loses a machine, its operations are in doubt. They may still run there, so "
     "Strata refuses to settle them as failed or for a retry. This command ends that refusal. A "
     "machine that only sleeps is not off: its command goes on when it wakes.",
     {{"strata op machine-off mail-7 --evidence \"its power supply is dead\"", "then settle it"}},
     cmd_op_machine_off, 0},
    {0},
};
/* clang-format on */
