/* worktree_state.c - see worktree_state.h. */
#include "api/commits/worktree_state.h"

#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define FIRST_LINE "strata worktree 1\n"
#define LAST_LINE  "end\n"
/* st_file_put() writes the next record there. */
#define DRAFT ST_TREE_STATE_FILE ".new"

static const char *const part_names[ST_TREE_PARTS] = {
    [ST_TREE_READY] = "ready",     [ST_TREE_PARKED] = "parked",
    [ST_TREE_BASES] = "bases",     [ST_TREE_COMMITTED] = "committed",
    [ST_TREE_AS_ONE] = "as-one",   [ST_TREE_STASHES] = "stashes",
    [ST_TREE_WATCH] = "watch",     [ST_TREE_REVIEWED] = "reviewed",
    [ST_TREE_ADOPTED] = "adopted", [ST_TREE_FRESH] = "fresh",
    [ST_TREE_POOLED] = "pooled",
};

static struct st_pathname beside(const char *tree, const char *ending)
{
    struct st_pathname path;
    (void)snprintf(path.text, sizeof path.text, "%.4000s%s", tree, ending);
    return path;
}

bool st_tree_state_exists(const char *tree)
{
    return st_exists(beside(tree, ST_TREE_STATE_FILE).text);
}

bool st_tree_state_owns_file(const char *name)
{
    const char *ending = name + strcspn(name, ".");
    return strcmp(ending, ST_TREE_STATE_FILE) == 0 || strcmp(ending, DRAFT) == 0;
}

/* --- values ----------------------------------------------------------------------------------- */

static void put(struct st_tree_value *value, struct st_str text, int64_t set_ns)
{
    st_buf_release(&value->text);
    *value = (struct st_tree_value){.is_set = true, .set_ns = set_ns, .text = st_buf_new()};
    st_buf_add_str(&value->text, text);
}

void st_tree_state_set(struct st_tree_state *state, enum st_tree_part part, struct st_str text)
{
    put(&state->parts[part], text, state->now_ns);
    state->has_changed = true;
}

void st_tree_state_copy(struct st_tree_state *state, enum st_tree_part part,
                        const struct st_tree_value *value)
{
    st_tree_state_unset(state, part);
    if (!value->is_set)
        return;

    put(&state->parts[part], st_buf_str(&value->text), value->set_ns);
    state->has_changed = true;
}

void st_tree_state_add_line(struct st_tree_state *state, enum st_tree_part part, const char *line)
{
    if (st_str_equal(st_text_last_lines(st_tree_state_text(state, part), 1), st_str_of(line)))
        return;

    if (!state->parts[part].is_set)
        st_tree_state_set(state, part, ST_STR(""));
    st_buf_printf(&state->parts[part].text, "%s\n", line);
    state->has_changed = true;
}

void st_tree_state_unset(struct st_tree_state *state, enum st_tree_part part)
{
    state->has_changed |= state->parts[part].is_set;
    st_buf_release(&state->parts[part].text);
    state->parts[part] = (struct st_tree_value){0};
}

bool st_tree_state_has_line(const struct st_tree_state *state, enum st_tree_part part,
                            const char *line)
{
    return st_text_lists(st_tree_state_text(state, part), '\n', st_str_of(line));
}

static enum st_code check_memory(const struct st_tree_state *state, struct st_fault *fault)
{
    for (enum st_tree_part part = 0; part < ST_TREE_PARTS; part++)
        if (state->parts[part].text.failed)
            return st_fail(fault, ST_NO_MEMORY, "out of memory");
    return ST_OK;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* `rest` has a NUL behind it. */
static bool take_value(struct st_str *rest, struct st_tree_value *value)
{
    int64_t set_ns = strtoll(st_take_until(rest, ' ').p, NULL, 10);
    uint64_t size;
    if (!st_take_digits(rest, ST_FILE_SIZE_MAX, &size) || !st_take_text(rest, "\n") ||
        size > rest->n)
        return false;

    put(value, st_take_front(rest, (size_t)size), set_ns);
    return st_take_text(rest, "\n");
}

static bool parse(struct st_str rest, struct st_tree_state *state)
{
    bool is_whole = st_take_text(&rest, FIRST_LINE);
    for (enum st_tree_part part = 0; is_whole && part < ST_TREE_PARTS; part++)
        if (st_take_text(&rest, part_names[part]))
            is_whole = st_take_text(&rest, " ") && take_value(&rest, &state->parts[part]);
    return is_whole && st_str_equal(rest, ST_STR(LAST_LINE));
}

/* Any checkout is asked for its state, and a client's sandbox may hide the folder above it. So that is no error. */
static bool is_absent(const char *path)
{
    return !st_exists(path) && errno != EIO && errno != ENOMEM;
}

static enum st_code read_state(const char *tree, struct st_tree_state *state,
                               struct st_fault *fault)
{
    struct st_pathname path = beside(tree, ST_TREE_STATE_FILE);
    ST_AUTO(st_buf_release) struct st_buf record = st_buf_new();
    enum st_code code = ST_NOT_FOUND;
    if (!is_absent(path.text))
        code = st_file_get(path.text, ST_FILE_SIZE_MAX, &record, NULL, fault);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;

    if (record.n == 0)
        return ST_OK;
    if (parse(st_buf_str(&record), state))
        return check_memory(state, fault);
    return st_fail(fault, ST_IO,
                   "%s is damaged. An operator saves the uncommitted work of that worktree, and "
                   "then deletes this file",
                   path.text);
}

/* Git's callers take some codes for a "no", so each failure gets the same one. */
enum st_code st_tree_state_read(const char *tree, struct st_tree_state *state,
                                struct st_fault *fault)
{
    if (read_state(tree, state, fault) == ST_OK)
        return ST_OK;

    fault->code = ST_IO;
    return ST_IO;
}

/* --- changing --------------------------------------------------------------------------------- */

static bool is_replaced(int fd)
{
    const struct st_env *env = st_env_posix();
    struct st_file_info info;
    return env->fstat(env->ctx, fd, &info) == 0 && info.unlinked;
}

enum st_code st_tree_state_begin(const char *tree, struct st_tree_state *state,
                                 struct st_fault *fault)
{
    /* While we wait for the lock, its holder may replace the file. A lock on the old one excludes no process. */
    struct st_pathname path = beside(tree, ST_TREE_STATE_FILE);
    int fd = st_file_lock(path.text);
    while (fd >= 0 && is_replaced(fd)) {
        st_fd_close(&fd);
        fd = st_file_lock(path.text);
    }
    if (fd < 0)
        return st_fail_system(fault, -errno, "cannot write %s", path.text);

    st_fd_touch(fd);
    state->is_locked = true;
    state->lock_fd = fd;
    state->now_ns = st_file_mtime_ns(path.text);
    return st_tree_state_read(tree, state, fault);
}

enum st_code st_tree_state_commit(const char *tree, struct st_tree_state *state,
                                  struct st_fault *fault)
{
    ST_ASSERT(state->is_locked);
    enum st_code code = check_memory(state, fault);
    if (code != ST_OK || !state->has_changed)
        return code;

    ST_AUTO(st_buf_release) struct st_buf record = st_buf_new();
    st_buf_add_text(&record, FIRST_LINE);
    for (enum st_tree_part part = 0; part < ST_TREE_PARTS; part++) {
        const struct st_tree_value *value = &state->parts[part];
        if (!value->is_set)
            continue;

        st_buf_printf(&record, "%s %" PRId64 " %zu\n", part_names[part], value->set_ns,
                      value->text.n);
        st_buf_add_line(&record, st_buf_str(&value->text));
    }
    st_buf_add_text(&record, LAST_LINE);
    if (record.failed)
        return st_fail(fault, ST_NO_MEMORY, "out of memory");

    struct st_pathname path = beside(tree, ST_TREE_STATE_FILE);
    return st_file_put(st_env_posix(), path.text, st_buf_str(&record), true, fault);
}

void st_tree_state_release(struct st_tree_state *state)
{
    for (enum st_tree_part part = 0; part < ST_TREE_PARTS; part++)
        st_buf_release(&state->parts[part].text);
    if (state->is_locked)
        st_fd_close(&state->lock_fd);
    *state = (struct st_tree_state){0};
}

enum st_code st_tree_state_remove(const char *tree, struct st_fault *fault)
{
    st_tree_remove(beside(tree, DRAFT).text);
    struct st_pathname path = beside(tree, ST_TREE_STATE_FILE);
    if (is_absent(path.text) || st_file_remove(path.text))
        return ST_OK;
    return st_fail_system(fault, -errno, "cannot remove %s", path.text);
}
