/*
 * queue_layout_positions.c - positions for new lines of a layout. See queue_layout.h.
 *
 * A position is a fraction in base 2^24, and each digit is six hexadecimal characters. It ends with
 * the hash of its run and its index in that.
 */
#include "engine/markdown/queue_layout.h"

#include <stdio.h>
#include <stdlib.h>

#define DIGIT_SIZE 6
#define DIGIT_END  0x1000000u

/* Authors mostly add line after line at one end of a list. A small step leaves room for 100,000 of them
 * before positions get longer. */
#define STEP 64u

/* How many lines of a run one digit counts. A further digit counts these blocks. */
#define BLOCK_LINES (DIGIT_END / STEP - 1)

/* A position that has ended goes on with zeros. */
static uint32_t take_digit(struct st_str *position)
{
    char text[DIGIT_SIZE + 1] = "";
    size_t size = position->n < DIGIT_SIZE ? position->n : DIGIT_SIZE;
    if (size > 0)
        memcpy(text, st_take_front(position, size).p, size);
    return (uint32_t)(strtoul(text, NULL, 16) % DIGIT_END);
}

static void add_digit(struct st_buf *out, uint64_t digit)
{
    st_buf_printf(out, "%06x", (unsigned)(digit % DIGIT_END));
}

/* Keeps close to the bound that exists, so that the open side has room for the next line. */
static uint32_t digit_between(uint32_t low, bool has_low, uint32_t high, bool has_high)
{
    uint32_t half = (high - low) / 2;
    uint32_t step = half < STEP ? half : STEP;
    if (has_low)
        return low + step;
    return has_high ? high - step : half;
}

/* Appends digits such that all positions that begin with them lie between the bounds. */
static void add_prefix(struct st_str low, struct st_str high, struct st_buf *out)
{
    for (;;) {
        bool has_low = low.n > 0;
        bool has_high = high.n > 0;
        uint32_t low_digit = take_digit(&low);
        uint32_t high_digit = has_high ? take_digit(&high) : DIGIT_END;
        if (high_digit > low_digit + 1) {
            add_digit(out, digit_between(low_digit, has_low, high_digit, has_high));
            return;
        }

        add_digit(out, low_digit);
        if (high_digit != low_digit)
            high = ST_STR("");
    }
}

void st_layout_position(struct st_str low, struct st_str high, uint64_t run_hash, size_t index,
                        struct st_buf *out)
{
    add_prefix(low, high, out);
    add_digit(out, run_hash % (DIGIT_END / 2) + index / BLOCK_LINES);
    add_digit(out, (index % BLOCK_LINES + 1) * STEP);
}
