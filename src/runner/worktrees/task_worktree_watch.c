/*
 * task_worktree_watch.c - notices that the agent in a tree has moved the target; see task_worktree.h.
 *
 * Before the agent starts, the worktree's state gets "TIP AGENT". It stays until the target has
 * been looked at, so a kill only delays that. A commit that has come since TIP is the agent's if no lander
 * has brought it, and if it was made in this tree, or is a copy, a squash or a merge of such commits.
 * For other things that the agent may have done to the target, see task_worktree_outside.c.
 */
#include "api/internal/landing_exceptions.h"
#include "api/internal/pull_requests.h"
#include "runner/worktrees/task_worktree.h"

#include "api/commits/change_record.h"
#include "base/os/trace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#define ARRIVAL_FORMAT "--format=%H %P%n" ST_GIT_IDENTITY_FORMAT "%n%s"
#define RAW_CHANGE     "--raw", "--no-abbrev", "--no-renames", "--no-color"

/* --- the target's tip ------------------------------------------------------------------------- */

struct st_pathname task_tree_common_dir(const struct own_tree *t)
{
    char own[ST_PATH_SIZE];
    struct st_pathname common;
    if (!st_git_own_dir(t->path.text, own) || !st_git_common_dir(own, common.text))
        return t->path;
    return common;
}

static void copy_id(char id[ST_OBJECT_ID_SIZE], struct st_str text)
{
    (void)snprintf(id, ST_OBJECT_ID_SIZE, "%.*s", (int)text.n, text.n > 0 ? text.p : "");
}

/* Git's files answer in the usual case, without a process. */
static bool read_tip(struct own_tree *t, char tip[ST_OBJECT_ID_SIZE])
{
    return st_git_ref_read(task_tree_common_dir(t).text, t->start, tip) ||
           st_git_resolve(task_root_git(t), t->start, tip);
}

bool task_tree_is_watched(const struct own_tree *t)
{
    return task_tree_has(t, ST_TREE_WATCH);
}

/* If the last look has failed, the next one has to begin at the same commit. */
bool task_tree_watch_target(struct own_tree *t, const char *agent)
{
    task_tree_ensure_reflog(t);
    if (task_tree_is_confined(t))
        return true;

    char tip[ST_OBJECT_ID_SIZE];
    bool has_target = t->start != NULL || task_tree_find_target(t, false);
    if (!has_target || task_tree_is_watched(t) || !read_tip(t, tip))
        return tree_git_conclude(&t->caller, true);
    return task_tree_set(t, ST_TREE_WATCH, st_str_of(host_format(t->h, "%s %s", tip, agent)));
}

/* If the watch stays, the target is only looked at once more. */
static void end_watch(struct own_tree *t)
{
    if (!task_tree_unset(t, ST_TREE_WATCH))
        ST_TRACE("run: task %s stays watched: %s", t->task, t->caller.error);
}

/* --- the commits that have come --------------------------------------------------------------- */

/* A copy that an agent has made of another's commit says nothing about other copies of that. */
static bool is_copy(const struct tree_moves *moves, struct st_str identity)
{
    for (size_t i = 0; i < moves->count; i++) {
        const struct tree_move *move = &moves->list[i];
        bool is_original = move->kind == ST_GIT_MOVE_COMMITS || move->kind == ST_GIT_MOVE_AMENDS;
        if (is_original && st_str_equal(identity, st_str_of(move->identity)))
            return true;
    }
    return false;
}

static bool has_key(const json_t *set, struct st_str commit)
{
    char id[ST_OBJECT_ID_SIZE];
    copy_id(id, commit);
    return json_object_get(set, id) != NULL;
}

static void add_key(json_t *set, struct st_str commit)
{
    char id[ST_OBJECT_ID_SIZE];
    copy_id(id, commit);
    out_need_memory(json_object_set_new_nocheck(set, id, json_true()) == 0);
}

static bool merges_one_of(const json_t *set, struct st_str parents)
{
    (void)st_take_until(&parents, ' ');
    while (parents.n > 0)
        if (has_key(set, st_take_until(&parents, ' ')))
            return true;
    return false;
}

/* A squash keeps neither the author nor the time. Only its change tells: it is that of the tree's branch.
 * False: Git has failed. */
static bool find_squashes(struct own_tree *t, const struct tree_bypass *b,
                          const struct tree_moves *moves, json_t *squashes)
{
    if (moves->count == 0 || !tree_move_makes_commit(&moves->list[0]))
        return true;

    /* That fails if the two have no commit in common. Then the branch has no change to compare. */
    char range[2 * ST_OBJECT_ID_SIZE + 3];
    (void)snprintf(range, sizeof range, "%s...%s", b->tip, moves->list[0].commit);
    char fork[ST_OBJECT_ID_SIZE];
    if (!st_git_do(task_root_git(t), "diff", RAW_CHANGE, range, "--"))
        return !st_git_merge_base(task_root_git(t), b->tip, moves->list[0].commit, fork);
    if (t->caller.out.n == 0)
        return true;

    ST_AUTO(st_buf_release) struct st_buf change = {.alloc = st_alloc_libc()};
    st_buf_printf(&change, "\n%s", t->caller.out.p);
    out_need_memory(!change.failed);
    if (!st_git_do(task_root_git(t), "log", "--no-show-signature", "--no-merges", "--format=%x00%H",
                   RAW_CHANGE, "--ignore-missing", b->tip, "--not", b->since, "--"))
        return false;

    /* Each commit has a NUL, a line with its hash, an empty line, and its change. */
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        struct st_str commit = st_take_until(&entry, '\n');
        if (st_str_equal(entry, st_buf_str(&change)))
            add_key(squashes, commit);
    }
    return true;
}

/* What tells the commits that have come apart. */
struct arrival_marks {
    struct tree_moves own;   /* of the task's tree */
    struct tree_moves added; /* of the trees that were added meanwhile */
    json_t *squashes, *landed;
    json_t *replaced; /* the identities of commits of others that have left the target */
    bool has_request; /* the task has a pull request, which the forge may copy or squash */
};

static void marks_release(struct arrival_marks *marks)
{
    tree_moves_release(&marks->own);
    tree_moves_release(&marks->added);
    json_decref(marks->squashes);
    json_decref(marks->landed);
    json_decref(marks->replaced);
}

/* Two commits of one second may have the same identity. So if a person amends one of another task, the
 * result looks like a copy of this tree's commit. False: Git has failed. */
static bool find_replaced(struct own_tree *t, const struct tree_bypass *b,
                          struct arrival_marks *marks)
{
    struct st_pathname common = task_tree_common_dir(t);
    struct st_git *git = task_root_git(t);
    struct st_git_work_query query = {.common_dir = common.text, .tip = b->tip, .ref = t->start};
    ST_AUTO(st_buf_release) struct st_buf former = {.alloc = st_alloc_libc()};
    if (st_git_former_commits(git, &query, &former) != ST_OK)
        return false;

    for (struct st_str rest = st_buf_str(&former); rest.n > 0;) {
        struct st_str identity = st_take_until(&rest, '\n');
        struct st_str commit = st_take_until(&identity, ' ');
        if (!tree_moves_made(&marks->own, commit))
            out_need_memory(json_object_setn_new_nocheck(marks->replaced, identity.p, identity.n,
                                                         json_true()) == 0);
    }
    return true;
}

/* `log` has the oldest commit first. Replaces `lines`, which get the agent's own first, and each kind with
 * the newest first. */
static void pick_own(struct st_str log, const struct arrival_marks *marks, json_t *lines)
{
    json_auto_t *own = json_object();
    (void)json_array_clear(lines);
    while (log.n > 0) {
        struct st_str parents = st_take_until(&log, '\n');
        struct st_str commit = st_take_until(&parents, ' ');
        struct st_str identity = st_take_until(&log, '\n');
        struct st_str subject = st_take_until(&log, '\n');

        bool is_own_copy = is_copy(&marks->own, identity) &&
                           json_object_getn(marks->replaced, identity.p, identity.n) == NULL;
        bool looks_own = is_own_copy || has_key(marks->squashes, commit);
        bool is_own = tree_moves_made(&marks->own, commit) || (looks_own && !marks->has_request) ||
                      merges_one_of(own, parents);
        bool may_be_own = is_own || tree_moves_made(&marks->added, commit);
        if (!may_be_own || has_key(marks->landed, commit))
            continue;

        char line[ST_PATH_SIZE];
        (void)snprintf(line, sizeof line, "%s%.*s %.*s", is_own ? "" : ST_BYPASS_UNSURE,
                       (int)commit.n, commit.p, (int)subject.n, subject.n > 0 ? subject.p : "");
        size_t place = is_own ? 0 : json_object_size(own);
        out_need_memory(json_array_insert_new(lines, place, json_string_nocheck(line)) == 0);
        if (is_own)
            add_key(own, commit);
    }
}

/* --- those that a lander has brought ---------------------------------------------------------- */

struct step_search {
    const char *log; /* of the commits that have come */
    json_t *bases;   /* by result */
};

/* Before a lander moves the target, it records that on the task. */
static int note_step(void *arg, const strata_attribute *step)
{
    const struct step_search *search = arg;
    struct st_str words = st_str_of(step->shown != NULL ? step->shown->value : "");
    strata_span move = st_land_step_read(words).move;

    bool is_valid = move.from[0] != '\0' && move.to[0] != '\0';
    if (is_valid && strstr(search->log, move.to) != NULL)
        out_need_memory(json_object_set_new(search->bases, move.to, json_string(move.from)) == 0);
    return 0;
}

/* The record of another machine's lander may be on its way. Its result has a trailer, but names no base. */
static void note_result_without_step(struct own_tree *t, const struct tree_bypass *b, json_t *bases)
{
    strata_task_details d = {.size = sizeof d};
    if (t->place.remote[0] == '\0' || strata_task_describe(t->s, t->task, 0, &d) != STRATA_OK ||
        !st_object_id_valid(d.commit))
        return;

    char commit[ST_OBJECT_ID_SIZE];
    char result[ST_OBJECT_ID_SIZE];
    copy_id(commit, st_str_of(d.commit));
    struct st_pathname common = task_tree_common_dir(t);
    struct st_git *git = task_root_git(t);
    struct st_git_work_query query = {
        .common_dir = common.text, .commit = commit, .tip = b->tip, .ref = t->start};

    bool is_rewritten =
        st_git_work_landed_as(git, &query, result) == ST_OK && strcmp(result, commit) != 0;
    if (is_rewritten && json_object_get(bases, result) == NULL)
        out_need_memory(json_object_set_new(bases, result, json_string(b->since)) == 0);
}

/* The forge may merge a pull request while its task is with an agent again. */
static int note_request(void *bases, const struct st_landing_request *request)
{
    if (request->commit[0] != '\0' && request->base[0] != '\0')
        out_need_memory(json_object_set_new(bases, request->commit, json_string(request->base)) ==
                        0);
    return STRATA_OK;
}

static bool find_landed(struct own_tree *t, const struct tree_bypass *b, const char *log,
                        json_t *landed)
{
    json_auto_t *bases = json_object();
    strata_fact_query steps = {.size = sizeof steps, .attribute = ST_CHANGE_STEP};
    if (strata_fact_each(t->s, &steps, note_step, &(struct step_search){log, bases}) != STRATA_OK)
        return false;
    note_result_without_step(t, b, bases);
    if (st_landing_request_each(t->s, note_request, bases) != STRATA_OK)
        return false;

    for (void *at = json_object_iter(bases); at != NULL; at = json_object_iter_next(bases, at)) {
        const char *base = json_string_value(json_object_iter_value(at));
        if (!st_git_do(task_root_git(t), "rev-list", "--ignore-missing", json_object_iter_key(at),
                       "--not", base, "--"))
            return false;

        for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;)
            add_key(landed, st_take_until(&rest, '\n'));
    }
    return true;
}

/* --- the look --------------------------------------------------------------------------------- */

static bool has_request(struct own_tree *t)
{
    struct st_landing_request request;
    return st_landing_request_get(t->s, t->task, &request) == STRATA_OK &&
           request.commit[0] != '\0';
}

/* False: Git has failed. */
static bool find_own(struct own_tree *t, struct tree_bypass *b)
{
    ST_AUTO(marks_release)
    struct arrival_marks marks = {
        .squashes = json_object(), .landed = json_object(), .replaced = json_object()};
    marks.has_request = has_request(t);
    task_tree_read_added_moves(t, &marks.added);
    if (!task_tree_read_moves(t, &marks.own) || !find_squashes(t, b, &marks.own, marks.squashes) ||
        !st_git_do(task_root_git(t), "log", "--no-show-signature", "--topo-order", "--reverse",
                   "--ignore-missing", (ARRIVAL_FORMAT), b->tip, "--not", b->since, "--"))
        return false;

    /* Usually others have moved the target, and the landers' records need not be read. */
    json_auto_t *log = json_string_nocheck(t->caller.out.p);
    out_need_memory(log != NULL);
    pick_own(st_str_of(json_string_value(log)), &marks, b->commits);
    if (json_array_size(b->commits) == 0)
        return true;
    if (!find_landed(t, b, json_string_value(log), marks.landed) || !find_replaced(t, b, &marks))
        return false;

    pick_own(st_str_of(json_string_value(log)), &marks, b->commits);
    return true;
}

static bool read_watch(const struct own_tree *t, struct tree_bypass *b)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    const char *text = st_tree_state_text(&state, ST_TREE_WATCH).p;
    struct st_str line = {text, strcspn(text, "\n")};
    copy_id(b->since, st_take_until(&line, ' '));
    (void)snprintf(b->agent, sizeof b->agent, "%.*s", (int)line.n, line.n > 0 ? line.p : "");
    return st_object_id_valid(b->since) && b->agent[0] != '\0';
}

static bool find_bypass(struct own_tree *t, struct tree_bypass *b)
{
    *b = (struct tree_bypass){0};
    if (!task_tree_is_watched(t))
        return false;

    bool can_tell = t->target[0] != '\0' && st_exists(task_tree_file(t, "/.git").text);
    if (!can_tell || !read_watch(t, b)) {
        end_watch(t);
        return false;
    }

    bool is_local = t->start != NULL && t->place.remote[0] == '\0';
    if ((!is_local && !task_tree_find_target(t, true)) || !read_tip(t, b->tip))
        return false;

    b->commits = json_array();
    out_need_memory(b->commits != NULL);
    if (strcmp(b->tip, b->since) != 0 && !find_own(t, b))
        return false;
    if (!task_tree_find_lost(t, b))
        return false;

    task_tree_name_added_trees(t);
    bool is_found = json_array_size(b->commits) > 0;
    if (!is_found && st_git_answered(task_git(t)) == ST_OK)
        end_watch(t);
    return is_found;
}

/* If Git fails, the watch stays for the next look. */
bool task_tree_find_bypass(struct own_tree *t, struct tree_bypass *b)
{
    return tree_git_conclude(&t->caller, find_bypass(t, b));
}

void tree_bypass_release(struct tree_bypass *b)
{
    json_decrefp(&b->commits);
}

/* --- the case --------------------------------------------------------------------------------- */

const char *task_tree_open_bypass(struct own_tree *t, const struct tree_bypass *b)
{
    ST_AUTO(st_buf_release) struct st_buf commits = {.alloc = st_alloc_libc()};
    for (size_t i = 0; i < json_array_size(b->commits); i++)
        st_buf_printf(&commits, "%s\n", json_string_value(json_array_get(b->commits, i)));
    out_need_memory(!commits.failed);

    char output[TREE_ERROR_SIZE];
    struct st_landing_bypass bypass = {.task = t->task,
                                       .agent = b->agent,
                                       .target = t->target,
                                       .commit = b->tip,
                                       .commits = commits.p,
                                       .check = task_tree_check_commit(t, b->tip, output),
                                       .output = output};
    if (st_landing_bypass_open(t->s, &bypass) == STRATA_OK)
        end_watch(t);
    else
        host_warn(t->h, "the pending item for task %s was not opened yet: %s", t->task,
                  strata_last_error(t->s)->message);

    static const char *const words[] = {[ST_BYPASS_UNCHECKED] = "the check could not run",
                                        [ST_BYPASS_PASSES] = "the check passes",
                                        [ST_BYPASS_FAILS] = "the check fails",
                                        [ST_BYPASS_NO_CHECK] = "there is no check"};
    const char *first = json_string_value(json_array_get(b->commits, 0));
    bool is_sure = strchr(ST_BYPASS_UNSURE ST_BYPASS_LOST, first[0]) == NULL;
    if (!is_sure)
        return host_format(t->h, "%s may have moved %s in task %s, and %s; see `strata pending`",
                           b->agent, t->target, t->task, words[bypass.check]);
    return host_format(t->h, "%s moved %s by itself in task %s, and %s; see `strata pending`",
                       b->agent, t->target, t->task, words[bypass.check]);
}

void task_tree_notice_bypass(struct own_tree *t)
{
    ST_AUTO(tree_bypass_release) struct tree_bypass bypass = {0};
    if (task_tree_find_bypass(t, &bypass))
        host_warn(t->h, "%s", task_tree_open_bypass(t, &bypass));
}
