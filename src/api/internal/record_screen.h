/* record_screen.h - what the programs tell the screen of records (api/handle/secret_guard.h). */
#ifndef ST_RECORD_SCREEN_H
#define ST_RECORD_SCREEN_H

#include "strata.h"

/* What becomes of a new secret in a text that the handle records. */
enum st_screening {
    ST_SECRETS_REFUSED, /* a caller has supplied the text, and can change it; the default */
    ST_SECRETS_MASKED,  /* Strata has collected the text, so a refusal would stop the work */
    ST_SECRETS_ALLOWED, /* an operator has said so */
};

/* For all handles that this process opens from now on. Call it before any thread starts. */
void st_screening_set_default(enum st_screening how);
/* Returns the earlier setting. */
enum st_screening st_screening_set(strata *s, enum st_screening how);
/* False if secrets are allowed, or the workspace has never had a remote. NULL stands for a server. */
bool st_screen_is_on(const strata *s);

/* What has a secret, and has never left this machine. Strings are lent for the visit. */
struct st_unsent_secret {
    const char *place; /* such as "task 3, title"; it does not have the secret */
    const char *kind;  /* such as "a GitHub token" */
    const char *value;
    size_t value_size;
};
/* Visits those of this replica's records, and with `with_ledger` those of the ledger. One may come twice. */
int st_unsent_secrets_each(strata *s, bool with_ledger,
                           void (*visit)(void *arg, const struct st_unsent_secret *secret),
                           void *arg);
/* STRATA_DENIED if there is one, unless secrets are allowed. */
int st_unsent_secrets_check(strata *s, bool with_ledger);

#endif
