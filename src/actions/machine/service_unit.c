/* service_unit.c - see service_unit.h. */
#include "actions/machine/service_unit.h"

#include "actions/machine/machine_files.h"
#include "actions/machine/unit_text.h"
#include "base/os/file_replace.h"
#include "base/os/process.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define KEPT_MAX 24
/* A unit has a few paths and environment variables. Bytes. */
#define UNIT_SIZE_MAX (1024 * 1024)

static const struct unit_service {
    const char *prefix; /* of the unit's name */
    const char *title;
    unsigned restart_s;
    bool needs_state;             /* it is not restarted once the state directory is gone */
    struct unit_variable setting; /* for its environment; it may have no name */
    const char *kept[KEPT_MAX];   /* the caller's environment variables that it gets; then NULL */
} services[] = {
    [UNIT_CLUSTER] =
        {
            .prefix = "strata",
            .title = "Strata's cluster and dashboard",
            .restart_s = 3,
            .setting = {CLUSTER_ONLY, "1"},
            .kept = {"PATH", "STRATA_ETCD", "XDG_STATE_HOME"},
        },
    [UNIT_SYNC] =
        {
            .prefix = "strata-sync",
            .title = "Strata's sync through Git",
            .restart_s = 30, /* each start calls the remote */
            .needs_state = true,
            .kept = {"PATH",          "XDG_STATE_HOME",  "XDG_CONFIG_HOME", "GIT_CONFIG_GLOBAL",
                     "GIT_SSH",       "GIT_SSH_COMMAND", "HTTPS_PROXY",     "https_proxy",
                     "HTTP_PROXY",    "http_proxy",      "ALL_PROXY",       "all_proxy",
                     "NO_PROXY",      "no_proxy",        "GIT_SSL_CAINFO",  "GIT_SSL_CAPATH",
                     "SSL_CERT_FILE", "SSL_CERT_DIR",    "CURL_CA_BUNDLE",  "OPENCLAW_STATE_DIR"},
        },
};

struct unit_manager {
    enum unit_format format;
    const char *dir, *suffix; /* below the home directory */
    const char *log_dir;      /* the same; NULL: the manager keeps the log */
    const char *end_command;  /* for the user, who adds the unit's name */
    /* Scripts, in which $0 is the file. */
    const char *start, *stop, *is_active, *has_process, *disable;
    const char *show_environment; /* prints what each service gets, as NAME=VALUE lines */
};

static const struct unit_manager systemd = {
    .format = UNIT_FORMAT_SYSTEMD,
    .dir = ".config/systemd/user",
    .suffix = "service",
    .end_command = "systemctl --user disable --now",
    .start = "systemctl --user enable --now \"$0\"",
    .stop = "systemctl --user stop \"${0##*/}\"",
    .is_active = "systemctl --user is-active \"${0##*/}\"",
    .has_process = "case $(systemctl --user show --property=MainPID --value \"${0##*/}\") in "
                   "*[1-9]*) ;; *) false; esac",
    .disable = "systemctl --user disable \"${0##*/}\"",
    .show_environment = "systemctl --user show-environment",
};

/* The domain `gui` exists only while the user is logged in at the desktop. An SSH login has only `user`. */
#define FOR_EACH_DOMAIN                                                                            \
    "label=$(basename \"$0\" .plist); for domain in \"gui/$(id -u)\" \"user/$(id -u)\"; do "
#define LAUNCHD_HAS_PROCESS                                                                        \
    FOR_EACH_DOMAIN "launchctl print \"$domain/$label\"; done | grep -q '^[[:space:]]*pid = '"

static const struct unit_manager launchd = {
    .format = UNIT_FORMAT_LAUNCHD,
    .dir = "Library/LaunchAgents",
    .suffix = "plist",
    .log_dir = "Library/Logs",
    .end_command = "launchctl remove",
    .start = FOR_EACH_DOMAIN "launchctl enable \"$domain/$label\"; "
                             "launchctl bootstrap \"$domain\" \"$0\"; "
                             "launchctl kickstart \"$domain/$label\" && exit; done; false",
    /* A service that is still ending cannot be loaded again, so this waits for five seconds at most. */
    .stop = FOR_EACH_DOMAIN "launchctl bootout \"$domain/$label\"; for try in 1 2 3 4 5; do "
                            "launchctl print \"$domain/$label\" && sleep 1; done; done; true",
    .is_active = LAUNCHD_HAS_PROCESS,
    .has_process = LAUNCHD_HAS_PROCESS,
    .disable = "true", /* without its file, launchd does not load it again */
    /* It also gives each agent the system's SSH agent, which the sessions of the desktop have too. */
    .show_environment = "case $SSH_AUTH_SOCK in */com.apple.launchd.*) "
                        "echo \"SSH_AUTH_SOCK=$SSH_AUTH_SOCK\"; esac",
};

static const struct unit_manager *manager(void)
{
    return st_exists("/bin/launchctl") ? &launchd : &systemd;
}

static struct cluster_text unit_name(enum unit_kind kind, const char *state_dir)
{
    struct cluster_text name;
    (void)snprintf(name.text, sizeof name.text, "%s-%016" PRIx64, services[kind].prefix,
                   st_checksum(state_dir, strlen(state_dir)));
    return name;
}

struct st_pathname service_unit_path(enum unit_kind kind, const char *state_dir)
{
    const char *home = getenv("HOME");
    if (home == NULL || home[0] != '/')
        return (struct st_pathname){""};
    return st_path_in(home, "%s/%s.%s", manager()->dir, unit_name(kind, state_dir).text,
                      manager()->suffix);
}

struct st_pathname service_unit_log(enum unit_kind kind, const char *state_dir)
{
    const char *home = getenv("HOME");
    if (home == NULL || manager()->log_dir == NULL)
        return (struct st_pathname){""};
    return st_path_in(home, "%s/%s.log", manager()->log_dir, unit_name(kind, state_dir).text);
}

/* A process that was at work while the folder was removed may have made empty directories again. */
struct st_pathname service_unit_needed_file(const char *state_dir)
{
    return st_path_in(state_dir, "identity");
}

static void ignore_output(void *arg, int stream, struct st_str bytes)
{
    (void)arg, (void)stream, (void)bytes;
}

static bool run_on_unit(const char *script, enum unit_kind kind, const char *state_dir)
{
    struct st_pathname path = service_unit_path(kind, state_dir);
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = (const char *[]){"/bin/sh", "-c", script, path.text, NULL},
                           .take = ignore_output};
    return st_exists(path.text) && st_process_run(&p) == 0;
}

/* --- the environment -------------------------------------------------------------------------- */

/* NULL if the unit does not get it. Other users can read a unit, so it gets no proxy with a login. */
static const char *kept_value(const char *name)
{
    const char *value = getenv(name);
    bool is_proxy = strstr(name, "_PROXY") != NULL || strstr(name, "_proxy") != NULL;
    return value != NULL && is_proxy && strchr(value, '@') != NULL ? NULL : value;
}

/* Gives the object a member for each variable that the manager sets. */
static void add_managers_variables(json_t *variables)
{
    static const char *const of_user[] = {"HOME", "USER", "LOGNAME", "SHELL", NULL};
    for (const char *const *name = of_user; *name != NULL; name++)
        if (getenv(*name) != NULL)
            (void)json_object_set_new(variables, *name, json_string_nocheck(getenv(*name)));

    ST_AUTO(st_buf_release) struct st_buf shown = {.alloc = st_alloc_libc()};
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv =
                               (const char *[]){"/bin/sh", "-c", manager()->show_environment, NULL},
                           .take = st_process_take_output,
                           .arg = &shown};
    if (st_process_run(&p) != 0)
        return;

    for (struct st_str rest = st_buf_str(&shown); rest.n > 0;) {
        struct st_str value = st_take_until(&rest, '\n');
        struct st_str name = st_take_until(&value, '=');
        if (st_take_text(&value, "$'")) /* systemd quotes a value with spaces so */
            value = st_take_until(&value, '\'');
        (void)json_object_setn_new(variables, name.p, name.n,
                                   json_stringn_nocheck(value.p, value.n));
    }
}

json_t *service_unit_environment(enum unit_kind kind)
{
    json_t *variables = json_object();
    add_managers_variables(variables);
    for (const char *const *name = services[kind].kept; *name != NULL; name++)
        if (kept_value(*name) != NULL)
            (void)json_object_set_new(variables, *name, json_string_nocheck(kept_value(*name)));
    return variables;
}

/* --- the file --------------------------------------------------------------------------------- */

static void add_unit(struct st_buf *out, enum unit_kind kind, const char *state_dir,
                     const char *const *argv)
{
    const struct unit_service *service = &services[kind];
    struct unit_variable variables[KEPT_MAX + 1] = {service->setting};
    size_t count = service->setting.name != NULL ? 1 : 0;
    for (const char *const *name = service->kept; *name != NULL; name++)
        if (kept_value(*name) != NULL)
            variables[count++] = (struct unit_variable){*name, kept_value(*name)};

    struct cluster_text name = unit_name(kind, state_dir);
    struct st_pathname log = service_unit_log(kind, state_dir);
    struct st_pathname needed = service_unit_needed_file(state_dir);
    struct unit_description unit = {.title = service->title,
                                    .name = name.text,
                                    .variables = variables,
                                    .argv = argv,
                                    .restart_s = service->restart_s,
                                    .needed_file = service->needs_state ? needed.text : NULL,
                                    .log_file = log.text};
    unit_text_write(manager()->format, &unit, out);
}

void service_unit_read_command(const char *path, struct st_buf *words)
{
    char *text = st_file_read(path, UNIT_SIZE_MAX, NULL);
    unit_text_read_command(manager()->format, st_str_of(text), words);
    free(text);
}

struct unit_listing {
    struct st_pathname dir;
    enum unit_kind kind;
    void (*visit)(void *arg, const char *path);
    void *arg;
};

/* The name has 16 hex digits between the prefix and the suffix. */
static int visit_if_unit(void *arg, const char *name)
{
    struct unit_listing *search = arg;
    struct st_str rest = st_str_of(name);
    bool has_prefix =
        st_take_text(&rest, services[search->kind].prefix) && st_take_text(&rest, "-");
    bool has_checksum = st_take_until(&rest, '.').n == 16;
    if (has_prefix && has_checksum && st_str_equal(rest, st_str_of(manager()->suffix)))
        search->visit(search->arg, st_path_in(search->dir.text, "%s", name).text);
    return 0;
}

void service_unit_each(enum unit_kind kind, void (*visit)(void *arg, const char *path), void *arg)
{
    const struct st_env *env = st_env_posix();
    struct unit_listing search = {service_unit_path(kind, ""), kind, visit, arg};
    if (st_path_cut_name(search.dir.text))
        (void)env->list(env->ctx, search.dir.text, visit_if_unit, &search);
}

struct st_pathname service_unit_end_command(const char *path)
{
    struct st_pathname command;
    const char *name = strrchr(path, '/') + 1;
    (void)snprintf(command.text, sizeof command.text, "%s %.*s", manager()->end_command,
                   (int)strcspn(name, "."), name);
    return command;
}

enum st_code service_unit_add(enum unit_kind kind, const char *state_dir, const char *const *argv,
                              struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    struct st_pathname path = service_unit_path(kind, state_dir);
    add_unit(&text, kind, state_dir, argv);
    if (text.failed || path.text[0] == '\0' || !st_directory_make_above(path.text, 0755))
        return st_fail_system(fault, -errno, "cannot write the unit %s", path.text);

    struct st_pathname log = service_unit_log(kind, state_dir);
    if (log.text[0] != '\0') /* launchd creates only the file */
        (void)st_directory_make_above(log.text, 0700);

    enum st_code code =
        st_file_put_shared(st_env_posix(), path.text, st_buf_str(&text), true, fault);
    if (code == ST_OK && !service_unit_start(kind, state_dir)) {
        st_fail(fault, ST_UNAVAILABLE, "wrote %.300s, but cannot enable it", path.text);
        return st_hint(fault,
                       "check that the service manager (systemd or launchd) runs for this user");
    }
    return code;
}

bool service_unit_start(enum unit_kind kind, const char *state_dir)
{
    return run_on_unit(manager()->start, kind, state_dir);
}

bool service_unit_stop(enum unit_kind kind, const char *state_dir)
{
    return run_on_unit(manager()->stop, kind, state_dir);
}

bool service_unit_is_active(enum unit_kind kind, const char *state_dir)
{
    return run_on_unit(manager()->is_active, kind, state_dir);
}

bool service_unit_has_process(enum unit_kind kind, const char *state_dir)
{
    return run_on_unit(manager()->has_process, kind, state_dir);
}

static bool has_desktop(void)
{
    return st_str_of(getenv("DISPLAY")).n > 0 || st_str_of(getenv("WAYLAND_DISPLAY")).n > 0;
}

bool service_unit_is_in_wsl(void)
{
    return getenv("WSL_DISTRO_NAME") != NULL || st_exists("/run/WSL");
}

const char *service_unit_prepare_boot(enum unit_kind kind, const char *state_dir)
{
    /* Since macOS 15, an agent of launchd needs this permission, though a terminal does not. */
    if (manager() == &launchd)
        return "allow Strata under System Settings > Privacy & Security > Local Network, and "
               "under Full Disk Access if the workspace is in Documents, Desktop or Downloads; the "
               "unit "
               "starts when you log in, so a Mac that nobody sits at needs automatic login";
    if (service_unit_is_in_wsl())
        return "it runs only while WSL does";
    if (has_desktop())
        return "it runs while you are logged in; after `loginctl enable-linger`, it runs from boot";
    if (run_on_unit("loginctl --no-ask-password enable-linger", kind, state_dir))
        return "turned on lingering, so it starts at boot, also if you do not log in";
    return "it stops when you log out or close your last terminal, until you run "
           "`" UNIT_LINGER_COMMAND "`";
}

/* On a desktop, the service is meant to run with the session. */
bool service_unit_stops_at_logout(enum unit_kind kind, const char *state_dir)
{
    if (manager() == &launchd || service_unit_is_in_wsl() || has_desktop())
        return false;
    return run_on_unit("test \"$(loginctl show-user \"$(id -u)\" --property=Linger --value)\" = no",
                       kind, state_dir) &&
           service_unit_is_active(kind, state_dir);
}

void service_unit_remove(enum unit_kind kind, const char *state_dir)
{
    (void)run_on_unit(manager()->disable, kind, state_dir);
    (void)st_file_remove(service_unit_path(kind, state_dir).text);
}
