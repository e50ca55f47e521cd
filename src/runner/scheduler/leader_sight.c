/* leader_sight.c - answers LEADER_LOOK: what other processes have recorded of landings and pauses. */
#include "api/internal/merge_queue.h"
#include "api/internal/pull_requests.h"
#include "runner/scheduler/leader_process.h"

#include "actions/output/landing_output.h"
#include "actions/output/pull_request_output.h"
#include "actions/output/run_waits.h"
#include "base/os/utf8_snprintf.h"
#include "runner/host/retrying.h"

struct leader_look {
    struct leader_process *p;
    struct leader_sight sight;
    json_t *awaited_tasks;  /* that only a person or the forge can bring further */
    json_t *remote_targets; /* that have a case; true: the push is refused, false: it is away */
};

/* --- landing ---------------------------------------------------------------------------------- */

static int note_landing(void *arg, const strata_landing *landing)
{
    struct leader_look *look = arg;
    bool has_rule_here = landing->rule.known || (!landing->rule.lands && !landing->rule.checks);
    bool awaits_person = json_object_get(look->awaited_tasks, landing->id) != NULL;
    look->sight.has_work_to_land = has_rule_here && !awaits_person;
    return look->sight.has_work_to_land;
}

static int note_request(void *tasks, const struct st_landing_request *request)
{
    if (out_request_rests(request))
        (void)json_object_set_new(tasks, request->task, json_true());
    return 0;
}

/* A pull request may have been merged since the last run. Only an idle lander has asked about all. */
static bool has_asked_forge(struct leader_process *p)
{
    struct st_lander lander;
    return p->lander.runs && p->lander_is_idle && st_lander_get(p->h->s, &lander) == STRATA_OK &&
           lander.task[0] == '\0';
}

static int note_halt(void *arg, const struct st_landing_halt *halt)
{
    struct leader_look *look = arg;
    look->sight.queue_is_halted = true;
    if (halt->push_refused || halt->fetch_failed)
        (void)json_object_set_new_nocheck(look->remote_targets, halt->target,
                                          json_boolean(halt->push_refused));
    return 0;
}

static int note_halted_task(void *arg, const strata_landing *task)
{
    struct leader_look *look = arg;
    const json_t *is_refused = json_object_get(look->remote_targets, task->rule.target);
    look->sight.remote_is_away |= json_is_false(is_refused);
    if (!json_is_true(is_refused))
        return 0;

    struct leader_words *words = &look->p->words;
    (void)snprintf(words->refused_target, sizeof words->refused_target, "%s", task->rule.target);
    look->sight.push_is_refused = true;
    return 0;
}

/* The halts come after the tasks, because the lander's last step may end one. */
static void read_landing(struct leader_look *look)
{
    strata *s = look->p->h->s;
    json_auto_t *guarded = NULL;
    (void)out_landing_guarded(s, &guarded);
    look->awaited_tasks = guarded;
    if (has_asked_forge(look->p))
        (void)st_landing_request_each(s, note_request, guarded);
    (void)strata_landing_each(s, note_landing, look);

    json_auto_t *targets = json_object();
    look->remote_targets = targets;
    (void)st_landing_hold_each(s, note_halt, look);

    /* Only a lander closes the case, and one runs only while a task is to land. So a case without
     * such a task is old. */
    if (json_object_size(targets) > 0)
        (void)strata_landing_each(s, note_halted_task, look);

    struct st_lander lander;
    if (look->sight.has_work_to_land && st_lander_get(s, &lander) == STRATA_OK)
        look->sight.lander_has_task = lander.task[0] != '\0';
}

/* --- pauses ----------------------------------------------------------------------------------- */

static bool takes_from(const struct work_settings *settings, const char *channel)
{
    for (size_t i = 0; i < settings->channel_count; i++)
        if (strcmp(settings->channels[i], channel) == 0)
            return true;
    return settings->channel_count == 0;
}

static void describe_pause(struct leader_words *words, const strata_pause *pause)
{
    const char *scope = pause->channel != NULL ? "the channel " : "the workspace";
    const char *channel = pause->channel != NULL ? pause->channel : "";
    const char *reason = pause->reason != NULL ? pause->reason : "";
    const char *before_reason = reason[0] != '\0' ? ": " : "";
    (void)snprintf(words->pause, sizeof words->pause,
                   "%s%.80s is paused%s%.100s; `strata resume` ends the pause", scope, channel,
                   before_reason, reason);
    words->pause_ends_ms = pause->until_ms;
}

static int note_pause(void *arg, const strata_pause *pause)
{
    struct leader_look *look = arg;
    if (pause->worker != NULL) {
        look->sight.is_stopped |= strcmp(pause->worker, look->p->name) == 0;
        return STRATA_OK;
    }

    bool concerns_us = pause->channel == NULL || takes_from(look->p->settings, pause->channel);
    if (concerns_us && !look->sight.is_paused) {
        look->sight.is_paused = true;
        describe_pause(&look->p->words, pause);
    }
    return STRATA_OK;
}

static void read_limit(struct leader_look *look)
{
    strata_attribute fact;
    int code =
        strata_fact_get(look->p->h->s, ST_USAGE_LIMIT_ENTITY, look->p->limit_attribute, 0, &fact);
    look->sight.has_no_limit = code == STRATA_NOT_FOUND;
    if (code != STRATA_OK)
        return;

    struct run_wait wait = run_wait_of(&fact);
    look->sight.limit_ends_ms = wait.ends_ms;
    look->sight.waits_since_ms = wait.since_ms;
    st_format_whole(look->p->words.wait, sizeof look->p->words.wait, "%s", wait.reason);
}

struct leader_event leader_task_read(struct leader_process *p, uint32_t task)
{
    struct leader_event seen = {
        .kind = LEADER_LEADING_SEEN, .task = task, .stage = STRATA_STAGE_HELD};
    strata_task t;
    if (strata_task_get(p->h->s, leader_task_name(p, task), &t) != STRATA_OK)
        return seen;

    seen.stage = strata_task_stage(&t);
    seen.attempts = (uint32_t)t.retries;
    return seen;
}

struct leader_sight leader_sight_read(struct leader_process *p)
{
    struct leader_look look = {.p = p};
    if (p->settings->lands)
        read_landing(&look);

    look.sight.pauses_are_unread = strata_pause_each(p->h->s, note_pause, &look) != STRATA_OK;
    look.sight.awaits_recovery = host_awaits_recovery(p->h);
    if (p->settings->knows_not_now)
        read_limit(&look);

    uint64_t cursor = 0;
    (void)strata_events_end(p->h->s, &cursor);
    look.sight.has_changed = cursor != p->outlook_cursor;
    return look.sight;
}
