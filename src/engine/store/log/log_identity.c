/*
 * log_identity.c - the identity file, and the fingerprint.
 *
 * The identity file is one line of JSON with the fields of struct st_identity in this order:
 *   {"format":5,"snapshots":0,"workspace":"<16 hex>","replica":"<16 hex>","epoch":"<16 hex>",
 *    "boot":"<32 hex>","inode":N,"birth":N,"fs":"<16 hex>","page_inode":N,"page_birth":N,
 *    "name":"...","reason":"..."[,"number_suffix":"..."]}
 *
 * Formats 1 to 4 have no "snapshots"; there, an even number says the same.
 *
 * Text tools reach this file too, and no command works without it. So we read the values by their
 * order, and ignore the keys, white space, and text around the object.
 */
#include "engine/store/log/log_internal.h"

#include "base/os/file_replace.h"
#include "engine/store/log/undo_replacements.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define IDENTITY_SIZE_MAX 1024
/* A replaced number changes a few of a writer's 32 digits. Two epochs differ in 12 random ones. */
#define CHANGED_DIGITS_MAX 6

#define KEY           " \"%*[^\"]\" : "
#define NUMBER        " ," KEY "%" SCNu64
#define TEXT(pattern) " ," KEY "\"%" pattern "\""
#define HEX           TEXT("16[0-9a-f]")

/* Returns the text after these fields, or NULL. */
static const char *take_format(const char *text, struct st_identity *id)
{
    char format[2], snapshots[2];
    int end = 0;
    if (text == NULL || sscanf(text, "{" KEY "%1[1-9]%n", format, &end) != 1)
        return NULL;

    text += end;
    if (format[0] - '0' < ST_FORMAT_OLDEST_WRITTEN) {
        id->allows_snapshots = format[0] == '2' || format[0] == '4';
        return text;
    }

    if (sscanf(text, " ," KEY "%1[01]%n", snapshots, &end) != 1)
        return NULL;
    id->format = (uint32_t)(format[0] - '0');
    id->allows_snapshots = snapshots[0] == '1';
    return text + end;
}

static bool identity_parse(const char *text, struct st_identity *id)
{
    char hex[4][17] = {""}, boot[33];
    int end = 0;
    memset(id, 0, sizeof *id);
    text = take_format(strrchr(text, '{'), id);
    if (text == NULL)
        return false;
    /* clang-format off */
    int fields = sscanf(text,
        HEX HEX HEX TEXT("32[0-9a-f]") NUMBER NUMBER HEX NUMBER NUMBER
        TEXT("64[A-Za-z0-9._-]") TEXT("31[A-Za-z0-9._-]") " %n" TEXT("71[A-Za-z0-9._-]") " %n",
        hex[0], hex[1], hex[2], boot, &id->inode, &id->birth_ns, hex[3], &id->page_inode,
        &id->page_birth_ns, id->name, id->reason, &end, id->number_suffix, &end);
    /* clang-format on */
    if (fields < 11 || text[end] != '}' || strlen(boot) != 32)
        return false;
    for (size_t i = 0; i < 16; i++)
        id->boot_id[i] = (uint8_t)strtoul((char[]){boot[2 * i], boot[2 * i + 1], '\0'}, NULL, 16);
    return st_parse_hex64(hex[0], &id->workspace) && st_parse_hex64(hex[1], &id->replica) &&
           st_parse_hex64(hex[2], &id->epoch) && st_parse_hex64(hex[3], &id->fs_id) &&
           id->workspace != 0 && id->replica != 0 && id->epoch != 0;
}

enum st_code st_identity_read(struct st_log *log, const char *dir, struct st_identity *out)
{
    struct st_pathname path = st_path_in(dir, "identity");
    char text[IDENTITY_SIZE_MAX + 1] = "";
    int r = st_read_start(log->env, path.text, text, IDENTITY_SIZE_MAX);
    if (r == -ENOENT || r == -ENOTDIR) {
        st_fail(&log->fault, ST_NO_WORKSPACE, "there is no Strata state in %s", dir);
        return st_hint(&log->fault, "run `strata init` in the workspace");
    }
    if (r < 0)
        return st_io(log, r, "read", path.text);
    if (strncmp(text, "{\"format\":", 10) == 0 && strtoul(text + 10, NULL, 10) > ST_FORMAT_NUMBER)
        return st_made_by_newer(&log->fault, "the state", path.text);
    struct st_identity id;
    if (!identity_parse(text, &id)) {
        st_fail(&log->fault, ST_DAMAGED, "%s is damaged", path.text);
        return st_hint(
            &log->fault,
            "after a search and replace, run `strata doctor --fix --replaced OLD --with NEW`; "
            "otherwise put the file back from the latest backup of this directory");
    }
    *out = id;
    return ST_OK;
}

enum st_code st_identity_load(struct st_log *log)
{
    return st_identity_read(log, log->dir, &log->identity);
}

static enum st_code replace(const struct st_env *env, const char *dir, const char *name,
                            struct st_str text, struct st_fault *fault)
{
    enum st_code code = st_file_put(env, st_path_in(dir, "%s", name).text, text, true, fault);
    int r = code == ST_OK ? env->sync_directory(env->ctx, dir) : 0;
    return r < 0 ? st_fail_system(fault, r, "cannot write %s/%s", dir, name) : code;
}

enum st_code st_log_replace(struct st_log *log, const char *name, const char *text, size_t n)
{
    return replace(log->env, log->dir, name, (struct st_str){text, n}, &log->fault);
}

enum st_code st_log_describe(const struct st_env *env, const char *dir,
                             const struct st_identity *id, struct st_fault *fault)
{
    char text[IDENTITY_SIZE_MAX], boot[33], format[32];
    if (id->format != 0)
        snprintf(format, sizeof format, "%" PRIu32 ",\"snapshots\":%d", id->format,
                 id->allows_snapshots);
    else
        snprintf(format, sizeof format, "%d", id->allows_snapshots ? 4 : 3);

    bool has_suffix = id->number_suffix[0] != '\0';
    const char *before_suffix = has_suffix ? ",\"number_suffix\":\"" : "";
    const char *after_suffix = has_suffix ? "\"" : "";
    for (size_t i = 0; i < 16; i++)
        snprintf(boot + i * 2, 3, "%02x", id->boot_id[i]);
    int n = snprintf(text, sizeof text,
                     "{\"format\":%s,\"workspace\":\"%016" PRIx64 "\",\"replica\":\"%016" PRIx64
                     "\",\"epoch\":\"%016" PRIx64 "\",\"boot\":\"%s\",\"inode\":%" PRIu64
                     ",\"birth\":%" PRIu64 ",\"fs\":\"%016" PRIx64 "\",\"page_inode\":%" PRIu64
                     ",\"page_birth\":%" PRIu64 ",\"name\":\"%s\",\"reason\":\"%s\"%s%s%s}\n",
                     format, id->workspace, id->replica, id->epoch, boot, id->inode, id->birth_ns,
                     id->fs_id, id->page_inode, id->page_birth_ns, id->name, id->reason,
                     before_suffix, id->number_suffix, after_suffix);
    ST_ASSERT(n > 0 && n < IDENTITY_SIZE_MAX);
    return replace(env, dir, "identity", st_str_of(text), fault);
}

enum st_code st_identity_store(struct st_log *log, const struct st_identity *id)
{
    return st_log_describe(log->env, log->dir, id, &log->fault);
}

enum st_code st_identity_undo(struct st_log *log, const struct st_replacements *replacements)
{
    char text[IDENTITY_SIZE_MAX + 1] = "";
    struct st_identity id;
    if (st_identity_load(log) != ST_DAMAGED)
        return ST_OK;
    (void)st_read_start(log->env, st_path_in(log->dir, "identity").text, text, IDENTITY_SIZE_MAX);
    st_replacements_undo_all(replacements, st_str_of(text), &log->line);
    bool undone = !log->line.failed && identity_parse(log->line.p, &id);
    return undone ? st_identity_store(log, &id) : ST_DAMAGED;
}

static enum st_code take_if_alike(struct st_log *log, struct st_writer w, void *arg)
{
    struct st_identity *id = &log->identity;
    int changed = 0;
    (void)arg;
    for (int shift = 0; shift < 64; shift += 4)
        changed += (((w.replica ^ id->replica) >> shift & 0xf) != 0) +
                   (((w.epoch ^ id->epoch) >> shift & 0xf) != 0);
    if (changed > CHANGED_DIGITS_MAX)
        return ST_OK;
    id->replica = w.replica;
    id->epoch = w.epoch;
    return st_identity_store(log, id);
}

enum st_code st_identity_load_checked(struct st_log *log)
{
    const struct st_env *env = log->env;
    struct st_file_info info;
    enum st_code code = st_identity_load(log);
    if (code != ST_OK ||
        env->look(env->ctx, st_writer_dir(log->dir, st_log_writer(log)).text, &info) != -ENOENT)
        return code;
    return st_writers_each(log, log->dir, take_if_alike, NULL);
}

#define VOLUME_LENGTH 17 /* 16 hex digits and a newline */

enum st_code st_volume_store(struct st_log *log)
{
    char text[VOLUME_LENGTH + 1];
    uint64_t id;
    if (!log->env->volume_id(log->env->ctx, log->dir, &id))
        return ST_OK;
    snprintf(text, sizeof text, "%016" PRIx64 "\n", id);
    return st_log_replace(log, "volume", text, VOLUME_LENGTH);
}

/* Whether the state is on the same file system as before, under another device number. */
static bool is_renumbered(struct st_log *log)
{
    char text[VOLUME_LENGTH];
    uint64_t now, before;
    if (!log->env->volume_id(log->env->ctx, log->dir, &now))
        return false;
    int n = st_read_start(log->env, st_path_in(log->dir, "volume").text, text, sizeof text);
    if (n == -ENOENT) /* a state of 0.1.0 has none: then the birth times decide */
        return log->identity.birth_ns != 0;
    return n == VOLUME_LENGTH && st_parse_hex64(text, &before) && before == now;
}

enum st_code st_fingerprint(struct st_log *log, struct st_identity *id)
{
    const struct st_env *env = log->env;
    struct st_file_info dir, page;
    int r = env->stat(env->ctx, st_path_in(log->dir, "log").text, &dir);
    if (r < 0)
        return st_fail_system(&log->fault, r, "cannot access %s/log", log->dir);
    r = env->look(env->ctx, st_path_in(log->dir, "page").text, &page);
    if (r < 0)
        return st_fail_system(&log->fault, r, "cannot access %s/page", log->dir);
    id->inode = dir.inode;
    id->birth_ns = dir.birth_ns;
    id->page_inode = page.inode;
    id->page_birth_ns = page.birth_ns;
    id->fs_id = log->identity.fs_id;
    if (dir.fs_id != id->fs_id && !(st_fingerprint_same(id, &log->identity) && is_renumbered(log)))
        id->fs_id = dir.fs_id;
    return ST_OK;
}

bool st_fingerprint_same(const struct st_identity *a, const struct st_identity *b)
{
    return a->inode == b->inode && a->birth_ns == b->birth_ns && a->fs_id == b->fs_id &&
           a->page_inode == b->page_inode && a->page_birth_ns == b->page_birth_ns;
}
