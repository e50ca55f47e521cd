/*
 * task_code.c - the commits of tasks, and the work that an agent left uncommitted.
 *
 * The attribute `commit` is "ID BRANCH"; the branch may be missing. Starting git costs more than a
 * whole command. So we read HEAD from Git's files, and ask git only about other branches and copies.
 */
#include "lib/tasks/tasks.h"

#include "sync/git.h"

#include <stdio.h>
#include <stdlib.h>

#define BRANCHES "refs/heads/"
/* For a reference further down in packed-refs, git is faster than we are. Bytes. */
#define PACKED_READ_MAX (256u * 1024)

struct git_tree {
    char root[STRATA_PATH_SIZE], common[ST_PATH_SIZE];
    struct st_git git;
    struct st_fault fault;
    char head[ST_OBJECT_ID_SIZE], branch[ST_NAME_SIZE_MAX + 1]; /* "": none */
};

/* False: dir is not in a work tree of Git. */
static bool tree_open(const char *dir, struct git_tree *t)
{
    char own[ST_PATH_SIZE];
    t->head[0] = t->branch[0] = '\0';
    if (dir == NULL || dir[0] != '/')
        return false;
    snprintf(t->root, sizeof t->root, "%s", dir);
    while (!st_find_git_file(t->root, ".", own)) {
        *strrchr(t->root, '/') = '\0';
        if (t->root[0] == '\0')
            return false;
    }
    if (!st_find_repository(t->root, t->common) ||
        st_git_init(&t->git, st_alloc_libc(), own, &t->fault) != ST_OK)
        return false;
    strcpy(t->git.cwd, t->root);
    return true;
}

/* --- HEAD ------------------------------------------------------------------------------------- */

static bool take_id(const char *text, char out[ST_OBJECT_ID_SIZE])
{
    snprintf(out, ST_OBJECT_ID_SIZE, "%.*s", (int)strcspn(text, " \r\n"), text);
    if (!st_object_id_valid(out))
        out[0] = '\0';
    return out[0] != '\0';
}

static bool resolve(struct git_tree *t, const char *revision)
{
    char commit[ST_PATH_SIZE], line[ST_OBJECT_ID_SIZE + 2];
    const char *const args[] = {"rev-parse", "--verify", "--quiet", commit, NULL};
    snprintf(commit, sizeof commit, "%s^{commit}", revision);
    return revision[0] != '-' && st_git_line(&t->git, args, line, sizeof line) == ST_OK &&
           take_id(line, t->head);
}

static void read_packed(struct git_tree *t)
{
    char ending[sizeof t->branch + sizeof BRANCHES + 2];
    size_t size = 0;
    char *text = st_file_read(st_path_in(t->common, "packed-refs").text, PACKED_READ_MAX, &size);
    snprintf(ending, sizeof ending, " " BRANCHES "%s\n", t->branch);
    const char *line = text != NULL ? strstr(text, ending) : NULL;
    while (line != NULL && line > text && line[-1] != '\n')
        line--;
    if (line != NULL)
        (void)take_id(line, t->head);
    else if (size == PACKED_READ_MAX)
        (void)resolve(t, "HEAD");
    free(text);
}

/* See gitrepository-layout(5). With the reftable format, HEAD names the branch ".invalid". */
static void read_head(struct git_tree *t)
{
    char line[ST_PATH_SIZE];
    if (st_file_head(st_path_in(t->git.dir, "HEAD").text, line, sizeof line) < 0 ||
        take_id(line, t->head))
        return;
    struct st_str name = {line, strcspn(line, "\r\n")};
    if (!st_take_text(&name, "ref: " BRANCHES) || st_name_check(name) != ST_OK ||
        name.p[0] == '.') {
        (void)resolve(t, "HEAD");
        return;
    }
    snprintf(t->branch, sizeof t->branch, "%.*s", (int)name.n, name.p);
    if (st_file_head(st_path_in(t->common, BRANCHES "%s", t->branch).text, line, sizeof line) < 0)
        read_packed(t);
    else if (!take_id(line, t->head))
        (void)resolve(t, "HEAD");
}

/* --- recording -------------------------------------------------------------------------------- */

static int check_not_over(strata *s, void *arg)
{
    const struct st_op *op = arg;
    struct st_task t;
    int code = st_task_code(s, st_task_summary(s, op->entity.p, &t));
    return code == STRATA_OK && (st_task_finished(t.state) || st_task_in_review(&t)) ? STRATA_EXISTS
                                                                                     : code;
}

int st_task_record_commit(strata *s, const char *entity, const char *dir, const char *revision)
{
    struct git_tree t;
    char text[sizeof t.head + sizeof t.branch];
    bool in_git = tree_open(dir, &t);
    if (revision == NULL && in_git)
        read_head(&t);
    if (revision == NULL && t.head[0] == '\0')
        return STRATA_OK;
    if (revision != NULL && revision[0] != '\0' && !(in_git && resolve(&t, revision))) {
        st_lib_fail(s, ST_INVALID, "'%.100s' is not a commit of this repository", revision);
        st_lib_hint(s, "nothing was recorded");
        return STRATA_INVALID;
    }
    snprintf(text, sizeof text, "%s%s%s", t.head, t.branch[0] != '\0' ? " " : "", t.branch);
    struct st_op op =
        st_task_op(text[0] != '\0' ? ST_OP_SET : ST_OP_UNSET, entity, "commit", st_str_of(text));
    struct st_record r = st_lib_record(s, &op, 1);
    int code = st_lib_append(s, &r, check_not_over, &op, STRATA_NO_FLUSH);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

/* --- what a task builds on -------------------------------------------------------------------- */

struct commits {
    strata *s;
    struct git_tree tree;
    bool opened, in_git;
    strata_commit *list;
    size_t count;
};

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
    if (out->id == NULL || out->branch == NULL)
        return ST_NO_MEMORY;
    if (!st_object_id_valid(out->id))
        out->id = out->branch = "";
    return code;
}

static enum st_code add_commit(struct commits *c, const char *entity)
{
    strata_commit one;
    bool ours;
    enum st_code code = commit_of(c->s, entity, &one, &ours);
    if (code != ST_OK || one.id[0] == '\0' || c->count == STRATA_DETAILS_LISTED_MAX)
        return code;
    if (!c->opened && (c->in_git = tree_open(c->s->dir, &c->tree)))
        read_head(&c->tree);
    c->opened = true;
    /* Our own branch has that work, even if a rebase gave it another id. */
    bool there = strcmp(one.id, c->tree.head) == 0 ||
                 (ours && one.branch[0] != '\0' && strcmp(one.branch, c->tree.branch) == 0);
    for (size_t i = 0; i < c->count; i++)
        there = there || strcmp(c->list[i].id, one.id) == 0;
    if (c->in_git && !there)
        c->list[c->count++] = one;
    return ST_OK;
}

/* The work of a group is that of its parts. */
static enum st_code add_work(struct commits *c, const char *entity, int depth)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    struct st_task t;
    enum st_code code = st_task_summary(c->s, entity, &t);
    if (code == ST_OK && !t.is_group)
        return t.state == ST_TASK_DONE || depth == 0 ? add_commit(c, entity) : ST_OK;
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
    strata_task group;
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
    for (size_t i = 0; i < groups.count && code == ST_OK; i++) {
        code = st_task_fill(s, st_str_of(groups.entities[i]), &group);
        if (code == ST_OK)
            code = add_predecessors(&c, &group);
    }
    if (code == ST_OK)
        code = add_predecessors(&c, &d->task);
    if (code == ST_OK) /* a review, and the attempt after it, need the task's own work */
        code = add_work(&c, entity, 0);
    d->missing = c.list;
    d->missing_count = c.count;
    return code;
}

/* --- asking git ------------------------------------------------------------------------------- */

static void drop_present(struct git_tree *t, strata_task_details *d)
{
    strata_commit *list = (strata_commit *)(uintptr_t)d->missing; /* st_task_commits() made it */
    size_t kept = 0;
    for (size_t i = 0; i < d->missing_count; i++) {
        const char *const args[] = {"merge-base", "--is-ancestor", list[i].id, "HEAD", NULL};
        struct st_git_call call = {.args = args};
        bool answered = st_git_run(&t->git, &call) == ST_OK;
        list[i].fetched = answered && call.status == 1;
        if (!answered || call.status != 0)
            list[kept++] = list[i];
    }
    d->missing_count = kept;
}

/* A record names the tree, and a repository's configuration can run programs. So git looks only at
 * the work trees of our own repository. */
bool st_task_tree_is_ours(const strata *s, const char *dir)
{
    char theirs[ST_PATH_SIZE], ours[ST_PATH_SIZE];
#ifdef ST_DEFECT_FOREIGN_TREE_READ
    return true;
#endif
    return dir[0] == '/' && s->dir != NULL && st_find_repository(dir, theirs) &&
           st_find_repository(s->dir, ours) && st_is_same_file(theirs, ours);
}

const char *st_task_uncommitted(strata *s, const char *dir)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    const char *const args[] = {"status", "--porcelain", "--ignore-submodules=dirty", NULL};
    struct st_git_call call = {.args = args, .out = &out};
    char real[ST_PATH_SIZE];
    struct git_tree t;
    if (dir[0] != '/' || !st_real_path(dir, real) || !tree_open(real, &t) ||
        !st_task_tree_is_ours(s, t.root) || st_git_must(&t.git, &call) != ST_OK)
        return "";
    struct st_str rest = st_buf_str(&out);
    for (int i = 0; i < STRATA_DETAILS_LISTED_MAX; i++)
        (void)st_take_until(&rest, '\n');
    const char *lines = st_arena_text(&s->arena, (struct st_str){out.p, out.n - rest.n});
    return lines != NULL ? lines : "";
}

void st_task_ask_git(strata *s, strata_task_details *d)
{
    struct git_tree t;
    if (d->missing_count > 0 && tree_open(s->dir, &t))
        drop_present(&t, d);
    if (!d->task.finished)
        d->uncommitted = st_task_uncommitted(s, d->left_tree);
}
