/* cmd_access.c - `strata access`: a person grants, lists and revokes the secrets of remote agents. */
#include "actions/machine/access_link.h"
#include "api/internal/service_access_tokens.h"
#include "base/os/process.h"
#include "base/util/text_scan.h"
#include "frontends/cli/cluster/cli_cluster.h"
#include "frontends/cli/coordination/cli_ledger.h"

#include <inttypes.h>

#define TERM_MS_DEFAULT (30ull * 24 * 3600 * 1000)
/* Far more than a fleet needs, but a loop that has gone wrong leaves room for the others. */
#define RATE_DEFAULT 500
#define RATE_MAX     100000
/* A server takes 2,048 connections. */
#define WAITING_DEFAULT 512
#define WAITING_MAX     1900

static const struct cli_option opt_secret_term = {"--for", 0, "DURATION",
                                                  "how long it is valid; default: 30d", 0};
static const struct cli_option opt_read_only = {"--read-only", 0, NULL, "allow no write", 0};
static const struct cli_option opt_edits_tasks = {"--tasks", 0, NULL,
                                                  "also allow adding and editing tasks", 0};
static const struct cli_option opt_secret_channel = {
    "--channel", 'c', "NAME", "allow only the tasks of this channel; may be repeated",
    CLI_OPTION_REPEATS};
static const struct cli_option opt_rate = {"--rate", 0, "N",
                                           "requests a second at each server; default: 500", 0};
static const struct cli_option opt_waiting = {
    "--waiting", 0, "N", "the most calls that may be waiting at each server; default: 512", 0};
static const struct cli_option opt_ended_too = {"--all", 0, NULL,
                                                "also those that have expired or are revoked", 0};

/* --- showing a secret ------------------------------------------------------------------------- */

static const char *state_name(const struct st_secret *secret)
{
    static const char *const names[] = {
        [ST_SECRET_VALID] = "valid",
        [ST_SECRET_EXPIRED] = "expired",
        [ST_SECRET_REVOKED] = "revoked",
    };
    return names[st_secret_state(secret, out_now_ms())];
}

static json_t *secret_json(const struct st_secret *secret)
{
    json_t *channels = json_array();
    for (size_t i = 0; i < secret->channel_count; i++)
        channels = out_json_append(channels, cli_string(secret->channels[i]));

    json_t *revoked = secret->revoked_ms != 0 ? out_json_time(secret->revoked_ms) : json_null();
    return json_pack("{s:s,s:s,s:o,s:o,s:o,s:o,s:b,s:b,s:o,s:I,s:I}", "name", secret->name, "state",
                     state_name(secret), "by", cli_string(secret->by), "granted",
                     out_json_time(secret->granted_ms), "until", out_json_time(secret->until_ms),
                     "revoked", revoked, "read_only", secret->read_only, "tasks",
                     secret->edits_tasks, "channels", channels, "rate",
                     (json_int_t)secret->requests_per_second, "waiting",
                     (json_int_t)secret->waiting_max);
}

static const char *rights_text(struct cli *c, const struct st_secret *secret)
{
    const char *text = "may work, but not add or edit tasks";
    if (secret->read_only)
        text = "may only read";
    else if (secret->edits_tasks)
        text = "may work, and add and edit tasks";

    for (size_t i = 0; i < secret->channel_count; i++)
        text = cli_format(c, "%s%s%s", text, i == 0 ? "; channels: " : ", ", secret->channels[i]);
    return text;
}

/* --- grant ------------------------------------------------------------------------------------ */

static uint64_t read_limit(struct cli *c, const struct cli_option *option, uint64_t otherwise,
                           uint64_t max)
{
    return cli_given(c, option) ? cli_number(c, option->name, cli_value(c, option), max)
                                : otherwise;
}

static void read_channels(struct cli *c, struct st_secret *secret)
{
    if (c->repeat_count > ST_SECRET_CHANNELS_MAX) {
        cli_usage(c, "an access token can have at most %d channels", ST_SECRET_CHANNELS_MAX);
        return;
    }

    for (size_t i = 0; i < c->repeat_count; i++) {
        cli_name_check(c, "--channel", c->repeated[i]);
        (void)snprintf(secret->channels[i], sizeof secret->channels[i], "%s", c->repeated[i]);
    }
    secret->channel_count = c->repeat_count;
}

static void read_grant(struct cli *c, struct st_secret *secret)
{
    const char *person = cli_need_person(c, "access list");
    if (c->status != 0)
        return;

    uint64_t term_ms = cli_ms(c, &opt_secret_term, TERM_MS_DEFAULT);
    secret->granted_ms = out_now_ms();
    secret->until_ms = secret->granted_ms + term_ms;
    secret->read_only = cli_given(c, &opt_read_only);
    secret->edits_tasks = cli_given(c, &opt_edits_tasks);
    secret->requests_per_second = read_limit(c, &opt_rate, RATE_DEFAULT, RATE_MAX);
    secret->waiting_max = read_limit(c, &opt_waiting, WAITING_DEFAULT, WAITING_MAX);
    (void)snprintf(secret->name, sizeof secret->name, "%s", c->args[0]);
    (void)snprintf(secret->by, sizeof secret->by, "%s", person);
    read_channels(c, secret);

    if (strlen(c->args[0]) > ST_SECRET_NAME_SIZE_MAX)
        cli_usage(c, "NAME has at most %d bytes", ST_SECRET_NAME_SIZE_MAX);
    if (secret->read_only && secret->edits_tasks)
        cli_usage(c, "give either --read-only or --tasks");
    if (term_ms == 0 || secret->requests_per_second == 0)
        cli_usage(c, "--for and --rate have to be above 0");
}

/* Returns the secret, and sets its hash. NULL: the call is refused. */
static const char *make_secret(struct cli *c, char hash[ST_SECRET_HASH_SIZE])
{
    char program[ST_PATH_SIZE];
    if (!st_program_path(program))
        cli_refuse(c, STRATA_IO, NULL, "cannot find the path of the running strata program");
    const char *server = c->status == 0 ? cli_find_server(c, program) : NULL;
    if (server == NULL)
        return NULL;

    ST_AUTO(st_buf_release) struct st_buf output = st_buf_new();
    struct st_process maker = {
        .argv = (const char *[]){server, ACCESS_NEW_SECRET, NULL},
        .take = st_process_take_output,
        .arg = &output,
    };
    int status = st_process_run(&maker);

    struct st_str rest = st_buf_str(&output);
    struct st_str secret = st_take_until(&rest, ' ');
    struct st_str its_hash = st_take_until(&rest, '\n');
    if (status != 0 || its_hash.n + 1 != ST_SECRET_HASH_SIZE) {
        cli_refuse(c, STRATA_UNAVAILABLE,
                   "strata-serve must have the same version as strata, and be built with GnuTLS",
                   "%s cannot create an access token", server);
        return NULL;
    }

    memcpy(hash, its_hash.p, its_hash.n);
    hash[its_hash.n] = '\0';
    return cli_format(c, "%.*s", (int)secret.n, secret.p);
}

static int cmd_access_grant(struct cli *c)
{
    struct st_secret granted = {0};
    read_grant(c, &granted);
    if (cli_open(c) != 0)
        return c->status;

    const char *secret = make_secret(c, granted.hash);
    if (secret == NULL)
        return c->status;

    int code = st_secret_grant(c->s, &granted);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, out_json_set(secret_json(&granted), "secret", json_string(secret)));

    cli_line("%s", secret);
    cli_note(c, "%s %s; valid until %s", granted.name, rights_text(c, &granted),
             say_stamp(granted.until_ms).text);
    cli_note(c, "this access token is not shown again. An agent needs it in STRATA_SECRET, and the "
                "address of `strata serve` in STRATA_URL");
    return 0;
}

/* --- list ------------------------------------------------------------------------------------- */

static int list_secret(void *arg, const struct st_secret *secret)
{
    struct cli *c = arg;
    bool is_valid = st_secret_state(secret, out_now_ms()) == ST_SECRET_VALID;
    if (!is_valid && !cli_given(c, &opt_ended_too))
        return 0;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list, secret_json(secret));

    uint64_t end_ms = secret->revoked_ms != 0 ? secret->revoked_ms : secret->until_ms;
    say_line(stdout, "%s: %s%s %s; %s; granted by %s", secret->name, state_name(secret),
             is_valid ? " until" : "", say_stamp(end_ms).text, rights_text(c, secret), secret->by);
    return 0;
}

static int cmd_access_list(struct cli *c)
{
    return cli_listed(c, st_secret_each(c->s, list_secret, c), NULL,
                      "there are no valid access tokens");
}

/* --- revoke ----------------------------------------------------------------------------------- */

static int cmd_access_revoke(struct cli *c)
{
    const char *name = c->args[0];
    (void)cli_need_person(c, "access list");
    if (cli_open(c) != 0)
        return c->status;

    int code = st_secret_revoke(c->s, name);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    strata_freed freed;
    bool all_freed = st_secret_free_agents(c->s, name, &freed) == STRATA_OK;
    if (!all_freed)
        cli_warn(c,
                 "its claims have not ended yet: %s. A server accepts the access token until this "
                 "record reaches it, and then ends them",
                 strata_last_error(c->s)->message);

    if (c->json)
        return cli_pack(c, "{s:s,s:b,s:I,s:I}", "name", name, "freed", all_freed, "tasks",
                        (json_int_t)freed.tasks, "locks", (json_int_t)freed.locks);
    return cli_done(c, NULL, "%s is revoked; freed %s and %s", name,
                    say_count(freed.tasks, "task", "tasks").text,
                    say_count(freed.locks, "lock", "locks").text);
}

/* clang-format off */
const struct cli_command cli_access_commands[] = {
    {"access grant", "NAME", 1, 1,
     {&opt_secret_term, &opt_read_only, &opt_edits_tasks, &opt_secret_channel, &opt_rate,
      &opt_waiting, &opt_by},
     "create an access token for agents that call `strata serve` (operators only)",
     "Prints the access token once. Strata stores only its hash. Its agents act as NAME, or as "
     "NAME.OWN if they give a name of their own.\n\n"
     "They can take and finish tasks, and use facts, messages, locks and once-only operations. A "
     "task becomes another agent's prompt, so adding or editing one needs --tasks. No access "
     "token grants an operator's rights, or access to the server's files or programs.",
     {{"strata access grant ci --for 30d", "for the jobs of CI"},
      {"strata access grant docs-bot --channel docs --tasks", "it may plan, but only in one channel"}},
     cmd_access_grant, 0},
    {"access list", "", 0, 0, {&opt_ended_too},
     "list the valid access tokens, and what they allow",
     NULL,
     {{"strata access list", "the tokens themselves are not shown"}},
     cmd_access_list, CLI_OPENS | CLI_READS},
    {"access revoke", "NAME", 1, 1, {&opt_by},
     "revoke an access token, and release its agents' claims and locks (operators only)",
     "A server on this machine rejects the token immediately, and ends its waiting calls. Any "
     "other server does so when the record arrives: in a cluster by itself, otherwise with "
     "`strata sync`. An operation that its agents have started is in doubt when its lease "
     "expires.",
     {{"strata access revoke ci", "the tasks of its agents are ready again"}},
     cmd_access_revoke, 0},
    {0},
};
/* clang-format on */
