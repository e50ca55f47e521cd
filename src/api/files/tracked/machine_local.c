/*
 * machine_local.c - which paths in the folder of an agent's client belong to one machine. See front_sharing.h.
 *
 * A client's home gains files with each release, and most of them are state. So there, everything is local
 * unless a list has it. In a workspace, everything is the user's unless a list has it.
 *
 * Taking a workspace for a home would keep all of it local. So no single file is a sign of a home. And if a
 * folder has the signs, but also a workspace's files, or got them after it was shared, only the lists count.
 */
#include "api/files/tracked/machine_local.h"

#include "api/internal/front_sharing.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#define OF_THIS_MACHINE " of this machine"
#define CONFIGURATION   "configuration" OF_THIS_MACHINE
#define SESSIONS        "sessions" OF_THIS_MACHINE
#define SCHEDULES       "schedules" OF_THIS_MACHINE
#define DREAMS          "dreams" OF_THIS_MACHINE
#define OTHER_STATE     "state" OF_THIS_MACHINE

/* No client keeps these at the top of its home. */
#define WORKSPACE_FILES "MEMORY.md AGENTS.md IDENTITY.md USER.md"

/* A pattern covers a path and all below it. A part `*` stands for any name, and `NAME*` for its beginning. */
struct local_rule {
    const char *patterns; /* with spaces between them */
    const char *reason;   /* NULL: these are shared */
};

static const struct client_folder {
    const char *name; /* its usual one, which proves the kind too; or NULL */
    const char
        *signs; /* each word lists files, with + between them, that prove the kind of folder */
    struct local_rule rules[6]; /* the first that covers a path counts */
    enum st_client_home home;
} client_folders[] = {
    {
        .name = ".openclaw",
        .signs = "openclaw.json+agents/main openclaw.json+workspace/AGENTS.md "
                 "openclaw.json+workspace/SOUL.md openclaw.json+workspace/MEMORY.md",
        .rules = {{"workspace workspace-* skills", NULL},
                  {"agents sessions", SESSIONS},
                  {"cron", SCHEDULES},
                  {"openclaw.json*", CONFIGURATION}},
        .home = ST_HOME_OPENCLAW,
    },
    {
        .name = ".hermes",
        .signs = "config.yaml+memories/MEMORY.md config.yaml+memories/USER.md "
                 "config.yaml+state.db+memories config.yaml+state.db+sessions",
        .rules =
            {{"memories/MEMORY.md.lock memories/USER.md.lock", OTHER_STATE},
             {"memories skills SOUL.md profiles/*/memories profiles/*/skills profiles/*/SOUL.md",
              NULL},
             {"sessions state.db*", SESSIONS},
             {"cron", SCHEDULES},
             {"config.yaml hooks plugins", CONFIGURATION}},
        .home = ST_HOME_HERMES,
    },
    {
        .name = ".claude",
        .signs = "settings.json+projects/-* history.jsonl+projects/-* sessions+projects/-* "
                 ".claude.json+projects/-* projects+shell-snapshots "
                 "projects+history.jsonl+settings.json",
        .rules = {{"CLAUDE.md agents commands rules skills output-styles projects/*/memory", NULL},
                  {"projects sessions history.jsonl", SESSIONS},
                  {"scheduled* tasks", SCHEDULES},
                  {"settings* hooks plugins", CONFIGURATION}},
        .home = ST_HOME_CLAUDE_CODE,
    },
    {
        .signs = "SOUL.md IDENTITY.md ../openclaw.json",
        .rules = {{"DREAMS.md dreams.md memory/dreaming memory/.dreams", DREAMS},
                  {"BOOTSTRAP.md openclaw-workspace-state.json .openclaw", OTHER_STATE}},
        .home = ST_HOME_NONE,
    },
};
#define KIND_COUNT (sizeof client_folders / sizeof *client_folders)

static bool part_matches(struct st_str pattern, struct st_str part)
{
    bool is_prefix = pattern.n > 0 && pattern.p[pattern.n - 1] == '*';
    if (!is_prefix)
        return st_str_equal(pattern, part);
    return part.n >= pattern.n - 1 && memcmp(part.p, pattern.p, pattern.n - 1) == 0;
}

/* A directory on the way to a shared path must be entered, so with `or_leads_to` it is covered too. */
static bool covers(struct st_str pattern, const char *path, bool or_leads_to)
{
    struct st_str rest = st_str_of(path);
    bool is_directory = rest.n > 0 && rest.p[rest.n - 1] == '/';
    while (pattern.n > 0 && rest.n > 0)
        if (!part_matches(st_take_until(&pattern, '/'), st_take_until(&rest, '/')))
            return false;
    return pattern.n == 0 || (or_leads_to && is_directory);
}

static const char *reason_in(const struct client_folder *kind, const char *path, bool is_home)
{
    for (const struct local_rule *rule = kind->rules; rule->patterns != NULL; rule++)
        for (struct st_str rest = st_str_of(rule->patterns); rest.n > 0;)
            if (covers(st_take_until(&rest, ' '), path, rule->reason == NULL))
                return rule->reason;
    return is_home ? OTHER_STATE : NULL;
}

/* --- signs ------------------------------------------------------------------------------------ */

struct sign_search {
    struct st_str pattern;
    bool is_found;
};

static int note_match(void *arg, const char *name)
{
    struct sign_search *search = arg;
    search->is_found |= part_matches(search->pattern, st_str_of(name));
    return 0;
}

/* The last part of the path may be `NAME*`. */
static bool has_path(const char *directory, struct st_str path)
{
    struct st_pathname full = st_path_in(directory, "%.*s", (int)path.n, path.p);
    if (path.p[path.n - 1] != '*')
        return st_exists(full.text);

    char *slash = strrchr(full.text, '/');
    struct sign_search search = {st_str_of(slash + 1), false};
    *slash = '\0';
    (void)st_env_posix()->list(st_env_posix()->ctx, full.text, note_match, &search);
    return search.is_found;
}

static bool has_all(const char *directory, struct st_str paths)
{
    while (paths.n > 0)
        if (!has_path(directory, st_take_until(&paths, '+')))
            return false;
    return true;
}

static bool has_a_sign(const char *directory, const char *signs)
{
    for (struct st_str rest = st_str_of(signs); rest.n > 0;)
        if (has_all(directory, st_take_until(&rest, ' ')))
            return true;
    return false;
}

/* A new installation may have only its configuration, so the name counts too. */
static bool has_name_of(const char *directory, const struct client_folder *kind)
{
    struct st_str path = st_text_trim(st_str_of(directory), "/"), name = path;
    while (path.n > 0)
        name = st_take_until(&path, '/');
    return kind->name != NULL && st_str_equal(name, st_str_of(kind->name));
}

unsigned st_client_signs_at(const char *directory)
{
    unsigned signs = 0;
    for (size_t i = 0; i < KIND_COUNT; i++)
        if (has_a_sign(directory, client_folders[i].signs))
            signs |= 1U << i;
    return signs;
}

enum st_client_home st_client_home_at(const char *directory)
{
    for (size_t i = 0; i < KIND_COUNT; i++)
        if (has_name_of(directory, &client_folders[i]))
            return client_folders[i].home;

    for (size_t i = 0; i < KIND_COUNT; i++)
        if (has_a_sign(directory, client_folders[i].signs))
            return has_a_sign(directory, WORKSPACE_FILES) ? ST_HOME_NONE : client_folders[i].home;
    return ST_HOME_NONE;
}

/* --- paths ------------------------------------------------------------------------------------ */

static const char *reason_below(const char *directory, enum st_client_home home, const char *path)
{
    for (const struct client_folder *kind = client_folders; kind < client_folders + KIND_COUNT;
         kind++) {
        if (home != ST_HOME_NONE && kind->home == home)
            return reason_in(kind, path, true);

        const char *reason = home == ST_HOME_NONE ? reason_in(kind, path, false) : NULL;
        if (reason != NULL && has_a_sign(directory, kind->signs))
            return reason;
    }
    return NULL;
}

static enum st_client_home known_home(struct st_map *homes, struct st_str key,
                                      const char *directory)
{
    size_t *known = st_map_at(homes, 0, key);
    if (*known == 0 || homes->failed)
        *known = 1 + (size_t)st_client_home_at(directory);
    return (enum st_client_home)(*known - 1);
}

const char *st_machine_local_reason_in(const char *root, enum st_client_home home, const char *path,
                                       struct st_map *homes)
{
    const char *reason = NULL;
    for (const char *rest = path; reason == NULL && rest[0] != '\0';) {
        struct st_str above = {path, (size_t)(rest - path)};
        struct st_pathname directory = st_path_in(root, "%.*s", (int)above.n, above.p);
        if (above.n > 0 || home == ST_HOME_UNDECIDED)
            home = known_home(homes, above, directory.text);
        reason = reason_below(directory.text, home, rest);

        rest += strcspn(rest, "/");
        rest += rest[0] == '/';
    }
    return reason;
}

const char *st_machine_local_reason_cached(const char *root, const char *path, struct st_map *homes)
{
    return st_machine_local_reason_in(root, ST_HOME_UNDECIDED, path, homes);
}

const char *st_machine_local_reason(const char *root, const char *path)
{
    struct st_map homes = {0};
    const char *reason = st_machine_local_reason_cached(root, path, &homes);
    (void)st_map_release(&homes);
    return reason;
}

bool st_skip_is_machine_local(const char *reason)
{
    return strstr(reason, OF_THIS_MACHINE) != NULL;
}
