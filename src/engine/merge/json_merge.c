/* json_merge.c - see json_merge.h. Each part gets an id, so objects and arrays merge alike. */
#include "engine/merge/json_merge.h"

#include "base/os/file_io.h"
#include "base/util/hash_map.h"
#include "engine/core/record.h"
#include "engine/merge/json_parts.h"
#include "engine/merge/json_scan.h"

#include <stdlib.h>

enum { BASE, A, B, VERSIONS };

struct json_merge {
    int preferred; /* A or B */
    struct st_buf *out, *conflicts;
    struct st_buf pointer;
    bool pointer_ended; /* it names a value around the current one */
};

/* One object or array, in each version. */
struct container {
    struct st_json_parts parts[VERSIONS];
    struct st_map numbers; /* from a version and an id to the index of the part, plus one */
    int leader, follower;  /* the leader gives the order and the layout */
    size_t written;
};

/* --- which parts are the same ----------------------------------------------------------------- */

static uint64_t combine(uint64_t id, uint64_t number)
{
    const uint64_t both[] = {id, number};
    return st_checksum(both, sizeof both);
}

static bool visit_id(void *arg, struct st_str key, struct st_str value)
{
    bool is_id = st_str_equal(key, ST_STR("\"id\""));
    if (is_id)
        *(struct st_str *)arg = st_text_through(key, value);
    return !is_id;
}

/* The key of a member, or the member "id" of an element. Empty: the part has no name. */
static struct st_str name_of(const struct st_json_part *part)
{
    struct st_str name = part->key;
    if (name.n == 0)
        (void)st_json_each(part->value, visit_id, &name);
    return name;
}

/* Gives each part the hash of its name, or else of its value. Returns these, one on each line. */
static struct st_buf hash_parts(struct st_json_parts *parts)
{
    struct st_buf lines = st_buf_new();
    for (size_t i = 0; i < parts->count; i++) {
        struct st_json_part *part = &parts->list[i];
        struct st_str name = name_of(part);
        part->id = st_json_hash(name.n > 0 ? name : part->value);
        st_buf_add_hex64(&lines, part->id);
        st_buf_add_char(&lines, '\n');
    }
    return lines;
}

static struct st_str id_text(const uint64_t *id)
{
    return (struct st_str){(const char *)id, sizeof *id};
}

static const struct st_json_part *find(const struct container *c, int version, uint64_t id)
{
    size_t number = st_map_get(&c->numbers, (size_t)version, id_text(&id));
    return number > 0 ? &c->parts[version].list[number - 1] : NULL;
}

static void enter(struct container *c, int version, size_t index)
{
    const uint64_t *id = &c->parts[version].list[index].id;
    *st_map_at(&c->numbers, (size_t)version, id_text(id)) = index + 1;
}

static bool is_entered(const struct container *c, int version, size_t index)
{
    const struct st_json_part *part = &c->parts[version].list[index];
    return find(c, version, part->id) == part;
}

/* Enters the remaining parts. Equal ones are told apart by counting. */
static bool enter_rest(struct container *c, int version, struct st_str hashes)
{
    struct st_map counts = {0};
    struct st_str line;
    for (size_t i = 0; st_line_next(&hashes, &line); i++) {
        if (is_entered(c, version, i))
            continue;
        struct st_json_part *part = &c->parts[version].list[i];
        size_t *count = st_map_at(&counts, 0, line);
        while (find(c, version, combine(part->id, *count)) != NULL)
            ++*count;
        part->id = combine(part->id, *count);
        enter(c, version, i);
    }
    return st_map_release(&counts);
}

/* Elements of the base, and those that a side has in their place. */
struct element_gap {
    size_t old, old_end, new, new_end;
};

/* `has` tells which hashes the base and the side have. An element that both have was only moved. */
static void pair_changed(struct container *c, int side, struct element_gap gap,
                         const struct st_map *has, const struct st_buf hashes[VERSIONS])
{
    const size_t width = 17; /* of a line of hashes */
    bool is_guess = gap.old_end - gap.old != gap.new_end - gap.new;
    for (size_t i = gap.old, j = gap.new; i < gap.old_end &&j < gap.new_end; i++, j++) {
        const struct st_json_part *old = &c->parts[BASE].list[i];
        struct st_json_part *new = &c->parts[side].list[j];
        struct st_str old_hash = {hashes[BASE].p + i * width, width - 1};
        struct st_str new_hash = {hashes[side].p + j * width, width - 1};
        bool is_named = name_of(old).n > 0 || name_of(new).n > 0;
        bool is_moved =
            st_map_get(has, (size_t)side, old_hash) > 0 || st_map_get(has, BASE, new_hash) > 0;
        if (is_named || is_moved)
            continue;
        new->id = old->id;
        new->id_guessed = is_guess;
        enter(c, side, j);
    }
}

/* Gives the elements that a side has kept or changed the ids that they have in the base. */
static bool pair_elements(struct container *c, int side, const struct st_buf hashes[VERSIONS])
{
    size_t *match = NULL, count = c->parts[BASE].count;
    if (st_lines_match(st_buf_str(&hashes[BASE]), st_buf_str(&hashes[side]), &match) != ST_OK)
        return false;

    struct st_map unmatched = {0};
    struct st_str rest = st_buf_str(&hashes[BASE]), line;
    for (size_t i = 0; st_line_next(&rest, &line); i++) {
        if (match[i] == ST_NO_LINE) {
            *st_map_at(&unmatched, BASE, line) = 1;
            continue;
        }
        c->parts[side].list[match[i]].id = c->parts[BASE].list[i].id;
        enter(c, side, match[i]);
    }
    rest = st_buf_str(&hashes[side]);
    for (size_t j = 0; st_line_next(&rest, &line); j++)
        if (!is_entered(c, side, j))
            *st_map_at(&unmatched, (size_t)side, line) = 1;

    struct element_gap gap = {0};
    for (size_t i = 0; i <= count; i++) {
        gap.old_end = i;
        gap.new_end = i < count ? match[i] : c->parts[side].count;
        if (gap.new_end == ST_NO_LINE)
            continue;
        pair_changed(c, side, gap, &unmatched, hashes);
        gap = (struct element_gap){.old = i + 1, .new = gap.new_end + 1};
    }
    free(match);
    return st_map_release(&unmatched);
}

/* False: out of memory. */
static bool identify(struct container *c, const struct st_str values[VERSIONS])
{
    struct st_buf hashes[VERSIONS];
    bool good = true;
    for (int v = 0; v < VERSIONS; v++) {
        c->parts[v] = st_json_parts_of(values[v]);
        hashes[v] = hash_parts(&c->parts[v]);
        good = good && !c->parts[v].failed && !hashes[v].failed;
        if (good && v != BASE && st_text_starts(values[v], "["))
            good = pair_elements(c, v, hashes);
        good = good && enter_rest(c, v, st_buf_str(&hashes[v]));
    }
    for (int v = 0; v < VERSIONS; v++)
        st_buf_release(&hashes[v]);
    return good && !c->numbers.failed;
}

/* --- merging ---------------------------------------------------------------------------------- */

static void merge_container(struct json_merge *m, const struct st_str values[VERSIONS]);

/* Two new objects merge by key. Two new arrays have no positions in common, so they do not. */
static bool are_containers(const struct st_str values[VERSIONS])
{
    const char *bracket = st_text_starts(values[BASE], "[") ? "[" : "{";
    bool base_fits = values[BASE].n == 0 || st_text_starts(values[BASE], bracket);
    return base_fits && st_text_starts(values[A], bracket) && st_text_starts(values[B], bracket);
}

/* Appends nothing if the value is removed. */
static void merge_value(struct json_merge *m, const struct st_str values[VERSIONS], bool as_whole)
{
    bool a_is_untouched = st_str_equal(values[BASE], values[A]);
    if (a_is_untouched || st_str_equal(values[BASE], values[B]) ||
        st_json_same(values[A], values[B])) {
        st_buf_add_str(m->out, values[a_is_untouched ? B : A]);
        return;
    }
    if (!as_whole && are_containers(values)) {
        merge_container(m, values);
        return;
    }

    int taken = m->preferred;
    if (st_json_same(values[BASE], values[A])) {
        taken = B;
    } else if (st_json_same(values[BASE], values[B])) {
        taken = A;
    } else {
        st_buf_add_str(m->conflicts, st_buf_str(&m->pointer));
        st_buf_add_char(m->conflicts, '\n');
    }
    st_buf_add_str(m->out, values[taken]);
}

static void extend_pointer(struct json_merge *m, struct st_str key)
{
    size_t size = m->pointer.n;
    st_json_pointer_add(&m->pointer, key);
    bool fits = m->pointer.n <= ST_JSON_POINTER_SIZE_MAX && st_name_check(key) == ST_OK;
    m->pointer_ended = m->pointer_ended || !fits;
    if (m->pointer_ended)
        st_buf_truncate(&m->pointer, size);
}

static void merge_part(struct json_merge *m, struct container *c, struct st_json_part part)
{
    struct st_str values[VERSIONS];
    bool as_whole = false;
    for (int v = 0; v < VERSIONS; v++) {
        const struct st_json_part *same = find(c, v, part.id);
        values[v] = same != NULL ? same->value : ST_STR("");
        as_whole = as_whole || (same != NULL && same->id_guessed);
    }

    const struct json_merge outer = *m;
    size_t part_start = m->out->n;
    st_json_part_begin(&c->parts[c->leader], &part, c->written == 0, m->out);
    size_t value_start = m->out->n;
    extend_pointer(m, part.key);
    merge_value(m, values, as_whole);
    st_buf_truncate(&m->pointer, outer.pointer.n);
    m->pointer_ended = outer.pointer_ended;

    if (m->out->n == value_start)
        st_buf_truncate(m->out, part_start);
    else
        c->written++;
}

/* Merges the parts from index `first` on that only the follower has. */
static void merge_following(struct json_merge *m, struct container *c, size_t first)
{
    const struct st_json_parts *parts = &c->parts[c->follower];
    for (size_t i = first; i < parts->count && find(c, c->leader, parts->list[i].id) == NULL; i++) {
        struct st_json_part part = parts->list[i];
        if (c->parts[c->leader].separator.n > 0)
            part.separator = c->parts[c->leader].separator;
        merge_part(m, c, part);
    }
}

/* Whether a side has changed the order or the indentation of the base. */
static bool is_rearranged(const struct container *c, int side)
{
    const struct st_json_parts *parts = &c->parts[side];
    const struct st_json_part *previous = NULL;
    for (size_t i = 0; i < parts->count; i++) {
        const struct st_json_part *old = find(c, BASE, parts->list[i].id);
        if (old == NULL)
            continue;
        if (previous != NULL && old < previous)
            return true;
        previous = old;
    }
    return previous != NULL && !st_str_equal(parts->open, c->parts[BASE].open);
}

static void merge_parts(struct json_merge *m, struct container *c)
{
    bool b_leads = c->parts[A].count == 0 || is_rearranged(c, B);
    c->leader = b_leads ? B : A;
    c->follower = b_leads ? A : B;

    const struct st_json_parts *leader = &c->parts[c->leader];
    size_t next = 0; /* of the follower's parts */
    st_buf_add_str(m->out, leader->open);
    for (size_t i = 0; i < leader->count; i++) {
        const struct st_json_part *shared = find(c, c->follower, leader->list[i].id);
        if (shared != NULL) {
            merge_following(m, c, next);
            next = (size_t)(shared - c->parts[c->follower].list) + 1;
        }
        merge_part(m, c, leader->list[i]);
    }
    merge_following(m, c, next);
    st_buf_add_str(m->out, leader->close);
}

static void merge_container(struct json_merge *m, const struct st_str values[VERSIONS])
{
    struct container c = {0};
    if (identify(&c, values))
        merge_parts(m, &c);
    else
        m->out->failed = true;

    (void)st_map_release(&c.numbers);
    for (int v = 0; v < VERSIONS; v++)
        st_json_parts_release(&c.parts[v]);
}

void st_json_merge(struct st_str base, struct st_str a, struct st_str b,
                   enum st_lines_prefer prefer, struct st_buf *out, struct st_buf *conflicts)
{
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    struct json_merge m = {.preferred = prefer == ST_PREFER_A ? A : B,
                           .out = &value,
                           .conflicts = conflicts,
                           .pointer = st_buf_new()};
    struct st_str values[VERSIONS] = {ST_STR(""), st_json_trim(a), st_json_trim(b)};
    if (base.n > 0 && st_json_valid(base))
        values[BASE] = st_json_trim(base);

    merge_value(&m, values, false);
    struct st_str surroundings = st_str_equal(base, a) ? b : a;
    st_json_set(surroundings, ST_STR(""), st_buf_str(&value), out);
    out->failed = out->failed || value.failed || m.pointer.failed;
    st_buf_release(&m.pointer);
}
