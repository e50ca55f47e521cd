/*
 * machine_local.c - which paths in the folder of an agent's client belong to one machine. See front_sharing.h.
 *
 * A client's home gains files with each release, and most of them are state. So there, everything is local
 * unless a list has it. In a workspace, everything is the user's unless a list has it.
 */
#include "api/internal/front_sharing.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#define CONFIGURATION "configuration of this machine"
#define SESSIONS      "sessions of this machine"
#define SCHEDULES     "schedules of this machine"
#define DREAMS        "dreams of this machine"
#define OTHER_STATE   "state of this machine"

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
    const char *otherwise;
} client_folders[] = {
    {
        .name = ".openclaw",
        .signs = "openclaw.json",
        .rules = {{"workspace workspace-* skills", NULL},
                  {"agents sessions", SESSIONS},
                  {"cron", SCHEDULES},
                  {"openclaw.json*", CONFIGURATION}},
        .otherwise = OTHER_STATE,
    },
    {
        .name = ".hermes",
        .signs = "config.yaml+memories config.yaml+sessions config.yaml+state.db",
        .rules =
            {{"memories/MEMORY.md.lock memories/USER.md.lock", OTHER_STATE},
             {"memories skills SOUL.md profiles/*/memories profiles/*/skills profiles/*/SOUL.md",
              NULL},
             {"sessions state.db*", SESSIONS},
             {"cron", SCHEDULES},
             {"config.yaml hooks plugins", CONFIGURATION}},
        .otherwise = OTHER_STATE,
    },
    {
        .name = ".claude",
        .signs = "projects+history.jsonl projects+settings.json projects+shell-snapshots "
                 "projects+sessions",
        .rules = {{"CLAUDE.md agents commands rules skills output-styles projects/*/memory", NULL},
                  {"projects sessions history.jsonl", SESSIONS},
                  {"scheduled* tasks", SCHEDULES},
                  {"settings* hooks plugins", CONFIGURATION}},
        .otherwise = OTHER_STATE,
    },
    {
        .signs = "SOUL.md IDENTITY.md ../openclaw.json",
        .rules = {{"DREAMS.md dreams.md memory/dreaming memory/.dreams", DREAMS},
                  {"BOOTSTRAP.md openclaw-workspace-state.json .openclaw", OTHER_STATE}},
    },
};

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

static const char *reason_in(const struct client_folder *folder, const char *path)
{
    for (const struct local_rule *rule = folder->rules; rule->patterns != NULL; rule++)
        for (struct st_str rest = st_str_of(rule->patterns); rest.n > 0;)
            if (covers(st_take_until(&rest, ' '), path, rule->reason == NULL))
                return rule->reason;
    return folder->otherwise;
}

static bool has_all(const char *directory, struct st_str names)
{
    while (names.n > 0) {
        struct st_str name = st_take_until(&names, '+');
        if (!st_exists(st_path_in(directory, "%.*s", (int)name.n, name.p).text))
            return false;
    }
    return true;
}

/* A new installation may have only its configuration, so the name counts too. */
static bool is_of_kind(const char *directory, const struct client_folder *kind)
{
    struct st_str path = st_text_trim(st_str_of(directory), "/"), name = path;
    while (path.n > 0)
        name = st_take_until(&path, '/');
    if (kind->name != NULL && st_str_equal(name, st_str_of(kind->name)))
        return true;

    for (struct st_str rest = st_str_of(kind->signs); rest.n > 0;)
        if (has_all(directory, st_take_until(&rest, ' ')))
            return true;
    return false;
}

static const struct client_folder *client_folder_at(const char *directory)
{
    for (size_t i = 0; i < sizeof client_folders / sizeof *client_folders; i++)
        if (is_of_kind(directory, &client_folders[i]))
            return &client_folders[i];
    return NULL;
}

const char *st_machine_local_reason(const char *root, const char *path)
{
    const char *reason = NULL;
    for (const char *rest = path; reason == NULL && rest[0] != '\0';) {
        struct st_pathname directory = st_path_in(root, "%.*s", (int)(rest - path), path);
        const struct client_folder *folder = client_folder_at(directory.text);
        if (folder != NULL)
            reason = reason_in(folder, rest);

        rest += strcspn(rest, "/");
        rest += rest[0] == '/';
    }
    return reason;
}
