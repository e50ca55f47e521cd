/* files_records.c - makes records of the operations on files, and appends or drafts them. */
#include "api/files/files.h"

#include "api/internal/git_remotes.h"
#include "api/tasks/task_duplicates.h"
#include "engine/store/index/index_defer.h"

#include <stdlib.h>

/* What is certain to fit one record: ST_LINE_SIZE_MAX less the head, each byte escaped once. */
#define RECORD_VALUES_MAX ((ST_LINE_SIZE_MAX - 4096) / 2)
#define OP_SIZE           256 /* of its names, punctuation and a few dots of a context */

/* Stands for the dot of a draft until that is pushed. */
static const struct st_dot draft_dot = {.counter = 1};

static size_t op_weight(const struct st_op *op)
{
    return OP_SIZE + op->entity.n + op->attribute.n + op->value.n + op->at_count * 56;
}

static int append_record(strata *s, struct st_record *record)
{
    struct st_files *f = s->files;
    unsigned flags = STRATA_NO_FLUSH | ST_APPEND_BY(ST_BY_DECREE);
    int code = st_lib_append_or_draft(s, record, flags, &f->drafts);
    if (code != STRATA_OK)
        return code;

    if (f->drafts.is_open) {
        record->dot = draft_dot;
    } else {
        f->recorded = true;
        f->unflushed = record->dot;
    }
    st_removals_note_record(s, record);
    return STRATA_OK;
}

int st_files_append(strata *s, const struct st_file_ops *ops, size_t *written)
{
    *written = 0;
    struct st_record last = {0};
    struct st_op *batch = calloc(ops->count + 1, sizeof *batch);
    int code = STRATA_OK;
    if (batch == NULL)
        return st_lib_no_memory(s);
    for (size_t i = 0; code == STRATA_OK && i < ops->count;) {
        struct st_str agent = ops->list[i].agent;
        size_t n = 0, weight = 0;
        for (; i < ops->count && n < ST_RECORD_OPS_MAX; i++) {
            const struct st_file_op *o = &ops->list[i];
            weight += op_weight(&o->op);
            if (!st_str_equal(o->agent, agent) || (n > 0 && weight > RECORD_VALUES_MAX))
                break;
            batch[n++] = o->op;
        }
        last = (struct st_record){
            .agent = agent.n > 0 ? agent : st_str_of(s->files->agent), .ops = batch, .op_count = n};
        code = st_twins_before_record(s, batch, n);
        if (code == STRATA_OK)
            code = append_record(s, &last);
        *written += code == STRATA_OK ? n : 0;
    }
    free(batch);
    if (s->files->defers_index && s->index != NULL)
        (void)st_index_defer(s->index);
    return code;
}

int st_files_flush(strata *s)
{
    struct st_record last = {.dot = s->files->unflushed};
    int code = last.dot.counter != 0 ? st_lib_wait(s, &last) : STRATA_OK;
    if (code == STRATA_OK)
        s->files->unflushed.counter = 0;
    return code;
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

bool st_files_draft_begin(strata *s)
{
    struct st_files *f = s->files;
    f->earlier_draft_count = f->drafts.count;
    f->drafts.is_open = st_log_is_ephemeral(&s->log) && !f->drafts.was_refused;
    return f->drafts.is_open;
}

uint64_t st_files_draft_end(strata *s)
{
    struct st_files *f = s->files;
    f->drafts.is_open = false;
    return f->drafts.count > f->earlier_draft_count ? f->drafts.count : 0;
}

int st_files_push_drafts(strata *s, uint64_t number)
{
    struct st_files *f = s->files;
    if (f->drafts.lines.n > 0) { /* otherwise this would need a push of its own at the end */
        (void)st_files_draft_begin(s);
        st_left_out_publish(s);
        (void)st_files_draft_end(s);
    }

    int code = st_drafts_push(s, &f->drafts, number);
    f->recorded |= f->drafts.pushed_count > 0;
    if (code != STRATA_OK)
        f->result.taken_in = 0;
    if (st_dot_compare(f->removals.first_record, draft_dot) == 0 && f->drafts.lines.n == 0)
        f->removals.first_record = f->drafts.first;
    return code;
}

bool st_files_drafts_are_declined(strata *s)
{
    return s->files->drafts.failure.code == ST_UNAVAILABLE &&
           st_remote_ledger_refusal(s).answer >= ST_GIT_DECLINED;
}

void st_files_stop_drafting(strata *s)
{
    st_drafts_release(&s->files->drafts);
    s->files->drafts.was_refused = true;
}
