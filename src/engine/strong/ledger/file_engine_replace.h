/* file_engine_replace.h - gives a ledger another log. The etcd engine keeps its local copy alike. */
#ifndef ST_FILE_ENGINE_REPLACE_H
#define ST_FILE_ENGINE_REPLACE_H

#include "engine/strong/ledger/rewritten_entries.h"

/* Passes those entries to `add` that it has not passed before. It is called twice, within a read;
 * the second time, no process can append. */
typedef enum st_code st_entry_source(void *arg, st_entry_visit *add, void *add_arg);
/* The engine's lock is held. Without a source, only removes what an earlier call has left. */
[[nodiscard]] enum st_code st_file_replace(struct st_order *o, st_entry_source *source, void *arg);

/* The record of an entry. It borrows the entry's texts, and `ops`. */
struct st_record st_file_record(const struct st_entry *e, struct st_op ops[ST_ENTRY_COMMANDS_MAX]);

#endif
