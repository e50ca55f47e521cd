/* local_changes.c - see local_changes.h. */
#include "api/grants/local_changes.h"

#include "api/files/git/directory_questions.h"
#include "api/files/git/ignored_paths.h"
#include "api/files/list/entry_state.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/scan.h"
#include "api/files/rules/stuck_files.h"
#include "api/grants/grant_step.h"
#include "api/internal/front_sharing.h"
#include "base/os/path_names.h"
#include "base/os/utf8_snprintf.h"

/* A dot folder may be huge. So a release looks at this many names within skipped folders. */
#define NAMES_MAX 10000

/* Editors, clients and caches write these all the time, and no script keeps its state there. */
#define NAMES_OF_TOOLS                                                                             \
    ".claude .codex .gemini .cursor .agents .openclaw .dreams .obsidian .vscode .idea .jj .cache " \
    ".venv .tox .terraform *-shm .*_cache .DS_Store .*.sw* .#* *.tmp"

/* While such a file is empty, it is a lock or a placeholder, or takes the command's output. Any other may be a flag. */
#define NAMES_WITHOUT_STATE                                                                        \
    "*lock *lockfile *.lck *mutex .*keep .nojekyll *.log *.out *.err *-wal *-journal"

struct local_search {
    strata *s;
    uint64_t since_ms;
    const char *folder, *reason; /* that is being read */
    size_t name_count;
    struct st_buf paths, reasons; /* each ends with a NUL */
};

static bool needs_no_warning(const char *reason)
{
    static const char *const reasons[] = {ST_SKIP_EXCLUDED,   ST_SKIP_ERASED,    ST_SKIP_MANIFEST,
                                          ST_SKIP_DEPENDENCY, ST_SKIP_TEMPORARY, ST_SKIP_REPOSITORY,
                                          ST_SKIP_WORKSPACE,  ST_OF_THIS_MACHINE};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (strstr(reason, reasons[i]) != NULL)
            return true;
    return st_reason_is_ignore_rule(reason);
}

static void look_at(struct local_search *search, const char *path, const char *reason);

static int look_at_name(void *arg, const char *name)
{
    struct local_search *search = arg;
    look_at(search, st_path_in(search->folder, "%s", name).text, search->reason);
    return ++search->name_count >= NAMES_MAX;
}

static void look_into(struct local_search *search, const char *path, const char *reason)
{
    strata *s = search->s;
    struct st_pathname folder = st_path_in(path, "%s", "");
    if (search->name_count >= NAMES_MAX ||
        st_foreign_signs(s, st_str_of(folder.text), ST_NESTED_SIGNS) != 0)
        return;

    const char *outer = search->folder;
    search->folder = path;
    search->reason = reason;
    (void)s->log.env->list(s->log.env->ctx, st_path_in(s->files->root, "%s", path).text,
                           look_at_name, search);
    search->folder = outer;
}

/* A file keeps its times when a folder above it is renamed into place. Only that folder's change time tells. */
static bool has_moved_with_folder(const struct local_search *search, const char *path)
{
    char folder[ST_PATH_SIZE];
    struct st_file_stamp stamp;
    st_format_whole(folder, sizeof folder, "%s", path);
    while (strchr(folder, '/') != NULL && st_path_cut_name(folder)) {
        bool is_folder = st_files_stamp(search->s, folder, &stamp) == ST_TYPE_DIRECTORY;
        bool was_renamed = is_folder && stamp.ctime_ns != stamp.mtime_ns;
        if (was_renamed && st_stamp_changed_since(&stamp, search->since_ms))
            return true;
    }
    return false;
}

/* A journal counts as its database, so that one exception covers both. */
static struct st_str without_journal_suffix(const char *path)
{
    static const char *const suffixes[] = {"-wal", "-journal"};
    struct st_str name = st_str_of(path);
    for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
        size_t size = strlen(suffixes[i]);
        if (name.n > size && strcmp(path + name.n - size, suffixes[i]) == 0)
            return (struct st_str){path, name.n - size};
    }
    return name;
}

static void look_at(struct local_search *search, const char *path, const char *reason)
{
    struct st_file_stamp stamp;
    if (st_name_is_one_of(st_name_of_path(path), NAMES_OF_TOOLS))
        return;

    enum st_file_type type = st_files_stamp(search->s, path, &stamp);
    if (type == ST_TYPE_DIRECTORY)
        look_into(search, path, reason);
    if (type != ST_TYPE_FILE && type != ST_TYPE_LINK)
        return;
    if (stamp.size == 0 && st_name_is_one_of(st_name_of_path(path), NAMES_WITHOUT_STATE))
        return;

    if (st_stamp_changed_since(&stamp, search->since_ms) || has_moved_with_folder(search, path)) {
        st_buf_add_item(&search->paths, without_journal_suffix(path));
        st_buf_add_item(&search->reasons, st_str_of(reason));
    }
}

static void look_at_skipped(void *search, const struct st_remark *skipped)
{
    /* Whoever tracks only notes knows that code stays. But a database is a surprise there too. */
    const char *reason = skipped->detail;
    struct st_file_question with_all = {ST_TAKEN_BY_WHOLE_DIRECTORY, .path = skipped->path};
    if (strcmp(reason, ST_SKIP_TYPE) == 0)
        reason = st_file_verdict(&with_all).reason;
    if (reason == NULL || needs_no_warning(reason))
        return;

    char path[ST_PATH_SIZE];
    int size = (int)strlen(skipped->path) - st_path_is_directory(skipped->path);
    st_format_whole(path, sizeof path, "%.*s", size, skipped->path);
    look_at(search, path, reason);
}

/* Such a file has an entry, because only its content keeps it here. */
static void look_at_refused(struct local_search *search, const struct st_file_entry *e)
{
    bool travels_as_copy = e->refusal == ST_REFUSAL_OWN_MEMORY;
    if (st_entry_is_refused(e) && st_entry_why_stuck(e) == NULL && !travels_as_copy)
        look_at(search, e->path, st_file_refusal_text(e->refusal));
}

static void look_at_misnamed(void *search, const struct st_remark *misnamed)
{
    look_at(search, misnamed->path, misnamed->detail);
}

/* Appends the paths that the user has dealt with. A verdict has only the first reason, which may hide an ignore rule. */
static void list_quiet(strata *s, struct st_str paths, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf adopted = st_buf_new();
    (void)st_git_ignored_below(s, "", paths, out);
    (void)st_kept_rules_match(s, "", paths, &adopted, NULL);
    st_buf_add_str(out, st_buf_str(&adopted));
    st_git_list_as_staged(s, out);
}

/* Ends the search, and adds what the user has not dealt with. */
static void add_found(struct local_search *search, struct st_file_warning *warning)
{
    strata *s = search->s;
    ST_AUTO(st_buf_release) struct st_buf quiet = st_buf_new();
    struct st_map is_quiet = {0};
    if (search->paths.n > 0)
        list_quiet(s, st_buf_str(&search->paths), &quiet);
    for (struct st_str rest = st_buf_str(&quiet); rest.n > 0;)
        *st_map_at(&is_quiet, 0, st_take_until(&rest, '\0')) = 1;

    struct st_str reasons = st_buf_str(&search->reasons);
    for (struct st_str rest = st_buf_str(&search->paths); rest.n > 0 && reasons.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        const char *reason = st_take_until(&reasons, '\0').p;
        if (st_map_get(&is_quiet, 0, path) == 0 && !st_path_is_excepted(s, path.p))
            st_file_warning_add(warning, path, reason);
    }
    (void)st_map_release(&is_quiet);
    st_buf_release(&search->paths);
    st_buf_release(&search->reasons);
}

void st_local_changes_add(strata *s, uint64_t since_ms, struct st_file_warning *warning)
{
    struct local_search search = {s, since_ms, .paths = st_buf_new(), .reasons = st_buf_new()};
    (void)st_folders_each_skipped(s, look_at_skipped, &search);
    (void)st_folders_each_misnamed(s, look_at_misnamed, &search);
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        look_at_refused(&search, e);
    add_found(&search, warning);
}

bool st_file_stays_local(strata *s, const char *path)
{
    struct st_file_stamp stamp;
    if (st_files_stamp(s, path, &stamp) != ST_TYPE_FILE)
        return false;

    struct local_search search = {s, .paths = st_buf_new(), .reasons = st_buf_new()};
    ST_AUTO(st_path_candidates_release) struct st_path_candidates skipped = {0};
    (void)st_paths_list_skipped(s, (struct st_str){path, strlen(path) + 1}, &skipped);
    if (skipped.count > 0)
        look_at_skipped(&search,
                        &(struct st_remark){.path = path, .detail = skipped.list->skipped});

    const struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL)
        look_at_refused(&search, e);

    struct st_file_warning found = {0};
    add_found(&search, &found);
    return !st_file_warning_is_empty(&found);
}

/* A whole directory would also take a file named "deploy". So only the type tells a file's name from any other. */
bool st_file_would_be_shared(strata *s, const char *path)
{
    if (!st_name_has_extension(path, ST_SHARED_EXTENSIONS))
        return false;

    ST_AUTO(st_path_candidates_release) struct st_path_candidates file = {0};
    st_path_candidates_add(&file, (struct st_path_candidate){.path = path});
    return st_path_candidates_judge(s, &file) == STRATA_OK && file.list->scope != ST_SCOPE_NONE;
}

bool st_file_needs_no_home(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL && !st_entry_is_refused(e))
        return true;

    ST_AUTO(st_buf_release) struct st_buf ignored = st_buf_new();
    struct st_str paths = {path, strlen(path) + 1};
    (void)st_git_ignored_below(s, "", paths, &ignored);
    if (ignored.n == 0)
        (void)st_kept_rules_match(s, "", paths, &ignored, NULL);
    return ignored.n > 0;
}
