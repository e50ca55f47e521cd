/* work_names.c - see work_names.h. */
#include "engine/privacy/work_names.h"

#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "engine/privacy/file_verdict.h"
#include "engine/privacy/secret_formats.h"
#include "engine/privacy/secret_shapes.h"

#define GENERATED_FOLDERS ".* gen *generated*"
#define BUILD_FOLDERS                                                                              \
    "*build build-* build_* builddir cmake-build-* dist dist-* out obj *cov coverage _site tmp "   \
    "vendor deps *env playwright-report storybook-static test-results"
#define LOGIN_FILES "*netrc .pypirc credentials .git-credentials .pgpass *.jks *.keystore *.tfstate"
/* The screen finds a private key in PEM form by its text, and a certificate is public. */
#define PUBLIC_FILES "*example* *sample* *template* *.dist *.pub *.pem"
/* With the build files, these define a check. Their passwords are defaults for development, and a dependency may be
 * named like a secret. */
#define PROJECT_FILES                                                                              \
    "*compose*.y*ml Taskfile.y*ml Tiltfile package*.json *.lock *-lock.yaml pyproject.toml "       \
    "Cargo.toml tox.ini"
/* Narrower than those, because data such as packages.json must not stop a run. */
#define MANIFESTS                                                                                  \
    "compose.y*ml compose.*.y*ml docker-compose*.y*ml Taskfile.y*ml package.json "                 \
    "package-lock.json "                                                                           \
    "pnpm-*.yaml tsconfig*.json deno.json composer.json pubspec.yaml CMakePresets.json "           \
    "requirements.txt requirements-*.txt"
/* The ends of names whose values only describe a secret, as in TOKEN_URL, and keys that open nothing. */
#define OTHER_SETTINGS                                                                             \
    "*url *uri *endpoint *host *path *file *dir *prefix *name *header *type *algorithm *hasher "   \
    "*issuer *audience *ttl *timeout *lifetime *expires *expires_in *expiry *expiration *seconds " \
    "*minutes *days *enabled "                                                                     \
    "*cache_key *sort_key"
#define DEFAULT_PASSWORDS                                                                          \
    "password secret postgres mysql root admin guest redis rabbitmq mongo minioadmin"
#define PLACEHOLDER_WORDS                                                                          \
    "your change changeme replace example dummy placeholder xxx* dev development local test"
/* Shorter values are mostly switches and numbers. */
#define SECRET_SIZE_MIN   6
#define BARE_KEY_SIZE_MIN 32

static bool is_in_folder(const char *path, const char *patterns)
{
    for (const char *slash; (slash = strchr(path, '/')) != NULL; path = slash + 1)
        if (st_name_is_one_of((struct st_str){path, (size_t)(slash - path)}, patterns))
            return true;
    return false;
}

bool st_path_is_of_tool(const char *path)
{
    return is_in_folder(path, ST_CACHE_FOLDERS " *.egg-info") ||
           st_name_has_extension(path, "o a so dylib pyc class log");
}

bool st_path_is_output(const char *path)
{
    /* Below src/, a folder such as build/ is a module. */
    bool is_module = strncmp(path, "src/", strlen("src/")) == 0;
    /* Many projects keep sources in site/, so it counts only as a whole. */
    bool is_whole_site = st_name_is_one_of(st_str_of(path), "site/ */site/");
    return st_path_is_of_tool(path) || is_in_folder(path, GENERATED_FOLDERS) || is_whole_site ||
           (!is_module && is_in_folder(path, BUILD_FOLDERS));
}

bool st_path_is_source(const char *path)
{
    return st_name_kind_of(st_name_of_path(path)) == ST_NAME_PROGRAM ||
           st_name_has_extension(path,
                                 "sql hpp scala dart ex exs r jl zig hs clj svelte scss proto");
}

bool st_path_is_build_file(const char *path)
{
    return st_name_is_one_of(st_name_of_path(path),
                             "*Makefile *.mk CMakeLists.txt meson.build Dockerfile* Containerfile "
                             "Justfile Rakefile Gemfile Procfile Jenkinsfile");
}

bool st_path_steers_build(const char *path)
{
    struct st_str name = st_name_of_path(path);
    if (st_name_kind_of(name) == ST_NAME_NOTE)
        return false;
    return st_path_is_build_file(path) || st_name_is_one_of(name, MANIFESTS);
}

bool st_path_is_temporary(const char *path)
{
    return is_in_folder(path, "tmp temp .tmp");
}

bool st_path_is_test(const char *path)
{
    return is_in_folder(path, "test tests __tests__ spec e2e") ||
           st_name_is_one_of(st_name_of_path(path), "test_* *_test.* *.test.* *.spec.*");
}

bool st_path_is_credential_file(const char *path)
{
    struct st_str name = st_name_of_path(path);
    bool is_data = (st_name_kind_of(name) & (ST_NAME_DATA | ST_NAME_UNKNOWN)) != 0;
    return is_data && !st_name_is_one_of(name, PUBLIC_FILES) &&
           st_name_is_one_of(name, ST_CREDENTIAL_FILES " " ST_ENVIRONMENT_FILES " " LOGIN_FILES);
}

static bool names_secret(struct st_str name)
{
    for (struct st_str word; (word = st_name_next_word(&name)).n > 0;)
        if (st_name_is_one_of(word, "pass pwd *passw* passphrase *secret *token *key"))
            return true;
    return false;
}

/* A digit or a sign shows that someone has chosen the value, unless it is the usual "123". */
static bool is_placeholder(struct st_str value)
{
    value = st_text_trim(value, "123");
    if (st_text_has_digit(value) || st_name_is_one_of(value, "*!* *@* *#* *$* *%*"))
        return false;

    bool are_defaults = st_name_next_word(&(struct st_str){value.p, value.n}).n > 0;
    for (struct st_str word; (word = st_name_next_word(&value)).n > 0;) {
        if (st_name_is_one_of(word, PLACEHOLDER_WORDS))
            return true;
        are_defaults &= st_name_is_one_of(word, DEFAULT_PASSWORDS);
    }
    return are_defaults;
}

/* The value has the form "SCHEME://USER:PASSWORD@HOST". */
static bool has_own_password(struct st_str url)
{
    (void)st_take_last(&url, '@');
    struct st_str password = st_take_last(&url, ':');
    return !st_str_equal(password, st_take_last(&url, '/')) && !is_placeholder(password);
}

bool st_line_is_private(const char *path, struct st_str line)
{
    struct st_str value = line;
    struct st_str name = st_take_until(&value, '=');
    if (name.n == line.n || st_text_find(name, ": ") != NULL) {
        value = line;
        name = st_take_until(&value, ':');
    }
    if (st_line_trim(value).n < SECRET_SIZE_MIN)
        return st_path_is_credential_file(path) && name.n >= BARE_KEY_SIZE_MIN &&
               st_text_find(name, "_") == NULL && st_text_find(name, " ") == NULL;

    bool is_reference = st_name_is_one_of(value, "*${* *<%* *environ* *env.* *env(* *env[*");
    bool has_login = st_name_is_one_of(line, "*://*:*@*");
    if (is_reference || !(has_login || names_secret(name)))
        return false;
    if (st_has_secret(line))
        return true;
    if (has_login)
        return has_own_password(line);

    const char *comment = st_text_find(value, " #");
    value.n = comment != NULL && comment > value.p ? (size_t)(comment - value.p) : value.n;
    value = st_text_trim(value, " \t\"',");
    bool is_prose = st_text_starts(line, "#") && st_text_find(line, "=") == NULL &&
                    st_text_find(value, " ") != NULL;
    bool is_other = st_name_is_one_of(st_text_trim(name, " \t\"'"), OTHER_SETTINGS) ||
                    st_name_is_one_of(value, "http*://* //* ./* true false");
    return st_value_is_random(value) || !(is_prose || is_other || is_placeholder(value));
}

static bool has_private_line(const char *path, struct st_str text)
{
    for (struct st_str line; st_line_next(&text, &line);)
        if (st_line_is_private(path, line))
            return true;
    return false;
}

bool st_file_has_credentials(const char *path, struct st_str text)
{
    struct st_str name = st_name_of_path(path);
    if (st_path_is_build_file(path) || st_name_is_one_of(name, PROJECT_FILES " " PUBLIC_FILES))
        return false;
    if (st_path_is_credential_file(path) || st_name_is_one_of(name, ST_CREDENTIAL_FILES))
        return true;

    /* Projects commit these settings too, so only their lines tell. */
    if (st_name_is_one_of(name, ".envrc .npmrc .pypirc"))
        return has_private_line(path, text);

    /* A script may only handle secrets, and a note may only mention them. */
    bool is_named_so = st_path_is_named_like_credentials(path);
    if (st_path_is_source(path))
        return is_named_so && has_private_line(path, text);
    if ((st_name_kind_of(name) & (ST_NAME_NOTE | ST_NAME_DOCUMENT)) != 0)
        return is_named_so;
    return is_named_so || names_secret(name) || has_private_line(path, text);
}

bool st_link_leads_out(const char *path, struct st_str destination)
{
    int depth = 0;
    for (; *path != '\0'; path++)
        depth += *path == '/';
    if (st_take_text(&destination, "/"))
        return true;

    while (destination.n > 0 && depth >= 0) {
        struct st_str name = st_take_until(&destination, '/');
        if (st_str_equal(name, ST_STR("..")))
            depth--;
        else if (name.n > 0 && !st_str_equal(name, ST_STR(".")))
            depth++;
    }
    return depth < 0;
}
