/* tracked_saves.c - see tracked_saves.h. */
#include "api/files/merges/tracked_saves.h"

#include "base/util/hash_map.h"
#include "engine/store/log/log_epoch_folding.h"

#include <stdlib.h>

/* How many entries after a save are searched for its receipt. That costs less than reading a whole
 * segment, which is the next step. */
#define RECEIPT_ENTRIES_MAX 512

struct st_save_edit {
    const struct st_run *run; /* of t->text; NULL: it adds no lines */
    struct st_str cuts;
};

bool st_saves_check(struct st_saves *h, enum st_code code)
{
    if (h->code == ST_OK)
        h->code = code;
    return h->code == ST_OK;
}

/* The answer depends on saves or lines before the first save of the list. */
static void need_all_saves(struct st_saves *h)
{
    if (h->first_edit > 0)
        st_saves_check(h, ST_SAVES_TOO_FEW);
}

static void *take_zeroed(struct st_saves *h, size_t size)
{
    void *memory = st_arena_take(&h->arena, size + 1);
    if (memory != NULL)
        return memset(memory, 0, size);
    st_saves_check(h, ST_NO_MEMORY);
    return NULL;
}

static struct st_str copy_text(struct st_saves *h, struct st_str text)
{
    const char *copy = st_arena_text(&h->arena, text);
    if (copy != NULL)
        return (struct st_str){copy, text.n};
    st_saves_check(h, ST_NO_MEMORY);
    return ST_STR("");
}

struct st_str st_saves_keep(struct st_saves *h, struct st_buf *text)
{
    st_saves_check(h, text->failed ? ST_NO_MEMORY : ST_OK);
    struct st_str kept = copy_text(h, st_buf_str(text));
    st_buf_release(text);
    return kept;
}

bool *st_saves_none(struct st_saves *h)
{
    bool *version = take_zeroed(h, h->count);
    return version != NULL ? version : h->all;
}

/* --- the list --------------------------------------------------------------------------------- */

static bool same_writer(const struct st_index_entry *a, const struct st_index_entry *b)
{
    return st_writer_compare(a->writer, b->writer) == 0;
}

static bool same_record(const struct st_index_entry *a, const struct st_index_entry *b)
{
    return same_writer(a, b) && a->segment == b->segment && a->offset == b->offset;
}

static void list_newest_first(struct st_saves *h, bool always)
{
    strata *s = h->t->s;
    struct st_str entity = st_str_of(h->t->entity);
    struct st_buf key = st_buf_new();
    struct st_save save = {0};
    st_key_register(&key, entity, ST_STR(ST_DOCUMENT_TEXT));
    st_saves_check(h, st_index_head(s->index, st_saves_keep(h, &key), &save.number));
    st_saves_check(h,
                   st_document_edits(st_index_kv(s->index), entity, &s->read, &save.edits, NULL));

    uint64_t first = h->first_edit > 0 ? h->first_edit : 1;
    for (; save.number != 0 && save.edits >= first;
         save.number = save.entry.previous, save.edits--) {
        if (!st_saves_check(h, st_index_entry(s->index, save.number, &save.entry)))
            return;
        bool is_listed = h->count > 0 && same_record(&save.entry, &h->list[h->count - 1].entry);
        if (is_listed || save.edits > h->t->now.edits)
            continue;

        bool is_own = st_writer_compare(save.entry.writer, st_log_writer(&s->log)) == 0;
        if (h->count == 0 && is_own && !st_save_is_archived(&save) && !always)
            return;
        if (st_grow(&h->list, &h->cap, h->count + 1, sizeof *h->list))
            h->list[h->count++] = save;
        else
            st_saves_check(h, ST_NO_MEMORY);
    }
}

static void list_saves(struct st_saves *h, bool always)
{
    list_newest_first(h, always);
    for (size_t i = 0; i < h->count / 2; i++) {
        struct st_save newer = h->list[i];
        h->list[i] = h->list[h->count - 1 - i];
        h->list[h->count - 1 - i] = newer;
    }

    h->all = take_zeroed(h, h->count);
    if (h->all == NULL || h->code != ST_OK)
        h->count = 0;
    for (size_t i = 0; i < h->count; i++)
        h->all[i] = true;
}

void st_saves_read(struct st_saves *h, bool always)
{
    st_saves_check(h, st_tracked_load_history(h->t));
    list_saves(h, always);
}

void st_saves_read_recent(struct st_saves *h, bool always)
{
    const struct st_document *d = &h->t->text;
    if (!h->t->reads_recent || d->full_edit <= d->horizon) {
        st_saves_read(h, always);
        return;
    }
    h->first_edit = d->full_edit;
    list_saves(h, always);
}

void st_saves_release(struct st_saves *h)
{
    free(h->list);
    st_document_release(&h->text);
    st_arena_reset(&h->arena);
}

static const struct st_run *find_run(struct st_saves *h, struct st_run_id id)
{
    const struct st_run *r = st_document_run(&h->t->text, id);
    if (r == NULL)
        need_all_saves(h);
    return r;
}

static void load_edit(struct st_saves *h, struct st_save *save, const struct st_op *op,
                      uint32_t index)
{
    struct st_save_edit *edit = &save->list[save->count++];
    edit->cuts = copy_text(h, op->cuts);
    struct st_str cuts = edit->cuts;
    for (struct st_lines_id lines; h->t->text.horizon > 0 && st_lines_take(&cuts, &lines);)
        (void)find_run(h, lines.run);
    if (op->place.n == 0)
        return;

    struct st_run_id id = {save->dot, index};
    if (op->found.n == 0 || !st_run_id_parse(op->found, &id))
        save->adds_written = true;
    else if (id.dot.writer.replica == save->dot.writer.replica)
        save->adds_standins = true;
    else
        save->adds_found = true;
    edit->run = find_run(h, id);
}

const struct st_save *st_saves_get(struct st_saves *h, size_t index)
{
    struct st_save *save = &h->list[index];
    struct st_record r;
    if (save->is_loaded || !st_saves_check(h, st_index_record(h->t->s->index, &save->entry, &r)))
        return save;

    save->is_loaded = true;
    save->dot = r.dot;
    save->time = r.time;
    save->agent = copy_text(h, r.agent);
    save->is_repair = st_str_equal(r.agent, ST_STR(ST_REPAIR_AGENT));
    save->list = take_zeroed(h, r.op_count * sizeof *save->list);
    for (uint32_t i = 0; save->list != NULL && i < r.op_count; i++)
        if (r.ops[i].kind == ST_OP_EDIT && st_str_equal(r.ops[i].entity, st_str_of(h->t->entity)))
            load_edit(h, save, &r.ops[i], i);
    return save;
}

void st_saves_add_cuts(struct st_saves *h, size_t index, struct st_buf *out)
{
    const struct st_save *save = st_saves_get(h, index);
    for (size_t i = 0; i < save->count; i++) {
        struct st_str cuts = save->list[i].cuts;
        for (struct st_lines_id lines; st_lines_take(&cuts, &lines);)
            st_lines_add(out, lines);
    }
    st_saves_check(h, out->failed ? ST_NO_MEMORY : ST_OK);
}

struct st_author st_save_author(const struct st_save *save)
{
    return (struct st_author){save->agent, save->dot.writer.replica, save->time.ms};
}

bool st_save_is_archived(const struct st_save *save)
{
    return save->entry.segment == 0;
}

bool st_save_is_later(const struct st_save *a, const struct st_save *b)
{
    int order = st_hlc_compare(a->time, b->time);
    return order != 0 ? order > 0 : st_dot_compare(a->dot, b->dot) > 0;
}

/* --- what the author of a save had seen ------------------------------------------------------- */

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
    bool is_certain = later->number <= end && !st_save_is_archived(save);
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

/* A snapshot keeps no contexts. But a save is later than all that it has seen, unless a clock was wrong. So an
 * archived save counts as having seen what is no later than the saves and lines that it evidently knew. */
struct guessed_context {
    const bool *version;  /* decided for the saves that arrived after the one in question */
    size_t first_counted; /* `latest` covers the saves of `version` from this one on */
    struct st_hlc latest;
};

static void count_time(struct guessed_context *c, struct st_hlc time)
{
    if (st_hlc_compare(time, c->latest) > 0)
        c->latest = time;
}

/* Counts a save, the lines that it removed, and those beside which it added others. */
static void count_save(const struct st_document *d, struct guessed_context *c,
                       const struct st_save *save)
{
    count_time(c, save->time);
    for (size_t i = 0; i < save->count; i++) {
        struct st_save_edit edit = save->list[i];
        if (edit.run != NULL && edit.run->parent != ST_NO_RUN)
            count_time(c, d->runs[edit.run->parent].time);

        for (struct st_lines_id lines; st_lines_take(&edit.cuts, &lines);) {
            const struct st_run *cut = st_document_run(d, lines.run);
            if (cut != NULL)
                count_time(c, cut->time);
        }
    }
}

static bool guess_has(struct st_saves *h, struct guessed_context *c, size_t index)
{
    struct st_hlc time = st_saves_get(h, index)->time;
    while (st_hlc_compare(time, c->latest) > 0 && c->first_counted > index + 1) {
        c->first_counted--;
        if (c->version[c->first_counted])
            count_save(&h->t->text, c, st_saves_get(h, c->first_counted));
    }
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

uint64_t st_saves_first_removal(struct st_saves *h, size_t index)
{
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    st_saves_add_cuts(h, index, &cuts);
    return first_removal(&h->t->text, st_buf_str(&cuts));
}

/* A context tells what the replica had. Releases up to 0.6.0 record a stale JSON text as it is, and a
 * snapshot keeps no contexts. So the edits have to tell: whoever changes a removed line has missed the
 * removal, and whoever begins the text anew has missed it all. Returns the first such edit. */
static uint64_t first_missed(const struct st_saves *h, const struct st_save *save)
{
    bool is_archived = st_save_is_archived(save);
    bool cuts_tell = h->is_json || (is_archived && st_tracked_is_data(h->t));
    uint64_t first = UINT64_MAX;
    for (size_t i = 0; !save->is_repair && i < save->count; i++) {
        const struct st_save_edit *edit = &save->list[i];
        bool is_root = edit->run != NULL && edit->run->found && edit->run->parent == ST_NO_RUN;
        if (is_root && save->adds_found && (is_archived || h->is_json))
            return 1;

        bool may_be_stale = st_lines_unaware(edit->cuts) || (is_archived && edit->run != NULL);
        uint64_t removal =
            cuts_tell && may_be_stale ? first_removal(&h->t->text, edit->cuts) : first;
        if (removal < first)
            first = removal;
    }
    return first;
}

static void drop_missed(struct st_saves *h, size_t index, bool *version)
{
    const struct st_save *save = &h->list[index];
    uint64_t missed = first_missed(h, save);
    size_t first = index;
    while (first > 0 && h->list[first - 1].edits >= missed)
        first--;
    if (first == 0 && missed != UINT64_MAX)
        need_all_saves(h);

    bool missed_own = same_writer(&h->list[first].entry, &save->entry);
    for (size_t i = first; i < index; i++)
        if (missed_own || !same_writer(&h->list[i].entry, &save->entry))
            version[i] = false;
}

const bool *st_saves_version(struct st_saves *h, size_t index)
{
    const struct st_save *save = st_saves_get(h, index);
    if (save->version != NULL)
        return save->version;

    bool *version = st_saves_none(h);
    bool is_archived = st_save_is_archived(save);
    struct save_context c = {.of = save, .seen.alloc = st_alloc_libc()};
    struct guessed_context guess = {.version = version, .first_counted = index + 1};
    /* Whoever has a record has the earlier ones of its writer. So those need not be read. */
    ST_AUTO(st_vector_release) struct st_vector reached = {.alloc = st_alloc_libc()};
    for (size_t i = index + 1; h->code == ST_OK && i-- > 0;) {
        struct st_writer writer = h->list[i].entry.writer;
        if (i == index || st_vector_get(&reached, writer) > 0)
            version[i] = true;
        else if (is_archived)
            version[i] = guess_has(h, &guess, i);
        else
            version[i] = context_has(h, &c, st_saves_get(h, i));
        if (version[i] && !st_vector_raise(&reached, writer, 1))
            st_saves_check(h, ST_NO_MEMORY);
    }
    st_vector_release(&c.seen);
    drop_missed(h, index, version);
    if (!version[0])
        need_all_saves(h);
    h->list[index].version = version;
    return version;
}

const bool *st_saves_version_within(struct st_saves *h, size_t index, const bool *outer)
{
    const bool *guessed = st_saves_version(h, index);
    bool *version = st_saves_none(h);
    for (size_t i = 0; h->code == ST_OK && i <= index; i++)
        version[i] = guessed[i] && outer[i];
    return version;
}

/* --- the text of a version -------------------------------------------------------------------- */

/* Applies saves to h->text. */
struct save_replay {
    struct st_saves *h;
    bool *added;  /* for each run; several saves may add a found one */
    uint64_t sum; /* of the checksums of the lines that came, less those that went */
};

/* Starts with the text after so many edits. Free `added` afterwards. */
static struct save_replay replay_begin(struct st_saves *h, uint64_t edits)
{
    struct st_document *d = &h->text;
    if (d->rows.alloc == NULL)
        st_saves_check(h,
                       st_document_read_recent(st_index_kv(h->t->s->index), st_str_of(h->t->entity),
                                               h->first_edit, h->t->now.edits, st_alloc_libc(), d));
    if (edits < h->first_edit)
        need_all_saves(h);

    struct save_replay p = {.h = h, .added = calloc(d->run_count + 1, sizeof *p.added)};
    if (p.added == NULL)
        h->code = ST_NO_MEMORY;
    for (size_t i = 0; h->code == ST_OK && i < d->run_count; i++) {
        struct st_run *r = &d->runs[i];
        struct st_cuts cuts = r->cuts;
        p.added[i] = r->edit <= edits;
        memset(r->states, p.added[i] ? ST_LINE_SHOWN : ST_LINE_GONE, r->line_count);
        for (struct st_cut cut; st_cut_take(&cuts, &cut);)
            if (cut.edit <= edits)
                memset(r->states + cut.first, ST_LINE_GONE, cut.count);
    }
    return p;
}

static void set_lines(struct save_replay *p, struct st_lines_id lines, bool shown)
{
    const struct st_run *r = st_document_run(&p->h->text, lines.run);
    for (uint32_t k = lines.first; r != NULL && k <= lines.last && k < r->line_count; k++) {
        if ((r->states[k] != ST_LINE_GONE) == shown)
            continue;
        struct st_str line = st_run_line(r, k);
        uint64_t sum = st_checksum(line.p, line.n);
        p->sum = shown ? p->sum + sum : p->sum - sum;
        r->states[k] = shown ? ST_LINE_SHOWN : ST_LINE_GONE;
    }
}

static void replay_save(struct save_replay *p, size_t index)
{
    const struct st_document *d = &p->h->text;
    const struct st_save *save = st_saves_get(p->h, index);
    for (size_t i = 0; i < save->count; i++) {
        struct st_save_edit edit = save->list[i];
        for (struct st_lines_id lines; st_lines_take(&edit.cuts, &lines);)
            set_lines(p, lines, false);

        const struct st_run *r = edit.run != NULL ? st_document_run(d, edit.run->id) : NULL;
        if (r == NULL || p->added[r - d->runs])
            continue;
        p->added[r - d->runs] = true;
        set_lines(p, (struct st_lines_id){r->id, 0, r->line_count - 1}, true);
    }
    st_saves_check(p->h, save->count > 0 ? ST_OK : ST_VERSION);
}

static struct st_buf render(struct st_saves *h)
{
    struct st_buf text = st_buf_new();
    if (h->code == ST_OK && h->text.run_count > 0) {
        st_document_order(&h->text);
        st_document_text(&h->text, &text);
    }
    st_saves_check(h, text.failed ? ST_NO_MEMORY : ST_OK);
    return text;
}

static struct st_str replayed_text(struct st_saves *h)
{
    struct st_buf text = render(h);
    return st_saves_keep(h, &text);
}

static void replay_version(struct st_saves *h, const bool *version)
{
    size_t i = 0;
    while (i < h->count && version[i])
        i++;

    struct save_replay p = replay_begin(h, i > 0 ? h->list[i - 1].edits : 0);
    for (; h->code == ST_OK && i < h->count; i++)
        if (version[i])
            replay_save(&p, i);
    free(p.added);
}

struct st_str st_saves_text(struct st_saves *h, const bool *version)
{
    replay_version(h, version);
    return replayed_text(h);
}

static bool is_whole(const struct st_run *r)
{
    return memchr(r->states, ST_LINE_GONE, r->line_count) == NULL;
}

/* Sets a bit for the first twin of each run that a side has only added, and still has. */
static void mark_additions(struct st_saves *h, const bool *version, const bool *side, unsigned bit,
                           unsigned char *marks)
{
    replay_version(h, side);
    for (size_t i = 0; h->code == ST_OK && i < h->count; i++) {
        const struct st_save *save = side[i] && !version[i] ? st_saves_get(h, i) : NULL;
        for (size_t k = 0; save != NULL && !save->is_repair && k < save->count; k++) {
            struct st_save_edit edit = save->list[k];
            const struct st_run *r =
                edit.run != NULL ? st_document_run(&h->text, edit.run->id) : NULL;
            if (r != NULL && edit.cuts.n == 0 && is_whole(r))
                marks[r->first_twin] |= (unsigned char)bit;
        }
    }
}

bool st_saves_have_standins(struct st_saves *h, const bool *version, const bool *except)
{
    for (size_t i = 0; i < h->count; i++) {
        const struct st_save *save = version[i] && !except[i] ? st_saves_get(h, i) : NULL;
        if (save != NULL && save->adds_standins && !save->is_repair)
            return true;
    }
    return false;
}

/* The scopes of a map of lines: the first two are those of the sides. */
enum { SHOWN_LINES = 2 };

static void note_written(struct st_saves *h, const bool *side, size_t scope, struct st_map *lines)
{
    for (size_t i = 0; i < h->count; i++) {
        const struct st_save *save = side[i] ? st_saves_get(h, i) : NULL;
        for (size_t k = 0; save != NULL && k < save->count; k++) {
            const struct st_run *r = save->list[k].run;
            for (uint32_t line = 0; r != NULL && line < r->line_count; line++)
                *st_map_at(lines, scope, st_run_line(r, line)) = 1;
        }
    }
}

/* Shows the found lines of a save that the other side has written, unless they are shown elsewhere. */
static void show_written(struct st_saves *h, const struct st_save *save, size_t side,
                         struct st_map *lines)
{
    for (size_t k = 0; k < save->count; k++) {
        const struct st_run *run = save->list[k].run;
        const struct st_run *r = run != NULL ? st_document_run(&h->text, run->id) : NULL;
        for (uint32_t i = 0; r != NULL && r->found && i < r->line_count; i++) {
            struct st_str line = st_run_line(r, i);
            size_t shown_by = st_map_get(lines, SHOWN_LINES, line);
            bool is_missing = shown_by == 0 || shown_by == side + 1 || line.n == 0;
            if (!is_missing || st_map_get(lines, 1 - side, line) == 0)
                continue;
            r->states[i] = ST_LINE_SHOWN;
            *st_map_at(lines, SHOWN_LINES, line) = side + 1;
        }
    }
}

/* A commit can bring a side the other's lines without their records. It has not added those. */
static void show_standins(struct st_saves *h, const bool *version, const bool *const sides[2])
{
    struct st_map lines = {0};
    struct st_str line;
    need_all_saves(h);
    for (struct st_str text = replayed_text(h); st_line_next(&text, &line);)
        *st_map_at(&lines, SHOWN_LINES, line) = SIZE_MAX;
    for (size_t side = 0; side < 2; side++)
        note_written(h, sides[side], side, &lines);

    for (size_t side = 0; side < 2; side++)
        for (size_t i = 0; h->code == ST_OK && i < h->count; i++)
            if (sides[side][i] && !version[i] && !st_saves_get(h, i)->is_repair)
                show_written(h, st_saves_get(h, i), side, &lines);
    st_saves_check(h, st_map_release(&lines) ? ST_OK : ST_NO_MEMORY);
}

struct st_str st_saves_text_with_twins(struct st_saves *h, const bool *version,
                                       const bool *const sides[2])
{
    replay_version(h, version); /* that reads h->text */
    unsigned char *marks = take_zeroed(h, h->text.run_count);
    for (unsigned i = 0; marks != NULL && i < 2; i++)
        mark_additions(h, version, sides[i], 1U << i, marks);

    replay_version(h, version);
    for (size_t i = 0; h->code == ST_OK && marks != NULL && i < h->text.run_count; i++)
        if (marks[i] == 3)
            memset(h->text.runs[i].states, ST_LINE_SHOWN, h->text.runs[i].line_count);
    if (st_saves_have_standins(h, sides[0], version) ||
        st_saves_have_standins(h, sides[1], version))
        show_standins(h, version, sides);
    return replayed_text(h);
}

struct st_buf st_saves_text_of(struct st_saves *h, size_t index)
{
    replay_version(h, st_saves_version(h, index));
    return render(h);
}

uint64_t st_lines_sum(struct st_str text)
{
    uint64_t sum = 0;
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        sum += st_checksum(line.p, line.n);
    }
    return sum;
}

bool st_saves_had(struct st_saves *h, const bool *version, const bool *except, struct st_str text)
{
    size_t i = 0;
    while (i < h->count && version[i] && except[i])
        i++;

    struct save_replay p = replay_begin(h, i > 0 ? h->list[i - 1].edits : 0);
    uint64_t wanted = st_lines_sum(text) - st_lines_sum(replayed_text(h));
    bool had = false;
    for (; h->code == ST_OK && !had && i < h->count; i++) {
        if (!version[i])
            continue;
        replay_save(&p, i);
        had = !except[i] && p.sum == wanted && st_str_equal(replayed_text(h), text);
    }
    free(p.added);
    return had;
}

/* --- heads ------------------------------------------------------------------------------------ */

static size_t count_first_texts(const struct st_document *d)
{
    size_t count = 0;
    for (size_t i = 0; i < d->run_count; i++)
        count += d->runs[i].found && d->runs[i].parent == ST_NO_RUN;
    return count;
}

bool st_shows_several_trees(const struct st_document *d)
{
    return d->span_count > 0 && d->spans[0].root != d->spans[d->span_count - 1].root;
}

static bool has_all_lines(struct st_saves *h, struct st_str text, struct st_str wanted)
{
    struct st_map lines = {0};
    struct st_str line;
    bool has_all = true;
    while (st_line_next(&text, &line))
        *st_map_at(&lines, 0, line) = 1;
    while (has_all && st_line_next(&wanted, &line))
        has_all = st_map_get(&lines, 0, line) > 0;
    st_saves_check(h, st_map_release(&lines) ? ST_OK : ST_NO_MEMORY);
    return has_all;
}

/* Whether two heads have no save in common, and nothing has merged them. */
static bool awaits_join(struct st_saves *h, const bool *version)
{
    struct st_heads heads = st_saves_heads(h, version);
    if (heads.count < 2)
        return false;

    const bool *first = st_saves_version(h, heads.list[0]);
    const bool *last = st_saves_version(h, heads.list[heads.count - 1]);
    for (size_t i = 0; i < h->count; i++) {
        bool is_repair = version[i] && !heads.seen[i];
        if (is_repair || (first[i] && last[i]))
            return false;
    }
    return true;
}

/* Releases up to 0.6.0 do not mark a join. It removes lines from several first texts, but only those
 * that stay elsewhere. */
static bool is_join(struct st_saves *h, size_t index)
{
    const struct st_save *save = st_saves_get(h, index);
    if (save->adds_written || save->adds_standins || count_first_texts(&h->t->text) < 2)
        return false;

    bool *earlier = st_saves_none(h);
    memmove(earlier, st_saves_version(h, index), index);
    struct st_str before = st_saves_text(h, earlier);
    if (h->code != ST_OK || !st_shows_several_trees(&h->text))
        return false;

    struct st_str after = st_saves_text(h, st_saves_version(h, index));
    return has_all_lines(h, after, before) && has_all_lines(h, before, after) &&
           awaits_join(h, earlier);
}

static void add_head(struct st_saves *h, struct st_heads *heads, size_t index)
{
    size_t at = heads->count++;
    for (; at > 0 && st_save_is_later(&h->list[heads->list[at - 1]], &h->list[index]); at--)
        heads->list[at] = heads->list[at - 1];
    heads->list[at] = index;
}

struct st_heads st_saves_heads(struct st_saves *h, const bool *version)
{
    bool *seen = st_saves_none(h);
    struct st_heads heads = {.list = take_zeroed(h, h->count * sizeof *heads.list), .seen = seen};
    for (size_t i = h->count; heads.list != NULL && h->code == ST_OK && i-- > 0;) {
        if (!version[i] || seen[i] || st_saves_get(h, i)->is_repair)
            continue;
        if (is_join(h, i)) {
            h->list[i].is_join = h->list[i].is_repair = true;
            continue;
        }

        const bool *known = st_saves_version_within(h, i, version);
        for (size_t k = 0; k <= i; k++)
            seen[k] = seen[k] || known[k];
        add_head(h, &heads, i);
    }
    if (h->count > 0 && !seen[0])
        need_all_saves(h);
    return heads;
}
