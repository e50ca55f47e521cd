/* parse_amounts.c - see parse_amounts.h. */
#include "actions/coordination/parse_amounts.h"

#define DIGITS     "0123456789"
#define GROUP_SIZE 3

/* Whether the first `size` bytes could stand before a separator of thousands. */
static bool is_first_group(const char *text, size_t size)
{
    return size > 0 && size <= GROUP_SIZE && text[0] != '0' && strspn(text, DIGITS) == size;
}

struct say_words typed_amount_remark(const char *amount)
{
    struct say_words remark = {""};
    size_t whole = strcspn(amount, ".");
    if (amount[whole] != '.' || !is_first_group(amount, whole))
        return remark;

    const char *fraction = amount + whole + 1;
    if (strlen(fraction) != GROUP_SIZE)
        return remark;

    size_t kept = strlen(amount);
    while (amount[kept - 1] == '0')
        kept--;
    if (amount[kept - 1] == '.')
        kept--;

    (void)snprintf(remark.text, sizeof remark.text,
                   "%s means %.*s, with a decimal point; if you meant %.*s%s, write that", amount,
                   (int)kept, amount, (int)whole, amount, fraction);
    return remark;
}

bool typed_number_is_split(const char *first, const char *second)
{
    return is_first_group(first, strlen(first)) && strspn(second, DIGITS) == GROUP_SIZE;
}

bool typed_unit_is_number(const char *amount, const char *unit)
{
    bool is_number = strpbrk(unit, DIGITS) != NULL && unit[strspn(unit, DIGITS ".,' ")] == '\0';
    return is_number || typed_number_is_split(amount, unit);
}

int ledger_read_amount(struct action_call *call, const struct param *param, uint64_t *amount)
{
    const char *text = action_text(call, param);
    if (!strata_amount_parse(text, amount))
        return action_usage(call, TYPED_AMOUNT_WRONG, say_shown(text).text);

    struct say_words remark = typed_amount_remark(text);
    if (remark.text[0] != '\0')
        action_note(call, "%s", remark.text);
    action_show_notes(call);
    return STRATA_OK;
}
