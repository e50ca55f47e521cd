/* composed_files.c - the files of a plain folder that go with its members, such as a Makefile; see composed.h. */
#include "api/commits/composed.h"

#include "base/os/file_replace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "engine/privacy/secret_formats.h"
#include "engine/privacy/work_names.h"

/* Each worktree gets a copy, and a larger file is no script or note. Bytes. */
#define COPY_SIZE_MAX (1u << 20)
/* More files in one folder are no scripts or tests, and would slow each run and each worktree. */
#define FOLDER_FILES_MAX 10000
/* As lines of .gitignore. */
#define OUTPUT_OF_TESTS                                                                            \
    "__pycache__/\n.*cache/\n.venv/\nnode_modules/\ntest-results/\n*-report/\n*.log\n"
/* The first would make the members' files look modified. The others are output, and change all the time. */
#define LEFT_OUT ".gitattributes .gitmodules .DS_Store *.log *.out"

struct file_copying {
    const char *folder;
    const char *prefix; /* of the paths in the directory that is being listed */
    struct st_buf *stream;
    struct st_fault *fault;
};

/* Git reads no ignore rules through a link. */
static void add_link(struct st_buf *stream, const char *path, const char *destination)
{
    if (st_link_leads_out(path, st_str_of(destination)) || strcmp(path, ".gitignore") == 0)
        return;

    st_buf_printf(stream, "M 120000 inline %s\n", path);
    st_composed_add_data(stream, st_str_of(destination));
}

static int add_file(void *arg, const char *name)
{
    const struct file_copying *c = arg;
    struct st_pathname place = st_path_in(c->folder, "%s%s", c->prefix, name);
    const char *path = place.text + strlen(c->folder) + 1;
    if (strpbrk(name, "\"\n") != NULL || st_name_is_one_of(st_name_of_path(name), LEFT_OUT))
        return 0;

    char destination[ST_PATH_SIZE];
    if (st_link_read(place.text, destination)) {
        add_link(c->stream, path, destination);
        return 0;
    }
    if (!st_is_file(place.text) || st_path_is_credential_file(path))
        return 0;

    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    struct st_fault ignored;
    if (st_file_get(place.text, COPY_SIZE_MAX, &bytes, NULL, &ignored) != ST_OK)
        return 0;

    /* Without its settings, a client would lack the user's deny rules. */
    struct st_str text = st_buf_str(&bytes);
    bool is_of_client = c->prefix[0] == '.';
    /* The check would pass without a test that it finds by a wildcard. */
    bool is_test = st_path_is_test(path) && st_path_is_source(path);
    if (!is_of_client && !is_test && (st_has_secret(text) || st_file_has_credentials(path, text)))
        return 0;

    st_buf_printf(c->stream, "M %s inline %s\n", st_is_executable(place.text) ? "755" : "644",
                  path);
    st_composed_add_data(c->stream, st_buf_str(&bytes));
    return 0;
}

/* Appends each path to the stream, with a NUL behind it. Other repositories and the output of tools stay out. */
static int list_files(void *arg, const char *name)
{
    struct file_copying below = *(const struct file_copying *)arg;
    struct st_pathname place = st_path_in(below.folder, "%s%s", below.prefix, name);
    struct st_pathname inside = st_path_in(place.text, "%s", "");
    below.prefix = inside.text + strlen(below.folder) + 1;
    if (!st_is_directory(place.text) || st_is_link(place.text))
        st_buf_add_item(below.stream, st_str_of(place.text + strlen(below.folder) + 1));
    else if (!st_exists(st_path_in(place.text, ".git").text) && !st_path_is_output(below.prefix))
        (void)st_env_posix()->list(NULL, place.text, list_files, &below);
    return 0;
}

/* A check may use a folder with code or tests. Any other has the user's notes or data, and stays out. */
static int add_folder(void *arg, const char *name)
{
    struct file_copying *c = arg;
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    if (st_is_directory(st_path_in(c->folder, "%s", name).text))
        (void)list_files(&(struct file_copying){c->folder, "", &paths, c->fault}, name);

    size_t count = 0;
    bool has_code = false;
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0; count++) {
        const char *path = st_take_until(&rest, '\0').p;
        has_code |= st_path_is_test(path) || st_path_is_source(path) || st_path_is_build_file(path);
    }
    if (!has_code || strpbrk(name, "\"\n") != NULL)
        return 0;
    if (count > FOLDER_FILES_MAX) {
        st_fail(c->fault, ST_INVALID,
                "%.80s/ has more than %d files, too many to copy into each worktree. Move "
                "it away, or make it a repository with `git init`",
                name, FOLDER_FILES_MAX);
        return 1;
    }

    /* What a test run writes there is no work of the task. The folder's own rules replace these. */
    st_buf_printf(c->stream, "M 644 inline %s/.gitignore\n", name);
    st_composed_add_data(c->stream, ST_STR(OUTPUT_OF_TESTS));
    c->stream->failed |= paths.failed;
    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;)
        (void)add_file(c, st_take_until(&rest, '\0').p);
    return 0;
}

/* The commit has no time and no parent, so the same files give the same commit. */
enum st_code st_composed_copy_files(struct st_git *g, const char *folder,
                                    char commit[ST_OBJECT_ID_SIZE])
{
    static const char *const prefixes[] = {"", ".claude/", ".claude/hooks/"};
    ST_AUTO(st_buf_release) struct st_buf stream = st_buf_new();
    st_buf_add_text(&stream, "commit " ST_COMPOSED_DRAFT "\nmark :1\ncommitter " ST_IMPORTER
                             " 0 +0000\ndata 0\n");

    const struct st_env *env = st_env_posix();
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++)
        (void)env->list(env->ctx, st_path_in(folder, "%s.", prefixes[i]).text, add_file,
                        &(struct file_copying){folder, prefixes[i], &stream, g->fault});

    struct file_copying top = {folder, "", &stream, g->fault};
    if (env->list(env->ctx, folder, add_folder, &top) > 0)
        return g->fault->code;
    return st_composed_commit(g, &stream, commit);
}
