/* work_settings.c - see work_settings.h. */
#include "cli/work/work_settings.h"

#include "output/brief.h"

#define TERM_MS_DEFAULT  30000
#define TERM_MS_MIN      500
#define ATTEMPTS_DEFAULT 3
/* A client prints nothing while one of its tools runs, and a build can take long. */
#define SILENCE_MS_DEFAULT (30ull * 60 * 1000)

const struct cli_option opt_work_channel = {"--channel", 'c', "NAME",
                                            "take tasks only from this channel; can be repeated",
                                            CLI_OPTION_REPEATS};
const struct cli_option opt_work_limit = {"--limit", 'n', "N", "stop after N attempts", 0};
const struct cli_option opt_work_assigned = {
    "--assigned", 0, NULL,
    "if this copy does not decide, wait for tasks that are assigned to you here", 0};
const struct cli_option opt_work_jobs = {"--jobs", 'j', "N", "work on N tasks at once; default: 1",
                                         0};
const struct cli_option opt_work_follow = {
    "--follow", 0, NULL, "keep waiting when nothing can go on without a person", 0};
const struct cli_option opt_work_dry_run = {
    "--dry-run", 0, NULL, "print the command and its first input, and do nothing", 0};
const struct cli_option opt_work_try = {
    "--try", 0, NULL, "say whether the run would work, and start no agent", CLI_OPTION_EXACT};
const struct cli_option opt_work_trees = {
    "--trees", 0, NULL, "give each task that lands a work tree, and commit what is left in it", 0};
const struct cli_option opt_work_setup = {"--setup", 0, "COMMAND",
                                          "a shell command that prepares each new work tree", 0};
const struct cli_option opt_work_brief = {
    "--brief", 0, NULL, "give the task in Markdown, and take a client's answer as the result", 0};
const struct cli_option opt_work_template = {"--template", 0, "FILE", "your own text for the brief",
                                             0};
const struct cli_option opt_work_attempts = {
    "--attempts", 0, "N", "the attempts of a task that has no such rule; for run, 3 by default", 0};
const struct cli_option opt_work_silence = {
    "--silence", 0, "DURATION",
    "end an agent that shows no sign for this long; 0: never; for run, 30m by default", 0};
const struct cli_option opt_work_not_now = {
    "--not-now", 0, NULL,
    "pause at exit status 75 or a usage limit, and stop if tasks fail quickly in a row", 0};
const struct cli_option opt_work_land = {"--land", 0, NULL, "also land finished work", 0};
const struct cli_option opt_work_reviews = {"--reviews", 0, NULL,
                                            "also run the command to review finished work", 0};
const struct cli_option opt_work_link = {"--job-link", 0, "N", "this process is a job of a leader",
                                         CLI_OPTION_HIDDEN};

/* The command may run in another directory, where a relative path would lead elsewhere. */
static void anchor_program(struct cli *c, const struct work_settings *settings)
{
    char here[ST_PATH_SIZE];
    bool is_relative = c->args[0][0] != '/' && strchr(c->args[0], '/') != NULL;
    if (settings->has_trees && is_relative && st_real_path(".", here))
        c->args[0] = cli_format(c, "%s/%s", here, c->args[0]);
}

/* `run claude ARGUMENT` names a client. After `--`, the same word is a command like any other. */
static void read_command(struct cli *c, struct work_settings *settings)
{
    bool may_name_client = settings->is_run && c->args_before_dashes > 0;
    settings->program = c->args[0];
    settings->arguments = c->args;
    if (!may_name_client) {
        anchor_program(c, settings);
        return;
    }

    settings->client = headless_client_named(c->args[0]);
    settings->arguments = c->args + 1;
    if (settings->client != NULL)
        return;

    /* In other programs, `run` starts one command, and `run list` shows such runs. */
    const char *meant = strcmp(c->args[0], "list") == 0 ? "op list" : "once";
    cli_usage(c,
              "`%s` is none of " HEADLESS_NAMES
              "; put -- before any other agent. Or did you mean `strata %s`?",
              say_shown(c->args[0]).text, meant);
}

static uint64_t read_count(struct cli *c, const struct cli_option *option, uint64_t max,
                           uint64_t usual)
{
    if (!cli_given(c, option))
        return usual;

    uint64_t count = cli_number(c, option->name, cli_value(c, option), max);
    if (count == 0)
        cli_usage(c, "%s is at least 1", option->name);
    return count;
}

static const char *read_template(struct cli *c)
{
    const char *path = cli_value(c, &opt_work_template);
    if (path == NULL)
        return NULL;

    const char *file = cli_format(c, "@%s%s", path[0] == '@' ? "./" : "", path);
    struct st_str text = cli_text(c, "--template", file, STRATA_VALUE_SIZE_MAX);
    if (c->status != 0)
        return NULL;

    struct st_str unknown = brief_unknown_part(text.p);
    if (unknown.n > 0)
        cli_refuse(c, STRATA_INVALID, "the parts of a brief are: " BRIEF_PARTS,
                   "the template has the unknown part %.*s", (int)unknown.n, unknown.p);
    return text.p;
}

struct work_settings work_settings_of(struct cli *c)
{
    bool is_run = cli_is(c, "run");
    struct work_settings settings = {.is_run = is_run};

    settings.term_ms = cli_ms(c, &opt_term, TERM_MS_DEFAULT);
    if (settings.term_ms < TERM_MS_MIN)
        cli_usage(c, "--term is at least 500ms: a shorter one ends before its renewal");
    settings.limit = cli_number(c, "--limit", cli_value(c, &opt_work_limit), 1000000000);
    settings.jobs = (unsigned)read_count(c, &opt_work_jobs, WORK_JOBS_MAX, 1);
    settings.attempts = read_count(c, &opt_work_attempts, 1000, is_run ? ATTEMPTS_DEFAULT : 0);
    settings.silence_ms = cli_ms(c, &opt_work_silence, is_run ? SILENCE_MS_DEFAULT : 0);

    settings.setup = cli_value(c, &opt_work_setup);
    settings.template = read_template(c);
    settings.has_trees = is_run || cli_given(c, &opt_work_trees) || settings.setup != NULL;
    settings.knows_not_now = is_run || cli_given(c, &opt_work_not_now);
    settings.lands = is_run || cli_given(c, &opt_work_land);
    settings.reviews = is_run || cli_given(c, &opt_work_reviews);

    read_command(c, &settings);
    if (cli_given(c, &opt_work_try) && cli_given(c, &opt_work_dry_run))
        cli_usage(c, "pass either --try or --dry-run");

    /* Only the brief tells a command that it is to review. */
    settings.gives_brief =
        settings.reviews || cli_given(c, &opt_work_brief) || settings.template != NULL;

    /* `work` has always kept running, unless --wait limits that. */
    settings.follows = cli_given(c, &opt_work_follow) || (!is_run && !cli_given(c, &opt_wait));
    settings.has_leader = settings.jobs > 1 || settings.has_trees || settings.knows_not_now ||
                          settings.lands || settings.reviews;
    return settings;
}

strata_task_query work_query(struct cli *c, const char *taker)
{
    /* No other option of these commands can be repeated. */
    strata_task_query query = {.size = sizeof query, .agent = taker};
    if (c->repeat_count > 0) {
        query.channel = c->repeated[0];
        query.channels = c->repeated + 1;
        query.channel_count = c->repeat_count - 1;
    }
    return query;
}
