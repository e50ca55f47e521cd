/*
 * folder_signs.c - tells what a folder is from the files in it: a repository, a client's home, and so on.
 *
 * Taking a workspace for a client's home would keep all of it local. So a home is the folder where the client
 * looks for it, or has several of its files and none of a workspace. Mere hints count only before it is shared.
 */
#include "api/files/clients/folder_signs.h"

#include "api/files/list/followed_links.h"
#include "api/internal/front_sharing.h"
#include "base/util/hash_map.h"

#include <stdio.h>
#include <stdlib.h>

/* No client keeps these at the top of its home. */
#define WORKSPACE_FILES "MEMORY.md IDENTITY.md USER.md"

static const struct folder_kind {
    unsigned sign;
    const char *proofs; /* each word lists files, with + between them, that prove the kind */
} kinds[] = {
    {ST_IS_REPOSITORY, .proofs = ".git"},
    {ST_IS_WORKSPACE, .proofs = ".strata"},
    {ST_IS_PYTHON_ENVIRONMENT, .proofs = "pyvenv.cfg"},
    {ST_IS_HOOK, .proofs = "HOOK.md HOOK.yaml openclaw.plugin.json"},
    {ST_HAS_IGNORE_FILE, .proofs = ".gitignore"},
    {ST_IS_AGENT_WORKSPACE, .proofs = "SOUL.md IDENTITY.md ../openclaw.json"},
};
#define KINDS_END (kinds + sizeof kinds / sizeof *kinds)

struct sign_search {
    const char *directory;
    struct st_str pattern, below;
    bool is_found;
};

static bool has_path(const char *directory, struct st_str path);

static int note_match(void *arg, const char *name)
{
    struct sign_search *search = arg;
    if (!search->is_found && st_name_matches(search->pattern, st_str_of(name), true))
        search->is_found = has_path(st_path_in(search->directory, "%s", name).text, search->below);
    return 0;
}

/* Each name of the path may have a `*`. */
static bool has_path(const char *directory, struct st_str path)
{
    if (path.n == 0)
        return st_exists(directory);

    struct st_str name = st_take_until(&path, '/');
    if (memchr(name.p, '*', name.n) == NULL)
        return has_path(st_path_in(directory, "%.*s", (int)name.n, name.p).text, path);

    struct sign_search search = {directory, name, path, false};
    (void)st_env_posix()->list(st_env_posix()->ctx, directory, note_match, &search);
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

static struct st_str without_final_slash(const char *path)
{
    return st_text_through(st_str_of(path), st_text_trim(st_str_of(path), "/"));
}

/* The directory need not exist. */
static bool is_one_of_places(const char *directory, const char *places)
{
    for (struct st_str rest = st_str_of(places); rest.n > 0;) {
        struct st_str below = st_take_until(&rest, ' '), name = st_take_until(&below, '/');
        char variable[32];
        snprintf(variable, sizeof variable, "%.*s", (int)name.n, name.p);
        const char *value = getenv(variable);
        if (value == NULL || value[0] != '/')
            continue;

        struct st_pathname place = st_path_in(value, "%.*s", (int)below.n, below.p);
        if (st_str_equal(without_final_slash(place.text), without_final_slash(directory)) ||
            st_is_same_file(place.text, directory))
            return true;
    }
    return false;
}

enum st_client_home st_client_home_by_place(const char *directory, enum st_client_home decided)
{
    for (enum st_client_home home = ST_HOME_FIRST; decided < ST_HOME_FIRST && home < ST_HOME_KINDS;
         home++)
        if (is_one_of_places(directory, st_home_rows[home].places))
            return home;
    return decided;
}

static unsigned signs_of_client(enum st_client_home client, bool is_home)
{
    return (unsigned)client << ST_CLIENT_SHIFT | (is_home ? ST_IS_CLIENT_HOME : 0);
}

/* 0.9.0 knew only three clients, and no places. So a place or a proof overrules ST_HOME_NONE. */
static unsigned find_client(const char *directory, enum st_client_home decided)
{
    decided = st_client_home_by_place(directory, decided);
    if (decided >= ST_HOME_FIRST)
        return signs_of_client(decided, true);

    bool may_guess = decided == ST_HOME_UNDECIDED;
    for (enum st_client_home client = ST_HOME_FIRST; client < ST_HOME_KINDS; client++) {
        const struct st_home_row *row = &st_home_rows[client];
        if (may_guess && row->usual_name != NULL &&
            st_name_matches(st_str_of(row->usual_name), without_final_slash(directory), true))
            return signs_of_client(client, true);
        if (has_a_proof(directory, row->proofs))
            return signs_of_client(client, !has_a_proof(directory, WORKSPACE_FILES));
        if (has_a_proof(directory, row->hints))
            return signs_of_client(
                client, may_guess && !has_a_proof(directory, WORKSPACE_FILES " AGENTS.md"));
    }
    return 0;
}

unsigned st_signs_at(const char *directory, unsigned wanted)
{
    unsigned signs = 0;
    if ((wanted & ST_CLIENT_BITS) != 0)
        signs = find_client(directory, ST_HOME_NONE) & ST_CLIENT_BITS;
    for (const struct folder_kind *kind = kinds; kind < KINDS_END; kind++)
        if ((kind->sign & wanted) != 0 && has_a_proof(directory, kind->proofs))
            signs |= kind->sign;
    return signs;
}

enum st_client_home st_client_home_at(const char *directory, enum st_client_home decided)
{
    unsigned signs = find_client(directory, decided);
    return (signs & ST_IS_CLIENT_HOME) != 0 ? (signs & ST_CLIENT_BITS) >> ST_CLIENT_SHIFT
                                            : ST_HOME_NONE;
}

unsigned st_client_signs_at(const char *directory, enum st_client_home decided)
{
    unsigned signs = find_client(directory, decided);
    return (signs & ST_IS_CLIENT_HOME) != 0 ? signs
                                            : signs | st_signs_at(directory, ST_IS_AGENT_WORKSPACE);
}

static bool is_skills_of_home(strata *s, const char *directory)
{
    if (is_one_of_places(directory, "HOME/.claude/skills CLAUDE_CONFIG_DIR/skills"))
        return true;
    if (!st_str_equal(st_name_of_path(directory), ST_STR("skills")))
        return false;

    unsigned above = st_signs_at(st_path_in(directory, "..").text, ST_CLIENT_BITS);
    return st_files_have_links(s) || st_home_rows[above >> ST_CLIENT_SHIFT].downloads != NULL;
}

unsigned st_client_signs_under(strata *s, const struct st_file_entry *rule, const char *folder)
{
    if (rule->scope != ST_SCOPE_DIRECTORY)
        return 0;

    if (folder[0] == '\0' && st_files_have_links(s))
        return signs_of_client(ST_HOME_CLAUDE_CODE, true) | ST_HAS_LINKED_HOMES;

    struct st_pathname directory = st_path_in(s->files->root, "%s", folder);
    bool is_top = folder[0] == '\0' || strcmp(folder, rule->path) == 0;
    if (is_top && is_skills_of_home(s, directory.text))
        return ST_SKILLS_SIGNS;

    enum st_client_home decided = is_top ? rule->directory.home : ST_HOME_UNDECIDED;
    if (rule->is_whole)
        return st_client_signs_at(directory.text, decided);

    /* Without `--all`, a project's .claude/ is an ordinary directory. So only a certain home counts. */
    unsigned signs = find_client(directory.text, decided >= ST_HOME_FIRST ? decided : ST_HOME_NONE);
    return (signs & ST_IS_CLIENT_HOME) != 0 ? signs : 0;
}

struct signs_below {
    const char *root;
    struct st_map *known; /* by folder: its signs plus one */
};

static unsigned look_below(void *arg, struct st_str path, unsigned wanted)
{
    const struct signs_below *below = arg;
    if ((wanted & ST_FOLDER_SIGNS) == 0)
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
