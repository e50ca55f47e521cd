/* cmd_doctor.c - `strata doctor`: check and repair. */
#include "actions/machine/machine_files.h"
#include "actions/machine/notify_stop.h"
#include "actions/output/replica_output.h"
#include "actions/pending/cases.h"
#include "api/internal/front_sharing.h"
#include "api/internal/front_storage.h"
#include "api/internal/git_remotes.h"
#include "api/internal/remote_ledger.h"
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/service_check.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/cli/files/git_hooks.h"
#include "frontends/cli/files/git_records_setup.h"
#include "frontends/cli/operator/sharing_warnings.h"
#include "frontends/cli/share/share.h"
#include "frontends/cli/storage/lost_guards.h"

static const struct cli_option opt_replaced = {
    "--replaced", 0, "OLD", "with --fix: a search and replace changed OLD in the logs", 0};
static const struct cli_option opt_with = {"--with", 0, "NEW", "what it replaced OLD with", 0};
static const struct cli_option opt_from_copy = {
    "--from", 0, "DIR", "with --fix: restore changed lines from this backup or replica", 0};
static const struct cli_option opt_give_up_ledger = {
    "--give-up-ledger", 0, NULL, "with --fix: move a ledger that stays damaged to quarantine", 0};
static const struct cli_option opt_fold_epochs = {
    "--fold-epochs", 0, NULL, "has no effect, since old epochs fold by themselves", 0};

struct examination {
    struct cli *c;
    unsigned bad, fixed, quarantined, stops, refusals;
    unsigned dropped_memories;
    bool replicas_may_differ, has_warnings;
    json_t *largest_histories; /* NULL: none is large */
};

static int visit_finding(void *arg, const strata_finding *f)
{
    static const char *const severities[] = {"ok", "note", "broken"};
    struct examination *x = arg;
    const char *severity = severities[f->severity < 2 ? f->severity : 2];
    const char *path = f->path != NULL ? f->path : "";
    x->bad += f->severity >= 2 && !f->fixed;
    x->fixed += f->fixed;
    if (x->c->json)
        return cli_append(x->c->list, json_pack("{s:s,s:o,s:o,s:b}", "severity", severity, "what",
                                                cli_string(f->what), "path", cli_string(path),
                                                "fixed", f->fixed));
    if (x->c->quiet && f->severity == 0)
        return 0;
    cli_put("%-7s%s", f->fixed ? "fixed" : severity, f->what);
    if (path[0] != '\0')
        cli_put(" (%s)", path);
    (void)putchar('\n');
    return 0;
}

static void visit_missing(void *arg, const char *what)
{
    const strata_finding f = {.severity = 1, .what = what};
    (void)visit_finding(arg, &f);
}

static void visit_client(void *arg, const char *client, const char *lack)
{
    struct examination *x = arg;
    const char *what = lack != NULL ? cli_format(x->c, "%s is not live: %s", client, lack)
                                    : cli_format(x->c, "%s is live", client);
    (void)visit_finding(x, &(strata_finding){.severity = lack != NULL, .what = what});
}

/* What a repair leaves, the checks after it report. */
static int visit_repair(void *arg, const strata_finding *f)
{
    return f->fixed ? visit_finding(arg, f) : 0;
}

static int examine_quarantined(void *arg, const strata_quarantined *q)
{
    struct examination *x = arg;
    x->quarantined++;
    cli_quarantined_guards_each(x->c, q->name, visit_missing, x);
    return 0;
}

/* Whether damage blocks writes. */
static int check_writable(struct cli *c, strata_error *error)
{
    strata_options options = cli_open_options(c);
    strata *s = NULL;
    int code = strata_open(c->dir, &options, &s, error);
    if (code == STRATA_OK) {
        code = strata_check(s);
        *error = *strata_last_error(s);
        if (code != STRATA_DAMAGED && strata_is_read_only(s))
            code = STRATA_OK;
    }
    strata_close(s);
    return code;
}

/* Repairs the logs line by line. Only if writes still fail after that, cuts the log at the damage. */
static int repair(struct examination *x)
{
    struct cli *c = x->c;
    strata_options options = cli_open_options(c);
    strata_error error = {0};
    strata_line_repair how = {.size = sizeof how,
                              .fix = true,
                              .replaced = cli_value(c, &opt_replaced),
                              .with = cli_value(c, &opt_with),
                              .from = cli_value(c, &opt_from_copy),
                              .give_up_ledger = cli_given(c, &opt_give_up_ledger),
                              .visit = visit_repair,
                              .arg = x};
    int code = strata_repair_lines(c->dir, &options, &how, &error);
    if (code == STRATA_OK || code == STRATA_DAMAGED)
        code = check_writable(c, &error);
    if (code == STRATA_DAMAGED && (code = strata_repair(c->dir, &options, &error)) == STRATA_OK)
        cli_note(c, "the damaged end of the log was moved to quarantine; later records come back "
                    "with `strata merge-state` from a replica that has them");
    return code == STRATA_OK ? 0 : cli_fail_with(c, code, &error);
}

/* A tool that replaced every file has made this a copy, and no repair gives the role back. */
static void tell_lost_role(struct examination *x)
{
    if (strata_coordinator_here(x->c->s) == STRATA_UNAVAILABLE)
        visit_missing(x,
                      "this replica is not the coordinator for claims and once-only operations; if "
                      "it was before, an operator should read `strata help coordinator move`");
}

/* A copy that has only received the ledger looks the same. So this is no case, but only a note. */
static bool may_have_lost_role_file(strata *s)
{
    strata_coordinator ledger;
    if (strata_coordinator_get(s, &ledger) != STRATA_OK || strata_ledger_is_shared(s))
        return false;
    return ledger.position > 0 &&
           !st_exists(st_path_in(strata_state_dir(s), "strong/coordinator").text);
}

/* Without its id, no service starts. But the ledger still belongs to the cluster. */
static void tell_lost_machine_id(struct examination *x)
{
    const char *state_dir = strata_state_dir(x->c->s);
    bool is_in_cluster = st_exists(cluster_file(state_dir, ST_CLUSTER_LEDGER_FILE).text);
    if (!is_in_cluster || machine_is_named(state_dir) || st_lib_carries_records(x->c->s))
        return;

    visit_missing(
        x, cli_format(x->c,
                      "this machine has lost its id in the cluster, so claims, locks and once-only "
                      "operations are refused here; the id is the name of its folder in "
                      "~/.local/state/strata/cluster, and an operator must write it into %s",
                      cluster_file(state_dir, "machine").text));
}

static void tell_refusal(struct examination *x, const json_t *item)
{
    const char *advice = out_json_get(json_object_get(item, "evidence"), "advice");
    const char *what = cli_format(x->c, "%s; %s", out_json_get(item, "title"), advice);
    (void)visit_finding(x, &(strata_finding){.severity = 2, .what = what});
    x->refusals++;
}

/* No repair helps against these. Only a remote's refusal changes the exit code. */
static void tell_stops(struct examination *x)
{
    json_auto_t *page = NULL;
    st_remote_ledger_ask_again(x->c->s);
    (void)cases_list(x->c->s, &(struct case_query){.kinds = CASE_STOP_KINDS}, &page);

    const json_t *cases = json_object_get(page, "cases");
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *one = json_array_get(cases, i);
        x->stops++;
        if (strcmp(out_json_get(one, "subject"), CASE_REMOTE_REFUSES) == 0) {
            tell_refusal(x, one);
            continue;
        }

        const json_t *answers = json_object_get(one, "answers");
        const json_t *first = json_array_get(answers, 0);
        bool has_plain_way_out = json_array_size(answers) == 1 &&
                                 strstr(out_json_get(first, "command"), "--case") == NULL;
        const char *way_out = has_plain_way_out ? out_json_get(first, "command") : "strata pending";

        visit_missing(x, cli_format(x->c, "%s. %s An operator can run `%s`",
                                    out_json_get(one, "title"), out_json_get(one, "meanwhile"),
                                    way_out));
    }
}

/* An agent reads this too, and must not lift the mark by itself. So the steps are only in the guide. */
static void tell_dropped_memory(void *arg, const char *path)
{
    struct examination *x = arg;
    visit_missing(x, cli_format(x->c,
                                "OpenClaw has marked %s as untrusted, so prompts lack it, and its "
                                "edits are not shared. An operator can review it: see \"Shared "
                                "memory\" in Strata's guide to OpenClaw",
                                path));
    x->dropped_memories++;
}

/* A replica that is up to date is no finding in JSON, where programs expect none in a sound workspace. */
static void tell_replicas(struct examination *x)
{
    json_auto_t *states = NULL;
    bool is_known = out_replica_states(x->c->s, &states) == STRATA_OK;
    x->replicas_may_differ = !is_known || !out_replicas_agree(states);
    for (size_t i = 0; i < json_array_size(states) && i < OUT_REPLICAS_SHOWN; i++) {
        const json_t *replica = json_array_get(states, i);
        const char *what = cli_format(x->c, "replica %s", out_replica_line(replica).text);
        if (!out_replica_is_up_to_date(replica) && !out_replica_is_gone(replica))
            visit_missing(x, what);
        else if (!x->c->json)
            (void)visit_finding(x, &(strata_finding){.what = what});
    }
}

static void visit_warning(void *arg, const char *what)
{
    struct examination *x = arg;
    x->has_warnings = true;
    visit_missing(x, what);
}

static void put_warning(void *c, const char *what)
{
    cli_warn(c, "%s", what);
}

static void tell_warnings(struct examination *x)
{
    json_auto_t *warnings = sharing_warnings(x->c, false);
    for (size_t i = 0; i < json_array_size(warnings); i++)
        visit_warning(x, out_json_get(json_array_get(warnings, i), "text"));
}

/* A large history is no fault, so JSON has it apart from the findings. An excessive one is also a note. */
static void tell_largest_histories(struct examination *x)
{
    struct cli *c = x->c;
    struct st_large_histories all;
    if (st_large_histories_get(c->s, ST_LARGE_HISTORY_SIZE_MIN, &all) != STRATA_OK ||
        all.count == 0)
        return;

    x->largest_histories = cli_array(c);
    for (const struct st_large_history *one = all.list; one < all.list + all.count; one++) {
        (void)cli_append(x->largest_histories,
                         json_pack("{s:o,s:I,s:I}", "file", cli_string(one->path), "bytes",
                                   (json_int_t)one->size, "edits", (json_int_t)one->edits));
        const char *what =
            cli_format(c, "the history of %s takes %.1f MB (%s)", one->path,
                       (double)one->size / 1e6, say_count(one->edits, "edit", "edits").text);
        if (one->advice[0] != '\0')
            visit_missing(x, cli_format(c, "%s: %s", what, one->advice));
        else if (!c->json)
            (void)visit_finding(x, &(strata_finding){.what = what});
    }
}

static int conclude(struct examination *x, int code)
{
    struct cli *c = x->c;
    bool is_healthy = code == STRATA_OK && x->refusals == 0;
    int printed = 0;
    if (c->json)
        printed =
            cli_pack(c, "{s:b,s:O,s:i,s:O*}", "healthy", is_healthy, "findings", c->list,
                     "quarantined", (int)x->quarantined, "largest_histories", x->largest_histories);
    else if (code != STRATA_OK)
        (void)printf("%u %s to be repaired%s\n", x->bad, x->bad == 1 ? "thing has" : "things have",
                     cli_given(c, &opt_fix) ? " by an operator" : "; try: strata doctor --fix");
    else if (x->stops > 0)
        (void)puts(
            "nothing is damaged, but work is stopped until an operator acts: strata pending");
    else if (x->quarantined > 0)
        (void)puts("the workspace works, but text is in quarantine: read it, then run `strata "
                   "quarantine restore` or `strata quarantine dismiss`");
    else if (x->dropped_memories > 0)
        (void)puts("the workspace works, but OpenClaw has stopped loading some of its memory");
    else if (x->replicas_may_differ)
        (void)puts("nothing is damaged, but the replicas may differ: strata status");
    else if (x->has_warnings)
        (void)puts("nothing is damaged, but the notes above need your attention");
    else
        cli_line("the workspace is in order%s", out_doubts_elsewhere(c->s));

    if (printed != 0)
        return printed;
    return strata_code_exit(is_healthy ? STRATA_OK : STRATA_DAMAGED);
}

static int fold_epochs(struct cli *c)
{
    int status = cli_open(c);
    if (status != 0)
        return status;
    int code = strata_epochs_fold(c->s);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:b}", "folded", true);
    if (!c->quiet)
        (void)puts("nothing to do: old epochs fold by themselves");
    return 0;
}

static int cmd_doctor(struct cli *c)
{
    bool fix = cli_given(c, &opt_fix);
    struct examination x = {.c = c};
    if (cli_given(c, &opt_replaced) != cli_given(c, &opt_with))
        return cli_usage(c, "give both --replaced OLD and --with NEW");
    if (!fix && (cli_given(c, &opt_replaced) || cli_given(c, &opt_from_copy) ||
                 cli_given(c, &opt_give_up_ledger)))
        return cli_usage(c, "--replaced, --from and --give-up-ledger need --fix");
    if (cli_given(c, &opt_give_up_ledger) && !cli_is_person())
        return cli_error(c, STRATA_DENIED,
                         "nothing was changed; an operator is a human, not an agent or script: if "
                         "you are that human, run it yourself at a terminal",
                         "--give-up-ledger needs an operator at a terminal");
    if (cli_given(c, &opt_fold_epochs))
        return fix ? cli_usage(c, "run --fix and --fold-epochs one after the other")
                   : fold_epochs(c);

    int status = fix ? repair(&x) : 0;
    if (status == 0)
        status = cli_open(c);
    if (status != 0) {
        service_check_orphans(c, put_warning, c); /* the missing workspace may be one of theirs */
        return status;
    }

    int code = strata_doctor(c->s, fix, visit_finding, &x);
    if (code != STRATA_OK && code != STRATA_DAMAGED)
        return cli_fail(c, code);
    if (code == STRATA_OK && (x.fixed > 0 || may_have_lost_role_file(c->s)))
        tell_lost_role(&x);
    if (fix && st_clone_repair_refs(c->s))
        (void)visit_finding(&x, &(strata_finding){.severity = 2,
                                                  .fixed = true,
                                                  .what = "Git had lost objects of Strata's refs"});
    tell_lost_machine_id(&x);
    tell_stops(&x);
    git_records_check(c, visit_missing, &x);
    if (git_records_wanted(c, NULL))
        git_hooks_check(c, visit_missing, &x);
    notify_stopped_each(strata_state_dir(c->s), visit_missing, &x);
    notify_failing_each(strata_state_dir(c->s), visit_missing, &x);
    notify_lost_each(strata_state_dir(c->s), visit_missing, &x);
    tell_replicas(&x);
    if (code == STRATA_OK)
        tell_largest_histories(&x);
    tell_warnings(&x);
    service_check_orphans(c, visit_warning, &x);
    share_clients_check(c, visit_warning, &x);
    st_memory_dropped_each(c->s, tell_dropped_memory, &x);
    client_home_each_warning(c, visit_missing, &x);
    client_setup_check(c, strata_state_dir(c->s), visit_client, &x);
    (void)strata_quarantine_each(c->s, examine_quarantined, &x);
    return conclude(&x, code);
}

/* clang-format off */
const struct cli_command cli_doctor_commands[] = {
    {"doctor", "", 0, 0,
     {&opt_fix, &opt_replaced, &opt_with, &opt_from_copy, &opt_give_up_ledger, &opt_fold_epochs},
     "check the workspace, and repair it with --fix",
     "Reads all logs and compares them with the index. If something needs repair, or a Git remote "
     "refuses this replica, the exit code is 1. --fix moves damaged parts aside, and never deletes them. Doctor also asks each "
     "client that `init --agents` has set up whether Strata is live, and names the tracked "
     "files with the largest history, from 1 MB on.\n\n"
     "If another program changed lines of the logs, --fix restores them from the index, from "
     "Git, or with the help of --replaced or --from. A checksum proves each restored line. If no "
     "original is found, the line counts as it reads now; a later --fix can still restore it. If "
     "the lines of a file cannot be read at all, --fix leaves them, and exits with 3. To give "
     "them up, save a copy of the file, empty it, and run --fix again.\n\n"
     "A changed line of the ledger never counts. If it cannot be restored, give the ledger up, "
     "and then run `strata coordinator move --force`. After that, every unknown key is in "
     "doubt.",
     {{"strata doctor", "check"}, {"strata doctor --fix", "check and repair"},
      {"strata doctor --fix --replaced east --with west", "after sed s/east/west/ on all files"},
      {"strata doctor --fix --from ../backup", "restore lines from another replica"}},
     cmd_doctor, 0},
    {0},
};
/* clang-format on */
