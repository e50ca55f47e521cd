/* fuzz_server_url.c - any bytes as STRATA_URL. */
#include "actions/remote/remote_settings.h"
#include "base/pure/buffer.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    char *url = strndup(n > 0 ? (const char *)bytes : "", n);
    ST_ASSERT(url != NULL);
    (void)setenv("STRATA_URL", url, 1);
    (void)setenv("STRATA_SECRET", "secret", 1);
    free(url);

    struct remote_settings settings;
    strata_error why;
    if (remote_settings_read(&settings, &why) != STRATA_OK)
        return 0;

    /* The parts go into the head of a request. */
    ST_ASSERT(strpbrk(settings.url, " \r\n@") == NULL);
    ST_ASSERT(settings.host[0] != '\0' && strstr(settings.authority, settings.host) != NULL);
    ST_ASSERT(settings.port != 0 && (settings.path[0] == '\0' || settings.path[0] == '/'));
    return 0;
}
