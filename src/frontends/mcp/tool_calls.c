/* tool_calls.c - tools: their list, calls, and calls that wait. */
#include "frontends/mcp/server_internal.h"

#include "actions/output/json.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* --- for the tools ---------------------------------------------------------------------------- */

FILE *mcp_say(struct mcp_call *call)
{
    if (call->out == NULL)
        call->out = open_memstream(&call->text, &call->text_size);
    /* Without memory the answer is lost, not the process. */
    return call->out != NULL ? call->out : stderr;
}

int mcp_refuse(struct mcp_call *call, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    (void)vfprintf(mcp_say(call), format, args);
    va_end(args);
    call->is_error = true;
    return MCP_REFUSED;
}

const json_t *mcp_argument(const struct mcp_call *call, const char *name)
{
    return json_object_get(call->arguments, name);
}

const char *mcp_text(const struct mcp_call *call, const char *name)
{
    return json_string_value(mcp_argument(call, name));
}

/* --- the list --------------------------------------------------------------------------------- */

static json_t *tool_json(const struct mcp_tool *t)
{
    return json_pack("{s:s, s:s*, s:s, s:o, s:o*, s:{s:b, s:b, s:b, s:b}}", "name", t->name,
                     "title", t->title, "description", t->about, "inputSchema",
                     mcp_schema(t->input), "outputSchema",
                     t->output != NULL ? mcp_schema(t->output) : NULL, "annotations",
                     "readOnlyHint", t->read_only, "destructiveHint", t->destructive,
                     "idempotentHint", t->idempotent, "openWorldHint", 0);
}

void mcp_tools_list(struct mcp_server *v, const struct request *r)
{
    if (json_object_get(r->params, "cursor") != NULL) {
        mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL,
                        "params.cursor is not valid: there is only one page");
        return;
    }
    json_t *list = json_array();
    for (size_t i = 0; i < v->service->tool_count; i++)
        list = out_json_append(list, tool_json(&v->service->tools[i]));
    mcp_reply_cached(v, r, json_pack("{s:o}", "tools", list), MCP_STATIC_TTL_MS, true);
}

/* --- calls ------------------------------------------------------------------------------------ */

static json_t *call_result(const struct mcp_server *v, struct mcp_call *call)
{
    json_t *text = out_json_text(call->text != NULL ? call->text : "", call->text_size);
    if (call->structured == NULL && v->service->repeated)
        call->structured = json_object();
    json_t *structured = call->is_error ? NULL : call->structured;
    if (structured != NULL && v->service->repeated)
        (void)json_object_set(structured, "answer", text);
    return json_pack("{s:[{s:s, s:o}], s:b, s:O*}", "content", "type", "text", "text", text,
                     "isError", call->is_error, "structuredContent", structured);
}

static const struct mcp_tool *tool_find(const struct mcp_server *v, const char *name)
{
    for (size_t i = 0; i < v->service->tool_count; i++)
        if (strcmp(v->service->tools[i].name, name) == 0)
            return &v->service->tools[i];
    return NULL;
}

static void waiting_release(struct waiting *w)
{
    json_decref(w->id);
    json_decref(w->arguments);
    json_decref(w->meta);
    json_decref(w->token);
}

/* Runs the tool once. True: the call is answered and released. */
static bool attempt(struct mcp_server *v, struct waiting *w, uint64_t now_ms, bool last)
{
    char fault[MCP_FAULT_SIZE];
    struct mcp_call call = {
        .context = v->service->context,
        .arguments = w->arguments,
        .meta = w->meta,
        .now_ms = now_ms,
        .wait_ms = w->wait_ms,
        .last = last,
        .saw_open_task = w->saw_open_task,
    };
    int code;
    if (!mcp_check(w->tool->input, w->arguments, v->service->strict, fault))
        code = mcp_refuse(&call, "%s: %s. Nothing was done.", w->tool->name, fault);
    else
        code = v->service->run != NULL ? v->service->run(w->tool, &call) : w->tool->run(&call);
    w->wait_ms = call.wait_ms < MCP_WAIT_MS_MAX ? call.wait_ms : MCP_WAIT_MS_MAX;
    w->saw_open_task = call.saw_open_task;
    if (call.out != NULL)
        (void)fclose(call.out);
    bool done = code != MCP_WAIT || last;
    if (done) {
        mcp_reply(v, w->id, w->stateless, call_result(v, &call));
        waiting_release(w);
    }
    free(call.text);
    json_decref(call.structured);
    return done;
}

void mcp_tools_call(struct mcp_server *v, const struct request *r)
{
    const char *name = mcp_param(v, r, "name");
    if (name == NULL)
        return;
    const struct mcp_tool *tool = tool_find(v, name);
    if (tool == NULL) {
        mcp_reply_error(v, r->id, MCP_INVALID_PARAMS, NULL, "Unknown tool: %s", name);
        return;
    }
    json_t *token = json_object_get(json_object_get(r->params, "_meta"), "progressToken");
    struct waiting w = {
        .id = json_incref(r->id),
        .arguments = json_incref(json_object_get(r->params, "arguments")),
        .meta = json_incref(json_object_get(r->params, "_meta")),
        .token = json_is_string(token) || json_is_integer(token) ? json_incref(token) : NULL,
        .tool = tool,
        .stateless = r->stateless,
        .started_ms = r->now_ms,
        .progress_ms = r->now_ms,
    };
    if (v->service->strict)
        mcp_soften(tool->input, w.arguments);
    if (!attempt(v, &w, r->now_ms, v->batch != NULL || v->waiting_count == MCP_WAITING_MAX))
        v->waiting[v->waiting_count++] = w;
}

/* --- calls that wait -------------------------------------------------------------------------- */

static void tell_progress(struct mcp_server *v, struct waiting *w, uint64_t now_ms)
{
    if (w->token == NULL || now_ms - w->progress_ms < MCP_PROGRESS_MS)
        return;
    w->progress_ms = now_ms;
    mcp_notify(v, "notifications/progress",
               json_pack("{s:O, s:I, s:I, s:s}", "progressToken", w->token, "progress",
                         (json_int_t)(now_ms - w->started_ms), "total", (json_int_t)w->wait_ms,
                         "message", "waiting"));
}

void mcp_calls_tick(struct mcp_server *v, uint64_t now_ms, bool last)
{
    size_t kept = 0, count = v->waiting_count;
    for (size_t i = 0; i < count; i++) {
        struct waiting w = v->waiting[i];
        bool late = now_ms - w.started_ms >= w.wait_ms;
        if (attempt(v, &w, now_ms, last || late))
            continue;
        tell_progress(v, &w, now_ms);
        v->waiting[kept++] = w;
    }
    v->waiting_count = kept;
}

static size_t find(const struct mcp_server *v, const json_t *id)
{
    size_t i = 0;
    while (i < v->waiting_count && !json_equal(v->waiting[i].id, id))
        i++;
    return i;
}

bool mcp_calls_known(const struct mcp_server *v, const json_t *id)
{
    return find(v, id) < v->waiting_count;
}

bool mcp_calls_cancel(struct mcp_server *v, const json_t *id)
{
    size_t i = find(v, id);
    if (i == v->waiting_count)
        return false;
    waiting_release(&v->waiting[i]);
    v->waiting_count--;
    memmove(&v->waiting[i], &v->waiting[i + 1], (v->waiting_count - i) * sizeof v->waiting[0]);
    return true;
}
