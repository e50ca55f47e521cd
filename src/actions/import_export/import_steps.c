/* import_steps.c - fills an import with the steps of a plan, and what they have in common. */
#include "actions/import_export/import.h"

void import_set_common(struct import *im, struct st_str text)
{
    im->has_places = true;
    im->common = st_str_of(import_keep(im, text));
}

void import_set_headings(struct import *im, struct st_str headings)
{
    if (im->code != STRATA_OK || im->task_count == 0)
        return;

    bool grown = st_grow(&im->headings, &im->headings_cap, im->task_count, sizeof *im->headings);
    if (import_allocated(im, grown))
        im->headings[im->task_count - 1] = headings.n > 0 ? import_keep(im, headings) : NULL;
}

static void set_decision(struct import *im, const char *person)
{
    if (im->code != STRATA_OK)
        return;

    bool grown = st_grow(&im->decisions, &im->decisions_cap, im->task_count, sizeof *im->decisions);
    if (import_allocated(im, grown))
        im->decisions[im->task_count - 1] =
            person != NULL ? import_keep(im, st_str_of(person)) : NULL;
}

int import_add_step(struct import *im, const struct import_step *step)
{
    struct strata_task_link *links =
        st_arena_take(&im->texts, (step->depends_count + 1) * sizeof *links);
    if (!import_allocated(im, links != NULL) || links == NULL)
        return im->code;

    for (size_t i = 0; i < step->depends_count; i++)
        links[i] =
            (struct strata_task_link){"depends", import_keep(im, st_str_of(step->depends[i]))};

    strata_task_item item = {
        .key = import_keep(im, st_str_of(step->key)),
        .title = import_keep(im, st_str_of(step->title)),
        .state = step->person != NULL ? "held" : NULL,
        .priority = step->priority,
        .channel = step->channel.n > 0 ? import_keep(im, step->channel) : NULL,
        .data = step->text.n > 0 ? import_keep(im, step->text) : NULL,
        .data_size = step->text.n,
        .links = links,
        .link_count = step->depends_count,
    };

    im->line = step->line;
    im->has_places = true;
    if (im->code == STRATA_OK)
        import_check_task(im, &item);
    if (im->code == STRATA_OK)
        import_add_task(im, &item);
    import_set_headings(im, step->headings);
    set_decision(im, step->person);
    return im->code;
}
