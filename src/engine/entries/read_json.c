/* read_json.c - reads JSON and JSON Lines as entries. See entries.h. */
#include "engine/entries/entries.h"

#include "engine/merge/json_parts.h"
#include "engine/merge/json_scan.h"

struct json_reader {
    struct st_entries *tree;
    struct st_node *parent;
};

static struct st_str from_to(const char *start, const char *end)
{
    return (struct st_str){start, (size_t)(end - start)};
}

static struct st_str without_quotes(struct st_str text)
{
    return st_text_starts(text, "\"") ? (struct st_str){text.p + 1, text.n - 2} : text;
}

static bool is_container(struct st_str value)
{
    return st_text_starts(value, "{") || st_text_starts(value, "[");
}

static bool visit_id(void *arg, struct st_str key, struct st_str value)
{
    bool is_id = st_is_id_name(without_quotes(key)) && !is_container(value) &&
                 !st_str_equal(value, ST_STR("null"));
    if (is_id)
        *(uint64_t *)arg = st_hash_both(st_json_hash(key), st_json_hash(value));
    return !is_id;
}

/* 0: the value has no id. */
static uint64_t id_of(struct st_str value)
{
    uint64_t id = 0;
    if (st_text_starts(value, "{"))
        (void)st_json_lax_each(value, visit_id, &id);
    return id;
}

/* The members that tell a row of the memory server's graph. */
struct graph_row {
    struct st_str type, name, observations, relation_type;
};

static bool visit_graph_member(void *arg, struct st_str key, struct st_str value)
{
    struct graph_row *row = arg;
    key = without_quotes(key);
    if (st_str_equal(key, ST_STR("type")))
        row->type = without_quotes(value);
    else if (st_str_equal(key, ST_STR("name")))
        row->name = value;
    else if (st_str_equal(key, ST_STR("observations")))
        row->observations = value;
    else if (st_str_equal(key, ST_STR("relationType")))
        row->relation_type = value;
    return true;
}

/* An entity is known by its name, and a relation by all that it says. 0: the row is neither. */
static uint64_t graph_id_of(struct st_str value)
{
    struct graph_row row = {0};
    if (st_text_starts(value, "{"))
        (void)st_json_lax_each(value, visit_graph_member, &row);

    if (st_str_equal(row.type, ST_STR("entity")) && row.name.n > 0 && row.observations.n > 0)
        return st_json_hash(row.name);
    bool is_relation = st_str_equal(row.type, ST_STR("relation")) && row.relation_type.n > 0;
    return is_relation ? st_json_hash(value) : 0;
}

static bool add_child(void *arg, struct st_str key, struct st_str value);

/* `node.head` has all the node's bytes so far, and `value` lies in them. */
static void add_container(struct st_entries *tree, struct st_node *parent, struct st_node node,
                          struct st_str value)
{
    const char *end = node.head.p + node.head.n;
    node.holds = value.p[0] == '{' ? ST_HOLDS_MEMBERS : ST_HOLDS_ELEMENTS;
    node.head = from_to(node.head.p, value.p + 1);
    node.head_hash = st_hash_both(node.name, node.holds);
    struct st_node *added = st_entries_add(tree, parent, node);
    if (added == NULL)
        return;

    (void)st_json_lax_each(value, add_child, &(struct json_reader){tree, added});
    struct st_str last = added->last != NULL ? added->last->source : added->head;
    added->tail = from_to(last.p + last.n, end);
    st_entries_close(tree, added);
}

static void add_leaf(struct st_entries *tree, struct st_node *parent, struct st_node node)
{
    struct st_node *added = st_entries_add(tree, parent, node);
    if (added != NULL)
        st_entries_close(tree, added);
}

static void add_value(struct st_entries *tree, struct st_node *parent, struct st_node node,
                      struct st_str value)
{
    bool has_room =
        tree->rules >= ST_RULES_THIRD || parent == NULL || parent->depth < ST_NODE_DEPTH_MAX;
    if (st_node_has_key(&node) && is_container(value) && has_room) {
        add_container(tree, parent, node, value);
        return;
    }

    node.head_hash = st_hash_both(node.name, st_json_hash(value));
    if (!is_container(value))
        node.value = without_quotes(value);
    add_leaf(tree, parent, node);
}

static bool add_child(void *arg, struct st_str key, struct st_str value)
{
    const struct json_reader *r = arg;
    struct st_node node = {.head = st_text_through(key, value), .key = key};
    if (key.n > 0) {
        node.kind = ST_NODE_MEMBER;
        node.name = st_json_hash(key);
        node.is_set = r->parent->is_graph_row && st_str_equal(key, ST_STR("\"observations\""));
    } else {
        node.name = id_of(value);
        node.kind = node.name != 0 ? ST_NODE_RECORD : ST_NODE_ELEMENT;
    }
    add_value(r->tree, r->parent, node, value);
    return !r->tree->failed;
}

bool st_read_json(struct st_entries *tree, struct st_str text)
{
    if (!st_json_lax_valid(text))
        return false;
    struct st_node root = {.kind = ST_NODE_MEMBER, .head = text, .name = 1};
    add_value(tree, NULL, root, st_json_trim(text));
    return true;
}

bool st_read_json_lines(struct st_entries *tree, struct st_str text)
{
    struct st_node top = {.kind = ST_NODE_MEMBER, .holds = ST_HOLDS_LINES, .head = {text.p, 0}};
    struct st_node *root = st_entries_add(tree, NULL, top);
    if (root == NULL)
        return false;

    root->tail = text;
    for (struct st_str line; !tree->failed && st_line_next(&text, &line);) {
        struct st_str value = st_json_trim(line);
        if (value.n == 0)
            continue;
        if (!st_json_lax_valid(value))
            return false;

        struct st_node row = {.head = from_to(line.p, text.p), .name = id_of(value)};
        if (row.name == 0 && tree->rules >= ST_RULES_SECOND) {
            row.name = graph_id_of(value);
            row.is_graph_row = row.name != 0;
        }
        row.kind = row.name != 0 ? ST_NODE_RECORD : ST_NODE_LINE;
        row.holds = ST_HOLDS_LINES;
        if (tree->unchanged_rows != NULL && st_map_get(tree->unchanged_rows, 0, line) > 0)
            add_leaf(tree, root, row);
        else
            add_value(tree, root, row, value);
        root->tail = text;
    }
    if (!tree->failed)
        st_entries_close(tree, root);
    return true;
}
