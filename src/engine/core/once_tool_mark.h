/*
 * once_tool_mark.h - how a rule for a once-only tool stores --only-with-key: as a last name in its list
 * of key arguments. No call has such an argument. So the mark cannot be mistaken for one.
 */
#ifndef ST_CORE_ONCE_TOOL_MARK_H
#define ST_CORE_ONCE_TOOL_MARK_H

#include "base/pure/buffer.h"

#define ST_ONLY_WITH_KEY_MARK ",(only-with-key)"

/* Removes the mark from the list. False: the list has none. */
static inline bool st_take_only_with_key(struct st_str *key_from)
{
    size_t size = strlen(ST_ONLY_WITH_KEY_MARK);
    bool has_mark = key_from->n > size &&
                    memcmp(key_from->p + key_from->n - size, ST_ONLY_WITH_KEY_MARK, size) == 0;
    if (has_mark)
        key_from->n -= size;
    return has_mark;
}

#endif
