/*
 * edited_tail.c - tells another program's edit from a torn end, when an epoch ends.
 *
 * A torn end goes to quarantine. An edit must not, because acknowledged records would go with it.
 * The watermark usually decides. But a copy ignores its page, and `sed -i` replaces each file, so
 * the state looks like a copy. And after a power failure, the watermark may be too low.
 */
#include "engine/store/log/log_internal.h"

#include "engine/store/log/undo_replacements.h"

#include <inttypes.h>
#include <stdio.h>

/* The line after the tail. Empty if it has no end, or a hole. */
static struct st_str next_line(struct st_log *log, const struct st_tail *tail)
{
    st_buf_reset(&log->line);
    if (!st_buf_reserve(&log->line, 2 * (size_t)ST_LINE_SIZE_MAX))
        return ST_STR("");
    const char *text = log->line.p;
    ssize_t n = log->env->pread(log->env->ctx, log->fd, log->line.p, log->line.cap, tail->offset);
    st_buf_advance(&log->line, n > 0 ? (size_t)n : 0);
    for (ssize_t i = 0; i < n && text[i] != '\0'; i++)
        if (text[i] == '\n')
            return (struct st_str){text, (size_t)i + 1};
    return ST_STR("");
}

bool st_tail_was_edited(struct st_log *log, const struct st_tail *tail, bool copied)
{
    struct st_str line = next_line(log, tail);
    struct st_record_scratch scratch;
    struct st_record r;
    if (copied) /* a copy may end early, or have holes, but no wrong line among durable records */
        return line.n > 0 && (!st_page_of_epoch(log) || tail->counter < st_page_durable(log->page));
    st_record_scratch_init(&scratch, log->alloc);
    bool decodes = st_record_decode(line, &scratch, &r) == ST_OK;
    st_record_scratch_release(&scratch);
    return decodes && !st_line_is_sealed(line);
}

void st_tail_note_missing(struct st_log *log, uint64_t last)
{
    struct st_identity now = {0};
    char name[64], text[128];
    /* In a new directory, this is only a copy that was made while processes wrote. */
    if (!st_page_of_epoch(log) || last >= st_page_durable(log->page) ||
        st_fingerprint(log, &now) != ST_OK || now.inode != log->identity.inode ||
        now.birth_ns != log->identity.birth_ns)
        return;
    snprintf(name, sizeof name, "quarantine/%016" PRIx64 "-end.changed", log->identity.epoch);
    snprintf(text, sizeof text,
             "# the last %" PRIu64
             " lines were missing; a sync brings back what other replicas have\n",
             st_page_durable(log->page) - last);
    (void)st_log_replace(log, name, text, strlen(text));
}
