/* cmd_task.c - adding and changing tasks: add, update, reopen, assign, done, fail, cancel, dep. */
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

static const struct cli_option opt_group = {
    "--group", 0, NULL, "a group: no agent gets it, and it is done when its parts are done", 0};
static const struct cli_option opt_no_group = {"--no-group", 0, NULL,
                                               "make a group an ordinary task again", 0};
static const struct cli_option opt_commit = {
    "--commit", 0, "REVISION", "the commit with the work (\"\": none); default: HEAD", 0};
static const struct cli_option opt_any_holder = {"--force", 0, NULL,
                                                 "even if another agent holds the task", 0};
const struct cli_option opt_for = {"--for", 0, "AGENT",
                                   "for this agent, or for AGENT@COPY on one copy", 0};

/* --- forms of arguments ----------------------------------------------------------------------- */

const char *task_assignee(const struct cli *c)
{
    return cli_value(c, cli_given(c, &opt_for) ? &opt_for : &opt_for_agent);
}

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
        .agent = task_assignee(c),
        .parent = cli_value(c, &opt_parent),
        .key = cli_value(c, &opt_task_key),
        .priority = read_priority(c),
        .not_before_ms = read_not_before(c, 0),
        .after = after,
        .after_count = read_after(c, after),
        .rules = task_rules(c),
        .group = cli_given(c, &opt_group),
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

const char *task_number(struct cli *c, const char *name)
{
    strata_task task;
    bool is_key = strncmp(name, "key:", strlen("key:")) == 0;
    if (!is_key || strata_task_get(c->s, name, &task) != STRATA_OK)
        return name;
    return cli_format(c, "%s", task.id);
}

strata_task_change task_no_change(void)
{
    return (strata_task_change){
        .size = sizeof(strata_task_change),
        .priority = STRATA_PRIORITY_NONE,
        .not_before_ms = UINT64_MAX,
    };
}

static int say_state(struct cli *c, const strata_task_details *d, const char *state)
{
    const strata_task *t = &d->task;
    cli_done(c, t->id, "%s is %s: %s", t->id, state,
             say_cut(t->title, strlen(t->title), SAY_VALUE_SHOWN).text);
    if (t->in_review)
        cli_done(c, NULL,
                 "Strata offers the review to other agents; it is done when one of them or a "
                 "person runs `strata accept %s`",
                 t->id);
    return d->effect_count > 0 ? cli_done(c, NULL, "%s", out_effects(d).text) : 0;
}

int task_changed(struct cli *c, int code, const char *said)
{
    strata_task_details d = {.size = sizeof d};
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (strata_task_describe(c->s, c->args[0], said == NULL ? STRATA_DETAILS_EFFECTS : 0, &d) !=
        STRATA_OK)
        return cli_recorded(c);
    if (c->json)
        return cli_json(c, out_json_task_changed(&d));
    return said != NULL ? cli_done(c, d.task.id, "%s %s", d.task.id, said)
                        : say_state(c, &d, out_task_state(&d.task).text);
}

static int change_task(struct cli *c, const strata_task_change *change, const char *said)
{
    return task_changed(
        c, strata_task_update(c->s, c->args[0], change, c->no_flush ? STRATA_NO_FLUSH : 0), said);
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
    bool reopens = cli_given(c, &opt_reopen), group = cli_given(c, &opt_group);
    check_state_word(c);
    if (reopens && cli_given(c, &opt_task_state))
        cli_usage(c, "give either --reopen or --state");
    struct st_str title = cli_text_option(c, &opt_title), data = cli_text_option(c, &opt_data);
    strata_task_change change = {
        .size = sizeof change,
        .title = title.p,
        .data = data.p,
        .data_size = data.n,
        .channel = cli_value(c, &opt_channel),
        .agent = task_assignee(c),
        .parent = cli_value(c, &opt_parent),
        .state = reopens ? "open" : cli_value(c, &opt_task_state),
        .priority = read_priority(c),
        .not_before_ms = read_not_before(c, UINT64_MAX),
        .rules = task_rules(c),
        .group = group                         ? STRATA_YES
                 : cli_given(c, &opt_no_group) ? STRATA_NO
                                               : 0,
        .unfinished = true,
    };
    if (cli_open(c) != 0)
        return c->status;
    int code = reopens ? strata_task_reopen(c->s, c->args[0], "reopened") : STRATA_OK;
    return code == STRATA_OK ? change_task(c, &change, NULL) : cli_fail(c, code);
}

/* The task is assigned first, so that no other agent gets it. */
static int cmd_reopen(struct cli *c)
{
    strata_task_change change = task_no_change();
    const char *reason = cli_text_option(c, &opt_reason).p;
    change.agent = task_assignee(c);
    if (cli_open(c) != 0)
        return c->status;
    int code = reason != NULL ? strata_task_comment(c->s, c->args[0], reason) : STRATA_OK;
    if (code == STRATA_OK && change.agent != NULL)
        code = strata_task_update(c->s, c->args[0], &change, 0);
    return task_changed(
        c, code == STRATA_OK ? strata_task_reopen(c->s, c->args[0], "reopened") : code, NULL);
}

void task_note_unknown(struct cli *c, const char *agent)
{
    if (agent[0] != '\0' && strchr(agent, '@') == NULL &&
        strata_agent_presence(c->s, agent).state == STRATA_PRESENCE_UNKNOWN)
        cli_note(c, "no agent %s has worked on this copy yet; `strata agent list` has the names",
                 say_shown(agent).text);
}

static int cmd_assign(struct cli *c)
{
    strata_task_change change = task_no_change();
    strata_task t;
    change.agent = c->args[1];
    int status = change_task(
        c, &change,
        cli_format(c, "is for %s", change.agent[0] != '\0' ? change.agent : "any agent"));
    if (status != 0)
        return status;
    task_note_unknown(c, change.agent);
    if (strata_task_get(c->s, c->args[0], &t) == STRATA_OK && t.token != 0 &&
        strcmp(t.holder, change.agent) != 0)
        cli_note(c, "%s still holds it; `strata release %s --force` ends that claim",
                 out_holder(t.holder), t.id);
    return 0;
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
    strata_task_details d = {.size = sizeof d};
    bool accepted;
    int code = strata_task_finish(c->s, end, &accepted);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (strata_task_describe(c->s, c->args[0], STRATA_DETAILS_EFFECTS, &d) != STRATA_OK)
        return cli_recorded(c);
    if (c->json)
        return cli_json(
            c, out_json_set(out_json_task_changed(&d), "accepted", json_boolean(accepted)));
    if (!accepted && strata_ledger_is_shared(c->s))
        cli_note(c, "the cluster does not answer: the report is kept, and accepted later unless "
                    "another agent has taken the task");
    else if (!accepted)
        cli_note(c, "another copy decides: the report is kept, and accepted there if the claim "
                    "still holds");
    return say_state(c, &d, accepted ? out_task_state(&d.task).text : "reported");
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
    c->args[0] = task_number(c, c->args[0]);
    strata_task t;
    if (cli_given(c, &opt_any_holder) && strata_task_get(c->s, c->args[0], &t) == STRATA_OK)
        token = t.token;
    strata_task_end end = {.size = sizeof(end),
                           .id = c->args[0],
                           .token = token,
                           .state = done ? "done" : failed,
                           .retry_in_ms = cli_ms(c, &opt_retry_in, 0),
                           .text = text.p,
                           .text_size = text.n,
                           .commit = cli_value(c, &opt_commit)};
    return cli_given(c, &opt_next) ? task_take_next(c, &end) : finish_task(c, &end);
}

/* Cancelling needs no claim. */
static int cmd_cancel(struct cli *c)
{
    strata_task_change change = task_no_change();
    change.state = "cancelled";
    change.reason = cli_text_option(c, &opt_reason).p;
    if (cli_open(c) != 0)
        return c->status;
    return change_task(c, &change, NULL);
}

/* --- dependencies ----------------------------------------------------------------------------- */

static int change_parent(struct cli *c, bool remove)
{
    strata_task_change change = task_no_change();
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
    c->args[0] = task_number(c, c->args[0]);
    c->args[1] = task_number(c, c->args[1]);
    if (parent)
        return change_parent(c, remove);
    int code = strata_task_depend(c->s, c->args[0], c->args[1], remove, &changed);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o,s:o,s:b}", "seq", out_json_task_name(c->args[0]), "on",
                        out_json_task_name(c->args[1]), "changed", changed);
    cli_done(c, NULL, "%s %s %s%s", c->args[0], remove ? "no longer waits for" : "waits for",
             c->args[1], changed ? "" : " (as before)");
    strata_task_details d = {.size = sizeof d};
    if (!remove || !changed ||
        strata_task_describe(c->s, c->args[0], STRATA_DETAILS_EFFECTS, &d) != STRATA_OK)
        return 0;
    if (strcmp(d.task.state, "ready") == 0)
        return cli_done(c, NULL, "%s is ready now", d.task.id);
    return d.effect_count > 0 ? cli_done(c, NULL, "%s", out_effects(&d).text) : 0;
}

/* clang-format off */
const struct cli_command cli_task_commands[] = {
    {"add", "TITLE", 1, 1,
     {&opt_depends, &opt_channel, &opt_for_agent, &opt_priority, &opt_not_before, &opt_parent,
      &opt_data, &opt_task_key, &opt_for, &opt_group, TASK_RULE_OPTIONS},
     "add a task; prints its number",
     "A task's number never changes. On every copy except the first, the number ends with the "
     "copy's name: 143@pi-3f9a2c. If only one task matches, 143@pi is enough.",
     {{"strata add \"build frontend\"", "143"},
      {"strata add \"deploy\" --after 143 --for ann --review", "ready for ann when 143 is done"},
      {"strata add \"login\" --group --at-once 2", "its parts follow with --parent"},
      {"strata add \"nightly\" --key nightly-2026-11-23", "a repeat adds no second task"}},
     cmd_add, CLI_PAGE_ACTS},
    {"update", "N", 1, 1,
     {&opt_channel, &opt_for_agent, &opt_priority, &opt_not_before, &opt_parent, &opt_data,
      &opt_task_state, &opt_title, &opt_reopen, &opt_for, &opt_group, &opt_no_group,
      TASK_RULE_OPTIONS},
     "change a task",
     "An empty text removes a value: --for \"\". 0 removes a rule.",
     {{"strata update 143 --priority 0", "make it most urgent"},
      {"strata update 143 --state blocked", "hold it until --state open"},
      {"strata update 143 --reopen", "it was not done after all"}},
     cmd_update, CLI_PAGE_ACTS},
    {"reopen", "N", 1, 1, {&opt_for, &opt_reason}, "open a finished task again",
     "The task gets all its attempts again. The reason becomes a comment.",
     {{"strata reopen 143", "it was not done after all"},
      {"strata reopen 143 --for bob", "let bob try"}},
     cmd_reopen, CLI_PAGE_ACTS},
    {"assign", "N AGENT", 2, 2, {NULL}, "keep a task for one agent",
     "`next` gives the task only to that agent. A claim on it stays. To pass your own task on, "
     "use `handoff`.",
     {{"strata assign 143 bob", "for bob"}, {"strata assign 143 \"\"", "for any agent"}},
     cmd_assign, CLI_OPENS | CLI_PAGE_ACTS},
    {"dep add", "N M", 2, 2, {&opt_dep_kind}, "make task N wait for task M",
     "If M already waits for N, Strata refuses and prints the cycle. With --kind parent, N "
     "becomes a part of M.",
     {{"strata dep add 143 141", "143 is not ready before 141 is done"}},
     cmd_dep, CLI_PAGE_ACTS},
    {"dep remove", "N M", 2, 2, {&opt_dep_kind}, "stop task N from waiting for task M", NULL,
     {{"strata dep remove 143 141", "143 no longer waits for 141"}}, cmd_dep, CLI_PAGE_ACTS},
    {"done", "N", 1, 1, {&opt_result, &opt_channel, &opt_next, &opt_task_token, &opt_commit},
     "finish a task",
     "Tasks that waited only for this one become ready. Strata accepts one result, and only from "
     "the agent that holds the task. It refuses a second, different result with exit status 3. If "
     "another copy decides, Strata keeps the report, and that copy accepts it if the claim still "
     "holds.\n\n"
     "Commit your work first: Strata records HEAD for the tasks that follow. It also releases "
     "your reservations, except those that another task of yours may need.",
     {{"strata done 143", "done"},
      {"strata done 143 --result @report.md", "with a result"},
      {"strata done 143 --next --json", "also take the next task"}},
     cmd_end, 0},
    {"fail", "N", 1, 1, {&opt_reason, &opt_retry_in, &opt_task_token, &opt_any_holder},
     "report that a task failed",
     "Tasks that depend on it keep waiting. To unblock them, reopen and finish it, or cancel it.",
     {{"strata fail 143 --reason \"no credentials\"", "with the reason"},
      {"strata fail 143 --reason \"rate limit\" --retry-in 5m", "ready again in 5 minutes"}},
     cmd_end, CLI_PAGE_ACTS},
    {"cancel", "N", 1, 1, {&opt_reason}, "cancel a task that is no longer needed",
     "Tasks that depend on it stop waiting for it. A group is cancelled with its open parts.",
     {{"strata cancel 143 --reason \"done by hand\"", "with the reason"}},
     cmd_cancel, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
