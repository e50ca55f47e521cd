/*
 * command.h - one command of the ledger as one operation of a record (record.h), and back.
 *
 *   {"op":"propose","t":1795472400123,"k":"deploy-42","h":"<32 hex>","c":"naked"}
 *
 * without spaces, keys in exactly this order; a field that is zero, false or empty is left out, and
 * each command has its own fields only (the tables in command.c). The record's operation is an
 * ST_OP_UNKNOWN one for layer 1: kept, passed on, not applied. Agent and incarnation are the
 * record's; the caller fills them in after decoding.
 *
 *   d   deadline: "<16 hex clock>-<16 hex ns>-<16 hex term>" (nanoseconds since boot pass 2^53
 *       after 104 days)
 *   am  amount: a decimal in a string (amount.h)
 *   re  result: base64 (RFC 4648 section 4, with padding), because it may be any bytes
 *
 * Numbers are decimal and at most 2^53 - 1; flags are `true`. Strings are escaped as in record.h.
 *
 * Canonical form: the encoder's output is the only valid spelling; what decodes re-encodes to the
 * same bytes.
 */
#ifndef ST_COMMAND_H
#define ST_COMMAND_H

#include "engine/strong/rules/rules.h"

/* Whether the command has what its kind needs, nothing else, and is within all limits. ST_OK,
 * ST_INVALID, ST_LIMIT. */
enum st_code st_command_check(const struct st_command *c);

/* Appends the operation. ST_INVALID or ST_LIMIT (st_command_check), nothing appended;
 * ST_NO_MEMORY. */
enum st_code st_command_encode(const struct st_command *c, struct st_buf *out);

/*
 * `raw` is the whole operation with its braces. The command is lent: strings point into
 * the scratch, valid until the next decode with it. ST_OK; ST_NOT_FOUND: not a command of this
 * version; ST_DAMAGED: not canonical, or not valid; ST_NO_MEMORY.
 */
enum st_code st_command_decode(struct st_str raw, struct st_buf *scratch, struct st_command *out);

/* "propose", "lease-acquire"; "unknown" for anything else. */
const char *st_command_name(enum st_command_kind k);
/* The words that the encoding has for these fields; "" if the kind has no such field. */
void st_command_words(const struct st_command *c, const char **class, const char **lease,
                      const char **outcome);
/* The kind of the lease that the command concerns, or ST_LEASE_NONE. */
enum st_lease_kind st_command_lease(const struct st_command *c);

/* Whether the command changes what is kept of a claim (struct st_claim_kept). */
static inline bool st_command_is_kept(const struct st_command *c)
{
    return c->kind == ST_CMD_CLAIM_CHECKPOINT || c->kind == ST_CMD_CLAIM_FINISH ||
           c->kind == ST_CMD_CLAIM_REOPEN;
}

#endif
