/* stuck_files.c - see stuck_files.h. */
#include "api/files/rules/stuck_files.h"

#include "api/files/list/entry_state.h"
#include "api/files/recording/appending.h"
#include "base/os/utf8_snprintf.h"
#include "engine/eventual/tracked_text_presence.h"

#include <inttypes.h>

#define ENTITY    ST_FILE_DATA_PREFIX "stuck"
#define ATTRIBUTE "files"

/* A job or a linked worktree usually ends soon, and then nobody would remove its members. */
#define PASSING_WORKTREE_MS (UINT64_C(24) * 60 * 60 * 1000)
#define NEVER_MS            (UINT64_MAX / 32)

const char *st_entry_why_stuck(const struct st_file_entry *e)
{
    const char *why = st_entry_why_held_back(e);
    if (why == NULL && e->file.unfinished_ms != 0 && !e->is_dropped)
        why = "still open for writing";
    return why;
}

static uint64_t own_worktree(strata *s)
{
    return s->log.identity.replica ^ st_checksum(s->files->home, strlen(s->files->home));
}

static struct st_op member_op(enum st_op_kind kind, struct st_str member)
{
    return (struct st_op){
        .kind = kind, .entity = ST_STR(ENTITY), .attribute = ST_STR(ATTRIBUTE), .value = member};
}

bool st_stuck_files_collect(strata *s, const char *path, const char *reason, const char *grant,
                            bool is_needed, struct st_file_ops *ops)
{
    const struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL && st_entry_has_private_name(e))
        return true;

    bool is_lasting = st_files_is_main_worktree(s) && !st_log_is_ephemeral(&s->log);
    uint64_t lasts_ms = is_lasting ? ST_COPY_SILENT_MS : PASSING_WORKTREE_MS;
    uint64_t until_ms = is_needed ? NEVER_MS : s->log.env->wall_ms(s->log.env->ctx) + lasts_ms;

    ST_AUTO(st_buf_release) struct st_buf member = st_buf_new();
    st_buf_printf(&member, "%s\t%s\t%016" PRIx64 "\t%" PRIu64 "\t%s", path, reason, own_worktree(s),
                  until_ms, grant);

    struct st_op op = member_op(ST_OP_ADD, st_buf_str(&member));
    return !member.failed && st_file_ops_add(ops, ST_STR(""), &op, NULL, 0);
}

static bool parse_member(strata *s, const struct st_item *item, struct st_stuck_file *out)
{
    struct st_str rest = item->value;
    *out = (struct st_stuck_file){.member = rest, .replica = item->dot.writer.replica};
    out->path = st_take_until(&rest, '\t');
    out->reason = st_take_until(&rest, '\t');

    uint64_t worktree, until_ms;
    struct st_str hash = st_take_until(&rest, '\t');
    if (item->kind != ST_ITEM_MEMBER || hash.n != 16 || !st_parse_hex64(hash.p, &worktree) ||
        !st_take_digits(&rest, UINT64_MAX / 16, &until_ms) || !st_take_text(&rest, "\t"))
        return false;

    out->grant = rest;
    out->time_ms = item->time.ms;
    out->is_needed = until_ms == NEVER_MS;
    out->is_own = worktree == own_worktree(s);
    out->has_expired = until_ms < s->log.env->wall_ms(s->log.env->ctx);
    return true;
}

static int each_member(strata *s, bool with_expired, st_stuck_file_visit *visit, void *arg)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute set;
    struct st_stuck_file file;
    ST_AUTO(st_read_scratch_release) struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, s->log.alloc);
    code = st_lib_end_with(s, st_attribute_read(st_index_kv(s->index), ST_STR(ENTITY),
                                                ST_STR(ATTRIBUTE), &scratch, &set));
    for (size_t i = 0; code == STRATA_OK && i < set.count; i++)
        if (parse_member(s, &set.items[i], &file) && (with_expired || !file.has_expired))
            visit(arg, &file);
    return code;
}

int st_stuck_file_each(strata *s, st_stuck_file_visit *visit, void *arg)
{
    return each_member(s, false, visit, arg);
}

/* --- pruning ---------------------------------------------------------------------------------- */

struct stuck_pruning {
    strata *s;
    struct st_file_ops removals;
    bool failed;
};

static void remove_if_ended(void *arg, const struct st_stuck_file *file)
{
    struct stuck_pruning *p = arg;
    char path[ST_PATH_SIZE];
    st_format_whole(path, sizeof path, "%.*s", (int)file->path.n, file->path.p);
    const struct st_file_entry *e = st_files_entry(p->s, path);

    /* A linked worktree has no entry for a file that travels by commit. */
    bool is_free = e != NULL ? st_entry_why_stuck(e) == NULL : st_files_is_main_worktree(p->s);
    if (!(file->is_own && is_free) && !file->has_expired)
        return;

    struct st_op op = member_op(ST_OP_REMOVE, file->member);
    p->failed |= !st_file_ops_add(&p->removals, ST_STR(""), &op, NULL, 0);
}

int st_stuck_files_prune(strata *s)
{
    struct stuck_pruning p = {.s = s};
    int code = each_member(s, true, remove_if_ended, &p);
    if (code == STRATA_OK && p.failed)
        code = st_lib_no_memory(s);
    if (code == STRATA_OK && p.removals.count > 0)
        code = st_files_append(s, &p.removals, &(size_t){0});
    st_file_ops_release(&p.removals);
    return code;
}

struct passed_members {
    strata *s;
    const char *grant;
    struct st_file_ops *removals;
    bool failed;
};

static void remove_if_passed(void *arg, const struct st_stuck_file *file)
{
    struct passed_members *passed = arg;
    char path[ST_PATH_SIZE];
    st_format_whole(path, sizeof path, "%.*s", (int)file->path.n, file->path.p);
    bool would_stay = file->is_needed || st_replica_is_ephemeral(file->replica);
    bool is_of_grant = st_str_equal(file->grant, st_str_of(passed->grant));
    if (file->is_own || !would_stay || !is_of_grant || st_path_is_excepted(passed->s, path))
        return;

    struct st_op op = member_op(ST_OP_REMOVE, file->member);
    passed->failed |= !st_file_ops_add(passed->removals, ST_STR(""), &op, NULL, 0);
}

int st_stuck_files_collect_passed(strata *s, const char *grant, struct st_file_ops *ops)
{
    struct passed_members passed = {s, grant, ops, false};
    int code = each_member(s, false, remove_if_passed, &passed);
    return code == STRATA_OK && passed.failed ? st_lib_no_memory(s) : code;
}
