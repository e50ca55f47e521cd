/* peer_trust.c - see peer_trust.h. */
#include "frontends/serve/peers/peer_trust.h"

#include "base/os/threads.h"

#include <stdio.h>
#include <stdlib.h>

struct peer_trust {
    struct st_monitor monitor;
    size_t count;
    struct peer_identity machines[PEER_MACHINES_MAX];
};

struct peer_trust *peer_trust_new(void)
{
    struct peer_trust *trust = calloc(1, sizeof *trust);
    if (trust != NULL)
        st_monitor_init(&trust->monitor);
    return trust;
}

void peer_trust_set(struct peer_trust *trust, const struct peer_identity *machines, size_t count)
{
    ST_ASSERT(count <= PEER_MACHINES_MAX);
    st_monitor_enter(&trust->monitor);
    memcpy(trust->machines, machines, count * sizeof *machines);
    trust->count = count;
    st_monitor_leave(&trust->monitor);
}

bool peer_trust_add_pins(struct peer_trust *trust, struct st_buf *out)
{
    bool complete = true;
    st_monitor_enter(&trust->monitor);
    for (size_t i = 0; i < trust->count; i++) {
        const char *pin = trust->machines[i].pin.text;
        if (pin[0] == '\0') {
            complete = false;
            continue;
        }
        st_buf_add_text(out, out->n > 0 ? ";sha256//" : "sha256//");
        st_buf_add_text(out, pin);
    }
    st_monitor_leave(&trust->monitor);
    return complete;
}

static bool verified(gnutls_session_t session)
{
    unsigned faults = 1;
    int code = gnutls_certificate_verify_peers2(session, &faults);
    return code == 0 && faults == 0;
}

static void read_name(gnutls_x509_crt_t certificate, char name[PEER_NAME_SIZE])
{
    size_t size = PEER_NAME_SIZE;
    int code =
        gnutls_x509_crt_get_dn_by_oid(certificate, GNUTLS_OID_X520_COMMON_NAME, 0, 0, name, &size);
    if (code != 0)
        name[0] = '\0';
}

struct peer_identity peer_proof_of(const struct peer_keys *keys, gnutls_session_t session)
{
    struct peer_identity proof = {.name = ""};
    gnutls_x509_crt_t certificate;
    unsigned count = 0;
    const gnutls_datum_t *chain = gnutls_certificate_get_peers(session, &count);
    if (count == 0 || gnutls_x509_crt_init(&certificate) != 0)
        return proof;

    if (gnutls_x509_crt_import(certificate, chain, GNUTLS_X509_FMT_DER) == 0) {
        proof.pin = peer_pin_of(certificate);
        if (keys->authority != NULL && verified(session))
            read_name(certificate, proof.name);
    }
    gnutls_x509_crt_deinit(certificate);
    return proof;
}

struct peer_identity peer_identify(const struct peer_keys *keys, const struct peer_identity *proof)
{
    struct peer_trust *trust = keys->trust;
    struct peer_identity found = *proof;
    if (trust == NULL || proof->pin.text[0] == '\0')
        return found;

    st_monitor_enter(&trust->monitor);
    for (size_t i = 0; i < trust->count; i++)
        if (strcmp(trust->machines[i].pin.text, proof->pin.text) == 0)
            found = trust->machines[i];
    st_monitor_leave(&trust->monitor);
    return found;
}
