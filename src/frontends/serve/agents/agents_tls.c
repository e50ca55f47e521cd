/* agents_tls.c - see agents_tls.h. */
#include "frontends/serve/agents/agents_tls.h"

#include "actions/output/evidence.h"
#include "base/os/file_io.h"
#include "base/os/file_replace.h"
#include "base/os/service_calls.h"

#include <errno.h>
#include <gnutls/abstract.h>
#include <gnutls/crypto.h>
#include <gnutls/x509.h>
#include <stdlib.h>

/* A chain has a few kilobytes. */
#define PEM_SIZE_MAX ((size_t)256 * 1024)
#define NEVER_ENDS   ((time_t)-1)

static gnutls_datum_t datum_of(char *text)
{
    return (gnutls_datum_t){(unsigned char *)text, text != NULL ? (unsigned)strlen(text) : 0};
}

struct tls_objects {
    gnutls_x509_privkey_t key;
    gnutls_x509_crt_t certificate;
};

static bool objects_init(struct tls_objects *o)
{
    return gnutls_x509_privkey_init(&o->key) == 0 && gnutls_x509_crt_init(&o->certificate) == 0;
}

static void objects_release(struct tls_objects *o)
{
    gnutls_x509_privkey_deinit(o->key);
    gnutls_x509_crt_deinit(o->certificate);
}

/* --- reading ---------------------------------------------------------------------------------- */

void agents_tls_release(struct agents_tls *tls)
{
    free(tls->certificate);
    free(tls->key);
    *tls = (struct agents_tls){0};
}

/* Returns a code of GnuTLS. */
static int check_pair(const struct agents_tls *tls)
{
    gnutls_certificate_credentials_t credentials;
    int code = gnutls_certificate_allocate_credentials(&credentials);
    if (code < 0)
        return code;

    gnutls_datum_t certificate = datum_of(tls->certificate);
    gnutls_datum_t key = datum_of(tls->key);
    code =
        gnutls_certificate_set_x509_key_mem(credentials, &certificate, &key, GNUTLS_X509_FMT_PEM);
    gnutls_certificate_free_credentials(credentials);
    return code;
}

/* Returns a code of GnuTLS. */
static int compute_pin(struct agents_tls *tls)
{
    gnutls_pubkey_t public_key;
    int code = gnutls_pubkey_init(&public_key);
    if (code < 0)
        return code;

    gnutls_datum_t certificate = datum_of(tls->certificate);
    gnutls_datum_t encoded = {0};
    unsigned char hash[32] = {0};
    code = gnutls_pubkey_import_x509_raw(public_key, &certificate, GNUTLS_X509_FMT_PEM, 0);
    if (code >= 0)
        code = gnutls_pubkey_export2(public_key, GNUTLS_X509_FMT_DER, &encoded);
    if (code >= 0)
        code = gnutls_hash_fast(GNUTLS_DIG_SHA256, encoded.data, encoded.size, hash);
    gnutls_free(encoded.data);
    gnutls_pubkey_deinit(public_key);

    json_auto_t *text = out_json_base64(hash, sizeof hash);
    if (text == NULL)
        return GNUTLS_E_MEMORY_ERROR;
    (void)snprintf(tls->pin, sizeof tls->pin, "sha256//%s", json_string_value(text));
    return code;
}

static enum st_code read_pem(const char *path, char **out, struct st_fault *fault)
{
    *out = st_file_read(path, PEM_SIZE_MAX, NULL);
    if (*out == NULL)
        return st_fail(fault, ST_IO, "cannot read %.300s: %s", path, strerror(errno));
    return ST_OK;
}

enum st_code agents_tls_read(const char *certificate_path, const char *key_path,
                             struct agents_tls *tls, struct st_fault *fault)
{
    enum st_code got = read_pem(certificate_path, &tls->certificate, fault);
    if (got == ST_OK)
        got = read_pem(key_path, &tls->key, fault);
    if (got != ST_OK)
        return got;

    int code = check_pair(tls);
    if (code >= 0)
        code = compute_pin(tls);
    if (code < 0)
        return st_fail(fault, ST_INVALID, "cannot use %.150s with the key %.150s: %s",
                       certificate_path, key_path, gnutls_strerror(code));
    return ST_OK;
}

/* --- making ----------------------------------------------------------------------------------- */

/* Takes the text. */
static bool store(const char *path, gnutls_datum_t pem)
{
    struct st_fault fault;
    struct st_str text = {(const char *)pem.data, pem.size};
    bool stored = st_file_put(st_env_posix(), path, text, true, &fault) == ST_OK;
    gnutls_free(pem.data);
    return stored && st_file_set_mode(path, 0600);
}

/* A key that cannot be read is not replaced, because agents have pinned it. */
static bool get_key(const char *path, gnutls_x509_privkey_t key)
{
    if (st_exists(path)) {
        char *text = st_file_read(path, PEM_SIZE_MAX, NULL);
        gnutls_datum_t stored = datum_of(text);
        bool is_read =
            text != NULL && gnutls_x509_privkey_import(key, &stored, GNUTLS_X509_FMT_PEM) == 0;
        free(text);
        return is_read;
    }

    gnutls_datum_t pem;
    unsigned bits = GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1);
    return gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA, bits, 0) == 0 &&
           gnutls_x509_privkey_export2(key, GNUTLS_X509_FMT_PEM, &pem) == 0 && store(path, pem);
}

static bool is_made_for(const char *certificate_path, const char *key_path, const char *host)
{
    ST_AUTO(agents_tls_release) struct agents_tls tls = {0};
    ST_AUTO(objects_release) struct tls_objects old = {0};
    struct st_fault fault;
    if (agents_tls_read(certificate_path, key_path, &tls, &fault) != ST_OK || !objects_init(&old))
        return false;

    gnutls_datum_t stored = datum_of(tls.certificate);
    return gnutls_x509_crt_import(old.certificate, &stored, GNUTLS_X509_FMT_PEM) == 0 &&
           gnutls_x509_crt_check_hostname(old.certificate, host) != 0;
}

static bool add_host(gnutls_x509_crt_t certificate, const char *host)
{
    unsigned char address[16];
    unsigned size = (unsigned)st_address_bytes(host, address);
    if (size > 0)
        return gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_IPADDRESS, address,
                                                    size, GNUTLS_FSAN_APPEND) == 0;
    return gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_DNSNAME, host,
                                                (unsigned)strlen(host), GNUTLS_FSAN_APPEND) == 0;
}

/* Agents trust the key itself. So an expiry would protect nothing. */
static bool sign(const struct tls_objects *o, const char *host, gnutls_datum_t *pem)
{
    static const char name[] = "Strata";
    gnutls_x509_crt_t crt = o->certificate;

    unsigned char serial[16];
    if (gnutls_rnd(GNUTLS_RND_NONCE, serial, sizeof serial) != 0)
        return false;
    serial[0] = 1; /* a serial number is positive */

    return gnutls_x509_crt_set_version(crt, 3) == 0 &&
           gnutls_x509_crt_set_serial(crt, serial, sizeof serial) == 0 &&
           gnutls_x509_crt_set_activation_time(crt, 0) == 0 &&
           gnutls_x509_crt_set_expiration_time(crt, NEVER_ENDS) == 0 &&
           gnutls_x509_crt_set_dn_by_oid(crt, GNUTLS_OID_X520_COMMON_NAME, 0, name,
                                         sizeof name - 1) == 0 &&
           gnutls_x509_crt_set_key(crt, o->key) == 0 &&
           gnutls_x509_crt_set_basic_constraints(crt, 0, -1) == 0 &&
           gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_SERVER, 0) == 0 &&
           add_host(crt, host) &&
           gnutls_x509_crt_sign2(crt, crt, o->key, GNUTLS_DIG_SHA256, 0) == 0 &&
           gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_PEM, pem) == 0;
}

enum st_code agents_tls_make(const char *certificate_path, const char *key_path, const char *host,
                             struct st_fault *fault)
{
    if (is_made_for(certificate_path, key_path, host))
        return ST_OK;

    ST_AUTO(objects_release) struct tls_objects made = {0};
    if (!objects_init(&made) || !get_key(key_path, made.key))
        return st_fail(fault, ST_IO, "cannot read or write the key %.300s", key_path);

    gnutls_datum_t pem;
    if (!sign(&made, host, &pem) || !store(certificate_path, pem))
        return st_fail(fault, ST_IO, "cannot write the certificate %.300s", certificate_path);
    return ST_OK;
}
