/* backup_file.c - packs, unpacks and verifies a backup. backup_internal.h has its format. */
#include "api/storage/backup_internal.h"

#include "base/os/process.h"
#include "engine/store/archive/archive_files.h"
#include "engine/store/archive/gzip.h"
#include "engine/strong/ledger/ledger.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#define MANIFEST      "strata-backup"
#define MANIFEST_SIZE 96
#define FORMAT        1

enum st_code st_stage_make(const char *stage, struct st_fault *fault)
{
    st_tree_remove(stage);
    errno = EEXIST;
    if (st_exists(stage) || !st_directory_make(stage, 0700) || st_is_link(stage))
        return st_fail_system(fault, -errno, "cannot create %s", stage);
    (void)st_file_write(st_path_in(stage, ".gitignore").text, ST_FILE_NEW, ST_STR("*\n"));
    return ST_OK;
}

bool st_backup_list_add(const char *state, uint64_t time_ms, const char *path)
{
    return st_file_print(st_path_in(state, ST_BACKUP_LIST).text, ST_FILE_APPEND | ST_FILE_FLUSH,
                         "%" PRIu64 "\t%s\n", time_ms, path);
}

/* --- tar -------------------------------------------------------------------------------------- */

static void keep_start(void *arg, int stream, struct st_str bytes)
{
    struct st_buf *said = arg;
    if (stream == 2 && said->n < ST_FAULT_TEXT_SIZE)
        st_buf_add_str(said, bytes);
}

/* `failure` is the code if tar fails for another reason than a full disk. */
static enum st_code run_tar(const char *options, const char *file, const char *stage,
                            enum st_code failure, struct st_fault *fault)
{
    static const char *const environment[] = {"TAR_OPTIONS", "GZIP", "LC_ALL=C",
                                              "COPYFILE_DISABLE=1", NULL};
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    struct st_process tar = {
        .kind = ST_PROCESS_DETACHED,
        .argv = (const char *[]){"tar", options, file, MANIFEST, ST_BACKUP_STATE, NULL},
        .environment = {environment},
        .dir = stage,
        .take = keep_start,
        .arg = &said};
    int status = st_process_run(&tar);
    if (status == 0)
        return ST_OK;
    struct st_str text = st_text_trim(st_buf_str(&said), "\n");
    if (status < 0 || status >= 126 || st_text_find(text, "Cannot exec") != NULL)
        failure = ST_IO;
    static const char *const full[] = {"No space left", "quota exceeded", "Wrote only"};
    for (size_t i = 0; i < sizeof full / sizeof *full; i++)
        failure = st_text_find(text, full[i]) != NULL ? ST_NO_SPACE : failure;
    struct st_str line = text.n > 0 ? st_take_until(&text, '\n') : ST_STR("cannot run tar");
    st_fail(fault, failure, "%.*s", (int)line.n, line.p);
    return st_hint(fault, failure == ST_NO_SPACE
                              ? "the disk needs room for the unpacked state, too"
                              : "backups need the programs tar and gzip on PATH");
}

/* --- the manifest ----------------------------------------------------------------------------- */

static enum st_code manifest_of(const char *stage, const strata_backup_info *info,
                                char out[MANIFEST_SIZE], struct st_fault *fault)
{
    size_t n = (size_t)snprintf(out, MANIFEST_SIZE, MANIFEST " %d %" PRIu64 " %d %d ", FORMAT,
                                info->time_ms, info->decided, info->in_cluster);
    uint64_t sum = st_checksum(out, n);
    enum st_code code = st_tree_checksum(st_path_in(stage, ST_BACKUP_STATE).text, &sum, fault);
    (void)snprintf(out + n, MANIFEST_SIZE - n, "%016" PRIx64 "\n", sum);
    return code;
}

enum st_code st_backup_pack(const char *stage, const strata_backup_info *info, const char *file,
                            struct st_fault *fault)
{
    char text[MANIFEST_SIZE];
    if (manifest_of(stage, info, text, fault) != ST_OK)
        return fault->code;
    if (!st_file_write(st_path_in(stage, MANIFEST).text, ST_FILE_NEW, st_str_of(text)))
        return st_fail_system(fault, -errno, "cannot write in %s", stage);
    return run_tar("-czf", file, stage, ST_IO, fault);
}

static enum st_code check_manifest(const char *stage, strata_backup_info *out,
                                   struct st_fault *fault)
{
    char found[MANIFEST_SIZE], right[MANIFEST_SIZE];
    unsigned format = 0, decided = 0, in_cluster = 0;
    (void)st_file_head(st_path_in(stage, MANIFEST).text, found, sizeof found);
    (void)sscanf(found, MANIFEST " %4u %16" SCNu64 " %1u %1u", &format, &out->time_ms, &decided,
                 &in_cluster);
    if (format > FORMAT)
        return st_fail(fault, ST_VERSION,
                       "the backup was made by a newer Strata; update Strata on this machine");
    out->decided = decided != 0;
    out->in_cluster = in_cluster != 0;
    enum st_code code = manifest_of(stage, out, right, fault);
    if (code == ST_OK && strcmp(found, right) != 0)
        code = st_fail(fault, ST_DAMAGED, "its files do not match their checksum");
    return code;
}

/* --- the content ------------------------------------------------------------------------------ */

static enum st_code check_archives(struct st_log *log)
{
    ST_AUTO(st_archives_release) struct st_archives archives = {0};
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    enum st_code code = st_archives_list(log, UINT64_MAX, &archives);
    for (size_t i = 0; code == ST_OK && i < archives.count; i++)
        code = st_gunzip(log, st_archive_path(log, archives.list[i]).text, &lines);
    return code;
}

static enum st_code apply_records(struct st_log *log, struct st_index_totals *totals)
{
    struct st_index *index = NULL;
    enum st_code code = st_index_open(&index, log, &log->fault);
    if (code != ST_OK)
        return code;
    code = st_index_anew(index);
    if (code == ST_OK)
        code = st_index_begin(index);
    if (code == ST_OK)
        st_index_totals(index, totals);
    else
        st_fail(&log->fault, code, "%s", st_index_fault(index)->message);
    st_index_close(index);
    return code;
}

static enum st_code check_records(const char *state, strata_backup_info *out,
                                  struct st_fault *fault)
{
    ST_AUTO(st_log_close) struct st_log log = {0};
    struct st_index_totals totals = {0};
    if (st_log_open(&log, st_env_posix(), st_alloc_libc(), state, true, "strata") != ST_OK ||
        apply_records(&log, &totals) != ST_OK || check_archives(&log) != ST_OK) {
        *fault = log.fault;
        return fault->code;
    }
    out->records = totals.records;
    (void)snprintf(out->name, sizeof out->name, "%s", log.identity.name);
    (void)snprintf(out->workspace, sizeof out->workspace, "%016" PRIx64, log.identity.workspace);
    (void)snprintf(out->digest, sizeof out->digest, "%016" PRIx64 "%016" PRIx64, totals.digest[1],
                   totals.digest[0]);
    return ST_OK;
}

enum st_code st_backup_check_ledger(const char *state, strata_backup_info *out,
                                    struct st_fault *fault)
{
    struct st_ledger *ledger = NULL;
    struct st_ledger_head head = {0};
    enum st_code code = st_ledger_open(&ledger, st_env_posix(), st_alloc_libc(), state, true,
                                       "strata", ST_WAIT_MS_DEFAULT, fault);
    if (code != ST_OK)
        return code;
    (void)snprintf(out->workspace, sizeof out->workspace, "%016" PRIx64,
                   st_ledger_workspace(ledger));
    code = st_ledger_verify(ledger, &head);
    if (code != ST_OK)
        *fault = *st_ledger_fault(ledger);
    out->generation = head.generation;
    out->position = head.position;
    st_ledger_close(ledger);
    return code;
}

enum st_code st_backup_unpack(const char *file, const char *stage, strata_backup_info *out,
                              struct st_fault *fault)
{
    const struct st_env *env = st_env_posix();
    struct st_pathname state = st_path_in(stage, ST_BACKUP_STATE);
    struct st_file_info info = {0};
    (void)env->look(env->ctx, file, &info);
    *out = (strata_backup_info){.size = info.size};
    enum st_code code = run_tar("-xzof", file, stage, ST_DAMAGED, fault);
    if (code == ST_OK)
        code = check_manifest(stage, out, fault);
    if (code == ST_OK && st_ledger_exists(env, state.text))
        code = st_backup_check_ledger(state.text, out, fault);
    return code == ST_OK ? check_records(state.text, out, fault) : code;
}
