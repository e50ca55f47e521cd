/* skill_links.c - see skill_links.h. */
#include "api/files/rules/skill_links.h"

#include "api/files/list/followed_links.h"
#include "api/files/rules/left_out.h"
#include "api/files/rules/private_files.h"
#include "engine/eventual/tracked_text_presence.h"

#include <errno.h>
#include <inttypes.h>

#define ENTITY ST_SKILL_LINKS_ENTITY
#define AGENTS ST_LINKED "agents"
#define SKILLS AGENTS "/skills"

static const struct skills_folder {
    const char *client, *path;
} folders[] = {{"claude", "skills"}, {"codex", ST_LINKED "codex/skills"}};
#define FOLDERS_END (folders + sizeof folders / sizeof *folders)

/* --- one link --------------------------------------------------------------------------------- */

/* The skill may be gone, so only the part before skills/NAME is resolved. */
static bool leads_to_skill(strata *s, const char *folder, const char *name, const char *target)
{
    struct st_pathname full =
        st_path_in(target[0] == '/' ? "" : st_place_of(s, folder).text, "%s", target);
    struct st_str rest = st_text_trim(st_str_of(full.text), "/");
    if (!st_str_equal(st_take_last(&rest, '/'), st_str_of(name)) ||
        !st_str_equal(st_take_last(&rest, '/'), ST_STR("skills")))
        return false;

    char real[ST_PATH_SIZE];
    struct st_pathname shared;
    return st_real_path(st_path_in("", "%.*s", (int)rest.n, rest.p).text, real) &&
           st_linked_path_of(s, real, &shared) && strcmp(shared.text, AGENTS) == 0;
}

bool st_path_is_skill_link(strata *s, const char *path)
{
    char target[ST_PATH_SIZE];
    struct st_str parent = st_str_of(path), name = st_take_last(&parent, '/');
    for (const struct skills_folder *folder = folders; folder < FOLDERS_END; folder++)
        if (st_str_equal(parent, st_str_of(folder->path)))
            return st_link_read(st_place_of(s, path).text, target) &&
                   leads_to_skill(s, folder->path, name.p, target);
    return false;
}

/* The name of a private skill must stay here, and a received name must not be a path. */
static bool is_shared_skill(strata *s, const char *name)
{
    const struct st_file_entry *e = st_files_entry(s, st_path_in(SKILLS, "%s/SKILL.md", name).text);
    return e != NULL && e->content != 0 && !e->is_dropped && strchr(name, '/') == NULL;
}

/* False if anything is in the way. As with the installer, the link is relative if the home is the usual one. */
static bool make_link(strata *s, const char *folder, const char *name)
{
    struct st_pathname path = st_path_in(folder, "%s", name);
    struct st_pathname skill = st_place_of(s, st_path_in(SKILLS, "%s", name).text);
    if (!st_is_directory(skill.text) || st_files_make_parents(s, path.text) != STRATA_OK)
        return false;

    struct st_pathname target = st_path_in("../../.agents/skills", "%s", name);
    if (!leads_to_skill(s, folder, name, target.text))
        target = skill;
    return st_link_make(st_place_of(s, path.text).text, target.text);
}

/* --- merging ---------------------------------------------------------------------------------- */

/* Where a name is. */
enum { ON_DISK = 1, IN_RECORDS = 2, IN_BASE = 4 };

/* Makes or removes the link, and returns where its name belongs now. */
static size_t merge_link(strata *s, const char *folder, const char *name, size_t places)
{
    struct st_pathname path = st_path_in(folder, "%s", name);
    if (!st_path_is_skill_link(s, path.text))
        places &= ~(size_t)ON_DISK;
    if (places == 0 || places == (ON_DISK | IN_RECORDS | IN_BASE))
        return places;
    if (st_path_is_excepted(s, path.text))
        return places & IN_RECORDS;

    /* The set is about to change. The review of removals has to see that, even after a crash. */
    if (places == (IN_BASE | IN_RECORDS) || (places == ON_DISK && is_shared_skill(s, name)))
        st_files_busy(s);

    switch (places) {
    case ON_DISK:
    case ON_DISK | IN_RECORDS:
        return is_shared_skill(s, name) ? IN_RECORDS | IN_BASE : places;
    case IN_RECORDS:
        return is_shared_skill(s, name) && make_link(s, folder, name) ? places | IN_BASE : places;
    case IN_BASE | ON_DISK:
        return st_file_remove(st_place_of(s, path.text).text) ? 0 : places;
    default:
        return 0;
    }
}

static int add_name(void *names, const char *name)
{
    if (name[0] != '.')
        st_buf_add_item(names, st_str_of(name));
    return 0;
}

static void note_place(struct st_map *places, struct st_str names, size_t place)
{
    while (names.n > 0)
        *st_map_at(places, 0, st_take_until(&names, '\0')) |= place;
}

static struct st_pathname identity_of(strata *s, const char *place)
{
    return st_path_in("", "%" PRIx64 "-%" PRIx64 "/", st_file_stamp_follow(place).inode,
                      st_file_identity_of(s, place, ST_STR(".")).birth_ns);
}

/* The base is written last, so an interrupted merge can be repeated. */
static int store_base(strata *s, const char *file, const char *place, struct st_str had,
                      struct st_str names)
{
    ST_AUTO(st_buf_release) struct st_buf base = st_buf_new();
    st_buf_add_text(&base, identity_of(s, place).text);
    st_buf_add_str(&base, names);
    if (st_str_equal(had, st_buf_str(&base)))
        return STRATA_OK;

    struct st_fault fault;
    int code = st_files_flush(s);
    st_point(&s->log, "skills.base");
    (void)s->log.env->sync_directory(s->log.env->ctx, place);
    if (code == STRATA_OK &&
        st_file_put(s->log.env, file, st_buf_str(&base), true, &fault) != ST_OK)
        code = st_lib_fault(s, &fault);
    return code;
}

static int merge_folder(strata *s, const struct skills_folder *folder)
{
    ST_AUTO(st_buf_release)
    struct st_buf names = st_buf_new(), set = st_buf_new(), base = st_buf_new();
    struct st_pathname place = st_place_of(s, folder->path);
    int result = s->log.env->list(s->log.env->ctx, place.text, add_name, &names);
    if (result != 0 && result != -ENOENT && result != -ENOTDIR)
        return st_lib_fail_system(s, result, "read", place.text);
    int code = st_set_load(s, ENTITY, folder->client, &set);
    if (code != STRATA_OK)
        return code;

    struct st_pathname file = st_path_in(s->files->home, ST_SKILL_LINKS_BASE "%s", folder->client);
    struct st_fault ignored;
    (void)st_file_get(file.text, ST_FILE_SIZE_MAX, &base, NULL, &ignored);
    struct st_str base_names = st_buf_str(&base);
    struct st_map places = {0};
    if (st_take_text(&base_names, identity_of(s, place.text).text))
        note_place(&places, base_names, IN_BASE);
    note_place(&places, st_buf_str(&names), ON_DISK);
    note_place(&places, st_buf_str(&set), IN_RECORDS);

    ST_AUTO(st_buf_release) struct st_buf new_set = st_buf_new(), new_base = st_buf_new();
    for (size_t i = 0; i < places.count && !places.failed; i++) {
        struct st_str name = places.list[i].text;
        size_t now = merge_link(s, folder->path, name.p, places.list[i].value);
        if ((now & IN_RECORDS) != 0)
            st_buf_add_item(&new_set, name);
        if ((now & IN_BASE) != 0)
            st_buf_add_item(&new_base, name);
    }
    if (!st_map_release(&places) || names.failed || new_set.failed)
        return st_lib_no_memory(s);

    code = st_set_change(s, ENTITY, folder->client, st_buf_str(&set), st_buf_str(&new_set));
    return code == STRATA_OK
               ? store_base(s, file.text, place.text, st_buf_str(&base), st_buf_str(&new_base))
               : code;
}

static bool has_home(strata *s, const char *folder)
{
    const char *home =
        st_path_is_linked(s, folder) ? st_followed_target(s, folder) : s->files->root;
    return st_files_have_links(s) && home != NULL && st_is_directory(home) &&
           st_path_is_in_whole_directory(s, folder);
}

int st_skill_links_update(strata *s)
{
    /* A backup has this file, but not the list of links. So it tells a restored home that it had links. */
    struct st_pathname base = st_path_in(s->files->home, ST_SKILL_LINKS_BASE "claude");
    if (st_files_have_links(s) && s->files->preview == NULL && !st_exists(base.text))
        st_file_create(base.text);

    int code = STRATA_OK;
    for (const struct skills_folder *folder = folders; code == STRATA_OK && folder < FOLDERS_END;
         folder++)
        if (has_home(s, SKILLS) && has_home(s, folder->path) &&
            !st_is_link(st_place_of(s, folder->path).text))
            code = merge_folder(s, folder);
    return code;
}

/* --- removals --------------------------------------------------------------------------------- */

bool st_skill_link_removed_by(const struct st_op *op, struct st_pathname *path)
{
    if (op->kind != ST_OP_REMOVE || !st_str_equal(op->entity, ST_STR(ENTITY)))
        return false;

    for (const struct skills_folder *folder = folders; folder < FOLDERS_END; folder++)
        if (st_str_equal(op->attribute, st_str_of(folder->client))) {
            *path = st_path_in(folder->path, "%.*s", (int)op->value.n, op->value.p);
            return true;
        }
    return false;
}

/* "": the path is in no such folder. */
static const char *client_of(const char *path)
{
    struct st_str parent = st_str_of(path);
    (void)st_take_last(&parent, '/');
    for (const struct skills_folder *folder = folders; folder < FOLDERS_END; folder++)
        if (st_str_equal(parent, st_str_of(folder->path)))
            return folder->client;
    return "";
}

int st_skill_links_beside(strata *s, const char *path, size_t *count, bool *has_it)
{
    ST_AUTO(st_buf_release) struct st_buf set = st_buf_new();
    int code = st_set_load(s, ENTITY, client_of(path), &set);
    *has_it = false;
    *count = 0;
    for (struct st_str rest = st_buf_str(&set); rest.n > 0; ++*count)
        *has_it |= st_str_equal(st_take_until(&rest, '\0'), st_skill_name_of(path));
    return code;
}

int st_skill_link_restore(strata *s, const char *path)
{
    const char *client = client_of(path);
    struct st_str name = st_skill_name_of(path);
    return client[0] != '\0' ? st_set_change(s, ENTITY, client, ST_STR(""), name) : STRATA_OK;
}

/* --- telling ---------------------------------------------------------------------------------- */

void st_skill_links_describe(strata *s, void (*say)(void *arg, const char *text), void *arg)
{
    for (const struct skills_folder *folder = folders; folder < FOLDERS_END; folder++) {
        ST_AUTO(st_buf_release) struct st_buf set = st_buf_new(), lacking = st_buf_new();
        if (has_home(s, folder->path))
            (void)st_set_load(s, ENTITY, folder->client, &set);
        for (struct st_str rest = st_buf_str(&set); rest.n > 0;) {
            const char *name = st_take_until(&rest, '\0').p;
            struct st_pathname path = st_path_in(folder->path, "%s", name);
            struct st_pathname skill = st_place_of(s, st_path_in(SKILLS, "%s", name).text);
            bool is_lacking = st_exists(skill.text) &&
                              !st_is_same_file(st_place_of(s, path.text).text, skill.text);
            if (is_lacking && is_shared_skill(s, name) && !st_path_is_excepted(s, path.text))
                st_buf_printf(&lacking, "%s%s",
                              lacking.n > 0 ? ", " : "no link was made for the skill ", name);
        }
        if (lacking.n == 0)
            continue;

        st_buf_printf(
            &lacking,
            " in %s, because a folder or link of yours is in the way; move that aside, "
            "make the link to %s yourself, or end this warning with `strata track --except`",
            st_place_of(s, folder->path).text, st_place_of(s, SKILLS "/NAME").text);
        say(arg, st_buf_text(&lacking));
    }
}
