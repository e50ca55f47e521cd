/*
 * task_commits.c - the commits of tasks, and the work that an agent left uncommitted.
 *
 * The attribute `commit` is "ID BRANCH"; the branch may be missing.
 */
#include "api/commits/git_tree.h"
#include "api/internal/front_landing.h"
#include "api/tasks/tasks.h"
#include "base/git/git_changes.h"

#include <stdio.h>

/* out->id is "" unless it is valid, because any copy may have written it. *ours: this copy did. */
static enum st_code commit_of(strata *s, const char *entity, strata_commit *out, bool *ours)
{
    struct st_attribute a;
    struct st_str v;
    enum st_code code = st_task_shown(s, entity, "commit", &v, &a);
    *ours = v.n > 0 && a.items[a.shown].dot.writer.replica == s->log.identity.replica;
    *out = (strata_commit){.task = st_task_name(s, st_str_of(entity))};
    out->id = st_arena_text(&s->arena, st_take_until(&v, ' '));
    out->branch = st_arena_text(&s->arena, v);
    if (out->task == NULL || out->id == NULL || out->branch == NULL)
        return ST_NO_MEMORY;
    if (!st_object_id_valid(out->id))
        out->id = out->branch = "";
    return code;
}

/* --- recording -------------------------------------------------------------------------------- */

static int check_not_over(strata *s, void *entity)
{
    struct st_task t;
    int code = st_task_code(s, st_task_summary(s, entity, &t));
    if (code != STRATA_OK)
        return code;

    struct st_item landing = {0};
    if (t.state == ST_TASK_HELD)
        code = st_task_code(s, st_task_beside_state(s, entity, "landing", &landing));

    bool over = st_task_finished(t.state) || st_task_in_review(&t) || landing.value.n > 0;
    return over ? STRATA_EXISTS : code;
}

static int record_head(strata *s, const char *entity, const struct st_git_tree *t)
{
    char text[sizeof t->head + sizeof t->branch];
    snprintf(text, sizeof text, "%s%s%s", t->head, t->branch[0] != '\0' ? " " : "", t->branch);
    struct st_op op =
        st_task_op(text[0] != '\0' ? ST_OP_SET : ST_OP_UNSET, entity, "commit", st_str_of(text));
    struct st_record r = st_lib_record(s, &op, 1);
    int code = st_lib_append(s, &r, check_not_over, (void *)entity, 0);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

static int resolve_revision(strata *s, struct st_git_tree *t, bool in_git, const char *revision)
{
    bool names_commit = revision != NULL && revision[0] != '\0';
    if (!names_commit || (in_git && st_git_tree_resolve(t, revision)))
        return STRATA_OK;
    if (in_git && st_git_answered(&t->git) != ST_OK)
        return st_lib_fault(s, &t->fault);

    st_lib_fail(s, ST_INVALID, "'%.100s' is not a commit of this repository", revision);
    st_lib_hint(s, "nothing was recorded; `git log --oneline` lists the commits");
    return STRATA_INVALID;
}

int st_task_check_revision(strata *s, const char *revision)
{
    struct st_git_tree t;
    bool in_git = st_git_tree_open(s->dir, &t);
    return resolve_revision(s, &t, in_git, revision);
}

int st_task_record_done(strata *s, const struct st_task_now *now, const char *revision)
{
    struct st_git_tree t;
    bool in_git = st_git_tree_open(s->dir, &t);
    if (revision == NULL && in_git)
        st_git_tree_read_head(&t);
    if (revision == NULL && t.head[0] == '\0')
        return STRATA_OK;

    int code = resolve_revision(s, &t, in_git, revision);
    if (code != STRATA_OK)
        return code;
    return record_head(s, now->entity, &t);
}

int st_task_record_left(strata *s, const char *entity, const char *dir)
{
    struct st_git_tree t;
    strata_commit earlier;
    bool ours;
    if (st_git_tree_open(dir, &t))
        st_git_tree_read_head(&t);
    if (t.head[0] == '\0')
        return STRATA_OK;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_lib_end_with(s, commit_of(s, entity, &earlier, &ours));
    if (code != STRATA_OK ||
        (earlier.id[0] != '\0' && st_git_is_ancestor(&t.git, t.head, earlier.id)))
        return code;

    /* The earlier commit may have more of the work, so it stays. The task can still be given back. */
    if (st_git_answered(&t.git) != ST_OK) {
        st_lib_notice(s, "this worktree's commit was not recorded: %.200s", t.fault.message);
        return STRATA_OK;
    }
    return record_head(s, entity, &t);
}

/* --- what a task builds on -------------------------------------------------------------------- */

/* A search passes so many predecessors that have no commit. In an old workspace, none has one. */
#define PASSED_MAX 8

struct commits {
    strata *s;
    struct st_git_tree tree;
    bool opened, in_git;
    strata_commit *list;
    size_t count, passed;
    struct st_buf *names; /* if set, it gets the task of each commit, and there is no list */
};

static bool is_in_git(struct commits *c)
{
    if (!c->opened && (c->in_git = st_git_tree_open(c->s->dir, &c->tree)))
        st_git_tree_read_head(&c->tree);
    c->opened = true;
    return c->in_git;
}

static void add_commit(struct commits *c, const strata_commit *one, bool ours)
{
    if (c->names != NULL) {
        st_buf_add(c->names, one->task, strlen(one->task) + 1);
        return;
    }
    if (c->count == STRATA_DETAILS_LISTED_MAX || !is_in_git(c))
        return;
    /* Our own branch has that work, even if a rebase gave it another id. */
    bool there = strcmp(one->id, c->tree.head) == 0 ||
                 (ours && one->branch[0] != '\0' && strcmp(one->branch, c->tree.branch) == 0 &&
                  !st_git_tree_was_reset(&c->tree, c->s->log.env, one->id));
    for (size_t i = 0; i < c->count; i++)
        there = there || strcmp(c->list[i].id, one->id) == 0;
    if (!there)
        c->list[c->count++] = *one;
}

static enum st_code add_predecessors(struct commits *c, const strata_task *t);

static enum st_code add_predecessors_of(struct commits *c, const char *entity)
{
    strata_task t;
    enum st_code code = st_task_fill(c->s, st_str_of(entity), &t);
    return code == ST_OK ? add_predecessors(c, &t) : code;
}

/* A predecessor that was cancelled, or has no commit, passes on those of its own predecessors. */
static enum st_code add_task(struct commits *c, const char *entity, const struct st_task *t,
                             bool own)
{
    strata_commit one;
    bool ours;
    enum st_code code = commit_of(c->s, entity, &one, &ours);
    if (code != ST_OK)
        return code;
    if (one.id[0] != '\0' && (own || t->state == ST_TASK_DONE))
        add_commit(c, &one, ours);
    else if (!own && st_task_settled(t) && c->passed++ < PASSED_MAX && is_in_git(c))
        code = add_predecessors_of(c, entity);
    return code;
}

/* The work of a group is that of its parts. */
static enum st_code add_work(struct commits *c, const char *entity, int depth)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    struct st_task t;
    enum st_code code = st_task_summary(c->s, entity, &t);
    if (code == ST_OK && !t.is_group)
        return add_task(c, entity, &t, depth == 0);
    while (code == ST_OK && depth < ST_GROUP_DEPTH_MAX &&
           (code = st_task_list_next(c->s, st_task_key_parts, entity, part)) == ST_OK)
        code = add_work(c, part, depth + 1);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static enum st_code add_predecessors(struct commits *c, const strata_task *t)
{
    char entity[ST_NUMBERED_SIZE + 1];
    enum st_code code = ST_OK;
    for (size_t i = 0; i < t->depends_count && code == ST_OK; i++) {
        snprintf(entity, sizeof entity, "#%s", t->depends[i]);
        code = add_work(c, entity, 1);
    }
    return code;
}

enum st_code st_task_commits(strata *s, const char *entity, bool missing, strata_task_details *d)
{
    struct st_groups groups;
    strata_commit own;
    bool ours;
    enum st_code code = commit_of(s, entity, &own, &ours);
    d->commit = own.id;
    d->branch = own.branch;
    if (code != ST_OK || !missing)
        return code;
    struct commits c = {.s = s,
                        .list = st_arena_take(&s->arena, STRATA_DETAILS_LISTED_MAX * sizeof own)};
    if (c.list == NULL)
        return ST_NO_MEMORY;
    code = st_task_groups(s, entity, &groups);
    for (size_t i = 0; i < groups.count && code == ST_OK; i++)
        code = add_predecessors_of(&c, groups.entities[i]);
    if (code == ST_OK)
        code = add_predecessors(&c, &d->task);
    if (code == ST_OK) /* a review, and the attempt after it, need the task's own work */
        code = add_work(&c, entity, 0);
    d->missing = c.list;
    d->missing_count = c.count;
    return code;
}

enum st_code st_task_prerequisites(strata *s, const char *entity, struct st_buf *names)
{
    struct commits c = {.s = s, .names = names};
    struct st_groups groups;
    enum st_code code = st_task_groups(s, entity, &groups);
    for (size_t i = 0; i < groups.count && code == ST_OK; i++)
        code = add_predecessors_of(&c, groups.entities[i]);
    if (code == ST_OK)
        code = add_predecessors_of(&c, entity);
    return names->failed ? ST_NO_MEMORY : code;
}

/* --- asking git ------------------------------------------------------------------------------- */

static void drop_present(struct st_git_tree *t, strata_task_details *d)
{
    strata_commit *list = (strata_commit *)(uintptr_t)d->missing; /* st_task_commits() made it */
    size_t kept = 0;
    for (size_t i = 0; i < d->missing_count; i++)
        if (!st_git_tree_has(t, list[i].id, &list[i].fetched))
            list[kept++] = list[i];
    d->missing_count = kept;
}

/* A record names the tree, and a repository's configuration can run programs. So git looks only at
 * the work trees of our own repository. */
bool st_task_tree_is_ours(const strata *s, const char *dir)
{
    char theirs[ST_PATH_SIZE], ours[ST_PATH_SIZE];
    return dir[0] == '/' && s->dir != NULL && st_find_repository(dir, theirs) &&
           st_find_repository(s->dir, ours) && st_is_same_file(theirs, ours);
}

const char *st_task_uncommitted(strata *s, const char *dir)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    struct st_git_changes_query query = {.whole_folders = true};
    char real[ST_PATH_SIZE];
    struct st_git_tree t;
    if (dir[0] != '/' || !st_real_path(dir, real) || !st_git_tree_open(real, &t) ||
        !st_task_tree_is_ours(s, t.root) || st_git_changes_read(&t.git, &query, &changes) != ST_OK)
        return "";

    struct st_git_change change;
    for (int i = 0; i < STRATA_DETAILS_LISTED_MAX && st_git_changes_next(&changes, &change); i++)
        st_buf_printf(&out, "%c%c %.*s\n", change.staged, change.unstaged,
                      (int)strcspn(change.path, "\n"), change.path);
    const char *lines = st_arena_text(&s->arena, st_buf_str(&out));
    return lines != NULL ? lines : "";
}

void st_task_ask_git(strata *s, strata_task_details *d)
{
    struct st_git_tree t;
    if (d->missing_count > 0 && st_git_tree_open(s->dir, &t))
        drop_present(&t, d);
    if (!d->task.finished)
        d->uncommitted = st_task_uncommitted(s, d->left_tree);
}
