/* remote_ledger_consent.c - the consent to push the ledger to a URL, and the warning that it may move the ledger. */
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"
#include "api/workspace.h"
#include "base/git/git_address.h"
#include "base/git/git_refusal.h"

#include <stdio.h>

static enum st_code open_clone(strata *s, struct st_git *git, struct st_fault *fault)
{
    char git_dir[ST_PATH_SIZE] = "";
    (void)st_lib_repository(s, s->dir, git_dir);
    return st_git_init(git, s->log.alloc, git_dir, fault);
}

bool st_lib_remote_is_gone(strata *s, const char *remote)
{
    struct st_fault ignored;
    struct st_git git;
    return open_clone(s, &git, &ignored) == ST_OK &&
           !st_git_do(&git, "remote", "get-url", "--", remote) &&
           git.status == 2; /* see git-remote(1) */
}

/* A ledger that names no home is at the URL that has had the consent. */
static struct st_move_warning warn_of_move(strata *s, const char *remote, const char *home)
{
    struct st_move_warning warning = {0};
    char former[ST_REMOTE_SIZE], to[ST_PATH_SIZE];
    struct st_fault ignored;
    struct st_git git;
    st_sync_agreed_address(&s->log, remote, former);
    const char *from = home[0] != '\0' ? home : former;
    if (from[0] == '\0' || open_clone(s, &git, &ignored) != ST_OK ||
        st_git_remote_address(&git, remote, ST_GIT_FOR_PUSH, to) != ST_OK)
        return warning;
    if (st_git_address_equal(from, to) || strcmp(former, to) == 0)
        return warning;

    (void)snprintf(warning.text, sizeof warning.text,
                   "moves the ledger of all clones from %.200s to %.200s and seals the old one, "
                   "unless both are one repository; to go back instead, run `git remote set-url "
                   "%.60s %.200s`",
                   from, to, remote, former[0] != '\0' ? former : from);
    return warning;
}

struct st_move_warning st_move_warning_get(strata *s, const char *remote)
{
    const char *usual = st_remote_ledger_name(s);
    if (usual == NULL || (strcmp(usual, remote) != 0 && !st_lib_remote_is_gone(s, usual)))
        return (struct st_move_warning){0};

    struct st_ledger_home home = st_ledger_home_get(s);
    if (home.is_sealed_for_it || home.is_remote)
        return (struct st_move_warning){0};
    return warn_of_move(s, remote, home.address);
}

enum st_code st_ledger_consent_check_url(void *handle, const char *name,
                                         const struct st_git_remote *remote, const char *home,
                                         struct st_fault *fault)
{
    strata *s = handle;
    bool has_consent = false;
    enum st_code code = st_sync_may_push_ledger(s->log.dir, name, remote, &has_consent, fault);
    if (remote->has_more_push_urls && home != NULL)
        return st_git_refusal_note_own(s->log.dir, name, fault);
    if (code != ST_OK || has_consent)
        return code;

    struct st_move_warning warning = {0};
    if (home != NULL)
        warning = warn_of_move(s, name, home);
    st_fail(fault, ST_UNAVAILABLE,
            "the ledger is on %s, and pushing it to that URL has not been approved on this replica",
            name);
    if (warning.text[0] != '\0') {
        st_hint(fault, "an operator's `strata sync %s --ledger` %s", name, warning.text);
        return st_git_refusal_note_own(s->log.dir, name, fault);
    }

    /* A replica may be meant only to read, so this is no pending item. */
    return st_hint(
        fault, "nothing was sent; an operator can approve it with `strata sync %s --ledger`", name);
}

enum st_code st_ledger_consent_check(strata *s, const char *remote, const char *home,
                                     struct st_fault *fault)
{
    struct st_git git;
    struct st_git_remote config;
    if (open_clone(s, &git, fault) != ST_OK ||
        st_git_remote_read(&git, remote, s->log.identity.replica, &config) != ST_OK)
        return fault->code;
    return st_ledger_consent_check_url(s, remote, &config, home, fault);
}

bool st_remote_has_consent(strata *s, const char *remote)
{
    char agreed[ST_REMOTE_SIZE];
    struct st_fault ignored;
    if (!st_lib_has_service(s))
        return st_ledger_consent_check(s, remote, NULL, &ignored) == ST_OK;

    st_sync_agreed_address(&s->log, remote, agreed);
    return agreed[0] != '\0';
}

bool st_lib_ledger_needs_push(strata *s)
{
    const char *remote = st_remote_ledger_name(s);
    if (remote == NULL)
        return false;

    struct st_ledger_home home = st_ledger_home_get(s);
    struct st_fault ignored;
    bool may_be_elsewhere = home.address[0] != '\0' && !home.is_remote && !home.is_sealed_for_it;
    bool has_consent = !home.is_sealed_for_it &&
                       st_ledger_consent_check(s, remote, home.address, &ignored) == ST_OK;
    struct st_git_refusal refusal = st_git_refusal_read(s->log.dir, remote);
    return (has_consent && may_be_elsewhere) || refusal.request == ST_GIT_A_PUSH;
}
