/* write_facts.h - what the actions that write facts leave in call->shown. */
#ifndef ST_ACTIONS_WRITE_FACTS_H
#define ST_ACTIONS_WRITE_FACTS_H

#include "strata.h"

/* What the library has filled in is lent until its next call. */
struct fact_writing {
    strata_op *ops; /* of one record */
    strata_written *written;
    size_t count;
    const strata_item *unexpected; /* after STRATA_CONFLICT, the value that is there; or NULL */
};

#endif
