/*
 * landing_hand_in.c - what `done` does under a rule of landing, before the task ends.
 *
 * It makes sure that the work is committed, pins the commit, and records where the work is. It runs
 * git, but never the check: `done` may run outside the agent's sandbox.
 */
#include "api/landing/landing_hand_in.h"

#include "api/commits/composed_worktree.h"
#include "api/commits/git_harm.h"
#include "api/commits/git_included.h"
#include "api/commits/git_markers.h"
#include "api/commits/git_nested.h"
#include "api/commits/git_stash.h"
#include "api/commits/git_target.h"
#include "api/facts/facts.h"
#include "api/internal/merge_queue.h"
#include "api/landing/landing_range.h"
#include "api/landing/undo_work.h"
#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/os/process_sandbox.h"

#include <stdio.h>
#include <stdlib.h>

struct st_tree_state st_hand_in_tree_state(struct hand_in *h)
{
    struct st_tree_state state = {0};
    if (st_tree_state_read(h->tree.root, &state, &h->tree.fault) != ST_OK)
        st_git_no_answer(&h->tree.git, NULL);
    return state;
}

/* Its agent may have switched to another branch, so the name of that does not tell. */
static bool is_tree_of_run(struct hand_in *h)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = st_hand_in_tree_state(h);
    return state.parts[ST_TREE_READY].is_set;
}

bool st_hand_in_is_own_tree_of_run(struct hand_in *h)
{
    /* For a reused worktree, the task's name is a link. */
    struct st_pathname own = st_path_in(h->tree.root, "../%s", h->entity + 1);
    return is_tree_of_run(h) && st_is_same_file(own.text, h->tree.root);
}

/* --- uncommitted files ------------------------------------------------------------------------ */

static int refuse_uncommitted(strata *s, struct hand_in *h)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = s->name_uncommitted(s, &names);
    if (code != STRATA_OK || names.n == 0)
        return code;

    st_lib_fail(s, ST_CONFLICT,
                "not accepted: only a commit can land, and these files are not "
                "committed: %.*s",
                (int)names.n, names.p);
    return st_lib_hint_format(s,
                              "nothing was recorded, and %s is still yours. Commit the files that "
                              "belong to it, add generated ones to .gitignore, and try again",
                              h->entity + 1);
}

/* A worktree of `run` goes when its task has landed, with all that no commit can hold. */
static int refuse_work_beside_commit(strata *s, struct hand_in *h)
{
    if (!h->lands || h->is_revert || !st_hand_in_is_own_tree_of_run(h))
        return STRATA_OK;

    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, h->tree.root, &h->tree.fault);
    if (st_git_refuse_nested_work(&git, h->tree.root) != ST_OK)
        return st_lib_fault(s, &h->tree.fault);
    return s->refuse_ignored_sources(s, h->tree.root);
}

/* --- the commit ------------------------------------------------------------------------------- */

static int refuse_without_commit(strata *s, const struct hand_in *h, const char *why)
{
    st_lib_fail(s, ST_CONFLICT, "not accepted: %s has no commit to land: %s", h->entity + 1, why);
    return st_lib_hint(s, "nothing was recorded; commit the work, and try again from its worktree. "
                          "If the task needs no code, add --no-code. If its work is already on the "
                          "target branch, name the commit with --commit");
}

int st_hand_in_if_answered(strata *s, struct hand_in *h, int code)
{
    if (st_git_answered(&h->tree.git) == ST_OK)
        return code;

    st_lib_fault(s, &h->tree.fault);
    return st_lib_hint(s, "nothing was recorded; try again when Git works");
}

/* If Git fails, the next call says why. */
static void find_target(struct hand_in *h)
{
    (void)st_git_target_find(&h->tree.git, h->target, &h->place);
}

static bool target_has_head(struct hand_in *h)
{
    return st_git_is_ancestor(&h->tree.git, h->tree.head, h->place.ref);
}

/* Any branch may be the target, if this machine lacks its name. But the tree's own branch has the agent's
 * work, and so has its copy on a remote. */
static bool other_branch_has_head(struct hand_in *h)
{
    char own[sizeof h->tree.branch + 16], pushed[sizeof own];
    snprintf(own, sizeof own, "--exclude=%s", h->tree.branch);
    snprintf(pushed, sizeof pushed, "--exclude=*/%s", h->tree.branch);

    const char *const args[] = {"rev-list",   "--count", h->tree.head, "--not", own,
                                "--branches", pushed,    "--remotes",  "--",    NULL};
    char count[32];
    if (st_git_line(&h->tree.git, args, count, sizeof count) != ST_OK)
        return st_git_no_answer(&h->tree.git, h->tree.head);
    return strcmp(count, "0") == 0;
}

static bool records_commit(const struct st_op *op, const char *commit)
{
    struct st_str value = op->value;
    return st_entity_kind(op->entity) == ST_ENTITY_NUMBERED &&
           st_str_equal(op->attribute, ST_STR("commit")) && st_take_text(&value, commit);
}

static bool gives_to_task(const struct hand_in *h, const char *commit,
                          const struct st_past_op *past)
{
    (void)h;
    return records_commit(&past->record.ops[past->entry.op], commit);
}

/* A task also gets a commit when it is given back, or ends without a rule. That may be this one's work. */
static bool hands_in_for_other(const struct hand_in *h, const char *commit,
                               const struct st_past_op *past)
{
    struct st_str task = past->record.ops[past->entry.op].entity;
    return gives_to_task(h, commit, past) && !st_str_equal(task, st_str_of(h->entity)) &&
           st_landing_written(&past->record, task, "work_tree") != NULL;
}

/* Whether an operation since `made_ms` fits. */
static bool log_has(strata *s, const struct hand_in *h, const char *commit, uint64_t made_ms,
                    bool (*fits)(const struct hand_in *h, const char *commit,
                                 const struct st_past_op *past))
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    struct st_index_totals totals;
    st_index_totals(s->index, &totals);
    bool is_found = false;
    for (uint64_t number = totals.entries; number > totals.base.entries && !is_found; number--) {
        struct st_past_op past;
        if (st_history_read(s, number, &past) != ST_OK)
            break;

        /* Records of other copies may arrive late, so only our own tell how far back this is. */
        bool is_own = past.record.dot.writer.replica == s->log.identity.replica;
        if (is_own && past.record.time.ms < made_ms)
            break;
        is_found = fits(h, commit, &past);
    }
    st_lib_end(s);
    return is_found;
}

/* A person may have merged the work by hand after it came back. Then the agent has nothing to add. */
static bool target_has_earlier_work(struct hand_in *h)
{
    if (!h->was_handed_in || !st_object_id_valid(h->earlier))
        return false;

    bool is_fetched;
    return st_git_tree_has(&h->tree, h->earlier, &is_fetched);
}

struct move_time {
    uint64_t earliest_ms, latest_ms;
};

/* When HEAD last moved. Git tells only the second, so the time of a file narrows that down. */
static struct move_time time_of_move(const char *git_dir, uint64_t logged_s)
{
    bool has_reftable = st_git_has_reftable(git_dir);
    const char *file = has_reftable ? "reftable/tables.list" : "logs/HEAD";
    uint64_t written_ms =
        (uint64_t)st_file_mtime_ns(st_path_in(git_dir, "%s", file).text) / ST_NS_PER_MS;
    if (!has_reftable)
        return (struct move_time){written_ms, written_ms};

    /* A reftable also changes with other refs. */
    uint64_t end_ms = logged_s * 1000 + 999;
    return (struct move_time){logged_s * 1000, written_ms < end_ms ? written_ms : end_ms};
}

/* An agent that has done nothing has a HEAD that the target contains. So has one that commits on the
 * target itself; but then that branch has moved since the task was made, and not for another task. */
static bool has_nothing_new(strata *s, struct hand_in *h)
{
    bool is_old = h->target[0] != '\0' ? target_has_head(h) : other_branch_has_head(h);
    if (!is_old || target_has_earlier_work(h))
        return false;

    const char *const args[] = {"reflog", "-1", "--date=unix", "--format=%gd%gs", "HEAD", NULL};
    char last_move[ST_PATH_SIZE];
    if (st_git_line(&h->tree.git, args, last_move, sizeof last_move) != ST_OK) {
        st_git_no_answer(&h->tree.git, "HEAD");
        return true;
    }

    struct st_str move = st_str_of(last_move); /* "HEAD@{SECONDS}MESSAGE" */
    (void)st_take_until(&move, '{');
    uint64_t logged_s = st_task_number_in(st_take_until(&move, '}'));
    struct move_time moved = time_of_move(h->tree.git.dir, logged_s);
    bool committed_here = st_take_text(&move, "commit");
    return !committed_here || moved.latest_ms < h->created_ms ||
           log_has(s, h, h->tree.head, moved.earliest_ms, gives_to_task);
}

bool st_hand_in_was_for_other(strata *s, const struct hand_in *h, const char *commit,
                              uint64_t made_ms)
{
    return log_has(s, h, commit, made_ms, hands_in_for_other);
}

bool st_hand_in_is_of_other_task(strata *s, struct hand_in *h)
{
    if (h->was_handed_in && strcmp(h->earlier, h->tree.head) == 0)
        return false;

    const char *const args[] = {"log", "-1", "--no-show-signature", "--format=%ct", h->tree.head,
                                "--",  NULL};
    char made_s[32];
    if (st_git_line(&h->tree.git, args, made_s, sizeof made_s) != ST_OK)
        return st_git_no_answer(&h->tree.git, h->tree.head);

    uint64_t made_ms = st_task_number_in(st_str_of(made_s)) * 1000;
    return st_hand_in_was_for_other(s, h, h->tree.head, made_ms);
}

static int pin(strata *s, struct hand_in *h)
{
    if (st_git_refuse_included(&h->tree.git, h->tree.root, h->tree.head, h->place.ref) != ST_OK)
        return st_lib_fault(s, &h->tree.fault);
    if (st_git_refuse_stashed(&h->tree.git, h->tree.root, h->tree.head, h->place.ref) != ST_OK)
        return st_lib_fault(s, &h->tree.fault);

    /* `run` has begun a merge for the agent, but does not look at work that the agent hands in. */
    bool may_have_merge = h->target[0] != '\0' && is_tree_of_run(h);
    if (may_have_merge && st_git_refuse_markers(&h->tree.git, h->tree.head, h->place.ref) != ST_OK)
        return st_lib_fault(s, &h->tree.fault);

    char name[sizeof ST_LANDING_PINS + ST_OBJECT_ID_SIZE];
    snprintf(name, sizeof name, ST_LANDING_PINS "%s", h->tree.head);
    if (!st_git_do(&h->tree.git, "update-ref", name, h->tree.head))
        return st_lib_fault(s, &h->tree.fault);

    /* Only a person's rule on this machine names the remote, and we push to no other. */
    if (h->lands && h->target[0] == '\0')
        st_lib_notice(s,
                      "the target branch is not configured on this machine, so the commit was not "
                      "pushed; for another machine to land it, run `git push REMOTE %s`",
                      name);

    /* A confined tree has no login, so `run` pushes for it. */
    const char *remote = h->place.remote;
    if (remote[0] == '\0' || st_tree_is_confined(h->tree.root))
        return STRATA_OK;
    if (!st_git_is_harmless(&h->tree.git, h->tree.head, h->place.ref)) {
        st_lib_notice(s, ST_GIT_HARM_STAYS);
        return STRATA_OK;
    }

    const char *const args[] = {"push", "--quiet", "--no-follow-tags", "--", remote, name, NULL};
    struct st_git_call push = {.args = args, .network = true};
    if (st_git_push_large_files(&h->tree.git, h->tree.common, remote, h->tree.head) == ST_OK &&
        st_git_must(&h->tree.git, &push) == ST_OK)
        return STRATA_OK;

    /* A sandbox may have no network. The pin keeps the commit, and this machine can still land it. */
    st_lib_notice(s, "the commit is not on %.40s, so only this machine can land it: %.120s", remote,
                  h->tree.fault.message);
    return STRATA_OK;
}

/* To name a commit of the target says that the task has no new code. But a task whose work has come back
 * has some, and cannot be done by pointing at what was there before. */
static int refuse_work_of_others(strata *s, struct hand_in *h)
{
    if (!h->lands || h->target[0] == '\0' || !h->was_handed_in || !has_nothing_new(s, h))
        return STRATA_OK;

    st_lib_fail(
        s, ST_CONFLICT,
        "not accepted: %s has that commit already, but not the work that was submitted for %s",
        h->target, h->entity + 1);
    return st_lib_hint_format(
        s, "nothing was recorded; fix that work (commit %.12s), and try again", h->earlier);
}

/* A commit of the target lands nothing. So uncommitted files may be the real work, which would stay here. */
static int check_named_commit(strata *s, struct hand_in *h)
{
    bool lands_nothing = h->lands && h->target[0] != '\0' && target_has_head(h);
    int code = lands_nothing ? refuse_uncommitted(s, h) : STRATA_OK;
    return code == STRATA_OK ? refuse_work_of_others(s, h) : code;
}

static int refuse_without_own_work(strata *s, struct hand_in *h)
{
    if (h->tree.head[0] == '\0')
        return refuse_without_commit(s, h, "this branch has no commits");
    if (has_nothing_new(s, h))
        return refuse_without_commit(s, h,
                                     h->target[0] != '\0'
                                         ? "this worktree has no commits beyond the target branch"
                                         : "all commits in this worktree belong to another branch");
    bool may_be_borrowed = h->target[0] != '\0' && !h->was_handed_in;
    bool is_of_other_task = st_hand_in_is_of_other_task(s, h);
    if (!is_of_other_task && may_be_borrowed && st_hand_in_is_borrowed(h) &&
        other_branch_has_head(h)) {
        refuse_without_commit(s, h, "the last commit came from another branch");
        return st_lib_hint(s, "nothing was recorded; commit this task's work, and try again. If "
                              "that commit is its work, add --commit HEAD. If it needs no code, "
                              "add --no-code");
    }
    if (!is_of_other_task)
        return STRATA_OK;

    refuse_without_commit(s, h, "the last commit was submitted for another task");
    return st_lib_hint(s, "nothing was recorded; commit this task's work, and try again. If that "
                          "commit does both tasks, add --commit HEAD. If this one needs no code, "
                          "add --no-code");
}

static int find_commit(strata *s, struct hand_in *h, const char *revision)
{
    if (revision != NULL) {
        if (h->in_git && st_git_tree_resolve(&h->tree, revision))
            return check_named_commit(s, h);
        st_lib_fail(s, ST_INVALID, "'%.100s' is not a commit of this repository", revision);
        return st_lib_hint(s, "nothing was recorded; `git log --oneline` lists the commits");
    }

    if (!h->in_git)
        return h->lands ? refuse_without_commit(s, h, "this is not a Git worktree") : STRATA_OK;
    st_git_tree_read_head(&h->tree);

    /* A check alone must see the work as it is. If that is not the commit, it is the directory. */
    if (!h->lands) {
        ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
        int code = s->name_uncommitted(s, &names);
        if (names.n > 0)
            h->tree.head[0] = '\0';
        return code;
    }

    int code = refuse_uncommitted(s, h);
    if (code == STRATA_OK && h->target[0] != '\0' && st_hand_in_is_own_tree_of_run(h))
        code = st_hand_in_refuse_work_on_branch(s, h);
    return code == STRATA_OK ? refuse_without_own_work(s, h) : code;
}

/* `strata run` has made this tree for the task alone, so all work in it is the task's. In any other
 * tree, it may be another task's or a person's. */
static int refuse_code_in_own_tree(strata *s, struct hand_in *h)
{
    if (!h->lands || h->target[0] == '\0' || !st_git_tree_open(s->dir, &h->tree))
        return STRATA_OK;

    st_git_tree_read_head(&h->tree);
    if (!st_hand_in_is_own_tree_of_run(h))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = s->name_uncommitted(s, &names);
    find_target(h);
    if (code == STRATA_OK)
        code = refuse_work_beside_commit(s, h);
    if (code != STRATA_OK)
        return code;
    if (names.n == 0 && target_has_head(h))
        return st_hand_in_refuse_work_on_branch(s, h);

    struct st_str work = names.n > 0 ? st_buf_str(&names) : ST_STR("a commit");
    st_lib_fail(s, ST_CONFLICT, "not accepted: with --no-code, this work would not land: %.*s",
                (int)work.n, work.p);
    return st_lib_hint(s, "nothing was recorded. To submit it, just end your turn, or commit it "
                          "and leave out --no-code. If it is not needed, undo it first");
}

/* Work that was handed in before may be on the target, and have a person's commits on top, even its revert.
 * If the agent has added nothing, those are not its work. So the lander judges the earlier commit again. */
static bool repeats_earlier_work(strata *s, struct hand_in *h)
{
    return h->was_handed_in && target_has_head(h) && target_has_earlier_work(h) &&
           !st_hand_in_adds_own_commit(s, h, h->earlier);
}

/* --- recording -------------------------------------------------------------------------------- */

/* STRATA_EXISTS: another end came first, and its commit must stay. */
static int check_still_open(strata *s, void *arg)
{
    const struct hand_in *h = arg;
    strata_task t;
    int code = st_task_code(s, st_task_fill(s, st_str_of(h->entity), &t));
    return code == STRATA_OK && st_task_has_ended(&t) ? STRATA_EXISTS : code;
}

static struct st_op set_or_unset(const struct hand_in *h, const char *attribute, const char *value)
{
    return st_task_op(value[0] != '\0' ? ST_OP_SET : ST_OP_UNSET, h->entity, attribute,
                      st_str_of(value));
}

size_t st_hand_in_ops(const strata *s, struct hand_in *h, struct st_op *ops)
{
    const struct st_git_tree *t = &h->tree;
    if (t->head[0] != '\0')
        snprintf(h->commit, sizeof h->commit, "%s%s%s", t->head, t->branch[0] != '\0' ? " " : "",
                 t->branch);
    if (s->dir == NULL || !strata_work_tree(s->dir, h->dir) ||
        st_value_check(st_str_of(h->dir)) != ST_OK)
        strcpy(h->dir, "-");

    /* `work_tree` also tells that the task has had work to land. */
    bool has_work = !(h->lands && h->no_code);
    size_t count = 0;
    ops[count++] = set_or_unset(h, "commit", h->commit);
    ops[count++] = set_or_unset(h, "no_code", h->no_code ? "yes" : "");
    ops[count++] = set_or_unset(h, "work_tree", has_work ? h->dir : "");
    if (h->was_sent_back)
        ops[count++] = set_or_unset(h, "sent_back", "");
    if (h->bases_text[0] != '\0')
        ops[count++] = set_or_unset(h, ST_LANDING_BASES, h->bases_text);
    if (h->as_one)
        ops[count++] = set_or_unset(h, ST_LANDING_AS_ONE, t->head);

    /* Another copy may hand in work for the same key. To the index, landing is a hold like any other, so
     * only this makes the two a case (engine/causal/task_same_key.h). */
    if (h->has_key)
        ops[count++] = set_or_unset(h, "started", "yes");
    return count;
}

static int record(strata *s, struct hand_in *h)
{
    struct st_op ops[ST_HAND_IN_OPS];
    struct st_record r = st_lib_record(s, ops, st_hand_in_ops(s, h, ops));
    int code = st_lib_append(s, &r, check_still_open, h, ST_APPEND_ONCE);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

int st_hand_in_read(strata *s, struct hand_in *h)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_landing_rule stored;
    strata_landing_rule rule = {.target = ""};
    enum st_code got = st_landing_rule_read(s, h->entity, &stored);
    if (got == ST_OK)
        got = st_landing_rule_lend(s, &stored, &rule);
    if (got == ST_OK)
        snprintf(h->target, sizeof h->target, "%s", rule.target);
    h->lands = rule.lands;

    struct st_attribute a;
    struct st_str value = {0};
    if (got == ST_OK)
        got = st_task_shown(s, h->entity, "work_tree", &value, &a);
    bool has_tree = value.n > 0;
    if (got == ST_OK)
        got = st_task_shown(s, h->entity, "commit", &value, &a);
    h->was_handed_in = has_tree && value.n > 0;
    struct st_str earlier = st_take_until(&value, ' ');
    snprintf(h->earlier, sizeof h->earlier, "%.*s", (int)earlier.n, earlier.n > 0 ? earlier.p : "");

    if (got == ST_OK)
        got = st_task_shown(s, h->entity, "sent_back", &value, &a);
    h->was_sent_back = value.n > 0;

    if (got == ST_OK)
        got = st_task_shown(s, h->entity, "key", &value, &a);
    h->has_key = value.n > 0;
    return st_lib_end_with(s, got);
}

void st_hand_in_open(strata *s, struct hand_in *h)
{
    h->in_git = st_landing_tree_open(s, &h->tree);
    if (h->in_git)
        find_target(h);
}

/* A confined agent can move only its tree's copy of the target. The lander would not find those commits on
 * the real one, and think that a person has taken them off. `run` puts the copy back before it hands in. */
static int refuse_moved_copy(strata *s, const struct hand_in *h)
{
    if (getenv(ST_CONFINED_VARIABLE) == NULL || h->bases.part_count == 0)
        return STRATA_OK;

    st_lib_fail(s, ST_CONFLICT,
                "not accepted: you have committed to this sandbox's copy of the branch %s",
                h->target);
    return st_lib_hint(s, "nothing was recorded. To submit those commits, just end your turn");
}

static int take(strata *s, struct hand_in *h, const char *revision)
{
    int code = h->in_git ? refuse_work_beside_commit(s, h) : STRATA_OK;
    if (code == STRATA_OK)
        code = find_commit(s, h, revision);
    if (code != STRATA_OK || h->tree.head[0] == '\0')
        return code;

    if (h->target[0] == '\0')
        return pin(s, h);

    /* `run` names HEAD for each agent, so that is no word on the commit. */
    bool is_named = revision != NULL && strcmp(revision, "HEAD") != 0;

    /* The bases that were recorded with that commit stay. */
    if (!is_named && repeats_earlier_work(s, h)) {
        memcpy(h->tree.head, h->earlier, sizeof h->earlier);
        return pin(s, h);
    }

    code = st_hand_in_refuse_stale_files(s, h, is_named);
    if (code == STRATA_OK)
        code = st_undo_check_work(s, h, is_named);
    if (code == STRATA_OK)
        code = pin(s, h);
    if (code != STRATA_OK)
        return code;

    st_hand_in_find_bases(s, h);
    code = h->is_revert ? STRATA_OK : st_range_refuse_overflow(s, h);
    return code == STRATA_OK ? refuse_moved_copy(s, h) : code;
}

int st_hand_in_take(strata *s, struct hand_in *h, const char *revision)
{
    return st_hand_in_if_answered(s, h, take(s, h, revision));
}

/* The agent commits in the members, and one commit of the composed repository has to stand for all that. */
static int take_in_members(strata *s, struct hand_in *h)
{
    if (!st_target_has_members(h->target))
        return STRATA_OK;

    bool has_members = st_git_tree_open(s->dir, &h->tree) &&
                       st_exists(st_path_in(h->tree.git.dir, ST_MEMBERS_FILE).text);
    if (!has_members && h->no_code)
        return STRATA_OK;
    if (!has_members) {
        st_lib_fail(s, ST_CONFLICT,
                    "not accepted: work for several repositories lands only from a worktree of "
                    "`strata run`");
        return st_lib_hint(s, "nothing was recorded. If you have committed the work on the target "
                              "branches yourself, add --no-code");
    }

    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, h->tree.root, &h->tree.fault);
    if (st_composed_align(&git, (struct st_alignment){0}) != ST_OK)
        return st_lib_fault(s, &h->tree.fault);
    return STRATA_OK;
}

int st_landing_hand_in(strata *s, const struct st_task_now *now, const strata_task_end *end)
{
    const char *revision = ST_HAS(end, commit) ? end->commit : NULL;
    struct hand_in h = {.entity = now->entity, .created_ms = now->t.created_ms};
    h.no_code = (ST_HAS(end, no_code) && end->no_code) || (revision != NULL && revision[0] == '\0');
    int code = st_hand_in_read(s, &h);
    if (code != STRATA_OK)
        return code;

    /* A check would run here, on work that is on another machine. */
    if (!st_task_can_hand_in(s) && !(h.no_code && h.lands)) {
        st_lib_fail(s, ST_DENIED, "not accepted: under its rule, %s is handed in from a work tree",
                    h.entity + 1);
        return st_lib_hint(s, "nothing was recorded; push your work, and name it in a checkpoint "
                              "for an agent on a machine that has the workspace");
    }
    if (h.no_code && h.lands && h.was_handed_in) {
        st_lib_fail(s, ST_DENIED,
                    "not accepted: %s has code; a commit was already submitted for it",
                    h.entity + 1);
        return st_lib_hint(s, "nothing was recorded; fix that work, commit it, and try again");
    }

    code = take_in_members(s, &h);
    if (code != STRATA_OK)
        return code;
    if (h.no_code) {
        code = st_hand_in_if_answered(s, &h, refuse_code_in_own_tree(s, &h));
        if (code == STRATA_OK)
            code = st_undo_check_work(s, &h, false);
        return code == STRATA_OK ? record(s, &h) : code;
    }

    st_hand_in_open(s, &h);
    code = st_hand_in_take(s, &h, revision);
    return code == STRATA_OK ? record(s, &h) : code;
}
