/*
 * plain_edits.c - the texts around a file's versions, where a save alone tells them. See file_history.h.
 *
 * The file's text before and after a version may be a merge, which costs far more than the version itself. But a save
 * records the text that its author started from. So a merge is needed only to learn whether a concurrent save has
 * changed anything, and a line that the file never had answers that.
 */
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "api/files/versions/stored_text.h"
#include "api/internal/file_history.h"

/* These say nothing about the texts. */
#define PLAIN_FLAGS ((unsigned)(ST_SAVE_WHOLE | ST_SAVE_TYPED | ST_SAVE_APPENDED))

struct edit_walk {
    struct st_saves saves;
    struct st_buf before, after;
    size_t before_age; /* of the save whose text `before` is; SIZE_MAX: none */
};

static void walk_release(struct edit_walk *w)
{
    st_saves_release(&w->saves);
    st_buf_release(&w->before);
    st_buf_release(&w->after);
}

static bool has_plain_header(const struct st_save *save)
{
    return save->has_header && !save->is_repair && (save->header.flags & ~PLAIN_FLAGS) == 0;
}

/* NULL: the version is not just one ordinary save. */
static const struct st_save *find_save(struct st_saves *h, const struct st_file_version *v)
{
    if (v->change != ST_FILE_EDITED || h->resets.last_edit > 0)
        return NULL;

    const struct st_save *save = st_saves_get(h, st_saves_age_of_edit(h, v->edits_after));
    bool is_whole_version = save->edits == v->edits_after && save->edits_before == v->edits_before;
    if (!is_whole_version || !has_plain_header(save))
        return NULL;
    return has_plain_header(st_saves_get(h, save->age + 1)) ? save : NULL;
}

/* Whether the first line that its author has written stands in none of the saves that arrived earlier. */
static bool adds_unknown_line(struct st_saves *h, const struct st_save *save)
{
    const struct st_document *d = st_saves_load_lines(h, save->edits_before);
    struct st_str line = {0};
    for (size_t i = save->header.merge_edit_count; i < save->count && line.n == 0; i++) {
        const struct st_run *r =
            save->list[i].adds_run ? st_document_run(d, save->list[i].run) : NULL;
        for (uint32_t k = 0; r != NULL && k < r->line_count && line.n == 0; k++)
            line = st_line_trim(st_run_line(r, k));
    }
    if (line.n == 0)
        return false;

    for (const struct st_run *r = d->runs; r < d->runs + d->run_count; r++)
        if (r->edit <= save->edits_before && memmem(r->text.p, r->text.n, line.p, line.n) != NULL)
            return false;
    return true;
}

/* Mostly an author has gone on from the previous version, so one text serves two. */
static void read_texts(struct edit_walk *w, const struct st_save *save)
{
    struct st_saves *h = &w->saves;
    st_buf_release(&w->after);
    if (w->before_age == save->age) {
        w->after = w->before;
    } else {
        st_buf_release(&w->before);
        w->after = st_saves_text_of(h, save->age);
    }

    w->before = st_saves_starting_text_of(h, save->age);
    bool has_one_parent = save->header.parent_count == 1 && save->header.merge_edit_count == 0;
    w->before_age = has_one_parent ? st_saves_ancestors(h, save->age).first : SIZE_MAX;
}

int st_plain_edit_each(strata *s, const char *path, const struct st_file_versions *versions,
                       int (*visit)(void *arg, const struct st_plain_edit *edit), void *arg)
{
    ST_ENTER(s);
    if (versions->count == 0)
        return STRATA_OK;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(walk_release)
    struct edit_walk w = {st_saves_begin(&t, versions->list[0].edits_after),
                          .before_age = SIZE_MAX};
    struct st_saves *h = &w.saves;
    for (size_t i = 0; i < versions->count && code == STRATA_OK; i++) {
        const struct st_save *save = find_save(h, &versions->list[i]);
        if (save == NULL)
            continue;

        /* One read of the lines serves all versions. */
        (void)st_saves_load_lines(h, versions->list[versions->count - 1].edits_before);
        struct st_save_set ancestry = st_saves_ancestry(h, save->age);
        bool is_concurrent = ancestry.end > ancestry.first;
        if (is_concurrent && !adds_unknown_line(h, save))
            continue;

        read_texts(&w, save);
        struct st_plain_edit edit = {i, st_stored_for_reader(st_buf_str(&w.before)),
                                     st_stored_for_reader(st_buf_str(&w.after)), is_concurrent};
        if (h->code == ST_OK)
            code = visit(arg, &edit);
    }

    int read = st_lib_end_with(s, h->code);
    return read != STRATA_OK ? read : code;
}
