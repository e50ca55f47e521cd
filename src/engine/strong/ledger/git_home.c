/* git_home.c - whether a remote is the ledger's home. See git_home.h. */
#include "engine/strong/ledger/git_home.h"

#include "base/git/git_url.h"
#include "base/os/file_replace.h"
#include "base/os/this_process.h"
#include "base/os/trace.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

/* One line: the home, a tab, and this replica's address for it. */
#define ADDRESS_FILE "address"
/* A firewall may drop the request for the home, and the caller still needs time for its entry. */
#define ASK_HOME_MS_MAX 20000

const char *st_git_place_home(const char *place)
{
    if (!st_text_starts(st_str_of(place), ST_GIT_PLACE_PREFIX))
        return NULL;
    const char *space = strchr(place, ' ');
    return space != NULL ? space + 1 : "";
}

bool st_git_home_find(struct st_git_engine *g, char out[ST_PATH_SIZE])
{
    const char *home = st_git_place_home(g->head.successor);
    (void)snprintf(out, ST_PATH_SIZE, "%s", home != NULL ? home : "");
    if (home != NULL && home[0] == '\0' && !g->head.sealed)
        g->file->host->project_home(g->file->host_arg, out);
    return home != NULL;
}

/* --- addresses that are known ----------------------------------------------------------------- */

bool st_git_home_recall(const struct st_git_engine *g, const char *home, char out[ST_PATH_SIZE])
{
    char text[ST_PATH_SIZE];
    (void)st_file_head(st_git_path(g, ADDRESS_FILE).text, text, sizeof text);
    struct st_str rest = st_str_of(text);
    if (!st_take_text(&rest, home) || !st_take_text(&rest, "\t"))
        return false;

    struct st_str address = st_take_until(&rest, '\n');
    (void)snprintf(out, ST_PATH_SIZE, "%.*s", (int)address.n, address.p);
    return true;
}

bool st_git_home_uses_no_ssh(const struct st_git_engine *g)
{
    const char *home = st_git_place_home(g->head.successor);
    if (home == NULL || home[0] == '\0')
        return false;

    char address[ST_PATH_SIZE];
    return !st_git_address_is_ssh(st_git_home_recall(g, home, address) ? address : home);
}

static bool is_remembered(const struct st_git_engine *g, const char *home, const char *address)
{
    char known[ST_PATH_SIZE];
    return st_git_home_recall(g, home, known) && strcmp(known, address) == 0;
}

/* If the file is lost, the replica only checks again. */
void st_git_home_remember(struct st_git_engine *g, const char *home, const char *address)
{
    if (is_remembered(g, home, address))
        return;

    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    struct st_fault ignored;
    st_buf_printf(&line, "%s\t%s\n", home, address);
    (void)st_file_put(g->file->log.env, st_git_path(g, ADDRESS_FILE).text, st_buf_str(&line), false,
                      &ignored);
}

static bool is_known_as(const struct st_git_engine *g, const char *home, const char *address)
{
    return st_git_address_equal(address, home) || is_remembered(g, home, address);
}

bool st_git_ledger_is_at(struct st_ledger *s, const char *home)
{
    struct st_file *f = st_file_of(s->order);
    char git_dir[ST_PATH_SIZE], address[ST_PATH_SIZE];
    struct st_fault ignored;
    struct st_git git;
    return f->host != NULL && f->host->repository(f->host_arg, git_dir) &&
           st_git_init(&git, f->log.alloc, git_dir, &ignored) == ST_OK &&
           st_git_remote_address(&git, st_ledger_remote(s), ST_GIT_FOR_PUSH, address) == ST_OK &&
           is_known_as(f->git, home, address);
}

/* --- transports ------------------------------------------------------------------------------- */

/* `git remote set-url` may run between the check of an address and the push. So the push gets that URL as a
 * setting. Git would add it to a configured push URL, and rewrite it differently, so those go without. */
static void pin_url(struct st_git_candidate *c, const struct st_git_remote *remote)
{
    const char *url = remote->url;
    int size = snprintf(c->pin, sizeof c->pin, "remote.%s.pushurl=%s", c->remote, url);
    if (size < 0 || size >= (int)sizeof c->pin)
        c->pin[0] = '\0';
    if (strcmp(url, remote->push_url) != 0)
        c->pin[0] = '\0';
}

enum st_code st_git_candidate_locate(struct st_git_engine *g, struct st_git_candidate *c)
{
    enum st_code code = st_git_remote_load(g, c->remote);
    if (code != ST_OK)
        return code;

    st_git_url_address(&g->git, g->remote.push_url, c->address);
    pin_url(c, &g->remote);

    bool uses_helper = !st_git_address_is_native(c->address) || g->remote.has_helper;
    struct st_pathname allowed = st_path_in(g->file->state_dir, ST_GIT_HELPERS_FILE);
    if (!uses_helper || st_file_has_line(allowed.text, c->address))
        return ST_OK;

    st_fail(g->fault, ST_UNAVAILABLE,
            "%s is reached through a Git remote helper, which may accept two pushes that race, so "
            "an operation could run twice",
            c->remote);
    st_hint(g->fault,
            "use an ssh, https or file URL; if the helper is known to refuse a stale push, an "
            "operator can run `strata sync %s --ledger --allow-remote-helper`",
            c->remote);
    return c->is_in_use ? st_git_refusal_note_own(g->file->state_dir, c->remote, g->fault)
                        : g->fault->code;
}

/* --- visits ----------------------------------------------------------------------------------- */

void st_git_visit_remote(struct st_git_engine *g, const char *remote, struct st_git_visit *out)
{
    *out =
        (struct st_git_visit){.g = g, .usual = g->settings, .usual_git_settings = g->git.settings};
    (void)snprintf(out->way, sizeof out->way, "%s", remote);
    (void)snprintf(g->settings.remote, sizeof g->settings.remote, "%.255s", out->way);
}

void st_git_visit_end(struct st_git_visit *visit)
{
    visit->g->settings = visit->usual;
    visit->g->git.settings = visit->usual_git_settings;
}

static bool leads_home(struct st_git_engine *g, const char *remote, enum st_git_direction direction,
                       const char *home)
{
    char address[ST_PATH_SIZE];
    return st_git_remote_address(&g->git, remote, direction, address) == ST_OK &&
           is_known_as(g, home, address);
}

static bool find_remote_of(struct st_git_engine *g, const char *home, char out[ST_PATH_SIZE])
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    (void)st_git_read(&g->git, &names, "remote");
    for (struct st_str rest = st_buf_str(&names); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '\n');
        (void)snprintf(out, ST_PATH_SIZE, "%.*s", (int)name.n, name.p);
        if (leads_home(g, out, ST_GIT_FOR_FETCH, home) && leads_home(g, out, ST_GIT_FOR_PUSH, home))
            return true;
    }
    return false;
}

/* A remote of the clone comes first, since its URL may have the login. */
bool st_git_visit_home(struct st_git_engine *g, const char *home, struct st_git_visit *out)
{
    char way[ST_PATH_SIZE];
    bool is_remote = find_remote_of(g, home, way);
    if (!is_remote && !st_git_home_recall(g, home, way))
        (void)snprintf(way, sizeof way, "%s", home);
    st_git_visit_remote(g, way, out);
    if (is_remote)
        return true;

    /* The user's `insteadOf` may lead the address to a mirror. Git rewrites only once, so an alias of ours
     * prevents that. */
    (void)snprintf(g->settings.remote, sizeof g->settings.remote, "home:%.250s", way);
    (void)snprintf(out->rewriting, sizeof out->rewriting, "url.%s.insteadOf=%s", way,
                   g->settings.remote);
    out->git_settings[0] = out->rewriting;
    g->git.settings = out->git_settings;

    /* The address comes from the ledger, so it must not choose a program to run. */
    return st_git_address_is_native(way) && way[0] != '-';
}

/* --- the probe -------------------------------------------------------------------------------- */

/* False: the home does not answer. */
static bool list_at_home(struct st_git_engine *g, struct st_git_candidate *c, const char *home,
                         const char *ref, bool *is_there)
{
    ST_AUTO(st_buf_release) struct st_buf listing = st_buf_new();
    ST_AUTO(st_git_visit_end) struct st_git_visit visit;
    if (!st_git_visit_home(g, home, &visit))
        return false;

    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE), usual_ms = g->git.network_ms;
    uint64_t left_ms = MAX(g->git.until_ms, now_ms) - now_ms;
    struct st_git_call call = {.args = ST_GIT_ARGS("ls-remote", "--", g->settings.remote, ref),
                               .out = &listing,
                               .network = true};
    g->git.network_ms = MIN(left_ms / 2 + 1, ASK_HOME_MS_MAX);
    bool has_answered = st_git_must(&g->git, &call) == ST_OK;
    g->git.network_ms = usual_ms;
    c->home_wants_login = !has_answered && g->git.answer == ST_GIT_NO_LOGIN &&
                          strstr(call.message, ST_SSH_KEY_CHANGED) == NULL;
    if (!has_answered)
        (void)snprintf(c->home_says, sizeof c->home_says, "%.159s",
                       call.message[0] != '\0' ? call.message : g->fault->message);
    *is_there = listing.n > 0;
    return has_answered;
}

enum st_code st_git_marker_push(struct st_git_engine *g, const char *remote, const char *commit,
                                const char *marker)
{
    char mirror[sizeof g->settings.remote + 32], spec[2 * ST_OBJECT_ID_SIZE];
    (void)snprintf(mirror, sizeof mirror, "remote.%s.mirror=false", remote);
    (void)snprintf(spec, sizeof spec, "%s:%s", commit, marker);

    ST_AUTO(st_buf_release) struct st_buf report = st_buf_new();
    struct st_git_call call = {
        .args = ST_GIT_ARGS("-c", mirror, ST_GIT_PUSH, "--force", "--", remote, spec),
        .out = &report,
        .network = true};
    enum st_code code = st_git_must(&g->git, &call);
    if (commit[0] != '\0' && st_git_is_refusal(g->git.answer))
        return st_ledger_ref_refused(g, remote, ST_GIT_A_PUSH, call.message);
    return code;
}

/* Reading cannot tell a mirror from the home. But a ref that is new there does not show at the home. */
static enum st_code probe(struct st_git_engine *g, struct st_git_candidate *c, const char *home,
                          enum st_git_relation *out)
{
    const struct st_env *env = g->file->log.env;
    uint64_t random = 0;
    char marker[64];
    if (env->random(env->ctx, &random, sizeof random) < 0)
        return st_fail(g->fault, ST_IO, "cannot get random numbers");

    (void)snprintf(marker, sizeof marker, "refs/strata/marker-%016" PRIx64, random);
    if (st_git_marker_push(g, c->remote, c->tip, marker) != ST_OK) {
        struct st_fault why = *g->fault;
        if (st_git_is_refusal(g->git.answer))
            return why.code;

        st_fail(g->fault, ST_UNAVAILABLE,
                "cannot check whether %.60s is the ledger's home, %.200s: %.200s", c->remote, home,
                why.message);
        return st_hint(g->fault, "the check pushes a ref; try again when `git push` works there");
    }

    bool shows = false;
    if (list_at_home(g, c, home, marker, &shows))
        *out = shows ? ST_GIT_IS_HOME : ST_GIT_IS_ANOTHER;
    (void)st_git_marker_push(g, c->remote, "", marker);
    return ST_OK;
}

/* A CI service checks out its forge's HTTP address, however the home is spelt. Every job would probe anew, and
 * one that died then would leave its marker behind. */
static bool is_checkout_of(const struct st_git_engine *g, const char *home, const char *address)
{
    struct st_str url = st_str_of(address);
    bool is_http = st_text_starts(url, "https://") || st_text_starts(url, "http://");
    return st_git_is_ephemeral(g) && is_http && st_git_address_alike(address, home);
}

enum st_code st_git_home_compare(struct st_git_engine *g, struct st_git_candidate *c,
                                 const char *home, enum st_git_relation *out)
{
    bool home_has_ledger = false;
    *out = ST_GIT_HOME_IS_UNREACHED;
    if (is_known_as(g, home, c->address) || is_checkout_of(g, home, c->address))
        *out = ST_GIT_IS_HOME;
    else if (c->tip[0] != '\0' && probe(g, c, home, out) != ST_OK)
        return g->fault->code;
    else if (c->tip[0] == '\0' && list_at_home(g, c, home, ST_GIT_LEDGER_REF, &home_has_ledger))
        *out = home_has_ledger ? ST_GIT_IS_ANOTHER : ST_GIT_HOME_IS_UNREACHED;

    /* A clone often has a login for only one of a host's transports. */
    if (*out == ST_GIT_HOME_IS_UNREACHED && st_git_address_alike(c->address, home))
        *out = ST_GIT_IS_HOME;
    if (*out == ST_GIT_IS_HOME)
        st_git_home_remember(g, home, c->address);
    else
        ST_TRACE("ledger: %s is not known to be the home, %s", c->address, home);
    return ST_OK;
}

/* --- refusals --------------------------------------------------------------------------------- */

enum st_code st_git_home_refuse(struct st_git_engine *g, const struct st_git_candidate *c,
                                const char *home, enum st_git_relation relation)
{
    if (relation == ST_GIT_IS_ANOTHER) {
        st_fail(g->fault, ST_UNAVAILABLE,
                "%.60s is not the ledger's home, %s, but another repository, such as a mirror",
                c->remote, home);
        return st_hint(g->fault,
                       "use the home's URL; if the project has moved, an operator runs `strata "
                       "coordinator move --to-remote %s`",
                       c->remote);
    }

    if (c->home_wants_login) {
        st_fail(g->fault, ST_UNAVAILABLE, "the ledger's home, %s, wants a login: %s", home,
                c->home_says);
        return st_hint(
            g->fault,
            "run `git remote add ledger-home %s`, with your login in that URL, and try "
            "again; if the repository was renamed, an operator does so once in a lasting clone "
            "that has the new URL, and runs `strata coordinator move --to-remote %.60s` there",
            home, c->remote);
    }

    st_fail(g->fault, ST_UNAVAILABLE,
            "no ledger can be reached at its home, %s, and %.60s has another host or path, so it "
            "may be a mirror%s%s",
            home, c->remote, c->home_says[0] != '\0' ? "; Git says: " : "", c->home_says);
    const char *if_renamed = "if it was renamed, and not copied, an operator runs `strata "
                             "coordinator move --to-remote REMOTE` in a lasting clone that has the "
                             "new URL, first with --same-repository and then without; ";
    return st_hint(g->fault,
                   "try again when the home answers; %sif it is lost for good, an operator runs "
                   "`strata coordinator move --to-remote %s --force --reason TEXT`",
                   c->tip[0] != '\0' ? if_renamed : "", c->remote);
}

enum st_code st_git_consent_check(struct st_git_engine *g)
{
    const struct st_git_host *host = g->file->host;
    char home[ST_PATH_SIZE];
    bool may_move = st_git_home_find(g, home) && !g->head.sealed;
    const char *remote = g->settings.remote, *state_dir = g->file->state_dir;
    enum st_code code = st_git_remote_load(g, remote);
    if (code == ST_OK)
        code = host->check_consent(g->file->host_arg, remote, &g->remote, may_move ? home : NULL,
                                   g->fault);
    if (code == ST_OK)
        return ST_OK;

    /* An earlier reason may be about a URL that the remote no longer has. */
    struct st_git_refusal earlier = st_git_refusal_read(state_dir, remote);
    if (st_git_refusal_is_own(&earlier))
        return st_git_refusal_note_own(state_dir, remote, g->fault);
    return g->fault->code;
}

enum st_code st_git_home_check(struct st_git_engine *g)
{
    char home[ST_PATH_SIZE];
    struct st_git_candidate c = {.remote = g->settings.remote, .is_in_use = true};
    enum st_code code = st_git_candidate_locate(g, &c);
    memcpy(g->pin, c.pin, sizeof g->pin);
    if (code != ST_OK || g->is_forcing || !st_git_home_find(g, home))
        return code;
    if (home[0] == '\0') {
        st_git_home_remember(g, home, c.address);
        return ST_OK;
    }

    bool may_push_marker = !is_known_as(g, home, c.address);
    if (may_push_marker && st_git_consent_check(g) != ST_OK)
        return g->fault->code;

    /* A visit changes the engine's remote, which the candidate must not follow. */
    struct st_shared_settings settings = g->settings;
    enum st_git_relation relation;
    c.remote = settings.remote;
    memcpy(c.tip, g->cursor.tip, sizeof c.tip);
    code = st_git_home_compare(g, &c, home, &relation);
    if (code != ST_OK || relation == ST_GIT_IS_HOME)
        return code;

    (void)st_git_home_refuse(g, &c, home, relation);
    return st_git_refusal_note_own(g->file->state_dir, c.remote, g->fault);
}

enum st_code st_git_moving(struct st_git_engine *g)
{
    const char *remote = g->settings.remote, *home = st_git_place_home(g->head.successor);
    if (home[0] != '\0' && !st_git_ledger_is_at(st_git_ledger(g), home)) {
        st_fail(g->fault, ST_UNAVAILABLE, "the ledger has moved to %s", home);
        return st_hint(g->fault,
                       "run `git remote set-url %.60s %s`, and then `strata sync %.60s --ledger`",
                       remote, home, remote);
    }

    st_fail(g->fault, ST_UNAVAILABLE, "the ledger is moving to %s", remote);
    return st_hint(g->fault,
                   "try again; if the move was interrupted, an operator must rerun `strata "
                   "coordinator move --to-remote %s`",
                   remote);
}
