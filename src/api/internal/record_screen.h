/* record_screen.h - what the programs tell the screen of records (api/handle/screen.h). */
#ifndef ST_RECORD_SCREEN_H
#define ST_RECORD_SCREEN_H

#include "strata.h"

/* What becomes of a new secret in a text that the handle records. */
enum st_screening {
    ST_SECRETS_REFUSED, /* a caller has supplied the text, and can change it; the default */
    ST_SECRETS_MASKED,  /* Strata has collected the text, so a refusal would stop the work */
    ST_SECRETS_ALLOWED, /* an operator has said so */
};

/* Returns the earlier setting. The handle may be NULL. */
enum st_screening st_screening_set(strata *s, enum st_screening how);
/* False if secrets are allowed, or the workspace has never had a remote. NULL stands for a server. */
bool st_screen_is_on(const strata *s);

#endif
