/* work_options.c - see work_options.h. */
#include "frontends/cli/run/work_options.h"

#include "actions/output/prompt.h"
#include "base/os/process_link.h"
#include "base/util/edit_distance.h"
#include "frontends/cli/common/typed_numbers.h"
#include "runner/clients/client.h"

#define TERM_MS_DEFAULT  30000
#define TERM_MS_MIN      500
#define ATTEMPTS_DEFAULT 3
/* A client prints nothing while one of its tools runs, and a build can take long. */
#define SILENCE_MS_DEFAULT (30ull * 60 * 1000)

const struct cli_option opt_work_channel = {"--channel", 'c', "NAME",
                                            "take tasks only from this channel; can be repeated",
                                            CLI_OPTION_REPEATS};
const struct cli_option opt_work_model_for = {
    "--model-for", 0, "CHANNEL=MODEL",
    "the client's model for this channel's tasks; can be repeated for other channels",
    CLI_OPTION_REPEATS | CLI_OPTION_EXACT};
const struct cli_option opt_work_task = {
    "--task", 0, "N", "run only these tasks or groups; for several, write 2,5 or repeat the option",
    CLI_OPTION_REPEATS | CLI_OPTION_EXACT};
const struct cli_option opt_work_limit = {"--limit", 'n', "N", "stop after N attempts", 0};
const struct cli_option opt_work_assigned = {
    "--assigned", 0, NULL,
    "if this replica is not the coordinator, wait for tasks that are assigned to you here", 0};
const struct cli_option opt_work_jobs = {"--jobs", 'j', "N",
                                         "work on N tasks in parallel; default: 1", 0};
const struct cli_option opt_work_follow = {
    "--follow", 0, NULL, "keep waiting when only an operator can make progress", 0};
const struct cli_option opt_work_dry_run = {
    "--dry-run", 0, NULL, "print the command and its first input, and do nothing", 0};
const struct cli_option opt_work_try = {
    "--try", 0, NULL, "say whether the run would work, and start no agent", CLI_OPTION_EXACT};
const struct cli_option opt_work_rules_hash = {
    "--rules-hash", 0, "HASH",
    "for this run only, approve the .strata.yaml with this hash; `strata rules` prints it",
    CLI_OPTION_EXACT};
const struct cli_option opt_work_trees = {
    "--trees", 0, NULL, "give each task that lands a worktree, and commit what is left in it", 0};
const struct cli_option opt_work_setup = {"--setup", 0, "COMMAND",
                                          "a shell command that prepares each new worktree", 0};
const struct cli_option opt_work_brief = {
    "--brief", 0, NULL, "give the task in Markdown, and take a client's answer as the result", 0};
const struct cli_option opt_work_template = {"--template", 0, "FILE",
                                             "your own text for the prompt", 0};
const struct cli_option opt_work_attempts = {
    "--attempts", 0, "N",
    "the attempts of a task that has no such rule; default: 3 for run, and for work 1, or 5 "
    "with --retry-in",
    0};
const struct cli_option opt_work_silence = {
    "--silence", 0, "DURATION",
    "stop an agent that shows no activity for this long; 0: never; for run, 30m by default", 0};
const struct cli_option opt_work_not_now = {
    "--not-now", 0, NULL,
    "pause at exit code 75 or a usage limit, and stop if tasks fail quickly in a row", 0};
const struct cli_option opt_work_land = {"--land", 0, NULL, "also land finished work", 0};
const struct cli_option opt_work_reviews = {"--reviews", 0, NULL,
                                            "also run the command to review finished work", 0};
const struct cli_option opt_work_link = {"--job-link", 0, "N", "this process is a job of a leader",
                                         CLI_OPTION_HIDDEN};
const struct cli_option opt_work_budget = {"--budget", 0, "BUDGET",
                                           "count each task's cost against this budget, and stop "
                                           "at its limit; for run, none sets no limit",
                                           0};
const struct cli_option opt_work_up_to = {
    "--up-to", 0, "AMOUNT",
    "set this much aside for each attempt; default: the "
    "highest cost in this run and in the budget's last ten attempts",
    0};
const struct cli_option opt_work_rate = {"--rate", 0, "AMOUNT",
                                         "what one US dollar is in the budget's unit", 0};

/* The command may run in another directory, where a relative path would lead elsewhere. */
static void anchor_program(struct cli *c, const struct work_settings *settings)
{
    char here[ST_PATH_SIZE];
    bool is_relative = c->args[0][0] != '/' && strchr(c->args[0], '/') != NULL;
    if (settings->has_trees && is_relative && st_real_path(".", here))
        c->args[0] = cli_format(c, "%s/%s", here, c->args[0]);
}

/* The command that a person means with `strata run WORD`, if that word is no client. */
static const char *meant_by(struct cli *c, const char *word)
{
    for (const struct client *const *client = clients; *client != NULL; client++) {
        const char *name = (*client)->name;
        if (headless_client_named(name) != NULL && st_edit_distance(word, name) <= 1)
            return cli_format(c, "run %s", name);
    }

    /* In other programs, `run` starts one command, and `run list` shows such runs. */
    return strcmp(word, "list") == 0 ? "op list" : "once";
}

/* As in 2, #2, 2,5 and 2@laptop. */
static bool is_task_number(const char *word)
{
    size_t size = strspn(word, "#0123456789,");
    return size > 0 && (word[size] == '\0' || word[size] == '@');
}

/* The client would take the number as its prompt, and all tasks would run. */
static void refuse_task_numbers(struct cli *c, const struct client *client)
{
    const char *numbers = "";
    size_t at = client != NULL ? 1 : 0;
    for (; at < c->args_before_dashes && is_task_number(c->args[at]); at++)
        numbers = cli_format(c, "%s,%s", numbers, c->args[at] + strspn(c->args[at], "#"));
    if (numbers[0] == '\0')
        return;

    if (cli_given(c, &opt_work_task))
        numbers = cli_format(c, ",%s%s", cli_value(c, &opt_work_task), numbers);
    cli_usage(c, "to run only some tasks: strata run %s --task %s",
              client != NULL ? client->name : "CLIENT", say_shown(numbers + 1).text);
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
    refuse_task_numbers(c, settings->client);
    if (settings->client != NULL)
        return;

    cli_usage(c,
              "`%s` is none of " HEADLESS_NAMES
              "; put -- before any other agent. Or did you mean `strata %s`?",
              say_shown(c->args[0]).text, meant_by(c, c->args[0]));
}

static uint64_t read_count(struct cli *c, const struct cli_option *option, uint64_t max,
                           uint64_t usual)
{
    if (!cli_given(c, option))
        return usual;

    uint64_t count = cli_number(c, option->name, cli_value(c, option), max);
    if (count == 0)
        cli_usage(c, "%s must be at least 1", option->name);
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
        cli_refuse(c, STRATA_INVALID, "the placeholders of a prompt are: " BRIEF_PARTS,
                   "the template has the unknown placeholder %.*s", (int)unknown.n, unknown.p);
    return text.p;
}

struct budget_settings work_budget_settings_of(struct cli *c, const struct cli_option *budget,
                                               const struct cli_option *up_to)
{
    struct budget_settings b = {.name = cli_value(c, budget),
                                .command = c->args[0],
                                .up_to = cli_amount(c, cli_value(c, up_to)),
                                .rate = cli_amount(c, cli_value(c, &opt_work_rate))};

    bool has_up_to = cli_given(c, up_to);
    bool has_rate = cli_given(c, &opt_work_rate);
    bool may_decline = cli_is(c, "run") || cli_is(c, "plan");
    b.is_declined = may_decline && b.name != NULL && strcmp(b.name, "none") == 0;
    if (b.is_declined)
        b.name = NULL;

    bool may_have_default = cli_is(c, "run") && c->args_before_dashes > 0 && !b.is_declined;
    if (b.name == NULL && !may_have_default && (has_up_to || has_rate))
        cli_usage(c, "--up-to and --rate are for --budget");
    if ((has_up_to && b.up_to == 0) || (has_rate && b.rate == 0))
        cli_usage(c, "--up-to and --rate must be greater than 0");
    return b;
}

static int read_link(struct cli *c)
{
    if (!cli_given(c, &opt_work_link))
        return -1;
    return st_link_adopt((int)cli_number(c, "--job-link", cli_value(c, &opt_work_link), INT32_MAX));
}

const char **work_new_words(struct cli *c, size_t count)
{
    const char **words = st_arena_take(&c->texts, (count + 1) * sizeof *words);
    out_need_memory(words != NULL);
    ST_ASSERT(words != NULL);

    memset(words, 0, (count + 1) * sizeof *words);
    return words;
}

static const char *const *options_for_jobs(struct cli *c, const char *budget)
{
    const char **words =
        work_new_words(c, 2 * (sizeof c->given / sizeof *c->given + c->repeat_count));
    size_t count = 0;
    for (const struct cli_given_option *given = c->given; given->option != NULL; given++) {
        const struct cli_option *o = given->option;
        bool is_given_anew = o == &opt_agent || o == &opt_sub_agent || o == &opt_dir ||
                             o == &opt_state_dir || o == &opt_work_budget;
        bool is_for_leader = o == &opt_work_rules_hash;
        if (is_given_anew || is_for_leader || (o->traits & CLI_OPTION_REPEATS) != 0)
            continue;

        words[count++] = o->name;
        if (o->arg != NULL)
            words[count++] = given->value;
    }

    for (size_t i = 0; i < c->repeat_count; i++) {
        words[count++] = c->repeated_options[i]->name;
        words[count++] = c->repeated[i];
    }

    if (budget != NULL) {
        words[count++] = opt_work_budget.name;
        words[count] = budget;
    }
    return words;
}

void work_set_budget(struct cli *c, struct work_settings *settings, const char *name)
{
    settings->budget.name = name;
    settings->job_options = options_for_jobs(c, name);
}

static const char *const *arguments_for_jobs(struct cli *c)
{
    const char **words = work_new_words(c, c->arg_count + 1);
    size_t count = 0;
    for (size_t i = 0; i < c->arg_count; i++) {
        if (i == c->args_before_dashes)
            words[count++] = "--";
        words[count++] = c->args[i];
    }
    return words;
}

/* The list ends with NULL. */
static const char *const *values_of(struct cli *c, const struct cli_option *option, size_t *count)
{
    const char **values = work_new_words(c, c->repeat_count);
    *count = 0;
    for (size_t i = 0; i < c->repeat_count; i++)
        if (c->repeated_options[i] == option)
            values[(*count)++] = c->repeated[i];
    return values;
}

/* Whether one of the first `count` pairs has the same channel as `pair`. */
static bool has_channel_of(const char *const *pairs, size_t count, const char *pair)
{
    /* The sign is compared too, because one channel's name may begin with another's. */
    size_t size = strcspn(pair, "=") + 1;
    for (size_t i = 0; i < count; i++)
        if (strncmp(pairs[i], pair, size) == 0)
            return true;
    return false;
}

static void read_models(struct cli *c, struct work_settings *settings)
{
    settings->models = values_of(c, &opt_work_model_for, &settings->model_count);
    if (settings->model_count > 0 && settings->client == NULL)
        cli_usage(c, "--model-for needs a client, one of " HEADLESS_NAMES);

    for (size_t i = 0; i < settings->model_count; i++) {
        const char *pair = settings->models[i];
        const char *equals = strchr(pair, '=');
        if (equals == NULL || equals == pair || equals[1] == '\0')
            cli_usage(c, "--model-for takes CHANNEL=MODEL, such as cheap=haiku");
        else if (has_channel_of(settings->models, i, pair))
            cli_usage(c, "--model-for names a channel twice, the second time in `%s`",
                      say_shown(pair).text);
    }
}

static void read_taking(struct cli *c, struct work_settings *settings)
{
    settings->channels = values_of(c, &opt_work_channel, &settings->channel_count);
    if (cli_given(c, &opt_work_task))
        settings->tasks = values_of(c, &opt_work_task, &(size_t){0});
    settings->awaits_assigned = cli_given(c, &opt_work_assigned);
    settings->retries = cli_given(c, &opt_retry_in);
    settings->retry_in_ms = cli_ms(c, &opt_retry_in, 0);
    settings->wait_ms = cli_ms(c, &opt_wait, 0);
    settings->patience_ms = cli_ms(c, &opt_wait, UINT64_MAX);

    /* `work` keeps running, unless --wait limits that. */
    bool follows_by_default = !settings->is_run && !cli_given(c, &opt_wait);
    settings->follows = cli_given(c, &opt_work_follow) || follows_by_default;
}

struct work_settings work_settings_of(struct cli *c)
{
    bool is_run = cli_is(c, "run");
    struct work_settings settings = {.is_run = is_run};

    settings.term_ms = cli_ms(c, &opt_term, TERM_MS_DEFAULT);
    if (settings.term_ms < TERM_MS_MIN)
        cli_usage(c, "--term must be at least 500ms: a shorter lease expires before it is renewed");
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
    read_models(c, &settings);
    if (cli_given(c, &opt_work_try) && cli_given(c, &opt_work_dry_run))
        cli_usage(c, "pass either --try or --dry-run");

    /* Only the brief tells a command that it is to review. */
    settings.gives_brief =
        settings.reviews || cli_given(c, &opt_work_brief) || settings.template != NULL;

    read_taking(c, &settings);
    settings.budget = work_budget_settings_of(c, &opt_work_budget, &opt_work_up_to);
    settings.budget.client = settings.client;

    settings.has_leader = settings.jobs > 1 || settings.has_trees || settings.knows_not_now ||
                          settings.lands || settings.reviews;
    settings.link = read_link(c);
    settings.job_options = options_for_jobs(c, settings.budget.name);
    settings.job_arguments = arguments_for_jobs(c);
    return settings;
}

const char *work_leader_name(struct cli *c, const struct work_settings *settings)
{
    bool is_given = c->named_by == CLI_NAMED_BY_OPTION || c->named_by == CLI_NAMED_BY_VARIABLE;
    if (is_given || !settings->is_run)
        return c->agent;

    const char *slash = strrchr(settings->program, '/');
    const char *base = slash != NULL ? slash + 1 : settings->program;
    size_t size = strspn(base, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-");
    bool is_fit = size > 0 && size <= STRATA_AGENT_SIZE_MAX && base[0] != '-';
    return is_fit ? cli_format(c, "%.*s", (int)size, base) : "agent";
}
