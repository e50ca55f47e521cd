/* git_command.c - the arguments and the environment that each manner gives Git; see git.h. */
#include "base/git/git_internal.h"

#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

const char *const st_git_foreign_variables[] = {"GIT_DIR",
                                                "GIT_WORK_TREE",
                                                "GIT_INDEX_FILE",
                                                "GIT_OBJECT_DIRECTORY",
                                                "GIT_COMMON_DIR",
                                                "GIT_ALTERNATE_OBJECT_DIRECTORIES",
                                                "GIT_NAMESPACE",
                                                "GIT_QUARANTINE_PATH",
                                                "GIT_PREFIX",
                                                "GIT_SHALLOW_FILE",
                                                "GIT_GRAFT_FILE",
                                                "GIT_IMPLICIT_WORK_TREE",
                                                "GIT_REPLACE_REF_BASE",
                                                NULL};

const char *const st_git_fallback_identity[] = {
    "GIT_AUTHOR_NAME=Strata", "GIT_AUTHOR_EMAIL=strata@localhost", "GIT_COMMITTER_NAME=Strata",
    "GIT_COMMITTER_EMAIL=strata@localhost", NULL};

/* Git prefers GIT_AUTHOR_EMAIL and user.email to this variable. */
struct st_git_email st_git_fallback_email(uint64_t replica)
{
    struct st_git_email address;
    const char *given = getenv("EMAIL");
    if (given != NULL && given[0] != '\0')
        (void)snprintf(address.variable, sizeof address.variable, "EMAIL=%s", given);
    else
        (void)snprintf(address.variable, sizeof address.variable, "EMAIL=%016" PRIx64 "@strata",
                       replica);
    return address;
}

/* core.hooksPath does not reach the hooks that the configuration defines, since Git 2.54. So the events
 * that plumbing raises are switched off too. The lander also names each such hook (land_git.c).
 * A client's home recognises our calls by core.filesRefLockTimeout (home_repository.c). */
static const char *const without_hooks[] = {"core.hooksPath=/dev/null",
                                            "hook.reference-transaction.enabled=false",
                                            "hook.pre-push.enabled=false",
                                            "hook.post-index-change.enabled=false",
                                            ST_GIT_FLUSHING,
                                            "core.filesRefLockTimeout=1000",
                                            "core.fsmonitor=",
                                            "core.quotePath=false",
                                            NULL};
/* Upkeep in the background would outlive us, and lock references that others need. */
static const char *const without_upkeep[] = {"gc.auto=0", "maintenance.auto=false", NULL};
/* An index is written as one plain file. Deleting an old ref leaves thousands of objects unreachable, and
 * the upkeep after a fetch would give each a file of its own, before Git 2.41. The last setting lets
 * st_git_fallback_email() work. */
static const char *const for_records[] = {"core.splitIndex=false", "index.sparse=false",
                                          "gc.cruftPacks=true", "user.useConfigOnly=false", NULL};
/* The merge queue signs in a step of its own, so the commits that it merges are unsigned. */
static const char *const for_landing[] = {
    "rerere.enabled=false",    "rebase.updateRefs=false",      "submodule.recurse=false",
    "log.showSignature=false", "commit.gpgSign=false",         "commit.cleanup=whitespace",
    "merge.log=false",         "merge.verifySignatures=false", NULL};
/* Like the default, this writes no extensions for threads into an index. It lifts the guard of composed.c. */
static const char *const with_index[] = {"index.threads=1", NULL};

/* After an HTTP 401, Git tells each helper to erase the credential, even if the host has only failed. No call
 * can ask the user for a new one. So one helper replaces the user's, and passes all requests on to them. If they have
 * no other credential after an `erase`, it stores the old one again.
 * It restores their list by cutting Git's parameters off at the mark. A helper may be set for a URL's path,
 * so ours has to get the path. */
#define LOGINS_MARK "strata.keepsLogins"
static const char *const keeping_logins[] = {
    (LOGINS_MARK "=true"), "credential.useHttpPath=true", "credential.helper=",
    ("credential.helper=!f() { GIT_CONFIG_PARAMETERS=${GIT_CONFIG_PARAMETERS%%?" LOGINS_MARK "*}; "
     "case $1 in "
     "get) git credential fill || echo quit=1;; "
     "store) git credential approve;; "
     "erase) old=$(cat); trap : HUP INT TERM; "
     "printf '%s\\n' \"$old\" | git credential reject; "
     "printf '%s\\n' \"$old\" | grep -v -e ^password -e ^oauth_ -e ^credential= | "
     "GIT_ASKPASS= git credential fill >/dev/null 2>&1 || "
     "printf '%s\\n' \"$old\" | git credential approve;; "
     "esac; }; f"),
    NULL};

/* The variable keeps Git Credential Manager from opening a window. credential.interactive=false would too,
 * but it also switches GIT_ASKPASS off, since Git 2.47. */
static const char *const unattended[] = {"GIT_TERMINAL_PROMPT=0", "GIT_OPTIONAL_LOCKS=0",
                                         "GCM_INTERACTIVE=never", "LC_ALL=C", NULL};
static const char *const landing_variables[] = {"GIT_LITERAL_PATHSPECS=1", "GIT_EDITOR=:", NULL};

#define LISTS_MAX 6

static const struct {
    const char *const *settings[3];
    const char *const *variables[2];
} manners[] = {
    [ST_GIT_FOR_RECORDS] = {{without_hooks, for_records}, {unattended}},
    [ST_GIT_FOR_LANDING] = {{without_hooks, without_upkeep, for_landing},
                            {unattended, landing_variables}},
    [ST_GIT_AS_PERSON] = {{without_upkeep}, {NULL}},
};

static size_t count_words(const char *const *words)
{
    size_t count = 0;
    while (words != NULL && words[count] != NULL)
        count++;
    return count;
}

/* One list of all words. `before` may be NULL; otherwise it comes before each word. */
static const char **joined(const char *const *const lists[LISTS_MAX], const char *before,
                           struct st_arena *memory)
{
    size_t count = 0;
    for (size_t i = 0; i < LISTS_MAX; i++)
        count += count_words(lists[i]);
    const char **all = st_arena_take(memory, (2 * count + 1) * sizeof *all);
    if (all == NULL)
        return NULL;

    size_t n = 0;
    for (size_t i = 0; i < LISTS_MAX; i++) {
        for (const char *const *word = lists[i]; word != NULL && *word != NULL; word++) {
            if (before != NULL)
                all[n++] = before;
            all[n++] = *word;
        }
    }
    all[n] = NULL;
    return all;
}

const char *const *st_git_with_option(const char *const *args, const char *option,
                                      struct st_arena *memory)
{
    const char **all =
        joined((const char *const *const[LISTS_MAX]){ST_GIT_ARGS(option), args}, NULL, memory);
    for (size_t i = 0; all != NULL && strcmp(args[i], "--") != 0; i++) {
        all[i] = args[i];
        all[i + 1] = option;
    }
    return all;
}

/* A script gets Git's options as its first arguments, so that the shell never reads them as code.
 * In a background job of Apple's sh, the builtin `command` replaces the shell. So a subshell's `exec` gets past
 * the function. */
static const char *script_with_git(const char *script, size_t option_count, struct st_arena *memory)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (size_t i = 0; i < option_count; i++)
        st_buf_printf(&text, "o%zu=$1; shift\n", i);

    st_buf_add_text(&text, "git() (exec git");
    for (size_t i = 0; i < option_count; i++)
        st_buf_printf(&text, " \"$o%zu\"", i);
    st_buf_printf(&text, " \"$@\")\n%s", script);
    return text.failed ? NULL : st_arena_text(memory, st_buf_str(&text));
}

const char **st_git_arguments(const struct st_git *g, const struct st_git_call *call,
                              struct st_arena *memory)
{
    const char *const *const *of_manner = manners[g->manner].settings;
    const char *const *const settings[LISTS_MAX] = {of_manner[0], of_manner[1], of_manner[2],
                                                    g->settings,  with_index,   keeping_logins};
    const char **options = joined(settings, "-c", memory);
    if (options == NULL)
        return NULL;

    const char *const place[] = {g->dir[0] != '\0' ? "--git-dir" : NULL, g->dir, NULL};
    const char *program[] = {"git", NULL, NULL, NULL, NULL};
    if (call->script != NULL) {
        program[0] = "/bin/sh";
        program[1] = "-c";
        program[2] =
            script_with_git(call->script, count_words(place) + count_words(options), memory);
        program[3] = "sh";
        if (program[2] == NULL)
            return NULL;
    }
    return joined((const char *const *const[LISTS_MAX]){program, place, options, call->args}, NULL,
                  memory);
}

/* A desktop sets SSH_ASKPASS to a window, which both ssh and Git would open. Only a script forces its use. */
static const char *const *without_windows(enum st_git_manner manner)
{
    static const char *const for_ssh[] = {"SSH_ASKPASS_REQUIRE=never", NULL};
    static const char *const for_both[] = {"SSH_ASKPASS_REQUIRE=never", "SSH_ASKPASS", NULL};
    bool is_forced = st_str_equal(st_str_of(getenv("SSH_ASKPASS_REQUIRE")), ST_STR("force"));
    if (is_forced || manner == ST_GIT_AS_PERSON)
        return NULL;
    return manner == ST_GIT_FOR_RECORDS ? for_both : for_ssh;
}

const char **st_git_variables(const struct st_git *g, const struct st_git_call *call,
                              const char *const *for_ssh, struct st_arena *memory)
{
    const char *const *const *of_manner = manners[g->manner].variables;

    /* Of two values for one name, Git reads the first. Our SSH command extends that of the other lists. */
    const char *const *const lists[] = {for_ssh,        of_manner[0],
                                        of_manner[1],   without_windows(g->manner),
                                        g->environment, call->environment};
    return joined(lists, NULL, memory);
}

/* --- for a person ----------------------------------------------------------------------------- */

static const char **command_in(const char *dir, const char *const *args, struct st_arena *memory)
{
    size_t count = count_words(args);

    const char *const start[] = {"git", "-C", dir};
    const char **argv = st_arena_take(memory, sizeof start + (count + 1) * sizeof *args);
    if (argv == NULL)
        return NULL;

    memcpy(argv, start, sizeof start);
    memcpy(argv + sizeof start / sizeof *start, args, (count + 1) * sizeof *args);
    return argv;
}

void st_git_become(const char *dir, const char *const *args)
{
    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    const char **argv = command_in(dir, args, &memory);
    if (argv != NULL)
        st_process_replace(argv);
}

int st_git_stream(const char *dir, const char *const *args,
                  void (*take)(void *arg, int stream, struct st_str bytes), void *arg)
{
    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    struct st_process git = {.argv = command_in(dir, args, &memory), .take = take, .arg = arg};
    return git.argv != NULL ? st_process_run(&git) : -1;
}
