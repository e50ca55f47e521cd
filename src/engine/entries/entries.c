/* entries.c - see entries.h. */
#include "engine/entries/entries.h"

#include "base/os/file_io.h"

/* How much of a head is quoted as context. Bytes. */
#define CONTEXT_LINE_SIZE_MAX 200

uint64_t st_hash_text(struct st_str text)
{
    return st_checksum(text.n > 0 ? text.p : "", text.n);
}

uint64_t st_hash_both(uint64_t first, uint64_t second)
{
    const uint64_t both[] = {first, second};
    return st_checksum(both, sizeof both);
}

bool st_is_id_name(struct st_str name)
{
    return st_text_is_one_of(name, (const char *const[]){"id", "_id", "uuid", NULL});
}

/* --- walking ---------------------------------------------------------------------------------- */

struct st_node *st_node_behind(const struct st_node *node)
{
    while (node != NULL && node->next == NULL)
        node = node->parent;
    return node != NULL ? node->next : NULL;
}

struct st_str st_node_line(const struct st_node *node)
{
    return st_node_has_key(node) ? node->source : node->head;
}

const struct st_node *st_node_next_line(const struct st_node *node)
{
    return st_node_has_key(node) ? st_node_behind(node) : st_node_following(node);
}

struct st_node *st_node_following(const struct st_node *node)
{
    return node->first != NULL ? node->first : st_node_behind(node);
}

bool st_node_has_key(const struct st_node *node)
{
    return node->kind == ST_NODE_MEMBER || node->kind == ST_NODE_RECORD;
}

void st_node_add_context(const struct st_node *node, struct st_buf *out)
{
    if (node->depth < 2)
        return;
    st_node_add_context(node->parent, out);
    struct st_str head = node->parent->head;
    st_buf_add_line(out, st_text_cut(st_take_until(&head, '\n'), CONTEXT_LINE_SIZE_MAX));
}

/* --- building --------------------------------------------------------------------------------- */

struct st_node *st_entries_add(struct st_entries *tree, struct st_node *parent, struct st_node node)
{
    struct st_node *added = st_arena_take(&tree->arena, sizeof *added);
    if (added == NULL) {
        tree->failed = true;
        return NULL;
    }

    *added = node;
    added->index = tree->count++;
    added->parent = parent;
    if (parent == NULL) {
        tree->root = added;
        return added;
    }

    added->depth = parent->depth + 1;
    added->previous = parent->last;
    if (parent->last != NULL)
        parent->last->next = added;
    else
        parent->first = added;
    parent->last = added;
    parent->child_count++;
    return added;
}

/* An id that repeats identifies nothing, so its record is one value. */
static void drop_id(struct st_node *record)
{
    bool is_row = record->parent->holds == ST_HOLDS_LINES;
    record->kind = is_row ? ST_NODE_LINE : ST_NODE_ELEMENT;
    record->holds = is_row ? ST_HOLDS_LINES : ST_HOLDS_VALUE;
    record->name = record->head_hash = record->hash;
    record->head = record->source;
    record->tail = st_text_from(record->source, record->source.n);
    record->first = record->last = NULL;
    record->child_count = 0;
}

/* Makes the names of keyed children unique. The map borrows the names, so they change afterwards. */
static void tell_duplicates_apart(struct st_entries *tree, struct st_node *parent)
{
    struct st_map counts = {0};
    size_t keyed_count = 0;
    for (struct st_node *child = parent->first; child != NULL; child = child->next) {
        if (!st_node_has_key(child))
            continue;
        ++*st_map_at(&counts, 0, st_map_key(&child->name));
        keyed_count++;
    }

    /* From the last one on, because the map borrows the name of the first. */
    bool has_duplicates = counts.count < keyed_count;
    for (struct st_node *child = parent->last; has_duplicates && child != NULL;
         child = child->previous) {
        if (!st_node_has_key(child) || st_map_get(&counts, 0, st_map_key(&child->name)) < 2)
            continue;
        if (child->kind == ST_NODE_RECORD) {
            drop_id(child);
            continue;
        }
        size_t earlier_count = --*st_map_at(&counts, 0, st_map_key(&child->name));
        child->name = st_hash_both(child->name, earlier_count);
    }
    tree->has_duplicates = tree->has_duplicates || has_duplicates;
    tree->failed = !st_map_release(&counts) || tree->failed;
}

void st_entries_close(struct st_entries *tree, struct st_node *node)
{
    if (node->head_hash == 0)
        node->head_hash = st_hash_text(node->head);
    if (node->name == 0)
        node->name = node->head_hash;

    const char *end = node->head.p + node->head.n;
    node->hash = node->head_hash;
    for (struct st_node *child = node->first; child != NULL; child = child->next) {
        ST_ASSERT(child->source.p >= end);
        child->lead = (struct st_str){end, (size_t)(child->source.p - end)};
        end = child->source.p + child->source.n;
        node->hash = st_hash_both(node->hash, child->hash);
    }

    ST_ASSERT(node->tail.n == 0 || node->tail.p == end);
    node->tail.p = end;
    node->source = (struct st_str){node->head.p, (size_t)(end - node->head.p) + node->tail.n};
    if (node->child_count > 1)
        tell_duplicates_apart(tree, node);
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool read_lines(struct st_entries *tree, struct st_str text)
{
    struct st_node top = {.kind = ST_NODE_MEMBER, .holds = ST_HOLDS_LINES, .head = {text.p, 0}};
    struct st_node *root = st_entries_add(tree, NULL, top);
    if (root == NULL)
        return false;

    root->tail = text;
    struct st_str line;
    while (!tree->failed && st_line_next(&text, &line)) {
        if (st_line_trim(line).n == 0)
            continue;
        struct st_node node = {.holds = ST_HOLDS_LINES,
                               .head = {line.p, (size_t)(text.p - line.p)}};
        struct st_node *added = st_entries_add(tree, root, node);
        if (added != NULL)
            st_entries_close(tree, added);
        root->tail = text;
    }
    if (!tree->failed)
        st_entries_close(tree, root);
    return true;
}

static const struct {
    const char *const *extensions;
    bool (*read)(struct st_entries *tree, struct st_str text);
} formats[] = {
    [ST_FORMAT_LINES] = {(const char *const[]){NULL}, read_lines},
    [ST_FORMAT_MARKDOWN] = {(const char *const[]){"md", "markdown", "mdx", "txt", NULL},
                            st_read_markdown},
    [ST_FORMAT_JSON] = {(const char *const[]){"json", "canvas", NULL}, st_read_json},
    [ST_FORMAT_JSON_LINES] = {(const char *const[]){"jsonl", "ndjson", NULL}, st_read_json_lines},
    [ST_FORMAT_YAML] = {(const char *const[]){"yaml", "yml", NULL}, st_read_yaml},
    [ST_FORMAT_CSV] = {(const char *const[]){"csv", "tsv", NULL}, st_read_csv},
};

enum st_format st_format_of(const char *path)
{
    const char *dot = strrchr(path, '.');
    for (size_t i = 0; dot != NULL && i < sizeof formats / sizeof *formats; i++)
        if (st_text_is_one_of(st_str_of(dot + 1), formats[i].extensions))
            return (enum st_format)i;
    return ST_FORMAT_LINES;
}

const char *st_name_for_rules(const char *path, uint64_t rules)
{
    const char *dot = strrchr(path, '.');
    bool is_canvas =
        dot != NULL && st_text_is_one_of(st_str_of(dot + 1), (const char *const[]){"canvas", NULL});
    return is_canvas && rules < ST_RULES_THIRD ? "file.unknown" : path;
}

bool st_format_nests_lines(enum st_format format)
{
    return format != ST_FORMAT_LINES && format != ST_FORMAT_JSON_LINES;
}

struct st_entries st_entries_read(enum st_format format, struct st_str text)
{
    return st_entries_read_changed(format, ST_RULES_FIRST, text, NULL);
}

struct st_entries st_entries_read_changed(enum st_format format, uint64_t rules, struct st_str text,
                                          const struct st_map *unchanged_rows)
{
    struct st_entries tree = {.rules = rules, .unchanged_rows = unchanged_rows};
    bool is_valid = formats[format].read(&tree, text.n > 0 ? text : ST_STR(""));
    tree.is_valid = is_valid && !tree.failed;
    return tree;
}

void st_entries_release(struct st_entries *tree)
{
    st_arena_reset(&tree->arena);
    *tree = (struct st_entries){0};
}
