/* kind_conflict.c - the cases of writes that did not know of each other: values of a fact, edits of
 * the same text, and lines that went missing from a view. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/file_changes.h"
#include "actions/pending/cases_internal.h"
#include "actions/pending/overlaps.h"
#include "api/internal/file_conflicts.h"
#include "engine/core/own_entities.h"
#include "engine/eventual/merge_items.h"
#include "engine/eventual/missing_lines.h"

json_t *case_pending_json(const strata_pending *p)
{
    json_t *items = json_array();
    for (size_t i = 0; i < p->count; i++) {
        json_t *item = out_json_item(&p->items[i]);
        if (p->kind == STRATA_PENDING_CONFLICT)
            item = out_json_set(item, "number", json_integer((json_int_t)i + 1));
        items = out_json_append(items, item);
    }
    return json_pack("{s:s,s:s,s:s,s:s,s:o}", "id", p->id, "kind",
                     p->kind == STRATA_PENDING_CONFLICT ? "conflict" : "unseen", "entity",
                     p->entity, "attribute", p->attribute, "items", items);
}

static json_t *conflict_evidence(const strata_pending *p, const struct st_git_users *users)
{
    json_t *evidence = case_pending_json(p);
    json_t *items = json_object_get(evidence, "items");
    for (size_t i = 0; i < json_array_size(items); i++) {
        const strata_item *item = &p->items[i];
        struct st_change_origin origin =
            st_change_origin(item->agent, item->replica, item->id, item->time_ms);
        json_decref(out_json_with_author(json_incref(json_array_get(items, i)), users, &origin));
    }

    char exact[sizeof p->id];
    strata_pending_exact_id(p, exact);
    evidence = out_json_set(evidence, "exact_id", json_string(exact));

    const struct st_pending_entry *entry = (const struct st_pending_entry *)p;
    if (entry->context.n > 0)
        evidence =
            out_json_set(evidence, "context", out_json_text(entry->context.p, entry->context.n));
    if (entry->original.n > 0)
        evidence =
            out_json_set(evidence, "original", out_json_text(entry->original.p, entry->original.n));
    return evidence;
}

static bool is_about_heading(const char *attribute)
{
    return strncmp(attribute, ST_ITEM_HEADING, strlen(ST_ITEM_HEADING)) == 0;
}

static json_t *overlap_title(const char *path, const strata_pending *p)
{
    if (is_about_heading(p->attribute))
        return out_json_line("%s: a merge put lines under another heading", path);

    struct st_str pointer = st_str_of(p->attribute);
    const char *what = "the same text";
    if (out_ends_with(p->attribute, STRATA_MERGE_MARK))
        what = p->attribute;
    else if (st_take_text(&pointer, ST_ITEM_JSON) && pointer.n > 0)
        what = pointer.p;
    return out_json_line("%s: %s was changed concurrently, and has %zu versions", path, what,
                         p->count);
}

static bool asks_about_heading(const struct found_case *c)
{
    return c->kind == CASE_OVERLAP && is_about_heading(out_json_get(c->evidence, "attribute"));
}

static int add_conflict(struct case_search *all, const strata_pending *p,
                        const struct st_git_users *users)
{
    json_t *evidence = all->query->brief ? json_null() : conflict_evidence(p, users);
    uint64_t since_ms = 0;
    for (size_t i = 0; i < p->count; i++)
        if (p->items[i].time_ms > since_ms)
            since_ms = p->items[i].time_ms;
    if (strata_entity_kind(p->entity) != STRATA_ENTITY_DOCUMENT)
        return case_add(all, CASE_CONFLICT, p->id, p->entity, since_ms,
                        out_json_line("%s %s was written concurrently in %zu places", p->entity,
                                      p->attribute, p->count),
                        evidence);
    const char *path = overlap_path(p) != NULL ? overlap_path(p) : strchr(p->entity, ':') + 1;
    if (overlap_path(p) == NULL)
        return case_add(all, CASE_REMOVAL, p->id, path, since_ms,
                        out_json_line("%.*s went missing from %s: remove them, or keep them?",
                                      (int)strcspn(p->attribute, ","), p->attribute, path),
                        evidence);
    return case_add(all, CASE_OVERLAP, p->id, path, since_ms, overlap_title(path, p), evidence);
}

struct conflict_search {
    struct case_search *all;
    json_t *tallies; /* of all files, also if the query wants only one case */
    const struct st_git_users *users;
};

static int visit_conflict(void *arg, const strata_pending *p)
{
    struct conflict_search *search = arg;
    struct case_search *all = search->all;
    int code = add_conflict(all, p, search->users);
    if (code == STRATA_OK && overlap_path(p) != NULL)
        case_last(all)->rank = all->count;

    /* A further version changes the time of the case. */
    for (size_t i = 0; code == STRATA_OK && all->query->with_aliases && i < p->count; i++) {
        json_auto_t *time = out_json_time(p->items[i].time_ms);
        (void)json_array_append_new(case_last(all)->aliases,
                                    json_pack("s++", p->id, "@", json_string_value(time)));
    }
    if (code != STRATA_OK || overlap_path(p) == NULL || all->query->brief)
        return code;
    return overlap_tally(search->tallies, p);
}

int conflict_cases_find(struct case_search *all)
{
    json_auto_t *tallies = json_object(), *writers = json_object();
    ST_AUTO(st_git_users_release) struct st_git_users users = {0};
    int code = all->query->brief ? STRATA_OK : st_git_users_read(all->s, &users);
    if (code == STRATA_OK)
        code = strata_pending_each(all->s, STRATA_PENDING_CONFLICT, 0, visit_conflict,
                                   &(struct conflict_search){all, tallies, &users});
    for (size_t i = 0; code == STRATA_OK && i < all->count; i++)
        if (all->list[i].kind == CASE_OVERLAP && !all->query->brief)
            out_json_name_writers(all->s, all->list[i].evidence, writers);
    return code == STRATA_OK ? overlaps_add_whole_files(all, tallies) : code;
}

static void offer_number(struct found_case *c, size_t number, const char *label)
{
    char name[32], usual_label[32];
    (void)snprintf(name, sizeof name, "take-%zu", number);
    (void)snprintf(usual_label, sizeof usual_label, "Take %zu", number);
    case_offer(c, (struct case_answer[]){
                      {name, label != NULL ? label : usual_label,
                       .call = {{"resolve"}, .options = {"--take", name + strlen("take-")}}},
                      {0}});
}

static void offer_missing_lines(struct found_case *c, const json_t *item, size_t number)
{
    struct st_str lines = st_str_of(out_json_get(item, "value"));
    bool removes = st_take_text(&lines, ST_MISSING_REMOVE);
    if (removes)
        case_show(c, "missing", lines.p + strspn(lines.p, ": "));
    offer_number(c, number, removes ? "Remove them" : "Keep them");
}

static void offer_version(struct found_case *c, const json_t *item, size_t number)
{
    const char *agent = out_json_get(item, "agent");
    bool is_in_file = c->kind == CASE_OVERLAP && json_is_true(json_object_get(item, "shown"));
    bool is_merged = c->kind == CASE_OVERLAP && overlap_is_merged_text(agent);

    char label[256];
    if (is_merged && !is_in_file)
        (void)snprintf(label, sizeof label, "%zu) with both changes", number);
    else if (is_merged || asks_about_heading(c))
        (void)snprintf(label, sizeof label, "%zu) as %s", number,
                       is_in_file ? "merged" : "written");
    else
        (void)snprintf(label, sizeof label, "%zu) %s%s", number,
                       out_author_on(out_author(item), out_json_get(item, "replica")).text,
                       is_in_file ? ", in the file" : "");

    const char *value = out_json_get(item, "value");
    case_show(c, label, value[0] != '\0' ? value : "(nothing)");
    offer_number(c, number, is_merged && is_in_file ? "Keep the file as it is merged now" : NULL);
}

static const char *meanwhile_of(enum case_kind kind)
{
    if (kind == CASE_CONFLICT)
        return "Agents read one of the values, with a warning.";
    if (kind == CASE_OVERLAP)
        return "The file stays as it is now.";
    return "Strata keeps them.";
}

int conflict_case_describe(strata *s, struct found_case *c)
{
    (void)s;
    static const struct case_answer another[] = {
        {"value",
         "Write another value",
         {{"resolve"}, .options = {"--value", "TEXT"}},
         "What should it be?",
         .reads_files = true},
        {0},
    };
    const json_t *items = json_object_get(c->evidence, "items");
    bool is_binary = false;
    for (size_t i = 0; i < json_array_size(items); i++) {
        const char *value = out_json_get(json_array_get(items, i), "value");
        is_binary = is_binary || (c->kind == CASE_OVERLAP && out_is_binary_file(st_str_of(value)));
        if (c->kind == CASE_REMOVAL)
            offer_missing_lines(c, json_array_get(items, i), i + 1);
        else
            offer_version(c, json_array_get(items, i), i + 1);
    }

    const struct st_own_entity *own = st_own_entity(st_str_of(out_json_get(c->evidence, "entity")));
    bool takes_any_value = own == NULL || own->writers != ST_WRITTEN_BY_ITS_COMMAND;
    if (c->kind != CASE_REMOVAL && takes_any_value && !asks_about_heading(c) && !is_binary)
        case_offer(c, another);
    case_say_meanwhile(c, meanwhile_of(c->kind));
    return STRATA_OK;
}
