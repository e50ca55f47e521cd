/*
 * plan_answer.c - reads a model's answer, and believes none of it.
 *
 *     {"common": LINES,
 *      "tasks": [{"id": ID, "title": TEXT, "lines": LINES, "needs": [ID], "files": [TEXT],
 *                 "person": false or TEXT, "priority": 0 to 4, "channel": NAME}],
 *      "left_out": [{"lines": LINES, "why": TEXT}]}
 *
 * LINES is a text such as "3-9, 12". Words and a fence may stand around the object. No other member
 * is read, so an answer has no way to name a rule or a command.
 *
 * A range stops at the first line that has an owner already. So however the ranges overlap, the work
 * is in proportion to the sizes of the plan and the answer.
 */
#include "runner/planner/plan.h"

#include "actions/import_export/plan_proposal.h"
#include "base/os/utf8_snprintf.h"
#include "engine/markdown/task_words.h"
#include "engine/merge/code_fences.h"
#include "engine/merge/wording.h"

#include <sys/param.h>

void plan_fault(struct plan *p, const char *format, ...)
{
    if (p->fault_count == PLAN_FAULTS_MAX)
        return;

    char text[1000];
    va_list args;
    va_start(args, format);
    st_vformat_whole(text, sizeof text, format, args);
    va_end(args);

    char *clean = plan_take(p, sizeof text, 1);
    p->faults[p->fault_count++] = out_clean(text, clean, sizeof text);
}

void plan_add_need(struct plan *p, struct plan_task *task, struct plan_task *need)
{
    if (task->need_count == task->need_cap) {
        task->need_cap = 2 * task->need_cap + 4;
        struct plan_task **more = plan_take(p, task->need_cap, sizeof(struct plan_task *));
        for (size_t i = 0; i < task->need_count; i++)
            more[i] = task->needs[i];
        task->needs = more;
    }
    task->needs[task->need_count++] = need;
}

/* --- values ----------------------------------------------------------------------------------- */

static bool is_missing(const json_t *value)
{
    return value == NULL || json_is_null(value);
}

/* To ignore a member such as "depends_on" or "needs_approval" would start a task too early. */
static bool may_restrain(const char *key, const json_t *value)
{
    static const char *const stems[] = {"need",   "depend", "after",  "before", "block",
                                        "requir", "wait",   "prereq", "order",  "person",
                                        "hold",   "human",  "manual", "approv", "confirm"};
    bool is_empty = json_is_null(value) || json_is_false(value) ||
                    (json_is_array(value) && json_array_size(value) == 0);
    for (size_t i = 0; i < sizeof stems / sizeof *stems && !is_empty; i++)
        if (strcasestr(key, stems[i]) != NULL)
            return true;
    return false;
}

static void check_members(struct plan *p, json_t *object, const char *name, const char *allowed)
{
    if (!json_is_object(object))
        plan_fault(p, "%s is no JSON object", name);

    const char *key;
    json_t *value;
    json_object_foreach(object, key, value)
    {
        if (!st_text_lists(st_str_of(allowed), ' ', st_str_of(key)) && may_restrain(key, value))
            plan_fault(p, "%s has the unknown member `%.40s`; it may have: %s", name, key, allowed);
    }
}

/* NULL if it is missing, or after a fault. */
static json_t *read_list(struct plan *p, const json_t *object, const char *name, const char *key,
                         size_t count_max)
{
    json_t *list = json_object_get(object, key);
    if (is_missing(list))
        return NULL;
    if (json_is_array(list) && json_array_size(list) <= count_max)
        return list;

    plan_fault(p, "`%s` of %s must be a list of at most %zu entries", key, name, count_max);
    return NULL;
}

/* The model's own words reach a terminal and a prompt, so they are one plain line. "" after a fault. */
static const char *read_words(struct plan *p, const json_t *value, const char *name,
                              const char *key)
{
    if (json_is_integer(value))
        return plan_format(p, "%lld", (long long)json_integer_value(value));

    struct st_str text = st_line_trim(st_str_of(json_string_value(value)));
    if (text.n == 0 || text.n > PLAN_WORDS_SIZE_MAX) {
        plan_fault(p, "`%s` of %s must be a text of 1 to %d bytes", key, name, PLAN_WORDS_SIZE_MAX);
        return "";
    }

    for (struct st_str rest = text; rest.n > 0;) {
        char spelled[OUT_SPELLED_SIZE];
        size_t size;
        struct st_str character = st_take_front(&rest, out_spell(rest.p, rest.n, spelled, &size));
        if (!st_str_equal(character, (struct st_str){spelled, size})) {
            plan_fault(p, "`%s` of %s has a line break or a control character", key, name);
            return "";
        }
    }
    return plan_format(p, "%.*s", (int)text.n, text.p);
}

/* --- lines ------------------------------------------------------------------------------------ */

static void take_range(struct plan *p, struct plan_part *part, size_t from, size_t to)
{
    for (size_t n = p->lines[from].next_filled; n <= to; n = p->lines[n + 1].next_filled) {
        struct plan_line *line = &p->lines[n];
        p->work++;
        if (line->owner != NULL) {
            plan_fault(p, "line %zu is in %s and again in %s; each line has one place", n,
                       line->owner->name, part->name);
            return;
        }
        line->owner = part;
    }
}

static bool take_number(struct st_str *text, uint64_t *number)
{
    *text = st_line_trim(*text);
    bool found = st_take_digits(text, UINT32_MAX, number);
    *text = st_line_trim(*text);
    return found;
}

static void read_range(struct plan *p, struct plan_part *part, struct st_str range)
{
    struct st_str left = range;
    uint64_t from = 0;
    bool is_sound = take_number(&left, &from);
    uint64_t to = from;
    if (st_take_text(&left, "-") || st_take_text(&left, "–") || st_take_text(&left, "—") ||
        st_take_text(&left, ".."))
        is_sound &= take_number(&left, &to);

    /* Models count from 0, or take the end of the last line for one more. Any other miscount leaves a gap. */
    if (is_sound && left.n == 0 && from <= to && to <= p->line_count + 1)
        take_range(p, part, MAX(from, 1), MIN(to, p->line_count));
    else
        plan_fault(p, "%s has the range `%.*s`, but the plan has the lines 1-%zu", part->name,
                   (int)st_text_cut(range, 40).n, range.p, p->line_count);
}

static void read_ranges(struct plan *p, struct plan_part *part, const json_t *value)
{
    if (!json_is_string(value) && !json_is_integer(value)) {
        plan_fault(p, "the lines of %s must be a text such as \"3-9, 12\"", part->name);
        return;
    }

    const char *text = json_is_string(value) ? json_string_value(value)
                                             : read_words(p, value, part->name, "lines");
    for (struct st_str rest = st_line_trim(st_str_of(text)); rest.n > 0;) {
        struct st_str range = st_line_trim(st_take_until(&rest, ','));
        if (range.n > 0)
            read_range(p, part, range);
    }
}

static void read_lines(struct plan *p, struct plan_part *part, const json_t *value)
{
    if (!json_is_array(value) && !is_missing(value))
        read_ranges(p, part, value);
    for (size_t i = 0; i < json_array_size(value); i++)
        read_ranges(p, part, json_array_get(value, i));
}

static void link_line(struct plan *p, struct plan_part *part, size_t n)
{
    if (part->last != 0) {
        bool is_adjacent = p->lines[part->last + 1].next_filled == n;
        p->lines[part->last].next_of_part = n;
        part->size += is_adjacent ? n - part->last : 2; /* see plan_file.c */
    } else {
        part->first = n;
    }
    part->last = n;
    part->size += p->lines[n].text.n;
}

/* Links the lines of each part in the plan's order, and refuses those that have no owner. */
static void link_lines(struct plan *p)
{
    struct plan_part lost = {0};
    for (size_t n = p->lines[1].next_filled; n <= p->line_count; n = p->lines[n + 1].next_filled) {
        /* A rule such as "---" says nothing, so it may as well be common. */
        if (p->lines[n].owner == NULL && st_md_is_rule(st_line_trim(p->lines[n].text)))
            p->lines[n].owner = &p->common;

        struct plan_part *owner = p->lines[n].owner;
        link_line(p, owner != NULL ? owner : &lost, n);
        p->work++;
    }

    if (lost.first != 0)
        plan_fault(p, "these lines are in no task, and neither common nor left out: %s",
                   plan_ranges(p, &lost));
}

/* --- tasks ------------------------------------------------------------------------------------ */

static const char *read_person(struct plan *p, const json_t *value, const char *name)
{
    struct st_str text = st_line_trim(st_str_of(json_string_value(value)));
    bool says_no = json_is_string(value) && (text.n == 0 || st_word_in(text, "false,no,none,null"));
    if (is_missing(value) || json_is_false(value) || says_no)
        return NULL;
    return json_is_true(value) ? PROPOSAL_ANY_DECISION : read_words(p, value, name, "person");
}

static bool has_all_files(const struct plan_channel *channel, const struct plan_task *task)
{
    for (size_t i = 0; i < task->file_count; i++) {
        struct st_str path = st_str_of(task->files[i]);
        if (!st_take_text(&path, channel->folder) || !st_take_text(&path, "/"))
            return false;
    }
    return task->file_count > 0;
}

/* NULL: no channel's folder has all files of the task, or several have. */
static const char *channel_of_files(const struct plan *p, const struct plan_task *task)
{
    const char *found = NULL;
    for (const struct plan_channel *c = p->channels; c != NULL; c = c->next) {
        if (!has_all_files(c, task))
            continue;
        if (found != NULL)
            return NULL;
        found = c->name;
    }
    return found;
}

/* A channel that the user has not set up would take the task out of the rules. */
static const char *read_channel(struct plan *p, const struct plan_task *task, const json_t *value)
{
    if (p->channels == NULL || json_string_length(value) == 0)
        return channel_of_files(p, task);

    for (const struct plan_channel *c = p->channels; c != NULL; c = c->next)
        if (strcmp(c->name, json_string_value(value)) == 0)
            return c->name;

    plan_fault(p, "%s has the channel `%.40s`, which is not in the list of channels",
               task->part.name, json_string_value(value));
    return NULL;
}

static void read_task(struct plan *p, struct plan_task *task, json_t *object)
{
    const char *name = plan_format(p, "entry %td of `tasks`", task - p->tasks + 1);
    task->id = read_words(p, json_object_get(object, "id"), name, "id");
    if (task->id[0] != '\0')
        name = plan_format(p, "task `%s`", task->id);
    check_members(p, object, name, "id title lines needs files person priority channel");

    task->part = (struct plan_part){.use = PLAN_IN_TASK, .name = name};
    task->title = read_words(p, json_object_get(object, "title"), name, "title");
    task->person = read_person(p, json_object_get(object, "person"), name);
    task->priority = proposal_priority(json_object_get(object, "priority"));
    read_lines(p, &task->part, json_object_get(object, "lines"));

    const json_t *files = read_list(p, object, name, "files", PLAN_FILES_MAX);
    task->file_count = json_array_size(files);
    task->files = plan_take(p, task->file_count, sizeof *task->files);
    for (size_t i = 0; i < task->file_count; i++) {
        struct st_str path = st_str_of(read_words(p, json_array_get(files, i), name, "files"));
        (void)st_take_text(&path, "./");
        task->files[i] = path.p;
    }
    task->channel = read_channel(p, task, json_object_get(object, "channel"));
}

enum { SCOPE_ID, SCOPE_TITLE, SCOPE_UNNUMBERED, SCOPE_NEEDS /* plus the index of a task */ };

static void read_needs(struct plan *p, struct st_map *seen, size_t index, const json_t *object)
{
    struct plan_task *task = &p->tasks[index];
    const json_t *needs = read_list(p, object, task->part.name, "needs", STRATA_AFTER_MAX);
    for (size_t i = 0; i < json_array_size(needs); i++) {
        const char *id = read_words(p, json_array_get(needs, i), task->part.name, "needs");
        size_t number = st_map_get(seen, SCOPE_ID, st_str_of(id));
        bool is_repeat = (*st_map_at(seen, SCOPE_NEEDS + index, st_str_of(id)))++ > 0;
        if (number == 0)
            plan_fault(p, "%s needs `%s`, but no task has that id", task->part.name, id);
        else if (!is_repeat)
            plan_add_need(p, task, &p->tasks[number - 1]);
        p->work++;
    }
}

/* A title becomes a commit's subject, where the plan's numbers mean nothing. So a number stays only if it
 * alone tells two tasks apart. */
static void remove_numbers(struct plan *p, struct st_map *seen)
{
    for (size_t i = 0; i < p->task_count; i++)
        ++*st_map_at(seen, SCOPE_UNNUMBERED, st_str_of(plan_unnumbered(p->tasks[i].title)));

    for (size_t i = 0; i < p->task_count; i++) {
        const char *title = plan_unnumbered(p->tasks[i].title);
        if (st_map_get(seen, SCOPE_UNNUMBERED, st_str_of(title)) == 1)
            p->tasks[i].title = title;
    }
}

static void read_tasks(struct plan *p, const json_t *list)
{
    struct st_map seen = {0};
    p->task_count = json_array_size(list);
    p->tasks = plan_take(p, p->task_count, sizeof *p->tasks);

    for (size_t i = 0; i < p->task_count; i++) {
        struct plan_task *task = &p->tasks[i];
        read_task(p, task, json_array_get(list, i));

        size_t *number = st_map_at(&seen, SCOPE_ID, st_str_of(task->id));
        if (*number != 0 && task->id[0] != '\0')
            plan_fault(p, "two tasks have the id `%s`", task->id);
        *number = i + 1;

        bool is_repeat = (*st_map_at(&seen, SCOPE_TITLE, st_str_of(task->title)))++ > 0;
        if (is_repeat && task->title[0] != '\0')
            plan_fault(p, "two tasks have the title `%s`", task->title);
    }

    remove_numbers(p, &seen);
    for (size_t i = 0; i < p->task_count; i++)
        read_needs(p, &seen, i, json_array_get(list, i));
    out_need_memory(st_map_release(&seen));
}

static void read_left_out(struct plan *p, const json_t *list)
{
    p->left_out_count = json_array_size(list);
    p->left_out = plan_take(p, p->left_out_count, sizeof *p->left_out);

    for (size_t i = 0; i < p->left_out_count; i++) {
        json_t *object = json_array_get(list, i);
        struct plan_part *part = &p->left_out[i];
        part->use = PLAN_LEFT_OUT;
        part->name = plan_format(p, "entry %zu of `left_out`", i + 1);
        check_members(p, object, part->name, "lines why");
        part->why = read_words(p, json_object_get(object, "why"), part->name, "why");
        read_lines(p, part, json_object_get(object, "lines"));
    }
}

/* The first line of the task that the earlier one lacks; 0: it has all. */
static size_t first_new_line(struct plan *p, const struct plan_task *task,
                             const struct plan_earlier *earlier)
{
    size_t n = task->part.first;
    for (; n != 0 && plan_has_begun_with(p, earlier, p->lines[n].text); p->work++)
        n = p->lines[n].next_of_part;
    return n;
}

static bool is_only_rewrapped(struct plan *p, const struct plan_task *task,
                              const struct plan_earlier *earlier)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (size_t n = task->part.first; n != 0; n = p->lines[n].next_of_part)
        st_buf_add_line(&text, p->lines[n].text);
    out_need_memory(!text.failed);
    return st_text_wording(st_buf_str(&text)) == st_text_wording(earlier->text);
}

/* A task that has begun gets no new text. So a new line in it would be lost, and one of its lines in
 * a new task would be done twice. */
static void match_begun(struct plan *p, struct plan_task *task)
{
    size_t old_line = task->part.first;
    while (old_line != 0 && p->lines[old_line].begun == NULL)
        old_line = p->lines[old_line].next_of_part;

    const struct plan_earlier *begun =
        old_line != 0 ? p->lines[old_line].begun : plan_begun_titled(p, task->title);
    if (begun == NULL)
        return;

    size_t new_line = is_only_rewrapped(p, task, begun) ? 0 : first_new_line(p, task, begun);
    bool *is_listed = &p->earlier[begun - p->earlier].is_listed;
    if (new_line == 0 && *is_listed)
        plan_fault(p, "two tasks have lines of #%s, which is running or done; list it once",
                   begun->id);
    else if (new_line == 0)
        task->begun = begun;
    else if (old_line != 0)
        plan_fault(
            p, "%s has line %zu of #%s, which is running or done, and so cannot get line %zu too",
            task->part.name, old_line, begun->id, new_line);
    else if (task->person == NULL)
        task->person = plan_format(
            p, "whether it repeats #%s, which has this title and other lines", begun->id);
    *is_listed |= new_line == 0 || old_line != 0;
}

/* No task could wait for work that goes on, if the answer had no task for it. */
static void check_running(struct plan *p)
{
    for (size_t n = 1; n <= p->line_count; n++) {
        const struct plan_earlier *begun = p->lines[n].begun;
        if (begun == NULL || begun->stage == STRATA_STAGE_DONE || begun->is_listed)
            continue;

        plan_fault(p, "line %zu is of #%s, which is not finished; list that as a task", n,
                   begun->id);
        return;
    }
}

static void check_parts(struct plan *p)
{
    for (struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++) {
        if (task->part.first == 0)
            plan_fault(p, "%s has no line of the plan; invent no task", task->part.name);
        if (task->part.size > STRATA_VALUE_SIZE_MAX)
            plan_fault(p, "the lines of %s have more than %d bytes; split it", task->part.name,
                       STRATA_VALUE_SIZE_MAX);
        match_begun(p, task);
    }

    check_running(p);

    bool leaves_out = false;
    for (size_t i = 0; i < p->left_out_count; i++)
        leaves_out |= p->left_out[i].first != 0;
    if (p->task_count == 0 && !leaves_out)
        plan_fault(p, "it has no task; if all work is finished, leave its lines out");
}

/* --- the whole answer ------------------------------------------------------------------------- */

static bool check_size(struct plan *p, struct st_str answer)
{
    p->fault_count = 0;
    if (answer.n > PLAN_ANSWER_SIZE_MAX)
        plan_fault(p, "it has more than %zu bytes", PLAN_ANSWER_SIZE_MAX);
    else if (st_text_trim(answer, " \t\r\n").n == 0)
        plan_fault(p, "it is empty");
    return p->fault_count == 0;
}

bool plan_read_answer(struct plan *p, struct st_str answer)
{
    p->task_count = p->left_out_count = p->clash_count = 0;
    p->common = (struct plan_part){.use = PLAN_COMMON, .name = "`common`"};
    for (size_t i = 0; i < p->earlier_count; i++)
        p->earlier[i].is_listed = false;
    for (size_t n = 1; n <= p->line_count; n++) {
        p->lines[n].owner = NULL;
        p->lines[n].next_of_part = 0;
    }

    json_auto_t *root = check_size(p, answer) ? plan_parse_answer(p, answer) : NULL;
    if (root == NULL)
        return false;

    check_members(p, root, "the answer", "common tasks left_out");
    const json_t *tasks = read_list(p, root, "the answer", "tasks", PLAN_TASKS_MAX);
    const json_t *left_out = read_list(p, root, "the answer", "left_out", PLAN_TASKS_MAX);
    read_lines(p, &p->common, json_object_get(root, "common"));
    read_tasks(p, tasks);
    read_left_out(p, left_out);

    link_lines(p);
    check_parts(p);
    plan_order(p);
    return p->fault_count == 0;
}

/* Models like to announce a plan, and to put a fence around it. */
bool plan_read_written(struct plan *p, struct st_str answer)
{
    if (!check_size(p, answer))
        return false;

    bool is_fenced = false;
    struct st_str line = {0};
    answer = plan_without_reasoning(answer);
    struct st_str rest = answer;
    while (st_line_next(&rest, &line) && !st_text_starts(line, "#"))
        is_fenced ^= st_is_fence(line);
    if (!st_text_starts(line, "#")) {
        plan_fault(p, "it has no line `# TITLE`, but begins: %s", plan_beginning_of(p, answer));
        return false;
    }

    struct st_str text = st_text_from(answer, (size_t)(line.p - answer.p));
    const char *end = text.p + text.n;
    while (is_fenced && st_line_next(&rest, &line))
        if (st_is_fence(line))
            end = line.p;

    const char *why = plan_read_text(p, (struct st_str){text.p, (size_t)(end - text.p)});
    if (why != NULL)
        plan_fault(p, "%s", why);
    return why == NULL;
}
