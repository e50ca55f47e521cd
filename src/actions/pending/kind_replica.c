/* kind_replica.c - the pending items of replicas: another one's sync service is silent, this one's fails, its
 * remote is public, or their clocks disagree. */
#include "actions/output/print_lines.h"
#include "actions/output/replica_output.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/clocks.h"
#include "api/internal/git_remotes.h"
#include "api/internal/public_remote.h"
#include "api/internal/sync_service.h"

#include <stdlib.h>

#define PUBLIC_SUBJECT "public-remote"

static int add_overdue(void *all, const struct st_replica_state *r)
{
    json_auto_t *replica = out_replica_json(r);
    json_t *evidence = json_pack("{s:O}", "replica", replica);
    if (r->is_silent)
        return case_add(all, CASE_REPLICA, NULL, r->id, r->heartbeat_ms,
                        out_json_line("the sync service of %s has been silent for over a day: it "
                                      "has stopped, or the machine is off",
                                      r->name),
                        evidence);

    json_t *title =
        out_json_line("replica %s has a sync service, but has not confirmed %s for a day", r->name,
                      out_changes_count(json_object_get(replica, "lacks")).text);
    return case_add(all, CASE_REPLICA, NULL, r->id, r->changes.oldest_ms, title, evidence);
}

static int add_if_failing(void *arg, const char *remote)
{
    struct case_search *all = arg;
    struct st_public_hold hold =
        st_public_hold_find(all->s, (struct st_public_question){.remote = remote});
    if (hold.since_ms != 0)
        return case_add(
            all, CASE_REPLICA, NULL, PUBLIC_SUBJECT, hold.since_ms,
            out_json_line("%s is public, so new records stay on this machine", hold.address),
            json_pack("{s:o}", "remote", out_json_text(remote, strlen(remote))));

    uint64_t since_ms = st_sync_failing_since_ms(all->s, remote);
    struct st_git_refusal refusal = st_git_refusal_read(strata_state_dir(all->s), remote);
    bool has_own_item = refusal.since_ms != 0 && !st_git_refusal_is_own(&refusal);
    if (since_ms == 0 || has_own_item)
        return STRATA_OK;

    return case_add(all, CASE_REPLICA, NULL, "sync", since_ms,
                    out_json_line("syncing with %s has failed for over an hour", remote),
                    json_pack("{s:o}", "remote", out_json_text(remote, strlen(remote))));
}

static int add_if_clock_differs(struct case_search *all)
{
    uint64_t since_ms;
    int64_t ahead_ms = st_clock_lasting_error_ms(all->s, &since_ms);
    if (ahead_ms == 0)
        return STRATA_OK;

    json_t *title = out_json_line("this machine's clock is at least %s %s those of the others",
                                  say_span((uint64_t)llabs(ahead_ms)).text,
                                  ahead_ms > 0 ? "ahead of" : "behind");
    return case_add(all, CASE_REPLICA, NULL, "clock", since_ms, title,
                    json_pack("{s:I}", "ahead_ms", (json_int_t)ahead_ms));
}

int replica_cases_find(struct case_search *all)
{
    int code = strata_sync_remotes(all->s, add_if_failing, all);
    if (code == STRATA_OK)
        code = add_if_clock_differs(all);
    if (code == STRATA_OK)
        code = replica_git_cases_find(all);
    if (code == STRATA_OK)
        code = notice_cases_find(all);
    if (code == STRATA_OK)
        code = reworded_job_cases_find(all);
    if (code == STRATA_OK && !all->ledger_damaged)
        code = format_case_find(all);
    return code == STRATA_OK ? st_replicas_overdue_each(all->s, add_overdue, all) : code;
}

/* Programs expect the state of the replica in each item of this kind. */
static int show_own_state(strata *s, struct found_case *c)
{
    json_auto_t *states = NULL;
    int code = out_replica_states(s, &states);
    json_t *own = json_array_get(states, 0);
    if (own != NULL) {
        case_set(c, c->evidence, "replica", json_incref(own));
        case_show(c, "state", out_replica_line(own).text);
    }
    return code;
}

static int describe_clock(strata *s, struct found_case *c)
{
    int code = show_own_state(s, c);
    case_show(c, "advice",
              "either side may be wrong: compare `date -u` on the machines, and run NTP");

    struct case_call retry = {{"sync"}, .subject = "", .unguarded = true};
    case_offer(c, (struct case_answer[]){
                      {"retry", "It is corrected; sync now", retry, .terminal = true}, {0}});
    case_say_meanwhile(c,
                       "Periodic budgets and keyed operations are refused, and so is `once --per` "
                       "where the clocks may show different periods.");
    return code;
}

static int describe_failing(strata *s, struct found_case *c)
{
    int code = show_own_state(s, c);
    struct case_call retry = {
        {"sync"}, .subject = out_json_get(c->evidence, "remote"), .unguarded = true};
    case_offer(c, (struct case_answer[]){{"retry", "Try again now", retry, .terminal = true}, {0}});
    case_say_meanwhile(c, "Changes made here are kept. This item ends when a sync succeeds.");
    return code;
}

static int describe_public(strata *s, struct found_case *c)
{
    int code = show_own_state(s, c);
    case_show(
        c, "risk",
        "Anyone who can reach that repository can read all that was sent so far, without a login.");

    const char *remote = out_json_get(c->evidence, "remote");
    struct case_call retry = {{"sync"}, .subject = remote, .unguarded = true};
    struct case_call allow = {{"sync"}, {"--public"}, .subject = remote, .unguarded = true};
    case_offer(c, (struct case_answer[]){
                      {"retry", "It is private now; check again", retry, .terminal = true},
                      {"public", "Everyone may read this workspace", allow, .terminal = true},
                      {0}});
    case_say_meanwhile(
        c, "New files, facts, tasks and outputs stay local. Keys, locks and claims go on.");
    return code;
}

static int describe_by_its_file(strata *s, struct found_case *c)
{
    int code = show_own_state(s, c);
    if (strcmp(c->subject, CASE_FORMAT_SUBJECT) == 0)
        format_case_describe(c);
    else if (json_object_get(c->evidence, "notice") != NULL)
        notice_case_describe(c);
    else if (json_object_get(c->evidence, "job") != NULL)
        reworded_job_case_describe(c);
    else
        replica_git_case_describe(c);
    return code;
}

int replica_case_describe(strata *s, struct found_case *c)
{
    if (strcmp(c->subject, PUBLIC_SUBJECT) == 0)
        return describe_public(s, c);
    if (json_object_get(c->evidence, "remote") != NULL)
        return describe_failing(s, c);
    if (json_object_get(c->evidence, "ahead_ms") != NULL)
        return describe_clock(s, c);
    if (json_object_get(c->evidence, "replica") == NULL)
        return describe_by_its_file(s, c);

    case_show(c, "state", out_replica_line(json_object_get(c->evidence, "replica")).text);
    json_auto_t *advice = out_json_line("run `strata doctor` on that machine; if it is gone for "
                                        "good, run `strata sync --retire %s` here",
                                        c->subject);
    case_show(c, "advice", advice != NULL ? json_string_value(advice) : "");

    char attribute[32];
    (void)snprintf(attribute, sizeof attribute, "%s" ST_REPLICA_MAY_BE_OFF, c->subject);
    struct case_call dismiss = {
        {"fact", "set"}, {ST_REPLICAS_ENTITY, attribute, "yes"}, .subject = "", .unguarded = true};
    case_offer(
        c,
        (struct case_answer[]){
            {"dismiss", "It is often off, like a laptop; do not ask again", .call = dismiss}, {0}});
    case_say_meanwhile(c, "Its agents work with old data. This item ends when its service syncs.");
    return STRATA_OK;
}
