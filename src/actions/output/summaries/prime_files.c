/* prime_files.c - the two lines of `prime` about which files are shared. See prime.h. */
#include "actions/output/summaries/prime.h"

#include "api/internal/ephemeral_clone.h"
#include "api/internal/front_sharing.h"

#include <stdlib.h>
#include <string.h>

/* Of a path. Bytes. */
#define PATH_SHOWN_MAX 32
/* So many paths are named. `strata track` lists all. */
#define PATHS_NAMED_MAX 3

struct shared_paths {
    char *named[PATHS_NAMED_MAX];
    size_t count;
};

static int add_path(struct shared_paths *paths, const char *path)
{
    if (paths->count < PATHS_NAMED_MAX)
        paths->named[paths->count] = strdup(path);
    bool has_failed = paths->count < PATHS_NAMED_MAX && paths->named[paths->count] == NULL;
    paths->count += !has_failed;
    return has_failed ? STRATA_NO_MEMORY : 0;
}

static int add_directory(void *paths, const strata_tracked *file)
{
    return file->directory ? add_path(paths, file->path) : 0;
}

static int add_named_file(void *paths, const strata_tracked *file)
{
    return file->directory || file->in_directory ? 0 : add_path(paths, file->path);
}

static int add_queue(void *paths, const strata_view *view)
{
    return view->adopted && !view->committed ? add_path(paths, view->path) : 0;
}

static void put_paths(FILE *f, strata *s, const struct shared_paths *paths, size_t directory_count)
{
    for (size_t i = 0; i < paths->count && i < PATHS_NAMED_MAX; i++) {
        (void)fputs(i > 0 ? ", " : "", f);
        if (i < directory_count)
            (void)fputs(st_path_is_in_whole_directory(s, paths->named[i]) ? "all in "
                                                                          : "notes and data in ",
                        f);
        out_put_quoted(f, paths->named[i], PATH_SHOWN_MAX);
    }
    (void)fputs(paths->count > PATHS_NAMED_MAX ? ", ...\n" : "\n", f);
}

static const char *what_stays(strata *s, const struct shared_paths *paths, size_t directory_count)
{
    if (directory_count == 0)
        return "all other files";
    bool is_whole = st_path_is_in_whole_directory(s, paths->named[0]);
    return is_whole ? "credentials, dot files, databases" : "scripts, binary files, dot files";
}

int out_put_shared_files(FILE *f, strata *s)
{
    struct shared_paths paths = {0};
    int code = strata_file_each(s, add_directory, &paths);
    size_t directory_count = paths.count;
    if (code == STRATA_OK)
        code = strata_file_each(s, add_named_file, &paths);
    if (code == STRATA_OK)
        code = strata_view_each(s, add_queue, &paths);

    if (code == STRATA_OK && paths.count > 0) {
        const char *when = st_clone_is_ephemeral(s) ? "by your next strata command" : "as you save";
        (void)fprintf(f, "Shared %s, without a commit: ", when);
        put_paths(f, s, &paths, directory_count);
        (void)fprintf(f, "Not shared: %s (see `strata track`).\n",
                      what_stays(s, &paths, directory_count));
        (void)fputs("To change a file one agent at a time: `strata lock PATH -- COMMAND`, with its "
                    "path from the folder's top\n",
                    f);
    }
    for (size_t i = 0; i < PATHS_NAMED_MAX; i++)
        free(paths.named[i]);
    return code;
}
