/* merge_check.c - see merge_check.h. */
#include "engine/entries/merge_check.h"

#include "engine/entries/times.h"
#include "engine/merge/code_fences.h"

#include <stdlib.h>

enum { RESULT = ST_TEXT_COUNT, ALL_COUNT };

/* What is counted. */
enum subject { ENTRY, HEAD, NEIGHBOURS, NEW_RECORD, KEY, WITHOUT_ID };

struct tally {
    uint64_t key; /* 0: the slot is free */
    uint32_t counts[ALL_COUNT];
    bool is_disputed;
    bool is_unseparated; /* some side has it behind a sibling, without a separator */
    const struct st_node *in_result;
};

struct checking {
    const struct st_check_input *input;
    const struct st_entries *trees[ALL_COUNT];
    bool has_title; /* it may change, and then has a pending item of its own */
    bool has_duplicates;
    struct tally *tallies;
    size_t cap, count;
    struct tally spare; /* stands in for one that found no room */
    bool failed;
    const char *broken;
};

/* --- tallies ---------------------------------------------------------------------------------- */

static struct tally *slot_of(struct tally *tallies, size_t cap, uint64_t key)
{
    size_t i = key & (cap - 1);
    while (tallies[i].key != 0 && tallies[i].key != key)
        i = (i + 1) & (cap - 1);
    return &tallies[i];
}

static void grow(struct checking *c)
{
    size_t cap = c->cap > 0 ? 2 * c->cap : 64;
    struct tally *tallies = calloc(cap, sizeof *tallies);
    c->failed = tallies == NULL;
    if (c->failed)
        return;
    for (size_t i = 0; i < c->cap; i++)
        if (c->tallies[i].key != 0)
            *slot_of(tallies, cap, c->tallies[i].key) = c->tallies[i];
    free(c->tallies);
    c->tallies = tallies;
    c->cap = cap;
}

/* Lent until the next call. */
static struct tally *tally_of(struct checking *c, enum subject subject, uint64_t hash)
{
    if (!c->failed && 4 * (c->count + 1) > 3 * c->cap)
        grow(c);
    if (c->failed)
        return &c->spare;

    uint64_t key = st_hash_both(subject, hash) | UINT64_C(1) << 63;
    struct tally *tally = slot_of(c->tallies, c->cap, key);
    c->count += tally->key == 0;
    tally->key = key;
    return tally;
}

/* --- walking ---------------------------------------------------------------------------------- */

struct checked {
    int text;
    const struct st_node *node;
    uint64_t parents; /* a hash of their names */
    bool is_disputed;
    bool is_whole; /* a record whose id repeats in another text, so that it is one value there */
};

/* The head of a mapping differs with what it holds, so only its key counts. */
static uint64_t head_of(const struct st_node *node)
{
    return node->kind == ST_NODE_MEMBER && node->holds != ST_HOLDS_VALUE ? node->name
                                                                         : node->head_hash;
}

static uint64_t entry_of(struct checked v)
{
    return st_hash_both(v.parents, v.is_whole ? v.node->hash : head_of(v.node));
}

static void walk(struct checking *c, struct checked v,
                 void (*visit)(struct checking *, struct checked))
{
    v.is_disputed =
        v.is_disputed || (v.text != RESULT && c->input->is_disputed[v.text][v.node->index]);
    v.is_whole = c->has_duplicates && v.node->kind == ST_NODE_RECORD &&
                 tally_of(c, WITHOUT_ID, v.node->hash)->counts[RESULT] > 0;
    visit(c, v);
    if (v.is_whole)
        return;
    if (!c->has_title || v.node->rank != ST_RANK_TITLE)
        v.parents = st_hash_both(v.parents, v.node->name);
    for (v.node = v.node->first; v.node != NULL; v.node = v.node->next)
        walk(c, v, visit);
}

static void walk_text(struct checking *c, int text,
                      void (*visit)(struct checking *, struct checked))
{
    if (c->trees[text]->root != NULL)
        walk(c, (struct checked){.text = text, .node = c->trees[text]->root}, visit);
}

/* --- counting --------------------------------------------------------------------------------- */

static bool is_new_line(struct checking *c, const struct st_node *node)
{
    return node != NULL && node->parent != NULL && node->parent->holds == ST_HOLDS_LINES &&
           !st_node_has_key(node) && tally_of(c, HEAD, node->name)->counts[ST_BASE] == 0;
}

/* Two new siblings that were written together. The other side's lines may come before a heading or a
 * label, which would become their parent. */
static bool stays_with_next(struct checking *c, const struct st_node *node)
{
    return is_new_line(c, node) && is_new_line(c, node->next) && node->next->rank >= node->rank;
}

static uint64_t neighbours_of(const struct st_node *node)
{
    return st_hash_both(node->head_hash, node->next->head_hash);
}

static void count_without_id(struct checking *c, struct checked v)
{
    if (!st_node_has_key(v.node))
        tally_of(c, WITHOUT_ID, v.node->hash)->counts[RESULT]++;
}

static void count_node(struct checking *c, struct checked v)
{
    const struct st_node *node = v.node;
    struct tally *entry = tally_of(c, ENTRY, entry_of(v));
    entry->counts[v.text]++;
    entry->is_disputed = entry->is_disputed || v.is_disputed;
    if (v.text == ST_A || v.text == ST_B)
        entry->is_unseparated =
            entry->is_unseparated || (node->previous != NULL && !node->is_separated);

    if (node->parent != NULL && node->parent->holds == ST_HOLDS_LINES)
        tally_of(c, HEAD, v.is_whole ? node->hash : node->name)->counts[v.text]++;
    if (v.text != ST_BASE && stays_with_next(c, node))
        tally_of(c, NEIGHBOURS, neighbours_of(node))->counts[v.text]++;
    if (node->kind == ST_NODE_RECORD)
        tally_of(c, NEW_RECORD, node->hash)->counts[v.text]++;
    if (st_node_has_key(node) && (node->kind == ST_NODE_RECORD || node->value.n > 0)) {
        struct tally *key = tally_of(c, KEY, st_hash_both(v.parents, node->name));
        key->counts[v.text]++;
        key->in_result = v.text == RESULT ? node : NULL;
    }
}

/* --- the rules -------------------------------------------------------------------------------- */

static void reject_if(struct checking *c, bool is_broken, const char *rule)
{
    if (is_broken && c->broken == NULL)
        c->broken = rule;
}

/* What both sides add or remove may be the same, or not. So a count lies between two bounds. */
static int64_t count_min(const struct tally *t)
{
    int64_t old = t->counts[ST_BASE], a = t->counts[ST_A], b = t->counts[ST_B];
    if (a >= old && b >= old)
        return a > b ? a : b;
    return a + b - old;
}

static int64_t count_max(const struct tally *t)
{
    int64_t old = t->counts[ST_BASE], a = t->counts[ST_A], b = t->counts[ST_B];
    bool may_be_replaced_twice = old > 1;
    if (may_be_replaced_twice)
        return a + b;
    if (a <= old && b <= old)
        return a < b ? a : b;
    return a + b - old;
}

static bool has_later_time(struct checking *c, struct checked v)
{
    const struct st_node *kept = tally_of(c, KEY, st_hash_both(v.parents, v.node->name))->in_result;
    struct st_timestamp own = st_timestamp_of(v.node->value);
    bool is_stamp = own.form != ST_TIME_NONE && st_is_stamp(v.node, c->trees[v.text]->rules);
    return kept != NULL && is_stamp && st_timestamp_of(kept->value).us >= own.us;
}

/* If both sides rewrite a heading alike, its old lines are new entries. Either side may remove them. */
static bool is_removed_by_other(struct checking *c, struct checked v)
{
    const struct tally *head = tally_of(c, HEAD, v.node->name);
    return head->counts[v.text == ST_A ? ST_B : ST_A] < head->counts[ST_BASE];
}

/* New lines that replace old ones can get the other side's lines between them. */
static void find_removal(struct checking *c, struct checked v)
{
    const struct tally entry = *tally_of(c, ENTRY, entry_of(v));
    for (int side = ST_A; side <= ST_B; side++)
        if (entry.counts[side] < entry.counts[ST_BASE])
            tally_of(c, NEIGHBOURS, v.parents)->counts[side]++;
}

static void check_side(struct checking *c, struct checked v)
{
    const struct tally entry = *tally_of(c, ENTRY, entry_of(v));
    if (entry.is_disputed)
        return;

    bool is_missing = entry.counts[RESULT] < count_min(&entry);
    reject_if(c, is_missing && !has_later_time(c, v) && !is_removed_by_other(c, v),
              "an entry is missing");

    bool only_adds = tally_of(c, NEIGHBOURS, v.parents)->counts[v.text] == 0;
    if (c->input->may_interleave || !only_adds || !stays_with_next(c, v.node))
        return;
    const struct tally *neighbours = tally_of(c, NEIGHBOURS, neighbours_of(v.node));
    reject_if(c, neighbours->counts[RESULT] < neighbours->counts[v.text],
              "lines that were added together are torn apart");
}

static void check_result(struct checking *c, struct checked v)
{
    const struct st_node *node = v.node;
    const struct tally entry = *tally_of(c, ENTRY, entry_of(v));
    reject_if(c, entry.counts[ST_A] + entry.counts[ST_B] == 0,
              "an entry is under parents that no author gave it");
    reject_if(c, !entry.is_disputed && entry.counts[RESULT] > count_max(&entry),
              "an entry is doubled, or a removed one is back");

    if (node->kind == ST_NODE_RECORD && !node->is_graph_row) {
        bool is_new = tally_of(c, KEY, st_hash_both(v.parents, node->name))->counts[ST_BASE] == 0;
        const struct tally *whole = tally_of(c, NEW_RECORD, node->hash);
        reject_if(c, is_new && whole->counts[ST_A] + whole->counts[ST_B] == 0,
                  "two new records are fused");
    }

    bool has_separated_neighbour = node->next != NULL && node->next->is_separated;
    bool lacks_separator = node->previous != NULL && !node->is_separated && !entry.is_unseparated &&
                           node->kind == ST_NODE_LINE && has_separated_neighbour;
    reject_if(c, lacks_separator && !entry.is_disputed, "two entries have grown together");
}

/* What the result may have only if a side has it. */
static unsigned flaws_of(const struct checking *c, const struct st_entries *tree)
{
    const struct st_node *root = tree->root;
    bool is_prose = c->input->format == ST_FORMAT_MARKDOWN;
    bool has_unique_keys =
        c->input->format == ST_FORMAT_JSON || c->input->format == ST_FORMAT_YAML || is_prose;
    const bool flaws[] = {
        has_unique_keys && tree->has_duplicates,
        is_prose && st_fence_unpaired(root->source) > 0,
        is_prose && st_has_separator(root->tail),
        is_prose && root->first != NULL && root->first->is_separated,
    };
    unsigned all = 0;
    for (size_t i = 0; i < sizeof flaws / sizeof *flaws; i++)
        all = 2 * all + flaws[i];
    return all;
}

static void check_all(struct checking *c)
{
    unsigned allowed = flaws_of(c, c->trees[ST_A]) | flaws_of(c, c->trees[ST_B]);
    reject_if(c, (flaws_of(c, c->trees[RESULT]) & ~allowed) != 0,
              "a key is doubled, or a fence or separator is left over");

    /* An alias means the nearest anchor above it, so a second one can change its value. */
    uint32_t repeated_count = c->trees[RESULT]->repeated_anchor_count;
    bool repeats_anchor = repeated_count > c->trees[ST_A]->repeated_anchor_count &&
                          repeated_count > c->trees[ST_B]->repeated_anchor_count;
    reject_if(c, repeats_anchor, "an anchor is doubled");

    const struct st_node *old = c->trees[ST_BASE]->root;
    for (old = old != NULL ? old->first : NULL; old != NULL; old = old->next)
        c->has_title = c->has_title || old->is_title;
    for (int text = 0; text < ALL_COUNT; text++)
        c->has_duplicates = c->has_duplicates || c->trees[text]->has_duplicates;
    for (int text = 0; c->has_duplicates && text < ALL_COUNT; text++)
        walk_text(c, text, count_without_id);
    for (int text = 0; text < ALL_COUNT; text++)
        walk_text(c, text, count_node);
    walk_text(c, ST_BASE, find_removal);
    walk_text(c, RESULT, check_result);
    walk_text(c, ST_A, check_side);
    walk_text(c, ST_B, check_side);
}

const char *st_merge_check(const struct st_check_input *input, struct st_str text, bool *failed)
{
    ST_AUTO(st_entries_release)
    struct st_entries result = st_entries_read_changed(input->format, input->trees[ST_B].rules,
                                                       text, input->trees[ST_B].unchanged_rows);
    struct checking c = {
        .input = input,
        .trees = {&input->trees[ST_BASE], &input->trees[ST_A], &input->trees[ST_B], &result}};
    reject_if(&c, !result.is_valid, "the text is not valid");
    if (result.is_valid)
        check_all(&c);
    free(c.tallies);
    *failed = *failed || c.failed || result.failed;
    return c.broken;
}
