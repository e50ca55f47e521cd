/* conversation_costs.c - see conversation_costs.h. */
#include "runner/scheduler/conversation_costs.h"

#include "base/os/file_replace.h"
#include "base/util/alloc.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

/* Each run rewrites the file. So many lines last for some nights of a fleet, in about 250 KB. */
#define LINES_MAX     4096
#define FILE_SIZE_MAX ((size_t)1024 * 1024)

static char *read_totals(const char *state_dir)
{
    return st_file_read(st_path_in(state_dir, "cost-totals").text, FILE_SIZE_MAX, NULL);
}

/* The index of the conversation that the line is about; else their count. */
static size_t conversation_of(const struct agent_costs *costs, const char *line)
{
    struct st_str id = {line, strcspn(line, " ")};
    size_t i = 0;
    while (i < costs->conversation_count &&
           !st_str_equal(id, st_str_of(costs->conversations[i].id)))
        i++;
    return i;
}

void conversation_costs_recall(const char *state_dir, struct agent_costs *costs)
{
    char *text = costs->conversation_count > 0 ? read_totals(state_dir) : NULL;
    for (char *rest = text; rest != NULL;) {
        char *line = strsep(&rest, "\n");
        size_t i = conversation_of(costs, line);
        if (i == costs->conversation_count)
            continue;

        char *number = line + strcspn(line, " ");
        costs->conversations[i].booked[COST_DOLLARS] = strtoull(number, &number, 10);
        costs->conversations[i].booked[COST_TOKENS] = strtoull(number, &number, 10);
    }
    free(text);
}

static void add_lines(struct st_buf *out, const struct agent_costs *costs, char *earlier)
{
    size_t count = 0;
    for (; count < costs->conversation_count; count++) {
        const struct cost_conversation *one = &costs->conversations[count];
        char line[COST_ID_SIZE + 48];
        (void)snprintf(line, sizeof line, "%s %" PRIu64 " %" PRIu64 "\n", one->id,
                       one->total[COST_DOLLARS], one->total[COST_TOKENS]);
        st_buf_add_text(out, line);
    }

    while (earlier != NULL && count < LINES_MAX) {
        const char *line = strsep(&earlier, "\n");
        if (line[0] == '\0' || conversation_of(costs, line) < costs->conversation_count)
            continue;

        st_buf_add_text(out, line);
        st_buf_add_char(out, '\n');
        count++;
    }
}

bool conversation_costs_store(const char *state_dir, const struct agent_costs *costs)
{
    if (costs->conversation_count == 0)
        return true;

    ST_AUTO(st_fd_close) int lock = st_file_lock(st_path_in(state_dir, "cost-totals.lock").text);
    if (lock < 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    char *earlier = read_totals(state_dir);
    add_lines(&text, costs, earlier);
    free(earlier);
    if (text.failed) {
        errno = ENOMEM;
        return false;
    }

    struct st_pathname path = st_path_in(state_dir, "cost-totals");
    struct st_draft draft;
    return st_draft_write(&draft, path.text, st_buf_str(&text), true) && st_draft_commit(&draft);
}
