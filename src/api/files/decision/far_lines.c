/* far_lines.c - see far_lines.h. */
#include "api/files/decision/far_lines.h"

#include "base/util/text_scan.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

/* A smaller text is compared whole, which takes a few milliseconds. Bytes. */
#define LARGE_SIZE_MIN (256 * 1024)
/* So many lines on each side of a difference are enough to show what the entries of a file look like. */
#define NEAR_LINES 200

/* Whether line `index` follows the line before it in the other text too, or that text lacks both. */
static bool continues(const size_t *match, size_t index)
{
    if (match[index - 1] == ST_NO_LINE)
        return match[index] == ST_NO_LINE;
    return match[index] == match[index - 1] + 1;
}

static void mark_far_lines(const size_t *in_older, const size_t *in_save, size_t count,
                           struct st_far_lines *out)
{
    size_t equal_count = 0;
    for (size_t i = 1; i < count; i++) {
        bool is_equal = in_save[i] != ST_NO_LINE && continues(in_save, i) && continues(in_older, i);
        equal_count = is_equal ? equal_count + 1 : 0;
        if (equal_count < 2 * NEAR_LINES)
            continue;

        size_t far = i - NEAR_LINES;
        out->in_newer[far] = out->in_save[in_save[far]] = true;
        if (in_older[far] == ST_NO_LINE) {
            out->added_count++;
        } else {
            out->in_older[in_older[far]] = true;
            out->old_count++;
        }
    }
}

bool st_far_lines_find(const struct st_nearest_texts *texts, struct st_far_lines *out)
{
    *out = (struct st_far_lines){0};
    if (texts->newer.n < LARGE_SIZE_MIN)
        return true;

    size_t *in_older = NULL, *in_save = NULL, count = st_line_count(texts->newer);
    out->in_older = calloc(st_line_count(texts->older) + 1, sizeof(bool));
    out->in_newer = calloc(count + 1, sizeof(bool));
    out->in_save = calloc(st_line_count(texts->save) + 1, sizeof(bool));
    bool has_memory = out->in_older != NULL && out->in_newer != NULL && out->in_save != NULL &&
                      st_lines_match(texts->newer, texts->older, &in_older) == ST_OK &&
                      st_lines_match(texts->newer, texts->save, &in_save) == ST_OK;
    if (has_memory)
        mark_far_lines(in_older, in_save, count, out);
    free(in_older);
    free(in_save);
    return has_memory;
}

void st_far_lines_release(struct st_far_lines *far)
{
    free(far->in_older);
    free(far->in_newer);
    free(far->in_save);
}
