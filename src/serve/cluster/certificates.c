/*
 * certificates.c - the cluster's authority, and this machine's certificate.
 *
 * Any machine can change everything, so each one also has the authority's key. Then no machine is
 * needed to invite or to renew: each issues its own certificate at every start, for its current
 * address. An expiry would protect nothing, and would lock out a machine whose clock is wrong.
 */
#include "serve/cluster/cluster_service.h"

#include "output/evidence.h"
#include "store/system/service_calls.h"

#include <gnutls/abstract.h>
#include <gnutls/x509.h>

#define PEM_SIZE   4096
#define NEVER_ENDS ((time_t)-1)

struct credential {
    gnutls_x509_privkey_t key;
    gnutls_x509_crt_t certificate;
};

static bool credential_init(struct credential *c)
{
    return gnutls_x509_privkey_init(&c->key) == 0 && gnutls_x509_crt_init(&c->certificate) == 0;
}

static void credential_release(struct credential *c)
{
    gnutls_x509_privkey_deinit(c->key);
    gnutls_x509_crt_deinit(c->certificate);
}

static gnutls_datum_t datum_of(char *text)
{
    return (gnutls_datum_t){(unsigned char *)text, (unsigned)strlen(text)};
}

/* Writes nothing if nothing is new, so that the service starts on a full disk. */
static bool store(const struct machine *m, const char *name, const char *pem)
{
    char old[PEM_SIZE];
    struct st_fault fault;
    struct st_pathname path = machine_file(m, name);
    (void)st_file_head(path.text, old, sizeof old);
    return (strcmp(old, pem) == 0 ||
            st_file_put(st_env_posix(), path.text, st_str_of(pem), true, &fault) == ST_OK) &&
           st_file_set_mode(path.text, 0600);
}

static bool get_key(const struct machine *m, const char *name, bool may_make,
                    gnutls_x509_privkey_t key, char pem[PEM_SIZE])
{
    (void)st_file_head(machine_file(m, name).text, pem, PEM_SIZE);
    gnutls_datum_t stored = datum_of(pem);
    if (gnutls_x509_privkey_import(key, &stored, GNUTLS_X509_FMT_PEM) == 0)
        return store(m, name, pem);
    return may_make &&
           gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA,
                                        GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0) == 0 &&
           gnutls_x509_privkey_export(key, GNUTLS_X509_FMT_PEM, pem, &(size_t){PEM_SIZE}) == 0 &&
           store(m, name, pem);
}

/* The same input gives the same bytes. */
static bool sign(const struct credential *c, const char *name, const char *id,
                 const struct credential *by, char pem[PEM_SIZE])
{
    gnutls_x509_crt_t crt = c->certificate;
    bool authority = c == by;
    return gnutls_x509_crt_set_version(crt, 3) == 0 &&
           gnutls_x509_crt_set_serial(crt, id, strlen(id)) == 0 &&
           gnutls_x509_crt_set_activation_time(crt, 0) == 0 &&
           gnutls_x509_crt_set_expiration_time(crt, NEVER_ENDS) == 0 &&
           gnutls_x509_crt_set_dn_by_oid(crt, GNUTLS_OID_X520_COMMON_NAME, 0, name,
                                         (unsigned)strlen(name)) == 0 &&
           gnutls_x509_crt_set_key(crt, c->key) == 0 &&
           gnutls_x509_crt_set_basic_constraints(crt, authority, -1) == 0 &&
           gnutls_x509_crt_set_key_usage(crt, authority ? GNUTLS_KEY_KEY_CERT_SIGN
                                                        : GNUTLS_KEY_DIGITAL_SIGNATURE) == 0 &&
           gnutls_x509_crt_sign2(crt, by->certificate, by->key, GNUTLS_DIG_SHA256,
                                 GNUTLS_PRIVKEY_FLAG_REPRODUCIBLE) == 0 &&
           gnutls_x509_crt_export(crt, GNUTLS_X509_FMT_PEM, pem, &(size_t){PEM_SIZE}) == 0;
}

static bool get_authority(struct cluster_service *v, struct credential *ca)
{
    static char key[PEM_SIZE], certificate[PEM_SIZE];
    const struct machine *m = &v->machine;
    bool missing = st_file_head(machine_file(m, "ca.crt").text, certificate, PEM_SIZE) <= 0;
    bool founds = missing && cluster_number(v->roster, "version") == 0;
    v->authority_key = key;
    v->keys.authority = certificate;
    if (!credential_init(ca) || !get_key(m, "ca.key", founds, ca->key, key) ||
        (founds && !sign(ca, "Strata cluster", out_json_get(m->config, "roster"), ca, certificate)))
        return false;
    gnutls_datum_t stored = datum_of(certificate);
    gnutls_x509_crt_deinit(ca->certificate);
    ca->certificate = NULL;
    return gnutls_x509_crt_init(&ca->certificate) == 0 &&
           gnutls_x509_crt_import(ca->certificate, &stored, GNUTLS_X509_FMT_PEM) == 0 &&
           store(m, "ca.crt", certificate);
}

static bool add_host(gnutls_x509_crt_t crt, const char *host)
{
    unsigned char ip[16];
    unsigned size = (unsigned)st_address_bytes(host, ip);
    if (size > 0)
        return gnutls_x509_crt_set_subject_alt_name(crt, GNUTLS_SAN_IPADDRESS, ip, size,
                                                    GNUTLS_FSAN_APPEND) == 0;
    return gnutls_x509_crt_set_subject_alt_name(crt, GNUTLS_SAN_DNSNAME, host,
                                                (unsigned)strlen(host), GNUTLS_FSAN_APPEND) == 0;
}

/* etcd's gateway calls its own server with this certificate, so it needs both purposes. */
static bool issue(struct cluster_service *v, const struct credential *ca, struct credential *own)
{
    static char key[PEM_SIZE], certificate[PEM_SIZE];
    const struct machine *m = &v->machine;
    v->keys.key = key;
    v->keys.certificate = certificate;
    return credential_init(own) && get_key(m, "machine.key", true, own->key, key) &&
           add_host(own->certificate, v->address.text) &&
           gnutls_x509_crt_set_key_purpose_oid(own->certificate, GNUTLS_KP_TLS_WWW_SERVER, 0) ==
               0 &&
           gnutls_x509_crt_set_key_purpose_oid(own->certificate, GNUTLS_KP_TLS_WWW_CLIENT, 0) ==
               0 &&
           sign(own, m->name, m->id, ca, certificate) && store(m, "machine.crt", certificate);
}

enum st_code certificates_prepare(struct cluster_service *v, struct st_fault *fault)
{
    ST_AUTO(credential_release) struct credential ca = {0}, own = {0};
    unsigned char hash[32];
    if (!get_authority(v, &ca) || !issue(v, &ca, &own) ||
        gnutls_x509_privkey_get_key_id(own.key, GNUTLS_KEYID_USE_SHA256, hash,
                                       &(size_t){sizeof hash}) != 0) {
        st_fail(fault, ST_DAMAGED, "cannot read or write the keys in %.300s",
                v->machine.private_dir.text);
        return st_hint(fault, "if the disk has room, they are damaged: join the cluster again");
    }
    json_auto_t *pin = out_json_base64(hash, sizeof hash);
    (void)snprintf(v->pin.text, sizeof v->pin.text, "%s",
                   pin != NULL ? json_string_value(pin) : "");
    return ST_OK;
}
