/* format_raise.c - `format raise`: the operator does not wait for those that are behind. */
#include "actions/dispatch/action.h"
#include "api/internal/workspace_format.h"

static int format_raise(struct action_call *call)
{
    bool has_raised;
    int code = st_format_raise_now(call->s, &has_raised);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:i,s:b}", "format", (int)st_format_number(call->s), "raised",
                       has_raised);
}

static void format_raise_text(struct action_call *call, FILE *f)
{
    (void)f;
    int number = (int)json_integer_value(json_object_get(call->result, "format"));
    if (json_is_true(json_object_get(call->result, "raised")))
        action_say_done(call, NULL,
                        "the format number is %d now; the other replicas follow when they sync",
                        number);
    else
        action_say_done(call, NULL, "the format number is %d already", number);
}

const struct action format_actions[] = {
    {
        .name = "format raise",
        .params = {&param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = format_raise,
        .text = format_raise_text,
        .summary = "finish an upgrade without waiting for the others (operators only)",
        .details =
            "The format number says which programs may work in a workspace. It rises by itself "
            "once every machine and job of the last 30 days has the new program. This command "
            "raises it now, and cannot be undone. Machines and jobs that are behind then stop "
            "with a message. A machine keeps its edits, and they travel after its upgrade.\n\n"
            "If the ledger is on one machine, run it there. It is refused while a key is running, "
            "a job holds a lock or claim, or an earlier release runs a command under a lock.",
        .examples = {{"strata format raise",
                      "if `strata pending` names a job that no longer runs"}},
    },
    {0},
};
