/* cluster_values.h - the JSON, names and ids in the files and messages of a cluster. */
#ifndef ST_MACHINE_CLUSTER_VALUES_H
#define ST_MACHINE_CLUSTER_VALUES_H

#include "actions/output/json.h"
#include "base/os/fault.h"

json_t *cluster_read(const char *path); /* NULL: missing or damaged */
[[nodiscard]] enum st_code cluster_write(const char *path, const json_t *value, bool flush,
                                         struct st_fault *fault);
/* A missing member is 0 or false. A number may be a decimal text, as etcd sends it. */
uint64_t cluster_number(const json_t *object, const char *key);
bool cluster_flag(const json_t *object, const char *key);
bool cluster_text_is(const json_t *object, const char *key, const char *text);

struct cluster_text {
    char text[320];
};
struct cluster_text cluster_random(size_t bytes); /* in hex; at most 32 bytes */
struct cluster_text cluster_endpoint(const char *host, uint64_t port); /* "[::1]:7421" */
bool cluster_name_valid(const char *name);

#endif
