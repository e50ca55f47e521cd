/* typed_numbers.c - see typed_numbers.h. */
#include "frontends/cli/common/typed_numbers.h"

#include "actions/coordination/parse_amounts.h"

uint64_t cli_amount(struct cli *c, const char *text)
{
    if (text == NULL)
        return 0;

    uint64_t amount = 0;
    if (!strata_amount_parse(text, &amount)) {
        cli_usage(c, TYPED_AMOUNT_WRONG, say_shown(text).text);
        return 0;
    }

    struct say_words remark = typed_amount_remark(text);
    if (remark.text[0] != '\0')
        cli_note(c, "%s", remark.text);
    return amount;
}

static bool takes_number(const struct cli_option *option)
{
    static const char *const placeholders[] = {"N", "AMOUNT", "DURATION"};
    for (size_t i = 0; i < sizeof placeholders / sizeof placeholders[0]; i++)
        if (option->arg != NULL && strcmp(option->arg, placeholders[i]) == 0)
            return true;
    return false;
}

void cli_warn_split_number(struct cli *c, const struct cli_given_option *given, const char *next)
{
    if (!takes_number(given->option) || !typed_number_is_split(given->value, next))
        return;

    /* Without a zero in front, it is far more often a task or an amount of its own. */
    if (next[0] == '0')
        cli_warn(c, "%s is %s, and `%s` counts as an argument; write a number without spaces",
                 given->option->name, given->value, say_shown(next).text);
}
