/* kind_landing.c - the cases of landing: a queue that is halted, and a task that a replica
 * finished without landing it. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/landing_output.h"
#include "actions/output/pull_request_output.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/merge_queue.h"
#include "base/git/git.h"
#include "engine/core/own_entities.h"
#include "engine/core/stored_phrases.h"

/* The subject of a halt is its target. No branch can have this name. */
#define ONLY_CHECKED "(checks)"

/* The text then begins "AGENT holds the lock NAME, "; see runner/merge_queue/land_lock.c. */
static bool is_for_lock(const struct st_landing_halt *halt)
{
    struct st_str text = st_str_of(halt->text);
    struct st_str clause = st_take_until(&text, ',');
    static const char words[] = ST_PHRASE_HOLDS_LOCK ST_LAND_LOCK_PREFIX;
    return halt->kind == ST_HOLD_CANNOT && memmem(clause.p, clause.n, words, strlen(words)) != NULL;
}

static bool is_for_missing_branch(const struct st_landing_halt *halt)
{
    return halt->kind == ST_HOLD_CANNOT &&
           strstr(halt->text, ST_GIT_NO_REMOTE_REF "refs/heads/") != NULL;
}

static bool is_for_signing(const struct st_landing_halt *halt)
{
    struct st_str text = st_str_of(halt->text);
    return st_take_text(&text, ST_PHRASE_CANNOT_SIGN);
}

static bool is_for_half_landing(const struct st_landing_halt *halt)
{
    struct st_str text = st_str_of(halt->text);
    return st_take_text(&text, "task ") && strstr(text.p, ST_PHRASE_LANDED_ONLY_IN) != NULL;
}

static json_t *lock_title(const struct st_landing_halt *halt)
{
    int size = (int)strcspn(halt->text, ",");
    if (halt->target[0] == '\0')
        return out_json_line("no task can be checked: %.*s", size, halt->text);
    return out_json_line("nothing can land on %s: %.*s", halt->target, size, halt->text);
}

static json_t *title_of(const struct st_landing_halt *halt)
{
    const char *target = halt->target;
    if (halt->kind == ST_HOLD_RED)
        return out_json_line("%s itself fails the check", target);
    if (halt->kind == ST_HOLD_EDITS)
        return out_json_line("uncommitted edits keep tasks from landing on %s", target);
    if (halt->push_refused)
        return out_json_line("nothing can land on %s: the remote refuses the push", target);
    if (halt->fetch_failed)
        return out_json_line("nothing can land on %s: the remote cannot be fetched", target);
    if (is_for_half_landing(halt))
        return out_json_line("a task has landed in only some repositories of %s", target);
    if (is_for_signing(halt))
        return out_json_line("nothing can land on %s: " ST_PHRASE_CANNOT_SIGN, target);
    if (is_for_lock(halt))
        return lock_title(halt);
    if (out_halt_is_for_forge(halt))
        return out_json_line("nothing can land on %s: " OUT_VIA_FAILS " fails", target);
    if (is_for_missing_branch(halt))
        return out_json_line("nothing can land on %s: the remote lacks a branch", target);
    if (target[0] == '\0')
        return json_string("the check cannot run");
    return out_json_line("nothing can land on %s: the check cannot run, or Git fails", target);
}

/* That for a refused push needs the rules, which cannot be read within a listing. So it comes later. */
static const char *advice_of(const struct st_landing_halt *halt)
{
    if (halt->push_refused)
        return "";
    if (halt->fetch_failed)
        return "check the network, the remote's address and your login. A run waits for up to six "
               "hours, and continues when the remote is back. No work is lost";
    if (halt->kind == ST_HOLD_RED)
        return "commit a fix to the target branch, or add a task for it: work that passes the "
               "check still lands. If the check passes in your own worktree, it needs files that "
               "Git does not have: install them with `strata rules --setup COMMAND`, or name them "
               "in .worktreeinclude";
    if (halt->kind == ST_HOLD_EDITS)
        return "commit or stash the edits; Strata never discards them";
    if (out_halt_is_for_forge(halt))
        return "check that the forge is up, and that `strata land` has a login or a token for it. "
               "No work is lost";
    if (is_for_half_landing(halt))
        return "remove what keeps the rest from landing, as the output says, and try again";
    if (is_for_signing(halt))
        return "unlock your signing key, then run `strata land`. No work is lost, and no attempt "
               "is used";
    if (is_for_lock(halt))
        return "have the holder release the lock, or free it with `strata unlock NAME --force`";
    if (is_for_missing_branch(halt))
        return "if the branch was renamed, give `strata rules` its new name. Otherwise push it "
               "again. No work is lost";
    return "remove the cause; `strata rules` shows and sets the check and its time limit. If the "
           "check lacks packages, install them with `strata rules --setup COMMAND`";
}

struct halt_search {
    struct case_search *all;
    json_t *explained; /* the commits whose failure the case of a bypass tells of */
};

static int add_halt(void *arg, const struct st_landing_halt *halt)
{
    const struct halt_search *search = arg;
    if (halt->kind == ST_HOLD_RED && json_object_get(search->explained, halt->commit) != NULL)
        return STRATA_OK;

    json_t *evidence =
        json_pack("{s:s,s:s,s:s,s:o,s:s}", "target", halt->target, "landing_task", halt->task,
                  "commit", halt->commit, "text", out_json_text(halt->text, strlen(halt->text)),
                  "advice", advice_of(halt));
    const char *subject = halt->target[0] != '\0' ? halt->target : ONLY_CHECKED;
    return case_add(search->all, CASE_LANDING, NULL, subject, halt->since_ms, title_of(halt),
                    evidence);
}

static int find_halts(struct case_search *all)
{
    json_auto_t *explained = NULL;
    int code = bypass_cases_failures(all->s, &explained);
    if (code != STRATA_OK)
        return code;

    size_t first = all->count;
    code = st_landing_hold_each(all->s, add_halt, &(struct halt_search){all, explained});

    /* Each new try writes the halt again, with its own commit and output. */
    for (size_t i = first; i < all->count && code == STRATA_OK; i++) {
        const char *target = out_json_get(all->list[i].evidence, "target");
        char attribute[STRATA_NAME_SIZE_MAX + 1];
        (void)snprintf(attribute, sizeof attribute, "hold%s%s", target[0] != '\0' ? " " : "",
                       target);
        code = case_trace_origin(all->s, &all->list[i], ST_LANDING_ENTITY, attribute);
    }
    return code;
}

static int add_skipped(void *all, const strata_task *t, uint64_t done_ms)
{
    bool has_landed = strata_task_value(t, "landed")[0] != '\0';
    const char *lack =
        has_landed ? "its confinement or its guards (--confine, --guard), or its pull request"
                   : "landing it";
    json_t *title = out_json_line("task %s was finished without %s: %s", t->id, lack,
                                  out_excerpt(t->title).text);
    return case_add(all, CASE_UNLANDED, NULL, t->id, done_ms, title, json_object());
}

int landing_cases_find(struct case_search *all)
{
    int code = STRATA_OK;
    if (case_is_wanted(all, CASE_LANDING))
        code = find_halts(all);
    if (code == STRATA_OK && case_is_wanted(all, CASE_UNLANDED))
        code = strata_landing_skipped_each(all->s, add_skipped, all);
    return code;
}

static int note_blocked(void *arg, const strata_landing *l)
{
    struct found_case *c = arg;
    if (strcmp(l->rule.target, out_json_get(c->evidence, "target")) != 0)
        return 0;

    json_t *title = out_json_text(l->title, strlen(l->title));
    return json_object_set_new(c->blocked, l->id, title) == 0 ? 0 : STRATA_NO_MEMORY;
}

int landing_case_blocks_queue(strata *s, struct found_case *c)
{
    return strata_landing_each(s, note_blocked, c);
}

int landing_case_weigh(strata *s, struct found_case *c)
{
    return c->kind == CASE_LANDING ? landing_case_blocks_queue(s, c) : STRATA_OK;
}

static int describe_skipped(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"land", "Check and land it now", .call.command = {"landing", "add"}},
        {"waive", "Let it stay done", .call.command = {"landing", "waive"}},
        {0},
    };
    strata_task_details d;
    int code = case_read_task(s, c, &d);
    if (code != STRATA_OK)
        return code;

    case_show(c, "commit", d.commit[0] != '\0' ? d.commit : "(none was recorded)");
    case_show(c, "branch", d.branch);
    case_show(c, "cause", "this happens if a machine finishes a task before the rule reaches it");
    case_offer(c, answers);
    case_say_meanwhile(c, "It counts as done, and the tasks that depend on it can start.");
    return STRATA_OK;
}

int landing_case_describe(strata *s, struct found_case *c)
{
    if (c->kind == CASE_UNLANDED)
        return describe_skipped(s, c);

    if (out_json_get(c->evidence, "advice")[0] == '\0')
        case_set(c, c->evidence, "advice",
                 refused_push_advice(s, out_json_get(c->evidence, "target")));

    case_show(c, "task", out_json_get(c->evidence, "landing_task"));
    case_show(c, "commit", out_json_get(c->evidence, "commit"));
    case_show(c, "output", out_json_get(c->evidence, "text"));
    case_show(c, "advice", out_json_get(c->evidence, "advice"));

    struct case_call retry = {{"landing", "retry"}, .subject = out_json_get(c->evidence, "target")};
    case_offer(c, (struct case_answer[]){{"retry", "Try again", .call = retry}, {0}});
    case_say_meanwhile(c, "Merging is paused. No attempts are used.");
    return STRATA_OK;
}
