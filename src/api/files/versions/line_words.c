/* line_words.c - compares lines by their words. */
#include "api/files/versions/line_words.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

static bool is_part_of_word(char c)
{
    bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    return is_letter || (c >= '0' && c <= '9') || (unsigned char)c >= 0x80;
}

/* The part of a line that counts when texts are compared: from its first letter or digit to its last. */
static struct st_str line_words(struct st_str line)
{
    while (line.n > 0 && !is_part_of_word(line.p[0]))
        st_take_front(&line, 1);
    while (line.n > 0 && !is_part_of_word(line.p[line.n - 1]))
        line.n--;
    return line;
}

bool st_line_words_next(struct st_str *rest, struct st_str *words)
{
    struct st_str line;
    *words = ST_STR("");
    while (words->n == 0 && st_line_next(rest, &line))
        *words = line_words(line);
    return words->n > 0;
}

bool st_lines_count_lacking(struct st_str text, struct st_str other, size_t *count)
{
    struct st_map lines = {0};
    struct st_str words;
    for (struct st_str rest = other; st_line_words_next(&rest, &words);)
        *st_map_at(&lines, 0, words) = 1;

    *count = 0;
    for (struct st_str rest = text; st_line_words_next(&rest, &words);)
        *count += st_map_get(&lines, 0, words) == 0;
    return st_map_release(&lines);
}
