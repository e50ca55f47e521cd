/* return_reason.c - see return_reason.h. */
#include "actions/output/return_reason.h"

#include "engine/core/stored_phrases.h"

/* A check's output comes before the steps, and may quote them. */
static const char *find_last(struct st_str text, const char *wanted)
{
    size_t size = strlen(wanted);
    for (size_t end = text.n; end >= size; end--)
        if (memcmp(text.p + end - size, wanted, size) == 0)
            return text.p + end - size;
    return NULL;
}

struct return_reason return_reason_read(struct st_str text)
{
    static const char *const beginnings[] = {ST_PHRASE_STEPS_GO_ON, ST_PHRASE_STEPS_COMMIT,
                                             ST_PHRASE_STEPS_REDO, ST_PHRASE_STEPS_DONE};
    const char *steps = NULL;
    for (size_t i = 0; steps == NULL && i < sizeof beginnings / sizeof *beginnings; i++)
        steps = find_last(text, beginnings[i]);
    struct return_reason reason = {.cause = text, .has_steps = steps != NULL};
    if (steps != NULL)
        reason.cause.n = (size_t)(steps - text.p);

    const char *command = st_text_find(reason.cause, ST_PHRASE_MORE_OUTPUT);
    if (command == NULL)
        return reason;

    const char *end = memchr(command, ')', reason.cause.n - (size_t)(command - text.p));
    if (end != NULL)
        reason.command_end = (size_t)(end - text.p);
    return reason;
}
