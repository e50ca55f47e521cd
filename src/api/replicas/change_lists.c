/* change_lists.c - which files, tasks, messages and facts the records between two version vectors change. */
#include "api/replicas/replicas.h"

#include "api/facts/facts.h"
#include "api/files/commands/differences.h"
#include "base/util/hash_map.h"
#include "engine/causal/task.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/store/log/log_search.h"

#include <stdio.h>

/* Opening a writer's log takes about as long as reading so many records. */
#define RECORDS_PER_WRITER 20

/* --- reading records -------------------------------------------------------------------------- */

void st_record_reading_begin(struct st_record_reading *r, strata *s, struct st_dot after)
{
    struct st_log *log = &s->log;
    st_record_scratch_init(&r->scratch, log->alloc);
    r->is_open =
        st_log_reader_open(&r->reader, log->env, log->alloc, log->dir, after.writer) == ST_OK;

    /* If that record is archived, the next one may still begin a segment. */
    if (r->is_open && after.counter > 0 && st_log_reader_behind(&r->reader, after.counter) != ST_OK)
        r->is_open = st_log_reader_find(&r->reader, after.counter + 1) == ST_OK;
    r->reader.scratch = &r->scratch;
}

bool st_record_reading_next(struct st_record_reading *r)
{
    struct st_str line;
    return r->is_open && st_log_reader_next(&r->reader, &line, &r->record) == ST_OK;
}

void st_record_reading_end(struct st_record_reading *r)
{
    st_log_reader_close(&r->reader);
    st_record_scratch_release(&r->scratch);
}

bool st_record_is_change(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (r->ops[i].kind != ST_OP_SEEN && r->ops[i].kind != ST_OP_VERSION)
            return true;
    return false;
}

/* --- collecting ------------------------------------------------------------------------------- */

/* The values of the map of entities. */
enum { WAS_CHANGED = 1, WAS_DELETED = 2 };

struct collecting {
    strata *s;
    struct st_change_summary *out;
    uint64_t records_left;
    bool checks_disk;
    struct st_str unrecorded;
    struct st_arena names;
    struct st_map entities; /* files, tasks and messages */
    struct st_map facts;    /* by the checksum of entity and attribute */
    bool failed;
};

static void note_entity(struct collecting *k, struct st_str entity, size_t how)
{
    size_t before = st_map_get(&k->entities, 0, entity);
    if (before == 0)
        entity.p = st_arena_text(&k->names, entity);
    if (entity.p == NULL)
        k->failed = true;
    else
        *st_map_at(&k->entities, 0, entity) = before | how;
}

static void note_fact(struct collecting *k, const struct st_op *op)
{
    const uint64_t parts[] = {st_checksum(op->entity.p, op->entity.n),
                              st_checksum(op->attribute.p, op->attribute.n)};
    *st_map_at(&k->facts, (size_t)st_checksum(parts, sizeof parts), ST_STR("")) = 1;
}

static void note_operation(struct collecting *k, const struct st_op *op)
{
    struct st_str entity = op->entity;
    bool is_for_strata = entity.n == 0 || st_own_entity(entity) != NULL ||
                         st_text_starts(entity, ST_FILE_DATA_PREFIX);
    if (is_for_strata)
        return;

    enum st_entity_kind kind = st_entity_kind(entity);
    bool is_folder = kind == ST_ENTITY_DOCUMENT && entity.p[entity.n - 1] == '/';
    bool deletes = op->kind == ST_OP_ADD && st_text_starts(op->value, ST_PRESENCE_DELETED);
    if (kind == ST_ENTITY_FACT || op->kind == ST_OP_COUNT)
        note_fact(k, op);
    else if (!is_folder)
        note_entity(k, entity, deletes ? WAS_DELETED : WAS_CHANGED);
}

static void note_record(struct collecting *k, const struct st_record *r)
{
    if (!st_record_is_change(r))
        return;

    if (k->out->count == 0 || r->time.ms < k->out->oldest_ms)
        k->out->oldest_ms = r->time.ms;
    k->out->count++;
    for (size_t i = 0; i < r->op_count; i++)
        note_operation(k, &r->ops[i]);
}

static void note_unrecorded(struct collecting *k)
{
    for (struct st_str rest = k->unrecorded; rest.n > 0;) {
        char entity[sizeof ST_DOCUMENT_PREFIX + ST_FILE_PATH_MAX];
        (void)snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s",
                       st_take_until(&rest, '\0').p);
        note_entity(k, st_str_of(entity), WAS_CHANGED);
        k->out->count++;
        k->out->unrecorded++;
    }
}

static bool may_read(struct collecting *k, uint64_t records)
{
    if (k->records_left < records)
        k->out->is_partial = true;
    else
        k->records_left -= records;
    return !k->out->is_partial;
}

/* Returns the counter of the last record that it has read. */
static uint64_t read_records(struct collecting *k, struct st_dot after, uint64_t last)
{
    ST_AUTO(st_record_reading_end) struct st_record_reading r;
    st_record_reading_begin(&r, k->s, after);
    uint64_t counter = after.counter;
    while (counter < last && may_read(k, 1) && st_record_reading_next(&r)) {
        note_record(k, &r.record);
        counter++;
    }
    return counter;
}

/* --- naming ----------------------------------------------------------------------------------- */

/* Returns the entry for the name, or NULL if the list only counts it. */
static struct st_changed *list_add(struct collecting *k, struct st_changed_list *list,
                                   struct st_str name)
{
    struct st_arena *arena = &k->s->arena;
    if (list->count == 0)
        list->named = st_arena_take(arena, ST_CHANGES_NAMED_MAX * sizeof *list->named);
    k->failed |= list->named == NULL;
    list->count++;
    if (k->failed || list->count > ST_CHANGES_NAMED_MAX)
        return NULL;

    struct st_changed *entry = &list->named[list->count - 1];
    *entry = (struct st_changed){.name = st_arena_text(arena, name), .title = ""};
    k->failed |= entry->name == NULL;
    return entry;
}

/* A later edit may have brought the file back. */
static bool is_deleted(strata *s, struct st_str entity)
{
    const struct st_kv *kv = st_index_kv(s->index);
    ST_AUTO(st_document_release) struct st_document text = {0};
    struct st_file_presence presence;
    return st_file_presence_read(kv, entity, &s->read, &presence) == ST_OK &&
           st_document_read(kv, entity, UINT64_MAX, s->log.alloc, &text) == ST_OK &&
           st_document_is_deleted(&text, &presence);
}

/* The entity ends with a NUL. */
static void list_file(struct collecting *k, const struct st_map_entry *file)
{
    struct st_str path = file->text;
    (void)st_take_text(&path, ST_DOCUMENT_PREFIX);
    bool is_gone = (file->value & WAS_DELETED) != 0 && is_deleted(k->s, file->text);
    const char *why = k->checks_disk ? st_file_why_unwritten(k->s, path.p, is_gone) : NULL;
    if (why == NULL) {
        (void)list_add(k, is_gone ? &k->out->deleted_files : &k->out->files, path);
        return;
    }

    struct st_changed *entry = list_add(k, &k->out->unwritten_files, path);
    if (entry != NULL)
        entry->title = why;
}

/* The entity ends with a NUL. */
static void list_task_or_message(struct collecting *k, struct st_str entity)
{
    ST_AUTO(st_buf_release) struct st_buf row = st_buf_new();
    struct st_task task;
    if (st_task_read(st_index_kv(k->s->index), entity, &row, &task) != ST_OK)
        return;
    if (task.is_message) {
        k->out->messages++;
        return;
    }

    struct st_attribute title;
    struct st_changed *entry = list_add(k, &k->out->tasks, st_str_of(entity.p + 1));
    if (entry == NULL || st_fact_read(k->s, entity.p, "title", &title) != ST_OK ||
        title.shown == title.count)
        return;
    entry->title = st_arena_text(&k->s->arena, title.items[title.shown].value);
    k->failed |= entry->title == NULL;
}

static enum st_code collect(struct collecting k, const struct st_vector *part,
                            const struct st_vector *all)
{
    struct st_change_summary *out = k.out;
    *out = (struct st_change_summary){0};
    for (size_t i = 0; i < all->count; i++) {
        struct st_vector_entry end = all->entries[i];
        struct st_dot after = {end.writer, st_vector_get(part, end.writer)};
        if (after.counter >= end.counter || !may_read(&k, RECORDS_PER_WRITER))
            continue;

        uint64_t reached = read_records(&k, after, end.counter);
        if (!out->is_partial)
            out->archived += end.counter - reached;
    }
    note_unrecorded(&k);

    for (size_t i = 0; i < k.entities.count; i++) {
        const struct st_map_entry *entity = &k.entities.list[i];
        if (st_entity_kind(entity->text) == ST_ENTITY_DOCUMENT)
            list_file(&k, entity);
        else
            list_task_or_message(&k, entity->text);
    }
    out->facts = k.facts.count;

    k.failed |= !st_map_release(&k.entities);
    k.failed |= !st_map_release(&k.facts);
    st_arena_reset(&k.names);
    return k.failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_changes_between(strata *s, const struct st_vector *part,
                                const struct st_vector *all, uint64_t records_max,
                                struct st_change_summary *out)
{
    return collect((struct collecting){.s = s, .out = out, .records_left = records_max}, part, all);
}

enum st_code st_changes_received(strata *s, const struct st_vector *part,
                                 const struct st_vector *all, uint64_t records_max,
                                 struct st_change_summary *out)
{
    struct collecting k = {.s = s, .out = out, .records_left = records_max, .checks_disk = true};
    return collect(k, part, all);
}

enum st_code st_changes_unsent(strata *s, const struct st_vector *sent, const struct st_vector *own,
                               struct st_str unrecorded, struct st_change_summary *out)
{
    struct collecting k = {
        .s = s, .out = out, .records_left = ST_STATE_RECORDS_MAX, .unrecorded = unrecorded};
    return collect(k, sent, own);
}
