/* record_internal.h - what the files of the record codec share. */
#ifndef ST_CORE_RECORD_INTERNAL_H
#define ST_CORE_RECORD_INTERNAL_H

#include "engine/core/record.h"

/* The largest number in a record. Every JSON reader holds it exactly, even one that has only
 * doubles. */
#define ST_U53_MAX ((UINT64_C(1) << 53) - 1)

/* Each takes its subject off the front of *s. False if that is malformed. */
bool st_take_unknown_op(struct st_str *s);
bool st_take_dot(struct st_str *s, struct st_dot *d);

/* The part of st_record_check() for one operation. */
enum st_code st_op_check(const struct st_op *op, const char **what);
/* Whether s has only the characters of an agent's name. */
bool st_agent_chars(struct st_str s);

static inline bool st_writer_valid(struct st_writer w)
{
    return w.replica != 0 && w.epoch != 0;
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
