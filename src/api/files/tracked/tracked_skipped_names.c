/* tracked_skipped_names.c - see tracked_skipped_names.h. */
#include "api/files/tracked/tracked_skipped_names.h"

#include "api/internal/front_files.h"
#include "base/util/text_scan.h"

#include <strings.h>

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

static const char tool_configurations[] =
    "openclaw.json clawdbot.json moltbot.json opencode.json* claude_desktop_config.json "
    "gemini-extension.json mcp.json *.mcp.json mcp_*.json mcp-config.json mcp-servers.json "
    "mcporter.json plugin.json *.plugin.json settings.json settings.local.json "
    "exec-approvals.json hooks.json hooks.yml hooks.yaml HOOK.md lefthook*.yml lefthook*.yaml "
    "lefthook*.json compose*.yml compose*.yaml docker-compose* devcontainer.json nodemon.json "
    "Taskfile.yml Taskfile.yaml mkdocs.yml *-pipelines.yml action.yml action.yaml "
    "Makefile GNUmakefile justfile Rakefile Dockerfile";

static const char instruction_files[] =
    "AGENTS*.md CLAUDE*.md GEMINI.md SOUL.md TOOLS.md IDENTITY.md USER.md HEARTBEAT.md BOOT.md "
    "BOOTSTRAP.md SKILL.md";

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

bool st_name_has_extension(const char *path, const char *extensions)
{
    const char *dot = strrchr(path, '.');
    return dot != NULL && is_one_of(st_str_of(dot + 1), extensions);
}

bool st_name_is_shared_type(const char *path)
{
    return st_name_has_extension(path, ST_SHARED_EXTENSIONS);
}

bool st_name_is_instructions(const char *path)
{
    const char *slash = strrchr(path, '/');
    return is_one_of(st_str_of(slash != NULL ? slash + 1 : path), instruction_files);
}

static const char *file_skip_reason(const char *name)
{
    struct st_str whole = st_str_of(name);
    const char *dot = strrchr(name, '.');
    struct st_str stem = {name, dot != NULL ? (size_t)(dot - name) : whole.n};
    bool is_note = st_name_has_extension(name, "md markdown");

    if (name[0] == '.')
        return "dot file";
    if (is_one_of(whole, credential_files) || (!is_note && is_one_of(stem, credential_stems)))
        return "may hold credentials";
    if (is_one_of(whole, package_manifests))
        return "package manifest";
    if (is_one_of(whole, tool_configurations))
        return "configuration that can run commands";
    return NULL;
}

const char *st_name_skip_reason(const char *path)
{
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(path, '/')) {
        struct st_str folder = {path, (size_t)(slash - path)};
        if (folder.n == 0)
            return "invalid path";
        if (path[0] == '.')
            return "dot file";
        if (is_one_of(folder, dependency_folders))
            return "dependency folder";
        if (is_one_of(folder, credential_folders))
            return "may hold credentials";
        path = slash + 1;
    }
    return file_skip_reason(path);
}

bool st_skip_is_for_type(const char *reason)
{
    static const char *const reasons[] = {"other file type", "package manifest",
                                          "configuration that can run commands", NULL};
    return st_text_is_one_of(st_str_of(reason), reasons);
}
