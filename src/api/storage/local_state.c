/* local_state.c - see local_state.h. */
#include "api/storage/local_state.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#include <fnmatch.h>
#include <stdio.h>

/* clang-format off */
static const struct st_local_row in_state[] = {
    /* the records and the ledger */
    {"identity", ST_EXPORT, ST_NO_TEXT, "The workspace, replica and current epoch."},
    {"log/", ST_EXPORT, ST_OWN_STEP, "The write-ahead logs, including those received."},
    {"snapshot/ archive/", ST_COPY, ST_OWN_STEP,
     "The compacted records, with a spare for `doctor --fix`; old records, which you can move elsewhere."},
    {"strong/identity strong/log/", ST_EXPORT, ST_OWN_STEP, "The ledger."},
    {"quarantine/", ST_COPY, ST_SWEEP_RECORDS, "Damaged log data; never emptied automatically."},
    {"strong/quarantine/", ST_OMIT, ST_SWEEP_ENTRIES, "The same for the ledger."},
    {"strong/ index*", ST_OMIT, ST_OWN_STEP, "The coordinator role, and the indexes."},
    {"page witness/ unused volume", ST_OMIT, ST_NO_TEXT, "What [reveals a restore](../internals/format.md#epochs)."},
    {"version mend waiting", ST_OMIT, ST_NO_TEXT,
     "The Strata version recorded in this epoch (again, if lost); a forked log's repair plan; how many records lack a predecessor."},
    {"mended names", ST_COPY, ST_NO_TEXT, "Where repaired logs were cut; the replicas' names."},
    {"schedule failed-commands once-tools* redacted", ST_COPY, ST_NO_TEXT, "Caches."},
    {"archive-rule*", ST_COPY, ST_NO_TEXT, "Automatic archiving, its last output, and when it last waited."},
    {"redactions backups", ST_COPY, ST_NO_TEXT,
     "The redaction patterns, whose loss `doctor` reports and `redact` repairs; the backups that `redact` lists."},
    {"rewritten dropped redact-cluster", ST_COPY, ST_NO_TEXT,
     "Marks that make sync republish after a redaction, a ledger shrink or dropped versions."},

    /* other machines */
    {"sync/remotes git-records joining shared-folder left", ST_COPY, ST_NO_TEXT, "Approved remotes, and how this replica shares."},
    {"sync/* arriving/", ST_OMIT, ST_OWN_STEP,
     "What other replicas have, their services' heartbeats, which remotes are public, and partly received data. "
     "Without `taken-*` and `published`, a sync reads commits again."},
    {"sync-watch clock-differs disk-full", ST_OMIT, ST_NO_TEXT,
     "The running service's version and last outcome; since when the clock or the disk has had trouble."},
    {"sync-unit", ST_OMIT, ST_NO_TEXT, "Where this directory was when it got its service, so that a move is noticed."},
    {"cluster/", ST_OMIT, ST_NO_TEXT,
     "The ledger's Git remote, or this machine's cluster ID, sockets and status. "
     "With `keys.json`, an older machine list cannot readmit a machine."},
    {"job", ST_OMIT, ST_NO_TEXT,
     "The CI job that [created this clone](../internals/ephemeral-design.md#the-next-job-in-the-same-folder). "
     "Without it, `init --ephemeral` starts afresh."},
    {"requests.db*", ST_OMIT, ST_UNREACHED,
     "Cached responses, and the times of the newest request and the newest lost one. "
     "After a loss, a retry runs again, and `doctor` warns."},

    /* agents */
    {"agents/ sessions/", ST_OMIT, ST_NO_TEXT,
     "Agents' processes, and sessions' names. Without them, a dead client's claims last until their leases expire, "
     "and only sessions with a claim keep their names."},
    {"told-*/ alone/ idle/ tool-calls/", ST_OMIT, ST_NO_TEXT,
     "What hooks have told each agent, which hook may wake it, and unfinished calls of once-only tools."},
    {"board/ reads/ addresses/", ST_COPY, ST_NO_TEXT, "Agents' heartbeats; what they have read; those of OpenClaw's Gateway."},
    {"turns/", ST_COPY, ST_NO_TEXT, "The last run of each scheduled job that OpenClaw's Gateway has begun or skipped."},
    {"plugin/ wired memory-files", ST_COPY, ST_NO_TEXT,
     "The plugin and the changes of `init --agents`; what `mcp --memory` has imported."},
    {"output/", ST_COPY, ST_SWEEP_OUTPUT, "Output logs."},
    {"attempts/", ST_OMIT, ST_SWEEP_TRANSCRIPTS, "Transcripts."},
    {"results/ runs/", ST_COPY, ST_SWEEP_BYTES,
     "Results of `once` that have not reached a Git remote; recent runs, for [their reports](report.md)."},
    {"work/", ST_OMIT, ST_SWEEP_BYTES,
     "Workers' checkpoints, locks and last answers, the rules that `run` has offered, and a failing check's output."},
    {"cost-totals", ST_COPY, ST_NO_TEXT,
     "Each conversation's booked cost, without which a resumed one is overcounted."},
    {"landing-texts", ST_COPY, ST_NO_TEXT, "Checksums that reveal outdated landing rules."},

    /* shared files */
    {"views/kept/", ST_COPY, ST_DELETE_IF_FOUND, "What views once showed."},
    {"views/missing/", ST_COPY, ST_SWEEP_BYTES, "Lines whose removal waits for you."},
    {"views/aside/", ST_COPY, ST_SWEEP_OR_REPORT, "Texts that Strata could not record; never emptied automatically."},
    {"views/appended/ views/archive-folders views/plain-text views/missed-*", ST_COPY, ST_NO_TEXT,
     "Files that `append` has added to; the archives, and the plain texts of encrypted files, that you have allowed; records that grants awaited in vain."},
    {"views/strata-* views/ended-exceptions views/rules-changed project-rules", ST_COPY, ST_NO_TEXT,
     "Rules that are not in `.git/info` yet, because of a restore or a sandbox; exceptions that `track` has ended; "
     "a mark that a linked worktree has changed rules."},
    {"views/private* views/grants/ views/refused/", ST_OMIT, ST_NO_TEXT,
     "Fingerprints of private files; since when this machine has its open grants; which it was refused."},
    {"memory-requests/ memory-mirrors/ memory-too-long/", ST_COPY, ST_NO_TEXT,
     "Which clone has [which project's memory](project-memory.md), and which combined index is too long."},

    {"migrated", ST_OMIT, ST_NO_TEXT, "A mark that all files here have today's form. Without it, the next command checks that again."},
    {".gitignore", ST_COPY, ST_NO_TEXT, "Keeps the state out of commits."},
    {"*.lock landers/ *.new", ST_OMIT, ST_NO_TEXT, "A lock for each activity and merge queue process; unfinished writes."},
    {0},
};

static const struct st_local_row in_views[] = {
    {"files tracked ignore-rules ignored-shared", ST_COPY, ST_NO_TEXT, "The lists of views, of tracked files with their exceptions, of ignore rules, and of the shared files that those match."},
    {"displaced/", ST_OMIT, ST_SWEEP_OR_DELETE, "Replaced files to which a program may still write."},
    {"git-position git-index* git-unstaged git-merge pulled-*", ST_COPY, ST_NO_TEXT,
     "Where Git was at the last update, its index, what has yet to be staged, the merge driver's last run, and a queue's last recorded commit."},
    {"queue-shown-*", ST_OMIT, ST_NO_TEXT, "Up to which event a queue is up to date."},
    {"new-folders unreceived guessed", ST_COPY, ST_NO_TEXT,
     "Folders that wait until they are quiet; shared files that a directory lacks; files that a guess has changed."},
    {"named-local erased-untold outside-*", ST_COPY, ST_NO_TEXT, "Which notices Strata has given, or still owes."},
    {"skill-links-* ignored-names", ST_COPY, ST_NO_TEXT,
     "A client's links to skills; a cache of what Git ignores."},
    {"kept-from-git", ST_OMIT, ST_NO_TEXT, "A cache of the names that Git is to ignore."},
    {"edited lent ignored-by-*", ST_OMIT, ST_NO_TEXT, "In a linked worktree: whether it has edits, what it has inherited, and what commits leave out."},
    {"marks/", ST_OMIT, ST_NO_TEXT, "Who has read a tracked file, who is about to write it, and when agents' shell commands ran."},
    {"lock exclude.lock busy writing creating ignoring-*/ *.new", ST_OMIT, ST_NO_TEXT, "Locks, and work in progress."},
    {0},
};

static const struct st_local_row in_git[] = {
    {"info/strata-exceptions info/strata-ignore-rules info/strata-project-rules", ST_EXPORT, ST_NO_TEXT,
     "The [rules that keep files local](shared-files.md#exceptions)."},
    {"info/strata-project-owners", ST_OMIT, ST_NO_TEXT, "The [owners](project-memory.md#choosing-projects) that you have agreed to."},
    {"info/strata-projects/", ST_OMIT, ST_NO_TEXT, "The names of Claude Code's projects, so that rules can follow them; which memory may be another project's."},
    {"strata-links strata-attributes", ST_OMIT, ST_NO_TEXT,
     "The [links that Strata follows](../internals/followed-links.md), and a [guard against commits](share.md#commits-in-the-home)."},
    {"strata-hooks* strata-guard strata-refused-* strata-told strata-wrote strata-restored strata-reset strata-first-write strata-written-index", ST_OMIT, ST_NO_TEXT,
     "The marks of the [Git hooks](git.md#the-hooks)."},
    {"strata-landing/ strata-setup strata-submodules strata-ignored strata-checked strata-included strata-installed* strata-single-use", ST_OMIT, ST_NO_TEXT,
     "Notes of the merge queue and of `run`."},
    {"strata-edited/", ST_OMIT, ST_UNREACHED, "Agents' [edits of included files](worktrees.md#what-is-committed); never emptied automatically."},
    {"strata-members strata-member strata-composed strata-move strata-import.lock", ST_OMIT, ST_NO_TEXT,
     "What a task with [several repositories](../guides/several-repositories.md) stands on, and the journal of its landing."},
    {"strata-conflicts/ strata.replaced-*/ .strata-restoring/", ST_OMIT, ST_UNREACHED,
     "Conflicted files during a worktree's setup; the states that `restore` has replaced or is unpacking."},
    {0},
};

static const struct st_local_row in_user[] = {
    {"serve/ landing/", ST_OMIT, ST_UNREACHED,
     "The dashboard's port and key, and notification destinations; landing rules, and the approved [rules file](rules-file.md)."},
    {"cluster/", ST_OMIT, ST_UNREACHED, "Cluster keys and settings, and etcd's data."},
    {"trees/ composed/ slots/", ST_OMIT, ST_UNREACHED, "The worktrees of tasks and checks, the combined history of several repositories, and the locks behind `STRATA_SLOT`."},
    {"migrated", ST_OMIT, ST_NO_TEXT, "A mark that all files here have today's form."},
    {"shared-folders/", ST_OMIT, ST_NO_TEXT, "Which workspace shares each folder."},
    {"codex*/ copilot/ gemini/ openclaw*/ opencode/", ST_OMIT, ST_NO_TEXT, "Which workspaces need a client's setup."},
    {0},
};
/* clang-format on */

const struct st_local_row *st_local_rows(enum st_local_place place)
{
    static const struct st_local_row *const rows[] = {[ST_IN_STATE] = in_state,
                                                      [ST_IN_VIEWS] = in_views,
                                                      [ST_IN_GIT] = in_git,
                                                      [ST_IN_USER] = in_user};
    return rows[place];
}

static bool covers(struct st_str name, const char *path)
{
    char pattern[ST_PATH_SIZE];
    bool is_folder = name.p[name.n - 1] == '/';
    snprintf(pattern, sizeof pattern, "%.*s", (int)name.n - is_folder, name.p);
    return fnmatch(pattern, path, FNM_PATHNAME | FNM_LEADING_DIR) == 0;
}

const struct st_local_row *st_local_row_of(enum st_local_place place, const char *path)
{
    for (const struct st_local_row *row = st_local_rows(place); row->names != NULL; row++)
        for (struct st_str rest = st_str_of(row->names); rest.n > 0;)
            if (covers(st_take_until(&rest, ' '), path))
                return row;

    struct st_str below = st_str_of(path);
    if (place != ST_IN_STATE || !st_take_text(&below, "views/"))
        return NULL;
    if (st_text_starts(below, "tree-"))
        (void)st_take_until(&below, '/');
    return st_local_row_of(ST_IN_VIEWS, below.p);
}
