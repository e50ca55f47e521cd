/* tracked_skipped_names.c - see tracked_skipped_names.h. */
#include "api/files/tracked/tracked_skipped_names.h"

#include "base/util/text_scan.h"

#include <strings.h>

#define CREDENTIALS ST_SKIP_CREDENTIALS

/* These lists have spaces between their patterns. A pattern may have one `*`. */
static const char dependency_folders[] =
    "node_modules bower_components jspm_packages vendor site-packages dist-packages venv "
    "__pycache__ __pypackages__ *.egg-info *.dist-info";

static const char credential_folders[] = "credentials secrets";
static const char credential_files[] =
    "*.pem *.key *.p12 *.pfx *.env id_rsa* id_ecdsa* id_ed25519* credentials.* secrets.* "
    "passwords.* api-keys.* api_keys.*";
/* Without the extension. A note about tokens is no token, so Markdown is exempt from these. */
static const char credential_stems[] =
    "*credential *credentials credentials* *creds *secret *secrets secrets* client_secret* "
    "client-secret* *token *tokens *password *passwords *apikey *apikeys key keys *-key *_key "
    "*-keys *_keys auth *-auth *_auth auth-profiles *oauth oauth* *cookies *service-account "
    "*service_account service-account* service_account* serviceaccount* kubeconfig*";

static const char package_manifests[] =
    "package.json package.yaml package-lock.json npm-shrinkwrap.json pnpm-*.yaml composer.json "
    "deno.json bower.json lerna.json nx.json turbo.json vcpkg.json pubspec.yaml environment.yml "
    "environment.yaml requirements*.txt *-requirements.txt constraints.txt conanfile.txt "
    "CMakeLists.txt CMake*Presets.json pyproject.toml setup.py Cargo.toml Gemfile";

static const char client_configurations[] =
    "openclaw.json clawdbot.json moltbot.json opencode.json* claude_desktop_config.json "
    "gemini-extension.json mcp.json *.mcp.json mcp_*.json mcp-config.json mcp-servers.json "
    "mcporter.json plugin.json *.plugin.json settings.json settings.local.json "
    "exec-approvals.json hooks.json hooks.yml hooks.yaml HOOK.md lefthook*.yml lefthook*.yaml "
    "lefthook*.json devcontainer.json";
static const char build_configurations[] =
    "compose*.yml compose*.yaml docker-compose* nodemon.json Taskfile.yml Taskfile.yaml mkdocs.yml "
    "*-pipelines.yml action.yml action.yaml Makefile GNUmakefile justfile Rakefile Dockerfile";

/* The next lists are for the types that only `--all` shares. */
static const char further_credential_files[] =
    "*.jks *.keystore *.kdbx *.ppk *.p8 *.gpg *.ovpn *.keytab *.tfstate *.tfvars *.token *.secret "
    "*.session *.cookies *netrc *htpasswd *pgpass id_dsa* env env.sh *.envrc rclone.conf "
    "wallet.dat";
static const char further_client_configurations[] =
    "openclaw.json5 settings.jsonc mcp.jsonc mcp.toml hooks.toml lefthook*.toml mise.toml "
    "*.code-workspace sitecustomize.py usercustomize.py";
static const char databases[] = "*.db *.db3 *.sqlite *.sqlite3 *.duckdb *.mdb *.ldb *.rdb *.wal "
                                "*.db-wal *.db-shm *.db-journal *.sqlite-wal *.sqlite-shm "
                                "*.sqlite-journal *.sqlite3-wal *.sqlite3-shm *.sqlite3-journal";
static const char temporary_files[] = "*.tmp *.swp *~ *.pid *.part *.crdownload";
/* A program that refreshes a token is no token. So only the stems after this list count for these. */
static const char program_extensions[] =
    "py sh bash zsh fish ps1 bat cmd js mjs cjs jsx ts mts tsx rb pl php lua go rs c h cc cpp java "
    "kt swift cs html css vue";
static const char program_credential_stems[] = "credential *credentials creds secret *secrets "
                                               "password *passwords apikey apikeys api_key api-key";

static bool matches(struct st_str pattern, struct st_str name)
{
    struct st_str end = pattern;
    struct st_str start = st_take_until(&end, '*');
    bool has_star = start.n < pattern.n;
    bool fits = has_star ? name.n >= start.n + end.n : name.n == start.n;
    return fits && strncasecmp(name.p, start.p, start.n) == 0 &&
           strncasecmp(name.p + name.n - end.n, end.p, end.n) == 0;
}

static bool is_one_of(struct st_str name, const char *patterns)
{
    for (struct st_str rest = st_str_of(patterns); rest.n > 0;)
        if (matches(st_take_until(&rest, ' '), name))
            return true;
    return false;
}

bool st_name_is_shared_type(const char *path)
{
    return st_name_has_extension(path, ST_SHARED_EXTENSIONS);
}

static const char *last_part(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

bool st_skip_is_for_type(const char *reason)
{
    static const char *const reasons[] = {ST_SKIP_TYPE, ST_SKIP_MANIFEST, ST_SKIP_CONFIGURATION,
                                          ST_SKIP_DATABASE, NULL};
    return reason != NULL && st_text_is_one_of(st_str_of(reason), reasons);
}

/* --- files ------------------------------------------------------------------------------------ */

/* Also tries the name up to each dot, because a copy such as token.json.bak is as secret as its original. */
static bool begins_as_one_of(const char *name, const char *patterns)
{
    for (const char *end = name; *end != '\0'; end++)
        if ((*end == '.' || *end == '~') &&
            is_one_of((struct st_str){name, (size_t)(end - name)}, patterns))
            return true;
    return is_one_of(st_str_of(name), patterns);
}

static bool is_credential(const char *name)
{
    struct st_str whole = st_str_of(name);
    const char *dot = strrchr(name, '.');
    struct st_str stem = {name, dot != NULL ? (size_t)(dot - name) : whole.n};
    bool is_note = st_name_has_extension(name, "md markdown");
    return is_one_of(whole, credential_files) || (!is_note && is_one_of(stem, credential_stems));
}

static bool is_credential_of_other_type(const char *name)
{
    if (is_one_of(st_str_of(name), credential_files) ||
        is_one_of(st_str_of(name), further_credential_files))
        return true;
    if (st_name_has_extension(name, program_extensions))
        return begins_as_one_of(name, program_credential_stems);
    return begins_as_one_of(name, credential_files) ||
           begins_as_one_of(name, further_credential_files) ||
           begins_as_one_of(name, credential_stems);
}

static const char *whole_skip_reason(const char *name)
{
    bool is_other_type = !st_name_is_shared_type(name);
    if (is_other_type ? is_credential_of_other_type(name) : is_credential(name))
        return CREDENTIALS;
    if (is_one_of(st_str_of(name), client_configurations))
        return ST_SKIP_CONFIGURATION;
    if (!is_other_type)
        return NULL;

    if (begins_as_one_of(name, client_configurations) ||
        begins_as_one_of(name, further_client_configurations))
        return ST_SKIP_CONFIGURATION;
    if (is_one_of(st_str_of(name), temporary_files))
        return "temporary file";
    return is_one_of(st_str_of(name), databases) ? ST_SKIP_DATABASE : NULL;
}

static const char *file_skip_reason(const char *name, enum st_name_rules rules)
{
    if (name[0] == '.')
        return "dot file";
    if (rules == ST_NAMES_OF_WHOLE_DIRECTORY)
        return whole_skip_reason(name);

    if (is_credential(name))
        return CREDENTIALS;

    /* The name of another type is sent, unless it is one that must stay. */
    bool is_other_type = rules == ST_NAMES_OF_DIRECTORY && !st_name_is_shared_type(name);
    const char *reason = is_other_type ? whole_skip_reason(name) : NULL;
    if (reason != NULL && !st_skip_is_for_type(reason))
        return reason;

    if (is_one_of(st_str_of(name), package_manifests))
        return ST_SKIP_MANIFEST;
    if (is_one_of(st_str_of(name), client_configurations) ||
        is_one_of(st_str_of(name), build_configurations))
        return ST_SKIP_CONFIGURATION;
    return is_other_type ? ST_SKIP_TYPE : NULL;
}

/* Clients load hooks/NAME/handler.* by themselves, and its HOOK.md may be written later. */
static bool is_hook_handler(struct st_str folder, const char *below)
{
    const char *name = last_part(below);
    return is_one_of(folder, "hooks") && name != below && is_one_of(st_str_of(name), "handler.*") &&
           !st_name_is_shared_type(name);
}

const char *st_name_skip_reason(const char *path, enum st_name_rules rules)
{
    bool is_whole = rules == ST_NAMES_OF_WHOLE_DIRECTORY, is_handler = false;
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(path, '/')) {
        struct st_str folder = {path, (size_t)(slash - path)};
        if (folder.n == 0)
            return "invalid path";
        if (path[0] == '.')
            return "dot file";
        if (is_one_of(folder, dependency_folders))
            return "dependency folder";
        if (is_one_of(folder, credential_folders))
            return CREDENTIALS;
        if (is_whole && is_one_of(folder, "*.git"))
            return "nested repository";
        path = slash + 1;
        is_handler = is_handler || (is_whole && is_hook_handler(folder, path));
    }

    const char *reason = path[0] != '\0' ? file_skip_reason(path, rules) : NULL;
    return reason == NULL && is_handler ? ST_SKIP_CONFIGURATION : reason;
}
