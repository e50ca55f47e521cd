/* in_cluster.c - linked with --wrap=strata_init, it moves the ledger of each new workspace into the etcd
 * of with_etcd.sh. So the tests of the ledger run unchanged on the etcd engine. */
#include "api/internal/service_ledger.h"
#include "base/os/file_io.h"

#include <stdio.h>
#include <stdlib.h>

__typeof__(strata_init) real_strata_init __asm__("__real_strata_init");
__typeof__(strata_init) wrap_strata_init __asm__("__wrap_strata_init");

int wrap_strata_init(const char *dir, const strata_init_options *options,
                     strata_init_result *result, strata_error *error)
{
    strata_init_result own;
    strata *s;
    result = result != NULL ? result : &own;
    int code = real_strata_init(dir, options, result, error);
    if (code != STRATA_OK || !result->created || result->joined)
        return code;
    struct st_pathname link =
        st_path_in(result->state_dir, ST_CLUSTER_DIR "/" ST_CLUSTER_MEMBER_SOCKET);
    if (!st_directory_make_above(link.text, 0755) ||
        !st_link_make(link.text, getenv("STRATA_TEST_SOCKET")) ||
        strata_open(dir, NULL, &s, error) != STRATA_OK)
        abort();
    if (st_cluster_move_in(s, strtoull(result->workspace, NULL, 16), "test") != STRATA_OK) {
        fprintf(stderr, "cannot move in: %s\n", strata_last_error(s)->message);
        abort();
    }
    strata_close(s);
    return code;
}
