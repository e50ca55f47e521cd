/* appending.c - makes records of the operations on files, and appends or drafts them. */
#include "api/files/recording/appending.h"

#include "api/files/list/followed_links.h"
#include "api/files/versions/stored_text.h"
#include "api/tasks/task_duplicates.h"
#include "engine/eventual/save_header.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/store/index/index_defer.h"

#include <stdlib.h>
#include <sys/param.h>

/* What is certain to fit one record: ST_LINE_SIZE_MAX less the head, each byte escaped once. */
#define RECORD_VALUES_MAX ((ST_LINE_SIZE_MAX - 4096) / 2)
#define OP_SIZE           256 /* of its names, punctuation and a few dots of a context */
#define DOT_SIZE          56

static size_t op_weight(const struct st_op *op)
{
    return OP_SIZE + op->entity.n + op->attribute.n + op->value.n + op->cuts.n +
           op->at_count * DOT_SIZE;
}

static int append_record(strata *s, struct st_record *record)
{
    struct st_files *f = s->files;
    if (f->has_unflushed_save)
        st_files_flush_noted(s);

    unsigned flags = STRATA_NO_FLUSH | ST_APPEND_SCREENED | ST_APPEND_BY(ST_BY_DECREE);
    int code = st_lib_append_or_draft(s, record, flags, &f->drafts);
    if (code != STRATA_OK)
        return code;

    if (f->drafts.is_open) {
        record->dot = ST_DRAFT_DOT;
    } else {
        f->recorded = true;
        f->recorded_ms = record->time.ms;
        f->unflushed = record->dot;
    }
    st_removals_note_record(s, record);
    return STRATA_OK;
}

/* The operations that are still to be written. */
struct unwritten {
    const struct st_file_op *list;
    size_t count, edit_count;
    struct st_save_header save;
};

static bool is_undo(const struct unwritten *rest)
{
    return (rest->save.flags & ST_SAVE_UNDO) != 0;
}

/* Takes those of the next record, and leaves room for a header. */
static struct st_record take_record(strata *s, struct unwritten *rest, struct st_op *batch)
{
    struct st_str agent = rest->list->agent;
    struct st_record r = {.agent = agent.n > 0 ? agent : st_str_of(s->files->agent), .ops = batch};
    size_t weight = rest->save.parent_count * DOT_SIZE;
    size_t count_max = ST_RECORD_OPS_MAX - (size_t)(rest->edit_count > 0 || is_undo(rest));
    for (; rest->count > 0 && r.op_count < count_max; rest->list++, rest->count--) {
        weight += op_weight(&rest->list->op);
        if (!st_str_equal(rest->list->agent, agent) ||
            (r.op_count > 0 && weight > RECORD_VALUES_MAX))
            break;
        batch[r.op_count++] = rest->list->op;
    }
    return r;
}

static void add_header(struct unwritten *rest, struct st_record *r, struct st_buf *text)
{
    size_t edit_count = 0;
    for (size_t i = 0; i < r->op_count; i++)
        edit_count += r->ops[i].kind == ST_OP_EDIT;
    if (edit_count == 0 && !is_undo(rest))
        return;

    struct st_save_header part = rest->save;
    part.merge_edit_count = MIN(part.merge_edit_count, edit_count);
    if (edit_count < rest->edit_count)
        part.checksum = 0;
    if (edit_count < rest->edit_count && (part.flags & ST_SAVE_FULL) != 0)
        part.flags |= ST_SAVE_UNFINISHED;
    r->ops[r->op_count++] = st_save_header_op(&part, text);

    rest->edit_count -= edit_count;
    rest->save.merge_edit_count -= part.merge_edit_count;
    rest->save.edits_before += edit_count;
    rest->save.parent_count = 0;
    rest->save.flags |= ST_SAVE_CONTINUES;
}

static int append_all(strata *s, struct unwritten rest, size_t *written)
{
    ST_AUTO(st_buf_release) struct st_buf header = st_buf_new();
    struct st_op *batch = calloc(rest.count + 1, sizeof *batch);
    *written = 0;
    if (batch == NULL)
        return st_lib_no_memory(s);

    int code = STRATA_OK;
    while (code == STRATA_OK && rest.count > 0) {
        struct st_record r = take_record(s, &rest, batch);
        size_t count = r.op_count;
        add_header(&rest, &r, &header);
        code = header.failed ? st_lib_no_memory(s) : st_twins_before_record(s, batch, count);
        if (code == STRATA_OK)
            code = append_record(s, &r);
        *written += code == STRATA_OK ? count : 0;
    }
    free(batch);
    if (s->files->defers_index && s->index != NULL)
        (void)st_index_defer(s->index);
    return code;
}

int st_files_append(strata *s, const struct st_file_ops *ops, size_t *written)
{
    return append_all(s, (struct unwritten){.list = ops->list, .count = ops->count}, written);
}

int st_files_append_save(strata *s, const struct st_file_ops *ops,
                         const struct st_save_header *save)
{
    struct unwritten all = {ops->list, ops->count, .save = *save};
    for (size_t i = 0; i < ops->count; i++)
        all.edit_count += ops->list[i].op.kind == ST_OP_EDIT;
    return append_all(s, all, &(size_t){0});
}

int st_files_write_counting(strata *s, const struct st_file_ops *ops, size_t *written)
{
    int code = st_files_append(s, ops, written);
    return code == STRATA_OK ? st_files_flush(s) : code;
}

int st_files_write(strata *s, const struct st_file_ops *ops)
{
    size_t written;
    return st_files_write_counting(s, ops, &written);
}

int st_files_write_undo(strata *s, const struct st_file_ops *ops)
{
    int code = st_files_append_save(s, ops, &(struct st_save_header){.flags = ST_SAVE_UNDO});
    return code == STRATA_OK ? st_files_flush(s) : code;
}

bool st_op_is_file_deletion(struct st_str attribute, struct st_str member)
{
    return st_str_equal(attribute, ST_STR(ST_DOCUMENT_PRESENCE)) &&
           st_text_starts(member, ST_PRESENCE_DELETED);
}

void st_removals_note_record(strata *s, const struct st_record *record)
{
    struct st_dot *first = &s->files->removals.first_record;
    for (size_t i = 0; first->counter == 0 && i < record->op_count; i++) {
        const struct st_op *op = &record->ops[i];
        bool adds_binary = op->kind == ST_OP_EDIT && st_stored_is_binary(op->value);
        bool unlinks =
            op->kind == ST_OP_REMOVE && st_str_equal(op->entity, ST_STR(ST_SKILL_LINKS_ENTITY));
        if (op->cuts.n > 0 || adds_binary || unlinks ||
            st_op_is_file_deletion(op->attribute, op->value))
            *first = record->dot;
    }
}
