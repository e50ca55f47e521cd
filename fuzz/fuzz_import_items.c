/*
 * fuzz_import_items.c - any bytes as an items.json. What is accepted has to be within the limits of
 * strata.h, with one attribute for each fact; what is refused has to say why.
 */
#include "fuzz_import.h"

#include "actions/import_export/items.h"

static void check_facts(const struct items *items)
{
    struct st_map attributes = {0};
    size_t op_count = 0;
    for (size_t i = 0; i < items->count; i++) {
        const struct items_fact *fact = &items->facts[i];
        const strata_op *op = &items->im.ops[fact->op];
        for (size_t k = 0; k <= fact->link_count; k++) {
            fuzz_op(&op[k]);
            if (op[k].link != (k > 0))
                abort();
        }
        op_count += 1 + fact->link_count;

        size_t *uses = st_map_at(&attributes, 0, st_str_of(op->attribute));
        *uses += !fact->repeated;
        if (*uses > 1 || strcmp(op->attribute, ITEMS_RELATED) == 0)
            abort();
    }
    if (op_count != items->im.count)
        abort();
    (void)st_map_release(&attributes);
}

static void parse(struct st_str bytes, bool skip_broken)
{
    struct items items = {.im.skip_broken = skip_broken};
    if (items_parse(&items, "people/ann", bytes) == STRATA_OK)
        check_facts(&items);
    else if (items.im.error[0] == '\0')
        abort();
    items_release(&items);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str text = {(const char *)bytes, n};
    (void)items_recognise(text);
    parse(text, false);
    parse(text, true);
    return 0;
}
