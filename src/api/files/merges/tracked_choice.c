/* tracked_choice.c - puts the candidate that an operator has chosen into a tracked file. The rest of
 * the file stays as it is now. */
#include "api/files/merges/tracked_items.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/merges/tracked_saves.h"
#include "engine/eventual/merge_items.h"
#include "engine/markdown/outline.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/json_parts.h"
#include "engine/merge/json_scan.h"

static int find_long_value(struct st_tracked *t, struct st_str pointer, uint64_t checksum,
                           struct st_buf *out)
{
    ST_AUTO(st_saves_release) struct st_saves h = {.t = t, .is_json = true};
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    bool found = false;
    st_saves_read(&h, true);
    for (size_t age = 0; !found && age < h.count && age < ST_SAVES_SEARCHED_MAX; age++) {
        ST_AUTO(st_buf_release) struct st_buf saved = st_saves_text_of(&h, h.count - 1 - age);
        st_buf_reset(out);
        st_json_get(st_buf_str(&saved), pointer, out);
        found = st_checksum(out->p, out->n) == checksum;
    }
    code = st_lib_end_with(t->s, h.code);
    if (code != STRATA_OK || found)
        return code;

    st_lib_fail(t->s, ST_LIMIT, "that value is not in the last %d edits of %s",
                ST_SAVES_SEARCHED_MAX, t->e->path);
    return st_lib_hint(t->s, "`strata history` has it; edit the file, then use --take latest");
}

static int set_json(struct st_tracked *t, struct st_str text, struct st_str pointer,
                    const struct st_merge_choice *choice, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf whole = st_buf_new();
    struct st_str value = st_json_trim(st_buf_str(&choice->text));
    if (text.n == 0 || !st_json_valid(text))
        return st_lib_fail(t->s, ST_INVALID, "%s is not valid JSON now; fix it first", t->e->path);

    if (choice->checksum != 0) {
        int code = find_long_value(t, pointer, choice->checksum, &whole);
        if (code != STRATA_OK)
            return code;
        value = st_buf_str(&whole);
    }
    st_json_set(text, pointer, value, out);
    if (out->failed)
        return st_lib_no_memory(t->s);

    bool is_value = value.n == 0 || st_json_valid(value);
    if (!is_value || !st_json_valid(st_buf_str(out)))
        return st_lib_fail(t->s, ST_INVALID, "the value is not JSON; a string needs double quotes");
    return STRATA_OK;
}

static int record_choice(struct st_tracked *t, struct st_str place,
                         const struct st_merge_choice *choice)
{
    ST_AUTO(st_buf_release) struct st_buf old = st_buf_new(), new = st_buf_new();
    struct st_str kept = st_buf_str(&choice->kept), chosen = st_buf_str(&choice->text);
    st_document_text(&t->text, &old);
    if (old.failed || choice->text.failed || choice->kept.failed)
        return st_lib_no_memory(t->s);

    int code = STRATA_OK;
    if (st_take_text(&place, ST_ITEM_JSON))
        code = set_json(t, st_buf_str(&old), place, choice, &new);
    else if (choice->checksum != 0)
        code = st_lib_fail(t->s, ST_LIMIT,
                           "too many lines to move; edit %s, then use --take latest", t->e->path);
    else
        st_outline_move(st_buf_str(&old), kept, chosen, &new);
    if (code == STRATA_OK)
        code = st_tracked_check(t, t->e->path, st_buf_str(&new));
    if (code != STRATA_OK)
        return code;

    t->failed = new.failed || st_edit_find(&t->text, st_str_of(t->entity), st_buf_str(&new), false,
                                           &t->ops) != ST_OK;
    for (size_t i = 0; i < t->ops.count; i++)
        t->ops.list[i].agent = st_str_of(t->s->agent);
    return st_tracked_apply(t);
}

int st_merge_choice_apply(strata *s, const char *entity, const char *attribute,
                          const struct st_merge_choice *choice)
{
    struct st_str place = {attribute, strlen(attribute) - strlen(STRATA_MERGE_MARK)};
    /* Only the shared text changes, so this worktree need not track the file. */
    struct st_file_entry e = {
        .kind = ST_ENTRY_FILE, .path = entity + strlen(ST_DOCUMENT_PREFIX), .base = "", .last = ""};
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, &e);
    code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = st_tracked_reconcile(&t);
    if (code == STRATA_OK)
        code = record_choice(&t, place, choice);
    return st_files_end(s, code);
}
