/*
 * machine_search.c - looks for machines that do not answer at their address in the roster.
 *
 * A machine enters a new address through the majority. After a power cut, all addresses may be new,
 * and then nobody reaches a majority. So a thread calls each missing machine at some guesses. A wrong
 * guess does no harm: the caller shows its report only to a machine of the cluster.
 *
 * One call is enough. Reports name the current address, so from then on each side calls the other.
 */
#include "frontends/serve/cluster/cluster_service.h"

#include "actions/machine/cluster_addresses.h"
#include "base/os/this_process.h"

#define SEARCH_MS 2000
/* While the cluster works, a missing machine is probably off. Then only one search in so many runs. */
#define SEARCHES_SKIPPED 15

struct cluster_text search_own_host(const struct cluster_service *v)
{
    struct cluster_text host = {""};
    if (v->listens_at == NULL)
        st_host_name(host.text, sizeof host.text);
    if (!cluster_host_valid(host.text) || strcmp(host.text, "localhost") == 0)
        host.text[0] = '\0';
    return host;
}

/* An array of hosts, the likeliest first. */
static json_t *guesses_for(const struct cluster_service *v, const json_t *roster,
                           const json_t *entry)
{
    json_t *guesses = json_array();
    json_array_append(guesses, json_object_get(v->machine.config, "find"));

    /* Machines that shared an address are on one computer, and have moved together. */
    const char *our_former = out_json_get(roster_entry(roster, v->machine.name), "address");
    if (cluster_text_is(entry, "address", our_former) && strcmp(our_former, v->address.text) != 0)
        json_array_append_new(guesses, json_string(v->address.text));

    /* A router's DNS knows the plain name, and multicast DNS the one in .local (RFC 6762). */
    const char *host = out_json_get(entry, "host");
    if (!cluster_host_valid(host))
        return guesses;
    int label_size = (int)strcspn(host, ".");
    json_array_append_new(guesses, json_string(host));
    if (strcmp(host + label_size, ".local") != 0)
        json_array_append_new(guesses, json_sprintf("%.*s.local", label_size, host));
    return guesses;
}

static void search_for(struct cluster_service *v, struct peer_client *client, const json_t *roster,
                       const char *name)
{
    const json_t *entry = roster_entry(roster, name);
    json_auto_t *guesses = guesses_for(v, roster, entry);
    for (size_t i = 0; i < json_array_size(guesses) && !reports_hears(v, name); i++) {
        const char *host = json_string_value(json_array_get(guesses, i));
        if (host != NULL)
            reports_call(v, client, name,
                         cluster_endpoint(host, cluster_number(entry, "port")).text);
    }
}

static void *keep_searching(void *arg)
{
    struct cluster_service *v = arg;
    struct peer_client *client = peer_client_new(&v->keys);
    for (unsigned search = 0;; search++) {
        st_sleep_ms(SEARCH_MS);
        st_monitor_enter(&v->monitor);
        json_auto_t *roster = json_incref(v->roster);
        bool available = cluster_flag(v->report, "available");
        st_monitor_leave(&v->monitor);
        if (available && search % SEARCHES_SKIPPED != 0)
            continue;

        const char *name;
        json_t *entry;
        roster_foreach (roster, name, entry) {
            if (roster_has_joined(entry) && strcmp(name, v->machine.name) != 0)
                search_for(v, client, roster, name);
        }
    }
    return NULL;
}

bool search_start(struct cluster_service *v)
{
    static struct st_thread thread;
    return st_thread_start(&thread, keep_searching, v);
}
