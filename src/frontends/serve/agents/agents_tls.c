/* agents_tls.c - see agents_tls.h. */
#include "frontends/serve/agents/agents_tls.h"

#include "base/os/file_io.h"
#include "base/os/file_replace.h"
#include "frontends/serve/peers/credential.h"

#include <errno.h>
#include <gnutls/crypto.h>
#include <stdio.h>
#include <stdlib.h>

/* A chain has a few kilobytes. */
#define PEM_SIZE_MAX ((size_t)256 * 1024)
#define NEVER_ENDS   ((time_t)-1)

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

    gnutls_datum_t certificate = credential_datum(tls->certificate);
    gnutls_datum_t key = credential_datum(tls->key);
    code =
        gnutls_certificate_set_x509_key_mem(credentials, &certificate, &key, GNUTLS_X509_FMT_PEM);
    gnutls_certificate_free_credentials(credentials);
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
    if (code < 0)
        return st_fail(fault, ST_INVALID, "cannot use %.150s with the key %.150s: %s",
                       certificate_path, key_path, gnutls_strerror(code));

    ST_AUTO(credential_release) struct credential own = {0};
    struct peer_pin pin = {""};
    if (credential_init(&own) && credential_import_certificate(own.certificate, tls->certificate))
        pin = peer_pin_of(own.certificate);
    if (pin.text[0] == '\0')
        return st_fail(fault, ST_INVALID, "cannot read the public key in %.300s", certificate_path);
    (void)snprintf(tls->pin, sizeof tls->pin, "sha256//%s", pin.text);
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
        bool is_read = text != NULL && credential_import_key(key, text);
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
    ST_AUTO(credential_release) struct credential old = {0};
    struct st_fault fault;
    if (agents_tls_read(certificate_path, key_path, &tls, &fault) != ST_OK ||
        !credential_init(&old))
        return false;

    return credential_import_certificate(old.certificate, tls.certificate) &&
           gnutls_x509_crt_check_hostname(old.certificate, host) != 0;
}

/* Agents trust the key itself. So an expiry would protect nothing. */
static bool sign(const struct credential *o, const char *host, gnutls_datum_t *pem)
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
           credential_add_host(crt, host) &&
           gnutls_x509_crt_sign2(crt, crt, o->key, GNUTLS_DIG_SHA256, 0) == 0 &&
           gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_PEM, pem) == 0;
}

enum st_code agents_tls_make(const char *certificate_path, const char *key_path, const char *host,
                             struct st_fault *fault)
{
    if (is_made_for(certificate_path, key_path, host))
        return ST_OK;

    ST_AUTO(credential_release) struct credential made = {0};
    if (!credential_init(&made) || !get_key(key_path, made.key))
        return st_fail(fault, ST_IO, "cannot read or write the key %.300s", key_path);

    gnutls_datum_t pem;
    if (!sign(&made, host, &pem) || !store(certificate_path, pem))
        return st_fail(fault, ST_IO, "cannot write the certificate %.300s", certificate_path);
    return ST_OK;
}
