/*
 * access_token_hashes.c - makes secrets, and their hashes.
 *
 * A secret has 256 random bits, so nobody can search for it. A plain SHA-256 therefore protects it,
 * without salt or rounds. Its prefix lets people and scanners recognize it.
 */
#include "frontends/serve/agents/agents_internal.h"

#include <gnutls/crypto.h>

#define PREFIX    "strata_"
#define BYTE_SIZE 32

static void write_hex(const unsigned char bytes[BYTE_SIZE], char *out)
{
    for (size_t i = 0; i < BYTE_SIZE; i++)
        (void)snprintf(out + 2 * i, 3, "%02x", bytes[i]);
}

bool agents_hash_secret(struct st_str secret, char hash[ST_SECRET_HASH_SIZE])
{
    unsigned char digest[BYTE_SIZE];
    if (gnutls_hash_fast(GNUTLS_DIG_SHA256, secret.p, secret.n, digest) != 0)
        return false;

    write_hex(digest, hash);
    return true;
}

bool agents_print_new_secret(void)
{
    unsigned char random[BYTE_SIZE];
    if (gnutls_rnd(GNUTLS_RND_KEY, random, sizeof random) != 0)
        return false;

    char secret[sizeof PREFIX + 2 * sizeof random] = PREFIX;
    char hash[ST_SECRET_HASH_SIZE];
    write_hex(random, secret + strlen(PREFIX));
    return agents_hash_secret(st_str_of(secret), hash) && printf("%s %s\n", secret, hash) > 0;
}
