/* queue_layout.c - the lines of a layout, in the state and in a file. See queue_layout.h. */
#include "engine/markdown/queue_layout.h"

#include "base/os/file_io.h"
#include "engine/core/own_entities.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#define HASH_SIZE 8

void st_layout_lines_add(struct st_view_call *c, struct st_layout_lines *lines,
                         struct st_layout_line line)
{
    if (st_view_allocated(c, st_grow(&lines->list, &lines->cap, lines->count + 1, sizeof line)))
        lines->list[lines->count++] = line;
}

void st_layout_lines_release(struct st_layout_lines *lines)
{
    free(lines->list);
    *lines = (struct st_layout_lines){0};
}

void st_layout_release(struct st_queue_layout *layout)
{
    st_layout_lines_release(&layout->lines);
    st_map_release(&layout->removed);
    *layout = (struct st_queue_layout){0};
}

bool st_layout_is_blank(const struct st_layout_line *line)
{
    return line->kind != ST_LAYOUT_TASK && st_line_trim(line->text).n == 0;
}

static struct st_str keep_text(struct st_view_call *c)
{
    st_view_allocated(c, !c->text.failed);
    return st_view_keep(c, st_buf_str(&c->text));
}

/* --- the stored form -------------------------------------------------------------------------- */

static void short_hash(struct st_str text, char out[HASH_SIZE + 1])
{
    snprintf(out, HASH_SIZE + 1, "%08x", (unsigned)(uint32_t)st_checksum(text.p, text.n));
}

bool st_layout_was_removed(const struct st_queue_layout *layout, struct st_str text)
{
    char hash[HASH_SIZE + 1];
    short_hash(text, hash);
    return st_map_get(&layout->removed, 0, st_str_of(hash)) != 0;
}

struct st_str st_layout_attribute(struct st_view_call *c, const struct st_queue_layout *layout,
                                  const struct st_layout_line *line, uint64_t context)
{
    char hash[HASH_SIZE + 1];
    short_hash(line->text, hash);
    st_buf_reset(&c->text);
    if (line->kind == ST_LAYOUT_TASK)
        st_buf_printf(&c->text, "%s task %.*s", layout->queue, (int)line->task.n, line->task.p);
    else
        st_buf_printf(&c->text, "%s %s %08x", layout->queue, hash, (unsigned)(uint32_t)context);
    return keep_text(c);
}

static void add_percent_encoded(struct st_buf *out, struct st_str text)
{
    for (size_t i = 0; i < text.n; i++) {
        unsigned char byte = (unsigned char)text.p[i];
        if (byte < ' ' || byte > '~' || byte == '%')
            st_buf_printf(out, "%%%02x", byte);
        else
            st_buf_add_char(out, text.p[i]);
    }
}

static struct st_str percent_decoded(struct st_view_call *c, struct st_str text)
{
    st_buf_reset(&c->text);
    for (size_t i = 0; i < text.n; i++) {
        char byte = text.p[i];
        if (byte == '%' && i + 2 < text.n) {
            const char digits[] = {text.p[i + 1], text.p[i + 2], '\0'};
            byte = (char)strtoul(digits, NULL, 16);
            i += 2;
        }
        st_buf_add_char(&c->text, byte);
    }
    return keep_text(c);
}

struct st_str st_layout_member(struct st_view_call *c, const struct st_layout_line *line)
{
    bool is_encoded = st_value_check(line->text) == ST_INVALID;
    int letter = is_encoded ? toupper((int)line->kind) : (int)line->kind;
    st_buf_reset(&c->text);
    st_buf_printf(&c->text, "%.*s %c%.*s ", (int)line->position.n, line->position.p, letter,
                  (int)line->task.n, line->task.p);
    if (is_encoded)
        add_percent_encoded(&c->text, line->text);
    else
        st_buf_add_str(&c->text, line->text);
    return keep_text(c);
}

/* False if it is no line that this version knows. */
static bool parse_member(struct st_view_call *c, struct st_layout_line *line)
{
    struct st_str rest = line->member;
    line->position = st_take_until(&rest, ' ');
    struct st_str word = st_take_until(&rest, ' ');
    if (word.n == 0 || line->position.n == 0)
        return false;

    int letter = (unsigned char)word.p[0];
    line->kind = (enum st_layout_kind)tolower(letter);
    line->task = st_text_from(word, 1);
    line->text = isupper(letter) ? percent_decoded(c, rest) : rest;
    if (memchr(line->text.p, '\n', line->text.n) != NULL)
        return false;
    if (line->kind == ST_LAYOUT_TASK || line->kind == ST_LAYOUT_NOTE)
        return st_queue_is_number(line->task);
    return line->task.n == 0 && (line->kind == ST_LAYOUT_PROSE || line->kind == ST_LAYOUT_VIEW);
}

const char *st_layout_words_of(const char *member)
{
    struct st_str rest = st_str_of(member);
    (void)st_take_until(&rest, ' ');
    struct st_str word = st_take_until(&rest, ' ');
    return word.n > 0 && strchr("pnPN", word.p[0]) != NULL ? rest.p : "";
}

/* --- loading ---------------------------------------------------------------------------------- */

struct layout_loading {
    struct st_view_call *call;
    struct st_queue_layout *layout;
    uint64_t replica;
};

static enum st_code load_attribute(void *arg, const struct st_attribute *a)
{
    const struct layout_loading *l = arg;
    struct st_view_call *c = l->call;
    struct st_str attribute = st_view_keep(c, a->attribute);
    struct st_str rest = attribute;
    if (!st_str_equal(st_take_until(&rest, ' '), st_str_of(l->layout->queue)))
        return ST_SCAN_STOP;

    l->layout->is_recorded = true;
    if (!a->present)
        *st_map_at(&l->layout->removed, 0, st_take_until(&rest, ' ')) = true;

    for (size_t i = 0; i < a->count; i++) {
        const struct st_item *item = &a->items[i];
        struct st_layout_line line = {.attribute = attribute,
                                      .member = st_view_keep(c, item->value)};
        if (item->kind != ST_ITEM_MEMBER || !parse_member(c, &line))
            continue;
        l->layout->has_other_authors |= item->dot.writer.replica != l->replica;
        st_layout_lines_add(c, &l->layout->lines, line);
    }
    return c->code;
}

static int compare_positions(const void *a, const void *b)
{
    const struct st_layout_line *x = a, *y = b;
    int order = st_str_compare(x->position, y->position);
    return order != 0 ? order : st_str_compare(x->attribute, y->attribute);
}

/* If two replicas adopt one file, its tasks are twins, and the file shows only the lead. */
static struct st_str lead_of(struct st_view_call *c, struct st_str number)
{
    struct st_task task;
    enum st_code code = st_task_read(c->src->kv, st_queue_entity(c, number), &c->text, &task);
    bool has_lead = code == ST_OK && st_task_folded(&task) && !task.twin.worked;
    return has_lead ? st_view_keep(c, st_text_from(task.twin.lead, 1)) : number;
}

/* Twins have the same notes, under different numbers. So a note is known by its task's lead, its text,
 * and how often its own task has that text before it. */
static struct st_str identity_of_note(struct st_view_call *c, struct st_map *counts,
                                      const struct st_layout_line *note, struct st_str lead)
{
    size_t own_task = (size_t)st_checksum(note->task.p, note->task.n);
    size_t repeat = ++*st_map_at(counts, own_task, note->text);
    st_buf_reset(&c->text);
    st_buf_printf(&c->text, "%.*s %zu ", (int)lead.n, lead.p, repeat);
    st_buf_add_str(&c->text, note->text);
    return keep_text(c);
}

/* The index of the first line that was looked up with this key. */
static size_t first_with(struct st_map *firsts, size_t scope, struct st_str key, size_t index)
{
    size_t *first = st_map_at(firsts, scope, key);
    if (*first == 0)
        *first = index + 1;
    return *first - 1;
}

/* Twins come from two replicas, and only one of those has plain numbers. */
static bool may_have_twins(const struct st_layout_lines *lines)
{
    for (size_t i = 0; i < lines->count; i++)
        if (st_text_find(lines->list[i].task, "@") != NULL)
            return true;
    return false;
}

static void find_repeats(struct st_view_call *c, struct st_queue_layout *layout)
{
    struct st_map firsts = {0}, note_counts = {0};
    struct st_layout_line *lines = layout->lines.list;
    bool needs_leads = may_have_twins(&layout->lines);
    for (size_t i = 0; i < layout->lines.count && !firsts.failed; i++) {
        struct st_layout_line *line = &lines[i];
        size_t same_attribute = first_with(&firsts, 0, line->attribute, i);
        struct st_str lead = needs_leads && line->task.n > 0 ? lead_of(c, line->task) : line->task;

        if (same_attribute != i)
            line->original = lines[same_attribute].original;
        else if (line->kind == ST_LAYOUT_TASK)
            line->original = first_with(&firsts, ST_LAYOUT_TASK, lead, i);
        else if (line->kind == ST_LAYOUT_NOTE)
            line->original = first_with(&firsts, ST_LAYOUT_NOTE,
                                        identity_of_note(c, &note_counts, line, lead), i);
        else
            line->original = i;
        line->is_hidden = line->original != i;
        line->task = lead;
    }
    st_view_allocated(c, st_map_release(&firsts));
    st_view_allocated(c, st_map_release(&note_counts));
}

void st_layout_apply(struct st_view_call *c, struct st_queue_layout *layout,
                     const struct st_file_ops *ops)
{
    struct st_layout_lines *lines = &layout->lines;
    for (size_t k = 0; k < ops->count; k++) {
        const struct st_op *op = &ops->list[k].op;
        struct st_layout_line line = {.attribute = op->attribute, .member = op->value};
        for (size_t i = lines->count; i-- > 0;)
            if (st_str_equal(lines->list[i].attribute, line.attribute) &&
                st_str_equal(lines->list[i].member, line.member))
                lines->list[i] = lines->list[--lines->count];
        if (op->kind == ST_OP_ADD && parse_member(c, &line))
            st_layout_lines_add(c, lines, line);
    }

    if (lines->count > 1)
        qsort(lines->list, lines->count, sizeof *lines->list, compare_positions);
    find_repeats(c, layout);
}

void st_layout_name(const char *path, const char *channel, char out[ST_LAYOUT_NAME_SIZE])
{
    char both[ST_PATH_SIZE + ST_NAME_SIZE_MAX + 1];
    snprintf(both, sizeof both, "%s\n%s", path, channel);
    short_hash(st_str_of(both), out);
}

void st_layout_load(struct st_view_call *c, const char *path, uint64_t replica,
                    struct st_queue_layout *out)
{
    *out = (struct st_queue_layout){0};
    st_layout_name(path, c->src->subject, out->queue);

    struct layout_loading loading = {c, out, replica};
    struct st_str entity = ST_STR(ST_LAYOUT_ENTITY);
    st_view_check(c, st_attribute_each(c->src->kv, entity, entity, st_str_of(out->queue),
                                       &c->scratch, load_attribute, &loading));
    st_view_allocated(c, !out->removed.failed);
    st_layout_apply(c, out, &(struct st_file_ops){0});
}

/* --- the lines of a file ---------------------------------------------------------------------- */

/* What stands before the box, in a line that Strata has written. */
static struct st_str bullet_of(struct st_str line)
{
    const char *mark = st_text_find(line, "] [seq:");
    size_t size = mark != NULL ? (size_t)(mark - line.p) : 0;
    return size >= strlen("[x") ? (struct st_str){line.p, size - strlen("[x")} : ST_STR("- ");
}

static struct st_str name_of_block(struct st_view_call *c, size_t count)
{
    st_buf_reset(&c->text);
    st_buf_printf(&c->text, "<!-- block %zu -->", count);
    return keep_text(c);
}

void st_layout_lines_of(struct st_view_call *c, const struct st_queue_file *f,
                        struct st_layout_lines *out)
{
    size_t block_count = 0;
    size_t open_task = 0; /* whose notes may follow. Those behind a subtask count as prose. */
    for (size_t at = 0; at < f->line_count; at++) {
        const struct st_file_line *from = &f->lines[at];
        bool is_foreign = from->part == ST_PART_FOREIGN;
        bool continues_block = is_foreign && at > 0 && f->lines[at - 1].part == ST_PART_FOREIGN;
        if (from->part == ST_PART_MARKER || continues_block)
            continue;

        const struct st_file_task *task = from->task != 0 ? &f->tasks[from->task - 1] : NULL;
        bool is_known = task != NULL && task->fate == ST_FATE_KNOWN;
        struct st_layout_line line = {
            .kind = ST_LAYOUT_PROSE, .task = ST_STR(""), .text = from->text, .at = at};
        if (is_foreign) {
            line.kind = ST_LAYOUT_VIEW;
            line.text = name_of_block(c, ++block_count);
        } else if (is_known && from->part == ST_PART_TASK) {
            line.kind = ST_LAYOUT_TASK;
            line.task = task->number;
            line.text = bullet_of(from->text);
        } else if (is_known && from->task == open_task) {
            line.kind = ST_LAYOUT_NOTE;
            line.task = task->number;
        }
        open_task = line.task.n > 0 ? from->task : 0;
        st_layout_lines_add(c, out, line);
    }
}
