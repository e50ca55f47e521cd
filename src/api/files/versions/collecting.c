/* collecting.c - collects the operations of a tracked file's next save. */
#include "api/files/versions/collecting.h"

void st_tracked_add(struct st_tracked *t, struct st_op op, const struct st_buf *text)
{
    op.entity = st_str_of(t->entity);
    if (text->failed || !st_file_ops_add(&t->ops, st_str_of(t->author), &op, NULL, 0))
        t->failed = true;
}

void st_tracked_reform(struct st_tracked *t, unsigned form)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_form_write(form, &text);
    struct st_op op = {.kind = form != 0 ? ST_OP_SET : ST_OP_UNSET,
                       .attribute = ST_STR(ST_DOCUMENT_FORM),
                       .value = st_buf_str(&text)};
    st_tracked_add(t, op, &text);
}

uint64_t st_tracked_count_edits(const struct st_tracked *t)
{
    uint64_t count = 0;
    for (size_t i = 0; i < t->ops.count; i++)
        count += t->ops.list[i].op.kind == ST_OP_EDIT;
    return count;
}
