/*
 * adopted_pull.c - what Git does to the queue of a shared folder.
 *
 * Invariant: an edit is recorded once, against the text that its author started from. A text that Git
 * brings is no edit, because a replica's records bring its edits. So:
 *
 * - A merge keeps the local text. Only two edits of one version are merged by lines.
 * - If the file stems from a pulled text, only its difference from that text is recorded.
 * - Only Strata names versions. So a commit that names no new one may be from a clone without Strata. Its
 *   difference from its parent is recorded, unless the records list the commit as *taken*. A replica lists
 *   its own commits, and those that it has recorded.
 *
 * These are sets in ST_LAYOUT_ENTITY:
 *
 *   commit ID     "taken"
 *   committers    a hash of each address with which a replica commits
 *   shared since  when each replica began to list its commits, in seconds; older commits do not count
 *
 * <home>/pulled-<hash of the file's path> has "MARK SEEN SETTLED": st_git_head_mark() and HEAD at the last
 * update, and the last HEAD that had no waiting commit.
 */
#include "api/files/views/adopted_pull.h"

#include "api/files/git/directory_questions.h"
#include "api/files/git/queue_commits.h"
#include "api/files/recording/appending.h"
#include "api/files/views/adopted_layout.h"
#include "api/files/views/adopted_replay.h"
#include "api/files/views/views.h"
#include "api/internal/front_sharing.h"
#include "engine/core/own_entities.h"
#include "engine/markdown/view_renderings.h"

#include <inttypes.h>
#include <stdio.h>

/* A commit can overtake its records. So one with a replica's address waits this long for them: twenty
 * rounds of the service. Seconds. */
#define RECORDS_WAIT_S 600

#define COMMITTERS   "committers"
#define SHARED_SINCE "shared since"
#define TAKEN        "taken"

struct pulling {
    strata *s;
    struct st_file_entry *e;
    struct st_adopted_pull *out;
    struct st_queue_history history;
    char head[ST_OBJECT_ID_SIZE];
    struct st_str file;
    struct st_buf commits, before, after;
    bool is_waiting;
};

static void pulling_release(struct pulling *p)
{
    st_queue_history_release(&p->history);
    st_buf_release(&p->commits);
    st_buf_release(&p->before);
    st_buf_release(&p->after);
}

static bool is_shared_queue(const strata *s, const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_VIEW && st_view_find(e->view.name) == &st_view_adopted_queue &&
           st_exists(st_path_in(s->log.dir, ST_SHARE_FILE).text) && st_adopted_shares_layout(s, e);
}

static uint64_t seconds_now(const strata *s)
{
    return s->log.env->wall_ms(s->log.env->ctx) / 1000;
}

/* --- the records ------------------------------------------------------------------------------ */

struct set_text {
    char text[ST_OBJECT_ID_SIZE + 8];
};

static struct set_text commit_set(const struct st_queue_commit *commit)
{
    struct set_text name;
    snprintf(name.text, sizeof name.text, "commit %.*s", (int)commit->id.n, commit->id.p);
    return name;
}

static struct set_text committer_member(struct st_str address)
{
    struct set_text member;
    snprintf(member.text, sizeof member.text, "%016" PRIx64, st_checksum(address.p, address.n));
    return member;
}

/* What the records say of a commit. */
struct commit_facts {
    bool is_taken;
    bool has_address_of_replica;
    bool is_since_sharing;
};

static struct st_attribute read_set(struct st_view_call *c, const char *name)
{
    struct st_attribute set = {0};
    st_view_check(c, st_attribute_read(c->src->kv, ST_STR(ST_LAYOUT_ENTITY), st_str_of(name),
                                       &c->scratch, &set));
    return set;
}

static int read_facts(strata *s, const struct st_queue_commit *commit, struct commit_facts *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(s, "");
    struct st_view_call call = st_view_call_begin(&source, NULL);
    *out = (struct commit_facts){.is_taken = read_set(&call, commit_set(commit).text).present};

    struct set_text committer = committer_member(commit->committer);
    struct st_attribute set = read_set(&call, COMMITTERS);
    for (size_t i = 0; i < set.count; i++)
        out->has_address_of_replica |= st_str_equal(set.items[i].value, st_str_of(committer.text));

    set = read_set(&call, SHARED_SINCE);
    for (size_t i = 0; i < set.count; i++) {
        struct st_str digits = set.items[i].value;
        uint64_t since_s;
        if (st_take_decimal(&digits, UINT32_MAX, &since_s) && since_s <= commit->time_s)
            out->is_since_sharing = true;
    }
    return st_lib_end_with(s, st_view_call_end(&call));
}

static int add_member(strata *s, const char *set, const char *member)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    struct st_op op = {.kind = ST_OP_ADD,
                       .entity = ST_STR(ST_LAYOUT_ENTITY),
                       .attribute = st_str_of(set),
                       .value = st_str_of(member)};
    size_t written;
    if (!st_file_ops_add(&ops, ST_STR(""), &op, NULL, 0))
        return st_lib_no_memory(s);
    return st_files_append(s, &ops, &written);
}

/* The others must know the address before the first commit, which may overtake its records. */
static int announce_replica(strata *s)
{
    char text[ST_PATH_SIZE];
    snprintf(text, sizeof text, "%" PRIu64, seconds_now(s));
    int code = add_member(s, SHARED_SINCE, text);

    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_AS_PERSON, s->files->root, &ignored);
    if (code != STRATA_OK ||
        st_git_line(&git, ST_GIT_ARGS("var", "GIT_COMMITTER_IDENT"), text, sizeof text) != ST_OK)
        return code;

    struct st_str identity = st_str_of(text);
    (void)st_take_until(&identity, '<');
    return add_member(s, COMMITTERS, committer_member(st_take_until(&identity, '>')).text);
}

/* Whether some replica shares a queue already. */
static int read_has_company(strata *s, bool *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(s, "");
    struct st_view_call call = st_view_call_begin(&source, NULL);
    *out = read_set(&call, SHARED_SINCE).present;
    return st_lib_end_with(s, st_view_call_end(&call));
}

/* --- the file --------------------------------------------------------------------------------- */

/* Needs the commit's texts in p->before and p->after. */
static int replay_commit(struct pulling *p, const struct st_queue_commit *commit)
{
    struct st_queue_edit edit = {st_buf_str(&p->before), st_buf_str(&p->after), !commit->is_own};
    return st_adopted_replay(p->s, p->e, edit);
}

/* A commit of this worktree may have been pushed, and replaced by a pull, before any update saw its text. */
static int record_replaced(struct pulling *p, const char *pulled)
{
    struct st_queue_commit commit, last = {.id = ST_STR("")};
    st_queue_history_list(&p->history, p->out->seen, pulled, &p->commits);
    for (struct st_str rest = st_buf_str(&p->commits);
         st_queue_commit_next(&p->history, &rest, &commit);)
        if (commit.is_own)
            last = commit;
    if (last.id.n == 0)
        return STRATA_OK;

    char marker[ST_BLOCK_HASH_SIZE], parent_marker[ST_BLOCK_HASH_SIZE];
    st_queue_history_text(&p->history, last.id, "", &p->after);
    st_queue_marker_name(st_buf_str(&p->after), marker);
    if (p->after.n == 0 || marker[0] == '\0')
        return STRATA_OK;

    /* The commit is an edit of the latest version, or else of a text that was pulled before it. */
    if (strcmp(marker, p->e->view.rendering) == 0)
        return st_adopted_record(p->s, p->e, st_buf_str(&p->after));

    st_queue_history_text(&p->history, last.id, "^", &p->before);
    st_queue_marker_name(st_buf_str(&p->before), parent_marker);
    if (strcmp(marker, parent_marker) != 0)
        return STRATA_OK;
    return replay_commit(p, &last);
}

/* Finds the pulled text from which the file stems, if there is one. A version of this worktree may have come
 * back in a commit only since the last update, since that has replaced it. */
static bool find_pulled(struct pulling *p, char id[ST_OBJECT_ID_SIZE], struct st_buf *text)
{
    char marker[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(p->file, marker);
    bool is_from_elsewhere = marker[0] != '\0' && !st_kept_has(p->s->files->kept, marker);
    const char *until = is_from_elsewhere ? "" : p->out->seen;
    return p->file.n > 0 && st_queue_history_find_pulled(&p->history, marker, until, id, text);
}

/* --- the commits ------------------------------------------------------------------------------ */

/* The file's own edit comes first, since it was made on the latest version. */
static int record_file(struct pulling *p)
{
    bool is_recorded = p->out->has_recorded_file;
    p->out->has_recorded_file = true;
    return is_recorded ? STRATA_OK : st_adopted_record(p->s, p->e, p->file);
}

static int list_as_taken(struct pulling *p, const struct st_queue_commit *commit, int code)
{
    return code == STRATA_OK ? add_member(p->s, commit_set(commit).text, TAKEN) : code;
}

/* For another worktree's commit that keeps the version of its parent. A later commit may change the lines of
 * a waiting one, so it waits too. */
static int take_edit(struct pulling *p, const struct st_queue_commit *commit,
                     struct commit_facts facts)
{
    bool is_recent = seconds_now(p->s) < commit->time_s + RECORDS_WAIT_S;
    p->is_waiting |= facts.has_address_of_replica && is_recent;
    if (p->is_waiting)
        return STRATA_OK;

    int code = record_file(p);
    if (code == STRATA_OK)
        code = replay_commit(p, commit);
    return list_as_taken(p, commit, code);
}

/* For one that names another version. A linked worktree of this clone records no prose. And without a
 * replica's address, it may be a revert or a squashed branch, whose edits only an operator can tell. */
static int take_version(struct pulling *p, const struct st_queue_commit *commit,
                        struct commit_facts facts, const char *marker)
{
    if (facts.has_address_of_replica)
        return st_adopted_take_prose(p->s, p->e, marker);

    const char *why =
        "a commit from a clone without Strata has another version; it was not recorded";
    return list_as_taken(p, commit, st_adopted_hold(p->s, p->e, st_buf_str(&p->after), why));
}

static int take_commit(struct pulling *p, const struct st_queue_commit *commit)
{
    struct commit_facts facts;
    int code = read_facts(p->s, commit, &facts);
    if (code == STRATA_OK && commit->is_own && !facts.has_address_of_replica)
        code = add_member(p->s, COMMITTERS, committer_member(commit->committer).text);
    if (code != STRATA_OK || facts.is_taken || !facts.is_since_sharing)
        return code;

    st_queue_history_text(&p->history, commit->id, "^", &p->before);
    st_queue_history_text(&p->history, commit->id, "", &p->after);
    bool adds_or_deletes_file = p->before.n == 0 || p->after.n == 0;
    if (adds_or_deletes_file)
        return STRATA_OK;

    char marker[ST_BLOCK_HASH_SIZE], parent_marker[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(st_buf_str(&p->before), parent_marker);
    st_queue_marker_name(st_buf_str(&p->after), marker);
    if (marker[0] != '\0' && strcmp(marker, parent_marker) != 0)
        return commit->is_own ? STRATA_OK : take_version(p, commit, facts, marker);
    return commit->is_own ? list_as_taken(p, commit, STRATA_OK) : take_edit(p, commit, facts);
}

static int take_commits(struct pulling *p)
{
    int code = STRATA_OK;
    struct st_queue_commit commit;
    st_queue_history_list(&p->history, p->out->settled, p->head, &p->commits);
    for (struct st_str rest = st_buf_str(&p->commits);
         code == STRATA_OK && st_queue_commit_next(&p->history, &rest, &commit);)
        code = take_commit(p, &commit);

    if (p->is_waiting && strcmp(p->head, p->out->seen) != 0 &&
        p->s->files->caller == ST_CALLED_BY_USER)
        st_lib_notice(p->s,
                      "%s: a pulled edit waits for its records; if they do not come, Strata "
                      "records it in %d minutes",
                      p->e->path, RECORDS_WAIT_S / 60);
    return code;
}

/* --- an update -------------------------------------------------------------------------------- */

static struct st_pathname position_path(const strata *s, const struct st_file_entry *e)
{
    return st_path_in(s->files->home, "pulled-%016" PRIx64, st_checksum(e->path, strlen(e->path)));
}

/* False: this is the first update since the folder is shared. */
static bool read_position(const strata *s, const struct st_file_entry *e,
                          struct st_adopted_pull *out)
{
    char text[2 * ST_OBJECT_ID_SIZE + 32];
    if (st_file_head(position_path(s, e).text, text, sizeof text) < 0)
        return false;

    struct st_str rest = st_str_of(text);
    (void)st_take_decimal(&rest, UINT64_MAX, &out->git_mark);
    (void)st_take_text(&rest, " ");
    struct st_str seen = st_take_until(&rest, ' '), settled = st_take_until(&rest, '\n');
    snprintf(out->seen, sizeof out->seen, "%.*s", (int)seen.n, seen.p);
    snprintf(out->settled, sizeof out->settled, "%.*s", (int)settled.n, settled.p);
    if (!st_object_id_valid(out->seen))
        out->seen[0] = '\0';
    if (!st_object_id_valid(out->settled))
        out->settled[0] = '\0';
    return true;
}

static int follow_git(struct pulling *p)
{
    ST_AUTO(st_buf_release) struct st_buf pulled = st_buf_new();
    char id[ST_OBJECT_ID_SIZE];
    bool is_pulled = find_pulled(p, id, &pulled);
    p->out->has_recorded_file = is_pulled;

    int code = is_pulled ? record_replaced(p, id) : STRATA_OK;
    if (code == STRATA_OK)
        code = take_commits(p);
    if (code == STRATA_OK && p->history.code != ST_OK)
        return st_lib_fault(p->s, &p->history.fault);

    struct st_queue_edit edit = {.base = st_buf_str(&pulled), .edited = p->file};
    if (code == STRATA_OK && is_pulled && !st_str_equal(edit.base, edit.edited))
        code = st_adopted_replay(p->s, p->e, edit);
    return code;
}

/* Without a reflog, nothing tells which commits are this worktree's. */
static int ask_git(strata *s, struct st_file_entry *e, struct st_str file,
                   struct st_adopted_pull *out)
{
    ST_AUTO(pulling_release) struct pulling p = {.s = s, .e = e, .out = out, .file = file};
    p.commits = p.before = p.after = st_buf_new();
    st_queue_history_open(&p.history, s->files->root, e->path);
    if (p.history.code != ST_OK)
        return st_lib_fault(s, &p.history.fault);

    struct st_str reflog = st_buf_str(&p.history.reflog), head = st_take_until(&reflog, ' ');
    if (head.n == 0)
        return STRATA_OK;

    snprintf(p.head, sizeof p.head, "%.*s", (int)head.n, head.p);
    int code = follow_git(&p);
    memcpy(out->seen, p.head, sizeof p.head);
    if (!p.is_waiting)
        memcpy(out->settled, p.head, sizeof p.head);
    return code;
}

static bool has_conflict(struct st_str text)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file f = {0};
    return st_text_find(text, "<<<<<<<") != NULL && st_queue_file_read(text, &f) == ST_OK &&
           f.conflict_line != 0;
}

int st_adopted_pull(strata *s, struct st_file_entry *e, struct st_str file,
                    struct st_adopted_pull *out)
{
    *out = (struct st_adopted_pull){0};
    if (!is_shared_queue(s, e) || has_conflict(file))
        return STRATA_OK;

    bool is_first = !read_position(s, e, out);
    bool is_joining = false;
    int code = is_first ? read_has_company(s, &is_joining) : STRATA_OK;
    if (code == STRATA_OK && is_first)
        code = announce_replica(s);

    char marker[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(file, marker);
    uint64_t git_mark = st_git_head_mark(s);
    out->has_moved = is_first || git_mark != out->git_mark || strcmp(out->seen, out->settled) != 0;
    out->git_mark = git_mark;

    /* A joining clone's file with a marker stems from a commit. But a shallow clone lacks the commit's parent,
     * so only the whole text can tell it of new lines. */
    bool joins_by_commit = is_joining && marker[0] != '\0' && !st_git_is_shallow(s);
    bool is_own_first_text = e->view.rendering[0] == '\0' && !joins_by_commit;
    bool may_be_pulled = out->has_moved || strcmp(marker, e->view.rendering) != 0;
    if (code != STRATA_OK || is_own_first_text || !may_be_pulled)
        return code;
    return ask_git(s, e, file, out);
}

bool st_adopted_pull_waits(const strata *s, const struct st_file_entry *e)
{
    struct st_adopted_pull position = {0};
    return is_shared_queue(s, e) && read_position(s, e, &position) &&
           strcmp(position.seen, position.settled) != 0;
}

int st_adopted_pull_end(strata *s, const struct st_file_entry *e,
                        const struct st_adopted_pull *pull)
{
    int code = pull->has_moved ? st_files_flush(s) : STRATA_OK;
    if (code != STRATA_OK || !pull->has_moved)
        return code;

    char text[2 * ST_OBJECT_ID_SIZE + 32];
    struct st_fault fault;
    snprintf(text, sizeof text, "%" PRIu64 " %s %s\n", pull->git_mark, pull->seen, pull->settled);
    if (st_file_put(s->log.env, position_path(s, e).text, st_str_of(text), false, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return STRATA_OK;
}

/* --- a merge ---------------------------------------------------------------------------------- */

/* A merge has set ORIG_HEAD, and has not yet moved HEAD. In a rebase, or when a stash is applied, HEAD is the
 * pulled commit. */
static int local_side(const strata *s)
{
    struct st_git git;
    struct st_fault ignored;
    char head[ST_OBJECT_ID_SIZE], original[ST_OBJECT_ID_SIZE];
    st_git_init_at(&git, ST_GIT_FOR_LANDING, s->files->root, &ignored);
    if (!st_git_resolve(&git, "HEAD", head) || !st_git_resolve(&git, "ORIG_HEAD", original))
        return 0;
    return strcmp(head, original) == 0 ? 1 : 2;
}

int st_shared_queue_kept_side(strata *s, const char *path, const struct st_str texts[3])
{
    const struct st_file_entry *e = st_files_list(s) == STRATA_OK ? st_files_entry(s, path) : NULL;
    if (e == NULL || !is_shared_queue(s, e))
        return 0;

    char markers[3][ST_BLOCK_HASH_SIZE];
    for (int side = 0; side < 3; side++)
        st_queue_marker_name(texts[side], markers[side]);
    if (strcmp(markers[1], markers[2]) == 0)
        return 0;

    /* A text from before the adoption has no records, so it is merged as an edit. */
    int local = local_side(s);
    bool is_from_before = local != 0 && markers[0][0] == '\0' && markers[3 - local][0] == '\0';
    return is_from_before ? 0 : local;
}
