/*
 * plan_text.h - how a workspace keeps the text that is common to the tasks of a plan.
 *
 * The text is stored once, as facts of ST_PLANS_ENTITY, in parts: the attribute ID has the first, ID.2
 * the second, and so on. An id is 16 hexadecimal digits. It says nothing about the plan, because a
 * redaction never changes the name of such an attribute.
 *
 * The attribute `in_plan` of a task has lines: the id, or "-" if the plan has no common text; the name
 * of the file; and the headings above the task, from the outermost.
 *
 * The attribute file.HASH_at, with the hash of a file's name, has a time and the digest of that file as it was last imported or
 * split; see actions/output/plan_files.h.
 */
#ifndef ST_PLAN_TEXT_H
#define ST_PLAN_TEXT_H

#include "base/os/file_io.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>
#include <stdio.h>

#define ST_IN_PLAN_FIELD "in_plan"
/* An export to beads has the value in this field, which an import keeps with the other unknown ones. */
#define ST_IN_PLAN_EXPORTED "strata_in_plan"
#define ST_PLAN_ID_SIZE     16
/* Clients cut the output of a command at about 10 KB, and an agent must get a part whole. Bytes. */
#define ST_PLAN_PART_SIZE_MAX 8000

/* The parts of `in_plan`, which they borrow. Each may be "". */
struct st_plan_place {
    struct st_str id, file, headings;
};

/* The id goes into commands for agents, and anyone may have written the value. So only digits count. */
static inline struct st_plan_place st_plan_place_of(struct st_str value)
{
    struct st_plan_place place = {.id = st_take_until(&value, '\n')};
    place.file = st_take_until(&value, '\n');
    place.headings = value;

    bool is_id = place.id.n == ST_PLAN_ID_SIZE;
    for (size_t i = 0; is_id && i < place.id.n; i++)
        is_id = place.id.p[i] != '\0' && strchr("0123456789abcdef", place.id.p[i]) != NULL;
    if (!is_id)
        place.id = ST_STR("");
    return place;
}

struct st_plan_part_name {
    char text[ST_PLAN_ID_SIZE + 24];
};

/* The attribute of a part. Parts are numbered from 1. */
static inline struct st_plan_part_name st_plan_part_name(struct st_str id, size_t number)
{
    struct st_plan_part_name name;
    if (number == 1)
        (void)snprintf(name.text, sizeof name.text, "%.*s", ST_PLAN_ID_SIZE, id.p);
    else
        (void)snprintf(name.text, sizeof name.text, "%.*s.%zu", ST_PLAN_ID_SIZE, id.p, number);
    return name;
}

static inline struct st_plan_part_name st_plan_digest_name(struct st_str file)
{
    struct st_plan_part_name name;
    (void)snprintf(name.text, sizeof name.text, "file.%016" PRIx64 "_at",
                   st_checksum(file.p, file.n));
    return name;
}

#endif
