/*
 * landing_second_done.c - a `done` for a task whose work is handed in, or has landed.
 *
 * Mostly it is a repeat. But its agent may have committed a fix meanwhile, and "accepted" must not leave
 * that behind. So the fix takes the place of the first commit, or the refusal says where it is.
 *
 * For the ledger, the task is done already. So one record of the log does it all. It writes the state
 * again, which gives the landing a new token: a lander that has begun with the first commit notices that.
 */
#include "api/landing/landing_hand_in.h"

#include "api/tasks/review_claims.h"

#include <stdio.h>

struct second_done {
    struct hand_in work;
    /* From read_first(). */
    bool is_open;                      /* it is landing, or in review */
    char agent[ST_AGENT_SIZE_MAX + 1]; /* who handed in; "-": it had no name */
    struct st_land_step step;
    char commit[ST_OBJECT_ID_SIZE];
};

static void copy_word(struct st_str *text, char *out, size_t size)
{
    struct st_str word = st_take_until(text, ' ');
    snprintf(out, size, "%.*s", (int)word.n, word.n > 0 ? word.p : "");
}

/* Within a read. */
static enum st_code read_first(strata *s, struct second_done *d)
{
    const char *entity = d->work.entity;
    strata_task t;
    enum st_code code = st_task_fill(s, st_str_of(entity), &t);
    if (code != ST_OK)
        return code;
    d->is_open = st_task_is_handed_in(&t);

    struct st_attribute a;
    struct st_str value = {0};
    code = st_task_shown(s, entity, t.in_review ? "submitted" : "landing", &value, &a);
    copy_word(&value, d->agent, sizeof d->agent);

    if (code == ST_OK)
        code = st_task_shown(s, entity, "commit", &value, &a);
    copy_word(&value, d->commit, sizeof d->commit);

    if (code == ST_OK)
        code = st_task_shown(s, entity, ST_CHANGE_STEP, &value, &a);
    d->step = st_land_step_read(value);
    return code;
}

static bool history_has_head(struct st_git_tree *tree, const char *tip)
{
    return tip[0] != '\0' && st_git_is_ancestor(&tree->git, tree->head, tip);
}

/* Sets the head of the tree to the commit that the caller means. */
static bool has_new_commit(struct second_done *d, const char *revision)
{
    struct hand_in *h = &d->work;
    if (!h->in_git)
        return false;
    if (revision != NULL && !st_git_tree_resolve(&h->tree, revision))
        return false;
    if (revision == NULL)
        st_git_tree_read_head(&h->tree);

    /* A check alone may have been given a directory, and the lander reads that as it is by then. */
    bool had_commit = st_object_id_valid(d->commit);
    if (h->tree.head[0] == '\0' || (!had_commit && !h->lands))
        return false;
    return strcmp(h->tree.head, d->commit) != 0 && strcmp(h->tree.head, d->step.commit) != 0;
}

/* --- refusing --------------------------------------------------------------------------------- */

static int refuse(strata *s, const struct second_done *d, const char *why)
{
    const struct st_git_tree *tree = &d->work.tree;
    const char *id = d->work.entity + 1;
    st_lib_fail(s, ST_CONFLICT, "not accepted: commit %.12s was not submitted for %s, because %s",
                tree->head, id, why);
    return st_lib_hint_format(s,
                              "nothing was recorded, and the commit stays %s%.80s in this "
                              "repository. If it is to land, add a task, and submit it for that",
                              tree->branch[0] != '\0' ? "on the branch " : "only", tree->branch);
}

/* Within a read, or as the check of the append. */
static int check_in_time(strata *s, void *arg)
{
    struct second_done *d = arg;
    int code = st_task_code(s, read_first(s, d));
    if (code != STRATA_OK)
        return code;

    if (!d->is_open)
        return refuse(s, d, "its earlier work is no longer waiting to land or to be reviewed");
    if (!st_str_equal(st_str_of(d->agent), st_task_submitter(s->agent)))
        return refuse(s, d, "another agent has submitted its work");
    if (d->commit[0] != '\0' && strcmp(d->step.commit, d->commit) == 0)
        return refuse(s, d, "its first commit is about to land");
    return STRATA_OK;
}

/* Only the append lock orders this record and the steps of a lander or a reviewer. */
static int check_allowed(strata *s, struct second_done *d, uint64_t token)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = check_in_time(s, d);
    st_lib_end(s);
    if (code != STRATA_OK)
        return code;

    if (strata_ledger_is_shared(s) || st_lib_decides(s) != STRATA_OK)
        return refuse(s, d, "another machine may be landing its first commit");

    struct st_claim claim;
    bool is_own_token = token == 0 || (st_claims_look(s, d->work.entity, &claim) == STRATA_OK &&
                                       claim.token == token);
    if (!is_own_token)
        return refuse(s, d, "its work was submitted under another claim");

    /* That reviewer would accept a commit that it has not seen. */
    char reviewer[ST_AGENT_SIZE_MAX + 1];
    st_review_holder(s, d->work.entity + 1, reviewer);
    return reviewer[0] == '\0' ? STRATA_OK : refuse(s, d, "an agent is reviewing its first commit");
}

/* --- replacing -------------------------------------------------------------------------------- */

static int replace(strata *s, struct second_done *d, bool needs_review, const char *text)
{
    const char *entity = d->work.entity;
    struct st_op ops[ST_HAND_IN_OPS + 4];
    size_t count = st_hand_in_ops(s, &d->work, ops);
    const char *state = needs_review ? "review" : STRATA_STATE_LANDING;
    ops[count++] = st_task_op(ST_OP_SET, entity, "state", st_str_of(state));
    ops[count++] = st_task_op(ST_OP_SET, entity, needs_review ? "submitted" : "landing",
                              st_task_submitter(s->agent));
    if (needs_review)
        ops[count++] = st_task_op(ST_OP_UNSET, entity, "accepted", st_str_of(NULL));
    if (!st_task_blank(text))
        ops[count++] = st_task_op(ST_OP_SET, entity, "result", st_str_of(text));

    struct st_record r = st_lib_record(s, ops, count);
    int code = st_lib_append(s, &r, check_in_time, d, ST_APPEND_ONCE | ST_APPEND_BY(ST_BY_DECREE));
    if (code == STRATA_OK)
        st_lib_notice(s, "commit %.12s is submitted for %s, in place of the earlier work",
                      d->work.tree.head, entity + 1);
    return code;
}

/* A repeat is accepted, but must not let its agent think that these files are handed in. */
static int name_uncommitted(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    if (s->name_uncommitted(s, &names) == STRATA_OK && names.n > 0)
        st_lib_notice(s, "not committed, and so not submitted: %.*s", (int)names.n, names.p);
    return STRATA_OK;
}

static bool may_take_fix_on_target(strata *s, struct second_done *d, uint64_t token)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    return d->is_open && st_object_id_valid(d->commit) &&
           st_hand_in_adds_own_commit(s, &d->work, d->commit) &&
           check_allowed(s, d, token) == STRATA_OK && s->name_uncommitted(s, &names) == STRATA_OK &&
           names.n == 0;
}

int st_landing_hand_in_again(strata *s, const struct st_task_now *now, const strata_task_end *end,
                             const char *text, bool *is_repeat)
{
    const char *revision = ST_HAS(end, commit) ? end->commit : NULL;
    bool no_code =
        (ST_HAS(end, no_code) && end->no_code) || (revision != NULL && revision[0] == '\0');
    *is_repeat = true;
    if (no_code)
        return STRATA_OK;

    bool needs_review = now->t.in_review || now->rules.review == STRATA_YES;
    struct second_done d = {.work = {.entity = now->entity, .created_ms = now->t.created_ms}};
    int code = st_hand_in_read(s, &d.work);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, read_first(s, &d));
    if (code != STRATA_OK)
        return code;

    st_hand_in_open(s, &d.work);
    bool means_head = d.work.lands && revision == NULL;
    if (!has_new_commit(&d, revision))
        return st_hand_in_if_answered(s, &d.work, means_head ? name_uncommitted(s) : STRATA_OK);

    /* The agent has gone on in the same tree, so that commit is no fix. */
    if (means_head && st_hand_in_is_of_other_task(s, &d.work))
        return STRATA_OK;

    /* In a tree that has only what the target has, nothing can stay behind. So it is never refused. But
     * a fix that the agent has committed there must not look like a person's revert. */
    bool is_on_target =
        d.work.target[0] != '\0' && history_has_head(&d.work.tree, d.work.place.ref);
    if (is_on_target && !may_take_fix_on_target(s, &d, end->token))
        return st_hand_in_if_answered(s, &d.work, means_head ? name_uncommitted(s) : STRATA_OK);

    *is_repeat = false;
    code = st_hand_in_if_answered(s, &d.work, check_allowed(s, &d, end->token));
    if (code == STRATA_OK)
        code = st_hand_in_take(s, &d.work, revision);
    return code == STRATA_OK ? replace(s, &d, needs_review, text) : code;
}
