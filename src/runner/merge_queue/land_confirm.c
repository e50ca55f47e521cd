/*
 * land_confirm.c - finds the change of a pull request on the target; see land_pull_request.h.
 *
 * After a squash or a rebase, the target's history lacks the branch. But to merge the branch into the
 * commit that the forge has made changes nothing. Later work may have changed the same lines, so we
 * look for the first such commit, and not at the tip. A conflict proves nothing.
 */
#include "api/internal/pull_requests.h"
#include "runner/merge_queue/lander.h"

/* Each costs a merge. Beyond these, the search goes on at the forge's hint, or back from the tip. */
#define COMMITS_TRIED_MAX 100

static struct land_hash hash_of(struct st_str text)
{
    struct land_hash hash;
    (void)snprintf(hash.text, sizeof hash.text, "%.*s", (int)text.n, text.n > 0 ? text.p : "");
    return hash;
}

/* 1: `commit` has all changes of `head`. 0: it has not. -1: Git has failed. */
static int has_changes_of(struct land_request *r, const char *commit, const char *head)
{
    struct land_git *g = &r->lander->git;
    struct land_hash tree;
    enum st_applied applied =
        st_git_try(land_root(g), (struct st_delta){NULL, head}, commit, tree.text, NULL);
    return land_git_answered(g) ? applied == ST_APPLIED_SAME : -1;
}

/* The commits below `found` were skipped, and the change may have come with one of them. */
static int walk_back(struct land_request *r, const char *head, size_t skipped,
                     struct land_hash *found)
{
    struct land_git *g = &r->lander->git;
    for (; skipped > 0; skipped--) {
        struct land_hash parent;
        if (!land_resolve(g, g->root, land_format(g, "%s^", found->text), &parent))
            return -1;

        int has_it = has_changes_of(r, parent.text, head);
        if (has_it <= 0)
            return has_it == 0 ? 1 : -1;
        *found = parent;
    }
    return 1;
}

/* The first commit of the target that has all changes of `head`. Returns as has_changes_of(). */
static int find_first(struct land_request *r, const char *head, struct land_hash *found)
{
    struct land_git *g = &r->lander->git;
    if (!st_git_do(land_root(g), "rev-list", "--first-parent", "--reverse", r->target->tip.text,
                   "--not", r->record.base, "--"))
        return -1;

    struct st_str rest = st_str_of(land_format(g, "%s", g->out.n > 0 ? g->out.p : ""));
    for (size_t tried = 0; rest.n > 0; tried++) {
        *found = hash_of(st_take_until(&rest, '\n'));
        bool is_likely = rest.n == 0 || strcmp(found->text, r->hint.text) == 0;
        int has_it =
            tried < COMMITS_TRIED_MAX || is_likely ? has_changes_of(r, found->text, head) : 0;
        if (has_it > 0 && tried > COMMITS_TRIED_MAX)
            return walk_back(r, head, tried - COMMITS_TRIED_MAX, found);
        if (has_it != 0)
            return has_it;
    }
    return 0;
}

/* A rebase has put copies of the branch's commits below `last`. They keep their authors, times and subjects. */
static bool find_start(struct land_request *r, const char *head, const char *last,
                       struct land_hash *start)
{
    struct land_git *g = &r->lander->git;
    *start = hash_of(st_str_of(r->record.base));
    if (strcmp(head, last) == 0)
        return true;

    if (!st_git_do(land_root(g), "log", "--no-show-signature", ("--format=" ST_GIT_IDENTITY_FORMAT),
                   head, "--not", r->target->tip.text, "--"))
        return false;
    const char *originals = land_format(g, "\n%s", g->out.n > 0 ? g->out.p : "");

    if (!st_git_do(land_root(g), "log", "--no-show-signature", "--first-parent", "--skip=1",
                   ("--format=%H " ST_GIT_IDENTITY_FORMAT), last, "--not", r->record.base, "--"))
        return false;

    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        struct st_str commit = st_take_until(&line, ' ');
        if (strstr(originals, land_format(g, "\n%.*s\n", (int)line.n, line.p)) == NULL) {
            *start = hash_of(commit);
            break;
        }
    }
    return true;
}

/* A commit that a person has pushed to the branch may have taken the task's change back. After a squash,
 * only the branch still has the history that tells. */
static int keeps_own_change(struct land_request *r, const char *head, const char *landed)
{
    struct land_git *g = &r->lander->git;
    const char *tip = st_git_is_ancestor(land_root(g), r->record.own, landed) ? landed : head;
    enum land_merged found = land_merge_confirm(g, tip, r->record.base, r->record.own);
    bool is_present = land_is_present(g, found);
    return land_git_answered(g) ? is_present : -1;
}

int land_confirm_request(struct land_request *r, struct land_hash *from, struct land_hash *to)
{
    struct land_git *g = &r->lander->git;
    const struct st_landing_request *record = &r->record;
    struct land_hash last = land_branch_last_head(r);

    /* Another machine may have pushed it, and the branch may be gone. */
    bool has_commit = st_git_has_commit(land_root(g), record->commit) &&
                      st_git_has_commit(land_root(g), record->own);
    if (!land_git_answered(g))
        return -1;
    if (!has_commit || record->base[0] == '\0' || record->own[0] == '\0')
        return 0;

    const char *head = record->commit;
    if (last.text[0] != '\0' && st_git_is_ancestor(land_root(g), head, last.text))
        head = last.text;

    /* People may have pushed to the branch after the merge, too. */
    int found = find_first(r, head, to);
    if (found == 0 && strcmp(head, record->commit) != 0) {
        head = record->commit;
        found = find_first(r, head, to);
    }
    if (found > 0)
        found = keeps_own_change(r, head, to->text);
    if (found <= 0)
        return found;

    r->head_has_landed = r->head.text[0] == '\0' || strcmp(r->head.text, head) == 0;
    return find_start(r, head, to->text, from) ? 1 : -1;
}
