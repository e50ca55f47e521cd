/* head_files.c - compares many files with HEAD, with two Git processes for all. */
#include "api/files/git/head_files.h"

#include "api/files/git/git_listings.h"
#include "base/git/git.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

struct st_head_reader {
    struct st_git git;
    struct st_fault fault;
    bool has_asked, has_compared;
    struct st_buf paths;   /* the listing of the files that differ */
    struct st_map differs; /* the same */
};

/* NULL: out of memory. */
static struct st_head_reader *reader_of(strata *s)
{
    struct st_files *f = s->files;
    if (f->head == NULL && (f->head = calloc(1, sizeof *f->head)) != NULL) {
        st_git_init_at(&f->head->git, ST_GIT_FOR_RECORDS, f->root, &f->head->fault);
        f->head->paths = st_buf_new();
    }
    return f->head;
}

void st_git_head_close(strata *s)
{
    struct st_head_reader *head = s->files->head;
    if (head == NULL)
        return;

    st_git_release(&head->git);
    (void)st_map_release(&head->differs);
    st_buf_release(&head->paths);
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

static void compare_all(struct st_head_reader *head)
{
    head->has_asked = true;
    if (!st_git_read(&head->git, &head->paths, ST_LIST_DIFFERING))
        return;

    for (struct st_str rest = st_buf_str(&head->paths); rest.n > 0;) {
        struct st_str path = st_text_from(st_take_until(&rest, '\0'), strlen("XY "));
        *st_map_at(&head->differs, 0, path) = 1;
    }
    head->has_compared = !head->differs.failed;
}

bool st_git_is_as_in_head(strata *s, const char *path)
{
    struct st_head_reader *head = reader_of(s);
    if (head != NULL && !head->has_asked)
        compare_all(head);
    if (head == NULL || !head->has_compared || st_map_get(&head->differs, 0, st_str_of(path)) != 0)
        return false;

    /* The comparison leaves out the files that Git does not know. */
    struct st_str content;
    return st_git_head_file(s, path, &content) == STRATA_OK;
}
