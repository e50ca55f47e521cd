/*
 * presence_notes.c - the members of a file's presence that name an edit (tracked_text_presence.h).
 *
 * They let any replica answer the pending item of a join.
 */
#include "api/files/recording/presence_notes.h"

#include "api/files/recording/gate.h"
#include "api/files/recording/going_back.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/saves.h"
#include "engine/merge/line_merge.h"

#include <inttypes.h>
#include <stdlib.h>

/* Further notes of a file are read once these are answered. */
#define NOTES_MAX 16

struct edit_note {
    const char *kind; /* one of `note_kinds` */
    uint64_t size;    /* the edit operations that it names */
    uint64_t tag;     /* random */
    uint64_t replica;
    uint64_t before, after; /* the edits that the file had, as this replica counts; 0, 0: unknown */
};

struct edit_notes {
    struct edit_note list[NOTES_MAX];
    size_t count;
};

static const char *const note_kinds[] = {ST_PRESENCE_COMBINED, ST_PRESENCE_OFFERED};

static bool is_kind(const struct edit_note *note, const char *kind)
{
    return strcmp(note->kind, kind) == 0;
}

static void collect(struct st_tracked *t, enum st_op_kind op, const struct edit_note *note)
{
    ST_AUTO(st_buf_release) struct st_buf member = st_buf_new();
    st_buf_printf(&member, "%s%" PRIu64 " %016" PRIx64, note->kind, note->size, note->tag);
    struct st_op change = {
        .kind = op, .attribute = ST_STR(ST_DOCUMENT_PRESENCE), .value = st_buf_str(&member)};
    st_tracked_add(t, change, &member);
}

void st_tracked_note_edit(struct st_tracked *t, const char *kind)
{
    const struct st_env *env = t->s->log.env;
    struct edit_note note = {.kind = kind, .size = st_tracked_count_edits(t)};
    t->failed |= env->random(env->ctx, &note.tag, sizeof note.tag) < 0;
    collect(t, ST_OP_ADD, &note);
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool parse_note(struct st_str member, struct edit_note *note)
{
    for (size_t i = 0; i < sizeof note_kinds / sizeof *note_kinds; i++) {
        *note = (struct edit_note){.kind = note_kinds[i]};
        if (st_take_text(&member, note->kind))
            return st_take_digits(&member, ST_NUMBER_MAX, &note->size) &&
                   st_take_text(&member, " ") && member.n == 16 &&
                   st_parse_hex64(member.p, &note->tag);
    }
    return false;
}

/* A long edit takes several records. The note is in the last one. */
static void find_edit(struct st_saves *h, struct st_dot last, struct edit_note *note)
{
    uint64_t found = 0;
    note->replica = last.writer.replica;
    for (size_t age = 0; found < note->size && st_saves_reach(h, age); age++) {
        if (st_writer_compare(h->list[age]->entry.writer, last.writer) != 0)
            continue;
        const struct st_save *save = st_saves_get(h, age);
        if (save->dot.counter > last.counter)
            continue;

        if (note->after == 0)
            note->after = save->edits;
        note->before = save->edits_before + save->header.merge_edit_count;
        found += save->edits - note->before;
    }
}

/* Needs t->text. */
static int read_notes(struct st_tracked *t, struct edit_notes *notes)
{
    struct st_attribute a;
    struct st_dot dots[NOTES_MAX];
    notes->count = 0;
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    st_saves_check(&h, st_attribute_read(st_index_kv(t->s->index), st_str_of(t->entity),
                                         ST_STR(ST_DOCUMENT_PRESENCE), &t->s->read, &a));
    size_t count = 0;
    for (size_t i = 0; h.code == ST_OK && i < a.count && count < NOTES_MAX; i++)
        if (parse_note(a.items[i].value, &notes->list[count]))
            dots[count++] = a.items[i].dot;

    notes->count = count;
    for (size_t i = 0; i < count; i++)
        find_edit(&h, dots[i], &notes->list[i]);
    return st_lib_end_with(t->s, h.code);
}

void st_tracked_drop_own_note(struct st_tracked *t, const char *kind)
{
    struct edit_notes notes = {0};
    t->failed |= read_notes(t, &notes) != STRATA_OK;
    for (const struct edit_note *note = notes.list; note < notes.list + notes.count; note++)
        if (is_kind(note, kind) && note->after == t->now.edits)
            collect(t, ST_OP_REMOVE, note);
}

/* --- the pending item of a join --------------------------------------------------------------- */

static struct st_undone edits_of(const struct edit_note *note)
{
    return (struct st_undone){ST_UNDONE_JOIN, .edits_before = note->before,
                              .edits_after = note->after};
}

int st_tracked_answer_join(struct st_tracked *t, bool with_lines)
{
    struct edit_notes notes = {0};
    int code = read_notes(t, &notes);

    const char *to_undo = with_lines ? ST_PRESENCE_OFFERED : ST_PRESENCE_COMBINED;
    for (size_t i = 0; code == STRATA_OK && i < notes.count; i++) {
        const struct edit_note *note = &notes.list[i];
        if (is_kind(note, to_undo) && note->after != 0)
            code = st_tracked_undo(t, edits_of(note));
        if (code != STRATA_OK)
            return code;
        collect(t, ST_OP_REMOVE, note);
        code = st_tracked_apply(t);
    }
    return code;
}

/* Appends the lines that only `text` has, each after `sign`. */
static bool add_difference(struct st_str text, struct st_str other, const char *sign,
                           struct st_buf *out)
{
    size_t *match = NULL;
    bool has_memory = st_lines_match(text, other, &match) == ST_OK;
    for (size_t i = 0; has_memory && text.n > 0; i++) {
        struct st_str line = st_take_until(&text, '\n');
        if (match[i] == ST_NO_LINE && line.n > 0)
            st_buf_printf(out, "%s%.*s\n", sign, (int)line.n, line.p);
    }
    free(match);
    return has_memory;
}

/* Whether later edits have left nothing to undo, except for empty lines. */
static int is_moot(struct st_tracked *t, const struct edit_note *note, bool *moot)
{
    ST_AUTO(st_buf_release)
    struct st_buf undone = st_buf_new(), now = st_buf_new(), lines = st_buf_new();
    int code = st_tracked_preview_undo(t, edits_of(note), &undone);
    if (code != STRATA_OK)
        return code;

    st_document_text(&t->text, &now);
    bool has_memory = add_difference(st_buf_str(&now), st_buf_str(&undone), "-", &lines) &&
                      add_difference(st_buf_str(&undone), st_buf_str(&now), "+", &lines);
    *moot = lines.n == 0;
    return has_memory && !now.failed && !lines.failed ? STRATA_OK : st_lib_no_memory(t->s);
}

int st_tracked_settle_joins(struct st_tracked *t)
{
    if (!t->presence.is_combined && !t->presence.has_offer)
        return STRATA_OK;

    struct edit_notes notes = {0};
    int code = read_notes(t, &notes);
    for (size_t i = 0; code == STRATA_OK && i < notes.count; i++) {
        const struct edit_note *note = &notes.list[i];
        bool moot = false;
        if (note->after != 0 && note->after < t->now.edits)
            code = is_moot(t, note, &moot);
        if (code == STRATA_OK && moot)
            collect(t, ST_OP_REMOVE, note);
    }
    return code == STRATA_OK ? st_tracked_apply(t) : code;
}

static int describe_note(struct st_tracked *t, const struct edit_note *note,
                         struct st_join_lines *out)
{
    ST_AUTO(st_buf_release) struct st_buf with = st_buf_new(), without = st_buf_new();
    bool is_offer = is_kind(note, ST_PRESENCE_OFFERED);
    int code = st_tracked_file_at(t, is_offer ? note->before : note->after, 0, &with);
    if (code == STRATA_OK)
        code = st_tracked_file_at(t, is_offer ? note->after : note->before, 0, &without);
    if (code != STRATA_OK)
        return code;

    st_buf_printf(&out->replicas, "%s%s", out->replicas.n > 0 ? ", " : "",
                  st_lib_replica_name(t->s, note->replica));
    bool has_memory = add_difference(st_buf_str(&without), st_buf_str(&with), "-", &out->lines) &&
                      add_difference(st_buf_str(&with), st_buf_str(&without), "+", &out->lines);
    if (!has_memory || out->lines.failed || out->replicas.failed)
        return st_lib_no_memory(t->s);
    return STRATA_OK;
}

int st_join_lines(strata *s, const char *path, struct st_join_lines *out)
{
    struct st_file_entry e = {
        .kind = ST_ENTRY_FILE, .path = path, .file.base = "", .file.last = ""};
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, &e);
    struct edit_notes notes = {0};
    int code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = read_notes(&t, &notes);
    for (size_t i = 0; code == STRATA_OK && i < notes.count; i++)
        code = describe_note(&t, &notes.list[i], out);
    return code;
}
