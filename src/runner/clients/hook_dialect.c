/* hook_dialect.c - see hook_dialect.h. */
#include "runner/clients/client.h"

#include "base/os/env.h"
#include "base/os/file_io.h"

#include <stdlib.h>

/* In a longer transcript, no denial is looked for. Bytes. */
#define TRANSCRIPT_SIZE_MAX (256 * 1024 * 1024)
/* From the start of the hook. A client writes its transcript in batches. */
#define TRANSCRIPT_WAIT_MS 500

const struct hook_dialect *hook_dialect_of(const char *client)
{
    static const struct hook_dialect usual = {0};
    const struct client *row = client_named(client);
    return row != NULL ? &row->hooks : &usual;
}

static bool is_among(const char *name, const char *list, bool has_prefixes)
{
    while (list != NULL && *list != '\0') {
        size_t size = strcspn(list, " ");
        if (strncmp(name, list, size) == 0 && (has_prefixes || name[size] == '\0'))
            return true;
        list += size + (list[size] == ' ');
    }
    return false;
}

enum tool_kind hook_tool_kind(const char *name)
{
    for (size_t i = 0; name != NULL && clients[i] != NULL; i++)
        for (enum tool_kind kind = TOOL_READS; kind < TOOL_KINDS; kind++)
            if (is_among(name, clients[i]->hooks.tools[kind], kind == TOOL_STRATA))
                return kind;
    return TOOL_OTHER;
}

static const char *value_of(const char *variable)
{
    return variable != NULL ? getenv(variable) : NULL;
}

const char *hook_project_dir(void)
{
    const char *dir = NULL;
    for (size_t i = 0; dir == NULL && clients[i] != NULL; i++)
        dir = value_of(clients[i]->hooks.project_variable);
    return dir;
}

bool hook_is_in_foreign_plugin(void)
{
    for (size_t i = 0; clients[i] != NULL; i++)
        if (value_of(clients[i]->hooks.foreign_plugin_variable) != NULL)
            return true;
    return false;
}

static enum transcript_says search_transcript(const struct hook_dialect *dialect, const char *path,
                                              const char *call)
{
    char *text = st_file_read(path, TRANSCRIPT_SIZE_MAX, NULL);
    enum transcript_says says = SAYS_NOTHING;
    for (char *rest = text; says == SAYS_NOTHING && rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        if (strstr(line, call) == NULL)
            continue;

        json_auto_t *entry = json_loads(line, 0, NULL);
        says = dialect->read_transcript(entry, call);
    }
    free(text);
    return says;
}

bool hook_transcript_denies(const struct hook_dialect *dialect, const char *path, const char *call,
                            uint64_t began_ms)
{
    if (dialect->read_transcript == NULL)
        return false;

    enum transcript_says says = search_transcript(dialect, path, call);
    while (says == SAYS_NOTHING && st_clock_ms(ST_CLOCK_AWAKE) - began_ms < TRANSCRIPT_WAIT_MS) {
        st_sleep_ms(TRANSCRIPT_WAIT_MS / 5);
        says = search_transcript(dialect, path, call);
    }
    return says == SAYS_DENIED;
}
