/* earlier_entries.h - what a resumed request had ordered in the ledger (api/handle/request_tag.h). */
#ifndef ST_EARLIER_ENTRIES_H
#define ST_EARLIER_ENTRIES_H

#include "api/handle/request_tag.h"
#include "engine/strong/ledger/ledger.h"

/* Copies an entry of the request to the end of the list, unless a repeat of it would be harmless.
 * False: out of memory. */
bool st_earlier_entry_add(struct st_request_tag *request, const struct st_command *commands,
                          const struct st_ledger_result *results, size_t count);

/* If the request has ordered these commands before, sets their results, and the deadlines that they
 * had then. Each earlier entry stands for one submission. */
bool st_earlier_entry_recall(struct st_request_tag *request, struct st_command *commands,
                             size_t count, struct st_ledger_result *results);

/* The last claim that the request has taken, with its token. False: it has taken none. */
bool st_earlier_claim_taken(const struct st_request_tag *request, struct st_command *acquire);
/* Whether the ledger has carried out such a command of the request. */
bool st_earlier_command_done(const struct st_request_tag *request, enum st_command_kind kind,
                             const char *key);
/* Whether the request has finished or released this claim or lock. */
bool st_earlier_lease_ended(const struct st_request_tag *request, const char *name);

#endif
