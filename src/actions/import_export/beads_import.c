/* beads_import.c - reads each issue of the tracker beads alone, as a task (beads.h). */
#include "actions/import_export/beads.h"
#include "actions/output/escapes_and_times.h"
#include "engine/causal/task.h"

#include <ctype.h>

static const char *keep_trimmed(struct import *im, const char *text)
{
    return import_keep(im, st_line_trim(st_str_of(text)));
}

static void set_text(struct import *im, json_t *o, const char *key, const char *text)
{
    import_allocated(im, json_object_set_new(o, key, json_string(text)) == 0);
}

/* beads reads its keys in any letter case, and writes them in small letters. */
static void tidy_keys(struct import *im, json_t *o)
{
    const char *key;
    json_t *value;
    void *next;
    json_object_foreach_safe(o, next, key, value)
    {
        char small[STRATA_NAME_SIZE_MAX + 1] = "";
        for (size_t i = 0; key[i] != '\0' && i + 1 < sizeof small; i++)
            small[i] = (char)tolower((unsigned char)key[i]);
        if (isupper((unsigned char)key[0]) && json_object_get(o, small) == NULL &&
            import_allocated(im, json_object_set(o, small, value) == 0))
            (void)json_object_del(o, key);
    }
}

/* Spells a keyword as beads does: "In Progress " becomes "in_progress". */
static void tidy_word(struct import *im, json_t *o, const char *key)
{
    char word[STRATA_NAME_SIZE_MAX + 1] = "";
    struct st_str text = st_text_trim(st_str_of(import_string(im, o, key)), " \t.");
    if (text.n == 0 || text.n >= sizeof word)
        return;
    for (size_t i = 0; i < text.n; i++)
        word[i] = (char)(text.p[i] == ' ' ? '_' : tolower((unsigned char)text.p[i]));
    set_text(im, o, key, strcmp(word, "in-progress") == 0 ? "in_progress" : word);
}

/* Spells a time as beads does, and returns it in UTC; "" if there is none. */
static const char *tidy_time(struct import *im, json_t *o, const char *key,
                             char stamp[OUT_STAMP_SIZE])
{
    uint64_t ms;
    bool strict;
    if (!beads_time(out_json_get(o, key), &ms, &strict))
        return "";
    out_stamp(ms, stamp);
    if (!strict)
        set_text(im, o, key, stamp);
    return stamp;
}

/* Returns the task's not_before. */
static const char *read_times(struct import *im, json_t *o)
{
    static const char *const others[] = {"created_at", "updated_at", "closed_at", "due_at"};
    char stamp[OUT_STAMP_SIZE];
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        (void)tidy_time(im, o, others[i], stamp);
    const char *given = import_string(im, o, "defer_until");
    if (st_str_of(given).n == 0)
        return "";
    const char *until = tidy_time(im, o, "defer_until", stamp);
    if (until[0] == '\0')
        import_fail(im, STRATA_INVALID,
                    "\"defer_until\" has to be a time such as 2026-11-23T10:00:00Z, not \"%.40s\"",
                    given);
    import_allocated(im, json_object_set_new(o, BEADS_TIME_TAKEN, json_true()) == 0);
    return import_keep(im, st_str_of(until));
}

static int take_priority(struct import *im, json_t *o)
{
    const json_t *given = import_member(o, "priority");
    const char *text = out_json_get(o, "priority");
    int64_t number;
    bool known = text[0] == 'P' || text[0] == 'p' ? import_whole_number(text + 1, &number)
                                                  : import_integer(given, &number);
    known = known && number >= 0 && number <= 4;
    if (given != NULL && !known)
        import_note(im, "a priority is not one of 0 to 4; such tasks get 2");
    (void)json_object_del(o, "priority");
    return known ? (int)number : STRATA_PRIORITY_NONE;
}

/* Moves a text out of the object. Returns NULL, and leaves the field, if it is empty. */
static const char *take_text(struct import *im, json_t *o, const char *key)
{
    struct st_str text = st_str_of(import_string(im, o, key));
    if (text.n == 0)
        return NULL;
    const char *copy = import_keep(im, text);
    (void)json_object_del(o, key);
    return copy;
}

/* Each link has the type of its dependency as its kind, until the second pass. */
static void read_dependencies(struct import *im, json_t *o, strata_task_item *item)
{
    json_t *list = json_object_get(o, "dependencies");
    size_t count = json_array_size(list);
    struct strata_task_link *links = st_arena_take(&im->texts, (count + 1) * sizeof *links);
    import_allocated(im, links != NULL);
    if (links == NULL)
        return;
    item->links = links;
    for (size_t i = 0; i < count; i++) {
        json_t *one = json_array_get(list, i);
        tidy_keys(im, one);
        /* `bd show --json` has the whole other issue here. */
        bool is_closed = strcmp(out_json_get(one, "status"), "closed") == 0;
        if (json_object_get(one, "dependency_type") != NULL) {
            one = json_pack("{s:s,s:s,s:s}", "issue_id", item->key, "depends_on_id",
                            out_json_get(one, "id"), "type", out_json_get(one, "dependency_type"));
            import_allocated(im, json_array_set_new(list, i, one) == 0);
        }
        tidy_word(im, one, "type");
        const char *type = keep_trimmed(im, out_json_get(one, "type"));
        const char *on = keep_trimmed(im, import_string(im, one, "depends_on_id"));
        if (type[0] == '\0' || on[0] == '\0') {
            import_fail(im, STRATA_INVALID, "a dependency needs \"type\" and \"depends_on_id\"");
            return;
        }
        set_text(im, one, "depends_on_id", on);
        if (is_closed && beads_is_blocking(type))
            type = "depends"; /* so the task does not wait for it if it is unknown */
        if (strcmp(type, "parent-child") == 0 && item->parent == NULL)
            item->parent = on;
        else
            links[item->link_count++] = (struct strata_task_link){type, on};
    }
}

static void read_issue(struct import *im, json_t *o)
{
    tidy_keys(im, o);
    strata_task_item item = {.key = keep_trimmed(im, take_text(im, o, "id"))};
    item.title = take_text(im, o, "title");
    if (item.key[0] == '\0' || item.title == NULL)
        import_fail(im, STRATA_INVALID, "an issue needs \"id\" and \"title\"");
    item.data = take_text(im, o, "description");
    item.data_size = st_str_of(item.data).n;
    item.priority = take_priority(im, o);
    item.not_before = read_times(im, o);
    tidy_word(im, o, "status");
    tidy_word(im, o, "issue_type");
    if (st_task_state_of(st_str_of(beads_state_of(o, false))) != ST_TASK_OPEN)
        item.state = keep_trimmed(im, beads_state_of(o, false));
    read_dependencies(im, o, &item);
    beads_keep_rest(im, o, &item);
    import_check_task(im, &item);
    if (im->code == STRATA_OK)
        import_add_task(im, &item);
}

static void read_record(struct import *im, json_t *o)
{
    const char *type = out_json_get(o, "_type");
    if (type[0] != '\0' && !import_is_word(type, "issue"))
        import_unread(im, im->line, im->line, "its _type is \"%.40s\", so it is no issue", type);
    else if (json_object_get(o, "_schema") == NULL || json_object_get(o, "id") != NULL)
        read_issue(im, o);
}

int import_parse_beads(struct import *im, const char *text, size_t n)
{
    if (import_records(im, (struct st_str){text, n}, read_record) == STRATA_OK)
        beads_link_issues(im);
    return im->code;
}
