/* ledger_probe.h - whether damage would refuse the ledger's next entry. */
#ifndef ST_LEDGER_LEDGER_PROBE_H
#define ST_LEDGER_LEDGER_PROBE_H

#include "engine/strong/ledger/ledger.h"

/* The fault, lent, or NULL if the ledger takes entries or is in a cluster. */
const struct st_fault *st_ledger_damage(struct st_ledger *s);

#endif
