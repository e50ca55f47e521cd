/* uncommitted.c - see uncommitted.h. */
#include "api/files/commands/uncommitted.h"

#include "api/commits/change_record.h"
#include "api/commits/git_tree.h"
#include "api/commits/worktree_state.h"
#include "api/files/commands/own_changes.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/update/inherited_files.h"
#include "api/files/update/locking.h"
#include "api/internal/ledger_home.h"
#include "api/internal/uncommitted_work.h"
#include "base/git/git_changes.h"
#include "base/git/git_layout.h"
#include "engine/privacy/file_names.h"
#include "engine/privacy/work_names.h"

#include <stdio.h>

/* An error has room for about this many names of files. */
#define FILES_NAMED_MAX 8
/* This much of a file shows what kind it is. Bytes. */
#define HEAD_SIZE 512

/* The scopes of `left`. */
enum { LEFT_UNTIL_CHANGED, LEFT_FOR_GOOD, LEFT_BY_EARLIER_TASK, LEFT_BY_CHECK };

struct tree_survey {
    strata *s;
    struct st_git_tree tree;
    struct st_git_changes changes;
    struct st_tree_state state;
    struct st_map left; /* the entries of ST_TREE_READY */
    struct st_file_list main_list;
    bool (*is_left_out)(strata *s, const char *path); /* may be NULL */
};

static void survey_release(struct tree_survey *v)
{
    st_git_release(&v->tree.git);
    st_git_changes_release(&v->changes);
    (void)st_map_release(&v->left);
    st_tree_state_release(&v->state);
    st_file_list_release(&v->main_list);
}

/* --- what the set-up left --------------------------------------------------------------------- */

static int read_setup_list(struct tree_survey *v)
{
    if (st_tree_state_read(v->tree.root, &v->state, &v->tree.fault) != ST_OK)
        return st_lib_fault(v->s, &v->tree.fault);

    for (struct st_str rest = st_tree_state_text(&v->state, ST_TREE_READY); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (st_take_text(&entry, ST_TREE_OF_CHECK)) {
            *st_map_at(&v->left, LEFT_BY_CHECK, entry) = true;
            continue;
        }
        if (st_take_text(&entry, ST_TREE_INHERITED)) {
            *st_map_at(&v->left, LEFT_BY_EARLIER_TASK, entry) = true;
            continue;
        }

        bool is_included = st_take_text(&entry, "!");
        bool is_folder = entry.n > 0 && entry.p[entry.n - 1] == '/';
        *st_map_at(&v->left, is_included || is_folder ? LEFT_FOR_GOOD : LEFT_UNTIL_CHANGED, entry) =
            true;
    }
    return v->left.failed ? st_lib_no_memory(v->s) : STRATA_OK;
}

static bool has_changed_since_setup(const struct tree_survey *v, const char *path)
{
    return st_file_has_changed_since(st_path_in(v->tree.root, "%s", path).text,
                                     v->state.parts[ST_TREE_READY].set_ns);
}

static bool is_in_setup_folder(const struct tree_survey *v, const char *path)
{
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/'))
        if (st_map_get(&v->left, LEFT_FOR_GOOD, (struct st_str){path, (size_t)(slash - path) + 1}))
            return true;
    return false;
}

/* False: the file is empty, binary, or a link. Git lists no path that leads through one. */
static bool read_text_head(const struct tree_survey *v, const char *path, char head[HEAD_SIZE])
{
    struct st_pathname file = st_path_in(v->tree.root, "%s", path);
    bool is_regular = st_is_file(file.text) && !st_is_link(file.text);
    ssize_t size = is_regular ? st_file_head(file.text, head, HEAD_SIZE) : 0;
    return size > 0 && strlen(head) == (size_t)size;
}

/* What the agent has staged or committed is its own. So is a text or a document that it has written into a
 * folder of the setup, unless builds write there. */
static bool is_of_setup(const struct tree_survey *v, const struct st_git_change *change)
{
    const char *path = change->path;
    if (st_map_get(&v->left, LEFT_FOR_GOOD, st_str_of(path)))
        return true;
    if (change->staged != '?')
        return false;

    bool is_made_by_setup = st_map_get(&v->left, LEFT_UNTIL_CHANGED, st_str_of(path));
    if (!is_in_setup_folder(v, path))
        return is_made_by_setup && !has_changed_since_setup(v, path);
    if (st_path_is_output(path) || !has_changed_since_setup(v, path))
        return true;

    /* A build rewrites the stamps and caches of its setup. */
    char head[HEAD_SIZE];
    bool is_known_kind = st_name_kind_of(st_name_of_path(path)) != ST_NAME_UNKNOWN;
    return !is_known_kind && (is_made_by_setup || !read_text_head(v, path, head));
}

static bool is_of_earlier_task(const struct tree_survey *v, const char *path)
{
    bool is_listed = st_map_get(&v->left, LEFT_BY_EARLIER_TASK, st_str_of(path));
    for (const char *slash = strchr(path, '/'); slash != NULL && !is_listed;
         slash = strchr(slash + 1, '/'))
        is_listed = st_map_get(&v->left, LEFT_BY_EARLIER_TASK,
                               (struct st_str){path, (size_t)(slash - path) + 1});
    return is_listed && !has_changed_since_setup(v, path);
}

/* --- views and tracked files ------------------------------------------------------------------ */

const char *st_path_for_strata(const strata *s, const char *git_root, const char *path)
{
    if (s->files == NULL)
        return NULL;

    struct st_str folder = st_str_of(s->files->root);
    if (!st_take_text(&folder, git_root))
        return NULL;
    if (!st_take_text(&folder, "/"))
        return folder.n == 0 ? path : NULL;

    bool is_inside = strncmp(path, folder.p, folder.n) == 0 && path[folder.n] == '/';
    return is_inside ? path + folder.n + 1 : NULL;
}

/* A file that HEAD lacks counts as an empty one. */
static bool views_explain(struct tree_survey *v, const struct st_git_change *change,
                          const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf committed = st_buf_new();
    char name[ST_PATH_SIZE];
    snprintf(name, sizeof name, "HEAD:%s", change->path);

    char id[ST_OBJECT_ID_SIZE];
    bool is_new = change->staged == '?' || change->staged == 'A';
    if (!is_new && !st_git_read(&v->tree.git, &committed, "cat-file", "--filters", name))
        return st_git_resolve(&v->tree.git, name, id) && st_git_no_answer(&v->tree.git, NULL);
    return st_views_explain(v->s, path, st_buf_str(&committed));
}

enum verdict { IS_WORK, IS_RECORDED, IS_NO_WORK };

static enum verdict judge_recorded(struct tree_survey *v, const char *path)
{
    bool is_of_others =
        st_files_only_mirror(v->s) || st_files_is_lent_to_task(v->s, &v->main_list, path);
    return is_of_others ? IS_NO_WORK : IS_RECORDED;
}

/* Taking the lock costs time for each file of the list. So the stamp answers where it can. */
static bool is_surely_recorded(strata *s, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    bool is_plain = e->kind == ST_ENTRY_FILE && e->problem == ST_PROBLEM_NONE && !e->file.held;
    return is_plain && st_files_stamp(s, e->path, &stamp) == ST_TYPE_FILE &&
           st_entry_unchanged(e, &stamp);
}

static enum verdict judge_locked(struct tree_survey *v, const struct st_git_change *change,
                                 const char *path)
{
    struct st_file_entry *e = st_files_entry(v->s, path);
    if (e != NULL && e->kind == ST_ENTRY_FILE && st_document_is_recorded(v->s, e))
        return judge_recorded(v, path);

    bool is_view = e != NULL && e->kind == ST_ENTRY_VIEW;
    return is_view && views_explain(v, change, path) ? IS_NO_WORK : IS_WORK;
}

/* A tick in a queue submits the work during an update, which has the lock already. */
static enum verdict judge_own_file(struct tree_survey *v, const struct st_git_change *change,
                                   const char *path)
{
    if (v->s->files->is_locked)
        return judge_locked(v, change, path);
    if (st_files_begin_in_turn(v->s) != STRATA_OK)
        return IS_WORK;

    enum verdict verdict = judge_locked(v, change, path);
    return st_files_end(v->s, STRATA_OK) == STRATA_OK ? verdict : IS_WORK;
}

/* --- the survey ------------------------------------------------------------------------------- */

/* A move of the ledger writes or removes it, whoever works in the tree. */
static bool is_ledger_file(const char *path)
{
    const char *slash = strrchr(path, '/');
    return strcmp(slash != NULL ? slash + 1 : path, ST_LEDGER_FILE) == 0;
}

/* An agent may borrow the user's packages through a link, which `node_modules/` in .gitignore does not match. */
static bool is_link_to_packages(const struct tree_survey *v, const char *path)
{
    char destination[ST_PATH_SIZE];
    return st_name_is_one_of(st_name_of_path(path), ST_CACHE_FOLDERS " vendor") &&
           st_link_read(st_path_in(v->tree.root, "%s", path).text, destination) &&
           st_link_leads_out(path, st_str_of(destination));
}

static bool commit_has(struct tree_survey *v, const char *commit, const char *path)
{
    char name[ST_PATH_SIZE], id[ST_OBJECT_ID_SIZE];
    (void)snprintf(name, sizeof name, "%s:%s", commit, path);
    return st_git_resolve(&v->tree.git, name, id);
}

/* To commit such a file again would undo the agent's `git rm --cached`. After a reset to a commit below the
 * base, no commit of the agent has removed it. */
static bool was_taken_out(struct tree_survey *v, const char *path)
{
    char base[ST_OBJECT_ID_SIZE];
    struct st_str bases = st_tree_state_text(&v->state, ST_TREE_BASES);
    if (!st_take_id(&bases, '\n', base) || has_changed_since_setup(v, path))
        return false;

    /* The file is untracked, so if HEAD has it, its removal is staged. */
    if (commit_has(v, "HEAD", path))
        return true;
    return commit_has(v, base, path) && st_git_is_ancestor(&v->tree.git, base, "HEAD");
}

/* If a file was committed before its rule in .gitattributes, Git calls it modified right after the checkout. */
static bool is_as_checked_out(struct tree_survey *v, const char *path)
{
    struct st_git *git = &v->tree.git;
    char name[ST_PATH_SIZE];
    struct st_str stored;
    (void)snprintf(name, sizeof name, "HEAD:%s", path);
    if (strchr(path, '\n') != NULL ||
        st_git_object_read(git, name, ST_FILE_SIZE_MAX, &stored) != ST_OK)
        return false;

    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new(), output = st_buf_new();
    struct st_pathname place = st_path_in(v->tree.root, "%s", path);
    if (st_file_get(place.text, ST_FILE_SIZE_MAX, &file, NULL, &v->tree.fault) != ST_OK)
        return false;

    bool is_same = st_str_equal(stored, st_buf_str(&file));
    if (!is_same && memchr(stored.p, '\r', stored.n) != NULL)
        is_same = st_git_read(git, &output, "cat-file", "--filters", name) &&
                  st_str_equal(st_buf_str(&output), st_buf_str(&file));

    /* The summary shows a change of the mode. */
    return is_same &&
           st_git_read(git, &output, "--literal-pathspecs", "diff-files", "--summary", "--",
                       path) &&
           output.n == 0;
}

/* In doubt, a change is work. */
static enum verdict judge(struct tree_survey *v, const struct st_git_change *change)
{
    if (st_git_change_is_conflict(change))
        return IS_WORK;
    if (is_of_setup(v, change) || is_ledger_file(change->path))
        return IS_NO_WORK;
    if (change->staged == 'D')
        return IS_WORK;
    if (change->staged == ' ' && change->unstaged == 'M' && is_as_checked_out(v, change->path))
        return IS_NO_WORK;

    bool is_of_check = st_map_get(&v->left, LEFT_BY_CHECK, st_str_of(change->path));
    if (change->staged == '?' && (is_of_check || is_of_earlier_task(v, change->path)))
        return IS_NO_WORK;
    if (change->staged == '?' &&
        (is_link_to_packages(v, change->path) || was_taken_out(v, change->path)))
        return IS_NO_WORK;

    const char *path = st_path_for_strata(v->s, v->tree.root, change->path);
    if (path == NULL || st_files_entry(v->s, path) == NULL)
        return IS_WORK;
    if (v->is_left_out != NULL && v->is_left_out(v->s, path))
        return IS_NO_WORK;
    if (is_surely_recorded(v->s, st_files_entry(v->s, path)))
        return judge_recorded(v, path);
    return judge_own_file(v, change, path);
}

static int read_changes(struct tree_survey *v)
{
    st_git_changes_release(&v->changes);
    if (st_git_changes_read(&v->tree.git, &(struct st_git_changes_query){0}, &v->changes) != ST_OK)
        return st_lib_fault(v->s, &v->tree.fault);
    return STRATA_OK;
}

static bool has_changed_heritage(const struct tree_survey *v)
{
    ST_AUTO(st_file_list_release) struct st_file_list heritage = {0};
    st_files_heritage(v->s, &heritage);

    struct st_git_changes unread = v->changes;
    for (struct st_git_change change; st_git_changes_next(&unread, &change);) {
        const char *path = st_path_for_strata(v->s, v->tree.root, change.path);
        for (size_t i = 0; path != NULL && i < heritage.count; i++)
            if (strcmp(heritage.list[i].path, path) == 0)
                return true;
    }
    return false;
}

/* A tree in which no command has run has no list yet. To give it one writes the lines of others into its
 * tracked files, so we do that only if there is an edit to record. */
static int record_edits_and_read_changes(struct tree_survey *v)
{
    strata *s = v->s;
    if (!st_files_find(s))
        return read_changes(v);

    int code = st_files_list(s);
    if (code == STRATA_OK && !s->files->loaded) {
        code = read_changes(v);
        if (code != STRATA_OK || !has_changed_heritage(v))
            return code;
    }

    /* If this fails, the files count as work. */
    (void)strata_files_update(s, STRATA_FILES_EDITS, NULL);
    return read_changes(v);
}

int st_uncommitted_each(strata *s, int (*visit)(void *arg, const struct st_uncommitted *file),
                        void *arg)
{
    return st_uncommitted_each_but(s, NULL, visit, arg);
}

int st_uncommitted_each_but(strata *s, bool (*is_left_out)(strata *s, const char *path),
                            int (*visit)(void *arg, const struct st_uncommitted *file), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(survey_release) struct tree_survey v = {.s = s, .is_left_out = is_left_out};
    if (s->dir == NULL || !st_git_tree_open(s->dir, &v.tree))
        return STRATA_OK;

    int code = record_edits_and_read_changes(&v);
    if (code == STRATA_OK && v.changes.rest.n > 0)
        code = read_setup_list(&v);

    struct st_git_change change;
    while (code == STRATA_OK && st_git_changes_next(&v.changes, &change)) {
        enum verdict verdict = judge(&v, &change);
        if (st_git_answered(&v.tree.git) != ST_OK)
            return st_lib_fault(s, &v.tree.fault);

        struct st_uncommitted file = {.path = change.path,
                                      .is_staged = change.unstaged == ' ',
                                      .is_in_conflict = st_git_change_is_conflict(&change),
                                      .is_recorded = verdict == IS_RECORDED};
        if (verdict != IS_NO_WORK)
            code = visit(arg, &file);
    }
    return code < 0 ? code : STRATA_OK;
}

/* --- naming ----------------------------------------------------------------------------------- */

struct naming {
    struct st_buf *names;
    size_t named, unnamed;
};

static int name_file(void *arg, const struct st_uncommitted *file)
{
    struct naming *n = arg;
    if (file->is_recorded)
        return 0;

    if (n->named == FILES_NAMED_MAX || n->names->n >= ST_NAME_SIZE_MAX)
        n->unnamed++;
    else
        st_buf_printf(n->names, "%s%s", n->named++ > 0 ? ", " : "", file->path);
    return 0;
}

static int end_naming(strata *s, const struct naming *n, int code)
{
    if (n->unnamed > 0)
        st_buf_printf(n->names, " and %zu more", n->unnamed);
    return n->names->failed ? st_lib_no_memory(s) : code;
}

int st_uncommitted_names(strata *s, struct st_buf *names)
{
    struct naming naming = {.names = names};
    int code = st_uncommitted_each(s, name_file, &naming);
    return end_naming(s, &naming, code);
}

static int lend_names(strata *s, int (*find)(strata *s, struct st_buf *names), const char **names)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    *names = "";
    int code = find(s, &text);
    if (code != STRATA_OK || text.n == 0)
        return code;

    *names = st_arena_text(&s->arena, st_buf_str(&text));
    return *names != NULL ? STRATA_OK : st_lib_no_memory(s);
}

int st_uncommitted_files(strata *s, const char **names)
{
    ST_ENTER(s);
    return lend_names(s, st_uncommitted_names, names);
}

/* --- ignored source files --------------------------------------------------------------------- */

/* As lib/cart.js is from src/cart.ts. `origins` has the tracked files that a tool may translate. */
static bool may_be_generated(const char *path, struct st_str origins)
{
    struct st_str name = st_name_of_path(path);
    if (st_name_is_one_of(name, "*.d.ts *.min.* _version.py *generated*"))
        return true;
    if (!st_name_is_one_of(name, "*.js *.mjs *.cjs *.css *.c *.h *_pb2*.py Makefile"))
        return false;

    size_t stem_size = strcspn(name.p, "._");
    while (origins.n > 0) {
        const char *origin = st_name_of_path(st_take_until(&origins, '\0').p).p;
        if (strcspn(origin, "._") == stem_size && strncmp(origin, name.p, stem_size) == 0)
            return true;
    }
    return false;
}

static bool is_of_agent(struct tree_survey *v, const char *path)
{
    const char *own_path = st_path_for_strata(v->s, v->tree.root, path);
    bool is_shared = own_path != NULL && st_files_is_lent_to_task(v->s, &v->main_list, own_path);
    return !is_shared && !st_path_is_output(path) &&
           !is_of_setup(v, &(struct st_git_change){'?', '?', path}) && !is_of_earlier_task(v, path);
}

/* Tools write build files and scripts too, but say so at their top. Those of Automake have a version there. */
static bool is_source(const struct tree_survey *v, const char *path)
{
    if (st_path_is_source(path))
        return true;

    char head[HEAD_SIZE];
    bool is_build_file = st_path_is_build_file(path);
    bool may_be_script = strchr(st_name_of_path(path).p, '.') == NULL;
    if (!(is_build_file || may_be_script) || !read_text_head(v, path, head))
        return false;
    return (is_build_file || st_text_starts(st_str_of(head), "#!")) &&
           !st_name_is_one_of(st_str_of(head), "*generated* *scriptversion=*");
}

/* Git names an ignored folder without its files, and so reads none of the packages and builds. */
static bool list_ignored_sources(struct tree_survey *v, struct st_buf *paths)
{
    struct st_git_changes_query query = {.with_ignored = true};
    if (st_git_changes_read(&v->tree.git, &query, &v->changes) != ST_OK)
        return false;

    for (struct st_git_change change; st_git_changes_next(&v->changes, &change);) {
        ST_AUTO(st_buf_release) struct st_buf files = st_buf_new();
        if (change.staged != '!' || st_path_is_output(change.path))
            continue;
        if (change.path[strlen(change.path) - 1] != '/')
            st_buf_add_item(&files, st_str_of(change.path));
        else if (!st_git_read(&v->tree.git, &files, "--literal-pathspecs", "ls-files", "-z",
                              "--others", "--", change.path))
            return false;

        for (struct st_str rest = st_buf_str(&files); rest.n > 0;) {
            struct st_str path = st_take_until(&rest, '\0');
            if (is_of_agent(v, path.p) && is_source(v, path.p))
                st_buf_add_item(paths, path);
        }
    }
    return true;
}

static int name_ignored_sources(strata *s, struct st_buf *names)
{
    ST_AUTO(survey_release) struct tree_survey v = {.s = s};
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new(), origins = st_buf_new();
    if (!st_git_tree_open(s->dir, &v.tree))
        return STRATA_OK;

    int code = st_files_find(s) ? st_files_list(s) : STRATA_OK;
    if (code == STRATA_OK)
        code = read_setup_list(&v);
    if (code != STRATA_OK)
        return code;
    if (!list_ignored_sources(&v, &paths))
        return st_lib_fault(s, &v.tree.fault);
    if (paths.n > 0 && !st_git_read(&v.tree.git, &origins, "--no-literal-pathspecs", "ls-files",
                                    "-z", "--", "*.ts", "*.[mc]ts", "*.[tj]sx", "*src/*.js",
                                    "*.s[ac]ss", "*.less", "*.[yl]", "*.pyx", "*.proto", "*.in"))
        return st_lib_fault(s, &v.tree.fault);

    struct naming naming = {.names = names};
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        struct st_uncommitted file = {.path = st_take_until(&rest, '\0').p};
        if (!may_be_generated(file.path, st_buf_str(&origins)))
            (void)name_file(&naming, &file);
    }
    return end_naming(s, &naming, STRATA_OK);
}

int st_ignored_sources(strata *s, const char **names)
{
    ST_ENTER(s);
    return lend_names(s, name_ignored_sources, names);
}

int st_ignored_sources_refuse_once(strata *s, const char *tree)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    struct st_pathname told = st_git_own_file(tree, ST_IGNORED_SOURCES_TOLD);
    int code = st_exists(told.text) ? STRATA_OK : name_ignored_sources(s, &names);
    if (code != STRATA_OK || names.n == 0)
        return code;

    (void)st_git_own_file_write(tree, ST_IGNORED_SOURCES_TOLD, ST_STR(""));
    st_lib_fail(s, ST_CONFLICT,
                "not accepted: Git ignores these new files, so they would not land: %s",
                st_buf_text(&names));
    return st_lib_hint(s, "nothing was recorded. If the task needs them, commit them with `git add "
                          "-f`. Then submit again, which is accepted either way");
}
