/*
 * new_owners.c - the question about the memory of projects whose owner the user has not agreed to.
 *
 * Nothing is stored for it. The notes of the clones tell which projects there are, and such a one has no link. A project
 * without memory has nothing that could leave, so it raises no question.
 */
#include "api/files/commands/new_owners.h"

#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "api/files/update/memory_folders.h"
#include "api/internal/privacy_questions.h"
#include "base/git/git_layout.h"

#include <errno.h>
#include <stdio.h>

/* --- the projects that wait ------------------------------------------------------------------- */

struct waiting_search {
    strata *s;
    struct st_buf *found; /* the slug and the name of each, both with a NUL */
};

static struct st_pathname memory_of(const char *root, const char *slug)
{
    return st_path_in(root, "projects/%s/memory", slug);
}

static bool stays_anyway(strata *s, const struct st_clone_note *note)
{
    const char *root = s->files->root;
    return st_exists(st_memory_state_file(root, ST_MEMORY_DOUBTS, note->slug).text) ||
           st_memory_folder_is_excepted(root, note->slug, note->name) ||
           st_path_is_of_local_project(s, st_path_in(ST_LINKED "memory", "%s", note->name).text) ||
           st_memory_folder_is_ignored(s, memory_of(root, note->slug).text, note->name);
}

static int add_if_waiting(void *arg, const char *key)
{
    struct waiting_search *search = arg;
    const char *root = search->s->files->root;
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_clone_note note;
    if (!st_clone_note_read(&texts, root, key, &note) || strcmp(note.slug, key) != 0)
        return 0;
    if (st_memory_folder_is_linked(root, note.slug, note.name) ||
        st_project_owner_is_agreed(root, note.name))
        return 0;

    if (st_tree_measure(memory_of(root, note.slug).text, 0).count > 0 &&
        !stays_anyway(search->s, &note)) {
        st_buf_add_item(search->found, st_str_of(note.slug));
        st_buf_add_item(search->found, st_str_of(note.name));
    }
    return 0;
}

static void list_waiting(strata *s, struct st_buf *out)
{
    if (st_files_find(s) && st_files_have_links(s))
        (void)st_env_posix()->list(NULL, st_git_own_file(s->files->root, ST_MEMORY_CLONES).text,
                                   add_if_waiting, &(struct waiting_search){s, out});
}

/* As --except takes it. The owner of local repositories keeps its plus signs, since a path would mean a folder of clones. */
static struct st_pathname place_of(struct st_str owner)
{
    struct st_pathname place;
    (void)snprintf(place.text, sizeof place.text, "%.*s", (int)owner.n, owner.p);
    for (char *plus = place.text; place.text[0] != '+' && (plus = strchr(plus, '+')) != NULL;)
        *plus = '/';
    return place;
}

void st_new_owner_each(strata *s, st_privacy_question_visit *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf waiting = st_buf_new();
    list_waiting(s, &waiting);
    for (struct st_str rest = st_buf_str(&waiting); rest.n > 0;) {
        const char *slug = st_take_until(&rest, '\0').p;
        struct st_str owner = st_project_owner(st_take_until(&rest, '\0'));
        struct st_file_info info = {0};
        (void)st_env_posix()->stat(NULL, memory_of(s->files->root, slug).text, &info);

        struct st_pathname place = place_of(owner),
                           folder = st_path_in("projects", "%s/memory/", slug);
        struct st_pathname operand =
            st_path_in(s->files->root, ST_LINKED_MEMORY "%.*s", (int)owner.n, owner.p);
        uint64_t since_ns = info.birth_ns != 0 ? info.birth_ns : info.changed_ns;
        visit(arg, &(struct st_privacy_question){place.text, operand.text, folder.text,
                                                 since_ns / ST_NS_PER_MS, .is_held = true});
    }
}

/* --- the answers ------------------------------------------------------------------------------ */

static int cannot_store(strata *s)
{
    return st_lib_fail_system(s, -errno, "write to", st_git_own_file(s->files->root, "info").text);
}

/* Each project that waits asks for its link again, and those of this owner now get it. */
static int agree(strata *s, struct st_str owner, struct st_str waiting)
{
    const char *root = s->files->root;
    bool is_stored = st_project_owner_agree(root, owner);
    while (is_stored && waiting.n > 0) {
        const char *slug = st_take_until(&waiting, '\0').p, *name = st_take_until(&waiting, '\0').p;
        is_stored = st_memory_folder_request(root, slug, name, name);
    }
    return is_stored ? st_memory_folders_follow(s) : cannot_store(s);
}

static int except(strata *s, struct st_str owner)
{
    ST_AUTO(st_buf_release) struct st_buf rules = st_buf_new();
    struct st_pathname place = place_of(owner);
    st_project_rules_read(s->files->root, &rules);
    size_t stored_size = rules.n;
    st_project_rule_add(&rules, (struct st_project_rule){.place = st_str_of(place.text)});
    return st_project_rules_store(s->files->root, &rules, stored_size) ? STRATA_OK
                                                                       : cannot_store(s);
}

int st_new_owner_answer(strata *s, const char *path, bool agrees, bool *is_answer)
{
    ST_AUTO(st_buf_release) struct st_buf waiting = st_buf_new();
    struct st_str owner = st_str_of(path);
    if (st_take_text(&owner, ST_LINKED_MEMORY))
        list_waiting(s, &waiting);

    *is_answer = false;
    for (struct st_str rest = st_buf_str(&waiting); rest.n > 0;) {
        (void)st_take_until(&rest, '\0');
        *is_answer |= st_str_equal(st_project_owner(st_take_until(&rest, '\0')), owner);
    }
    if (!*is_answer)
        return STRATA_OK;
    return agrees ? agree(s, owner, st_buf_str(&waiting)) : except(s, owner);
}

int st_new_owners_agree_to_all(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf waiting = st_buf_new();
    list_waiting(s, &waiting);
    st_lib_notice(s,
                  "the memory of later projects is shared without a question, whoever owns them");
    return agree(s, ST_STR(ST_ALL_OWNERS), st_buf_str(&waiting));
}
