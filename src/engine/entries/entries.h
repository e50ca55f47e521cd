/*
 * entries.h - a text as a tree of entries, which is what a merge works on. Pure, except for memory.
 *
 * A reader cuts the text into nodes, and changes no byte. A node's bytes are its head, then the lead
 * and the bytes of each child, then its tail. So the root's bytes are the whole text.
 *
 *     "jobs": [          the head of a member that holds elements
 *       "mail",          a leaf, whose lead is a line break and two spaces
 *       "prices"         a leaf, whose lead begins with the comma
 *     ]                  the tail
 *
 * A lead only separates: blank lines, commas, or a line such as "§". All that an author can change
 * is in the heads. docs/internals/merge-design.md has the design.
 */
#ifndef ST_ENTRIES_H
#define ST_ENTRIES_H

#include "base/util/arena.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

/* Merges recurse, so a reader makes a leaf of anything deeper. JSON has the limit of its scanner instead. */
#define ST_NODE_DEPTH_MAX 64

enum st_format {
    ST_FORMAT_LINES, /* any other text */
    ST_FORMAT_MARKDOWN,
    ST_FORMAT_JSON,
    ST_FORMAT_JSON_LINES,
    ST_FORMAT_YAML,
    ST_FORMAT_CSV,
};

/* The rules of reading and merging. Each save records their number, and stored saves must keep their text. So a change
 * that can give another text or conflict for the same texts needs a new number. A lower one means the first rules. */
enum { ST_RULES_FIRST = 1, ST_RULES_SECOND, ST_RULES_THIRD, ST_RULES_CURRENT = ST_RULES_THIRD };

/* What a node is known by. */
enum st_node_kind {
    ST_NODE_LINE,    /* its text: prose, a code block, a comment, a row without an id */
    ST_NODE_HEADING, /* its text */
    ST_NODE_ELEMENT, /* its whole value: an element of an array without an id. Always a leaf. */
    ST_NODE_MEMBER,  /* its key. The root is a member too. */
    ST_NODE_RECORD,  /* its id: an element or a row that has one */
};

/* What the children of a node are. Two nodes merge child by child only if they hold the same. */
enum st_node_holds {
    ST_HOLDS_VALUE,    /* none: the node is one value */
    ST_HOLDS_NOTHING,  /* none yet, and it could hold anything: an empty value of YAML */
    ST_HOLDS_LINES,    /* prose or rows, in a meaningful order; there may be none */
    ST_HOLDS_MEMBERS,  /* an object or a mapping */
    ST_HOLDS_ELEMENTS, /* an array or a sequence */
};

/* Headings have their level as their rank. Each column of indentation adds one to ST_RANK_LINE. */
enum { ST_RANK_TITLE = 1, ST_RANK_LABEL = 7, ST_RANK_LINE };

struct st_node {
    /* --- set by the reader */
    enum st_node_kind kind;
    enum st_node_holds holds;
    struct st_str head;  /* except in JSON: whole lines, each with its \n */
    struct st_str tail;  /* empty, or what follows the last child */
    struct st_str key;   /* of a member, as it is written */
    struct st_str value; /* of a leaf of JSON or YAML that is a scalar: without quotes */
    uint64_t name;       /* a hash of its key or id. Otherwise 0, and then it gets head_hash. */
    uint64_t head_hash;  /* of what the head means. 0: it gets the hash of the head's bytes. */
    unsigned rank;       /* prose: a line becomes the parent of later lines with a greater rank */
    bool is_separated;   /* prose: its lead has a separator, such as "§" or "---" */
    bool is_title;       /* prose: the only heading of level 1, if it has sections */
    bool is_listed;      /* prose: an item, a table or a code block, which a label introduces */
    bool is_frame;       /* a heading, a label or a header row: it only introduces other entries */
    bool is_set;         /* its children have no order, and none replaces another */
    bool is_graph_row;   /* an entity or a relation of the memory server's graph */
    bool continues; /* prose: it is in one paragraph or separated entry with its previous sibling */

    /* --- set by st_entries_add() and st_entries_close() */
    struct st_str lead, source; /* `source` is all its bytes, without the lead */
    uint64_t hash;              /* of what it means, with all its children */
    struct st_node *parent, *first, *last, *previous, *next;
    uint32_t child_count, depth;
    uint32_t index; /* in the order of the text; the root has 0 */
};

/* A zeroed one is empty. It borrows the text. */
struct st_entries {
    struct st_node *root;
    uint32_t count;
    uint32_t repeated_anchor_count; /* YAML: anchors with the name of an earlier one */
    bool is_valid;       /* the text is well-formed in its format. If not, `root` means nothing. */
    bool has_duplicates; /* some key or id appears twice among siblings */
    bool failed;         /* out of memory */
    uint64_t rules;
    const struct st_map *unchanged_rows; /* may be NULL */
    struct st_arena arena;
};

/* By the extension of a file's name. */
enum st_format st_format_of(const char *path);
/* The name that tells how these rules merge a file. It is `path`, unless only later rules know its extension. */
const char *st_name_for_rules(const char *path, uint64_t rules);

/* Whether one line can be below another. If not, there is no need to read a long log to find out. */
bool st_format_nests_lines(enum st_format format);

/* Each line of the text ends with \n. Release the result, whatever its flags say. */
struct st_entries st_entries_read(enum st_format format, struct st_str text);
/* The same for a merge by these rules. The rows of JSON Lines that the map has are leaves. No merge looks inside a row that no
 * side has changed, and a long log would take six times the memory. The tree borrows the map. */
struct st_entries st_entries_read_changed(enum st_format format, uint64_t rules, struct st_str text,
                                          const struct st_map *unchanged_rows);
void st_entries_release(struct st_entries *tree);

/* The node after this one in the order of the text; NULL: none. */
struct st_node *st_node_following(const struct st_node *node);
/* The same, but it skips the node's children. */
struct st_node *st_node_behind(const struct st_node *node);
/* These two see a tree as lines. An entry with a key is one line, whatever is inside it. */
struct st_str st_node_line(const struct st_node *node);
const struct st_node *st_node_next_line(const struct st_node *node);
bool st_node_has_key(const struct st_node *node);
/* Appends the first line of each head above the node, the outermost first. */
void st_node_add_context(const struct st_node *node, struct st_buf *out);

/* Whether a line only separates entries of prose, as "§" and "---" do. */
bool st_is_separator(struct st_str line);
bool st_has_separator(struct st_str text);
/* Of a line such as "## Done". 0: it is no such heading. */
unsigned st_heading_level(struct st_str line);
/* Takes the next run of letters and digits. Empty at the end of the text. */
struct st_str st_take_prose_word(struct st_str *text);

/* --- for readers ------------------------------------------------------------------------------ */

uint64_t st_hash_text(struct st_str text);
uint64_t st_hash_both(uint64_t first, uint64_t second);
/* Whether a key or a column of this name identifies its record. */
bool st_is_id_name(struct st_str name);

/* Adds a node behind the other children of `parent`, or the root if that is NULL. Add nodes in the
 * order of the text. NULL: out of memory, and tree->failed is set. */
struct st_node *st_entries_add(struct st_entries *tree, struct st_node *parent,
                               struct st_node node);
/* Completes a node once it has its tail, and its children are closed. Records that share an id lose
 * it, and become leaves. */
void st_entries_close(struct st_entries *tree, struct st_node *node);

/* Each of these adds the root and all below it, and returns whether the text is valid. */
bool st_read_markdown(struct st_entries *tree, struct st_str text);
bool st_read_json(struct st_entries *tree, struct st_str text);
bool st_read_json_lines(struct st_entries *tree, struct st_str text);
bool st_read_yaml(struct st_entries *tree, struct st_str text);
bool st_read_csv(struct st_entries *tree, struct st_str text);
/* Adds the top-level entries of a YAML text to `parent`, and sets what it holds. It does not close
 * `parent`. False: the text is no valid block mapping, and nothing was added. */
bool st_read_yaml_members(struct st_entries *tree, struct st_node *parent, struct st_str text);

#endif
