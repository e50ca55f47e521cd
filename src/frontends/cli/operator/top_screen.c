/*
 * top_screen.c - draws `strata top`.
 *
 * A part of the screen is an array of lines. The first byte of a line is its style. Users' text
 * comes with its control characters spelled out, so it cannot steer the terminal.
 */
#include "actions/output/landing_output.h"
#include "actions/pending/cases.h"
#include "base/os/terminal.h"
#include "frontends/cli/operator/top.h"

#include "actions/output/pause_output.h"
#include "actions/output/run_waits.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/tones.h"
#include "engine/causal/task.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <utf8proc.h>

enum style { PLAIN = 'p', BOLD = 'b', CHOSEN = 'c', AMBER = 'a', RED = 'r' };

#define ADD(lines, style, format, ...)                                                             \
    (void)json_array_append_new(lines, out_json_line("%c" format, style, __VA_ARGS__))

/* Lines of each text beside the answers; `e` shows all. */
#define EVIDENCE_LINES 5

/* --- lines ------------------------------------------------------------------------------------ */

/* How many bytes of a line fit the width; at least one character. With `f`, prints them. */
static size_t fit(const char *text, size_t width, FILE *f)
{
    size_t at = 0, used = 0;
    while (text[at] != '\0' && text[at] != '\n') {
        utf8proc_int32_t code;
        utf8proc_ssize_t size = utf8proc_iterate((const utf8proc_uint8_t *)text + at, -1, &code);
        /* Format characters could hide a part of a command, or reverse it. */
        bool safe = size > 0 && utf8proc_category(code) != UTF8PROC_CATEGORY_CF;
        used += safe ? (size_t)utf8proc_charwidth(code) : 1;
        if (used > width && at > 0)
            break;
        if (f != NULL)
            (void)fwrite(safe ? text + at : "?", 1, safe ? (size_t)size : 1, f);
        at += (size_t)MAX(size, 1);
    }
    return at;
}

static void add_wrapped(json_t *lines, enum style style, const char *text, size_t width)
{
    for (size_t indent = 0; *text != '\0'; text += *text == '\n') {
        size_t size = fit(text, width - MIN(indent, width), NULL);
        ADD(lines, style, "%*s%.*s", (int)indent, "", (int)size, text);
        text += size;
        indent = *text == '\n' ? 0 : 6;
    }
}

/* Takes a part, and adds at most `rows` of its lines. The last row counts what does not fit. */
static void add_part(json_t *lines, json_t *part, size_t first, size_t rows, const char *advice)
{
    size_t count = json_array_size(part), end = MIN(count, first + rows);
    bool cut = end < count && rows > 1;
    for (size_t i = first; i < end - cut; i++)
        (void)json_array_append(lines, json_array_get(part, i));
    if (cut)
        ADD(lines, PLAIN, "  ... %zu more (%s)", count - end + 1, advice);
    json_decref(part);
}

/* --- the parts -------------------------------------------------------------------------------- */

static json_t *case_lines(const struct top *t)
{
    const json_t *cases = json_object_get(t->waiting, "cases");
    json_t *lines = json_array();
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *one = json_array_get(cases, i);
        bool failed = strcmp(out_json_get(one, "kind"), "failed") == 0;
        ADD(lines, failed ? RED : AMBER, "%c %-10s  %-11s %s", one == t->open ? '>' : ' ',
            json_is_true(json_object_get(one, "blocking")) ? "work waits" : "can wait",
            say_age(out_json_get_ms(one, "since")).text, out_json_get(one, "title"));
    }

    const json_t *stalled = json_object_get(json_object_get(t->waiting, "stalled"), "tasks");
    for (size_t i = 0; i < json_array_size(stalled); i++)
        ADD(lines, AMBER, "  %s (strata pending)", diagnosis_line(json_array_get(stalled, i)).text);
    return lines;
}

static json_int_t count_needs(const struct top *t)
{
    const json_t *stalled = json_object_get(t->waiting, "stalled");
    return json_integer_value(json_object_get(t->waiting, "total")) +
           json_integer_value(json_object_get(stalled, "count"));
}

static json_t *evidence_lines(const struct top *t, size_t lines_max, size_t width)
{
    json_t *lines = json_array();
    char *text = NULL;
    size_t size;
    FILE *f = open_memstream(&text, &size);
    out_need_memory(f != NULL);
    if (t->open != NULL)
        case_put_evidence(f, t->open, lines_max);
    out_need_memory(fclose(f) == 0);
    add_wrapped(lines, PLAIN, text, width);
    free(text);
    return lines;
}

static json_t *answer_lines(const struct top *t, size_t width)
{
    const json_t *answers = json_object_get(t->open, "answers");
    json_t *lines = json_array();
    if (t->settled != NULL) {
        add_wrapped(lines, BOLD, json_string_value(t->settled), width);
        return lines;
    }
    for (size_t i = 0; i < json_array_size(answers); i++)
        ADD(lines, i + 1 == t->chosen ? CHOSEN : PLAIN, "%c [%zu] %s",
            i + 1 == t->chosen ? '>' : ' ', i + 1,
            out_json_get(json_array_get(answers, i), "label"));
    if (t->chosen != 0) {
        json_auto_t *arguments = top_arguments(t), *command = case_command_json(arguments);
        out_need_memory(command != NULL);
        char clean[512];
        add_wrapped(lines, PLAIN, out_clean(json_string_value(command), clean, sizeof clean),
                    width);
    }
    return lines;
}

/* "a, b", from texts and numbers, or from the `id` and `title` of tasks. */
static struct say_words listed(const char *before, const json_t *list)
{
    struct say_words words = {""};
    for (size_t i = 0, n = 0; i < json_array_size(list) && n < SAY_CUT_MAX;
         i++, n = strlen(words.text)) {
        const json_t *item = json_array_get(list, i);
        const char *comma = i == 0 ? before : ", ";
        if (json_is_integer(item))
            (void)snprintf(words.text + n, SAY_CUT_MAX, "%s%lld", comma, json_integer_value(item));
        else if (json_is_string(item))
            (void)snprintf(words.text + n, SAY_CUT_MAX, "%s%s", comma, json_string_value(item));
        else
            (void)snprintf(words.text + n, SAY_CUT_MAX, "%s%s (%s)", comma,
                           out_json_get(item, "id"), out_excerpt(out_json_get(item, "title")).text);
    }
    return words;
}

enum { STUCK, WAITS, WORKS, IDLE, RANKS };

static int rank_of(const json_t *agent, bool holds)
{
    const char *presence = out_json_get(agent, "state");
    if (strcmp(presence, "waiting") == 0)
        return WAITS;
    if (strcmp(presence, "active") == 0)
        return WORKS;
    return holds ? STUCK : IDLE;
}

static json_t *agent_lines(const struct top *t)
{
    json_t *lines = json_array();
    for (int rank = 0; rank < RANKS; rank++) {
        for (size_t i = 0; i < json_array_size(t->agents); i++) {
            const json_t *a = json_array_get(t->agents, i);
            const json_t *held = json_object_get(t->holders, out_json_get(a, "agent"));
            if (rank_of(a, held != NULL) != rank)
                continue;
            json_auto_t *status = out_json_line("; %s (%s)", out_json_get(a, "status"),
                                                say_age(out_json_get_ms(a, "since")).text);
            ADD(lines, rank == STUCK ? AMBER : PLAIN, "  %-12s %s%s%s%s%s",
                out_json_get(a, "agent"), out_json_get(a, "text"),
                listed("; task ", json_object_get(held, "tasks")).text,
                listed("; lock ", json_object_get(held, "locks")).text,
                listed("; reserved ", json_object_get(held, "reservations")).text,
                status != NULL && out_json_get(a, "status")[0] != '\0' ? json_string_value(status)
                                                                       : "");
        }
    }
    return lines;
}

static json_t *task_lines(const struct top *t)
{
    static const size_t order[] = {STRATA_COLUMN_STOPPED, STRATA_COLUMN_CLAIMED,
                                   STRATA_COLUMN_READY, STRATA_COLUMN_WAITING,
                                   STRATA_COLUMN_CLOSED};
    json_t *lines = json_array();
    for (size_t k = 0; k < STRATA_COLUMNS; k++) {
        const json_t *column = json_array_get(t->tasks, order[k]);
        for (size_t i = 0; i < json_array_size(column); i++) {
            const json_t *task = json_array_get(column, i);
            const json_t *after =
                order[k] == STRATA_COLUMN_WAITING ? json_object_get(task, "depends") : NULL;
            const char *state = out_json_get(task, "state"), *holder = out_json_get(task, "holder");
            bool has_failed = st_task_state_of(st_str_of(state)) == ST_TASK_FAILED;
            ADD(lines, has_failed ? RED : PLAIN, "  %5s  P%lld  %-9s  %s%s%s%s",
                out_json_get(task, "id"), json_integer_value(json_object_get(task, "priority")),
                state, out_excerpt(out_json_get(task, "title")).text,
                holder[0] != '\0' ? "; by " : "", holder, listed("; after ", after).text);
        }
    }
    return lines;
}

static json_t *timeline_lines(const struct top *t)
{
    const json_t *entries = json_object_get(t->timeline, "entries");
    json_t *lines = json_array();
    for (size_t i = json_array_size(entries); i-- > 0;) {
        const json_t *e = json_array_get(entries, i);
        ADD(lines, PLAIN, "  %s  %s", st_local_time(out_json_get_ms(e, "time")).text,
            out_json_get(e, "text"));
    }
    return lines;
}

static json_t *lines_of(const struct top *t, enum top_view view, size_t width)
{
    static json_t *(*const lists[TOP_HELP + 1])(const struct top *) = {[TOP_CASES] = case_lines,
                                                                       [TOP_AGENTS] = agent_lines,
                                                                       [TOP_TASKS] = task_lines,
                                                                       [TOP_TIMELINE] =
                                                                           timeline_lines};
    if (lists[view] != NULL)
        return lists[view](t);
    if (view == TOP_EVIDENCE)
        return evidence_lines(t, 0, width);
    json_t *lines = json_array();
    add_wrapped(lines, PLAIN,
                "  j k      next and previous item, or scroll\n"
                "  1 ... 9  go to an answer; Enter gives it\n"
                "  e        all evidence for the item\n"
                "  c        copy the command of the answer\n"
                "  u        undo the last answer, if a command can\n"
                "  n a t l  needs you, agents, tasks, timeline\n"
                "  /        find a task\n"
                "  Esc      leave a text, an answer or a section\n"
                "  q        quit\n"
                "  In a text, Alt-Enter begins a line, and Ctrl-U clears it.\n",
                width);
    return lines;
}

/* The queue of landing, and the last line that the running check has printed. */
static void add_landing(json_t *lines, const json_t *overview)
{
    const json_t *current = out_landing_current(overview);
    if (current == NULL)
        return;
    ADD(lines, PLAIN, "  %s", out_landing_summary(overview).text);

    struct st_str last = {0};
    for (struct st_str rest = st_str_of(out_json_get(current, "output")); rest.n > 0;)
        last = st_take_until(&rest, '\n');
    if (last.n > 0)
        ADD(lines, PLAIN, "    | %s", say_cut(last.p, last.n, SAY_VALUE_SHOWN).text);
}

static void add_heading(json_t *lines, const struct top *t, enum top_view view)
{
    enum style style = t->view == view ? CHOSEN : BOLD;
    const uint64_t *n = t->task_counts;
    if (view == TOP_CASES)
        ADD(lines, style, "Needs you: %lld", count_needs(t));
    else if (view == TOP_AGENTS)
        ADD(lines, style, "Agents: %zu", json_array_size(t->agents));
    else if (view == TOP_TASKS)
        ADD(lines, style,
            "Tasks%s%s: %" PRIu64 " stopped, %" PRIu64 " claimed, %" PRIu64 " ready, %" PRIu64
            " waiting, %" PRIu64 " closed",
            t->find.n > 0 ? " with " : "", st_buf_text(&t->find), n[STRATA_COLUMN_STOPPED],
            n[STRATA_COLUMN_CLAIMED], n[STRATA_COLUMN_READY], n[STRATA_COLUMN_WAITING],
            n[STRATA_COLUMN_CLOSED]);
    else
        ADD(lines, style, "%s",
            view == TOP_HELP       ? "Keys"
            : view == TOP_TIMELINE ? "Timeline"
                                   : out_json_get(t->open, "title"));

    for (size_t i = 0; view == TOP_TASKS && i < json_array_size(t->pauses); i++)
        ADD(lines, RED, "  %s", out_pause_text(json_array_get(t->pauses, i)).text);
    for (size_t i = 0; view == TOP_TASKS && i < json_array_size(t->waits); i++)
        ADD(lines, RED, "  %s", run_wait_text(json_array_get(t->waits, i)).text);
    if (view == TOP_TASKS && t->disk.text[0] != '\0')
        ADD(lines, RED, "  %s", t->disk.text);
    if (view == TOP_TASKS)
        add_landing(lines, t->landing);
}

static json_t *footer_lines(const struct top *t, size_t width)
{
    json_t *lines = json_array();
    if (t->trouble[0] != '\0')
        ADD(lines, RED, "Not up to date: %s", t->trouble);
    add_wrapped(lines, BOLD, t->message, width);
    if (t->typing != NULL) {
        const char *end = st_buf_text(t->typing) + t->typing->n - MIN(t->typing->n, width / 2);
        while ((*end & 0xc0) == 0x80)
            end++;
        ADD(lines, BOLD, "%s %s_",
            t->typing == &t->find ? "Find:" : out_json_get(top_input(t), "label"), end);
    } else {
        ADD(lines, PLAIN, "%s",
            t->chosen != 0 ? "Enter give this answer  c copy  Esc back"
                           : "j k move  1-9 answer  e evidence  n a t sections  ? keys  q quit");
    }
    return lines;
}

/* --- the layout ------------------------------------------------------------------------------- */

/* The rows that are left if `kept` more stay free. */
static size_t room(const json_t *lines, size_t rows, size_t kept)
{
    return rows - MIN(rows, json_array_size(lines) + kept);
}

/* On a small screen, the evidence gives way to the answers. */
static void add_overview(json_t *lines, const struct top *t, size_t rows, size_t width)
{
    size_t listed_rows = MAX(rows / 4, 2);
    add_part(lines, case_lines(t), t->open_index - MIN(t->open_index, listed_rows - 2), listed_rows,
             "j");
    if (t->open != NULL) {
        json_auto_t *answers = answer_lines(t, width);
        ADD(lines, BOLD, "--- %s", out_json_get(t->open, "title"));
        size_t left = room(lines, rows, json_array_size(answers) + MAX(rows / 4, 2));
        json_t *evidence = evidence_lines(t, EVIDENCE_LINES, width);
        for (size_t n = EVIDENCE_LINES - 1; n > 0 && json_array_size(evidence) > left; n--)
            top_replace(&evidence, evidence_lines(t, n, width));
        add_part(lines, evidence, 0, MAX(left, 2), "e shows all");
        (void)json_array_extend(lines, answers);
    }
    add_heading(lines, t, TOP_AGENTS);
    add_part(lines, agent_lines(t), 0, room(lines, rows, 0) / 2, "a");
    add_heading(lines, t, TOP_TASKS);
    add_part(lines, task_lines(t), 0, room(lines, rows, 0), "t");
}

static void add_section(json_t *lines, struct top *t, size_t rows, size_t width)
{
    json_t *part = lines_of(t, t->view, width);
    add_heading(lines, t, t->view);
    size_t left = room(lines, rows, 0), count = json_array_size(part);
    t->scroll = MIN(t->scroll, count - MIN(count, left));
    add_part(lines, part, t->scroll, left, "j");
}

static const char *style_code(char style)
{
    if (style == BOLD || style == CHOSEN)
        return style == BOLD ? "1" : "7";
    if (style == PLAIN || !tones_are_wanted())
        return "0";
    return style == RED ? "31" : "33";
}

/* Writes only the rows that have changed, so that the screen does not flicker. */
void top_draw(struct top *t)
{
    size_t rows, width;
    st_terminal_size(&rows, &width);
    json_auto_t *lines = json_array(), *footer = footer_lines(t, width);
    json_t *screen = json_array();
    size_t body = room(footer, rows, 0);
    add_heading(lines, t, TOP_CASES);
    if (t->view == TOP_CASES)
        add_overview(lines, t, body, width);
    else
        add_section(lines, t, body, width);
    for (size_t row = 0; row < rows; row++) {
        json_t *line = row < body ? json_array_get(lines, row) : json_array_get(footer, row - body);
        const char *text = line != NULL ? json_string_value(line) : (const char[]){PLAIN, '\0'};
        screen = out_json_append(screen, json_string(text));
        if (json_equal(json_array_get(screen, row), json_array_get(t->screen, row)))
            continue;
        cli_draw(stdout, "\033[%zuH\033[K\033[%sm", row + 1, style_code(text[0]));
        fit(text + 1, width, stdout);
        cli_draw(stdout, "\033[0m");
    }
    top_replace(&t->screen, screen);
}

void top_print(const struct top *t)
{
    json_auto_t *lines = json_array();
    for (enum top_view view = TOP_CASES; view <= TOP_TASKS; view++) {
        add_heading(lines, t, view);
        add_part(lines, lines_of(t, view, 0), 0, CLI_LIMIT_DEFAULT, "not shown");
    }
    for (size_t i = 0; i < json_array_size(lines); i++) {
        fit(json_string_value(json_array_get(lines, i)) + 1, SIZE_MAX, stdout);
        (void)putchar('\n');
    }
}
