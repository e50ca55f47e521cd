/* cmd_audit.c - `strata audit`: which guarantees a history kept, and which it broke. */
#include "actions/audit/audit.h"
#include "frontends/cli/operator/cli_operator.h"

#include <stdlib.h>

static const struct cli_option opt_events = {"--events", 0, NULL,
                                             "only print this replica's history, as JSON Lines", 0};
static const struct cli_option opt_audit_landing = {
    "--landing", 0, NULL, "compare the done tasks with the repository instead", 0};

static const struct {
    const char *name, *title, *guarantee;
} kinds[AUDIT_KINDS] = {
    {"lost_update", "Lost update", "no lost updates"},
    {"stale_decision", "Stale decision", "no stale decisions"},
    {"two_holders", "Two holders", "one holder at a time"},
    {"repeated_effect", "Repeated effect", "each effect once"},
    {"cause_after_effect", "Cause after effect", "causes before effects"},
};

static size_t count_of(const struct audit *a, enum audit_kind kind)
{
    size_t count = 0;
    for (size_t i = 0; i < a->finding_count; i++)
        count += a->findings[i].kind == kind;
    return count;
}

static const char *verdict_of(const struct audit *a, enum audit_kind kind)
{
    if (count_of(a, kind) > 0)
        return "broken";
    return a->checked[kind] > 0 ? "kept" : "unknown";
}

static json_t *finding_json(const struct audit *a, const struct audit_finding *f)
{
    json_t *records = json_array();
    for (size_t i = 0; i < AUDIT_EVIDENCE_MAX; i++)
        if (f->evidence[i] != 0)
            records = out_json_append(records, audit_json(&a->records[f->evidence[i] - 1]));
    return json_pack("{s:s,s:s?,s:s,s:o}", "kind", kinds[f->kind].name, "key",
                     a->records[f->culprit - 1].e.key, "why", f->why, "records", records);
}

static int report_json(struct cli *c, const struct audit *a, size_t first)
{
    json_t *guarantees = json_object(), *findings = json_array(), *limits = json_array();
    for (enum audit_kind k = 0; k < AUDIT_KINDS; k++)
        guarantees = out_json_set(guarantees, kinds[k].name,
                                  json_pack("{s:s,s:I,s:I}", "verdict", verdict_of(a, k), "checked",
                                            (json_int_t)a->checked[k], "findings",
                                            (json_int_t)count_of(a, k)));
    for (size_t i = first; i < a->finding_count; i++)
        findings = out_json_append(findings, finding_json(a, &a->findings[i]));
    for (size_t i = 0; i < a->limits.count; i++)
        limits = out_json_append(limits, json_pack("{s:s,s:I}", "text", a->limits.list[i].text.p,
                                                   "count", (json_int_t)a->limits.list[i].value));
    return cli_pack(c, "{s:I,s:o,s:o,s:b,s:I,s:o}", "events", (json_int_t)a->count, "guarantees",
                    guarantees, "findings", findings, "more", first > 0, "accepted",
                    (json_int_t)a->accepted, "limits", limits);
}

static void put_record(const struct audit_record *r, const char *key)
{
    const strata_audit_event *e = &r->e;
    if (r->line != 0)
        cli_put("  line %zu", r->line);
    if (r->time != NULL || e->time_ms != 0)
        cli_put("  %s", r->time != NULL ? say_shown(r->time).text : say_stamp(e->time_ms).text);
    cli_put("  %s", audit_type_name(e->type));
    if (e->key != NULL && e->key != key)
        cli_put(" %s", say_shown(e->key).text);
    if (e->value != NULL)
        cli_put(" \"%s\"", say_shown(e->value).text);
    if (e->agent != NULL)
        cli_put(" by %s", say_shown(e->agent).text);
    if (e->token != NULL)
        cli_put(", token %s", say_shown(e->token).text);
    if (e->id != NULL)
        cli_put("  (%s)", say_shown(e->id).text);
    (void)putchar('\n');
}

static void put_finding(const struct audit *a, const struct audit_finding *f)
{
    const char *key = a->records[f->culprit - 1].e.key;
    cli_line("%s%s%s: %s", kinds[f->kind].title, key != NULL ? ", " : "",
             key != NULL ? say_shown(key).text : "", f->why);
    for (size_t i = 0; i < AUDIT_EVIDENCE_MAX; i++)
        if (f->evidence[i] != 0)
            put_record(&a->records[f->evidence[i] - 1], key);
    (void)putchar('\n');
}

static int report_text(const struct audit *a, size_t first)
{
    for (size_t i = first; i < a->finding_count; i++)
        put_finding(a, &a->findings[i]);
    cli_put("%s, %s", say_count(a->count, "event", "events").text,
            say_count(a->finding_count, "finding", "findings").text);
    if (a->accepted > 0)
        cli_put(", %zu accepted", a->accepted);
    cli_line("%s", first > 0 ? " (only the last are above; --limit 0 shows all)" : "");
    for (enum audit_kind k = 0; k < AUDIT_KINDS; k++) {
        cli_put("  %-23s%-9s", kinds[k].guarantee, verdict_of(a, k));
        if (count_of(a, k) > 0)
            cli_put("%zu of ", count_of(a, k));
        cli_line("%s", a->checked[k] > 0 ? say_count(a->checked[k], "check", "checks").text
                                         : "no event tests it");
    }
    (void)puts("\nWhat this history cannot show:");
    for (size_t i = 0; i < a->limits.count; i++) {
        const struct st_map_entry *limit = &a->limits.list[i];
        cli_put("  %s", say_cut(limit->text.p, limit->text.n, SAY_CUT_MAX).text);
        if (limit->value > 1)
            cli_put(" (%zu times)", limit->value);
        (void)putchar('\n');
    }
    return 0;
}

/* What to do about the findings in a workspace. */
static void advise(struct cli *c, const struct audit *a)
{
    size_t lost = count_of(a, AUDIT_LOST_UPDATE);
    if (lost > 0)
        cli_note(c, "the history keeps each lost value; to accept an overwrite, see: strata "
                    "pending --unseen");
    if (a->finding_count > lost)
        cli_note(c, "a finding other than a lost update is a bug in Strata; save the output of "
                    "`strata audit --events`, and report it");
}

static int judge_event(void *audit, const strata_audit_event *e)
{
    audit_add(audit, &(struct audit_record){.e = *e});
    return 0;
}

static int print_event(void *arg, const strata_audit_event *e)
{
    struct cli *c = arg;
    c->status = cli_json_line(c, audit_json(&(struct audit_record){.e = *e}));
    return c->status;
}

static int read_workspace(struct cli *c, strata_audit_visit *visit, void *arg)
{
    if (cli_open(c) != 0)
        return c->status;
    cli_refresh_ledger(c);
    int code = strata_audit_log(c->s, visit, arg);
    if (code == STRATA_OK && c->status == 0)
        code = strata_audit_ledger(c->s, visit, arg);
    return code == STRATA_OK ? c->status : cli_fail(c, code);
}

static int read_file(struct cli *c, struct audit *a, const char *path)
{
    struct audit_file f = {.audit = a};
    bool piped = strcmp(path, "-") == 0;
    char *bytes;
    size_t size;
    import_init(&f.im);
    if (import_read(&f.im, piped ? NULL : path, &bytes, &size) == STRATA_OK)
        audit_parse(&f, (struct st_str){bytes, size});
    if (f.im.code != STRATA_OK)
        cli_refuse(
            c, f.im.code,
            bytes != NULL
                ? "`strata help audit` describes the format; for Strata's own log, give no FILE"
                : "give a file of events; for another workspace, use --dir",
            "%s%s: %s", piped ? "standard input" : path,
            f.im.error_line != 0 ? cli_format(c, ", line %zu", f.im.error_line) : "", f.im.error);
    free(bytes);
    import_release(&f.im);
    return c->status;
}

static int cmd_audit(struct cli *c)
{
    if (cli_given(c, &opt_audit_landing)) {
        if (c->arg_count > 0 || cli_given(c, &opt_events))
            return cli_usage(c, "--landing reads this workspace, and takes no FILE or --events");
        return cli_audit_landing(c);
    }

    ST_AUTO(audit_release) struct audit a = {0};
    if (cli_given(c, &opt_events))
        return c->arg_count == 0 && !cli_given(c, &opt_limit)
                   ? read_workspace(c, print_event, c)
                   : cli_usage(c, "--events prints all events, and takes no FILE or --limit");
    int status =
        c->arg_count > 0 ? read_file(c, &a, c->args[0]) : read_workspace(c, judge_event, &a);
    if (status != 0)
        return status;
    audit_limit(&a, "What agents did without a record, such as work after a lease has ended.");
    out_need_memory(audit_end(&a));
    size_t first = c->limit != 0 && a.finding_count > c->limit ? a.finding_count - c->limit : 0;
    if (c->json || !c->quiet)
        status = c->json ? report_json(c, &a, first) : report_text(&a, first);
    if (c->arg_count == 0 && !c->json && !c->quiet)
        advise(c, &a);
    return status == 0 && a.finding_count > 0 ? cli_exit(c, STRATA_CONFLICT) : status;
}

/* clang-format off */
const struct cli_command cli_audit_commands[] = {
    {"audit", "[FILE]", 0, 1, {&opt_limit, &opt_events, &opt_audit_landing},
     "say which guarantees a fleet's history kept",
     "It looks for lost updates, stale decisions, two holders, repeated effects, and causes "
     "after their effects. Each finding comes with the records that show it. If there is one, "
     "the exit code is 3.\n\n"
     "Without FILE, it reads this replica's log, archives and ledger. FILE, or `-` for standard "
     "input, has the events of any tracker as JSON Lines, oldest first, such as {\"type\": "
     "\"acquire\", \"key\": \"task 7\", \"agent\": \"ann\"}.\n\n"
     "The types with a key are write, read, acquire, renew, use, release, expire, finish, effect "
     "and reopen. Those without are gap, note, accept and other. An event may also have a value, "
     "token, time and id, and the ids of its causes in `after`.\n\n"
     "With --landing, it looks at each task that is done under a landing rule. Its change must "
     "be on the target branch, and a check must be recorded if the rule has one. It also lists "
     "commits that bypassed the merge queue, which are not findings. docs/reference/audit.md has "
     "the details.",
     {{"strata audit", "this workspace"},
      {"strata audit --landing", "is the done work on the target branch?"},
      {"strata audit events.jsonl --json --limit 0", "another tracker, with all findings"},
      {"strata audit --events > history.jsonl", "save the history in that format"}},
     cmd_audit, CLI_READS},
    {0},
};
/* clang-format on */
