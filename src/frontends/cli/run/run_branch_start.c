/* run_branch_start.c - see run_branch_start.h. */
#include "frontends/cli/run/run_branch_start.h"

#include "actions/output/run_branch_rules.h"
#include "frontends/cli/common/git_driver_setup.h"
#include "runner/host/retrying.h"
#include "runner/merge_queue/landing.h"

/* Events are about tasks, and this lander has none. */
static void ignore_event(void *c, const struct landing_event *event)
{
    (void)c;
    (void)event;
}

static bool set_up_merge_driver(void *c, const char *common)
{
    return git_driver_for_landing(c, common);
}

int cli_start_nights(struct cli *c, const char *run_setup, bool serves_run)
{
    json_auto_t *nights = NULL;
    int code = out_night_rules(c->s, &nights);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (json_object_size(nights) == 0)
        return 0;

    struct landing_options options = {.nights = nights,
                                      .serves_run = serves_run,
                                      .run_setup = run_setup,
                                      .run_link = -1,
                                      .arg = c,
                                      .report = ignore_event,
                                      .set_up_merge_driver = set_up_merge_driver};
    struct landing_summary summary;
    int status = landing_work(cli_host(c), &options, &summary);
    if (status != 0 || host_end_asked == 0)
        return status;

    return cli_error(c, STRATA_INTERRUPTED, "run the same command again to continue",
                     "the merge into the run's branch was interrupted");
}
