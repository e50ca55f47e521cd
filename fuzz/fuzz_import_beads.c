/*
 * fuzz_import_beads.c - any bytes as input of `strata import --format beads`. What is accepted has
 * each id once, a rest that export can read, and no time that the library would ignore.
 */
#include "engine/causal/task.h"
#include "fuzz_tasks.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(import_release) struct import t = {.count = 0};
    if (!fuzz_tasks(&t, import_parse_beads, bytes, n))
        return 0;
    for (const strata_task_item *item = t.tasks; t.task_count-- > 0; item++) {
        json_auto_t *rest = json_loadb(item->imported, item->imported_size, 0, NULL);
        uint64_t ms;
        ST_ASSERT(json_is_object(rest));
        ST_ASSERT(item->not_before[0] == '\0' || st_time_parse(st_str_of(item->not_before), &ms));
        for (const strata_task_item *other = t.tasks; other < item; other++)
            ST_ASSERT(strcmp(other->key, item->key) != 0);
    }
    return 0;
}
