/* queue_commits.c - see queue_commits.h. */
#include "api/files/git/queue_commits.h"

#include "base/git/git_reflog.h"
#include "base/util/text_encoding.h"
#include "engine/markdown/queue_file.h"
#include "engine/markdown/view_renderings.h"

#include <stdio.h>

/* How many moves of HEAD an editor may have missed, and still save a pulled text. Each costs a read. */
#define MOVES_SEARCHED_MAX 200

/* A side of a merge is looked for in so many commits of the queue. Each costs a read. */
#define REMOTE_COMMITS_MAX "--max-count=200"

#define COMMIT_FORMAT "--format=%H %ct %at %ce"
#define REVERT_WORDS  "This reverts commit "

static void keep_failure(struct st_queue_history *h, enum st_code code)
{
    if (h->code == ST_OK)
        h->code = code;
}

static void check_memory(struct st_queue_history *h, bool has_failed)
{
    if (has_failed)
        keep_failure(h, st_fail(&h->fault, ST_NO_MEMORY, "out of memory"));
}

static bool next_move(struct st_str *reflog, struct st_str *commit, struct st_str *message)
{
    if (reflog->n == 0)
        return false;

    *message = st_take_until(reflog, '\0');
    *commit = st_take_until(message, ' ');
    return true;
}

enum { OWN_COMMIT, OWN_SUBJECT };

/* A message is "ACTION: SUBJECT". */
static bool is_pick_of_rebase(struct st_str message, struct st_str *subject)
{
    struct st_str action = st_take_until(&message, ':');
    *subject = message;
    return st_text_find(action, "(pick)") != NULL;
}

/* A rebase also copies the commits of other clones. So a copy is this worktree's only if its subject is. */
static void find_own_commits(struct st_queue_history *h)
{
    struct st_str commit, message, subject;
    for (struct st_str rest = st_buf_str(&h->reflog); next_move(&rest, &commit, &message);) {
        bool makes_commit = message.n > 0 && st_git_move_makes_commit(st_git_move_of(message.p));
        if (!makes_commit || is_pick_of_rebase(message, &subject))
            continue;
        *st_map_at(&h->made_here, OWN_COMMIT, commit) = true;
        *st_map_at(&h->made_here, OWN_SUBJECT, subject) = true;
    }

    for (struct st_str rest = st_buf_str(&h->reflog); next_move(&rest, &commit, &message);)
        if (is_pick_of_rebase(message, &subject) && st_map_get(&h->made_here, OWN_SUBJECT, subject))
            *st_map_at(&h->made_here, OWN_COMMIT, commit) = true;
}

/* The reflog may be off or expired. A commit that no remote has was made here, and the commit below those was pulled.
 * So they stand for the moves. If that one was made here too, it is taken already, or is replayed like any other. */
static void add_unlogged_moves(struct st_queue_history *h)
{
    char id[ST_OBJECT_ID_SIZE];
    if (!st_git_resolve(&h->git, "HEAD", id))
        return;
    if (!st_git_read(&h->git, &h->reflog, "log", "-z", "--first-parent", "--no-show-signature",
                     "--format=%H commit: %s", "--ignore-missing", id, "--not", "--remotes",
                     "FETCH_HEAD", "--"))
        keep_failure(h, h->fault.code);

    char pulled[ST_OBJECT_ID_SIZE + 1] = "HEAD";
    struct st_str commit, message;
    for (struct st_str rest = st_buf_str(&h->reflog); next_move(&rest, &commit, &message);)
        snprintf(pulled, sizeof pulled, "%.*s^", (int)commit.n, commit.p);
    if (st_git_resolve(&h->git, pulled, id))
        st_buf_printf(&h->reflog, "%s %c", id, '\0');
    check_memory(h, h->reflog.failed);
}

void st_queue_history_open(struct st_queue_history *h, const char *root, const char *path)
{
    *h = (struct st_queue_history){.path = path, .reflog = st_buf_new()};
    st_git_init_at(&h->git, ST_GIT_FOR_LANDING, root, &h->fault);

    /* Before the first commit, Git fails at this. */
    enum st_code code = st_git_reflog_read(&h->git, &h->reflog);
    keep_failure(h, code == ST_OK ? ST_OK : st_git_answered(&h->git));
    if (code == ST_OK && h->reflog.n == 0)
        add_unlogged_moves(h);

    find_own_commits(h);
    check_memory(h, h->made_here.failed);
}

void st_queue_history_release(struct st_queue_history *h)
{
    st_git_release(&h->git);
    st_map_release(&h->made_here);
    st_buf_release(&h->reflog);
}

/* Replaces `out` with the plain text of the queue in a revision. False: that is unreadable, and `out` is empty. */
static bool read_version(struct st_queue_history *h, struct st_str revision, struct st_buf *out)
{
    char name[ST_OBJECT_ID_SIZE + ST_PATH_SIZE + 8];
    snprintf(name, sizeof name, "%.*s:%s", (int)revision.n, revision.p, h->path);
    st_buf_reset(out);
    if (h->code != ST_OK)
        return true;

    struct st_str bytes;
    enum st_code code = st_git_object_read(&h->git, name, ST_KEPT_SIZE_MAX, &bytes);
    if (code != ST_OK) {
        keep_failure(h, code == ST_NOT_FOUND || code == ST_LIMIT ? ST_OK : code);
        return true;
    }

    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = st_text_decode(bytes, &form, &store);
    if (form.bad_line == 0)
        st_buf_add_str(out, text);
    check_memory(h, store.failed || out->failed);
    return form.bad_line == 0;
}

void st_queue_history_text(struct st_queue_history *h, struct st_str commit, const char *suffix,
                           struct st_buf *out)
{
    char revision[ST_OBJECT_ID_SIZE + 8];
    snprintf(revision, sizeof revision, "%.*s%s", (int)commit.n, commit.p, suffix);
    if (read_version(h, st_str_of(revision), out))
        return;

    ST_AUTO(st_buf_release) struct st_buf earlier = st_buf_new();
    if (!st_git_read(&h->git, &earlier, "--literal-pathspecs", "rev-list", "--first-parent",
                     revision, "--", h->path))
        keep_failure(h, h->fault.code);
    for (struct st_str rest = st_buf_str(&earlier); rest.n > 0;)
        if (read_version(h, st_take_until(&rest, '\n'), out))
            return;
}

/* `selection` has two arguments of `git log`. */
static void list_commits(struct st_queue_history *h, const char *known, const char *tip,
                         const char *const *selection, struct st_buf *list)
{
    char range[2 * ST_OBJECT_ID_SIZE + 2];
    bool has_start = known[0] != '\0' && st_git_has_commit(&h->git, known);
    if (has_start)
        snprintf(range, sizeof range, "%s..%s", known, tip);
    else
        snprintf(range, sizeof range, "%s", tip);

    st_buf_reset(list);
    if (h->code == ST_OK &&
        !st_git_read(&h->git, list, "--literal-pathspecs", "log", "--reverse", "--topo-order",
                     "--full-history", "--no-merges", "--no-follow", "--no-show-signature",
                     COMMIT_FORMAT, range, selection[0], selection[1]))
        keep_failure(h, h->fault.code);
}

void st_queue_history_list(struct st_queue_history *h, const char *known, const char *tip,
                           struct st_buf *list)
{
    list_commits(h, known, tip, ST_GIT_ARGS("--", h->path), list);
}

void st_queue_history_list_reverts(struct st_queue_history *h, const char *known, const char *tip,
                                   struct st_buf *list)
{
    list_commits(h, known, tip, ST_GIT_ARGS("--grep=" REVERT_WORDS, "--"), list);
}

void st_queue_history_list_first_parents(struct st_queue_history *h, const char *tip,
                                         struct st_buf *list)
{
    st_buf_reset(list);
    if (h->code == ST_OK &&
        !st_git_read(&h->git, list, "--literal-pathspecs", "log", "--reverse", "--first-parent",
                     "--no-follow", "--no-show-signature", COMMIT_FORMAT, tip, "--", h->path))
        keep_failure(h, h->fault.code);
}

void st_queue_history_list_remote(struct st_queue_history *h, struct st_buf *list)
{
    st_buf_reset(list);
    if (h->code == ST_OK &&
        !st_git_read(&h->git, list, "log", "--remotes", "--date-order", REMOTE_COMMITS_MAX,
                     "--no-follow", COMMIT_FORMAT, "--", h->path))
        keep_failure(h, h->fault.code);
}

bool st_queue_commit_next(const struct st_queue_history *h, struct st_str *list,
                          struct st_queue_commit *out)
{
    struct st_str line;
    if (h->code != ST_OK || !st_line_next(list, &line))
        return false;

    *out = (struct st_queue_commit){.id = st_take_until(&line, ' ')};
    struct st_str time = st_take_until(&line, ' ');
    (void)st_take_decimal(&time, UINT32_MAX, &out->time_s);
    out->authored = st_take_until(&line, ' ');
    out->committer = line;
    out->is_own = st_map_get(&h->made_here, OWN_COMMIT, out->id) != 0;
    return true;
}

bool st_queue_commit_reverts(struct st_queue_history *h, const struct st_queue_commit *commit,
                             char reverted[ST_OBJECT_ID_SIZE])
{
    char id[ST_OBJECT_ID_SIZE];
    struct st_str object;
    snprintf(id, sizeof id, "%.*s", (int)commit->id.n, commit->id.p);
    if (st_git_object_read(&h->git, id, ST_KEPT_SIZE_MAX, &object) != ST_OK)
        return false;

    for (struct st_str line; st_line_next(&object, &line);) {
        if (!st_take_text(&line, REVERT_WORDS) || line.n < commit->id.n)
            continue;
        snprintf(reverted, ST_OBJECT_ID_SIZE, "%.*s", (int)commit->id.n, line.p);
        return st_object_id_valid(reverted);
    }
    return false;
}

bool st_queue_commit_descends(struct st_queue_history *h, const struct st_queue_commit *commit,
                              struct st_str ancestor)
{
    char older[ST_OBJECT_ID_SIZE], newer[ST_OBJECT_ID_SIZE];
    snprintf(older, sizeof older, "%.*s", (int)ancestor.n, ancestor.p);
    snprintf(newer, sizeof newer, "%.*s", (int)commit->id.n, commit->id.p);
    bool descends = st_object_id_valid(older) && st_git_is_ancestor(&h->git, older, newer);
    keep_failure(h, st_git_answered(&h->git));
    return descends;
}

bool st_queue_commit_goes_back(struct st_queue_history *h, const struct st_queue_commit *commit)
{
    ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
    char blob[ST_OBJECT_ID_SIZE + ST_PATH_SIZE + 16], parent[ST_OBJECT_ID_SIZE + 1];
    snprintf(blob, sizeof blob, "--find-object=%.*s:%s", (int)commit->id.n, commit->id.p, h->path);
    snprintf(parent, sizeof parent, "%.*s^", (int)commit->id.n, commit->id.p);
    if (!st_git_read(&h->git, &found, "log", "-1", "--format=%H", "--no-follow", blob, parent, "--",
                     h->path))
        keep_failure(h, h->fault.code);
    return found.n > 0;
}

bool st_queue_text_names(struct st_str text, const char *marker)
{
    char name[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(text, name);
    return strcmp(name, marker) == 0;
}

bool st_queue_texts_share_marker(struct st_str a, struct st_str b)
{
    char marker[ST_BLOCK_HASH_SIZE];
    st_queue_marker_name(a, marker);
    return st_queue_text_names(b, marker);
}

static bool has_marker(const struct st_buf *text, const char *marker)
{
    return text->n > 0 && st_queue_text_names(st_buf_str(text), marker);
}

bool st_queue_history_find_pulled(struct st_queue_history *h, const char *marker, const char *until,
                                  char id[ST_OBJECT_ID_SIZE], struct st_buf *text)
{
    struct st_str rest = st_buf_str(&h->reflog), commit, message;
    st_queue_history_text(h, ST_STR("HEAD"), "", text);
    bool may_stem_from_head = has_marker(text, marker);

    for (size_t i = 0; i < MOVES_SEARCHED_MAX && next_move(&rest, &commit, &message); i++) {
        if (st_str_equal(commit, st_str_of(until)))
            break;

        /* Of the commits that were made here, only a merge brings a text: that of its second parent. */
        const char *suffix = st_map_get(&h->made_here, OWN_COMMIT, commit) ? "^2" : "";
        st_queue_history_text(h, commit, suffix, text);
        if (!has_marker(text, marker))
            continue;

        char revision[ST_OBJECT_ID_SIZE + 2];
        snprintf(revision, sizeof revision, "%.*s%s", (int)commit.n, commit.p, suffix);
        if (!st_git_resolve(&h->git, revision, id) ||
            st_map_get(&h->made_here, OWN_COMMIT, st_str_of(id)))
            continue;

        /* When HEAD left another branch, Git took that branch's text out of the file again. */
        bool is_left = i > 0 && may_stem_from_head && st_git_is_unmerged(&h->git, id, "HEAD");
        if (!is_left)
            return true;
    }
    keep_failure(h, st_git_answered(&h->git));
    return false;
}
