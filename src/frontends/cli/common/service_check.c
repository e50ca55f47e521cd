/* service_check.c - see service_check.h. */
#include "frontends/cli/common/service_check.h"

#include "actions/machine/service_unit.h"
#include "frontends/cli/common/running_service.h"
#include "frontends/cli/common/sync_unit.h"

/* A first round takes a login, a fetch, and two pushes for the heartbeat. */
#define ROUND_WAIT_MS 5000
#define ROUND_POLL_MS 50

static bool has_unit(struct cli *c)
{
    return st_exists(service_unit_path(UNIT_SYNC, strata_state_dir(c->s)).text);
}

static bool unit_has_process(struct cli *c)
{
    return service_unit_has_process(UNIT_SYNC, strata_state_dir(c->s));
}

/* `sync --unit` replaces the unit's settings with its own. So the remedy repeats them. */
static const char *unit_command(struct cli *c)
{
    struct sync_unit_settings unit =
        sync_unit_read(c, service_unit_path(UNIT_SYNC, strata_state_dir(c->s)).text);
    const char *words[9] = {"strata", "sync"};
    size_t count = 2;
    if (unit.remote != NULL)
        words[count++] = unit.remote;
    words[count++] = "--unit";
    if (unit.interval != NULL && strcmp(unit.interval, SYNC_WATCH_AUTO) != 0) {
        words[count++] = "--watch";
        words[count++] = unit.interval;
    }
    if (unit.wait != NULL) {
        words[count++] = "--wait";
        words[count++] = unit.wait;
    }
    return cli_shell_line(c, words);
}

static const char *renewal_advice(struct cli *c)
{
    if (unit_has_process(c) || sync_unit_is_running(c))
        return cli_format(c, "renew it with `%s`", unit_command(c));
    return "stop `strata sync --watch`, and start it again with this program";
}

/* A process that is just starting takes its lock while the manager answers. So this looks at the lock again. */
static void check_without_lock(struct cli *c, service_warn *warn, void *arg)
{
    if (!sync_unit_is_running(c))
        warn(arg, "not_syncing",
             cli_format(
                 c,
                 "nothing syncs in the background: the service is not running, so edits are sent "
                 "only when "
                 "you run a command. Start it with `%s`, or keep this running: " SYNC_WATCH_LOOP(
                     "strata sync --watch auto"),
                 unit_command(c)));
    else if (unit_has_process(c) && !running_service_report(c).is_running)
        warn(arg, "not_syncing",
             cli_format(
                 c,
                 "nothing syncs in the background: the service runs, but is not known to serve "
                 "the present state of this folder; renew it with `%s`",
                 unit_command(c)));
}

void service_check(struct cli *c, bool is_expected, service_warn *warn, void *arg)
{
    /* Such a service may hold its lock for a while yet. */
    const char *old_folder = sync_unit_before_move(c).dir;
    if (old_folder != NULL) {
        warn(arg, "not_syncing",
             cli_format(c,
                        "nothing syncs in the background: the service is set up for %s, which has "
                        "moved or is gone. Repair it with `strata %s`",
                        old_folder, is_expected ? "share" : "sync --unit"));
        return;
    }

    struct service_report service = running_service_report(c);
    if (!service.is_running && (is_expected || has_unit(c)))
        check_without_lock(c, warn, arg);
    if (service.is_older)
        warn(arg, "old_service",
             cli_format(c, "the service still runs an older Strata; %s", renewal_advice(c)));
    if (service.health == SERVICE_FAILS)
        warn(arg, "service_fails",
             cli_format(c,
                        "the service cannot sync, and keeps trying: %s. If `strata sync` works "
                        "here, the service may lack a login or setting of this session; `%s` "
                        "tests that, and renews it",
                        service.error, unit_command(c)));
    if (service.is_running && service_unit_stops_at_logout(UNIT_SYNC, strata_state_dir(c->s)))
        warn(arg, "stops_at_logout",
             "the service stops when you log out; to keep it running, run: " UNIT_LINGER_COMMAND);
}

bool service_await_round(struct cli *c)
{
    uint64_t until_ms = st_clock_ms(ST_CLOCK_AWAKE) + ROUND_WAIT_MS;
    for (;;) {
        struct service_report service = running_service_report(c);
        if (service.is_running && !service.is_this_program)
            return false;
        if (service.health != SERVICE_STARTING)
            return service.health == SERVICE_SYNCS;

        bool has_process = service.is_running || unit_has_process(c);
        if (!has_process || st_clock_ms(ST_CLOCK_AWAKE) >= until_ms)
            return false;
        st_sleep_ms(ROUND_POLL_MS);
    }
}

/* --- orphans ---------------------------------------------------------------------------------- */

struct orphan_search {
    struct cli *c;
    void (*warn)(void *arg, const char *text);
    void *arg;
};

static void check_orphan(void *arg, const char *unit)
{
    struct orphan_search *search = arg;
    struct cli *c = search->c;
    struct sync_unit_settings settings = sync_unit_read(c, unit);
    if (settings.dir == NULL || settings.state_dir == NULL)
        return;

    if (st_exists(settings.dir) && st_exists(service_unit_needed_file(settings.state_dir).text))
        return;

    const char *remove = cli_shell_line(c, (const char *[]){"rm", "-f", unit, NULL});
    search->warn(
        search->arg,
        cli_format(
            c,
            "a sync service is installed for %s, but that workspace is gone. If the folder has "
            "moved, run `strata share` there. To remove the old unit, run: %s; %s",
            settings.dir, service_unit_end_command(unit).text, remove));
}

void service_check_orphans(struct cli *c, void (*warn)(void *arg, const char *text), void *arg)
{
    struct orphan_search search = {c, warn, arg};
    service_unit_each(UNIT_SYNC, check_orphan, &search);
}
