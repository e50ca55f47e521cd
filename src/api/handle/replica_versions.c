/*
 * replica_versions.c - every copy announces its version of Strata (engine/core/version_rows.h).
 *
 * The operation is added to a copy's first record in an epoch, and to the first record of a new
 * version. So it needs no record of its own, and a copy that writes nothing announces nothing. It
 * comes last in the record, where it is not an event. <state>/version holds the last announcement:
 * <epoch, 16 hex> <version>. If that file is lost, the copy announces its version again.
 */
#include "api/handle/handle.h"

#include "engine/core/version_rows.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LINE_FORMAT "%016" PRIx64 " " STRATA_VERSION "\n"
#define LINE_SIZE   (16 + 1 + ST_AGENT_SIZE_MAX + 1 + 1)

static const struct st_op ours = {.kind = ST_OP_VERSION,
                                  .value = {STRATA_VERSION, sizeof STRATA_VERSION - 1}};

const struct st_op *st_version_due(strata *s)
{
    char should[LINE_SIZE], is[LINE_SIZE];
    uint64_t epoch = s->log.identity.epoch;
    if (s->version_announced == epoch)
        return NULL;
    snprintf(should, sizeof should, LINE_FORMAT, epoch);
    (void)st_file_head(st_path_in(s->log.dir, "version").text, is, sizeof is);
    if (strcmp(is, should) != 0)
        return &ours;
    s->version_announced = epoch;
    return NULL;
}

void st_version_announced(strata *s)
{
    s->version_announced = s->log.identity.epoch;
    struct st_pathname path = st_path_in(s->log.dir, "version");
    (void)st_file_print(path.text, ST_FILE_OVERWRITE, LINE_FORMAT, s->version_announced);
}

enum st_code st_version_append(strata *s, struct st_record *r)
{
    const struct st_op *op = r->op_count < ST_RECORD_OPS_MAX ? st_version_due(s) : NULL;
    struct st_record alone = *r;
    struct st_op *ops = op != NULL ? calloc(r->op_count + 1, sizeof *ops) : NULL;
    if (ops == NULL)
        return st_log_append(&s->log, r, (struct st_hlc){0});
    memcpy(ops, r->ops, r->op_count * sizeof *ops);
    ops[r->op_count++] = *op;
    r->ops = ops;
    enum st_code code = st_log_append(&s->log, r, (struct st_hlc){0});
    r->ops = alone.ops;
    r->op_count = alone.op_count;
    memcpy(r->ops, ops, r->op_count * sizeof *ops); /* the names of new tasks were filled in */
    free(ops);
    if (code == ST_OK)
        st_version_announced(s);
    if (code != ST_LIMIT)
        return code;
    *r = alone; /* the operation made the record too long */
    return st_log_append(&s->log, r, (struct st_hlc){0});
}

/* --- the versions of the copies --------------------------------------------------------------- */

static enum st_code describe(strata *s, uint64_t replica, strata_replica_info *out)
{
    char id[17];
    struct st_str version = ours.value;
    bool self = replica == s->log.identity.replica;
    enum st_code code = self ? ST_OK : st_version_read(st_index_kv(s->index), replica, &version);
    snprintf(id, sizeof id, "%016" PRIx64, replica);
    *out = (strata_replica_info){.id = st_arena_text(&s->arena, st_str_of(id)),
                                 .name = st_lib_replica_name(s, replica),
                                 .version = code == ST_OK ? st_arena_text(&s->arena, version) : "",
                                 .self = self};
    return out->id != NULL && out->version != NULL ? code : ST_NO_MEMORY;
}

struct replica_list {
    strata *s;
    strata_replica_info *items;
    size_t count;
};

static enum st_code count_replica(void *arg, const struct st_replica_sum *sum)
{
    struct replica_list *list = arg;
    (void)sum;
    list->count++;
    return ST_OK;
}

static enum st_code add_replica(void *arg, const struct st_replica_sum *sum)
{
    struct replica_list *list = arg;
    strata_replica_info *r = &list->items[list->count++];
    enum st_code code = describe(list->s, sum->replica, r);
    r->records = sum->records;
    r->last_ms = sum->last_ms;

    const struct st_env *env = list->s->log.env;
    uint64_t now = env->wall_ms(env->ctx);
    if (r->last_ms > now + ST_CLOCK_AHEAD_MS_MAX)
        r->ahead_ms = (int64_t)(r->last_ms - now);
    return code;
}

enum st_code st_lib_replicas(strata *s, const strata_replica_info **out, size_t *count)
{
    struct replica_list list = {.s = s};
    *count = 0;
    enum st_code code = st_index_each_replica(s->index, count_replica, &list);
    if (code != ST_OK)
        return code;

    list.items = st_arena_take(&s->arena, (list.count + 1) * sizeof *list.items);
    if (list.items == NULL)
        return ST_NO_MEMORY;

    list.count = 0;
    code = st_index_each_replica(s->index, add_replica, &list);
    *out = list.items;
    *count = list.count;
    return code;
}
