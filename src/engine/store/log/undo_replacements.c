/* undo_replacements.c - see undo_replacements.h. */
#include "engine/store/log/undo_replacements.h"

#include "base/util/text_scan.h"
#include "engine/store/log/log.h"

/* The new text may have been in a line before. So we try the subsets of its first places: at most
 * this many places, and this many bytes for all tries of one line. */
#define PLACES_MAX     10
#define TRIED_SIZE_MAX ((size_t)256 * 1024)
/* Each line of the ledger has unknown operations. This bounds the time that they cost. */
#define WRONG_GUESSES_MAX 1000

bool st_line_is_sealed(struct st_str line)
{
    uint64_t checksum;
    return st_record_decode_seal(line, &checksum) &&
           checksum == st_checksum(line.p, line.n - ST_SEAL_SIZE);
}

bool st_replacements_add(struct st_replacements *r, struct st_str was, struct st_str is)
{
    struct st_replacement one = {{0}, {0}};
    if (is.n == 0 || is.n > ST_REPLACEMENT_SIZE_MAX || was.n > ST_REPLACEMENT_SIZE_MAX)
        return false;
    if (was.n > 0)
        memcpy(one.was, was.p, was.n);
    memcpy(one.is, is.p, is.n);

    /* A damaged line may have NUL bytes. They would cut a word short, and an empty word matches without end. */
    if (strlen(one.is) != is.n || strlen(one.was) != was.n)
        return false;

    for (size_t i = 0; i < r->count; i++)
        if (strcmp(r->list[i].is, one.is) == 0 && strcmp(r->list[i].was, one.was) == 0)
            return true;
    if (r->count == ST_REPLACEMENTS_MAX)
        return false;
    r->list[r->count++] = one;
    return true;
}

/* --- learning --------------------------------------------------------------------------------- */

static bool in_word(char c)
{
    return (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || (uint8_t)c >= 0x80;
}

static bool ends_word(struct st_str s, size_t size)
{
    return size == s.n || (size < s.n && !in_word(s.p[size]));
}

/* Whether the texts differ only where they have what they begin with, in these sizes. */
static bool explains(struct st_str was, struct st_str is, size_t was_size, size_t is_size)
{
    struct st_str from = {was.p, was_size}, to = {is.p, is_size};
    while (was.n > 0 && is.n > 0) {
        bool replaced = st_text_has_prefix(was, from) && st_text_has_prefix(is, to);
        if (!replaced && was.p[0] != is.p[0])
            return false;
        st_take_front(&was, replaced ? from.n : 1);
        st_take_front(&is, replaced ? to.n : 1);
    }
    return was.n == is.n;
}

void st_replacements_learn(struct st_replacements *r, struct st_str was, struct st_str is)
{
    size_t same = 0;
    if (st_str_equal(was, is) || r->count == ST_REPLACEMENTS_MAX)
        return;
    while (same < was.n && same < is.n && was.p[same] == is.p[same])
        same++;
    while (same > 0 && in_word(was.p[same - 1]))
        same--;
    st_take_front(&was, same);
    st_take_front(&is, same);
    for (size_t i = 1; i <= ST_REPLACEMENT_SIZE_MAX; i++)
        for (size_t k = 1; ends_word(was, i) && k <= ST_REPLACEMENT_SIZE_MAX; k++)
            if (ends_word(is, k) && explains(was, is, i, k)) {
                (void)st_replacements_add(r, st_take_front(&was, i), st_take_front(&is, k));
                return;
            }
}

/* --- undoing ---------------------------------------------------------------------------------- */

/* Bit i of `kept` leaves place i as it is; the last bit counts for all further places. Returns how
 * many places there are. */
static size_t undo_places(const struct st_replacement *list, size_t count, struct st_str line,
                          uint64_t kept, struct st_buf *out)
{
    size_t places = 0;
    st_buf_truncate(out, 0);
    while (line.n > 0) {
        const struct st_replacement *r = list;
        while (r < list + count &&
               (line.p[0] != r->is[0] || !st_text_has_prefix(line, st_str_of(r->is))))
            r++;
        bool found = r < list + count,
             undo = found && (kept >> (places < 63 ? places : 63) & 1) == 0;
        struct st_str taken = st_take_front(&line, undo ? strlen(r->is) : 1);
        st_buf_add_str(out, undo ? st_str_of(r->was) : taken);
        places += found;
    }
    st_buf_add_char(out, '\n');
    return places;
}

static bool undo_some(const struct st_replacement *list, size_t count, struct st_str line,
                      struct st_buf *out)
{
    /* Without the flag g, sed replaces only one place. */
    size_t places = 1;
    for (size_t i = 0; i < places && i < 63 && i * line.n <= TRIED_SIZE_MAX; i++) {
        places = undo_places(list, count, line, ~(UINT64_C(1) << i), out);
        if (st_line_is_sealed(st_buf_str(out)))
            return true;
    }
    uint64_t tries = (UINT64_C(1) << (places < PLACES_MAX ? places : PLACES_MAX)) - 1;
    for (uint64_t kept = 0; !st_line_is_sealed(st_buf_str(out)); kept++) {
        if (kept == tries || kept * line.n > TRIED_SIZE_MAX)
            return false;
        undo_places(list, count, line, kept, out);
    }
    return true;
}

bool st_replacements_undo(const struct st_replacements *r, struct st_str line, struct st_buf *out)
{
    for (size_t i = 0; i < r->count; i++)
        if (undo_some(&r->list[i], 1, line, out))
            return true;
    return r->count > 1 && undo_some(r->list, r->count, line, out);
}

void st_replacements_undo_all(const struct st_replacements *r, struct st_str text,
                              struct st_buf *out)
{
    undo_places(r->list, r->count, text, 0, out);
}

/* --- guessing --------------------------------------------------------------------------------- */

/* Keeps the replacement only if it restores the line. */
static bool try_word(struct st_replacements *r, const char *was, struct st_str is,
                     struct st_str line, struct st_buf *scratch)
{
    size_t count = r->count;
    if (st_replacements_add(r, st_str_of(was), is) && st_replacements_undo(r, line, scratch))
        return true;
    r->count = count;
    r->wrong_guesses++;
    return false;
}

void st_replacements_guess(struct st_replacements *r, struct st_str line, struct st_buf *scratch)
{
    if (r->wrong_guesses >= WRONG_GUESSES_MAX)
        return;
    for (struct st_str rest = line; rest.n > 0; st_take_until(&rest, '{')) {
        if (!st_take_text(&rest, "\"op\":\""))
            continue;
        struct st_str word = st_take_until(&rest, '"');
        enum st_op_kind kind = st_op_kind_of(word);
        if (kind == ST_OP_EDIT && st_take_text(&rest, ",\"e\":\"") &&
            !st_take_text(&rest, "file:")) {
            (void)try_word(r, "file", st_take_until(&rest, ':'), line, scratch);
            return;
        }
        if (kind != ST_OP_UNKNOWN)
            continue;
        kind = ST_OP_SET;
        while (kind <= ST_OP_SAVE && !try_word(r, st_op_names[kind], word, line, scratch))
            kind++;
        return;
    }
}
