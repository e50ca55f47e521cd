/* git_reflog.c - see git_reflog.h. */
#include "base/git/git_reflog.h"

#include "base/util/text_scan.h"

#include <stdio.h>

static bool ends_with(const char *text, const char *ending)
{
    size_t size = strlen(text);
    return size >= strlen(ending) && strcmp(text + size - strlen(ending), ending) == 0;
}

/* A message is "ACTION: DETAIL", such as "pull --rebase (pick): Add a test". */
enum st_git_move st_git_move_of(const char *message)
{
    char action[ST_PATH_SIZE];
    size_t size = strcspn(message, ":");
    (void)snprintf(action, sizeof action, "%.*s", (int)size, message);
    const char *detail = message + size;

    if (strcmp(action, "commit (amend)") == 0)
        return ST_GIT_MOVE_AMENDS;
    if (strcmp(action, "checkout") == 0)
        return ST_GIT_MOVE_SWITCHES;
    if (ends_with(action, "(start)"))
        return ST_GIT_MOVE_REBASES;
    if (strcmp(action, "reset") == 0)
        return ST_GIT_MOVE_RESETS;

    bool follows = strcmp(detail, ": fast-forward") == 0 || ends_with(action, "(finish)") ||
                   ends_with(action, "(abort)");
    bool copies = strcmp(action, "cherry-pick") == 0 || strcmp(action, "am") == 0 ||
                  strcmp(action, "commit (cherry-pick)") == 0;
    bool commits = strncmp(action, "commit", strlen("commit")) == 0 ||
                   strcmp(action, "revert") == 0 || strstr(detail, ": Merge made by ") != NULL;
    if (follows)
        return ST_GIT_MOVE_OTHER;
    if (commits && !copies)
        return ST_GIT_MOVE_COMMITS;

    bool is_step_of_rebase = ends_with(action, ")") && !ends_with(action, "(reset)");
    return copies || is_step_of_rebase ? ST_GIT_MOVE_COPIES : ST_GIT_MOVE_OTHER;
}

bool st_git_move_makes_commit(enum st_git_move move)
{
    return move == ST_GIT_MOVE_COMMITS || move == ST_GIT_MOVE_AMENDS || move == ST_GIT_MOVE_COPIES;
}

bool st_git_move_reads_files(struct st_str message)
{
    return st_text_starts(message, "commit") && !st_text_starts(message, "commit (merge)");
}

enum st_code st_git_reflog_read(struct st_git *g, struct st_buf *out)
{
    bool is_read = st_git_read(g, out, "log", "--walk-reflogs", "-z", "--no-show-signature",
                               "--format=%H %gs", "HEAD", "--") ||
                   st_git_no_answer(g, "HEAD");
    return is_read ? ST_OK : g->fault->code;
}

enum st_code st_git_commits_made_here(struct st_git *g, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new();
    if (st_git_reflog_read(g, &log) != ST_OK)
        return g->fault->code;

    st_buf_reset(out);
    for (struct st_str rest = st_buf_str(&log); rest.n > 0;) {
        struct st_str message = st_take_until(&rest, '\0');
        struct st_str commit = st_take_until(&message, ' ');
        if (message.n > 0 && st_git_move_makes_commit(st_git_move_of(message.p)))
            st_buf_printf(out, "%.*s\n", (int)commit.n, commit.p);
    }
    return out->failed ? st_fail(g->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}
