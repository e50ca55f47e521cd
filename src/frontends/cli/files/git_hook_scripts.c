/*
 * git_hook_scripts.c - see git_hook_scripts.h.
 *
 * Git runs some hooks many times in one command, so the scripts start hardly any process. They may stand above
 * the user's own lines, so only a guard may exit or fail. Git runs them at the top of the worktree, and sets
 * GIT_DIR unless that is .git.
 */
#include "frontends/cli/files/git_hook_scripts.h"

#include "api/internal/front_files.h"
#include "api/internal/front_git.h"
#include "frontends/cli/files/commit_guard.h"

#include <string.h>

#define AFTER_FETCH   "git-fetch"
#define BEFORE_MERGE  "git-merge"
#define BEFORE_REBASE "git-rebase"
#define BEFORE_STASH  "git-stash"
#define AFTER_PULL    "git-pulled"

/* clang-format off */
#define CALL(arguments) "[ ! -x \"$strata\" ] || \"$strata\" " arguments " </dev/null || :"
#define IN_GIT(name)    "\"${GIT_DIR:-.git}/" name "\""
#define RENEW(mark)     "echo 2>/dev/null >" IN_GIT(mark) " || :"
#define FIRST_WRITE     IN_GIT(ST_GIT_FIRST_WRITE_MARK)
#define WRITTEN_INDEX   IN_GIT(ST_GIT_WRITTEN_INDEX)
/* Git has created its file `older` before it began to write. */
#define MARK_WRITE(mark, older) \
    "    [ -e " FIRST_WRITE " ] || ln " IN_GIT(older) " " FIRST_WRITE " 2>/dev/null || :\n" \
    "    " RENEW(mark) "\n"

/* Git may move each remote branch in a transaction of its own, and one update serves them all. So a mark names the
 * Git process. Containers reuse its id, but on Linux its directory is dated when it is first looked up. */
#define GIT_PROCESS "\"$strata_process\""
#define SERVED_MARK IN_GIT(GIT_HOOKS_SERVED_FILE)
#define MARK_SERVED "[ -d " GIT_PROCESS " ] || :; echo \"$PPID\" 2>/dev/null >" SERVED_MARK " || :"
#define IS_SERVED \
    "read -r served 2>/dev/null <" SERVED_MARK " && [ \"$served\" = \"$PPID\" ] && " \
    "[ ! " GIT_PROCESS " -nt " SERVED_MARK " ]"

const struct git_hook git_hooks[GIT_HOOK_COUNT] = {
    [GIT_PRE_PUSH] = {
        .name = "pre-push",
        .serves_lfs = true,
        .purpose = "sends the records before the commits",
        .sign = "--before-push",
        .script = CALL("sync \"$1\" --before-push") "\n" MARK_SERVED,
        /* The user's lines may need the same input. */
        .guard =
            "\nstrata_refs=$(cat)\n"
            "[ ! -x \"$strata\" ] || printf '%s\\n' \"$strata_refs\" | \"$strata\" hook " GUARD_PUSH_HOOK " || exit 1\n"
            "[ -z \"$strata_refs\" ] || exec <<END\n$strata_refs\nEND\n",
    },
    /* A pull overwrites a file that an edit has made equal to HEAD again. So does a merge, long after its fetch.
     * It sets ORIG_HEAD before it writes files, whereas a rebase does that afterwards.
     * A new remote branch concerns the files only in a pull, or if HEAD has its name. A reftable hides that name.
     * A rebase that has no commit to copy runs no post-rewrite hook, so its end is found here.
     * Git stores a stash before it resets the files. After its pop, they get what a pull has had to leave out. */
    [GIT_REFERENCE_TRANSACTION] = {
        .name = "reference-transaction",
        .purpose = "records edits before a pull",
        .sign = "name=" AFTER_FETCH,
        .reads_input = true,
        /* Only `git commit` sets the date and no action. A refusal would leave a pull or rebase half done. */
        .guard =
            "if [ \"$1\" = prepared ] && [ -n \"$GIT_AUTHOR_DATE\" ] && [ -z \"$GIT_REFLOG_ACTION\" ]; then\n"
            "    [ ! -x \"$strata\" ] || \"$strata\" hook " GUARD_COMMIT_HOOK " || exit 1\n"
            "fi\n",
        .script =
            "rebase=${GIT_DIR:-.git}/rebase-merge\n"
            "[ -d \"$rebase\" ] || rebase=${GIT_DIR:-.git}/rebase-apply\n"
            "while [ \"$1\" = committed ] && read -r old commit ref; do\n"
            "    case $ref:$GIT_REFLOG_ACTION in\n"
            "    refs/remotes/*)\n"
            "        read -r head 2>/dev/null <" IN_GIT("HEAD") " || :\n"
            "        case $old:$GIT_REFLOG_ACTION:$head in\n"
            "        *[!0]*:*:ref:* | *:pull* | */\"${ref##*/}\" | */.invalid) ;;\n"
            "        *:ref:*) continue ;;\n"
            "        esac\n"
            "        if " IS_SERVED "; then break; fi\n"
            "        " MARK_SERVED "\n"
            "        name=" AFTER_FETCH " ;;\n"
            "    ORIG_HEAD:merge* | ORIG_HEAD:pull*)\n"
            "        [ ! -d \"$rebase\" ] || break\n"
            "        name=" BEFORE_MERGE " ;;\n"
            "    ORIG_HEAD:*)\n"
            "        " RENEW(ST_GIT_RESET_MARK) "\n"
            "        continue ;;\n"
            "    refs/stash:*)\n"
            "        rm -f " WRITTEN_INDEX " 2>/dev/null || :\n"
            "        case $commit in\n"
            "        *[!0]*) name=" BEFORE_STASH " ;;\n"
            "        *) name=" AFTER_PULL " ;;\n"
            "        esac ;;\n"
            "    refs/heads/*)\n"
            "        read -r onto 2>/dev/null <\"$rebase/onto\" || continue\n"
            "        read -r branch 2>/dev/null <\"$rebase/head-name\" || continue\n"
            "        [ \"$ref $commit\" = \"$branch $onto\" ] || continue\n"
            "        name=" AFTER_PULL " ;;\n"
            "    *) continue ;;\n"
            "    esac\n"
            "    " CALL("hook $name") "\n"
            "    break\n"
            "done",
    },
    /* For `git restore`, the next hook is told that no file was written, or does not run at all. */
    [GIT_POST_CHECKOUT] = {
        .name = "post-checkout",
        .serves_lfs = true,
        .purpose = "notes that Git has restored files",
        .sign = ST_GIT_RESTORE_MARK,
        .script =
            "if [ \"$3\" = 0 ]; then\n"
                MARK_WRITE(ST_GIT_RESTORE_MARK, "index")
            "fi",
    },
    /* `git commit PATH` claims to have written files when it has only built its temporary index.
     * `git restore --patch` claims to have written none, so only its command line tells. */
    [GIT_POST_INDEX_CHANGE] = {
        .name = "post-index-change",
        .purpose = "notes whether Git has written files",
        .sign = ST_GIT_WRITE_MARK,
        .script =
            "if [ \"$1\" = 1 ] && [ ! -e " IN_GIT("next-index-$PPID.lock") " ]; then\n"
            "    ln -f " IN_GIT("index") " " WRITTEN_INDEX " 2>/dev/null || :\n"
                MARK_WRITE(ST_GIT_WRITE_MARK, "index")
            "fi\n"
            "case ${strata_parent:-} in *gitrestore*-p* | *gitcheckout*-p*)\n"
                MARK_WRITE(ST_GIT_WRITE_MARK, "HEAD")
            "esac\n"
            RENEW(ST_GIT_INDEX_MARK),
    },
    [GIT_PRE_REBASE] = {
        .name = "pre-rebase",
        .purpose = "records edits before a rebase",
        .sign = "hook " BEFORE_REBASE,
        .script = CALL("hook " BEFORE_REBASE),
    },
    /* A commit may lag behind the records. Without these two, the next reader would get its text. */
    [GIT_POST_MERGE] = {
        .name = "post-merge",
        .serves_lfs = true,
        .purpose = "writes the shared texts after a pull",
        .sign = AFTER_PULL,
        .script = "[ \"$1\" != 0 ] || " CALL("hook " AFTER_PULL),
    },
    [GIT_POST_REWRITE] = {
        .name = "post-rewrite",
        .purpose = "writes the shared texts after a rebase",
        .sign = AFTER_PULL,
        .script = "[ \"$1\" != rebase ] || " CALL("hook " AFTER_PULL),
    },
};
/* clang-format on */

uint64_t git_hooks_checksum(void)
{
    uint64_t sum = 0;
    for (const struct git_hook *hook = git_hooks; hook < git_hooks + GIT_HOOK_COUNT; hook++) {
        sum += st_checksum(hook->script, strlen(hook->script));
        if (hook->guard != NULL)
            sum += st_checksum(hook->guard, strlen(hook->guard));
    }
    return sum;
}

bool git_hook_run(struct cli *c, const char *name)
{
    if (strcmp(name, AFTER_FETCH) == 0)
        c->git_caller = ST_CALLED_BY_FETCH;
    else if (strcmp(name, BEFORE_MERGE) == 0)
        c->git_caller = ST_CALLED_BY_MERGE;
    else if (strcmp(name, BEFORE_REBASE) == 0)
        c->git_caller = ST_CALLED_BEFORE_REBASE;
    else if (strcmp(name, BEFORE_STASH) == 0)
        c->git_caller = ST_CALLED_BEFORE_STASH;
    else if (strcmp(name, AFTER_PULL) == 0)
        c->git_caller = ST_CALLED_AFTER_PULL;
    else
        return false;

    if (cli_open(c) != 0 || c->s == NULL)
        return true;
    (void)st_files_catch_up(c->s);
    cli_notices(c);

    /* Received lines would be local changes to the pull, so the command must not end with an update. */
    strata_close(c->s);
    c->s = NULL;
    return true;
}
