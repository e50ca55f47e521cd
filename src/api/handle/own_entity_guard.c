/*
 * own_entity_guard.c - refuses a record that writes an entity which only its own command may write.
 *
 * Many calls write facts: imports, edits of views, settled conflicts. All of them end in st_lib_append().
 * So the guard sits there, and looks at the operations instead of the calls.
 */
#include "api/handle/handle.h"
#include "engine/core/own_entities.h"

const struct st_own_entity *st_lib_own_entity_of(const struct st_op *op)
{
    /* A counter may have the name of an entity, but is no fact of it. */
    return op->kind != ST_OP_COUNT ? st_own_entity(op->entity) : NULL;
}

bool st_lib_may_need_person(const strata *s, const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count && !s->person_asks; i++) {
        const struct st_own_entity *own = st_lib_own_entity_of(&r->ops[i]);
        if (own != NULL && own->for_people != ST_PEOPLE_NOTHING)
            return true;
    }
    return false;
}

const struct st_own_entity *st_lib_guarded_entity(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++) {
        const struct st_own_entity *own = st_lib_own_entity_of(&r->ops[i]);
        if (own != NULL && own->writers == ST_WRITTEN_BY_ITS_COMMAND)
            return own;
    }
    return NULL;
}

int st_lib_refuse_own_entity(strata *s, const struct st_own_entity *own)
{
    st_lib_fail(s, ST_DENIED, "%s", own->refusal);
    return st_lib_hint(s, own->advice);
}
