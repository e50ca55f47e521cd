/* head_files.c - compares many files with HEAD, with two Git processes for all. */
#include "api/files/git/head_files.h"

#include "base/git/git_changes.h"
#include "base/util/hash_map.h"

#include <stdio.h>
#include <stdlib.h>

struct st_head_reader {
    struct st_git git;
    struct st_fault fault;
    bool has_asked, has_compared;
    struct st_git_changes changes;
    struct st_map differs; /* their paths */
};

/* NULL: out of memory. */
static struct st_head_reader *reader_of(strata *s)
{
    struct st_files *f = s->files;
    if (f->head == NULL && (f->head = calloc(1, sizeof *f->head)) != NULL)
        st_git_init_at(&f->head->git, ST_GIT_FOR_RECORDS, f->root, &f->head->fault);
    return f->head;
}

void st_git_head_close(strata *s)
{
    struct st_head_reader *head = s->files->head;
    if (head == NULL)
        return;

    st_git_release(&head->git);
    (void)st_map_release(&head->differs);
    st_git_changes_release(&head->changes);
    free(head);
    s->files->head = NULL;
}

int st_git_head_file(strata *s, const char *path, struct st_str *out)
{
    struct st_head_reader *head = reader_of(s);
    if (head == NULL)
        return st_lib_no_memory(s);

    char name[sizeof "HEAD:" + ST_PATH_SIZE];
    (void)snprintf(name, sizeof name, "HEAD:%s", path);
    struct st_git *git = s->files->sync_git != NULL ? s->files->sync_git : &head->git;
    enum st_code code = st_git_object_read(git, name, ST_FILE_SIZE_MAX, out);
    return code == ST_OK || code == ST_NOT_FOUND ? st_lib_code(code) : st_lib_fault(s, git->fault);
}

/* `git diff` would rewrite the index, even without optional locks. An update would take that for a command of the user. */
static void compare_all(struct st_head_reader *head)
{
    head->has_asked = true;
    const struct st_git_changes_query all = {.whole_folders = true};
    if (st_git_changes_read(&head->git, &all, &head->changes) != ST_OK)
        return;

    for (struct st_git_change change; st_git_changes_next(&head->changes, &change);)
        *st_map_at(&head->differs, 0, st_str_of(change.path)) = 1;
    head->has_compared = !head->differs.failed;
}

bool st_git_is_as_in_head(strata *s, const char *path)
{
    struct st_head_reader *head = reader_of(s);
    if (head != NULL && !head->has_asked)
        compare_all(head);
    if (head == NULL || !head->has_compared || st_map_get(&head->differs, 0, st_str_of(path)) != 0)
        return false;

    /* The comparison leaves out ignored files, and those of new folders. */
    struct st_str content;
    return st_git_head_file(s, path, &content) == STRATA_OK;
}
