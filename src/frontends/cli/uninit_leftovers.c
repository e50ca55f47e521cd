/* uninit_leftovers.c - see uninit_leftovers.h. */
#include "frontends/cli/uninit_leftovers.h"

const struct cli_option opt_clean = {
    "--clean", 0, NULL, "also remove the worktrees, branches and directories that hold no work", 0};

static const char *const states[] = {
    [LEFTOVER_SPARE] = "spare",           [LEFTOVER_REMOVED] = "removed",
    [LEFTOVER_HOLDS_WORK] = "holds_work", [LEFTOVER_IN_USE] = "in_use",
    [LEFTOVER_STAYS] = "stays",
};

void leftovers_note(void *things, const struct leftover *thing)
{
    json_t *entry = json_pack("{s:o,s:o,s:s,s:o}", "name", cli_string(thing->name), "what",
                              cli_string(thing->what), "state", states[thing->state], "why",
                              cli_string(thing->why));
    out_need_memory(cli_append(things, entry) == 0);
}

static json_t *read_things(struct cli *c, bool removes)
{
    json_t *things = cli_array(c);
    leftovers_each(cli_host(c), removes, leftovers_note, things);
    return things;
}

json_t *uninit_leftovers_read(struct cli *c)
{
    return read_things(c, cli_given(c, &opt_clean));
}

bool leftover_has_state(const json_t *thing, enum leftover_state state)
{
    return strcmp(out_json_get(thing, "state"), states[state]) == 0;
}

bool uninit_leftovers_only_stay(const json_t *things)
{
    for (size_t i = 0; i < json_array_size(things); i++)
        if (!leftover_has_state(json_array_get(things, i), LEFTOVER_STAYS))
            return false;
    return true;
}

size_t leftovers_put(const json_t *things, enum leftover_state state, const char *heading)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(things); i++) {
        const json_t *thing = json_array_get(things, i);
        if (!leftover_has_state(thing, state))
            continue;

        if (count == 0)
            cli_line("%s", heading);
        count++;

        const char *why = out_json_get(thing, "why");
        cli_line("  %s  (%s%s%s)", out_json_get(thing, "name"), out_json_get(thing, "what"),
                 why[0] != '\0' ? ": " : "", why);
    }
    return count;
}

/* The spare ones come last, next to the question. Returns their count. */
static size_t put_things(const json_t *things)
{
    (void)leftovers_put(things, LEFTOVER_REMOVED, "Removed:");
    (void)leftovers_put(things, LEFTOVER_HOLDS_WORK, "These hold work, and stay:");
    (void)leftovers_put(things, LEFTOVER_IN_USE, "These are in use, and stay:");
    (void)leftovers_put(things, LEFTOVER_STAYS, "These stay too:");
    return leftovers_put(things, LEFTOVER_SPARE, "These hold no work:");
}

/* --yes is about the clients only, and promises that no question comes. */
static bool person_agrees(struct cli *c)
{
    if (c->quiet || cli_given(c, &opt_yes) || !cli_can_ask())
        return false;

    (void)fflush(stdout);
    (void)fputs("Remove what holds no work?", stderr);
    return cli_confirm();
}

void uninit_leftovers_offer(struct cli *c, const json_t *things)
{
    if (put_things(things) == 0)
        return;

    if (person_agrees(c))
        (void)put_things(read_things(c, true));
    else
        cli_line("to remove what holds no work: strata uninit --clean");
}
