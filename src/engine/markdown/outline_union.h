/* outline_union.h - adds the pieces of one text to another, each below its own head. Pure, except for memory. */
#ifndef ST_OUTLINE_UNION_H
#define ST_OUTLINE_UNION_H

#include "engine/markdown/outline.h"

struct st_outline_union {
    struct st_str first, second; /* each line ends with \n */
    bool is_prose;
    /* Asked for each piece whose text only the second has. An unwanted heading comes if a piece below it does. */
    bool (*is_wanted)(const void *arg, struct st_str piece);
    const void *arg;
};

/* Appends the result. Below each head, the pieces of the first text come first. Check out->failed. */
void st_outline_unite(const struct st_outline_union *texts, struct st_buf *out);

#endif
