/* unpublishable.c - finds the files that commits would publish, although Strata keeps them local. See front_git.h. */
#include "api/files/list/linked_worktree.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/copy_holds.h"
#include "api/files/rules/exceptions.h"
#include "api/files/versions/known_lines.h"
#include "api/internal/front_git.h"
#include "base/os/path_names.h"
#include "base/util/text_scan.h"

#include <stdio.h>

struct commit_search {
    strata *s;
    bool only_exceptions;
    struct st_git git;
    struct st_file_list list;        /* of the main worktree, which has the exceptions of all */
    struct st_buf allowed;           /* paths, each with a NUL */
    struct st_path_candidates added; /* the commits' files that the list lacks */
    struct st_map added_numbers;     /* by path; from 1 */
    struct st_map exception_states;  /* see is_left_to_git() */
    char reason[128];
    int code; /* of the first check that has failed */
};

/* Submodules, deleted files and huge ones have no text to read. The text is lent until the next call. */
static struct st_str text_of(struct commit_search *c, struct st_str id)
{
    char name[ST_OBJECT_ID_SIZE];
    struct st_str text;
    (void)snprintf(name, sizeof name, "%.*s", (int)id.n, id.p);
    enum st_code code = st_git_object_read(&c->git, name, ST_FILE_SIZE_MAX, &text);
    if (code != ST_OK && code != ST_NOT_FOUND && code != ST_LIMIT)
        c->code = st_lib_fault(c->s, c->git.fault);
    return code == ST_OK ? text : ST_STR("");
}

/* A user may except src/ in order to leave it to Git. If a remote has that path, the exception keeps nothing private. */
static bool is_left_to_git(struct commit_search *c, const char *exception)
{
    enum { UNKNOWN, PRIVATE, PUBLISHED };
    size_t *state = st_map_at(&c->exception_states, 0, st_str_of(exception));
    if (*state != UNKNOWN)
        return *state == PUBLISHED;

    char commit[ST_OBJECT_ID_SIZE], id[ST_OBJECT_ID_SIZE], object[ST_OBJECT_ID_SIZE + ST_PATH_SIZE];
    const char *const *last_change =
        ST_GIT_ARGS("--literal-pathspecs", "rev-list", "-1", "--remotes", "--", exception);
    bool is_published = false;
    if (st_git_line(&c->git, last_change, commit, sizeof commit) == ST_OK && commit[0] != '\0') {
        (void)snprintf(object, sizeof object, "%s:%s", commit, exception);
        is_published = st_git_resolve(&c->git, object, id);
    }
    *state = is_published ? PUBLISHED : PRIVATE;
    return is_published;
}

static bool is_excepted(struct commit_search *c, const char *path)
{
    for (const struct st_file_entry *e = c->list.list; e < c->list.list + c->list.count; e++) {
        bool covers = st_entry_is_exception(e) && strcmp(e->path, "./") != 0 &&
                      st_path_covers(c->s->files->root, e->path, path);
        if (covers && !(c->only_exceptions && is_left_to_git(c, e->path)))
            return true;
    }
    return false;
}

static bool is_allowed(const struct commit_search *c, const char *path)
{
    for (struct st_str rest = st_buf_str(&c->allowed); rest.n > 0;)
        if (st_path_is_within(path, st_take_until(&rest, '\0').p))
            return true;
    return false;
}

static bool is_shared(struct commit_search *c, const struct st_file_entry *e, struct st_str id)
{
    if (e == NULL || e->is_dropped || e->problem == ST_PROBLEM_SECRET)
        return false;
    if (!e->file.holds_edits)
        return true;

    struct st_shared_past past;
    return st_files_list(c->s) == STRATA_OK &&
           st_shared_past_read(c->s, e->path, text_of(c, id), &past) == STRATA_OK &&
           (past.has_text || past.had_text);
}

/* A secret that a parent or the records have is not this commit's doing. */
static const char *secret_reason(struct commit_search *c, struct st_str id,
                                 struct st_str parent_ids)
{
    struct st_found_secret secret;
    struct st_str text = text_of(c, id);
    if (!st_secret_next(&text, &secret))
        return NULL;

    while (parent_ids.n > 0)
        st_secrets_add_known(c->s, text_of(c, st_take_until(&parent_ids, ' ')));
    if (!st_new_secret_find(c->s, (struct st_outgoing_text){.text = text_of(c, id)}, &secret))
        return NULL;

    (void)snprintf(c->reason, sizeof c->reason, "has what looks like %s", secret.kind);
    return c->reason;
}

#define HELD_REASON "is on hold, because it may have the text of a private file"

/* A backup script may copy a private file and commit it at once, before any update has judged that name. */
static const char *unlisted_reason(struct commit_search *c, const char *path, struct st_str id)
{
    size_t number = st_map_get(&c->added_numbers, 0, st_str_of(path));
    if (number == 0)
        return NULL;

    const struct st_path_candidate *file = &c->added.list[number - 1];
    if (st_str_equal(st_str_of(file->skipped), ST_STR(ST_SKIP_ADOPTED)))
        return "is ignored on another replica, and so is excepted here";
    if (st_str_equal(st_str_of(file->skipped), ST_STR(ST_SKIP_COPY)))
        return "is " ST_SKIP_COPY;
    if (st_str_equal(st_str_of(file->skipped), ST_STR(ST_SKIP_SESSIONS)))
        return "is among a client's sessions";
    if (st_str_equal(st_str_of(file->skipped), ST_STR(ST_SKIP_SETTINGS)))
        return "is a client's configuration";
    if (file->scope == ST_SCOPE_NONE)
        return NULL;

    struct st_file_entry e = {ST_ENTRY_FILE, file->scope, file->path, file->is_whole, .reason = ""};
    enum st_file_refusal refusal = ST_REFUSAL_NONE;
    int code = st_copy_screen(c->s, &e, text_of(c, id), ST_STR(""), &refusal);
    if (refusal != ST_REFUSAL_NONE)
        return HELD_REASON;
    if (code != STRATA_OK)
        c->code = code;
    return NULL;
}

static int judge_unlisted(struct commit_search *c, struct st_str changes)
{
    while (changes.n > 0) {
        struct st_str change = st_take_until(&changes, '\0');
        struct st_str path = change.p[0] == ':' ? st_take_until(&changes, '\0') : ST_STR("");
        bool is_added = path.n > 0 && change.p[change.n - 1] == 'A';
        if (!is_added)
            continue;

        int code = c->s->files->loaded ? STRATA_OK : st_files_list(c->s);
        if (code != STRATA_OK)
            return code;
        if (st_files_entry(c->s, path.p) != NULL)
            continue;

        st_path_candidates_add(&c->added, (struct st_path_candidate){.path = path.p});
        *st_map_at(&c->added_numbers, 0, path) = c->added.count;
    }
    return c->added_numbers.failed ? st_lib_no_memory(c->s)
                                   : st_path_candidates_judge(c->s, &c->added);
}

/* `change` is ":MODE MODE ID ID STATUS". Each further parent adds a colon, a mode and an id. NULL: it may leave. */
static const char *file_reason(struct commit_search *c, struct st_str change, const char *path)
{
    for (size_t modes = strspn(change.p, ":") + 1; modes > 0; modes--)
        (void)st_take_until(&change, ' ');
    (void)st_take_last(&change, ' ');
    struct st_str id = st_take_last(&change, ' ');
    bool is_deleted = strspn(id.p, "0") == id.n;
    if (is_deleted || is_allowed(c, path))
        return NULL;

    const struct st_file_entry *e = st_file_list_find(&c->list, c->s->files->root, path);
    bool is_tracked = e != NULL && !e->is_dropped;
    if (!is_tracked && is_excepted(c, path))
        return "is excepted";
    if (c->only_exceptions)
        return NULL;

    if (e != NULL && (e->refusal == ST_REFUSAL_COPY || e->refusal == ST_REFUSAL_ARCHIVE))
        return HELD_REASON;
    if (!is_shared(c, e, id) && st_path_is_named_like_credentials(path))
        return "is named like credentials";

    const char *reason = secret_reason(c, id, change);
    return reason != NULL ? reason : unlisted_reason(c, path, id);
}

static bool has_exception(const struct st_file_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        if (st_entry_is_exception(&list->list[i]))
            return true;
    return false;
}

/* Parents come first, because their secrets count as known afterwards. */
static bool list_changes(struct commit_search *c, const char *revisions, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    struct st_git_call walk = {ST_GIT_ARGS("rev-list", "--ignore-missing", "--topo-order",
                                           "--reverse", "--stdin", "--not", "--remotes"),
                               .input = st_str_of(revisions), .out = &commits};
    if (st_git_must(&c->git, &walk) != ST_OK)
        return false;

    struct st_git_call diff = {
        ST_GIT_ARGS("diff-tree", "--stdin", "--always", "--root", "-r", "-c", "--raw", "-z"),
        .input = st_buf_str(&commits), .out = out};
    return commits.n == 0 || st_git_must(&c->git, &diff) == ST_OK;
}

int st_unpublishable_each(strata *s, const char *revisions, bool only_exceptions,
                          st_unpublishable_visit *visit, void *arg)
{
    if (!st_files_find(s))
        return st_files_no_tree(s);

    struct st_fault fault;
    struct commit_search c = {.s = s, .only_exceptions = only_exceptions, .allowed = st_buf_new()};
    ST_AUTO(st_buf_release) struct st_buf changes = st_buf_new();
    st_git_init_at(&c.git, ST_GIT_FOR_RECORDS, s->files->root, &fault);
    st_files_load_main_list(s, "tracked", &c.list);
    int code = st_exceptions_apply(s, &c.list) ? STRATA_OK : st_lib_no_memory(s);
    bool may_find = !only_exceptions || has_exception(&c.list);
    if (code == STRATA_OK && may_find && !list_changes(&c, revisions, &changes))
        code = st_lib_fault(s, &fault);
    if (code == STRATA_OK && !only_exceptions && st_files_is_main_worktree(s))
        code = judge_unlisted(&c, st_buf_str(&changes));
    if (changes.n > 0)
        (void)st_git_ask(&c.git, &c.allowed, "config", "-z", "--get-all", ST_GIT_ALLOWED_SETTING);

    for (struct st_str rest = st_buf_str(&changes); code == STRATA_OK && rest.n > 0;) {
        struct st_str item = st_take_until(&rest, '\0');
        const char *path = item.p[0] == ':' ? st_take_until(&rest, '\0').p : NULL;
        if (path == NULL && only_exceptions)
            continue;

        const char *reason =
            path != NULL ? file_reason(&c, item, path) : secret_reason(&c, item, ST_STR(""));
        if (reason != NULL)
            visit(arg, path, reason);
        code = c.code;
    }
    st_git_release(&c.git);
    st_file_list_release(&c.list);
    st_buf_release(&c.allowed);
    st_path_candidates_release(&c.added);
    (void)st_map_release(&c.added_numbers);
    (void)st_map_release(&c.exception_states);
    return code;
}
