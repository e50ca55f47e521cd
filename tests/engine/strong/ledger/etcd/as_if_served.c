/* as_if_served.c - linked with --wrap=strata_open, it first receives what a killed process or a power
 * failure has left in etcd alone. On a real machine, the service does that. */
#include "base/os/file_io.h"
#include "base/util/alloc.h"
#include "engine/strong/ledger/ledger.h"
#include "strata.h"

__typeof__(strata_open) real_strata_open __asm__("__real_strata_open");
__typeof__(strata_open) wrap_strata_open __asm__("__wrap_strata_open");

int wrap_strata_open(const char *dir, const strata_options *options, strata **out,
                     strata_error *error)
{
    struct st_ledger *ledger = NULL;
    struct st_fault fault;
    if (st_ledger_open(&ledger, st_env_posix(), st_alloc_libc(), st_path_in(dir, ".strata").text,
                       false, "service", 0, &fault) == ST_OK)
        (void)st_ledger_confirm(ledger);
    st_ledger_close(ledger);
    return real_strata_open(dir, options, out, error);
}
