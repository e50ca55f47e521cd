/*
 * beads.c - issues as the tracker beads keeps them, one JSON object a line:
 *
 *   {"id":..,"title":..,"description":..,"status":..,"priority":..,"dependencies":
 *    [{"issue_id":..,"depends_on_id":..,"type":..}],...}
 *
 * id is the task's key, description its data. closed is done, tombstone cancelled, any other status
 * but open holds the task. Of dependencies blocks and blocked-by are what it waits for,
 * parent-child is its parent, the others links of their own kind. Everything but id, title,
 * description and priority is kept as it is, so that it can be given back.
 */
#include "formats/export.h"

#include <stdlib.h>
#include <string.h>

static const char *state_of(const char *status)
{
    if (strcmp(status, "open") == 0)
        return NULL;
    if (strcmp(status, "closed") == 0)
        return "done";
    return strcmp(status, "tombstone") == 0 ? "cancelled" : status;
}

static const char *text_field(json_t *o, const char *name)
{
    return json_string_value(json_object_get(o, name));
}

static bool is_blocking(const char *type)
{
    return strcmp(type, "blocks") == 0 || strcmp(type, "blocked-by") == 0;
}

static void read_links(struct import *im, json_t *list, strata_task_item *item)
{
    size_t count = json_array_size(list);
    struct strata_task_link *links = st_arena_take(&im->texts, count * sizeof *links);
    if (!import_allocated(im, links != NULL))
        return;
    item->links = links;
    for (size_t i = 0; i < count; i++) {
        json_t *one = json_array_get(list, i);
        const char *type = import_keep(im, st_str_of(text_field(one, "type")));
        const char *on = import_keep(im, st_str_of(text_field(one, "depends_on_id")));
        if (type[0] == '\0' || on[0] == '\0')
            import_fail(im, STRATA_INVALID, "a dependency needs \"type\" and \"depends_on_id\"");
        else if (strcmp(type, "parent-child") == 0 && item->parent == NULL)
            item->parent = on;
        else
            links[item->link_count++] =
                (struct strata_task_link){is_blocking(type) ? "depends" : type, on};
    }
}

/* Moves a string out of the object. Returns NULL, and leaves the field, if it is empty or no
 * string. */
static const char *take_text(struct import *im, json_t *o, const char *name)
{
    struct st_str text = st_str_of(text_field(o, name));
    if (text.n == 0)
        return NULL;
    const char *copy = import_keep(im, text);
    (void)json_object_del(o, name);
    return copy;
}

static void read_issue(struct import *im, json_t *o)
{
    strata_task_item item = {.priority = STRATA_PRIORITY_NONE};
    const char *status = text_field(o, "status");
    json_t *priority = json_object_get(o, "priority");
    item.key = take_text(im, o, "id");
    item.title = take_text(im, o, "title");
    if (item.key == NULL || item.title == NULL)
        import_fail(im, STRATA_INVALID, "an issue needs \"id\" and \"title\"");
    item.state = status != NULL ? state_of(import_keep(im, st_str_of(status))) : NULL;
    item.data = take_text(im, o, "description");
    item.data_size = st_str_of(item.data).n;
    if (item.data_size > STRATA_VALUE_SIZE_MAX)
        import_fail(im, STRATA_LIMIT, "the description has more than %d bytes",
                    STRATA_VALUE_SIZE_MAX);
    if (json_is_integer(priority) && json_integer_value(priority) >= 0 &&
        json_integer_value(priority) <= 4) {
        item.priority = (int)json_integer_value(priority);
        (void)json_object_del(o, "priority");
    }
    read_links(im, json_object_get(o, "dependencies"), &item);
    char *rest = json_dumps(o, JSON_COMPACT | JSON_PRESERVE_ORDER);
    import_allocated(im, rest != NULL);
    item.imported = import_keep(im, st_str_of(rest));
    item.imported_size = strlen(item.imported);
    free(rest);
    import_add_task(im, &item);
}

int import_parse_beads(struct import *im, const char *bytes, size_t n)
{
    return import_records(im, (struct st_str){bytes, n}, read_issue);
}

/* --- giving back ------------------------------------------------------------------------------ */

static const char *key_of(const struct task_names *names, const char *id)
{
    const char *key = text_field(names->key_of_id, id);
    return key != NULL ? key : id; /* not here: what waits for it has at least its name */
}

/* The status that it came with, if it still means what the task is; else ours. */
static void put_status(json_t *o, const strata_task *t)
{
    const char *was = text_field(o, "status");
    bool open =
        !t->finished && (strcmp(t->state, "ready") == 0 || strcmp(t->state, "waiting") == 0 ||
                         strcmp(t->state, "deferred") == 0);
    const char *now = open ? "open" : strcmp(t->state, "claimed") == 0 ? "in_progress" : t->state;
    const char *meant = was != NULL ? state_of(was) : NULL;
    if (open && was == NULL && json_object_get(o, "status") != NULL)
        return; /* no word, so nothing that it could mean */
    if (was != NULL && strcmp(meant != NULL ? meant : "open", now) == 0)
        return;
    if (strcmp(now, "done") == 0 || strcmp(now, "cancelled") == 0 || strcmp(now, "failed") == 0)
        now = "closed";
    (void)json_object_set_new(o, "status", json_string(now));
}

/* Whether a link that the issue came with still holds. */
static bool still_linked(const strata_task *t, const struct task_names *names, const char *type,
                         const char *on, bool is_parent)
{
    if (is_parent)
        return t->parent[0] != '\0' && strcmp(key_of(names, t->parent), on) == 0;
    for (size_t i = 0; i < t->depends_count; i++)
        if (strcmp(key_of(names, t->depends[i]), on) == 0)
            return true;
    return !is_blocking(type);
}

static void add_link(json_t *list, const char *key, const char *on, const char *type)
{
    json_t *one;
    size_t i;
    json_array_foreach(list, i, one)
    {
        const char *had = text_field(one, "type"), *id = text_field(one, "depends_on_id");
        if (had != NULL && id != NULL && strcmp(id, on) == 0 &&
            (strcmp(had, type) == 0 || (is_blocking(had) && is_blocking(type))))
            return;
    }
    (void)json_array_append_new(
        list, json_pack("{s:s,s:s,s:s}", "issue_id", key, "depends_on_id", on, "type", type));
}

/* What it no longer waits for goes, what is new comes; so does its parent, the first of that
 * type. */
static void put_links(json_t *o, const strata_task *t, const char *key,
                      const struct task_names *names)
{
    json_t *list = json_object_get(o, "dependencies"), *kept = json_array(), *one;
    bool had_parent = false;
    size_t i;
    json_array_foreach(list, i, one)
    {
        const char *type = text_field(one, "type"), *on = text_field(one, "depends_on_id");
        bool named = type != NULL && on != NULL;
        bool is_parent = named && !had_parent && strcmp(type, "parent-child") == 0;
        had_parent = had_parent || is_parent;
        /* What is not here came with the issue, and stays with it. */
        if (!named || json_object_get(names->keys, on) == NULL ||
            still_linked(t, names, type, on, is_parent))
            (void)json_array_append(kept, one);
    }
    for (size_t k = 0; k < t->depends_count; k++)
        add_link(kept, key, key_of(names, t->depends[k]), "blocks");
    if (t->parent[0] != '\0')
        add_link(kept, key, key_of(names, t->parent), "parent-child");
    if (json_array_size(kept) > 0 || json_is_array(list))
        (void)json_object_set(o, "dependencies", kept);
    json_decref(kept);
}

json_t *task_beads_object(const strata_task *t, const struct task_names *names)
{
    json_t *rest = t->imported_size > 0 ? json_loadb(t->imported, t->imported_size, 0, NULL) : NULL;
    const char *key = key_of(names, t->id);
    json_t *o = json_pack("{s:s,s:s}", "id", key, "title", t->title);
    if (o == NULL)
        return NULL;
    (void)json_object_set_new(o, "priority", json_integer(t->priority));
    if (rest != NULL)
        (void)json_object_update(o, rest);
    if (t->data_size > 0)
        (void)json_object_set_new(o, "description", json_stringn(t->data, t->data_size));
    json_decref(rest);
    put_status(o, t);
    put_links(o, t, key, names);
    if (t->imported_size == 0)
        (void)json_object_set_new(o, "issue_type", json_string("task"));
    return o;
}
