/*
 * hook_waiting.c - `strata hook waiting`: a Gateway asks what waits for its agents.
 *
 *   in    {"agents": ["deploy"]}
 *   out   {"wake": true, "skip_heartbeats": false, "waiting": {"deploy": ["message 4", "task 7"]}}
 *
 * Asking is no work, so the workspace is opened without an agent. After an error there is no output.
 * The file <state>/addresses/<agent> lets `send` know an agent before its first run.
 */
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/agents/hook.h"

#include "engine/core/agent_address.h"

/* Of each kind. If an agent leaves so many, one more is no news. */
#define WAITING_MAX 100

static int add_message(void *list, const strata_message *m)
{
    return cli_append(list, json_sprintf("message %s", m->id));
}

static int add_task(void *list, const strata_task *t)
{
    return cli_append(list, json_sprintf("%s %s", t->in_review ? "review" : "task", t->id));
}

static int list_waiting(struct cli *c, const char *agent, json_t *list)
{
    const char *note = cli_format(c, "%s/addresses/%s", strata_state_dir(c->s), agent);
    if (!st_exists(note) && st_directory_make_above(note, 0777))
        (void)st_file_write(note, ST_FILE_OVERWRITE, st_str_of(""));
    if (hook_is_paused(c->s))
        return STRATA_OK;

    strata_task_query ready = {
        .size = sizeof ready, .agent = agent, .limit = WAITING_MAX, .flags = STRATA_QUERY_UNPAUSED};
    int code = strata_message_each(c->s, agent, WAITING_MAX, add_message, list);
    if (code == STRATA_OK)
        code = strata_task_each(c->s, &ready, add_task, list);
    return code == STRATA_OK ? strata_review_each(c->s, &ready, add_task, list) : code;
}

static void answer_gateway(struct cli *c, const json_t *agents)
{
    json_auto_t *waiting = json_object();
    for (size_t i = 0; i < json_array_size(agents); i++) {
        const char *agent = json_string_value(json_array_get(agents, i));
        bool is_address = agent != NULL && st_agent_check(st_str_of(agent)) == ST_OK &&
                          strlen(agent) <= ST_ADDRESS_SIZE_MAX;
        json_t *list = cli_array(c);
        if (is_address && list_waiting(c, agent, list) == STRATA_OK)
            (void)json_object_set(waiting, agent, list);
    }

    const char *state_dir = strata_state_dir(c->s);
    bool skips = client_is_wired(state_dir, CLIENT_SKIP_LINE);
    (void)cli_json_line(c, json_pack("{s:b,s:b,s:O}", "wake",
                                     client_is_wired(state_dir, CLIENT_WAKE_LINE),
                                     "skip_heartbeats", skips, "waiting", waiting));
}

bool hook_open_for_gateway(struct cli *c)
{
    strata_options options = cli_open_options(c);
    options.agent = NULL;
    options.program = "strata hook";
    return !remote_is_used() &&
           strata_open(c->dir, &options, &c->s, &(strata_error){0}) == STRATA_OK;
}

int hook_waiting(struct cli *c)
{
    struct hook h = {.c = c, .client = ST_RUN_CLIENT};
    hook_read(&h);

    if (hook_open_for_gateway(c)) {
        /* A new line of the queue is a task, and a fact from another machine belongs in its view. */
        (void)strata_files_update(c->s, 0, NULL);
        answer_gateway(c, json_object_get(h.input, "agents"));
    }

    json_decref(h.arguments);
    json_decref(h.input);
    return 0;
}
