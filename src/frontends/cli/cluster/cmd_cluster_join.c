/*
 * cmd_cluster_join.c - cluster invite, cluster join. An invitation is
 *
 *     strata://NAME:SECRET@HOST:PORT/PIN
 *
 * The secret proves the new machine to the inviting one. The pin, a hash of a public key, does the reverse.
 */
#include "frontends/cli/cluster/cli_cluster.h"

#include "actions/machine/cluster_addresses.h"
#include "actions/pending/cases.h"
#include "api/internal/service_joining.h"
#include "base/os/process.h"
#include "base/util/alloc.h"
#include "frontends/cli/coordination/cli_ledger.h"

#include <stdlib.h>

#define SECRET_BYTES 16
#define ASK_AGAIN_MS 1000

static int cmd_cluster_invite(struct cli *c)
{
    ST_AUTO(machine_release) struct machine m = {0};
    struct st_fault fault;
    const char *name = c->args[0];
    cli_check_machine_name(c, name);
    if (cli_open_machine(c, &m, cli_cluster_available, "the cluster") != 0)
        return c->status;
    json_auto_t *file = cluster_read(cluster_file(m.state_dir, "status.json").text);
    json_auto_t *roster = cluster_read(machine_file(&m, "roster.json").text);
    if (roster_has_joined(roster_entry(roster, name)))
        return cli_error(c, STRATA_EXISTS,
                         "choose another name, or see `strata help cluster leave`",
                         "the cluster already has a machine named %s", name);
    struct cluster_text secret = cluster_random(SECRET_BYTES);
    uint64_t until_ms = st_clock_ms(ST_CLOCK_WALL) + INVITATION_MS;
    json_auto_t *kept =
        json_pack("{s:s,s:I}", "secret", secret.text, "until_ms", (json_int_t)until_ms);
    if (cluster_write(machine_invitation(&m, name).text, kept, true, &fault) != ST_OK)
        return cli_refuse_for(c, &fault);
    const char *text =
        cli_format(c, INVITATION_SCHEME "%s:%s@%s/%s", name, secret.text,
                   roster_endpoint(roster_entry(roster, m.name), PORT_OF_SERVICE).text,
                   out_json_get(file, "pin"));
    if (c->json)
        return cli_pack(c, "{s:s,s:s,s:o}", "name", name, "invitation", text, "valid_until",
                        out_json_time(until_ms));
    cli_note(c,
             "run this in the project's directory on %s within an hour; it gives full access, so "
             "keep it secret",
             name);
    return cli_done(c, text, "strata cluster join %s",
                    cli_shell_line(c, (const char *[]){text, NULL}));
}

/* --- getting the keys ------------------------------------------------------------------------- */

/* What the program printed. If it fails, refuses the call with its errors, and returns NULL. */
static const char *output_of(struct cli *c, struct st_process p, const char *hint)
{
    struct st_buf streams[2] = {{.alloc = st_alloc_libc()}, {.alloc = st_alloc_libc()}};
    p.take = st_process_take_both;
    p.arg = streams;
    bool good = st_process_run(&p) == 0;
    const struct st_buf *said = &streams[good ? 0 : 1];
    char *text = cli_format(c, "%s", st_buf_text(said));
    st_buf_release(&streams[0]);
    st_buf_release(&streams[1]);
    for (char *end = text; (end = strpbrk(end, "\r\n")) != NULL;)
        *end = ' ';
    if (good)
        return text;
    cli_refuse(c, STRATA_UNAVAILABLE, hint, "%s failed: %s", p.argv[0],
               p.error != 0 ? strerror(p.error) : text);
    return NULL;
}

/* The other machine probably has the project at the same place below its home directory. */
static const char *same_dir_there(struct cli *c)
{
    char tree[STRATA_PATH_SIZE], home[ST_PATH_SIZE];
    const char *named = getenv("HOME");
    if (!strata_work_tree(c->dir, tree))
        return ".";
    struct st_str rest = st_str_of(tree);
    bool below = named != NULL && st_real_path(named, home) && st_take_text(&rest, home) &&
                 (rest.n == 0 || rest.p[0] == '/');
    return below ? cli_format(c, ".%s", rest.p) : cli_format(c, "%s", tree);
}

static const char *invite_through_ssh(struct cli *c, const char *where, const char *name)
{
    char *dir = cli_format(c, "%s", where);
    const char *host = strsep(&dir, ":");
    if (dir != NULL && dir[0] == '~' && (dir[1] == '/' || dir[1] == '\0'))
        dir[0] = '.';
    /* ssh starts no login shell, so PATH lacks the usual places for programs of one's own. */
    const char *script = "PATH=$PATH:$HOME/.local/bin:/usr/local/bin:/opt/homebrew/bin; "
                         "exec strata --quiet --dir \"$0\" cluster invite \"$1\"";
    const char *line = cli_shell_line(
        c, (const char *[]){"sh", "-c", script, dir != NULL ? dir : same_dir_there(c), name, NULL});
    return output_of(
        c, (struct st_process){.argv = (const char *[]){"ssh", "-n", "--", host, line, NULL}},
        "name the project's directory with USER@HOST:DIR, or run `strata cluster invite NAME` "
        "there");
}

static json_t *get_invitation(struct cli *c, const char *name)
{
    const char *text = cli_text(c, "INVITATION", c->args[0], STRATA_PATH_SIZE).p;
    if (text != NULL && text[0] != '\0' && strstr(text, "://") == NULL)
        text = invite_through_ssh(c, text, name);
    json_t *invitation = text != NULL ? cluster_invitation_parse(text) : NULL;
    if (invitation == NULL)
        cli_refuse(c, STRATA_INVALID, "copy the whole line that `strata cluster invite` prints",
                   "the invitation is incomplete");
    else if (cli_given(c, &opt_machine_name) && !cluster_text_is(invitation, "name", name))
        cli_usage(c, "the invitation is for %s; omit --name", out_json_get(invitation, "name"));
    return invitation;
}

static json_t *ask_to_join(struct cli *c, const char *server, const json_t *invitation)
{
    char *request = json_dumps(invitation, 0);
    const char *text =
        output_of(c,
                  (struct st_process){.kind = ST_PROCESS_DETACHED,
                                      .argv = (const char *[]){server, CLUSTER_JOIN, NULL},
                                      .input = st_str_of(request)},
                  NULL);
    free(request);
    return text != NULL ? json_loads(text, 0, NULL) : NULL;
}

/* Returns the welcome: see frontends/serve/cluster/invitations.c. Sets c->status. The members restart after each
 * change of the machines, so --wait also covers a cluster that does not answer for a while. */
static json_t *redeem(struct cli *c, const char *server, const json_t *invitation)
{
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + c->wait_ms;
    json_t *welcome = ask_to_join(c, server, invitation);
    while (cluster_flag(welcome, "try_again") && st_clock_ms(ST_CLOCK_AWAKE) < until_ms) {
        json_decref(welcome);
        st_sleep_ms(ASK_AGAIN_MS);
        welcome = ask_to_join(c, server, invitation);
    }

    if (json_object_get(welcome, "config") == NULL)
        cli_refuse(c, cluster_flag(welcome, "denied") ? STRATA_DENIED : STRATA_UNAVAILABLE,
                   out_json_get(welcome, "hint"), "%s", out_json_get(welcome, "message"));
    return welcome;
}

/* --- join ------------------------------------------------------------------------------------- */

static int make_copy(struct cli *c, const json_t *config)
{
    strata_init_options options = {
        .size = sizeof options, .state_dir = c->state_dir, .name = out_json_get(config, "name")};
    strata_init_result made;
    strata_error error;
    int code = st_service_init_copy(
        c->dir, &options, strtoull(out_json_get(config, "workspace"), NULL, 16), &made, &error);
    if (code != STRATA_OK)
        return c->status = cli_fail_with(c, code, &error);
    if (!cluster_text_is(config, "workspace", made.workspace))
        return cli_refuse(
            c, STRATA_EXISTS,
            cli_format(c,
                       "move %s elsewhere, and join again; `strata merge-state --adopt DIR` then "
                       "brings its records in",
                       made.state_dir),
            "this directory and the cluster have different workspaces");
    return cli_begin_cluster_change(c);
}

static enum st_code store_welcome(const struct machine *m, const json_t *welcome,
                                  struct st_fault *fault)
{
    static const char *const keys[] = {"machine.key", "ca.key", "ca.crt"};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        struct st_str pem = st_str_of(out_json_get(welcome, keys[i]));
        if (pem.n > 0 &&
            !st_file_write(machine_file(m, keys[i]).text, ST_FILE_OVERWRITE | ST_FILE_FLUSH, pem))
            return st_fail(fault, ST_IO, "cannot write in %.300s", m->private_dir.text);
    }
    return cluster_write(machine_file(m, "roster.json").text, json_object_get(welcome, "roster"),
                         true, fault);
}

static bool has_caught_up(const json_t *file, const char *name)
{
    return cli_cluster_available(file, name) && cluster_flag(file, "received") &&
           cluster_flag(file, "keys_settled");
}

/* The cluster would refuse this ledger, but only after the copy had given up its role. */
static int check_generation(struct cli *c, const json_t *welcome)
{
    strata_coordinator here;
    if (strata_coordinator_get(c->s, &here) != STRATA_OK ||
        here.generation <= cluster_number(welcome, "generation"))
        return 0;
    return cli_refuse(
        c, STRATA_CONFLICT,
        "nothing was changed here; let that cluster's machines join this one instead",
        "that cluster is outdated: this replica's ledger was moved or recovered since");
}

static void warn_of_quarantine(struct cli *c)
{
    json_auto_t *waiting = NULL;
    struct case_query query = {.kinds = 1U << CASE_QUARANTINE};
    (void)cases_list(c->s, &query, &waiting);

    const json_t *cases = json_object_get(waiting, "cases");
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *one = json_array_get(cases, i);
        size_t count =
            json_array_size(json_object_get(json_object_get(one, "evidence"), "operations"));
        cli_warn(c,
                 "this machine's earlier ledger is in quarantine as %s, with %s that the cluster "
                 "lacks; see `strata pending`",
                 out_json_get(one, "subject"), say_count(count, "operation", "operations").text);
    }
}

/* After a recovery, this replaces the machine's part in the old cluster. */
static int enter(struct cli *c, json_t *config, const json_t *welcome)
{
    ST_AUTO(machine_release) struct machine old = {0}, m = {0};
    struct st_fault fault;
    if (machine_open(strata_state_dir(c->s), &old, &fault) == ST_OK) {
        if (cluster_text_is(old.config, "roster", out_json_get(config, "roster")) &&
            strcmp(old.name, out_json_get(config, "name")) != 0)
            return cli_refuse(c, STRATA_EXISTS, "to rename it, leave first",
                              "this machine is in that cluster already, as %s", old.name);
        json_object_update_missing_new(
            config, json_pack("{s:O*,s:O*}", "address", json_object_get(old.config, "address"),
                              "guest", json_object_get(old.config, "guest")));
    }
    if (old.config == NULL)
        cli_recall_port(c, config);
    cli_choose_port(config, &old);
    const json_t *entry =
        roster_entry(json_object_get(welcome, "roster"), out_json_get(config, "name"));
    if (machine_create(strata_state_dir(c->s), out_json_get(entry, "id"), json_incref(config), &m,
                       &fault) != ST_OK ||
        store_welcome(&m, welcome, &fault) != ST_OK ||
        recovery_carry_over(&old, &m, &fault) != ST_OK || machine_save(&m, &fault) != ST_OK)
        return cli_refuse_for(c, &fault);
    machine_forget(&old);
    cli_offer_unit(c, &m);
    if (cli_await_service(c, &m, has_caught_up, NULL,
                          "the cluster's records; the service keeps trying") != 0)
        return c->status;

    warn_of_quarantine(c);
    return cli_show_cluster(c, NULL);
}

static int cmd_cluster_join(struct cli *c)
{
    strata_init_options look = {
        .size = sizeof look, .state_dir = c->state_dir, .dry_run = true, .found = true};
    strata_init_result here;
    strata_error error;
    json_auto_t *config = cli_cluster_settings(c);
    cli_refuse_agents(c);
    const char *server = cli_find_cluster_server(c);
    if (server == NULL)
        return c->status;
    int code = strata_init(c->dir, &look, &here, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    json_auto_t *invitation = get_invitation(
        c, cli_given(c, &opt_machine_name) ? cli_value(c, &opt_machine_name) : here.name);
    json_auto_t *welcome = c->status == 0 ? redeem(c, server, invitation) : NULL;
    json_object_update_missing(config, json_object_get(welcome, "config"));
    if (c->status != 0 || make_copy(c, config) != 0 || check_generation(c, welcome) != 0)
        return c->status;
    return enter(c, config, welcome);
}

/* clang-format off */
const struct cli_command cli_cluster_join_commands[] = {
    {"cluster join", "USER@HOST[:DIR]|INVITATION", 1, 1,
     {&opt_machine_name, &opt_address, &opt_cluster_port, &opt_guest, &opt_unit},
     "add this machine to a cluster",
     "Gets an invitation from HOST through ssh. DIR is the project's directory there; by "
     "default, it is the same as here. Without ssh, use the line that `strata cluster invite` "
     "prints. INVITATION may be `-` or @FILE.\n\n"
     "This creates a replica of the workspace, so you need not run `strata init`. It starts "
     "`strata serve` in the background, and returns when this machine can claim.\n\n"
     "The machine begins as a guest. Once three machines have etcd, they become members, and one "
     "of them may fail. Of five members, two may fail.",
     {{"strata cluster join ann@box", "through ssh"},
      {"strata cluster join ann@box:src/shop --guest", "a laptop that should never vote"}},
     cmd_cluster_join, 0},
    {"cluster invite", "NAME", 1, 1, {NULL}, "print the command with which another machine joins",
     "The invitation admits one machine, within an hour. That machine can read and change the "
     "whole workspace. With --quiet, this prints only the invitation.",
     {{"strata cluster invite laptop", "on any machine of the cluster"}}, cmd_cluster_invite, 0},
    {0},
};
/* clang-format on */
