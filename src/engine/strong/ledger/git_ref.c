/* git_ref.c - fetching, reading and swapping the ledger's ref. */
#include "engine/strong/ledger/git_engine.h"

#include "base/git/git_layout.h"
#include "base/git/git_repair.h"

#include <inttypes.h>
#include <stdio.h>

/* In the clone. They keep the objects, and tell a fetch what is here. */
#define FETCHED_REF "refs/strata-ledger/fetched"
#define MADE_REF    "refs/strata-ledger/made"
#define HEARD_REF   "refs/strata-ledger/signal"
/* The file `replaces` has the start of each commit's id that snapshots have replaced, oldest first. */
#define REPLACED_DIGITS   15
#define REPLACED_SIZE_MAX ((size_t)65536 * (REPLACED_DIGITS + 1))
/* Beyond its limit, a batch may have one more entry, and a parcel that begins with whole segments. */
#define BATCH_SIZE_MAX (12 * ST_GIT_BATCH_SIZE)
/* For more new commits, a process of `git rev-list` costs less than reading each. */
#define WALKED_COMMITS_MAX 32
/* A commit's header and its short message. Bytes. */
#define COMMIT_SIZE_MAX 4096

/* Only a turn writes these refs. So a lock that is there at its start was left by a killed Git. */
static void remove_stale_lock(const struct st_git_engine *g, const char *ref)
{
    (void)st_file_remove(st_path_in(g->git.dir, "%s.lock", ref).text);
}

enum st_code st_git_remote_load(struct st_git_engine *g, const char *name)
{
    if (strcmp(name, g->remote_name) == 0)
        return ST_OK;

    g->remote_name[0] = '\0';
    if (st_git_remote_read(&g->git, name, g->file->records->identity.replica, &g->remote) != ST_OK)
        return g->fault->code;
    (void)snprintf(g->remote_name, sizeof g->remote_name, "%s", name);
    return ST_OK;
}

/* --- failures --------------------------------------------------------------------------------- */

enum st_code st_ledger_ref_refused(struct st_git_engine *g, const char *remote,
                                   enum st_git_request request, const char *words)
{
    enum st_git_answer answer = g->git.answer;

    /* A sandbox may keep this process from its login, so the background process gets a chance. */
    g->request_failed = answer < ST_GIT_DECLINED;
    st_fail(g->fault, ST_UNAVAILABLE, "%.60s refuses to %s the ledger: %s", remote,
            request == ST_GIT_A_PUSH ? "accept a push to" : "serve", words);
    st_git_refusal_note(g->file->state_dir, remote, request, answer, g->fault->message);
    return st_hint(g->fault, "%s", st_git_refusal_advice(answer, remote, words));
}

static enum st_code request_failed(struct st_git_engine *g)
{
    struct st_fault why = *g->fault;
    g->request_failed = true;
    st_fail(g->fault, ST_UNAVAILABLE, "the ledger on %.100s is unavailable: %.350s",
            g->settings.remote, why.message);
    if (strstr(why.message, "does not appear to be a git repository") != NULL)
        return st_hint(
            g->fault,
            "check `git remote -v`; after a new name or URL, run `strata sync REMOTE --ledger`");
    return st_hint(g->fault, "try again when `git fetch` and `git push` work there; %s",
                   st_git_is_ephemeral(g) ? "an ephemeral clone needs them for every write"
                                          : "facts, files and tasks still work");
}

/* A `git gc --prune=now` may delete objects of this turn. The next turn fetches them again. */
static enum st_code pruned(struct st_git_engine *g)
{
    return st_fail(g->fault, ST_CONFLICT, "Git has pruned objects of the ledger");
}

/* `commit` is what the call has needed, or "". */
static enum st_code local_call_failed(struct st_git_engine *g, const char *commit)
{
    const struct st_fault why = *g->fault;
    uint64_t size;
    st_git_release(&g->git);
    bool is_pruned =
        st_git_repair_after(g->git.dir, why.code, ST_GIT_ACCEPTED) ||
        (commit[0] != '\0' && st_git_object_size(&g->git, commit, &size) == ST_NOT_FOUND);
    if (is_pruned)
        return pruned(g);

    *g->fault = why;
    return why.code;
}

/* --- reading ---------------------------------------------------------------------------------- */

static enum st_code read_local_ref(struct st_git_engine *g, char id[ST_OBJECT_ID_SIZE])
{
    if (st_git_read_loose_ref(g->git.dir, FETCHED_REF, id))
        return ST_OK;
    return st_git_line(&g->git, ST_GIT_ARGS("rev-parse", "--verify", FETCHED_REF), id,
                       ST_OBJECT_ID_SIZE);
}

bool st_git_may_use_fetched(const struct st_git_engine *g)
{
    const struct st_git_fetched *fetched = g->fetched;
    if (fetched == NULL || fetched->tip[0] == '\0')
        return false;
    return strcmp(g->cursor.tip, fetched->known) == 0 || strcmp(g->cursor.tip, fetched->tip) == 0;
}

enum st_code st_ledger_ref_fetch(struct st_git_engine *g, char tip[ST_OBJECT_ID_SIZE])
{
    static const char spec[] = "+" ST_GIT_LEDGER_REF ":" FETCHED_REF;
    /* Unlike a name, a pattern may match nothing. */
    static const char signal[] = "+" ST_GIT_SIGNAL_REF "*:" HEARD_REF "*";
    struct st_git_call call = {
        .args = ST_GIT_ARGS(ST_GIT_FETCH, "--", g->settings.remote, spec, signal), .network = true};
    if (st_git_may_use_fetched(g)) {
        memmove(tip, g->fetched->tip, ST_OBJECT_ID_SIZE);
        return ST_OK;
    }

    g->fetched = NULL;
    tip[0] = '\0';
    remove_stale_lock(g, FETCHED_REF);
    remove_stale_lock(g, HEARD_REF);
    enum st_code code = st_git_must(&g->git, &call);
    if (!g->git.lacks_remote_ref && st_git_repair_after(g->git.dir, code, g->git.answer))
        code = st_git_must(&g->git, &call);
    st_point(&g->file->log, "git.fetched");
    if (st_git_is_refusal(g->git.answer))
        return st_ledger_ref_refused(g, g->settings.remote, ST_GIT_A_FETCH, call.message);
    if (code != ST_OK && !g->git.lacks_remote_ref)
        return request_failed(g);

    st_git_refusal_end(g->file->state_dir, g->settings.remote, ST_GIT_A_FETCH);
    return code == ST_OK ? read_local_ref(g, tip) : ST_OK;
}

void st_ledger_ref_keep_only(struct st_git_engine *g, const char *tip)
{
    remove_stale_lock(g, FETCHED_REF);
    (void)st_git_do(&g->git, "update-ref", "--no-deref", FETCHED_REF, tip);
}

/* False: the commit has no parent, or cannot be read. */
static bool read_parent(struct st_git_engine *g, const char *commit, char out[ST_OBJECT_ID_SIZE])
{
    struct st_str text;
    (void)st_git_object_read(&g->git, commit, COMMIT_SIZE_MAX, &text);
    (void)st_take_until(&text, '\n');
    if (!st_take_text(&text, "parent "))
        return false;

    struct st_str parent = st_take_until(&text, '\n');
    (void)snprintf(out, ST_OBJECT_ID_SIZE, "%.*s", (int)parent.n, parent.p);
    return !st_text_starts(text, "parent ");
}

bool st_ledger_ref_branches_off(struct st_git_engine *g, struct st_str commits)
{
    char first[ST_OBJECT_ID_SIZE], parent[ST_OBJECT_ID_SIZE];
    struct st_str line = st_take_until(&commits, '\n');
    (void)snprintf(first, sizeof first, "%.*s", (int)line.n, line.p);
    return read_parent(g, first, parent) && strcmp(parent, g->cursor.tip) != 0;
}

/* Usually a few batches follow the known one, and the process that reads them can list them too. */
static bool list_by_parents(struct st_git_engine *g, const char *known, const char *tip,
                            struct st_buf *out)
{
    char commits[WALKED_COMMITS_MAX + 1][ST_OBJECT_ID_SIZE];
    size_t count = 0;
    (void)snprintf(commits[0], sizeof commits[0], "%s", tip);
    for (; strcmp(commits[count], known) != 0; count++)
        if (count == WALKED_COMMITS_MAX || !read_parent(g, commits[count], commits[count + 1]))
            return false;

    st_buf_reset(out);
    while (count > 0)
        st_buf_printf(out, "%s\n", commits[--count]);
    return !out->failed;
}

enum st_code st_ledger_ref_list(struct st_git_engine *g, const char *known, const char *tip,
                                struct st_buf *out)
{
    if (known[0] != '\0' && list_by_parents(g, known, tip, out))
        return ST_OK;

    const char *last = known[0] != '\0' ? known : NULL;

    /* Only `known` may be missing: an empty list for a pruned tip would look like a rewound ref. */
    if (st_git_read(&g->git, out, "rev-list", "--reverse", tip, "--ignore-missing", "--not", last))
        return ST_OK;
    return local_call_failed(g, tip);
}

enum st_code st_ledger_ref_read(struct st_git_engine *g, struct st_str commit,
                                struct st_git_batch *out)
{
    char id[ST_OBJECT_ID_SIZE], name[ST_OBJECT_ID_SIZE + 8];
    struct st_str text;
    (void)snprintf(id, sizeof id, "%.*s", (int)commit.n, commit.p);
    (void)snprintf(name, sizeof name, "%s:batch", id);
    enum st_code code = st_git_object_read(&g->git, name, BATCH_SIZE_MAX, &text);
    if (code == ST_NOT_FOUND)
        code = local_call_failed(g, id);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;

    code = st_git_batch_parse(text, out);
    if (code == ST_VERSION) {
        st_fail(g->fault, code, "the ledger on %s was written by a newer Strata",
                g->settings.remote);
        return st_hint(g->fault, "update Strata on this machine");
    }
    if (code == ST_OK && out->header.workspace == g->settings.cluster)
        return ST_OK;

    st_fail(g->fault, ST_DAMAGED, ST_GIT_LEDGER_REF " on %s is not this workspace's ledger (%.12s)",
            g->settings.remote, name);
    return st_hint(g->fault, "if it was overwritten by mistake, an operator restores or deletes "
                             "that ref; see `strata help coordinator move`");
}

static enum st_code read_replaced(struct st_git_engine *g, const char *tip, struct st_str *out)
{
    char name[ST_OBJECT_ID_SIZE + 16];
    (void)snprintf(name, sizeof name, "%s:replaces", tip);
    enum st_code code = st_git_object_read(&g->git, name, REPLACED_SIZE_MAX, out);
    if (code == ST_NOT_FOUND)
        code = local_call_failed(g, tip);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_ledger_ref_has_replaced(struct st_git_engine *g, const char *tip,
                                        const char *commit, bool *out)
{
    char line[REPLACED_DIGITS + 2];
    struct st_str replaced;
    (void)snprintf(line, sizeof line, "%.*s\n", REPLACED_DIGITS, commit);
    enum st_code code = read_replaced(g, tip, &replaced);
    *out = replaced.n == REPLACED_SIZE_MAX || st_text_find(replaced, line) != NULL;
    return code;
}

/* --- writing ---------------------------------------------------------------------------------- */

void st_git_push_release(struct st_git_push *push)
{
    st_buf_release(&push->script);
}

static void add_file(struct st_buf *script, const char *name, const struct st_buf *text)
{
    st_buf_printf(script, "M 100644 inline %s\ndata %zu\n", name, text->n);
    st_buf_add_str(script, st_buf_str(text));
    st_buf_add_char(script, '\n');
    script->failed |= text->failed;
}

void st_git_push_add(struct st_git_engine *g, struct st_git_push *push,
                     const struct st_git_batch *batch)
{
    struct st_buf *script = &push->script;
    bool follows_tip = script->n == 0 && g->cursor.tip[0] != '\0' && !push->is_signal;
    remove_stale_lock(g, MADE_REF);
    st_buf_printf(script, "commit " MADE_REF "\nmark :1\n");
    if (g->remote.author[0] == '\0')
        (void)st_git_remote_load(g, g->settings.remote); /* a visited address has people too */
    st_git_add_people(&g->remote, g->file->records->identity.name, script);

    st_buf_printf(script, "data <<END\nstrata: the ledger up to entry %" PRIu64 "\n",
                  batch->header.after.position);
    if (follows_tip && push->is_snapshot)
        st_buf_printf(script, "\nReplaces: %s\n", g->cursor.tip);
    st_buf_add_text(script, "END\n");
    if (follows_tip && !push->is_snapshot)
        st_buf_printf(script, "from %s\n", g->cursor.tip);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_git_batch_format(batch, &text);
    add_file(script, "batch", &text);
}

/* Adds the file to the last commit. The later ones inherit it. */
static enum st_code add_replaced(struct st_git_engine *g, const char *tip, struct st_buf *script)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new(), replaced = st_buf_new();
    struct st_str earlier;
    enum st_code code = read_replaced(g, tip, &earlier);
    if (code == ST_OK)
        code = st_ledger_ref_list(g, "", tip, &commits);
    if (code != ST_OK)
        return code;

    st_buf_add_str(&replaced, earlier);
    for (struct st_str rest = st_buf_str(&commits); rest.n > 0;)
        st_buf_printf(&replaced, "%.*s\n", REPLACED_DIGITS, st_take_until(&rest, '\n').p);
    if (replaced.n > REPLACED_SIZE_MAX)
        st_buf_drop_front(&replaced, replaced.n - REPLACED_SIZE_MAX);
    add_file(script, "replaces", &replaced);
    return ST_OK;
}

/* The first snapshot at a new home continues the commits of the old one. False: it replaces none. */
static bool find_replaced_tip(struct st_git_engine *g, char tip[ST_OBJECT_ID_SIZE])
{
    uint64_t size;
    (void)st_file_head(st_git_path(g, ST_GIT_SEALED_FILE).text, tip, ST_OBJECT_ID_SIZE);
    bool has_left_home = st_git_is_moving(g) && st_object_id_valid(tip) &&
                         st_git_object_size(&g->git, tip, &size) == ST_OK;
    if (!has_left_home)
        memcpy(tip, g->cursor.tip, ST_OBJECT_ID_SIZE);
    return tip[0] != '\0';
}

void st_git_push_finish(struct st_git_push *push)
{
    st_buf_add_text(&push->script, "\nget-mark :1\n");
}

void st_git_lease_format(const struct st_git_engine *g, char out[ST_GIT_LEASE_SIZE])
{
    (void)snprintf(out, ST_GIT_LEASE_SIZE, "--force-with-lease=" ST_GIT_LEDGER_REF ":%s",
                   g->cursor.tip);
}

enum st_code st_ledger_ref_make(struct st_git_engine *g, struct st_git_push *push)
{
    char tip[ST_OBJECT_ID_SIZE];
    bool replaces = push->is_snapshot && find_replaced_tip(g, tip);
    if (replaces && add_replaced(g, tip, &push->script) != ST_OK)
        return g->fault->code;

    st_git_push_finish(push);
    st_buf_add_text(&push->script, "done\n");
    if (push->script.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    struct st_git_call call = {.args = ST_GIT_ARGS("fast-import", "--quiet", "--force", "--done"),
                               .input = st_buf_str(&push->script)};
    if (st_git_make(&g->git, call, push->commit) == ST_OK)
        return ST_OK;
    return local_call_failed(g, g->cursor.tip);
}

/* Git's words only choose the caller's error. Whether an entry was ordered is read from the ref. */
static enum st_code push_failed(struct st_git_engine *g, struct st_git_push *push,
                                const struct st_git_call *call)
{
    enum st_git_answer answer = g->git.answer;
    push->may_have_arrived = st_git_may_have_arrived(answer);
    if (st_git_is_refusal(answer))
        return st_ledger_ref_refused(g, g->settings.remote, ST_GIT_A_PUSH, call->message);
    if (answer == ST_GIT_LOST_RACE)
        return st_fail(g->fault, ST_CONFLICT,
                       "another push to " ST_GIT_LEDGER_REF " came first: %s", call->message);

    bool was_pruned = st_git_repair_after(g->git.dir, g->fault->code, answer);
    return was_pruned ? pruned(g) : request_failed(g);
}

enum st_code st_ledger_ref_swap(struct st_git_engine *g, struct st_git_push *push)
{
    const char *remote = g->settings.remote;
    enum st_code code = st_ledger_ref_make(g, push);
    if (code != ST_OK)
        return code;

    char mirror[sizeof g->settings.remote + 32], lease[ST_GIT_LEASE_SIZE], spec[128];
    (void)snprintf(mirror, sizeof mirror, "remote.%s.mirror=false", remote);
    st_git_lease_format(g, lease);
    (void)snprintf(spec, sizeof spec, "%s:" ST_GIT_LEDGER_REF, push->commit);

    /* Without a pin, the other setting only appears twice. */
    const char *pin = g->pin[0] != '\0' && !g->is_visiting ? g->pin : mirror;

    ST_AUTO(st_buf_release) struct st_buf report = st_buf_new();
    struct st_git_call call = {.args = ST_GIT_ARGS("-c", mirror, "-c", pin, ST_GIT_PUSH,
                                                   "--progress", lease, "--", remote, spec),
                               .out = &report,
                               .network = true};
    if (strcmp(remote, g->remote_name) == 0)
        call.remote = &g->remote;
    st_point(&g->file->log, "git.committed");
    code = st_git_must(&g->git, &call);
    st_point(&g->file->log, "git.pushed");
    if (code != ST_OK)
        return push_failed(g, push, &call);

    if (push->has_all_records)
        st_git_refusal_end(g->file->state_dir, remote, ST_GIT_A_PUSH);
    return ST_OK;
}

/* --- signals ---------------------------------------------------------------------------------- */

/* A new signal is a loose file wherever the tip is one. So usually no process is needed. */
bool st_ledger_ref_signal(struct st_git_engine *g, char commit[ST_OBJECT_ID_SIZE])
{
    if (g->fetched != NULL) {
        memcpy(commit, g->fetched->signal, ST_OBJECT_ID_SIZE);
        return commit[0] != '\0';
    }
    if (!st_exists(st_path_in(g->git.dir, FETCHED_REF).text))
        return st_git_line(&g->git, ST_GIT_ARGS("rev-parse", "--verify", HEARD_REF), commit,
                           ST_OBJECT_ID_SIZE) == ST_OK;

    return st_git_read_loose_ref(g->git.dir, HEARD_REF, commit);
}

enum st_code st_ledger_ref_send_signal(struct st_git_engine *g, const struct st_git_batch *batch)
{
    const char *remote = g->settings.remote;
    ST_AUTO(st_git_push_release)
    struct st_git_push push = {.is_signal = true, .script = st_buf_new()};
    st_git_push_add(g, &push, batch);
    enum st_code code = st_ledger_ref_make(g, &push);
    if (code != ST_OK)
        return code;

    char mirror[sizeof g->settings.remote + 32], spec[128];
    (void)snprintf(mirror, sizeof mirror, "remote.%s.mirror=false", remote);
    (void)snprintf(spec, sizeof spec, "+%s:" ST_GIT_SIGNAL_REF, push.commit);
    struct st_git_call call = {.args = ST_GIT_ARGS("-c", mirror, ST_GIT_PUSH, "--", remote, spec),
                               .network = true};
    return st_git_must(&g->git, &call);
}
