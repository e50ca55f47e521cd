/* unpublishable.c - finds the files that commits would publish, although Strata keeps them local. See front_git.h. */
#include "api/commits/commit_scan.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/copy_holds.h"
#include "api/files/rules/exceptions.h"
#include "api/files/rules/ignored_shared.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/presence.h"
#include "api/internal/front_git.h"
#include "api/internal/ledger_home.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"

#include <stdio.h>

struct commit_search {
    strata *s;
    struct st_git git;
    struct st_commit_scan scan;
    struct st_file_list list;        /* of the main worktree, which has the exceptions of all */
    struct st_buf allowed;           /* paths, each with a NUL */
    struct st_path_candidates added; /* the commits' files and folders that the list lacks */
    struct st_map added_numbers;     /* by path; from 1 */
    struct st_map own_paths;         /* see is_users_own() */
    char reason[128];
    int code; /* of the first check that has failed */
};

/* --- what has left already -------------------------------------------------------------------- */

static bool is_shared_secret(void *s, const struct st_scanned_item *item,
                             struct st_found_secret secret)
{
    (void)item;
    return st_secret_is_shared(s, &secret);
}

/* An empty file would publish its name, and that path would then pass with any text. */
static bool is_published_text(struct commit_search *c, const struct st_scanned_item *file)
{
    struct st_str text = st_scanned_text(&c->scan, file);
    if (text.n == 0)
        return false;
    if (st_git_tips_have_blob(&c->scan.published, file->id))
        return true;

    struct st_shared_past past;
    return st_files_list(c->s) == STRATA_OK &&
           st_shared_past_read(c->s, file->path, text, &past) == STRATA_OK &&
           (past.has_text || past.had_text);
}

/* If the records cannot be read, yes. */
static bool was_ever_shared(strata *s, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    return st_recorded_paths_covered(s, path, &paths) != STRATA_OK || paths.n > 0;
}

/* `share` stages the ledger's file, so each later commit has it. */
static bool was_pushed_before_sharing(struct commit_search *c, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    if (!st_git_ask(&c->git, &commits, "--literal-pathspecs", "rev-list", "--topo-order",
                    "--remotes", "--", path))
        return false;

    char ledger[ST_OBJECT_ID_SIZE + sizeof ST_LEDGER_FILE], id[ST_OBJECT_ID_SIZE];
    struct st_str oldest = st_text_last_lines(st_buf_str(&commits), 1);
    (void)snprintf(ledger, sizeof ledger, "%.*s:" ST_LEDGER_FILE, (int)oldest.n, oldest.p);
    return oldest.n > 0 && !st_git_resolve(&c->git, ledger, id);
}

/* Whether the user has put the file or folder on a remote branch, as with a src/ that is excepted in order to leave it
 * to Git. A path that only the backups of shared files have put there is not meant to go on leaving. */
static bool is_users_own(struct commit_search *c, const char *path)
{
    enum { UNKNOWN, NO, YES };
    size_t *answer = st_map_at(&c->own_paths, 0, st_str_of(path));
    if (*answer == UNKNOWN) {
        bool is_own = st_git_tips_have_path(&c->scan.published, path) &&
                      (!was_ever_shared(c->s, path) || was_pushed_before_sharing(c, path));
        *answer = is_own ? YES : NO;
    }
    return *answer == YES;
}

/* --- what stays local ------------------------------------------------------------------------- */

static bool is_excepted(struct commit_search *c, const char *path)
{
    for (const struct st_file_entry *e = c->list.list; e < c->list.list + c->list.count; e++) {
        bool covers = st_entry_is_exception(e) && strcmp(e->path, "./") != 0 &&
                      st_path_covers(c->s->files->root, e->path, path);
        if (covers && !is_users_own(c, e->path))
            return true;
    }
    return false;
}

#define HELD_REASON "is on hold, because it may have the text of a private file"

static const struct st_path_candidate *find_added(const struct commit_search *c, struct st_str path)
{
    size_t number = st_map_get(&c->added_numbers, 0, path);
    return number > 0 ? &c->added.list[number - 1] : NULL;
}

/* The outermost name that stays decides, as in the preview. So a folder that the user has pushed, such as hooks/, gets
 * new files too. Sessions never do. */
static const char *client_reason(struct commit_search *c, const char *path)
{
    for (struct st_str rest = st_str_of(path); rest.n > 0;) {
        (void)st_take_until(&rest, '/');
        const struct st_path_candidate *part =
            find_added(c, (struct st_str){path, strlen(path) - rest.n});
        if (part == NULL || !st_reason_is_of_client_home(part->skipped, part->path))
            continue;

        if (strcmp(part->skipped, ST_SKIP_SESSIONS) == 0)
            return "is among a client's sessions";
        if (is_users_own(c, part->path))
            return NULL;
        return strcmp(part->skipped, ST_SKIP_SETTINGS) == 0
                   ? "is a client's configuration"
                   : "is in a part of a client's home that is not shared";
    }
    return NULL;
}

/* A backup script may copy a private file and commit it at once, before any update has judged that name. */
static const char *unlisted_reason(struct commit_search *c, const struct st_scanned_item *item)
{
    const struct st_path_candidate *file = find_added(c, st_str_of(item->path));
    if (file == NULL)
        return NULL;

    if (st_str_equal(st_str_of(file->skipped), ST_STR(ST_SKIP_ADOPTED)))
        return "is ignored on another replica, and so is excepted here";
    if (st_str_equal(st_str_of(file->skipped), ST_STR(ST_SKIP_COPY)))
        return "is " ST_SKIP_COPY;
    if (file->scope == ST_SCOPE_NONE)
        return client_reason(c, item->path);

    struct st_file_entry e = {ST_ENTRY_FILE, file->scope, file->path, file->is_whole, .reason = ""};
    enum st_file_refusal refusal = ST_REFUSAL_NONE;
    int code = st_copy_screen(c->s, &e, st_scanned_text(&c->scan, item), ST_STR(""), &refusal);
    if (refusal != ST_REFUSAL_NONE)
        return HELD_REASON;
    if (code != STRATA_OK)
        c->code = code;
    return NULL;
}

static void add_with_folders(struct commit_search *c, const char *path)
{
    for (struct st_str rest = st_str_of(path); rest.n > 0;) {
        (void)st_take_until(&rest, '/');
        struct st_str part = {path, strlen(path) - rest.n};
        char name[ST_PATH_SIZE];
        (void)snprintf(name, sizeof name, "%.*s", (int)part.n, part.p);
        if (st_map_get(&c->added_numbers, 0, part) != 0 || st_files_entry(c->s, name) != NULL)
            continue;

        st_path_candidates_add(&c->added, (struct st_path_candidate){.path = name});
        *st_map_at(&c->added_numbers, 0, part) = c->added.count;
    }
}

static int judge_unlisted(struct commit_search *c)
{
    struct st_scanned_item item;
    for (struct st_str rest = st_buf_str(&c->scan.items); st_scanned_item_take(&rest, &item);) {
        if (!item.is_added)
            continue;

        int code = c->s->files->loaded ? STRATA_OK : st_files_list(c->s);
        if (code != STRATA_OK)
            return code;
        if (st_files_entry(c->s, item.path) == NULL)
            add_with_folders(c, item.path);
    }
    return c->added_numbers.failed ? st_lib_no_memory(c->s)
                                   : st_path_candidates_judge(c->s, &c->added);
}

/* Why Strata keeps the file local, apart from a secret. NULL: it does not. */
static const char *local_reason(struct commit_search *c, const struct st_scanned_item *file)
{
    const struct st_file_entry *e = st_file_list_find(&c->list, c->s->files->root, file->path);
    if (e == NULL && is_excepted(c, file->path))
        return "is excepted";
    if (e != NULL && (e->refusal == ST_REFUSAL_COPY || e->refusal == ST_REFUSAL_ARCHIVE))
        return HELD_REASON;
    if (e != NULL && st_ignored_shared_is_held(c->s, e->path))
        return "is on hold, because an ignore rule matches it";

    bool is_shared = e != NULL && e->problem != ST_PROBLEM_SECRET && !e->file.holds_edits;
    if (!is_shared && st_path_is_named_like_credentials(file->path))
        return "is named like credentials";
    return unlisted_reason(c, file);
}

/* --- the verdict ------------------------------------------------------------------------------ */

/* NULL: it may leave. */
static const char *item_reason(struct commit_search *c, const struct st_scanned_item *item)
{
    if (item->path != NULL && st_path_is_allowed_in_commits(st_buf_str(&c->allowed), item->path))
        return NULL;

    const char *reason = item->path != NULL ? local_reason(c, item) : NULL;
    if (reason != NULL && !is_users_own(c, item->path) && !is_published_text(c, item))
        return reason;

    struct st_found_secret secret;
    if (!st_scanned_secret(&c->scan, item, &secret))
        return NULL;
    (void)snprintf(c->reason, sizeof c->reason, "has what looks like %s", secret.kind);
    return c->reason;
}

static int visit_findings(struct commit_search *c, st_unpublishable_visit *visit, void *arg)
{
    st_files_load_main_list(c->s, "tracked", &c->list);
    if (!st_exceptions_apply(c->s, &c->list))
        return st_lib_no_memory(c->s);
    if (st_files_is_main_worktree(c->s))
        c->code = judge_unlisted(c);
    st_paths_allowed_in_commits(&c->git, &c->allowed);

    struct st_scanned_item item;
    struct st_str rest = st_buf_str(&c->scan.items);
    while (c->code == STRATA_OK && !c->scan.has_failed && st_scanned_item_take(&rest, &item)) {
        const char *reason = item_reason(c, &item);
        if (reason != NULL)
            visit(arg, item.path, reason);
    }
    return c->code;
}

int st_unpublishable_each(strata *s, const char *revisions, st_unpublishable_visit *visit,
                          void *arg)
{
    if (!st_files_find(s))
        return st_files_no_tree(s);

    struct st_fault fault = {0};
    struct commit_search c = {.s = s, .allowed = st_buf_new()};
    st_git_init_at(&c.git, ST_GIT_FOR_RECORDS, s->files->root, &fault);
    c.scan =
        (struct st_commit_scan){{&c.git, .revisions = {"--remotes"}}, is_shared_secret, .arg = s};
    st_commit_scan_begin(&c.scan, revisions, "--remotes");
    int code = c.scan.items.n > 0 ? visit_findings(&c, visit, arg) : STRATA_OK;
    if (!st_commit_scan_end(&c.scan) && code == STRATA_OK)
        code = fault.code != ST_OK ? st_lib_fault(s, &fault) : st_lib_no_memory(s);

    st_file_list_release(&c.list);
    st_buf_release(&c.allowed);
    st_path_candidates_release(&c.added);
    (void)st_map_release(&c.added_numbers);
    (void)st_map_release(&c.own_paths);
    return code;
}
