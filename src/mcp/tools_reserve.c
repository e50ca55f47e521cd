/* tools_reserve.c - the tool reserve. */
#include "mcp/tools.h"

#include "output/text.h"

#include <string.h>

static const char *const reserve_actions[] = {"take", "release", NULL};
const struct mcp_field reserve_input[] = {
    {"path", MCP_STRING, .about = "file, directory or glob"},
    {"action", MCP_STRING, .optional = true, .choices = reserve_actions, .about = "default: take"},
    {"shared", MCP_BOOLEAN, .optional = true, .about = "others may have it too, as shared"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};

static int release(struct mcp_call *call, struct mcp_agent *a, const char *path)
{
    struct mcp_session *x = call->context;
    int code = strata_reserve_release(a->s, x->tree, path, 0);
    if (code != STRATA_OK && code != STRATA_CONFLICT && code != STRATA_NOT_FOUND)
        return code;
    mcp_let_go(x, a, MCP_HOLD_PATHS, path);
    mcp_let_go(x, a, MCP_HOLD_SHARED_PATHS, path);
    (void)fprintf(mcp_say(call), code == STRATA_OK ? "%s is free." : "You do not hold %s.", path);
    return MCP_DONE;
}

/* Others' reservations that are reported in one answer. */
#define OTHERS_SHOWN 5

struct others {
    FILE *f;
    const char *agent;
    bool here, shared, more; /* more: something stands before it */
    size_t count;
};

static int put_other(void *arg, const strata_reservation *r)
{
    struct others *o = arg;
    char left[OUT_AGE_SIZE];
    bool passed = o->here && o->shared && r->shared;
    if (r->here != o->here || passed || strcmp(r->holder, o->agent) == 0)
        return 0;
    out_span(r->left_ms, left);
    (void)fputs(o->more ? "\n" : "", o->f);
    o->more = true;
    out_put_text(o->f, r->pattern, strlen(r->pattern), 0);
    (void)fprintf(o->f, " is reserved by %s%s", out_holder(r->holder),
                  r->here ? "" : " in another work tree");
    if (r->reason[0] != '\0') {
        (void)fputs(": ", o->f);
        out_put_text(o->f, r->reason, strlen(r->reason), 0);
    }
    (void)fprintf(o->f, ", for %s at most.", left);
    return ++o->count == OTHERS_SHOWN;
}

static int take(struct mcp_call *call, struct mcp_agent *a, const char *path, bool shared)
{
    struct mcp_session *x = call->context;
    uint64_t token;
    int code = mcp_reserve(x, a, path, shared, &token);
    if (code != STRATA_OK && code != STRATA_TIMEOUT)
        return code;
    struct others o = {.f = mcp_say(call),
                       .agent = a->name,
                       .here = code != STRATA_OK,
                       .shared = shared,
                       .more = code == STRATA_OK};
    if (code == STRATA_OK) {
        mcp_hold(x, a, shared ? MCP_HOLD_SHARED_PATHS : MCP_HOLD_PATHS, path, token, -1);
        (void)fprintf(o.f, "%s is yours until you release it, or your task or session ends.", path);
    }
    (void)strata_reserve_each(a->s, x->tree, NULL, path, put_other, &o);
    if (code == STRATA_TIMEOUT)
        (void)fputs(o.count > 0
                        ? "\nNothing was reserved: work on something else, or ask with message."
                        : "Another agent held some of these paths just now: ask again.",
                    o.f);
    else if (o.count > 0)
        (void)fputs("\nIts files are not yours, but a merge of both may conflict.", o.f);
    return MCP_DONE;
}

int tool_reserve(struct mcp_call *call)
{
    const struct mcp_session *x = call->context;
    char path[STRATA_PATH_SIZE];
    const char *action = mcp_text(call, "action");
    struct mcp_agent *a = call->agent;
    if (a->name[0] == '\0')
        return mcp_refuse(call, "reserve: give your name in the argument agent.");
    int code = strata_reserve_resolve(a->s, x->tree, mcp_text(call, "path"), true, path);
    if (code != STRATA_OK)
        return code;
    if (action != NULL && strcmp(action, "release") == 0)
        return release(call, a, path);
    if (!mcp_can_hold(x))
        return mcp_refuse(call, "reserve: %d things are held already; release some first.",
                          MCP_HELD_MAX);
    return take(call, a, path, json_is_true(mcp_argument(call, "shared")));
}
