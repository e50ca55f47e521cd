/* agent_address.c - see agent_address.h. */
#include "engine/core/agent_address.h"

#include <string.h>

#define RUN_MARK "-" ST_RUN_CLIENT "-"
/* Of the copy's id, in a name. */
#define COPY_DIGITS 4

/* Takes all bytes off the front that are among `allowed`, and returns their count. */
static size_t take_among(struct st_str *text, struct st_str allowed)
{
    size_t count = 0;
    while (count < text->n && memchr(allowed.p, text->p[count], allowed.n) != NULL)
        count++;

    (void)st_take_front(text, count);
    return count;
}

/* The mark, and then "7" or "7-3f9a". */
static bool is_run_suffix(struct st_str text)
{
    if (!st_take_text(&text, RUN_MARK) || take_among(&text, ST_STR("0123456789")) == 0)
        return false;
    if (text.n == 0)
        return true;

    return st_take_text(&text, "-") &&
           take_among(&text, ST_STR("0123456789abcdef")) == COPY_DIGITS && text.n == 0;
}

struct st_address st_agent_address(const char *agent)
{
    size_t whole = strlen(agent);
    size_t size = whole;
    for (size_t at = 1; at < whole; at++)
        if (is_run_suffix((struct st_str){agent + at, whole - at}))
            size = at;

    struct st_address address = {""};
    memcpy(address.text, agent, size < ST_AGENT_SIZE_MAX ? size : ST_AGENT_SIZE_MAX);
    return address;
}
