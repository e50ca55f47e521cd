/* task_field_lines.c - the fields in the lines below a task, and in its title. See task_finder.h. */
#include "engine/causal/task.h"
#include "engine/markdown/task_finder.h"

#include <ctype.h>

/* The colon of a field stands within this many bytes. */
#define FIELD_NAME_SIZE_MAX 40
/* Each comma of a title may begin a remark, so only this much of one is read. Bytes. */
#define REMARK_SIZE_MAX 1024

/* "**Name:** value", "_Name: value_", "Depends on #3". */
static enum st_task_field field_of(struct st_str text, struct st_str *value)
{
    struct st_str start = st_text_cut(text, FIELD_NAME_SIZE_MAX), name = st_text_cut(text, 11);
    bool colon = !st_word_in(name, "depends on ,blocked by ");
    if (colon && st_text_find(start, ":") == NULL)
        return ST_FIELD_NONE;
    name = colon ? st_take_until(&start, ':') : name;
    *value = st_text_from(text, name.n + colon);
    (void)(st_take_text(value, "**") || st_take_text(value, "__") || st_take_text(value, ":"));
    *value = st_md_trim(*value);
    return st_word_field(name, false);
}

static void add_names(struct st_md *md, struct st_listed *task, enum st_task_field field,
                      struct st_str names)
{
    struct st_buf *all = field == ST_FIELD_DEPENDS ? &task->depends : &task->blocks;
    st_buf_add_text(all, all->n > 0 ? "," : "");
    st_buf_add_str(all, names);
    task->fields[field] = st_buf_str(all);
    md->failed = md->failed || all->failed;
}

/* Whether a field keeps all that its words say. */
static bool says_only_value(enum st_task_field field, struct st_str words)
{
    if (field == ST_FIELD_STATUS || (field == ST_FIELD_PRIORITY && st_word_priority(words) >= 0))
        return !st_word_has_remark(words);
    if (st_word_is_none(words))
        return st_word_is_only_none(words);
    if (field >= ST_FIELD_DEPENDS)
        return st_word_is_only_names(words);
    return field != ST_FIELD_PRIORITY;
}

bool st_listed_set(struct st_md *md, struct st_listed *task, enum st_task_field field,
                   struct st_str value)
{
    struct st_str *to = &task->fields[field];
    bool adds = field >= ST_FIELD_DEPENDS;
    if (field == ST_FIELD_NONE || (to->n > 0 && !adds))
        return false;
    if (field == ST_FIELD_TITLE) {
        *to = value;
        return true;
    }

    /* The words lack the address of a link, and comments. */
    bool has_hidden_text = st_text_find(value, "](") != NULL || st_text_find(value, "<!--") != NULL;
    value = st_text_trim(st_md_words(md, value), "*_ ");

    bool has_value = field == ST_FIELD_STATUS || !st_word_is_none(value);
    if (field == ST_FIELD_PRIORITY)
        has_value = st_word_priority(value) >= 0;
    if (has_value && adds)
        add_names(md, task, field, value);
    else if (has_value)
        *to = value;
    return !has_hidden_text && says_only_value(field, value);
}

void st_listed_fill(struct st_md *md, const struct st_listed *task, struct st_task_line *line)
{
    const struct st_str *fields = task->fields;
    struct st_str state = st_str_of(task->box != NULL ? task->box : "open");
    if (fields[ST_FIELD_STATUS].n > 0 && st_word_is_to_do(state))
        state = st_word_state(md, fields[ST_FIELD_STATUS]);

    bool is_open = state.n > 0 && st_task_state_of(state) == ST_TASK_OPEN && line->state.n == 0;
    if (is_open && task->doubt.n > 0)
        state = ST_STR("held");
    st_task_line_set_state(line, state);

    if (fields[ST_FIELD_KEY].n > 0 && line->key.n == 0)
        line->key = fields[ST_FIELD_KEY];
    if (fields[ST_FIELD_AGENT].n > 0)
        line->agent = st_text_trim(fields[ST_FIELD_AGENT], "@");
    if (fields[ST_FIELD_PARENT].n > 0)
        line->parent = st_text_trim(fields[ST_FIELD_PARENT], "#");
    if (fields[ST_FIELD_PRIORITY].n > 0)
        line->priority = st_word_priority(fields[ST_FIELD_PRIORITY]);
}

/* --- lines ------------------------------------------------------------------------------------ */

/* "| Status | done |". Any table may have a row "State", so its value must name one. */
static enum st_task_field field_of_row(struct st_str row, struct st_str *value)
{
    struct st_str cells[3];
    if (st_md_cells(row, cells, 3) != 2)
        return ST_FIELD_NONE;
    enum st_task_field field = st_word_field(cells[0], false);
    *value = cells[1];
    return field != ST_FIELD_STATUS || st_word_known_state(*value) != NULL ? field : ST_FIELD_NONE;
}

/* Takes "Owner: ann" off "Owner: ann | Status: done". `rest` is what is left of the line's text. */
static enum st_task_field take_field(const struct st_md_line *l, struct st_str *rest,
                                     struct st_str *value)
{
    struct st_str part = {rest->p, 0};
    if (l->kind > ST_MD_MORE) {
        rest->n = 0;
        return l->kind == ST_MD_HEADING ? field_of(l->text, value)
               : l->kind == ST_MD_ROW   ? field_of_row(l->text, value)
                                        : ST_FIELD_NONE;
    }
    for (; rest->n > 0; st_take_front(rest, 1), part.n++) {
        struct st_str next = *rest;
        if ((st_take_text(&next, " | ") || st_take_text(&next, " · ") ||
             st_take_text(&next, " • ")) &&
            st_text_find(st_text_cut(next, FIELD_NAME_SIZE_MAX), ":") != NULL) {
            *rest = next;
            break;
        }
    }
    return field_of(part, value);
}

enum st_task_field st_field_first(const struct st_md_line *l, struct st_str *value)
{
    struct st_str rest = l->text;
    return take_field(l, &rest, value);
}

bool st_field_status(const struct st_md_line *l, struct st_str *value)
{
    for (struct st_str rest = l->text; rest.n > 0;)
        if (take_field(l, &rest, value) == ST_FIELD_STATUS)
            return true;
    return false;
}

bool st_field_has_status(const struct st_md_line *l)
{
    struct st_str value;
    return st_field_status(l, &value);
}

bool st_listed_read_line(struct st_md *md, struct st_listed *task, const struct st_md_line *l)
{
    bool whole = l->text.n > 0;
    for (struct st_str rest = l->text, value = {0}; rest.n > 0;) {
        enum st_task_field field = take_field(l, &rest, &value);
        whole = st_listed_set(md, task, field, value) && whole;
    }
    return whole;
}

/* --- titles ----------------------------------------------------------------------------------- */

/* The text before the first of these characters outside of brackets. */
static struct st_str up_to(struct st_str text, const char *characters)
{
    size_t size = 0;
    for (int depth = 0; size < text.n; size++) {
        char c = text.p[size];
        if (depth <= 0 && strchr(characters, c) != NULL)
            break;
        depth += (c == '(' || c == '[') - (c == ')' || c == ']');
    }
    return (struct st_str){text.p, size};
}

/* "[P1]", "[high]" and "(low priority)" do. But "(minor)" and "(P2 socket)" may describe anything. */
static bool names_priority(struct st_str remark, char opening)
{
    struct st_str rest = st_text_trim(up_to(remark, ",;"), "*_. ");
    bool enclosed = opening == '(' || opening == '[';
    while (rest.n > 0 && !isalnum((unsigned char)rest.p[0]))
        st_take_front(&rest, 1);

    struct st_str first = st_take_until(&rest, ' ');
    if (rest.n > 0)
        return opening != ',' && st_word_in(rest, "priority");
    if (st_word_in(first, "p0,p1,p2,p3,p4"))
        return opening != ',';

    bool is_tag = opening == '[' || (first.n > 1 && isupper((unsigned char)first.p[1]));
    return enclosed && is_tag && st_word_in(first, "critical,urgent,high,medium,low");
}

/* A title is prose, and "(status: 404)" or "(id: string)" may be a part of it. So a value counts only
 * if it fits its field. `opening` is the first byte of what sets the remark off. */
static void read_remark(struct st_md *md, struct st_listed *task, struct st_str remark,
                        char opening)
{
    struct st_str value = remark;
    enum st_task_field field = field_of(remark, &value);
    bool enclosed = opening == '(' || opening == '[';
    bool fits = false;
    if (field != ST_FIELD_BLOCKS)
        value = up_to(field == ST_FIELD_NONE ? remark : value, ",;");

    if (field == ST_FIELD_BLOCKS) {
        fits = enclosed || st_word_names_tasks(value);
    } else if (field == ST_FIELD_STATUS) {
        fits = enclosed && st_word_known_state(value) != NULL;
    } else if (field == ST_FIELD_AGENT) {
        fits = enclosed;
    } else if (field == ST_FIELD_PRIORITY) {
        fits = true;
    } else if (field == ST_FIELD_KEY || field == ST_FIELD_PARENT) {
        fits = enclosed && st_word_names_tasks(value);
    } else if (st_word_in(remark, "blocked,on hold,deferred,in progress,in review,wip")) {
        field = ST_FIELD_STATUS;
        fits = enclosed;
    } else if (field == ST_FIELD_NONE) {
        field = ST_FIELD_PRIORITY;
        fits = names_priority(remark, opening);
    }

    if (fits)
        st_listed_set(md, task, field, value);
}

void st_listed_read_title(struct st_md *md, struct st_listed *task, bool numbers_with_p)
{
    struct st_str rest = task->fields[ST_FIELD_TITLE], label = st_word_label(rest);
    while (rest.n > 0) {
        if (st_task_line_skip_mark(&rest))
            continue;

        bool is_number =
            rest.n > 2 && st_text_starts(rest, "(P") && isdigit((unsigned char)rest.p[2]);
        if (is_number && numbers_with_p) {
            st_take_front(&rest, 1);
            continue;
        }

        char opening = rest.p[0];
        bool enclosed = st_take_text(&rest, "(") || st_take_text(&rest, "[");
        if (enclosed || st_take_text(&rest, ", ") || st_take_text(&rest, "; ") ||
            st_take_text(&rest, ". ") || st_take_text(&rest, "| ") || st_take_text(&rest, "- ") ||
            st_take_text(&rest, "– ") || st_take_text(&rest, "— "))
            read_remark(md, task, up_to(st_text_cut(rest, REMARK_SIZE_MAX), ")]|"), opening);
        else
            st_take_front(&rest, 1);

        if (isalpha((unsigned char)opening))
            st_word_take_commit_scope(&rest);
    }
    if (st_word_in(label, "p0,p1,p2,p3,p4"))
        st_listed_set(md, task, ST_FIELD_PRIORITY, label);
}
