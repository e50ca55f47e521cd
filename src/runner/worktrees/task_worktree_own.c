/* task_worktree_own.c - sees to it that an attempt builds only on the task's own work; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "api/commits/git_stash.h"
#include "api/internal/front_landing.h"
#include "base/git/git_branch_names.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

/* Lent until the next call of the library or of Git. NULL: the task lacks the attribute. */
static const strata_item *read_attribute(struct own_tree *t, const char *name)
{
    strata_attribute a;
    int code = strata_fact_get(t->s, host_format(t->h, "#%s", t->task), name, 0, &a);
    return code == STRATA_OK ? a.shown : NULL;
}

static int note_attempt(void *has_attempt, const strata_event *e)
{
    static const char *const signs[] = {"copied", "left", "commit", "retries"};
    bool is_sign = e->value != NULL && strcmp(e->value, "asking") == 0;
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        is_sign |= strcmp(e->attribute, signs[i]) == 0;
    *(bool *)has_attempt |= is_sign;
    return 0;
}

bool task_may_have_made(struct host *h, const char *task, uint64_t made_ms)
{
    strata_task t;
    if (strata_task_get(h->s, task, &t) != STRATA_OK || made_ms < t.created_ms)
        return false;

    bool has_attempt = false;
    (void)strata_history(h->s, host_format(h, "#%s", task), NULL, 0, note_attempt, &has_attempt);
    return has_attempt;
}

/* --- the branch ------------------------------------------------------------------------------- */

struct branch_tip {
    char commit[ST_OBJECT_ID_SIZE]; /* "": there is no branch */
    uint64_t made_ms;               /* rounded down to a second */
    bool is_checked_out;
};

/* Most tasks are new, and Git's files tell that without a process. */
static bool may_have_branch(const struct own_tree *t, const char *ref)
{
    struct st_pathname git = st_path_in(t->trees->root, ".git");
    char *packed = st_file_read(st_path_in(git.text, "packed-refs").text, SIZE_MAX / 2, NULL);
    bool is_packed = packed != NULL && strstr(packed, ref) != NULL;
    free(packed);
    return is_packed || st_exists(st_path_in(git.text, "%s", ref).text) ||
           !st_is_directory(st_path_in(git.text, "refs/heads").text);
}

static bool read_branch(struct own_tree *t, struct branch_tip *tip)
{
    const char *ref = host_format(t->h, "refs/heads/%s", t->branch);
    *tip = (struct branch_tip){0};
    if (!may_have_branch(t, ref))
        return true;
    if (!st_git_do(task_root_git(t), "for-each-ref",
                   "--format=%(objectname) %(committerdate:unix) %(worktreepath)", ref))
        return false;
    if (t->caller.out.n == 0)
        return true;

    struct st_str line = st_buf_str(&t->caller.out);
    struct st_str id = st_take_until(&line, ' ');
    (void)snprintf(tip->commit, sizeof tip->commit, "%.*s", (int)id.n, id.p);
    tip->made_ms = 1000 * strtoull(st_take_until(&line, ' ').p, NULL, 10);
    struct st_str tree = st_take_until(&line, '\n');
    tip->is_checked_out = st_exists(host_format(t->h, "%.*s", (int)tree.n, tree.p));
    return true;
}

/* The name of a branch has no workspace in it, so an earlier one may have left it. */
static bool set_foreign_branch_aside(struct own_tree *t, const struct branch_tip *tip)
{
    if (task_may_have_made(t->h, t->task, tip->made_ms + 999))
        return true;
    if (!task_tree_find_target(t, false))
        return false;
    if (!tip->is_checked_out && st_git_is_ancestor(task_root_git(t), tip->commit, t->start))
        return true;

    const char *name =
        host_format(t->h, "%sleft-other-%s-%.12s", st_git_branch_prefix(t->trees->root, NULL),
                    t->task, tip->commit);
    while (st_git_has_commit(task_root_git(t), name))
        name = host_format(t->h, "%s+", name);
    if (!st_git_do(task_root_git(t), "branch", "--move", t->branch, name))
        return false;

    host_warn(t->h, "the branch %s was not made for this task %s, and is now named %s", t->branch,
              t->task, name);
    return true;
}

/* If the worktree and the branch are missing from where the work was handed in, then it has either landed,
 * or the operator has discarded it. */
static bool was_discarded(struct own_tree *t)
{
    const strata_item *place = read_attribute(t, "work_tree");
    const char *own = host_format(t->h, "%s/", strrchr(t->trees->dir.text, '/'));
    return place != NULL && strstr(place->value, own) != NULL;
}

/* --- starting afresh -------------------------------------------------------------------------- */

bool task_tree_is_outdated(struct own_tree *t)
{
    const strata_item *fresh = read_attribute(t, ST_FRESH);
    return fresh != NULL && !task_tree_has_line(t, ST_TREE_FRESH, fresh->id);
}

/* The operator has given the work up, so it goes even if no commit can hold it. */
static void keep_discarded(struct own_tree *t, const struct branch_tip *tip)
{
    char snapshot[ST_OBJECT_ID_SIZE];
    const char *message = host_format(t->h, "Discarded work of task %s", t->task);
    const char *branch =
        task_tree_is_ready(t) ? task_tree_keep_on_branch(t, message, snapshot) : NULL;
    st_git_start_over(task_git(t));
    if (branch != NULL)
        host_note(t->h, "task %s starts afresh; its earlier work is on the branch %s", t->task,
                  branch);
    else if (tip->commit[0] != '\0')
        host_note(t->h, "task %s starts afresh; its branch was at %.12s", t->task, tip->commit);
}

static bool start_afresh(struct own_tree *t)
{
    const strata_item *lent = read_attribute(t, ST_FRESH);
    if (lent == NULL)
        return tree_call_fail(&t->caller, "cannot read task %s", t->task);

    strata_item fresh = *lent;
    struct branch_tip tip;
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!read_branch(t, &tip) || !task_tree_read_state(t, &state))
        return false;

    /* After a failed read, the worktree has only seemed outdated. */
    if (st_tree_state_has_line(&state, ST_TREE_FRESH, fresh.id))
        return true;

    /* The note goes with the worktree, but the branch may have stayed, with work from after the fresh start. */
    t->is_fresh = st_exists(t->path.text) || tip.made_ms <= fresh.time_ms;
    if (t->is_fresh) {
        /* No branch can keep that work. */
        if (task_tree_is_ready(t) && !task_tree_has_no_nested_work(t) &&
            t->caller.fault.code == ST_CONFLICT)
            return false;

        keep_discarded(t, &tip);
        if (!task_tree_discard(t))
            return false;
    }
    return task_tree_set(t, ST_TREE_FRESH, st_str_of(fresh.id));
}

bool task_tree_sort_out(struct own_tree *t, bool *is_discarded)
{
    if (!task_tree_repair(t))
        return false;

    task_tree_settle_stashes(t);
    if (!st_exists(t->path.text)) {
        struct branch_tip tip;
        if (!read_branch(t, &tip))
            return false;
        if (tip.commit[0] == '\0')
            *is_discarded = was_discarded(t);
        else if (!set_foreign_branch_aside(t, &tip))
            return false;
    }
    return !task_tree_is_outdated(t) || start_afresh(t);
}

/* --- stashes ---------------------------------------------------------------------------------- */

/* This may be called while another Git runs for the worktree, so it has a runner of its own. */
bool task_tree_note_stashes(struct own_tree *t)
{
    if (!t->is_locked || !t->watches_stash)
        return true;

    struct st_pathname common = task_tree_common_dir(t);
    struct st_pathname log = st_path_in(common.text, "logs/refs/stash");
    if (!st_exists(log.text))
        log = st_path_in(common.text, "reftable/tables.list");
    if (!st_exists(log.text) || st_file_mtime_ns(log.text) == t->stash_seen_ns)
        return true;

    struct st_git git;
    struct st_fault fault;
    int64_t changed_ns = st_file_mtime_ns(log.text);
    st_git_init_at(&git, ST_GIT_FOR_LANDING, t->path.text, &fault);
    if (st_git_stashes_note(&git, t->path.text, &t->has_seen_stash) != ST_OK)
        return tree_call_fail(&t->caller, "%s", fault.message);

    t->stash_seen_ns = changed_ns;
    return true;
}

bool task_tree_watch_stash(struct own_tree *t, struct st_buf *advice)
{
    t->watches_stash = !task_tree_is_confined(t);
    if (!task_tree_note_stashes(t))
        return false;

    if (t->has_seen_stash)
        st_buf_add_text(advice, "Do not use `git stash`: all worktrees share the stash, and it "
                                "has the work of others.\n\n");
    return true;
}

void task_tree_settle_stashes(struct own_tree *t)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    if (st_tree_state_text(&state, ST_TREE_STASHES).n == 0 || !task_tree_is_ready(t) ||
        !task_tree_find_target(t, false))
        return;

    ST_AUTO(st_buf_release) struct st_buf vanished = st_buf_new();
    if (st_git_stashes_settle(task_git(t), t->path.text, t->start, &vanished) != ST_OK)
        return;

    for (struct st_str rest = st_buf_str(&vanished), id; st_line_next(&rest, &id);)
        (void)task_tree_name_place(
            t, host_format(t->h,
                           "a stash was dropped while task %s ran; the operator gets it back "
                           "with: git stash store %.*s",
                           t->task, (int)id.n, id.p));
}
