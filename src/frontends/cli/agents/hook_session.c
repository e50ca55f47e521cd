/*
 * hook_session.c - a session starts, stops at its prompt, is woken, and ends.
 *
 *   <state>/alone/<agent>   the agent was alone at its start, and lacks the rules for company
 *   <state>/idle/<agent>    the id of the one idle hook that may wake it
 */
#include "frontends/cli/agents/hook.h"

#include "actions/output/job_instructions.h"
#include "actions/output/summaries/prime.h"
#include "api/internal/ephemeral_clone.h"
#include "api/internal/front_files.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/saved_outcomes.h"
#include "frontends/cli/agents/client_setup.h"

#include <inttypes.h>
#include <stdlib.h>

/* Between two looks for news. Waking a model takes longer. Milliseconds. */
#define IDLE_LOOK_MS 1000

static const char *note_path(struct hook *h, const char *folder)
{
    return cli_format(h->c, "%s/%s/%s", strata_state_dir(h->c->s), folder, h->c->agent);
}

static bool note_write(const char *path, const char *text)
{
    return st_directory_make_above(path, 0777) &&
           st_file_write(path, ST_FILE_OVERWRITE, st_str_of(text));
}

/* A task that the agent holds, or NULL. */
static const char *held_task(struct hook *h)
{
    struct remote_request step = step_of("hook held");
    step.only_reads = true;
    (void)hook_run_step(h, &step);

    const char *id = hook_text(step_result(), "task");
    return id != NULL ? cli_format(h->c, "%s", id) : NULL;
}

bool hook_shares_name(const struct hook *h)
{
    const strata_session *x = &h->c->session;
    return h->parent == NULL && x->sub != NULL && (x->id == NULL || strcmp(x->sub, x->id) != 0);
}

bool hook_send_job_edits(struct hook *h)
{
    if (st_job_send_edits(h->c->s) == STRATA_OK)
        return true;

    (void)fprintf(h->say,
                  "Strata: an edit of a shared file is not sent yet: %s. Run `strata sync` "
                  "before you stop, or the edit is lost with this job.\n",
                  strata_last_error(h->c->s)->message);
    return false;
}

/* --- start and end ---------------------------------------------------------------------------- */

static void end_calls(strata *s)
{
    strata_agent_tool_call(s, NULL, false);
    st_hook_call_ends(s, NULL);
}

/* A name needs no quotes: it has only letters, digits, dots and dashes. */
void hook_tell_environment(const struct hook *h)
{
    const struct cli *c = h->c;
    const char *variable = h->dialect->exports_variable;
    const char *path = variable != NULL ? getenv(variable) : NULL;
    if (path == NULL || path[0] == '\0')
        return;
    (void)st_file_print(path, ST_FILE_APPEND, "export STRATA_AGENT=%s\n", c->agent);
    if (c->named_by == CLI_NAMED_BY_SESSION)
        (void)st_file_print(path, ST_FILE_APPEND, "export STRATA_SESSION_AGENT=%s\n", c->agent);
}

void hook_session_start(struct hook *h)
{
    struct cli *c = h->c;
    (void)strata_once_tools_refresh(c->s);
    hook_once_close_all(h);
    if (hook_shares_name(h))
        return;
    h->verdict = HOOK_STARTS;
    h->memory = hook_memory(h);
    end_calls(c->s);

    struct st_job_note job;
    bool is_of_run = job_of_caller(c->s, c->agent, &job);
    if (h->parent != NULL && is_of_run) {
        (void)fprintf(h->say,
                      "# Strata: you are %s, a sub-agent of %s\nDo only what you were asked to. "
                      "Leave the end of task %s to that agent.\n",
                      c->agent, h->parent, job.task);
        return;
    }
    if (h->parent != NULL) {
        (void)fprintf(h->say,
                      "# Strata: you are %s, a sub-agent of %s\nTake a task only if you were asked "
                      "to. You may edit the files that %s has reserved.\n%s",
                      c->agent, h->parent, h->parent, out_company_rules_here(c->s, OUT_COMMANDS));
        return;
    }
    if (c->agent != NULL) {
        /* If a script has claimed a task and then started the client, its agent outlives the session. */
        if (c->named_by != CLI_NAMED_BY_SESSION && strata_session_find(&c->session) &&
            held_task(h) == NULL)
            (void)strata_session_join(c->s, &c->session);
        hook_tell_environment(h);
        (void)strata_beat(c->s, NULL);
        if (!is_of_run && !strata_agent_has_company(c->s))
            (void)note_write(note_path(h, "alone"), "");
    }

    /* An agent of a run has a brief, which names commands if it may run them. */
    (void)out_prime(h->say, c->s, c->agent, out_now_ms(), is_of_run ? OUT_COMMANDS : OUT_TOOLS);
}

void hook_agent_works(struct hook *h)
{
    const char *alone = note_path(h, "alone");
    (void)st_file_remove(note_path(h, "idle"));
    if (st_exists(alone) && strata_agent_has_company(h->c->s) && st_file_remove(alone))
        (void)fprintf(h->say, "Strata: %s", out_company_rules_here(h->c->s, OUT_COMMANDS));
}

static int collect_own(void *arg, const strata_reservation *r)
{
    struct cli *c = arg;
    if (!r->here || strcmp(r->holder, c->agent) != 0)
        return 0;
    return cli_append(c->list, json_pack("[s,I]", r->pattern, (json_int_t)r->token));
}

/* A given name may also be at work in another work tree. */
static void release_in_tree(struct cli *c)
{
    char tree[STRATA_PATH_SIZE];
    const char *pattern;
    json_int_t token;
    if (strata_work_tree(c->dir, tree))
        (void)strata_reserve_each(c->s, tree, NULL, NULL, collect_own, c);
    for (size_t i = 0; json_unpack(json_array_get(c->list, i), "[s,I]", &pattern, &token) == 0; i++)
        if (strata_reserve_release(c->s, tree, pattern, (uint64_t)token) == STRATA_TIMEOUT)
            break;
}

void hook_session_end(struct hook *h)
{
    struct cli *c = h->c;
    hook_once_close_all(h);
    if (c->agent == NULL || hook_shares_name(h))
        return;
    (void)st_file_remove(note_path(h, "idle"));
    (void)st_file_remove(note_path(h, "alone"));
    end_calls(c->s);
    strata_session_end(c->s, &c->session);
    if (st_job_send_edits(c->s) != STRATA_OK)
        cli_warn(c, "end this job with `strata sync`: %s", strata_last_error(c->s)->message);

    /* The background process frees the claims and reservations of a session that has ended. */
    if (st_lib_is_slow(c->s))
        st_remote_ledger_keep_current(c->s);
    else if (c->named_by == CLI_NAMED_BY_SESSION)
        (void)strata_agent_free(c->s, c->agent, "its session ended", &(strata_freed){0});
    else
        release_in_tree(c);
}

/* --- at the prompt ---------------------------------------------------------------------------- */

/* Under `strata work`, the client's exit status ends the task, and no other task follows. */
static bool is_under_work(void)
{
    return getenv("STRATA_TASK") != NULL;
}

void hook_stop(struct hook *h)
{
    bool asked = json_is_true(json_object_get(h->input, "stop_hook_active"));
    hook_once_close_all(h);
    if (hook_shares_name(h))
        return;
    if (h->c->s != NULL)
        end_calls(h->c->s);
    if (!asked && !hook_send_job_edits(h))
        h->verdict = HOOK_CONTINUES;

    const char *id = asked || is_under_work() ? NULL : held_task(h);
    if (id == NULL || st_task_waits_for_remote(h->c->s, id)) {
        if (h->parent != NULL && h->verdict != HOOK_CONTINUES)
            hook_session_end(h);
        return;
    }
    h->verdict = HOOK_CONTINUES;
    (void)fprintf(
        h->say,
        "Strata: task %s is still claimed by you. If it is finished: `strata done %s`. If not, "
        "save where you are: `strata checkpoint %s --data TEXT`. If you will not go on, also "
        "`strata release %s`. Then stop. While you are idle, the task can pass to another agent.",
        id, id, id, id);
}

/* Some clients show these lines as the person's words, so they quote no other agent. */
static void wake_for_message(void *arg, const strata_message *m)
{
    struct hook *h = arg;
    if (h->verdict != HOOK_WAKES)
        (void)fprintf(h->say, "Strata: message %s has arrived for you. Run: strata inbox --ack\n",
                      m->id);
    h->verdict = HOOK_WAKES;
}

static void wake_for_task(void *arg, const strata_task *t)
{
    struct hook *h = arg;
    (void)fprintf(h->say, "Strata: task %s %s\n", t->id,
                  t->in_review ? "waits for a review. Run: strata wait"
                               : "is ready for you. Run: strata next");
    h->verdict = HOOK_WAKES;
}

/* Waiting at the prompt is no work, so it must not keep the agent's claims. */
static bool reopen_without_agent(struct cli *c)
{
    strata_options options = cli_open_options(c);
    strata_error error;
    options.agent = NULL;
    strata_close(c->s);
    c->s = NULL;
    return strata_open(c->dir, &options, &c->s, &error) == STRATA_OK;
}

static int note_pause(void *is_paused, const strata_pause *pause)
{
    *(bool *)is_paused |= pause->channel == NULL && pause->worker == NULL;
    return STRATA_OK;
}

bool hook_is_paused(strata *s)
{
    bool is_paused = false;
    (void)strata_pause_each(s, note_pause, &is_paused);
    return is_paused;
}

void hook_idle(struct hook *h)
{
    struct cli *c = h->c;
    if (c->agent == NULL || h->parent != NULL || is_under_work() ||
        !client_is_wired(strata_state_dir(c->s), CLIENT_WAKE_LINE))
        return;
    const char *path = note_path(h, "idle"), *held = held_task(h);
    const char *id = cli_format(c, "%" PRId64, st_clock_ns(ST_CLOCK_WALL));
    if (!note_write(path, cli_format(c, "%s\n", id)) || !reopen_without_agent(c))
        return;
    for (unsigned ms = 0; ms < CLIENT_IDLE_S * 1000u; ms += IDLE_LOOK_MS) {
        strata_task t;
        if (!st_file_has_line(path, id) ||
            !client_is_wired(strata_state_dir(c->s), CLIENT_WAKE_LINE) ||
            strata_agent_presence(c->s, c->agent).state == STRATA_PRESENCE_ENDED)
            return;
        bool busy = held != NULL && strata_task_get(c->s, held, &t) == STRATA_OK &&
                    st_task_is_claimed_by(c->s, &t, c->agent);
        strata_news news = {sizeof news, SIZE_MAX, wake_for_message, busy ? NULL : wake_for_task,
                            h};
        if (!hook_is_paused(c->s))
            (void)strata_agent_news(c->s, c->agent, &news);
        if (h->verdict == HOOK_WAKES)
            return;
        st_sleep_ms(IDLE_LOOK_MS);
        (void)st_remote_ledger_await(c->s, ST_AWAITS_RECORD);
    }
}
