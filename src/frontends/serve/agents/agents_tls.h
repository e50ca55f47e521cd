/* agents_tls.h - the certificate with which the server shows itself to agents. */
#ifndef SERVE_AGENTS_TLS_H
#define SERVE_AGENTS_TLS_H

#include "base/os/fault.h"

struct agents_tls {
    char *certificate, *key; /* PEM */
    /* As curl takes it: "sha256//", and the hash of the public key in base64. */
    char pin[64];
};

/* Reads both files, and checks that they belong together. Release *tls also after an error. */
enum st_code agents_tls_read(const char *certificate_path, const char *key_path,
                             struct agents_tls *tls, struct st_fault *fault);
void agents_tls_release(struct agents_tls *tls);

/* Makes the key if there is none, and the certificate if there is none for `host`. So the pin stays. */
enum st_code agents_tls_make(const char *certificate_path, const char *key_path, const char *host,
                             struct st_fault *fault);

#endif
