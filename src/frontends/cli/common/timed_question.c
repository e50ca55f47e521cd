/* timed_question.c - a question that does not hold up a command whose person has left. */
#include "frontends/cli/common/cli.h"

#include "base/os/terminal.h"

#define PATIENCE_MS 60000
#define LOOK_MS     200

bool cli_can_ask(void)
{
    return st_is_in_foreground() && st_is_terminal(stderr) && cli_agent_variable() == NULL;
}

/* After one question without an answer, the next must not wait again. */
static bool has_left;

static enum cli_answer ask(enum cli_answer usual)
{
    uint64_t since_ms = st_clock_ms(ST_CLOCK_BOOT);
    (void)fputs(usual == CLI_ANSWER_YES ? " [Y/n] " : " [y/N] ", stderr);
    (void)fflush(stderr);

    int first = 0;
    while (!has_left && st_clock_ms(ST_CLOCK_BOOT) - since_ms < PATIENCE_MS) {
        int byte = st_terminal_read(LOOK_MS);
        if (byte == ST_TERMINAL_GONE)
            break;
        if (byte == '\n' && first == 0)
            return usual;
        if (byte == '\n')
            return first == 'y' || first == 'Y' ? CLI_ANSWER_YES : CLI_ANSWER_NO;
        if (first == 0 && byte > ' ')
            first = byte;
    }

    (void)fputc('\n', stderr);
    has_left = true;
    return CLI_ANSWER_NONE;
}

enum cli_answer cli_confirm_in_time(void)
{
    return ask(CLI_ANSWER_NO);
}

enum cli_answer cli_recommend_in_time(void)
{
    return ask(CLI_ANSWER_YES);
}

bool cli_confirm_text_in_time(const char *text)
{
    (void)fputs(text, stderr);
    return cli_confirm_in_time() == CLI_ANSWER_YES;
}
