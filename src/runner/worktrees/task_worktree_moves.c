/* task_worktree_moves.c - the moves of a tree's HEAD, from its reflog; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

#define MOVE_FORMAT "--format=%H %T%n%gs%n" ST_GIT_IDENTITY_FORMAT

static bool has_reftable(const struct own_tree *t)
{
    return st_is_directory(st_git_own_file(t->path.text, "reftable").text);
}

/* Git adds to a reflog that exists, whatever core.logAllRefUpdates says. */
void task_tree_ensure_reflog(const struct own_tree *t)
{
    struct st_pathname reflog = st_git_own_file(t->path.text, "logs/HEAD");
    if (!st_exists(reflog.text) && !has_reftable(t) && st_directory_make_above(reflog.text, 0777))
        st_file_create(reflog.text);
}

static const char *take_text(struct tree_moves *moves, struct st_str *rest, char end)
{
    const char *text = st_arena_text(&moves->texts, st_take_until(rest, end));
    out_need_memory(text != NULL);
    return text;
}

bool tree_moves_add(struct own_tree *t, const char *head, struct tree_moves *moves)
{
    if (!st_git_do(task_git(t), "log", "--walk-reflogs", "--no-show-signature", (MOVE_FORMAT), head,
                   "--"))
        return st_git_no_answer(task_git(t), head);

    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        out_need_memory(
            st_grow(&moves->list, &moves->capacity, moves->count + 1, sizeof *moves->list));
        struct tree_move *move = &moves->list[moves->count++];
        move->commit = take_text(moves, &rest, ' ');
        move->files = take_text(moves, &rest, '\n');
        move->message = take_text(moves, &rest, '\n');
        move->identity = take_text(moves, &rest, '\n');
        move->kind = st_git_move_of(move->message);
    }
    return true;
}

bool task_tree_read_moves(struct own_tree *t, struct tree_moves *moves)
{
    *moves = (struct tree_moves){0};
    return tree_moves_add(t, "HEAD", moves);
}

bool tree_move_makes_commit(const struct tree_move *move)
{
    return st_git_move_makes_commit(move->kind);
}

bool tree_moves_made(const struct tree_moves *moves, struct st_str commit)
{
    for (size_t i = 0; i < moves->count; i++)
        if (tree_move_makes_commit(&moves->list[i]) &&
            st_str_equal(commit, st_str_of(moves->list[i].commit)))
            return true;
    return false;
}

void tree_moves_release(struct tree_moves *moves)
{
    free(moves->list);
    st_arena_reset(&moves->texts);
}
