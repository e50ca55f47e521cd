/* kind_recovery.c - what a recovery or a forced move leaves to a person: the evidence of the case
 * "new-keys", and a case for each ledger that went to quarantine. */
#include "actions/pending/cases_internal.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"
#include "api/internal/service_recovery.h"
#include "base/os/file_replace.h"
#include "engine/strong/rules/cluster_state.h"

#include <stdlib.h>

/* More keys than a person checks for one answer. The others keep their own cases. */
#define LISTED_MAX 100

static int add_line(json_t *list, json_t *line)
{
    return json_array_append_new(list, line) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static void show_lines(struct found_case *c, const char *label, const json_t *lines)
{
    size_t count = json_array_size(lines);
    for (size_t i = 0; i < count && i < LISTED_MAX; i++)
        case_show(c, label, json_string_value(json_array_get(lines, i)));

    json_auto_t *more =
        count > LISTED_MAX ? json_sprintf("and %zu more", count - LISTED_MAX) : NULL;
    if (more != NULL)
        case_show(c, label, json_string_value(more));
}

/* --- what is left ----------------------------------------------------------------------------- */

struct leftovers {
    json_t *unstarted, *started, *budgets, *locks; /* names */
};

static int note_doubt(void *arg, const strata_operation *o)
{
    const struct leftovers *left = arg;
    return add_line(st_recovery_is_unstarted(o) ? left->unstarted : left->started,
                    json_string(o->key));
}

static int note_frozen(void *names, const strata_budget *b)
{
    bool is_whole = b->agents[0] == '\0' && b->tasks[0] == '\0';
    return b->frozen && is_whole ? add_line(names, json_string(b->name)) : STRATA_OK;
}

static int note_lock(void *lines, const strata_lock *l)
{
    if (!l->held)
        return STRATA_OK;
    return add_line(lines, json_pack("{s:s,s:s,s:I}", "name", l->name, "holder", l->holder,
                                     "left_ms", (json_int_t)l->left_ms));
}

static json_t *new_list(struct found_case *c, const char *name)
{
    case_set(c, c->evidence, name, json_array());
    return json_object_get(c->evidence, name);
}

static void show_advised(struct found_case *c, const char *label, const json_t *names,
                         const char *advice)
{
    json_auto_t *lines = json_array();
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        c->failed |= add_line(lines, out_json_line("%s: %s", name, advice)) != STRATA_OK;
    }
    show_lines(c, label, lines);
}

static void show_locks(struct found_case *c, const json_t *locks)
{
    json_auto_t *lines = json_array();
    for (size_t i = 0; i < json_array_size(locks); i++) {
        const json_t *lock = json_array_get(locks, i);
        uint64_t left_ms = (uint64_t)json_integer_value(json_object_get(lock, "left_ms"));
        json_t *line =
            out_json_line("%s: held by %s, for another %s at most", out_json_get(lock, "name"),
                          out_json_get(lock, "holder"), say_span(left_ms).text);
        c->failed |= add_line(lines, line) != STRATA_OK;
    }
    show_lines(c, "lock", lines);
}

/* The service names the machines of the old cluster that this one still looks for. */
static void show_absent(strata *s, struct found_case *c)
{
    struct st_pathname path = st_path_in(strata_state_dir(s), ST_CLUSTER_DIR "/status.json");
    char *text = st_file_read(path.text, ST_FILE_SIZE_MAX, NULL);
    json_auto_t *status = text != NULL ? json_loads(text, 0, NULL) : NULL;
    free(text);

    json_auto_t *names = json_array();
    const json_t *absent = json_object_get(status, "absent");
    for (size_t i = 0; i < json_array_size(absent); i++)
        if (json_is_string(json_array_get(absent, i)))
            c->failed |= json_array_append(names, json_array_get(absent, i)) != 0;
    show_advised(c, "machine", names,
                 "if it still works, let it join first; its ledger may have these keys");
}

/* The answer names each key. So it covers none that came after the person's look, and the person can
 * take one out. */
static void offer_retries(struct found_case *c, const json_t *keys)
{
    static const struct case_answer answers[] = {
        {"retry",
         "None of the unstarted keys has run; let them and new keys run",
         {{"coordinator", "clear"}, {"--evidence", "TEXT"}, .subject = ""},
         .input =
             "How do you know that they have not run, and that no lost operation will be retried?"},
        {0},
    };
    case_offer(c, answers);

    json_t *answer = json_array_get(c->answers, json_array_size(c->answers) - 1);
    json_t *argv = json_object_get(answer, "argv");
    for (size_t i = 0; i < json_array_size(keys) && i < LISTED_MAX; i++) {
        const char *key = json_string_value(json_array_get(keys, i));
        c->failed |= add_line(argv, json_sprintf("--retry=%s", key)) != STRATA_OK;
    }
    case_set(c, answer, "command", case_command_json(argv));
}

int new_keys_case_describe(strata *s, struct found_case *c)
{
    struct leftovers left = {.unstarted = new_list(c, "unstarted_keys")};
    left.started = new_list(c, "started_keys");
    left.budgets = new_list(c, "frozen_budgets");
    left.locks = new_list(c, "held_locks");
    int code = strata_op_each(s, STRATA_OP_IN_DOUBT, NULL, 0, note_doubt, &left);
    if (code == STRATA_OK)
        code = strata_budget_each(s, NULL, note_frozen, left.budgets);
    if (code == STRATA_OK)
        code = strata_lock_each(s, note_lock, left.locks);
    if (code != STRATA_OK)
        return code;

    show_lines(c, "unstarted key", left.unstarted);
    show_advised(c, "started key", left.started,
                 "it may have run; settle it in its own pending item");
    show_advised(c, "budget", left.budgets, "frozen; confirm it in its own pending item");
    show_locks(c, left.locks);
    case_show(c, "locks",
              "a lock that only the lost ledger entries recorded is free here, but its holder may "
              "use it until its lease expires");
    if (json_array_size(left.unstarted) > 0)
        offer_retries(c, left.unstarted);

    if (!st_recovery_is_open(s))
        return STRATA_OK;
    show_absent(s, c);
    case_say_meanwhile(c, "No new operation or spend runs, and workers pause.");
    return STRATA_OK;
}

/* --- ledgers in quarantine -------------------------------------------------------------------- */

static int add_if_from_recovery(void *arg, const strata_quarantined *q)
{
    struct case_search *all = arg;
    bool is_ledger = st_quarantined_is_ledger(all->s, q->name);
    bool is_from_remote = st_quarantined_is_replaced(q->name);
    const char *summary = NULL;
    if (is_from_remote && !is_ledger)
        summary = "the remote had changes of tasks, files or counters that the recovery could not "
                  "keep; they are in quarantine";
    else if (is_from_remote)
        summary = "the remote had entries that the recovered ledger lacks; they are in quarantine";
    else if (is_ledger)
        summary = "this machine had entries that the shared ledger lacks; its ledger is now in "
                  "quarantine";
    else
        return STRATA_OK;
    return case_add(all, CASE_QUARANTINE, NULL, q->name, q->time_ms, json_string(summary),
                    json_object());
}

int quarantine_cases_find(struct case_search *all)
{
    bool is_in_cluster =
        st_exists(st_path_in(strata_state_dir(all->s), ST_CLUSTER_DIR "/machine").text);
    if (!is_in_cluster && !st_quarantine_may_have_replaced(all->s))
        return STRATA_OK;
    return strata_quarantine_each(all->s, add_if_from_recovery, all);
}

static int note_lost(void *list, const struct st_lost_operation *o)
{
    return add_line(list,
                    json_pack("{s:s,s:s,s:o,s:o,s:b}", "key", o->key, "state", o->state, "command",
                              out_json_text(o->command, strlen(o->command)), "started",
                              out_json_time(o->started_ms), "started_twice", o->started_twice));
}

int cases_lost_operations(strata *s, const char *name, json_t **out)
{
    *out = json_array();
    return st_quarantined_each(s, name, note_lost, *out);
}

json_t *case_lost_operation_line(const json_t *operation)
{
    bool twice = json_is_true(json_object_get(operation, "started_twice"));
    const char *command = out_json_get(operation, "command");
    return out_json_line("%s: %s, started %s%s%s%s", out_json_get(operation, "key"),
                         out_json_get(operation, "state"),
                         say_age(out_json_get_ms(operation, "started")).text,
                         twice ? ", and started a second time without that ledger" : "",
                         command[0] != '\0' ? ": " : "", out_excerpt(command).text);
}

int quarantine_case_describe(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"restore", "Record them, so that they do not run again", .terminal = true,
         .call = {{"quarantine", "restore"}, .unguarded = true}},
        {"dismiss", "Ignore what is in quarantine", .terminal = true,
         .call = {{"quarantine", "dismiss"}, .unguarded = true}},
        {0},
    };
    if (!st_quarantined_is_ledger(s, c->subject)) {
        json_auto_t *command = json_pack("[s+]", "strata quarantine show ", c->subject);
        show_lines(c, "read them", command);
        case_offer(c, answers + 1);
        case_say_meanwhile(c, "These changes do not count until you make them again.");
        return STRATA_OK;
    }

    json_auto_t *operations = NULL;
    int code = cases_lost_operations(s, c->subject, &operations);
    if (code == STRATA_NO_MEMORY)
        return code;
    if (code != STRATA_OK)
        case_show(c, "unreadable", strata_last_error(s)->message);

    json_auto_t *lines = json_array();
    for (size_t i = 0; i < json_array_size(operations); i++)
        c->failed |= add_line(lines, case_lost_operation_line(json_array_get(operations, i))) != 0;
    show_lines(c, "only there", lines);
    case_set(c, c->evidence, "operations", json_incref(operations));

    bool has_none = code == STRATA_OK && json_array_size(operations) == 0;
    if (has_none)
        case_show(c, "operations",
                  "the shared ledger has every operation that the quarantined one started");
    case_offer(c, has_none ? answers + 1 : answers);
    case_say_meanwhile(c, has_none ? "All work continues." : "These keys can run a second time.");
    return STRATA_OK;
}
