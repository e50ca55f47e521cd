/* fuzz_cluster_addresses.c - any text as an invitation, and as etcd's URL. What parses is safe in a
 * file name or a URL, and its own spelling parses to the same. */
#include "actions/machine/cluster_addresses.h"
#include "engine/core/record.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static const char *text_of(const json_t *object, const char *key)
{
    return json_string_value(json_object_get(object, key));
}

static void check(const json_t *parsed, json_t *(*parse)(const char *), const char *start,
                  const char *path)
{
    const char *host = text_of(parsed, "host");
    int port = (int)json_integer_value(json_object_get(parsed, "port"));
    ST_ASSERT(host[0] != '\0' && strpbrk(host, "/@?#[], \n") == NULL && port > 0 &&
              port <= UINT16_MAX);
    json_auto_t *spelt = json_sprintf(strchr(host, ':') != NULL ? "%s[%s]:%d/%s" : "%s%s:%d/%s",
                                      start, host, port, path);
    json_auto_t *again = parse(json_string_value(spelt));
    ST_ASSERT(json_equal(parsed, again));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    char *text = strndup((const char *)bytes, n);
    json_auto_t *url = cluster_url_parse(text);
    json_auto_t *invitation = cluster_invitation_parse(text);
    free(text);
    if (url != NULL)
        check(url, cluster_url_parse,
              json_is_true(json_object_get(url, "tls")) ? "https://" : "http://", "");
    if (invitation != NULL) {
        const char *name = text_of(invitation, "name");
        json_auto_t *start =
            json_sprintf(INVITATION_SCHEME "%s:%s@", name, text_of(invitation, "secret"));
        ST_ASSERT(strchr(name, '/') == NULL);
        check(invitation, cluster_invitation_parse, json_string_value(start),
              text_of(invitation, "pin"));
    }
    return 0;
}
