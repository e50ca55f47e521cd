/*
 * carried_texts.c - Git and copying tools carry texts without their records. What one side got that way is no
 * change of its own, so it belongs in the base of the merge. See saves.h.
 */
#include "api/files/versions/carried_texts.h"

#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "base/util/hash_map.h"
#include "engine/entries/repeats.h"

/* --- nothing is carried ----------------------------------------------------------------------- */

static bool adds_lines(const struct st_save *save)
{
    return save->adds_written || save->adds_found || save->adds_standins;
}

static bool has_lines_by(struct st_save_list saves, uint64_t replica)
{
    for (size_t i = 0; i < saves.count; i++)
        if (adds_lines(saves.list[i]) && saves.list[i]->dot.writer.replica == replica)
            return true;
    return false;
}

bool st_sides_are_independent(struct st_saves *h, const struct st_save_set sides[2])
{
    const struct st_save_list own[] = {st_saves_beyond(h, sides[0], sides[1]),
                                       st_saves_beyond(h, sides[1], sides[0])};
    for (size_t side = 0; side < 2; side++) {
        for (size_t i = 0; i < own[side].count; i++) {
            const struct st_save *save = own[side].list[i];
            if (!save->has_header || save->checkpoint != NULL)
                return false;

            /* A writer may save its text a second time, and a restored replica may record it again. */
            bool may_be_retried = has_lines_by(own[1 - side], save->dot.writer.replica);
            bool is_typed = (save->header.flags & ST_SAVE_TYPED) != 0;
            if (adds_lines(save) && (!is_typed || may_be_retried))
                return false;
        }
    }
    return true;
}

/* --- imports ---------------------------------------------------------------------------------- */

const struct st_save *st_import_twin(const struct st_save *save, struct st_save_list others)
{
    for (size_t i = 0; save->header.imported != 0 && i < others.count; i++) {
        const struct st_save_header *other = &others.list[i]->header;
        bool is_twin = other->imported != 0 ? other->import_key == save->header.import_key
                                            : other->checksum == save->header.imported;
        if (is_twin)
            return others.list[i];
    }
    return NULL;
}

/* Whether it is of a commit whose text no save of the other side has exactly. */
static bool may_carry_changes(const struct st_save *save, struct st_save_list others)
{
    return st_save_is_of_commit(save) && !save->is_repair && st_import_twin(save, others) == NULL;
}

/* --- whole texts ------------------------------------------------------------------------------ */

/* So many saves before a Git merge are tried as its other parent. Each costs one merge. */
#define MERGED_SAVES_TRIED_MAX 8

/* The side's latest text that no author typed: a first text, a copy, or one from a commit. */
static struct st_str found_text(struct st_saves *h, struct st_save_set side,
                                struct st_save_set common)
{
    struct st_save_list own = st_saves_beyond(h, side, common);
    for (size_t i = own.count; i-- > 0;) {
        const struct st_save *save = own.list[i];
        if (save->is_repair || !(save->adds_found || save->adds_standins))
            continue;

        /* Replicas that track equal files each find the same first text. If the common saves have gone on
         * from that text, they are the later base. */
        struct st_save_set ancestry = st_saves_ancestry(h, save->age);
        struct st_str text = st_saves_lines(h, ancestry);
        bool lacks_common_save = st_saves_beyond(h, common, ancestry).count > 0;
        bool is_overtaken = lacks_common_save && st_saves_had(h, common, ST_NO_SAVES, text);
        return is_overtaken ? ST_STR("") : text;
    }
    return ST_STR("");
}

struct st_str st_carried_text(struct st_saves *h, const struct st_save_set sides[2],
                              struct st_save_set common)
{
    for (size_t finder = 2; finder-- > 0;) {
        struct st_str text = found_text(h, sides[finder], common);
        if (text.n > 0 && st_saves_had(h, sides[1 - finder], common, text))
            return text;
    }
    return ST_STR("");
}

static const struct st_save *last_from_commit(struct st_save_list saves, struct st_save_list others)
{
    for (size_t i = saves.count; i-- > 0;)
        if (may_carry_changes(saves.list[i], others))
            return saves.list[i];
    return NULL;
}

/* The text of the latest of `others` whose changes the pulled text has, all of them; empty: there is none. */
static struct st_str find_merged_text(struct st_saves *h, const struct st_save *pulled,
                                      struct st_save_list others, struct st_save_set common,
                                      struct st_str base)
{
    struct st_merge_input input = st_saves_merge_input(h);
    input.texts[ST_BASE] = base;
    input.texts[ST_A] = st_saves_lines(h, st_saves_ancestry(h, pulled->age));
    for (size_t i = others.count, tried = 0; i-- > 0 && tried < MERGED_SAVES_TRIED_MAX;) {
        if (st_save_is_later(others.list[i], pulled) || others.list[i]->header.imported != 0)
            continue;

        struct st_save_set ancestry = st_saves_ancestry(h, others.list[i]->age);
        if (st_saves_beyond(h, common, ancestry).count > 0)
            break;

        tried++;
        input.texts[ST_B] = st_saves_lines(h, ancestry);
        ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
        st_saves_check(h, merged.failed ? ST_NO_MEMORY : ST_OK);
        if (merged.conflict_count == 0 && st_str_equal(merged.text, input.texts[ST_A]))
            return input.texts[ST_B];
    }
    return ST_STR("");
}

struct st_str st_base_with_carried_save(struct st_saves *h, const struct st_save_set sides[2],
                                        struct st_save_set common, struct st_str base)
{
    for (size_t side = 2; side-- > 0;) {
        struct st_save_list others = st_saves_beyond(h, sides[1 - side], common);
        const struct st_save *pulled =
            last_from_commit(st_saves_beyond(h, sides[side], common), others);
        if (pulled == NULL)
            continue;

        struct st_str text = find_merged_text(h, pulled, others, common, base);
        if (text.n > 0)
            return text;
    }
    return base;
}

/* --- lines ------------------------------------------------------------------------------------ */

/* The scopes of the map. The first two have one scope for each side. */
enum { WRITTEN_LINES = 0, ADDED_RUNS = 2, SHOWN_LINES = 4 };

struct text_carrier {
    struct st_saves *h;
    struct st_save_list own[2]; /* the saves that only this side has */
    bool has_standins, are_independent;
    struct st_map known;
    bool has_shown_line;
};

/* The run that an edit of the author adds; NULL: none. */
static const struct st_run *run_by_author(const struct text_carrier *c, const struct st_save *save,
                                          size_t index)
{
    bool is_by_author = !save->is_repair && index >= save->header.merge_edit_count;
    if (!is_by_author || !save->list[index].adds_run)
        return NULL;
    return st_document_run(&c->h->lines, save->list[index].run);
}

/* Equal for twins. */
static struct st_str key_of(const struct st_run *r)
{
    return (struct st_str){(const char *)&r->first_twin, sizeof r->first_twin};
}

/* Notes the runs that the shown side has only added and still has, and the lines that it has written. */
static void note_side(struct text_carrier *c, size_t side)
{
    for (size_t i = 0; i < c->own[side].count; i++) {
        const struct st_save *save = c->own[side].list[i];
        for (size_t k = 0; k < save->count; k++) {
            const struct st_run *r = run_by_author(c, save, k);
            bool is_whole = r != NULL && memchr(r->states, ST_LINE_GONE, r->line_count) == NULL;
            if (is_whole && save->list[k].cuts.n == 0)
                *st_map_at(&c->known, ADDED_RUNS + side, key_of(r)) = 1;

            bool is_typed = r != NULL && save->header.imported == 0;
            for (uint32_t line = 0; c->has_standins && is_typed && line < r->line_count; line++)
                *st_map_at(&c->known, WRITTEN_LINES + side, st_run_line(r, line)) = 1;
        }
    }
}

static void show_line(struct text_carrier *c, const struct st_run *r, uint32_t line)
{
    c->h->lines.runs[r - c->h->lines.runs].is_absent = false;
    r->states[line] = ST_LINE_SHOWN;
    c->has_shown_line = true;
}

static void show_if_twin(struct text_carrier *c, const struct st_run *r, size_t side)
{
    bool both_added = st_map_get(&c->known, ADDED_RUNS + side, key_of(r)) != 0 &&
                      st_map_get(&c->known, ADDED_RUNS + 1 - side, key_of(r)) != 0;
    if (!both_added)
        return;

    /* One run of CSV cannot tell a header from a row. */
    enum st_format format = st_format_of(c->h->t->entity);
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new(), frames = st_buf_new();
    if (c->are_independent && format == ST_FORMAT_MARKDOWN) {
        st_buf_add_line(&lines, r->text);
        frames = st_frames_of(format, st_buf_str(&lines));
    }
    st_saves_check(c->h, lines.failed || frames.failed ? ST_NO_MEMORY : ST_OK);

    for (uint32_t k = 0; k < r->line_count; k++)
        if (!c->are_independent || st_text_lists(st_buf_str(&frames), '\n', st_run_line(r, k)))
            show_line(c, r, k);
}

/* Shows the lines that the other side has written, unless they are shown elsewhere. */
static void show_if_standin(struct text_carrier *c, const struct st_run *r, size_t side)
{
    for (uint32_t k = 0; k < r->line_count; k++) {
        struct st_str line = st_run_line(r, k);
        size_t shown_by = st_map_get(&c->known, SHOWN_LINES, line);
        bool is_missing = shown_by == 0 || shown_by == side + 1 || line.n == 0;
        if (!is_missing || st_map_get(&c->known, WRITTEN_LINES + 1 - side, line) == 0)
            continue;
        show_line(c, r, k);
        *st_map_at(&c->known, SHOWN_LINES, line) = side + 1;
    }
}

/* A commit that has overtaken its records has only their lines. In any other one, a line is equal by chance. */
static bool has_overtaken_records(const struct text_carrier *c, const struct st_save *save,
                                  size_t side)
{
    if (!may_carry_changes(save, c->own[1 - side]))
        return false;

    for (size_t k = 0; k < save->count; k++) {
        const struct st_run *r = run_by_author(c, save, k);
        for (uint32_t i = 0; r != NULL && i < r->line_count; i++) {
            struct st_str line = st_run_line(r, i);
            if (line.n > 0 && st_map_get(&c->known, WRITTEN_LINES + 1 - side, line) == 0)
                return false;
        }
    }
    return true;
}

static void show_twins(struct text_carrier *c, const struct st_save *save, size_t side)
{
    for (size_t k = 0; k < save->count; k++)
        if (run_by_author(c, save, k) != NULL)
            show_if_twin(c, run_by_author(c, save, k), side);
}

static void show_standins(struct text_carrier *c, const struct st_save *save, size_t side)
{
    bool has_overtaken = has_overtaken_records(c, save, side);
    for (size_t k = 0; k < save->count; k++) {
        const struct st_run *r = run_by_author(c, save, k);
        if (r != NULL && (r->found || has_overtaken))
            show_if_standin(c, r, side);
    }
}

static void visit_own_saves(struct text_carrier *c,
                            void (*visit)(struct text_carrier *c, const struct st_save *save,
                                          size_t side))
{
    for (size_t side = 0; side < 2; side++)
        for (size_t i = 0; i < c->own[side].count; i++)
            visit(c, c->own[side].list[i], side);
}

static void show_carried_lines(struct text_carrier *c, const struct st_save_set sides[2],
                               struct st_save_set common)
{
    /* The map borrows from the lines, so all that are needed must be read first. */
    struct st_saves *h = c->h;
    st_saves_show(h, c->has_standins ? ST_NO_SAVES : common);
    for (size_t side = 0; side < 2; side++) {
        st_saves_show(h, sides[side]);
        note_side(c, side);
    }

    st_saves_show(h, common);
    visit_own_saves(c, show_twins);
    if (c->has_standins) {
        for (struct st_str text = st_saves_shown_text(h), line; st_line_next(&text, &line);)
            *st_map_at(&c->known, SHOWN_LINES, line) = SIZE_MAX;
        visit_own_saves(c, show_standins);
    }
    st_saves_check(h, st_map_release(&c->known) ? ST_OK : ST_NO_MEMORY);
}

struct st_str st_base_with_carried_lines(struct st_saves *h, const struct st_save_set sides[2],
                                         struct st_save_set common, bool are_independent,
                                         struct st_str base)
{
    struct text_carrier c = {
        h, .own = {st_saves_beyond(h, sides[0], common), st_saves_beyond(h, sides[1], common)},
        .are_independent = are_independent};
    c.has_standins = last_from_commit(c.own[0], c.own[1]) != NULL ||
                     last_from_commit(c.own[1], c.own[0]) != NULL;

    bool are_related = c.has_standins || !st_set_is_empty(common);
    if (are_related)
        show_carried_lines(&c, sides, common);
    if (!c.has_shown_line)
        return base;

    /* The carried lines have their places among the CRDT's lines, but the base may be a merge of those. */
    struct st_merge_input input = st_saves_merge_input(h);
    input.texts[ST_A] = base;
    input.texts[ST_B] = st_saves_shown_text(h);
    input.texts[ST_BASE] = st_saves_lines(h, common);
    return st_saves_merge_texts(h, &input);
}
