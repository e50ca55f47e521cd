/* landing_range.c - see landing_range.h. */
#include "api/landing/landing_range.h"

#include "api/commits/git_apply.h"
#include "api/commits/git_run_branch.h"
#include "api/commits/git_span.h"
#include "api/internal/merge_queue.h"
#include "base/util/text_scan.h"

#include <stdio.h>

static bool has_span_to(const strata_range *range, const char *commit)
{
    for (size_t i = 0; i < range->span_count; i++)
        if (strcmp(range->spans[i].to, commit) == 0)
            return true;
    return false;
}

/* Each hand-in has made sure of the room: see st_range_refuse_overflow(). */
static void add_span(strata_range *range, const strata_span *span)
{
    bool is_change =
        span->from[0] != '\0' && span->to[0] != '\0' && strcmp(span->from, span->to) != 0;
    if (is_change && !has_span_to(range, span->to) && range->span_count < STRATA_SPANS_MAX)
        range->spans[range->span_count++] = *span;
}

/* --- what is recorded ------------------------------------------------------------------------- */

enum st_code st_range_read_last(strata *s, const char *entity, struct st_task_change *out)
{
    struct st_attribute a;
    struct st_str value = {0};
    *out = (struct st_task_change){0};
    enum st_code code = st_task_shown(s, entity, "commit", &value, &a);
    st_take_id(&value, ' ', out->commit);

    if (code == ST_OK)
        code = st_task_shown(s, entity, ST_LANDING_BASES, &value, &a);
    st_bases_read(value, &out->bases);

    if (code == ST_OK)
        code = st_task_shown(s, entity, ST_CHANGE_STEP, &value, &a);
    out->step = st_land_step_read(value);
    return code;
}

/* A task that 0.5.0 has landed has only the move of the target. */
static enum st_code add_older_landing(strata *s, const char *entity, strata_range *range)
{
    struct st_attribute a;
    struct st_str landed;
    enum st_code code = st_task_shown(s, entity, "landed", &landed, &a);
    if (code != ST_OK || !st_text_starts(landed, "on "))
        return code;

    struct st_task_change last;
    code = st_range_read_last(s, entity, &last);
    if (strcmp(last.step.move.to, last.commit) == 0)
        add_span(range, &last.step.move);
    return code;
}

/* An undo writes `change` again, so it counts only until the next landing does. Nor does one that was
 * cancelled before it had landed. */
static enum st_code read_undo(strata *s, const char *entity, struct st_dot change,
                              strata_range *out)
{
    struct st_attribute a;
    struct st_str link = {0};
    enum st_code code = st_task_shown(s, entity, "undone", &link, &a);
    if (code != ST_OK || link.n < 2 || st_dot_compare(a.items[a.shown].dot, change) != 0)
        return code;

    char undo[ST_NUMBERED_SIZE + 1];
    snprintf(undo, sizeof undo, "%.*s", (int)link.n, link.p);

    struct st_task t;
    struct st_str landed = {0};
    code = st_task_summary(s, undo, &t);
    if (code == ST_OK)
        code = st_task_shown(s, undo, "landed", &landed, &a);
    if (code == ST_OK && (t.state != ST_TASK_CANCELLED || landed.n > 0))
        snprintf(out->undone_by, sizeof out->undone_by, "%s", undo + 1);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_range_read(strata *s, const char *entity, strata_range *out)
{
    *out = (strata_range){.size = sizeof *out};
    struct st_attribute a;
    struct st_str lines = {0};
    enum st_code code = st_task_shown(s, entity, ST_CHANGE_SPANS, &lines, &a);
    struct st_dot written = lines.n > 0 ? a.items[a.shown].dot : (struct st_dot){0};
    while (code == ST_OK && lines.n > 0) {
        strata_span span = st_spans_take(&lines);
        add_span(out, &span);
    }

    if (code == ST_OK && out->span_count == 0)
        code = add_older_landing(s, entity, out);
    else if (code == ST_OK)
        code = read_undo(s, entity, written, out);

    out->has_landed = out->span_count > 0 && out->undone_by[0] == '\0';
    return code;
}

/* --- asking Git ------------------------------------------------------------------------------- */

static void count_spans(struct st_git *g, strata_range *range)
{
    for (size_t i = 0; i < range->span_count; i++)
        if (range->spans[i].files == 0)
            st_git_span_count(g, &range->spans[i]);
}

/* The parts that the agent has put on the target by itself. The bases have the newest first. */
static void add_parts(strata_range *range, const struct st_bases *bases)
{
    for (size_t i = bases->part_count; i-- > 0;)
        add_span(range, &bases->parts[i]);
}

int st_range_refuse_overflow(strata *s, const struct hand_in *h)
{
    strata_range range = {0};
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_range_read(s, h->entity, &range));
    if (code != STRATA_OK)
        return code;

    if (!range.has_landed)
        range.span_count = 0;
    add_parts(&range, &h->bases);

    /* The landing adds a span, and so may a pull request of the last hand-in that is merged meanwhile. */
    if (!h->has_too_many_parts && range.span_count + 2 <= STRATA_SPANS_MAX)
        return STRATA_OK;

    st_lib_fail(s, ST_LIMIT, "not accepted: %s has too many separate ranges of commits on %s",
                h->entity + 1, h->target);
    return st_lib_hint(s, "nothing was recorded; add a new task, and submit this commit for that");
}

/* A run's branch begins anew after its pull request, which may have squashed many tasks into one commit. */
static bool was_merged_with_run(struct hand_in *h, const char *commit)
{
    char merged[ST_PATH_SIZE];
    snprintf(merged, sizeof merged, ST_GIT_NIGHTS "%s/" ST_GIT_NIGHT_MERGED "*", h->target);

    ST_AUTO(st_buf_release) struct st_buf refs = st_buf_new();
    return st_git_ask(&h->tree.git, &refs, "for-each-ref", "--contains", commit, merged) &&
           refs.n > 0;
}

bool st_range_has_reached(struct hand_in *h, const strata_range *range)
{
    struct st_git *git = &h->tree.git;
    for (const strata_span *span = range->spans; span < range->spans + range->span_count; span++) {
        if (st_git_is_ancestor(git, span->to, h->place.ref))
            continue;

        struct st_delta change = {span->from, span->to};
        if (!st_git_has_commit(git, span->to) || !st_git_has_commit(git, span->from))
            return false;
        if (!was_merged_with_run(h, span->to) && !st_git_contains(git, change, h->place.ref))
            return false;
    }
    return true;
}

/* The message only selects the spans that are worth a merge. */
static bool was_reverted(struct st_git *git, const strata_span *span, const char *tip)
{
    char names_it[64];
    snprintf(names_it, sizeof names_it, "--grep=^This reverts commit %.7s", span->to);

    ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
    return st_git_ask(git, &found, "rev-list", "-1", names_it, tip, "--not", span->to, "--") &&
           found.n > 0 && !st_git_contains(git, (struct st_delta){span->from, span->to}, tip);
}

/* If nothing is left of a change, to revert it does nothing. */
static bool is_gone(struct st_git *git, const strata_span *span, const char *tip)
{
    char tree[ST_OBJECT_ID_SIZE];
    struct st_delta backwards = {span->to, span->from};
    return st_git_has_commit(git, span->to) && st_git_has_commit(git, span->from) &&
           st_git_try(git, backwards, tip, tree, NULL) == ST_APPLIED_SAME;
}

enum st_range_fate st_range_fate(struct hand_in *h, const strata_range *range)
{
    struct st_git *git = &h->tree.git;
    enum st_range_fate fate = ST_RANGE_STAYS;
    for (size_t i = 0; range->has_landed && i < range->span_count; i++) {
        const strata_span *span = &range->spans[i];
        strata_range part = {.span_count = 1, .spans = {*span}};
        if (st_range_has_reached(h, &part) && !was_reverted(git, span, h->place.ref))
            continue;

        if (is_gone(git, span, h->place.ref))
            return ST_RANGE_GONE;
        fate = ST_RANGE_IN_DOUBT;
    }
    return fate;
}

bool st_range_is_reverted(struct hand_in *h, const strata_range *range)
{
    if (!range->has_landed)
        return false;

    struct st_git *git = &h->tree.git;
    const strata_span *last = &range->spans[range->span_count - 1];
    return is_gone(git, last, h->place.ref) &&
           !st_git_contains(git, (struct st_delta){last->from, last->to}, h->place.ref);
}

/* What the operator has reset off the target before the task landed again is no longer its change. */
static void drop_spans_taken_off(struct st_git *git, strata_range *range, const char *tip)
{
    size_t kept = 0;
    for (size_t i = 0; i < range->span_count; i++) {
        const strata_span *span = &range->spans[i];
        if (st_git_is_ancestor(git, span->to, tip) || !is_gone(git, span, tip))
            range->spans[kept++] = *span;
    }
    range->span_count = kept;
}

/* The work has landed either way. The next landing keeps these commits too, as its ancestors. */
static void keep_commit(strata *s, struct st_git_tree *t, const char *commit)
{
    if (!st_git_keep(&t->git, commit) && st_git_has_commit(&t->git, commit))
        st_lib_notice(s, "after a rebase, `git gc` may remove the commit %.12s: %.160s", commit,
                      t->fault.message);
}

static bool is_below(struct st_git_tree *t, const char *commit, const char *tip)
{
    return commit[0] != '\0' && st_git_is_ancestor(&t->git, commit, tip);
}

/* The task's commits, from where they leave the target. If they never do, only the last one is known. */
static void add_own_commits(struct st_git_tree *t, const struct st_task_change *last,
                            const char *target, strata_range *range)
{
    struct st_git_work_query query = {.common_dir = t->common,
                                      .commit = last->commit,
                                      .tip = target,
                                      .ref = "",
                                      .record = &last->bases};
    struct st_git_work work;
    if (st_git_work_find(&t->git, &query, &work) != ST_OK || work.fork[0] == '\0')
        return;

    strata_span own = {0};
    memcpy(own.from, work.start, sizeof own.from);
    memcpy(own.to, last->commit, sizeof own.to);

    char parent[ST_OBJECT_ID_SIZE + 1];
    snprintf(parent, sizeof parent, "%s^", own.to);
    bool was_handed_in = last->bases.fork[0] != '\0' || strcmp(target, "HEAD") == 0;
    if (strcmp(own.from, own.to) == 0 && was_handed_in)
        (void)st_git_resolve(&t->git, parent, own.from);
    add_span(range, &own);
}

static bool find_start_of_picks(struct st_git *g, const strata_span *own, strata_span *pick)
{
    char count[16];
    if (st_git_line(g, ST_GIT_ARGS("rev-list", "--count", own->to, "--not", own->from, "--"), count,
                    sizeof count) != ST_OK)
        return false;

    char start[ST_OBJECT_ID_SIZE + sizeof count];
    snprintf(start, sizeof start, "%s~%s", pick->to, count);
    return st_git_resolve(g, start, pick->from);
}

/* Other clones get only the target's commits, so the record names a cherry-pick in place of its original.
 * The author's time and the subject only select the commits that are worth a merge. */
static void prefer_cherry_pick(struct st_git *g, strata_span *own, const char *target)
{
    ST_AUTO(st_buf_release) struct st_buf mark = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    if (!st_git_ask(g, &mark, "rev-list", "-1", "--no-commit-header", "--format=%at %f", own->to,
                    "--") ||
        !st_git_ask(g, &lines, "rev-list", "--min-parents=1", "--max-parents=1",
                    "--no-commit-header", "--format=%H %T %at %f", target, "--not", own->to, "--"))
        return;

    struct st_str wanted = {st_buf_text(&mark), strcspn(st_buf_text(&mark), "\n")};
    for (struct st_str rest = st_buf_str(&lines); rest.n > 0;) {
        strata_span pick = {0};
        st_take_id(&rest, ' ', pick.to);
        struct st_str files = st_take_until(&rest, ' ');
        if (!st_str_equal(st_take_until(&rest, '\n'), wanted) ||
            !find_start_of_picks(g, own, &pick))
            continue;

        char tree[ST_OBJECT_ID_SIZE];
        struct st_delta change = {own->from, own->to};
        if (st_git_try(g, change, pick.from, tree, NULL) == ST_APPLIED_TREE &&
            st_str_equal(files, st_str_of(tree))) {
            *own = pick;
            return;
        }
    }
}

/* The move of the target lacks the commits that the operator had merged or picked by hand. They are still
 * the task's change, so a diff and an undo need them. The fork has what merely takes earlier work back. */
static void add_commits_taken_early(struct st_git *g, const struct st_task_change *last,
                                    strata_range *range)
{
    const char *fork = last->bases.fork;
    const char *target = last->step.move.from;
    if (fork[0] == '\0' || strcmp(fork, target) == 0)
        return;

    const char *left_out = last->bases.left_out_count > 0 ? last->bases.left_out[0] : fork;
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    if (!st_git_ask(g, &lines, "rev-list", "--ignore-missing", "--reverse", "--parents",
                    "--min-parents=1", "--max-parents=1", last->commit, "--not", fork, left_out,
                    "--"))
        return;

    bool is_one_commit = strcspn(st_buf_text(&lines), "\n") + 1 == lines.n;
    if (is_one_commit)
        return;

    strata_span *previous = NULL;
    for (struct st_str rest = st_buf_str(&lines); rest.n > 0;) {
        strata_span own = {0};
        st_take_id(&rest, ' ', own.to);
        st_take_id(&rest, '\n', own.from);
        struct st_delta change = {own.from, own.to};
        if (has_span_to(range, own.to) || !st_git_contains(g, change, target) ||
            st_git_contains(g, change, fork))
            continue;

        prefer_cherry_pick(g, &own, target);
        bool leaves_room_for_move = range->span_count + 2 <= STRATA_SPANS_MAX;
        if (previous != NULL && strcmp(previous->to, own.from) == 0) {
            memcpy(previous->to, own.to, sizeof own.to);
        } else if (leaves_room_for_move) {
            previous = &range->spans[range->span_count++];
            *previous = own;
        }
    }
}

int st_range_note_landing(strata *s, const char *entity, const char *landed, const char *checked,
                          struct st_buf *out)
{
    strata_range range;
    struct st_task_change last = {0};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code read = st_range_read(s, entity, &range);
    if (read == ST_OK)
        read = st_range_read_last(s, entity, &last);
    code = st_lib_end_with(s, read);
    if (code != STRATA_OK)
        return code;

    if (!range.has_landed)
        range.span_count = 0;

    bool has_moved =
        strcmp(last.step.move.to, landed) == 0 && strcmp(last.step.commit, last.commit) == 0;
    struct st_git_tree tree;
    bool is_in_git = st_landing_tree_open(s, &tree);
    if (has_moved && is_in_git && last.step.move.from[0] != '\0')
        drop_spans_taken_off(&tree.git, &range, last.step.move.from);

    add_parts(&range, &last.bases);
    size_t known_count = range.span_count;
    if (has_moved && is_in_git && !range.has_landed)
        add_commits_taken_early(&tree.git, &last, &range);

    bool names_own_commits = !has_moved || range.span_count > known_count;
    if (has_moved)
        add_span(&range, &last.step.move);

    if (is_in_git) {
        if (!has_moved && last.commit[0] != '\0')
            add_own_commits(&tree, &last, landed, &range);
        if (!has_moved && known_count == 0 && range.span_count == 1)
            prefer_cherry_pick(&tree.git, &range.spans[0], landed);
        if (st_git_answered(&tree.git) != ST_OK)
            return st_lib_fault(s, &tree.fault);
        count_spans(&tree.git, &range);

        /* If the target had the change already, it may lack the task's own commit. */
        if (names_own_commits && last.commit[0] != '\0')
            keep_commit(s, &tree, last.commit);
        keep_commit(s, &tree, landed);
        if (checked != NULL && strcmp(checked, landed) != 0)
            keep_commit(s, &tree, checked);
    }
    st_spans_write(&range, out);
    return out->failed ? st_lib_no_memory(s) : STRATA_OK;
}

int st_range_note_part(strata *s, const char *entity, const char *from, const char *to,
                       struct st_buf *out)
{
    strata_range range;
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_range_read(s, entity, &range));
    if (code != STRATA_OK)
        return code;

    if (!range.has_landed)
        range.span_count = 0;

    strata_span part = {0};
    snprintf(part.from, sizeof part.from, "%s", from);
    snprintf(part.to, sizeof part.to, "%s", to);
    add_span(&range, &part);

    struct st_git_tree tree;
    if (st_landing_tree_open(s, &tree)) {
        count_spans(&tree.git, &range);
        keep_commit(s, &tree, to);
    }
    st_spans_write(&range, out);
    return out->failed ? st_lib_no_memory(s) : STRATA_OK;
}

int st_landing_note_move(strata *s, const char *id)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_task_change last;
    strata_range range;
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_range_read(s, entity, &range));
    if (code == STRATA_OK)
        code = st_task_code(s, st_range_read_last(s, entity, &last));
    st_lib_end(s);
    if (code != STRATA_OK)
        return code;

    bool has_step = last.step.commit[0] != '\0' && strcmp(last.step.commit, last.commit) == 0;
    if (!has_step || has_span_to(&range, last.step.move.to))
        return STRATA_OK;

    struct hand_in h = {.entity = entity};
    code = st_hand_in_read(s, &h);
    if (code != STRATA_OK)
        return code;

    st_hand_in_open(s, &h);
    if (!h.in_git || h.target[0] == '\0' || !is_below(&h.tree, last.step.move.to, h.place.ref))
        return st_hand_in_if_answered(s, &h, STRATA_OK);

    ST_AUTO(st_buf_release) struct st_buf change = st_buf_new();
    code = st_range_note_part(s, entity, last.step.move.from, last.step.move.to, &change);
    if (code != STRATA_OK || change.n == 0)
        return code;

    struct st_op op = st_task_op(ST_OP_SET, entity, ST_CHANGE_SPANS, st_buf_str(&change));
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, NULL, NULL, 0);
}

/* For a task that is not done, the work that has not landed matters most. */
static int ask_git(strata *s, const char *entity, const struct st_task_change *last,
                   strata_range *range)
{
    struct hand_in h = {.entity = entity};
    int code = st_hand_in_read(s, &h);
    if (code != STRATA_OK)
        return code;

    st_hand_in_open(s, &h);
    if (!h.in_git)
        return STRATA_OK;

    strata_range newer = {.size = sizeof newer};
    if (last->commit[0] != '\0') {
        add_parts(&newer, &last->bases);
        add_own_commits(&h.tree, last, h.target[0] != '\0' ? h.place.ref : "HEAD", &newer);
    }
    if (newer.span_count > 0)
        *range = newer;

    count_spans(&h.tree.git, range);
    return st_hand_in_if_answered(s, &h, STRATA_OK);
}

int strata_task_range(strata *s, const char *id, unsigned flags, strata_range *out)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_task_change last;
    struct st_item landed = {0};
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_range_read(s, entity, out));
    if (code == STRATA_OK)
        code = st_task_code(s, st_range_read_last(s, entity, &last));
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_beside_state(s, entity, "landed", &landed));
    st_lib_end(s);
    if (code != STRATA_OK || (flags & STRATA_RANGE_ASK_GIT) == 0)
        return code;

    const strata_span *newest = out->has_landed ? &out->spans[out->span_count - 1] : NULL;
    bool is_all_there =
        newest != NULL && (landed.value.n > 0 || strcmp(newest->to, last.commit) == 0);
    if (is_all_there)
        last.commit[0] = '\0';

    bool is_counted = newest == NULL || newest->files > 0;
    return last.commit[0] == '\0' && is_counted ? STRATA_OK : ask_git(s, entity, &last, out);
}
