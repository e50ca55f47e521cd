/* client_calls.c - runs the clients' own programs, and asks them whether the set-up is live. */
#include "cli/agents/client_setup.h"

#include "cli/work/opencode_version.h"
#include "host/child.h"

#include <stdlib.h>

/* How often to ask a client again that is still loading, and the pause before each time. */
#define LATE_TRIES    10
#define LATE_PAUSE_MS 1000

struct client_command client_command(const struct client_place *at, const char *words)
{
    struct client_command command = {0};
    char *rest = cli_format(at->c, "%s", words);
    for (size_t i = 0; rest != NULL; i++) {
        ST_ASSERT(i < CLIENT_WORDS_MAX);
        command.argv[i] = client_expand(at, strsep(&rest, " "));
    }
    return command;
}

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
        .keep = CHILD_KEEP_ONCE,
        .silent = true, /* our standard output is data */
    };
    bool good = child_run(cli_host(c), &child);
    if (child.timed_out)
        cli_warn(c, "%s did not end within %d s", argv[0], CLIENT_CALL_MS / 1000);
    else if (!good)
        cli_warn(c, "%s ended with status %d: %s", argv[0], child.process.status,
                 last_line(child.err.n > 0 ? &child.err : &child.out).text);
    st_buf_add_str(&child.out, st_buf_str(&child.err));
    char *text = cli_format(c, "%.*s", (int)child.out.n, child.out.n > 0 ? child.out.p : "");
    child_release(&child);
    return good ? text : NULL;
}

/* Claude Code trusts a folder if a person has trusted it or one above it. */
const char *claude_check_trust(const struct client_place *at, const struct client_part *part)
{
    (void)part;
    char *text = st_file_read(client_expand(at, "<claude>/.claude.json"), SIZE_MAX, NULL);
    char *dir = cli_format(at->c, "%s/", at->tree), *slash;
    json_t *settings = json_loads(text, JSON_ALLOW_NUL, NULL);
    int trusted = 0;
    while (!trusted && (slash = strrchr(dir, '/')) != NULL) {
        *slash = '\0';
        (void)json_unpack(settings, "{s:{s:{s:b}}}", "projects", dir, "hasTrustDialogAccepted",
                          &trusted);
    }
    json_decref(settings);
    free(text);
    return trusted
               ? NULL
               : "start `claude` in this folder, and answer Yes when it asks whether you trust it";
}

static bool shows_strata(const struct client_place *at, const struct client_part *part)
{
    struct client_command probe = client_command(at, part->probe);
    bool only_ours = strstr(part->probe, "strata") != NULL;
    for (char *rest = client_run(at->c, probe.argv, at->tree), *line;
         (line = strsep(&rest, "\n")) != NULL;)
        if ((only_ours || strstr(line, "strata") != NULL) && strstr(line, part->live) != NULL)
            return true;
    return false;
}

const char *client_check(const struct client_place *at, const struct client_part *part)
{
    const char *lack = part->check != NULL ? part->check(at, part) : NULL;
    if (lack != NULL || part->probe == NULL || shows_strata(at, part))
        return lack;

    /* opencode 2 answers while its service still loads the plugins. Version 1 waits for them. */
    bool loads_late = strcmp(part->name, "opencode") == 0 && opencode_is_version_2();
    int tries = loads_late ? LATE_TRIES : 0;
    for (int i = 0; i < tries; i++) {
        st_sleep_ms(LATE_PAUSE_MS);
        if (shows_strata(at, part))
            return NULL;
    }
    return cli_format(at->c, "`%s` does not show Strata as working; %s", part->probe,
                      part->asks_trust ? "start the client in this folder, and trust the folder"
                                       : "run it to see why");
}
