/* etcd_program.c - see etcd_program.h. */
#include "actions/machine/etcd_program.h"

#include "base/os/process.h"
#include "base/os/this_process.h"

#include <stdlib.h>

#define PART_MAX    1000u
#define OUTPUT_SIZE 256

/* "3.5.16" is 3005016. 0: not a version. */
static uint64_t number_of(const char *version)
{
    struct st_str rest = st_str_of(version);
    uint64_t number = 0, part;
    for (int i = 0; i < 3; i++) {
        if ((i > 0 && !st_take_text(&rest, ".")) || !st_take_digits(&rest, PART_MAX - 1, &part))
            return 0;
        number = number * PART_MAX + part;
    }
    return number;
}

bool etcd_version_is_safe(const char *version)
{
    return number_of(version) >= number_of(ETCD_VERSION_MIN);
}

static uint64_t minor_of(const char *version)
{
    return number_of(version) / PART_MAX;
}

/* etcd's upgrade guides ask for these before the next minor version. For example, the early
 * releases of 3.5 do not store that a learner was promoted, and 3.6 then refuses to start. */
static const char *release_needed_to_leave(const char *version)
{
    static const char *const releases[] = {"3.5.32", "3.6.11"};
    for (size_t i = 0; i < sizeof releases / sizeof releases[0]; i++)
        if (minor_of(releases[i]) == minor_of(version))
            return releases[i];
    return version;
}

static bool is_ready_for_next_minor(const char *version)
{
    return number_of(version) >= number_of(release_needed_to_leave(version));
}

bool etcd_version_may_join(const char *version, const char *cluster)
{
    if (minor_of(version) == minor_of(cluster))
        return true;
    return minor_of(version) == minor_of(cluster) + 1 && is_ready_for_next_minor(cluster);
}

bool etcd_versions_share_minor(const char *a, const char *b)
{
    return minor_of(a) == minor_of(b);
}

bool etcd_program_may_follow(struct etcd_program *p, const char *version, const char *machine)
{
    if (number_of(version) == 0 || etcd_version_may_join(p->version, version))
        return true;

    unsigned major = (unsigned)(minor_of(version) / PART_MAX);
    unsigned minor = (unsigned)(minor_of(version) % PART_MAX);
    st_fail(&p->fault, ST_CONFLICT,
            "etcd %s was not started: it is not a valid upgrade from version %.31s, which %.64s "
            "has run",
            p->version, version, machine);
    if (minor_of(p->version) < minor_of(version))
        st_hint(&p->fault, "install etcd %u.%u again", major, minor);
    else if (is_ready_for_next_minor(version))
        st_hint(&p->fault, "first install the newest etcd %u.%u on all members", major, minor + 1);
    else
        st_hint(&p->fault, "first install etcd %s or a later %u.%u on all members",
                release_needed_to_leave(version), major, minor);
    return false;
}

/* --- installing ------------------------------------------------------------------------------- */

/* It can be a member beside Debian 13's etcd, and can be upgraded later. */
#define RELEASE  "v3.5.36"
#define RELEASES "https://github.com/etcd-io/etcd/releases"
#define DOWNLOAD(cpu)                                                                              \
    "run `curl -fL " RELEASES "/download/" RELEASE "/etcd-" RELEASE "-linux-" cpu ".tar.gz | "     \
    "sudo tar -xzo -C /usr/local/bin --strip-components=1 etcd-" RELEASE "-linux-" cpu "/etcd`"

#if defined(__x86_64__)
#define UPSTREAM DOWNLOAD("amd64")
#elif defined(__aarch64__)
#define UPSTREAM DOWNLOAD("arm64")
#else
#define UPSTREAM "put `etcd` from " RELEASES " on PATH"
#endif

static const char *how_to_install(void)
{
    /* The systems whose own package is new enough. Debian 12 and Ubuntu 24.04 have etcd 3.4. */
    static const struct {
        const char *system, *advice;
    } systems[] = {
        {"=trixie", "run `sudo apt install etcd-server`"},
        {"=forky", "run `sudo apt install etcd-server`"},
        {"\nID=fedora", "run `sudo dnf install etcd`"},
    };
    char release[2048];
    if (st_is_directory("/System/Library"))
        return "run `brew install etcd`";
    (void)st_file_head("/etc/os-release", release, sizeof release);
    for (size_t i = 0; i < sizeof systems / sizeof systems[0]; i++)
        if (strstr(release, systems[i].system) != NULL)
            return systems[i].advice;
    return UPSTREAM;
}

/* --- finding ---------------------------------------------------------------------------------- */

static bool locate(const char *name, struct st_pathname *out)
{
    if (strchr(name, '/') != NULL)
        return st_real_path(name, out->text);
    for (struct st_str rest = st_str_of(getenv("PATH")); rest.n > 0;) {
        struct st_str dir = st_take_until(&rest, ':');
        (void)snprintf(out->text, sizeof out->text, "%.*s/%s", (int)dir.n, dir.p, name);
        if (out->text[0] == '/' && st_is_executable(out->text))
            return true;
    }
    return false;
}

/* See scripts/install-etcd.sh. */
static bool locate_spare(struct st_pathname *out)
{
    char program[ST_PATH_SIZE];
    if (!st_program_path(program))
        return false;
    *strrchr(program, '/') = '\0';
    *out = st_path_in(program, "../libexec/strata/etcd");
    return st_is_executable(out->text);
}

static void keep_start(void *arg, int stream, struct st_str bytes)
{
    char *output = arg;
    size_t n = strlen(output);
    if (stream == 1)
        (void)snprintf(output + n, OUTPUT_SIZE - n, "%.*s", (int)bytes.n, bytes.p);
}

static void ask_version(struct etcd_program *p)
{
    char output[OUTPUT_SIZE] = "";
    struct st_process etcd = {.kind = ST_PROCESS_DETACHED,
                              .argv = (const char *[]){p->path.text, "--version", NULL},
                              .take = keep_start,
                              .arg = output};
    if (st_process_run(&etcd) != 0 || sscanf(output, "etcd Version: %31[0-9.]", p->version) != 1)
        p->version[0] = '\0';
}

static bool examine(struct etcd_program *p, const struct st_pathname *path)
{
    struct st_file_stamp before = p->stamp;
    p->path = *path;
    p->stamp = st_file_stamp_follow(path->text);
    if (p->version[0] == '\0' || !st_file_stamp_equal(&before, &p->stamp))
        ask_version(p);
    if (etcd_version_is_safe(p->version))
        return true;

    if (p->version[0] == '\0')
        st_fail(&p->fault, ST_NOT_FOUND, "%.300s is not a working etcd program", p->path.text);
    else
        st_fail(&p->fault, ST_NOT_FOUND,
                "etcd %s is too old; Strata needs " ETCD_VERSION_MIN " or newer", p->version);
    return false;
}

static bool find_named(struct etcd_program *p, const char *name)
{
    struct st_pathname path;
    if (locate(name, &path))
        return examine(p, &path);
    *p = (struct etcd_program){0};
    st_fail(&p->fault, ST_NOT_FOUND, "etcd is not installed");
    return false;
}

/* The system's etcd gets updates, so it comes before the spare one. */
static bool find_by_default(struct etcd_program *p)
{
    struct st_pathname spare, path;
    if (!locate_spare(&spare))
        return find_named(p, "etcd");

    if (locate("etcd", &path)) {
        struct st_file_stamp stamp = st_file_stamp_follow(path.text);
        if (!st_file_stamp_equal(&stamp, &p->passed_over) && examine(p, &path))
            return true;
        p->passed_over = stamp;
    }
    return examine(p, &spare);
}

bool etcd_program_find(struct etcd_program *p)
{
    const char *given = getenv("STRATA_ETCD");
    bool is_given = given != NULL && given[0] != '\0';
    if (is_given ? find_named(p, given) : find_by_default(p))
        return true;
    st_hint(&p->fault, "%s%s", is_given ? "correct STRATA_ETCD; or unset it, and " : "",
            how_to_install());
    return false;
}
