/* git_maintenance.c - see git_maintenance.h. */
#include "base/git/git_maintenance.h"

#include "base/git/git_internal.h"
#include "base/os/file_replace.h"
#include "base/os/job_note.h"
#include "base/util/alloc.h"

#include <stdlib.h>

/* An hour at six pushes a minute adds about half of the 6,700 loose objects at which Git packs. */
#define INTERVAL_NS (INT64_C(3600) * 1000 * 1000 * 1000)

/* A program that uses the library may end at any time, so a shell does the work. $1 is <state>/sync. */
static const char script[] =
    "refs=$1/gc-refs began=$1/gc-began waiting=$1/gc-waiting\n"
    "ago() { git rev-parse --since=\"$1.ago\" | cut -d= -f2; }\n"
    "names() { git for-each-ref --format='%(refname)' \"$@\"; }\n"
    "setting() { git config --type=\"$1\" --default=\"$3\" \"$2\"; }\n"
    /* Signals and lost races replace tiny commits all the time, so their refs do not count. */
    "list_refs() {\n"
    "  git for-each-ref --format='%(objectname) %(refname:lstrip=-1)' \\\n"
    "    refs/strata refs/strata-remote refs/strata-ledger |\n"
    "    grep -Ev ' (made|signal|heartbeat-.*)$' | tr ' ' '\\n'\n"
    "}\n"
    /* A ref can come and go between two checks. Then only the name of its next generation shows the loss. */
    "has_lost_history() {\n"
    "  [ -e \"$refs\" ] || return 0\n"
    "  echo \"$listed\" | grep -xE '[0-9a-f]{16}-[0-9]+' | grep -qvxFf \"$refs\" && return\n"
    "  grep -xE '[0-9a-f]+' \"$refs\" |\n"
    "    git rev-list -1 --ignore-missing --stdin --not --glob='refs/strata*/*' | grep -q .\n"
    "}\n"
    /* A collection repacks the whole project. So it waits a day for each 100 MB, and a week at most. */
    "must_pause() {\n"
    "  days=$(git count-objects -v | awk '/^size-pack/ { print int($2 / 100000) + 1 }')\n"
    "  [ \"$days\" -le 7 ] || days=7\n"
    "  read -r last <\"$began\" || return\n"
    "  [ \"$last\" -gt \"$(ago \"$days.days\")\" ] && [ \"$last\" -le \"$now\" ]\n"
    "}\n"
    /* A sync fetches the ledger to a ref of its own, so the ledger's two refs can stay on a replaced history. */
    "release_old_ledger() {\n"
    "  made=refs/strata-ledger/made fetched=refs/strata-ledger/fetched\n"
    "  synced=$(names 'refs/strata-remote/**/ledger')\n"
    "  id=$(git rev-parse --verify $fetched)\n"
    "  for ref in $synced; do git cat-file blob \"$ref:replaces\"; done |\n"
    "    awk -v id=\"$id\" 'index(id, $0) == 1' | grep -q . && git update-ref -d $fetched \"$id\"\n"
    "  id=$(git rev-parse --verify $made) || return\n"
    "  git merge-base \"$id\" $synced $(names $fetched)\n"
    "  [ $? != 1 ] || git update-ref -d $made \"$id\"\n"
    "}\n"
    "collect() {\n"
    "  now=$(ago 0.seconds) listed=$(list_refs)\n"
    "  expiry=$(setting expiry-date gc.pruneExpire 2.weeks.ago) && [ \"$expiry\" != 0 ] || return\n"
    /* A running command may have objects that no ref names yet. */
    "  [ \"$expiry\" -lt $((now - 3600)) ] || expiry=$((now - 3600))\n"
    "  if has_lost_history; then lost_at=$now; else lost_at=; echo \"$listed\" >\"$refs\"; fi\n"
    "  [ -n \"$lost_at\" ] || awk \"NF && \\$1 <= $expiry\" \"$waiting\" | grep -q . || return\n"
    "  must_pause && return\n"
    "  echo \"$now\" >\"$began\" || return\n"
    "  for ref in $(names refs/strata refs/strata-remote refs/strata-ledger); do\n"
    "    git reflog expire --expire=all \"$ref\"\n"
    "  done\n"
    /* The user works meanwhile, so this locks none of their refs. */
    "  git -c gc.packRefs=false -c gc.reflogExpire=never -c gc.reflogExpireUnreachable=never \\\n"
    "    -c gc.worktreePruneExpire=never gc --quiet --prune=\"@$expiry +0000\" || return\n"
    "  later=$(awk \"\\$1 > $expiry\" \"$waiting\")\n"
    "  printf '%s\\n' \"$later\" \"$lost_at\" >\"$waiting\"\n"
    "  echo \"$listed\" >\"$refs\"\n"
    "}\n"
    "exec </dev/null >/dev/null 2>&1\n"
    "[ \"$(setting bool maintenance.auto true)\" = true ] || exit\n"
    "[ \"$(setting int gc.auto 1)\" -gt 0 ] || exit\n"
    "{ release_old_ledger; collect; git gc --auto --quiet; } &\n"
    /* The user may ask to wait. But the caller may have leases to renew, so the wait ends after 20 seconds. */
    "[ \"$(setting bool gc.autoDetach true)\" = false ] || exit\n"
    "for _ in $(seq 200); do kill -0 $! && sleep 0.1; done\n";

static void start_script(const struct st_git *git, const char *state_dir)
{
    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    struct st_pathname files = st_path_in(state_dir, "sync");
    const struct st_git_call call = {.args = ST_GIT_ARGS(files.text), .script = script};
    struct st_process shell = {
        .kind = ST_PROCESS_DETACHED,
        .argv = st_git_arguments(git, &call, &memory),
        .environment = {st_git_foreign_variables, st_git_variables(git, &call, NULL, &memory)},
        .dir = git->cwd,
        .closes_other_files = true,
        .mark = ST_MARK_NONE,
    };
    if (shell.argv != NULL)
        (void)st_process_run(&shell);
}

void st_git_maintain_if_due(const char *git_dir, const char *state_dir)
{
    struct st_pathname stamp = st_path_in(state_dir, "sync/maintained");
    int64_t last_ns = st_file_mtime_ns(stamp.text);
    if (llabs(st_clock_ns(ST_CLOCK_WALL) - last_ns) < INTERVAL_NS)
        return;

    /* An agent of a run may be in a sandbox, whose end would kill the collection. */
    struct st_job_note note;
    if (st_job_note_of_caller(state_dir, NULL, &note))
        return;

    /* The first hour counts from the first call, so a short-lived clone never pays for this. */
    bool is_stamped = st_file_write(stamp.text, ST_FILE_OVERWRITE, ST_STR(""));
    if (!is_stamped || last_ns == 0)
        return;

    struct st_fault ignored;
    struct st_git git;
    if (st_git_init(&git, st_alloc_libc(), git_dir, &ignored) == ST_OK)
        start_script(&git, state_dir);
}
