/*
 * left_out.c - tells the other replicas which files stay here for their type, size or encoding,
 * for their name, or for a secret, which folders are paused, and which files are held back.
 *
 * The entity LEFT_OUT has a set for each replica, named after its id, with the members "PATH\tREASON".
 * Only that replica's main worktree writes the set. It never has a name that is meant to stay local.
 * HELD_BACK is alike. While its set has a member, that replica is blocked.
 */
#include "api/files/rules/left_out.h"

#include "api/files/list/entry_state.h"
#include "api/files/recording/appending.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/scan.h"
#include "api/files/rules/skill_links.h"
#include "api/files/rules/stuck_files.h"
#include "api/internal/absent_files.h"
#include "api/internal/replica_states.h"
#include "base/util/hash_map.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/store/log/lanes.h"

#include <inttypes.h>
#include <stdio.h>

#define LEFT_OUT  ST_FILE_DATA_PREFIX "left-out"
#define HELD_BACK ST_FILE_DATA_PREFIX "held-back"
/* The names of one replica. Each costs a stat(2) whenever a tracked folder has changed. */
#define LEFT_OUT_MAX 10000
/* Each member of HELD_BACK may become a notification, so further unreceived files are only counted. */
#define UNRECEIVED_NAMED 3

struct set_name {
    char text[17];
};

static struct set_name set_of(uint64_t replica)
{
    struct set_name name;
    snprintf(name.text, sizeof name.text, "%016" PRIx64, replica);
    return name;
}

static struct set_name own_set(strata *s)
{
    return set_of(st_log_writer(&s->log).replica);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Within a read: appends each member once, with a NUL. */
static enum st_code read_set(strata *s, const char *entity, const char *name,
                             struct st_buf *members)
{
    struct st_attribute set;
    enum st_code code = st_attribute_read(st_index_kv(s->index), st_str_of(entity), st_str_of(name),
                                          &s->read, &set);
    for (size_t i = 0; code == ST_OK && i < set.count; i++) {
        const struct st_item *item = &set.items[i];
        bool is_repeated = i > 0 && st_str_equal(item->value, set.items[i - 1].value);
        if (item->kind != ST_ITEM_MEMBER || is_repeated)
            continue;
        st_buf_add_str(members, item->value);
        st_buf_add_char(members, '\0');
    }
    return code == ST_OK && members->failed ? ST_NO_MEMORY : code;
}

enum st_code st_held_back_read(strata *s, const char *replica, struct st_buf *out)
{
    return read_set(s, HELD_BACK, replica, out);
}

int st_set_load(strata *s, const char *entity, const char *name, struct st_buf *members)
{
    int code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, read_set(s, entity, name, members)) : code;
}

static void index_members(struct st_str members, struct st_map *out)
{
    while (members.n > 0)
        *st_map_at(out, 0, st_take_until(&members, '\0')) = 1;
}

static struct st_pathname path_of_member(struct st_str member)
{
    struct st_pathname path;
    struct st_str name = st_take_until(&member, '\t');
    snprintf(path.text, sizeof path.text, "%.*s", (int)name.n, name.p);
    return path;
}

/* --- publishing ------------------------------------------------------------------------------- */

void st_left_out_note(strata *s, const char *path)
{
    if (st_name_check(st_str_of(path)) == ST_OK)
        st_buf_add(&s->files->skipped_names, path, strlen(path) + 1);
}

struct wanted_members {
    struct st_buf list;
    size_t count;
};

static void want(struct wanted_members *wanted, const char *path, const char *reason)
{
    if (wanted->count++ >= LEFT_OUT_MAX)
        return;
    st_buf_printf(&wanted->list, "%s\t%s", path, reason);
    st_buf_add_char(&wanted->list, '\0');
}

/* Writes \xNN for each byte that a name cannot have, and cuts a long one. */
static void want_escaped(void *wanted, const struct st_remark *remark)
{
    struct st_str path = st_str_of(remark->path);
    struct st_str start = st_text_cut(path, ST_FILE_PATH_MAX);
    bool is_text = st_name_check(st_text_trim(start, " ")) == ST_OK;

    ST_AUTO(st_buf_release) struct st_buf name = st_buf_new();
    for (size_t i = 0; i < start.n; i++) {
        unsigned char byte = (unsigned char)start.p[i];
        bool is_outer_space = byte == ' ' && (i == 0 || i == start.n - 1);
        if (byte < ' ' || (byte > '~' && !is_text) || is_outer_space)
            st_buf_printf(&name, "\\x%02x", byte);
        else
            st_buf_add_char(&name, start.p[i]);
    }
    st_buf_add_text(&name, start.n < path.n ? "..." : "");
    want(wanted, st_buf_text(&name), remark->detail);
}

/* A copy usually has the name of its original, which is private too. */
static void want_refused(strata *s, struct wanted_members *wanted)
{
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (st_entry_is_refused(e) && e->refusal != ST_REFUSAL_COPY && !e->is_dropped &&
            e->stamp.inode != 0)
            want(wanted, e->path, st_file_refusal_text(e->refusal));
}

static void add_candidate(strata *s, const char *path, bool asks_git,
                          struct st_path_candidates *out)
{
    struct st_file_stamp stamp;
    enum st_file_type type = st_files_stamp(s, path, &stamp);
    bool is_local_link = type == ST_TYPE_LINK && !st_path_is_skill_link(s, path);
    if ((type == ST_TYPE_FILE || is_local_link) && st_files_entry(s, path) == NULL)
        st_path_candidates_add(out, (struct st_path_candidate){path, .asks_git_always = asks_git,
                                                               .is_special = type == ST_TYPE_LINK});
}

/* Git was asked about a name before it was sent, so only `track` asks again. */
static void add_candidates(strata *s, struct st_str members, struct st_path_candidates *out)
{
    struct st_map named = {0};
    while (members.n > 0) {
        struct st_str member = st_take_until(&members, '\0');
        add_candidate(s, path_of_member(member).text, s->files->is_adopting, out);
        *st_map_at(&named, 0, st_take_until(&member, '\t')) = 1;
    }
    for (struct st_str rest = st_buf_str(&s->files->skipped_names); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (++*st_map_at(&named, 0, path) == 1)
            add_candidate(s, path.p, true, out);
    }
    out->failed |= !st_map_release(&named) || s->files->skipped_names.failed;
}

static int want_skipped(strata *s, struct st_str members, struct wanted_members *wanted)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates all = {0};
    add_candidates(s, members, &all);
    int code = st_path_candidates_judge(s, &all);
    for (size_t i = 0; code == STRATA_OK && i < all.count; i++)
        if (all.list[i].is_left_out)
            want(wanted, all.list[i].path, all.list[i].skipped);
    return code;
}

/* Collects an operation for each of the members that `others` lacks. */
static bool collect_difference(struct st_op op, struct st_str members, struct st_str others,
                               struct st_file_ops *ops)
{
    struct st_map has = {0};
    bool has_memory = true;
    index_members(others, &has);
    while (has_memory && members.n > 0) {
        op.value = st_take_until(&members, '\0');
        if (st_map_get(&has, 0, op.value) == 0)
            has_memory = st_file_ops_add(ops, ST_STR(""), &op, NULL, 0);
    }
    return st_map_release(&has) && has_memory;
}

int st_set_change(strata *s, const char *entity, const char *name, struct st_str had,
                  struct st_str wanted)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    struct st_op addition = {
        .kind = ST_OP_ADD, .entity = st_str_of(entity), .attribute = st_str_of(name)};
    struct st_op removal = addition;
    removal.kind = ST_OP_REMOVE;
    if (!collect_difference(removal, had, wanted, &ops) ||
        !collect_difference(addition, wanted, had, &ops))
        return st_lib_no_memory(s);

    size_t written;
    return ops.count > 0 ? st_files_append(s, &ops, &written) : STRATA_OK;
}

int st_own_set_write(strata *s, const char *entity, const struct st_buf *members)
{
    ST_AUTO(st_buf_release) struct st_buf had = st_buf_new();
    int code =
        members->failed ? st_lib_no_memory(s) : st_set_load(s, entity, own_set(s).text, &had);
    return code == STRATA_OK
               ? st_set_change(s, entity, own_set(s).text, st_buf_str(&had), st_buf_str(members))
               : code;
}

static int publish_left_out(strata *s)
{
    ST_AUTO(st_buf_release) struct st_buf had = st_buf_new();
    struct wanted_members wanted = {st_buf_new(), 0};
    want_refused(s, &wanted);
    st_folders_each_paused(s, want_escaped, &wanted);
    int code = st_folders_each_misnamed(s, want_escaped, &wanted);
    if (code == STRATA_OK)
        code = st_set_load(s, LEFT_OUT, own_set(s).text, &had);
    if (code == STRATA_OK)
        code = want_skipped(s, st_buf_str(&had), &wanted);
    if (code == STRATA_OK && wanted.list.failed)
        code = st_lib_no_memory(s);
    if (code == STRATA_OK)
        code =
            st_set_change(s, LEFT_OUT, own_set(s).text, st_buf_str(&had), st_buf_str(&wanted.list));
    st_buf_release(&wanted.list);
    return code;
}

struct unreceived_members {
    strata *s;
    struct wanted_members *wanted;
    size_t count;
    struct st_pathname last;
};

/* The reason stays here, because it may tell of a private file. */
static void want_unreceived(void *arg, const struct st_unreceived_file *file)
{
    struct unreceived_members *all = arg;
    const struct st_file_entry *e = st_files_entry(all->s, file->path);
    if (e != NULL && st_entry_why_held_back(e) != NULL && !st_entry_has_private_name(e))
        return;

    if (++all->count < UNRECEIVED_NAMED)
        want(all->wanted, file->path, "not received");
    else if (all->count == UNRECEIVED_NAMED)
        all->last = path_of_member(st_str_of(file->path));
}

static int publish_held_back(strata *s)
{
    struct wanted_members wanted = {st_buf_new(), 0};
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++) {
        const char *why = st_entry_why_held_back(&r->list[i]);
        if (r->list[i].problem == ST_PROBLEM_UNREADABLE && !r->list[i].is_dropped)
            why = "an edit is missing";
        if (why != NULL && !st_entry_has_private_name(&r->list[i]))
            want(&wanted, r->list[i].path, why);
    }

    struct unreceived_members unreceived = {s, .wanted = &wanted};
    st_unreceived_each(s, want_unreceived, &unreceived);
    char total[64];
    snprintf(total, sizeof total, "not received; %zu such files in all", unreceived.count);
    if (unreceived.count >= UNRECEIVED_NAMED)
        want(&wanted, unreceived.last.text, total);

    int code = st_own_set_write(s, HELD_BACK, &wanted.list);
    st_buf_release(&wanted.list);
    return code;
}

static int publish(strata *s)
{
    const struct st_files *f = s->files;
    bool has_changed = f->left_out_may_differ || f->changed_tracked || f->changed_set;
    int code = has_changed ? st_stuck_files_prune(s) : STRATA_OK;
    if (code != STRATA_OK || !has_changed || !st_files_is_main_worktree(s))
        return code;

    /* No replica shows the state of an ephemeral clone, and nobody would empty its set. */
    code = f->left_out_may_differ ? publish_left_out(s) : STRATA_OK;
    return code == STRATA_OK && !st_log_is_ephemeral(&s->log) ? publish_held_back(s) : code;
}

void st_left_out_publish(strata *s)
{
    struct st_files *f = s->files;
    strata_error error = s->error; /* the caller may be about to return it */
    if (publish(s) != STRATA_OK)
        st_lib_notice(s, "cannot tell the other replicas which files stay here: %s",
                      s->error.message);
    s->error = error;
    f->left_out_may_differ = false;
    st_buf_reset(&f->skipped_names);
}

/* --- listing ---------------------------------------------------------------------------------- */

static enum st_code note_set(void *names, struct st_str key, struct st_str value)
{
    struct st_buf *list = names;
    struct st_str entity, name;
    (void)value;
    if (!st_key_split(key, &entity, &name) || name.n + 1 != sizeof(struct set_name))
        return ST_OK;

    bool is_noted = list->n > 0 && memcmp(list->p + list->n - name.n - 1, name.p, name.n) == 0;
    if (!is_noted) {
        st_buf_add_str(list, name);
        st_buf_add_char(list, '\0');
    }
    return list->failed ? ST_NO_MEMORY : ST_OK;
}

int st_other_sets_each(strata *s, const char *entity, st_replica_set_visit *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new(), members = st_buf_new();
    char prefix[ST_NAME_SIZE_MAX + 2];
    snprintf(prefix, sizeof prefix, "f%s", entity);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    const struct st_kv *kv = st_index_kv(s->index);
    code = st_lib_end_with(s, kv->scan(kv->ctx, st_str_of(prefix), ST_STR(""), note_set, &names));
    for (size_t at = 0; code == STRATA_OK && at < names.n; at += sizeof(struct set_name)) {
        uint64_t replica;
        if (!st_parse_hex64(names.p + at, &replica) || replica == st_log_writer(&s->log).replica)
            continue;

        st_buf_reset(&members);
        code = st_set_load(s, entity, names.p + at, &members);
        if (code == STRATA_OK)
            visit(arg, replica, st_buf_str(&members));
    }
    return code;
}

struct left_out_listing {
    strata *s;
    struct st_map hidden; /* members */
    st_track_remark_visit *visit;
    void *arg;
};

static void visit_members(const struct left_out_listing *listing, struct st_str members,
                          struct st_remark remark)
{
    while (members.n > 0) {
        struct st_str member = st_take_until(&members, '\0');
        if (st_map_get(&listing->hidden, 0, member) != 0)
            continue;

        struct st_pathname path = path_of_member(member);
        (void)st_take_until(&member, '\t');
        remark.path = path.text;
        remark.detail = member.n > 0 ? member.p : "";
        listing->visit(listing->arg, &remark);
    }
}

static void visit_other_set(void *arg, uint64_t id, struct st_str members)
{
    const struct left_out_listing *listing = arg;
    char replica[ST_NAME_SIZE_MAX + 1];
    snprintf(replica, sizeof replica, "%s", st_lib_replica_name(listing->s, id));
    visit_members(listing, members, (struct st_remark){ST_REMARK_ELSEWHERE, .replica = replica});
}

int st_left_out_each(strata *s, bool with_own, st_track_remark_visit *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf own = st_buf_new();
    struct left_out_listing listing = {s, .visit = visit, .arg = arg};
    int code = st_set_load(s, LEFT_OUT, own_set(s).text, &own);
    if (code == STRATA_OK && with_own)
        visit_members(&listing, st_buf_str(&own), (struct st_remark){.kind = ST_REMARK_SKIPPED});

    index_members(st_buf_str(&own), &listing.hidden);
    if (code == STRATA_OK)
        code = st_other_sets_each(s, LEFT_OUT, visit_other_set, &listing);
    return st_map_release(&listing.hidden) ? code : st_lib_no_memory(s);
}

struct hold_listing {
    strata *s;
    const char *entity;
    bool wants_secrets;   /* or else all other reasons */
    struct st_map hidden; /* members */
    st_hold_visit *visit;
    void *arg;
};

/* The members lack their times, so this reads the set's items. */
static void visit_holds(void *arg, uint64_t id, struct st_str members)
{
    const struct hold_listing *listing = arg;
    strata *s = listing->s;
    char replica[ST_NAME_SIZE_MAX + 1];
    snprintf(replica, sizeof replica, "%s", st_lib_replica_name(s, id));
    if (members.n == 0 || st_lib_begin(s) != STRATA_OK)
        return;

    struct st_attribute set;
    enum st_code code = st_attribute_read(st_index_kv(s->index), st_str_of(listing->entity),
                                          st_str_of(set_of(id).text), &s->read, &set);
    for (size_t i = 0; code == ST_OK && i < set.count; i++) {
        const struct st_item *item = &set.items[i];
        struct st_str reason = item->value;
        (void)st_take_until(&reason, '\t');
        bool has_secret = st_str_equal(reason, st_str_of(st_file_refusal_text(ST_REFUSAL_SECRET)));
        bool is_hidden = st_map_get(&listing->hidden, 0, item->value) != 0;
        struct st_pathname path = path_of_member(item->value);
        struct st_held_file file = {replica, path.text, "", has_secret, item->time.ms};
        snprintf(file.reason, sizeof file.reason, "%.*s", (int)reason.n, reason.p);
        if (item->kind == ST_ITEM_MEMBER && has_secret == listing->wants_secrets && !is_hidden)
            listing->visit(listing->arg, &file);
    }
    (void)st_lib_end_with(s, code);
}

static int list_holds(struct hold_listing listing)
{
    ST_AUTO(st_buf_release) struct st_buf own = st_buf_new();
    strata *s = listing.s;
    int code = st_set_load(s, listing.entity, own_set(s).text, &own);
    index_members(st_buf_str(&own), &listing.hidden);
    if (code == STRATA_OK)
        code = st_other_sets_each(s, listing.entity, visit_holds, &listing);
    return st_map_release(&listing.hidden) ? code : st_lib_no_memory(s);
}

/* A CI job has no set in HELD_BACK, so the files with secrets come from LEFT_OUT. */
int st_held_elsewhere_each(strata *s, st_hold_visit *visit, void *arg)
{
    struct hold_listing secrets = {s, LEFT_OUT, .wants_secrets = true, .visit = visit, .arg = arg};
    struct hold_listing others = {s, HELD_BACK, .visit = visit, .arg = arg};
    int code = list_holds(secrets);
    return code == STRATA_OK ? list_holds(others) : code;
}
