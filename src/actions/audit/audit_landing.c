/*
 * audit_landing.c - compares the claims with the history of each target; see audit_landing.h.
 *
 * A landing moves the target from a base to a result. So the commits that the result has and the base
 * lacks are that task's own. Whatever else came after the first landing came by another way.
 */
#include "actions/audit/audit_landing.h"

#include "actions/audit/audit_rewrites.h"
#include "actions/audit/audit_undone.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

/* The owner of a commit is the index of a claim plus one, or one of these. */
#define OWNER_EARLIER SIZE_MAX /* it was there before the first landing, or its landing is undone */
#define OWNER_OTHER   (SIZE_MAX - 1) /* no landing has brought it */

struct audit_target {
    struct audit_landing *audit;
    const char *name;
    struct audit_history history;
};

static void add_limit(struct audit_landing *a, const char *before, const char *name,
                      const char *after)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "%s%s%s", before, name, after);
    if (text.failed || !st_grow(&a->limits, &a->limit_cap, a->limit_count + 1, sizeof *a->limits)) {
        a->failed = true;
        return;
    }
    a->limits[a->limit_count++] = audit_landing_keep(a, st_buf_str(&text));
}

static bool is_for(const struct audit_target *t, const struct audit_claim *claim)
{
    return strcmp(claim->target, t->name) == 0;
}

static bool is_on_target(const struct audit_history *h, size_t commit)
{
    return commit != 0 && h->commits[commit].place == AUDIT_ON_TARGET;
}

/* Whether the last recorded move is the one that made the task done. */
static bool was_moved(const struct audit_claim *claim)
{
    return claim->result[0] != '\0' && strcmp(claim->result, claim->commit) == 0;
}

/* --- who brought which commit ----------------------------------------------------------------- */

/* The newest commit of the target from before this landing, or 0. */
static size_t commit_before(const struct audit_history *h, const struct audit_claim *claim,
                            size_t landed)
{
    size_t at = was_moved(claim) ? audit_history_find(h, claim->base) : 0;
    if (at == 0)
        at = audit_history_first_parent(h, landed);

    while (at != 0 && !is_on_target(h, at))
        at = audit_history_first_parent(h, at);
    return at;
}

static void assign_earlier(struct audit_target *t)
{
    struct audit_history *h = &t->history;
    size_t oldest = 0;

    for (size_t i = 0; i < t->audit->claim_count; i++) {
        const struct audit_claim *claim = &t->audit->claims[i];
        size_t landed = is_for(t, claim) ? audit_history_find(h, claim->commit) : 0;
        if (landed == 0)
            continue;

        /* If a landing has made the first commit, or that was rewritten, nothing is earlier. */
        size_t before = commit_before(h, claim, landed);
        if (before == 0 && h->commits[landed].place != AUDIT_ELSEWHERE)
            return;
        if (before > oldest)
            oldest = before;
    }

    /* Without any known landing, all is earlier. */
    for (size_t i = 1; i <= h->count && oldest == 0; i++)
        if (is_on_target(h, i))
            oldest = i;
    audit_history_assign(h, oldest, OWNER_EARLIER);
}

/* A task that was undone and done again knows only its last move. Its undo has kept the earlier one.
 * Sets `base` for the result of each such move. */
static void find_undone_moves(const struct audit_target *t, size_t *base)
{
    for (size_t i = 0; i < t->audit->claim_count; i++) {
        for (struct st_str rest = st_str_of(t->audit->claims[i].undone_moves); rest.n > 0;) {
            size_t from = st_map_get(&t->history.numbers, 0, st_take_until(&rest, ' '));
            base[st_map_get(&t->history.numbers, 0, st_take_until(&rest, '\n'))] = from;
        }
    }
}

/* A task that is open again has moved the target too, so all claims count here. */
static bool assign_landings(struct audit_target *t)
{
    struct audit_history *h = &t->history;
    size_t *mover = calloc(2 * (h->count + 1), sizeof *mover);
    if (mover == NULL)
        return false;

    for (size_t i = 0; i < t->audit->claim_count; i++)
        mover[audit_history_find(h, t->audit->claims[i].result)] = i + 1;

    size_t *undone_base = mover + h->count + 1;
    find_undone_moves(t, undone_base);

    for (size_t result = h->count; result > 0; result--) {
        if (mover[result] == 0 && undone_base[result] != 0 && is_on_target(h, result)) {
            audit_history_assign(h, undone_base[result], OWNER_OTHER);
            audit_history_assign(h, result, OWNER_EARLIER);
        }
        if (mover[result] == 0 || !is_on_target(h, result))
            continue;

        const struct audit_claim *claim = &t->audit->claims[mover[result] - 1];
        audit_history_assign(h, audit_history_find(h, claim->base), OWNER_OTHER);
        audit_history_assign(h, result, mover[result]);
    }
    free(mover);

    for (size_t i = 1; i <= h->count; i++) {
        if (!is_on_target(h, i))
            continue;
        audit_history_assign(h, i, OWNER_OTHER);
        h->commits[i].wanted = h->commits[i].owner != OWNER_EARLIER;
    }
    return true;
}

enum { BELOW_RESULT = 1, BELOW_BASE = 2 };

/* Children come before their parents, so one pass carries each mark down the whole history. */
static void assign_between(struct audit_history *h, size_t base, size_t result, size_t owner,
                           unsigned char *marks)
{
    memset(marks, 0, h->count + 1);
    marks[result] |= BELOW_RESULT;
    marks[base] |= BELOW_BASE;

    for (size_t i = 1; i <= h->count; i++) {
        for (struct st_str parents = h->commits[i].parents; marks[i] != 0 && parents.n > 0;)
            marks[st_map_get(&h->numbers, 0, st_take_until(&parents, ' '))] |= marks[i];
        if (marks[i] == BELOW_RESULT && h->commits[i].owner == OWNER_OTHER)
            h->commits[i].owner = owner;
    }
}

/* If a person has taken the last commit of a landing off, those below it are still that task's. */
static bool assign_below_lost_results(struct audit_target *t)
{
    struct audit_history *h = &t->history;
    unsigned char *marks = malloc(h->count + 1);
    if (marks == NULL)
        return false;

    for (size_t i = 0; i < t->audit->claim_count; i++) {
        const struct audit_claim *claim = &t->audit->claims[i];
        size_t result = audit_history_find(h, claim->result);
        size_t base = audit_history_find(h, claim->base);
        if (result != 0 && base != 0 && h->commits[result].place == AUDIT_ONCE_ON_TARGET)
            assign_between(h, base, result, i + 1, marks);
    }
    free(marks);
    return true;
}

/* 0: the commit is no merge. */
static size_t second_parent(const struct audit_history *h, size_t commit)
{
    struct st_str parents = h->commits[commit].parents;
    (void)st_take_until(&parents, ' ');
    return st_map_get(&h->numbers, 0, st_take_until(&parents, ' '));
}

/* The next older commit of a landing that the target has lost, or 0. The lander's merge has them on its
 * second side. */
static size_t next_lost(struct audit_history *h, const struct audit_claim *claim, size_t at)
{
    if (!was_moved(claim))
        return 0;

    size_t base = audit_history_find(h, claim->base);
    size_t parent = audit_history_first_parent(h, at);
    if (parent == base)
        parent = second_parent(h, at);

    bool is_past = parent == 0 || is_on_target(h, parent) ||
                   (base != 0 && audit_history_reaches(h, base, parent));
    return is_past ? 0 : parent;
}

/* A task that was undone or reopened claims no commit, but its last move is still its own. */
static struct audit_claim with_last_move(const struct audit_claim *claim)
{
    struct audit_claim moved = *claim;
    if (!moved.done)
        moved.commit = moved.result;
    return moved;
}

static void want_lost_commits(struct audit_target *t)
{
    struct audit_history *h = &t->history;
    for (size_t i = 0; i < t->audit->claim_count; i++) {
        struct audit_claim claim = with_last_move(&t->audit->claims[i]);
        size_t at = is_for(t, &claim) || !claim.done ? audit_history_find(h, claim.commit) : 0;
        for (; at != 0 && !is_on_target(h, at); at = next_lost(h, &claim, at))
            h->commits[at].wanted = true;
    }
}

/* --- verdicts --------------------------------------------------------------------------------- */

static void conclude(struct audit_claim *claim, enum audit_verdict verdict, const char *why)
{
    claim->verdict = verdict;
    claim->why = why;
}

static void conclude_reverted(struct audit_target *t, struct audit_claim *claim, size_t revert)
{
    /* A task that is done again may get the very same change, which is the opposite of its undo. */
    bool is_by_landing = t->history.commits[revert].owner < OWNER_OTHER;
    if (claim->is_undo && is_by_landing) {
        conclude(claim, AUDIT_VERIFIED, "");
        return;
    }

    conclude(claim, AUDIT_REVERTED, "it landed, and a later commit has reverted it");
    claim->by = audit_landing_keep(t->audit, t->history.commits[revert].id);
}

/* After a person's rebase or squash, the target has the same changes under other ids. Those count. */
static void judge_lost(struct audit_target *t, struct audit_claim *claim, size_t landed)
{
    struct audit_history *h = &t->history;
    bool has_copies = false;
    size_t revert = 0;
    size_t sum = 0;

    for (size_t at = landed; at != 0; at = next_lost(h, claim, at)) {
        size_t copy = audit_history_copy_of(h, at);
        bool is_rewritten = copy == 0;
        if (is_rewritten)
            copy = h->commits[at].carrier;

        /* A rebase drops a merge, and copies the commits below it. */
        bool is_merge = second_parent(h, at) != 0;
        if (is_merge && copy == 0)
            continue;

        has_copies = copy != 0;
        if (!has_copies)
            break;

        /* A squash may include other work, so it is still listed. */
        bool is_same = !is_rewritten || h->commits[copy].sum == h->commits[at].sum;
        h->commits[copy].is_copy |= is_same && second_parent(h, copy) == 0;

        sum += h->commits[at].sum;
        if (revert == 0 && is_rewritten)
            revert = audit_rewrites_revert_of(h, h->commits[at].sum, landed, copy);
        if (revert == 0 && is_rewritten)
            revert = audit_rewrites_revert_of(h, sum, landed, copy);
        if (revert == 0)
            revert = audit_history_revert_of(h, copy);
        if (is_merge && at == landed)
            break;
    }

    if (has_copies && revert != 0)
        conclude_reverted(t, claim, revert);
    else if (has_copies)
        conclude(claim, AUDIT_VERIFIED, "");
    else if (claim->target == claim->newer_target)
        conclude(claim, AUDIT_UNVERIFIED,
                 "its target branch is gone, and the current one lacks its commits");
    else if (h->commits[landed].place == AUDIT_ONCE_ON_TARGET)
        conclude(claim, AUDIT_TAKEN_OFF, "it landed, and was removed or changed since");
    else
        conclude(claim, AUDIT_NEVER_THERE,
                 "neither the target branch nor its reflog has its commit");
}

static void judge_change(struct audit_target *t, struct audit_claim *claim)
{
    const struct audit_history *h = &t->history;
    size_t landed = audit_history_find(h, claim->commit);

    if (claim->commit[0] == '\0')
        conclude(claim, AUDIT_NEVER_THERE, "its record names no commit");
    else if (landed == 0 && h->is_shallow)
        conclude(claim, AUDIT_UNVERIFIED, "this shallow clone lacks its commit");
    else if (landed == 0 && h->is_remote)
        conclude(claim, AUDIT_UNVERIFIED, "this clone lacks its commit; run `git fetch`");
    else if (landed == 0 && claim->target == claim->newer_target)
        conclude(claim, AUDIT_UNVERIFIED, "this repository lacks its target branch");
    else if (landed == 0)
        conclude(claim, AUDIT_NEVER_THERE, "this repository lacks its commit");
    else if (!is_on_target(h, landed))
        judge_lost(t, claim, landed);
    else
        conclude(claim, AUDIT_VERIFIED, "");

    /* Without a move, the task's only known commit is the one that it names. */
    if (is_on_target(h, landed) && !was_moved(claim)) {
        size_t revert = audit_history_revert_of(h, landed);
        if (revert != 0)
            conclude_reverted(t, claim, revert);
    }
}

/* A task may take back a commit of its own. That is a part of its change. */
static void judge_reverts(struct audit_target *t)
{
    const struct audit_history *h = &t->history;
    for (size_t i = 1; i <= h->count; i++) {
        size_t owner = h->commits[i].owner;
        if (owner == 0 || owner >= OWNER_OTHER)
            continue;

        struct audit_claim *claim = &t->audit->claims[owner - 1];
        if (!is_for(t, claim) || !was_moved(claim) || claim->verdict != AUDIT_VERIFIED)
            continue;
        if (claim->merges_source)
            continue;

        /* An agent's merge of the target has the change of other tasks. */
        const struct audit_commit *c = &h->commits[i];
        if (c->parents.n > c->id.n && !st_str_equal(c->id, st_str_of(claim->result)))
            continue;

        size_t revert = audit_history_revert_of(h, i);
        if (revert != 0 && h->commits[revert].owner != owner)
            conclude_reverted(t, claim, revert);
    }
}

static void judge_check(struct audit_target *t, struct audit_claim *claim)
{
    struct audit_history *h = &t->history;
    size_t checked = audit_history_find(h, claim->checked);
    size_t landed = audit_history_find(h, claim->commit);

    /* Records of 0.5.0 have no check. There, a move implies that the check has passed. */
    if (claim->checked[0] == '\0' && was_moved(claim))
        return;

    if (claim->checked[0] == '\0' && claim->check_is_newer)
        conclude(claim, AUDIT_UNVERIFIED,
                 "no check is recorded, but the rule's check was set later");
    else if (claim->checked[0] == '\0')
        conclude(claim, AUDIT_UNCHECKED, "its change is there, but no check is recorded");
    else if (checked == 0)
        conclude(claim, AUDIT_UNVERIFIED, "this repository lacks the commit that was checked");
    else if (!audit_history_reaches(h, checked, landed))
        conclude(claim, AUDIT_UNCHECKED, "the commit that was checked lacks its change");
}

static void list_others(struct audit_target *t)
{
    struct audit_landing *a = t->audit;
    for (size_t i = t->history.count; i > 0; i--) {
        const struct audit_commit *c = &t->history.commits[i];
        if (c->owner != OWNER_OTHER || c->is_copy)
            continue;
        if (!st_grow(&a->others, &a->other_cap, a->other_count + 1, sizeof *a->others)) {
            a->failed = true;
            return;
        }

        a->others[a->other_count++] = (struct audit_other_commit){
            .target = t->name,
            .id = audit_landing_keep(a, c->id),
            .author = audit_landing_keep(a, c->author),
            .subject = audit_landing_keep(a, c->subject),
        };
    }
}

/* --- each target ------------------------------------------------------------------------------ */

static enum st_code read_history(struct audit_target *t)
{
    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    for (size_t i = 0; i < t->audit->claim_count; i++) {
        const struct audit_claim *claim = &t->audit->claims[i];
        if (is_for(t, claim) && claim->commit[0] != '\0')
            st_buf_printf(&ids, "%s\n", claim->commit);
        if (is_for(t, claim) && claim->checked[0] != '\0')
            st_buf_printf(&ids, "%s\n", claim->checked);
        if (!claim->done && claim->result[0] != '\0')
            st_buf_printf(&ids, "%s\n", claim->result);
    }
    t->audit->failed |= ids.failed;

    enum st_code code = audit_history_read(&t->history, t->name, st_buf_str(&ids));
    if (code != ST_OK || !t->history.exists)
        return code;

    assign_earlier(t);
    t->audit->failed |= !assign_landings(t);
    t->audit->failed |= !assign_below_lost_results(t);
    want_lost_commits(t);
    code = audit_history_describe(&t->history);
    return code == ST_OK ? audit_rewrites_find(&t->history) : code;
}

/* Such a move needs no verdict, but its copies have not come by another way. */
static void find_copies_of_undone(struct audit_target *t)
{
    for (size_t i = 0; i < t->audit->claim_count; i++) {
        if (t->audit->claims[i].done)
            continue;

        struct audit_claim claim = with_last_move(&t->audit->claims[i]);
        size_t result = audit_history_find(&t->history, claim.commit);
        if (result != 0 && !is_on_target(&t->history, result))
            judge_lost(t, &claim, result);
    }
}

static void judge_target(struct audit_target *t)
{
    struct audit_landing *a = t->audit;
    for (size_t i = 0; i < a->claim_count; i++) {
        if (!is_for(t, &a->claims[i]))
            continue;

        if (t->history.exists)
            judge_change(t, &a->claims[i]);
        else
            conclude(&a->claims[i], AUDIT_UNVERIFIED, "this repository lacks its target branch");
    }
    judge_reverts(t);

    for (size_t i = 0; i < a->claim_count; i++) {
        struct audit_claim *claim = &a->claims[i];
        if (is_for(t, claim) && claim->verdict == AUDIT_VERIFIED && claim->needs_check)
            judge_check(t, claim);
    }
    find_copies_of_undone(t);
    list_others(t);

    if (t->history.is_remote)
        add_limit(a, "What came to ", t->name, " after the last `git fetch`.");
    if (t->history.is_shallow)
        add_limit(a, "The older commits of ", t->name, ", since this clone is shallow.");
}

/* If a target is gone, and the rule names another one, the branch was renamed or merged. */
static void follow_renamed_targets(struct audit_landing *a, struct st_git *git)
{
    const char *asked = "";
    bool is_gone = false;
    for (size_t i = 0; i < a->claim_count; i++) {
        struct audit_claim *claim = &a->claims[i];
        if (claim->newer_target == NULL)
            continue;

        if (strcmp(claim->target, asked) != 0)
            is_gone = audit_history_is_gone(git, claim->target);
        asked = claim->target;
        if (is_gone)
            claim->target = claim->newer_target;
    }
}

enum st_code audit_landing_judge(struct audit_landing *a, struct st_git *git)
{
    follow_renamed_targets(a, git);
    struct st_map judged = {0};
    enum st_code code = st_git_answered(git);

    for (size_t i = 0; i < a->claim_count && code == ST_OK; i++) {
        const char *name = a->claims[i].target;
        if (name[0] == '\0' || st_map_get(&judged, 0, st_str_of(name)) != 0)
            continue;
        *st_map_at(&judged, 0, st_str_of(name)) = 1;

        struct audit_target t = {.audit = a, .name = name, .history = {.git = git}};
        code = read_history(&t);
        if (code == ST_OK) {
            judge_target(&t);
            code = audit_undone_judge(a, &t.history, name);
        }
        audit_history_release(&t.history);
    }

    a->failed |= !st_map_release(&judged);
    add_limit(a, "Whether later edits, other than a revert, have undone a part of a change.", "",
              "");
    return code;
}

void audit_landing_release(struct audit_landing *a)
{
    free(a->claims);
    free(a->others);
    free(a->limits);
    st_arena_reset(&a->texts);
}
