/* cmd_status.c - the workspace as a whole: status, health, merge-state. */
#include "actions/output/job_instructions.h"
#include "actions/output/landing_output.h"
#include "actions/output/pause_output.h"
#include "actions/output/replica_output.h"
#include "actions/output/run_records.h"
#include "actions/output/run_waits.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/tones.h"
#include "actions/pending/cases.h"
#include "api/internal/attention.h"
#include "api/internal/front_files.h"
#include "api/internal/front_stats.h"
#include "api/internal/front_storage.h"
#include "api/internal/git_remotes.h"
#include "api/internal/people.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/unfinished_files.h"
#include "api/internal/workspace_format.h"
#include "frontends/cli/cluster/cli_cluster.h"
#include "frontends/cli/common/unsent_records.h"
#include "frontends/cli/operator/full_disk.h"
#include "frontends/cli/operator/sharing_warnings.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

static const struct cli_option opt_adopt = {
    "--adopt", 0, NULL, "receive the records even if they belong to another workspace", 0};
static const struct cli_option opt_stats = {"--stats", 0, NULL,
                                            "add ids, sizes and the checksum; with --json, the "
                                            "operations by layer and the age of each sync",
                                            0};

/* Of the running tasks, and of the pending items. With more, the overview would not fit a screen. */
#define NAMED_MAX 5
/* Most writes end sooner, and are not worth a line. */
#define UNFINISHED_MS_MIN 60000

/* --- status ----------------------------------------------------------------------------------- */

/* What keeps a run from getting on. */
struct standstill {
    json_t *pauses, *waits, *landing;
    json_t *run, *stalled; /* NULL: there is none */
    json_t *replicas;      /* NULL: the workspace is not shared */
    json_t *unfinished;    /* NULL: no file has waited long for its writer */
    json_t *warnings;      /* NULL: there is none */
    json_t *people;        /* NULL: no Git user is known */
    bool is_shared;
    struct say_words disk;
    const char *doubts_elsewhere;
};

static void standstill_release(struct standstill *still)
{
    json_decref(still->pauses);
    json_decref(still->waits);
    json_decref(still->landing);
    json_decref(still->run);
    json_decref(still->stalled);
    json_decref(still->replicas);
    json_decref(still->unfinished);
    json_decref(still->warnings);
    json_decref(still->people);
}

static void add_unfinished(void *arg, const char *path, uint64_t since_ms)
{
    json_t **files = arg;
    if (since_ms + UNFINISHED_MS_MIN > st_clock_ms(ST_CLOCK_WALL))
        return;
    if (*files == NULL)
        *files = json_array();
    (void)cli_append(*files,
                     json_pack("{s:s,s:o}", "file", path, "since", out_json_time(since_ms)));
}

static void add_person(void *arg, const char *agent, const char *replica, const char *user)
{
    json_t **people = arg;
    if (*people == NULL)
        *people = json_array();
    (void)cli_append(*people, json_pack("{s:s,s:s,s:o}", "agent", agent, "replica", replica,
                                        "author", cli_string(user)));
}

static int standstill_read(struct cli *c, struct standstill *still)
{
    if (!c->json) {
        still->disk = full_disk_text(c);
        still->doubts_elsewhere = out_doubts_elsewhere(c->s);
    }

    struct run_record run;
    if (run_record_find(c->s, RUN_LATEST, &run))
        still->run = run_record_json(&run);
    still->stalled = diagnose_stalled(c->s, NAMED_MAX);
    st_unfinished_file_each(c->s, add_unfinished, &still->unfinished);
    still->is_shared = is_shared_folder(c);
    still->warnings = sharing_warnings(c, true);

    int code = out_pauses(c->s, &still->pauses);
    if (code == STRATA_OK)
        code = run_waits_json(c->s, &still->waits);
    if (code == STRATA_OK)
        code = out_replica_states(c->s, &still->replicas);
    if (code == STRATA_OK && !c->json)
        code = out_landing_glance(c->s, NULL, &still->landing);
    if (code == STRATA_OK && c->json)
        code = st_people_each(c->s, add_person, &still->people);
    return code;
}

static void put_standstill(struct cli *c, const struct standstill *still)
{
    /* The client of a run's agent would deny that command. */
    struct st_job_note job;
    const char *more = job_of_caller(c->s, c->agent, &job) ? "" : " (strata report)";

    if (still->run != NULL)
        cli_line("run        %s%s", run_record_state(still->run).text, more);
    for (size_t i = 0; i < json_array_size(still->pauses); i++)
        tone_line(stdout, TONE_ATTENTION, "paused     %s",
                  out_pause_text(json_array_get(still->pauses, i)).text);
    for (size_t i = 0; i < json_array_size(still->waits); i++)
        cli_line("run        %s", run_wait_text(json_array_get(still->waits, i)).text);
    if (still->disk.text[0] != '\0')
        tone_line(stdout, TONE_BAD, "disk       %s", still->disk.text);
    if (out_landing_current(still->landing) != NULL)
        cli_line("landing    %s", out_landing_summary(still->landing).text);
}

static json_t *totals_json(const strata_task_totals *t)
{
    return json_pack("{s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I}", "total", (json_int_t)t->tasks,
                     "ready", (json_int_t)t->available, "claimed", (json_int_t)t->claimed,
                     "waiting", (json_int_t)t->waiting, "deferred", (json_int_t)t->deferred, "held",
                     (json_int_t)t->held, "done", (json_int_t)t->done, "failed",
                     (json_int_t)t->failed, "cancelled", (json_int_t)t->cancelled);
}

/* Prints "3 ready, 1 held" for an object with counts by state. Returns what comes before a further count. */
static const char *put_counts(const char *before, json_t *counts)
{
    for (void *at = json_object_iter(counts); at != NULL; at = json_object_iter_next(counts, at)) {
        json_int_t count = json_integer_value(json_object_iter_value(at));
        if (count == 0)
            continue;
        cli_put("%s%lld %s", before, count, json_object_iter_key(at));
        before = ", ";
    }
    return before;
}

/* "tasks      3 ready, 1 claimed, 2 waiting, 40 done": the states are those of `list`. */
static void put_totals(const strata_task_totals *t, json_t *held_states)
{
    if (t->tasks == 0)
        return;

    json_auto_t *open = json_pack("{s:I,s:I,s:I,s:I}", "ready", (json_int_t)t->available, "claimed",
                                  (json_int_t)t->claimed, "waiting", (json_int_t)t->waiting,
                                  "deferred", (json_int_t)t->deferred);
    json_auto_t *finished = json_pack("{s:I,s:I,s:I}", "done", (json_int_t)t->done, "failed",
                                      (json_int_t)t->failed, "cancelled", (json_int_t)t->cancelled);
    const char *before = put_counts("tasks      ", open);
    before = put_counts(before, held_states);
    (void)put_counts(before, finished);
    cli_line("%s", t->failed > 0 ? " (tasks that depend on a failed one keep waiting)" : "");
}

/* Members exchange records all the time. So a reachable one is in sync now, and this one is as current
 * as its latest contact. 0: the cluster does not tell. */
static uint64_t last_exchange_ms(const json_t *service, const strata_replica_info *r,
                                 uint64_t now_ms)
{
    const json_t *machines = json_object_get(json_object_get(service, "overview"), "machines");
    uint64_t latest_ms = 0;
    for (size_t i = 0; i < json_array_size(machines); i++) {
        const json_t *machine = json_array_get(machines, i);
        const char *name = out_json_get(machine, "name");
        bool tells = r->self || strcmp(name, r->name) == 0;
        if (!tells || cluster_flag(machine, "self"))
            continue;

        uint64_t down_ms = cluster_number(json_object_get(service, "down_since"), name);
        latest_ms = MAX(latest_ms, cluster_flag(machine, "reachable") ? now_ms : down_ms);
    }
    return latest_ms;
}

/* Through Git, another replica's sync shows only in the records that it has sent. */
static void add_sync(json_t *syncs, const json_t *service, const strata_replica_info *r,
                     uint64_t own_ms)
{
    uint64_t now_ms = out_now_ms();
    uint64_t by_git_ms = r->self ? own_ms : r->last_ms;
    uint64_t by_cluster_ms = last_exchange_ms(service, r, now_ms);
    uint64_t synced_ms = MAX(by_git_ms, by_cluster_ms);
    if (synced_ms == 0)
        return;

    uint64_t age_ms = now_ms - MIN(synced_ms, now_ms);
    (void)cli_append(syncs, json_pack("{s:s,s:s,s:b,s:I}", "id", r->id, "name", r->name, "self",
                                      r->self, "age_ms", (json_int_t)age_ms));
}

static json_t *stats_json(const strata_status *st, const struct st_stats *stats)
{
    json_auto_t *service = NULL;
    if (cli_service_holds_lock(st->state_dir))
        service = cluster_read(cluster_file(st->state_dir, "status.json").text);

    /* The list of replicas lacks this one until it has a record. */
    json_t *syncs = json_array();
    const strata_replica_info self = {.id = st->replica, .name = st->name, .self = true};
    add_sync(syncs, service, &self, stats->synced_ms);
    for (size_t i = 0; i < st->replica_count; i++)
        if (!st->replicas[i].self)
            add_sync(syncs, service, &st->replicas[i], 0);

    return json_pack("{s:{s:I,s:I,s:I},s:o,s:o}", "operations", "eventual",
                     (json_int_t)stats->eventual, "causal", (json_int_t)stats->causal, "strong",
                     (json_int_t)stats->strong, "since", out_json_time(stats->since_ms), "syncs",
                     syncs);
}

/* A saved file becomes a record with the next command, so each remote lacks that too. */
static json_t *unsent_json(struct cli *c, const json_t *replicas)
{
    const json_t *changes = json_object_get(json_array_get(replicas, 0), "unsent");
    json_int_t unrecorded = json_integer_value(json_object_get(changes, "unrecorded"));
    json_t *remotes = unsent_records_json(c);
    for (size_t i = 0; i < json_array_size(remotes); i++) {
        json_t *records = json_object_get(json_array_get(remotes, i), "records");
        (void)json_integer_set(records, json_integer_value(records) + unrecorded);
    }
    return remotes;
}

static int status_json(struct cli *c, const strata_status *st, const strata_task_totals *tasks,
                       json_t *waiting, const struct standstill *still,
                       const struct st_stats *stats)
{
    json_t *counts = json_object_get(waiting, "counts");
    json_t *replicas = json_array();
    for (size_t i = 0; i < st->replica_count; i++) {
        const strata_replica_info *r = &st->replicas[i];
        json_t *o = json_pack("{s:s,s:s,s:b,s:I,s:o,s:I,s:s}", "id", r->id, "name", r->name, "self",
                              r->self, "records", (json_int_t)r->records, "last_at",
                              out_json_time(r->last_ms), "ahead_ms", (json_int_t)r->ahead_ms,
                              "version", r->version);
        (void)cli_append(replicas, o);
    }

    json_t *asked_stats = cli_given(c, &opt_stats) ? stats_json(st, stats) : NULL;
    json_t *waits = json_array_size(still->waits) > 0 ? still->waits : NULL;
    return cli_pack(
        c,
        "{s:s,s:s,s:s,s:o,s:i,s:i,s:s,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:o,s:b,s:b,s:O,s:O,s:s?,s:o,s:O,"
        "s:"
        "O,s:o?,s:O,s:o,s:O*,s:o*,s:O*,s:O*,s:O*,s:O*,s:O*,s:O*}",
        "workspace", st->workspace, "replica", st->replica, "name", st->name, "state_dir",
        cli_string(st->state_dir), "epoch", (int)st->epoch, "format", (int)st_format_number(c->s),
        "digest", st->digest, "records", (json_int_t)st->records, "attributes",
        (json_int_t)st->attributes, "pending", (json_int_t)st->pending, "unseen",
        (json_int_t)st->unseen, "waiting", (json_int_t)st->waiting, "quarantined_bytes",
        (json_int_t)st->quarantined, "log_bytes", (json_int_t)st->log_size, "replicas", replicas,
        "read_only", st->read_only, "index_behind", st->index_behind, "operations_in_doubt",
        json_object_get(counts, "doubt"), "operations_to_approve",
        json_object_get(counts, "approval"), "agent", c->agent, "tasks", totals_json(tasks),
        "needs_you", json_object_get(waiting, "total"), "counts", counts, "cluster",
        cli_cluster_overview(c), "pauses", still->pauses, "unsent", unsent_json(c, still->replicas),
        "run_waits", waits, "stats", asked_stats, "run", still->run, "stalled", still->stalled,
        "replica_states", still->replicas, "unfinished_files", still->unfinished, "warnings",
        still->warnings, "people", still->people);
}

static const char *size_text(struct cli *c, uint64_t bytes)
{
    if (bytes < 10000)
        return cli_format(c, "%" PRIu64 " bytes", bytes);
    if (bytes < 10000000)
        return cli_format(c, "%" PRIu64 " kB", bytes / 1000);
    return cli_format(c, "%" PRIu64 " MB", bytes / 1000000);
}

static void put_writer(const strata_replica_info *r)
{
    cli_put("           %s by %s (%s)", say_count(r->records, "record", "records").text, r->name,
            r->id);
    if (r->last_ms != 0)
        cli_put(", last %s", say_age(r->last_ms).text);
    (void)putchar('\n');
}

/* "pending    3 (strata pending): 1 in doubt, 2 failed" */
static void put_waiting(const json_t *waiting, const json_t *stalled, const char *elsewhere)
{
    static const char *const words[CASE_KINDS] = {[CASE_CONFLICT] = "in conflict",
                                                  [CASE_OVERLAP] = "overlapping",
                                                  [CASE_DOUBT] = "in doubt",
                                                  [CASE_APPROVAL] = "to approve",
                                                  [CASE_FAILED] = "failed",
                                                  [CASE_REVIEW] = "to review",
                                                  [CASE_SILENT] = "silent",
                                                  [CASE_REMOVAL] = "with missing lines",
                                                  [CASE_COMMAND] = "about failed commands",
                                                  [CASE_STORAGE] = "about the storage",
                                                  [CASE_COORDINATOR] = "about the coordinator",
                                                  [CASE_CLUSTER] = "about the cluster",
                                                  [CASE_RECURRING] = "about a recurring task",
                                                  [CASE_QUESTION] = "to answer",
                                                  [CASE_STOPPED] = "about a stopped worker",
                                                  [CASE_KEY] = "about a key",
                                                  [CASE_FILE] = "about files",
                                                  [CASE_DELETION] = "about a large removal",
                                                  [CASE_LATE] = "about a refused result",
                                                  [CASE_DEPENDENCY] = "about a dependency",
                                                  [CASE_STRANDED] = "about a stranded task",
                                                  [CASE_REPLICA] = "about a replica",
                                                  [CASE_QUARANTINE] =
                                                      "about a ledger in quarantine",
                                                  [CASE_CYCLE] = "about a cycle of tasks"};
    const json_t *counts = json_object_get(waiting, "counts");
    const char *before = " (strata pending): ";
    json_int_t total = json_integer_value(json_object_get(waiting, "total")) +
                       json_integer_value(json_object_get(stalled, "count"));
    tone_set(stdout, total > 0 ? TONE_ATTENTION : TONE_PLAIN);
    cli_put("pending    %lld", total);
    for (int kind = 0; kind < CASE_KINDS; kind++) {
        json_int_t count = json_integer_value(json_object_get(counts, case_kind_names[kind]));
        if (count == 0)
            continue;
        cli_put("%s%lld %s", before, count,
                words[kind] != NULL ? words[kind] : case_kind_names[kind]);
        before = ", ";
    }
    if (stalled != NULL)
        cli_put("%s%s that only you can move", before,
                say_count((uint64_t)json_integer_value(json_object_get(stalled, "count")), "task",
                          "tasks")
                    .text);
    tone_set(stdout, TONE_PLAIN);
    cli_line("%s", total == 0 ? elsewhere : "");

    const json_t *cases = json_object_get(waiting, "cases");
    for (size_t i = 0; i < json_array_size(cases); i++)
        cli_line("           %s", out_json_get(json_array_get(cases, i), "title"));

    const json_t *tasks = json_object_get(stalled, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++)
        cli_line("           %s", diagnosis_line(json_array_get(tasks, i)).text);
}

/* A shared folder runs unattended, so its overview begins with what is wrong. */
static void put_problems(const json_t *waiting, const struct standstill *still)
{
    sharing_warnings_put("warning    ", still->warnings, still->replicas);
    if (!still->is_shared)
        return;

    for (size_t i = 0; i < json_array_size(still->replicas); i++) {
        json_t *replica = json_array_get(still->replicas, i);
        if (!out_replica_is_blocked(replica))
            continue;

        tone_line(stdout, TONE_BAD, "warning    %s: %s", out_json_get(replica, "name"),
                  out_json_get(replica, "why"));
        if (i == 0) /* this replica, whose reason may be a long error of Git */
            (void)out_json_set(replica, "text", json_string("blocked; see the warning above"));
    }
    put_waiting(waiting, still->stalled, still->doubts_elsewhere);
}

static int put_claimed(void *arg, const strata_task *t)
{
    struct cli *c = arg;
    cli_line("%-10s %s  %s (%s)", c->listed == 0 ? "running" : "", t->id, t->title,
             out_author_on(t->holder, st_task_other_machine(c->s, t)).text);
    c->listed++;
    return 0;
}

static int put_executing(void *shown, const strata_operation *o)
{
    uint64_t *count = shown;
    cli_line("%-10s operation %s (%s)", *count == 0 ? "running" : "", o->key, o->holder);
    ++*count;
    return 0;
}

static int put_running(struct cli *c, uint64_t claimed)
{
    bool sees_claims =
        strata_ledger_is_shared(c->s) || strata_coordinator_here(c->s) != STRATA_UNAVAILABLE;
    if (!sees_claims) {
        cli_line("running    known only on the coordinator (strata coordinator show)");
        return STRATA_OK;
    }

    const strata_task_query query = {
        .size = sizeof query, .view = STRATA_TASKS_CLAIMED, .limit = NAMED_MAX};
    int code = claimed > 0 ? strata_task_each(c->s, &query, put_claimed, c) : STRATA_OK;
    uint64_t shown = c->listed;
    if (code != STRATA_OK)
        return code;

    /* `claimed` includes cancelled tasks whose holders have not yet noticed. */
    if (shown == NAMED_MAX && claimed > shown)
        cli_line("           and %" PRIu64 " more (strata board)", claimed - shown);

    /* The overview must also work while the ledger cannot be read. */
    uint64_t tasks_shown = shown;
    (void)strata_op_each(c->s, STRATA_OP_EXECUTING, NULL, NAMED_MAX, put_executing, &shown);
    if (shown - tasks_shown == NAMED_MAX)
        cli_line("           all operations: strata op list");
    if (shown == 0)
        tone_line(stdout, TONE_QUIET, "running    no task is claimed");
    return STRATA_OK;
}

static uint64_t percent(uint64_t part, uint64_t total)
{
    return (part * 100 + total / 2) / total;
}

/* "layers     80% eventual, 15% causal, 5% strong, of 200 operations" */
static void put_layers(const struct st_stats *stats)
{
    uint64_t total = stats->eventual + stats->causal + stats->strong;
    if (total == 0)
        return;

    tone_put(stdout, TONE_QUIET,
             "layers     %" PRIu64 "%% eventual, %" PRIu64 "%% causal, %" PRIu64 "%% strong, of %s",
             percent(stats->eventual, total), percent(stats->causal, total),
             percent(stats->strong, total), say_count(total, "operation", "operations").text);
    if (stats->since_ms != 0)
        tone_put(stdout, TONE_QUIET, "; the count began %s", say_age(stats->since_ms).text);
    (void)putchar('\n');
}

static void put_unsent(const json_t *self)
{
    const json_t *unsent = json_object_get(self, "unsent");
    if (json_integer_value(json_object_get(unsent, "count")) == 0)
        return;

    bool has_remote = json_object_get(self, "remote") != NULL;
    tone_line(stdout, TONE_HEADING, "unsent     %s%s", out_changes_count(unsent).text,
              has_remote ? " (strata sync)" : "");
    out_changes_put(stdout, "           ", unsent);
}

static int note_guess(void *has_guessed, const struct st_problem_file *file)
{
    *(bool *)has_guessed |= file->guess != NULL;
    return STRATA_OK;
}

static void put_guesses(strata *s)
{
    bool has_guessed = false;
    (void)st_problem_file_each(s, note_guess, &has_guessed);
    if (has_guessed)
        cli_line("guessed    what a writer had read; hooks can tell Strata (strata init --agents)");
}

static void put_attention(struct cli *c, const strata_status *st, uint64_t losses,
                          const json_t *waiting, const struct standstill *still)
{
    if (!still->is_shared)
        put_waiting(waiting, still->stalled, still->doubts_elsewhere);
    if (losses > 0)
        cli_line("unseen     %" PRIu64 " (strata pending --unseen)", losses);
    put_guesses(c->s);
    if (st->waiting > 0)
        (void)printf("waiting    %s from other replicas, until the earlier ones arrive\n",
                     say_count(st->waiting, "record", "records").text);
    put_unsent(json_array_get(still->replicas, 0));
    for (size_t i = 0; i < json_array_size(still->unfinished); i++) {
        const json_t *file = json_array_get(still->unfinished, i);
        cli_line("unfinished %s: a program began to write it %s, and still has it open",
                 out_json_get(file, "file"), say_age(out_json_get_ms(file, "since")).text);
    }
    if (st->quarantined > 0)
        tone_line(stdout, TONE_BAD, "moved away %s of damaged log (strata doctor)",
                  size_text(c, st->quarantined));
}

static void put_excessive_histories(struct cli *c)
{
    struct st_large_histories all;
    (void)st_large_histories_get(c->s, ST_EXCESSIVE_HISTORY_SIZE, &all);
    for (const struct st_large_history *one = all.list; one < all.list + all.count; one++)
        if (one->advice[0] != '\0')
            cli_line("history    of %s takes %s: %s", one->path, size_text(c, one->size),
                     one->advice);
}

/* A command that has not fetched says how old its picture of claims and operations is. */
static void put_remote_ledger(strata *s, const char *before)
{
    struct say_words age = out_ledger_age(s);
    if (age.text[0] != '\0')
        tone_line(stdout, TONE_QUIET, "%s%s", before, age.text);
}

static void put_stats(struct cli *c, const strata_status *st)
{
    cli_line("workspace  %s", st->workspace);
    cli_line("this one   %s (%s)", st->name, st->replica);
    cli_line("attributes %" PRIu64, st->attributes);
    cli_line("records    %" PRIu64 ", %s", st->records, size_text(c, st->log_size));
    for (size_t i = 0; i < st->replica_count; i++)
        put_writer(&st->replicas[i]);
    cli_line("checksum   %s (equal on replicas that have the same data)", st->digest);
}

static void put_clocks(const strata_status *st)
{
    for (const strata_replica_info *r = st->replicas; r < st->replicas + st->replica_count; r++)
        if (r->ahead_ms > 0)
            tone_line(stdout, TONE_ATTENTION, "clock      %s: its clock is %s ahead of this one",
                      r->name, say_span((uint64_t)r->ahead_ms).text);
}

static void put_workspace(struct cli *c, const strata_status *st, const json_t *replicas)
{
    tone_line(stdout, TONE_QUIET, "state      %s%s", st->state_dir,
              st->read_only ? " (read-only here)" : "");
    tone_line(stdout, TONE_QUIET, "agent      %s",
              c->agent != NULL ? c->agent : "none (--agent, STRATA_AGENT)");
    out_replicas_put(stdout, "replica    ", replicas);
    put_clocks(st);
    put_remote_ledger(c->s, "ledger     ");
    json_auto_t *cluster = cli_cluster_overview(c);
    if (cluster != NULL)
        cli_put_cluster(cluster);
    if (cli_given(c, &opt_stats))
        put_stats(c, st);
    if (st->index_behind)
        cli_note(c, "the index is in use; this answer came from the log");
}

static int cmd_status(struct cli *c)
{
    strata_status st = {0};
    strata_task_totals tasks = {0};
    struct st_stats stats = {0};
    json_auto_t *waiting = NULL;
    struct case_query query = {.limit = NAMED_MAX, .brief = true, .for_people = !c->json};
    int code = cases_list(c->s, &query, &waiting);
    ST_AUTO(standstill_release) struct standstill still = {0};
    if (code == STRATA_OK)
        code = standstill_read(c, &still);
    if (code == STRATA_OK)
        code = strata_task_totals_get(c->s, &tasks);
    json_auto_t *held_states = NULL;
    if (code == STRATA_OK && !c->json)
        code = count_held_states(c->s, tasks.held, &held_states);
    if (code == STRATA_OK && (!c->json || cli_given(c, &opt_stats)))
        code = st_stats_get(c->s, &stats);
    if (code == STRATA_OK && !c->json) {
        put_problems(waiting, &still);
        code = put_running(c, tasks.claimed);
    }
    uint64_t losses = 0;
    if (code == STRATA_OK && !c->json)
        (void)st_unseen_count_losses(c->s, &losses);

    /* The status is lent until the next read, so it comes last. */
    if (code == STRATA_OK)
        code = strata_status_get(c->s, &st);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return status_json(c, &st, &tasks, waiting, &still, &stats);

    put_standstill(c, &still);
    put_attention(c, &st, losses, waiting, &still);
    put_totals(&tasks, held_states);
    if (!still.is_shared || cli_given(c, &opt_stats))
        put_layers(&stats);
    (void)putchar('\n');
    put_workspace(c, &st, still.replicas);
    put_excessive_histories(c); /* last, because it ends the loan of `st` */
    return 0;
}

/* --- health ----------------------------------------------------------------------------------- */

static int cmd_health(struct cli *c)
{
    json_auto_t *stops = NULL;
    const struct case_query query = {.kinds = CASE_STOP_KINDS, .limit = 1, .brief = true};
    st_remote_ledger_ask_again(c->s);
    int code = cases_list(c->s, &query, &stops);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    const json_t *stop = json_array_get(json_object_get(stops, "cases"), 0);
    if (stop != NULL)
        return cli_error(c, STRATA_UNAVAILABLE, "`strata pending` says what to do", "%s",
                         out_json_get(stop, "title"));

    /* A replica whose coordinator is another one has no quorum to lose. */
    bool has_left = st_remote_ledger_is_left(c->s);
    code = has_left ? STRATA_OK : strata_ledger_catch_up(c->s, true);
    bool follows = code == STRATA_UNAVAILABLE && !strata_ledger_is_shared(c->s);
    if (code != STRATA_OK && !follows)
        return cli_fail(c, code);

    json_auto_t *replicas = NULL;
    code = out_replica_states(c->s, &replicas);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    json_auto_t *warnings = sharing_warnings(c, false);
    if (c->json)
        return cli_pack(c, "{s:b,s:O*,s:O*}", "strong", !follows && !has_left, "replica_states",
                        replicas, "warnings", warnings);
    if (c->quiet)
        return 0;

    const char *verdict = "healthy";
    if (!out_replicas_agree(replicas))
        verdict = "this replica works, but the replicas may differ";
    else if (warnings != NULL)
        verdict = "this replica works, but needs attention";
    cli_line("%s%s%s", verdict, follows ? "; claims, locks and `once` need the coordinator" : "",
             out_doubts_elsewhere(c->s));
    sharing_warnings_put("  ", warnings, replicas);
    out_replicas_put(stdout, "  ", replicas);
    if (has_left)
        put_remote_ledger(c->s, "  the ledger is ");
    return 0;
}

/* --- merge-state ------------------------------------------------------------------------------ */

static int cmd_merge_state(struct cli *c)
{
    strata_merge_result r = {0};
    int code = strata_merge_state(c->s, c->args[0], cli_given(c, &opt_adopt), &r);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:I,s:I,s:I,s:I,s:I}", "records", (json_int_t)r.records, "writers",
                        (json_int_t)r.writers, "waiting", (json_int_t)r.waiting, "pending_before",
                        (json_int_t)r.pending_before, "pending", (json_int_t)r.pending_after);
    if (r.records == 0)
        (void)puts("that replica has nothing new");
    else
        cli_line("received %s; %" PRIu64 " pending%s",
                 say_count(r.records, "record", "records").text, r.pending_after,
                 r.pending_after > 0 ? " (strata pending)" : out_doubts_elsewhere(c->s));
    if (r.waiting > 0)
        cli_note(c, "%s for earlier ones that the other replica does not have",
                 say_count(r.waiting, "record waits", "records wait").text);
    return 0;
}

/* clang-format off */
const struct cli_command cli_status_commands[] = {
    {"status", "", 0, 0, {&opt_stats},
     "show an overview of the workspace",
     "It begins with what is running, what needs attention, and the changes that are not sent yet. "
     "In a shared folder, warnings and pending items come first. "
     "A replica is up to date once it has confirmed every change that is here. `layers` gives the share of eventual "
     "(facts, files), causal (tasks, messages) and strong (claims, locks, `once`) operations; a shared folder has that line only with --stats.",
     {{"strata status", "for people"},
      {"strata status --json", "for programs: .data.pending, .data.replica, ..."}},
     cmd_status, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"health", "", 0, 0, {NULL},
     "check that this replica can work, for monitoring",
     "Fails if the disk is full, a log is damaged, the coordinator needs an operator, a Git remote "
     "refuses this replica, or the ledger is unreachable. A replica that is behind or a stopped sync service is named, and does "
     "not change the exit code. `strata serve` offers the same check as /health.",
     {{"strata health --wait 2s", "wait 2 seconds for the quorum"}},
     cmd_health, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"merge-state", "DIR", 1, 1, {&opt_adopt},
     "receive the records of another replica of this workspace",
     "DIR is the other replica's state directory, or a directory that contains it. Strata only "
     "reads DIR. It is safe to run this again.",
     {{"strata merge-state /mnt/usb/project", "from a replica on a USB stick"}},
     cmd_merge_state, CLI_OPENS},
    {0},
};
/* clang-format on */
