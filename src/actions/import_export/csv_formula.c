/* csv_formula.c - see csv_formula.h. Files outlive releases, so these rules must not change. */
#include "actions/import_export/csv_formula.h"

#include <string.h>

#define DIGITS  "0123456789"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

/* Each call of a function or a program, and each link to another file, has one of these. */
#define ACTIVE_CHARACTERS "(|![{=&+*^<>"

/* The last column of a sheet is XFD. */
#define COLUMN_LETTERS_MAX 3

static bool is_among(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

/* Takes the characters of the set from the front, and returns their number. */
static size_t skip(struct st_str *s, const char *set)
{
    size_t count = 0;
    while (count < s->n && is_among(s->p[count], set))
        count++;

    if (count > 0)
        st_take_front(s, count);
    return count;
}

/* After the sign: "5", "1,200.50", "1.5e+3", "12 %", or nothing. */
static bool is_number(struct st_str s)
{
    bool has_digits = skip(&s, DIGITS ".,% ") > 0;
    if (has_digits && (st_take_text(&s, "e") || st_take_text(&s, "E"))) {
        skip(&s, "+-");
        return skip(&s, DIGITS) > 0 && s.n == 0;
    }
    return s.n == 0;
}

/* Whether it has a word that is not the address of a cell, such as A1 or $B$2. */
static bool has_word(struct st_str s)
{
    while (s.n > 0) {
        if ((unsigned char)s.p[0] >= 0x80)
            return true;

        size_t letters = skip(&s, LETTERS);
        if (letters == 0) {
            st_take_front(&s, 1);
            continue;
        }

        skip(&s, "$");
        if (letters > COLUMN_LETTERS_MAX || skip(&s, DIGITS) == 0)
            return true;
    }
    return false;
}

/* Spreadsheets in East Asia take the full-width forms of ASCII for the usual ones. */
static bool starts_wide(struct st_str s, const char *set)
{
    const unsigned char *p = (const unsigned char *)s.p;
    if (s.n < 3 || p[0] != 0xef || (p[1] != 0xbc && p[1] != 0xbd))
        return false;

    int ascii = ' ' + (p[1] - 0xbc) * 0x40 + (p[2] - 0x80);
    return ascii < 0x7f && is_among((char)ascii, set);
}

static bool has_active_character(struct st_str s)
{
    for (; s.n > 0; st_take_front(&s, 1))
        if (is_among(s.p[0], ACTIVE_CHARACTERS) || starts_wide(s, ACTIVE_CHARACTERS))
            return true;
    return false;
}

bool csv_is_formula(struct st_str cell)
{
    /* Some spreadsheets trim a cell before they look at it. */
    skip(&cell, " \t\r\n");
    if (st_take_text(&cell, "=") || starts_wide(cell, "=+-@"))
        return true;

    bool has_sign = skip(&cell, "+-@") > 0;
    if (!has_sign || is_number(cell))
        return false;

    return has_active_character(cell) || !has_word(cell);
}

bool csv_needs_guard(struct st_str cell)
{
    skip(&cell, (const char[]){CSV_GUARD, '\0'});
    return csv_is_formula(cell);
}

const char *csv_unguarded(const char *cell)
{
    bool guarded = cell[0] == CSV_GUARD && csv_needs_guard(st_str_of(cell));
    return guarded ? cell + 1 : cell;
}
