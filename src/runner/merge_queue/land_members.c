/* land_members.c - see land_members.h. */
#include "runner/merge_queue/land_members.h"

#include "actions/output/remarks.h"
#include "api/commits/composed.h"
#include "api/commits/git_apply.h"
#include "base/util/text_scan.h"
#include "engine/core/stored_phrases.h"
#include "runner/merge_queue/land_checkout.h"
#include "runner/merge_queue/land_edits.h"
#include "runner/merge_queue/lander.h"

/* One member's share of a move. */
struct part {
    struct land_git git;
    struct land_scratch scratch;
    struct land_target target; /* with the member's present tip */
    bool has_landed;
};

struct move {
    struct host *host;
    struct land_git *git;
    const struct land_scratch *scratch;
    struct st_composed_move journal;
    struct part parts[ST_MEMBERS_MAX];
    size_t open_count;
};

static struct part *part_of(struct move *v, const struct st_member *m)
{
    return &v->parts[m - v->journal.members.list];
}

static void move_release(struct move *v)
{
    for (size_t i = 0; i < v->open_count; i++)
        land_git_close(&v->parts[i].git);
}

static enum land_moved fail(struct move *v)
{
    land_git_failed(v->git);
    return LAND_MOVE_TROUBLE;
}

static enum land_moved fail_in(struct move *v, const struct st_member *m, enum land_moved why)
{
    const struct land_git *g = &part_of(v, m)->git;
    land_trouble(v->git, "in %s: %s", m->name, g->trouble != NULL ? g->trouble : g->fault.message);
    return why;
}

/* `work_dir` may be NULL. */
static enum land_moved open_parts(struct move *v, const char *work_dir)
{
    struct st_composition composition;
    if (!st_composed_read(v->git->root, &composition)) {
        land_trouble(v->git, "the rule no longer names several repositories");
        return LAND_MOVE_TROUBLE;
    }

    ST_EACH_MEMBER (m, &v->journal.members) {
        struct part *p = &v->parts[v->open_count++];
        land_git_open_beside(&p->git, v->git,
                             land_format(v->git, "%s/%s", composition.folder, m->name));
        p->scratch = (struct land_scratch){v->scratch->home,
                                           st_path_in(v->scratch->tree.text, "%s", m->name),
                                           .whole = {v->git, v->scratch, v->journal.result}};

        const char *branch = land_format(v->git, "refs/heads/%s", m->branch);
        p->target = (struct land_target){m->branch, .branch = branch, .ref = branch};
        if (work_dir != NULL)
            p->target.work_dir = land_format(v->git, "%s/%s", work_dir, m->name);

        bool is_read =
            p->git.common != NULL && (st_git_ref_read(p->git.common, branch, p->target.tip.text) ||
                                      land_resolve(&p->git, p->git.root, branch, &p->target.tip));
        if (!is_read)
            return fail_in(v, m, LAND_MOVE_TROUBLE);
    }
    return LAND_MOVED;
}

static bool is_at_tip(struct move *v, const struct st_member *m)
{
    return strcmp(part_of(v, m)->target.tip.text, m->tip) == 0;
}

/* The note lets the next move recognise Git's locks, if this one is killed. */
static bool sign_and_note(struct part *p, struct st_member *m)
{
    struct land_merge merge = {.base = m->tip, .commit = m->head};
    memcpy(merge.result.text, m->head, sizeof m->head);
    if (!land_sign(&p->git, &merge, NULL))
        return false;

    memcpy(m->head, merge.result.text, sizeof m->head);
    return land_merge_note(&p->git, &p->scratch, m->head, m->head);
}

/* --- moving ----------------------------------------------------------------------------------- */

static bool is_waiting(struct move *v, const struct st_member *m)
{
    return m->head[0] != '\0' && !part_of(v, m)->has_landed;
}

static enum land_moved look_for_obstacles(struct move *v)
{
    ST_EACH_MEMBER (m, &v->journal.members) {
        struct part *p = part_of(v, m);
        enum land_moved way = is_waiting(v, m)
                                  ? land_target_look(&p->git, &p->scratch, &p->target, m->head)
                                  : LAND_MOVED;
        if (way != LAND_MOVED)
            return fail_in(v, m, way);
    }
    return LAND_MOVED;
}

/* "lib ID, api ID". */
static const char *landed_parts(struct move *v, int digit_count)
{
    const char *text = "";
    ST_EACH_MEMBER (m, &v->journal.members)
        if (part_of(v, m)->has_landed)
            text = land_format(v->git, "%s%s%s %.*s", text, text[0] != '\0' ? ", " : "", m->name,
                               digit_count, m->head);
    return text;
}

static enum land_moved move_parts(struct move *v)
{
    ST_EACH_MEMBER (m, &v->journal.members) {
        struct part *p = part_of(v, m);
        if (!is_waiting(v, m))
            continue;

        enum land_moved moved = land_target_move(&p->git, &p->scratch, &p->target, m->head);
        if (moved != LAND_MOVED)
            return fail_in(v, m, moved);
        p->has_landed = true;
        land_point("land:member");
    }

    remark_write(v->host->s, v->journal.task, REMARK_REPOSITORIES,
                 landed_parts(v, ST_OBJECT_ID_SIZE));
    return st_composed_move_end(land_root(v->git), &v->journal, true) == ST_OK ? LAND_MOVED
                                                                               : fail(v);
}

static bool split_part(struct move *v, const struct st_composed_work *work, struct st_member *m)
{
    struct part *p = part_of(v, m);
    ST_AUTO(st_buf_release) struct st_buf trees = st_buf_new();
    st_composed_work_trees(work, m, &trees);
    m->head[0] = '\0';
    if (trees.n == 0)
        return true;

    st_buf_printf(&trees, "^%s^{tree}\n", m->tip);
    out_need_memory(!trees.failed);
    struct st_git from = st_git_like(land_root(&p->git), v->git->root);
    return st_git_copy_objects(&from, st_buf_str(&trees), land_root(&p->git)) == ST_OK &&
           st_composed_work_split(work, m, land_root(&p->git), m->head) == ST_OK &&
           sign_and_note(p, m);
}

static const char *find_users(struct move *v)
{
    land_git_find_user(v->git);
    const char *users = land_format(v->git, "<strata@localhost> %s", st_buf_text(&v->git->out));
    ST_EACH_MEMBER (m, &v->journal.members) {
        struct land_git *g = &part_of(v, m)->git;
        land_git_find_user(g);
        users = land_format(v->git, "%s%s", users, st_buf_text(&g->out));
    }
    return users;
}

/* An undo names commits of the composed repository, which no member has; see api/commits/git_span.c. */
static void drop_composed_ids(struct st_buf *messages)
{
    struct st_buf kept = st_buf_new();
    for (struct st_str rest = st_buf_str(messages); rest.n > 0;) {
        for (struct st_str message = st_take_until(&rest, '\0'); message.n > 0;) {
            struct st_str line = st_take_until(&message, '\n');
            bool has_ids = st_text_starts(line, "This reverts commit ") &&
                           memmem(line.p, line.n, ", back to ", strlen(", back to ")) != NULL;
            if (!has_ids)
                st_buf_printf(&kept, "%.*s\n", (int)line.n, line.p);
        }
        while (kept.n > 1 && memcmp(kept.p + kept.n - 2, "\n\n", 2) == 0)
            kept.n--;
        st_buf_add_char(&kept, '\0');
    }

    out_need_memory(!kept.failed);
    st_buf_release(messages);
    *messages = kept;
}

static enum land_moved split(struct move *v)
{
    struct st_composed_move *j = &v->journal;
    ST_AUTO(st_composed_work_release) struct st_composed_work work = {.members = &j->members};
    if (st_composed_work_read(land_root(v->git), j->base, j->result, &work) != ST_OK)
        return fail(v);

    /* The check has run on the combination, so even an unchanged member must not have moved. */
    ST_EACH_MEMBER (m, &j->members)
        if (!is_at_tip(v, m))
            return LAND_MOVE_OVERTAKEN;

    drop_composed_ids(&work.messages);
    work.users = find_users(v);
    ST_EACH_MEMBER (m, &j->members)
        if (!split_part(v, &work, m))
            return fail_in(v, m, LAND_MOVE_TROUBLE);
    return LAND_MOVED;
}

enum land_moved land_members_move(struct host *h, struct land_git *g,
                                  const struct land_scratch *scratch,
                                  const struct land_target *target, const char *task,
                                  const char *result)
{
    ST_AUTO(move_release) struct move v = {h, g, .scratch = scratch};
    struct st_composed_move *j = &v.journal;
    (void)snprintf(j->task, sizeof j->task, "%s", task);
    (void)snprintf(j->result, sizeof j->result, "%s", result);
    if (st_composed_find_base(land_root(g), target->tip.text, j->base, &j->members) != ST_OK)
        return fail(&v);

    enum land_moved way = open_parts(&v, target->work_dir);
    if (way == LAND_MOVED)
        way = split(&v);
    if (way == LAND_MOVED)
        way = look_for_obstacles(&v);
    if (way != LAND_MOVED)
        return way;

    enum st_code written = st_composed_move_write(land_root(g), j);
    if (written != ST_OK)
        return written == ST_CONFLICT ? LAND_MOVE_OVERTAKEN : fail(&v);

    /* The next attempt begins with the journal, and says what is in the way. */
    return move_parts(&v) == LAND_MOVED ? LAND_MOVED : LAND_MOVE_OVERTAKEN;
}

/* --- finishing a move that was interrupted ---------------------------------------------------- */

static enum st_applied apply_part(struct part *p, const struct st_member *m,
                                  char tree[ST_OBJECT_ID_SIZE])
{
    struct st_delta change = {m->tip, m->head};
    return st_git_apply(land_root(&p->git), change, p->target.tip.text, tree, NULL);
}

/* The user may have committed or rebased since. */
static bool has_part(struct move *v, const struct st_member *m)
{
    struct part *p = part_of(v, m);
    char tree[ST_OBJECT_ID_SIZE];
    if (m->head[0] == '\0' || is_at_tip(v, m))
        return false;
    return st_git_is_ancestor(land_root(&p->git), m->head, p->target.tip.text) ||
           apply_part(p, m, tree) == ST_APPLIED_SAME;
}

/* Makes one commit of the part, on top of what the user has committed meanwhile. */
static bool rebase_part(struct part *p, struct st_member *m)
{
    struct land_git *g = &p->git;
    char tree[ST_OBJECT_ID_SIZE];
    enum st_applied applied = apply_part(p, m, tree);
    if (applied == ST_APPLIED_CONFLICT)
        return land_trouble(g, "it conflicts with your commits; run `git merge %.12s` there",
                            m->head);
    if (applied != ST_APPLIED_TREE ||
        !st_git_do(land_root(g), "log", "--reverse", "--format=%B", m->head, "--not", m->tip, "--"))
        return land_git_failed(g);

    struct st_git_call call = {ST_GIT_ARGS("commit-tree", "-p", p->target.tip.text, tree),
                               .input = st_str_of(land_format(g, "%s", g->out.p))};
    memcpy(m->tip, p->target.tip.text, sizeof m->tip);
    return st_git_make(land_root(g), call, m->head) == ST_OK && sign_and_note(p, m);
}

static enum land_moved finish(struct move *v)
{
    bool is_rebased = false;
    ST_EACH_MEMBER (m, &v->journal.members) {
        if (!is_waiting(v, m) || is_at_tip(v, m))
            continue;
        if (!rebase_part(part_of(v, m), m))
            return fail_in(v, m, LAND_MOVE_TROUBLE);
        is_rebased = true;
    }

    /* With the old journal, another interruption would bring the part twice. */
    if (is_rebased && st_composed_move_write(land_root(v->git), &v->journal) != ST_OK)
        return fail(v);
    if (is_rebased)
        remark_write(v->host->s, v->journal.task, "unchecked",
                     "was interrupted while it landed, and its rest came on top of new commits. "
                     "That combination was not checked");
    return move_parts(v);
}

enum land_moved land_members_finish(struct host *h, struct land_git *g,
                                    const struct land_scratch *scratch)
{
    ST_AUTO(move_release) struct move v = {h, g, .scratch = scratch};
    enum st_code read = st_composed_move_read(land_root(g), &v.journal);
    if (read != ST_OK)
        return read == ST_NOT_FOUND ? LAND_MOVED : fail(&v);
    if (open_parts(&v, NULL) != LAND_MOVED)
        return LAND_MOVE_TROUBLE;

    ST_EACH_MEMBER (m, &v.journal.members) {
        struct part *p = part_of(&v, m);
        land_git_find_user(&p->git);
        p->has_landed = has_part(&v, m);
        if (!land_git_answered(&p->git))
            return fail_in(&v, m, LAND_MOVE_TROUBLE);
    }

    /* Then the task simply starts again. */
    const char *landed = landed_parts(&v, 12);
    if (landed[0] == '\0')
        return st_composed_move_end(land_root(g), &v.journal, false) == ST_OK ? LAND_MOVED
                                                                              : fail(&v);

    enum land_moved finished = finish(&v);
    if (finished != LAND_MOVED)
        land_trouble(g, "task %s" ST_PHRASE_LANDED_ONLY_IN "%s, and its rest waits %s",
                     v.journal.task, landed, g->trouble);
    return finished;
}
