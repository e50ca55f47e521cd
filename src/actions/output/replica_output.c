/* replica_output.c - see replica_output.h. */
#include "actions/output/replica_output.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "actions/output/tones.h"
#include "api/internal/remote_ledger.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <sys/param.h>

/* Of the files or tasks on one line. */
#define NAMES_SHOWN 8
#define TITLE_SHOWN 40

static const char *const condition_names[ST_REPLICA_CONDITIONS] = {
    [ST_REPLICA_UP_TO_DATE] = "up_to_date",
    [ST_REPLICA_BEHIND] = "behind",
    [ST_REPLICA_SILENT] = "silent",
    [ST_REPLICA_UNSENT] = "unsent",
    [ST_REPLICA_BLOCKED] = "blocked",
    [ST_REPLICA_UNKNOWN] = "unknown",
    [ST_REPLICA_LEFT] = "left",
};

static json_t *text_json(const char *text)
{
    return out_json_text(text, strlen(text));
}

static json_t *text_if_set(const char *text)
{
    return text[0] != '\0' ? text_json(text) : NULL;
}

/* --- changes ---------------------------------------------------------------------------------- */

/* Without keys, an entry is only its name. */
static json_t *list_json(const struct st_changed_list *list, const char *name_key,
                         const char *title_key)
{
    json_t *named = json_array();
    for (size_t i = 0; i < MIN(list->count, ST_CHANGES_NAMED_MAX); i++) {
        const struct st_changed *one = &list->named[i];
        json_t *entry = text_json(one->name);
        if (name_key != NULL)
            entry = json_pack("{s:o,s:o}", name_key, entry, title_key, text_json(one->title));
        named = out_json_append(named, entry);
    }
    return json_pack("{s:I,s:o}", "count", (json_int_t)list->count, "named", named);
}

json_t *out_changes_json(const struct st_change_summary *changes)
{
    json_t *o = json_pack(
        "{s:I,s:b,s:I,s:o,s:o,s:o,s:o,s:I,s:I}", "count", (json_int_t)changes->count, "partial",
        changes->is_partial, "archived", (json_int_t)changes->archived, "oldest_at",
        out_json_time(changes->oldest_ms), "files", list_json(&changes->files, NULL, NULL),
        "deleted_files", list_json(&changes->deleted_files, NULL, NULL), "tasks",
        list_json(&changes->tasks, "id", "title"), "messages", (json_int_t)changes->messages,
        "facts", (json_int_t)changes->facts);
    if (changes->unrecorded > 0)
        o = out_json_set(o, "unrecorded", json_integer((json_int_t)changes->unrecorded));
    if (changes->unwritten_files.count > 0)
        o = out_json_set(o, "unwritten_files", list_json(&changes->unwritten_files, "file", "why"));
    return o;
}

static struct say_words say_changes(uint64_t count, bool is_partial)
{
    struct say_words words;
    (void)snprintf(words.text, sizeof words.text, "%s%.64s", is_partial ? "at least " : "",
                   say_count(count, "change", "changes").text);
    return words;
}

struct say_words out_changes_count(const json_t *changes)
{
    return say_changes(out_json_get_u64(changes, "count"),
                       json_is_true(json_object_get(changes, "partial")));
}

static void put_entry(FILE *f, const json_t *entry)
{
    if (json_is_string(entry)) {
        say_put(f, "%s", say_name(json_string_value(entry)).text);
        return;
    }

    if (json_object_get(entry, "why") != NULL) {
        say_put(f, "%s (%s)", say_name(out_json_get(entry, "file")).text,
                out_json_get(entry, "why"));
        return;
    }

    const char *title = out_json_get(entry, "title");
    struct st_str shown = st_text_cut(st_str_of(title), TITLE_SHOWN);
    say_put(f, "%s \"%.*s%s\"", out_json_get(entry, "id"), (int)shown.n, shown.p,
            shown.n < strlen(title) ? "..." : "");
}

static void put_list(FILE *f, const char *before, const char *label, const json_t *list)
{
    const json_t *named = json_object_get(list, "named");
    size_t shown = MIN(json_array_size(named), NAMES_SHOWN);
    if (shown == 0)
        return;

    say_put(f, "%s%s: ", before, label);
    for (size_t i = 0; i < shown; i++) {
        (void)fputs(i > 0 ? ", " : "", f);
        put_entry(f, json_array_get(named, i));
    }
    if (out_json_get_u64(list, "count") > shown)
        say_put(f, " and %" PRIu64 " more", out_json_get_u64(list, "count") - shown);
    (void)fputc('\n', f);
}

void out_changes_put(FILE *f, const char *before, const json_t *changes)
{
    put_list(f, before, "files", json_object_get(changes, "files"));
    put_list(f, before, "deletions", json_object_get(changes, "deleted_files"));
    put_list(f, before, "tasks", json_object_get(changes, "tasks"));

    static const char *const counted[][2] = {
        {"messages", "messages"}, {"facts", "facts"}, {"archived", "archived records"}};
    for (size_t i = 0; i < sizeof counted / sizeof *counted; i++)
        if (out_json_get_u64(changes, counted[i][0]) > 0)
            say_line(f, "%s%s: %" PRIu64, before, counted[i][1],
                     out_json_get_u64(changes, counted[i][0]));
}

void out_unwritten_put(FILE *f, const char *before, const json_t *changes)
{
    put_list(f, before, "not written here", json_object_get(changes, "unwritten_files"));
}

/* --- the ledger ------------------------------------------------------------------------------- */

const char *out_doubts_elsewhere(strata *s)
{
    if (strata_coordinator_here(s) != STRATA_UNAVAILABLE || strata_ledger_is_shared(s))
        return "";

    /* A received ledger is as old as the coordinator's last sync. */
    strata_coordinator ledger;
    bool is_received = strata_coordinator_get(s, &ledger) == STRATA_OK && ledger.position > 0;
    return is_received ? "; newer operations in doubt show only on the coordinator"
                       : "; operations in doubt show only on the coordinator";
}

struct say_words out_ledger_age(strata *s)
{
    struct say_words words = {""};
    uint64_t fetched_ms = st_remote_ledger_fetched_ms(s);
    const char *remote = st_remote_ledger_name(s);
    if (remote != NULL)
        (void)snprintf(words.text, sizeof words.text, "on %.200s, fetched %.40s (strata sync)",
                       remote,
                       fetched_ms != 0 ? say_age(fetched_ms).text : "before the last reboot");
    return words;
}

/* --- replicas --------------------------------------------------------------------------------- */

static json_t *unsent_text(const struct st_replica_state *r, const char *changes)
{
    if (r->remote[0] == '\0')
        return out_json_line("%s reached no other replica yet", changes);
    return out_json_line("%s %s sent to %s yet", changes, r->is_unsure ? "perhaps not" : "not",
                         r->remote);
}

static json_t *state_text(const struct st_replica_state *r)
{
    struct say_words age = say_age(r->as_of_ms);
    struct say_words changes = say_changes(r->changes.count, r->changes.is_partial);
    switch (r->condition) {
    case ST_REPLICA_UP_TO_DATE:
        return out_json_line("up to date as of %s", age.text);
    case ST_REPLICA_BEHIND:
        return out_json_line("behind by %s; last heard from %s", changes.text, age.text);
    case ST_REPLICA_SILENT:
        if (r->is_silent)
            return out_json_line("its sync service is silent; the machine was last heard from %s",
                                 age.text);
        return out_json_line("not heard from since %s; behind by %s", age.text, changes.text);
    case ST_REPLICA_UNSENT:
        return unsent_text(r, changes.text);
    case ST_REPLICA_BLOCKED:
        return out_json_line("blocked: %s", r->why);
    case ST_REPLICA_LEFT:
        return out_json_line("has left: %s", r->why);
    default:
        return out_json_line("unknown: %s", r->why);
    }
}

json_t *out_replica_json(const struct st_replica_state *r)
{
    json_t *agents = json_array();
    for (size_t i = 0; i < r->agent_count; i++)
        agents = out_json_append(agents, text_json(r->agents[i]));

    json_t *o = json_pack(
        "{s:s,s:o,s:b,s:s,s:o,s:o,s:o*,s:o,s:o,s:b,s:b,s:o}", "id", r->id, "name",
        text_json(r->name), "self", r->is_self, "state", condition_names[r->condition], "text",
        state_text(r), "as_of", out_json_time(r->as_of_ms), "why", text_if_set(r->why), "version",
        text_json(r->version), "agents", agents, "service", r->has_service, "may_be_off",
        r->may_be_off, r->is_self ? "unsent" : "lacks", out_changes_json(&r->changes));
    if (r->remote[0] != '\0')
        o = out_json_set(o, "remote", text_json(r->remote));
    if (r->heartbeat_ms != 0)
        o = out_json_set(o, "heartbeat_at", out_json_time(r->heartbeat_ms));
    if (r->is_stopped)
        o = out_json_set(o, "service_stopped", json_true());
    return r->has_left ? out_json_set(o, "left", json_true()) : o;
}

int out_replica_states(strata *s, json_t **out)
{
    const struct st_replica_state *list;
    size_t count;
    *out = NULL;
    int code = st_replica_states(s, &list, &count);
    if (code != STRATA_OK || count == 0)
        return code;

    *out = json_array();
    for (size_t i = 0; i < count; i++)
        *out = out_json_append(*out, out_replica_json(&list[i]));
    return *out != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

bool out_replica_is_up_to_date(const json_t *replica)
{
    return strcmp(out_json_get(replica, "state"), condition_names[ST_REPLICA_UP_TO_DATE]) == 0;
}

bool out_replica_is_blocked(const json_t *replica)
{
    return strcmp(out_json_get(replica, "state"), condition_names[ST_REPLICA_BLOCKED]) == 0;
}

bool out_replica_is_gone(const json_t *replica)
{
    return strcmp(out_json_get(replica, "state"), condition_names[ST_REPLICA_LEFT]) == 0 &&
           !json_is_true(json_object_get(replica, "self"));
}

bool out_replicas_agree(const json_t *states)
{
    for (size_t i = 0; i < json_array_size(states); i++) {
        const json_t *replica = json_array_get(states, i);
        if (!out_replica_is_up_to_date(replica) && !out_replica_is_gone(replica))
            return false;
    }
    return true;
}

struct say_words out_replica_line(const json_t *replica)
{
    bool is_self = json_is_true(json_object_get(replica, "self"));
    bool says_left = strcmp(out_json_get(replica, "state"), condition_names[ST_REPLICA_LEFT]) == 0;
    bool has_left = json_is_true(json_object_get(replica, "left")) && !says_left;
    bool may_be_off = json_is_true(json_object_get(replica, "may_be_off"));
    const char *version = out_json_get(replica, "version");
    bool is_same = version[0] == '\0' || strcmp(version, strata_version()) == 0;
    const char *version_lead = is_same ? "" : "; it runs Strata ";
    const char *other_version = is_same ? "" : version;

    struct say_words line;
    (void)snprintf(line.text, sizeof line.text, "%s%s: %s%s%s%s%s", out_json_get(replica, "name"),
                   is_self ? " (this one)" : "", out_json_get(replica, "text"), version_lead,
                   other_version, may_be_off ? "; marked as often off" : "",
                   has_left ? "; after `strata uninit`, it pushes nothing by itself" : "");
    return line;
}

static enum tone tone_of(const json_t *replica)
{
    if (out_replica_is_up_to_date(replica))
        return TONE_GOOD;
    bool is_silent = out_json_has(replica, "state", condition_names[ST_REPLICA_SILENT]);
    bool may_be_off = json_is_true(json_object_get(replica, "may_be_off"));
    return out_replica_is_blocked(replica) || (is_silent && !may_be_off) ? TONE_BAD : TONE_PLAIN;
}

/* The states are ordered by their last contact, so the replica that has taken over a name comes earlier. */
static bool is_replaced(const json_t *states, size_t index)
{
    const json_t *replica = json_array_get(states, index);
    for (size_t i = 0; i < index && out_replica_is_gone(replica); i++)
        if (out_json_has(json_array_get(states, i), "name", out_json_get(replica, "name")))
            return true;
    return false;
}

void out_replicas_put(FILE *f, const char *before, const json_t *states)
{
    size_t count = json_array_size(states);
    for (size_t i = 0; i < MIN(count, OUT_REPLICAS_SHOWN); i++) {
        const json_t *replica = json_array_get(states, i);
        if (!is_replaced(states, i))
            tone_line(f, tone_of(replica), "%s%s", before, out_replica_line(replica).text);
    }
    if (count > OUT_REPLICAS_SHOWN)
        say_line(f, "%sand %zu more (strata status --json)", before, count - OUT_REPLICAS_SHOWN);
}
