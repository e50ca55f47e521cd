/* git_ref.c - fetching, reading and swapping the ledger's ref. */
#include "engine/strong/ledger/git_engine.h"

#include <inttypes.h>
#include <stdio.h>

/* In the clone. They keep the objects, and tell a fetch what is here. */
#define FETCHED_REF "refs/strata-ledger/fetched"
#define MADE_REF    "refs/strata-ledger/made"
#define HEARD_REF   "refs/strata-ledger/signal"
/* On the remote; see git_rivals.c. */
#define SIGNAL_REF "refs/strata/signal"
/* The file `replaces` has the start of each commit's id that snapshots have replaced, oldest first. */
#define REPLACED_DIGITS   15
#define REPLACED_SIZE_MAX ((size_t)65536 * (REPLACED_DIGITS + 1))
/* Beyond its limit, a batch may have one more entry, and a parcel that begins with whole segments. */
#define BATCH_SIZE_MAX (12 * ST_GIT_BATCH_SIZE)

/* Only a turn writes these refs. So a lock that is there at its start was left by a killed Git. */
static void remove_stale_lock(const struct st_git_engine *g, const char *ref)
{
    (void)st_file_remove(st_path_in(g->git.dir, "%s.lock", ref).text);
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
    return st_hint(g->fault, "try again when `git fetch` and `git push` work there without a "
                             "password prompt; facts, files and tasks still work");
}

/* --- reading ---------------------------------------------------------------------------------- */

/* The ref is usually a loose file, which saves a process. */
static enum st_code read_local_ref(struct st_git_engine *g, char id[ST_OBJECT_ID_SIZE])
{
    (void)st_file_head(st_path_in(g->git.dir, FETCHED_REF).text, id, ST_OBJECT_ID_SIZE);
    id[strcspn(id, "\n")] = '\0';
    if (st_object_id_valid(id))
        return ST_OK;
    return st_git_line(&g->git, ST_GIT_ARGS("rev-parse", "--verify", FETCHED_REF), id,
                       ST_OBJECT_ID_SIZE);
}

enum st_code st_ledger_ref_fetch(struct st_git_engine *g, char tip[ST_OBJECT_ID_SIZE])
{
    static const char spec[] = "+" ST_GIT_LEDGER_REF ":" FETCHED_REF;
    static const char signal[] =
        "+" SIGNAL_REF "*:" HEARD_REF "*"; /* a pattern may match nothing */
    struct st_git_call call = {
        .args = ST_GIT_ARGS(ST_GIT_FETCH, "--", g->settings.remote, spec, signal), .network = true};
    tip[0] = '\0';
    remove_stale_lock(g, FETCHED_REF);
    remove_stale_lock(g, HEARD_REF);
    enum st_code code = st_git_must(&g->git, &call);
    st_point(&g->file->log, "git.fetched");
    if (g->git.lacks_remote_ref)
        return ST_OK;
    return code == ST_OK ? read_local_ref(g, tip) : request_failed(g);
}

enum st_code st_ledger_ref_list(struct st_git_engine *g, const char *known, const char *tip,
                                struct st_buf *out)
{
    const char *last = known[0] != '\0' ? known : NULL;
    if (st_git_read(&g->git, out, "rev-list", "--reverse", "--ignore-missing", tip, "--not", last))
        return ST_OK;
    return g->fault->code;
}

enum st_code st_ledger_ref_read(struct st_git_engine *g, struct st_str commit,
                                struct st_git_batch *out)
{
    char name[ST_OBJECT_ID_SIZE + 8];
    struct st_str text;
    (void)snprintf(name, sizeof name, "%.*s:batch", (int)commit.n, commit.p);
    enum st_code code = st_git_object_read(&g->git, name, BATCH_SIZE_MAX, &text);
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
    st_buf_printf(script, "commit " MADE_REF "\nmark :1\n");
    st_buf_printf(script, "committer %.*s <%016" PRIx64 "@strata> now\n", (int)batch->name.n,
                  batch->name.p, batch->header.replica);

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

static enum st_code make_commits(struct st_git_engine *g, struct st_git_push *push)
{
    char tip[ST_OBJECT_ID_SIZE];
    bool replaces = push->is_snapshot && find_replaced_tip(g, tip);
    if (replaces && add_replaced(g, tip, &push->script) != ST_OK)
        return g->fault->code;

    st_buf_add_text(&push->script, "\nget-mark :1\ndone\n");
    if (push->script.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    struct st_git_call call = {
        .args = ST_GIT_ARGS("fast-import", "--quiet", "--force", "--done", "--date-format=now"),
        .input = st_buf_str(&push->script)};
    remove_stale_lock(g, MADE_REF);
    return st_git_make(&g->git, call, push->commit);
}

/* Git counts the objects before it sends them. So an error about the connection, with no such count
 * before it, means that nothing has left. */
static bool has_never_connected(const char *errors)
{
    static const char *const signs[] = {"Could not read from remote",
                                        "unable to access",
                                        "unable to connect",
                                        "Authentication failed",
                                        "could not read Username",
                                        "could not read Password",
                                        NULL};
    return strstr(errors, " objects: ") == NULL && st_git_mentions(errors, signs);
}

/* Git's words only choose the caller's error. Whether an entry was ordered is read from the ref. */
static enum st_code push_failed(struct st_git_engine *g, struct st_git_push *push,
                                const struct st_git_call *call)
{
    const char *report = st_buf_text(call->out);
    const char *rejection = strstr(report, "rejected] ");
    push->may_have_arrived = rejection == NULL && !has_never_connected(st_buf_text(call->err));
    if (rejection == NULL)
        return request_failed(g);

    rejection += strlen("rejected] ");
    st_fail(g->fault, ST_CONFLICT, "the push to " ST_GIT_LEDGER_REF " was rejected %.*s",
            (int)strcspn(rejection, "\n"), rejection);
    return st_git_push_lost_race(report) ? ST_CONFLICT : request_failed(g);
}

enum st_code st_ledger_ref_swap(struct st_git_engine *g, struct st_git_push *push)
{
    const char *remote = g->settings.remote;
    enum st_code code = make_commits(g, push);
    if (code != ST_OK)
        return code;

    char mirror[sizeof g->settings.remote + 32], lease[128], spec[128];
    (void)snprintf(mirror, sizeof mirror, "remote.%s.mirror=false", remote);
    (void)snprintf(lease, sizeof lease, "--force-with-lease=" ST_GIT_LEDGER_REF ":%s",
                   g->cursor.tip);
    (void)snprintf(spec, sizeof spec, "%s:" ST_GIT_LEDGER_REF, push->commit);

    ST_AUTO(st_buf_release) struct st_buf report = st_buf_new(), errors = st_buf_new();
    struct st_git_call call = {
        .args = ST_GIT_ARGS("-c", mirror, ST_GIT_PUSH, "--progress", lease, "--", remote, spec),
        .out = &report,
        .err = &errors,
        .network = true};
    st_point(&g->file->log, "git.committed");
    code = st_git_must(&g->git, &call);
    st_point(&g->file->log, "git.pushed");
    return code == ST_OK ? ST_OK : push_failed(g, push, &call);
}

/* --- signals ---------------------------------------------------------------------------------- */

/* A new signal is a loose file wherever the tip is one. So usually no process is needed. */
bool st_ledger_ref_signal(struct st_git_engine *g, char commit[ST_OBJECT_ID_SIZE])
{
    if (!st_exists(st_path_in(g->git.dir, FETCHED_REF).text))
        return st_git_line(&g->git, ST_GIT_ARGS("rev-parse", "--verify", HEARD_REF), commit,
                           ST_OBJECT_ID_SIZE) == ST_OK;

    (void)st_file_head(st_path_in(g->git.dir, HEARD_REF).text, commit, ST_OBJECT_ID_SIZE);
    commit[strcspn(commit, "\n")] = '\0';
    return st_object_id_valid(commit);
}

enum st_code st_ledger_ref_send_signal(struct st_git_engine *g, const struct st_git_batch *batch)
{
    const char *remote = g->settings.remote;
    ST_AUTO(st_git_push_release)
    struct st_git_push push = {.is_signal = true, .script = st_buf_new()};
    st_git_push_add(g, &push, batch);
    enum st_code code = make_commits(g, &push);
    if (code != ST_OK)
        return code;

    char mirror[sizeof g->settings.remote + 32], spec[128];
    (void)snprintf(mirror, sizeof mirror, "remote.%s.mirror=false", remote);
    (void)snprintf(spec, sizeof spec, "+%s:" SIGNAL_REF, push.commit);
    struct st_git_call call = {.args = ST_GIT_ARGS("-c", mirror, ST_GIT_PUSH, "--", remote, spec),
                               .network = true};
    return st_git_must(&g->git, &call);
}
