/* adopted_line_keys.c - see adopted_line_keys.h. */
#include "api/files/views/adopted_line_keys.h"

#include "api/files/views/adopted_pairing.h"
#include "api/files/views/taken_commits.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

#define NOT_COUNTED SIZE_MAX

static void counted_text_release(struct st_counted_text *t)
{
    st_queue_file_release(&t->file);
    st_buf_release(&t->text);
    free(t->ordinals);
}

void st_line_keys_release(struct st_line_keys *keys)
{
    counted_text_release(&keys->last);
    (void)st_map_release(&keys->title_counts);
    st_arena_reset(&keys->titles);
    st_buf_release(&keys->base);
    st_buf_release(&keys->edited);
    *keys = (struct st_line_keys){0};
}

/* --- from one text to the next ---------------------------------------------------------------- */

/* Gives an old task's ordinal to a new task, unless either has found its partner already. */
static void pass_on(size_t *old, size_t *new)
{
    if (*old == NOT_COUNTED || *new != NOT_COUNTED)
        return;
    *new = *old;
    *old = NOT_COUNTED;
}

static bool pair_unchanged(struct st_counted_text *old, struct st_counted_text *new)
{
    size_t *match = NULL;
    if (st_lines_match(st_buf_str(&old->text), st_buf_str(&new->text), &match) != ST_OK)
        return false;

    for (size_t i = 0; i < old->file.task_count; i++) {
        size_t line = match[old->file.tasks[i].line];
        if (line < new->file.line_count &&new->file.lines[line].part == ST_PART_TASK)
            pass_on(&old->ordinals[i], &new->ordinals[new->file.lines[line].task - 1]);
    }
    free(match);
    return true;
}

enum likeness { SAME_NUMBER, SAME_LINE, SAME_TITLE, LIKENESSES };

static struct st_str feature_of(const struct st_queue_file *f, size_t task, enum likeness likeness)
{
    if (likeness == SAME_NUMBER)
        return f->tasks[task].seq;
    if (likeness == SAME_LINE)
        return f->lines[f->tasks[task].line].text;
    return st_str_of(f->tasks[task].planned->item.title);
}

/* Pairs the remaining tasks that are alike, in their order. */
static bool pair_alike(struct st_counted_text *old, struct st_counted_text *new,
                       enum likeness likeness)
{
    struct st_map old_counts = {0}, new_counts = {0}, old_tasks = {0};
    for (size_t i = 0; i < old->file.task_count; i++) {
        struct st_str feature = feature_of(&old->file, i, likeness);
        if (feature.n == 0 || old->ordinals[i] == NOT_COUNTED)
            continue;
        size_t place = ++*st_map_at(&old_counts, 0, feature);
        *st_map_at(&old_tasks, place, feature) = i + 1;
    }

    for (size_t i = 0; i < new->file.task_count; i++) {
        struct st_str feature = feature_of(&new->file, i, likeness);
        if (feature.n == 0 || new->ordinals[i] != NOT_COUNTED)
            continue;
        size_t place = ++*st_map_at(&new_counts, 0, feature);
        size_t task = st_map_get(&old_tasks, place, feature);
        if (task != 0)
            pass_on(&old->ordinals[task - 1], &new->ordinals[i]);
    }

    bool has_memory = st_map_release(&old_counts);
    has_memory &= st_map_release(&new_counts);
    return st_map_release(&old_tasks) && has_memory;
}

static bool count_added(struct st_line_keys *keys, struct st_counted_text *t)
{
    for (size_t i = 0; i < t->file.task_count; i++) {
        if (!st_adopted_has_title_only(&t->file.tasks[i]))
            t->ordinals[i] = 0;
        if (t->ordinals[i] != NOT_COUNTED)
            continue;

        const char *title = st_arena_text(&keys->titles, feature_of(&t->file, i, SAME_TITLE));
        if (title == NULL)
            return false;
        t->ordinals[i] = ++*st_map_at(&keys->title_counts, 0, st_str_of(title));
    }
    return !keys->title_counts.failed;
}

/* Makes `text` the last text. False: out of memory. */
static bool advance(struct st_line_keys *keys, struct st_str text)
{
    ST_AUTO(counted_text_release) struct st_counted_text old = keys->last;
    struct st_counted_text *new = &keys->last;
    *new = (struct st_counted_text){.text = st_buf_new()};
    st_buf_add_str(&new->text, text);
    if (new->text.failed || st_queue_file_read(st_buf_str(&new->text), &new->file) != ST_OK)
        return false;

    new->ordinals = calloc(new->file.task_count + 1, sizeof *new->ordinals);
    if (new->ordinals == NULL)
        return false;
    for (size_t i = 0; i < new->file.task_count; i++)
        new->ordinals[i] = NOT_COUNTED;

    bool has_memory = pair_unchanged(&old, new);
    for (enum likeness likeness = SAME_NUMBER; likeness < LIKENESSES; likeness++)
        has_memory = has_memory && pair_alike(&old, new, likeness);
    return has_memory && count_added(keys, new);
}

/* --- the history ------------------------------------------------------------------------------ */

/* Takes the last line off a list. */
static struct st_str take_newest(struct st_str *list)
{
    size_t start = list->n - 1;
    while (start > 0 && list->p[start - 1] != '\n')
        start--;

    struct st_str line = st_text_from(*list, start);
    list->n = start;
    return line;
}

/* Cuts the list down to its newest commits with the marker of `base`. The adoption of a queue counts only the
 * lines that it finds, so one commit from before the sharing is enough. */
static int keep_counting_commits(strata *s, struct st_queue_history *h, struct st_str base,
                                 struct st_str *list)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_commit_facts facts = {.is_since_sharing = true};
    struct st_str older = *list;
    size_t start = list->n;
    while (older.n > 0 && facts.is_since_sharing) {
        struct st_queue_commit commit;
        struct st_str line = take_newest(&older);
        if (!st_queue_commit_next(h, &line, &commit))
            break;
        st_queue_history_text(h, commit.id, "", &text);
        if (!st_queue_texts_share_marker(base, st_buf_str(&text)))
            break;

        start = older.n;
        int code = st_commit_facts_read(s, &commit, &facts);
        if (code != STRATA_OK)
            return code;
    }
    *list = st_text_from(*list, start);
    return STRATA_OK;
}

static int count_history(strata *s, struct st_line_keys *keys, struct st_queue_history *h,
                         const char *revision, struct st_str base)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new(), text = st_buf_new();
    st_line_keys_release(keys);
    st_queue_history_list_first_parents(h, revision, &commits);
    struct st_str rest = st_buf_str(&commits);
    int code = keep_counting_commits(s, h, base, &rest);
    if (code != STRATA_OK)
        return code;

    for (struct st_queue_commit commit; st_queue_commit_next(h, &rest, &commit);) {
        st_queue_history_text(h, commit.id, "", &text);
        if (!advance(keys, st_buf_str(&text)))
            return st_lib_no_memory(s);
    }
    return h->code == ST_OK ? STRATA_OK : st_lib_fault(s, &h->fault);
}

/* Goes on to *text, and replaces that by a copy in `store` with the keys. False: out of memory. */
static bool add_marks(struct st_line_keys *keys, struct st_str *text, struct st_buf *store)
{
    if (!advance(keys, *text))
        return false;

    const struct st_queue_file *f = &keys->last.file;
    struct st_view_call call = st_view_call_begin(NULL, NULL);
    st_buf_release(store);
    *store = st_buf_new();
    for (size_t i = 0; i < f->line_count; i++) {
        struct st_str line = f->lines[i].text;
        if (f->lines[i].part == ST_PART_TASK && keys->last.ordinals[f->lines[i].task - 1] != 0) {
            size_t task = f->lines[i].task - 1;
            struct st_str title = feature_of(f, task, SAME_TITLE);
            struct st_line_key key = st_queue_line_key(f->name, title, keys->last.ordinals[task]);
            line = st_adopted_with_mark(&call, f, &f->tasks[task], "key", st_str_of(key.text));
        }
        st_buf_add_line(store, line);
    }

    *text = st_buf_str(store);
    return st_view_call_end(&call) == ST_OK && !store->failed;
}

int st_line_keys_add(strata *s, struct st_line_keys *keys, struct st_queue_history *h,
                     const char *revision, struct st_queue_edit *edit)
{
    if (!st_queue_texts_share_marker(edit->base, edit->edited))
        return STRATA_OK;

    bool continues_last = st_str_equal(edit->base, st_buf_str(&keys->last.text));
    int code = continues_last ? STRATA_OK : count_history(s, keys, h, revision, edit->base);
    if (code != STRATA_OK)
        return code;

    bool has_memory =
        add_marks(keys, &edit->base, &keys->base) && add_marks(keys, &edit->edited, &keys->edited);
    return has_memory ? STRATA_OK : st_lib_no_memory(s);
}
