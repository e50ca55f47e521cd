/* cmd_task.c - adding and changing tasks: add, update, done, fail, cancel, dep. */
#include "cli/tasks/cmd_task.h"

#include <string.h>

static const struct cli_option opt_depends = {
    "--after", 0, "N", "wait until task N is done; for several, write 141,142 or repeat the option",
    CLI_OPTION_REPEATS};
static const struct cli_option opt_priority = {"--priority", 'p', "0|1|2|3|4",
                                               "0 is the most urgent; default: 2", 0};
static const struct cli_option opt_not_before = {
    "--not-before", 0, "T", "not ready before T: 2026-11-23T10:00:00Z, or a delay such as 2h", 0};
static const struct cli_option opt_task_key = {
    "--key", 'k', "KEY",
    "your own name for the task; a second add with this key prints the first task's number", 0};
static const struct cli_option opt_task_state = {
    "--state", 0, "STATE",
    "open, done, failed or cancelled; another word, such as blocked, holds the task, so that "
    "no agent gets it",
    0};
static const struct cli_option opt_title = {"--title", 0, "TEXT", "the new title", 0};
static const struct cli_option opt_reopen = {"--reopen", 0, NULL, "reopen a finished task", 0};
static const struct cli_option opt_dep_kind = {
    "--kind", 0, "blocks|parent", "blocks (default): N waits for M; parent: N is a part of M", 0};
static const struct cli_option opt_next = {"--next", 0, NULL,
                                           "also take the next task, in the same step", 0};

/* --- forms of arguments ----------------------------------------------------------------------- */

static int read_priority(struct cli *c)
{
    const char *text = cli_value(c, &opt_priority);
    if (text == NULL)
        return STRATA_PRIORITY_NONE;
    return (int)cli_number(c, "--priority", text[0] == 'P' || text[0] == 'p' ? text + 1 : text, 4);
}

/* A time, or how long from now: an age looks back elsewhere, here it looks ahead. */
static uint64_t read_not_before(struct cli *c, uint64_t none)
{
    const char *text = cli_value(c, &opt_not_before);
    if (text == NULL)
        return none;
    if (text[0] == '\0')
        return 0;
    if (strchr(text, '-') != NULL)
        return cli_time(c, &opt_not_before, false);
    return out_now_ms() +
           cli_duration(c, "--not-before takes a time such as 2027-01-31T09:00:00Z, or", text);
}

/* "141", "141,142", and the option again. Returns their number. */
static size_t read_after(struct cli *c, const char *list[STRATA_AFTER_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < c->repeat_count; i++) {
        char *rest = cli_format(c, "%s", c->repeated[i]), *one;
        while ((one = strsep(&rest, ", ")) != NULL) {
            if (one[0] != '\0' && count < STRATA_AFTER_MAX)
                list[count++] = one;
            else if (one[0] != '\0')
                cli_refuse(c, STRATA_LIMIT, "nothing was recorded; `strata dep add` adds more",
                           "--after names more than %d tasks", STRATA_AFTER_MAX);
        }
    }
    return count;
}

/* --- add -------------------------------------------------------------------------------------- */

static int cmd_add(struct cli *c)
{
    const char *after[STRATA_AFTER_MAX];
    struct st_str title = cli_text(c, "TITLE", c->args[0], STRATA_VALUE_SIZE_MAX);
    struct st_str data = cli_text_option(c, &opt_data);
    strata_task_new task = {
        .size = sizeof(task),
        .title = title.p,
        .data = data.p,
        .data_size = data.n,
        .channel = cli_value(c, &opt_channel),
        .agent = cli_value(c, &opt_for_agent),
        .parent = cli_value(c, &opt_parent),
        .key = cli_value(c, &opt_task_key),
        .priority = read_priority(c),
        .not_before_ms = read_not_before(c, 0),
        .after = after,
        .after_count = read_after(c, after),
    };
    if (cli_open(c) != 0)
        return c->status;
    char id[STRATA_TASK_SIZE];
    bool existed = false;
    int code = strata_task_add(c->s, &task, c->no_flush ? STRATA_NO_FLUSH : 0, id, &existed);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o,s:b}", "seq", out_json_task_name(id), "existed", existed);
    (void)puts(id);
    if (existed)
        cli_note(c, "the key %s was there already", task.key);
    return 0;
}

/* --- update, done, fail, cancel --------------------------------------------------------------- */

static strata_task_change no_change(void)
{
    return (strata_task_change){
        .size = sizeof(strata_task_change),
        .priority = STRATA_PRIORITY_NONE,
        .not_before_ms = UINT64_MAX,
    };
}

static int say_state(struct cli *c, const strata_task *t, const char *state)
{
    return cli_done(c, t->id, "%s is %s: %s", t->id, state,
                    cli_cut(t->title, strlen(t->title), CLI_VALUE_SHOWN).text);
}

/* Makes the change. Then prints `said`, or the task's state if that is NULL. */
static int change_task(struct cli *c, const strata_task_change *change, const char *said)
{
    strata_task t;
    int code = strata_task_update(c->s, c->args[0], change, c->no_flush ? STRATA_NO_FLUSH : 0);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (strata_task_get(c->s, c->args[0], &t) != STRATA_OK)
        return cli_recorded(c);
    if (c->json)
        return cli_json(c, out_json_task(&t, false));
    return said != NULL ? cli_done(c, t.id, "%s %s", t.id, said) : say_state(c, &t, t.state);
}

/* Words that would hold a task, and are meant for something else. */
static void check_state_word(struct cli *c)
{
    static const struct {
        const char *word, *command, *option;
    } words[] = {
        {"closed", "done", ""},
        {"complete", "done", ""},
        {"completed", "done", ""},
        {"finished", "done", ""},
        {"resolved", "done", ""},
        {"started", "claim", ""},
        {"claimed", "claim", ""},
        {"in_progress", "claim", ""},
        {"in-progress", "claim", ""},
        {"ready", "update", " --state open"},
        {"todo", "update", " --state open"},
    };
    const char *state = cli_value(c, &opt_task_state);
    for (size_t i = 0; state != NULL && i < sizeof(words) / sizeof(words[0]); i++)
        if (strcmp(state, words[i].word) == 0)
            cli_usage(
                c, "--state %s would hold the task, so no agent would get it; use: strata %s %s%s",
                state, words[i].command, c->args[0], words[i].option);
}

static int cmd_update(struct cli *c)
{
    check_state_word(c);
    if (cli_given(c, &opt_reopen) && cli_given(c, &opt_task_state))
        cli_usage(c, "give either --reopen or --state");
    struct st_str title = cli_text_option(c, &opt_title), data = cli_text_option(c, &opt_data);
    strata_task_change change = {
        .size = sizeof change,
        .title = title.p,
        .data = data.p,
        .data_size = data.n,
        .channel = cli_value(c, &opt_channel),
        .agent = cli_value(c, &opt_for_agent),
        .parent = cli_value(c, &opt_parent),
        .state = cli_given(c, &opt_reopen) ? "open" : cli_value(c, &opt_task_state),
        .priority = read_priority(c),
        .not_before_ms = read_not_before(c, UINT64_MAX),
    };
    if (cli_open(c) != 0)
        return c->status;
    /* A task is opened again in the ledger too. */
    bool opens = change.state != NULL && strcmp(change.state, "open") == 0;
    int code = opens ? strata_task_reopen(c->s, c->args[0], "reopened") : STRATA_OK;
    return code == STRATA_OK ? change_task(c, &change, NULL) : cli_fail(c, code);
}

uint64_t task_token(struct cli *c)
{
    uint64_t token = cli_number(c, "--token", cli_value(c, &opt_task_token), (uint64_t)1 << 53);
    if (token == 0 && cli_given(c, &opt_task_token))
        cli_usage(c, "--token is at least 1");
    return token;
}

static int finish_task(struct cli *c, const strata_task_end *end)
{
    strata_task t;
    bool accepted;
    int code = strata_task_finish(c->s, end, &accepted);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (strata_task_get(c->s, c->args[0], &t) != STRATA_OK)
        return cli_recorded(c);
    if (c->json)
        return cli_json(c,
                        out_json_set(out_json_task(&t, false), "accepted", json_boolean(accepted)));
    if (!accepted)
        cli_note(c, "another copy decides: the report is kept, and accepted there if the claim "
                    "still holds");
    return say_state(c, &t, accepted ? t.state : "reported");
}

/* done and fail; with --next the next one is taken in the same step. */
static int cmd_end(struct cli *c)
{
    bool done = cli_is(c, "done");
    const char *failed = cli_given(c, &opt_retry_in) ? "retry" : "failed";
    uint64_t token = task_token(c);
    struct st_str text =
        cli_output_option(c, done ? &opt_result : &opt_reason, STRATA_VALUE_SIZE_MAX + 1);
    if (cli_open(c) != 0)
        return c->status;
    strata_task_end end = {.size = sizeof(end),
                           .id = c->args[0],
                           .token = token,
                           .state = done ? "done" : failed,
                           .retry_in_ms = cli_ms(c, &opt_retry_in, 0),
                           .text = text.p,
                           .text_size = text.n};
    return cli_given(c, &opt_next) ? task_take_next(c, &end) : finish_task(c, &end);
}

/* Cancelling needs no claim. */
static int cmd_cancel(struct cli *c)
{
    strata_task_change change = no_change();
    change.state = "cancelled";
    change.reason = cli_text_option(c, &opt_reason).p;
    if (cli_open(c) != 0)
        return c->status;
    return change_task(c, &change, NULL);
}

/* --- dependencies ----------------------------------------------------------------------------- */

static int change_parent(struct cli *c, bool remove)
{
    strata_task_change change = no_change();
    if (remove) {
        strata_task t;
        int code = strata_task_get(c->s, c->args[0], &t);
        if (code != STRATA_OK)
            return cli_fail(c, code);
        if (strcmp(t.parent, c->args[1]) != 0)
            return cli_error(c, STRATA_NOT_FOUND, NULL, "%s is not a part of %s", t.id, c->args[1]);
    }
    const char *said = cli_format(c, "is %s part of %s", remove ? "no longer" : "a", c->args[1]);
    change.parent = remove ? "" : c->args[1];
    return change_task(c, &change, said);
}

static int cmd_dep(struct cli *c)
{
    bool remove = cli_is(c, "dep remove");
    const char *kind = cli_value(c, &opt_dep_kind);
    bool changed = false;
    bool parent = kind != NULL && strcmp(kind, "parent") == 0;
    if (kind != NULL && !parent && strcmp(kind, "blocks") != 0)
        return cli_usage(c, "--kind is blocks or parent");
    if (cli_open(c) != 0)
        return c->status;
    if (parent)
        return change_parent(c, remove);
    int code = strata_task_depend(c->s, c->args[0], c->args[1], remove, &changed);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o,s:o,s:b}", "seq", out_json_task_name(c->args[0]), "on",
                        out_json_task_name(c->args[1]), "changed", changed);
    return cli_done(c, NULL, "%s %s %s%s", c->args[0], remove ? "no longer waits for" : "waits for",
                    c->args[1], changed ? "" : " (as before)");
}

/* clang-format off */
const struct cli_command cli_task_commands[] = {
    {"add", "TITLE", 1, 1,
     {&opt_depends, &opt_channel, &opt_for_agent, &opt_priority, &opt_not_before, &opt_parent,
      &opt_data, &opt_task_key},
     "add a task; prints its number",
     "A task's number never changes. On every copy except the first, the number ends with the "
     "copy's name: 143@pi-3f9a2c. If only one task matches, 143@pi is enough.",
     {{"strata add \"build frontend\"", "143"},
      {"strata add \"deploy\" --after 143 --priority 0", "ready when 143 is done"},
      {"strata add \"review\" --agent ann --channel docs", "for ann, in a channel of its own"},
      {"strata add \"nightly\" --key nightly-2026-11-23", "a repeat adds no second task"}},
     cmd_add, 0},
    {"update", "N", 1, 1,
     {&opt_channel, &opt_for_agent, &opt_priority, &opt_not_before, &opt_parent, &opt_data,
      &opt_task_state, &opt_title, &opt_reopen},
     "change a task",
     "An empty text removes a value: --agent \"\".",
     {{"strata update 143 --priority 0", "make it most urgent"},
      {"strata update 143 --state blocked", "hold it until --state open"},
      {"strata update 143 --reopen", "it was not done after all"}},
     cmd_update, 0},
    {"dep add", "N M", 2, 2, {&opt_dep_kind}, "make task N wait for task M",
     "If M already waits for N, Strata refuses and prints the cycle. With --kind parent, N "
     "becomes a part of M.",
     {{"strata dep add 143 141", "143 is not ready before 141 is done"}},
     cmd_dep, 0},
    {"dep remove", "N M", 2, 2, {&opt_dep_kind}, "stop task N from waiting for task M", NULL,
     {{"strata dep remove 143 141", "143 no longer waits for 141"}}, cmd_dep, 0},
    {"done", "N", 1, 1, {&opt_result, &opt_channel, &opt_next, &opt_task_token},
     "finish a task",
     "Tasks that waited only for this one become ready. Strata accepts one result, and only from "
     "the agent that holds the task. It refuses a second, different result with exit status 3. If "
     "another copy decides, Strata keeps the report, and that copy accepts it if the claim still "
     "holds.",
     {{"strata done 143", "done"},
      {"strata done 143 --result @report.md", "with a result"},
      {"strata done 143 --next --json", "also take the next task"}},
     cmd_end, 0},
    {"fail", "N", 1, 1, {&opt_reason, &opt_retry_in, &opt_task_token},
     "report that a task failed",
     "Tasks that depend on it keep waiting. To unblock them, reopen and finish it, or cancel it.",
     {{"strata fail 143 --reason \"no credentials\"", "with the reason"},
      {"strata fail 143 --reason \"rate limit\" --retry-in 5m", "ready again in 5 minutes"}},
     cmd_end, 0},
    {"cancel", "N", 1, 1, {&opt_reason}, "cancel a task that is no longer needed",
     "Tasks that depend on it stop waiting for it.",
     {{"strata cancel 143 --reason \"done by hand\"", "with the reason"}},
     cmd_cancel, 0},
    {0},
};
/* clang-format on */
