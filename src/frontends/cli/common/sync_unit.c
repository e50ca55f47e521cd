/*
 * sync_unit.c - see sync_unit.h.
 *
 * The unit has no --yes, so it sends only to an address that an operator has agreed to. --watch retries
 * while a remote is out of reach, so the unit does not wait for the network.
 *
 * A unit is named after the path of its state directory. So the state notes that path in PLACE_FILE, by which a
 * folder that was moved finds the unit that it has left behind.
 */
#include "frontends/cli/common/sync_unit.h"

#include "actions/machine/service_unit.h"
#include "api/internal/replica_states.h"
#include "api/internal/sync_service.h"
#include "base/git/git.h"
#include "base/os/file_replace.h"
#include "base/os/process.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/running_service.h"

#include <stdlib.h>

#define PLACE_FILE "sync-unit"

struct watch_line {
    char program[ST_PATH_SIZE], tree[STRATA_PATH_SIZE];
    const char *argv[12];
};

/* Without an interval, the command syncs once. */
static bool make_watch_line(struct cli *c, struct sync_unit_settings settings,
                            struct watch_line *out)
{
    const char **word = out->argv;
    *word++ = out->program;
    *word++ = "sync";
    if (settings.remote != NULL)
        *word++ = settings.remote;

    const char *const options[][2] = {
        {"--watch", settings.interval},
        {"--wait", settings.wait},
        {"--dir", out->tree},
        {"--state-dir", strata_state_dir(c->s)},
    };
    for (size_t i = 0; i < sizeof options / sizeof *options; i++) {
        if (options[i][1] == NULL)
            continue;
        *word++ = options[i][0];
        *word++ = options[i][1];
    }
    *word = NULL;
    return st_program_lasting_path(out->program) && strata_work_tree(c->dir, out->tree);
}

struct sync_unit_settings sync_unit_read(struct cli *c, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf words = st_buf_new();
    service_unit_read_command(path, &words);
    struct st_str rest = st_buf_str(&words);
    (void)st_take_until(&rest, '\0'); /* the program */
    (void)st_take_until(&rest, '\0'); /* "sync" */

    struct sync_unit_settings settings = {0};
    if (rest.n > 0 && !st_text_starts(rest, "--"))
        settings.remote = cli_format(c, "%s", st_take_until(&rest, '\0').p);
    while (rest.n > 0) {
        const char *option = st_take_until(&rest, '\0').p;
        struct st_str word = st_take_until(&rest, '\0');
        const char *value = cli_format(c, "%.*s", (int)word.n, word.p);
        if (strcmp(option, "--watch") == 0)
            settings.interval = value;
        else if (strcmp(option, "--wait") == 0)
            settings.wait = value;
        else if (strcmp(option, "--dir") == 0)
            settings.dir = value;
        else if (strcmp(option, "--state-dir") == 0)
            settings.state_dir = value;
    }
    return settings;
}

/* --- a folder that has moved ------------------------------------------------------------------ */

/* Without a note, it is the present one. */
static const char *noted_place(struct cli *c)
{
    char place[ST_PATH_SIZE];
    const char *state_dir = strata_state_dir(c->s);
    bool is_noted = st_file_head(st_path_in(state_dir, PLACE_FILE).text, place, sizeof place) > 0;
    return is_noted ? cli_format(c, "%s", place) : state_dir;
}

/* After a failure, only `doctor` finds the unit of a moved folder. */
static void note_place(struct cli *c)
{
    const char *state_dir = strata_state_dir(c->s);
    struct st_pathname note = st_path_in(state_dir, PLACE_FILE);
    struct st_fault ignored;
    if (!st_exists(note.text) || strcmp(noted_place(c), state_dir) != 0)
        (void)st_file_put_shared(st_env_posix(), note.text, st_str_of(state_dir), true, &ignored);
}

/* A copy of the folder has the note too, but then the original is still in its place. A service writes no file
 * through a symbolic link, so one from the old place to the new one does not help it. */
struct sync_unit_settings sync_unit_before_move(struct cli *c)
{
    struct sync_unit_settings none = {0};
    struct sync_unit_settings unit =
        sync_unit_read(c, service_unit_path(UNIT_SYNC, noted_place(c)).text);
    if (unit.dir == NULL || unit.state_dir == NULL)
        return none;

    char real[ST_PATH_SIZE];
    bool has_folder = st_real_path(unit.dir, real) && strcmp(real, unit.dir) == 0;
    bool has_state = st_exists(service_unit_needed_file(unit.state_dir).text);
    return has_folder && has_state ? none : unit;
}

/* Returns whether there was one. */
static bool remove_unit_before_move(struct cli *c)
{
    const char *place = sync_unit_before_move(c).state_dir;
    if (place == NULL)
        return false;

    (void)service_unit_stop(UNIT_SYNC, place);
    service_unit_remove(UNIT_SYNC, place);
    return true;
}

/* --- the trial -------------------------------------------------------------------------------- */

/* More than any service manager sets. */
#define VARIABLES_MAX 256

struct unit_trial {
    struct cli *c;
    struct st_fault *fault;
    json_t *variables;
    const char *environment[VARIABLES_MAX + 2]; /* for a process: nothing but those */
};

static void trial_release(struct unit_trial *t)
{
    json_decref(t->variables);
}

static void list_variables(struct unit_trial *t)
{
    size_t count = 0;
    t->variables = service_unit_environment(UNIT_SYNC);
    t->environment[count++] = "*";
    for (void *at = json_object_iter(t->variables); at != NULL && count <= VARIABLES_MAX;
         at = json_object_iter_next(t->variables, at))
        t->environment[count++] = cli_format(t->c, "%s=%s", json_object_iter_key(at),
                                             json_string_value(json_object_iter_value(at)));
}

static bool may_serve_login(struct st_str name)
{
    static const char *const parts[] = {"TOKEN", "ASKPASS",  "SSH_AUTH", "PROXY",      "proxy",
                                        "GCM_",  "GIT_SSL_", "AWS_",     "GIT_CONFIG", NULL};
    for (const char *const *part = parts; *part != NULL; part++)
        if (st_text_find(name, *part) != NULL)
            return true;
    return false;
}

/* Names the variables, and never their values. */
static enum st_code refuse_unit(const struct unit_trial *t, const char *why)
{
    ST_AUTO(st_buf_release) struct st_buf lacking = st_buf_new();
    for (const char *const *setting = st_process_environment(); *setting != NULL; setting++) {
        struct st_str rest = st_str_of(*setting);
        struct st_str name = st_take_until(&rest, '=');
        if (may_serve_login(name) && json_object_getn(t->variables, name.p, name.n) == NULL)
            st_buf_printf(&lacking, "%s%.*s", lacking.n > 0 ? ", " : "", (int)name.n, name.p);
    }
    if (lacking.n == 0)
        st_buf_add_text(&lacking, "environment");

    st_fail(t->fault, ST_UNAVAILABLE, "sync works here, but not in a service: %s", why);
    return st_hint(
        t->fault,
        "no unit was written. A service does not get this session's %.*s: give Git a credential "
        "helper or a deploy key, put a proxy's login into http.proxy, and run this again",
        (int)lacking.n, lacking.p);
}

static enum st_code try_sync(const struct unit_trial *t, const char *const *argv)
{
    struct st_buf output[2] = {st_buf_new(), st_buf_new()};
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = argv,
                           .environment = {t->environment},
                           .dir = getenv("HOME"),
                           .take = st_process_take_both,
                           .arg = output};
    enum st_code code = ST_OK;
    if (st_process_run(&p) != 0) {
        struct st_str errors = st_buf_str(&output[1]);
        struct st_str line = st_take_until(&errors, '\n');
        (void)st_take_text(&line, "strata: ");
        code = refuse_unit(t, cli_format(t->c, "%.*s", (int)line.n, line.p));
    }
    st_buf_release(&output[0]);
    st_buf_release(&output[1]);
    return code;
}

bool sync_can_push(const char *tree, const char *remote, const char *const *environment,
                   struct st_fault *fault)
{
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, tree, fault);
    struct st_git_call call = {
        .args = ST_GIT_ARGS(ST_GIT_PUSH, "--dry-run", "--", remote, ":refs/strata/trial"),
        .environment = environment,
        .network = true};
    return st_git_must(&git, &call) == ST_OK;
}

/* The sync before the trial has sent everything, and a host may ask for a login only at a push. */
static enum st_code try_push(const struct unit_trial *t, const char *tree, const char *remote)
{
    struct st_fault fault, in_session;
    if (sync_can_push(tree, remote, t->environment, &fault) ||
        !sync_can_push(tree, remote, NULL, &in_session))
        return ST_OK;
    return refuse_unit(t, fault.message);
}

/* Syncs once as the service will. */
static enum st_code try_unit(struct cli *c, struct sync_unit_settings settings,
                             const char *const *synced, struct st_fault *fault)
{
    ST_AUTO(trial_release) struct unit_trial trial = {.c = c, .fault = fault};
    struct watch_line once;
    settings.interval = NULL;
    if (!make_watch_line(c, settings, &once))
        return st_fail(fault, ST_IO,
                       "cannot find the path of the running strata program, or of the worktree");

    list_variables(&trial);
    enum st_code code = try_sync(&trial, once.argv);
    for (; code == ST_OK && *synced != NULL; synced++)
        code = try_push(&trial, once.tree, *synced);
    return code;
}

/* --- the unit --------------------------------------------------------------------------------- */

static void announce(struct cli *c, bool has_unit)
{
    if (!strata_is_read_only(c->s) && st_replica_announce_service(c->s, has_unit) != STRATA_OK)
        cli_warn(c, "the other replicas are not told of the sync unit: %s",
                 strata_last_error(c->s)->message);
}

/* Another user of this replica has no such file. So only its removal takes the announcement back. */
void sync_unit_announce(struct cli *c)
{
    if (!st_exists(service_unit_path(UNIT_SYNC, strata_state_dir(c->s)).text))
        return;

    announce(c, true);
    if (sync_unit_before_move(c).dir == NULL)
        note_place(c);
}

/* A running service would keep its old command and program, so it stops first. The settings have had their trial. */
static enum st_code replace_unit(struct cli *c, struct sync_unit_settings settings,
                                 struct watch_line *line, struct st_fault *fault)
{
    const char *state_dir = strata_state_dir(c->s);
    if (settings.interval == NULL)
        settings.interval = SYNC_WATCH_AUTO;
    (void)make_watch_line(c, settings, line);
    (void)service_unit_stop(UNIT_SYNC, state_dir);
    (void)remove_unit_before_move(c);
    note_place(c);
    return service_unit_add(UNIT_SYNC, state_dir, line->argv, fault);
}

int sync_unit_add(struct cli *c, struct sync_unit_settings settings, const char *const *synced,
                  struct sync_unit_report *report)
{
    const char *state_dir = strata_state_dir(c->s);
    struct st_pathname path = service_unit_path(UNIT_SYNC, state_dir);
    if (path.text[0] == '\0')
        return cli_error(c, STRATA_INVALID, "set HOME", "a service unit needs a home directory");

    struct st_fault fault;
    if (try_unit(c, settings, synced, &fault) != ST_OK)
        return cli_error(c, fault.code, fault.hint, "%s", fault.message);

    struct watch_line line;
    enum st_code code = replace_unit(c, settings, &line, &fault);
    if (code == ST_OK) {
        const char *advice = service_unit_prepare_boot(UNIT_SYNC, state_dir);
        cli_note(c, "enabled %s; %s", path.text, advice);
        struct st_pathname log = service_unit_log(UNIT_SYNC, state_dir);
        if (log.text[0] != '\0')
            cli_note(c, "its log is %s", log.text);
    } else if (code == ST_UNAVAILABLE) {
        cli_note(c, "%s", fault.message);
        report->remedy =
            cli_format(c,
                       "nothing syncs in the background. Retry in a login session; "
                       "or, without systemd or launchd, keep this running: " SYNC_WATCH_LOOP("%s"),
                       cli_shell_line(c, line.argv));
    } else {
        return cli_error(c, code, NULL, "%s", fault.message);
    }

    report->json = json_pack("{s:o,s:b}", "path", cli_string(path.text), "enabled", code == ST_OK);
    return 0;
}

void sync_unit_renew(struct cli *c, const char *const *synced)
{
    if (running_service_report(c).is_this_program || !sync_unit_is_running(c))
        return;

    struct st_fault fault;
    struct watch_line line;
    struct st_pathname path = service_unit_path(UNIT_SYNC, strata_state_dir(c->s));
    struct sync_unit_settings settings = sync_unit_read(c, path.text);
    enum st_code code = try_unit(c, settings, synced, &fault);
    if (code == ST_OK)
        code = replace_unit(c, settings, &line, &fault);

    if (code == ST_OK)
        cli_note(c, "restarted the service with this program");
    else
        cli_warn(c, "cannot renew the service: %s; %s", fault.message, fault.hint);
}

int sync_unit_remove(struct cli *c, bool *removed)
{
    const char *state_dir = strata_state_dir(c->s);
    struct st_pathname path = service_unit_path(UNIT_SYNC, state_dir);
    bool had_moved_unit = remove_unit_before_move(c);
    bool has_unit = st_exists(path.text);
    *removed = has_unit || had_moved_unit;
    if (!*removed)
        return 0;

    if (has_unit && !service_unit_stop(UNIT_SYNC, state_dir))
        cli_warn(c, "cannot stop %s; if `strata sync --watch` still runs, stop it", path.text);
    service_unit_remove(UNIT_SYNC, state_dir);
    if (sync_unit_before_move(c).state_dir != NULL)
        path = service_unit_path(UNIT_SYNC, noted_place(c));
    if (st_exists(path.text))
        return cli_error(c, STRATA_IO, NULL, "cannot remove %s", path.text);

    st_sync_service_sign_off(c->s);
    announce(c, false);
    return 0;
}

bool sync_unit_is_running(struct cli *c)
{
    return service_unit_is_active(UNIT_SYNC, strata_state_dir(c->s));
}
