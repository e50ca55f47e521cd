/*
 * many_copies.c - many_copies FIRST COUNT STATE: puts the logs of so many short-lived copies into a state
 * directory, for `merge-state` to take from there. Each copy has one record, which adds 1 to the counter
 * `jobs`. Their ids count from FIRST.
 */
#include "engine/store/log/log_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

static bool put_copy(const char *state, uint64_t replica)
{
    struct st_writer w = {replica, UINT64_C(1) << 48};
    struct st_op count = {ST_OP_COUNT, .entity = ST_STR("jobs"), .delta = 1};
    struct st_record r = {.dot = {w, 1}, .time.ms = ST_CLOCK_MS_MIN, .ops = &count, .op_count = 1};
    ST_AUTO(st_buf_release) struct st_buf line = {.alloc = st_alloc_libc()};
    st_record_encode(&r, &line);
    st_record_seal(&line, st_checksum(line.p, line.n));

    if (mkdir(st_writer_dir(state, w).text, 0777) != 0)
        return false;
    FILE *f = fopen(st_segment_file(state, w, 1).text, "w");
    if (f == NULL)
        return false;
    bool written = fwrite(line.p, 1, line.n, f) == line.n;
    return fclose(f) == 0 && written;
}

int main(int argc, char **argv)
{
    if (argc != 4)
        return 2;
    uint64_t first = strtoull(argv[1], NULL, 10), count = strtoull(argv[2], NULL, 10);
    for (uint64_t i = 0; i < count; i++)
        if (!put_copy(argv[3], first + i))
            return 1;
    return 0;
}
