/*
 * sync_unit.c - see sync_unit.h.
 *
 * The unit has no --yes, so it sends only to an address that an operator has agreed to. --watch retries
 * while a remote is out of reach, so the unit does not wait for the network.
 */
#include "frontends/cli/sync_unit.h"

#include "actions/machine/service_unit.h"

#include <stdlib.h>

struct watch_line {
    char program[ST_PATH_SIZE], tree[STRATA_PATH_SIZE];
    const char *argv[12];
};

static bool make_watch_line(struct cli *c, const char *remote, struct watch_line *out)
{
    const char *interval = cli_given(c, &opt_watch) ? cli_value(c, &opt_watch) : SYNC_UNIT_INTERVAL;
    const char **word = out->argv;
    *word++ = out->program;
    *word++ = "sync";
    if (remote != NULL)
        *word++ = remote;

    const char *const options[][2] = {
        {"--watch", interval},
        {"--wait", cli_value(c, &opt_wait)},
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

int sync_unit_add(struct cli *c, const char *remote, json_t **report)
{
    const char *state_dir = strata_state_dir(c->s);
    struct st_pathname path = service_unit_path(UNIT_SYNC, state_dir);
    if (path.text[0] == '\0')
        return cli_error(c, STRATA_INVALID, "set HOME", "a service unit needs a home directory");

    struct watch_line line;
    if (!make_watch_line(c, remote, &line))
        return cli_error(c, STRATA_IO, NULL,
                         "cannot find the path of the running strata program, or of the worktree");

    /* A running service would keep its old command and program, so it stops first. */
    (void)service_unit_stop(UNIT_SYNC, state_dir);

    struct st_fault fault;
    enum st_code code = service_unit_add(UNIT_SYNC, state_dir, line.argv, &fault);
    if (code == ST_OK) {
        const char *advice = service_unit_prepare_boot(UNIT_SYNC, state_dir);
        cli_note(c, "enabled %s; %s", path.text, advice);
    } else if (code == ST_UNAVAILABLE) {
        cli_warn(c, "%s, so nothing syncs in the background", fault.message);
        cli_warn(c,
                 "retry in a login session; or, without systemd or launchd, keep this running: %s",
                 cli_shell_line(c, line.argv));
    } else {
        return cli_error(c, code, NULL, "%s", fault.message);
    }

    *report = json_pack("{s:o,s:b}", "path", cli_string(path.text), "enabled", code == ST_OK);
    return 0;
}

int sync_unit_remove(struct cli *c, bool *removed)
{
    const char *state_dir = strata_state_dir(c->s);
    struct st_pathname path = service_unit_path(UNIT_SYNC, state_dir);
    *removed = st_exists(path.text);
    if (!*removed)
        return 0;

    if (!service_unit_stop(UNIT_SYNC, state_dir))
        cli_warn(c, "cannot stop %s; if `strata sync --watch` still runs, stop it", path.text);
    service_unit_remove(UNIT_SYNC, state_dir);
    return st_exists(path.text) ? cli_error(c, STRATA_IO, NULL, "cannot remove %s", path.text) : 0;
}

void sync_unit_check(struct cli *c, void (*visit)(void *arg, const char *line), void *arg)
{
    const char *state_dir = strata_state_dir(c->s);
    struct st_pathname path = service_unit_path(UNIT_SYNC, state_dir);
    if (st_exists(path.text) && !service_unit_is_active(UNIT_SYNC, state_dir))
        visit(arg,
              cli_format(
                  c, "%s is not running; `strata sync --unit` starts it, and --no-unit removes it",
                  path.text));
}

/* As Git reads it: ssh://HOST/PATH, or HOST:PATH without a slash before the colon. */
static bool is_ssh_url(const char *url)
{
    if (strstr(url, "://") != NULL)
        return strstr(url, "ssh://") != NULL;
    return url[strcspn(url, ":/")] == ':';
}

void sync_unit_note_login(struct cli *c, const char *url)
{
    if (is_ssh_url(url) && getenv("SSH_AUTH_SOCK") != NULL)
        cli_note(c, "the unit does not get this session's SSH agent; check that "
                    "`SSH_AUTH_SOCK= strata sync` works");
}
