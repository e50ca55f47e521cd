/* etcd_values.c - see etcd_values.h. */
#include "engine/strong/ledger/etcd_values.h"

#include <inttypes.h>
#include <stdio.h>

#define DIGITS 16

struct st_etcd_key st_etcd_key(uint64_t cluster, const char *name)
{
    struct st_etcd_key key;
    snprintf(key.text, sizeof key.text, "strata/%016" PRIx64 "/%.100s", cluster, name);
    return key;
}

struct st_etcd_key st_etcd_key_of(uint64_t cluster, char kind, uint64_t first, uint64_t second)
{
    char name[40];
    snprintf(name, sizeof name, "%c/%016" PRIx64 "/%016" PRIx64, kind, first, second);
    return st_etcd_key(cluster, name);
}

struct st_etcd_key st_etcd_machine_key(uint64_t cluster, uint64_t machine)
{
    char name[20];
    snprintf(name, sizeof name, "m/%016" PRIx64, machine);
    return st_etcd_key(cluster, name);
}

bool st_etcd_key_numbers(struct st_str key, uint64_t *first, uint64_t *second)
{
    if (key.n <= DIGITS + DIGITS)
        return false;
    const char *last = key.p + key.n - DIGITS;
    return st_parse_hex64(last, second) &&
           (first == NULL || st_parse_hex64(last - 1 - DIGITS, first));
}
