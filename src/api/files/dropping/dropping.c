/* dropping.c - chooses the checkpoint of each file, and the binary bytes that go. See dropping.h. */
#include "api/files/dropping/dropping.h"

#include "api/files/dropping/needed_versions.h"
#include "api/files/git/staging.h"
#include "api/files/recording/gate.h"
#include "api/files/recording/presence_write.h"
#include "api/files/saves/resending.h"
#include "api/files/update/locking.h"
#include "api/files/versions/blame.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "api/files/versions/stored_bytes.h"
#include "engine/store/log/snapshot_file.h"

#include <stdlib.h>
#include <sys/param.h>

void st_dropping_release(struct st_dropping *d)
{
    for (size_t i = 0; i < d->drops.count; i++) {
        st_vector_release(&d->drops.list[i].records);
        for (size_t k = 0; k < ST_STREAMS; k++)
            st_buf_release(&d->drops.list[i].streams[k]);
    }
    free(d->drops.list);
    st_removals_release(&d->removals);
    (void)st_map_release(&d->removed);
    (void)st_map_release(&d->shown);
    (void)st_map_release(&d->pointers);
    st_arena_reset(&d->arena);
}

/* NULL: out of memory. */
static struct st_drop *add_drop(struct st_dropping *d, struct st_str entity)
{
    struct st_drops *all = &d->drops;
    const char *name = st_arena_text(&d->arena, entity);
    if (name == NULL || !st_grow(&all->list, &all->cap, all->count + 1, sizeof *all->list))
        return NULL;

    struct st_drop *drop = &all->list[all->count++];
    *drop = (struct st_drop){st_str_of(name), .records.alloc = st_alloc_libc()};
    for (size_t i = 0; i < ST_STREAMS; i++)
        drop->streams[i] = st_buf_new();
    return drop;
}

static bool is_old(const struct st_dropping *d, uint64_t time_ms)
{
    return !st_log_is_young(&d->s->log, time_ms, d->until_ms);
}

/* Reads each tracked file, and passes it on outside a read. */
static int each_file(struct st_dropping *d,
                     int (*visit)(struct st_dropping *d, struct st_tracked *t))
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new(), entity = st_buf_new();
    int code = st_lib_begin(d->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(d->s, st_tracked_paths_below(d->s, "./", &paths));

    for (size_t at = 0; code == STRATA_OK && at < paths.n; at += strlen(paths.p + at) + 1) {
        st_buf_reset(&entity);
        st_buf_printf(&entity, ST_DOCUMENT_PREFIX "%s", paths.p + at);
        ST_AUTO(st_tracked_end)
        struct st_tracked t = st_tracked_begin_reading(d->s, st_buf_str(&entity));
        t.reads_recent = true;
        code = entity.failed ? st_lib_no_memory(d->s) : st_tracked_read(&t);
        if (code == STRATA_OK && t.now.edits > 0)
            code = visit(d, &t);
    }
    return code;
}

/* --- merges ----------------------------------------------------------------------------------- */

static int record_merge(struct st_dropping *d, struct st_tracked *t)
{
    bool has_several_tips = t->merge.parents.n > sizeof(struct st_dot);
    bool is_at_rest = is_old(d, MAX(t->now.latest.time_ms, t->presence.deleted_ms));
    bool awaits_answer = t->conflicts.count > 0 || t->merge.lacks_saves;
    if (!has_several_tips || !is_at_rest || awaits_answer || t->merge.is_dropped)
        return STRATA_OK;

    d->has_recorded = true;
    t->author = d->s->files->agent;
    t->is_screened = true; /* all its lines are shared already */
    return st_tracked_record_merge(t);
}

/* Another replica may bring a deleted file back, and must then send all of it. In an ephemeral clone, each request would be a push. */
static int prepare_file(struct st_dropping *d, struct st_tracked *t)
{
    int code = record_merge(d, t);
    bool may_go =
        st_tracked_is_deleted(t) && !t->merge.is_dropped && is_old(d, t->presence.deleted_ms);
    if (code != STRATA_OK || !may_go || t->presence.is_wanted)
        return code;
    if (st_log_is_ephemeral(&d->s->log) || !st_lib_knows_replica(d->s, NULL))
        return STRATA_OK;

    d->has_recorded = true;
    t->author = d->s->files->agent;
    st_tracked_request_text(t);
    return st_tracked_write(t);
}

int st_dropping_prepare(struct st_dropping *d)
{
    if (!st_files_find(d->s))
        return STRATA_OK;

    int code = st_files_begin(d->s);
    if (code != STRATA_OK)
        return code;

    code = each_file(d, prepare_file);
    st_git_stage_anew(d->s);
    d->s->files->removals.first_record.counter = 0; /* a repeated deletion is no new removal */
    code = st_files_end(d->s, code);
    return code == STRATA_OK ? strata_files_update(d->s, 0, NULL) : code;
}

/* --- the checkpoint --------------------------------------------------------------------------- */

/* The version at the cut's time is still a recent one, so it may become the checkpoint, but not go. */
static size_t age_at_cut(const struct st_dropping *d, struct st_saves *h)
{
    size_t found = 0;
    for (size_t age = 0; st_saves_reach(h, age); age++) {
        const struct st_save *save = st_saves_get(h, age);
        if (!st_vector_has(d->cut, save->dot) || !is_old(d, save->time.ms))
            found = age + 1;
    }
    return found;
}

static bool continues(const struct st_save *save)
{
    return (save->header.flags & ST_SAVE_CONTINUES) != 0;
}

/* The age from which on all saves are ancestors of each save up to `last`. */
static size_t age_of_common(struct st_saves *h, size_t last)
{
    size_t common = last;
    for (size_t age = 0; age <= last && st_saves_reach(h, age); age++)
        common = MAX(common, st_saves_ancestry(h, age).end);
    return common;
}

/* A checkpoint has seen all older saves. NULL: no save is old enough. */
static const struct st_save *find_checkpoint(struct st_saves *h, size_t oldest_kept)
{
    if (!st_saves_reach(h, oldest_kept))
        return NULL;

    /* A text can be built only if it descends from the checkpoint. That must hold for the kept versions, and for
     * all heads of their bases. Usually these ages are equal; they differ if saves have crossed. */
    size_t base = age_of_common(h, oldest_kept);
    size_t oldest_head_of_base = age_of_common(h, base);
    size_t age_min = age_of_common(h, oldest_head_of_base);

    for (size_t age = 0; st_saves_reach(h, age); age++) {
        const struct st_save *save = st_saves_get(h, age);
        if (save->count == 0) /* a save of release 0.1.0 needs all earlier ones */
            return NULL;
        if (age < age_min || (age > 0 && continues(h->list[age - 1])))
            continue;

        struct st_save_set ancestry = st_saves_ancestry(h, age);
        if (ancestry.end == age && st_sets_equal(st_saves_readable(h, ancestry), ancestry))
            return save;
    }
    return NULL;
}

/* If a later save has not seen the checkpoint, the next merges lack their base. Their saves stay only for the kept
 * versions, so the versions that can be shown begin with those. */
static uint64_t time_of_first_text(struct st_saves *h, const struct st_save *last,
                                   size_t oldest_kept)
{
    for (size_t age = 1; age < last->age; age++)
        if (!st_set_has(st_saves_ancestry(h, age), last->age))
            return MAX(h->list[age - 1]->time.ms, h->list[oldest_kept]->time.ms);
    return last->time.ms;
}

/* Two saves that record one merge add the same runs. The second must not bring back what the first has removed. */
static void keep_runs_of_later_saves(struct st_saves *h, const struct st_save *last)
{
    for (size_t age = 0; age < last->age; age++) {
        const struct st_save *save = st_saves_get(h, age);
        for (size_t i = 0; i < save->count; i++) {
            const struct st_run *r = st_document_run(&h->lines, save->list[i].run);
            if (r != NULL)
                h->lines.runs[r - h->lines.runs].is_added_again = true;
        }
    }
}

/* How many texts the saves from this age on have. */
static uint64_t count_versions(struct st_saves *h, size_t age)
{
    uint64_t count = 0;
    for (; st_saves_reach(h, age); age++)
        count += !continues(st_saves_get(h, age)) && !st_save_lacks_text(h->list[age]);
    return count;
}

static void encode_writers(struct st_saves *h, const struct st_save *last, struct st_drop *drop)
{
    ST_AUTO(st_vector_release) struct st_vector edits = {.alloc = st_alloc_libc()};
    for (size_t age = h->count; age-- > last->age;) {
        const struct st_save *save = st_saves_get(h, age);
        if (save->checkpoint != NULL) {
            st_saves_read_replaced(h, save, &drop->records, &edits);
            continue;
        }

        struct st_writer writer = save->dot.writer;
        uint64_t count = st_vector_get(&edits, writer) + save->edits - save->edits_before;
        if (!st_vector_raise(&edits, writer, count) ||
            !st_vector_raise(&drop->records, writer, save->dot.counter))
            st_saves_check(h, ST_NO_MEMORY);
    }

    for (size_t i = 0; i < edits.count; i++) {
        struct st_writer writer = edits.entries[i].writer;
        struct st_dot dot = {writer, st_vector_get(&drop->records, writer)};
        st_row_add_dot(&drop->streams[ST_STREAM_WRITERS], dot);
        st_buf_add_varint(&drop->streams[ST_STREAM_WRITERS], edits.entries[i].counter);
    }
}

/* Leaves h->lines at the checkpoint. */
static void encode_checkpoint(struct st_saves *h, const struct st_save *last, size_t oldest_kept,
                              struct st_drop *drop)
{
    drop->last = (struct st_run_id){last->dot, last->entry.op};
    drop->edits = last->edits;
    encode_writers(h, last, drop);
    if (!drop->is_deleted)
        st_saves_encode_authors(h, last, &drop->streams[ST_STREAM_AUTHORS]);

    const struct st_save *first = h->list[h->count - 1];
    struct st_checkpoint head = {.from_ms = first->checkpoint != NULL ? first->checkpoint->from_ms
                                                                      : first->time.ms,
                                 .until_ms = time_of_first_text(h, last, oldest_kept),
                                 .is_deleted = drop->is_deleted};
    keep_runs_of_later_saves(h, last);
    st_saves_show(h, st_saves_ancestry(h, last->age));
    st_document_sort(&h->lines);
    h->lines.edits = last->edits;
    st_saves_check(h, st_checkpoint_encode(&h->lines, &head, drop->streams));
    for (size_t i = 0; i < ST_STREAMS; i++)
        st_saves_check(h, drop->streams[i].failed ? ST_NO_MEMORY : ST_OK);
}

/* --- binary bytes ----------------------------------------------------------------------------- */

/* Several files and versions may share their bytes. */
enum pointer_use { USED_BY_DROPPED = 1, USED_BY_KEPT = 2 };

static void note_pointer(struct st_dropping *d, struct st_str line, enum pointer_use use)
{
    struct st_pointer pointer;
    if (!st_pointer_parse_line(line, &pointer))
        return;

    const char *entity = st_arena_text(&d->arena, st_str_of(st_pointer_part(pointer, 0).entity));
    *st_map_at(&d->pointers, 0, st_str_of(entity)) |= use;
    d->pointers.failed |= entity == NULL;
}

/* `drop` may be NULL. */
static void note_pointers(struct st_dropping *d, const struct st_saves *h,
                          const struct st_drop *drop)
{
    for (size_t i = 0; i < h->lines.run_count; i++) {
        const struct st_run *r = &h->lines.runs[i];
        bool is_older = drop != NULL && !r->is_absent;
        bool is_dropped = is_older && (drop->is_deleted || r->states[0] == ST_LINE_GONE);
        note_pointer(d, st_run_line(r, 0), is_dropped ? USED_BY_DROPPED : USED_BY_KEPT);
    }

    const struct st_conflicts *conflicts = &h->t->conflicts;
    for (size_t i = 0; i < conflicts->count; i++) {
        for (size_t k = 0; k < conflicts->list[i]->version_count; k++) {
            struct st_str answer = conflicts->list[i]->versions[k].answer;
            note_pointer(d, st_take_until(&answer, '\n'), USED_BY_KEPT);
        }
    }
}

static int drop_unused_bytes(struct st_dropping *d)
{
    for (size_t i = 0; i < d->pointers.count; i++) {
        const struct st_map_entry *bytes = &d->pointers.list[i];
        if (bytes->value == USED_BY_DROPPED && add_drop(d, bytes->text) == NULL)
            return st_lib_no_memory(d->s);
    }
    return d->pointers.failed ? st_lib_no_memory(d->s) : STRATA_OK;
}

/* --- all files -------------------------------------------------------------------------------- */

/* How many versions a checkpoint of that age replaces. */
static uint64_t count_replaced(struct st_saves *h, size_t age, bool is_deleted)
{
    uint64_t count = count_versions(h, age);
    bool keeps_one = count > 0 && !is_deleted && !st_save_lacks_text(h->list[age]);
    return count - keeps_one;
}

/* NULL: all versions stay. */
static const struct st_drop *choose_drop(struct st_dropping *d, struct st_saves *h)
{
    const struct st_tracked *t = h->t;
    size_t age = age_at_cut(d, h);
    bool was_deleted = age == 0 && st_tracked_is_deleted(t) && is_old(d, t->presence.deleted_ms);
    uint64_t old_count = count_replaced(h, age, was_deleted);
    if (old_count == 0)
        return NULL;

    struct st_needed_version needed = st_needed_version_of(d, h);
    size_t oldest_kept = MAX(age, needed.age);
    const struct st_save *last = find_checkpoint(h, oldest_kept);
    bool drops_all = was_deleted && needed.reason == NULL && last != NULL && last->age == 0;
    uint64_t count = last != NULL ? count_replaced(h, last->age, drops_all) : 0;

    bool is_needed = needed.reason != NULL && (needed.age > age || was_deleted);
    if (count < old_count && d->report->kept != NULL)
        d->report->kept(d->report->arg, st_tracked_name(t), old_count - count,
                        is_needed ? needed.reason : "a merge of concurrent edits");
    if (count == 0)
        return NULL;

    struct st_drop *drop = add_drop(d, st_str_of(t->entity));
    if (drop == NULL) {
        st_saves_check(h, ST_NO_MEMORY);
        return NULL;
    }
    drop->is_deleted = drops_all || st_save_lacks_text(last);
    encode_checkpoint(h, last, oldest_kept, drop);

    /* A record without edits, such as the deletion, may have stored a conflict too. */
    if (drops_all && !st_vector_join(&drop->records, d->cut))
        st_saves_check(h, ST_NO_MEMORY);

    d->report->files++;
    d->report->versions += count;
    return drop;
}

static int choose_for_file(struct st_dropping *d, struct st_tracked *t)
{
    int code = st_lib_begin(d->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, UINT64_MAX);
    (void)st_saves_load_lines(&h, 0);
    note_pointers(d, &h, choose_drop(d, &h));
    return st_lib_end_with(d->s, h.code);
}

static int compare_entities(const void *a, const void *b)
{
    const struct st_drop *x = a, *y = b;
    return st_str_compare(x->entity, y->entity);
}

enum st_code st_dropping_choose(void *dropping, const struct st_vector *cut)
{
    struct st_dropping *d = dropping;
    d->cut = cut;
    int code = st_needed_versions_read(d);
    if (code == STRATA_OK)
        code = each_file(d, choose_for_file);
    if (code == STRATA_OK)
        code = drop_unused_bytes(d);
    if (code != STRATA_OK)
        return st_fail(&d->s->log.fault, code, "no version was dropped: %s", d->s->error.message);

    if (d->drops.count > 1)
        qsort(d->drops.list, d->drops.count, sizeof *d->drops.list, compare_entities);
    return ST_OK;
}
