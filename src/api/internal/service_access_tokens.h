/*
 * service_access_tokens.h - the secrets with which agents on other machines call `strata serve`, and the
 * handles that serve them. docs/reference/access.md describes what a secret allows.
 *
 * The library never sees a secret, only its hash. Functions return STRATA_OK, or a code with the
 * error in the handle.
 */
#ifndef ST_SERVICE_ACCESS_H
#define ST_SERVICE_ACCESS_H

#include "strata.h"

/* SHA-256 in hex, with the NUL. */
#define ST_SECRET_HASH_SIZE 65
/* Leaves room in an agent's name for a dot and a name of the agent's own. Bytes. */
#define ST_SECRET_NAME_SIZE_MAX 24
#define ST_SECRET_CHANNELS_MAX  8

struct st_secret {
    char hash[ST_SECRET_HASH_SIZE];
    char name[ST_SECRET_NAME_SIZE_MAX + 1]; /* its agents are NAME and NAME.ANYTHING */
    char by[STRATA_NAME_SIZE_MAX + 1];      /* the person that granted it */
    uint64_t granted_ms, until_ms;
    uint64_t revoked_ms; /* 0: it is not revoked */

    bool read_only;
    bool edits_tasks;
    char channels[ST_SECRET_CHANNELS_MAX][STRATA_NAME_SIZE_MAX + 1];
    size_t channel_count; /* 0: all channels */

    uint64_t requests_per_second, waiting_max; /* at each server */
};

enum st_secret_state { ST_SECRET_VALID, ST_SECRET_EXPIRED, ST_SECRET_REVOKED };

enum st_secret_state st_secret_state(const struct st_secret *secret, uint64_t now_ms);
/* Whether the agent acts under this name of a secret. */
bool st_secret_has_agent(const char *name, const char *agent);

/* Ignores granted_ms and revoked_ms. STRATA_EXISTS: a valid secret has that name. */
[[nodiscard]] int st_secret_grant(strata *s, const struct st_secret *secret);
/* STRATA_NOT_FOUND. Also finds a secret that is expired or revoked. */
int st_secret_find(strata *s, const char *hash, struct st_secret *out);
/* The oldest first. A visitor may call the handle. */
int st_secret_each(strata *s, int (*visit)(void *arg, const struct st_secret *secret), void *arg);
/* Revokes each secret of that name; a repeat is harmless. STRATA_NOT_FOUND: none has the name. */
int st_secret_revoke(strata *s, const char *name);
/* Ends the claims, locks and reservations of all agents under the name. Needs the ledger. */
int st_secret_free_agents(strata *s, const char *name, strata_freed *out);

/* The agent to which a message was sent. STRATA_NOT_FOUND: there is no such message. */
int st_service_recipient(strata *s, const char *id, char out[STRATA_AGENT_SIZE_MAX + 1]);

/* For a new handle. Without a work tree, no call on it runs Git, or looks at a user's file. */
void st_service_leave_work_tree(strata *s);
/* From now on, the handle is that agent's (NULL: no agent's). The name has to be valid. This is no
 * sign of life. */
void st_service_act_as(strata *s, const char *agent);
/* The handle's agent begins a command: a sign of life, which also ends a wait that it announced. */
void st_service_arrive(strata *s, bool has_waited);

#endif
