/* writers.c - names the writer of a save that has only the name of its worktree. See authors.c. */
#include "api/files/recording/writers.h"

#include "api/coordination/claims.h"
#include "api/files/disk/call_marks.h"
#include "api/files/recording/appending.h"
#include "api/files/versions/authors.h"
#include "api/internal/people.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

/* Asking Git costs a process, so edits of a file that follow each other within this time do not ask. */
#define SAME_USER_MS (60u * 60 * 1000)
/* An agent whose command finds a save within this time has probably made it. */
#define PRESUMED_MS (10u * 60 * 1000)
/* The worktree is locked while Git reads its configuration. */
#define GIT_WAIT_MS 2000

static bool needs_asking(const struct st_tracked *t)
{
    strata *s = t->s;
    const struct st_files *f = s->files;
    if (f->has_asked_git_user || t->ops.count == 0 || f->agent[0] == '\0')
        return false;

    const struct st_edit_origin *latest = &t->now.latest;
    bool follows_own_edit = latest->id.dot.writer.replica == st_log_writer(&s->log).replica &&
                            s->log.env->wall_ms(s->log.env->ctx) < latest->time_ms + SAME_USER_MS;
    bool is_by_worktree = st_str_equal(t->ops.list[t->ops.count - 1].agent, st_str_of(f->agent));
    return is_by_worktree && !follows_own_edit && st_files_is_main_worktree(s);
}

/* False: Git has not answered. */
static bool ask_git(strata *s, char name[ST_GIT_USER_SIZE_MAX + 1])
{
    char line[ST_NAME_SIZE_MAX + 1];
    struct st_fault fault;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_AS_PERSON, s->files->root, &fault);
    git.local_ms = GIT_WAIT_MS;
    enum st_code code = ST_OK;
    if (s->files->git_user != NULL)
        (void)snprintf(line, sizeof line, "%s", s->files->git_user);
    else
        code = st_git_line(&git, ST_GIT_ARGS("config", "user.name"), line, sizeof line);

    bool has_name = code == ST_OK && st_name_check(st_str_of(line)) == ST_OK;
    struct st_str cut = st_text_cut(st_str_of(has_name ? line : ""), ST_GIT_USER_SIZE_MAX);
    snprintf(name, ST_GIT_USER_SIZE_MAX + 1, "%.*s", (int)cut.n, cut.p);
    return code == ST_OK || code == ST_NOT_FOUND;
}

/* Collects an operation if the user is a new one. False: out of memory. */
static bool collect_user(strata *s, const char *agent, struct st_file_ops *ops)
{
    s->files->has_asked_git_user = true;

    char name[ST_GIT_USER_SIZE_MAX + 1];
    ST_AUTO(st_git_users_release) struct st_git_users users = {0};
    if (!ask_git(s, name) || st_git_users_read(s, &users) != STRATA_OK)
        return true;

    uint64_t replica = st_log_writer(&s->log).replica;
    struct st_change_origin now = st_change_origin_at(s, st_str_of(agent), replica, UINT64_MAX);
    const struct st_git_user *known = st_git_users_find(&users, &now, true);
    if (strcmp(known != NULL ? known->name : "", name) == 0)
        return true;

    char set[17], member[sizeof now.agent + sizeof name + 24];
    snprintf(set, sizeof set, "%016" PRIx64, replica);
    snprintf(member, sizeof member, "%zu %s %s", users.count + 1, now.agent, name);
    struct st_op op = {.kind = ST_OP_ADD,
                       .entity = ST_STR(ST_AUTHORS_ENTITY),
                       .attribute = st_str_of(set),
                       .value = st_str_of(member)};
    return st_file_ops_add(ops, st_str_of(agent), &op, NULL, 0);
}

void st_tracked_name_git_user(struct st_tracked *t)
{
    if (needs_asking(t) && !collect_user(t->s, t->s->files->agent, &t->ops))
        t->failed = true;
}

static int record_user(strata *s, const char *agent)
{
    if (agent[0] == '\0' || !st_files_is_main_worktree(s))
        return STRATA_OK;
    if (!st_workspace_has_peers(
            s)) /* a replica can join a workspace only while it has no records */
        return STRATA_OK;

    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    if (!collect_user(s, agent, &ops))
        return st_lib_no_memory(s);
    return ops.count > 0 ? st_files_write(s, &ops) : STRATA_OK;
}

int st_files_name_git_user(strata *s)
{
    return s->files->has_asked_git_user ? STRATA_OK : record_user(s, s->files->agent);
}

int st_people_add_caller(strata *s)
{
    ST_ENTER(s);
    return st_files_find(s) ? record_user(s, s->agent) : STRATA_OK;
}

void st_files_never_presume_caller(strata *s)
{
    ST_ENTER_VOID(s);
    if (st_files_find(s))
        s->files->is_bystander = true;
}

static bool is_claimed_in_worktree(strata *s, const struct st_lease *claim)
{
    char dir[ST_PATH_SIZE], root[STRATA_PATH_SIZE];
    bool is_held_here = st_ledger_may_hold(s->ledger, claim) && st_claims_holds(s, claim);
    return is_held_here && st_leases_directory(s, claim->holder.p, dir) &&
           strata_work_tree(dir, root) && strcmp(root, s->files->root) == 0;
}

/* A job records its saves in its own commands, so its claims tell nothing more. */
static const struct st_leases *read_claims(strata *s)
{
    if (s->is_nested || st_log_is_ephemeral(&s->log) || st_claims_moves(s) == 0)
        return NULL;

    struct st_leases *claims;
    return st_lib_known_claims(s, &claims) == STRATA_OK ? claims : NULL;
}

uint64_t st_time_of_save(const strata *s, const struct st_file_stamp *stamp)
{
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    int64_t saved_ns = stamp->ctime_ns > stamp->mtime_ns ? stamp->ctime_ns : stamp->mtime_ns;
    int64_t age_ns = saved_ns != 0 ? st_clock_ns(ST_CLOCK_WALL) - saved_ns : 0;
    uint64_t age_ms = age_ns > 0 ? (uint64_t)age_ns / ST_NS_PER_MS : 0;
    return age_ms < now_ms ? now_ms - age_ms : now_ms;
}

/* NULL: no agent fits, or several do. The name is lent until the handle reads the claims again. */
static const char *caller_or_holder(strata *s, uint64_t saved_ms)
{
    bool follows_save = s->log.env->wall_ms(s->log.env->ctx) <= saved_ms + PRESUMED_MS;
    bool is_agent = !s->files->is_bystander && strcmp(s->agent, s->files->agent) != 0;
    const char *writer = is_agent && follows_save ? s->agent : "";

    for (const struct st_leases *claim = read_claims(s); claim != NULL; claim = claim->next) {
        if (!is_claimed_in_worktree(s, &claim->lease))
            continue;

        bool has_rival = writer[0] != '\0' && strcmp(writer, claim->lease.holder.p) != 0;
        if (has_rival)
            return NULL;
        writer = claim->lease.holder.p;
    }
    return writer[0] != '\0' ? writer : NULL;
}

/* A tool call at the time of the save says more than a later command or a claim. */
static void presume(const struct st_tracked *t, uint64_t saved_ms, char out[ST_AGENT_SIZE_MAX + 1])
{
    char in_call[ST_AGENT_SIZE_MAX + 1];
    int callers = st_call_marks_find(t->s, t->e->path, saved_ms, in_call);
    const char *writer = callers > 0 ? in_call : caller_or_holder(t->s, saved_ms);
    if (callers <= 1 && writer != NULL && strcmp(writer, t->s->files->agent) != 0)
        snprintf(out, ST_AGENT_SIZE_MAX + 1, "%s", writer);
}

/* The files of a moved folder keep their times. But its own ctime is then later than its mtime. 0: none has moved. */
static uint64_t move_time_ms(const struct st_tracked *t)
{
    const char *root = t->s->files->root;
    struct st_pathname folder = st_path_in(root, "%s", t->e->path);
    uint64_t moved_ms = 0;
    while (st_path_cut_name(folder.text) && strlen(folder.text) > strlen(root)) {
        struct st_file_stamp stamp = st_file_stamp_follow(folder.text);
        if (stamp.ctime_ns > stamp.mtime_ns)
            moved_ms = MAX(moved_ms, st_time_of_save(t->s, &stamp));
    }
    return moved_ms;
}

void st_tracked_presume_writer(struct st_tracked *t, uint64_t saved_ms)
{
    uint64_t moved_ms = move_time_ms(t);
    presume(t, MAX(saved_ms, moved_ms), t->save.presumed_writer);
}

/* A deleted file has no time. But the deletion has changed the nearest folder that is left. */
static uint64_t deletion_time_ms(const struct st_tracked *t)
{
    struct st_pathname folder = st_path_in(t->s->files->root, "%s", t->e->path);
    while (!st_is_directory(folder.text) && st_path_cut_name(folder.text))
        continue;

    struct st_file_stamp stamp = st_file_stamp_follow(folder.text);
    return st_time_of_save(t->s, &stamp);
}

void st_tracked_presume_deleter(const struct st_tracked *t, char out[ST_AGENT_SIZE_MAX + 1])
{
    snprintf(out, ST_AGENT_SIZE_MAX + 1, "%s", t->author);
    presume(t, deletion_time_ms(t), out);
}

const char *st_view_presume_editor(strata *s, const char *path, struct st_file_ops *ops)
{
    char agent[ST_AGENT_SIZE_MAX + 1];
    struct st_file_stamp stamp = st_file_stamp_follow(st_path_in(s->files->root, "%s", path).text);
    bool is_one = st_call_marks_find(s, path, st_time_of_save(s, &stamp), agent) == 1;
    const char *editor = is_one ? st_arena_text(&ops->arena, st_str_of(agent)) : NULL;
    if (editor == NULL)
        return s->files->agent;

    for (size_t i = 0; i < ops->count; i++)
        if (ops->list[i].agent.n == 0)
            ops->list[i].agent = st_str_of(editor);
    return editor;
}
