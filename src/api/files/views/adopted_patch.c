/* adopted_patch.c - see adopted_patch.h. */
#include "api/files/views/adopted_patch.h"

#include "api/facts/facts.h"
#include "api/files/views/views.h"

#include <inttypes.h>

/* A command makes about ten. */
#define EVENTS_MAX 1024

static struct st_pathname note_path(const struct st_queue_update *u)
{
    return st_path_in(u->s->files->home, "queue-shown-%016" PRIx64,
                      st_checksum(u->e->path, strlen(u->e->path)));
}

void st_adopted_patch_note(const struct st_queue_update *u, const char *name)
{
    const struct st_queue_shown *shown = &u->shown;
    (void)st_file_print(note_path(u).text, ST_FILE_OVERWRITE,
                        "%s %" PRIu64 " %" PRIu64 " %" PRIu64 " %d\n", name, shown->history,
                        shown->cursor, shown->version, shown->has_state_sections);
}

/* False: there is no note on the latest version. */
static bool read_note(const struct st_queue_update *u, struct st_queue_shown *out)
{
    char text[128];
    (void)st_file_head(note_path(u).text, text, sizeof text);

    struct st_str rest = st_str_of(text);
    uint64_t has_state_sections = 0;
    uint64_t *numbers[] = {&out->history, &out->cursor, &out->version, &has_state_sections};
    bool is_read = st_take_text(&rest, u->e->view.rendering);
    for (size_t i = 0; is_read && i < sizeof numbers / sizeof *numbers; i++)
        is_read = st_take_text(&rest, " ") && st_take_decimal(&rest, UINT64_MAX, numbers[i]);

    out->has_state_sections = has_state_sections != 0;
    return is_read && st_take_text(&rest, "\n");
}

/* Cursors can be compared only within one epoch, and on one base of the index. */
static uint64_t name_history(strata *s)
{
    struct st_index_base base = st_index_base(s->index);
    const uint64_t parts[] = {st_log_writer(&s->log).epoch, base.generation, base.events};
    return st_checksum(parts, sizeof parts);
}

/* The numbers are lent by the arena. False: more than the lines of tasks may have changed. */
static bool add_task_of_event(strata *s, uint64_t cursor, struct st_arena *arena,
                              struct st_map *tasks)
{
    struct st_past_op past;
    if (st_history_read(s, st_entry_of_cursor(st_index_base(s->index), cursor), &past) != ST_OK)
        return false;

    const struct st_op *op = &past.record.ops[past.entry.op];
    if (!st_view_adopted_queue.shows(op))
        return op->kind != ST_OP_UNKNOWN;

    /* Markdown may read a new title in another way. */
    struct st_str number = op->entity;
    if (!st_take_text(&number, "#") || st_str_equal(op->attribute, ST_STR("title")))
        return false;

    number.p = st_arena_text(arena, number);
    if (number.p != NULL)
        *st_map_at(tasks, 0, number) = true;
    return number.p != NULL;
}

/* Within a read. */
static bool patch_since(struct st_queue_update *u, struct st_queue_shown last)
{
    strata *s = u->s;
    uint64_t now = u->shown.cursor;
    if (last.history != u->shown.history || last.cursor > now || now - last.cursor > EVENTS_MAX)
        return false;

    ST_AUTO(st_arena_reset) struct st_arena arena = {NULL};
    struct st_map tasks = {0};
    bool is_patched = true;
    for (uint64_t cursor = last.cursor + 1; is_patched && cursor <= now; cursor++)
        is_patched = add_task_of_event(s, cursor, &arena, &tasks);
    for (size_t i = 0; i < s->held.count; i++)
        *st_map_at(&tasks, 0, st_str_of(s->held.list[i].entity + 1)) = true;

    struct st_view_source source = st_view_source(s, u->e->view.subject);
    struct st_queue_changes changes = {&tasks, last.version, last.has_state_sections};
    is_patched = is_patched && !tasks.failed &&
                 st_queue_file_patch(&source, &u->latest.kept, changes, u->next->version);
    st_map_release(&tasks);

    u->shown.version = last.version + 1;
    u->shown.has_state_sections = last.has_state_sections;
    return is_patched;
}

int st_adopted_patch(struct st_queue_update *u, bool may_patch, bool *is_patched)
{
    strata *s = u->s;
    *is_patched = false;
    int code = st_view_begin(s, &st_view_adopted_queue);
    if (code != STRATA_OK)
        return code;

    struct st_queue_shown last;
    u->shown = (struct st_queue_shown){name_history(s), .cursor = st_index_cursor(s->index)};
    *is_patched = may_patch && read_note(u, &last) && patch_since(u, last);
    return st_lib_end_with(s, ST_OK);
}
