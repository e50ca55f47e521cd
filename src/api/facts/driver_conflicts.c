/*
 * driver_conflicts.c - stores what the merge of a file could not decide. These conflicts are
 * listed, settled and exchanged like those of facts.
 *
 * A place in the file is an attribute of the entity file:<path>. The caller names it, and the
 * suffix " (merge)" keeps it apart from the parts of a tracked file. One record has both values,
 * and neither supersedes the other. The value that the merge put into the file is written last, so
 * it is shown. Unsettled values from an earlier merge at the same place stay beside them.
 */
#include "api/facts/facts.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

/* Bytes of values in one record: the record fits its line, however they are escaped. */
#define RECORD_SIZE_MAX ST_EDIT_SIZE_MAX
_Static_assert(RECORD_SIZE_MAX > 2 * ST_VALUE_SIZE_MAX, "a record holds a conflict");

/* The name of a place. If it is too long, it is cut, and a checksum keeps it unique. */
static void place_name(const char *place, char out[ST_NAME_SIZE_MAX + 1])
{
    static const char mark[] = STRATA_MERGE_MARK;
    size_t n = strlen(place), kept = n, room = ST_NAME_SIZE_MAX + 1 - sizeof mark;
    char sum[16] = "";
    if (n > room) {
        kept = st_text_cut((struct st_str){place, n}, room - 9).n;
        (void)snprintf(sum, sizeof sum, "~%08x", (unsigned)st_checksum(place, n));
    }
    (void)snprintf(out, ST_NAME_SIZE_MAX + 1, "%.*s%s%s", (int)kept, place, sum, mark);
}

static bool value_good(const strata_merge_value *v)
{
    return v->text == NULL || st_value_check((struct st_str){v->text, v->size}) == ST_OK;
}

/* The conflicts that remain, and the record that is being built. */
struct keeping {
    char entity[ST_NAME_SIZE_MAX + 1];
    const strata_merge_conflict *next;
    size_t left;
    struct st_record record;
};

/* Adds an operation. If `supersedes`, it replaces the current values; else it joins them. */
static void add_op(struct keeping *k, const char *name, const strata_merge_value *v,
                   bool supersedes)
{
    k->record.ops[k->record.op_count++] = (struct st_op){
        .kind = v->text == NULL ? ST_OP_UNSET : ST_OP_SET,
        .entity = st_str_of(k->entity),
        .attribute = st_str_of(name),
        .value = st_lib_text(v->text, v->size),
        .has_at = !supersedes,
    };
}

/* Takes as many conflicts as fit the record. Skips those that cannot be kept. Within a read. */
static enum st_code fill_record(strata *s, struct keeping *k)
{
    for (size_t size = 0; k->left > 0; k->left--, k->next++) {
        const strata_merge_conflict *c = k->next;
        struct st_attribute a;
        char *name = st_arena_take(&s->arena, ST_NAME_SIZE_MAX + 1);
        if (name == NULL)
            return ST_NO_MEMORY;
        place_name(c->place, name);
        if (st_name_check(st_str_of(name)) != ST_OK || !value_good(&c->taken) ||
            !value_good(&c->other))
            continue;
        size += c->taken.size + c->other.size + 2 * sizeof k->entity + sizeof c->place;
        size_t count = k->record.op_count;
        if (count > 0 && (size > RECORD_SIZE_MAX || count + 2 > ST_RECORD_OPS_MAX))
            break;
        enum st_code code = st_fact_read(s, k->entity, name, &a);
        if (code != ST_OK)
            return code;
        add_op(k, name, &c->other, a.count <= 1);
        add_op(k, name, &c->taken, false);
    }
    return ST_OK;
}

int strata_merge_keep(strata *s, const char *path, const strata_merge_conflict *list, size_t count,
                      size_t *kept)
{
    ST_ENTER(s);
    struct keeping k = {.next = list, .left = count};
    *kept = 0;
    if (snprintf(k.entity, sizeof k.entity, ST_DOCUMENT_PREFIX "%s", path) >= (int)sizeof k.entity)
        return st_lib_fail(s, ST_LIMIT, "the path is longer than %zu bytes",
                           sizeof k.entity - sizeof ST_DOCUMENT_PREFIX);
    struct st_op *ops = calloc(ST_RECORD_OPS_MAX, sizeof *ops);
    int code = ops != NULL ? st_lib_name(s, "path", k.entity) : st_lib_no_memory(s);
    while (code == STRATA_OK && k.left > 0) {
        k.record = st_lib_record(s, ops, 0);
        code = st_lib_begin(s);
        if (code == STRATA_OK)
            code = st_lib_end_with(s, fill_record(s, &k));
        if (code == STRATA_OK && k.record.op_count > 0)
            code = st_lib_append(s, &k.record, NULL, NULL, 0);
        *kept = code == STRATA_OK ? *kept + k.record.op_count / 2 : 0;
    }
    free(ops);
    return code;
}
