/* folder_owners.c - see api/internal/folder_owners.h. */
#include "api/internal/folder_owners.h"

#include "api/files/list/followed_links.h"
#include "base/os/this_process.h"

#include <fcntl.h>
#include <inttypes.h>

/* --- the register ----------------------------------------------------------------------------- */

static bool find_register(struct st_pathname *out)
{
    struct st_pathname state;
    if (!st_user_state_dir(&state))
        return false;

    *out = st_path_in(state.text, "shared-folders");
    return true;
}

static bool find_entry(const char *root, struct st_pathname *out)
{
    struct st_pathname folder;
    if (!find_register(&folder))
        return false;

    *out = st_path_in(folder.text, "%016" PRIx64, st_checksum(root, strlen(root)));
    return true;
}

void st_shared_folder_register(const char *root)
{
    struct st_pathname link;
    if (find_entry(root, &link) && !st_is_link(link.text) &&
        st_directory_make_above(link.text, 0700))
        (void)st_link_make(link.text, root);
}

uint64_t st_shared_folder_since_ms(const char *root)
{
    struct st_pathname link;
    struct st_file_stamp stamp;
    bool is_registered =
        find_entry(root, &link) && st_file_stamp_at(AT_FDCWD, link.text, &stamp) == ST_TYPE_LINK;
    return is_registered ? (uint64_t)stamp.mtime_ns / ST_NS_PER_MS : UINT64_MAX;
}

struct register_walk {
    struct st_pathname folder;
    void (*visit)(void *arg, const char *root);
    void *arg;
};

/* A folder may be away for a while, as on a disk that is not mounted. So its link stays. */
static int visit_if_shared(void *arg, const char *name)
{
    struct register_walk *walk = arg;
    char root[ST_PATH_SIZE], real[ST_PATH_SIZE], state[ST_PATH_SIZE];
    struct st_fault ignored;
    bool is_there = st_link_read(st_path_in(walk->folder.text, "%s", name).text, root) &&
                    st_real_path(root, real) && strcmp(root, real) == 0;
    if (!is_there)
        return 0;

    bool is_shared =
        st_root_has_links(root) || (st_find_state(root, false, state, &ignored) == ST_OK &&
                                    st_exists(st_path_in(state, ST_SHARE_FILE).text));
    if (is_shared)
        walk->visit(walk->arg, root);
    return 0;
}

void st_shared_folders_each(void (*visit)(void *arg, const char *root), void *arg)
{
    struct register_walk walk = {.visit = visit, .arg = arg};
    if (find_register(&walk.folder))
        (void)st_env_posix()->list(NULL, walk.folder.text, visit_if_shared, &walk);
}

/* --- owners ----------------------------------------------------------------------------------- */

#define NEVER INT64_MAX

struct claim_search {
    const char *root, *target;
    int64_t since_ns;
};

/* A link that is listed but missing is about to be made, so it counts as the newest. */
static void note_claim(void *arg, const struct st_followed_link *link)
{
    struct claim_search *search = arg;
    struct st_file_stamp stamp;
    if (strcmp(link->target, search->target) != 0 ||
        st_repository_excepts(search->root, link->name))
        return;

    struct st_pathname path = st_path_in(search->root, "%s", link->name);
    bool is_made = st_file_stamp_at(AT_FDCWD, path.text, &stamp) == ST_TYPE_LINK;
    search->since_ns = is_made ? stamp.mtime_ns : NEVER - 1;
}

static int64_t claimed_since_ns(const char *root, const char *target)
{
    struct claim_search search = {root, target, NEVER};
    st_followed_links_each(root, note_claim, &search);
    return search.since_ns;
}

struct owner_search {
    const char *target;
    struct st_pathname owner;
    int64_t since_ns;
};

/* Both workspaces must come to the same answer, so the path decides a tie. */
static void note_if_older(void *arg, const char *root)
{
    struct owner_search *search = arg;
    int64_t since_ns = claimed_since_ns(root, search->target);
    bool wins_tie = since_ns == search->since_ns && strcmp(root, search->owner.text) < 0;
    if (since_ns == NEVER || (since_ns >= search->since_ns && !wins_tie))
        return;

    search->owner = st_path_in("", "%s", root + 1);
    search->since_ns = since_ns;
}

bool st_folder_has_other_owner(const char *root, const char *target, struct st_pathname *owner)
{
    struct owner_search search = {.target = target,
                                  .owner = st_path_in("", "%s", root + 1),
                                  .since_ns = claimed_since_ns(root, target)};
    st_shared_folders_each(note_if_older, &search);
    *owner = search.owner;
    return strcmp(owner->text, root) != 0;
}

struct linker_search {
    struct st_str name;
    struct st_pathname *root;
};

static void note_if_linked(void *arg, const char *root)
{
    struct linker_search *search = arg;
    if (st_is_link(st_path_in(root, "%.*s", (int)search->name.n, search->name.p).text))
        *search->root = st_path_in("", "%s", root + 1);
}

bool st_linked_path_has_owner(const char *path, struct st_pathname *owner)
{
    struct linker_search search = {st_link_name_within(path), owner};
    owner->text[0] = '\0';
    st_shared_folders_each(note_if_linked, &search);
    return owner->text[0] != '\0';
}

int st_owned_folders_yield(strata *s)
{
    if (!st_files_have_links(s))
        return STRATA_OK;

    static const char *const links[] = {ST_LINKED "codex", ST_LINKED "agents", NULL};
    st_shared_folder_register(s->files->root);
    int code = STRATA_OK;
    for (const char *const *link = links; code == STRATA_OK && *link != NULL; link++) {
        const char *target = st_followed_target(s, *link);
        struct st_pathname owner;
        if (target == NULL || !st_folder_has_other_owner(s->files->root, target, &owner))
            continue;

        st_lib_notice(s, ST_OTHER_OWNER "; nothing is deleted", target, owner.text);
        code = st_followed_link_remove(s, *link);
    }
    return code;
}
