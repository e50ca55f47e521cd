/* task_tree_moves.c - the moves of a tree's HEAD, from its reflog; see task_tree.h. */
#include "trees/task_tree.h"

#include "markdown/text_scan.h"
#include "store/system/alloc.h"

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

/* A message is "ACTION: DETAIL", such as "pull --rebase (pick): Add a test". */
static enum tree_move_kind kind_of(const char *message)
{
    char action[ST_PATH_SIZE];
    size_t size = strcspn(message, ":");
    (void)snprintf(action, sizeof action, "%.*s", (int)size, message);
    const char *detail = message + size;

    if (strcmp(action, "commit (amend)") == 0)
        return TREE_MOVE_AMENDS;
    if (strcmp(action, "checkout") == 0)
        return TREE_MOVE_SWITCHES;
    if (out_ends_with(action, "(start)"))
        return TREE_MOVE_REBASES;
    if (strcmp(action, "reset") == 0)
        return TREE_MOVE_RESETS;

    bool follows = strcmp(detail, ": fast-forward") == 0 || out_ends_with(action, "(finish)") ||
                   out_ends_with(action, "(abort)");
    bool copies = strcmp(action, "cherry-pick") == 0 || strcmp(action, "am") == 0 ||
                  strcmp(action, "commit (cherry-pick)") == 0;
    bool commits = strncmp(action, "commit", strlen("commit")) == 0 ||
                   strcmp(action, "revert") == 0 || strstr(detail, ": Merge made by ") != NULL;
    if (follows)
        return TREE_MOVE_OTHER;
    if (commits && !copies)
        return TREE_MOVE_COMMITS;

    bool is_step_of_rebase = out_ends_with(action, ")") && !out_ends_with(action, "(reset)");
    return copies || is_step_of_rebase ? TREE_MOVE_COPIES : TREE_MOVE_OTHER;
}

static const char *take_text(struct tree_moves *moves, struct st_str *rest, char end)
{
    const char *text = st_arena_text(&moves->texts, st_take_until(rest, end));
    out_need_memory(text != NULL);
    return text;
}

bool task_tree_read_moves(struct own_tree *t, struct tree_moves *moves)
{
    *moves = (struct tree_moves){0};
    if (tree_git(&t->caller, t->path.text, "log", "--walk-reflogs", "--no-show-signature",
                 MOVE_FORMAT, "HEAD", "--", NULL) != 0)
        return false;

    size_t capacity = 0;
    for (struct st_str rest = st_buf_str(&t->caller.out); rest.n > 0;) {
        out_need_memory(st_grow(&moves->list, &capacity, moves->count + 1, sizeof *moves->list));
        struct tree_move *move = &moves->list[moves->count++];
        move->commit = take_text(moves, &rest, ' ');
        move->files = take_text(moves, &rest, '\n');
        move->message = take_text(moves, &rest, '\n');
        move->identity = take_text(moves, &rest, '\n');
        move->kind = kind_of(move->message);
    }
    return true;
}

bool tree_move_makes_commit(const struct tree_move *move)
{
    return move->kind == TREE_MOVE_COMMITS || move->kind == TREE_MOVE_AMENDS ||
           move->kind == TREE_MOVE_COPIES;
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
