/*
 * audit_json.c - the events of an audit as JSON, in both directions. docs/reference/audit.md has
 * the format.
 */
#include "actions/audit/audit.h"
#include "actions/output/json.h"
#include "base/util/text_encoding.h"

#include <stdlib.h>
#include <utf8proc.h>

static const char *const type_names[] = {"other",  "note",    "gap",    "accept", "write",
                                         "read",   "acquire", "renew",  "use",    "release",
                                         "expire", "finish",  "effect", "reopen"};

const char *audit_type_name(int type)
{
    return type_names[type];
}

/* --- writing ---------------------------------------------------------------------------------- */

static json_t *with_text(json_t *o, const char *name, const char *text)
{
    return text != NULL ? out_json_set(o, name, out_json_text(text, strlen(text))) : o;
}

static json_t *with_ids(json_t *o, const char *name, const char *const *ids)
{
    json_t *list = json_array();
    for (; *ids != NULL; ids++)
        list = out_json_append(list, json_string(*ids));
    return out_json_set(o, name, list);
}

json_t *audit_json(const struct audit_record *r)
{
    const strata_audit_event *e = &r->e;
    const char *const texts[][2] = {
        {"type", type_names[e->type]}, {"key", e->key}, {"agent", e->agent}, {"value", e->value},
        {"token", e->token},           {"id", e->id},   {"read", e->read},   {"time", r->time}};
    json_t *o = json_object();
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        o = with_text(o, texts[i][0], texts[i][1]);
    if (e->time_ms != 0)
        o = out_json_set(o, "time", out_json_time(e->time_ms));
    if (e->replaces != NULL)
        o = with_ids(o, "replaces", e->replaces);
    if (e->after != NULL && e->after[0] != NULL)
        o = with_ids(o, "after", e->after);
    return r->line != 0 ? out_json_set(o, "line", json_integer((json_int_t)r->line)) : o;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Any value as a text. 7, 7.0 and "7" give the same one. */
static const char *text_of(struct import *im, const json_t *v)
{
    int64_t whole;
    if (v == NULL || json_is_string(v))
        return json_string_value(v);
    json_auto_t *number = import_integer(v, &whole) ? json_integer(whole) : NULL;
    char *text =
        json_dumps(number != NULL ? number : v, JSON_ENCODE_ANY | JSON_COMPACT | JSON_SORT_KEYS);
    const char *kept = import_allocated(im, text != NULL) ? import_keep(im, st_str_of(text)) : "";
    free(text);
    return kept;
}

/* Without the spaces around it. An empty name is none. */
static const char *name_of(struct import *im, const json_t *v)
{
    const char *text = json_is_null(v) ? NULL : text_of(im, v);
    struct st_str name = st_text_trim(st_str_of(text != NULL ? text : ""), " \t");
    if (name.n == 0)
        return NULL;
    return name.p[name.n] == '\0' ? name.p : import_keep(im, name);
}

/* One id, or a list. */
static const char *const *ids_of(struct import *im, const json_t *v)
{
    size_t size = json_is_array(v) ? json_array_size(v) : 1, count = 0;
    if (!json_is_array(v) && name_of(im, v) == NULL)
        return NULL;
    const char **ids = (const char **)st_arena_take(&im->texts, (size + 1) * sizeof *ids);
    import_allocated(im, ids != NULL);
    if (ids == NULL)
        return NULL;
    for (size_t i = 0; i < size; i++)
        if ((ids[count] = name_of(im, json_is_array(v) ? json_array_get(v, i) : v)) != NULL)
            count++;
    ids[count] = NULL;
    return ids;
}

static int type_of(struct import *im, json_t *o)
{
    const char *name = name_of(im, import_member(o, "type"));
    for (int type = 0; type <= STRATA_AUDIT_REOPEN; type++)
        if (import_is_word(name, type_names[type]))
            return type;
    if (name != NULL)
        import_fail(im, STRATA_INVALID, "no event has the type \"%.40s\"", name);
    else if (import_member(o, "event_type") != NULL && import_member(o, "issue_id") != NULL)
        import_fail(
            im, STRATA_INVALID,
            "this is an event of beads; convert the file with Strata's examples/beads-events.jq");
    else
        import_fail(im, STRATA_INVALID, "the event has no \"type\"");
    return STRATA_AUDIT_OTHER;
}

static void check_members(struct import *im, const strata_audit_event *e)
{
    if (e->type >= STRATA_AUDIT_WRITE && e->key == NULL)
        import_fail(im, STRATA_INVALID, "\"%s\" needs a \"key\"", type_names[e->type]);
    if (e->type == STRATA_AUDIT_ACQUIRE && e->agent == NULL && e->token == NULL)
        import_fail(im, STRATA_INVALID, "\"acquire\" needs an \"agent\" or a \"token\"");
    if ((e->type == STRATA_AUDIT_NOTE || e->type == STRATA_AUDIT_ACCEPT) &&
        (e->value == NULL || e->value[0] == '\0'))
        import_fail(im, STRATA_INVALID, "\"%s\" needs a \"value\"", type_names[e->type]);
}

/* Times decide nothing, but they show a file in the wrong order. Only numbers, and texts of one length
 * that begin with the year, can be compared. */
static void follow_time(struct audit_file *f, json_t *time)
{
    const char *now = json_string_value(time), *before = json_string_value(f->time);
    double step = 0;
    if (time == NULL)
        return;
    if (json_is_number(time) && json_is_number(f->time))
        step = json_number_value(time) - json_number_value(f->time);
    else if (now != NULL && before != NULL && strlen(now) == strlen(before) &&
             strspn(now, "0123456789") >= 4)
        step = st_str_compare(st_str_of(now), st_str_of(before));
    f->forward_count += step > 0;
    f->back_count += step < 0;
    if (step < 0)
        audit_limit(f->audit, "A timestamp is earlier than the one before it. The audit goes by "
                              "the order of the lines.");
    json_decref(f->time);
    f->time = json_incref(time);
}

enum { MET_LINE, MET_KEY, MET_FOLDED_KEY };

static bool met_before(struct audit_file *f, size_t scope, const char *kept)
{
    return (*st_map_at(&f->met, scope, st_str_of(kept)))++ > 0;
}

/* Two spellings may be two keys. If they mean one, they hide findings. */
static void compare_spelling(struct audit_file *f, const char *key)
{
    if (key == NULL || st_map_get(&f->met, MET_KEY, st_str_of(key)) > 0)
        return;
    met_before(f, MET_KEY, import_keep(&f->im, st_str_of(key)));
    char *folded = (char *)utf8proc_NFKC_Casefold((const utf8proc_uint8_t *)key);
    if (import_allocated(&f->im, folded != NULL) &&
        met_before(f, MET_FOLDED_KEY, import_keep(&f->im, st_text_trim(st_str_of(folded), " ."))) &&
        f->similar_count++ < TASK_UNREAD_MAX) {
        char text[96];
        (void)snprintf(text, sizeof text,
                       "The key in line %zu differs only slightly from an earlier one. They count "
                       "as two keys.",
                       f->im.line);
        audit_limit(f->audit, text);
    }
    free(folded);
}

static void read_event(struct import *im, json_t *o)
{
    struct audit_file *f = (struct audit_file *)im;
    strata_audit_event e = {
        .type = type_of(im, o),
        .id = name_of(im, import_member(o, "id")),
        .agent = name_of(im, import_member(o, "agent")),
        .key = name_of(im, import_member(o, "key")),
        .value = text_of(im, import_member(o, "value")),
        .token = name_of(im, import_member(o, "token")),
        .read = name_of(im, import_member(o, "read")),
        .replaces = ids_of(im, import_member(o, "replaces")),
        .after = ids_of(im, import_member(o, "after")),
    };
    check_members(im, &e);
    if (im->code != STRATA_OK)
        return;
    /* Two exports may overlap. */
    if (e.id != NULL && e.key != NULL && met_before(f, MET_LINE, text_of(im, o))) {
        audit_limit(f->audit, "A line repeats an earlier one with its id, and was left out.");
        return;
    }
    json_t *time = import_member(o, "time");
    follow_time(f, time);
    compare_spelling(f, e.key);
    audit_add(f->audit, &(struct audit_record){e, name_of(im, time), im->line});
}

int audit_parse(struct audit_file *f, struct st_str bytes)
{
    struct import *im = &f->im;
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    if (st_text_starts(bytes, "\x1f\x8b"))
        return import_fail(im, STRATA_INVALID,
                           "it is compressed; run `gzip -dc FILE | strata audit -`");
    struct st_str text = st_text_decode(bytes, &form, &store);
    im->line = form.bad_line;
    if (form.bad_line != 0)
        return import_fail(im, STRATA_INVALID, "this line %s", st_text_problem(&form));
    if (import_allocated(im, !store.failed))
        import_records(im, text, read_event);
    im->line = 0;
    import_allocated(im, st_map_release(&f->met));
    json_decref(f->time);
    if (f->audit->count == 0)
        import_fail(im, STRATA_INVALID, "it has no events");
    if (f->back_count > 1 && f->forward_count == 0)
        import_fail(im, STRATA_INVALID, "it begins with the newest event; reverse its lines");
    return im->code;
}
