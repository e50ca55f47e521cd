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

void st_etcd_numbers_add(struct st_buf *out, const void *numbers, size_t size)
{
    for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
        uint64_t number;
        memcpy(&number, (const char *)numbers + at, sizeof number);
        st_buf_add_hex64(out, number);
        st_buf_add_char(out, ' ');
    }
}

bool st_etcd_numbers_take(struct st_str *s, void *numbers, size_t size)
{
    for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
        uint64_t number;
        if (s->n < DIGITS || !st_parse_hex64(st_take_front(s, DIGITS).p, &number) ||
            !st_take_text(s, " "))
            return false;
        memcpy((char *)numbers + at, &number, sizeof number);
    }
    return true;
}

void st_etcd_entry_add(struct st_buf *out, uint64_t ticket, const struct st_entry *e)
{
    const uint64_t numbers[] = {ticket, e->incarnation};
    st_etcd_numbers_add(out, numbers, sizeof numbers);
    st_buf_add_str(out, e->agent);
    for (size_t i = 0; i < e->count; i++) {
        st_buf_add_char(out, '\t');
        st_buf_add_str(out, e->commands[i]);
    }
    st_buf_add_char(out, '\n');
}

bool st_etcd_entry_take(struct st_str *lines, struct st_etcd_line *out)
{
    struct st_str line = st_take_until(lines, '\n');
    struct st_entry *e = &out->entry;
    uint64_t numbers[2];
    if (!st_etcd_numbers_take(&line, numbers, sizeof numbers))
        return false;
    out->ticket = numbers[0];
    *e = (struct st_entry){
        .incarnation = numbers[1], .agent = st_take_until(&line, '\t'), .commands = out->commands};
    while (line.n > 0 && e->count < ST_ENTRY_COMMANDS_MAX && line.p[0] != '\t')
        out->commands[e->count++] = st_take_until(&line, '\t');
    return line.n == 0 && e->count > 0;
}
