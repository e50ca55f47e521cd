/*
 * removal_review.c - before the lock of a worktree is released, reports what was removed under it.
 *
 * The removals are read from the log, so it does not matter which code has recorded them. After a
 * process has died, the next one reads from the time of its mark (st_files_busy()).
 */
#include "api/files/removals/removal_review.h"

#include "api/facts/facts.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/grant_marks.h"
#include "api/files/recording/appending.h"
#include "api/files/removals/removal_repair.h"
#include "api/files/removals/removal_skills.h"
#include "api/files/removals/removal_undo.h"
#include "api/files/rules/skill_links.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/stored_text.h"
#include "base/os/trace.h"
#include "engine/eventual/merge_items.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Deletions this long before a mass deletion is put on hold are taken for its start. Milliseconds. */
#define HOLD_WINDOW_MS 30000
/* A script may drain a folder every few minutes. The history has the earlier removals too. */
#define MEANT_ITEMS_MAX 20

struct removal_review {
    strata *s;
    uint64_t replica, now_ms;
    uint64_t meant_ms; /* since when removals are meant, as under a lock or key; 0: these are not */
    struct st_removals found; /* the first `fresh_count` happened under this lock */
    size_t fresh_count;
    struct st_removals links; /* to skills, under this lock */
    bool has_deletion;
    struct st_map places;           /* from a path to its index in `found`, plus one */
    struct st_removal_texts *texts; /* of those */
    struct st_judged_file *files;   /* those, then the other files of the worktree */
    size_t file_count;
};

static void review_release(struct removal_review *v)
{
    for (size_t i = 0; v->texts != NULL && i < v->found.count; i++)
        st_removal_texts_release(&v->texts[i]);
    free(v->texts);
    free(v->files);
    (void)st_map_release(&v->places);
    st_removals_release(&v->found);
    st_removals_release(&v->links);
}

/* --- what was removed ------------------------------------------------------------------------- */

static struct st_file_removal *find_removal(struct removal_review *v, struct st_str path)
{
    size_t place = st_map_get(&v->places, 0, path);
    return place != 0 ? &v->found.list[place - 1] : NULL;
}

/* NULL: out of memory. */
static struct st_file_removal *add_removal(struct removal_review *v, struct st_str path,
                                           struct st_str agent)
{
    struct st_file_removal removal = {.path = st_arena_text(&v->s->arena, path),
                                      .agent = st_arena_text(&v->s->arena, agent)};
    if (removal.path == NULL || removal.agent == NULL || !st_removals_add(&v->found, removal))
        return NULL;

    struct st_file_removal *added = &v->found.list[v->found.count - 1];
    *st_map_at(&v->places, 0, st_str_of(added->path)) = v->found.count;
    return v->places.failed ? NULL : added;
}

static size_t count_cut_lines(struct st_str cuts)
{
    size_t count = 0;
    for (struct st_lines_id lines; st_lines_take(&cuts, &lines);)
        count += lines.last - lines.first + 1;
    return count;
}

/* The result may point into `save`. */
static struct st_str author_of(const struct st_record *record, struct st_save_header *save)
{
    if (st_save_header_read(record, save) && save->presumed_writer[0] != '\0')
        return st_str_of(save->presumed_writer);
    return record->agent;
}

static enum st_code note_link(struct removal_review *v, const char *path, struct st_str agent)
{
    struct st_file_removal link = {
        .path = path, .agent = st_arena_text(&v->s->arena, agent), .is_link = true};
    return link.agent != NULL && st_removals_add(&v->links, link) ? ST_OK : ST_NO_MEMORY;
}

/* The operations come from the newest to the oldest. */
static enum st_code note_operation(struct removal_review *v, const struct st_record *record,
                                   uint32_t index)
{
    const struct st_op *op = &record->ops[index];
    struct st_pathname link;
    if (st_skill_link_removed_by(op, &link))
        return note_link(v, link.text, record->agent);

    struct st_str path = op->entity;
    bool deletes = op->kind == ST_OP_ADD && st_op_is_file_deletion(op->attribute, op->value);
    bool edits = op->kind == ST_OP_EDIT && !st_op_is_save_detail(record, index);
    bool is_data = st_text_starts(path, ST_FILE_DATA_PREFIX);
    if ((!deletes && !edits) || is_data || !st_take_text(&path, ST_DOCUMENT_PREFIX))
        return ST_OK;

    char name[ST_NAME_SIZE_MAX + 1];
    snprintf(name, sizeof name, "%.*s", (int)path.n, path.p);
    const struct st_file_entry *e = st_files_entry(v->s, name);
    if (e != NULL && e->file.cuts_unshown && !deletes)
        return ST_OK;

    struct st_run_id id = {record->dot, index};
    struct st_file_removal *removal = find_removal(v, path);
    if (removal == NULL) {
        struct st_save_header save;
        removal = add_removal(v, path, author_of(record, &save));
        if (removal == NULL)
            return ST_NO_MEMORY;
        removal->last = id;
        removal->deleted_ms = deletes ? record->time.ms : 0;
    }
    if (!deletes) {
        removal->first = id;
        removal->first_ms = record->time.ms;
        removal->adds_binary |= st_stored_is_binary(op->value);
    }
    removal->line_count += count_cut_lines(op->cuts);
    v->has_deletion |= deletes;
    return ST_OK;
}

/* All ephemeral clones are one replica. So there, only the lane of the first removal counts, if that is known. */
static bool is_own_writer(const struct removal_review *v, struct st_writer writer)
{
    const struct st_removal_watch *watch = &v->s->files->removals;
    if (st_replica_is_ephemeral(v->replica) && watch->interrupted_ms == 0)
        return st_writer_compare(writer, watch->first_record.writer) == 0;
    return writer.replica == v->replica && !st_writer_stays_local(writer);
}

static bool is_before_lock(const struct removal_review *v, const struct st_record *record)
{
    const struct st_removal_watch *watch = &v->s->files->removals;
    if (watch->interrupted_ms != 0)
        return record->time.ms < watch->interrupted_ms;
    return st_writer_compare(record->dot.writer, watch->first_record.writer) != 0 ||
           record->dot.counter < watch->first_record.counter;
}

static enum st_code read_fresh_removals(struct removal_review *v)
{
    struct st_index_totals totals;
    st_index_totals(v->s->index, &totals);

    enum st_code code = ST_OK;
    for (uint64_t number = totals.entries; code == ST_OK && number > totals.base.entries;) {
        struct st_past_op past;
        code = st_history_read(v->s, number, &past);
        if (code != ST_OK)
            break;

        bool is_own = is_own_writer(v, past.record.dot.writer);
        if (is_own && is_before_lock(v, &past.record))
            break;

        uint32_t op_count = past.entry.op + 1;
        bool is_by_author = is_own && !st_str_equal(past.record.agent, ST_STR(ST_REPAIR_AGENT));
        for (uint32_t i = op_count; is_by_author && code == ST_OK && i > 0; i--)
            code = note_operation(v, &past.record, i - 1);
        number -= op_count < number ? op_count : number;
    }
    return code;
}

static enum st_code note_earlier_deletion(struct removal_review *v, const char *path,
                                          uint64_t since_ms)
{
    char entity[ST_NAME_SIZE_MAX + 1];
    snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", path);
    struct st_attribute presence;
    enum st_code code = st_attribute_read(st_index_kv(v->s->index), st_str_of(entity),
                                          ST_STR(ST_DOCUMENT_PRESENCE), &v->s->read, &presence);

    for (size_t i = 0; code == ST_OK && i < presence.count; i++) {
        const struct st_item *item = &presence.items[i];
        bool is_recent = item->dot.writer.replica == v->replica && item->time.ms > since_ms;
        if (!is_recent || !st_op_is_file_deletion(presence.attribute, item->value) ||
            find_removal(v, st_str_of(path)) != NULL)
            continue;

        struct st_file_removal *removal = add_removal(v, st_str_of(path), item->agent);
        if (removal == NULL)
            return ST_NO_MEMORY;
        removal->deleted_ms = item->time.ms;
    }
    return code;
}

/* Other commands may have run during an `rm -r`, and each has recorded a part of it. */
static enum st_code read_earlier_deletions(struct removal_review *v)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    uint64_t since_ms;
    enum st_code code = st_removals_decided_ms(v->s, &since_ms);
    uint64_t window_ms = v->has_deletion ? ST_REMOVAL_WINDOW_MS : HOLD_WINDOW_MS;
    if (v->now_ms > since_ms + window_ms)
        since_ms = v->now_ms - window_ms;
    if (v->meant_ms != 0)
        since_ms = v->meant_ms - 1;
    if (code == ST_OK)
        code = st_tracked_paths_below(v->s, "./", &paths);

    for (size_t at = 0; code == ST_OK && at < paths.n; at += strlen(paths.p + at) + 1)
        if (st_files_entry(v->s, paths.p + at) == NULL)
            code = note_earlier_deletion(v, paths.p + at, since_ms);
    return code;
}

static bool is_on_hold(const struct st_file_entry *e)
{
    return e->problem == ST_PROBLEM_VANISHED;
}

static bool is_freshly_on_hold(const strata *s, const struct st_file_entry *e)
{
    return is_on_hold(e) && e->problem_ms >= s->files->removals.locked_ms;
}

static bool has_fresh_hold(const strata *s)
{
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (is_freshly_on_hold(s, &r->list[i]))
            return true;
    return false;
}

static bool may_have_removed(const strata *s)
{
    const struct st_removal_watch *watch = &s->files->removals;
    return watch->first_record.counter != 0 || watch->interrupted_ms != 0;
}

static int read_removals(struct removal_review *v)
{
    int code = st_lib_begin(v->s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = may_have_removed(v->s) ? read_fresh_removals(v) : ST_OK;
    v->fresh_count = v->found.count;
    if (got == ST_OK && (v->has_deletion || has_fresh_hold(v->s)))
        got = read_earlier_deletions(v);
    return st_lib_end_with(v->s, got);
}

/* --- judging ---------------------------------------------------------------------------------- */

/* Most saves change a few lines of a file. Those need not be read again. */
static bool may_be_gone(const struct removal_review *v, const struct st_file_removal *removal)
{
    bool is_alone = v->found.count == 1 && !has_fresh_hold(v->s);
    size_t lines_min = is_alone ? ST_LOST_LINES_MIN / 2 : 1;
    return removal->deleted_ms != 0 || removal->line_count >= lines_min;
}

/* An earlier deletion only counts towards the loss of its folders. Unless `reads_earlier`, it is taken for lost. */
static int observe_removal(struct removal_review *v, size_t index, bool reads_earlier)
{
    struct st_file_removal *removal = &v->found.list[index];
    struct st_removal_texts *texts = &v->texts[index];
    struct st_judged_file *file = &v->files[index];
    *file = (struct st_judged_file){
        .path = removal->path, .is_fresh = index < v->fresh_count, .is_meant = v->meant_ms != 0};
    file->defines_skill = st_files_have_links(v->s) && st_path_defines_skill(removal->path);
    const struct st_file_entry *e = st_files_entry(v->s, removal->path);
    file->is_new = e != NULL && e->is_new;
    if (file->is_new)
        file->fate = ST_FATE_NEW;
    bool may_be_zeroed =
        removal->adds_binary && (file->fate != ST_FATE_NEW || removal->line_count > 0);
    if (!may_be_zeroed && !may_be_gone(v, removal))
        return STRATA_OK;

    if (!file->is_fresh && !reads_earlier) {
        file->fate = ST_FATE_DELETED;
        file->lines = (struct st_line_loss){.had = 1, .removed = 1, .missing = 1};
        return STRATA_OK;
    }

    int code = st_removal_texts_read(v->s, removal, texts);
    if (code == STRATA_NOT_FOUND) /* an operator has dropped that version, so nobody misses it */
        return STRATA_OK;

    file->fate = texts->is_deleted ? ST_FATE_DELETED : ST_FATE_CUT;
    file->lines = texts->lines;
    file->size_before = texts->undone.n;
    file->size_after = texts->lines.is_zeroed ? 0 : texts->now.n;
    removal->line_count = texts->lines.removed;
    return code;
}

/* To a clone that joins, all entries are new. But their files were there before. */
static bool has_just_appeared(const strata *s, const struct st_file_entry *e)
{
    return e->is_new && !s->files->is_adopting;
}

static void observe_other_files(struct removal_review *v)
{
    const struct st_file_list *r = &v->s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (e->kind != ST_ENTRY_FILE || e->is_dropped || has_just_appeared(v->s, e) ||
            find_removal(v, st_str_of(e->path)) != NULL)
            continue;
        v->files[v->file_count++] =
            (struct st_judged_file){e->path, is_on_hold(e) ? ST_FATE_ON_HOLD : ST_FATE_KEPT,
                                    .is_fresh = is_freshly_on_hold(v->s, e)};
    }
}

static bool any_is_large(const struct removal_review *v, size_t first)
{
    for (size_t i = first; i < v->found.count; i++)
        if (v->files[i].reason != NULL)
            return true;
    return false;
}

/* A move may have left thousands of earlier deletions. So they are read only if they could be part of a large one. */
static int judge_without_search(struct removal_review *v)
{
    if (!st_removals_judge(v->files, v->file_count))
        return st_lib_no_memory(v->s);
    if (!any_is_large(v, v->fresh_count))
        return STRATA_OK;

    int code = STRATA_OK;
    for (size_t i = v->fresh_count; code == STRATA_OK && i < v->found.count; i++)
        code = observe_removal(v, i, true);
    return st_removals_judge(v->files, v->file_count) ? code : st_lib_no_memory(v->s);
}

/* The search may read every file. So it runs only if the removal would be large without it. */
static int judge(struct removal_review *v)
{
    size_t count = v->found.count;
    v->texts = calloc(count, sizeof *v->texts);
    v->files = calloc(count + v->s->files->registry.count, sizeof *v->files);
    if (v->texts == NULL || v->files == NULL)
        return st_lib_no_memory(v->s);

    int code = STRATA_OK;
    bool may_be_large = false;
    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        code = observe_removal(v, i, false);
        may_be_large |= v->files[i].lines.removed > 0 || v->files[i].lines.is_zeroed;
    }
    if (code != STRATA_OK || !may_be_large)
        return code;

    v->file_count = count;
    observe_other_files(v);
    code = judge_without_search(v);
    if (code != STRATA_OK || !any_is_large(v, 0))
        return code;

    code = st_removals_search_files(v->s, ST_SEARCH_ALL, v->texts, count);
    for (size_t i = 0; i < count; i++)
        v->files[i].lines = v->texts[i].lines;
    return st_removals_judge(v->files, v->file_count) ? code : st_lib_no_memory(v->s);
}

/* --- reporting -------------------------------------------------------------------------------- */

static bool is_same_removal(const struct st_file_removal *a, const struct st_file_removal *b)
{
    bool is_same_cut = a->deleted_ms != 0 || st_run_id_compare(a->first, b->first) == 0;
    return a->deleted_ms == b->deleted_ms && is_same_cut;
}

/* A removal that goes on, or is repeated, stays one item. Returns that item's key, or NULL. */
static const char *join_open_items(struct removal_review *v, const struct st_removals *open,
                                   struct st_file_ops *ops, bool *failed)
{
    const char *key = NULL;
    for (const struct st_file_removal *old = open->list; old < open->list + open->count; old++) {
        struct st_file_removal *new = find_removal(v, st_str_of(old->path));
        bool is_of_other_grant = old->is_meant && old->reported_ms < v->meant_ms;
        if (new == NULL || v->files[new - v->found.list].reason == NULL || is_of_other_grant)
            continue;

        if (key == NULL)
            key = old->key;
        if (is_same_removal(old, new) && strcmp(old->key, key) == 0)
            new->key = key;
        else if (is_same_removal(old, new))
            *failed |= !st_removal_close(ops, old, old->agent);
    }
    return key;
}

/* Reported as deleted, such a file keeps its new lines when the old ones are restored. */
static void date_recreated_files(struct removal_review *v)
{
    for (size_t i = 0; i < v->found.count; i++)
        if (v->files[i].is_recreated && v->found.list[i].deleted_ms == 0)
            v->found.list[i].deleted_ms = v->found.list[i].first_ms;
}

static size_t count_later_items(const struct st_removals *all, uint64_t time_ms)
{
    size_t count = 0;
    for (size_t first = 0; first < all->count; first = st_removals_item_end(all, first))
        count += all->list[first].reported_ms > time_ms;
    return count;
}

/* Makes room for one more item. False: out of memory. */
static bool close_oldest_items(const struct st_removals *meant, struct st_file_ops *ops)
{
    for (size_t first = 0, end; first < meant->count; first = end) {
        end = st_removals_item_end(meant, first);
        bool stays = count_later_items(meant, meant->list[first].reported_ms) + 1 < MEANT_ITEMS_MAX;
        for (size_t i = first; !stays && i < end; i++)
            if (!st_removal_close(ops, &meant->list[i], ST_REPAIR_AGENT))
                return false;
    }
    return true;
}

static int report(struct removal_review *v)
{
    ST_AUTO(st_removals_release) struct st_removals open = {0};
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    bool is_meant = v->meant_ms != 0;
    int code = is_meant ? st_removals_read_meant(v->s, &open) : st_removals_read(v->s, &open);
    if (code != STRATA_OK)
        return code;

    char new_key[32];
    snprintf(new_key, sizeof new_key, "%08" PRIx32 ":%" PRIx64, (uint32_t)v->replica,
             is_meant ? v->meant_ms : v->now_ms);
    date_recreated_files(v);
    bool failed = false;
    const char *open_key = join_open_items(v, &open, &ops, &failed);
    if (is_meant && open_key == NULL)
        failed |= !close_oldest_items(&open, &ops);

    for (size_t i = 0; i < v->found.count; i++) {
        struct st_file_removal *removal = &v->found.list[i];
        if (v->files[i].reason == NULL || removal->key != NULL)
            continue;
        ST_TRACE("removal: %s: %s", removal->path, v->files[i].reason);
        removal->is_meant = is_meant;
        failed |= !st_removal_report(&ops, removal, open_key != NULL ? open_key : new_key);
    }
    for (size_t i = 0; i < v->links.count; i++) {
        v->links.list[i].is_meant = is_meant;
        failed |=
            !st_removal_report(&ops, &v->links.list[i], open_key != NULL ? open_key : new_key);
    }
    code = failed ? st_lib_no_memory(v->s) : st_files_write(v->s, &ops);
    if (code == STRATA_OK && open_key == NULL && !is_meant)
        st_lib_notice(v->s, "a large removal from tracked files is recorded for every replica; "
                            "to undo or accept it, see: strata pending");
    return code;
}

static int note_decision(strata *s)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    return st_removals_note_decision(&ops, s->agent) ? st_files_write(s, &ops)
                                                     : st_lib_no_memory(s);
}

static int review(struct removal_review *v)
{
    int code = read_removals(v);
    if (code != STRATA_OK || v->found.count + v->links.count == 0)
        return code;
    if (v->s->files->removals.is_ordered)
        return v->has_deletion ? note_decision(v->s) : STRATA_OK;

    bool loses_most_links = false;
    code = v->found.count > 0 ? judge(v) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_removal_loses_most_links(v->s, &v->links, &loses_most_links);
    if (code != STRATA_OK)
        return code;

    bool is_work_on_skill = st_files_have_links(v->s) && !loses_most_links &&
                            st_removal_widen_to_skill(v->files, v->found.count);
    if (is_work_on_skill && v->meant_ms == 0)
        v->meant_ms = v->now_ms;
    if (loses_most_links || any_is_large(v, 0))
        code = report(v);

    /* Otherwise the next deletion without a lock would add up with these. */
    bool is_decided = v->meant_ms != 0 && v->has_deletion;
    return code == STRATA_OK && is_decided ? note_decision(v->s) : code;
}

static int report_large_removals(strata *s)
{
    st_point(&s->log, "removals.review");
    struct removal_review v = {.s = s,
                               .replica = st_log_writer(&s->log).replica,
                               .now_ms = s->log.env->wall_ms(s->log.env->ctx)};
    if (st_files_has_any_present(&s->files->registry))
        v.meant_ms = st_grant_marks_read(s).meant_ms;

    int code = review(&v);
    review_release(&v);
    return code;
}

/* --- the lock --------------------------------------------------------------------------------- */

void st_removals_watch(strata *s, uint64_t interrupted_ms)
{
    s->files->removals = (struct st_removal_watch){
        .locked_ms = s->log.env->wall_ms(s->log.env->ctx), .interrupted_ms = interrupted_ms};
}

void st_removals_are_ordered(strata *s)
{
    s->files->removals.is_ordered = true;
}

bool st_removals_review(strata *s)
{
    /* A clone that joins has no list to load yet, but it may import commits that delete files. */
    const struct st_files *f = s->files;
    bool has_changed_list = f->loaded && f->changed_tracked;
    if (!f->is_busy && !has_changed_list)
        return true;

    /* The caller may have an error of its own to return. */
    strata_error callers_error = s->error;
    int code = f->is_busy ? st_removals_close_repaired(s) : STRATA_OK;
    if (code == STRATA_OK && (may_have_removed(s) || has_fresh_hold(s)))
        code = report_large_removals(s);
    if (code != STRATA_OK)
        st_lib_notice(s, "cannot check for large removals: %s", s->error.message);
    s->error = callers_error;
    return !st_files_is_temporary(code);
}
