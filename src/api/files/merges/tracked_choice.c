/* tracked_choice.c - puts an operator's answer into a tracked file. The rest of the file stays as it is. */
#include "api/files/merges/tracked_items.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/merges/tracked_saves.h"
#include "api/files/tracked/tracked_content.h"
#include "engine/eventual/merge_items.h"
#include "engine/markdown/outline.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/json_parts.h"

struct answering {
    struct st_tracked *t;
    struct st_conflicts all;
    struct st_conflict *conflict;
    struct st_version *chosen; /* NULL: the answer is the operator's own */
    struct st_buf text;        /* of the file */
};

static void answering_release(struct answering *x)
{
    st_conflicts_release(&x->all);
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
    v->answer = st_conflicts_copy(&x->all, text);
    v->checksum = 0;
    return true;
}

/* A long answer is not stored again, so this looks for it in the file and in the latest saves. */
static enum st_code complete_answer(struct answering *x, struct st_version *v)
{
    if (v->checksum == 0 || is_whole_answer(x, st_buf_str(&x->text), v))
        return ST_OK;

    ST_AUTO(st_saves_release) struct st_saves h = {.t = x->t, .is_json = st_tracked_is_json(x->t)};
    st_saves_read(&h, true);
    for (size_t age = 0; v->checksum != 0 && age < h.count && age < ST_SAVES_SEARCHED_MAX; age++) {
        ST_AUTO(st_buf_release) struct st_buf saved = st_saves_text_of(&h, h.count - 1 - age);
        (void)is_whole_answer(x, st_buf_str(&saved), v);
    }
    return h.code;
}

static enum st_code read_conflict(struct answering *x, struct st_str attribute,
                                  struct st_str answer)
{
    struct st_tracked *t = x->t;
    struct st_str entity = st_str_of(t->entity);
    enum st_code code;
    if (st_is_case(entity, attribute)) {
        code = st_cases_load(t, &x->all);
        for (size_t i = 0; i < x->all.count; i++)
            if (x->all.list[i]->name == st_case_name(attribute))
                x->conflict = x->all.list[i];
        return code;
    }

    struct st_conflict item;
    code = st_merge_item_load(t->s, entity, attribute, &x->all, &item);
    x->conflict =
        code == ST_OK && item.version_count > 0 ? st_conflicts_append(&x->all, &item) : NULL;
    for (size_t i = 0; x->conflict != NULL && i < item.version_count; i++)
        if (st_str_equal(st_item_text_of(&x->all, &item, &item.versions[i]), answer))
            x->chosen = &x->conflict->versions[i];

    bool needs_texts = x->chosen != NULL && !x->chosen->is_kept;
    for (size_t i = 0;
         code == ST_OK && x->conflict != NULL && needs_texts && i < item.version_count; i++) {
        struct st_version *v = &x->conflict->versions[i];
        if (v == x->chosen || v->is_kept)
            code = complete_answer(x, v);
    }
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
    x->all.failed = x->all.failed || lines.failed;
    return st_conflicts_copy(&x->all, st_buf_str(&lines));
}

static bool is_valid(enum st_format format, struct st_str text)
{
    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(format, text);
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

static int edit_text(struct answering *x, struct st_str attribute, struct st_str given)
{
    strata *s = x->t->s;
    enum st_format format = x->all.format;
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
    if (st_text_starts(attribute, ST_ITEM_HEADING)) {
        move_to_heading(x);
        return STRATA_OK;
    }

    struct st_str answer = x->chosen != NULL ? x->chosen->answer : own_answer(x, given);
    bool was_valid = is_valid(format, st_buf_str(&x->text));
    if (is_json && !was_valid)
        return st_lib_fail(s, ST_INVALID, "%s is not valid JSON now; fix it first", x->t->e->path);
    if (is_json && answer.n > 0 && !is_valid(format, answer))
        return st_lib_fail(s, ST_INVALID, "the value is not JSON; a string needs double quotes");

    if (!st_conflict_answer(&x->all, x->conflict, x->chosen, answer, &x->text))
        return refuse(x, ST_CONFLICT, "later edits have changed the same lines");
    bool breaks_file = was_valid && !x->text.failed && !is_valid(format, st_buf_str(&x->text));
    return breaks_file ? refuse(x, ST_INVALID, "the file would no longer be valid") : STRATA_OK;
}

/* --- recording -------------------------------------------------------------------------------- */

/* What an answer leaves of a conflict of the CRDT, whose versions are all in one place. */
static struct st_version left_of_case(struct answering *x, struct st_str given)
{
    struct st_version left = {.answer = own_answer(x, given)};
    for (size_t i = 0; i < x->conflict->version_count; i++) {
        const struct st_version *v = &x->conflict->versions[i];
        if (st_str_equal(v->answer, left.answer))
            return *v;
        if (v->is_kept)
            left.before = v->before;
    }
    return left;
}

/* The lines before a value may tell that it is a secret. */
static int screen_answer(struct st_tracked *t, struct st_str before, struct st_str answer)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), shared = st_buf_new();
    st_buf_add_str(&text, before);
    st_buf_add_str(&text, answer);
    st_document_text(&t->text, &shared);
    if (text.failed)
        return st_lib_no_memory(t->s);
    if (st_tracked_screen_secrets(t, st_buf_str(&text), st_buf_str(&shared)) == STRATA_OK)
        return STRATA_OK;

    return st_lib_hint(t->s, "answer without the secret; to share it, save it in the file, and ask "
                             "an operator to run `strata track --allow-secret FILE`");
}

static int record_choice(struct st_tracked *t, struct st_str attribute, struct st_str given)
{
    ST_AUTO(answering_release)
    struct answering x = {.t = t, .all = st_conflicts_of(t), .text = st_buf_new()};
    st_document_text(&t->text, &x.text);
    int code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(t->s,
                               x.text.failed ? ST_NO_MEMORY : read_conflict(&x, attribute, given));
    if (code != STRATA_OK || x.conflict == NULL)
        return code;

    /* The CRDT's own conflict is settled by an edit, so it needs only its outcome here. */
    if (x.conflict->origin == ST_ORIGIN_CRDT) {
        for (size_t i = 0; code == STRATA_OK && i < x.conflict->version_count; i++)
            code = screen_answer(t, x.conflict->versions[i].before, given);
        st_conflicts_add_outcome(&x.all, x.conflict, left_of_case(&x, given));
    } else {
        code = edit_text(&x, attribute, given);
    }
    if (code == STRATA_OK)
        code = st_tracked_check(t, t->e->path, st_buf_str(&x.text));
    if (code == STRATA_OK)
        code = screen_answer(t, ST_STR(""), st_buf_str(&x.text));
    if (code == STRATA_OK)
        code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = st_lib_end_with(t->s, x.text.failed ? ST_NO_MEMORY : st_conflicts_store(t, &x.all));
    if (code != STRATA_OK)
        return code;

    enum st_code got =
        st_edit_find(&t->text, st_str_of(t->entity), st_buf_str(&x.text), false, &t->ops);
    t->failed = t->failed || got != ST_OK;
    for (size_t i = 0; i < t->ops.count; i++)
        t->ops.list[i].agent = st_str_of(t->s->agent);
    return st_tracked_apply(t);
}

int st_merge_choice_apply(strata *s, const char *entity, const char *attribute, struct st_str text)
{
    /* Only the shared text changes, so this worktree need not track the file. */
    struct st_file_entry e = {
        .kind = ST_ENTRY_FILE, .path = entity + strlen(ST_DOCUMENT_PREFIX), .base = "", .last = ""};
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, &e);
    code = st_tracked_read(&t);
    if (code == STRATA_OK && !st_is_case(st_str_of(entity), st_str_of(attribute)))
        code = st_tracked_reconcile(&t);
    if (code == STRATA_OK) /* the caller records it too, in the operation that settles the item */
        code = screen_answer(&t, ST_STR(""), text);
    if (code == STRATA_OK)
        code = record_choice(&t, st_str_of(attribute), text);
    return st_files_end(s, code);
}
