/* snapshot_write.c - writes the snapshot of a state, and merges another snapshot into it. */
#include "engine/core/snapshot.h"

#include "engine/core/ephemeral.h"
#include "engine/core/record_internal.h"
#include "engine/core/snapshot_drops.h"
#include "engine/eventual/binary_parts.h"
#include "engine/eventual/tracked_text_presence.h"

/* With so many, a line still fits one read. */
#define FINGERPRINTS_PER_LINE 2048

/* What the lines of a writer have seen so far, and how much of that the output has named. */
struct context {
    struct st_vector known, told;
    struct st_buf fingerprints; /* not written yet */
    struct st_dot first;        /* of those */
};

struct writing {
    const struct st_snapshot_job *job;
    struct st_work w;
    struct st_vector ours, theirs, both; /* what is covered; the first two are borrowed */
    struct context *contexts;            /* for each entry of `both` */
    uint64_t events;                     /* so far, with those that only the other snapshot has */
    uint64_t line_count;
    struct st_buf line, lost;
    struct st_items items;
    struct st_op *ops; /* of the line that is being made */
    bool receives_checkpoint;
};

static const struct st_op gone = {.raw = {ST_SNAPSHOT_GONE, sizeof ST_SNAPSHOT_GONE - 1}};

/* --- lines ------------------------------------------------------------------------------------ */

static void put_line(struct writing *k)
{
    if (k->w.code == ST_OK)
        st_work_note(&k->w, k->job->put(k->job->arg, &k->line));
    st_buf_reset(&k->line);
    k->line_count++;
}

static void add_number(struct writing *k, const char *key, uint64_t number)
{
    st_buf_add_text(&k->line, key);
    st_buf_add_u64(&k->line, number);
}

static void put_record(struct writing *k, const struct st_record *r)
{
    st_record_encode(r, &k->line);
    put_line(k);
}

static void put_op(struct writing *k, struct st_dot dot, struct st_op op)
{
    put_record(k, &(struct st_record){.dot = dot, .ops = &op, .op_count = 1});
}

static void put_piece(void *arg, struct st_dot dot, struct st_op piece)
{
    struct writing *k = arg;
    put_op(k, dot, k->receives_checkpoint ? st_drops_recount(&k->w, dot.writer, piece) : piece);
}

static void count_edits(struct writing *k, const struct st_record *r)
{
    for (size_t i = 0; k->receives_checkpoint && i < r->op_count; i++)
        (void)st_drops_recount(&k->w, r->dot.writer, r->ops[i]);
}

/* The record with other operations, and without the fields that only a log needs. */
static struct st_record with_ops(const struct st_record *r, struct st_op *ops, size_t count)
{
    return (struct st_record){.dot = r->dot,
                              .previous = r->previous,
                              .time = r->time,
                              .agent = r->agent,
                              .incarnation = r->incarnation,
                              .ops = ops,
                              .op_count = count};
}

/* Whether the other snapshot has more records of this writer than the state. */
static bool theirs_is_longer(const struct writing *k, struct st_writer w)
{
    return st_vector_get(&k->theirs, w) > st_vector_get(&k->ours, w);
}

static void put_head(struct writing *k)
{
    const struct st_snapshot_job *job = k->job;
    bool higher = job->other != NULL && job->other->number > job->number;
    add_number(k, "{\"snapshot\":1,\"writers\":", k->both.count);
    /* One more cursor stands for the received events that are gone. */
    add_number(k, ",\"events\":", k->events + (job->other != NULL));
    add_number(k, ",\"number\":", higher ? job->other->number : job->number);
    put_line(k);
    for (size_t i = 0; i < k->both.count; i++) {
        struct st_writer writer = k->both.entries[i].writer;
        const struct st_writer_state *w = st_state_writer(job->state, writer);
        struct st_snapshot_end end =
            theirs_is_longer(k, writer)
                ? st_snapshot_head_end(job->other, writer)
                : (struct st_snapshot_end){{writer, w->counter}, w->checksum, w->time, w->seen};
        struct st_op op = gone;
        if (st_writer_is_fold(writer))
            op = (struct st_op){ST_OP_SEEN, .vector = end.folded};
        put_record(k,
                   &(struct st_record){end.dot, end.checksum, end.time, .ops = &op, .op_count = 1});
    }
}

/* --- what comes from rows --------------------------------------------------------------------- */

static enum st_code put_sum(void *arg, struct st_str key, struct st_str row)
{
    struct writing *k = arg;
    struct st_op op = {.kind = ST_OP_COUNT};
    struct st_writer writer;
    const int64_t step_max = (int64_t)ST_U53_MAX;
    int64_t left;
    if (!st_take_text(&key, "c") || !st_row_take_name(&key, &op.entity) ||
        !st_row_take_writer(&key, &writer) || !st_sum_decode(row, &left))
        return ST_DAMAGED;
    if (theirs_is_longer(k, writer))
        return ST_OK;
    do {
        op.delta = left > step_max ? step_max : left < -step_max ? -step_max : left;
        left -= op.delta;
        put_op(k, (struct st_dot){writer, 1}, op);
    } while (left != 0);
    return k->w.code;
}

/* An attribute counts for the digest even when it has nothing left. Any dot serves. */
static void put_emptied(struct writing *k, struct st_str entity, struct st_str attribute)
{
    put_op(k, (struct st_dot){k->both.entries[0].writer, 1},
           (struct st_op){ST_OP_REMOVE, .entity = entity, .attribute = attribute, .has_at = true});
}

static enum st_code put_if_empty(void *arg, struct st_str key, struct st_str row)
{
    struct writing *k = arg;
    struct st_str entity, attribute;
    uint64_t members;
    k->items.n = 0;
    if (st_key_is_register(key) && st_key_split(key, &entity, &attribute) &&
        st_work_note(&k->w, st_register_decode(row, &k->items, &members)) &&
        k->items.n + members == 0)
        put_emptied(k, entity, attribute);
    return k->w.code;
}

/* --- contexts --------------------------------------------------------------------------------- */

static struct context *context_of(struct writing *k, struct st_writer w)
{
    size_t i = 0;
    while (i + 1 < k->both.count && st_writer_compare(k->both.entries[i].writer, w) != 0)
        i++;
    return &k->contexts[i];
}

static void context_follow(struct writing *k, const struct st_record *r)
{
    for (const struct st_op *op = r->ops; op < r->ops + r->op_count; op++)
        if (op->kind == ST_OP_SEEN &&
            !st_vector_join(&context_of(k, r->dot.writer)->known, &op->vector))
            st_work_note(&k->w, ST_LIMIT);
}

/* A live write supersedes nothing that stays, so it needs no context. */
static bool needs_context(const struct st_record *r)
{
    for (const struct st_op *op = r->ops; op < r->ops + r->op_count; op++)
        if (op->cuts.n > 0 || st_document_is_old(op) ||
            (op->kind == ST_OP_UNKNOWN && !st_op_is_gone(op)))
            return true;
    return false;
}

static void put_context(struct writing *k, const struct st_record *r)
{
    if (!needs_context(r))
        return;
    struct context *c = context_of(k, r->dot.writer);
    struct st_op news = {ST_OP_SEEN, .vector.alloc = &k->w.alloc};
    for (size_t i = 0; i < c->known.count; i++) {
        struct st_vector_entry e = c->known.entries[i];
        if (e.counter > st_vector_get(&c->told, e.writer))
            (void)st_vector_raise(&news.vector, e.writer, e.counter);
    }
    bool noted = st_vector_join(&c->told, &news.vector);
    for (size_t first = 0; noted && first < news.vector.count; first += ST_SEEN_MAX)
        put_op(k, r->dot,
               (struct st_op){ST_OP_SEEN, .vector = st_vector_part(&news.vector, first)});
    st_vector_release(&news.vector);
}

/* --- fingerprints: for each writer, those of the longer side ----------------------------------- */

static void put_fingerprints(struct writing *k, struct context *c)
{
    if (c->fingerprints.n > 0)
        put_op(k, c->first,
               (struct st_op){ST_OP_ADD, .entity = ST_STR("log"), .attribute = ST_STR("x"),
                              .value = st_buf_str(&c->fingerprints)});
    st_buf_reset(&c->fingerprints);
}

static void add_fingerprints(struct writing *k, struct st_dot dot, struct st_str more)
{
    struct context *c = context_of(k, dot.writer);
    for (; more.n >= ST_FINGERPRINT_SIZE; dot.counter++) {
        size_t count = c->fingerprints.n / ST_FINGERPRINT_SIZE;
        if (count == FINGERPRINTS_PER_LINE || c->first.counter + count != dot.counter) {
            put_fingerprints(k, c);
            c->first = dot;
        }
        if (st_vector_has(&k->both, dot))
            st_buf_add(&c->fingerprints, more.p, ST_FINGERPRINT_SIZE);
        (void)st_take_front(&more, ST_FINGERPRINT_SIZE);
    }
}

static enum st_code fingerprint_ours(void *arg, enum st_snapshot_line kind,
                                     const struct st_record *r)
{
    struct writing *k = arg;
    char one[ST_FINGERPRINT_SIZE];
    if (theirs_is_longer(k, r->dot.writer))
        return ST_OK;
    if (kind == ST_SNAPSHOT_FINGERPRINTS) {
        add_fingerprints(k, r->dot, r->ops[0].value);
    } else if (r->checksum != 0 && r->stands_for != ST_CHECKSUM_LOST) {
        st_snapshot_fingerprint(r->stands_for != 0 ? r->stands_for : r->checksum, one);
        add_fingerprints(k, r->dot, (struct st_str){one, sizeof one});
    }
    return k->w.code;
}

static enum st_code fingerprint_theirs(void *arg, enum st_snapshot_line kind,
                                       const struct st_record *r)
{
    struct writing *k = arg;
    if (kind == ST_SNAPSHOT_FINGERPRINTS && theirs_is_longer(k, r->dot.writer))
        add_fingerprints(k, r->dot, r->ops[0].value);
    return k->w.code;
}

/* --- what the other snapshot has of our records ------------------------------------------------ */

enum mark {
    MARK_LIVE,
    MARK_UNSEEN,
    MARK_UNREADABLE, /* the other copy had lost the record's operations, so it cannot judge them */
};

static void mark_key(struct writing *k, enum mark mark, struct st_dot dot, size_t op)
{
    st_buf_add_char(st_work_key(&k->w), 'K');
    st_key_add_dot(&k->w.key, dot);
    st_buf_add_varint(&k->w.key, op);
    st_buf_add_varint(&k->w.key, mark);
}

static void mark_if(struct writing *k, bool yes, enum mark mark, struct st_dot dot, size_t op)
{
    mark_key(k, mark, dot, op);
    if (yes)
        st_work_mark(&k->w, true);
}

static enum st_code survey_theirs(void *arg, enum st_snapshot_line kind, const struct st_record *r)
{
    struct writing *k = arg;
    k->receives_checkpoint |= kind == ST_SNAPSHOT_PIECE && !st_vector_has(&k->ours, r->dot);
    if (r->previous != 0 && !st_vector_has(&k->ours, r->dot)) {
        k->events += r->op_count;
        return ST_OK;
    }
    for (size_t i = 0; r->previous != 0 && i < r->op_count; i++) {
        const struct st_op *op = &r->ops[i];
        mark_if(k, kind == ST_SNAPSHOT_RECORD && !st_op_is_gone(op), MARK_LIVE, r->dot, i);
        mark_if(k, op->dot.counter != 0, MARK_UNSEEN, r->dot, i);
    }
    mark_if(k, st_snapshot_is_lost(r), MARK_UNREADABLE, r->dot, 0);
    return k->w.code;
}

static bool theirs_agrees(struct writing *k, enum mark mark, struct st_dot dot, size_t op)
{
    if (!st_vector_has(&k->theirs, dot))
        return true;
    mark_key(k, mark, dot, op);
    if (st_work_get(&k->w, &k->w.row))
        return true;
    mark_key(k, MARK_UNREADABLE, dot, 0);
    return st_work_get(&k->w, &k->w.row);
}

/* --- our records ------------------------------------------------------------------------------ */

static bool item_stays(struct writing *k, const struct st_record *r, size_t index)
{
    const struct st_op *op = &r->ops[index];
    struct st_work *w = &k->w;
    uint64_t members;
    bool live = false;
    if (op->kind == ST_OP_ADD)
        st_key_member(st_work_key(w), op->entity, op->attribute, op->value_kind, op->value);
    else
        st_key_register(st_work_key(w), op->entity, op->attribute);
    if (!st_work_get(w, &w->row))
        return false;
    k->items.n = 0;
    st_work_note(w, op->kind == ST_OP_ADD
                        ? st_member_decode(st_buf_str(&w->key), st_buf_str(&w->row), &k->items)
                        : st_register_decode(st_buf_str(&w->row), &k->items, &members));
    for (size_t i = 0; i < k->items.n; i++)
        live |= k->items.p[i].op == index && st_dot_compare(k->items.p[i].dot, r->dot) == 0;
    if (!live || st_is_binary_part(op->entity, op->attribute) ||
        theirs_agrees(k, MARK_LIVE, r->dot, index))
        return live;
    put_emptied(k, op->entity, op->attribute);
    return false;
}

static bool status_stays(struct writing *k, const struct st_record *r, size_t index)
{
    struct st_status_row row;
    st_key_begin(st_work_key(&k->w), 's', r->agent);
    struct st_str live = st_work_get(&k->w, &k->w.row) ? st_buf_str(&k->w.row) : ST_STR(""), one;
    while (st_row_take_bytes(&live, &one) && st_status_decode_value(one, &row))
        if (st_dot_compare(row.dot, r->dot) == 0)
            return theirs_agrees(k, MARK_LIVE, r->dot, index);
    return false;
}

/* Whether the operation is still listed as an unseen overwrite. The row is lent by the work. */
static bool unseen_stays(struct writing *k, const struct st_record *r, size_t index,
                         struct st_unseen_row *row)
{
    struct st_work *w = &k->w;
    if (r->ops[index].dot.counter == 0 || !theirs_agrees(k, MARK_UNSEEN, r->dot, index))
        return false;
    st_unseen_key(st_work_key(w), r->dot, (uint32_t)index);
    return st_work_get(w, &w->row) &&
           st_work_note(w, st_unseen_decode(st_buf_str(&w->key), st_buf_str(&w->row), row));
}

static void put_unseen(struct writing *k, const struct st_record *r, size_t index)
{
    struct st_unseen_row row;
    struct st_op op = r->ops[index];
    bool lists_itself = op.kind == ST_OP_EDIT && st_drops_find(k->job->drops, r, index) == NULL;
    if (lists_itself || !unseen_stays(k, r, index, &row))
        return;

    /* A dropped edit is listed like a save that was not taken as written, with the lines that it removed. */
    if (op.kind == ST_OP_EDIT) {
        row.attribute = ST_STR(ST_DOCUMENT_SAVED "a dropped version");
        if (!st_vector_has(&k->both, row.lost)) /* found lines are named after no record */
            row.lost = r->dot;
        op = (struct st_op){ST_OP_SET, .entity = op.entity, .attribute = row.attribute,
                            .value = ST_STR("a save removed these lines"), .dot = op.dot};
    }
    struct st_op lost[] = {{row.lost_kind == ST_ITEM_ABSENT ? ST_OP_UNSET : ST_OP_SET,
                            .entity = row.entity, .attribute = row.attribute,
                            .value_kind = row.lost_value_kind, .value = row.lost_value},
                           {ST_OP_COUNT, .entity = ST_STR("overwritten"), .delta = row.lost_count}};
    put_record(k, &(struct st_record){row.lost, 0, row.lost_time, .agent = row.lost_agent,
                                      .ops = lost, .op_count = 2});
    for (size_t i = 0; i <= index; i++)
        k->ops[i] = i == index ? op : gone;
    struct st_record overwriter = with_ops(r, k->ops, index + 1);
    put_record(k, &overwriter);
}

/* Of the last dropped save, the header stays, and the last edit becomes the checkpoint. */
static struct st_op replace_dropped(struct writing *k, const struct st_drop *drop,
                                    const struct st_record *r, size_t index)
{
    if (st_dot_compare(r->dot, drop->last.dot) != 0)
        return gone;
    if (index != drop->last.op)
        return r->ops[index].kind == ST_OP_SAVE ? r->ops[index] : gone;

    st_drop_each_piece(&k->w, drop, put_piece, k);
    return (struct st_op){ST_OP_EDIT, .entity = drop->entity, .cuts = ST_STR(ST_CUT_CHECKPOINT)};
}

/* The operation as the snapshot has it. */
static struct st_op remainder_of(struct writing *k, const struct st_record *r, size_t index)
{
    struct st_op op = r->ops[index];
    struct st_unseen_row row;
    const struct st_drop *drop = st_drops_find(k->job->drops, r, index);
    if (drop != NULL) {
        if (!st_op_quotes_file(&op))
            return replace_dropped(k, drop, r, index);
        op.value = st_drop_trim_outcome(&k->w, drop, op.value);
    }

    if (st_document_is_old(&op))
        return op;
    switch (op.kind) {
    case ST_OP_SET:
    case ST_OP_UNSET:
    case ST_OP_ADD:
        op.dot.counter = op.at_count = 0; /* all that they name is dead */
        return item_stays(k, r, index) ? op : gone;
    case ST_OP_BEAT:
        return status_stays(k, r, index) ? op : gone;
    case ST_OP_EDIT:
        if (!unseen_stays(k, r, index, &row))
            op.dot.counter = 0;
        return op;
    case ST_OP_SEEN: /* a text of version 0.1.0 names its parents so */
        return needs_context(r) ? op : gone;
    case ST_OP_REMOVE:
    case ST_OP_COUNT:
    case ST_OP_ACK:
        return gone;
    case ST_OP_VERSION:
    case ST_OP_SAVE:
    case ST_OP_UNKNOWN:
        break;
    }
    return op;
}

/* Each record of a lane ends with a version that names its job. Only the last one counts as a version. */
static bool only_names_job(const struct writing *k, const struct st_record *left)
{
    bool is_last = left->dot.counter == st_vector_get(&k->ours, left->dot.writer);
    if (!st_writer_is_lane(left->dot.writer) || is_last)
        return false;

    for (size_t i = 0; i < left->op_count; i++)
        if (!st_op_is_gone(&left->ops[i]) && left->ops[i].kind != ST_OP_VERSION)
            return false;
    return true;
}

static enum st_code put_ours(void *arg, enum st_snapshot_line kind, const struct st_record *r)
{
    struct writing *k = arg;
    struct st_record left = with_ops(r, k->ops, 0);
    context_follow(k, r);
    if (kind == ST_SNAPSHOT_PIECE && st_drops_find(k->job->drops, r, 0) == NULL)
        put_piece(k, r->dot, r->ops[0]);
    for (size_t i = 0; i < r->op_count; i++)
        put_unseen(k, r, i);
    for (size_t i = 0; kind == ST_SNAPSHOT_RECORD && i < r->op_count; i++) {
        k->ops[i] = remainder_of(k, r, i);
        if (!st_op_is_gone(&k->ops[i]))
            left.op_count = i + 1;
    }
    if (left.op_count > 0 && !only_names_job(k, &left)) {
        count_edits(k, &left);
        put_context(k, &left);
        put_record(k, &left);
    }
    return k->w.code;
}

/* --- the records that only the other snapshot covers ------------------------------------------- */

static enum st_code put_theirs(void *arg, enum st_snapshot_line kind, const struct st_record *r)
{
    struct writing *k = arg;
    struct st_record line = with_ops(r, r->ops, r->op_count);
    context_follow(k, r);
    if (kind == ST_SNAPSHOT_LOST) {
        st_buf_reset(&k->lost);
        st_record_encode(&line, &k->lost);
    }
    if (kind == ST_SNAPSHOT_EMPTIED ||
        (kind == ST_SNAPSHOT_SUM && theirs_is_longer(k, r->dot.writer)))
        put_record(k, &line);
    if (kind == ST_SNAPSHOT_PIECE && !st_vector_has(&k->ours, r->dot))
        put_piece(k, r->dot, r->ops[0]);
    if (r->previous == 0 || st_vector_has(&k->ours, r->dot))
        return k->w.code;
    count_edits(k, r);
    put_context(k, r);
    if (kind == ST_SNAPSHOT_OVERWRITER) {
        st_buf_add_str(&k->line, st_buf_str(&k->lost));
        put_line(k);
    }
    line.previous = k->events + 1;
    k->events += r->op_count;
    put_record(k, &line);
    return k->w.code;
}

/* --- the whole -------------------------------------------------------------------------------- */

static void pass(struct writing *k, struct st_snapshot_source from, st_snapshot_visit *visit)
{
    if (k->w.code == ST_OK && from.each != NULL)
        st_work_note(&k->w, from.each(from.ctx, visit, k));
}

static void put_all(struct writing *k)
{
    const struct st_kv *kv = k->w.kv;
    pass(k, k->job->theirs, survey_theirs);
    put_head(k);
    pass(k, k->job->ours, fingerprint_ours);
    pass(k, k->job->theirs, fingerprint_theirs);
    for (size_t i = 0; i < k->both.count; i++)
        put_fingerprints(k, &k->contexts[i]);
    k->events = k->job->events;
    st_work_note(&k->w, kv->scan(kv->ctx, ST_STR("c"), ST_STR(""), put_sum, k));
    st_work_note(&k->w, kv->scan(kv->ctx, ST_STR("f"), ST_STR(""), put_if_empty, k));
    pass(k, k->job->ours, put_ours);
    pass(k, k->job->theirs, put_theirs);
    add_number(k, "{\"lines\":", k->line_count);
    put_line(k);
}

enum st_code st_snapshot_write(const struct st_snapshot_job *job)
{
    struct writing k = {.job = job, .ours = job->state->applied, .events = job->events};
    st_work_begin(&k.w, job->state->kv, job->state->alloc);
    k.both.alloc = k.line.alloc = k.lost.alloc = k.items.alloc = &k.w.alloc;
    if (job->other != NULL)
        k.theirs = job->other->covers;
    if (!st_vector_join(&k.both, &k.ours) || !st_vector_join(&k.both, &k.theirs))
        st_work_note(&k.w, ST_LIMIT);
    k.ops = st_work_array(&k.w, ST_RECORD_OPS_MAX, sizeof *k.ops);
    k.contexts = st_work_array(&k.w, k.both.count + 1, sizeof *k.contexts);
    for (size_t i = 0; k.contexts != NULL && i < k.both.count; i++)
        k.contexts[i] = (struct context){
            .known.alloc = &k.w.alloc, .told.alloc = &k.w.alloc, .fingerprints.alloc = &k.w.alloc};
    if (k.w.code == ST_OK)
        put_all(&k);
    return st_work_end(&k.w);
}
