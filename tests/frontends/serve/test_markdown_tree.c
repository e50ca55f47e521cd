/* test_markdown_tree.c - the tree of each construct, the limits, and random texts. */
#include "frontends/serve/markdown_tree.h"

#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

static int failures;

/* "kind=MEMBER(CHILDREN)" */
static void outline(struct st_buf *out, json_t *node)
{
    if (json_is_string(node)) {
        st_buf_add_text(out, json_string_value(node));
        return;
    }

    st_buf_add_text(out, json_string_value(json_object_get(node, "kind")));
    const char *key;
    json_t *value;
    json_object_foreach(node, key, value)
    {
        if (strcmp(key, "kind") == 0 || strcmp(key, "children") == 0)
            continue;
        char *text = json_dumps(value, JSON_ENCODE_ANY);
        st_buf_printf(out, "=%s", text);
        free(text);
    }

    const json_t *children = json_object_get(node, "children");
    st_buf_add_char(out, '(');
    for (size_t i = 0; i < json_array_size(children); i++)
        outline(out, json_array_get(children, i));
    st_buf_add_char(out, ')');
}

static void expect_outline(const char *markdown, const char *expected)
{
    ST_AUTO(st_buf_release) struct st_buf got = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf wanted = st_buf_new();
    json_auto_t *tree = markdown_tree(st_str_of(markdown));
    if (tree != NULL)
        outline(&got, tree);

    st_buf_printf(&wanted, "document(%s)", expected);
    if (!st_str_equal(st_buf_str(&got), st_buf_str(&wanted))) {
        (void)fprintf(stderr, "%s\nexpected %s\ngot      %s\n", markdown, wanted.p,
                      st_buf_text(&got));
        failures++;
    }
}

static void test_constructs(void)
{
    expect_outline("", "");
    expect_outline("## Done\none\ntwo", "heading=2(Done)paragraph(one\ntwo)");
    expect_outline("*a* **b** ~~c~~ `<d>`",
                   "paragraph(emphasis(a) strong(b) deleted(c) code(<d>))");
    expect_outline("- [x] a\n- [ ] b\n- c", "bullets(item=true(a)item=false(b)item(c))");
    expect_outline("3. a\n\n---\n> b", "numbers=3(item(a))rule()quote(paragraph(b))");
    expect_outline("```c\n*a* &amp;\n```", "code_block(*a* &amp;\n)");
    expect_outline("a|b\n---|--:\n1|2", "table(table_head(row(head_cell(a)head_cell=\"right\"(b)))"
                                        "table_body(row(cell(1)cell=\"right\"(2))))");
    expect_outline("[a](x?b&amp;c) ![d](e) [f]()",
                   "paragraph(link=\"x?b&c\"(a) image=\"e\"(d) link=\"\"(f))");
    expect_outline("<https://a.example>",
                   "paragraph(link=\"https://a.example\"(https://a.example))");
    expect_outline("&lt;&#233;&unknown;", "paragraph(<é&unknown;)");
    expect_outline("<script>a</script> <!-- b -->", "paragraph(<script>a</script> <!-- b -->)");
}

static void repeat(struct st_buf *out, const char *piece, size_t count)
{
    for (size_t i = 0; i < count; i++)
        st_buf_add_text(out, piece);
}

/* Empties the buffer. */
static void expect_tree(bool is_expected, struct st_buf *text, const char *what)
{
    json_auto_t *tree = markdown_tree(st_buf_str(text));
    if ((tree != NULL) != is_expected) {
        (void)fprintf(stderr, "%s: %s\n", what, is_expected ? "no tree" : "a tree");
        failures++;
    }
    st_buf_reset(text);
}

static void test_limits(void)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    repeat(&text, "a", MARKDOWN_SIZE_MAX);
    expect_tree(true, &text, "the longest text");
    repeat(&text, "a", MARKDOWN_SIZE_MAX + 1);
    expect_tree(false, &text, "a longer text");

    repeat(&text, ">", MARKDOWN_DEPTH_MAX - 1);
    expect_tree(true, &text, "the deepest quote");
    repeat(&text, ">", MARKDOWN_DEPTH_MAX);
    expect_tree(false, &text, "a deeper quote");

    repeat(&text, "a|b|c\n---|---|---\n", 1);
    repeat(&text, "1|2|3\n", 1000);
    expect_tree(true, &text, "a dense table");

    repeat(&text, "[a]: ", 1);
    repeat(&text, "x", 1000);
    repeat(&text, "\n\n", 1);
    repeat(&text, "[a] ", 12);
    expect_tree(false, &text, "a long address that is used often");

    st_buf_add(&text, "a\0b", 3);
    expect_tree(false, &text, "a NUL");
}

/* No markup may crash the server, and nearly every short text has a tree. For a few, md4c
 * enters a span that it never leaves. */
static void test_random_texts(void)
{
    static const char *const pieces[] = {
        "*",       "**", "_",  "~~", "`",    "```",   "[",           "]",    "(",  ")",
        "![",      "<",  ">",  "\n", "\n\n", "- ",    "1. ",         "[x] ", "# ", "|",
        "---|---", " ",  "\\", "é",  "&#0;", "&amp;", "http://a.b/", "]: "};
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    uint32_t state = 1;
    size_t trees = 0;
    for (int round = 0; round < 20000; round++) {
        st_buf_reset(&text);
        for (int i = 0; i < 24; i++) {
            state = state * 1664525 + 1013904223;
            st_buf_add_text(&text, pieces[(state >> 16) % (sizeof pieces / sizeof *pieces)]);
        }

        json_auto_t *tree = markdown_tree(st_buf_str(&text));
        trees += tree != NULL;
    }

    if (trees < 19990) {
        (void)fprintf(stderr, "only %zu of 20,000 random texts have a tree\n", trees);
        failures++;
    }
}

int main(void)
{
    test_constructs();
    test_limits();
    test_random_texts();
    return failures > 0;
}
