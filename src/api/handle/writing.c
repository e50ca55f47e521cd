/* writing.c - appending a record, with or without a condition, and waiting for the disk. */
#include "api/handle/handle.h"

#include "api/handle/background_wake.h"
#include "api/handle/ephemeral_writing.h"
#include "api/handle/secret_guard.h"
#include "engine/core/own_entities.h"

static bool needs_own_guard(const struct st_record *r, unsigned flags)
{
    return (flags & ST_APPEND_UNGUARDED) == 0 && st_lib_guarded_entity(r) != NULL;
}

static bool needs_person_guard(const strata *s, const struct st_record *r, unsigned flags)
{
    return (flags & ST_APPEND_UNGUARDED) == 0 && st_lib_may_need_person(s, r);
}

static bool needs_guard(const strata *s, const struct st_record *r, unsigned flags)
{
    return (flags & ST_APPEND_UNGUARDED) == 0 && s->needs_guard(r);
}

/* A decree may make any move, so its record needs no look at the task. */
static bool needs_table(const struct st_record *r, unsigned flags)
{
    return ST_APPEND_MOVER(flags) != ST_BY_DECREE && st_record_moves_task(r);
}

/* A cancellation, a reply, a verdict or a pause changes what other machines may work on. */
static bool is_decision(const struct st_record *r, unsigned flags)
{
    if ((ST_APPEND_MOVER(flags) & (ST_BY_PLANNER | ST_BY_REVIEWER)) != 0)
        return st_record_moves_task(r);
    return r->op_count > 0 && st_str_equal(r->ops[0].entity, ST_STR(ST_RULES_ENTITY));
}

/* The append lock is held: no process can write between the check and the write. */
static int check_locked(strata *s, const struct st_record *r, st_lib_check *check, void *arg,
                        unsigned flags)
{
    enum st_code code = st_index_begin_alone(s->index);
    if (code != ST_OK)
        return st_lib_index_fault(s, code);

    /* The check may add operations, so the guards and the table come last. */
    int result = check != NULL ? check(s, arg) : STRATA_OK;
    if (result == STRATA_OK && needs_own_guard(r, flags))
        result = st_lib_refuse_own_entity(s, st_lib_guarded_entity(r));
    if (result == STRATA_OK && needs_person_guard(s, r, flags))
        result = s->person_guard(s, r);
    if (result == STRATA_OK && needs_guard(s, r, flags))
        result = s->guard(s, r);
    if (result == STRATA_OK && needs_table(r, flags))
        result = st_record_check_moves(s, r, ST_APPEND_MOVER(flags));

    st_index_end(s->index);
    return result;
}

struct st_record st_lib_record(const strata *s, struct st_op *ops, size_t count)
{
    return (struct st_record){
        .agent = st_str_of(s->agent), .incarnation = s->incarnation, .ops = ops, .op_count = count};
}

int st_lib_wait(strata *s, const struct st_record *r)
{
    return st_log_wait_durable(&s->log, r->dot.writer.epoch, r->dot.counter) == ST_OK
               ? STRATA_OK
               : st_lib_fault(s, &s->log.fault);
}

/* An edit of a file was made from an older text, so it must not count as having seen newer ones. */
static bool edits_file(const struct st_record *r)
{
    for (size_t i = 0; i < r->op_count; i++)
        if (st_entity_kind(r->ops[i].entity) == ST_ENTITY_DOCUMENT)
            return true;
    return false;
}

static int append_locked(strata *s, struct st_record *r, struct st_drafts *drafts)
{
    enum st_code code =
        st_log_is_ephemeral(&s->log) ? st_ephemeral_append(s, r, drafts) : st_version_append(s, r);
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &s->log.fault);
}

static int append(strata *s, struct st_record *r, st_lib_check *check, void *arg, unsigned flags,
                  struct st_drafts *drafts)
{
    bool flushes = (flags & STRATA_NO_FLUSH) == 0;
    bool once = (flags & ST_APPEND_ONCE) != 0;
    if (once && st_earlier_record_recall(&s->request, r))
        return flushes ? strata_flush(s) : STRATA_OK;
    st_request_tag_record(&s->request, r, once);

    bool reads = check != NULL || needs_guard(s, r, flags) || needs_table(r, flags);
    reads = reads || needs_own_guard(r, flags) || needs_person_guard(s, r, flags);

    ST_AUTO(st_fd_close) int write_lock = -1;
    bool is_draft = drafts != NULL && drafts->is_open;
    int code = st_ephemeral_begin_write(s, !is_draft && !edits_file(r), &write_lock);

    /* The index does most of its catching up before the lock is taken. */
    struct st_index_totals totals;
    if (code == STRATA_OK && reads)
        code = st_lib_totals(s, &totals);
    if (code != STRATA_OK)
        return code;
    if (st_log_lock(&s->log) == ST_OK) {
        code = reads ? check_locked(s, r, check, arg, flags) : STRATA_OK;
        if (code == STRATA_OK && (flags & ST_APPEND_SCREENED) == 0)
            code = st_screen_record(s, r); /* the check may have added operations */
        if (code == STRATA_OK)
            code = append_locked(s, r, drafts);
        st_log_unlock(&s->log);
    } else {
        code = st_lib_fault(s, &s->log.fault);
    }
    st_lib_log_notices(s);
    if (code == STRATA_OK && is_decision(r, flags))
        st_background_note(s, ST_NOTE_URGENT);
    if (code == STRATA_OK)
        st_background_wake_for_record(s);
    return code == STRATA_OK && flushes ? st_lib_wait(s, r) : code;
}

int st_lib_append(strata *s, struct st_record *r, st_lib_check *check, void *arg, unsigned flags)
{
    return append(s, r, check, arg, flags, NULL);
}

int st_lib_append_or_draft(strata *s, struct st_record *r, unsigned flags, struct st_drafts *drafts)
{
    return append(s, r, NULL, NULL, flags, drafts);
}

int strata_check(strata *s)
{
    ST_ENTER(s);
    enum st_code code = st_log_lock(&s->log);
    if (code != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    st_log_unlock(&s->log);
    st_lib_log_notices(s);
    return STRATA_OK;
}

int strata_flush(strata *s)
{
    ST_ENTER(s);
    struct st_tail tail;
    /* Under the lock, so that the tail and its epoch match. */
    enum st_code code = st_log_lock(&s->log);
    if (code == ST_OK) {
        code = st_log_tail(&s->log, &tail);
        st_log_unlock(&s->log);
    }
    if (code == ST_OK && tail.counter > 0)
        code = st_log_wait_durable(&s->log, st_log_writer(&s->log).epoch, tail.counter);
    st_lib_log_notices(s);
    return st_lib_log_code(s, code);
}
