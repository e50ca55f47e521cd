/* landing_audit.c - `strata audit --landing`: whether the work of the done tasks is on the target. */
#include "actions/audit/audit_landing.h"
#include "actions/output/task_output.h"
#include "api/internal/composed_rule.h"
#include "frontends/cli/operator/cli_operator.h"

static const struct {
    const char *name, *title;
} verdicts[AUDIT_VERDICTS] = {
    [AUDIT_NEVER_THERE] = {"never_there", "Never there"},
    [AUDIT_TAKEN_OFF] = {"taken_off", "Removed"},
    [AUDIT_REVERTED] = {"reverted", "Reverted"},
    [AUDIT_UNCHECKED] = {"unchecked", "Unchecked"},
    [AUDIT_NOT_LANDED] = {"not_landed", "Not landed"},
    [AUDIT_UNVERIFIED] = {"unverified", "Not verified"},
    [AUDIT_NO_CODE] = {"no_code", "No code"},
    [AUDIT_WAIVED] = {"waived", "Waived"},
    [AUDIT_RULE_LIFTED] = {"rule_lifted", "Rule lifted"},
    [AUDIT_ADDED_DONE] = {"added_done", "Added as done"},
    [AUDIT_CHECK_ONLY] = {"check_only", "Checked, without a target branch"},
    [AUDIT_VERIFIED] = {"verified", "Verified"},
};

/* The report has two lists of tasks. The others, with which all is well, are only counted. */
enum task_list { FINDINGS, LISTED, NO_LIST };

static enum task_list list_of(enum audit_verdict verdict)
{
    if (audit_is_finding(verdict))
        return FINDINGS;
    return verdict < AUDIT_CHECK_ONLY ? LISTED : NO_LIST;
}

struct landing_report {
    const struct audit_landing *audit;
    size_t limit;
    size_t judged, by_verdict[AUDIT_VERDICTS], by_list[NO_LIST + 1];
};

static struct landing_report report_of(const struct audit_landing *a, size_t limit)
{
    struct landing_report r = {.audit = a, .limit = limit};
    for (size_t i = 0; i < a->claim_count; i++) {
        enum audit_verdict verdict = a->claims[i].verdict;
        if (verdict == AUDIT_NOT_JUDGED)
            continue;

        r.judged++;
        r.by_verdict[verdict]++;
        r.by_list[list_of(verdict)]++;
    }
    return r;
}

/* Each list shows its last entries. */
static size_t left_out(const struct landing_report *r, size_t count)
{
    return r->limit != 0 && count > r->limit ? count - r->limit : 0;
}

static bool has_more(const struct landing_report *r)
{
    return left_out(r, r->by_list[FINDINGS]) > 0 || left_out(r, r->by_list[LISTED]) > 0 ||
           left_out(r, r->audit->other_count) > 0;
}

/* The index of the first claim that the list shows, or one before it. */
static size_t first_shown(const struct landing_report *r, enum task_list list)
{
    size_t i = 0;
    for (size_t skip = left_out(r, r->by_list[list]); skip > 0; i++)
        skip -= list_of(r->audit->claims[i].verdict) == list;
    return i;
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *tasks_json(const struct landing_report *r, enum task_list list)
{
    json_t *tasks = json_array();
    for (size_t i = first_shown(r, list); i < r->audit->claim_count; i++) {
        const struct audit_claim *claim = &r->audit->claims[i];
        if (list_of(claim->verdict) != list)
            continue;

        json_t *task = json_pack(
            "{s:s,s:o,s:o,s:o,s:o,s:o,s:o}", "kind", verdicts[claim->verdict].name, "seq",
            out_json_task_name(claim->id), "title", out_json_text_or_null(claim->title), "target",
            out_json_text_or_null(claim->target), "commit", out_json_text_or_null(claim->commit),
            "why", out_json_text_or_null(claim->why), "reverted_by",
            out_json_text_or_null(claim->by));
        tasks = out_json_append(tasks, task);
    }
    return tasks;
}

static json_t *others_json(const struct landing_report *r)
{
    json_t *commits = json_array();
    for (size_t i = left_out(r, r->audit->other_count); i < r->audit->other_count; i++) {
        const struct audit_other_commit *other = &r->audit->others[i];
        json_t *commit =
            json_pack("{s:o,s:s,s:o,s:o}", "target", out_json_text_or_null(other->target), "commit",
                      other->id, "author", out_json_text_or_null(other->author), "subject",
                      out_json_text_or_null(other->subject));
        commits = out_json_append(commits, commit);
    }
    return commits;
}

static int put_json(struct cli *c, const struct landing_report *r)
{
    json_t *counts = json_object();
    for (enum audit_verdict v = 0; v < AUDIT_VERDICTS; v++)
        counts = out_json_set(counts, verdicts[v].name, json_integer((json_int_t)r->by_verdict[v]));

    json_t *limits = json_array();
    for (size_t i = 0; i < r->audit->limit_count; i++)
        limits = out_json_append(limits, out_json_text_or_null(r->audit->limits[i]));

    return cli_pack(c, "{s:I,s:o,s:o,s:o,s:o,s:b,s:o}", "tasks", (json_int_t)r->judged, "counts",
                    counts, "findings", tasks_json(r, FINDINGS), "listed", tasks_json(r, LISTED),
                    "other_commits", others_json(r), "more", has_more(r), "limits", limits);
}

/* --- text ------------------------------------------------------------------------------------- */

static void put_task(const struct audit_claim *claim)
{
    cli_line("%s, task %s: %s", verdicts[claim->verdict].title, claim->id,
             say_shown(claim->title).text);
    if (claim->why[0] == '\0')
        return;

    cli_put("  %s", claim->why);
    if (claim->target[0] != '\0' && claim->commit[0] != '\0')
        cli_put(" (%.12s, for %s)", claim->commit, say_shown(claim->target).text);
    if (claim->by[0] != '\0')
        cli_put("; see %.12s", claim->by);
    (void)putchar('\n');
}

static void put_tasks(const struct landing_report *r, enum task_list list)
{
    for (size_t i = first_shown(r, list); i < r->audit->claim_count; i++)
        if (list_of(r->audit->claims[i].verdict) == list)
            put_task(&r->audit->claims[i]);

    if (r->by_list[list] > 0)
        (void)putchar('\n');
}

static void put_others(const struct landing_report *r)
{
    const struct audit_landing *a = r->audit;
    const char *target = "";
    for (size_t i = left_out(r, a->other_count); i < a->other_count; i++) {
        const struct audit_other_commit *other = &a->others[i];
        if (strcmp(other->target, target) != 0)
            cli_line("Reached %s without the merge queue:", say_shown(other->target).text);
        target = other->target;

        cli_line("  %.12s  %s: %s", other->id, say_shown(other->author).text,
                 say_shown(other->subject).text);
    }

    if (a->other_count > 0)
        (void)putchar('\n');
}

static void put_text(const struct landing_report *r)
{
    put_tasks(r, FINDINGS);
    put_tasks(r, LISTED);
    put_others(r);

    cli_line("%s done under a landing rule, %s%s", say_count(r->judged, "task", "tasks").text,
             say_count(r->by_list[FINDINGS], "finding", "findings").text,
             has_more(r) ? " (only the last of each list are above; --limit 0 shows all)" : "");
    for (enum audit_verdict v = 0; v < AUDIT_VERDICTS; v++)
        if (r->by_verdict[v] > 0)
            cli_line("  %-27s%zu", verdicts[v].title, r->by_verdict[v]);

    (void)puts("\nWhat this audit cannot show:");
    for (size_t i = 0; i < r->audit->limit_count; i++) {
        const char *limit = r->audit->limits[i];
        cli_line("  %s", say_cut(limit, strlen(limit), SAY_CUT_MAX).text);
    }
}

/* --- the command ------------------------------------------------------------------------------ */

static int judge(struct cli *c, struct audit_landing *a)
{
    int code = audit_claims_read(a, c->s);
    out_need_memory(!a->failed);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    /* If the state is kept outside of the project, only the caller's place leads to the repository. */
    char project[STRATA_PATH_SIZE];
    char tree[STRATA_PATH_SIZE] = ".";
    strata_project_dir(c->s, project);
    if (!st_exists(st_path_in(project, ".git").text))
        (void)strata_work_tree(c->dir, tree);
    else
        memcpy(tree, project, sizeof tree);

    struct st_fault fault = {0};
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, tree, &fault);
    enum st_code git_code = audit_landing_judge(a, &git);
    out_need_memory(!a->failed);
    if (git_code != ST_OK)
        return cli_refuse(c, (int)git_code,
                          "run the audit in the repository that has the target branch", "%s",
                          fault.message);
    return 0;
}

int cli_audit_landing(struct cli *c)
{
    ST_AUTO(audit_landing_release) struct audit_landing a = {0};
    if (cli_open(c) != 0)
        return c->status;

    /* The composed history keeps a task's commits even after a reset of a repository. */
    struct st_pathname composed;
    if (st_composed_is_used(c->s, &composed))
        return cli_error(c, STRATA_INVALID, "`strata show TASK` names the commit in each of them",
                         "--landing cannot audit tasks that land in several repositories");

    int status = judge(c, &a);
    if (status != 0)
        return status;

    struct landing_report report = report_of(&a, c->limit);
    if (c->json)
        status = put_json(c, &report);
    else if (!c->quiet)
        put_text(&report);

    bool has_findings = report.by_list[FINDINGS] > 0;
    return status == 0 && has_findings ? cli_exit(c, STRATA_CONFLICT) : status;
}
