/* derived_parents.c - the ancestors of a save that has no header. See repairs.h. */
#include "api/files/versions/older_releases/derived_parents.h"

#include "api/files/versions/file_kind.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "engine/store/log/log_epoch_folding.h"

/* How many entries after a save are searched for its receipt. That costs less than reading a whole
 * segment, which is the next step. */
#define RECEIPT_ENTRIES_MAX 512
/* With more edits than this, it pays to read the lines, which know a recent save that had seen all others. */
#define SHORT_HISTORY_MAX 256

bool st_saves_have_older(struct st_save_list saves)
{
    for (size_t i = 0; i < saves.count; i++)
        if (!saves.list[i]->has_header)
            return true;
    return false;
}

unsigned st_older_save_flags(const struct st_record *r)
{
    for (const struct st_op *op = r->ops; op < r->ops + r->op_count; op++) {
        bool is_presence = st_str_equal(op->attribute, ST_STR(ST_DOCUMENT_PRESENCE));
        if (op->kind == ST_OP_ADD && is_presence && st_text_starts(op->value, ST_PRESENCE_ANEW))
            return ST_SAVE_ANEW;
    }
    return 0;
}

static bool is_archived(const struct st_save *save)
{
    return save->entry.segment == 0;
}

bool st_older_save_is_guessed(const struct st_save *save)
{
    return !save->has_header && is_archived(save);
}

static bool same_writer(const struct st_index_entry *a, const struct st_index_entry *b)
{
    return st_writer_compare(a->writer, b->writer) == 0;
}

/* --- from the causal context ------------------------------------------------------------------ */

/* The causal context of a save, as far as it is read. */
struct save_context {
    const struct st_save *of;
    struct st_vector seen;
    uint64_t counter; /* its segment is read up to this record */
};

static bool segment_has(struct st_saves *h, struct save_context *c, uint64_t counter,
                        struct st_dot dot)
{
    struct st_log *log = &h->t->s->log;
    if (c->counter < counter) {
        struct st_dot until = {c->of->dot.writer, counter};
        st_saves_check(h, st_folds_context_of(log, until, c->of->entry.segment, &c->seen));
        c->counter = counter;
    }
    return st_vector_has(&c->seen, dot);
}

enum receipt { RECEIPT_FOUND, RECEIPT_NONE, RECEIPT_UNKNOWN };

static bool names_fold(const struct st_vector *seen)
{
    for (size_t i = 0; i < seen->count; i++)
        if (st_writer_is_fold(seen->entries[i].writer))
            return true;
    return false;
}

/* A receipt is applied after the record that it names. So it lies between the two saves, unless it is archived. */
static enum receipt find_receipt(struct st_saves *h, const struct st_save *later,
                                 const struct st_save *save)
{
    struct st_index *index = h->t->s->index;
    uint64_t end = save->number + RECEIPT_ENTRIES_MAX;
    bool is_certain = later->number <= end && !is_archived(save);
    for (uint64_t number = save->number + 1; number < later->number && number < end; number++) {
        struct st_index_entry entry;
        struct st_record r;
        if (!st_saves_check(h, st_index_entry(index, number, &entry)))
            return RECEIPT_UNKNOWN;
        bool may_be_receipt =
            same_writer(&entry, &later->entry) && entry.op == 0 && entry.previous == 0;
        if (!may_be_receipt || !st_saves_check(h, st_index_record(index, &entry, &r)) ||
            r.ops[0].kind != ST_OP_SEEN)
            continue;

        if (st_vector_has(&r.ops[0].vector, save->dot))
            return RECEIPT_FOUND;
        is_certain = is_certain && !names_fold(&r.ops[0].vector);
    }
    return is_certain ? RECEIPT_NONE : RECEIPT_UNKNOWN;
}

static bool context_has(struct st_saves *h, struct save_context *c, const struct st_save *save)
{
    if (segment_has(h, c, c->of->entry.segment, save->dot))
        return true;
    bool is_complete = c->counter == c->of->dot.counter;
    if (is_complete)
        return false;

    enum receipt receipt = find_receipt(h, c->of, save);
    if (receipt != RECEIPT_UNKNOWN)
        return receipt == RECEIPT_FOUND;
    return segment_has(h, c, c->of->dot.counter, save->dot);
}

/* --- from the edits --------------------------------------------------------------------------- */

static void raise_time(struct st_hlc *latest, struct st_hlc time)
{
    if (st_hlc_compare(time, *latest) > 0)
        *latest = time;
}

/* A save is later than all that it has seen, unless a clock was wrong. So an archived save counts as having seen
 * what is no later than the saves and lines that it evidently knew. */
struct guessed_context {
    struct st_hlc latest;
    size_t counted; /* `latest` covers so many flags of the ancestry */
};

/* Counts a save, the lines that it removed, and those beside which it added others. */
static void count_save(struct st_saves *h, const struct st_save *save, struct st_hlc *latest)
{
    const struct st_document *d = st_saves_load_lines(h, 0);
    raise_time(latest, save->time);
    for (size_t i = 0; i < save->count; i++) {
        struct st_save_edit edit = save->list[i];
        const struct st_run *added = edit.adds_run ? st_document_run(d, edit.run) : NULL;
        if (added != NULL && added->parent != ST_NO_RUN)
            raise_time(latest, d->runs[added->parent].time);

        for (struct st_lines_id lines; st_lines_take(&edit.cuts, &lines);) {
            const struct st_run *cut = st_document_run(d, lines.run);
            if (cut != NULL)
                raise_time(latest, cut->time);
        }
    }
}

/* `flags` is the ancestry of `save` so far, and the question is about the next older save. */
static bool guess_has(struct st_saves *h, struct guessed_context *c, const struct st_save *save,
                      struct st_str flags)
{
    struct st_hlc time = st_saves_get(h, save->age + flags.n)->time;
    for (; st_hlc_compare(time, c->latest) > 0 && c->counted < flags.n; c->counted++)
        if (flags.p[c->counted])
            count_save(h, st_saves_get(h, save->age + c->counted), &c->latest);
    return st_hlc_compare(time, c->latest) <= 0;
}

/* The first edit that had removed one of these lines; UINT64_MAX: none. */
static uint64_t first_removal(const struct st_document *d, struct st_str cuts)
{
    uint64_t first = UINT64_MAX;
    struct st_lines_id lines;
    while (st_lines_take(&cuts, &lines)) {
        const struct st_run *r = st_document_run(d, lines.run);
        struct st_cuts rest = r != NULL ? r->cuts : (struct st_cuts){0};
        for (struct st_cut cut; st_cut_take(&rest, &cut);) {
            bool overlaps = cut.first <= lines.last && lines.first < cut.first + cut.count;
            if (overlaps && cut.edit < first)
                first = cut.edit;
        }
    }
    return first;
}

/* A context tells what the replica had. Releases up to 0.6.0 record a stale JSON text as it is, and a
 * snapshot keeps no contexts. So the edits have to tell: whoever changes a removed line has missed the
 * removal, and whoever begins the text anew has missed it all. Returns the first such edit. */
static uint64_t first_missed(struct st_saves *h, const struct st_save *save)
{
    bool had_its_type = st_name_for_rules(h->t->entity, ST_RULES_FIRST) == h->t->entity;
    bool is_json = had_its_type && st_tracked_is_json(h->t);
    if (save->is_repair || save->edits_before == 0 || !(is_json || is_archived(save)))
        return UINT64_MAX;

    bool cuts_tell = had_its_type ? st_tracked_is_data(h->t) : st_tracked_is_whole(h->t);
    uint64_t first = UINT64_MAX;
    for (const struct st_save_edit *edit = save->list; edit < save->list + save->count; edit++) {
        bool may_be_root = edit->adds_run && save->adds_found;
        const struct st_run *r =
            may_be_root ? st_document_run(st_saves_load_lines(h, 0), edit->run) : NULL;
        if (r != NULL && r->found && r->parent == ST_NO_RUN)
            return 1;

        bool may_be_stale = st_lines_unaware(edit->cuts) || (is_archived(save) && edit->adds_run);
        uint64_t removal = cuts_tell && may_be_stale
                               ? first_removal(st_saves_load_lines(h, 0), edit->cuts)
                               : first;
        if (removal < first)
            first = removal;
    }
    return first;
}

static struct st_save_set without_missed(struct st_saves *h, const struct st_save *save,
                                         struct st_save_set ancestry)
{
    size_t oldest = st_saves_age_of_edit(h, first_missed(h, save));
    if (oldest <= save->age || !st_saves_reach(h, oldest))
        return ancestry;

    struct st_buf flags = st_buf_new();
    bool missed_own = same_writer(&h->list[oldest]->entry, &save->entry);
    st_buf_add_char(&flags, true);
    for (size_t age = save->age + 1; age <= oldest; age++)
        st_buf_add_char(&flags,
                        (char)(!missed_own && same_writer(&h->list[age]->entry, &save->entry)));
    return st_saves_common(h, ancestry, st_saves_set(h, save->age, &flags));
}

/* --- the ancestry ----------------------------------------------------------------------------- */

/* Whether an ancestor had seen all that arrived before it. False if that is not known. */
static bool has_seen_all(struct st_saves *h, const struct st_save *ancestor)
{
    if (ancestor->has_header)
        return ancestor->header.edits_before >= ancestor->edits_before;

    uint64_t full = h->edits > SHORT_HISTORY_MAX ? st_saves_load_lines(h, h->edits)->full_edit : 0;
    return ancestor->edits_before < full && full <= ancestor->edits;
}

struct st_save_set st_older_ancestry(struct st_saves *h, const struct st_save *save)
{
    struct st_buf flags = st_buf_new();
    struct save_context context = {.of = save, .seen.alloc = st_alloc_libc()};
    struct guessed_context guess = {.latest = save->time};
    /* Whoever has a record has the earlier ones of its writer. So those need not be read. */
    ST_AUTO(st_vector_release) struct st_vector reached = {.alloc = st_alloc_libc()};

    for (size_t age = save->age; st_saves_reach(h, age); age++) {
        struct st_writer writer = h->list[age]->entry.writer;
        bool is_seen = age == save->age || st_vector_get(&reached, writer) > 0;
        if (!is_seen && is_archived(save))
            is_seen = guess_has(h, &guess, save, st_buf_str(&flags));
        else if (!is_seen)
            is_seen = context_has(h, &context, st_saves_get(h, age));

        st_buf_add_char(&flags, (char)is_seen);
        flags.failed |= is_seen && !st_vector_raise(&reached, writer, 1);
        if (is_seen && has_seen_all(h, h->list[age]))
            break;
    }
    st_vector_release(&context.seen);
    return without_missed(h, save, st_saves_set(h, save->age, &flags));
}
