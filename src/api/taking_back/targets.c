/* targets.c - finds the targets, in one pass over the events since that time. */
#include "api/facts/facts.h"
#include "api/files/commands/file_take_back.h"
#include "api/files/commands/version_list.h"
#include "api/internal/saved_outcomes.h"
#include "api/taking_back/undo.h"
#include "engine/entries/entries.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/markdown/queue_layout.h"

#include <ctype.h>
#include <sys/param.h>

const char *st_taking_keep(struct st_taking *u, const char *text)
{
    const char *copy = st_arena_text(&u->arena, st_str_of(text));
    u->failed |= copy == NULL;
    return copy != NULL ? copy : "";
}

/* Lent by the arena. */
static struct st_str key_of(struct st_taking *u, const char *entity, const char *attribute,
                            const char *member)
{
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    st_buf_printf(&key, "%s\n%s\n%s", entity, attribute, member);
    u->failed |= key.failed;
    return st_str_of(st_taking_keep(u, st_buf_text(&key)));
}

struct st_taken_target *st_target_of_anybody(struct st_taking *u, const char *entity,
                                             const char *attribute, const char *member)
{
    size_t number = st_map_get(&u->map, ST_OF_TARGET, key_of(u, entity, attribute, member));
    return number != 0 ? &u->targets[number - 1] : NULL;
}

struct st_taken_target *st_target_find(struct st_taking *u, const char *entity,
                                       const char *attribute, const char *member)
{
    struct st_taken_target *t = st_target_of_anybody(u, entity, attribute, member);
    return t != NULL && t->first_ms != 0 ? t : NULL;
}

bool st_target_is_whole(const struct st_taken_target *t, enum st_entity_kind kind)
{
    return t->first_ms != 0 && t->attribute[0] == '\0' &&
           st_entity_kind(st_str_of(t->entity)) == kind;
}

bool st_taking_covers(const struct st_taking *u, const char *path)
{
    for (const struct st_map_entry *e = u->map.list; e < u->map.list + u->map.count; e++)
        if (e->scope == ST_OF_PLACE && st_path_is_at_or_below(path, e->text.p))
            return true;
    return false;
}

int st_taking_find_places(struct st_taking *u)
{
    if (u->request->paths[0] == NULL)
        *st_map_at(&u->map, ST_OF_PLACE, ST_STR("./")) = true;
    for (const char *const *path = u->request->paths; *path != NULL; path++) {
        char where[ST_PATH_SIZE];
        int code = st_files_find_place(u->s, *path, where);
        if (code != STRATA_OK)
            return code;

        bool is_missing = st_path_on_disk(u->s->dir, *path) == ST_DISK_NOTHING;
        if (is_missing && !u->request->only_queues && !st_path_has_history(u->s, *path))
            return st_lib_fail(u->s, ST_NOT_FOUND, "no shared file is or was at %s", where);
        *st_map_at(&u->map, ST_OF_PLACE, st_str_of(st_taking_keep(u, where))) = true;
    }
    u->covers_all = st_map_get(&u->map, ST_OF_PLACE, ST_STR("./")) && !u->request->only_queues;

    const struct st_file_list *files = &u->s->files->registry;
    for (const struct st_file_entry *e = files->list; e < files->list + files->count; e++) {
        const struct st_view *view = e->kind == ST_ENTRY_VIEW ? st_view_find(e->view.name) : NULL;
        bool is_queue = view == &st_view_queue || view == &st_view_adopted_queue;
        if (!is_queue || !st_taking_covers(u, e->path))
            continue;

        char layout[ST_LAYOUT_NAME_SIZE];
        st_layout_name(e->path, e->view.subject, layout);
        *st_map_at(&u->map, ST_OF_LAYOUT, st_str_of(st_taking_keep(u, layout))) =
            (size_t)(e - files->list) + 1;
        *st_map_at(&u->map, ST_OF_CHANNEL, st_str_of(st_taking_keep(u, e->view.subject))) = true;
        u->request->has_queue = true;
    }
    return STRATA_OK;
}

struct seen_write {
    const strata_event *event;
    uint64_t replica;
    bool is_selected, is_by_agent, is_undo;
};

static void note_write(struct st_taking *u, struct seen_write w, const char *entity,
                       const char *attribute, const char *member)
{
    size_t *number = st_map_at(&u->map, ST_OF_TARGET, key_of(u, entity, attribute, member));
    u->failed |= !st_grow(&u->targets, &u->cap, u->count + 1, sizeof *u->targets);
    if (u->failed)
        return;
    if (*number == 0) {
        u->targets[u->count] =
            (struct st_taken_target){st_taking_keep(u, entity), st_taking_keep(u, attribute),
                                     .member = st_taking_keep(u, member)};
        *number = ++u->count;
    }

    struct st_taken_target *t = &u->targets[*number - 1];
    uint64_t *latest_ms = w.is_selected ? &t->last_ms : &t->other_ms;
    uint64_t *authored_ms = w.is_selected ? &t->authored_ms : &t->other_authored_ms;
    *latest_ms = MAX(*latest_ms, w.event->time_ms);
    if (!w.is_undo)
        *authored_ms = MAX(*authored_ms, w.event->time_ms);
    if (t->other_authored_ms < t->authored_ms)
        t->earlier_ms = t->other_authored_ms;
    if (w.is_selected && (t->first_ms == 0 || w.event->time_ms < t->first_ms)) {
        t->first_ms = w.event->time_ms;
        t->replica = w.replica;
    }
    t->is_by_agent |= w.is_selected && w.is_by_agent;
}

bool st_belongs_to_state(const char *attribute)
{
    return st_text_lists(ST_STR("state result reason"), ' ', st_str_of(attribute));
}

/* The file had those tasks and lines before this replica adopted it as a queue, so they are no changes. */
static void forget_adoption(struct st_taking *u, uint64_t replica)
{
    for (struct st_taken_target *t = u->targets; t < u->targets + u->count; t++) {
        bool is_of_queue = t->entity[0] == '#' || strcmp(t->entity, ST_LAYOUT_ENTITY) == 0;
        if (is_of_queue && t->replica == replica)
            *t = (struct st_taken_target){t->entity, t->attribute, t->member,
                                          .other_ms = t->other_ms,
                                          .other_authored_ms = t->other_authored_ms};
    }
}

static void note_layout(struct st_taking *u, struct seen_write w)
{
    const strata_event *e = w.event;
    struct st_str name = st_str_of(e->attribute), member = st_str_of(e->value);
    if (st_map_get(&u->map, ST_OF_LAYOUT, st_take_until(&name, ' ')) == 0)
        return;
    note_write(u, w, e->entity, e->attribute, "");

    (void)st_take_until(&member, ' ');
    struct st_str owner = st_take_until(&member, ' ');
    struct st_taken_target *line = st_target_find(u, e->entity, e->attribute, "");
    if (line != NULL && w.is_selected && e->kind == STRATA_REMOVE && st_heading_level(member) > 0)
        line->heading_position = st_taking_keep(u, e->value);

    /* A note would go with its task. So whoever writes one has changed that task. */
    char task[ST_NUMBERED_SIZE + 2];
    snprintf(task, sizeof task, "#%.*s", (int)owner.n - 1, owner.p + 1);
    if (!w.is_selected && owner.n > 1 && tolower((unsigned char)owner.p[0]) == ST_LAYOUT_NOTE)
        note_write(u, w, task, "", "");
}

static int note_event(void *arg, const strata_event *e)
{
    struct st_taking *u = arg;
    struct st_change_origin origin = st_change_origin(e->agent, e->replica, e->id, e->time_ms);
    strcpy(origin.writer, st_event_presumed_writer(e));
    struct seen_write w = {e, origin.replica_id,
                           st_take_back_selects(u->request, &u->users, &origin),
                           st_git_user_of(&u->users, &origin) == NULL, st_event_is_undo(e)};

    struct st_str entity = st_str_of(e->entity);
    enum st_entity_kind kind = st_entity_kind(entity);
    bool is_file = kind == ST_ENTITY_DOCUMENT && !st_entity_is_file_data(e->entity);
    bool is_write = e->kind >= STRATA_SET && e->kind <= STRATA_REMOVE && !e->repeats;
    bool is_of_task = is_write && kind == ST_ENTITY_NUMBERED;
    bool is_editable =
        st_task_field_has(st_str_of(e->attribute), STRATA_FIELD_ON_UPDATE | STRATA_FIELD_LIST);
    bool is_report = e->kind == STRATA_SET && strcmp(e->attribute, "reported") == 0;
    bool is_field = is_of_task && (is_editable || is_report || st_belongs_to_state(e->attribute));
    bool is_comment = is_of_task && strcmp(e->attribute, "comment") == 0;
    bool is_fact = is_write && kind == ST_ENTITY_FACT && st_own_entity(entity) == NULL;
    bool is_mode = is_file && strcmp(e->attribute, ST_DOCUMENT_MODE) == 0;
    bool is_question = is_file && strstr(e->attribute, STRATA_MISSING_MARK) != NULL;
    bool is_adoption = is_file && e->kind == STRATA_ADD && strcmp(e->value, ST_PRESENCE_VIEW) == 0;

    if ((is_file && !is_mode) || is_field || is_comment)
        note_write(u, w, e->entity, "", "");
    if (is_field || is_mode || is_question || (is_fact && u->covers_all))
        note_write(u, w, e->entity, e->attribute, e->kind >= STRATA_ADD ? e->value : "");
    if (is_write && strcmp(e->entity, ST_LAYOUT_ENTITY) == 0)
        note_layout(u, w);
    if (is_adoption && w.is_selected)
        forget_adoption(u, w.replica);
    return u->failed ? STRATA_NO_MEMORY : STRATA_OK;
}

int st_own_times_note(void *arg, const strata_event *e)
{
    struct st_own_times *times = arg;
    if (st_text_starts(st_str_of(e->id), st_own_replica_id(times->s))) {
        times->first_ms = times->first_ms != 0 ? times->first_ms : e->time_ms;
        times->last_ms = e->time_ms;
    }
    return STRATA_OK;
}

int st_taking_find_targets(struct st_taking *u, uint64_t end)
{
    int code = st_git_users_read(u->s, &u->users);
    uint64_t after = end;
    for (uint64_t size = 64; code == STRATA_OK && after > 0; size += size / 4) {
        struct st_own_times times = {.s = u->s};
        uint64_t last = after;
        after -= MIN(after, size);
        code = st_events_between(u->s, after, last, st_own_times_note, &times);
        if (times.first_ms != 0 && times.first_ms < u->request->since_ms)
            break;
    }
    return code == STRATA_OK ? st_events_between(u->s, after, end, note_event, u) : code;
}

bool st_target_is_overwritten(const struct st_taken_target *t)
{
    return t->other_ms >= t->last_ms;
}

int st_taking_add_file(void *arg, const struct st_shared_file *file)
{
    struct st_taking *u = arg;
    char entity[ST_NAME_SIZE_MAX + 1];
    snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", file->path);
    strata_event change = {.time_ms = file->changed_ms, .attribute = ""};
    if (file->changed_ms >= u->request->since_ms)
        note_write(u, (struct seen_write){&change, .is_selected = true}, entity, "", "");
    return u->failed ? STRATA_NO_MEMORY : STRATA_OK;
}
