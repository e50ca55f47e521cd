/*
 * decide_entry.c - decides about one entry that both sides have. See merging.h.
 *
 * If both have changed it, it is merged child by child, or its later timestamp wins, or it is a clash.
 */
#include "engine/entries/merging.h"

#include "engine/entries/times.h"

static struct st_placed *place_as(struct st_merging *m, struct st_placed *parent, int side,
                                  const struct st_node *const nodes[ST_TEXT_COUNT])
{
    struct st_placed *placed = st_place(m, parent, side, nodes[side]);
    if (placed == NULL)
        return NULL;
    memcpy(placed->nodes, nodes, sizeof placed->nodes);
    st_fate_of(m, st_other_side(side), nodes[st_other_side(side)])->placed = placed;
    return placed;
}

static void add_clash(struct st_merging *m, enum st_clash_shape shape, int keeper,
                      const struct st_node *const nodes[ST_TEXT_COUNT])
{
    struct st_clash c = {.shape = shape, .keeper = keeper};
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        c.nodes[text] = c.changed[text] = st_nodes_of(m, nodes[text]);
    st_clash_add(m, c);
}

/* The side with the later time, if both have moved it forward, and neither beyond its own save. A
 * later time is a plan, and an earlier one a correction. ST_BASE: there is no such side. */
static int later_timestamp(const struct st_merging *m,
                           const struct st_node *const nodes[ST_TEXT_COUNT])
{
    const struct st_node *old = nodes[ST_BASE];
    const struct st_node *member = old != NULL ? old : nodes[ST_A];
    if (member->kind != ST_NODE_MEMBER || !st_is_stamp(member, m->input->rules))
        return ST_BASE;
    if (old == NULL && m->input->rules < ST_RULES_THIRD)
        return ST_BASE;

    struct st_timestamp times[ST_TEXT_COUNT] = {0};
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        if (nodes[text] != NULL)
            times[text] = st_timestamp_of(nodes[text]->value);
    bool was_never =
        old == NULL || st_text_is_one_of(old->value, (const char *const[]){"0", "null", NULL});
    if (was_never)
        times[ST_BASE].form = times[ST_A].form;

    for (int side = ST_A; side <= ST_B; side++) {
        bool compares = times[side].form != ST_TIME_NONE && times[side].form == times[ST_BASE].form;
        bool is_past = times[side].us / 1000 <= (int64_t)m->input->saved_ms[side];
        if (!compares || !is_past || times[side].us <= times[ST_BASE].us)
            return ST_BASE;
    }
    return times[ST_A].us > times[ST_B].us ? ST_A : ST_B;
}

static bool has_only(const struct st_node *array, bool (*test)(const struct st_node *element))
{
    for (const struct st_node *element = array->first; element != NULL; element = element->next)
        if (!test(element))
            return false;
    return array->holds == ST_HOLDS_ELEMENTS && array->first != NULL;
}

static bool is_scalar(const struct st_node *element)
{
    return element->value.p != NULL;
}

static bool is_number(const struct st_node *element)
{
    return is_scalar(element) && st_text_trim(element->value, "0123456789+-.eE").n == 0;
}

/* Numbers that keep their count are coordinates or counters, whose position is their meaning. */
static bool is_tuple(const struct st_node *const nodes[ST_TEXT_COUNT])
{
    for (int text = 0; text < ST_TEXT_COUNT; text++) {
        const struct st_node *node = nodes[text];
        if (node != NULL &&
            (node->child_count != nodes[ST_A]->child_count || !has_only(node, is_number)))
            return false;
    }
    return true;
}

/* A key with a digit, or below another key, may be the id of a record. Others name a group. */
static bool may_be_record(const struct st_node *node)
{
    bool has_digit = false;
    for (size_t i = 0; i < node->key.n; i++)
        has_digit = has_digit || (node->key.p[i] >= '0' && node->key.p[i] <= '9');
    return has_digit || node->depth > 1;
}

/* Whether two new objects can be one. If they have a key with different values, or are records with
 * keys of their own, they are probably two things with one name. */
static bool fit_together(struct st_merging *m, const struct st_node *a, const struct st_node *b)
{
    if (a->hash == b->hash)
        return true;
    if (a->holds != b->holds || a->holds == ST_HOLDS_VALUE || a->kind == ST_NODE_RECORD)
        return false;
    if (a->holds != ST_HOLDS_MEMBERS)
        return true;

    size_t shared_count = 0;
    st_match_additions(m, a, b);
    for (const struct st_node *child = a->first; child != NULL; child = child->next) {
        const struct st_node *twin = st_fate_of(m, ST_A, child)->match[ST_B];
        if (twin != NULL && !fit_together(m, child, twin))
            return false;
        shared_count += twin != NULL;
    }
    return shared_count == a->child_count || shared_count == b->child_count || !may_be_record(a);
}

/* An object with another id is another thing, also where a key names it. */
static bool has_new_id(const struct st_merging *m, const struct st_node *old)
{
    for (const struct st_node *child = old->first; child != NULL; child = child->next) {
        if (child->kind != ST_NODE_MEMBER || !st_is_id_name(st_text_trim(child->key, "\"'")))
            continue;
        const struct st_fate *fate = st_fate_of(m, ST_BASE, child);
        if (fate->match[ST_A] == NULL || fate->match[ST_B] == NULL)
            return true;
        if (fate->match[ST_A]->hash != fate->match[ST_B]->hash)
            return true;
    }
    return false;
}

static bool reorders(const struct st_merging *m, int side, const struct st_node *array)
{
    for (const struct st_node *node = array->first; node != NULL; node = node->next)
        if (node->kind == ST_NODE_ELEMENT && st_fate_of(m, side, node)->is_reordered)
            return true;
    return false;
}

static bool may_replace(const struct st_merging *m, int side, const struct st_node *old,
                        const struct st_node *array)
{
    size_t kept_count = 0;
    for (const struct st_node *node = array->first; node != NULL; node = node->next)
        kept_count += st_base_of(m, side, node) != NULL;
    return kept_count < old->child_count && kept_count < array->child_count;
}

/* If two elements change places, either may count as the one that has moved. So only position could tell
 * where the other side's replacement of one belongs. */
static bool has_lost_positions(const struct st_merging *m,
                               const struct st_node *const nodes[ST_TEXT_COUNT])
{
    for (int side = ST_A; side <= ST_B; side++) {
        int other = st_other_side(side);
        if (reorders(m, side, nodes[side]) && may_replace(m, other, nodes[ST_BASE], nodes[other]))
            return true;
    }
    return false;
}

static bool can_merge_children(struct st_merging *m,
                               const struct st_node *const nodes[ST_TEXT_COUNT])
{
    const struct st_node *old = nodes[ST_BASE], *a = nodes[ST_A], *b = nodes[ST_B];
    enum st_node_holds holds = a->holds != ST_HOLDS_NOTHING ? a->holds : b->holds;
    bool b_fits = b->holds == holds || b->holds == ST_HOLDS_NOTHING;
    if (holds == ST_HOLDS_VALUE || holds == ST_HOLDS_NOTHING || !b_fits || is_tuple(nodes))
        return false;
    if (a->kind == ST_NODE_RECORD && m->input->are_records_whole)
        return false;
    if (a->is_set)
        return true;
    if (old != NULL && (has_new_id(m, old) || has_lost_positions(m, nodes)))
        return false;

    bool is_new = old == NULL || old->holds != holds || old->first == NULL;
    bool is_whole_file =
        a->parent == NULL || (a->parent->holds == ST_HOLDS_LINES && a->kind == ST_NODE_MEMBER);
    if (!is_new || holds == ST_HOLDS_LINES || is_whole_file || a->is_graph_row)
        return true;
    return (old != NULL && old->holds == holds) || fit_together(m, a, b);
}

/* The side whose head the entry gets. ST_BASE: both have changed it. */
static int side_of_head(const struct st_node *const nodes[ST_TEXT_COUNT])
{
    const struct st_node *old = nodes[ST_BASE], *a = nodes[ST_A], *b = nodes[ST_B];
    if (a->holds == ST_HOLDS_NOTHING || b->holds == ST_HOLDS_NOTHING)
        return a->holds == ST_HOLDS_NOTHING ? ST_B : ST_A;
    if (old != NULL && st_str_equal(old->head, a->head))
        return ST_B;
    if (a->head_hash == b->head_hash || (old != NULL && old->head_hash == b->head_hash))
        return ST_A;
    return old != NULL && old->head_hash == a->head_hash ? ST_B : ST_BASE;
}

/* Each side's view has its own node. */
static void place_alternatives(struct st_merging *m, struct st_placed *parent,
                               const struct st_node *const nodes[ST_TEXT_COUNT])
{
    for (int side = ST_A; side <= ST_B; side++) {
        struct st_placed *own = st_place(m, parent, side, nodes[side]);
        if (own != NULL)
            own->views = 1U << side;
    }
}

static void decide_container(struct st_merging *m, struct st_placed *parent,
                             const struct st_node *const given[ST_TEXT_COUNT])
{
    const struct st_node *nodes[] = {given[ST_BASE], given[ST_A], given[ST_B]};
    int side = side_of_head(nodes);
    enum st_clash_shape shape = side == ST_BASE ? ST_CLASH_HEADS : ST_CLASH_TITLE;
    if (side == ST_BASE)
        side = ST_B;

    /* Only the title is matched with another name, and the other side may have meant the old one. */
    int other = st_other_side(side);
    bool is_retitled =
        nodes[ST_A]->name != nodes[ST_B]->name && st_adds_something(m, other, nodes[other]);
    bool heads_clash = shape == ST_CLASH_HEADS || is_retitled;
    const struct st_node *old = nodes[ST_BASE];
    bool was_value = old == NULL || old->holds == ST_HOLDS_VALUE;
    bool are_combined = was_value && !nodes[side]->is_set && has_only(nodes[ST_A], is_scalar) &&
                        has_only(nodes[ST_B], is_scalar);
    if (are_combined)
        place_alternatives(m, parent, nodes);

    struct st_placed *bare = heads_clash ? st_place(m, parent, other, nodes[other]) : NULL;
    struct st_placed *placed = place_as(m, parent, side, nodes);
    if (placed == NULL)
        return;
    if (bare != NULL) {
        bare->has_children = true;
        st_fate_of(m, other, nodes[other])->placed = bare;
        add_clash(m, shape, side, nodes);
    }

    if (are_combined) {
        placed->views = ST_VIEW_SHOWN;
        add_clash(m, ST_CLASH_COMBINED, side, nodes);
    }
    if (old != NULL && old->holds != nodes[placed->side]->holds)
        nodes[ST_BASE] = NULL;
    placed->has_children = true;
    st_decide_children(m, placed, nodes);
    if (nodes[side]->holds != ST_HOLDS_LINES)
        return;
    st_drop_repeated_successors(m, placed);
    st_keep_out_of_sections(placed);
}

/* Both sides have the same number, which may be one correction or two counts. So the file keeps that number, and the
 * view of side A offers the sum. */
static void ask_about_count(struct st_merging *m, struct st_placed *parent,
                            const struct st_node *const nodes[ST_TEXT_COUNT])
{
    ST_ASSERT(m->input->are_independent && nodes[ST_A]->hash == nodes[ST_B]->hash);
    ST_AUTO(st_buf_release) struct st_buf text = st_counted_again(nodes[ST_A]);
    struct st_node *sum = st_merging_take(m, 1, sizeof *sum);
    if (sum == NULL)
        return;

    *sum = *nodes[ST_A];
    sum->head = sum->source = st_merging_keep(m, &text);
    (void)st_place(m, parent, ST_A, sum);
    (void)st_place(m, parent, ST_B, nodes[ST_B]);
    add_clash(m, ST_CLASH_COUNT, ST_B, nodes);
}

/* Of two different values. ST_BASE: nothing tells. */
static int side_of_newer_value(struct st_merging *m,
                               const struct st_node *const nodes[ST_TEXT_COUNT])
{
    const struct st_node *old = nodes[ST_BASE];
    if (old != NULL && old->hash == nodes[ST_A]->hash)
        return ST_B;
    if (old != NULL && old->hash == nodes[ST_B]->hash)
        return ST_A;
    return later_timestamp(m, nodes);
}

void st_decide_entry(struct st_merging *m, struct st_placed *parent,
                     const struct st_node *const nodes[ST_TEXT_COUNT])
{
    const struct st_node *old = nodes[ST_BASE], *a = nodes[ST_A], *b = nodes[ST_B];
    bool a_is_as_before = old != NULL && st_str_equal(old->source, a->source);
    bool b_is_as_before = old != NULL && st_str_equal(old->source, b->source);
    bool is_same_value = a->hash == b->hash && a->holds != ST_HOLDS_LINES;
    bool has_two_counts = is_same_value && st_has_count(m, a);
    int side = ST_BASE;
    if (a_is_as_before) {
        side = ST_B;
    } else if (b_is_as_before || (is_same_value && !has_two_counts)) {
        side = ST_A;
    } else if (can_merge_children(m, nodes)) {
        decide_container(m, parent, nodes);
        return;
    } else if (has_two_counts && a->holds == ST_HOLDS_VALUE) {
        ask_about_count(m, parent, nodes);
        return;
    } else {
        side = is_same_value ? ST_A : side_of_newer_value(m, nodes);
    }

    if (side != ST_BASE) {
        (void)place_as(m, parent, side, nodes);
        return;
    }
    (void)st_place(m, parent, ST_A, a);
    (void)st_place(m, parent, ST_B, b);
    add_clash(m, ST_CLASH_ENTRIES, ST_B, nodes);
}
