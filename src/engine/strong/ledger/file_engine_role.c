/*
 * file_engine_role.c - the role of the coordinator: <state>/strong/coordinator, one line that names
 * the directory which has it, by its fingerprint (the inode and birth time of `log` and `page`, the
 * file system), and the person who gave it that role. A copy has another fingerprint, and so not
 * the role.
 */
#include "engine/strong/ledger/file_engine.h"

#include <inttypes.h>
#include <stdio.h>

#define ROLE_SIZE 256

static int role_text(const struct st_identity *id, const char *by, char out[ROLE_SIZE])
{
    return snprintf(out, ROLE_SIZE,
                    "{\"format\":1,\"inode\":%" PRIu64 ",\"birth\":%" PRIu64 ",\"fs\":\"%016" PRIx64
                    "\",\"page_inode\":%" PRIu64 ",\"page_birth\":%" PRIu64 ",\"by\":\"%.64s\"}\n",
                    id->inode, id->birth_ns, id->fs_id, id->page_inode, id->page_birth_ns, by);
}

/* The length of the part that names the directory: everything before "by". */
static size_t role_directory(const char *text)
{
    const char *by = strstr(text, ",\"by\":");
    return by != NULL ? (size_t)(by - text) : 0;
}

static enum st_code role_write(struct st_file *f, const char *text, size_t n)
{
    enum st_code code = st_log_replace(&f->log, "coordinator", text, n);
    if (code != ST_OK)
        f->order.fault = f->log.fault;
    return code;
}

enum st_code st_role_take(struct st_order *o, const char *by)
{
    struct st_file *f = st_file_of(o);
    char text[ROLE_SIZE];
    int n = role_text(&f->log.identity, by, text);
    return role_write(f, text, (size_t)n);
}

enum st_code st_role_give_up(struct st_order *o)
{
    static const char vacant[] = "{\"format\":1,\"by\":\"\"}\n";
    return role_write(st_file_of(o), vacant, sizeof vacant - 1);
}

/* 1 or 0, or a negative errno value. */
static int names_us(const struct st_file *f, const char *path, char have[ROLE_SIZE])
{
    const struct st_env *env = f->log.env;
    char should[ROLE_SIZE];
    role_text(&f->log.identity, "", should);
    size_t directory = role_directory(should);
    int fd = env->open(env->ctx, path, ST_OPEN_READ);
    ssize_t n = fd >= 0 ? env->pread(env->ctx, fd, have, ROLE_SIZE - 1, 0) : fd;
    if (fd >= 0)
        env->close(env->ctx, fd);
    have[n > 0 ? n : 0] = '\0';
    if (n < 0 && st_machine_failed((int)-n))
        return (int)n;
    return n > 0 && strncmp(have, should, directory) == 0 && role_directory(have) == directory;
}

enum st_code st_role_check(struct st_order *o)
{
    struct st_file *f = st_file_of(o);
    char have[ROLE_SIZE], path[ST_PATH_SIZE];
    enum st_code code = st_path(&o->fault, path, f->log.dir, "coordinator", NULL);
    if (code != ST_OK)
        return code;
    int ours = names_us(f, path, have);
    if (ours != 0)
        return ours > 0 ? ST_OK : st_fail_system(&o->fault, ours, "cannot read %s", path);
    if (strstr(have, "\"inode\":") == NULL) { /* this copy never had the role, or gave it up */
        st_fail(&f->order.fault, ST_UNAVAILABLE, "this replica is not the coordinator");
        return st_hint(&f->order.fault,
                       "nothing was recorded; run this on the replica where `strata coordinator "
                       "show` says that it is the coordinator; to let every machine claim, an "
                       "operator can run `strata coordinator move --to-remote origin` "
                       "there" ST_HINT_REMOTE_LEDGER
                       "; if that replica is lost for good, an operator can run `strata "
                       "coordinator move --force` here");
    }
    st_fail(&f->order.fault, ST_UNAVAILABLE,
            "this replica is not the coordinator: %s was copied or restored, and two coordinators "
            "could run an operation twice",
            f->log.dir);
    return st_hint(&f->order.fault, "nothing was recorded; if the coordinator is lost for good, an "
                                    "operator can run `strata coordinator move --force` here");
}

void st_role_place(struct st_order *o, char out[ST_PLACE_SIZE])
{
    const struct st_identity *id = &st_file_of(o)->log.identity;
    uint64_t directory[] = {id->replica, id->inode,      id->birth_ns,
                            id->fs_id,   id->page_inode, id->page_birth_ns};
    snprintf(out, ST_PLACE_SIZE, "%s:%016" PRIx64, id->name,
             st_checksum(directory, sizeof directory));
}
