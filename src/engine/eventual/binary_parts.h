/* binary_parts.h - how to recognize the bytes of binary files, which stored_bytes.c records. */
#ifndef ST_BINARY_PARTS_H
#define ST_BINARY_PARTS_H

#include "engine/eventual/tracked_text_presence.h"

/* The line that stands for a binary file begins so, and ends with the checksum of its bytes. */
#define ST_POINTER_START   "\357\267\220binary file, "
#define ST_CHECKSUM_DIGITS 16

/* Whether this is a numbered attribute of "file:.strata/<checksum>-<size>". */
static inline bool st_is_binary_part(struct st_str entity, struct st_str attribute)
{
    uint64_t number;
    return st_take_text(&entity, ST_FILE_DATA_PREFIX) && entity.n > ST_CHECKSUM_DIGITS &&
           st_parse_hex64(entity.p, &number) && st_take_digits(&attribute, UINT32_MAX, &number);
}

#endif
