/* git_records_setup.c - see git_records_setup.h. */
#include "cli/files/git_records_setup.h"

#include "cli/base/git_call.h"
#include "cli/base/user_file.h"
#include "cli/files/git_driver_setup.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Our lines in the hook. How they begin says whether the file was there before. */
static const char begin_mark[] = "# strata: begin (sends the records before the commits)\n";
static const char begin_mark_new[] =
    "# strata: begin (sends the records before the commits; new file)\n";
static const char end_mark[] = "# strata: end\n";
static const char shell_line[] = "#!/bin/sh\n";
/* What all forms of the call have. */
static const char call_mark[] = "--before-push";

#define LINE_SIZE (PATH_MAX + 80)

/* --- the remotes ------------------------------------------------------------------------------ */

static char *remotes_read(const char *state_dir, char path[PATH_MAX])
{
    (void)snprintf(path, PATH_MAX, "%s/git-records", state_dir);
    return user_file_read(path);
}

bool git_records_wanted(const char *state_dir, const char *remote)
{
    char path[PATH_MAX], *text = remotes_read(state_dir, path), *rest = text, *line;
    bool found = false;
    while (!found && (line = strsep(&rest, "\n")) != NULL)
        found = line[0] != '\0' && (remote == NULL || strcmp(line, remote) == 0);
    free(text);
    return found;
}

static int remotes_add(struct cli *c, const char *state_dir, const char *remote)
{
    char path[PATH_MAX];
    if (git_records_wanted(state_dir, remote))
        return 0;
    (void)snprintf(path, sizeof path, "%s/git-records", state_dir);
    bool good = st_file_print(path, ST_FILE_APPEND, "%s\n", remote);
    return good ? 0 : cli_error(c, STRATA_IO, NULL, "cannot write %s: %s", path, strerror(errno));
}

/* --- what git fetch gets ---------------------------------------------------------------------- */

struct refspec {
    char key[600], value[600];
};

static bool refspec_of(const char *remote, struct refspec *out)
{
    int key = snprintf(out->key, sizeof out->key, "remote.%s.fetch", remote);
    int value =
        snprintf(out->value, sizeof out->value, "+refs/strata/*:refs/strata-remote/%s/*", remote);
    return key < (int)sizeof out->key && value < (int)sizeof out->value;
}

static bool refspec_there(const char *dir, const struct refspec *r)
{
    const char *const ask[] = {"config", "--local", "--fixed-value", "--get-all", r->key,
                               r->value, NULL};
    return git_call(dir, ask, NULL, 0) == 0;
}

/* If a remote has no refspec, adding only ours would stop Git from fetching its branches. */
static int refspec_add(struct cli *c, const char *dir, const char *remote)
{
    struct refspec r;
    char first[8];
    if (!refspec_of(remote, &r))
        return cli_error(c, STRATA_LIMIT, NULL, "the name of the remote is too long");
    const char *const others[] = {"config", "--local", "--get-all", r.key, NULL};
    const char *const add[] = {"config", "--local", "--add", r.key, r.value, NULL};
    if (refspec_there(dir, &r))
        return 0;
    char filter[620];
    (void)snprintf(filter, sizeof filter, "remote.%s.partialclonefilter", remote);
    const char *const partial[] = {"config", "--get", filter, NULL};
    if (git_call(dir, partial, first, sizeof first) == 0) {
        cli_warn(
            c,
            "`git fetch` of a partial clone leaves the records out: they come with `strata sync`");
        return 0;
    }
    if (git_call(dir, others, first, sizeof first) != 0) {
        cli_warn(
            c,
            "`git fetch` has no list of what to get from %s: the records come with `strata sync`",
            remote);
        return 0;
    }
    return git_call(dir, add, NULL, 0) == 0
               ? 0
               : cli_error(c, STRATA_IO, NULL, "--git-records: cannot change Git's configuration");
}

/* From whatever the remote is called now. */
static bool refspec_remove(const char *dir, const char *remote, bool *removed)
{
    struct refspec r;
    const char *const find[] = {"config",        "--local",
                                "--fixed-value", "--name-only",
                                "--get-regexp",  "^remote\\..*\\.fetch$",
                                r.value,         NULL};
    const char *const forget[] = {"config", "--local", "--fixed-value", "--unset-all", r.key,
                                  r.value,  NULL};
    bool good = refspec_of(remote, &r);
    while (good && git_call(dir, find, r.key, sizeof r.key) == 0) {
        good = git_call(dir, forget, NULL, 0) == 0;
        *removed = *removed || good;
    }
    return good;
}

/* --- local changes ---------------------------------------------------------------------------- */

/* To Git, the lines that Strata writes into a file are local changes, and those stop a pull. With
 * these settings Git puts them aside, and merges them back. The spelling of the value shows that
 * Strata set it. */
static const char *const stash_keys[] = {"merge.autoStash", "rebase.autoStash"};
#define STASH_VALUE "ON"

static void stash_set(const char *dir, bool on)
{
    for (size_t i = 0; i < sizeof stash_keys / sizeof *stash_keys; i++) {
        const char *const ask[] = {"config", "--get", stash_keys[i], NULL};
        const char *const set[] = {"config", "--local", stash_keys[i], STASH_VALUE, NULL};
        const char *const unset[] = {
            "config", "--local", "--fixed-value", "--unset", stash_keys[i], STASH_VALUE, NULL};
        if (!on || git_call(dir, ask, NULL, 0) != 0) /* a person's own setting stays */
            (void)git_call(dir, on ? set : unset, NULL, 0);
    }
}

/* --- the hook --------------------------------------------------------------------------------- */

/* <hooks>/pre-push, and whether that is the clone's own directory of hooks. */
static bool hook_path(const char *dir, char out[PATH_MAX], bool *own)
{
    char hooks[PATH_MAX], other[16];
    const char *const where[] = {"rev-parse", "--path-format=absolute", "--git-path", "hooks",
                                 NULL};
    const char *const elsewhere[] = {"config", "--get", "core.hooksPath", NULL};
    *own = git_call(dir, elsewhere, other, sizeof other) != 0;
    return git_call(dir, where, hooks, sizeof hooks) == 0 &&
           snprintf(out, PATH_MAX, "%s/pre-push", hooks) < PATH_MAX;
}

static bool call_line(char out[LINE_SIZE])
{
    char self[PATH_MAX];
    return git_program(self) && snprintf(out, LINE_SIZE, "'%s' sync \"$1\" %s </dev/null || :\n",
                                         self, call_mark) < LINE_SIZE;
}

/* Whether the first line hands the file to a shell that reads our lines. */
static bool is_shell_script(const char *text)
{
    static const char *const shells[] = {"sh", "bash", "dash", "ksh", "zsh"};
    char line[256], *rest = line, *word;
    size_t n = strcspn(text, "\n");
    if (strncmp(text, "#!", 2) != 0 || text[n] != '\n' || n - 2 >= sizeof line)
        return false;
    (void)snprintf(line, sizeof line, "%.*s", (int)(n - 2), text + 2);
    while ((word = strsep(&rest, " \t")) != NULL) {
        const char *slash = strrchr(word, '/'), *name = slash != NULL ? slash + 1 : word;
        for (size_t i = 0; i < sizeof shells / sizeof shells[0]; i++)
            if (strcmp(name, shells[i]) == 0)
                return true;
        if (name[0] != '\0' && name[0] != '-' && strcmp(name, "env") != 0)
            return false;
    }
    return false;
}

static void hook_by_hand(struct cli *c, const char *path, const char *why, const char *line)
{
    char shown[PATH_MAX];
    cli_warn(c, "%s was not changed: %s. To send records before commits, add to that hook: %.*s",
             out_clean(path, shown, sizeof shown), why, (int)strcspn(line, "\n"), line);
}

/* Our lines stand first: a hook may end early, and it needs its standard input. */
static bool hook_write(const char *path, const char *text, const char *line)
{
    bool fresh = text[0] == '\0';
    const char *head = fresh ? shell_line : text;
    size_t first = strcspn(head, "\n") + 1, size = strlen(text) + LINE_SIZE + 256;
    char *all = malloc(size);
    if (all == NULL)
        return false;
    int n = snprintf(all, size, "%.*s%s%s%s%s", (int)first, head,
                     fresh ? begin_mark_new : begin_mark, line, end_mark, head + first);
    bool good = user_file_replace(path, all, (size_t)n) && (!fresh || st_file_set_mode(path, 0755));
    free(all);
    return good;
}

static int hook_add(struct cli *c, const char *dir)
{
    char path[PATH_MAX], line[LINE_SIZE];
    bool own;
    if (!hook_path(dir, path, &own) || !call_line(line))
        return cli_error(c, STRATA_INVALID, NULL, "--git-records: Git could not call this program");
    if (own)
        (void)st_directory_make_above(path, 0777);
    char *text = user_file_read(path);
    bool there = text != NULL && strstr(text, call_mark) != NULL;
    const char *why = there          ? NULL
                      : !own         ? "core.hooksPath names a directory that other programs manage"
                      : text == NULL ? strerror(errno)
                      : text[0] == '\0' && st_exists(path)         ? "it is empty"
                      : text[0] != '\0' && !is_shell_script(text)  ? "it is not a shell script"
                      : text[0] != '\0' && !st_is_executable(path) ? "it cannot be executed"
                                                                   : NULL;
    int status = 0;
    if (why != NULL)
        hook_by_hand(c, path, why, line);
    else if (text != NULL && !there && !hook_write(path, text, line))
        status = cli_error(c, STRATA_IO, NULL, "cannot write %s: %s", path, strerror(errno));
    free(text);
    return status;
}

/* Takes our lines out; a file that has nothing else goes, if it came with them. */
static bool hook_remove(const char *dir, bool *removed)
{
    char path[PATH_MAX];
    bool own;
    char *text = hook_path(dir, path, &own) ? user_file_read(path) : NULL;
    char *begin = text != NULL ? strstr(text, begin_mark) : NULL;
    bool fresh = text != NULL && begin == NULL;
    if (fresh)
        begin = strstr(text, begin_mark_new);
    char *end = begin != NULL ? strstr(begin, end_mark) : NULL;
    bool good = true;
    if (end != NULL) {
        end += sizeof end_mark - 1;
        memmove(begin, end, strlen(end) + 1);
        good = fresh && strcmp(text, shell_line) == 0 ? st_file_remove(path)
                                                      : user_file_replace(path, text, strlen(text));
        *removed = *removed || good;
    }
    free(text);
    return good;
}

/* The hook that Git runs, or the one that it hands on to: husky keeps that one directory above. */
static bool hook_there(const char *dir)
{
    char path[PATH_MAX], above[PATH_MAX + 16];
    bool own, there = false;
    if (!hook_path(dir, path, &own))
        return true; /* unknown, so do not warn */
    (void)snprintf(above, sizeof above, "%.*s/../pre-push", (int)(strrchr(path, '/') - path), path);
    const char *const files[] = {path, above};
    for (int i = 0; i < (own ? 1 : 2); i++) {
        char *text = user_file_read(files[i]);
        there = there || (text != NULL && strstr(text, call_mark) != NULL);
        free(text);
    }
    return there;
}

/* --- both ------------------------------------------------------------------------------------- */

/* Records that travel with commits change the clone, so that is a question of its own. */
bool git_records_ask(const char *remote)
{
    char name[512];
    (void)fprintf(stderr,
                  "Shall `git fetch` bring the records of %s, too, `git push` send yours before "
                  "the commits, `git pull` carry local changes along (autostash), and Git merge "
                  "tracked files with strata?\nThat changes the configuration of this clone and "
                  "its pre-push hook; `strata uninit` undoes it.",
                  out_clean(remote, name, sizeof name));
    return cli_confirm();
}

int git_records_add(struct cli *c, const char *dir, const char *remote)
{
    char url[8];
    const char *const ask[] = {"remote", "get-url", "--", remote, NULL};
    if (git_call(dir, ask, url, sizeof url) != 0)
        return cli_error(c, STRATA_INVALID, "`git remote add` gives an address a name",
                         "--git-records: %s is not a remote of this clone", remote);
    int status = remotes_add(c, strata_state_dir(c->s), remote);
    if (status == 0)
        status = refspec_add(c, dir, remote);
    if (status == 0)
        status = hook_add(c, dir);
    if (status == 0)
        stash_set(dir, true);
    return status == 0 ? git_driver_tracked(c, dir) : status;
}

int git_records_remove(struct cli *c, const char *dir, bool *removed)
{
    char path[PATH_MAX], *text = remotes_read(strata_state_dir(c->s), path), *rest = text, *remote;
    bool good = true;
    *removed = false;
    while (good && (remote = strsep(&rest, "\n")) != NULL)
        good = remote[0] == '\0' || refspec_remove(dir, remote, removed);
    if (text != NULL && text[0] != '\0') {
        stash_set(dir, false);
        good = hook_remove(dir, removed) && good;
    }
    free(text);
    if (good && !st_file_remove(path) && errno != ENOENT)
        good = false;
    return good ? 0
                : cli_error(c, STRATA_IO, NULL, "cannot undo --git-records: %s", strerror(errno));
}

void git_records_check(const char *dir, const char *state_dir,
                       void (*tell)(void *arg, const char *what), void *arg)
{
    char path[PATH_MAX], what[PATH_MAX], *text = remotes_read(state_dir, path), *rest = text,
                                         *remote;
    bool any = false;
    while ((remote = strsep(&rest, "\n")) != NULL) {
        struct refspec r;
        if (remote[0] == '\0')
            continue;
        any = true;
        if (!refspec_of(remote, &r) || refspec_there(dir, &r))
            continue;
        (void)snprintf(
            what, sizeof what,
            "`git fetch` does not bring the records of %s any more: `strata sync %s --git-records`",
            remote, remote);
        tell(arg, what);
    }
    free(text);
    if (any && !hook_there(dir))
        tell(arg, "`git push` does not send the records first, as its pre-push hook does not call "
                  "strata: `strata sync REMOTE --git-records`");
}
