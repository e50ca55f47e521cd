/*
 * rewritten_entries.h - the two kinds of entry that only a rewritten ledger has (rewrite.h).
 *
 *   {"op":"rows","re":"<base64>"}
 *
 * is an entry's only command. It has no position, and puts rows into the store. Each row is a varint
 * (how many bytes its key shares with the key before), the rest of the key, and the value; these two
 * have their sizes before them. So later versions must be able to read today's rows.
 *
 *   {"op":"redacted","h":"<32 hex>","c":COMMAND}
 *
 * is the first command of an entry in which a value was redacted. XOR with "h" turns the hash of the
 * entry, as it reads now, into the original head. So the head still covers every entry up to it.
 */
#ifndef ST_REWRITTEN_ENTRIES_H
#define ST_REWRITTEN_ENTRIES_H

#include "engine/strong/ledger/engine.h"

typedef enum st_code st_entry_visit(void *arg, const struct st_entry *e);
typedef enum st_code st_base_row_visit(void *arg, struct st_str key, struct st_str value);

bool st_entry_is_rows(const struct st_entry *e);
/* Whether it is of either kind. Versions before 0.4.0 would skip its command, and must not get it. */
bool st_entry_is_rewritten(const struct st_entry *e);

/* Visits the rows of such an entry. The visitor may change a value in place. ST_DAMAGED. */
enum st_code st_entry_rows_each(const struct st_entry *e, st_base_row_visit *visit, void *arg);

/* Packs rows into entries. Set `add` and `arg`, and leave the rest zero. */
struct st_rows_packer {
    st_entry_visit *add;
    void *arg;
    struct st_buf rows, key;
};
enum st_code st_rows_pack(void *packer, struct st_str key, struct st_str value);
/* If `code` is ST_OK, adds the last entry. Releases the packer. */
enum st_code st_rows_pack_end(struct st_rows_packer *p, enum st_code code);

/* A command without its wrapper. */
struct st_str st_entry_command(const struct st_entry *e, size_t index);
/* The "h" of the wrapper, or zeros. */
void st_entry_correction(const struct st_entry *e, uint64_t out[2]);
void st_command_wrap(struct st_str command, const uint64_t correction[2], struct st_buf *out);

#endif
