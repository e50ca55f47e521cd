/* event_text.c - see event_text.h. */
#include "actions/output/event_text.h"

#include "actions/output/file_changes.h"
#include "actions/output/print_lines.h"

#include <inttypes.h>
#include <string.h>

/* "MEMORY.md: +- the port is 9090" */
static void put_edit(FILE *f, const strata_event *event)
{
    const char *colon = strchr(event->entity, ':');
    const char *file = colon != NULL ? colon + 1 : event->entity;
    say_put(f, "%s: %s", say_name(file).text,
            say_cut(event->changes, event->changes_size, SAY_VALUE_SHOWN).text);
}

static void put_write(FILE *f, const strata_event *event)
{
    strata_op op = {
        .kind = event->kind,
        .entity = event->entity,
        .attribute = event->attribute,
        .value = event->value,
        .value_size = event->value_size,
        .link = event->link,
    };
    say_change(f, &op);
}

void out_put_event(FILE *f, const strata_event *event)
{
    if (event->changes != NULL) {
        put_edit(f, event);
        return;
    }

    enum st_file_change change = ST_FILE_UNCHANGED;
    if (strata_entity_kind(event->entity) == STRATA_ENTITY_DOCUMENT)
        change = st_file_change_of(event);
    if (change != ST_FILE_UNCHANGED) {
        say_put(f, "%s: %s", say_name(strchr(event->entity, ':') + 1).text,
                out_file_change_name(change));
        return;
    }

    switch (event->kind) {
    case STRATA_SET:
    case STRATA_UNSET:
    case STRATA_ADD:
    case STRATA_REMOVE:
        put_write(f, event);
        break;
    case STRATA_COUNT:
        say_put(f, "count %s %+" PRId64, say_name(event->entity).text, event->delta);
        break;
    case STRATA_ACK:
        say_put(f, "an overwritten value was marked as seen");
        break;
    default:
        say_put(f, "%s: %s", event->kind == STRATA_BEAT ? "status" : "written by a newer Strata",
                say_cut(event->value, event->value_size, SAY_VALUE_SHOWN).text);
    }
}
