/* import_changes.c - see import_changes.h. */
#include "actions/import_export/import_changes.h"

#include "actions/output/json.h"
#include "actions/output/print_lines.h"
#include "actions/output/task_output.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

/* Of warnings, and again of other sentences: about one screen. */
#define SENTENCES_MAX 20
/* The numbers in the sentence about the tasks that stay done. */
#define DONE_NAMED_MAX 10

/* --- collecting ------------------------------------------------------------------------------- */

void import_changes_release(struct import_changes *changes)
{
    free(changes->tasks);
    st_arena_reset(&changes->memory);
    *changes = (struct import_changes){0};
}

static void keep(struct import_changes *changes, const char **text)
{
    if (*text == NULL)
        return;

    *text = st_arena_text(&changes->memory, st_str_of(*text));
    out_need_memory(*text != NULL);
}

void import_changes_add(struct import_changes *changes, const struct st_import_report *task)
{
    out_need_memory(st_grow(&changes->tasks, &changes->cap, changes->count + 1, sizeof *task));
    struct st_import_report *t = &changes->tasks[changes->count++];
    *t = *task;

    const char **texts[] = {&t->id,
                            &t->key,
                            &t->unknown,
                            &t->title,
                            &t->state,
                            &t->agent,
                            &t->channel,
                            &t->parent,
                            &t->not_before,
                            &t->inherits_from,
                            &t->hold_reason,
                            &t->may_repeat,
                            &t->removed_dependency,
                            &t->dropped_dependency,
                            &t->lost_dependency};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        keep(changes, texts[i]);

    const char **depends =
        st_arena_take(&changes->memory, (t->depends_count + 1) * sizeof *depends);
    out_need_memory(depends != NULL);
    ST_ASSERT(depends != NULL);
    for (size_t i = 0; i < t->depends_count; i++) {
        depends[i] = task->depends[i];
        keep(changes, &depends[i]);
    }
    t->depends = depends;
}

/* --- which tasks are named -------------------------------------------------------------------- */

static bool changes_state(const struct st_import_report *t)
{
    return (t->changed & ST_MERGE_BIT(ST_MERGE_STATE)) != 0;
}

static bool loses_hold(const struct st_import_report *t)
{
    return changes_state(t) && t->stage_before == STRATA_STAGE_HELD &&
           t->stage != STRATA_STAGE_HELD;
}

static bool loses_edit(const struct st_import_report *t)
{
    return t->place == ST_LEFT_FILE && changes_state(t) && t->was_edited;
}

static bool undoes_something(const struct st_import_report *t)
{
    return t->overwritten != 0 || t->dropped_dependency != NULL || t->lost_dependency != NULL ||
           loses_hold(t) || loses_edit(t) || t->may_repeat != NULL || t->hold_reason != NULL;
}

/* Most plans are never ticked, so each of their done tasks stays done. One sentence is enough for those. */
static bool only_stays_done(const struct st_import_report *t)
{
    return t->stays_finished && t->stage == STRATA_STAGE_DONE && t->changed == 0 &&
           t->withheld == 0;
}

static bool is_named(const struct st_import_report *t)
{
    return t->place != ST_IN_FILE || (t->changed | t->kept | t->withheld) != 0 ||
           t->stays_finished || t->inherits_from != NULL || undoes_something(t);
}

/* --- sentences -------------------------------------------------------------------------------- */

const char *import_stage_words(enum strata_stage stage)
{
    if (stage == STRATA_STAGE_HELD)
        return "on hold";
    return stage == STRATA_STAGE_REVIEW ? "in review" : strata_stage_word(stage);
}

static const char *field_words(enum st_merge_field field)
{
    static const char *const words[ST_MERGE_FIELDS] = {
        [ST_MERGE_TEXT] = "text",
        [ST_MERGE_NOT_BEFORE] = "start time",
        [ST_MERGE_TRACKER] = "data from the tracker",
        [ST_MERGE_DEPENDS] = "dependencies",
    };
    return words[field] != NULL ? words[field] : st_merge_attribute(field);
}

/* Begins a further clause of the sentence. */
static struct st_buf *clause(struct st_buf *out)
{
    st_buf_add_text(out, out->n > 0 ? "; " : "");
    return out;
}

/* "title, text and priority" */
static void add_fields(struct st_buf *out, const char *before, unsigned fields, const char *after)
{
    if (fields == 0)
        return;

    st_buf_add_text(clause(out), before);
    for (enum st_merge_field f = 0; fields != 0; f++) {
        if ((fields & ST_MERGE_BIT(f)) == 0)
            continue;

        fields &= ~ST_MERGE_BIT(f);
        st_buf_add_text(out, field_words(f));
        if (fields != 0)
            st_buf_add_text(out, (fields & (fields - 1)) != 0 ? ", " : " and ");
    }
    st_buf_add_text(out, after);
}

static void add_departure(struct st_buf *out, const struct st_import_report *t)
{
    if (!changes_state(t)) {
        st_buf_printf(clause(out),
                      "no longer in the file, but stays %s (`strata cancel %s` drops it)",
                      import_stage_words(t->stage), t->id);
        return;
    }

    if (t->stage == STRATA_STAGE_DONE) {
        st_buf_add_text(clause(out), "done, since its boxes are ticked");
        return;
    }
    if (t->hold_reason != NULL) {
        st_buf_printf(clause(out), "put on hold, since %s", t->hold_reason);
        return;
    }
    if (t->stage == STRATA_STAGE_HELD) {
        st_buf_printf(clause(out),
                      "no longer in the file, and put on hold since another task takes over "
                      "(`strata cancel %s` drops it)",
                      t->id);
        return;
    }

    st_buf_printf(clause(out), "cancelled, since %s",
                  t->has_heirs ? "other tasks take over its lines" : "no task has its lines now");
    if (loses_hold(t))
        st_buf_add_text(clause(out), "it was on hold");
    if (t->was_edited)
        st_buf_add_text(clause(out), "no other task gets the edits of its title or text");
}

static void add_changes(struct st_buf *out, const struct st_import_report *t)
{
    unsigned told_apart = ST_MERGE_BIT(ST_MERGE_STATE) | ST_MERGE_BIT(ST_MERGE_GROUP);
    add_fields(out, "new ", t->changed & ~told_apart, "");
    if (t->changed & ST_MERGE_BIT(ST_MERGE_GROUP))
        st_buf_add_text(clause(out), "now a group, which ends with its subtasks");
    if (t->removed_dependency != NULL)
        st_buf_printf(clause(out), "no longer waits for #%s", t->removed_dependency);
    bool stays_on_hold = t->hold_reason != NULL && t->stage_before == STRATA_STAGE_HELD;
    if (changes_state(t) && !stays_on_hold)
        st_buf_printf(clause(out), "state was %s, now %s", import_stage_words(t->stage_before),
                      import_stage_words(t->stage));

    add_fields(out, "both Strata and the file changed its ", t->overwritten,
               ", and the file's version stands");
    if (t->overwritten != 0)
        st_buf_printf(out, " (`strata show %s --all` has the history)", t->id);
    if (t->hold_reason != NULL)
        st_buf_printf(clause(out), "%s (`strata update %s --state open` lifts the hold)",
                      t->hold_reason, t->id);
    if (t->kept & ST_MERGE_BIT(ST_MERGE_STATE))
        st_buf_printf(clause(out),
                      "the file changed its state, but it stays on hold (`strata update %s --state "
                      "open` lifts that)",
                      t->id);
    add_fields(out, "keeps the ", t->kept & ~ST_MERGE_BIT(ST_MERGE_STATE),
               " that it got in Strata");
}

static void add_leftovers(struct st_buf *out, const struct st_import_report *t)
{
    char before[100];
    (void)snprintf(before, sizeof before, "it is %s, so it does not get the file's new ",
                   import_stage_words(t->stage));
    add_fields(out, before, t->withheld, "");

    if (t->withheld != 0 && t->stage == STRATA_STAGE_DONE)
        st_buf_printf(out, " (to redo it, run `strata reopen %s`, then this command again)", t->id);
    else if (t->stays_finished && t->stage != STRATA_STAGE_DONE)
        st_buf_printf(clause(out), "stays %s (`strata reopen %s` opens it)",
                      import_stage_words(t->stage), t->id);
}

static void add_relations(struct st_buf *out, const struct st_import_report *t)
{
    if (t->inherits_from != NULL)
        st_buf_printf(clause(out), "takes over from #%s%s", t->inherits_from,
                      t->inherits_hold ? ", and so is on hold" : "");
    bool was_held = t->repeated_stage == STRATA_STAGE_HELD;
    if (t->may_repeat != NULL && (was_held || t->stage == STRATA_STAGE_HELD))
        st_buf_printf(clause(out),
                      "put on hold, since it may be the work of #%s, which %s %s (`strata "
                      "update %s --state open` lifts that)",
                      t->may_repeat, was_held ? "was" : "is",
                      was_held ? "on hold" : import_stage_words(t->repeated_stage),
                      t->id[0] != '\0' ? t->id : "N");
    else if (t->may_repeat != NULL)
        st_buf_printf(clause(out), "resembles #%s, which is %s; cancel it if it repeats that work",
                      t->may_repeat, import_stage_words(t->repeated_stage));
    if (t->dropped_dependency != NULL)
        st_buf_printf(clause(out),
                      "drops its dependency on #%s, which the file's order contradicts",
                      t->dropped_dependency);
    if (t->lost_dependency != NULL)
        st_buf_printf(clause(out), "no longer waits for #%s, which is cancelled",
                      t->lost_dependency);
}

static void tell_task(const struct st_import_report *t, import_changes_teller *tell, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf clauses = st_buf_new();
    if (t->place == ST_LEFT_FILE)
        add_departure(&clauses, t);
    else
        add_changes(&clauses, t);
    add_leftovers(&clauses, t);
    add_relations(&clauses, t);

    ST_AUTO(st_buf_release) struct st_buf sentence = st_buf_new();
    st_buf_printf(&sentence, "%s%s \"%s\": %s", t->id[0] != '\0' ? "#" : "new task", t->id,
                  out_excerpt(t->title).text, st_buf_text(&clauses));
    out_need_memory(!clauses.failed && !sentence.failed);
    tell(arg, undoes_something(t), st_buf_text(&sentence));
}

static void tell_tasks(const struct import_changes *changes, bool are_warnings,
                       import_changes_teller *tell, void *arg)
{
    size_t count = 0;
    for (size_t i = 0; i < changes->count; i++) {
        const struct st_import_report *t = &changes->tasks[i];
        bool is_wanted = is_named(t) && !only_stays_done(t) && undoes_something(t) == are_warnings;
        if (is_wanted && count++ < SENTENCES_MAX)
            tell_task(t, tell, arg);
    }
    if (count <= SENTENCES_MAX)
        return;

    char sentence[100];
    (void)snprintf(sentence, sizeof sentence, "and %zu more%s; --json lists all",
                   count - SENTENCES_MAX, are_warnings ? " warnings" : "");
    tell(arg, are_warnings, sentence);
}

static void tell_done(const struct import_changes *changes, import_changes_teller *tell, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf sentence = st_buf_new();
    st_buf_add_text(&sentence, "still in the file, but done already:");
    size_t count = 0;
    for (size_t i = 0; i < changes->count; i++) {
        const struct st_import_report *t = &changes->tasks[i];
        if (t->stays_finished && t->stage == STRATA_STAGE_DONE && count++ < DONE_NAMED_MAX)
            st_buf_printf(&sentence, "%s #%s \"%s\"", count > 1 ? "," : "", t->id,
                          out_excerpt(t->title).text);
    }
    if (count > DONE_NAMED_MAX)
        st_buf_printf(&sentence, " and %zu more", count - DONE_NAMED_MAX);
    st_buf_add_text(&sentence,
                    " (to redo one, run `strata reopen N`; to redo all, pass --new-plan)");

    out_need_memory(!sentence.failed);
    if (count > 0)
        tell(arg, false, st_buf_text(&sentence));
}

void import_changes_tell(const struct import_changes *changes, import_changes_teller *tell,
                         void *arg)
{
    tell_tasks(changes, true, tell, arg);
    tell_tasks(changes, false, tell, arg);
    tell_done(changes, tell, arg);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *set_fields(json_t *object, const char *key, unsigned fields)
{
    if (fields == 0)
        return object;

    json_t *names = json_array();
    for (enum st_merge_field f = 0; f < ST_MERGE_FIELDS; f++)
        if (fields & ST_MERGE_BIT(f))
            names = out_json_append(names, json_string(st_merge_attribute(f)));
    return out_json_set(object, key, names);
}

static json_t *set_task(json_t *object, const char *key, const char *id)
{
    bool is_set = id != NULL && id[0] != '\0';
    return is_set ? out_json_set(object, key, out_json_task_name(id)) : object;
}

static json_t *set_flag(json_t *object, const char *key, bool is_set)
{
    return is_set ? out_json_set(object, key, json_true()) : object;
}

static json_t *task_json(const struct st_import_report *t)
{
    json_t *o = set_task(json_object(), "task", t->id);
    o = out_json_set(o, "title", out_json_text(t->title, strlen(t->title)));
    o = out_json_set(o, "stage", json_string(strata_stage_word(t->stage)));
    o = set_fields(o, "changed", t->changed);
    o = set_fields(o, "overwritten", t->overwritten);
    o = set_fields(o, "kept", t->kept);
    o = set_fields(o, "withheld", t->withheld);
    o = set_flag(o, "removed", t->place == ST_LEFT_FILE);
    o = set_flag(o, "stays_finished", t->stays_finished);
    o = set_task(o, "inherits_from", t->inherits_from);
    o = set_task(o, "may_repeat", t->may_repeat);
    o = set_task(o, "dropped_dependency", t->dropped_dependency);
    return set_task(o, "lost_dependency", t->lost_dependency);
}

json_t *import_changes_json(const struct import_changes *changes)
{
    json_t *list = NULL;
    for (size_t i = 0; i < changes->count; i++)
        if (is_named(&changes->tasks[i]))
            list =
                out_json_append(list != NULL ? list : json_array(), task_json(&changes->tasks[i]));
    return list;
}

/* A dry run has no numbers for new tasks, and may list the tasks in another order. */
static uint64_t sum_up(const struct import_changes *changes)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < changes->count; i++) {
        struct st_import_report task = changes->tasks[i];
        if (!is_named(&task))
            continue;

        task.id = task.effect == STRATA_IMPORT_ADDS ? "" : task.id;
        json_auto_t *object = task_json(&task);
        char *text = json_dumps(object, JSON_COMPACT);
        out_need_memory(text != NULL);
        ST_ASSERT(text != NULL);
        sum += st_checksum(text, strlen(text));
        free(text);
    }
    return sum;
}

bool import_changes_agree(const struct import_changes *a, const struct import_changes *b)
{
    return sum_up(a) == sum_up(b);
}
