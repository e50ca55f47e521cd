/* cluster_values.c - see cluster_values.h. */
#include "actions/machine/cluster_values.h"

#include "base/os/file_replace.h"
#include "engine/core/record.h"

#include <inttypes.h>
#include <stdlib.h>

/* The largest file is a config with the certificates of an existing etcd. Bytes. */
#define FILE_SIZE_MAX ((size_t)4 * 1024 * 1024)

json_t *cluster_read(const char *path)
{
    char *text = st_file_read(path, FILE_SIZE_MAX, NULL);
    json_t *value = text != NULL ? json_loads(text, 0, NULL) : NULL;
    free(text);
    return value;
}

enum st_code cluster_write(const char *path, const json_t *value, bool flush,
                           struct st_fault *fault)
{
    char *text = json_dumps(value, JSON_INDENT(1));
    if (text == NULL)
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    enum st_code code = st_file_put_shared(st_env_posix(), path, st_str_of(text), flush, fault);
    free(text);
    return code;
}

uint64_t cluster_number(const json_t *object, const char *key)
{
    const json_t *value = json_object_get(object, key);
    return json_is_string(value) ? strtoull(json_string_value(value), NULL, 10)
                                 : (uint64_t)json_integer_value(value);
}

bool cluster_flag(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

bool cluster_text_is(const json_t *object, const char *key, const char *text)
{
    return strcmp(out_json_get(object, key), text) == 0;
}

struct cluster_text cluster_random(size_t bytes)
{
    const struct st_env *env = st_env_posix();
    unsigned char random[32];
    struct cluster_text out = {""};
    ST_ASSERT(bytes <= sizeof random && env->random(env->ctx, random, bytes) >= 0);
    for (size_t i = 0; i < bytes; i++)
        (void)snprintf(out.text + 2 * i, 3, "%02x", random[i]);
    return out;
}

struct cluster_text cluster_endpoint(const char *host, uint64_t port)
{
    struct cluster_text out;
    (void)snprintf(out.text, sizeof out.text,
                   strchr(host, ':') != NULL ? "[%s]:%" PRIu64 : "%s:%" PRIu64, host, port);
    return out;
}

bool cluster_name_valid(const char *name)
{
    return st_agent_check(st_str_of(name)) == ST_OK;
}
