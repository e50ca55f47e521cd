/* request_tag.c - the tags of records, and the earlier records of a request; see request_tag.h. */
#include "api/handle/request_tag.h"

void st_request_tag_release(struct st_request_tag *request)
{
    st_arena_reset(&request->memory);
    *request = (struct st_request_tag){0};
}

void st_request_tag_record(const struct st_request_tag *request, struct st_record *r, bool once)
{
    /* A repeated heartbeat changes nothing, so it can do without. */
    bool is_heartbeat = r->op_count > 0 && r->ops[0].kind == ST_OP_BEAT;
    if (request->tag != 0 && !is_heartbeat)
        r->incarnation = request->tag | (once ? ST_TAG_ONCE : 0);
}

static bool keep_text(struct st_request_tag *request, struct st_str from, struct st_str *to)
{
    *to = (struct st_str){st_arena_text(&request->memory, from), from.n};
    return to->p != NULL;
}

bool st_earlier_record_add(struct st_request_tag *request, const struct st_record *r)
{
    struct st_earlier_record *earlier = st_arena_take(&request->memory, sizeof *earlier);
    struct st_op *ops = st_arena_take(&request->memory, r->op_count * sizeof *ops);
    if (earlier == NULL || ops == NULL)
        return false;

    for (size_t i = 0; i < r->op_count; i++) {
        const struct st_op *op = &r->ops[i];
        ops[i] = (struct st_op){.kind = op->kind};
        bool is_kept = keep_text(request, op->entity, &ops[i].entity) &&
                       keep_text(request, op->attribute, &ops[i].attribute) &&
                       keep_text(request, op->value, &ops[i].value);
        if (!is_kept)
            return false;
    }
    *earlier = (struct st_earlier_record){
        .dot = r->dot, .time = r->time, .ops = ops, .op_count = r->op_count};

    struct st_earlier_record **end = &request->records;
    while (*end != NULL)
        end = &(*end)->next;
    *end = earlier;
    return true;
}

/* A value may depend on the time, so it is compared only if the entity has no name yet. */
static bool has_same_purpose(const struct st_op *op, const struct st_op *earlier)
{
    if (op->kind != earlier->kind || !st_str_equal(op->attribute, earlier->attribute))
        return false;
    if (op->new_entity != 0)
        return st_str_equal(op->value, earlier->value);
    return st_str_equal(op->entity, earlier->entity);
}

bool st_earlier_record_recall(struct st_request_tag *request, struct st_record *r)
{
    for (struct st_earlier_record *e = request->records; e != NULL; e = e->next) {
        if (e->is_recalled || r->op_count == 0 || !has_same_purpose(&r->ops[0], &e->ops[0]))
            continue;

        e->is_recalled = true;
        r->dot = e->dot;
        r->time = e->time;
        if (r->ops[0].new_entity != 0)
            r->ops[0].entity = e->ops[0].entity;
        return true;
    }
    return false;
}

bool st_earlier_record_writes(const struct st_request_tag *request, const char *entity,
                              const char *attribute)
{
    for (const struct st_earlier_record *e = request->records; e != NULL; e = e->next)
        for (const struct st_op *op = e->ops; op < e->ops + e->op_count; op++)
            if (st_str_equal(op->entity, st_str_of(entity)) &&
                st_str_equal(op->attribute, st_str_of(attribute)))
                return true;
    return false;
}
