/* tracked_items.c - see tracked_items.h. */
#include "api/files/merges/tracked_items.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/merges/tracked_saves.h"
#include "engine/eventual/merge_items.h"
#include "engine/markdown/outline.h"
#include "engine/merge/line_merge.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define SETTLED "settled"
/* How much a candidate quotes of a value that is too long for it. Bytes. */
#define QUOTE_SIZE 1024

bool st_is_merge_item(struct st_str entity, struct st_str attribute)
{
    size_t mark_size = strlen(STRATA_MERGE_MARK);
    bool has_prefix =
        st_take_text(&attribute, ST_ITEM_JSON) || st_take_text(&attribute, ST_ITEM_HEADING);
    if (!has_prefix || attribute.n < mark_size || st_entity_kind(entity) != ST_ENTITY_DOCUMENT)
        return false;
    return st_text_starts(st_text_from(attribute, attribute.n - mark_size), STRATA_MERGE_MARK);
}

/* --- stored values ---------------------------------------------------------------------------- */

static struct st_buf encode(const struct st_candidate *c)
{
    struct st_buf value = st_buf_new();
    uint64_t checksum = 0;
    if (c->text.n <= ST_CANDIDATE_SIZE_MAX) {
        st_buf_add_str(&value, c->text);
    } else {
        checksum = st_checksum(c->text.p, c->text.n);
        st_buf_add_str(&value, st_text_cut(c->text, QUOTE_SIZE));
        st_buf_printf(&value, "... (%zu bytes, checksum %016" PRIx64 ")", c->text.n, checksum);
    }
    st_buf_printf(&value, "\n-- %s %016" PRIx64 " %" PRIu64 " %016" PRIx64 " ",
                  c->is_kept ? "kept" : "other", c->replica, c->time_ms, checksum);
    st_buf_add_str(&value, c->agent);
    return value;
}

static bool take_hex(struct st_str *text, uint64_t *number)
{
    struct st_str word = st_take_until(text, ' ');
    return word.n == 16 && st_parse_hex64(word.p, number);
}

/* False: the value is no candidate. */
static bool decode(struct st_str value, struct st_candidate *c, uint64_t *checksum)
{
    size_t start = value.n;
    while (start > 0 && value.p[start - 1] != '\n')
        start--;
    if (start == 0)
        return false;

    struct st_str rest = st_text_from(value, start);
    *c = (struct st_candidate){.text = {value.p, start - 1}};
    c->is_kept = st_take_text(&rest, "-- kept ");
    if (!c->is_kept && !st_take_text(&rest, "-- other "))
        return false;
    if (!take_hex(&rest, &c->replica) || !st_take_digits(&rest, UINT64_MAX / 16, &c->time_ms))
        return false;
    if (!st_take_text(&rest, " ") || !take_hex(&rest, checksum))
        return false;
    c->agent = rest;
    return rest.n == 0 || st_agent_check(rest) == ST_OK;
}

static bool is_candidate(struct st_str value)
{
    struct st_candidate candidate;
    uint64_t checksum;
    return decode(value, &candidate, &checksum);
}

/* The checksums of a settlement. Empty for any other value. */
static struct st_str settled_sums(struct st_str value)
{
    return !is_candidate(value) && st_take_text(&value, SETTLED " ") ? value : ST_STR("");
}

static bool is_settled(const struct st_attribute *a, struct st_str value)
{
    uint64_t wanted = st_checksum(value.p, value.n), sum;
    for (size_t i = 0; i < a->count; i++)
        for (struct st_str sums = settled_sums(a->items[i].value); take_hex(&sums, &sum);)
            if (sum == wanted)
                return true;
    return false;
}

static bool is_live(const struct st_attribute *a, struct st_str value)
{
    for (size_t i = 0; i < a->count; i++)
        if (st_str_equal(a->items[i].value, value))
            return true;
    return false;
}

static int compare_sums(const void *a, const void *b)
{
    const uint64_t *x = a, *y = b;
    return (*x > *y) - (*x < *y);
}

/* Replicas that settle the same candidates write the same value, so they do not conflict. */
static struct st_buf settlement_of(const struct st_attribute *a)
{
    ST_AUTO(st_buf_release) struct st_buf all = st_buf_new();
    for (size_t i = 0; i < a->count; i++) {
        struct st_str value = a->items[i].value;
        uint64_t sum = st_checksum(value.p, value.n);
        if (is_candidate(value))
            st_buf_add(&all, &sum, sizeof sum);
        for (struct st_str sums = settled_sums(value); take_hex(&sums, &sum);)
            st_buf_add(&all, &sum, sizeof sum);
    }

    uint64_t *sums = (void *)all.p;
    size_t count = all.n / sizeof *sums;
    if (count > 0)
        qsort(sums, count, sizeof *sums, compare_sums);

    struct st_buf text = st_buf_new();
    text.failed = all.failed;
    st_buf_add_text(&text, SETTLED);
    for (size_t i = 0; i < count && text.n < ST_CANDIDATE_SIZE_MAX; i++)
        if (i == 0 || sums[i] != sums[i - 1])
            st_buf_printf(&text, " %016" PRIx64, sums[i]);
    return text;
}

/* --- opening ---------------------------------------------------------------------------------- */

enum st_code st_merge_item_open(struct st_tracked *t, const char *prefix, struct st_str place,
                                const struct st_candidate *list, size_t count)
{
    char name[ST_NAME_SIZE_MAX + 1];
    snprintf(name, sizeof name, "%s%.*s" STRATA_MERGE_MARK, prefix, (int)place.n, place.p);
    struct st_op op = {
        .kind = ST_OP_SET, .entity = st_str_of(t->entity), .attribute = st_str_of(name)};
    struct st_attribute a;
    enum st_code code =
        st_attribute_read(st_index_kv(t->s->index), op.entity, op.attribute, &t->s->read, &a);
    if (code != ST_OK)
        return code;

    size_t count_before = t->ops.count;
    bool is_new = false;
    for (size_t i = 0; i < count; i++) {
        ST_AUTO(st_buf_release) struct st_buf value = encode(&list[i]);
        op.value = st_buf_str(&value);
        op.has_at = i > 0; /* the first supersedes an earlier item, and the others join it */
        is_new = is_new || !(is_live(&a, op.value) || is_settled(&a, op.value));
        st_tracked_add(t, op, &value);
    }
    if (!is_new)
        t->ops.count = count_before;
    return ST_OK;
}

struct heading_items {
    struct st_tracked *t;
    enum st_code code;
};

static void open_heading_item(void *arg, uint64_t id, struct st_str written, struct st_str merged)
{
    struct heading_items *items = arg;
    const struct st_candidate list[] = {
        {.text = {written.p, written.n - 1}},
        {.text = {merged.p, merged.n - 1}, .is_kept = true},
    };
    if (items->code != ST_OK)
        return;

    char place[16];
    snprintf(place, sizeof place, "%08" PRIx32, (uint32_t)id);
    items->code = st_merge_item_open(items->t, ST_ITEM_HEADING, st_str_of(place), list, 2);
}

enum st_code st_merge_items_of_headings(struct st_tracked *t, const struct st_str *sides,
                                        size_t count, struct st_str merged)
{
    struct heading_items items = {.t = t};
    bool good = st_outline_misplaced(sides, count, merged, open_heading_item, &items);
    return good ? items.code : ST_NO_MEMORY;
}

/* --- listing ---------------------------------------------------------------------------------- */

static bool has_text(const strata_item *list, size_t count, struct st_str text)
{
    for (size_t i = 0; i < count; i++)
        if (st_str_equal((struct st_str){list[i].value, list[i].value_size}, text))
            return true;
    return false;
}

static bool present(strata *s, const struct st_candidate *c, strata_item *item)
{
    item->kind = c->text.n > 0 ? STRATA_ITEM_VALUE : STRATA_ITEM_ABSENT;
    item->value = st_arena_text(&s->arena, c->text);
    item->value_size = c->text.n;
    item->shown = c->is_kept;
    item->agent = st_arena_text(&s->arena, c->agent);
    if (c->replica != 0) {
        item->replica = st_lib_replica_name(s, c->replica);
        item->time_ms = c->time_ms;
    }
    return item->value != NULL && item->agent != NULL;
}

enum st_code st_merge_item_present(strata *s, strata_pending *p)
{
    struct st_str name = {p->attribute, strlen(p->attribute) - strlen(STRATA_MERGE_MARK)};
    strata_item *list = st_arena_take(&s->arena, (p->count + 1) * sizeof *list);
    p->attribute = st_arena_text(&s->arena, name);
    if (list == NULL || p->attribute == NULL)
        return ST_NO_MEMORY;

    size_t count = 0;
    for (size_t i = 0; i < p->count; i++) {
        struct st_str value = {p->items[i].value, p->items[i].value_size};
        struct st_candidate c;
        uint64_t checksum;
        if (!decode(value, &c, &checksum) || has_text(list, count, c.text))
            continue;
        list[count] = p->items[i];
        if (!present(s, &c, &list[count++]))
            return ST_NO_MEMORY;
    }
    if (count > 0) {
        p->items = list;
        p->count = count;
    }
    return ST_OK;
}

/* --- settling --------------------------------------------------------------------------------- */

static void read_choice(const struct st_attribute *a, struct st_str text,
                        struct st_merge_choice *out)
{
    *out = (struct st_merge_choice){.text = st_buf_new(), .kept = st_buf_new()};
    st_buf_add_str(&out->text, text);
    for (size_t i = 0; i < a->count; i++) {
        struct st_candidate c;
        uint64_t checksum;
        if (!decode(a->items[i].value, &c, &checksum))
            continue;
        out->edits = true;
        if (st_str_equal(c.text, text))
            out->checksum = checksum;
        if (c.is_kept)
            st_line_append(&out->kept, '\n', c.text);
    }
}

enum st_code st_merge_item_settle(strata *s, struct st_op *op, struct st_merge_choice *choice)
{
    struct st_attribute a;
    enum st_code code =
        st_attribute_read(st_index_kv(s->index), op->entity, op->attribute, &s->read, &a);
    if (code != ST_OK)
        return code;
    if (choice != NULL)
        read_choice(&a, op->value, choice);

    struct st_buf settlement = settlement_of(&a);
    op->kind = ST_OP_SET;
    op->value_kind = ST_VALUE_TEXT;
    return st_lib_lend(s, ST_OK, &settlement, &op->value.p, &op->value.n);
}

void st_merge_choice_release(struct st_merge_choice *choice)
{
    st_buf_release(&choice->text);
    st_buf_release(&choice->kept);
}

static enum st_code list_item(void *arg, struct st_str key, struct st_str value)
{
    struct st_op op = {.kind = ST_OP_SET, .value = value};
    if (!st_key_split(key, &op.entity, &op.attribute) || !st_is_merge_item(op.entity, op.attribute))
        return ST_OK;
    return st_file_ops_add(arg, ST_STR(""), &op, NULL, 0) ? ST_OK : ST_NO_MEMORY;
}

/* A new conflict may arrive before the operation is written. So it names what it supersedes. */
static enum st_code close_if_settled(strata *s, struct st_op op, struct st_file_ops *out)
{
    ST_AUTO(st_buf_release) struct st_buf dots = st_buf_new();
    struct st_attribute a;
    enum st_code code =
        st_attribute_read(st_index_kv(s->index), op.entity, op.attribute, &s->read, &a);
    if (code != ST_OK)
        return code;
    for (size_t i = 0; i < a.count; i++) {
        if (is_candidate(a.items[i].value) && !is_settled(&a, a.items[i].value))
            return ST_OK;
        st_buf_add(&dots, &a.items[i].dot, sizeof a.items[i].dot);
    }

    ST_AUTO(st_buf_release) struct st_buf settlement = settlement_of(&a);
    if (dots.failed || settlement.failed)
        return ST_NO_MEMORY;
    op.value = st_buf_str(&settlement);
    op.has_at = true;
    bool added = st_file_ops_add(out, ST_STR(ST_REPAIR_AGENT), &op, (void *)dots.p, a.count);
    return added ? ST_OK : ST_NO_MEMORY;
}

int st_tracked_close_settled(strata *s)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops items = {0}, closing = {0};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code got =
        kv->scan(kv->ctx, ST_STR("p" ST_DOCUMENT_PREFIX), ST_STR(""), list_item, &items);
    for (size_t i = 0; got == ST_OK && i < items.count; i++)
        got = close_if_settled(s, items.list[i].op, &closing);
    code = st_lib_end_with(s, got);
    return code == STRATA_OK && closing.count > 0 ? st_files_write(s, &closing) : code;
}
