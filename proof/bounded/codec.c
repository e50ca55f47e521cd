/*
 * codec.c - CBMC checks the record codec for all inputs up to a size. Each check_ function is one
 * run. CBMC adds the checks for undefined behaviour itself.
 */
#include "any.h"

#include "engine/core/record_decode.c"

#define ROOM 64

/* A buffer that is large enough. It has no allocator, so CBMC reports an attempt to grow it. */
#define BUFFER(name)                                                                               \
    char name##_bytes[ROOM + 1];                                                                   \
    name##_bytes[0] = '\0';                                                                        \
    struct st_buf name = {.p = name##_bytes, .cap = ROOM}

static struct st_str taken(struct st_str all, struct st_str rest)
{
    return (struct st_str){all.p, all.n - rest.n};
}

/* The decoder accepts only the spelling that the encoder gives. */
void check_string(void)
{
    ANY_TEXT(input, 5);
    BUFFER(text);
    BUFFER(again);
    struct st_str rest = input, value;
    bool accepted = take_string(&rest, &text, &value);
    assert(text.n <= input.n); /* the decoder reserves no more */
    if (accepted) {
        st_json_add_string(&again, value);
        assert(st_str_equal(st_buf_str(&again), taken(input, rest)));
    }
}

void check_delta(void)
{
    ANY_TEXT(input, 4);
    BUFFER(again);
    struct st_str rest = input;
    int64_t delta;
    if (take_delta(&rest, &delta)) {
        st_buf_add_i64(&again, delta);
        assert(st_str_equal(st_buf_str(&again), taken(input, rest)));
    }
}

/* The text is long enough for a counter above 2^64. */
void check_dot(void)
{
    ANY_TEXT(input, 55);
    struct st_dot dot;
    if (st_dot_parse(input, &dot))
        assert(dot.counter >= 1 && dot.counter <= ST_U53_MAX && dot.writer.replica != 0);
}

void check_seal(void)
{
    BUFFER(line);
    uint64_t checksum = nondet_number(), read;
    st_record_seal(&line, checksum);
    assert(st_record_decode_seal(st_buf_str(&line), &read) && read == checksum);
}

void check_varint(void)
{
    ANY_TEXT(input, 11);
    BUFFER(row);
    uint64_t number = nondet_number(), read;
    st_take_varint(&input, &read);
    st_buf_add_varint(&row, number);
    struct st_str rest = st_buf_str(&row);
    assert(st_take_varint(&rest, &read) && read == number && rest.n == 0);
}

/* Keys of rows end a name with a NUL. */
void check_name(void)
{
    ANY_TEXT(name, 6);
    if (st_name_check(name) == ST_OK)
        assert(name.n > 0 && memchr(name.p, 0, name.n) == NULL);
}

/* The fixed fields of any line. */
void check_head(void)
{
    ANY_TEXT(line, 116);
    struct st_record r;
    if (st_record_decode_head(line, &r) == ST_OK)
        assert(r.dot.counter > 0 && r.time.ms <= ST_U53_MAX && line.p[line.n - 1] == '\n');
}
