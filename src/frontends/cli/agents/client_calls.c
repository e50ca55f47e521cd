/* client_calls.c - runs the clients' own programs, and asks them whether the set-up is live. */
#include "frontends/cli/agents/client_setup.h"

#include "runner/host/child.h"

#include <stdlib.h>

/* Of each stream of a client's command. Bytes. */
#define OUTPUT_SIZE_MAX ((size_t)63 * 1024)

/* How often to ask a client again that is still loading, and the pause before each time. */
#define LATE_TRIES    10
#define LATE_PAUSE_MS 1000

/* The last line that a program printed. */
static struct say_words last_line(const struct st_buf *text)
{
    size_t end = text->n;
    while (end > 0 && (text->p[end - 1] == '\n' || text->p[end - 1] == ' '))
        end--;
    const char *begin = end > 0 ? memrchr(text->p, '\n', end) : NULL;
    begin = begin != NULL ? begin + 1 : text->p;
    return say_cut(begin, end - (size_t)(begin - text->p), SAY_VALUE_SHOWN);
}

char *client_run(struct cli *c, const char *const *argv, const char *dir)
{
    struct child child = {
        .process = {.argv = argv, .dir = dir},
        .timeout_ms = CLIENT_CALL_MS,
        .keep = OUTPUT_SIZE_MAX,
        .silent = true, /* our standard output is data */
    };
    bool good = child_run(cli_host(c), &child);
    if (child.timed_out)
        cli_warn(c, "%s did not finish within %d s", argv[0], CLIENT_CALL_MS / 1000);
    else if (!good)
        cli_warn(c, "%s exited with code %d: %s", argv[0], child.process.status,
                 last_line(child.err.n > 0 ? &child.err : &child.out).text);
    st_buf_add_str(&child.out, st_buf_str(&child.err));
    char *text = cli_format(c, "%s", st_buf_text(&child.out));
    child_release(&child);
    return good ? text : NULL;
}

static bool shows_strata(struct cli *c, const struct client_place *at,
                         const struct client_part *part)
{
    struct client_command probe = client_command(at, part->probe);
    bool only_ours = strstr(part->probe, "strata") != NULL;
    for (char *rest = client_run(c, probe.argv, at->tree), *line;
         (line = strsep(&rest, "\n")) != NULL;)
        if ((only_ours || strstr(line, "strata") != NULL) && strstr(line, part->live) != NULL)
            return true;
    return false;
}

const char *client_check(struct cli *c, const struct client_place *at,
                         const struct client_part *part)
{
    const char *lack = part->check != NULL ? part->check(at, part) : NULL;
    if (lack != NULL || part->probe == NULL || shows_strata(c, at, part))
        return lack;

    bool loads_late = part->loads_late != NULL && part->loads_late();
    int tries = loads_late ? LATE_TRIES : 0;
    for (int i = 0; i < tries; i++) {
        st_sleep_ms(LATE_PAUSE_MS);
        if (shows_strata(c, at, part))
            return NULL;
    }
    return client_format(at, "`%s` does not show Strata as working; %s", part->probe,
                         part->asks_trust ? "start the client in this folder, and trust the folder"
                                          : "run it to see why");
}
