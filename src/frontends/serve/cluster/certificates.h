/* certificates.h - this machine's key. An *identity* is {"pin", "certificate"}, as in the roster. */
#ifndef SERVE_CLUSTER_CERTIFICATES_H
#define SERVE_CLUSTER_CERTIFICATES_H

#include "frontends/serve/cluster/cluster_service.h"
#include "frontends/serve/peers/peer_trust.h"

/* Makes what is missing, issues the certificate anew, and sets keys, identity and shared_authority. */
enum st_code certificates_prepare(struct cluster_service *v, struct st_fault *fault);
/* For a machine that joins: {"key": PEM, "identity": ...}. NULL: out of memory. */
json_t *certificates_make_key(void);
json_t *certificates_read_identity(const char *pem); /* NULL: it is no certificate */
/* A private file of the machine. Writes nothing if nothing is new, so it works on a full disk. */
[[nodiscard]] bool certificates_store(const struct machine *m, const char *name, struct st_str pem);

#endif
