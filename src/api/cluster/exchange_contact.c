/* exchange_contact.c - decides what a letter carries, and acts on the letters that arrive. */
#include "api/cluster/exchange_internal.h"

#include "api/replicas/replicas.h"
#include "engine/store/log/log_search.h"

#include <stdlib.h>

/* A confirmation that says the same as the last one is written to disk at most this often. */
#define NOTE_AGAIN_MS 10000

struct st_contact *st_contact_new(void)
{
    return calloc(1, sizeof(struct st_contact));
}

void st_contact_free(struct st_contact *c)
{
    if (c != NULL)
        free(c->last.ends.list);
    free(c);
}

struct st_contact_state st_contact_state(const struct st_contact *c)
{
    return c->state;
}

/* --- forks ------------------------------------------------------------------------------------ */

/* The checksum of our record at this end; 0 if we have none. */
static uint64_t our_checksum(struct st_office *o, const struct st_log_end *at)
{
    const struct st_log_end *ours = st_log_ends_find(&o->ends, at->writer);
    uint64_t checksum = 0;
    if (ours == NULL || ours->counter < at->counter || at->checksum == 0)
        return 0;
    if (ours->counter == at->counter)
        return ours->checksum;
    /* The packing reads the same record, and reports an error. */
    (void)st_log_checksum_at(&o->s->log, (struct st_dot){at->writer, at->counter}, &checksum);
    return checksum;
}

/* An end of theirs at which we have another record, or NULL. Only the longer branch can see that. */
static const struct st_log_end *fork_seen(struct st_office *o, const struct st_contact *c)
{
    for (size_t i = 0; i < c->last.ends.count; i++) {
        const struct st_log_end *theirs = &c->last.ends.list[i];
        uint64_t ours = our_checksum(o, theirs);
        if (ours != 0 && ours != theirs->checksum)
            return theirs;
    }
    return NULL;
}

/* The fork that they have seen, unless it is repaired by now. */
static const struct st_log_end *fork_told(struct st_office *o, const struct st_contact *c)
{
    const struct st_log_end *fork = &c->last.fork;
    return fork->checksum != 0 && our_checksum(o, fork) == fork->checksum ? fork : NULL;
}

/* --- writing ---------------------------------------------------------------------------------- */

static int enclose_records(struct st_office *o, const struct st_contact *to, struct st_letter *l,
                           struct st_buf *bytes, struct st_packed *packed)
{
    const struct st_log_end *fork = l->fork.counter > 0 ? &l->fork : fork_told(o, to);
    const struct st_letter *theirs = &to->last;
    if (fork != NULL) { /* only the author of the log can repair it */
        uint64_t author = fork->writer.replica;
        if (author != theirs->ends.replica || author == o->ends.replica)
            return STRATA_OK;
        return st_transfer_branch(o, fork->writer, theirs, l, bytes);
    }
    enum st_code code =
        st_parcel_pack(&o->s->log, &o->ends, &theirs->ends, o->parcel_size, bytes, packed);
    if (code == ST_NOT_FOUND)
        return st_transfer_snapshot(o, theirs, l, bytes);
    l->parcel = st_buf_str(bytes);
    l->more = packed->full;
    return st_lib_log_code(o->s, code);
}

static int deliver(struct st_office *o, const struct st_contact *to, struct st_letter *l,
                   enum st_urgency *urgency, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf notes = st_buf_new(), bytes = st_buf_new();
    struct st_letter_mark got = to->last.got;
    struct st_packed packed = {0};
    bool valid = got.office == o->id && got.notes <= o->notes.number;
    l->delivery = true;
    l->more = !to->known;
    l->mark.office = o->id;
    l->mark.notes = st_notes_since(&o->notes, valid ? got.notes : 0, &notes);
    l->notes = st_buf_str(&notes);
    int code = to->known ? enclose_records(o, to, l, &bytes, &packed) : STRATA_OK;
    if (l->more || packed.own || to->last.expects)
        *urgency = ST_LETTER_URGENT;
    else
        *urgency = l->parcel.n + l->notes.n > 0 ? ST_LETTER_SECOND_HAND : ST_LETTER_EMPTY;
    st_letter_format(l, out);
    out->failed |= notes.failed || bytes.failed;
    return code;
}

enum st_code st_letter_write(struct st_office *o, const struct st_contact *to,
                             enum st_urgency *urgency, struct st_buf *out, struct st_fault *fault)
{
    if (st_office_begin(o, fault) != ST_OK)
        return fault->code;
    const struct st_log_end *fork = fork_seen(o, to);
    struct st_letter l = {.workspace = o->s->log.identity.workspace,
                          .old = st_old_ends_hash(&o->ends),
                          .ends = o->ends,
                          .fork = fork != NULL ? *fork : (struct st_log_end){.counter = 0},
                          .got = to->got,
                          .expects = !to->state.current && !to->state.forked};
    l.whole = !to->known || l.old != to->last.old;
    int code = STRATA_OK;
    if (urgency != NULL)
        code = deliver(o, to, &l, urgency, out);
    else
        st_letter_format(&l, out);
    return st_office_end(o, out->failed ? st_lib_no_memory(o->s) : code, fault);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* If a parcel does not help, an end was archived, or has come back. So these are looked up again. */
static void ends_forget(struct st_office *o, const struct st_log_ends *theirs)
{
    for (size_t i = 0; i < theirs->count; i++) {
        struct st_log_end *ours = st_log_ends_find(&o->ends, theirs->list[i].writer);
        if (ours != NULL && ours->counter < theirs->list[i].counter)
            ours->counter = 0;
    }
    o->tail.counter = UINT64_MAX;
}

static int accept_delivery(struct st_office *o, struct st_contact *from)
{
    const struct st_letter *l = &from->last;
    bool usable = from->known && !from->state.forked;
    st_notes_store(o->s, l->notes);
    o->notes_stale |= l->notes.n > 0;
    from->got.office = l->mark.office;
    from->got.notes = l->mark.notes;
    int code = st_transfer_store(o, l, &from->got.transfer);
    if (code == STRATA_OK && usable && l->parcel.n > 0) {
        ends_forget(o, &l->ends);
        code = st_office_receive(o, NULL, l->parcel);
    }
    from->state.current = code == STRATA_OK && usable && !l->more;
    from->state.delivering = code == STRATA_OK && l->more && l->parcel.n + l->file_name.counter > 0;
    return code;
}

static enum st_code check_letter(const struct st_office *o, struct st_str text, struct st_letter *l,
                                 struct st_fault *fault)
{
    enum st_code code = st_letter_parse(text, l);
    if (code == ST_VERSION)
        return st_fail(fault, code,
                       "a message from another machine was made by a newer Strata; update Strata "
                       "on this machine");
    if (code != ST_OK)
        return st_fail(fault, code, "a message from another machine arrived damaged");
    if (l->workspace != o->s->log.identity.workspace)
        return st_fail(fault, ST_CONFLICT, "the two machines have different workspaces");
    return ST_OK;
}

static void note_confirmation(const struct st_office *o, struct st_contact *from)
{
    const struct st_log_ends *ends = &from->last.ends;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT), records = 0;
    for (size_t i = 0; i < ends->count; i++)
        records += ends->list[i].counter;
    if (records == from->noted_records && now_ms < from->noted_ms + NOTE_AGAIN_MS)
        return;

    st_confirmation_note(&o->s->log, ends);
    from->noted_records = records;
    from->noted_ms = now_ms;
}

enum st_code st_letter_read(struct st_office *o, struct st_contact *from, struct st_str letter,
                            struct st_fault *fault)
{
    struct st_letter l = {0};
    if (st_office_begin(o, fault) != ST_OK || check_letter(o, letter, &l, fault) != ST_OK) {
        free(l.ends.list);
        return fault->code;
    }
    from->known = st_letter_complete(&l, &o->ends);
    free(from->last.ends.list);
    from->last = l;
    from->state.forked = fork_seen(o, from) != NULL || fork_told(o, from) != NULL;
    if (from->known && !from->state.forked)
        note_confirmation(o, from);
    return st_office_end(o, l.delivery ? accept_delivery(o, from) : STRATA_OK, fault);
}
