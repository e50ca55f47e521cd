/* sync_progress.c - see sync_progress.h. */
#include "frontends/cli/common/sync_progress.h"

#include "base/os/work_ticks.h"

#include <string.h>

/* A shorter run shows nothing. */
#define PATIENCE_MS 1000
/* A step that lasts is shown again after this time. A log gets no shorter steps. */
#define REPEAT_MS 5000

const struct cli_option opt_allow_helper = {
    "--allow-remote-helper", 0, NULL,
    "use REMOTE's Git remote helper for the ledger; unsafe unless it refuses a stale push", 0};

const struct cli_option opt_public = {"--public", 0, NULL,
                                      "send the records even if anyone can read the repository", 0};

struct sync_progress sync_progress_begin(const struct cli *c)
{
    bool is_terminal = st_is_terminal(stderr);
    return (struct sync_progress){.c = c,
                                  .wanted = !c->quiet && !c->json && is_terminal,
                                  .is_terminal = is_terminal,
                                  .start_ms = st_clock_ms(ST_CLOCK_AWAKE)};
}

static void show_if_due(void *progress)
{
    struct sync_progress *p = progress;
    uint64_t now = st_clock_ms(ST_CLOCK_AWAKE), spent = now - p->start_ms;
    if (!p->wanted || p->step[0] == '\0' || spent < PATIENCE_MS || now < p->due_ms)
        return;

    p->due_ms = now + REPEAT_MS;
    (void)fprintf(stderr, "strata: %s (%llu s)\n", p->step, (unsigned long long)(spent / 1000));
}

void sync_progress_show(void *progress, const char *step)
{
    struct sync_progress *p = progress;
    size_t name_size = strcspn(step, ":"); /* an amount may follow */
    bool is_new = name_size != strcspn(p->step, ":") || strncmp(step, p->step, name_size) != 0;
    if (is_new)
        p->due_ms = p->is_terminal ? 0 : st_clock_ms(ST_CLOCK_AWAKE) + REPEAT_MS;

    (void)out_clean(step, p->step, sizeof p->step);
    show_if_due(p);
}

void sync_progress_follow(struct sync_progress *progress)
{
    if (progress->wanted)
        st_work_ticks_listen(show_if_due, progress);
}

void sync_progress_end(struct sync_progress *progress)
{
    progress->wanted = false;
    st_work_ticks_listen(NULL, NULL);
}

bool sync_consent_ask(const strata_sync_offer *offer, bool with_ledger, const char *move_warning)
{
    char url[512], warning[1024];
    if (!st_is_terminal(stdin) || !st_is_terminal(stderr))
        return false;
    (void)fprintf(stderr, "%s of this replica",
                  say_count(offer->records, "record", "records").text);
    if (with_ledger)
        (void)fprintf(stderr, ", and %s of the ledger with the results of operations,",
                      say_count(offer->entries, "entry", "entries").text);
    (void)fprintf(stderr, " would become readable at\n  %s\n",
                  out_clean(offer->url, url, sizeof url));
    (void)fprintf(stderr,
                  "for all readers of that repository. Records hold facts, tasks, messages and "
                  "tracked files.\nYes also allows every later sync, which after `strata "
                  "archive` includes the data of other replicas. No sends nothing now.");
    if (with_ledger)
        (void)fputs("\nWhile the ledger is on that remote, Strata pushes there by itself, until "
                    "`strata uninit`.",
                    stderr);
    if (move_warning[0] != '\0')
        (void)fprintf(stderr, "\nThis %s.\nMove the ledger?",
                      out_clean(move_warning, warning, sizeof warning));
    else
        (void)fputs("\nSend them?", stderr);
    return cli_confirm();
}

int sync_public_ask(void *progress, const char *url)
{
    const struct cli *c = ((const struct sync_progress *)progress)->c;
    if (cli_given(c, &opt_public))
        return cli_agent_variable() == NULL;

    bool is_scripted = c->json || c->quiet || cli_given(c, &opt_yes) || cli_given(c, &opt_watch);
    if (is_scripted || !st_is_terminal(stdin) || !cli_can_ask())
        return false;

    char shown[512];
    (void)fprintf(stderr, "Anyone who can reach %s can read it without a login.\n",
                  out_clean(url, shown, sizeof shown));
    return cli_confirm_text(
        "Make all files, tasks, facts, messages and outputs of this workspace public?");
}
