/* client_table.c - the rows of client_table.h, and finding something among them. */
#include "runner/clients/client.h"

#include <stdlib.h>

#define ADDRESS(name, title, is_run, has_hooks) &client_##name,

const struct client *const clients[] = {CLIENT_TABLE(ADDRESS, ADDRESS) NULL};

const struct client *client_named(const char *name)
{
    for (size_t i = 0; clients[i] != NULL; i++)
        if (strcmp(clients[i]->name, name) == 0)
            return clients[i];
    return NULL;
}

const struct client_part *client_part_at(size_t index)
{
    size_t passed = 0;
    for (size_t i = 0; clients[i] != NULL; i++) {
        for (const struct client_part *part = clients[i]->parts; part->name != NULL; part++) {
            if (passed == index)
                return part;
            passed++;
        }
    }
    return NULL;
}

const char *client_agent_variable(void)
{
    for (size_t i = 0; clients[i] != NULL; i++)
        for (const char *const *name = clients[i]->agent_variables; *name != NULL; name++)
            if (getenv(*name) != NULL)
                return *name;
    return NULL;
}
