/* jujutsu.c - see jujutsu.h. */
#include "api/files/git/jujutsu.h"

#include "base/os/env.h"
#include "base/os/file_io.h"
#include "base/os/file_replace.h"

#include <string.h>

/* An operation has a few IDs, and then its description. Bytes. */
#define OPERATION_HEAD_SIZE 1024

struct operation_search {
    struct st_pathname folder;
    int64_t after_ns;
    int64_t first_ns; /* 0: none is found yet */
    bool is_snapshot;
};

int64_t st_jj_checkout_ns(const char *root)
{
    return st_file_mtime_ns(st_path_in(root, ".jj/working_copy/checkout").text);
}

static bool is_snapshot(const char *operation)
{
    static const char description[] = "snapshot working copy";
    char head[OPERATION_HEAD_SIZE];
    ssize_t size = st_file_head(operation, head, sizeof head);
    return size > 0 && memmem(head, (size_t)size, description, strlen(description)) != NULL;
}

static int note_operation(void *arg, const char *name)
{
    struct operation_search *search = arg;
    struct st_pathname operation = st_path_in(search->folder.text, "%s", name);
    int64_t time_ns = st_file_mtime_ns(operation.text);
    bool is_later_than_first = search->first_ns != 0 && time_ns > search->first_ns;
    if (time_ns <= search->after_ns || is_later_than_first)
        return 0;

    bool ties_with_snapshot = time_ns == search->first_ns && search->is_snapshot;
    search->is_snapshot = ties_with_snapshot || is_snapshot(operation.text);
    search->first_ns = time_ns;
    return 0;
}

/* Each of its commands first takes a snapshot of what writers have changed. So a change that it has seen, and that no
 * snapshot follows, is its own. */
bool st_jj_has_written(const char *root, int64_t changed_ns)
{
    if (changed_ns == 0 || st_jj_checkout_ns(root) < changed_ns)
        return false;

    struct operation_search search = {st_path_in(root, ".jj/repo/op_store/operations"),
                                      .after_ns = changed_ns};
    return st_env_posix()->list(NULL, search.folder.text, note_operation, &search) == 0 &&
           !search.is_snapshot;
}
