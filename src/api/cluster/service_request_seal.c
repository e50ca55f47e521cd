/* service_request_seal.c - see service_request_seal.h. */
#include "api/internal/service_request_seal.h"

#include "base/os/env.h"
#include "base/os/file_io.h"

#include <inttypes.h>

#define LAST_FILE "requests.db-last"
#define LOST_FILE "requests.db-lost"

/* If this fails, the next request tries again. */
static void write_time(const char *state_dir, const char *name, uint64_t ms)
{
    (void)st_file_print(st_path_in(state_dir, "%s", name).text, ST_FILE_IN_PLACE,
                        "%016" PRIx64 "\n", ms);
}

/* 0: there is none, or the table no longer has to keep a request of that time. */
static uint64_t read_recent_time(const char *state_dir, const char *name)
{
    char text[sizeof "0123456789abcdef"] = "";
    uint64_t ms;
    (void)st_file_head(st_path_in(state_dir, "%s", name).text, text, sizeof text);
    if (!st_parse_hex64(text, &ms))
        return 0;

    return st_clock_ms(ST_CLOCK_WALL) < ms + REQUEST_ID_KEPT_MS ? ms : 0;
}

void st_request_seal_write(const char *state_dir, uint64_t newest_ms)
{
    write_time(state_dir, LAST_FILE, newest_ms);
}

bool st_request_seal_is_recent(const char *state_dir)
{
    return read_recent_time(state_dir, LAST_FILE) != 0;
}

bool st_request_seal_check(const char *state_dir, uint64_t newest_ms)
{
    uint64_t sealed_ms = read_recent_time(state_dir, LAST_FILE);
    if (sealed_ms <= newest_ms)
        return true;

    write_time(state_dir, LOST_FILE, sealed_ms);
    return false;
}

bool st_requests_are_lost(const char *state_dir)
{
    return read_recent_time(state_dir, LOST_FILE) != 0;
}
