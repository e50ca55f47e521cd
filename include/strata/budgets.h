/* budgets.h - layer 3: budgets. Include it through strata.h. See docs/concepts/budgets.md. */
#ifndef STRATA_BUDGETS_H
#define STRATA_BUDGETS_H

/* --- amounts ---------------------------------------------------------------------------------- */

/* An amount counts millionths of a unit; see STRATA_AMOUNT_ONE and STRATA_AMOUNT_MAX. */
#define STRATA_AMOUNT_NONE UINT64_MAX

/* Reads "12" or "12.50". False for anything else, or if it would have to round. */
bool strata_amount_parse(const char *text, uint64_t *amount);

typedef struct strata_decimal {
    char text[24];
} strata_decimal;
/* "12", "12.50", "0.0375" */
strata_decimal strata_amount_text(uint64_t amount);

/* --- limits ----------------------------------------------------------------------------------- */

/* Periods are those of the calendar in UTC. A week begins on Monday. */
enum { STRATA_PER_TOTAL = 1, STRATA_PER_DAY, STRATA_PER_WEEK, STRATA_PER_MONTH, STRATA_PER_YEAR };
const char *strata_period_name(int per); /* "month"; static */

/* Except for `amount`, a member that is zero leaves an earlier setting as it is. */
typedef struct strata_budget_change {
    size_t size;
    const char *budget;         /* formed like an agent's name */
    const char *agents, *tasks; /* at most one pattern: the limit is for those that match */
    bool each;                  /* for each of them, not for all together */
    uint64_t amount;            /* STRATA_AMOUNT_NONE removes the limit, or the budget */
    const char *unit;
    int per;
    bool sets_ask_above;
    uint64_t ask_above; /* a person approves larger spends; STRATA_AMOUNT_NONE: never */
    bool resets_time;   /* what a wrong clock dated in the future is dated now */
    const char *person; /* needed for each change that allows more */
} strata_budget_change;

/* STRATA_DENIED: it needs a person. */
int strata_budget_set(strata *s, const strata_budget_change *change);
/* After a forced move or a restore, a budget is frozen. A person states what the lost part of the
 * ledger has spent in this period, and it goes on. */
int strata_budget_confirm(strata *s, const char *budget, uint64_t lost, const char *person);

/* One limit of a budget in its current period. Strings are lent. */
typedef struct strata_budget {
    const char *name, *unit;
    const char *agents, *tasks; /* both "": the whole budget */
    bool each;                  /* the figures are of the agent or task that has used most */
    bool frozen;
    bool low; /* 80 % are used; never with `each` */
    int per;
    uint64_t limit, spent, set_aside, left, ask_above;
    uint64_t since_ms, renewed_ms; /* the period; 0 for STRATA_PER_TOTAL */
    uint64_t time_ms;              /* of the budget's last change; it never goes back */
    bool wrong_clock;              /* it cannot tell its period, and so refuses every spend */
} strata_budget;

/* Visits the limits of one budget, or with NULL of all. That of the whole comes first. */
int strata_budget_each(strata *s, const char *budget,
                       int (*visit)(void *arg, const strata_budget *b), void *arg);

/* --- spending: see strata_op_request.budget --------------------------------------------------- */

/* Whether the handle's agent could spend this much now, for a task (may be NULL). Sets nothing aside.
 * STRATA_DENIED: the error says what is left, and when the budget is renewed. */
int strata_budget_check(strata *s, const char *budget, uint64_t amount, const char *task);
/* Records the real cost of a spend, before its report or, if the cost is unknown, after it. Before the
 * report, STRATA_AMOUNT_NONE makes a fixed cost unknown. STRATA_DENIED: only a person (else NULL)
 * corrects a cost. */
int strata_spend_settle(strata *s, const char *key, uint64_t cost, const char *person);

enum {
    STRATA_SPEND_SET_ASIDE, /* its operation runs, or is in doubt */
    STRATA_SPEND_UNSETTLED, /* it has run; its amount stays set aside until the cost is known */
    STRATA_SPEND_SPENT,
    STRATA_SPEND_RETURNED,
};

/* One run of a spend. Strings are lent. */
typedef struct strata_spend {
    const char *budget, *unit;
    const char *key; /* "": from strata_budget_confirm(), and `agent` is the person */
    const char *agent, *task;
    int state;
    bool up_to;
    uint64_t number;  /* within its budget, from 1 */
    uint64_t time_ms; /* when it was set aside; that decides its period */
    uint64_t asked, spent, set_aside;
} strata_spend;

typedef int strata_spend_visit(void *arg, const strata_spend *spend);
/* The spends of a budget, oldest first, also after it was removed. */
int strata_spend_each(strata *s, const char *budget, strata_spend_visit *visit, void *arg);
int strata_spend_each_unsettled(strata *s, strata_spend_visit *visit, void *arg);
/* Visits the last spend with this key. STRATA_NOT_FOUND. */
int strata_spend_get(strata *s, const char *key, strata_spend_visit *visit, void *arg);

#endif
