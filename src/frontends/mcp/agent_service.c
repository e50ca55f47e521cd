/* agent_service.c - `strata mcp`: the tools and resources of agents that work together. */
#include "frontends/mcp/tools.h"

#include "actions/dispatch/access_token_scope.h"
#include "actions/output/job_instructions.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases.h"
#include "actions/table.h"

#include <stdlib.h>
#include <string.h>

/* Each word costs every agent that connects: tests/frontends/mcp/session.py holds the limit. */
static const struct mcp_tool tools[] = {
    {"prime", NULL, "What you have to know now: your unfinished task, messages, rules. Call first",
     prime_input, answer_output, .read_only = true, .idempotent = true, .run = tool_prime},
    {"add", NULL, "Add a task for any agent, or for one agent", add_input, id_output,
     .run = tool_add},
    {"next", NULL, "Take the best ready task; only you get it", next_input, next_output,
     .run = tool_next},
    {"update", NULL, "Your task: save a checkpoint, end it, give it back", update_input,
     answer_output, .run = tool_update},
    {"plan", NULL, "Any task: comment, review its work, pass it on, reopen, cancel", plan_input,
     answer_output, .run = tool_plan},
    {"fact_set", NULL, "Remember a fact for all agents; tells what it replaced", fact_set_input,
     answer_output, .idempotent = true, .run = tool_fact_set},
    {"fact_search", NULL, "Find facts by words, or read an entity", fact_search_input,
     fact_search_output, .read_only = true, .idempotent = true, .run = tool_fact_search},
    {"message", NULL, "Write to an agent, or read your inbox", message_input, answer_output,
     .run = tool_message},
    {"once_begin", NULL,
     "Before what must not happen twice (mail, deployment, payment): do it only if it says go",
     once_begin_input, once_begin_output, .run = tool_once_begin},
    {"once_report", NULL, "Report the outcome", once_report_input, answer_output,
     .run = tool_once_report},
    {"reserve", NULL, "Keep a file to yourself while you change it", reserve_input, answer_output,
     .idempotent = true, .run = tool_reserve},
};

/* --- resources -------------------------------------------------------------------------------- */

#define TEXT "text/plain"
static const struct mcp_resource resources[] = {
    {"strata://board", "board", "The agents and their work", TEXT},
    {"strata://tasks/ready", "ready", "Tasks that can be taken", TEXT},
    {"strata://pending", "pending", "What waits for an operator", TEXT},
    {0},
};
static const struct mcp_resource templates[] = {
    {"strata://entity/{name}", "entity", "All facts of an entity", TEXT},
    {"strata://task/{id}", "task", "A task", TEXT},
    {0},
};

/* Entries of one kind in a resource. */
#define LISTED_MAX 100
/* Lines of each text in a case that waits for a person. */
#define CASE_LINES_MAX 5

static int put_agent(void *arg, const strata_agent *a)
{
    FILE *f = arg;
    (void)fprintf(f, "%s%s%s, %s", a->agent, a->replica[0] != '\0' ? " on " : "", a->replica,
                  a->presence.text);
    if (a->tasks != 0)
        (void)fprintf(f, ", has %llu task%s", (unsigned long long)a->tasks,
                      a->tasks == 1 ? "" : "s");
    if (a->status[0] != '\0') {
        (void)fputs(": ", f);
        out_put_text(f, a->status, strlen(a->status), 0);
    }
    (void)fputc('\n', f);
    return 0;
}

static int put_task(void *arg, const strata_task *t)
{
    FILE *f = arg;
    (void)fprintf(f, "%s P%d ", t->id, t->priority);
    out_put_text(f, t->title, strlen(t->title), 0);
    (void)fputc('\n', f);
    return 0;
}

static int read_pending(FILE *f, strata *s)
{
    json_t *waiting = NULL, *one;
    size_t i;
    int code = cases_list(s, &(struct case_query){.limit = LISTED_MAX}, &waiting);
    cases_put(f, json_object_get(waiting, "cases"), CASE_LINES_MAX);
    json_decref(waiting);

    /* The steps are for an operator, and an agent would take them. */
    json_auto_t *stalled = diagnose_stalled(s, LISTED_MAX);
    json_array_foreach(json_object_get(stalled, "tasks"), i, one)
        say_line(f, "%s", diagnosis_line(one).text);
    return code;
}

static int read_task(FILE *f, strata *s, const char *id)
{
    strata_task_details details = {.size = sizeof details};
    int code = strata_task_describe(s, id, STRATA_DETAILS_CODE, &details);
    if (code != STRATA_OK)
        return code;

    struct st_job_note job;
    char *reason = NULL;
    bool is_of_run = job_of_caller(s, strata_agent_name(s), &job);
    if (is_of_run)
        job_trim_details(&details, &reason);

    const strata_task t = details.task;
    tool_put_task(f, &details);
    if (t.holder[0] != '\0')
        (void)fprintf(f, "Claimed by: %s\n", t.holder);
    for (size_t i = 0; i < t.depends_count; i++)
        (void)fprintf(f, "%s%s%s", i == 0 ? "After: " : ", ", t.depends[i],
                      i + 1 == t.depends_count ? "\n" : "");
    if (t.reason[0] != '\0') {
        (void)fputs("Reason: ", f);
        out_put_text(f, t.reason, strlen(t.reason), 0);
        (void)fputc('\n', f);
    }
    out_put_briefing(f, &details, true, is_of_run ? &job : NULL);
    free(reason);
    return STRATA_OK;
}

#define ENTITY "strata://entity/"
#define TASK   "strata://task/"

/* Behind a prefix, with %XX undone; false: it does not begin so, or ends in the middle. */
static bool name_in(const char *uri, const char *prefix, char out[MCP_URI_SIZE_MAX])
{
    size_t n = strlen(prefix), at = 0;
    if (strncmp(uri, prefix, n) != 0 || strlen(uri) >= MCP_URI_SIZE_MAX)
        return false;
    for (const char *p = uri + n; *p != '\0'; p++) {
        char hex[3] = {0}, *end;
        if (*p != '%') {
            out[at++] = *p;
            continue;
        }
        hex[0] = p[1];
        hex[1] = p[1] != '\0' ? p[2] : '\0';
        unsigned long byte = strtoul(hex, &end, 16);
        if (end != hex + 2 || byte == 0)
            return false;
        out[at++] = (char)byte;
        p += 2;
    }
    out[at] = '\0';
    return at > 0;
}

static bool known(void *context, const char *uri)
{
    char name[MCP_URI_SIZE_MAX];
    (void)context;
    for (const struct mcp_resource *x = resources; x->uri != NULL; x++)
        if (strcmp(x->uri, uri) == 0)
            return true;
    return name_in(uri, ENTITY, name) || name_in(uri, TASK, name);
}

static bool tasks_changed(const struct mcp_news *n)
{
    bool task = n->all || n->ledger;
    for (size_t i = 0; i < n->count; i++)
        task = task || strata_entity_kind(n->entities[i]) == STRATA_ENTITY_NUMBERED;
    return task;
}

static bool changed(void *context, const char *uri)
{
    const struct mcp_news *n = &((const struct mcp_session *)context)->news;
    char name[MCP_URI_SIZE_MAX], task[MCP_URI_SIZE_MAX + 1] = "#";
    if (strcmp(uri, resources[0].uri) == 0)
        return n->board || n->all;
    if (strcmp(uri, resources[1].uri) == 0)
        return tasks_changed(n);
    if (strcmp(uri, resources[2].uri) == 0)
        return n->any || n->ledger;
    if (name_in(uri, ENTITY, name))
        return mcp_news_has(n, name);
    return name_in(uri, TASK, task + 1) && (n->ledger || mcp_news_has(n, task));
}

static int read_into(FILE *f, strata *s, const char *agent, const char *uri)
{
    char name[MCP_URI_SIZE_MAX];
    strata_task_query ready = {
        .size = sizeof ready, .view = STRATA_TASKS_READY, .agent = agent, .limit = LISTED_MAX};
    if (strcmp(uri, resources[0].uri) == 0)
        return strata_agent_each(s, put_agent, f);
    if (strcmp(uri, resources[1].uri) == 0)
        return strata_task_each(s, &ready, put_task, f);
    if (strcmp(uri, resources[2].uri) == 0)
        return read_pending(f, s);
    return name_in(uri, ENTITY, name) ? tool_put_entity(f, s, name)
           : name_in(uri, TASK, name) ? read_task(f, s, name)
                                      : STRATA_NOT_FOUND;
}

/* A secret opens a resource if it allows the action that shows the same. */
static bool secret_opens(const struct mcp_remote *remote, const char *uri,
                         char message[MCP_FAULT_SIZE])
{
    char name[MCP_URI_SIZE_MAX];
    const char *action = "board", *param = NULL;
    if (name_in(uri, ENTITY, name)) {
        action = "fact get";
        param = "entity";
    } else if (name_in(uri, TASK, name)) {
        action = "show";
        param = "id";
    } else if (strcmp(uri, resources[2].uri) == 0) {
        action = "pending";
    }

    ST_AUTO(action_release) struct action_call call;
    action_begin(&call, action_find(action, TO_CLI), &remote->caller);
    call.s = remote->s;
    json_auto_t *value = param != NULL ? out_json_text(name, strlen(name)) : NULL;
    if (param != NULL)
        action_give_json(&call, param, value);

    bool opens = rights_check(&call) == STRATA_OK;
    if (!opens)
        (void)snprintf(message, MCP_FAULT_SIZE, "%.*s", MCP_FAULT_SIZE - 1, call.error.message);
    return opens;
}

static char *read_resource(void *context, const char *uri, const char **mime,
                           char message[MCP_FAULT_SIZE])
{
    const struct mcp_session *session = context;
    if (session->remote != NULL && !secret_opens(session->remote, uri, message))
        return NULL;

    strata_error error = {0};
    char *text = NULL;
    size_t size;
    *mime = TEXT;
    struct mcp_agent *a = mcp_session_agent(context, NULL, 0, &error);
    FILE *f = open_memstream(&text, &size);
    if (a != NULL && f != NULL &&
        read_into(f, a->s, a->name[0] != '\0' ? a->name : NULL, uri) != STRATA_OK)
        error = *strata_last_error(a->s);
    if (f != NULL)
        (void)fclose(f);
    if (error.code == 0)
        return text;
    (void)snprintf(message, MCP_FAULT_SIZE, "%s", error.message);
    free(text);
    return NULL;
}

void mcp_agent_service(struct mcp_session *x, struct mcp_service *service)
{
    tool_add_complete_input();

    *service = (struct mcp_service){
        .name = "strata",
        .instructions =
            "Shared memory, tasks and once-only actions of the agents on this workspace. Call "
            "prime first. Without a shell, ask an operator to run a hint's command.",
        .tools = tools,
        .tool_count = sizeof tools / sizeof tools[0],
        .strict = true,
        .repeated = true,
        .resources = resources,
        .templates = templates,
        .run = mcp_session_run,
        .read = read_resource,
        .known = known,
        .look = mcp_session_look,
        .changed = changed,
        .tick = mcp_session_tick,
        .context = x,
    };
}
