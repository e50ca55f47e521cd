/* notify_stop.c - see notify_stop.h. */
#include "machine/notify_stop.h"

#include <stdio.h>

void notify_stopped_each(const char *state_dir, void (*tell)(void *arg, const char *what),
                         void *arg)
{
    struct page_link link;
    (void)page_link_read(state_dir, &link);
    if (link.dir.text[0] == '\0')
        return;

    json_auto_t *targets = notify_targets(&link);
    for (size_t i = 0; i < json_array_size(targets); i++) {
        long long id = notify_number(json_array_get(targets, i), "id");
        if (!notify_is_stopped(&link, id))
            continue;

        char what[256];
        (void)snprintf(what, sizeof what,
                       "target %lld gets no notifications, because its address is gone; a person "
                       "runs `strata notify test %lld` to resume, or `strata notify remove %lld`",
                       id, id, id);
        tell(arg, what);
    }
}
