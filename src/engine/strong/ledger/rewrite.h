/*
 * rewrite.h - shrinks a ledger, and removes values from it.
 *
 * Both replace this copy's log by other entries that give the same positions, heads and decisions
 * (rewritten_entries.h). The entries up to a position, the *base*, give way to the rows that they had
 * made. So every key stays known. Each copy rewrites its own log, whether it decides or not.
 */
#ifndef ST_REWRITE_H
#define ST_REWRITE_H

#include "engine/store/log/redaction.h"
#include "engine/strong/ledger/ledger.h"
#include "engine/strong/ledger/rewritten_entries.h"

/* Moves the base past the entries that are older than `before_ms`, and counts them. `scratch` is a
 * second, unused handle of the same ledger; afterwards it can only be closed. NULL: only count. */
enum st_code st_ledger_shrink(struct st_ledger *s, struct st_ledger *scratch, uint64_t before_ms,
                              uint64_t *count);

struct st_ledger_redacted {
    size_t markers; /* in results, command lines, checkpoints, reasons and evidence */
    size_t keys; /* a value stays in a key or name: with another key, an effect would run again */
};
/* With `write`, also removes what an interrupted rewrite has left. */
[[nodiscard]] enum st_code st_ledger_redact(struct st_ledger *s, struct st_redactions *set,
                                            bool write, struct st_ledger_redacted *out);

/* The position of the base; 0: the ledger has all its entries. */
enum st_code st_ledger_base(struct st_ledger *s, uint64_t *position);
/* The head at a position. ST_NOT_FOUND: the ledger is shorter. */
enum st_code st_ledger_head_at(struct st_ledger *s, uint64_t position, char out[ST_HEAD_SIZE]);

/* --- for the other files of the ledger -------------------------------------------------------- */

/* Replaces this ledger by `other`, whose base it has not reached. The engine's lock is held. */
[[nodiscard]] enum st_code st_ledger_replace(struct st_ledger *s, struct st_ledger *other);
/* The head of st_chain_milestone(). */
enum st_code st_ledger_milestone(struct st_ledger *s, uint64_t position, char out[ST_HEAD_SIZE]);
/* Visits the entries with the rows of the base. Between begin and end. */
enum st_code st_base_each(struct st_ledger *s, st_entry_visit *visit, void *arg);
/* Applies such an entry. */
enum st_code st_base_apply(struct st_ledger *s, const struct st_entry *e,
                           struct st_ledger_result *result);

/* hash_chain.c. Those with a handle work between begin and end. */
struct st_chain;
/* Moves *c past an entry that has a position. */
void st_chain_step(struct st_chain *c, const struct st_entry *e);
enum st_code st_chain_base(struct st_ledger *s, struct st_chain *out);
/* The last entry up to a position that began the ledger or a generation. It is known even before the
 * base. One place orders a whole generation, so two ledgers that agree on it agree up to there. */
enum st_code st_chain_milestone(struct st_ledger *s, uint64_t position, struct st_chain *out);
/* Packs the rows that make the last entry the base. */
enum st_code st_chain_pack(struct st_ledger *s, struct st_rows_packer *packer);

#endif
