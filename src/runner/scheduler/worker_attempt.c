/* worker_attempt.c - one run of a worker's command: its input, its environment and its output. */
#include "actions/output/prompt.h"
#include "actions/output/task_output.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/host/retrying.h"
#include "runner/merge_queue/forge_scripts.h"
#include "runner/scheduler/fresh_fix.h"
#include "runner/scheduler/worker_agent.h"
#include "runner/worktrees/failing_target.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

/* How soon the worker notices that its task was cancelled, or has timed out. */
#define CHECK_MS        500
#define CHECK_SERVER_MS 2000
/* With SHA-256, and the NUL. */
#define COMMIT_SIZE 65
/* Another wrapper may let the client replace its login itself, at each start. */
#define LOGIN_RESTARTS_MAX 3
/* "Partial:" may stand behind all that a result holds. This is about a million tokens, which no model writes. */
#define ANSWER_SIZE_MAX (4u << 20)

/* --- the input -------------------------------------------------------------------------------- */

static int write_json(struct worker *w, struct st_buf *out)
{
    strata_task_details d = {.size = sizeof d};
    unsigned flags = w->attempt.tree.is_locked ? 0 : STRATA_DETAILS_CODE;
    int code = reach_task_describe(w->h->s, w->attempt.task.id, flags, &d);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < d.missing_count; i++)
        host_warn(w->h, "this worktree lacks the commit of task %s; see `strata show %s`",
                  d.missing[i].task, w->attempt.task.id);

    json_auto_t *task = reach_task_json(w->h->s, &d);
    char *text = task != NULL ? json_dumps(task, JSON_COMPACT | JSON_PRESERVE_ORDER) : NULL;
    out_need_memory(text != NULL);
    st_buf_add_text(out, text);
    free(text);
    return STRATA_OK;
}

static struct headless_command make_command(const struct worker *w);

static int write_brief(struct worker *w, const char *advice, struct st_buf *out)
{
    struct work_attempt *a = &w->attempt;
    ST_AUTO(st_buf_release) struct st_buf earlier_work = {.alloc = st_alloc_libc()};
    if (w->settings->is_run && a->tree.is_locked && !a->is_review)
        task_tree_name_earlier_work(&a->tree, &earlier_work);
    out_need_memory(!earlier_work.failed);

    struct headless_command command = make_command(w);
    bool may_set_up = work_agent_may_run(w, &command, a->rules.setup);
    char *last_answer = a->tree.is_locked && a->tree.is_fresh ? NULL : work_agent_earlier_answer(w);
    struct brief_request request = {.task = a->task.id,
                                    .template = w->settings->template,
                                    .check = a->check,
                                    .setup = may_set_up ? a->rules.setup : NULL,
                                    .guard = a->rules.guard,
                                    .guard_existing = a->rules.guard_existing,
                                    .target = a->target,
                                    .tree_advice = advice,
                                    .last_answer = last_answer,
                                    .earlier_work = st_buf_text(&earlier_work),
                                    .job = work_agent_note(w, &command),
                                    .is_of_run = w->settings->is_run,
                                    .has_list = work_agent_has_list(w, &command),
                                    .denies_check = !work_agent_may_run(w, &command, a->check)};
    if (request.job.has_tree) {
        const char *start = a->tree.is_locked ? a->tree.start : a->target;
        request.target_failure = failing_target_output(w->h, &a->rules, start);
        request.worktree = a->tree.is_locked ? a->tree.path.text : w->trees.folder;
    }
    int code = reach_brief_write(w->h->s, &request, out);

    free(last_answer);
    headless_command_release(&command);
    return code;
}

/* `out` gets a NUL behind the text. */
static int write_input(struct worker *w, const char *advice, struct st_buf *out)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do {
        st_buf_reset(out);
        code = w->settings->gives_brief ? write_brief(w, advice, out) : write_json(w, out);
    } while (host_try_again(w->h, code, since_ms, HOST_PATIENCE_MS));

    out_need_memory(!out->failed);
    return code == STRATA_OK ? 0 : host_fail(w->h, code);
}

static int give_input(struct worker *w, const char *advice, struct st_buf *text)
{
    int status = write_input(w, advice, text);
    while (status == 0 && !st_input_replace(st_buf_text(text)))
        if (!host_wait_for_room(w->h))
            return host_error(w->h, STRATA_IO, NULL, "cannot give the task to the command: %s",
                              strerror(errno));
    return status;
}

/* --- the command ------------------------------------------------------------------------------ */

/* If the task's work has removed the rule's folder, the agent has to put it back from the top. */
static struct st_pathname start_dir_in_tree(const struct work_attempt *a)
{
    struct st_pathname dir = tree_start_dir(a->tree.path.text, &a->rules);
    bool is_missing = a->tree.is_locked && !st_is_directory(dir.text);
    return is_missing ? a->tree.path : dir;
}

static struct headless_command make_command(const struct worker *w)
{
    char state_dir[ST_PATH_SIZE];
    const char *given_dir = w->h->s != NULL ? strata_state_dir(w->h->s) : "";
    bool is_found = st_real_path(given_dir, state_dir);
    char here[ST_PATH_SIZE] = ".";
    (void)st_real_path(host_dir(w->h), here);
    bool in_tree = w->attempt.tree.path.text[0] != '\0';
    struct st_pathname start = in_tree ? start_dir_in_tree(&w->attempt) : w->attempt.tree.path;
    const struct tree_rules *rules = &w->attempt.rules;
    struct headless_request request = {
        .client = w->settings->client,
        .directory = in_tree ? start.text : here,
        .review = w->attempt.is_review,
        .is_confined = rules->confines && !rules->wants_default_sandbox,
        .in_default_sandbox = rules->confines && rules->wants_default_sandbox,
        .check = w->attempt.check,
        .setup = rules->setup,
        .target = rules->rule.target,
        .state_dir = is_found ? state_dir : given_dir,
        .model = work_agent_model(w),
        .dollars_max = w->budget.dollars_max,
        .arguments = w->settings->arguments};
    return headless_command_make(&request);
}

static void see_output(void *worker, int stream, struct st_str bytes)
{
    struct worker *w = worker;
    work_record_add(w, stream, bytes);

    /* A client that is ended for lingering may report that as an error. */
    if (stream == 1 && !w->attempt.child.is_done)
        headless_result_add(&w->attempt.result, bytes, out_now_ms());
    if (!w->attempt.result.is_finished)
        w->attempt.finished_ms = 0;
    else if (w->attempt.finished_ms == 0)
        w->attempt.finished_ms = st_clock_ms(ST_CLOCK_AWAKE);

    /* A client may try again for ever, and say so each time. */
    if (w->attempt.result.retrying == CAUSE_NONE || !w->settings->knows_not_now)
        w->attempt.sign_ms = st_clock_ms(ST_CLOCK_AWAKE);
}

/* A sandbox keeps the login file that it has started with. If the user's own client renews the login, that
 * file's token is void. Clients report this in many ways, so any failure without another cause counts. */
static void excuse_stale_login(struct worker *w, uint64_t login_before)
{
    struct work_attempt *a = &w->attempt;
    bool has_failed = a->result.failed || (a->child.process.status != 0 && !a->child.stop);
    bool may_be_of_login = a->result.cause == CAUSE_LOGIN || a->result.cause == CAUSE_NONE;
    bool is_stale =
        a->rules.confines && sandbox_login_identity(w->settings->client) != login_before;
    if (!has_failed || !may_be_of_login || !is_stale) {
        w->login_restarts = 0;
    } else if (w->login_restarts < LOGIN_RESTARTS_MAX) {
        w->login_restarts++;
        a->result.cause = CAUSE_STALE_LOGIN;
    }
}

static int run_child(struct worker *w, const struct headless_command *command)
{
    struct work_attempt *a = &w->attempt;
    a->output = reach_output_begin(w->h->s, STRATA_OUTPUT_TASK, a->task.id);
    a->child.output = &a->output;
    agent_costs_begin(&w->budget.costs);
    headless_result_begin(&a->result);
    a->result.started = w->settings->client;
    a->result.answer_size_max = ANSWER_SIZE_MAX;
    a->began_ms = a->sign_ms = st_clock_ms(ST_CLOCK_AWAKE);
    a->began_wall_ms = out_now_ms();

    int note_fd = work_agent_begin(w, command);
    work_record_begin(w, a->child.process.dir);
    uint64_t login = sandbox_login_identity(w->settings->client);
    bool succeeded = child_run(w->h, &a->child);
    if (a->child.process.forwarded != 0)
        host_end_asked = a->child.process.forwarded;
    host_watch_signals();

    headless_result_end(&a->result, a->child.process.status);
    excuse_stale_login(w, login);
    work_agent_end(w, note_fd);
    agent_costs_end(&w->budget.costs);
    reach_output_end(&a->output, succeeded && !a->child.stop);

    /* The cost comes first, because the end of the task lets other workers start. */
    uint64_t cost = work_spend_cost(w);
    (void)work_budget_end(&w->budget, cost);
    if (w->settings->is_run && w->budget.name == NULL)
        work_count_cost(w);
    work_record_command_end(w, w->budget.is_assumed ? STRATA_AMOUNT_NONE : cost);

    int status = work_conclude(w);
    headless_result_release(&a->result);
    child_release(&a->child);
    return status != 0 ? status : work_spend_end(w, cost, succeeded && !a->child.stop);
}

#define VARIABLES_MAX 20

/* For st_process.environment: NAME=VALUE sets a variable, and NAME removes it. */
struct variables {
    const char *list[VARIABLES_MAX + TREE_VARIABLES_MAX + 1];
    char texts[VARIABLES_MAX][WORK_TEXT_SIZE + 32];
    size_t count;
};

static void add_variable(struct variables *v, const char *name, const char *value)
{
    ST_ASSERT(v->count < VARIABLES_MAX);
    char *text = v->texts[v->count];
    (void)snprintf(text, sizeof v->texts[0], "%s%s%s", name, value != NULL ? "=" : "",
                   value != NULL ? value : "");
    v->list[v->count++] = text;
    v->list[v->count] = NULL;
}

static void describe_attempt(const struct worker *w, struct variables *v)
{
    const struct work_attempt *a = &w->attempt;
    char fence[24];
    (void)snprintf(fence, sizeof fence, "%" PRIu64, a->task.token);

    v->count = 0;
    add_variable(v, "STRATA_AGENT", w->agent);
    add_variable(v, "STRATA_TASK", a->task.id);
    add_variable(v, "STRATA_TASK_TITLE", a->title);
    add_variable(v, "STRATA_TASK_KEY", a->key);
    add_variable(v, "STRATA_LAST_RESULT", a->last_result);
    add_variable(v, "STRATA_FENCE", fence);
    add_variable(v, "STRATA_CHECKPOINT", w->checkpoint);
    add_variable(v, "STRATA_REVIEW", a->is_review ? "1" : NULL);
    if (w->settings->budget.up_to != 0)
        add_variable(v, "STRATA_AMOUNT", strata_amount_text(w->budget.amount).text);
    if (!a->tree.is_locked) {
        /* A slot is a file, and a worker with STRATA_URL leaves none on its machine. */
        if (w->h->s != NULL)
            add_variable(v, tree_slot_setting(), NULL);
        return;
    }

    /* Only the lander needs it. The variables of `gh` stay, because a client may log in with them. */
    bool is_passed_on = strstr(a->rules.confine_env, ST_GITEA_TOKEN) != NULL;
    if (strcmp(a->rules.via, ST_VIA_GITEA) == 0 && !is_passed_on)
        add_variable(v, ST_GITEA_TOKEN, NULL);

    for (size_t i = 0; i < a->environment.count; i++) {
        const char *setting = a->environment.list[i];
        bool is_of_git = st_text_starts(st_str_of(setting), "GIT_CONFIG_PARAMETERS=");
        v->list[v->count++] = is_of_git ? a->git_variable : setting;
    }
    v->list[v->count] = NULL;
}

/* The PATH of a tree lacks the person's own folders, and the command may be in one. */
static void anchor_program(const struct worker *w, struct headless_command *command)
{
    if (!w->attempt.tree.is_locked || w->program == NULL || w->program[0] != '/')
        return;

    free(command->argv[0]);
    command->argv[0] = strdup(w->program);
    out_need_memory(command->argv[0] != NULL);
}

static int run_command(struct worker *w)
{
    bool granted;
    int status = work_spend_begin(w, &granted);
    if (!granted)
        return status;

    struct work_attempt *a = &w->attempt;
    bool in_tree = a->tree.is_locked;
    struct variables variables;
    describe_attempt(w, &variables);

    const char *shared_dir = w->settings->is_run ? w->h->dir : NULL;
    struct headless_command command = make_command(w);
    anchor_program(w, &command);
    struct st_pathname start = in_tree ? start_dir_in_tree(a) : a->tree.path;
    bool runs_here = !w->settings->is_run && !in_tree;
    char **of_command = runs_here ? NULL : command.environment;
    uint64_t check_ms = w->h->s != NULL ? CHECK_MS : CHECK_SERVER_MS;

    /* No operator is there to end a server that it leaves running, and a later check might test that. */
    bool owns_processes = w->link >= 0 || in_tree;
    a->child = (struct child){
        .process = {.argv = (const char *const *)command.argv,
                    .environment = {variables.list, (const char *const *)of_command},
                    .dir = in_tree ? start.text : shared_dir,
                    .mark = owns_processes ? st_mark_new() : 0,
                    .inherit_fd = w->run_fd},
        .term = a->task.token != 0 ? &a->term : NULL,
        .timeout_ms = a->timeout_ms,
        .tick = work_tick,
        .see = see_output,
        .tick_arg = w,
        .tick_ms = a->term.ms / 5 < check_ms ? a->term.ms / 5 : check_ms,
        .failure_stops = true,
        .success_stops = owns_processes,
        .silent = w->settings->is_run,
        .keep = ANSWER_SIZE_MAX,
        .costs = w->budget.name != NULL || w->settings->is_run ? &w->budget.costs : NULL,
    };

    status = run_child(w, &command);
    headless_command_release(&command);
    return status;
}

/* --- an attempt ------------------------------------------------------------------------------- */

/* The limit becomes the task's own rule, so that rejections and failed landings count against it. */
static void limit_attempts(struct worker *w)
{
    if (reach_task_limit_attempts(w->h->s, w->attempt.task.id, w->settings->attempts) != STRATA_OK)
        host_warn(w->h, "the attempts of %s were not limited: %s", w->attempt.task.id,
                  reach_last_error(w->h->s)->message);
}

/* `commit` gets the work that was handed in earlier, or "". */
static int read_task(struct worker *w, char commit[COMMIT_SIZE])
{
    struct work_attempt *a = &w->attempt;
    strata_task_details d = {.size = sizeof d};
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = reach_task_describe(w->h->s, a->task.id, 0, &d);
    while (host_try_again(w->h, code, since_ms, HOST_PATIENCE_MS));
    if (code != STRATA_OK)
        return host_fail(w->h, code);

    st_format_whole(a->title, sizeof a->title, "%s", d.task.title);
    st_format_whole(a->key, sizeof a->key, "%s", d.task.key);
    st_format_whole(a->last_result, sizeof a->last_result, "%s",
                    reach_task_last_result(w->h->s, &d));
    (void)snprintf(commit, COMMIT_SIZE, "%s", d.commit);
    bool times_out_itself = a->task.token != 0 && !a->is_review;
    a->timeout_ms = times_out_itself ? 0 : d.rules.timeout_ms;
    if (times_out_itself)
        work_note_timeout(w, d.rules.timeout_ms);

    a->used_before = d.task.retries;
    a->retries = w->settings->retries || d.rules.attempts != 0 || w->settings->attempts != 0;

    work_begin_checkpoint(w, (struct st_str){d.task.checkpoint, d.task.checkpoint_size});

    if (d.rules.attempts == 0 && w->settings->attempts != 0)
        limit_attempts(w);
    return work_read_landing(w);
}

/* `reopen --fresh` discards no work of a nested repository, and another attempt would not change that. */
static bool asks_about_nested_work(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    bool is_refused = a->tree.is_fresh && a->tree.caller.fault.code == ST_CONFLICT;
    if (!is_refused || !task_tree_is_outdated(&a->tree))
        return false;

    const char *question =
        host_format(w->h, "Can the task start afresh now? Its old worktree is %s. There, %s.",
                    a->tree.path.text, a->tree.caller.error);
    if (strata_task_ask(w->h->s, a->task.id, a->task.token, question) != STRATA_OK)
        return false;

    work_show(w, RUN_WAITS, "has work in a nested repository; asks an operator");
    return true;
}

static int enter_and_run(struct worker *w, const char *commit)
{
    struct work_attempt *a = &w->attempt;
    ST_AUTO(st_buf_release) struct st_buf advice = {.alloc = st_alloc_libc()};
    if (!work_enter_tree(w, commit, &advice))
        return asks_about_nested_work(w) ? 0 : work_conclude_unprepared(w);

    bool is_cancelled = false;
    if (a->tree.is_locked && !a->is_review && !fresh_fix_confirm(&a->tree, &is_cancelled))
        return work_conclude_unprepared(w);
    if (is_cancelled) {
        work_show(w, RUN_NOTE, "cancelled, since its target branch no longer needs a fix");
        return 0;
    }

    out_need_memory(!advice.failed);
    ST_AUTO(st_buf_release) struct st_buf input = {.alloc = st_alloc_libc()};
    int status = give_input(w, st_buf_text(&advice), &input);
    if (status != 0)
        return status;
    a->record.brief = st_str_of(st_buf_text(&input));

    if (work_has_lapsed(w)) {
        host_warn(w->h,
                  "the claim on %s was lost: its lease expired before the command could start",
                  a->task.id);
        return 0;
    }
    return run_command(w);
}

int work_attempt_run(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    char commit[COMMIT_SIZE];
    a->began_ms = a->sign_ms = st_clock_ms(ST_CLOCK_AWAKE);
    a->report.outcome.news = JOB_CALLED_OFF;

    work_recover_checkpoint(w);
    int status = read_task(w, commit);
    if (status == 0) {
        if (a->repeats == 0)
            work_show(w, a->is_review ? RUN_REVIEWING : RUN_STARTED, a->title);
        status = enter_and_run(w, commit);
    } else {
        work_give_back(w, "its worker could not continue");
    }
    work_end_checkpoint(w);
    work_leave_tree(w);
    return status;
}

/* --- the preview ------------------------------------------------------------------------------ */

static int note_first(void *worker, const strata_task *t)
{
    struct worker *w = worker;
    (void)snprintf(w->attempt.task.id, sizeof w->attempt.task.id, "%s", t->id);
    return STRATA_OK;
}

static int preview_task(struct worker *w, struct work_preview *preview)
{
    struct work_attempt *a = &w->attempt;
    int status = work_read_landing(w);
    if (status != 0)
        return status;

    if (w->settings->has_trees && a->target[0] != '\0' && task_trees_find(w->h, &w->trees))
        a->tree.path = st_path_in(w->trees.dir.text, "%s", a->task.id);

    ST_AUTO(st_buf_release) struct st_buf input = {.alloc = st_alloc_libc()};
    status = write_input(w, "", &input);
    memcpy(preview->task, a->task.id, sizeof preview->task);
    preview->input = host_format(w->h, "%s", st_buf_text(&input));
    return status;
}

int work_preview_make(struct host *h, const struct work_settings *settings,
                      struct work_preview *preview)
{
    struct worker w = {.h = h, .settings = settings, .agent = h->open_options.agent};
    w.budget = work_budget_of_attempts(h, &settings->budget);
    strata_task_query query = work_query(settings, w.agent);
    query.limit = 1;
    int code = strata_task_each(h->s, &query, note_first, &w);
    if (code != STRATA_OK)
        return host_fail(h, code);

    *preview = (struct work_preview){0};
    int status = w.attempt.task.id[0] != '\0' ? preview_task(&w, preview) : 0;
    (void)work_find_share(&w);
    if (status == 0)
        preview->command = make_command(&w);
    work_leave_tree(&w);
    return status;
}
