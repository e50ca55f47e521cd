/* users_git.c - see users_git.h. */
#include "api/files/git/users_git.h"

#include "api/files/git/dotfiles.h"

#include <inttypes.h>

#define RUNNING_MS_MAX (5 * 60 * 1000)
#define JUST_BEGUN_MS  2000
/* Looking costs a call for each process of the machine. Git needs longer than this before it changes a file,
 * and one more millisecond to read so many entries of its index. */
#define LOOK_PERIOD_MS 5
#define ENTRIES_PER_MS 2000

static struct st_running_git find(strata *s)
{
    struct st_files *f = s->files;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (now_ms - f->running_git_seen_ms < LOOK_PERIOD_MS + f->registry.count / ENTRIES_PER_MS)
        return f->running_git;

    /* A job or a task's worktree may be gone in a minute, and its edits with it. */
    bool is_lasting = st_files_is_main_worktree(s) && !st_log_is_ephemeral(&s->log);
    f->running_git = is_lasting ? st_git_find_running(f->root) : (struct st_running_git){0};

    struct st_pathname dotfiles = st_dotfiles_top(s);
    if (is_lasting && f->running_git.command == NULL && dotfiles.text[0] != '\0')
        f->running_git = st_git_find_running(dotfiles.text);
    f->running_git_seen_ms = st_clock_ms(ST_CLOCK_AWAKE);
    return f->running_git;
}

bool st_users_git_is_running(strata *s)
{
    struct st_running_git git = find(s);
    return git.command != NULL && git.age_ms < RUNNING_MS_MAX;
}

bool st_users_git_has_just_begun(strata *s)
{
    struct st_running_git git = find(s);
    return git.command != NULL && git.age_ms < JUST_BEGUN_MS;
}

bool st_users_git_has_interfered(strata *s)
{
    return s->files->told_git_process != 0 || st_users_git_is_running(s);
}

void st_users_git_tell(strata *s)
{
    struct st_files *f = s->files;
    struct st_running_git git = f->running_git;
    if (git.command == NULL || git.process == f->told_git_process || f->caller != ST_CALLED_BY_USER)
        return;

    f->told_git_process = git.process;
    st_lib_notice(s,
                  "`git %s` is running here (process %" PRIu32 "), so the shared files get no "
                  "changes until it has ended, or for five minutes at most",
                  git.command, git.process);
}
