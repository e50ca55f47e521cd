/* fuzz_costs.c - any bytes as an agent's output, whose costs do not depend on how it is cut into
 * pieces; and as an amount, which keeps its value when it is printed. */
#include "engine/strong/rules/amount.h"
#include "runner/clients/agent_costs.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static struct agent_costs costs_of(struct st_str text, size_t piece)
{
    struct agent_costs a;
    agent_costs_begin(&a);
    while (text.n > 0)
        agent_costs_add(&a, st_take_front(&text, text.n < piece ? text.n : piece));
    agent_costs_end(&a);
    return a;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str text = {(const char *)bytes, n};
    struct agent_costs whole = costs_of(text, n), cut = costs_of(text, 1 + n % 5);
    char digits[ST_AMOUNT_SIZE];
    uint64_t amount, again;
    for (int m = 0; m < COST_MEASURES; m++) {
        uint64_t sum = agent_costs_sum(&whole, (enum cost_measure)m);
        ST_ASSERT(sum == agent_costs_sum(&cut, (enum cost_measure)m) && sum <= ST_AMOUNT_MAX);
    }
    if (st_amount_parse(text, &amount))
        ST_ASSERT(st_amount_parse(st_str_of(st_amount_text(amount, digits)), &again) &&
                  again == amount);
    return 0;
}
