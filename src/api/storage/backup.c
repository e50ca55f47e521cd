/*
 * backup.c - copies a state while other processes write to it, and holds none of their locks.
 *
 * Logs only grow, so a log up to a durable tail, with the records that it has seen, is a consistent
 * state. The ledger refers to records, so it is copied before them. If an archive run, a redaction
 * or a new epoch changes the files meanwhile, the copying begins again.
 */
#include "api/storage/backup_internal.h"

#include "api/files/rules/rule_store.h"
#include "api/internal/project_memory.h"
#include "api/storage/local_state.h"
#include "api/storage/redact.h"
#include "engine/store/log/redaction.h"
#include "engine/store/log/snapshot_file.h"
#include "engine/strong/rules/cluster_state.h"
#include "engine/sync/sync.h"

#include <errno.h>

/* Such changes are rare, so a second attempt nearly always works. */
#define ATTEMPTS_MAX 5
/* How long a backup waits for another one, which may write to a slow disk. */
#define OTHER_BACKUP_MS (UINT64_C(60) * 60 * 1000)

/* --- the logs --------------------------------------------------------------------------------- */

/* Verifies the lines that it copies. A reader would take damage at the end for an unfinished append. */
static enum st_code copy_writer(struct st_log *log, const struct st_snapshot *snapshot,
                                struct st_dot end, const char *to)
{
    ST_AUTO(st_log_reader_close) struct st_log_reader r = {0};
    char from_path[ST_PATH_SIZE], to_path[ST_PATH_SIZE];
    struct st_str line;
    struct st_record head;
    uint64_t first = 1;
    if (st_log_start_after(log, snapshot, end.writer, &first) != ST_OK)
        return log->fault.code;
    enum st_code code = st_log_reader_open(&r, log->env, log->alloc, log->dir, end.writer);
    r.one_segment = true;
    for (; code == ST_OK && first <= end.counter; first = r.counter + 1) {
        st_log_reader_seek(&r, first, 0, first - 1, r.checksum);
        r.checksum_known = r.checksum != 0;
        while (code == ST_OK && r.counter < end.counter)
            code = st_log_reader_next(&r, &line, &head);
        if (code == ST_NOT_FOUND)
            code = r.counter >= first ? ST_OK
                                      : st_fail(&r.fault, ST_DAMAGED, "%s lacks records", r.dir);
        if (code == ST_OK)
            code = st_segment_path(&r.fault, from_path, log->dir, end.writer, first);
        if (code == ST_OK)
            code = st_segment_path(&r.fault, to_path, to, end.writer, first);
        if (code == ST_OK) {
            (void)st_directory_make_above(to_path, 0777);
            code = st_copy_start(from_path, to_path, r.offset, &r.fault);
        }
    }
    log->fault = r.fault;
    return code;
}

/* Without a fingerprint, the state counts as a copy wherever it is unpacked. */
static enum st_code copy_identity(struct st_log *log, const char *to)
{
    struct st_identity id = log->identity;
    id.inode = id.birth_ns = id.fs_id = id.page_inode = id.page_birth_ns = 0;
    if (!st_directory_make(to, 0777) || !st_directory_make(st_path_in(to, "log").text, 0777) ||
        !st_directory_make(st_path_in(to, "quarantine").text, 0777))
        return st_fail_system(&log->fault, -errno, "cannot write in %s", to);
    return st_log_describe(log->env, to, &id, &log->fault);
}

/* Opens the log anew, as it may have been replaced since the last attempt. */
static enum st_code copy_log(const strata *s, const char *from, const char *to,
                             struct st_fault *fault)
{
    ST_AUTO(st_log_close) struct st_log log = {0};
    ST_AUTO(st_snapshot_release) struct st_snapshot snapshot = {0};
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = s->log.alloc};
    enum st_code code =
        st_log_open(&log, s->log.env, s->log.alloc, from, s->log.read_only, s->log.what);
    if (code == ST_OK)
        code = st_log_context(&log, &context);
    /* If the original loses an unflushed record, it does not reuse the counter. So a
     * process that cannot flush need not wait. */
    if (code == ST_OK && !log.read_only)
        code = st_log_wait_durable(&log, log.identity.epoch,
                                   st_vector_get(&context, st_log_writer(&log)));
    st_point(&s->log, "backup.cut");
    if (code == ST_OK)
        code = st_snapshot_current(&log, &snapshot);
    if (code == ST_OK)
        code = copy_identity(&log, to);
    for (size_t i = 0; code == ST_OK && i < context.count; i++)
        code =
            copy_writer(&log, &snapshot,
                        (struct st_dot){context.entries[i].writer, context.entries[i].counter}, to);
    *fault = log.fault;
    return code;
}

/* --- the other files -------------------------------------------------------------------------- */

struct backup_run {
    strata *s;
    struct st_pathname target, stage, state, part;
    bool overwrite;
    strata_backup_info *info;
    struct st_fault fault;
};

static enum st_code copy_entry(void *arg, const char *path, const char *name, bool directory)
{
    struct backup_run *b = arg;
    struct st_pathname to = st_path_in(b->state.text, "%s", name);
    const struct st_local_row *row = st_local_row_of(ST_IN_STATE, name);
    if (row != NULL && row->backup != ST_COPY)
        return ST_SCAN_STOP;
    if (!directory)
        return st_copy_start(path, to.text, UINT64_MAX, &b->fault);
    return st_directory_make(to.text, 0777)
               ? ST_OK
               : st_fail_system(&b->fault, -errno, "cannot create %s", to.text);
}

/* The main worktree's lists have a copy of the stored rules, but may lack what a linked worktree has just added.
 * Then the store goes to its second place (rule_store.h), where a restored state finds it. */
static enum st_code copy_rule_store(struct backup_run *b, const char *name)
{
    if (!st_exists(st_rule_store_change_mark(b->s).text))
        return ST_OK;

    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    struct st_pathname to = st_path_in(b->state.text, "views/%s", name);
    st_rule_file_read(st_path_in(b->s->log.dir, "../info/%s", name).text, &rules);
    if (rules.failed)
        return st_fail(&b->fault, ST_NO_MEMORY, "out of memory");
    if (rules.n > 0 && !st_file_write(to.text, ST_FILE_APPEND, st_buf_str(&rules)))
        return st_fail_system(&b->fault, -errno, "cannot write %s", to.text);
    return ST_OK;
}

/* --- the whole -------------------------------------------------------------------------------- */

static enum st_code copy_once(struct backup_run *b)
{
    const struct st_log *log = &b->s->log;
    struct st_pathname ledger = st_path_in(b->state.text, "strong");
    enum st_code code = st_stage_make(b->stage.text, &b->fault);
    (void)st_directory_make(b->state.text, 0777); /* the next steps report a failure */
    if (code == ST_OK)
        code = st_tree_walk(log->dir, copy_entry, b, &b->fault);
    if (code == ST_OK)
        code = copy_rule_store(b, ST_STORED_EXCEPTIONS);
    if (code == ST_OK)
        code = copy_rule_store(b, ST_STORED_IGNORE_RULES);
    struct st_pathname rules = st_path_in(log->dir, "../" ST_PROJECT_RULES);
    if (!st_exists(rules.text))
        rules = st_project_rules_file(st_path_in(log->dir, "..").text); /* the state is .strata */
    if (code == ST_OK && st_exists(rules.text))
        code = st_copy_start(rules.text, st_path_in(b->state.text, ST_BACKUP_PROJECT_RULES).text,
                             UINT64_MAX, &b->fault);
    bool has_synced = st_exists(st_path_in(b->state.text, "sync").text);
    if (code == ST_OK && has_synced &&
        !st_sync_remove_logins(log->env, b->state.text, ST_SYNC_ALL_LOGINS))
        code = st_fail(&b->fault, ST_IO, "cannot remove the remotes' logins from the backup");
    if (code == ST_OK && st_ledger_exists(log->env, log->dir))
        code = copy_log(b->s, st_path_in(log->dir, "strong").text, ledger.text, &b->fault);
    (void)st_directory_make(st_path_in(ledger.text, "run").text, 0777);
    return code == ST_OK ? copy_log(b->s, log->dir, b->state.text, &b->fault) : code;
}

/* Changes if a process does more to the logs than append. */
static uint64_t shape_of(const struct st_log *log)
{
    static const char *const names[] = {"identity", "strong/identity", ST_REWRITTEN_FILE};
    char text[1024];
    uint64_t shape = 0;
    (void)st_snapshot_find(log->env, log->dir, UINT64_MAX, &shape);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (st_file_head(st_path_in(log->dir, "%s", names[i]).text, text, sizeof text) > 0)
            shape += st_checksum(text, strlen(text));
    return shape;
}

static enum st_code copy_state(struct backup_run *b)
{
    enum st_code code = ST_DAMAGED; /* also if an archive run has just removed a segment */
    for (int i = 0; i < ATTEMPTS_MAX && (code == ST_DAMAGED || code == ST_UNAVAILABLE); i++) {
        uint64_t shape = shape_of(&b->s->log);
        code = copy_once(b);
        if (shape != shape_of(&b->s->log))
            code = st_fail(&b->fault, ST_UNAVAILABLE,
                           "other processes keep rewriting the logs; try again");
    }
    return code;
}

void strata_project_dir(strata *s, char out[STRATA_PATH_SIZE])
{
    out[0] = '\0';
    ST_ENTER_VOID(s);
    /* All work trees of a clone share its state, so the place of the state says more. */
    static const char *const usual[] = {"/.git/strata", "/.strata"};
    if (!st_real_path(s->log.dir, out))
        out[0] = '\0';
    size_t size = strlen(out);
    for (size_t i = 0; i < sizeof usual / sizeof *usual; i++) {
        size_t end_size = strlen(usual[i]);
        if (size > end_size && strcmp(out + size - end_size, usual[i]) == 0) {
            out[size - end_size] = '\0';
            return;
        }
    }
}

static enum st_code note_project(struct backup_run *b)
{
    char project[STRATA_PATH_SIZE];
    struct st_pathname path = st_path_in(b->state.text, ST_BACKUP_PROJECT);
    strata_project_dir(b->s, project);
    if (st_file_write(path.text, ST_FILE_OVERWRITE, st_str_of(project)))
        return ST_OK;
    return st_fail_system(&b->fault, -errno, "cannot write %s", path.text);
}

static enum st_code refuse_to_replace(struct backup_run *b, const char *file)
{
    st_fail(&b->fault, ST_EXISTS, "%s exists", file);
    return st_hint(&b->fault,
                   "nothing was written; choose another name, or see `strata help backup`");
}

/* Another program may have taken the name since choose_paths(). */
static enum st_code give_name(struct backup_run *b)
{
    if (b->overwrite)
        return st_rename_durably(b->part.text, b->target.text, &b->fault);

    enum st_code code = st_rename_new(b->part.text, b->target.text, &b->fault);
    return code == ST_EXISTS ? refuse_to_replace(b, b->target.text) : code;
}

static enum st_code write_and_verify(struct backup_run *b)
{
    struct st_pathname check = st_path_in(b->stage.text, "check");
    enum st_code code = copy_state(b);
    if (code == ST_OK)
        code = note_project(b);
    if (code == ST_OK)
        code = st_backup_pack(b->stage.text, b->info, b->part.text, &b->fault);
    st_tree_remove(b->state.text);
    /* The ledger may hold secrets. Some file systems have no modes. */
    if (code == ST_OK && !st_file_set_mode(b->part.text, 0600) && st_machine_failed(errno))
        code = st_fail_system(&b->fault, -errno, "cannot make %s private", b->target.text);
    if (code == ST_OK)
        code = st_path_flush(b->part.text, &b->fault);
    if (code == ST_OK)
        code = st_stage_make(check.text, &b->fault);
    if (code == ST_OK)
        code = st_backup_unpack(b->part.text, check.text, b->info, &b->fault);
    if (code == ST_DAMAGED)
        st_hint(&b->fault, "no backup was written; run `strata doctor`");
    if (code == ST_OK && !st_backup_list_add(b->s->log.dir, b->info->time_ms, b->target.text))
        st_lib_notice(b->s,
                      "the state cannot be written, so `strata redact` will not name this backup");
    return code == ST_OK ? give_name(b) : code;
}

static enum st_code choose_paths(struct backup_run *b, const char *file)
{
    char dir[ST_PATH_SIZE], state[ST_PATH_SIZE];
    const char *name = strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    if (name[0] == '\0' || strchr(file, '\n') != NULL || st_is_irregular(file))
        return st_fail(&b->fault, ST_INVALID, "'%s' is not the name of a regular file", file);
    if (!st_parent_path(file, dir) || !st_real_path(b->s->log.dir, state))
        return st_fail_system(&b->fault, -errno, "cannot write %s", file);
    b->target = st_path_in(dir, "%s", name);
    if (st_is_link(file))
        (void)(st_real_path(file, b->target.text) && st_parent_path(b->target.text, dir));
    b->stage = st_path_in(
        dir, ".strata-backup-%016llx",
        (unsigned long long)(b->s->log.identity.replica ^ st_checksum(state, strlen(state))));
    b->state = st_path_in(b->stage.text, ST_BACKUP_STATE);
    b->part = st_path_in(b->stage.text, "part");
    if (st_text_starts(st_str_of(b->target.text), st_path_in(state, "%s", "").text))
        return st_fail(&b->fault, ST_INVALID,
                       "%s is inside the state directory; put the backup elsewhere", file);
    return b->overwrite || !st_exists(file) ? ST_OK : refuse_to_replace(b, file);
}

int strata_backup(strata *s, const char *file, bool overwrite, strata_backup_info *out)
{
    ST_ENTER(s);
    struct backup_run b = {.s = s, .overwrite = overwrite, .info = out};
    *out = (strata_backup_info){
        .in_cluster =
            st_exists(st_path_in(s->log.dir, ST_CLUSTER_DIR "/" ST_CLUSTER_LEDGER_FILE).text)};
    /* The backups of one state share a stage, so that each removes what a killed one has left. */
    ST_AUTO(st_fd_close) int lock = -1;
    uint64_t wait_ms = s->has_set_wait ? s->log.wait_ms : OTHER_BACKUP_MS;
    int locked = st_lib_lock(s, "backup.lock", wait_ms, "writing a backup", &lock);
    if (locked == STRATA_TIMEOUT) /* a state that cannot be written has no lock */
        return locked;

    if (choose_paths(&b, file) != ST_OK)
        return st_lib_fault(s, &b.fault);
    st_lib_redact_due(s);
    out->decided = !out->in_cluster && strata_coordinator_here(s) == STRATA_OK;
    out->time_ms = s->log.env->wall_ms(s->log.env->ctx);
    enum st_code code = write_and_verify(&b);
    st_tree_remove(b.stage.text);
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &b.fault);
}
