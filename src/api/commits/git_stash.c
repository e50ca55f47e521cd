/* git_stash.c - see git_stash.h. */
#include "api/commits/git_stash.h"

#include "api/commits/git_lines.h"
#include "api/commits/git_span.h"
#include "api/commits/worktree_state.h"
#include "base/git/git_branch_names.h"
#include "base/os/file_replace.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

#include <stdio.h>

#define POPPED "!"

struct stash {
    char id[ST_OBJECT_ID_SIZE], subject[256];
    struct st_str branch; /* on which it was made; points into the list */
    bool was_popped;      /* into this worktree */
};

/* A subject is "WIP on BRANCH: ..." or "On BRANCH: ...". */
static bool take_stash(struct st_str *list, struct stash *out)
{
    struct st_str line;
    if (!st_line_next(list, &line))
        return false;

    out->was_popped = st_take_text(&line, POPPED);
    struct st_str id = st_take_until(&line, ' ');
    (void)snprintf(out->id, sizeof out->id, "%.*s", (int)id.n, id.p);
    (void)snprintf(out->subject, sizeof out->subject, "%.*s", (int)line.n, line.p);
    if (!st_take_text(&line, "WIP on "))
        (void)st_take_text(&line, "On ");
    out->branch = st_take_until(&line, ':');
    return st_object_id_valid(out->id);
}

static bool mentions(const struct st_buf *text, const char *wanted)
{
    return text->n > 0 && st_text_find(st_buf_str(text), wanted) != NULL;
}

/* --- listing ---------------------------------------------------------------------------------- */

/* `moves` is the worktree's reflog, which tells on which other branches the agent has been. */
static bool is_agents(const struct stash *stash, const char *tree, const struct st_buf *moves)
{
    struct st_str task = stash->branch;
    if (st_git_take_own_branch(&task, "task-"))
        return st_str_equal(task, st_str_of(strrchr(tree, '/') + 1));
    if (st_str_equal(stash->branch, ST_STR("(no branch)")))
        return mentions(moves, "moving from") || mentions(moves, "\trebase");

    char arrival[sizeof stash->subject];
    (void)snprintf(arrival, sizeof arrival, " to %.*s", (int)stash->branch.n, stash->branch.p);
    for (struct st_str rest = st_buf_str(moves), move; st_line_next(&rest, &move);) {
        bool is_switch = st_text_find(move, "\tcheckout: ") != NULL && move.n > strlen(arrival);
        if (is_switch && st_text_starts(st_text_from(move, move.n - strlen(arrival)), arrival))
            return true;
    }
    return false;
}

static bool read_current(struct st_git *g, struct st_buf *list)
{
    return st_git_read(g, list, "stash", "list", "--no-show-signature", "--format=%H %gs");
}

/* Each message has a tab before it. An unborn HEAD has none. */
static enum st_code read_moves(struct st_git *g, struct st_buf *moves)
{
    if (!st_git_read(g, moves, "log", "--walk-reflogs", "--no-show-signature", "--format=%x09%gs",
                     "HEAD", "--"))
        st_git_no_answer(g, "HEAD");
    return st_git_answered(g);
}

enum st_code st_git_stashes_note(struct st_git *g, const char *tree, bool *has_any)
{
    ST_AUTO(st_buf_release) struct st_buf current = st_buf_new();
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!read_current(g, &current) || st_tree_state_begin(tree, &state, g->fault) != ST_OK)
        return g->fault->code;

    ST_AUTO(st_buf_release) struct st_buf moves = st_buf_new();
    if (current.n > 0 && read_moves(g, &moves) != ST_OK)
        return g->fault->code;

    struct st_str rest = st_buf_str(&current);
    for (struct stash stash; take_stash(&rest, &stash);) {
        if (is_agents(&stash, tree, &moves))
            continue;

        char line[sizeof stash.id + sizeof stash.subject];
        (void)snprintf(line, sizeof line, "%s %s", stash.id, stash.subject);
        *has_any = true;
        if (!st_tree_state_has_line(&state, ST_TREE_STASHES, line))
            st_tree_state_add_line(&state, ST_TREE_STASHES, line);
    }
    return st_tree_state_commit(tree, &state, g->fault);
}

/* --- comparing -------------------------------------------------------------------------------- */

/* The scope of an edit in any file. */
#define ANYWHERE 0

static size_t scope_of(struct st_str file)
{
    return (size_t)st_checksum(file.p, file.n);
}

/* A patch has an unusual name in quotes, and the list has it as it is. So any conflict may be in that file. */
static bool may_conflict(struct st_str conflicts, struct st_str file)
{
    return st_git_lists_file(conflicts, file) || (conflicts.n > 0 && st_text_starts(file, "\""));
}

/* An agent may make some of the same edits by chance, so usually the work must have them all, except in the
 * files where the stash conflicts. If it has vanished too, most of those in one file are enough, wherever
 * they are now. Returns such a file, or nothing. */
static struct st_str find_shared_file(struct st_str patch, const struct st_map *work,
                                      struct st_str conflicts, bool is_suspect)
{
    struct st_str found = {0};
    struct st_edit_reader r = {.rest = patch};
    for (bool has_more = st_edit_next(&r); has_more;) {
        struct st_str file = r.file;
        size_t shared = 0;
        size_t count = 0;
        for (; has_more && r.file.p == file.p; has_more = st_edit_next(&r)) {
            shared += st_map_get(work, is_suspect ? ANYWHERE : scope_of(file), r.edit);
            count++;
        }

        if (is_suspect && 2 * shared > count)
            return file;
        if (shared == count)
            found = file;
        else if (!is_suspect && !may_conflict(conflicts, file))
            return (struct st_str){0};
    }
    return found;
}

struct stash_search {
    struct st_git *g;
    const char *target;
    struct st_buf popped; /* the lines for the stashes that were stored again */
    struct st_buf current;
    struct st_map work;
    struct st_buf *vanished; /* may be NULL */
    struct st_fault refusal;
};

/* Most work has no edit of a stash, and then needs no merge. */
static struct st_str find_stashed_file(struct stash_search *s, const struct stash *stash,
                                       struct st_str patch, bool is_suspect)
{
    struct st_str file = find_shared_file(patch, &s->work, ST_STR(""), true);
    if (is_suspect || file.n == 0)
        return file;

    char base[ST_OBJECT_ID_SIZE + 1];
    char tree[ST_OBJECT_ID_SIZE];
    (void)snprintf(base, sizeof base, "%s^", stash->id);
    ST_AUTO(st_buf_release) struct st_buf conflicts = st_buf_new();
    (void)st_git_try(s->g, (struct st_delta){base, stash->id}, s->target, tree, &conflicts);
    return find_shared_file(patch, &s->work, st_buf_str(&conflicts), false);
}

static void judge(struct stash_search *s, const struct stash *stash)
{
    /* The agents of other tasks pop their own stashes all the time. */
    bool is_gone = !mentions(&s->current, stash->id);
    struct st_str branch = stash->branch;
    bool has_vanished = is_gone && !st_git_take_own_branch(&branch, "task-");

    ST_AUTO(st_buf_release) struct st_buf patch = st_buf_new();
    struct st_str file = {0};
    if (st_git_read(s->g, &patch, "stash", "show", "--include-untracked", ST_GIT_PLAIN_PATCH,
                    stash->id))
        file = find_stashed_file(s, stash, st_buf_str(&patch), has_vanished || stash->was_popped);
    else
        st_git_no_answer(s->g, stash->id);

    bool is_stored_again =
        file.n > 0 && is_gone && !stash->was_popped &&
        st_git_read(s->g, NULL, "stash", "store", "--message", stash->subject, stash->id);
    if (is_stored_again)
        st_buf_printf(&s->popped, POPPED "%s %s\n", stash->id, stash->subject);
    else if (has_vanished && !stash->was_popped && s->vanished != NULL)
        st_buf_printf(s->vanished, "%s\n", stash->id);
    if (file.n == 0)
        return;

    (void)st_fail(&s->refusal, ST_CONFLICT,
                  "%.*s has edits from a stash that is not this task's. Remove them from the "
                  "files, and leave the stash alone; `git stash show -p -u %s` lists them. If "
                  "the task needs these very edits, ask the operator to drop that stash",
                  (int)file.n, file.p, stash->id);
}

static enum st_code search(struct stash_search *s, struct st_str noted, const char *commit)
{
    char range[ST_PATH_SIZE];
    (void)snprintf(range, sizeof range, "%s...%s", s->target, commit);
    ST_AUTO(st_buf_release) struct st_buf patch = st_buf_new();
    if (!st_git_read(s->g, &patch, "diff", ST_GIT_PLAIN_PATCH, range, "--"))
        return s->g->fault->code;

    for (struct st_edit_reader r = {.rest = st_buf_str(&patch)}; st_edit_next(&r);) {
        *st_map_at(&s->work, scope_of(r.file), r.edit) = 1;
        *st_map_at(&s->work, ANYWHERE, r.edit) = 1;
    }

    s->current = st_buf_new();
    bool is_listed = read_current(s->g, &s->current);
    for (struct stash stash; is_listed && take_stash(&noted, &stash);)
        judge(s, &stash);

    st_buf_release(&s->current);
    if (!st_map_release(&s->work) || s->popped.failed)
        return st_fail(s->g->fault, ST_NO_MEMORY, "out of memory");
    return is_listed ? st_git_answered(s->g) : s->g->fault->code;
}

/* With `settles`, only the popped stashes stay on the list. */
static enum st_code note_findings(const struct stash_search *s, const char *tree, bool settles)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (st_tree_state_begin(tree, &state, s->g->fault) != ST_OK)
        return s->g->fault->code;

    /* The edits must not land beneath the commit that removes them. */
    if (s->refusal.code != ST_OK)
        st_tree_state_set(&state, ST_TREE_AS_ONE, ST_STR(""));

    ST_AUTO(st_buf_release) struct st_buf kept = st_buf_new();
    struct st_str rest = st_tree_state_text(&state, ST_TREE_STASHES);
    for (struct st_str line; st_line_next(&rest, &line);)
        if (!settles || st_text_starts(line, POPPED))
            st_buf_printf(&kept, "%.*s\n", (int)line.n, line.p);
    st_buf_add_str(&kept, st_buf_str(&s->popped));
    if (kept.failed)
        return st_fail(s->g->fault, ST_NO_MEMORY, "out of memory");

    st_tree_state_set(&state, ST_TREE_STASHES, st_buf_str(&kept));
    return st_tree_state_commit(tree, &state, s->g->fault);
}

/* `commit` NULL: the attempt has ended, and all files of the worktree count. */
static enum st_code inspect(struct stash_search *s, const char *tree, const char *commit)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    enum st_code code = st_tree_state_read(tree, &state, s->g->fault);
    struct st_str noted = st_tree_state_text(&state, ST_TREE_STASHES);
    if (code != ST_OK || noted.n == 0)
        return code;

    char snapshot[ST_OBJECT_ID_SIZE];
    bool settles = commit == NULL;
    if (settles && st_git_snapshot(s->g, snapshot) != ST_OK)
        return s->g->fault->code;

    s->popped = st_buf_new();
    code = search(s, noted, settles ? snapshot : commit);
    if (code == ST_OK && (settles || s->refusal.code != ST_OK))
        code = note_findings(s, tree, settles);
    st_buf_release(&s->popped);
    return code;
}

enum st_code st_git_refuse_stashed(struct st_git *g, const char *tree, const char *commit,
                                   const char *target)
{
    struct stash_search s = {.g = g, .target = target};
    enum st_code code = inspect(&s, tree, commit);
    if (s.refusal.code == ST_OK)
        return code;

    *g->fault = s.refusal;
    return ST_CONFLICT;
}

enum st_code st_git_stashes_settle(struct st_git *g, const char *tree, const char *target,
                                   struct st_buf *vanished)
{
    struct stash_search s = {.g = g, .target = target, .vanished = vanished};
    return inspect(&s, tree, NULL);
}
