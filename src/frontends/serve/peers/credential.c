/* credential.c - see credential.h. */
#include "frontends/serve/peers/credential.h"

#include "base/os/service_calls.h"

#include <stdio.h>
#include <string.h>

bool credential_init(struct credential *c)
{
    return gnutls_x509_privkey_init(&c->key) == 0 && gnutls_x509_crt_init(&c->certificate) == 0;
}

void credential_release(struct credential *c)
{
    gnutls_x509_privkey_deinit(c->key);
    gnutls_x509_crt_deinit(c->certificate);
}

gnutls_datum_t credential_datum(const char *text)
{
    return (gnutls_datum_t){(unsigned char *)text, (unsigned)strlen(text)};
}

bool credential_import_key(gnutls_x509_privkey_t key, const char *pem)
{
    gnutls_datum_t datum = credential_datum(pem);
    return gnutls_x509_privkey_import(key, &datum, GNUTLS_X509_FMT_PEM) == 0;
}

bool credential_import_certificate(gnutls_x509_crt_t certificate, const char *pem)
{
    gnutls_datum_t datum = credential_datum(pem);
    return gnutls_x509_crt_import(certificate, &datum, GNUTLS_X509_FMT_PEM) == 0;
}

bool credential_add_host(gnutls_x509_crt_t crt, const char *host)
{
    unsigned char ip[16];
    unsigned size = (unsigned)st_address_bytes(host, ip);
    if (size > 0)
        return gnutls_x509_crt_set_subject_alt_name(crt, GNUTLS_SAN_IPADDRESS, ip, size,
                                                    GNUTLS_FSAN_APPEND) == 0;
    return gnutls_x509_crt_set_subject_alt_name(crt, GNUTLS_SAN_DNSNAME, host,
                                                (unsigned)strlen(host), GNUTLS_FSAN_APPEND) == 0;
}

struct peer_pin peer_pin_of(gnutls_x509_crt_t certificate)
{
    struct peer_pin pin = {""};
    unsigned char hash[32];
    size_t size = sizeof hash;
    gnutls_datum_t text;
    if (gnutls_x509_crt_get_key_id(certificate, GNUTLS_KEYID_USE_SHA256, hash, &size) != 0 ||
        gnutls_base64_encode2(&(gnutls_datum_t){hash, sizeof hash}, &text) != 0)
        return pin;
    (void)snprintf(pin.text, sizeof pin.text, "%.*s", (int)text.size, (const char *)text.data);
    gnutls_free(text.data);
    return pin;
}
