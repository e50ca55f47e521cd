/*
 * adopted_pull.c - what Git does to the queue of a shared folder.
 *
 * Invariant: an edit is recorded once, against the text that its author started from. A text that Git
 * brings is no edit, because a replica's records bring its edits. So:
 *
 * - A merge usually keeps the local text (adopted_kept_side.c).
 * - If the file stems from a pulled text, only its difference from that text is recorded.
 * - Only Strata names versions. So a commit that names no new one may be from a clone without Strata. Its
 *   difference from its parent is recorded, unless the records list the commit as *taken*. A replica lists
 *   its own commits, and those that it has recorded.
 * - As for any shared file, another clone's commit counts only once the usual branch has it. Until then, the file
 *   stays as Git has left it, or else the next `git commit -a` would take the edits out of the branch.
 * - A job's pending items end with it. So a machine reports each commit that a job could not apply.
 * - A replica's commit also shows what other machines have done. So its revert is only reported.
 *
 * <home>/pulled-<hash of the file's path> has "MARK SEEN SETTLED": st_git_head_mark() and HEAD at the last
 * update, and the last HEAD that had no waiting or unmerged commit. If commits are unmerged,
 * a second line says "unmerged".
 */
#include "api/files/views/adopted_pull.h"

#include "api/files/git/directory_questions.h"
#include "api/files/git/file_questions.h"
#include "api/files/git/unmerged_files.h"
#include "api/files/recording/appending.h"
#include "api/files/views/adopted_layout.h"
#include "api/files/views/adopted_line_keys.h"
#include "api/files/views/adopted_queue.h"
#include "api/files/views/adopted_replay.h"
#include "api/files/views/taken_commits.h"
#include "api/files/views/views.h"
#include "api/internal/front_sharing.h"
#include "engine/markdown/view_renderings.h"

#include <inttypes.h>
#include <stdio.h>

/* A commit can overtake its records. So one with a replica's address waits this long for them: twenty
 * rounds of the service. Seconds. */
#define RECORDS_WAIT_S 600

#define POSITION_SIZE (2 * ST_OBJECT_ID_SIZE + 48)
#define UNMERGED_LINE "unmerged\n"

struct pulling {
    strata *s;
    struct st_file_entry *e;
    struct st_adopted_pull *out;
    struct st_queue_history history;
    struct st_line_keys keys;
    char head[ST_OBJECT_ID_SIZE];
    struct st_str file;
    struct st_buf committed; /* the text of HEAD */
    struct st_buf commits, before, after;
    bool is_waiting, awaits_ledger, has_unmerged, has_own_commit;
    bool has_failed; /* a part of the present commit is put aside */
};

static void pulling_release(struct pulling *p)
{
    st_queue_history_release(&p->history);
    st_line_keys_release(&p->keys);
    st_buf_release(&p->committed);
    st_buf_release(&p->commits);
    st_buf_release(&p->before);
    st_buf_release(&p->after);
}

static uint64_t seconds_now(const strata *s)
{
    return s->log.env->wall_ms(s->log.env->ctx) / 1000;
}

/* --- the file --------------------------------------------------------------------------------- */

/* The edit's base is the queue in `revision`. */
static int replay(struct pulling *p, const char *revision, struct st_queue_edit edit)
{
    int code = st_line_keys_add(p->s, &p->keys, &p->history, revision, &edit);
    return code == STRATA_OK ? st_adopted_replay(p->s, p->e, edit) : code;
}

/* Needs the commit's texts in p->before and p->after. */
static int replay_commit(struct pulling *p, const struct st_queue_commit *commit)
{
    struct st_queue_edit edit = {st_buf_str(&p->before), st_buf_str(&p->after), !commit->is_own,
                                 .must_wait = commit->is_own ? NULL : &p->awaits_ledger,
                                 .has_failed = &p->has_failed};
    char parent[ST_OBJECT_ID_SIZE + 1];
    snprintf(parent, sizeof parent, "%.*s^", (int)commit->id.n, commit->id.p);
    return replay(p, parent, edit);
}

/* A commit of this worktree may have been pushed, and replaced by a pull, before any update saw its text. */
static int record_replaced(struct pulling *p, const char *pulled)
{
    struct st_queue_commit commit, last = {.id = ST_STR("")};
    st_queue_history_list(&p->history, p->out->seen, pulled, &p->commits);
    for (struct st_str rest = st_buf_str(&p->commits);
         st_queue_commit_next(&p->history, &rest, &commit);)
        if (commit.is_own)
            last = commit;
    if (last.id.n == 0)
        return STRATA_OK;

    struct st_commit_facts facts;
    int code = st_commit_facts_read(p->s, &last, &facts);
    st_queue_history_text(&p->history, last.id, "", &p->after);
    struct st_str text = st_buf_str(&p->after);
    if (code != STRATA_OK || facts.is_taken || st_queue_text_names(text, ""))
        return code;

    /* The commit is an edit of the latest version, or else of a text that was pulled before it. */
    if (st_queue_text_names(text, p->e->view.rendering))
        return st_adopted_record(p->s, p->e, text);

    st_queue_history_text(&p->history, last.id, "^", &p->before);
    if (!st_queue_texts_share_marker(text, st_buf_str(&p->before)))
        return STRATA_OK;
    return replay_commit(p, &last);
}

/* Finds the pulled text from which the file stems, if there is one. A version of this worktree may have come
 * back in a commit only since the last update, since that has replaced it. */
static bool find_pulled(struct pulling *p, char id[ST_OBJECT_ID_SIZE], struct st_buf *text)
{
    char marker[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(p->file, marker);
    bool is_from_elsewhere = marker[0] != '\0' && !st_kept_has(p->s->files->kept, marker);
    const char *until = is_from_elsewhere ? "" : p->out->seen;
    return p->file.n > 0 && st_queue_history_find_pulled(&p->history, marker, until, id, text);
}

/* --- the commits ------------------------------------------------------------------------------ */

/* The file's own edit comes first, since it was made on the latest version. */
static int record_file(struct pulling *p)
{
    bool is_recorded = p->out->has_recorded_file;
    p->out->has_recorded_file = true;
    return is_recorded ? STRATA_OK : st_adopted_record(p->s, p->e, p->file);
}

static struct st_queue_change change_of(const struct pulling *p,
                                        const struct st_queue_commit *commit)
{
    return (struct st_queue_change){commit, st_buf_str(&p->before), st_buf_str(&p->after)};
}

static int list_as_taken(struct pulling *p, const struct st_queue_commit *commit, int code)
{
    bool has_failed_in_job = p->has_failed && st_log_is_ephemeral(&p->s->log);
    if (code == STRATA_OK && has_failed_in_job)
        code = st_taken_add_failure(p->s, commit);
    return code == STRATA_OK ? st_taken_add_commit(p->s, change_of(p, commit)) : code;
}

/* For a commit that is taken already. */
static int report_failure_of_job(struct pulling *p, const struct st_queue_commit *commit,
                                 struct st_commit_facts facts)
{
    if (!facts.awaits_report || st_log_is_ephemeral(&p->s->log))
        return STRATA_OK;

    char why[128];
    snprintf(why, sizeof why, "a job could not apply all of commit %.8s; check its tasks",
             commit->id.p);
    st_queue_history_text(&p->history, commit->id, "", &p->after);
    int code = st_adopted_hold(p->s, p->e, st_buf_str(&p->after), why);
    return code == STRATA_OK ? st_taken_add_report(p->s, commit) : code;
}

static bool expects_records(const struct pulling *p, const struct st_queue_commit *commit,
                            struct st_commit_facts facts)
{
    return facts.has_address_of_replica && seconds_now(p->s) < commit->time_s + RECORDS_WAIT_S;
}

/* For another worktree's commit that keeps the version of its parent. A later commit may change the lines of
 * a waiting one, so it waits too. */
static int take_edit(struct pulling *p, const struct st_queue_commit *commit,
                     struct st_commit_facts facts)
{
    p->is_waiting |= expects_records(p, commit, facts);
    if (p->is_waiting)
        return STRATA_OK;

    int code = record_file(p);
    if (code == STRATA_OK)
        code = replay_commit(p, commit);
    p->is_waiting = p->awaits_ledger;
    return p->is_waiting ? code : list_as_taken(p, commit, code);
}

/* A commit that names another version may be a revert or a squashed branch, whose edits only an operator can tell. */
static int hold_version(struct pulling *p, const struct st_queue_commit *commit)
{
    if (p->is_waiting)
        return STRATA_OK;

    const char *why =
        "a commit from a clone without Strata has another version; it was not recorded";
    p->has_failed = true;
    return list_as_taken(p, commit, st_adopted_hold(p->s, p->e, st_buf_str(&p->after), why));
}

/* A pull that names a branch brings no records, so those of a commit may be a fetch away. But within a fetch, no
 * other can run. */
static int search_records(struct pulling *p, const struct st_queue_commit *commit,
                          struct st_commit_facts *facts)
{
    bool is_in_fetch = p->s->files->caller == ST_CALLED_BY_FETCH;
    p->is_waiting |= is_in_fetch;
    if (p->is_waiting || expects_records(p, commit, *facts) || !st_git_fetch_records(p->s))
        return STRATA_OK;
    return st_commit_facts_read(p->s, commit, facts);
}

/* For the commit of another clone. In a shallow clone, the first commit seems to add the file. */
static int take_foreign(struct pulling *p, const struct st_queue_commit *commit,
                        struct st_commit_facts facts, bool names_version)
{
    bool is_merged = false, is_copy = false;
    bool has_parent_text = p->before.n > 0;
    int code = st_git_usual_branch_has(p->s, commit->id, &is_merged);
    if (code == STRATA_OK && is_merged && has_parent_text)
        code = search_records(p, commit, &facts);
    if (code == STRATA_OK && !facts.is_taken)
        code = st_taken_has_original(p->s, &p->history, change_of(p, commit), &is_copy);
    if (code != STRATA_OK)
        return code;
    if (facts.is_taken)
        return report_failure_of_job(p, commit, facts);

    p->has_unmerged |= !is_merged && !is_copy;
    if (!is_merged || !has_parent_text)
        return STRATA_OK;
    if (is_copy)
        return list_as_taken(p, commit, STRATA_OK);
    return names_version ? hold_version(p, commit) : take_edit(p, commit, facts);
}

static int take_commit(struct pulling *p, const struct st_queue_commit *commit)
{
    p->has_failed = false;
    struct st_commit_facts facts;
    int code = st_commit_facts_read(p->s, commit, &facts);
    if (code == STRATA_OK && commit->is_own && !facts.has_address_of_replica)
        code = st_taken_add_committer(p->s, commit->committer);
    if (code != STRATA_OK || !facts.is_since_sharing)
        return code;
    if (facts.is_taken)
        return report_failure_of_job(p, commit, facts);

    st_queue_history_text(&p->history, commit->id, "^", &p->before);
    st_queue_history_text(&p->history, commit->id, "", &p->after);
    if (p->after.n == 0)
        return STRATA_OK;

    char marker[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(st_buf_str(&p->after), marker);
    bool keeps_version = marker[0] == '\0' || st_queue_text_names(st_buf_str(&p->before), marker);
    p->has_own_commit |= commit->is_own;
    if (commit->is_own)
        return keeps_version ? list_as_taken(p, commit, STRATA_OK) : STRATA_OK;

    /* A linked worktree of this clone records no prose. */
    bool names_version = p->before.n > 0 && !keeps_version;
    if (names_version && facts.has_address_of_replica)
        return st_adopted_take_prose(p->s, p->e, marker);
    return take_foreign(p, commit, facts, names_version);
}

static int take_commits(struct pulling *p)
{
    int code = STRATA_OK;
    struct st_queue_commit commit;
    st_queue_history_list(&p->history, p->out->settled, p->head, &p->commits);
    for (struct st_str rest = st_buf_str(&p->commits);
         code == STRATA_OK && st_queue_commit_next(&p->history, &rest, &commit);)
        code = take_commit(p, &commit);

    bool is_news = strcmp(p->head, p->out->seen) != 0 && p->s->files->caller == ST_CALLED_BY_USER;
    if (p->awaits_ledger && is_news)
        st_lib_notice(p->s, "%s: a pulled edit reopens a task, and waits for the next sync",
                      p->e->path);
    else if (p->is_waiting && is_news)
        st_lib_notice(p->s,
                      "%s: a pulled edit waits for its records; if they do not come, Strata "
                      "records it in %d minutes",
                      p->e->path, RECORDS_WAIT_S / 60);
    return code;
}

/* --- reverts ---------------------------------------------------------------------------------- */

static int report_revert(struct pulling *p, const struct st_queue_commit *commit,
                         const char *reverted)
{
    st_queue_history_text(&p->history, st_str_of(reverted), "^", &p->before);
    st_queue_history_text(&p->history, st_str_of(reverted), "", &p->after);
    if (p->before.n == 0 || st_adopted_is_same_text(st_buf_str(&p->before), st_buf_str(&p->after)))
        return STRATA_OK;

    /* take_commit() deals with the reverts of other addresses. */
    struct st_commit_facts facts;
    int code = st_commit_facts_read(p->s, commit, &facts);
    bool counts = commit->is_own;
    if (code == STRATA_OK && !counts && facts.has_address_of_replica && facts.is_since_sharing)
        code = st_git_usual_branch_has(p->s, commit->id, &counts);
    if (code != STRATA_OK || !counts)
        return code;

    bool was_reported = false;
    code = st_taken_add_revert(p->s, reverted, &was_reported);
    if (code != STRATA_OK || was_reported)
        return code;

    char why[128];
    snprintf(why, sizeof why,
             "`git revert` may not have undone commit %.8s in the queue; check its tasks",
             reverted);
    return st_adopted_hold(p->s, p->e, st_buf_str(&p->before), why);
}

/* Replicas of 0.9.0 list no reverts, so a clone that joins cannot tell which of the others' are new. */
static int report_reverts(struct pulling *p)
{
    int code = STRATA_OK;
    struct st_queue_commit commit;
    st_queue_history_list_reverts(&p->history, p->out->settled, p->head, &p->commits);
    for (struct st_str rest = st_buf_str(&p->commits);
         code == STRATA_OK && st_queue_commit_next(&p->history, &rest, &commit);) {
        char reverted[ST_OBJECT_ID_SIZE];
        bool is_new = commit.is_own || p->out->settled[0] != '\0';
        if (is_new && st_queue_commit_reverts(&p->history, &commit, reverted))
            code = report_revert(p, &commit, reverted);
    }
    return code;
}

/* --- an update -------------------------------------------------------------------------------- */

static struct st_pathname position_path(const strata *s, const struct st_file_entry *e)
{
    return st_path_in(s->files->home, "pulled-%016" PRIx64, st_checksum(e->path, strlen(e->path)));
}

/* False: this is the first update since the folder is shared. */
static bool read_position(const strata *s, const struct st_file_entry *e,
                          struct st_adopted_pull *out)
{
    char text[POSITION_SIZE];
    if (st_file_head(position_path(s, e).text, text, sizeof text) < 0)
        return false;

    struct st_str rest = st_str_of(text);
    (void)st_take_decimal(&rest, UINT64_MAX, &out->git_mark);
    (void)st_take_text(&rest, " ");
    struct st_str seen = st_take_until(&rest, ' '), settled = st_take_until(&rest, '\n');
    snprintf(out->seen, sizeof out->seen, "%.*s", (int)seen.n, seen.p);
    snprintf(out->settled, sizeof out->settled, "%.*s", (int)settled.n, settled.p);
    if (!st_object_id_valid(out->seen))
        out->seen[0] = '\0';
    if (!st_object_id_valid(out->settled))
        out->settled[0] = '\0';
    out->awaits_merge = st_text_starts(rest, UNMERGED_LINE);
    return true;
}

static bool awaits_records(const struct st_adopted_pull *position)
{
    return strcmp(position->seen, position->settled) != 0 && !position->awaits_merge;
}

/* Whether Git has put back a text whose commits an update has seen, as `git restore` does. */
static bool is_put_back(struct pulling *p)
{
    const char *seen = p->out->seen;
    bool is_as_committed = p->file.n > 0 && st_str_equal(p->file, st_buf_str(&p->committed));
    if (!is_as_committed || st_queue_text_names(p->file, p->e->view.rendering))
        return false;
    return seen[0] != '\0' && st_git_is_ancestor(&p->history.git, p->head, seen);
}

/* A merge into an unmerged branch gives a text that no pulled commit has, and that is no edit either. */
static bool has_new_branch_text(const struct pulling *p)
{
    bool is_new = strcmp(p->head, p->out->seen) != 0;
    bool is_of_others = p->has_unmerged && !p->has_own_commit;
    return is_new && is_of_others && p->file.n > 0 &&
           st_queue_texts_share_marker(p->file, st_buf_str(&p->committed));
}

/* A queue counts as adopted only once it has a version, even if the file does not show that. */
static int keep_branch_text(struct pulling *p)
{
    p->out->keeps_file = true;
    if (p->s->files->caller == ST_CALLED_BY_USER)
        st_lib_notice(
            p->s,
            "%s stays as this branch has it, and its edits take effect when it is merged; "
            "`strata list` shows the current tasks",
            p->e->path);
    return p->e->view.rendering[0] == '\0' ? st_adopted_record(p->s, p->e, ST_STR("")) : STRATA_OK;
}

static int record_edit_of_pulled(struct pulling *p, const char *commit, struct st_str pulled)
{
    int code = replay(p, commit, (struct st_queue_edit){.base = pulled, .edited = p->file});
    if (code != STRATA_OK || !p->has_unmerged)
        return code;
    return st_adopted_hold(
        p->s, p->e, p->file,
        "it now lacks the unmerged edits of this branch, so do not commit it here");
}

static int follow_git(struct pulling *p)
{
    ST_AUTO(st_buf_release) struct st_buf pulled = st_buf_new();
    char id[ST_OBJECT_ID_SIZE];
    st_queue_history_text(&p->history, st_str_of(p->head), "", &p->committed);
    bool is_old = is_put_back(p);
    bool is_pulled = !is_old && find_pulled(p, id, &pulled);
    p->out->has_recorded_file = is_old || is_pulled;

    int code = is_pulled ? record_replaced(p, id) : STRATA_OK;
    if (code == STRATA_OK)
        code = take_commits(p);
    if (code == STRATA_OK)
        code = report_reverts(p);
    if (code != STRATA_OK)
        return code;
    if (p->history.code != ST_OK)
        return st_lib_fault(p->s, &p->history.fault);

    bool is_recorded = p->out->has_recorded_file && !is_pulled;
    bool stems_from_head = is_old || (!is_recorded && has_new_branch_text(p));
    if (!stems_from_head && !is_pulled)
        return STRATA_OK;

    p->out->has_recorded_file = true;
    struct st_str base = st_buf_str(stems_from_head ? &p->committed : &pulled);
    if (!st_str_equal(base, p->file))
        return record_edit_of_pulled(p, stems_from_head ? p->head : id, base);
    return p->has_unmerged ? keep_branch_text(p) : STRATA_OK;
}

/* A later edit of a file that stays must still find its pulled text, so HEAD does not count as seen then. */
static int advance_position(struct pulling *p)
{
    struct st_adopted_pull *out = p->out;
    strcpy(out->seen, out->keeps_file ? out->settled : p->head);
    out->awaits_merge = p->has_unmerged;
    if (p->is_waiting || p->has_unmerged)
        return STRATA_OK;

    strcpy(out->settled, p->head);
    bool has_taken_all = p->committed.n > 0 && !st_git_is_shallow(p->s);
    return has_taken_all ? st_taken_add_text(p->s, st_buf_str(&p->committed)) : STRATA_OK;
}

static int ask_git(strata *s, struct st_file_entry *e, struct st_str file,
                   struct st_adopted_pull *out)
{
    ST_AUTO(pulling_release) struct pulling p = {.s = s, .e = e, .out = out, .file = file};
    p.committed = p.commits = p.before = p.after = st_buf_new();
    st_queue_history_open(&p.history, s->files->root, e->path);
    if (p.history.code != ST_OK)
        return st_lib_fault(s, &p.history.fault);

    struct st_str reflog = st_buf_str(&p.history.reflog), head = st_take_until(&reflog, ' ');
    if (head.n == 0)
        return STRATA_OK;

    snprintf(p.head, sizeof p.head, "%.*s", (int)head.n, head.p);
    int code = follow_git(&p);
    return code == STRATA_OK ? advance_position(&p) : code;
}

static bool has_conflict(struct st_str text)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file f = {0};
    return st_text_find(text, "<<<<<<<") != NULL && st_queue_file_read(text, &f) == ST_OK &&
           f.conflict_line != 0;
}

/* A joining clone's file stems from a commit if it has a marker, or if a job has not changed it. But a shallow clone
 * lacks the commit's parent, so only the whole text can tell it of new lines. In a job, those may be the lines of an
 * unmerged branch. */
static int read_joins_by_commit(strata *s, const char *path, const char *marker, bool *out)
{
    bool is_job = st_log_is_ephemeral(&s->log);
    bool stems_from_commit = marker[0] != '\0' || (is_job && st_git_has_unchanged(s, path));
    *out = stems_from_commit && !st_git_is_shallow(s);
    if (*out || !is_job)
        return STRATA_OK;

    bool is_merged = true;
    int code = st_git_usual_branch_has(s, ST_STR("HEAD"), &is_merged);
    *out = !is_merged;
    return code;
}

int st_adopted_pull(strata *s, struct st_file_entry *e, struct st_str file,
                    struct st_adopted_pull *out)
{
    *out = (struct st_adopted_pull){0};
    if (!st_adopted_is_shared(s, e) || has_conflict(file))
        return STRATA_OK;

    bool is_first = !read_position(s, e, out);
    bool is_joining = false;
    int code = is_first ? st_taken_add_replica(s, seconds_now(s), &is_joining) : STRATA_OK;

    char marker[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(file, marker);
    uint64_t git_mark = st_git_head_mark(s);
    bool is_unsettled = awaits_records(out) || out->awaits_merge;
    bool has_head_moved = git_mark != out->git_mark || st_git_head_has_moved(s);
    out->has_moved = is_first || has_head_moved || is_unsettled;
    out->git_mark = git_mark;

    bool joins_by_commit = false;
    if (code == STRATA_OK && is_joining)
        code = read_joins_by_commit(s, e->path, marker, &joins_by_commit);
    bool is_own_first_text = e->view.rendering[0] == '\0' && !joins_by_commit;
    bool may_be_pulled = out->has_moved || strcmp(marker, e->view.rendering) != 0;
    if (code != STRATA_OK || is_own_first_text || !may_be_pulled)
        return code;
    return ask_git(s, e, file, out);
}

bool st_adopted_pull_waits(const strata *s, const struct st_file_entry *e)
{
    struct st_adopted_pull position = {0};
    return st_adopted_is_shared(s, e) && read_position(s, e, &position) &&
           awaits_records(&position);
}

int st_adopted_pull_end(strata *s, const struct st_file_entry *e,
                        const struct st_adopted_pull *pull)
{
    int code = pull->has_moved ? st_files_flush(s) : STRATA_OK;
    if (code != STRATA_OK || !pull->has_moved)
        return code;

    char text[POSITION_SIZE];
    struct st_fault fault;
    snprintf(text, sizeof text, "%" PRIu64 " %s %s\n%s", pull->git_mark, pull->seen, pull->settled,
             pull->awaits_merge ? UNMERGED_LINE : "");
    if (st_file_put(s->log.env, position_path(s, e).text, st_str_of(text), false, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}
