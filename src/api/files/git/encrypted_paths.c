/*
 * encrypted_paths.c - asks Git which files pass an encrypting filter on their way into a commit.
 *
 * A file may lie in several repositories, as a client's home does within one for dotfiles. The attributes of each
 * count. Git does not know what a filter does, so that is read from the filter's name and command.
 */
#include "api/files/git/encrypted_paths.h"

#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/internal/absent_files.h"
#include "base/git/git_layout.h"
#include "base/os/path_names.h"
#include "base/os/this_process.h"
#include "engine/privacy/file_names.h"

#include <stdio.h>
#include <stdlib.h>

#define ENCRYPTION_WORDS                                                                           \
    "*crypt* *cipher* *secret* *vault* *sops* *gpg* *pgp* aes* age rage agenix enc openssl "       \
    "strongbox"

struct filter_search {
    strata *s;
    const char *folder;
    struct st_str paths;
};

/* --- one repository --------------------------------------------------------------------------- */

bool st_names_encryption(struct st_str text)
{
    for (struct st_str word; (word = st_name_next_word(&text)).n > 0;)
        if (st_name_is_one_of(word, ENCRYPTION_WORDS))
            return true;
    return false;
}

/* Git is asked for the commands of all filters when the first one is needed. */
static bool filter_encrypts(struct st_git *git, struct st_str name, struct st_buf *commands)
{
    if (st_name_is_one_of(name, "unspecified unset set lfs strata"))
        return false;
    if (st_names_encryption(name))
        return true;

    if (commands->p == NULL)
        (void)st_git_ask(git, commands, "config", "-z", "--get-regexp", "^filter\\.");
    for (struct st_str rest = st_buf_str(commands); rest.n > 0;) {
        struct st_str setting = st_take_until(&rest, '\0');
        bool is_of_filter = st_take_text(&setting, "filter.") && st_take_text(&setting, name.p) &&
                            st_take_text(&setting, ".");
        if (is_of_filter && st_names_encryption(setting))
            return true;
    }
    return false;
}

/* A preview has a repository for a folder that is still to become one. */
static bool find_repository(const strata *s, const char *top, char out[ST_PATH_SIZE])
{
    const struct st_preview_request *preview = s->files->preview;
    if (preview != NULL && preview->git_dir != NULL && strcmp(top, preview->root) == 0)
        return snprintf(out, ST_PATH_SIZE, "%s", preview->git_dir) < ST_PATH_SIZE;
    if (!st_git_own_dir(top, out) || !st_exists(st_path_in(out, "HEAD").text))
        return false;

    /* Its settings can name commands. So, like Git, we do not use one that another user has put above us. */
    return strcmp(top, st_files_real_root(s)) == 0 ||
           !st_is_of_other_user(st_path_in(top, ".git").text);
}

static bool is_in_repository(const strata *s, const char *folder)
{
    char git_dir[ST_PATH_SIZE];
    struct st_pathname at = st_path_in(folder, ".");
    while (st_path_cut_name(at.text) && at.text[0] != '\0')
        if (find_repository(s, at.text, git_dir))
            return true;
    return false;
}

/* Dotfiles may keep Git's directory elsewhere, as yadm does, and then only their attributes show. Git needs some
 * repository to read those, so ours stands in. */
static bool find_stand_in(const strata *s, const char *top, char out[ST_PATH_SIZE])
{
    return st_is_file(st_path_in(top, ".gitattributes").text) && !is_in_repository(s, top) &&
           find_repository(s, st_files_real_root(s), out);
}

static struct st_pathname place_of(const struct filter_search *search, struct st_str path)
{
    char whole[ST_PATH_SIZE];
    snprintf(whole, sizeof whole, "%s%s", search->folder, path.p);
    return whole[0] == '/' ? st_path_in("", "%s", whole + 1) : st_place_of(search->s, whole);
}

static int check_if_repository(const struct filter_search *search, const char *top,
                               struct st_buf *out)
{
    struct st_git git;
    struct st_fault fault;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, top, &fault);
    if (!find_repository(search->s, top, git.dir) && !find_stand_in(search->s, top, git.dir))
        return STRATA_OK;

    /* The repository that `--clients` creates will not read the user's global attributes (home_repository.c). */
    static const char *const without_global[] = {"core.attributesFile=/dev/null", NULL};
    if (st_files_have_links(search->s) && !st_exists(st_path_in(top, ".git").text))
        git.settings = without_global;

    ST_AUTO(st_buf_release) struct st_buf asked = st_buf_new(), names = st_buf_new();
    for (struct st_str rest = search->paths; rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        struct st_pathname place = place_of(search, path);
        struct st_str name = st_str_of(place.text);
        if (st_take_text(&name, top) && st_take_text(&name, "/") && !st_path_is_directory(path.p)) {
            st_buf_add_item(&asked, path);
            st_buf_add_item(&names, name);
        }
    }

    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new(), commands = st_buf_new();
    struct st_git_call call = {
        ST_GIT_ARGS("--work-tree=.", "check-attr", "-z", "--stdin", "filter"),
        .input = st_buf_str(&names), .out = &said};
    if (names.n > 0 && st_git_must(&git, &call) != ST_OK)
        return st_lib_fault(search->s, &fault);

    /* Git answers in the order of the questions, with the path, the attribute and its value. */
    for (struct st_str rest = st_buf_str(&asked), answers = st_buf_str(&said); answers.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        (void)st_take_until(&answers, '\0');
        (void)st_take_until(&answers, '\0');
        if (filter_encrypts(&git, st_take_until(&answers, '\0'), &commands))
            st_buf_add_item(out, path);
    }
    if (asked.failed || names.failed || out->failed)
        return st_lib_no_memory(search->s);
    return st_git_answered(&git) == ST_OK ? STRATA_OK : st_lib_fault(search->s, &fault);
}

/* --- all repositories above the files --------------------------------------------------------- */

/* Visits each folder above one of the files once, until a visit fails. */
static int each_folder(const struct filter_search *search,
                       int (*visit)(const struct filter_search *, const char *, struct st_buf *),
                       struct st_buf *out)
{
    ST_AUTO(st_arena_reset) struct st_arena names = {0};
    struct st_map seen = {0};
    int code = STRATA_OK;
    for (struct st_str rest = search->paths; rest.n > 0;) {
        struct st_pathname at = place_of(search, st_take_until(&rest, '\0'));
        while (code == STRATA_OK && st_path_cut_name(at.text) && at.text[0] != '\0' &&
               st_map_get(&seen, 0, st_str_of(at.text)) == 0) {
            *st_map_at(&seen, 0, st_str_of(st_arena_text(&names, st_str_of(at.text)))) = 1;
            code = visit(search, at.text, out);
        }
    }
    (void)st_map_release(&seen); /* without memory, a folder is only visited again */
    return code;
}

int st_git_encrypted_below(strata *s, const char *folder, struct st_str paths, struct st_buf *out)
{
    return each_folder(&(struct filter_search){s, folder, paths}, check_if_repository, out);
}

bool st_git_encrypts(strata *s, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
    (void)st_git_encrypted_below(s, "", st_str_of(path), &found);
    return found.n > 0;
}

/* --- those that are shared -------------------------------------------------------------------- */

static int add_attributes(const struct filter_search *search, const char *folder,
                          struct st_buf *out)
{
    static const char *const files[] = {".gitattributes", ".git/info/attributes"};
    (void)search;
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        char *text = st_file_read(st_path_in(folder, "%s", files[i]).text, ST_FILE_SIZE_MAX, NULL);
        st_buf_add_str(out, st_str_of(text));
        free(text);
    }
    return STRATA_OK;
}

static struct st_pathname allowed_list(const strata *s)
{
    return st_path_in(s->log.dir, "views/plain-text");
}

bool st_plain_text_is_held(strata *s, const char *path)
{
    /* Each save comes here, and few folders have filters. So Git runs only if one is named. */
    ST_AUTO(st_buf_release) struct st_buf attributes = st_buf_new();
    (void)each_folder(&(struct filter_search){s, "", st_str_of(path)}, add_attributes, &attributes);
    return strstr(st_buf_text(&attributes), "filter=") != NULL &&
           !st_file_has_line(allowed_list(s).text, path) && st_git_encrypts(s, path);
}

/* After a failure the file stays on hold, and its pending item says so. */
void st_plain_text_allow(strata *s, const char *path)
{
    if (st_plain_text_is_held(s, path))
        (void)st_file_print(allowed_list(s).text, ST_FILE_APPEND, "%s\n", path);
}
