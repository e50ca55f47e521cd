/* cmd_undo.c - `undo`: asks the person, and has the library take a task off its target. */
#include "actions/output/commit_message.h"
#include "actions/output/task_output.h"
#include "actions/tasks/landing_advice.h"
#include "api/internal/merge_queue.h"
#include "base/os/process.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/shared_tasks.h"
#include "runner/scheduler/job_process.h"
#include "runner/worktrees/task_worktree.h"

static const struct cli_option opt_again = {"--again", 0, NULL,
                                            "have the task done again, from the start", 0};
static const struct cli_option opt_drop = {"--drop", 0, NULL, "do not have it done again", 0};
static const struct cli_option opt_undo_comment = {"--comment", 0, "TEXT",
                                                   "what was wrong; the next agent reads it", 0};
static const struct cli_option opt_with_dependents = {
    "--with-dependents", 0, NULL, "also undo the landed tasks that depend on it", 0};
static const struct cli_option opt_alone = {"--alone", 0, NULL,
                                            "leave those tasks on the target branch", 0};
static const struct cli_option opt_land_now = {"--land", 0, NULL,
                                               "check and land the revert right away", 0};
static const struct cli_option opt_land_later = {"--no-land", 0, NULL,
                                                 "leave the revert in the merge queue", 0};

/* For each role of a task: its list in JSON, and the heading of that for people. */
static const struct {
    const char *key, *heading;
} roles[] = {
    [STRATA_UNDO_TAKEN_OFF] = {"undone", "To be reverted on the target branch:"},
    [STRATA_UNDO_SHARES] = {"sharing",
                            "Landed in the same commits or lines, so they can only go with it:"},
    [STRATA_UNDO_STAYS] = {"dependents", "Landed, and depending on it:"},
    [STRATA_UNDO_WAITS] = {"waiting", "Not started, and waiting until it is done again:"},
    [STRATA_UNDO_UNDER_WAY] = {"under_way",
                               "Started on its code, and going on unless you cancel them:"},
};
#define ROLE_END (sizeof roles / sizeof *roles)

static const char *const outcome_words[] = {
    [STRATA_UNDO_PLANNED] = "planned",     [STRATA_UNDO_LANDING] = "landing",
    [STRATA_UNDO_CONFLICTS] = "conflicts", [STRATA_UNDO_NEEDLESS] = "needless",
    [STRATA_UNDO_REPEATED] = "repeated",
};

struct undo_talk {
    struct cli *c;
    strata_undo undo;
    json_t *lists; /* the object of --json */
};

static void list_task(void *arg, const char *id, int role)
{
    struct undo_talk *talk = arg;
    strata_task t;
    if (strata_task_get(talk->c->s, id, &t) != STRATA_OK)
        return;

    json_t *entry = json_pack("{s:o,s:s,s:s}", "seq", out_json_task_name(t.id), "title",
                              out_excerpt(t.title).text, "state", t.state);
    out_need_memory(cli_append(json_object_get(talk->lists, roles[role].key), entry) == 0);
}

static int call_undo(struct undo_talk *talk, bool dry_run)
{
    for (size_t role = 1; role < ROLE_END; role++)
        out_need_memory(json_object_set_new(talk->lists, roles[role].key, json_array()) == 0);

    talk->undo.dry_run = dry_run;
    int code = strata_landing_undo(talk->c->s, &talk->undo, list_task, talk);
    return code == STRATA_OK ? 0 : cli_fail(talk->c, code);
}

static size_t count_of(const struct undo_talk *talk, size_t role)
{
    return json_array_size(json_object_get(talk->lists, roles[role].key));
}

static const char *id_in(const struct undo_talk *talk, size_t role, size_t index)
{
    const json_t *entry = json_array_get(json_object_get(talk->lists, roles[role].key), index);
    const json_t *number = json_object_get(entry, "seq");
    if (json_is_string(number))
        return json_string_value(number);
    return cli_format(talk->c, "%lld", (long long)json_integer_value(number));
}

static void put_lists(const struct undo_talk *talk)
{
    for (size_t role = 1; role < ROLE_END; role++) {
        const json_t *list = json_object_get(talk->lists, roles[role].key);
        for (size_t i = 0; i < json_array_size(list); i++) {
            if (i == 0)
                cli_line("%s", roles[role].heading);
            cli_line("  %s  %s", id_in(talk, role, i),
                     out_json_get(json_array_get(list, i), "title"));
        }
    }
    (void)cli_flush(talk->c);
}

/* --- the questions ---------------------------------------------------------------------------- */

/* Sets *is_yes from one of the two options, or else asks. A bare Enter must not undo anything, so it is no
 * answer. */
static int decide(struct cli *c, const struct cli_option *yes, const struct cli_option *no,
                  const char *question, bool *is_yes)
{
    *is_yes = cli_given(c, yes);
    if (*is_yes || cli_given(c, no))
        return 0;

    char answer[16] = "";
    if (!c->json && cli_can_ask()) {
        (void)fprintf(stderr, "%s [y/n; Enter stops] ", question);
        (void)fflush(stderr);
        if (fgets(answer, sizeof answer, stdin) == NULL)
            (void)fputc('\n', stderr);
    }

    *is_yes = answer[0] == 'y' || answer[0] == 'Y';
    if (*is_yes || answer[0] == 'n' || answer[0] == 'N')
        return 0;
    return cli_error(
        c, STRATA_USAGE,
        cli_format(c, "nothing was recorded; add %s for yes, or %s for no", yes->name, no->name),
        "this question needs an answer: %s", question);
}

static const char *ask_comment(struct cli *c)
{
    (void)fputs("What should the next agent do differently? ", stderr);
    (void)fflush(stderr);

    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    char part[256];
    bool has_ended = false;
    while (!has_ended && fgets(part, sizeof part, stdin) != NULL) {
        size_t size = strcspn(part, "\n");
        has_ended = part[size] == '\n';
        st_buf_add(&line, part, size);
    }
    return line.n > 0 ? cli_format(c, "%.*s", (int)line.n, line.p) : NULL;
}

static int ask_person(struct undo_talk *talk)
{
    struct cli *c = talk->c;
    strata_undo *undo = &talk->undo;
    int status = 0;
    if (count_of(talk, STRATA_UNDO_STAYS) + count_of(talk, STRATA_UNDO_SHARES) > 0)
        status = decide(c, &opt_with_dependents, &opt_alone, "Undo those landed tasks too?",
                        &undo->with_dependents);
    if (status == 0)
        status =
            decide(c, &opt_again, &opt_drop, "Should an agent do the work again?", &undo->again);

    bool was_asked = status == 0 && !cli_given(c, &opt_again);
    if (was_asked && undo->again && undo->comment == NULL)
        undo->comment = ask_comment(c);
    return status;
}

/* --- undoing ---------------------------------------------------------------------------------- */

/* Once a task is not done, nothing tells that its tree holds only landed work. */
static void remove_tree(struct cli *c, const char *id, const char *target)
{
    struct task_trees trees;
    struct own_tree tree = {
        .h = cli_host(c), .s = c->s, .trees = &trees, .task = id, .target = target};
    if (!task_trees_find(tree.h, &trees) || !st_exists(task_tree_file(&tree, ".lock").text))
        return;

    if (task_tree_lock(&tree, false))
        (void)task_tree_remove_if_landed(&tree);
    task_tree_release(&tree);
}

static int prepare_undo(struct undo_talk *talk)
{
    struct cli *c = talk->c;
    const char *id = id_in(talk, STRATA_UNDO_TAKEN_OFF, 0);
    ST_AUTO(tree_rules_release) struct tree_rules rules = {0};
    int code = tree_rules_read(c->s, id, NULL, &rules);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    if (rules.message[0] != '\0') {
        strata_task task;
        code = strata_task_get(c->s, id, &task);
        if (code != STRATA_OK)
            return cli_fail(c, code);

        const char *title =
            cli_format(c, "Undo task %s: %.*s", id, (int)strcspn(task.title, "\r\n"), task.title);
        ST_AUTO(st_buf_release) struct st_buf subject = st_buf_new();
        commit_message_write(rules.message, id, title, &subject);
        out_need_memory(!subject.failed);
        talk->undo.subject = cli_format(c, "%s", subject.p);
    }

    size_t last = talk->undo.with_dependents ? STRATA_UNDO_STAYS : STRATA_UNDO_TAKEN_OFF;
    for (size_t role = STRATA_UNDO_TAKEN_OFF; role <= last; role++)
        for (size_t i = 0; i < count_of(talk, role); i++)
            remove_tree(c, id_in(talk, role, i), rules.rule.target);
    return 0;
}

static void say_fate(struct cli *c, const char *id)
{
    strata_task t;
    if (strata_task_get(c->s, id, &t) != STRATA_OK)
        return;

    if (strata_task_stage(&t) == STRATA_STAGE_HELD)
        cli_line(
            "%s is dropped, but stays as \"%s\", so the tasks after it wait; `strata cancel %s` "
            "lets them start without its code",
            t.id, t.state, t.id);
    else if (t.finished)
        cli_line("%s is %s; `strata reopen %s` has it done again", t.id, t.state, t.id);
    else
        cli_line("%s will be done again, once the undo has landed", t.id);
}

/* The person may have given other answers this time, and must not believe that they count. */
static void say_repeat(struct undo_talk *talk)
{
    struct cli *c = talk->c;
    const char *undo = talk->undo.task;
    cli_line("task %s undoes it already, so nothing was recorded", undo);

    strata_task t;
    if (strata_task_get(c->s, undo, &t) != STRATA_OK)
        return;
    if (strata_task_value(&t, "landed")[0] == '\0')
        cli_line("the code is still on the target branch, and task %s has the state \"%s\"; "
                 "`strata show %s` says more",
                 undo, t.state, undo);
    else
        cli_line("it has landed; if it has left some of the code, `strata reopen %s` gives it to "
                 "an agent",
                 undo);

    if (strata_task_get(c->s, c->args[0], &t) != STRATA_OK)
        return;
    if (cli_given(c, &opt_again) || cli_given(c, &opt_drop))
        cli_line("%s has the state \"%s\"; `strata reopen %s` has it done again, and `strata "
                 "cancel %s` drops it",
                 t.id, t.state, t.id, t.id);
    if (cli_given(c, &opt_undo_comment))
        cli_line("to add the comment: strata comment %s TEXT", t.id);
    if (cli_given(c, &opt_with_dependents))
        cli_line("a landed task that depends on it needs its own `strata undo`");
}

static void say_what_is_left(struct undo_talk *talk)
{
    const char *task = talk->undo.task;
    switch (talk->undo.outcome) {
    case STRATA_UNDO_NEEDLESS:
        cli_line("the target branch no longer has that code, so task %s has nothing to revert",
                 task);
        break;
    case STRATA_UNDO_CONFLICTS:
        cli_line(
            "task %s is the revert, but it conflicts with later work, so the code is still there",
            task);
        cli_line("`strata run` lands the revert, and gives it to an agent if Git cannot merge it");
        break;
    default:
        cli_line("the code is still there until its revert, task %s, has landed", task);
        cli_line("%s", landing_outlook(talk->c->s));
    }
}

static void say_outcome(struct undo_talk *talk)
{
    if (talk->undo.outcome == STRATA_UNDO_REPEATED) {
        say_repeat(talk);
        return;
    }

    for (size_t i = 0; i < count_of(talk, STRATA_UNDO_TAKEN_OFF); i++)
        say_fate(talk->c, id_in(talk, STRATA_UNDO_TAKEN_OFF, i));
}

/* --- landing the revert ----------------------------------------------------------------------- */

static bool revert_is(struct undo_talk *talk, enum strata_stage stage)
{
    strata_task t;
    return strata_task_get(talk->c->s, talk->undo.task, &t) == STRATA_OK &&
           strata_task_stage(&t) == stage;
}

static bool wants_landing(struct undo_talk *talk)
{
    struct cli *c = talk->c;
    if (cli_given(c, &opt_dry_run) || cli_given(c, &opt_land_later))
        return false;
    if (cli_given(c, &opt_land_now))
        return true;
    if (c->json || c->quiet || !cli_can_ask() || !revert_is(talk, STRATA_STAGE_LANDING))
        return false;

    struct st_lander lander;
    uint64_t count = 0;
    if (st_lander_get(c->s, &lander) != STRATA_OK || lander.runs ||
        strata_landing_count(c->s, &count) != STRATA_OK)
        return false;

    return cli_confirm_text_in_time(
        cli_format(c, "Check and land the revert now%s?",
                   count > 1 ? ", and the rest of the merge queue" : ""));
}

/* Runs `strata land`. A check may outlast a request, so the dashboard does not wait for it. */
static void run_merge_queue(struct cli *c)
{
    enum { SHELL_WORDS = 4 };
    const char *argv[SHELL_WORDS + RUN_OWN_WORDS_MAX + 1] = {
        "/bin/sh", "-c", "\"$@\" </dev/null >/dev/null 2>&1 &", "sh"};
    const char **land = argv + SHELL_WORDS;
    (void)run_own_command(cli_host(c), "land", land);

    ST_AUTO(st_buf_release) struct st_buf unshown = st_buf_new();
    struct st_process queue = {.kind = ST_PROCESS_PLAIN, .argv = land, .arg = &unshown};
    if (c->person != NULL)
        queue = (struct st_process){.kind = ST_PROCESS_DETACHED, .argv = argv};
    else if (c->json || c->quiet)
        queue.take = st_process_take_output;
    (void)st_process_run(&queue);
}

static int answer_in_json(struct undo_talk *talk, bool has_landed)
{
    json_t *answer =
        out_json_set(json_incref(talk->lists), "task", out_json_task_name(talk->undo.task));
    answer = out_json_set(answer, "outcome", json_string(outcome_words[talk->undo.outcome]));
    if (cli_given(talk->c, &opt_land_now))
        answer = out_json_set(answer, "landed", json_boolean(has_landed));
    return cli_json(talk->c, answer);
}

/* A reader takes the last line for the result, so that one says what has not happened yet. */
static int finish(struct undo_talk *talk)
{
    struct cli *c = talk->c;
    const char *revert = talk->undo.task;
    bool is_told = !c->json && talk->undo.outcome != STRATA_UNDO_PLANNED;
    if (is_told && c->quiet)
        cli_line("%s", revert);
    else if (is_told)
        say_outcome(talk);
    (void)cli_flush(c);

    bool lands = wants_landing(talk);
    if (lands && revert_is(talk, STRATA_STAGE_LANDING)) {
        run_merge_queue(c);
        shared_tasks_push(c);
    } else if (is_told && !c->quiet && talk->undo.outcome != STRATA_UNDO_REPEATED) {
        say_what_is_left(talk);
    }

    bool has_landed = lands && revert_is(talk, STRATA_STAGE_DONE);
    int status = c->json ? answer_in_json(talk, has_landed) : 0;
    if (!lands || has_landed || c->person != NULL)
        return status;

    bool waits = revert_is(talk, STRATA_STAGE_LANDING);
    const char *next = waits ? "`strata land` tries again" : "`strata run` gives it to an agent";
    return cli_error(c, waits ? STRATA_TIMEOUT : STRATA_CONFLICT,
                     cli_format(c, "`strata show %s` says why, and %s", revert, next),
                     "the undo is recorded, but its revert, task %s, has not landed", revert);
}

/* --- the command ------------------------------------------------------------------------------ */

static int talk_and_undo(struct undo_talk *talk)
{
    struct cli *c = talk->c;
    shared_tasks_fetch(c);
    int status = call_undo(talk, true);
    if (status != 0)
        return status;
    if (!c->json && !c->quiet)
        put_lists(talk);
    if (cli_given(c, &opt_dry_run) || talk->undo.outcome == STRATA_UNDO_REPEATED)
        return 0;

    status = ask_person(talk);
    if (status == 0)
        status = prepare_undo(talk);
    if (status != 0)
        return status;

    /* The questions may have taken long, and another clone may undo the same task. */
    uint64_t token;
    status = shared_tasks_lock(c, &token);
    if (status != 0)
        return status;

    status = call_undo(talk, false);
    shared_tasks_unlock(c, token);
    return status;
}

static int cmd_undo(struct cli *c)
{
    if (cli_given(c, &opt_again) && cli_given(c, &opt_drop))
        cli_usage(c, "give either --again or --drop");
    if (cli_given(c, &opt_with_dependents) && cli_given(c, &opt_alone))
        cli_usage(c, "give either --with-dependents or --alone");
    if (cli_given(c, &opt_land_now) && cli_given(c, &opt_land_later))
        cli_usage(c, "give either --land or --no-land");

    const char *comment = cli_text_option(c, &opt_undo_comment).p;
    const char *why_not = c->person == NULL ? cli_why_no_person(c) : NULL;
    if (why_not != NULL)
        cli_refuse(c, STRATA_DENIED,
                   "nothing was recorded; ask an operator (a human, not an agent or script) to run "
                   "it at a terminal",
                   "`strata undo` needs an operator%s", why_not);
    if (cli_open(c) != 0)
        return c->status;

    json_auto_t *lists = json_object();
    struct undo_talk talk = {.c = c,
                             .lists = lists,
                             .undo = {.size = sizeof talk.undo,
                                      .id = c->args[0],
                                      .comment = comment,
                                      .with_dependents = cli_given(c, &opt_with_dependents)}};
    int status = talk_and_undo(&talk);
    return status != 0 ? status : finish(&talk);
}

/* clang-format off */
const struct cli_command cli_undo_commands[] = {
    {"undo", "TASK", 1, 1,
     {&opt_again, &opt_drop, &opt_undo_comment, &opt_with_dependents, &opt_alone, &opt_land_now,
      &opt_land_later, &opt_dry_run},
     "revert a landed task (operators only)",
     "Strata makes the commit that reverts the task, and adds a new task for it. That is checked "
     "and lands like any other work; history is not rewritten. If it conflicts or fails the check, "
     "an agent gets it.\n\n"
     "First Strata names the tasks that depend on this one, and asks whether to undo the landed "
     "ones too. Those that have not started wait. Then it asks whether an agent should do the work "
     "again. Either way, the task no longer counts as done. Last, it offers to run `strata land`. "
     "Each question has two options that answer it.\n\n"
     "With --land, the exit code is 0 only if the revert has landed: 3 if it needs an agent, and 5 "
     "if it still waits. Strata's own revert needs no approval for guarded files.\n\n"
     "Only an operator can undo. Running it again changes nothing.",
     {{"strata undo 7", "ask what is needed"},
      {"strata undo 7 --again --comment \"keep the old format\"", "have it done again"},
      {"strata undo 7 --drop --land", "take it off the target branch now"},
      {"strata undo 7 --drop --with-dependents", "drop it, with all that has landed on top"}},
     cmd_undo, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
