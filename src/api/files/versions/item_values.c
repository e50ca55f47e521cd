/* item_values.c - see item_values.h. */
#include "api/files/versions/item_values.h"

#include "base/util/text_scan.h"
#include "engine/eventual/merge_items.h"
#include "strata.h"

#include <inttypes.h>
#include <stdlib.h>

#define SETTLED     "settled"
#define NOTE        "-- note"
#define NOTE_OF_NEW NOTE " new"
/* Leaves room for the last line of a candidate. Bytes. */
#define TEXT_SIZE_MAX (ST_VALUE_SIZE_MAX - 256)
/* How much a candidate quotes of a text that is too long for it, and a note of the original. Bytes. */
#define QUOTE_SIZE        1024
#define ORIGINAL_SIZE_MAX 4096

static const char *const prefixes[] = {
    [ST_CONFLICT_LINES] = ST_ITEM_LINES,
    [ST_CONFLICT_JSON] = ST_ITEM_JSON,
    [ST_CONFLICT_FILE] = ST_ITEM_FILE,
    [ST_CONFLICT_HEADING] = ST_ITEM_HEADING,
};

/* False: the attribute is no item's. *place gets what follows its prefix. */
static bool split_attribute(struct st_str attribute, enum st_conflict_kind *kind,
                            struct st_str *place)
{
    size_t mark_size = strlen(STRATA_MERGE_MARK);
    if (attribute.n < mark_size ||
        !st_text_starts(st_text_from(attribute, attribute.n - mark_size), STRATA_MERGE_MARK))
        return false;

    *place = (struct st_str){attribute.p, attribute.n - mark_size};
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        *kind = (enum st_conflict_kind)i;
        if (st_take_text(place, prefixes[i]))
            return true;
    }
    return false;
}

bool st_is_merge_item(struct st_str entity, struct st_str attribute)
{
    enum st_conflict_kind kind;
    struct st_str place;
    return st_entity_kind(entity) == ST_ENTITY_DOCUMENT &&
           split_attribute(attribute, &kind, &place);
}

/* --- writing ---------------------------------------------------------------------------------- */

void st_item_add_attribute(const struct st_conflict *c, struct st_buf *out)
{
    st_buf_add_text(out, prefixes[c->kind]);
    if (c->kind == ST_CONFLICT_JSON)
        st_buf_add_str(out, c->pointer);
    else
        st_buf_add_hex64(out, c->name);
    st_buf_add_text(out, STRATA_MERGE_MARK);
}

static void add_marked(struct st_buf *out, const char *mark, struct st_str lines)
{
    while (lines.n > 0) {
        st_buf_add_text(out, mark);
        st_buf_add_str(out, st_take_until(&lines, '\n'));
        st_buf_add_char(out, '\n');
    }
}

void st_item_add_candidate(const struct st_conflict *c, const struct st_version *v,
                           struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf marked = st_buf_new();
    struct st_str text = v->answer;
    if (c->kind == ST_CONFLICT_LINES) {
        st_buf_add_text(&marked, c->is_outcome ? ST_ITEM_OUTCOME : "");
        add_marked(&marked, "@ ", v->place);
        add_marked(&marked, "^ ", v->before);
        add_marked(&marked, "+ ", v->answer);
        if (!st_str_equal(v->shown, v->answer))
            add_marked(&marked, "= ", v->shown);
        text = st_buf_str(&marked);
        out->failed = out->failed || marked.failed;
    }

    uint64_t checksum = v->checksum;
    if (text.n <= TEXT_SIZE_MAX) {
        st_buf_add_str(out, text);
    } else {
        checksum = st_hash_text(text);
        st_buf_add_str(out, st_text_cut(text, QUOTE_SIZE));
        st_buf_printf(out, "... (%zu bytes, checksum %016" PRIx64 ")", text.n, checksum);
    }
    st_buf_printf(out, "\n-- %s %016" PRIx64 " %" PRIu64 " %016" PRIx64 " ",
                  v->is_kept ? "kept" : "other", v->author.replica, v->author.time_ms, checksum);
    st_buf_add_str(out, v->author.agent);
}

void st_item_add_note(const struct st_conflict *c, struct st_buf *out)
{
    add_marked(out, "@ ", st_text_cut(c->context, ORIGINAL_SIZE_MAX));
    /* A part of a whole file would look as if both sides had added the rest. */
    if (c->kind != ST_CONFLICT_FILE)
        add_marked(out, "- ", st_text_cut(c->original, ORIGINAL_SIZE_MAX));
    else if (c->original.n + 2 * st_line_count(c->original) < TEXT_SIZE_MAX - out->n)
        add_marked(out, "- ", c->original);
    st_buf_add_text(out, c->is_of_new_entries ? NOTE_OF_NEW : NOTE);
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool take_hex(struct st_str *text, uint64_t *number)
{
    struct st_str word = st_take_until(text, ' ');
    return word.n == 16 && st_parse_hex64(word.p, number);
}

/* The answer is the candidate's TEXT, and is borrowed. False: the value is no candidate. */
static bool split_candidate(struct st_str value, struct st_version *v)
{
    struct st_str rest = st_take_last(&value, '\n');
    *v = (struct st_version){.answer = value, .is_kept = st_take_text(&rest, "-- kept ")};
    if (!v->is_kept && !st_take_text(&rest, "-- other "))
        return false;
    if (!take_hex(&rest, &v->author.replica) ||
        !st_take_digits(&rest, UINT64_MAX / 16, &v->author.time_ms))
        return false;
    if (!st_take_text(&rest, " ") || !take_hex(&rest, &v->checksum))
        return false;
    v->author.agent = rest;
    return rest.n == 0 || st_agent_check(rest) == ST_OK;
}

bool st_item_is_candidate(struct st_str value)
{
    struct st_version version;
    return split_candidate(value, &version);
}

static struct st_str keep(struct st_conflicts *all, struct st_buf *text)
{
    struct st_str copy = st_conflicts_copy(all, st_buf_str(text));
    all->failed = all->failed || text->failed;
    st_buf_release(text);
    return copy;
}

static struct st_str marked_lines(struct st_conflicts *all, struct st_str text, const char *mark)
{
    struct st_buf lines = st_buf_new();
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        if (!st_take_text(&line, mark))
            continue;
        st_buf_add_str(&lines, line);
        st_buf_add_char(&lines, '\n');
    }
    return keep(all, &lines);
}

struct st_conflict st_item_read(struct st_conflicts *all, struct st_str attribute)
{
    struct st_conflict c = {.origin = ST_ORIGIN_ITEM};
    struct st_str place = ST_STR("");
    (void)split_attribute(attribute, &c.kind, &place);
    if (c.kind == ST_CONFLICT_JSON)
        c.pointer = st_conflicts_copy(all, place);
    else
        (void)take_hex(&place, &c.name);
    return c;
}

bool st_item_read_value(struct st_conflicts *all, struct st_conflict *c, struct st_str value,
                        struct st_version *v)
{
    if (!split_candidate(value, v)) {
        struct st_str last = st_take_last(&value, '\n');
        if (!st_text_starts(last, NOTE))
            return false;
        c->context = marked_lines(all, value, "@ ");
        c->original = marked_lines(all, value, "- ");
        c->is_of_new_entries = c->is_of_new_entries || st_str_equal(last, ST_STR(NOTE_OF_NEW));
        return false;
    }

    struct st_str text = v->answer;
    v->author.agent = st_conflicts_copy(all, v->author.agent);
    if (c->kind != ST_CONFLICT_LINES) {
        v->answer = st_conflicts_copy(all, text);
        return true;
    }

    c->is_outcome = st_text_starts(text, ST_ITEM_OUTCOME);
    v->place = marked_lines(all, text, "@ ");
    v->before = marked_lines(all, text, "^ ");
    v->answer = marked_lines(all, text, "+ ");
    v->shown = marked_lines(all, text, "= ");
    if (v->is_kept && v->shown.n == 0)
        v->shown = v->answer;
    return true;
}

struct st_str st_item_text_of(struct st_conflicts *all, const struct st_conflict *c,
                              const struct st_version *v)
{
    struct st_buf text = st_buf_new();
    st_buf_add_str(&text, v->place);
    st_buf_add_str(&text, v->answer);
    if (c->kind != ST_CONFLICT_JSON && text.n > 0 && text.p[text.n - 1] == '\n')
        st_buf_truncate(&text, text.n - 1);
    return keep(all, &text);
}

/* --- settlements ------------------------------------------------------------------------------ */

/* The checksums of a settlement. Empty for any other value. */
static struct st_str settled_sums(struct st_str value)
{
    return !st_item_is_candidate(value) && st_take_text(&value, SETTLED " ") ? value : ST_STR("");
}

bool st_item_is_settled(const struct st_attribute *a, struct st_str candidate)
{
    uint64_t wanted = st_hash_text(candidate), sum;
    for (size_t i = 0; i < a->count; i++)
        for (struct st_str sums = settled_sums(a->items[i].value); take_hex(&sums, &sum);)
            if (sum == wanted)
                return true;
    return false;
}

const struct st_item *st_item_find(const struct st_attribute *a, struct st_str value)
{
    for (size_t i = 0; i < a->count; i++)
        if (st_str_equal(a->items[i].value, value))
            return &a->items[i];
    return NULL;
}

void st_item_add_sums(struct st_str value, struct st_buf *sums)
{
    uint64_t sum = st_hash_text(value);
    if (st_item_is_candidate(value))
        st_buf_add(sums, &sum, sizeof sum);
    for (struct st_str settled = settled_sums(value); take_hex(&settled, &sum);)
        st_buf_add(sums, &sum, sizeof sum);
}

/* Replicas that settle the same candidates write the same value, so they do not conflict. */
void st_item_add_settlement(struct st_buf *all, struct st_buf *out)
{
    uint64_t *sums = (void *)all->p;
    size_t count = all->n / sizeof *sums;
    if (count > 0)
        qsort(sums, count, sizeof *sums, st_compare_u64);

    out->failed = out->failed || all->failed;
    st_buf_add_text(out, SETTLED);
    for (size_t i = 0; i < count && out->n < TEXT_SIZE_MAX; i++)
        if (i == 0 || sums[i] != sums[i - 1])
            st_buf_printf(out, " %016" PRIx64, sums[i]);
}
