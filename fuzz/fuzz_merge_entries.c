/*
 * fuzz_merge_entries.c - a digit for the format, then the base and both sides of a merge, with a byte
 * 0x1e between them.
 *
 * The texts are merged by each number of the rules, and as those of independent sides. A reader covers each byte of its text once. If only one side has changed, that side is the result.
 * If the texts are valid and have no key twice, the same holds for the result. jansson judges JSON.
 */
#include "engine/entries/text_merge.h"

#include <jansson.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static const char *skip_part(const char *at, struct st_str part)
{
    ST_ASSERT(part.n == 0 || part.p == at);
    return at + part.n;
}

/* Returns where the node ends. */
static const char *check_node(const struct st_node *node, const char *start)
{
    const char *at = skip_part(start, node->head);
    for (const struct st_node *child = node->first; child != NULL; child = child->next)
        at = check_node(child, skip_part(at, child->lead));
    at = skip_part(at, node->tail);

    ST_ASSERT(skip_part(start, node->source) == at);
    ST_ASSERT(node->parent == NULL || node->head.n > 0);
    return at;
}

static bool is_strict_json(struct st_str text)
{
    json_t *value = json_loadb(text.p, text.n, JSON_DECODE_ANY | JSON_REJECT_DUPLICATES, NULL);
    bool is_read = value != NULL;
    json_decref(value);
    return is_read;
}

/* Checks the reader, and returns whether the text is valid, and has no key twice. */
static bool is_sound(enum st_format format, struct st_str text)
{
    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(format, text);
    if (tree.is_valid && text.n > 0)
        ST_ASSERT(check_node(tree.root, text.p) == text.p + text.n);
    if (format == ST_FORMAT_JSON)
        return is_strict_json(text);

    /* Prose shows both versions of a row, with their one id. */
    bool has_rows = format == ST_FORMAT_JSON_LINES || format == ST_FORMAT_CSV;
    return tree.is_valid && (has_rows || !tree.has_duplicates);
}

static void check_one_change(struct st_merge_input input, int unchanged, int changed)
{
    input.texts[unchanged] = input.texts[ST_BASE];
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    ST_ASSERT(st_str_equal(merged.text, input.texts[changed]) && merged.conflict_count == 0);
}

static struct st_buf take_text(struct st_str *rest)
{
    struct st_buf text = st_buf_new();
    st_buf_add_str(&text, st_take_until(rest, 0x1e));
    if (text.n > 0 && text.p[text.n - 1] != '\n')
        st_buf_add_char(&text, '\n');
    return text;
}

static void check_merge(struct st_merge_input input, bool are_sound)
{
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    ST_ASSERT(!merged.failed);
    ST_ASSERT(is_sound(input.format, merged.text) || !are_sound);
    ST_ASSERT(merged.rejection == NULL || merged.conflict_count == 1);

    input.proposal = ST_STR("");
    check_one_change(input, ST_A, ST_B);
    check_one_change(input, ST_B, ST_A);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    if (n == 0 || bytes[0] < '0' || bytes[0] > '0' + ST_FORMAT_CSV)
        return 0;

    struct st_str rest = {(const char *)bytes + 1, n - 1};
    ST_AUTO(st_buf_release)
    struct st_buf base = take_text(&rest), a = take_text(&rest), b = take_text(&rest);
    struct st_merge_input input = {
        .format = (enum st_format)(bytes[0] - '0'),
        .texts = {st_buf_str(&base), st_buf_str(&a), st_buf_str(&b)},
        .saved_ms = {0, 1800000000000, 1800000000001},
        .proposal = rest,
    };
    if (rest.n > 0 && rest.p[rest.n - 1] != '\n')
        input.proposal = ST_STR("");

    bool are_sound = is_sound(input.format, input.texts[ST_BASE]) || base.n == 0;
    are_sound = is_sound(input.format, input.texts[ST_A]) && are_sound;
    are_sound = is_sound(input.format, input.texts[ST_B]) && are_sound;
    check_merge(input, are_sound);
    input.rules = ST_RULES_CURRENT;
    check_merge(input, are_sound);
    input.are_independent = true;
    check_merge(input, are_sound);
    return 0;
}
