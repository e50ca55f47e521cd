/* agent_address.c - see agent_address.h. */
#include "core/agent_address.h"

#include <string.h>

#define RUN_MARK "-" ST_RUN_CLIENT "-"
/* Of the copy's id, in a name. */
#define COPY_DIGITS 4

/* "7" or "7-3f9a" */
static bool is_run_number(const char *text)
{
    size_t digits = strspn(text, "0123456789");
    const char *copy = text + digits;
    if (digits == 0 || copy[0] == '\0')
        return digits > 0;

    return copy[0] == '-' && strlen(copy + 1) == COPY_DIGITS &&
           strspn(copy + 1, "0123456789abcdef") == COPY_DIGITS;
}

struct st_address st_agent_address(const char *agent)
{
    size_t size = strlen(agent);
    for (const char *mark = strstr(agent, RUN_MARK); mark != NULL;
         mark = strstr(mark + 1, RUN_MARK))
        if (mark > agent && is_run_number(mark + strlen(RUN_MARK)))
            size = (size_t)(mark - agent);

    struct st_address address = {""};
    memcpy(address.text, agent, size < ST_AGENT_SIZE_MAX ? size : ST_AGENT_SIZE_MAX);
    return address;
}
