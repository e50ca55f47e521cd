/*
 * fuzz_worktree_state.c - any bytes as a worktree's record. It is damaged, or a change keeps all its other parts.
 * A record that is cut short is damaged.
 */
#include "api/commits/worktree_state.h"
#include "base/os/file_replace.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static struct st_pathname dir, tree;

static void remove_dir(void)
{
    st_tree_remove(dir.text);
}

static void make_dir(void)
{
    const char *above = getenv("TMPDIR");
    dir = st_path_in(above != NULL ? above : "/tmp", "strata-fuzz-XXXXXX");
    ST_ASSERT(mkdtemp(dir.text) != NULL && atexit(remove_dir) == 0);
    tree = st_path_in(dir.text, "7");
}

static void store(struct st_str record)
{
    ST_ASSERT(st_file_write(st_path_in(dir.text, "7" ST_TREE_STATE_FILE).text, ST_FILE_OVERWRITE,
                            record));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    if (dir.text[0] == '\0')
        make_dir();

    struct st_str record = {n > 0 ? (const char *)bytes : "", n};
    struct st_fault fault;
    ST_AUTO(st_tree_state_release) struct st_tree_state written = {0}, read = {0}, cut = {0};
    store(record);
    if (st_tree_state_begin(tree.text, &written, &fault) != ST_OK)
        return 0;

    st_tree_state_set(&written, (enum st_tree_part)(n % ST_TREE_PARTS), record);
    ST_ASSERT(st_tree_state_commit(tree.text, &written, &fault) == ST_OK);
    ST_ASSERT(st_tree_state_read(tree.text, &read, &fault) == ST_OK);
    for (enum st_tree_part part = 0; part < ST_TREE_PARTS; part++) {
        ST_ASSERT(read.parts[part].is_set == written.parts[part].is_set);
        ST_ASSERT(read.parts[part].set_ns == written.parts[part].set_ns);
        ST_ASSERT(
            st_str_equal(st_tree_state_text(&read, part), st_tree_state_text(&written, part)));
    }

    if (n > 1) {
        store((struct st_str){record.p, 1 + st_checksum(record.p, n) % (n - 1)});
        ST_ASSERT(st_tree_state_read(tree.text, &cut, &fault) == ST_IO);
    }
    return 0;
}
