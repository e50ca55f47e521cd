/*
 * view_task_edits.c - applies the changes in an edited view, as the commands would. Their author is
 * the agent whose tool call has saved the file, or else the work tree's.
 *
 * A view is written only after its edit is recorded. So an error that would come again must not end
 * the work, or the file would never be read or written again.
 */
#include "api/files/views/view_task_edits.h"

#include "api/commits/git_tree.h"
#include "api/files/git/file_questions.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/recording/appending.h"
#include "api/files/recording/writers.h"
#include "api/files/views/view_holds.h"
#include "api/imports/task_import.h"
#include "api/internal/held_tasks.h"
#include "api/internal/saved_outcomes.h"
#include "api/tasks/task_deleted_lines.h"
#include "api/tasks/task_unclear_dependencies.h"
#include "base/os/job_note.h"
#include "engine/core/stored_phrases.h"

#include <stdio.h>

/* Enough for a process that only tests the lock of the reports. One that decides them uses the network. */
#define LOCK_WAIT_MS 20

struct task_edits {
    strata *s;
    const char *path, *author;
    const struct st_file_ops *ops;
    size_t refused;
    bool has_reports_lock;
    struct st_map refused_tasks; /* the entities of the lines that are left out */
};

bool st_files_is_refusal(int code)
{
    return code == STRATA_CONFLICT || code == STRATA_EXISTS || code == STRATA_NOT_FOUND ||
           code == STRATA_INVALID || code == STRATA_LIMIT || code == STRATA_DENIED ||
           code == STRATA_USAGE;
}

/* Reports a permanent refusal, so that the other changes can continue. */
static int refusal(struct task_edits *w, int code, const char *id)
{
    if (!st_files_is_refusal(code))
        return code;

    w->refused++;
    st_lib_notice(w->s, "%s: %.100s%s%s", w->path, id, id[0] != '\0' ? ": " : "",
                  w->s->error.message);
    return STRATA_OK;
}

/* --- plain operations ------------------------------------------------------------------------- */

/* A task has one line. Any other entity has one for each attribute. */
static bool is_same_line(const struct st_op *a, const struct st_op *b)
{
    return st_str_equal(a->entity, b->entity) &&
           (st_text_starts(a->entity, "#") || st_str_equal(a->attribute, b->attribute));
}

/* The first operation of a line, near the middle of the list. 0: all are of one line. */
static size_t middle_line(const struct st_file_op *list, size_t count)
{
    size_t at = count / 2;
    while (at > 0 && is_same_line(&list[at - 1].op, &list[at].op))
        at--;
    if (at > 0)
        return at;

    while (at < count && is_same_line(&list[0].op, &list[at].op))
        at++;
    return at < count ? at : 0;
}

static void leave_out_line(struct task_edits *w, const struct st_op *first, size_t count)
{
    struct st_str name = first->entity;
    (void)st_take_text(&name, "#");
    st_lib_notice(w->s, "%s: the line of %.*s is restored: %s", w->path,
                  (int)st_text_cut(name, 100).n, name.p, w->s->error.message);

    w->refused += count;
    *st_map_at(&w->refused_tasks, 0, first->entity) = true;
}

/* A refusal does not say which operation it means. So the halves of the rest are tried apart. */
static int write_lines(struct task_edits *w, struct st_file_op *list, size_t count)
{
    size_t written;
    int code = st_files_write_counting(w->s, &(struct st_file_ops){.list = list, .count = count},
                                       &written);
    if (!st_files_is_refusal(code) || written == count)
        return code;

    list += written;
    count -= written;
    size_t middle = middle_line(list, count);
    if (middle == 0) {
        leave_out_line(w, &list[0].op, count);
        return STRATA_OK;
    }

    code = write_lines(w, list, middle);
    return code == STRATA_OK ? write_lines(w, list + middle, count - middle) : code;
}

/* --- new tasks -------------------------------------------------------------------------------- */

/* The key of the new line that a name refers to; NULL: none. */
static const char *new_key(const struct task_edits *w, struct st_str name)
{
    for (size_t i = 0; i < w->ops->wish_count; i++) {
        const struct st_wish *x = &w->ops->wishes[i];
        if (x->kind == ST_WISH_ADD &&
            (st_str_equal(x->line.seq, name) || st_str_equal(x->line.key, name)))
            return x->line.key.p;
    }
    return NULL;
}

/* A name as the import wants it: a key, or an entity. Lent by the arena of the edit. */
static const char *link_name(struct task_edits *w, struct st_arena *arena, struct st_str name)
{
    char entity[ST_NUMBERED_SIZE + 1];
    const char *key = new_key(w, name), *text = st_arena_text(arena, name);
    if (key != NULL || text == NULL)
        return key;
    return st_task_find(w->s, text, entity) == STRATA_OK ? st_arena_text(arena, st_str_of(entity))
                                                         : text;
}

/* Within a read. Its key is NULL if memory ran out. */
static struct strata_task_link dependency_link(struct task_edits *w, struct st_arena *arena,
                                               struct st_str name)
{
    const char *key = new_key(w, name);
    if (key != NULL)
        return (struct strata_task_link){"depends", key};

    struct st_str fits;
    if (st_task_fits(w->s, name, &fits) != ST_OK || !st_queue_is_single(fits))
        return (struct strata_task_link){ST_LINK_UNCLEAR, st_arena_text(arena, name)};

    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", fits.p);
    return (struct strata_task_link){"depends", st_arena_text(arena, st_str_of(entity))};
}

static bool fill_links(struct task_edits *w, struct st_arena *arena,
                       const struct st_task_line *line, strata_task_item *item)
{
    struct st_str list = line->depends, name;
    /* A name and its separator take two bytes at least. One more link is for the seq. */
    struct strata_task_link *links = st_arena_take(arena, (list.n / 2 + 2) * sizeof *links);
    bool good = links != NULL;
    item->links = links;
    while (good && st_task_line_next(&list, &name)) {
        links[item->link_count] = dependency_link(w, arena, name);
        good = links[item->link_count++].key != NULL;
    }
    if (good && line->seq.n > 0)
        links[item->link_count++] = (struct strata_task_link){ST_LINK_WRITTEN_AS, line->seq.p};
    if (good && line->parent.n > 0) {
        item->parent = link_name(w, arena, line->parent);
        good = item->parent != NULL;
    }
    return good;
}

static const char *text_or_null(struct st_str s)
{
    return s.n > 0 ? s.p : NULL;
}

static bool fill_item(struct task_edits *w, struct st_arena *arena, const struct st_wish *x,
                      strata_task_item *item)
{
    const struct st_task_line *line = &x->line;
    *item = (strata_task_item){
        .key = line->key.p,
        .title = line->title.p,
        .state = st_str_equal(x->value, ST_STR("open")) ? NULL : x->value.p,
        .agent = text_or_null(line->agent),
        .channel = text_or_null(line->channel),
        .priority = line->priority >= 0 ? line->priority : STRATA_PRIORITY_NONE,
        .data = text_or_null(x->data),
        .data_size = x->data.n,
        .not_before = text_or_null(line->not_before),
    };
    return fill_links(w, arena, line, item);
}

/* A file does not tell its author. So its new lines count as an agent's if one works in this worktree. */
static bool are_additions_held(strata *s)
{
    struct st_job_note job;
    bool is_in_tree = st_files_is_tree_of_task(s);
    if (!is_in_tree && !st_job_note_without_tree(s->log.dir, &job))
        return false;

    /* A worktree has the name of its task, unless it is reused. An unreadable rule holds. */
    strata_landing_settings rule = {.size = sizeof rule};
    int code = strata_landing_settings_get(s, is_in_tree ? s->files->agent : job.task, &rule);
    if (code != STRATA_OK)
        code = strata_landing_settings_get(s, NULL, &rule);
    return code != STRATA_OK || strcmp(rule.hold_added, "yes") == 0;
}

int st_files_import(strata *s, strata_task_item *items, size_t count, void *entities,
                    strata_task_imported *out)
{
    bool are_held = are_additions_held(s);
    for (size_t i = 0; are_held && i < count; i++)
        if (!st_task_finished(st_task_state_of(st_str_of(items[i].state))))
            items[i].state = STRATA_STATE_ASKING;

    int code = entities != NULL ? st_task_import_as(s, items, count, entities, out)
                                : strata_task_import(s, items, count, false, out);
    for (size_t i = 0; are_held && code == STRATA_OK && i < count; i++) {
        char entity[ST_NUMBERED_SIZE + 1];
        code = st_lib_begin(s);
        if (code == STRATA_OK)
            code = st_lib_end_with(s, st_task_keyed(s, items[i].key, entity));
        if (code == STRATA_OK)
            code = st_task_list_question(s, entity + 1, ST_PHRASE_ADDED, 0);
    }
    return code;
}

static bool is_new(const struct st_wish *x)
{
    return x->kind == ST_WISH_ADD && x->entity.n == 0;
}

static int add_tasks(struct task_edits *w, size_t count)
{
    strata *s = w->s;
    struct st_arena arena = {NULL};
    strata_task_item *items = st_arena_take(&arena, count * sizeof *items);
    strata_task_imported imported = {0};
    size_t n = 0;
    int code = items != NULL ? st_lib_begin(s) : st_lib_fail(s, ST_NO_MEMORY, "out of memory");
    bool good = code == STRATA_OK;
    for (size_t i = 0; good && i < w->ops->wish_count; i++)
        if (is_new(&w->ops->wishes[i]))
            good = fill_item(w, &arena, &w->ops->wishes[i], &items[n++]);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, good ? ST_OK : ST_NO_MEMORY);
    if (code == STRATA_OK)
        code = st_files_import(s, items, count, NULL, &imported);
    if (imported.unknown > 0) {
        w->refused++;
        st_lib_notice(s, "%s: new lines name %llu task%s that %s not known", w->path,
                      (unsigned long long)imported.unknown, imported.unknown == 1 ? "" : "s",
                      imported.unknown == 1 ? "is" : "are");
    }
    st_arena_reset(&arena);
    return refusal(w, code, "");
}

/* --- tasks that are there --------------------------------------------------------------------- */

static int depend(struct task_edits *w, const char *entity, struct st_str name)
{
    int code = st_lib_begin(w->s);
    if (code != STRATA_OK)
        return code;

    const char *key = new_key(w, name);
    struct st_str fits;
    code = st_lib_end_with(w->s, st_task_fits(w->s, key != NULL ? st_str_of(key) : name, &fits));
    if (code != STRATA_OK)
        return code;
    if (!st_queue_is_single(fits))
        return st_unclear_add(w->s, entity, name);
    return strata_task_depend(w->s, entity + 1, fits.p, false, NULL);
}

static int update_state(strata *s, const char *id, const char *word, const char *reason)
{
    strata_task_change change = {.size = sizeof change,
                                 .state = word,
                                 .reason = reason,
                                 .priority = STRATA_PRIORITY_NONE,
                                 .not_before_ms = UINT64_MAX};
    return strata_task_update(s, id, &change, 0);
}

#define LAST_PART_DELETED "the line of its last open subtask was deleted"

/* The author may paste the line back, but a complete group frees its dependents. So the group goes on hold. */
static int hold_group_of_last_part(strata *s, const char *entity)
{
    char group[ST_NUMBERED_SIZE + 1];
    snprintf(group, sizeof group, "%s", entity);
    if (!st_task_go_to_group(s, group))
        return STRATA_OK;

    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_task t = {0};
    code = st_lib_end_with(s, st_task_summary(s, group, &t));
    if (code != STRATA_OK || t.state != ST_TASK_OPEN || st_task_open_parts(&t) != 1)
        return code;
    return update_state(s, group + 1, "held", LAST_PART_DELETED);
}

/* A line that is back has only moved, so its task and its group become as they were. */
static int undo_deletion(strata *s, const char *entity)
{
    char group[ST_NUMBERED_SIZE + 1];
    snprintf(group, sizeof group, "%s", entity);
    int code = strata_task_reopen(s, entity + 1, NULL);
    if (code != STRATA_OK || !st_task_go_to_group(s, group))
        return code;

    struct st_task_now now;
    code = st_task_as_logged(s, group + 1, &now);
    if (code != STRATA_OK || !st_str_equal(st_str_of(now.t.reason), ST_STR(LAST_PART_DELETED)))
        return code;
    return update_state(s, group + 1, "open", NULL);
}

/* Only its holder may cancel a claimed task in the file, and only by saying so in its line. */
static int cancel(struct task_edits *w, const struct st_wish *x)
{
    strata *s = w->s;
    const struct st_held_one *held = st_task_holder_within(s, x->entity.p);
    bool is_by_holder = held != NULL && !x->line_is_deleted &&
                        st_lib_is_caller(s, held->holder, !held->is_in_other_clone);
    if (held != NULL && !is_by_holder)
        return st_lib_fail(s, ST_CONFLICT,
                           "claimed by %s, so not cancelled; `strata cancel` does it",
                           st_agent_shown(held->holder));

    if (!x->line_is_deleted)
        return update_state(s, x->entity.p + 1, "cancelled", NULL);

    int code = hold_group_of_last_part(s, x->entity.p);
    return code == STRATA_OK ? update_state(s, x->entity.p + 1, "cancelled", ST_LINE_DELETED)
                             : code;
}

/* Under a rule of landing, to finish a task hands in this tree's HEAD. But Git brings the ticks of others
 * into any tree, whose HEAD is then not their work. So a tick counts only if the holder has made it here. */
static int tick(struct task_edits *w, const strata_task_end *end)
{
    strata *s = w->s;
    struct st_task_now now;
    int code = st_task_now(s, end->id, &now);
    if (code != STRATA_OK)
        return code;
    if (!now.may_land || now.t.group)
        return strata_task_finish(s, end, NULL);
    if (st_task_is_handed_in(&now.t) || st_task_is(&now.t, ST_TASK_DONE))
        return STRATA_OK;

    code = st_task_held(s);
    if (code != STRATA_OK)
        return code;

    const struct st_held_one *held = st_task_holder(s, st_str_of(now.entity));
    bool is_holder = held != NULL && st_lib_is_caller(s, held->holder, !held->is_in_other_clone);
    if (is_holder && !w->ops->is_from_other_clone && !st_git_has_unchanged(s, w->path))
        return strata_task_finish(s, end, NULL);
    return st_lib_fail(s, ST_DENIED,
                       "ticking the box does not submit the work; run `strata done %s` in the "
                       "worktree that has it",
                       end->id);
}

/* Whoever has the lock is sending the outcome. Then the edit stays in the file, and the next update reopens the task. */
static int withdraw_outcome(struct task_edits *w, const char *entity)
{
    if (!w->has_reports_lock)
        return st_lib_fail(w->s, ST_TIMEOUT,
                           "the edit waits until the outcome of task %s has been sent", entity + 1);

    int code = st_task_report_withdraw(w->s, entity);
    if (code != STRATA_CONFLICT)
        return code;
    return st_lib_fail(w->s, ST_CONFLICT,
                       "not reopened, because its outcome is on its way to the ledger; run "
                       "`strata sync`, and then `strata reopen %s`",
                       entity + 1);
}

static int set_state(struct task_edits *w, const struct st_wish *x)
{
    enum st_task_state state = st_task_state_of(x->value);
    const char *id = x->entity.p + 1, *word = x->value.p;
    const char *commit = w->ops->is_from_other_clone ? "" : NULL; /* none, or HEAD */
    strata_task_end end = {.size = sizeof end, .id = id, .state = word, .commit = commit};
    if (state == ST_TASK_CANCELLED)
        return cancel(w, x);

    struct st_task_now now;
    int code = st_task_as_logged(w->s, id, &now);
    bool is_back = code == STRATA_OK && st_reason_is_deleted_line(st_str_of(now.t.reason));
    if (is_back)
        code = undo_deletion(w->s, x->entity.p);
    if (code != STRATA_OK)
        return code;

    if (state == ST_TASK_DONE)
        return tick(w, &end);
    if (st_task_finished(state))
        return strata_task_finish(w->s, &end, NULL);

    code = st_task_waits_for_remote(w->s, id) ? withdraw_outcome(w, x->entity.p) : STRATA_OK;
    if (code == STRATA_OK && !is_back)
        code = strata_task_reopen(w->s, id, NULL);
    return code == STRATA_OK && state == ST_TASK_HELD ? update_state(w->s, id, word, NULL) : code;
}

/* The author is only presumed, so it does not get the rights of a task's holder. */
static int set_state_as_allowed(struct task_edits *w, const struct st_wish *x)
{
    bool is_claimed = st_task_holder_within(w->s, x->entity.p) != NULL;
    struct st_acting acting = st_act_as(w->s, is_claimed ? w->s->files->agent : w->author);
    int code = set_state(w, x);
    st_acting_end(&acting);
    return code;
}

/* A line counts as a whole. So if its fields were refused, its wishes are too. */
static bool is_left_out(struct task_edits *w, const struct st_wish *x)
{
    bool left_out = st_map_get(&w->refused_tasks, 0, x->entity) != 0;
    w->refused += left_out;
    return left_out;
}

static int carry_out(struct task_edits *w)
{
    size_t added = 0;
    int code = STRATA_OK;
    for (size_t i = 0; i < w->ops->wish_count; i++)
        added += is_new(&w->ops->wishes[i]);
    if (added > 0)
        code = add_tasks(w, added);
    for (size_t i = 0; code == STRATA_OK && i < w->ops->wish_count; i++) {
        const struct st_wish *x = &w->ops->wishes[i];
        if (x->kind == ST_WISH_DEPEND && !is_left_out(w, x))
            code = refusal(w, depend(w, x->entity.p, x->value), x->entity.p + 1);
    }
    if (code == STRATA_OK)
        code = st_task_held(w->s);
    for (size_t i = 0; code == STRATA_OK && i < w->ops->wish_count; i++) {
        const struct st_wish *x = &w->ops->wishes[i];
        if (x->kind == ST_WISH_STATE && !is_left_out(w, x))
            code = refusal(w, set_state_as_allowed(w, x), x->entity.p + 1);
    }
    return code;
}

static int grant_wishes(struct task_edits *w)
{
    strata *s = w->s;
    st_fd_close(&s->marks_fd); /* each agent has its own read marks */
    struct st_acting acting = st_act_as(s, w->author);
    ST_AUTO(st_fd_close) int lock = st_task_reports_lock(s, LOCK_WAIT_MS);
    w->has_reports_lock = lock >= 0;
    s->stays_local = true; /* any command or hook may find the edit */
    int code = carry_out(w);
    if (code == STRATA_OK)
        code = st_unclear_follow_deleted(s);
    s->stays_local = false;
    st_fd_close(&s->marks_fd);
    st_acting_end(&acting);
    return code;
}

int st_files_wishes(strata *s, const char *path, const struct st_file_ops *ops, size_t *refused)
{
    struct task_edits w = {.s = s, .path = path, .author = s->files->agent, .ops = ops};
    int code = grant_wishes(&w);
    *refused = w.refused;
    return code;
}

int st_files_record(strata *s, const char *path, struct st_file_ops *ops, size_t *refused)
{
    const char *author = st_view_presume_editor(s, path, ops);
    struct task_edits w = {.s = s, .path = path, .author = author, .ops = ops};
    int code = st_view_screen_ops(s, path, ops);
    if (code == STRATA_OK && ops->count > 0)
        code = write_lines(&w, ops->list, ops->count);
    if (code == STRATA_OK && ops->wish_count > 0)
        code = grant_wishes(&w);

    *refused = w.refused;
    return st_map_release(&w.refused_tasks) ? code : st_lib_no_memory(s);
}
