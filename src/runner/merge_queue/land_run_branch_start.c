/* land_run_branch_start.c - merges the source into a night's branch, or adds the task for that; see land_run_branch.h. */
#include "api/commits/git_target.h"
#include "api/internal/merge_queue.h"
#include "runner/merge_queue/land_run_branch.h"

#include "base/os/trace.h"
#include "base/pure/shell_quoting.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"
#include "runner/host/retrying.h"

#include <inttypes.h>

/* Each further try needs another machine or a person to have moved the branch during the check. */
#define TRIES_MAX 5
/* Another lander gives the turn back when its queue is empty. A longer wait would cost the night. */
#define TURN_WAIT_MS (10ull * 60 * 1000)
#define TURN_LOOK_MS 200
/* In the task. Git shows its agent the rest. */
#define CONFLICTS_NAMED_MAX 30
/* The check needs a name for its output, and gets it as STRATA_TASK. No task has this one. */
#define NO_TASK "0"

/* The texts come from land_format(). */
struct night_start {
    struct lander *lander;
    struct land_git *git;
    const char *name, *from;
    const char *channel, *scope; /* of the rule; `scope` is a task. "": none */
    const char *title, *key_prefix;
    struct st_git_night night;
    struct land_target target;
    struct land_merge merge;

    const char *task; /* the merge task that is not done; NULL: none */
    enum strata_stage stage;
};

/* --- the merge task --------------------------------------------------------------------------- */

static int note_merge_task(void *arg, const strata_task *t)
{
    struct night_start *n = arg;
    if (strncmp(t->key, n->key_prefix, strlen(n->key_prefix)) == 0) {
        n->task = land_format(n->git, "%s", t->id);
        n->stage = strata_task_stage(t);
    }
    return STRATA_OK;
}

static int find_merge_task(struct night_start *n)
{
    strata *s = n->lander->host->s;
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_FAILED};
    n->task = NULL;
    int code = strata_task_each(s, &query, note_merge_task, n);

    query.view = STRATA_TASKS_UNFINISHED;
    return code == STRATA_OK ? strata_task_each(s, &query, note_merge_task, n) : code;
}

static bool is_under_way(const struct night_start *n)
{
    return n->task != NULL && (n->stage == STRATA_STAGE_CLAIMED ||
                               n->stage == STRATA_STAGE_REVIEW || n->stage == STRATA_STAGE_LANDING);
}

/* The branch has the source, so an agent would find nothing to do. */
static enum land_outcome cancel_merge_task(struct night_start *n)
{
    if (n->task == NULL)
        return LAND_DONE;

    strata_task_change change = strata_task_no_change();
    change.state = "cancelled";
    change.comment = land_format(n->git, "%s has %s by now", n->name, n->from);
    int code = strata_task_update(n->lander->host->s, n->task, &change, 0);
    return code == STRATA_OK || code == STRATA_CONFLICT ? LAND_DONE : land_failed(n->lander);
}

static const char *shell_word(struct land_git *g, const char *text)
{
    ST_AUTO(st_buf_release) struct st_buf word = st_buf_new();
    st_buf_add_shell_word(&word, text);
    out_need_memory(!word.failed);
    return land_format(g, "%.*s", (int)word.n, word.p);
}

/* An agent outside `run` needs the stand-in, perhaps on another machine. The pin goes when the task lands. */
static const char *pin_stand_in(struct night_start *n)
{
    struct land_git *g = n->git;
    const char *commit = n->merge.stand_in.text;
    const char *pin = land_format(g, ST_LANDING_PINS "%s", commit);
    const char *const args[] = {"push", "--quiet", "--no-follow-tags", "--", n->target.remote,
                                pin,    NULL};
    (void)st_git_do(land_git_to_the_end(g), "update-ref", pin, commit);
    (void)st_git_do_call(land_root(g), (struct st_git_call){.args = args, .network = true});
    return pin;
}

static const char *instructions(struct night_start *n, const char *why, const char *output)
{
    struct land_git *g = n->git;
    const char *steps =
        land_format(g, "  git fetch %s %s\n  git merge --no-edit %s",
                    shell_word(g, n->target.remote), pin_stand_in(n), n->merge.stand_in.text);
    return land_format(
        g,
        "%s has to get the newer work of %s, but %s.\n%s\nFinish that merge: keep what both sides "
        "have meant, and make the check pass. Do not rebase, squash or reset. A worktree of "
        "`strata run` has the merge already. In any other, start from %s, and run:\n%s",
        n->name, n->from, why, output, n->name, steps);
}

/* A task gets its rule from its place. So only the rule of a group can be passed on. */
static bool can_place_task(struct night_start *n)
{
    strata_task t;
    if (n->scope[0] == '\0')
        return true;
    if (strata_task_get(n->lander->host->s, n->scope, &t) != STRATA_OK || !t.group)
        return false;

    n->channel = land_format(n->git, "%s", t.channel);
    return true;
}

/* The key names the last commit of the source that the branch has. That stays until the merge has landed, so
 * two machines add the same task, and a task that a person has cancelled does not come back. */
static enum land_outcome add_merge_task(struct night_start *n, const char *why, const char *output)
{
    struct lander *l = n->lander;
    struct land_git *g = n->git;
    if (n->task != NULL) {
        host_note(l->host, "%s still lacks %s; that is task %s", n->name, n->from, n->task);
        return LAND_RETURNED;
    }
    if (!can_place_task(n)) {
        land_trouble(g, "%s; merge it by hand", why);
        return LAND_TROUBLE;
    }
    if (!st_git_do(land_root(g), "merge-base", n->merge.base, n->night.source.ref))
        return LAND_TROUBLE;

    const char *key = land_format(g, "%s%.12s", n->key_prefix, land_git_hash(g, 0).text);
    const char *data = instructions(n, why, output);
    strata_task_new task = {.size = sizeof task,
                            .title = n->title,
                            .key = key,
                            .channel = n->channel[0] != '\0' ? n->channel : NULL,
                            .parent = n->scope[0] != '\0' ? n->scope : NULL,
                            .priority = 0,
                            .data = data,
                            .data_size = strlen(data)};
    char id[STRATA_TASK_SIZE];
    bool existed = false;
    if (strata_task_add(l->host->s, &task, 0, id, &existed) != STRATA_OK)
        return land_failed(l);

    land_target_note_pin(g, &l->turn.scratch, id, n->merge.stand_in.text);
    if (existed)
        host_warn(l->host, "%s lacks %s, since %s; to have an agent merge it: strata reopen %s",
                  n->name, n->from, why, id);
    else
        host_note(l->host, "added task %s to merge %s into %s, since %s", id, n->from, n->name,
                  why);
    return LAND_RETURNED;
}

/* --- merging ---------------------------------------------------------------------------------- */

static const char *list_of_conflicts(struct night_start *n)
{
    const char *list = "The files:\n";
    struct st_str rest = n->merge.conflicts;
    for (size_t count = 0; rest.n > 0 && count < CONFLICTS_NAMED_MAX; count++) {
        struct st_str path = st_take_until(&rest, '\0');
        list = land_format(n->git, "%s  %s\n", list, say_cut(path.p, path.n, SAY_VALUE_SHOWN).text);
    }
    return rest.n > 0 ? land_format(n->git, "%s  and more\n", list) : list;
}

static struct land_checked check_merge(struct night_start *n)
{
    struct lander *l = n->lander;
    struct land_git *g = n->git;
    const struct land_merge *m = &n->merge;
    uint64_t rules_mark = tree_rules_mark(&l->rules);
    if (!l->rules.rule.checks ||
        land_scratch_has_passed(g, &l->turn.scratch, m->tree.text, rules_mark))
        return (struct land_checked){.verdict = LAND_CHECK_PASSED};

    strata_landing no_task = {.id = NO_TASK, .rule = l->rules.rule};
    struct land_subject subject = {.commit = m->result.text,
                                   .tree = m->tree.text,
                                   .name = land_format(g, "%s with %s", n->name, n->from),
                                   .is_shown = true};
    host_note(l->host, "checking %s", subject.name);
    struct land_checked run = land_check_with_repeats(l, &no_task, subject);

    st_lander_step(l->host->s, NULL, NULL);
    if (run.verdict == LAND_CHECK_PASSED)
        land_scratch_note_pass(g, &l->turn.scratch, m->tree.text, rules_mark);
    return run;
}

static enum land_outcome after_failed_check(struct night_start *n, const struct land_checked *run)
{
    struct land_git *g = n->git;
    if (run->verdict == LAND_CHECK_STOPPED)
        return LAND_AGAIN;
    if (run->verdict == LAND_CHECK_BROKEN) {
        land_trouble(g, "the check cannot run: it %s", run->how);
        return LAND_TROUBLE;
    }

    const char *output = land_format(g, "It %s. Its output:\n%s", run->how, run->tail);
    return add_merge_task(n, "the check fails on their merge", output);
}

static enum land_outcome push_merge(struct night_start *n)
{
    struct lander *l = n->lander;
    const char *result = n->merge.result.text;
    land_point("night:checked");
    if (!land_sign(n->git, &n->merge, NULL))
        return LAND_TROUBLE;
    if (!land_turn_confirm(l))
        return LAND_AGAIN;

    enum land_moved moved = land_target_move(n->git, &l->turn.scratch, &n->target, result);
    if (moved != LAND_MOVED)
        return moved == LAND_MOVE_OVERTAKEN ? LAND_AGAIN : LAND_TROUBLE;

    land_point("night:moved");
    land_night_keep(l);
    host_note(l->host, "merged %s into %s", n->from, n->name);
    return cancel_merge_task(n);
}

static enum land_outcome merge_and_check(struct night_start *n)
{
    struct lander *l = n->lander;
    struct land_git *g = n->git;
    if (!l->options->set_up_merge_driver(l->options->arg, g->common))
        ST_TRACE("land: cannot set up the merge driver for appended lines");

    n->merge = (struct land_merge){.base = n->target.tip.text, .title = n->title};
    if (!land_scratch_show(g, &l->turn.scratch, n->merge.base))
        return LAND_TROUBLE;

    enum land_merged merged =
        land_night_merge_source(g, &l->turn.scratch, &n->merge, n->night.source.ref);
    if (merged == LAND_MERGE_CONFLICT && !land_lacks_room(l))
        return add_merge_task(n, "the two conflict", list_of_conflicts(n));
    if (merged != LAND_MERGED)
        return LAND_TROUBLE;

    struct land_checked run = check_merge(n);
    return run.verdict == LAND_CHECK_PASSED ? push_merge(n) : after_failed_check(n, &run);
}

/* --- one branch ------------------------------------------------------------------------------- */

static bool wait_for_turn(struct night_start *n, enum land_outcome *why)
{
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + TURN_WAIT_MS;
    for (bool has_told = false; !land_turn_take(n->lander, n->name, why); has_told = true) {
        if (*why != LAND_BUSY)
            return false;
        if (host_end_asked != 0 || st_clock_ms(ST_CLOCK_AWAKE) > until_ms)
            return land_trouble(n->git, "another `strata land` is working there");

        if (!has_told)
            host_note(n->lander->host, "waiting for another `strata land` on %s", n->name);
        st_sleep_ms(TURN_LOOK_MS);
    }
    return true;
}

/* Most starts find nothing to merge, and need no turn. Whoever had it may have merged, so a second look
 * follows. */
static enum land_outcome try_once(struct night_start *n)
{
    struct lander *l = n->lander;
    if (!land_night_ensure(l, &n->night) || !land_target_read(n->git, n->name, &n->target))
        return LAND_TROUBLE;
    if (find_merge_task(n) != STRATA_OK)
        return land_failed(l);
    if (is_under_way(n))
        return LAND_RETURNED;

    if (st_git_is_ancestor(land_root(n->git), n->night.source.ref, n->target.tip.text))
        return cancel_merge_task(n);
    if (!land_git_answered(n->git))
        return LAND_TROUBLE;
    if (l->turn.target != NULL && !l->turn.term.lost)
        return merge_and_check(n);

    enum land_outcome why = LAND_TROUBLE;
    return wait_for_turn(n, &why) ? LAND_AGAIN : why;
}

static int note_first_task(void *arg, const strata_task *t)
{
    struct night_start *n = arg;
    n->task = land_format(n->git, "%s", t->id);
    return STRATA_OK;
}

/* The library gives the whole rule only of the workspace or of a task. So one task stands for a channel. */
static int read_rules(struct night_start *n)
{
    struct lander *l = n->lander;
    strata_task_query query = {
        .size = sizeof query, .view = STRATA_TASKS_ALL, .channel = n->channel, .limit = 1};
    n->task = n->scope[0] != '\0' ? n->scope : NULL;

    int code = STRATA_OK;
    if (n->channel[0] != '\0')
        code = strata_task_each(l->host->s, &query, note_first_task, n);
    return code == STRATA_OK ? tree_rules_read(l->host->s, n->task, l->run_setup, &l->rules) : code;
}

static enum land_outcome start_night(struct night_start *n)
{
    struct lander *l = n->lander;
    if (read_rules(n) != STRATA_OK)
        return land_failed(l);

    const struct tree_rules *rules = &l->rules;
    bool is_this_rule =
        strcmp(rules->rule.target, n->name) == 0 && strcmp(rules->from, n->from) == 0;
    if (!rules->rule.known || !is_this_rule || n->git->common == NULL ||
        st_git_night_find(land_root(n->git), n->name, n->from, &n->night) == ST_NOT_FOUND)
        return LAND_DONE;

    land_git_begin(n->git);
    enum land_outcome outcome = LAND_AGAIN;
    for (int i = 0; i < TRIES_MAX && outcome == LAND_AGAIN && host_end_asked == 0; i++)
        outcome = try_once(n);
    land_turn_end(l);

    char taken_off[ST_OBJECT_ID_SIZE];
    if (st_git_night_taken_off(land_root(n->git), &n->night, n->night.target.ref, taken_off))
        host_warn(l->host,
                  "%s has commits that were removed from %s, such as %.12s. Its pull request would "
                  "bring them back. Rebuild the branch without them, or delete it",
                  n->name, n->from, taken_off);

    if (outcome == LAND_AGAIN)
        land_trouble(n->git, "it keeps moving");
    return outcome == LAND_FAILED || land_git_answered(n->git) ? outcome : LAND_TROUBLE;
}

int land_nights_start(struct lander *l, json_t *nights)
{
    struct land_git *g = &l->git;
    for (void *at = json_object_iter(nights); at != NULL; at = json_object_iter_next(nights, at)) {
        const char *name = json_object_iter_key(at);
        const json_t *rule = json_object_iter_value(at);
        const char *from = out_json_get(rule, "from");
        uint32_t mark = (uint32_t)st_checksum(name, strlen(name));
        struct night_start n = {.lander = l,
                                .git = g,
                                .name = name,
                                .from = from,
                                .channel = out_json_get(rule, "channel"),
                                .scope = out_json_get(rule, "task"),
                                .title = land_format(g, "Merge %s into %s", from, name),
                                .key_prefix =
                                    land_format(g, ST_MERGE_KEY_PREFIX "%08" PRIx32 ":", mark)};

        enum land_outcome outcome = start_night(&n);
        if (host_end_asked != 0)
            return STRATA_OK;
        if (outcome == LAND_FAILED)
            return l->error.code;
        if (outcome != LAND_DONE && outcome != LAND_RETURNED)
            host_warn(l->host, "cannot bring %s up to date with %s: %s", name, from, g->trouble);
    }
    return STRATA_OK;
}
