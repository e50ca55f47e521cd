/*
 * jsonl_import.c - our own exchange format: one JSON object per line
 * (docs/reference/import-export.md).
 *
 *   {"entity":E,"attribute":A,"value":V | "link":TARGET,"kind":"value"|"member"}
 *   {"counter":NAME,"total":N}
 *   {"strata_exchange":1}
 *
 * "time" and "agent" may stand in a fact or a counter and are not kept. A note names any other
 * key.
 */
#include "actions/import_export/import.h"

static void keys_check(struct import *im, json_t *o, const char *const *known)
{
    const char *key;
    json_t *value;
    json_object_foreach(o, key, value)
    {
        size_t i = 0;
        while (known[i] != NULL && !import_is_word(key, known[i]))
            i++;
        if (known[i] == NULL)
            import_note(im, "the key \"%.100s\" is left out", key);
    }
}

static void read_counter(struct import *im, json_t *o)
{
    static const char *const known[] = {"counter", "total", "time", "agent", NULL};
    keys_check(im, o, known);
    strata_op op = {.kind = STRATA_COUNT, .entity = import_string(im, o, "counter")};
    if (!import_integer(import_member(o, "total"), &op.delta))
        import_fail(im, STRATA_INVALID, "\"total\" has to be a whole number");
    import_add(im, im->line, &op);
}

static void read_fact(struct import *im, json_t *o)
{
    static const char *const known[] = {"entity", "attribute", "value", "link",
                                        "kind",   "time",      "agent", NULL};
    keys_check(im, o, known);
    strata_op op = {.kind = STRATA_SET, .entity = import_string(im, o, "entity")};
    op.attribute = import_string(im, o, "attribute");
    const char *value = import_string(im, o, "value"), *link = import_string(im, o, "link");
    if (op.entity == NULL || op.attribute == NULL || (value != NULL) == (link != NULL))
        import_fail(im, STRATA_INVALID,
                    "a fact needs \"entity\", \"attribute\", and either \"value\" or \"link\"");
    op.link = link != NULL;
    op.value = op.link ? link : value;
    op.value_size = st_str_of(op.value).n;
    const char *kind = import_string(im, o, "kind");
    if (import_is_word(kind, "member"))
        op.kind = STRATA_ADD;
    else if (kind != NULL && !import_is_word(kind, "value"))
        import_fail(im, STRATA_INVALID, "\"kind\" is either \"value\" or \"member\"");
    import_add(im, im->line, &op);
}

static void read_object(struct import *im, json_t *o)
{
    const json_t *version = json_object_get(o, "strata_exchange");
    if (version == NULL && import_member(o, "counter") != NULL)
        read_counter(im, o);
    else if (version == NULL)
        read_fact(im, o);
    else if (json_integer_value(version) != IMPORT_JSONL_VERSION)
        import_fail(im, STRATA_INVALID,
                    "another version of the exchange format; this program reads version %d",
                    IMPORT_JSONL_VERSION);
}

int import_parse_jsonl(struct import *im, const char *text, size_t n)
{
    return import_records(im, (struct st_str){text, n}, read_object);
}
