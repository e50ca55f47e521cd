/* etcd_program.c - see etcd_program.h. */
#include "cli/cluster/etcd_program.h"

#include "store/system/process.h"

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

bool etcd_version_may_join(const char *version, const char *cluster)
{
    uint64_t minor = number_of(version) / PART_MAX, theirs = number_of(cluster) / PART_MAX;
    return minor == theirs || minor == theirs + 1;
}

#define UPSTREAM "put `etcd` from https://github.com/etcd-io/etcd/releases on PATH"

static const char *how_to_install(void)
{
    static const struct {
        const char *system, *advice;
    } systems[] = {
        {"=bookworm", "Debian 12 has only etcd 3.4: " UPSTREAM
                      ", or upgrade to Debian 13 and run `sudo apt install etcd-server`"},
        {"ubuntu", "if `apt policy etcd-server` shows " ETCD_VERSION_MIN
                   " or newer, run `sudo apt install etcd-server`; otherwise " UPSTREAM},
        {"debian", "run `sudo apt install etcd-server`"},
        {"fedora", "run `sudo dnf install etcd`"},
        {"suse", "run `sudo zypper install etcd`"},
        {"alpine", "run `apk add etcd` as root"},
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

static bool locate(struct st_pathname *out)
{
    const char *given = getenv("STRATA_ETCD");
    const char *name = given != NULL && given[0] != '\0' ? given : "etcd";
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

bool etcd_program_find(struct etcd_program *p)
{
    struct st_file_stamp before = p->stamp;
    if (!locate(&p->path)) {
        *p = (struct etcd_program){0};
        st_fail(&p->fault, ST_NOT_FOUND, "etcd is not installed");
    } else {
        p->stamp = st_file_stamp_follow(p->path.text);
        if (p->version[0] == '\0' || !st_file_stamp_equal(&before, &p->stamp))
            ask_version(p);
        if (etcd_version_is_safe(p->version))
            return true;
        if (p->version[0] == '\0')
            st_fail(&p->fault, ST_NOT_FOUND, "%.300s does not run as etcd", p->path.text);
        else
            st_fail(&p->fault, ST_NOT_FOUND,
                    "etcd %s is too old; Strata needs " ETCD_VERSION_MIN " or newer", p->version);
    }
    st_hint(&p->fault, "%s", how_to_install());
    return false;
}
