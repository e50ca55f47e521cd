/* service_unit.c - see service_unit.h. */
#include "machine/service_unit.h"

#include "machine/machine_files.h"
#include "store/system/alloc.h"
#include "store/system/file_replace.h"
#include "store/system/process.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

struct unit_manager {
    const char *dir, *suffix; /* below the home directory */
    /* The unit is: head, its name, middle, the words of the command, tail. */
    const char *head, *middle, *word_start, *word_end, *tail;
    const char *special, *escaped[5];
    const char *start, *disable; /* scripts; $0 is the file */
};

static const struct unit_manager systemd = {
    .dir = ".config/systemd/user",
    .suffix = "service",
    .head = "[Unit]\nDescription=Strata's cluster and live page, ",
    .middle = "\n\n[Service]\nExecStart=",
    .word_start = "\"",
    .word_end = "\" ",
    .tail = "\nRestart=on-failure\nRestartSec=3\n\n[Install]\nWantedBy=default.target\n",
    .special = "\"\\%$\n",
    .escaped = {"\\\"", "\\\\", "%%", "$$", "\\n"},
    .start = "systemctl --user enable --now \"$0\"",
    .disable = "systemctl --user disable \"${0##*/}\"",
};

static const struct unit_manager launchd = {
    .dir = "Library/LaunchAgents",
    .suffix = "plist",
    .head = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<plist version=\"1.0\"><dict>\n"
            "<key>Label</key><string>",
    .middle = "</string>\n<key>ProgramArguments</key><array>\n",
    .word_start = "  <string>",
    .word_end = "</string>\n",
    .tail = "</array>\n<key>RunAtLoad</key><true/>\n"
            "<key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>\n</dict></plist>\n",
    .special = "&<>",
    .escaped = {"&amp;", "&lt;", "&gt;"},
    .start = "launchctl load -w \"$0\"; launchctl start \"$(basename \"$0\" .plist)\"",
    .disable = "true", /* without its file, launchd does not load it again */
};

static const struct unit_manager *manager(void)
{
    return st_exists("/bin/launchctl") ? &launchd : &systemd;
}

static struct cluster_text unit_name(const char *state_dir)
{
    struct cluster_text name;
    (void)snprintf(name.text, sizeof name.text, "strata-%016" PRIx64,
                   st_checksum(state_dir, strlen(state_dir)));
    return name;
}

struct st_pathname service_unit_path(const char *state_dir)
{
    const char *home = getenv("HOME");
    if (home == NULL || home[0] != '/')
        return (struct st_pathname){""};
    return st_path_in(home, "%s/%s.%s", manager()->dir, unit_name(state_dir).text,
                      manager()->suffix);
}

static void ignore_output(void *arg, int stream, struct st_str bytes)
{
    (void)arg, (void)stream, (void)bytes;
}

static bool run_on_unit(const char *script, const char *state_dir)
{
    struct st_pathname path = service_unit_path(state_dir);
    struct st_process p = {.kind = ST_PROCESS_DETACHED,
                           .argv = (const char *[]){"/bin/sh", "-c", script, path.text, NULL},
                           .take = ignore_output};
    return st_exists(path.text) && st_process_run(&p) == 0;
}

/* `variable` may be NULL. */
static void add_word(struct st_buf *out, const char *variable, const char *word)
{
    const struct unit_manager *m = manager();
    st_buf_add_text(out, m->word_start);
    if (variable != NULL) {
        st_buf_add_text(out, variable);
        st_buf_add_char(out, '=');
    }
    for (; *word != '\0'; word++) {
        const char *special = strchr(m->special, *word);
        if (special != NULL)
            st_buf_add_text(out, m->escaped[special - m->special]);
        else
            st_buf_add_char(out, *word);
    }
    st_buf_add_text(out, m->word_end);
}

static void add_unit(struct st_buf *out, const char *state_dir, const char *const *argv)
{
    static const char *const kept[] = {"PATH", "STRATA_ETCD", "XDG_STATE_HOME"};
    st_buf_add_text(out, manager()->head);
    st_buf_add_text(out, unit_name(state_dir).text);
    st_buf_add_text(out, manager()->middle);
    add_word(out, NULL, "/usr/bin/env");
    add_word(out, CLUSTER_ONLY, "1");
    for (size_t i = 0; i < sizeof kept / sizeof kept[0]; i++) {
        const char *value = getenv(kept[i]);
        if (value != NULL)
            add_word(out, kept[i], value);
    }
    for (; *argv != NULL; argv++)
        add_word(out, NULL, *argv);
    st_buf_add_text(out, manager()->tail);
}

enum st_code service_unit_add(const char *state_dir, const char *const *argv,
                              struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    struct st_pathname path = service_unit_path(state_dir);
    add_unit(&text, state_dir, argv);
    if (text.failed || path.text[0] == '\0' || !st_directory_make_above(path.text, 0755))
        return st_fail_system(fault, -errno, "cannot write the unit %s", path.text);
    enum st_code code =
        st_file_put_shared(st_env_posix(), path.text, st_buf_str(&text), true, fault);
    if (code == ST_OK && !service_unit_start(state_dir))
        return st_fail(fault, ST_UNAVAILABLE, "wrote %.300s, but cannot enable it", path.text);
    return code;
}

bool service_unit_start(const char *state_dir)
{
    return run_on_unit(manager()->start, state_dir);
}

static bool has_desktop(void)
{
    return st_str_of(getenv("DISPLAY")).n > 0 || st_str_of(getenv("WAYLAND_DISPLAY")).n > 0;
}

const char *service_unit_prepare_boot(const char *state_dir)
{
    /* Since macOS 15, an agent of launchd needs this permission, though a terminal does not. */
    if (manager() == &launchd)
        return "allow Strata under System Settings > Privacy & Security > Local Network; the unit "
               "starts when you log in, so a Mac that nobody sits at needs automatic login";
    if (has_desktop())
        return "it runs while you are logged in; after `loginctl enable-linger`, it runs from boot";
    if (run_on_unit("loginctl --no-ask-password enable-linger", state_dir))
        return "turned on lingering, so it starts at boot, also if you do not log in";
    return "it runs only while you are logged in, until you run `sudo loginctl enable-linger "
           "$USER`";
}

void service_unit_remove(const char *state_dir)
{
    (void)run_on_unit(manager()->disable, state_dir);
    (void)st_file_remove(service_unit_path(state_dir).text);
}
