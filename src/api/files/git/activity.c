/* activity.c - see activity.h. */
#include "api/files/git/activity.h"

#include "base/git/git_layout.h"
#include "base/os/process.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

/* If HEAD has moved more often between two updates, all moves count as one. */
#define MOVES_MAX "--max-count=500"
/* Of more new commits, only the newest are examined. */
#define COMMITS_MAX "--max-count=20000"
/* A clone that joins looks for commits that no replica has pulled yet among so many. */
#define PAST_COMMITS_MAX "--max-count=1000"
/* With more paths, a listing covers the whole worktree. */
#define PATHS_MAX     32
#define ARGUMENTS_MAX (PATHS_MAX + 32)

static void note_no_memory(struct st_git_activity *a)
{
    st_fail(&a->git.unanswered, ST_NO_MEMORY, "out of memory");
}

int st_git_activity_check(struct st_git_activity *a)
{
    if (st_git_answered(&a->git) == ST_OK)
        return STRATA_OK;

    st_lib_fault(a->s, &a->fault);
    return st_lib_hint(a->s, "fix Git; until then, Strata cannot tell your edits from Git's");
}

/* Returns the number of paths; 0: there are too many. */
static size_t list_tracked_paths(const struct st_file_list *r, const char **out)
{
    size_t count = 0;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_directory = e->kind == ST_ENTRY_RULE && e->scope == ST_SCOPE_DIRECTORY;
        bool is_single_file = e->kind == ST_ENTRY_FILE && e->scope != ST_SCOPE_DIRECTORY;
        if (!is_directory && !is_single_file)
            continue;
        if (count == PATHS_MAX)
            return 0;
        out[count++] = e->path;
    }
    return count;
}

bool st_git_list_tracked(struct st_git_activity *a, struct st_git_call call)
{
    const char *args[ARGUMENTS_MAX] = {"--literal-pathspecs"};
    size_t count = 1;
    for (const char *const *word = call.args; *word != NULL; word++)
        args[count++] = *word;
    count += list_tracked_paths(&a->s->files->registry, args + count);
    args[count] = NULL;

    call.name = call.args[0];
    call.args = args;
    return st_git_must(&a->git, &call) == ST_OK;
}

/* --- HEAD and the usual branch ---------------------------------------------------------------- */

/* Git fails if a branch has no upstream, so any failure is a no. */
static bool find_commit(struct st_git_activity *a, const char *name, char id[ST_OBJECT_ID_SIZE])
{
    if (st_git_line(&a->git, ST_GIT_ARGS("rev-parse", "--verify", "--quiet", name), id,
                    ST_OBJECT_ID_SIZE) != ST_OK)
        id[0] = '\0';
    return id[0] != '\0';
}

/* Mostly HEAD is still on the usual branch, and Git's files tell that without a process. */
static bool read_usual_head(const struct st_git_activity *a, char id[ST_OBJECT_ID_SIZE])
{
    char own[ST_PATH_SIZE], common[ST_PATH_SIZE];
    return a->now.branch[0] != '\0' && st_git_own_dir(a->s->files->root, own) &&
           !st_git_has_reftable(own) && st_git_is_on_branch(own, a->now.branch) &&
           st_git_common_dir(own, common) && st_git_ref_read(common, a->now.branch, id);
}

static void read_branch(struct st_git_activity *a, char branch[ST_PATH_SIZE])
{
    const char *const args[] = {"symbolic-ref", "--quiet", "HEAD", NULL};
    if (st_git_line(&a->git, args, branch, ST_PATH_SIZE) == ST_OK)
        return;
    branch[0] = '\0';
    (void)st_git_no_answer(&a->git, NULL);
}

bool st_git_find_upstream(struct st_git_activity *a, const char *branch, char id[ST_OBJECT_ID_SIZE])
{
    char configured[ST_PATH_SIZE + 16], of_origin[ST_PATH_SIZE + 16];
    struct st_str name = st_str_of(branch);
    bool has_branch = st_take_text(&name, "refs/heads/");
    snprintf(configured, sizeof configured, "%s@{upstream}", name.p);
    snprintf(of_origin, sizeof of_origin, "origin/%s", name.p);

    const char *const of_branch[] = {configured, of_origin, NULL};
    const char *const defaults[] = {"origin/HEAD", "origin/main", "origin/master", NULL};
    const char *const *candidate = has_branch ? of_branch : defaults;
    while (*candidate != NULL && !find_commit(a, *candidate, id))
        candidate++;
    return *candidate != NULL;
}

/* After an upgrade, such a hold may mean that the user has left the usual branch. */
static bool has_hold_for_git(const struct st_file_list *r)
{
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->problem == ST_PROBLEM_HELD || e->problem == ST_PROBLEM_VANISHED)
            return true;
    return false;
}

/* Returns whether HEAD is on the usual branch. If that is gone or not chosen yet, the present one becomes it. */
static bool follow_branch(struct st_git_activity *a)
{
    char present[ST_PATH_SIZE], tip[ST_OBJECT_ID_SIZE];
    read_branch(a, present);
    if (present[0] == '\0' || strcmp(present, a->now.branch) == 0)
        return present[0] != '\0';

    bool is_chosen = a->now.branch[0] != '\0';
    a->is_on_other_branch = is_chosen ? st_git_resolve(&a->git, a->now.branch, tip)
                                      : has_hold_for_git(&a->s->files->registry);
    if (a->is_on_other_branch)
        return false;
    strcpy(a->now.branch, present);
    return true;
}

void st_git_activity_adopt_branch(struct st_git_activity *a)
{
    char present[ST_PATH_SIZE] = "";
    if (a->now.stamps.head != 0)
        read_branch(a, present);
    if (present[0] == '\0' || strcmp(present, a->now.branch) == 0)
        return;

    strcpy(a->now.branch, present);
    strcpy(a->now.first_head, a->now.head);
    a->has_acted = true;

    /* So the next update looks at the queue's commits again. */
    a->s->files->registry.git_mark = 0;
    a->s->files->changed_tracked = true;
    st_lib_notice(a->s, "the shared files now follow the commits of %s", present);
}

bool st_git_has_ref(struct st_git_activity *a, const char *name)
{
    uint64_t size;
    return st_git_object_size(&a->git, name, &size) == ST_OK || st_git_no_answer(&a->git, NULL);
}

/* REBASE_HEAD can outlast its rebase. But during one, HEAD is detached. */
bool st_git_is_merging(struct st_git_activity *a)
{
    if (st_git_has_ref(a, "MERGE_HEAD") || st_git_has_ref(a, "CHERRY_PICK_HEAD") ||
        st_git_has_ref(a, "REVERT_HEAD"))
        return true;
    return st_git_has_ref(a, "REBASE_HEAD") &&
           !st_git_ask(&a->git, NULL, "symbolic-ref", "--quiet", "HEAD");
}

/* A reftable has no file for each reflog. So there, only the stash's commit has a time. */
static int64_t stash_time_ns(struct st_git_activity *a)
{
    char dir[ST_PATH_SIZE];
    if (!st_git_own_dir(a->s->files->root, dir))
        return 0;
    if (!st_git_has_reftable(dir))
        return st_file_mtime_ns(st_path_in(dir, "logs/refs/stash").text);

    ST_AUTO(st_buf_release) struct st_buf seconds = st_buf_new();
    bool is_read = st_git_read(&a->git, &seconds, "for-each-ref", "--format=%(committerdate:unix)",
                               "refs/stash");
    if (!is_read || seconds.n == 0)
        return 0;
    return strtoll(seconds.p, NULL, 10) * 1000 * (int64_t)ST_NS_PER_MS;
}

static void read_stash_time(struct st_git_activity *a)
{
    if (!a->knows_stash)
        a->stashed_ns = stash_time_ns(a);
    a->knows_stash = true;
}

bool st_git_has_stashed(struct st_git_activity *a)
{
    read_stash_time(a);
    return a->stashed_ns > a->last.saved_ns;
}

bool st_git_may_have_stashed(struct st_git_activity *a, int64_t since_ns)
{
    const int64_t second_ns = 1000 * (int64_t)ST_NS_PER_MS;
    read_stash_time(a);
    bool is_rounded = a->stashed_ns % second_ns == 0;
    return a->stashed_ns + (is_rounded ? second_ns : 0) >= since_ns;
}

/* --- the moves of HEAD ------------------------------------------------------------------------ */

static void insert_move(struct st_git_activity *a, size_t index, struct st_head_move move)
{
    if (!st_grow(&a->moves, &a->move_cap, a->move_count + 1, sizeof move)) {
        note_no_memory(a);
        return;
    }
    memmove(a->moves + index + 1, a->moves + index, (a->move_count++ - index) * sizeof move);
    a->moves[index] = move;
}

/* Releases before 0.10.0 store no position, so the time of their last update stands for one. */
static bool is_known_move(const struct st_git_activity *a, const struct st_head_move *move)
{
    if (a->last.since_s != 0)
        return move->name == a->last.move;

    uint64_t listed_s = (uint64_t)a->s->files->stamps[1].mtime_ns / (1000 * ST_NS_PER_MS);
    return listed_s == 0 || move->time_s <= listed_s;
}

static void read_moves(struct st_git_activity *a)
{
    if (!st_git_read(&a->git, &a->reflog, ST_LIST_MOVES, MOVES_MAX, "HEAD", "--"))
        (void)st_git_no_answer(&a->git, "HEAD");

    struct st_head_move move;
    for (struct st_str rest = st_buf_str(&a->reflog); st_head_move_take(&rest, &move);) {
        if (a->move_count == 0)
            a->now.move = move.name;
        if (is_known_move(a, &move)) {
            if (a->last.since_s == 0)
                snprintf(a->last.head, ST_OBJECT_ID_SIZE, "%.*s", (int)move.commit.n,
                         move.commit.p);
            return;
        }
        insert_move(a, 0, move);
    }

    bool has_lost_position = a->last.move != 0 || a->last.since_s == 0;
    if (has_lost_position)
        a->move_count = 0;
}

/* The reflog may be off or pruned. Then all that it lacks is one move, about which nothing is known. */
static void add_unlogged_move(struct st_git_activity *a)
{
    struct st_str head = st_str_of(a->now.head);
    struct st_str logged =
        a->move_count > 0 ? a->moves[a->move_count - 1].commit : st_str_of(a->last.head);
    if (!st_str_equal(logged, head))
        insert_move(a, a->move_count,
                    (struct st_head_move){head, st_checksum(head.p, head.n) | 1, .is_reset = true});
}

size_t st_git_first_new_move(const struct st_git_activity *a, const struct st_file_entry *e)
{
    size_t first = a->move_count;
    while (first > 0 && a->moves[first - 1].name != e->file.git_move)
        first--;
    return first;
}

/* --- the new commits -------------------------------------------------------------------------- */

static void add_revision(struct st_buf *revisions, const char *prefix, const char *name)
{
    if (name[0] != '\0')
        st_buf_printf(revisions, "%s%s\n", prefix, name);
}

static struct st_buf begin_revisions(const struct st_git_activity *a)
{
    struct st_buf revisions = st_buf_new();
    add_revision(&revisions, "^", a->now.first_head);
    add_revision(&revisions, "^", a->fork_point[0] != '\0' ? a->fork_point : a->last.imported);
    return revisions;
}

static void add_usual_branch(const struct st_git_activity *a, struct st_buf *revisions)
{
    add_revision(revisions, "", a->now.branch);
    add_revision(revisions, "", a->upstream);
}

/* `git merge` has not written MERGE_HEAD yet. But it sets a variable GITHEAD_ID for each commit that it merges. */
static void add_merged_commits(struct st_buf *revisions)
{
    for (const char *const *variable = st_process_environment(); *variable != NULL; variable++) {
        struct st_str rest = st_str_of(*variable);
        if (st_take_text(&rest, "GITHEAD_"))
            st_buf_add_line(revisions, st_take_until(&rest, '='));
    }
}

static void read_changes(struct st_git_activity *a, const char *const *args, struct st_str input)
{
    if (!st_git_list_tracked(a, (struct st_git_call){args, .input = input, .out = &a->log}))
        (void)st_git_no_answer(&a->git, NULL);

    struct st_new_change change = {0};
    for (struct st_str rest = st_buf_str(&a->log); st_commit_change_take(&rest, &change.is);) {
        if (st_grow(&a->changes, &a->change_cap, a->change_count + 1, sizeof change))
            a->changes[a->change_count++] = change;
        else
            note_no_memory(a);
    }
}

/* A rebase replaces the commits that were made here, so only the moves lead to those. */
static void list_changes(struct st_git_activity *a)
{
    ST_AUTO(st_buf_release) struct st_buf revisions = begin_revisions(a);
    add_revision(&revisions, "", a->now.head);
    if (a->s->files->is_merge_driver) {
        add_usual_branch(a, &revisions);
        add_merged_commits(&revisions);
    }
    for (size_t i = 0; i < a->move_count; i++)
        if (a->moves[i].reads_files)
            st_buf_add_line(&revisions, a->moves[i].commit);

    const char *const args[] = {ST_LIST_CHANGES, COMMITS_MAX, "--ignore-missing",
                                "--stdin",       "--",        NULL};
    if (revisions.failed)
        note_no_memory(a);
    read_changes(a, args, st_buf_str(&revisions));
}

static void list_usual_commits(struct st_git_activity *a, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf revisions = begin_revisions(a);
    add_usual_branch(a, &revisions);
    const char *const args[] = {"rev-list", "--ignore-missing", "--stdin", NULL};
    if (revisions.failed)
        note_no_memory(a);
    if (st_git_must(&a->git, &(struct st_git_call){args, .input = st_buf_str(&revisions),
                                                   .out = out}) != ST_OK)
        (void)st_git_no_answer(&a->git, NULL);
}

/* Whether HEAD leads to all commits of list_changes(). */
static bool lists_only_head(const struct st_git_activity *a)
{
    for (const struct st_head_move *move = a->moves; move < a->moves + a->move_count; move++)
        if (move->reads_files && !st_str_equal(move->commit, st_str_of(a->now.head)))
            return false;
    return !a->s->files->is_merge_driver;
}

static void link_changes(struct st_git_activity *a, bool are_all_usual)
{
    enum { USUAL, MADE_BY };
    ST_AUTO(st_buf_release) struct st_buf usual = st_buf_new();
    struct st_map commits = {0};
    if (!are_all_usual)
        list_usual_commits(a, &usual);
    for (struct st_str rest = st_buf_str(&usual); rest.n > 0;)
        *st_map_at(&commits, USUAL, st_take_until(&rest, '\n')) = 1;
    for (size_t i = a->move_count; i-- > 0;)
        if (a->moves[i].makes_commit)
            *st_map_at(&commits, MADE_BY, a->moves[i].commit) = i + 1;

    for (size_t i = a->change_count; i-- > 0;) {
        struct st_new_change *c = &a->changes[i];
        size_t made_by = st_map_get(&commits, MADE_BY, c->is.commit);
        c->made_by = made_by != 0 ? &a->moves[made_by - 1] : NULL;
        c->is_on_usual_branch = are_all_usual || st_map_get(&commits, USUAL, c->is.commit) != 0;

        size_t *first = st_map_at(&a->first_changes, 0, c->is.path);
        if (*first != 0) {
            c->next = &a->changes[*first - 1];
            c->next->previous = c;
        }
        *first = i + 1;
    }
    if (!st_map_release(&commits) || a->first_changes.failed)
        note_no_memory(a);
}

struct st_new_change *st_git_changes_of(const struct st_git_activity *a, const char *path)
{
    size_t first = st_map_get(&a->first_changes, 0, st_str_of(path));
    return first != 0 ? &a->changes[first - 1] : NULL;
}

/* --- all of it -------------------------------------------------------------------------------- */

static void begin_position(struct st_git_activity *a)
{
    if (a->move_count == 0)
        strcpy(a->last.head, a->now.head);
    strcpy(a->now.first_head, a->last.head);
    a->now.since_s = (uint64_t)st_clock_ns(ST_CLOCK_WALL) / (1000 * ST_NS_PER_MS);
}

static void read_activity(struct st_git_activity *a)
{
    bool is_first = a->last.since_s == 0;
    bool is_merging = a->s->files->is_merge_driver;
    if (a->now.stamps.head != a->last.stamps.head)
        read_moves(a);

    /* A reftable changes with any ref, and so with each sync. */
    bool is_index_unchanged = a->now.stamps.index == a->last.stamps.index;
    if (is_index_unchanged && a->move_count == 0 && !is_merging)
        return;

    bool has_stayed = read_usual_head(a, a->now.head);
    if (!has_stayed && !st_git_resolve(&a->git, "HEAD", a->now.head))
        a->now.head[0] = '\0';
    if (is_first)
        begin_position(a);
    add_unlogged_move(a);
    bool may_have_commits = a->move_count > 0 || is_merging;
    if (!may_have_commits && !is_first)
        return;

    bool is_on_usual_branch = has_stayed || follow_branch(a);
    if (is_on_usual_branch)
        strcpy(a->now.imported, a->now.head);
    if (!may_have_commits || a->now.head[0] == '\0')
        return;

    if (is_merging || !is_on_usual_branch)
        (void)st_git_find_upstream(a, a->now.branch, a->upstream);

    /* A rebase applies the unpushed commits again, so the merge driver has to know those too. */
    if (is_merging && a->upstream[0] != '\0' && a->last.imported[0] != '\0')
        (void)st_git_merge_base(&a->git, a->upstream, a->last.imported, a->fork_point);
    list_changes(a);
    if (a->change_count > 0)
        link_changes(a, is_on_usual_branch && lists_only_head(a));
}

int st_git_activity(strata *s, struct st_git_activity **out)
{
    *out = s->files->git;
    if (*out != NULL)
        return st_git_activity_check(*out);

    struct st_git_activity *a = *out = s->files->git = calloc(1, sizeof *a);
    if (a == NULL)
        return st_lib_no_memory(s);

    a->s = s;
    a->reflog = a->log = a->index.text = a->last_index.text = st_buf_new();
    a->written_index.text = a->filtered.text = a->deleted.text = st_buf_new();
    st_git_init_at(&a->git, ST_GIT_FOR_RECORDS, s->files->root, &a->fault);
    st_git_position_load(s, &a->last);
    a->now = a->last;
    a->now.stamps = st_git_stamps_now(s);

    bool has_changed = !st_git_stamps_equal(a->now.stamps, a->last.stamps);
    a->has_acted = a->now.stamps.head != 0 && (has_changed || s->files->is_merge_driver);
    a->write_mark_ns = st_git_write_mark_ns(s);
    if (a->has_acted)
        read_activity(a);
    return st_git_activity_check(a);
}

void st_git_activity_look_back(strata *s)
{
    struct st_git_activity *a;
    if (st_git_activity(s, &a) != STRATA_OK || a->move_count > 0 || a->now.head[0] == '\0')
        return;

    /* A job may have checked out a branch that is not merged yet. */
    char merged[ST_OBJECT_ID_SIZE];
    if (!st_git_find_upstream(a, "", a->upstream) ||
        !st_git_merge_base(&a->git, a->upstream, a->now.head, merged))
        return;

    /* The first commit of a shallow clone seems to add all files. */
    a->has_acted = a->looks_back = true;
    read_changes(a, ST_GIT_ARGS(ST_LIST_CHANGES, PAST_COMMITS_MAX, "--min-parents=1", merged, "--"),
                 ST_STR(""));
    link_changes(a, true);
}

bool st_git_may_concern(strata *s, const struct st_file_entry *e)
{
    struct st_git_activity *a;
    (void)st_git_activity(s, &a);
    if (a == NULL || !a->has_acted)
        return false;

    struct st_file_stamp stamp;
    bool is_untouched = st_files_stamp(s, e->path, &stamp) == ST_TYPE_FILE &&
                        st_file_stamp_equal(&stamp, &e->stamp);
    return !is_untouched || st_git_changes_of(a, e->path) != NULL;
}

bool st_git_activity_is_outdated(const strata *s)
{
    const struct st_git_activity *a = s->files->git;
    if (a == NULL || a->now.stamps.head == 0)
        return false;
    return st_git_is_at_work(s) || st_git_stamps_now(s).index != a->now.stamps.index;
}

void st_git_activity_close(strata *s)
{
    struct st_git_activity *a = s->files->git;
    if (a == NULL)
        return;

    struct st_git_listing *listings[] = {&a->index, &a->last_index, &a->written_index, &a->filtered,
                                         &a->deleted};
    for (size_t i = 0; i < sizeof listings / sizeof(struct st_git_listing *); i++) {
        st_buf_release(&listings[i]->text);
        (void)st_map_release(&listings[i]->offsets);
    }
    st_git_release(&a->git);
    st_buf_release(&a->reflog);
    st_buf_release(&a->log);
    (void)st_map_release(&a->first_changes);
    free(a->moves);
    free(a->changes);
    free(a);
    s->files->git = NULL;
}
