/*
 * driver_conflicts.c - stores what the merge of a file could not decide. These conflicts are
 * listed, settled and exchanged like those of facts.
 *
 * A place in the file is an attribute of the entity file:<path>. The caller names it, and the
 * suffix " (merge)" keeps it apart from the parts of a tracked file. One record has both values,
 * and neither supersedes the other. The value that the merge put into the file is written last, so
 * it is shown. Unsettled values from an earlier merge at the same place stay beside them.
 */
#include "lib/base/handle.h"

#include <stdio.h>
#include <stdlib.h>

/* Bytes of values in one record: the record fits its line, however they are escaped. */
#define RECORD_SIZE_MAX ST_EDIT_SIZE_MAX
_Static_assert(RECORD_SIZE_MAX > 2 * ST_VALUE_SIZE_MAX, "a record holds a conflict");

struct place {
    char name[ST_NAME_SIZE_MAX + 1]; /* "": cannot be kept */
    bool pending;                    /* something waits there already */
};

struct keeping {
    strata *s;
    char entity[ST_NAME_SIZE_MAX + 1];
    struct place *places;
    struct st_op ops[ST_RECORD_OPS_MAX];
    size_t count, size;      /* of the record being built */
    struct st_record newest; /* the last one written; counter 0: none */
};

/* The name of a place. If it is too long, it is cut, and a checksum keeps it unique. */
static void place_name(const char *place, char out[ST_NAME_SIZE_MAX + 1])
{
    static const char mark[] = STRATA_MERGE_MARK;
    size_t n = strlen(place), kept = n, room = ST_NAME_SIZE_MAX + 1 - sizeof mark;
    char sum[16] = "";
    if (n > room) {
        kept = room - 9;
        while (kept > 0 && ((unsigned char)place[kept] & 0xc0) == 0x80)
            kept--;
        (void)snprintf(sum, sizeof sum, "~%08x", (unsigned)st_checksum(place, n));
    }
    (void)snprintf(out, ST_NAME_SIZE_MAX + 1, "%.*s%s%s", (int)kept, place, sum, mark);
}

static bool value_good(const strata_merge_value *v)
{
    return v->text == NULL || st_value_check((struct st_str){v->text, v->size}) == ST_OK;
}

static int find_places(struct keeping *k, const strata_merge_conflict *list, size_t count)
{
    strata *s = k->s;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    enum st_code got = ST_OK;
    for (size_t i = 0; i < count && (got == ST_OK || got == ST_NOT_FOUND); i++) {
        struct place *p = &k->places[i];
        struct st_attribute a;
        place_name(list[i].place, p->name);
        if (st_name_check(st_str_of(p->name)) != ST_OK || !value_good(&list[i].taken) ||
            !value_good(&list[i].other)) {
            p->name[0] = '\0';
            continue;
        }
        got = st_attribute_read(st_index_kv(s->index), st_str_of(k->entity), st_str_of(p->name),
                                &s->read, &a);
        p->pending = got == ST_OK && a.count > 1;
    }
    st_lib_end(s);
    return got == ST_OK || got == ST_NOT_FOUND ? STRATA_OK : st_lib_index_fault(s, got);
}

static int write_record(struct keeping *k)
{
    struct st_record r = {.agent = st_str_of(k->s->agent),
                          .incarnation = k->s->incarnation,
                          .ops = k->ops,
                          .op_count = k->count};
    if (k->count == 0)
        return STRATA_OK;
    enum st_code code = st_version_write(k->s, &r, false, false);
    st_lib_log_notices(k->s);
    if (code != ST_OK)
        return st_lib_fault(k->s, &k->s->log.fault);
    k->newest = r;
    k->count = k->size = 0;
    return STRATA_OK;
}

/* Adds an operation. If `supersedes`, it replaces the current values; else it joins them. */
static void add_op(struct keeping *k, const struct place *p, const strata_merge_value *v,
                   bool supersedes)
{
    bool absent = v->text == NULL;
    k->ops[k->count++] = (struct st_op){
        .kind = absent ? ST_OP_UNSET : ST_OP_SET,
        .entity = st_str_of(k->entity),
        .attribute = st_str_of(p->name),
        .value = {absent ? "" : v->text, absent ? 0 : v->size},
        .has_at = !supersedes,
    };
}

static int write_all(struct keeping *k, const strata_merge_conflict *list, size_t count,
                     size_t *kept)
{
    int code = STRATA_OK;
    size_t usable = 0;
    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        const strata_merge_conflict *c = &list[i];
        size_t size = c->taken.size + c->other.size + 2 * sizeof k->entity + sizeof c->place;
        if (k->places[i].name[0] == '\0')
            continue;
        if (k->size + size > RECORD_SIZE_MAX || k->count + 2 > ST_RECORD_OPS_MAX)
            code = write_record(k);
        if (code != STRATA_OK)
            return code;
        add_op(k, &k->places[i], &c->other, !k->places[i].pending);
        add_op(k, &k->places[i], &c->taken, false);
        k->size += size;
        usable++;
    }
    if (code == STRATA_OK)
        code = write_record(k);
    if (code == STRATA_OK && usable > 0)
        code = st_lib_wait(k->s, &k->newest);
    *kept = code == STRATA_OK ? usable : 0;
    return code;
}

int strata_merge_keep(strata *s, const char *path, const strata_merge_conflict *list, size_t count,
                      size_t *kept)
{
    struct keeping *k = calloc(1, sizeof *k);
    struct place *places = calloc(count + 1, sizeof *places);
    int code = STRATA_OK;
    *kept = 0;
    if (k == NULL || places == NULL)
        code = st_lib_no_memory(s);
    if (code == STRATA_OK) {
        k->s = s;
        k->places = places;
        int n = snprintf(k->entity, sizeof k->entity, "%s%s", ST_DOCUMENT_PREFIX, path);
        if (n >= (int)sizeof k->entity)
            code = st_lib_fail(s, ST_LIMIT, "the path is longer than %zu bytes",
                               sizeof k->entity - sizeof ST_DOCUMENT_PREFIX);
        else
            code = st_lib_name(s, "path", k->entity);
    }
    if (code == STRATA_OK)
        code = find_places(k, list, count);
    if (code == STRATA_OK)
        code = write_all(k, list, count, kept);
    free(places);
    free(k);
    return code;
}
