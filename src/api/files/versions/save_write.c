/* save_write.c - turns the collected operations of a file into a save: merge edits, own edits, conflicts, header. */
#include "api/files/versions/save_write.h"

#include "api/files/versions/collecting.h"
#include "api/files/versions/conflict_items.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/older_releases/crdt_conflicts.h"
#include "api/files/versions/older_releases/repairs.h"
#include "api/files/versions/save_texts.h"
#include "engine/markdown/text_edit.h"
#include "engine/privacy/file_names.h"

/* Only an edit enters the history of a text. So a save that changes no line cuts one that no file has. */
#define NO_LINE "0000000000000001-0000000000000001-1:0"

void st_tracked_collect_text(struct st_tracked *t, struct st_str text)
{
    t->failed |= st_edit_find(&t->text, st_str_of(t->entity), text, false, &t->ops) != ST_OK;
    t->save.checksum = st_text_checksum(text);
}

static bool changes_conflicts(const struct st_tracked *t)
{
    for (size_t i = 0; i < t->conflicts.count; i++)
        if (t->conflicts.list[i]->is_changed || t->conflicts.list[i]->is_closed)
            return true;
    return false;
}

bool st_tracked_has_changes(const struct st_tracked *t)
{
    return t->ops.count > 0 || t->failed || changes_conflicts(t);
}

/* While a file has several heads, their merge would find a changed conflict again. So only a save can change it.
 * But merge edits would bring a deleted file back. */
static bool needs_save(const struct st_tracked *t)
{
    if (st_tracked_count_edits(t) > 0)
        return true;

    bool has_flag = t->save.flags != 0 && (t->now.edits > 0 || t->save.reverted.n > 0);
    return has_flag || (t->merge.has_merged && changes_conflicts(t) && !t->is_deleted);
}

static void add_all(struct st_tracked *t, const struct st_file_ops *ops)
{
    for (size_t i = 0; i < ops->count; i++) {
        const struct st_op *op = &ops->list[i].op;
        t->failed |= !st_file_ops_add(&t->ops, st_str_of(t->author), op, op->at, op->at_count);
    }
}

static uint64_t checksum_of_shown_text(struct st_tracked *t)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_document_text(&t->text, &text);
    t->failed |= text.failed;
    return st_text_checksum(st_buf_str(&text));
}

enum st_code st_tracked_frame_save(struct st_tracked *t)
{
    bool has_own_edits = st_tracked_count_edits(t) > 0;
    ST_AUTO(st_file_ops_release) struct st_file_ops own = t->ops;
    t->ops = (struct st_file_ops){0};
    add_all(t, &t->merge.lines);
    enum st_code code = t->merge.is_full ? ST_OK : st_crdt_conflicts_end(t);
    if (t->ops.count == 0 && !has_own_edits)
        st_tracked_add(t, (struct st_op){ST_OP_EDIT, .cuts = ST_STR(NO_LINE)}, &(struct st_buf){0});

    struct st_save_header *header = &t->save;
    header->parents = (const void *)t->merge.parents.p;
    header->parent_count = t->merge.parents.n / sizeof(struct st_dot);
    header->rules = st_tracked_rules(t);
    header->edits_before = t->merge.ancestor_edits;
    header->merge_edit_count = t->ops.count;
    if (!has_own_edits)
        header->checksum = checksum_of_shown_text(t);

    if (header->rules >= ST_RULES_SECOND)
        header->flags |= t->origin;
    if (t->merge.is_full)
        header->flags |= ST_SAVE_FULL;
    if (t->origin == 0 && t->e != NULL && st_tracked_is_adopted(t) && !t->e->file.is_job_edit)
        header->flags |= ST_SAVE_ADOPTED;
    if (t->resets.count > 0)
        header->flags |= ST_SAVE_VERIFY;

    const char *path = st_tracked_name(t);
    if (st_name_is_code(path, true) != st_name_is_code(path, false) && st_tracked_is_whole(t))
        header->flags |= ST_SAVE_WHOLE;
    add_all(t, &own);
    return code;
}

int st_tracked_complete_ops(struct st_tracked *t)
{
    bool is_save = needs_save(t);
    if (!is_save && !changes_conflicts(t))
        return STRATA_OK;

    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    /* `append` knows the last line from the worktree's list, so it has not read the text. */
    enum st_code got =
        t->merge.edits == 0 && t->now.edits > 0 ? st_file_merge_read(t, NULL) : ST_OK;
    if (got == ST_OK && is_save)
        got = st_tracked_frame_save(t);
    if (got == ST_OK)
        got = st_items_store(t);
    return st_lib_end_with(t->s, t->failed ? ST_NO_MEMORY : got);
}
