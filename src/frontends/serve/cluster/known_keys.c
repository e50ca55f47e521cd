/* known_keys.c - see known_keys.h. */
#include "frontends/serve/cluster/known_keys.h"

#include "base/util/alloc.h"
#include "frontends/serve/cluster/certificates.h"

#include <inttypes.h>

/* If a new etcd finds no leader in this time, the next member does not wait for it any longer. */
#define STARTING_MS 5000
/* A member that cannot restart delays the others, and so a lock-out, for at most this long. */
#define TURN_MS 15000

_Static_assert(ROSTER_MACHINES_MAX < PEER_MACHINES_MAX, "a removed machine still trusts itself");

static bool is_pinned(const struct cluster_service *v)
{
    return v->shared_authority == NULL;
}

static struct peer_identity identity_named(const char *name, const json_t *identity)
{
    struct peer_identity out;
    (void)snprintf(out.name, sizeof out.name, "%s", name);
    (void)snprintf(out.pin.text, sizeof out.pin.text, "%s", out_json_get(identity, "pin"));
    return out;
}

void keys_follow_roster(const struct cluster_service *v)
{
    struct peer_identity machines[PEER_MACHINES_MAX];
    size_t count = 0;
    const char *name;
    json_t *entry;
    machines[count++] = identity_named(v->machine.name, v->identity);
    roster_foreach (v->roster, name, entry) {
        if (count < PEER_MACHINES_MAX && strcmp(name, v->machine.name) != 0)
            machines[count++] = identity_named(name, entry);
    }
    peer_trust_set(v->keys.trust, machines, count);
}

bool keys_are_entered(const struct cluster_service *v, const json_t *entry)
{
    return cluster_text_is(entry, "pin", out_json_get(v->identity, "pin")) &&
           cluster_text_is(entry, "certificate", out_json_get(v->identity, "certificate"));
}

void keys_enter(const struct cluster_service *v, json_t *entry)
{
    json_object_update(entry, v->identity);
}

bool keys_need_new_process(const struct cluster_service *v, const json_t *roster)
{
    return roster_is_pinned(roster) && !is_pinned(v);
}

/* --- the note of the newest keys -------------------------------------------------------------- */

/* {"machine": ID, "version": of the roster, "pins": {PIN: true, ...}} */
#define NOTE_FILE "keys.json"

/* NULL unless it is this machine's, and of a later roster. */
static json_t *note_after(const struct cluster_service *v, const json_t *roster)
{
    json_auto_t *note = cluster_read(cluster_file(v->machine.state_dir, NOTE_FILE).text);
    bool is_later = cluster_text_is(note, "machine", v->machine.id) &&
                    cluster_number(note, "version") > cluster_number(roster, "version");
    return is_later ? json_incref(note) : NULL;
}

void keys_note_newest(const struct cluster_service *v, const json_t *roster)
{
    json_auto_t *later = note_after(v, roster);
    if (later != NULL)
        return;

    json_auto_t *pins = json_object();
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        json_object_set_new(pins, out_json_get(entry, "pin"), json_true());
    }

    struct st_fault ignored;
    json_auto_t *note = json_pack("{s:s,s:O*,s:O}", "machine", v->machine.id, "version",
                                  json_object_get(roster, "version"), "pins", pins);
    if (note != NULL)
        (void)cluster_write(cluster_file(v->machine.state_dir, NOTE_FILE).text, note, true,
                            &ignored);
}

void keys_drop_removed(const struct cluster_service *v)
{
    json_auto_t *note = note_after(v, v->roster);
    if (note == NULL)
        return;

    const json_t *pins = json_object_get(note, "pins");
    const char *name;
    json_t *entry;
    roster_foreach (v->roster, name, entry) {
        bool is_current = json_object_get(pins, out_json_get(entry, "pin")) != NULL;
        if (is_current || strcmp(name, v->machine.name) == 0)
            continue;

        json_object_del(entry, "pin");
        json_object_del(entry, "certificate");
    }
}

/* --- etcd ------------------------------------------------------------------------------------- */

/* The first machine starts etcd before it can enter its identity, so that does not come from the
 * roster. All machines have the entries in the same order, and so get the same text. */
static struct st_buf authorities_of(const struct cluster_service *v, const json_t *roster)
{
    struct st_buf text = {.alloc = st_alloc_libc()};
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        const json_t *identity = strcmp(name, v->machine.name) == 0 ? v->identity : entry;
        st_buf_add_text(&text, out_json_get(identity, "certificate"));
    }
    return text;
}

/* 0: the shared authority counts instead. */
static uint64_t checksum_of(const struct cluster_service *v, const json_t *roster)
{
    if (!is_pinned(v))
        return 0;
    ST_AUTO(st_buf_release) struct st_buf text = authorities_of(v, roster);
    return st_checksum(text.p, text.n);
}

struct st_pathname keys_file_for_etcd(const struct cluster_service *v)
{
    return machine_file(&v->machine, is_pinned(v) ? "trusted.crt" : "ca.crt");
}

bool keys_prepare_etcd(struct cluster_service *v, const json_t *roster)
{
    if (!is_pinned(v))
        return true;
    ST_AUTO(st_buf_release) struct st_buf text = authorities_of(v, roster);
    v->member.keys = st_checksum(text.p, text.n);
    return !text.failed && certificates_store(&v->machine, "trusted.crt", st_buf_str(&text));
}

/* The members restart in the order of their names. */
static bool is_our_turn(const struct cluster_service *v, const struct cluster_view *view,
                        uint64_t wanted)
{
    const char *name;
    json_t *entry;
    roster_foreach (view->roster, name, entry) {
        const json_t *report = json_object_get(view->reports, name);
        if (entry == view->entry || !cluster_flag(entry, "voter") ||
            !cluster_flag(report, "running"))
            continue;
        bool is_starting = cluster_text_is(report, "keys", "");
        bool comes_first =
            strcmp(name, v->machine.name) < 0 && cluster_number(report, "keys") != wanted;
        if (is_starting || comes_first)
            return false;
    }
    return true;
}

void keys_stop_stale_etcd(struct cluster_service *v, const struct cluster_view *view)
{
    struct local_member *m = &v->member;
    uint64_t wanted = checksum_of(v, view->roster);
    if (!m->running || m->keys == wanted) {
        m->keys_current_ms = cluster_now_ms();
        return;
    }

    bool has_waited_enough = cluster_now_ms() - m->keys_current_ms >= TURN_MS;
    if (m->installed && (has_waited_enough || is_our_turn(v, view, wanted))) {
        member_stop(m);
        m->leads_since_ms = 0; /* it has not failed as a leader */
    }
}

/* --- reports ---------------------------------------------------------------------------------- */

json_t *keys_report(const struct cluster_service *v, const json_t *roster)
{
    const struct local_member *m = &v->member;
    if (!m->running)
        return json_sprintf("%" PRIu64, checksum_of(v, roster));

    bool is_starting = m->in_touch_ms == 0 && cluster_now_ms() - m->started_ms < STARTING_MS;
    return is_starting ? json_string("") : json_sprintf("%" PRIu64, m->keys);
}

bool keys_are_settled(const struct cluster_service *v, const struct cluster_view *view)
{
    uint64_t wanted = checksum_of(v, view->roster);
    const char *name;
    json_t *report;
    json_object_foreach(view->reports, name, report)
    {
        if (cluster_number(report, "keys") != wanted)
            return false;
    }
    return true;
}

void keys_advise(json_t *advice, const struct cluster_service *v, const struct cluster_view *view)
{
    uint64_t wanted = checksum_of(v, view->roster);
    const char *name;
    json_t *report;
    if (!is_pinned(v)) {
        json_array_append_new(
            advice, json_string("the machines share a key, so `leave` locks none out; once all are "
                                "updated, run `strata cluster pin-keys`"));
        return;
    }
    json_object_foreach(view->reports, name, report)
    {
        bool cannot_restart =
            cluster_flag(report, "running") && !cluster_text_is(report, "problem", "");
        if (cannot_restart && cluster_number(report, "keys") != wanted)
            json_array_append_new(
                advice, out_json_line("the etcd of %s has to restart, since a machine has joined "
                                      "or left; install a compatible etcd there",
                                      name));
    }
}

/* --- telling a removed machine ---------------------------------------------------------------- */

static bool lists_key(const json_t *roster, const char *pin)
{
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        if (cluster_text_is(entry, "pin", pin))
            return true;
    }
    return false;
}

/* A roster with this key may have arrived since the server looked, so this looks again. */
json_t *keys_tell_stranger(struct cluster_service *v, const char *pin)
{
    json_t *answer = NULL;
    st_monitor_enter(&v->monitor);
    if (roster_is_pinned(v->roster) && pin[0] != '\0' && !lists_key(v->roster, pin))
        answer = json_pack("{s:O}", "unlisted_in", json_object_get(v->roster, "version"));
    st_monitor_leave(&v->monitor);
    return answer;
}

/* An older roster may lack a machine because it has just joined. A newer one has dropped it. */
bool keys_show_removal(const struct cluster_service *v, const json_t *answer)
{
    return cluster_number(answer, "unlisted_in") > cluster_number(v->roster, "version");
}
