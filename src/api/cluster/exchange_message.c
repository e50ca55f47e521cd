/* exchange_message.c - see exchange_message.h. */
#include "api/cluster/exchange_message.h"

#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdlib.h>

#define FORMAT      1
#define NUMBERS_MAX 7 /* of the line `mark` */

static bool is_old(const struct st_log_ends *ends, size_t i)
{
    return i + 1 < ends->count && ends->list[i + 1].writer.replica == ends->list[i].writer.replica;
}

/* Without the checksums, which a copy forgets when it archives. The copies have compared them when
 * the epoch was old for only one of them. */
uint64_t st_old_ends_hash(const struct st_log_ends *ends)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < ends->count; i++) {
        char bytes[24];
        st_put_u64(bytes, ends->list[i].writer.replica);
        st_put_u64(bytes + 8, ends->list[i].writer.epoch);
        st_put_u64(bytes + 16, ends->list[i].counter);
        hash += is_old(ends, i) ? st_checksum(bytes, sizeof bytes) : 0;
    }
    return hash;
}

static bool ends_add(struct st_log_ends *ends, struct st_log_end end)
{
    if (!st_grow(&ends->list, &ends->cap, ends->count + 1, sizeof end))
        return false;
    ends->list[ends->count++] = end;
    return true;
}

static int by_writer(const void *a, const void *b)
{
    return st_writer_compare(((const struct st_log_end *)a)->writer,
                             ((const struct st_log_end *)b)->writer);
}

bool st_letter_complete(struct st_letter *l, const struct st_log_ends *ours)
{
    if (l->whole || l->old != st_old_ends_hash(ours))
        return l->whole;
    for (size_t i = 0; i < ours->count; i++)
        if (is_old(ours, i) && !ends_add(&l->ends, ours->list[i]))
            return false;
    if (l->ends.count > 1)
        qsort(l->ends.list, l->ends.count, sizeof *l->ends.list, by_writer);
    return true;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void add_numbers(struct st_buf *out, const char *word, const uint64_t *numbers, size_t count)
{
    st_buf_add_text(out, word);
    for (size_t i = 0; i < count; i++)
        st_buf_printf(out, " %" PRIx64, numbers[i]);
    st_buf_add_char(out, '\n');
}

#define ADD_LINE(out, word, ...)                                                                   \
    add_numbers(out, word, (uint64_t[]){__VA_ARGS__},                                              \
                sizeof((uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t))

static void add_end(struct st_buf *out, const char *word, struct st_log_end end)
{
    if (end.counter > 0)
        ADD_LINE(out, word, end.writer.replica, end.writer.epoch, end.counter, end.checksum);
}

static void add_mark(struct st_buf *out, const char *word, struct st_letter_mark m, bool more)
{
    struct st_transfer_mark t = m.transfer;
    ADD_LINE(out, word, m.office, m.notes, t.id, t.size, t.segment, t.offset, more);
}

void st_letter_format(const struct st_letter *l, struct st_buf *out)
{
    struct st_dot name = l->file_name;
    ADD_LINE(out, "strata-letter", FORMAT, l->workspace, l->ends.replica, l->old, l->whole);
    for (size_t i = 0; i < l->ends.count; i++)
        if (l->whole || !is_old(&l->ends, i))
            add_end(out, "has", l->ends.list[i]);
    add_end(out, "fork", l->fork);
    add_mark(out, "got", l->got, l->expects);
    if (!l->delivery)
        return;
    add_mark(out, "mark", l->mark, l->more);
    ADD_LINE(out, "notes", l->notes.n);
    st_buf_add_str(out, l->notes);
    ADD_LINE(out, "parcel", l->parcel.n);
    st_buf_add_str(out, l->parcel);
    ADD_LINE(out, "file", l->file.n, name.writer.replica, name.writer.epoch, name.counter);
    st_buf_add_str(out, l->file);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* A number that is missing or invalid counts as 0. */
static struct st_str take_line(struct st_str *text, uint64_t numbers[NUMBERS_MAX])
{
    struct st_str line = st_take_until(text, '\n'), word = st_take_until(&line, ' ');
    for (size_t i = 0; i < NUMBERS_MAX; i++) {
        struct st_str digits = st_take_until(&line, ' ');
        char padded[] = "0000000000000000";
        if (digits.n > 0 && digits.n <= 16)
            memcpy(padded + 16 - digits.n, digits.p, digits.n);
        if (!st_parse_hex64(padded, &numbers[i]))
            numbers[i] = 0;
    }
    return word;
}

static bool take_bytes(struct st_str *text, uint64_t size, struct st_str *out)
{
    if (size > text->n)
        return false;
    *out = st_take_front(text, size);
    return true;
}

static bool parse_line(struct st_str *text, struct st_letter *l)
{
    uint64_t n[NUMBERS_MAX];
    struct st_str word = take_line(text, n);
    struct st_log_end end = {{n[0], n[1]}, n[2], n[3]};
    struct st_letter_mark mark = {n[0], n[1], {n[2], n[3], n[4], n[5]}};
    size_t count = l->ends.count;
    if (st_str_equal(word, ST_STR("has")))
        return end.counter > 0 && count < ST_WRITERS_MAX &&
               (count == 0 || by_writer(&l->ends.list[count - 1], &end) < 0) &&
               ends_add(&l->ends, end);
    if (st_str_equal(word, ST_STR("notes")))
        return take_bytes(text, n[0], &l->notes);
    if (st_str_equal(word, ST_STR("parcel")))
        return take_bytes(text, n[0], &l->parcel);
    if (st_str_equal(word, ST_STR("file"))) {
        l->file_name = (struct st_dot){{n[1], n[2]}, n[3]};
        l->delivery = true; /* only now, so that a letter that is cut delivers nothing */
        return take_bytes(text, n[0], &l->file);
    }
    if (st_str_equal(word, ST_STR("mark"))) {
        l->mark = mark;
        l->more = n[6] != 0;
    }
    if (st_str_equal(word, ST_STR("fork")))
        l->fork = end;
    if (st_str_equal(word, ST_STR("got"))) {
        l->got = mark;
        l->expects = n[6] != 0;
    }
    return true;
}

enum st_code st_letter_parse(struct st_str text, struct st_letter *out)
{
    uint64_t n[NUMBERS_MAX];
    bool good = st_str_equal(take_line(&text, n), ST_STR("strata-letter"));
    *out = (struct st_letter){
        .workspace = n[1], .ends.replica = n[2], .old = n[3], .whole = n[4] != 0};
    if (good && n[0] > FORMAT)
        return ST_VERSION;
    while (good && text.n > 0)
        good = memchr(text.p, '\n', text.n) != NULL && parse_line(&text, out);
    return good ? ST_OK : ST_DAMAGED;
}
