/*
 * description.h - what an operation is about, for the person that approves or settles it.
 *
 * The command `describe` carries the hash of the parameters, so it cannot describe another action.
 * The first description stays until an entry that grants the operation brings its own. No other rule
 * reads a description: versions that skip the command reach the same verdicts. Rows:
 *   'A' key 0          agent task directory command
 *   'B' task 0 key 0   the operations of a task; empty value
 */
#ifndef ST_DESCRIPTION_H
#define ST_DESCRIPTION_H

#include "engine/strong/rules/rules.h"

struct st_description {
    struct st_str agent, task, directory, command;
};

enum st_code st_description_apply(struct st_rules *l, const struct st_command *c,
                                  struct st_ledger_result *out);
enum st_code st_description_remove(struct st_rules *l, struct st_str key);
/* After ST_NOT_FOUND, the texts are empty. Lent until the next call on the store. */
enum st_code st_description_read(struct st_rules *l, struct st_str key, struct st_description *out);
/* Appends the keys of a task's operations in order, each with a NUL behind it. */
enum st_code st_description_keys(struct st_rules *l, struct st_str task, struct st_buf *keys);

#endif
