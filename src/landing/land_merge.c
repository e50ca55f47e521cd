/*
 * land_merge.c - see land_merge.h.
 *
 * A rebase or a squash gives the work a new hash. An agent that goes on in the same branch then hands
 * in the old commits again, below its new ones. So the notes say what each commit has become, and a
 * part that has landed is left out. Otherwise it would conflict with itself, or undo a revert.
 *
 * Another machine lacks these notes, and the task's record may reach it later than the commit does.
 * So on a remote's branch, the result itself says what it was made from, in a trailer.
 */
#include "landing/land_merge.h"

#include "landing/land_notes.h"
#include "output/commit_message.h"
#include "store/system/trace.h"

/* How many commits of a task give their messages to a squash. */
#define COMMITS_MAX "200"
/* In how many of the target's last commits we look for trailers. */
#define TRAILERS_MAX "2000"
#define TRAILER      "Landed-from"

int land_history_has(struct land_git *g, const char *tip, const char *commit)
{
    int status = land_git(g, g->root, "merge-base", "--is-ancestor", commit, tip, NULL);
    if (status == 0 || status == 1)
        return status == 0;

    /* A history cannot have a commit that the repository lacks. */
    const char *trouble = g->trouble;
    bool is_missing = land_git(g, g->root, "cat-file", "-e", commit, NULL) == 1;
    g->trouble = trouble;
    return is_missing ? 0 : -1;
}

void land_merge_note(const struct land_scratch *scratch, const char *commit, const char *result)
{
    land_note_add(st_path_in(scratch->home.text, "landed").text, commit, result);
}

bool land_merge_is_noted(struct land_git *g, const struct land_scratch *scratch, const char *commit,
                         const char *result)
{
    const char *notes = land_notes_read(g, st_path_in(scratch->home.text, "landed").text);
    const char *noted = land_note_find(g, notes, commit);
    return noted != NULL && strcmp(noted, result) == 0;
}

/* As land_history_has(), for what the commit has become. */
static int has_landed(struct land_git *g, const struct land_merge *m, const char *commit,
                      const char **result)
{
    *result = land_note_find(g, m->notes, commit);
    if (*result == NULL || !land_is_hash(*result))
        return 0;
    return land_history_has(g, m->base, *result);
}

int land_merge_find(struct land_git *g, const struct land_scratch *scratch, struct land_merge *m)
{
    m->notes = land_notes_read(g, st_path_in(scratch->home.text, "landed").text);
    if (m->is_shared) {
        if (land_git(g, g->root, "log", "--max-count=" TRAILERS_MAX,
                     "--format=%(trailers:key=" TRAILER ",valueonly,separator=%x0a) %H", m->base,
                     "--", NULL) != 0)
            return -1;
        m->notes = land_format(g, "%s\n%s", m->notes, g->out.p);
    }

    const char *result;
    int found = has_landed(g, m, m->commit, &result);
    if (found > 0)
        (void)snprintf(m->result.text, sizeof m->result.text, "%s", result);
    return found;
}

/* The commits that the base lacks. */
struct new_commits {
    bool any, have_root;
};

static bool survey(struct land_git *g, struct land_merge *m, struct new_commits *out)
{
    if (land_git(g, g->root, "rev-list", "--topo-order", "--parents", m->commit, "--not", m->base,
                 "--", NULL) != 0)
        return false;

    char *lines = land_format(g, "%s", g->out.p);
    out->any = lines[0] != '\0';

    while (lines != NULL && lines[0] != '\0') {
        char *parents = strsep(&lines, "\n");
        const char *commit = strsep(&parents, " ");

        const char *result;
        int found = has_landed(g, m, commit, &result);
        if (found < 0)
            return false;
        if (found > 0) {
            m->landed_part = commit;
            break;
        }

        out->have_root |= parents == NULL;
        m->has_merges |= parents != NULL && strchr(parents, ' ') != NULL;
    }
    return true;
}

/* Git fails with the same status for many reasons. Only unmerged paths prove a conflict. */
static enum land_merged why_not_merged(struct land_git *g, const char *tree, struct land_merge *m)
{
    const char *trouble = g->trouble;
    int status = land_git(g, tree, "diff", "--name-only", "--diff-filter=U", NULL);
    g->trouble = trouble;
    if (status != 0 || g->out.n == 0)
        return LAND_MERGE_TROUBLE;

    m->conflicts = land_format(g, "%s", g->out.p);
    return LAND_MERGE_CONFLICT;
}

static const char *subject_of(struct land_git *g, const struct land_merge *m)
{
    const char *title = land_format(g, "%.*s", (int)strcspn(m->title, "\r\n"), m->title);
    if (m->template[0] == '\0')
        return land_format(g, "%s (task %s)", title, m->task);

    ST_AUTO(st_buf_release) struct st_buf message = {.alloc = g->out.alloc};
    commit_message_write(m->template, m->task, title, &message);
    out_need_memory(!message.failed);
    return land_format(g, "%s", message.p);
}

static enum land_merged by_merge(struct land_git *g, const char *tree, struct land_merge *m)
{
    const char *message =
        land_format(g, "%s%s", m->template[0] != '\0' ? "" : "Merge: ", subject_of(g, m));
    if (land_git(g, tree, "merge", "--quiet", "--no-ff", "--no-edit", "--no-stat", "--no-autostash",
                 "-m", message, m->commit, NULL) != 0)
        return why_not_merged(g, tree, m);
    return LAND_MERGED;
}

static enum land_merged by_rebase(struct land_git *g, const char *tree, struct land_merge *m)
{
    const char *since = m->landed_part != NULL ? m->landed_part : m->base;
    if (land_git(g, tree, "rebase", "--quiet", "--merge", "--empty=drop", "--no-autosquash",
                 "--no-autostash", "--no-fork-point", "--onto", m->base, since, m->commit,
                 NULL) != 0)
        return why_not_merged(g, tree, m);
    return LAND_MERGED;
}

/* Moves to a commit with the files of the base, whose history has the part that has landed. */
static bool pretend_merged(struct land_git *g, const char *tree, const struct land_merge *m)
{
    return land_git(g, tree, "merge", "--quiet", "--no-ff", "--no-edit", "--strategy=ours",
                    m->landed_part, NULL) == 0;
}

/* The commit gets the author of the task's last commit, and the messages of all. */
static bool commit_squash(struct land_git *g, const char *tree, const struct land_merge *m)
{
    if (land_git(g, tree, "log", "-1", "--format=--author=%an <%ae>", m->commit, "--", NULL) != 0)
        return false;
    const char *author = land_format(g, "%.*s", (int)strcspn(g->out.p, "\n"), g->out.p);

    const char *since = m->landed_part != NULL ? m->landed_part : m->base;
    if (land_git(g, tree, "log", "--reverse", "--no-merges", "--max-count=" COMMITS_MAX,
                 "--format=* %B", m->commit, "--not", m->base, since, "--", NULL) != 0)
        return false;
    const char *message = land_format(g, "%s\n\n%s", subject_of(g, m), g->out.p);

    const char *const args[] = {
        "commit", "--quiet", "--allow-empty", "--cleanup=whitespace", author, "--file=-", NULL};
    struct land_call call = {.dir = tree, .args = args, .input = st_str_of(message)};
    return land_git_call(g, &call) == 0;
}

static enum land_merged by_squash(struct land_git *g, const char *tree, struct land_merge *m)
{
    bool has_landed_part = m->landed_part != NULL;
    if (has_landed_part && !pretend_merged(g, tree, m))
        return LAND_MERGE_TROUBLE;

    if (land_git(g, tree, "merge", "--quiet", "--squash", "--ff", "--no-stat", "--no-autostash",
                 m->commit, NULL) != 0)
        return why_not_merged(g, tree, m);

    if (has_landed_part && land_git(g, tree, "reset", "--quiet", "--soft", m->base, NULL) != 0)
        return LAND_MERGE_TROUBLE;
    return commit_squash(g, tree, m) ? LAND_MERGED : LAND_MERGE_TROUBLE;
}

/*
 * A rebase drops merges, and with them the conflicts that the agent has resolved there. It may also
 * stumble over a change that a later commit takes back. A squash does neither, and keeps the history
 * straight too. So it stands in for both cases.
 */
static enum land_merged by_method(struct land_git *g, const struct land_scratch *scratch,
                                  struct land_merge *m)
{
    const char *tree = scratch->tree.text;
    if (!land_scratch_show(g, scratch, m->base))
        return LAND_MERGE_TROUBLE;
    if (m->method == LAND_BY_MERGE)
        return by_merge(g, tree, m);
    if (m->method == LAND_BY_SQUASH || m->has_merges)
        return by_squash(g, tree, m);

    enum land_merged merged = by_rebase(g, tree, m);
    if (merged != LAND_MERGE_CONFLICT)
        return merged;

    ST_TRACE("land: the rebase of task %s has a conflict; tries a squash", m->task);
    return land_scratch_show(g, scratch, m->base) ? by_squash(g, tree, m) : LAND_MERGE_TROUBLE;
}

static bool read_result(struct land_git *g, const char *tree, struct land_merge *m)
{
    if (land_git(g, tree, "rev-parse", "HEAD", "HEAD^{tree}", NULL) != 0)
        return false;

    m->result = land_git_hash(g, 0);
    m->tree = land_git_hash(g, 1);
    return true;
}

static bool add_trailer(struct land_git *g, const char *tree, struct land_merge *m)
{
    const char *trailer = land_format(g, "--trailer=" TRAILER ": %s", m->commit);
    return land_git(g, tree, "commit", "--quiet", "--amend", "--no-edit", "--allow-empty",
                    "--cleanup=whitespace", trailer, NULL) == 0 &&
           read_result(g, tree, m);
}

static enum land_merged needless(struct land_merge *m, const char *result)
{
    (void)snprintf(m->result.text, sizeof m->result.text, "%s", result);
    return LAND_MERGE_NEEDLESS;
}

enum land_merged land_merge(struct land_git *g, const struct land_scratch *scratch,
                            struct land_merge *m)
{
    struct new_commits commits = {0};
    if (!survey(g, m, &commits))
        return LAND_MERGE_TROUBLE;
    if (!commits.any)
        return needless(m, m->commit);
    if (commits.have_root && land_git(g, g->root, "merge-base", m->base, m->commit, NULL) == 1)
        return LAND_MERGE_UNRELATED;

    enum land_merged merged = by_method(g, scratch, m);
    if (merged != LAND_MERGED)
        return merged;

    const char *tree = scratch->tree.text;
    if (!read_result(g, tree, m))
        return LAND_MERGE_TROUBLE;

    /* After a merge, the target has the commit itself. Otherwise only its changes count. */
    if (m->method == LAND_BY_MERGE)
        return LAND_MERGED;
    bool changes_nothing = strcmp(m->tree.text, m->base_tree) == 0;
    if (changes_nothing)
        return needless(m, m->base);

    bool needs_trailer = m->is_shared && strcmp(m->result.text, m->commit) != 0;
    return !needs_trailer || add_trailer(g, tree, m) ? LAND_MERGED : LAND_MERGE_TROUBLE;
}
