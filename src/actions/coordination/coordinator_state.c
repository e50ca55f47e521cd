/* coordinator_state.c - which copy decides, and what a person confirms about that. */
#include "actions/coordination/ledger_actions.h"

#include "actions/pending/cases.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/service_recovery.h"

#include <inttypes.h>

static const struct param param_unstarted_keys = {
    .name = "retry",
    .option = "--retry",
    .placeholder = "KEY",
    .help = "this key in doubt has not run, so its next caller runs it; may be repeated",
    .type = PARAM_NAME,
    .traits = PARAM_LIST,
};

static int coordinator_show(struct action_call *call)
{
    strata_coordinator *state = action_memory(call, sizeof *state);
    if (st_remote_ledger_refresh(call->s) != STRATA_OK)
        action_note(call, "%s", strata_last_error(call->s)->message);
    int code = strata_coordinator_get(call->s, state);
    if (code != STRATA_OK)
        return code;

    struct st_ledger_home home = st_ledger_home_get(call->s);
    call->shown = state;
    return action_pack(call, "{s:b,s:I,s:I,s:s,s:b,s:b,s:s,s:s,s:s*,s:s*}", "here", state->here,
                       "generation", (json_int_t)state->generation, "position",
                       (json_int_t)state->position, "head", state->head, "doubt", state->doubt,
                       "sealed", state->sealed, "successor", state->successor, "place",
                       state->place, "remote", st_remote_ledger_name(call->s), "home",
                       home.address[0] != '\0' ? home.address : NULL);
}

static void put_who_decides(struct action_call *call, FILE *f, const strata_coordinator *state)
{
    const char *remote = st_remote_ledger_name(call->s);
    struct st_ledger_home home = st_ledger_home_get(call->s);
    if (home.is_sealed_for_it) {
        say_line(f, "the ledger was sealed for a move to %s", home.address);
    } else if (home.address[0] != '\0' && !home.is_remote) {
        say_line(f, "the ledger is at %s, and %s is not known to be that repository", home.address,
                 remote);
    } else if (remote != NULL && !state->sealed) {
        say_line(f, "the ledger is on the Git remote %s, %s", remote,
                 st_remote_ledger_is_stopped(call->s) ? "and is stopped: see `strata pending`"
                                                      : "and every clone can use it");
    } else if (state->sealed) {
        bool for_this_copy = strcmp(state->successor, state->place) == 0;
        say_line(f, "no coordinator is known: the ledger was sealed for a move to %s",
                 for_this_copy ? "this replica; run `strata coordinator move --accept`"
                               : state->successor);
    } else if (!state->here) {
        say_line(f, "another replica is the coordinator");
    } else if (strata_ledger_is_shared(call->s)) {
        say_line(f, "the cluster orders the ledger, and this replica is one of its machines");
    } else {
        say_line(f, "this replica is the coordinator");
    }
}

static void coordinator_show_text(struct action_call *call, FILE *f)
{
    const strata_coordinator *state = call->shown;
    put_who_decides(call, f, state);
    say_line(f, "generation %" PRIu64 ", %" PRIu64 " entries known here, head %s",
             state->generation, state->position, state->head);
    say_line(f, "this place: %s", state->place);
    if (state->doubt)
        say_line(f, "after a forced move: idempotency keys that are not known here are in doubt");
}

static int coordinator_clear(struct action_call *call)
{
    const char *evidence = action_text(call, &param_ledger_evidence);
    if (evidence == NULL)
        return action_usage(call, LEDGER_EVIDENCE_MISSING);

    const struct param_value *keys = action_value(call, &param_unstarted_keys);
    int code =
        st_recovery_clear(call->s, keys->list, keys->count, action_need_person(call), evidence);
    if (code != STRATA_OK)
        return code;

    if (keys->count > 0)
        action_note(
            call,
            "settled %s; operations with new keys can run again; others that are in doubt stay so",
            say_count(keys->count, "key", "keys").text);
    else
        action_note(call,
                    "operations with new keys can run again; those that are in doubt stay so");
    if (call->out == NULL && coordinator_show(call) != STRATA_OK)
        return action_fail_after_write(call);
    return STRATA_OK;
}

/* The ledger stays as it is. A fact keeps the case out of `pending`. */
static int coordinator_ack(struct action_call *call)
{
    json_auto_t *waiting = NULL;
    struct case_query query = {.kinds = 1U << CASE_COORDINATOR, .brief = true};
    int code = cases_list(call->s, &query, &waiting);
    if (code != STRATA_OK)
        return code;

    /* The cases of this kind exclude each other, so there is at most one. */
    const json_t *open_case = json_array_get(json_object_get(waiting, "cases"), 0);
    const char *subject = out_json_get(open_case, "subject");
    if (strcmp(subject, "copied") != 0 && strcmp(subject, "sealed") != 0) {
        action_refuse(
            call, STRATA_NOT_FOUND, "see: strata pending",
            "there is nothing to acknowledge: no pending item asks about the coordinator");
        return action_recommend(call, "pending");
    }

    const char *id = out_json_get(open_case, "id");
    strata_op seen = {STRATA_SET, ST_STOPS_SEEN_ENTITY, id, action_need_person(call),
                      .value_size = STRATA_NUL};
    code = strata_write(call->s, &seen, 1, 0, NULL, NULL);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:s}", "seen", id);
}

static void coordinator_ack_text(struct action_call *call, FILE *f)
{
    (void)f;
    action_say_done(call, NULL, "noted: another replica is the coordinator");
}

const struct action coordinator_actions[] = {
    {
        .name = "coordinator show",
        .offered = TO_CLI | TO_PAGE,
        .reads = true,
        .run = coordinator_show,
        .text = coordinator_show_text,
        .summary = "show which replica coordinates claims, locks and once-only operations",
        .examples = {{"strata coordinator show", "here or elsewhere"}},
    },
    {
        .name = "coordinator clear",
        .params = {&param_ledger_evidence, &param_unstarted_keys, &param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = coordinator_clear,
        .summary = "let new keys run again after a recovery or a restore (operators only)",
        .details =
            "After a recovery, a forced move or a restore, every unknown key starts in doubt: it "
            "may "
            "have run in the part of the ledger that is lost. This ends that. If an agent "
            "then asks for a key that only the lost part knew, its command runs a second "
            "time. So let the agents repeat their unfinished work first: its keys are then "
            "in doubt, and stay so until you settle them.\n\n"
            "--retry settles a key that this ledger has never started, with the same "
            "evidence. `strata pending` lists these keys, and prints the whole command. In a "
            "cluster, `work` and `run` pause until this command.",
        .examples =
            {{"strata coordinator clear --evidence \"the bank shows no payment since the backup\"",
              "after you have checked"}},
    },
    {
        .name = "coordinator ack",
        .params = {&param_by},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_PEOPLE,
        .run = coordinator_ack,
        .text = coordinator_ack_text,
        .summary = "confirm that another replica is the coordinator (operators only)",
        .details = "After its state was copied or restored, or its ledger was sealed, a replica "
                   "cannot know whether a coordinator exists. So `strata pending` asks. This "
                   "command dismisses that pending item, and changes nothing else.",
        .examples = {{"strata coordinator ack", "this replica is not meant to be the coordinator"}},
    },
    {0},
};
