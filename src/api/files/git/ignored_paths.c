/* ignored_paths.c - asks Git which paths the user's ignore rules match. Strata's lines for what stays local do not count. */
#include "api/files/git/ignored_paths.h"

#include "api/files/git/exclude.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "base/git/git_layout.h"
#include "base/os/path_names.h"
#include "engine/privacy/ignore_lines.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

static bool find_git_dir(const strata *s, char out[ST_PATH_SIZE])
{
    const struct st_preview_request *preview = s->files->preview;
    if (preview != NULL && preview->git_dir != NULL)
        return snprintf(out, ST_PATH_SIZE, "%s", preview->git_dir) < ST_PATH_SIZE;
    return st_git_own_dir(st_files_real_root(s), out) && st_exists(st_path_in(out, "HEAD").text);
}

bool st_git_can_ignore(const strata *s)
{
    char git_dir[ST_PATH_SIZE];
    return find_git_dir(s, git_dir);
}

/* Git refuses a path behind a symbolic link, and with it all others. Strata writes no such path. The
 * folders that it shares with the `checked` path are no links. */
static bool is_behind_link(const char *directory, const char *path, const char *checked)
{
    size_t i = 0;
    while (path[i] != '\0' && path[i] == checked[i])
        i++;
    for (; path[i] != '\0'; i++)
        if (path[i] == '/' && st_is_link(st_path_in(directory, "%.*s", (int)i, path).text))
            return true;
    return false;
}

/* With "./", a leading colon is no pathspec magic. With its slash, Git would take a directory for one of
 * the names in it. */
static struct st_pathname spelled_for_git(const char *prefix, struct st_str path)
{
    path = st_text_trim(path, "/");
    return st_path_in(".", "%s%.*s", prefix, (int)path.n, path.p);
}

/* Git compares bytes, apart from the case of ASCII letters. So it gets each spelling that the disk accepts. */
static size_t spelling_count(const char *name)
{
    return st_path_is_ascii(name) ? 1 : ST_SPELLINGS;
}

struct ignore_answer {
    struct st_str source, line, pattern, path;
};

static struct ignore_answer take_answer(struct st_str *answers)
{
    struct ignore_answer answer;
    answer.source = st_take_until(answers, '\0');
    answer.line = st_take_until(answers, '\0');
    answer.pattern = st_take_until(answers, '\0');
    answer.path = st_take_until(answers, '\0');
    return answer;
}

/* Takes the answers for one name. */
static bool take_verdict(struct st_str *answers, size_t count)
{
    bool is_ignored = false;
    for (size_t i = 0; i < count; i++) {
        /* A negation matches only its own spelling, so a rule such as `*` must not count for the others. */
        struct st_str pattern = take_answer(answers).pattern;
        if (pattern.n > 0 && (i == 0 || !st_path_is_ascii(pattern.p)))
            is_ignored |= pattern.p[0] != '!';
    }
    return is_ignored;
}

static struct st_pathname scratch_folder(const strata *s)
{
    uint64_t unique = 0;
    (void)st_env_posix()->random(NULL, &unique, sizeof unique);
    return st_path_in(s->files->home, "ignoring-%016" PRIx64, unique);
}

static bool make_common_dir(const char *dir, struct st_str exclude)
{
    return st_directory_make(dir, 0700) && st_directory_make(st_path_in(dir, "refs").text, 0700) &&
           st_directory_make(st_path_in(dir, "objects").text, 0700) &&
           st_directory_make(st_path_in(dir, "info").text, 0700) &&
           st_file_write(st_path_in(dir, "info/exclude").text, ST_FILE_NEW, exclude);
}

/* Git names only the first rule that decides, so one of Strata's lines could hide a rule of the user. No option leaves
 * out info/exclude. Therefore Git gets a common directory with a copy that lacks those lines, and the real settings. */
static enum st_code run_with_users_rules(strata *s, struct st_git *git, struct st_git_call call)
{
    ST_AUTO(st_buf_release) struct st_buf exclude = st_buf_new();
    char common[ST_PATH_SIZE];
    if (!st_git_common_dir(git->dir, common) ||
        !st_exclude_read_without_staying(st_path_in(common, "info/exclude").text, &exclude))
        return st_git_must(git, &call);

    ST_AUTO(st_buf_release) struct st_buf variable = st_buf_new(), setting = st_buf_new();
    struct st_pathname scratch = scratch_folder(s);
    st_buf_printf(&variable, "GIT_COMMON_DIR=%s", scratch.text);
    st_buf_printf(&setting, "include.path=%s/config", common);
    const char *const environment[] = {variable.p, NULL}, *const settings[] = {setting.p, NULL};

    /* A handle that cannot write records nothing either, so the plain answer serves it. */
    bool has_memory = !exclude.failed && !variable.failed && !setting.failed;
    bool is_made = has_memory && make_common_dir(scratch.text, st_buf_str(&exclude));
    if (is_made) {
        call.environment = environment;
        git->settings = settings;
    }
    enum st_code code = is_made || s->log.read_only
                            ? st_git_must(git, &call)
                            : st_fail(git->fault, ST_IO, "cannot create %s", scratch.text);
    git->settings = NULL;
    st_tree_remove(scratch.text);
    return code;
}

/* `names` are as Git needs them. `said` gets an answer for each. */
static int ask_git(strata *s, const char *top, struct st_str names, struct st_buf *said)
{
    /* A repository that was made on another disk may lack core.ignoreCase. */
    struct st_git git;
    struct st_fault fault;
    const char *const *args = ST_GIT_ARGS("-c", "core.ignoreCase=true", "--work-tree=.",
                                          "check-ignore", "--no-index", "-vnz", "--stdin");
    struct st_git_call call = {st_ignores_case(s->files->root) ? args : args + 2, .input = names,
                               .out = said, .may_say_no = true};
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, top, &fault);
    if (find_git_dir(s, git.dir) && run_with_users_rules(s, &git, call) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}

int st_git_deciding_rules(strata *s, struct st_str paths, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new(), said = st_buf_new();
    for (struct st_str rest = paths; rest.n > 0;) {
        struct st_pathname name = spelled_for_git("", st_take_until(&rest, '\0'));
        if (!is_behind_link(s->files->root, name.text, ""))
            st_buf_add_item(&names, st_str_of(name.text));
    }

    int code = ask_git(s, s->files->root, st_buf_str(&names), &said);
    for (struct st_str answers = st_buf_str(&said); paths.n > 0;) {
        struct st_str path = st_take_until(&paths, '\0');
        bool was_asked = !is_behind_link(s->files->root, spelled_for_git("", path).text, "");
        struct st_str pattern = was_asked ? take_answer(&answers).pattern : ST_STR("");
        bool has_rule = pattern.n > 0 && pattern.p[0] != '!';
        struct st_str folder = {path.p, path.n - st_name_of_path(path.p).n};
        struct st_str place = folder.n > 0 ? folder : path;
        st_buf_add_item(out, has_rule ? pattern : place);
    }
    return names.failed || out->failed ? st_lib_no_memory(s) : code;
}

/* Asks about `prefix` and each of the paths, in a worktree whose top is `top`. */
static int check_ignore(strata *s, const char *top, const char *prefix, struct st_str paths,
                        struct st_buf *out)
{
    ST_AUTO(st_buf_release)
    struct st_buf asked = st_buf_new(), names = st_buf_new(), said = st_buf_new();
    const char *root = s->files->root;
    struct st_pathname last = {""};
    while (paths.n > 0) {
        struct st_str path = st_take_until(&paths, '\0');
        struct st_pathname name = spelled_for_git(prefix, path);
        if (is_behind_link(top, name.text, last.text))
            continue;
        last = name;
        st_buf_add_item(&asked, path);
        for (enum st_spelling i = 0; i < spelling_count(name.text); i++)
            st_buf_add_item(&names, st_str_of(st_path_spelled(root, name.text, i).text));
    }

    if (asked.failed || names.failed)
        return st_lib_no_memory(s);
    int code = ask_git(s, top, st_buf_str(&names), &said);
    if (code != STRATA_OK)
        return code;

    /* Git answers in the order of the questions. */
    for (struct st_str rest = st_buf_str(&asked), answers = st_buf_str(&said);
         answers.n > 0 && rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (take_verdict(&answers, spelling_count(spelled_for_git(prefix, path).text)))
            st_buf_add_item(out, path);
    }
    return out->failed ? st_lib_no_memory(s) : STRATA_OK;
}

static int check_in_worktree(strata *s, const char *folder, struct st_str paths, struct st_buf *out)
{
    const char *root = s->files->root;
    int code = check_ignore(s, root, folder, paths, out);
    if (code != STRATA_OK || out->n == 0 || folder[0] == '\0')
        return code;

    /* The folder may not exist yet, so it keeps its slash. */
    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    code = ask_git(s, root, st_str_of(st_path_in(".", "%s", folder).text), &said);
    struct st_str answers = st_buf_str(&said);
    if (code != STRATA_OK || !take_verdict(&answers, 1))
        return code;

    /* Git ignores the whole directory, and yet the operator tracks it. So only the ignore files
     * within it count. */
    struct st_pathname top = st_path_in(root, "%s", folder);
    st_buf_reset(out);
    return st_is_directory(top.text) ? check_ignore(s, top.text, "", paths, out) : STRATA_OK;
}

/* A pattern that ends with a slash matches only a directory that exists. */
static bool make_worktree(const char *top, struct st_str rules, const char *folder,
                          struct st_str paths)
{
    bool is_made = st_directory_make(top, 0700) &&
                   st_file_write(st_path_in(top, ".gitignore").text, ST_FILE_NEW, rules);
    while (is_made && paths.n > 0) {
        const char *path = st_take_until(&paths, '\0').p;
        if (st_path_is_directory(path))
            is_made = st_directory_make_above(st_path_in(top, "%s%sfile", folder, path).text, 0700);
    }
    return is_made;
}

int st_git_ignored_by(strata *s, struct st_str rules, const char *folder, struct st_str paths,
                      struct st_buf *out)
{
    struct st_pathname top = scratch_folder(s);
    int code = make_worktree(top.text, rules, folder, paths)
                   ? check_ignore(s, top.text, folder, paths, out)
                   : st_lib_fail_system(s, -errno, "create", top.text);
    st_tree_remove(top.text);
    return code;
}

/* --- behind a followed link ------------------------------------------------------------------- */

static void add_rules_in(const char *path, struct st_str folder, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    (void)st_exclude_read_without_staying(path, &file);
    for (struct st_str rest = st_buf_str(&file), line; st_line_next(&rest, &line);)
        if (!st_str_equal(line, ST_STR(ST_PROJECTS_PATTERN)))
            st_ignore_lines_add(folder, line, out);
}

/* Applies the rules that the repository at `top` has above its folder DIR/. */
static int check_from_above(strata *s, const char *top, const char *folder, struct st_str paths,
                            struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf whole = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf ignored = st_buf_new();
    st_buf_add_text(&rules, "!" ST_PROJECTS_PATTERN "\n");
    size_t own_size = rules.n;
    add_rules_in(st_git_own_file(top, "info/exclude").text, ST_STR(""), &rules);
    for (size_t size = 0; folder[size] != '\0'; size += strcspn(folder + size, "/") + 1)
        add_rules_in(st_path_in(top, "%.*s.gitignore", (int)size, folder).text,
                     (struct st_str){folder, size}, &rules);

    /* Rules that ignore the whole folder, or the memory of all projects, are meant only for commits. */
    const char *projects = strstr(folder, "projects/-");
    if (projects != NULL)
        st_buf_printf(&whole, "%.*sprojects/-/memory/MEMORY.md", (int)(projects - folder), folder);
    else if (st_name_is_one_of(st_str_of(folder), ST_LINKED " */" ST_LINKED))
        st_buf_printf(&whole, "%smemory/-/MEMORY.md", folder);
    else
        st_buf_add_text(&whole, folder);
    if (rules.failed || whole.failed)
        return st_lib_no_memory(s);
    if (rules.n == own_size)
        return STRATA_OK;

    int code = st_git_ignored_by(s, st_buf_str(&rules), "", st_buf_str(&whole), &ignored);
    if (code != STRATA_OK || ignored.n > 0)
        return code;
    return st_git_ignored_by(s, st_buf_str(&rules), folder, paths, out);
}

/* The clients' folders may lie in other repositories, such as one for dotfiles. The rules of each count. */
static int check_around(strata *s, struct st_pathname top, const char *folder, struct st_str paths,
                        struct st_buf *out)
{
    int code = STRATA_OK;
    while (code == STRATA_OK && st_path_cut_name(top.text) && top.text[0] != '\0') {
        char git_dir[ST_PATH_SIZE];
        if (strcmp(top.text, st_files_real_root(s)) == 0 || st_git_own_dir(top.text, git_dir))
            code = check_from_above(s, top.text, folder + strlen(top.text) + 1, paths, out);
    }
    return code;
}

int st_git_ignored_around(strata *s, const char *folder, struct st_str paths, struct st_buf *out)
{
    return check_around(s, st_path_in("", "%s", folder + 1), folder, paths, out);
}

static int check_in_client_folder(strata *s, const char *folder, struct st_str paths,
                                  struct st_buf *out)
{
    struct st_pathname place = st_place_of(s, folder), top = place;
    bool may_get_link = st_name_is_one_of(st_str_of(folder), "projects/*/memory/");
    bool is_linked = may_get_link || st_link_name_of(s, folder).n > 0;
    int code = STRATA_OK;
    if (!is_linked)
        code = check_in_worktree(s, folder, paths, out);
    else if (st_is_directory(place.text))
        code = check_ignore(s, place.text, "", paths, out);

    if (!is_linked)
        top.text[strlen(s->files->root)] = '\0';
    return code == STRATA_OK ? check_around(s, top, place.text, paths, out) : code;
}

/* Takes the first of the paths that pass the link with this name. */
static int check_paths_of_link(strata *s, struct st_str name, struct st_str *paths,
                               struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf within = st_buf_new(), ignored = st_buf_new();
    char folder[ST_PATH_SIZE];
    snprintf(folder, sizeof folder, "%.*s/", (int)name.n, name.p);
    while (paths->n > 0 && strcmp(paths->p, folder) != 0 && st_take_text(paths, folder))
        st_buf_add_item(&within, st_take_until(paths, '\0'));

    int code = check_in_client_folder(s, folder, st_buf_str(&within), &ignored);
    for (struct st_str rest = st_buf_str(&ignored); rest.n > 0;) {
        st_buf_add_text(out, folder);
        st_buf_add_item(out, st_take_until(&rest, '\0'));
    }
    return within.failed || out->failed ? st_lib_no_memory(s) : code;
}

int st_git_ignored_below(strata *s, const char *folder, struct st_str paths, struct st_buf *out)
{
    if (!st_files_have_links(s))
        return check_in_worktree(s, folder, paths, out);
    if (folder[0] != '\0')
        return check_in_client_folder(s, folder, paths, out);

    ST_AUTO(st_buf_release) struct st_buf others = st_buf_new();
    int code = STRATA_OK;
    while (code == STRATA_OK && paths.n > 0) {
        struct st_str name = st_link_name_of(s, paths.p);
        if (name.n > 0 && strlen(paths.p) > name.n + 1)
            code = check_paths_of_link(s, name, &paths, out);
        else if (st_path_is_linked(s, paths.p))
            (void)st_take_until(&paths, '\0');
        else
            st_buf_add_item(&others, st_take_until(&paths, '\0'));
    }
    if (others.failed)
        return st_lib_no_memory(s);
    return code == STRATA_OK && others.n > 0
               ? check_in_client_folder(s, "", st_buf_str(&others), out)
               : code;
}
