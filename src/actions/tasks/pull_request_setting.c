/* pull_request_setting.c - see pull_request_setting.h. */
#include "actions/tasks/pull_request_setting.h"

#include "actions/tasks/landing_setting.h"
#include "api/commits/git_run_branch.h"
#include "api/internal/front_rules.h"

const struct param param_from_branch = {
    .name = "from",
    .option = "--from",
    .placeholder = "BRANCH",
    .help = "create the target branch from this one, such as origin/main, and merge it in before "
            "a run",
    .type = PARAM_WORD,
};
const struct param param_via = {
    .name = "via",
    .option = "--via",
    .placeholder = "github|gitea|COMMAND",
    .help = "land each task through a pull request, which this command opens and reports on",
    .type = PARAM_TEXT,
};
const struct param param_auto_merge = {
    .name = "auto_merge",
    .option = "--auto-merge",
    .help = "ask the forge to merge each pull request as soon as its own rules allow that",
    .type = PARAM_FLAG,
};
const struct param param_no_auto_merge = {
    .name = "no_auto_merge",
    .option = "--no-auto-merge",
    .help = "remove that rule, or exempt a channel or a task from it",
    .type = PARAM_FLAG,
};
const struct param param_open_requests = {
    .name = "open_requests",
    .option = "--open-requests",
    .placeholder = "N",
    .help = "open no further pull request while N are open; default: 10",
    .type = PARAM_NUMBER,
};

/* The parts that must fit together. "": there is none. */
struct route {
    const char *target, *from, *via;
};

static void set_part(struct action_call *call, const char **part, const char *text)
{
    if (text != NULL && text[0] != '\0')
        *part = strcmp(text, "none") == 0 ? "" : action_format(call, "%s", text);
}

static void set_parts(struct action_call *call, struct route *route, struct route own)
{
    set_part(call, &route->target, own.target);
    set_part(call, &route->from, own.from);
    set_part(call, &route->via, own.via);
}

struct route_search {
    struct action_call *call;
    const char *channel;
    struct route *route;
};

static int note_route(void *arg, const char *channel, const char *task,
                      const strata_landing_settings *now)
{
    const struct route_search *search = arg;
    if (task[0] == '\0' && strcmp(channel, search->channel) == 0)
        set_parts(search->call, search->route,
                  (struct route){now->rule.target, now->from, now->via});
    return 0;
}

static bool is_removal(const char *text)
{
    return text != NULL && text[0] == '\0';
}

/* A part that the change removes counts as absent. If another scope then supplies it, the lander judges. */
static int find_route(struct action_call *call, const strata_landing_change *change,
                      struct route *route)
{
    strata_landing_settings now = {.size = sizeof now};
    int code = strata_landing_settings_get(call->s, change->task, &now);
    if (code != STRATA_OK)
        return code;

    *route = (struct route){"", "", ""};
    set_parts(call, route, (struct route){now.rule.target, now.from, now.via});
    if (change->channel != NULL)
        code = strata_landing_settings_each(call->s, note_route,
                                            &(struct route_search){call, change->channel, route});

    set_parts(call, route, (struct route){change->target, change->from, change->via});
    if (is_removal(change->from))
        route->from = "";
    if (is_removal(change->via))
        route->via = "";
    return code;
}

static struct st_git_target target_named(struct action_call *call, const char *name)
{
    struct st_fault fault;
    struct st_git git;
    struct st_git_target target;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, call->caller.dir != NULL ? call->caller.dir : ".",
                   &fault);
    (void)st_git_target_find(&git, name, &target);
    return target;
}

static int check_route(struct action_call *call, const struct route *route)
{
    bool has_from = route->from[0] != '\0';
    bool has_via = route->via[0] != '\0';
    if (!has_from && !has_via)
        return STRATA_OK;
    if (has_from && has_via)
        return action_refuse(call, STRATA_INVALID,
                             "nothing was changed; `--from none` or `--via none` lifts one of them",
                             "--from and --via exclude each other");

    const char *option = has_from ? "--from" : "--via";
    struct st_git_target target = target_named(call, route->target);
    if (target.remote[0] == '\0')
        return action_refuse(
            call, STRATA_INVALID,
            action_format(call, "nothing was changed; `%s none` lifts that rule", option),
            "%s needs a target on a remote, as in: --land %s", option,
            has_from ? "origin/night" : "origin/main");
    if (has_via)
        return STRATA_OK;

    struct st_git_target from = target_named(call, route->from);
    if (strcmp(from.remote, target.remote) != 0 || strcmp(from.branch, target.branch) == 0)
        return action_refuse(
            call, STRATA_INVALID, "nothing was changed",
            "--from needs another branch on the same remote as the target branch, %s",
            say_shown(target.remote).text);
    return STRATA_OK;
}

int request_rules_complete(struct action_call *call, strata_landing_change *change)
{
    bool allows = action_given(call, &param_auto_merge);
    bool forbids = action_given(call, &param_no_auto_merge);
    if (allows && forbids)
        return action_refuse(call, STRATA_USAGE, "nothing was changed",
                             "--no-auto-merge contradicts --auto-merge");

    bool inherits = change->channel != NULL || change->task != NULL ||
                    st_rules_file_sets(call->s, "auto_merge");
    if (allows)
        change->auto_merge = "yes";
    if (forbids)
        change->auto_merge = inherits ? "none" : "";

    bool changes_route = landing_names_something(change->target) ||
                         landing_names_something(change->from) ||
                         landing_names_something(change->via);
    if (!changes_route)
        return STRATA_OK;

    struct route route;
    int code = find_route(call, change, &route);
    return code == STRATA_OK ? check_route(call, &route) : code;
}

int request_rules_check_file(struct action_call *call, const strata_landing_change *rules)
{
    struct route route = {"", "", ""};
    set_parts(call, &route, (struct route){rules->target, rules->from, rules->via});
    int code = check_route(call, &route);
    if (code != STRATA_OK)
        (void)snprintf(call->error.hint, sizeof call->error.hint,
                       "fix " ST_RULES_FILE ", or add the remote that it names");
    return code;
}

void request_rules_make_branch(struct action_call *call, const strata_landing_change *change)
{
    struct route route;
    bool names_branch =
        landing_names_something(change->target) || landing_names_something(change->from);
    if (!names_branch || find_route(call, change, &route) != STRATA_OK || route.from[0] == '\0')
        return;

    struct st_fault fault;
    struct st_git git;
    struct st_git_night night;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, call->caller.dir != NULL ? call->caller.dir : ".",
                   &fault);
    enum st_code code = st_git_night_find(&git, route.target, route.from, &night);
    if (code == ST_OK)
        code = st_git_night_ensure(&git, &night);

    if (code != ST_OK)
        action_warn(call, "the rule is set, but %s cannot be made from %s now: %s", route.target,
                    route.from, fault.message);
    else if (night.notice[0] != '\0')
        action_warn(call, "%s", night.notice);
}
