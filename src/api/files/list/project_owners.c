/*
 * project_owners.c - the owners of projects whose memory may leave this machine. See project_memory.h.
 *
 * ST_PROJECT_OWNERS has an owner on each line, or ST_ALL_OWNERS. An owner whose memory the workspace shares already
 * needs no line. That covers a setup from before this file, and an answer on another machine.
 */
#include "api/files/list/followed_links.h"
#include "api/internal/project_memory.h"
#include "base/git/git_layout.h"
#include "base/util/text_scan.h"

#include <stdio.h>

static int has_owner(void *owner, const char *name)
{
    return st_str_equal(st_project_owner(st_str_of(name)), *(struct st_str *)owner);
}

bool st_project_owner_is_agreed(const char *root, const char *name)
{
    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new(), owners = st_buf_new();
    struct st_str owner = st_project_owner(st_str_of(name));
    st_project_rules_read(root, &rules);
    if (owner.n == 0 || st_project_rules_choose(st_buf_str(&rules)))
        return true;

    struct st_fault ignored; /* then Strata asks again */
    (void)st_file_get(st_git_own_file(root, ST_PROJECT_OWNERS).text, ST_FILE_SIZE_MAX, &owners,
                      NULL, &ignored);
    for (struct st_str rest = st_buf_str(&owners), line; st_line_next(&rest, &line);)
        if (st_str_equal(line, owner) || st_str_equal(line, ST_STR(ST_ALL_OWNERS)))
            return true;
    return st_env_posix()->list(NULL, st_path_in(root, ST_LINKED_MEMORY).text, has_owner, &owner) >
           0;
}

bool st_project_owner_agree(const char *root, struct st_str owner)
{
    struct st_pathname file = st_git_own_file(root, ST_PROJECT_OWNERS), line;
    (void)snprintf(line.text, sizeof line.text, "%.*s", (int)owner.n, owner.p);
    if (owner.n == 0 || st_file_has_line(file.text, line.text))
        return true;
    return st_directory_make_above(file.text, 0777) &&
           st_file_print(file.text, ST_FILE_APPEND | ST_FILE_FLUSH, "\n%s\n", line.text);
}
