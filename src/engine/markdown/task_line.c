#include "engine/markdown/task_line.h"

#include "engine/markdown/task_words.h"

#include <ctype.h>
#include <strings.h>

/* --- marks ------------------------------------------------------------------------------------ */

/* In the order in which they are written. Each field is a string, except for the priority. */
static const struct task_mark {
    const char *start;
    size_t field;
} marks[] = {
    {"[seq:", offsetof(struct st_task_line, seq)},
    {"[key:", offsetof(struct st_task_line, key)},
    {"[depends:", offsetof(struct st_task_line, depends)},
    {"[agent:", offsetof(struct st_task_line, agent)},
    {"[priority:", offsetof(struct st_task_line, priority)},
    {"[channel:", offsetof(struct st_task_line, channel)},
    {"[parent:", offsetof(struct st_task_line, parent)},
    {"[not_before:", offsetof(struct st_task_line, not_before)},
    {"[state:", offsetof(struct st_task_line, state)},
    {"[claimed:", offsetof(struct st_task_line, claimed)},
    {"[recurs:", offsetof(struct st_task_line, recurs)},
    {NULL, 0},
};

/* NULL for the priority. */
static struct st_str *field(struct st_task_line *t, const struct task_mark *mark)
{
    void *at = (char *)t + mark->field;
    return at != &t->priority ? at : NULL;
}

/* If *s starts with a mark, takes it off and sets *value. Otherwise returns NULL. */
static const struct task_mark *take_mark(struct st_str *s, struct st_str *value)
{
    if (s->n == 0 || s->p[0] != '[')
        return NULL;
    for (const struct task_mark *mark = marks; mark->start != NULL; mark++)
        if (st_text_starts(*s, mark->start) && memchr(s->p, ']', s->n) != NULL) {
            *value = st_line_trim(st_text_from(st_take_until(s, ']'), strlen(mark->start)));
            return mark;
        }
    return NULL;
}

bool st_task_line_skip_mark(struct st_str *text)
{
    struct st_str value;
    return take_mark(text, &value) != NULL;
}

struct st_str st_task_line_behind_marks(struct st_str text)
{
    for (;;) {
        struct st_str rest = text;
        st_take_text(&rest, "\\");
        if (!st_task_line_skip_mark(&rest))
            return text;

        bool is_link = st_text_starts(rest, "(");
        if (is_link)
            return text;

        text = st_md_trim(rest);
    }
}

bool st_task_line_begins(struct st_str text)
{
    return st_task_line_behind_marks(text).n < text.n;
}

bool st_task_line_lower_marks(char *line, size_t size)
{
    bool changed = false;
    bool in_code = false;
    for (size_t i = 0; i < size; i++) {
        in_code = in_code != (line[i] == '`');
        for (const struct task_mark *mark = marks; line[i] == '[' && mark->start != NULL; mark++) {
            size_t n = strlen(mark->start);
            if (in_code || n > size - i || strncasecmp(line + i, mark->start, n) != 0)
                continue;

            struct st_str name = {mark->start + 1, n - 2};
            bool is_spaced = i + n < size && line[i + n] == ' ';
            if (is_spaced && st_word_field(name, false) >= ST_FIELD_AGENT)
                continue;

            changed = changed || memcmp(line + i, mark->start, n) != 0;
            memcpy(line + i, mark->start, n);
        }
    }
    return changed;
}

/* --- characters ------------------------------------------------------------------------------- */

/* Parses a reference such as "&#10;". Accepts only the characters in `written`. */
static bool reference(struct st_str s, char *c, size_t *size)
{
    static const unsigned char written[] = {9, 10, 13, 32, 38, 44, 60, 91, 93};
    unsigned value = 0;
    size_t i = 2;
    if (s.n < 4 || s.p[0] != '&' || s.p[1] != '#')
        return false;
    for (; i < s.n && i < 5 && s.p[i] >= '0' && s.p[i] <= '9'; i++)
        value = value * 10 + (unsigned)(s.p[i] - '0');
    if (i == 2 || i == s.n || s.p[i] != ';')
        return false;
    *size = i + 1;
    *c = (char)value;
    return value < 128 && memchr(written, (int)value, sizeof written) != NULL;
}

static struct st_str add_decoded(struct st_buf *out, struct st_str s)
{
    size_t start = out->n, size;
    char c;
    for (size_t i = 0; i < s.n; i++) {
        if (reference((struct st_str){s.p + i, s.n - i}, &c, &size)) {
            st_buf_add_char(out, c);
            i += size - 1;
        } else {
            st_buf_add_char(out, s.p[i]);
        }
    }
    return (struct st_str){out->p + start, out->n - start};
}

static bool must_refer(struct st_str s, size_t i, bool in_mark)
{
    struct st_str rest = {s.p + i, s.n - i}, value;
    size_t size;
    char c = s.p[i], other;
    if (c == '\n' || c == '\r' || c == '\t' || (c == ' ' && (i == 0 || i + 1 == s.n)))
        return true;
    if (c == '&')
        return reference(rest, &other, &size);
    if (in_mark)
        return c == ']';
    return take_mark(&rest, &value) != NULL || (c == '<' && st_text_starts(rest, "<!--"));
}

static void add_encoded(struct st_buf *out, struct st_str s, bool in_mark)
{
    for (size_t i = 0; i < s.n; i++) {
        if (must_refer(s, i, in_mark))
            st_buf_printf(out, "&#%d;", s.p[i]);
        else
            st_buf_add_char(out, s.p[i]);
    }
}

/* --- reading ---------------------------------------------------------------------------------- */

void st_task_line_set_state(struct st_task_line *t, struct st_str state)
{
    static const char *const states[] = {"open", "done", "in_progress", "failed", "cancelled"};
    static const char boxes[] = " x~!-~";
    size_t i = 0;
    while (i < 5 && !st_str_equal(state, st_str_of(states[i])))
        i++;
    t->box = boxes[i];
    if (i == 5)
        t->state = state;
}

const char *st_task_line_ending(const struct st_task_line *t)
{
    if (t->box == ST_BOX_DONE)
        return "done";
    if (t->box == ST_BOX_FAILED)
        return "failed";
    return t->box == ST_BOX_CANCELLED ? "cancelled" : NULL;
}

struct st_str st_task_line_name(struct st_str title)
{
    struct st_str name = st_word_label(title);
    bool is = name.n > 0 && name.p == title.p && isalpha((unsigned char)name.p[0]) &&
              st_text_find(name, "-") != NULL && st_text_starts(st_text_from(title, name.n), ":");
    return is ? name : ST_STR("");
}

/* Stores the marks in *out, and appends the other text to the title. */
static bool take_marks(struct st_str rest, struct st_buf *title, struct st_task_line *out)
{
    while (rest.n > 0) {
        struct st_str value;
        const struct task_mark *mark = take_mark(&rest, &value);
        if (mark == NULL) {
            st_buf_add_char(title, rest.p[0]);
            rest = st_text_from(rest, 1);
            continue;
        }
        struct st_str *to = field(out, mark);
        bool may_repeat = to == &out->depends;
        if (to != NULL && (to->n == 0 || may_repeat) && value.n > 0)
            *to = value;
        else if (to == NULL && out->priority < 0 && st_word_priority(value) >= 0)
            out->priority = st_word_priority(value);
        else
            return false;
        /* Leave one space where the mark was. The title never starts with a space. */
        st_buf_truncate(title, st_line_trim(st_buf_str(title)).n);
        rest = st_line_trim(rest);
        if (title->n > 0 && rest.n > 0)
            st_buf_add_char(title, ' ');
    }
    return true;
}

/* The names of all `depends` marks in a line, as one list. */
static struct st_str add_depends(struct st_buf *out, struct st_str rest)
{
    size_t start = out->n;
    while (rest.n > 0) {
        struct st_str value;
        const struct task_mark *mark = take_mark(&rest, &value);
        if (mark == NULL) {
            rest = st_text_from(rest, 1);
        } else if (mark->field == offsetof(struct st_task_line, depends)) {
            st_buf_add_text(out, out->n > start ? "," : "");
            add_decoded(out, value);
        }
    }
    return st_text_from(st_buf_str(out), start);
}

bool st_task_line_marks(struct st_str rest, struct st_buf *text, struct st_task_line *out)
{
    *out = (struct st_task_line){.box = ST_BOX_OPEN, .priority = -1};
    st_buf_reset(text);
    /* Decoding never lengthens a text, so with this room the lent strings do not move. */
    if (!st_buf_reserve(text, 2 * rest.n + 1) || !take_marks(st_line_trim(rest), text, out))
        return false;
    out->title = add_decoded(text, st_line_trim(st_buf_str(text)));
    for (const struct task_mark *mark = marks; mark->start != NULL; mark++) {
        struct st_str *to = field(out, mark);
        if (to != NULL && to->n > 0)
            *to = to == &out->depends ? add_depends(text, rest) : add_decoded(text, *to);
    }
    return !text->failed;
}

bool st_task_line_parse(struct st_str line, struct st_buf *text, struct st_task_line *out)
{
    const char *state = "open";
    bool has_box = st_md_take_marker(&line) && st_word_take_box(&line, &state) == ST_KNOWN_BOX;
    if (!has_box && !st_task_line_begins(st_md_trim(line)))
        return false;
    if (!st_task_line_marks(line, text, out))
        return false;

    st_task_line_set_state(out, st_str_of(state));
    return true;
}

bool st_task_line_seq(struct st_str line, struct st_str *seq)
{
    const char *mark = st_text_find(line, "[seq:");
    struct st_str rest = mark != NULL ? st_text_from(line, (size_t)(mark - line.p)) : ST_STR("");
    if (take_mark(&rest, seq) == NULL)
        return false;
    *seq = st_text_trim(*seq, "#\\");
    return true;
}

bool st_task_line_next(struct st_str *list, struct st_str *name)
{
    while (list->n > 0) {
        *name = st_line_trim(st_take_until(list, ','));
        st_take_text(name, "#");
        if (name->n > 0 && !st_str_equal(*name, ST_STR("none")) &&
            !st_str_equal(*name, ST_STR("-")))
            return true;
    }
    return false;
}

/* --- writing ---------------------------------------------------------------------------------- */

void st_task_line_add(struct st_buf *out, const struct st_task_line *t)
{
    struct st_task_line copy = *t;
    const char priority[1] = {(char)('0' + t->priority)};
    st_buf_add_text(out, "- [");
    st_buf_add_char(out, t->box);
    st_buf_add_text(out, "] ");
    for (const struct task_mark *mark = marks; mark->start != NULL; mark++) {
        const struct st_str *from = field(&copy, mark);
        struct st_str value = from != NULL ? *from : (struct st_str){priority, t->priority >= 0};
        if (value.n == 0)
            continue;
        st_buf_add_text(out, mark->start);
        add_encoded(out, value, true);
        st_buf_add_text(out, "] ");
    }
    add_encoded(out, t->title, false);
}

/* --- merging ---------------------------------------------------------------------------------- */

static bool merge_value(struct st_str base, struct st_str theirs, struct st_str *ours)
{
    if (st_str_equal(*ours, base))
        *ours = theirs;
    return st_str_equal(theirs, base) || st_str_equal(theirs, *ours);
}

bool st_task_line_merge(struct st_task_line base, struct st_task_line theirs,
                        struct st_task_line *ours)
{
    if (ours->priority == base.priority)
        ours->priority = theirs.priority;
    bool agrees = theirs.priority == base.priority || theirs.priority == ours->priority;

    for (const struct task_mark *mark = marks; mark->start != NULL; mark++)
        if (field(ours, mark) != NULL)
            agrees &= merge_value(*field(&base, mark), *field(&theirs, mark), field(ours, mark));
    return agrees && merge_value(base.title, theirs.title, &ours->title);
}
