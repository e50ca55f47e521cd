/*
 * receipts.h - what a state directory has got from a ledger whose machines may share a number.
 *
 * Clones of a virtual machine have equal files and equal numbers. But what one of them writes afterwards,
 * the others lack. So the evidence is files, in strong/git/receipts:
 *   a token      was granted or renewed at the request of this directory
 *   a request    is under way, or its process has died before the answer. It is written before the entry
 *                leaves, and names the agent and the time, as the lease will
 *   a run        has ended here; this replaces its run file
 *   `twins`      the last token before a grant under this directory's number first came by a fetch
 *
 * Up to that token, each such grant came from a push of this directory. So it needs no receipt, and 0.7.0
 * writes none. A lost receipt only makes its lease expire.
 *
 * Engines without `numbers` (engine.h) admit each machine once. There, nothing is written, and the number
 * is the evidence.
 */
#ifndef ST_RECEIPTS_H
#define ST_RECEIPTS_H

#include "engine/strong/ledger/ledger_internal.h"

/* The caller has found this directory's number in the lease. */
bool st_receipt_shows_lease(struct st_ledger *s, const struct st_lease *lease);
/* The same for the grant of a run that has no run file here. */
bool st_receipt_shows_end(struct st_ledger *s, uint64_t run, uint64_t token);

/* Before the entry leaves. The commands have their time. */
enum st_code st_receipt_ask(struct st_ledger *s, struct st_str agent,
                            const struct st_command *commands, size_t count);
/* After its answer. `results` is NULL if the entry will never be ordered. Not within a read. */
void st_receipt_answer(struct st_ledger *s, struct st_str agent, const struct st_command *commands,
                       const struct st_ledger_result *results, size_t count);
/* Under the lock of the run file. False: that file must stay. */
bool st_receipt_end_run(struct st_ledger *s, uint64_t run);

/* Whether an entry asks for a grant under this directory's number. */
bool st_receipt_is_needed(struct st_ledger *s, const struct st_entry *entry);
/* Before such an entry, or unknown ones, are applied after a fetch. `head` precedes them. */
enum st_code st_receipts_require(struct st_ledger *s, const struct st_head *head);

#endif
