/*
 * public_remote.h - records go to a repository that anyone can read only after an operator's answer.
 *
 * Until then, the remote has a *hold*: syncs only receive, and the ledger's entries go without records and outputs.
 *
 * <state>/sync/readers-<URL> has what the last probe has found: "<when, ms> <public since, ms; or 0> <address>".
 * <state>/sync/public has the place (git_address.h) of each repository with an answer. A sync also records the
 * answer in ST_PUBLIC_ENTITY, where other replicas find it.
 */
#ifndef ST_PUBLIC_REMOTE_H
#define ST_PUBLIC_REMOTE_H

#include "base/os/file_io.h"
#include "strata.h"

/* When to ask the host again. */
enum st_public_probe {
    ST_PROBE_NEVER,
    ST_PROBE_IF_UNKNOWN,
    ST_PROBE_IF_DUE, /* only after a fetch, which shows that the network works */
    ST_PROBE_NOW,
};

struct st_public_hold {
    uint64_t since_ms; /* on the wall clock; 0: there is none */
    char address[ST_PATH_SIZE];
};

struct st_public_question {
    const char *remote;
    const char *url; /* for pushes, without a login; NULL: the one that has consent */
    bool may_have_other_urls;
    enum st_public_probe probe;
};
/* Reads the workspace with a second handle, so the caller may be within a call. */
struct st_public_hold st_public_hold_find(strata *s, struct st_public_question question);
/* Whether the ledger is on a remote that has a hold. */
bool st_ledger_has_public_hold(strata *s, enum st_public_probe probe);

bool st_public_is_allowed(strata *s, const char *address);
/* Notes the operator's answer on this machine. */
[[nodiscard]] int st_public_allow(strata *s, const char *address);
/* For a URL without a hold: if it is public, and the records lack the answer, records that. */
[[nodiscard]] int st_public_answer_record(strata *s, const char *url);

#endif
