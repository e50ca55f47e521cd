/* doctor.c - checks the logs, the index and the rest of the state. A repair moves aside and
 * rebuilds; it never deletes. */
#include "api/files/versions/save_checks.h"
#include "api/handle/handle.h"
#include "api/internal/service_request_seal.h"
#include "api/recurring/schedule_check.h"
#include "api/storage/redact.h"
#include "api/tasks/once_tool_list.h"
#include "base/os/file_mode.h"
#include "base/os/mount_check.h"
#include "base/os/utf8_snprintf.h"
#include "engine/core/own_entities.h"
#include "engine/store/log/snapshot_file.h"
#include "engine/strong/ledger/ledger.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

struct doctor {
    strata *s;
    bool fix;
    int (*visit)(void *arg, const strata_finding *f);
    void *arg;
    int result;
    bool bad; /* something of severity 2 remains */
};

static int pass_on(void *arg, const strata_finding *f)
{
    struct doctor *d = arg;
    d->bad |= f->severity == 2 && !f->fixed;
    if (d->result == 0)
        d->result = d->visit(d->arg, f);
    return 0;
}

__attribute__((format(printf, 5, 6))) static void
report(struct doctor *d, int severity, const char *path, bool fixed, const char *format, ...)
{
    char text[512];
    va_list args;
    va_start(args, format);
    st_vformat_whole(text, sizeof text, format, args);
    va_end(args);
    pass_on(d, &(strata_finding){severity, text, path, fixed});
}

static void check_writer(struct doctor *d, const struct st_state *state, struct st_writer w)
{
    const struct st_writer_state *known = st_state_writer(state, w);
    uint64_t named = known != NULL ? known->counter : 0; /* received here, or written here */
    struct st_log_reader r;
    struct st_str line;
    struct st_record head;
    enum st_code code = st_log_reader_open(&r, d->s->log.env, d->s->log.alloc, d->s->log.dir, w);
    struct st_record_scratch scratch;
    st_record_scratch_init(&scratch, d->s->log.alloc);
    r.scratch = &scratch;
    uint64_t first = 1;
    (void)st_log_start(&d->s->log, w, &first); /* check_lines() has read the snapshot */
    st_log_reader_seek(&r, first, 0, first - 1, 0);
    r.checksum_known = first == 1;
    while (code == ST_OK)
        code = st_log_reader_next(&r, &line, &head);
    if (code == ST_VERSION)
        d->result = st_lib_fault(d->s, &r.fault);
    else if (code == ST_DAMAGED && r.counter < named)
        report(d, 2, r.dir, false, "%s", r.fault.message);
    else if (code == ST_DAMAGED)
        report(d, 1, r.dir, false, "%s after the last received record: %s", r.dir, r.fault.message);
    else if (r.counter < named)
        report(d, 2, r.dir, false, "%s ends at record %" PRIu64 "; %" PRIu64 " were received",
               r.dir, r.counter, named);
    else
        report(d, 0, r.dir, false,
               "%016" PRIx64 ", epoch %" PRIu64 ": %" PRIu64 " record%s, all whole", w.replica,
               st_epoch_ordinal(w.epoch), r.counter, r.counter == 1 ? "" : "s");
    st_record_scratch_release(&scratch);
    st_log_reader_close(&r);
}

static void check_epochs(struct doctor *d)
{
    strata_epochs epochs;
    bool low = false;
    if (strata_epochs_run_low(d->s, &low, &epochs) != STRATA_OK || !low)
        return;
    report(d, 1, "", false, "%s; before writes are refused, %s", epochs.text,
           epochs.folded ? "move the facts and tasks to a new workspace with `strata export` and "
                           "`strata import`"
                         : "make room with `strata doctor --fold-epochs`");
}

static void check_logs(struct doctor *d)
{
    const struct st_state *state;
    struct st_writer *writers = NULL;
    size_t count = 0;
    int code = st_lib_begin(d->s);
    if (code == ST_VERSION)
        d->result = code;
    enum st_code got = code == STRATA_OK ? st_index_state(d->s->index, &state) : ST_OK;
    if (got != ST_OK)
        (void)st_lib_end_with(d->s, got);
    if (code != STRATA_OK || got != ST_OK) {
        report(d, 2, d->s->log.dir, false, "the state cannot be read: %s", d->s->error.message);
        return;
    }
    got = st_log_writers(d->s->log.env, d->s->log.alloc, d->s->log.dir, &writers, &count);
    if (got != ST_OK)
        report(d, 2, d->s->log.dir, false, "the logs cannot be listed: %s", st_code_text(got));
    for (size_t i = 0; i < count; i++)
        check_writer(d, state, writers[i]);
    st_lib_end(d->s);
    free(writers);
}

/* A second index, built from the logs alone, must reach the same digest. */
static void check_index(struct doctor *d)
{
    struct st_log log;
    struct st_index *fresh = NULL;
    struct st_fault fault;
    struct st_index_totals have, should = {0};
    enum st_code code =
        st_log_open(&log, d->s->log.env, d->s->log.alloc, d->s->log.dir, true, "strata doctor");
    if (code == ST_OK)
        code = st_index_open(&fresh, &log, &fault);
    if (code == ST_OK)
        code = st_index_anew(fresh);
    if (code == ST_OK)
        code = st_index_begin(fresh);
    if (code == ST_OK)
        st_index_totals(fresh, &should);
    st_index_close(fresh);
    st_log_close(&log);
    if (code != ST_OK || st_lib_totals(d->s, &have) != STRATA_OK) {
        report(d, 2, d->s->log.dir, false, "the index cannot be compared with the logs: %s",
               st_code_text(code));
        return;
    }
    if (have.records != should.records) {
        report(d, 1, d->s->log.dir, false,
               "another process is writing: the index was not compared with the logs");
        return;
    }
    bool same = have.digest[0] == should.digest[0] && have.digest[1] == should.digest[1];
    bool fixed = !same && d->fix && st_index_rebuild(d->s->index) == ST_OK;
    if (same)
        report(d, 0, d->s->log.dir, false, "the index agrees with the logs (%" PRIu64 " record%s)",
               should.records, should.records == 1 ? "" : "s");
    else
        report(d, 2, d->s->log.dir, fixed, "the index does not agree with the logs%s",
               fixed ? "; it was rebuilt" : "");
}

static int pass_over(void *arg, const strata_event *e)
{
    (void)arg, (void)e;
    return 0;
}

/* Reading one event verifies its whole archive. The state does not depend on it. */
static int check_archive(void *arg, const strata_archive_part *part)
{
    struct doctor *d = arg;
    uint64_t next;
    if (part->path != NULL &&
        strata_events(d->s, part->first - 1, 1, &next, pass_over, NULL) != STRATA_OK)
        report(d, 1, "", false, "%s; %s", d->s->error.message, d->s->error.hint);
    return 0;
}

static int report_quarantined(void *arg, const strata_quarantined *q)
{
    report(arg, 1, "", false, "%" PRIu64 " bytes are in quarantine: `strata quarantine show %s`",
           q->size, q->name);
    return 0;
}

/* Returns false if lines are damaged. The other checks of the logs would only repeat that. */
static bool check_lines(struct doctor *d)
{
    strata_options options = {
        .size = sizeof options, .state_dir = d->s->log.dir, .read_only = d->s->log.read_only};
    strata_line_repair how = {.size = sizeof how, .visit = pass_on, .arg = d};
    int code = strata_repair_lines(d->s->dir, &options, &how, &d->s->error);
    if (code == ST_VERSION)
        d->result = code;
    else if (code != STRATA_OK && !d->bad)
        report(d, 2, d->s->log.dir, false, "%s", d->s->error.message);
    return code == STRATA_OK;
}

static void check_clocks(struct doctor *d)
{
    strata_status st;
    if (strata_status_get(d->s, &st) != STRATA_OK)
        return;
    for (size_t i = 0; i < st.replica_count; i++)
        if (st.replicas[i].ahead_ms > 0)
            report(d, 1, "", false,
                   "the clock of %s is, or was, ahead of this machine's by %" PRId64 " s",
                   st.replicas[i].name, st.replicas[i].ahead_ms / 1000);
}

/* Every workspace is created with a ledger (st_ledger_found). */
static void check_ledger(struct doctor *d)
{
    const struct st_log *log = &d->s->log;
    if (!st_ledger_exists(log->env, log->dir))
        report(d, 2, log->dir, false,
               "the ledger of operations, locks and claims is missing: restore it from another "
               "replica with `strata merge-state`, or start a new one with `strata coordinator "
               "move --force`");
}

/* Hooks notice a wrong list by themselves, so it is no damage. */
static void check_once_list(struct doctor *d)
{
    bool agrees;
    if (st_once_list_check(d->s, &agrees) != STRATA_OK || agrees)
        return;

    bool fixed = d->fix && strata_once_tools_refresh(d->s) == STRATA_OK;
    report(d, 1, d->s->log.dir, fixed,
           "the list of once-only tools does not agree with the rules; %s",
           fixed ? "it was rebuilt" : "the next hook or `strata doctor --fix` rebuilds it");
}

static int check_landing_rule(void *arg, const char *channel, const char *task,
                              const strata_landing_rule *rule)
{
    if (rule->known)
        return 0;

    const char *scope = "the workspace";
    if (channel[0] != '\0')
        scope = "channel ";
    if (task[0] != '\0')
        scope = "task ";

    report(
        arg, 1, "", false,
        "the landing rule for %s%.100s%s is incomplete or outdated on this machine, so work cannot "
        "land here; if it should, an operator must set the rule again with `strata rules`",
        scope, channel, task);
    return 0;
}

static void check_file_list(struct doctor *d, const char *name)
{
    struct st_file_list list = {0};
    struct st_fault why;
    if (st_file_list_load(&list, st_path_in(d->s->log.dir, "views/%s", name).text, &why) ==
        ST_DAMAGED)
        report(d, 2, "", false, "%s; %s", why.message, why.hint);
    st_file_list_release(&list);
}

struct file_check {
    struct doctor *d;
    struct st_pathname last_link; /* the files behind one link are one finding */
};

static int check_file(void *arg, const struct st_problem_file *file)
{
    struct file_check *check = arg;
    const char *subject = file->directory != NULL ? file->directory : file->path;
    if (file->problem == ST_PROBLEM_UNSHARED && strcmp(subject, check->last_link.text) != 0) {
        report(check->d, 2, "", false, "%s cannot be shared: %s; see `strata pending`", subject,
               file->reason);
        (void)snprintf(check->last_link.text, sizeof check->last_link.text, "%s", subject);
    }
    if (file->problem == ST_PROBLEM_FOLDER)
        report(check->d, 2, "", false, "%s has files that cannot be shared: %s", file->path,
               file->reason);
    return STRATA_OK;
}

/* A project with a tracked directory may have thousands of source files. */
#define SKIPPED_FOR_TYPE_NAMED 20

struct skipped_files {
    struct doctor *d;
    size_t counts[ST_REMARK_KINDS]; /* of the files that may be so many */
    size_t unnamed_count;
};

static void check_left_behind(void *arg, const struct st_remark *file)
{
    struct skipped_files *all = arg;
    if (strcmp(file->detail, st_file_refusal_text(ST_REFUSAL_OWN_MEMORY)) == 0)
        return; /* its text does travel, and each day may add such a note */

    if (st_remark_is_expected(all->d->s, file))
        return;

    bool may_be_many = strcmp(file->detail, ST_SKIP_TYPE) == 0 ||
                       (file->kind != ST_REMARK_SKIPPED && file->kind != ST_REMARK_ELSEWHERE);
    if (may_be_many && ++all->counts[file->kind] > SKIPPED_FOR_TYPE_NAMED)
        all->unnamed_count++;
    else if (file->kind == ST_REMARK_ELSEWHERE)
        report(all->d, 1, "", false, "%s stays on the replica %s: %s", file->path, file->replica,
               file->detail);
    else if (file->kind == ST_REMARK_NOT_RECEIVED)
        report(all->d, 1, "", false, "%s is shared, but not received here: %s", file->path,
               file->detail);
    else if (file->kind == ST_REMARK_DECLINED)
        report(all->d, 1, "", false, "%s stays on this replica, but another one shares its own: %s",
               file->path, file->detail);
    else if (file->kind == ST_REMARK_STILL_SHARED)
        report(all->d, 1, "", false,
               "%s is still shared (%s); `strata untrack` with its name stops that", file->path,
               file->detail);
    else
        report(all->d, 1, "", false, "%s stays on this replica: %s", file->path, file->detail);
}

static void check_files_left_behind(struct doctor *d)
{
    struct skipped_files all = {.d = d};
    (void)st_left_behind_each(d->s, check_left_behind, &all);
    if (all.unnamed_count > 0)
        report(d, 1, "", false, "%zu more such files: `strata track --json`", all.unnamed_count);
}

/* Only a view leaves texts in `kept`, and its list outlasts the last view. */
static void report_save(void *arg, enum st_save_fault fault, const char *path,
                        const struct st_save *save)
{
    struct doctor *d = arg;
    const char *replica = st_lib_replica_name(d->s, save->dot.writer.replica);
    if (fault == ST_SAVE_WRONG_CHECKSUM)
        report(d, 1, "", false,
               "a version of %s does not match its checksum, so it is not the text that was saved "
               "on %s; "
               "check the file, and see `strata log --patch %s`",
               path, replica, st_lib_shell_word(d->s, path));
    else
        report(d, 1, "", false,
               "%s merges by other rules, so it may show another text of %s until the next save; "
               "run the same version of Strata on all replicas",
               replica, path);
}

static void check_saves(struct doctor *d)
{
    if (st_lib_begin(d->s) == STRATA_OK) /* the checks of the logs and the index report a failure */
        (void)st_lib_end_with(d->s, st_saves_check_all(d->s, report_save, d));
}

static void check_view_list(struct doctor *d)
{
    const char *state = d->s->log.dir;
    if (st_exists(st_path_in(state, "views/kept").text) &&
        !st_exists(st_path_in(state, "views/files").text))
        report(d, 1, "", false,
               "the list of views is lost, so Strata neither reads nor writes their files; add "
               "each one again with `strata view add`");
}

static void check_schedule(struct doctor *d)
{
    size_t count;
    if (st_schedule_check(d->s, d->fix, &count) != STRATA_OK || count == 0)
        return;

    report(d, 2, "", d->fix,
           "recurring tasks that the facts of " ST_SCHEDULE_ENTITY
           " lack, so that they never run: %zu",
           count);
}

static void check_mount(struct doctor *d)
{
    struct st_fault why;
    enum st_mount mount = st_mount_judge(d->s->log.dir, !d->s->log.read_only, &why);
    if (mount != ST_MOUNT_FIT)
        report(d, mount == ST_MOUNT_UNFIT ? 2 : 1, d->s->log.dir, false, "%s; %s", why.message,
               why.hint);
}

static void check_group(struct doctor *d, bool fix)
{
    const char *state = d->s->log.dir;
    struct st_group group = st_find_group(state);
    /* A closed repository, such as `share` makes, hides the state in it. So all of it counts. */
    struct st_pathname up = st_path_in(state, "..");
    bool is_in_git = st_exists(st_path_in(up.text, "HEAD").text) &&
                     st_is_same_file(st_path_in(up.text, "strata").text, state);
    const char *top = is_in_git && st_file_is_owner_only(up.text) ? up.text : state;
    size_t closed = st_group_closed(top, group, false);
    size_t left = fix && closed > 0 ? st_group_closed(top, group, true) : closed;
    if (left > 0)
        report(d, 1, state, false,
               "%zu files and directories can lock out other users of group %u: their owner opens "
               "them with `strata doctor --fix`; on a file system without ACLs, all users need "
               "umask 002",
               left, (unsigned)group.id);
    else if (closed > 0)
        report(d, 1, state, true, "%zu files and directories were opened to group %u", closed,
               (unsigned)group.id);
}

int strata_doctor(strata *s, bool fix, int (*visit)(void *arg, const strata_finding *f), void *arg)
{
    ST_ENTER(s);
    struct doctor d = {.s = s, .fix = fix && !s->log.read_only, .visit = visit, .arg = arg};
    check_mount(&d);
    check_group(&d, fix); /* also where another user's files make the state read-only */
    bool whole = check_lines(&d);
    if (whole)
        check_logs(&d);
    if (d.result == ST_VERSION) /* this version cannot judge the rest */
        return d.result;
    if (whole)
        check_epochs(&d);
    if (whole)
        check_index(&d);
    if (whole)
        (void)strata_archive_each(s, check_archive, &d);
    if (whole && st_lib_redact_unfinished(s))
        report(&d, 2, "", false, "a redaction is unfinished on this replica: run `strata redact`");
    if (whole)
        check_once_list(&d);
    if (whole)
        check_schedule(&d);
    if (whole)
        (void)strata_landing_rule_each(s, check_landing_rule, &d);
    (void)strata_quarantine_each(s, report_quarantined, &d);
    check_view_list(&d);
    if (whole)
        check_saves(&d);
    check_file_list(&d, "files");
    check_file_list(&d, "tracked");
    (void)st_problem_file_each(s, check_file, &(struct file_check){.d = &d});
    if (whole)
        check_files_left_behind(&d);
    if (st_requests_are_lost(s->log.dir))
        report(&d, 1, "", false, ST_REQUESTS_LOST_TEXT);
    check_clocks(&d);
    check_ledger(&d);
    if (d.result < 0)
        return d.result;
    return d.bad ? st_lib_fail(s, ST_DAMAGED, "the workspace needs repair; see above") : STRATA_OK;
}
