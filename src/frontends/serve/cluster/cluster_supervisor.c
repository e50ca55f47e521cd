/* cluster_supervisor.c - see cluster_supervisor.h. */
#include "frontends/serve/cluster/cluster_supervisor.h"

#include "base/os/this_process.h"
#include "frontends/serve/cluster/cluster_service.h"

#include <curl/curl.h>
#include <stdlib.h>

#define LOOK_MS 250
/* A restore may remove the state directory for a moment. */
#define LINGER_MS 3000

bool cluster_main(int argc, char **argv, int *status)
{
    bool joins = argc == 2 && strcmp(argv[1], CLUSTER_JOIN) == 0;
    *status = 0;
    if (!joins && (argc != 4 || strcmp(argv[1], CLUSTER_RUN) != 0))
        return argc == 2 && strcmp(argv[1], CLUSTER_CHECK) == 0;
    st_end_on_closed_pipe(false);
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        *status = 1;
    else if (joins)
        *status = admission_ask();
    else
        cluster_run(argv[2], argv[3]);
    return true;
}

static bool was_updated(const char *program, const struct st_file_stamp *running)
{
    struct st_file_stamp now = st_file_stamp_follow(program);
    struct st_process check = {.argv = (const char *[]){program, CLUSTER_CHECK, NULL}};
    return now.size > 0 && (now.inode != running->inode || now.mtime_ns != running->mtime_ns) &&
           st_process_run(&check) == 0;
}

enum cluster_kept cluster_keep(const char *program, const char *tree, const char *state_dir)
{
    const struct st_file_stamp running = st_file_stamp_follow(program);
    const char *const argv[] = {program, CLUSTER_RUN, tree, state_dir, NULL};
    for (uint64_t idle_ms = 0; idle_ms < LINGER_MS || getenv(CLUSTER_ONLY) == NULL;
         idle_ms += LOOK_MS) {
        struct st_process child = {.kind = ST_PROCESS_DETACHED, .argv = argv};
        if (machine_is_named(state_dir) && st_process_start(&child)) {
            while (!st_process_ended(&child) && !was_updated(program, &running))
                st_sleep_ms(LOOK_MS);
            st_process_stop(&child, false);
            st_process_finish(&child);
            idle_ms = 0;
        }
        if (was_updated(program, &running))
            return CLUSTER_HAS_NEW_PROGRAM;
        st_sleep_ms(LOOK_MS);
    }
    return CLUSTER_IS_OVER;
}
