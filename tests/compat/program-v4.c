/*
 * program-v4.c - uses what version 0.4.0 adds to strata.h. check-api.sh runs it in an empty Git work tree.
 * It never changes: a change that breaks it breaks the programs of users.
 */
#undef NDEBUG
#include <assert.h>
#include <strata.h>
#include <string.h>

#define OK(call)   assert((call) == STRATA_OK)
#define SAME(a, b) assert(strcmp(a, b) == 0)
#define SECRET     "hunter2-hunter2"

/* A limit may grow. A value, and the size of a struct without `size` that callers allocate, may not. */
static_assert(STRATA_AMOUNT_ONE == 1000000 && STRATA_AMOUNT_NONE == UINT64_MAX &&
                  STRATA_AMOUNT_MAX / STRATA_AMOUNT_ONE >= 1000000000000,
              "amounts");
static_assert(STRATA_PER_TOTAL == 1 && STRATA_PER_DAY == 2 && STRATA_PER_WEEK == 3 &&
                  STRATA_PER_MONTH == 4 && STRATA_PER_YEAR == 5,
              "periods");
static_assert(STRATA_SPEND_SET_ASIDE == 0 && STRATA_SPEND_UNSETTLED == 1 &&
                  STRATA_SPEND_SPENT == 2 && STRATA_SPEND_RETURNED == 3,
              "spends");
static_assert(STRATA_AUDIT_OTHER == 0 && STRATA_AUDIT_NOTE == 1 && STRATA_AUDIT_GAP == 2 &&
                  STRATA_AUDIT_ACCEPT == 3 && STRATA_AUDIT_WRITE == 4 && STRATA_AUDIT_READ == 5 &&
                  STRATA_AUDIT_ACQUIRE == 6 && STRATA_AUDIT_RENEW == 7 && STRATA_AUDIT_USE == 8 &&
                  STRATA_AUDIT_RELEASE == 9 && STRATA_AUDIT_EXPIRE == 10 &&
                  STRATA_AUDIT_FINISH == 11 && STRATA_AUDIT_EFFECT == 12 &&
                  STRATA_AUDIT_REOPEN == 13,
              "events");
static_assert(sizeof(strata_archived) == 48 && sizeof(strata_redacted) == 40 &&
                  sizeof(strata_decimal) == 24 && sizeof(strata_task_totals) == 96,
              "structs");

/* These only have to compile. */
const strata_op_request spending = {.budget = "", .amount = 1, .up_to = true};
const strata_spend spend = {"", "", "", "", "", STRATA_SPEND_SPENT, true, 1, 1, 1, 1, 1};
const strata_archive_part part = {"", 1, 1, 1, 1, 1};
const strata_leftover leftover = {"", "", ""};
int (*const confirm)(strata *, const char *, uint64_t, const char *) = strata_budget_confirm;
int (*const settle)(strata *, const char *, uint64_t, const char *) = strata_spend_settle;
int (*const spends)(strata *, const char *, strata_spend_visit *, void *) = strata_spend_each;
int (*const unsettled)(strata *, strata_spend_visit *, void *) = strata_spend_each_unsettled;
int (*const one_spend)(strata *, const char *, strata_spend_visit *, void *) = strata_spend_get;
int (*const machine_off)(strata *, const char *, const char *,
                         const char *) = strata_op_machine_off;
int (*const bottleneck)(strata *, size_t, strata_task *, uint64_t *,
                        bool *) = strata_task_bottleneck_within;

static strata *s;

static int check_budget(void *count, const strata_budget *b)
{
    SAME(b->name, "ads");
    SAME(b->unit, "EUR");
    SAME(strata_period_name(b->per), "month");
    SAME(strata_amount_text(b->left).text, "12.50");
    assert(b->limit == b->left && b->spent == 0 && b->set_aside == 0 && !b->frozen && !b->low);
    ++*(int *)count;
    return 0;
}

static void budgets(void)
{
    strata_budget_change change = {.size = sizeof change,
                                   .budget = "ads",
                                   .unit = "EUR",
                                   .per = STRATA_PER_MONTH,
                                   .person = "pat"};
    int count = 0;
    assert(strata_amount_parse("12.5", &change.amount));
    OK(strata_budget_set(s, &change));
    OK(strata_budget_each(s, NULL, check_budget, &count));
    assert(count == 1);
    OK(strata_budget_check(s, "ads", 12 * STRATA_AMOUNT_ONE, NULL));
    assert(strata_budget_check(s, "ads", 13 * STRATA_AMOUNT_ONE, NULL) == STRATA_DENIED);
}

static int count_grant(void *count, const strata_audit_event *e)
{
    *(int *)count += e->type == STRATA_AUDIT_ACQUIRE && strcmp(e->agent, "ann") == 0;
    return 0;
}

static void ledger(void)
{
    strata_lock lock;
    uint64_t dropped = 1;
    int grants = 0;
    OK(strata_lock_acquire(s, "deploy", 60000, 0, 0, &lock));
    OK(strata_audit_log(s, count_grant, &grants));
    OK(strata_audit_ledger(s, count_grant, &grants));
    OK(strata_ledger_catch_up(s, true));
    OK(strata_commands_dropped(s, &dropped));
    assert(grants == 1 && dropped == 0 && !strata_ledger_is_shared(s));
}

static void redaction(void)
{
    strata_task_new task = {.size = sizeof task, .title = "change " SECRET};
    strata_redaction how = {.size = sizeof how, .value = SECRET, .value_size = strlen(SECRET)};
    strata_redacted redacted;
    strata_task_totals totals;
    char id[STRATA_TASK_SIZE];
    bool existed;
    OK(strata_task_add(s, &task, 0, id, &existed));
    OK(strata_redact(s, &how, &redacted));
    OK(strata_task_totals_get(s, &totals));
    assert(redacted.records == 1 && totals.available == 1 && totals.to_be_had == 1);
}

static int count_part(void *count, const strata_archive_part *p)
{
    *(int *)count += p->size > 0;
    return 0;
}

static void archives(void)
{
    strata_archive_options options = {.size = sizeof options, .older_than_ms = 0};
    strata_archive_rule rule = {.on = false, .older_than_ms = 86400000};
    strata_archived archived;
    int parts = 0;
    OK(strata_archive(s, &options, &archived));
    OK(strata_archive_each(s, count_part, &parts));
    assert(archived.records > 0 && parts > 0);
    OK(strata_archive_rule_set(s, &rule));
    OK(strata_archive_rule_get(s, &rule));
    assert(!rule.on && !strata_archive_due(s, &options));
}

static void backups(void)
{
    strata_restore_options options = {.size = sizeof options, .dry_run = true, .replace = true};
    strata_backup_info info;
    strata_restore_result result;
    strata_error error;
    OK(strata_backup(s, "../backup", false, &info));
    OK(strata_restore("../backup", ".", &options, &result, &error));
    SAME(result.backup.name, "desk");
    SAME(result.backup.digest, info.digest);
    assert(info.decided && !info.in_cluster);
}

int main(void)
{
    strata_init_options init = {.size = sizeof init, .name = "desk"};
    strata_options options = {.size = sizeof options, .agent = "ann"};
    strata_init_result result;
    strata_error error;
    OK(strata_init(".", &init, &result, &error));
    OK(strata_open(".", &options, &s, &error));
    budgets();
    ledger();
    redaction();
    archives();
    backups();
    strata_close(s);
    return 0;
}
