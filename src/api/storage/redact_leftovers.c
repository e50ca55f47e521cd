/* redact_leftovers.c - names the places that may still have a redacted value. */
#include "api/internal/remote_ledger.h"
#include "api/storage/backup_internal.h"
#include "api/storage/redact_internal.h"
#include "base/os/this_process.h"
#include "engine/core/ephemeral.h"
#include "engine/store/archive/archive.h"
#include "engine/sync/sync.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A person waits for the search. Milliseconds. */
#define GIT_SEARCH_MS 10000
/* The newest commits, whose messages are searched to name them. All are in memory at once. */
#define COMMITS_SEARCHED "--max-count=20000"
/* A template puts a value into each commit. More names than these help no one. */
#define COMMITS_NAMED_MAX 20
/* Versions of files whose commits are looked for. Each is an argument of Git. */
#define BLOBS_NAMED_MAX 16

static void tell(const strata_redaction *how, const char *kind, const char *name,
                 const char *advice)
{
    how->leftover(how->arg, &(strata_leftover){kind, name, advice});
}

static void tell_local(const struct st_sweep *w, const strata_redaction *how)
{
    const char *state = w->s->log.dir;
    if (w->keys > 0)
        tell(how, "state", state,
             "an idempotency key or another name in the ledger contains it; Strata never changes "
             "these");
    if (w->set.needed > 0)
        tell(how, "state", state, "a name that Strata needs has it, such as that of an agent");
    if (w->set.old_texts > 0)
        tell(how, "state", state,
             "a tracked file had it under version 0.1.0; Strata cannot change those records");
    bool has_values = w->set.count > w->erasures.order_count;
    if (has_values && st_exists(st_path_in(state, ST_DROPPED_FILE).text))
        tell(how, "file", "(unknown)",
             "this replica has dropped old versions, so it cannot search those of binary files; "
             "run `strata redact` on the other replicas too");
    if (st_lib_has_service(w->s))
        tell(how, "cluster", "etcd",
             "if the ledger had it, the members' write-ahead logs keep it; `strata cluster end` "
             "and a new cluster remove these");
    for (struct st_str rest = st_buf_str(&w->work_files); rest.n > 0;)
        tell(how, "file", st_take_until(&rest, '\0').p,
             "Strata could not remove it there; edit the file");
}

/* The file of names knows a machine of a cluster only by the first half of its id. */
static bool has_written(const strata_replica_info *copies, size_t count, struct st_str id)
{
    for (size_t i = 0; i < count; i++)
        if (strncmp(copies[i].id, id.p, 8) == 0)
            return true;
    return false;
}

/* A copy that only reads has no record here, but an exchange has brought its name. Its confirmation
 * would be a record. */
static int tell_readers(struct st_sweep *w, const strata_redaction *how,
                        const strata_replica_info *copies, size_t count)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = st_sweep_read(w, st_path_in(w->s->log.dir, "names").text, 0, &names);

    for (struct st_str rest = st_buf_str(&names); code == STRATA_OK && rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        struct st_str id = st_take_until(&line, ' ');
        uint64_t replica;
        if (id.n != 16 || !st_parse_hex64(id.p, &replica))
            continue;

        bool is_self = strncmp(w->s->replica_id, id.p, 8) == 0;
        if (!is_self && !st_replica_is_ephemeral(replica) && !has_written(copies, count, id))
            tell(how, "copy", st_lib_replica_name(w->s, replica),
                 "it has only read so far; it redacts at its next sync, and confirms that");
    }
    return code;
}

static int tell_copies(struct st_sweep *w, const strata_redaction *how)
{
    const strata_replica_info *copies = NULL;
    size_t count = 0;
    int code = st_lib_begin(w->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(w->s, st_lib_replicas(w->s, &copies, &count));
    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        bool is_jobs =
            st_replica_is_ephemeral(strtoull(copies[i].id, NULL, 16)); /* see tell_jobs() */
        if (!copies[i].self && !is_jobs && !st_sweep_is_done_by(w, copies[i].id))
            tell(how, "copy", copies[i].name,
                 "it redacts at its next sync, and has not confirmed that yet");
    }
    return code == STRATA_OK ? tell_readers(w, how, copies, count) : code;
}

/* --- Git -------------------------------------------------------------------------------------- */

/* The files in Git that have a value, as options of `git log`. */
struct found_blobs {
    char options[BLOBS_NAMED_MAX][sizeof "--find-object=" + ST_OBJECT_ID_SIZE];
    size_t count;
};

/* `list` has lines of a type and an id. ST_EXISTS: a file or a message has a value. Without `blobs`,
 * the first one ends the search. */
static enum st_code search_objects(struct st_sweep *w, struct st_git *git, char *list,
                                   struct found_blobs *blobs)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_redactions *set = &w->set;
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + GIT_SEARCH_MS;
    bool found = false;
    for (const char *line; (line = strsep(&list, "\n")) != NULL;) {
        struct st_str id = st_str_of(line), object;
        struct st_str type = st_take_until(&id, ' ');
        if (id.n == 0 || st_str_equal(type, ST_STR("tree")))
            continue;
        enum st_code code = st_clock_ms(ST_CLOCK_AWAKE) < until_ms
                                ? st_git_object_read(git, id.p, ST_PIECE_SIZE_MAX, &object)
                                : ST_TIMEOUT;
        if (code != ST_OK)
            return found ? ST_EXISTS : code;

        size_t kept = set->needed + set->old_texts;
        st_buf_truncate(&text, 0);
        st_buf_add_str(&text, object);
        if (st_sweep_lines(w, text.p, text.n) == 0 && set->needed + set->old_texts == kept)
            continue;

        found = true;
        if (blobs == NULL || blobs->count == BLOBS_NAMED_MAX)
            break;
        if (st_str_equal(type, ST_STR("blob")))
            snprintf(blobs->options[blobs->count++], sizeof *blobs->options, "--find-object=%.64s",
                     id.p);
    }

    if (found)
        return ST_EXISTS;
    return text.failed ? ST_NO_MEMORY : ST_OK;
}

static bool repository_of(const strata *s, char out[ST_PATH_SIZE])
{
    if (st_exists(st_path_in(s->log.dir, "../HEAD").text))
        return st_real_path(st_path_in(s->log.dir, "..").text, out);
    return s->dir != NULL && st_find_repository(s->dir, out);
}

static enum st_code search_git(struct st_sweep *w, struct found_blobs *blobs, bool *found)
{
    const char *const args[] = {"cat-file", "--batch-check=%(objecttype) %(objectname)",
                                "--batch-all-objects", "--unordered", NULL};
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    ST_AUTO(st_git_release) struct st_git git = {0};
    char repository[ST_PATH_SIZE];
    struct st_fault fault;
    *found = false;
    if (!repository_of(w->s, repository))
        return ST_OK;
    enum st_code code = st_git_init(&git, st_alloc_libc(), repository, &fault);
    if (code == ST_OK)
        code = st_git_must(&git, &(struct st_git_call){.args = args, .out = &list});
    if (code == ST_OK)
        code = search_objects(w, &git, list.p, blobs);
    *found = code == ST_EXISTS;
    return *found ? ST_OK : code;
}

enum st_code st_sweep_search_git(struct st_sweep *w, bool *found)
{
    return search_git(w, NULL, found);
}

/* `run` commits tracked files, and the lander merges them. So a line of `append` reaches commits.
 * Names those that change one of the blobs, or else the pathspec. */
static void tell_changes(const strata_redaction *how, const char *repository,
                         const struct found_blobs *blobs, const char *pathspec)
{
    const char *args[BLOBS_NAMED_MAX + 16] = {"log",       "--branches",          "--remotes",
                                              "--tags",    "--no-show-signature", "--no-patch",
                                              "--reverse", "--format=%H",         "--full-history"};
    size_t count = 0;
    while (args[count] != NULL)
        count++;
    for (size_t i = 0; i < blobs->count; i++)
        args[count++] = blobs->options[i];
    args[count++] = "--";
    args[count] = pathspec;

    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new();
    ST_AUTO(st_git_release) struct st_git git = {0};
    struct st_fault fault;
    enum st_code code = st_git_init(&git, st_alloc_libc(), repository, &fault);
    if (code == ST_OK)
        code = st_git_must(&git, &(struct st_git_call){.args = args, .out = &log});
    if (code != ST_OK || log.n == 0)
        return;

    struct st_str rest = st_buf_str(&log);
    for (size_t i = 0; i < COMMITS_NAMED_MAX && rest.n > 0; i++) {
        char id[ST_OBJECT_ID_SIZE];
        struct st_str line = st_take_until(&rest, '\n');
        snprintf(id, sizeof id, "%.*s", (int)line.n, line.p);
        tell(how, "commit", id, "it changes a file that has it; Strata changes no commit");
    }

    struct st_pathname user;
    if (st_user_state_dir(&user) && st_exists(st_path_in(user.text, "trees").text))
        tell(how, "repository", st_path_in(user.text, "trees/").text,
             "the worktrees of tasks and checks may have the files of those commits");
}

static bool has_value_with_capitals(struct st_redactions *set, struct st_str subject, size_t start,
                                    size_t count)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_add_str(&text, subject);
    for (size_t i = start; i < start + count && i < text.n; i++)
        text.p[i] = (char)toupper((unsigned char)text.p[i]);
    return st_redactions_count(set, st_buf_str(&text)) > 0;
}

/* {{subject}} puts the first word of a title into lower case, and only a value's hash is known. So this
 * tries each word of the subject with one capital, and with all. */
static bool message_has_value(struct st_redactions *set, const char *message)
{
    struct st_str subject = {message, strcspn(message, "\n")};
    bool found = st_redactions_count(set, st_str_of(message)) > 0;
    for (size_t start = 0; start < subject.n && !found;) {
        size_t size = strcspn(message + start, " \n");
        found = has_value_with_capitals(set, subject, start, 1) ||
                has_value_with_capitals(set, subject, start, size);
        start += size + 1;
    }
    return found;
}

/* `run` and the lander write titles and the rule's template into messages. No sweep changes these. */
static void tell_commits(struct st_sweep *w, const strata_redaction *how, const char *repository)
{
    const char *const args[] = {"log", "--all",          "--no-show-signature", "--encoding=none",
                                "-z",  COMMITS_SEARCHED, "--format=%H%n%B",     NULL};
    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new();
    ST_AUTO(st_git_release) struct st_git git = {0};
    struct st_fault fault;
    enum st_code code = st_git_init(&git, st_alloc_libc(), repository, &fault);
    if (code == ST_OK)
        code = st_git_must(&git, &(struct st_git_call){.args = args, .out = &log});
    if (code != ST_OK)
        return;

    size_t count = 0;
    for (size_t at = 0, size = 0; at < log.n; at += size + 1) {
        char *message = log.p + at;
        size = strlen(message);
        const char *id = strsep(&message, "\n");
        if (message == NULL || !message_has_value(&w->set, message))
            continue;

        count++;
        if (count > COMMITS_NAMED_MAX) {
            tell(how, "commit", id, "its message has it, and those of older commits may too");
            return;
        }
        tell(how, "commit", id,
             "its message has it, also wherever it was pushed; Strata changes no commit");
    }
}

/* The writes of jobs are in the ledger's ref, which a lasting replica redacts. Jobs have a ref of their own only
 * once one of them has published a snapshot, and only a job can replace that ref. */
static void tell_jobs(const struct st_sweep *w, const strata_redaction *how)
{
    char id[17], pattern[64], repository[ST_PATH_SIZE];
    snprintf(id, sizeof id, "%016" PRIx64, ST_EPHEMERAL_REPLICA);
    snprintf(pattern, sizeof pattern, "refs/strata-remote/**/%s*", id);
    if (st_sweep_is_done_by(w, id) || !repository_of(w->s, repository))
        return;

    ST_AUTO(st_buf_release) struct st_buf refs = st_buf_new();
    ST_AUTO(st_git_release) struct st_git git = {0};
    struct st_fault fault;
    bool is_known = st_git_init(&git, st_alloc_libc(), repository, &fault) == ST_OK &&
                    st_git_read(&git, &refs, "for-each-ref", pattern);
    if (!is_known || refs.n > 0)
        tell(how, "copy", ST_EPHEMERAL_NAME,
             "the next CI job replaces the jobs' snapshot on the remote; to do that now, sync, run "
             "`strata init --ephemeral` in a new clone, and sync here again");
}

/* All that this copy has sent or fetched is in its repository too. */
static void tell_git(struct st_sweep *w, const strata_redaction *how)
{
    ST_AUTO(st_buf_release) struct st_buf remotes = st_buf_new();
    char repository[ST_PATH_SIZE];
    struct st_fault fault;
    if (!repository_of(w->s, repository))
        return;

    struct found_blobs blobs = {0};
    for (struct st_str rest = st_buf_str(&w->erasures.paths); rest.n > 0;) {
        char pathspec[ST_PATH_SIZE];
        snprintf(pathspec, sizeof pathspec, ":(top,literal)%s", st_take_until(&rest, '\0').p);
        tell_changes(how, repository, &blobs, pathspec);
    }

    bool found;
    if (search_git(w, &blobs, &found) == ST_OK && !found) {
        tell_commits(w, how, repository);
        return;
    }

    (void)st_sync_remotes(&w->s->log, &remotes, &fault);
    for (char *rest = remotes.failed ? NULL : remotes.p, *name;
         (name = strsep(&rest, "\n")) != NULL;)
        if (name[0] != '\0')
            tell(how, "remote", name,
                 "it keeps what it got until all replicas have synced, and its administrator has "
                 "pruned unreachable objects");
    tell(how, "repository", repository,
         found ? "Git has it in earlier syncs, or in your commits; see `strata help redact`"
               : "Strata could not search all of it; see `strata help redact`");
    tell_commits(w, how, repository);
    if (blobs.count > 0)
        tell_changes(how, repository, &blobs, NULL);
}

/* --- backups ---------------------------------------------------------------------------------- */

static int tell_backups(struct st_sweep *w, const strata_redaction *how)
{
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    char path[ST_PATH_SIZE], missing[ST_PATH_SIZE] = "", later[ST_PATH_SIZE + 2];
    int code = st_sweep_read(w, st_path_in(w->s->log.dir, ST_BACKUP_LIST).text, 0, &list);

    bool has_backed_up = st_exists(st_path_in(w->s->log.dir, "backup.lock").text);
    if (code == STRATA_OK && list.n == 0 && has_backed_up)
        tell(how, "backup", "(unknown)", "the list of backups is lost; replace each older one");

    for (struct st_str rest = st_buf_str(&list); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        uint64_t time_ms;
        if (!st_take_digits(&line, STRATA_NUMBER_MAX, &time_ms) || !st_take_text(&line, "\t") ||
            (w->done_ms != 0 && time_ms >= w->done_ms))
            continue;
        snprintf(path, sizeof path, "%.*s", (int)line.n, line.p);
        snprintf(later, sizeof later, "\t%s\n", path);
        if (memmem(rest.p, rest.n, later, strlen(later)) != NULL)
            continue;
        if (st_exists(path))
            tell(how, "backup", path, "it is older than the redaction; replace it by a new one");
        else
            strcpy(missing, path);
    }
    if (missing[0] != '\0')
        tell(how, "backup", missing,
             "it is no longer there; if you keep it or earlier ones elsewhere, replace them");
    return code;
}

int st_sweep_leftovers(struct st_sweep *w, const strata_redaction *how)
{
    tell_local(w, how);
    (void)st_sweep_kept_files(w, true, how);
    int code = tell_copies(w, how);
    if (code != STRATA_OK)
        return code;
    tell_jobs(w, how);
    tell_git(w, how);
    return tell_backups(w, how);
}
