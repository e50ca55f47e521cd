/* gzip.c - see gzip.h. */
#include "engine/store/archive/gzip.h"

#include "base/os/file_replace.h"
#include "base/os/process.h"
#include "engine/store/log/log_internal.h"

/* Reads the file `from`, or `text` if that is NULL. */
static enum st_code run(struct st_log *log, const char *options, const char *from,
                        struct st_str text, struct st_buf *out)
{
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = (const char *[]){"gzip", options, "--", from, NULL},
                           .environment = {(const char *[]){"GZIP", NULL}},
                           .input = text,
                           .take = st_process_take_output,
                           .arg = out};
    st_buf_reset(out);
    int status = st_process_run(&p);
    if (p.read_error != 0)
        return st_fail_system(&log->fault, -p.read_error, "cannot read the output of gzip");
    if (status < 0 || status >= 126) {
        st_fail(&log->fault, ST_IO, "cannot run gzip, which archives and snapshots need");
        return st_hint(&log->fault, "install gzip, or add its directory to PATH");
    }
    if (status != 0)
        return st_fail(&log->fault, from != NULL ? ST_DAMAGED : ST_IO, "gzip cannot read %s",
                       from != NULL ? from : "the records");
    return out->failed ? st_fail(&log->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

enum st_code st_gzip_pipe(struct st_log *log, bool expand, struct st_str text, struct st_buf *out)
{
    return run(log, expand ? "-dc" : "-c", NULL, text, out);
}

enum st_code st_gzip_check(struct st_log *log)
{
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = log->alloc};
    return run(log, "-c", NULL, ST_STR(""), &out);
}

enum st_code st_put_durably(struct st_log *log, const char *path, struct st_str text)
{
    struct st_pathname dir = {""};
    memcpy(dir.text, path, (size_t)(strrchr(path, '/') - path));
    enum st_code code = st_file_put(log->env, path, text, true, &log->fault);
    return code == ST_OK ? st_dir_flush(log, dir.text) : code;
}

static enum st_code compress(struct st_log *log, const char *from, struct st_str text,
                             const char *to)
{
    ST_AUTO(st_buf_release) struct st_buf out = {.alloc = log->alloc};
    enum st_code code = run(log, "-c", from, text, &out);
    return code == ST_OK ? st_put_durably(log, to, st_buf_str(&out)) : code;
}

enum st_code st_gzip_text(struct st_log *log, struct st_str text, const char *to)
{
    return compress(log, NULL, text, to);
}

enum st_code st_gzip_file(struct st_log *log, const char *from, const char *to)
{
    return compress(log, from, ST_STR(""), to);
}

enum st_code st_gunzip(struct st_log *log, const char *from, struct st_buf *out)
{
    return run(log, "-dc", from, ST_STR(""), out);
}
