/*
 * certificates.c - this machine's key, and the two certificates that it makes with it.
 *
 * The key never leaves the machine. etcd can only trust authorities, so each machine is its own:
 * its *identity* is a self-signed certificate, which the roster lists. etcd also compares addresses,
 * so at every start the machine issues a second certificate for its current one, machine.crt.
 * An expiry would protect nothing, and would lock out a machine whose clock is wrong.
 *
 * In a cluster that is not pinned yet, a shared authority (ca.crt, ca.key) signs machine.crt.
 */
#include "frontends/serve/cluster/certificates.h"

#include <gnutls/abstract.h>
#include <stdlib.h>

#define PEM_SIZE   4096
#define NEVER_ENDS ((time_t)-1)

static bool export_certificate(gnutls_x509_crt_t certificate, char pem[PEM_SIZE])
{
    return gnutls_x509_crt_export(certificate, GNUTLS_X509_FMT_PEM, pem, &(size_t){PEM_SIZE}) == 0;
}

static bool make_key(gnutls_x509_privkey_t key, char pem[PEM_SIZE])
{
    unsigned bits = GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1);
    return gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA, bits, 0) == 0 &&
           gnutls_x509_privkey_export(key, GNUTLS_X509_FMT_PEM, pem, &(size_t){PEM_SIZE}) == 0;
}

bool certificates_store(const struct machine *m, const char *name, struct st_str pem)
{
    struct st_fault fault;
    struct st_pathname path = machine_file(m, name);
    char *old = st_file_read(path.text, pem.n + 1, NULL);
    bool unchanged = old != NULL && st_str_equal(st_str_of(old), pem);
    free(old);
    if (!unchanged && st_file_put(st_env_posix(), path.text, pem, true, &fault) != ST_OK)
        return false;
    return st_file_set_mode(path.text, 0600);
}

/* The same input gives the same bytes. */
static bool sign(const struct credential *c, const char *name, const char *serial,
                 const struct credential *by)
{
    gnutls_x509_crt_t crt = c->certificate;
    bool authority = c == by;
    return gnutls_x509_crt_set_version(crt, 3) == 0 &&
           gnutls_x509_crt_set_serial(crt, serial, strlen(serial)) == 0 &&
           gnutls_x509_crt_set_activation_time(crt, 0) == 0 &&
           gnutls_x509_crt_set_expiration_time(crt, NEVER_ENDS) == 0 &&
           gnutls_x509_crt_set_dn_by_oid(crt, GNUTLS_OID_X520_COMMON_NAME, 0, name,
                                         (unsigned)strlen(name)) == 0 &&
           gnutls_x509_crt_set_key(crt, c->key) == 0 &&
           gnutls_x509_crt_set_basic_constraints(crt, authority, -1) == 0 &&
           gnutls_x509_crt_set_key_usage(crt, authority ? GNUTLS_KEY_KEY_CERT_SIGN
                                                        : GNUTLS_KEY_DIGITAL_SIGNATURE) == 0 &&
           gnutls_x509_crt_sign2(crt, by->certificate, by->key, GNUTLS_DIG_SHA256,
                                 GNUTLS_PRIVKEY_FLAG_REPRODUCIBLE) == 0;
}

/* --- identities ------------------------------------------------------------------------------- */

static json_t *identity_of(gnutls_x509_crt_t certificate)
{
    char pem[PEM_SIZE];
    struct peer_pin pin = peer_pin_of(certificate);
    if (pin.text[0] == '\0' || !export_certificate(certificate, pem))
        return NULL;
    return json_pack("{s:s,s:s}", "pin", pin.text, "certificate", pem);
}

/* TLS libraries find an authority by its name, so the name is as unique as the key. */
static json_t *sign_identity(const struct credential *own)
{
    char name[PEER_NAME_SIZE];
    if (gnutls_x509_crt_set_key(own->certificate, own->key) != 0)
        return NULL;
    (void)snprintf(name, sizeof name, "Strata machine %s", peer_pin_of(own->certificate).text);
    return sign(own, name, "1", own) ? identity_of(own->certificate) : NULL;
}

json_t *certificates_make_key(void)
{
    ST_AUTO(credential_release) struct credential own = {0};
    char key[PEM_SIZE];
    if (!credential_init(&own) || !make_key(own.key, key))
        return NULL;
    return json_pack("{s:s,s:o}", "key", key, "identity", sign_identity(&own));
}

json_t *certificates_read_identity(const char *pem)
{
    ST_AUTO(credential_release) struct credential theirs = {0};
    if (!credential_init(&theirs) || !credential_import_certificate(theirs.certificate, pem))
        return NULL;
    return identity_of(theirs.certificate);
}

/* --- the files of this machine ---------------------------------------------------------------- */

static bool load_key(const struct machine *m, bool may_make, gnutls_x509_privkey_t key)
{
    char pem[PEM_SIZE];
    (void)st_file_head(machine_file(m, "machine.key").text, pem, sizeof pem);
    bool has_key = credential_import_key(key, pem) || (may_make && make_key(key, pem));
    return has_key && certificates_store(m, "machine.key", st_str_of(pem));
}

static bool load_shared_authority(struct cluster_service *v, struct credential *ca)
{
    static char key[PEM_SIZE], certificate[PEM_SIZE];
    const struct machine *m = &v->machine;
    (void)st_file_head(machine_file(m, "ca.key").text, key, sizeof key);
    (void)st_file_head(machine_file(m, "ca.crt").text, certificate, sizeof certificate);
    v->shared_authority = json_pack("{s:s,s:s}", "ca.key", key, "ca.crt", certificate);
    return v->shared_authority != NULL && credential_init(ca) &&
           credential_import_key(ca->key, key) &&
           credential_import_certificate(ca->certificate, certificate) &&
           certificates_store(m, "ca.key", st_str_of(key));
}

/* Until a majority has entered a new address, etcd asks for the old one: see member_detour.c. */
static bool add_hosts(gnutls_x509_crt_t crt, const struct cluster_service *v)
{
    const json_t *entry = roster_entry(v->roster, v->machine.name);
    const char *const former[] = {out_json_get(entry, "address"), out_json_get(entry, "member_at")};
    bool added = credential_add_host(crt, v->address.text);
    for (size_t i = 0; added && i < sizeof former / sizeof former[0]; i++) {
        if (former[i][0] != '\0' && strcmp(former[i], v->address.text) != 0)
            added = credential_add_host(crt, former[i]);
    }
    return added;
}

/* etcd's gateway calls its own server with this certificate, so it needs both purposes. */
static bool issue(const struct cluster_service *v, gnutls_x509_privkey_t key,
                  const struct credential *by)
{
    ST_AUTO(credential_release) struct credential issued = {0};
    const struct machine *m = &v->machine;
    char pem[PEM_SIZE];
    if (!credential_init(&issued) || gnutls_x509_privkey_cpy(issued.key, key) != 0)
        return false;

    gnutls_x509_crt_t crt = issued.certificate;
    return add_hosts(crt, v) &&
           gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_SERVER, 0) == 0 &&
           gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_CLIENT, 0) == 0 &&
           sign(&issued, m->name, m->id, by) && export_certificate(crt, pem) &&
           certificates_store(m, "machine.crt", st_str_of(pem));
}

static bool prepare_files(struct cluster_service *v)
{
    ST_AUTO(credential_release) struct credential shared = {0}, own = {0};
    const struct machine *m = &v->machine;
    const json_t *entry = roster_entry(v->roster, m->name);
    bool pinned = roster_is_pinned(v->roster);
    bool key_is_fixed = pinned && roster_has_key(entry);
    if (!credential_init(&own) || !load_key(m, !key_is_fixed, own.key))
        return false;

    v->identity = sign_identity(&own);
    if (v->identity == NULL)
        return false;
    if (key_is_fixed && !cluster_text_is(entry, "pin", out_json_get(v->identity, "pin")))
        return false;
    if (!pinned)
        return load_shared_authority(v, &shared) && issue(v, own.key, &shared);

    (void)st_file_remove(machine_file(m, "ca.key").text);
    (void)st_file_remove(machine_file(m, "ca.crt").text);
    return issue(v, own.key, &own);
}

enum st_code certificates_prepare(struct cluster_service *v, struct st_fault *fault)
{
    static struct st_pathname authority, certificate, key;
    const struct machine *m = &v->machine;
    if (!prepare_files(v)) {
        st_fail(fault, ST_DAMAGED, "cannot read or write the keys in %.300s", m->private_dir.text);
        return st_hint(fault, "if the disk has room, they are damaged: join the cluster again");
    }

    authority = machine_file(m, "ca.crt");
    certificate = machine_file(m, "machine.crt");
    key = machine_file(m, "machine.key");
    v->keys = (struct peer_keys){.certificate = certificate.text,
                                 .key = key.text,
                                 .trust = peer_trust_new(),
                                 .authority = v->shared_authority != NULL ? authority.text : NULL};
    return v->keys.trust != NULL ? ST_OK : st_fail(fault, ST_NO_MEMORY, "out of memory");
}
