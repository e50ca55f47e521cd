/* entry_lines.c - see entry_lines.h. */
#include "engine/strong/ledger/entry_lines.h"

#define DIGITS 16

void st_hex_numbers_add(struct st_buf *out, const void *numbers, size_t size)
{
    for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
        uint64_t number;
        memcpy(&number, (const char *)numbers + at, sizeof number);
        st_buf_add_hex64(out, number);
        st_buf_add_char(out, ' ');
    }
}

bool st_hex_numbers_take(struct st_str *s, void *numbers, size_t size)
{
    for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
        uint64_t number;
        if (s->n < DIGITS || !st_parse_hex64(st_take_front(s, DIGITS).p, &number) ||
            !st_take_text(s, " "))
            return false;
        memcpy((char *)numbers + at, &number, sizeof number);
    }
    return true;
}

void st_entry_line_add(struct st_buf *out, uint64_t ticket, const struct st_entry *e)
{
    const uint64_t numbers[] = {ticket, e->incarnation};
    st_hex_numbers_add(out, numbers, sizeof numbers);
    st_buf_add_str(out, e->agent);
    for (size_t i = 0; i < e->count; i++) {
        st_buf_add_char(out, '\t');
        st_buf_add_str(out, e->commands[i]);
    }
    st_buf_add_char(out, '\n');
}

bool st_entry_line_take(struct st_str *lines, struct st_entry_line *out)
{
    struct st_str line = st_take_until(lines, '\n');
    struct st_entry *e = &out->entry;
    uint64_t numbers[2];
    if (!st_hex_numbers_take(&line, numbers, sizeof numbers))
        return false;
    out->ticket = numbers[0];
    *e = (struct st_entry){
        .incarnation = numbers[1], .agent = st_take_until(&line, '\t'), .commands = out->commands};
    while (line.n > 0 && e->count < ST_ENTRY_COMMANDS_MAX && line.p[0] != '\t')
        out->commands[e->count++] = st_take_until(&line, '\t');
    return line.n == 0 && e->count > 0;
}
