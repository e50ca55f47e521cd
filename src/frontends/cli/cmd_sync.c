/*
 * cmd_sync.c - `strata sync`: exchange with other copies through a Git repository, once or again
 * and again.
 */
#include "actions/output/replica_output.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/pending/cases.h"
#include "api/internal/ephemeral_clone.h"
#include "api/internal/front_files.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/sync_service.h"
#include "api/internal/unfinished_files.h"
#include "base/git/git_url.h"
#include "base/util/alloc.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/running_service.h"
#include "frontends/cli/common/secret_review.h"
#include "frontends/cli/common/shared_folders.h"
#include "frontends/cli/common/sync_progress.h"
#include "frontends/cli/common/sync_unit.h"
#include "frontends/cli/files/git_hooks.h"
#include "frontends/cli/files/git_records_setup.h"
#include "frontends/cli/files/shared_files.h"
#include "frontends/mcp/auto_archive.h"
#include "frontends/notify/notify.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static const struct cli_option opt_ledger = {
    "--ledger", 0, NULL, "also send the ledger, which includes the results of operations", 0};
static const struct cli_option opt_retire = {"--retire", 0, "REPLICA",
                                             "this replica is gone: keep no old refs for it", 0};
static const struct cli_option opt_before_push = {
    "--before-push", 0, NULL,
    "for Git's pre-push hook: send new records within 20 s, and never fail", 0};
static const struct cli_option opt_sync_unit = {
    "--unit", 0, NULL, "keep syncing in the background, through a systemd or launchd unit", 0};
static const struct cli_option opt_no_unit = {"--no-unit", 0, NULL, "stop and remove that unit", 0};

/* Remotes that are synced when none is named: more than any clone has. */
#define REMOTES_MAX 64
/* The shortest pause between two syncs with a remote. */
#define INTERVAL_MS_MIN 1000
/* The longest time that `git push` waits for the records. */
#define BEFORE_PUSH_MS 20000
/* A service that syncs so often takes over the fetching of records from Git. */
#define FREQUENT_MS 60000
/* Time alone changes views, and a file system may report no events. So files are updated this often. */
#define UPDATE_MS 30000

struct syncing {
    struct cli *c;
    char *remotes[REMOTES_MAX + 1];                /* ends with NULL */
    struct st_sync_service *services[REMOTES_MAX]; /* for --watch */
    strata_error *errors;                          /* the same: of each one's last round */
    struct running_service running;
    size_t count;
    bool watching;
    bool repeating;          /* a round of --watch has succeeded, with its set-up of Git */
    bool agreed;             /* a person has said yes to the remote just now */
    const char *unit_remote; /* REMOTE, in a form that holds in any directory; NULL: none */
    struct sync_progress progress;
    struct st_pathname sender, tree; /* for the notifications of --watch */
};

/* --- asking ----------------------------------------------------------------------------------- */

static int ask(void *arg, const strata_sync_offer *offer)
{
    struct syncing *y = arg;
    bool with_ledger = cli_given(y->c, &opt_ledger);
    struct st_move_warning warning = {0};
    if (with_ledger)
        warning = st_move_warning_get(y->c->s, offer->remote);
    y->agreed = sync_consent_ask(offer, with_ledger, warning.text);
    y->progress = sync_progress_begin(y->c);
    return y->agreed;
}

static int ask_public(void *arg, const char *url)
{
    struct syncing *y = arg;
    return sync_public_ask(&y->progress, url);
}

static void progress(void *arg, const char *step)
{
    struct syncing *y = arg;
    sync_progress_show(&y->progress, step);
}

/* --- telling ---------------------------------------------------------------------------------- */

static json_t *result_json(const strata_sync_result *r)
{
    json_t *refused = json_array();
    for (size_t i = 0; i < r->refused_count; i++)
        (void)cli_append(refused, json_pack("{s:o,s:o}", "ref", cli_string(r->refused[i].ref),
                                            "why", cli_string(r->refused[i].why)));
    return json_pack(
        "{s:o,s:o,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:o}", "remote", cli_string(r->remote), "url",
        cli_string(r->url), "sent", (json_int_t)r->sent, "taken", (json_int_t)r->taken, "changed",
        (json_int_t)r->changed, "waiting", (json_int_t)r->waiting, "ledger_sent",
        (json_int_t)r->ledger_sent, "ledger_taken", (json_int_t)r->ledger_taken, "pending_before",
        (json_int_t)r->pending_before, "pending", (json_int_t)r->pending_after, "refused", refused);
}

static bool something(const strata_sync_result *r)
{
    return r->sent > 0 || r->taken > 0 || r->ledger_sent > 0 || r->ledger_taken > 0;
}

static bool has_changes(const struct st_change_summary *changes)
{
    return changes->count > 0 || changes->archived > 0;
}

/* As `strata pending` counts. The result's own count has only conflicts. */
static bool count_pending(strata *s, json_int_t *count)
{
    json_auto_t *page = NULL;
    if (cases_list(s, &(struct case_query){.limit = 1, .brief = true}, &page) != STRATA_OK)
        return false;

    json_auto_t *stalled = diagnose_stalled(s, 1);
    *count = json_integer_value(json_object_get(page, "total")) +
             json_integer_value(json_object_get(stalled, "count"));
    return true;
}

static json_t *answer_json(const strata_sync_result *r, const struct st_sync_report *report)
{
    json_t *answer = result_json(r);
    if (has_changes(&report->sent))
        answer = out_json_set(answer, "sent_changes", out_changes_json(&report->sent));
    if (has_changes(&report->received))
        answer = out_json_set(answer, "received_changes", out_changes_json(&report->received));
    out_need_memory(answer != NULL);
    return answer;
}

static void put_exchange(struct syncing *y, const json_t *answer, const strata_sync_result *r)
{
    const json_t *sent = json_object_get(answer, "sent_changes");
    const json_t *received = json_object_get(answer, "received_changes");
    bool is_eventful = sent != NULL || received != NULL || r->ledger_sent > 0 ||
                       r->ledger_taken > 0 || r->waiting > 0 || r->refused_count > 0;
    if (is_eventful)
        cli_put("sent %s, received %s", out_changes_count(sent).text,
                out_changes_count(received).text);
    else
        cli_put("nothing new here or there");

    json_int_t pending = 0;
    if (count_pending(y->c->s, &pending) && (pending > 0 || is_eventful))
        cli_put("; %lld pending%s", pending,
                pending > 0 ? " (strata pending)" : out_doubts_elsewhere(y->c->s));
    (void)putchar('\n');
    out_changes_put(stdout, "  sent ", sent);
    out_changes_put(stdout, "  received ", received);
    out_unwritten_put(stdout, "  ", received);
}

/* It reads the workspace, which ends the life of the result's texts. */
static void put_result(struct syncing *y, const json_t *answer, const strata_sync_result *r)
{
    cli_put("%s: ", out_json_get(answer, "remote"));
    if (cli_given(y->c, &opt_dry_run))
        (void)printf("would send %s; %s published something new\n",
                     say_count(r->sent, "record", "records").text,
                     say_count(r->changed, "replica has", "replicas have").text);
    else
        put_exchange(y, answer, r);
    if (r->ledger_sent > 0)
        (void)printf("  the ledger: %s %s\n", cli_given(y->c, &opt_dry_run) ? "would send" : "sent",
                     say_count(r->ledger_sent, "entry", "entries").text);
    if (r->ledger_taken > 0)
        (void)printf("  the ledger: received %s\n",
                     say_count(r->ledger_taken, "entry", "entries").text);
    if (r->waiting > 0)
        cli_note(y->c,
                 "%s for earlier ones from a replica that has not synced with this remote yet",
                 say_count(r->waiting, "record waits", "records wait").text);
}

static void tell(struct syncing *y, const strata_sync_result *r,
                 const struct st_sync_report *report)
{
    if (y->watching && !something(r))
        return;

    json_auto_t *answer = answer_json(r, report);
    if (y->watching && y->c->json)
        (void)cli_json_line(y->c, json_incref(answer));
    else if (y->c->json)
        (void)cli_append(y->c->list, json_incref(answer));
    else if (!y->c->quiet)
        put_result(y, answer, r);
    (void)fflush(stdout);
}

/* --- doing ------------------------------------------------------------------------------------ */

static int git_records(struct syncing *y, const char *remote)
{
    bool named = strpbrk(remote, ":/") == NULL; /* an address has no configuration */
    bool wanted =
        cli_given(y->c, &opt_git_records) || (y->agreed && named && git_records_ask(remote, true));
    y->agreed = false;
    if (!wanted || y->repeating || cli_given(y->c, &opt_dry_run))
        return 0;
    return git_records_add(y->c, remote);
}

static void prepare_unit(struct syncing *y, const strata_sync_result *r)
{
    if (y->c->arg_count > 0)
        y->unit_remote = cli_format(y->c, "%s", r->remote);
}

static bool worth_trying_again(int status)
{
    return status == 0 || status == strata_code_exit(STRATA_TIMEOUT) ||
           status == strata_code_exit(STRATA_UNAVAILABLE) ||
           status == strata_code_exit(STRATA_DAMAGED);
}

/* An outage would fill the service's log, so only a change of the outcome is news. A script gets each error. */
static bool is_news(struct syncing *y, size_t index, int code)
{
    return !y->watching || y->c->json || code != y->errors[index].code;
}

static int conclude(struct syncing *y, size_t index, int code, const strata_error *error)
{
    int status = strata_code_exit(code);
    bool is_logged = y->watching && !y->c->json && worth_trying_again(status);
    if (code != STRATA_OK && !is_logged)
        status = cli_fail_with(y->c, code, error);
    else if (code != STRATA_OK && is_news(y, index, code))
        cli_warn(y->c, "%s: %s%s%s", y->remotes[index], error->message,
                 error->hint[0] != '\0' ? "; " : "", error->hint);
    else if (code == STRATA_OK && y->watching && y->errors[index].code != STRATA_OK)
        cli_note(y->c, "%s: syncing again", y->remotes[index]);

    if (y->watching) {
        y->errors[index] = *error;
        y->errors[index].code = code;
    }
    return status;
}

static int sync_one(struct syncing *y, size_t index, bool only_receives)
{
    const char *remote = y->remotes[index];
    strata_sync_options options = {
        .size = sizeof options,
        .dir = y->c->dir,
        .remote = remote,
        .dry_run = cli_given(y->c, &opt_dry_run),
        .agreed = cli_given(y->c, &opt_yes),
        .network_ms = y->c->wait_ms,
        .ask = ask,
        .ask_public = ask_public,
        .progress = progress,
        .arg = y,
        .ledger = cli_given(y->c, &opt_ledger),
        .retire = cli_value(y->c, &opt_retire),
        .take_only = only_receives,
    };
    strata_sync_result result;
    struct st_sync_report report;
    y->progress = sync_progress_begin(y->c);
    int code = st_sync_reported(y->c->s, &options, cli_agent_variable() != NULL, y->services[index],
                                &result, &report);
    const strata_error error = *strata_last_error(y->c->s);
    if (code != STRATA_OK && code != STRATA_DAMAGED)
        return conclude(y, index, code, &error);

    if (code == STRATA_OK && cli_given(y->c, &opt_sync_unit))
        prepare_unit(y, &result);
    /* The first is the error below. */
    for (size_t i = 1; is_news(y, index, code) && i < result.refused_count; i++)
        cli_warn(y->c, "%s cannot be used: %s", result.refused[i].ref, result.refused[i].why);
    if (code == STRATA_OK || result.refused_count > 0)
        tell(y, &result, &report);

    int status = conclude(y, index, code, &error);
    return status == 0 ? git_records(y, remote) : status;
}

static int sync_all(struct syncing *y)
{
    int status = 0;
    for (size_t i = 0; i < y->count; i++) {
        int one = sync_one(y, i, false);
        status = status == 0 ? one : status;
    }
    return status;
}

/* Leaves out the notices that the round before had too. `last` keeps them. */
static void put_new_notices(struct cli *c, struct st_buf *last)
{
    struct st_buf all = {.alloc = st_alloc_libc()};
    bool quiet = c->quiet;
    c->quiet = false; /* as in cli_notices() */
    for (const char *notice; (notice = strata_next_notice(c->s)) != NULL;) {
        size_t size = strlen(notice) + 1;
        if (last->n == 0 || memmem(last->p, last->n, notice, size) == NULL)
            cli_note(c, "%s", notice);
        st_buf_add(&all, notice, size);
    }
    c->quiet = quiet;
    st_buf_release(last);
    *last = all;
}

/* One round with each remote that is due. */
static int run_rounds(struct syncing *y, bool is_paced)
{
    strata *s = y->c->s;
    int status = 0;
    for (size_t i = 0; i < y->count; i++) {
        struct st_sync_service *service = y->services[i];
        if (is_paced && st_sync_service_pause_ms(s, service) > 0)
            continue;
        enum st_sync_step step = st_sync_service_begin(s, service);
        if (step == ST_SYNC_SKIPS)
            continue;

        int one = sync_one(y, i, step == ST_SYNC_RECEIVES);
        st_sync_service_end(s, service, step, one != 0);
        status = status == 0 ? one : status;
    }
    return status;
}

/* NULL: the last round with each remote has succeeded. */
static const char *first_error(const struct syncing *y)
{
    for (size_t i = 0; i < y->count; i++)
        if (y->errors[i].code != STRATA_OK)
            return y->errors[i].message;
    return NULL;
}

/* Returns when a round is due. No other command may run after a save, so this records the edits. */
static void await_round(struct syncing *y, uint64_t *updated_ms)
{
    for (;;) {
        uint64_t pause_ms = UPDATE_MS;
        for (size_t i = 0; i < y->count; i++)
            pause_ms = MIN(pause_ms, st_sync_service_pause_ms(y->c->s, y->services[i]));

        bool has_saves = st_files_await_saves(y->c->s, pause_ms);
        if (st_state_is_replaced(y->c->s))
            return;
        if (has_saves || st_clock_ms(ST_CLOCK_BOOT) >= *updated_ms + UPDATE_MS) {
            *updated_ms = st_clock_ms(ST_CLOCK_BOOT);
            y->c->files_scanned_ms = 0;
            cli_update_files(y->c);
        }
        if (!has_saves || pause_ms == 0)
            return;
    }
}

/* Without an interval, the services choose the times. */
static int keep_syncing(struct syncing *y, uint64_t interval_ms)
{
    ST_AUTO(st_buf_release) struct st_buf notices = {.alloc = st_alloc_libc()};
    uint64_t updated_ms = 0;
    for (;;) {
        if (st_state_is_replaced(y->c->s))
            return cli_error(
                y->c, STRATA_UNAVAILABLE, "if the folder is still shared, run `strata share` there",
                "%s was removed or replaced, so this service ends", strata_state_dir(y->c->s));
        running_service_follow_program(&y->running);

        /* A target may be added during a long round or pause, so the sender also runs without one. */
        notify_start(y->sender.text, y->tree.text, strata_state_dir(y->c->s));
        int status = run_rounds(y, interval_ms == 0);
        if (!worth_trying_again(status))
            return status;
        running_service_note_round(&y->running, first_error(y));
        y->repeating |= status == 0;
        put_new_notices(y->c, &notices);
        auto_archive(y->c->s);
        git_hooks_follow(y->c);

        if (interval_ms == 0) {
            await_round(y, &updated_ms);
            continue;
        }
        bool is_due_soon = st_new_folders_are_waiting(y->c->s);
        st_sleep_ms(is_due_soon ? MIN(interval_ms, ST_NEW_FOLDER_QUIET_MS) : interval_ms);
        cli_update_files(y->c); /* no other command may have run since a file was saved */
    }
}

static int watch(struct syncing *y, uint64_t interval_ms)
{
    const char *state_dir = strata_state_dir(y->c->s);
    int service = st_files_announce_service(y->c->s);
    running_service_begin(&y->running, y->c);
    y->errors = calloc(y->count, sizeof *y->errors);
    out_need_memory(y->errors != NULL);
    (void)strata_work_tree(y->c->dir, y->tree.text);
    y->sender = notify_program();
    notify_end_inherited();
    y->watching = true;
    for (size_t i = 0; i < y->count; i++) {
        y->services[i] = st_sync_service_new(y->remotes[i], interval_ms, y->c->wait_ms);
        out_need_memory(y->services[i] != NULL);
        if (interval_ms <= FREQUENT_MS)
            git_records_leave_to_service(y->c, y->remotes[i]);
    }
    git_records_renew(y->c);
    shared_folders_discover(y->c);

    int status = keep_syncing(y, interval_ms);
    free(y->errors);
    running_service_end(&y->running);
    st_fd_close(&service);
    notify_finish(y->sender.text, y->tree.text, state_dir);
    for (size_t i = 0; i < y->count; i++)
        st_sync_service_free(y->services[i]);
    return status;
}

static int add_remote(void *arg, const char *remote)
{
    struct syncing *y = arg;
    if (y->count == REMOTES_MAX)
        return STRATA_LIMIT;
    y->remotes[y->count++] = cli_format(y->c, "%s", remote);
    return 0;
}

/* Git's hook calls this for every remote. The push continues even if the sync fails. */
static int before_push(struct cli *c)
{
    strata_sync_options options = {.size = sizeof options,
                                   .dir = c->dir,
                                   .remote = c->arg_count > 0 ? c->args[0] : "",
                                   .if_written = true,
                                   .total_ms = BEFORE_PUSH_MS};
    strata_sync_result result;
    c->git_caller = ST_CALLED_BY_GIT;
    if (cli_open(c) != 0 || !git_records_wanted(c, options.remote))
        return 0;
    if (strata_sync(c->s, &options, &result) != STRATA_OK)
        cli_warn(
            c, "the commits are pushed without Strata's records: %s; `strata sync %s` sends those",
            strata_last_error(c->s)->message, options.remote);
    return 0;
}

/* If a save may be missing, the other records still travel, but the sync has failed. */
static int sync_with_all_saves(struct syncing *y)
{
    int code = st_files_catch_up(y->c->s);
    const strata_error error = *strata_last_error(y->c->s);
    int status = sync_all(y);
    if (status != 0 || code == STRATA_OK)
        return status;
    return cli_error(y->c, code, error.hint, "the latest edits may not have been sent: %s",
                     error.message);
}

/* The first sync asks for consent. So a unit comes only after it. */
static int sync_now(struct syncing *y)
{
    struct cli *c = y->c;
    struct sync_unit_report report = {0};
    int status = sync_with_all_saves(y);
    const char *const named[] = {y->unit_remote, NULL};
    const char *const *synced = y->unit_remote != NULL ? named : (const char *const *)y->remotes;
    struct sync_unit_settings settings = {.remote = y->unit_remote,
                                          .interval = cli_value(c, &opt_watch),
                                          .wait = cli_value(c, &opt_wait)};
    if (status == 0 && cli_given(c, &opt_sync_unit))
        status = sync_unit_add(c, settings, synced, &report);
    else if (cli_given(c, &opt_sync_unit))
        cli_note(c, "no service unit was written; fix that, and run this command again");

    json_auto_t *unit = report.json;
    if (report.remedy != NULL)
        cli_warn(c, "%s", report.remedy);

    if (!cli_given(c, &opt_dry_run))
        git_hooks_follow(c);
    st_unfinished_files_tell(c->s);
    if (status == 0 && st_clone_is_ephemeral(c->s))
        shared_files_warn_left_behind(c);

    /* After a failure, the error says all that has changed about the states. */
    json_auto_t *replicas = NULL;
    if (status == 0 && !c->quiet && !cli_given(c, &opt_dry_run))
        (void)out_replica_states(c->s, &replicas);

    int printed = 0;
    if (json_array_size(c->list) > 0)
        printed = cli_pack(c, "{s:b,s:O,s:O*,s:O*}", "dry_run", cli_given(c, &opt_dry_run),
                           "remotes", c->list, "unit", unit, "replica_states", replicas);
    else if (json_array_size(replicas) > 1)
        out_replicas_put(stdout, "replica ", replicas);
    return status != 0 ? status : printed;
}

static int remove_unit(struct cli *c)
{
    bool removed = false;
    int status = sync_unit_remove(c, &removed);
    if (status != 0)
        return status;
    if (!git_records_take_from_service(c))
        return cli_error(c, STRATA_IO, "the unit is gone; run this again",
                         "cannot change Git's configuration, so `git fetch` brings no records");
    if (c->json)
        return cli_pack(c, "{s:b}", "unit_removed", removed);
    return cli_done(c, NULL, "%s",
                    removed ? "removed the sync unit; other commands may still send your edits"
                            : "this replica has no sync unit");
}

static bool has_login(struct cli *c, const char *url)
{
    char *shown = cli_format(c, "%s", url);
    st_git_remove_logins(shown);
    return strcmp(shown, url) != 0;
}

static int run_sync(struct cli *c)
{
    if (cli_given(c, &opt_before_push))
        return before_push(c);
    const char *interval = cli_value(c, &opt_watch);
    bool has_interval = interval != NULL && strcmp(interval, SYNC_WATCH_AUTO) != 0;
    uint64_t interval_ms = has_interval ? cli_duration(c, "--watch", interval) : 0;
    if (has_interval && interval_ms < INTERVAL_MS_MIN)
        cli_usage(c, "--watch must be at least %d s", INTERVAL_MS_MIN / 1000);

    bool adds_unit = cli_given(c, &opt_sync_unit);
    bool repeats = adds_unit || cli_given(c, &opt_watch);
    int mode_count = repeats + cli_given(c, &opt_no_unit) + cli_given(c, &opt_dry_run) +
                     cli_given(c, &opt_retire);
    if (mode_count > 1)
        cli_usage(c, "give only one of --watch (or --unit), --no-unit, --dry-run and --retire");
    bool allows_helper = cli_given(c, &opt_allow_helper);
    if (allows_helper &&
        (c->arg_count == 0 || !cli_given(c, &opt_ledger) || cli_given(c, &opt_dry_run)))
        cli_usage(
            c, "--allow-remote-helper needs REMOTE and --ledger, and does not go with --dry-run");
    if (c->arg_count > 0 && has_login(c, c->args[0]) &&
        (adds_unit || cli_given(c, &opt_git_records)))
        cli_usage(c, "Strata stores no login: add the URL with `git remote add NAME URL`, and use "
                     "that name");
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_no_unit))
        return remove_unit(c);

    bool with_ledger = cli_given(c, &opt_ledger);
    int status = c->arg_count > 0 || with_ledger ? cli_review_secrets(c, c->dir, with_ledger) : 0;
    if (status != 0)
        return status;

    struct syncing y = {.c = c};
    int code =
        c->arg_count > 0 ? add_remote(&y, c->args[0]) : strata_sync_remotes(c->s, add_remote, &y);
    if (code == STRATA_OK && allows_helper)
        code = st_remote_helper_allow(c->s, c->args[0]);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (y.count == 0)
        return cli_usage(c,
                         "no remote has been approved for syncing yet: run `strata share URL`, or "
                         "name one, as in `strata sync origin`");
    if (!cli_given(c, &opt_dry_run))
        sync_unit_announce(c);
    if (repeats && !adds_unit)
        return watch(&y, interval_ms);
    return sync_now(&y);
}

static int cmd_sync(struct cli *c)
{
    int status = run_sync(c);
    st_background_resume(c->s);
    return status;
}

/* clang-format off */
const struct cli_command cli_sync_commands[] = {
    {"sync", "[REMOTE]", 0, 1,
     {&opt_dry_run, &opt_yes, &opt_public, &opt_watch, &opt_sync_unit, &opt_no_unit, &opt_ledger,
      &opt_git_records, &opt_retire, &opt_before_push, &opt_allow_helper},
     "exchange records with other replicas through a Git repository",
     "`strata share` sets up a service that does this for you. Run sync to exchange records now, or "
     "in a clone that has no such service.\n\n"
     "REMOTE is a remote of the clone, or the URL or path of a repository. The default is every "
     "remote that you have agreed to. Whoever can read a remote can read the records, so the first "
     "sync asks for your consent. If anyone can read it, that is a second question, which only "
     "--public answers in a script.\n\n"
     "Sync leaves your branches alone, and is safe to interrupt. --wait limits the time of each "
     "fetch and push. By default, a transfer fails after ten minutes without progress. For more, "
     "see docs/reference/sync.md.",
     {{"strata sync", "with all remotes that were agreed to"},
      {"strata sync origin", "asks only the first time"},
      {"strata sync origin --unit", "and from now on in the background, also after a reboot"},
      {"strata sync origin --dry-run", "show what would be sent, and whether there is news"}},
     cmd_sync, CLI_SYNCS},
    {0},
};
/* clang-format on */
