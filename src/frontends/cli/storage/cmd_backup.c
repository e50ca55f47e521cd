/* cmd_backup.c - strata backup, strata restore. */
#include "api/internal/file_history.h"
#include "api/internal/front_files.h"
#include "api/internal/remote_ledger.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/cli/storage/lost_guards.h"

#include <ctype.h>
#include <inttypes.h>

/* For one answer of a remote. A person waits, and a later sync does the same work. */
#define REMOTE_MS 120000
/* Backups of one workspace in one directory and second: more than it has machines. */
#define NAMES_MAX 99

static const struct cli_option opt_overwrite = {"--overwrite", 0, NULL,
                                                "replace FILE, once the new backup is verified", 0};
static const struct cli_option opt_replace_state = {"--replace", 0, NULL,
                                                    "if there is a state, move it aside", 0};
static const struct cli_option opt_other_project = {
    "--other-project", 0, NULL, "with --replace: even if the backup is of another project", 0};
static const struct cli_option opt_decide = {
    "--decide", 0, NULL,
    "make this replica the coordinator, because the old one is lost "
    "(operators only)",
    0};
static const struct cli_option opt_offline = {"--offline", 0, NULL,
                                              "do not ask the remotes for newer records", 0};

static json_t *backup_json(const char *file, const strata_backup_info *b)
{
    return json_pack("{s:o,s:I,s:s,s:s,s:s,s:s,s:I,s:I}", "file", cli_string(file), "bytes",
                     (json_int_t)b->size, "time", say_stamp(b->time_ms).text, "workspace",
                     b->workspace, "name", b->name, "digest", b->digest, "records",
                     (json_int_t)b->records, "position", (json_int_t)b->position);
}

static const char *content_of(struct cli *c, const strata_backup_info *b)
{
    return cli_format(c, "%s and %s of %s, as of %s",
                      say_count(b->records, "record", "records").text,
                      say_count(b->position, "ledger entry", "ledger entries").text, b->name,
                      say_stamp(b->time_ms).text);
}

/* The last part of the project's path, in characters that need no quoting on any file system. */
static const char *project_word(struct cli *c)
{
    char dir[STRATA_PATH_SIZE];
    strata_project_dir(c->s, dir);
    const char *slash = strrchr(dir, '/');

    char *word = cli_format(c, "%.40s", slash != NULL ? slash + 1 : dir);
    for (char *p = word; *p != '\0'; p++)
        if (!isalnum((unsigned char)*p) && *p != '-')
            *p = '_';
    return word;
}

/* Each backup gets a name of its own. Two projects may have one name, so it has the workspace too. */
static int back_up_into(struct cli *c, const char *dir, const char **file, strata_backup_info *b)
{
    strata_status status;
    int code = strata_status_get(c->s, &status);
    if (code != STRATA_OK)
        return code;

    char t[OUT_STAMP_SIZE];
    out_stamp(out_now_ms(), t);
    const char *start = cli_format(c, "%s%sstrata-%.10s-%.2s%.2s%.2s-%s-%.8s", dir,
                                   out_ends_with(dir, "/") ? "" : "/", t, t + 11, t + 14, t + 17,
                                   project_word(c), status.workspace);

    *file = cli_format(c, "%s.tar.gz", start);
    code = strata_backup(c->s, *file, false, b);
    for (int number = 2; code == STRATA_EXISTS && number <= NAMES_MAX; number++) {
        *file = cli_format(c, "%s_%d.tar.gz", start, number);
        code = strata_backup(c->s, *file, false, b);
    }
    return code;
}

static int cmd_backup(struct cli *c)
{
    strata_backup_info b;
    const char *file = c->args[0];
    if (strcmp(file, "-") == 0)
        return cli_usage(c, "a backup is read back to verify it, so it needs a file");

    if (st_files_catch_up(c->s) != STRATA_OK)
        cli_warn(c, "the backup may lack the latest edits: %s", strata_last_error(c->s)->message);

    int code = st_is_directory(file) ? back_up_into(c, c->args[0], &file, &b)
                                     : strata_backup(c->s, file, cli_given(c, &opt_overwrite), &b);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, backup_json(file, &b));
    return cli_done(c, file, "wrote and verified %s, %" PRIu64 " kB: %s", file,
                    (b.size + 999) / 1000, content_of(c, &b));
}

/* --- restoring -------------------------------------------------------------------------------- */

static void say(const struct cli *c, const char *text)
{
    if (!c->json && !c->quiet)
        cli_line("%s", text);
}

static void report_replaced(struct cli *c, const strata_restore_result *r)
{
    if (r->replaced[0] != '\0')
        say(c, cli_format(c, "the earlier state is now %s", r->replaced));
    if (r->newer > 0)
        say(c, cli_format(c, "newer records there: %" PRId64 "; to get them, run `%s`", r->newer,
                          cli_shell_line(
                              c, (const char *[]){"strata", "merge-state", r->replaced, NULL})));
    if (r->unredacted)
        cli_warn(
            c, "the backup is older than a redaction, so the secret may be back; redact it again");
}

static int add_remote(void *list, const char *remote)
{
    return cli_append(list, json_pack("{s:o,s:n}", "remote", cli_string(remote), "received"));
}

/* Sends nothing, so that a trial restore leaves no trace there. */
static json_t *receive_from_remotes(struct cli *c)
{
    json_t *remotes = cli_array(c);
    (void)strata_sync_remotes(c->s, add_remote, remotes);
    for (size_t i = 0; i < json_array_size(remotes); i++) {
        json_t *entry = json_array_get(remotes, i);
        const char *name = json_string_value(json_object_get(entry, "remote"));
        strata_sync_options o = {.size = sizeof o,
                                 .dir = c->dir,
                                 .remote = name,
                                 .take_only = true,
                                 .network_ms = REMOTE_MS};
        strata_sync_result got;
        if (cli_given(c, &opt_offline)) {
            say(c, cli_format(c, "%s may have newer records: `strata sync` brings them", name));
        } else if (strata_sync(c->s, &o, &got) != STRATA_OK) {
            cli_warn(c, "%s may have newer records, so run `strata sync` later: %s", name,
                     strata_last_error(c->s)->message);
        } else {
            (void)json_object_set_new(entry, "received", json_integer((json_int_t)got.taken));
            say(c, cli_format(c, "newer records received from %s: %" PRIu64, name, got.taken));
        }
    }
    return remotes;
}

static void report_copies(struct cli *c)
{
    strata_status status;
    char age[OUT_AGE_SIZE];
    if (strata_status_get(c->s, &status) != STRATA_OK)
        return;
    for (size_t i = 0; i < status.replica_count; i++) {
        const strata_replica_info *copy = &status.replicas[i];
        out_age(out_now_ms(), copy->last_ms, age);
        if (!copy->self)
            say(c, cli_format(
                       c, "the replica %s may have newer records; its last one here was written %s",
                       copy->name[0] != '\0' ? copy->name : copy->id, age));
    }
}

/* Only an earlier state of the same workspace can tell which they are. */
static void report_lost_guards(struct cli *c, const strata_restore_result *r)
{
    bool is_comparable = r->replaced[0] != '\0' && r->newer >= 0;
    if (is_comparable && cli_warn_of_lost_guards(c, r->replaced))
        return;

    say(c, "pauses, rules and revocations of access tokens that are newer than the backup may be "
           "gone: check `strata rules`, `strata status` and `strata access list`");
}

static const char *ledger_words(strata *s, const strata_restore_result *r, bool forced)
{
    if (st_lib_carries_records(s))
        return "the ledger is on the Git remote, so no once-only operation runs again";
    if (forced)
        return "this replica is now the coordinator; an idempotency key that it does not know is "
               "in doubt: see `strata help coordinator clear`; budgets are frozen until `strata "
               "budget confirm`";
    if (r->ledger_kept)
        return "the ledger was intact, and stays as it was: no once-only operation runs again";
    if (r->backup.in_cluster)
        return "this replica is not in the cluster, and is not the coordinator: `strata cluster "
               "join` brings all that is newer, or `strata sync` if the ledger is on a Git remote; "
               "if all machines are lost, an operator can run `strata coordinator move --force`";
    if (r->backup.decided)
        return "claims, locks and `once` are unavailable, as the original replica may still be the "
               "coordinator; if it is lost, an operator can run `strata coordinator move --force`";
    return "another replica is the coordinator for claims, locks and `once`";
}

/* The records of remotes come first, so that newer lines in tracked files are not recorded again. */
static int carry_on(struct cli *c, const strata_restore_result *r, const char *person)
{
    strata_options options = cli_open_options(c);
    strata_error error;
    options.state_dir = r->state_dir;
    int code = strata_open(c->dir, &options, &c->s, &error);
    if (code != STRATA_OK)
        return cli_error(c, STRATA_OUTCOME_UNKNOWN, error.hint,
                         "the backup is restored, but the workspace does not open: %s",
                         error.message);
    (void)strata_next_notice(c->s); /* that the state is a copy */
    json_t *remotes = receive_from_remotes(c);
    if (strata_files_update(c->s, STRATA_FILES_RENDER, NULL) != STRATA_OK)
        cli_warn(c, "the files of the worktree were not updated: %s",
                 strata_last_error(c->s)->message);
    report_copies(c);
    report_lost_guards(c, r);
    bool forced = person != NULL && strata_coordinator_here(c->s) != STRATA_OK;
    if (forced && strata_coordinator_force(c->s, person, "restored from a backup") != STRATA_OK)
        return cli_error(c, STRATA_OUTCOME_UNKNOWN, NULL,
                         "the backup is restored, but this replica is not the coordinator: %s",
                         strata_last_error(c->s)->message);
    say(c, ledger_words(c->s, r, forced));
    if (!c->json)
        return 0;
    return cli_pack(c, "{s:o,s:o,s:o?,s:o?,s:O,s:b,s:b}", "backup",
                    backup_json(c->args[0], &r->backup), "state_dir", cli_string(r->state_dir),
                    "replaced", r->replaced[0] != '\0' ? cli_string(r->replaced) : NULL, "newer",
                    r->newer >= 0 ? json_integer(r->newer) : NULL, "remotes", remotes,
                    "ledger_kept", r->ledger_kept, "here",
                    strata_coordinator_here(c->s) == STRATA_OK);
}

static int report_whole(struct cli *c, const strata_backup_info *b,
                        const strata_restore_origin *origin)
{
    bool named = origin->project[0] != '\0';
    if (c->json) {
        json_t *backup = backup_json(c->args[0], b);
        (void)json_object_set_new(backup, "project",
                                  named ? cli_string(origin->project) : json_null());
        (void)json_object_set_new(backup, "other_project", json_boolean(origin->foreign));
        return cli_pack(c, "{s:o}", "backup", backup);
    }

    if (origin->foreign)
        cli_warn(c, "this directory has the data of another project");
    cli_done(c, NULL, "%s is intact: %s", c->args[0], content_of(c, b));
    if (named)
        return cli_done(c, NULL, "its project is %s, workspace %s", origin->project, b->workspace);
    return cli_done(c, NULL, "its workspace is %s", b->workspace);
}

/* In Git, `restore` brings back a file. So a tracked file or directory was hardly meant as a backup. */
static bool is_meant_for_revert(struct cli *c, const char *path)
{
    if (out_ends_with(path, "gz"))
        return false;

    strata_options options = {.size = sizeof options, .state_dir = c->state_dir, .read_only = true};
    strata_error ignored;
    strata *s = NULL;
    bool is_tracked =
        strata_open(c->dir, &options, &s, &ignored) == STRATA_OK && st_path_has_history(s, path);
    strata_close(s);
    return is_tracked;
}

static int cmd_restore(struct cli *c)
{
    strata_restore_origin origin;
    strata_restore_options o = {.size = sizeof o,
                                .state_dir = c->state_dir,
                                .dry_run = cli_given(c, &opt_dry_run),
                                .replace = cli_given(c, &opt_replace_state),
                                .origin = &origin,
                                .other_project = cli_given(c, &opt_other_project)};
    strata_restore_result r;
    strata_error error;
    if (o.other_project && !o.replace)
        return cli_usage(c, "--other-project needs --replace");
    const char *person = cli_given(c, &opt_decide) ? cli_need_person(c, "pending") : NULL;
    if (c->status != 0)
        return c->status;
    int code = strata_restore(c->args[0], c->dir, &o, &r, &error);
    if (code != STRATA_OK && is_meant_for_revert(c, c->args[0])) {
        const char *const revert[] = {"strata", "revert",    c->args[0], "--to",
                                      "1h",     "--dry-run", NULL};
        return cli_error(c, code,
                         cli_format(c, "to see what would come back from an hour ago: %s",
                                    cli_shell_line(c, revert)),
                         "%s is no backup; `revert` brings back an older text of a tracked file",
                         say_shown(c->args[0]).text);
    }
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    if (o.dry_run)
        return report_whole(c, &r.backup, &origin);
    say(c, cli_format(c, "restored in %s: %s", r.state_dir, content_of(c, &r.backup)));
    report_replaced(c, &r);
    return carry_on(c, &r, person);
}

/* clang-format off */
const struct cli_command cli_backup_commands[] = {
    {"backup", "FILE", 1, 1, {&opt_overwrite},
     "write the state to one verified file, while agents go on",
     "The file has all records, the ledger, archives and kept output. It may hold secrets, so only "
     "you can read it. If FILE is a directory, the backup gets a new name, with the date, the time "
     "and the project. Without --overwrite, no file is replaced. The "
     "disk needs room for the unpacked state, too.\n\n"
     "After `strata share --clients`, back up and restore with -C ~/.claude. The backup includes "
     "the files of Codex and each project's memory. They return when you run `strata share "
     "--clients` after the restore.",
     {{"strata backup ../monday.tar.gz", "one file"},
      {"strata backup /mnt/backups", "a new file each time, as from cron"}},
     cmd_backup, CLI_OPENS | CLI_READS},
    {"restore", "FILE", 1, 1,
     {&opt_dry_run, &opt_replace_state, &opt_other_project, &opt_decide, &opt_by, &opt_offline},
     "make a backup the state of this directory",
     "Verifies the file first. Then receives what the agreed remotes have, and says what may be "
     "newer elsewhere. For an older text of one file, use `strata revert`.\n\n"
     "A backup does not know which once-only operations ran after it. So it becomes the "
     "coordinator only with --decide, and unknown keys are then in doubt. If --replace finds an "
     "intact ledger, that one stays in use. Stop the agents before you use --replace.\n\n"
     "--replace refuses the backup of another project, unless the workspace here is empty.",
     {{"strata restore monday.tar.gz --dry-run", "only verify it, and name its project"},
      {"strata restore monday.tar.gz --decide", "on a new machine; the old one is lost"},
      {"strata restore monday.tar.gz --replace", "in place of a damaged state"}},
     cmd_restore, 0},
    {0},
};
/* clang-format on */
