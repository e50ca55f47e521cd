/* ledger_file.c - see ledger_file.h. */
#include "api/ledger_file.h"

#include "api/internal/remote_ledger.h"
#include "api/workspace.h"
#include "base/git/git_address.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Far more than three lines need. Bytes. */
#define FILE_SIZE_MAX 8192

/* --- reading ---------------------------------------------------------------------------------- */

/* A merge conflict may leave two workspaces in the file. Then it names none. */
static bool parse(struct st_str text, struct st_ledger_file *out)
{
    *out = (struct st_ledger_file){0};
    for (struct st_str line; st_line_next(&text, &line);) {
        if (st_take_text(&line, "home:")) {
            struct st_str home = st_line_trim(line);
            if (st_name_check(home) == ST_OK)
                (void)snprintf(out->home, sizeof out->home, "%.*s", (int)home.n, home.p);
        } else if (st_take_text(&line, "workspace:")) {
            uint64_t workspace = 0;
            struct st_str digits = st_line_trim(line);
            bool is_valid = digits.n == 16 && st_parse_hex64(digits.p, &workspace);
            if (!is_valid || (out->workspace != 0 && out->workspace != workspace))
                return false;
            out->workspace = workspace;
        }
    }
    return out->workspace != 0;
}

/* An export of the repository has no .git that would mark its top. So each directory above counts. */
static bool find_in_tree(const char *dir, struct st_pathname *out)
{
    char at[ST_PATH_SIZE];
    if (!st_real_path(dir, at))
        return false;

    for (char *end = at + strlen(at); end != NULL; end = strrchr(at, '/')) {
        *end = '\0';
        *out = st_path_in(at, ST_LEDGER_FILE);
        if (st_is_file(out->text))
            return true;
        if (st_exists(st_path_in(at, ".git").text))
            return false;
    }
    return false;
}

/* A sparse checkout lacks the file, and so does a branch that is older than the move. */
static enum st_code read_committed(const char *dir, struct st_buf *out, struct st_fault *fault)
{
    static const char *const names[] = {"HEAD:" ST_LEDGER_FILE,
                                        "refs/remotes/origin/HEAD:" ST_LEDGER_FILE};
    char repository[ST_PATH_SIZE];
    if (!st_find_repository(dir, repository))
        return ST_NOT_FOUND;

    struct st_git git;
    struct st_str text;
    enum st_code code = ST_NOT_FOUND;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, dir, fault);
    for (size_t i = 0; code == ST_NOT_FOUND && i < sizeof names / sizeof *names; i++)
        code = st_git_object_read(&git, names[i], FILE_SIZE_MAX, &text);
    if (code == ST_OK)
        st_buf_add_str(out, text);
    st_git_release(&git);
    return code;
}

/* A file that cannot be read names nothing. */
static bool parse_file(const char *path, struct st_ledger_file *out)
{
    char *text = st_is_file(path) ? st_file_read(path, FILE_SIZE_MAX, NULL) : NULL;
    bool is_valid = parse(st_str_of(text), out);
    free(text);
    return is_valid;
}

bool st_ledger_file_glance(const char *dir, struct st_ledger_file *out)
{
    struct st_pathname path;
    return find_in_tree(dir, &path) && parse_file(path.text, out);
}

enum st_code st_ledger_file_read(const char *dir, struct st_ledger_file *out,
                                 struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_pathname path;
    bool is_in_tree = find_in_tree(dir, &path);
    enum st_code code = is_in_tree ? ST_OK : read_committed(dir, &text, fault);
    *out = (struct st_ledger_file){0};
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;

    if (is_in_tree ? parse_file(path.text, out) : parse(st_buf_str(&text), out))
        return ST_OK;
    return st_fail(fault, ST_DAMAGED, ST_LEDGER_FILE " does not name exactly one workspace");
}

/* A handle may have no worktree. Then the repository leads to the main one, or to the last commit. */
void st_ledger_file_home(strata *s, char out[STRATA_NAME_SIZE_MAX + 1])
{
    char repository[ST_PATH_SIZE];
    struct st_ledger_file file = {0};
    struct st_fault ignored;
    bool is_found = s->dir != NULL && st_ledger_file_glance(s->dir, &file);
    if (!is_found && st_lib_repository(s, s->dir, repository))
        is_found = st_ledger_file_read(repository, &file, &ignored) == ST_OK;

    bool is_ours = is_found && file.workspace == s->log.identity.workspace;
    (void)snprintf(out, sizeof file.home, "%s", is_ours ? file.home : "");
}

/* --- writing ---------------------------------------------------------------------------------- */

/* False: the handle has no worktree, or this is a second workspace beside the project's own. */
static bool find_own(strata *s, struct st_pathname *path, struct st_ledger_file *present)
{
    char tree[STRATA_PATH_SIZE], usual_state[ST_PATH_SIZE];
    struct st_fault ignored;
    if (s->dir == NULL || !strata_work_tree(s->dir, tree))
        return false;

    *path = st_path_in(tree, ST_LEDGER_FILE);
    if (!parse_file(path->text, present))
        *present = (struct st_ledger_file){0};

    bool names_another = present->workspace != 0 && present->workspace != s->log.identity.workspace;
    bool is_usual = st_find_state(tree, false, usual_state, &ignored) == ST_OK &&
                    st_is_same_file(usual_state, s->log.dir);
    bool is_bare =
        !st_exists(st_path_in(tree, ".git").text) && st_exists(st_path_in(tree, "HEAD").text);
    return !is_bare && (is_usual || !names_another);
}

/* A ledger that 0.7.0 began names no home, so the remote stands for it. */
static bool find_address(strata *s, char out[ST_PATH_SIZE])
{
    char repository[ST_PATH_SIZE];
    struct st_fault ignored;
    struct st_git git;
    (void)snprintf(out, ST_PATH_SIZE, "%s", st_ledger_home_get(s).address);
    return out[0] != '\0' ||
           (st_lib_repository(s, s->dir, repository) &&
            st_git_init(&git, s->log.alloc, repository, &ignored) == ST_OK &&
            st_git_remote_address(&git, st_remote_ledger_name(s), ST_GIT_FOR_PUSH, out) == ST_OK);
}

bool st_ledger_file_write(strata *s)
{
    struct st_ledger_file present;
    struct st_pathname path;
    char home[ST_PATH_SIZE];
    if (st_remote_ledger_name(s) == NULL || !find_own(s, &path, &present) || !find_address(s, home))
        return false;
    if (present.workspace == s->log.identity.workspace && strcmp(present.home, home) == 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault fault = {.message = "out of memory"};
    st_buf_printf(&text,
                  "# Commit this file: it keeps `strata init` from starting a second ledger.\n"
                  "workspace: %016" PRIx64 "\nhome: %s\n",
                  s->log.identity.workspace, home);
    if (!text.failed &&
        st_file_put(s->log.env, path.text, st_buf_str(&text), true, &fault) == ST_OK)
        return true;

    st_lib_notice(s, ST_LEDGER_FILE " was not saved: %s", fault.message);
    return false;
}

void st_ledger_file_save(strata *s)
{
    if (st_ledger_file_write(s))
        st_lib_notice(s,
                      "saved " ST_LEDGER_FILE "; commit it, so that a fork or an import does not "
                      "start an empty ledger");
}

/* A change of a committed file would stop the `git pull` that brings the same change. */
void st_ledger_file_follow(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_ledger_file present;
    struct st_pathname path;
    struct st_fault ignored;
    bool is_ours = find_own(s, &path, &present) && present.workspace == s->log.identity.workspace;
    if (is_ours && read_committed(s->dir, &text, &ignored) == ST_NOT_FOUND)
        (void)st_ledger_file_write(s);
}

void st_ledger_file_remove(strata *s)
{
    struct st_ledger_file present;
    struct st_pathname path;
    bool is_ours = find_own(s, &path, &present) && present.workspace == s->log.identity.workspace;
    if (is_ours && st_file_remove(path.text))
        st_lib_notice(s, "removed " ST_LEDGER_FILE "; if it was committed, commit its removal");
}
