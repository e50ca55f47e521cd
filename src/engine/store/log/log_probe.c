/* log_probe.c - see log_probe.h. */
#include "engine/store/log/log_probe.h"

#include "engine/store/log/log_internal.h"

/* Whether the file has the checksum of the last record where the page says. */
static bool tail_is_sealed(const struct st_log *log)
{
    const struct st_env *env = log->env;
    struct st_tail tail = st_page_tail(log->page);
    if (tail.segment == 0 || tail.offset < ST_SEAL_SIZE)
        return true;

    struct st_pathname path = st_segment_file(log->dir, st_log_writer(log), tail.segment);
    int fd = env->open(env->ctx, path.text, ST_OPEN_READ);
    if (fd < 0)
        return false;

    char seal[ST_SEAL_SIZE];
    ssize_t size = env->pread(env->ctx, fd, seal, sizeof seal, tail.offset - sizeof seal);
    env->close(env->ctx, fd);

    const char *digits = seal + sizeof seal - strlen("0123456789abcdef\"}\n");
    uint64_t checksum;
    return size == (ssize_t)sizeof seal && st_parse_hex64(digits, &checksum) &&
           checksum == tail.checksum;
}

bool st_log_is_damaged(struct st_log *log)
{
    if (log->damaged)
        return true;
    if (log->read_only || !st_page_valid(log) || tail_is_sealed(log))
        return false;

    /* Another process may be rewriting the log. So only the check of a writer is sure. */
    enum st_code code = st_log_lock(log);
    if (code == ST_OK)
        st_log_unlock(log);
    return code == ST_DAMAGED;
}
