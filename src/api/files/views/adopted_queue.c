/*
 * adopted_queue.c - records the edits of an adopted queue, and makes its next version.
 *
 * Three texts count: the one that an author saved, its *base*, which the marker names, and the
 * *latest* version that Strata wrote. Mostly the base is the latest. If it is older, the author has
 * overwritten what others added meanwhile, and that is put back.
 */
#include "api/files/views/adopted_queue.h"

#include "api/files/git/directory_questions.h"
#include "api/files/rules/new_folders.h"
#include "api/files/views/adopted_hidden_edits.h"
#include "api/files/views/adopted_patch.h"
#include "api/files/views/adopted_replay.h"
#include "api/files/views/adopted_tasks.h"
#include "api/files/views/adopted_version.h"
#include "api/files/views/view_missing.h"
#include "api/files/views/view_task_edits.h"
#include "api/files/views/views.h"
#include "engine/markdown/view_renderings.h"
#include "engine/store/log/redaction.h"

#include <stdio.h>

#define UNDONE_EDIT                                                                                \
    "some of the edit could not be applied, such as a tick of a claimed task, a cycle, or a "      \
    "reopening without Strata's comment; compare it with `strata list --all`"

static void update_end(struct st_queue_update *u)
{
    st_view_call_end(&u->call);
    st_queue_file_release(&u->file);
    st_queue_version_release(&u->latest);
    st_queue_version_release(&u->older);
    st_buf_release(&u->saved);
    st_buf_release(&u->renumbered);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Fills only v->kept and v->text. An unknown version is an empty one. */
static int load_version(struct st_queue_update *u, const char *name, struct st_queue_version *v)
{
    enum st_code code = st_kept_load(u->s->files->kept, u->key, name, &v->kept);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return st_lib_fail(
            u->s, code,
            "cannot read what the queue showed before the edit, from Strata's saved copy: %s",
            st_code_text(code));
    if (code == ST_NOT_FOUND) {
        st_rendering_release(&v->kept);
        st_rendering_init(&v->kept);
    }

    v->text = st_queue_version_text(&v->kept);
    return STRATA_OK;
}

/* A file that is missing or empty gets its latest text back. Strata keeps each version, so it must
 * not take a redacted secret in again. */
static int take_text(struct st_queue_update *u, struct st_str text)
{
    ST_AUTO(st_redactions_release) struct st_redactions redactions = st_redactions_load(&u->s->log);
    bool is_empty = st_text_trim(text, " \t\n").n == 0;
    if (is_empty && is_known(&u->latest))
        st_queue_file_rename(u->latest.text, u->e->view.rendering, &u->saved);
    else
        st_buf_add_str(&u->saved, text);

    if (!u->saved.failed && u->saved.n > 0)
        st_redact_bytes(&redactions, u->saved.p, u->saved.n);
    return u->saved.failed || redactions.failed ? st_lib_no_memory(u->s) : STRATA_OK;
}

bool st_adopted_is_same_text(struct st_str a, struct st_str b)
{
    ST_AUTO(st_buf_release) struct st_buf bare_a = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf bare_b = st_buf_new();
    st_queue_file_rename(a, NULL, &bare_a);
    st_queue_file_rename(b, NULL, &bare_b);
    return !bare_a.failed && !bare_b.failed &&
           st_str_equal(st_buf_str(&bare_a), st_buf_str(&bare_b));
}

/* Most updates follow a change of the state, and find the file as Strata wrote it. */
static bool is_latest_text(const struct st_queue_update *u)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_queue_file_rename(u->latest.text, u->e->view.rendering, &text);
    return is_known(&u->latest) && st_str_equal(st_buf_str(&text), st_buf_str(&u->saved));
}

/* A merge may leave two markers, and then each line may be of either version. */
static int find_base(struct st_queue_update *u)
{
    const struct st_queue_file *f = &u->file;
    bool names_latest = f->marker_count == 1 && strcmp(f->name, u->e->view.rendering) == 0;
    bool lost_marker = f->marker_count == 0 && st_queue_file_resembles(f, &u->latest);
    int code = STRATA_OK;
    if (names_latest || lost_marker) {
        u->base = &u->latest;
        u->base_name = u->e->view.rendering;
    } else {
        u->base = &u->older;
        u->base_name = f->marker_count == 1 ? f->name : "";
        code = load_version(u, u->base_name, &u->older);
        if (code == STRATA_OK)
            code = memory_code(u->s, st_queue_version_read(&u->older));
    }

    if (!is_known(u->base))
        u->base_name = "";
    u->edited = !st_adopted_is_same_text(st_buf_str(&u->saved), u->base->text);
    return code;
}

static int renumber(struct st_queue_update *u)
{
    int code = st_lib_begin(u->s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(u->s, u->e->view.subject);
    struct st_view_call call = st_view_call_begin(&source, NULL);
    u->renumbered = st_buf_new();
    st_queue_file_renumber(&call, &u->file, &u->file, u->base, &u->renumbered);
    code = st_lib_end_with(u->s, st_view_call_end(&call));
    if (code != STRATA_OK || u->renumbered.n == 0)
        return code;

    st_queue_file_release(&u->file);
    return memory_code(u->s, st_queue_file_read(st_buf_str(&u->renumbered), &u->file));
}

/* --- recording -------------------------------------------------------------------------------- */

/* Reports the lines that may be meant as tasks, or that were read with a doubt. Once is enough. */
static void report_unread(struct st_queue_update *u)
{
    const struct st_plan *plan = &u->file.plan;
    struct st_map old = {0};
    size_t count = 0;
    for (size_t i = 0; i < u->base->file.line_count; i++)
        *st_map_at(&old, 0, u->base->file.lines[i].text) = true;

    for (size_t i = 0; i < plan->md.count; i++) {
        const struct st_file_line *line = &u->file.lines[plan->md.lines[i].number - 1];
        bool is_new_task = line->task != 0 && u->file.tasks[line->task - 1].fate != ST_FATE_KNOWN;
        bool has_bracket = st_text_find(st_text_cut(line->text, 16), "[") != NULL;
        if (plan->list.left_out[i] == NULL || !(is_new_task || (line->task == 0 && has_bracket)))
            continue;
        if (!st_map_get(&old, 0, line->text) && count++ < ST_EDITS_NAMED_MAX)
            st_lib_notice(u->s, "%s, line %u: %s", u->e->path, plan->md.lines[i].number,
                          plan->list.left_out[i]);
    }
    if (count > ST_EDITS_NAMED_MAX)
        st_lib_notice(u->s, "%s: there are notes on %zu more lines", u->e->path,
                      count - ST_EDITS_NAMED_MAX);
    st_map_release(&old);
}

/* The boxes below a heading such as "PR-7: title" are that task's checklist. An author who appends
 * one to the file may mean a task of its own. */
static int report_appended_box(struct st_queue_update *u)
{
    const struct st_md *md = &u->file.plan.md;
    if (md->count == 0 || u->next->adoption != NULL)
        return STRATA_OK;
    const struct st_md_line *last = &md->lines[md->count - 1];
    const struct st_file_line *line = &u->file.lines[last->number - 1];
    bool is_box = line->part == ST_PART_NOTE && st_text_starts(line->text, "- [ ] ");
    if (!is_box || u->file.tasks[line->task - 1].fate != ST_FATE_KNOWN ||
        memmem(u->base->text.p, u->base->text.n, line->text.p, line->text.n) != NULL)
        return STRATA_OK;

    char note[256];
    struct st_str number = u->file.tasks[line->task - 1].number;
    snprintf(
        note, sizeof note,
        "line %u is in the checklist of task %.*s; for a task of its own, write `## [ ] title`",
        last->number, (int)number.n, number.p);

    /* A running service reads most edits first, and no author sees its notes. */
    if (st_files_has_service(u->s))
        return st_adopted_hold(u->s, u->e, st_buf_str(&u->saved), note);

    st_lib_notice(u->s, "%s, %s", u->e->path, note);
    return STRATA_OK;
}

/* `echo >>` puts a line below the last heading, whatever that says. */
static void report_appended_state(struct st_queue_update *u, const struct st_new_tasks *new)
{
    if (new->count == 0 || u->next->adoption != NULL)
        return;
    const struct st_file_task *task = new->list[new->count - 1].task;
    const struct st_file_section *section = &u->file.sections[task->section];
    const char *state = new->items[new->count - 1].state;
    bool is_last = task == &u->file.tasks[u->file.task_count - 1];
    bool from_heading =
        state != NULL && st_str_equal(st_str_of(state), st_str_of(section->state)) &&
        !st_str_equal(st_str_of(state), st_str_of(st_queue_file_box(&u->file, task)));
    if (is_last && from_heading && st_task_state_of(st_str_of(state)) != ST_TASK_OPEN)
        st_lib_notice(u->s, "%s, line %zu: the new task is %s, because it stands below `%.*s`",
                      u->e->path, task->line + 1, state, (int)section->words.n, section->words.p);
}

/* A text of an unknown version may have come through Git, ahead of its records. But if it was here before the
 * state was put back, its records may be lost, and the queue would wait for ever. */
static bool may_be_ahead(const struct st_queue_update *u)
{
    bool is_unknown = u->base_name[0] == '\0' && u->file.marker_count > 0;
    bool was_written_here = u->base == &u->latest && u->e->view.rendering[0] != '\0';
    return is_unknown && !was_written_here && !u->next->follows_restore;
}

/* Finds what to record, in one read of the state. */
static int find_changes(struct st_queue_update *u, const struct st_edits *edits,
                        struct st_file_ops *ops, struct st_new_tasks *new)
{
    int code = st_view_begin(u->s, &st_view_adopted_queue);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(u->s, u->e->view.subject);
    u->call.src = &source;
    u->call.out = ops;
    st_view_check(&u->call, st_queue_apply(&source, edits, ops));
    st_queue_file_note_edits(&u->call, &u->file, u->base);
    bool is_latest = u->base == &u->latest && is_known(u->base) && u->file.marker_count == 1;
    struct st_queue_origin origin = {.base_name = u->base_name,
                                     .is_latest = is_latest,
                                     .is_adopted_now = u->next->adoption != NULL,
                                     .may_be_ahead = may_be_ahead(u)};
    st_queue_file_new_tasks(&u->call, &u->file, origin, new);
    u->call.src = NULL;
    u->call.out = NULL;
    return st_lib_end_with(u->s, u->call.code);
}

static int refuse_adoption(strata *s, int code)
{
    if (code != STRATA_CONFLICT && code != STRATA_INVALID && code != STRATA_LIMIT)
        return code;

    s->error.code = STRATA_INVALID; /* to a view's steps, a conflict means a displaced text */
    return st_lib_hint(s, "nothing was changed; fix the file, and run this again");
}

/* Once the file is adopted, refused lines stay as text, and the next edit tries them again. */
static int add_tasks(struct st_queue_update *u, const struct st_new_tasks *new,
                     struct st_queue_loss loss, size_t *added)
{
    int code;
    if (loss.line != 0)
        code = st_lib_fail(u->s, ST_INVALID, ST_QUEUE_LOSS_FORMAT, loss.line, u->e->path, loss.why);
    else
        code = st_adopted_add_tasks(u->s, u->e->path, new, &u->call.arena);
    *added = code == STRATA_OK ? new->count : 0;
    if (!st_files_is_refusal(code))
        return code;
    if (u->next->adoption != NULL)
        return refuse_adoption(u->s, code);

    st_lib_notice(u->s, "%s: new lines are not added as tasks until you fix this: %s", u->e->path,
                  u->s->error.message);
    return STRATA_OK;
}

static void report(struct st_queue_update *u, const struct st_edits *edits, size_t changes)
{
    strata *s = u->s;
    s->files->result.taken_in += changes;
    if (changes > 0 && u->next->adoption == NULL && s->files->caller == ST_CALLED_BY_USER)
        st_lib_notice(s, "%s: %zu edited %s recorded", u->e->path, changes,
                      changes == 1 ? "line was" : "lines were");
    if (edits->stay_count > 0)
        st_lib_notice(
            s, "%s: Strata kept %zu missing %s, because unrecognised text may be an edit of %s",
            u->e->path, edits->stay_count, st_view_queue.things[edits->stay_count > 1],
            edits->stay_count > 1 ? "them" : "it");
    for (size_t i = 0; i < edits->below_count && i < ST_EDITS_NAMED_MAX; i++)
        st_lib_notice(s, "%s, line %u was not read: %s", u->e->path, edits->unread[i].line,
                      edits->unread[i].why);
}

/* `is_undone`: the author has certainly changed a task, and that change is refused. */
static int report_omission(struct st_queue_update *u, bool is_undone)
{
    /* The author of a commit sees no note, so the caller opens a pending item. */
    u->next->is_incomplete = u->next->is_from_other_clone;
    if (u->next->is_incomplete)
        return STRATA_OK;

    /* A running service reads most edits first, and no author sees its notes either. */
    if (is_undone && st_files_has_service(u->s))
        return st_adopted_hold(u->s, u->e, st_buf_str(&u->saved), UNDONE_EDIT);

    const char *why = "some of the edit could not be applied";
    if (u->base_name[0] == '\0')
        why = "some lines differ from their tasks, which stay as the workspace has them";
    return put_aside(u, st_buf_str(&u->saved), why);
}

static void count_adopted(const struct st_queue_update *u, size_t added)
{
    strata_adoption *adoption = u->next->adoption;
    size_t shown = 0;
    for (size_t i = 0; i < u->file.task_count; i++)
        shown += u->file.tasks[i].fate == ST_FATE_KNOWN;
    adoption->added = added;
    adoption->known = shown - added;
}

static int await_records(struct st_queue_update *u, size_t count)
{
    /* Only a commit's parent tells a reworded task from an unknown one. */
    const char *also = st_git_is_shallow(u->s)
                           ? ", and `git fetch --unshallow` if a commit has reworded a task"
                           : "";
    st_lib_fail(
        u->s, ST_INVALID,
        "the file shows %zu %s from another replica that this one lacks; run `strata sync` first%s",
        count, st_view_queue.things[count > 1], also);
    return st_lib_hint(
        u->s, "if they are of another workspace, delete the file's `strata:queue` comment");
}

static int record(struct st_queue_update *u)
{
    ST_AUTO(st_edits_release) struct st_edits edits = {0};
    ST_AUTO(st_file_ops_release)
    struct st_file_ops ops = {.is_from_other_clone = u->next->is_from_other_clone};
    struct st_new_tasks new = {0};
    strata *s = u->s;
    u->file.is_typed = u->file.marker_count == 1 && !u->next->is_replayed;
    int code = memory_code(s, st_queue_file_compare(&u->file, u->base, &edits));
    if (code != STRATA_OK)
        return code;

    struct st_queue_loss loss = st_queue_file_loss(&u->file);
    code = find_changes(u, &edits, &ops, &new);
    if (code != STRATA_OK)
        return code;
    if (new.awaited > 0)
        return await_records(u, new.awaited);
    report_unread(u);
    report_appended_state(u, &new);
    code = report_appended_box(u);

    size_t added = 0, refused = 0;
    if (code == STRATA_OK)
        code = add_tasks(u, &new, loss, &added);
    u->lacks_tasks = edits.held_count > 0;
    if (code == STRATA_OK && u->lacks_tasks)
        code = st_view_missing_ask(s, u->e, &edits);
    if (code == STRATA_OK)
        code = st_files_record(s, u->e->path, &ops, &refused);
    if (code != STRATA_OK)
        return code;

    if (u->next->adoption != NULL)
        count_adopted(u, added);
    size_t applied = ops.count + ops.wish_count > refused ? edits.changes : 0;
    size_t omitted = refused + ops.unknown + edits.unknown + edits.below_count + new.differing;
    report(u, &edits, added + applied);
    return omitted > 0 ? report_omission(u, refused + edits.unknown > 0) : STRATA_OK;
}

/* --- an update -------------------------------------------------------------------------------- */

static int name_next(struct st_queue_update *u, struct st_str text)
{
    struct st_adopted_next *next = u->next;
    st_rendering_hash(u->key, st_buf_str(&next->version->text), next->name);
    st_queue_file_rename(text, next->name, next->text);
    return next->text->failed ? st_lib_no_memory(u->s) : STRATA_OK;
}

static bool has_same_dots(const struct st_rendering *a, const struct st_rendering *b)
{
    size_t size = a->dot_count * sizeof *a->dots;
    return a->dot_count == b->dot_count && (size == 0 || memcmp(a->dots, b->dots, size) == 0);
}

static int write_whole(struct st_queue_update *u)
{
    struct st_str text;
    int code = memory_code(u->s, st_queue_version_read_layout(&u->latest));
    return code == STRATA_OK ? st_adopted_write_unedited(u, &text) : code;
}

static int update_unedited(struct st_queue_update *u, struct st_str in_file, bool forced)
{
    bool is_in_file = st_str_equal(in_file, st_buf_str(&u->saved));
    bool is_patched;
    int code = st_adopted_patch(u, !forced && !u->next->follows_restore, &is_patched);
    if (code == STRATA_OK && !is_patched)
        code = write_whole(u);
    if (code != STRATA_OK)
        return code;

    struct st_str text = st_queue_version_text(u->next->version);
    bool is_same = st_adopted_is_same_text(text, u->latest.text);
    if (is_in_file && is_same && has_same_dots(u->next->version, &u->latest.kept)) {
        u->shown.version--;
        st_adopted_patch_note(u, u->e->view.rendering);
    }
    if (is_in_file && (is_same || (u->e->view.committed && !forced)))
        return STRATA_OK;

    /* A patch takes no line out. */
    code = is_patched ? STRATA_OK : st_adopted_report_hidden_edits(u);
    if (code == STRATA_OK)
        code = name_next(u, text);
    if (code == STRATA_OK)
        st_adopted_patch_note(u, u->next->name);
    return code;
}

static bool has_zeros(struct st_str text)
{
    return text.n > 0 && memchr(text.p, '\0', text.n) != NULL;
}

static int update_edited(struct st_queue_update *u)
{
    if (has_zeros(st_buf_str(&u->saved)) && !has_zeros(u->latest.text))
        return st_lib_fail(u->s, ST_INVALID,
                           "it has NUL bytes, as after a power cut; remove them, or delete the "
                           "file to get its last version back");

    int code = memory_code(u->s, st_queue_version_read(&u->latest));
    if (code == STRATA_OK)
        code = memory_code(u->s, st_queue_file_read(st_buf_str(&u->saved), &u->file));
    if (code == STRATA_OK && u->file.conflict_line != 0)
        return st_lib_fail(u->s, ST_INVALID,
                           "line %zu begins a Git conflict; Strata leaves the queue file alone "
                           "until that is resolved",
                           u->file.conflict_line);
    if (code == STRATA_OK)
        code = find_base(u);
    if (code == STRATA_OK && is_known(u->base))
        code = renumber(u);
    if (code == STRATA_OK)
        code = record(u);
    if (code != STRATA_OK)
        return code;

    struct st_str text;
    code = st_adopted_write_edited(u, &text);
    if (code == STRATA_OK)
        code = st_adopted_report_hidden_edits(u);
    return code == STRATA_OK ? name_next(u, text) : code;
}

int st_adopted_update(strata *s, struct st_file_entry *e, struct st_str text, bool forced,
                      struct st_adopted_next *next)
{
    ST_AUTO(update_end)
    struct st_queue_update u = {.s = s, .e = e, .next = next, .saved = st_buf_new()};
    u.call = st_view_call_begin(NULL, NULL);
    st_view_key(&st_view_adopted_queue, e->view.subject, u.key);
    int code = load_version(&u, e->view.rendering, &u.latest);
    if (code == STRATA_OK)
        code = take_text(&u, text);
    if (code != STRATA_OK)
        return code;
    return is_latest_text(&u) ? update_unedited(&u, text, forced) : update_edited(&u);
}
