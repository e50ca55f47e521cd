/* entry_order.c - see entry_order.h. */
#include "engine/entries/entry_order.h"

/* A sum does not depend on the order. */
static uint64_t sum_children(const struct st_node *parent, uint64_t parents_hash)
{
    uint64_t sum = 0, paragraph = 0;
    for (const struct st_node *node = parent->first; node != NULL; node = node->next) {
        uint64_t head = st_hash_text(node->head);
        if (!node->continues)
            paragraph = head;

        uint64_t hash = st_hash_both(parents_hash, st_hash_both(paragraph, head));
        sum += hash + sum_children(node, hash);
    }
    return sum;
}

static bool sum_entries(enum st_format format, struct st_str text, uint64_t *out)
{
    struct st_entries tree = st_entries_read(format, text);
    bool is_read = tree.is_valid && !tree.failed;
    if (is_read)
        *out = st_hash_text(tree.root->head) + sum_children(tree.root, 0);
    st_entries_release(&tree);
    return is_read;
}

bool st_differ_only_in_order(enum st_format format, struct st_str a, struct st_str b)
{
    uint64_t of_a = 0, of_b = 0;
    return a.n == b.n && sum_entries(format, a, &of_a) && sum_entries(format, b, &of_b) &&
           of_a == of_b;
}

bool st_has_lines_in_order(struct st_str text, struct st_str part)
{
    while (part.n > 0) {
        struct st_str wanted = st_take_until(&part, '\n');
        bool is_found = false;
        while (!is_found && text.n > 0)
            is_found = st_str_equal(st_take_until(&text, '\n'), wanted);
        if (!is_found)
            return false;
    }
    return true;
}
