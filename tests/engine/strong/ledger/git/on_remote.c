/*
 * on_remote.c - linked with --wrap=strata_init,--wrap=st_ledger_set_host, it moves the ledger of each new
 * workspace to a Git remote. So the tests of the ledger run unchanged on the Git engine.
 *
 * Most of these workspaces are in no repository. So the engine gets a clone of its own, in the directory
 * of with_git.sh. No background process runs, as no service does in the tests on etcd.
 */
#include "api/coordination/ledger_access.h"
#include "base/os/file_io.h"
#include "engine/strong/ledger/git_ledger.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define REMOTE "ledger"

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names */
__typeof__(strata_init) __real_strata_init, __wrap_strata_init;
__typeof__(st_ledger_set_host) __real_st_ledger_set_host, __wrap_st_ledger_set_host;
/* NOLINTEND(bugprone-reserved-identifier) */

static bool find_clone(void *handle, char git_dir[ST_PATH_SIZE])
{
    const strata *s = handle;
    snprintf(git_dir, ST_PATH_SIZE, "%s/%016" PRIx64, getenv("STRATA_TEST_REMOTES"),
             s->log.identity.workspace);
    return true;
}

static enum st_code always_consent(void *handle, const char *name,
                                   const struct st_git_remote *remote, const char *home,
                                   struct st_fault *fault)
{
    (void)handle, (void)name, (void)remote, (void)home, (void)fault;
    return ST_OK;
}

void __wrap_st_ledger_set_host(struct st_ledger *s, const struct st_git_host *host, void *arg,
                               struct st_log *records)
{
    static struct st_git_host own;
    if (own.repository == NULL) {
        own = *host;
        own.repository = find_clone;
        own.check_consent = always_consent;
    }
    __real_st_ledger_set_host(s, &own, arg, records);
}

static bool make_repositories(const char *workspace)
{
    char command[512];
    snprintf(command, sizeof command,
             "clone=$STRATA_TEST_REMOTES/%s && git init -q --bare --template= \"$clone-hub\" && "
             "cp -r \"$clone-hub\" \"$clone\" && "
             "git --git-dir \"$clone\" remote add " REMOTE " \"$clone-hub\"",
             workspace);
    return system(command) == 0;
}

int __wrap_strata_init(const char *dir, const strata_init_options *options,
                       strata_init_result *result, strata_error *error)
{
    strata_init_result own;
    strata *s;
    result = result != NULL ? result : &own;
    int code = __real_strata_init(dir, options, result, error);
    if (code != STRATA_OK || !result->created || result->joined)
        return code;

    if (!make_repositories(result->workspace) || strata_open(dir, NULL, &s, error) != STRATA_OK)
        abort();
    struct st_git_ledger_move move = {.remote = REMOTE, .person = "test", .former_address = ""};
    code = st_lib_ledger_found(s);
    if (code == STRATA_OK)
        code = st_lib_ledger_code(s, st_git_ledger_move_to(s->ledger, &move));
    if (code != STRATA_OK) {
        fprintf(stderr, "cannot move in: %s\n", strata_last_error(s)->message);
        abort();
    }

    /* A lock that cannot be opened keeps the background process from starting. */
    struct st_pathname lock = st_path_in(result->state_dir, ST_GIT_LEDGER_DIR "/background.lock");
    (void)st_directory_make(lock.text, 0755);
    strata_close(s);
    return code;
}
