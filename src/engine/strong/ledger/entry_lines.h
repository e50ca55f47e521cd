/*
 * entry_lines.h - entries and numbers as text, for the engines that send them to other machines. Pure.
 *
 * A number has 16 hex digits and a space. An entry is one line: its ticket, its incarnation, its agent,
 * and a tab before each command.
 */
#ifndef ST_ENTRY_LINES_H
#define ST_ENTRY_LINES_H

#include "engine/strong/ledger/engine.h"

/* `numbers` is a struct of `size` bytes that has only uint64_t in it. */
void st_hex_numbers_add(struct st_buf *out, const void *numbers, size_t size);
bool st_hex_numbers_take(struct st_str *s, void *numbers, size_t size);

void st_entry_line_add(struct st_buf *out, uint64_t ticket, const struct st_entry *e);

struct st_entry_line {
    uint64_t
        ticket; /* tells the sender's machine which process waits for it; only etcd's batches have one */
    struct st_entry entry;
    struct st_str commands[ST_ENTRY_COMMANDS_MAX];
};
bool st_entry_line_take(struct st_str *lines, struct st_entry_line *out);

#endif
