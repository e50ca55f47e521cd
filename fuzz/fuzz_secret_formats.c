/* fuzz_secret_formats.c - any bytes through the secret screen. */
#include "engine/privacy/secret_formats.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str rest = {(const char *)bytes, n};
    struct st_found_secret secret;
    for (const char *start = rest.p; st_secret_next(&rest, &secret); start = rest.p) {
        /* Callers count lines up to the value, and rely on progress. */
        ST_ASSERT(secret.kind != NULL && secret.text.n > 0 && secret.text.p >= start);
        ST_ASSERT(secret.text.p + secret.text.n == rest.p);
        ST_ASSERT(rest.p + rest.n == (const char *)bytes + n);
    }
    return 0;
}
