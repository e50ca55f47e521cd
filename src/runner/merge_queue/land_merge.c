/*
 * land_merge.c - see land_merge.h.
 *
 * One merge (api/commits/git_apply.h) gives the files that land. The method only shapes their history.
 * The merge alone would be wrong in three cases:
 *
 *   the work stands on commits that are not the task's     api/commits/git_work.h finds its base
 *   the target has a part in its history, but reverted     land_whole.h sends the task back
 *   the target has picked commits, and has built on them   land_cherry_picks.h finds those
 */
#include "runner/merge_queue/land_merge.h"

#include "actions/output/commit_message.h"
#include "base/os/trace.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/land_cherry_picks.h"
#include "runner/merge_queue/land_later.h"
#include "runner/merge_queue/land_notes.h"
#include "runner/merge_queue/land_run_branch.h"
#include "runner/merge_queue/land_whole.h"

#include <errno.h>

/* How many commits of a task give their messages to a squash. */
#define COMMITS_LISTED "--max-count=200"

bool land_is_present(struct land_git *g, enum land_merged found)
{
    return found == LAND_MERGE_TROUBLE ? land_no_answer(g) : found == LAND_MERGE_NEEDLESS;
}

bool land_merge_note(struct land_git *g, const struct land_scratch *scratch, const char *commit,
                     const char *result)
{
    struct st_pathname notes = st_path_in(scratch->home.text, ST_GIT_LANDED_NOTES);
    return land_note_add(notes.text, commit, result) ||
           land_trouble(g, "cannot write %s: %s", notes.text, strerror(errno));
}

static void keep_conflicts(struct land_git *g, struct land_merge *m, const struct st_buf *names)
{
    m->conflicts = (struct st_str){st_arena_text(&g->texts, st_buf_str(names)), names->n};
    out_need_memory(m->conflicts.p != NULL && !names->failed);
}

bool land_merge_is_noted(struct land_git *g, const struct land_scratch *scratch, const char *commit,
                         const char *result)
{
    const char *notes =
        land_notes_read(g, st_path_in(scratch->home.text, ST_GIT_LANDED_NOTES).text);
    const char *noted = land_note_find(g, notes, commit);
    return noted != NULL && strcmp(noted, result) == 0;
}

static struct st_git_work_query query_of(struct land_git *g, const struct land_merge *m)
{
    return (struct st_git_work_query){.common_dir = g->common,
                                      .commit = m->commit,
                                      .tip = m->base,
                                      .ref = m->ref,
                                      .record = m->bases};
}

bool land_merge_find(struct land_git *g, struct land_merge *m)
{
    struct st_git_work_query query = query_of(g, m);
    enum st_code code = st_git_work_landed_as(land_root(g), &query, m->result.text);
    if (code == ST_OK || code == ST_NOT_FOUND)
        return code == ST_OK;

    return st_git_no_answer(land_root(g), NULL);
}

/* --- the files -------------------------------------------------------------------------------- */

/* The bases of a hand-in name all that is left out, also what has landed. So only the reflog tells. */
static bool stands_on_former(struct land_git *g, const struct land_merge *m)
{
    struct st_git_work_query query = query_of(g, m);
    query.record = NULL;

    struct st_git_work work;
    return st_git_work_find(land_root(g), &query, &work) != ST_OK || work.stands_on_former;
}

/* Whether the work has merged what has become of the commits that are left out, and the base still has
 * their change. Then the agent has joined the two already. */
static bool has_merged_its_landings(struct land_git *g, const struct land_merge *m)
{
    bool has_merged = m->work.has_merges && m->work.left_out_count > 0 && !stands_on_former(g, m);
    for (size_t i = 0; i < m->work.left_out_count && has_merged; i++) {
        struct land_merge earlier = *m;
        earlier.commit = m->work.left_out[i];
        struct land_hash fork;
        has_merged =
            land_merge_find(g, &earlier) &&
            st_git_is_ancestor(land_root(g), earlier.result.text, m->commit) &&
            st_git_merge_base(land_root(g), m->base, earlier.commit, fork.text) &&
            land_is_present(g, land_merge_confirm(g, m->base, fork.text, earlier.commit)) &&
            land_is_present(g, land_merge_confirm(g, m->base, NULL, earlier.result.text));
    }
    return has_merged;
}

/* The base of the work is what it shares with the target, and the commits that are left out. So the merge
 * gets a draft with the target's files and both as its history. */
static enum st_applied apply_work(struct land_git *g, const char *tree, struct land_merge *m,
                                  size_t left_out_count)
{
    struct st_git *git = land_git_in(g, tree);
    struct land_hash draft;
    const char *onto = m->base;
    for (size_t i = 0; i < left_out_count; i++) {
        if (!st_git_draft(git, m->base_tree, onto, m->work.left_out[i], draft.text))
            return ST_APPLIED_ERROR;
        onto = draft.text;
    }

    ST_AUTO(st_buf_release) struct st_buf conflicts = st_buf_new();
    struct st_delta work = {NULL, m->commit};
    enum st_applied applied = st_git_apply(git, work, onto, m->tree.text, &conflicts);
    keep_conflicts(g, m, &conflicts);
    return applied;
}

/* Sets m->tree. The scratch tree shows the base, so the target's attributes choose the merge drivers. */
static enum land_merged find_files(struct land_git *g, const struct land_scratch *scratch,
                                   struct land_merge *m)
{
    const char *tree = scratch->tree.text;
    if (!land_scratch_show(g, scratch, m->base))
        return LAND_MERGE_TROUBLE;

    /* To leave commits out meets each conflict again that the agent has resolved between them and the target. */
    enum st_applied applied = apply_work(g, tree, m, m->work.left_out_count);
    if (applied == ST_APPLIED_CONFLICT && has_merged_its_landings(g, m))
        applied = apply_work(g, tree, m, 0);

    bool has_conflict = applied == ST_APPLIED_CONFLICT;
    if (land_apply_around_picks(g, tree, m, has_conflict))
        has_conflict = false;
    if (has_conflict && land_skip_squashed(g, m))
        has_conflict = false;
    if (!land_git_answered(g))
        return LAND_MERGE_TROUBLE;
    return has_conflict ? LAND_MERGE_CONFLICT : LAND_MERGED;
}

/* --- the three methods ------------------------------------------------------------------------ */

/* Git fails with the same status for many reasons. Only unmerged paths prove a conflict. */
enum land_merged land_merge_why_not(struct land_git *g, const char *tree, struct land_merge *m)
{
    const char *trouble = g->trouble;
    bool is_listed =
        st_git_do(land_git_in(g, tree), "diff", "--name-only", "-z", "--diff-filter=U");
    g->trouble = trouble;
    if (!is_listed || g->out.n == 0)
        return LAND_MERGE_TROUBLE;

    keep_conflicts(g, m, &g->out);
    return LAND_MERGE_CONFLICT;
}

static const char *subject_of(struct land_git *g, const struct land_merge *m)
{
    if (m->message != NULL)
        return m->message;

    const char *title = land_format(g, "%.*s", (int)strcspn(m->title, "\r\n"), m->title);
    if (m->template[0] == '\0')
        return land_format(g, "%s (task %s)", title, m->task);

    ST_AUTO(st_buf_release) struct st_buf message = {.alloc = g->out.alloc};
    commit_message_write(m->template, m->task, title, &message);
    out_need_memory(!message.failed);
    return land_format(g, "%s", message.p);
}

static enum land_merged by_merge(struct land_git *g, const char *tree, struct land_merge *m,
                                 const char *commit)
{
    const char *message =
        land_format(g, "%s%s", m->template[0] != '\0' ? "" : "Merge: ", subject_of(g, m));
    if (!st_git_do(land_git_in(g, tree), "merge", "--quiet", "--no-ff", "--no-edit", "--no-stat",
                   "--no-autostash", "-m", message, commit))
        return land_merge_why_not(g, tree, m);
    return LAND_MERGED;
}

static enum land_merged by_rebase(struct land_git *g, const char *tree, struct land_merge *m)
{
    /* A rebase scans all files several times, even if it has nothing to do. */
    if (strcmp(m->work.start, m->base) == 0) {
        bool is_shown = st_git_do(land_git_in(g, tree), "checkout", "--quiet", "--force",
                                  "--detach", m->commit);
        return is_shown ? LAND_MERGED : LAND_MERGE_TROUBLE;
    }

    /* Git looks for picks only in the upstream that it is given. */
    bool skips_picks = m->skips_picks && m->work.left_out_count == 0;
    const char *picks = skips_picks ? "--no-reapply-cherry-picks" : ST_GIT_KEEP_ALIKE;
    const char *since = skips_picks ? m->base : m->work.start;
    if (st_git_do(land_git_in(g, tree), "rebase", "--quiet", "--merge", "--empty=drop",
                  "--no-autosquash", "--no-autostash", "--no-fork-point", picks, "--onto", m->base,
                  since, m->commit))
        return LAND_MERGED;

    /* Git refuses to rebase if .gitattributes makes a file look modified. After a conflict, a squash follows. */
    enum land_merged merged = land_merge_why_not(g, tree, m);
    bool looks_modified =
        merged == LAND_MERGE_TROUBLE && !st_git_ask(land_git_in(g, tree), NULL, "diff", "--quiet");
    return looks_modified && land_git_answered(g) ? LAND_MERGE_CONFLICT : merged;
}

/* The commit gets the author of the task's last commit, and the messages of all. */
static bool commit_squash(struct land_git *g, const char *tree, const struct land_merge *m)
{
    if (!st_git_do(land_git_in(g, tree), "log", "-1", "--format=--author=%an <%ae>", m->commit,
                   "--"))
        return false;
    const char *author = land_format(g, "%.*s", (int)strcspn(g->out.p, "\n"), g->out.p);

    const char *log[ST_GIT_LEFT_OUT_MAX + 10] = {"log",          "--reverse",     "--no-merges",
                                                 COMMITS_LISTED, "--format=* %B", m->commit,
                                                 "--not",        m->base};
    size_t count = 8;
    for (size_t i = 0; i < m->work.left_out_count; i++)
        log[count++] = m->work.left_out[i];
    log[count] = "--";
    if (!st_git_do_call(land_root(g), (struct st_git_call){.dir = tree, .args = log}))
        return false;
    const char *listed = m->message == NULL ? g->out.p : "";
    const char *message = land_format(g, "%s\n\n%s", subject_of(g, m), listed);

    /* A revert's own message follows the template already, and has the reason. */
    bool is_one_revert = m->work.count == 1 && strstr(listed, "\nThis reverts commit ") != NULL;
    if (is_one_revert && commit_message_is_whole(m->template))
        message = land_format(g, "%s", listed + strlen("* "));

    const char *const args[] = {
        "commit", "--quiet", "--allow-empty", "--cleanup=whitespace", author, "--file=-", NULL};
    struct st_git_call call = {.dir = tree, .args = args, .input = st_str_of(message)};
    return st_git_do_call(land_root(g), call);
}

static enum land_merged by_squash(struct land_git *g, const char *tree, const struct land_merge *m)
{
    bool is_made = st_git_do(land_git_in(g, tree), "read-tree", "--reset", "-u", m->tree.text) &&
                   commit_squash(g, tree, m);
    return is_made ? LAND_MERGED : LAND_MERGE_TROUBLE;
}

/* If a method ends in other files than m->tree, it counts as a conflict. Then the scratch tree shows the
 * base again. */
static enum land_merged require_files(struct land_git *g, const struct land_scratch *scratch,
                                      const struct land_merge *m, enum land_merged merged)
{
    bool has_files =
        merged == LAND_MERGED && st_git_ask(land_git_in(g, scratch->tree.text), NULL, "diff-tree",
                                            "--quiet", "HEAD", m->tree.text, "--");
    if (has_files || merged == LAND_MERGE_TROUBLE)
        return merged;

    ST_TRACE("land: the commits of task %s do not give its change; squashes them", m->task);
    return land_scratch_show(g, scratch, m->base) ? LAND_MERGE_CONFLICT : LAND_MERGE_TROUBLE;
}

/* A merge would put all ancestors of the commit into the target's history. */
static bool is_true_merge(const struct land_merge *m)
{
    return m->method == LAND_BY_MERGE && m->work.left_out_count == 0 && !m->as_one;
}

/*
 * A rebase drops merges, and with them the conflicts that the agent has resolved there. It may also
 * stumble over a change that a later commit takes back. A squash does neither, and keeps the history
 * straight too. So it stands in for both cases.
 */
static enum land_merged in_straight_line(struct land_git *g, const struct land_scratch *scratch,
                                         struct land_merge *m)
{
    const char *tree = scratch->tree.text;
    if (m->method == LAND_BY_SQUASH || m->work.has_merges || m->as_one)
        return by_squash(g, tree, m);

    enum land_merged merged = require_files(g, scratch, m, by_rebase(g, tree, m));
    return merged == LAND_MERGE_CONFLICT ? by_squash(g, tree, m) : merged;
}

/* If the task's commits must not enter the history as they are, the merge gets copies of them. */
static enum land_merged by_method(struct land_git *g, const struct land_scratch *scratch,
                                  struct land_merge *m)
{
    const char *tree = scratch->tree.text;
    if (is_true_merge(m)) {
        enum land_merged merged = require_files(g, scratch, m, by_merge(g, tree, m, m->commit));
        if (merged != LAND_MERGE_CONFLICT)
            return merged;
        m->as_one = true;
    }

    enum land_merged merged = in_straight_line(g, scratch, m);
    if (merged != LAND_MERGED || m->method != LAND_BY_MERGE)
        return merged;

    struct land_hash copy;
    if (!land_resolve(g, tree, "HEAD", &copy))
        return LAND_MERGE_TROUBLE;
    return land_scratch_show(g, scratch, m->base) ? by_merge(g, tree, m, copy.text)
                                                  : LAND_MERGE_TROUBLE;
}

static bool read_result(struct land_git *g, const char *tree, struct land_merge *m)
{
    if (!st_git_do(land_git_in(g, tree), "rev-parse", "HEAD", "HEAD^{tree}"))
        return false;

    m->result = land_git_hash(g, 0);
    m->tree = land_git_hash(g, 1);
    return true;
}

/* `git commit --trailer` may put it before a line "---", where `git log` does not find it. */
bool land_add_trailer(struct land_git *g, const char *commit, struct st_str *message)
{
    const char *trailer = land_format(g, "--trailer=" ST_GIT_TRAILER ": %s", commit);
    struct st_git *git = land_root(g);
    git->input = *message;
    if (!st_git_do(git, "interpret-trailers", "--no-divider", "--if-missing=add", trailer))
        return false;

    *message = st_str_of(land_format(g, "%s", g->out.p));
    return true;
}

static bool add_trailer(struct land_git *g, const char *tree, struct land_merge *m)
{
    if (!st_git_do(land_root(g), "log", "-1", "--no-show-signature", "--format=%B", m->result.text,
                   "--"))
        return false;

    struct st_git_call amend = {.dir = tree,
                                .args = ST_GIT_ARGS("commit", "--quiet", "--amend", "--allow-empty",
                                                    "--cleanup=whitespace", "--file=-"),
                                .input = st_str_of(land_format(g, "%s", g->out.p))};
    return land_add_trailer(g, m->commit, &amend.input) && st_git_do_call(land_root(g), amend) &&
           read_result(g, tree, m);
}

static enum land_merged needless(struct land_merge *m, const char *result)
{
    (void)snprintf(m->result.text, sizeof m->result.text, "%s", result);
    return LAND_MERGE_NEEDLESS;
}

/* --- work that changes nothing ---------------------------------------------------------------- */

/* Either the base has the same change from elsewhere, or the task's commits have none. */
static enum land_merged why_unchanged(struct land_git *g, struct land_merge *m)
{
    /* What a merge of the target has brought is no change of the task's. */
    if (m->work.plain_count == 0 && m->work.left_out_count > 0)
        return LAND_MERGE_EMPTY;

    bool is_empty =
        st_git_ask(land_root(g), NULL, "diff-tree", "--quiet", m->work.start, m->commit);
    return is_empty ? LAND_MERGE_EMPTY : needless(m, m->base);
}

enum land_merged land_merge_confirm(struct land_git *g, const char *tip, const char *from,
                                    const char *to)
{
    const char *start = from != NULL ? from : land_format(g, "%s^", to);
    struct land_hash start_id;
    bool has_start = st_git_resolve(land_root(g), start, start_id.text);
    if (has_start && st_git_ask(land_root(g), NULL, "diff-tree", "--quiet", start, to))
        return LAND_MERGE_EMPTY;
    if (!land_git_answered(g))
        return LAND_MERGE_TROUBLE;
    if (!has_start)
        return LAND_MERGE_NEEDLESS; /* the work began the history, or the clone is shallow */

    if (st_git_contains(land_root(g), (struct st_delta){start_id.text, to}, tip))
        return LAND_MERGE_NEEDLESS;
    return land_git_answered(g) ? LAND_MERGE_REMOVED : LAND_MERGE_TROUBLE;
}

/* The commit has no own work beyond the base: it is there, or it has been taken off. */
static enum land_merged without_new_commits(struct land_git *g, struct land_merge *m)
{
    if (m->work.left_out_count > 0)
        return LAND_MERGE_REMOVED;
    if (land_parts_change_nothing(g, m))
        return LAND_MERGE_EMPTY;

    /* Of work that was made on the target, only the last commit is known. */
    bool has_start = strcmp(m->work.start, m->commit) != 0;
    (void)needless(m, m->commit);
    return land_confirm_beneath_tasks(g, m, has_start ? m->work.start : NULL, m->commit);
}

static enum land_merged confirm_copy(struct land_git *g, struct land_merge *m)
{
    (void)needless(m, m->base);
    return land_merge_confirm(g, m->base, m->work.start, m->commit);
}

/* For work that the base seems to have. */
static enum land_merged unless_incomplete(struct land_git *g, struct land_merge *m,
                                          enum land_merged found)
{
    if (found != LAND_MERGE_NEEDLESS)
        return found;

    enum land_merged whole = land_require_whole_work(g, m, m->base);
    return whole == LAND_MERGED ? found : whole;
}

static enum land_merged judge_result(struct land_git *g, const struct land_scratch *scratch,
                                     struct land_merge *m)
{
    enum land_merged merged = land_require_whole_work(g, m, m->result.text);

    /* If the commit lands as it is, the base has nothing that it could have amended. */
    if (merged == LAND_MERGED && strcmp(m->result.text, m->commit) != 0)
        merged = land_refuse_reverted_work(g, scratch, m);
    return merged;
}

enum land_merged land_merge(struct land_git *g, const struct land_scratch *scratch,
                            struct land_merge *m)
{
    struct st_git_work_query query = query_of(g, m);
    if (st_git_work_find(land_root(g), &query, &m->work) != ST_OK) {
        land_git_failed(g);
        return LAND_MERGE_TROUBLE;
    }

    if (m->source != NULL)
        return land_night_merge_task(g, scratch, m);
    if (m->work.count == 0)
        return unless_incomplete(g, m, without_new_commits(g, m));
    if (m->work.amends_former)
        return LAND_MERGE_REMOVED;
    if (m->work.fork[0] == '\0')
        return LAND_MERGE_UNRELATED;

    enum land_merged merged = find_files(g, scratch, m);
    const char *carrier = merged == LAND_MERGE_CONFLICT ? land_find_carrier(g, m) : NULL;
    if (carrier != NULL)
        return unless_incomplete(g, m, needless(m, carrier));
    if (merged != LAND_MERGED)
        return merged;

    if (strcmp(m->tree.text, m->base_tree) == 0)
        return unless_incomplete(g, m, why_unchanged(g, m));
    if (land_was_copied(g, m))
        return unless_incomplete(g, m, confirm_copy(g, m));

    const char *tree = scratch->tree.text;
    if (by_method(g, scratch, m) != LAND_MERGED || !read_result(g, tree, m))
        return LAND_MERGE_TROUBLE;

    merged = judge_result(g, scratch, m);
    if (merged != LAND_MERGED)
        return merged;

    /* After a merge, or if nothing had to change, the target has the commit itself. */
    bool has_commit = is_true_merge(m) || strcmp(m->result.text, m->commit) == 0;
    bool needs_trailer = m->is_shared && !has_commit;
    return !needs_trailer || add_trailer(g, tree, m) ? LAND_MERGED : LAND_MERGE_TROUBLE;
}
