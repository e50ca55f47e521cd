/*
 * peer_trust.h - the machines that this one knows, each by its *pin*: the SHA-256 of its public key,
 * in base64. Any thread may call these functions.
 */
#ifndef SERVE_PEER_TRUST_H
#define SERVE_PEER_TRUST_H

#include "frontends/serve/peers/credential.h"
#include "frontends/serve/peers/peers.h"

struct peer_identity {
    char name[PEER_NAME_SIZE];
    struct peer_pin pin;
};

struct peer_trust *peer_trust_new(void); /* knows nobody, and is never freed; NULL: out of memory */
/* Copies the list. It also applies to open connections, from their next request on. */
void peer_trust_set(struct peer_trust *trust, const struct peer_identity *machines, size_t count);
/* Adds all pins, as CURLOPT_PINNEDPUBLICKEY takes them. Returns whether each machine has one. */
bool peer_trust_add_pins(struct peer_trust *trust, struct st_buf *out);

/* What the other end of a handshake has proved. It has a name only if the shared authority signed
 * its certificate; the session's credentials must then trust that authority alone. */
struct peer_identity peer_proof_of(const struct peer_keys *keys, gnutls_session_t session);
/* The machine that a proof stands for at this moment. A stranger has the name "". */
struct peer_identity peer_identify(const struct peer_keys *keys, const struct peer_identity *proof);

#endif
