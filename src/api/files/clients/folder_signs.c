/*
 * folder_signs.c - tells what a folder is from the files in it: a repository, a client's home, and so on.
 *
 * Taking a workspace for a client's home would keep all of it local. So no single file is a sign of a home.
 * And a folder is no home if it also has a workspace's files, or got the signs after it was shared.
 */
#include "api/files/clients/folder_signs.h"

#include "api/internal/front_sharing.h"
#include "base/util/hash_map.h"

/* No client keeps these at the top of its home. */
#define WORKSPACE_FILES "MEMORY.md AGENTS.md IDENTITY.md USER.md"

static const struct folder_kind {
    unsigned sign;
    const char *proofs; /* each word lists files, with + between them, that prove the kind */
    const char
        *usual_name; /* of a home. A new installation may have nothing else that proves it. */
    enum st_client_home home;
} kinds[] = {
    {ST_IS_REPOSITORY, .proofs = ".git"},
    {ST_IS_WORKSPACE, .proofs = ".strata"},
    {ST_IS_PYTHON_ENVIRONMENT, .proofs = "pyvenv.cfg"},
    {ST_IS_HOOK, .proofs = "HOOK.md HOOK.yaml openclaw.plugin.json"},
    {ST_HAS_IGNORE_FILE, .proofs = ".gitignore"},
    {ST_IS_OF_OPENCLAW,
     "openclaw.json+agents/main openclaw.json+workspace/AGENTS.md "
     "openclaw.json+workspace/SOUL.md openclaw.json+workspace/MEMORY.md",
     "*/.openclaw", ST_HOME_OPENCLAW},
    {ST_IS_OF_HERMES,
     "config.yaml+memories/MEMORY.md config.yaml+memories/USER.md "
     "config.yaml+state.db+memories config.yaml+state.db+sessions",
     "*/.hermes", ST_HOME_HERMES},
    {ST_IS_OF_CLAUDE_CODE,
     "settings.json+projects/-* history.jsonl+projects/-* sessions+projects/-* "
     ".claude.json+projects/-* projects+shell-snapshots projects+history.jsonl+settings.json",
     "*/.claude", ST_HOME_CLAUDE_CODE},
    {ST_IS_AGENT_WORKSPACE, .proofs = "SOUL.md IDENTITY.md ../openclaw.json"},
};
#define KINDS_END (kinds + sizeof kinds / sizeof *kinds)

struct sign_search {
    struct st_str pattern;
    bool is_found;
};

static int note_match(void *arg, const char *name)
{
    struct sign_search *search = arg;
    search->is_found |= st_name_matches(search->pattern, st_str_of(name), true);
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

static bool has_a_proof(const char *directory, const char *proofs)
{
    for (struct st_str rest = st_str_of(proofs); rest.n > 0;)
        if (has_all(directory, st_take_until(&rest, ' ')))
            return true;
    return false;
}

unsigned st_signs_at(const char *directory, unsigned wanted)
{
    unsigned signs = 0;
    for (const struct folder_kind *kind = kinds; kind < KINDS_END; kind++)
        if ((kind->sign & wanted) != 0 && has_a_proof(directory, kind->proofs))
            signs |= kind->sign;
    return signs;
}

enum st_client_home st_client_home_at(const char *directory, unsigned signs)
{
    struct st_str path = st_text_trim(st_str_of(directory), "/");
    path = st_text_through(st_str_of(directory), path);
    for (const struct folder_kind *kind = kinds; kind < KINDS_END; kind++)
        if (kind->usual_name != NULL && st_name_matches(st_str_of(kind->usual_name), path, true))
            return kind->home;

    for (const struct folder_kind *kind = kinds; kind < KINDS_END; kind++)
        if (kind->usual_name != NULL && (signs & kind->sign) != 0)
            return has_a_proof(directory, WORKSPACE_FILES) ? ST_HOME_NONE : kind->home;
    return ST_HOME_NONE;
}

unsigned st_client_signs_at(const char *directory, enum st_client_home home)
{
    unsigned signs = st_signs_at(directory, ST_CLIENT_SIGNS);
    if (home == ST_HOME_UNDECIDED)
        home = st_client_home_at(directory, signs);

    for (const struct folder_kind *kind = kinds; kind < KINDS_END; kind++)
        if (kind->home == home)
            return kind->sign | ST_IS_CLIENT_HOME;
    return signs;
}

struct signs_below {
    const char *root;
    struct st_map *known; /* by folder: its signs plus one */
};

static unsigned look_below(void *arg, struct st_str path, unsigned wanted)
{
    const struct signs_below *below = arg;
    if ((wanted & ST_CLIENT_SIGNS) == 0)
        return 0;

    size_t *known = st_map_at(below->known, 0, path);
    if (*known == 0 || below->known->failed) {
        struct st_pathname folder = st_path_in(below->root, "%.*s", (int)path.n, path.p);
        *known = 1 + (size_t)st_client_signs_at(folder.text, ST_HOME_UNDECIDED);
    }
    return (unsigned)(*known - 1);
}

const char *st_machine_local_reason_cached(const char *root, const char *path, struct st_map *homes)
{
    struct signs_below below = {root, homes};
    return st_client_folder_reason(&(struct st_file_question){
        ST_TAKEN_BY_WHOLE_DIRECTORY, path, .look_up = look_below, .arg = &below});
}

const char *st_machine_local_reason(const char *root, const char *path)
{
    struct st_map homes = {0};
    const char *reason = st_machine_local_reason_cached(root, path, &homes);
    (void)st_map_release(&homes);
    return reason;
}
