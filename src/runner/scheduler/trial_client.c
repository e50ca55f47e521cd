/* trial_client.c - whether the client can start, and whether its costs can be counted. */
#include "runner/scheduler/trial.h"

#include "runner/host/child.h"
#include "runner/scheduler/worker_budget.h"

#include <inttypes.h>

/* A client may unpack itself at its first start. */
#define START_MS_MAX (2ull * 60 * 1000)

void trial_of_client(struct trial *t)
{
    struct host *h = t->h;
    const char *program = t->settings->program;
    struct trial_point point = {.name = "client",
                                .text = host_format(h, "%s is installed", program)};

    int error = child_check(h, program);
    if (error != 0) {
        point.result = TRIAL_HOPELESS;
        point.text = host_format(h, "cannot run %s: %s", program, strerror(error));
        point.remedy = "install it, or add its directory to PATH";
    }
    trial_tell(t, point);
}

static void name_hidden(struct trial *t, const struct confinement *c,
                        const struct confined_view *view)
{
    struct host *h = t->h;
    const char *names = "";
    for (const char *const *setting = st_process_environment(); *setting != NULL; setting++)
        if (confined_view_hides_variable(c, view, st_str_of(*setting)))
            names = host_format(h, "%s, $%.*s", names, (int)strcspn(*setting, "="), *setting);

    struct trial_point point = {.name = "client",
                                .text = host_format(h,
                                                    "hidden by the sandbox: your home (except its "
                                                    "settings and your toolchains), the keyring%s",
                                                    names)};
    trial_tell(t, point);

    point.result = TRIAL_WARNING;
    point.remedy = "if the client needs it: strata rules --confine-read PATH";
    for (struct st_str rest = st_buf_str(&view->client.others); rest.n > 0;) {
        struct st_pathname path = sandbox_expand(st_take_until(&rest, '\n'));
        point.text = host_format(h, "its settings name %s, which the sandbox hides", path.text);
        if (confined_view_hides_path(view, path.text))
            trial_tell(t, point);
    }
}

static void start_client(struct trial *t, const struct confinement *c)
{
    const char *program = t->settings->program;
    struct trial_command start = {.name = "the client",
                                  .line = host_format(t->h, "%s --version", program),
                                  .dir = c->tree,
                                  .timeout_ms = START_MS_MAX};
    struct trial_point point = trial_command_run(t, &start);
    bool starts = point.result == TRIAL_OK;

    point.name = "client";
    if (!starts && point.duration_ms >= START_MS_MAX) {
        point.remedy = "see how long it takes outside the sandbox, and try again";
        trial_tell(t, point);
        return;
    }

    point.text =
        host_format(t->h, "%s %s in the sandbox", program, starts ? "starts" : "cannot start");
    if (!starts)
        point.remedy =
            "allow what it needs: `strata rules --confine-read PATH` or `--confine-env NAME`";
    trial_tell(t, point);
}

/* The check must not get the client's login, so the client does not start in the trial's worktree. */
void trial_of_sandboxed_client(struct trial *t)
{
    const struct work_settings *settings = t->settings;
    const char *program = child_find(t->h, settings->program);
    if (settings->client == NULL || program == NULL)
        return;

    struct st_pathname dir = st_path_in(t->trees.dir.text, "wrapper/%" PRIx64, st_mark_new());
    struct st_pathname tree = st_path_in(dir.text, "tree");
    ST_AUTO(tree_caller_release)
    struct tree_caller caller = {.error = "cannot make a directory for the sandbox"};
    ST_AUTO(confined_view_release) struct confined_view view = {0};
    struct confinement c = {.caller = &caller,
                            .root = t->trees.root,
                            .tree = tree.text,
                            .rules = &t->rule->parts,
                            .command = {program, settings->client, settings->arguments}};
    bool has_place = st_directory_make_above(st_path_in(tree.text, "file").text, 0700);
    if (has_place && tree_confine(&c) && confined_view_make(&c, &view)) {
        start_client(t, &c);
        name_hidden(t, &c, &view);
    } else {
        trial_tell(t, (struct trial_point){
                          .name = "client", .result = TRIAL_FAILED, .text = caller.error});
    }
    st_tree_remove(dir.text);
}

static const char *units_of(const struct client *client)
{
    if (headless_client_reports(client, COST_DOLLARS))
        return "USD or tokens";
    return headless_client_reports(client, COST_TOKENS) ? "tokens" : "requests";
}

struct unit_search {
    struct host *h;
    const char *unit;
};

static int note_unit(void *arg, const strata_budget *budget)
{
    struct unit_search *search = arg;
    search->unit = host_format(search->h, "%s", budget->unit);
    return STRATA_OK;
}

/* "llm, which is in USD". */
static const char *name_with_unit(struct host *h, const char *name)
{
    struct unit_search search = {h, ""};
    (void)strata_budget_each(h->s, name, note_unit, &search);
    if (search.unit[0] == '\0')
        return host_format(h, "%s, which has no unit", name);
    return host_format(h, "%s, which is in %s", name, search.unit);
}

static struct trial_point wrong_unit(struct trial *t, const struct work_budget *budget)
{
    struct host *h = t->h;
    const struct client *client = t->settings->client;
    struct trial_point point = {
        .name = "budget",
        .text =
            host_format(h, "%s reports its cost only in %s, so it cannot count against %s",
                        t->settings->program, units_of(client), name_with_unit(h, budget->name))};

    if (budget->amount_is_fixed) {
        point.result = TRIAL_WARNING;
        point.remedy = "each task keeps all of --up-to set aside, until `strata spend settle`";
        return point;
    }

    bool rate_helps = headless_client_reports(client, COST_DOLLARS);
    point.result = TRIAL_HOPELESS;
    point.remedy = host_format(h, "use a budget in %s, or %s", units_of(client),
                               rate_helps ? "pass --rate to convert dollars to the budget's unit"
                                          : "count a fixed amount for each task with --up-to");
    return point;
}

static struct trial_point fitting_unit(struct trial *t, const struct work_budget *budget)
{
    struct host *h = t->h;
    const char *program = t->settings->program;
    if (t->settings->client == NULL)
        return (struct trial_point){
            .name = "budget",
            .text = host_format(h, "%s has room; only a run shows whether %s prints its cost",
                                budget->name, program)};

    return (struct trial_point){
        .name = "budget",
        .text =
            host_format(h, "%s has room, and %s reports costs in its unit", budget->name, program)};
}

void trial_of_budget(struct trial *t)
{
    struct host *h = t->h;
    const struct budget_settings *settings = &t->settings->budget;
    if (settings->lack != NULL)
        trial_tell(t, (struct trial_point){.name = "budget",
                                           .result = TRIAL_HOPELESS,
                                           .text = settings->lack,
                                           .remedy = settings->remedy});

    struct work_budget budget = work_budget_of_attempts(h, settings);
    if (budget.name == NULL)
        return;

    struct trial_point failure = {
        .name = "budget", .result = TRIAL_FAILED, .remedy = "see: strata budget"};
    if (work_budget_check(&budget, NULL) != STRATA_OK) {
        failure.text = host_format(h, "%s", strata_last_error(h->s)->message);
    } else if (budget.amount > budget.ask_above) {
        failure.text = host_format(
            h, "a task may cost %s, but a spend above %s needs an operator's approval",
            strata_amount_text(budget.amount).text, strata_amount_text(budget.ask_above).text);
        failure.remedy = "use a lower --up-to, or another budget";
    }

    /* In a run, the first job says this, and ends with the status that belongs to it. */
    if (failure.text != NULL) {
        if (t->is_asked_for)
            trial_tell(t, failure);
        return;
    }

    const struct client *client = t->settings->client;
    bool may_fit = client == NULL || headless_client_reports(client, budget.measure);
    trial_tell(t, may_fit ? fitting_unit(t, &budget) : wrong_unit(t, &budget));
}
