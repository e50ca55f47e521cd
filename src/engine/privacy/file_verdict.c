/* file_verdict.c - the rules, and how they are read. See file_verdict.h. */
#include "engine/privacy/file_verdict.h"

#include "engine/privacy/unpublished_names.h"

/* No record can have a longer path, so such a file stays here anyway. Bytes. */
#define PATH_SIZE_MAX 4096

/* A rule fits if all conditions hold that it has. A list has spaces between its patterns. */
struct privacy_rule {
    struct st_file_verdict verdict;
    unsigned by;           /* enum st_taken_by */
    unsigned kinds;        /* enum st_name_kind */
    const char *names;     /* of the file */
    const char *stems;     /* its name without the extension */
    const char *starts;    /* its name, or that up to any dot */
    const char *words;     /* in its name */
    const char *but_names; /* it does not fit these */
    const char *folders;   /* the name of any folder on its path */
    unsigned
        signs; /* a folder on its path has all of these; the top one counts only with `paths` */
    /* From any such folder. A pattern covers all below it, and letter case counts. */
    const char *paths;
    enum st_home_part part; /* of a client's folder on its path */
    unsigned fact, but_fact;
};

#define PRIVATE(words)                                                                             \
    {                                                                                              \
        ST_KEEP_LOCAL, words, .is_private = true                                                   \
    }
#define GUESSED(words)                                                                             \
    {                                                                                              \
        ST_KEEP_LOCAL, words, .is_private = true, .is_guess = true                                 \
    }
#define LOCAL(words)                                                                               \
    {                                                                                              \
        ST_KEEP_LOCAL, words, .is_private = false                                                  \
    }
#define REFUSED(kind, words)                                                                       \
    {                                                                                              \
        ST_KEEP_LOCAL, words, .refusal = ST_REFUSAL_##kind                                         \
    }
#define OF_CLIENT(words) PRIVATE(words ST_OF_THIS_MACHINE), .by = DIRECTORIES

#define WHOLE       ST_TAKEN_BY_WHOLE_DIRECTORY
#define DIRECTORIES (ST_TAKEN_BY_DIRECTORY | WHOLE)
#define NOTES_ONLY  (ST_TAKEN_BY_PATTERN | ST_TAKEN_BY_DIRECTORY)
#define RULES       (ST_TAKEN_BY_PATTERN | DIRECTORIES)

#define NO_CODE     (ST_NAME_DOCUMENT | ST_NAME_UNKNOWN)
#define OTHER_TYPES (ST_NAME_PROGRAM | NO_CODE)

/* A guess does not stop a name that has been shared. A rule does, once that file is deleted. */
#define EVER_SHARED (ST_IS_SHARED_ALREADY | ST_WAS_SHARED)

#define LOGIN_WORDS                                                                                \
    "secret password passwords passwd passphrase credential creds key keys apikey apikeys "        \
    "privatekey accesskey secretkey auth oauth jwt cookies kubeconfig"
/* A design's tokens are its colours and sizes. */
#define TOKENS_OF(kind) "*" kind "-tokens* *" kind "_tokens* *" kind ".tokens* *" kind "tokens* "
#define DESIGN_TOKENS                                                                              \
    TOKENS_OF("design")                                                                            \
    TOKENS_OF("design-system") TOKENS_OF("color") TOKENS_OF("colour") TOKENS_OF("theme")
#define KEY_STORES                                                                                 \
    "*.jks *.keystore *.kdbx *.ppk *.p8 *.gpg *.ovpn *.keytab *.tfstate *.tfvars *.token "         \
    "*.secret "                                                                                    \
    "*.session *.cookies *netrc *htpasswd *pgpass id_dsa* env env.sh *.envrc rclone.conf "         \
    "wallet.dat"
#define DOT_FILES_WITH_LOGINS ".envrc .npmrc .pypirc .*_history"
#define CREDENTIAL_STEMS      ST_CREDENTIAL_STEMS " *tokens"
#define CLIENT_CONFIGURATIONS                                                                      \
    ST_CLIENT_SETTINGS                                                                             \
    " opencode.json* gemini-extension.json plugin.json *.plugin.json settings.json "               \
    "hooks.json hooks.yml hooks.yaml HOOK.md lefthook*.yml lefthook*.yaml lefthook*.json "         \
    "devcontainer.json"
/* Logins and sessions, from the top folder. */
#define PRIVATE_DOT_PATHS                                                                          \
    ST_LOGIN_FOLDERS                                                                               \
    " .config/gh .config/gcloud .openclaw/agents/*/sessions .claude/history.jsonl "                \
    ".claude/projects/*/*.jsonl .codex/sessions .codex/history.jsonl"
#define WORKSPACE_STATE "BOOTSTRAP.md openclaw-workspace-state.json .openclaw"
#define MANIFESTS                                                                                  \
    "package.json package.yaml package-lock.json npm-shrinkwrap.json pnpm-*.yaml composer.json "   \
    "deno.json bower.json lerna.json nx.json turbo.json vcpkg.json pubspec.yaml environment.yml "  \
    "environment.yaml requirements*.txt *-requirements.txt constraints.txt conanfile.txt "         \
    "CMakeLists.txt CMake*Presets.json pyproject.toml setup.py Cargo.toml Gemfile"
#define BUILD_FILES                                                                                \
    "compose*.yml compose*.yaml docker-compose* nodemon.json Taskfile.yml Taskfile.yaml "          \
    "mkdocs.yml "                                                                                  \
    "*-pipelines.yml action.yml action.yaml Makefile GNUmakefile justfile Rakefile Dockerfile"

/* clang-format off */
static const struct privacy_rule rules[] = {
    /* What is meant to stay. These come first, so that no such name is sent with a later reason. */
    {PRIVATE(ST_SKIP_ERASED), .fact = ST_IS_ERASED},
    {PRIVATE("dot file"), .folders = ".*"},
    {PRIVATE("dot file"), .names = ".*"},
    {PRIVATE(ST_SKIP_DEPENDENCY), RULES, .folders = ST_DEPENDENCY_FOLDERS},
    {PRIVATE(ST_SKIP_CREDENTIALS), RULES, .folders = ST_CREDENTIAL_FOLDERS},
    {PRIVATE(ST_SKIP_REPOSITORY), WHOLE, .folders = "*.git"},
    {GUESSED(ST_SKIP_CREDENTIALS), RULES, ST_NAME_DATA | ST_NAME_UNKNOWN, .but_fact = EVER_SHARED,
     .words = LOGIN_WORDS " *token *secret *secrets *password *passwords *credential *credentials "
              "*apikey *apikeys"},
    {GUESSED(ST_SKIP_CREDENTIALS), RULES, ST_NAME_DATA | ST_NAME_UNKNOWN, .but_fact = EVER_SHARED,
     .words = "*tokens", .but_names = DESIGN_TOKENS},
    {PRIVATE(ST_SKIP_CREDENTIALS), RULES, .names = ST_CREDENTIAL_FILES},
    {PRIVATE(ST_SKIP_CREDENTIALS), RULES, ST_NAME_DATA | NO_CODE, .stems = CREDENTIAL_STEMS, .but_names = DESIGN_TOKENS},
    {PRIVATE(ST_SKIP_CREDENTIALS), DIRECTORIES, NO_CODE,
     .starts = ST_CREDENTIAL_FILES " " KEY_STORES " " CREDENTIAL_STEMS},
    /* A program that refreshes a token is no token. So with `--all`, fewer names count for programs. */
    {PRIVATE(ST_SKIP_CREDENTIALS), NOTES_ONLY, ST_NAME_PROGRAM, .stems = CREDENTIAL_STEMS},
    {PRIVATE(ST_SKIP_CREDENTIALS), DIRECTORIES, ST_NAME_PROGRAM, .names = KEY_STORES},
    {PRIVATE(ST_SKIP_CREDENTIALS), DIRECTORIES, ST_NAME_PROGRAM,
     .starts = "credential *credentials creds secret *secrets password *passwords apikey apikeys "
               "api_key api-key"},
    {PRIVATE(ST_SKIP_TEMPORARY), DIRECTORIES, ST_NAME_UNKNOWN,
     .names = "*.tmp *.tmp.* *.tmp-* *.swp *~ #*# *.pid *.part *.crdownload"},
    {PRIVATE(ST_SKIP_IGNORED), RULES, .fact = ST_IS_IGNORED},
    {PRIVATE(ST_SKIP_EXCLUDED), .fact = ST_IS_EXCEPTED},
    {PRIVATE(ST_SKIP_ADOPTED), RULES, .fact = ST_IS_IGNORED_ELSEWHERE, .but_fact = ST_IS_SHARED_ALREADY},
    {GUESSED(ST_SKIP_FORMER_RULE), RULES, .fact = ST_WAS_IGNORED, .but_fact = ST_IS_SHARED_ALREADY},
    {GUESSED(ST_SKIP_CREDENTIALS), RULES, ST_NAME_DATA | ST_NAME_UNKNOWN, .folders = "token tokens " LOGIN_WORDS,
     .but_fact = EVER_SHARED, .but_names = "colors.json colours.json spacing.json typography.json"},

    /* The parts of a client's folder, which client_homes.c lists. */
    {PRIVATE(ST_SKIP_SESSIONS), DIRECTORIES, .part = ST_HOME_PART_SESSIONS},
    {OF_CLIENT("schedules"), .part = ST_HOME_PART_SCHEDULES},
    {PRIVATE(ST_SKIP_SETTINGS), DIRECTORIES, .part = ST_HOME_PART_CONFIGURATION},
    {OF_CLIENT("downloads"), .part = ST_HOME_PART_DOWNLOADS},
    {OF_CLIENT("state"), .part = ST_HOME_PART_LOCKS},
    {OF_CLIENT("state"), .part = ST_HOME_PART_UNLISTED, .signs = ST_IS_CLIENT_HOME,
     .but_fact = ST_IS_IMPORTED},

    /* The user hides its text from the Git host, and records are not encrypted. */
    {GUESSED(ST_SKIP_ENCRYPTED), .fact = ST_IS_ENCRYPTED, .but_fact = ST_IS_SHARED_ALREADY},

    /* What a tool would run by itself, and what cannot be merged. */
    {REFUSED(LINK, ST_SKIP_LINK), NOTES_ONLY, .fact = ST_IS_SPECIAL},
    {LOCAL(ST_SKIP_MANIFEST), NOTES_ONLY, .names = MANIFESTS},
    {LOCAL(ST_SKIP_CONFIGURATION), NOTES_ONLY, .names = BUILD_FILES},
    {LOCAL(ST_SKIP_CONFIGURATION), RULES, .names = CLIENT_CONFIGURATIONS},
    {LOCAL(ST_SKIP_TYPE), ST_TAKEN_BY_DIRECTORY, OTHER_TYPES, .names = "*"},
    {LOCAL(ST_SKIP_CONFIGURATION), WHOLE, OTHER_TYPES,
     .starts = CLIENT_CONFIGURATIONS " openclaw.json5 settings.jsonc mcp.jsonc mcp.toml hooks.toml "
               "lefthook*.toml mise.toml *.code-workspace sitecustomize.py usercustomize.py"},
    /* A journal would be applied to the other machine's database, also if ours is gone. */
    {LOCAL(ST_SKIP_DATABASE), WHOLE, ST_NAME_UNKNOWN,
     .names = "*.db *.db3 *.sqlite *.sqlite3 *.duckdb *.mdb *.ldb *.rdb *.wal *-wal *-shm *.*-journal"},
    /* Clients load hooks/NAME/handler.* by themselves, and its HOOK.md may be written later. */
    {LOCAL(ST_SKIP_CONFIGURATION), WHOLE, OTHER_TYPES, .names = "handler.*", .paths = "hooks/*/*"},

    /* What OpenClaw writes into an agent's workspace. */
    {PRIVATE(ST_SKIP_DREAMS), WHOLE, .signs = ST_IS_AGENT_WORKSPACE,
     .paths = "DREAMS.md dreams.md memory/dreaming memory/.dreams"},
    {PRIVATE("state" ST_OF_THIS_MACHINE), WHOLE, .signs = ST_IS_AGENT_WORKSPACE,
     .paths = WORKSPACE_STATE},

    /* Folders that belong to something else. */
    {PRIVATE("Strata's state"), RULES, .signs = ST_IS_STATE},
    {PRIVATE(ST_SKIP_REPOSITORY), RULES, .signs = ST_IS_REPOSITORY},
    {PRIVATE(ST_SKIP_WORKSPACE), RULES, .signs = ST_IS_WORKSPACE},
    {PRIVATE(ST_SKIP_DEPENDENCY), RULES, .signs = ST_IS_PYTHON_ENVIRONMENT},
    {LOCAL(ST_SKIP_CONFIGURATION), WHOLE, OTHER_TYPES, .signs = ST_IS_HOOK},
    {LOCAL(ST_SKIP_CONFIGURATION), WHOLE, ST_NAME_DATA, MANIFESTS " " BUILD_FILES, .signs = ST_IS_HOOK},

    /* The content. Only these rules count for a file that is tracked already. */
    {REFUSED(LINK, ST_SKIP_LINK), .fact = ST_IS_SPECIAL},
    {REFUSED(BINARY, "binary file"), ST_TAKEN_BY_NAME | NOTES_ONLY, .fact = ST_HAS_NUL},
    {REFUSED(DATABASE, ST_SKIP_DATABASE), .fact = ST_IS_SQLITE},
    {REFUSED(SIZE, "too large"), .fact = ST_IS_TOO_LARGE},
    {REFUSED(LONG_LINE, "a line is too long"), .fact = ST_HAS_LONG_LINE},
    {{ST_HOLD, "on hold for a possible secret", .refusal = ST_REFUSAL_SECRET}, .fact = ST_HAS_NEW_SECRET},
    {REFUSED(DISTRUSTED, "OpenClaw distrusts it"), .fact = ST_IS_DISTRUSTED_MEMORY},
    {REFUSED(OWN_MEMORY, "OpenClaw's own memory; shared as a copy in " ST_MEMORY_COPIES),
     .fact = ST_IS_OWN_MEMORY},
};
/* clang-format on */
#define RULES_END (rules + sizeof rules / sizeof *rules)

/* --- one rule --------------------------------------------------------------------------------- */

/* The file in question, or an original of it. */
struct judged_file {
    const struct st_file_question *question;
    struct st_str path;
    struct st_str name; /* empty for a folder */
    unsigned kind;      /* 0 for a folder */
    unsigned facts;
    unsigned signs; /* of all folders on the path together */
    bool is_original;
    bool arrives; /* a whole directory receives it, and no private file has its name */
};

static unsigned look_up(const struct st_file_question *q, struct st_str path, unsigned wanted)
{
    return q->look_up != NULL ? q->look_up(q->arg, path, wanted) & wanted : 0;
}

static struct judged_file judged_file_at(const struct st_file_question *q, struct st_str path)
{
    struct judged_file file = {.question = q, .path = path, .name = path};
    for (size_t at = 0; path.n > 0 && at <= path.n; at++) {
        if (at > 0 && path.p[at - 1] != '/')
            continue;
        file.signs |= look_up(q, (struct st_str){path.p, at}, ST_FOLDER_SIGNS);
        file.name = (struct st_str){path.p + at, path.n - at};
    }
    file.kind = file.name.n > 0 ? st_name_kind_of(file.name) : 0;
    return file;
}

static bool has_fact(const struct judged_file *file, unsigned fact)
{
    bool may_look = file->path.n > 0 && (file->is_original || fact < ST_HAS_NUL);
    return (file->facts & fact) != 0 ||
           (may_look && look_up(file->question, file->path, fact) != 0);
}

static bool starts_as_one_of(struct st_str name, const char *patterns)
{
    for (size_t size = 1; size < name.n; size++)
        if ((name.p[size] == '.' || name.p[size] == '~') &&
            st_name_is_one_of((struct st_str){name.p, size}, patterns))
            return true;
    return st_name_is_one_of(name, patterns);
}

static bool has_word(struct st_str name, const char *words)
{
    for (struct st_str word; (word = st_name_next_word(&name)).n > 0;)
        if (st_name_is_one_of(word, words))
            return true;
    return false;
}

static bool name_fits(const struct privacy_rule *rule, struct st_str name)
{
    if (rule->but_names != NULL && st_name_is_one_of(name, rule->but_names))
        return false;
    if (rule->names != NULL)
        return name.n > 0 && st_name_is_one_of(name, rule->names);
    if (rule->stems != NULL)
        return st_name_is_one_of((struct st_str){name.p, st_name_stem_size(name)}, rule->stems);
    if (rule->starts != NULL)
        return starts_as_one_of(name, rule->starts);
    return rule->words == NULL || has_word(name, rule->words);
}

enum st_home_part st_home_part_by_signs(unsigned signs, struct st_str path)
{
    if ((signs & ST_SKILLS_SIGNS) == ST_SKILLS_SIGNS && st_patterns_cover("synced", path, false))
        return ST_HOME_PART_DOWNLOADS;

    enum st_client_home client = (signs & ST_CLIENT_BITS) >> ST_CLIENT_SHIFT;
    if (client < ST_HOME_FIRST || client >= ST_HOME_KINDS)
        return ST_HOME_PART_SHARED;
    return (signs & ST_HAS_LINKED_HOMES) != 0 ? st_linked_home_part_of(path)
                                              : st_home_part_of(client, path);
}

/* Such a folder is named after a Git remote, which says nothing about its files. */
static bool is_of_project(const struct judged_file *file, struct st_str parent)
{
    return (file->signs & ST_HAS_LINKED_HOMES) != 0 &&
           st_str_equal(parent, ST_STR("linked/memory/"));
}

static bool place_fits(const struct privacy_rule *rule, const struct judged_file *file)
{
    bool needs_client = rule->part != ST_HOME_PART_SHARED;
    if (needs_client && (file->signs & ST_CLIENT_BITS) == 0)
        return false;
    if (rule->folders == NULL && rule->signs == 0 && rule->paths == NULL && !needs_client)
        return true;

    size_t folders_size = file->path.n - file->name.n;
    struct st_str rest = file->path, folder_name = ST_STR("");
    for (; file->path.n - rest.n <= folders_size; folder_name = st_take_until(&rest, '/')) {
        struct st_str folder = {file->path.p, file->path.n - rest.n};
        bool fits = folder.n > 0;
        if (needs_client)
            fits = st_home_part_by_signs(look_up(file->question, folder, ST_FOLDER_SIGNS), rest) ==
                   rule->part;
        else if (rule->paths != NULL)
            fits = st_patterns_cover(rule->paths, rest, false);
        else if (fits && rule->folders != NULL)
            fits = st_name_is_one_of(folder_name, rule->folders) &&
                   !is_of_project(file, (struct st_str){folder.p, folder.n - folder_name.n - 1});

        if (fits &&
            (rule->signs == 0 || look_up(file->question, folder, rule->signs) == rule->signs))
            return true;
        if (rest.n == 0)
            break;
    }
    return false;
}

/* The cheap conditions come first, because a fact may need a look at the disk. */
static bool rule_fits(const struct privacy_rule *rule, const struct judged_file *file)
{
    return (rule->by == 0 || (rule->by & file->question->taken_by) != 0) &&
           (rule->kinds == 0 || (rule->kinds & file->kind) != 0) &&
           (rule->signs & file->signs) == rule->signs && name_fits(rule, file->name) &&
           place_fits(rule, file) && (rule->fact == 0 || has_fact(file, rule->fact)) &&
           (rule->but_fact == 0 || !has_fact(file, rule->but_fact));
}

static bool has_reason(struct st_file_verdict verdict, const char *reason)
{
    return st_str_equal(st_str_of(verdict.reason), st_str_of(reason));
}

/* Whether the rule only keeps a file from leaving. The others also protect this machine from what arrives. */
static bool is_only_for_sending(const struct privacy_rule *rule)
{
    if (has_reason(rule->verdict, ST_SKIP_DEPENDENCY))
        return rule->signs == 0;
    return has_reason(rule->verdict, ST_SKIP_CREDENTIALS) ||
           has_reason(rule->verdict, ST_SKIP_TEMPORARY) ||
           has_reason(rule->verdict, ST_SKIP_DREAMS);
}

static struct st_file_verdict first_fitting(const struct judged_file *file)
{
    struct st_file_verdict shared = {.sharing = ST_SHARE};
    for (const struct privacy_rule *rule = rules; rule < RULES_END; rule++) {
        if (!rule_fits(rule, file))
            continue;
        if (!file->arrives || !is_only_for_sending(rule))
            return rule->verdict;
        shared.holds_edits |= has_reason(rule->verdict, ST_SKIP_CREDENTIALS);
    }
    return shared;
}

/* --- copies ----------------------------------------------------------------------------------- */

struct original_search {
    const struct judged_file *copy;
    struct st_str before, after; /* the path around the name whose originals are visited */
    struct st_file_verdict verdict;
};

/* Whether the verdict on an original passes to its copy. A type or a link says nothing about another file,
 * and a copy with a secret is held for its own content. */
static bool passes_on(struct st_file_verdict original, struct st_file_verdict copy, bool is_weak)
{
    if (original.is_private)
        return true;
    return original.sharing == ST_KEEP_LOCAL && copy.sharing == ST_SHARE && !is_weak &&
           !has_reason(original, ST_SKIP_TYPE) && !has_reason(original, ST_SKIP_LINK);
}

static void judge_original(void *arg, struct st_original_name name)
{
    struct original_search *search = arg;
    const struct judged_file *copy = search->copy;
    bool is_weak = name.mark == ST_POSSIBLE_MARK, is_folder = search->after.n > 0;
    if (search->verdict.is_private || (is_folder && (is_weak || name.is_packed_folder)))
        return;

    /* An archive is judged as if it lay in the folder that it is named after. */
    char text[2 * PATH_SIZE_MAX + sizeof ".json"];
    struct st_str path = {text, 0}, after = name.is_packed_folder ? copy->name : search->after;
    const struct st_str parts[] = {search->before, name.stem, name.extension, after};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        memcpy(text + path.n, parts[i].p, parts[i].n);
        path.n += parts[i].n;
    }
    if (is_weak && look_up(copy->question, path, ST_IS_EXCEPTED) == 0 &&
        look_up(copy->question, path, ST_EXISTS_HERE) == 0)
        return;

    struct judged_file original = judged_file_at(copy->question, path);
    original.is_original = true;
    original.arrives = copy->arrives && !has_fact(&original, ST_EXISTS_HERE);
    struct st_file_verdict verdict = first_fitting(&original);
    if (!passes_on(verdict, search->verdict, is_weak))
        return;

    if (verdict.is_private) {
        verdict.reason = ST_SKIP_COPY;
        verdict.is_guess |= name.mark != ST_CERTAIN_MARK;
    }
    bool is_note_or_data = (copy->kind & (ST_NAME_NOTE | ST_NAME_DATA)) != 0;
    if (!is_note_or_data || !has_fact(copy, is_weak ? EVER_SHARED : ST_IS_SHARED_ALREADY))
        search->verdict = verdict;
}

/* --- the verdict ------------------------------------------------------------------------------ */

struct st_file_verdict st_file_verdict(const struct st_file_question *question)
{
    struct st_str path = st_str_of(question->path != NULL ? question->path : "");
    if (st_name_is_one_of(path, "/* *//*"))
        return (struct st_file_verdict)PRIVATE("invalid path");

    struct judged_file file = judged_file_at(question, path);
    file.facts = question->facts;
    file.arrives = question->is_received && question->taken_by == WHOLE &&
                   (!has_fact(&file, ST_EXISTS_HERE) || has_fact(&file, ST_IS_SHARED_ALREADY));
    struct original_search search = {&file, .verdict = first_fitting(&file)};
    for (struct st_str rest = path; rest.n > 0 && path.n <= PATH_SIZE_MAX;) {
        struct st_str name = st_take_until(&rest, '/');
        search.before = (struct st_str){path.p, (size_t)(name.p - path.p)};
        search.after = (struct st_str){name.p + name.n, path.n - search.before.n - name.n};
        if (!is_of_project(&file, search.before))
            st_name_each_original(name, judge_original, &search);
    }

    ST_ASSERT((search.verdict.sharing == ST_SHARE) == (search.verdict.reason == NULL));
    ST_ASSERT(search.verdict.sharing != ST_SHARE || !search.verdict.is_private);
    return search.verdict;
}

const char *st_client_folder_reason(const struct st_file_question *question)
{
    struct judged_file file = judged_file_at(question, st_str_of(question->path));
    for (const struct privacy_rule *rule = rules; rule < RULES_END; rule++) {
        bool is_of_client =
            rule->part != ST_HOME_PART_SHARED || rule->signs == ST_IS_AGENT_WORKSPACE;
        if (is_of_client && rule_fits(rule, &file))
            return rule->verdict.reason;
    }
    return NULL;
}

const char *st_foreign_folder_reason(unsigned signs)
{
    for (const struct privacy_rule *rule = rules; rule < RULES_END; rule++)
        if ((rule->signs & signs) != 0 && rule->paths == NULL && rule->kinds == 0)
            return rule->verdict.reason;
    return NULL;
}

const char *st_file_refusal_text(enum st_file_refusal refusal)
{
    for (const struct privacy_rule *rule = rules; rule < RULES_END; rule++)
        if (refusal != ST_REFUSAL_NONE && rule->verdict.refusal == refusal)
            return rule->verdict.reason;
    if (refusal == ST_REFUSAL_COPY)
        return "on hold as a copy of a private file";
    if (refusal == ST_REFUSAL_ARCHIVE)
        return "on hold as an archive";
    return refusal == ST_REFUSAL_NESTED ? "in a nested repository or the like" : "cannot be shared";
}

bool st_refusal_is_hold(enum st_file_refusal refusal)
{
    return refusal == ST_REFUSAL_SECRET || refusal == ST_REFUSAL_COPY ||
           refusal == ST_REFUSAL_ARCHIVE;
}

bool st_reason_is_credentials(const char *reason, const char *path)
{
    struct st_str name = st_name_of_path(path);
    if (!st_take_text(&name, "."))
        return st_str_equal(st_str_of(reason), ST_STR(ST_SKIP_CREDENTIALS));

    struct st_file_question without_dot = {WHOLE, .path = name.p};
    return has_reason(st_file_verdict(&without_dot), ST_SKIP_CREDENTIALS);
}

bool st_path_is_named_like_credentials(const char *path)
{
    char visible[PATH_SIZE_MAX + 1];
    size_t size = 0;
    for (const char *at = path; *at != '\0' && size < PATH_SIZE_MAX; at++) {
        bool hides_name = *at == '.' && (at == path || at[-1] == '/');
        if (!hides_name)
            visible[size++] = *at;
    }
    visible[size] = '\0';

    struct st_str name = st_name_of_path(path);
    if (st_name_is_template(path) || st_name_is_one_of(name, MANIFESTS))
        return false;
    if (st_name_is_one_of(name, ST_ENVIRONMENT_FILES " " DOT_FILES_WITH_LOGINS))
        return true;

    /* An earlier rule may keep the file local for another reason, so each rule for credentials is tried. */
    struct st_file_question question = {WHOLE, .path = visible};
    struct judged_file file = judged_file_at(&question, st_str_of(visible));
    for (const struct privacy_rule *rule = rules; rule < RULES_END; rule++)
        if (has_reason(rule->verdict, ST_SKIP_CREDENTIALS) && rule_fits(rule, &file))
            return true;
    return false;
}

bool st_reason_is_of_client_home(const char *reason, const char *path)
{
    bool is_of_workspace = st_str_equal(st_str_of(reason), ST_STR(ST_SKIP_DREAMS)) ||
                           st_name_is_one_of(st_name_of_path(path), WORKSPACE_STATE);
    return !is_of_workspace && !st_name_is_template(path) &&
           st_name_matches(ST_STR("*" ST_OF_THIS_MACHINE), st_str_of(reason), true);
}

bool st_path_is_kept_from_git(const char *path, const char *reason)
{
    static const char *const reasons[] = {ST_SKIP_EXCLUDED, ST_SKIP_ADOPTED, ST_SKIP_DEPENDENCY,
                                          ST_SKIP_COPY};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (st_str_equal(st_str_of(reason), st_str_of(reasons[i])))
            return true;

    struct st_str name = st_name_of_path(path);
    bool is_folder = name.n > 0 && name.p[name.n] == '/';
    bool has_dependencies = is_folder && st_name_is_one_of(name, ST_DEPENDENCY_FOLDERS);
    return has_dependencies || st_reason_is_of_client_home(reason, path) ||
           st_name_is_one_of(name, ST_CLIENT_SETTINGS) ||
           st_patterns_cover(PRIVATE_DOT_PATHS, st_str_of(path), false) ||
           st_path_is_named_like_credentials(path);
}

bool st_reason_is_ignore_rule(const char *reason)
{
    for (const struct privacy_rule *rule = rules; rule < RULES_END; rule++)
        if (has_reason(rule->verdict, reason))
            return (rule->fact & (ST_IS_IGNORED | ST_IS_IGNORED_ELSEWHERE | ST_WAS_IGNORED)) != 0;
    return false;
}

bool st_reason_may_surprise(const char *reason)
{
    static const char *const reasons[] = {ST_SKIP_CREDENTIALS, ST_SKIP_ADOPTED, ST_SKIP_FORMER_RULE,
                                          ST_SKIP_ENCRYPTED, ST_SKIP_COPY};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (st_str_equal(st_str_of(reason), st_str_of(reasons[i])))
            return true;
    return false;
}

bool st_reason_is_private(const char *reason)
{
    for (const struct privacy_rule *rule = rules; rule < RULES_END; rule++)
        if (has_reason(rule->verdict, reason))
            return rule->verdict.is_private;
    return true;
}
