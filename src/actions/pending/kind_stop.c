/* kind_stop.c - the cases in which a whole copy refuses work: of its state on disk, of the role
 * of the coordinator, and of its cluster. */
#include "actions/pending/cases_internal.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "base/os/disk_space.h"
#include "base/os/file_replace.h"
#include "engine/strong/rules/cluster_state.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define NO_LEDGER    "Claims, locks and once-only operations are refused on this replica."
#define NO_WRITES    "Writes are refused on this replica."
#define WRITES_GO_ON "Writes continue until the limit is reached."

/* The service runs, but reaches no majority. Only its status file knows that. */
#define STOP_NO_MAJORITY STRATA_STOPS
/* The library cannot look for the ledger's stops then, and fails. */
#define STOP_LEDGER_DAMAGED (STRATA_STOPS + 1)
/* It was given up, or deleted. */
#define STOP_LEDGER_GONE (STRATA_STOPS + 2)
/* Warnings: work still goes on. */
#define STOP_EPOCHS_LOW  (STRATA_STOPS + 3)
#define STOP_MEMBER_DOWN (STRATA_STOPS + 4)
/* The ledger is on a Git remote. Their answers name it, so offer_remote_move() adds them. */
#define STOP_REMOTE_STOPPED (STRATA_STOPS + 5)
#define STOP_REMOTE_MOVING  (STRATA_STOPS + 6)
#define STOP_REMOTE_MOVED   (STRATA_STOPS + 7)

/* A restart or an update takes less, and needs no operator. */
#define MEMBER_DOWN_MS 60000

#define MOVE_TO_NEW_WORKSPACE                                                                      \
    {                                                                                              \
        "export", "See how to move to a new workspace", .terminal = true, .call = {                \
            {"help", "export"},                                                                    \
            .subject = "",                                                                         \
            .unguarded = true                                                                      \
        }                                                                                          \
    }

#define ANOTHER_DECIDES                                                                            \
    {                                                                                              \
        "elsewhere", "Another replica is the coordinator", .call = {                               \
            {"coordinator", "ack"},                                                                \
            .subject = ""                                                                          \
        }                                                                                          \
    }

static const struct stop_text {
    enum case_kind kind;
    const char *name, *title, *advice, *meanwhile;
    struct case_answer answers[3];
} texts[] = {
    [STRATA_STOP_DAMAGED] = {CASE_STORAGE,
                             "damaged",
                             "the log of this replica is damaged",
                             "a repair moves damaged parts aside, and deletes nothing",
                             NO_WRITES,
                             {{"repair", "Repair it", .terminal = true,
                               .call = {{"doctor"}, {"--fix"}, .subject = "", .unguarded = true}}}},
    [STRATA_STOP_EPOCHS] = {CASE_STORAGE,
                            "epochs",
                            "this workspace has reached its limit of epochs",
                            "",
                            NO_WRITES,
                            {MOVE_TO_NEW_WORKSPACE}},
    [STOP_EPOCHS_LOW] = {CASE_STORAGE,
                         "epochs-end",
                         "this workspace has to move to a new one before its epochs end",
                         "",
                         WRITES_GO_ON,
                         {MOVE_TO_NEW_WORKSPACE}},
    [STRATA_STOP_DISK_FULL] = {CASE_STORAGE,
                               "disk-full",
                               "the disk of this workspace is full",
                               "free some space on it; Strata then resumes by itself",
                               NO_WRITES,
                               {{0}}},
    [STRATA_STOP_NEW_KEYS] =
        {CASE_COORDINATOR,
         "new-keys",
         "after a recovery, a forced coordinator move or a restore, every new idempotency key "
         "starts in doubt",
         "an operation that only the lost ledger entries recorded would run a second time, so let "
         "the agents retry their unfinished work before you answer",
         "No new operation or spend runs.",
         {{"clear",
           "Let new keys run",
           {{"coordinator", "clear"}, {"--evidence", "TEXT"}, .subject = ""},
           .input = "How do you know that no lost operation will be retried?"}}},
    [STRATA_STOP_SEALED] =
        {CASE_COORDINATOR,
         "sealed",
         "the ledger is sealed for a move to another replica, which may not have accepted it",
         "bring the ledger there with `strata sync --ledger` on both replicas, or with `strata "
         "merge-state`; then run `strata coordinator move --accept` there",
         "There is no coordinator, so claims, locks and once-only operations are refused.",
         {ANOTHER_DECIDES}},
    [STRATA_STOP_SEALED_FOR_HERE] =
        {CASE_COORDINATOR,
         "to-accept",
         "the ledger is sealed for a move to this replica, and waits to be accepted",
         "",
         "There is no coordinator, so claims, locks and once-only operations are refused.",
         {{"accept", "Make this replica the coordinator", .terminal = true,
           .call = {{"coordinator", "move"}, {"--accept"}, .subject = ""}}}},
    [STRATA_STOP_ROLE_LOST] =
        {CASE_COORDINATOR,
         "copied",
         "this replica was copied or restored, so it is no longer the coordinator",
         "with two coordinators, an operation can run twice, so take over only if the original is "
         "gone",
         NO_LEDGER,
         {ANOTHER_DECIDES,
          {"force",
           "The original is gone; make this replica the coordinator",
           {{"coordinator", "move"}, {"--force", "--reason", "TEXT"}, .subject = ""},
           .input = "What happened to it?",
           .terminal = true}}},
    [STRATA_STOP_SERVICE_DOWN] =
        {CASE_CLUSTER,
         "service",
         "the cluster's service does not run on this machine",
         "",
         NO_LEDGER,
         {{"start", "Start it", .terminal = true,
           .call = {{"cluster", "start"}, .subject = "", .unguarded = true}}}},
    [STOP_LEDGER_DAMAGED] =
        {CASE_STORAGE,
         "ledger-damaged",
         "the ledger of this replica is damaged",
         "",
         NO_LEDGER,
         {{"repair", "Repair it", .terminal = true,
           .call = {{"doctor"}, {"--fix"}, .subject = "", .unguarded = true}},
          {"give-up", "No repair helps; give the ledger up", .terminal = true,
           .call = {{"doctor"}, {"--fix", "--give-up-ledger"}, .subject = "", .unguarded = true}}}},
    [STOP_LEDGER_GONE] =
        {CASE_STORAGE,
         "ledger-gone",
         "the ledger of this replica is gone",
         "if another replica has it, `strata merge-state` with that replica's directory restores "
         "it",
         NO_LEDGER,
         {{"force",
           "No replica has it; start a new ledger",
           {{"coordinator", "move"}, {"--force", "--reason", "TEXT"}, .subject = ""},
           .input = "What happened to it?",
           .terminal = true}}},
    [STOP_REMOTE_STOPPED] =
        {CASE_COORDINATOR,
         "remote-stopped",
         "the ledger on the Git remote is stopped: its ref was deleted or rewound, or a replica "
         "took over by force",
         "recover it on the replica where `strata coordinator show` counts the most entries",
         NO_LEDGER,
         {{0}}},
    [STOP_REMOTE_MOVING] = {CASE_COORDINATOR,
                            "remote-moving",
                            "the ledger's move to the Git remote is not finished",
                            "",
                            NO_LEDGER,
                            {{0}}},
    [STOP_REMOTE_MOVED] = {CASE_COORDINATOR,
                           "remote-moved",
                           "the ledger has moved to another repository",
                           "",
                           NO_LEDGER,
                           {{0}}},
    [STOP_NO_MAJORITY] = {CASE_CLUSTER,
                          "unavailable",
                          "the cluster is unavailable",
                          "",
                          NO_LEDGER,
                          {{"look", "See its machines", .terminal = true,
                            .call = {{"cluster", "status"}, .subject = "", .unguarded = true}}}},
    [STOP_MEMBER_DOWN] = {CASE_CLUSTER,
                          "member-down",
                          "a member of the cluster is unreachable",
                          "run `strata cluster start` on that machine; if it is gone for good, see "
                          "`strata help cluster leave`",
                          "The cluster works only while the other members have a quorum.",
                          {{"look", "See its machines", .terminal = true,
                            .call = {{"cluster", "status"}, .subject = "", .unguarded = true}}}},
};

/* --- finding ---------------------------------------------------------------------------------- */

struct stops {
    bool present[STRATA_STOPS];
    uint64_t since_ms[STRATA_STOPS];
};

static int note_stop(void *arg, const strata_stop *stop)
{
    struct stops *stops = arg;
    stops->present[stop->kind] = true;
    stops->since_ms[stop->kind] = stop->since_ms;
    return 0;
}

/* A later move has another generation, and another copy has another place. So each is a new case. */
static json_t *id_of(strata *s, const struct stop_text *text)
{
    strata_coordinator ledger;
    if (text->kind == CASE_COORDINATOR && strata_coordinator_get(s, &ledger) == STRATA_OK)
        return json_sprintf("coordinator:%s/%s:%" PRIx64, text->name, ledger.place,
                            ledger.generation);
    return json_sprintf("%s:%s:0", case_kind_names[text->kind], text->name);
}

static int add_stop(struct case_search *all, int stop, uint64_t since_ms, const char *advice)
{
    const struct stop_text *text = &texts[stop];
    json_auto_t *id = id_of(all->s, text);
    if (id == NULL)
        return STRATA_NO_MEMORY;

    strata_attribute seen;
    bool may_be_intended = stop == STRATA_STOP_SEALED || stop == STRATA_STOP_ROLE_LOST;
    if (may_be_intended &&
        strata_fact_get(all->s, ST_STOPS_SEEN_ENTITY, json_string_value(id), 0, &seen) ==
            STRATA_OK &&
        seen.shown != NULL)
        return STRATA_OK;

    return case_add(all, text->kind, json_string_value(id), text->name, since_ms,
                    json_string(text->title), json_pack("{s:s}", "advice", advice));
}

/* `prime`, `doctor` and `health` ask for these kinds to learn what stops work. A warning does not. */
static bool wants_warnings(const struct case_search *all)
{
    return all->query->kinds != CASE_STOP_KINDS;
}

/* A guest has no vote, and may be a laptop that sleeps. So only members count. */
static int add_if_down(struct case_search *all, const json_t *machine, const json_t *down_since)
{
    const char *name = out_json_get(machine, "name");
    uint64_t since_ms = (uint64_t)json_integer_value(json_object_get(down_since, name));
    bool is_member = strcmp(out_json_get(machine, "role"), "member") == 0;
    bool stays_down = since_ms != 0 && since_ms + MEMBER_DOWN_MS <= st_clock_ms(ST_CLOCK_WALL);
    if (!is_member || !stays_down || !wants_warnings(all))
        return STRATA_OK;

    const struct stop_text *text = &texts[STOP_MEMBER_DOWN];
    json_auto_t *id = json_sprintf("cluster:%s/%s:%" PRIx64, text->name, name, since_ms);
    if (id == NULL)
        return STRATA_NO_MEMORY;
    return case_add(all, text->kind, json_string_value(id), text->name, since_ms,
                    json_sprintf("%s: %s", text->title, name),
                    json_pack("{s:s,s:s}", "advice", text->advice, "machine", name));
}

static int add_outage(struct case_search *all)
{
    struct st_pathname path = st_path_in(strata_state_dir(all->s), ST_CLUSTER_DIR "/status.json");
    char *text = st_file_read(path.text, ST_FILE_SIZE_MAX, NULL);
    json_auto_t *status = text != NULL ? json_loads(text, 0, NULL) : NULL;
    free(text);

    const json_t *overview = json_object_get(status, "overview");
    const json_t *machines = json_object_get(overview, "machines");
    for (size_t i = 0; i < json_array_size(machines); i++) {
        int code =
            add_if_down(all, json_array_get(machines, i), json_object_get(status, "down_since"));
        if (code != STRATA_OK)
            return code;
    }

    const char *advice = out_json_get(status, "failure");
    if (json_is_false(json_object_get(overview, "available")))
        advice = json_string_value(json_array_get(json_object_get(overview, "advice"), 0));
    else if (advice[0] == '\0')
        return STRATA_OK;

    uint64_t since_ms = (uint64_t)st_file_mtime_ns(path.text) / 1000000;
    return add_stop(all, STOP_NO_MAJORITY, since_ms, advice != NULL ? advice : "");
}

static int add_ledger_damage(struct case_search *all)
{
    strata_error why = *strata_last_error(all->s);
    struct st_pathname logs = st_path_in(strata_state_dir(all->s), "strong/log");
    uint64_t since_ms = (uint64_t)st_file_mtime_ns(logs.text) / 1000000;
    all->ledger_damaged = true;
    return add_stop(all, STOP_LEDGER_DAMAGED, since_ms, why.message);
}

static int add_ledger_loss(struct case_search *all)
{
    const char *state = strata_state_dir(all->s);
    bool exists = st_exists(st_path_in(state, "strong").text);
    if (exists || errno != ENOENT)
        return STRATA_OK;

    uint64_t since_ms = (uint64_t)st_file_mtime_ns(state) / 1000000;
    return add_stop(all, STOP_LEDGER_GONE, since_ms, texts[STOP_LEDGER_GONE].advice);
}

/* The stop at the limit of epochs, or the warning before it. Both name the cause. */
static int add_epochs(struct case_search *all, const struct stops *stops)
{
    bool stopped = stops->present[STRATA_STOP_EPOCHS];
    if (!stopped && !wants_warnings(all))
        return STRATA_OK;

    /* If damage hides the count, its own case says so. */
    strata_epochs epochs = {0};
    bool low = false;
    (void)strata_epochs_run_low(all->s, &low, &epochs);
    if (!stopped && !low)
        return STRATA_OK;

    int stop = stopped ? STRATA_STOP_EPOCHS : STOP_EPOCHS_LOW;
    struct st_pathname logs = st_path_in(strata_state_dir(all->s), "log");
    return add_stop(all, stop, (uint64_t)st_file_mtime_ns(logs.text) / 1000000, epochs.text);
}

/* An empty file needs no block, so it can date a full disk. It stays until the disk has recovered. */
static int add_full_disk(struct case_search *all, const struct stops *stops)
{
    const char *state = strata_state_dir(all->s);
    struct st_pathname mark = st_path_in(state, "disk-full");
    bool is_nearly_full = wants_warnings(all) && st_disk_has_at_most(state, ST_DISK_NEARLY_FULL);
    if (!stops->present[STRATA_STOP_DISK_FULL] && !is_nearly_full) {
        if (st_exists(mark.text) && !st_disk_has_at_most(state, ST_DISK_RECOVERED))
            (void)st_file_remove(mark.text);
        return STRATA_OK;
    }

    int code = add_stop(all, STRATA_STOP_DISK_FULL, st_clock_ms(ST_CLOCK_WALL),
                        texts[STRATA_STOP_DISK_FULL].advice);
    st_file_create(mark.text);
    uint64_t since_ms = (uint64_t)st_file_mtime_ns(mark.text) / ST_NS_PER_MS;
    if (code == STRATA_OK && since_ms != 0) {
        case_add_write(case_last(all), since_ms);
        case_alias(case_last(all), case_last(all)->subject, 0); /* the id without that file */
    }
    return code;
}

/* A ledger that is sealed for the remote needs no `--accept`. */
static int add_remote_stop(struct case_search *all, struct stops *stops)
{
    const char *remote = st_remote_ledger_name(all->s);
    if (remote == NULL)
        return STRATA_OK;

    struct st_ledger_home home = {0};
    if (stops->present[STRATA_STOP_SEALED])
        home = st_ledger_home_get(all->s);
    bool is_moving = stops->present[STRATA_STOP_SEALED_FOR_HERE] || home.is_sealed_for_it;
    if (!is_moving && !st_remote_ledger_is_stopped(all->s))
        return STRATA_OK;

    struct st_pathname page = st_path_in(strata_state_dir(all->s), "strong/page");
    uint64_t since_ms = (uint64_t)st_file_mtime_ns(page.text) / ST_NS_PER_MS;
    stops->present[STRATA_STOP_SEALED_FOR_HERE] = false;
    stops->present[STRATA_STOP_SEALED] &= !home.is_sealed_for_it;
    if (home.is_sealed_for_it && !home.is_remote) {
        char advice[1024];
        (void)snprintf(advice, sizeof advice,
                       "run `git remote set-url %s %s`, and then `strata sync %s --ledger`", remote,
                       home.address, remote);
        return add_stop(all, STOP_REMOTE_MOVED, since_ms, advice);
    }

    int stop = is_moving ? STOP_REMOTE_MOVING : STOP_REMOTE_STOPPED;
    return add_stop(all, stop, since_ms, texts[stop].advice);
}

int stop_cases_find(struct case_search *all)
{
    struct stops stops = {0};
    int code = strata_stop_each(all->s, note_stop, &stops);
    if (code == STRATA_DAMAGED)
        code = add_ledger_damage(all);
    else if (code == STRATA_OK)
        code = add_ledger_loss(all);
    if (code == STRATA_OK)
        code = add_remote_stop(all, &stops);
    if (code == STRATA_OK)
        code = refusal_cases_find(all);
    for (int stop = 0; stop < STRATA_STOPS && code == STRATA_OK; stop++)
        if (stops.present[stop] && stop != STRATA_STOP_EPOCHS && stop != STRATA_STOP_DISK_FULL)
            code = add_stop(all, stop, stops.since_ms[stop], texts[stop].advice);
    if (code == STRATA_OK)
        code = add_epochs(all, &stops);
    if (code == STRATA_OK)
        code = add_full_disk(all, &stops);

    /* A service that is down has left an old status, and so may one whose cluster has ended. */
    struct st_pathname machine = st_path_in(strata_state_dir(all->s), ST_CLUSTER_DIR "/machine");
    bool has_service = st_exists(machine.text) && !stops.present[STRATA_STOP_SERVICE_DOWN];
    if (code == STRATA_OK && has_service)
        code = add_outage(all);
    return code;
}

/* --- describing ------------------------------------------------------------------------------- */

static void offer_remote_move(strata *s, struct found_case *c, bool recovers)
{
    const char *remote = st_remote_ledger_name(s);
    const struct case_answer finish[] = {
        {"finish",
         "Finish the move",
         {{"coordinator", "move"}, {"--to-remote", remote}, .subject = ""},
         .terminal = true},
        {0}};
    const struct case_answer recover[] = {{"recover",
                                           "Recover it from this replica",
                                           {{"coordinator", "move"},
                                            {"--to-remote", remote, "--force", "--reason", "TEXT"},
                                            .subject = ""},
                                           .input = "What happened to the remote?",
                                           .terminal = true},
                                          {0}};
    case_offer(c, recovers ? recover : finish);
}

int stop_case_describe(strata *s, struct found_case *c)
{
    if (strcmp(c->subject, CASE_REMOTE_REFUSES) == 0) {
        refusal_case_describe(c);
        return STRATA_OK;
    }

    const struct stop_text *text = texts;
    while (strcmp(text->name, c->subject) != 0)
        text++;

    strata_coordinator ledger;
    if (text == &texts[STRATA_STOP_SEALED] && strata_coordinator_get(s, &ledger) == STRATA_OK)
        case_show(c, "sealed for", ledger.successor);
    case_show(c, "advice", out_json_get(c->evidence, "advice"));
    case_offer(c, text->answers);
    if (text == &texts[STOP_REMOTE_STOPPED] || text == &texts[STOP_REMOTE_MOVING])
        offer_remote_move(s, c, text == &texts[STOP_REMOTE_STOPPED]);
    case_say_meanwhile(c, text->meanwhile);
    return text == &texts[STRATA_STOP_NEW_KEYS] ? new_keys_case_describe(s, c) : STRATA_OK;
}
