/* markdown_tree.c - collects what md4c reports; see markdown_tree.h. */
#include "frontends/serve/markdown_tree.h"

#include "engine/markdown/markdown.h"

#include <md4c.h>

/* What a node counts towards the size of a tree, beside its text. */
#define NODE_SIZE 8
/* Even the shortest text has room for this much. */
#define TREE_SIZE_MIN 1024

struct tree_builder {
    json_t *open[MARKDOWN_DEPTH_MAX +
                 1]; /* the children of each open node; the first array takes the root */
    size_t depth;
    struct st_buf text; /* md4c reports a text in pieces */
    size_t room;
    bool failed;
};

/* What a callback returns: md4c stops at a negative number. */
static int verdict(const struct tree_builder *b)
{
    return b->failed ? -1 : 0;
}

static void use_room(struct tree_builder *b, size_t size)
{
    if (size > b->room)
        b->failed = true;
    else
        b->room -= size;
}

/* --- texts ------------------------------------------------------------------------------------ */

static void add_piece(struct st_buf *out, MD_TEXTTYPE type, struct st_str piece)
{
    char room[4];
    st_buf_add_str(out, type == MD_TEXT_ENTITY ? st_md_entity_text(piece, room) : piece);
}

/* Empties the buffer into a new string. */
static json_t *take_string(struct tree_builder *b, struct st_buf *text)
{
    json_t *string = text->failed ? NULL : json_stringn(st_buf_text(text), text->n);
    use_room(b, text->n);
    st_buf_reset(text);
    return string;
}

static void end_text(struct tree_builder *b)
{
    if (b->text.n == 0 && !b->text.failed)
        return;
    if (json_array_append_new(b->open[b->depth], take_string(b, &b->text)) != 0)
        b->failed = true;
}

static int visit_text(MD_TEXTTYPE type, const char *p, MD_SIZE size, void *builder)
{
    struct tree_builder *b = builder;
    add_piece(&b->text, type, (struct st_str){p, size});
    return verdict(b);
}

static json_t *address_of(struct tree_builder *b, const MD_ATTRIBUTE *address)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (size_t i = 0; address->size > 0 && address->substr_offsets[i] < address->size; i++) {
        MD_OFFSET start = address->substr_offsets[i];
        struct st_str piece = {address->text + start, address->substr_offsets[i + 1] - start};
        add_piece(&text, address->substr_types[i], piece);
    }
    return take_string(b, &text);
}

/* --- nodes ------------------------------------------------------------------------------------ */

/* Takes the value of the further member, which may be NULL. */
static int enter(struct tree_builder *b, const char *kind, const char *member, json_t *value)
{
    json_auto_t *taken = value;
    end_text(b);
    use_room(b, NODE_SIZE);
    if (kind == NULL || b->depth == MARKDOWN_DEPTH_MAX)
        b->failed = true;
    if (b->failed)
        return verdict(b);

    json_t *node = json_pack("{s:s,s:[]}", "kind", kind, "children");
    b->failed = json_array_append_new(b->open[b->depth], node) != 0;
    if (!b->failed && member != NULL)
        b->failed = json_object_set(node, member, taken) != 0;
    if (!b->failed)
        b->open[++b->depth] = json_object_get(node, "children");
    return verdict(b);
}

static int leave(struct tree_builder *b)
{
    end_text(b);
    if (b->depth == 0)
        b->failed = true;
    else
        b->depth--;
    return verdict(b);
}

static int enter_item(struct tree_builder *b, const MD_BLOCK_LI_DETAIL *item)
{
    if (!item->is_task)
        return enter(b, "item", NULL, NULL);
    return enter(b, "item", "checked", json_boolean(item->task_mark != ' '));
}

static int enter_cell(struct tree_builder *b, const char *kind, const MD_BLOCK_TD_DETAIL *cell)
{
    static const char *const sides[] = {
        [MD_ALIGN_LEFT] = "left", [MD_ALIGN_CENTER] = "center", [MD_ALIGN_RIGHT] = "right"};
    if (cell->align == MD_ALIGN_DEFAULT)
        return enter(b, kind, NULL, NULL);
    return enter(b, kind, "align", json_string(sides[cell->align]));
}

static int enter_block(MD_BLOCKTYPE type, void *detail, void *b)
{
    static const char *const plain_kinds[] = {
        [MD_BLOCK_DOC] = "document",     [MD_BLOCK_QUOTE] = "quote",
        [MD_BLOCK_UL] = "bullets",       [MD_BLOCK_HR] = "rule",
        [MD_BLOCK_CODE] = "code_block",  [MD_BLOCK_P] = "paragraph",
        [MD_BLOCK_TABLE] = "table",      [MD_BLOCK_THEAD] = "table_head",
        [MD_BLOCK_TBODY] = "table_body", [MD_BLOCK_TR] = "row"};
    const MD_BLOCK_H_DETAIL *heading = detail;
    const MD_BLOCK_OL_DETAIL *list = detail;

    switch (type) {
    case MD_BLOCK_H:
        return enter(b, "heading", "level", json_integer(heading->level));
    case MD_BLOCK_OL:
        return enter(b, "numbers", "start", json_integer(list->start));
    case MD_BLOCK_LI:
        return enter_item(b, detail);
    case MD_BLOCK_TH:
        return enter_cell(b, "head_cell", detail);
    case MD_BLOCK_TD:
        return enter_cell(b, "cell", detail);
    default:
        return enter(b, type <= MD_BLOCK_TR ? plain_kinds[type] : NULL, NULL, NULL);
    }
}

static int enter_span(MD_SPANTYPE type, void *detail, void *b)
{
    static const char *const plain_kinds[] = {[MD_SPAN_EM] = "emphasis",
                                              [MD_SPAN_STRONG] = "strong",
                                              [MD_SPAN_CODE] = "code",
                                              [MD_SPAN_DEL] = "deleted"};
    const MD_SPAN_A_DETAIL *link = detail;
    const MD_SPAN_IMG_DETAIL *image = detail;

    if (type == MD_SPAN_A)
        return enter(b, "link", "address", address_of(b, &link->href));
    if (type == MD_SPAN_IMG)
        return enter(b, "image", "address", address_of(b, &image->src));
    return enter(b, type <= MD_SPAN_DEL ? plain_kinds[type] : NULL, NULL, NULL);
}

static int leave_block(MD_BLOCKTYPE type, void *detail, void *b)
{
    (void)type, (void)detail;
    return leave(b);
}

static int leave_span(MD_SPANTYPE type, void *detail, void *b)
{
    (void)type, (void)detail;
    return leave(b);
}

json_t *markdown_tree(struct st_str text)
{
    /* Bare addresses stay text: if md4c 0.4.8 links them, it often reports unbalanced spans. */
    static const MD_PARSER parser = {
        .flags = MD_FLAG_NOHTML | MD_FLAG_TABLES | MD_FLAG_STRIKETHROUGH | MD_FLAG_TASKLISTS,
        .enter_block = enter_block,
        .leave_block = leave_block,
        .enter_span = enter_span,
        .leave_span = leave_span,
        .text = visit_text,
    };
    if (text.n > MARKDOWN_SIZE_MAX || memchr(text.p, '\0', text.n) != NULL)
        return NULL;

    json_auto_t *roots = json_array();
    struct tree_builder b = {.open = {roots},
                             .text = st_buf_new(),
                             .room = TREE_SIZE_MIN + MARKDOWN_GROWTH_MAX * text.n};
    int code = md_parse(text.p, (MD_SIZE)text.n, &parser, &b);
    st_buf_release(&b.text);

    bool is_whole = code == 0 && !b.failed && b.depth == 0;
    return is_whole ? json_incref(json_array_get(roots, 0)) : NULL;
}
