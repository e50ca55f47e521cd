/* typed_numbers.c - see typed_numbers.h. */
#include "cli/base/typed_numbers.h"

#define DIGITS     "0123456789"
#define GROUP_SIZE 3

/* Whether the first `size` bytes could stand before a separator of thousands. */
static bool is_first_group(const char *text, size_t size)
{
    return size > 0 && size <= GROUP_SIZE && text[0] != '0' && strspn(text, DIGITS) == size;
}

static bool starts_with_group(const char *text)
{
    return strspn(text, DIGITS) == GROUP_SIZE;
}

void cli_note_amount(struct cli *c, const char *amount)
{
    size_t whole = strcspn(amount, ".");
    if (amount[whole] != '.' || !is_first_group(amount, whole))
        return;

    const char *fraction = amount + whole + 1;
    if (strlen(fraction) != GROUP_SIZE)
        return;

    size_t kept = strlen(amount);
    while (amount[kept - 1] == '0')
        kept--;
    if (amount[kept - 1] == '.')
        kept--;

    cli_note(c, "%s means %.*s, with a decimal point; if you meant %.*s%s, write it so", amount,
             (int)kept, amount, (int)whole, amount, fraction);
}

void cli_check_unit(struct cli *c, const char *amount, const char *unit)
{
    if (unit == NULL)
        return;

    bool is_number = strpbrk(unit, DIGITS) != NULL && unit[strspn(unit, DIGITS ".,' ")] == '\0';
    bool continues_amount = is_first_group(amount, strlen(amount)) && starts_with_group(unit);
    if (is_number || continues_amount)
        cli_usage(c,
                  "`%s %s` is not an amount and a unit; write the amount without spaces, like "
                  "1000 or 12.50",
                  say_shown(amount).text, say_shown(unit).text);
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
    if (!takes_number(given->option) || !is_first_group(given->value, strlen(given->value)))
        return;

    /* Without a zero in front, it is far more often a task or an amount of its own. */
    if (next[0] == '0' && starts_with_group(next))
        cli_warn(c, "%s is %s, and `%s` counts as an argument; write a number without spaces",
                 given->option->name, given->value, say_shown(next).text);
}
