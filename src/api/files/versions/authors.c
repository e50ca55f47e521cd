/*
 * authors.c - who stands behind the changes that have only the name of their worktree.
 *
 * Without a hook, a save is recorded under the name of the directory, which is the same in most clones.
 * So the entity AUTHORS has a set for each replica, named after its id. A member is "NUMBER WORKTREE USER":
 * from its time on, that Git user worked there. The number keeps a returning user's members apart.
 * A linked worktree is named after its agent or task, so only the main one writes members.
 * The dashboard acts under the login name. So its first action adds a member with that name as WORKTREE.
 *
 * A tool call, a claim or a command can also show which agent has saved a file. That is no proof, so the header of
 * the save names this *presumed writer* only for display. Merges and guesses use the record's agent.
 * A deletion has no header, so its record has that name as its agent.
 */
#include "api/files/versions/authors.h"

#include "api/files/versions/saves.h"
#include "api/internal/people.h"
#include "api/internal/taking_back.h"

#include <stdio.h>
#include <stdlib.h>

struct st_change_origin st_change_origin(const char *agent, const char *replica, const char *id,
                                         uint64_t time_ms)
{
    struct st_change_origin origin = {.time_ms = time_ms};
    snprintf(origin.agent, sizeof origin.agent, "%s", agent);
    snprintf(origin.replica, sizeof origin.replica, "%s", replica);
    if (strlen(id) < 16 || !st_parse_hex64(id, &origin.replica_id))
        origin.replica_id = 0;
    return origin;
}

struct st_change_origin st_change_origin_at(strata *s, struct st_str agent, uint64_t replica,
                                            uint64_t time_ms)
{
    struct st_change_origin origin = {.replica_id = replica, .time_ms = time_ms};
    snprintf(origin.agent, sizeof origin.agent, "%.*s", (int)agent.n, agent.n > 0 ? agent.p : "");
    snprintf(origin.replica, sizeof origin.replica, "%s", st_lib_replica_name(s, replica));
    return origin;
}

bool st_workspace_has_peers(strata *s)
{
    ST_ENTER_OR(s, false);
    return st_lib_knows_replica(s, NULL);
}

/* --- selecting -------------------------------------------------------------------------------- */

bool st_is_machine_name(strata *s, const char *name)
{
    ST_ENTER_OR(s, false);
    return st_lib_knows_replica(s, name);
}

/* A session is CLIENT-NUMBER, and its sub-agent SESSION.NUMBER. */
static bool is_or_belongs_to(const char *author, struct st_str name)
{
    if (author == NULL || name.n == 0 || !st_text_has_prefix(st_str_of(author), name))
        return false;

    const char *rest = author + name.n;
    bool is_part = rest[0] == '.' || (rest[0] == '-' && st_is_client_name(name));
    return rest[0] == '\0' || (is_part && rest[1] >= '0' && rest[1] <= '9');
}

bool st_author_fits(const char *by, const char *agent, const char *author, const char *replica)
{
    if (by == NULL || strcmp(by, replica) == 0)
        return true;

    /* A Git user may have an @ in the name, so only that of this machine counts. */
    struct st_str name = st_str_of(by);
    const char *at = strrchr(by, '@');
    if (at != NULL && strcmp(at + 1, replica) == 0)
        name.n = (size_t)(at - by);
    return at == by ? name.n == 0 : is_or_belongs_to(agent, name) || is_or_belongs_to(author, name);
}

/* --- reading ---------------------------------------------------------------------------------- */

struct users_reading {
    strata *s;
    struct st_git_users *users;
};

static enum st_code take_set(void *arg, const struct st_attribute *set)
{
    struct users_reading *reading = arg;
    struct st_git_users *users = reading->users;
    if (!st_grow(&users->list, &users->cap, users->count + set->count, sizeof *users->list))
        return ST_NO_MEMORY;

    for (const struct st_item *item = set->items; item < set->items + set->count; item++) {
        if (item->kind != ST_ITEM_MEMBER)
            continue;

        struct st_str rest = item->value;
        (void)st_take_until(&rest, ' ');
        struct st_str worktree = st_take_until(&rest, ' ');
        struct st_str name = st_text_cut(rest, ST_GIT_USER_SIZE_MAX);

        struct st_git_user *user = &users->list[users->count++];
        user->since =
            st_change_origin_at(reading->s, worktree, item->dot.writer.replica, item->time.ms);
        snprintf(user->name, sizeof user->name, "%.*s", (int)name.n, name.n > 0 ? name.p : "");
    }
    return ST_OK;
}

int st_git_users_read(strata *s, struct st_git_users *out)
{
    ST_ENTER(s);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    return st_lib_end_with(s, st_attribute_each(st_index_kv(s->index), ST_STR(ST_AUTHORS_ENTITY),
                                                ST_STR(""), ST_STR(""), &s->read, take_set,
                                                &(struct users_reading){s, out}));
}

void st_git_users_release(struct st_git_users *users)
{
    free(users->list);
    *users = (struct st_git_users){0};
}

const struct st_git_user *st_git_users_find(const struct st_git_users *users,
                                            const struct st_change_origin *origin, bool by_id)
{
    const struct st_git_user *first = NULL, *last = NULL;
    for (size_t i = 0; i < users->count; i++) {
        const struct st_git_user *user = &users->list[i];
        const struct st_change_origin *since = &user->since;
        bool is_there = strcmp(since->agent, origin->agent) == 0 &&
                        strcmp(since->replica, origin->replica) == 0 &&
                        (!by_id || since->replica_id == origin->replica_id);
        if (!is_there)
            continue;

        if (first == NULL || since->time_ms < first->since.time_ms)
            first = user;
        bool is_later = last == NULL || since->time_ms > last->since.time_ms;
        if (is_later && since->time_ms <= origin->time_ms)
            last = user;
    }
    return last != NULL ? last : first;
}

/* The author of an imported commit is stored with dashes for spaces. */
static const struct st_git_user *find_commit_author(const struct st_git_users *users,
                                                    const char *stored)
{
    for (size_t i = 0; i < users->count && strchr(stored, '-') != NULL; i++) {
        struct st_git_user dashed = users->list[i];
        for (char *space = strchr(dashed.name, ' '); space != NULL; space = strchr(space, ' '))
            *space = '-';
        if (strcmp(dashed.name, stored) == 0)
            return &users->list[i];
    }
    return NULL;
}

const char *st_git_user_of(const struct st_git_users *users, const struct st_change_origin *origin)
{
    struct st_change_origin shown = *origin;
    const char *writer = origin->writer[0] != '\0' ? origin->writer : NULL;
    if (writer != NULL)
        strcpy(shown.agent, writer);

    /* Two replicas may have one name. But the version of a conflict has only the name. */
    const struct st_git_user *user = st_git_users_find(users, &shown, true);
    if (user == NULL)
        user = st_git_users_find(users, &shown, false);
    if (user == NULL)
        user = find_commit_author(users, shown.agent);
    return user != NULL && user->name[0] != '\0' ? user->name : writer;
}

int st_people_each(strata *s,
                   void (*visit)(void *arg, const char *agent, const char *replica,
                                 const char *user),
                   void *arg)
{
    ST_AUTO(st_git_users_release) struct st_git_users users = {0};
    int code = st_git_users_read(s, &users);
    for (size_t i = 0; i < users.count; i++) {
        const struct st_git_user *user = &users.list[i];
        struct st_change_origin now = user->since;
        now.time_ms = UINT64_MAX;
        if (user->name[0] != '\0' && st_git_users_find(&users, &now, false) == user)
            visit(arg, now.agent, now.replica, user->name);
    }
    return code;
}

/* --- presumed writers ------------------------------------------------------------------------- */

bool st_file_presumed_writer(strata *s, const char *path, uint64_t time_ms,
                             char out[STRATA_AGENT_SIZE_MAX + 1])
{
    ST_ENTER_OR(s, false);
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(&t, UINT64_MAX);
    out[0] = '\0';
    for (size_t age = 0; age < ST_SAVES_SEARCHED_MAX && st_saves_reach(&h, age); age++) {
        const struct st_save *save = st_saves_get(&h, age);
        if (save->time.ms == time_ms) {
            strcpy(out, save->header.presumed_writer);
            break;
        }
    }
    st_lib_end(s);
    return out[0] != '\0';
}
