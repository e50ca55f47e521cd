/* cmd_accept_case.c - the answers that leave things as they are: `op accept` and `coordinator ack`.
 * Each writes a fact that keeps its case out of `pending`. */
#include "cli/ledger/cli_ledger.h"
#include "cli/operator/cli_operator.h"
#include "output/case.h"

static const struct cli_option opt_all_failures = {"--all", 0, NULL, "accept all failures", 0};

/* With --case, a failure that came after the case was shown is not part of the answer. */
static uint64_t latest_seen_ms(struct cli *c)
{
    enum out_case_kind kind;
    char subject[STRATA_NAME_SIZE_MAX + 1];
    uint64_t since_ms;
    const char *id = cli_value(c, &opt_case);
    return id != NULL && out_case_id_split(id, &kind, subject, &since_ms) ? since_ms : UINT64_MAX;
}

static int accept_failures(struct cli *c, json_t *failures, const char *person, size_t *count)
{
    uint64_t seen_ms = latest_seen_ms(c);
    for (void *at = json_object_iter(failures); at != NULL;
         at = json_object_iter_next(failures, at)) {
        const json_t *one = json_object_iter_value(at);
        bool named = c->arg_count == 0 || strcmp(c->args[0], out_json_get(one, "key")) == 0;
        bool seen = (uint64_t)json_integer_value(json_object_get(one, "ended_ms")) <= seen_ms;
        if (!named || !seen)
            continue;

        strata_op accepted = {STRATA_SET, OUT_FAILURES_ACCEPTED, json_object_iter_key(at), person,
                              .value_size = STRATA_NUL};
        int code = strata_write(c->s, &accepted, 1, STRATA_NO_FLUSH, NULL, NULL);
        if (code != STRATA_OK)
            return code;
        ++*count;
    }
    return strata_flush(c->s);
}

static int cmd_op_accept(struct cli *c)
{
    if ((c->arg_count == 1) == cli_given(c, &opt_all_failures))
        return cli_usage(c, "give either a key or --all");
    const char *person = cli_need_person(c);
    if (cli_open(c) != 0)
        return c->status;

    json_auto_t *failures = NULL;
    size_t count = 0;
    int code = out_failed_commands(c->s, &failures);
    if (code == STRATA_OK)
        code = accept_failures(c, failures, person, &count);
    if (code != STRATA_OK)
        return cli_fail_midway(c, code, count);
    if (count == 0 && c->arg_count == 1)
        return cli_error(c, STRATA_NOT_FOUND, "see: strata pending", "no failure of %s is pending",
                         say_shown(c->args[0]).text);

    if (c->json)
        return cli_pack(c, "{s:I}", "count", (json_int_t)count);
    return cli_done(c, cli_format(c, "%zu", count), "accepted %s; nothing runs again",
                    say_count(count, "failure", "failures").text);
}

static int cmd_coordinator_ack(struct cli *c)
{
    const char *person = cli_need_person(c);
    if (cli_open(c) != 0)
        return c->status;

    json_auto_t *page = NULL;
    struct out_waiting_query query = {.kinds = 1U << OUT_COORDINATOR, .brief = true};
    int code = out_waiting(c->s, &query, &page);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    /* The cases of this kind exclude each other. */
    const json_t *one = json_array_get(json_object_get(page, "cases"), 0);
    const char *subject = out_json_get(one, "subject");
    if (strcmp(subject, "copied") != 0 && strcmp(subject, "sealed") != 0)
        return cli_error(c, STRATA_NOT_FOUND, "see: strata pending",
                         "no case asks whether another copy decides");

    const char *id = out_json_get(one, "id");
    strata_op seen = {STRATA_SET, OUT_STOPS_SEEN, id, person, .value_size = STRATA_NUL};
    code = strata_write(c->s, &seen, 1, 0, NULL, NULL);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:s}", "seen", id);
    return cli_done(c, NULL, "noted: another copy decides, and this one does not");
}

/* clang-format off */
const struct cli_command cli_accept_case_commands[] = {
    {"op accept", "[KEY]", 0, 1, {&opt_all_failures, &opt_by},
     "take a failed command off the pending list (people only)",
     "The operation stays as it is: its callers still get the failure, and `strata op again` can "
     "still let it run once more. If that run fails too, it is pending again.",
     {{"strata op accept mail-7", "this failure"}, {"strata op accept --all", "all of them"}},
     cmd_op_accept, CLI_PAGE_ACTS},
    {"coordinator ack", "", 0, 0, {&opt_by},
     "confirm that another copy decides (people only)",
     "After its state was copied or restored, or its ledger was sealed, a copy cannot know whether "
     "any copy decides. So `strata pending` asks. This command ends that case, and changes nothing "
     "else.",
     {{"strata coordinator ack", "this copy is meant not to decide"}},
     cmd_coordinator_ack, CLI_PAGE_ACTS},
    {0},
};
/* clang-format on */
