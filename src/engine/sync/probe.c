/* probe.c - see probe.h. */
#include "engine/sync/probe.h"

#include "base/git/git_listing.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/sync/sync_internal.h"

#include <stdio.h>

void st_probe_aim(struct st_probe *probe, const struct st_sync *y)
{
    memcpy(probe->address, y->address, sizeof probe->address);
    memcpy(probe->remote, y->remote, sizeof probe->remote);
    memcpy(probe->space, y->space, sizeof probe->space);
    probe->uses_no_ssh = y->git.uses_no_ssh;
    probe->needs_ls_remote = false;
}

void st_probe_release(struct st_probe *probe)
{
    st_buf_release(&probe->listing.text);
}

struct probe_comparison {
    struct st_probe *probe;
    const struct st_log *log;
    struct st_known_commits known;
    struct st_map earlier_lines;
    bool has_own_commit;
};

/* A line is <id> <tab> <ref>. */
static void compare_line(struct probe_comparison *c, struct st_str line)
{
    struct st_probe *probe = c->probe;
    bool is_new = st_map_get(&c->earlier_lines, 0, line) == 0;
    bool has_moved = probe->listing.asked_ns != 0 && is_new;
    char id[ST_OBJECT_ID_SIZE], ref[sizeof ST_REF_PREFIX + sizeof(struct st_ref_name)];
    struct st_str id_text = st_take_until(&line, '\t');
    (void)snprintf(id, sizeof id, "%.*s", (int)id_text.n, id_text.p);
    (void)snprintf(ref, sizeof ref, "%.*s", (int)line.n, line.p);
    if (strcmp(ref, ST_GIT_LEDGER_REF) == 0) {
        memcpy(probe->ledger_tip, id, sizeof id);
        probe->has_ledger_moved = has_moved;
        return;
    }

    struct st_service_heartbeat beat;
    struct st_str name = line;
    if (is_new && st_take_text(&name, ST_REF_PREFIX) && st_service_heartbeat_take(&name, &beat))
        probe->has_new_heartbeat |= beat.replica != c->log->identity.replica;

    uint64_t replica, generation;
    bool is_replica = st_text_starts(line, ST_REF_PREFIX) &&
                      st_ref_name_parse(ref + strlen(ST_REF_PREFIX), &replica, &generation) &&
                      replica < ST_SIGNPOST_FIRST;
    if (!is_replica)
        return;

    bool is_own = replica == c->log->identity.replica;
    probe->own_pushes += has_moved && is_own;
    probe->other_pushes += has_moved && !is_own;
    probe->has_news |= !st_known_commits_have(&c->known, id);
    c->has_own_commit |= strcmp(id, c->known.own) == 0;
}

static void compare(struct st_probe *probe, const struct st_log *log, struct st_str listed)
{
    struct probe_comparison c = {probe, log, .known = st_known_commits_read(log, probe->space)};
    for (struct st_str rest = st_buf_str(&probe->listing.text); rest.n > 0;)
        *st_map_at(&c.earlier_lines, 0, st_take_until(&rest, '\n')) = 1;

    probe->ledger_tip[0] = '\0';
    probe->has_news = probe->has_ledger_moved = probe->has_new_heartbeat = false;
    probe->own_pushes = probe->other_pushes = 0;
    while (listed.n > 0)
        compare_line(&c, st_take_until(&listed, '\n'));

    bool lacks_own_commit = c.known.own[0] != '\0' && !c.has_own_commit;
    probe->has_news |= lacks_own_commit;
    (void)st_map_release(&c.earlier_lines);
    st_known_commits_release(&c.known);
}

/* If the user's own push has opened their SSH connection, that lacks protocol 2, and our probes would keep it
 * open. So we then turn to our own. But a host may let only the user log in, as with a second factor. */
static enum st_code list_by_fetch(struct st_probe *probe, struct st_git *git, struct st_buf *out)
{
    bool has_protocol_2 = true;
    git->avoids_user_socket = probe->has_met_protocol_0 && !probe->was_login_refused;
    enum st_code code = st_git_list_refs(git, probe->address, ST_REF_PREFIX, out, &has_protocol_2);
    probe->has_met_protocol_0 |= !has_protocol_2;
    probe->was_login_refused |= git->avoids_user_socket && git->answer == ST_GIT_NO_LOGIN;
    return code;
}

/* A remote that we have synced with has refs. So if a fetch shows none, its transport hides them. */
static enum st_code list(struct st_probe *probe, struct st_git *git, const struct st_log *log,
                         struct st_sync_listing *out)
{
    if (!probe->needs_ls_remote) {
        *out = (struct st_sync_listing){{.alloc = log->alloc}, log->env->boot_ns(log->env->ctx)};
        enum st_code code = list_by_fetch(probe, git, &out->text);
        if (code != ST_OK || out->text.n > 0)
            return code;
    }
    probe->needs_ls_remote = true;
    return st_sync_listing_ask(out, git, log, probe->address);
}

bool st_probe_run(struct st_probe *probe, struct st_log *log, const char *git_dir,
                  uint64_t network_ms)
{
    struct st_fault ignored;
    struct st_git git;
    struct st_sync_listing listing = {0};
    if (probe->address[0] == '\0' || st_git_init(&git, log->alloc, git_dir, &ignored) != ST_OK)
        return false;

    git.network_ms = network_ms;
    git.uses_no_ssh = probe->uses_no_ssh;
    if (list(probe, &git, log, &listing) != ST_OK) {
        st_buf_release(&listing.text);
        return false;
    }

    compare(probe, log, st_buf_str(&listing.text));
    st_buf_release(&probe->listing.text);
    probe->listing = listing;
    return true;
}
