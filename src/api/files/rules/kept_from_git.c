/*
 * kept_from_git.c - has Git ignore the exceptions, credentials and dependencies of a folder that is shared as a whole.
 *
 * So `git add -A` goes on without them, and needs no hook for that. A path is not ignored if a commit here or a remote
 * branch has it: Git would overwrite the local file in a pull, and would leave out the new files of a folder that it
 * tracks. The guard of commits (front_git.h) covers those.
 *
 * <home>/kept-from-git saves work. It has the two checksums of struct causes, and then the names that were found. Each
 * is a letter of enum name_kind, a path and a NUL.
 */
#include "api/files/rules/kept_from_git.h"

#include "api/commits/git_tips.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/exclude.h"
#include "api/files/git/staging.h"
#include "api/files/git/users_git.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/rules/scan.h"
#include "api/files/versions/presence.h"
#include "api/internal/front_git.h"
#include "base/git/git_layout.h"
#include "base/os/path_names.h"
#include "engine/privacy/ignore_lines.h"
#include "engine/privacy/unpublished_names.h"

#include <stdio.h>

/* Git tries each line on each file, so further names are left to the guard. */
#define LINES_MAX 5000
/* A dot folder may be a huge cache, so only this many of its names are searched for credentials. */
#define DOT_FOLDER_NAMES_MAX 2000

/* A backup may run before Strata has seen a new file, so the usual names are ignored in advance. */
#define USUAL_NAMES ".env " ST_DEPENDENCY_FOLDERS " " ST_LOGIN_FOLDERS " " ST_CLIENT_SETTINGS
#define NAMES_WITHOUT_HOOKS                                                                        \
    USUAL_NAMES " " ST_CREDENTIAL_FILES " " ST_ENVIRONMENT_FILES " " ST_CREDENTIAL_FOLDERS
/* Each gets each of the extensions. A line must match no name that the verdict shares, such as design-tokens.json. */
#define STEMS_WITHOUT_HOOKS                                                                        \
    ST_CREDENTIAL_STEMS                                                                            \
    " tokens token_* token-* *_token_* *-token-* cookies_* cookies-* auth_* auth-*"
#define LOGIN_EXTENSIONS ".json .txt .yaml .yml"

enum name_kind { EXCEPTION = 'e', SKIPPED = 's', DOT_FOLDER = 'd' };

/* --- when to look ----------------------------------------------------------------------------- */

struct causes {
    uint64_t of_names; /* what decides which names stay local */
    uint64_t of_git;   /* what decides which of those Git may ignore */
};

static struct st_pathname note_file(const strata *s)
{
    return st_path_in(s->files->home, "kept-from-git");
}

static uint64_t changed_ns(const char *git_dir, const char *name)
{
    return (uint64_t)st_file_stamp_follow(st_path_in(git_dir, "%s", name).text).ctime_ns;
}

static bool has_all_hooks(const char *git_dir)
{
    return st_exists(st_path_in(git_dir, ST_GIT_HOOK_PLACES).text) &&
           !st_exists(st_path_in(git_dir, ST_GIT_MISSING_HOOKS).text);
}

/* Unlike a secret, such a hold is about the whole file, so a backup can go on without it. */
static bool is_held_whole(const struct st_file_entry *e)
{
    return e->refusal == ST_REFUSAL_COPY || e->refusal == ST_REFUSAL_ARCHIVE;
}

/* A scan does not enter dot folders, so only a refused commit tells of a new file there. */
static struct causes causes_now(strata *s, const char *git_dir, bool has_names)
{
    struct causes now = {.of_names = changed_ns(git_dir, ST_GIT_REFUSED_COMMIT)};
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_chosen = e->kind == ST_ENTRY_RULE || e->file.is_named || e->file.holds_edits ||
                         is_held_whole(e) ||
                         (e->kind == ST_ENTRY_FILE && e->scope == ST_SCOPE_LOCAL);
        if (is_chosen && !e->is_dropped)
            now.of_names +=
                st_checksum(e->path, strlen(e->path)) + st_entry_is_exception(e) + is_held_whole(e);
    }

    now.of_git = changed_ns(git_dir, "info/exclude") + has_all_hooks(git_dir);
    if (has_names)
        now.of_git += st_git_head_mark(s) + changed_ns(git_dir, "FETCH_HEAD") +
                      changed_ns(git_dir, "ORIG_HEAD") + changed_ns(git_dir, "config");
    return now;
}

static struct st_str names_of(const struct st_buf *note)
{
    bool is_complete = note->n >= sizeof(struct causes);
    return is_complete ? st_text_from(st_buf_str(note), sizeof(struct causes)) : ST_STR("");
}

/* All 0 if there is no note. */
static struct causes read_note(const strata *s, struct st_buf *note)
{
    struct causes noted = {0};
    struct st_fault ignored;
    (void)st_file_get(note_file(s).text, ST_FILE_SIZE_MAX, note, NULL, &ignored);
    if (note->n >= sizeof noted)
        memcpy(&noted, note->p, sizeof noted);
    return noted;
}

static bool find_git_dir(strata *s, char out[ST_PATH_SIZE])
{
    return s->files->preview == NULL && st_files_is_main_worktree(s) &&
           st_path_is_in_whole_directory(s, "./") && st_git_own_dir(s->files->root, out);
}

bool st_kept_from_git_is_due(strata *s)
{
    char git_dir[ST_PATH_SIZE];
    if (!find_git_dir(s, git_dir))
        return false;

    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    struct causes noted = read_note(s, &note);
    struct causes now = causes_now(s, git_dir, names_of(&note).n > 0);
    return noted.of_names != now.of_names || noted.of_git != now.of_git;
}

void st_kept_from_git_look_again(strata *s)
{
    static const char no_causes[sizeof(struct causes)];
    if (st_exists(note_file(s).text))
        (void)st_file_write(note_file(s).text, ST_FILE_IN_PLACE,
                            (struct st_str){no_causes, sizeof no_causes});
}

/* --- the names -------------------------------------------------------------------------------- */

static bool is_dot_folder(const char *path)
{
    return st_path_is_directory(path) && st_name_is_one_of(st_str_of(path), ".* */.*") &&
           !st_name_is_one_of(st_str_of(path), ".git/ */.git/ .strata/");
}

static void add_name(struct st_buf *names, enum name_kind kind, const char *path)
{
    st_buf_add_char(names, (char)kind);
    st_buf_add_item(names, st_text_trim(st_str_of(path), "/"));
}

struct kept_search {
    strata *s;
    struct st_buf *names;
    const char *folder; /* within a dot folder */
    size_t count;       /* of the names seen there */
};

static int search_name(void *arg, const char *name);

static void search_folder(struct kept_search *search, const char *folder)
{
    const char *outer = search->folder;
    const struct st_env *env = search->s->log.env;
    struct st_pathname place = st_path_in(search->s->files->root, "%s", folder);
    search->folder = folder;
    if (!st_exists(st_path_in(place.text, ".git").text))
        (void)env->list(env->ctx, place.text, search_name, search);
    search->folder = outer;
}

static int search_name(void *arg, const char *name)
{
    struct kept_search *search = arg;
    struct st_file_stamp stamp;
    struct st_pathname file = st_path_in(".", "%s%s", search->folder, name);
    struct st_pathname folder = st_path_in(file.text, "%s", "");
    bool is_folder = st_files_stamp(search->s, file.text, &stamp) == ST_TYPE_DIRECTORY;
    const char *path = (is_folder ? folder.text : file.text) + strlen("./");

    if (st_path_is_kept_from_git(path, ""))
        add_name(search->names, SKIPPED, path);
    else if (is_folder)
        search_folder(search, path);
    return ++search->count > DOT_FOLDER_NAMES_MAX;
}

static void add_skipped(void *arg, const struct st_remark *skipped)
{
    struct kept_search *search = arg;
    if (st_path_is_linked(search->s, skipped->path))
        return;

    bool is_kept = st_path_is_kept_from_git(skipped->path, skipped->detail);
    if (is_kept)
        add_name(search->names, SKIPPED, skipped->path);

    /* If Git tracks a file such as .ssh/config, the others there need their own lines. */
    bool has_logins = st_patterns_cover(ST_LOGIN_FOLDERS, st_str_of(skipped->path), false);
    if (is_dot_folder(skipped->path) && (!is_kept || has_logins)) {
        add_name(search->names, DOT_FOLDER, skipped->path);
        search->count = 0;
        search_folder(search, skipped->path);
    }
}

static bool is_shared(const struct st_file_entry *e)
{
    return e->kind != ST_ENTRY_FOLDER && !st_entry_is_exception(e) && !e->is_dropped;
}

static bool has_shared_part(const strata *s, const char *path)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_shared(e) && st_path_covers(s->files->root, path, e->path))
            return true;
    return false;
}

/* An exception counts before its file exists. If a part of it is shared, the scan lists the other parts. */
static int find_names(strata *s, struct st_buf *out)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_exception = st_entry_is_exception(e) && !e->is_dropped;
        if (is_exception && !st_path_is_linked(s, e->path) && !has_shared_part(s, e->path))
            add_name(out, EXCEPTION, e->path);
        if (is_held_whole(e) && !e->is_dropped && !st_path_is_linked(s, e->path))
            add_name(out, SKIPPED, e->path);
    }
    return st_folders_each_skipped(s, add_skipped, &(struct kept_search){s, .names = out});
}

void st_kept_from_git_note(strata *s, const struct st_path_candidates *judged)
{
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    for (const struct st_path_candidate *c = judged->list; c < judged->list + judged->count; c++) {
        bool is_skipped = c->skipped != NULL && !st_path_is_linked(s, c->path);
        if (!is_skipped ||
            !(st_path_is_kept_from_git(c->path, c->skipped) || is_dot_folder(c->path)))
            continue;
        if (note.n == 0 && read_note(s, &note).of_names == 0)
            return;

        bool is_known = false;
        struct st_str path = st_text_trim(st_str_of(c->path), "/");
        for (struct st_str rest = names_of(&note); rest.n > 0 && !is_known;) {
            (void)st_take_front(&rest, 1);
            is_known = st_str_equal(st_take_until(&rest, '\0'), path);
        }
        if (!is_known) {
            st_kept_from_git_look_again(s);
            return;
        }
    }
}

/* --- the lines -------------------------------------------------------------------------------- */

struct ignoring {
    strata *s;
    bool has_hooks;
    struct st_git_tips tips;
    struct st_buf allowed; /* see st_paths_allowed_in_commits() */
    struct st_map paths;   /* that are judged; 1: it is ignored */
    struct st_buf lines;
};

static bool is_edited_elsewhere(strata *s, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    if (st_tracked_read(&t) != STRATA_OK || st_tracked_is_deleted(&t))
        return false;

    for (size_t i = 0; i < t.text.run_count; i++)
        if (t.text.runs[i].replica != s->log.identity.replica)
            return true;
    return false;
}

/* The backup of another machine has all files that it shares. */
static bool may_come_with_pull(strata *s, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    (void)st_recorded_paths_covered(s, path, &shared);
    for (struct st_str rest = st_buf_str(&shared); rest.n > 0;) {
        const char *file = st_take_until(&rest, '\0').p;
        if (st_exists(st_path_in(s->files->root, "%s", file).text) && is_edited_elsewhere(s, file))
            return true;
    }
    return false;
}

static bool is_allowed_in_part(const struct ignoring *g, const char *path)
{
    for (struct st_str rest = st_buf_str(&g->allowed); rest.n > 0;)
        if (st_path_covers(g->s->files->root, path, st_take_until(&rest, '\0').p))
            return true;
    return st_path_is_allowed_in_commits(st_buf_str(&g->allowed), path);
}

/* Only a hook can end a line between the fetch and the merge of one pull. */
static bool may_ignore(struct ignoring *g, const char *path)
{
    if (st_name_check(st_str_of(path)) != ST_OK || is_allowed_in_part(g, path))
        return false;
    if (st_git_tips_have_path(&g->tips, path))
        return false;
    return g->has_hooks || !may_come_with_pull(g->s, path);
}

static bool has_part_named(struct st_str path, struct st_str pattern)
{
    while (path.n > 0)
        if (st_name_matches(pattern, st_take_until(&path, '/'), false))
            return true;
    return false;
}

/* A line with a pattern would also ignore the files that must not be. */
static bool is_name_in_use(struct ignoring *g, struct st_str pattern)
{
    const struct st_file_list *r = &g->s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_shared(e) && has_part_named(st_str_of(e->path), pattern))
            return true;
    for (size_t i = 0; i < g->paths.count; i++)
        if (g->paths.list[i].value == 0 && has_part_named(g->paths.list[i].text, pattern))
            return true;
    return g->paths.count > 0 && st_git_tips_have_name(&g->tips, pattern);
}

static void add_patterns(struct ignoring *g, const char *stems, struct st_str extension)
{
    for (struct st_str rest = st_str_of(stems); rest.n > 0;) {
        char pattern[64];
        struct st_str stem = st_take_until(&rest, ' ');
        (void)snprintf(pattern, sizeof pattern, "%.*s%.*s", (int)stem.n, stem.p, (int)extension.n,
                       extension.p);
        if (!is_name_in_use(g, st_str_of(pattern)))
            st_buf_add_line(&g->lines, st_str_of(pattern));
    }
}

/* The later line wins, so the paths come last. */
static void add_lines(struct ignoring *g, struct st_str names)
{
    while (names.n > 0 && g->paths.count < LINES_MAX) {
        bool is_dot_folder = st_take_front(&names, 1).p[0] == DOT_FOLDER;
        struct st_str path = st_take_until(&names, '\0');
        if (!is_dot_folder)
            *st_map_at(&g->paths, 0, path) = may_ignore(g, path.p);
    }

    add_patterns(g, g->has_hooks ? USUAL_NAMES : NAMES_WITHOUT_HOOKS, ST_STR(""));
    for (struct st_str rest = st_str_of(g->has_hooks ? "" : LOGIN_EXTENSIONS); rest.n > 0;)
        add_patterns(g, STEMS_WITHOUT_HOOKS, st_take_until(&rest, ' '));
    for (struct st_str rest = st_str_of(g->has_hooks ? "" : ST_TEMPLATE_FILES); rest.n > 0;) {
        st_buf_add_char(&g->lines, '!');
        st_buf_add_line(&g->lines, st_take_until(&rest, ' '));
    }
    for (size_t i = 0; i < g->paths.count; i++) {
        if (g->paths.list[i].value == 0)
            continue;
        st_ignore_pattern_add(g->paths.list[i].text, &g->lines);
        st_buf_add_char(&g->lines, '\n');
    }
}

/* --- following -------------------------------------------------------------------------------- */

/* Git ignores no staged file. But one that was staged although it had its line was added by force, and stays. */
static void unstage_newly_ignored(struct ignoring *g, struct st_str earlier_names)
{
    for (struct st_str rest = earlier_names; rest.n > 0;) {
        (void)st_take_front(&rest, 1);
        *st_map_at(&g->paths, 0, st_take_until(&rest, '\0')) = 0;
    }

    ST_AUTO(st_buf_release) struct st_buf fresh = st_buf_new();
    for (size_t i = 0; i < g->paths.count; i++)
        if (g->paths.list[i].value != 0)
            st_buf_add_item(&fresh, g->paths.list[i].text);
    st_git_unstage_covered(g->s, st_buf_str(&fresh));
}

static void tell_of_committed(struct ignoring *g, struct st_str names, struct st_str earlier_names)
{
    while (names.n > 0) {
        struct st_str name = st_take_until(&names, '\0');
        const char *path = name.p + 1;
        if (name.p[0] != EXCEPTION || st_text_lists(earlier_names, '\0', name) ||
            !st_git_tips_have_path(&g->tips, path))
            continue;

        st_lib_notice(g->s,
                      "Git has committed %s, and so cannot ignore it. To keep it out of your "
                      "backups, first copy it out of this folder, because a pull can delete it "
                      "afterwards. Then add it to .gitignore, and run: git rm -r --cached %s",
                      path, st_lib_shell_word(g->s, path));
    }
}

/* The index is not ours while the user's Git runs. So then *is_complete stays false, and the next update repeats this. */
static int ignore(strata *s, const char *git_dir, struct st_str names, const struct st_buf *note,
                  bool *is_complete)
{
    struct st_git git;
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, s->files->root, &fault);
    struct ignoring g = {s, has_all_hooks(git_dir),
                         .tips = {&git, .revisions = {"HEAD", "--remotes"}},
                         .allowed = st_buf_new(), .lines = st_buf_new()};
    if (names.n > 0)
        st_paths_allowed_in_commits(&git, &g.allowed);
    add_lines(&g, names);

    int code = st_git_answered(&git) == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
    if (code == STRATA_OK)
        code =
            g.lines.failed ? st_lib_no_memory(s) : st_git_ignore_staying(s, st_buf_str(&g.lines));

    *is_complete = code == STRATA_OK && (names.n == 0 || !st_users_git_is_running(s));
    if (*is_complete && note->n > 0)
        tell_of_committed(&g, names, names_of(note));
    if (*is_complete)
        unstage_newly_ignored(&g, names_of(note));

    st_git_tips_release(&g.tips);
    st_buf_release(&g.allowed);
    st_buf_release(&g.lines);
    (void)st_map_release(&g.paths);
    return code;
}

static int renew(strata *s, const char *git_dir)
{
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new(), names = st_buf_new();
    struct causes noted = read_note(s, &note);
    struct causes now = causes_now(s, git_dir, true);
    int code = STRATA_OK;
    if (noted.of_names == now.of_names)
        st_buf_add_str(&names, names_of(&note));
    else
        code = find_names(s, &names);
    if (code != STRATA_OK || names.failed)
        return names.failed ? st_lib_no_memory(s) : code;

    bool is_complete;
    code = ignore(s, git_dir, st_buf_str(&names), &note, &is_complete);
    if (!is_complete)
        return code;

    struct st_fault fault;
    now.of_git = causes_now(s, git_dir, names.n > 0).of_git;
    st_buf_reset(&note);
    st_buf_add(&note, &now, sizeof now);
    st_buf_add_str(&note, st_buf_str(&names));
    if (note.failed)
        return st_lib_no_memory(s);
    if (st_file_put(s->log.env, note_file(s).text, st_buf_str(&note), false, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}

void st_kept_from_git_follow(strata *s)
{
    char git_dir[ST_PATH_SIZE];
    strata_error earlier = s->error;
    int code = STRATA_OK;
    if (!find_git_dir(s, git_dir)) {
        if (st_file_remove(note_file(s).text))
            code = st_git_ignore_staying(s, ST_STR(""));
    } else if (st_kept_from_git_is_due(s)) {
        code = renew(s, git_dir);
    }

    if (code != STRATA_OK)
        st_lib_notice(s, "Git may not ignore the files that stay local: %s", s->error.message);
    s->error = earlier;
}
