/* once_keys.h - what Strata's own programs need of idempotency keys, beyond strata.h. */
#ifndef ST_ONCE_KEYS_H
#define ST_ONCE_KEYS_H

#include "base/pure/buffer.h"
#include "strata.h"

/* Whether the ledger, as last received, has the key with these parameters. It needs an open ledger. */
bool st_operation_has_parameters(strata *s, const char *key, struct st_str parameters);
/* Whether it has the key, or has pruned it. A key that is free again after a grant does not count. */
bool st_operation_is_taken(strata *s, const char *key);

#endif
