/*
 * invitations.c - both sides of redeeming an invitation. The new machine makes its key, and sends its
 * name, the secret and its certificate. The welcome has its config, the roster and the ledger's
 * generation; in a cluster that is not pinned, also the shared authority. An invitation can be
 * redeemed again until the machine has entered its address, so a failed join can be repeated.
 */
#include "frontends/serve/cluster/certificates.h"

#include <gnutls/gnutls.h>
#include <stdlib.h>

#define PATH "/cluster/join"
/* Longer than a change of the roster. */
#define ANSWER_MS 15000
/* A clock that is set back by more than this ends the invitations that it would prolong. */
#define CLOCK_STEP_MS 60000

static json_t *refusal(const struct st_fault *fault)
{
    return json_pack("{s:b,s:s,s:s}", "denied", fault->code == ST_DENIED, "message", fault->message,
                     "hint", fault->hint);
}

static enum st_code deny(struct st_fault *fault)
{
    st_fail(fault, ST_DENIED, "the invitation is wrong, used, or older than an hour");
    return st_hint(fault, "get a new one with `strata cluster invite NAME`");
}

static bool is_invited(const struct machine *m, const char *name, const char *secret)
{
    json_auto_t *kept =
        cluster_name_valid(name) ? cluster_read(machine_invitation(m, name).text) : NULL;
    struct st_str expected = st_str_of(out_json_get(kept, "secret"));
    uint64_t now_ms = st_clock_ms(ST_CLOCK_WALL), until_ms = cluster_number(kept, "until_ms");
    return now_ms < until_ms && until_ms - now_ms <= INVITATION_MS + CLOCK_STEP_MS &&
           strlen(secret) == expected.n && gnutls_memcmp(secret, expected.p, expected.n) == 0;
}

static enum st_code add_entry(json_t *roster, const void *asked, struct st_fault *fault)
{
    const char *name = out_json_get(asked, "name");
    json_t *machines = json_object_get(roster, "machines");
    if (roster_has_joined(roster_entry(roster, name)))
        return deny(fault);

    json_auto_t *identity = certificates_read_identity(out_json_get(asked, "certificate"));
    if (identity == NULL && roster_is_pinned(roster)) {
        st_fail(fault, ST_UNAVAILABLE, "that cluster needs a newer Strata");
        return st_hint(fault, "update Strata on this machine, and join again");
    }

    json_t *entry = json_pack("{s:s}", "id", cluster_random(8).text);
    json_object_update(entry, identity);
    json_object_set_new(machines, name, entry);
    if (json_object_size(machines) <= ROSTER_MACHINES_MAX)
        return ST_OK;
    st_fail(fault, ST_LIMIT, "the cluster has %d machines already", ROSTER_MACHINES_MAX);
    return st_hint(fault, "see `strata help cluster leave`");
}

static json_t *config_for(const struct machine *m, const char *name)
{
    static const char *const shared[] = {"workspace", "cluster", "roster", "existing", "quota_mb"};
    json_t *config = json_pack("{s:s,s:b}", "name", name, "invited", true);
    for (size_t i = 0; i < sizeof shared / sizeof shared[0]; i++)
        json_object_set_new(config, shared[i],
                            json_deep_copy(json_object_get(m->config, shared[i])));
    return config;
}

static unsigned admit(void *arg, const struct peer_request *request, struct st_buf *out)
{
    struct cluster_service *v = arg;
    struct st_fault fault;
    json_auto_t *asked = json_loadb(request->body.p, request->body.n, 0, NULL);
    const char *name = out_json_get(asked, "name");
    if (!is_invited(&v->machine, name, out_json_get(asked, "secret"))) {
        deny(&fault);
        return reports_reply(out, PEER_FORBIDDEN, refusal(&fault));
    }
    strata *s = cluster_open_workspace(v, &fault);
    struct st_cluster_ledger ledger = {0};
    if (s != NULL && st_cluster_ledger(s, &ledger) != STRATA_OK)
        st_fail(&fault, ST_UNAVAILABLE, "%s", strata_last_error(s)->message);
    else if (s != NULL && ledger.generation == 0)
        st_fail(&fault, ST_UNAVAILABLE, "that machine does not have the ledger yet; try again");
    json_t *roster =
        ledger.generation != 0 ? roster_change(s, &v->machine, add_entry, asked, 0, &fault) : NULL;
    strata_close(s);
    if (roster == NULL) {
        json_t *answer = refusal(&fault);
        json_object_set_new(answer, "try_again", json_boolean(fault.code == ST_UNAVAILABLE));
        return reports_reply(out, PEER_UNAVAILABLE, answer);
    }
    reports_learn_roster(v, json_incref(roster));

    json_t *welcome = json_pack("{s:I,s:o,s:o}", "generation", (json_int_t)ledger.generation,
                                "config", config_for(&v->machine, name), "roster", roster);
    json_object_update(welcome, v->shared_authority);
    return reports_reply(out, PEER_OK, welcome);
}

struct peer_route admission_route(struct cluster_service *v)
{
    return (struct peer_route){.path = PATH, .answer = admit, .arg = v, .for_strangers = true};
}

int admission_ask(void)
{
    struct st_fault fault;
    struct cluster_text pin;
    json_auto_t *invitation = cluster_read(NULL);
    json_auto_t *made = certificates_make_key();
    if (made == NULL)
        return 1;
    json_object_set(invitation, "certificate",
                    json_object_get(json_object_get(made, "identity"), "certificate"));

    (void)snprintf(pin.text, sizeof pin.text, "sha256//%s", out_json_get(invitation, "pin"));
    struct cluster_text endpoint =
        cluster_endpoint(out_json_get(invitation, "host"), cluster_number(invitation, "port"));
    struct peer_keys keys = {.pin = pin.text};
    struct peer_client *client = peer_client_new(&keys);
    json_auto_t *answer = reports_post(client, endpoint.text, PATH, invitation, ANSWER_MS, &fault);
    peer_client_free(client);
    if (answer == NULL) {
        st_hint(&fault, "on that machine, check `strata cluster status` and the firewall; "
                        "`strata cluster start --address HOST` corrects its address");
        answer = refusal(&fault);
    }
    json_object_set(answer, "machine.key", json_object_get(made, "key"));
    return json_dumpf(answer, stdout, 0) == 0 ? 0 : 1;
}
