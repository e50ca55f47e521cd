/*
 * fuzz_import_trackers.c - any bytes as the file of each other tracker. What is accepted has each
 * key once.
 */
#include "fuzz_tasks.h"

static void try_format(enum import_format format, const uint8_t *bytes, size_t n)
{
    ST_AUTO(import_release) struct import t = {.skip_broken = n % 2 == 0};
    if (import_parse(&t, format, (const char *)bytes, n) != STRATA_OK) {
        ST_ASSERT(t.error[0] != '\0');
        return;
    }

    for (size_t i = 0; i < t.task_count; i++) {
        fuzz_item(&t.tasks[i]);
        for (size_t other = 0; other < i; other++)
            ST_ASSERT(strcmp(t.tasks[other].key, t.tasks[i].key) != 0);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    (void)import_guess(NULL, (const char *)bytes, n);
    for (enum import_format format = IMPORT_TASKMASTER; format <= IMPORT_TASKS; format++)
        try_format(format, bytes, n);
    return 0;
}
