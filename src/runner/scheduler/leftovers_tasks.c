/* leftovers_tasks.c - the worktrees, branches and pins of tasks that have ended, for `clean`; see leftovers.h. */
#include "api/commits/git_target.h"
#include "runner/scheduler/leftovers.h"

#include "base/git/git_branch_names.h"
#include "base/util/text_scan.h"
#include "runner/scheduler/unused_worktrees.h"

#include <stdlib.h>

struct cleaning {
    struct leftover_walk w;
    struct cleaning_request request;
    struct tree_caller caller;
    json_t *targets;
    json_t *owners; /* for each commit that was handed in, its task */
};

/* From the task whose work is needed least to the one whose work is needed most. */
enum standing { HAS_ENDED, MAY_BE_RETRIED, GOES_ON };

static enum standing standing_of(struct cleaning *c, const char *task)
{
    strata_task t;
    if (strata_task_get(c->w.h->s, task, &t) != STRATA_OK || !t.finished)
        return GOES_ON;

    bool has_failed = strata_task_stage(&t) == STRATA_STAGE_FAILED;
    return has_failed && !c->request.takes_failed ? MAY_BE_RETRIED : HAS_ENDED;
}

/* What belongs to an unfinished task is no leftover, and is not even listed. */
static bool may_go(struct cleaning *c, const char *task, const char *name, const char *what)
{
    enum standing standing = standing_of(c, task);
    if (standing == MAY_BE_RETRIED)
        leftover_tell(&c->w, name, what, LEFTOVER_HOLDS_WORK, LEFTOVER_OF_FAILED_TASK);
    return standing == HAS_ENDED;
}

static bool is_in_stage(struct cleaning *c, const char *task, enum strata_stage stage)
{
    strata_task t;
    return strata_task_get(c->w.h->s, task, &t) == STRATA_OK && strata_task_stage(&t) == stage;
}

static bool is_given_up(struct cleaning *c, const char *task, const char *name)
{
    return json_object_get(c->request.given_up, name) != NULL ||
           (c->request.takes_failed && is_in_stage(c, task, STRATA_STAGE_FAILED));
}

static struct st_git *root_git(struct cleaning *c)
{
    return tree_git_in(&c->caller, c->w.trees.root);
}

/* --- worktrees -------------------------------------------------------------------------------- */

static void clean_unused_tree(struct cleaning *c, struct own_tree *t, const char *what)
{
    struct leftover_walk *w = &c->w;
    const char *work = is_given_up(c, t->task, t->path.text) ? NULL : task_tree_why_needed(t);
    if (work != NULL)
        leftover_tell(w, t->path.text, what, LEFTOVER_HOLDS_WORK, work);
    else if (w->removes && !task_tree_discard(t))
        leftover_tell(w, t->path.text, what, LEFTOVER_STAYS,
                      host_format(w->h, "%s", t->caller.error));
    else
        leftover_tell_spare(w, t->path.text, what, true);
}

static void clean_tree(struct cleaning *c, const char *task)
{
    struct leftover_walk *w = &c->w;
    ST_AUTO(tree_rules_release) struct tree_rules rules = {0};
    ST_AUTO(task_tree_release)
    struct own_tree t = {
        .h = w->h, .s = w->h->s, .trees = &w->trees, .task = task, .target = "", .rules = &rules};
    if (!st_is_directory(task_tree_file(&t, "").text) || standing_of(c, task) == GOES_ON)
        return;
    if (tree_rules_read(t.s, task, NULL, &rules) == STRATA_OK)
        t.target = rules.rule.target;

    /* The task may be reopened at any moment, so its state counts only under the lock. */
    bool is_locked = task_tree_lock(&t, false);
    const char *what = host_format(w->h, "worktree of task %s, with the branch %s", task, t.branch);
    if (!may_go(c, task, t.path.text, what))
        return;

    if (!is_locked)
        leftover_tell(w, t.path.text, what, LEFTOVER_IN_USE, "a run is using it");
    else if (st_is_same_file(t.path.text, w->trees.folder))
        leftover_tell(w, t.path.text, what, LEFTOVER_IN_USE, "you are in it");
    else if (task_tree_is_watched(&t))
        leftover_tell(w, t.path.text, what, LEFTOVER_IN_USE,
                      "its job was killed; the next run inspects it");
    else
        clean_unused_tree(c, &t, what);
}

/* --- whose commit it is ----------------------------------------------------------------------- */

static int note_task(void *tasks, const strata_attribute *a)
{
    if (a->entity[0] == '#')
        tree_name_set_add(tasks, a->entity);
    return 0;
}

static int note_commit(void *commits, const strata_event *e)
{
    if (e->kind == STRATA_SET && e->value != NULL)
        out_need_memory(json_object_setn_new_nocheck(commits, e->value, strcspn(e->value, " "),
                                                     json_true()) == 0);
    return 0;
}

/* Several tasks may hand in one commit. Its owner is the one that needs it most. */
static int find_owners(struct cleaning *c)
{
    strata *s = c->w.h->s;
    json_auto_t *tasks = json_object();
    strata_fact_query query = {.size = sizeof query, .attribute = "commit", .with_absent = true};
    int code = strata_fact_each(s, &query, note_task, tasks);

    for (void *at = json_object_iter(tasks); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(tasks, at)) {
        const char *entity = json_object_iter_key(at);
        json_auto_t *commits = json_object();
        code = strata_history(s, entity, "commit", 0, note_commit, commits);

        for (void *k = json_object_iter(commits); k != NULL;
             k = json_object_iter_next(commits, k)) {
            const char *commit = json_object_iter_key(k);
            const char *other = out_json_get(c->owners, commit);
            if (other[0] == '\0' || standing_of(c, entity + 1) > standing_of(c, other))
                out_need_memory(
                    json_object_set_new_nocheck(c->owners, commit, json_string(entity + 1)) == 0);
        }
    }
    return code;
}

/* `diff`, `undo` and `audit` read the commits of a landed change. If no branch has one, its pin keeps it. */
static bool keeps_landed_change(struct cleaning *c, const char *task, const char *commit)
{
    strata_range range = {.size = sizeof range};
    if (strata_task_range(c->w.h->s, task, 0, &range) != STRATA_OK)
        return true;

    for (size_t i = 0; i < range.span_count; i++)
        if (strcmp(range.spans[i].to, commit) == 0)
            return !st_git_do(root_git(c), "rev-list", "-1", commit, "--not", "--exclude=strata/*",
                              "--exclude=strata-task-*", "--exclude=strata-left-*", "--branches",
                              "--remotes", "--") ||
                   c->caller.out.n > 0;
    return false;
}

/* --- references ------------------------------------------------------------------------------- */

static const char *take_field(struct cleaning *c, struct st_str *line)
{
    struct st_str field = st_take_until(line, '\t');
    return host_format(c->w.h, "%.*s", (int)field.n, field.n > 0 ? field.p : "");
}

/* "": none of this workspace, or the branch goes with a worktree. */
static const char *task_of_branch(struct cleaning *c, const char *ref, uint64_t made_s)
{
    struct st_str name = st_str_of(ref);
    if (st_git_take_own_branch(&name, "left-") && strrchr(name.p, '-') != NULL)
        name.n = (size_t)(strrchr(name.p, '-') - name.p);
    else if (!st_git_take_own_branch(&name, "task-") ||
             st_exists(st_path_in(c->w.trees.dir.text, "%s", name.p).text))
        return "";

    const char *task = take_field(c, &name);
    return task_may_have_made(c->w.h, task, 1000 * made_s + 999) ? task : "";
}

/* A line has a commit and its reference. A local one (`remote` NULL) also has the commit's time, and the
 * worktree that has it checked out. */
static void clean_reference(struct cleaning *c, const char *remote, struct st_str line)
{
    struct leftover_walk *w = &c->w;
    const char *commit = take_field(c, &line);
    const char *ref = take_field(c, &line);
    uint64_t made_s = strtoull(take_field(c, &line), NULL, 10);
    const char *tree = take_field(c, &line);

    bool is_pin = st_text_starts(st_str_of(ref), ST_LANDING_PINS);
    const char *task = is_pin ? out_json_get(c->owners, commit) : task_of_branch(c, ref, made_s);
    const char *name = remote != NULL ? host_format(w->h, "%s:%s", remote, ref) : ref;
    const char *what = host_format(w->h, "commit %.12s of task %s", commit, task);
    if (task[0] == '\0' || !may_go(c, task, name, what) || keeps_landed_change(c, task, commit))
        return;
    if (st_exists(tree)) {
        leftover_tell(w, name, what, LEFTOVER_IN_USE,
                      host_format(w->h, "it is checked out in %s", tree));
        return;
    }

    /* The commit that has landed replaces those that the task submitted. */
    bool is_replaced = is_pin && is_in_stage(c, task, STRATA_STAGE_DONE);
    if (!is_replaced && !is_given_up(c, task, name) &&
        !leftover_is_on_a_target(w, c->targets, ref, commit)) {
        leftover_tell(w, name, what, LEFTOVER_HOLDS_WORK, TREE_HAS_COMMITS);
        return;
    }

    struct st_git_call here = {.args = ST_GIT_ARGS("update-ref", "-d", ref, commit)};
    struct st_git_call there = {.args = ST_GIT_ARGS(ST_GIT_PUSH, "--delete", "--", remote, ref),
                                .network = true};
    bool is_gone = w->removes && st_git_do_call(root_git(c), remote != NULL ? there : here);
    leftover_tell_spare(w, name, what, is_gone);
}

static void clean_references(struct cleaning *c, const char *remote)
{
    struct st_git_call here = {
        .args = ST_GIT_ARGS(
            "for-each-ref",
            "--format=%(objectname)\t%(refname)\t%(committerdate:unix)\t%(worktreepath)",
            BRANCHES_OF_TASKS, ST_LANDING_PINS)};
    struct st_git_call there = {
        .args = ST_GIT_ARGS("ls-remote", "--", remote, (ST_LANDING_PINS "*")), .network = true};
    if (!st_git_do_call(root_git(c), remote != NULL ? there : here)) {
        leftover_tell(&c->w, remote != NULL ? remote : "refs/", "refs of tasks", LEFTOVER_STAYS,
                      host_format(c->w.h, "%s", c->caller.error));
        return;
    }

    struct st_str rest = st_str_of(host_format(c->w.h, "%s", c->caller.out.p));
    for (struct st_str line; st_line_next(&rest, &line);)
        clean_reference(c, remote, line);
}

/* A hand-in pushes its pin to the remote of the target branch. */
static void clean_remotes(struct cleaning *c)
{
    json_auto_t *seen = json_object();
    for (void *at = json_object_iter(c->targets); at != NULL;
         at = json_object_iter_next(c->targets, at)) {
        struct st_git_target target;
        if (st_git_target_find(root_git(c), json_object_iter_key(at), &target) != ST_OK ||
            target.remote[0] == '\0' || json_object_get(seen, target.remote) != NULL)
            continue;

        tree_name_set_add(seen, target.remote);
        clean_references(c, target.remote);
    }
}

int leftovers_of_tasks(struct host *h, struct cleaning_request request, leftover_visit *visit,
                       void *arg)
{
    json_auto_t *owners = json_object();
    struct cleaning c = {.w = {.h = h, .removes = request.removes, .visit = visit, .arg = arg},
                         .request = request,
                         .owners = owners};
    if (!task_trees_find(h, &c.w.trees) || !st_exists(st_path_in(c.w.trees.root, ".git").text))
        return STRATA_OK;

    int code = find_owners(&c);
    if (code != STRATA_OK)
        return code;

    task_trees_recover(h, &c.w.trees);
    leftover_former_places(&c.w);
    json_auto_t *names = tree_names_in(c.w.trees.dir.text);
    for (size_t i = 0; i < json_array_size(names); i++)
        clean_tree(&c, json_string_value(json_array_get(names, i)));
    if (request.removes)
        spare_trees_remove_landed(h);

    json_auto_t *targets = leftover_targets(&c.w);
    c.targets = targets;
    clean_references(&c, NULL);
    clean_remotes(&c);
    tree_caller_release(&c.caller);
    return STRATA_OK;
}
