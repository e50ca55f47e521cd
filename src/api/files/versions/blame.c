/*
 * blame.c - the author of each line of a tracked file.
 *
 * A line is by the save that added it, unless that save only wrote a line of its parents again. Merge edits do so
 * to move a line, and a save of JSON to give it a comma. So one pass over the saves hands the authors on.
 */
#include "api/files/versions/blame.h"

#include "api/facts/facts.h"
#include "api/files/versions/authors.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/past_texts.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "engine/markdown/text_compare.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

struct blame_pass {
    struct st_saves *h;
    struct st_author *authors; /* of all lines that the file ever had */
    /* From a line to its index there, plus one. Scope 0 has the latest line with each text. Each further scope has
     * the lines that one edit has removed, or all merge edits of one save. */
    struct st_map lines;
    size_t scope;
    struct st_map writers; /* from a line to the age of the latest save that typed it, plus one */
};

static struct st_author shown_author(const struct st_save *save)
{
    struct st_author author = st_save_author(save);
    if (save->header.presumed_writer[0] != '\0')
        author.agent = st_str_of(save->header.presumed_writer);
    return author;
}

static size_t index_of(const struct blame_pass *b, const struct st_run *r, uint32_t line)
{
    return (size_t)(r->states - b->h->lines.runs[0].states) + line;
}

/* The author of an equal line in the scope; NULL: there is none. */
static const struct st_author *author_of(const struct blame_pass *b, size_t scope,
                                         struct st_str line)
{
    size_t index = st_map_get(&b->lines, scope, st_line_without_comma(line));
    return index != 0 ? &b->authors[index - 1] : NULL;
}

static void note_line(struct blame_pass *b, size_t scope, const struct st_run *r, uint32_t line)
{
    size_t index = index_of(b, r, line);
    size_t *known = st_map_at(&b->lines, scope, st_line_without_comma(st_run_line(r, line)));
    if (*known == 0 || b->authors[*known - 1].time_ms < b->authors[index].time_ms)
        *known = index + 1;
}

/* A merge can make a line that no side has, as in JSON on one line. That is by the latest side. */
static struct st_author author_of_merged(struct blame_pass *b, struct st_save_set set,
                                         struct st_str line)
{
    const struct st_author *known = author_of(b, 0, line);
    if (known != NULL)
        return *known;

    struct st_save_list heads = st_saves_heads(b->h, set);
    return shown_author(heads.count > 0 ? heads.list[heads.count - 1] : &b->h->nothing);
}

/* --- lines that came in a commit before their records ----------------------------------------- */

static void note_writer(struct blame_pass *b, const struct st_save *save, const struct st_run *r)
{
    for (uint32_t k = 0; r != NULL && k < r->line_count; k++) {
        size_t *known = st_map_at(&b->writers, 0, st_line_without_comma(st_run_line(r, k)));
        if (*known == 0 || st_save_is_later(save, b->h->list[*known - 1]))
            *known = save->age + 1;
    }
}

static void list_writers(struct blame_pass *b)
{
    bool has_commit = false;
    for (size_t age = 0; st_saves_reach(b->h, age); age++)
        has_commit |= st_save_is_of_commit(st_saves_get(b->h, age));

    for (size_t age = 0; has_commit && st_saves_reach(b->h, age); age++) {
        const struct st_save *save = st_saves_get(b->h, age);
        bool is_typed = !save->is_repair && !st_save_is_of_commit(save);
        for (size_t i = save->header.merge_edit_count; is_typed && i < save->count; i++)
            if (save->list[i].adds_run)
                note_writer(b, save, st_document_run(&b->h->lines, save->list[i].run));
    }
}

static const struct st_save *writer_of(struct blame_pass *b, const struct st_save *save,
                                       struct st_str line)
{
    size_t known = st_map_get(&b->writers, 0, st_line_without_comma(line));
    if (known == 0 || !st_save_is_of_commit(save))
        return save;

    const struct st_save *writer = b->h->list[known - 1];
    bool had_record = st_set_has(st_saves_ancestry(b->h, save->age), writer->age);
    return had_record || st_save_is_later(writer, save) ? save : writer;
}

/* --- the pass over the saves ------------------------------------------------------------------ */

static void note_removed(struct blame_pass *b, struct st_str cuts)
{
    for (struct st_lines_id lines; st_lines_take(&cuts, &lines);) {
        const struct st_run *r = st_document_run(&b->h->lines, lines.run);
        for (uint32_t k = lines.first; r != NULL && k <= lines.last && k < r->line_count; k++)
            note_line(b, b->scope, r, k);
    }
}

static void credit_run(struct blame_pass *b, const struct st_save *save, const struct st_run *r,
                       bool is_merged)
{
    ST_ASSERT(b->authors != NULL);
    for (uint32_t k = 0; k < r->line_count; k++) {
        struct st_str line = st_run_line(r, k);
        const struct st_author *removed = author_of(b, b->scope, line);
        struct st_author author = shown_author(writer_of(b, save, line));
        if (removed != NULL)
            author = *removed;
        else if (is_merged)
            author = author_of_merged(b, st_saves_ancestors(b->h, save->age), line);

        /* Of several saves that found one text, the earliest counts. */
        struct st_author *known = &b->authors[index_of(b, r, k)];
        if (known->time_ms == 0 || author.time_ms < known->time_ms)
            *known = author;
        note_line(b, 0, r, k);
    }
}

/* The parent of such a save is empty. So all its lines are its own, although the deleted file had some of them. */
static void credit_whole_text(struct blame_pass *b, const struct st_save *save)
{
    const struct st_document *d = &b->h->lines;
    st_saves_show(b->h, st_saves_ancestry(b->h, save->age));
    for (size_t i = 0; d->run_count > 0 && i < d->line_count; i++)
        if (d->runs[0].states[i] != ST_LINE_GONE && b->authors[i].time_ms < save->time.ms)
            b->authors[i] = shown_author(save);
}

static void follow_save(struct blame_pass *b, const struct st_save *save)
{
    const struct st_document *d = &b->h->lines;
    size_t merged_count = save->is_repair ? save->count : save->header.merge_edit_count;
    b->scope++;
    for (size_t i = 0; i < merged_count; i++)
        note_removed(b, save->list[i].cuts);

    bool is_full = (save->header.flags & ST_SAVE_FULL) != 0; /* see follow_reset() */
    for (size_t i = is_full ? merged_count : 0; i < save->count; i++) {
        const struct st_save_edit *edit = &save->list[i];
        const struct st_run *r = edit->adds_run ? st_document_run(d, edit->run) : NULL;
        if (r != NULL && i >= merged_count) {
            b->scope++;
            note_removed(b, edit->cuts);
        }
        if (r != NULL)
            credit_run(b, save, r, i < merged_count);
    }

    /* A save of release 0.1.0 has no edits, so only its runs tell what it has added. */
    for (size_t i = 0; save->count == 0 && i < d->run_count; i++)
        if (st_hlc_compare(d->runs[i].time, save->time) == 0)
            credit_run(b, save, &d->runs[i], false);
    if ((save->header.flags & ST_SAVE_ANEW) != 0 && save->has_header)
        credit_whole_text(b, save);
}

/* --- the lines of a text ---------------------------------------------------------------------- */

/* Several authors may have added one line alike. */
static struct st_author earliest_author(const struct blame_pass *b, uint32_t run, uint32_t line)
{
    const struct st_run *runs = b->h->lines.runs;
    struct st_author earliest = b->authors[index_of(b, &runs[run], line)];
    for (uint32_t twin = runs[run].first_twin; twin != ST_NO_RUN; twin = runs[twin].next_twin) {
        struct st_author author = b->authors[index_of(b, &runs[twin], line)];
        if (runs[twin].states[line] != ST_LINE_GONE && author.time_ms < earliest.time_ms)
            earliest = author;
    }
    return earliest;
}

static void credit_text(struct blame_pass *b, struct st_save_set set, struct st_str text,
                        struct st_author *out)
{
    const struct st_document *d = &b->h->lines;

    /* Merge edits pair the lines like this too. So equal lines keep their authors when the merge is recorded. */
    ST_AUTO(st_compared_release) struct st_compared old = {0}, new = {0};
    st_saves_check(b->h, st_compare_lines(st_saves_lines(b->h, set), text, &old, &new));
    const size_t *match = old.other;
    size_t number = 0;
    b->scope++;
    for (size_t i = 0; b->h->code == ST_OK && i < d->span_count; i++) {
        const struct st_span *span = &d->spans[i];
        for (uint32_t k = span->first; k < span->first + span->count; k++, number++) {
            if (match[number] != ST_NO_LINE)
                out[match[number]] = earliest_author(b, span->run, k);
            else
                note_line(b, b->scope, &d->runs[span->run], k);
        }
    }

    for (; text.n > 0; out++) {
        struct st_str line = st_take_until(&text, '\n');
        const struct st_author *moved = author_of(b, b->scope, line);
        if (out->time_ms == 0)
            *out = moved != NULL ? *moved : author_of_merged(b, set, line);
    }
}

/* --- resets ----------------------------------------------------------------------------------- */

static void read_authors(struct st_str stream, struct st_author *out, size_t count)
{
    struct st_author author;
    uint64_t left;
    while (st_take_varint(&stream, &left) && st_take_varint(&stream, &author.time_ms) &&
           st_row_take_u64(&stream, &author.replica) && st_row_take_bytes(&stream, &author.agent))
        for (; left > 0 && count > 0; left--, count--)
            *out++ = author;
}

static void credit_shown_lines(struct blame_pass *b, const struct st_author *authors)
{
    const struct st_document *d = &b->h->lines;
    for (size_t i = 0; b->h->code == ST_OK && i < d->span_count; i++) {
        const struct st_span *span = &d->spans[i];
        const struct st_run *r = &d->runs[span->run];
        for (uint32_t k = span->first; k < span->first + span->count; k++, authors++) {
            for (uint32_t twin = r->first_twin; twin != ST_NO_RUN; twin = d->runs[twin].next_twin)
                if (d->runs[twin].states[k] != ST_LINE_GONE)
                    b->authors[index_of(b, &d->runs[twin], k)] = *authors;
            note_line(b, 0, r, k);
        }
    }
}

static struct st_str show_reset(struct st_saves *h, const struct st_save *save)
{
    if (save->checkpoint != NULL)
        return st_saves_lines(h, st_saves_ancestry(h, save->age));
    return st_saves_starting_text(h, save->age);
}

/* A checkpoint lists its authors. A full save writes all lines again, so they are compared with those of its parents. */
static void follow_reset(struct blame_pass *b, const struct st_save *save)
{
    struct st_saves *h = b->h;
    struct st_str text = show_reset(h, save);
    size_t count = st_line_count(text);
    struct st_author *authors = calloc(count + 1, sizeof *authors);
    if (authors == NULL) {
        st_saves_check(h, ST_NO_MEMORY);
        return;
    }

    const struct st_save *first = save;
    while ((first->header.flags & ST_SAVE_CONTINUES) != 0)
        first = st_saves_get(h, st_saves_ancestors(h, first->age).first);
    if (save->checkpoint != NULL)
        read_authors(st_saves_stream(h, save, ST_STREAM_AUTHORS), authors, count);
    else
        credit_text(b, st_saves_ancestors(h, first->age), text, authors);

    (void)show_reset(h, save);
    credit_shown_lines(b, authors);
    free(authors);
}

/* --- all saves -------------------------------------------------------------------------------- */

static void follow_saves(struct blame_pass *b, struct st_save_set set)
{
    for (size_t age = st_saves_age_of_edit(b->h, 0); age-- > 0;) {
        const struct st_save *save = st_saves_get(b->h, age);
        if (!st_set_has(set, age))
            continue;
        if (save->checkpoint != NULL || st_save_ends_full_text(save))
            follow_reset(b, save);
        follow_save(b, save);
    }
}

/* Returns the author of each line. The caller frees the list. */
static struct st_author *find_authors(struct st_saves *h, struct st_save_set set,
                                      struct st_str text)
{
    struct blame_pass b = {.h = h};
    struct st_author *authors = calloc(st_line_count(text) + 1, sizeof *authors);
    b.authors = calloc(st_saves_load_lines(h, 0)->line_count + 1, sizeof *b.authors);
    bool has_memory = authors != NULL && b.authors != NULL;
    list_writers(&b);
    if (has_memory) {
        follow_saves(&b, set);
        credit_text(&b, set, text, authors);
    }

    free(b.authors);
    has_memory &= st_map_release(&b.writers);
    st_saves_check(h, st_map_release(&b.lines) && has_memory ? ST_OK : ST_NO_MEMORY);
    return authors;
}

static bool are_equal(struct st_author a, struct st_author b)
{
    return a.time_ms == b.time_ms && a.replica == b.replica && st_str_equal(a.agent, b.agent);
}

void st_saves_encode_authors(struct st_saves *h, const struct st_save *save, struct st_buf *out)
{
    struct st_save_set set = st_saves_ancestry(h, save->age);
    struct st_str text = st_saves_lines(h, set);
    struct st_author *authors = find_authors(h, set, text);
    size_t count = authors != NULL ? st_line_count(text) : 0;
    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && are_equal(authors[first], authors[end]))
            end++;
        st_buf_add_varint(out, end - first);
        st_buf_add_varint(out, authors[first].time_ms);
        st_row_add_u64(out, authors[first].replica);
        st_row_add_bytes(out, authors[first].agent);
    }
    free(authors);
}

int st_tracked_line_each(struct st_tracked *t, uint64_t as_of_ms, st_file_line_visit *visit,
                         void *arg)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, UINT64_MAX);
    struct st_save_set set = as_of_ms != 0 ? st_saves_as_of(&h, as_of_ms) : ST_ALL_SAVES;
    if (st_save_lacks_text(st_saves_get(&h, set.first)))
        st_saves_check(&h, st_history_refuse_dropped(t->s, t->entity));
    struct st_str text = st_saves_merge(&h, set, NULL);
    struct st_author *authors = find_authors(&h, set, text);
    code = st_lib_end_with(t->s, h.code);
    if (code == STRATA_OK && st_set_is_empty(set))
        code = st_tracked_refuse_early_time(t);

    struct st_change_origin origin;
    for (size_t i = 0; code == STRATA_OK && authors != NULL && text.n > 0; i++) {
        if (i == 0 || authors[i].agent.p != authors[i - 1].agent.p)
            origin =
                st_change_origin_at(t->s, authors[i].agent, authors[i].replica, authors[i].time_ms);
        code = visit(arg, st_take_until(&text, '\n'), &origin);
    }
    free(authors);
    return code;
}
