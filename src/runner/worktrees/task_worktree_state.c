/* task_worktree_state.c - reads and changes the state of a task's worktree; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

struct st_tree_state task_tree_state(const struct own_tree *t)
{
    struct st_tree_state state = {0};
    struct st_fault fault;
    if (st_tree_state_read(task_tree_file(t, "").text, &state, &fault) == ST_OK)
        return state;

    st_tree_state_release(&state);
    st_tree_state_set(&state, ST_TREE_READY, ST_STR(""));
    st_tree_state_set(&state, ST_TREE_WATCH, ST_STR(""));
    st_tree_state_set(&state, ST_TREE_AS_ONE, ST_STR(""));
    return state;
}

bool task_tree_has(const struct own_tree *t, enum st_tree_part part)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    return state.parts[part].is_set;
}

bool task_tree_has_line(const struct own_tree *t, enum st_tree_part part, const char *line)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    return st_tree_state_has_line(&state, part, line);
}

int64_t task_tree_set_ns(const struct own_tree *t, enum st_tree_part part)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = task_tree_state(t);
    return state.parts[part].set_ns;
}

bool task_tree_read_state(struct own_tree *t, struct st_tree_state *state)
{
    return st_tree_state_read(t->path.text, state, &t->caller.fault) == ST_OK ||
           tree_git_failed(&t->caller);
}

bool task_tree_begin_change(struct own_tree *t, struct st_tree_state *state)
{
    return st_tree_state_begin(t->path.text, state, &t->caller.fault) == ST_OK ||
           tree_git_failed(&t->caller);
}

bool task_tree_end_change(struct own_tree *t, struct st_tree_state *state)
{
    bool is_stored = st_tree_state_commit(t->path.text, state, &t->caller.fault) == ST_OK;
    st_tree_state_release(state);
    return is_stored || tree_git_failed(&t->caller);
}

bool task_tree_set(struct own_tree *t, enum st_tree_part part, struct st_str text)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_begin_change(t, &state))
        return false;

    st_tree_state_set(&state, part, text);
    return task_tree_end_change(t, &state);
}

bool task_tree_unset(struct own_tree *t, enum st_tree_part part)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_begin_change(t, &state))
        return false;

    st_tree_state_unset(&state, part);
    return task_tree_end_change(t, &state);
}

bool task_tree_forget_state(struct own_tree *t)
{
    return st_tree_state_remove(t->path.text, &t->caller.fault) == ST_OK ||
           tree_git_failed(&t->caller);
}
