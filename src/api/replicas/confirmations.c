/*
 * confirmations.c - what another replica has, by its own word.
 *
 * That is the causal context of its latest record. A replica that was restored has less than before, so
 * only its latest epoch counts. The index lacks the confirmations behind its last change, because applying
 * them would confirm them (log_receive.c). So those are read from the log.
 *
 * In a cluster, confirmations do not travel, but each message says what its sender has. The note
 * <state>/cluster/has-<replica> keeps that: a line with the time, and a dot on each further line.
 */
#include "api/replicas/replicas.h"

#include "base/os/file_replace.h"
#include "engine/core/ephemeral.h"
#include "engine/store/log/log_search.h"
#include "engine/strong/rules/cluster_state.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

void st_confirmation_release(struct st_confirmation *c)
{
    st_vector_release(&c->has);
}

/* --- which replicas there are ----------------------------------------------------------------- */

static struct st_other_replica *entry_of(struct st_other_replica *list, size_t *count,
                                         uint64_t replica)
{
    if (*count == 0 || list[*count - 1].replica != replica)
        list[(*count)++] = (struct st_other_replica){.replica = replica};
    return &list[*count - 1];
}

static void note_writer(strata *s, const struct st_state *state, struct st_writer writer,
                        struct st_other_replica *list, size_t *count)
{
    if (writer.replica == s->log.identity.replica || st_writer_is_fold(writer))
        return;

    struct st_other_replica *other = entry_of(list, count, writer.replica);
    const struct st_writer_state *applied = st_state_writer(state, writer);
    if (applied == NULL) {
        other->unapplied_epoch = writer.epoch;
        return;
    }

    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    if (other->applied_epoch == 0 ||
        !st_time_is_later(other->applied_ms, applied->time.ms, now_ms)) {
        other->applied_epoch = writer.epoch;
        other->applied_ms = applied->time.ms;
    }
}

enum st_code st_other_replicas(strata *s, const struct st_state *state,
                               struct st_other_replica **out, size_t *count)
{
    struct st_writer *on_disk = NULL;
    size_t disk_count = 0;
    enum st_code code = st_log_writers(s->log.env, s->log.alloc, s->log.dir, &on_disk, &disk_count);
    if (code != ST_OK)
        return code;

    const struct st_vector *applied = &state->applied;
    *count = 0;
    *out = st_arena_take(&s->arena, (applied->count + disk_count + 1) * sizeof **out);

    /* Both lists are sorted. */
    for (size_t a = 0, d = 0; *out != NULL && (a < applied->count || d < disk_count);) {
        bool takes_applied =
            d == disk_count ||
            (a < applied->count && st_writer_compare(applied->entries[a].writer, on_disk[d]) < 0);
        struct st_writer w = takes_applied ? applied->entries[a++].writer : on_disk[d++];
        if (!st_replica_is_ephemeral(w.replica)) /* jobs confirm nothing, and need nothing */
            note_writer(s, state, w, *out, count);
    }
    st_alloc_free(s->log.alloc, on_disk);
    return *out != NULL ? ST_OK : ST_NO_MEMORY;
}

/* --- from the logs ---------------------------------------------------------------------------- */

static bool add_record(strata *s, const struct st_record *r, struct st_confirmation *c)
{
    bool fits = st_vector_raise(&c->has, r->dot.writer, r->dot.counter);
    c->time_ms = r->time.ms;
    for (const struct st_op *op = r->ops; fits && op < r->ops + r->op_count; op++) {
        if (op->kind == ST_OP_SEEN)
            fits = st_vector_join(&c->has, &op->vector);
        if (op->kind == ST_OP_VERSION)
            c->version = st_arena_text(&s->arena, op->value);
    }
    return fits;
}

/* A segment begins with the whole context, so no earlier one is needed. The index has the context too,
 * unless it began with a snapshot. */
static uint64_t read_from(strata *s, struct st_writer writer, uint64_t applied)
{
    uint64_t last_segment = 0;
    (void)st_log_segment_of(&s->log, (struct st_dot){writer, UINT64_MAX}, &last_segment);
    if (last_segment == 0)
        return applied;

    bool index_has_context = st_index_base(s->index).generation == 0;
    return index_has_context ? MAX(applied, last_segment - 1) : last_segment - 1;
}

static enum st_code read_writer(strata *s, const struct st_state *state, struct st_writer writer,
                                struct st_confirmation *c)
{
    enum st_code code = st_index_load_context(s->index, writer);
    const struct st_writer_state *w = st_state_writer(state, writer);
    if (code != ST_OK)
        return code;

    uint64_t applied = w != NULL ? w->counter : 0;
    bool fits = w == NULL ||
                (st_vector_join(&c->has, &w->seen) && st_vector_raise(&c->has, writer, applied));
    c->time_ms = w != NULL ? w->time.ms : 0;

    ST_AUTO(st_record_reading_end) struct st_record_reading r;
    st_record_reading_begin(&r, s, (struct st_dot){writer, read_from(s, writer, applied)});
    while (fits && st_record_reading_next(&r)) {
        fits = add_record(s, &r.record, c);
        if (r.record.dot.counter > applied && st_record_is_change(&r.record))
            c->has_unapplied_changes = true;
    }
    return fits ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_vector_unfold(strata *s, const struct st_state *state, struct st_vector *v)
{
    ST_AUTO(st_confirmation_release) struct st_confirmation folded = {.has.alloc = s->log.alloc};
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < v->count; i++)
        if (st_writer_is_fold(v->entries[i].writer))
            code = read_writer(s, state, v->entries[i].writer, &folded);
    return code == ST_OK && !st_vector_join(v, &folded.has) ? ST_NO_MEMORY : code;
}

/* --- from a cluster --------------------------------------------------------------------------- */

static struct st_pathname note_path(const struct st_log *log, uint64_t replica)
{
    return st_path_in(log->dir, ST_CLUSTER_DIR "/has-%016" PRIx64, replica);
}

void st_confirmation_note(const struct st_log *log, const struct st_log_ends *ends)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "%" PRIu64 "\n", log->env->wall_ms(log->env->ctx));
    for (size_t i = 0; i < ends->count; i++) {
        st_dot_add(&text, (struct st_dot){ends->list[i].writer, ends->list[i].counter});
        st_buf_add_char(&text, '\n');
    }

    /* Without the note, that replica only seems to be behind. */
    struct st_fault ignored;
    if (!text.failed)
        (void)st_file_put(log->env, note_path(log, ends->replica).text, st_buf_str(&text), false,
                          &ignored);
}

static bool add_note(const struct st_log *log, uint64_t replica, struct st_confirmation *c)
{
    char *text = st_file_read(note_path(log, replica).text, SIZE_MAX, NULL);
    struct st_str rest = st_str_of(text), line;
    uint64_t time_ms = 0;
    if (st_line_next(&rest, &line) && st_take_digits(&line, INT64_MAX, &time_ms))
        c->time_ms = MAX(c->time_ms, time_ms);

    bool fits = true;
    struct st_dot dot;
    while (fits && st_line_next(&rest, &line) && st_dot_parse(st_line_trim(line), &dot))
        fits = st_vector_raise(&c->has, dot.writer, dot.counter);
    free(text);
    return fits;
}

/* --- the whole -------------------------------------------------------------------------------- */

enum st_code st_confirmation_read(strata *s, const struct st_state *state,
                                  const struct st_other_replica *other, struct st_confirmation *out)
{
    ST_AUTO(st_confirmation_release) struct st_confirmation later = {.has.alloc = s->log.alloc};
    *out = (struct st_confirmation){.has.alloc = s->log.alloc};

    enum st_code code = ST_OK;
    if (other->applied_epoch != 0)
        code = read_writer(s, state, (struct st_writer){other->replica, other->applied_epoch}, out);
    if (code == ST_OK && other->unapplied_epoch != 0)
        code = read_writer(s, state, (struct st_writer){other->replica, other->unapplied_epoch},
                           &later);
    if (code != ST_OK)
        return code;

    if (later.time_ms > out->time_ms) {
        struct st_confirmation earlier = *out;
        *out = later;
        later = earlier;
        out->has_unapplied_changes |= earlier.has_unapplied_changes;
        if (out->version == NULL)
            out->version = earlier.version;
    }

    if (!add_note(&s->log, other->replica, out))
        return ST_NO_MEMORY;
    return st_vector_unfold(s, state, &out->has);
}
