/*
 * pending_conflicts.c - lists the open conflicts of all tracked files. See conflict_items.h.
 *
 * Looking at every file would slow each `status`. So a note of the index names the files that had a conflict, and
 * up to which event that holds. Only those files are looked at, with the ones that have later events or a pending row.
 */
#include "api/files/conflicts/pending_conflicts.h"

#include "api/facts/facts.h"
#include "api/files/versions/conflict_items.h"
#include "api/files/versions/item_values.h"
#include "api/files/versions/older_releases/crdt_conflicts.h"
#include "api/files/versions/presence.h"
#include "engine/store/index/index_notes.h"

#include <stdio.h>
#include <stdlib.h>

/* Writing the note costs about as much as reading so many events again. */
#define EVENTS_UNNOTED_MAX 32
/* With more events, it is cheaper to ask each file whether it has one. */
#define EVENTS_READ_MAX 1024

bool st_is_file_conflict(struct st_str entity, struct st_str attribute)
{
    return st_is_merge_item(entity, attribute) || st_is_crdt_conflict(entity, attribute);
}

static enum st_code read_conflicts(struct st_tracked *t, struct st_buf *notes)
{
    enum st_code code = st_tracked_load_facts(t);
    return code == ST_OK ? st_file_merge_read(t, notes) : code;
}

bool st_file_has_conflict(strata *s, const char *path)
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    struct st_tracked t = st_tracked_begin_unlisted(s, path);
    bool has_conflict = read_conflicts(&t, NULL) == ST_OK && t.conflicts.count > 0;
    st_tracked_end(&t);
    st_lib_end(s);
    return has_conflict;
}

/* --- the files to look at --------------------------------------------------------------------- */

struct tracked_conflict_search {
    strata *s;
    struct st_conflict_keys *out;
    struct st_map files;     /* their entities */
    struct st_map crdt_rows; /* from an id and an entity to an index of `crdt_keys`, plus one */
    struct st_buf crdt_keys; /* struct st_str */
    bool failed;
};

static struct st_str keep(struct tracked_conflict_search *search, struct st_str text)
{
    const char *copy = st_arena_text(&search->out->arena, text);
    search->failed |= copy == NULL;
    return copy != NULL ? (struct st_str){copy, text.n} : ST_STR("");
}

static void add_file(struct tracked_conflict_search *search, struct st_str entity)
{
    if (st_map_get(&search->files, 0, entity) == 0)
        *st_map_at(&search->files, 0, keep(search, entity)) = 1;
}

static enum st_code add_file_of_row(void *arg, struct st_str key, struct st_str value)
{
    struct tracked_conflict_search *search = arg;
    struct st_str entity, attribute, kept = keep(search, key);
    (void)value;
    if (!st_key_split(kept, &entity, &attribute) || !st_is_file_conflict(entity, attribute))
        return ST_OK;

    search->out->row_count++;
    add_file(search, entity);
    if (st_is_crdt_conflict(entity, attribute)) {
        st_buf_add(&search->crdt_keys, &kept, sizeof kept);
        *st_map_at(&search->crdt_rows, st_conflict_id(entity, attribute), entity) =
            search->crdt_keys.n / sizeof kept;
    }
    return ST_OK;
}

/* The first edit of a file cannot make a conflict. */
static enum st_code add_file_of_entry(struct tracked_conflict_search *search, uint64_t number)
{
    struct st_past_op past;
    enum st_code code = st_index_entry(search->s->index, number, &past.entry);
    if (code != ST_OK || past.entry.previous == 0)
        return code;

    code = st_history_read(search->s, number, &past);
    if (code == ST_OK && past.record.ops[past.entry.op].kind == ST_OP_EDIT)
        add_file(search, past.record.ops[past.entry.op].entity);
    return code;
}

static enum st_code add_files_edited_after(struct tracked_conflict_search *search, uint64_t cursor)
{
    strata *s = search->s;
    struct st_index_base base = st_index_base(s->index);
    uint64_t after = cursor >= base.events ? st_entry_of_cursor(base, cursor) : 0;
    uint64_t last = st_entry_of_cursor(base, st_index_cursor(s->index));
    enum st_code code = ST_OK;
    if (last - after <= EVENTS_READ_MAX) {
        for (uint64_t number = after + 1; code == ST_OK && number <= last; number++)
            code = add_file_of_entry(search, number);
        return code;
    }

    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    code = st_tracked_paths_below(s, "./", &paths);
    for (size_t at = 0; code == ST_OK && at < paths.n; at += strlen(paths.p + at) + 1) {
        char entity[ST_NAME_SIZE_MAX + 1];
        uint64_t newest = 0;
        snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", paths.p + at);
        code = st_history_newest(s, st_str_of(entity), ST_STR(ST_DOCUMENT_TEXT), &newest);
        if (code == ST_OK && newest > after)
            code = add_file_of_entry(search, newest);
    }
    return code;
}

/* The note has the number of the merge rules, a cursor, and the entities. Returns the cursor; 0: there is none. */
static uint64_t add_noted_files(struct tracked_conflict_search *search)
{
    const struct st_kv *kv = st_index_kv(search->s->index);
    struct st_str note, entity;
    uint64_t rules, cursor;
    bool is_usable = kv->get(kv->ctx, ST_STR(ST_NOTES_OF_MERGES), &note) == ST_OK &&
                     st_row_take_u64(&note, &rules) && st_row_take_u64(&note, &cursor) &&
                     rules == ST_MERGE_CACHE && cursor <= st_index_cursor(search->s->index);
    while (is_usable && st_row_take_name(&note, &entity))
        add_file(search, entity);
    return is_usable ? cursor : 0;
}

/* --- the list --------------------------------------------------------------------------------- */

/* A conflict of the CRDT is listed under its own row. */
static void add_key(struct tracked_conflict_search *search, struct st_str entity,
                    const struct st_conflict *c, size_t position)
{
    ST_AUTO(st_buf_release) struct st_buf attribute = st_buf_new(), key = st_buf_new();
    struct st_conflict_keys *out = search->out;
    st_item_add_attribute(c, &attribute);
    st_key_pending(&key, entity, st_buf_str(&attribute));
    search->failed |= attribute.failed || key.failed ||
                      !st_grow(&out->list, &out->cap, out->count + 1, sizeof *out->list);
    if (search->failed)
        return;

    const struct st_str *crdt_keys = (void *)search->crdt_keys.p;
    size_t row =
        st_map_get(&search->crdt_rows, st_conflict_id(entity, st_buf_str(&attribute)), entity);
    struct st_str text = row != 0 ? crdt_keys[row - 1] : keep(search, st_buf_str(&key));
    out->list[out->count++] = (struct st_conflict_key){text, position};
}

static enum st_code add_keys(struct tracked_conflict_search *search, struct st_tracked *t)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    bool needs_text = search->out->follow_text && t->conflicts.count > 1;
    enum st_code code = needs_text ? st_file_history_read(t, UINT64_MAX) : ST_OK;
    if (code == ST_OK && needs_text)
        st_document_text(&t->text, &text);

    for (size_t i = 0; code == ST_OK && i < t->conflicts.count; i++) {
        struct st_conflict *c = t->conflicts.list[i];
        add_key(search, st_str_of(t->entity), c, st_conflict_position(c, st_buf_str(&text)));
    }
    return text.failed ? ST_NO_MEMORY : code;
}

static enum st_code search_files(struct tracked_conflict_search *search, struct st_buf *notes)
{
    strata *s = search->s;
    const struct st_kv *kv = st_index_kv(s->index);
    uint64_t noted = add_noted_files(search), cursor = st_index_cursor(s->index);
    enum st_code code =
        kv->scan(kv->ctx, ST_STR("p" ST_DOCUMENT_PREFIX), ST_STR(""), add_file_of_row, search);
    if (code == ST_OK)
        code = add_files_edited_after(search, noted);

    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    st_row_add_u64(&note, ST_MERGE_CACHE);
    st_row_add_u64(&note, cursor);
    for (size_t i = 0; code == ST_OK && i < search->files.count; i++) {
        struct st_str entity = search->files.list[i].text;
        ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_reading(s, entity);
        code = read_conflicts(&t, notes);
        if (code == ST_OK)
            code = add_keys(search, &t);
        if (t.conflicts.count > 0)
            st_row_add_name(&note, entity);
    }

    search->failed |= note.failed || search->crdt_keys.failed;
    if (code != ST_OK || cursor - noted <= EVENTS_UNNOTED_MAX)
        return code;
    return st_row_list_add(notes, ST_STR(ST_NOTES_OF_MERGES), st_buf_str(&note));
}

static enum st_code note_any_row(void *is_found, struct st_str key, struct st_str value)
{
    (void)key;
    (void)value;
    *(bool *)is_found = true;
    return ST_SCAN_STOP;
}

static int compare_keys(const void *a, const void *b)
{
    const struct st_conflict_key *x = a, *y = b;
    bool is_same_file = strcmp(x->text.p, y->text.p) == 0; /* a NUL follows the entity */
    if (is_same_file && x->position != y->position)
        return x->position < y->position ? -1 : 1;
    return st_str_compare(x->text, y->text);
}

/* Sets *other_count to the number of the pending rows that are about something else. */
static enum st_code read_keys(strata *s, struct st_conflict_keys *out, uint64_t *other_count)
{
    ST_AUTO(st_buf_release) struct st_buf notes = st_buf_new();
    struct tracked_conflict_search search = {s, out, .crdt_keys = st_buf_new()};
    const struct st_kv *kv = st_index_kv(s->index);
    bool has_files = false;
    enum st_code code =
        kv->scan(kv->ctx, ST_STR("f" ST_DOCUMENT_PREFIX), ST_STR(""), note_any_row, &has_files);
    if (code == ST_OK && has_files)
        code = search_files(&search, &notes);
    search.failed |= !st_map_release(&search.files);
    search.failed |= !st_map_release(&search.crdt_rows);
    st_buf_release(&search.crdt_keys);
    if (code != ST_OK || search.failed)
        return search.failed ? ST_NO_MEMORY : code;

    struct st_index_totals totals;
    st_index_totals(s->index, &totals);
    *other_count = totals.pending - out->row_count;
    if (out->count > 0)
        qsort(out->list, out->count, sizeof *out->list, compare_keys);
    return st_file_merge_store_notes(s, &notes);
}

enum st_code st_conflict_keys_read(strata *s, struct st_conflict_keys *out)
{
    return read_keys(s, out, &(uint64_t){0});
}

void st_conflict_keys_release(struct st_conflict_keys *keys)
{
    free(keys->list);
    st_arena_reset(&keys->arena);
    st_tracked_end(&keys->file);
    (void)st_map_release(&keys->places);
}

enum st_code st_conflicts_count(strata *s, uint64_t *count)
{
    ST_AUTO(st_conflict_keys_release) struct st_conflict_keys keys = {0};
    *count = 0;
    enum st_code code = read_keys(s, &keys, count);
    *count += keys.count;
    return code;
}

/* --- one conflict ----------------------------------------------------------------------------- */

/* The write that stands for a version: its stored candidate, or else the head that it stems from. */
static struct st_item write_of(const struct st_tracked *t, const struct st_attribute *stored,
                               const struct st_conflict *c, const struct st_version *v)
{
    ST_AUTO(st_buf_release) struct st_buf candidate = st_buf_new();
    st_item_add_candidate(c, v, &candidate);
    const struct st_item *found = st_item_find(stored, st_buf_str(&candidate));
    if (found != NULL)
        return *found;

    struct st_item head = {.dot = t->now.latest.id.dot, .time.ms = v->author.time_ms};
    const struct st_dot *parents = (const void *)t->merge.parents.p;
    for (size_t i = 0; i < t->merge.parents.n / sizeof *parents; i++)
        if (parents[i].writer.replica == v->author.replica)
            head.dot = parents[i];
    return head;
}

static enum st_code present_versions(struct st_tracked *t, struct st_str attribute,
                                     const struct st_conflict *c, strata_pending *p)
{
    strata *s = t->s;
    struct st_attribute stored;
    strata_item *list = st_arena_take(&s->arena, c->version_count * sizeof *list);
    enum st_code code = st_attribute_read(st_index_kv(s->index), st_str_of(t->entity), attribute,
                                          &s->read, &stored);
    p->items = list;
    for (p->count = 0; code == ST_OK && p->count < c->version_count; p->count++) {
        const struct st_version *v = &c->versions[p->count];
        struct st_item item = write_of(t, &stored, c, v);
        item.value = st_item_text_of(&t->conflicts, c, v);
        item.kind = item.value.n > 0 ? ST_ITEM_VALUE : ST_ITEM_ABSENT;
        item.agent = v->author.agent;
        if (list == NULL || t->conflicts.failed || !st_lib_item(s, &item, &list[p->count]))
            return ST_NO_MEMORY;

        list[p->count].shown = v->is_kept;
        if (v->author.replica != 0) {
            list[p->count].replica = st_lib_replica_name(s, v->author.replica);
            list[p->count].time_ms = v->author.time_ms;
        }
    }
    return code;
}

/* The keys are sorted, so a listing decodes each file once. */
static enum st_code turn_to_file(strata *s, struct st_conflict_keys *keys, struct st_str entity)
{
    if (st_str_equal(entity, st_str_of(keys->file.entity)))
        return ST_OK;

    st_tracked_end(&keys->file);
    (void)st_map_release(&keys->places);
    keys->file = st_tracked_begin_reading(s, entity);
    keys->places = (struct st_map){0};
    enum st_code code = read_conflicts(&keys->file, NULL);
    for (size_t place = keys->file.conflicts.count; place > 0; place--)
        *st_map_at(&keys->places, st_tracked_conflict_id(&keys->file, place - 1), ST_STR("")) =
            place;
    return keys->places.failed ? ST_NO_MEMORY : code;
}

enum st_code st_file_conflict_present(strata *s, struct st_conflict_keys *keys,
                                      struct st_str attribute, struct st_pending_entry *entry)
{
    strata_pending *p = &entry->item;
    struct st_str entity = st_str_of(p->entity);
    enum st_code code = turn_to_file(s, keys, entity);
    size_t place = st_map_get(&keys->places, st_conflict_id(entity, attribute), ST_STR(""));
    if (code != ST_OK || place == 0)
        return code == ST_OK ? ST_NOT_FOUND : code;

    const struct st_conflict *c = keys->file.conflicts.list[place - 1];
    entry->original = st_text_trim(c->original, "\n");
    entry->context = st_text_trim(c->context, "\n");
    if (st_is_crdt_conflict(entity, attribute))
        return st_crdt_conflict_present(s, attribute, p);

    bool names_place = c->kind == ST_CONFLICT_JSON || c->kind == ST_CONFLICT_HEADING;
    if (names_place)
        p->attribute = st_arena_text(
            &s->arena, st_text_cut(attribute, attribute.n - strlen(STRATA_MERGE_MARK)));
    return p->attribute != NULL ? present_versions(&keys->file, attribute, c, p) : ST_NO_MEMORY;
}
