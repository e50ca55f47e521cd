/* record_internal.h - what the files of the record codec share. */
#ifndef ST_CORE_RECORD_INTERNAL_H
#define ST_CORE_RECORD_INTERNAL_H

#include "core/record.h"

/* The largest number in a record. Every JSON reader holds it exactly, even one that has only
 * doubles. */
#define ST_U53_MAX ((UINT64_C(1) << 53) - 1)

/* The value of "op" for each kind, except for ST_OP_UNKNOWN. */
extern const char *const st_op_names[];

/* ST_OP_UNKNOWN for any other name. */
enum st_op_kind st_op_kind_of(struct st_str name);

/* Returns the end of the unknown operation that starts at p, after its brace. Returns NULL if the
 * operation is malformed; see record_unknown.c. */
const char *st_op_unknown_end(const char *p, const char *end);

static inline bool st_writer_valid(struct st_writer w)
{
    return w.replica != 0 && w.epoch != 0;
}

static inline bool st_counter_valid(uint64_t counter)
{
    return counter >= 1 && counter <= ST_U53_MAX;
}

/* How many of the n bytes at p come before the first that a JSON string has to escape. */
static inline size_t st_json_plain(const char *p, size_t n)
{
    size_t i = 0;

    while (i < n && p[i] != '"' && p[i] != '\\' && (uint8_t)p[i] >= 0x20)
        i++;
    return i;
}

#endif
