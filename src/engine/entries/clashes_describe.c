/* clashes_describe.c - turns clashes into the conflicts that an operator answers. See merging.h. */
#include "engine/entries/merging.h"

#include "base/util/hash_map.h"
#include "engine/core/record.h"
#include "engine/entries/spots.h"
#include "engine/merge/json_parts.h"

struct describing {
    struct st_merging *m;
    struct st_merged *out;
    struct st_str views[ST_TEXT_COUNT]; /* the text in which a side wins */
    struct st_map described;            /* the pointers and rows that have a conflict */
};

static struct st_str copy_of(const struct describing *d, struct st_str text)
{
    struct st_buf copy = st_buf_new();
    st_buf_add_str(&copy, text);
    return st_merged_keep(d->out, &copy);
}

static void add_version(struct st_merge_conflict *c, struct st_merge_version version)
{
    c->versions[c->version_count++] = version;
}

/* If the file shows neither side's version, keeping it is a third answer. */
static void show_one(struct st_merge_conflict *c, struct st_str shown, struct st_str before)
{
    size_t at = c->version_count;
    for (size_t i = 0; i < c->version_count; i++) {
        c->versions[i].shown = ST_STR("");
        c->versions[i].before = before;
        if (st_str_equal(c->versions[i].answer, shown))
            at = i;
    }
    if (at == c->version_count)
        add_version(c,
                    (struct st_merge_version){.side = ST_BASE, .answer = shown, .before = before});
    c->versions[at].shown = shown;
    c->kept = at;
}

/* --- JSON ------------------------------------------------------------------------------------- */

/* A pointer names members only. Returns whether it has reached the node. */
static bool add_pointer(const struct st_node *node, struct st_buf *pointer)
{
    if (node->parent == NULL)
        return true;
    if (!add_pointer(node->parent, pointer) || node->kind != ST_NODE_MEMBER)
        return false;

    size_t size = pointer->n;
    st_json_pointer_add(pointer, node->key);
    bool fits = pointer->n <= ST_JSON_POINTER_SIZE_MAX && st_name_check(node->key) == ST_OK;
    if (!fits)
        st_buf_truncate(pointer, size);
    return fits;
}

static bool is_inside(struct st_str pointer, struct st_str outer)
{
    bool starts =
        pointer.n >= outer.n && (outer.n == 0 || memcmp(pointer.p, outer.p, outer.n) == 0);
    return starts && (pointer.n == outer.n || pointer.p[outer.n] == '/');
}

/* Of the value that has all nodes of the clash. */
static struct st_str pointer_of(const struct describing *d, const struct st_clash *clash)
{
    struct st_buf common = st_buf_new();
    (void)add_pointer(st_clash_node(clash), &common);
    for (int side = ST_A; side <= ST_B; side++) {
        if (clash->nodes[side].count == 0)
            continue;
        ST_AUTO(st_buf_release) struct st_buf own = st_buf_new();
        (void)add_pointer(clash->nodes[side].list[0], &own);
        common.failed = common.failed || own.failed;
        while (!is_inside(st_buf_str(&own), st_buf_str(&common)))
            st_buf_truncate(&common, (size_t)(strrchr(common.p, '/') - common.p));
    }
    return st_merged_keep(d->out, &common);
}

static struct st_str value_at(const struct describing *d, struct st_str text, struct st_str pointer)
{
    struct st_buf value = st_buf_new();
    st_json_get(text, pointer, &value);
    return st_merged_keep(d->out, &value);
}

static void describe_json(const struct describing *d, struct st_merge_conflict *c)
{
    c->kind = ST_CONFLICT_JSON;
    for (int side = ST_A; side <= ST_B; side++)
        add_version(c, (struct st_merge_version){
                           .side = side, .answer = value_at(d, d->views[side], c->pointer)});
    show_one(c, value_at(d, d->out->text, c->pointer), ST_STR(""));
}

/* --- lines ------------------------------------------------------------------------------------ */

/* The nodes need not be neighbours in their text. */
static struct st_str text_of(const struct describing *d, struct st_nodes nodes, bool heads_only)
{
    struct st_buf text = st_buf_new();
    for (size_t i = 0; i < nodes.count; i++) {
        if (i > 0)
            st_buf_add_str(&text, nodes.list[i]->lead);
        st_buf_add_str(&text, heads_only ? nodes.list[i]->head : nodes.list[i]->source);
    }
    return st_merged_keep(d->out, &text);
}

/* A side's nodes, without the children that the other side has moved elsewhere. */
static struct st_str view_of(const struct describing *d, const struct st_clash *clash, int side)
{
    struct st_buf text = st_buf_new();
    for (size_t i = 0; i < clash->nodes[side].count; i++) {
        const struct st_node *node = clash->nodes[side].list[i];
        struct st_placed *placed = st_fate_of(d->m, side, node)->placed;
        if (i > 0)
            st_buf_add_str(&text, node->lead);
        if (placed != NULL)
            st_write_placed(d->m, placed, 1U << side, &text);
        else
            st_buf_add_str(&text, node->source);
    }
    return st_merged_keep(d->out, &text);
}

static struct st_str context_of(const struct describing *d, const struct st_node *node)
{
    struct st_buf text = st_buf_new();
    st_node_add_context(node, &text);
    return st_merged_keep(d->out, &text);
}

/* A part of the merged text. */
struct extent {
    size_t start, end;
};

static struct st_str text_at(const struct describing *d, struct extent e)
{
    return (struct st_str){d->out->text.p + e.start, e.end - e.start};
}

static struct st_str before_of(const struct describing *d, struct extent e)
{
    return st_lines_before(d->out->text, e.start);
}

static const struct st_placed *next_shown(const struct st_placed *placed)
{
    for (placed = placed->next; placed != NULL && (placed->views & ST_VIEW_SHOWN) == 0;)
        placed = placed->next;
    return placed;
}

static bool is_written(const struct st_placed *placed)
{
    while (placed->parent != NULL && (placed->views & ST_VIEW_SHOWN) != 0)
        placed = placed->parent;
    return placed->parent == NULL;
}

/* Where the merged text has a side's version. False: it is not in one piece. */
static bool find_extent(const struct describing *d, const struct st_clash *clash, int side,
                        struct extent *e)
{
    const struct st_placed *last = NULL;
    *e = (struct extent){0};
    for (size_t i = 0; i < clash->changed[side].count; i++) {
        const struct st_node *node = clash->changed[side].list[i];
        const struct st_placed *placed = st_fate_of(d->m, side, node)->placed;
        if (placed == NULL || !is_written(placed))
            continue;
        if (last != NULL && next_shown(last) != placed)
            return false;

        e->start = last != NULL ? e->start : placed->start;
        e->end = st_clash_has_children(clash) ? placed->end : placed->start + node->head.n;
        last = placed;
    }
    return true;
}

static bool are_short(const struct st_merge_conflict *c)
{
    for (size_t i = 0; i < c->version_count; i++)
        if (c->versions[i].answer.n + c->versions[i].shown.n > ST_VERSION_SIZE_MAX)
            return false;
    return true;
}

/* The entry with one side's head, and with both sides' changes below it. */
static struct st_str fused(const struct describing *d, const struct st_clash *clash, int side)
{
    struct st_merge_input input = {.format = d->m->format, .rules = d->m->input->rules};
    for (int text = 0; text < ST_TEXT_COUNT; text++) {
        const struct st_node *node = clash->nodes[text].list[0];
        struct st_buf entry = st_buf_new();
        st_buf_add_str(&entry, clash->nodes[side].list[0]->head);
        st_buf_add_str(&entry, st_text_from(node->source, node->head.n));
        input.texts[text] = st_merged_keep(d->out, &entry);
    }

    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    d->out->failed = d->out->failed || merged.failed;
    return copy_of(d, merged.rejection == NULL ? merged.text : input.texts[side]);
}

static bool describe_lines(const struct describing *d, const struct st_clash *clash,
                           struct st_merge_conflict *c)
{
    struct extent extents[ST_TEXT_COUNT];
    for (int side = ST_A; side <= ST_B; side++) {
        if (!find_extent(d, clash, side, &extents[side]))
            return false;

        struct st_merge_version v = {.side = side,
                                     .shown = text_at(d, extents[side]),
                                     .before = before_of(d, extents[side])};
        if (clash->shape == ST_CLASH_PARENT)
            v.answer = fused(d, clash, side);
        else if (clash->shape == ST_CLASH_ENTRIES)
            v.answer = view_of(d, clash, side);
        else
            v.answer = text_of(d, clash->nodes[side], !st_clash_has_children(clash));
        if (clash->is_apart && clash->nodes[side].count > 0)
            v.place = context_of(d, clash->nodes[side].list[0]);
        add_version(c, v);
    }

    struct extent a = extents[ST_A], b = extents[ST_B];
    if (a.end == a.start)
        c->versions[0].before = c->versions[1].before;

    struct extent both;
    both.start = a.start < b.start ? a.start : b.start;
    both.end = a.end > b.end ? a.end : b.end;
    if (clash->shape == ST_CLASH_PARENT || clash->shape == ST_CLASH_COMBINED)
        show_one(c, text_at(d, both), before_of(d, both));
    return (a.end > a.start || b.end > b.start) && are_short(c);
}

/* The row of JSON Lines that has the clash. */
static struct st_placed *row_of(const struct describing *d, const struct st_clash *clash)
{
    int side = clash->nodes[ST_A].count > 0 ? ST_A : ST_B;
    const struct st_node *node = clash->nodes[side].list[0];
    while (node->depth > 1)
        node = node->parent;
    return st_fate_of(d->m, side, node)->placed;
}

static bool describe_row(const struct describing *d, struct st_placed *row,
                         struct st_merge_conflict *c)
{
    struct extent e = {row->start, row->end};
    for (int side = ST_A; side <= ST_B; side++) {
        struct st_buf text = st_buf_new();
        st_write_placed(d->m, row, 1U << side, &text);
        add_version(
            c, (struct st_merge_version){.side = side, .answer = st_merged_keep(d->out, &text)});
    }
    show_one(c, text_at(d, e), before_of(d, e));
    return e.end > e.start && are_short(c);
}

/* --- all clashes ------------------------------------------------------------------------------ */

static uint64_t name_of(const struct st_node *node)
{
    return node != NULL ? st_hash_both(name_of(node->parent), node->name) : 0;
}

/* Clashes in one array or row are one conflict. Returns that, or NULL if this is the first. */
static struct st_merge_conflict *earlier_conflict(struct describing *d, size_t scope,
                                                  struct st_str key)
{
    size_t *number = st_map_at(&d->described, scope, key);
    if (*number > 0)
        return &d->out->conflicts[*number - 1];
    *number = d->out->conflict_count + 1;
    return NULL;
}

static bool describe(struct describing *d, const struct st_clash *clash)
{
    const struct st_node *node = st_clash_node(clash);
    struct st_merge_conflict c = {.name = name_of(node), .kept = SIZE_MAX};
    c.is_of_new_entries = clash->nodes[ST_BASE].count == 0 && clash->shape != ST_CLASH_COMBINED;
    c.original = text_of(d, clash->nodes[ST_BASE], !st_clash_has_children(clash));

    struct st_merge_conflict *earlier = NULL;
    struct st_placed *row = st_is_inside_row(d->m, node) ? row_of(d, clash) : NULL;
    if (row != NULL && row->nodes[row->side]->is_graph_row)
        c.is_of_new_entries = false; /* one name is one entity */
    if (d->m->format == ST_FORMAT_JSON) {
        c.pointer = pointer_of(d, clash);
        earlier = earlier_conflict(d, 0, c.pointer);
    } else if (row != NULL) {
        earlier = earlier_conflict(d, (uintptr_t)row, ST_STR(""));
    }
    if (earlier != NULL) {
        earlier->is_of_new_entries = earlier->is_of_new_entries || c.is_of_new_entries;
        if (clash->shape != ST_CLASH_COUNT)
            earlier->versions[0].side = ST_A;
        return true;
    }

    bool is_whole = true;
    if (d->m->format == ST_FORMAT_JSON) {
        describe_json(d, &c);
    } else if (row != NULL) {
        is_whole = describe_row(d, row, &c);
    } else {
        c.context = context_of(d, node);
        is_whole = node->parent != NULL && describe_lines(d, clash, &c);
    }
    if (clash->shape == ST_CLASH_COUNT)
        c.versions[0].side = ST_BASE; /* no author has written the sum */
    d->out->conflicts[d->out->conflict_count++] = c;
    return is_whole;
}

bool st_clashes_describe(struct st_merging *m, struct st_merged *out)
{
    struct describing d = {.m = m, .out = out};
    size_t count_max = m->format == ST_FORMAT_JSON ? ST_JSON_CONFLICTS_MAX : ST_LINE_CONFLICTS_MAX;
    out->conflicts = st_arena_take(&out->arena, (count_max + 1) * sizeof *out->conflicts);
    out->failed = out->failed || out->conflicts == NULL;
    for (int side = ST_A; m->format == ST_FORMAT_JSON && side <= ST_B; side++)
        d.views[side] = st_view_text(m, out, 1U << side);

    bool are_whole = true;
    for (const struct st_clash *c = m->clashes; c != NULL && are_whole && !out->failed; c = c->next)
        are_whole = describe(&d, c) && out->conflict_count <= count_max;
    out->failed = !st_map_release(&d.described) || out->failed;

    /* JSON has a pointer for the whole file. */
    if (are_whole || out->failed || m->format != ST_FORMAT_JSON)
        return are_whole;
    out->conflicts[0] =
        (struct st_merge_conflict){.pointer = ST_STR(""), .is_of_new_entries = true};
    out->conflict_count = 1;
    describe_json(&d, &out->conflicts[0]);
    return true;
}
