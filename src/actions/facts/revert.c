/* revert.c - the action `revert`. */
#include "actions/dispatch/action.h"

static const struct param param_file = {
    .name = "file",
    .placeholder = "FILE",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_back_to = {
    .name = "to",
    .option = "--to",
    .placeholder = "T",
    .help = "the time of the text that comes back: 2h, 2026-11-23, or RFC 3339",
    .type = PARAM_PAST_END,
};

static int revert(struct action_call *call)
{
    if (!action_given(call, &param_back_to))
        return action_usage(call, "--to TIME is missing: which version of the file should come "
                                  "back? To revert a task, use `strata undo`");

    const char *file = action_text(call, &param_file);
    bool changed;
    int code = strata_file_revert(call->s, file, action_number(call, &param_back_to, 0), &changed);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:o,s:b}", "file", out_json_text(file, strlen(file)), "changed",
                       changed);
}

static void revert_text(struct action_call *call, FILE *f)
{
    bool changed = json_is_true(json_object_get(call->result, "changed"));
    (void)f;
    action_say_done(call, NULL, "%s has the text of %s %s", action_text(call, &param_file),
                    say_stamp(action_number(call, &param_back_to, 0)).text,
                    changed ? "again; the later edits stay in the history" : "already");
}

const struct action revert_actions[] = {
    {
        .name = "revert",
        .params = {&param_file, &param_back_to},
        .offered = TO_CLI | TO_PAGE,
        .run = revert,
        .text = revert_text,
        .summary = "bring back an older text of a tracked file",
        .details = "Records a new edit under your name, so you can revert that too. `strata blame "
                   "FILE --as-of T` shows the text first.",
        .examples = {{"strata revert MEMORY.md --to 2h", "the text of two hours ago"}},
    },
    {0},
};
