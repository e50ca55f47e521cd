/*
 * items_parse.c - reads the facts of an items.json. See items.h.
 *
 * Agents write these files by hand, after a description in their prompt. So keys have several
 * spellings, an id may be missing or used twice, and an object may enclose the list.
 */
#include "actions/import_export/items.h"

#include "actions/import_export/knowledge_graph.h"
#include "base/os/file_io.h"
#include "base/pure/date.h"
#include "base/util/text_encoding.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

static const char *const list_keys[] = {"facts", "items", NULL};
static const char *const text_keys[] = {"fact", "content", "text", NULL};
static const char *const category_keys[] = {"category", "type", NULL};
static const char *const date_keys[] = {"timestamp", "date",       "ts", "created",
                                        "createdAt", "created_at", NULL};
static const char *const successor_keys[] = {"supersededBy", "superseded_by", NULL};
static const char *const predecessor_keys[] = {"supersedes", NULL};
static const char *const related_keys[] = {"relatedEntities", "related_entities", "related", NULL};

static const char *const ended_words[] = {"superseded", "superceded", "historical", "archived",
                                          "inactive",   "outdated",   "obsolete",   "deprecated",
                                          "expired",    "retracted",  NULL};

/* A number of seconds since 1970 is smaller until the year 5138; a larger one has milliseconds. */
#define SECONDS_MAX     INT64_C(100000000000)
#define SECONDS_PER_DAY 86400

void items_release(struct items *items)
{
    import_release(&items->im);
    free(items->facts);
}

/* --- recognising ------------------------------------------------------------------------------ */

static bool has_key(struct st_str text, const char *key)
{
    size_t size = strlen(key);
    for (st_take_until(&text, '"'); text.n > size; st_take_until(&text, '"')) {
        if (strncasecmp(text.p, key, size) != 0 || text.p[size] != '"')
            continue;

        struct st_str after = st_text_from(text, size + 1);
        while (st_take_text(&after, " "))
            continue;
        if (st_text_starts(after, ":"))
            return true;
    }
    return false;
}

bool items_recognise(struct st_str start)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = st_text_trim(st_text_decode(start, &form, &store), " \t\r\n");
    if (!st_text_starts(text, "[") && !st_text_starts(text, "{") && !st_text_starts(text, "//"))
        return false;

    /* Facts of other formats, and tasks, may have further keys of any name. */
    bool is_other = has_key(text, "attribute") || has_key(text, "entityType");
    bool may_be_task = has_key(text, "title");
    bool has_text = has_key(text, "fact");
    bool has_successor = has_key(text, "supersededBy") || has_key(text, "superseded_by");
    if (may_be_task)
        return !is_other && has_text && has_successor;
    return !is_other && (has_text || has_successor);
}

struct st_str items_entity_name(struct st_str path)
{
    path = st_text_trim(path, " /");
    size_t start = path.n, slash_count = 0;
    for (; start > 0; start--) {
        slash_count += path.p[start - 1] == '/';
        if (slash_count == 2)
            break;
    }
    return st_text_from(path, start);
}

/* --- fields ----------------------------------------------------------------------------------- */

/* The first of the keys that the object has; else the first of all. */
static const char *key_in(json_t *o, const char *const *keys)
{
    for (size_t i = 0; keys[i] != NULL; i++)
        if (import_member(o, keys[i]) != NULL)
            return keys[i];
    return keys[0];
}

/* Without spaces around it, and owned by the import. NULL if it is missing or empty. */
static const char *field(struct import *im, json_t *o, const char *key)
{
    struct st_str text = st_text_trim(st_str_of(import_string(im, o, key)), " \t\r\n");
    return text.n > 0 ? import_keep(im, text) : NULL;
}

/* The ids of other facts, with commas between them; NULL: none. */
static const char *reference(struct import *im, json_t *o, const char *const *keys)
{
    const char *key = key_in(o, keys);
    json_t *value = import_member(o, key);
    if (json_is_false(value))
        return NULL;
    if (!json_is_array(value)) {
        const char *id = field(im, o, key);
        return import_is_word(id, "null") || import_is_word(id, "none") ? NULL : id;
    }

    ST_AUTO(st_buf_release) struct st_buf ids = st_buf_new();
    for (size_t i = 0; i < json_array_size(value); i++) {
        const json_t *id = json_array_get(value, i);
        if (i > 0)
            st_buf_add_text(&ids, ", ");
        if (json_is_string(id))
            st_buf_add_text(&ids, json_string_value(id));
        else if (json_is_integer(id))
            st_buf_add_i64(&ids, json_integer_value(id));
        else
            import_fail(im, STRATA_INVALID, "\"%s\" has to list ids", key);
    }
    import_allocated(im, !ids.failed);
    return ids.n > 0 ? import_keep(im, st_buf_str(&ids)) : NULL;
}

static const char *date_of(struct import *im, json_t *o)
{
    const char *key = key_in(o, date_keys);
    const json_t *value = import_member(o, key);
    if (!json_is_number(value)) {
        const char *date = field(im, o, key);
        return date != NULL ? date : "";
    }

    double number = json_number_value(value);
    double seconds = number > (double)SECONDS_MAX ? number / 1000 : number;
    if (seconds < 0 || seconds > (double)SECONDS_MAX) {
        import_fail(im, STRATA_INVALID, "\"%s\" is no date; write it as \"2026-04-01\"", key);
        return "";
    }
    /* A year, or 20260401, would be a day of 1970. */
    if (seconds < 365.0 * SECONDS_PER_DAY && json_is_integer(value))
        return field(im, o, key);

    char text[64];
    struct st_date d = st_date_of((int64_t)seconds / SECONDS_PER_DAY);
    (void)snprintf(text, sizeof text, "%04" PRId64 "-%02" PRId64 "-%02" PRId64, d.year, d.month,
                   d.day);
    return import_keep(im, st_str_of(text));
}

static bool is_ended(const char *status)
{
    for (size_t i = 0; ended_words[i] != NULL; i++)
        if (import_is_word(status, ended_words[i]))
            return true;
    return false;
}

/* "TEXT (category, status, date)", without the parts that are missing. */
static void make_value(struct st_buf *value, const char *text, const char *const labels[3])
{
    size_t label_count = 0;
    st_buf_add_text(value, text);
    for (size_t i = 0; i < 3; i++) {
        if (st_str_of(labels[i]).n == 0)
            continue;
        st_buf_add_text(value, label_count++ == 0 ? " (" : ", ");
        st_buf_add_text(value, labels[i]);
    }
    if (label_count > 0)
        st_buf_add_char(value, ')');
}

/* --- one fact --------------------------------------------------------------------------------- */

/* The scopes of items.ids. For an id, USES counts the facts that had to get another. */
enum { FACTS, USES };

static struct items_fact *fact_with_id(const struct items *items, struct st_str id)
{
    size_t number = st_map_get(&items->ids, FACTS, id);
    return number > 0 ? &items->facts[number - 1] : NULL;
}

/* The attribute of a fact. Each import of the file has to find the same one, so a missing id is
 * made from the text. */
static const char *attribute_for(struct items *items, const char *id, const char *text,
                                 struct st_str value)
{
    struct import *im = &items->im;
    char made[STRATA_NAME_SIZE_MAX + 32];
    if (id == NULL) {
        (void)snprintf(made, sizeof made, "fact-%08" PRIx32,
                       (uint32_t)st_checksum(text, strlen(text)));
        id = import_keep(im, st_str_of(made));
    }

    const struct items_fact *earlier = fact_with_id(items, st_str_of(id));
    bool is_free = earlier == NULL && strcmp(id, ITEMS_RELATED) != 0;
    if (is_free || (earlier != NULL && st_str_equal(st_str_of(im->ops[earlier->op].value), value)))
        return id;

    size_t *uses = st_map_at(&items->ids, USES, st_str_of(id));
    do
        (void)snprintf(made, sizeof made, "%.*s.%zu", STRATA_NAME_SIZE_MAX, id, ++*uses + 1);
    while (fact_with_id(items, st_str_of(made)) != NULL);
    import_note(im, "an id of %s is used twice; the later fact is called %.80s", items->entity,
                made);
    return import_keep(im, st_str_of(made));
}

static void add_link(struct items *items, const json_t *related)
{
    struct import *im = &items->im;
    if (!json_is_string(related)) {
        import_fail(im, STRATA_INVALID, "\"relatedEntities\" has to list names, in quotes");
        return;
    }

    char buffer[GRAPH_ENTITY_SIZE];
    const char *name = import_keep(im, items_entity_name(st_str_of(json_string_value(related))));
    strata_op op = {.kind = STRATA_ADD,
                    .entity = items->entity,
                    .attribute = ITEMS_RELATED,
                    .value = graph_entity(name, buffer),
                    .link = true};
    op.value_size = strlen(op.value);
    if (op.value_size > 0)
        import_add(im, im->line, &op);
}

static void add_links(struct items *items, json_t *o)
{
    const json_t *related = import_member(o, key_in(o, related_keys));
    if (related != NULL && !json_is_array(related))
        add_link(items, related);
    for (size_t i = 0; items->im.code == STRATA_OK && i < json_array_size(related); i++)
        add_link(items, json_array_get(related, i));
}

static void keep_fact(struct items *items, struct items_fact fact, const char *attribute)
{
    struct import *im = &items->im;
    if (!st_grow(&items->facts, &items->cap, items->count + 1, sizeof fact)) {
        import_allocated(im, false);
        return;
    }

    items->facts[items->count++] = fact;
    struct items_fact *earlier = fact_with_id(items, st_str_of(attribute));
    if (earlier != NULL)
        earlier->repeated = true;
    *st_map_at(&items->ids, FACTS, st_str_of(attribute)) = items->count;
}

static void read_fact(struct items *items, json_t *o)
{
    struct import *im = &items->im;
    const char *text = field(im, o, key_in(o, text_keys));
    if (text == NULL) {
        import_fail(im, STRATA_INVALID, "\"fact\" is missing or empty");
        return;
    }

    const char *status = field(im, o, "status");
    struct items_fact fact = {.op = im->count};
    fact.date = date_of(im, o);
    fact.successor = reference(im, o, successor_keys);
    fact.predecessor = reference(im, o, predecessor_keys);
    fact.superseded =
        is_ended(status) || fact.successor != NULL || json_is_false(import_member(o, "active"));

    /* A word such as "pending" says something of its own, so it stays. */
    bool is_usual = import_is_word(status, "active") || import_is_word(status, "superseded");
    const char *labels[] = {field(im, o, key_in(o, category_keys)), is_usual ? NULL : status,
                            fact.date};
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    make_value(&value, text, labels);
    const char *id = field(im, o, "id");
    if (!import_allocated(im, !value.failed) || im->code != STRATA_OK)
        return;

    strata_op op = {.kind = STRATA_SET,
                    .entity = items->entity,
                    .attribute = attribute_for(items, id, text, st_buf_str(&value)),
                    .value = value.p,
                    .value_size = value.n};
    if (import_add(im, im->line, &op) == STRATA_OK)
        add_links(items, o);
    if (im->code != STRATA_OK)
        return;

    fact.link_count = im->count - fact.op - 1;
    keep_fact(items, fact, op.attribute);
}

/* --- one file --------------------------------------------------------------------------------- */

static void read_record(struct import *im, json_t *o)
{
    struct items *items = (struct items *)im; /* its first member */
    const json_t *list = import_member(o, key_in(o, list_keys));
    if (!json_is_array(list) || import_member(o, "fact") != NULL) {
        read_fact(items, o);
        return;
    }

    for (size_t i = 0; im->code == STRATA_OK && i < json_array_size(list); i++) {
        read_fact(items, json_array_get(list, i));

        /* All facts of an enclosing object have its line. */
        size_t used = strlen(im->error);
        if (im->code != STRATA_OK)
            (void)snprintf(im->error + used, sizeof im->error - used, " (fact %zu)", i + 1);
        import_record_end(im, im->line, im->line);
    }
}

static void supersede_predecessors(struct items *items, const struct items_fact *fact)
{
    for (struct st_str ids = st_str_of(fact->predecessor); ids.n > 0;) {
        struct items_fact *old = fact_with_id(items, st_line_trim(st_take_until(&ids, ',')));
        if (old == NULL || old == fact || old->successor != NULL)
            continue;
        old->superseded = true;
        old->successor = items->im.ops[fact->op].attribute;
    }
}

static int oldest_first(const void *a, const void *b)
{
    const struct items_fact *x = a, *y = b;
    int order = strcmp(x->date, y->date);
    return order != 0 ? order : (x->op > y->op) - (x->op < y->op);
}

int items_parse(struct items *items, const char *entity, struct st_str bytes)
{
    struct import *im = &items->im;
    char buffer[GRAPH_ENTITY_SIZE];
    size_t first = items->count;
    items->entity = import_keep(im, st_str_of(graph_entity(entity, buffer)));

    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = st_text_decode(bytes, &form, &store);
    im->line = form.bad_line;
    if (form.bad_line != 0 && !im->skip_broken)
        return import_fail(im, STRATA_INVALID, "this line %s", st_text_problem(&form));
    im->line = 0;
    if (import_allocated(im, !store.failed))
        import_records(im, text, read_record);

    for (size_t i = first; i < items->count; i++)
        supersede_predecessors(items, &items->facts[i]);
    if (items->count > first)
        qsort(items->facts + first, items->count - first, sizeof *items->facts, oldest_first);

    import_allocated(im, st_map_release(&items->ids));
    items->ids = (struct st_map){0};
    return im->code;
}
