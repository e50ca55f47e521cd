/* choice.c - puts an operator's answer into a tracked file. The rest of the file stays as it is. */
#include "api/files/conflicts/choice.h"

#include "api/files/recording/gate.h"
#include "api/files/rules/screen.h"
#include "api/files/update/locking.h"
#include "api/files/versions/conflict_items.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/item_values.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/save_texts.h"
#include "api/files/versions/save_write.h"
#include "engine/markdown/outline.h"
#include "engine/merge/json_parts.h"

struct answering {
    struct st_tracked *t;
    struct st_conflict *conflict;
    struct st_version *chosen; /* NULL: the answer is the operator's own */
    struct st_buf text;        /* of the file */
};

static void answering_release(struct answering *x)
{
    st_buf_release(&x->text);
}

/* --- reading the conflict --------------------------------------------------------------------- */

static bool is_whole_answer(struct answering *x, struct st_str text, struct st_version *v)
{
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    if (x->conflict->kind == ST_CONFLICT_JSON) {
        st_json_get(text, x->conflict->pointer, &value);
        text = st_buf_str(&value);
    }
    if (st_hash_text(text) != v->checksum)
        return false;
    v->answer = st_conflicts_copy(&x->t->conflicts, text);
    v->checksum = 0;
    return true;
}

/* A long answer is not stored again, so this looks for it in the file and in the latest saves. */
static enum st_code complete_answer(struct answering *x, struct st_version *v)
{
    if (v->checksum == 0 || is_whole_answer(x, st_buf_str(&x->text), v))
        return ST_OK;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(x->t, x->t->now.edits);
    for (size_t age = 0; v->checksum != 0 && age < ST_SAVES_SEARCHED_MAX && st_saves_reach(&h, age);
         age++) {
        ST_AUTO(st_buf_release) struct st_buf saved = st_saves_text_of(&h, age);
        (void)is_whole_answer(x, st_buf_str(&saved), v);
    }
    return h.code;
}

static enum st_code find_chosen(struct answering *x, struct st_str answer)
{
    struct st_conflict *c = x->conflict;
    for (size_t i = 0; i < c->version_count; i++)
        if (st_str_equal(st_item_text_of(&x->t->conflicts, c, &c->versions[i]), answer))
            x->chosen = &c->versions[i];

    enum st_code code = x->text.failed ? ST_NO_MEMORY : ST_OK;
    bool needs_texts = x->chosen != NULL && !x->chosen->is_kept;
    for (size_t i = 0; code == ST_OK && needs_texts && i < c->version_count; i++)
        if (&c->versions[i] == x->chosen || c->versions[i].is_kept)
            code = complete_answer(x, &c->versions[i]);
    return code;
}

/* --- editing the text ------------------------------------------------------------------------- */

/* An operator gives lines without the last newline. */
static struct st_str own_answer(struct answering *x, struct st_str text)
{
    if (x->conflict->kind == ST_CONFLICT_JSON)
        return st_json_trim(text);

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    st_buf_add_str(&lines, text);
    if (text.n > 0 && text.p[text.n - 1] != '\n')
        st_buf_add_char(&lines, '\n');
    x->t->conflicts.failed = x->t->conflicts.failed || lines.failed;
    return st_conflicts_copy(&x->t->conflicts, st_buf_str(&lines));
}

static bool is_valid(enum st_format format, struct st_str text)
{
    ST_AUTO(st_entries_release)
    struct st_entries tree = st_entries_read_changed(format, ST_RULES_CURRENT, text, NULL);
    bool has_key_twice =
        tree.has_duplicates && (format == ST_FORMAT_YAML || format == ST_FORMAT_MARKDOWN);
    return tree.is_valid && !has_key_twice;
}

/* 0.7.0 lists lines that its merge has put under another heading. */
static void move_to_heading(struct answering *x)
{
    const struct st_version *kept = st_conflict_kept(x->conflict);
    if (x->chosen == NULL || kept == NULL || x->chosen == kept)
        return;

    struct st_buf moved = st_buf_new();
    st_outline_move(st_buf_str(&x->text), own_answer(x, kept->answer),
                    own_answer(x, x->chosen->answer), &moved);
    st_buf_release(&x->text);
    x->text = moved;
}

static int refuse(struct answering *x, enum st_code code, const char *reason)
{
    st_lib_fail(x->t->s, code, "the answer cannot be put into %s: %s", x->t->e->path, reason);
    return st_lib_hint(x->t->s,
                       "edit the file by hand, then take the version that was in the file");
}

static int refuse_deleted(struct answering *x)
{
    st_lib_fail(x->t->s, ST_CONFLICT, "%s has been renamed or deleted", x->t->e->path);
    return st_lib_hint(x->t->s, "if it has a new name, edit that file by hand; then take the "
                                "version that was in the file");
}

static int edit_text(struct answering *x, struct st_str given)
{
    strata *s = x->t->s;
    enum st_format format = x->t->conflicts.format;
    bool is_json = x->conflict->kind == ST_CONFLICT_JSON;
    bool changes_nothing =
        x->chosen != NULL && x->chosen->is_kept && x->conflict->kind != ST_CONFLICT_LINES;
    if (changes_nothing)
        return STRATA_OK;

    /* An edit would bring a deleted file back, and would miss the same text under its new name. */
    if (st_tracked_is_deleted(x->t) && x->chosen != NULL && x->chosen->is_kept)
        return STRATA_OK;
    if (st_tracked_is_deleted(x->t))
        return refuse_deleted(x);
    if (x->chosen != NULL && x->chosen->checksum != 0)
        return refuse(x, ST_LIMIT, "it is too long to store, and none of the latest saves has it");
    if (x->conflict->kind == ST_CONFLICT_HEADING) {
        move_to_heading(x);
        return STRATA_OK;
    }

    struct st_str answer = x->chosen != NULL ? x->chosen->answer : own_answer(x, given);
    bool was_valid = is_valid(format, st_buf_str(&x->text));
    if (is_json && !was_valid)
        return st_lib_fail(s, ST_INVALID, "%s is not valid JSON now; fix it first", x->t->e->path);
    if (is_json && answer.n > 0 && !is_valid(format, answer))
        return st_lib_fail(s, ST_INVALID, "the value is not JSON; a string needs double quotes");

    if (!st_conflict_answer(&x->t->conflicts, x->conflict, x->chosen, answer, &x->text))
        return refuse(x, ST_CONFLICT, "later edits have changed the same lines");
    bool breaks_file = was_valid && !x->text.failed && !is_valid(format, st_buf_str(&x->text));
    return breaks_file ? refuse(x, ST_INVALID, "the file would no longer be valid") : STRATA_OK;
}

/* --- recording -------------------------------------------------------------------------------- */

static int screen_answer(struct st_tracked *t, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    st_document_text(&t->text, &shared);
    if (st_tracked_screen_secrets(t, text, st_buf_str(&shared)) == STRATA_OK)
        return STRATA_OK;

    return st_lib_hint(t->s, "answer without the secret; to share it, save it in the file, and ask "
                             "an operator to run `strata track --allow-secret FILE`");
}

static int record_choice(struct st_tracked *t, uint32_t id, struct st_str given)
{
    ST_AUTO(answering_release)
    struct answering x = {t, st_tracked_conflict(t, id), .text = st_buf_new()};
    if (x.conflict == NULL)
        return STRATA_NOT_FOUND;

    st_document_text(&t->text, &x.text);
    int code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(t->s, find_chosen(&x, given));
    if (code == STRATA_OK)
        code = edit_text(&x, given);
    if (code == STRATA_OK)
        code = st_tracked_check(t, t->e->path, st_buf_str(&x.text));
    if (code == STRATA_OK)
        code = screen_answer(t, st_buf_str(&x.text));
    if (code != STRATA_OK)
        return code;

    bool was_in_file = x.chosen != NULL && x.chosen->is_kept;
    if (was_in_file && x.conflict->kind == ST_CONFLICT_LINES)
        t->save.chosen_conflict = id;

    x.conflict->is_closed = true;
    t->failed |= x.text.failed;
    st_tracked_collect_text(t, st_buf_str(&x.text));
    return st_tracked_write(t);
}

int st_file_conflict_answer(strata *s, struct st_str entity, uint32_t id, struct st_str text,
                            strata_written *written)
{
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    /* Only the shared text changes, so this worktree need not track the file. */
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_reading(s, entity);
    struct st_file_entry e = {
        .kind = ST_ENTRY_FILE, .path = st_tracked_name(&t), .file.base = "", .file.last = ""};
    e.is_whole = st_tracked_is_whole(&t);
    t.e = &e;
    t.author = s->agent;
    code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = record_choice(&t, id, text);
    if (code == STRATA_OK && written != NULL) {
        st_id_format(s->files->unflushed, 0, written->id);
        written->time_ms = s->files->recorded_ms;
    }
    return st_files_end(s, code == STRATA_OK ? st_files_flush(s) : code);
}
