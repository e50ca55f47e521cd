/* jsonl_merge_fields.c - see jsonl_merge_fields.h. */
#include "actions/import_export/jsonl_merge_fields.h"

#include "base/pure/rfc3339.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/merge/json_scan.h"

#include <jansson.h>
#include <stdlib.h>

/* --- meaning ---------------------------------------------------------------------------------- */

struct st_str st_json_canonical(struct st_arena *arena, struct st_str text)
{
    json_t *value =
        json_loadb(text.p, text.n, JSON_DECODE_ANY | JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);
    char *dump = json_dumps(value, JSON_ENCODE_ANY | JSON_SORT_KEYS | JSON_COMPACT |
                                       JSON_REAL_PRECISION(17));
    const char *kept = dump != NULL ? st_arena_text(arena, st_str_of(dump)) : NULL;
    json_decref(value);
    free(dump);
    return kept != NULL ? st_str_of(kept) : text;
}

bool st_json_equal(struct st_str a, struct st_str b)
{
    if (st_str_equal(a, b))
        return true;
    if (a.n == 0 || b.n == 0)
        return false;
    struct st_arena arena = {0};
    bool equal = st_str_equal(st_json_canonical(&arena, a), st_json_canonical(&arena, b));
    st_arena_reset(&arena);
    return equal;
}

struct instant {
    int64_t s, ns;
};

/* A JSON string with a time of RFC 3339; without an offset it is taken as UTC. */
static bool parse_time(struct st_str text, struct instant *out)
{
    struct st_rfc3339 t;
    if (text.n < 2 || text.p[0] != '"' ||
        !st_rfc3339_read((struct st_str){text.p + 1, text.n - 2}, &t))
        return false;

    *out = (struct instant){st_rfc3339_seconds(&t), t.ns};
    return t.has_seconds && (t.zone.n == 0 || st_rfc3339_has_strict_zone(&t));
}

/* Whether both are times, and which is later: < 0, 0, > 0 as a is earlier, the same, later. */
static bool compare_times(struct st_str a, struct st_str b, int *order)
{
    struct instant x, y;
    if (!parse_time(a, &x) || !parse_time(b, &y))
        return false;
    *order = x.s != y.s ? (x.s > y.s) - (x.s < y.s) : (x.ns > y.ns) - (x.ns < y.ns);
    return true;
}

/* --- parts ------------------------------------------------------------------------------------ */

/* A member of an object or an element of an array. */
struct json_part {
    struct st_str key, value;
    struct st_jsonl_tally *tally; /* of an element, and of those that mean the same */
};

struct json_parts {
    struct json_part *list;
    size_t count, cap;
    struct st_map by_key; /* of members: the index in the list plus one */
    bool no_memory;
};

static bool add_part(void *arg, struct st_str key, struct st_str value)
{
    struct json_parts *p = arg;
    if (p->count == ST_JSONL_PARTS_MAX || memchr(key.p, '\\', key.n) != NULL)
        return false;
    p->no_memory = !st_grow(&p->list, &p->cap, p->count + 1, sizeof *p->list);
    if (p->no_memory)
        return false;
    p->list[p->count++] = (struct json_part){.key = key, .value = value};
    return true;
}

static void parts_release(struct json_parts *p)
{
    free(p->list);
    st_map_release(&p->by_key);
}

/* An absent text has no parts. False: the parts cannot be told apart, or memory ran out, which sets
 * out->failed. */
static bool read_parts(struct st_str text, struct json_parts *p, struct st_buf *out)
{
    bool good = text.p == NULL || st_json_each(text, add_part, p);
    for (size_t i = 0; good && i < p->count && p->list[i].key.n > 0; i++) {
        *st_map_at(&p->by_key, 0, p->list[i].key) = i + 1;
        good = p->by_key.count == i + 1;
    }
    out->failed = out->failed || p->no_memory || p->by_key.failed;
    return good;
}

static struct st_str value_of(const struct json_parts *p, struct st_str key)
{
    size_t number = st_map_get(&p->by_key, 0, key);
    return number != 0 ? p->list[number - 1].value : (struct st_str){0};
}

/* --- lists ------------------------------------------------------------------------------------ */

bool st_jsonl_take(struct st_jsonl_tally *t, enum st_jsonl_side side)
{
    uint32_t base = t->count[ST_JSONL_BASE], ours = t->count[ST_JSONL_OURS];
    uint32_t theirs = t->count[ST_JSONL_THEIRS];
    /* If both sides changed the count, the higher one wins. */
    uint32_t wanted = ours == base || (theirs != base && theirs > ours) ? theirs : ours;
    return t->passed[side]++ + (side == ST_JSONL_THEIRS ? ours : 0) < wanted;
}

/* Equal elements of all sides get one of the tallies. False: out of memory. */
static bool count_elements(struct json_parts sides[ST_JSONL_SIDES], struct st_jsonl_tally *tallies)
{
    struct st_arena arena = {0};
    struct st_map numbers = {0};
    for (int s = 0; s < ST_JSONL_SIDES; s++)
        for (size_t i = 0; i < sides[s].count; i++) {
            struct json_part *e = &sides[s].list[i];
            size_t *number = st_map_at(&numbers, 0, st_json_canonical(&arena, e->value));
            if (*number == 0)
                *number = numbers.count;
            e->tally = &tallies[*number];
            e->tally->count[s]++;
        }
    st_arena_reset(&arena);
    return st_map_release(&numbers);
}

/* What stands between the first two values, as the writer of the file likes it. */
static struct st_str separator(const struct json_parts *p, bool object)
{
    if (p->count < 2)
        return ST_STR(",");
    const char *from = p->list[0].value.p + p->list[0].value.n;
    const char *to = object ? p->list[1].key.p : p->list[1].value.p;
    return (struct st_str){from, (size_t)(to - from)};
}

static void put_elements(struct json_parts sides[ST_JSONL_SIDES], struct st_buf *out)
{
    struct st_str between =
        separator(&sides[sides[ST_JSONL_OURS].count > 1 ? ST_JSONL_OURS : ST_JSONL_THEIRS], false);
    bool first = true;
    st_buf_add_char(out, '[');
    for (enum st_jsonl_side s = ST_JSONL_OURS; s <= ST_JSONL_THEIRS; s++)
        for (size_t i = 0; i < sides[s].count; i++) {
            if (!st_jsonl_take(sides[s].list[i].tally, s))
                continue;
            if (!first)
                st_buf_add_str(out, between);
            st_buf_add_str(out, sides[s].list[i].value);
            first = false;
        }
    st_buf_add_char(out, ']');
}

/* --- records ---------------------------------------------------------------------------------- */

struct field_merge {
    struct json_parts sides[ST_JSONL_SIDES];
    enum st_jsonl_side later;
    struct st_str id;
    st_jsonl_visit *visit;
    void *arg;
    struct st_buf *out;
    bool first; /* no field was written yet */
};

static bool key_is(struct st_str key, const char *name)
{
    size_t n = strlen(name);
    return key.n == n + 2 && memcmp(key.p + 1, name, n) == 0;
}

static bool key_is_time(struct st_str key)
{
    return key.n > 5 && memcmp(key.p + key.n - 4, "_at\"", 4) == 0;
}

static void begin_field(struct field_merge *m, struct st_str key)
{
    const struct json_parts *style = &m->sides[ST_JSONL_OURS];
    if (!m->first)
        st_buf_add_str(m->out, separator(style, true));
    m->first = false;
    st_buf_add_str(m->out, key);
    const struct json_part *f = style->list;
    if (style->count > 0)
        st_buf_add(m->out, f->key.p + f->key.n, (size_t)(f->value.p - f->key.p) - f->key.n);
    else
        st_buf_add_char(m->out, ':');
}

static void put_field(struct field_merge *m, struct st_str key, struct st_str value)
{
    if (value.p == NULL)
        return;
    begin_field(m, key);
    st_buf_add_str(m->out, value);
}

/* False: a side is no list, or cannot be read. The base may be absent or null. */
static bool merge_lists(struct field_merge *m, struct st_str key,
                        const struct st_str in[ST_JSONL_SIDES])
{
    struct json_parts sides[ST_JSONL_SIDES] = {0};
    size_t count = 0;
    bool good = true;
    for (int s = 0; good && s < ST_JSONL_SIDES; s++) {
        bool none = s == ST_JSONL_BASE && (in[s].p == NULL || st_str_equal(in[s], ST_STR("null")));
        good = none || (st_text_starts(in[s], "[") && read_parts(in[s], &sides[s], m->out));
        count += sides[s].count;
    }
    struct st_jsonl_tally *tallies = calloc(count + 1, sizeof *tallies);
    if (good && tallies != NULL && count_elements(sides, tallies)) {
        begin_field(m, key);
        put_elements(sides, m->out);
    } else if (good) {
        m->out->failed = true;
    }
    free(tallies);
    for (int s = 0; s < ST_JSONL_SIDES; s++)
        parts_release(&sides[s]);
    return good;
}

/* Both changed it, differently. */
static void settle(struct field_merge *m, struct st_str key, const struct st_str in[ST_JSONL_SIDES])
{
    enum st_jsonl_side side = m->later;
    int order;
    if (key_is_time(key) && compare_times(in[ST_JSONL_OURS], in[ST_JSONL_THEIRS], &order)) {
        put_field(m, key, in[order >= 0 ? ST_JSONL_OURS : ST_JSONL_THEIRS]);
        return;
    }
    if (merge_lists(m, key, in))
        return;
    put_field(m, key, in[side]);
    if (!key_is(key, "content_hash"))
        m->visit(m->arg, &(struct st_jsonl_note){
                             .kind = ST_JSONL_FIELD,
                             .side = side,
                             .id = m->id,
                             .field = key,
                             .shown = in[side],
                             .other = in[ST_JSONL_OURS + ST_JSONL_THEIRS - side],
                         });
}

static void merge_field(struct field_merge *m, struct st_str key)
{
    struct st_str in[ST_JSONL_SIDES];
    for (int s = 0; s < ST_JSONL_SIDES; s++)
        in[s] = value_of(&m->sides[s], key);
    if (st_json_equal(in[ST_JSONL_OURS], in[ST_JSONL_THEIRS]) ||
        st_json_equal(in[ST_JSONL_BASE], in[ST_JSONL_THEIRS]))
        put_field(m, key, in[ST_JSONL_OURS]);
    else if (st_json_equal(in[ST_JSONL_BASE], in[ST_JSONL_OURS]))
        put_field(m, key, in[ST_JSONL_THEIRS]);
    else
        settle(m, key, in);
}

/* Merges their fields from index `from` up to the next one that ours has. */
static void merge_their_fields(struct field_merge *m, size_t from)
{
    const struct json_parts *ours = &m->sides[ST_JSONL_OURS], *theirs = &m->sides[ST_JSONL_THEIRS];
    for (size_t i = from; i < theirs->count && value_of(ours, theirs->list[i].key).p == NULL; i++)
        merge_field(m, theirs->list[i].key);
}

/* The fields in the order of ours; one that ours has not comes behind the field that it is behind
 * in theirs. */
static void merge_fields(struct field_merge *m, struct st_str ours_text)
{
    const struct json_parts *ours = &m->sides[ST_JSONL_OURS], *theirs = &m->sides[ST_JSONL_THEIRS];
    struct st_str updated = ST_STR("\"updated_at\"");
    int order;
    bool dated = compare_times(value_of(theirs, updated), value_of(ours, updated), &order);
    m->later = dated && order > 0 ? ST_JSONL_THEIRS : ST_JSONL_OURS;
    const char *head = ours->count > 0 ? ours->list[0].key.p : ours_text.p + 1;
    st_buf_add(m->out, ours_text.p, (size_t)(head - ours_text.p));
    merge_their_fields(m, 0);
    for (size_t i = 0; i < ours->count; i++) {
        size_t in_theirs = st_map_get(&theirs->by_key, 0, ours->list[i].key);
        merge_field(m, ours->list[i].key);
        if (in_theirs != 0)
            merge_their_fields(m, in_theirs);
    }
    const struct json_part *end = ours->list + ours->count - 1;
    const char *tail = ours->count > 0 ? end->value.p + end->value.n : head;
    st_buf_add(m->out, tail, (size_t)(ours_text.p + ours_text.n - tail));
}

void st_jsonl_fields_merge(const struct st_str in[ST_JSONL_SIDES], struct st_str id,
                           st_jsonl_visit *visit, void *arg, struct st_buf *out)
{
    struct field_merge m = {.id = id, .visit = visit, .arg = arg, .out = out, .first = true};
    bool good = true;
    for (int s = 0; good && s < ST_JSONL_SIDES; s++)
        good = read_parts(in[s], &m.sides[s], out);
    if (good) {
        merge_fields(&m, in[ST_JSONL_OURS]);
    } else {
        st_buf_add_str(out, in[ST_JSONL_OURS]);
        visit(arg, &(struct st_jsonl_note){
                       .kind = ST_JSONL_WHOLE,
                       .side = ST_JSONL_OURS,
                       .id = id,
                       .shown = in[ST_JSONL_OURS],
                       .other = in[ST_JSONL_THEIRS],
                   });
    }
    for (int s = 0; s < ST_JSONL_SIDES; s++)
        parts_release(&m.sides[s]);
}

bool st_jsonl_fields_differ(struct st_str base, struct st_str changed, struct st_buf *out)
{
    struct json_parts sides[2] = {0};
    bool more = true;
    if (read_parts(base, &sides[0], out) && read_parts(changed, &sides[1], out)) {
        more = false;
        st_buf_add_char(out, '[');
        for (int s = 1; s >= 0; s--)
            for (size_t i = 0; i < sides[s].count; i++) {
                struct st_str key = sides[s].list[i].key, other = value_of(&sides[1 - s], key);
                if (s == 0 ? other.p != NULL : st_json_equal(sides[s].list[i].value, other))
                    continue;
                if (out->p[out->n - 1] != '[')
                    st_buf_add_char(out, ',');
                st_buf_add_str(out, key);
                more = more || !(key_is(key, "updated_at") || key_is(key, "content_hash"));
            }
        st_buf_add_char(out, ']');
    }
    parts_release(&sides[0]);
    parts_release(&sides[1]);
    return more;
}
