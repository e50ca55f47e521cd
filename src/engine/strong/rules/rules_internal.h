/* rules_internal.h - what the files of the ledger's rules share. */
#ifndef ST_RULES_INTERNAL_H
#define ST_RULES_INTERNAL_H

#include "engine/core/state_rows.h"
#include "engine/strong/rules/command.h"

/* The next token; 0 when this generation has none left. */
uint64_t st_head_token(struct st_head *h);

/* --- rows ------------------------------------------------------------------------------------- */

enum st_code st_head_write(struct st_rules *l, const struct st_head *h);
void st_head_set_successor(struct st_head *h, struct st_str name);

/* Strings of `o` may be lent by the store: they are encoded before it is called. `was` is the
 * state in the index, NONE for a new row. */
enum st_code st_operation_write(struct st_rules *l, const struct st_operation *o,
                                enum st_operation_state was);
/* Leaves the 'K' row. */
enum st_code st_operation_prune(struct st_rules *l, struct st_str key,
                                enum st_operation_state state, uint64_t ended_ms);

/* Deletes the row of a reservation that is no longer held. */
enum st_code st_lease_write(struct st_rules *l, const struct st_lease *lease);
enum st_code st_reservation_mark_freed(struct st_rules *l, uint64_t token);

/* Sets *found if the key was cleared in this generation. The person and the evidence are lent. */
enum st_code st_clear_read(struct st_rules *l, struct st_str key, uint64_t generation, bool *found,
                           struct st_str *person, struct st_str *evidence);
enum st_code st_clear_write(struct st_rules *l, struct st_str key, uint64_t generation,
                            const struct st_command *c);
enum st_code st_clear_delete(struct st_rules *l, struct st_str key);

/* Writes the 'D' row, and moves the claim from position `was` (0: none) in the outbox. */
enum st_code st_claim_kept_write(struct st_rules *l, struct st_str name,
                                 const struct st_claim_kept *kept, uint64_t was);
enum st_code st_claim_note_delete(struct st_rules *l, uint64_t position);

typedef enum st_code st_row_visit(void *arg, struct st_str key, struct st_str value);
/* Visits the rows with a prefix, after a key. The visitor may use the store. */
enum st_code st_rules_each_row(struct st_rules *l, struct st_str prefix, struct st_str after,
                               st_row_visit *visit, void *arg);
/* Keys (lent by `out`) and values, for scans. */
struct st_str st_key_operation(struct st_buf *out, struct st_str name);
struct st_str st_key_state(struct st_buf *out, enum st_operation_state state, struct st_str name);
struct st_str st_key_note(struct st_buf *out, uint64_t position);
bool st_operation_decode(struct st_str s, struct st_operation *o);
bool st_lease_decode(struct st_str s, struct st_lease *out);
/* st_lease_each() for a visitor that writes. Not for reservations. */
enum st_code st_lease_each_writing(struct st_rules *l, enum st_lease_kind kind,
                                   st_lease_visit *visit, void *arg);

/* --- deadlines -------------------------------------------------------------------------------- */

/* False if that clock already has a deadline, or if there is no deadline at all. */
bool st_deadline_rearm(struct st_term *t, struct st_deadline d);
/* The value for the slot ST_LEARNT of a term that is stored now. */
struct st_deadline st_deadline_learnt(const struct st_term *t, struct st_deadline now);
/* Whether d is empty or one of the current deadlines. */
bool st_deadline_known(const struct st_term *t, struct st_deadline d);

/* --- steps ------------------------------------------------------------------------------------ */

/* The table: DONE means that *o and *h have changed, anything else that they have not. Strings of
 * the command may now be in *o. */
enum st_verdict st_operation_step(struct st_head *h, const struct st_command *c,
                                  struct st_operation *o);
/* Makes the operation for a propose of an unknown key. */
void st_operation_new(const struct st_head *h, const struct st_command *c, bool in_doubt,
                      struct st_operation *o);
/* Puts an operation in doubt after a forced move: the lost part may have started it. */
void st_operation_doubt(const struct st_head *h, struct st_operation *o);

/* Applies checkpoint, finish or reopen. */
enum st_code st_claim_apply(struct st_rules *l, struct st_head *h, const struct st_command *c,
                            struct st_lease *lease, struct st_ledger_result *out);
enum st_code st_claim_copied(struct st_rules *l, const struct st_head *h,
                             const struct st_command *c, struct st_ledger_result *out);

/* Begins the term that the command names. */
void st_lease_extend(struct st_lease *lease, const struct st_command *c);
enum st_code st_lease_apply(struct st_rules *l, struct st_head *h, const struct st_command *c,
                            struct st_ledger_result *out);

#endif
