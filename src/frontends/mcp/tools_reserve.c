/* tools_reserve.c - the tool reserve, as a map to the actions `reserve` and `reserve release`. */
#include "frontends/mcp/tools.h"

#include "actions/coordination/reserve_paths.h"
#include "actions/output/escapes_and_times.h"
#include "frontends/mcp/actions.h"

#include <string.h>

static const char *const reserve_actions[] = {"take", "release", NULL};
const struct mcp_field reserve_input[] = {
    {"path", MCP_STRING, .about = "file, directory or glob"},
    {"action", MCP_STRING, .optional = true, .choices = reserve_actions, .about = "default: take"},
    {"shared", MCP_BOOLEAN, .optional = true, .about = "others may share it"},
    {"agent", MCP_STRING, .optional = true, .about = "your name"},
    {0},
};

/* Reservations of other agents that one answer reports. */
#define OTHERS_SHOWN 5

/* The tool's one path, as the action has understood it. */
static const char *pattern_of(const struct action_call *action)
{
    const struct reserve_paths *paths = action->shown;
    return paths->patterns[0];
}

static int release(struct mcp_call *call)
{
    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, "reserve release", &action);
    mcp_pass(call, "path", &action, "paths");
    int code = action_run(&action);
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        return mcp_action_refuse(call, &action);

    const char *pattern = pattern_of(&action);
    mcp_let_go(call->context, call->agent, MCP_HOLD_PATHS, pattern);
    mcp_let_go(call->context, call->agent, MCP_HOLD_SHARED_PATHS, pattern);
    if (action.wrote)
        (void)fprintf(mcp_say(call), "%s is free.", pattern);
    else
        (void)fprintf(mcp_say(call), "You have not reserved %s.", pattern);
    return MCP_DONE;
}

/* --- taking ----------------------------------------------------------------------------------- */

/* After a refusal, the answer lists what is in the way in this work tree. After a grant, it lists
 * the same paths in other work trees. */
struct others {
    FILE *f;
    const char *agent;
    bool refused;
    bool shared; /* the agent asked for a shared reservation */
    size_t count;
};

static bool is_listed(const struct others *others, const strata_reservation *reservation)
{
    if (strcmp(reservation->holder, others->agent) == 0)
        return false;
    if (!others->refused)
        return !reservation->here;

    bool both_share = others->shared && reservation->shared;
    return reservation->here && !both_share;
}

static int put_other(void *arg, const strata_reservation *reservation)
{
    struct others *others = arg;
    FILE *f = others->f;
    if (!is_listed(others, reservation))
        return 0;

    bool is_first_line = others->refused && others->count == 0;
    if (!is_first_line)
        (void)fputc('\n', f);

    say_put(f, "%s is reserved by %s", reservation->pattern, out_holder(reservation->holder));
    if (!reservation->here)
        say_put(f, " in another worktree");
    if (reservation->reason[0] != '\0')
        say_put(f, ": %s", reservation->reason);
    say_put(f, ", for %s at most.", say_span(reservation->left_ms).text);

    others->count++;
    return others->count == OTHERS_SHOWN;
}

/* Returns how many it has listed. */
static size_t put_others(struct mcp_call *call, const char *pattern, bool refused)
{
    const struct mcp_session *session = call->context;
    struct others others = {
        .f = mcp_say(call),
        .agent = call->agent->name,
        .refused = refused,
        .shared = json_is_true(mcp_argument(call, "shared")),
    };
    (void)strata_reserve_each(call->agent->s, session->tree, NULL, pattern, put_other, &others);
    return others.count;
}

static int answer_refused(struct mcp_call *call, const char *pattern)
{
    if (put_others(call, pattern, true) > 0)
        (void)fputs("\nNothing was reserved: work on something else, or ask with message.",
                    mcp_say(call));
    else
        (void)fputs("Another agent had just reserved some of these paths: try again.",
                    mcp_say(call));
    return MCP_DONE;
}

static int answer_granted(struct mcp_call *call, const struct reserve_paths *paths)
{
    const char *pattern = paths->patterns[0];
    bool shared = json_is_true(mcp_argument(call, "shared"));
    enum mcp_hold_kind kind = shared ? MCP_HOLD_SHARED_PATHS : MCP_HOLD_PATHS;
    mcp_hold(call->context, call->agent, kind, pattern, paths->tokens[0], -1);

    (void)fprintf(mcp_say(call), "%s is yours until you release it, or your task or session ends.",
                  pattern);
    if (put_others(call, pattern, false) > 0)
        (void)fputs("\nIts files are not yours, but a merge of both may conflict.", mcp_say(call));
    return MCP_DONE;
}

static int take(struct mcp_call *call)
{
    if (!mcp_can_hold(call->context))
        return mcp_refuse(call,
                          "reserve: this session already has %d reservations or open operations; "
                          "release some first.",
                          MCP_HELD_MAX);

    /* The server renews what it holds, so the term is short. */
    json_auto_t *term_ms = json_integer(MCP_TERM_MS);
    ST_AUTO(action_release) struct action_call action;
    mcp_action_begin(call, "reserve", &action);
    mcp_pass(call, "path", &action, "paths");
    mcp_pass(call, "shared", &action, "shared");
    action_give_json(&action, "ttl_ms", term_ms);

    int code = action_run(&action);
    if (code == STRATA_TIMEOUT)
        return answer_refused(call, pattern_of(&action));
    if (code != STRATA_OK)
        return mcp_action_refuse(call, &action);
    return answer_granted(call, action.shown);
}

int tool_reserve(struct mcp_call *call)
{
    if (call->agent->name[0] == '\0')
        return mcp_refuse(call, "reserve: give your name in the argument agent.");

    const char *action = mcp_text(call, "action");
    bool releases = action != NULL && strcmp(action, "release") == 0;
    return releases ? release(call) : take(call);
}
