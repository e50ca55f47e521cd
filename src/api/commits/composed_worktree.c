/* composed_worktree.c - see composed_worktree.h. */
#include "api/commits/composed_worktree.h"

#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

#define NOTE_SIZE_MAX (64u * 1024)

struct worktree {
    struct st_git *git;
    char head[ST_OBJECT_ID_SIZE],
        merged[ST_OBJECT_ID_SIZE]; /* the outer HEAD, and MERGE_HEAD or "" */
    /* From the note. */
    char base[ST_OBJECT_ID_SIZE];
    struct st_members members;
    bool has_outer_moved;
};

static struct st_git git_of(const struct worktree *w, const struct st_member *m)
{
    return st_git_like(w->git, st_path_in(w->git->cwd, "%s", m->name).text);
}

static enum st_code run(struct st_git *g, const char *const *args, struct st_buf *out)
{
    return st_git_must(g, &(struct st_git_call){args, .out = out});
}

/* Git's files answer in the usual case, without a process. */
static enum st_code read_head(struct st_git *g, char id[ST_OBJECT_ID_SIZE])
{
    char own[ST_PATH_SIZE], common[ST_PATH_SIZE], line[ST_PATH_SIZE];
    if (!st_git_own_dir(g->cwd, own) || !st_git_common_dir(own, common))
        return st_fail(g->fault, ST_CONFLICT, "%.200s is no longer a Git repository", g->cwd);

    (void)st_file_head(st_path_in(own, "HEAD").text, line, sizeof line);
    line[strcspn(line, "\n")] = '\0';
    struct st_str name = st_str_of(line);
    (void)st_take_text(&name, "ref: ");
    if (st_git_ref_read(common, name.p, id))
        return ST_OK;
    return st_git_line(g, ST_GIT_ARGS("rev-parse", "--verify", "HEAD"), id, ST_OBJECT_ID_SIZE);
}

static enum st_code read_worktree(struct worktree *w)
{
    enum st_code code = read_head(w->git, w->head);
    (void)st_file_head(st_git_own_file(w->git->cwd, "MERGE_HEAD").text, w->merged,
                       sizeof w->merged);
    w->merged[strcspn(w->merged, "\n")] = '\0';

    char head[ST_OBJECT_ID_SIZE], merged[ST_OBJECT_ID_SIZE];
    char *note =
        st_file_read(st_git_own_file(w->git->cwd, ST_MEMBERS_FILE).text, NOTE_SIZE_MAX, NULL);
    st_members_field(st_str_of(note), "Head: ", head, sizeof head);
    st_members_field(st_str_of(note), "Merged: ", merged, sizeof merged);
    st_members_field(st_str_of(note), "Base: ", w->base, sizeof w->base);
    if (!st_members_read(st_str_of(note), &w->members) || !st_object_id_valid(w->base))
        w->members.count = 0;
    free(note);

    w->has_outer_moved =
        w->members.count == 0 || strcmp(head, w->head) != 0 || strcmp(merged, w->merged) != 0;
    return code;
}

static enum st_code write_note(const struct worktree *w)
{
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    st_buf_printf(&note, "Head: %s\nMerged: %s\nBase: %s\n", w->head, w->merged, w->base);
    st_members_write(&w->members, &note);
    if (note.failed)
        return st_fail(w->git->fault, ST_NO_MEMORY, "out of memory");
    return st_file_put_shared(st_env_posix(), st_git_own_file(w->git->cwd, ST_MEMBERS_FILE).text,
                              st_buf_str(&note), false, w->git->fault);
}

/* --- from the members to the outer repository ------------------------------------------------- */

/* The logs of the members, oldest first. An entry is a tree, two lines for fast-import, and the message. */
struct member_logs {
    struct st_buf text[ST_MEMBERS_MAX];
    struct st_str rest[ST_MEMBERS_MAX];
    size_t count;
};

static void logs_release(struct member_logs *logs)
{
    for (size_t i = 0; i < logs->count; i++)
        st_buf_release(&logs->text[i]);
}

static bool is_amid_rebase(const struct st_git *g)
{
    return st_exists(st_git_own_file(g->cwd, "rebase-merge").text) ||
           st_exists(st_git_own_file(g->cwd, "rebase-apply").text);
}

/* Also copies the member's new objects. */
static enum st_code read_log(struct worktree *w, const struct st_member *m, struct st_buf *log)
{
    struct st_git inner = git_of(w, m);
    if (is_amid_rebase(&inner))
        return st_fail(inner.fault, ST_CONFLICT, "a rebase in %s is not finished", m->name);
    if (strcmp(m->head, m->tip) == 0)
        return ST_OK;

    if (!st_git_is_ancestor(&inner, m->tip, m->head)) {
        if (st_git_answered(&inner) != ST_OK)
            return inner.fault->code;
        return st_fail(inner.fault, ST_CONFLICT,
                       "HEAD of %s lacks %.12s, on which the task builds, so it would undo earlier "
                       "work. Go back to the task's branch, or rebase onto that commit",
                       m->name, m->tip);
    }

    char range[2 * ST_OBJECT_ID_SIZE + 4];
    (void)snprintf(range, sizeof range, "%s\n^%s\n", m->head, m->tip);
    const char *const args[] = {"log",
                                "-z",
                                "--reverse",
                                "--first-parent",
                                "--ancestry-path",
                                "--no-show-signature",
                                "--date=raw",
                                "--format=%T%nauthor %an <%ae> %ad%ncommitter %cn <%ce> %cd%n%B",
                                "--stdin",
                                NULL};
    enum st_code code =
        st_git_must(&inner, &(struct st_git_call){args, .input = st_str_of(range), .out = log});
    return code == ST_OK ? st_git_copy_objects(&inner, st_str_of(range), w->git) : code;
}

struct log_entry {
    struct st_str tree, author, committer, message;
};

static struct log_entry first_entry(struct st_str log)
{
    struct log_entry entry = {.message = st_take_until(&log, '\0')};
    entry.tree = st_take_until(&entry.message, '\n');
    entry.author = st_take_until(&entry.message, '\n');
    entry.committer = st_take_until(&entry.message, '\n');
    return entry;
}

/* One commit takes the next entry of each member that has the same message. */
static void add_commit(const struct worktree *w, struct member_logs *logs, size_t first,
                       bool is_on_base, struct st_buf *stream)
{
    struct log_entry lead = first_entry(logs->rest[first]);
    st_buf_add_text(stream, "commit " ST_COMPOSED_DRAFT "\nmark :1\n");
    st_buf_add_line(stream, lead.author);
    st_buf_add_line(stream, lead.committer);
    st_composed_add_data(stream, lead.message);
    if (is_on_base)
        st_buf_printf(stream, "from %s\n", w->base);

    for (size_t i = first; i < logs->count; i++) {
        struct log_entry next = first_entry(logs->rest[i]);
        if (logs->rest[i].n == 0 || !st_str_equal(next.message, lead.message))
            continue;

        (void)st_take_until(&logs->rest[i], '\0');
        st_buf_printf(stream, "M 040000 %.*s %s\n", (int)next.tree.n, next.tree.p,
                      w->members.list[i].name);
    }
}

static enum st_code follow_members(struct worktree *w)
{
    ST_AUTO(logs_release) struct member_logs logs = {0};
    ST_EACH_MEMBER (m, &w->members) {
        struct st_buf *log = &logs.text[logs.count++];
        *log = st_buf_new();
        enum st_code code = read_log(w, m, log);
        if (code != ST_OK)
            return code;
        logs.rest[logs.count - 1] = st_buf_str(log);
    }

    ST_AUTO(st_buf_release) struct st_buf stream = st_buf_new();
    for (size_t i = 0; i < logs.count; i++)
        while (logs.rest[i].n > 0)
            add_commit(w, &logs, i, stream.n == 0, &stream);

    memcpy(w->head, w->base, sizeof w->head);
    enum st_code code = stream.n > 0 ? st_composed_commit(w->git, &stream, w->head) : ST_OK;

    /* Other steps ask the reflog whether a commit was made here. A reset also ends a merge. */
    struct st_git_call reset = {ST_GIT_ARGS("reset", "--quiet", w->head, "--"),
                                .environment = ST_GIT_ARGS("GIT_REFLOG_ACTION=commit")};
    w->merged[0] = '\0';
    return code == ST_OK ? st_git_must(w->git, &reset) : code;
}

/* --- from the outer repository to the members ------------------------------------------------- */

static enum st_code move_member(struct worktree *w, const struct st_composed_work *work,
                                struct st_member *m, struct st_alignment alignment)
{
    struct st_git inner = git_of(w, m);
    bool is_new = !st_exists(st_path_in(inner.cwd, ".git").text) && alignment.create != NULL;
    if (is_new && !alignment.create(alignment.arg, m))
        return inner.fault->code;

    char before[ST_OBJECT_ID_SIZE];
    enum st_code code = read_head(&inner, before);

    /* These commits never land themselves, and Git may know no name here. */
    struct st_git nameless = st_git_like(&inner, inner.cwd);
    nameless.environment = st_git_fallback_identity;
    if (code == ST_OK)
        code = st_composed_work_split(work, m, &nameless, m->head);
    if (code != ST_OK || (!is_new && strcmp(before, m->head) == 0))
        return code;

    /* An agent or a check may compare with the target branch. */
    struct st_pathname branch = st_path_in("refs/heads", "%s", m->branch);
    if (!is_new)
        code = run(&inner, ST_GIT_ARGS("update-ref", branch.text, m->tip), NULL);
    return code == ST_OK ? run(&inner, ST_GIT_ARGS("reset", "--quiet", m->head, "--"), NULL) : code;
}

/* `entries` are those of `git ls-files -z --unmerged`: "MODE OBJECT STAGE\tPATH". Mode 0 removes a path. */
static enum st_code copy_conflicts(struct worktree *w, const struct st_member *m,
                                   struct st_str entries)
{
    ST_AUTO(st_buf_release) struct st_buf removals = st_buf_new(), sides = st_buf_new();
    while (entries.n > 0) {
        struct st_str path = st_take_until(&entries, '\0');
        struct st_str side = st_take_until(&path, '\t');
        if (!st_take_text(&path, m->name) || !st_take_text(&path, "/"))
            continue;

        st_buf_printf(&removals, "0 %s\t%s%c", m->tip, path.p, '\0');
        st_buf_printf(&sides, "%.*s\t%s%c", (int)side.n, side.p, path.p, '\0');
    }
    st_buf_add_str(&removals, st_buf_str(&sides));
    if (removals.failed || sides.failed)
        return st_fail(w->git->fault, ST_NO_MEMORY, "out of memory");

    struct st_git inner = git_of(w, m);
    struct st_git_call update = {ST_GIT_ARGS("update-index", "-z", "--index-info"),
                                 .input = st_buf_str(&removals)};
    return sides.n > 0 ? st_git_must(&inner, &update) : ST_OK;
}

/* Agents resolve conflicts inside the members, with `git checkout --ours` or `git add`. */
static enum st_code hand_down_conflicts(struct worktree *w)
{
    ST_AUTO(st_buf_release) struct st_buf entries = st_buf_new();
    enum st_code code = run(w->git, ST_GIT_ARGS("ls-files", "-z", "--unmerged"), &entries);
    ST_EACH_MEMBER (m, &w->members)
        if (code == ST_OK)
            code = copy_conflicts(w, m, st_buf_str(&entries));
    return code;
}

static enum st_code follow_outer(struct worktree *w, struct st_alignment alignment)
{
    ST_AUTO(st_composed_work_release) struct st_composed_work work = {.members = &w->members};
    bool is_merging = w->merged[0] != '\0';
    enum st_code code =
        st_composed_find_base(w->git, is_merging ? w->merged : w->head, w->base, &w->members);
    if (code == ST_OK)
        code = st_composed_work_read(w->git, w->base, is_merging ? w->base : w->head, &work);

    ST_EACH_MEMBER (m, &w->members)
        if (code == ST_OK)
            code = move_member(w, &work, m, alignment);
    return code == ST_OK && is_merging ? hand_down_conflicts(w) : code;
}

/* --- aligning --------------------------------------------------------------------------------- */

/* Replaces the noted HEADs. A missing repository has no commits to follow. */
static enum st_code read_member_heads(struct worktree *w, bool *has_moved, bool *is_missing)
{
    ST_EACH_MEMBER (m, &w->members) {
        struct st_git inner = git_of(w, m);
        char head[ST_OBJECT_ID_SIZE];
        if (!st_exists(st_path_in(inner.cwd, ".git").text)) {
            *is_missing = true;
            continue;
        }

        enum st_code code = read_head(&inner, head);
        if (code != ST_OK)
            return code;
        *has_moved |= strcmp(head, m->head) != 0;
        memcpy(m->head, head, sizeof head);
    }
    return ST_OK;
}

enum st_code st_composed_align(struct st_git *g, struct st_alignment alignment)
{
    if (alignment.create == NULL && !st_exists(st_git_own_file(g->cwd, ST_MEMBERS_FILE).text))
        return ST_OK;

    struct worktree w = {.git = g};
    bool has_member_moved = false, is_member_missing = false;
    enum st_code code = read_worktree(&w);
    if (code == ST_OK)
        code = read_member_heads(&w, &has_member_moved, &is_member_missing);
    if (code != ST_OK)
        return code;

    bool ends_merge = alignment.leading == ST_MEMBERS_LEAD && w.merged[0] != '\0';
    bool members_lead = (has_member_moved && alignment.leading != ST_OUTER_LEADS) || ends_merge;
    if (!members_lead && !has_member_moved && !is_member_missing && !w.has_outer_moved)
        return ST_OK;

    code = members_lead && !is_member_missing ? follow_members(&w) : follow_outer(&w, alignment);
    return code == ST_OK ? write_note(&w) : code;
}

/* --- work that HEAD lacks --------------------------------------------------------------------- */

/* No branch has a commit that was made on a detached HEAD. A line of the reflog is "OLD NEW WHO\tMESSAGE". */
static void add_detached_heads(const struct st_git *inner, struct st_buf *revisions)
{
    char *reflog = st_file_read(st_git_own_file(inner->cwd, "logs/HEAD").text, SIZE_MAX / 2, NULL);
    for (struct st_str rest = st_str_of(reflog); rest.n > 0;) {
        struct st_str message = st_take_until(&rest, '\n');
        struct st_str ids = st_take_until(&message, '\t');
        struct st_str old = st_take_until(&ids, ' ');
        bool is_switch = st_take_text(&message, "checkout: moving from ");
        if (is_switch && st_str_equal(st_take_until(&message, ' '), old))
            st_buf_add_line(revisions, old);
    }
    free(reflog);
}

/* The mark lists the commits of the references that the repository began with. */
static void add_given_commits(const struct st_git *inner, struct st_buf *revisions)
{
    char *given =
        st_file_read(st_git_own_file(inner->cwd, ST_MEMBER_MARK).text, SIZE_MAX / 2, NULL);
    for (struct st_str rest = st_str_of(given); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        st_buf_add_char(revisions, '^');
        st_buf_add_line(revisions, st_take_until(&line, ' '));
    }
    free(given);
}

enum st_code st_composed_refuse_left_work(struct st_git *g)
{
    struct worktree w = {.git = g};
    (void)st_members_of_worktree(g->cwd, &w.members);
    ST_EACH_MEMBER (m, &w.members) {
        struct st_git inner = git_of(&w, m);
        ST_AUTO(st_buf_release) struct st_buf revisions = st_buf_new(), left = st_buf_new();
        st_buf_printf(&revisions, "refs/stash\n^HEAD\n^%s\n", m->tip);
        add_detached_heads(&inner, &revisions);
        add_given_commits(&inner, &revisions);

        const char *const args[] = {"rev-list",   "-1",      "--ignore-missing",
                                    "--branches", "--stdin", NULL};
        struct st_git_call call = {args, .input = st_buf_str(&revisions), .out = &left};
        if (st_git_must(&inner, &call) != ST_OK)
            return g->fault->code;
        if (left.n > 0)
            return st_fail(g->fault, ST_CONFLICT,
                           "%s has a stash or a commit that its HEAD lacks: %.12s", m->name,
                           left.p);
    }
    return ST_OK;
}
