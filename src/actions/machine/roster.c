/* roster.c - see roster.h. */
#include "actions/machine/roster.h"

#include "actions/output/evidence.h"
#include "base/pure/base64.h"
#include "base/util/alloc.h"

#include <stdlib.h>

/* Longer than an election. */
#define REQUEST_MS      2000
#define CHANGE_MS       8000
#define CHANGE_PAUSE_MS 100

json_t *roster_entry(const json_t *roster, const char *name)
{
    return json_object_get(json_object_get(roster, "machines"), name);
}

bool roster_is_pinned(const json_t *roster)
{
    return cluster_flag(roster, "pinned");
}

bool roster_has_key(const json_t *entry)
{
    return !cluster_text_is(entry, "pin", "");
}

bool roster_has_joined(const json_t *entry)
{
    return !cluster_text_is(entry, "address", "");
}

bool roster_has_member(const json_t *entry)
{
    return cluster_number(entry, "member") != 0 || cluster_flag(entry, "founder");
}

struct cluster_text roster_endpoint(const json_t *entry, unsigned port_index)
{
    return cluster_endpoint(out_json_get(entry, "address"),
                            cluster_number(entry, "port") + port_index);
}

json_t *cluster_ask_etcd(strata *s, const char *path, json_t *request, struct st_fault *fault)
{
    char *text = json_dumps(request, JSON_COMPACT);
    const char *reply = "";
    int code = text != NULL ? st_cluster_call(s, path, text, REQUEST_MS, &reply) : STRATA_NO_MEMORY;
    json_decref(request);
    free(text);
    json_t *answer = code == STRATA_OK ? json_loads(reply, 0, NULL) : NULL;
    if (answer == NULL) {
        st_fail(fault, ST_UNAVAILABLE, "%s",
                code != STRATA_OK ? strata_last_error(s)->message : "etcd's answer is not JSON");
        st_hint(fault, "see `strata cluster status`");
    }
    return answer;
}

static json_t *key_of(const struct machine *m)
{
    struct st_pathname key = st_path_in("strata/roster", "%s", out_json_get(m->config, "roster"));
    return out_json_base64(key.text, strlen(key.text));
}

/* `start` writes the first roster to disk, as version 0. */
static json_t *first_roster(const struct machine *m)
{
    json_auto_t *roster = cluster_read(machine_file(m, "roster.json").text);
    return cluster_number(roster, "version") == 0 ? json_incref(roster) : NULL;
}

json_t *roster_fetch(strata *s, const struct machine *m, struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    json_auto_t *answer = cluster_ask_etcd(
        s, "/v3/kv/range", json_pack("{s:o,s:b}", "key", key_of(m), "serializable", true), fault);
    if (answer == NULL)
        return NULL;
    const json_t *found = json_array_get(json_object_get(answer, "kvs"), 0);
    struct st_str value = st_str_of(out_json_get(found, "value"));
    json_t *roster = NULL;
    if (found == NULL)
        roster = first_roster(m);
    else if (st_take_base64(&value, &text))
        roster = json_loadb(text.p, text.n, 0, NULL);
    if (roster == NULL)
        st_fail(fault, ST_UNAVAILABLE, "etcd has no list of this cluster's machines");
    return roster;
}

/* The roster's version is also etcd's count of the key's changes. */
enum st_code roster_replace(strata *s, const struct machine *m, json_t *roster,
                            struct st_fault *fault)
{
    json_int_t version = (json_int_t)cluster_number(roster, "version");
    json_object_set_new(roster, "version", json_integer(version + 1));
    char *text = json_dumps(roster, JSON_COMPACT);
    json_t *value = text != NULL ? out_json_base64(text, strlen(text)) : NULL;
    free(text);
    json_auto_t *answer =
        cluster_ask_etcd(s, "/v3/kv/txn",
                         json_pack("{s:[{s:o,s:s,s:I}],s:[{s:{s:o,s:o}}]}", "compare", "key",
                                   key_of(m), "target", "VERSION", "version", version, "success",
                                   "request_put", "key", key_of(m), "value", value),
                         fault);
    if (answer == NULL)
        return fault->code;
    return cluster_flag(answer, "succeeded")
               ? ST_OK
               : st_fail(fault, ST_CONFLICT,
                         "another machine changed the list of machines meanwhile; try again");
}

json_t *roster_change(strata *s, const struct machine *m, roster_edit *edit, const void *arg,
                      uint64_t wait_ms, struct st_fault *fault)
{
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + (wait_ms > CHANGE_MS ? wait_ms : CHANGE_MS);
    do {
        json_auto_t *roster = roster_fetch(s, m, fault);
        if (roster != NULL && edit(roster, arg, fault) != ST_OK)
            return NULL;
        if (roster != NULL && roster_replace(s, m, roster, fault) == ST_OK)
            return json_incref(roster);
        st_sleep_ms(CHANGE_PAUSE_MS);
    } while (st_clock_ms(ST_CLOCK_AWAKE) < until_ms);
    return NULL;
}
