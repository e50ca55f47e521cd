/* cmd_board.c - tasks at a glance: board and chain. */
#include "cli/base/cli.h"
#include "output/task_output.h"

static const char *const column_names[STRATA_COLUMNS] = {"waiting", "ready", "claimed", "stopped",
                                                         "closed"};

/* A card has room for this much of a title. Bytes. */
#define CARD_TITLE_MAX 120

static const char *card_line(struct cli *c, const strata_task *t)
{
    return cli_format(c, "%s  P%d  %s%s%s  %s", t->id, t->priority, t->state,
                      t->holder[0] != '\0' ? " by " : "", t->holder,
                      say_cut(t->title, strlen(t->title), CARD_TITLE_MAX).text);
}

static int visit_card(void *arg, int column, const strata_task *t)
{
    struct cli *c = arg;
    return cli_append(json_array_get(c->list, (size_t)column),
                      c->json ? out_json_task(t, false) : cli_string(card_line(c, t)));
}

static int cmd_board(struct cli *c)
{
    uint64_t counts[STRATA_COLUMNS];
    for (size_t i = 0; i < STRATA_COLUMNS; i++)
        out_need_memory(cli_append(c->list, json_array()) == 0);
    int code = strata_task_board(c->s, c->args[0], c->limit, counts, visit_card, c);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    json_t *board = c->json ? json_object() : NULL;
    for (size_t i = 0; i < STRATA_COLUMNS; i++) {
        json_t *cards = json_array_get(c->list, i);
        if (c->json) {
            json_t *column = json_pack("{s:I,s:O}", "count", (json_int_t)counts[i], "tasks", cards);
            board = out_json_set(board, column_names[i], column);
            continue;
        }
        cli_line("%s: %s", column_names[i], say_count(counts[i], "task", "tasks").text);
        for (size_t k = 0; k < json_array_size(cards); k++)
            cli_line("  %s", json_string_value(json_array_get(cards, k)));
    }
    return c->json ? cli_json(c, board) : 0;
}

static int visit_link(void *arg, int steps, const strata_task *t)
{
    struct cli *c = arg;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list,
                          out_json_set(out_json_task(t, false), "steps", json_integer(steps)));
    cli_line("%-7s %s", steps == 0 ? "" : steps < 0 ? "before" : "after", card_line(c, t));
    return 0;
}

static int cmd_chain(struct cli *c)
{
    int code = strata_task_chain(c->s, c->args[0], visit_link, c);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:O,s:b}", "tasks", c->list, "more", c->more);
    if (c->more)
        cli_note(c, "there are more; --limit 0 shows all");
    return 0;
}

/* clang-format off */
const struct cli_command cli_board_commands[] = {
    {"board", "[TEXT]", 0, 1, {&opt_limit}, "list the tasks by state, the most urgent first",
     "A stopped task has failed, waits for a review, or is held. A closed one is done or "
     "cancelled. TEXT selects tasks by number, title, state or agent. --limit counts for each "
     "state.",
     {{"strata board --limit 5", "five tasks of each state"},
      {"strata board checkout", "the tasks that mention the checkout"}},
     cmd_board, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {"chain", "N", 1, 1, {&opt_limit}, "list what a task waits for, and what waits for it",
     "Follows dependencies and groups in both directions, the nearest first. Leaves out tasks that are "
     "done or cancelled.",
     {{"strata chain 143", "why it waits, and what it holds up"}},
     cmd_chain, CLI_READS | CLI_OPENS | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
