/* queue_file_read.c - the lines, tasks and sections of an adopted queue. See queue_file.h. */
#include "engine/markdown/queue_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- the marker ------------------------------------------------------------------------------- */

#define MARKER_START "<!-- strata:queue "
#define MARKER_END   " edit tasks anywhere; the next strata command takes it in -->"

void st_queue_marker_add(struct st_buf *out, const char *name, uint64_t version)
{
    st_buf_printf(out, MARKER_START "%s v%" PRIu64 MARKER_END "\n", name[0] != '\0' ? name : "-",
                  version);
}

static bool read_marker(struct st_str line, char name[ST_BLOCK_HASH_SIZE], uint64_t *version)
{
    line = st_line_trim(line);
    if (!st_take_text(&line, MARKER_START))
        return false;

    struct st_str word = st_take_until(&line, ' ');
    uint64_t value;
    bool named = word.n == 16 && st_parse_hex64(word.p, &value);
    snprintf(name, ST_BLOCK_HASH_SIZE, "%.16s", named ? word.p : "");

    if (!st_take_text(&line, "v") || !st_take_digits(&line, ST_NUMBER_MAX, version))
        *version = 0;
    /* Text behind the comment is someone's own, and would go with the marker. */
    const char *end = st_text_find(line, "-->");
    return end != NULL && end + strlen("-->") == line.p + line.n;
}

bool st_queue_has_marker(struct st_str text)
{
    char name[ST_BLOCK_HASH_SIZE];
    uint64_t version;
    for (struct st_str line; st_line_next(&text, &line);)
        if (read_marker(line, name, &version))
            return true;
    return false;
}

void st_queue_marker_name(struct st_str text, char name[ST_BLOCK_HASH_SIZE])
{
    uint64_t version;
    for (struct st_str line; st_line_next(&text, &line);)
        if (read_marker(line, name, &version))
            return;
    name[0] = '\0';
}

void st_queue_file_rename(struct st_str text, const char *name, struct st_buf *out)
{
    char old_name[ST_BLOCK_HASH_SIZE];
    uint64_t version;
    for (struct st_str line; st_line_next(&text, &line);) {
        if (!read_marker(line, old_name, &version)) {
            st_buf_add_line(out, line);
        } else if (name != NULL) {
            st_queue_marker_add(out, name, version);
        }
    }
}

/* --- lines ------------------------------------------------------------------------------------ */

static void split_lines(struct st_queue_file *f, struct st_str text)
{
    struct st_str own = st_buf_str(&f->own_text);
    for (size_t i = 0; i < f->line_count; i++) {
        struct st_file_line *line = &f->lines[i];
        struct st_str own_line;
        char name[ST_BLOCK_HASH_SIZE];
        uint64_t version;
        st_line_next(&text, &line->text);
        st_line_next(&own, &own_line);

        if (own_line.n != line->text.n || st_block_mark(own_line, NULL, NULL) != ST_MARK_NONE) {
            line->part = ST_PART_FOREIGN;
        } else if (read_marker(line->text, name, &version)) {
            line->part = ST_PART_MARKER;
            if (f->marker_count++ == 0) {
                memcpy(f->name, name, sizeof name);
                f->version = version;
            }
        } else if (f->conflict_line == 0 && st_text_starts(line->text, "<<<<<<< ")) {
            f->conflict_line = i + 1;
        }
    }
}

static bool is_unindented(const struct st_md_line *l)
{
    return l->text.p == l->source.p;
}

/* To Markdown, a line without indentation continues the item above it. But a formatter indents what
 * it wraps. So such a line is a remark of the owner, unless it is a field such as "Blocked by: 3". */
static void detach_remarks(struct st_md *md)
{
    for (size_t i = 1; i < md->count; i++) {
        struct st_md_line *l = &md->lines[i];
        struct st_str value;
        bool continues = l->kind == ST_MD_MORE && is_unindented(l);
        if (continues && st_field_first(l, &value) == ST_FIELD_NONE) {
            l->kind = ST_MD_TEXT;
            l->depth = 0;
        }
    }
}

static enum st_line_part part_of(const struct st_task_list *list, size_t i)
{
    const struct st_line_role *role = &list->roles[i];
    if (role->task == 0)
        return ST_PART_PROSE;
    if (list->tasks[role->task - 1].first == i)
        return ST_PART_TASK;
    return role->note ? ST_PART_NOTE : ST_PART_TAKEN;
}

/* Blank lines and comments between two lines of one task belong to it. */
static void join_gap(struct st_queue_file *f, size_t at)
{
    const struct st_file_line *line = &f->lines[at];
    for (size_t i = at; i > 0 && f->lines[i - 1].task == 0; i--) {
        struct st_file_line *before = &f->lines[i - 1];
        bool is_blank = before->read == NULL;
        if (before->part != ST_PART_PROSE)
            continue;
        before->task = line->task;
        before->part = is_blank && i == at ? line->part : ST_PART_NOTE;
    }
}

static void assign_lines(struct st_queue_file *f)
{
    const struct st_md *md = &f->plan.md;
    for (size_t i = 0; i < md->count; i++) {
        size_t at = md->lines[i].number - 1;
        struct st_file_line *line = &f->lines[at];
        if (line->part != ST_PART_PROSE)
            continue;
        line->read = &md->lines[i];
        line->part = part_of(&f->plan.list, i);
        line->task = f->plan.list.roles[i].task;

        if (line->part == ST_PART_TAKEN || line->part == ST_PART_NOTE)
            join_gap(f, at);
    }
}

/* --- sections --------------------------------------------------------------------------------- */

static bool add_section(struct st_queue_file *f, struct st_file_section section)
{
    if (!st_grow(&f->sections, &f->section_cap, f->section_count + 1, sizeof section))
        return false;
    f->sections[f->section_count++] = section;
    return true;
}

/* The section that contains a heading of this level, if the heading follows a line of `section`. */
static size_t section_around(const struct st_queue_file *f, size_t section, uint32_t level)
{
    while (section != 0 && f->sections[section].level >= level)
        section = f->sections[section].outer;
    return section;
}

static bool begin_section(struct st_queue_file *f, const struct st_md_line *heading, size_t outer)
{
    struct st_str words = st_md_words(&f->plan.md, heading->text);
    const char *state = st_word_known_state(words);
    return add_section(f, (struct st_file_section){
                              .words = words,
                              .line = heading->number - 1,
                              .level = heading->level,
                              .outer = outer,
                              .state = state != NULL ? state : f->sections[outer].state,
                              .names_state = state != NULL,
                          });
}

/* Whether a task may follow this line. A rule mostly ends a section, unless it underlines a
 * heading. Code or a comment may lack its end, and would then hide the task. */
static bool may_precede_task(const struct st_queue_file *f, size_t at)
{
    const struct st_file_line *line = &f->lines[at];
    if (line->read == NULL)
        return line->part == ST_PART_MARKER || line->part == ST_PART_FOREIGN;
    if (line->read->kind == ST_MD_RULE)
        return at > 0 && f->lines[at - 1].read != NULL;
    return line->read->kind != ST_MD_CODE && line->read->kind != ST_MD_COMMENT;
}

static bool read_sections(struct st_queue_file *f)
{
    size_t current = 0;
    if (!add_section(f, (struct st_file_section){.words = ST_STR("")}))
        return false;

    for (size_t i = 0; i < f->line_count; i++) {
        const struct st_file_line *line = &f->lines[i];
        bool is_heading = line->read != NULL && line->read->kind == ST_MD_HEADING;
        if (is_heading && line->part != ST_PART_NOTE && line->read->depth == 0)
            current = section_around(f, current, line->read->level);
        if (is_heading && line->part == ST_PART_PROSE) {
            if (!begin_section(f, line->read, current))
                return false;
            current = f->section_count - 1;
        }

        struct st_file_section *section = &f->sections[current];
        if (line->part == ST_PART_TASK) {
            f->tasks[line->task - 1].section = current;
            section->last_task = line->task;
        }
        if (line->task != 0 || (section->last_task == 0 && may_precede_task(f, i)))
            section->insert_at = i + 1;
    }
    return true;
}

/* --- the file --------------------------------------------------------------------------------- */

static void list_tasks(struct st_queue_file *f)
{
    for (size_t i = 0; i < f->task_count; i++) {
        struct st_file_task *task = &f->tasks[i];
        task->listed = &f->plan.list.tasks[i];
        task->planned = f->plan.tasks != NULL ? &f->plan.tasks[i] : NULL;
        task->line = f->plan.md.lines[task->listed->first].number - 1;
        if (!st_task_line_seq(task->listed->fields[ST_FIELD_TITLE], &task->seq))
            task->seq = ST_STR("");
    }
}

/* Most of the time goes into what the words of the tasks mean. Only an edit needs that. */
enum depth { LAYOUT_ONLY, WITH_MEANING };

static enum st_code read_file(struct st_str text, enum depth depth, struct st_queue_file *out)
{
    *out = (struct st_queue_file){.own_text = st_buf_new(), .line_count = st_line_count(text)};
    st_blocks_outside(text, &out->own_text);
    out->lines = calloc(out->line_count + 1, sizeof *out->lines);
    if (out->lines == NULL || out->own_text.failed)
        return ST_NO_MEMORY;
    split_lines(out, text);

    st_md_read(&out->plan.md, st_buf_str(&out->own_text), false);
    detach_remarks(&out->plan.md);
    out->plan.is_queue = true;
    if (depth == WITH_MEANING)
        st_plan_read(&out->plan);
    else
        st_task_list_find(&out->plan.list, &out->plan.md);

    out->tasks = calloc(out->plan.list.count + 1, sizeof *out->tasks);
    if (out->tasks == NULL || out->plan.md.failed)
        return ST_NO_MEMORY;

    out->task_count = out->plan.list.count;
    list_tasks(out);
    assign_lines(out);
    return read_sections(out) && !out->plan.md.failed ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_queue_file_read(struct st_str text, struct st_queue_file *out)
{
    return read_file(text, WITH_MEANING, out);
}

enum st_code st_queue_file_read_layout(struct st_str text, struct st_queue_file *out)
{
    return read_file(text, LAYOUT_ONLY, out);
}

const char *st_queue_file_box(const struct st_queue_file *f, const struct st_file_task *task)
{
    struct st_str text = f->lines[task->line].read->text;
    const char *box = NULL;
    return st_word_take_box(&text, &box) == ST_KNOWN_BOX ? box : NULL;
}

void st_queue_file_release(struct st_queue_file *f)
{
    st_plan_release(&f->plan);
    st_buf_release(&f->own_text);
    free(f->lines);
    free(f->tasks);
    free(f->sections);
    *f = (struct st_queue_file){0};
}

/* --- versions --------------------------------------------------------------------------------- */

/* A task's line without its bullet. Markdown trims these characters off a heading. */
static struct st_str line_core(struct st_str line)
{
    st_take_text(&line, "- ");
    return st_text_trim(line, "# \t");
}

bool st_queue_file_recognise(struct st_queue_file *f, const struct st_rendering *shown)
{
    struct st_map waiting = {0};
    for (size_t i = 0; i < shown->line_count && shown->lines[i].size > 0; i++)
        *st_map_at(&waiting, 0, line_core(st_rendering_line(shown, i))) = true;

    for (size_t i = 0; i < f->task_count; i++) {
        struct st_file_task *task = &f->tasks[i];
        size_t *waits = st_map_at(&waiting, 0, line_core(f->lines[task->line].read->text));
        if (*waits) {
            task->fate = ST_FATE_KNOWN;
            task->number = task->seq;
        }
        *waits = false;
    }
    return st_map_release(&waiting);
}

/* If the text around a task hides its line, no author can have removed it. So only the tasks that
 * can be read count as shown. */
static void add_shown(struct st_queue_version *v, size_t i)
{
    const struct st_render_line *line = &v->kept.lines[i];
    struct st_str number;
    if (!st_task_line_seq(st_rendering_line(&v->kept, i), &number) ||
        st_map_get(&v->tasks, 0, number) == 0)
        return;

    for (size_t k = 0; k < line->dot_count; k++)
        st_rendering_add_dot(&v->shown, v->kept.dots[line->dot_first + k]);
    st_rendering_add_line(&v->shown, st_rendering_line(&v->kept, i));
}

static size_t count_shown(const struct st_rendering *kept)
{
    size_t count = 0;
    while (count < kept->line_count && kept->lines[count].size > 0)
        count++;
    return count;
}

struct st_str st_queue_version_text(const struct st_rendering *kept)
{
    size_t shown_count = count_shown(kept);
    if (shown_count == kept->line_count)
        return ST_STR("");
    return st_text_from(st_buf_str(&kept->text), kept->lines[shown_count].offset + 1);
}

static enum st_code read_version(struct st_queue_version *v, enum depth depth)
{
    v->text = st_queue_version_text(&v->kept);
    st_rendering_init(&v->shown);

    bool is_read =
        read_file(v->text, depth, &v->file) == ST_OK && st_queue_file_recognise(&v->file, &v->kept);
    return is_read ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_queue_version_read_layout(struct st_queue_version *v)
{
    return read_version(v, LAYOUT_ONLY);
}

enum st_code st_queue_version_read(struct st_queue_version *v)
{
    if (read_version(v, WITH_MEANING) != ST_OK)
        return ST_NO_MEMORY;

    size_t shown_count = count_shown(&v->kept);
    for (size_t i = 0; i < v->file.task_count; i++)
        if (v->file.tasks[i].fate == ST_FATE_KNOWN)
            *st_map_at(&v->tasks, 0, v->file.tasks[i].number) = i + 1;
    for (size_t i = 0; i < shown_count; i++)
        add_shown(v, i);
    return v->tasks.failed || v->shown.failed ? ST_NO_MEMORY : ST_OK;
}

const struct st_file_task *st_queue_version_task(const struct st_queue_version *v,
                                                 struct st_str number)
{
    size_t task = st_map_get(&v->tasks, 0, number);
    return task != 0 ? &v->file.tasks[task - 1] : NULL;
}

void st_queue_version_release(struct st_queue_version *v)
{
    st_map_release(&v->tasks);
    st_queue_file_release(&v->file);
    st_rendering_release(&v->shown);
    st_rendering_release(&v->kept);
    *v = (struct st_queue_version){0};
}
