/* cmd_task.c - adding and changing tasks: add, update, done, fail, cancel, dep. */
#include "cli/tasks/cmd_task.h"

#include <stdlib.h>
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

static int read_priority(struct cli *c, int *priority)
{
    uint64_t n = 0;
    *priority = STRATA_PRIORITY_NONE;
    if (!cli_given(c, &opt_priority))
        return 0;
    const char *text = cli_value(c, &opt_priority);
    int status =
        cli_number(c, "--priority", text[0] == 'P' || text[0] == 'p' ? text + 1 : text, 4, &n);
    *priority = (int)n;
    return status;
}

/* A time, or how long from now: an age looks back elsewhere, here it looks ahead. */
static int read_not_before(struct cli *c, uint64_t none, uint64_t *ms)
{
    *ms = none;
    if (!cli_given(c, &opt_not_before))
        return 0;
    const char *text = cli_value(c, &opt_not_before);
    if (text[0] == '\0') {
        *ms = 0;
        return 0;
    }
    if (strchr(text, '-') != NULL)
        return cli_time(c, "--not-before", text, false, ms);
    uint64_t span;
    int status =
        cli_duration(c, "--not-before takes a time such as 2027-01-31T09:00:00Z, or", text, &span);
    *ms = cli_now(c) + span;
    return status;
}

struct after {
    const char *list[STRATA_AFTER_MAX];
    size_t count;
    char *copy[CLI_REPEATS_MAX]; /* memory of the names */
    size_t copies;
};

/* "141", "141,142", and the option again. */
static int read_after(struct cli *c, struct after *a)
{
    for (size_t i = 0; i < c->repeat_count; i++) {
        char *copy = strdup(c->repeated[i]), *rest = copy, *one;
        if (copy == NULL)
            return cli_error(c, STRATA_NO_MEMORY, NULL, "out of memory");
        a->copy[a->copies++] = copy;
        while ((one = strsep(&rest, ", ")) != NULL) {
            if (one[0] == '\0')
                continue;
            if (a->count == STRATA_AFTER_MAX)
                return cli_error(c, STRATA_LIMIT,
                                 "nothing was recorded; `strata dep add` adds more",
                                 "--after names more than %d tasks", STRATA_AFTER_MAX);
            a->list[a->count++] = one;
        }
    }
    return 0;
}

static void after_release(struct after *a)
{
    for (size_t i = 0; i < a->copies; i++)
        free(a->copy[i]);
    free(a);
}

/* --- add -------------------------------------------------------------------------------------- */

static int add_task(struct cli *c, const strata_task_new *task)
{
    char id[STRATA_TASK_SIZE];
    bool existed = false;
    int code = strata_task_add(c->s, task, c->no_flush ? STRATA_NO_FLUSH : 0, id, &existed);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, json_pack("{s:o,s:b}", "seq", task_json_name(id), "existed", existed));
    (void)printf("%s\n", id);
    if (existed)
        cli_note(c, "the key %s was there already", task->key);
    return 0;
}

static int cmd_add(struct cli *c)
{
    struct cli_text title = {0}, data = {0};
    struct after *after = calloc(1, sizeof(*after));
    strata_task_new task = {
        .size = sizeof(task),
        .channel = cli_value(c, &opt_channel),
        .agent = cli_value(c, &opt_for_agent),
        .parent = cli_value(c, &opt_parent),
        .key = cli_value(c, &opt_task_key),
    };
    if (after == NULL)
        return cli_error(c, STRATA_NO_MEMORY, NULL, "out of memory");
    int status = cli_text_read(c, "TITLE", c->args[0], STRATA_VALUE_SIZE_MAX, &title);
    if (status == 0 && cli_given(c, &opt_data))
        status = cli_text_read(c, "--data", cli_value(c, &opt_data), STRATA_VALUE_SIZE_MAX, &data);
    if (status == 0)
        status = read_priority(c, &task.priority);
    if (status == 0)
        status = read_not_before(c, 0, &task.not_before_ms);
    if (status == 0)
        status = read_after(c, after);
    if (status == 0)
        status = cli_open(c);
    if (status == 0) {
        task.title = title.p;
        task.data = data.p;
        task.data_size = data.n;
        task.after = after->list;
        task.after_count = after->count;
        status = add_task(c, &task);
    }
    after_release(after);
    return status;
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

/* Makes the change, and says what the task is now, or else what `said` tells of it. */
static int change_and_say(struct cli *c, const strata_task_change *change, const char *said)
{
    strata_task t;
    int code = strata_task_update(c->s, c->args[0], change, c->no_flush ? STRATA_NO_FLUSH : 0);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (strata_task_get(c->s, c->args[0], &t) != STRATA_OK)
        return cli_recorded(c);
    if (c->json)
        return cli_json(c, task_json(&t, false));
    if (c->quiet) {
        (void)printf("%s\n", t.id);
        return 0;
    }
    if (said != NULL) {
        (void)printf("%s %s\n", t.id, said);
        return 0;
    }
    (void)printf("%s is %s: ", t.id, t.state);
    out_put_text(stdout, t.title, strlen(t.title), 200);
    (void)putchar('\n');
    return 0;
}

static int change_task(struct cli *c, const strata_task_change *change)
{
    return change_and_say(c, change, NULL);
}

/* Opens it again, in the ledger too; then changes what else there is to change. */
static int reopen(struct cli *c, strata_task_change *change)
{
    int code = strata_task_reopen(c->s, c->args[0], "reopened");
    if (code != STRATA_OK)
        return cli_fail(c, code);
    change->state = "open";
    return change_task(c, change);
}

/* Words that would hold a task, and are meant for something else. */
static int check_state_word(struct cli *c)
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
            return cli_usage(
                c, "--state %s would hold the task, so no agent would get it; use: strata %s %s%s",
                state, words[i].command, c->args[0], words[i].option);
    return 0;
}

static int cmd_update(struct cli *c)
{
    struct cli_text title = {0}, data = {0};
    strata_task_change change = no_change();
    int status = check_state_word(c);
    if (status != 0)
        return status;
    if (cli_given(c, &opt_reopen) && cli_given(c, &opt_task_state))
        return cli_usage(c, "give either --reopen or --state");
    if (cli_given(c, &opt_title))
        status =
            cli_text_read(c, "--title", cli_value(c, &opt_title), STRATA_VALUE_SIZE_MAX, &title);
    if (status == 0 && cli_given(c, &opt_data))
        status = cli_text_read(c, "--data", cli_value(c, &opt_data), STRATA_VALUE_SIZE_MAX, &data);
    if (status == 0)
        status = read_priority(c, &change.priority);
    if (status == 0)
        status = read_not_before(c, UINT64_MAX, &change.not_before_ms);
    if (status == 0)
        status = cli_open(c);
    if (status == 0) {
        change.title = title.p;
        change.data = data.p;
        change.data_size = data.n;
        change.channel = cli_value(c, &opt_channel);
        change.agent = cli_value(c, &opt_for_agent);
        change.parent = cli_value(c, &opt_parent);
        change.state = cli_value(c, &opt_task_state);
        bool opens = cli_given(c, &opt_reopen) ||
                     (change.state != NULL && strcmp(change.state, "open") == 0);
        status = opens ? reopen(c, &change) : change_task(c, &change);
    }
    return status;
}

int task_token(struct cli *c, uint64_t *token)
{
    *token = 0;
    if (!cli_given(c, &opt_task_token))
        return 0;
    int status = cli_number(c, "--token", cli_value(c, &opt_task_token), (uint64_t)1 << 53, token);
    return status == 0 && *token == 0 ? cli_usage(c, "--token is at least 1") : status;
}

/* Says what became of it. */
static int ended(struct cli *c, bool accepted)
{
    strata_task t;
    if (strata_task_get(c->s, c->args[0], &t) != STRATA_OK)
        return cli_recorded(c);
    if (c->json) {
        json_t *o = task_json(&t, false);
        (void)json_object_set_new(o, "accepted", json_boolean(accepted));
        return cli_json(c, o);
    }
    if (!accepted)
        cli_note(c, "another copy decides: the report is kept, and accepted there if the claim "
                    "still holds");
    if (c->quiet) {
        (void)printf("%s\n", t.id);
        return 0;
    }
    (void)printf("%s is %s: ", t.id, accepted ? t.state : "reported");
    out_put_text(stdout, t.title, strlen(t.title), 200);
    (void)putchar('\n');
    return 0;
}

/* done and fail; with --next the next one is taken in the same step. */
static int end_task(struct cli *c, const char *state, const struct cli_option *text_option)
{
    struct cli_text text = {0};
    strata_task_end end = {.size = sizeof(end), .id = c->args[0], .state = state};
    bool accepted;
    int status = task_token(c, &end.token);
    if (cli_given(c, &opt_retry_in)) {
        end.retry_in_ms = cli_ms(c, &opt_retry_in, 0);
        end.state = "retry";
    }
    if (status == 0 && cli_given(c, text_option))
        status = cli_output_read(c, text_option->name, cli_value(c, text_option),
                                 STRATA_VALUE_SIZE_MAX + 1, &text);
    if (status == 0)
        status = cli_open(c);
    if (status == 0) {
        end.text = text.p;
        end.text_size = text.n;
        if (cli_given(c, &opt_next)) {
            status = task_take_next(c, &end);
        } else {
            int code = strata_task_finish(c->s, &end, &accepted);
            status = code == STRATA_OK ? ended(c, accepted) : cli_fail(c, code);
        }
    }
    return status;
}

static int cmd_done(struct cli *c)
{
    return end_task(c, "done", &opt_result);
}

static int cmd_fail(struct cli *c)
{
    return end_task(c, "failed", &opt_reason);
}

/* Cancelling needs no claim. */
static int cmd_cancel(struct cli *c)
{
    struct cli_text text = {0};
    strata_task_change change = no_change();
    int status = 0;
    if (cli_given(c, &opt_reason))
        status =
            cli_text_read(c, "--reason", cli_value(c, &opt_reason), STRATA_VALUE_SIZE_MAX, &text);
    if (status == 0)
        status = cli_open(c);
    if (status == 0) {
        change.state = "cancelled";
        change.reason = text.p;
        status = change_task(c, &change);
    }
    return status;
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
    char said[STRATA_TASK_SIZE + 32];
    (void)snprintf(said, sizeof(said), "is %s part of %.*s", remove ? "no longer" : "a",
                   STRATA_TASK_SIZE, c->args[1]);
    change.parent = remove ? "" : c->args[1];
    return change_and_say(c, &change, said);
}

static int change_dependency(struct cli *c, bool remove)
{
    const char *kind = cli_value(c, &opt_dep_kind);
    bool changed = false;
    bool parent = kind != NULL && strcmp(kind, "parent") == 0;
    if (kind != NULL && !parent && strcmp(kind, "blocks") != 0)
        return cli_usage(c, "--kind is blocks or parent");
    int status = cli_open(c);
    if (status != 0)
        return status;
    if (parent)
        return change_parent(c, remove);
    int code = strata_task_depend(c->s, c->args[0], c->args[1], remove, &changed);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, json_pack("{s:o,s:o,s:b}", "seq", task_json_name(c->args[0]), "on",
                                     task_json_name(c->args[1]), "changed", changed));
    if (!c->quiet)
        (void)printf("%s %s %s%s\n", c->args[0], remove ? "no longer waits for" : "waits for",
                     c->args[1], changed ? "" : " (as before)");
    return 0;
}

static int cmd_dep_add(struct cli *c)
{
    return change_dependency(c, false);
}

static int cmd_dep_remove(struct cli *c)
{
    return change_dependency(c, true);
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
     cmd_dep_add, 0},
    {"dep remove", "N M", 2, 2, {&opt_dep_kind}, "stop task N from waiting for task M", NULL,
     {{"strata dep remove 143 141", "143 no longer waits for 141"}}, cmd_dep_remove, 0},
    {"done", "N", 1, 1, {&opt_result, &opt_channel, &opt_next, &opt_task_token},
     "finish a task",
     "Tasks that waited only for this one become ready. Strata accepts one result, and only from "
     "the agent that holds the task. It refuses a second, different result with exit status 3. If "
     "another copy decides, Strata keeps the report, and that copy accepts it if the claim still "
     "holds.",
     {{"strata done 143", "done"},
      {"strata done 143 --result @report.md", "with a result"},
      {"strata done 143 --next --json", "also take the next task"}},
     cmd_done, 0},
    {"fail", "N", 1, 1, {&opt_reason, &opt_retry_in, &opt_task_token},
     "report that a task failed",
     "Tasks that depend on it keep waiting. To unblock them, reopen and finish it, or cancel it.",
     {{"strata fail 143 --reason \"no credentials\"", "with the reason"},
      {"strata fail 143 --reason \"rate limit\" --retry-in 5m", "ready again in 5 minutes"}},
     cmd_fail, 0},
    {"cancel", "N", 1, 1, {&opt_reason}, "cancel a task that is no longer needed",
     "Tasks that depend on it stop waiting for it.",
     {{"strata cancel 143 --reason \"done by hand\"", "with the reason"}},
     cmd_cancel, 0},
    {0},
};
/* clang-format on */
