/* ledger_probe.c - see ledger_probe.h. */
#include "engine/strong/ledger/ledger_probe.h"

#include "engine/store/log/log_probe.h"
#include "engine/strong/ledger/file_engine.h"
#include "engine/strong/ledger/ledger_internal.h"

const struct st_fault *st_ledger_damage(struct st_ledger *s)
{
    if (s->order->engine != &st_file_engine)
        return NULL;

    struct st_log *log = &st_file_of(s->order)->log;
    return st_log_is_damaged(log) ? &log->fault : NULL;
}
