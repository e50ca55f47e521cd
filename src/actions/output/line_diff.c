/* line_diff.c - see line_diff.h. */
#include "actions/output/line_diff.h"

#include "base/util/text_scan.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>
#include <sys/param.h>

/* Unchanged lines around a change, as in Git. */
#define CONTEXT_LINES 3

struct diff_line {
    char sign; /* ' ', '-' or '+' */
    struct st_str text;
    size_t old, new; /* how many lines of each text come before it */
};

/* Lists the lines of both texts, a common one once. Returns their count. */
static size_t interleave(struct st_str before, struct st_str after, const size_t *match,
                         size_t skipped, struct diff_line *lines)
{
    size_t count = 0, old = 0, new = 0;
    while (before.n > 0 || after.n > 0) {
        struct diff_line *line = &lines[count++];
        *line = (struct diff_line){.sign = '+', .old = skipped + old, .new = skipped + new};
        if (before.n > 0 && match[old] == ST_NO_LINE)
            line->sign = '-';
        else if (before.n > 0 && match[old] == new)
            line->sign = ' ';

        if (line->sign != '+') {
            line->text = st_take_until(&before, '\n');
            old++;
        }
        if (line->sign != '-') {
            line->text = st_take_until(&after, '\n');
            new ++;
        }
    }
    return count;
}

/* An empty range names the line before it. */
static void add_range(struct st_buf *out, char sign, size_t lines_before, size_t count)
{
    st_buf_printf(out, " %c%zu", sign, lines_before + (count > 0));
    if (count != 1)
        st_buf_printf(out, ",%zu", count);
}

static void add_hunk(const struct diff_line *lines, size_t count, struct st_buf *out,
                     struct out_diff_size *size)
{
    size_t added = 0, removed = 0;
    for (size_t i = 0; i < count; i++) {
        added += lines[i].sign == '+';
        removed += lines[i].sign == '-';
    }
    size->added += added;
    size->removed += removed;

    st_buf_add_text(out, "@@");
    add_range(out, '-', lines->old, count - added);
    add_range(out, '+', lines->new, count - removed);
    st_buf_add_text(out, " @@\n");
    for (size_t i = 0; i < count; i++) {
        st_buf_add_char(out, lines[i].sign);
        st_buf_add_line(out, lines[i].text);
    }
}

/* Where the hunk ends that has a change at `first`. Changes whose contexts touch share a hunk. */
static size_t hunk_end(const struct diff_line *lines, size_t count, size_t first)
{
    size_t changes_end = first + 1;
    for (size_t i = changes_end; i < count && i <= changes_end + 2 * (size_t)CONTEXT_LINES; i++)
        if (lines[i].sign != ' ')
            changes_end = i + 1;
    return changes_end + CONTEXT_LINES < count ? changes_end + CONTEXT_LINES : count;
}

static void add_hunks(const struct diff_line *lines, size_t count, struct st_buf *out,
                      struct out_diff_size *size)
{
    for (size_t at = 0; at < count;) {
        if (lines[at].sign == ' ') {
            at++;
            continue;
        }

        size_t start = at > CONTEXT_LINES ? at - CONTEXT_LINES : 0;
        at = hunk_end(lines, count, at);
        add_hunk(lines + start, at - start, out, size);
    }
}

/* The size of the whole lines with which both texts begin. */
static size_t common_start(struct st_str a, struct st_str b)
{
    size_t size = 0;
    while (size < a.n && size < b.n && a.p[size] == b.p[size])
        size++;
    while (size > 0 && a.p[size - 1] != '\n')
        size--;
    return size;
}

/* Cuts off the lines that both texts have at their start and end, except for the context. So a small change of a long
 * text is compared quickly. Returns how many lines it has cut from the start. */
static size_t keep_changed_part(struct st_str *a, struct st_str *b)
{
    size_t start = common_start(*a, *b), end = 0;
    size_t end_max = MIN(a->n, b->n) - start;
    while (end < end_max && a->p[a->n - end - 1] == b->p[b->n - end - 1])
        end++;

    /* The first of these lines may be common only in part. */
    struct st_str behind = st_text_from(*a, a->n - end);
    for (int i = 0; i <= CONTEXT_LINES; i++)
        (void)st_take_until(&behind, '\n');
    a->n -= behind.n;
    b->n -= behind.n;

    for (int i = 0; i < CONTEXT_LINES && start > 0; i++) {
        const char *earlier_end = memrchr(a->p, '\n', start - 1);
        start = earlier_end != NULL ? (size_t)(earlier_end - a->p) + 1 : 0;
    }
    *b = st_text_from(*b, start);
    return st_line_count(st_take_front(a, start));
}

bool out_line_diff(struct st_str before, struct st_str after, struct st_buf *hunks,
                   struct out_diff_size *size)
{
    *size = (struct out_diff_size){0};
    size_t skipped = keep_changed_part(&before, &after);
    size_t *match = NULL;
    struct diff_line *lines =
        calloc(st_line_count(before) + st_line_count(after) + 1, sizeof *lines);
    bool has_memory = lines != NULL && st_lines_match(before, after, &match) == ST_OK;
    if (has_memory)
        add_hunks(lines, interleave(before, after, match, skipped, lines), hunks, size);

    free(match);
    free(lines);
    return has_memory && !hunks->failed;
}
