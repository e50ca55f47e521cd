/* save_texts.c - the lines that the CRDT has for a set of saves. See saves.h. */
#include "api/files/versions/save_texts.h"

#include "api/files/versions/save_sets.h"

#include <sys/param.h>

uint64_t st_text_checksum(struct st_str text)
{
    uint64_t checksum = st_checksum(text.p, text.n);
    return checksum != 0 ? checksum : 1;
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

const struct st_document *st_saves_load_lines(struct st_saves *h, uint64_t since)
{
    struct st_document *d = &h->lines;
    bool is_loaded = d->rows.alloc != NULL && d->horizon <= since;
    if (is_loaded || h->code != ST_OK)
        return d;

    st_document_release(d);
    enum st_code code = st_document_read_recent(
        st_index_kv(h->t->s->index), st_str_of(h->t->entity), since, h->edits, st_alloc_libc(), d);
    if (!st_saves_check(h, code))
        d->run_count = d->span_count = 0;
    return d;
}

/* --- replaying -------------------------------------------------------------------------------- */

/* Shows all saves from this age on. The rows know that text, so no record is read. */
static void rewind_to(struct st_saves *h, size_t age)
{
    uint64_t edits = st_saves_reach(h, age) ? h->list[age]->edits : 0;
    st_saves_load_lines(h, edits);
    st_document_rewind(&h->lines, edits);
}

/* Returns by how much that changes st_lines_sum(). */
static uint64_t set_lines(const struct st_document *d, struct st_lines_id lines, bool is_shown)
{
    uint64_t sum = 0;
    const struct st_run *r = st_document_run(d, lines.run);
    for (uint32_t k = lines.first; r != NULL && k <= lines.last && k < r->line_count; k++) {
        if ((r->states[k] != ST_LINE_GONE) == is_shown)
            continue;
        struct st_str line = st_run_line(r, k);
        sum += st_checksum(line.p, line.n);
        r->states[k] = is_shown ? ST_LINE_SHOWN : ST_LINE_GONE;
    }
    return is_shown ? sum : 0 - sum;
}

/* Applies the first `count` edits of a save. Returns the same as set_lines(), unless one is a reset. */
static uint64_t replay(struct st_saves *h, const struct st_save *save, size_t count)
{
    struct st_document *d = &h->lines;
    uint64_t sum = 0;
    for (size_t i = 0; i < count; i++) {
        struct st_save_edit edit = save->list[i];
        if (st_cuts_reset(edit.cuts))
            st_document_hide_all(d);
        if (save->checkpoint != NULL)
            st_checkpoint_show(st_saves_stream(h, save, ST_STREAM_RUNS), d);
        for (struct st_lines_id lines; st_lines_take(&edit.cuts, &lines);)
            sum += set_lines(d, lines, false);

        /* Several saves may add one found run. */
        const struct st_run *r = edit.adds_run ? st_document_run(d, edit.run) : NULL;
        if (r == NULL || !r->is_absent)
            continue;
        d->runs[r - d->runs].is_absent = false;
        sum += set_lines(d, (struct st_lines_id){r->id, 0, r->line_count - 1}, true);
    }
    return sum;
}

/* A save of release 0.1.0 has no edits to replay, so it stands for all that had arrived before it. */
void st_saves_show(struct st_saves *h, struct st_save_set set)
{
    for (size_t age = set.first; age < set.end; age++)
        if (st_set_has(set, age) && st_saves_get(h, age)->count == 0)
            set.end = age;

    rewind_to(h, set.end);
    for (size_t age = set.end; age-- > set.first;) {
        if (!st_set_has(set, age))
            continue;
        const struct st_save *save = st_saves_get(h, age);
        (void)replay(h, save, save->count);
    }
}

/* --- texts ------------------------------------------------------------------------------------ */

static struct st_buf render(struct st_saves *h)
{
    struct st_buf text = st_buf_new();
    st_document_sort(&h->lines);
    st_document_text(&h->lines, &text);
    st_saves_check(h, text.failed ? ST_NO_MEMORY : ST_OK);
    return text;
}

struct st_str st_saves_shown_text(struct st_saves *h)
{
    struct st_buf text = render(h);
    return st_saves_keep(h, &text);
}

struct st_str st_saves_lines(struct st_saves *h, struct st_save_set set)
{
    st_saves_show(h, set);
    return st_saves_shown_text(h);
}

struct st_buf st_saves_text_of(struct st_saves *h, size_t age)
{
    st_saves_show(h, st_saves_ancestry(h, age));
    return render(h);
}

struct st_buf st_saves_starting_text_of(struct st_saves *h, size_t age)
{
    const struct st_save *save = st_saves_get(h, age);
    st_saves_show(h, st_saves_ancestors(h, age));
    (void)replay(h, save, save->header.merge_edit_count);
    return render(h);
}

struct st_str st_saves_starting_text(struct st_saves *h, size_t age)
{
    struct st_buf text = st_saves_starting_text_of(h, age);
    return st_saves_keep(h, &text);
}

/* The second rules find their bases by the first. */
struct st_merge_input st_saves_merge_input(const struct st_saves *h)
{
    uint64_t rules = h->rules >= ST_RULES_THIRD ? h->rules : ST_RULES_FIRST;
    return (struct st_merge_input){.format = st_format_of(st_name_for_rules(h->t->entity, rules)),
                                   .rules = rules};
}

struct st_str st_saves_merge_texts(struct st_saves *h, const struct st_merge_input *input)
{
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(input);
    struct st_buf text = st_buf_new();
    st_buf_add_str(&text, merged.text);
    text.failed |= merged.failed;
    return st_saves_keep(h, &text);
}

/* One pass over the saves tells after which of them the lines have the right sum. Only those texts are built. */
static bool had_lines(struct st_saves *h, struct st_save_set set, struct st_save_set other,
                      struct st_str text)
{
    size_t end = MIN(MAX(set.end, other.end), h->count);
    rewind_to(h, end);
    uint64_t wanted = st_lines_sum(text), sum = st_lines_sum(st_saves_shown_text(h));
    for (size_t age = end; age-- > set.first;) {
        if (!st_set_has(set, age))
            continue;
        const struct st_save *save = st_saves_get(h, age);
        sum += replay(h, save, save->count);
        if (save->count > 0 && st_cuts_reset(save->list[0].cuts))
            sum = st_lines_sum(st_saves_shown_text(h));

        bool may_be_it = save->header.checksum == 0 && !st_set_has(other, age) && sum == wanted;
        if (may_be_it && st_str_equal(st_saves_shown_text(h), text))
            return true;
    }
    return false;
}

bool st_saves_had(struct st_saves *h, struct st_save_set set, struct st_save_set other,
                  struct st_str text)
{
    struct st_save_list saves = st_saves_beyond(h, set, other);
    uint64_t checksum = st_text_checksum(text);
    bool lacks_checksum = false;
    for (size_t i = 0; i < saves.count; i++) {
        if (saves.list[i]->header.checksum == checksum)
            return true;
        lacks_checksum |= saves.list[i]->header.checksum == 0;
    }
    return lacks_checksum && had_lines(h, set, other, text);
}
