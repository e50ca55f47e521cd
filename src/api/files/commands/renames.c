/*
 * renames.c - finds the new name of a file that one replica has renamed while another has edited it.
 *
 * A rename is stored as a deletion and a creation. So, as in Git, the new name is that of the new file which is most
 * like the deleted text. That is a guess, and only a pending item uses it.
 */
#include "api/files/commands/renames.h"

#include "api/facts/facts.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "api/files/versions/stored_text.h"
#include "api/internal/attention.h"

#include <stdlib.h>
#include <sys/param.h>

/* As in Git. Percent. */
#define LIKENESS_MIN 50
/* A writer may copy a file, and delete the original only this much later. */
#define COPY_AGE_MS_MAX (24 * 3600 * UINT64_C(1000))

/* --- the deleted text ------------------------------------------------------------------------- */

/* A later edit ends a deletion, so only the history is sure to have it. */
static int note_last_deletion(void *arg, const strata_event *e)
{
    struct st_file_presence *deletion = arg;
    struct st_str member = st_str_of(e->value);
    if (e->kind != STRATA_ADD)
        return 0;

    if (st_take_text(&member, ST_PRESENCE_FOLDERS))
        (void)st_take_decimal(&member, UINT16_MAX, &deletion->gone_folder_count);
    st_file_presence_add(deletion, st_str_of(e->value), e->time_ms);
    return st_text_starts(st_str_of(e->value), ST_PRESENCE_DELETED);
}

static int note_first_deletion(void *first_ms, const strata_event *e)
{
    if (e->kind == STRATA_ADD && st_text_starts(st_str_of(e->value), ST_PRESENCE_DELETED))
        *(uint64_t *)first_ms = e->time_ms;
    return 0;
}

/* The deleted lines are those of a save, or of the merge from which a save has started. Empty: none has them. */
static struct st_save_set find_deleted_saves(struct st_saves *h,
                                             const struct st_file_presence *deletion)
{
    for (size_t age = 0; age < ST_SAVES_SEARCHED_MAX && st_saves_reach(h, age); age++) {
        const struct st_save_set sets[] = {st_saves_ancestry(h, age), st_saves_ancestors(h, age)};
        for (size_t i = 0; i < sizeof sets / sizeof *sets; i++) {
            st_saves_show(h, sets[i]);
            st_document_sort(&h->lines);
            if (st_document_is_deleted(&h->lines, deletion))
                return sets[i];
        }
    }
    return ST_NO_SAVES;
}

static int add_if_readable(strata *s, struct st_file_entry *e, struct st_renames *all)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    struct st_file_presence deletion = {0};
    uint64_t first_ms = 0;
    int code = st_tracked_look(&t);
    if (code == STRATA_OK)
        code = st_recent_history(s, t.entity, ST_DOCUMENT_PRESENCE, note_first_deletion, &first_ms);
    if (code == STRATA_OK)
        code = st_recent_history(s, t.entity, ST_DOCUMENT_PRESENCE, note_last_deletion, &deletion);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(&t, t.now.edits);
    struct st_save_set set = find_deleted_saves(&h, &deletion);
    struct st_save_list heads = st_saves_heads(&h, set);
    struct st_str base = heads.count > 0 ? st_saves_merge(&h, set, NULL) : ST_STR("");
    if (base.n == 0 || st_stored_has_pointer(base))
        return st_lib_end_with(s, h.code);

    /* A file that was written together with the text is its sibling, and one nearer to the deletion its copy. */
    uint64_t halfway_ms = (heads.list[heads.count - 1]->time.ms + deletion.deleted_ms) / 2;
    uint64_t since_ms = MAX(halfway_ms, deletion.deleted_ms - COPY_AGE_MS_MAX);

    /* An answer deletes the old name again, and a late edit may bring it back. The new name dates from the first time. */
    if (first_ms < deletion.deleted_ms)
        since_ms = first_ms - COPY_AGE_MS_MAX;
    struct st_rename rename = {.from = st_arena_text(&all->arena, st_str_of(e->path)),
                               .base = {st_arena_text(&all->arena, base), base.n},
                               .gone_folder_count = deletion.gone_folder_count,
                               .since_ms = since_ms};
    if (rename.from == NULL || rename.base.p == NULL ||
        !st_grow(&all->list, &all->cap, all->count + 1, sizeof *all->list))
        return st_lib_end_with(s, ST_NO_MEMORY);
    all->list[all->count++] = rename;
    return st_lib_end_with(s, h.code);
}

/* --- the new name ----------------------------------------------------------------------------- */

static bool is_new_since(const struct st_tracked *t, uint64_t since_ms)
{
    bool reuses_name = t->presence.creation_count > 0 || t->presence.is_restored;
    if (reuses_name || st_lib_begin(t->s) != STRATA_OK)
        return reuses_name;

    uint64_t older_edits = 0;
    enum st_code code = st_history_edits_before(t->s, t->entity, since_ms, &older_edits);
    st_lib_end(t->s);
    return code == ST_OK && older_edits == 0;
}

/* The lines of each base are in `lines`, with its index as their scope. Among equal texts, an equal name wins. */
static size_t score_of(const struct st_renames *all, size_t index, const struct st_map *lines,
                       const char *path, struct st_str text)
{
    const struct st_rename *rename = &all->list[index];
    size_t common_size = 0;
    for (struct st_str rest = text, line; st_line_next(&rest, &line);)
        common_size += st_map_get(lines, index, line) > 0 ? line.n + 1 : 0;

    size_t likeness = 100 * MIN(common_size, rename->base.n) / MAX(text.n, rename->base.n);
    bool has_same_name = st_str_equal(st_name_of_path(path), st_name_of_path(rename->from));
    return likeness >= LIKENESS_MIN ? 2 * likeness + has_same_name : 0;
}

/* Notes from one template are all alike. So a file is the new name only of the text that it is most like. */
static int try_file(strata *s, struct st_file_entry *e, const struct st_map *lines,
                    struct st_renames *all)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int code = st_tracked_read(&t);
    if (code != STRATA_OK)
        return code;

    st_document_text(&t.text, &text);
    struct st_rename *best = NULL;
    size_t best_score = 0;
    for (size_t i = 0; i < all->count; i++) {
        size_t score = score_of(all, i, lines, e->path, st_buf_str(&text));
        if (score > best_score && is_new_since(&t, all->list[i].since_ms)) {
            best = &all->list[i];
            best_score = score;
        }
    }
    if (best != NULL && best_score > best->score) {
        best->score = best_score;
        best->to = e->path;
    }
    return text.failed ? st_lib_no_memory(s) : STRATA_OK;
}

/* Only a file that has changed here lately, and has a fitting size, is worth reading. */
static bool may_be_new_name(const struct st_file_entry *e, const struct st_renames *all)
{
    if (e->kind != ST_ENTRY_FILE || e->is_dropped || e->problem == ST_PROBLEM_RETURNED)
        return false;

    uint64_t changed_ms = (uint64_t)e->stamp.ctime_ns / ST_NS_PER_MS;
    for (const struct st_rename *rename = all->list; rename < all->list + all->count; rename++)
        if (changed_ms + COPY_AGE_MS_MAX >= rename->since_ms && e->stamp.size <= 4 * rename->base.n)
            return true;
    return false;
}

/* The folder that the file has left, such as "notes/" for notes/a/b.md and docs/a/b.md. Else the file itself. */
static struct st_str subject_of(const struct st_rename *rename)
{
    struct st_str to = st_str_of(rename->to);
    for (const char *rest = rename->from; (rest = strchr(rest + 1, '/')) != NULL;)
        if (to.n >= strlen(rest) && strcmp(to.p + to.n - strlen(rest), rest) == 0)
            return (struct st_str){rename->from, (size_t)(rest + 1 - rename->from)};
    return st_str_of(rename->from);
}

int st_renames_find(strata *s, struct st_renames *out)
{
    struct st_file_list *r = &s->files->registry;
    int code = STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++)
        if (r->list[i].problem == ST_PROBLEM_RETURNED && !r->list[i].is_dropped)
            code = add_if_readable(s, &r->list[i], out);
    if (out->count == 0)
        return code;

    struct st_map lines = {0};
    for (size_t i = 0; i < out->count; i++)
        for (struct st_str rest = out->list[i].base, line; st_line_next(&rest, &line);)
            *st_map_at(&lines, i, line) = 1;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++)
        if (may_be_new_name(&r->list[i], out))
            code = try_file(s, &r->list[i], &lines, out);

    size_t count = 0;
    for (struct st_rename *rename = out->list; rename < out->list + out->count; rename++) {
        if (rename->to == NULL)
            continue;
        rename->subject = st_arena_text(&out->arena, subject_of(rename));
        lines.failed |= rename->subject == NULL;
        out->list[count++] = *rename;
    }
    out->count = count;
    return st_map_release(&lines) ? code : st_lib_no_memory(s);
}

void st_renames_release(struct st_renames *all)
{
    free(all->list);
    st_arena_reset(&all->arena);
}

int st_renamed_file_each(strata *s, int (*visit)(void *arg, const struct st_problem_file *file),
                         void *arg)
{
    if (!st_files_find(s) || st_files_list(s) != STRATA_OK)
        return STRATA_OK;

    ST_AUTO(st_renames_release) struct st_renames all = {0};
    int code = st_renames_find(s, &all);
    for (size_t i = 0; code == STRATA_OK && i < all.count; i++) {
        const struct st_rename *rename = &all.list[i];
        const struct st_file_entry *e = st_files_entry(s, rename->from);
        code = visit(arg,
                     &(struct st_problem_file){e->problem, s->files->root, e->path, rename->subject,
                                               e->reason, e->problem_ms, .new_path = rename->to});
    }
    return code;
}
