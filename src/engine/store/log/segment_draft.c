/* segment_draft.c - one slot for each counter of a segment, filled with the best line that is known. */
#include "engine/store/log/segment_draft.h"

#include "base/util/text_encoding.h"

#include <stdlib.h>

/* A record has more than 128 bytes, so no segment has more records. */
#define SLOTS_MAX (ST_SEGMENT_SIZE / 128 + 1)

enum quality { MISSING, CHANGED, STAND_IN, ORIGINAL };

struct draft_line {
    enum quality quality;
    struct st_str text;
    uint64_t counter, previous, checksum; /* as it says; 0: unknown */
};

struct st_draft_slot {
    struct draft_line best, offer;
    enum quality in_file;
};

/* --- lines ------------------------------------------------------------------------------------ */

static struct st_str take_line(struct st_str *rest)
{
    const char *start = rest->p;
    st_take_until(rest, '\n');
    return (struct st_str){start, (size_t)(rest->p - start)};
}

static struct st_str keep(struct st_segment_draft *d, struct st_str text)
{
    const char *copy = st_arena_text(&d->texts, text);
    if (copy == NULL || d->line.failed)
        d->code = ST_NO_MEMORY;
    return copy != NULL ? (struct st_str){copy, text.n} : ST_STR("");
}

/* A copy of a line that has no fitting checksum, with as much undone as we can. */
static struct st_str undone(struct st_segment_draft *d, struct st_str text)
{
    if (!st_replacements_undo(d->replacements, st_line_trimmed(text), &d->line)) {
        st_replacements_guess(d->replacements, st_line_trimmed(text), &d->line);
        st_buf_truncate(&d->line, 0);
        st_buf_add_str(&d->line, st_line_trimmed(text));
        st_buf_add_char(&d->line, '\n');
    }
    return keep(d, st_buf_str(&d->line));
}

static struct draft_line judge(struct st_segment_draft *d, struct st_str text)
{
    struct st_record head;
    bool sealed = st_line_is_sealed(text);
    struct draft_line line = {.quality = CHANGED, .text = sealed ? text : undone(d, text)};
    sealed = sealed || st_line_is_sealed(line.text);
    if (st_record_decode_head(line.text, &head) != ST_OK) {
        d->code = sealed ? ST_VERSION : d->code;
        return line;
    }
    if (st_writer_compare(head.dot.writer, d->found.writer) != 0)
        return line;
    line.counter = head.dot.counter;
    line.previous = head.previous;
    line.checksum = head.stands_for != 0 ? head.stands_for : head.checksum;
    if (sealed)
        line.quality = head.stands_for != 0 && !head.rewritten ? STAND_IN : ORIGINAL;
    return line;
}

static struct st_draft_slot *slot_of(const struct st_segment_draft *d, uint64_t counter)
{
    uint64_t index = counter - d->found.first;
    return index < d->count ? &d->slots[index] : NULL;
}

/* --- the file --------------------------------------------------------------------------------- */

static void note_odd(struct st_segment_draft *d, struct st_str text, uint64_t number)
{
    st_buf_add_str(&d->odd, st_take_until(&text, '\n'));
    st_buf_add_char(&d->odd, '\n');
    d->found.lines = st_buf_str(&d->odd);
    if (d->found.line == 0)
        d->found.line = number;
}

void st_segment_draft_read(struct st_segment_draft *d, struct st_str file)
{
    uint64_t next = d->found.first, span = d->last - d->found.first + 1;
    d->odd = d->lost = d->line = (struct st_buf){.alloc = st_alloc_libc()};
    st_record_scratch_init(&d->scratch, st_alloc_libc());
    d->count = span < SLOTS_MAX ? (size_t)span : SLOTS_MAX;
    d->slots = calloc(d->count, sizeof *d->slots);
    d->code = d->slots != NULL ? ST_OK : ST_NO_MEMORY;
    d->rest = file;
    for (size_t number = 1, sealed = 0; d->code == ST_OK && sealed < d->count; number++) {
        struct st_str after = d->rest;
        if (st_line_trimmed(after).n == 0) /* only room is left */
            break;
        struct st_str text = take_line(&after);
        struct draft_line line = judge(d, text);
        if (line.quality > CHANGED && line.counter > d->last)
            break;
        d->rest = after;
        bool untouched = line.quality > CHANGED && line.text.p == text.p;
        d->found.damaged |= !untouched || line.counter != next;
        if (!untouched || line.quality == STAND_IN)
            note_odd(d, text, number);
        struct st_draft_slot *slot = slot_of(d, line.counter);
        d->unread_at_end = slot == NULL;
        if (slot == NULL || slot->best.quality >= line.quality)
            continue;
        sealed += slot->best.quality <= CHANGED && line.quality > CHANGED;
        slot->best = line;
        slot->in_file = untouched || line.quality == STAND_IN ? line.quality : CHANGED;
        next = line.counter + 1;
    }
    if (st_line_trimmed(d->rest).n == 0)
        d->rest.n = 0;
}

bool st_segment_draft_is_whole(const struct st_segment_draft *d)
{
    for (size_t i = 0; d->code == ST_OK && i < d->count; i++)
        if (d->slots[i].best.quality != ORIGINAL)
            return false;
    return true;
}

/* --- other sources ---------------------------------------------------------------------------- */

/* The checksum of a slot's original, from the most reliable line that names it; 0: none does. */
static uint64_t checksum_of(const struct st_segment_draft *d, size_t i)
{
    struct draft_line end = {.quality = d->after != 0 ? ORIGINAL : MISSING, .previous = d->after};
    const struct draft_line *own = &d->slots[i].best;
    const struct draft_line *next = i + 1 < d->count ? &d->slots[i + 1].best : &end;
    uint64_t checksum = next->quality > own->quality ? next->previous : own->checksum;
    return checksum != ST_CHECKSUM_LOST ? checksum : 0;
}

/* The line that a stand-in was made of. So a copy that only received it can restore it too. */
static struct st_str changed_text(struct st_segment_draft *d, struct draft_line stand_in)
{
    st_take_until(&stand_in.text, ',');
    st_buf_truncate(&d->line, 0);
    st_buf_add_char(&d->line, '{');
    st_buf_add(&d->line, stand_in.text.p, stand_in.text.n - ST_SEAL_SIZE);
    st_record_seal(&d->line, stand_in.checksum);
    return keep(d, st_buf_str(&d->line));
}

/* What the difference teaches restores the lines that the source lacks. */
static void take_offer(struct st_segment_draft *d, struct st_draft_slot *slot)
{
    if (slot->best.quality == CHANGED)
        st_replacements_learn(d->replacements, slot->offer.text, slot->best.text);
    slot->best = slot->offer;
}

void st_segment_draft_offer(struct st_segment_draft *d, struct st_str text)
{
    while (d->code == ST_OK && text.n > 0) {
        struct draft_line line = judge(d, take_line(&text));
        if (line.quality == STAND_IN)
            line = judge(d, changed_text(d, line));
        uint64_t i = line.counter - d->found.first;
        if (line.quality == ORIGINAL && i < d->count && d->slots[i].best.quality != ORIGINAL) {
            line.text = keep(d, line.text);
            d->slots[i].offer = line;
        }
    }
    /* After a restore, another record may have the same dot. Only the chain tells them apart. */
    for (size_t i = d->count; i-- > 0;) {
        struct st_draft_slot *slot = &d->slots[i];
        if (slot->offer.quality == ORIGINAL && slot->offer.checksum == checksum_of(d, i))
            take_offer(d, slot);
    }
    /* Where the end is missing, and nothing names it, only the record before can tell. */
    size_t end = d->count;
    while (end > 0 && checksum_of(d, end - 1) == 0)
        end--;
    for (; end < d->count && d->slots[end].offer.quality == ORIGINAL; end++) {
        if (d->slots[end].offer.previous != (end > 0 ? checksum_of(d, end - 1) : d->before))
            break;
        take_offer(d, &d->slots[end]);
    }
}

/* --- the result ------------------------------------------------------------------------------- */

static void note_lost(struct st_segment_draft *d, size_t i)
{
    uint64_t counter = d->found.first + i;
    st_buf_add(&d->lost, &counter, sizeof counter);
    d->found.lost_counters = (const void *)d->lost.p;
    d->found.lost++;
}

/* `before` is the head of the record before it, and becomes the stand-in's own. */
static void add_stand_in(struct st_segment_draft *d, size_t i, struct st_record *before,
                         struct st_buf *out)
{
    struct st_op lost = {.kind = ST_OP_UNKNOWN, .raw = ST_STR("{\"op\":\"lost\"}")};
    const struct draft_line *line = &d->slots[i].best;
    struct st_changed_segment *found = &d->found;
    struct st_record r;
    size_t start = out->n;
    if (line->quality != MISSING && line->text.n + ST_SEAL_SIZE <= ST_LINE_SIZE_MAX &&
        st_record_decode(line->text, &d->scratch, &r) == ST_OK) {
        ++*(line->quality == STAND_IN ? &found->stand_ins : &found->changed);
    } else {
        r = (struct st_record){
            .ops = &lost, .op_count = 1, .time = before->time, .number = before->number};
        note_lost(d, i);
        /* Without its first record, a segment would hide all that came before it. */
        bool begins_replica = found->first == 1 && st_epoch_ordinal(found->writer.epoch) == 1;
        if (i == 0 && !begins_replica)
            found->repairable = false;
    }
    r.dot = (struct st_dot){found->writer, found->first + i};
    r.previous = before->checksum;
    r.rewritten = false;
    r.checksum = r.stands_for = checksum_of(d, i) != 0 ? checksum_of(d, i) : ST_CHECKSUM_LOST;
    st_record_encode(&r, out);
    if (!out->failed)
        st_record_seal(out, st_checksum(out->p + start, out->n - start));
    *before = r;
}

static void add_original(struct st_segment_draft *d, size_t i, struct st_record *before,
                         struct st_buf *out)
{
    const struct st_draft_slot *slot = &d->slots[i];
    if (slot->best.previous != before->checksum) {
        d->found.damaged = true;
        d->found.repairable = false;
    }
    d->found.restored += slot->in_file != ORIGINAL;
    d->found.had_stand_ins |= slot->in_file == STAND_IN;
    (void)st_record_decode_head(slot->best.text, before);
    before->checksum = slot->best.checksum;
    st_buf_add_str(out, slot->best.text);
}

void st_segment_draft_write(struct st_segment_draft *d, struct st_buf *out)
{
    struct st_record before = {.checksum = d->before};
    size_t filled = d->count, i = 0;
    if (d->before == 0 && d->found.first > 1 && d->count > 0) /* the earlier records are archived */
        before.checksum = d->slots[0].best.previous;
    while (filled > 0 && d->slots[filled - 1].best.quality == MISSING)
        filled--;
    d->found.repairable = true;
    /* If the segment is full, the missing records are those of a missing file. */
    for (; i < d->count && (i < filled || out->n < ST_SEGMENT_SIZE); i++) {
        const struct st_draft_slot *slot = &d->slots[i];
        d->ends_early = i >= filled && (d->may_end_early || filled == 0);
        if (slot->in_file == MISSING && !(d->ends_early && d->end_unknown))
            d->found.damaged = true;
        if (slot->in_file == MISSING && d->found.line == 0)
            d->found.line = i + 1;
        if (d->ends_early)
            break;
        if (slot->best.quality == ORIGINAL)
            add_original(d, i, &before, out);
        else
            add_stand_in(d, i, &before, out);
        d->moves |= slot->in_file == STAND_IN || slot->best.quality != ORIGINAL;
    }
    if (d->ends_early && !d->end_unknown) {
        for (size_t k = i; k < d->count; k++)
            note_lost(d, k);
        d->found.repairable &= d->may_end_early && filled > 0;
        d->moves = true;
    }
    d->last = d->found.first + i - 1;
    d->after = before.checksum;
    if (out->failed || d->odd.failed || d->lost.failed)
        d->code = ST_NO_MEMORY;
}

void st_segment_draft_release(struct st_segment_draft *d)
{
    free(d->slots);
    st_buf_release(&d->odd);
    st_buf_release(&d->lost);
    st_buf_release(&d->line);
    st_arena_reset(&d->texts);
    st_record_scratch_release(&d->scratch);
}
