/* commit_message.c - see commit_message.h. */
#include "actions/output/commit_message.h"

#include "api/commits/git_work.h"
#include "base/util/text_scan.h"

#include <ctype.h>
#include <strings.h>
#include <utf8proc.h>

/* Linters of messages allow a first line of 72 to 100 characters. This leaves room for a prefix such
 * as "refactor: ". Bytes. */
#define SUBJECT_SIZE_MAX 60
/* Git's convention for a body, and the longest line that commitlint accepts. Bytes. */
#define BODY_WIDTH    72
#define WORD_SIZE_MAX 99
/* A few paragraphs. The summary of a plain command is its output, which may be a whole log. Bytes. */
#define SUMMARY_SIZE_MAX 2000
/* How far a path is searched for a worktree, and the hash that names its project. Bytes. */
#define WORKTREE_SIZE_MAX 512
#define PROJECT_ID_SIZE   12

struct st_str commit_message_unknown_part(const char *template)
{
    for (const char *at = strstr(template, "{{"); at != NULL; at = strstr(at + 2, "{{")) {
        struct st_str rest = st_str_of(at);
        bool is_known = st_take_text(&rest, "{{title}}") || st_take_text(&rest, "{{subject}}") ||
                        st_take_text(&rest, "{{task}}") || st_take_text(&rest, "{{summary}}") ||
                        st_take_text(&rest, "{{client}}");
        const char *end = strstr(at, "}}");
        if (!is_known && end != NULL)
            return (struct st_str){at, (size_t)(end + 2 - at)};
    }
    return ST_STR("");
}

/* Cuts between words if it can, and else between characters. */
static struct st_str shortened(struct st_str line)
{
    if (line.n <= SUBJECT_SIZE_MAX)
        return line;

    size_t size = SUBJECT_SIZE_MAX;
    while (size > 0 && line.p[size] != ' ')
        size--;
    if (size == 0)
        size = SUBJECT_SIZE_MAX;
    return st_text_cut(line, size);
}

/* Bytes that are no UTF-8 stay as they are. */
static void add_in_lower_case(struct st_buf *out, struct st_str word)
{
    while (word.n > 0) {
        utf8proc_int32_t character;
        utf8proc_ssize_t size =
            utf8proc_iterate((const uint8_t *)word.p, (utf8proc_ssize_t)word.n, &character);
        if (size <= 0) {
            st_buf_add_str(out, st_take_front(&word, 1));
            continue;
        }

        uint8_t lower[4];
        st_buf_add(out, lower, (size_t)utf8proc_encode_char(utf8proc_tolower(character), lower));
        st_take_front(&word, (size_t)size);
    }
}

/* Conventional Commits, as commitlint checks them, refuse a subject that begins with a capital, ends
 * with a full stop, or is long. A title is usually a sentence, so this makes it fit. */
static void add_subject(struct st_buf *out, const char *title)
{
    struct st_str line = shortened((struct st_str){title, strcspn(title, "\r\n")});
    while (line.n > 1 && strchr(" .,;:", line.p[line.n - 1]) != NULL)
        line.n--;

    size_t first_word_size = strcspn(line.p, " ");
    add_in_lower_case(out,
                      st_take_front(&line, first_word_size < line.n ? first_word_size : line.n));
    st_buf_add_str(out, line);
}

static bool take_colour(struct st_str *text)
{
    if (!st_take_text(text, "\033["))
        return false;

    while (text->n > 0 && text->p[0] >= '0' && text->p[0] <= '?')
        st_take_front(text, 1);
    if (text->n > 0)
        st_take_front(text, 1);
    return true;
}

/* The work may come from another machine, so only the form tells: /.../trees/PROJECT/TASK/. */
static bool take_worktree(struct st_str *text)
{
    if (text->p[0] != '/')
        return false;

    struct st_str path = {text->p, 0};
    while (path.n < text->n && path.n < WORKTREE_SIZE_MAX &&
           strchr(" \t\n])", path.p[path.n]) == NULL)
        path.n++;
    while (path.n > 0 && !st_take_text(&path, "trees/"))
        st_take_until(&path, '/');

    struct st_str project = st_take_until(&path, '/');
    st_take_until(&path, '/');
    if (path.n == 0 || project.n != PROJECT_ID_SIZE ||
        strspn(project.p, "0123456789abcdef") != project.n)
        return false;

    st_take_front(text, (size_t)(path.p - text->p));
    return true;
}

/* Forges run no CI for a commit that has one of these anywhere in its message. */
static bool skips_ci(struct st_str text)
{
    static const char *const marks[] = {"[skip ci]",      "[ci skip]",      "[no ci]",
                                        "[skip actions]", "[actions skip]", NULL};
    for (const char *const *mark = marks; *mark != NULL; mark++)
        if (text.n >= strlen(*mark) && strncasecmp(text.p, *mark, strlen(*mark)) == 0)
            return true;
    return false;
}

void commit_message_clean(struct st_str summary, struct st_buf *out)
{
    while (summary.n > 0) {
        if (skips_ci(summary)) {
            struct st_str mark = st_take_until(&summary, ']');
            st_buf_printf(out, "(%.*s)", (int)mark.n - 1, mark.p + 1);
        } else if (!take_colour(&summary) && !take_worktree(&summary)) {
            st_buf_add_str(out, st_take_front(&summary, 1));
        }
    }
}

/* At the start of a line, Git or Strata would take these for a comment, a patch, a revert, a landing or
 * a sign-off. */
static bool needs_indent(struct st_str line)
{
    return st_text_starts(line, "#") || st_text_starts(line, "---") ||
           st_text_starts(line, "diff -") || st_text_starts(line, "This reverts commit") ||
           st_text_starts(line, "Index: ") || st_text_starts(line, ST_GIT_TRAILER) ||
           st_text_starts(line, "Signed-off-by");
}

static struct st_str take_wrapped(struct st_str *line)
{
    size_t size = st_text_cut(*line, WORD_SIZE_MAX).n;
    bool fits = size <= BODY_WIDTH;
    for (size_t i = size; i > 1 && !fits; i--) {
        if (line->p[i - 1] == ' ')
            size = i - 1;
        fits = size <= BODY_WIDTH;
    }

    struct st_str taken = st_take_front(line, size > 0 ? size : line->n);
    *line = st_line_trim(*line);
    return taken;
}

static void add_summary(struct st_buf *out, struct st_str summary)
{
    struct st_str rest = st_text_cut(summary, SUMMARY_SIZE_MAX);
    for (struct st_str line; st_line_next(&rest, &line);) {
        do {
            struct st_str part = take_wrapped(&line);
            if (needs_indent(part))
                st_buf_add_char(out, ' ');
            for (size_t i = 0; i < part.n; i++)
                st_buf_add(out, iscntrl((unsigned char)part.p[i]) ? " " : &part.p[i], 1);
            if (line.n > 0 || rest.n > 0)
                st_buf_add_char(out, '\n');
        } while (line.n > 0);
    }
    if (summary.n > SUMMARY_SIZE_MAX)
        st_buf_add_text(out, "\n[...]");
}

static void add_line(struct st_buf *out, struct st_str line, const struct commit_parts *parts)
{
    while (line.n > 0) {
        if (st_take_text(&line, "{{title}}"))
            st_buf_add_text(out, parts->title);
        else if (st_take_text(&line, "{{subject}}"))
            add_subject(out, parts->title);
        else if (st_take_text(&line, "{{task}}"))
            st_buf_add_text(out, parts->task);
        else if (st_take_text(&line, "{{summary}}"))
            add_summary(out, parts->summary);
        else if (st_take_text(&line, "{{client}}"))
            st_buf_add_str(out, parts->client);
        else
            st_buf_add_str(out, st_take_front(&line, 1));
    }
}

static bool lacks_part(struct st_str line, const struct commit_parts *parts)
{
    return (parts->summary.n == 0 && st_text_find(line, "{{summary}}") != NULL) ||
           (parts->client.n == 0 && st_text_find(line, "{{client}}") != NULL);
}

void commit_message_fill(const char *template, const struct commit_parts *parts, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf summary = st_buf_new();
    commit_message_clean(parts->summary, &summary);
    out->failed |= summary.failed;

    struct commit_parts trimmed = *parts;
    trimmed.summary = st_buf_str(&summary);
    if (trimmed.summary.n > 0)
        trimmed.summary = st_text_trim(trimmed.summary, " \t\r\n");

    struct st_str rest = st_text_trim(st_str_of(template), "\n");
    size_t start = out->n;
    add_line(out, st_take_until(&rest, '\n'), &trimmed);
    if (out->n == start)
        st_buf_add_text(out, parts->title);

    bool begins_paragraph = false;
    for (struct st_str line; st_line_next(&rest, &line);) {
        begins_paragraph |= line.n == 0;
        if (line.n == 0 || lacks_part(line, &trimmed))
            continue;

        st_buf_add_text(out, begins_paragraph ? "\n\n" : "\n");
        add_line(out, line, &trimmed);
        begins_paragraph = false;
    }
    (void)st_buf_allocate(out);
}

void commit_message_write(const char *template, const char *task, const char *title,
                          struct st_buf *out)
{
    commit_message_fill(template, &(struct commit_parts){.task = task, .title = title}, out);
}

bool commit_message_is_whole(const char *template)
{
    return strstr(template, "{{summary}}") != NULL;
}
