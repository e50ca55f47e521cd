/* dashboard_link.c - see dashboard_link.h. */
#include "actions/machine/dashboard_link.h"

#include "base/os/this_process.h"

#include <inttypes.h>

bool page_link_read(const char *state_dir, struct page_link *out)
{
    char real[ST_PATH_SIZE], line[2 * PAGE_KEY_SIZE];
    struct st_pathname base;
    *out = (struct page_link){0};
    if (!st_user_state_dir(&base) || !st_real_path(state_dir, real))
        return false;
    out->dir = st_path_in(base.text, "serve/%016" PRIx64, st_checksum(real, strlen(real)));
    (void)st_file_head(st_path_in(out->dir.text, "link").text, line, sizeof line);
    struct st_str rest = st_str_of(line);
    uint64_t port;
    if (!st_take_decimal(&rest, UINT16_MAX, &port) || !st_take_text(&rest, " ") ||
        strspn(rest.p, "0123456789abcdef") != PAGE_KEY_SIZE)
        return false;
    out->port = (uint16_t)port;
    memcpy(out->key, rest.p, PAGE_KEY_SIZE);
    return true;
}

bool page_key_matches(const char *given, const char *key, size_t size)
{
    if (given == NULL || strlen(given) != size)
        return false;
    int difference = 0;
    for (size_t i = 0; i < size; i++)
        difference |= given[i] ^ key[i];
    return difference == 0;
}
