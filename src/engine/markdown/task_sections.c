/*
 * task_sections.c - gives each task of a plan what its own texts and the headings above it say:
 * dependencies, a priority, a doubt, its phase. See task_finder.h.
 */
#include "engine/markdown/task_finder.h"

#include "engine/merge/code_fences.h"

#include <ctype.h>

/* A line in bold above a list counts as a heading below all six levels. */
#define LEVEL_OF_BOLD 7
/* Each task gets a copy of its heading's dependencies. Longer ones hold the tasks instead. Bytes. */
#define SHARED_NAMES_SIZE_MAX 1024

struct section {
    uint32_t level;
    size_t phase, numbered;
    struct st_str depends, priority, doubt;
    size_t doubt_line;
    bool doubt_ends_at_heading;
};

/* The sections that contain a line. Each has what the outer ones say. The first is the file. */
struct outline {
    struct st_task_list *list;
    struct section open[LEVEL_OF_BOLD + 1];
    size_t depth;
    bool numbers_with_p;
    bool has_tasks; /* since the last heading */
};

/* "T001", but also "T012a" and "T1". */
bool st_listed_is_step(const struct st_listed *task)
{
    struct st_str label = st_word_label(st_task_line_behind_marks(task->fields[ST_FIELD_TITLE]));
    return label.n >= 2 && label.p[0] == 'T' && isdigit((unsigned char)label.p[1]);
}

/* --- headings --------------------------------------------------------------------------------- */

static bool names_a_phase(struct st_str words)
{
    while (words.n > 0 && !isalnum((unsigned char)words.p[0]))
        st_take_front(&words, 1);
    return st_word_in(st_take_until(&words, ' '), "phase,fase");
}

/* "1. Setup" and "Milestone 2: roof". */
static bool has_number(struct st_str words)
{
    struct st_str first = st_take_until(&words, ' ');
    bool is_first = first.n > 0 && isdigit((unsigned char)first.p[0]);
    return is_first || (words.n > 0 && isdigit((unsigned char)words.p[0]));
}

static struct section *enter_section(struct outline *o, uint32_t level)
{
    while (o->depth > 0 && o->open[o->depth].level >= level)
        o->depth--;

    struct section *s = &o->open[o->depth + 1];
    *s = o->open[o->depth++];
    s->level = level;
    if (s->doubt_ends_at_heading)
        s->doubt = ST_STR("");
    s->doubt_ends_at_heading = false;
    o->has_tasks = false;
    return s;
}

/* Takes over what a heading or its introduction has said, and releases it. */
static void add_to_section(struct outline *o, struct st_listed *said, size_t line)
{
    struct st_md *md = o->list->md;
    struct section *s = &o->open[o->depth];
    struct st_str depends = said->fields[ST_FIELD_DEPENDS];
    if (s->depends.n + depends.n > SHARED_NAMES_SIZE_MAX)
        said->doubt = ST_STR("depends on");
    else if (depends.n > 0)
        s->depends = st_md_join(md, s->depends, s->depends.n > 0 ? "," : "", depends);

    if (said->fields[ST_FIELD_PRIORITY].n > 0)
        s->priority = said->fields[ST_FIELD_PRIORITY];
    if (said->doubt.n > 0 && s->doubt.n == 0) {
        s->doubt = said->doubt;
        s->doubt_line = line;
    }
    st_listed_release(said);
}

static void read_heading(struct outline *o, size_t i, uint32_t level)
{
    struct st_md *md = o->list->md;
    struct section *s = enter_section(o, level);
    struct st_str words = st_md_words(md, md->lines[i].text);
    struct st_listed said = st_listed_new(i);
    if (s->phase == 0 && level > 1 && names_a_phase(words))
        s->phase = i + 1;
    if (s->numbered == 0 && level > 1 && has_number(words))
        s->numbered = i + 1;

    said.fields[ST_FIELD_TITLE] = words;
    st_listed_read_title(md, &said, false);
    st_listed_read_holds(md, &said, words, ST_IN_HEADING);

    /* The finder knows the state of "## Blocked". And "Later (after T1)" says how much later. */
    bool is_state = level < LEVEL_OF_BOLD && st_word_known_state(said.doubt) != NULL &&
                    st_word_known_state(words) != NULL;
    bool explained = said.fields[ST_FIELD_DEPENDS].n > 0 && st_word_in(said.doubt, "later");
    if (is_state || explained)
        said.doubt = ST_STR("");
    add_to_section(o, &said, i);
}

/* Reads a line between a heading and its first task. Below the title of the document, such lines
 * are mostly rules for agents, and name the papers that the plan was made from. */
static void read_introduction(struct outline *o, size_t i)
{
    struct st_md *md = o->list->md;
    struct section *s = &o->open[o->depth];
    struct st_listed said = st_listed_new(i);
    struct st_str value = {0};
    enum st_task_field field = st_field_first(&md->lines[i], &value);
    bool of_document = s->level <= 1;

    if (field != ST_FIELD_DEPENDS)
        st_listed_read_holds(md, &said, field == ST_FIELD_STATUS ? value : md->lines[i].text,
                             ST_IN_NOTE);
    else if (!of_document)
        st_listed_set(md, &said, field, value);

    if (said.doubt.n > 0 && s->doubt.n == 0)
        s->doubt_ends_at_heading = of_document && field != ST_FIELD_STATUS;
    add_to_section(o, &said, i);
}

/* --- tasks ------------------------------------------------------------------------------------ */

static void read_notes(struct st_md *md, struct st_listed *task)
{
    bool in_code = false;
    for (struct st_str rest = st_buf_str(&task->notes), line; st_line_next(&rest, &line);) {
        line = st_line_trim(line);
        in_code = in_code != st_is_fence(line);
        st_md_take_marker(&line);

        bool is_criterion = st_text_starts(line, "[");
        if (!in_code && !is_criterion)
            st_listed_read_holds(md, task, line, ST_IN_NOTE);
    }

    /* The notes may still grow, and move. */
    if (task->doubt.n > 0)
        task->doubt = st_md_join(md, task->doubt, "", ST_STR(""));
}

/* Spec Kit orders its phases anyway, and "after Phase 2" is no name of a task. */
static bool phases_say_it(const struct section *s, const struct st_listed *task)
{
    return s->phase != 0 && st_listed_is_step(task);
}

/* A subtask leaves the waiting to the task around it. But a heading such as "Task 2" knows only what
 * stands right below it. */
static bool takes_dependencies(const struct outline *o, const struct st_listed *task)
{
    const struct st_listed *outer = task->parent != 0 ? &o->list->tasks[task->parent - 1] : NULL;
    return outer == NULL ||
           (outer->by_name && o->open[o->depth].depends.p != outer->shared_depends);
}

static void read_task(struct outline *o, struct st_listed *task)
{
    struct st_md *md = o->list->md;
    const struct section *s = &o->open[o->depth];
    struct st_str title = task->fields[ST_FIELD_TITLE];
    task->phase = s->phase;
    task->numbered = s->numbered;
    task->shared_depends = s->depends.p;
    task->doubt_line = task->first;
    st_listed_read_title(md, task, o->numbers_with_p);
    st_listed_read_holds(md, task, title, ST_IN_TITLE);
    read_notes(md, task);

    if (s->depends.n > 0 && takes_dependencies(o, task) && !phases_say_it(s, task))
        st_listed_set(md, task, ST_FIELD_DEPENDS, s->depends);
    if (s->priority.n > 0 && st_word_priority(task->heading) < 0)
        st_listed_set(md, task, ST_FIELD_PRIORITY, s->priority);

    const struct st_listed *outer = task->parent != 0 ? &o->list->tasks[task->parent - 1] : NULL;
    if (outer != NULL)
        task->optional = task->optional || outer->optional;
    if (task->doubt.n == 0 && s->doubt.n > 0) {
        task->doubt = s->doubt;
        task->doubt_line = s->doubt_line;
    } else if (task->doubt.n == 0 && outer != NULL && outer->doubt.n > 0) {
        task->doubt = outer->doubt;
        task->doubt_line = outer->doubt_line;
    }

    bool owner_is_sure = st_text_find(title, "[state:") != NULL;
    if (owner_is_sure)
        task->doubt = ST_STR("");
    o->has_tasks = true;
}

/* Kiro's plans cite properties as "(P3)". No scale of priorities has a "(P7)". */
static bool numbers_with_p(const struct st_task_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        struct st_str rest = list->tasks[i].fields[ST_FIELD_TITLE];
        bool cites_property = st_text_find(rest, "roperty test") != NULL;
        while (rest.n > 0) {
            uint64_t number;
            st_take_until(&rest, '(');
            bool cites = st_take_text(&rest, "P") && st_take_digits(&rest, 99, &number);
            if (cites && (cites_property || (number > 4 && number < 50)))
                return true;
        }
    }
    return false;
}

void st_task_list_read_sections(struct st_task_list *list, size_t first)
{
    struct outline o = {.list = list, .numbers_with_p = numbers_with_p(list)};
    struct st_listed *named = NULL; /* a heading whose introduction is being read */
    size_t next = 0;
    for (size_t i = first; i < list->md->count; i++) {
        const struct st_md_line *l = &list->md->lines[i];
        bool is_task = next < list->count && list->tasks[next].first == i;
        if (named != NULL && (is_task || l->kind == ST_MD_HEADING || st_form_is_bold_line(l))) {
            read_task(&o, named);
            named = NULL;
        }

        if (is_task && list->tasks[next].by_name) {
            named = &list->tasks[next++];
            is_task = false;
        }
        if (is_task && l->kind == ST_MD_HEADING)
            enter_section(&o, l->level);

        if (is_task)
            read_task(&o, &list->tasks[next++]);
        else if (l->kind == ST_MD_HEADING)
            read_heading(&o, i, l->level);
        else if (st_form_is_bold_line(l))
            read_heading(&o, i, LEVEL_OF_BOLD);
        else if (!o.has_tasks && l->depth == 0 && l->kind <= ST_MD_MORE)
            read_introduction(&o, i);
    }

    if (named != NULL)
        read_task(&o, named);
}
