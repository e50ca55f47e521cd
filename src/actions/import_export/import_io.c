/* import_io.c - reads the file, finds what the workspace has already, and writes the rest. */
#include "actions/import_export/import.h"
#include "base/os/file_io.h"
#include "engine/core/own_entities.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Up to this many entities are asked for one by one, beyond it everything is gone through once. */
#define ENTITY_QUERIES_MAX 1000

int import_read(struct import *im, const char *path, char **bytes, size_t *n)
{
    *bytes = st_file_read(path, IMPORT_SIZE_MAX + 1, n);
    if (*bytes == NULL && errno == ENOMEM)
        return import_fail(im, STRATA_NO_MEMORY, "out of memory");
    if (*bytes == NULL)
        return import_fail(im, errno == ENOENT ? STRATA_NOT_FOUND : STRATA_IO, "%s",
                           strerror(errno));
    if (*n > IMPORT_SIZE_MAX)
        return import_fail(im, STRATA_LIMIT, "it has more than %zu MB; split it",
                           IMPORT_SIZE_MAX >> 20);
    return STRATA_OK;
}

/* --- what is there already -------------------------------------------------------------------- */

static int see_attribute(void *arg, const strata_attribute *a)
{
    import_plan_attribute(arg, a);
    return 0;
}

static int see_counter(void *arg, const char *name, int64_t total)
{
    return import_plan_counter(arg, name, total);
}

static int see_facts(struct import_plan *p, strata *s)
{
    const struct st_map *entities = &p->entities;
    strata_fact_query query = {.size = sizeof query};
    if (entities->count > ENTITY_QUERIES_MAX)
        return strata_fact_each(s, &query, see_attribute, p);
    for (size_t i = 0; i < entities->count; i++) {
        query.entity = entities->list[i].text.p;
        int code = strata_fact_each(s, &query, see_attribute, p);
        if (code != STRATA_OK && code != STRATA_NOT_FOUND)
            return code;
    }
    return STRATA_OK;
}

/* An export has some of Strata's own facts that this caller may not write. The write would refuse them,
 * and with them the rest of the file. So they are left out, and a note says why. */
static int leave_out_refused(struct import_plan *p, strata *s)
{
    struct import *im = p->im;
    for (size_t i = 0; i < im->count; i++) {
        const strata_op *op = &im->ops[i];
        bool writes_fact = p->state[i] == IMPORT_WRITE && op->kind != STRATA_COUNT;
        const struct st_own_entity *own = writes_fact ? st_own_entity(st_str_of(op->entity)) : NULL;
        if (own == NULL)
            continue;

        /* No export has such a fact, so the file is forged, and the write refuses all of it. */
        bool is_forged = !own->exported && own->refusal != NULL;
        if (is_forged)
            continue;

        int code = own->imported ? strata_person_check(s, op) : STRATA_DENIED;
        if (code == STRATA_OK)
            continue;
        if (code != STRATA_DENIED)
            return code;

        p->state[i] = IMPORT_LEFT_OUT;
        im->line = im->lines[i];
        if (own->imported)
            import_note(im, "left out: %s", strata_last_error(s)->message);
        else if (own->refusal == NULL)
            import_note(im, "left out: %s %s, because it holds only in its own workspace",
                        op->entity, op->attribute);
        else
            import_note(im, "left out: %s %s, because %s; an operator sets it with `strata rules`",
                        op->entity, op->attribute, own->refusal);
    }
    return STRATA_OK;
}

int import_look(struct import_plan *p, struct import *im, strata *s)
{
    int code = import_plan_init(p, im);
    if (code == STRATA_OK)
        code = see_facts(p, s);
    if (code == STRATA_OK && p->counters.count > 0)
        code = strata_counter_each(s, NULL, see_counter, p);
    if (code == STRATA_OK)
        code = leave_out_refused(p, s);
    return code == STRATA_OK ? import_plan_finish(p) : code;
}

/* --- writing ---------------------------------------------------------------------------------- */

struct op_batch {
    strata_op ops[IMPORT_RECORD_OPS_MAX];
    strata_written answers[IMPORT_RECORD_OPS_MAX];
    size_t count;
    size_t next; /* operation of the import to go on from */
};

static void batch_fill(struct op_batch *b, const struct import_plan *p)
{
    size_t size = 0;
    for (b->count = 0; b->next < p->im->count && b->count < IMPORT_RECORD_OPS_MAX; b->next++) {
        if (p->state[b->next] != IMPORT_WRITE)
            continue;
        size_t more = import_op_size(&p->im->ops[b->next]);
        if (b->count > 0 && size + more > IMPORT_RECORD_SIZE_MAX)
            break;
        size += more;
        b->ops[b->count++] = p->im->ops[b->next];
    }
}

static int batch_write(struct op_batch *b, struct import_writer *w)
{
    bool last = w->written + b->count == w->plan->write_count;
    bool sets = false;
    for (size_t i = 0; i < b->count && w->tell != NULL; i++)
        sets = sets || b->ops[i].kind == STRATA_SET;
    /* What a set replaced is always reported, so the answer is needed where there is one. */
    unsigned flags = (sets ? STRATA_ANSWER : 0u) | (last && !w->no_flush ? 0u : STRATA_NO_FLUSH);
    int code = strata_write(w->s, b->ops, b->count, flags, NULL, sets ? b->answers : NULL);
    if (code != STRATA_OK)
        return code;
    w->written += b->count;
    w->records++;
    for (size_t i = 0; i < b->count && sets; i++)
        if (b->ops[i].kind == STRATA_SET)
            w->tell(w->arg, &b->ops[i], &b->answers[i]);
    return STRATA_OK;
}

int import_write(struct import_writer *w)
{
    struct op_batch *b = calloc(1, sizeof *b);
    int code = b != NULL ? STRATA_OK : STRATA_NO_MEMORY;
    while (code == STRATA_OK && w->written < w->plan->write_count) {
        batch_fill(b, w->plan);
        code = batch_write(b, w);
        if (w->progress != NULL)
            w->progress(w->arg, w->written);
    }
    free(b);
    return code;
}
