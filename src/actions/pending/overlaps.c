/* overlaps.c - see overlaps.h. */
#include "actions/pending/overlaps.h"

#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/front_links.h"
#include "base/os/file_io.h"
#include "engine/eventual/merge_items.h"
#include "engine/eventual/missing_lines.h"
#include "engine/eventual/tracked_text_presence.h"

const char *overlap_path(const strata_pending *p)
{
    bool is_in_file = strata_entity_kind(p->entity) == STRATA_ENTITY_DOCUMENT;
    if (!is_in_file || out_ends_with(p->attribute, STRATA_MISSING_MARK))
        return NULL;

    struct st_str prose = st_str_of(p->entity);
    if (st_take_text(&prose, ST_QUEUE_PROSE_PREFIX) && st_take_until(&prose, '/').n > 0)
        return prose.p;
    return strchr(p->entity, ':') + 1;
}

bool overlap_is_merged_text(const char *agent)
{
    return strcmp(agent, ST_REPAIR_AGENT) == 0;
}

size_t overlap_version_of(const strata_pending *p, const char *replica)
{
    size_t number = 0;
    for (size_t i = 0; i < p->count; i++) {
        const strata_item *item = &p->items[i];
        if (strcmp(item->replica, replica) != 0 || overlap_is_merged_text(item->agent))
            continue;
        if (number != 0)
            return 0;
        number = i + 1;
    }
    return number;
}

uint32_t overlap_checksum(const strata_pending *p)
{
    char exact[sizeof p->id];
    strata_pending_exact_id(p, exact);
    return (uint32_t)st_checksum(exact, strlen(exact));
}

/* --- the tally of a file: {"count", "checksum", "replicas": {NAME: its versions}} --------------- */

static json_int_t number_at(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

static bool add_to(json_t *object, const char *key, json_int_t amount)
{
    return json_object_set_new(object, key, json_integer(number_at(object, key) + amount)) == 0;
}

int overlap_tally(json_t *tallies, const strata_pending *p)
{
    const char *path = overlap_path(p);
    if (json_object_get(tallies, path) == NULL &&
        json_object_set_new(tallies, path, json_pack("{s:{}}", "replicas")) != 0)
        return STRATA_NO_MEMORY;

    json_t *tally = json_object_get(tallies, path);
    bool ok = add_to(tally, "count", 1) && add_to(tally, "checksum", overlap_checksum(p));
    for (size_t i = 0; i < p->count && ok; i++) {
        const char *replica = p->items[i].replica;
        if (replica[0] != '\0' && overlap_version_of(p, replica) == i + 1)
            ok = add_to(json_object_get(tally, "replicas"), replica, 1);
    }
    return ok ? STRATA_OK : STRATA_NO_MEMORY;
}

/* --- the answers for a whole file ------------------------------------------------------------- */

static void offer(struct found_case *file, const json_t *tally, const char *name, const char *label,
                  const char *option, const char *value)
{
    char checksum[16];
    (void)snprintf(checksum, sizeof checksum, OVERLAP_CHECKSUM_FORMAT,
                   (uint32_t)number_at(tally, "checksum"));
    struct case_call call = {
        .command = {"resolve"},
        .options = {"--file", file->subject, option, value, "--checksum", checksum},
        .subject = "",
    };
    case_offer(file, (struct case_answer[]){{name, label, .call = call}, {0}});
}

static void offer_replica(struct found_case *file, const json_t *tally, const char *replica)
{
    json_int_t count = number_at(tally, "count");
    json_int_t versions = number_at(json_object_get(tally, "replicas"), replica);
    char part[64] = "", name[STRATA_NAME_SIZE_MAX + 8], label[STRATA_NAME_SIZE_MAX + 96];
    if (versions < count)
        (void)snprintf(part, sizeof part, " (settles %lld of %lld)", versions, count);

    (void)snprintf(name, sizeof name, "from-%s", replica);
    (void)snprintf(label, sizeof label, "Keep the versions from %s%s", replica, part);
    offer(file, tally, name, label, "--from", replica);
}

/* NULL: memory ran out. */
static json_t *whole_file_json(const char *path, const json_t *tally)
{
    json_auto_t *answers = json_array();
    struct found_case file = {.subject = path, .answers = answers};

    json_t *replicas = json_object_get(tally, "replicas");
    for (void *at = json_object_iter(replicas); at != NULL;
         at = json_object_iter_next(replicas, at))
        offer_replica(&file, tally, json_object_iter_key(at));
    offer(&file, tally, "latest", "Keep the latest versions", "--take", "latest");

    if (file.failed)
        return NULL;
    return json_pack("{s:I,s:O}", "count", number_at(tally, "count"), "answers", answers);
}

int overlaps_add_whole_files(struct case_search *all, const json_t *tallies)
{
    for (size_t i = 0; i < all->count; i++) {
        struct found_case *c = &all->list[i];
        json_t *tally = json_object_get(tallies, c->subject);
        if (c->kind != CASE_OVERLAP || number_at(tally, "count") < 2)
            continue;

        struct st_pathname seen = st_path_as_seen(all->s, c->subject);
        if (json_object_get(tally, "whole_file") == NULL)
            case_set(c, tally, "whole_file", whole_file_json(seen.text, tally));
        case_set(c, c->json, "whole_file", json_incref(json_object_get(tally, "whole_file")));
        if (strcmp(seen.text, c->subject) != 0)
            case_set(c, c->json, "local_path", out_json_line("%s", seen.text));
        if (c->failed)
            return STRATA_NO_MEMORY;
    }
    return STRATA_OK;
}
