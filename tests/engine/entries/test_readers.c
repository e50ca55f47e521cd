/*
 * test_readers.c - how each format is cut into entries.
 *
 * A tree is written on one line. Each node has a letter for its kind (line, heading, element, member
 * or record), and its head in <>, with | for a line end. Then follows =VALUE for a scalar, ? if it
 * holds nothing yet, or its children: {members}, [elements] or (lines).
 */
#include "engine/entries/entries.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define INVALID "invalid"

struct row {
    const char *text, *tree;
};

static void write_node(const struct st_node *node, struct st_buf *out)
{
    static const char kinds[] = {
        [ST_NODE_LINE] = 'l',   [ST_NODE_HEADING] = 'h', [ST_NODE_ELEMENT] = 'e',
        [ST_NODE_MEMBER] = 'm', [ST_NODE_RECORD] = 'r',
    };
    static const char brackets[][3] = {
        [ST_HOLDS_LINES] = "()", [ST_HOLDS_MEMBERS] = "{}", [ST_HOLDS_ELEMENTS] = "[]"};

    st_buf_printf(out, "%c<", kinds[node->kind]);
    for (size_t i = 0; i < node->head.n; i++)
        st_buf_add(out, node->head.p[i] == '\n' ? "|" : &node->head.p[i], 1);
    st_buf_add_char(out, '>');
    if (node->value.n > 0)
        st_buf_printf(out, "=%.*s", (int)node->value.n, node->value.p);
    if (node->holds == ST_HOLDS_NOTHING)
        st_buf_add_char(out, '?');
    if (node->first == NULL)
        return;

    st_buf_add_char(out, brackets[node->holds][0]);
    for (const struct st_node *child = node->first; child != NULL; child = child->next) {
        write_node(child, out);
        st_buf_add(out, child->next != NULL ? " " : &brackets[node->holds][1], 1);
    }
}

static void check_rows(enum st_format format, const struct row *rows)
{
    for (const struct row *row = rows; row->text != NULL; row++) {
        ST_AUTO(st_entries_release)
        struct st_entries tree = st_entries_read(format, st_str_of(row->text));
        ST_AUTO(st_buf_release) struct st_buf written = st_buf_new();
        if (tree.is_valid)
            write_node(tree.root, &written);
        assert_string_equal(tree.is_valid ? st_buf_text(&written) : INVALID, row->tree);
        assert_true(!tree.is_valid || st_str_equal(tree.root->source, st_str_of(row->text)));
    }
}

static void test_yaml_mappings(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"", "m<>?"},
        {"---\n\n", "m<---|>?"},
        {"# soon\n", "m<>{l<# soon|>}"},
        {"%YAML 1.1\n---\na: 1\n", "m<%YAML 1.1|---|>{m<a: 1|>=1}"},
        {"näme: \"é x\" # c\nb: 'y'\r\n", "m<>{m<näme: \"é x\" # c|>=é x m<b: 'y'\r|>=y}"},
        {"a:\nb: []\nc: {}\nd: ~\n", "m<>{m<a:|>? m<b: []|>? m<c: {}|>? m<d: ~|>=~}"},
        {"a: &x\n  b: !!str 1\nc: *x\n", "m<>{m<a: &x|>{m<  b: !!str 1|>} m<c: *x|>}"},
        {"a: [1,\n  2\n]\nb: one\n  two\n", "m<>{m<a: [1,|  2|]|> m<b: one|  two|>}"},
        {"? a\n: - 1\n? b\n", "m<>{m<? a|: - 1|> m<? b|>?}"},

        /* A comment goes with the entry below it, unless it is a part of a scalar. */
        {"a:\n  # 1\n  b: 1\n  # 2\n\nc: 1\n  # 3\n\n",
         "m<>{m<a:|>{l<  # 1|> m<  b: 1|>=1} l<  # 2|> m<c: 1|>=1 l<  # 3|>}"},
        {"a: |\n  # 1\n\n# 2\nb: \"\n  # 3\"\n", "m<>{m<a: ||  # 1|> l<# 2|> m<b: \"|  # 3\"|>}"},
        {"a: |+\n  x\n\nb: 1\n", "m<>{m<a: |+|  x||> m<b: 1|>=1}"},
        {0},
    };
    check_rows(ST_FORMAT_YAML, rows);
}

static void test_yaml_sequences(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"a:\n- x\n-\n- - y\n  - z\n", "m<>{m<a:|>[e<- x|>=x e<-|> e<- - y|  - z|>]}"},
        {"- x\n# 1\n-\n  # 2\n  y\n", "m<>[e<- x|>=x l<# 1|> e<-|  # 2|  y|>=y]"},
        {"- job: mail\n  state: open\n", "m<>[e<- job: mail|  state: open|>]"},
        {"- id: 1\n  a: x\n-\n  id: 2\n", "m<>[r<- id: 1|>{m<  a: x|>=x} r<-|>{m<  id: 2|>=2}]"},
        {"- to:\n  - ida\n  uuid: 1\n", "m<>[r<- to:|  - ida|>{m<  uuid: 1|>=1}]"},
        {"- {id: 1}\n- id: [2]\n- id:\n", "m<>[e<- {id: 1}|> e<- id: [2]|> e<- id:|>]"},
        {"- id: 1\n  a: x\n- id: '1'\n", "m<>[e<- id: 1|  a: x|> e<- id: '1'|>]"},
        {0},
    };
    check_rows(ST_FORMAT_YAML, rows);
}

static void test_yaml_that_is_not_cut(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"{a: 1,\n b: 2}\n", "m<{a: 1,| b: 2}|>"},
        {"a: 1\n---\nb: 2\n", "m<a: 1|---|b: 2|>"},
        {"a: 1\n...\n", "m<a: 1|...|>"},
        {"a: 1\rb: 2\nc: 3\n", "m<a: 1\rb: 2|c: 3|>"},
        {"a: [\n", INVALID},
        {"a: 1\n b: 2\n", INVALID},
        {"a: \xff\n", INVALID},
        {"a: *x\nb: &x 1\n", INVALID},
        {"a: &x 1\n---\nb: *x\n", INVALID},
        {0},
    };
    check_rows(ST_FORMAT_YAML, rows);
}

static struct st_entries read_yaml(const struct st_buf *text)
{
    return st_entries_read(ST_FORMAT_YAML, st_buf_str(text));
}

static void test_yaml_aliases_are_not_expanded(void **state)
{
    (void)state;
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_printf(&text, "k0: &a0 x\n");
    for (int i = 1; i <= 100; i++)
        st_buf_printf(&text, "k%d: &a%d [*a%d, *a%d]\n", i, i, i - 1, i - 1);

    ST_AUTO(st_entries_release) struct st_entries tree = read_yaml(&text);
    assert_true(tree.is_valid);
    assert_int_equal(tree.count, 102);
}

static void test_yaml_depth_is_limited(void **state)
{
    (void)state;
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (int depth = 0; depth < 100; depth++)
        st_buf_printf(&text, "%*sa:\n", depth, "");
    ST_AUTO(st_entries_release) struct st_entries deep = read_yaml(&text);
    assert_true(deep.is_valid);
    assert_in_range(deep.count, ST_NODE_DEPTH_MAX - 1, ST_NODE_DEPTH_MAX + 1);

    for (int depth = 100; depth < 200; depth++)
        st_buf_printf(&text, "%*sa:\n", depth, "");
    ST_AUTO(st_entries_release) struct st_entries deeper = read_yaml(&text);
    assert_false(deeper.is_valid);
}

static void test_csv(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"", "m<>"},
        {"\njob,state\n\nmail,open\n\n", "m<>(l<job,state|>(l<mail,open|>))"},
        {"job;ID\nmail, post;1\nrent;\n", "m<>(l<job;ID|>(r<mail, post;1|> l<rent;|>))"},
        {"id\t2024\r\n1\t\r\n", "m<>(l<id\t2024\r|>(r<1\t\r|>))"},
        {"id,a\n1,\"x,\n\n\"\"y\"\"\"\n2,5\" disk\n",
         "m<>(l<id,a|>(r<1,\"x,||\"\"y\"\"\"|> r<2,5\" disk|>))"},
        {"id,a\n1,x\n\"1\",y\n", "m<>(l<id,a|>(l<1,x|> l<\"1\",y|>))"},

        /* These have no header. */
        {"2024-05-04,\"a;b;c\"\n2024-05-05,d\n", "m<>(l<2024-05-04,\"a;b;c\"|> l<2024-05-05,d|>)"},
        {"rent,-$5\nmail,\n", "m<>(l<rent,-$5|> l<mail,|>)"},
        {"ida\nolaf\n", "m<>(l<ida|> l<olaf|>)"},

        {"a,b\n1,\"x\n", INVALID},
        {"a,b\n1,2,3\n", INVALID},
        {"Jobs\na,b\n1,2\n", INVALID},
        {0},
    };
    check_rows(ST_FORMAT_CSV, rows);
}

static void test_duplicates_are_noticed(void **state)
{
    (void)state;
    static const struct {
        const char *path, *text;
        bool has_duplicates;
    } rows[] = {
        {"a.yaml", "a: 1\nb:\n  a: 1\n", false},
        {"a.yaml", "a: 1\n\"a\": 2\n", true},
        {"a.yaml", "- a: 1\n  id: 1\n  a: 2\n", true},
        {"a.md", "---\na: 1\na: 2\n---\n", true},
        {"a.json", "{\"é\": 1, \"\\u00e9\": 2}\n", true},
        {"a.jsonl", "{\"id\": 1}\n{\"id\": 1, \"a\": 2}\n", true},
        {"a.csv", "id,a\n1,x\n2,x\n", false},
        {"a.csv", "id,a\n1,x\n 1 ,y\n", true},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        ST_AUTO(st_entries_release)
        struct st_entries tree =
            st_entries_read(st_format_of(rows[i].path), st_str_of(rows[i].text));
        assert_true(tree.is_valid);
        assert_int_equal(tree.has_duplicates, rows[i].has_duplicates);
    }
}

static void test_json(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"{\"a\": \"x\", \"b\": {\"c\": 1.50}}\n",
         "m<{>{m<\"a\": \"x\">=x m<\"b\": {>{m<\"c\": 1.50>=1.50}}"},
        {"[{\"id\": 1}, {\"a\": 1}, [2]]\n", "m<[>[r<{>{m<\"id\": 1>=1} e<{\"a\": 1}> e<[2]>]"},
        {"[{\"id\": 1}, {\"id\": 1}]\n", "m<[>[e<{\"id\": 1}> e<{\"id\": 1}>]"},
        {"{\"a\": 1,}\n", INVALID},
        {0},
    };
    check_rows(ST_FORMAT_JSON, rows);

    static const struct row lines[] = {
        {"{\"a\": 1}\n\n[2]\n", "m<>(l<{\"a\": 1}|> l<[2]|>)"},
        {"{\"a\":\n1}\n", INVALID},
        {0},
    };
    check_rows(ST_FORMAT_JSON_LINES, lines);
}

static void test_markdown(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"# T\n## A\nx\n\n## B\n", "m<>(h<# T|>(h<## A|>(l<x|>) h<## B|>))"},
        {"- a\n  - b\n    c\n- d\n", "m<>(l<- a|>(l<  - b|>(l<    c|>)) l<- d|>)"},
        {"Done:\n- a\n\nx\n", "m<>(l<Done:|>(l<- a|>) l<x|>)"},
        {"```\n# a\n\n```\nx\n", "m<>(l<```|# a||```|> l<x|>)"},
        {"| a |\n|---|\n| 1 |\n", "m<>(l<| a |||---||>(l<| 1 ||>))"},
        {"## A\nx\n§\ny\n---\nz\n", "m<>(h<## A|>(l<x|>) l<y|> l<z|>)"},
        {"---\na: 1\nb:\n- x\n---\ny\n", "m<>(m<---|>{m<a: 1|>=1 m<b:|>[e<- x|>=x]} l<y|>)"},
        {"--- \na: 1\n--- \n", "m<>(m<--- |>{m<a: 1|>=1})"},
        {"---\na: [\n---\ny\n", "m<>(m<---|a: [|---|> l<y|>)"},
        {0},
    };
    check_rows(ST_FORMAT_MARKDOWN, rows);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_yaml_mappings),
        cmocka_unit_test(test_yaml_sequences),
        cmocka_unit_test(test_yaml_that_is_not_cut),
        cmocka_unit_test(test_yaml_aliases_are_not_expanded),
        cmocka_unit_test(test_yaml_depth_is_limited),
        cmocka_unit_test(test_csv),
        cmocka_unit_test(test_duplicates_are_noticed),
        cmocka_unit_test(test_json),
        cmocka_unit_test(test_markdown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
