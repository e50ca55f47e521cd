/* refs.c - the references of the replicas: on a remote, fetched from it, and our own. */
#include "engine/sync/sync_internal.h"

#include "base/util/text_scan.h"
#include "engine/strong/ledger/git_ledger.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct st_ref_name st_ref_name(uint64_t replica, uint64_t generation)
{
    struct st_ref_name name;
    snprintf(name.text, sizeof name.text, "%016" PRIx64 "-%08" PRIu64, replica, generation);
    if (generation == 0)
        name.text[16] = '\0';
    return name;
}

bool st_ref_name_parse(const char *text, uint64_t *replica, uint64_t *generation)
{
    *generation = 0;
    return sscanf(text, "%16" SCNx64 "-%8" SCNu64, replica, generation) >= 1 && *replica != 0 &&
           strcmp(text, st_ref_name(*replica, *generation).text) == 0;
}

static bool ref_parse(const char *ref, const char *prefix, struct st_remote_ref *out)
{
    return strncmp(ref, prefix, strlen(prefix)) == 0 &&
           st_ref_name_parse(ref + strlen(prefix), &out->replica, &out->generation);
}

void st_sync_turn_to(struct st_sync *y, uint64_t generation)
{
    y->generation = generation;
    snprintf(y->own_ref, sizeof y->own_ref, ST_REF_PREFIX "%s",
             st_ref_name(y->log->identity.replica, generation).text);
    y->leftovers = y->leftovers || y->local_value[0] != '\0';
    y->local[0] = y->local_value[0] = y->remote_own[0] = '\0';
    y->remote_ahead = false;
}

/* Whether `ref` is the remote's reference `name`, with `prefix` in the place of ST_REF_PREFIX. */
static bool is_copy_of(const char *ref, const char *prefix, const char *name)
{
    struct st_str rest = st_str_of(ref);
    return st_take_text(&rest, prefix) && strcmp(rest.p, name + strlen(ST_REF_PREFIX)) == 0;
}

static enum st_code add_if_heartbeat(struct st_sync *y, struct st_str ref, const char *prefix)
{
    struct st_service_heartbeat beat;
    if (!st_take_text(&ref, prefix) || !st_service_heartbeat_take(&ref, &beat) || ref.n > 0)
        return ST_OK;
    if (!st_grow(&y->heartbeats, &y->heartbeat_cap, y->heartbeat_count + 1, sizeof beat))
        return st_sync_no_memory(y);
    y->heartbeats[y->heartbeat_count++] = beat;
    return ST_OK;
}

static enum st_code add_ref(struct st_sync *y, const char *id, const char *ref, void *prefix)
{
    struct st_remote_ref r = {0};
    if (is_copy_of(ref, prefix, ST_GIT_LEDGER_REF))
        snprintf(y->git_ledger.tip, sizeof y->git_ledger.tip, "%s", id);
    if (is_copy_of(ref, prefix, ST_GIT_SIGNAL_REF))
        snprintf(y->git_ledger.signal, sizeof y->git_ledger.signal, "%s", id);
    if (!ref_parse(ref, prefix, &r))
        return add_if_heartbeat(y, st_str_of(ref), prefix);
    if (r.replica >= ST_SIGNPOST_FIRST)
        return ST_OK;
    if (y->ref_count == ST_SYNC_REFS_MAX)
        return st_fail(&y->fault, ST_LIMIT, "%s has more than %d refs of replicas", y->remote,
                       ST_SYNC_REFS_MAX);
    if (!st_grow(&y->refs, &y->ref_cap, y->ref_count + 1, sizeof *y->refs))
        return st_sync_no_memory(y);
    snprintf(r.id, sizeof r.id, "%s", id);
    y->refs[y->ref_count++] = r;
    if (r.replica == y->log->identity.replica && r.generation > y->generation)
        st_sync_turn_to(y, r.generation);
    return ST_OK;
}

typedef enum st_code ref_visit(struct st_sync *y, const char *id, const char *ref, void *arg);

/* The text has lines of <id> <tab> <reference>. Visits each that is well-formed. */
static enum st_code visit_refs(struct st_sync *y, struct st_str text, ref_visit *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf lines = {.alloc = y->log->alloc};
    st_buf_add_str(&lines, text);
    enum st_code code = lines.failed ? st_sync_no_memory(y) : ST_OK;
    char *rest = lines.p, *line;
    while (code == ST_OK && (line = strsep(&rest, "\n")) != NULL) {
        const char *id = strsep(&line, "\t");
        if (line != NULL && st_object_id_valid(id))
            code = visit(y, id, line, arg);
    }
    return code;
}

/* Whether a reference of the clone is an earlier one of ours, or one that its replica has deleted. */
static bool is_leftover(const struct st_sync *y, const char *ref)
{
    struct st_remote_ref r;
    bool replaced = false;
    if (ref_parse(ref, ST_REF_PREFIX, &r))
        return r.replica == y->log->identity.replica && r.generation < y->generation;
    if (!ref_parse(ref, y->space, &r))
        return false;
    for (size_t i = 0; i < y->ref_count; i++) {
        if (y->refs[i].replica != r.replica)
            continue;
        if (y->refs[i].generation == r.generation)
            return y->refs[i].id[0] == '\0';
        replaced = true;
    }
    return replaced;
}

static enum st_code visit_local(struct st_sync *y, const char *id, const char *ref, void *unused)
{
    struct st_remote_ref r;
    (void)unused;
    if (ref_parse(ref, ST_REF_PREFIX, &r) && r.replica == y->log->identity.replica &&
        r.generation > y->generation)
        st_sync_turn_to(y, r.generation);
    if (strcmp(ref, y->own_ref) == 0)
        snprintf(y->local_value, sizeof y->local_value, "%s", id);
    y->leftovers = y->leftovers || is_leftover(y, ref);
    if (!ref_parse(ref, y->space, &r))
        return ST_OK;
    for (size_t i = 0; i < y->ref_count; i++)
        if (y->refs[i].replica == r.replica && y->refs[i].generation == r.generation)
            snprintf(y->refs[i].fetched, sizeof y->refs[i].fetched, "%s", id);
    return ST_OK;
}

/* Lists our own references, and those that were fetched from the remote. */
static enum st_code list_local(struct st_sync *y, struct st_buf *out)
{
    const char *const args[] = {"for-each-ref", "--format=%(objectname)\t%(refname)", ST_REF_PREFIX,
                                y->space, NULL};
    return st_git_must(&y->git, &(struct st_git_call){.args = args, .out = out});
}

/* `listed` has the remote's references. If it is NULL, they are those that were fetched. */
static enum st_code read_refs(struct st_sync *y, const struct st_sync_listing *listed)
{
    ST_AUTO(st_buf_release) struct st_buf local = {.alloc = y->log->alloc};
    char prefix[] = ST_REF_PREFIX;
    enum st_code code = list_local(y, &local);
    if (code == ST_OK && listed != NULL)
        code = visit_refs(y, st_buf_str(&listed->text), add_ref, prefix);
    else if (code == ST_OK)
        code = visit_refs(y, st_buf_str(&local), add_ref, y->space);
    if (code == ST_OK)
        code = visit_refs(y, st_buf_str(&local), visit_local, NULL);

    memcpy(y->local, y->local_value, sizeof y->local);
    return code;
}

static enum st_code visit_leftover(struct st_sync *y, const char *id, const char *ref, void *orders)
{
    if (is_leftover(y, ref))
        st_buf_printf(orders, "delete %s %s\n", ref, id);
    return ST_OK;
}

enum st_code st_sync_drop_leftovers(struct st_sync *y)
{
    const char *const args[] = {"update-ref", "--no-deref", "--stdin", NULL};
    ST_AUTO(st_buf_release) struct st_buf orders = {.alloc = y->log->alloc};
    ST_AUTO(st_buf_release) struct st_buf local = {.alloc = y->log->alloc};
    enum st_code code = list_local(y, &local);
    if (code == ST_OK)
        code = visit_refs(y, st_buf_str(&local), visit_leftover, &orders);
    return code == ST_OK ? st_sync_feed(y, (struct st_git_call){.args = args}, &orders) : code;
}

/* Whether ours descends from theirs, so that nothing of theirs has to be looked at. */
static bool descends(struct st_sync *y, const char *theirs, const char *ours)
{
    bool is_known = strcmp(theirs, ours) == 0 || st_git_is_ancestor(&y->git, theirs, ours);

    /* Only a yes saves work. So a damaged history need not stop the sync. */
    st_git_start_over(&y->git);
    return is_known;
}

enum st_code st_sync_listing_ask(struct st_sync_listing *out, struct st_git *git,
                                 const struct st_log *log, const char *address)
{
    static const char ours[] = ST_REF_PREFIX "*";
    *out = (struct st_sync_listing){{.alloc = log->alloc}, log->env->boot_ns(log->env->ctx)};
    struct st_git_call call = {.args = ST_GIT_ARGS("ls-remote", "--refs", "--quiet",
                                                   "--sort=refname", "--", address, ours),
                               .out = &out->text,
                               .network = true};
    return st_git_must(git, &call);
}

static enum st_code list_as_given(struct st_sync *y, const struct st_sync_listing *listing)
{
    st_sync_forget(y);
    y->git_ledger.asked_ns = listing->asked_ns;
    return read_refs(y, listing);
}

enum st_code st_sync_list(struct st_sync *y)
{
    struct st_sync_listing listing;
    st_sync_say(y, "asking the remote");
    enum st_code code = st_sync_listing_ask(&listing, &y->git, y->log, y->address);
    st_sync_advise(y, code);
    if (code == ST_OK)
        code = list_as_given(y, &listing);
    st_buf_release(&listing.text);
    return code;
}

enum st_code st_sync_list_by_fetch(struct st_sync *y)
{
    st_sync_forget(y);
    y->git_ledger.asked_ns = y->log->env->boot_ns(y->log->env->ctx);
    enum st_code code = st_sync_fetch(y);
    y->has_fetched = code == ST_OK;
    return code == ST_OK ? read_refs(y, NULL) : code;
}

/* Decides which of the listed references to receive. */
static enum st_code compare(struct st_sync *y)
{
    for (size_t i = 0; i < y->ref_count; i++) {
        struct st_remote_ref *r = &y->refs[i];
        r->own = r->replica == y->log->identity.replica && r->generation == y->generation;
        if (r->own)
            memcpy(y->remote_own, r->id, sizeof r->id);
    }
    if (y->remote_own[0] != '\0')
        y->remote_ahead = y->local[0] == '\0' || !descends(y, y->remote_own, y->local);
    st_sync_taken_read(y);
    return ST_OK;
}

static bool has_all_listed(const struct st_sync *y)
{
    for (const struct st_remote_ref *r = y->refs; r < y->refs + y->ref_count; r++)
        if (!r->taken && strcmp(r->fetched, r->id) != 0)
            return false;
    return true;
}

enum st_code st_sync_look(struct st_sync *y)
{
    const struct st_sync_listing *given = y->given_listing;
    y->given_listing = NULL;
    if (given != NULL && list_as_given(y, given) == ST_OK && compare(y) == ST_OK &&
        has_all_listed(y))
        return ST_OK;

    enum st_code code = st_sync_list_by_fetch(y);
    return code == ST_OK ? compare(y) : code;
}

enum st_code st_sync_look_without_fetch(struct st_sync *y)
{
    enum st_code code = st_sync_list(y);
    return code == ST_OK ? compare(y) : code;
}

/* --- what was fetched ------------------------------------------------------------------------- */

enum st_code st_sync_look_fetched(struct st_sync *y, const char *space)
{
    st_sync_forget(y);
    snprintf(y->space, sizeof y->space, "%s", space);
    snprintf(y->remote, sizeof y->remote, "%.*s", (int)(strlen(space) - sizeof ST_REMOTE_PREFIX),
             space + sizeof ST_REMOTE_PREFIX - 1);
    y->git_ledger.asked_ns = y->log->env->boot_ns(y->log->env->ctx);
    enum st_code code = read_refs(y, NULL);
    return code == ST_OK ? compare(y) : code;
}

enum st_code st_sync_spaces(struct st_sync *y, struct st_buf *out)
{
    const char *const args[] = {"for-each-ref", "--format=%(refname)", ST_REMOTE_PREFIX, NULL};
    struct st_buf text = {.alloc = y->log->alloc};
    struct st_git_call call = {.args = args, .out = &text};
    enum st_code code = st_git_must(&y->git, &call);
    char *rest = text.p, *line;
    size_t last = 0, last_size = 0; /* git sorts them: those of a remote are together */
    while (code == ST_OK && !out->failed && (line = strsep(&rest, "\n")) != NULL) {
        char *slash = strrchr(line, '/');
        size_t n = slash != NULL ? (size_t)(slash - line) + 1 : 0;
        if (n < sizeof ST_REMOTE_PREFIX || n >= ST_REMOTE_SIZE ||
            (n == last_size && memcmp(out->p + last, line, n) == 0))
            continue;
        last = out->n;
        last_size = n;
        st_buf_add(out, line, n);
        st_buf_add_char(out, '\n');
    }
    if (last_size == 0) /* an empty one, so that our own reference is looked at */
        st_buf_add_str(out, ST_STR(ST_REMOTE_PREFIX "none/\n"));
    st_buf_release(&text);
    return code == ST_OK && out->failed ? st_fail(&y->fault, ST_NO_MEMORY, "out of memory") : code;
}
