/* git_lines.c - see git_lines.h. */
#include "api/commits/git_lines.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

/* Unrelated code shares short lines such as "}", and single ones such as an import. */
#define LINE_SIZE_MIN   5
#define MOVED_LINES_MIN 3

bool st_edit_next(struct st_edit_reader *r)
{
    struct st_str previous = {0};
    for (struct st_str line; st_line_next(&r->rest, &line); previous = line) {
        struct st_str names = line;
        if (st_take_text(&names, "diff --git "))
            r->file = (struct st_str){names.p, names.n / 2};

        bool is_binary = st_text_starts(line, "Binary files ");
        bool has_sign = line.n > 1 && (line.p[0] == '+' || line.p[0] == '-');
        bool is_name = st_text_starts(line, "+++ ") || st_text_starts(line, "--- ");
        r->edit = is_binary ? previous : line;
        if (is_binary || (has_sign && !is_name))
            return true;
    }
    return false;
}

/* The scopes of `lines`. */
enum { ADDED, REMOVED };

struct changed_lines {
    struct st_buf patch;
    struct st_map lines; /* a set; each line is without its indentation */
};

static void changed_release(struct changed_lines *c)
{
    (void)st_map_release(&c->lines);
    st_buf_release(&c->patch);
}

static struct changed_lines read_changed(struct st_git *g, const char *from, const char *to)
{
    struct changed_lines c = {.patch = st_buf_new()};
    if (!st_git_read(g, &c.patch, "diff-tree", "-r", ST_GIT_PLAIN_PATCH, from, to, "--"))
        st_git_no_answer(g, NULL);

    for (struct st_edit_reader r = {.rest = st_buf_str(&c.patch)}; st_edit_next(&r);) {
        size_t scope = st_text_starts(r.edit, "+") ? ADDED : REMOVED;
        struct st_str text = st_text_trim(st_text_from(r.edit, 1), " \t\r");
        if (text.n >= LINE_SIZE_MIN)
            *st_map_at(&c.lines, scope, text) = true;
    }

    if (c.lines.failed)
        st_fail(&g->unanswered, ST_NO_MEMORY, "out of memory");
    return c;
}

static bool is_changed(const struct changed_lines *c, size_t scope, struct st_str line)
{
    return st_map_get(&c->lines, scope, line) > 0;
}

/* A new line that the revert has not found in its place was either deleted or moved. */
static bool is_missed(const struct changed_lines *own, const struct changed_lines *revert,
                      struct st_str line)
{
    return !is_changed(own, REMOVED, line) && !is_changed(revert, REMOVED, line);
}

bool st_git_keeps_moved_lines(struct st_git *g, struct st_delta change, const char *tip,
                              const char *files)
{
    ST_AUTO(changed_release) struct changed_lines own = read_changed(g, change.base, change.result);
    ST_AUTO(changed_release) struct changed_lines revert = read_changed(g, tip, files);

    size_t missed_count = 0;
    for (size_t i = 0; i < own.lines.count; i++)
        missed_count += is_missed(&own, &revert, own.lines.list[i].text);
    if (missed_count < MOVED_LINES_MIN)
        return false;

    ST_AUTO(changed_release) struct changed_lines later = read_changed(g, change.result, files);
    size_t moved_count = 0;
    for (size_t i = 0; i < own.lines.count; i++) {
        struct st_str line = own.lines.list[i].text;
        moved_count += is_missed(&own, &revert, line) && is_changed(&later, ADDED, line);
    }
    return moved_count >= MOVED_LINES_MIN && 2 * moved_count > missed_count;
}

bool st_git_removes_lines(struct st_git *g, struct st_delta work, struct st_delta change)
{
    ST_AUTO(changed_release) struct changed_lines own = read_changed(g, change.base, change.result);
    ST_AUTO(changed_release) struct changed_lines later = read_changed(g, work.base, work.result);

    size_t count = 0;
    for (size_t i = 0; i < own.lines.count; i++) {
        struct st_str line = own.lines.list[i].text;
        count += !is_changed(&own, REMOVED, line) && is_changed(&later, REMOVED, line) &&
                 !is_changed(&later, ADDED, line);
    }
    return count >= MOVED_LINES_MIN;
}
