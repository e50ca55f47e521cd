/* hook_dialect.c - see hook_dialect.h. */
#include "clients/client.h"

#include <stdlib.h>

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
