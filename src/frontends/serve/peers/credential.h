/* credential.h - a key and its certificate, as GnuTLS holds them. The texts are PEM. */
#ifndef SERVE_CREDENTIAL_H
#define SERVE_CREDENTIAL_H

#include <gnutls/x509.h>
#include <stdbool.h>

struct credential {
    gnutls_x509_privkey_t key;
    gnutls_x509_crt_t certificate;
};

struct peer_pin {
    char text[45]; /* "": none */
};

bool credential_init(struct credential *c);
void credential_release(struct credential *c);
gnutls_datum_t credential_datum(const char *text); /* borrows the text */
bool credential_import_key(gnutls_x509_privkey_t key, const char *pem);
bool credential_import_certificate(gnutls_x509_crt_t certificate, const char *pem);
/* `host` is a name or an IP address. */
bool credential_add_host(gnutls_x509_crt_t crt, const char *host);
/* The SHA-256 of the public key, in base64. */
struct peer_pin peer_pin_of(gnutls_x509_crt_t certificate);

#endif
