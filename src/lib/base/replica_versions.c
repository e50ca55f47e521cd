/*
 * replica_versions.c - every copy announces its version of Strata (core/version_rows.h).
 *
 * The operation is added to a copy's first record in an epoch, and to the first record of a new
 * version. So it needs no record of its own, and a copy that writes nothing announces nothing. It
 * comes last in the record, where it is not an event. <state>/version holds the last announcement:
 * <epoch, 16 hex> <version>. If that file is lost, the copy announces its version again.
 */
#include "lib/base/handle.h"

#include "core/version_rows.h"
#include "store/log/log_receive.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LINE_SIZE (16 + 1 + ST_AGENT_SIZE_MAX + 1 + 1)

static const struct st_op ours = {.kind = ST_OP_VERSION,
                                  .value = {STRATA_VERSION, sizeof STRATA_VERSION - 1}};

static size_t line_of(uint64_t epoch, char out[LINE_SIZE])
{
    return (size_t)snprintf(out, LINE_SIZE, "%016" PRIx64 " %s\n", epoch, STRATA_VERSION);
}

const struct st_op *st_version_due(strata *s)
{
    char path[ST_PATH_SIZE], should[LINE_SIZE], is[LINE_SIZE];
    uint64_t epoch = s->log.identity.epoch;
#ifndef ST_DEFECT_VERSION_REPEATED
    if (s->version_announced == epoch)
        return NULL;
#endif
    size_t n = line_of(epoch, should);
    if (snprintf(path, sizeof path, "%s/version", s->log.dir) >= (int)sizeof path)
        return NULL;
    bool announced = st_file_head(path, is, sizeof is) == (ssize_t)n && memcmp(is, should, n) == 0;
#ifdef ST_DEFECT_VERSION_REPEATED
    announced = false;
#endif
    if (announced)
        s->version_announced = epoch;
    return announced ? NULL : &ours;
}

static void announced_in(strata *s, uint64_t epoch)
{
    char path[ST_PATH_SIZE], line[LINE_SIZE];
    s->version_announced = epoch;
    (void)line_of(epoch, line);
    if (snprintf(path, sizeof path, "%s/version", s->log.dir) < (int)sizeof path)
        (void)st_file_write(path, ST_FILE_OVERWRITE, st_str_of(line));
}

void st_version_taken(strata *s, const struct st_received *in)
{
    if (s->log.receive_op != NULL && in->records > 0)
        announced_in(s, s->log.identity.epoch);
    s->log.receive_op = NULL;
}

static enum st_code write_one(strata *s, struct st_record *r, bool locked, bool flush)
{
    return locked ? st_log_append(&s->log, r, (struct st_hlc){0}) : st_log_write(&s->log, r, flush);
}

enum st_code st_version_write(strata *s, struct st_record *r, bool locked, bool flush)
{
    const struct st_op *op = r->op_count < ST_RECORD_OPS_MAX ? st_version_due(s) : NULL;
    struct st_record alone = *r;
    struct st_op *ops = op != NULL ? calloc(r->op_count + 1, sizeof *ops) : NULL;
    if (ops == NULL)
        return write_one(s, r, locked, flush);
    memcpy(ops, r->ops, r->op_count * sizeof *ops);
    ops[r->op_count++] = *op;
    r->ops = ops;
    enum st_code code = write_one(s, r, locked, flush);
    r->ops = alone.ops;
    r->op_count = alone.op_count;
    memcpy(r->ops, ops, r->op_count * sizeof *ops); /* the names of new tasks were filled in */
    free(ops);
    if (code == ST_OK)
        announced_in(s, r->dot.writer.epoch);
    if (code != ST_LIMIT)
        return code;
    *r = alone; /* the operation made the record too long */
    return write_one(s, r, locked, flush);
}

/* --- the versions of the copies --------------------------------------------------------------- */

enum st_code st_version_of(strata *s, uint64_t replica, const char **version)
{
    struct st_str text = ours.value;
    enum st_code code = ST_OK;
    if (replica != s->log.identity.replica)
        code = st_version_read(st_index_kv(s->index), replica, &text);
    *version = code == ST_OK ? st_arena_text(&s->arena, text) : NULL;
    return code == ST_OK && *version == NULL ? ST_NO_MEMORY : code;
}

/* Whether writer i is the last of its replica. The writers are sorted by replica. */
static bool is_last(const struct st_state *state, size_t i)
{
    return i + 1 == state->writer_count ||
           state->writers[i + 1].writer.replica != state->writers[i].writer.replica;
}

int st_old_copies(strata *s, const char *since, const char **names, size_t *count)
{
    const struct st_state *state;
    struct st_buf list;
    uint64_t now = s->log.env->wall_ms(s->log.env->ctx), last_ms = 0;
    st_buf_init(&list, s->log.alloc);
    *count = 0;
    enum st_code code = st_index_state(s->index, &state);
    for (size_t i = 0; code == ST_OK && i < state->writer_count; i++) {
        const struct st_writer_state *w = &state->writers[i];
        const char *version;
        last_ms = w->time.ms > last_ms ? w->time.ms : last_ms;
        if (!is_last(state, i))
            continue;
        bool silent = last_ms + ST_COPY_SILENT_MS < now;
        last_ms = 0;
        code = st_version_of(s, w->writer.replica, &version);
        if (code != ST_OK || silent || !st_version_is_older(st_str_of(version), st_str_of(since)))
            continue;
        st_buf_add_text(&list, (*count)++ > 0 ? ", " : "");
        st_buf_add_text(&list, st_lib_replica_name(s, w->writer.replica));
    }
    *names = code == ST_OK ? st_arena_text(&s->arena, st_buf_str(&list)) : NULL;
    if (code == ST_OK && (list.failed || *names == NULL))
        code = ST_NO_MEMORY;
    st_buf_release(&list);
    return code == ST_OK ? STRATA_OK : st_lib_index_fault(s, code);
}
