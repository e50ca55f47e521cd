/* task_words.c - see task_words.h. */
#include "engine/markdown/task_words.h"

#include "engine/causal/stage.h"

#include <ctype.h>
#include <utf8proc.h>

/* An unknown status becomes a word in lists, so it is cut. Bytes. */
#define STATE_SIZE_MAX 40
/* A longer range is more likely a date or a name than a list of tasks. */
#define RANGE_MAX 100
/* More than the longest state in a box. Bytes. */
#define BOX_SIZE_MAX 24

/* Each parenthesis may begin the scope of a commit's title, so only this much is searched. Bytes. */
#define SCOPE_SIZE_MAX 80

#define EMOJI_STYLE "\xef\xb8\x8f"

static char folded(char c)
{
    return (char)(c == '-' || c == '_' ? ' ' : tolower((unsigned char)c));
}

bool st_word_same(struct st_str a, struct st_str b)
{
    if (a.n != b.n)
        return false;

    for (size_t i = 0; i < a.n; i++)
        if (folded(a.p[i]) != folded(b.p[i]))
            return false;
    return true;
}

bool st_word_in(struct st_str text, const char *list)
{
    for (struct st_str rest = st_str_of(list); rest.n > 0;)
        if (st_word_same(text, st_take_until(&rest, ',')))
            return true;
    return false;
}

bool st_word_is_to_do(struct st_str state)
{
    bool is_open = state.n > 0 && st_task_state_of(state) == ST_TASK_OPEN;
    return is_open || st_hold_named(state) == ST_HOLD_IN_PROGRESS;
}

/* Takes one character off the text, and says whether it is a letter or a digit. */
static bool take_letter(struct st_str *text)
{
    int32_t c;
    utf8proc_ssize_t size =
        utf8proc_iterate((const uint8_t *)text->p, (utf8proc_ssize_t)text->n, &c);
    st_take_front(text, size > 0 ? (size_t)size : 1);
    const char *category = size > 0 && c != 0xfe0f ? utf8proc_category_string(c) : "";
    return category[0] == 'L' || category[0] == 'N' || category[0] == 'M';
}

/* Without emoji and punctuation at both ends. */
static struct st_str bare(struct st_str text)
{
    const char *start = NULL, *end = NULL;
    while (text.n > 0) {
        const char *at = text.p;
        if (take_letter(&text)) {
            start = start != NULL ? start : at;
            end = text.p;
        }
    }
    return start != NULL ? (struct st_str){start, (size_t)(end - start)} : ST_STR("");
}

/* The same, and without a remark: "done (v2)", "high - see below". */
static struct st_str main_words(struct st_str text)
{
    static const char *const remarks[] = {"(", ",", ";", ":", " - ", "–", "—", "|"};
    text = bare(text);
    for (size_t i = 0; i < sizeof remarks / sizeof *remarks; i++) {
        const char *at = st_text_find(text, remarks[i]);
        text.n = at != NULL ? (size_t)(at - text.p) : text.n;
    }
    return bare(text);
}

bool st_word_is_none(struct st_str text)
{
    text = main_words(text);
    return text.n == 0 || st_word_in(text, "none,n/a,nothing,no dependencies,unassigned,tbd,null");
}

bool st_word_is_only_none(struct st_str text)
{
    return main_words(text).n == bare(text).n;
}

enum st_task_field st_word_field(struct st_str name, bool column)
{
    static const char *const names[ST_FIELD_COUNT][2] = {
        [ST_FIELD_TITLE] = {"title",
                            "task,tasks,item,name,what,description,todo,summary,task name"},
        [ST_FIELD_STATUS] = {"status,state", "done"},
        [ST_FIELD_KEY] = {"id,task id", "key,no,number,order,issue,pr,bead,seq"},
        [ST_FIELD_AGENT] = {"agent,owner,assignee,assigned,assigned to", "who"},
        [ST_FIELD_PRIORITY] = {"priority,prio", ""},
        [ST_FIELD_PARENT] = {"parent,parent task,parent task id", ""},
        [ST_FIELD_DEPENDS] =
            {"depends,depends on,dependson,dependencies,dependency,deps,blocked by,"
             "blockedby,blocked on,after,requires,needs,waits for,waiting for,"
             "waiting on,prerequisite,prerequisites",
             ""},
        [ST_FIELD_BLOCKS] = {"blocks", ""},
    };
    if (column && st_word_in(name, "#"))
        return ST_FIELD_KEY;
    name = bare(name);
    for (enum st_task_field f = ST_FIELD_TITLE; f < ST_FIELD_COUNT; f++)
        if (st_word_in(name, names[f][0]) || (column && st_word_in(name, names[f][1])))
            return f;
    return ST_FIELD_NONE;
}

/* --- states ----------------------------------------------------------------------------------- */

static const struct {
    const char *state, *signs, *words;
} states[] = {
    {"open", "☐,⬜,🔲,○,⏳",
     "todo,to do,open,ready,pending,queued,backlog,new,not started,not yet started,unstarted,"
     "planned,not done,ready to start,up next"},
    {"done", "x,✓,✔,✅,☑,☒,√",
     "done,complete,completed,closed,merged,finished,resolved,shipped,implemented,fixed"},
    {"cancelled", "-", "cancelled,canceled,dropped,wontfix,won't fix,won't do,abandoned"},
    {"failed", "!", "failed"},
    {"in_progress", "~,/,>,🚧,🔄,►", "doing,in progress,inprogress,wip,active,started,ongoing"},
    {"blocked", "⛔,🚫", "blocked"},
    {"in_review", "👀", "in review,review"},
    {"on_hold", "⏸", "on hold"},
    {"deferred", "", "deferred"},
};

static const char *state_of_sign(struct st_str sign)
{
    if (sign.n > 3 && memcmp(sign.p + sign.n - 3, EMOJI_STYLE, 3) == 0)
        sign.n -= 3;
    if (sign.n == 0 || st_str_equal(sign, ST_STR("_")))
        return "open";
    for (size_t i = 0; i < sizeof states / sizeof *states; i++)
        if (st_word_in(sign, states[i].signs))
            return states[i].state;
    return NULL;
}

const char *st_word_known_state(struct st_str text)
{
    text = main_words(text);
    for (size_t i = 0; i < sizeof states / sizeof *states; i++)
        if (st_word_in(text, states[i].words))
            return states[i].state;
    return NULL;
}

bool st_word_has_remark(struct st_str text)
{
    struct st_str words = main_words(text);
    return words.n < bare(text).n ||
           (st_text_find(words, " ") != NULL && st_word_known_state(words) == NULL);
}

/* "Merged in May" is done. But "Done except for tests" is not, and "Ready for review" is not ready. */
static const char *state_at_start(struct st_str words)
{
    const char *state = st_word_known_state(words);
    struct st_str rest = words;
    if (state != NULL)
        return state;
    while (state == NULL && rest.n > 0)
        state = st_word_known_state(st_text_through(words, st_take_until(&rest, ' ')));
    struct st_str next = bare(st_take_until(&rest, ' '));
    bool dated = next.n == 0 || st_text_has_digit(next) ||
                 st_word_in(next, "in,into,to,on,at,by,via,as,and");
    return st_word_in(st_str_of(state), dated ? "open" : "open,done") ? NULL : state;
}

struct st_str st_word_state(struct st_md *md, struct st_str status)
{
    const char *state = st_word_in(status, "-,–,—,no,false") ? "open"
                        : st_word_in(status, "yes,true")     ? "done"
                                                             : state_of_sign(status);
    if (state == NULL)
        st_word_take_box(&status, &state);
    else
        status.n = 0;
    st_take_text(&status, "x "); /* task-master's sign for deferred and cancelled */
    struct st_str words = st_line_trim(st_text_cut(main_words(status), STATE_SIZE_MAX));
    if (words.n > 0)
        state = state_at_start(words);
    if (state != NULL || words.n == 0)
        return st_str_of(state != NULL ? state : "held");
    struct st_buf out = st_buf_new();
    for (size_t i = 0; i < words.n; i++)
        st_buf_add_char(&out, (char)(folded(words.p[i]) == ' ' ? '_' : folded(words.p[i])));
    return st_md_keep(md, &out);
}

int st_word_priority(struct st_str text)
{
    static const char *const words[] = {"0,p0,critical,urgent,highest,blocker,very high,🔥",
                                        "1,p1,high,important,major,🔴",
                                        "2,p2,medium,med,normal,🟡", "3,p3,low,minor,🟢",
                                        "4,p4,lowest,trivial,very low,someday"};
    struct st_str all = main_words(text), rest = all, first = st_take_until(&rest, ' ');
    bool first_counts = st_word_in(rest, "priority,priority tasks") || first.n == 2;
    for (int i = 0; i < 5; i++)
        if (st_word_in(all.n == 0 ? text : first_counts ? first : all, words[i]))
            return i;
    return -1;
}

int st_word_heading_priority(struct st_str heading)
{
    struct st_str label = st_word_label(heading);
    return label.n > 0 && isdigit((unsigned char)label.p[0]) ? -1 : st_word_priority(heading);
}

enum st_box_found st_word_take_box(struct st_str *text, const char **state)
{
    struct st_str rest = *text, inside;
    bool as_code = rest.n >= 5 && st_text_starts(rest, "`[") && memcmp(rest.p + 3, "]`", 2) == 0;
    if (as_code) {
        inside = st_line_trim((struct st_str){rest.p + 2, 1});
        st_take_front(&rest, 5);
    } else if (st_take_text(&rest, "[") || st_take_text(&rest, "\\[")) {
        if (st_text_find(st_text_cut(rest, BOX_SIZE_MAX), "]") == NULL)
            return ST_NO_BOX;
        inside = st_md_trim(st_text_trim(st_take_until(&rest, ']'), "\\ "));
        if (st_text_starts(rest, "(") || st_text_find(inside, ":") != NULL)
            return ST_NO_BOX; /* a link or a mark */
    } else {
        inside = st_take_until(&rest, ' ');
        if (inside.n < 3 || state_of_sign(inside) == NULL)
            return ST_NO_BOX;
    }
    /* A cross ticks a box. Without one, it says "no". */
    const char *found = st_word_in(inside, "×,✗,✘") ? "done" : state_of_sign(inside);
    found = found != NULL ? found : st_word_known_state(inside);
    if (found == NULL)
        return ST_UNKNOWN_BOX;
    /* A star marks an optional step of a plan. */
    (void)(st_take_text(&rest, "* ") || st_take_text(&rest, "\\* "));
    *state = found;
    *text = st_md_trim(rest);
    return ST_KNOWN_BOX;
}

/* --- names ------------------------------------------------------------------------------------ */

static const char fillers[] = "task,tasks,step,steps,issue,issues,item,subtask,and";
static const char range_words[] = "through,thru,to";

struct st_str st_word_label(struct st_str title)
{
    title = bare(title);
    struct st_str word = bare(st_take_until(&title, ' '));
    if (st_word_in(word, fillers))
        word = bare(st_take_until(&title, ' '));
    return st_text_has_digit(word) ? word : ST_STR("");
}

bool st_word_take_commit_scope(struct st_str *text)
{
    struct st_str rest = st_text_cut(*text, SCOPE_SIZE_MAX);
    if (!st_take_text(&rest, "("))
        return false;

    struct st_str scope = st_take_until(&rest, ')');
    bool is_field = st_text_find(scope, ": ") != NULL;
    while (rest.n > 0 && strchr("!*_`", rest.p[0]) != NULL)
        st_take_front(&rest, 1);
    if (is_field || !st_take_text(&rest, ":"))
        return false;

    st_take_front(text, (size_t)(rest.p - text->p));
    return true;
}

bool st_word_names_tasks(struct st_str text)
{
    return st_word_label(text).n > 0 &&
           (!isdigit((unsigned char)text.p[0]) || st_text_trim(text, "0123456789.,-&and ").n == 0);
}

/* Takes the digits off the end of a name, and returns how many there were. */
static int take_number(struct st_str *name, uint64_t *number)
{
    size_t count = 0;
    while (count < name->n && isdigit((unsigned char)name->p[name->n - 1 - count]))
        count++;
    struct st_str digits = st_text_from(*name, name->n - count);
    name->n -= count;
    return st_take_digits(&digits, UINT32_MAX, number) ? (int)count : 0;
}

/* Adds a name, or all names of a range such as T001-T004. */
static void add_name(struct st_buf *out, struct st_str name)
{
    for (size_t at = 1; at < name.n && name.n < STATE_SIZE_MAX; at++) {
        struct st_str to = name, from = st_take_front(&to, at);
        uint64_t first = 0, last = 0;
        if (!st_take_text(&to, "-") && !st_take_text(&to, "–") && !st_take_text(&to, ".."))
            continue;
        int width = take_number(&from, &first);
        if (width == 0 || take_number(&to, &last) == 0 || !st_str_equal(from, to) ||
            last - first > RANGE_MAX)
            continue;
        for (; first <= last; first++)
            st_buf_printf(out, "%.*s%0*u,", (int)from.n, from.p, width, (unsigned)first);
        return;
    }
    st_buf_add_str(out, name);
    st_buf_add_char(out, ',');
}

/* A word with a digit is a name where one is expected: not in "the page loads in 2 s". */
static void add_numbers(struct st_md *md, struct st_buf *out, struct st_str text)
{
    for (bool expected = true; text.n > 0;) {
        struct st_str written = st_take_until(&text, ' '), word = bare(written);
        if (st_text_has_digit(word) && (expected || st_text_find(written, "#") != NULL)) {
            struct st_str rest = text, link = st_take_until(&rest, ' ');
            struct st_str last = bare(st_take_until(&rest, ' '));
            bool range = st_word_in(link, range_words) && st_text_has_digit(last);
            add_name(out, range ? st_md_join(md, word, "..", last) : word);
            text = range ? rest : text;
            expected = written.p[written.n - 1] != ':';
        } else if (word.n > 0) {
            expected = st_word_in(word, fillers);
        }
    }
}

/* Takes the text up to a comma, a semicolon or "and" outside of parentheses. */
static struct st_str take_part(struct st_str *text)
{
    struct st_str part = {text->p, 0};
    for (int depth = 0; text->n > 0; part.n++) {
        if (depth <= 0 &&
            (st_take_text(text, ",") || st_take_text(text, ";") || st_take_text(text, " and ")))
            break;
        char c = *st_take_front(text, 1).p;
        depth += (c == '(') - (c == ')');
    }
    return st_line_trim(part);
}

/* A part without a number is a name as a whole. */
static bool is_only_name(struct st_str part)
{
    if (st_word_is_none(part))
        return st_word_is_only_none(part);
    if (!st_text_has_digit(part))
        return true;

    while (part.n > 0) {
        struct st_str word = bare(st_take_until(&part, ' '));
        bool is_link = word.n == 0 || st_word_in(word, fillers) || st_word_in(word, range_words);
        if (!is_link && !st_text_has_digit(word))
            return false;
    }
    return true;
}

bool st_word_is_only_names(struct st_str text)
{
    if (st_text_find(text, "(") != NULL)
        return false;

    while (text.n > 0)
        if (!is_only_name(take_part(&text)))
            return false;
    return true;
}

struct st_str st_word_names(struct st_md *md, struct st_str text)
{
    struct st_buf out = st_buf_new();
    while (text.n > 0) {
        struct st_str part = take_part(&text);
        size_t before = out.n;
        if (st_word_is_none(part))
            continue;
        add_numbers(md, &out, part);
        if (out.n == before)
            add_name(&out, st_text_trim(part, "\"."));
    }
    if (out.n > 0)
        st_buf_truncate(&out, out.n - 1);
    return st_md_keep(md, &out);
}
