/* fuzz_audit.c - any bytes as a history. Each finding has at least two of its events, in order. */
#include "actions/audit/audit.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(audit_release) struct audit a = {0};
    struct audit_file f = {.audit = &a};
    import_init(&f.im);
    audit_parse(&f, (struct st_str){(const char *)bytes, n});
    import_release(&f.im);
    ST_ASSERT(audit_end(&a));
    for (size_t i = 0; i < a.finding_count; i++) {
        size_t last = 0, count = 0;
        for (size_t k = 0; k < AUDIT_EVIDENCE_MAX; k++) {
            size_t number = a.findings[i].evidence[k];
            if (number == 0)
                continue;
            ST_ASSERT(number > last && number <= a.count);
            json_decref(audit_json(&a.records[number - 1]));
            last = number;
            count++;
        }
        ST_ASSERT(count >= 2);
    }
    return 0;
}
